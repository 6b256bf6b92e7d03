//! What the handlers of streams, pools and rings have in common: how they are told to stop, and how their panics are caught.

use std::any::Any;
use std::future::poll_fn;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::pin;

use tokio::sync::watch;

use crate::model::call::CancelLevel;

/// Tells a handler to stop. The handler may ignore it, but then another process may already have its event or task,
/// and a program that is closing does not wait for it for long.
#[derive(Clone, Debug)]
pub struct Cancellation(pub(crate) watch::Receiver<Option<CancelLevel>>);

impl Cancellation {
    /// Waits until the handler should stop.
    pub async fn cancelled(&self) {
        drop(self.0.clone().wait_for(|level| must_stop(*level)).await);
    }

    /// Whether the handler should stop.
    #[must_use]
    pub fn is_cancelled(&self) -> bool {
        must_stop(self.level())
    }

    /// Why the handler should stop, if it should. At [`Draining`](CancelLevel::Draining) the program is
    /// closing, but the handler may finish.
    #[must_use]
    pub fn level(&self) -> Option<CancelLevel> {
        *self.0.borrow()
    }
}

pub(crate) fn must_stop(level: Option<CancelLevel>) -> bool {
    level > Some(CancelLevel::Draining)
}

/// Runs a handler; its panic is a result like others.
pub(crate) async fn caught<T>(handler: impl Future<Output = T>) -> Result<T, String> {
    let mut handler = pin!(handler);
    poll_fn(|context| {
        let polled = catch_unwind(AssertUnwindSafe(|| handler.as_mut().poll(context)));
        polled.map_or_else(|panic| Err(text(&*panic)).into(), |poll| poll.map(Ok))
    })
    .await
}

fn text(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<&str>().map(|text| (*text).to_owned());
    text.or_else(|| panic.downcast_ref::<String>().cloned()).unwrap_or_default()
}

//! A call of the core as a future that uniffi polls.
//!
//! uniffi wakes a future by a callback into the other language. A thread of the runtime must not make that call: a pause of the JVM's
//! garbage collector would stop it, and with it the heartbeats of leases. So wakers go into a queue, which a thread of the language empties.

use std::future::poll_fn;
use std::sync::Arc;
use std::task::{Poll, Waker};

use parking_lot::{Condvar, Mutex};
use ponos::Error;
use ponos_bindings_core::errors::told;
use ponos_bindings_core::submit::Cancel;
use ponos_bindings_core::{Object, Plain, Submitted, submit};

use crate::generated::CoreError;
use crate::lift::Lift;

/// The wakers of answered calls: at most one for each call in flight.
static WAKERS: Mutex<Vec<Waker>> = Mutex::new(Vec::new());
static HAS_WAKERS: Condvar = Condvar::new();

/// Wakes the callers of answered calls, and never returns. A language runs it on a daemon thread before its first call.
#[uniffi::export]
pub fn wake_callers() {
    let mut batch = Vec::new();
    loop {
        let mut wakers = WAKERS.lock();
        HAS_WAKERS.wait_while(&mut wakers, |wakers| wakers.is_empty());
        std::mem::swap(&mut *wakers, &mut batch);
        drop(wakers);
        batch.drain(..).for_each(Waker::wake);
    }
}

/// Does an operation that never waits.
pub(crate) fn now<T: Lift>(on: &Object, operation: &str, arguments: Vec<Plain>) -> Result<T, CoreError> {
    match submit(on, operation, arguments, drop) {
        Submitted::Ready(answer) => Ok(T::lift(answer?)?),
        Submitted::Pending(_) => Err(Error::internal(format!("{operation} waits")).into()),
    }
}

/// Does an operation that may wait. uniffi cancels it by dropping the future.
pub(crate) async fn wait<T: Lift>(
    on: &Object,
    operation: &str,
    arguments: Vec<Plain>,
) -> Result<T, CoreError> {
    Ok(T::lift(answer(on, operation, arguments).await?)?)
}

#[derive(Default)]
struct Slot {
    answer: Option<ponos::Result<Plain>>,
    waker: Option<Waker>,
}

struct CancelOnDrop(Option<Cancel>);

impl Drop for CancelOnDrop {
    fn drop(&mut self) {
        if let Some(call) = &self.0 {
            call.cancel();
        }
    }
}

async fn answer(on: &Object, operation: &str, arguments: Vec<Plain>) -> ponos::Result<Plain> {
    let slot = Arc::new(Mutex::new(Slot::default()));
    let filled = slot.clone();
    let done = move |answer| {
        let before = std::mem::replace(&mut *filled.lock(), Slot { answer: Some(answer), waker: None });
        if let Some(waker) = before.waker {
            WAKERS.lock().push(waker);
            HAS_WAKERS.notify_one();
        }
    };
    let mut call = match submit(on, operation, arguments, done) {
        Submitted::Ready(answer) => return answer,
        Submitted::Pending(cancel) => CancelOnDrop(Some(cancel)),
    };
    let answer = poll_fn(|context| {
        let mut slot = slot.lock();
        if let Some(answer) = slot.answer.take() {
            return Poll::Ready(answer);
        }
        slot.waker = Some(context.waker().clone());
        Poll::Pending
    })
    .await;
    call.0.take();
    answer
}

/// The text of an error in the caller's language, and the texts of its causes.
pub(crate) fn describe(error: &Error) -> (String, Vec<String>) {
    let (_, message, operation, object, maybe_applied, causes, _) = told(error);
    (
        Error::new(error.kind(), message)
            .at(operation, &object)
            .with_maybe_applied(maybe_applied)
            .to_string(),
        causes,
    )
}

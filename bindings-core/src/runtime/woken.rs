//! The calls that wait for the runtime: those that were woken are polled together, in one task of tokio's.

use std::cell::RefCell;
use std::future::poll_fn;
use std::sync::Arc;
use std::task::Poll;

use parking_lot::Mutex;
use tokio::task::unconstrained;

use super::Owned;
use crate::panics::caught;

/// Wakes a language for its answers. It neither waits nor runs code of that language.
pub(crate) type WakeLanguage = Arc<dyn Fn() + Send + Sync>;

thread_local! {
    /// The wake-ups that wait for the end of this thread's round; `None` outside of a round.
    static DEFERRED_WAKE_UPS: RefCell<Option<Vec<WakeLanguage>>> = const { RefCell::new(None) };
}

/// Wakes a language when the round has all its answers. Woken at the first one, it would fetch them one by one.
pub(crate) fn wake_after_round(wake: &WakeLanguage) {
    // A call may be cancelled while its thread ends.
    let deferred =
        DEFERRED_WAKE_UPS.try_with(|all| all.borrow_mut().as_mut().map(|all| all.push(wake.clone())));
    if deferred != Ok(Some(())) {
        wake();
    }
}

/// A call that waits, without the type of its callback.
pub(crate) trait Polled: Send + Sync {
    /// Polls it.
    fn turn(self: Arc<Self>);

    /// Ends it, unless it is over: it is done with `Closed`.
    fn end(&self);
}

/// The calls of a runtime that are to be polled.
#[derive(Default)]
pub(super) struct Woken(Mutex<Vec<Arc<dyn Polled>>>);

impl Owned {
    /// Has a call polled soon, together with others that are woken until then.
    pub(crate) fn wake(self: &Arc<Self>, call: Arc<dyn Polled>) {
        let mut calls = self.woken.0.lock();
        calls.push(call);
        let first = calls.len() == 1;
        drop(calls);
        if first {
            let round = Round(Some(self.clone()));
            // Not as one task of tokio's, which would be made to wait in the middle for having done so much.
            drop(self.handle.spawn(unconstrained(round.run())));
        }
    }
}

impl Woken {
    fn take(&self) -> Vec<Arc<dyn Polled>> {
        let mut calls = self.0.lock();
        let next_round = Vec::with_capacity(calls.len());
        std::mem::replace(&mut calls, next_round)
    }
}

/// A turn for each call that was woken when it begins; if the runtime ends before, their end.
struct Round(Option<Arc<Owned>>);

impl Round {
    async fn run(mut self) {
        let_ready_tasks_run().await;
        let calls = self.0.take().map(|owned| owned.woken.take());
        DEFERRED_WAKE_UPS.set(Some(Vec::new()));
        // What one of them does wrong is not to be the others' end.
        calls.into_iter().flatten().for_each(|call| drop(caught(|| call.turn())));
        DEFERRED_WAKE_UPS.take().into_iter().flatten().for_each(|wake| wake());
    }
}

/// Those tasks may wake more calls. Unlike `yield_now`, this makes no system call.
async fn let_ready_tasks_run() {
    let mut has_yielded = false;
    poll_fn(|context| {
        if std::mem::replace(&mut has_yielded, true) {
            return Poll::Ready(());
        }
        context.waker().wake_by_ref();
        Poll::Pending
    })
    .await;
}

impl Drop for Round {
    fn drop(&mut self) {
        let calls = self.0.take().map(|owned| owned.woken.take());
        calls.into_iter().flatten().for_each(|call| call.end());
    }
}

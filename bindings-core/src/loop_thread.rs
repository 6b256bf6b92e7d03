//! Threads that run an event loop, and moving long work off them.

use std::cell::Cell;
use std::future::poll_fn;
use std::task::Poll;

thread_local! {
    static HAS_LOOP: Cell<bool> = const { Cell::new(false) };
}

/// Notes that this thread runs an event loop.
pub(crate) fn mark() {
    HAS_LOOP.set(true);
}

/// Moves the rest of a call to the runtime, if this thread runs an event loop. The loop gets no turn within a poll, so this
/// goes before work that grows with the stored data.
pub(crate) async fn leave() {
    poll_fn(|context| {
        if !HAS_LOOP.get() {
            return Poll::Ready(());
        }
        context.waker().wake_by_ref();
        Poll::Pending
    })
    .await;
}

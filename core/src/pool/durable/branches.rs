//! Shows whether a handler in Rust has other branches than its waits.
//!
//! A pending future keeps a clone of the waker that it was polled with. The handler gets a waker whose clones can be
//! counted, and the waits of its job use the runtime's own. So a clone means a timer, a socket or another future.

use std::cell::RefCell;
use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::task::{Context, Wake, Waker};

use ponos_pool_model::pool::durable::idleness::Branches;

use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;

thread_local! {
    /// The waker of the handler that this thread polls.
    static POLLED: RefCell<Option<Arc<HandlerWaker>>> = const { RefCell::new(None) };
}

struct HandlerWaker {
    runtime: Waker,
    is_woken: AtomicBool,
    /// How many waits were pending in this poll. Those inside a `FuturesUnordered` have other wakers, and do not count.
    waits: AtomicUsize,
}

impl Wake for HandlerWaker {
    fn wake(self: Arc<Self>) {
        self.is_woken.store(true, Ordering::SeqCst);
        self.runtime.wake_by_ref();
    }
}

/// Runs a handler, and reports its branches whenever it waits.
pub(super) async fn observe<T>(run: &Run, handler: impl Future<Output = T>) -> T {
    let mut handler = pin!(handler);
    poll_fn(|context| {
        // A new one for each poll, because a future that has ended may have left an old clone behind.
        let counted = Arc::new(HandlerWaker {
            runtime: context.waker().clone(),
            is_woken: AtomicBool::new(false),
            waits: AtomicUsize::new(0),
        });
        let outer = POLLED.replace(Some(counted.clone()));
        let polled = handler.as_mut().poll(&mut Context::from_waker(&counted.clone().into()));
        POLLED.set(outer);
        if polled.is_pending() && run.durable.is_followed.get().is_some() {
            run.report_branches(branches_of(run, &counted));
        }
        polled
    })
    .await
}

fn branches_of(run: &Run, waker: &Arc<HandlerWaker>) -> Branches {
    let waits = waker.waits.load(Ordering::Relaxed);
    if waits != run.journal().replay.open_calls() {
        Branches::Unknown
    } else if Arc::strong_count(waker) > 1 || waker.is_woken.load(Ordering::SeqCst) {
        Branches::Running
    } else if run.handles() > 1 {
        // A spawned task may have a clone of the job.
        Branches::Unknown
    } else {
        Branches::Waiting(waits)
    }
}

/// Runs a call of the job, which counts as a wait of its handler.
pub(super) async fn as_wait<T>(call: impl Future<Output = T>) -> T {
    without_branch(call, 1).await
}

/// Runs a future that is neither a wait nor a branch.
pub(super) async fn unobserved<T>(future: impl Future<Output = T>) -> T {
    without_branch(future, 0).await
}

async fn without_branch<T>(future: impl Future<Output = T>, waits: usize) -> T {
    let mut future = pin!(future);
    poll_fn(|context| {
        let is_direct = |waker: &Arc<HandlerWaker>| context.waker().data() == Arc::as_ptr(waker).cast();
        let Some(waker) = POLLED.with_borrow(Clone::clone).filter(is_direct) else {
            return future.as_mut().poll(context);
        };
        let polled = future.as_mut().poll(&mut Context::from_waker(&waker.runtime));
        if polled.is_pending() {
            waker.waits.fetch_add(waits, Ordering::Relaxed);
        }
        polled
    })
    .await
}

impl Job {
    /// Waits until the handler should stop.
    pub async fn cancelled(&self) {
        unobserved(self.cancellation.cancelled()).await;
    }
}

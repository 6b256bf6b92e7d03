//! The only place that spawns: every task belongs to a [`Tasks`] group that can end and await it.
#![allow(clippy::disallowed_methods, reason = "this is the place that the bans point to")]

use std::cell::Cell;
use std::future::Future;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};

use tokio::sync::watch;

thread_local! {
    static IS_BLOCKING_CALLER: Cell<bool> = const { Cell::new(false) };
}

/// Begins a call on a thread that has nothing else to do until the answer comes. An engine may use that thread for the work.
pub fn as_blocking_caller<T>(begin: impl FnOnce() -> T) -> T {
    IS_BLOCKING_CALLER.set(true);
    let begun = begin();
    IS_BLOCKING_CALLER.set(false);
    begun
}

/// Whether this thread may block. That holds once for each call, so one with many steps can still be cancelled between them.
pub fn take_blocking_permit() -> bool {
    IS_BLOCKING_CALLER.take()
}

/// A group of tasks that ends together.
#[derive(Debug)]
pub struct Tasks {
    stop: watch::Sender<bool>,
    /// Each task holds a receiver of `stop`: none left means that all have ended.
    runtime: tokio::runtime::Handle,
}

impl Tasks {
    /// An empty group on the caller's runtime; `None` outside of one.
    pub fn new() -> Option<Self> {
        let runtime = tokio::runtime::Handle::try_current().ok()?;
        Some(Self { stop: watch::Sender::new(false), runtime })
    }

    /// Runs `future` until it is done or the group stops.
    pub fn spawn(&self, future: impl Future<Output = ()> + Send + 'static) {
        let (mut stop, running) = (self.stop.subscribe(), self.stop.subscribe());
        let stopped = async move { set(&mut stop).await };
        drop(self.runtime.spawn(UntilStopped { stopped, future, running }));
    }

    /// Whether any task is left: none is once the group has stopped, or the runtime has.
    pub fn are_left(&self) -> bool {
        !self.stop.is_closed()
    }

    /// Waits until there is no task.
    pub async fn ended(&self) {
        self.stop.closed().await;
    }

    /// Ends every task at its next await, without waiting for that.
    pub fn stop(&self) {
        self.stop.send_replace(true);
    }

    /// Ends every task and waits until each is gone.
    pub async fn stop_and_wait(&self) {
        self.stop();
        self.ended().await;
    }
}

impl Drop for Tasks {
    fn drop(&mut self) {
        self.stop();
    }
}

pin_project_lite::pin_project! {
    /// Runs until it is done or stopped. A block that selects between the two would have room for the future twice.
    struct UntilStopped<S, F> {
        #[pin]
        stopped: S,
        #[pin]
        future: F,
        // Dropped last: who waits for the end of a task may need what the task held, such as its port.
        running: watch::Receiver<bool>,
    }
}

impl<S: Future<Output = ()>, F: Future<Output = ()>> Future for UntilStopped<S, F> {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let this = self.project();
        match this.stopped.poll(context) {
            Poll::Ready(()) => Poll::Ready(()),
            Poll::Pending => this.future.poll(context),
        }
    }
}

/// Drops so many things, beside all other work if they are many: to free a million takes seconds.
pub fn free(things: usize, value: impl Send + 'static) {
    match tokio::runtime::Handle::try_current() {
        Ok(runtime) if things > MANY => drop(runtime.spawn_blocking(move || drop(value))),
        _ => drop(value),
    }
}

/// As many as are freed in a millisecond or two.
const MANY: usize = 1_000;

/// Waits until a flag is set or its owner is gone. The value that tokio hands out keeps a lock: it is let go in
/// here, because what is dropped after it may want to set the flag again.
pub async fn set(flag: &mut watch::Receiver<bool>) {
    drop(flag.wait_for(|set| *set).await);
}

/// What a call does is inside of this span, and that in the span of who calls: so traces show which requests wait for what.
pub fn span(operation: &'static str, object: &str) -> tracing::Span {
    tracing::debug_span!(target: "ponos::rt", "ponos", operation, object)
}

/// Counts calls in flight, so that closing can refuse new ones and wait for the others.
#[derive(Debug)]
pub struct Gate {
    closed: AtomicBool,
    /// Each call in flight holds a receiver.
    calls: watch::Sender<()>,
}

/// A call in flight.
pub struct Pass(#[expect(dead_code, reason = "held, not read")] watch::Receiver<()>);

impl Default for Gate {
    fn default() -> Self {
        Self { closed: AtomicBool::new(false), calls: watch::Sender::new(()) }
    }
}

impl Gate {
    /// Lets a call in, unless the gate is closed.
    pub fn enter(&self) -> Option<Pass> {
        let pass = Pass(self.calls.subscribe());
        (!self.is_closed()).then_some(pass)
    }

    pub fn is_closed(&self) -> bool {
        self.closed.load(Ordering::SeqCst)
    }

    /// Lets no more calls in; `false` if it was closed before.
    pub fn close(&self) -> bool {
        !self.closed.swap(true, Ordering::SeqCst)
    }

    /// Waits until no call is in flight.
    pub async fn empty(&self) {
        self.calls.closed().await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn a_group_has_ended_when_all_that_its_tasks_held_is_gone() {
        struct Slow(std::sync::mpsc::Sender<()>);

        impl Drop for Slow {
            fn drop(&mut self) {
                std::thread::sleep(std::time::Duration::from_millis(20));
                let _ = self.0.send(());
            }
        }

        let tasks = Tasks::new().expect("a runtime");
        let (dropped, told) = std::sync::mpsc::channel();
        let held = Slow(dropped);
        tasks.spawn(async move {
            let _held = held;
            std::future::pending::<()>().await;
        });
        tasks.stop_and_wait().await;
        told.try_recv().expect("it is gone");
    }
}

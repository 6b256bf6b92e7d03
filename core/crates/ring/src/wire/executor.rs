//! Runs all futures of one connection in a single task.
//!
//! A message passes several futures of gRPC and HTTP/2. If each is a task, the runtime wakes another thread on the way, and that takes
//! longer than a round trip on a fast network.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};

use futures_util::StreamExt;
use futures_util::future::BoxFuture;
use futures_util::stream::FuturesUnordered;
use parking_lot::Mutex;

/// How often futures that wake each other are polled before other tasks get their turn.
const POLLS: usize = 8;

/// Takes the futures that a connection spawns. Only futures that run in [`Executor::run`] may spawn.
#[derive(Clone, Default)]
pub(super) struct Executor(Arc<Mutex<Vec<BoxFuture<'static, ()>>>>);

impl<F: Future<Output = ()> + Send + 'static> hyper::rt::Executor<F> for Executor {
    fn execute(&self, future: F) {
        self.0.lock().push(Box::pin(future));
    }
}

impl Executor {
    /// Runs `main` and what it spawns. All of them end with `main`.
    pub(super) async fn run<T: Send>(&self, main: impl Future<Output = T> + Send) -> T {
        let mut running = FuturesUnordered::<BoxFuture<'_, Option<T>>>::new();
        running.push(Box::pin(async { Some(main.await) }));
        let all = poll_fn(|context| {
            let polled = running.poll_next_unpin(context);
            let spawned = std::mem::take(&mut *self.0.lock());
            if polled.is_ready() || !spawned.is_empty() {
                context.waker().wake_by_ref();
            }
            for future in spawned {
                running.push(Box::pin(async {
                    future.await;
                    None
                }));
            }
            if let Poll::Ready(Some(Some(output))) = polled { Poll::Ready(output) } else { Poll::Pending }
        });
        until_idle(all).await
    }
}

/// Polls a future again at once if it wakes itself. The runtime would queue it, and wake another thread to take it.
async fn until_idle<T>(future: impl Future<Output = T>) -> T {
    let signal = Arc::new(Signal(Mutex::new(State::Woken)));
    let (waker, mut future) = (Waker::from(signal.clone()), pin!(future));
    poll_fn(|context| {
        for _ in 0..POLLS {
            *signal.0.lock() = State::Polling;
            if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
                return Poll::Ready(output);
            }
            let mut state = signal.0.lock();
            if matches!(*state, State::Polling) {
                *state = State::Idle(context.waker().clone());
                return Poll::Pending;
            }
        }
        context.waker().wake_by_ref();
        Poll::Pending
    })
    .await
}

struct Signal(Mutex<State>);

enum State {
    Polling,
    Woken,
    Idle(Waker),
}

impl Wake for Signal {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        let before = std::mem::replace(&mut *self.0.lock(), State::Woken);
        if let State::Idle(task) = before {
            task.wake();
        }
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;
    use hyper::rt::Executor as _;
    use tokio::sync::oneshot;

    use super::*;

    #[test]
    fn futures_answer_each_other_in_one_poll_and_end_together() {
        let (executor, held) = (Executor::default(), Arc::new(()));
        let main = async {
            let ((sender, answer), held) = (oneshot::channel(), held.clone());
            executor.execute(Box::pin(async move {
                sender.send(7).unwrap();
                std::future::pending::<()>().await;
                drop(held);
            }));
            answer.await
        };
        assert_eq!(executor.run(main).now_or_never(), Some(Ok(7)));
        assert_eq!(Arc::strong_count(&held), 1);
    }

    #[test]
    fn a_future_that_always_wakes_itself_gives_way_and_is_polled_again() {
        let mut polls = 0;
        let restless = poll_fn(|context| {
            polls += 1;
            context.waker().wake_by_ref();
            Poll::<()>::Pending
        });
        let task = Arc::new(Signal(Mutex::new(State::Polling)));
        assert!(pin!(until_idle(restless)).poll(&mut Context::from_waker(&task.clone().into())).is_pending());
        assert_eq!(polls, POLLS);
        assert!(matches!(*task.0.lock(), State::Woken));
    }
}

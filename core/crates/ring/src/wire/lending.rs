//! Connections that are lent to a lone caller outside the runtime.
//!
//! That caller polls the connections which its call wakes, and sleeps at their sockets. So it writes its frames and reads their answers,
//! and no thread of the runtime wakes. To let it only write is slower than to lend nothing.
//!
//! Guarantees: each wake-up of a connection leads to a poll, by the caller or by the runtime.

use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};
use std::time::Duration;

use futures_util::future::BoxFuture;
use futures_util::task::AtomicWaker;
use parking_lot::Mutex;
use ponos_base::time;
use ponos_net::lending::direct::{Direct, Loan, wait_for_any};
use ponos_net::lending::lone_calls::MAX_ANSWER_WAIT;
use tokio::runtime::Handle;

/// The longest time that a caller keeps its connections. A write takes two round trips.
const MAX_LOAN_TIME: Duration = Duration::from_millis(1);

thread_local! {
    /// Whether this thread has a [`Borrower`].
    static IS_BORROWING: Cell<bool> = const { Cell::new(false) };
    static WOKEN_CONNECTIONS: RefCell<Vec<Arc<Lendable>>> = const { RefCell::new(Vec::new()) };
}

/// The socket of a connection, while that is open and can be lent.
pub(super) type LendableSocket = Arc<Mutex<Option<Direct>>>;

struct Lendable {
    /// `None` once it has ended.
    future: Mutex<Option<BoxFuture<'static, ()>>>,
    socket: LendableSocket,
    owner: AtomicWaker,
    runtime: Handle,
}

/// Ends a connection with its task. The wakers that the connection holds would keep it alive.
struct Owner(Arc<Lendable>);

impl Drop for Owner {
    fn drop(&mut self) {
        let future = self.0.future.lock().take();
        drop(future);
        *self.0.socket.lock() = None;
    }
}

/// Runs the future of a connection, which callers may poll too.
pub(super) async fn run(socket: LendableSocket, future: BoxFuture<'static, ()>) {
    let future = Mutex::new(Some(future));
    let owner =
        Owner(Arc::new(Lendable { future, socket, owner: AtomicWaker::new(), runtime: Handle::current() }));
    let connection = &owner.0;
    poll_fn(|context| {
        connection.owner.register(context.waker());
        connection.poll(&mut connection.future.lock())
    })
    .await;
}

impl Lendable {
    fn poll(self: &Arc<Self>, slot: &mut Option<BoxFuture<'static, ()>>) -> Poll<()> {
        let Some(mut future) = slot.take() else { return Poll::Ready(()) };
        let polled = future.as_mut().poll(&mut Context::from_waker(&Waker::from(self.clone())));
        *slot = polled.is_pending().then_some(future);
        polled
    }

    /// Borrows its socket and polls it. Returns false if its task has to do that.
    fn poll_as_borrower(self: &Arc<Self>, loans: &mut Vec<Loan>) -> bool {
        let Some(mut slot) = self.future.try_lock() else { return false };
        match &*self.socket.lock() {
            Some(socket) => loans.extend(socket.borrow()),
            None => return false,
        }
        // Its timers must not end with another runtime that the caller has.
        let _entered = self.runtime.enter();
        self.poll(&mut slot).is_pending()
    }
}

impl Wake for Lendable {
    fn wake(self: Arc<Self>) {
        if IS_BORROWING.get() {
            WOKEN_CONNECTIONS.with_borrow_mut(|woken| woken.push(self));
        } else {
            self.owner.wake();
        }
    }
}

/// Collects the connections that its thread wakes. It must not leave that thread.
pub(crate) struct Borrower(());

impl Borrower {
    /// `None` in a task, whose thread must not sleep.
    pub(crate) fn new() -> Option<Self> {
        (tokio::task::try_id().is_none() && !IS_BORROWING.replace(true)).then(|| Self(()))
    }

    /// Polls the connections until the call has its answer, or that is late.
    pub(crate) fn drive(self, is_answered: impl Fn() -> bool) {
        let deadline = time::machine() + MAX_LOAN_TIME;
        let mut loans = Vec::new();
        while !is_answered() && time::machine() < deadline {
            match WOKEN_CONNECTIONS.with_borrow_mut(Vec::pop) {
                Some(connection) if connection.poll_as_borrower(&mut loans) => {}
                Some(connection) => {
                    // The answer may come there, and nothing would wake this thread.
                    connection.owner.wake();
                    return;
                }
                None if !loans.is_empty() && wait_for_any(&loans, MAX_ANSWER_WAIT) => {}
                None => return,
            }
        }
    }
}

impl Drop for Borrower {
    fn drop(&mut self) {
        IS_BORROWING.set(false);
        while let Some(connection) = WOKEN_CONNECTIONS.with_borrow_mut(Vec::pop) {
            connection.owner.wake();
        }
    }
}

#[cfg(all(test, unix))]
#[path = "lending_tests.rs"]
mod tests;

//! One call of a handler, for the task that waits for it.

use std::future::{pending, poll_fn};
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use ponos_model::handler::call::{CallId, Calls, CancelLevel, Interrupt, Stage, Status, Terms};
use tokio::sync::watch;

use super::runtime::{Entry, Runtime};
use crate::{Cancellation, End, Work, caught};
use ponos_base::time::{self, Instant};

/// A call. Clones refer to the same one.
#[derive(Clone, Debug)]
pub struct Call<W> {
    runtime: Arc<Runtime<W>>,
    pub(crate) id: CallId,
    is_cooperative: bool,
    pub cancellation: Cancellation,
}

/// The permit of a call. Dropping it ends the call.
#[derive(Debug)]
pub struct Permit<W: Work> {
    pub call: Call<W>,
}

impl<W: Work> Runtime<W> {
    pub fn admit(self: &Arc<Self>, terms: Terms) -> Permit<W> {
        self.with(|calls| self.admit_to(calls, terms))
    }

    /// The same inside [`Runtime::with`].
    pub fn admit_to(self: &Arc<Self>, calls: &mut Calls<Entry<W>>, terms: Terms) -> Permit<W> {
        let (sender, status) = watch::channel(Status::default());
        let id = calls.admit(terms, Entry::new(None, Some(sender)));
        let cancellation = Cancellation { status, lease: self.lease.clone(), term: calls.now().term };
        Permit {
            call: Call { runtime: self.clone(), id, is_cooperative: terms.is_cooperative, cancellation },
        }
    }
}

impl<W: Work> Call<W> {
    /// Changes this call.
    pub fn with<T>(&self, act: impl FnOnce(&mut Calls<Entry<W>>, CallId) -> T) -> T {
        self.runtime.with(|calls| act(calls, self.id))
    }

    pub fn tell(&self, level: CancelLevel) {
        self.with(|calls, id| calls.tell(id, level));
    }

    #[must_use]
    pub fn status(&self) -> Status {
        *self.cancellation.status.borrow()
    }

    /// When its time limit ends.
    #[must_use]
    pub fn deadline(&self) -> Option<Instant> {
        self.status().deadline.map(|deadline| self.runtime.began + deadline)
    }

    /// For how long the lease that it began under holds without a renewal; `None` if that never ends.
    #[must_use]
    pub fn lease_left(&self) -> Option<Duration> {
        self.cancellation.lease.read(|rules, now| {
            let is_same_term = rules.term(now) == self.cancellation.term;
            Duration::from_millis(if is_same_term { rules.until().saturating_sub(now) } else { 0 })
        })
    }

    /// Waits for a status; for ever if the call ends without it.
    pub async fn until(&self, is_so: impl FnMut(&Status) -> bool) {
        if self.cancellation.status.clone().wait_for(is_so).await.is_err() {
            pending::<()>().await;
        }
    }

    /// Runs `future`, unless the call is interrupted first.
    ///
    /// # Errors
    /// The interrupt.
    pub async fn unless_interrupted<T>(
        &self,
        future: impl Future<Output = T> + Unpin,
    ) -> Result<T, Interrupt> {
        tokio::select! {
            biased;
            () = self.until(|status| status.interrupt.is_some()) => Err(self.status().interrupt.unwrap_or(Interrupt::Lost)),
            // The handler may learn of an interrupt before the branch above is woken, and return with its work unfinished.
            result = future => self.present_interrupt().map_or(Ok(result), Err),
        }
    }

    /// The interrupt that has come by now. The timer of a time limit may be late, behind a handler that does not yield.
    fn present_interrupt(&self) -> Option<Interrupt> {
        if self.deadline().is_some_and(|deadline| deadline <= time::now()) {
            // Each access does what time has brought.
            self.with(|_, _| ());
        }
        self.status().interrupt
    }

    fn queue(&self, work: W) {
        let mut work = Some(work);
        self.with(|calls, id| {
            if let Some(call) = calls.get(id) {
                call.data.work = work.take();
            }
            calls.queue(id);
        });
    }

    /// Runs a handler in Rust, as soon as the limit allows it.
    ///
    /// # Errors
    /// The text of its error or panic.
    pub async fn run<T, F>(&self, work: W, handler: impl FnOnce(W) -> F) -> Result<T, String>
    where
        F: Future<Output = Result<T, String>>,
    {
        self.queue(work.clone());
        if self.status().stage == Stage::Waiting {
            self.until(|status| status.stage > Stage::Waiting).await;
        }
        let mut handler = pin!(caught(async { handler(work).await }));
        // After a pause of the process, this task may be polled before the timer of the lease.
        let may_run = || self.is_cooperative || self.cancellation.has_lease();
        poll_fn(|context| if may_run() { handler.as_mut().poll(context) } else { Poll::Pending }).await
    }

    /// Has the language run its handler.
    ///
    /// # Errors
    /// The text of the handler's error.
    pub async fn host(&self, work: W) -> End {
        self.queue(work);
        self.until(|status| status.stage == Stage::Returned).await;
        let end = self.runtime.state.lock().calls.get(self.id).and_then(|call| call.data.end.take());
        end.unwrap_or_else(|| Err("its program has closed".to_owned()))
    }
}

impl<W: Work> Drop for Permit<W> {
    fn drop(&mut self) {
        let Call { runtime, id, .. } = &self.call;
        drop(runtime.update(|state| {
            // A handler that runs on in its language has to be told.
            let call = state.calls.get(*id)?;
            if call.data.number.is_some() && call.status().stage == Stage::Running {
                if call.status().interrupt.is_none() {
                    state.calls.tell(*id, CancelLevel::Closed);
                }
                state.publish();
            }
            state.calls.release(*id)
        }));
    }
}

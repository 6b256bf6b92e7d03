//! Hands the ends of calls to a handler one at a time, in the order that `replay.rs` of the model decides.

use std::convert::Infallible;
use std::fmt::Display;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_handler::Host;
use ponos_macros::boxed;
use ponos_model::error::{Result, quoted};
use ponos_model::handler::call::must_stop;
use ponos_pool_model::pool::checkpoint::Stored;
use ponos_pool_model::pool::durable::journal::Journal;
use ponos_pool_model::pool::durable::replay::events::{CallEnd, Delivery, Event};
use ponos_pool_model::pool::durable::replay::{CallId, Next, PASS_OVER_MS};
use smol_str::SmolStr;
use tokio::sync::oneshot;

use super::origin::Origin;
use super::state::CallState;
use crate::pool::worker::job::Job;

/// A wait is counted in ticks, so that a pause of the process does not use it up.
pub(super) const TICK_MS: u64 = 50;

/// How long the next delivery waits for a caller to take the last one. A handler in Rust may not poll that call.
const RUST_PICK_UP: Duration = Duration::from_millis(10);

/// A call of the handler that has not ended. To drop it says that the handler has cancelled it.
pub(super) struct OpenCall<'a> {
    job: &'a Job,
    pub(super) state: CallState,
}

impl Drop for OpenCall<'_> {
    fn drop(&mut self) {
        if self.job.records_errors() {
            let mut open_ms = time::whole_ms(time::since(self.state.began));
            // The language's time-out may be around several calls. A replay has the others at once, and waits in this one for all of it.
            if self.job.is_workflow() {
                open_ms = open_ms.max(self.job.running_ms());
            }
            self.end_at_once(Delivery { end: CallEnd::Abandoned, open_ms, ..Delivery::default() });
        }
        self.job.withdraw(self.state.id);
    }
}

impl<'a> OpenCall<'a> {
    pub(super) const fn resume(job: &'a Job, state: CallState) -> Self {
        Self { job, state }
    }

    /// When it began, by the engine's clock.
    pub(super) fn began(&self) -> u64 {
        // In this order, a thread that is interrupted between the readings does not date it before an earlier call.
        let open_ms = time::whole_ms(time::since(self.state.began));
        self.job.engine_time().saturating_sub(open_ms)
    }

    /// It stays open until it is [resumed](Self::resume).
    pub(super) const fn keep(self) -> CallState {
        let state = self.state;
        std::mem::forget(self);
        state
    }

    /// Ends it without a record: it is refused, or begins again.
    pub(super) fn withdraw(self) {
        self.job.withdraw(self.keep().id);
    }

    /// For an end that the handler sees now, whatever else is due.
    pub(super) fn end_at_once(&self, end: Delivery) {
        let mut journal = self.job.run.journal();
        journal.complete(self.state.id, end, self.job.engine_time());
        self.job.note_delivery(&mut journal, self.state.id);
    }

    /// Waits until it is this call's turn to end in this way.
    pub(super) async fn end_in_order(self, end: Delivery) -> Result<()> {
        let Self { job, state: CallState { id, .. } } = self;
        job.until_delivered(id, end).await;
        self.withdraw();
        job.warn_of_limit();
        job.check_awake()
    }
}

/// A call of [`Job::in_turn`]. To cancel it leaves no record.
struct OpenTurn<'a> {
    job: &'a Job,
    stage: Stage,
}

/// The subject of a call without a name: the call, and its value.
pub(super) struct Written<'a>(pub(super) &'static str, pub(super) &'a [u8]);

impl Display for Written<'_> {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{} {:x}", self.0, ponos_model::hash::stable(self.1))
    }
}

enum Stage {
    Calling,
    Waiting(CallId),
    Ended,
}

impl Drop for OpenTurn<'_> {
    fn drop(&mut self) {
        match self.stage {
            Stage::Calling => self.job.run.journal().replay.drop_turn(),
            Stage::Waiting(call) => self.job.withdraw(call),
            Stage::Ended => {}
        }
    }
}

impl Job {
    /// The calls of a handler that is stopped do not fail by themselves, and it does not cancel them by its own decision.
    pub(super) fn records_errors(&self) -> bool {
        let is_stopped =
            must_stop(self.stop_reason()) || self.check_run().and_then(|()| self.check_unreturned()).is_err();
        !is_stopped && !self.run.task.is_resident()
    }

    /// Reports that the handler has cancelled a call before it began. A replay has the winner of a race at once.
    #[doc(hidden)]
    pub fn skip_call(&self, name: &str) {
        let name = self.stored_name(name);
        self.run.journal().skip_call(&name);
        self.run.durable.wakers.order.notify_one();
    }

    /// To be called before a call begins.
    pub(super) fn note_time(&self) {
        let running_ms = self.running_ms();
        self.run.journal().replay.note_time(running_ms);
    }

    fn running_ms(&self) -> u64 {
        self.engine_time().saturating_sub(self.run.task.head.at)
    }

    /// Begins a call. Returns how it has ended in an earlier run, if it has.
    pub(super) async fn open_call(&self, name: &str) -> Result<(OpenCall<'_>, Option<Delivery>)> {
        self.run.check_alone()?;
        loop {
            // Without an event loop, a handler makes its next call only when it has taken the last outcome.
            if !self.has_event_loop() {
                self.run.journal().replay.acknowledge(None);
            }
            self.note_time();
            let (id, recorded) = self.run.journal().begin_call(name);
            self.log_rivals(&mut self.run.journal(), id);
            let call = OpenCall { job: self, state: CallState { id, began: time::now() } };
            self.run.durable.wakers.order.notify_one();
            match recorded {
                Some(cancel) if cancel.end == CallEnd::Abandoned => {
                    self.until_cancelled_again(&cancel).await?;
                }
                _ => return Ok((call, recorded)),
            }
            call.withdraw();
        }
    }

    /// A call that an earlier run has cancelled gets no answer, so that this run cancels it too. If this returns, the
    /// code has changed, or the winner of its race runs again.
    #[boxed]
    async fn until_cancelled_again(&self, cancel: &Delivery) -> Result<()> {
        let Delivery { name, open_ms, .. } = cancel;
        let is_required = !self.run.journal().replay.is_optional(cancel);
        let _no_suspension = self.work(name)?;
        let mut waited_ms = 0;
        while waited_ms < open_ms + PASS_OVER_MS {
            let ends = self.run.journal().replay.ends();
            self.tick().await;
            self.check_open()?;
            let journal = self.run.journal();
            // The winner of its race may come late in a long replay.
            let is_replaying = journal.replay.ends() != ends && !journal.replay.is_live();
            waited_ms = if is_replaying { 0 } else { waited_ms + TICK_MS };
        }
        if self.is_workflow() && is_required {
            self.diverge_at(&format!("waits for {}", quoted(name)));
            return self.check_awake();
        }
        self.run.journal().replay.log(Event::Retried(name.clone()));
        Ok(())
    }

    /// Makes a call that waits for a checkpoint, and returns that in its turn.
    pub(super) async fn in_order(
        &self,
        name: &str,
        wait: impl Future<Output = Result<Stored>>,
    ) -> Result<Stored> {
        let ordered = async {
            self.check_outside_steps(Origin::in_rust(), name)?;
            self.note_activity();
            let (call, recorded) = self.open_call(name).await?;
            let stored = if self.was_interrupted(name, recorded.as_ref()) {
                Err(Self::interruption())
            } else {
                wait.await
            };
            if stored.as_ref().is_err_and(Self::is_interruption) {
                return Err(self.raise_cancel(call, name).await);
            }
            if recorded.is_none() {
                self.let_enqueues_catch_up().await;
            }
            // A wait whose outcome was there has written nothing.
            if stored.is_ok() && self.has_unstored_effects() {
                let _no_suspension = self.work(name)?;
                self.store_events().await?;
            }
            match stored {
                Ok(_) => call.end_in_order(Delivery::default()).await?,
                Err(_) => call.withdraw(),
            }
            stored
        };
        super::branches::as_wait(ordered).await
    }

    /// To be called before the run does something new.
    pub(super) async fn let_enqueues_catch_up(&self) {
        if self.run.journal().replay.expects_enqueue() {
            let _no_suspension = self.work("");
            tokio::select! {
                biased;
                () = self.tick() => {}
                () = self.cancelled() => {}
            }
        }
    }

    /// Makes a call that a replay skips or answers at once. In a workflow, it ends in the same turn in each run.
    pub(super) async fn in_turn<T>(
        &self,
        subject: impl Display,
        call: impl Future<Output = Result<T>>,
    ) -> Result<T> {
        if !self.is_workflow() {
            return call.await;
        }
        let mut turn = OpenTurn { job: self, stage: Stage::Calling };
        let begun = self.run.journal().replay.begin_turn(subject);
        let result = call.await?;
        let open = {
            let mut journal = self.run.journal();
            let is_behind = journal.is_behind();
            journal.replay.end_turn(&begun, is_behind)
        };
        turn.stage = open.map_or(Stage::Ended, Stage::Waiting);
        if let Some(id) = open {
            self.until_delivered(id, Delivery::default()).await;
            self.check_awake()?;
        }
        Ok(result)
    }

    async fn until_delivered(&self, call: CallId, end: Delivery) {
        let Some(delivery) = self.queue(call, end) else { return };
        self.start_following();
        tokio::select! {
            biased;
            _picked_up = delivery => {}
            () = self.cancelled() => {}
        }
    }

    /// Returns what tells a completed call of its turn; nothing if that is now.
    fn queue(&self, call: CallId, end: Delivery) -> Option<oneshot::Receiver<oneshot::Sender<Infallible>>> {
        let mut journal = self.run.journal();
        // Nothing follows the return of a handler, and a resident is never replayed.
        if journal.has_returned() || self.run.task.is_resident() {
            return None;
        }
        journal.complete(call, end, self.engine_time());
        if journal.next_delivery() == Next::Deliver(call) && !journal.has_lent_permit {
            self.note_delivery(&mut journal, call);
            return None;
        }
        let (sender, delivery) = oneshot::channel();
        self.run.durable.deliveries.lock().insert(call, sender);
        self.run.durable.wakers.changed();
        Some(delivery)
    }

    fn note_delivery(&self, journal: &mut Journal, call: CallId) {
        self.log_rivals(journal, call);
        journal.deliver(call);
    }

    fn log_rivals(&self, journal: &mut Journal, call: CallId) {
        if journal.replay.open_calls() > 1 && self.is_workflow() && !self.has_event_loop() {
            journal.replay.log_rivals(call);
        }
    }

    fn withdraw(&self, call: CallId) {
        self.run.journal().replay.withdraw(call);
        self.run.durable.deliveries.lock().remove(&call);
        self.run.durable.wakers.changed();
    }

    /// Delivers the ends that could not be delivered at once.
    pub(super) async fn deliver_in_order(&self) -> Infallible {
        let mut waited_ms = 0;
        let mut last_mark = None;
        loop {
            let (next, ends, calls) = {
                let journal = self.run.journal();
                (journal.next_delivery(), journal.replay.ends(), journal.replay.open_calls())
            };
            if last_mark.replace((next, ends, calls)) != Some((next, ends, calls)) {
                waited_ms = 0;
            }
            match next {
                Next::Nothing => self.run.durable.wakers.order.notified().await,
                Next::Deliver(call) => self.deliver(call).await,
                Next::Settle => {
                    self.let_language_run().await;
                    self.run.journal().replay.settle(ends);
                }
                Next::WaitMs(limit_ms) if waited_ms >= limit_ms => {
                    self.pass_over();
                    // A run that has diverged still lacks its call.
                    waited_ms = 0;
                }
                Next::WaitMs(_) => tokio::select! {
                    biased;
                    () = self.run.durable.wakers.order.notified() => {}
                    () = self.tick() => waited_ms += TICK_MS,
                },
            }
        }
    }

    async fn deliver(&self, call: CallId) {
        self.until_permit().await;
        let delivery = {
            let mut journal = self.run.journal();
            // An earlier outcome may have come meanwhile, or the handler has cancelled the call.
            if journal.next_delivery() != Next::Deliver(call) {
                return;
            }
            self.note_delivery(&mut journal, call);
            self.run.durable.deliveries.lock().remove(&call)
        };
        let (receipt, picked_up) = oneshot::channel();
        drop(delivery.map(|delivery| delivery.send(receipt)));
        tokio::select! {
            biased;
            _ = picked_up => {}
            () = time::sleep_awake(time::awake() + RUST_PICK_UP), if self.runner.runtime.host == Host::Rust => {}
        }
    }

    /// Waits for one tick. The time of a language that is too busy to run the handler does not count.
    pub(super) async fn tick(&self) {
        time::sleep_awake(time::awake() + Duration::from_millis(TICK_MS)).await;
        self.let_language_run().await;
    }

    fn pass_over(&self) {
        if self.run.journal().pass_over_earlier_calls() {
            return;
        }
        if self.is_workflow() && self.run.journal().replay.missing_call().is_some() {
            let mut journal = self.run.journal();
            if journal.end_standstill() {
                return;
            }
            let last_begun = journal.replay.last_begun().clone();
            drop(journal);
            return self.diverge_at(&format!("asks for {}", quoted(&last_begun)));
        }
        let Some(name) = self.run.journal().replay.pass_over() else { return };
        const MESSAGE: &str = "a run does not make a call of an earlier run, which is passed over: \
            the code has changed, the call is inside once, or it depends on something outside of once; \
            to stop such a run before it has an effect, give the kind workflow=true";
        // After a deploy this happens to many tasks.
        let shared = &self.runner.pool.shared;
        if shared.engine.replays() || shared.warnings.is_first(MESSAGE, &format!("{} {name}", self.kind())) {
            tracing::warn!(id = ?self.id(), kind = ?self.kind(), ?name, "{MESSAGE}");
        } else {
            tracing::info!(id = ?self.id(), kind = ?self.kind(), ?name, "{MESSAGE}");
        }
    }
}

/// The end of a function that has failed.
pub(super) fn error_end(end: CallEnd, first_line: &str, error_detail: Bytes) -> Delivery {
    Delivery { end, error: SmolStr::new(first_line), error_detail, ..Delivery::default() }
}

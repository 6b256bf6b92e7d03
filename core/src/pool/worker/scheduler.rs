//! The claim loop of a worker. It sends one request at a time to the engine:
//!
//! - A *sync* reports the outcomes of finished runs (their *ends*), fires due timers, and claims as many tasks as can start at once.
//! - A *sweep* deletes tasks that are past their retention.
//!
//! The loop syncs when a handler returns, a notice arrives or a timer is due; it never polls. One worker of the pool, the *timekeeper*,
//! syncs for timers, and the others do so only when it is late. Syncs are numbered, so that a lost reply is noticed. On Postgres and
//! Redis the engine may also *push* claims without a request. A push takes the next number, as a sync would.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::try_join_all;
use ponos_base::time::{self, Instant};
use ponos_macros::boxed;
use ponos_model::backoff::doubled;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::command::{Command, Reply, Sync, Synced};
use ponos_pool_model::pool::machine::TASKS_PER_SWEEP;
use ponos_pool_model::pool::records::Head;
use ponos_pool_model::pool::store::TASKS_PER_SYNC;
use ponos_pool_model::pool::task::UPDATES;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{NEVER, TaskId, keys};

use super::hooks::Change;
use super::runner::{Runner, State};
use crate::pool::shared::{accepted, fenced};

/// The first and the longest pause after a call that has failed, in milliseconds.
const BACKOFF_RANGE_MS: (u64, u64) = (20, 1_000);

/// How long a worker leaves a timer to the timekeeper.
const TIMEKEEPER_HEAD_START: Duration = Duration::from_millis(350);

/// A soft limit on the bytes of results in one sync.
const MAX_END_BYTES: usize = 1 << 20;
/// Bodies of at least this size count towards [`MAX_END_BYTES`], because the engine copies them to the archive.
pub(crate) const LARGE_BODY_BYTES: usize = 4 << 10;

/// On an engine with expensive commits: how long a worker that has started several tasks collects their ends for one sync.
const END_BATCH_WAIT: Duration = Duration::from_millis(2);

/// What the scheduler does next.
enum Next {
    Call(Call),
    Wait(Option<Instant>),
    Leave,
}

enum Call {
    Sync(Sync),
    Sweep,
    /// Both at once, so that they share a commit.
    SweepAndSync(Sync),
}

/// Exponential backoff with jitter, after `failures` failed calls in a row.
pub(crate) fn backoff(failures: u32) -> Duration {
    time::jitter(Duration::from_millis(doubled(BACKOFF_RANGE_MS.0, BACKOFF_RANGE_MS.1, failures)))
}

async fn pause(failures: u32) {
    time::sleep_awake(time::awake() + backoff(failures)).await;
}

impl Runner {
    /// Works until the worker has closed. It joins again whenever it loses its membership.
    #[boxed]
    pub(super) async fn work(self: &Arc<Self>) {
        loop {
            // It has not joined a part that was down at its start.
            let has_joined = self.state.lock().session.has_joined;
            let is_evicted = has_joined && self.schedule().await.is_err();
            if is_evicted {
                self.lose_membership();
            }
            // The engine may hand its tasks to others as soon as it has left.
            while self.state.lock().open > 0 {
                self.wake.notified().await;
            }
            self.state.lock().ends.clear();
            for failures in 1.. {
                match self.rejoin().await {
                    Ok(true) => break,
                    Ok(false) => return,
                    Err(error) => self.report(&error),
                }
                pause(failures).await;
            }
        }
    }

    /// Leaves, and joins under a new id. Returns false if it is closing instead.
    async fn rejoin(self: &Arc<Self>) -> Result<bool> {
        self.leave().await?;
        while !self.is_closing() && self.state.lock().is_stuck {
            self.wake.notified().await;
        }
        if self.is_closing() {
            return Ok(false);
        }
        self.join().await.map(|()| true)
    }

    /// Syncs until the worker has drained. Fails if it is no member any more.
    async fn schedule(self: &Arc<Self>) -> Result<()> {
        let (mut failures, mut is_draining) = (0, false);
        loop {
            let step = if self.is_closing() && !is_draining {
                self.drain().await.map(|()| is_draining = true)
            } else if !is_draining && self.pool.shared.is_doubtful() {
                self.without_blocking_others(self.pool.shared.agree_with_other_parts()).await
            } else {
                let next = self.next();
                self.pass_capacity_on();
                match next {
                    Next::Call(call) => self.without_blocking_others(self.make_call(call)).await,
                    Next::Leave => return Ok(()),
                    Next::Wait(until) => {
                        self.wait(until).await;
                        continue;
                    }
                }
            };
            match step {
                Ok(()) => {
                    failures = 0;
                    // An embedded engine never makes it wait.
                    tokio::task::coop::consume_budget().await;
                }
                Err(error) if error.kind() == ErrorKind::Fenced => return Err(error),
                Err(error) => {
                    self.report(&error);
                    failures += 1;
                    pause(failures).await;
                }
            }
        }
    }

    async fn make_call(self: &Arc<Self>, call: Call) -> Result<()> {
        match call {
            Call::Sync(sync) => self.sync(sync).await,
            Call::Sweep => self.sweep().await,
            Call::SweepAndSync(sync) => {
                // Retention has to keep up with the ends.
                let sweeps = sync.ends.len().div_ceil(TASKS_PER_SWEEP).max(1);
                let sweeping = try_join_all((0..sweeps).map(|_| self.sweep()));
                let (swept, synced) = tokio::join!(biased; sweeping, self.sync(sync));
                synced.and(swept).map(drop)
            }
        }
    }

    /// One attempt on the worker's own link. The scheduler decides what to send after a failure.
    pub(super) async fn apply_once(&self, command: Command) -> Result<Reply> {
        let deadline = time::now() + self.pool.shared.timeout;
        accepted(time::within(deadline, "the answer", self.link.apply(Arc::new(command))).await?)
    }

    async fn wait(self: &Arc<Self>, until: Option<Instant>) {
        let Some(until) = until else { return self.wake.notified().await };
        tokio::select! {
            biased;
            () = self.wake.notified() => {}
            is_due = time::sleep_by(|| self.pool.shared.engine.now(), until) => {
                if !is_due {
                    return;
                }
                let state = &mut *self.state.lock();
                if state.standby.take_if(|standby| *standby == until).is_some() {
                    self.tasks.spawn(self.clone().step_in());
                } else if state.due <= state.session.next_sweep_at && !state.share.is_end_of_batch_wait(until) {
                    self.follow_timer(state);
                }
            }
        }
    }

    /// Acts on a due timer. In a pool with parts, a limit keeps timers due all the time. So there only the timekeeper syncs at once, and
    /// the other workers first read the header to see whether it is late.
    fn follow_timer(self: &Arc<Self>, state: &mut State) {
        if self.crew.sharing.is_none() || state.session.last.keeps_time {
            state.must_sync = true;
        } else {
            state.due = NEVER;
            self.tasks.spawn(self.clone().check_timekeeper());
        }
    }

    async fn check_timekeeper(self: Arc<Self>) {
        let shared = &self.pool.shared;
        match shared.header().await {
            Ok(header) if !header.needs_timekeeper(shared.engine.now()) => {
                let state = &mut *self.state.lock();
                state.due = state.due.min(header.due);
                self.notify_scheduler();
            }
            _ => self.sync_now(),
        }
    }

    /// This worker was the standby for a task that another one was woken for. It syncs if that task is still ready. Nearly always it
    /// is not, and a read costs far less than a sync.
    async fn step_in(self: Arc<Self>) {
        let turns = keys::turns(&keys::group_queues(&self.options.group));
        let first = self.pool.shared.read(|| self.link.range(&turns, &turns, 1)).await;
        if !first.is_ok_and(|entries| entries.is_empty()) {
            self.sync_now();
        }
    }

    /// Hands its keys to the other workers.
    async fn drain(&self) -> Result<()> {
        let me = self.state.lock().session.me;
        self.pool.shared.apply(Command::Drain(me)).await?;
        self.update_routes().await;
        Ok(())
    }

    /// Decides between a sync, a sweep and a wait.
    fn next(self: &Arc<Self>) -> Next {
        let (state, now) = (&mut *self.state.lock(), self.pool.shared.engine.now());
        self.take_pushes(state);
        if !state.session.pushes.is_empty() {
            state.session.recover_lost_pushes();
        }
        let session = &state.session;
        if let Some(until) = state.share.awaits_batch(state.open) {
            return Next::Wait(Some(until));
        }
        let may_claim_now = self.has_turn(state);
        let must_sync =
            may_claim_now || state.must_sync || !state.ends.is_empty() || session.number != session.confirmed;
        if let Some(until) = session
            .gathers_until
            .filter(|until| must_sync && !may_claim_now && state.open > 0 && time::now() < *until)
        {
            return Next::Wait(Some(until));
        }
        // Never sweep twice in a row while a sync is due.
        let may_sweep = session.swept_after != session.confirmed || !(must_sync || state.due <= now);
        if session.next_sweep_at <= now && may_sweep && !state.is_closing {
            state.session.swept_after = session.confirmed;
            return if must_sync && self.prefers_large_batches() {
                Next::Call(Call::SweepAndSync(self.request(state)))
            } else {
                Next::Call(Call::Sweep)
            };
        }
        if must_sync {
            return Next::Call(Call::Sync(self.request(state)));
        }
        if state.is_closing {
            let has_drained = state.runs.is_empty() || (session.is_past_grace && state.open == 0);
            return if has_drained { Next::Leave } else { self.rest(None) };
        }
        let at =
            |time: u64| (time < NEVER).then(|| time::now() + Duration::from_millis(time.saturating_sub(now)));
        let lag = if session.last.keeps_time { Duration::ZERO } else { TIMEKEEPER_HEAD_START };
        // Each worker has its own lag, so that the first one to step in spares the others a call.
        let lag = lag + lag * (session.me % 16) as u32 / 32;
        let due = state.due.saturating_add(time::whole_ms(lag)).min(session.next_sweep_at);
        if due <= now && session.last.keeps_time {
            return Next::Call(Call::Sync(self.request(state)));
        }
        // Timers that keep another worker busy are overdue all the time.
        let due = if session.last.keeps_time { due } else { due.max(now + time::whole_ms(lag) / 2) };
        self.rest(at(due).into_iter().chain(state.standby).min())
    }

    /// Engines with expensive commits take more tasks in one sync.
    fn prefers_large_batches(&self) -> bool {
        self.link.tasks_per_sync() > TASKS_PER_SYNC
    }

    /// To be called with the state locked, so that no change comes in between.
    fn rest(&self, until: Option<Instant>) -> Next {
        self.busy.rest(until);
        Next::Wait(until)
    }

    pub(super) fn takes_work(&self, state: &State) -> bool {
        self.lease.holds() && !state.is_closing && !state.is_stalled
    }

    /// Builds the next sync.
    fn request(&self, state: &mut State) -> Sync {
        (state.must_sync, state.standby, state.due) = (false, None, NEVER);
        state.is_listed_idle = false;
        let takes_work = self.takes_work(state);
        let capacity = self.reserve_capacity(state);
        let running = self.runtime.with(|calls| calls.admitted());
        let mut bytes = 0;
        let ends = state.ends.iter().take(self.link.tasks_per_sync()).take_while(|end| {
            let fits = bytes < MAX_END_BYTES;
            bytes += end.value.len() + state.session.large_bodies.get(&end.claim.fence).unwrap_or(&0);
            fits
        });
        let ends = ends.cloned().collect();
        let session = &mut state.session;
        session.number += 1;
        Sync {
            worker: session.me,
            number: session.number,
            confirmed: session.confirmed,
            seen: session.recovered.unwrap_or(session.last.stamp),
            signalled: session.signalled,
            recovers: session.number > session.confirmed + 1 || session.recovered.is_some(),
            capacity: capacity as u32,
            suspects: state.suspects.capacity(),
            residents: takes_work,
            running: running as u32,
            weight: self.options.weight,
            profile: session.profile,
            ends,
        }
    }

    async fn sync(self: &Arc<Self>, sync: Sync) -> Result<()> {
        let ends = sync.ends.len();
        let Sync { number, capacity, recovers, .. } = sync;
        let reply = match self.apply_once(Command::Sync(sync)).await {
            Ok(Reply::Pushed(pushed)) => {
                self.take_behind_pushes(*pushed).await;
                Ok(Reply::Done(()))
            }
            reply => reply,
        };
        let state = &mut *self.state.lock();
        self.take_pushes(state);
        state.session.longest_push_delay = None;
        let has_push_taken_number = state.session.confirmed >= number;
        state.must_sync |= reply.is_err();
        match reply {
            // A push and this sync have the same number, so the engine has lost the push, and with it those claims.
            Ok(Reply::Synced(_)) if has_push_taken_number => return Err(fenced()),
            Ok(Reply::Synced(mut synced)) => {
                // A recovery returns one page of claims, whose size depends on the engine and its release.
                let last = synced
                    .claimed
                    .last()
                    .filter(|_| recovers && synced.claimed.len() + synced.given_up.len() >= TASKS_PER_SYNC);
                state.session.recovered = last.and_then(|last| Some(Head::decode(last.head.clone())?.fence));
                state.is_listed_idle = synced.claimed.len() < capacity as usize;
                let starts = synced.claimed.len();
                // If the reply was slow or lost, other parts may have got its capacity.
                if self.crew.sharing.is_some() {
                    self.refuse_beyond_capacity(state, &mut synced.claimed);
                }
                self.accept(state, number, synced);
                self.count_starts(state, capacity, starts);
            }
            // A push has overtaken the sync, so its reply was pushed too, and has arrived.
            Ok(Reply::Done(())) if state.session.confirmed > number => {}
            Ok(Reply::Done(())) => state.session.recover_lost_pushes(),
            Ok(_) => return Err(Error::internal("the engine has not synced")),
            Err(error) if error.kind() == ErrorKind::Conflict => {
                if !has_push_taken_number {
                    state.session.recover_lost_pushes();
                }
                return Ok(());
            }
            Err(error) => return Err(error),
        }
        for end in state.ends.drain(..ends) {
            state.session.large_bodies.remove(&end.claim.fence);
        }
        if ends > 0 {
            self.plan_sweep(&mut state.session, ends, self.pool.shared.engine.now());
        }
        Ok(())
    }

    /// Takes in the reply to the sync with this number.
    pub(super) fn accept(self: &Arc<Self>, state: &mut State, number: u64, mut synced: Synced) {
        (state.must_sync, state.due) = (state.must_sync || synced.more, state.due.min(synced.due));
        let is_batch = synced.claimed.len() > 1;
        std::mem::take(&mut synced.claimed).into_iter().for_each(|claimed| self.start(state, claimed));
        if is_batch {
            // Tokio runs the task that was spawned last before the others. This one takes that place, so handlers start in order.
            self.tasks.spawn(async {});
        }
        for subject in std::mem::take(&mut synced.signals) {
            let with_updates = subject.strip_prefix(UPDATES);
            let id = TaskId::new(with_updates.unwrap_or(&subject));
            for (_, run) in state.runs.range((id.clone(), 0)..=(id, u64::MAX)) {
                run.announce(match with_updates {
                    Some(_) => Change::Checkpoints,
                    None if run.task.is_resident() => Change::Inbox,
                    None => Change::Cancel,
                });
            }
        }
        let session = &mut state.session;
        session.number = number;
        session.confirmed = number;
        session.signalled = session.signalled.max(synced.signalled);
        session.gathers_until =
            (is_batch && self.prefers_large_batches()).then(|| time::now() + END_BATCH_WAIT);
        let routed = session.last.routed;
        if let Some(gatherer) = &self.crew.gatherer {
            // Its capacity may have grown while this sync was under way.
            state.must_sync |=
                self.crew.sharing.is_none() && !state.is_listed_idle && self.capacity(state) > 0;
            gatherer.progress.notify_waiters();
        }
        self.do_chores(state, &mut synced, routed);
        let before = std::mem::replace(&mut state.session.last, synced);
        let last = &state.session.last;
        if last.done > before.done || last.dead > before.dead {
            self.plan_sweep(&mut state.session, 0, self.pool.shared.engine.now());
        }
    }
}

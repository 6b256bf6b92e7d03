//! A worker in a pool with parts: its runners share its capacity by a [`PartScheduler`], and each balances the grants that block its part.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use ponos_base::time::{self, Instant};
use ponos_model::error::Result;
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::keys::{self, Key};
use ponos_pool_model::pool::parts::scheduler::PartScheduler;

use super::{Runner, State};
use crate::parts::SLOW_PART;
use crate::pool::shared::role::MEMBERSHIP_BITS;

/// While all servers are slow, a part loses its capacity only if it is slower by this factor.
const SLOW_CALL_FACTOR: u64 = 4;

/// A runner waits for the ends of a batch for half the time of a call, within these bounds.
const MIN_BATCH_WAIT: Duration = Duration::from_millis(2);
const MAX_BATCH_WAIT: Duration = Duration::from_millis(16);

/// A part with a backlog is weighed again after this time. The pause doubles while the backlog lasts.
const FIRST_WEIGHING_PAUSE: Duration = Duration::from_millis(500);
const LONGEST_WEIGHING_PAUSE: Duration = Duration::from_secs(8);

/// A worker does not end shorter turns of a rate, because each end costs a balance.
const MIN_TURN: Duration = Duration::from_millis(100);

pub(crate) struct Sharing {
    part_scheduler: Mutex<PartScheduler>,
    began: Instant,
    public_id: WorkerId,
}

/// The state of one runner.
#[derive(Default)]
pub(crate) struct Share {
    weighed_at: Option<Instant>,
    weighing_pause: Duration,
    /// Until when it waits for its last batch, and the number of its runs without that batch.
    batch: Option<(Instant, usize)>,
    /// The limits that it has to balance next; absent while it balances none.
    unbalanced: Option<BTreeSet<Key>>,
    /// When each limit that it has lately balanced is weighed next.
    next_weighings: BTreeMap<Key, Instant>,
}

impl Share {
    /// If the tasks of a batch are short, one call can end them and claim the next. So it briefly keeps their capacity from the other parts.
    pub(in crate::pool::worker) fn awaits_batch(&self, open_runs: usize) -> Option<Instant> {
        let (until, other_runs) = self.batch?;
        (open_runs > other_runs && time::now() < until).then_some(until)
    }

    pub(in crate::pool::worker) fn is_end_of_batch_wait(&self, moment: Instant) -> bool {
        self.batch.is_some_and(|(until, _)| until == moment)
    }
}

impl Sharing {
    pub(super) fn new(parts: usize, concurrency: usize, tasks_per_sync: usize) -> Self {
        Self {
            part_scheduler: Mutex::new(PartScheduler::new(parts, concurrency, tasks_per_sync)),
            began: time::awake(),
            public_id: time::random_u64().max(MEMBERSHIP_BITS + 1) & !MEMBERSHIP_BITS,
        }
    }

    /// The id of a runner's membership after the one with the id `last`, which is 0 at first.
    pub(in crate::pool::worker) const fn next_id(&self, last: WorkerId) -> WorkerId {
        if last == 0 { self.public_id } else { self.public_id | (last.wrapping_add(1) & MEMBERSHIP_BITS) }
    }

    fn now(&self) -> u64 {
        time::whole_ms(time::awake() - self.began)
    }
}

impl Runner {
    pub(super) fn free_capacity(&self) -> usize {
        if self.pool.shared.quarantine.is_closed() {
            return 0;
        }
        let permits = self.runtime.with(|calls| calls.capacity());
        self.crew.gatherer.as_ref().map_or(permits, |gatherer| gatherer.capacity(permits))
    }

    /// The number of tasks that it can start now.
    pub(in crate::pool::worker) fn capacity(&self, state: &State) -> usize {
        match &self.crew.sharing {
            _ if !self.takes_work(state) => 0,
            None => self.free_capacity(),
            Some(sharing) => sharing.part_scheduler.lock().capacity_for(self.index, self.free_capacity()),
        }
    }

    /// The capacity for its next sync. No other runner gets it until this one looks at the scheduler again.
    pub(in crate::pool::worker) fn reserve_capacity(&self, state: &State) -> usize {
        let Some(sharing) = &self.crew.sharing else { return self.capacity(state) };
        sharing.part_scheduler.lock().reserve(self.index, self.free_capacity(), sharing.now())
    }

    /// To be called between two calls to the engine. Returns whether it is its turn to claim.
    pub(in crate::pool::worker) fn has_turn(&self, state: &State) -> bool {
        let Some(sharing) = &self.crew.sharing else { return false };
        let mut part_scheduler = sharing.part_scheduler.lock();
        part_scheduler
            .release(self.index, !self.takes_work(state) || state.session.number != state.session.confirmed);
        part_scheduler.called(self.free_capacity(), sharing.now()).any(|index| index == self.index)
    }

    pub(in crate::pool::worker) fn keep_capacity_of_ended_task(&self) {
        if let Some(sharing) = &self.crew.sharing {
            sharing.part_scheduler.lock().note_end(self.index);
        }
    }

    /// Wakes the runners whose turn it is.
    pub(in crate::pool::worker) fn pass_capacity_on(&self) {
        let Some(sharing) = &self.crew.sharing else { return };
        let part_scheduler = sharing.part_scheduler.lock();
        for runner in part_scheduler
            .called(self.free_capacity(), sharing.now())
            .filter_map(|index| self.crew.runner(index))
        {
            runner.notify_scheduler();
        }
    }

    /// Its scheduler may hang in a call, while its handlers free capacity that the others can use.
    pub(super) fn pass_capacity_on_if_absent(&self) {
        if self
            .crew
            .sharing
            .as_ref()
            .is_some_and(|sharing| sharing.part_scheduler.lock().is_absent(self.index))
        {
            self.pass_capacity_on();
        }
    }

    /// Makes a call of the scheduler. If that is slow or fails, the other runners get its capacity and its turns.
    pub(in crate::pool::worker) async fn without_blocking_others(
        &self,
        call: impl Future<Output = Result<()>>,
    ) -> Result<()> {
        let mut call = pin!(call);
        let Some(sharing) = &self.crew.sharing else { return call.await };
        let step_aside = || {
            sharing.part_scheduler.lock().release(self.index, true);
            self.pass_capacity_on();
        };
        let began = sharing.now();
        let patience = SLOW_PART
            .max(Duration::from_millis(SLOW_CALL_FACTOR * sharing.part_scheduler.lock().usual_call_ms()));
        let outcome = tokio::select! {
            biased;
            outcome = &mut call => outcome,
            () = time::sleep_awake(time::awake() + patience) => {
                step_aside();
                call.await
            }
        };
        match outcome {
            Ok(()) => {
                sharing
                    .part_scheduler
                    .lock()
                    .note_call((sharing.now() - began).min(time::whole_ms(patience)));
            }
            Err(_) => step_aside(),
        }
        outcome
    }

    /// Counts the tasks that it has got for `capacity`.
    pub(in crate::pool::worker) fn count_starts(
        self: &Arc<Self>,
        state: &mut State,
        capacity: u32,
        starts: usize,
    ) {
        let Some(sharing) = &self.crew.sharing else { return };
        let mut part_scheduler = sharing.part_scheduler.lock();
        part_scheduler.settle(
            self.index,
            capacity as usize,
            starts,
            state.is_listed_idle && !state.session.last.more,
        );
        let share = &mut state.share;
        let wait =
            Duration::from_millis(part_scheduler.usual_call_ms() / 2).clamp(MIN_BATCH_WAIT, MAX_BATCH_WAIT);
        share.batch = (starts > 1).then(|| (time::now() + wait, state.open.saturating_sub(starts)));
        if !part_scheduler.is_contested(self.index) {
            share.weighing_pause = FIRST_WEIGHING_PAUSE;
        } else if share.weighed_at.is_none_or(|at| at + share.weighing_pause <= time::awake()) {
            share.weighed_at = Some(time::awake());
            share.weighing_pause =
                (2 * share.weighing_pause).clamp(FIRST_WEIGHING_PAUSE, LONGEST_WEIGHING_PAUSE);
            let worker = state.session.me;
            self.spawn_chore(|runner| async move {
                let weight = runner.waiting_shares(worker).await?;
                runner
                    .crew
                    .sharing
                    .iter()
                    .for_each(|sharing| sharing.part_scheduler.lock().set_weight(runner.index, weight));
                Ok(())
            });
        }
    }

    /// Balances a limit, together with the others that are asked for meanwhile.
    pub(in crate::pool::worker) fn balance_soon(self: &Arc<Self>, state: &mut State, limit: Key) {
        if state.share.unbalanced.is_none() {
            self.spawn_chore(|runner| async move { runner.balance().await });
        }
        state.share.unbalanced.get_or_insert_default().insert(limit);
    }

    async fn balance(self: &Arc<Self>) -> Result<()> {
        let (Some(sharing), Some((_, parts))) = (&self.crew.sharing, self.pool.shared.role.as_part()) else {
            return Ok(());
        };
        while let Some(limits) = self.take_unbalanced() {
            let weights = self.weigh(&limits).await;
            match parts.balance_together(self.index, limits, weights).await {
                Ok(balanced) => {
                    balanced
                        .changed
                        .into_iter()
                        .for_each(|index| sharing.part_scheduler.lock().favour(index));
                    balanced.turns.into_iter().for_each(|(limit, turn)| self.balance_after(turn, limit));
                }
                Err(error) => self.report(&error),
            }
        }
        Ok(())
    }

    /// Ends a turn that it has begun. Among many parts, each asks seldom, so a few blocked ones would leave the turn to run on.
    fn balance_after(self: &Arc<Self>, turn: Duration, limit: Key) {
        let runner = Arc::downgrade(self);
        self.tasks.spawn(async move {
            time::sleep_awake(time::awake() + turn.max(MIN_TURN)).await;
            if let Some(runner) = runner.upgrade() {
                runner.balance_soon(&mut runner.state.lock(), limit);
            }
        });
    }

    /// The weights that are due. A limit that blocks only briefly is never weighed.
    async fn weigh(&self, limits: &[Key]) -> BTreeMap<Key, u64> {
        let now = time::awake();
        let mut due = Vec::new();
        {
            let weighings = &mut self.state.lock().share.next_weighings;
            weighings.retain(|_, next| now < *next + LONGEST_WEIGHING_PAUSE);
            for limit in limits.iter().filter(|limit| limit.starts_with(&keys::kind_limit(""))) {
                let next = weighings.entry(limit.clone()).or_insert(now + FIRST_WEIGHING_PAUSE);
                if *next <= now {
                    *next = now + LONGEST_WEIGHING_PAUSE;
                    due.push(limit.clone());
                }
            }
        }
        let weights = join_all(due.iter().map(|limit| self.blocked_shares(limit))).await;
        let known =
            |(limit, weight): (Key, Result<u64>)| Some((limit, weight.ok().filter(|weight| *weight > 0)?));
        due.into_iter().zip(weights).filter_map(known).collect()
    }

    fn take_unbalanced(&self) -> Option<Vec<Key>> {
        let unbalanced = &mut self.state.lock().share.unbalanced;
        unbalanced.take_if(|limits| limits.is_empty());
        Some(std::mem::take(unbalanced.as_mut()?).into_iter().collect())
    }
}

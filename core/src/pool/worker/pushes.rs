//! Pushed replies. An engine may sync for an idle worker in the write that adds a task, under the number of that worker's next sync.
//!
//! The worker takes these replies strictly in order. After a gap it recovers its claims, as it does after a lost reply.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use ponos_base::time;
use ponos_pool_model::pool::command::{Claimed, Pushed};
use ponos_pool_model::pool::records::Task;
use ponos_pool_model::pool::task::{Options, Outcome};

use super::runner::{Runner, State};

/// For how long a worker waits for pushes that the reply to its sync has overtaken.
const MAX_PUSH_DELAY: Duration = Duration::from_millis(100);

/// Pushes that have piled up, in a frozen process or on the network, may start closer together than their claims by this time.
const MAX_BUNCHING_MS: i64 = 50;

impl Runner {
    /// Starts pushed tasks also while the scheduler waits for a reply.
    pub(super) async fn follow_pushes(self: &Arc<Self>) -> Infallible {
        loop {
            self.has_pushes.notified().await;
            self.take_pushes(&mut self.state.lock());
        }
    }

    /// Takes the reply to a sync that has crossed pushes. On Redis those come over another connection, so they may be later.
    pub(super) async fn take_behind_pushes(self: &Arc<Self>, reply: Pushed) {
        let (number, deadline) = (reply.number, time::now() + MAX_PUSH_DELAY);
        self.state.lock().session.add_push(reply);
        loop {
            let is_taken = {
                let state = &mut *self.state.lock();
                self.take_pushes(state);
                state.session.confirmed >= number
            };
            if is_taken || time::within(deadline, "a push", self.wake.notified().map(Ok)).await.is_err() {
                return;
            }
        }
    }

    /// Takes the replies that are next in order.
    pub(super) fn take_pushes(self: &Arc<Self>, state: &mut State) {
        while let Some(Pushed { number, capacity, mut synced, .. }) = state.session.next_push() {
            let is_listed_idle = synced.claimed.len() < capacity as usize;
            if self.is_bunched(state, synced.stamp) {
                self.give_back_beyond(0, state, &mut synced.claimed);
            }
            self.refuse_beyond_capacity(state, &mut synced.claimed);
            let starts = synced.claimed.len();
            self.accept(state, number, synced);
            state.is_listed_idle = is_listed_idle;
            self.count_starts(state, capacity, starts);
            // Its capacity may have grown since its own last sync.
            state.must_sync |= !is_listed_idle && self.capacity(state) > 0;
        }
    }

    /// Whether a push was far quicker than an earlier one since the last sync. Then their starts could exceed a rate.
    fn is_bunched(&self, state: &mut State, stamp: u64) -> bool {
        // Only differences count, so the two clocks need not agree.
        let delay = self.pool.shared.engine.now() as i64 - (stamp / 1_000) as i64;
        let longest = state.session.longest_push_delay.get_or_insert(delay);
        *longest = delay.max(*longest);
        *longest - delay > MAX_BUNCHING_MS
    }

    /// Its capacity may also have shrunk, because waiting handlers have taken their permits back.
    pub(super) fn refuse_beyond_capacity(&self, state: &mut State, claimed: &mut Vec<Claimed>) {
        self.give_back_beyond(self.capacity(state), state, claimed);
    }

    fn give_back_beyond(&self, mut capacity: usize, state: &mut State, claimed: &mut Vec<Claimed>) {
        if claimed.len() <= capacity {
            return;
        }
        claimed.retain(|claim| {
            let task = Task::decode(claim.id.clone(), claim.head.clone());
            // A resident needs no capacity.
            let Some(task) = task.filter(|task| !task.is_resident()) else { return true };
            let fits = capacity > 0;
            capacity -= usize::from(fits);
            if !fits {
                state.ends.push(task.end(
                    &Options::default(),
                    Outcome::Unstarted,
                    self.pool.shared.engine.now(),
                    0,
                ));
            }
            fits
        });
    }
}

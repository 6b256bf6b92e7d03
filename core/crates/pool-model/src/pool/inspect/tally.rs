//! The numbers of a kind: how many of its tasks are in each state, and how many have ever come and gone.

use crate::pool::records::State;
use crate::pool::wire::structs;

structs! {
    /// A row of the accounts that stays when the kind has no tasks, so that its totals only rise. The fast path changes only the
    /// first six fields.
    pub struct Tally {
        /// Tasks that wait for a worker, their key, a limit or their predecessors.
        pub queued: u64,
        /// Tasks that run or are open.
        pub running: u64,
        /// Tasks that are done and still kept.
        pub done: u64,
        /// All tasks that were added.
        pub enqueued_total: u64,
        /// All starts.
        pub started_total: u64,
        /// All successes.
        pub done_total: u64,
        /// Delayed tasks.
        pub delayed: u64,
        /// Tasks that wait for a retry.
        pub retrying: u64,
        /// Parked tasks.
        pub parked: u64,
        /// Dead letters.
        pub dead: u64,
        /// Tasks that were cancelled and are still kept.
        pub cancelled: u64,
        /// All runs that have failed.
        pub failed_total: u64,
        /// All runs whose worker died.
        pub crashed_total: u64,
        /// All tasks that became dead letters.
        pub dead_total: u64,
    }
}

impl Tally {
    /// The field that counts a state. Suspended tasks have [accounts](crate::pool::keys::suspended) of their own.
    pub const fn of_state(&mut self, state: State) -> Option<&mut u64> {
        Some(match state {
            State::New | State::Waiting => return None,
            State::Blocked | State::InLine | State::Held | State::Ready => &mut self.queued,
            State::Running | State::Open => &mut self.running,
            State::Delayed => &mut self.delayed,
            State::Retrying => &mut self.retrying,
            State::Parked => &mut self.parked,
            State::Done => &mut self.done,
            State::Cancelled => &mut self.cancelled,
            State::Dead => &mut self.dead,
        })
    }

    /// The fields that only rise.
    pub(crate) const fn totals(&mut self) -> [&mut u64; 6] {
        let Self {
            enqueued_total, started_total, done_total, failed_total, crashed_total, dead_total, ..
        } = self;
        [enqueued_total, started_total, done_total, failed_total, crashed_total, dead_total]
    }

    /// Counts a change of a task's state.
    pub fn count(&mut self, from: State, to: State) {
        if let Some(count) = self.of_state(from) {
            *count = count.saturating_sub(1);
        }
        if let Some(count) = self.of_state(to) {
            *count += 1;
        }
        self.enqueued_total += u64::from(from == State::New);
        self.started_total += u64::from(to == State::Running);
        self.done_total += u64::from(to == State::Done);
        self.dead_total += u64::from(to == State::Dead);
    }
}

//! [Holds](crate::pool::metering::hold) in the claim. A hold blocks its limit, as a rate does.

use bytes::Bytes;

use crate::pool::constants::PACE_SLACK_MICROS;
use crate::pool::control::limit::placeholder_limit;
use crate::pool::keys::{self, Timer};
use crate::pool::machine::{DONE, Machine, Reply, Table, include};
use crate::pool::metering::hold::{TimedHold, holds_in};
use crate::pool::records::{Account, Task};
use crate::pool::wire::Wire;

impl Machine<'_> {
    /// The holds of a limit. Most pools have none, so a step first asks the index, once.
    pub(crate) fn holds(&self, name: &[u8]) -> Vec<TimedHold> {
        let may_have_holds =
            self.may_have_holds.get().unwrap_or_else(|| !self.page(&keys::timed_holds(""), 1).is_empty());
        self.may_have_holds.set(Some(may_have_holds));
        if may_have_holds {
            holds_in(self.store.get(Table::Limits, &keys::timed_holds(name)))
        } else {
            Vec::new()
        }
    }

    fn save_holds(&mut self, name: &[u8], holds: &Vec<TimedHold>) {
        let key = keys::timed_holds(name);
        self.store.set(Table::Limits, &key, (!holds.is_empty()).then(|| holds.encode()));
        self.may_have_holds.set(Some(true));
        if holds.is_empty() { self.store.remove(&key) } else { self.store.insert(key) }
    }

    /// Until when the holds for just this kind block starts. An empty kind asks for those of the whole limit.
    pub(crate) fn held_until(&self, name: &[u8], kind: &str) -> Option<u64> {
        self.holds(name)
            .iter()
            .filter(|hold| hold.kind == kind)
            .filter_map(|hold| hold.blocks_until(self.now))
            .max()
    }

    pub(crate) fn set_hold(&mut self, name: &[u8], new: &TimedHold) -> Reply {
        let mut holds = self.holds(name);
        match holds.iter_mut().find(|hold| hold.kind == new.kind && hold.budget == new.budget) {
            // A handler can only extend a hold.
            Some(hold) if new.budget.is_empty() && hold.expires >= new.expires => return DONE,
            Some(hold) if hold.stamp > new.stamp => return DONE,
            Some(hold) => hold.clone_from(new),
            None => holds.push(new.clone()),
        }
        self.save_holds(name, &holds);
        if new.budget.is_empty() {
            self.hold_older_workers(name, new.next);
        }
        self.set_timer(new.expires, Timer::Limit, name);
        include(&mut self.freed, name);
        DONE
    }

    /// The time of a grant's next start moves between the parts, so it is left alone.
    fn hold_older_workers(&mut self, name: &[u8], until: u64) {
        if self.bounds(name).is_none() {
            self.set_limit(name, &placeholder_limit());
        }
        if let Some(bounds) = self.bounds(name).filter(|_| self.pace(name).is_none()) {
            let account = self.account(name);
            self.set_account(
                name.to_vec(),
                Account { next: account.next.max(until + bounds.tolerance), ..account },
            );
        }
    }

    /// Deletes the holds of a limit that expire up to this time.
    pub(crate) fn end_holds(&mut self, name: &[u8], time: u64) {
        let (ended, kept): (Vec<_>, Vec<_>) =
            self.holds(name).into_iter().partition(|hold| hold.expires <= time);
        if ended.is_empty() {
            return;
        }
        self.save_holds(name, &kept);
        if ended.iter().any(|hold| hold.budget.is_empty()) {
            if self.store.get(Table::Limits, name) == Some(placeholder_limit()) {
                self.set_limit(name, &Bytes::new());
            }
            self.cap_next_start(name);
        }
    }

    /// Counts a start for the holds that let tasks start one by one.
    pub(crate) fn pace_start(&mut self, task: &Task) {
        for name in [keys::tenant_limit(&*task.spec.tenant), keys::kind_limit(&*task.spec.kind)] {
            // Release 0.4.0 may have taken their timer.
            self.end_holds(&name, self.now);
            let mut holds = self.holds(&name);
            let mut has_changed = false;
            for hold in holds.iter_mut().filter(|hold| hold.interval > 0 && hold.covers(&task.spec.kind)) {
                hold.next = hold.next.max(self.now * 1_000 - PACE_SLACK_MICROS) + hold.interval;
                has_changed = true;
            }
            if has_changed {
                self.save_holds(&name, &holds);
            }
        }
    }
}

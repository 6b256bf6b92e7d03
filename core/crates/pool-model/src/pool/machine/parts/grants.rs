//! The machine's side of [grants](crate::pool::parts::grant): it stores them, and asks a worker for more while one blocks tasks.

use crate::pool::command::Grant;
use crate::pool::constants::{MAX_ASK_DOUBLINGS, OVERDRAFT_PERIOD_MS};
use crate::pool::keys::{self, Timer};
use crate::pool::machine::{CONFLICT, Machine, Reply, Table};
use crate::pool::parts::grant::{Demand, Pace};
use crate::pool::records::Account;
use crate::pool::wire::Wire;

impl Machine<'_> {
    pub(crate) fn set_grant(&mut self, grant: &Grant) -> Reply {
        let key = keys::ledger(&grant.name);
        let account = self.account(&grant.name);
        if !grant.applies_to(&self.get(&key).unwrap_or_default(), &account) {
            return CONFLICT;
        }
        self.store.set(Table::Records, &key, Some(grant.ledger.clone()).filter(|ledger| !ledger.is_empty()));
        if grant.row.is_empty() {
            self.delete(&keys::demand(&grant.name));
        }
        if grant.next > 0 {
            self.set_account(grant.name.to_vec(), Account { next: grant.next, ..account });
        }
        self.set_limit(&grant.name, &grant.row)
    }

    pub(crate) fn pace(&self, name: &[u8]) -> Option<Pace> {
        Pace::of_row(&self.store.get(Table::Limits, name)?)
    }

    fn save_demand(&mut self, name: &[u8], demand: &Demand) {
        self.store.set(
            Table::Records,
            &keys::demand(name),
            (*demand != Demand::default()).then(|| demand.encode()),
        );
    }

    /// Notes whether a limit blocks tasks, if it is a grant. `is_freed` says that a task may have ended.
    pub(crate) fn note_demand(&mut self, name: &[u8], is_blocked: bool, is_freed: bool) {
        let Some(pace) = self.pace(name) else { return };
        let mut demand: Demand = self.record(&keys::demand(name)).unwrap_or_default();
        demand.is_blocked = is_blocked && !self.is_paused(name);
        if (demand.is_blocked && pace.period > 0 && !demand.has_timer) || (is_freed && pace.is_yielding) {
            demand.has_timer = true;
            self.set_timer(self.now, Timer::Balance, name);
        }
        self.save_demand(name, &demand);
    }

    /// No task of a limit waits any more. `has_spare` says that a permit or a rate is unused now.
    pub(crate) fn note_empty_queue(&mut self, name: &[u8], has_spare: bool) {
        let Some(pace) = self.pace(name) else { return };
        // The next task that is blocked asks at once. If blocked tasks were cancelled, their queues still have to be released.
        if self.record::<Demand>(&keys::demand(name)).is_some_and(|demand| !demand.is_blocked) {
            self.save_demand(name, &Demand::default());
        }
        if pace.is_contended && has_spare {
            self.set_timer(self.now, Timer::Balance, name);
        }
    }

    /// Retries and the tasks of transactions are never refused. The other parts then have to admit fewer.
    pub(crate) fn note_overdraft(&mut self, name: &[u8]) {
        if self.pace(name).is_some() {
            self.set_timer(
                self.now + OVERDRAFT_PERIOD_MS - self.now % OVERDRAFT_PERIOD_MS,
                Timer::Balance,
                name,
            );
        }
    }

    pub(crate) fn ask_for_balance(&mut self, name: &[u8]) {
        let pace = self.pace(name).unwrap_or_default();
        let mut demand: Demand = self.record(&keys::demand(name)).unwrap_or_default();
        demand.has_timer = demand.is_blocked && pace.period > 0;
        let is_overdrawn =
            self.bounds(name).is_some_and(|bounds| self.account(name).waiting > bounds.waiting);
        if is_overdrawn {
            self.note_overdraft(name);
        }
        if demand.has_timer || pace.is_yielding || pace.is_contended || is_overdrawn {
            self.synced.schedules.push(keys::demand(name).into());
        }
        if demand.has_timer {
            // On a grid, so that the limits of a part share their reads, and two timers of one limit become one.
            let [period, phase] = [pace.period, pace.phase]
                .map(|time| u64::from(time) << demand.doublings.min(MAX_ASK_DOUBLINGS));
            self.set_timer(self.now + period - (self.now + phase) % period, Timer::Balance, name);
        }
        demand.doublings =
            if demand.has_timer { demand.doublings.saturating_add(1).min(MAX_ASK_DOUBLINGS) } else { 0 };
        self.save_demand(name, &demand);
    }
}

//! Budgets: so many units in any period.
//!
//! A budget counts what was spent in a sliding window, which has slots. A spend that does not fit is refused, and its line gets a
//! ticket. Later spends have to leave room for all earlier tickets, so small costs cannot starve a large one.
//! A ticket lapses unless its line asks again in time, because its task may have been cancelled.

use bytes::Bytes;
use smol_str::SmolStr;

use super::hold::TimedHold;
use crate::pool::constants::{
    BUDGET_SLOTS, IDLE_SHARE_OF_RATE, MAX_BUDGET_TICKETS, MAX_PACE_MICROS, MAX_PACED_MS, MAX_RENEWAL_MS,
    MIN_BUDGET_MARGIN_MS, MIN_PACED_MS, MIN_RENEWAL_MS, PACE_PERCENT, PACED_SHARE_OF_PERIOD, TICKET_GRACE_MS,
};
use crate::pool::keys;
use crate::pool::wire::structs;

/// The largest rate of a budget. The sum of all slots is then still exact in a script.
pub const MAX_UNITS: u64 = 1 << 44;

structs! {
    /// A budget as it is stored. A rate of [`NEVER`](crate::pool::NEVER) is no limit.
    pub struct Rates {
        /// The units in a period, for all tenants together.
        pub rate: u64,
        /// The units in a period, for each tenant.
        pub tenant_rate: u64,
        /// The period.
        pub period: u64,
    }

    /// What was spent at about the same time.
    pub struct Slot {
        /// When it leaves the window.
        pub ends: u64,
        /// The sum of its costs.
        pub units: u64,
        /// The number of its spends.
        pub spends: u32,
    }

    /// Who waits for a budget: the queued tasks of a kind in a part, or one handler.
    pub struct Spender {
        /// The number of the part.
        pub part: u32,
        /// The kind.
        pub kind: SmolStr,
        /// The fence of a handler that waits in its worker; 0 for the queued tasks.
        pub fence: u64,
        /// Whether the tasks of the kind share calls.
        pub shares_calls: bool,
    }

    /// A place in the line for a budget.
    pub struct Ticket {
        /// Who has it.
        pub spender: Spender,
        /// The cost that was refused.
        pub cost: u64,
        /// When its spender asks again.
        pub asks_at: u64,
    }

    /// The use of a budget by all tenants, or by one. It begins as a [`Holder`](crate::pool::records::Holder) does, so that the same
    /// timer deletes it.
    pub struct Window {
        /// When it has nothing left that counts.
        pub until: u64,
        /// Always empty.
        pub holder: SmolStr,
        /// Its slots, oldest first.
        pub slots: Vec<Slot>,
        /// Its tickets, oldest first.
        pub tickets: Vec<Ticket>,
    }

    /// A spend that is not settled yet.
    pub struct Receipt {
        /// Its number in its run.
        pub number: u64,
        /// The name of the budget.
        pub budget: SmolStr,
        /// The end of the slot that counts it.
        pub slot: u64,
        /// What was spent.
        pub estimate: u64,
        /// Whether it was made inside a step, whose result may take it to a later run.
        pub is_of_step: bool,
    }

    /// A hold that the worker has to store, because the budget may be in another part than the tasks.
    pub struct DueHold {
        /// The number of the part.
        pub part: u32,
        /// The name of the limit.
        pub limit: Bytes,
        /// The hold.
        pub hold: TimedHold,
    }
}

impl Rates {
    /// When a spend of this moment leaves the window. The margin is for its request, which reaches the provider a little later.
    #[must_use]
    pub fn end_of_slot(&self, now: u64) -> u64 {
        let length = self.period.div_ceil(BUDGET_SLOTS).max(1);
        now - now % length + length + self.period + (length / 2).max(MIN_BUDGET_MARGIN_MS)
    }
}

impl Window {
    /// Drops the slots and tickets whose time is over. `latest` is the end of the current slot, which a shorter period brings forward.
    pub fn advance(&mut self, now: u64, latest: u64) {
        self.slots.retain(|slot| slot.ends > now);
        self.slots.iter_mut().for_each(|slot| slot.ends = slot.ends.min(latest));
        self.tickets.retain(|ticket| ticket.asks_at + TICKET_GRACE_MS > now);
    }

    /// The units that count at this time.
    #[must_use]
    pub fn used(&self, now: u64) -> u64 {
        self.slots.iter().filter(|slot| slot.ends > now).map(|slot| slot.units).sum()
    }

    /// When nothing in it counts any more; 0 if it is empty.
    #[must_use]
    pub fn expiry(&self) -> u64 {
        let tickets = self.tickets.iter().map(|ticket| ticket.asks_at + TICKET_GRACE_MS);
        tickets.chain(self.slots.last().map(|slot| slot.ends)).max().unwrap_or(0)
    }

    /// When there is room for a cost behind the first `ahead` tickets.
    #[must_use]
    pub fn due(&self, rate: u64, ahead: usize, cost: u64, now: u64) -> u64 {
        let needed = cost + self.tickets[..ahead].iter().map(|ticket| ticket.cost).sum::<u64>();
        let mut excess = (self.used(now) + needed).saturating_sub(rate);
        let mut due = now;
        for slot in &self.slots {
            if excess == 0 {
                return due;
            }
            excess = excess.saturating_sub(slot.units);
            due = slot.ends;
        }
        // The tickets ahead need more than a period, so it asks again when the first of them have been served.
        if excess > 0 { due.max(now + TICKET_GRACE_MS / 2) } else { due }
    }

    /// How many tickets are ahead of a spender.
    #[must_use]
    pub fn place_of(&self, spender: &Spender) -> usize {
        self.tickets.iter().position(|ticket| ticket.spender == *spender).unwrap_or(self.tickets.len())
    }

    /// Stores a ticket, at the place that its spender has.
    pub fn queue(&mut self, ticket: Ticket) {
        let place = self.place_of(&ticket.spender);
        if place < self.tickets.len() {
            self.tickets[place] = ticket;
        } else if place < MAX_BUDGET_TICKETS {
            self.tickets.push(ticket);
        }
    }

    /// Counts units in the current slot.
    pub fn add(&mut self, ends: u64, units: u64, spends: u32) {
        if self.slots.last().is_none_or(|last| last.ends != ends) {
            self.slots.push(Slot { ends, ..Slot::default() });
        }
        if let Some(slot) = self.slots.last_mut() {
            slot.units = (slot.units + units).min(MAX_UNITS);
            slot.spends = slot.spends.saturating_add(spends);
        }
    }

    /// The time between two starts of a line, in microseconds, at which all lines together spend a little faster than the rate.
    fn pace(&self, rate: u64, period: u64) -> u64 {
        let spends: u64 = self.slots.iter().map(|slot| u64::from(slot.spends)).sum();
        let share_of_rate = self.used(0) as f64 / spends.max(1) as f64 / rate.max(1) as f64;
        let lines = self.tickets.iter().filter(|ticket| ticket.spender.fence == 0).count().max(1);
        let micros = share_of_rate * (period * PACE_PERCENT * 10) as f64 * lines as f64;
        micros.min(MAX_PACE_MICROS as f64) as u64
    }
}

/// A window with what is needed to judge it.
#[derive(Clone, Debug)]
pub struct Meter {
    /// The name of the budget.
    pub budget: SmolStr,
    /// Whose use it counts; none for that of all tenants.
    pub tenant: Option<SmolStr>,
    /// The units in a period.
    pub rate: u64,
    /// The period.
    pub period: u64,
    /// What was spent.
    pub window: Window,
}

impl Meter {
    /// When a spender asks again whose cost will fit at `due`.
    #[must_use]
    pub fn asks_at(&self, due: u64, now: u64) -> u64 {
        let renewal = (self.period / BUDGET_SLOTS).clamp(MIN_RENEWAL_MS, MAX_RENEWAL_MS);
        let idle_from = self.window.due(self.rate, 0, self.rate.div_ceil(IDLE_SHARE_OF_RATE), now);
        due.min(idle_from.max(now + renewal))
    }

    /// Keeps the tasks of a spender's kind queued until it asks again. Afterwards they start one by one for a while, or most of them would only
    /// be refused again. Tasks that share calls have to start together.
    #[must_use]
    pub fn hold(&self, spender: &Spender, due: u64, now: u64, stamp: u64) -> DueHold {
        let asks_at = self.asks_at(due, now);
        let (limit, kind) = match &self.tenant {
            Some(tenant) => (keys::tenant_limit(&**tenant), spender.kind.clone()),
            None => (keys::kind_limit(&*spender.kind), SmolStr::default()),
        };
        let hold = TimedHold {
            kind,
            budget: self.budget.clone(),
            stamp,
            next: asks_at * 1_000,
            interval: if spender.shares_calls { 0 } else { self.window.pace(self.rate, self.period) },
            due,
            expires: asks_at + (self.period / PACED_SHARE_OF_PERIOD).clamp(MIN_PACED_MS, MAX_PACED_MS),
        };
        DueHold { part: spender.part, limit: limit.into(), hold }
    }
}

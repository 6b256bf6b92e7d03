//! The commands of [budgets](crate::pool::metering::budget). They name no task, because a pool with parts has its budgets in one part.

use bytes::Bytes;
use smol_str::SmolStr;

use crate::pool::NEVER;
use crate::pool::command::{Settle, Spend, Spent};
use crate::pool::keys::{self, Timer};
use crate::pool::machine::{DONE, Machine, NOT_FOUND, Reply};
use crate::pool::metering::budget::{DueHold, MAX_UNITS, Meter, Rates, Ticket, Window};
use crate::pool::wire::Wire;

impl Machine<'_> {
    pub(crate) fn set_budget(&mut self, name: &str, rates: &Bytes) -> Reply {
        if rates.is_empty() {
            self.delete_listed(&keys::budget(name));
        } else {
            self.put_listed(keys::budget(name), rates.clone());
        }
        DONE
    }

    /// The meters that count a tenant's spends, its own first.
    fn meters(&self, budget: &SmolStr, tenant: &SmolStr, rates: &Rates) -> Vec<Meter> {
        let meter = |(tenant, rate): (Option<SmolStr>, u64)| {
            let mut window: Window =
                self.record(&keys::window(budget, tenant.as_deref())).unwrap_or_default();
            window.advance(self.now, rates.end_of_slot(self.now));
            Meter { budget: budget.clone(), tenant, rate, period: rates.period, window }
        };
        let all = [(Some(tenant.clone()), rates.tenant_rate), (None, rates.rate)];
        all.into_iter().filter(|(_, rate)| *rate < NEVER).map(meter).collect()
    }

    fn save_meter(&mut self, Meter { budget, tenant, mut window, .. }: Meter) {
        let key = keys::window(&budget, tenant.as_deref());
        let expiry = window.expiry();
        if expiry == 0 {
            return self.delete(&key);
        }
        if expiry > window.until {
            window.until = expiry;
            self.set_timer(expiry, Timer::Name, &key);
        }
        self.put(&key, window.encode());
    }

    pub(crate) fn spend(&mut self, spend: &Spend) -> Reply {
        if let Some(slot) = self.record(&keys::token(&spend.token)) {
            return Reply::Spent(Spent { slot, ..Spent::default() });
        }
        let Some(rates) = self.record::<Rates>(&keys::budget(&*spend.budget)) else { return NOT_FOUND };
        if spend.cost > rates.rate.min(rates.tenant_rate) {
            return Reply::Limited(Bytes::new());
        }
        let meters = self.meters(&spend.budget, &spend.tenant, &rates);
        for meter in &meters {
            let due =
                meter.window.due(meter.rate, meter.window.place_of(&spend.spender), spend.cost, self.now);
            if due > self.now {
                return self.refuse_spend(meter.clone(), spend, due);
            }
        }
        let slot = rates.end_of_slot(self.now);
        for mut meter in meters {
            meter.window.tickets.retain(|ticket| ticket.spender != spend.spender);
            meter.window.add(slot, spend.cost, 1);
            self.save_meter(meter);
        }
        self.note_value(&spend.token, slot.encode());
        Reply::Spent(Spent { slot, ..Spent::default() })
    }

    fn refuse_spend(&mut self, mut meter: Meter, Spend { spender, cost, .. }: &Spend, due: u64) -> Reply {
        let asks_at = meter.asks_at(due, self.now);
        meter.window.queue(Ticket { spender: spender.clone(), cost: *cost, asks_at });
        // New tasks would only join the handlers that wait, so they stay queued until all tickets are served.
        let held_until = if spender.fence == 0 {
            due
        } else {
            meter.window.due(meter.rate, meter.window.tickets.len(), 0, self.now)
        };
        let holds = vec![meter.hold(spender, held_until, self.now, self.stamp())];
        let is_of_tenant = meter.tenant.is_some();
        self.save_meter(meter);
        Reply::Spent(Spent { slot: 0, due, asks_at, is_of_tenant, holds })
    }

    pub(crate) fn settle_spend(&mut self, settle: &Settle) -> Reply {
        let rates = self.record::<Rates>(&keys::budget(&*settle.budget));
        let Some(rates) = rates.filter(|_| self.repeated(&settle.token).is_none()) else {
            return Reply::Spent(Spent::default());
        };
        let mut holds = Vec::new();
        for mut meter in self.meters(&settle.budget, &settle.tenant, &rates) {
            match meter.window.slots.iter_mut().find(|slot| slot.ends == settle.slot) {
                Some(slot) => {
                    slot.units = (slot.units.saturating_sub(settle.estimate) + settle.cost).min(MAX_UNITS);
                }
                // The call has taken longer than a period.
                None if settle.cost > settle.estimate => {
                    meter.window.add(rates.end_of_slot(self.now), settle.cost - settle.estimate, 0);
                }
                None => {}
            }
            holds.extend(self.bring_tickets_forward(&mut meter));
            self.save_meter(meter);
        }
        self.note_value(&settle.token, Bytes::new());
        Reply::Spent(Spent { holds, ..Spent::default() })
    }

    /// Returns the holds that end earlier now. A handler that waits asks again by itself.
    fn bring_tickets_forward(&mut self, meter: &mut Meter) -> Vec<DueHold> {
        let mut holds = Vec::new();
        for place in 0..meter.window.tickets.len() {
            let Ticket { spender, cost, asks_at: told } = meter.window.tickets[place].clone();
            if spender.fence != 0 {
                continue;
            }
            let due = meter.window.due(meter.rate, place, cost, self.now);
            if due < told {
                meter.window.tickets[place].asks_at = meter.asks_at(due, self.now);
                holds.push(meter.hold(&spender, due, self.now, self.stamp()));
            }
        }
        holds
    }
}

//! Random commands about output, budgets and holds.

use bytes::Bytes;

use super::Traffic;
use crate::pool::NEVER;
use crate::pool::command::{Append, Command, Settle, Spend};
use crate::pool::keys;
use crate::pool::metering::budget::{Rates, Spender, Window};
use crate::pool::metering::hold::TimedHold;
use crate::pool::records::State;
use crate::pool::wire::Wire;

impl Traffic {
    /// The other seeds have no holds, which keep calls off the fast path.
    pub(super) const fn is_metered(&self) -> bool {
        self.seed % 7 < 3
    }

    pub(super) fn for_metering(&mut self) -> Command {
        let budget = self.name("budget", 2);
        match self.below(16) {
            0 | 1 => {
                let rates = Rates {
                    rate: self.pick(&[NEVER, 50, 120]),
                    tenant_rate: self.pick(&[NEVER, NEVER, 40]),
                    period: self.pick(&[1_000, 60_000, 600_000]),
                };
                Command::Budget((budget, if self.one_in(8) { Bytes::new() } else { rates.encode() }))
            }
            2..8 => {
                let spender = Spender {
                    part: 0,
                    kind: self.name("kind", 3),
                    fence: self.pick(&[0, 0, 0, 7]),
                    shares_calls: self.one_in(6),
                };
                let token = self.spend_token();
                Command::Spend(Spend { token, budget, tenant: self.tenant(), cost: self.below(45), spender })
            }
            8..10 => {
                let window: Window = self.record(&keys::window(&budget, None)).unwrap_or_default();
                let slot = self.pick(&window.slots).ends;
                let token = self.spend_token();
                let [estimate, cost] = [45, 25].map(|end| self.below(end));
                Command::Settle(Settle { token, budget, tenant: self.tenant(), slot, estimate, cost })
            }
            10..13 => Command::Append(Append {
                claim: self.claim(State::Running),
                generation: self.below(3) as u32,
                number: self.below(2) as u32,
                page: self.value(),
                published: self.value(),
            }),
            _ => self.hold(),
        }
    }

    /// No other command has such a token, because a repeat of a spend reads a number from its note.
    fn spend_token(&mut self) -> Bytes {
        [&self.token()[..], b"spend"].concat().into()
    }

    fn hold(&mut self) -> Command {
        let is_of_tenant = self.one_in(2);
        let name = if is_of_tenant {
            keys::tenant_limit(&*self.tenant())
        } else {
            keys::kind_limit(&*self.name("kind", 3))
        };
        let until = self.now + self.below(2_000);
        let hold = if self.one_in(3) {
            TimedHold::until(until)
        } else {
            TimedHold {
                due: self.below(3),
                kind: if is_of_tenant { self.name("kind", 3) } else { "".into() },
                budget: self.name("budget", 2),
                stamp: self.below(3),
                next: until * 1_000,
                interval: self.pick(&[0, 700, 90_000]),
                expires: until + 5_000,
            }
        };
        Command::Hold((name.into(), hold))
    }
}

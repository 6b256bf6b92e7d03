//! The answers about a task that waits for a hold or a budget.

use ponos_model::error::quoted;
use ponos_model::map::value::Deadline;
use ponos_model::why::{WaitCause, Why, rounded};
use smol_str::SmolStr;

use super::LimitStatus;
use crate::pool::metering::hold::TimedHold;
use crate::pool::records::Task;
use crate::pool::wire::structs;

structs! {
    /// A wait of a handler for a budget, in its worker.
    pub struct BudgetWait {
        /// The fence of its run.
        pub fence: u64,
        /// The name of the budget.
        pub budget: SmolStr,
        /// Whether the rate of its tenant is used up.
        pub is_of_tenant: bool,
        /// When its spend will fit; 0 once it has.
        pub due: u64,
    }
}

fn used_up(task: &Task, budget: &str, is_of_tenant: bool, until: u64, now: u64) -> Why {
    let name = quoted(budget);
    let (whose, rate) = match is_of_tenant {
        true => (format!(" for the tenant {}", quoted(&task.spec.tenant)), "tenant_rate"),
        false => (String::new(), "rate"),
    };
    let reason = format!("the budget {name} is used up{whose}, and allows more in {}", rounded(until - now));
    Why::new(WaitCause::Budget, reason, format!("wait, or raise the {rate} of the budget {name}"))
        .about(format!("budget:{budget}"))
        .ending(Deadline::new(until))
}

impl BudgetWait {
    pub(super) fn why(&self, task: &Task, now: u64) -> Option<Why> {
        let is_current = self.fence == task.head.fence && self.due > 0;
        is_current.then(|| used_up(task, &self.budget, self.is_of_tenant, self.due.max(now), now))
    }
}

impl LimitStatus {
    /// A hold that lets tasks start one by one allows a start for a moment, again and again. If workers have capacity, it is still the cause then.
    pub(super) fn if_held(&self, task: &Task, now: u64, has_capacity: bool) -> Option<Why> {
        let end = |hold: &TimedHold| {
            let is_paced = has_capacity && hold.interval > 0 && hold.expires > now;
            hold.blocks_until(now).or_else(|| is_paced.then_some(now)).map(|until| until.max(hold.due))
        };
        let holds = self.holds.iter().filter(|hold| hold.covers(&task.spec.kind));
        let (until, hold) =
            holds.filter_map(|hold| Some((end(hold)?, hold))).max_by_key(|(until, _)| *until)?;
        if !hold.budget.is_empty() {
            return Some(used_up(task, &hold.budget, !hold.kind.is_empty(), until, now));
        }
        let name = self.name();
        let reason = format!("a handler has put {name} on hold, for {} more", rounded(until - now));
        Some(
            self.why(WaitCause::Hold, reason, format!("wait, or resume {name}")).ending(Deadline::new(until)),
        )
    }
}

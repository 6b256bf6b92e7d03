//! `ponos budgets`.

use std::time::Duration;

use ponos::pool::{Budget, BudgetInfo, Rate};
use ponos_macros::boxed;

use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::pool::limit::{Bound, rate};
use crate::{spelling, view};

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos budgets chat tokens --rate 90000/m")]
pub(crate) struct Budgets {
    /// The name of the pool
    pool: String,
    /// The name of a budget that a program has set
    name: Option<String>,
    /// The units of all tenants together: 90000/m, or "none"
    #[arg(long, value_parser = rate, requires = "name")]
    rate: Option<Bound<Rate>>,
    /// The units of each tenant in the same period, or "none"
    #[arg(long, value_name = "RATE", value_parser = rate, requires = "name")]
    tenant_rate: Option<Bound<Rate>>,
}

impl Budgets {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let pool = context.pool(&self.pool).await?;
        let mut budgets = pool.budgets().await?;
        if let Some(name) = &self.name {
            let unknown = || spelling::unknown("budget", name, budgets.iter().map(|budget| &*budget.name));
            let old = budgets.iter().find(|budget| budget.name == *name).ok_or_else(unknown)?;
            if self.rate.is_some() || self.tenant_rate.is_some() {
                pool.limit_budget(name, self.changed(old)?).await?;
                budgets = pool.budgets().await?;
            }
            budgets.retain(|budget| budget.name == *name);
        }
        let rows: Vec<_> = budgets.iter().map(view::pool::budget).collect();
        context.table(&rows, &["name", "used", "rate", "tenant_rate?"], "there are no budgets")
    }

    /// The budget with the given rates, and its other one as it was.
    fn changed(&self, old: &BudgetInfo) -> Outcome<Budget> {
        let new = |given: Option<Bound<Rate>>, stored: Option<u64>| match given {
            Some(Bound(rate)) => rate.map(|rate| (rate.count.into(), Duration::from_millis(rate.per))),
            None => stored.map(|units| (units, old.period)),
        };
        let rate = new(self.rate, old.rate);
        let tenant_rate = new(self.tenant_rate, old.tenant_rate);
        let mut budget = Budget::default();
        budget.rate = rate.map(|(units, _)| units);
        budget.tenant_rate = tenant_rate.map(|(units, _)| units);
        budget.period = match (rate, tenant_rate) {
            (Some((_, one)), Some((_, other))) if one != other => {
                return Err(Failure::usage(
                    "both rates of a budget have one period: give --rate and --tenant-rate with the same one",
                ));
            }
            (Some((_, period)), _) | (_, Some((_, period))) => period,
            (None, None) => {
                return Err(Failure::usage(
                    "without a rate the budget would be gone, and each spend would fail: raise a rate instead",
                ));
            }
        };
        Ok(budget)
    }
}

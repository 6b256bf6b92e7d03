//! Setting and reading the budgets of a pool.
//!
//! A pool with parts counts all spends in its first part. Each part has the rates, so that they outlast the loss of the first.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::try_join_all;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_pool_model::pool::NEVER;
use ponos_pool_model::pool::command::{Command, Reply};
use ponos_pool_model::pool::keys;
use ponos_pool_model::pool::metering::budget::{MAX_UNITS, Rates, Window};
use ponos_pool_model::pool::metering::hold::{TimedHold, holds_in};
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::wire::Wire;

use crate::pool::Pool;
use crate::pool::options::check_name;
use crate::pool::shared::Shared;

/// The longest period of a budget, and the longest hold.
pub(crate) const LONGEST_PERIOD: Duration = Duration::from_secs(366 * 86_400);

/// How many units handlers may [spend](crate::pool::Job::spend) in any period. The default, which has no rate, removes a budget.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct Budget {
    /// The units of all tenants together.
    pub rate: Option<u64>,
    /// The units of each tenant.
    pub tenant_rate: Option<u64>,
    /// The period.
    pub period: Duration,
}

impl Budget {
    /// So many units in any period, for all tenants together.
    #[must_use]
    pub const fn new(rate: u64, period: Duration) -> Self {
        Self { rate: Some(rate), tenant_rate: None, period }
    }

    /// Sets the units of each tenant.
    #[must_use]
    pub const fn tenant_rate(mut self, rate: u64) -> Self {
        self.tenant_rate = Some(rate);
        self
    }

    /// As the engine stores it; empty if it limits nothing.
    fn stored(self) -> Result<Bytes> {
        if self.rate.is_none() && self.tenant_rate.is_none() {
            return Ok(Bytes::new());
        }
        if let Some(rate) =
            self.rate.into_iter().chain(self.tenant_rate).find(|rate| !(1..=MAX_UNITS).contains(rate))
        {
            return Err(Error::invalid(format!(
                "the rate of a budget is from 1 to {MAX_UNITS}: to stop its tasks, pause their kind; rate={rate}"
            )));
        }
        let period = time::whole_ms(self.period);
        if period == 0 || self.period > LONGEST_PERIOD {
            return Err(Error::invalid(format!(
                "a budget needs a period from 1 ms to 366 days: period={:?}",
                self.period
            )));
        }
        Ok(Rates { rate: self.rate.unwrap_or(NEVER), tenant_rate: self.tenant_rate.unwrap_or(NEVER), period }
            .encode())
    }
}

/// A budget that is set.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BudgetInfo {
    /// Its name.
    pub name: String,
    /// The units in a period, for all tenants together.
    pub rate: Option<u64>,
    /// The units in a period, for each tenant.
    pub tenant_rate: Option<u64>,
    /// The period.
    pub period: Duration,
    /// The units of the last period that count for `rate`, with the estimates that are not settled. It is 0 without that rate.
    pub used: u64,
}

impl Pool {
    /// Sets a budget that handlers [spend](crate::pool::Job::spend), over all workers. All units of a period may be spent at once.
    ///
    /// *Errors*: `Invalid`, `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns, no spend exceeds it. What was spent
    /// still counts, and the same budget again changes nothing. *Cost*: one round trip; a few more if it changes.
    #[boxed]
    pub async fn limit_budget(&self, name: &str, budget: Budget) -> Result<()> {
        let set = async {
            let _pass = self.shared.enter()?;
            check_name("the budget", name)?;
            if name.is_empty() {
                return Err(Error::invalid("the name of a budget must not be empty"));
            }
            let rates = budget.stored()?;
            let parts = self.members();
            // The first part decides, so the holds of the others can only be lifted after it.
            parts[0].shared.set_budget(name, &rates).await?;
            try_join_all(parts[1..].iter().map(|part| part.shared.set_budget(name, &rates))).await.map(drop)
        };
        set.await.map_err(|error: Error| error.at("pool.limit_budget", self.name()))
    }

    /// Returns the budgets that are set, sorted by name.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    #[boxed]
    pub async fn budgets(&self) -> Result<Vec<BudgetInfo>> {
        let budgets = async {
            let _pass = self.shared.enter()?;
            let shared = self.members().swap_remove(0).shared;
            let entries = shared.entries(&keys::budget("")).await?;
            let names: Vec<_> = entries.iter().map(|entry| keys::text(&entry[1..])).collect();
            let wanted: Vec<_> =
                names.iter().flat_map(|name| [keys::budget(&**name), keys::window(name, None)]).collect();
            let records = shared.get(&wanted).await?;
            let info = |(name, records): (&smol_str::SmolStr, &[Option<Bytes>])| {
                let rates = Rates::decode(records[0].clone()?)?;
                let window = records[1].clone().and_then(Window::decode).unwrap_or_default();
                Some(BudgetInfo {
                    name: name.to_string(),
                    rate: Some(rates.rate).filter(|rate| *rate < NEVER),
                    tenant_rate: Some(rates.tenant_rate).filter(|rate| *rate < NEVER),
                    period: Duration::from_millis(rates.period),
                    used: window.used(shared.engine.now()),
                })
            };
            Ok(names.iter().zip(records.chunks(2)).filter_map(info).collect())
        };
        budgets.await.map_err(|error: Error| error.at("pool.budgets", self.name()))
    }

    /// Applies a command to the part that counts spends. If that has lost the budget, it gets the rates that the part `own` has.
    #[boxed]
    pub(crate) async fn apply_to_budget(
        &self,
        own: &Self,
        name: &str,
        command: Arc<Command>,
    ) -> Result<Reply> {
        let first = self.members().swap_remove(0).shared;
        match first.apply(command.clone()).await {
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            answer => return answer,
        }
        let unknown =
            || Error::not_found(format!("the pool has no budget {}: set it with limit_budget", quoted(name)));
        let rates = own.shared.rates_of(name).await?.ok_or_else(unknown)?;
        first.set_budget(name, &rates).await?;
        first.apply(command).await
    }
}

impl Shared {
    pub(crate) async fn rates_of(&self, budget: &str) -> Result<Option<Bytes>> {
        Ok(self.get(&[keys::budget(budget)]).await?.pop().flatten())
    }

    /// Stores other rates, and lets the tasks ask again that the old ones have held.
    #[boxed]
    async fn set_budget(&self, budget: &str, rates: &Bytes) -> Result<()> {
        if self.rates_of(budget).await?.unwrap_or_default() == *rates {
            return Ok(());
        }
        self.apply(Command::Budget((budget.into(), rates.clone()))).await?;
        let entries = self.entries(&keys::timed_holds("")).await?;
        let mut lifts = Vec::new();
        for (entry, row) in entries.iter().zip(self.rows(Table::Limits, &entries).await?) {
            for hold in holds_in(row).into_iter().filter(|hold| hold.budget == budget) {
                let ended = TimedHold { next: 0, due: 0, expires: self.engine.now(), ..hold };
                lifts.push(self.apply(Command::Hold((Bytes::copy_from_slice(&entry[1..]), ended))));
            }
        }
        try_join_all(lifts).await.map(drop)
    }
}

//! The limits of a pool, and the counts of the tasks that they apply to.

use std::collections::BTreeSet;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::map::value::Deadline;
use ponos_pool_model::pool::control::limit::Limit;
use ponos_pool_model::pool::control::limit::placeholder_limit;
use ponos_pool_model::pool::inspect::why::LimitStatus;
use ponos_pool_model::pool::keys;
use ponos_pool_model::pool::metering::hold::{TimedHold, holds_in};
use ponos_pool_model::pool::records::Account;
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::wire::Wire;

use crate::pool::Pool;
use crate::pool::whose::Whose;

/// How many tasks a tenant or a kind has.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Count {
    /// The tenant or the kind.
    pub whose: Whose,
    /// How many tasks wait, including delayed tasks and retries.
    pub waiting: u64,
    /// How many run.
    pub running: u64,
}

/// A limit, a pause or a hold that is set.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LimitInfo {
    /// What it applies to.
    pub whose: Whose,
    /// The limit as it was set.
    pub limit: Limit,
    /// Whether nothing may start: by [`Pool::pause`], or by the limit.
    pub paused: bool,
    /// Until when a handler has put it on [hold](crate::pool::Job::hold_kind).
    pub held_until: Option<Deadline>,
    /// How many waiting tasks it counts.
    pub waiting: u64,
    /// How many running tasks it counts.
    pub running: u64,
}

/// When the hold that a handler has set ends.
fn end_of_hold(holds: &[TimedHold], now: u64) -> Option<Deadline> {
    let hold = holds.iter().find(|hold| hold.budget.is_empty())?;
    hold.blocks_until(now).and_then(Deadline::new)
}

/// What a row of the table of limits applies to, if it limits, pauses or holds anything.
fn subject_of_row(key: &[u8], row: Bytes, now: u64) -> Option<Whose> {
    if let Some(name) = key.strip_prefix(&keys::timed_holds("")[..]) {
        return end_of_hold(&holds_in(Some(row)), now).and_then(|_| Whose::of_key(name));
    }
    let name = key.strip_prefix(&keys::pause("")[..]).unwrap_or(key);
    Whose::of_key(name).filter(|_| row != placeholder_limit())
}

impl Pool {
    /// Returns all limits, pauses and holds that are set, sorted.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips for some hundreds.
    #[boxed]
    pub async fn limits(&self) -> Result<Vec<LimitInfo>> {
        let limits = async {
            if let Some(parted) = self.parts() {
                return parted.limits().await;
            }
            let _pass = self.shared.enter()?;
            self.shared.catch_up().await?;
            let now = self.shared.engine.now();
            let name = |(key, row): (Bytes, Bytes)| subject_of_row(&key, row, now);
            let names: BTreeSet<Whose> =
                self.shared.table(Table::Limits).await?.into_iter().filter_map(name).collect();
            let context = self.shared.read_limits(names.iter().map(Whose::key).collect()).await?;
            let info = |(whose, LimitStatus { limit, paused, account, holds, .. })| LimitInfo {
                whose,
                limit,
                paused,
                held_until: end_of_hold(&holds, now),
                waiting: account.waiting,
                running: account.running,
            };
            Ok(names.into_iter().zip(context).map(info).collect())
        };
        limits.await.map_err(|error: Error| error.at("pool.limits", self.name()))
    }

    /// How many tasks each tenant and each kind has that has any.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    #[boxed]
    pub async fn counts(&self) -> Result<Vec<Count>> {
        let counts = async {
            if let Some(parted) = self.parts() {
                return parted.counts().await;
            }
            let _pass = self.shared.enter()?;
            self.shared.catch_up().await?;
            let count = |(key, account): (Bytes, Bytes)| {
                let whose =
                    Whose::of_key(&key).filter(|whose| matches!(whose, Whose::Tenant(_) | Whose::Kind(_)))?;
                let Account { waiting, running, .. } = Account::decode(account)?;
                (waiting + running > 0).then_some(Count { whose, waiting, running })
            };
            let mut counts: Vec<Count> =
                self.shared.table(Table::Accounts).await?.into_iter().filter_map(count).collect();
            counts.sort_by(|one, other| one.whose.cmp(&other.whose));
            Ok(counts)
        };
        counts.await.map_err(|error: Error| error.at("pool.counts", self.name()))
    }
}

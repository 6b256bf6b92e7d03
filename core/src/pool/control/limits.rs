//! What tenants, kinds of tasks, keys and the pool may have: limits, pauses and weights, and how much there is of each.

use std::collections::BTreeSet;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::keys::{self, Key};
use ponos_pool_model::pool::limit::Limit;
use ponos_pool_model::pool::records::{Account, Bounds};
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::why::LimitFacts;
use ponos_pool_model::pool::wire::Wire;

use crate::pool::Pool;
use crate::pool::options::{check_group, check_name};
use crate::pool::shared::Shared;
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

/// A limit or a pause that is set.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LimitInfo {
    /// What it applies to.
    pub whose: Whose,
    /// The limit as it was set.
    pub limit: Limit,
    /// Whether nothing may start: by [`Pool::pause`], or by the limit.
    pub paused: bool,
    /// How many waiting tasks it counts.
    pub waiting: u64,
    /// How many running tasks it counts.
    pub running: u64,
}

impl Shared {
    #[boxed]
    pub(crate) async fn limit_facts(&self, names: Vec<Key>) -> Result<Vec<LimitFacts>> {
        let rows: Vec<Key> = names.iter().flat_map(|name| [name.clone(), keys::pause(name)]).collect();
        let (rows, accounts) =
            (self.rows(Table::Limits, &rows).await?, self.rows(Table::Accounts, &names).await?);
        let facts = names.into_iter().zip(accounts).zip(rows.chunks(2)).map(|((name, account), rows)| {
            let (limit, bounds) = (
                rows[0].clone().map(Limit::of_bounds).unwrap_or_default(),
                rows[0].clone().and_then(Bounds::decode),
            );
            let paused = rows[1].is_some() || bounds.as_ref().map_or(limit.paused, |bounds| bounds.paused);
            LimitFacts {
                name,
                limit,
                bounds,
                paused,
                elsewhere: Account::default(),
                missing_part: None,
                account: account.and_then(Account::decode).unwrap_or_default(),
            }
        });
        Ok(facts.collect())
    }
}

impl Pool {
    /// Limits a tenant, a kind or a key, over all workers: how many of its tasks run at the same time, how often one
    /// starts, how many may wait, and whether any may start at all. The weight of a tenant is its share,
    /// relative to the others.
    ///
    /// *Errors*: `Invalid`, `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns, no worker starts
    /// anything that exceeds it; running tasks continue. The same limit again changes nothing. A task that waits
    /// because of a limit uses up no retries. If too many tasks wait already, a new one is refused with
    /// `Limited`. *Cost*: one round trip.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::pool::{Limit, Whose};
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let pool = client.pool("mails").await?;
    /// let acme = Whose::Tenant("acme".into());
    /// pool.limit(&acme, Limit { running: Some(2), ..Limit::default() }).await?;
    /// pool.limit(&acme, Limit { paused: true, ..Limit::default() }).await?;
    /// client.close().await;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn limit(&self, whose: &Whose, limit: Limit) -> Result<()> {
        let set = async {
            let _pass = self.shared.enter()?;
            if *whose == Whose::Pool && limit != (Limit { waiting: limit.waiting, ..Limit::default() }) {
                return Err(Error::invalid("a whole pool limits only how many tasks wait"));
            }
            if let Some(whole) = self.parts() {
                return whole.limit(whose.checked_key()?, limit.bounds()).await;
            }
            match self.shared.apply(Command::Limit((whose.checked_key()?.into(), limit.bounds()))).await {
                Err(error) if error.kind() == ErrorKind::Conflict => Err(Error::conflict(
                    "ponos 0.2.0 has used the pool within the last minute, and cannot limit the key of one tenant: upgrade all its programs first",
                )),
                set => set.map(drop),
            }
        };
        set.await.map_err(|error| error.at("pool.limit", self.name()))
    }

    /// Returns all limits and pauses that are set, sorted.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips for some hundreds.
    #[boxed]
    pub async fn limits(&self) -> Result<Vec<LimitInfo>> {
        let limits = async {
            if let Some(whole) = self.parts() {
                return whole.limits().await;
            }
            let (_pass, pause) = (self.shared.enter()?, keys::pause(""));
            let name = |(row, _): (Bytes, Bytes)| Whose::of_key(row.strip_prefix(&pause[..]).unwrap_or(&row));
            let names: BTreeSet<Whose> =
                self.shared.table(Table::Limits).await?.into_iter().filter_map(name).collect();
            let facts = self.shared.limit_facts(names.iter().map(Whose::key).collect()).await?;
            let info = |(whose, LimitFacts { limit, paused, account, .. })| LimitInfo {
                whose,
                limit,
                paused,
                waiting: account.waiting,
                running: account.running,
            };
            Ok(names.into_iter().zip(facts).map(info).collect())
        };
        limits.await.map_err(|error: Error| error.at("pool.limits", self.name()))
    }

    /// Assigns a tenant to a group of workers: from now on only workers with this
    /// [group](crate::pool::WorkOptions::group) run its tasks and residents, also those of its schedules.
    ///
    /// Those that wait follow it, and those that run do so when they next start. If the group has no workers,
    /// tasks wait for one, and [`Pool::counts`] shows how many. The group `default` serves all tenants that were
    /// never assigned.
    ///
    /// *Errors*: `Invalid` for a bad name; `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns, no
    /// program adds a task of the tenant to another group. *Cost*: one round trip.
    #[boxed]
    pub async fn assign_tenant(&self, tenant: &str, group: &str) -> Result<()> {
        let assigned = async {
            let _pass = self.shared.enter()?;
            check_name("tenant", tenant)?;
            check_group(group)?;
            self.apply_under(&keys::tenant_limit(tenant), Command::Assign((tenant.into(), group.into())))
                .await
        };
        assigned.await.map_err(|error: Error| error.at("pool.assign_tenant", self.name()))
    }

    /// How many tasks each tenant and each kind has that has any.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    #[boxed]
    pub async fn counts(&self) -> Result<Vec<Count>> {
        let counts = async {
            if let Some(whole) = self.parts() {
                return whole.counts().await;
            }
            let _pass = self.shared.enter()?;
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

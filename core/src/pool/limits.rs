//! What tenants, kinds of tasks, keys and the pool may have: limits, pauses and weights, and how much there is of each.

use bytes::Bytes;

use super::Pool;
use super::options::{check_group, check_name};
use crate::error::{Error, Result};
use crate::model::pool::command::Command;
use crate::model::pool::keys::{self, Key};
use crate::model::pool::limit::Limit;
use crate::model::pool::records::Account;
use crate::model::pool::store::Table;
use crate::model::pool::wire::Wire;

/// What a limit applies to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Whose {
    /// That of a tenant.
    Tenant(String),
    /// That of a kind of tasks, in all its versions.
    Kind(String),
    /// That of a key. It applies to tasks that are added while it is set; the default [`Limit`] removes it.
    Key(String),
    /// That of the whole pool: only [`Limit::waiting`]. It counts tasks that are added while it is set.
    Pool,
}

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

impl Whose {
    fn key(&self) -> Key {
        match self {
            Self::Tenant(name) => keys::tenant_limit(name),
            Self::Kind(name) => keys::kind_limit(name),
            Self::Key(key) => keys::key_limit(key),
            Self::Pool => keys::POOL.to_vec(),
        }
    }

    pub(super) fn of_key(key: &[u8]) -> Option<Self> {
        let (letter, name) = key.split_first()?;
        let name = String::from_utf8_lossy(name).into_owned();
        [Self::Tenant(name.clone()), Self::Kind(name.clone()), Self::Key(name), Self::Pool]
            .into_iter()
            .find(|whose| whose.key()[0] == *letter)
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
    pub async fn limit(&self, whose: &Whose, limit: Limit) -> Result<()> {
        let set = async {
            let _pass = self.shared.enter()?;
            match whose {
                Whose::Tenant(name) | Whose::Kind(name) | Whose::Key(name) => check_name("name", name)?,
                Whose::Pool if limit == (Limit { waiting: limit.waiting, ..Limit::default() }) => {}
                Whose::Pool => return Err(Error::invalid("a whole pool limits only how many tasks wait")),
            }
            self.shared.apply(Command::Limit((whose.key().into(), limit.bounds()))).await.map(drop)
        };
        set.await.map_err(|error| error.at("pool.limit", self.name()))
    }

    /// Assigns a tenant to a group of workers: from now on only workers with this
    /// [group](super::WorkOptions::group) run its new tasks and residents, also those of its schedules.
    ///
    /// The tasks and residents that it has already stay with the group that it had. If the group has no workers,
    /// tasks wait for one, and [`Pool::counts`] shows how many. The group `default` serves all tenants that were
    /// never assigned.
    ///
    /// *Errors*: `Invalid` for a bad name; `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns, no
    /// program adds a task of the tenant to another group. *Cost*: one round trip.
    pub async fn assign_tenant(&self, tenant: &str, group: &str) -> Result<()> {
        let assigned = async {
            let _pass = self.shared.enter()?;
            check_name("tenant", tenant)?;
            check_group(group)?;
            self.shared.apply(Command::Assign((tenant.into(), group.into()))).await.map(drop)
        };
        assigned.await.map_err(|error: Error| error.at("pool.assign_tenant", self.name()))
    }

    /// How many tasks each tenant and each kind has that has any.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    pub async fn counts(&self) -> Result<Vec<Count>> {
        let counts = async {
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

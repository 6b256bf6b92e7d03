//! What tenants, kinds of tasks, keys and the pool may have: limits, pauses and weights, and how much there is of each.

use smol_str::SmolStr;

use super::Pool;
use super::board::{self, Nodes};
use super::options::check_name;
use crate::error::{Error, ErrorKind, Result};
use crate::model::pool::job::Kind;
use crate::model::pool::limit::{self, Limit};

/// How many limits of keys and of the pool there may be: every client has a copy of their names.
const ON_DEMAND: usize = 1_000;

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
    fn limit(&self) -> SmolStr {
        match self {
            Self::Tenant(name) => limit::tenant(name),
            Self::Kind(name) => limit::kind(&Kind { name: name.into(), version: 0 }),
            Self::Key(key) => limit::key(key),
            Self::Pool => limit::POOL,
        }
    }

    fn read(limit: &str) -> Option<Self> {
        let (kind, name) = limit.split_once('/')?;
        match kind {
            "tenant" => Some(Self::Tenant(name.to_owned())),
            "kind" => Some(Self::Kind(name.to_owned())),
            _ => None,
        }
    }
}

impl Pool {
    /// Limits a tenant, a kind or a key, over all workers: how many of its tasks run at the same time, how often one
    /// starts, how many may wait, and whether any may start at all. The weight of a tenant is its share,
    /// relative to the others.
    ///
    /// *Errors*: `Limited` if 1,000 keys have limits; `Invalid`, `Closed`, `Timeout`, `Unavailable`. *Consistency*: workers hear of it within
    /// milliseconds after this returns, and start nothing more that exceeds it; running tasks continue. A task
    /// that waits because of a limit uses up no retries. If too many tasks wait already, a new one is refused
    /// with `Limited`. *Cost*: two round trips.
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
        let name = whose.limit();
        let set = async {
            let _pass = self.shared.enter()?;
            match whose {
                Whose::Tenant(name) | Whose::Kind(name) | Whose::Key(name) => check_name("name", name)?,
                Whose::Pool if limit == (Limit { waiting: limit.waiting, ..Limit::default() }) => {}
                Whose::Pool => return Err(Error::invalid("a whole pool limits only how many tasks wait")),
            }
            let nodes = Nodes::default();
            let change = board::change(&*self.shared.link, None, &nodes, |store| {
                store.set_limit(&name, limit);
                if store.groups().limits_on_demand() > ON_DEMAND {
                    let message =
                        format!("the pool has {ON_DEMAND} limits of keys: remove some, or limit tenants");
                    return Err(Error::new(ErrorKind::Limited, message));
                }
                Ok(())
            });
            self.shared.answer(change).await.map(drop)
        };
        set.await.map_err(|error| error.at("pool.limit", self.name()))
    }

    /// How many jobs each tenant and each kind has that has any.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    pub async fn counts(&self) -> Result<Vec<Count>> {
        let counts = async {
            let _pass = self.shared.enter()?;
            let meters = self.shared.link.meters();
            let meters = self.shared.answer(meters).await?;
            let count = |(name, meter): (SmolStr, limit::Meter)| {
                let (waiting, running) = (meter.waiting, meter.running);
                Some(Count { whose: Whose::read(&name)?, waiting, running }).filter(|_| waiting + running > 0)
            };
            let mut counts: Vec<Count> = meters.into_iter().filter_map(count).collect();
            counts.sort_by(|one, other| one.whose.cmp(&other.whose));
            Ok(counts)
        };
        counts.await.map_err(|error: Error| error.at("pool.counts", self.name()))
    }
}

//! Setting the limits of tenants, kinds, keys and the pool, and the group of workers that serves a tenant.

use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::control::limit::Limit;
use ponos_pool_model::pool::keys::{self};

use crate::pool::Pool;
use crate::pool::options::{check_group, check_name};
use crate::pool::whose::Whose;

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
            if let Some(parted) = self.parts() {
                return parted.limit(whose.checked_key()?, limit.bounds()).await;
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
            let name = keys::tenant_limit(tenant);
            // Assignments cannot be listed cheaply, so a part that had missed one would never find that out.
            for part in Some(self.members_under(&name)).filter(|parts| parts.len() > 1).unwrap_or_default() {
                part.shared.header().await?;
            }
            self.apply_under(&name, Command::Assign((tenant.into(), group.into()))).await
        };
        assigned.await.map_err(|error: Error| error.at("pool.assign_tenant", self.name()))
    }
}

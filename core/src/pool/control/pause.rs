//! An operator's pauses. They are stored apart from limits and schedules, because programs set those again at each deploy.

use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::control::limit::Limit;
use ponos_pool_model::pool::keys;

use crate::pool::Pool;
use crate::pool::whose::Whose;

impl Pool {
    /// Pauses the pool, a kind or a tenant until [`Pool::resume`]. Its limits stay as they are, and setting them does not end the
    /// pause. Tasks can still be enqueued.
    ///
    /// *Errors*: `Invalid` for a key; `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns, no worker claims such a
    /// task; running tasks continue. Idempotent. *Cost*: one round trip.
    #[boxed]
    pub async fn pause(&self, whose: &Whose) -> Result<()> {
        let paused = async {
            let _pass = self.shared.enter()?;
            if matches!(whose, Whose::Key(_) | Whose::TenantKey { .. }) {
                return Err(Error::invalid(
                    "a key is paused by its limit, which holds for tasks that are added later",
                ));
            }
            let name = whose.checked_key()?;
            self.apply_under(&name, Command::Pause((name.clone().into(), true))).await
        };
        paused.await.map_err(|error| error.at("pool.pause", self.name()))
    }

    /// Ends a pause, also one that was set with [`Limit::paused`], and any [hold](crate::pool::Job::hold_kind). The other limits
    /// stay, and so do pauses of other kinds and tenants.
    ///
    /// *Errors*: `Invalid` for a bad name; `Closed`, `Timeout`, `Unavailable`. *Consistency*: idempotent. *Cost*: three round trips.
    #[boxed]
    pub async fn resume(&self, whose: &Whose) -> Result<()> {
        let resumed = async {
            let (_pass, name) = (self.shared.enter()?, whose.checked_key()?);
            self.apply_under(&name, Command::Pause((name.clone().into(), false))).await?;
            let mut limits = self.members_under(&name)[0].shared.read_limits(vec![name]).await?;
            match limits.pop().filter(|set| set.limit.paused) {
                Some(set) => self.limit(whose, Limit { paused: false, ..set.limit }).await,
                None => Ok(()),
            }
        };
        resumed.await.map_err(|error| error.at("pool.resume", self.name()))
    }

    /// Pauses a schedule until [`Pool::resume_schedule`], also if a program declares it again. Runs in between are not made up for.
    ///
    /// *Errors*: `NotFound` if there is none; `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    #[boxed]
    pub async fn pause_schedule(&self, name: &str) -> Result<()> {
        self.set_schedule_paused(name, true)
            .await
            .map_err(|error| error.at("pool.pause_schedule", self.name()))
    }

    /// Ends the pause of a schedule, also one that it was declared with.
    ///
    /// *Errors*: as [`Pool::pause_schedule`]. *Cost*: up to three round trips.
    #[boxed]
    pub async fn resume_schedule(&self, name: &str) -> Result<()> {
        self.set_schedule_paused(name, false)
            .await
            .map_err(|error| error.at("pool.resume_schedule", self.name()))
    }

    async fn set_schedule_paused(&self, name: &str, paused: bool) -> Result<()> {
        let _pass = self.shared.enter()?;
        let part = self.part_with(keys::SCHEDULES, name).await?;
        let (record, mut schedule) = part.read_schedule(name).await?;
        schedule.paused = false;
        let unpaused = schedule.declare(record.version);
        let key = unpaused.key.clone();
        if !paused && unpaused.template != record.template {
            part.shared.apply(Command::Declare(unpaused)).await?;
        }
        part.shared.apply(Command::Pause((key, paused))).await.map(drop)
    }
}

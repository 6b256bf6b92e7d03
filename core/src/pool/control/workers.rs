//! Draining one worker, or all.

use std::time::Duration;

use futures_util::future::join_all;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::command::Command;

use crate::pool::Pool;

/// How often a shutdown looks whether the workers have left.
const LOOK: Duration = Duration::from_millis(50);

impl Pool {
    /// Closes one worker, in any process, as [`Worker::close`](crate::pool::Worker::close) does. It does not wait for that.
    ///
    /// *Errors*: `NotFound` if there is no such worker; `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns, the
    /// worker claims nothing new. *Cost*: two round trips.
    #[boxed]
    pub async fn drain(&self, worker: u64) -> Result<()> {
        let drained = async {
            let _pass = self.shared.enter()?;
            let role = &self.shared.role;
            let mut failure = None;
            // A worker that one part drains leaves all.
            for part in self.members() {
                let members =
                    part.shared.members().await.map_err(|error| failure = Some(error)).unwrap_or_default();
                if let Some(member) =
                    members.iter().find(|member| role.public_id(member.id) == role.public_id(worker))
                {
                    return part.shared.apply(Command::Drain(member.id)).await.map(drop);
                }
            }
            Err(failure.unwrap_or_else(|| {
                Error::not_found(format!("there is no worker {worker:x}: it has left, or the id is wrong"))
            }))
        };
        drained.await.map_err(|error| error.at("pool.drain", self.name()))
    }

    /// Closes all workers of the pool, in all processes, as [`Worker::close`](crate::pool::Worker::close) does, and
    /// waits for that. Tasks are kept, and run when there are workers again.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. If you cancel this call, the workers still close.
    /// *Cost*: one round trip for each worker; then it polls.
    #[boxed]
    pub async fn shutdown(&self) -> Result<()> {
        let ended = async {
            let _pass = self.shared.enter()?;
            if self.parts().is_some() {
                let outcomes = join_all(self.members().iter().map(Self::shutdown)).await;
                return outcomes.into_iter().collect();
            }
            let told: Vec<WorkerId> = self.shared.members().await?.iter().map(|worker| worker.id).collect();
            for worker in &told {
                self.shared.apply(Command::Drain(*worker)).await?;
            }
            while self.shared.living_workers().await?.iter().any(|worker| told.contains(&worker.id)) {
                time::sleep_awake(time::awake() + LOOK).await;
            }
            Ok(())
        };
        ended.await.map_err(|error: Error| error.at("pool.shutdown", self.name()))
    }
}

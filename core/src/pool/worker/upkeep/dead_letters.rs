//! A worker's part in `on_dead`: it stores the option, and its handlers read their dead letters. The engine adds the tasks.

use futures_util::future::try_join_all;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::origin::DeadLetter;
use ponos_pool_model::pool::records;
use ponos_pool_model::pool::wire::Wire;

use crate::pool::inspect::info::reason;
use crate::pool::shared::Shared;
use crate::pool::shared::reads::unreadable;
use crate::pool::worker::Handlers;
use crate::pool::worker::job::Job;
use crate::pool::{Task, TaskInfo};

impl Handlers {
    /// Stores `on_dead` for the kinds that name it. The others keep what is stored.
    pub(in crate::pool::worker) async fn declare_on_dead(&self, shared: &Shared) -> Result<()> {
        let mut calls = Vec::new();
        for (kind, options) in &self.defaults {
            if let Some(follower) = &options.on_dead {
                calls.push(shared.apply(Command::OnDead((kind.into(), follower.into()))));
            }
        }
        try_join_all(calls).await.map(drop)
    }
}

impl Job {
    /// The dead letter for which [`on_dead`](crate::pool::KindOptions::on_dead) has added this task, as it was at its death.
    ///
    /// *Errors*: `Invalid` for any other task; `Fenced` if this run is over. *Cost*: two round trips.
    #[boxed]
    pub async fn dead_letter(&self) -> Result<(Task, TaskInfo)> {
        let read = async {
            let pool = &self.runner.pool;
            let id = self
                .run
                .task
                .dead_letter()
                .ok_or_else(|| Error::invalid("only a task of on_dead has a dead letter"))?;
            let key = [keys::parts(&self.run.task).then(part::DEAD_LETTER)];
            let stored = self.insist(|| pool.shared.get(&key)).await?.pop().flatten();
            let DeadLetter { head, error } =
                stored.and_then(DeadLetter::decode).ok_or_else(|| unreadable(&id))?;
            let dead = records::Task::decode(id.clone(), head).ok_or_else(|| unreadable(&id))?;
            let mut infos = self.insist(|| pool.shared.infos(std::slice::from_ref(&dead))).await?;
            let error = (!error.is_empty()).then(|| String::from_utf8_lossy(&error).into_owned());
            Ok((
                pool.handle(id),
                TaskInfo { error: reason(&dead, error.as_deref()).or(error), ..infos.swap_remove(0) },
            ))
        };
        read.await.map_err(|error: Error| error.at("job.dead_letter", self.kind()))
    }
}

//! The dead letter that a task of `on_dead` is about.

use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::produce::origin::DeadLetter;
use ponos_pool_model::pool::records;
use ponos_pool_model::pool::wire::Wire;

use crate::pool::shared::failures::reason;
use crate::pool::shared::reads::unreadable;
use crate::pool::worker::job::Job;
use crate::pool::{Task, TaskInfo};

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
            let stored = self.retry_outages(|| pool.shared.get(&key)).await?.pop().flatten();
            let DeadLetter { head, error } =
                stored.and_then(DeadLetter::decode).ok_or_else(|| unreadable(&id))?;
            let dead = records::Task::decode(id.clone(), head).ok_or_else(|| unreadable(&id))?;
            let mut infos = self.retry_outages(|| pool.shared.infos(std::slice::from_ref(&dead))).await?;
            let error = (!error.is_empty()).then(|| String::from_utf8_lossy(&error).into_owned());
            Ok((
                pool.handle(id),
                TaskInfo { error: reason(&dead, error.as_deref()).or(error), ..infos.swap_remove(0) },
            ))
        };
        read.await.map_err(|error: Error| error.at("job.dead_letter", self.kind()))
    }
}

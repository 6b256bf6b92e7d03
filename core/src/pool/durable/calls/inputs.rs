//! The results that a task has got from its predecessors.

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, quoted};
use ponos_pool_model::pool::keys::{self, Fields, part};

use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::pool::worker::runner::Runner;

impl Runner {
    /// One for each predecessor; nothing for a task of a batch that has failed.
    pub(super) async fn read_results(&self, run: &Run) -> Result<Vec<Option<Bytes>>> {
        let shared = &self.pool.shared;
        let after = &run.options.after;
        let count = after.len() + run.options.batch as usize;
        let keys_of = |part, count| {
            (0..count).map(move |position| keys::parts(&run.task).then(part).number(position as u64))
        };
        let keys: Vec<_> =
            keys_of(part::INPUT, count).chain(keys_of(part::SHARED_INPUT, after.len())).collect();
        let mut results = shared.get(&keys).await?;
        let references = results.split_off(count).into_iter().enumerate();
        let (positions, keys): (Vec<_>, Vec<_>) =
            references.filter_map(|(position, key)| Some((position, key?.to_vec()))).unzip();
        for (position, result) in positions.into_iter().zip(shared.get(&keys).await?) {
            results[position] = result;
        }
        // Format 2 has not copied results, so one of its tasks may lack some.
        match after.iter().zip(&results).find(|(_, result)| result.is_none() && run.task.id.starts_with('t'))
        {
            Some((id, _)) => Err(Error::not_found(format!(
                "the result of the task {} was gone when this task was added: give that task keep_result",
                quoted(id)
            ))),
            None => Ok(results),
        }
    }
}

impl Job {
    /// The results of the tasks that it came [after](crate::pool::TaskOptions::after), or of its [batch](crate::pool::BatchOptions::then), in
    /// their order. That of a task that has failed or was cancelled is `None`.
    ///
    /// *Errors*: `Fenced` if another worker owns the task now; `NotFound` if a result was not [kept](crate::pool::TaskOptions::keep_result)
    /// until this task was added. *Cost*: one round trip; two with large results.
    #[boxed]
    pub async fn results(&self) -> Result<Vec<Option<Bytes>>> {
        let results = self.retry_outages(|| self.runner.read_results(&self.run)).await;
        // They are deleted when the task is done, so they only count while this run does.
        let results = self.check_run().and(results);
        results.map_err(|error| error.at("job.results", self.kind()))
    }
}

//! Hand-over of declined tasks to other workers.

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use ponos_base::time;
use ponos_handler::first_line;
use ponos_macros::boxed;
use ponos_model::error::{ErrorKind, Result};
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::inspect::why::WorkerStatus;
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::Task;
use ponos_pool_model::pool::task::Outcome;

use super::run::Run;
use super::runner::Runner;

/// How many workers may decline a task before its attempts count as failures.
const TRIED: usize = 32;

/// How many workers are asked for their capacity.
const NEWEST: usize = 4;

/// How long a worker keeps the capacity of a task that it has passed on, so that it does not claim it back at once.
const HEAD_START: Duration = Duration::from_millis(20);

impl Runner {
    /// The outcome of a run whose handler has declined its task.
    #[boxed]
    pub(super) async fn decline(&self, run: &Run, reason: String) -> Outcome {
        match self.pass_on(run).await {
            Ok(false) => {
                let Task { id, spec, head } = &run.task;
                let attempt = head.failures + 1;
                tracing::warn!(?id, kind = ?spec.kind, attempt, reason = ?first_line(&reason), "the worker declines a task");
                Outcome::Failed(reason)
            }
            // The engine ignores this end if the task was passed on, and otherwise queues it again.
            Ok(true) | Err(_) => {
                time::sleep(HEAD_START).await;
                Outcome::Unstarted
            }
        }
    }

    /// Passes a task on to a worker that has not declined it. Returns whether the task has left this worker.
    async fn pass_on(&self, run: &Run) -> Result<bool> {
        let shared = &self.pool.shared;
        let task = &run.task;
        let stored =
            shared.get(&[keys::parts(task).then(part::DECLINED)]).await?.pop().flatten().unwrap_or_default();
        let mut declined: Vec<_> =
            stored.as_chunks().0.iter().copied().map(WorkerId::from_be_bytes).collect();
        declined.push(task.head.worker);
        let mut others = shared.living_workers().await?;
        others.retain(|other| !other.draining && other.member.serves(task) && !declined.contains(&other.id));
        if declined.len() >= TRIED && !task.is_resident() {
            return Ok(false);
        }
        // In a deploy the newest workers have the newest code.
        others.sort_by_key(|other| Reverse(other.member.process.as_ref().map(|process| process.started)));
        while !others.is_empty() {
            let next = others.remove(self.first_with_capacity(&others).await.unwrap_or(0));
            match self.commit(run, Arc::new(Command::Pass((task.claim(), next.id))), None).await {
                // That worker has begun to drain meanwhile.
                Err(error) if error.kind() == ErrorKind::Conflict => {}
                passed => return passed.map(|_| true),
            }
        }
        Ok(false)
    }

    async fn first_with_capacity(&self, workers: &[WorkerStatus]) -> Option<usize> {
        for (position, worker) in workers.iter().enumerate().take(NEWEST) {
            let concurrency = worker.member.process.as_ref().map_or(0, |process| process.concurrency);
            if self
                .pool
                .shared
                .count_claims(worker.id)
                .await
                .is_ok_and(|claims| claims < concurrency as usize)
            {
                return Some(position);
            }
        }
        None
    }
}

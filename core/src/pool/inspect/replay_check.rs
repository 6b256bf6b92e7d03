//! Tries new code on copies of real workflows, before a deploy.

use std::time::Duration;

use ponos_macros::boxed;
use ponos_model::error::{Error, Result, quoted};
use ponos_pool_model::pool::command::Command;
use ponos_pool_model::pool::metering::budget::MAX_UNITS;
use ponos_pool_model::pool::records::{self, State};

use crate::pool::shared::patience::Patience;
use crate::pool::{Budget, Limit, LimitInfo, Pool, Task, TaskInfo, TaskState, Whose};

/// How long a check waits without any task being replayed.
const MAX_STALL: Duration = Duration::from_secs(120);

impl Pool {
    /// Replays each unfinished workflow that has run before, and returns those that diverge; their `error` says how. Open the client with
    /// `memory://?replay=check`, import an export of real tasks, and start a worker with the new code. No step runs there. It first removes the pauses and limits
    /// of that copy. Tasks without a worker are left out, with a warning.
    ///
    /// *Errors*: `Invalid` without `replay=check` or without a worker; `Timeout` if a task does not start; `Closed`.
    /// *Cost*: one run of each task, and three seconds more if it diverges.
    #[boxed]
    pub async fn check_replays(&self) -> Result<Vec<(Task, TaskInfo)>> {
        let checked = async {
            let _pass = self.shared.enter()?;
            if !self.shared.engine.checks_replays() {
                return Err(Error::invalid(
                    "a check of replays needs a copy of the tasks: open memory://?replay=check, and import them",
                ));
            }
            for LimitInfo { whose, .. } in self.limits().await? {
                self.limit(&whose, Limit::default()).await?;
                if !matches!(whose, Whose::Key(_) | Whose::TenantKey { .. }) {
                    self.resume(&whose).await?;
                }
            }
            for budget in self.budgets().await? {
                self.limit_budget(&budget.name, Budget::new(MAX_UNITS, Duration::from_millis(1))).await?;
            }
            for part in self.members() {
                part.replay_all().await?;
            }
            self.tasks(TaskState::Diverged, usize::MAX).await
        };
        checked.await.map_err(|error: Error| error.at("pool.check_replays", self.name()))
    }

    async fn replay_all(&self) -> Result<()> {
        let shared = &self.shared;
        let workers = shared.living_workers().await?;
        if workers.is_empty() {
            return Err(Error::invalid("no worker runs: start one with the new code first"));
        }
        let mut left = std::collections::BTreeMap::new();
        // In this order, a task that the worker takes meanwhile is found in its next state.
        for state in [
            TaskState::Retrying,
            TaskState::Delayed,
            TaskState::Waiting,
            TaskState::Queued,
            TaskState::Running,
            TaskState::Waiting,
        ] {
            for task in shared.first_tasks(state, usize::MAX).await? {
                const UNSERVED: &str =
                    "no worker handles a kind or version that has unfinished tasks, so they are not checked";
                if task.head.starts == 0 {
                    continue;
                }
                if workers.iter().any(|worker| worker.member.serves(&task)) {
                    left.entry(task.id).or_insert(task.head.starts);
                } else if shared.warnings.is_first(UNSERVED, &task.spec.kind) {
                    tracing::warn!(id = ?task.id, kind = ?task.spec.kind, "{UNSERVED}");
                }
            }
        }
        let mut patience = Patience::new(MAX_STALL);
        while let Some(first) = left.keys().next().cloned() {
            let count = left.len();
            let mut tasks = shared.tasks(&left.keys().cloned().collect::<Vec<_>>()).await?;
            let is_replayed = |task: &records::Task| {
                let has_run = task.head.starts > left[&task.id] && task.head.state.is_timed();
                has_run
                    || task.head.state.has_ended()
                    || matches!(task.head.state, State::Parked | State::Open)
            };
            tasks.retain(|task| !is_replayed(task));
            for task in tasks.iter().filter(|task| task.head.state.is_timed()) {
                // It may have started by itself.
                drop(shared.apply(Command::RunNow(task.id.clone())).await);
            }
            left = tasks.iter().map(|task| (task.id.clone(), left[&task.id])).collect();
            if left.len() < count {
                patience = Patience::new(MAX_STALL);
            } else if !patience.pause().await {
                return Err(Error::timeout(format!(
                    "the task {} is not replayed: ask why it waits",
                    quoted(&first)
                )));
            }
        }
        Ok(())
    }
}

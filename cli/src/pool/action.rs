//! Actions on one task, or on all tasks that a filter finds.

use ponos::pool::{BulkResult, Task, TaskFilter, TaskInfo, TaskState};
use ponos::{Error, Pool, Result};
use ponos_macros::boxed;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Action {
    Retry,
    Run,
    Cancel,
    Delete,
}

impl Action {
    pub(crate) fn named(verb: &str) -> Result<Self, String> {
        let all = [Self::Retry, Self::Run, Self::Cancel, Self::Delete];
        all.into_iter().find(|action| action.verb() == verb).ok_or_else(|| "there is no such action".into())
    }

    pub(crate) const fn verb(self) -> &'static str {
        match self {
            Self::Retry => "retry",
            Self::Run => "run",
            Self::Cancel => "cancel",
            Self::Delete => "delete",
        }
    }

    pub(crate) const fn past_tense(self) -> &'static str {
        match self {
            Self::Retry => "retried",
            Self::Run => "queued",
            Self::Cancel => "cancelled",
            Self::Delete => "deleted",
        }
    }

    /// Refuses a task in a state in which this would change nothing.
    #[boxed]
    pub(crate) async fn check(self, task: &Task) -> Result<()> {
        use TaskState::{Cancelled, Dead, Delayed, Done, Parked, Retrying, Running, Waiting};
        let TaskInfo { state, starts, cancelling, .. } = task.info().await?;
        let is_postponed = state == Delayed && starts > 0;
        let (applies, rule) = match self {
            Self::Retry => (
                matches!(state, Dead | Parked | Retrying | Cancelled) || is_postponed,
                "only a dead, parked, cancelled or retrying one can be retried",
            ),
            Self::Run => (
                matches!(state, Delayed | Retrying | Waiting),
                "only a delayed or retrying one can be run early, or a waiting one",
            ),
            Self::Cancel => {
                (!matches!(state, Done | Dead | Cancelled), "it has ended already, and can be deleted")
            }
            Self::Delete => (state != Running || cancelling, "cancel it first"),
        };
        if applies {
            Ok(())
        } else {
            Err(Error::conflict(format!("the task {:?} is {}: {rule}", task.id(), state.as_str())))
        }
    }

    #[boxed]
    pub(crate) async fn on_task(self, task: &Task) -> Result<()> {
        match self {
            Self::Retry => task.resume(None).await,
            Self::Run => task.run_now().await,
            Self::Cancel => task.cancel().await,
            Self::Delete => task.delete().await,
        }
    }

    /// One step of a bulk change. It goes on with the cursor of the result.
    #[boxed]
    pub(crate) async fn on_filter(
        self,
        pool: &Pool,
        mut filter: TaskFilter,
        dry_run: bool,
    ) -> Result<BulkResult> {
        // The command and the dashboard have their own guards.
        filter.all = true;
        match self {
            Self::Retry => pool.resume_where(&filter, dry_run).await,
            Self::Run
                if filter
                    .states
                    .iter()
                    .all(|state| matches!(state, TaskState::Delayed | TaskState::Retrying)) =>
            {
                filter.state = filter.states.is_empty().then_some(TaskState::Delayed);
                pool.resume_where(&filter, dry_run).await
            }
            Self::Run => Err(Error::invalid("only delayed and retrying tasks can be run early")),
            Self::Cancel => pool.cancel_where(&filter, dry_run).await,
            Self::Delete => pool.delete_where(&filter, dry_run).await,
        }
    }
}

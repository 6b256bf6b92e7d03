//! The stored errors of tasks, and the sentences that say why a task has ended.

use bytes::Bytes;
use ponos_model::error::{Result, excerpt};
use ponos_pool_model::pool::checkpoint::StepFailure;
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::{self, Cause, State};
use ponos_pool_model::pool::wire::Wire;

use crate::pool::shared::Shared;

/// How many errors one call reads.
const ERRORS: usize = 125;

/// Why a task was given up or cancelled, if that was not by its handler's failure or a user. `error` is that of its last failure.
pub(crate) fn reason(task: &records::Task, error: Option<&str>) -> Option<String> {
    let reason = match task.head.cause {
        Cause::Failed => return None,
        Cause::Crashed => format!("{} workers died under it", task.head.crashes),
        Cause::Expired => "its time was over".to_owned(),
        Cause::Predecessor => {
            "a task that it waited for was cancelled, or dropped as a dead letter".to_owned()
        }
    };
    Some(error.map_or_else(|| reason.clone(), |error| format!("{reason}; its last failure was: {error}")))
}

/// Says why a task has ended without a result, or is parked. `error` is that of its last failure.
pub(crate) fn explain(task: &records::Task, error: Option<String>) -> String {
    let (reason, said, failures) =
        (reason(task, error.as_deref()), error.unwrap_or_default(), task.head.failures);
    let ending = if task.head.state == State::Parked { "is parked" } else { "was given up" };
    match (task.head.state, reason) {
        (State::Cancelled, None) => "the task was cancelled".to_owned(),
        (State::Cancelled, Some(why)) => format!("the task was cancelled: {why}"),
        (_, Some(why)) => format!("the task {ending}: {why}"),
        (_, None) if failures == 1 => format!("the task {ending}: it failed with: {said}"),
        (_, None) => format!("the task {ending}: it failed {failures} times, the last time with: {said}"),
    }
}

pub(crate) fn error_keys(task: &records::Task) -> [keys::Key; 2] {
    [part::ERROR, part::STEP_FAILURE].map(|name| keys::parts(task).then(name))
}

impl Shared {
    /// The error of a task's last failure.
    pub(crate) async fn last_error(&self, task: &records::Task) -> Result<Option<String>> {
        let error = self.get(&[keys::parts(task).then(part::ERROR)]).await?.pop().flatten();
        Ok(error.map(|error| String::from_utf8_lossy(&error).into_owned()))
    }

    /// The error that matters now. `next` gives the values of its [`error_keys`].
    pub(crate) fn current_error(
        &self,
        task: &records::Task,
        mut next: impl FnMut() -> Option<Bytes>,
    ) -> Option<String> {
        let own = next();
        let of_step = next().and_then(|stored| self.step_failure(task, stored));
        let error = of_step.map(|failure| failure.error).or(own)?;
        Some(String::from_utf8_lossy(&error).into_owned())
    }

    /// Decodes the failure of a step, unless it is old or the task has failed itself.
    pub(crate) fn step_failure(&self, task: &records::Task, stored: Bytes) -> Option<StepFailure> {
        let goes_on =
            !task.head.state.has_ended() && !matches!(task.head.state, State::Retrying | State::Parked);
        StepFailure::decode(stored).filter(|failure| goes_on && failure.is_current(self.engine.now()))
    }

    /// How a task has left the recorded path of its workflow, also while it is tried again. `stored` is its part with the failure of a step.
    pub(crate) fn divergence(task: &records::Task, stored: Option<Bytes>) -> Option<StepFailure> {
        let failure = StepFailure::decode(stored?)?;
        (matches!(task.head.state, State::Waiting | State::Running) && failure.is_divergence())
            .then_some(failure)
    }

    /// The same for each of several tasks.
    pub(crate) async fn divergences(&self, tasks: &[records::Task]) -> Result<Vec<Option<StepFailure>>> {
        let mut divergences = Vec::with_capacity(tasks.len());
        for tasks in tasks.chunks(ERRORS) {
            let keys: Vec<_> = tasks.iter().map(|task| keys::parts(task).then(part::STEP_FAILURE)).collect();
            divergences.extend(
                tasks.iter().zip(self.get(&keys).await?).map(|(task, stored)| Self::divergence(task, stored)),
            );
        }
        Ok(divergences)
    }

    /// They are in the index of the tasks with a failing step.
    pub(crate) async fn diverged_tasks(&self) -> Result<Vec<records::Task>> {
        let prefix = keys::failing("");
        let mut diverged = Vec::new();
        for entries in self.entries(&prefix).await?.chunks(ERRORS) {
            let ids: Vec<_> = entries.iter().map(|entry| keys::text(&entry[prefix.len()..])).collect();
            let tasks = self.tasks(&ids).await?;
            let divergences = self.divergences(&tasks).await?;
            diverged.extend(tasks.into_iter().zip(divergences).filter_map(|(task, it)| it.and(Some(task))));
        }
        Ok(diverged)
    }

    /// The errors of several tasks, with the reasons for which they were given up. It is empty for a task that has neither.
    pub(crate) async fn errors(&self, tasks: &[records::Task]) -> Result<Vec<String>> {
        let mut errors = Vec::with_capacity(tasks.len());
        for tasks in tasks.chunks(ERRORS) {
            let keys: Vec<_> = tasks.iter().flat_map(error_keys).collect();
            let mut parts = self.get(&keys).await?.into_iter();
            for task in tasks {
                let error = self.current_error(task, || parts.next().flatten());
                errors.push(reason(task, error.as_deref()).or(error).unwrap_or_default());
            }
        }
        Ok(errors)
    }

    pub(crate) async fn explain(&self, task: &records::Task) -> Result<String> {
        Ok(explain(task, self.last_error(task).await?.as_deref().map(excerpt)))
    }
}

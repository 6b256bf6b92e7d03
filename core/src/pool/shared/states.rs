//! The states of a task as users see them. Each stands for one or more stored states.

use ponos_model::error::Result;
use ponos_pool_model::pool::records::{self, State};
use ponos_pool_model::pool::task::is_shadow;

use crate::pool::shared::Shared;

/// The state of a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TaskState {
    /// It waits for a worker, or for other tasks of its key.
    Queued,
    /// Its delay has not ended, or its handler has postponed it.
    Delayed,
    /// A worker runs it.
    Running,
    /// It failed and waits for a retry.
    Retrying,
    /// Its retries are used up, and tasks of its key wait until somebody resumes or cancels it.
    Parked,
    /// It has succeeded.
    Done,
    /// It was given up.
    Dead,
    /// It was cancelled.
    Cancelled,
    /// Its handler sleeps, or waits for a signal or a child task. It holds no worker.
    Waiting,
    /// Its [workflow](crate::pool::KindOptions::workflow()) has left the path of earlier runs, and has stopped before any effect.
    /// It waits for other code, or for an operator. Counts and filters of waiting tasks include it.
    Diverged,
}

impl TaskState {
    /// Its name, the same in every language.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Queued => "queued",
            Self::Delayed => "delayed",
            Self::Running => "running",
            Self::Retrying => "retrying",
            Self::Parked => "parked",
            Self::Done => "done",
            Self::Dead => "dead",
            Self::Cancelled => "cancelled",
            Self::Waiting => "waiting",
            Self::Diverged => "diverged",
        }
    }
}

impl TaskState {
    /// The stored states that it stands for.
    pub(crate) const fn stored(self) -> &'static [State] {
        match self {
            Self::Queued => &[State::Ready, State::Held, State::InLine, State::Blocked],
            Self::Delayed => &[State::Delayed],
            Self::Running => &[State::Running, State::Open],
            Self::Retrying => &[State::Retrying],
            Self::Parked => &[State::Parked],
            Self::Done => &[State::Done],
            Self::Dead => &[State::Dead],
            Self::Cancelled => &[State::Cancelled],
            Self::Waiting => &[State::Waiting],
            // It runs while it is tried again.
            Self::Diverged => &[State::Waiting, State::Running],
        }
    }

    pub(crate) fn of(state: State) -> Self {
        let others = [
            Self::Delayed,
            Self::Running,
            Self::Retrying,
            Self::Parked,
            Self::Done,
            Self::Dead,
            Self::Cancelled,
            Self::Waiting,
        ];
        others.into_iter().find(|each| each.stored().contains(&state)).unwrap_or(Self::Queued)
    }

    pub(crate) const fn waits(self) -> bool {
        matches!(self, Self::Queued | Self::Delayed | Self::Retrying | Self::Waiting | Self::Diverged)
    }
}

impl Shared {
    /// The first tasks in a state.
    pub(crate) async fn first_tasks(&self, state: TaskState, most: usize) -> Result<Vec<records::Task>> {
        if state == TaskState::Diverged {
            return Ok(self.diverged_tasks().await?.into_iter().take(most).collect());
        }
        let mut found = Vec::new();
        for state in state.stored() {
            let visit = self.each_task_up_to(*state, most - found.len(), |task| {
                found.extend((!is_shadow(&task.id)).then_some(task));
                found.len() < most
            });
            visit.await?;
        }
        if (1..most).contains(&found.len()) {
            self.check_reached(1).await?;
        }
        Ok(found)
    }
}

//! Functions of `once` that are retried by themselves, without their task.

use std::fmt::Display;
use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_handler::first_line;
use ponos_model::error::Result;
use ponos_pool_model::pool::NEVER;
use ponos_pool_model::pool::checkpoint::{Checkpoint, CheckpointKind, CheckpointState};
use ponos_pool_model::pool::durable::replay::events::{ErrorDetail, Event};
use ponos_pool_model::pool::retry::Retry;

use super::once::{Function, FunctionEnd, NextAction};
use crate::pool::durable::ordering::OpenCall;
use crate::pool::durable::origin::TRY;
use crate::pool::durable::records::shortened;
use crate::pool::worker::job::Job;
use crate::pool::worker::step_observer::observe;

impl Job {
    /// A step of a [workflow](crate::pool::KindOptions::workflow()): [`Job::once_retried`] with the retries of the task.
    ///
    /// *Errors*: as [`Job::once_retried`].
    pub async fn step<E: Display, F: Future<Output = Result<Bytes, E>>>(
        &self,
        name: &str,
        step: impl FnMut() -> F,
    ) -> Result<Bytes> {
        self.once_retried(name, self.run.options.retry().limit, step).await
    }

    /// The retries of a step that names none.
    #[doc(hidden)]
    #[must_use]
    pub fn default_retries(&self) -> Option<u32> {
        self.is_workflow().then(|| self.run.options.retry().limit)
    }

    /// As [`Job::once`], but after an error only this function is retried, up to `retries` times, with the pauses of the task.
    /// Then the last error is stored. Each run gets it, so the handler can undo earlier steps.
    ///
    /// *Errors*: `Conflict` with the stored error; otherwise as [`Job::once`].
    pub async fn once_retried<E: Display, F: Future<Output = Result<Bytes, E>>>(
        &self,
        name: &str,
        retries: u32,
        step: impl FnMut() -> F,
    ) -> Result<Bytes> {
        self.once_retried_if(name, retries, None, |_| true, step).await
    }

    /// As [`Job::once_retried`], with its own first and longest pause. An error for which `retry_if` is false is stored at once.
    ///
    /// *Errors*: as [`Job::once_retried`].
    pub async fn once_retried_if<E: Display, F: Future<Output = Result<Bytes, E>>>(
        &self,
        name: &str,
        retries: u32,
        backoff: Option<(Duration, Duration)>,
        retry_if: impl Fn(&E) -> bool,
        mut step: impl FnMut() -> F,
    ) -> Result<Bytes> {
        self.set_backoff(name, backoff);
        while let Some(current) = self.next_try(name, Some(retries)).await? {
            let function = Function { job: self, name };
            let error_of = |end: &Result<Bytes, E>| end.as_ref().err().map(E::to_string);
            let tried = TRY.scope(current, TRY.sync_scope(current, &mut step));
            let end = observe(self.observed_step(name), pin!(tried), error_of).await.map_or_else(
                |error| FunctionEnd::Failed {
                    error: error.to_string(),
                    detail: Bytes::new(),
                    is_permanent: !retry_if(&error),
                },
                FunctionEnd::Returned,
            );
            if function.end(end).await? == NextAction::Return {
                break;
            }
        }
        Ok(self.recall(name).unwrap_or_default())
    }

    /// Gives the function of this name its own first and longest pause.
    #[doc(hidden)]
    pub fn set_backoff(&self, name: &str, backoff: Option<(Duration, Duration)>) {
        let name = &*self.stored_name(name);
        if let Some((first, longest)) = backoff {
            self.note_exact_call();
            self.run
                .durable
                .backoffs
                .lock()
                .insert(name.into(), (time::whole_ms(first), time::whole_ms(longest)));
        }
    }

    /// What its language has reported with the stored error of this function.
    #[doc(hidden)]
    #[must_use]
    pub fn stored_error_detail(&self, name: &str) -> Option<Bytes> {
        let name = &*self.stored_name(name);
        let journal = self.run.journal();
        let checkpoint = &journal.get(name)?.checkpoint;
        let has_failed = checkpoint.state == CheckpointState::Failed && checkpoint.failures > 0;
        journal.replay.error_detail(name).filter(|detail| has_failed && !detail.is_empty())
    }

    /// The next `begin_once` waits for the retry, or fails with the last error.
    pub(super) async fn retry(
        &self,
        call: OpenCall<'_>,
        name: &str,
        error: &str,
        detail: Bytes,
        retries: u32,
    ) -> Result<NextAction> {
        self.run.journal().free(name);
        // A function that was stopped has not failed.
        self.check_open()?;
        let failures =
            self.known(name, CheckpointKind::Once)?.map_or(0, |stored| stored.checkpoint.failures) + 1;
        tracing::warn!(id = ?self.id(), kind = ?self.kind(), ?name, failures, error = ?first_line(error), "a function of once failed");
        let is_retried = failures <= retries;
        let due = self.engine_time().saturating_add(self.pause_after(name, failures)).min(NEVER);
        let state = if is_retried { CheckpointState::Pending } else { CheckpointState::Failed };
        let failed = Checkpoint {
            state,
            failures,
            due,
            began: call.began(),
            error: shortened(error),
            ..Checkpoint::default()
        };
        let stored = async {
            if !is_retried {
                self.run.journal().replay.log(Event::ErrorDetail(ErrorDetail { name: name.into(), detail }));
                self.store_events().await?;
            }
            self.record(name, failed, Bytes::new()).await?;
            self.runner.report_step_failure(&self.run, name, error, is_retried).await
        };
        let stored = stored.await;
        call.withdraw();
        self.check_awake().and(stored).map(|()| NextAction::Repeat)
    }

    fn pause_after(&self, name: &str, failures: u32) -> u64 {
        let of_task = self.run.options.retry();
        let own = self.run.durable.backoffs.lock().get(name).map(|&(first, longest)| Retry {
            first,
            longest,
            ..of_task
        });
        own.unwrap_or(of_task).pause(failures, time::random_u64())
    }
}

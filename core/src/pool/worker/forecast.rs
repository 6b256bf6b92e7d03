//! Prediction of the outcome that the pool will store when a handler ends. Spans, signals and logs use it, so that they report the same.

use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_model::handler::call::CancelLevel;
use ponos_pool_model::pool::task::Outcome;

use super::done::Done;
use super::job::Job;
use super::run::Run;
use super::runner::Runner;

impl Job {
    /// Why the attempt fails although its handler returns now, with a result of this size.
    #[doc(hidden)]
    #[must_use]
    pub fn failure_of_return(&self, result_bytes: usize) -> Option<String> {
        if self.stop_reason() == Some(CancelLevel::Deadline) {
            return Some(self.run.time_limit_error());
        }
        let meaning = self.run.control.borrow().meaning.clone();
        match meaning {
            Some(Done::GiveUp(reason)) => Some(reason),
            Some(_) => None,
            None => self.runner.refusal_of_result(&self.run, result_bytes),
        }
    }

    /// Whether the task is given up if this attempt fails.
    #[doc(hidden)]
    #[must_use]
    pub fn is_last_attempt(&self) -> bool {
        let control = self.run.control.borrow();
        let has_retries = self.run.has_retries() || control.shares_failure;
        matches!(control.meaning, Some(Done::GiveUp(_))) || !(has_retries || control.retry_pause.is_some())
    }

    /// Whether a caller or another task may read the result. Nobody does if the handler has chosen another end, such as a later run.
    #[doc(hidden)]
    #[must_use]
    pub fn has_reader_of_result(&self) -> bool {
        let is_replaced = !matches!(self.run.control.borrow().meaning, None | Some(Done::GiveUp(_)));
        !is_replaced && self.run.has_reader_of_result()
    }

    /// If this attempt fails, the task is retried after this pause, even if it has no retries left.
    #[doc(hidden)]
    pub fn retry_after(&self, pause: Duration) {
        self.run.control.send_modify(|control| control.retry_pause = Some(time::whole_ms(pause)));
    }
}

impl Run {
    fn has_reader_of_result(&self) -> bool {
        self.options.keep_result != Some(false) || self.task.head.has_followers
    }

    pub(super) fn time_limit_error(&self) -> String {
        let limit = Duration::from_millis(self.options.time_limit.unwrap_or_default());
        format!("the handler ran for longer than its time limit of {limit:?}")
    }
}

impl Runner {
    /// Why a result of this size fails its task. One that nobody reads cannot.
    fn refusal_of_result(&self, run: &Run, bytes: usize) -> Option<String> {
        let refusal = self.pool.shared.check_length("the result", bytes).err();
        refusal.filter(|_| run.has_reader_of_result()).map(|error| error.message().to_owned())
    }

    pub(super) fn outcome_of_result(&self, run: &Run, result: Bytes) -> Outcome {
        match self.refusal_of_result(run, result.len()) {
            // A retry would do the same work for the same result.
            Some(reason) => Outcome::GiveUp(reason),
            None if result.len() > self.pool.shared.max_value => Outcome::Done(Bytes::new()),
            None => Outcome::Done(result),
        }
    }
}

//! Tasks and residents whose handlers are of another language.
#![cfg_attr(
    not(feature = "ring"),
    expect(dead_code, reason = "the packages of other languages have the ring")
)]

use std::ops::RangeInclusive;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::mailbox::Mailbox;
use super::run::{Run, SharedRun};
use super::{Done, Handler, Handlers, Job, Worker};
use crate::error::Result;
use crate::handler::{Host, Runtime};
use crate::pool::{KindOptions, Pool, WorkOptions};

/// A task that such a handler works on.
#[derive(Debug)]
pub struct HostedTask {
    pub(crate) job: Job,
    /// Of a resident.
    mailbox: OnceLock<Mailbox>,
}

impl Pool {
    pub(crate) async fn start_hosted(
        &self,
        kinds: Vec<(String, RangeInclusive<u32>, KindOptions)>,
        options: WorkOptions,
    ) -> Result<Worker> {
        let mut handlers = Handlers::new();
        for (kind, versions, defaults) in kinds {
            handlers.kinds.insert(kind.clone(), Handler { versions: versions.into_inner(), call: None });
            handlers.defaults.insert(kind, defaults);
        }
        self.start_worker(handlers, options, Host::Foreign).await
    }
}

impl Worker {
    pub(crate) fn runtime(&self) -> &Runtime<SharedRun> {
        &self.runner.runtime
    }

    pub(crate) fn task(&self, SharedRun(run): SharedRun) -> Box<HostedTask> {
        Box::new(HostedTask { job: Job::new(self.runner.clone(), run), mailbox: OnceLock::new() })
    }
}

impl Run {
    /// Has the language run its handler.
    pub(super) async fn host(self: &Arc<Self>) -> Result<Done, String> {
        let end = self.call.host(SharedRun(self.clone())).await;
        match self.control.borrow().meaning.clone() {
            // A handler may give up and then fail, so that its error is logged.
            Some(Done::GiveUp(reason)) => Ok(Done::GiveUp(reason)),
            meaning => end.map(|result| meaning.unwrap_or(Done::Result(result))),
        }
    }
}

impl HostedTask {
    /// Begins its time limit again, or suspends it while its handler waits for a thread or a process.
    pub fn set_timed(&self, is_timed: bool) {
        self.job.run.call.with(|calls, id| calls.set_timed(id, is_timed));
    }

    /// For how long it stays with its worker without another heartbeat; `None` if nobody can take it over.
    #[must_use]
    pub fn lease_left(&self) -> Option<Duration> {
        self.job.run.call.lease_left()
    }

    /// The messages of a resident.
    ///
    /// # Errors
    /// `Invalid` for a task that is no resident.
    pub fn mailbox(&self) -> Result<&Mailbox> {
        if let Some(mailbox) = self.mailbox.get() {
            return Ok(mailbox);
        }
        let made = Mailbox::new(&self.job)?;
        Ok(self.mailbox.get_or_init(|| made))
    }

    /// When its handler returns, that means this, and not that the task is done.
    pub fn means(&self, end: Done) {
        self.job.run.control.send_modify(|control| control.meaning = Some(end));
    }
}

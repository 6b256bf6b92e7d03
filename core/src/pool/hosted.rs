//! Tasks and residents whose handlers are of another language.

use std::ops::RangeInclusive;
use std::sync::OnceLock;

use ponos_handler::{Call, Host, Runtime};
use ponos_model::error::Result;

use super::resident::mailbox::Mailbox;
use super::worker::run::SharedRun;
use super::worker::{Done, Handlers, Job, Worker};
use crate::pool::{KindOptions, Pool, WorkOptions};

/// A task that such a handler works on.
#[derive(Debug)]
pub struct HostedTask {
    /// As a handler in Rust has it.
    pub job: Job,
    /// Of a resident.
    mailbox: OnceLock<Mailbox>,
}

impl Pool {
    #[doc(hidden)]
    pub async fn work_hosted(
        &self,
        kinds: Vec<(String, RangeInclusive<u32>, KindOptions)>,
        options: WorkOptions,
    ) -> Result<Worker> {
        let mut handlers = Handlers::new();
        for (kind, versions, defaults) in kinds {
            handlers = handlers.hosted(&kind, versions).defaults(&kind, defaults);
        }
        self.start_worker(handlers, options, Host::Foreign).await
    }
}

impl Worker {
    #[doc(hidden)]
    pub fn runtime(&self) -> &Runtime<SharedRun> {
        &self.supervisor.runtime
    }

    #[doc(hidden)]
    pub fn task(&self, SharedRun(run): SharedRun) -> Box<HostedTask> {
        Box::new(HostedTask {
            job: Job::new(self.runners[run.runner].clone(), run),
            mailbox: OnceLock::new(),
        })
    }
}

impl HostedTask {
    /// The tasks of its call: see [`Job::gathered`].
    #[must_use]
    pub fn gathered(&self) -> Vec<Self> {
        self.job.gathered().into_iter().map(|job| Self { job, mailbox: OnceLock::new() }).collect()
    }

    /// The call of its handler.
    #[must_use]
    pub fn call(&self) -> &Call<SharedRun> {
        &self.job.run.call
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

//! Other languages have one class for the workers of pools and for the commands of rings, and one for what their handlers get.

use ponos::border::HostedTask;
use ponos::pool::{Done, Job, Worker};
use ponos::ring::{Invocation, KeyState, Registered};
use ponos::{Error, Result};

/// What the loop of a consumer gets.
pub(crate) type Fetched = ponos::border::Fetched<ponos::Delivery>;
/// What the loop of a worker gets.
pub(crate) type FetchedJobs = ponos::border::Fetched<HostedJob>;

/// Handlers that fetch their work.
#[derive(Debug)]
pub enum HostedWorker {
    /// Of tasks and residents.
    Pool(Worker),
    /// Of commands.
    Ring(Registered),
}

/// What such a handler works on.
#[derive(Debug)]
pub enum HostedJob {
    /// A task or resident.
    Task(Box<HostedTask>),
    /// A command.
    Command(Invocation),
}

impl HostedJob {
    pub(crate) fn task(&self) -> Result<&HostedTask> {
        let Self::Task(task) = self else {
            let message = "a command of a ring is no task of a pool: it has a kind, a key and a payload";
            return Err(Error::invalid(message).at("job", self.kind()));
        };
        Ok(task)
    }

    pub(crate) fn job(&self) -> Result<&Job> {
        self.task().map(|task| &task.job)
    }

    /// The job, for a call that makes a checkpoint of this name.
    pub(crate) fn job_outside_steps(&self, origin: ponos::border::Origin, name: &str) -> Result<&Job> {
        let job = self.job()?;
        job.check_outside_steps(origin, name).map(|()| job)
    }

    /// Reads or changes the state of a command's key.
    pub(crate) fn with_state<T>(&self, act: impl FnOnce(&mut KeyState) -> T) -> Result<T> {
        let Self::Command(Invocation { state: Some(state), .. }) = self else {
            return Err(Error::invalid("only a command of define has a state").at("command", self.kind()));
        };
        Ok(act(&mut state.lock()))
    }

    /// Its kind: of a command, the name.
    pub(crate) fn kind(&self) -> &str {
        match self {
            Self::Task(task) => task.job.kind(),
            Self::Command(invocation) => &invocation.command.name,
        }
    }

    /// When its handler returns, that means this, and not that it is done.
    pub(crate) fn means(&self, end: Done) {
        match (self, end) {
            (Self::Task(task), end) => task.means(end),
            (Self::Command(invocation), Done::GiveUp(reason)) => invocation.fail(reason),
            (Self::Command(invocation), _) => invocation.fail("a command cannot be postponed".to_owned()),
        }
    }
}

//! The attempts of a task, as users see them.

use std::collections::BTreeMap;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::map::value::Deadline;
use ponos_pool_model::pool::activity::Location;
use ponos_pool_model::pool::inspect::attempts::{Failure, location_part, with_errors};
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::{self, Member, Process, State};
use ponos_pool_model::pool::wire::Wire;

use super::info::started;
use crate::pool::shared::Shared;
use crate::pool::shared::task::Task;

/// How an attempt has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum AttemptOutcome {
    /// It has not ended.
    Running,
    /// It has succeeded.
    Done,
    /// Its handler has failed, or ran past its time limit.
    Failed,
    /// Its worker has died.
    Crashed,
}

impl AttemptOutcome {
    /// Its name, the same in every language.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Done => "done",
            Self::Failed => "failed",
            Self::Crashed => "crashed",
        }
    }
}

/// One run of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Attempt {
    /// Which start of the task it was, from 1 on.
    pub number: usize,
    /// When it started.
    pub started: Option<Deadline>,
    /// When it ended, or when the death of its worker was noticed.
    pub ended: Option<Deadline>,
    /// The id of its worker; empty if the task was left open for another program.
    pub worker: String,
    /// How it has ended.
    pub outcome: AttemptOutcome,
    /// Its error, with the stack if the handler's language has one.
    pub error: Option<String>,
    /// The machine or pod of its worker, if that has died under it or still lives.
    pub host: Option<String>,
    /// The id of that worker's process; 0 if it is not known.
    pub pid: u32,
}

impl Shared {
    /// Where the starts of a task have run, as far as that is known.
    async fn locations(
        &self,
        task: &records::Task,
        failures: &[(Failure, Option<Bytes>)],
    ) -> Result<BTreeMap<u32, Location>> {
        let failed = failures.iter().map(|(failure, _)| (failure.number, failure.worker));
        let starts: Vec<_> = failed.chain([(task.head.starts, task.head.worker)]).collect();
        let members: Vec<_> = starts.iter().map(|(_, worker)| keys::member(*worker)).collect();
        let crashes: Vec<_> =
            starts.iter().map(|(start, _)| keys::parts(task).then(location_part(*start))).collect();
        let mut locations = BTreeMap::new();
        for ((start, _), member) in starts.iter().zip(self.get(&members).await?) {
            if let Some(Process { host, pid, .. }) = member.and_then(Member::decode).and_then(|it| it.process)
            {
                locations.insert(*start, Location { host, pid });
            }
        }
        locations
            .extend(self.get(&crashes).await?.into_iter().flatten().filter_map(<(u32, Location)>::decode));
        Ok(locations)
    }
}

impl Task {
    /// Returns its attempts, oldest first: the last 20 that have failed, and the one that runs or has succeeded. A run that was
    /// postponed, or handed back by a worker that closed, is not listed.
    ///
    /// *Errors*: as [`Task::info`]. *Cost*: four round trips.
    #[boxed]
    pub async fn attempts(&self) -> Result<Vec<Attempt>> {
        let attempts = async {
            let _pass = self.enter().await?;
            let task = self.shared.or_gone(self.shared.task(&self.id).await?).await?;
            let keys = [part::ERROR, part::FAILURES].map(|name| keys::parts(&task).then(name));
            let (mut parts, head) = (self.shared.get(&keys).await?, &task.head);
            let name = |worker: u64| {
                if worker == 0 { String::new() } else { format!("{:x}", self.shared.role.public_id(worker)) }
            };
            let failures = with_errors(parts.pop().flatten(), parts.pop().flatten());
            let is_listed = failures.last().is_some_and(|(failure, _)| failure.fence >= head.fence);
            let locations = self.shared.locations(&task, &failures).await?;
            let host = |start: u32| locations.get(&start).map(|location| location.host.to_string());
            let pid = |start: u32| locations.get(&start).map_or(0, |location| location.pid);
            let failed = failures.into_iter().map(|(failure, error)| Attempt {
                host: host(failure.number),
                pid: pid(failure.number),
                number: failure.number as usize,
                started: Deadline::new(failure.fence / 1_000),
                ended: Deadline::new(failure.ended),
                worker: name(failure.worker),
                outcome: if failure.crashed { AttemptOutcome::Crashed } else { AttemptOutcome::Failed },
                error: error.map(|error| String::from_utf8_lossy(&error).into_owned()),
            });
            let is_done = head.state == State::Done;
            let last = ((is_done || head.state.runs()) && head.starts > 0 && !is_listed).then(|| Attempt {
                number: head.starts as usize,
                started: started(head),
                ended: Deadline::new(head.at / 1_000).filter(|_| is_done),
                worker: name(head.worker),
                outcome: if is_done { AttemptOutcome::Done } else { AttemptOutcome::Running },
                error: None,
                host: host(head.starts),
                pid: pid(head.starts),
            });
            Ok(failed.chain(last).collect())
        };
        attempts.await.map_err(self.at("task.attempts"))
    }
}

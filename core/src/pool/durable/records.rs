//! How a handler reads and writes its checkpoints. Each durable call is made of these.

use std::sync::Arc;

use bytes::Bytes;
use ponos_handler::first_line;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, excerpt, quoted};
use ponos_pool_model::pool::checkpoint::subject;
use ponos_pool_model::pool::checkpoint::{
    Checkpoint, CheckpointKind, CheckpointState, MAX_BYTES, MAX_CHECKPOINTS, Stored,
};
use ponos_pool_model::pool::command::{Command, Record, Reply};
use ponos_pool_model::pool::records::Cause;
use ponos_pool_model::pool::task::{Outcome, shorten};
use smol_str::SmolStr;

use crate::pool::options::check_name;
use crate::pool::shared::checkpoints::OLD_RELEASE;
use crate::pool::worker::job::Job;
use crate::pool::worker::run::Run;
use crate::step::StepBuilder;

/// After how many milliseconds a task is tried again that release 0.2.0 keeps from waiting.
const UPGRADE: u64 = 10_000;

/// Keeps a run from being suspended, until it is dropped.
pub(super) struct Work {
    run: Arc<Run>,
    name: SmolStr,
}

impl Work {
    /// Takes over work that the journal counts already.
    pub(super) fn begun(job: &Job, name: &str) -> Self {
        Self { run: job.run.clone(), name: name.into() }
    }
}

impl Drop for Work {
    fn drop(&mut self) {
        self.run.journal().end_work(&self.name);
        self.run.durable.wakers.changed();
        self.run.durable.wakers.work.notify_waiters();
    }
}

impl Job {
    pub(super) fn engine_time(&self) -> u64 {
        self.runner.pool.shared.engine.now()
    }

    /// A pending checkpoint that begins now.
    pub(super) fn new_checkpoint(&self, kind: CheckpointKind, due: u64) -> Checkpoint {
        Checkpoint { kind, began: self.engine_time(), due, ..Checkpoint::default() }
    }

    /// Counts work, unless the run is suspended.
    pub(super) fn count_work(&self, name: &str) -> Result<()> {
        self.run.journal().begin_work(name);
        self.check_awake().inspect_err(|_| drop(Work::begun(self, name)))
    }

    pub(super) fn work(&self, name: &str) -> Result<Work> {
        self.count_work(name).map(|()| Work::begun(self, name))
    }

    /// Begins a call whose name must be new in this run. Returns its checkpoint, if the run knows one.
    pub(super) fn reach(&self, name: &str, kind: CheckpointKind) -> Result<Option<Stored>> {
        check_name("the name", name)?;
        self.run.check_alone()?;
        self.note_activity();
        self.check_open()?;
        self.run.hold_test_clock();
        if self.run.task.is_resident() && kind != CheckpointKind::Once {
            return Err(Error::invalid(
                "a resident cannot be suspended: wait in a task, or for its messages",
            ));
        }
        let mut journal = self.run.journal();
        journal.enforce_limits();
        let is_new = journal.reach(name);
        drop(journal);
        self.warn_of_limit();
        if !is_new {
            return Err(self.used_twice(name));
        }
        let known = self.known(name, kind)?;
        if known.is_none() {
            self.check_total_size(name, 0)?;
        }
        Ok(known)
    }

    pub(super) fn used_twice(&self, name: &str) -> Error {
        self.lasting(ErrorKind::Invalid, name, "is used twice in this run: give each call a name of its own")
    }

    /// A checkpoint as the run knows it. It is an error if another kind of call has made it.
    pub(super) fn known(&self, name: &str, kind: CheckpointKind) -> Result<Option<Stored>> {
        self.check_unfinished_step(name, kind)?;
        let known = self.run.journal().get(name).cloned();
        match known.as_ref().map(|stored| stored.checkpoint.kind).filter(|stored| *stored != kind) {
            None => Ok(known),
            Some(stored) => {
                let (stored, kind) = (stored.as_str(), kind.as_str());
                let advice = format!("was made by {stored}, not by {kind}: give this call another name");
                Err(self.lasting(ErrorKind::Invalid, name, &advice))
            }
        }
    }

    /// Refuses a new checkpoint above the limits of a task.
    pub(super) fn check_total_size(&self, name: &str, size: usize) -> Result<()> {
        self.excess(name, size).map_or(Ok(()), |excess| {
            Err(self.lasting(ErrorKind::Invalid, name, &format!("is refused: {excess}")))
        })
    }

    /// The limit that a value would exceed. A task that release 0.2.0 could run only gets a warning.
    pub(super) fn excess(&self, name: &str, size: usize) -> Option<String> {
        let journal = self.run.journal();
        let excess = journal.excess(name, size)?;
        if journal.has_limits() || self.runner.pool.shared.engine.replays() {
            return Some(excess);
        }
        drop(journal);
        tracing::warn!(id = ?self.id(), kind = ?self.kind(), excess, "a task is above the limit of checkpoints, and cannot wait");
        None
    }

    pub(super) fn warn_of_limit(&self) {
        let Some((name, percent)) = self.run.journal().take_limit_warning() else { return };
        tracing::warn!(
            id = ?self.id(), kind = ?self.kind(), ?name, percent,
            "a task has used most of the {MAX_CHECKPOINTS} checkpoints and {MAX_BYTES} bytes that it may have: \
             store large values elsewhere, or let it begin again"
        );
    }

    /// An error that each later run would get too. A handler that fails with it is not retried.
    pub(super) fn lasting(&self, kind: ErrorKind, name: &str, predicate: &str) -> Error {
        self.run.journal().hand_out_failure(name);
        Error::new(kind, format!("{} {predicate}", subject(name)))
    }

    /// The value of a checkpoint that has its outcome, or its failure.
    pub(super) fn value_of(&self, name: &str, Stored { checkpoint, value }: Stored) -> Result<Bytes> {
        let error = excerpt(first_line(&String::from_utf8_lossy(&checkpoint.error)));
        let child = format!("has failed: its task {}", quoted(&checkpoint.child));
        let (kind, predicate) = match (checkpoint.state, checkpoint.cause, checkpoint.failures) {
            (CheckpointState::Cancelled, ..) => (ErrorKind::Conflict, format!("{child} was cancelled")),
            (CheckpointState::Failed, Cause::Expired, _) => {
                (ErrorKind::Conflict, format!("{child} has expired"))
            }
            (CheckpointState::Failed, Cause::Crashed, _) => {
                (ErrorKind::Conflict, format!("{child} was given up, because its workers died"))
            }
            (CheckpointState::Failed, ..) if !checkpoint.child.is_empty() => {
                (ErrorKind::Conflict, format!("{child} was given up with: {error}"))
            }
            (CheckpointState::Failed, _, 0) => (ErrorKind::Invalid, format!("cannot be stored: {error}")),
            (CheckpointState::Failed, _, 1) => (ErrorKind::Conflict, format!("has failed with: {error}")),
            (CheckpointState::Failed, _, failures) => {
                (ErrorKind::Conflict, format!("has failed {failures} times, the last time with: {error}"))
            }
            _ => return Ok(value),
        };
        Err(self.lasting(kind, name, &predicate))
    }

    pub(super) fn record_of(&self, name: &str, checkpoint: Checkpoint, value: Bytes) -> Record {
        let keeps = self.runner.handlers.keeps_checkpoints(self.kind());
        let new = Stored { checkpoint, value };
        Record { claim: self.run.task.claim(), name: name.into(), new, replaces: false, keeps }
    }

    /// Stores a checkpoint, unless it has its outcome. Returns it as it is stored.
    pub(super) async fn record(&self, name: &str, checkpoint: Checkpoint, value: Bytes) -> Result<Stored> {
        let record = self.record_of(name, checkpoint, value);
        self.store(record.clone(), Command::Record(record), None).await
    }

    /// Stores that a checkpoint has failed for good.
    pub(super) async fn record_failure(
        &self,
        name: &str,
        checkpoint: Checkpoint,
        error: &str,
    ) -> Result<Stored> {
        let failed = Checkpoint { state: CheckpointState::Failed, error: shortened(error), ..checkpoint };
        self.record(name, failed, Bytes::new()).await
    }

    /// Sends the command that has this record, and brings the journal up to date, also if the handler stops waiting for that.
    #[boxed]
    pub(super) async fn store(
        &self,
        record: Record,
        command: Command,
        step: Option<StepBuilder>,
    ) -> Result<Stored> {
        let Record { name, mut new, replaces, .. } = record;
        let kind = new.checkpoint.kind;
        let work = self.work(&name)?;
        if new.checkpoint.is_pending()
            && !self.retry_outages(|| self.runner.pool.shared.may_upgrade()).await?
        {
            return Err(self.wait_for_upgrade());
        }
        // The result of a function does not wait, because its caller may be cancelled meanwhile.
        if kind != CheckpointKind::Once || replaces {
            self.store_events().await?;
        }
        new.checkpoint.order = self.run.task.head.fence;
        new.checkpoint.ended = self.engine_time();
        let settle = move |_: &mut _, reply: Option<&Reply>| {
            let mut journal = work.run.journal();
            match reply {
                Some(Reply::Stored(stored)) => journal.wrote(work.name.clone(), stored.clone()),
                Some(Reply::Done(())) => journal.wrote(work.name.clone(), new),
                _ => {}
            }
            // Only `first` waits for what another call of the handler writes.
            if journal.has_wait_for(&work.name) {
                work.run.durable.wakers.outcomes.notify_waiters();
            }
        };
        if self.write(command, step, settle).await? == Reply::OldRelease(()) {
            return Err(self.wait_for_upgrade());
        }
        self.known(&name, kind)?.ok_or_else(|| Error::internal("the engine has not stored the checkpoint"))
    }

    /// The handler is stopped, because it would take a refusal for a failure of its own work.
    fn wait_for_upgrade(&self) -> Error {
        tracing::warn!(id = ?self.id(), kind = ?self.kind(), reason = OLD_RELEASE, "a task cannot wait yet, and is postponed");
        self.run.stop(Outcome::Postponed(UPGRADE));
        Error::new(ErrorKind::Suspended, format!("the task is postponed: {OLD_RELEASE}"))
    }

    /// With `replay=always`, suspends the run after a new checkpoint.
    pub(super) fn replay(&self) -> Result<()> {
        if self.runner.pool.shared.engine.replays() && !self.run.task.is_resident() {
            self.run.stop_if(|journal| {
                !journal.is_working() && !journal.has_returned() && journal.stop(Outcome::Postponed(0))
            });
        }
        self.check_awake()
    }
}

/// An error as it is stored.
pub(super) fn shortened(error: &str) -> Bytes {
    let mut error = error.to_owned();
    shorten(&mut error);
    error.into()
}

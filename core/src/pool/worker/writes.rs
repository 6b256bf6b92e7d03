//! The writes of a run. Each is repeated until the engine has answered, or the run is over.

use std::sync::Arc;

use bytes::Bytes;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{ErrorKind, Result};
use ponos_pool_model::pool::checkpoint::Stored;
use ponos_pool_model::pool::command::{Command, Reply, Write};
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::{Inbox, State};
use ponos_pool_model::pool::wire::Wire;

use super::hooks::DurableHooks;
use super::run::Run;
use super::runner::Runner;
use super::scheduler::backoff;
use crate::pool::shared::{accepted, fenced};
use crate::step::Companion;

impl Runner {
    /// Whether a run may still write.
    pub(crate) fn counts(&self, run: &Run) -> bool {
        self.lease.holds() && !run.control.borrow().is_over
    }

    /// Writes a part of a task for the worker itself, so also after its handler has stopped.
    pub(crate) async fn write_part(&self, run: &Run, part: &[u8], value: Bytes) -> Result<()> {
        let write = Write { claim: run.task.claim(), part: Bytes::copy_from_slice(part), value };
        self.commit(run, Arc::new(Command::Write(write)), None).await.map(drop)
    }

    #[boxed]
    pub(crate) async fn commit(
        &self,
        run: &Run,
        command: Arc<Command>,
        companion: Option<&Companion>,
    ) -> Result<Reply> {
        let mut failures = 0;
        while self.counts(run) {
            run.check_command(&command)?;
            let attempt = self.attempt(run, &command, companion, failures > 0);
            let attempt = time::within(time::now() + self.pool.shared.timeout, "the answer", attempt);
            failures += 1;
            let outcome = tokio::select! {
                biased;
                outcome = attempt => outcome,
                () = run.until(|control| control.is_over) => break,
            };
            match outcome {
                Ok(Some(reply)) => {
                    run.note_reply(&command, &reply);
                    return accepted(reply).map_err(|error| error.with_maybe_applied(failures > 1));
                }
                Err(error)
                    if matches!(error.kind(), ErrorKind::Invalid | ErrorKind::Closed)
                        && !error.is_outage() =>
                {
                    return Err(error);
                }
                _ => time::sleep(backoff(failures)).await,
            }
        }
        Err(fenced().with_maybe_applied(failures > 0))
    }

    /// The reply to a command, if it is known.
    async fn attempt(
        &self,
        run: &Run,
        command: &Arc<Command>,
        companion: Option<&Companion>,
        is_repeat: bool,
    ) -> Result<Option<Reply>> {
        let reply = match companion {
            Some(companion) if companion.is_refused() => Some(Reply::Conflict(())),
            Some(companion) => {
                let reply = Box::pin(companion.write(run.guarded(command))).await;
                reply.or_else(|| companion.is_refused().then_some(Reply::Conflict(())))
            }
            None => Some(self.link.apply(run.guarded(command)).await?),
        };
        let is_refused = matches!(reply, Some(Reply::Fenced(()) | Reply::Conflict(())));
        if is_refused && is_repeat && Box::pin(self.was_applied(run, command)).await? {
            return Ok(Some(Reply::Done(())));
        }
        Ok(reply)
    }

    /// Whether an attempt whose reply was lost has ended the task or the turn, or has stored a checkpoint.
    async fn was_applied(&self, run: &Run, command: &Command) -> Result<bool> {
        let (shared, id) = (&self.pool.shared, &run.task.id);
        if let Command::Record(record) = command {
            let (_, mut found) =
                shared.named_checkpoints(&run.task, std::slice::from_ref(&record.name)).await?;
            let is_same = |stored: Stored| stored.checkpoint.began == record.new.checkpoint.began;
            return Ok(found.pop().flatten().is_some_and(is_same));
        }
        let mut records = shared.get(&[keys::head(&**id), keys::parts(&run.task).then(part::INBOX)]).await?;
        let inbox = records.pop().flatten().and_then(Inbox::decode);
        let head = records.pop().flatten().and_then(ponos_pool_model::pool::records::Head::decode);
        let Some(head) = head.filter(|head| head.fence == run.task.head.fence) else { return Ok(false) };
        Ok(match command {
            Command::End(_) => head.state == State::Done,
            Command::Accept(accept) => inbox.is_some_and(|inbox| inbox.turns == accept.turn + 1),
            _ => false,
        })
    }
}

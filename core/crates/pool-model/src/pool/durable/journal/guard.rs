//! The guard of a workflow's writes.
//!
//! A failover can lose the last writes of a run, and keep its claim. Without a guard the engine would accept the next write, and each
//! replay would then find a stored call behind one that is missing.

use bytes::Bytes;

use super::Journal;
use crate::pool::command::{Claim, Command, Guarded, Record, Reply};
use crate::pool::keys::{Fields, part};
use crate::pool::wire::Wire;

/// A part that the engine has acknowledged, and how its value begins.
#[derive(Debug, Default)]
pub(super) struct LastWrite {
    part: Bytes,
    prefix: Bytes,
}

/// The claim of a command that a replay depends on.
fn claim_of(command: &Command) -> Option<&Claim> {
    match command {
        Command::Write(write) => {
            let is_replayed = write.part.starts_with(part::EVENTS) || write.part == part::COMPENSATES;
            is_replayed.then_some(&write.claim)
        }
        _ => record_of(command).map(|record| &record.claim),
    }
}

fn record_of(command: &Command) -> Option<&Record> {
    match command {
        Command::Record(record) => Some(record),
        Command::Call(call) | Command::CallDetached(call) => Some(&call.record),
        _ => None,
    }
}

impl Journal {
    /// This command with a guard, if it needs one.
    #[must_use]
    pub fn guarded(&self, command: &Command) -> Option<Command> {
        let LastWrite { part, prefix } = self.last_write.as_ref()?;
        Some(Command::Guarded(Guarded {
            claim: claim_of(command)?.clone(),
            part: part.clone(),
            prefix: prefix.clone(),
            updates: self.seen.updates,
            command: command.encode(),
        }))
    }

    /// Takes in the reply to a write of the run.
    pub fn note_reply(&mut self, command: &Command, reply: &Reply) {
        if !self.is_workflow || claim_of(command).is_none() {
            return;
        }
        let last_write = match (command, record_of(command), reply) {
            (Command::Write(write), _, Reply::Done(())) => {
                LastWrite { part: write.part.clone(), prefix: Bytes::new() }
            }
            (_, Some(record), Reply::Done(()) | Reply::Stored(_)) => {
                let checkpoint = match reply {
                    Reply::Stored(stored) => &stored.checkpoint,
                    _ => &record.new.checkpoint,
                };
                // A value of release 0.2.0 has no such part.
                if matches!(reply, Reply::Stored(_)) && checkpoint.order == 0 {
                    return;
                }
                // A pending checkpoint may get its outcome from outside.
                let outcome = (checkpoint.kind, checkpoint.state).encode();
                let prefix = if checkpoint.is_pending() { Bytes::new() } else { outcome };
                LastWrite { part: part::CHECKPOINT.to_vec().then(&*record.name).into(), prefix }
            }
            _ => return,
        };
        self.last_write = Some(last_write);
    }
}

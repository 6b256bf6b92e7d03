//! The guard of the writes of a workflow, and of a run with output.
//!
//! A failover can lose the last writes of a run, and keep its claim. Without a guard the engine would accept the next write, and each
//! replay would then find a stored call behind one that is missing. Or the task would end with a gap in its output.

use bytes::Bytes;

use super::Journal;
use crate::pool::command::{Claim, Command, Guarded, Reply};
use crate::pool::keys::page_part;
use crate::pool::keys::{Fields, part};
use crate::pool::wire::Wire;

/// A part that the engine has acknowledged, and how its value begins.
#[derive(Debug, Default)]
pub(super) struct LastWrite {
    part: Bytes,
    prefix: Bytes,
}

/// The claim of a command that a replay or a reader depends on.
fn claim_of(command: &Command) -> Option<&Claim> {
    match command {
        Command::Write(write) => {
            let is_replayed = write.part.starts_with(part::EVENTS) || write.part == part::COMPENSATES;
            is_replayed.then_some(&write.claim)
        }
        Command::Append(append) => Some(&append.claim),
        Command::End(end) => Some(&end.claim),
        _ => command.record().map(|record| &record.claim),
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
        let last_write = match (command, command.record(), reply) {
            (Command::Append(append), _, Reply::Done(())) => {
                LastWrite { part: page_part(append.generation, append.number).into(), prefix: Bytes::new() }
            }
            _ if !self.is_workflow || claim_of(command).is_none() => return,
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

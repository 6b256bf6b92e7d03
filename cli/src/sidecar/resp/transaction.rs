//! The commands between `MULTI` and `EXEC`. The ring can run them atomically only if they have one key.

use bytes::{Bytes, BytesMut};
use ponos_macros::boxed;

use super::command::{Class, Command};
use super::database::Database;
use super::reply::{Answer, Protocol, Reply, header};
use crate::sidecar::refusals::Reason;
use crate::sidecar::services::MAX_BYTES;

const NOT_ATOMIC: &str = "a MULTI is atomic only on one key, and more is not supported: use a pipeline without a transaction, or \
                          start the sidecar with --non-atomic-multi, which runs such commands in order but not atomically";

#[derive(Default)]
pub(super) struct Transaction {
    commands: Vec<Command>,
    bytes: usize,
    /// A command was refused, so none will run.
    pub(super) failed: bool,
}

impl Transaction {
    pub(super) fn queue(&mut self, command: Command) -> Answer {
        self.bytes += command.bytes();
        let refusal = if command.class == Class::Session {
            Reply::refused(Reason::Unsupported, format!("'{}' is not supported inside MULTI", command.name))
        } else if self.bytes > MAX_BYTES {
            Reply::refused(Reason::Invalid, format!("a transaction has at most {MAX_BYTES} bytes: split it"))
        } else {
            self.commands.push(command);
            return Ok(Reply::Status("QUEUED"));
        };
        self.failed = true;
        Err(refusal)
    }

    /// Writes the reply of `EXEC`, or its start: the commands that it returns have to run next, and their replies are the rest.
    #[boxed]
    pub(super) async fn execute(
        self,
        database: &Database,
        protocol: Protocol,
        out: &mut BytesMut,
    ) -> Answer<Vec<Command>> {
        if self.failed {
            return Err(Reply::Error(
                "EXECABORT Transaction discarded because of previous errors.".to_owned(),
            ));
        }
        let count = self.commands.len();
        let is_single = count <= 1 && self.commands.iter().all(|command| command.keys().len() <= 1);
        if !is_single && let Some(key) = self.only_key() {
            let replies = database.keyspace.apply(key, &self.commands, protocol).await?;
            header(b'*', count, out);
            out.extend_from_slice(&replies);
            return Ok(Vec::new());
        }
        if !is_single && !database.services.options.non_atomic_multi {
            return Err(Reply::Refused(Reason::Unsupported, format!("EXECABORT {NOT_ATOMIC}")));
        }
        header(b'*', count, out);
        Ok(self.commands)
    }

    fn only_key(&self) -> Option<&Bytes> {
        let first = self.commands.first()?.only_key()?;
        self.commands.iter().all(|command| command.only_key() == Some(first)).then_some(first)
    }
}

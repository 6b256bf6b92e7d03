//! Random commands about checkpoints, signals and children.

use bytes::Bytes;
use smol_str::SmolStr;

use super::super::NEVER;
use super::super::checkpoint::{Checkpoint, CheckpointKind, CheckpointState, Restart, Seen, Stored, Summary};
use super::super::command::{Call, Claim, Command, End, Ending, Guarded, Record, Resume, Signal};
use super::super::keys::{self, Fields, part};
use super::super::records::State;
use super::super::wire::Wire;
use super::Traffic;

impl Traffic {
    /// The other seeds keep the pool in format 3 for longer.
    pub(super) const fn is_durable(&self) -> bool {
        self.seed % 7 < 3
    }

    /// Few names, so that commands meet. One is also written as release 0.2.0 does it.
    pub(super) fn checkpoint_name(&mut self) -> SmolStr {
        self.pick(&["one", "a", "b", "c"]).into()
    }

    pub(super) fn durable_end(&mut self, claim: Claim) -> End {
        let lingers = self.one_in(10);
        let task = self.task(claim.id.clone());
        let summary = task.and_then(|task| self.record::<Summary>(&keys::parts(&task).then(part::SUMMARY)));
        let Summary { count, updates, .. } = summary.unwrap_or_default();
        let seen = Seen {
            count: count + u32::from(self.one_in(9)),
            updates: updates.saturating_sub(self.one_in(5).into()),
        };
        if self.one_in(6) {
            let signals = (0..self.below(3)).map(|_| (self.checkpoint_name(), self.value())).collect();
            let value = Restart { updates: seen.updates, body: self.value(), signals }.encode();
            return End { claim, ending: Ending::Again, lingers, value, ..End::default() };
        }
        let at = if self.one_in(2) { NEVER } else { self.now + self.below(3_000) };
        End { claim, ending: Ending::Wait, at, lingers, value: seen.encode(), ..End::default() }
    }

    fn new_record(&mut self, checkpoint: Checkpoint) -> Record {
        let value = if checkpoint.state == CheckpointState::Done { self.value() } else { Bytes::new() };
        let due = if self.one_in(2) { NEVER } else { self.now + self.below(500) };
        let new = Stored { checkpoint: Checkpoint { began: self.now, due, ..checkpoint }, value };
        let claim = self.claim(State::Running);
        Record { claim, name: self.checkpoint_name(), new, replaces: false, keeps: self.one_in(4) }
    }

    fn one_of_waiting(&mut self) -> Command {
        let id = self.id_in(b"w");
        if self.one_in(2) { Command::Cancel(id) } else { Command::RunNow(id) }
    }

    pub(super) fn for_checkpoints(&mut self) -> Command {
        let command = self.unguarded();
        let claim = match &command {
            Command::Record(record) => record.claim.clone(),
            Command::Call(call) => call.record.claim.clone(),
            _ => return command,
        };
        if !self.one_in(3) {
            return command;
        }
        let part = [part::CHECKPOINT, self.checkpoint_name().as_bytes()].concat().into();
        let prefix = self.pick(&["", "", "\0", "\0\x01"]).into();
        let updates = u64::from(self.one_in(4));
        Command::Guarded(Guarded { claim, part, prefix, updates, command: command.encode() })
    }

    fn unguarded(&mut self) -> Command {
        use CheckpointKind::{Once, Sleep};
        use CheckpointState::{Done, Failed, Pending, TimedOut};
        match self.below(12) {
            0..4 => {
                let kind = self.pick(&[Once, Once, CheckpointKind::Signal, CheckpointKind::Signal, Sleep]);
                let state = self.pick(&[Pending, Pending, Pending, Done, Done, Failed, TimedOut]);
                let (failures, error, among) = (self.below(3) as u32, self.value(), self.value());
                let record = self.new_record(Checkpoint {
                    kind,
                    state,
                    failures,
                    error,
                    among,
                    ..Checkpoint::default()
                });
                Command::Record(Record {
                    replaces: kind == Once && state == Done && self.one_in(3),
                    ..record
                })
            }
            4..8 => {
                let mut add = self.add();
                add.tasks.truncate(1);
                let child = add.tasks[0].0.clone();
                let record = self.new_record(Checkpoint {
                    kind: CheckpointKind::Call,
                    child,
                    ..Checkpoint::default()
                });
                let call = Box::new(Call { record, add });
                if self.one_in(5) { Command::CallDetached(call) } else { Command::Call(call) }
            }
            8..10 => {
                let (token, id) = (self.token(), self.id_in(b"wwwuurdpxo"));
                Command::Signal(Signal { token, id, name: self.checkpoint_name(), value: self.value() })
            }
            10 => {
                let (token, id, body) = (self.token(), self.id_in(b"wwxp"), self.value());
                let forget = (0..self.below(4)).map(|_| self.checkpoint_name()).collect();
                Command::Resume(Resume { token, id, body, forget })
            }
            _ if self.one_in(2) => self.one_of_waiting(),
            _ => Command::Delete((self.id_in(b"w"), State::Waiting)),
        }
    }
}

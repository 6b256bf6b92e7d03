//! A store for the tests of the machine.

use ponos_model::error::{Error, Result};
use ponos_model::op_id::OpId;
use ponos_model::stream::log::{Item, Publish};
use ponos_model::stream::record::{Draft, Record};

use super::{Answer, Command, MapLimits};
use crate::object::{Kind, Object};
use crate::rows::Buffer;
use crate::transaction::{Moment, Transaction};

pub(super) const LIMITS: MapLimits = MapLimits { max_value: 1 << 20, log_len: 5 };

pub(super) struct Machine {
    pub(super) rows: Buffer,
    pub(super) moment: Moment,
}

impl Machine {
    pub(super) fn new() -> Self {
        Self { rows: Buffer::default(), moment: Moment { now: 1, run: 1 } }
    }

    pub(super) fn try_apply<T: TryFrom<Answer, Error = Error>>(&mut self, command: &Command) -> Result<T> {
        super::apply(None, &mut self.rows, self.moment, command)?.0.try_into()
    }

    pub(super) fn apply<T: TryFrom<Answer, Error = Error>>(&mut self, command: &Command) -> T {
        self.try_apply(command).unwrap()
    }

    pub(super) fn read<T>(&self, query: impl FnOnce(&Transaction<'_>) -> Result<T>) -> T {
        Transaction::query(&self.rows, self.moment, query).unwrap()
    }

    /// Sweeps, and counts the rows that are left.
    pub(super) fn rows_after_sweep(&mut self) -> usize {
        while self.apply(&Command::Sweep) {}
        self.rows.writes().count()
    }
}

pub(super) fn object(kind: Kind) -> Object {
    Object::new("scope", kind, "name", "bytes")
}

pub(super) fn item(seq: u64) -> Item {
    let draft = Draft { id: OpId { writer: 1, seq }, topic: "t", payload: b"xxxxxxxxxx", ..Draft::default() };
    Item { record: Record::pack(draft), dedup: "".into(), delay: 0 }
}

pub(super) fn request(seqs: impl IntoIterator<Item = u64>) -> Publish {
    Publish { items: seqs.into_iter().map(item).collect(), ..Publish::default() }
}

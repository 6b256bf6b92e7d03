//! A write of a key with a single owner, in one round trip instead of two.
//!
//! The coordinator takes a version from its own clock, and the owner keeps the record only if it has no newer one. If it has, the write
//! goes on as usual with a new version. That is safe only if the first version was never kept: else readers could see the value twice,
//! with another between. So the owner [remembers](crate::data::receipts) which direct writes it has kept.
//!
//! If the owner is replaced before it answers, the new owners are read. Unless they have something newer, the write keeps its version.
//! If they have, nobody knows whether it was done, and the caller is told so.

use super::{Body, Level, Next, Op, PeerId, Peers, Phase, Record, Request, Unmet, Version, Why};

/// A direct write that has no answer yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Direct {
    owner: PeerId,
    pub(super) record: Record,
    /// The oldest request that the coordinator had open.
    oldest: u64,
}

impl Request {
    /// The owner, if this is a plain write that needs nobody else.
    #[must_use]
    pub fn single_owner(&self) -> Option<PeerId> {
        let is_single = self.owners.all().len() == 1 && self.options.level.of(1) == 1;
        self.owners.all().next().filter(|_| is_single && matches!(self.op, Op::Put(..)))
    }

    /// Sends the record to its [single owner](Request::single_owner) in the first round.
    pub fn write_directly(&mut self, owner: PeerId, version: Version, oldest: u64) {
        if let Op::Put(value, expires) = &self.op {
            let record = Record::plain(version, value.clone(), *expires);
            self.phase = Phase::Direct(Direct { owner, record, oldest });
        }
    }

    pub(super) fn ask_directly(&self, Direct { owner, record, oldest }: &Direct) -> Vec<(PeerId, Body)> {
        if self.owners.has(*owner) {
            return vec![(*owner, Body::TryWrite(self.number(), self.key.clone(), record.clone(), *oldest))];
        }
        self.owners.all().map(|owner| (owner, Body::Read(self.number(), self.key.clone()))).collect()
    }

    /// The owner has kept it. Owners that have come meanwhile still need it.
    pub(super) fn written_directly(&mut self, Direct { owner, record, .. }: Direct) -> Next {
        let next = self.write(record.clone(), Peers::from_iter([owner]));
        if self.owners.reach(self.options.level, &self.holders, 0) { self.tell(Some(record)) } else { next }
    }

    /// The owner has refused it, or one of its successors has `found` this.
    pub(super) fn found_instead(
        &mut self,
        Direct { owner, record, .. }: Direct,
        found: Option<Record>,
        version: impl FnOnce() -> Version,
    ) -> Next {
        let has_quorum = self.owners.reach(Level::Quorum, &self.answered, 0);
        if self.owners.has(owner) {
            if has_quorum {
                return self.write(Record::plain(version(), record.value, record.expires), Peers::default());
            }
            self.phase = Phase::Read(None);
            self.begin_round();
            Next::Ask
        } else if found.is_some_and(|found| found.version > record.version) {
            self.told = true;
            Next::Fail(Unmet { acks: 0, wanted: 1, why: Why::Forgotten, maybe_applied: true })
        } else if has_quorum {
            self.write(record, Peers::default())
        } else {
            Next::Wait
        }
    }
}

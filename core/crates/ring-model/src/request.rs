//! One request, on the peer that coordinates it: which peers it asks, when it is complete, and what it returns to its caller.
//!
//! Guarantees, for requests that need a majority: each is as if it were done at one moment between its call and its answer. They
//! are the registers of Attiya, Bar-Noy and Dolev (1995) with several writers. A write first hears from a majority, so that
//! its version is newer than that of every write that has returned. A read returns when as many owners as it asks for have the
//! record that it returns; it writes it to those that lack it.
//! Relies on: the clock of an answer is not behind the versions that its sender has ([`crate::data::stamp`]).
//!
//! A change that depends on the record has its place right after it, on which owners [agree](crate::data::agreement).
//!
//! With fewer answers, a request is done sooner and promises less: the newest version wins in the end.

mod absent;
mod changing;
mod direct;
mod sloppy;

use bytes::Bytes;

use self::changing::{Changing, Step};
use self::direct::Direct;
use super::message::{Body, Round};
use super::{PartitionId, PeerId};
use crate::commands::stateful::Commit;
use crate::data::agreement::Attempt;
use crate::data::change::Change;
use crate::data::page::{Page, Wanted};
use crate::data::record::{Key, Record};
use crate::data::siblings::Edit;
use crate::data::stamp::Version;
use crate::membership::quorum::{Level, Owners, Peers};
use crate::membership::view::View;
use ponos_model::map::op::{self, Refusal};

/// What a caller wants.
#[derive(Clone, Debug, PartialEq)]
pub enum Op {
    /// The value of a key.
    Get,
    /// To set it, perhaps until a time; without a value, to delete it.
    Put(Option<Bytes>, Option<u64>),
    /// To write a value beside those that the write has not seen.
    Edit(Edit),
    /// To change it in a way that depends on what is there.
    Change(Change),
    /// To store what commands have made of it, unless it has changed meanwhile.
    Commit(Commit),
    /// Not the key but a page of keys: a [`Listing`](super::listing::Listing) sees to it.
    List(Wanted),
}

impl Op {
    /// Whether it may leave a value.
    #[must_use]
    pub const fn writes(&self) -> bool {
        match self {
            Self::Get | Self::List(_) => false,
            Self::Put(value, _) => value.is_some(),
            Self::Edit(edit) => edit.value.is_some(),
            Self::Change(change) => !matches!(change.op, op::Op::Delete { .. }),
            Self::Commit(commit) => matches!(&commit.next, Some((state, _)) if state.value.is_some()),
        }
    }
}

/// How a request is done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Options {
    /// How many owners have to answer.
    pub level: Level,
    /// Whether others may keep a write for owners that do not answer. It is durable then, but reads may miss it for a while, and an
    /// earlier write may have a newer version.
    pub sloppy: bool,
    /// How long it may take, in milliseconds.
    pub patience: u64,
}

/// What a caller is told.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Done {
    /// The record that was read or written.
    pub record: Option<Record>,
    /// How many owners have it for sure, in the layout in which they are fewest.
    pub acks: usize,
    /// How many others keep it for owners that did not answer.
    pub hinted: usize,
    /// Of a write: whether it has asked for a majority of the owners, and they have it.
    pub strong: bool,
    /// Why a change was not made: then the record is the one that it depends on.
    pub refused: Option<Refusal>,
    /// The page of keys, if one was wanted.
    pub page: Option<Page>,
}

/// Why a request was given up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unmet {
    /// How many have.
    pub acks: usize,
    /// How many were needed.
    pub wanted: usize,
    /// What was in the way.
    pub why: Why,
    /// Whether it is a write that may have taken effect, or still may.
    pub maybe_applied: bool,
}

impl Unmet {
    /// The peer is in no ring, so nobody was asked.
    pub const OUTSIDE: Self = Self { acks: 0, wanted: 0, why: Why::Outside, maybe_applied: false };
}

/// What may be in the way of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Why {
    /// The peer is in no ring.
    Outside,
    /// There are no more owners.
    TooFew,
    /// A change needs a majority, and the caller asks for less.
    NoMajority,
    /// A peer that would keep the value has no memory for it.
    NoMemory,
    /// Too many calls of this peer are in flight.
    Overloaded,
    /// The peer is about to end.
    Closing,
    /// The others have not answered in time.
    Late,
    /// The key has as many values as it can have.
    Full,
    /// A member speaks an older version of the protocol, which has no stores with fewer copies.
    OldMember,
    /// Others have written so much meanwhile that no owner knows any more whether a change was made.
    Forgotten,
}

/// What is to be done next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// Nothing.
    Wait,
    /// A new round begins: those in [`Request::asks`] are to be asked.
    Ask,
    /// The caller gets this answer. A read goes on until it knows which owners lack the record.
    Tell(Done),
    /// The request has failed.
    Fail(Unmet),
}

/// What a round is for.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Phase {
    /// To find the newest record, or to hear the clocks of owners. A change claims the key with it.
    Read(Option<Record>),
    /// To have owners agree on the change that may follow this record.
    Agree(Record),
    /// To have this record kept.
    Write(Record),
    /// To have a single owner keep a record without a round before.
    Direct(Direct),
}

/// A request.
#[derive(Clone, Debug)]
pub struct Request {
    id: u64,
    key: Key,
    partition: PartitionId,
    op: Op,
    options: Options,
    owners: Owners,
    /// Who stands in for owners, best first.
    others: Peers,
    round: u32,
    phase: Phase,
    answered: Peers,
    /// The only owners that are asked to read, as long as they answer.
    few: Option<Peers>,
    /// Those owners that have the newest record known.
    holders: Peers,
    hinted: Peers,
    /// Those owners that have promised the key to others.
    refused: Peers,
    told: bool,
    /// Only for a change.
    changing: Option<Box<Changing>>,
    /// Whether a change has to claim the key before it asks again.
    claims: bool,
    /// Whether a sloppy write has taken its version without hearing a majority.
    is_unordered: bool,
    /// Whether it is sloppy, and too few owners are live.
    lacks_owners: bool,
    /// Whether it is a delete that writes nothing if no owner has the key.
    checks: bool,
}

impl Request {
    /// A request with a number of its own. `version` gives a write its version.
    pub fn new(
        id: u64,
        (key, partition): (Key, PartitionId),
        (op, options): (Op, Options),
        view: &View,
        version: impl FnOnce() -> Version,
    ) -> Self {
        let owners = Owners::of(view, partition);
        let phase = match &op {
            Op::Put(value, expires) if !owners.orders(options.level) => {
                Phase::Write(Record::plain(version(), value.clone(), *expires))
            }
            Op::Edit(edit) => Phase::Write(Record::beside(edit.siblings())),
            _ => Phase::Read(None),
        };
        let (answered, holders, hinted) = (Peers::default(), Peers::default(), Peers::default());
        let claims = matches!(op, Op::Change(_) | Op::Commit(_));
        let others = view.newest().others(partition).collect();
        Self {
            id,
            key,
            partition,
            op,
            options,
            owners,
            others,
            round: 1,
            phase,
            answered,
            few: None,
            holders,
            hinted,
            refused: Peers::default(),
            told: false,
            changing: claims.then(Box::default),
            claims,
            is_unordered: false,
            lacks_owners: false,
            checks: false,
        }
    }

    /// What the caller is told at once if there are fewer owners than have to answer, or one of them has no memory for a value.
    #[must_use]
    pub fn impossible(&self, lacks_memory: impl Fn(PeerId) -> bool) -> Option<Unmet> {
        let (level, all) = (self.options.level, self.owners.all().collect());
        let (why, (acks, wanted)) = if self.changing.is_some() && !self.owners.orders(level) {
            (Why::NoMajority, self.owners.progress(Level::Quorum, &all))
        } else if !self.owners.reach(level, &all, self.others.len()) {
            (Why::TooFew, self.owners.progress(level, &all))
        } else if self.op.writes() && all.iter().any(|owner| lacks_memory(*owner)) {
            (Why::NoMemory, (0, 0))
        } else {
            return None;
        };
        Some(Unmet { acks, wanted, why, maybe_applied: false })
    }

    /// The ring is in another view: the round begins again. Whether it is worth it, because somebody still waits.
    pub fn restart(&mut self, view: &View) -> bool {
        self.owners = Owners::of(view, self.partition);
        self.others = view.newest().others(self.partition).collect();
        (self.few, self.checks) = (None, false);
        // What owners have agreed on in another view is found by a new claim.
        let claims = self.changing.is_some() && !matches!(self.phase, Phase::Write(_));
        if let Phase::Read(newest) = &mut self.phase {
            *newest = None;
        }
        self.begin_round();
        self.claims = claims;
        !self.told
    }

    /// Has it read from no more owners than it needs, those with the lowest `rank`. The others are asked once one of them is late.
    pub fn narrow<D: Ord, P: Ord>(&mut self, rank: impl Fn(PeerId) -> (D, P)) {
        let level = if self.op == Op::Get { self.options.level } else { Level::Quorum };
        self.few = Some(self.owners.few(level, rank));
    }

    /// The key that it changes, in a way that depends on what is there.
    #[must_use]
    pub fn changes(&self) -> Option<&Key> {
        self.changing.as_ref().map(|_| &self.key)
    }

    /// Whether it has to [claim](Request::claim) the key before it asks.
    #[must_use]
    pub const fn claims(&self) -> bool {
        self.claims
    }

    /// Another attempt to make its change begins.
    pub fn claim(&mut self, attempt: Attempt) {
        if let Some(changing) = &mut self.changing {
            self.phase = Phase::Read(changing.begin(attempt));
            self.begin_round();
        }
    }

    /// An owner has promised the key to a higher ballot. Unless the others are a majority without the `stragglers`, the request
    /// claims it again.
    pub fn outbid(&mut self, from: PeerId, round: Round, stragglers: &Peers) -> Next {
        if round.round != self.round || self.told || matches!(self.phase, Phase::Write(_)) {
            return Next::Wait;
        }
        self.refused.insert(from);
        let may_agree = |owner: &PeerId| !self.refused.contains(owner) && !stragglers.contains(owner);
        let others = self.owners.all().filter(may_agree).collect();
        if self.owners.reach(Level::Quorum, &others, 0) {
            return Next::Wait;
        }
        self.claims = true;
        Next::Ask
    }

    /// Owners are late. If one has outbid the request, it does not wait for the others any longer.
    pub fn stop_waiting(&mut self) {
        self.claims |= !self.refused.is_empty();
    }

    /// What owners are told when the caller of a change has been told: others may have the key then. Records that they are to keep say
    /// the same.
    #[must_use]
    pub fn yields(&self) -> Vec<(PeerId, Body)> {
        if self.changing.is_none() || matches!(self.phase, Phase::Write(_)) {
            return Vec::new();
        }
        let yields = |owner| (owner, Body::Yield(self.key.clone()));
        self.owners.all().map(yields).collect()
    }

    fn begin_round(&mut self) {
        self.round += 1;
        self.claims = false;
        self.answered.clear();
        self.holders.clear();
        self.hinted.clear();
        self.refused.clear();
    }

    const fn number(&self) -> Round {
        Round { request: self.id, round: self.round }
    }

    /// The questions of this round to those that have not answered them. Once some are `late`, others may stand in for them.
    #[must_use]
    pub fn asks(&self, late: bool) -> Vec<(PeerId, Body)> {
        let body = match (&self.phase, &self.changing) {
            (Phase::Direct(direct), _) => return self.ask_directly(direct),
            (Phase::Read(_), Some(changing)) => {
                let Attempt { ballot, since, .. } = changing.attempt;
                Body::Claim(self.number(), self.key.clone(), ballot, since)
            }
            (Phase::Read(_), _) if self.op == Op::Get => Body::Read(self.number(), self.key.clone()),
            (Phase::Read(_), _) if self.checks => Body::Check(self.number(), self.key.clone()),
            (Phase::Read(_), _) => Body::Hear(self.number(), self.partition),
            (Phase::Agree(record), _) => Body::Change(self.number(), self.key.clone(), record.clone()),
            (Phase::Write(record), _) if self.options.sloppy && matches!(self.op, Op::Edit(_)) => {
                Body::PinnedWrite(self.number(), self.key.clone(), record.clone())
            }
            (Phase::Write(record), _) => Body::Write(self.number(), self.key.clone(), record.clone()),
        };
        let few = self.few.as_ref().filter(|_| !late && !self.lacks_owners);
        let has_answered = |peer: &PeerId| match self.phase {
            Phase::Read(_) | Phase::Agree(_) => {
                self.answered.contains(peer) || few.is_some_and(|few| !few.contains(peer))
            }
            Phase::Write(_) | Phase::Direct(_) => self.holders.contains(peer),
        };
        let silent: Peers = self.owners.all().filter(|peer| !has_answered(peer)).collect();
        let others = self.stand_ins(&silent, late);
        silent.iter().copied().chain(others).map(|peer| (peer, body.clone())).collect()
    }

    /// Whether a write can do without the answer of this owner: the majority that it has just heard is enough.
    #[must_use]
    pub fn can_spare(&self, owner: PeerId) -> bool {
        let is_spare = |few: &Peers| !few.contains(&owner) && self.owners.reach(self.options.level, few, 0);
        let has_heard = matches!((&self.op, &self.phase), (Op::Put(..), Phase::Write(_))) && self.round > 1;
        has_heard && self.few.as_ref().is_some_and(is_spare)
    }

    /// An owner has this record, or has let its clock be heard.
    pub fn found(
        &mut self,
        from: PeerId,
        round: Round,
        record: Option<Record>,
        version: impl FnOnce() -> Version,
    ) -> Next {
        if round.round != self.round {
            return Next::Wait;
        }
        if let Phase::Direct(direct) = &self.phase {
            self.answered.insert(from);
            return self.found_instead(direct.clone(), record, version);
        }
        let Phase::Read(newest) = &mut self.phase else { return Next::Wait };
        self.answered.insert(from);
        // To a change it matters what else may follow the record.
        let is_change = self.changing.is_some();
        if let Some((changing, ledger)) = self.changing.as_mut().zip(record.as_ref().and_then(Record::ledger))
        {
            changing.note_ledger(ledger);
        }
        let version_of = |record: &Option<Record>| {
            let rank = record.as_ref().map(Record::rank);
            rank.map(|(version, ballot)| (version, ballot.filter(|_| is_change)))
        };
        let (known, theirs) = (version_of(newest), version_of(&record));
        // Of several values each owner may have some.
        let merged = newest.as_ref().zip(record.as_ref()).and_then(|(known, record)| known.merged(record));
        if merged.is_some() {
            *newest = merged;
        } else if theirs > known {
            *newest = record;
        }
        let now = version_of(newest);
        if now != known {
            self.holders.clear();
        }
        if now == theirs {
            self.holders.insert(from);
        }
        let newest = newest.clone();
        match self.op.clone() {
            Op::Put(..) if self.checks && newest.is_none() => self.delete_nothing(),
            Op::Put(value, expires) if self.owners.reach(Level::Quorum, &self.answered, 0) => {
                self.write(Record::plain(version(), value, expires), Peers::default())
            }
            Op::Put(..) => Next::Wait,
            Op::Get => self.read_on(newest),
            Op::Change(_) | Op::Commit(_)
                if !self.told && self.owners.reach(Level::Quorum, &self.answered, 0) =>
            {
                self.change(newest, version())
            }
            Op::Edit(_) | Op::Change(_) | Op::Commit(_) | Op::List(_) => Next::Wait,
        }
    }

    /// A majority has said what it has for a key that is to be changed.
    fn change(&mut self, newest: Option<Record>, now: Version) -> Next {
        let Some(changing) = &mut self.changing else { return Next::Wait };
        match changing.step(&self.op, self.id, newest, now.stamp) {
            Step::Propose(record) => {
                self.phase = Phase::Agree(record);
                self.begin_round();
                Next::Ask
            }
            Step::Settle(Some(record)) if !self.owners.reach(self.options.level, &self.holders, 0) => {
                let holders = std::mem::take(&mut self.holders);
                self.write(record, holders)
            }
            Step::Settle(record) => self.tell(record),
            Step::Claim => {
                self.claims = true;
                Next::Ask
            }
            Step::Forgotten => {
                let (acks, wanted) = self.owners.progress(self.options.level, &self.answered);
                let unmet = Unmet { acks, wanted, why: Why::Forgotten, maybe_applied: true };
                self.told = true;
                Next::Fail(unmet)
            }
        }
    }

    /// A read has heard one more owner.
    fn read_on(&mut self, newest: Option<Record>) -> Next {
        let level = self.options.level;
        if !self.told && self.owners.reach(level, &self.holders, 0) {
            return self.tell(newest);
        }
        if self.are_enough_stand_ins(&self.answered) {
            return self.tell_with_stand_ins(newest, self.answered.len());
        }
        // Those that lack it get it: now if the caller waits for it, or else when all have answered.
        let heard = if self.told {
            self.owners.are(&self.answered)
        } else {
            self.owners.reach(level, &self.answered, 0)
        };
        match newest {
            Some(record) if heard && !self.owners.are(&self.holders) => {
                let holders = std::mem::take(&mut self.holders);
                self.write(record, holders)
            }
            _ => Next::Wait,
        }
    }

    fn write(&mut self, record: Record, holders: Peers) -> Next {
        self.phase = Phase::Write(record);
        self.begin_round();
        self.holders = holders;
        Next::Ask
    }

    /// A peer keeps the record of this round, or a newer one. If owners are to agree on a change, it does.
    pub fn written(&mut self, from: PeerId, round: Round) -> Next {
        if round.round != self.round {
            return Next::Wait;
        }
        let record = match (&self.phase, &mut self.changing) {
            (Phase::Write(record), _) => record,
            (Phase::Direct(direct), _) => return self.written_directly(direct.clone()),
            (Phase::Agree(record), Some(changing)) => {
                self.answered.insert(from);
                if !self.owners.reach(Level::Quorum, &self.answered, 0) {
                    return Next::Wait;
                }
                let changed = changing.agreed(self.id, record);
                return self.write(changed, Peers::default());
            }
            _ => return Next::Wait,
        };
        if self.owners.has(from) {
            self.holders.insert(from)
        } else {
            self.hinted.insert(from)
        };
        if !self.told && self.owners.reach(self.options.level, &self.holders, self.hinted.len()) {
            if self.changing.as_ref().is_some_and(|changing| changing.end.is_none()) {
                self.claims = true; // that was the change of somebody else
                return Next::Ask;
            }
            return self.tell(Some(record.clone()));
        }
        if self.are_enough_stand_ins(&self.holders) {
            return self.tell_with_stand_ins(Some(record.clone()), self.holders.len());
        }
        Next::Wait
    }

    /// An owner has no capacity for the record of this round.
    pub fn full(&mut self, round: Round) -> Next {
        if round.round != self.round || self.told || !matches!(self.op, Op::Edit(_)) {
            return Next::Wait;
        }
        self.told = true;
        let (acks, wanted) = self.owners.progress(self.options.level, &self.holders);
        // Others may have had capacity.
        let maybe_applied = self.owners.all().len() > 1;
        Next::Fail(Unmet { acks, wanted, why: Why::Full, maybe_applied })
    }

    fn tell(&mut self, record: Option<Record>) -> Next {
        self.told = true;
        let (acks, _) = self.owners.progress(Level::All, &self.holders);
        let end = self.changing.as_mut().and_then(|changing| changing.end.take());
        let (record, refused) = end.unwrap_or((record, None));
        let is_ordered = self.owners.orders(self.options.level) && !self.is_unordered;
        let strong = is_ordered && self.owners.reach(Level::Quorum, &self.holders, 0);
        Next::Tell(Done { record, acks, hinted: self.hinted.len(), strong, refused, page: None })
    }

    /// Whether the caller has its answer.
    #[must_use]
    pub const fn is_told(&self) -> bool {
        self.told
    }

    /// Whether there is nothing left to do: the record is on its way to all owners, or all that were asked have the same one.
    #[must_use]
    pub fn is_over(&self) -> bool {
        let has_read = || {
            let few = self.few.as_ref().filter(|_| matches!(self.phase, Phase::Read(_)));
            few.is_some_and(|few| few.iter().all(|peer| self.answered.contains(peer)))
        };
        let is_read = matches!(self.phase, Phase::Read(_)) && self.changing.is_some();
        let is_sent = matches!(self.phase, Phase::Write(_));
        self.told && (is_read || is_sent || self.lacks_owners || has_read() || self.owners.are(&self.holders))
    }

    /// What the caller is told when there is no more time; nothing if it has its answer.
    #[must_use]
    pub fn give_up(&self) -> Option<Unmet> {
        let maybe_applied = match &self.changing {
            Some(changing) => changing.may_be_done(),
            None => matches!(
                (&self.op, &self.phase),
                (Op::Put(..) | Op::Edit(_), Phase::Write(_) | Phase::Direct(_))
            ),
        };
        let heard = if matches!(self.phase, Phase::Write(_)) { &self.holders } else { &self.answered };
        let (acks, wanted) = self.owners.progress(self.options.level, heard);
        (!self.told).then_some(Unmet { acks, wanted, why: Why::Late, maybe_applied })
    }

    /// The owners of its key.
    #[must_use]
    pub const fn owners(&self) -> &Owners {
        &self.owners
    }

    /// The partition of its key.
    #[must_use]
    pub const fn partition(&self) -> PartitionId {
        self.partition
    }

    /// How long it may take.
    #[must_use]
    pub const fn patience(&self) -> u64 {
        self.options.patience
    }
}

#[cfg(test)]
#[path = "request_tests.rs"]
mod tests;

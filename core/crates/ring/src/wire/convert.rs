//! Messages of the model as frames have them, and back. What makes no sense is no message.
//!
//! The simulator compiles this file, `frame.rs`, `applications.rs` and `journal.rs` too, so they use no other
//! module of this crate.

use std::cmp::Reverse;
use std::sync::Arc;

use bytes::Bytes;
use ponos_ring_model::PartitionId;
use ponos_ring_model::commands::command::{Order, Outcome};
use ponos_ring_model::data::agreement::{self, ChangeId, Changes, Proposal};
use ponos_ring_model::data::page::{self, KeyPosition, Wanted};
use ponos_ring_model::data::record::{Key, More, Record};
use ponos_ring_model::data::seen::Span;
use ponos_ring_model::data::siblings::{Sibling, Siblings};
use ponos_ring_model::data::stamp::{Stamp, Version};
use ponos_ring_model::disk::lineage::{Mark, Marks};
use ponos_ring_model::membership::layout::{Layout, Member, Sizes, Tiers};
use ponos_ring_model::membership::placement::Seat;
use ponos_ring_model::membership::view::{View, ViewId};
use ponos_ring_model::membership::vote::{Agreed, Ballot};
use ponos_ring_model::message::{Beat, Body, Echo, FIRST_PROTOCOL, Load, Loss, Message, Page, Pull, Round};
use ponos_ring_model::timekeeper::Clocks;

use super::frame::{self, Asked, Ending, Roots, Vote};

fn asked(Round { request, round }: Round, key: Option<Key>, record: Option<Record>) -> Asked {
    Asked { request, round, key: key.unwrap_or_default(), record: record.map(Into::into), ..Asked::default() }
}

fn write_records(records: Vec<(Key, Record)>) -> Vec<Asked> {
    records
        .into_iter()
        .map(|(key, record)| Asked { key, record: Some(record.into()), ..Asked::default() })
        .collect()
}

fn envelope(peer: u64, message: Message) -> Box<frame::Envelope> {
    Box::new(frame::Envelope { peer, message: Some(message.into()) })
}

impl From<Message> for frame::Message {
    fn from(Message { view, stamp, body }: Message) -> Self {
        let body = match body {
            Body::Beat(beat, echo) => frame::Body::Beat(frame::Beat::new(beat, *echo)),
            Body::View(view) => frame::Body::View(Box::new((&*view).into())),
            Body::Apply(apply) => frame::Body::Apply(apply.into()),
            Body::Applied(applied) => frame::Body::Applied(applied.into()),
            Body::Copies(records) => {
                frame::Body::Copies(frame::Listed { records: write_records(records), ..Default::default() })
            }
            Body::Mail(packet) => frame::Body::Mail(packet.into()),
            Body::Delivered(ack) => frame::Body::Delivered(ack.into()),
            Body::Announcements(update) => frame::Body::Announcements(update.into()),
            Body::Noted(version) => frame::Body::Noted(version),
            Body::Relay(to, inner) => frame::Body::Relay(envelope(to, *inner)),
            Body::Relayed(from, inner) => frame::Body::Relayed(envelope(from, *inner)),
            Body::Hear(round, partition) => {
                frame::Body::Hear(Asked { partition: partition.into(), ..asked(round, None, None) })
            }
            Body::Read(round, key) => frame::Body::Read(asked(round, Some(key), None)),
            Body::Check(round, key) => frame::Body::Check(asked(round, Some(key), None)),
            Body::Found(round, record) => frame::Body::Found(asked(round, None, record)),
            Body::Write(round, key, record) => frame::Body::Write(asked(round, Some(key), Some(record))),
            Body::PinnedWrite(round, key, record) => {
                frame::Body::Write(Asked { is_pinned: true, ..asked(round, Some(key), Some(record)) })
            }
            Body::TryWrite(round, key, record, since) => {
                frame::Body::TryWrite(Asked { since, ..asked(round, Some(key), Some(record)) })
            }
            Body::Written(round) => frame::Body::Written(asked(round, None, None)),
            Body::Full(round) => frame::Body::Full(asked(round, None, None)),
            Body::Execute(call, order, patience) => {
                let Order { name, key, payload } = Arc::unwrap_or_clone(order);
                frame::Body::Execute(frame::Execute { call, name, key, payload, patience })
            }
            Body::Executed(call, outcome) => {
                frame::Body::Executed(frame::Executed { call, ending: Some(outcome.into()) })
            }
            Body::Claim(round, key, ballot, since) => frame::Body::Claim(Asked {
                ballot: Some(ballot.into()),
                since: since.number(),
                ..asked(round, Some(key), None)
            }),
            Body::Change(round, key, record) => frame::Body::Change(asked(round, Some(key), Some(record))),
            Body::Outbid(round) => frame::Body::Outbid(asked(round, None, None)),
            Body::Yield(key) => frame::Body::Yield(asked(Round { request: 0, round: 0 }, Some(key), None)),
            Body::List(Round { request, round }, Wanted { after, prefix, most, values }) => {
                let (after, most) = (Some(after.into()), most as u64);
                frame::Body::List(frame::List { request, round, after, prefix, most, values })
            }
            Body::Listed(Round { request, round }, page::Page { records, next }) => {
                let (records, next) = (write_records(records), next.map(Into::into));
                frame::Body::Listed(frame::Listed { request, round, records, next })
            }
            Body::Prepare(ballot) => frame::Body::Prepare(vote(ballot, None)),
            Body::Promise(ballot, agreed) => frame::Body::Promise(vote(ballot, agreed)),
            Body::Propose(ballot, view) => frame::Body::Propose(vote(ballot, Some((ballot, view)))),
            Body::Agree(ballot) => frame::Body::Agree(vote(ballot, None)),
            Body::Reject(ballot) => frame::Body::Reject(vote(ballot, None)),
            Body::Pull(Pull { partition, from, leaves, since }) => frame::Body::Pull(frame::Pull {
                partition: partition.into(),
                from,
                leaves: leaves.to_vec(),
                since,
            }),
            Body::Records(Page { partition, from, next, records, since }) => {
                frame::Body::Records(frame::Page {
                    partition: partition.into(),
                    from,
                    next,
                    records: write_records(records),
                    since,
                })
            }
            Body::Offer(offered, since) => {
                let (partitions, roots) = offered.into_iter().map(|(id, root)| (u32::from(id), root)).unzip();
                frame::Body::Offer(Roots { partitions, roots, since })
            }
            Body::Taken(taken, since) => {
                let partitions = taken.into_iter().map(Into::into).collect();
                frame::Body::Taken(Roots { partitions, roots: Vec::new(), since })
            }
        };
        let (ring, view) = view.map_or((0, 0), |id| (id.ring.0, id.number));
        Self { view, stamp: stamp.number(), ring, body: Some(body) }
    }
}

/// No clock shows a later time. A stamp could not hold much more.
const MAX_TIME_MS: u64 = 1 << 44;

/// The policies, by their numbers in a heartbeat.
const POLICIES: [Loss; 3] = [Loss::Proven, Loss::Registry, Loss::Silent];

impl frame::Beat {
    fn new(beat: Beat, Echo { sent, heard, clocks, marks }: Echo) -> Self {
        Self {
            member: Some(beat.member.into()),
            synced: beat.synced,
            leaves: beat.leaves,
            lacks_memory: beat.lacks_memory,
            is_behind: beat.is_behind,
            protocol: beat.protocol,
            sent,
            heard,
            is_client: beat.is_client,
            has_hints: beat.has_hints,
            reaches: beat.reaches,
            tiers: beat.tiers.0.into(),
            horizon: beat.horizon.map(Stamp::number),
            loss: POLICIES.iter().position(|policy| *policy == beat.loss).unwrap_or(0) as u32,
            keys: beat.load.keys,
            bytes: beat.load.bytes,
            hints: beat.load.hints,
            incoming: beat.load.incoming,
            outgoing: beat.load.outgoing,
            is_waiting: beat.load.is_waiting,
            announced: beat.announced,
            clocks: clocks.map(|clocks| Box::new(clocks.into())),
            marks: (marks != Marks::default()).then(|| Box::new(marks.into())),
        }
    }

    fn read(self) -> Option<Body> {
        let beat = Beat {
            member: self.member?.read()?,
            synced: self.synced,
            leaves: self.leaves,
            lacks_memory: self.lacks_memory,
            is_behind: self.is_behind,
            protocol: self.protocol.max(FIRST_PROTOCOL),
            is_client: self.is_client,
            has_hints: self.has_hints,
            reaches: self.reaches,
            tiers: Tiers(self.tiers.try_into().ok()?),
            horizon: self.horizon.map(Stamp::from_number),
            loss: POLICIES.get(self.loss as usize).copied().unwrap_or_default(),
            announced: self.announced,
            load: Load {
                keys: self.keys,
                bytes: self.bytes,
                hints: self.hints,
                incoming: self.incoming,
                outgoing: self.outgoing,
                is_waiting: self.is_waiting,
            },
        };
        let clocks = read_all(self.clocks, |clocks| clocks.read())?;
        let marks = self.marks.map(|marks| marks.read()).unwrap_or_default();
        Some(Body::Beat(beat, Box::new(Echo { sent: self.sent, heard: self.heard, clocks, marks })))
    }
}

impl From<Clocks> for frame::Clocks {
    fn from(Clocks { time, is_set, wall, floor }: Clocks) -> Self {
        Self { time, is_set, wall, floor }
    }
}

impl frame::Clocks {
    fn read(self) -> Option<Clocks> {
        let Self { time, is_set, wall, floor } = self;
        (time.max(wall).max(floor) <= MAX_TIME_MS).then_some(Clocks { time, is_set, wall, floor })
    }
}

impl From<Mark> for frame::Mark {
    fn from(Mark { token, batch }: Mark) -> Self {
        Self { token, batch }
    }
}

impl From<frame::Mark> for Mark {
    fn from(frame::Mark { token, batch }: frame::Mark) -> Self {
        Self { token, batch }
    }
}

impl From<Marks> for frame::Marks {
    fn from(Marks { receiver, own, known, checked }: Marks) -> Self {
        Self {
            receiver,
            own: own.map(Into::into),
            known: known.map(Into::into),
            checked: checked.map(Into::into),
        }
    }
}

impl frame::Marks {
    fn read(self) -> Marks {
        let Self { receiver, own, known, checked } = self;
        Marks {
            receiver,
            own: own.map(Into::into),
            known: known.map(Into::into),
            checked: checked.map(Into::into),
        }
    }
}

impl From<Outcome> for Ending {
    fn from(outcome: Outcome) -> Self {
        match outcome {
            Outcome::Done(result) => Self::Done(result),
            Outcome::Failed(why) => Self::Failed(why),
            Outcome::Unknown => Self::Unknown(true),
            Outcome::Busy => Self::Busy(true),
        }
    }
}

impl From<Ending> for Outcome {
    fn from(ending: Ending) -> Self {
        match ending {
            Ending::Done(result) => Self::Done(result),
            Ending::Failed(why) => Self::Failed(why),
            Ending::Unknown(_) => Self::Unknown,
            Ending::Busy(_) => Self::Busy,
        }
    }
}

pub(super) fn vote(Ballot { round, by }: Ballot, agreed: Agreed) -> Vote {
    let (agreed, view) = agreed.unzip();
    let (agreed, view) = (agreed.unwrap_or_default(), view.map(|view| Box::new((&*view).into())));
    Vote { round, by, view, agreed_round: agreed.round, agreed_by: agreed.by }
}

impl From<Member> for frame::Member {
    fn from(Member { id, seat: Seat { name, weight, zone } }: Member) -> Self {
        Self { id, name, weight: weight.into(), zone }
    }
}

impl From<&Layout> for frame::Layout {
    fn from(layout: &Layout) -> Self {
        let Sizes { partitions, copies } = layout.sizes();
        Self {
            number: layout.number(),
            partitions: partitions.into(),
            copies: copies as u32,
            members: layout.members().iter().copied().map(Into::into).collect(),
            since: layout.all_since().to_vec(),
            tiers: layout.tiers().0.into(),
        }
    }
}

impl From<&View> for frame::View {
    fn from(view: &View) -> Self {
        let new = view.is_moving().then(|| (&**view.newest()).into());
        let (ViewId { ring: Reverse(ring), number }, lost) =
            (view.id(), view.lost().iter().copied().collect());
        let losses = view.losses().iter().map(|(partition, layout)| ((*partition).into(), *layout)).collect();
        let absent = view.absent().iter().copied().collect();
        let disks = view.disks().iter().copied().collect();
        Self { number, old: Some((&**view.oldest()).into()), new, ring, lost, losses, absent, disks }
    }
}

impl From<Record> for frame::Record {
    fn from(Record { version: Version { stamp, by, change }, value, expires, more }: Record) -> Self {
        let plain = Self { stamp: stamp.number(), by, value, expires, change, ..Self::default() };
        match more.map(|more| *more) {
            None => plain,
            Some(More::Changes(Changes { past, next, ledger })) => {
                let past = past.into_iter().map(Into::into).collect();
                Self { past, next: next.map(|next| Box::new(next.into())), ledger: ledger.into(), ..plain }
            }
            Some(More::Siblings(siblings)) => Self { siblings: Some(Box::new(siblings.into())), ..plain },
        }
    }
}

impl From<Siblings> for frame::Siblings {
    fn from(siblings: Siblings) -> Self {
        let span = |Span { by, after, to, known }: &Span| {
            let [after, to, known] = [after, to, known].map(|stamp| stamp.number());
            frame::Span { by: *by, after, to, known }
        };
        let value = |Sibling { value, version, expires, .. }: &Sibling| frame::Sibling {
            stamp: version.stamp.number(),
            by: version.by,
            value: value.clone(),
            expires: *expires,
        };
        let values = siblings.values().iter().map(value).collect();
        Self { values, seen: siblings.seen().spans().iter().map(span).collect() }
    }
}

impl From<(Version, ChangeId)> for frame::Past {
    fn from((Version { stamp, by, change }, id): (Version, ChangeId)) -> Self {
        Self { stamp: stamp.number(), by, change, peer: id.by, request: id.request }
    }
}

impl From<KeyPosition> for frame::KeyPosition {
    fn from((partition, key): KeyPosition) -> Self {
        Self { partition: partition.into(), key }
    }
}

impl From<agreement::Ballot> for frame::Ballot {
    fn from(agreement::Ballot { view, stamp, by }: agreement::Ballot) -> Self {
        Self { view, stamp: stamp.number(), by }
    }
}

impl From<Proposal> for frame::Proposal {
    fn from(Proposal { ballot, id, version, value, expires, ledger }: Proposal) -> Self {
        let record = Some(Box::new(frame::Record {
            ledger: ledger.into(),
            ..Record::plain(version, value, expires).into()
        }));
        Self { ballot: Some(ballot.into()), peer: id.by, request: id.request, record }
    }
}

impl frame::Message {
    /// Whether a peer in this view has a use for it. Its kind may be one of a later version. And a view is costly to read, while every
    /// peer sends it to one that is behind.
    pub(crate) fn is_wanted(&self, own: impl FnOnce() -> Option<ViewId>) -> bool {
        match &self.body {
            None => false,
            Some(frame::Body::View(view)) => {
                own().is_none_or(|own| own.ring != Reverse(view.ring) || own.number < view.number)
            }
            Some(frame::Body::Relay(envelope)) => {
                envelope.message.as_ref().is_some_and(|inner| inner.body.is_some())
            }
            Some(frame::Body::Relayed(envelope)) => {
                envelope.message.as_ref().is_some_and(|inner| inner.is_wanted(own))
            }
            Some(_) => true,
        }
    }

    /// The message in an envelope, unless that is another envelope.
    fn read_carried(self) -> Option<Box<Message>> {
        if matches!(self.body, Some(frame::Body::Relay(_) | frame::Body::Relayed(_))) {
            return None;
        }
        self.read().map(Box::new)
    }

    /// The message, if it is one.
    pub(crate) fn read(self) -> Option<Message> {
        let body = match self.body? {
            frame::Body::Beat(beat) => beat.read()?,
            frame::Body::View(view) => Body::View(Arc::new(view.read()?)),
            frame::Body::Apply(apply) => Body::Apply(apply.into()),
            frame::Body::Applied(applied) => Body::Applied(applied.into()),
            frame::Body::Copies(copies) => Body::Copies(read_records(copies.records)?),
            frame::Body::Mail(mail) => Body::Mail(mail.packet()?),
            frame::Body::Delivered(mail) => Body::Delivered(mail.ack()),
            frame::Body::Announcements(update) => Body::Announcements(update.into()),
            frame::Body::Noted(version) => Body::Noted(version),
            frame::Body::Relay(envelope) => Body::Relay(envelope.peer, envelope.message?.read_carried()?),
            frame::Body::Relayed(envelope) => Body::Relayed(envelope.peer, envelope.message?.read_carried()?),
            frame::Body::Hear(asked) => Body::Hear(asked.round(), partition(asked.partition)?),
            frame::Body::Read(asked) => Body::Read(asked.round(), asked.key),
            frame::Body::Check(asked) => Body::Check(asked.round(), asked.key),
            frame::Body::Found(asked) => {
                Body::Found(asked.round(), read_all(asked.record, frame::Record::read)?)
            }
            frame::Body::Write(asked) if asked.is_pinned => {
                Body::PinnedWrite(asked.round(), own(asked.key), asked.record?.read()?)
            }
            frame::Body::Write(asked) => Body::Write(asked.round(), own(asked.key), asked.record?.read()?),
            frame::Body::TryWrite(asked) => {
                Body::TryWrite(asked.round(), own(asked.key), asked.record?.read()?, asked.since)
            }
            frame::Body::Written(asked) => Body::Written(asked.round()),
            frame::Body::Full(asked) => Body::Full(asked.round()),
            frame::Body::Execute(frame::Execute { call, name, key, payload, patience }) => {
                Body::Execute(call, Arc::new(Order { name, key, payload }), patience)
            }
            frame::Body::Executed(executed) => Body::Executed(executed.call, executed.ending?.into()),
            frame::Body::Claim(asked) => {
                Body::Claim(asked.round(), asked.key, asked.ballot?.read(), Stamp::from_number(asked.since))
            }
            frame::Body::Change(asked) => Body::Change(asked.round(), own(asked.key), asked.record?.read()?),
            frame::Body::Outbid(asked) => Body::Outbid(asked.round()),
            frame::Body::Yield(asked) => Body::Yield(asked.key),
            frame::Body::List(frame::List { request, round, after, prefix, most, values }) => {
                let (after, most) = (after?.read()?, usize::try_from(most).ok()?);
                Body::List(Round { request, round }, Wanted { after, prefix, most, values })
            }
            frame::Body::Listed(frame::Listed { request, round, records, next }) => {
                let (records, next) = (read_records(records)?, read_all(next, frame::KeyPosition::read)?);
                Body::Listed(Round { request, round }, page::Page { records, next })
            }
            frame::Body::Prepare(vote) => Body::Prepare(vote.ballot()?),
            frame::Body::Promise(vote) => Body::Promise(vote.ballot()?, vote.agreed()?),
            frame::Body::Propose(vote) => Body::Propose(vote.ballot()?, vote.agreed()??.1),
            frame::Body::Agree(vote) => Body::Agree(vote.ballot()?),
            frame::Body::Reject(vote) => Body::Reject(vote.ballot()?),
            frame::Body::Pull(pull) => Body::Pull(Pull {
                partition: partition(pull.partition)?,
                from: pull.from,
                leaves: Box::new(pull.leaves.try_into().ok()?),
                since: pull.since,
            }),
            frame::Body::Records(page) => Body::Records(page.read()?),
            frame::Body::Offer(roots) => {
                let offered = roots.partitions.into_iter().zip(roots.roots);
                let offered = offered.map(|(id, root)| Some((partition(id)?, root)));
                Body::Offer(offered.collect::<Option<_>>()?, roots.since)
            }
            frame::Body::Taken(roots) => {
                Body::Taken(roots.partitions.into_iter().map(partition).collect::<Option<_>>()?, roots.since)
            }
        };
        let view = (self.view > 0).then_some(ViewId { ring: Reverse(self.ring), number: self.view });
        Some(Message { view, stamp: Stamp::from_number(self.stamp), body })
    }
}

/// A key or a value that may be kept: a part of a frame would keep all of it in memory. Large ones are most of their frame.
fn own(part: Bytes) -> Bytes {
    const LARGE: usize = 64 << 10;
    if part.len() < LARGE { Bytes::copy_from_slice(&part) } else { part }
}

fn read_records(records: Vec<Asked>) -> Option<Vec<(Key, Record)>> {
    records.into_iter().map(|asked| Some((own(asked.key), asked.record?.read()?))).collect()
}

impl frame::Page {
    fn read(self) -> Option<Page> {
        let Self { from, next, since, .. } = self;
        Some(Page {
            partition: partition(self.partition)?,
            from,
            next,
            records: read_records(self.records)?,
            since,
        })
    }
}

impl frame::KeyPosition {
    fn read(self) -> Option<KeyPosition> {
        Some((partition(self.partition)?, self.key))
    }
}

/// A number from which peers count on. No ring gets near the end of its range, where that would overflow.
fn counter(number: u64) -> Option<u64> {
    (number < 1 << 63).then_some(number)
}

pub(super) fn partition(number: u32) -> Option<PartitionId> {
    PartitionId::try_from(number).ok()
}

impl Asked {
    const fn round(&self) -> Round {
        Round { request: self.request, round: self.round }
    }
}

impl Vote {
    pub(super) fn ballot(&self) -> Option<Ballot> {
        Some(Ballot { round: counter(self.round)?, by: self.by })
    }

    /// What was agreed to, if anything was.
    pub(super) fn agreed(self) -> Option<Agreed> {
        let ballot = Ballot { round: self.agreed_round, by: self.agreed_by };
        match self.view {
            None => Some(None),
            Some(view) => Some(Some((ballot, Arc::new(view.read()?)))),
        }
    }
}

impl frame::Member {
    pub(super) fn read(self) -> Option<Member> {
        let weight = u8::try_from(self.weight).ok().filter(|weight| *weight > 0)?;
        Some(Member { id: self.id, seat: Seat { name: self.name, weight, zone: self.zone } })
    }
}

impl frame::Layout {
    fn read(self) -> Option<Layout> {
        let sizes = Sizes { partitions: partition(self.partitions)?, copies: self.copies as usize };
        let members = self.members.into_iter().map(frame::Member::read).collect::<Option<_>>()?;
        Layout::restore(self.number, sizes, Tiers(self.tiers.try_into().ok()?), members, self.since)
    }
}

impl frame::View {
    pub(super) fn read(self) -> Option<View> {
        let new = read_all(self.new, frame::Layout::read)?;
        let id = ViewId { ring: Reverse(self.ring), number: counter(self.number)? };
        let losses = self.losses.into_iter().map(|(id, layout)| Some((partition(id)?, layout)));
        let losses = losses.collect::<Option<_>>()?;
        Some(
            View::restore(id, self.lost.into_iter().collect(), self.old?.read()?, new, losses)
                .skipping(self.absent)
                .with_disks(self.disks.into_iter().collect()),
        )
    }
}

impl frame::Record {
    pub(super) fn read(self) -> Option<Record> {
        let version = version(self.stamp, self.by, self.change);
        let past = |past: frame::Past| {
            let id = ChangeId { by: past.peer, request: past.request };
            (self::version(past.stamp, past.by, past.change), id)
        };
        let past: Vec<_> = self.past.into_iter().map(past).collect();
        let next = read_all(self.next, |next| next.read())?;
        let has_changes = !past.is_empty() || next.is_some() || !self.ledger.is_empty();
        if let Some(siblings) = self.siblings {
            let is_alone = !has_changes && self.value.is_none();
            return is_alone.then(|| Record::beside(siblings.read()));
        }
        let more =
            has_changes.then(|| Box::new(More::Changes(Changes { past, next, ledger: self.ledger.into() })));
        Some(Record { version, value: self.value.map(own), expires: self.expires, more })
    }
}

impl frame::Siblings {
    fn read(self) -> Siblings {
        let value = |frame::Sibling { stamp, by, value, expires }| {
            Sibling::new(own(value), version(stamp, by, 0), expires)
        };
        let span = |frame::Span { by, after, to, known }| {
            let [after, to, known] = [after, to, known].map(Stamp::from_number);
            Span { by, after, to, known }
        };
        let values = self.values.into_iter().map(value).collect();
        Siblings::restore(values, self.seen.into_iter().map(span).collect())
    }
}

const fn version(stamp: u64, by: u64, change: u32) -> Version {
    Version { stamp: Stamp::from_number(stamp), by, change }
}

impl frame::Ballot {
    const fn read(self) -> agreement::Ballot {
        agreement::Ballot { view: self.view, stamp: Stamp::from_number(self.stamp), by: self.by }
    }
}

impl frame::Proposal {
    fn read(self) -> Option<Proposal> {
        let frame::Record { stamp, by, change, value, expires, ledger, .. } = *self.record?;
        let id = ChangeId { by: self.peer, request: self.request };
        let version = version(stamp, by, change);
        Some(Proposal { ballot: self.ballot?.read(), id, version, value, expires, ledger: ledger.into() })
    }
}

/// What may be missing, but may not be wrong.
pub(super) fn read_all<T, R>(part: Option<T>, read: impl FnOnce(T) -> Option<R>) -> Option<Option<R>> {
    match part {
        None => Some(None),
        Some(part) => read(part).map(Some),
    }
}

/// About how many bytes a message has.
pub(crate) fn size(message: &Message) -> usize {
    64 + match message.body.content() {
        Body::Write(_, key, record)
        | Body::PinnedWrite(_, key, record)
        | Body::TryWrite(_, key, record, _)
        | Body::Change(_, key, record) => key.len() + record.size(),
        Body::Found(_, Some(record)) => record.size(),
        Body::Records(Page { records, .. })
        | Body::Listed(_, page::Page { records, .. })
        | Body::Copies(records) => records.iter().map(|(key, record)| 64 + key.len() + record.size()).sum(),
        Body::Apply(apply) => apply.key.len() + apply.payload.len(),
        Body::Applied(applied) => applied.size(),
        Body::Mail(packet) => packet.bytes,
        Body::Announcements(update) => update.size(),
        Body::Execute(_, order, _) => order.key.len() + order.payload.len(),
        Body::Executed(_, Outcome::Done(result)) => result.len(),
        Body::View(_) | Body::Promise(..) | Body::Propose(..) => 16 << 10,
        _ => 0,
    }
}

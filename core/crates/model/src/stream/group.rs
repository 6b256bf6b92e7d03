//! A consumer group: which consumer holds which events of a stream, and what is still to be handed out.
//!
//! Guarantees: an event that the group has taken from the log is, until it is settled, in exactly one place: held by
//! one consumer, or waiting to be delivered again. What a consumer that is not a member (any more) asks for is
//! refused, so one that was thought dead cannot undo what others have done since.
//! Relies on: the log numbers events without holes; a consumer that takes fresh events has read the log from the partition's
//! cursor on and left out only what the group does not want.
//!
//! A *partition* is a part of the stream with a cursor of its own. Without order there is one that all consumers take from.
//! With order by key there is one for each partition of the keys, with total order one for all; such a partition has one
//! owner at a time. Acknowledging touches nothing but what the consumer itself holds, so consumers do not get in each
//! other's way; [`Group::touches`] says to an engine which parts an operation reads and writes.

mod activity;
mod edit;

use std::collections::BTreeMap;
use std::sync::Arc;

pub use self::activity::Activity;
pub use self::edit::{Control, Edit, Pending};
use super::crashes::Crashes;
use super::failures::Failures;
use super::ranges::{InFlight, Ranges};
pub use super::settings::PartitionId;
use super::settings::Settings;
use crate::handler::lease::LEASE;

/// Names a consumer of a group: drawn by chance for each membership.
pub type ConsumerId = u64;

/// A run of event numbers: the first and the last.
pub type Run = (u64, u64);

/// An event of a partition.
pub type EventRef = (PartitionId, u64);

/// An event that is to be delivered again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Waiting {
    /// How often it has been delivered.
    pub count: u32,
    /// Not before this moment, milliseconds of the engine's clock; 0 for at once, whatever the clock says.
    pub due: u64,
}

/// A part of the stream as the group goes through it.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Partition {
    /// The last event that was looked at.
    pub cursor: u64,
    /// The one consumer that may take from it, in groups with order.
    pub owner: Option<ConsumerId>,
    /// Events that came back.
    pub waiting: BTreeMap<u64, Waiting>,
    /// Of its pending events, and of some that were settled since it was last taken from.
    pub crashes: BTreeMap<u64, Crashes>,
    /// The errors of the same events.
    pub failures: Failures,
}

/// A consumer of the group.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Member {
    /// How many heartbeats it has sent: see [`crate::handler::lease`].
    pub beat: u64,
    /// The length of its lease in milliseconds, unless it is the default.
    pub lease: Option<u64>,
    /// Whether it is to own no more partitions.
    pub is_leaving: bool,
    /// What it holds of each partition.
    pub in_flight: BTreeMap<PartitionId, Ranges>,
    /// Its last report.
    pub activity: Option<Activity>,
}

impl Member {
    /// Whether its last heartbeat is younger than its lease. Only operators judge by the engine's clock.
    #[must_use]
    pub fn is_alive(&self, now: u64) -> bool {
        self.beat.saturating_add(self.lease.unwrap_or(LEASE)) > now
    }
}

/// The state of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    partitions: Vec<Partition>,
    members: BTreeMap<ConsumerId, Member>,
    /// Whether a partition has to be claimed before it is taken from.
    owned: bool,
    /// Shared, since a group is cloned for each request.
    control: Option<Arc<Control>>,
}

/// A part of a group that an operation reads or writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Part {
    /// A partition.
    Partition(PartitionId),
    /// A member.
    Member(ConsumerId),
}

/// What is taken from one partition.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Taking {
    /// Which partition.
    pub partition: PartitionId,
    /// Where its cursor was when the log was read.
    pub from: u64,
    /// Where it is to be.
    pub to: u64,
    /// Those in between that the group wants.
    pub fresh: Vec<Run>,
    /// Those that wait and are due.
    pub again: Vec<u64>,
}

impl Taking {
    /// Takes nothing yet from a partition whose cursor is there.
    #[must_use]
    pub fn at(partition: PartitionId, cursor: u64) -> Self {
        Self { partition, from: cursor, to: cursor, ..Self::default() }
    }

    /// One more event.
    pub fn add(&mut self, seq: u64) {
        self.to = seq;
        match self.fresh.last_mut() {
            Some((_, last)) if *last + 1 == seq => *last = seq,
            _ => self.fresh.push((seq, seq)),
        }
    }

    /// Whether it does anything.
    #[must_use]
    pub fn is_some(&self) -> bool {
        self.to > self.from || !self.again.is_empty()
    }
}

/// What is settled of one partition.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Settling {
    /// Which partition.
    pub partition: PartitionId,
    /// They need not be delivered again.
    pub done: Vec<Run>,
    /// Each is to be delivered again, not before this moment.
    pub back: Vec<(u64, u64)>,
    /// These never reached anybody: they are to be delivered as if for the first time.
    pub unread: Vec<Run>,
    /// The errors of those in `back` whose handlers have failed.
    pub errors: Vec<(u64, String)>,
}

impl Settling {
    /// Whether something comes back to the group.
    #[must_use]
    pub const fn returns(&self) -> bool {
        !self.back.is_empty() || !self.unread.is_empty()
    }
}

/// What a consumer asks of its group.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Request {
    /// Become a member, or stay one.
    Join {
        /// Its new count.
        beat: u64,
    },
    /// Tell the others the length of its lease.
    Lease(u64),
    /// Tell them that it is about to leave.
    Drain,
    /// Tell operators what it does.
    Report(Activity),
    /// Take events, from all of these partitions or from none.
    Take(Vec<Taking>),
    /// Be done with events that it holds.
    Settle {
        /// Which ones.
        parts: Vec<Settling>,
        /// Whether all or nothing is to be done.
        is_atomic: bool,
    },
    /// Own a partition that nobody owns.
    Claim(PartitionId),
    /// Give a partition up, with all that it holds of it.
    Release(PartitionId),
    /// Cease to be a member: what it holds waits for others, from now on.
    Leave,
    /// Take a member for dead that has sent no heartbeat since its count was this: as if it had left, and its events count a crash.
    Evict(ConsumerId, u64),
}

impl Request {
    /// Acknowledges one event.
    #[must_use]
    pub fn ack((partition, seq): EventRef) -> Self {
        Self::Settle {
            parts: vec![Settling { partition, done: vec![(seq, seq)], ..Settling::default() }],
            is_atomic: true,
        }
    }

    /// The new cursor, if it takes new events.
    #[must_use]
    pub fn taken_up_to(&self) -> Option<u64> {
        let Self::Take(partitions) = self else { return None };
        partitions.iter().filter(|taking| taking.to > taking.from).map(|taking| taking.to).max()
    }

    /// Whether other consumers may have something to do because of it.
    #[must_use]
    pub fn concerns_others(&self) -> bool {
        match self {
            Self::Take(_) | Self::Report(_) => false,
            Self::Settle { parts, .. } => parts.iter().any(Settling::returns),
            _ => true,
        }
    }
}

/// What became of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Answer {
    /// It is done.
    Done,
    /// These events it does not hold (any more); the others are settled, unless all was to be done or nothing.
    Lost(Vec<EventRef>),
    /// Nothing is done: others have taken from these partitions, whose cursors are here now, or have what was waiting; or the
    /// group is paused. Without partitions: the stream has another history than the one that the consumer has read.
    Moved(Vec<(PartitionId, u64)>),
    /// Nothing is done: it is no member, or not the owner of a partition.
    Fenced,
}

impl Group {
    /// A new group that begins behind the event `after`; `ordered` says how many partitions with an owner each it has.
    #[must_use]
    pub fn new(after: u64, ordered: Option<PartitionId>) -> Self {
        let partition = Partition { cursor: after, ..Partition::default() };
        let partitions = vec![partition; usize::from(ordered.unwrap_or(1).max(1))];
        Self { partitions, members: BTreeMap::new(), owned: ordered.is_some(), control: None }
    }

    /// A group of these parts.
    #[must_use]
    pub const fn from_parts(
        partitions: Vec<Partition>,
        members: BTreeMap<ConsumerId, Member>,
        owned: bool,
    ) -> Self {
        Self { partitions, members, owned, control: None }
    }

    /// Its partitions.
    #[must_use]
    pub fn partitions(&self) -> &[Partition] {
        &self.partitions
    }

    /// Its members.
    #[must_use]
    pub const fn members(&self) -> &BTreeMap<ConsumerId, Member> {
        &self.members
    }

    /// Replaces a partition by what an engine holds of it.
    pub fn set_partition(&mut self, partition: PartitionId, state: Partition) {
        if let Some(in_flight) = self.partitions.get_mut(usize::from(partition)) {
            *in_flight = state;
        }
    }

    /// Replaces a member by what an engine holds of it.
    pub fn set_member(&mut self, consumer: ConsumerId, state: Option<Member>) {
        match state {
            Some(state) => self.members.insert(consumer, state),
            None => self.members.remove(&consumer),
        };
    }

    /// Up to which event everything is settled or not wanted.
    #[must_use]
    pub fn floor(&self) -> u64 {
        self.floor_without(None)
    }

    /// The same, if a consumer had settled all that it holds.
    #[must_use]
    pub fn floor_without(&self, consumer: Option<ConsumerId>) -> u64 {
        let partition = |partition: &Partition| {
            partition.waiting.keys().next().map_or(partition.cursor, |first| partition.cursor.min(first - 1))
        };
        let others = self.members.iter().filter(|(id, _)| Some(**id) != consumer);
        let in_flight = others
            .flat_map(|(_, member)| member.in_flight.values())
            .filter_map(|spans| Some(spans.first()? - 1));
        self.partitions.iter().map(partition).chain(in_flight).min().unwrap_or(0)
    }

    /// How many events have been delivered and are not settled, those that wait to be delivered again included.
    #[must_use]
    pub fn pending(&self) -> u64 {
        let in_flight = self.members.values().flat_map(|member| member.in_flight.values()).map(Ranges::len);
        in_flight.sum::<u64>()
            + self.partitions.iter().map(|partition| partition.waiting.len() as u64).sum::<u64>()
    }

    /// Since when the event is held that has been held for longest.
    #[must_use]
    pub fn oldest(&self) -> Option<u64> {
        let spans = self.members.values().flat_map(|member| member.in_flight.values());
        spans.flat_map(|spans| spans.runs().map(|(_, _, in_flight)| in_flight.since)).min()
    }

    /// Which parts a request of `consumer` reads and writes.
    #[must_use]
    pub fn touches(&self, consumer: ConsumerId, request: &Request) -> Vec<Part> {
        let me = Part::Member(consumer);
        let partitions: Vec<PartitionId> = match request {
            Request::Join { .. } | Request::Lease(_) | Request::Drain | Request::Report(_) => Vec::new(),
            Request::Take(partitions) => partitions.iter().map(|taking| taking.partition).collect(),
            Request::Settle { parts, .. } => {
                parts.iter().filter(|part| part.returns()).map(|part| part.partition).collect()
            }
            Request::Claim(partition) | Request::Release(partition) => vec![*partition],
            Request::Leave => return self.of_member(consumer),
            Request::Evict(other, _) => return self.of_member(*other),
        };
        partitions.into_iter().map(Part::Partition).chain([me]).collect()
    }

    fn of_member(&self, consumer: ConsumerId) -> Vec<Part> {
        let in_flight = self.members.get(&consumer).map(|member| member.in_flight.keys().copied());
        let owned = (0..)
            .zip(&self.partitions)
            .filter(|(_, partition)| partition.owner == Some(consumer))
            .map(|(id, _)| id);
        let mut parts: Vec<Part> =
            in_flight.into_iter().flatten().chain(owned).map(Part::Partition).collect();
        parts.push(Part::Member(consumer));
        parts.sort_unstable();
        parts.dedup();
        parts
    }

    /// Does what `consumer` asks for, or nothing of it.
    pub fn apply(&mut self, consumer: ConsumerId, request: &Request, now: u64) -> Answer {
        if let Request::Join { beat } = request {
            self.members.entry(consumer).or_default().beat = *beat;
            return Answer::Done;
        }
        if !self.members.contains_key(&consumer) {
            return Answer::Fenced;
        }
        match request {
            Request::Join { .. } => Answer::Done,
            Request::Lease(length) => {
                self.members.entry(consumer).or_default().lease = Some(*length);
                Answer::Done
            }
            Request::Drain => {
                self.members.entry(consumer).or_default().is_leaving = true;
                Answer::Done
            }
            Request::Report(activity) => {
                self.members.entry(consumer).or_default().activity = Some(activity.clone());
                Answer::Done
            }
            Request::Take(partitions) => self.take(consumer, partitions, now),
            Request::Settle { parts, is_atomic } => self.settle(consumer, parts, *is_atomic),
            Request::Claim(partition) => self.claim(consumer, *partition),
            Request::Release(partition) => self.release(consumer, *partition),
            Request::Leave => self.leave(consumer),
            Request::Evict(other, beat) => match self.members.get(other) {
                Some(member) if member.beat == *beat => self.evict(*other),
                _ => Answer::Done, // it lives, or others were faster
            },
        }
    }

    /// The partition, if `consumer` may take from it.
    fn partition(&mut self, consumer: ConsumerId, partition: PartitionId) -> Option<&mut Partition> {
        let owned = self.owned;
        let partition = self.partitions.get_mut(usize::from(partition))?;
        (!owned || partition.owner == Some(consumer)).then_some(partition)
    }

    fn take(&mut self, consumer: ConsumerId, partitions: &[Taking], now: u64) -> Answer {
        let (mut moved, is_paused) = (Vec::new(), self.control().is_paused);
        for Taking { partition: id, from, again, .. } in partitions {
            let Some(partition) = self.partition(consumer, *id) else { return Answer::Fenced };
            let due = |seq: &u64| partition.waiting.get(seq).is_some_and(|waiting| waiting.due <= now);
            if partition.cursor != *from || !again.iter().all(due) || is_paused {
                moved.push((*id, partition.cursor));
            }
        }
        if !moved.is_empty() {
            return Answer::Moved(moved);
        }
        for taking in partitions {
            self.forget_settled(taking.partition);
            self.take_from(consumer, taking, now);
        }
        Answer::Done
    }

    /// Drops the crashes and the errors of settled events. An acknowledgement cannot, because it does not write the partition.
    fn forget_settled(&mut self, id: PartitionId) {
        let Some(Partition { waiting, crashes, failures, .. }) = self.partitions.get_mut(usize::from(id))
        else {
            return;
        };
        let is_in_flight = |seq| {
            self.members
                .values()
                .filter_map(|member| member.in_flight.get(&id))
                .any(|in_flight| in_flight.get(seq).is_some())
        };
        crashes.retain(|seq, _| waiting.contains_key(seq) || is_in_flight(*seq));
        failures.retain(|seq| waiting.contains_key(&seq) || is_in_flight(seq));
    }

    fn take_from(&mut self, consumer: ConsumerId, taking: &Taking, now: u64) {
        let (Some(partition), Some(member)) =
            (self.partitions.get_mut(usize::from(taking.partition)), self.members.get_mut(&consumer))
        else {
            return;
        };
        partition.cursor = taking.to.max(taking.from);
        let mut in_flight = member.in_flight.remove(&taking.partition).unwrap_or_default();
        for (first, last) in &taking.fresh {
            in_flight.insert(*first, *last, InFlight { count: 1, since: now });
        }
        for seq in &taking.again {
            if let Some(waiting) = partition.waiting.remove(seq) {
                in_flight.insert(*seq, *seq, InFlight { count: waiting.count + 1, since: now });
            }
        }
        if !in_flight.is_empty() {
            member.in_flight.insert(taking.partition, in_flight);
        }
    }

    fn settle(&mut self, consumer: ConsumerId, parts: &[Settling], is_atomic: bool) -> Answer {
        let Some(member) = self.members.get(&consumer) else { return Answer::Fenced };
        if is_atomic {
            let lost = lost(member, parts);
            if !lost.is_empty() {
                return Answer::Lost(lost);
            }
        }
        let mut lost = Vec::new();
        for part in parts {
            self.settle_part(consumer, part, &mut lost);
        }
        if lost.is_empty() { Answer::Done } else { Answer::Lost(lost) }
    }

    fn settle_part(&mut self, consumer: ConsumerId, part: &Settling, lost: &mut Vec<EventRef>) {
        let (Some(partition), Some(member)) =
            (self.partitions.get_mut(usize::from(part.partition)), self.members.get_mut(&consumer))
        else {
            return;
        };
        let mut in_flight = member.in_flight.remove(&part.partition).unwrap_or_default();
        for seq in numbers(&part.done) {
            if in_flight.remove(seq).is_none() {
                lost.push((part.partition, seq));
            }
        }
        let back = part.back.iter().map(|(seq, due)| (*seq, *due, 0));
        // What nobody has seen was not delivered.
        for (seq, due, uncounted) in back.chain(numbers(&part.unread).map(|seq| (seq, 0, 1))) {
            match in_flight.remove(seq) {
                Some(was) => {
                    let count = was.count.saturating_sub(uncounted);
                    partition.waiting.insert(seq, Waiting { count, due });
                    if let Some(crashes) = partition.crashes.get_mut(&seq).filter(|_| uncounted == 0) {
                        crashes.rank = 0;
                    }
                }
                None => lost.push((part.partition, seq)),
            }
        }
        for (seq, error) in part.errors.iter().filter(|(seq, _)| partition.waiting.contains_key(seq)) {
            partition.failures.add(*seq, error);
        }
        if !in_flight.is_empty() {
            member.in_flight.insert(part.partition, in_flight);
        }
    }

    fn claim(&mut self, consumer: ConsumerId, id: PartitionId) -> Answer {
        let Some(partition) = self.partitions.get_mut(usize::from(id)) else { return Answer::Fenced };
        match partition.owner {
            Some(owner) if owner != consumer && self.members.contains_key(&owner) => Answer::Fenced,
            _ => {
                partition.owner = Some(consumer);
                Answer::Done
            }
        }
    }

    fn release(&mut self, consumer: ConsumerId, id: PartitionId) -> Answer {
        let Some(partition) = self.partition(consumer, id) else { return Answer::Fenced };
        partition.owner = None;
        let in_flight = self.members.get_mut(&consumer).and_then(|member| member.in_flight.remove(&id));
        self.put_back(id, in_flight.as_ref());
        Answer::Done
    }

    fn evict(&mut self, consumer: ConsumerId) -> Answer {
        let max_deliver = Settings::read(&self.control().settings).map_or(0, |settings| settings.max_deliver);
        for (id, spans) in self.members.get(&consumer).into_iter().flat_map(|member| &member.in_flight) {
            let Some(partition) = self.partitions.get_mut(usize::from(*id)) else { continue };
            spans.iter().for_each(|(seq, _)| partition.crashes.entry(seq).or_default().add(max_deliver));
        }
        self.leave(consumer)
    }

    fn leave(&mut self, consumer: ConsumerId) -> Answer {
        let member = self.members.remove(&consumer).unwrap_or_default();
        for (id, spans) in &member.in_flight {
            self.put_back(*id, Some(spans));
        }
        for partition in self.partitions.iter_mut().filter(|partition| partition.owner == Some(consumer)) {
            partition.owner = None;
        }
        Answer::Done
    }

    fn put_back(&mut self, id: PartitionId, spans: Option<&Ranges>) {
        let Some(partition) = self.partitions.get_mut(usize::from(id)) else { return };
        for (seq, in_flight) in spans.into_iter().flat_map(Ranges::iter) {
            partition.waiting.insert(seq, Waiting { count: in_flight.count, due: 0 });
        }
    }
}

/// Which events of these a member does not hold.
fn lost(member: &Member, parts: &[Settling]) -> Vec<EventRef> {
    let seqs = |part: &Settling| {
        let back = part.back.iter().map(|(seq, _)| *seq);
        numbers(&part.done).chain(back).chain(numbers(&part.unread)).collect::<Vec<u64>>()
    };
    let holds =
        |partition, seq| member.in_flight.get(&partition).is_some_and(|spans| spans.get(seq).is_some());
    let event_refs = parts.iter().flat_map(|part| seqs(part).into_iter().map(|seq| (part.partition, seq)));
    event_refs.filter(|(partition, seq)| !holds(*partition, *seq)).collect()
}

fn numbers(runs: &[Run]) -> impl Iterator<Item = u64> {
    runs.iter().flat_map(|(first, last)| *first..=*last)
}

#[cfg(test)]
#[path = "group_tests.rs"]
mod tests;

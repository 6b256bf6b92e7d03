//! The rule of a peer with a disk, checked at each output: it shows or confirms nothing that is not flushed.

use std::collections::{BTreeMap, BTreeSet};

use ponos_ring_model::PeerId;
use ponos_ring_model::data::record::{Key, Rank, Record};
use ponos_ring_model::disk::{Entry, State};
use ponos_ring_model::message::{Body, Message};
use ponos_ring_model::peer::{Input, Output};
use ponos_ring_model::request::{Done, Op};

use super::super::history::{Act, Way};
use super::super::wire::journal::Batch;
use super::super::world::World;
use super::Disk;

/// A message that asks for a confirmation, as its answer names it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Request {
    Write(u64, u32),
    /// The partition, and the time of its offer or its page.
    Take(u16, u64),
}

/// What the next check has to know of an input.
pub(in crate::ring) enum Cause {
    Write(PeerId, u64, u32, Key),
    Take(PeerId, Vec<u16>, u64),
    Get(u64),
    Other,
}

impl Cause {
    fn of(input: &Input) -> Self {
        let (from, body) = match input {
            Input::Call(call, _, Op::Get, _) => return Self::Get(*call),
            Input::Message(_, Message { body: Body::Relayed(from, carried), .. }) => (*from, &carried.body),
            Input::Message(from, message) => (*from, &message.body),
            _ => return Self::Other,
        };
        match body {
            Body::Write(round, key, _)
            | Body::PinnedWrite(round, key, _)
            | Body::TryWrite(round, key, ..)
            | Body::Change(round, key, _) => Self::Write(from, round.request, round.round, key.clone()),
            Body::Offer(offered, since) => {
                Self::Take(from, offered.iter().map(|(id, _)| *id).collect(), *since)
            }
            Body::Records(page) if page.next.is_none() => Self::Take(from, vec![page.partition], page.since),
            _ => Self::Other,
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct Audit {
    flushed_batch: u64,
    flushed_ranks: BTreeSet<Rank>,
    flushed_state: Option<Box<State>>,
    /// The batch that the confirmation of a request depends on.
    requests: BTreeMap<(PeerId, Request), u64>,
}

impl Audit {
    pub(super) fn note_flushed(&mut self, batches: &[Batch]) {
        for entry in batches.iter().flat_map(|batch| &batch.entries) {
            match entry {
                Entry::Put(_, _, record, _) => drop(self.flushed_ranks.insert(record.rank())),
                Entry::State(state) => self.flushed_state = Some(state.clone()),
                _ => {}
            }
        }
        self.flushed_batch = batches.last().map_or(self.flushed_batch, |last| last.number);
    }

    pub(super) fn forget_requests(&mut self) {
        self.requests.clear();
    }
}

impl Disk {
    /// The records that were never flushed, with their batches, partitions and keys.
    fn unflushed_records(&self) -> impl DoubleEndedIterator<Item = (u64, u16, &Key, &Record)> {
        let entries =
            self.unflushed.iter().flat_map(|batch| batch.entries.iter().map(|entry| (batch.number, entry)));
        entries.filter_map(|(batch, entry)| match entry {
            Entry::Put(partition, key, record, _) if !self.audit.flushed_ranks.contains(&record.rank()) => {
                Some((batch, *partition, key, record))
            }
            _ => None,
        })
    }

    fn is_unflushed(&self, shown: &Record) -> bool {
        let rank = shown.rank();
        !self.audit.flushed_ranks.contains(&rank)
            && self.unflushed_records().any(|(.., record)| record.rank() == rank)
    }

    fn note_request(&mut self, cause: &Cause) {
        let mut depends_on = |from, request, is_meant: &dyn Fn(u16, &Key) -> bool| {
            let last = self.unflushed_records().rfind(|(_, partition, key, _)| is_meant(*partition, key));
            // A copy of the message may be answered after the first one.
            let batch = last.map_or(0, |(batch, ..)| batch);
            self.audit.requests.entry((from, request)).or_insert(batch);
        };
        match cause {
            Cause::Write(from, request, round, key) => {
                depends_on(*from, Request::Write(*request, *round), &|_, other| other == key);
            }
            Cause::Take(from, partitions, since) => {
                for partition in partitions {
                    depends_on(*from, Request::Take(*partition, *since), &|other, _| other == *partition);
                }
            }
            Cause::Get(_) | Cause::Other => {}
        }
    }

    fn is_early(&self, to: PeerId, Message { view, stamp, body }: &Message) -> bool {
        let Some(state) = &self.audit.flushed_state else { return true };
        let flushed_view = state.view.as_ref().map(|view| view.id());
        let waits = |request| {
            self.audit.requests.get(&(to, request)).is_some_and(|batch| *batch > self.audit.flushed_batch)
        };
        let is_same_view = *view == flushed_view;
        let shows_too_much = match body {
            Body::Beat(..) | Body::View(_) => return *view > flushed_view,
            Body::Relay(..) | Body::Relayed(..) => return false,
            Body::Found(_, record) => record.iter().any(|record| self.is_unflushed(record)),
            Body::Records(page) => page.records.iter().any(|(_, record)| self.is_unflushed(record)),
            Body::Listed(_, page) => page.records.iter().any(|(_, record)| self.is_unflushed(record)),
            Body::Written(round) => waits(Request::Write(round.request, round.round)),
            Body::Taken(partitions, since) => partitions.iter().any(|id| waits(Request::Take(*id, *since))),
            Body::Promise(ballot, _) => is_same_view && state.voter.promised < *ballot,
            Body::Agree(ballot) => {
                is_same_view && state.voter.agreed.as_ref().is_none_or(|(agreed, _)| agreed < ballot)
            }
            _ => false,
        };
        shows_too_much
            || *view > flushed_view
            || (view.is_some() && !body.is_vote() && *stamp > state.ceiling)
    }
}

impl World {
    pub(in crate::ring) fn cause(&self, seat: usize, input: &Input) -> Cause {
        if self.seats[seat].disk.is_some() { Cause::of(input) } else { Cause::Other }
    }

    /// Checks the outputs of a step, whose batch the disk has got.
    pub(in crate::ring) fn audit(&mut self, seat: usize, cause: &Cause, outputs: &[Output]) {
        let Some(disk) = &mut self.seats[seat].disk else { return };
        disk.note_request(cause);
        let is_early = |output: &&Output| match output {
            Output::Send(to, message) | Output::SendSoon(to, message) => disk.is_early(*to, message),
            Output::Reply(call, Ok(Done { record: Some(record), .. })) => {
                let is_local_read = matches!(cause, Cause::Get(get) if get == call);
                let call = self.history.calls.get(*call as usize - 1);
                let has_all_acks =
                    call.is_some_and(|call| call.act == Act::Set && Way::of(call.key) == Way::Wide);
                (is_local_read || has_all_acks) && disk.is_unflushed(record)
            }
            _ => false,
        };
        let early =
            outputs.iter().filter(is_early).map(|output| format!("seat {seat} at {}: {output:?}", self.now));
        self.history.early_outputs.extend(early);
    }
}

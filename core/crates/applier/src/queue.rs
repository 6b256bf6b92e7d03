//! The applier's fair queue of batches. Heartbeats go first, and then the scope that has had the least work lately.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use ponos_model::hash::{self, FixedMap};
use ponos_store::machine::Command;

use crate::batch::{self, Batch};
use crate::changes::Load;
use crate::server::MAX_AWAITED_REQUESTS;

/// Under overload, the workers of a scope get this many times the share of its producers: a task costs that much more to run than to add.
const WORKERS_SHARE: usize = 4;

/// A flow with less recent work, in weighted rows, is light.
const LIGHT_USAGE_ROWS: usize = 256;

/// The batches that a draft still takes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Admits {
    Heartbeats,
    LightFlows,
    All,
}

/// Batches that share one account of work.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Flow {
    scope: u64,
    is_from_workers: bool,
}

/// The requests that a page of the inbox has left out: see [`Inbox`](crate::server::Inbox).
#[derive(Default)]
pub(crate) struct Unread {
    pub(crate) objects: Arc<[Bytes]>,
    pub(crate) numbers: Option<(u64, u64)>,
}

pub(crate) struct Queued {
    pub(crate) batch: Batch,
    /// Its number in the inbox, unless it has come straight from this client.
    pub(crate) row: Option<u64>,
    /// See [`Inbox::behind`](crate::server::Inbox::behind), as of the poll that has brought it.
    pub(crate) behind: Arc<[Bytes]>,
    /// It waits until the requests up to this one are read.
    awaited_request: Option<u64>,
    /// Whether it waits for a fetch, and whether it ever has.
    pub(crate) is_stalled: bool,
    pub(crate) has_missed: bool,
    /// Absent for heartbeats.
    flow: Option<Flow>,
}

#[derive(Default)]
pub(crate) struct Queue {
    pub(crate) batches: Vec<Queued>,
    /// The recent work of each flow, in weighted rows.
    usage: FixedMap<Flow, usize>,
}

impl Queue {
    pub(crate) fn push(&mut self, batch: Batch, row: Option<u64>, unread: &Unread) {
        let commands = batch.commands.as_deref().unwrap_or_default();
        let flow = commands.iter().find(|command| !command.is_heartbeat()).map(|command| Flow {
            scope: hash::stable(command.scope().unwrap_or_default().as_bytes()),
            is_from_workers: matches!(command, Command::Pool(_, command) if command.is_routine()),
        });
        // If it were always turned back, producers that keep the inbox full would starve it.
        let awaited_request = unread
            .numbers
            .filter(|(first, last)| last.saturating_sub(*first) <= MAX_AWAITED_REQUESTS)
            .filter(|_| commands.iter().any(|command| batch::follows_any(command, &unread.objects)))
            .map(|(_, last)| last);
        let behind = if awaited_request.is_some() { Arc::default() } else { unread.objects.clone() };
        self.batches.push(Queued {
            batch,
            row,
            behind,
            awaited_request,
            is_stalled: false,
            has_missed: false,
            flow,
        });
    }

    /// Lets the batches go on whose requests are all read.
    pub(crate) fn note_requests(&mut self, unread: &Unread) {
        for queued in &mut self.batches {
            queued
                .awaited_request
                .take_if(|awaited| unread.numbers.is_none_or(|(first, _)| first > *awaited));
        }
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = u64> {
        self.batches.iter().filter_map(|queued| queued.row)
    }

    /// The place of the batch to apply next. The batches of a session keep their order. Returns `None` also if the best one waits for a fetch.
    pub(crate) fn next(&self, admits: Admits) -> Option<usize> {
        let mut sessions = BTreeSet::new();
        let firsts = self.batches.iter().enumerate().filter(|(_, queued)| {
            let id = queued.batch.header.id;
            let is_first = sessions.insert((id.client, id.deadline));
            is_first && queued.awaited_request.is_none()
        });
        let (place, best) = firsts
            .min_by_key(|(_, queued)| (queued.flow.map(|flow| self.usage.get(&flow)), queued.is_stalled))?;
        let needed = match best.flow {
            None => Admits::Heartbeats,
            Some(flow) if self.usage.get(&flow) < Some(&LIGHT_USAGE_ROWS) => Admits::LightFlows,
            Some(_) => Admits::All,
        };
        (!best.is_stalled && admits >= needed).then_some(place)
    }

    /// A batch has missed rows.
    pub(crate) fn stall(&mut self, place: usize, misses: usize) {
        self.batches[place].is_stalled = true;
        self.batches[place].has_missed = true;
        self.charge(place, misses);
    }

    /// Takes out a batch that is applied.
    pub(crate) fn finish(&mut self, place: usize, load: Load) -> Queued {
        self.charge(place, load.in_rows());
        self.batches.remove(place)
    }

    fn charge(&mut self, place: usize, rows: usize) {
        if let Some(flow) = self.batches[place].flow {
            let weight = if flow.is_from_workers { 1 } else { WORKERS_SHARE };
            *self.usage.entry(flow).or_default() += rows * weight;
        }
    }

    /// To be called after each commit.
    pub(crate) fn decay(&mut self) {
        self.usage.retain(|_, usage| {
            *usage = *usage * 3 / 4;
            *usage > 0
        });
    }
}

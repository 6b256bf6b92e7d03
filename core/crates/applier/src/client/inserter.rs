//! Decides which calls of a client are inserted as direct requests, which go to the driver, and when.

use std::collections::{BTreeMap, VecDeque};

use ponos_base::time::Instant;
use ponos_store::machine::direct::{DirectRequest, LimitId};

use crate::client::job::Job;

/// An insert ends with the request that reaches one of these.
const MAX_REQUESTS: usize = 256;
const MAX_BYTES: usize = 1 << 20;
/// From this many concurrent calls on, one batch is cheaper than a row for each.
const MIN_BULK_CALLS: usize = 32;

/// The calls of one client that change tasks.
#[derive(Default)]
pub(crate) struct Inserter {
    /// Each with its request, if it has one.
    pub(crate) queue: VecDeque<(Job, Option<DirectRequest>)>,
    pub(crate) is_inserting: bool,
    /// How many commands the driver has yet to answer: those that could have been requests, and the others.
    batched_plain: usize,
    batched_other: usize,
    /// The end of the pause that the last lag calls for.
    pub(crate) paused_until: Option<Instant>,
    pub(crate) last_insert: Option<Instant>,
    pub(crate) failed_until: Option<Instant>,
    /// The limits that have declined an insert, and until when that counts.
    pub(crate) bounding_limits: BTreeMap<LimitId, Instant>,
}

/// What happens to the first calls of the queue.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Next {
    Batch(usize),
    Insert(usize),
    Wait(Option<Instant>),
}

impl Inserter {
    pub(crate) const fn batched(&mut self, is_plain: bool) -> &mut usize {
        if is_plain { &mut self.batched_plain } else { &mut self.batched_other }
    }

    /// How many of the first calls fit into one insert.
    fn insertable(&self, now: Instant) -> usize {
        let is_bounding = |limit| self.bounding_limits.get(limit).is_some_and(|until| now < *until);
        let mut bytes = 0;
        let requests = self.queue.iter().take(MAX_REQUESTS).map_while(|(_, direct)| direct.as_ref());
        let fitting = requests.take_while(|direct| {
            let fits = bytes < MAX_BYTES;
            bytes += direct.request.data.len();
            fits && !direct.limits.iter().any(is_bounding)
        });
        fitting.count()
    }

    pub(crate) fn next(&self, now: Instant, may_insert: bool) -> Next {
        if self.queue.is_empty() {
            return Next::Wait(None);
        }
        let count = self.insertable(now);
        // With a mix of calls, to wait for each batch would take longer than to share it.
        if count == 0
            || !may_insert
            || self.batched_other > 0
            || self.failed_until.is_some_and(|until| now < until)
        {
            return Next::Batch(1);
        }
        match self.paused_until {
            Some(until) if now < until => Next::Wait(Some(until)),
            None if count >= MIN_BULK_CALLS => Next::Batch(count),
            _ if self.batched_plain > 0 => Next::Wait(None),
            _ => Next::Insert(count),
        }
    }
}

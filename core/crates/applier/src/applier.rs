//! The state of the client that has the turn. It does no I/O.
//!
//! Each batch is written to the cache as soon as it has run. So the cache is ahead of the server by the commit that is under way, and by
//! the draft of the next one. Answers leave only with their commit, and if one is not stored, all of this is dropped.

use std::collections::BTreeSet;

use ponos_store::machine::requests::Request;
use ponos_store::notice::{Channel, Notice};
use ponos_store::rows::Table;
use ponos_store::transaction::Moment;

use crate::batch::{self, Batch};
use crate::cache::Cache;
use crate::changes::Load;
use crate::draft::Draft;
use crate::offers::{Offers, Worker};
use crate::pacing::{Urgency, urgency_of};
use crate::queue::{Admits, Queue, Unread};
use crate::readahead::{self, MAX_MISSES, Misses};
use crate::server::{Commit, Flags, Inbox, Mark, Need, Part};
use crate::turn::{Applied, Run};

/// A draft takes only the batches of light flows from this [load](Load::in_rows) on. That is about 500 tasks, or 1 MB.
pub(crate) const FULL_LOAD_ROWS: usize = 4_096;
/// From this load on, it takes only heartbeats.
const MAX_LOAD_ROWS: usize = 4 * FULL_LOAD_ROWS;
/// A task takes up to three fetches: for its entry, its head and its body. All have to fit into the distance of the read-ahead.
const CLAIMS_PER_READ_AHEAD: usize = 192;
/// The most requests of a commit. A page of the inbox has fewer.
const MAX_REQUESTS: usize = 1_000;
/// The cache may grow this many times larger while a batch collects its rows. Otherwise a large one could lose them again and again.
const STALLED_CACHE_FACTOR: usize = 4;

#[derive(Default)]
pub(crate) struct Applier {
    /// The last commit that is stored.
    pub(crate) base: Mark,
    pub(crate) cache: Cache,
    /// The commit that is under way, or an empty one.
    sent: Draft,
    pub(crate) draft: Draft,
    queue: Queue,
    /// They go before all batches but heartbeats.
    requests: Vec<(u64, Request)>,
    are_requests_stalled: bool,
    /// The cursor that counts once they are applied.
    cursor: Option<String>,
    misses: Misses,
    offers: Offers,
    /// The last worker that has claimed tasks, and the number of all claims since the last read-ahead.
    last_claimer: Option<Worker>,
    claims: usize,
    /// A client of release 0.3.0 does not tell the server that it waits for results.
    pub(crate) has_met_old_client: bool,
}

impl Applier {
    /// Begins again behind this commit, with an empty cache.
    pub(crate) fn reset(&mut self, base: Mark) {
        *self = Self { base, has_met_old_client: self.has_met_old_client, ..Self::default() };
    }

    pub(crate) const fn has_work(&self) -> bool {
        !self.draft.is_empty() || !self.queue.batches.is_empty() || !self.requests.is_empty()
    }

    /// The urgency of its work.
    pub(crate) fn urgency(&self) -> Urgency {
        let has_run_all = self.queue.batches.is_empty() && self.requests.is_empty();
        let may_wait = has_run_all && !self.draft.is_empty() && !self.has_met_old_client;
        if may_wait { self.draft.urgency } else { Urgency::High }
    }

    /// Drops all that is not stored.
    pub(crate) fn abandon(&mut self) {
        if self.has_work() || !self.sent.is_empty() {
            self.reset(self.base);
        }
    }

    /// Queues the unseen requests and batches of an inbox page, and then this client's own batches.
    /// If that would exceed [`MAX_REQUESTS`], it queues nothing, and a later poll brings them again.
    pub(crate) fn receive(&mut self, mut inbox: Inbox, own: impl FnOnce() -> Vec<Batch>) {
        let applied = self.sent.requests.iter().chain(&self.draft.requests).map(|(number, _)| *number);
        let known: BTreeSet<_> = applied.chain(self.requests.iter().map(|(number, _)| *number)).collect();
        inbox.requests.retain(|(number, _)| !known.contains(number));
        if self.draft.requests.len() + self.requests.len() + inbox.requests.len() > MAX_REQUESTS {
            return;
        }
        self.requests.append(&mut inbox.requests);
        if self.requests.is_empty() {
            self.draft.cursor = inbox.cursor;
        } else {
            self.cursor = inbox.cursor;
        }
        if !inbox.behind.is_empty() {
            self.draft.urgency = Urgency::High;
        }
        let unread = Unread { objects: inbox.behind.into(), numbers: inbox.unread };
        self.queue.note_requests(&unread);
        let known: BTreeSet<_> =
            self.sent.batches.iter().chain(&self.draft.batches).copied().chain(self.queue.rows()).collect();
        for (row, submitted) in inbox.batches.iter().filter(|(row, _)| !known.contains(row)) {
            self.has_met_old_client |= submitted.flags.is_none();
            match batch::decode(submitted) {
                Some(batch) => self.queue.push(batch, Some(*row), &unread),
                None => self.draft.batches.push(*row),
            }
        }
        own().into_iter().for_each(|batch| self.queue.push(batch, None, &unread));
    }

    /// Takes in batches of this client that follow no requests.
    pub(crate) fn add_own(&mut self, batches: Vec<Batch>) {
        batches.into_iter().for_each(|batch| self.queue.push(batch, None, &Unread::default()));
    }

    /// The batches that the draft takes, if it is to end at this load.
    pub(crate) const fn admits(&self, max_rows: usize) -> Admits {
        match self.draft.load.in_rows() {
            rows if rows < max_rows => Admits::All,
            rows if rows < MAX_LOAD_ROWS => Admits::LightFlows,
            _ => Admits::Heartbeats,
        }
    }

    /// Runs the next batch, or the requests. Returns the load of that, or `None` if nothing can run.
    pub(crate) fn step(&mut self, moment: Moment, admits: Admits) -> Option<Load> {
        let may_run_batches = self.requests.is_empty() && self.misses.len() < MAX_MISSES;
        if let Some(place) = self.queue.next(if may_run_batches { admits } else { Admits::Heartbeats }) {
            return Some(self.run_batch(place, moment));
        }
        let may_run_requests = admits > Admits::Heartbeats && !self.are_requests_stalled;
        (may_run_requests && !self.requests.is_empty()).then(|| self.run_requests(moment))
    }

    fn run_batch(&mut self, place: usize, moment: Moment) -> Load {
        let queued = &self.queue.batches[place];
        let mut run = Run::new(&self.cache, moment);
        let outcome = run.batch(&queued.batch, &queued.behind, &self.offers);
        let applied = match run.finish() {
            Ok(applied) => applied,
            Err(mut misses) => {
                self.queue.stall(place, misses.len());
                self.misses.append(&mut misses);
                return Load::default();
            }
        };
        let header = queued.batch.header;
        let commands = queued.batch.commands.clone().unwrap_or_default();
        let wakes_worker = applied.notices.iter().any(Notice::wakes_worker);
        let urgency = if wakes_worker { Urgency::High } else { urgency_of(&commands, &outcome) };
        self.draft.urgency = self.draft.urgency.max(urgency);
        let load = self.merge(applied);
        commands.iter().for_each(|command| self.offers.hear(command, moment.now));
        let queued = self.queue.finish(place, load);
        self.draft.load += load;
        self.draft.batches.extend(queued.row);
        self.draft.headers.push(header);
        self.draft.outcomes.entry(header.id.client).or_default().push((header.id, outcome));
        if !queued.batch.has(Flags::POLLED) {
            self.draft.notified.insert(Channel(header.id.client));
        }
        load
    }

    fn run_requests(&mut self, moment: Moment) -> Load {
        let mut run = Run::new(&self.cache, moment);
        let taken: Vec<_> =
            self.requests.iter().map(|(number, request)| (*number, run.request(*number, request))).collect();
        let load = match run.finish() {
            Ok(applied) => self.merge(applied),
            Err(mut misses) => {
                self.are_requests_stalled = true;
                self.misses.append(&mut misses);
                return Load::default();
            }
        };
        self.draft.has_silent_request |= self.requests.iter().any(|(_, request)| !request.is_direct());
        self.draft.urgency = self.draft.urgency.max(Urgency::Normal);
        self.requests.clear();
        self.draft.requests.extend(taken);
        self.draft.cursor = self.cursor.take();
        load
    }

    /// Adds a run to the draft.
    fn merge(&mut self, applied: Applied) -> Load {
        if applied.claimed_tasks > 0 {
            self.claims += applied.claimed_tasks;
            self.last_claimer = applied.offers.last().map(|(worker, _)| worker.clone());
        }
        for (worker, offer) in applied.offers {
            // A worker that is idle after its sync has left no task behind.
            if offer.is_some() {
                self.draft.wakes.remove(&worker);
            }
            self.offers.set(worker, offer);
        }
        self.draft.add_notices(applied.notices);
        applied.new_tables.for_each(|table| self.cache.add_empty(Table(table)));
        let mut load = self.draft.changes.write(&applied.writes, &mut self.cache);
        load.bytes += applied.claimed_bytes;
        load
    }

    /// Now and then, notes the rows of the next claims as missed. They are then fetched before any worker waits for them.
    pub(crate) fn read_ahead(&mut self, moment: Moment) {
        let Some((worker, pool)) = self.last_claimer.take_if(|_| self.claims >= CLAIMS_PER_READ_AHEAD) else {
            return;
        };
        self.claims = 0;
        let mut run = Run::new(&self.cache, moment);
        run.prefetch(&pool, worker);
        self.misses.extend(run.finish().err().unwrap_or_default());
    }

    /// The rows to fetch. The work that has missed them runs again afterwards.
    pub(crate) fn take_needs(&mut self) -> Vec<Need> {
        self.are_requests_stalled = false;
        self.queue.batches.iter_mut().for_each(|queued| queued.is_stalled = false);
        readahead::needs(&self.cache, &std::mem::take(&mut self.misses))
    }

    /// Takes in rows as of the last stored commit, or of the one that is under way.
    pub(crate) fn fill(&mut self, needs: &[Need], parts: Vec<Part>) {
        for (need, mut part) in needs.iter().zip(parts) {
            self.sent.changes.patch(need, &mut part);
            self.draft.changes.patch(need, &mut part);
            self.cache.fill(need, part);
        }
    }

    /// Syncs for the workers that the draft would wake, as far as they have offers. Each may wake another.
    fn take_offers(&mut self, moment: Moment) {
        let mut served = BTreeSet::new();
        while let Some((worker, standby)) = self.draft.wakes.pop_first() {
            let may_serve = self.draft.load.in_rows() < FULL_LOAD_ROWS && served.insert(worker.clone());
            if let Some(offer) = self.offers.open(&worker, moment.now).filter(|_| may_serve)
                && let Some(applied) = Run::new(&self.cache, moment).take_offer(&worker.1, offer)
            {
                self.draft.recipients.push(offer.client);
                let load = self.merge(applied);
                self.draft.load += load;
            } else {
                self.draft.wake(worker, standby);
            }
        }
        self.offers.prune(moment.now);
    }

    /// Ends the draft, and begins the next one on top of it. The commit lacks its token and the next applier.
    pub(crate) fn seal(&mut self, moment: Moment, client: u64, own_channels: &[Channel]) -> Commit {
        debug_assert!(self.sent.is_empty(), "one commit is under way at a time");
        self.take_offers(moment);
        self.queue.decay();
        self.sent = std::mem::take(&mut self.draft);
        let mut commit = self.sent.commit(client, own_channels);
        if self.has_met_old_client {
            commit.announcement.channels.append(&mut commit.announcement.result_channels);
        }
        Commit { after: self.base, at: moment.now, first_left_batch: self.queue.rows().min(), ..commit }
    }

    /// The commit that was under way is stored. Returns its draft.
    pub(crate) fn confirm(&mut self, mark: Mark, cache_bytes: usize) -> Draft {
        self.base = mark;
        let is_collecting = self.queue.batches.iter().any(|queued| queued.has_missed);
        self.cache.tick(if is_collecting { cache_bytes * STALLED_CACHE_FACTOR } else { cache_bytes });
        std::mem::take(&mut self.sent)
    }
}

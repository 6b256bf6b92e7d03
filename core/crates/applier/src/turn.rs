//! One run of the machine on the cache: a batch, a page of requests, or the sync of an idle worker.
//!
//! A run with a miss is thrown away. It still goes on to its end, so that all misses that do not depend on each other are fetched together.

use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use bytes::Bytes;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::command::{self as pool, Pushed, Reply, Sync, Synced};
use ponos_pool_model::pool::worker::offer::may_push;
use ponos_store::machine::requests::{self, Request};
use ponos_store::machine::sessions::Rejection;
use ponos_store::machine::{self, Answer, Command, catalog, sessions};
use ponos_store::notice::{Event, Notice};
use ponos_store::object::Object;
use ponos_store::rows::{Buffer, Range, Snapshot, Table, Visitor};
use ponos_store::transaction::Moment;

use crate::batch::{self, Batch, Failure, Header, Outcome};
use crate::cache::{Cache, Miss};
use crate::offers::{Offer, Offers, Worker};
use crate::readahead::{MAX_MISSES, Misses, Reach};
use crate::server::Flags;

pub(crate) const TASKS_PER_SYNC: usize = 512;
/// A worker of release 0.3.0 recovers and sweeps no more than this at once.
const TASKS_PER_OLD_SYNC: usize = 64;
/// When the syncs of one batch have claimed this much, its other ones are turned back.
const MAX_CLAIMED_BYTES: usize = 2 << 20;

/// The result of a run without a miss.
#[derive(Default)]
pub(crate) struct Applied {
    pub(crate) writes: Buffer,
    /// The numbers of the tables that it has made.
    pub(crate) new_tables: std::ops::Range<u64>,
    pub(crate) notices: Vec<Notice>,
    /// The workers that have synced, with their new offers.
    pub(crate) offers: Vec<(Worker, Option<Offer>)>,
    pub(crate) claimed_tasks: usize,
    pub(crate) claimed_bytes: usize,
}

/// The cache as a snapshot that notes its misses.
struct Cached<'a> {
    cache: &'a Cache,
    misses: RefCell<Misses>,
    /// The tables from this one on are empty. Without this, each new object of a run would take a fetch of its own.
    unused: Table,
    /// That of a missed row.
    reach: Reach,
    tasks_per_sync: usize,
}

impl Cached<'_> {
    fn note(&self, table: Table, Miss(key): Miss, reach: Reach) -> Error {
        let mut misses = self.misses.borrow_mut();
        if misses.len() < MAX_MISSES {
            misses.insert((table, key), reach);
        }
        Error::internal("the row is not cached")
    }
}

impl Snapshot for Cached<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>> {
        if table >= self.unused {
            return Ok(None);
        }
        self.cache.get(table, key).map_err(|miss| self.note(table, miss, self.reach))
    }

    fn scan(&self, table: Table, range: Range<'_>, visit: Visitor<'_>) -> Result<()> {
        debug_assert!(!range.is_reversed, "only queries read backwards");
        if table >= self.unused {
            return Ok(());
        }
        self.cache
            .scan(table, range, visit)
            .map_err(|miss| self.note(table, miss, Reach::Rows(range.expected)))
    }

    fn tasks_per_sync(&self) -> usize {
        self.tasks_per_sync
    }
}

pub(crate) struct Run<'a> {
    base: Cached<'a>,
    moment: Moment,
    applied: Applied,
}

impl<'a> Run<'a> {
    pub(crate) fn new(cache: &'a Cache, moment: Moment) -> Self {
        let mut base = Cached {
            cache,
            misses: RefCell::default(),
            unused: Table(u64::MAX),
            reach: Reach::Neighbours,
            tasks_per_sync: TASKS_PER_SYNC,
        };
        base.unused = catalog::first_unused(&base).unwrap_or(base.unused);
        Self { base, moment, applied: Applied::default() }
    }

    pub(crate) fn finish(mut self) -> Result<Applied, Misses> {
        // The buffer has the counter only if a table was made.
        self.applied.new_tables =
            self.base.unused.0..catalog::first_unused(&self.applied.writes).map_or(0, |table| table.0);
        let misses = self.base.misses.into_inner();
        if misses.is_empty() { Ok(self.applied) } else { Err(misses) }
    }

    /// Applies a request. Returns the reason if it is refused.
    pub(crate) fn request(&mut self, number: u64, request: &Request) -> Option<String> {
        let applied = without_panic(|| {
            requests::apply(Some(&self.base), &mut self.applied.writes, self.moment, number, request)
        });
        applied
            .map(|notices| self.applied.notices.extend(notices))
            .err()
            .map(|error| error.message().to_owned())
    }

    pub(crate) fn batch(&mut self, batch: &Batch, behind: &[Bytes], offers: &Offers) -> Outcome {
        let Batch { header, flags, commands: Some(commands) } = batch else { return Outcome::Unknown };
        if let Some(rejection) = self.rejection(header) {
            return Outcome::Rejected(rejection);
        }
        if flags.is_none() {
            self.base.tasks_per_sync = TASKS_PER_OLD_SYNC;
        }
        let answers = commands.iter().map(|command| {
            if batch::follows_any(command, behind) {
                return Err(Failure::Behind);
            }
            self.command_of(batch, command, offers)
        });
        Outcome::Applied(answers.collect())
    }

    /// Counts a batch for its session, unless it is rejected.
    fn rejection(&mut self, header: &Header) -> Option<Rejection> {
        // The only error is a miss, and then the run is thrown away.
        let rejection =
            sessions::admit(&self.base, &mut self.applied.writes, self.moment, header.id, header.answered);
        rejection.ok().flatten().filter(|_| self.base.misses.borrow().is_empty())
    }

    fn command_of(&mut self, batch: &Batch, command: &Command, offers: &Offers) -> Result<Answer, Failure> {
        let Some((pool, sync)) = batch::sync_of(command) else { return Ok(self.apply(command)?) };
        if self.applied.claimed_bytes >= MAX_CLAIMED_BYTES {
            return Err(Failure::Behind);
        }
        let worker = (sync.worker, pool.clone());
        if let Some(crossed) = offers.get(&worker).and_then(|offer| offer.behind_pushes(sync)) {
            return Ok(match self.sync_for(pool, &crossed)? {
                Reply::Synced(synced) => {
                    self.push(pool, crossed, synced);
                    Reply::Done(()).into()
                }
                refusal => refusal.into(),
            });
        }
        let reply = self.sync(pool, sync, command)?;
        if let Reply::Synced(synced) = &reply {
            let offer = Offer::after(batch.header.id.client, sync, synced, Vec::new());
            self.applied.offers.push((worker, offer.filter(|_| batch.has(Flags::TAKES_PUSHES))));
        }
        Ok(reply.into())
    }

    /// Syncs for an idle worker. Returns `None` if it has to be woken instead.
    pub(crate) fn take_offer(mut self, pool: &Object, offer: &Offer) -> Option<Applied> {
        match self.sync_for(pool, offer).ok()? {
            Reply::Synced(synced) if may_push(&synced) => self.push(pool, offer.clone(), synced),
            _ => return None,
        }
        self.finish().ok()
    }

    fn push(&mut self, pool: &Object, Offer { client, next, mut pushes }: Offer, synced: Synced) {
        pushes.push(synced.claimed.len() as u32);
        self.applied.offers.push(((next.worker, pool.clone()), Offer::after(client, &next, &synced, pushes)));
        let pushed = Pushed { worker: next.worker, number: next.number, capacity: next.capacity, synced };
        self.applied
            .notices
            .push(Notice::Object(pool.clone(), Event::Pool(pool::Notice::Pushed(Box::new(pushed)))));
    }

    fn sync_for(&mut self, pool: &Object, offer: &Offer) -> Result<Reply> {
        let command = Command::Pool(pool.clone(), Arc::new(pool::Command::Sync(offer.next.clone())));
        self.sync(pool, &offer.next, &command)
    }

    fn sync(&mut self, pool: &Object, sync: &Sync, command: &Command) -> Result<Reply> {
        let answer = self.apply(command);
        if answer.is_err() && !self.base.misses.borrow().is_empty() {
            self.prefetch(pool, sync.worker);
        }
        let reply = answer?.try_into()?;
        if let Reply::Synced(synced) = &reply {
            self.applied.claimed_tasks += synced.claimed.len();
            self.applied.claimed_bytes += synced.claimed.iter().map(|task| task.body.len()).sum::<usize>();
        }
        Ok(reply)
    }

    /// Notes the rows that the next claims of a worker will miss.
    pub(crate) fn prefetch(&mut self, pool: &Object, worker: WorkerId) {
        self.base.reach = Reach::Row;
        drop(without_panic(|| machine::pool::prefetch(&self.base, self.moment, pool, worker)));
        self.base.reach = Reach::Neighbours;
    }

    fn apply(&mut self, command: &Command) -> Result<Answer> {
        let (answer, notices) = without_panic(|| {
            machine::apply(Some(&self.base), &mut self.applied.writes, self.moment, command)
        })?;
        self.applied.notices.extend(notices);
        Ok(answer)
    }
}

/// A bug in one command must not end every applier that tries it.
fn without_panic<T>(call: impl FnOnce() -> Result<T>) -> Result<T> {
    catch_unwind(AssertUnwindSafe(call))
        .unwrap_or_else(|_| Err(Error::internal("the engine has panicked in this call")))
}

//! A database as the server of a store.

use std::sync::atomic::{AtomicBool, AtomicI32, AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::{OptionFuture, join, select_ok};
use parking_lot::Mutex;
use ponos_applier::server::{
    Commit, Continuity, Fetched, Insert, Inserted, Need, Poll, Polled, Purpose, Requests, Server, Submitted,
};
use ponos_base::time::{self, Instant};
use ponos_engine::health::Access;
use ponos_model::error::{Error, ErrorCode, Result};
use ponos_store::backend::Reply;
use ponos_store::notice::{self, Notice};

use crate::calls::Calls;
use crate::connection::Connection;
use crate::database::Database;
use crate::test_clock::TestClock;
use crate::{migration, schema};

/// An answer that takes this long may be that of a commit whose wait for the replica was cancelled.
const SUSPICIOUS_DELAY: Duration = Duration::from_millis(500);
/// For how long a silent pooler is taken to be paused. Later it may have gone on to another server, without this client.
const MAX_PAUSE: Duration = Duration::from_secs(60);

/// The token of the last commit.
const LAST_TOKEN: &str = "SELECT numbers[4] FROM ponos.read_rows('{}', '{}', '{}', '{}', '{}', '{}', NULL)";

fn has_pushed_reply(message: &Bytes) -> bool {
    notice::decode(message.clone())
        .is_some_and(|notices| notices.iter().find_map(Notice::pushed_reply).is_some())
}

fn unknown_position() -> Error {
    Error::unavailable("another server may take the writes")
}

/// One client's use of a schema.
pub(crate) struct Postgres {
    pub(crate) database: Database,
    calls: Calls,
    test_clock: Option<TestClock>,
    format: AtomicI32,
    /// Whether the schema may have been replaced since its format was read.
    is_doubted: AtomicBool,
    run: AtomicU64,
    /// When the first batch was submitted since the last answer.
    submitted: Mutex<Option<Instant>>,
    polled: Mutex<Instant>,
}

impl Postgres {
    /// Connects. If it `migrates`, it creates the schema or brings it up to date.
    pub(crate) async fn open(database: Database, migrates: bool) -> Result<Self> {
        let format =
            migration::prepare(&database, migrates).await.map_err(|error| error.with_maybe_applied(false))?;
        if !database.is_direct() && database.connector.targets().direct.is_none() {
            ponos_engine::log!(
                info,
                "notifications do not arrive, so this client polls: behind a pooler, give listen_url"
            );
        }
        Ok(Self {
            calls: Calls::new(&database.schema),
            test_clock: database.has_test_clock.then(TestClock::default),
            database,
            format: AtomicI32::new(format),
            is_doubted: AtomicBool::new(false),
            run: AtomicU64::new(0),
            submitted: Mutex::default(),
            polled: Mutex::new(time::awake()),
        })
    }

    pub(crate) fn format(&self) -> i32 {
        self.format.load(Ordering::Relaxed)
    }

    /// Makes a call on a whole schema. A running client never creates one: a restore may be about to.
    async fn call<T>(&self, access: Access, call: impl Future<Output = Result<T>>) -> Result<T> {
        if self.is_doubted.load(Ordering::Relaxed) {
            match Box::pin(migration::prepare(&self.database, false)).await {
                Ok(format) => self.format.store(format, Ordering::Relaxed),
                Err(error) => {
                    return self.database.report(Access::Read, Err(error.with_maybe_applied(false)));
                }
            }
            self.is_doubted.store(false, Ordering::Relaxed);
        }
        let answer = match self.publish_test_clock().await {
            Ok(()) => call.await,
            Err(error) => Err(error.with_maybe_applied(false)),
        };
        // A restore grants the rights last, so a refusal may be its only sign.
        let may_be_restored =
            |error: &Error| error.has_code(ErrorCode::SchemaMissing) || error.has_code(ErrorCode::Forbidden);
        if answer.as_ref().is_err_and(may_be_restored) {
            self.is_doubted.store(true, Ordering::Relaxed);
        }
        self.database.report(access, answer)
    }

    async fn publish_test_clock(&self) -> Result<()> {
        let Some(clock) = &self.test_clock else { return Ok(()) };
        Box::pin(clock.publish(&self.database)).await
    }

    fn note_poll(&self, polled: &Polled) {
        *self.polled.lock() = time::awake();
        if ![0, polled.run].contains(&self.run.swap(polled.run, Ordering::Relaxed)) {
            self.is_doubted.store(true, Ordering::Relaxed);
            // The pooler may lead to another server now.
            self.database.listener.reset();
        }
    }

    async fn poll_confirmed(&self, poll: &Poll) -> Result<Polled> {
        self.database.listen(poll.interest).await?;
        let polled = self.calls.poll(&self.database, self.format(), poll).await?;
        self.note_poll(&polled);
        let has_answer = polled.messages.iter().any(|(channel, _)| channel.0 == poll.client);
        let is_late =
            has_answer && self.submitted.lock().is_some_and(|at| at + SUSPICIOUS_DELAY <= time::awake());
        let is_old = polled.head.age >= SUSPICIOUS_DELAY
            && (has_answer || polled.messages.iter().any(|(_, message)| has_pushed_reply(message)));
        if (is_late || is_old) && self.format() > 1 {
            self.calls.wait_for_replica(&self.database).await?;
        }
        if has_answer {
            *self.submitted.lock() = None;
        }
        Ok(polled)
    }

    async fn commit_and_poll(&self, commit: &Commit, then: &Poll) -> Result<Option<Polled>> {
        let Self { database, calls, .. } = self;
        // Without a pooler, the poll shares the round trip.
        let early_poll =
            OptionFuture::from(database.is_direct().then(|| calls.poll(database, self.format(), then)));
        let (stored, early) =
            join(calls.commit(database, self.format(), commit, then.client), early_poll).await;
        let is_stored = match stored {
            Err(error) if error.has_code(ErrorCode::LostRace) => false,
            stored => stored?,
        };
        // With `listen_url` it may have gone both ways, and lost the race against itself.
        if !is_stored && database.connector.targets().direct.is_none() {
            return Ok(None);
        }
        let has_commit = |polled: &Polled| polled.continuity == Continuity::Whole;
        // The early poll has overtaken a commit that has met a lock.
        let polled = match early.and_then(Result::ok).filter(has_commit) {
            Some(polled) => polled,
            None => calls
                .poll(database, self.format(), then)
                .await
                .map_err(|error| error.with_maybe_applied(true))?,
        };
        if !is_stored && !has_commit(&polled) {
            return Ok(None);
        }
        self.note_poll(&polled);
        *self.submitted.lock() = None;
        Ok(Some(polled))
    }

    async fn position(&self) -> Result<u64> {
        let direct =
            self.database.listener.connection().filter(|_| time::awake() < *self.polled.lock() + MAX_PAUSE);
        if let Some(direct) = direct {
            return self.position_by(&direct).await;
        }
        let link = self.database.connector.open_link().ok_or_else(unknown_position)?;
        // The commit that stands still may be this client's own, and a query may be long. So it asks on each connection.
        let questions = link.connections().map(|connection| Box::pin(self.position_by(connection)));
        Ok(select_ok(questions).await?.0)
    }

    async fn position_by(&self, connection: &Connection) -> Result<u64> {
        let obstacles = self.database.obstacles(connection).await?;
        if let Some(transaction) = obstacles.blocking_transaction() {
            return Ok(transaction);
        }
        if obstacles.may_be_replaced() {
            return Err(unknown_position());
        }
        let row = connection.ask(&schema::expand(LAST_TOKEN, &self.database.schema)).await?;
        row.try_get(0).map(i64::cast_unsigned).map_err(|_| unknown_position())
    }
}

impl Server for Postgres {
    fn submit(&self, batches: Vec<Submitted>, wakes: bool) -> Reply<'_, ()> {
        self.submitted.lock().get_or_insert_with(time::awake);
        Box::pin(self.call(Access::Write, async move {
            self.calls.submit(&self.database, self.format(), &batches, wakes).await
        }))
    }

    /// A test must not move the clock past a request.
    fn takes_direct_requests(&self) -> bool {
        self.format() >= schema::FORMAT && self.test_clock.is_none()
    }

    /// It reports no failure, because another call follows.
    fn insert<'a>(&'a self, insert: &'a Insert) -> Reply<'a, Inserted> {
        Box::pin(async {
            if self.is_doubted.load(Ordering::Relaxed) || self.database.health.has_outage() {
                return Ok(Inserted::Declined);
            }
            let inserted = self.calls.insert(&self.database, insert).await?;
            self.database.report(Access::Write, Ok(inserted))
        })
    }

    fn settle<'a>(&'a self, insert: &'a Insert) -> Reply<'a, bool> {
        Box::pin(self.call(Access::Write, self.calls.settle(&self.database, insert)))
    }

    fn waiting_requests<'a>(&'a self, which: &'a Requests) -> Reply<'a, Option<(u64, u64)>> {
        Box::pin(self.call(Access::Read, self.calls.waiting_requests(&self.database, which)))
    }

    fn poll<'a>(&'a self, poll: &'a Poll) -> Reply<'a, Polled> {
        Box::pin(self.call(Access::Read, self.poll_confirmed(poll)))
    }

    fn commit<'a>(&'a self, commit: &'a Commit, then: &'a Poll) -> Reply<'a, Option<Polled>> {
        Box::pin(self.call(Access::Write, Box::pin(self.commit_and_poll(commit, then))))
    }

    fn fetch<'a>(&'a self, needs: &'a [Need], purpose: Purpose) -> Reply<'a, Fetched> {
        Box::pin(self.call(Access::Read, self.calls.fetch(&self.database, needs, purpose)))
    }

    fn can_overlap(&self) -> bool {
        self.database.connector.open_link().is_some_and(|link| link.has_both_connections())
    }

    fn write_position(&self) -> Reply<'_, u64> {
        Box::pin(self.position())
    }

    fn clock_lead(&self) -> u64 {
        self.calls.clock_lead.load(Ordering::Relaxed)
    }

    fn has_test_clock(&self) -> bool {
        self.test_clock.is_some()
    }

    fn outage(&self) -> Option<Error> {
        self.database.health.cause()
    }
}

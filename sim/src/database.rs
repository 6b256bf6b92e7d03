//! Clients on a SQL server in simulated time: the real applier, on a model of the server, over lines that fail.
//!
//! A round trip takes a millisecond. A call can be lost, arrive after its caller has given up, or lose its answer.
#![allow(clippy::disallowed_methods, reason = "a simulation's clock is that of its paused runtime")]

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos::engine::stored::{Hub, StoredEngine};
use ponos::{Error, Ponos, Result, Settings};
use ponos_applier::model::Model;
use ponos_applier::server::{
    Commit, Fetched, Flags, Insert, Inserted, Interest, Need, Poll, PollMode, Polled, Purpose, Requests,
    Server, Submitted,
};
use ponos_applier::{Bell, Remote};
use ponos_store::backend::{Reply, Subscriber};
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, sleep_until, timeout_at};

use crate::deployment::BEGINNING;
use crate::fault::Fault;

const ROUND_TRIP: Duration = Duration::from_millis(1);

/// Counts of the server's work.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Costs {
    /// Statements. A commit and its poll count as one.
    pub calls: usize,
    /// Those of them that fetched rows.
    pub fetches: usize,
    /// Those of them that fetched rows for the applier.
    pub misses: usize,
    /// Those of them that stored direct requests.
    pub inserts: usize,
    /// Commits that were stored.
    pub commits: usize,
    /// The rows that these inserted and deleted.
    pub rows: usize,
    /// Commits that were refused.
    pub refused: usize,
    /// Those of them during which their client has read for the next one.
    pub refused_in_overlap: usize,
    /// Notifications, of which each wakes all sessions that listen.
    pub notifications: usize,
}

/// The server, and the latest line of each client.
#[derive(Debug)]
pub struct Database {
    /// Its tables.
    pub model: Mutex<Model>,
    /// Its work so far.
    pub costs: Mutex<Costs>,
    /// The offset of its clock, in milliseconds.
    pub clock_ahead: Mutex<i64>,
    /// Whether it refuses all writes, as while a table is locked.
    pub is_locked: Mutex<bool>,
    /// The time that it takes for a commit, and for each thousand of its rows.
    pub commit_time: Mutex<(Duration, Duration)>,
    /// Ends long polls.
    committed: Notify,
    began: Instant,
    lines: Mutex<BTreeMap<usize, Arc<Line>>>,
}

/// The fault of the next call that writes.
#[derive(Clone, Copy, Debug)]
pub enum Mishap {
    /// It is done, and its caller gets an error.
    AnswerLost,
    /// Its caller gets an error, and it is done this much later.
    Late(Duration),
}

/// The state of a line.
#[derive(Debug, Default)]
pub struct Condition {
    /// Until when its process stands still.
    pub paused_until: Option<Instant>,
    /// The extra delay of its round trips.
    pub distance: Duration,
    /// Whether its process has ended.
    pub is_killed: bool,
    /// Whether notifications are lost, as behind a pooler.
    pub is_deaf: bool,
    /// Whether its batches have a command that no other client knows.
    pub is_newer: bool,
    /// See [`Mishap`].
    pub mishap: Option<Mishap>,
    /// The extra delay of its commits alone, as on a narrow line.
    pub upload_time: Duration,
    /// The time that it takes to read a megabyte of messages.
    pub download_time: Duration,
    /// Whether the next notices that it reads are damaged.
    pub loses_notices: bool,
    /// That of its last poll.
    interest: Option<Interest>,
    has_overlapped: bool,
}

/// One client's way to the server.
#[derive(Debug)]
pub struct Line {
    /// Tests change it at will.
    pub condition: Mutex<Condition>,
    database: std::sync::Weak<Database>,
    bell: Arc<Bell>,
    client: u64,
}

impl Database {
    /// An empty one.
    #[must_use]
    pub fn new() -> Arc<Self> {
        let began = Instant::now();
        Arc::new(Self {
            model: Mutex::default(),
            costs: Mutex::default(),
            clock_ahead: Mutex::default(),
            is_locked: Mutex::default(),
            commit_time: Mutex::default(),
            committed: Notify::new(),
            began,
            lines: Mutex::default(),
        })
    }

    fn now(&self) -> u64 {
        (BEGINNING + self.began.elapsed().as_millis() as u64).saturating_add_signed(*self.clock_ahead.lock())
    }

    /// Starts the backend of a client, and kills an earlier one with its number.
    pub async fn backend(self: &Arc<Self>, number: usize, is_deaf: bool) -> Result<(Remote, Arc<Hub>)> {
        let hub = Arc::new(Hub::default());
        let bell = Arc::new(Bell::default());
        let condition = Mutex::new(Condition { is_deaf, ..Condition::default() });
        let line = Arc::new(Line {
            condition,
            database: Arc::downgrade(self),
            bell: bell.clone(),
            client: hub.id(),
        });
        self.kill(number);
        self.lines.lock().insert(number, line.clone());
        Ok((Remote::open(line, bell, hub.clone(), Duration::from_secs(5)).await?, hub))
    }

    /// The same, as a whole client.
    pub async fn open(self: &Arc<Self>, number: usize, is_deaf: bool) -> Result<Ponos> {
        let (backend, hub) = self.backend(number, is_deaf).await?;
        let settings = Settings::parse("postgres://simulated")?;
        let engine = StoredEngine::new(Arc::new(backend), hub, settings.max_value, settings.log_len);
        Ok(Ponos::with_engine(settings, Arc::new(engine)))
    }

    /// Changes the line of a client, if it has one.
    pub fn strike(&self, number: usize, change: impl FnOnce(&mut Condition)) {
        if let Some(line) = self.lines.lock().get(&number) {
            change(&mut line.condition.lock());
        }
    }

    /// Ends the process of a client at once.
    pub fn kill(&self, number: usize) {
        self.strike(number, |line| line.is_killed = true);
    }

    /// Stops the process of a client for a time.
    pub fn pause(&self, number: usize, time: Duration) {
        self.strike(number, |line| line.paused_until = line.paused_until.max(Some(Instant::now() + time)));
    }

    /// The number of the client that has the turn.
    pub fn applier(&self) -> Option<usize> {
        let applier = self.model.lock().head(0).applier;
        self.lines.lock().iter().find(|(_, line)| line.client == applier).map(|(number, _)| *number)
    }

    /// Has the faults of a case happen at their times. All end at `quiet`.
    pub(crate) async fn suffer(self: Arc<Self>, faults: Vec<(u64, Fault)>, quiet: u64) {
        for (at, fault) in faults {
            sleep_until(self.began + Duration::from_millis(at)).await;
            let time = Duration::from_millis(fault.length().min(quiet.saturating_sub(at)));
            let late = |bytes: usize| Mishap::Late(Duration::from_millis(10 * bytes as u64));
            match fault {
                Fault::Silence(client, ..) => self.pause(client, time),
                Fault::Cut(..) => self
                    .applier()
                    .into_iter()
                    .for_each(|client| self.pause(client, Duration::from_millis(600))),
                Fault::Break { client, up, bytes, .. } => {
                    self.strike(client, |line| {
                        line.mishap = Some(if up { late(bytes) } else { Mishap::AnswerLost });
                    });
                }
                _ => self.model.lock().restart(),
            }
        }
    }

    fn ring(&self, ring: impl Fn(&Bell)) {
        self.costs.lock().notifications += 1;
        self.lines
            .lock()
            .values()
            .filter(|line| line.listens_for(Interest::Notices))
            .for_each(|line| ring(&line.bell));
    }

    fn submit(&self, batches: Vec<Submitted>, wakes: bool) {
        let is_unhurried = |batch: &Submitted| batch.flags.unwrap_or_default().has(Flags::UNHURRIED);
        let is_hurried = !batches.iter().all(is_unhurried) || self.has_waiters();
        self.model.lock().submit(batches);
        if wakes && is_hurried {
            self.wake_applier();
        }
    }

    fn insert(&self, insert: &Insert) -> Inserted {
        let (inserted, wakes) = self.model.lock().insert(self.now(), insert);
        let is_stored = matches!(inserted, Inserted::Stored { .. });
        self.costs.lock().inserts += usize::from(is_stored);
        if wakes || (is_stored && self.has_waiters()) {
            self.wake_applier();
        }
        inserted
    }

    fn wake_applier(&self) {
        if self.model.lock().commits_in_progress == 0 {
            self.ring(Bell::submitted);
        }
    }

    fn has_waiters(&self) -> bool {
        self.has_line(|line| line.listens_for(Interest::Results))
    }

    fn has_line(&self, is_wanted: impl Fn(&Line) -> bool) -> bool {
        // A client that was dropped has closed its connections.
        self.lines.lock().values().any(|line| Arc::strong_count(line) > 1 && is_wanted(line))
    }

    fn poll(&self, poll: &Poll) -> Polled {
        let mut polled = self.model.lock().poll(self.now(), poll);
        polled.has_no_waiters = !self.has_waiters();
        // An applier behind a pooler holds no lock to wait for.
        polled.can_wait &=
            self.has_line(|line| line.client == polled.head.applier && line.listens_for(Interest::Nothing));
        polled
    }

    fn commit(&self, commit: &Commit, took: Duration) -> bool {
        let is_connected = |client: &u64| {
            self.has_line(|line| line.client == *client && line.listens_for(Interest::Notices))
        };
        let began = self.now() - took.as_millis() as u64;
        if !commit.recipients.iter().all(is_connected) || !self.model.lock().commit(began, commit) {
            self.costs.lock().refused += 1;
            return false;
        }
        self.committed.notify_waiters();
        let announcement = &commit.announcement;
        let has_awaited_results = !announcement.result_channels.is_empty() && self.has_waiters();
        if announcement.is_needed() || has_awaited_results {
            self.ring(|bell| bell.committed(commit.mark().number, announcement));
        }
        let mut costs = self.costs.lock();
        costs.commits += 1;
        costs.rows += commit.inserted.len() + commit.deleted.len();
        true
    }
}

fn broken() -> Error {
    Error::unavailable("the connection is broken").with_maybe_applied(true)
}

impl Line {
    fn listens_for(&self, interest: Interest) -> bool {
        let condition = self.condition.lock();
        !condition.is_deaf && !condition.is_killed && condition.interest >= Some(interest)
    }

    async fn wait_and_poll(&self, poll: &Poll) -> Result<Polled> {
        let (database, mut polled) =
            self.call(|database| Ok((database.clone(), database.poll(poll)))).await?;
        let began = Instant::now();
        while let PollMode::Long(longest) = poll.mode
            && polled.can_wait
            && polled.messages.is_empty()
            && began.elapsed() < longest
        {
            _ = timeout_at(began + longest, database.committed.notified()).await;
            polled = Polled { server_time: began.elapsed(), ..database.poll(poll) };
        }
        let bytes: usize = polled.messages.iter().map(|(_, message)| message.len()).sum();
        let download_time = self.condition.lock().download_time.mul_f64(bytes as f64 / 1e6);
        if !download_time.is_zero() {
            sleep(download_time).await;
        }
        self.end_of_pause().await;
        let mut condition = self.condition.lock();
        for (_, message) in polled.messages.iter_mut().filter(|(channel, _)| channel.0 != self.client) {
            if std::mem::take(&mut condition.loses_notices) {
                message.truncate(1);
            }
        }
        if condition.is_killed { Err(broken()) } else { Ok(polled) }
    }

    /// Lets the time of a commit pass, and returns the server's share of it.
    async fn wait_for_commit(&self, commit: &Commit) -> Duration {
        let Some(database) = self.database.upgrade() else { return Duration::ZERO };
        let (fixed, per_thousand_rows) = *database.commit_time.lock();
        let time = fixed + per_thousand_rows * (commit.inserted.len() + commit.deleted.len()) as u32 / 1_000;
        let upload_time = self.condition.lock().upload_time;
        if !upload_time.is_zero() {
            sleep(upload_time).await;
        }
        if !time.is_zero() {
            database.model.lock().commits_in_progress += 1;
            sleep(time).await;
            database.model.lock().commits_in_progress -= 1;
        }
        time
    }

    async fn end_of_pause(&self) {
        while let Some(end) = { self.condition.lock().paused_until.filter(|end| *end > Instant::now()) } {
            sleep_until(end).await;
        }
    }

    /// Makes a call. A process may stop before it, and before it gets the answer.
    async fn call<T>(&self, call: impl FnOnce(Arc<Database>) -> Result<T>) -> Result<T> {
        self.end_of_pause().await;
        let distance = self.condition.lock().distance;
        sleep(ROUND_TRIP + distance).await;
        let database =
            self.database.upgrade().filter(|_| !self.condition.lock().is_killed).ok_or_else(broken)?;
        database.costs.lock().calls += 1;
        let answer = call(database);
        self.end_of_pause().await;
        answer.and_then(|answer| if self.condition.lock().is_killed { Err(broken()) } else { Ok(answer) })
    }

    async fn write<T>(&self, write: impl FnOnce(&Database) -> T + Send + 'static) -> Result<T> {
        self.call(|database| {
            if *database.is_locked.lock() {
                return Err(Error::unavailable("a table is locked"));
            }
            let mishap = self.condition.lock().mishap.take();
            match mishap {
                None => return Ok(write(&database)),
                Some(Mishap::AnswerLost) => drop(write(&database)),
                Some(Mishap::Late(delay)) => drop(tokio::spawn(async move {
                    sleep(delay).await;
                    write(&database);
                })),
            }
            Err(broken())
        })
        .await
    }
}

impl Server for Line {
    fn submit(&self, mut batches: Vec<Submitted>, wakes: bool) -> Reply<'_, ()> {
        if self.condition.lock().is_newer {
            batches.iter_mut().for_each(|batch| batch.data = [&batch.data[..], &[127]].concat().into());
        }
        Box::pin(self.write(move |database| database.submit(batches, wakes)))
    }

    fn takes_direct_requests(&self) -> bool {
        true
    }

    fn insert<'a>(&'a self, insert: &'a Insert) -> Reply<'a, Inserted> {
        let insert = insert.clone();
        Box::pin(self.write(move |database| database.insert(&insert)))
    }

    fn settle<'a>(&'a self, insert: &'a Insert) -> Reply<'a, bool> {
        let receipt = insert.receipt;
        Box::pin(self.write(move |database| database.model.lock().settle(receipt)))
    }

    fn waiting_requests<'a>(&'a self, which: &'a Requests) -> Reply<'a, Option<(u64, u64)>> {
        Box::pin(self.call(|database| Ok(database.model.lock().span_of(which))))
    }

    fn poll<'a>(&'a self, poll: &'a Poll) -> Reply<'a, Polled> {
        self.condition.lock().interest = Some(poll.interest);
        self.condition.lock().has_overlapped |= poll.mode == PollMode::Overlapped;
        self.bell.connected(self.listens_for(Interest::Notices));
        Box::pin(self.wait_and_poll(poll))
    }

    fn commit<'a>(&'a self, commit: &'a Commit, then: &'a Poll) -> Reply<'a, Option<Polled>> {
        let commit = commit.clone();
        let then = then.clone();
        self.condition.lock().has_overlapped = false;
        Box::pin(async move {
            let took = self.wait_for_commit(&commit).await;
            let polled = self
                .write(move |database| database.commit(&commit, took).then(|| database.poll(&then)))
                .await?;
            if polled.is_none()
                && let Some(database) = self.database.upgrade()
            {
                database.costs.lock().refused_in_overlap += usize::from(self.condition.lock().has_overlapped);
            }
            Ok(polled)
        })
    }

    fn can_overlap(&self) -> bool {
        self.condition.lock().interest > Some(Interest::Nothing)
    }

    fn fetch<'a>(&'a self, needs: &'a [Need], purpose: Purpose) -> Reply<'a, Fetched> {
        Box::pin(self.call(move |database| {
            database.costs.lock().fetches += 1;
            database.costs.lock().misses += usize::from(matches!(purpose, Purpose::Turn | Purpose::Overlap));
            Ok(database.model.lock().fetch(database.now(), needs, purpose))
        }))
    }
}

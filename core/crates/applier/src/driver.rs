//! The one task of a client. It sends commands, hands answers and notices over, and applies the inbox while it has the turn.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use ponos_base::time::settable::Poller;
use ponos_base::time::{self, Instant};
use ponos_model::backoff::doubled;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_store::notice::{self, Channel};
use ponos_store::transaction::Moment;

use crate::batch::{self, Fitness, Outcome, Outcomes, Rank};
use crate::cache::Cache;
use crate::outbox::Outbox;
use crate::pace::{Backlog, Pace, Step};
use crate::server::{Commit, Continuity, Head, Inbox, KEPT, Mark, NOBODY, Poll, Polled, Purpose, VACANT};
use crate::shared::Shared;
use crate::turn::{self, Applied, Batch};

/// The most bytes of the applier's cache.
const CACHE: usize = 32 << 20;
/// The first and the longest pause after a failure, in milliseconds.
const BACKOFF: (u64, u64) = (10, 250);
/// For how long a heartbeat makes a client a worker, and a refusal keeps it from stepping in for others.
const REMEMBERED: Duration = Duration::from_secs(30);
/// For how long a channel stays subscribed that is not needed any more. A caller that waits for one task after another needs it again.
const LINGER: Duration = Duration::from_secs(5);
/// The machine's time stands still while the server's is behind it by less than this. Further back, it follows.
const MAX_CLOCK_ROLLBACK_MS: u64 = 60_000;

pub(crate) struct Driver {
    shared: Arc<Shared>,
    outbox: Outbox,
    pace: Pace,
    /// The last commit whose messages were handed over.
    reached: Option<Mark>,
    head: Head,
    run: u64,
    /// The inbox as of the head, while this client may make the next commit.
    inbox: Option<Inbox>,
    /// Whether it has a command that is newer than its last poll, and must not overtake a request that came between the two.
    is_inbox_old: bool,
    has_polled_for_order: bool,
    /// Its shortest round trip lately, in milliseconds.
    round_trip: u64,
    /// The rows as of the commit `cached`.
    cache: Cache,
    cached: Mark,
    /// Its channels, sorted, and when those were last dropped that it does not need.
    channels: Vec<Channel>,
    pruned: Instant,
    /// Since when it listens.
    listening: Option<Instant>,
    last_heartbeat: Option<Instant>,
    last_refusal: Option<Instant>,
    /// The wall clock at its last poll. The other one stands still while the machine sleeps.
    polled_at: u64,
    /// The number of steps in a row that have failed.
    failures: u32,
    /// With `clock=test`, what makes that clock wait for the server.
    poller: Option<Arc<Poller>>,
}

impl Driver {
    pub(crate) fn new(shared: Arc<Shared>) -> Self {
        let client = shared.subscriber.id();
        let now = time::awake();
        Self {
            outbox: Outbox::new(client, shared.timeout, now),
            pace: Pace::new(client, now),
            reached: None,
            head: Head::default(),
            run: 0,
            inbox: None,
            is_inbox_old: false,
            has_polled_for_order: false,
            round_trip: u64::MAX,
            cache: Cache::default(),
            cached: Mark::default(),
            channels: Vec::new(),
            pruned: now,
            listening: None,
            last_heartbeat: None,
            last_refusal: None,
            polled_at: 0,
            failures: 0,
            poller: shared.server.has_test_clock().then(Poller::register),
            shared,
        }
    }

    /// Learns the server's clock and its last commit.
    pub(crate) async fn begin(&mut self) -> Result<()> {
        self.subscribe(time::awake());
        self.poll(None).await
    }

    /// Works until the client is closed.
    pub(crate) async fn run(mut self) {
        loop {
            let is_closing = self.shared.is_closed.load(Ordering::SeqCst);
            let step = self.next_step();
            if is_closing && (self.outbox.is_empty() || self.failures > 1) {
                return self.resign().await;
            }
            if let Err(error) = self.take(step).await {
                self.fail(&error).await;
            }
            // A server in memory never makes it wait.
            tokio::task::coop::consume_budget().await;
        }
    }

    fn next_step(&mut self) -> Step {
        let now = time::awake();
        for job in std::mem::take(&mut *self.shared.jobs.lock()) {
            self.last_heartbeat = job.command.is_heartbeat().then_some(now).or(self.last_heartbeat);
            self.outbox.push(job);
        }
        self.subscribe(now);
        self.outbox.expire(now);
        if let Some(poller) = &self.poller {
            self.pace.must_poll |= poller.take_request();
            self.outbox.end_skipped_session(self.shared.clock.now());
        }
        let has_slept = time::wall_ms().abs_diff(self.polled_at) > time::whole_ms(KEPT);
        self.pace.must_poll |= !self.outbox.is_empty() && (has_slept || self.pace.is_stale(now));
        // More commands would call for another poll, and so on for ever.
        if !std::mem::take(&mut self.has_polled_for_order) && !self.pace.must_poll {
            self.is_inbox_old |= self.outbox.seal(now, self.shared.clock.now());
        }
        self.pace.inbox = self.inbox.as_ref().map(|inbox| !inbox.is_empty());
        let has_unsubmitted = self.outbox.has_unsubmitted();
        let backlog = self.outbox.open_since().map(|since| Backlog { since, has_unsubmitted });
        self.pace.must_apply &= backlog.is_some();
        self.has_polled_for_order = self.is_inbox_old && self.inbox.is_some();
        self.pace.must_poll |= self.has_polled_for_order;
        self.pace.next(now, self.shared.bell.rings(), backlog)
    }

    /// Updates its rank and its channels. Returns whether it has a new channel.
    fn subscribe(&mut self, now: Instant) -> bool {
        let Shared { subscriber, bell, has_new_listener, .. } = &*self.shared;
        self.listening = subscriber.is_listening().then(|| self.listening.unwrap_or(now));
        self.pace.rank = match (self.listening, self.last_heartbeat) {
            (None, _) => Rank::Caller,
            (_, Some(at)) if now < at + REMEMBERED => Rank::Worker,
            _ => Rank::Listener,
        };
        let prunes = now >= self.pruned + LINGER;
        if !has_new_listener.swap(false, Ordering::SeqCst) && !prunes {
            return false;
        }
        let mut channels = subscriber.channels();
        channels.push(Channel(self.pace.client));
        let has_grown = channels.iter().any(|channel| self.channels.binary_search(channel).is_err());
        if prunes {
            self.pruned = now;
        } else {
            channels.append(&mut self.channels);
        }
        channels.sort_unstable();
        channels.dedup();
        bell.set_channels(&channels);
        self.channels = channels;
        // The bell may have passed over a commit for the new channel.
        self.pace.must_poll |= has_grown;
        has_grown
    }

    async fn take(&mut self, step: Step) -> Result<()> {
        if let Some(poller) = &self.poller
            && let Step::Wait(until) = step
            && self.outbox.is_empty()
            && self.pace.neglected.is_none()
        {
            poller.rest(until, &self.shared.bell.wake).await;
            return Ok(());
        }
        match step {
            Step::Poll(patience) => self.poll(patience).await,
            Step::Submit => self.submit().await,
            Step::Resubmit => {
                self.outbox.repeat();
                self.submit().await
            }
            Step::Apply => self.apply().await,
            Step::Wait(None) => {
                self.shared.bell.wake.notified().await;
                Ok(())
            }
            Step::Wait(Some(until)) => {
                tokio::select! {
                    biased;
                    () = self.shared.bell.wake.notified() => {}
                    () = time::sleep_awake(until) => {}
                }
                Ok(())
            }
        }
    }

    async fn fail(&mut self, error: &Error) {
        let now = time::awake();
        tracing::debug!(%error, "a call to the server has failed");
        self.failures += 1;
        self.inbox = None;
        self.pace.must_poll = true;
        self.pace.neglected = None;
        if matches!(error.kind(), ErrorKind::Unavailable | ErrorKind::Timeout) {
            self.outbox.repeat();
            self.outbox.fail_unsent(now, self.shared.timeout / 2, error);
            self.outbox.fail_waiting(now, self.shared.timeout / 2, error);
        } else {
            self.last_refusal = (!error.is_outage()).then_some(now);
            self.outbox.abandon(error);
            self.outbox.fail_waiting(now, Duration::ZERO, error);
        }
        // The first failure is mostly a connection that is made again at once.
        if self.failures == 2 {
            self.shared.subscriber.lost();
        }
        let pause = Duration::from_millis(doubled(BACKOFF.0, BACKOFF.1, self.failures));
        time::sleep_awake(now + time::jitter(pause)).await;
    }

    async fn submit(&mut self) -> Result<()> {
        self.pace.submitted = time::awake();
        let submitted = self.shared.server.submit(self.outbox.submit(self.fitness())).await;
        if submitted.as_ref().err().is_none_or(Error::maybe_applied) {
            self.outbox.mark_sent();
        }
        submitted
    }

    const fn fitness(&self) -> Fitness {
        Fitness { rank: self.pace.rank, round_trip: self.round_trip }
    }

    fn request(&self, after: Option<Mark>, patience: Option<Duration>) -> Poll {
        self.shared.bell.reset();
        Poll { after, client: self.pace.client, channels: self.channels.clone(), patience }
    }

    async fn poll(&mut self, patience: Option<Duration>) -> Result<()> {
        let asked = time::steady_ms();
        self.is_inbox_old = false;
        let polled = self.shared.server.poll(&self.request(self.reached, patience)).await?;
        self.round_trip = (time::steady_ms() - asked).min(self.round_trip.saturating_add(1));
        self.receive(asked, polled);
        Ok(())
    }

    fn receive(&mut self, asked: u64, mut polled: Polled) {
        let now = time::awake();
        self.shared.clock.observe(asked, polled.now);
        self.inbox = None;
        // It lacks the messages of a channel that was added meanwhile.
        if self.subscribe(now) {
            return;
        }
        let is_whole = self.deliver(std::mem::take(&mut polled.messages), now);
        if self.has_missed(polled.continuity, now) | !is_whole | (std::mem::take(&mut self.failures) > 1) {
            self.shared.subscriber.missed();
        }
        if let Some(poller) = &self.poller
            && self.head.mark != polled.head.mark
        {
            poller.note_commit();
        }
        self.reached = Some(polled.reached);
        self.head = polled.head;
        self.run = polled.run;
        self.polled_at = time::wall_ms();
        let pace = &mut self.pace;
        pace.polled = now;
        pace.reached = polled.reached.number;
        pace.must_poll = polled.reached != polled.head.mark;
        pace.was_vacant = polled.head.applier == NOBODY || polled.head.age >= VACANT;
        // The delay of an event begins when its request is applied, which has to be before a test moves the clock.
        let minds_requests = self.listening.is_some() || self.poller.is_some();
        let may_step_in = minds_requests && self.last_refusal.is_none_or(|at| now >= at + REMEMBERED);
        pace.neglected = (polled.has_requests && may_step_in).then(|| pace.neglected.unwrap_or(now));
        let has_work = self.outbox.open_since().is_some() || pace.neglected.is_some();
        let keeps_turn = polled.head.applier == pace.client || has_work;
        self.inbox = polled.inbox.filter(|_| keeps_turn && !pace.must_poll);
        if self.inbox.is_some() {
            pace.neglected = None;
        } else if self.cached != polled.head.mark {
            self.cache = Cache::default();
        }
    }

    /// Hands over the notices of messages, and then their answers. Returns whether all could be read.
    fn deliver(&mut self, messages: Vec<(Channel, bytes::Bytes)>, now: Instant) -> bool {
        let mut outcomes = Outcomes::new();
        let mut is_whole = true;
        for (channel, message) in messages {
            self.pace.active = now;
            if channel.0 == self.pace.client {
                outcomes.extend(batch::decode_outcomes(&message));
            } else if let Some(notices) = notice::decode(message) {
                self.shared.subscriber.notify(&notices);
            } else {
                is_whole = false;
            }
        }
        self.settle(outcomes);
        is_whole
    }

    fn settle(&mut self, outcomes: Outcomes) {
        for (id, outcome) in outcomes {
            self.pace.races_lost = 0;
            self.pace.must_apply |= outcome == Outcome::Unknown;
            self.outbox.settle(id, outcome);
        }
    }

    /// Whether the subscriber may lack notices.
    fn has_missed(&self, continuity: Continuity, now: Instant) -> bool {
        match continuity {
            Continuity::Whole => false,
            // Commits that are trimmed are older than a listener that has just begun.
            Continuity::Trimmed => {
                self.listening.is_some_and(|since| since <= self.pace.polled || now >= since + KEPT / 2)
            }
            Continuity::Forked => {
                self.shared.subscriber.forked();
                true
            }
        }
    }

    /// Applies the inbox and its own batches, and commits.
    async fn apply(&mut self) -> Result<()> {
        let inbox = self.inbox.take().unwrap_or_default();
        let received: Vec<_> = inbox.batches.iter().filter_map(|(_, bytes)| batch::decode(bytes)).collect();
        let foreign: Vec<Batch<'_>> =
            received.iter().map(|batch| (batch.header, batch.commands.as_deref())).collect();
        let Some((mut turn, at)) = self.run_turn(&inbox, &foreign).await? else {
            self.lose_race();
            return Ok(());
        };
        // If the answer to the commit is lost, so are these. The callers then repeat their commands, as on any engine.
        let own = turn.outcomes.remove(&self.pace.client).unwrap_or_default();
        let better = foreign
            .iter()
            .map(|(header, _)| header)
            .find(|header| header.fitness.is_better_than(self.fitness()));
        let commit = Commit {
            after: self.head.mark,
            token: Mark::new_token(self.run),
            applier: better.map_or(self.pace.client, |better| better.id.client),
            at,
            batches: inbox.batches.iter().map(|(number, _)| *number).collect(),
            cursor: inbox.cursor.clone(),
            ..turn.changes(&self.cache)
        };
        let asked = time::steady_ms();
        let stored = self.shared.server.commit(&commit, &self.request(Some(commit.mark()), None)).await;
        let Some(polled) = stored.inspect_err(|error| self.note_failed_commit(error))? else {
            self.lose_race();
            return Ok(());
        };
        self.finish(&commit, &turn, !inbox.requests.is_empty());
        self.settle(own);
        self.receive(asked, polled);
        Ok(())
    }

    fn note_failed_commit(&mut self, error: &Error) {
        if error.maybe_applied() {
            self.outbox.mark_sent();
        }
    }

    /// Runs the machine until it has all rows, and returns its time too. Returns `None` if another client has committed meanwhile.
    async fn run_turn(&mut self, inbox: &Inbox, foreign: &[Batch<'_>]) -> Result<Option<(Applied, u64)>> {
        if self.cached != self.head.mark {
            self.cache = Cache::default();
            self.cached = self.head.mark;
        }
        let batches: Vec<_> = foreign.iter().copied().chain(self.outbox.batches(self.fitness())).collect();
        loop {
            let clock = self.shared.clock.now();
            let now = if self.head.at.saturating_sub(clock) < MAX_CLOCK_ROLLBACK_MS {
                clock.max(self.head.at)
            } else {
                clock
            };
            let needs = match turn::run(&self.cache, Moment { now, run: self.run }, inbox, &batches) {
                Ok(turn) => return Ok(Some((turn, now))),
                Err(needs) => needs,
            };
            let fetched = self.shared.server.fetch(&needs, Purpose::Turn).await?;
            if fetched.head != self.head.mark {
                return Ok(None);
            }
            needs.iter().zip(fetched.parts).for_each(|(need, part)| self.cache.fill(need, part));
        }
    }

    /// Takes in a commit that is stored.
    fn finish(&mut self, commit: &Commit, turn: &Applied, had_requests: bool) {
        turn.update(&mut self.cache);
        self.cache.tick(CACHE);
        self.cached = commit.mark();
        self.reached = Some(commit.mark());
        let now = time::awake();
        self.pace.committed = now;
        self.pace.active = now;
        self.pace.requested = if had_requests { now } else { self.pace.requested };
        self.pace.races_lost = 0;
        self.pace.must_apply = false;
        self.shared.subscriber.notify(&turn.notices);
    }

    fn lose_race(&mut self) {
        self.pace.races_lost += 1;
        self.pace.must_poll = true;
    }

    /// Leaves the turn vacant, so that nobody waits for this client.
    async fn resign(&mut self) {
        self.outbox.abandon(&Error::closed("the client is closed; open a new one"));
        if self.head.applier == self.pace.client && self.failures == 0 && !self.shared.bell.rings().is_cut {
            let commit = Commit {
                after: self.head.mark,
                token: Mark::new_token(self.run),
                applier: NOBODY,
                at: self.head.at,
                ..Commit::default()
            };
            drop(self.shared.server.commit(&commit, &self.request(None, None)).await);
        }
    }
}

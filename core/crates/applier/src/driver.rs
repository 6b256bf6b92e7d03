//! The one task of a client. It sends commands, hands answers and notices over, and applies the inbox while it has the turn.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use ponos_base::time::settable::Poller;
use ponos_base::time::{self, Instant};
use ponos_model::backoff::doubled;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::command::{Claimed, Synced};
use ponos_pool_model::pool::records::Task;
use ponos_store::notice::{self, Channel, Notice};

use crate::applier::Applier;
use crate::batch::{self, Fitness, Outcome, Outcomes, Rank};
use crate::client::deferrals::Deferrals;
use crate::client::lane::Lane;
use crate::client::outbox::Outbox;
use crate::client::pace::{Pace, Step};
use crate::client::speed::Speed;
use crate::pacing::only_reports_successes;
use crate::server::{Continuity, Flags, Head, Interest, KEPT, Mark, NOBODY, Poll, PollMode, Polled, VACANT};
use crate::shared::Shared;

mod commits;

/// The first and the longest pause after a failure, in milliseconds.
const BACKOFF: (u64, u64) = (10, 250);
/// For how long a heartbeat makes a client a worker, and a refusal keeps it from stepping in for others.
const REMEMBERED: Duration = Duration::from_secs(30);
/// For how long a channel stays subscribed that is not needed any more. A caller that waits for one task after another needs it again.
const LINGER: Duration = Duration::from_secs(5);
/// A heartbeat wakes the applier only this soon after a call, as when a worker joins. Others wait for its next poll.
const URGENT_HEARTBEAT_PERIOD: Duration = Duration::from_millis(100);

/// A heartbeat that has waited this long for the driver shows a congested line. Calls then leave the line to it, for as long at most.
const CONGESTION_TIME: Duration = Duration::from_millis(300);

/// For this long after a sign that the end of a task starts another one, ends wake the applier.
const HURRIED_FOR: Duration = Duration::from_millis(100);

/// A poll that is under way.
struct Asked {
    poll: Poll,
    /// Its place among the polls of this client, from 1 on.
    number: u64,
    /// When it began, by two clocks.
    at: Instant,
    steady_ms: u64,
}

pub(crate) struct Driver {
    shared: Arc<Shared>,
    outbox: Outbox,
    pace: Pace,
    /// The last commit whose messages were handed over.
    reached: Option<Mark>,
    head: Head,
    run: u64,
    /// Whether this client may make the next commit.
    has_turn: bool,
    applier: Applier,
    /// The machine's time in its last run.
    machine_time: u64,
    /// Before this, the applier does not work while its commit is under way.
    overlaps_from: Instant,
    polls: u64,
    speed: Speed,
    deferrals: Deferrals,
    interest: Interest,
    /// See [`Polled::has_no_waiters`].
    has_no_waiters: bool,
    /// Its channels, sorted, and when those were last dropped that it does not need.
    channels: Vec<Channel>,
    pruned: Instant,
    /// Since when it listens.
    listening: Option<Instant>,
    last_call: Instant,
    last_wait_for_results: Instant,
    congested_until: Instant,
    /// Until when the ends of its tasks wake the applier.
    hurried_until: Instant,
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
            has_turn: false,
            applier: Applier::default(),
            machine_time: 0,
            overlaps_from: now,
            polls: 0,
            speed: Speed::new(now),
            deferrals: Deferrals::default(),
            interest: Interest::Nothing,
            has_no_waiters: false,
            last_call: now,
            last_wait_for_results: now,
            congested_until: now,
            hurried_until: now,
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
        self.poll(None, PollMode::Short).await
    }

    /// Works until the client is closed.
    pub(crate) async fn run(mut self) {
        loop {
            let is_closing = self.shared.is_inserter_done.load(Ordering::SeqCst);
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
        self.follow_inserts();
        self.take_jobs(now);
        self.subscribe(now);
        self.outbox.lanes().for_each(|lane| lane.expire(now));
        if let Some(poller) = &self.poller {
            self.pace.must_poll |= poller.take_request();
            self.outbox.lanes().for_each(|lane| lane.end_skipped_session(self.shared.clock.now()));
        }
        let has_slept = time::wall_ms().abs_diff(self.polled_at) > time::whole_ms(KEPT);
        self.pace.must_poll |= !self.outbox.is_empty() && (has_slept || self.pace.is_stale(now));
        if !self.pace.must_poll {
            self.seal_batches(now);
        }
        self.read_hints(now);
        self.pace.held_until = self.holds_draft_until(now);
        self.pace.inbox = self.has_turn.then(|| self.applier.has_work() && self.pace.held_until.is_none());
        let backlog = self.outbox.backlog();
        self.pace.must_apply &= backlog.is_some();
        self.pace.next(now, self.shared.bell.rings(), backlog)
    }

    /// A client that only inserts does not poll. It has to know a recent commit all the same, to notice when the server loses it.
    fn follow_inserts(&mut self) {
        let head = self.shared.head_at_insert.lock().take();
        let needs_no_messages = self.listening.is_none() && self.outbox.is_empty() && !self.has_turn;
        if let Some(head) = head.filter(|head| needs_no_messages && head.number > self.pace.reached) {
            self.reached = Some(head);
            self.pace.reached = head.number;
        }
    }

    fn take_jobs(&mut self, now: Instant) {
        for job in std::mem::take(&mut *self.shared.jobs.lock()) {
            if job.command.is_heartbeat() {
                self.last_heartbeat = Some(now);
                if now >= job.since + CONGESTION_TIME {
                    self.congested_until = now + CONGESTION_TIME;
                }
            } else {
                self.last_call = now;
            }
            self.outbox.push(job);
        }
    }

    fn seal_batches(&mut self, now: Instant) {
        let clock = self.shared.clock.now();
        self.outbox.heartbeats.seal(now, clock, self.polls + 1);
        let waits_for_heartbeat = now < self.congested_until && !self.outbox.heartbeats.is_empty();
        if !waits_for_heartbeat {
            self.outbox.calls.seal(now, clock, self.polls + 1);
        }
        if self.has_turn {
            let fitness = self.fitness();
            self.applier.add_own(self.outbox.lanes().flat_map(|lane| lane.lend(fitness, 0)).collect());
        }
    }

    fn read_hints(&mut self, now: Instant) {
        for (commit, hint) in self.shared.bell.take_hints() {
            // An applier learns by any such commit that it has lost the turn.
            if commit > self.pace.reached
                && (self.has_turn || self.deferrals.note(hint, &*self.shared.subscriber, now))
            {
                self.shared.bell.ring(commit);
            }
        }
        self.pace.deferred = self.deferrals.due();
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
        let interest = match self.listening {
            None => Interest::Nothing,
            Some(_) if subscriber.awaits_results() => Interest::Results,
            Some(_) => Interest::Notices,
        };
        self.pace.must_poll |= interest > self.interest;
        // A client that has once waited for a result must not keep all commits urgent.
        if interest == Interest::Results {
            self.last_wait_for_results = now;
        } else if self.interest == Interest::Results && now >= self.last_wait_for_results + LINGER {
            self.interest = Interest::Notices;
            self.pace.must_poll = true;
        }
        self.interest = self.interest.max(interest);
        self.shared.awaits_results.store(self.interest == Interest::Results, Ordering::Relaxed);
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
            Step::Poll(patience) => self.poll(patience, PollMode::Short).await,
            Step::LongPoll(patience, mode) => self.poll(patience, mode).await,
            Step::Submit => self.submit().await,
            Step::Resubmit => {
                self.outbox.lanes().for_each(Lane::repeat);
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
                let now = time::awake();
                self.speed.note_delay(now.saturating_duration_since(until), now);
                Ok(())
            }
        }
    }

    async fn fail(&mut self, error: &Error) {
        let now = time::awake();
        tracing::debug!(%error, "a call to the server has failed");
        self.failures += 1;
        self.drop_turn();
        self.pace.must_poll = true;
        self.pace.neglected = None;
        if matches!(error.kind(), ErrorKind::Unavailable | ErrorKind::Timeout) {
            for lane in self.outbox.lanes() {
                lane.repeat();
                lane.fail_unsent(now, self.shared.timeout / 2, error);
                lane.fail_waiting(now, self.shared.timeout / 2, error);
            }
        } else {
            self.last_refusal = (!error.is_outage()).then_some(now);
            for lane in self.outbox.lanes() {
                lane.abandon(error);
                lane.fail_waiting(now, Duration::ZERO, error);
            }
        }
        // The first failure is mostly a connection that is made again at once.
        if self.failures == 2 {
            self.shared.subscriber.lost();
        }
        let pause = Duration::from_millis(doubled(BACKOFF.0, BACKOFF.1, self.failures));
        time::sleep_awake(now + time::jitter(pause)).await;
    }

    async fn submit(&mut self) -> Result<()> {
        let now = time::awake();
        self.pace.submitted = now;
        let is_notified = self.shared.bell.rings().works;
        let has_calls = self.outbox.calls.backlog().is_some_and(|backlog| backlog.has_unsubmitted);
        let waits = has_calls && self.pace.can_wait;
        let wakes = has_calls || now < self.last_call + URGENT_HEARTBEAT_PERIOD || self.poller.is_some();
        let is_unhurried =
            now >= self.hurried_until && self.outbox.calls.are_all_unsubmitted(only_reports_successes);
        let flags = Flags::default()
            .with(Flags::UNHURRIED, has_calls && is_unhurried && self.poller.is_none())
            .with(Flags::POLLED, waits || !is_notified)
            .with(Flags::TAKES_PUSHES, is_notified);
        let fitness = self.fitness();
        let batches = self.outbox.lanes().flat_map(|lane| lane.submit(fitness, flags)).collect();
        let since = self.outbox.backlog().map_or(now, |backlog| backlog.since);
        let asked = waits
            .then(|| self.ask(self.reached, self.pace.patience(since, now), self.pace.long_poll(since, now)));
        // The poll for the answer shares the round trip.
        let polling = async { Some(self.shared.server.poll(&asked.as_ref()?.poll).await) };
        let (submitted, polled) = tokio::join!(biased; self.shared.server.submit(batches, wakes), polling);
        if submitted.as_ref().err().is_none_or(Error::maybe_applied) {
            self.outbox.lanes().for_each(Lane::mark_sent);
        }
        submitted?;
        if let Some((asked, polled)) = asked.zip(polled.transpose()?) {
            self.receive(&asked, polled);
        }
        Ok(())
    }

    fn fitness(&self) -> Fitness {
        Fitness { rank: self.pace.rank, delay_ms: self.speed.delay_ms(time::awake()) }
    }

    /// Begins a poll.
    fn ask(&mut self, after: Option<Mark>, patience: Option<Duration>, mode: PollMode) -> Asked {
        if mode != PollMode::Overlapped {
            self.shared.bell.reset();
            self.deferrals = Deferrals::default();
        }
        self.polls += 1;
        let poll = Poll {
            after,
            client: self.pace.client,
            channels: self.channels.clone(),
            patience,
            interest: self.interest,
            mode,
        };
        Asked { poll, number: self.polls, at: time::awake(), steady_ms: time::steady_ms() }
    }

    async fn poll(&mut self, patience: Option<Duration>, mode: PollMode) -> Result<()> {
        let asked = self.ask(self.reached, patience, mode);
        let polled = self.shared.server.poll(&asked.poll).await?;
        let now = time::awake();
        self.speed.note_round_trip((now - asked.at).saturating_sub(polled.server_time), now);
        self.receive(&asked, polled);
        Ok(())
    }

    fn receive(&mut self, asked: &Asked, mut polled: Polled) {
        let now = time::awake();
        self.shared.clock.observe(asked.steady_ms, polled.now);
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
        self.update_pace(&asked.poll, &polled, now);
        if self.applier.base != polled.head.mark || self.run != polled.run {
            self.drop_turn();
            self.applier.reset(polled.head.mark);
            self.machine_time = 0;
        }
        self.reached = Some(polled.reached);
        self.head = polled.head;
        self.has_no_waiters = polled.has_no_waiters;
        self.run = polled.run;
        self.shared.run.store(polled.run, Ordering::Relaxed);
        self.polled_at = time::wall_ms();
        let has_work = self.outbox.backlog().is_some() || self.pace.neglected.is_some();
        let keeps_turn = polled.head.applier == self.pace.client || has_work;
        match polled.inbox.filter(|_| keeps_turn && polled.reached == polled.head.mark) {
            Some(inbox) => self.take_inbox(asked, inbox),
            None => self.drop_turn(),
        }
    }

    fn update_pace(&mut self, poll: &Poll, polled: &Polled, now: Instant) {
        let pace = &mut self.pace;
        pace.polled = now;
        pace.head_age = polled.head.age;
        pace.reached = polled.reached.number;
        pace.must_poll = polled.reached != polled.head.mark || poll.interest < self.interest;
        pace.can_wait = polled.can_wait;
        pace.is_backlogged = polled.is_backlogged;
        if polled.is_busy {
            pace.busy = Some(now);
        }
        if poll.mode == PollMode::Short {
            pace.server_time = polled.server_time;
        }
        pace.was_vacant =
            polled.head.applier == NOBODY || (polled.head.age >= VACANT && !pace.was_busy_lately(now));
        // The delay of an event begins when its request is applied, which has to be before a test moves the clock.
        let minds_requests = self.listening.is_some() || self.poller.is_some();
        let may_step_in = minds_requests && self.last_refusal.is_none_or(|at| now >= at + REMEMBERED);
        pace.neglected = (polled.has_requests && may_step_in).then(|| pace.neglected.unwrap_or(now));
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
                notices
                    .iter()
                    .filter_map(Notice::pushed_reply)
                    .for_each(|synced| self.note_claims(synced, true));
                self.shared.subscriber.notify(&notices);
            } else {
                is_whole = false;
            }
        }
        self.settle(outcomes);
        is_whole
    }

    /// Notes whether the ends of these tasks may start others. A worker that gets tasks in the reply to its own sync has a backlog,
    /// a limit or a line of one key.
    fn note_claims(&mut self, synced: &Synced, is_pushed: bool) {
        let has_followers = |claimed: &Claimed| {
            Task::decode(claimed.id.clone(), claimed.head.clone()).is_none_or(|task| task.head.has_followers)
        };
        if synced.more || synced.claimed.iter().any(|claimed| !is_pushed || has_followers(claimed)) {
            self.hurried_until = time::awake() + HURRIED_FOR;
        }
    }

    fn settle(&mut self, outcomes: Outcomes) {
        for (id, outcome) in outcomes {
            self.pace.races_lost = 0;
            self.pace.must_apply |= outcome == Outcome::Unknown;
            outcome.sync_replies().for_each(|synced| self.note_claims(synced, false));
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
}

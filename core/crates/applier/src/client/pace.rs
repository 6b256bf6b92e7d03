//! When a client polls, submits and takes the turn. None of this matters for safety.

use std::time::Duration;

use ponos_base::time::Instant;

use crate::batch::Rank;
use crate::client::bell::Rings;
use crate::pacing::END_PAUSE;
use crate::server::{COMMIT_INTERVAL, PollMode, VACANT};

const fn ms(count: u64) -> Duration {
    Duration::from_millis(count)
}

/// The time that a worker waits for an applier that commits nothing. Other clients wait half as long again.
const PATIENCE: Duration = ms(250);
/// The poll interval of a listener that gets notifications, in case one is lost.
const CHECK: Duration = ms(1_000);
/// That of a client that waits for an answer.
const CHECK_WAITING: Duration = ms(100);
/// After this long without an answer, batches are submitted again: a server that crashes loses them.
const RESUBMIT: Duration = ms(1_000);
/// The same while the inbox has a backlog, which copies would only lengthen.
const RESUBMIT_IN_BACKLOG: Duration = ms(3_000);
/// The most patience that a slow server adds.
const MAX_EXTRA_PATIENCE: Duration = ms(1_000);
/// A poll of this age says nothing about the server's clock and turn.
const STALE: Duration = ms(10_000);

const MIN_LONG_POLL: Duration = ms(50);
/// A long poll of a worker holds up its heartbeats.
const WORKER_LONG_POLL: Duration = ms(125);
/// A server may log each wait for a lock that takes a second.
const MAX_LONG_POLL: Duration = ms(900);

/// The next step of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// With the patience of [`Poll`](crate::server::Poll).
    Poll(Option<Duration>),
    LongPoll(Option<Duration>, PollMode),
    Submit,
    /// Submits all open batches again.
    Resubmit,
    Apply,
    /// Until then, or until the bell or a caller wakes it.
    Wait(Option<Instant>),
}

/// The state of a client, as far as its next step depends on it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pace {
    pub(crate) client: u64,
    pub(crate) rank: Rank,
    /// The number of the last commit that it has read.
    pub(crate) reached: u64,
    /// Whether it may make the next commit, and then whether its applier has work for now.
    pub(crate) inbox: Option<bool>,
    /// When its applier has to commit a draft that it holds back.
    pub(crate) held_until: Option<Instant>,
    /// The age of the newest commit at its last poll.
    pub(crate) head_age: Duration,
    /// Whether the turn was vacant at its last poll.
    pub(crate) was_vacant: bool,
    /// See [`Polled`](crate::server::Polled) for these two.
    pub(crate) can_wait: bool,
    pub(crate) is_backlogged: bool,
    /// When it last saw the server work for the applier.
    pub(crate) busy: Option<Instant>,
    /// The time that the server has spent on its last short poll.
    pub(crate) server_time: Duration,
    /// When a [deferred poll](crate::client::deferrals) is due.
    pub(crate) deferred: Option<Instant>,
    /// Whether it has to poll before all else.
    pub(crate) must_poll: bool,
    /// Whether the applier cannot read its batches.
    pub(crate) must_apply: bool,
    /// The number of times in a row that another client has committed first.
    pub(crate) races_lost: u32,
    /// When it last polled, submitted, committed, and saw a message or a batch.
    pub(crate) polled: Instant,
    pub(crate) submitted: Instant,
    pub(crate) committed: Instant,
    pub(crate) active: Instant,
    /// When it last saw the request of a user's transaction, as the applier.
    pub(crate) requested: Instant,
    /// Since when requests wait that no applier takes.
    pub(crate) neglected: Option<Instant>,
}

/// The open batches of a client.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Backlog {
    pub(crate) since: Instant,
    pub(crate) has_unsubmitted: bool,
    /// Whether its own applier lacks one.
    pub(crate) has_unlent: bool,
    /// Whether an answer will come without a notification.
    pub(crate) is_polled: bool,
}

impl Pace {
    pub(crate) const fn new(client: u64, now: Instant) -> Self {
        Self {
            client,
            rank: Rank::Caller,
            reached: 0,
            inbox: None,
            held_until: None,
            head_age: Duration::ZERO,
            was_vacant: false,
            can_wait: false,
            is_backlogged: false,
            busy: None,
            server_time: Duration::ZERO,
            deferred: None,
            must_poll: true,
            must_apply: false,
            races_lost: 0,
            polled: now,
            submitted: now,
            committed: now,
            active: now,
            requested: now,
            neglected: None,
        }
    }

    pub(crate) fn is_stale(&self, now: Instant) -> bool {
        now >= self.polled + STALE
    }

    pub(crate) fn next(&self, now: Instant, rings: Rings, backlog: Option<Backlog>) -> Step {
        let waits_since = backlog.map(|backlog| backlog.since).into_iter().chain(self.neglected).min();
        let patience = waits_since.and_then(|since| self.patience(since, now));
        let poll_at = |at: Instant| if at <= now { Step::Poll(patience) } else { Step::Wait(Some(at)) };
        let is_cut = rings.is_cut && (self.rank > Rank::Caller || waits_since.is_some());
        match (self.inbox, backlog) {
            _ if self.must_poll || is_cut => Step::Poll(patience),
            (Some(true), _) => Step::Apply,
            // Its own batch must not overtake a request that has come since the last poll.
            (Some(false), Some(Backlog { has_unlent: true, .. })) => Step::Poll(patience),
            // Notifications can follow each other so closely that it would only poll.
            (None, Some(Backlog { has_unsubmitted: true, .. })) if !self.was_vacant && !self.must_apply => {
                Step::Submit
            }
            _ if rings.commit > self.reached => Step::Poll(patience),
            (Some(false), _) if rings.has_batch => Step::Poll(patience),
            (Some(false), _) => {
                let promised = self.after_head(COMMIT_INTERVAL).or_else(|| self.after_head(END_PAUSE));
                let next = [self.held_until, promised, self.inbox_poll(rings)].into_iter().flatten().min();
                next.map_or(Step::Wait(None), poll_at)
            }
            (None, _) if waits_since.is_some() && (self.was_vacant || self.must_apply) => {
                Step::Poll(patience)
            }
            (None, Some(backlog)) if now >= self.resubmit_at(backlog.since) => Step::Resubmit,
            (None, Some(Backlog { is_polled: true, since, .. })) if self.can_wait => {
                Step::LongPoll(patience, self.long_poll(since, now))
            }
            (None, _) => {
                let is_notified = rings.works && backlog.is_none_or(|backlog| !backlog.is_polled);
                let next = self.message_poll(is_notified, waits_since).into_iter().chain(self.deferred).min();
                next.map_or(Step::Wait(None), poll_at)
            }
        }
    }

    /// When this time has passed since the newest commit began, unless it had at the last poll.
    pub(crate) fn after_head(&self, time: Duration) -> Option<Instant> {
        (self.head_age < time).then(|| self.polled + time.saturating_sub(self.head_age))
    }

    /// A poll that waits for an answer for as long as this client, which waits since then, would not take the turn anyway.
    pub(crate) fn long_poll(&self, since: Instant, now: Instant) -> PollMode {
        let last_commit = self.polled.checked_sub(self.head_age).unwrap_or(since);
        let impatient = since.max(last_commit).max(self.busy.unwrap_or(since)) + self.own_patience();
        let longest = if self.rank == Rank::Worker { WORKER_LONG_POLL } else { MAX_LONG_POLL };
        PollMode::Long(impatient.saturating_duration_since(now).clamp(MIN_LONG_POLL, longest))
    }

    /// For how long the applier must have committed nothing, for a client to take the turn that waits since then.
    pub(crate) fn patience(&self, since: Instant, now: Instant) -> Option<Duration> {
        let own = self.own_patience();
        if self.must_apply {
            Some(Duration::ZERO)
        } else if self.was_busy_lately(now) && !self.was_vacant {
            None
        } else {
            Some(if now >= since + own { own.min(VACANT) } else { VACANT })
        }
    }

    /// The age of a commit counts from its start, so a slow one looks old as soon as it is stored.
    pub(crate) fn was_busy_lately(&self, now: Instant) -> bool {
        self.busy.is_some_and(|busy| now < busy + self.own_patience())
    }

    /// Each client has its own, so that the first to step in spares the others the race.
    fn own_patience(&self) -> Duration {
        let usual = if self.rank == Rank::Worker { PATIENCE } else { PATIENCE * 3 / 2 };
        let for_slow_server = (self.server_time * 4).min(MAX_EXTRA_PATIENCE);
        (usual + ms(self.client % 64)) * (1 << self.races_lost.min(2)) + for_slow_server
    }

    /// The pause doubles.
    fn resubmit_at(&self, since: Instant) -> Instant {
        let least = if self.is_backlogged { RESUBMIT_IN_BACKLOG } else { RESUBMIT };
        self.submitted + self.submitted.saturating_duration_since(since).max(least)
    }

    /// When an applier with nothing to do polls. Users' transactions ring no bell.
    fn inbox_poll(&self, rings: Rings) -> Option<Instant> {
        if self.rank == Rank::Caller && self.polled >= self.committed + VACANT {
            return None;
        }
        let idle = |since| self.polled.saturating_duration_since(since);
        let for_requests = (idle(self.requested) / 100).clamp(ms(5), ms(50));
        let for_batches = (idle(self.active) / 20).max(ms(2));
        Some(self.polled + if rings.works { for_requests } else { for_requests.min(for_batches) })
    }

    /// When any other client does.
    fn message_poll(&self, is_notified: bool, waits_since: Option<Instant>) -> Option<Instant> {
        let idle = |since| self.polled.saturating_duration_since(since);
        let pause = match waits_since {
            Some(since) if is_notified => {
                let impatient = since + self.own_patience();
                let check = self.polled + CHECK_WAITING;
                return Some(if impatient > self.polled { impatient.min(check) } else { check });
            }
            Some(since) => (idle(since) / 4).clamp(ms(2), ms(50)),
            None if self.rank == Rank::Caller => return None,
            None if is_notified => CHECK,
            None => (idle(self.active) / 10).clamp(ms(5), ms(100)),
        };
        Some(self.polled + pause)
    }
}

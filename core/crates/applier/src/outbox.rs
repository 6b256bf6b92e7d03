//! The commands of a client that have no answer yet.
//!
//! They wait until they are sealed into a numbered batch. That stays open, and is submitted as often as needed, until it has its
//! outcome or its session ends. So an error that invites a retry comes only when the first attempt cannot follow the second.

use std::collections::VecDeque;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::time::{self, Instant};
use ponos_model::error::{Error, Result};
use ponos_store::machine::sessions::{BatchId, Rejection};
use ponos_store::machine::{Answer, Command};
use tokio::sync::oneshot;

use crate::batch::{self, Failure, Fitness, Header, Outcome};
use crate::turn::Batch;

/// A batch ends with the command that reaches one of these.
const BATCH_COMMANDS: usize = 256;
const BATCH_BYTES: usize = 1 << 20;
/// The most open batches.
const OPEN: usize = 4;
/// For how long a session takes new batches.
const SESSION: Duration = Duration::from_secs(10);

pub(crate) type Caller = oneshot::Sender<Result<Answer>>;

/// A command that is in no batch yet.
pub(crate) struct Job {
    pub(crate) command: Command,
    pub(crate) caller: Caller,
    pub(crate) since: Instant,
}

struct Open {
    number: u64,
    commands: Vec<Command>,
    /// The bytes of the commands.
    encoded: Vec<u8>,
    /// Each with the time of its call.
    callers: Vec<(Caller, Instant)>,
    sealed: Instant,
    is_submitted: bool,
    /// Whether the server may have it, or its writes.
    may_be_stored: bool,
}

#[derive(Clone, Copy)]
struct Session {
    began: Instant,
    /// The id of its last batch.
    last: BatchId,
    /// Whether it has ended early, or has not begun.
    is_abandoned: bool,
}

pub(crate) struct Outbox {
    timeout: Duration,
    session: Session,
    /// Heartbeats, which go first, and all other commands.
    waiting: [VecDeque<Job>; 2],
    open: VecDeque<Open>,
}

fn maybe_applied(message: &str) -> Error {
    Error::unavailable(message).with_maybe_applied(true)
}

/// The error of a call that would have to wait too long for requests.
pub(crate) fn behind() -> Error {
    Error::unavailable(
        "tasks or events that transactions have committed before this call are not applied yet: try again",
    )
}

impl Outbox {
    pub(crate) const fn new(client: u64, timeout: Duration, now: Instant) -> Self {
        let session =
            Session { began: now, last: BatchId { client, deadline: 0, number: 0 }, is_abandoned: true };
        Self { timeout, session, waiting: [VecDeque::new(), VecDeque::new()], open: VecDeque::new() }
    }

    pub(crate) fn push(&mut self, job: Job) {
        self.waiting[usize::from(!job.command.is_heartbeat())].push_back(job);
    }

    fn has_waiting(&self) -> bool {
        self.waiting.iter().any(|jobs| !jobs.is_empty())
    }

    pub(crate) fn is_empty(&self) -> bool {
        !self.has_waiting() && self.open.is_empty()
    }

    /// Since when the oldest open batch waits.
    pub(crate) fn open_since(&self) -> Option<Instant> {
        self.open.front().map(|open| open.sealed)
    }

    pub(crate) fn has_unsubmitted(&self) -> bool {
        self.open.iter().any(|open| !open.is_submitted)
    }

    /// Fails the commands that have waited too long, and the batches of a session that has ended.
    pub(crate) fn expire(&mut self, now: Instant) {
        if !self.open.is_empty() && now > self.session.began + SESSION + self.timeout {
            self.abandon(&maybe_applied("the server has not answered in time"));
        }
        if self.waiting.iter().filter_map(VecDeque::front).any(|job| job.since + self.timeout <= now) {
            self.fail_waiting(now, self.timeout, &Error::timeout("the command could not be sent in time"));
        }
    }

    /// Fails the commands that have waited for a batch for this long.
    pub(crate) fn fail_waiting(&mut self, now: Instant, waited: Duration, error: &Error) {
        for jobs in &mut self.waiting {
            while let Some(job) = jobs.pop_front_if(|job| job.since + waited <= now) {
                drop(job.caller.send(Err(error.again().with_maybe_applied(false))));
            }
        }
    }

    /// Fails the open batches if the server has certainly got none, and all have waited this long. Their callers then know that nothing happens.
    pub(crate) fn fail_unsent(&mut self, now: Instant, waited: Duration, error: &Error) {
        if !self.open.is_empty()
            && self.open.iter().all(|open| !open.may_be_stored && open.sealed + waited <= now)
        {
            self.abandon(error);
        }
    }

    /// Fails all open batches, and ends their session.
    pub(crate) fn abandon(&mut self, error: &Error) {
        self.session.is_abandoned = true;
        self.open.drain(..).for_each(|open| open.fail(error));
    }

    /// Lets the session take no more batches if it is too old by the server's time, which a test can skip.
    pub(crate) fn end_skipped_session(&mut self, clock: u64) {
        self.session.is_abandoned |= clock + time::whole_ms(self.timeout) > self.session.last.deadline;
    }

    /// Puts waiting commands into batches. `clock` is the server's time. Returns whether one of them has to follow requests.
    pub(crate) fn seal(&mut self, now: Instant, clock: u64) -> bool {
        if self.session.is_abandoned || now >= self.session.began + SESSION {
            if !self.open.is_empty() || !self.has_waiting() {
                return false;
            }
            let deadline =
                (clock + time::whole_ms(SESSION + self.timeout)).max(self.session.last.deadline + 1);
            let last = BatchId { deadline, number: 0, ..self.session.last };
            self.session = Session { began: now, last, is_abandoned: false };
        }
        let mut follows_requests = false;
        while self.has_waiting() && self.open.len() < OPEN {
            self.session.last.number += 1;
            let open = self.next_batch(now);
            follows_requests |= open.commands.iter().any(|command| !command.follows_requests_to().is_empty());
            self.open.push_back(open);
        }
        follows_requests
    }

    fn next_batch(&mut self, now: Instant) -> Open {
        let mut open = Open {
            number: self.session.last.number,
            commands: Vec::new(),
            encoded: Vec::new(),
            callers: Vec::new(),
            sealed: now,
            is_submitted: false,
            may_be_stored: false,
        };
        while open.commands.len() < BATCH_COMMANDS
            && open.encoded.len() < BATCH_BYTES
            && let Some(job) = self.waiting.iter_mut().find_map(VecDeque::pop_front)
        {
            open.encoded = batch::append(open.encoded, &job.command);
            open.commands.push(job.command);
            open.callers.push((job.caller, job.since));
        }
        open
    }

    fn header(&self, open: &Open, fitness: Fitness) -> Header {
        let answered = self.open.front().map_or(0, |first| first.number - 1);
        Header { id: BatchId { number: open.number, ..self.session.last }, answered, fitness }
    }

    /// The open batches, for this client's own turn.
    pub(crate) fn batches(&self, fitness: Fitness) -> impl Iterator<Item = Batch<'_>> {
        self.open.iter().map(move |open| (self.header(open, fitness), Some(&open.commands[..])))
    }

    /// The bytes of the batches that are to be submitted. They count as submitted from now on.
    pub(crate) fn submit(&mut self, fitness: Fitness) -> Vec<Bytes> {
        let due = self.open.iter().filter(|open| !open.is_submitted);
        let batches = due.map(|open| batch::encode(&self.header(open, fitness), &open.encoded)).collect();
        self.open.iter_mut().for_each(|open| open.is_submitted = true);
        batches
    }

    /// Has all open batches submitted again.
    pub(crate) fn repeat(&mut self) {
        self.open.iter_mut().for_each(|open| open.is_submitted = false);
    }

    /// The server may have got the open batches.
    pub(crate) fn mark_sent(&mut self) {
        self.open.iter_mut().for_each(|open| open.may_be_stored = true);
    }

    /// Takes in the outcome of a batch, unless it has one.
    pub(crate) fn settle(&mut self, id: BatchId, outcome: Outcome) {
        let is_current = id.deadline == self.session.last.deadline;
        let Some(at) = self.open.iter().position(|open| is_current && open.number == id.number) else {
            return;
        };
        match outcome {
            Outcome::Unknown | Outcome::Rejected(Rejection::Early) => {}
            Outcome::Rejected(Rejection::Expired) => {
                self.abandon(&maybe_applied("the server's clock has jumped"));
            }
            Outcome::Rejected(Rejection::Repeated) => self.lose_answers(at + 1),
            Outcome::Applied(answers) => {
                self.lose_answers(at);
                if let Some(open) = self.open.pop_front() {
                    self.answer(open, answers);
                }
            }
        }
    }

    fn answer(&mut self, open: Open, answers: Vec<Result<Answer, Failure>>) {
        for ((command, (caller, since)), answer) in open.commands.into_iter().zip(open.callers).zip(answers) {
            match answer {
                Ok(answer) => drop(caller.send(Ok(answer))),
                Err(Failure::Error(kind, message)) => drop(caller.send(Err(Error::new(kind, message)))),
                Err(Failure::Behind) if time::awake() >= since + self.timeout * 3 / 4 => {
                    drop(caller.send(Err(behind())));
                }
                Err(Failure::Behind) => {
                    // Jobs wait in the order of their calls.
                    let at = self.waiting[1].partition_point(|job| job.since <= since);
                    self.waiting[1].insert(at, Job { command, caller, since });
                }
            }
        }
    }

    /// Fails the first batches, which are applied.
    fn lose_answers(&mut self, batches: usize) {
        for mut open in self.open.drain(..batches) {
            open.may_be_stored = true;
            open.fail(&maybe_applied("the answer was lost"));
        }
    }
}

impl Open {
    fn fail(self, error: &Error) {
        for (caller, _) in self.callers {
            drop(caller.send(Err(error.again().with_maybe_applied(self.may_be_stored))));
        }
    }
}

//! One ordered sequence of commands that have no answer yet.
//!
//! They wait until they are sealed into a numbered batch. That stays open, and is submitted as often as needed, until it has its
//! outcome or its session ends. So an error that invites a retry comes only when the first attempt cannot follow the second.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use ponos_base::time::{self, Instant};
use ponos_model::error::{Error, Result};
use ponos_store::machine::sessions::{BatchId, Rejection};
use ponos_store::machine::{Answer, Command};

use crate::batch::{self, Batch, Failure, Fitness, Header, Outcome};
use crate::client::job::{Caller, Job};
use crate::client::pace::Backlog;
use crate::server::{Flags, Submitted};

/// A batch ends with the command that reaches one of these.
const BATCH_COMMANDS: usize = 256;
const BATCH_BYTES: usize = 1 << 20;
const MAX_OPEN_BATCHES: usize = 4;
/// For how long a session takes new batches.
const SESSION_DURATION: Duration = Duration::from_secs(10);

struct Open {
    number: u64,
    commands: Arc<[Command]>,
    /// The number of the poll that has to precede it, so that it overtakes no request.
    after_poll: u64,
    /// The bytes of the commands.
    encoded: Vec<u8>,
    /// Each with the time of its call.
    callers: Vec<(Caller, Instant)>,
    sealed: Instant,
    is_submitted: bool,
    /// Whether it was submitted with [`Flags::POLLED`].
    is_polled: bool,
    /// Whether this client's own applier has it.
    is_lent: bool,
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

pub(crate) struct Lane {
    has_heartbeats: bool,
    timeout: Duration,
    session: Session,
    waiting: VecDeque<Job>,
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

impl Lane {
    pub(crate) const fn new(client: u64, has_heartbeats: bool, timeout: Duration, now: Instant) -> Self {
        let session =
            Session { began: now, last: BatchId { client, deadline: 0, number: 0 }, is_abandoned: true };
        Self { has_heartbeats, timeout, session, waiting: VecDeque::new(), open: VecDeque::new() }
    }

    pub(crate) fn push(&mut self, job: Job) {
        self.waiting.push_back(job);
    }

    fn has_waiting(&self) -> bool {
        !self.waiting.is_empty()
    }

    pub(crate) fn is_empty(&self) -> bool {
        !self.has_waiting() && self.open.is_empty()
    }

    pub(crate) fn backlog(&self) -> Option<Backlog> {
        Some(Backlog {
            since: self.open.front()?.sealed,
            has_unsubmitted: self.open.iter().any(|open| !open.is_submitted),
            has_unlent: self.open.iter().any(|open| !open.is_lent),
            is_polled: self.open.iter().any(|open| open.is_polled),
        })
    }

    /// Fails the commands that have waited too long, and the batches of a session that has ended.
    pub(crate) fn expire(&mut self, now: Instant) {
        if !self.open.is_empty() && now > self.session.began + SESSION_DURATION + self.timeout {
            self.abandon(&maybe_applied("the server has not answered in time"));
        }
        if self.waiting.front().is_some_and(|job| job.since + self.timeout <= now) {
            self.fail_waiting(now, self.timeout, &Error::timeout("the command could not be sent in time"));
        }
    }

    /// Fails the commands that have waited for a batch for this long.
    pub(crate) fn fail_waiting(&mut self, now: Instant, waited: Duration, error: &Error) {
        while let Some(job) = self.waiting.pop_front_if(|job| job.since + waited <= now) {
            job.caller.send(Err(error.again().with_maybe_applied(false)));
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

    /// Puts waiting commands into batches. `clock` is the server's time.
    pub(crate) fn seal(&mut self, now: Instant, clock: u64, next_poll: u64) {
        if self.session.is_abandoned || now >= self.session.began + SESSION_DURATION {
            if !self.open.is_empty() || !self.has_waiting() {
                return;
            }
            let earliest =
                (clock + time::whole_ms(SESSION_DURATION + self.timeout)).max(self.session.last.deadline + 1);
            // Its deadline names a session, so the two lanes of a client must never have the same.
            let deadline = earliest.next_multiple_of(2) + u64::from(self.has_heartbeats);
            let last = BatchId { deadline, number: 0, ..self.session.last };
            self.session = Session { began: now, last, is_abandoned: false };
        }
        while self.has_waiting() && self.open.len() < MAX_OPEN_BATCHES {
            self.session.last.number += 1;
            let open = self.next_batch(now, next_poll);
            self.open.push_back(open);
        }
    }

    fn next_batch(&mut self, now: Instant, next_poll: u64) -> Open {
        let mut commands = Vec::new();
        let mut encoded = Vec::new();
        let mut callers = Vec::new();
        while commands.len() < BATCH_COMMANDS
            && encoded.len() < BATCH_BYTES
            && let Some(job) = self.waiting.pop_front()
        {
            encoded = batch::append(encoded, &job.command);
            commands.push(job.command);
            callers.push((job.caller, job.since));
        }
        if commands.iter().any(|command| command.is_for_pool_part()) {
            encoded.push(batch::PARTS_MARK);
        }
        let follows_requests = commands.iter().any(|command| !command.follows_requests_to().is_empty());
        Open {
            number: self.session.last.number,
            commands: commands.into(),
            after_poll: if follows_requests { next_poll } else { 0 },
            encoded,
            callers,
            sealed: now,
            is_submitted: false,
            is_polled: false,
            is_lent: false,
            may_be_stored: false,
        }
    }

    /// The open batches with their headers.
    fn headed(&mut self, fitness: Fitness) -> impl Iterator<Item = (Header, &mut Open)> {
        let answered = self.open.front().map_or(0, |first| first.number - 1);
        let last = self.session.last;
        let header = move |number| Header { id: BatchId { number, ..last }, answered, fitness };
        self.open.iter_mut().map(move |open| (header(open.number), open))
    }

    /// The batches that this client's applier lacks, and may apply behind the inbox of this poll.
    pub(crate) fn lend(&mut self, fitness: Fitness, poll: u64) -> Vec<Batch> {
        let unlent = self.headed(fitness).filter(|(_, open)| !open.is_lent);
        let mut batches = Vec::new();
        for (header, open) in unlent.take_while(|(_, open)| open.after_poll <= poll) {
            open.is_lent = true;
            batches.push(Batch {
                header,
                flags: Some(Flags::TAKES_PUSHES),
                commands: Some(open.commands.clone()),
            });
        }
        batches
    }

    /// That applier has dropped its work.
    pub(crate) fn take_back(&mut self) {
        self.open.iter_mut().for_each(|open| open.is_lent = false);
    }

    /// Whether all commands that are to be submitted pass this test.
    pub(crate) fn are_all_unsubmitted(&self, test: impl Fn(&Command) -> bool) -> bool {
        self.open.iter().filter(|open| !open.is_submitted).flat_map(|open| &*open.commands).all(test)
    }

    /// The batches that are to be submitted. They count as submitted from now on.
    pub(crate) fn submit(&mut self, fitness: Fitness, flags: Flags) -> Vec<Submitted> {
        let flags = flags.with(Flags::HEARTBEATS, self.has_heartbeats);
        let mut batches = Vec::new();
        for (header, open) in self.headed(fitness).filter(|(_, open)| !open.is_submitted) {
            open.is_submitted = true;
            open.is_polled |= flags.has(Flags::POLLED);
            batches.push(Submitted { data: batch::encode(&header, &open.encoded), flags: Some(flags) });
        }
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

    pub(crate) const fn has_session_of(&self, id: BatchId) -> bool {
        id.deadline == self.session.last.deadline
    }

    /// Takes in the outcome of a batch of its current session, unless that has one.
    pub(crate) fn settle(&mut self, id: BatchId, outcome: Outcome) {
        let Some(at) = self.open.iter().position(|open| open.number == id.number) else {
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
        for ((command, (caller, since)), answer) in open.commands.iter().zip(open.callers).zip(answers) {
            match answer {
                Ok(answer) => caller.send(Ok(answer)),
                Err(Failure::Error(kind, message)) => caller.send(Err(Error::new(kind, message))),
                Err(Failure::Behind) if time::awake() >= since + self.timeout * 3 / 4 => {
                    caller.send(Err(behind()));
                }
                Err(Failure::Behind) => {
                    // Jobs wait in the order of their calls.
                    let at = self.waiting.partition_point(|job| job.since <= since);
                    self.waiting.insert(at, Job { command: command.clone(), caller, since });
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
            caller.send(Err(error.again().with_maybe_applied(self.may_be_stored || self.is_lent)));
        }
    }
}

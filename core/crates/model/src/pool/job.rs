//! What becomes of one job, from the moment it is asked for until it has ended.
//!
//! ```text
//! Blocked ─→ Delayed, Queued ─→ Running ──→ Done
//!                        ↑         │ ↑ ├──→ Awaiting ─→ Done, Retrying …
//!                        │         │ │ ├──→ Parked, Dead ─→ Queued, by hand
//!                        │         │ └─┴─── Retrying
//!                        └─────────┘ handed back, or its node died         all that have not ended ─→ Cancelled
//! ```
//!
//! Guarantees: at most one run of a job counts: each start has a token of its own, and what another one reports is refused.
//! Only a failure that the handler reports costs a retry; a node that dies is counted apart, and what is handed back costs
//! nothing. A waiting job has no lease, so it may wait for years.
//! Relies on: `now` is the engine's clock. Whoever starts a job owns its slot in the token's epoch; see [`super::store`].

mod bytes;
mod spec;
mod state;

use std::collections::BTreeMap;

pub use self::spec::{Batch, Kind, Kinds, Metered, Moves, Spec, Taken, Unique, While, Work, resident};
pub use self::state::{Cause, Phase, State, Token};
use super::retry::UsedUp;
use super::{JobId, Refused};

/// How many failures of a job are kept: the last ones.
const HISTORY: usize = 8;

/// How many bytes of the text of a failure are kept. An error can quote a whole payload.
const ERROR_TEXT: usize = 16 << 10;

/// How a run ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Well, with this result. A resident that returns has stopped.
    Done(Vec<u8>),
    /// Not yet: somebody else will [say so](Record::complete), until this moment at the latest.
    Later(u64),
    /// Not well: it is tried again, if it may be.
    Failed {
        /// What its handler said.
        error: String,
        /// The pause that its handler asks for, in milliseconds.
        pause: Option<u64>,
        /// Whether trying again makes no sense.
        for_good: bool,
    },
    /// Not to its end, and not by its own fault: its node leaves, its slot moves, or its handler says that it is not for it.
    /// It can start again after so many milliseconds.
    HandedBack(u64),
}

/// A failure of a job.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Failure {
    /// When.
    pub at: u64,
    /// Which start of it.
    pub start: u64,
    /// What its handler said.
    pub error: String,
}

/// A job, as the engine keeps it.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Record {
    /// What was asked for.
    pub spec: Spec,
    /// Its place among the jobs of its slot.
    pub seq: u64,
    /// When it was asked for.
    pub asked: u64,
    /// Where it is in its life.
    pub state: State,
    /// How often it was started.
    pub starts: u64,
    /// Its failures that count.
    pub failures: u32,
    /// How often its node died under it.
    pub crashes: u32,
    /// Whether it is to end instead of being tried again.
    pub unwanted: bool,
    /// The last start that was reported on.
    pub reported: u64,
    /// Its last failures.
    pub history: Vec<Failure>,
    /// The last requests that became a part of it.
    pub joined: Vec<JobId>,
    /// Its result, when it is done.
    pub result: Vec<u8>,
    /// How far its handler says that it is.
    pub progress: Vec<u8>,
    /// What its handler has finished and need not do again, by name.
    pub steps: BTreeMap<String, Vec<u8>>,
}

impl Record {
    /// A job that is asked for now; `blocked` says whether others have to be done first.
    #[must_use]
    pub fn new(now: u64, seq: u64, spec: Spec, blocked: bool) -> Self {
        let mut record = Self { spec, seq, asked: now, state: State::Blocked, ..Self::default() };
        if !blocked {
            record.unblock(now);
        }
        record
    }

    /// The jobs before it are done.
    pub fn unblock(&mut self, now: u64) {
        if self.state == State::Blocked {
            self.state = if self.spec.due > now { State::Delayed(self.spec.due) } else { State::Queued };
        }
    }

    /// From when on it can start, if time alone is missing.
    #[must_use]
    pub const fn startable(&self) -> Option<u64> {
        match self.state {
            State::Queued => Some(0),
            State::Delayed(due) | State::Retrying(due) => Some(due),
            _ => None,
        }
    }

    /// Whether no handler has seen it.
    #[must_use]
    pub fn is_fresh(&self) -> bool {
        self.starts == 0 && self.state.phase() == Phase::Waiting
    }

    /// The token of its next start in this epoch.
    #[must_use]
    pub const fn next_token(&self, epoch: u64) -> Token {
        Token { epoch, start: self.starts + 1 }
    }

    /// A node begins to work on it. The same start again changes nothing.
    ///
    /// # Errors
    /// [`Refused::Conflict`] if it cannot start now, or somebody else has started it.
    pub fn start(&mut self, now: u64, token: Token) -> Result<(), Refused> {
        if matches!(self.state, State::Running(held, _) if held == token) {
            return Ok(());
        }
        let is_due = self.startable().is_some_and(|due| due <= now);
        if !is_due || token.start != self.starts + 1 || self.is_late(now) {
            return Err(Refused::Conflict);
        }
        self.starts = token.start;
        self.state = State::Running(token, now);
        Ok(())
    }

    /// Whether this run of it is the one that counts.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if not.
    pub fn check(&self, token: Token) -> Result<(), Refused> {
        let is_it = matches!(self.state, State::Running(held, _) if held == token);
        if is_it { Ok(()) } else { Err(Refused::Fenced) }
    }

    /// A run of it has ended. The same report again changes nothing. `chance` is drawn for the pause before the next try.
    ///
    /// # Errors
    /// [`Refused::Fenced`] if this run does not count (any more).
    pub fn finish(&mut self, now: u64, token: Token, outcome: Outcome, chance: u64) -> Result<(), Refused> {
        let since = match self.state {
            State::Running(held, since) if held == token => since,
            _ if self.reported == token.start => return Ok(()),
            _ => return Err(Refused::Fenced),
        };
        self.reported = token.start;
        self.end(now, (token.start, since), outcome, chance);
        Ok(())
    }

    /// Whether its handler has left the end of this start [open](Outcome::Later), or may yet do so.
    #[must_use]
    pub fn may_be_completed(&self, start: u64) -> bool {
        match self.state {
            State::Running(token, _) => token.start == start,
            State::Awaiting(awaited, _) => awaited == start,
            _ => self.starts < start && self.is_fresh(),
        }
    }

    /// Somebody says how a start of it ended whose handler has [left that open](Outcome::Later). The first one counts.
    ///
    /// # Errors
    /// [`Refused::Conflict`] if nobody waits for that (any more).
    pub fn complete(&mut self, now: u64, start: u64, outcome: Outcome, chance: u64) -> Result<(), Refused> {
        if !matches!(self.state, State::Awaiting(awaited, _) if awaited == start) {
            return Err(Refused::Conflict);
        }
        self.end(now, (start, now), outcome, chance);
        Ok(())
    }

    fn end(&mut self, now: u64, (start, since): (u64, u64), outcome: Outcome, chance: u64) {
        self.state = match outcome {
            Outcome::Done(result) => {
                self.result = result;
                self.steps.clear();
                self.spec.payload = Vec::new(); // it never starts again
                State::Done(now)
            }
            Outcome::Later(until) => State::Awaiting(start, until),
            Outcome::HandedBack(_) if self.unwanted => State::Cancelled(now),
            Outcome::HandedBack(0) => State::Queued,
            Outcome::HandedBack(pause) => State::Retrying(now.saturating_add(pause)),
            Outcome::Failed { error, pause, for_good } => {
                self.note(Failure { at: now, start, error });
                self.failed(now, since, pause, for_good, chance)
            }
        };
    }

    fn note(&mut self, mut failure: Failure) {
        if failure.error.len() > ERROR_TEXT {
            failure.error.replace_range(failure.error.floor_char_boundary(ERROR_TEXT).., "…");
        }
        if self.history.len() == HISTORY {
            self.history.remove(0);
        }
        self.history.push(failure);
    }

    fn failed(&mut self, now: u64, since: u64, pause: Option<u64>, for_good: bool, chance: u64) -> State {
        if self.unwanted {
            return State::Cancelled(now);
        }
        let retry = self.spec.retry;
        let is_resident = self.spec.work == Work::Resident;
        if is_resident && now.saturating_sub(since) > retry.longest {
            self.failures = 0; // it was well for a while: this is a new trouble
        }
        self.failures = self.failures.saturating_add(1);
        if for_good || (self.failures > retry.limit && !is_resident) {
            return self.used_up(now, Cause::Failed);
        }
        let due = now.saturating_add(pause.unwrap_or_else(|| retry.pause(self.failures, chance)));
        if self.is_late(due) { State::Dead(now, Cause::Deadline) } else { State::Retrying(due) }
    }

    const fn used_up(&self, now: u64, cause: Cause) -> State {
        match self.spec.retry.used_up {
            UsedUp::DeadLetter => State::Dead(now, cause),
            UsedUp::Park => State::Parked,
        }
    }

    /// The owner of its slot in this epoch says that nobody works on it, though the start `left` was not reported on. If that
    /// was of an earlier epoch, its node died; if it was of this one, the owner had given up asking for it. Whether that is so.
    pub fn orphan(&mut self, now: u64, left: Token, epoch: u64) -> bool {
        let State::Running(token, since) = self.state else { return false };
        if token != left || token.epoch > epoch {
            return false;
        }
        if token.epoch < epoch {
            let is_resident = self.spec.work == Work::Resident;
            let was_well = is_resident && now.saturating_sub(since) > self.spec.retry.longest;
            self.crashes = if was_well { 1 } else { self.crashes + 1 };
        }
        self.state = match () {
            () if self.unwanted => State::Cancelled(now),
            () if self.crashes > self.spec.retry.crashes => self.used_up(now, Cause::Crashed),
            () => State::Queued,
        };
        true
    }

    /// Nobody wants it any more. One that runs is to be told; how it ends is up to it, but it is not tried again.
    pub fn cancel(&mut self, now: u64) {
        match self.state {
            State::Running(..) => self.unwanted = true,
            state if state.phase() == Phase::Ended => {}
            _ => self.state = State::Cancelled(now),
        }
    }

    /// Whether its deadline has passed.
    #[must_use]
    pub fn is_late(&self, now: u64) -> bool {
        self.spec.deadline.is_some_and(|deadline| deadline <= now)
    }

    /// When time alone ends something about it: its deadline if it waits, or the time of whom it waits for.
    #[must_use]
    pub const fn ends(&self) -> Option<u64> {
        match self.state {
            State::Awaiting(_, until) => Some(until),
            State::Running(..) | State::Parked | State::Done(_) | State::Dead(..) | State::Cancelled(_) => {
                None
            }
            _ => self.spec.deadline,
        }
    }

    /// Does what time alone brings, if its [end](Self::ends) has come. Whether it had.
    pub fn expire(&mut self, now: u64, chance: u64) -> bool {
        if self.ends().is_none_or(|end| end > now) {
            return false;
        }
        if let State::Awaiting(start, _) = self.state {
            let error = "nobody has said how it ended".to_owned();
            self.end(now, (start, now), Outcome::Failed { error, pause: None, for_good: false }, chance);
        } else {
            self.state = State::Dead(now, Cause::Deadline);
        }
        true
    }

    /// Somebody has seen to it: it starts again, with all its retries, and with another payload if one is given.
    ///
    /// # Errors
    /// [`Refused::Conflict`] unless it is parked, dead or waits to be tried again.
    pub fn resume(&mut self, now: u64, payload: Option<Vec<u8>>) -> Result<(), Refused> {
        if !matches!(self.state, State::Parked | State::Dead(..) | State::Retrying(_)) {
            return Err(Refused::Conflict);
        }
        if let Some(payload) = payload {
            self.spec.payload = payload;
        }
        if self.is_late(now) {
            self.spec.deadline = None; // who resumes it wants it done all the same
        }
        (self.failures, self.crashes, self.state) = (0, 0, State::Queued);
        Ok(())
    }
}

#[cfg(test)]
#[path = "job_tests.rs"]
mod tests;

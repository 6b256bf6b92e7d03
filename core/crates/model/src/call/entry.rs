//! What is known of one call, and when time changes something about it.

use super::CancelLevel;

/// How long something may wait for a handler, or for its reaction, before that is reported, in milliseconds.
pub const PATIENCE: u64 = 1_000;

/// For how long a call may run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Terms {
    /// Until when the job is surely ours, if it is not [renewed](super::Calls::renew).
    pub lease: u64,
    /// When its handler is to have finished.
    pub deadline: u64,
}

impl Terms {
    /// No end by time.
    pub const ENDLESS: Self = Self { lease: u64::MAX, deadline: u64::MAX };
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    /// The job is ours, and something that its handler needs is still missing.
    Taken,
    Queued,
    Delivered,
}

/// A wait that should not last, and is reported once if it does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    /// Nobody waits.
    None,
    /// It began then.
    Since(u64),
    /// It was reported.
    Told,
}

impl Wait {
    /// It begins, unless it has begun.
    pub fn begin(&mut self, now: u64) {
        if *self == Self::None {
            *self = Self::Since(now);
        }
    }

    /// It is over.
    pub const fn end(&mut self) {
        *self = Self::None;
    }

    /// When it is to be reported.
    const fn due(&self) -> u64 {
        match self {
            Self::Since(start) => start.saturating_add(PATIENCE),
            Self::None | Self::Told => u64::MAX,
        }
    }

    /// Whether it is time to report this wait; true only once.
    pub fn is_due(&mut self, now: u64) -> bool {
        let due = self.due() <= now;
        if due {
            *self = Self::Told;
        }
        due
    }
}

#[derive(Debug)]
pub(super) struct Call {
    pub(super) state: State,
    pub(super) terms: Terms,
    pub(super) level: Option<CancelLevel>,
    /// Something for the handler is not delivered yet.
    pub(super) undelivered: Wait,
    /// The handler knows that it is to stop.
    pub(super) unheeded: Wait,
    /// When it is to be looked at again: its entry in the table's agenda.
    pub(super) look: u64,
}

impl Call {
    pub(super) const fn new(now: u64, terms: Terms) -> Self {
        let (undelivered, unheeded) = (Wait::Since(now), Wait::None);
        Self { state: State::Taken, terms, level: None, undelivered, unheeded, look: u64::MAX }
    }

    /// One whose handler has it already.
    pub(super) const fn delivered(terms: Terms) -> Self {
        let (undelivered, unheeded) = (Wait::None, Wait::None);
        Self { state: State::Delivered, terms, level: None, undelivered, unheeded, look: u64::MAX }
    }

    /// The next moment at which time changes something.
    pub(super) fn next(&self) -> u64 {
        let ends = [(CancelLevel::Fenced, self.terms.lease), (CancelLevel::Deadline, self.terms.deadline)];
        let open = ends.into_iter().filter(|(level, _)| self.level < Some(*level)).map(|(_, end)| end);
        open.chain([self.undelivered.due(), self.unheeded.due()]).min().unwrap_or(u64::MAX)
    }
}

//! When a handler that only waits is suspended.
//!
//! Silence is not idleness: another branch of the handler may be on its way to a call. So a handler is stopped early
//! only if its language shows that there is none. Otherwise it gets a time that does not depend on load.

/// How long a handler without other branches stays in memory, in case its wait ends soon.
pub const LINGER_MS: u64 = 1_000;

/// How long a handler stays whose language cannot show its branches.
pub const UNSEEN_BRANCH_MS: u64 = 5_000;

/// How long it stays if another branch is known to run, and the longest pause before a retry that it stays for.
pub const RUNNING_BRANCH_MS: u64 = 60_000;

/// When a task runs once more whose open waits may all be losers of races. Its handler may have been at other work
/// when it was suspended, and only a worker that lives can notice that.
pub const RECHECK_MS: u64 = 10_000;

/// How long a language has to show the branches of a handler that holds a limit.
pub const SETTLE_MS: u64 = 25;

/// What a language shows of the branches of a handler.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Branches {
    /// Nothing.
    #[default]
    Unknown,
    /// All of them wait in calls of the job, and there are this many such calls.
    Waiting(usize),
    /// One does other work, or has a timer of the language.
    Running,
}

/// What is known of a run that has open waits, and no function under way.
#[derive(Clone, Copy, Debug, Default)]
pub struct Idleness {
    /// What its language shows.
    pub branches: Branches,
    /// Whether others may need its claim: it counts for a limit, its time limit runs, or a test sets the clock.
    pub is_claim_needed: bool,
    /// Whether it takes a permit that its worker needs.
    pub is_permit_needed: bool,
    /// Whether its worker closes.
    pub is_draining: bool,
    /// Whether none of its waits can end within [`LINGER_MS`].
    pub is_long_sleep: bool,
    /// Whether a function is retried within [`RUNNING_BRANCH_MS`].
    pub has_short_pause: bool,
    /// Whether it has yet to reach a call of an earlier run.
    pub is_behind: bool,
    /// Whether a branch of an earlier run has made a call after its suspension, and this run has not got so far.
    pub expects_branch: bool,
}

/// How such a run ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    /// Its handler is stopped, and its task waits.
    Suspend,
    /// Its task waits, but its handler stays for [`UNSEEN_BRANCH_MS`]. A call in that time wakes the task.
    ReleaseClaim,
    /// Its handler is stopped, and another worker runs it from its top.
    HandOver,
}

impl Idleness {
    /// For how many milliseconds the run has to stay so, and what happens then.
    #[must_use]
    pub const fn decide(&self) -> (u64, Stop) {
        let may_linger =
            !(self.is_claim_needed || self.is_permit_needed || self.is_draining || self.is_long_sleep);
        match self.branches {
            Branches::Waiting(_) if may_linger => (LINGER_MS, Stop::Suspend),
            Branches::Waiting(_) => (0, Stop::Suspend),
            Branches::Running if self.is_draining => (LINGER_MS, Stop::HandOver),
            Branches::Running => (RUNNING_BRANCH_MS, Stop::Suspend),
            Branches::Unknown if self.is_draining => (SETTLE_MS, Stop::HandOver),
            // Node runs no `finally` at a suspension, so a lock around a function would never be released.
            Branches::Unknown if self.has_short_pause || self.expects_branch => {
                (RUNNING_BRANCH_MS, Stop::Suspend)
            }
            Branches::Unknown if self.is_claim_needed && self.is_behind => (LINGER_MS, Stop::ReleaseClaim),
            Branches::Unknown if self.is_claim_needed => (SETTLE_MS, Stop::ReleaseClaim),
            Branches::Unknown => (UNSEEN_BRANCH_MS, Stop::Suspend),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn load_stops_a_handler_early_only_if_all_its_branches_wait() {
        let decide = |branches, is_permit_needed| {
            Idleness { branches, is_permit_needed, ..Idleness::default() }.decide()
        };
        for branches in [Branches::Unknown, Branches::Running] {
            assert_eq!(decide(branches, true), decide(branches, false));
            assert!(decide(branches, true).0 >= UNSEEN_BRANCH_MS);
        }
        assert_eq!(decide(Branches::Waiting(1), true), (0, Stop::Suspend));
        assert_eq!(decide(Branches::Waiting(1), false), (LINGER_MS, Stop::Suspend));
    }

    #[test]
    fn a_limit_is_freed_without_stopping_a_handler_whose_branches_are_unknown() {
        let limited = Idleness { is_claim_needed: true, ..Idleness::default() };
        assert_eq!(limited.decide(), (SETTLE_MS, Stop::ReleaseClaim));
        assert_eq!(Idleness { expects_branch: true, ..limited }.decide(), (RUNNING_BRANCH_MS, Stop::Suspend));
    }
}

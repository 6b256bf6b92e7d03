//! Pacing: the budget of commits, and the backpressure on producers.
//!
//! A commit costs the server as much as dozens of tasks in it, so work that nobody waits for gathers.
//!
//! A draft is committed when the pause of its most urgent work has passed since the last commit began. So the first work after a quiet
//! time goes at once. While any client waits for the result of a task, all work is urgent.

use std::time::Duration;

use ponos_pool_model::pool::command::{Command as PoolCommand, End, Ending, Reply, Synced};
use ponos_store::machine::{Answer, Command};

use crate::batch::{self, Failure, Outcome};
use crate::server::COMMIT_INTERVAL;

/// At a steady load, the ends of tasks share the commit of the next new task, which would otherwise wait behind theirs.
pub(crate) const END_PAUSE: Duration = Duration::from_millis(25);

/// Up to this lag and this number of waiting requests, the applier keeps up.
const HEALTHY_LAG: Duration = Duration::from_millis(15);
const HEALTHY_REQUESTS: u64 = 16;
/// Each so many further requests make a producer wait for the rest of the lag once, up to a limit.
const REQUESTS_PER_LAG: u32 = 6;
const MAX_EXCESS_REQUESTS: u64 = 128;

/// How long a producer waits before its next insert. `interval` is the time since its last one.
///
/// A saturated server commits rarely, and each commit gives a worker only so many tasks. So producers have to yield early.
/// Lag alone is no sign of that, because the disk may be slow.
pub(crate) fn pause_of_producer(lag: Duration, waiting_requests: u64, interval: Duration) -> Duration {
    let excess_requests = waiting_requests.saturating_sub(HEALTHY_REQUESTS).min(MAX_EXCESS_REQUESTS);
    let pause = lag.saturating_sub(HEALTHY_LAG) * excess_requests as u32 / REQUESTS_PER_LAG;
    // One slow commit must not stop a busy producer for long.
    pause.min(interval * 2)
}

/// How soon work has to be committed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Urgency {
    /// Sweeps, and the successes of a worker that has nothing more to do.
    #[default]
    Low,
    /// Requests and heartbeats.
    Normal,
    /// A caller or a worker waits for it.
    High,
}

impl Urgency {
    pub(crate) const fn pause(self) -> Duration {
        match self {
            Self::Low => END_PAUSE,
            Self::Normal => COMMIT_INTERVAL,
            Self::High => Duration::ZERO,
        }
    }
}

/// The urgency of a batch that has this outcome.
pub(crate) fn urgency_of(commands: &[Command], outcome: &Outcome) -> Urgency {
    let Outcome::Applied(answers) = outcome else { return Urgency::High };
    let of_command = |(command, answer): (&Command, &Result<Answer, Failure>)| match (command, answer) {
        _ if command.is_heartbeat() => Urgency::Normal,
        (Command::Pool(_, command), _) if matches!(**command, PoolCommand::Sweep(_)) => Urgency::Low,
        (_, Ok(Answer::Pool(Reply::Synced(synced))))
            if only_reports_successes(command) && is_empty(synced) =>
        {
            Urgency::Low
        }
        _ => Urgency::High,
    };
    commands.iter().zip(answers).map(of_command).max().unwrap_or_default()
}

/// Whether it is the sync of a worker with free capacity, whose tasks have all succeeded.
pub(crate) fn only_reports_successes(command: &Command) -> bool {
    batch::sync_of(command).is_some_and(|(_, sync)| {
        let has_succeeded = |end: &End| matches!(end.ending, Ending::Done | Ending::Discard);
        sync.capacity > 0 && !sync.ends.is_empty() && sync.ends.iter().all(has_succeeded)
    })
}

const fn is_empty(synced: &Synced) -> bool {
    !synced.more && synced.claimed.is_empty() && synced.signals.is_empty()
}

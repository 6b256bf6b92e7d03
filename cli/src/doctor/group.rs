//! The problems of a consumer group.

use std::time::Duration;

use ponos::stream::GroupDetails;
use ponos::{Result, Scope, WaitCause, Why};
use ponos_macros::boxed;

use super::{Problem, Severity};
use crate::terminal::table::counted;
use crate::view::stream::DeadLetters;
use crate::{times, view};

/// This many failing events are an outage, also before they have waited for long.
const OUTAGE: usize = 10;

/// How many of the newest events of a dead-letter stream are looked at.
const LETTERS: u64 = 2_000;

/// For how many milliseconds a dropped event is a problem.
const RECENT: u64 = 600_000;

pub(crate) fn problems(group: &GroupDetails, patience: Duration) -> Vec<Problem> {
    let late = Severity::of_wait(group.oldest, patience);
    let problem = |(position, why): (usize, &Why)| {
        let count = why.count.unwrap_or(0);
        let severity = match why.cause {
            WaitCause::NoWorker | WaitCause::WorkerStuck | WaitCause::Hung => Severity::Critical,
            WaitCause::Paused => Severity::Warning,
            WaitCause::Backoff if count >= OUTAGE => Severity::Critical,
            WaitCause::Backoff => late?,
            // The age is that of the oldest event, which an earlier cause may explain.
            _ if position > 0 => late?.max(Severity::Warning),
            _ => late?,
        };
        let lead = match why.cause {
            WaitCause::NoWorker | WaitCause::Paused => format!("{} open: ", counted(count as u64, "event")),
            _ => String::new(),
        };
        let cause = if why.cause == WaitCause::Backoff { "failing" } else { why.cause.as_str() };
        Some(Problem { cause, ..Problem::of_why(severity, &lead, why) }.lasting(group.oldest))
    };
    let matters = |(position, why): &(usize, &Why)| *position == 0 || why.cause != WaitCause::Running;
    group.causes.iter().enumerate().filter(matters).filter_map(problem).chain(drops(group)).collect()
}

/// The events that a group has given up, and that nobody has sent again.
#[boxed]
pub(crate) async fn dead_letters(
    scope: &Scope,
    stream: &str,
    group: &GroupDetails,
) -> Result<Option<Problem>> {
    let DeadLetters { count, error, has_unread } =
        view::stream::dead_letters(scope, stream, group, LETTERS).await?;
    let name = group.dead_letter.as_deref().unwrap_or_default();
    if count == 0 {
        let reason =
            format!("the stream {name:?} is too long to read, and may have older dead letters of this group");
        let note = Problem::new(
            Severity::Note,
            "unexamined",
            reason,
            "count them with `ponos group redrive --dry-run`",
        );
        return Ok(has_unread.then_some(note));
    }
    let bound = if has_unread { "at least " } else { "" };
    let reason = format!(
        "{bound}{} in the stream {name:?}; the newest has: {}",
        counted(count, "dead letter"),
        view::task::headline(&error)
    );
    Ok(Some(Problem::new(
        Severity::Warning,
        "given_up",
        reason,
        "fix the cause, and send the dead letters again",
    )))
}

/// A group without a dead letter loses the events that use up their deliveries.
fn drops(group: &GroupDetails) -> Option<Problem> {
    let last = group.consumers.iter().filter_map(|consumer| consumer.last_dropped).max()?;
    let age = times::now().saturating_sub(last.get());
    let dropped = group.consumers.iter().map(|consumer| consumer.dropped).sum();
    let reason = format!(
        "its consumers have dropped {} after max_deliver={} deliveries, the last {} ago",
        counted(dropped, "event"),
        group.max_deliver,
        times::span(age)
    );
    let remedy = "see their log and fix the handler; give the group a dead_letter, and seek back to get the events again";
    (age < RECENT).then(|| Problem::new(Severity::Warning, "dropping", reason, remedy))
}

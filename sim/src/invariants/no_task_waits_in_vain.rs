//! P10: while a task without a key may start, and a live, connected worker that can run it has capacity, it starts within a
//! [`MOMENT`]. That includes a task whose worker has closed or died (P4), and one beside a tenant that is at its limit (P7).
//!
//! While a fault may be felt there is no bound: the task may be on its way to a worker that is cut off. It applies again afterwards.

use std::collections::BTreeMap;
use std::ops::Range;

use super::timeline::{MOMENT, Spans, crowded, deaths, span, troubles, working};
use super::{Breaks, Seen};
use crate::case::{Act, Errand};
use crate::history::{History, Outcome, TaskRun};
use crate::player::{BACKOFF, DELAY, LIMITED, kind};

/// A time in which a task was due and did not run.
struct Wait<'a> {
    task: &'a str,
    kind: &'a str,
    span: Range<u64>,
    is_limited: bool,
    /// Whether a timer has made it due. The worker that keeps the time may be a dead one.
    is_timed: bool,
}

pub(super) fn check(seen: &Seen<'_>) -> Breaks {
    let (tasks, troubles, deaths) = (&seen.run.history.tasks, troubles(seen.run, None), deaths(seen.run));
    let limited = tasks.runs.iter().filter(|run| run.tenant == LIMITED.0);
    let at_limit = crowded(limited.map(span), LIMITED.1 as usize);
    // One dead worker that is woken has a living one on standby; that one may be dead too.
    let two_are_dead = crowded(deaths.iter().cloned(), 2);
    let full = |number: usize| {
        let runs = tasks.runs.iter().filter(|run| run.worker == number && !run.is_resident());
        crowded(runs.map(span), tasks.workers[number].concurrency)
    };
    let full: Vec<_> = (0..tasks.workers.len()).map(full).collect();
    let mut breaks = Vec::new();
    for wait in waits(seen.run.history) {
        // A dead worker may hold the task, a place of its limit, or its timer.
        let holds =
            |death: &&Range<u64>| wait.is_limited || wait.is_timed || wait.span.start <= death.start + MOMENT;
        let due = Spans::of(wait.span.clone()).without(&troubles).without(&two_are_dead);
        let due =
            due.without(deaths.iter().filter(holds)).without(at_limit.iter().filter(|_| wait.is_limited));
        for (life, full) in tasks.workers.iter().zip(&full).filter(|(life, _)| life.lacks != Some(wait.kind))
        {
            let Range { start, end } = working(life);
            let idle = due.clone().without(&[0..start, end..u64::MAX]).without(full).lasting(MOMENT);
            breaks.extend(idle.map(|idle| {
                format!("{} waits in {:?}, and in {idle:?} there is room on {life:?}", wait.task, wait.span)
            }));
        }
    }
    breaks
}

fn waits(history: &History) -> Vec<Wait<'_>> {
    let (mut waits, mut runs) = (Vec::new(), BTreeMap::<&str, Vec<&TaskRun>>::new());
    for run in history.tasks.runs.iter().filter(|run| run.key.is_none()) {
        let earlier = runs.entry(&run.task).or_default();
        if let Some(before) = earlier.last() {
            let is_timed = before.has_failed();
            let due = before.until().saturating_add(if is_timed { BACKOFF.as_millis() as u64 } else { 0 });
            let is_limited = run.tenant == LIMITED.0;
            waits.push(Wait {
                task: &run.task,
                kind: &run.kind,
                span: due..run.began.ms,
                is_limited,
                is_timed,
            });
        }
        earlier.push(run);
    }
    for call in &history.calls {
        let (Act::Task(errand), Some(Outcome::Done(done))) = (call.act, &call.outcome) else { continue };
        for (at, task) in done.tasks.iter().enumerate() {
            // One with a key is not in the list, and one that never runs breaks P1.
            let Some(first) = runs.get(&**task).map(|runs| runs[0]) else { continue };
            let ends = done.tasks[..at]
                .iter()
                .map(|other| runs.get(&**other).map_or(u64::MAX, |runs| runs[runs.len() - 1].until()));
            let (due, is_timed) = match errand {
                Errand::Late => (call.ended + DELAY.as_millis() as u64, true),
                Errand::Many if first.kind != kind(errand) => (ends.fold(call.ended, u64::max), false),
                _ => (call.ended, false),
            };
            let is_limited = errand == Errand::Limited;
            waits.push(Wait { task, kind: &first.kind, span: due..first.began.ms, is_limited, is_timed });
        }
    }
    waits
}

//! The problems of a pool.

use std::time::Duration;

use ponos::pool::{KindInfo, PoolInfo, ScheduleInfo, TaskState, WorkerInfo};
use ponos::{Pool, Result, WaitCause};
use ponos_macros::boxed;
use serde_json::json;

use super::waits::Waits;
use super::{Problem, Severity, failures};
use crate::pool::lookup::if_there;
use crate::pool::queue::shell_word;
use crate::terminal::table::counted;
use crate::times::{self, millis, span};
use crate::view;

/// A run is worth a look after this many times the patience, if nothing says how long its kind takes.
const LONG_RUN: u32 = 60;

/// Workers die again and again if more than this many attempts have crashed within half an hour.
const CRASHES: u64 = 2;
const HALF_AN_HOUR: u64 = 1_800_000;

#[boxed]
pub(crate) async fn problems(
    pool: &Pool,
    scope: &str,
    info: &PoolInfo,
    workers: &[WorkerInfo],
    patience: Duration,
) -> Result<Vec<Problem>> {
    let (limits, schedules) = tokio::try_join!(pool.limits(), pool.schedules())?;
    let address = address(pool.name(), scope);
    let waits = Waits::new(pool.name(), &address, info, workers);
    let mut problems = [waits.of_queued(patience), waits.of_suspended(), waits.pauses(&limits)].concat();
    for (task, kind, why) in view::pool::stuck_runs(pool, workers).await? {
        let problem = Problem::of_why(Severity::Critical, &format!("the task {task:?} cannot go on: "), &why);
        problems.push(problem.about(json!({ "kind": kind, "task": task })));
    }
    for kind in &info.kinds {
        let long = long_run(pool, kind, patience).await?;
        problems.extend(long.map(|problem| problem.about(json!({ "kind": kind.kind }))));
    }
    problems.extend(failures::problems(pool, &address, info).await?);
    let (overdue, on_time): (Vec<_>, Vec<_>) =
        schedules.iter().partition(|schedule| !schedule.paused && lateness(schedule) >= patience);
    problems.extend(missed_runs(&overdue));
    for schedule in on_time {
        let names = json!({ "schedule": schedule.name, "tenant": schedule.tenant });
        problems.extend(of_schedule(pool, schedule, patience).await?.map(|problem| problem.about(names)));
    }
    problems.extend(crashes(pool, info).await?);
    if info.unexamined > 0 {
        let reason = format!(
            "{} were too many to examine, and may wait longer or for other causes",
            counted(info.unexamined, "task")
        );
        problems.push(Problem::new(Severity::Note, "unexamined", reason, "ask why a task or a key waits"));
    }
    Ok(problems)
}

/// The pool as a command names it.
fn address(name: &str, scope: &str) -> String {
    let flag = if scope == name { String::new() } else { format!(" --scope {}", shell_word(scope)) };
    format!("{}{flag}", shell_word(name))
}

async fn long_run(pool: &Pool, kind: &KindInfo, patience: Duration) -> Result<Option<Problem>> {
    let is_long = kind.hung > 0 || kind.oldest_running >= patience.saturating_mul(LONG_RUN);
    let Some(id) = kind.oldest_running_task.as_ref().filter(|_| is_long) else { return Ok(None) };
    let Some(why) = if_there(pool.task(id)?.why().await)? else { return Ok(None) };
    let (severity, lead) = match why.cause {
        WaitCause::Hung => (
            Severity::Critical,
            match kind.hung {
                0 | 1 => format!("the task {id:?} seems to hang: "),
                hung => format!("{hung} tasks seem to hang, such as {id:?}: "),
            },
        ),
        WaitCause::Running => (Severity::Warning, format!("the task {id:?} is long: ")),
        _ => return Ok(None),
    };
    Ok(Some(Problem::of_why(severity, &lead, &why).lasting(kind.oldest_running).about(json!({ "task": id }))))
}

fn lateness(schedule: &ScheduleInfo) -> Duration {
    Duration::from_millis(schedule.next.map_or(0, |next| times::now().saturating_sub(next)))
}

/// Any worker runs all schedules, so those that are overdue are one problem.
fn missed_runs(overdue: &[&ScheduleInfo]) -> Option<Problem> {
    let first = overdue.iter().min_by_key(|schedule| schedule.next)?;
    let late = lateness(first);
    let others = match overdue.len() as u64 - 1 {
        0 => String::new(),
        others => format!(", like that of {}", counted(others, "other schedule")),
    };
    let reason = format!("its next run is overdue by {}{others}", span(millis(late)));
    let remedy = "start a worker: workers run the schedules";
    let problem = Problem::new(Severity::Critical, "schedule_missed", reason, remedy);
    Some(problem.lasting(late).about(json!({ "schedule": first.name, "tenant": first.tenant })))
}

async fn of_schedule(pool: &Pool, schedule: &ScheduleInfo, patience: Duration) -> Result<Option<Problem>> {
    if schedule.paused {
        return Ok(Some(Problem::new(
            Severity::Warning,
            "paused",
            "the schedule is paused".to_owned(),
            "resume it",
        )));
    }
    if let Some(problem) = skipped_runs(pool, schedule, patience).await? {
        return Ok(Some(problem));
    }
    let failed = schedule.runs.last().filter(|run| matches!(run.state, TaskState::Dead | TaskState::Parked));
    let Some(run) = failed else { return Ok(None) };
    let error = if_there(pool.task(&run.task)?.info().await)?.and_then(|info| info.error);
    let error = error.map(|error| format!(": {}", view::task::headline(&error))).unwrap_or_default();
    let reason = format!("its last run is {}{error}", run.state.as_str());
    let problem =
        Problem::new(Severity::Warning, "schedule_failed", reason, "fix the cause, and retry that task");
    Ok(Some(problem.about(json!({ "task": run.task }))))
}

/// A run that does not end makes the schedule skip the next ones.
async fn skipped_runs(pool: &Pool, schedule: &ScheduleInfo, patience: Duration) -> Result<Option<Problem>> {
    let has_ended = |id: &&String| schedule.runs.iter().any(|run| run.task == **id);
    let Some(id) = schedule.last.as_ref().filter(|id| schedule.missed > 0 && !has_ended(id)) else {
        return Ok(None);
    };
    let task = pool.task(id)?;
    let Some((info, why)) = if_there(tokio::try_join!(task.info(), task.why()))? else { return Ok(None) };
    let now = times::now();
    let age = now.saturating_sub(info.enqueued.map_or(now, u64::from));
    // The period of a cron expression is at least the time until its next run.
    let period = schedule.every.map_or_else(|| schedule.next.unwrap_or(0).saturating_sub(now), millis);
    if age <= period.max(millis(patience)) || why.cause == WaitCause::Nothing {
        return Ok(None);
    }
    let reason = format!(
        "it has missed {}, and its run {id:?} has not ended after {}: {}",
        counted(schedule.missed, "run"),
        span(age),
        why.reason
    );
    let problem = Problem::new(Severity::Warning, "schedule_missed", reason, why.remedy);
    Ok(Some(problem.lasting(Duration::from_millis(age)).about(json!({ "task": id }))))
}

async fn crashes(pool: &Pool, info: &PoolInfo) -> Result<Option<Problem>> {
    let total: u64 = info.kinds.iter().map(|kind| kind.crashed_total).sum();
    if total <= CRASHES {
        return Ok(None);
    }
    let history = pool.history().await?;
    let since = times::now().saturating_sub(HALF_AN_HOUR);
    // Each sample at which the total has risen stands for at least one death, however many tasks that worker had.
    let recent = history.iter().skip_while(|sample| sample.at.map_or(0, u64::from) < since);
    let totals: Vec<u64> = recent.map(|sample| sample.crashed_total).chain([total]).collect();
    let deaths = totals.windows(2).filter(|pair| pair[1] > pair[0]).count() as u64;
    let reason = format!("workers have died under their tasks at least {deaths} times in half an hour");
    let remedy = "see the host and the pid of a crashed attempt; check the memory limit and the grace period of that pod";
    Ok((deaths > CRASHES).then(|| Problem::new(Severity::Warning, "crashes", reason, remedy)))
}

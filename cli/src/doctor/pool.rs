//! The problems of a pool.

use std::time::Duration;

use ponos::pool::{BlockedTasks, KindInfo, LimitInfo, PoolInfo, ScheduleInfo, TaskState, Whose, WorkerInfo};
use ponos::{Pool, Result, WaitCause};
use ponos_macros::boxed;
use serde_json::json;

use super::{Problem, Severity, failures};
use crate::pool::lookup::if_there;
use crate::terminal::table::counted;
use crate::times::{self, millis, span};
use crate::view;
use crate::view::pool::{Waiting, by_cause};

/// A run is worth a look after this many times the patience, if nothing says how long its kind takes.
const LONG_RUN: u32 = 60;

/// Living workers take over from a dead one within this many leases.
const TAKE_OVER: u32 = 3;

/// Workers die again and again if more than this many attempts have crashed within half an hour.
const CRASHES: u64 = 2;
const HALF_AN_HOUR: u64 = 1_800_000;

#[boxed]
pub(crate) async fn problems(
    pool: &Pool,
    info: &PoolInfo,
    workers: &[WorkerInfo],
    patience: Duration,
) -> Result<Vec<Problem>> {
    let (limits, schedules) = tokio::try_join!(pool.limits(), pool.schedules())?;
    let mut problems = waits(info, !workers.is_empty(), patience);
    problems.extend(limits.iter().filter(|limit| limit.paused).map(|limit| pause(limit, info)));
    for (task, kind, why) in view::pool::stuck_runs(pool, workers).await? {
        let problem = Problem::of_why(Severity::Critical, &format!("the task {task:?} cannot go on: "), &why);
        problems.push(problem.about(json!({ "kind": kind, "task": task })));
    }
    for kind in &info.kinds {
        let long = long_run(pool, kind, patience).await?;
        problems.extend(long.map(|problem| problem.about(json!({ "kind": kind.kind }))));
    }
    problems.extend(failures::problems(pool, info).await?);
    for schedule in &schedules {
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

fn waits(info: &PoolInfo, has_workers: bool, patience: Duration) -> Vec<Problem> {
    let severity = |blocked: &BlockedTasks| match blocked.why.cause {
        WaitCause::WorkerLost if has_workers && blocked.oldest < info.lease * TAKE_OVER => None,
        WaitCause::NoWorker | WaitCause::WorkerLost | WaitCause::WorkerStuck | WaitCause::Hung => {
            Some(Severity::Critical)
        }
        // A pause is one problem, however many kinds it stops. Followers are not due.
        WaitCause::Paused | WaitCause::Predecessor => None,
        _ => Severity::of_wait(blocked.oldest, patience),
    };
    let problem = |Waiting { oldest, tasks, tenants }| {
        let whose = match (tenants, &*oldest.tenant) {
            (1, "") => String::new(),
            (1, tenant) => format!(" of the tenant {tenant:?}"),
            _ => format!(" of {tenants} tenants"),
        };
        let lead = format!(
            "{}{whose}, the oldest waiting for {}: ",
            counted(tasks, "task"),
            span(millis(oldest.oldest))
        );
        let names = json!({ "kind": oldest.kind, "tenant": oldest.tenant, "task": oldest.oldest_task });
        Some(Problem::of_why(severity(oldest)?, &lead, &oldest.why).lasting(oldest.oldest).about(names))
    };
    let late = by_cause(info.blocked.iter().filter(|blocked| severity(blocked).is_some()));
    let unserved = info.waiting.iter().filter(|tasks| tasks.unserved).map(|tasks| {
        let reason = format!(
            "no worker handles version {} for {} that will wake",
            tasks.version,
            counted(tasks.tasks, "suspended task")
        );
        let remedy = format!("start a worker of the group {:?} for it", tasks.group);
        Problem::new(Severity::Warning, "no_worker", reason, remedy).about(json!({ "kind": tasks.kind }))
    });
    late.into_iter().filter_map(problem).chain(unserved).collect()
}

fn pause(limit: &LimitInfo, info: &PoolInfo) -> Problem {
    let (of, name) = view::pool::subject(&limit.whose);
    let subject = name.map_or_else(|| "the pool".to_owned(), |name| format!("the {of} {name:?}"));
    let waiting = match limit.whose {
        Whose::Pool => info.kinds.iter().map(|kind| kind.queued).sum(),
        _ => limit.waiting,
    };
    let reason = format!("{subject} is paused, with {}", counted(waiting, "waiting task"));
    Problem::new(Severity::Warning, "paused", reason, format!("resume {subject}")).about(json!({ of: name }))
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

async fn of_schedule(pool: &Pool, schedule: &ScheduleInfo, patience: Duration) -> Result<Option<Problem>> {
    let late = Duration::from_millis(schedule.next.map_or(0, |next| times::now().saturating_sub(next)));
    if schedule.paused {
        return Ok(Some(Problem::new(
            Severity::Warning,
            "paused",
            "the schedule is paused".to_owned(),
            "resume it",
        )));
    } else if late >= patience {
        let reason = format!("its next run is overdue by {}", span(millis(late)));
        let problem = Problem::new(
            Severity::Critical,
            "schedule_missed",
            reason,
            "start a worker: workers run the schedules",
        );
        return Ok(Some(problem.lasting(late)));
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

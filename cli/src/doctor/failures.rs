//! The failures in a pool: of tasks, of steps and of children. Kinds that fail for one cause are one problem.

use std::collections::{BTreeMap, BTreeSet};

use ponos::pool::{
    CheckpointState, ErrorGroup, KindInfo, PoolInfo, ResumeOptions, Task, TaskFilter, TaskState,
};
use ponos::{Pool, Result};
use ponos_macros::boxed;
use serde_json::json;

use super::{Problem, Severity, of_kinds};
use crate::pool::lookup::if_there;
use crate::pool::queue::shell_word;
use crate::terminal::table::counted;
use crate::view;

/// How many tasks are searched for the example of an error.
const SEARCHED_TASKS: usize = 2_000;

/// Of how many causes of failing steps a task is examined, the most frequent first.
const EXAMINED_CAUSES: usize = 20;

/// In the pattern of an error, the cause follows this.
const CAUSED_BY: &str = "; caused by ";

/// One task of a kind in a state.
struct Example {
    task: Option<Task>,
    /// The pattern of its error; without a task, the kind.
    cause: String,
    /// Its error, as the end of a sentence.
    clause: String,
}

#[boxed]
pub(super) async fn problems(pool: &Pool, address: &str, info: &PoolInfo) -> Result<Vec<Problem>> {
    let mut problems = failing_steps(pool, address, info).await?;
    problems.extend(failing_attempts(pool, info).await?);
    for state in [TaskState::Parked, TaskState::Dead] {
        problems.extend(given_up(pool, address, info, state).await?);
    }
    if info.on_dead_backlog > 0 {
        let reason = format!("on_dead is behind by {}", counted(info.on_dead_backlog, "dead letter"));
        problems.push(Problem::new(
            Severity::Warning,
            "no_worker",
            reason,
            "start a worker of release 0.4.0 or later",
        ));
    }
    Ok(problems)
}

/// Nothing if only few of its recent attempts and steps have failed.
const fn severity(kind: &KindInfo) -> Option<Severity> {
    let KindInfo { recent_failures: failures, recent_runs: runs, .. } = *kind;
    if failures < 3 || failures * 5 <= runs {
        return None;
    }
    Some(if failures * 2 > runs { Severity::Critical } else { Severity::Warning })
}

async fn failing_attempts(pool: &Pool, info: &PoolInfo) -> Result<Vec<Problem>> {
    let mut by_cause = BTreeMap::<String, Vec<(&KindInfo, Example)>>::new();
    for kind in info.kinds.iter().filter(|kind| kind.retrying > 0 && severity(kind).is_some()) {
        let example = example(pool, kind, TaskState::Retrying).await?;
        by_cause.entry(example.cause.clone()).or_default().push((kind, example));
    }
    let problem = |alike: Vec<(&KindInfo, Example)>| {
        let sum = |count: fn(&KindInfo) -> u64| alike.iter().map(|(kind, _)| count(kind)).sum::<u64>();
        let kinds: BTreeSet<&str> = alike.iter().map(|(kind, _)| &*kind.kind).collect();
        let reason = format!(
            "{} of the last {} attempts{} have failed, and {} wait for a retry{}",
            sum(|kind| kind.recent_failures),
            sum(|kind| kind.recent_runs),
            of_kinds(&kinds),
            sum(|kind| kind.retrying),
            alike.first()?.1.clause
        );
        let remedy = "fix the cause; pause the kind meanwhile, so that its retries are not used up";
        let worst = alike.iter().filter_map(|(kind, _)| severity(kind)).min()?;
        Some(
            Problem::new(worst, "failing", reason, remedy)
                .about(json!({ "state": "retrying" }))
                .about_each_kind(&kinds),
        )
    };
    Ok(by_cause.into_values().filter_map(problem).collect())
}

fn divergence(
    address: &str,
    error: Option<String>,
    groups: &[ErrorGroup],
    kinds: &BTreeSet<&str>,
) -> Problem {
    let tasks = counted(groups.iter().map(|group| group.tasks).sum(), "task");
    let reason = format!("{tasks}{} cannot go on: {}", of_kinds(kinds), error.unwrap_or_default());
    let remedy = format!(
        "deploy code that makes the recorded calls, with job.is_new or job.rename; \
        or let them go on with ponos retry {address} --state diverged --accept-divergence"
    );
    Problem::new(Severity::Critical, "diverged", reason, remedy).about_kinds(kinds)
}

async fn failing_steps(pool: &Pool, address: &str, info: &PoolInfo) -> Result<Vec<Problem>> {
    let mut filter = TaskFilter::default();
    filter.states = vec![TaskState::Waiting, TaskState::Running, TaskState::Queued, TaskState::Delayed];
    let mut by_cause = BTreeMap::<String, Vec<ErrorGroup>>::new();
    for group in pool.error_groups(&filter).await? {
        if by_cause.len() < EXAMINED_CAUSES || by_cause.contains_key(&group.error_pattern) {
            by_cause.entry(group.error_pattern.clone()).or_default().push(group);
        }
    }
    let mut problems = Vec::new();
    for (cause, groups) in by_cause {
        let kinds: BTreeSet<&str> = groups.iter().map(|group| &*group.kind).collect();
        let task = pool.task(&groups[0].latest_task)?;
        if let Some(info) = if_there(task.info().await)?.filter(|info| info.state == TaskState::Diverged) {
            problems
                .push(divergence(address, info.error, &groups, &kinds).about(json!({ "task": task.id() })));
            continue;
        }
        let checkpoints = if_there(task.checkpoints().await)?.unwrap_or_default();
        // Workers report their failures only every few seconds, and forget them during a long pause.
        let fails_again =
            checkpoints.iter().any(|step| step.state == CheckpointState::Pending && step.failures > 1);
        let reported =
            info.kinds.iter().filter(|kind| kinds.contains(&*kind.kind)).filter_map(severity).min();
        let Some(severity) = reported.or_else(|| fails_again.then_some(Severity::Warning)) else { continue };
        let tasks = counted(groups.iter().map(|group| group.tasks).sum(), "task");
        let reason = format!("a step fails in {tasks}{}: {cause}", of_kinds(&kinds));
        let remedy = "fix the cause, and they go on by themselves; pause their kinds meanwhile, so that their retries are not used up";
        let problem = Problem::new(severity, "failing", reason, remedy).about(json!({ "task": task.id() }));
        problems.push(problem.about_kinds(&kinds));
    }
    Ok(problems)
}

async fn given_up(pool: &Pool, address: &str, info: &PoolInfo, state: TaskState) -> Result<Vec<Problem>> {
    let count = |kind: &KindInfo| if state == TaskState::Parked { kind.parked } else { kind.dead };
    let mut examples = Vec::new();
    for kind in info.kinds.iter().filter(|kind| count(kind) > 0) {
        examples.push((kind, example(pool, kind, state).await?));
    }
    let patterns: BTreeSet<String> = examples.iter().map(|(_, example)| example.cause.clone()).collect();
    let mut by_cause = BTreeMap::<_, Vec<(&KindInfo, Example)>>::new();
    for (kind, example) in examples {
        let advice = match &example.task {
            Some(task) => advice_against_retry(task).await?,
            None => None,
        };
        // A parent has only the first line of its child's error, and not the cause behind that.
        let first_line = example.cause.split(CAUSED_BY).next().filter(|line| patterns.contains(*line));
        let cause = first_line.unwrap_or(&example.cause).to_owned();
        by_cause.entry((cause, advice)).or_default().push((kind, example));
    }
    let (severity, effect) = match state {
        TaskState::Parked => (Severity::Critical, ", and a parked task stops the later ones of its key"),
        _ => (Severity::Warning, ""),
    };
    let mut causes: Vec<_> = by_cause.into_iter().collect();
    causes.sort_by_key(|(_, alike)| alike[0].0.kind.clone());
    let mut problems = Vec::new();
    for ((_, advice), alike) in causes {
        let kinds: BTreeSet<&str> = alike.iter().map(|(kind, _)| &*kind.kind).collect();
        let tasks =
            counted(alike.iter().map(|(kind, _)| count(kind)).sum(), &format!("{} task", state.as_str()));
        // A parent's error has that of its child in it.
        let clause = alike.iter().map(|(_, example)| &*example.clause).min_by_key(|clause| clause.len());
        let reason = format!("{tasks}{}{effect}{}", of_kinds(&kinds), clause.unwrap_or_default());
        let command = kinds.first().filter(|_| kinds.len() == 1 && advice.is_none()).map(|kind| {
            format!("ponos retry {address} --state {} --kind {}", state.as_str(), shell_word(kind))
        });
        let remedy =
            advice.unwrap_or_else(|| "fix the cause and retry them; to drop them, delete them".to_owned());
        let mut problem =
            Problem::new(severity, "given_up", reason, remedy).about(json!({ "state": state.as_str() }));
        problem.commands.extend(command);
        problems.push(problem.about_kinds(&kinds));
    }
    Ok(problems)
}

async fn cause_of(pool: &Pool, task: &Task) -> Result<String> {
    let mut filter = TaskFilter::default();
    filter.id = Some(task.id());
    Ok(pool.error_groups(&filter).await?.pop().map(|group| group.error_pattern).unwrap_or_default())
}

async fn advice_against_retry(task: &Task) -> Result<Option<String>> {
    let plan = task.plan_resume(ResumeOptions::default()).await;
    if plan.is_ok_and(|plan| plan.obstacle.is_none() && plan.risk.is_none()) {
        return Ok(None);
    }
    Ok(if_there(task.why().await)?.map(|why| why.remedy))
}

async fn example(pool: &Pool, kind: &KindInfo, state: TaskState) -> Result<Example> {
    let mut filter = TaskFilter::default().kind(&kind.kind).state(state);
    filter.scan = Some(SEARCHED_TASKS);
    let Some((task, info)) = pool.find(&filter, 1).await?.tasks.pop() else {
        return Ok(Example { task: None, cause: kind.kind.clone(), clause: String::new() });
    };
    let cause = cause_of(pool, &task).await?;
    let innermost = cause.find(CAUSED_BY).map_or("", |at| &cause[at..]);
    let clause = info.error.map(|error| format!("; one has: {}{innermost}", view::task::headline(&error)));
    Ok(Example { task: Some(task), cause, clause: clause.unwrap_or_default() })
}

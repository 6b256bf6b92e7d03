//! Views of pools: their kinds, limits, schedules and workers.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use ponos::pool::{
    BlockedTasks, BudgetInfo, KindInfo, LimitInfo, PoolInfo, PoolSample, Rate, ScheduleInfo, ScheduleRun,
    TaskFilter, TaskState, WaitingTasks, Whose, WorkerInfo,
};
use ponos::{Pool, Result, WaitCause, Why};
use ponos_macros::boxed;
use serde_json::{Value, json};

use super::{merged, why};
use crate::pool::queue::Queues;
use crate::times::{exact, millis};

/// The holder of each key has a cure of its own, so the first tenants that wait for a key are not merged.
const KEYS_APART: usize = 8;

/// The tasks that wait for one cause, of all tenants of a kind.
pub(crate) struct Waiting<'a> {
    /// Those of the tenant that has waited longest.
    pub(crate) oldest: &'a BlockedTasks,
    pub(crate) tasks: u64,
    pub(crate) tenants: Vec<&'a str>,
}

/// The blocked tasks by kind and cause; those that have waited longest are first.
pub(crate) fn by_cause<'a>(blocked: impl IntoIterator<Item = &'a BlockedTasks>) -> Vec<Waiting<'a>> {
    let mut all: Vec<Waiting<'_>> = Vec::new();
    let mut places = BTreeMap::new();
    for each in blocked {
        let is_apart = each.why.cause == WaitCause::Key && all.len() < KEYS_APART;
        let tenant = is_apart.then_some(&each.tenant);
        let place = *places.entry((&each.kind, each.why.cause, tenant)).or_insert(all.len());
        if place == all.len() {
            all.push(Waiting { oldest: each, tasks: 0, tenants: Vec::new() });
        }
        all[place].tasks += each.tasks;
        all[place].tenants.push(&each.tenant);
    }
    all
}

/// For each worker whose event loop is blocked, one of its tasks, its kind and why it does not end.
#[boxed]
pub(crate) async fn stuck_runs(pool: &Pool, workers: &[WorkerInfo]) -> Result<Vec<(String, String, Why)>> {
    let mut runs = Vec::new();
    for worker in workers.iter().filter(|worker| worker.blocked_since.is_some()) {
        let mut filter = TaskFilter::default().state(TaskState::Running);
        filter.worker = Some(format!("{:x}", worker.id));
        let Some((task, info)) = pool.find(&filter, 1).await?.tasks.pop() else { continue };
        // The worker may have gone on by now.
        let why = task.why().await.ok().filter(|why| why.cause == WaitCause::WorkerStuck);
        runs.extend(why.map(|why| (task.id(), info.kind, why)));
    }
    Ok(runs)
}

pub(crate) fn info(info: &PoolInfo) -> Value {
    let own = json!({
        "codec": info.codec, "slots": info.slots, "lease_ms": millis(info.lease), "paused": info.paused,
        "unexamined": info.unexamined, "parts": info.parts,
    });
    merged(counts(&info.kinds), own)
}

fn counts(kinds: &[KindInfo]) -> Value {
    let sum = |count: fn(&KindInfo) -> u64| kinds.iter().map(count).sum::<u64>();
    let waits = kinds.iter().filter(|kind| kind.oldest_task.is_some()).map(|kind| millis(kind.oldest));
    let runs = kinds
        .iter()
        .filter(|kind| kind.oldest_running_task.is_some())
        .map(|kind| millis(kind.oldest_running));
    json!({
        "queued": sum(|kind| kind.queued), "delayed": sum(|kind| kind.delayed),
        "running": sum(|kind| kind.running), "retrying": sum(|kind| kind.retrying),
        "parked": sum(|kind| kind.parked), "done": sum(|kind| kind.done), "dead": sum(|kind| kind.dead),
        "cancelled": sum(|kind| kind.cancelled), "waiting": sum(|kind| kind.waiting), "oldest_ms": waits.max(),
        "hung": sum(|kind| kind.hung), "oldest_running_ms": runs.max(),
        "enqueued_total": sum(|kind| kind.enqueued_total), "done_total": sum(|kind| kind.done_total),
        "failed_total": sum(|kind| kind.failed_total + kind.crashed_total),
    })
}

/// Each kind with its counts, the causes for which its tasks wait, and why its oldest task does.
pub(crate) async fn kinds(pool: &Pool) -> Result<Vec<Value>> {
    let (info, limits) = tokio::try_join!(pool.info(), pool.limits())?;
    let causes = by_cause(&info.blocked);
    let queues = Queues::of(pool.name(), info.kinds.iter().map(|each| &*each.kind));
    let row = |each: &KindInfo| {
        let queue = queues.map(|queues| queues.queue_of(&each.kind));
        merged(kind(each, &limits, &info.waiting, &causes), json!({ "queue": queue }))
    };
    Ok(info.kinds.iter().map(row).collect())
}

/// Each queue of Django or Celery that has had tasks, with its counts, its workers, and how many of its kinds are paused.
#[boxed]
pub(crate) async fn queues(pool: &Pool) -> Result<Vec<Value>> {
    let (info, limits, workers) = tokio::try_join!(pool.info(), pool.limits(), pool.workers())?;
    let Some(queues) = Queues::of(pool.name(), info.kinds.iter().map(|each| &*each.kind)) else {
        return Ok(Vec::new());
    };
    let paused = limits.iter().filter(|limit| limit.paused).map(|limit| subject(&limit.whose));
    let paused: BTreeSet<&str> =
        paused.filter(|(of, _)| *of == "kind").filter_map(|(_, name)| name).collect();
    let mut by_queue = BTreeMap::<&str, Vec<KindInfo>>::new();
    for each in &info.kinds {
        by_queue.entry(queues.queue_of(&each.kind)).or_default().push(each.clone());
    }
    let row = |(queue, kinds): (&str, Vec<KindInfo>)| {
        let runs_it = |worker: &&WorkerInfo| {
            !worker.leaving && worker.kinds.iter().any(|kind| queues.is_run_by(queue, kind))
        };
        let own = json!({
            "queue": queue, "kinds": kinds.len(), "workers": workers.iter().filter(runs_it).count(),
            "paused_kinds": kinds.iter().filter(|each| paused.contains(&*each.kind)).count(),
        });
        merged(counts(&kinds), own)
    };
    Ok(by_queue.into_iter().map(row).collect())
}

fn kind(info: &KindInfo, limits: &[LimitInfo], waiting: &[WaitingTasks], causes: &[Waiting<'_>]) -> Value {
    let unserved = waiting.iter().filter(|tasks| tasks.unserved && tasks.kind == info.kind);
    let unserved: u64 = unserved.map(|tasks| tasks.tasks).sum();
    let whose = Whose::Kind(info.kind.clone());
    let paused = limits.iter().any(|limit| limit.paused && limit.whose == whose);
    let causes: Vec<_> = causes.iter().filter(|each| each.oldest.kind == info.kind).collect();
    let own = json!({
        "kind": info.kind, "paused": paused, "oldest_task": info.oldest_task, "waiting_unserved": unserved,
        "why": causes.first().map(|first| why::show(&first.oldest.why)),
        "causes": causes.into_iter().map(cause).collect::<Value>(), "oldest_running_task": info.oldest_running_task,
    });
    merged(counts(std::slice::from_ref(info)), own)
}

pub(crate) fn cause(Waiting { oldest, tasks, tenants }: &Waiting<'_>) -> Value {
    let own = json!({
        "kind": oldest.kind, "tasks": tasks, "tenants": (tenants.len() > 1).then_some(tenants.len()), "tenant": oldest.tenant,
        "task": oldest.oldest_task, "waited_ms": millis(oldest.oldest),
    });
    merged(own, why::show(&oldest.why))
}

/// The tenants that have open tasks or a limit; those that have waited longest are first.
pub(crate) async fn tenants(pool: &Pool) -> Result<Vec<Value>> {
    let (info, counts, limits) = tokio::try_join!(pool.info(), pool.counts(), pool.limits())?;
    let mut rows = BTreeMap::<&str, Value>::new();
    let mut add = |tenant, more| {
        let row =
            rows.entry(tenant).or_insert_with(|| json!({ "tenant": tenant, "waiting": 0, "running": 0 }));
        *row = merged(row.take(), more);
    };
    for count in &counts {
        if let Whose::Tenant(tenant) = &count.whose {
            add(tenant, json!({ "waiting": count.waiting, "running": count.running }));
        }
    }
    for set in &limits {
        if let Whose::Tenant(tenant) = &set.whose {
            add(
                tenant,
                json!({ "max_running": set.limit.running, "rate": set.limit.rate.map(rate), "paused": set.paused }),
            );
        }
    }
    // The oldest come first, and so are added last.
    for blocked in info.blocked.iter().rev() {
        let wait = json!({
            "oldest_ms": millis(blocked.oldest), "oldest_task": blocked.oldest_task, "cause": blocked.why.cause.as_str(),
        });
        add(&blocked.tenant, wait);
    }
    let mut rows: Vec<Value> = rows.into_values().collect();
    rows.sort_by_key(|row| Reverse((row["oldest_ms"].as_u64(), row["waiting"].as_u64())));
    Ok(rows)
}

pub(crate) fn sample(sample: &PoolSample) -> Value {
    json!({
        "at": sample.at, "queued": sample.queued, "running": sample.running, "retrying": sample.retrying,
        "oldest_ms": millis(sample.oldest), "enqueued_total": sample.enqueued_total, "done_total": sample.done_total,
        "failed_total": sample.failed_total + sample.crashed_total,
    })
}

/// What a limit applies to, and its name.
pub(crate) fn subject(whose: &Whose) -> (&'static str, Option<&str>) {
    match whose {
        Whose::Kind(name) => ("kind", Some(name)),
        Whose::Tenant(name) => ("tenant", Some(name)),
        Whose::Key(name) | Whose::TenantKey { key: name, .. } => ("key", Some(name)),
        _ => ("pool", None),
    }
}

pub(crate) fn limit(info: &LimitInfo) -> Value {
    let ((of, name), limit) = (subject(&info.whose), info.limit);
    let tenant = if let Whose::TenantKey { tenant, .. } = &info.whose { Some(tenant) } else { None };
    json!({
        "of": of, "name": name, "tenant": tenant, "paused": info.paused, "running": info.running, "waiting": info.waiting,
        "max_running": limit.running, "max_waiting": limit.waiting, "weight": (limit.weight > 1).then_some(limit.weight),
        "rate": limit.rate.map(rate),
        "burst": limit.rate.map(|rate| rate.burst),
        "held_until_at": info.held_until,
    })
}

pub(crate) fn budget(info: &BudgetInfo) -> Value {
    let typed = |units| typed_rate(units, millis(info.period));
    json!({
        "name": info.name, "used": info.rate.map(|_| info.used), "max_used": info.rate,
        "rate": info.rate.map(typed), "tenant_rate": info.tenant_rate.map(typed),
    })
}

fn rate(rate: Rate) -> String {
    typed_rate(rate.count.into(), rate.per)
}

/// As it is typed: "10/s", "500/15m".
fn typed_rate(count: u64, period_ms: u64) -> String {
    let period = exact(period_ms);
    let unit = period.strip_prefix('1').filter(|unit| unit.starts_with(char::is_alphabetic));
    format!("{count}/{}", unit.unwrap_or(&period))
}

pub(crate) fn schedule(info: &ScheduleInfo) -> Value {
    let every = info.every.map(|every| format!("every {}", exact(millis(every))));
    let run =
        |run: &ScheduleRun| json!({ "task": run.task, "state": run.state.as_str(), "ended_at": run.ended });
    json!({
        "runs": info.runs.iter().rev().map(run).collect::<Value>(),
        "last_runs": info.runs.iter().rev().map(|run| run.state.as_str()).collect::<Value>(),
        "name": info.name, "kind": info.kind, "tenant": info.tenant, "rule": info.cron.clone().or(every),
        "zone": info.zone, "next_at": info.next.filter(|_| !info.paused),
        "last_task": info.last, "missed": info.missed, "paused": info.paused,
    })
}

pub(crate) fn worker(info: &WorkerInfo) -> Value {
    json!({
        "id": format!("{:x}", info.id), "host": info.host, "pid": info.pid, "version": info.version,
        "group": info.group, "kinds": info.kinds, "running": info.running, "concurrency": info.concurrency,
        "weight": info.weight, "slots": info.slots, "started_at": info.started, "draining": info.leaving,
        "blocked_at": info.blocked_since,
    })
}

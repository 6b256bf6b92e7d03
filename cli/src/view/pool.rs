//! Views of pools: their kinds, limits, schedules and workers.

use futures_util::future::join_all;
use ponos::pool::{KindInfo, LimitInfo, PoolInfo, Rate, ScheduleInfo, WaitingTasks, Whose, WorkerInfo};
use ponos::{Pool, Result};
use serde_json::{Value, json};

use super::{merged, why};
use crate::times::{exact, millis};

pub(crate) fn info(info: &PoolInfo) -> Value {
    let own = json!({
        "codec": info.codec, "slots": info.slots, "lease_ms": millis(info.lease), "paused": info.paused,
    });
    merged(counts(&info.kinds), own)
}

fn counts(kinds: &[KindInfo]) -> Value {
    let sum = |count: fn(&KindInfo) -> u64| kinds.iter().map(count).sum::<u64>();
    let waits = kinds.iter().filter(|kind| kind.oldest_task.is_some()).map(|kind| millis(kind.oldest));
    json!({
        "queued": sum(|kind| kind.queued), "delayed": sum(|kind| kind.delayed),
        "running": sum(|kind| kind.running), "retrying": sum(|kind| kind.retrying),
        "parked": sum(|kind| kind.parked), "done": sum(|kind| kind.done), "dead": sum(|kind| kind.dead),
        "cancelled": sum(|kind| kind.cancelled), "waiting": sum(|kind| kind.waiting), "oldest_ms": waits.max(),
        "enqueued_total": sum(|kind| kind.enqueued_total), "done_total": sum(|kind| kind.done_total),
        "failed_total": sum(|kind| kind.failed_total + kind.crashed_total),
    })
}

/// Each kind with its counts, and why its oldest task waits.
pub(crate) async fn kinds(pool: &Pool) -> Result<Vec<Value>> {
    let (PoolInfo { kinds, waiting, .. }, limits) = tokio::try_join!(pool.info(), pool.limits())?;
    Ok(join_all(kinds.iter().map(|info| kind(pool, info, &limits, &waiting))).await)
}

async fn kind(pool: &Pool, info: &KindInfo, limits: &[LimitInfo], waiting: &[WaitingTasks]) -> Value {
    let unserved = waiting.iter().filter(|tasks| tasks.unserved && tasks.kind == info.kind);
    let unserved: u64 = unserved.map(|tasks| tasks.tasks).sum();
    let whose = Whose::Kind(info.kind.clone());
    let paused = limits.iter().any(|limit| limit.paused && limit.whose == whose);
    // The task may be gone by now, and the counts are of use without a cause.
    let why = async { pool.task(info.oldest_task.as_ref()?).ok()?.why().await.ok() }.await;
    let own = json!({
        "kind": info.kind, "paused": paused, "oldest_task": info.oldest_task, "why": why.as_ref().map(why::show),
        "waiting_unserved": unserved,
    });
    merged(counts(std::slice::from_ref(info)), own)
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
    })
}

/// As it is typed: "10/s", "500/15m".
fn rate(rate: Rate) -> String {
    let period = exact(rate.per);
    let unit = period.strip_prefix('1').filter(|unit| unit.starts_with(char::is_alphabetic));
    format!("{}/{}", rate.count, unit.unwrap_or(&period))
}

pub(crate) fn schedule(info: &ScheduleInfo) -> Value {
    let every = info.every.map(|every| format!("every {}", exact(millis(every))));
    json!({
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
    })
}

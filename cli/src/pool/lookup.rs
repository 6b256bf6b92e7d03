//! Finding tasks, schedules and workers by what people call them.

use std::collections::BTreeSet;

use ponos::pool::{ScheduleInfo, Task, TaskFilter, Whose};
use ponos::{Error, ErrorKind, Pool, Result};
use ponos_macros::boxed;

use crate::spelling;

/// The task with this full id, or the only one that a program has given this id.
#[boxed]
pub(crate) async fn task(pool: &Pool, id: &str) -> Result<Task> {
    let mut filter = TaskFilter::default();
    filter.id = Some(id.to_owned());
    // A scan can miss a task that changes its state meanwhile, or find it twice.
    let mut found = match pool.find(&filter, 5).await {
        // A search needs all parts, and a full id only its own.
        Err(outage) if matches!(outage.kind(), ErrorKind::Timeout | ErrorKind::Unavailable) => {
            let Ok(task) = pool.task(id.trim()) else { return Err(outage) };
            return if task.info().await.is_ok() { Ok(task) } else { Err(outage) };
        }
        found => found?.tasks,
    };
    if found.is_empty() {
        // A pasted id may have brought a space along.
        filter.id = Some(id.trim().to_owned());
        found = pool.find(&filter, 5).await?.tasks;
    }
    found.dedup_by_key(|(task, _)| task.id());
    match &found[..] {
        [] => {
            Err(Error::not_found(format!("there is no task {id:?}; an ended one is kept only for a while")))
        }
        [(task, _)] => Ok(task.clone()),
        [(one, _), (other, _), ..] => Err(Error::invalid(format!(
            "several tasks have this id: use a full one, such as {:?} or {:?}",
            one.id(),
            other.id()
        ))),
    }
}

#[boxed]
pub(crate) async fn schedule(pool: &Pool, tenant: &str, name: &str) -> Result<ScheduleInfo> {
    match of_tenant(pool, tenant).schedule_info(name).await {
        Err(error) if error.kind() == ErrorKind::NotFound => {}
        found => return found,
    }
    let all = pool.schedules().await?;
    Err(match all.iter().find(|schedule| schedule.name == name) {
        Some(other) => {
            Error::not_found(format!("the schedule {name:?} belongs to the tenant {:?}", other.tenant))
        }
        None => spelling::unknown("schedule", name, all.iter().map(|schedule| &*schedule.name)),
    })
}

#[boxed]
pub(crate) async fn worker(pool: &Pool, id: &str) -> Result<u64> {
    let workers = pool.workers().await?;
    let ids: Vec<String> = workers.iter().map(|worker| format!("{:x}", worker.id)).collect();
    let found = ids.iter().position(|known| known == id).map(|at| workers[at].id);
    found.ok_or_else(|| spelling::unknown("worker", id, ids.iter().map(String::as_str)))
}

/// The kinds that have tasks, workers or limits.
#[boxed]
pub(crate) async fn kinds(pool: &Pool) -> Result<BTreeSet<String>> {
    let (info, workers, limits) = tokio::try_join!(pool.info(), pool.workers(), pool.limits())?;
    let limited = limits.into_iter().filter_map(|limit| match limit.whose {
        Whose::Kind(kind) => Some(kind),
        _ => None,
    });
    let served = workers.into_iter().flat_map(|worker| worker.kinds);
    Ok(info.kinds.into_iter().map(|info| info.kind).chain(served).chain(limited).collect())
}

/// The tenants that have open tasks or limits.
#[boxed]
pub(crate) async fn tenants(pool: &Pool) -> Result<BTreeSet<String>> {
    let (counts, limits) = tokio::try_join!(pool.counts(), pool.limits())?;
    let all = counts.into_iter().map(|count| count.whose).chain(limits.into_iter().map(|limit| limit.whose));
    Ok(all.filter_map(|whose| if let Whose::Tenant(name) = whose { Some(name) } else { None }).collect())
}

/// The pool of a tenant from a flag or a form, where an empty one means that none was given.
pub(crate) fn of_tenant(pool: &Pool, tenant: &str) -> Pool {
    if tenant.is_empty() { pool.clone() } else { pool.for_tenant(tenant) }
}

/// A task may be gone by the time at which it is looked at.
pub(crate) fn if_there<T>(read: Result<T>) -> Result<Option<T>> {
    match read {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        read => read.map(Some),
    }
}

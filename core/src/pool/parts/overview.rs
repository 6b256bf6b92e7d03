//! The numbers and lists of a whole pool, merged from those of its parts.

use std::cmp::Reverse;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::samples::PERIOD;

use super::PartedPool;
use crate::pool::{Backlog, Count, KindInfo, LimitInfo, PoolInfo, PoolSample, ScheduleInfo, WorkerInfo};

/// Adds these fields of one record to those of another.
macro_rules! add {
    ($sum:ident += $other:ident: $($field:ident)*) => {{ $($sum.$field += $other.$field;)* }};
}

/// Joins the items that have the same key, and sorts them by it.
pub(super) fn merged<K: Ord, T>(
    lists: Vec<Vec<T>>,
    key: impl Fn(&T) -> K,
    join: impl Fn(&mut T, T),
) -> Vec<T> {
    let mut all = BTreeMap::new();
    for item in lists.into_iter().flatten() {
        match all.entry(key(&item)) {
            Entry::Vacant(entry) => _ = entry.insert(item),
            Entry::Occupied(entry) => join(entry.into_mut(), item),
        }
    }
    all.into_values().collect()
}

fn join_kinds(sum: &mut KindInfo, other: KindInfo) {
    if (other.oldest, other.oldest_task.is_some()) > (sum.oldest, sum.oldest_task.is_some()) {
        sum.oldest = other.oldest;
        sum.oldest_task.clone_from(&other.oldest_task);
    }
    let urgency = |kind: &KindInfo| (kind.hung > 0, kind.oldest_running, kind.oldest_running_task.is_some());
    if urgency(&other) > urgency(sum) {
        sum.oldest_running_task = other.oldest_running_task;
    }
    sum.oldest_running = sum.oldest_running.max(other.oldest_running);
    add!(sum += other: queued delayed running retrying parked done dead cancelled waiting hung);
    add!(sum += other: enqueued_total started_total done_total failed_total crashed_total dead_total);
    add!(sum += other: recent_failures recent_runs);
}

impl PartedPool<'_> {
    #[boxed]
    pub(crate) async fn info(&self) -> Result<PoolInfo> {
        let mut infos = self.gather(None, |part| async move { part.info().await }).await?;
        let kinds = infos.iter_mut().map(|info| std::mem::take(&mut info.kinds)).collect();
        let waiting = infos.iter_mut().map(|info| std::mem::take(&mut info.waiting)).collect();
        let waiting = merged(
            waiting,
            |each| (each.kind.clone(), each.group.clone(), each.version),
            |sum, other| {
                sum.tasks += other.tasks;
                sum.unserved |= other.unserved;
            },
        );
        let blocked = infos.iter_mut().map(|info| std::mem::take(&mut info.blocked)).collect();
        let mut blocked = merged(
            blocked,
            |each| (each.kind.clone(), each.tenant.clone(), each.why.cause),
            |sum, mut other| {
                if other.oldest > sum.oldest {
                    std::mem::swap(sum, &mut other);
                }
                sum.tasks += other.tasks;
            },
        );
        blocked.sort_by_key(|each| Reverse(each.oldest));
        Ok(PoolInfo {
            parts: infos.len(),
            paused: infos.iter().all(|info| info.paused),
            kinds: merged(kinds, |each| each.kind.clone(), join_kinds),
            waiting,
            blocked,
            unexamined: infos.iter().map(|info| info.unexamined).sum(),
            on_dead_backlog: infos.iter().map(|info| info.on_dead_backlog).sum(),
            ..infos.swap_remove(0)
        })
    }

    #[boxed]
    pub(crate) async fn counts(&self) -> Result<Vec<Count>> {
        let lists = self.gather(None, |part| async move { part.counts().await }).await?;
        Ok(merged(lists, |each| each.whose.clone(), |sum, other| add!(sum += other: waiting running)))
    }

    #[boxed]
    pub(crate) async fn limits(&self) -> Result<Vec<LimitInfo>> {
        let lists = self.gather(None, |part| async move { part.limits().await }).await?;
        let parts = lists.len();
        let mut pauses = BTreeMap::<_, usize>::new();
        for limit in lists.iter().flatten().filter(|limit| limit.paused) {
            *pauses.entry(limit.whose.clone()).or_default() += 1;
        }
        let mut limits = merged(
            lists,
            |each| each.whose.clone(),
            |sum, other| {
                add!(sum += other: waiting running);
                sum.held_until = sum.held_until.max(other.held_until);
            },
        );
        for limit in &mut limits {
            let needed = if self.parts.is_divided(&limit.whose.key()) { parts } else { 1 };
            limit.paused = pauses.get(&limit.whose).is_some_and(|paused| *paused >= needed);
        }
        Ok(limits)
    }

    #[boxed]
    pub(crate) async fn backlog(&self) -> Result<Vec<Backlog>> {
        let lists = self.gather(None, |part| async move { part.backlog().await }).await?;
        Ok(merged(
            lists,
            |each| (each.tenant.clone(), each.kind.clone(), each.priority),
            |sum, other| {
                sum.tasks += other.tasks;
                sum.oldest = sum.oldest.max(other.oldest);
            },
        ))
    }

    #[boxed]
    pub(crate) async fn workers(&self) -> Result<Vec<WorkerInfo>> {
        let lists = self.gather(None, |part| async move { part.workers().await }).await?;
        let mut workers = merged(
            lists,
            |each| each.id,
            |sum, other| {
                add!(sum += other: running slots);
                sum.leaving |= other.leaving;
                sum.started = sum.started.min(other.started);
                sum.blocked_since = sum.blocked_since.or(other.blocked_since);
            },
        );
        // The mean, so that it can be compared with the slots of the pool.
        workers.iter_mut().for_each(|worker| worker.slots /= self.parts.members.len());
        Ok(workers)
    }

    #[boxed]
    pub(crate) async fn schedules(&self) -> Result<Vec<ScheduleInfo>> {
        let mut all = self.gather(None, |part| async move { part.schedules().await }).await?.concat();
        all.sort_by(|one, other| (&one.name, &one.tenant).cmp(&(&other.name, &other.tenant)));
        Ok(all)
    }

    /// Each part takes its samples at its own times, and none while nothing changes. So a period has the latest of each.
    #[boxed]
    pub(crate) async fn history(&self) -> Result<Vec<PoolSample>> {
        let lists = self.gather(None, |part| async move { part.history().await }).await?;
        let period_of = |sample: &PoolSample| sample.at.map_or(0, |at| at.get() / PERIOD);
        let is_sampled = |period: &u64| {
            lists.iter().all(|list| list.first().is_none_or(|first| period_of(first) <= *period))
        };
        let periods: BTreeSet<u64> = lists.iter().flatten().map(period_of).filter(is_sampled).collect();
        let sum_in = |period: u64| {
            let latest =
                lists.iter().filter_map(|list| list.iter().rfind(|sample| period_of(sample) <= period));
            latest.cloned().reduce(|mut sum, other| {
                add!(sum += other: queued running retrying enqueued_total done_total failed_total crashed_total);
                PoolSample { at: sum.at.max(other.at), oldest: sum.oldest.max(other.oldest), ..sum }
            })
        };
        Ok(periods.into_iter().filter_map(sum_in).collect())
    }
}

//! The metrics of what the server holds of a pool.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use ponos_base::metrics::{Exposition, Labels, names};
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::task::DEFAULT_GROUP;

use super::blocked::BlockedTasks;
use super::overview::KindInfo;
use crate::parts::counter_labels;
use crate::pool::Pool;
use crate::pool::produce::schedule::ScheduleInfo;
use crate::pool::shared::states::TaskState;
use crate::pool::whose::Whose;

/// Beyond the bound on names, a kind gets series when a task has waited or run for this long.
const LONG: Duration = Duration::from_secs(60);

fn is_in_trouble(kind: &KindInfo) -> bool {
    kind.dead + kind.parked + kind.hung + kind.recent_failures > 0
        || kind.oldest.max(kind.oldest_running) >= LONG
}

/// Whether the last of its runs that has ended was given up.
fn has_failed(schedule: &ScheduleInfo) -> bool {
    schedule.runs.last().is_some_and(|run| matches!(run.state, TaskState::Dead | TaskState::Parked))
}

#[derive(Default)]
struct WorkerGroup {
    workers: usize,
    stuck: usize,
    running: usize,
    capacity: usize,
}

impl Pool {
    /// An `extra` pool is one beyond the bound on names.
    #[boxed]
    pub(crate) async fn expose_stored(
        &self,
        out: &mut Exposition,
        labels: &Labels,
        tenants: bool,
        is_extra: bool,
    ) -> Result<()> {
        let present = self.without_missing_parts().await?;
        present.expose_parts(out, labels, tenants, is_extra).await?;
        if !present.missing_parts.is_empty() {
            out.add(&names::PART_MISSING, labels, 1);
        }
        Ok(())
    }

    #[boxed]
    async fn expose_parts(
        &self,
        out: &mut Exposition,
        labels: &Labels,
        tenants: bool,
        is_extra: bool,
    ) -> Result<()> {
        let mut info = self.info().await?;
        if is_extra && !out.admits_extra(info.kinds.iter().any(is_in_trouble)) {
            return Ok(());
        }
        out.add(&names::PAUSED, labels, u8::from(info.paused));
        out.add(&names::TASKS_UNEXAMINED, labels, info.unexamined);
        let mut causes = BTreeMap::<_, BTreeMap<_, u64>>::new();
        for blocked in &info.blocked {
            *causes.entry(&blocked.kind).or_default().entry(blocked.why.cause).or_default() += blocked.tasks;
        }
        info.kinds.sort_by_key(|kind| Reverse(kind.enqueued_total));
        for kind in out.bounded_but(info.kinds, is_in_trouble) {
            let labels = labels.with("kind", &kind.kind);
            expose_kind(out, &labels, &kind);
            expose_totals(out, &counter_labels(&labels, self.missing_parts.len()), &kind);
            for (cause, tasks) in causes.get(&kind.kind).into_iter().flatten() {
                out.add(&names::TASKS_BLOCKED, &labels.with("cause", cause.as_str()), tasks);
            }
        }
        let paused = self.limits().await?.into_iter().filter(|limit| limit.paused).collect();
        for limit in out.bounded(paused) {
            match limit.whose {
                Whose::Kind(name) if !name.is_empty() => {
                    out.add(&names::PAUSED, &labels.with("kind", &name), 1);
                }
                Whose::Tenant(name) if !name.is_empty() => {
                    out.add(&names::PAUSED, &labels.with("tenant", &name), 1);
                }
                _ => {}
            }
        }
        if tenants {
            self.expose_tenants(out, labels, &info.blocked).await?;
        }
        self.expose_workers(out, labels).await?;
        self.expose_schedules(out, labels).await
    }

    async fn expose_tenants(
        &self,
        out: &mut Exposition,
        labels: &Labels,
        blocked: &[BlockedTasks],
    ) -> Result<()> {
        // The oldest come first, and so are inserted last.
        let waits: BTreeMap<_, _> = blocked.iter().rev().map(|tasks| (&tasks.tenant, tasks.oldest)).collect();
        let wait = |whose: &Whose| match whose {
            Whose::Tenant(tenant) => waits.get(tenant).copied().unwrap_or_default(),
            _ => Duration::ZERO,
        };
        let mut counts = self.counts().await?;
        counts.retain(|count| matches!(count.whose, Whose::Tenant(_)));
        counts.sort_by_key(|count| Reverse(count.waiting + count.running));
        for count in out.bounded_but(counts, |count| wait(&count.whose) >= LONG) {
            let Whose::Tenant(tenant) = &count.whose else { continue };
            out.add(
                &names::TENANT_OLDEST_WAIT,
                &labels.with("tenant", tenant),
                wait(&count.whose).as_secs_f64(),
            );
            for (state, tasks) in [("waiting", count.waiting), ("running", count.running)] {
                out.add(&names::TENANT_TASKS, &labels.with("tenant", tenant).with("state", state), tasks);
            }
        }
        Ok(())
    }

    /// By group and not by worker, whose id changes with each deploy.
    #[boxed]
    async fn expose_workers(&self, out: &mut Exposition, labels: &Labels) -> Result<()> {
        let mut groups = BTreeMap::from([(DEFAULT_GROUP.to_owned(), WorkerGroup::default())]);
        for worker in self.workers().await? {
            let group = groups.entry(worker.group).or_default();
            group.running += worker.running;
            group.stuck += usize::from(worker.blocked_since.is_some());
            if !worker.leaving {
                group.workers += 1;
                group.capacity += worker.concurrency;
            }
        }
        for (name, group) in out.bounded_but(groups.into_iter().collect(), |(_, group)| group.stuck > 0) {
            let labels = labels.with("group", &name);
            out.add(&names::WORKERS, &labels, group.workers);
            out.add(&names::WORKERS_STUCK, &labels, group.stuck);
            out.add(&names::WORKER_RUNNING, &labels, group.running);
            out.add(&names::WORKER_CAPACITY, &labels, group.capacity);
        }
        Ok(())
    }

    #[boxed]
    async fn expose_schedules(&self, out: &mut Exposition, labels: &Labels) -> Result<()> {
        for schedule in out.bounded_but(self.schedules().await?, has_failed) {
            let labels = labels.with("schedule", &schedule.name).with("tenant", &schedule.tenant);
            out.add(&names::SCHEDULE_PAUSED, &labels, u8::from(schedule.paused));
            out.add(&names::SCHEDULE_MISSED, &labels, schedule.missed);
            if let Some(next) = schedule.next.filter(|_| !schedule.paused) {
                out.add(&names::SCHEDULE_NEXT, &labels, next / 1_000);
            }
            out.add(&names::SCHEDULE_FAILED, &labels, u8::from(has_failed(&schedule)));
            let success = schedule.runs.iter().rfind(|run| run.state == TaskState::Done);
            if let Some(ended) = success.and_then(|run| run.ended) {
                out.add(&names::SCHEDULE_SUCCESS, &labels, ended.get() / 1_000);
            }
        }
        Ok(())
    }
}

fn expose_kind(out: &mut Exposition, labels: &Labels, kind: &KindInfo) {
    let KindInfo { queued, delayed, running, retrying, parked, done, dead, cancelled, .. } = *kind;
    let states = ["queued", "delayed", "running", "retrying", "parked", "done", "dead", "cancelled"];
    for (state, count) in
        states.into_iter().zip([queued, delayed, running, retrying, parked, done, dead, cancelled])
    {
        out.add(&names::TASKS, &labels.with("state", state), count);
    }
    out.add(&names::TASKS, &labels.with("state", "waiting"), kind.waiting);
    out.add(&names::OLDEST_WAIT, labels, kind.oldest.as_secs_f64());
    out.add(&names::OLDEST_RUNNING, labels, kind.oldest_running.as_secs_f64());
    out.add(&names::TASKS_HUNG, labels, kind.hung);
}

fn expose_totals(out: &mut Exposition, labels: &Labels, kind: &KindInfo) {
    out.add(&names::ENQUEUED, labels, kind.enqueued_total);
    out.add(&names::STARTED, labels, kind.started_total);
    out.add(&names::ENDED, &labels.with("outcome", "done"), kind.done_total);
    out.add(&names::ENDED, &labels.with("outcome", "dead"), kind.dead_total);
    out.add(&names::FAILURES, labels, kind.failed_total);
    out.add(&names::CRASHES, labels, kind.crashed_total);
}

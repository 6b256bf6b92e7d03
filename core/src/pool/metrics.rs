//! The metrics of what the server holds of a pool.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use ponos_macros::boxed;

use super::Pool;
use super::overview::KindInfo;
use super::whose::Whose;
use crate::error::{ErrorKind, Result};
use crate::metrics::{Exposition, Labels, names};
use crate::model::pool::records::State;
use crate::model::pool::task::DEFAULT_GROUP;
use crate::model::why::WaitCause;

impl Pool {
    #[boxed]
    pub(crate) async fn expose_stored(
        &self,
        out: &mut Exposition,
        labels: &Labels,
        tenants: bool,
    ) -> Result<()> {
        let mut info = self.info().await?;
        out.add(&names::PAUSED, labels, u8::from(info.paused));
        info.kinds.sort_by_key(|kind| Reverse(kind.enqueued_total));
        for kind in out.bounded(info.kinds) {
            self.expose_kind(out, &labels.with("kind", &kind.kind), &kind).await?;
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
            self.expose_tenants(out, labels).await?;
        }
        self.expose_workers(out, labels).await?;
        self.expose_schedules(out, labels).await
    }

    #[boxed]
    async fn expose_kind(&self, out: &mut Exposition, labels: &Labels, kind: &KindInfo) -> Result<()> {
        let KindInfo { queued, delayed, running, retrying, parked, done, dead, cancelled, .. } = *kind;
        let states = ["queued", "delayed", "running", "retrying", "parked", "done", "dead", "cancelled"];
        for (state, count) in
            states.into_iter().zip([queued, delayed, running, retrying, parked, done, dead, cancelled])
        {
            out.add(&names::TASKS, &labels.with("state", state), count);
        }
        out.add(&names::TASKS, &labels.with("state", "waiting"), kind.waiting);
        out.add(&names::OLDEST_WAIT, labels, kind.oldest.as_secs_f64());
        out.add(&names::ENQUEUED, labels, kind.enqueued_total);
        out.add(&names::STARTED, labels, kind.started_total);
        out.add(&names::ENDED, &labels.with("outcome", "done"), kind.done_total);
        out.add(&names::ENDED, &labels.with("outcome", "dead"), kind.dead_total);
        out.add(&names::FAILURES, labels, kind.failed_total);
        out.add(&names::CRASHES, labels, kind.crashed_total);
        let Some(oldest) = &kind.oldest_task else { return Ok(()) };
        let cause = match self.handle(oldest.into()).why().await {
            Err(error) if error.kind() == ErrorKind::NotFound => WaitCause::Busy,
            why => why?.cause,
        };
        // If it has started meanwhile, the queue moves.
        let cause =
            if matches!(cause, WaitCause::Nothing | WaitCause::Running) { WaitCause::Busy } else { cause };
        // Without workers, tasks whose time has come are not moved to the queue.
        let tasks = if cause == WaitCause::WorkerLost { queued + running } else { queued };
        out.add(&names::TASKS_BLOCKED, &labels.with("cause", cause.as_str()), tasks.max(1));
        Ok(())
    }

    async fn expose_tenants(&self, out: &mut Exposition, labels: &Labels) -> Result<()> {
        let mut counts = self.counts().await?;
        counts.retain(|count| matches!(count.whose, Whose::Tenant(_)));
        counts.sort_by_key(|count| Reverse(count.waiting + count.running));
        for count in out.bounded(counts) {
            let Whose::Tenant(tenant) = &count.whose else { continue };
            for (state, tasks) in [("waiting", count.waiting), ("running", count.running)] {
                out.add(&names::TENANT_TASKS, &labels.with("tenant", tenant).with("state", state), tasks);
            }
        }
        Ok(())
    }

    /// By group and not by worker, whose id changes with each deploy.
    #[boxed]
    async fn expose_workers(&self, out: &mut Exposition, labels: &Labels) -> Result<()> {
        let mut groups = BTreeMap::from([(DEFAULT_GROUP.to_owned(), (0, 0, 0))]);
        for worker in self.workers().await? {
            let (workers, running, capacity) = groups.entry(worker.group).or_default();
            *running += worker.running;
            if !worker.leaving {
                (*workers, *capacity) = (*workers + 1, *capacity + worker.concurrency);
            }
        }
        for (group, (workers, running, capacity)) in out.bounded(groups.into_iter().collect()) {
            let labels = labels.with("group", &group);
            out.add(&names::WORKERS, &labels, workers);
            out.add(&names::WORKER_RUNNING, &labels, running);
            out.add(&names::WORKER_CAPACITY, &labels, capacity);
        }
        Ok(())
    }

    #[boxed]
    async fn expose_schedules(&self, out: &mut Exposition, labels: &Labels) -> Result<()> {
        let schedules = out.bounded(self.schedules().await?);
        let ids: Vec<_> =
            schedules.iter().filter_map(|schedule| schedule.last.as_ref().map(Into::into)).collect();
        let tasks = self.shared.tasks(&ids).await?;
        for schedule in schedules {
            let labels = labels.with("schedule", &schedule.name).with("tenant", &schedule.tenant);
            out.add(&names::SCHEDULE_PAUSED, &labels, u8::from(schedule.paused));
            out.add(&names::SCHEDULE_MISSED, &labels, schedule.missed);
            if let Some(next) = schedule.next.filter(|_| !schedule.paused) {
                out.add(&names::SCHEDULE_NEXT, &labels, next / 1_000);
            }
            let last = tasks.iter().find(|task| schedule.last.as_deref() == Some(&task.id));
            if let Some(last) = last.filter(|task| task.head.state == State::Done) {
                out.add(&names::SCHEDULE_SUCCESS, &labels, last.head.at / 1_000_000);
            }
        }
        Ok(())
    }
}

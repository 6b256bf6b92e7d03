//! One worker as a whole: a [`Runner`] for each part of its pool, and all that they share.

use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use ponos_base::rt::{Tasks, set};
use ponos_handler::lease::Lease;
use ponos_handler::{Host, Runtime};
use ponos_macros::boxed;
use ponos_model::error::Result;
use tokio::sync::watch;

use super::Runner;
use super::sharing::Sharing;
use crate::pool::worker::hooks::DurableHooks;
use crate::pool::worker::run::Run;
use crate::pool::worker::run::SharedRun;
use crate::pool::worker::{Handlers, Worker};
use crate::pool::{Pool, WorkOptions};

/// How long a task may wait for a language that is busy, before it goes back to the queue for another worker.
pub(super) const UNFETCHED: Duration = Duration::from_millis(100);

pub(crate) struct Supervisor {
    /// The whole pool.
    pub(crate) pool: Pool,
    pub(crate) runtime: Arc<Runtime<SharedRun>>,
    pub(in crate::pool::worker) tasks: Arc<Tasks>,
    pub(super) runners: OnceLock<Vec<Weak<Runner>>>,
    /// Absent if the pool has no parts.
    pub(in crate::pool::worker) sharing: Option<Sharing>,
    pub(crate) durable: <Run as DurableHooks>::WorkerState,
    living_runners: Mutex<usize>,
    ended: watch::Sender<bool>,
}

impl Supervisor {
    /// Joins the pool and begins to work.
    #[boxed]
    pub(in crate::pool::worker) async fn begin(
        pool: &Pool,
        handlers: Handlers,
        options: WorkOptions,
        host: Host,
    ) -> Result<Worker> {
        let members = pool.members();
        members.iter().for_each(|part| part.shared.role.doubt());
        let sharing = pool
            .parts()
            .map(|_| Sharing::new(members.len(), options.concurrency, pool.shared.link.tasks_per_sync()));
        let lease = Lease::new(sharing.is_none().then_some(pool.shared.options.lease));
        let supervisor = Arc::new(Self {
            pool: pool.clone(),
            runtime: Runtime::new(host, options.concurrency, lease),
            tasks: Arc::new(Tasks::new().ok_or_else(|| pool.shared.closed())?),
            runners: OnceLock::new(),
            sharing,
            durable: Default::default(),
            living_runners: Mutex::new(members.len()),
            ended: watch::Sender::new(false),
        });
        let handlers = Arc::new(handlers);
        let mut worker = Worker { supervisor: supervisor.clone(), runners: Vec::new() };
        for (index, part) in members.into_iter().enumerate() {
            worker
                .runners
                .push(Runner::new(&supervisor, index, part, handlers.clone(), options.clone()).await?);
        }
        supervisor.runners.get_or_init(|| worker.runners.iter().map(Arc::downgrade).collect());
        supervisor.tasks.spawn(supervisor.clone().drive());
        // Each begins to work when it has joined, or its lease could end while another waits for a shard that is down.
        let joins = join_all(worker.runners.iter().map(Runner::begin)).await;
        let has_joined = joins.iter().any(Result::is_ok);
        for (runner, joined) in worker.runners.iter().zip(joins) {
            match joined {
                Ok(()) => {}
                Err(error) if has_joined && error.is_outage() => {
                    tracing::warn!(pool = pool.name(), %error, "the worker begins without this part, and joins it when it is back");
                    runner.spawn();
                }
                Err(error) => return Err(error),
            }
        }
        Ok(worker)
    }

    pub(super) fn runner(&self, index: usize) -> Option<Arc<Runner>> {
        self.runners.get()?.get(index)?.upgrade()
    }

    pub(crate) fn size(&self) -> usize {
        self.runners.get().map_or(1, Vec::len)
    }

    async fn drive(self: Arc<Self>) {
        let on_silence = |length| {
            let has_unfetched_tasks =
                length >= UNFETCHED && self.runtime.with(|calls| calls.next().is_some());
            for runner in (0..self.size()).filter_map(|index| self.runner(index)) {
                runner.follow_silence(length, has_unfetched_tasks);
            }
        };
        tokio::select! {
            biased;
            () = self.ended() => {}
            never = self.runtime.drive(on_silence, || ()) => match never {},
        }
    }

    /// The worker ends with its last runner.
    pub(super) fn note_end_of_runner(&self) {
        let mut living = self.living_runners.lock();
        *living -= 1;
        if *living == 0 {
            self.runtime.end();
            self.ended.send_replace(true);
        }
    }

    pub(in crate::pool::worker) async fn ended(&self) {
        set(&mut self.ended.subscribe()).await;
    }
}

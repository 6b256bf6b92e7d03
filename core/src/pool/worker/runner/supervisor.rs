//! One worker as a whole: its [crews](Crew) of runners, and all that they share.

use std::sync::{Arc, OnceLock};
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
use super::crew::Crew;
use super::sharing::Sharing;
use crate::pool::worker::gatherer::Gatherer;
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
    crews: Vec<Arc<Crew>>,
    /// How many parts the pool has.
    parts: usize,
    pub(crate) durable: <Run as DurableHooks>::WorkerState,
    living_runners: Mutex<usize>,
    ended: watch::Sender<bool>,
}

fn has_several_runners(crews: &[Arc<Crew>]) -> bool {
    crews.len() > 1 || crews.iter().any(|crew| crew.sharing.is_some())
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
        let new_crew = |(number, handlers): (usize, Handlers)| {
            let gatherer = handlers.defaults.values().find_map(Gatherer::of).map(Arc::new);
            let capacity = gatherer.as_ref().map_or(options.concurrency, |gatherer| gatherer.together);
            let sharing = pool
                .parts()
                .map(|_| Sharing::new(members.len(), capacity, pool.shared.link.tasks_per_sync()));
            let first = number * members.len();
            Arc::new(Crew {
                first,
                handlers: Arc::new(handlers),
                runners: OnceLock::new(),
                sharing,
                gatherer,
            })
        };
        let crews: Vec<_> = handlers.by_crew().into_iter().enumerate().map(new_crew).collect();
        let lease = Lease::new((!has_several_runners(&crews)).then_some(pool.shared.options.lease));
        let supervisor = Arc::new(Self {
            pool: pool.clone(),
            runtime: Runtime::new(host, options.concurrency, lease),
            tasks: Arc::new(Tasks::new().ok_or_else(|| pool.shared.closed())?),
            living_runners: Mutex::new(crews.len() * members.len()),
            crews,
            parts: members.len(),
            durable: Default::default(),
            ended: watch::Sender::new(false),
        });
        let mut worker = Worker { supervisor: supervisor.clone(), runners: Vec::new() };
        for crew in &supervisor.crews {
            for (index, part) in members.iter().enumerate() {
                worker
                    .runners
                    .push(Runner::new(&supervisor, crew, index, part.clone(), options.clone()).await?);
            }
            crew.runners.get_or_init(|| worker.runners[crew.first..].iter().map(Arc::downgrade).collect());
        }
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

    /// How many parts the pool has.
    pub(crate) const fn size(&self) -> usize {
        self.parts
    }

    /// Whether each runner has a lease of its own.
    pub(super) fn has_several_runners(&self) -> bool {
        has_several_runners(&self.crews)
    }

    /// Tells the crews that a permit is free, or that a call has taken its tasks. A lone crew for single tasks finds that out by its ends.
    pub(in crate::pool::worker) fn offer_capacity(&self) {
        if self.crews.last().is_some_and(|crew| crew.gatherer.is_some()) {
            let firsts = self.crews.iter().filter_map(|crew| crew.runner(0));
            firsts.filter(|runner| runner.free_capacity() > 0).for_each(|runner| runner.sync_unless_idle());
        }
    }

    async fn drive(self: Arc<Self>) {
        let on_silence = |length| {
            let has_unfetched_tasks =
                length >= UNFETCHED && self.runtime.with(|calls| calls.next().is_some());
            for runner in self.crews.iter().flat_map(|crew| crew.runners()) {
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

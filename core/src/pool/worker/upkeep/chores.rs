//! What a worker does for the whole pool, because the engine cannot: it computes routes and ticks, fails tasks that nobody has
//! completed, and reports dead letters. A chore that fails is given to a worker again.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_base::time::settable::Busy;
use ponos_macros::boxed;
use ponos_model::error::{ErrorKind, Result};
use ponos_pool_model::pool::command::{Command, Synced};
use ponos_pool_model::pool::inspect::why::listed;
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::task::Outcome;
use ponos_pool_model::pool::worker::routes;
use ponos_pool_model::pool::{TaskId, keys};

use crate::pool::produce::{schedule, zones};
use crate::pool::worker::hooks::ResidentHooks;
use crate::pool::worker::runner::{Runner, State};

/// How long a worker leaves the routes to the one that has changed the members.
const ROUTING: Duration = Duration::from_millis(300);

/// How often a worker tries to read the routes for its residents.
const ATTEMPTS: usize = 5;

impl Runner {
    /// Begins the chores of a reply. `routed` is that of the reply before.
    pub(in crate::pool::worker) fn do_chores(
        self: &Arc<Self>,
        state: &mut State,
        synced: &mut Synced,
        routed: u64,
    ) {
        for key in std::mem::take(&mut synced.schedules) {
            match key.strip_prefix(&keys::demand("")[..]) {
                Some(limit) => self.balance_soon(state, limit.to_vec()),
                None => self.spawn_chore(|runner| async move { runner.tick(key).await }),
            }
        }
        for id in std::mem::take(&mut synced.overdue) {
            self.spawn_chore(|runner| async move { runner.fail_open(id).await });
        }
        let given_up = std::mem::take(&mut synced.given_up);
        if !given_up.is_empty() && tracing::event_enabled!(tracing::Level::WARN) {
            self.spawn_chore(|runner| async move { runner.report_given_up(given_up).await });
        }
        let runner = self.clone();
        if synced.draining && !state.is_closing {
            tracing::info!(
                pool = self.pool.name(),
                "the worker closes: it was drained, or the pool was shut down"
            );
            self.tasks.spawn(async move { runner.close() });
        } else if synced.members != synced.routed && !self.is_routing.swap(true, Ordering::Relaxed) {
            self.tasks.spawn(async move {
                time::sleep_awake(time::awake() + time::jitter(ROUTING)).await;
                runner.is_routing.store(false, Ordering::Relaxed);
                runner.update_routes().await;
            });
        }
        if synced.routed != routed {
            let residents: Vec<_> =
                state.runs.values().filter(|run| run.task.is_resident()).cloned().collect();
            if !residents.is_empty() {
                self.tasks.spawn(self.clone().move_residents(state.session.me, residents));
            }
        }
    }

    pub(in crate::pool::worker) fn spawn_chore<F: Future<Output = Result<()>> + Send + 'static>(
        self: &Arc<Self>,
        chore: impl FnOnce(Arc<Self>) -> F,
    ) {
        let (runner, chore, busy) = (self.clone(), chore(self.clone()), Busy::library());
        self.tasks.spawn(async move {
            // A conflict means that another worker was faster.
            if let Some(error) = chore.await.err().filter(|error| error.kind() != ErrorKind::Conflict) {
                runner.report(&error);
            }
            drop(busy);
        });
    }

    /// Stores the routes for the current members, unless they are there. If the members change meanwhile, whoever has changed them
    /// does it.
    #[boxed]
    pub(in crate::pool::worker) async fn update_routes(&self) {
        let shared = &self.pool.shared;
        let update = async {
            let header = shared.header().await?;
            if header.members == header.routed {
                return Ok(());
            }
            let members = shared.members().await?.into_iter().filter(|worker| !worker.draining);
            let members: Vec<_> = members.map(|worker| (worker.id, worker.member)).collect();
            let routes = routes::compute(shared.options.slots, &members);
            shared.apply(Command::Route((header.members, routes))).await.map(drop)
        };
        if let Some(error) = update.await.err().filter(|error| error.kind() != ErrorKind::Conflict) {
            self.report(&error);
        }
    }

    /// Lets the residents go whose keys have another worker now.
    async fn move_residents(self: Arc<Self>, me: u64, residents: Vec<Arc<crate::pool::worker::run::Run>>) {
        for _ in 0..ATTEMPTS {
            let Ok(rows) = self.pool.shared.table(Table::Routes).await else {
                time::sleep_awake(time::awake() + self.pool.shared.options.lease / 5).await;
                continue;
            };
            let rows: std::collections::BTreeMap<Bytes, Bytes> = rows.into_iter().collect();
            for run in &residents {
                let owner = routes::owner(|key| rows.get(key).cloned(), &run.task.head.group, &run.task.spec);
                run.set_misplaced(owner.is_some_and(|owner| owner != me), self.options.grace);
            }
            return;
        }
    }

    #[boxed]
    async fn tick(&self, key: Bytes) -> Result<()> {
        let shared = &self.pool.shared;
        let Some(stored) = shared.get(&[key.to_vec()]).await?.pop().flatten() else { return Ok(()) };
        let (record, schedule) = schedule::decode(&key, stored)?;
        let last = if record.last.is_empty() { None } else { shared.tasks(&[record.last]).await?.pop() };
        let zone = zones::of(&schedule, &*shared.engine);
        let spec = schedule.template.spec.clone();
        let tick = schedule.tick(record.revision, shared.engine.now(), &zone, last.as_ref());
        shared.make_capacity(&spec, tick.adds.len()).await?;
        shared.apply(Command::Tick(tick)).await.map(drop)
    }

    #[boxed]
    async fn fail_open(&self, id: TaskId) -> Result<()> {
        let shared = &self.pool.shared;
        let Some((task, body)) = shared.task_with_body(&id).await? else { return Ok(()) };
        shared.complete(&task, &body, Outcome::Failed("nobody has said how it ended".to_owned())).await
    }

    /// Warns of dead letters and parked tasks. Reading an unreadable one warns too.
    #[boxed]
    async fn report_given_up(&self, ids: Vec<TaskId>) -> Result<()> {
        let shared = &self.pool.shared;
        for task in shared.tasks(&ids).await? {
            let why = shared.explain(&task).await?;
            let (id, kind, reason) =
                (task.id.as_str(), task.spec.kind.as_str(), ponos_handler::first_line(&why));
            let what = if task.spec.parks && !task.head.state.has_ended() {
                "is parked"
            } else {
                "is a dead letter"
            };
            tracing::warn!(pool = self.pool.name(), ?id, ?kind, ?reason, "a task {what}");
            let children = shared.live_children(&task).await?;
            if !children.is_empty() {
                let children = listed(&children);
                tracing::warn!(
                    pool = self.pool.name(),
                    ?id,
                    children,
                    "the children of a task that was given up go on until it is deleted"
                );
            }
        }
        Ok(())
    }
}

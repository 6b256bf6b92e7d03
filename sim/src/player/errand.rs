//! Tasks that a client asks for, and what it hears of their ends.
#![allow(clippy::disallowed_methods, reason = "a simulation's clock is that of its paused runtime")]

use std::time::Duration;

use ponos::pool::{
    BatchOptions, CatchUp, Limit, Overlap, PoolOptions, ScheduleOptions, Task, TaskOptions, TaskState, When,
    While, Whose,
};
use ponos::{Error, ErrorKind, Pool, Result, Scope};
use tokio::time::sleep;

use super::Player;
use crate::case::{Case, Errand, Step};
use crate::fault::Climate;
use crate::history::{Done, TaskResult};

/// The tenant that may have few tasks at a time, and how many.
pub(crate) const LIMITED: (&str, u64) = ("small", 2);

/// How often the schedule asks for a task.
pub(crate) const TICK: Duration = Duration::from_secs(20);

/// How long a late task is delayed.
pub(crate) const DELAY: Duration = Duration::from_secs(3);

/// The longest pause before a retry. With the default options it is that after two failures.
pub(crate) const BACKOFF: Duration = Duration::from_secs(2);

/// How many residents there are.
const RESIDENTS: u64 = 2;

/// How many tasks a batch has, beside the one that follows them.
const MANY: usize = 3;

/// Opens the pool.
pub(super) async fn pool(shop: &Scope, case: &Case) -> Result<Pool> {
    let options = PoolOptions::default();
    shop.pool_with("work", if case.defaults { options } else { options.slots(8) }).await
}

/// The key of a resident.
pub(super) fn resident(place: u64) -> String {
    format!("resident{place}")
}

impl Player {
    /// Sets what the tenant may have, a schedule, and who is to be there from the beginning.
    pub(crate) async fn prepare_pool(&self) {
        let (tenant, running) = LIMITED;
        let (whose, limit) =
            (Whose::Tenant(tenant.to_owned()), Limit { running: Some(running), ..Limit::default() });
        self.at_last(|| self.pool.limit(&whose, limit)).await;
        let options = ScheduleOptions::default().catch_up(CatchUp::All).overlap(Overlap::Allow);
        let options = options.task(usual(&self.stage.case));
        self.at_last(|| self.pool.schedule("tick", When::Every(TICK), "short", "tick", options.clone()))
            .await;
        for place in 0..RESIDENTS {
            let key = resident(place);
            let options = usual(&self.stage.case).id(&key);
            self.at_last(|| self.pool.dispatch_with("resident", &key, "", options.clone())).await;
        }
    }

    /// What the residents have kept. Then they are stopped, and the schedule is removed.
    pub(crate) async fn residents_kept(&self) -> Vec<Vec<String>> {
        let mut all = Vec::new();
        for place in 0..RESIDENTS {
            let (key, wait) = (resident(place), Duration::from_secs(5));
            let kept = self.pool.ask(&key, "", wait).await.unwrap_or_else(|error| {
                self.misses(&format!("{key} does not answer"), &error);
                Default::default()
            });
            let kept = String::from_utf8_lossy(&kept).split_whitespace().map(str::to_owned).collect();
            all.push(kept);
            if let Err(error) = self.pool.stop(&key).await {
                self.misses(&format!("{key} cannot be stopped"), &error);
            }
        }
        if let Err(error) = self.pool.unschedule("tick").await {
            self.misses("the schedule cannot be removed", &error);
        }
        all
    }

    /// Something fails at the end. A server that loses data may have lost what it is about.
    fn misses(&self, what: &str, error: &Error) {
        if self.stage.case.climate != Climate::Lossy || error.kind() != ErrorKind::NotFound {
            self.stage.wrong(format!("{what} at the end: {error}"));
        }
    }

    /// The tasks that do not end, each with its state.
    pub(crate) async fn tasks_left(&self) -> Vec<(String, String)> {
        let mut left = self.list_tasks().await;
        // The last ones were asked for just now.
        for _ in 0..5 {
            if left.is_empty() {
                break;
            }
            sleep(Duration::from_secs(1)).await;
            left = self.list_tasks().await;
        }
        left
    }

    async fn list_tasks(&self) -> Vec<(String, String)> {
        use TaskState::{Delayed, Parked, Queued, Retrying, Running};
        let mut left = Vec::new();
        for state in [Queued, Delayed, Running, Retrying, Parked] {
            match self.pool.tasks(state, 100).await {
                Ok(tasks) => {
                    left.extend(tasks.iter().map(|(task, info)| (task.id(), format!("{info:?}"))));
                }
                Err(error) => self.stage.wrong(format!("tasks cannot be listed at the end: {error}")),
            }
        }
        left
    }

    /// Asks for a task. Others may wait for its end meanwhile.
    pub(super) async fn ask_for(&self, step: &Step, errand: Errand) -> Result<Done> {
        let (kind, payload, options) = (kind(errand), step.id.to_string(), options(&self.stage.case, errand));
        let tasks = if errand == Errand::Many {
            let payloads = (0..MANY).map(|part| format!("{payload}.{part}"));
            let options = BatchOptions::default().task(options).then("last", payload.clone());
            let batch = self.pool.enqueue_many(kind, payloads, options).await?;
            batch.tasks.into_iter().chain(batch.last).collect()
        } else {
            vec![self.pool.enqueue_with(kind, payload, options).await?]
        };
        let ids = tasks.iter().map(Task::id).collect();
        tasks.into_iter().filter(|_| step.id.is_multiple_of(2)).for_each(|task| self.wait_for(task));
        Ok(Done { tasks: ids, ..Done::default() })
    }

    /// Writes down how a task ends, whenever that is.
    fn wait_for(&self, task: Task) {
        let (stage, id) = (self.stage.clone(), task.id());
        self.waits.lock().spawn(async move {
            loop {
                let result = match task.result().await {
                    Ok(result) => Ok(String::from_utf8_lossy(&result).into_owned()),
                    Err(error) if error.kind() == ErrorKind::Conflict => Err(error.to_string()),
                    Err(error) if matches!(error.kind(), ErrorKind::Closed | ErrorKind::NotFound) => return,
                    Err(_) => {
                        sleep(Duration::from_millis(300)).await;
                        continue;
                    }
                };
                let at = stage.moment();
                stage.history.lock().tasks.results.push(TaskResult { task: id, at, result });
                return;
            }
        });
    }
}

/// Which handler does it.
pub(crate) const fn kind(errand: Errand) -> &'static str {
    match errand {
        Errand::Short | Errand::Unique(_) | Errand::Late => "short",
        Errand::Long | Errand::Keyed(_) | Errand::Limited | Errand::Many => "long",
        Errand::Failing => "fails",
        Errand::Hanging => "hangs",
    }
}

/// Options of a task that is never given up. With faults the defaults do not do: workers die often, and servers refuse writes.
fn usual(case: &Case) -> TaskOptions {
    if case.defaults && case.faults.is_empty() {
        return TaskOptions::default();
    }
    let mut options = TaskOptions::default().retries(1_000).backoff(Duration::from_millis(200), BACKOFF);
    options.retry.crashes = 1_000;
    options
}

fn options(case: &Case, errand: Errand) -> TaskOptions {
    let options = usual(case);
    match errand {
        Errand::Keyed(place) => options.key(format!("key{place}")),
        Errand::Limited => options.tenant(LIMITED.0),
        Errand::Unique(place) => options.unique(format!("name{place}"), While::Queued),
        Errand::Hanging => options.time_limit(Duration::from_secs(3)),
        Errand::Late => options.delay(DELAY),
        _ => options,
    }
}

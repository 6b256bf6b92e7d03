//! The operator API of a pool: find tasks, ask why they wait, change many at once, pause and drain.

use std::time::Duration;

use ponos::border::quoted;
use ponos::model::map::value::Deadline;
use ponos::pool::{
    Attempt, BulkResult, ErrorGroup, PoolInfo, PoolSample, ScheduleRun, TaskFilter, TaskLog, TaskState, Whose,
};
use ponos::{Error, Result, Why};

use super::{Pool, Task, TaskInfo, TenantOptions};
use crate::args::{Headers, Timestamp, Value};

/// Which tasks are meant. A task has to match every option that is given.
#[derive(Default)]
pub struct FilterOptions {
    /// Their state.
    pub state: Option<TaskState>,
    /// Their kind.
    pub kind: Option<String>,
    /// Their tenant.
    pub tenant: Option<String>,
    /// Their key.
    pub key: Option<String>,
    /// The id of a task, or the own id that it was enqueued with.
    pub task_id: Option<String>,
    /// A part of a line of their last error, in upper or lower case. The frames of a stack are not searched.
    pub error: Option<String>,
    /// A part of their payload as it is stored. A task that is done has none.
    pub payload: Option<String>,
    /// The id of the worker that runs them, or has done them.
    pub worker: Option<String>,
    /// The earliest time at which they have ended or were parked, or else were enqueued.
    pub since: Option<Timestamp>,
    /// The latest such time.
    pub until: Option<Timestamp>,
    /// Where an earlier call with the same filter has stopped.
    pub cursor: Option<String>,
    /// After about how many tasks the call returns with a cursor, also if none has matched. So a caller can show progress and stop.
    /// Default: no limit.
    pub scan: Option<usize>,
}

/// Which tasks to find.
#[derive(Default)]
pub struct FindOptions {
    /// The filter.
    pub filter: FilterOptions,
    /// How many tasks a page has at most. Default: 100.
    pub max: Option<usize>,
    /// The pattern of their last error, as `error_groups` gives it.
    pub error_pattern: Option<String>,
}

/// Which tasks to group by their errors.
#[derive(Default)]
pub struct ErrorGroupOptions {
    /// Their state. Default: "dead", "parked" and "retrying".
    pub state: Option<TaskState>,
    /// Their kind.
    pub kind: Option<String>,
    /// Their tenant.
    pub tenant: Option<String>,
}

/// Which tasks to change.
#[derive(Default)]
#[cfg_attr(
    apigen,
    conditions = "state kind tenant key task_id error payload worker since until error_pattern"
)]
pub struct BulkOptions {
    /// The filter.
    pub filter: FilterOptions,
    /// The tasks are only counted.
    pub dry_run: bool,
    /// The filter may be empty. So a value that is missing by mistake does not change the whole pool.
    pub all: bool,
    /// The pattern of their last error, as `error_groups` gives it.
    pub error_pattern: Option<String>,
    /// If more tasks match or would be cancelled with them, the call fails with `Limited` and changes nothing. So a value that is missing
    /// by mistake does little harm. Default: no limit.
    #[cfg_attr(apigen, zero_matters)]
    pub at_most: Option<usize>,
}

/// Where the feed of a pool goes on.
#[derive(Default)]
pub struct FeedOptions {
    /// The cursor of the page before. Default: the feed begins now.
    pub cursor: Option<String>,
    /// How long to wait if no task has ended. Default: not at all.
    pub wait: Option<Duration>,
}

/// What is paused or resumed: a kind, a tenant, or without either the whole pool.
#[derive(Default)]
#[cfg_attr(apigen, conditions = "kind tenant")]
pub struct PauseOptions {
    /// The kind.
    pub kind: Option<String>,
    /// The tenant.
    pub tenant: Option<String>,
}

/// Some tasks of a search or of the feed.
#[cfg_attr(apigen, added_from = "caveat")]
pub struct TaskPage {
    /// The tasks.
    pub tasks: Vec<TaskInfo>,
    /// Where the next call goes on; nothing at the end of a search.
    pub cursor: Option<String>,
    /// How many tasks the search has looked at, with its earlier calls.
    pub scanned: u64,
    /// About how many it has to look at in all.
    pub total: u64,
    /// Which tasks the filter cannot find, if there are such.
    pub caveat: Option<String>,
}

/// A limit or a pause that is set. Without a tenant, a kind and a key it is that of the pool.
pub struct LimitInfo {
    /// The tenant that it applies to.
    pub tenant: Option<String>,
    /// The kind that it applies to.
    pub kind: Option<String>,
    /// The key that it applies to.
    pub key: Option<String>,
    /// How many may run at the same time.
    pub running: Option<usize>,
    /// How many may wait.
    pub waiting: Option<usize>,
    /// How many may start in each period.
    pub rate: Option<usize>,
    /// The period of the rate.
    pub period: Option<Duration>,
    /// How many may start at once under the rate.
    pub burst: Option<usize>,
    /// The share of a tenant.
    pub share: usize,
    /// Whether nothing may start.
    pub paused: bool,
    /// How many running tasks it counts now.
    pub running_now: u64,
    /// How many waiting tasks it counts now.
    pub waiting_now: u64,
    /// Until when a handler has put it on hold.
    pub held_until: Option<Deadline>,
}

impl Pool {
    /// Returns the settings of the pool, for each kind how many tasks are in each state, and why tasks wait.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: about ten round trips, and one for each long queue. Tasks that run, or wait
    /// for their key or for other tasks, are read one by one: up to 20,000 of each sort.
    pub async fn info(self) -> Result<PoolInfo> {
        self.0.info().await
    }

    /// Returns a page of the tasks that match a filter. They come state by state; those that have ended come newest first.
    ///
    /// *Errors*: `Invalid` for a wrong cursor; `Closed`, `Timeout`, `Unavailable`. *Consistency*: a task that changes its state meanwhile
    /// may come twice or not at all. *Cost*: two to four round trips for each 250 tasks that it looks at. A state, a full id, and the time
    /// of an end narrow the search without a scan.
    pub async fn find(self, options: FindOptions) -> Result<TaskPage> {
        let mut filter = options.filter.core();
        filter.error_pattern = options.error_pattern;
        self.0.find(&filter, options.max.unwrap_or(100)).await.map(TaskPage::new)
    }

    /// Groups tasks by their kind, their state and the cause of their error. They are dead, parked or retrying, or have a step that fails.
    /// The largest group is first.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: it reads all these tasks with their errors: four round trips for each 250.
    pub async fn error_groups(self, options: ErrorGroupOptions) -> Result<Vec<ErrorGroup>> {
        let ErrorGroupOptions { state, kind, tenant } = options;
        self.0.error_groups(&FilterOptions { state, kind, tenant, ..FilterOptions::default() }.core()).await
    }

    /// Returns the numbers of the pool over the last day, oldest first: one sample a minute for the last hour, and four an hour before
    /// that. Its workers store them, so there are none of a time without workers, or in which nothing changed.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    pub async fn history(self) -> Result<Vec<PoolSample>> {
        self.0.history().await
    }

    /// Returns the next page of the pool's feed: the tasks that became done, dead, parked or cancelled, in the order of time.
    ///
    /// *Errors*: as `find`. *Consistency*: a cursor stays valid across restarts. A task is left out if it was resumed, or is no longer
    /// kept. *Cost*: seven round trips for up to 250 tasks; while it waits, it polls up to four times a second.
    pub async fn events(self, options: FeedOptions) -> Result<TaskPage> {
        self.0.events(options.cursor.as_deref(), options.wait.unwrap_or_default()).await.map(TaskPage::new)
    }

    /// Says what keeps the tasks of a key waiting: why the task that holds the key has not ended, or its resident.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: about ten round trips; if no task of this tenant holds the key, a scan of
    /// the tasks that have not ended.
    pub async fn why_key(self, key: String, options: TenantOptions) -> Result<Why> {
        self.of(options).why_key(&key).await
    }

    /// Returns all limits and pauses that are set.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips for some hundreds.
    pub async fn limits(self) -> Result<Vec<LimitInfo>> {
        Ok(self.0.limits().await?.into_iter().map(LimitInfo::new).collect())
    }

    /// Returns the last five runs of a schedule that have ended or are parked, oldest first. One that was no longer kept at the next
    /// tick is left out.
    ///
    /// *Errors*, *cost*: as `schedule_info`.
    pub async fn schedule_runs(self, name: String, options: TenantOptions) -> Result<Vec<ScheduleRun>> {
        self.of(options).schedule_runs(&name).await
    }

    /// Returns the payload of a schedule's tasks.
    ///
    /// *Errors*: `NotFound` if there is no such schedule; `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    pub async fn schedule_payload(self, name: String, options: TenantOptions) -> Result<Value> {
        self.of(options).schedule_payload(&name).await
    }
}

/// # Writes
///
/// *Errors*: `Invalid` for a bad name, state or cursor, or an empty filter; `Closed`, `Timeout`, `Unavailable`.
impl Pool {
    /// Retries the dead and parked tasks that match, oldest first, or with that state the cancelled ones. With the state "retrying"
    /// or "delayed", it runs those now.
    ///
    /// *Consistency*: not atomic. Tasks that are enqueued or fail again meanwhile are left alone. *Cost*: that of `find`, and a round
    /// trip for about 20 changes.
    pub async fn resume_where(self, options: BulkOptions) -> Result<BulkResult> {
        let dry_run = options.dry_run;
        self.0.resume_where(&options.core(), dry_run).await
    }

    /// Cancels the tasks that match and have not ended.
    ///
    /// *Consistency*: as `resume_where`.
    pub async fn cancel_where(self, options: BulkOptions) -> Result<BulkResult> {
        let dry_run = options.dry_run;
        self.0.cancel_where(&options.core(), dry_run).await
    }

    /// Deletes the tasks that match. The filter needs an id, or a state other than "running".
    ///
    /// *Consistency*: as `resume_where`.
    pub async fn delete_where(self, options: BulkOptions) -> Result<BulkResult> {
        let dry_run = options.dry_run;
        self.0.delete_where(&options.core(), dry_run).await
    }

    /// Pauses the pool, a kind or a tenant. Its limits stay as they are, and setting them does not end the pause.
    ///
    /// *Consistency*: when this returns, no worker claims such a task; running tasks continue. *Cost*: one round trip.
    pub async fn pause(self, options: PauseOptions) -> Result<()> {
        self.0.pause(&options.core()?).await
    }

    /// Ends a pause, also one that was set with a limit. The other limits stay, and so do pauses of other kinds and tenants.
    pub async fn resume(self, options: PauseOptions) -> Result<()> {
        self.0.resume(&options.core()?).await
    }

    /// Pauses a schedule, also if a program declares it again. Runs in between are not made up for.
    ///
    /// *Errors*: `NotFound` if there is none.
    pub async fn pause_schedule(self, name: String, options: TenantOptions) -> Result<()> {
        self.of(options).pause_schedule(&name).await
    }

    /// Ends the pause of a schedule, also one that it was declared with.
    ///
    /// *Errors*: `NotFound` if there is none.
    pub async fn resume_schedule(self, name: String, options: TenantOptions) -> Result<()> {
        self.of(options).resume_schedule(&name).await
    }

    /// Adds a task of a schedule now, also if the schedule is paused. Its next run stays as it is.
    ///
    /// *Errors*: `NotFound` if there is none.
    pub async fn trigger(self, name: String, options: TenantOptions) -> Result<Task> {
        self.of(options).trigger(&name).await.map(Task)
    }

    /// Closes the worker with this id, in any program: it takes nothing new, and its handlers have their grace. This does not wait.
    ///
    /// *Errors*: `NotFound` if there is no such worker.
    pub async fn drain(self, worker: String) -> Result<()> {
        let wrong = |_| Error::invalid(format!("{} is no id of a worker: list the workers", quoted(&worker)));
        self.0.drain(u64::from_str_radix(&worker, 16).map_err(wrong)?).await
    }
}

impl Task {
    /// Says why the task has not ended, and what would end the wait. If there are several causes, it names the first to remove.
    ///
    /// *Errors*: `NotFound` if it has ended long ago; `Closed`, `Timeout`, `Unavailable`. *Cost*: about ten round trips.
    pub async fn why(self) -> Result<Why> {
        self.0.why().await
    }

    /// Returns the headers that it was added with, such as the context of its trace.
    ///
    /// *Errors*: `NotFound` if it is done, or has ended long ago; `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    pub async fn headers(self) -> Result<Headers> {
        self.0.headers().await.map(Headers)
    }

    /// Returns its attempts, oldest first: the last 20 that have failed, and the one that runs or has succeeded.
    ///
    /// *Errors*: `NotFound` if it has ended long ago; `Closed`, `Timeout`, `Unavailable`. *Cost*: four round trips.
    pub async fn attempts(self) -> Result<Vec<Attempt>> {
        self.0.attempts().await
    }

    /// Returns what its handlers have written with `log`: the newest 32 KiB, for as long as the task is kept.
    ///
    /// *Errors*: `NotFound` if it has ended long ago; `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    pub async fn logs(self) -> Result<TaskLog> {
        self.0.logs().await
    }
}

/// # Writes
///
/// *Errors*: `NotFound` if it has ended long ago; `Closed`, `Timeout`, `Unavailable`.
impl Task {
    /// Ends its delay, or the pause before its retry. It still waits for its key, the limits and a worker. A suspended task runs, and waits
    /// again if its code still has that wait.
    ///
    /// *Errors*: `Conflict` if it is not delayed, retrying or suspended.
    pub async fn run_now(self) -> Result<()> {
        self.0.run_now().await
    }

    /// Deletes the task with its payload, result and attempts. If it waits, it is cancelled first; so are tasks that wait for it.
    ///
    /// *Errors*: `Conflict` if it runs and is not cancelled.
    pub async fn delete(self) -> Result<()> {
        self.0.delete().await
    }
}

impl BulkOptions {
    fn core(self) -> TaskFilter {
        let mut filter = self.filter.core();
        filter.all = self.all;
        filter.error_pattern = self.error_pattern;
        filter.at_most = self.at_most.map(|most| most as u64);
        filter
    }
}

impl FilterOptions {
    fn core(self) -> TaskFilter {
        let mut filter = TaskFilter::default();
        (filter.state, filter.kind, filter.tenant, filter.key) =
            (self.state, self.kind, self.tenant, self.key);
        (filter.id, filter.error, filter.payload) = (self.task_id, self.error, self.payload);
        (filter.worker, filter.cursor, filter.scan) = (self.worker, self.cursor, self.scan);
        [filter.since, filter.until] = [self.since, self.until].map(|time| time.map(|time| time.0));
        filter
    }
}

impl PauseOptions {
    fn core(self) -> Result<Whose> {
        match (self.kind, self.tenant) {
            (Some(_), Some(_)) => Err(Error::invalid("a pause is for a kind or for a tenant: name only one")),
            (kind, tenant) => {
                Ok(kind.map(Whose::Kind).or_else(|| tenant.map(Whose::Tenant)).unwrap_or(Whose::Pool))
            }
        }
    }
}

impl TaskPage {
    fn new(page: ponos::pool::TaskPage) -> Self {
        let tasks = page.tasks.into_iter().map(|(task, info)| TaskInfo::new(&task, info)).collect();
        Self { tasks, cursor: page.cursor, scanned: page.scanned, total: page.total, caveat: page.caveat }
    }
}

impl LimitInfo {
    fn new(info: ponos::pool::LimitInfo) -> Self {
        let (tenant, kind, key) = match info.whose {
            Whose::Tenant(name) => (Some(name), None, None),
            Whose::Kind(name) => (None, Some(name), None),
            Whose::Key(name) => (None, None, Some(name)),
            Whose::TenantKey { tenant, key } => (Some(tenant), None, Some(key)),
            _ => (None, None, None),
        };
        let limit = info.limit;
        Self {
            tenant,
            kind,
            key,
            running: limit.running.map(|most| most as usize),
            waiting: limit.waiting.map(|most| most as usize),
            rate: limit.rate.map(|rate| rate.count as usize),
            period: limit.rate.map(|rate| Duration::from_millis(rate.per)),
            burst: limit.rate.map(|rate| rate.burst as usize),
            share: limit.weight.max(1) as usize,
            paused: info.paused,
            held_until: info.held_until,
            running_now: info.running,
            waiting_now: info.waiting,
        }
    }
}

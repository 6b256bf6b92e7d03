//! Worker pools: many workers share the tasks of a pool, and each task runs on one of them.

use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use ponos::border::quoted;
use ponos::model::map::value::Deadline;
use ponos::pool::{
    Backlog, CatchUp, ClockChanges, Count, Limit, Moves, Overlap, Rate, TaskState, When, While, Whose,
};
use ponos::{Error, Result, Statement};

use super::{ScheduleInfo, Task, TaskInfo, Worker};
use crate::args::{Defaults, Delay, Headers, Max, Needed, Payloads, Timestamp, Value};
use crate::hosted::HostedWorker;

/// A worker pool. Programs add tasks to it, and workers, in the same or in other programs, run them.
///
/// An accepted task runs until it has ended, as long as there is a worker with a handler for its kind. Two workers never own a task at the
/// same time: a worker that cannot reach the engine stops its handlers before others take over. After a failure, or the death of its
/// worker, a handler starts again (at least once), but only the result of one run counts.
#[doc(alias = "pool")]
pub struct Pool(pub ponos::Pool);

/// Options of a pool: the same for all programs that open it.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "PoolOption")]
pub struct PoolOptions {
    /// Into how many slots its keys are divided, a power of two. Each slot has one worker for each kind. Default: the stored number, or 1,024.
    pub slots: Option<u32>,
    /// How long a worker keeps its tasks without a heartbeat. Default: the stored time, or 5 s.
    pub lease: Option<Duration>,
    /// It is opened as an operator's tool needs it: only if it exists, whatever options and codec it has, and also by a user who may only
    /// read.
    pub inspect: bool,
    /// The scope of the pool.
    pub scope: Needed<String>,
    /// Into how many parts it is divided, so that it can use that many shards of Redis Cluster. Default: the stored number, or 1.
    pub parts: Option<usize>,
    /// A pool with parts spreads the tasks of each tenant by key, as it does with tasks that have no tenant. That is for a tenant that is
    /// too large for one shard.
    pub spread_tenants: bool,
}

/// Options of a task.
#[derive(Default)]
#[cfg_attr(apigen, reusable, go_option = "TaskOption")]
pub struct TaskOptions {
    /// Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one: a random id.
    #[cfg_attr(apigen, go_option = "JobOption")]
    pub task_id: Option<String>,
    /// Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the key's worker. Default:
    /// none.
    #[cfg_attr(apigen, go_option = "Place")]
    pub key: Option<String>,
    /// How many tasks of its key may run at the same time. Default: 1.
    pub at_once: Option<u32>,
    /// The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none.
    pub tenant: Option<String>,
    /// The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of waiting. Default: 0,
    /// or for the child of a durable function that of its parent.
    pub priority: Option<u8>,
    /// How long to wait before it may start. Default: no delay.
    #[cfg_attr(apigen, go_option = "Place")]
    pub delay: Option<Delay>,
    /// The earliest time at which it may start. With a `delay`, the later of both counts. Default: now.
    pub not_before: Option<Timestamp>,
    /// After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop a running handler: see `time_limit`.
    /// Default: no limit.
    pub expires: Option<Duration>,
    /// How long one attempt may run. Then its handler is cancelled, and the attempt has failed. Until the handler returns, it still
    /// counts for concurrency, key and limits. Default: as its kind says, or no limit.
    pub time_limit: Option<Duration>,
    /// How often it is retried after a failure. Default: as its kind says, or 5.
    pub retries: Option<u32>,
    /// The pause after the first failure, and the shortest one. It doubles with each failure, up to `retry_after_max`, and a random part of
    /// up to a half is taken off. Default: as its kind says, or 1 s.
    #[cfg_attr(apigen, go_option = "JobOption")]
    pub retry_after: Option<Duration>,
    /// A unique name: until this task has ended, another task of its tenant with the same name is refused. Default: none.
    pub unique: Option<String>,
    /// Its `unique` name is free again as soon as it starts. Default: when it has ended.
    pub unique_until_start: bool,
    /// How long its `unique` name stays taken from now on, whether the task has ended or not. Default: until it has ended.
    pub unique_for: Option<Duration>,
    /// How long it waits for another task of its kind with its `unique` name. That one is not refused: it replaces the payload and the
    /// options, and the wait begins again. Default: it does not wait.
    pub debounce: Option<Duration>,
    /// How long `debounce` may delay it in all. Default: no limit.
    pub debounce_max: Option<Duration>,
    /// It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled. Default: it becomes a dead letter, and
    /// they continue.
    pub park: bool,
    /// The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
    #[cfg_attr(apigen, go_name = "AtVersion", go_option = "JobOption")]
    pub version: Option<u32>,
    /// How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order.
    /// Default: it fails at once.
    #[cfg_attr(apigen, go_option = "JobOption")]
    pub wait_for_room: Option<Duration>,
    /// The ids of tasks that have to be done first. Its handler gets their `results`. Default: none.
    #[cfg_attr(apigen, items = "ids")]
    pub after: Vec<String>,
    /// It matters only for residents: a running task never moves because workers join or leave.
    #[cfg_attr(apigen, go_name = "Moving", go_option = "JobOption")]
    pub moves: Option<Moves>,
    /// Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker.
    pub any_worker: bool,
    /// Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
    pub headers: Headers,
    /// Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind says, or yes.
    #[cfg_attr(apigen, zero_matters)]
    pub keep_result: Option<bool>,
    /// The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from its kind.
    /// Default: 5 min, or `retry_after` if that is longer.
    #[cfg_attr(apigen, go_option = "JobOption")]
    pub retry_after_max: Option<Duration>,
    /// As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then.
    pub detached: bool,
    /// Its `task_id` is free again when the task that has it has ended. That one is then deleted, also if it is a dead letter. Only
    /// `enqueue` takes this. Default: the id is taken for as long as its task is kept.
    #[cfg_attr(apigen, go_name = "ReuseID")]
    pub reuse_id: bool,
}

/// Defaults for the tasks of a kind, whichever program adds them. The options of a task come first.
#[derive(Default)]
#[cfg_attr(apigen, reusable)]
pub struct KindOptions {
    /// How often a task is retried after a failure. Default: 5.
    pub retries: Option<u32>,
    /// The pause after the first failure. Default: 1 s.
    pub retry_after: Option<Duration>,
    /// How long one attempt may run. Default: no limit.
    pub time_limit: Option<Duration>,
    /// Whether results are kept. Default: yes.
    pub keep_result: Option<bool>,
    /// The checkpoints of a task stay when it is done or cancelled, for as long as the task is kept.
    pub keep_checkpoints: bool,
    /// The handler of a resident is cancelled as soon as the resident is stopped or moves, and has the `grace`
    /// to clean up. One that receives messages gets its last ones first. Whatever it returns then, a stopped
    /// resident is done, and one that moves starts elsewhere.
    pub cancel_on_stop: bool,
    /// The longest pause after a failure. Default: 5 min, or `retry_after` if that is longer.
    pub retry_after_max: Option<Duration>,
    /// A cancel or an expiry reaches the handler as a `Conflict` of its waits, or of its next step. It may then run more steps, to undo
    /// earlier ones. The task ends when the handler returns, or fails with that error.
    pub compensates: bool,
    /// The kind of a task that is added for each dead letter, with its payload, version, tenant and headers. Empty text ends that.
    /// Default: what a worker has stored before.
    #[cfg_attr(apigen, zero_matters)]
    pub on_dead: Option<String>,
    /// If true, a run after `postpone` is a replay: it gets caught errors again, and adds no task twice. No step begins after a cancel,
    /// and a closing worker begins none either. If false, each retry runs failed steps again. Default: true with `compensates` or
    /// `on_dead`, and for a handler that uses a mailbox, a detached child, or the timeout or the pauses of a step or child.
    #[cfg_attr(apigen, zero_matters)]
    pub exact_replay: Option<bool>,
    /// Declares a workflow. A run that leaves the path of earlier runs stops before any effect, in the state "diverged". Each step is retried
    /// by `retries` and `retry_after`, and an error that leaves the handler ends the task. It `compensates`, and its replay is exact.
    pub workflow: bool,
    /// The most tasks that one call of its handler gets, up to 10,000. That has to be a handler for many. The call counts once for the
    /// `concurrency` of its worker. Limits and fair shares count the tasks. Default: each task has its own call.
    pub together: Option<usize>,
    /// How long a worker waits for more tasks of such a call. Tasks that are ready by then still join it. Default: 50 ms.
    #[cfg_attr(apigen, zero_matters)]
    pub gather: Option<Duration>,
}

/// Options of a resident.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "DispatchOption")]
pub struct DispatchOptions {
    /// Its id. If it is started again with the same id, it is the same resident. Default: a random id.
    pub task_id: Option<String>,
    /// The tenant, such as a customer, that it belongs to. Default: none.
    pub tenant: Option<String>,
    /// The pause before its handler starts again after its first failure. It doubles with each failure, up to `retry_after_max`. Default: 1 s.
    pub retry_after: Option<Duration>,
    /// When it may move to another worker because workers have joined: always (`always`, the default: its handler gets no more messages),
    /// while it waits for a message (`idle`), or never (`never`). When its worker closes, it moves in any case.
    pub moves: Option<Moves>,
    /// The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0.
    pub version: Option<u32>,
    /// How long the call waits if a limit of `waiting` tasks is reached, before it fails. Callers that wait are not served in order.
    /// Default: it fails at once.
    pub wait_for_room: Option<Duration>,
    /// How long the call waits for a worker to start it; `wait_ready` of its task also waits for its handler.
    /// After a timeout it is still stored, and starts later. Default: the call returns as
    /// soon as it is stored.
    pub wait_for_start: Option<Duration>,
    /// The longest pause after a failure. Default: 5 min, or `retry_after` if that is longer.
    pub retry_after_max: Option<Duration>,
}

/// Whose resident or schedule it is.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "TenantOption")]
pub struct TenantOptions {
    /// The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant, or else that of the only
    /// tenant that has this key or name.
    pub tenant: Option<String>,
}

/// Whose residents are reconciled.
#[derive(Default)]
pub struct ReconcileOptions {
    /// The tenant that they belong to. Default: none.
    pub tenant: Option<String>,
}

/// Options of a worker.
#[derive(Default)]
#[cfg_attr(apigen, reusable, go_option = "WorkOption")]
pub struct WorkOptions {
    /// How many tasks it runs at the same time. Default: 64.
    pub concurrency: Option<usize>,
    /// How long running handlers may continue when the worker closes, or a resident has to move or stop, before they are
    /// cancelled. Default: 30 s.
    #[cfg_attr(apigen, go_option = "Pace")]
    pub grace: Option<Duration>,
    /// Its share of the keys, and of the tasks while several workers have room. Default: 1.
    pub weight: Option<u32>,
    /// The group of workers that it belongs to. It runs only tasks of the tenants that this group serves: see `assign_tenant`. Default:
    /// "default".
    pub group: Option<String>,
    /// The versions of payloads that it runs, for each kind one or a range: "send=2", "resize=0-3". Other versions wait for another worker.
    /// Default: all.
    #[cfg_attr(apigen, items = "versions")]
    pub versions: Vec<String>,
    /// How many tasks that are done or cancelled are kept, with their results: the newest ones of each of its kinds and each tenant, this number
    /// times the pool's `slots`. Default: 100.
    pub keep_done: Option<usize>,
    /// How long it keeps tasks that are done or cancelled. Default: one day.
    pub keep_done_for: Option<Duration>,
    /// How many dead letters are kept of each kind and tenant: the newest ones, this number times `slots`. Default: 1,000.
    pub keep_dead: Option<usize>,
    /// How long it keeps dead letters. Default: 14 days.
    pub keep_dead_for: Option<Duration>,
    /// How long a handler may block the thread that calls all handlers, before other workers take over. This worker joins again when it is
    /// free. Default: 10 min.
    pub max_blocked: Option<Duration>,
    /// Defaults for the tasks of some kinds, by kind, such as `retries`, `time_limit`, `compensates` and `on_dead`. They apply whichever
    /// program adds a task, unless it gives its own.
    pub defaults: Defaults<KindOptions>,
    /// How long after its end a task with a `task_id` is kept however many others end, so that the id protects against repeats. A shorter
    /// `keep_done_for` or `keep_dead_for` comes first. Default: 10 min.
    #[cfg_attr(apigen, go_name = "KeepIDsFor")]
    pub keep_ids_for: Option<Duration>,
    /// How many bytes the whole pool keeps of the inputs and checkpoints of finished tasks; the oldest records go first.
    /// Default: what is stored. That is 64 MiB for a new pool, and 0 for one from before release 0.4.0.
    #[cfg_attr(apigen, zero_matters)]
    pub keep_record_bytes: Option<usize>,
}

/// The options of the tasks of a batch, and of the task that follows them. Its retries and its time limit are the `defaults` of its kind.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "ThenOption")]
pub struct ThenOptions {
    /// The options of each task of the batch.
    pub task: TaskOptions,
    /// The `priority` of the last task. Default: that of the batch.
    pub then_priority: Option<u8>,
    /// The `version` of the last task. Default: that of the batch.
    pub then_version: Option<u32>,
    /// The `key` of the last task. Default: none.
    pub then_key: Option<String>,
    /// The `delay` of the last task, from now on. Default: no delay.
    pub then_delay: Option<Delay>,
    /// The `expires` of the last task, from now on. Default: no limit.
    pub then_expires: Option<Duration>,
    /// The last task is parked when its retries are used up.
    pub then_park: bool,
    /// The last task starts only when all others are done. It waits while one is a dead letter, and is cancelled with one that is cancelled
    /// or dropped. Default: it starts however they have ended.
    pub then_needs_success: bool,
}

/// When a schedule adds tasks, and the options of these tasks. `task_id`, `not_before` and `after` do not apply.
#[derive(Default)]
#[cfg_attr(apigen, reusable, go_option = "ScheduleOption")]
pub struct ScheduleOptions {
    /// The options of each task.
    pub task: TaskOptions,
    /// A cron expression: minute, hour, day of the month, month, day of the week. With six fields, the first is for seconds. It may have
    /// names, ranges that wrap ("FRI-MON"), "L", "15W", "FRI#2" and "5L", or be "@daily" or "@every 90s".
    pub cron: Option<String>,
    /// The time zone of `cron`: a name of the IANA time zone database, such as "Europe/Berlin". Default: UTC.
    pub zone: Option<String>,
    /// A time that the clocks of `zone` jump over has no task. Default: its task is added at the moment of the change.
    pub skip_missing_hour: bool,
    /// A time that the clocks of `zone` show twice has two tasks. Default: only the first time has one.
    pub repeat_double_hour: bool,
    /// The time between two tasks, instead of `cron`.
    pub every: Option<Duration>,
    /// What to do about tasks that were missed while no worker ran: add none of them (`skip`, the default), one (`once`), or all
    /// (`all`).
    #[cfg_attr(apigen, go_name = "CatchingUp")]
    pub catch_up: Option<CatchUp>,
    /// What to do if the previous task has not ended: skip the next one (`skip`, the default), let it wait (`queue`), cancel the
    /// previous one (`cancel`), or run both (`allow`).
    #[cfg_attr(apigen, go_name = "Overlapping")]
    pub overlap: Option<Overlap>,
    /// The version of the schedule. A lower one cannot replace it, so old programs do not undo a change during a rolling deploy. Default: 0.
    pub schedule_version: Option<u32>,
    /// It is paused.
    #[cfg_attr(apigen, go_option = "Pause")]
    pub paused: bool,
    /// The application that declares it at each start. By this name in `schedules`, a later release of that application finds those
    /// that it no longer declares.
    pub declared_by: Option<String>,
}

/// Limits for the tasks of a tenant, a kind or a key, over all workers.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "LimitOption")]
pub struct LimitOptions {
    /// How many may run at the same time. Default: no limit.
    pub running: Option<u64>,
    /// How many may wait; further tasks are refused. Default: no limit.
    pub waiting: Option<u64>,
    /// How many may start in each `period`. Starts are evenly spaced, unless `burst` allows more. Default: no limit.
    pub rate: Option<u32>,
    /// The period of `rate`. Default: 1 s.
    pub period: Option<Duration>,
    /// The share of a tenant, relative to the other tenants. Default: 1.
    pub share: Option<u32>,
    /// It is paused.
    pub paused: bool,
    /// How many may start at once under a `rate`, after a quiet time. Default: 1.
    pub burst: Option<u32>,
}

/// The limit of a whole pool.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "QueueOption")]
pub struct QueueOptions {
    /// How many may wait; further tasks are refused. Default: no limit.
    pub waiting: Option<u64>,
}

/// Which residents were started and stopped.
#[cfg_attr(apigen, added_from = "skipped")]
pub struct Reconciled {
    /// The keys whose residents were started.
    pub started: Vec<String>,
    /// The keys whose residents were told to stop.
    pub stopped: Vec<String>,
    /// The keys that were not started, because their resident is still stopping or is of another kind. Call again later.
    pub skipped: Vec<String>,
}

/// Tasks that were added together.
#[cfg_attr(apigen, added_from = "is_new")]
pub struct Batch {
    /// Their ids, in the order of the payloads.
    pub tasks: Vec<String>,
    /// The id of the task that starts when all others have ended.
    pub last: Option<String>,
    /// Whether this call has added tasks. It has not if they were there with its `task_id`.
    pub is_new: bool,
}

/// How many tasks a tenant or a kind has.
pub struct TaskCount {
    /// The tenant; nothing for a kind.
    pub tenant: Option<String>,
    /// The kind; nothing for a tenant.
    pub kind: Option<String>,
    /// How many wait, including those that wait for a retry.
    pub waiting: u64,
    /// How many run.
    pub running: u64,
}

/// A worker of a pool, in any program.
#[cfg_attr(apigen, added_from = "host")]
pub struct WorkerInfo {
    /// Its id.
    pub id: String,
    /// The kinds of tasks that it has handlers for.
    pub kinds: Vec<String>,
    /// The group of workers that it belongs to.
    pub group: String,
    /// How many slots of keys it has, for the kind that gives it the most.
    pub slots: usize,
    /// Its share of the tasks, relative to the other workers.
    pub weight: usize,
    /// Whether it is closing.
    pub leaving: bool,
    /// The name of its machine or pod.
    pub host: String,
    /// The id of its process.
    pub pid: usize,
    /// Its release of Ponos.
    pub version: String,
    /// How many tasks it can run at once.
    pub concurrency: usize,
    /// How many tasks and residents it runs.
    pub running: usize,
    /// When it joined.
    pub started: Option<Deadline>,
    /// Since when its event loop is blocked, if it is.
    pub blocked_since: Option<Deadline>,
}

/// # Writes
///
/// *Errors*: `Invalid` for a bad name or a payload over `max_value`; `NotFound` if the task has ended long ago; `Closed`, `Timeout`,
/// `Unavailable`.
impl Pool {
    /// Adds a task. A worker that has a handler for its kind runs it, now or as soon as there is one.
    ///
    /// *Errors*: `Conflict` if its `unique` name is taken, or a task of another kind has its `task_id`; `Limited` if too many wait;
    /// `NotFound` if a task in `after` is not kept any
    /// more. *Consistency*: when this returns, the task is
    /// stored until it has ended. If the error says `maybe_applied`, call it again with the same `task_id`. *Cost*: one round trip, which
    /// concurrent calls share; about 400 bytes at the engine, plus the payload.
    #[cfg_attr(apigen, adds_work)]
    pub async fn enqueue(self, kind: String, payload: Value, options: TaskOptions) -> Result<Task> {
        self.0.enqueue_with(&kind, payload, options.core()?).await.map(Task)
    }

    /// Adds 1 to 1,000 tasks of a kind in one atomic step: all or none. The `task_id` is the id of them together; `unique` and `after` do
    /// not apply.
    ///
    /// *Errors*: as `enqueue`. `Invalid` also for another number of tasks, or more than 8 MiB; `Limited` if a tenant or a kind may not have
    /// so many more waiting tasks. *Consistency*: as `enqueue`. *Cost*: one round trip for all.
    #[cfg_attr(apigen, adds_work)]
    pub async fn enqueue_many(
        self,
        kind: String,
        payloads: Vec<Value>,
        options: TaskOptions,
    ) -> Result<Batch> {
        let options = ponos::pool::BatchOptions::default().task(options.core()?);
        self.0.enqueue_many(&kind, payloads, options).await.map(Batch::new)
    }

    /// Adds tasks as `enqueue_many` does, and one of the kind `then` that starts when all of them have ended. `batch_succeeded` and
    /// `batch_failed` tell its handler how they ended, and `results` what they returned. It has their tenant, headers, priority and version.
    ///
    /// *Errors*: as `enqueue_many`. *Cost*: one round trip for all.
    #[cfg_attr(apigen, adds_work)]
    pub async fn enqueue_batch(
        self,
        kind: String,
        payloads: Vec<Value>,
        then: String,
        then_payload: Value,
        options: TaskOptions,
    ) -> Result<Batch> {
        let options = ponos::pool::BatchOptions::default().task(options.core()?).then(then, then_payload);
        self.0.enqueue_many(&kind, payloads, options).await.map(Batch::new)
    }

    /// Adds tasks as `enqueue_batch` does, with options of its own for the last one.
    #[cfg_attr(apigen, adds_work, kotlin_last = "retry_after_max detached reuse_id then_needs_success")]
    pub async fn enqueue_batch_with(
        self,
        kind: String,
        payloads: Vec<Value>,
        then: String,
        then_payload: Value,
        options: ThenOptions,
    ) -> Result<Batch> {
        self.0.enqueue_many(&kind, payloads, options.core()?.then(then, then_payload)).await.map(Batch::new)
    }

    /// Ends a task that its handler left open, with this result. Any program can do this, once. If the handler has not returned yet,
    /// this waits for it.
    ///
    /// *Errors*: `Conflict` if the task is not open any more. *Cost*: two round trips.
    pub async fn complete(self, token: String, result: Value) -> Result<()> {
        self.0.complete(&token, Ok(result)).await
    }

    /// Reports that a task failed that its handler left open. It is retried, as after a failure of the handler.
    ///
    /// *Errors*: `Conflict` if nobody waits for that any more. *Cost*: two round trips.
    pub async fn fail(self, token: String, reason: String) -> Result<()> {
        self.0.complete(&token, Err(reason)).await
    }

    /// Starts a resident: a task that stays, with one handler in the whole pool for its key. It runs until it is stopped, or its handler
    /// returns. If its worker dies, it continues on another one, with the state that it has kept.
    ///
    /// *Errors*: `Conflict` if the key has a resident. *Consistency*: as `enqueue`. *Cost*: one round trip.
    #[cfg_attr(apigen, adds_work)]
    pub async fn dispatch(
        self,
        kind: String,
        key: String,
        payload: Value,
        options: DispatchOptions,
    ) -> Result<Task> {
        let wait = options.wait_for_start;
        let task = self.0.dispatch_with(&kind, &key, payload, options.core()?).await?;
        if let Some(within) = wait {
            task.started(within).await.map_err(|error| error.with_maybe_applied(true))?;
        }
        Ok(Task(task))
    }

    /// Makes the residents of a kind match these keys: starts the missing ones with this payload, and stops all others of this tenant.
    /// Without keys it stops all.
    ///
    /// Call it from the handler of a schedule to follow a list that changes. A key is skipped while its resident is still stopping, or is of
    /// another kind.
    ///
    /// *Consistency*: not atomic; after an error, call it again. *Cost*: it reads all residents of the pool; then a `stop` or a `dispatch` for
    /// each difference.
    pub async fn reconcile(
        self,
        kind: String,
        keys: Vec<String>,
        payload: Value,
        options: TenantOptions,
    ) -> Result<Reconciled> {
        let done = self.of(options).reconcile(&kind, &keys, payload).await?;
        Ok(Reconciled { started: done.started, stopped: done.stopped, skipped: done.skipped })
    }

    /// Does what `reconcile` does, with a payload for each key. A resident that is there keeps the payload that
    /// it was started with.
    ///
    /// *Consistency*: as `reconcile`. *Cost*: as `reconcile`.
    pub async fn reconcile_each(
        self,
        kind: String,
        payloads: Payloads,
        options: ReconcileOptions,
    ) -> Result<Reconciled> {
        let pool = self.of(TenantOptions { tenant: options.tenant });
        let done = pool.reconcile_each(&kind, payloads.0).await?;
        Ok(Reconciled { started: done.started, stopped: done.stopped, skipped: done.skipped })
    }

    /// Sends a message to the resident of a key. It gets all messages in order, each once.
    ///
    /// *Errors*: `NotFound` if there is none; `Conflict` if it was stopped; `Limited` if too many messages wait for it. *Consistency*: when
    /// this returns, the message is stored until the resident has processed it. *Cost*: one round trip, which concurrent calls share.
    #[cfg_attr(apigen, adds_work)]
    pub async fn notify(self, key: String, payload: Value, options: TenantOptions) -> Result<()> {
        self.of(options).notify(&key, payload).await
    }

    /// Sends a request to the resident of a key, and returns its answer.
    ///
    /// *Errors*: as `notify`; `NotFound` also if it gives no answer; `Timeout` if no answer came in this time. *Cost*: as `notify`, and the
    /// time of the resident.
    pub async fn ask(
        self,
        key: String,
        payload: Value,
        within: Duration,
        options: TenantOptions,
    ) -> Result<Value> {
        self.of(options).ask(&key, payload, within).await
    }

    /// Stops the resident of a key, after it has processed all earlier messages. A handler that does not ask for messages is cancelled
    /// after the `grace` of its worker.
    ///
    /// *Errors*: `NotFound` if there is none. *Cost*: as `notify`.
    pub async fn stop(self, key: String, options: TenantOptions) -> Result<()> {
        self.of(options).stop(&key).await
    }

    /// Creates a schedule, which adds a task of this kind at each of its times, however many workers there are. It replaces its tenant's
    /// schedule of the same name. The same call again changes nothing, so a program can make it at each start.
    ///
    /// *Errors*: `Invalid` without `cron` and `every`, for an invalid expression, or for an unknown `zone`; `Conflict` if it has a higher
    /// `schedule_version`. *Consistency*: it adds tasks while there is a
    /// worker. *Cost*: one round trip, and four for each task.
    #[cfg_attr(apigen, kotlin_last = "retry_after_max detached reuse_id")]
    pub async fn schedule(
        self,
        name: String,
        kind: String,
        payload: Value,
        options: ScheduleOptions,
    ) -> Result<()> {
        let (when, options) = options.core()?;
        self.0.schedule(&name, when, &kind, payload, options).await
    }

    /// Adds the tasks of a schedule for past times, from the start to before the end. The id of each ends with "@" and its time in
    /// milliseconds since 1970. They run one after the other, unless the schedule allows overlap. A schedule with `every` has no times before
    /// it was set.
    ///
    /// *Errors*: `NotFound` if there is none; `Invalid` for more than 1,000 times. *Consistency*: not atomic; a time whose task is still kept
    /// gets no second one; see `keep_done` of the workers. *Cost*: one round trip, and one for each task.
    pub async fn backfill(
        self,
        name: String,
        start: Timestamp,
        end: Timestamp,
        options: TenantOptions,
    ) -> Result<Batch> {
        let tasks = self.of(options).backfill(&name, start.0, end.0).await?;
        Ok(Batch {
            tasks: tasks.iter().map(ponos::pool::Task::id).collect(),
            last: None,
            is_new: tasks.iter().any(ponos::pool::Task::is_new),
        })
    }

    /// Removes a schedule, and its task if that has not started.
    ///
    /// *Errors*: `NotFound` if there is none. *Cost*: one round trip.
    pub async fn unschedule(self, name: String, options: TenantOptions) -> Result<()> {
        self.of(options).unschedule(&name).await
    }

    /// Limits the tasks of a tenant. This replaces all earlier limits of the tenant. A task that waits for a limit does not fail.
    ///
    /// *Consistency*: when this returns, no worker starts anything that exceeds it; running tasks continue. The same limits again change
    /// nothing. *Cost*: one round trip.
    pub async fn limit_tenant(self, tenant: String, options: LimitOptions) -> Result<()> {
        self.0.limit(&Whose::Tenant(tenant), options.core()?).await
    }

    /// Limits the tasks of a kind, as `limit_tenant` does.
    pub async fn limit_kind(self, kind: String, options: LimitOptions) -> Result<()> {
        self.0.limit(&Whose::Kind(kind), options.core()?).await
    }

    /// Limits the tasks of a key, of all tenants together, as `limit_tenant` does.
    /// It applies to tasks that are added while the key has a limit. Without options it
    /// removes the limit.
    pub async fn limit_key(self, key: String, options: LimitOptions) -> Result<()> {
        self.0.limit(&Whose::Key(key), options.core()?).await
    }

    /// Limits the tasks of one tenant's key, as `limit_key` does and in the place of that limit.
    ///
    /// *Errors*: `Conflict` while programs of 0.2.0 use the pool.
    pub async fn limit_tenant_key(self, tenant: String, key: String, options: LimitOptions) -> Result<()> {
        self.0.limit(&Whose::TenantKey { tenant, key }, options.core()?).await
    }

    /// Limits how many tasks and residents may wait in the whole pool. It counts those that are added while the pool has a limit. Without
    /// options it removes the limit.
    ///
    /// *Consistency*: when this returns, it holds for all programs; only schedules and retries may exceed it. *Cost*: one round trip.
    pub async fn limit_queue(self, options: QueueOptions) -> Result<()> {
        self.0.limit(&Whose::Pool, Limit { waiting: options.waiting, ..Limit::default() }).await
    }

    /// Resumes the tasks in a state (`dead`, `parked` or `retrying`), at most `max`, and returns how many.
    ///
    /// *Errors*: `Invalid` for another state. *Consistency*: not atomic; a task is skipped if it has changed meanwhile, or if its unique name
    /// is taken. *Cost*: that of `tasks`, and one round trip for each.
    pub async fn resume_all(self, state: TaskState, max: Max) -> Result<usize> {
        self.0.resume_all(state, max.0).await
    }

    /// Assigns a tenant to a group of workers: from now on, only workers of this group run its tasks and residents. The group
    /// "default" serves all tenants that were never assigned.
    ///
    /// Those that wait follow it, and those that run do so when they next start. If the
    /// group has no workers, tasks wait for one: `counts` returns how many, and `workers` which groups have workers.
    ///
    /// *Consistency*: when this returns, no program adds a task of the tenant to another group. *Cost*: one round trip.
    pub async fn assign_tenant(self, tenant: String, group: String) -> Result<()> {
        self.0.assign_tenant(&tenant, &group).await
    }

    /// Closes all workers of the pool, in all programs, and waits until they have ended. Tasks that wait are kept, and run when there are
    /// workers again.
    pub async fn shutdown(self) -> Result<()> {
        self.0.shutdown().await
    }
}

impl Pool {
    /// Returns the statement that adds a task in a Postgres transaction of your own. The task exists when that commits, and not at all
    /// if it rolls back.
    ///
    /// Nobody can be told of a refusal then. So limits on waiting tasks do not apply, and the task becomes a dead letter if its `unique`
    /// name is taken or a task in `after` is unknown.
    ///
    /// *Errors*: `Invalid` as for `enqueue`, and on other engines; `Closed`. *Cost*: none; the statement inserts one row.
    pub fn enqueue_statement(self, kind: String, payload: Value, options: TaskOptions) -> Result<Statement> {
        self.0.enqueue_statement(&kind, payload, options.core()?)
    }
}

/// # Reads
impl Pool {
    /// Returns the task with this id, which any program may have added.
    ///
    /// *Errors*: `Invalid` if this is not the id of a task. *Cost*: none; the first call on the task shows whether it exists.
    pub fn task(&self, id: String) -> Result<Task> {
        self.0.task(&id).map(Task)
    }

    /// Returns the resident of a key, whether it runs or waits for a worker.
    ///
    /// *Errors*: `NotFound` if there is none; `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    pub async fn resident(self, key: String, options: TenantOptions) -> Result<Task> {
        self.of(options).resident(&key).await.map(Task)
    }

    /// Returns the tasks in a state, at most `max`; for example the dead letters (`dead`).
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Consistency*: each task as it was at some moment of the
    /// search. *Cost*: a few round trips for some hundreds, however many other tasks there are.
    pub async fn tasks(self, state: TaskState, max: Max) -> Result<Vec<TaskInfo>> {
        let found = self.0.tasks(state, max.0).await?;
        Ok(found.into_iter().map(|(task, info)| TaskInfo::new(&task, info)).collect())
    }

    /// Returns the state of a schedule.
    ///
    /// *Errors*: `NotFound` if there is none; `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    pub async fn schedule_info(self, name: String, options: TenantOptions) -> Result<ScheduleInfo> {
        self.of(options).schedule_info(&name).await.map(ScheduleInfo::new)
    }

    /// Returns the schedules of all tenants, sorted by name.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Consistency*: each as it was at some moment of the search. *Cost*: two round trips for
    /// some hundreds.
    pub async fn schedules(self) -> Result<Vec<ScheduleInfo>> {
        Ok(self.0.schedules().await?.into_iter().map(ScheduleInfo::new).collect())
    }

    /// Returns the number of tasks of each tenant, and that of each kind. So each task is counted twice.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    pub async fn counts(self) -> Result<Vec<TaskCount>> {
        let of = |Count { whose, waiting, running, .. }: Count| {
            let (tenant, kind) = match whose {
                Whose::Tenant(name) => (Some(name), None),
                Whose::Kind(name) => (None, Some(name)),
                _ => (None, None),
            };
            TaskCount { tenant, kind, waiting, running }
        };
        Ok(self.0.counts().await?.into_iter().map(of).collect())
    }

    /// Returns how many tasks are due and have not started, and how long the oldest has waited: for each tenant, kind and priority, sorted
    /// by these.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Consistency*: each task as it was at some moment of the search. *Cost*: it reads all
    /// waiting tasks without their payloads, some hundreds at a time; `counts` takes one round trip.
    pub async fn backlog(self) -> Result<Vec<Backlog>> {
        self.0.backlog().await
    }

    /// Returns the workers of the pool in all programs. One that died is listed until its lease ends.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips.
    pub async fn workers(self) -> Result<Vec<WorkerInfo>> {
        let of = |info: ponos::pool::WorkerInfo| WorkerInfo {
            id: format!("{:x}", info.id),
            group: info.group,
            kinds: info.kinds,
            slots: info.slots,
            weight: info.weight as usize,
            leaving: info.leaving,
            host: info.host,
            pid: info.pid as usize,
            version: info.version,
            concurrency: info.concurrency,
            running: info.running,
            started: info.started,
            blocked_since: info.blocked_since,
        };
        Ok(self.0.workers().await?.into_iter().map(of).collect())
    }

    /// Starts a worker: it runs tasks with these handlers, one for each kind, until it is closed. What a handler returns is the result of
    /// the task; if it fails, the task is retried. Any number of programs can do this, also with handlers for other kinds. A task without a key
    /// starts on any worker that has room.
    ///
    /// *Errors*: `Invalid` without handlers; `Closed`, `Timeout`, `Unavailable`. *Consistency*: at least once: the tasks of a killed program
    /// run elsewhere after the lease. *Cost*: some round trips to join; an idle worker sends about one command a second. It holds only
    /// the tasks that it runs.
    #[cfg_attr(apigen, middleware, kotlin_last = "keep_record_bytes")]
    pub async fn work(self, kinds: Vec<String>, options: WorkOptions) -> Result<Worker> {
        let kinds = options.served(kinds)?;
        let worker = self.0.work_hosted(kinds, options.core()).await?;
        Ok(Worker(Arc::new(HostedWorker::Pool(worker))))
    }

    /// Ends this handle, and closes its workers. Other handles of the pool go on, and tasks that wait are kept.
    pub async fn release(self) -> Result<()> {
        self.0.release().await;
        Ok(())
    }

    /// Ends all handles of the pool in this client, each as `release` does. It warns if that ends a worker of another handle.
    /// A second call does nothing.
    pub async fn close(self) -> Result<()> {
        self.0.close().await;
        Ok(())
    }
}

impl Pool {
    /// The pool as this tenant uses it.
    pub(super) fn of(&self, options: TenantOptions) -> ponos::Pool {
        options.tenant.map_or_else(|| self.0.clone(), |tenant| self.0.for_tenant(&tenant))
    }
}

impl Batch {
    fn new(batch: ponos::pool::Batch) -> Self {
        let id = |task: &ponos::pool::Task| task.id();
        Self {
            tasks: batch.tasks.iter().map(id).collect(),
            last: batch.last.as_ref().map(id),
            is_new: batch.tasks.iter().any(ponos::pool::Task::is_new),
        }
    }
}

impl PoolOptions {
    pub(super) fn core(self, codec: String) -> ponos::PoolOptions {
        let mut options = ponos::PoolOptions::default().codec(codec);
        if let Some(slots) = self.slots {
            options = options.slots(slots);
        }
        if let Some(lease) = self.lease {
            options = options.lease(lease);
        }
        options.inspect = self.inspect;
        options.parts = self.parts;
        options.spread_tenants = self.spread_tenants;
        options
    }
}

/// # Local
impl Pool {
    /// Makes the checks of `enqueue` that need no round trip. Returns the id that a task with a `task_id` gets.
    #[doc(hidden)]
    pub fn check_enqueue(&self, kind: String, payload: Value, options: TaskOptions) -> Result<String> {
        self.0.check_enqueue(&kind, payload, options.core()?)
    }
}

impl TaskOptions {
    pub(super) fn core(self) -> Result<ponos::pool::TaskOptions> {
        let mut options = ponos::pool::TaskOptions::default();
        (options.id, options.key, options.at_once) = (self.task_id, self.key, self.at_once);
        (options.expires, options.after) = (self.expires, self.after);
        (options.time_limit, options.any_worker) = (self.time_limit, self.any_worker);
        options.keep_result = self.keep_result;
        options.headers = self.headers.0;
        options.moves = self.moves.unwrap_or_default();
        options.tenant = self.tenant.unwrap_or_default();
        if let Some(priority) = self.priority {
            options = options.priority(priority);
        }
        options.version = self.version.unwrap_or_default();
        options.wait_for_room = self.wait_for_room.unwrap_or_default();
        options.delay = self.delay.map(|delay| delay.0).unwrap_or_default();
        options.not_before = self.not_before.map(|time| time.0);
        if let Some(failures) = self.retries {
            options = options.retries(failures);
        }
        if let Some((first, longest)) = backoff(self.retry_after, self.retry_after_max)? {
            options = options.backoff(first, longest);
        }
        options.detached = self.detached;
        options.reuses_id = self.reuse_id;
        if self.park {
            options = options.park();
        }
        if self.debounce_max.is_some() && self.debounce.is_none() {
            return Err(Error::invalid("a longest wait for debouncing needs the option debounce"));
        }
        Ok(match (self.unique, self.unique_until_start, self.unique_for, self.debounce) {
            (None, false, None, None) => options,
            (None, ..) => {
                return Err(Error::invalid("these options need a name: give it as the option unique"));
            }
            (Some(name), false, None, None) => options.unique(name, While::Open),
            (Some(name), true, None, None) => options.unique(name, While::Queued),
            (Some(name), false, Some(time), None) => {
                options.unique(name, While::Time(time.as_millis() as u64))
            }
            (Some(name), false, None, Some(delay)) => {
                let longest = self.debounce_max.unwrap_or(Duration::MAX);
                options.debounce(name, delay.min(longest), longest)
            }
            _ => {
                return Err(Error::invalid(
                    "a task is unique until it starts, or for a time, or debounced: choose one",
                ));
            }
        })
    }
}

impl ThenOptions {
    fn core(self) -> Result<ponos::pool::BatchOptions> {
        let last = TaskOptions {
            priority: self.then_priority.or(self.task.priority),
            version: self.then_version.or(self.task.version),
            key: self.then_key,
            delay: self.then_delay,
            expires: self.then_expires,
            park: self.then_park,
            ..TaskOptions::default()
        };
        let mut options =
            ponos::pool::BatchOptions::default().task(self.task.core()?).then_options(last.core()?);
        options.then_needs_success = self.then_needs_success;
        Ok(options)
    }
}

/// The first and the longest pause before a retry, if one of them is given.
pub(super) fn backoff(
    first: Option<Duration>,
    longest: Option<Duration>,
) -> Result<Option<(Duration, Duration)>> {
    let usual = ponos::pool::Retry::default();
    match (first, longest) {
        (None, None) => Ok(None),
        (Some(first), None) => Ok(Some((first, Duration::from_millis(usual.longest).max(first)))),
        (None, Some(longest)) => Ok(Some((Duration::from_millis(usual.first).min(longest), longest))),
        (Some(first), Some(longest)) if first <= longest => Ok(Some((first, longest))),
        (Some(first), Some(longest)) => Err(Error::invalid(format!(
            "retry_after_max={longest:?} must not be shorter than retry_after={first:?}"
        ))),
    }
}

impl KindOptions {
    fn core(&self) -> Result<ponos::pool::KindOptions> {
        let mut options = ponos::pool::KindOptions::default();
        (options.retries, options.time_limit) = (self.retries, self.time_limit);
        options.backoff = backoff(self.retry_after, self.retry_after_max)?;
        options.compensates = self.compensates;
        options.exact_replay = self.exact_replay;
        options.workflow = self.workflow;
        options.together = self.together;
        options.gather = self.gather;
        options.on_dead.clone_from(&self.on_dead);
        options.keep_result = self.keep_result;
        options.keep_checkpoints = self.keep_checkpoints;
        options.cancel_on_stop = self.cancel_on_stop;
        Ok(options)
    }
}

impl DispatchOptions {
    fn core(self) -> Result<ponos::pool::TaskOptions> {
        let Self { task_id, tenant, retry_after, retry_after_max, moves, version, wait_for_room, .. } = self;
        TaskOptions {
            task_id,
            tenant,
            retry_after,
            retry_after_max,
            moves,
            version,
            wait_for_room,
            ..TaskOptions::default()
        }
        .core()
    }
}

impl ScheduleOptions {
    fn core(self) -> Result<(When, ponos::pool::ScheduleOptions)> {
        let when = match (self.cron, self.every) {
            (Some(expression), None) => When::Cron(expression),
            (None, Some(time)) => When::Every(time),
            _ => return Err(Error::invalid("a schedule has either cron or every")),
        };
        let options = ponos::pool::ScheduleOptions::default().task(self.task.core()?).paused(self.paused);
        let options = options.catch_up(self.catch_up.unwrap_or_default()).zone(self.zone.unwrap_or_default());
        let Self { skip_missing_hour, repeat_double_hour, .. } = self;
        let options = options.clock_changes(ClockChanges { skip_missing_hour, repeat_double_hour });
        let options = options.version(self.schedule_version.unwrap_or_default());
        let options = options.declared_by(self.declared_by.unwrap_or_default());
        Ok((when, options.overlap(self.overlap.unwrap_or_default())))
    }
}

impl LimitOptions {
    fn core(self) -> Result<Limit> {
        match (self.burst, self.rate) {
            (Some(0), _) => return Err(Error::invalid("burst=0 must be 1 or more")),
            (Some(_), None) => return Err(Error::invalid("a burst needs the option rate")),
            _ => {}
        }
        let per = self.period.map_or(1_000, |time| time.as_millis() as u64);
        let rate = self.rate.map(|count| Rate { count, per, burst: self.burst.unwrap_or(1) });
        let (weight, paused) = (self.share.unwrap_or_default(), self.paused);
        Ok(Limit { running: self.running, rate, waiting: self.waiting, paused, weight })
    }
}

/// A kind, the versions of it that a worker runs, and its defaults.
type Served = (String, RangeInclusive<u32>, ponos::pool::KindOptions);

impl WorkOptions {
    /// These kinds, each with what these options say about it.
    fn served(&self, kinds: Vec<String>) -> Result<Vec<Served>> {
        let mut kinds: Vec<_> =
            kinds.into_iter().map(|kind| (kind, 0..=u32::MAX, ponos::pool::KindOptions::default())).collect();
        for given in &self.versions {
            let wrong = || {
                Error::invalid(format!("versions are like \"send=2\" or \"send=0-3\", not {}", quoted(given)))
            };
            let (kind, range) = given.rsplit_once('=').ok_or_else(wrong)?;
            let (lowest, highest) = range.split_once('-').unwrap_or((range, range));
            let range = lowest.parse().map_err(|_| wrong())?..=highest.parse().map_err(|_| wrong())?;
            if range.is_empty() {
                return Err(wrong());
            }
            let unknown =
                || Error::invalid(format!("there is no handler for the versions {}", quoted(given)));
            kinds.iter_mut().find(|(known, ..)| known == kind).ok_or_else(unknown)?.1 = range;
        }
        for (kind, defaults) in &self.defaults.0 {
            let unknown = || {
                Error::invalid(format!("there are defaults for the kind {}, but no handler", quoted(kind)))
            };
            kinds.iter_mut().find(|(known, ..)| known == kind).ok_or_else(unknown)?.2 = defaults.core()?;
        }
        Ok(kinds)
    }

    fn core(self) -> ponos::pool::WorkOptions {
        let mut options = ponos::pool::WorkOptions::default();
        options.concurrency = self.concurrency.unwrap_or(options.concurrency);
        options.grace = self.grace.unwrap_or(options.grace);
        options.weight = self.weight.unwrap_or(options.weight);
        options.group = self.group.unwrap_or(options.group);
        options.keep_done = self.keep_done.unwrap_or(options.keep_done);
        options.keep_done_for = self.keep_done_for.unwrap_or(options.keep_done_for);
        options.keep_dead = self.keep_dead.unwrap_or(options.keep_dead);
        options.keep_dead_for = self.keep_dead_for.unwrap_or(options.keep_dead_for);
        options.max_blocked = self.max_blocked.unwrap_or(options.max_blocked);
        options.keep_ids_for = self.keep_ids_for.unwrap_or(options.keep_ids_for);
        options.keep_record_bytes = self.keep_record_bytes.map(|bytes| bytes as u64);
        options
    }
}

//! What can be said when a pool is opened, a task is asked for, and a worker begins.

use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_model::error::{Error, Result};
use ponos_model::name;
use ponos_pool_model::pool::records::Settings;
use ponos_pool_model::pool::retention::{Keep, Retention};
use ponos_pool_model::pool::retry::{Retry, UsedUp};
use ponos_pool_model::pool::task::{DEFAULT_GROUP, Moves, Options, Taken, Unique, While};
use ponos_pool_model::pool::worker::assign::{self, SLOTS};
use ponos_pool_model::pool::{NEVER, SlotId};

/// The longest name of a kind, key, tenant or id, in bytes.
const MAX_NAME: usize = 200;

/// How many bytes the headers of a task may have, with their names.
const MAX_HEADERS: usize = 16 << 10;

const DAY: Duration = Duration::from_secs(86_400);

const KEEP_DONE: usize = 100;

/// Counts are for each kind and tenant, so they do not bound the memory of a large application. This does, by default.
const CEILING: u64 = 1_000_000;

/// Options of a pool: the same for all programs that open it. One that names no `slots` or `lease` gets the stored ones.
#[derive(Clone, Debug, Eq)]
#[non_exhaustive]
pub struct PoolOptions {
    /// Into how many slots its keys are divided. A power of two; each slot has one worker for each kind.
    /// Default: 1,024.
    pub slots: SlotId,
    /// How long a worker keeps its tasks without a heartbeat. Default: 5 s.
    pub lease: Duration,
    /// The name of what encodes payloads and results in this program; kept with the pool, so that two programs cannot
    /// disagree about what the bytes mean (default "bytes").
    pub codec: String,
    /// Whether it is opened as an operator's tool needs it: only if it exists, with whatever options and codec it has, and also
    /// by a user who may only read. Such a handle runs no worker, and is independent of others of the same pool.
    pub inspect: bool,
    /// Into how many parts it is divided, so that it can use that many shards of Redis Cluster. Default: the stored number, or 1.
    pub parts: Option<usize>,
    /// Whether a pool with parts spreads the tasks of each tenant by key, as it does with tasks that have no tenant. That is for a
    /// tenant that is too large for one shard. Default: as stored, or each tenant is in one part.
    pub spread_tenants: bool,
    names_slots: bool,
    names_lease: bool,
}

impl PartialEq for PoolOptions {
    fn eq(&self, other: &Self) -> bool {
        self.listed() == other.listed()
            && self.inspect == other.inspect
            && self.parts == other.parts
            && self.spread_tenants == other.spread_tenants
    }
}

impl Default for PoolOptions {
    fn default() -> Self {
        Self {
            slots: SLOTS,
            lease: Duration::from_secs(5),
            codec: "bytes".to_owned(),
            inspect: false,
            parts: None,
            spread_tenants: false,
            names_slots: false,
            names_lease: false,
        }
    }
}

impl PoolOptions {
    /// Sets into how many slots its keys are divided.
    #[must_use]
    pub const fn slots(mut self, slots: SlotId) -> Self {
        self.slots = slots;
        self.names_slots = true;
        self
    }

    /// Sets how long a worker keeps its tasks without a heartbeat.
    #[must_use]
    pub const fn lease(mut self, time: Duration) -> Self {
        self.lease = time;
        self.names_lease = true;
        self
    }

    /// The name of what encodes payloads and results.
    #[must_use]
    pub fn codec(mut self, name: impl Into<String>) -> Self {
        self.codec = name.into();
        self
    }

    /// Sets into how many parts it is divided.
    #[must_use]
    pub const fn parts(mut self, parts: usize) -> Self {
        self.parts = Some(parts);
        self
    }

    /// Spreads the tasks of each tenant over the parts by key.
    #[must_use]
    pub const fn spread_tenants(mut self) -> Self {
        self.spread_tenants = true;
        self
    }

    /// Opens the pool only if it exists, with the options that it has.
    #[must_use]
    pub const fn inspect(mut self) -> Self {
        self.inspect = true;
        self
    }

    /// These options, with the stored settings where they name none.
    pub(crate) fn or_stored(&self, stored: &Settings) -> Self {
        let default = Self::default();
        let mut options = self.clone();
        if !self.names_slots && self.slots == default.slots {
            options.slots = stored.slots;
        }
        if !self.names_lease && self.lease == default.lease {
            options.lease = Duration::from_millis(stored.lease);
        }
        options
    }

    /// The options of a handle that inspects a pool with these settings.
    pub(super) fn inspecting(Settings { slots, lease, codec }: Settings) -> Self {
        Self::default().slots(slots).lease(Duration::from_millis(lease)).codec(codec).inspect()
    }

    pub(super) fn check_stored(&self, stored: &Settings) -> Result<()> {
        if *stored == self.settings() {
            return Ok(());
        }
        let Settings { slots, codec, .. } = stored;
        let lease = Duration::from_millis(stored.lease);
        Err(Error::invalid(format!(
            "the pool was created with slots={slots}, lease={lease:?} and codec={codec}: open it with these"
        )))
    }

    pub(crate) fn settings(&self) -> Settings {
        Settings { slots: self.slots, lease: time::whole_ms(self.lease), codec: self.codec.as_str().into() }
    }

    /// Each with its value, as an error says them.
    pub(crate) fn listed(&self) -> [(&'static str, String); 3] {
        let lease = format!("{:?}", self.lease);
        [("slots", self.slots.to_string()), ("lease", lease), ("codec", self.codec.clone())]
    }

    pub(crate) fn check(&self) -> Result<()> {
        assign::check_slots(self.slots)?;
        ponos_model::handler::lease::check(self.lease)?;
        name::check_codec(&self.codec)
    }
}

/// Options of a task.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct TaskOptions {
    /// Its id. Enqueued again by its tenant with the same id, it is the same task. Default, also for an empty one: a random one.
    pub id: Option<String>,
    /// Tasks with the same key run one after the other, in the order in which they were enqueued, whatever their priority. Default: none.
    pub key: Option<String>,
    /// Whether its key only orders it, so that any worker may run it. Default: it runs on the key's worker.
    pub any_worker: bool,
    /// How many tasks of its key may run at the same time. Default: 1.
    pub at_once: Option<u32>,
    /// Its tenant. Tenants share the workers fairly. Default: empty, which means none.
    pub tenant: String,
    /// The version of its payload: the task waits for a worker that supports it. Default: 0.
    pub version: u32,
    /// Higher ones come first, within a tenant. One more is worth half a minute of waiting. Default: 0.
    pub priority: u8,
    /// How long to wait before it may start. Default: no delay.
    pub delay: Duration,
    /// The earliest time at which it may start, in milliseconds since 1970 by the clock of the engine. Default: now.
    pub not_before: Option<u64>,
    /// After this time it is given up if it still waits, and is not retried. A running handler is not stopped. Default: no limit.
    pub expires: Option<Duration>,
    /// How long one attempt may run. Then its handler is stopped, and the attempt has failed. Default: no limit.
    pub time_limit: Option<Duration>,
    /// How often and when it is retried. Default: as its kind says, or 5 times, with pauses from 1 s to 5 min.
    pub retry: Retry,
    /// A name that only one task may have at a time. Default: none.
    pub unique: Option<Unique>,
    /// Ids of tasks that have to be done first. Its handler gets their [results](super::Job::results). Default: none.
    pub after: Vec<String>,
    /// When a running resident may move to another worker, because workers have come or gone. Default: always.
    pub moves: Moves,
    /// How long the call waits if too many tasks wait already, before it fails with `Limited`. Default: not at all.
    pub wait_for_room: Duration,
    /// Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB. Default: none.
    pub headers: Vec<(String, Bytes)>,
    /// Whether its result is kept for [`Task::result`](super::Task::result). Default: as its kind says, or yes.
    pub keep_result: Option<bool>,
    /// Whether it goes on after the task that has [started](super::Job::start) it as a child. Default: it is cancelled then.
    pub detached: bool,
    /// Whether its [id](Self::id) is free again when the task that has it has ended. That one is then deleted, also if it is a dead
    /// letter. Default: the id is taken for as long as its task is kept.
    pub reuses_id: bool,
    /// Whether the retries and the backoff were set, even if to their usual values. Then the defaults of its kind do not apply.
    is_set: (bool, bool),
    /// Whether the priority was set to 0. Then a child does not get that of its parent.
    has_lowest_priority: bool,
}

impl TaskOptions {
    /// Fills in what the options of a child do not name.
    pub(super) fn inheriting<'a>(
        mut self,
        priority: u8,
        headers: impl Iterator<Item = (&'a str, &'a [u8])>,
    ) -> Self {
        if self.priority == 0 && !self.has_lowest_priority {
            self.priority = priority;
        }
        for (name, value) in headers {
            if self.headers.iter().all(|(own, _)| own != name) {
                self.headers.push((name.to_owned(), Bytes::copy_from_slice(value)));
            }
        }
        self
    }

    /// Sets its id. Enqueued again with the same id, it is the same task.
    #[must_use]
    pub fn id(mut self, id: impl Into<String>) -> Self {
        self.id = Some(id.into());
        self
    }

    /// Sets its key. Tasks with the same key run one after the other, in the order in which they were
    /// enqueued.
    #[must_use]
    pub fn key(mut self, key: impl Into<String>) -> Self {
        self.key = Some(key.into());
        self
    }

    /// Sets how many tasks of its key may run at the same time.
    #[must_use]
    pub const fn at_once(mut self, tasks: u32) -> Self {
        self.at_once = Some(tasks);
        self
    }

    /// Sets its tenant.
    #[must_use]
    pub fn tenant(mut self, tenant: impl Into<String>) -> Self {
        self.tenant = tenant.into();
        self
    }

    /// Sets the version of its payload.
    #[must_use]
    pub const fn version(mut self, version: u32) -> Self {
        self.version = version;
        self
    }

    /// Sets its priority. Higher ones come first.
    #[must_use]
    pub const fn priority(mut self, priority: u8) -> Self {
        self.priority = priority;
        self.has_lowest_priority = priority == 0;
        self
    }

    /// Sets the earliest time at which it may start, in milliseconds since 1970. With a delay, the later of both counts.
    #[must_use]
    pub const fn not_before(mut self, time: u64) -> Self {
        self.not_before = Some(time);
        self
    }

    /// Sets how long to wait before it may start.
    #[must_use]
    pub const fn delay(mut self, time: Duration) -> Self {
        self.delay = time;
        self
    }

    /// Sets after which time it is given up if it still waits.
    #[must_use]
    pub const fn expires(mut self, time: Duration) -> Self {
        self.expires = Some(time);
        self
    }

    /// Sets how long one attempt may run.
    #[must_use]
    pub const fn time_limit(mut self, time: Duration) -> Self {
        self.time_limit = Some(time);
        self
    }

    /// Sets how often it is retried after a failure (default 5).
    #[must_use]
    pub const fn retries(mut self, failures: u32) -> Self {
        (self.retry.limit, self.is_set.0) = (failures, true);
        self
    }

    /// Sets the pause after the first failure and the longest pause. Pauses double in between (default 1 s to
    /// 5 min). Jitter shortens each by up to half, but none is shorter than the first.
    #[must_use]
    pub fn backoff(mut self, first: Duration, longest: Duration) -> Self {
        (self.retry.first, self.retry.longest) = (time::whole_ms(first), time::whole_ms(longest));
        self.is_set.1 = true;
        self
    }

    /// Gives it a unique name: while another task has this name, this one is refused.
    #[must_use]
    pub fn unique(mut self, name: impl Into<String>, hold: While) -> Self {
        self.unique = Some(Unique { name: name.into(), hold, taken: Taken::Refuse });
        self
    }

    /// Debounces it: if another task with this name has not started, that one gets this payload, and its
    /// `delay` starts again. Altogether it waits no longer than `longest`.
    #[must_use]
    pub fn debounce(mut self, name: impl Into<String>, delay: Duration, longest: Duration) -> Self {
        let taken = Taken::Debounce { delay: time::whole_ms(delay), longest: time::whole_ms(longest) };
        self.unique = Some(Unique { name: name.into(), hold: While::Queued, taken });
        self
    }

    /// Sets when a running resident may move to another worker. When its worker closes, it moves in any case. A
    /// running task never moves.
    #[must_use]
    pub const fn moves(mut self, when: Moves) -> Self {
        self.moves = when;
        self
    }

    /// Parks it when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
    #[must_use]
    pub const fn park(mut self) -> Self {
        self.retry.used_up = UsedUp::Park;
        self
    }

    /// Sets how long the call waits if too many tasks wait already. Callers that wait are not served in order.
    #[must_use]
    pub const fn wait_for_room(mut self, time: Duration) -> Self {
        self.wait_for_room = time;
        self
    }

    /// Lets any worker run it, still in the order of its key.
    #[must_use]
    pub const fn any_worker(mut self) -> Self {
        self.any_worker = true;
        self
    }

    /// Lets a child outlive its parent.
    #[must_use]
    pub const fn detached(mut self) -> Self {
        self.detached = true;
        self
    }

    /// Makes its id [free again](Self::reuses_id) when the task that has it has ended.
    #[must_use]
    pub const fn reuse_id(mut self) -> Self {
        self.reuses_id = true;
        self
    }

    /// Adds a header. It replaces one of the same name.
    #[must_use]
    pub fn header(mut self, name: &str, value: impl Into<Bytes>) -> Self {
        self.headers.push((name.to_owned(), value.into()));
        self
    }

    /// Sets whether its result is kept.
    #[must_use]
    pub const fn keep_result(mut self, keep: bool) -> Self {
        self.keep_result = Some(keep);
        self
    }

    /// What its worker needs of these options.
    pub(super) fn stored(&self) -> Options {
        let (retry, usual) = (self.retry, Retry::default());
        let backoff = (retry.first, retry.longest);
        Options {
            retries: (self.is_set.0 || retry.limit != usual.limit).then_some(retry.limit),
            backoff: (self.is_set.1 || backoff != (usual.first, usual.longest)).then_some(backoff),
            time_limit: self.time_limit.map(time::whole_ms),
            headers: self.headers.iter().map(|(name, value)| (name.clone(), value.to_vec())).collect(),
            keep_result: self.keep_result,
            moves: self.moves,
            after: self.after.iter().map(Into::into).collect(),
            batch: 0,
        }
    }

    /// How many bytes the headers have. An empty one counts too, or there could be any number of them.
    pub(super) fn header_bytes(&self) -> usize {
        self.headers.iter().map(|(name, value)| (name.len() + value.len()).max(1)).sum()
    }

    pub(super) fn check(&self) -> Result<()> {
        check_time_limit(self.time_limit)?;
        let bytes = self.header_bytes();
        if bytes > MAX_HEADERS {
            return Err(Error::invalid(format!(
                "the headers have {bytes} bytes and the limit is {MAX_HEADERS}"
            )));
        }
        if self.unique.as_ref().is_some_and(|unique| unique.name.is_empty() && unique.taken != Taken::Refuse)
        {
            return Err(Error::invalid(
                "the unique name of a debounced task must not be empty: it would replace any other",
            ));
        }
        let unique = self.unique.as_ref().map(|unique| ("unique", unique.name.as_str()));
        let names =
            [("id", self.id.as_deref()), ("key", self.key.as_deref()), ("tenant", Some(&*self.tenant))];
        let names = names.into_iter().filter_map(|(what, name)| Some((what, name?)));
        names.chain(unique).try_for_each(|(what, name)| check_name(what, name))
    }
}

fn check_time_limit(limit: Option<Duration>) -> Result<()> {
    match limit.filter(|time| *time < Duration::from_millis(1)) {
        Some(time) => Err(Error::invalid(format!("time_limit={time:?} must be 1ms or longer"))),
        None => Ok(()),
    }
}

/// Defaults for the tasks of a kind, given with its [handler](super::Handlers::defaults). A task's own options come first.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct KindOptions {
    /// How often a task is retried.
    pub retries: Option<u32>,
    /// The pause after the first failure, and the longest pause.
    pub backoff: Option<(Duration, Duration)>,
    /// How long one attempt may run.
    pub time_limit: Option<Duration>,
    /// Whether results are kept.
    pub keep_result: Option<bool>,
    /// Whether the checkpoints of a task stay when it is done or cancelled, for as long as the task is kept.
    pub keep_checkpoints: bool,
    /// Whether the handler of a resident is cancelled as soon as the resident is stopped or moves.
    pub cancel_on_stop: bool,
    /// Whether a cancel or an expiry reaches the handler as an error, after which it may run more steps.
    pub compensates: bool,
    /// The kind of the task that is added for each dead letter. An empty one ends that; without one, what is stored stays.
    pub on_dead: Option<String>,
    /// Whether every run is a replay: see [`KindOptions::exact_replay()`].
    pub exact_replay: Option<bool>,
    /// Whether it is a declared workflow: see [`KindOptions::workflow()`].
    pub workflow: bool,
    /// The most tasks that one call of its [handler for many](super::Handlers::on_many) gets.
    pub together: Option<usize>,
    /// For how long a worker waits for more tasks of such a call. Default: 50 ms.
    pub gather: Option<Duration>,
}

impl KindOptions {
    /// Sets how often a task is retried.
    #[must_use]
    pub const fn retries(mut self, failures: u32) -> Self {
        self.retries = Some(failures);
        self
    }

    /// Sets the pause after the first failure and the longest pause.
    #[must_use]
    pub const fn backoff(mut self, first: Duration, longest: Duration) -> Self {
        self.backoff = Some((first, longest));
        self
    }

    /// Sets how long one attempt may run.
    #[must_use]
    pub const fn time_limit(mut self, time: Duration) -> Self {
        self.time_limit = Some(time);
        self
    }

    /// Sets whether results are kept.
    #[must_use]
    pub const fn keep_result(mut self, keep: bool) -> Self {
        self.keep_result = Some(keep);
        self
    }

    /// Keeps the checkpoints of tasks that are done or cancelled.
    #[must_use]
    pub const fn keep_checkpoints(mut self) -> Self {
        self.keep_checkpoints = true;
        self
    }

    /// [Cancels](super::Job::cancelled) the handler of a resident as soon as the resident is stopped or moves,
    /// and not only after the worker's grace. A handler that takes turns gets its last one first.
    ///
    /// It then has the grace to clean up. Whatever it returns, a stopped resident is done, and one that moves
    /// starts elsewhere.
    #[must_use]
    pub const fn cancel_on_stop(mut self) -> Self {
        self.cancel_on_stop = true;
        self
    }

    /// Lets the handler undo its steps after a cancel or an expiry: its waits, or its next step, fail with a `Conflict`. Later calls work.
    /// The task ends when the handler returns, or fails with that error.
    #[must_use]
    pub const fn compensates(mut self) -> Self {
        self.compensates = true;
        self
    }

    /// Adds a task of this kind for each dead letter, with its payload, version, tenant and headers: see
    /// [`Job::dead_letter`](super::Job::dead_letter).
    #[must_use]
    pub fn on_dead(mut self, kind: impl Into<String>) -> Self {
        self.on_dead = Some(kind.into());
        self
    }

    /// With `true`, a run after [`Done::Back`](super::Done::Back) is a replay: it gets caught errors again, and adds no task twice. No step
    /// begins after a cancel, and a closing worker begins none either. With `false`, each retry runs failed steps again.
    ///
    /// By default it is `true` for a kind with `compensates` or `on_dead`, and for a handler that uses a mailbox, a detached child, or the
    /// timeout or the pauses of a step or child. Other handlers get a warning when the option would make a difference.
    #[must_use]
    pub const fn exact_replay(mut self, is_exact: bool) -> Self {
        self.exact_replay = Some(is_exact);
        self
    }

    /// Declares a workflow. A run that leaves the path of earlier runs stops before any effect, in the state
    /// [`Diverged`](super::TaskState::Diverged). Each step is retried by [`KindOptions::retries()`] and the backoff, and an error that
    /// leaves the handler ends the task. A workflow [compensates](KindOptions::compensates()), and its replay is exact.
    #[must_use]
    pub const fn workflow(mut self) -> Self {
        self.workflow = true;
        self
    }

    /// Lets one call of its [handler for many](super::Handlers::on_many) get up to so many tasks, at most 10,000. The call counts once for
    /// the concurrency of its worker. Limits and fair shares count the tasks.
    #[must_use]
    pub const fn together(mut self, tasks: usize) -> Self {
        self.together = Some(tasks);
        self
    }

    /// Sets for how long a worker waits for more tasks of a call. Tasks that are ready by then still join it.
    #[must_use]
    pub const fn gather(mut self, time: Duration) -> Self {
        self.gather = Some(time);
        self
    }

    fn check_together(&self) -> Result<()> {
        const MAX_TOGETHER: usize = 10_000;
        const MAX_GATHER_TIME: Duration = Duration::from_secs(3_600);
        let problem = match self.together {
            None if self.gather.is_some() => "gather needs the option together".to_owned(),
            Some(tasks) if !(1..=MAX_TOGETHER).contains(&tasks) => {
                format!("together={tasks} must be from 1 to {MAX_TOGETHER}")
            }
            Some(_) if self.gather > Some(MAX_GATHER_TIME) => "gather must be at most one hour".to_owned(),
            Some(_) if self.workflow || self.compensates => {
                "tasks that share a call have no checkpoints: leave out together, or workflow and compensates"
                    .to_owned()
            }
            _ => return Ok(()),
        };
        Err(Error::invalid(problem))
    }

    pub(super) fn stored(&self) -> Result<Options> {
        self.check_together()?;
        if self.workflow && self.exact_replay == Some(false) {
            return Err(Error::invalid("the replay of a workflow is always exact: leave out exact_replay"));
        }
        self.on_dead.iter().try_for_each(|kind| check_name("on_dead", kind))?;
        check_time_limit(self.time_limit)?;
        Ok(Options {
            retries: self.retries,
            backoff: self.backoff.map(|(first, longest)| (time::whole_ms(first), time::whole_ms(longest))),
            time_limit: self.time_limit.map(time::whole_ms),
            keep_result: self.keep_result,
            ..Options::default()
        })
    }
}

/// Whether a name that a program chooses can be kept.
pub(super) fn check_name(what: &str, name: &str) -> Result<()> {
    if name.len() > MAX_NAME {
        return Err(Error::invalid(format!("{what} has {} bytes and the limit is {MAX_NAME}", name.len())));
    }
    Ok(())
}

/// Whether a group can have this name.
pub(super) fn check_group(group: &str) -> Result<()> {
    if group.is_empty() {
        return Err(Error::invalid("the name of a group of workers must not be empty"));
    }
    check_name("group", group)
}

/// Options of a worker.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct WorkOptions {
    /// How many tasks it runs at the same time. Default: 64.
    pub concurrency: usize,
    /// Its share of the keys, and of the tasks while several workers have capacity. Default: 1.
    pub weight: u32,
    /// How long handlers may continue when the worker closes, or a resident has to move or stop.
    /// Default: 30 s.
    pub grace: Duration,
    /// The group of workers that it belongs to. It runs only tasks of the tenants that this group serves: see
    /// [`Pool::assign_tenant`](super::Pool::assign_tenant). Default: `default`.
    pub group: String,
    /// How many tasks that are done or cancelled are kept for each slot of the pool, with their results: the newest ones of each
    /// kind that it runs and each tenant. Default: 100, which is 102,400 of each.
    pub keep_done: usize,
    /// How long it keeps them. Default: one day.
    pub keep_done_for: Duration,
    /// How many dead letters it keeps for each slot: the newest ones. Default: 1,000.
    pub keep_dead: usize,
    /// How long it keeps them. Default: 14 days.
    pub keep_dead_for: Duration,
    /// How long the event loop of another language may be blocked before other workers take over. Handlers in Rust are not
    /// watched: if they block the runtime, the lease ends by itself. Default: 10 min.
    pub max_blocked: Duration,
    /// How long after its end a task with an [own id](TaskOptions::id) is kept however many others end, so that the id protects
    /// against repeats. A shorter `keep_done_for` or `keep_dead_for` comes first. Default: 10 min.
    pub keep_ids_for: Duration,
    /// How many bytes the whole pool keeps of the inputs and checkpoints of finished tasks; the oldest records go first.
    /// Default: what is stored. That is 64 MiB for a new pool, and 0 for one from before release 0.4.0.
    pub keep_record_bytes: Option<u64>,
}

impl Default for WorkOptions {
    fn default() -> Self {
        Self {
            concurrency: 64,
            weight: 1,
            grace: Duration::from_secs(30),
            group: DEFAULT_GROUP.to_owned(),
            keep_done: KEEP_DONE,
            keep_done_for: DAY,
            keep_dead: 1_000,
            keep_dead_for: 14 * DAY,
            max_blocked: Duration::from_secs(600),
            keep_ids_for: Duration::from_secs(600),
            keep_record_bytes: None,
        }
    }
}

impl WorkOptions {
    /// Sets how many tasks it runs at the same time.
    #[must_use]
    pub const fn concurrency(mut self, tasks: usize) -> Self {
        self.concurrency = tasks;
        self
    }

    /// Sets its share of the pool, relative to the other workers.
    #[must_use]
    pub const fn weight(mut self, weight: u32) -> Self {
        self.weight = weight;
        self
    }

    /// Sets how long handlers may continue when the worker closes, or a resident has to move or stop.
    #[must_use]
    pub const fn grace(mut self, time: Duration) -> Self {
        self.grace = time;
        self
    }

    /// Sets the group of workers that it belongs to.
    #[must_use]
    pub fn group(mut self, group: impl Into<String>) -> Self {
        self.group = group.into();
        self
    }

    /// Sets how many tasks that are done or cancelled it keeps for each slot, and how long.
    #[must_use]
    pub const fn keep_done(mut self, tasks: usize, time: Duration) -> Self {
        (self.keep_done, self.keep_done_for) = (tasks, time);
        self
    }

    /// Sets how many dead letters it keeps for each slot, and how long.
    #[must_use]
    pub const fn keep_dead(mut self, tasks: usize, time: Duration) -> Self {
        (self.keep_dead, self.keep_dead_for) = (tasks, time);
        self
    }

    /// The retention policy. Its counts scale with the slot count of the pool.
    pub(super) fn retention(&self, slots: SlotId) -> Retention {
        let keep = |count: usize, time| Keep {
            count: (count as u64).saturating_mul(slots.into()).min(NEVER),
            age: time::whole_ms(time).min(NEVER),
        };
        let asks_for_more = self.keep_done > KEEP_DONE || self.keep_done_for > DAY;
        Retention {
            done: keep(self.keep_done, self.keep_done_for),
            dead: keep(self.keep_dead, self.keep_dead_for),
            ids: time::whole_ms(self.keep_ids_for).min(NEVER),
            ceiling: if asks_for_more { NEVER } else { CEILING },
        }
    }

    pub(super) fn check(&self) -> Result<()> {
        check_group(&self.group)?;
        // With fewer, results would be gone before their callers have read them.
        for (name, tasks) in [("keep_done", self.keep_done), ("keep_dead", self.keep_dead)] {
            if tasks < 10 {
                return Err(Error::invalid(format!("{name}={tasks} must be 10 or more")));
            }
        }
        let times = [
            ("keep_done_for", self.keep_done_for),
            ("keep_dead_for", self.keep_dead_for),
            ("max_blocked", self.max_blocked),
        ];
        if let Some((name, time)) = times.into_iter().find(|(_, time)| *time < Duration::from_secs(1)) {
            return Err(Error::invalid(format!("{name}={time:?} must be 1s or longer")));
        }
        ponos_handler::check_concurrency(self.concurrency)?;
        if self.weight == 0 { Err(Error::invalid("weight=0 must be 1 or more")) } else { Ok(()) }
    }
}

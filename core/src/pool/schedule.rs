//! Tasks that come again and again.

use std::time::Duration;

use bytes::Bytes;

use super::Pool;
use super::options::{TaskOptions, check_name};
use super::place::Placed;
use super::shared::after;
use super::task::Task;
use super::zones;
use crate::error::{Error, ErrorKind, Result};
use crate::limits::PARTS;
use crate::model::pool::assign::slot_of;
use crate::model::pool::cron::{ClockChanges, Cron, NotCron};
use crate::model::pool::job::Spec;
use crate::model::pool::schedule::{CatchUp, Overlap, Rule, Schedule, job_of};
use crate::model::pool::store::{self, Store, schedule_cell};
use crate::model::pool::{Refused, SlotId};
use crate::time;

/// When a schedule creates a task.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum When {
    /// At the moments of a cron expression, `minute hour day month weekday`, in the [zone](ScheduleOptions::zone) of the
    /// schedule; with six fields the first is for seconds.
    Cron(String),
    /// Each time that so long has passed.
    Every(Duration),
}

/// Options of a schedule.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct ScheduleOptions {
    /// Options of its tasks. Their ids, delays and ends are set by the schedule.
    pub task: TaskOptions,
    /// What happens to runs that were missed, for example because there was no worker.
    pub catch_up: CatchUp,
    /// What happens if the task before has not ended.
    pub overlap: Overlap,
    /// The version of the program. An older program that still runs cannot change the schedule back.
    pub version: u32,
    /// Whether it is paused.
    pub paused: bool,
    /// The time zone of its cron expression: a name of the IANA database, such as `Europe/Berlin`. Default: UTC.
    pub zone: String,
    /// What happens when the clocks of that zone are changed. Default: an hour that is left out or comes twice has one run.
    pub clock_changes: ClockChanges,
}

impl ScheduleOptions {
    /// Sets the time zone of its cron expression.
    #[must_use]
    pub fn zone(mut self, name: impl Into<String>) -> Self {
        self.zone = name.into();
        self
    }

    /// Sets what happens when clocks are changed.
    #[must_use]
    pub const fn clock_changes(mut self, how: ClockChanges) -> Self {
        self.clock_changes = how;
        self
    }

    /// Sets the options of its tasks.
    #[must_use]
    pub fn task(mut self, options: TaskOptions) -> Self {
        self.task = options;
        self
    }

    /// Sets what happens to runs that were missed.
    #[must_use]
    pub const fn catch_up(mut self, how: CatchUp) -> Self {
        self.catch_up = how;
        self
    }

    /// Sets what happens if the task before has not ended.
    #[must_use]
    pub const fn overlap(mut self, how: Overlap) -> Self {
        self.overlap = how;
        self
    }

    /// Sets the version of the program.
    #[must_use]
    pub const fn version(mut self, version: u32) -> Self {
        self.version = version;
        self
    }

    /// Sets whether it is paused.
    #[must_use]
    pub const fn paused(mut self, paused: bool) -> Self {
        self.paused = paused;
        self
    }
}

/// Information about a schedule.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ScheduleInfo {
    /// Its name.
    pub name: String,
    /// The kind of its tasks.
    pub kind: String,
    /// Its tenant; empty if it has none.
    pub tenant: String,
    /// When it creates the next task, in milliseconds since 1970.
    pub next: Option<u64>,
    /// The id of its last task.
    pub last: Option<String>,
    /// How many runs were left out.
    pub missed: u64,
    /// Whether it is paused.
    pub paused: bool,
}

impl ScheduleInfo {
    fn new(slot: SlotId, name: &str, schedule: Schedule) -> Self {
        let Schedule { job, next, last, missed, paused, .. } = schedule;
        let (kind, tenant) = (job.kind.name.into(), job.tenant.into());
        Self {
            name: name.to_owned(),
            kind,
            tenant,
            next,
            last: last.map(|last| format!("{slot}.{last}")),
            missed,
            paused,
        }
    }
}

impl Pool {
    /// Creates a schedule, or changes the one with this name. Each time that it is due, one task of this kind
    /// is enqueued, however many workers there are.
    ///
    /// *Errors*: `Invalid` for an expression that is wrong or never matches, or an unknown time zone; `Conflict` if a program with a
    /// newer [version](ScheduleOptions::version) has set it; `Closed`, `Timeout`, `Unavailable`.
    /// *Consistency*: it runs as long as there is a worker; [`CatchUp`] says what happens to missed runs.
    /// *Cost*: three round trips, and one for each run.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::pool::{ScheduleOptions, When};
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let pool = client.pool("reports").await?;
    /// let nightly = When::Cron("30 3 * * *".into());
    /// pool.schedule("nightly", nightly, "report", "", ScheduleOptions::default()).await?;
    /// assert!(pool.schedule_info("nightly").await?.next.is_some());
    /// pool.unschedule("nightly").await?;
    /// client.close().await;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn schedule(
        &self,
        name: &str,
        when: When,
        kind: &str,
        payload: impl Into<Bytes>,
        options: ScheduleOptions,
    ) -> Result<()> {
        let payload = payload.into();
        let set = async {
            let _pass = self.shared.enter()?;
            check_name("name", name)?;
            let ScheduleOptions { task, catch_up, overlap, version, paused, zone, clock_changes } = options;
            if task.id.is_some()
                || !task.delay.is_zero()
                || task.not_before.is_some()
                || task.expires.is_some()
            {
                return Err(Error::invalid("a task of a schedule has no id, delay or end of its own"));
            }
            let (job, now) = (self.spec(kind, payload, task)?, self.shared.engine.now());
            if !zone.is_empty() && matches!(when, When::Every(_)) {
                return Err(Error::invalid(format!(
                    "zone={zone:?} is for a cron expression, not for a period"
                )));
            }
            if zone.is_empty() && clock_changes != ClockChanges::default() {
                return Err(Error::invalid(
                    "skip_missing_hour and repeat_double_hour need a zone: UTC has neither",
                ));
            }
            let schedule =
                Schedule::new(now, rule(when, clock_changes, now)?, &zones::zone(&zone, now)?, job);
            let schedule = Schedule { catch_up, overlap, version, paused, zone, ..schedule };
            self.shared.look().await?;
            let places = self.shared.groups().places(&schedule.job.tenant);
            let mut slots = places.iter().map(|place| slot_of(name, place));
            let slot = slots.next().unwrap_or_default();
            for before in slots {
                // A group that served the tenant before does not add its tasks any more.
                let remove = |store: &mut Store| store.remove_schedule(now, 0, name);
                match self.shared.change(before, schedule_cell(name), remove).await {
                    Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
                    _ => {}
                }
            }
            let set = |store: &mut Store| store.set_schedule(0, name, schedule.clone()).map(|()| Vec::new());
            self.shared.change(slot, schedule_cell(name), set).await.map_err(|error| match error.kind() {
                ErrorKind::Conflict => {
                    Error::conflict(format!("the schedule has a newer version than {version}"))
                }
                _ => error,
            })
        };
        set.await.map_err(|error| error.at("pool.schedule", self.name()))
    }

    /// Removes a schedule, and its task if that has not started.
    ///
    /// *Errors*: `NotFound` if there is none; `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips.
    pub async fn unschedule(&self, name: &str) -> Result<()> {
        let removed = async {
            let _pass = self.shared.enter()?;
            let now = self.shared.engine.now();
            let remove = |store: &mut Store| Ok(((), store.remove_schedule(now, 0, name)?));
            let find = || self.find((name, vec![schedule_cell(name)]), remove);
            self.shared.deleting_unreadable(find).await.map_err(missing)
        };
        removed.await.map_err(|error| error.at("pool.unschedule", self.name()))
    }

    /// Returns information about a schedule.
    ///
    /// *Errors*: `NotFound` if there is none; `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    pub async fn schedule_info(&self, name: &str) -> Result<ScheduleInfo> {
        let info = async {
            let _pass = self.shared.enter()?;
            self.read_schedule(name).await
        };
        let (slot, info) = info.await.map_err(|error: Error| error.at("pool.schedule_info", self.name()))?;
        Ok(ScheduleInfo::new(slot, name, info))
    }

    /// Returns the schedules of all tenants, sorted by name.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Consistency*: each as it was at some moment of the search.
    /// *Cost*: it reads all tasks of the pool, some hundreds at a time.
    pub async fn schedules(&self) -> Result<Vec<ScheduleInfo>> {
        let info = |slot, name: &str, cell: &[u8]| {
            name.strip_prefix('s')?;
            let (name, schedule) = store::schedule(name, cell).or_else(|| self.left_out(slot, name))?;
            Some(ScheduleInfo::new(slot, name, schedule))
        };
        let mut all =
            self.scan(usize::MAX, info).await.map_err(|error| error.at("pool.schedules", self.name()))?;
        all.sort_by(|one, other| (&one.name, &one.tenant).cmp(&(&other.name, &other.tenant)));
        all.dedup_by(|one, other| (&one.name, &one.tenant) == (&other.name, &other.tenant)); // it may have changed groups meanwhile
        Ok(all)
    }

    /// Adds the tasks of a schedule for past times, from `start` to before `end`, in milliseconds since 1970. The id of
    /// each ends with `@` and its time. They run one after the other, unless the schedule [allows](Overlap::Allow)
    /// overlap. A schedule with a [period](When::Every) has no times before it was set.
    ///
    /// *Errors*: `NotFound` if there is none; `Invalid` for more than 1,000 times; those of [`Pool::enqueue`].
    /// *Consistency*: not atomic; a time whose task is still kept gets no second one; see [`keep_done`](super::WorkOptions::keep_done).
    /// *Cost*: two round trips, and one for each task.
    pub async fn backfill(&self, name: &str, start: u64, end: u64) -> Result<Vec<Task>> {
        let added = async {
            let _pass = self.shared.enter()?;
            if end < start {
                return Err(Error::invalid("the end of a backfill is before its start"));
            }
            let (slot, schedule) = self.read_schedule(name).await?;
            let (zone, end) = (zones::zone(&schedule.zone, start)?, end.min(self.shared.engine.now()));
            let ticks = schedule.backfill(start, end, &zone, PARTS + 1);
            if ticks.len() > PARTS {
                return Err(Error::invalid(format!("a backfill adds at most {PARTS} tasks: make several")));
            }
            let mut spec = Spec { unique: None, ..schedule.job };
            if schedule.overlap != Overlap::Allow {
                spec.key.get_or_insert_with(|| name.to_owned());
            }
            let mut tasks = Vec::new();
            for tick in ticks {
                let (id, spec) = (job_of(name, tick), spec.clone());
                let task =
                    self.add(Placed { id, spec, name: name.into(), slot: Some(slot), is_named: true }).await;
                tasks.push(task.map_err(|error| after(tasks.len(), error))?);
            }
            Ok(tasks)
        };
        added.await.map_err(|error| error.at("pool.backfill", self.name()))
    }

    async fn read_schedule(&self, name: &str) -> Result<(SlotId, Schedule)> {
        let read = |store: &mut Store| {
            let schedule = store.part(0).and_then(|part| part.schedules.get(name)).cloned();
            schedule.map(|schedule| (schedule, Vec::new())).ok_or(Refused::NotFound)
        };
        self.find((name, vec![schedule_cell(name)]), read).await.map_err(missing)
    }
}

fn missing(error: Error) -> Error {
    match error.kind() {
        ErrorKind::NotFound => Error::not_found("there is no schedule of this name"),
        _ => error,
    }
}

fn rule(when: When, changes: ClockChanges, now: u64) -> Result<Rule> {
    match when {
        When::Cron(expression) => {
            let wrong =
                |why: NotCron| Error::invalid(format!("{expression:?} is no cron expression: {}", why.0));
            expression.parse().map(|cron: Cron| Rule::Cron(cron.with(changes))).map_err(wrong)
        }
        When::Every(time) if time >= Duration::from_millis(1) => {
            let period = time::whole_ms(time);
            Ok(Rule::Every { period, from: now + period })
        }
        When::Every(time) => Err(Error::invalid(format!("every={time:?} must be 1ms or longer"))),
    }
}

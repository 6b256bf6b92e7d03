//! Tasks that come again and again.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_model::limits::PARTS;
use ponos_model::map::value::Deadline;
use ponos_pool_model::pool::command::{Command, OnTaken, Reply};
use ponos_pool_model::pool::produce::cron::{self, ClockChanges, Cron, NotCron};
use ponos_pool_model::pool::produce::schedule::RunOutcome;
use ponos_pool_model::pool::produce::schedule::{CatchUp, Extras, Overlap, Rule, Schedule};
use ponos_pool_model::pool::records::{self, Hold};
use ponos_pool_model::pool::task::Options;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{FORMAT, keys};

use super::zones;
use crate::pool::Pool;
use crate::pool::options::{TaskOptions, check_name};
use crate::pool::shared::Shared;
use crate::pool::shared::after;
use crate::pool::shared::reads::PAGE;
use crate::pool::shared::states::TaskState;
use crate::pool::shared::task::Task;

/// When a schedule creates a task.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum When {
    /// At the moments of a cron expression, `minute hour day month weekday`, in the [zone](ScheduleOptions::zone) of the
    /// schedule; with six fields the first is for seconds. `@daily` and `@every 90s` are known too.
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
    /// The application that declares it at each start. By this name in [`Pool::schedules`], a later release of that application
    /// finds those that it no longer declares.
    pub declared_by: String,
}

impl ScheduleOptions {
    /// Sets the application that declares it.
    #[must_use]
    pub fn declared_by(mut self, application: impl Into<String>) -> Self {
        self.declared_by = application.into();
        self
    }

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
    /// Its cron expression. A schedule of an earlier release has none until it is declared again.
    pub cron: Option<String>,
    /// Its period, if it has one instead.
    pub every: Option<Duration>,
    /// Its time zone; empty for UTC.
    pub zone: String,
    /// The application that has declared it; empty if it has named none.
    pub declared_by: String,
    /// Its last five runs that have ended or are parked, oldest first. One that was no longer kept at the next tick is left out.
    pub runs: Vec<ScheduleRun>,
}

/// How a run of a schedule has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ScheduleRun {
    /// The id of its task.
    pub task: String,
    /// The state of that: done, dead, parked or cancelled.
    pub state: TaskState,
    /// When it got that state.
    pub ended: Option<Deadline>,
}

impl ScheduleInfo {
    fn new((record, schedule): (records::Schedule, Schedule)) -> Self {
        let Schedule { name, template, next, paused, rule, cron, zone, extras, outcomes, .. } = schedule;
        let run = |RunOutcome { id, state, at }| ScheduleRun {
            task: id.into(),
            state: TaskState::of(state),
            ended: Deadline::new(at),
        };
        let runs = outcomes.into_iter().map(run).collect();
        let every =
            if let Rule::Every { period, .. } = rule { Some(Duration::from_millis(period)) } else { None };
        let cron = cron.filter(|_| every.is_none()).map(|cron| keys::text(&cron).into());
        let (kind, tenant) = (template.spec.kind.into(), template.spec.tenant.into());
        let last = Some(record.last.to_string()).filter(|last| !last.is_empty());
        let declared_by = extras.declared_by.into();
        Self {
            name,
            kind,
            tenant,
            next,
            last,
            missed: record.missed,
            paused,
            cron,
            every,
            zone,
            declared_by,
            runs,
        }
    }
}

impl Shared {
    fn plan_first_run(&self, schedule: &mut Schedule, now: u64) -> Result<()> {
        let rules = zones::zone(&schedule.zone, now)?.with_lead(self.engine.clock_lead(0));
        schedule.plan(schedule.rule.next(now, &rules), &rules);
        Ok(())
    }

    /// Sets the schedules again that this program has declared, and the engine lacks.
    #[boxed]
    pub(crate) async fn restore_schedules(&self) -> Result<()> {
        for (mut schedule, version) in self.declared_schedules.all() {
            let key = keys::of_tenant(keys::SCHEDULES, &schedule.name, &schedule.template.spec.tenant);
            if self.get(&[key]).await?.pop().flatten().is_some() {
                continue;
            }
            self.plan_first_run(&mut schedule, self.engine.now())?;
            match self.apply(Command::Declare(schedule.declare(version))).await {
                // A newer program has been quicker.
                Err(error) if error.kind() == ErrorKind::Conflict => continue,
                declared => declared.map(drop)?,
            }
            tracing::warn!(
                pool = self.id.name,
                schedule = schedule.name,
                "a schedule of this program was gone, and is set again"
            );
        }
        Ok(())
    }

    /// Describes schedules with what has become of their last tasks since their last ticks.
    async fn schedule_infos(
        &self,
        mut schedules: Vec<(records::Schedule, Schedule)>,
    ) -> Result<Vec<ScheduleInfo>> {
        let ids = |(record, schedule): &(records::Schedule, Schedule)| {
            let noted = schedule.outcomes.last().map(|outcome| outcome.id.clone());
            noted.into_iter().chain([record.last.clone()])
        };
        let tasks = self.tasks(&schedules.iter().flat_map(ids).collect::<Vec<_>>()).await?;
        let tasks: BTreeMap<_, _> = tasks.iter().map(|task| (&task.id, task)).collect();
        for each in &mut schedules {
            ids(each).filter_map(|id| tasks.get(&id)).for_each(|task| each.1.note_outcome(task));
        }
        Ok(schedules.into_iter().map(ScheduleInfo::new).collect())
    }
}

/// Decodes the record of the schedule with this key.
pub(crate) fn decode(key: &[u8], stored: Bytes) -> Result<(records::Schedule, Schedule)> {
    let (name, _) = keys::name_and_tenant(key).unwrap_or_default();
    let record = records::Schedule::decode(stored);
    record.and_then(|record| Schedule::decode(&name, &record).map(|schedule| (record, schedule))).ok_or_else(|| {
        let release = env!("CARGO_PKG_VERSION");
        Error::internal(format!(
            "the schedule {name:?} is damaged, or newer than format {FORMAT} of ponos {release}: upgrade ponos, or unschedule it"
        ))
    })
}

fn extras(declared_by: &str, task: &TaskOptions) -> Extras {
    Extras {
        declared_by: declared_by.into(),
        delay: time::whole_ms(task.delay),
        expires: task.expires.map_or(0, |after| time::whole_ms(after).max(1)),
    }
}

impl Pool {
    /// Creates a schedule, or changes the one with this name. Each time that it is due, one task of this kind
    /// is enqueued, however many workers there are. The same call again changes nothing, so a program can make it
    /// at each start.
    ///
    /// *Errors*: `Invalid` for an expression that is wrong or never matches, or an unknown time zone; `Conflict` if a program with a
    /// newer [version](ScheduleOptions::version) has set it; `Closed`, `Timeout`, `Unavailable`.
    /// *Consistency*: it runs as long as there is a worker; [`CatchUp`] says what happens to missed runs.
    /// *Cost*: one round trip, and four for each run.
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
            let ScheduleOptions {
                task,
                catch_up,
                overlap,
                version,
                paused,
                zone,
                clock_changes,
                declared_by,
            } = options;
            check_name("declared_by", &declared_by)?;
            let new = self.prepare(kind, vec![payload], task)?;
            let task = &new.options;
            if task.id.is_some() || task.not_before.is_some() || !task.after.is_empty() {
                return Err(Error::invalid(
                    "a task of a schedule has no id, fixed time or predecessors of its own",
                ));
            }
            let now = self.shared.engine.now();
            check_zone(&zone, &when, clock_changes)?;
            let cron =
                if let When::Cron(expression) = &when { Some(expression.clone().into()) } else { None };
            let rule = rule(when, clock_changes, now)?;
            let (name, template, body) =
                (name.to_owned(), self.template(&new, false), task.stored().body(&new.payloads[0]));
            let mut schedule = Schedule {
                name,
                rule,
                cron,
                zone,
                template,
                body,
                catch_up,
                overlap,
                paused,
                next: None,
                shown: 0,
                extras: extras(&declared_by, task),
                outcomes: Vec::new(),
            };
            self.shared.plan_first_run(&mut schedule, now)?;
            let declare = schedule.declare(version);
            let part = match self.parts() {
                Some(parted) => &parted.part_for_schedule(&schedule.name, task).await?,
                None => self,
            };
            let key = declare.key.clone();
            let declared = part.shared.apply(Command::Declare(declare)).await;
            if declared.is_ok() {
                part.shared.declared_schedules.note(key, schedule.clone(), version);
            }
            declared.map(drop).map_err(|error| match error.kind() {
                ErrorKind::Conflict => {
                    Error::conflict(format!("the schedule {:?} has a newer version than {version}, and stays as it is: to change it, declare it with a higher one", schedule.name))
                }
                _ => error,
            })
        };
        set.await.map_err(|error| error.at("pool.schedule", self.name()))
    }

    /// Removes a schedule, and its task if that has not started.
    ///
    /// *Errors*: `NotFound` if there is none; `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    #[boxed]
    pub async fn unschedule(&self, name: &str) -> Result<()> {
        let removed = async {
            let _pass = self.shared.enter()?;
            check_name("name", name)?;
            let part = self.part_with(keys::SCHEDULES, name).await?;
            let remove = |key: keys::Key| {
                part.shared.declared_schedules.forget(&key);
                part.shared.apply(Command::Unschedule(key.into()))
            };
            part.with_key(keys::SCHEDULES, name, remove).await.map(drop).map_err(missing)
        };
        removed.await.map_err(|error| error.at("pool.unschedule", self.name()))
    }

    /// Returns information about a schedule.
    ///
    /// *Errors*: `NotFound` if there is none; `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    #[boxed]
    pub async fn schedule_info(&self, name: &str) -> Result<ScheduleInfo> {
        let info = async {
            let _pass = self.shared.enter()?;
            let part = self.part_with(keys::SCHEDULES, name).await?;
            let schedule = part.read_schedule(name).await?;
            Ok(part.shared.schedule_infos(vec![schedule]).await?.swap_remove(0))
        };
        info.await.map_err(|error: Error| error.at("pool.schedule_info", self.name()))
    }

    /// Returns the schedules of all tenants, sorted by name.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Consistency*: each as it was at some moment of the search.
    /// *Cost*: two round trips for some hundreds.
    #[boxed]
    pub async fn schedules(&self) -> Result<Vec<ScheduleInfo>> {
        let all = async {
            if let Some(parted) = self.parts() {
                return parted.schedules().await;
            }
            let (_pass, mut all) = (self.shared.enter()?, Vec::new());
            for keys in self.shared.entries(keys::SCHEDULES).await?.chunks(PAGE) {
                for (key, stored) in keys.iter().zip(self.shared.get(keys).await?) {
                    match stored.map(|stored| decode(key, stored)) {
                        Some(Ok(schedule)) => all.push(schedule),
                        Some(Err(error)) => {
                            tracing::warn!(pool = self.name(), %error, "an unreadable record is left out");
                        }
                        None => {}
                    }
                }
            }
            let mut all = self.shared.schedule_infos(all).await?;
            all.sort_by(|one, other| (&one.name, &one.tenant).cmp(&(&other.name, &other.tenant)));
            Ok(all)
        };
        all.await.map_err(|error: Error| error.at("pool.schedules", self.name()))
    }

    /// Adds the tasks of a schedule for past times, from `start` to before `end`, in milliseconds since 1970. The id of
    /// each ends with `@` and its time. They run one after the other, unless the schedule [allows](Overlap::Allow)
    /// overlap. A schedule with a [period](When::Every) has no times before it was set.
    ///
    /// *Errors*: `NotFound` if there is none; `Invalid` for more than 1,000 times; those of [`Pool::enqueue`].
    /// *Consistency*: not atomic; a time whose task is still kept gets no second one; see [`keep_done`](crate::pool::WorkOptions::keep_done).
    /// *Cost*: one round trip, and one for each task.
    #[boxed]
    pub async fn backfill(&self, name: &str, start: u64, end: u64) -> Result<Vec<Task>> {
        let added = async {
            let _pass = self.shared.enter()?;
            if end < start {
                return Err(Error::invalid("the end of a backfill is before its start"));
            }
            let part = self.part_with(keys::SCHEDULES, name).await?;
            let (_, schedule) = part.read_schedule(name).await?;
            let (zone, end) = (zones::zone(&schedule.zone, start)?, end.min(self.shared.engine.now()));
            let ticks = schedule.backfill(start, end, &zone, PARTS + 1);
            if ticks.len() > PARTS {
                return Err(Error::invalid(format!("a backfill adds at most {PARTS} tasks: make several")));
            }
            let mut tasks = Vec::new();
            for tick in ticks {
                tasks.push(
                    part.add_run(schedule.clone(), tick).await.map_err(|error| after(tasks.len(), error))?,
                );
            }
            Ok(tasks)
        };
        added.await.map_err(|error| error.at("pool.backfill", self.name()))
    }

    /// Adds a task of a schedule now, also if the schedule is paused. Its next run stays as it is. The task may
    /// run beside a regular one, unless the schedule [queues](Overlap::Queue) its runs.
    ///
    /// *Errors*: `NotFound` if there is none; those of [`Pool::enqueue`]. *Cost*: two round trips.
    #[boxed]
    pub async fn trigger(&self, name: &str) -> Result<Task> {
        let added = async {
            let _pass = self.shared.enter()?;
            let part = self.part_with(keys::SCHEDULES, name).await?;
            part.add_run(part.read_schedule(name).await?.1, self.shared.engine.now()).await
        };
        added.await.map_err(|error| error.at("pool.trigger", self.name()))
    }

    /// Returns how the last runs of a schedule have ended: the `runs` of [`Pool::schedule_info`].
    ///
    /// *Errors*, *cost*: as that.
    pub async fn schedule_runs(&self, name: &str) -> Result<Vec<ScheduleRun>> {
        Ok(self.schedule_info(name).await?.runs)
    }

    /// Returns the payload of a schedule's tasks.
    ///
    /// *Errors*, *cost*: as [`Pool::schedule_info`].
    #[boxed]
    pub async fn schedule_payload(&self, name: &str) -> Result<Bytes> {
        let payload = async {
            let _pass = self.shared.enter()?;
            let part = self.part_with(keys::SCHEDULES, name).await?;
            Ok(Options::of_body(&part.read_schedule(name).await?.1.body).unwrap_or_default().1)
        };
        payload.await.map_err(|error: Error| error.at("pool.schedule_payload", self.name()))
    }

    /// Adds a run that was asked for. A unique name does not refuse it.
    #[boxed]
    async fn add_run(&self, mut schedule: Schedule, tick: u64) -> Result<Task> {
        self.shared.make_capacity(&schedule.template.spec, 1).await?;
        let template = &mut schedule.template;
        (template.spec.hold, template.on_taken, template.debounce) = (Hold::None, OnTaken::Refuse, 0);
        let add = schedule.add(self.shared.engine.now(), tick, true);
        let id = add.tasks[0].0.clone();
        let reply = self.shared.apply(Command::Add(add)).await?;
        Ok(if let Reply::Existing(old) = reply {
            self.handle(old)
        } else {
            Task { is_new: true, ..self.handle(id) }
        })
    }

    #[boxed]
    pub(crate) async fn read_schedule(&self, name: &str) -> Result<(records::Schedule, Schedule)> {
        check_name("name", name)?;
        let (key, stored) = self.find_record(keys::SCHEDULES, name).await.map_err(missing)?;
        decode(&key, stored)
    }
}

fn missing(error: Error) -> Error {
    match error.kind() {
        ErrorKind::NotFound => {
            Error::not_found("there is no schedule of this name").with_maybe_applied(error.maybe_applied())
        }
        _ => error,
    }
}

fn check_zone(zone: &str, when: &When, clock_changes: ClockChanges) -> Result<()> {
    if !zone.is_empty() && matches!(when, When::Every(_)) {
        return Err(Error::invalid(format!(
            "zone={} is for a cron expression, not for a period",
            quoted(zone)
        )));
    }
    if zone.is_empty() && clock_changes != ClockChanges::default() {
        return Err(Error::invalid("skip_missing_hour and repeat_double_hour need a zone: UTC has neither"));
    }
    Ok(())
}

fn rule(when: When, changes: ClockChanges, now: u64) -> Result<Rule> {
    match when {
        When::Cron(expression) => {
            let shown = quoted(&expression);
            let wrong = |why: NotCron| Error::invalid(format!("{shown} is no cron expression: {}", why.0));
            match cron::every(&expression).transpose().map_err(wrong)? {
                Some(period) => rule(When::Every(Duration::from_millis(period)), changes, now),
                None => expression.parse().map(|cron: Cron| Rule::Cron(cron.with(changes))).map_err(wrong),
            }
        }
        When::Every(time) if time >= Duration::from_millis(1) => {
            let period = time::whole_ms(time);
            Ok(Rule::Every { period, from: now.saturating_add(period) })
        }
        When::Every(time) => Err(Error::invalid(format!("every={time:?} must be 1ms or longer"))),
    }
}

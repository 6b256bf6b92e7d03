//! Schedules: tasks that are added at the times of a cron expression, or at a fixed period.
//!
//! Guarantees: a tick adds at most one task, because the task is named after the schedule and the tick. The next tick follows from
//! the one before, never from the time at which a worker looks, so none is doubled, moved or early. Every tick that adds no task is
//! counted. Workers may know different rules of a time zone: a tick stands for what clocks showed when it was planned, so none is
//! repeated or left out when another worker plans the next one.
//! Relies on: the machine accepts a [`Tick`] only for the revision that it was computed from.

use bytes::Bytes;
use smol_str::SmolStr;

use super::cron::Cron;
use super::zone::Zone;
use crate::pool::command::{Add, Declare, Tick};
use crate::pool::pack::{Pack, pack, unpack, variants};
use crate::pool::records::{self, Routing, State, Task};
use crate::pool::task::{self, Template};
use crate::pool::wire::{Wire, codes, structs};
use crate::pool::{NEVER, TaskId, keys};

/// How many ticks one step adds.
const AT_ONCE: usize = 100;

/// How late a tick may be before it is missed.
const LATE: u64 = 60_000;

/// Up to how many missed ticks of a cron expression are counted at once.
const COUNTED: usize = 100_000;

/// When a schedule ticks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum Rule {
    /// As a clock on the wall says.
    Cron(Cron),
    /// Each so many milliseconds, whatever clocks show, counted from a first moment.
    Every {
        /// So many milliseconds.
        period: u64,
        /// A moment at which it ticks.
        from: u64,
    },
}

impl Rule {
    /// The first tick after a moment.
    #[must_use]
    pub fn next(&self, after: u64, zone: &Zone) -> Option<u64> {
        match self {
            Self::Cron(cron) => cron.next(after, zone),
            Self::Every { from, .. } if after < *from => Some(*from),
            Self::Every { period, from } => {
                let period = (*period).max(1);
                from.checked_add(((after - from) / period + 1).checked_mul(period)?)
            }
        }
    }

    /// The first tick after one that was planned by a zone in which clocks show `shown` then. If they show less by this zone, that
    /// time is still to come, and does not count again.
    fn following(&self, tick: u64, shown: u64, zone: &Zone) -> Option<u64> {
        let late = match self {
            Self::Cron(cron) if cron.names_hours() => shown.saturating_sub(zone.shows(tick)),
            _ => 0,
        };
        self.next(tick.saturating_add(late), zone)
    }

    /// The last tick up to `now`, if `first` is one.
    fn latest(&self, first: u64, now: u64, zone: &Zone) -> u64 {
        // Looks back twice as far each time, so that a year of seconds costs no more than a minute of them.
        let mut back = 1_000;
        let mut latest = loop {
            let from = now.saturating_sub(back);
            match self.next(from, zone).filter(|tick| *tick <= now) {
                _ if from <= first => break first,
                Some(tick) => break tick,
                None => back *= 2,
            }
        };
        while let Some(next) = self.next(latest, zone).filter(|next| *next <= now) {
            latest = next;
        }
        latest
    }
}

/// What happens to runs that were missed. A run is missed when the next one is due too, or after a minute.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum CatchUp {
    /// They are left out.
    #[default]
    Skip,
    /// The last one stands for all.
    Once,
    /// Each is made up for. They run one after the other, unless the schedule allows overlap.
    All,
}

/// What happens if the task of the run before has not ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum Overlap {
    /// It is left out.
    #[default]
    Skip,
    /// It waits for the other, unless one does already.
    Queue,
    /// The other is cancelled.
    Cancel,
    /// Both run.
    Allow,
}

/// A schedule, decoded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Schedule {
    /// Its name.
    pub name: String,
    /// When it ticks.
    pub rule: Rule,
    /// Its cron expression as it was written. Format 2 has not stored that.
    pub cron: Option<Bytes>,
    /// The time zone of its cron expression, by name.
    pub zone: String,
    /// What each tick adds.
    pub template: Template,
    /// The body of those tasks.
    pub body: Bytes,
    /// What becomes of missed ticks.
    pub catch_up: CatchUp,
    /// What becomes of a tick while the task before has not ended.
    pub overlap: Overlap,
    /// Whether it adds no tasks for now. Those ticks are not made up for.
    pub paused: bool,
    /// Its next tick.
    pub next: Option<u64>,
    /// What clocks show then, by the rules of the time zone that were known when it was planned.
    pub shown: u64,
    /// What release 0.2.0 does not store.
    pub extras: Extras,
    /// How its last runs had ended when the next one was added, oldest first.
    pub outcomes: Vec<RunOutcome>,
}

structs! {
    /// The fields behind the last one that 0.2.0 reads. They are left out while all have their defaults.
    pub struct Extras {
        /// The application that has declared the schedule; empty if it has named none.
        pub declared_by: SmolStr,
        /// How long each task waits after it was added.
        pub delay: u64,
        /// How long after it was added each task expires; 0 for never.
        pub expires: u64,
    }

    /// How a run has ended. The plan of a schedule has these behind the fields that 0.2.0 reads.
    pub struct RunOutcome {
        /// Its task.
        pub id: TaskId,
        /// The state of that.
        pub state: State,
        /// When it got that state.
        pub at: u64,
    }
}

/// How many outcomes a schedule keeps.
const OUTCOMES: usize = 5;

/// What a record has as its template: the task, how runs are added, and the cron expression.
type Stored = ((Template, Bytes), ((CatchUp, Overlap), (bool, Option<Bytes>)));

impl Schedule {
    /// Decodes the record of the schedule with this name.
    #[must_use]
    pub fn decode(name: &str, record: &records::Schedule) -> Option<Self> {
        let (mut rule, zone) = unpack(&record.timing)?;
        let mut plan = record.plan.clone();
        let (first, shown) = Wire::read(&mut plan)?;
        if let Rule::Every { from, .. } = &mut rule {
            *from = first;
        }
        let mut stored = record.template.clone();
        let ((template, body), ((catch_up, overlap), (paused, cron))) = Stored::read(&mut stored)?;
        let next = Some(record.due).filter(|due| *due < NEVER);
        Some(Self {
            name: name.to_owned(),
            rule,
            cron,
            zone,
            template,
            body,
            catch_up,
            overlap,
            paused: paused || record.paused == Some(true),
            next,
            shown,
            extras: Extras::decode(stored).unwrap_or_default(),
            outcomes: Wire::decode(plan).unwrap_or_default(),
        })
    }

    /// The command that stores it. The start of a period is no part of the timing, so declaring it again does not move its ticks.
    #[must_use]
    pub fn declare(&self, version: u32) -> Declare {
        let rule = match self.rule {
            Rule::Every { period, .. } => Rule::Every { period, from: 0 },
            cron => cron,
        };
        let task = (self.template.clone(), self.body.clone());
        let extras = Some(self.extras.clone()).filter(|extras| *extras != Extras::default());
        // Only the last field can be absent, so before extras a period has an empty expression.
        let cron = self.cron.clone().or_else(|| extras.is_some().then(Bytes::new));
        let stored: Stored = (task, ((self.catch_up, self.overlap), (self.paused, cron)));
        Declare {
            key: keys::of_tenant(keys::SCHEDULES, &self.name, &self.template.spec.tenant).into(),
            version,
            due: self.next.unwrap_or(NEVER).min(NEVER),
            plan: self.encode_plan(),
            timing: pack(&(rule, self.zone.clone())).into(),
            template: (stored, extras).encode(),
        }
    }

    fn encode_plan(&self) -> Bytes {
        let from = if let Rule::Every { from, .. } = self.rule { from } else { 0 };
        let outcomes = Some(self.outcomes.clone()).filter(|outcomes| !outcomes.is_empty());
        ((from, self.shown), outcomes).encode()
    }

    /// Notes how one of its tasks has ended, if it has. A dead letter may have succeeded since it was noted.
    pub fn note_outcome(&mut self, task: &Task) {
        let state = task.head.state;
        if !state.has_ended() && state != State::Parked {
            return;
        }
        let outcome = RunOutcome { id: task.id.clone(), state, at: task.head.at / 1_000 };
        match self.outcomes.iter_mut().find(|known| known.id == task.id) {
            Some(known) => *known = outcome,
            None => self.outcomes.push(outcome),
        }
        self.outcomes.drain(..self.outcomes.len().saturating_sub(OUTCOMES));
    }

    /// Sets its next tick.
    pub fn plan(&mut self, next: Option<u64>, zone: &Zone) {
        (self.next, self.shown) = (next, next.map_or(0, |next| zone.shows(next)));
    }

    /// Plans the next tick after `now`. Returns the ticks that add tasks, oldest first, and how many are left out. If there are
    /// very many, the rest comes with the next call.
    pub fn due(&mut self, now: u64, zone: &Zone) -> (Vec<u64>, u64) {
        let Some(first) = self.next.filter(|next| *next <= now) else { return (Vec::new(), 0) };
        let (rule, shown) = (self.rule, self.shown);
        let after = |tick: &u64| match *tick == first {
            true => rule.following(first, shown, zone),
            false => rule.next(*tick, zone),
        };
        let ticks = std::iter::successors(Some(first), after).take_while(|tick| *tick <= now);
        if self.catch_up == CatchUp::All && !self.paused {
            let ticks: Vec<u64> = ticks.take(AT_ONCE).collect();
            self.plan(ticks.last().and_then(after), zone);
            return (ticks, 0);
        }
        let last = rule.latest(first, now, zone);
        self.plan(after(&last), zone);
        let all = match rule {
            _ if self.paused => return (Vec::new(), 0),
            Rule::Every { period, .. } => (last - first) / period.max(1) + 1,
            Rule::Cron(_) => ticks.take(COUNTED).count() as u64,
        };
        let is_missed = self.catch_up == CatchUp::Skip && now - last > LATE;
        if is_missed { (Vec::new(), all) } else { (vec![last], all - 1) }
    }

    /// The command that ticks it. `last` is the task that it has added last.
    #[must_use]
    pub fn tick(mut self, revision: u64, now: u64, zone: &Zone, last: Option<&Task>) -> Tick {
        last.into_iter().for_each(|last| self.note_outcome(last));
        let (mut ticks, mut missed) = self.due(now, zone);
        let is_behind = ticks.len() > 1 || ticks.first().is_some_and(|tick| now - tick > LATE);
        let catches_up = self.catch_up == CatchUp::All && is_behind;
        let open = last.filter(|last| !last.head.state.has_ended() && !catches_up && !ticks.is_empty());
        let is_skipped = match self.overlap {
            Overlap::Skip => open.is_some(),
            Overlap::Queue => open.is_some_and(Task::is_fresh),
            Overlap::Cancel | Overlap::Allow => false,
        };
        if is_skipped {
            missed += std::mem::take(&mut ticks).len() as u64;
        }
        let in_order = self.overlap == Overlap::Queue || self.catch_up == CatchUp::All;
        Tick {
            key: self.declare(0).key,
            revision,
            due: self.next.unwrap_or(NEVER).min(NEVER),
            plan: self.encode_plan(),
            missed,
            cancels: self.overlap == Overlap::Cancel && open.is_some(),
            adds: ticks.into_iter().map(|tick| self.add(now, tick, in_order)).collect(),
        }
    }

    /// The command that adds the task of a tick. If ticks run `in_order`, the schedule's name is their key.
    #[must_use]
    pub fn add(&self, now: u64, tick: u64, in_order: bool) -> Add {
        let mut template = self.template.clone();
        let spec = &mut template.spec;
        if in_order && self.overlap != Overlap::Allow && spec.routing == Routing::Shared {
            (spec.routing, spec.key) = (Routing::Ordered, self.name.as_str().into());
        }
        let id = task::id(&spec.tenant, &format!("{}@{tick}", self.name));
        let token = [&now.to_be_bytes(), id.as_bytes()].concat().into();
        let [due, deadline] = [self.extras.delay, self.extras.expires]
            .map(|time| if time == 0 { 0 } else { now.saturating_add(time).min(NEVER) });
        Add { token, deadline, ..template.add(now, due, vec![(id, self.body.clone())]) }
    }

    /// Its time zone for a worker that knows only what clocks show at the next tick.
    #[must_use]
    pub fn present_zone(&self) -> Zone {
        let seconds = |at: u64| i64::try_from(at / 1_000).unwrap_or_default();
        Zone::new(seconds(self.shown) - seconds(self.next.unwrap_or(self.shown)), Vec::new())
    }

    /// At most `most` ticks from `from` to before `to`.
    #[must_use]
    pub fn backfill(&self, from: u64, to: u64, zone: &Zone, most: usize) -> Vec<u64> {
        let first = self.rule.next(from.saturating_sub(1), zone);
        let ticks = std::iter::successors(first, |tick| self.rule.next(*tick, zone));
        ticks.take_while(|tick| *tick < to).take(most).collect()
    }
}

codes!(CatchUp { Skip, Once, All });
codes!(Overlap { Skip, Queue, Cancel, Allow });
variants!(CatchUp { 0 => Skip, 1 => Once, 2 => All });
variants!(Overlap { 0 => Skip, 1 => Queue, 2 => Cancel, 3 => Allow });

impl Pack for Rule {
    fn pack(&self, out: &mut Vec<u8>) {
        match self {
            Self::Cron(cron) => {
                out.push(0);
                cron.pack(out);
            }
            Self::Every { period, from } => {
                out.push(1);
                (*period, *from).pack(out);
            }
        }
    }

    fn unpack(from: &mut &[u8]) -> Option<Self> {
        match u8::unpack(from)? {
            0 => Pack::unpack(from).map(Self::Cron),
            1 => <(u64, u64)>::unpack(from).map(|(period, from)| Self::Every { period, from }),
            _ => None,
        }
    }
}

#[cfg(test)]
#[path = "schedule_tests.rs"]
mod tests;

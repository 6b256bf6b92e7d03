//! Jobs that come again and again: at the moments of a cron expression, or each so many milliseconds.
//!
//! Guarantees: each tick makes one job at most, wherever and however often it is looked at, because the job is named after
//! schedule and tick; the next tick follows from the one before and never from the time at which somebody looked, so none is
//! doubled, moved or early; what was missed is dealt with as the schedule says, and told. Nodes may know different rules of a time
//! zone: a tick stands for what clocks showed when it was planned, and none comes twice or is left out because another node plans
//! the next one.
//! Relies on: [`Schedule::due`] and the adding of its jobs are one step.

use smol_str::format_smolstr;

use super::cron::Cron;
use super::job::Spec;
use super::pack::{Pack, fields, variants};
use super::zone::Zone;
use super::{JobId, Refused};

/// How many ticks one look deals with.
const AT_ONCE: usize = 100;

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

/// What happens to runs that were missed. A run is missed when the next one is due too, or after
/// [`Schedule::late`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub enum CatchUp {
    /// They are left out.
    #[default]
    Skip,
    /// The last one stands for all.
    Once,
    /// Each is made up for.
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

/// A schedule, as the engine keeps it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Schedule {
    /// When it ticks.
    pub rule: Rule,
    /// The time zone of its cron expression, by name.
    pub zone: String,
    /// What each tick asks for.
    pub job: Spec,
    /// What becomes of missed ticks.
    pub catch_up: CatchUp,
    /// How late a tick may be and is not missed, in milliseconds.
    pub late: u64,
    /// What becomes of ticks that come too soon.
    pub overlap: Overlap,
    /// Whether it is to make no jobs for now. What ticks meanwhile is not made up for.
    pub paused: bool,
    /// Which version of the program asked for it: an older one that still runs does not change it back.
    pub version: u32,
    /// Its next tick.
    pub next: Option<u64>,
    /// What clocks show then, by the rules of the time zone that were known when it was planned.
    pub shown: u64,
    /// Its last job.
    pub last: Option<JobId>,
    /// How often ticks were left out.
    pub missed: u64,
}

impl Schedule {
    /// A schedule that begins with its first tick after `now`.
    #[must_use]
    pub fn new(now: u64, rule: Rule, zone: &Zone, job: Spec) -> Self {
        let next = rule.next(now, zone);
        Self {
            rule,
            zone: String::new(),
            job,
            catch_up: CatchUp::default(),
            late: 60_000,
            overlap: Overlap::default(),
            paused: false,
            version: 0,
            next,
            shown: next.map_or(0, |next| zone.shows(next)),
            last: None,
            missed: 0,
        }
    }

    /// Somebody asks for it in another form, of the same name. What has ticked does not tick again.
    ///
    /// # Errors
    /// [`Refused::Conflict`] if a newer version of the program has asked for it.
    pub fn replace(&mut self, other: Self) -> Result<(), Refused> {
        if other.version < self.version {
            return Err(Refused::Conflict);
        }
        let is_same = other.rule == self.rule && other.zone == self.zone;
        let (next, shown) = if is_same { (self.next, self.shown) } else { (other.next, other.shown) };
        let (last, missed) = (self.last.take(), self.missed);
        *self = Self { next, shown, last, missed, ..other };
        Ok(())
    }

    /// The ticks that are to make jobs now, oldest first. If there are very many, the rest comes with the next look.
    pub fn due(&mut self, now: u64, zone: &Zone) -> Vec<u64> {
        let Some(first) = self.next.filter(|next| *next <= now) else { return Vec::new() };
        let (rule, shown) = (self.rule, self.shown);
        let after = |tick: &u64| match *tick == first {
            true => rule.following(first, shown, zone),
            false => rule.next(*tick, zone),
        };
        if self.catch_up == CatchUp::All && !self.paused {
            let ticks = std::iter::successors(Some(first), after);
            let ticks: Vec<u64> = ticks.take_while(|tick| *tick <= now).take(AT_ONCE).collect();
            self.plan(ticks.last().and_then(after), zone);
            return ticks;
        }
        let last = self.rule.latest(first, now, zone);
        self.plan(after(&last), zone);
        let is_missed = self.catch_up == CatchUp::Skip && now - last > self.late;
        self.missed += u64::from(is_missed || first != last);
        if self.paused || is_missed { Vec::new() } else { vec![last] }
    }

    fn plan(&mut self, next: Option<u64>, zone: &Zone) {
        (self.next, self.shown) = (next, next.map_or(0, |next| zone.shows(next)));
    }

    /// Its time zone for a node that knows only what clocks show at the next tick.
    #[must_use]
    pub fn present_zone(&self) -> Zone {
        let seconds = |at: u64| i64::try_from(at / 1_000).unwrap_or_default();
        Zone::new(seconds(self.shown) - seconds(self.next.unwrap_or(self.shown)), Vec::new())
    }

    /// The ticks between two moments, the first one included, for somebody who wants them made up for: at most `most`.
    #[must_use]
    pub fn backfill(&self, from: u64, to: u64, zone: &Zone, most: usize) -> Vec<u64> {
        let first = self.rule.next(from.saturating_sub(1), zone);
        let ticks = std::iter::successors(first, |tick| self.rule.next(*tick, zone));
        ticks.take_while(|tick| *tick < to).take(most).collect()
    }
}

/// The job of a tick.
#[must_use]
pub fn job_of(schedule: &str, tick: u64) -> JobId {
    format_smolstr!("{schedule}@{tick}")
}

fields!(Schedule { rule, zone, job, catch_up, late, overlap, paused, version, next, shown, last, missed });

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

//! What tenants, kinds of jobs and keys may have at once, in a time, and waiting: counted over the whole pool.
//!
//! Guarantees: a meter shows what the jobs' records show, because both change in one step; checking costs as much whatever
//! runs or waits; a clock that goes back allows nothing more; who has to wait is told until when, or is woken: see
//! [`Meter::freed`].
//!
//! Rates follow the generic cell rate algorithm in its form as virtual scheduling (ITU-T I.371): all that is kept is when
//! the next start would be due if they came evenly.

use smol_str::{SmolStr, SmolStrBuilder};

use super::Refused;
use super::job::{Kind, Phase, Spec};
use super::pack::{fields, pack, unpack};

/// The limit of a tenant.
#[must_use]
pub fn tenant(name: &str) -> SmolStr {
    joined("tenant/", name)
}

/// The limit of a kind of jobs, in all its versions.
#[must_use]
pub fn kind(kind: &Kind) -> SmolStr {
    joined("kind/", &kind.name)
}

/// The limit of a key.
#[must_use]
pub fn key(key: &str) -> SmolStr {
    joined("key/", key)
}

/// The limit of the whole pool.
pub const POOL: SmolStr = SmolStr::new_static("pool");

/// Whether this limit counts jobs [only while it is set](super::job::Metered).
#[must_use]
pub fn is_on_demand(name: &str) -> bool {
    name == POOL || name.starts_with("key/")
}

/// What counts the tasks of a batch. It is no limit: [`Meter::freed`] is how many have failed.
#[must_use]
pub fn batch(name: &str) -> SmolStr {
    joined(BATCH, name)
}

/// Whether this counts the tasks of a batch.
#[must_use]
pub fn is_batch(name: &str) -> bool {
    name.starts_with(BATCH)
}

const BATCH: &str = "batch/";

/// Faster than formatting: each change of a job needs these names.
fn joined(prefix: &str, name: &str) -> SmolStr {
    let mut joined = SmolStrBuilder::new();
    joined.push_str(prefix);
    joined.push_str(name);
    joined.finish()
}

/// The limits that count a job.
#[must_use]
pub fn names(spec: &Spec) -> Vec<SmolStr> {
    let key = spec.key.as_deref().filter(|_| spec.metered.key).map(key);
    let pool = spec.metered.pool.then_some(POOL);
    [tenant(&spec.tenant), kind(&spec.kind)].into_iter().chain(key).chain(pool).collect()
}

/// How often something may start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Rate {
    /// So many times …
    pub count: u32,
    /// … in so many milliseconds …
    pub per: u64,
    /// … of which so many at once.
    pub burst: u32,
}

impl Rate {
    /// The time between two starts that come evenly, in microseconds.
    fn interval(&self) -> u64 {
        (self.per.saturating_mul(MICROS) / u64::from(self.count.max(1))).max(1)
    }

    fn tolerance(&self) -> u64 {
        self.interval().saturating_mul(u64::from(self.burst.saturating_sub(1)))
    }
}

/// Microseconds in a millisecond.
const MICROS: u64 = 1_000;

/// What is allowed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Limit {
    /// How many may run at once.
    pub running: Option<u64>,
    /// How often one may start.
    pub rate: Option<Rate>,
    /// How many may wait. Whether the next one is given up or waits outside is for who asks for it.
    pub waiting: Option<u64>,
    /// Whether nothing may start for now.
    pub paused: bool,
    /// How much a tenant gets beside the others: 0 and 1 are the same.
    pub weight: u32,
}

fields!(Rate { count, per, burst });
fields!(Limit { running, rate, waiting, paused, weight });

impl Limit {
    /// Whether it can hold a start back: others have to know of each start then, before the job runs.
    #[must_use]
    pub const fn counts_starts(&self) -> bool {
        self.paused || self.running.is_some() || self.rate.is_some()
    }

    /// Whether a node can get [permits](super::permits) to start jobs without asking for each. Rates depend on when each starts.
    #[must_use]
    pub const fn has_permits(&self) -> bool {
        self.running.is_some() && self.rate.is_none() && !self.paused
    }

    /// Whether as many jobs run as are allowed. The next one can start when one of them has ended.
    #[must_use]
    pub fn is_full(&self, meter: &Meter) -> bool {
        self.running.is_some_and(|most| meter.running >= most)
    }
}

/// How many bytes of a limit on the board an engine reads itself.
const HEAD: usize = 33;

impl Limit {
    /// It as a cell of the board. In front is what an engine needs to hold it, in numbers of eight bytes: how many may run, how many may
    /// wait, the time between two starts that come evenly and how much earlier one may come, in microseconds; and a byte, 1 for a pause.
    #[must_use]
    pub fn to_cell(&self) -> Vec<u8> {
        let most = |most: Option<u64>| most.unwrap_or(ENDLESS).min(ENDLESS);
        let (interval, tolerance) = self.rate.map_or((0, 0), |rate| (rate.interval(), rate.tolerance()));
        let numbers = [most(self.running), most(self.waiting), interval.min(ENDLESS), tolerance.min(ENDLESS)];
        let head = numbers.iter().flat_map(|number| number.to_be_bytes()).chain([u8::from(self.paused)]);
        head.chain(pack(self)).collect()
    }

    /// The limit of a cell. Nothing if its bytes make no sense.
    #[must_use]
    pub fn of_cell(cell: &[u8]) -> Option<Self> {
        unpack(cell.get(HEAD..)?)
    }
}

/// More than anybody counts, and as much as a script's number holds exactly.
pub const ENDLESS: u64 = 1 << 52;

/// What a change does to what is counted for a limit.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Count {
    /// Which limit.
    pub name: SmolStr,
    /// How many more jobs wait.
    pub waiting: i32,
    /// How many more run.
    pub running: i32,
    /// How many jobs have changed that were there before; for a batch, how many more of its tasks have failed.
    pub freed: i32,
}

impl Count {
    /// Whether it counts nothing: whoever starts a job with such a count waits until nothing of this name waits or runs.
    #[must_use]
    pub const fn only_looks(&self) -> bool {
        self.waiting == 0 && self.running == 0 && self.freed == 0
    }
}

/// What is counted for one limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[cfg_attr(feature = "json", derive(serde::Serialize, serde::Deserialize))]
pub struct Meter {
    /// How many jobs wait.
    pub waiting: u64,
    /// How many run.
    pub running: u64,
    /// When the next start would be due if they came evenly, in microseconds.
    pub next: u64,
    /// Rises whenever there may be room again. A node that was refused starts nothing of this limit before it sees a
    /// higher number than the refusal had, so it cannot sleep through a change that overtook the refusal.
    pub freed: u64,
}

impl Meter {
    /// Whether it can be forgotten: there is nothing to count, and no limit was ever set for it.
    #[must_use]
    pub const fn is_idle(&self) -> bool {
        self.waiting == 0 && self.running == 0 && self.freed == 0
    }

    /// Whether a job may start now.
    ///
    /// # Errors
    /// [`Refused::Limited`] if not.
    pub fn may_start(&self, now: u64, name: &str, limit: &Limit) -> Result<(), Refused> {
        let refuse = |until| Err(Refused::Limited { name: name.into(), until, freed: self.freed });
        if limit.paused || limit.is_full(self) {
            return refuse(None);
        }
        let earliest = limit.rate.map_or(0, |rate| self.next.saturating_sub(rate.tolerance()));
        if earliest > now.saturating_mul(MICROS) { refuse(Some(earliest.div_ceil(MICROS))) } else { Ok(()) }
    }

    /// Whether so many more jobs may begin to wait.
    ///
    /// # Errors
    /// [`Refused::Limited`] if not.
    pub fn may_wait(&self, name: &str, limit: &Limit, more: u64) -> Result<(), Refused> {
        if limit.waiting.is_some_and(|most| self.waiting + more.max(1) > most) {
            return Err(Refused::Limited { name: name.into(), until: None, freed: self.freed });
        }
        Ok(())
    }

    /// Whether all tasks of a batch have ended, of which this is the count.
    ///
    /// # Errors
    /// [`Refused::Limited`] if not.
    pub fn may_end(&self, name: &str) -> Result<(), Refused> {
        if self.waiting + self.running > 0 {
            return Err(Refused::Limited { name: batch(name), until: None, freed: self.freed });
        }
        Ok(())
    }

    /// A job starts.
    pub fn started(&mut self, now: u64, limit: &Limit) {
        if let Some(rate) = limit.rate {
            self.next = self.next.max(now.saturating_mul(MICROS)).saturating_add(rate.interval());
        }
    }

    /// Jobs have changed; `limited` says whether there is a limit for them.
    pub fn add(&mut self, count: &Count, limited: bool) {
        self.waiting = self.waiting.saturating_add_signed(count.waiting.into());
        self.running = self.running.saturating_add_signed(count.running.into());
        if limited {
            self.freed = self.freed.saturating_add_signed(count.freed.into());
        }
    }

    /// A job has changed; `limited` says whether there is a limit for it.
    pub fn count(&mut self, from: Option<Phase>, to: Phase, limited: bool) {
        if from == Some(to) {
            return;
        }
        match from {
            Some(Phase::Waiting) => self.waiting = self.waiting.saturating_sub(1),
            Some(Phase::Running) => self.running = self.running.saturating_sub(1),
            Some(Phase::Ended) | None => {}
        }
        match to {
            Phase::Waiting => self.waiting += 1,
            Phase::Running => self.running += 1,
            Phase::Ended => {}
        }
        self.freed += u64::from(limited && from.is_some());
    }
}

#[cfg(test)]
#[path = "limit_tests.rs"]
mod tests;

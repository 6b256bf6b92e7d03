//! The policy of a map or stream: the settings that are stored with it, and its deadline. `lua/policy.lua` is the server's copy.
//!
//! Guarantees: a setting changes only if a caller names it. A fixed deadline moves only when the time to live is changed.

use std::time::Duration;

use crate::error::{Error, Result};
use crate::format;
pub use crate::stream::log::NO_LIMIT_MARKER;
use crate::stream::log::{Retention, WhenBehind};

/// The tag of the extension field of a head that has the [`PolicyRecord`].
pub const FIELD_TAG: u8 = 32;

/// The length of an encoded record.
pub const RECORD_BYTES: usize = 72;

const DAY_MS: u64 = 86_400_000;

/// How long the policy of an object that does not exist waits for the first write, unless its time to live is shorter.
pub const MAX_DECLARATION_MS: u64 = 30 * DAY_MS;

/// For this long after a `destroy`, a map with rising revisions stays declared as one. Its open handles may write before they hear of its end.
pub const RISING_AFTER_DESTROY_MS: u64 = 60_000;

/// How often an empty stream with a `max_age` is looked at, for the events of publishers that set no alarm.
pub const IDLE_VISIT_MS: u64 = DAY_MS;

/// Delayed events that are appended late get their age in this many steps.
pub const RELEASES_PER_MAX_AGE: u64 = 64;

/// The entries of a map's log. A client with this `log_len` names none.
pub const DEFAULT_LOG_LEN: u64 = 10_000;

/// The longest time to live: 100 years.
const MAX_TTL_MS: u64 = 100 * 365 * DAY_MS;

/// Refuses the time to live of a key or an object if it is out of its limits.
///
/// # Errors
/// `Invalid`, with the limits.
pub fn check_ttl(milliseconds: u64) -> Result<()> {
    if (1..=MAX_TTL_MS).contains(&milliseconds) {
        return Ok(());
    }
    Err(Error::invalid(format!("the time to live is {milliseconds} ms and must be from 1 ms to 100 years")))
}

/// The time to live of a whole map or stream. After it, the object is destroyed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Ttl {
    /// It stays until a program destroys it.
    #[default]
    Unlimited,
    /// This long after it was created, or was given this time to live.
    Fixed(Duration),
    /// This long after its last write.
    Sliding(Duration),
}

impl Ttl {
    /// Its time, if it is a fixed one.
    #[must_use]
    pub const fn fixed(self) -> Option<Duration> {
        if let Self::Fixed(time) = self { Some(time) } else { None }
    }

    /// Its time, if it is a sliding one.
    #[must_use]
    pub const fn sliding(self) -> Option<Duration> {
        if let Self::Sliding(time) = self { Some(time) } else { None }
    }
}

/// The settings that were named for an object.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Policy {
    /// The most events of a stream, or entries of a map's log.
    pub max_len: Option<u64>,
    /// The most bytes of events.
    pub max_bytes: Option<u64>,
    /// The greatest age of events in milliseconds; 0 for no limit.
    pub max_age: Option<u64>,
    /// What happens to events that a group has not settled.
    pub when_behind: Option<WhenBehind>,
    /// The time to live of the whole object.
    pub ttl: Option<Ttl>,
}

impl Policy {
    /// Whether it names nothing.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// These settings, and those of `other` where it names none.
    #[must_use]
    pub fn or(self, other: Self) -> Self {
        Self {
            max_len: self.max_len.or(other.max_len),
            max_bytes: self.max_bytes.or(other.max_bytes),
            max_age: self.max_age.or(other.max_age),
            when_behind: self.when_behind.or(other.when_behind),
            ttl: self.ttl.or(other.ttl),
        }
    }

    /// These limits, and those of `fallback` where it names none.
    #[must_use]
    pub fn retention(&self, fallback: Retention) -> Retention {
        Retention {
            max_len: self.max_len.unwrap_or(fallback.max_len),
            max_bytes: self.max_bytes.unwrap_or(fallback.max_bytes),
            max_age: self.max_age.unwrap_or(fallback.max_age),
            when_behind: self.when_behind.unwrap_or(fallback.when_behind),
        }
    }

    /// These settings, without the limits by which a stream would keep less than it does with `stored`, or refuse more publishes.
    #[must_use]
    pub fn no_tighter_than(self, stored: Self) -> Self {
        let now = stored.retention(Retention::default());
        let keeps_as_long = |age: &u64| *age == 0 || (now.max_age > 0 && *age >= now.max_age);
        Self {
            max_len: self.max_len.filter(|events| *events >= now.max_len),
            max_bytes: self.max_bytes.filter(|bytes| *bytes >= now.max_bytes),
            max_age: self.max_age.filter(keeps_as_long),
            when_behind: self
                .when_behind
                .filter(|choice| [WhenBehind::Keep, now.when_behind].contains(choice)),
            ttl: self.ttl,
        }
    }

    /// These settings, without those that differ between `before` and `after`.
    #[must_use]
    pub fn unless_changed(self, before: Self, after: Self) -> Self {
        Self {
            max_len: self.max_len.filter(|_| before.max_len == after.max_len),
            max_bytes: self.max_bytes.filter(|_| before.max_bytes == after.max_bytes),
            max_age: self.max_age.filter(|_| before.max_age == after.max_age),
            when_behind: self.when_behind.filter(|_| before.when_behind == after.when_behind),
            ttl: self.ttl.filter(|_| before.ttl == after.ttl),
        }
    }

    /// The greatest age of events, if it is limited.
    #[must_use]
    pub fn max_age_ms(&self) -> Option<u64> {
        self.max_age.filter(|age| *age > 0)
    }

    /// Up to which time delayed events are appended together, if the first is due at `first_due`. They age from that time.
    /// It is earlier than now if nobody had the stream open when they were due.
    #[must_use]
    pub fn release_time(&self, first_due: u64, now: u64) -> u64 {
        let Some(max_age) = self.max_age_ms() else { return now };
        let expired_until = now.saturating_sub(max_age + 1);
        (first_due + max_age / RELEASES_PER_MAX_AGE).max(expired_until).min(now)
    }

    /// The time to live, if it is limited.
    #[must_use]
    pub fn ttl_ms(&self) -> Option<u64> {
        let ttl = self.ttl?;
        let time = ttl.fixed().or_else(|| ttl.sliding())?;
        Some(u64::try_from(time.as_millis()).unwrap_or(u64::MAX))
    }

    /// The policy of a map whose first revision comes from the clock. A map has no groups, so that is stored in `when_behind`.
    #[must_use]
    pub fn with_rising_revisions(self) -> Self {
        Self { when_behind: Some(WhenBehind::Keep), ..self }
    }

    /// Whether a map that begins with this policy takes its first revision from the clock.
    #[must_use]
    pub fn has_rising_revisions(&self) -> bool {
        self.ttl_ms().is_some() || self.when_behind.is_some()
    }

    /// The time from a write until something of it can expire.
    #[must_use]
    pub fn shortest_ttl_ms(&self) -> Option<u64> {
        self.ttl_ms().into_iter().chain(self.max_age_ms()).min()
    }

    const fn is_sliding(&self) -> bool {
        matches!(self.ttl, Some(Ttl::Sliding(_)))
    }

    /// The policy as an engine would store it, so that the two can be compared.
    ///
    /// # Errors
    /// `Invalid` for a time to live out of its limits.
    pub fn checked(self) -> Result<Self> {
        self.ttl_ms().into_iter().try_for_each(check_ttl)?;
        Ok(Self::from_numbers(self.numbers()))
    }

    /// Its stored form. 0 stands for a setting that is not named, so the slack of `when_behind` has 1 added.
    #[must_use]
    pub fn numbers(&self) -> [u64; 6] {
        let numbers = [
            self.max_len,
            self.max_bytes,
            self.max_age.map(|_| self.max_age_ms().unwrap_or(NO_LIMIT_MARKER)),
            self.when_behind.map(number_of),
            self.ttl.map(|_| self.ttl_ms().unwrap_or(NO_LIMIT_MARKER)),
            self.is_sliding().then_some(1),
        ];
        numbers.map(|number| number.unwrap_or(0).min(NO_LIMIT_MARKER))
    }

    /// Reads that form.
    #[must_use]
    pub fn from_numbers(numbers: [u64; 6]) -> Self {
        let [max_len, max_bytes, max_age, when_behind, ttl, sliding] =
            numbers.map(|number| (number > 0).then_some(number.min(NO_LIMIT_MARKER)));
        let choices = [WhenBehind::Keep, WhenBehind::Skip, WhenBehind::Reject];
        Self {
            max_len,
            max_bytes,
            max_age: max_age.map(|age| if age == NO_LIMIT_MARKER { 0 } else { age }),
            when_behind: choices.into_iter().find(|choice| Some(number_of(*choice)) == when_behind),
            ttl: ttl.map(|time| match time {
                NO_LIMIT_MARKER => Ttl::Unlimited,
                _ if sliding.is_some() => Ttl::Sliding(Duration::from_millis(time)),
                _ => Ttl::Fixed(Duration::from_millis(time)),
            }),
        }
    }
}

fn number_of(when_behind: WhenBehind) -> u64 {
    when_behind.slack().unwrap_or(0) + 1
}

/// The named settings, as options.
impl std::fmt::Display for Policy {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let options = [
            self.max_len.map(|events| format!("max_len={events}")),
            self.max_bytes.map(|bytes| format!("max_bytes={bytes}")),
            self.max_age.map(|age| format!("max_age={:?}", Duration::from_millis(age))),
            self.when_behind.map(|choice| format!("when_behind={}", choice.as_str())),
            self.ttl.map(|ttl| match ttl {
                Ttl::Unlimited => "persist".to_owned(),
                Ttl::Fixed(time) => format!("ttl={time:?}"),
                Ttl::Sliding(time) => format!("sliding_ttl={time:?}"),
            }),
        ];
        out.write_str(&options.into_iter().flatten().collect::<Vec<_>>().join(", "))
    }
}

/// What is stored with an object.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PolicyRecord {
    /// Its settings.
    pub policy: Policy,
    /// When its time to live ends.
    pub deadline: Option<u64>,
    /// The last event or revision that a sliding deadline accounts for. Writers of earlier releases change neither.
    last_write: u64,
    /// Whether it got its time to live after its first write, so that earlier writers do not expect its end.
    is_ttl_changed: bool,
}

impl PolicyRecord {
    /// The record of an object that has not been written yet.
    #[must_use]
    pub fn declared(policy: Policy) -> Self {
        Self { policy, ..Self::default() }
    }

    /// Whether its deadline has passed.
    #[must_use]
    pub fn is_due(&self, now: u64) -> bool {
        self.deadline.is_some_and(|deadline| deadline <= now)
    }

    /// Whether it has missed writes of its object, which is at this event or revision.
    #[must_use]
    pub const fn is_behind(&self, last_write: u64) -> bool {
        self.policy.is_sliding() && self.last_write != last_write
    }

    /// Whether its object has to be destroyed.
    #[must_use]
    pub fn has_expired(&self, last_write: u64, now: u64) -> bool {
        self.is_due(now) && !self.is_behind(last_write)
    }

    /// Takes in a write that takes effect at the time `at`. That is 0 for one that does not count as use of the object.
    pub fn note_write(&mut self, number: u64, at: u64) {
        if self.policy.is_sliding() {
            self.last_write = number;
        } else if self.deadline.is_some() {
            return;
        }
        self.deadline = self.deadline.max(self.policy.ttl_ms().map(|ttl| at + ttl));
    }

    /// Replaces the settings that are named. A time to live that differs from the stored one begins now.
    pub fn change(&mut self, named: Policy, last_write: u64, now: u64) {
        let ttl_before = self.policy.ttl;
        self.policy = named.or(self.policy);
        if self.policy.ttl != ttl_before {
            self.deadline = None;
            self.is_ttl_changed = true;
        }
        if self.deadline.is_none() || self.is_behind(last_write) {
            self.note_write(last_write, now);
        }
    }

    /// Its bytes: nine big-endian numbers.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let state = [self.deadline.unwrap_or(0), self.last_write, self.is_ttl_changed.into()];
        self.policy.numbers().into_iter().chain(state).flat_map(u64::to_be_bytes).collect()
    }

    /// Reads those, and ignores what follows them.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (numbers, _) = bytes.as_chunks();
        let numbers: &[[u8; 8]; 9] = numbers.first_chunk()?;
        let [policy @ .., deadline, last_write, is_ttl_changed] = numbers.map(u64::from_be_bytes);
        Some(Self {
            policy: Policy::from_numbers(policy),
            deadline: (deadline > 0).then_some(deadline),
            last_write,
            is_ttl_changed: is_ttl_changed > 0,
        })
    }

    /// The record in the head of a map or stream, which begins with `numbers` bytes of numbers.
    #[must_use]
    pub fn of_head(head: &[u8], numbers: usize) -> Self {
        format::find_head_field(head, numbers, FIELD_TAG).and_then(Self::decode).unwrap_or_default()
    }

    /// What follows the name of the codec in such a head.
    #[must_use]
    pub fn head_fields(&self) -> Vec<u8> {
        if self.policy.is_empty() { Vec::new() } else { format::only_head_field(FIELD_TAG, &self.encode()) }
    }
}

#[cfg(test)]
#[path = "policy_tests.rs"]
mod tests;

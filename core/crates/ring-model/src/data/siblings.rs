//! Several values of one key, for stores that lose none of the writes that did not know of each other.
//!
//! A write says which values it replaces, and all others stay beside its own. It is a small record itself: one value, and the set of
//! writes that it has [seen](super::seen). Owners put it together with what they have. These are the dotted version vectors of Preguiça
//! and others (2010), in the form of a set of values without tombstones (Bieniusa and others, 2012).
//!
//! Guarantees: records can be put together in any order and as often as one likes, with the same result. A value is gone only if a write
//! has seen it. So no peer has to be asked before a write, and one answer is enough on either side of a split.

use bytes::Bytes;

use super::seen::{Seen, Span};
use super::stamp::{Stamp, Version};
use ponos_model::hash::mix;

/// How many values a key can have at most, and how many bytes: all of them are one message.
pub const MOST: usize = 1_000;
const BYTES: usize = 64 << 20;

/// One of the values of a key.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Sibling {
    /// The value.
    pub value: Bytes,
    /// The version of the write that made it. Who replaces it has to name it.
    pub version: Version,
    /// When it stops to exist, in milliseconds since 1970.
    pub expires: Option<u64>,
}

impl Sibling {
    #[doc(hidden)]
    #[must_use]
    pub const fn new(value: Bytes, version: Version, expires: Option<u64>) -> Self {
        Self { value, version, expires }
    }

    /// Whether it exists at this time.
    #[must_use]
    pub fn is_live(&self, now: Stamp) -> bool {
        self.expires.is_none_or(|end| now.ms() < end)
    }
}

/// The values of a key that no write has replaced, and all writes that are known of.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Siblings {
    /// In the order of their versions.
    values: Vec<Sibling>,
    /// The writes whose values are here, or were replaced.
    seen: Seen,
}

/// A write that leaves all values that it has not seen.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Edit {
    /// The new value; none if it only deletes.
    pub value: Option<Bytes>,
    /// When that stops to exist, in milliseconds since 1970.
    pub expires: Option<u64>,
    /// The versions of the values that it replaces.
    pub replaces: Vec<Version>,
    /// The write itself: the peer that makes it fills this in, unless it is a [fold](super::counter::fold).
    pub own: Span,
}

impl Edit {
    /// What owners are to put together with what they have.
    #[must_use]
    pub fn siblings(&self) -> Siblings {
        let (version, expires) = (self.own.last(), self.expires);
        let value = self.value.clone().map(|value| Sibling { value, version, expires });
        let replaced = self.replaces.iter().map(|version| Span::only(*version, self.own.known));
        Siblings { values: value.into_iter().collect(), seen: replaced.chain([self.own]).collect() }
    }
}

impl Siblings {
    /// What a message says. Whatever that is, it can be put together with others.
    #[must_use]
    pub fn restore(mut values: Vec<Sibling>, seen: Seen) -> Self {
        values.sort_by_key(|value| value.version);
        values.dedup_by_key(|value| value.version);
        Self { values, seen }
    }

    /// The values, also expired ones.
    #[must_use]
    pub fn values(&self) -> &[Sibling] {
        &self.values
    }

    /// How many bytes the values have.
    #[must_use]
    pub fn size(&self) -> usize {
        self.values.iter().map(|sibling| sibling.value.len()).sum()
    }

    /// The writes whose values are here, or were replaced.
    #[must_use]
    pub const fn seen(&self) -> &Seen {
        &self.seen
    }

    /// Both put together.
    #[must_use]
    pub fn merged(&self, other: &Self) -> Self {
        let has = |of: &Self, value: &Sibling| {
            of.values.binary_search_by_key(&value.version, |value| value.version).is_ok()
        };
        // What the other one has seen, and does not have, was replaced.
        let own = self.values.iter().filter(|value| has(other, value) || !other.seen.has(value.version));
        let new = other.values.iter().filter(|value| !has(self, value) && !self.seen.has(value.version));
        let spans = self.seen.spans().iter().chain(other.seen.spans());
        Self::restore(own.chain(new).cloned().collect(), spans.copied().collect())
    }

    /// The same as if it had never heard of the values that were written before this time, so that it replaces none of them. Nothing if it
    /// has no such value.
    #[must_use]
    pub fn since(&self, time: Stamp) -> Option<Self> {
        let (old, values) =
            self.values.split_at(self.values.partition_point(|value| value.version.stamp < time));
        let seen = || old.iter().fold(self.seen.clone(), |seen, value| seen.without(value.version));
        (!old.is_empty()).then(|| Self { values: values.to_vec(), seen: seen() })
    }

    /// The same, as if a write had replaced the values that have expired.
    #[must_use]
    pub fn without_expired(&self, now: Stamp) -> Self {
        let values = self.values.iter().filter(|value| value.is_live(now)).cloned().collect();
        Self { values, seen: self.seen.clone() }
    }

    /// Whether a write may be put together with it: it does not make too many values of those that are there.
    #[must_use]
    pub fn has_capacity(&self, write: &Self) -> bool {
        let both = self.merged(write);
        both.values.len() <= self.values.len().max(1) || (both.values.len() <= MOST && both.size() <= BYTES)
    }

    /// Since when it has no value, if that is so at `now`.
    #[must_use]
    pub fn gone_since(&self, now: Stamp) -> Option<u64> {
        let is_gone = !self.values.iter().any(|value| value.is_live(now));
        let ends = self.values.iter().filter_map(|value| value.expires);
        is_gone.then(|| ends.fold(self.seen.newest().stamp.ms(), u64::max))
    }

    /// A version for all of it: another one if anything is different, and not an older one if there was another write.
    #[must_use]
    pub fn version(&self) -> Version {
        let of = |sum: u64, span: &Span| {
            let times = [span.after, span.to, span.known];
            times.iter().fold(mix(sum ^ mix(span.by)), |sum, time| mix(sum ^ mix(time.number())))
        };
        let values = self.values.iter().map(|value| Span::only(value.version, value.version.stamp));
        let by = values.chain(self.seen.spans().iter().copied()).fold(0, |sum, span| of(sum, &span));
        let newest = self.values.last().map_or_else(Stamp::default, |value| value.version.stamp);
        Version { stamp: self.seen.newest().stamp.max(newest), by, change: 0 }
    }
}

#[cfg(test)]
#[path = "siblings_tests.rs"]
mod tests;

//! Counters that need no agreement: the values of a key are the parts of its sum.
//!
//! A process replaces only parts that it has made itself, and no two of its writes replace the same one. These are the counters of Shapiro
//! and others (2011), with two differences: a process has as many parts as writes under way, and it may forget them. Then they stay as they
//! are, and it begins a new one. Parts that no process replaces any more are [folded](fold) into one.
//!
//! Guarantees: the sum is that of all that was added, in whatever order records are put together. Who removes the parts that it has seen
//! does not remove what is added meanwhile.

use std::collections::HashMap;

use super::record::Key;
use super::seen::Span;
use super::siblings::{Edit, Siblings};
use super::stamp::{Stamp, Version};
use crate::PeerId;
use ponos_model::number::parse_i64;

/// For how many milliseconds a process replaces a part that it has made. Until then, the part may be missing in what others answer.
const LATE: u64 = 600_000;

/// From which age on parts are folded, in milliseconds: a write that replaces one has arrived by then, or never will.
pub const FROZEN: u64 = 2 * LATE;

/// Folds within this many milliseconds take the same parts.
const EPOCH: u64 = 60_000;

/// How many frozen parts are worth a fold.
const MANY: usize = 16;

/// The writer of all folds. No peer has this id.
const FOLDER: PeerId = PeerId::MAX;

/// For how many keys a process remembers its parts.
const KEYS: usize = 65_536;

/// The parts of sums that a process has made, but for those that it is replacing.
#[derive(Debug, Default)]
pub struct Parts(HashMap<Key, Vec<Part>>);

#[derive(Clone, Copy, Debug)]
struct Part {
    version: Version,
    count: i64,
}

/// Something that is being added.
#[derive(Debug)]
pub struct Adding {
    own: Vec<Part>,
    /// The new part, which takes the place of these.
    pub count: i64,
    /// The sum of all parts with it.
    pub sum: i64,
}

/// Why a key has no sum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Uncounted {
    /// A value is no whole number.
    NoNumber,
    /// The sum has more than 64 bits.
    TooLarge,
}

/// The sum of a key with these values.
///
/// # Errors
/// That it has none.
pub fn sum(found: &Siblings, now: Stamp) -> Result<i64, Uncounted> {
    add(0, found, now, |_| true)
}

fn add(to: i64, found: &Siblings, now: Stamp, counts: impl Fn(Version) -> bool) -> Result<i64, Uncounted> {
    let parts = found.values().iter().filter(|part| part.is_live(now) && counts(part.version));
    parts
        .map(|part| parse_i64(&part.value).ok_or(Uncounted::NoNumber))
        .try_fold(to, |sum, part| sum.checked_add(part?).ok_or(Uncounted::TooLarge))
}

/// The write that replaces the frozen parts of a key by their sum, if there are many. `found` has to be what all owners have.
///
/// Any number of peers may fold at once. In one epoch they make the same write, and that of a later epoch replaces all earlier ones.
#[must_use]
pub fn fold(found: &Siblings, now: Stamp) -> Option<Edit> {
    let end = Stamp::at(now.ms().saturating_sub(FROZEN) / EPOCH * EPOCH);
    let is_frozen = |version: Version| version.stamp < end;
    let replaces: Vec<Version> =
        found.values().iter().map(|part| part.version).filter(|version| is_frozen(*version)).collect();
    let own = Span { by: FOLDER, after: Stamp::default(), to: end, known: now };
    if replaces.len() < MANY || found.seen().has(own.last()) {
        return None;
    }
    let sum = add(0, found, now, is_frozen).ok()?;
    Some(Edit { value: Some(sum.to_string().into()), expires: None, replaces, own })
}

impl Adding {
    /// The versions of the parts that it replaces.
    #[must_use]
    pub fn replaces(&self) -> Vec<Version> {
        self.own.iter().map(|part| part.version).collect()
    }
}

impl Parts {
    /// Something is added to a key that was found so. Until it is [`done`](Self::done) or [`undone`](Self::undone), others make parts of
    /// their own.
    ///
    /// # Errors
    /// That the key has no sum, or would have none.
    pub fn begin(&mut self, key: &Key, found: &Siblings, by: i64, now: Stamp) -> Result<Adding, Uncounted> {
        let mut own = self.0.remove(key).unwrap_or_default();
        let is_there = |version| found.values().iter().any(|part| part.version == version);
        own.retain(|Part { version, .. }| {
            let is_new = now.ms() < version.stamp.ms().saturating_add(LATE);
            is_new && (is_there(*version) || !found.seen().has(*version))
        });
        let is_other = |version| own.iter().all(|part| part.version != version);
        let count =
            own.iter().try_fold(by, |sum, part| sum.checked_add(part.count)).ok_or(Uncounted::TooLarge);
        match count.and_then(|count| Ok((count, add(count, found, now, is_other)?))) {
            Ok((count, sum)) => Ok(Adding { own, count, sum }),
            Err(why) => {
                self.keep(key, own);
                Err(why)
            }
        }
    }

    /// It was added by this write.
    pub fn done(&mut self, key: &Key, adding: &Adding, version: Version) {
        self.keep(key, vec![Part { version, count: adding.count }]);
    }

    /// It was surely not added. If that is unknown, neither this nor `done` may be called.
    pub fn undone(&mut self, key: &Key, adding: Adding) {
        self.keep(key, adding.own);
    }

    fn keep(&mut self, key: &Key, parts: Vec<Part>) {
        if self.0.len() >= KEYS && !self.0.contains_key(key) {
            self.0.clear();
        }
        if !parts.is_empty() {
            self.0.entry(key.clone()).or_default().extend(parts);
        }
    }
}

#[cfg(test)]
#[path = "counter_tests.rs"]
mod tests;

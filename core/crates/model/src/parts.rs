//! Placement of the parts of a pool or a stream. All of this is stored format: no result may ever change.
//!
//! A part is an ordinary object with the same name, in a scope of its own. The names of those scopes are chosen so that their hash slots
//! are evenly spaced. Under the user's scope and name there is only a *directory*, which says how many parts there are.

use std::collections::BTreeMap;

use crc::{CRC_16_XMODEM, Crc};

use crate::error::{Error, Result, quoted};
use crate::hash;
use crate::topology::ALL_SLOTS;

/// The most parts of one pool or stream.
pub const MAX_PARTS: usize = 128;

/// The longest scope with parts, so that the scope of a part is still a valid name.
const MAX_SCOPE_BYTES: usize = 180;

/// The hash slots are divided into this many ranges. A name for a range is found in as many attempts, on average.
const SLOT_RANGES: usize = 256;

static SLOT_CRC: Crc<u16> = Crc::<u16>::new(&CRC_16_XMODEM);

/// One of the parts of an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Part {
    /// Its number, from 0.
    pub index: usize,
    /// The number of parts.
    pub count: usize,
}

impl Part {
    /// All parts of an object that has `count`.
    pub fn all(count: usize) -> impl Iterator<Item = Self> {
        (0..count).map(move |index| Self { index, count })
    }

    /// Its scope, for an object of the user's scope `owner`.
    #[must_use]
    pub fn scope(self, owner: &str) -> String {
        let Self { index, count } = self;
        scope_at(owner, &format!("{index}of{count}"), self.distance())
    }

    const fn distance(self) -> usize {
        self.index * SLOT_RANGES / self.count
    }

    /// The user's scope and the part, if this is the scope of a part.
    #[must_use]
    pub fn of_scope(scope: &str) -> Option<(&str, Self)> {
        let (owner, label) = scope.rsplit_once('#')?;
        let (index, count) = label.split_once('~')?.0.split_once("of")?;
        let part = Self { index: index.parse().ok()?, count: count.parse().ok()? };
        let is_valid = part.index < part.count && part.count <= MAX_PARTS;
        (is_valid && range_of(scope) == range_behind(owner, part.distance())).then_some((owner, part))
    }

    /// Names this part in an error of its server.
    #[must_use]
    pub fn explain(self, error: Error) -> Error {
        if error.is_outage() { error.of_part(self) } else { error }
    }
}

impl std::fmt::Display for Part {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "part {} of {}", self.index, self.count)
    }
}

/// The scope with the copies of the directories of `owner`. It is on another shard, so that a program can start while one is down.
#[must_use]
pub fn copy_scope(owner: &str) -> String {
    scope_at(owner, "copy", SLOT_RANGES / 2)
}

/// The user's scope, if this is the scope of a part or of copies.
#[must_use]
pub fn owner_of(scope: &str) -> Option<&str> {
    let (owner, _) = scope.rsplit_once('#')?;
    (Part::of_scope(scope).is_some() || copy_scope(owner) == scope).then_some(owner)
}

/// The part of a key or a tenant. It uses the high bits of the hash, because the slots and partitions inside a part use the low ones.
#[must_use]
pub fn index_of(name: &[u8], count: usize) -> usize {
    (((hash::stable(name) >> 32) * count as u64) >> 32) as usize
}

/// The hash slot of a scope on Redis Cluster.
#[must_use]
pub fn slot_of(scope: &str) -> usize {
    usize::from(SLOT_CRC.checksum(scope.as_bytes())) % ALL_SLOTS.len()
}

/// Checks the option `parts`.
///
/// # Errors
/// `Invalid` for a number out of range, or a scope that leaves no room for the number of a part.
pub fn check(scope: &str, count: usize) -> Result<()> {
    if !(1..=MAX_PARTS).contains(&count) {
        return Err(Error::invalid(format!("parts={count} must be between 1 and {MAX_PARTS}")));
    }
    if count > 1 && scope.len() > MAX_SCOPE_BYTES {
        return Err(Error::invalid(format!(
            "with parts, the name {} may have at most {MAX_SCOPE_BYTES} bytes",
            quoted(scope)
        )));
    }
    Ok(())
}

/// The value that most parts have; of equally frequent ones the greatest. `None` if the `silent` parts could change that.
///
/// A change that has succeeded is in all parts, so a vote never undoes it. One that has failed is completed or undone.
#[must_use]
pub fn majority<T: Ord + Clone>(votes: &[T], silent: usize) -> Option<T> {
    let mut counts = BTreeMap::<&T, usize>::new();
    votes.iter().for_each(|vote| *counts.entry(vote).or_default() += 1);
    let mut ranking: Vec<_> = counts.into_iter().map(|(value, count)| (count, value)).collect();
    ranking.sort_unstable();
    let (count, winner) = ranking.pop()?;
    let second = ranking.pop().map_or(0, |(count, _)| count);
    (silent == 0 || count > second + silent).then(|| winner.clone())
}

fn range_of(scope: &str) -> usize {
    slot_of(scope) * SLOT_RANGES / ALL_SLOTS.len()
}

fn range_behind(owner: &str, distance: usize) -> usize {
    (range_of(owner) + distance) % SLOT_RANGES
}

/// A scope whose slot is `distance` ranges behind that of `owner`.
fn scope_at(owner: &str, label: &str, distance: usize) -> String {
    let wanted = range_behind(owner, distance);
    let mut candidates = (0..u32::MAX).map(|attempt| format!("{owner}#{label}~{attempt:x}"));
    candidates.find(|scope| range_of(scope) == wanted).expect("a checksum takes all of its values")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_shards_get_equally_many_parts() {
        for owner in ["mails", "a", "shop#1", "größe"] {
            for (count, shards) in [(2, 2), (8, 4), (8, 8), (12, 4), (MAX_PARTS, 32)] {
                let mut loads = vec![0; shards];
                for part in Part::all(count) {
                    let scope = part.scope(owner);
                    assert_eq!(Part::of_scope(&scope), Some((owner, part)));
                    loads[slot_of(&scope) * shards / ALL_SLOTS.len()] += 1;
                }
                assert_eq!(loads, vec![count / shards; shards], "{owner}");
            }
        }
    }

    #[test]
    fn a_vote_waits_for_the_parts_that_could_change_it() {
        assert_eq!(majority(&[false, true, false], 0), Some(false));
        assert_eq!(majority(&[false, true], 0), Some(true));
        assert_eq!(majority(&[false, true, false], 1), None);
        assert_eq!(majority(&[false, true, false, false], 1), Some(false));
        assert_eq!(majority::<bool>(&[], 0), None);
    }

    #[test]
    fn a_scope_of_a_user_is_no_part() {
        for scope in ["mails", "mails#1of4~", "mails#0of0~1", "mails#copy~"] {
            assert_eq!(owner_of(scope), None);
        }
        assert_eq!(owner_of(&copy_scope("mails")), Some("mails"));
    }

    #[test]
    fn placement_is_the_same_for_ever() {
        assert_eq!(Part { index: 3, count: 8 }.scope("mails"), "mails#3of8~a4");
        assert_eq!(copy_scope("mails"), "mails#copy~1f0");
        assert_eq!(index_of(b"", 100), 95);
    }
}

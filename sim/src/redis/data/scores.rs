//! Sorted sets: members by their scores.

use std::collections::{BTreeSet, HashMap};

use bytes::Bytes;
use foldhash::fast::FixedState;

/// A score as the order has it.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Score(f64);

impl Eq for Score {}

impl PartialOrd for Score {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Score {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        // No score is NaN; 0 and -0 are the same place.
        (self.0 + 0.0).total_cmp(&(other.0 + 0.0))
    }
}

/// The members of a key with their scores.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scores {
    members: HashMap<Bytes, f64, FixedState>,
    order: BTreeSet<(Score, Bytes)>,
}

/// One end of a range of scores.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Bound {
    pub(crate) score: f64,
    /// Whether the score itself is outside.
    pub(crate) open: bool,
}

impl Scores {
    pub(crate) fn get(&self, member: &[u8]) -> Option<f64> {
        self.members.get(member).copied()
    }

    /// Whether the member is new.
    pub(crate) fn set(&mut self, member: Bytes, score: f64) -> bool {
        let before = self.members.insert(member.clone(), score);
        if let Some(before) = before {
            self.order.remove(&(Score(before), member.clone()));
        }
        self.order.insert((Score(score), member));
        before.is_none()
    }

    pub(crate) fn remove(&mut self, member: &Bytes) -> bool {
        let score = self.members.remove(member);
        score.is_some_and(|score| self.order.remove(&(Score(score), member.clone())))
    }

    pub(crate) fn len(&self) -> usize {
        self.members.len()
    }

    /// All members, lowest first.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&Bytes, f64)> {
        self.order.iter().map(|(score, member)| (member, score.0))
    }

    /// The members from this one on. Like the server, it takes all scores to be the same.
    pub(crate) fn starting_at(&self, name: Bytes) -> impl Iterator<Item = (&Bytes, f64)> {
        let score = self.order.first().map_or(Score(0.0), |(score, _)| *score);
        self.order.range((score, name)..).map(|(score, member)| (member, score.0))
    }

    /// The members between two scores, lowest first.
    pub(crate) fn between(&self, from: Bound, to: Bound) -> impl Iterator<Item = (&Bytes, f64)> {
        let below = move |score: f64| score < from.score || (from.open && score == from.score);
        let inside = move |score: f64| score < to.score || (!to.open && score == to.score);
        let first = (Score(from.score), Bytes::new());
        let rest = self.order.range(first..).map(|(score, member)| (member, score.0));
        rest.skip_while(move |(_, score)| below(*score)).take_while(move |(_, score)| inside(*score))
    }
}

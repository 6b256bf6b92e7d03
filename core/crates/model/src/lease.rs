//! Which members are dead: those whose count has stood still for the length of a lease, by the clock of the member that
//! watches them.
//!
//! Each member of a group has its count raised again and again. No clock is compared with another: a watcher goes by how
//! long it has itself seen a count unchanged. A member goes by its own clock too, and counts its lease from the moment at
//! which it *asked* for the last rise, which is earlier than anybody can have seen it. So it gives up first.

use std::collections::BTreeMap;

/// A member of a group.
pub type MemberId = u64;

/// How long a member without heartbeats is still taken for alive, in milliseconds.
pub const LEASE: u64 = 5_000;

/// The counts that a watcher has seen, and since when each has been the same, in milliseconds of its own clock.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Watch {
    seen: BTreeMap<MemberId, (u64, u64)>,
}

impl Watch {
    /// Takes in the counts of members at `now`; those that are not among them are forgotten.
    pub fn observe(&mut self, counts: impl IntoIterator<Item = (MemberId, u64)>, now: u64) {
        let before = std::mem::take(&mut self.seen);
        let since = |(member, count): (MemberId, u64)| {
            let known = before.get(&member).filter(|(known, _)| *known == count);
            (member, (count, known.map_or(now, |(_, since)| *since)))
        };
        self.seen = counts.into_iter().map(since).collect();
    }

    /// When the next of them is dead if its count does not move.
    pub fn next_death(&self, lease: u64) -> Option<u64> {
        self.seen.values().map(|(_, since)| since + lease).min()
    }

    /// Those whose count has stood still for `lease`, each with that count.
    pub fn dead(&self, lease: u64, now: u64) -> impl Iterator<Item = (MemberId, u64)> {
        let stands = move |since: u64| now.saturating_sub(since) >= lease;
        self.seen.iter().filter(move |(_, (_, since))| stands(*since)).map(|(id, (count, _))| (*id, *count))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn dead(watch: &Watch, now: u64) -> Vec<(MemberId, u64)> {
        watch.dead(5_000, now).collect()
    }

    #[test]
    fn who_is_not_heard_of_for_a_lease_is_dead() {
        let mut watch = Watch::default();
        watch.observe([(1, 7), (2, 7)], 1_000);
        watch.observe([(1, 8), (2, 7)], 3_000);
        assert_eq!(dead(&watch, 5_999), []);
        assert_eq!(dead(&watch, 6_000), [(2, 7)]);
        watch.observe([(1, 8), (2, 9)], 6_500);
        assert_eq!(dead(&watch, 7_999), [], "it lives after all");
        assert_eq!(dead(&watch, 8_000), [(1, 8)]);
    }

    #[test]
    fn who_comes_to_watch_waits_for_a_whole_lease_itself() {
        let mut watch = Watch::default();
        watch.observe([(1, 1)], 1_000_000);
        assert_eq!(dead(&watch, 1_004_999), [], "however old the count is");
        watch.observe([], 1_005_000);
        assert_eq!(dead(&watch, 2_000_000), [], "who has left is forgotten");
    }
}

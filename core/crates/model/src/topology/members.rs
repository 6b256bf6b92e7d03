//! Identity of a Redis Cluster. It has no name, and its addresses are reused, so it is known by the ids of its nodes.

use std::collections::BTreeSet;

use smol_str::SmolStr;

/// The ids of the nodes that one node knows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Members(pub BTreeSet<SmolStr>);

/// What one address has answered.
#[derive(Clone, Copy, Debug)]
pub struct Sighting<'a> {
    /// The nodes that it knows.
    pub members: &'a Members,
    /// Whether the URL lists the address.
    pub is_seed: bool,
}

/// How a cluster is related to the one that the client knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kinship {
    /// It has most of the known nodes.
    Same,
    /// It has some of them: the others were removed.
    Changed,
    /// It has none of them, and most addresses of the URL.
    Rebuilt,
}

impl Members {
    /// Whether `other` has most of these nodes. One is not enough: a node keeps its id when it is moved to another cluster.
    #[must_use]
    pub fn is_same_cluster(&self, other: &Self) -> bool {
        self.0.is_empty() || 2 * self.shared_with(other) > self.0.len()
    }

    fn shared_with(&self, other: &Self) -> usize {
        self.0.intersection(&other.0).count()
    }

    /// Which answer to believe after all known addresses were asked. The URL lists `seeds` addresses.
    #[must_use]
    pub fn find(&self, sightings: &[Sighting<'_>], seeds: usize) -> Option<(usize, Kinship)> {
        let likeness = |at: &usize| (self.shared_with(sightings[*at].members), sightings[*at].is_seed);
        let best = (0..sightings.len()).max_by_key(likeness)?;
        if self.is_same_cluster(sightings[best].members) {
            return Some((best, Kinship::Same));
        }
        if self.shared_with(sightings[best].members) > 0 {
            return Some((best, Kinship::Changed));
        }
        Some((majority(sightings, seeds)?, Kinship::Rebuilt))
    }
}

/// The first answer whose cluster is behind more than half of `seeds` addresses of the URL.
#[must_use]
pub fn majority(sightings: &[Sighting<'_>], seeds: usize) -> Option<usize> {
    sightings.iter().position(|one| {
        let agrees = |other: &&Sighting<'_>| other.is_seed && one.members.is_same_cluster(other.members);
        2 * sightings.iter().filter(agrees).count() > seeds
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The known nodes are a, b and c, and the URL has three addresses. Each letter of an answer is a node.
    fn find(of_seeds: &[&str], of_others: &[&str]) -> Option<(usize, Kinship)> {
        let members = |ids: &&str| Members(ids.chars().map(|id| id.to_string().into()).collect());
        let all: Vec<_> = of_seeds.iter().chain(of_others).map(members).collect();
        let sighting = |(at, members)| Sighting { members, is_seed: at < of_seeds.len() };
        members(&"abc").find(&all.iter().enumerate().map(sighting).collect::<Vec<_>>(), 3)
    }

    #[test]
    fn the_known_cluster_wins_wherever_it_answers() {
        assert_eq!(find(&["xy", "xy", "cx"], &["abd"]), Some((3, Kinship::Same)));
        assert_eq!(find(&["xy", "xy"], &["ad"]), Some((2, Kinship::Changed)));
    }

    #[test]
    fn another_cluster_needs_most_addresses_of_the_url() {
        assert_eq!(find(&["xy"], &["xy", "xy"]), None);
        assert_eq!(find(&["xy", "z"], &[]), None);
        assert_eq!(find(&["z", "xy", "xy"], &[]), Some((1, Kinship::Rebuilt)));
    }
}

//! What no client can see, measured inside the peers for the invariants: where writes have arrived, hints, and Merkle leaves.

use std::collections::{BTreeMap, BTreeSet};

use ponos::model::hash::stable;
use ponos::model::ring::data::stamp::Version;
use ponos::model::ring::data::store::{LEAVES, Partition, leaf};
use ponos::model::ring::membership::view::ViewId;
use ponos::model::ring::peer::Peer;
use ponos::model::ring::{PartitionId, PeerId};

use super::history::{BESIDE, SIBLING_KEYS, Way};
use super::player::name;

/// How often the peers are sampled, in milliseconds.
pub(super) const EVERY: u64 = 10_000;
/// How long a running peer may need to notice that a hint is too old.
pub(super) const LATE: u64 = 3_000;

/// The acknowledgements of a write.
#[derive(Debug)]
pub struct Acks {
    /// The number of the call.
    pub call: u64,
    /// How many it has asked for.
    pub wanted: usize,
    /// How many its result has, hints included.
    pub reported: usize,
    /// How many peers the write had really reached by then.
    pub reached: usize,
}

/// The leaves in which two copies of a partition differ.
#[derive(Debug)]
pub struct Difference {
    /// When they were compared.
    pub at: u64,
    /// As their sums say.
    pub by_sums: BTreeSet<usize>,
    /// As their records say.
    pub by_scan: BTreeSet<usize>,
}

/// The measurements of a run.
#[derive(Debug, Default)]
pub struct Probes {
    /// One for each acknowledged `set`.
    pub acks: Vec<Acks>,
    /// One for each pair of copies that were found to differ.
    pub differences: Vec<Difference>,
    /// The longest time for which a hint was seen, and who had it.
    pub oldest_hint: (u64, PeerId),
    /// How many hints there were at the end.
    pub hints_left: usize,
    /// Whether a peer has warned of sloppy writes that it has held for too long.
    pub had_overdue_writes: bool,
    /// The most members that a peer has waited for at one time.
    pub awaited: usize,
    /// The most messages that a peer has ignored because of their stamps.
    pub ignored: u64,
    /// When a peer has left for the last time.
    pub left: u64,
    /// Which writes the network has delivered to whom.
    pub(super) delivered: BTreeSet<(Version, PeerId)>,
    /// Since when a peer is seen with a partition that it does not own.
    strays: BTreeMap<(PeerId, ViewId, PartitionId), u64>,
}

impl Probes {
    /// A peer starts from its disk. It could drop no hint while it was down.
    pub(super) fn forget(&mut self, peer: PeerId) {
        self.strays.retain(|(other, ..), _| *other != peer);
    }

    /// Looks into peers that have been running for [`LATE`].
    pub(super) fn sample<'a>(&mut self, now: u64, peers: impl Iterator<Item = &'a Peer>) {
        let mut copies = BTreeMap::new();
        for peer in peers {
            self.awaited = self.awaited.max(peer.awaited().len());
            self.ignored = self.ignored.max(peer.skew().ignored);
            self.had_overdue_writes |= peer.has_overdue_writes();
            let Some(view) = peer.view().filter(|_| !peer.is_restoring()) else { continue };
            for (&partition, held) in peer.partitions() {
                if held.iter().any(|held| !is_pinned(held.key())) && !view.owns(peer.id(), partition) {
                    let since = *self.strays.entry((peer.id(), view.id(), partition)).or_insert(now);
                    let age = (now - since).min(peer.now().here.saturating_sub(held.changed()));
                    self.oldest_hint = self.oldest_hint.max((age, peer.id()));
                }
                if let Some(other) = copies.insert(partition, held) {
                    self.differences.extend(compare(now, held, other));
                }
            }
        }
    }
}

/// Whether a key has sloppy writes of several values, which are kept until the owners have them.
fn is_pinned(key: &[u8]) -> bool {
    (BESIDE..BESIDE + SIBLING_KEYS).any(|number| Way::of(number) == Way::LooseBeside && name(number) == key)
}

fn compare(at: u64, one: &Partition, other: &Partition) -> Option<Difference> {
    let by_sums: BTreeSet<_> =
        (0..LEAVES).filter(|leaf| one.leaves()[*leaf] != other.leaves()[*leaf]).collect();
    let [one, other] =
        [one, other].map(|held| held.iter().map(|held| (held.key(), held.rank())).collect::<BTreeSet<_>>());
    let by_scan: BTreeSet<_> = one.symmetric_difference(&other).map(|(key, _)| leaf(stable(key))).collect();
    (!by_sums.is_empty() || !by_scan.is_empty()).then_some(Difference { at, by_sums, by_scan })
}

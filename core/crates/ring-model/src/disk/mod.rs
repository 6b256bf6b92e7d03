//! A peer's disk: a log of the changes of its memory, from which it starts again as the same member.
//!
//! Guarantees: no message shows or confirms what is not on the disk of its sender. Only fast commands answer first.
//! Relies on: the driver stores [batches](crate::peer::Output::Save) atomically and in order, and reports them only when they are flushed.
//!
//! An [`Entry`] replaces, and never merges. Expiry, eviction and the collection of tombstones need none, because the peer does them again.
//! When the log is much larger than the records, the peer writes all partitions again, and then [trims](Entry::Trim) the log.

pub mod image;
pub mod lineage;

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;

use self::lineage::{Lineage, Mark};
use crate::data::pins::Pin;
use crate::data::record::{Key, Record};
use crate::data::stamp::Stamp;
use crate::membership::layout::{Member, Tiers};
use crate::membership::view::View;
use crate::membership::vote::Voter;
use crate::timekeeper::SavedClocks;
use crate::{PartitionId, PeerId};

/// About how many bytes an entry takes beside its key and its values.
const ENTRY_BYTES: usize = 40;

/// About how many bytes a [`State`] takes.
const STATE_BYTES: usize = 1_024;

/// A change of a peer's memory.
#[derive(Clone, Debug)]
pub enum Entry {
    /// The record of a key, and since when the peer has it.
    Put(PartitionId, Key, Record, u64),
    /// A key has no record.
    Remove(PartitionId, Key),
    /// A partition has no records and no pins.
    Clear(PartitionId),
    /// The pin of the key with this hash.
    Pin(PartitionId, u64, Pin),
    /// The [replaced ledger](crate::commands::replaced) of a key.
    Ledger(Key, Bytes),
    /// All that is not of one key.
    State(Box<State>),
    /// The batches before this number are not needed any more.
    Trim(u64),
}

/// All that a peer keeps beside its keys. The fields of [`Peer`](crate::peer::Peer) have the same names, and explain them.
#[derive(Clone, Debug)]
#[allow(missing_docs, reason = "see the fields of the peer")]
pub struct State {
    pub me: Member,
    pub lineage: Lineage,
    /// Whether another member has shown that this disk is an old copy.
    pub is_stale: bool,
    /// The [`file_id`](image::Image::file_id) with which it has last served.
    pub file_id: u64,
    pub clocks: SavedClocks,
    /// No message of the peer has had a higher stamp, except for heartbeats.
    pub ceiling: Stamp,
    pub view: Option<Arc<View>>,
    pub voter: Voter,
    pub round: u64,
    /// For each partition, the newest layout in which it was synced.
    pub synced: Vec<Option<u64>>,
    pub strays: BTreeMap<PartitionId, u64>,
    pub removed: Vec<Member>,
    /// How far the disks of other peers are known to be.
    pub marks: BTreeMap<PeerId, Mark>,
    pub tiers: Tiers,
    pub mixes: Option<u64>,
    pub turned: u64,
    pub contact: u64,
    pub calm: u64,
    pub horizon: Stamp,
}

impl Entry {
    /// About how many bytes it takes.
    #[must_use]
    pub fn size(&self) -> usize {
        match self {
            Self::Put(_, key, record, _) => ENTRY_BYTES + key.len() + record.size(),
            Self::Ledger(key, ledger) => ENTRY_BYTES + key.len() + ledger.len(),
            Self::State(_) => STATE_BYTES,
            Self::Remove(..) | Self::Clear(_) | Self::Pin(..) | Self::Trim(_) => ENTRY_BYTES,
        }
    }
}

/// About how many bytes the entries of a partition take.
pub(crate) fn size_of(partition: &crate::data::store::Partition) -> usize {
    partition.payload_bytes() + partition.len() * ENTRY_BYTES
}

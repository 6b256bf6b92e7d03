//! A peer with a [disk](crate::disk): what it saves, which outputs wait for that, and how it starts again.

mod compaction;
mod journal;
mod restore;
mod saving;
pub(super) mod witness;

use std::collections::BTreeMap;

use self::compaction::Compaction;
use self::journal::Journal;
use self::restore::Restoring;
use self::saving::Commitments;
use crate::PeerId;
use crate::data::stamp::Stamp;
use crate::disk::lineage::{Lineage, Mark};

#[derive(Clone, Debug, Default)]
pub(super) struct Disk {
    pub(super) journal: Journal,
    lineage: Lineage,
    is_stale: bool,
    /// That of this start, and that with which it has last served.
    file_id: u64,
    served_file_id: u64,
    /// The ceiling of the last state in the journal, and that which the last process has left.
    ceiling: Stamp,
    ceiling_at_start: Stamp,
    /// Those of the last state in the journal; `None` before the first one of this start.
    commitments: Option<Commitments>,
    /// The batch in which they last changed.
    commitments_batch: u64,
    /// For each other peer, the last mark that it has shown, and that is of this disk.
    checked: BTreeMap<PeerId, Mark>,
    restoring: Option<Restoring>,
    compaction: Option<Compaction>,
}

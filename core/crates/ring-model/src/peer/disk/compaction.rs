//! Compaction of the log: the peer writes all partitions again, a few in each step, and then trims what was before.

use crate::PartitionId;
use crate::disk::{self, Entry};
use crate::peer::Peer;

/// It writes this many bytes again for each byte of new entries. So the log stays below three times the size of the records.
const SPEED_FACTOR: usize = 4;

/// It pauses while this many bytes wait for the disk, so that calls do not wait behind much of it.
const MAX_BACKLOG_BYTES: usize = 8 << 20;

#[derive(Clone, Debug)]
pub(super) struct Compaction {
    first_batch: u64,
    /// The size of the log before that batch.
    old_bytes: usize,
    copied_bytes: usize,
    partitions: Vec<PartitionId>,
}

impl Peer {
    /// Begins a compaction if one is due. Then it writes at least this many partitions, and more if it is behind the new entries.
    pub(in crate::peer) fn compact(&mut self, mut least: usize) {
        // The size of the records is a sum over all partitions, so only a tick asks for it.
        if least > 0 {
            self.begin_compaction_if_due();
        }
        while let Some(disk) = &mut self.disk
            && let Some(compaction) = &mut disk.compaction
            && disk.journal.unsaved_bytes() < MAX_BACKLOG_BYTES
        {
            let new_bytes = disk.journal.log_bytes - compaction.old_bytes - compaction.copied_bytes;
            if least == 0 && compaction.copied_bytes >= SPEED_FACTOR * new_bytes {
                return;
            }
            least = least.saturating_sub(1);
            let Some(partition) = compaction.partitions.pop() else { return self.end_compaction() };
            let before = disk.journal.log_bytes;
            self.save_partition(partition);
            if let Some(disk) = &mut self.disk
                && let Some(compaction) = &mut disk.compaction
            {
                compaction.copied_bytes += disk.journal.log_bytes - before;
            }
        }
    }

    fn begin_compaction_if_due(&mut self) {
        let Some(disk) = self.disk.as_mut().filter(|disk| disk.compaction.is_none()) else { return };
        let needed_bytes: usize = self.partitions.values().map(disk::size_of).sum();
        if disk.journal.log_bytes > needed_bytes * 3 / 2 + self.rules.log_slack {
            disk.compaction = Some(Compaction {
                first_batch: disk.journal.next_batch(),
                old_bytes: disk.journal.log_bytes,
                copied_bytes: 0,
                partitions: self.partitions.keys().copied().collect(),
            });
        }
    }

    fn end_compaction(&mut self) {
        self.save_state();
        let Some(disk) = &mut self.disk else { return };
        let Some(compaction) = disk.compaction.take() else { return };
        for (key, ledger) in self.replaced.iter() {
            disk.journal.add_copy(Entry::Ledger(key.clone(), ledger.clone()));
        }
        disk.journal.add_copy(Entry::Trim(compaction.first_batch));
        disk.journal.log_bytes -= compaction.old_bytes;
    }
}

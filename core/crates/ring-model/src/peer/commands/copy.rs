//! Write-behind for [fast](crate::commands::stateful::Mode::Fast) commands: changed records go to the other owners in batches.
//!
//! Copies are not acknowledged. Anti-entropy repairs a lost one, and a new runner reads a majority.

use std::collections::BTreeMap;

use crate::data::record::{Key, Rank, Record};
use crate::membership::quorum::Owners;
use crate::message::Body;
use crate::peer::{Output, Peer};
use crate::{PartitionId, PeerId};

/// How many milliseconds after [`Output::FlushSoon`] a peer needs [`Input::Flush`](crate::peer::Input::Flush).
pub const FLUSH: u64 = 5;

/// About how many bytes a message of copies has at most.
const MESSAGE: usize = 256 << 10;

impl Peer {
    pub(crate) fn rank_of(&self, partition: PartitionId, key: &Key) -> Option<Rank> {
        self.partitions.get(&partition)?.rank_of(key)
    }

    pub(crate) fn keep_and_copy(&mut self, partition: PartitionId, key: &Key, record: Record) {
        if !self.keep(partition, key, record.clone()) {
            return;
        }
        if self.uncopied.is_empty() {
            self.out.push(Output::FlushSoon);
        }
        self.uncopied.insert((partition, key.clone()), record);
    }

    pub(crate) fn flush(&mut self) {
        let (uncopied, me) = (std::mem::take(&mut self.uncopied), self.me.id);
        let Some(view) = self.view.clone() else { return };
        let mut batches = BTreeMap::<PeerId, (usize, Vec<(Key, Record)>)>::new();
        for ((partition, key), record) in uncopied {
            for owner in Owners::of(&view, partition).all().filter(|owner| *owner != me) {
                let (bytes, records) = batches.entry(owner).or_default();
                if *bytes >= MESSAGE {
                    *bytes = 0;
                    self.send(owner, Body::Copies(std::mem::take(records)));
                }
                *bytes += 64 + key.len() + record.size();
                records.push((key.clone(), record.clone()));
            }
        }
        batches.into_iter().for_each(|(owner, (_, records))| self.send(owner, Body::Copies(records)));
    }

    /// Keeps copies. Those of an older view are passed on, because a new owner may have pulled their partition already.
    pub(crate) fn take_copies(&mut self, records: Vec<(Key, Record)>, is_of_older_view: bool) {
        for (key, record) in records {
            let partition = self.partition_of(&key);
            if is_of_older_view {
                self.keep_and_copy(partition, &key, record);
            } else {
                self.keep(partition, &key, record);
            }
        }
    }
}

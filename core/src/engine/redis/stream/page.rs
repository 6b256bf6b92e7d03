//! Decoder of a page of a stream's log.
//!
//! An event that cannot be read becomes a hole in the page. Readers and groups report a hole as a gap and go on.

use std::collections::BTreeSet;

use crate::engine::redis::answers::unexpected_reply;
use crate::engine::redis::codec;
use crate::engine::redis::resp::Value;
use crate::error::{Error, Result};
use crate::model::stream::record::{Batch, EventId, Record};

/// The batches that are read so far.
pub(super) struct Page<'a> {
    /// The name of the stream, for warnings.
    pub(super) stream: &'a str,
    /// The number of the first event that is wanted.
    pub(super) from: u64,
    /// The newest generation that is known, for an entry that does not name its own.
    pub(super) generation: u64,
    /// The numbers of removed events.
    pub(super) removed: BTreeSet<u64>,
    pub(super) batches: Vec<Batch>,
}

impl Page<'_> {
    /// Adds an entry of the log: `[id, [head, events]]`.
    pub(super) fn add(&mut self, entry: Value) -> Result<()> {
        let Value::Array(entry) = entry else { return Err(unexpected_reply()) };
        let [Value::Text(id), Value::Array(fields)] = &entry[..] else { return Err(unexpected_reply()) };
        let [Value::Text(head), Value::Text(events), ..] = &fields[..] else {
            return Err(unexpected_reply());
        };
        let mut holes = Vec::new();
        let read = codec::message::batch_with(head, events, |seq| {
            holes.push(seq);
            Ok(Record::removed())
        });
        match read {
            Ok(batch) => self.add_batch(batch, &holes, None),
            Err(error) => {
                // The id has the number of the entry's last event. The others become part of the same hole.
                let id = std::str::from_utf8(id).ok().and_then(|id| id.parse::<EventId>().ok());
                let id = id.ok_or_else(unexpected_reply)?;
                let (generation, records) = (self.generation.max(id.generation), vec![Record::removed()]);
                self.add_batch(Batch { generation, first: id.seq, at: 0, records }, &[id.seq], Some(&error));
            }
        }
        Ok(())
    }

    /// Adds a batch, split at its holes. A part follows each hole, also an empty one: it tells where the hole ends.
    fn add_batch(&mut self, mut batch: Batch, holes: &[u64], error: Option<&Error>) {
        let first = batch.first;
        for seq in self.removed.range(first..=batch.last()) {
            batch.records[(seq - first) as usize] = Record::removed();
        }
        for &seq in holes.iter().filter(|seq| **seq >= self.from && !self.removed.contains(seq)) {
            let event = EventId { generation: batch.generation, seq };
            let (stream, error) = (self.stream, error.map(tracing::field::display));
            tracing::warn!(stream, %event, error, "an unreadable event is reported as a gap: remove it by its id");
            let records = batch.records.split_off((seq + 1 - batch.first) as usize);
            let rest = Batch { first: seq + 1, records, ..batch };
            batch.records.pop();
            if !batch.records.is_empty() && batch.last() >= self.from {
                self.batches.push(batch);
            }
            batch = rest;
        }
        self.batches.push(batch);
    }
}

//! The stored batches of a stream's log.
//!
//! A batch has a head, `'e', generation u64, first number u64, time u64, bytes before it u64, count u32`, and its events, each
//! behind its length as a `u32`. Extension fields may follow. All numbers are big-endian.

use std::collections::BTreeSet;

use bytes::{BufMut, Bytes};
use ponos_model::error::{Error, Result};
use ponos_model::format;
use ponos_model::stream::lineage::Lineage;
use ponos_model::stream::record::{Batch, EventId, Record};

use super::{corrupt, put_sized, u32_at, u64_at};

/// The bytes of a batch before its events.
pub const HEAD: usize = 37;

/// The size of the numbers in the head of a stream, in bytes.
pub const STREAM_HEAD: usize = 88;

/// Whether the head of a stream has format 1, as `lua/stream/outdated.lua` decides it.
#[must_use]
pub fn is_format_1(head: &[u8]) -> bool {
    (65..=128).contains(&head.len()) && head[0] == 0 && head[64] != 0
}

/// The head of a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Head {
    /// Its first event.
    pub first: EventId,
    /// When it was appended.
    pub at: u64,
    /// The bytes of all earlier events in the stream's incarnation.
    pub before: u64,
    /// The number of its events.
    pub count: u32,
}

impl Head {
    /// Reads the head at the front of these bytes.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let numbers = bytes.strip_prefix(b"e")?;
        let first = EventId { generation: u64_at(numbers, 0)?, seq: u64_at(numbers, 8)? };
        Some(Self {
            first,
            at: u64_at(numbers, 16)?,
            before: u64_at(numbers, 24)?,
            count: u32_at(numbers, 32)?,
        })
    }

    /// Writes it, with its events behind it.
    #[must_use]
    pub fn encode_with(&self, records: &[&Record]) -> Bytes {
        let size: usize = records.iter().map(|record| 4 + record.packed().len()).sum();
        let mut out = Vec::with_capacity(HEAD + size);
        out.put_u8(b'e');
        for number in [self.first.generation, self.first.seq, self.at, self.before] {
            out.put_u64(number);
        }
        out.put_u32(self.count);
        records.iter().for_each(|record| put_sized(&mut out, record.packed()));
        out.into()
    }

    /// The number and the size of each of its events, as far as their lengths can be read.
    pub fn sizes(self, mut events: &[u8]) -> impl Iterator<Item = (u64, u64)> {
        (self.first.seq..).take(self.count as usize).map(move |seq| {
            let length = u32_at(events, 0).unwrap_or(0);
            events = events.get(4 + length as usize..).unwrap_or_default();
            (seq, length.into())
        })
    }
}

/// Whether a message is only the head of a batch: the next one has the events.
pub fn is_head(message: &Bytes) -> bool {
    message.len() == HEAD && message[0] == b'e'
}

/// The history of a stream's incarnation, up to its last event.
pub fn lineage(bytes: &Bytes, last: u64) -> Lineage {
    let begins =
        |begins: &[u8; 16]| Some(EventId { generation: u64_at(begins, 0)?, seq: u64_at(begins, 8)? });
    Lineage::new(bytes.as_chunks().0.iter().filter_map(begins).collect(), last)
}

/// Reads a batch from its head and its events.
pub fn batch(head: &Bytes, events: &Bytes) -> Result<Batch> {
    batch_with(head, events, |_| Err(corrupt("an event of no known form")))
}

/// As [`batch`]. `unreadable` gets the number of each event that cannot be read, and says what stands in its place.
fn batch_with(
    head: &Bytes,
    events: &Bytes,
    mut unreadable: impl FnMut(u64) -> Result<Record>,
) -> Result<Batch> {
    let Head { first: id, at, count, .. } = read_head(head).ok_or_else(|| corrupt("the head of a batch"))?;
    let end = id.seq.checked_add(u64::from(count)).filter(|_| id.generation > 0 && id.seq > 0 && count > 0);
    let end = end.ok_or_else(|| corrupt("the numbers of a batch"))?;
    let mut records = Vec::with_capacity((count as usize).min(events.len() / 4));
    let mut from = 0;
    for seq in id.seq..end {
        let length = u32_at(events, from).ok_or_else(|| corrupt("an entry ends too soon"))? as usize;
        let end = (from + 4).checked_add(length).filter(|end| *end <= events.len());
        let end = end.ok_or_else(|| corrupt("an entry ends too soon"))?;
        records.push(Record::unpack(events.slice(from + 4..end)).map_or_else(|| unreadable(seq), Ok)?);
        from = end;
    }
    format::skip_fields(&events[from..]).map_err(|why| why.error("a batch of events"))?;
    Ok(Batch { generation: id.generation, first: id.seq, at, records })
}

fn read_head(head: &Bytes) -> Option<Head> {
    Head::decode(head).filter(|_| is_head(head))
}

/// The last event of a batch.
#[must_use]
pub fn last(head: &Bytes) -> Option<EventId> {
    let Head { first, count, .. } = read_head(head)?;
    Some(EventId { seq: first.seq.checked_add(u64::from(count).checked_sub(1)?)?, ..first })
}

/// A page of a stream's log. An event that cannot be read becomes a hole, which readers and groups report as a gap.
#[derive(Debug)]
pub struct Page<'a> {
    /// The name of the stream, for warnings.
    pub stream: &'a str,
    /// The number of the first event that is wanted.
    pub from: u64,
    /// The newest generation that is known, for a batch that does not name its own.
    pub generation: u64,
    /// The numbers of removed events.
    pub removed: BTreeSet<u64>,
    /// The batches that are read so far.
    pub batches: Vec<Batch>,
}

impl Page<'_> {
    /// Adds a batch that is stored under the id of its last event.
    pub fn add(&mut self, id: EventId, head: &Bytes, events: &Bytes) {
        let mut holes = Vec::new();
        let read = batch_with(head, events, |seq| {
            holes.push(seq);
            Ok(Record::removed())
        });
        match read {
            Ok(batch) => self.add_batch(batch, &holes, None),
            Err(error) => {
                // Its other events become part of the same hole.
                let generation = self.generation.max(id.generation);
                let batch = Batch { generation, first: id.seq, at: 0, records: vec![Record::removed()] };
                self.add_batch(batch, &[id.seq], Some(&error));
            }
        }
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

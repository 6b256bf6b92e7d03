//! The stored log of a stream: its head, its batches, and the reads of both.
//!
//! A batch is stored under the number of its last event, and stays until that event is trimmed.

use bytes::Bytes;
use ponos_model::error::Result;
use ponos_model::stream::lineage::Lineage;
use ponos_model::stream::record::{Batch, EventId};

use super::catalog::{self, numbers};
use super::policy::PolicyRow;
use crate::calls::Tail;
use crate::notice::Event;
use crate::object::Object;
use crate::records::batch::{self, HEAD, Page};
use crate::records::{corrupt, u64_at};
use crate::rows::Range;
use crate::transaction::{Limit, Transaction};

/// The tables of a stream.
pub(super) const BATCHES: usize = 0;
/// An index of the numbers of removed events.
pub(super) const REMOVED: usize = 1;
/// By due time and [`Head::delays`]: `length u16`, the id against duplicates, and the event.
pub(super) const DELAYED: usize = 2;
/// By id, the number of its event: for this window of time, and for the one before.
pub(super) const SEEN: usize = 3;
pub(super) const SEEN_BEFORE: usize = 4;
/// By the name of a group, a zero and a field: see [`crate::records::group`].
pub(super) const GROUPS: usize = 5;
/// By the name of a group, a zero and a consumer: its heartbeat.
pub(super) const BEATS: usize = 6;
/// One row without a key: each generation with the number of its first event.
pub(super) const LINEAGE: usize = 7;

/// The bytes of the lineage that are kept: 64 generations.
const LINEAGE_BYTES: usize = 1_024;

numbers! {
    /// The head of a stream.
    struct Head {
        generation,
        /// The first generation of its incarnation.
        incarnation,
        /// The store's run at the last write.
        run,
        /// The number of the last event, and of the last one that is trimmed.
        last,
        trimmed,
        /// The bytes of all events of its incarnation, and of those that are trimmed.
        total_bytes,
        trimmed_bytes,
        /// When this window of ids began, and how many it has.
        window,
        seen,
        /// When the next delayed event is due; 0 if none waits.
        due,
        /// The number of events that were ever delayed.
        delays,
        /// The highest number of a removed event.
        last_removed,
        /// All groups have settled everything up to here, or further. It spares most publishes a read of the groups.
        floor,
    }
}

pub(super) type Stream = catalog::Entry<Head>;

/// A batch whose events are not unpacked.
pub(super) struct Packed {
    pub(super) head: batch::Head,
    pub(super) last: u64,
    row: Bytes,
}

impl Packed {
    /// The number and the size of each event.
    pub(super) fn sizes(&self) -> impl Iterator<Item = (u64, u64)> {
        self.head.sizes(&self.row[HEAD..])
    }
}

impl Stream {
    /// The stream with its policy, or an empty one of generation 0. One whose time to live has ended is destroyed first.
    pub(super) fn unexpired(tx: &mut Transaction<'_>, object: &Object) -> Result<(Self, PolicyRow)> {
        let stream = Self::or_empty(tx, object)?;
        let policy = PolicyRow::find(tx, object, stream.identity());
        if policy.record.has_expired(stream.head.last, tx.now) {
            Self::destroy(tx, object);
            return Ok(Default::default());
        }
        Ok((stream, policy))
    }

    /// The same for a caller that has to have its codec.
    pub(super) fn for_writing(tx: &mut Transaction<'_>, object: &Object) -> Result<(Self, PolicyRow)> {
        let (stream, policy) = Self::unexpired(tx, object)?;
        if stream.exists() {
            stream.check_codec(object)?;
        }
        Ok((stream, policy))
    }

    /// Returns whether it existed.
    pub(super) fn destroy(tx: &mut Transaction<'_>, object: &Object) -> bool {
        let generation = Self::or_empty(tx, object).map_or(0, |stream| stream.head.generation);
        tx.announce(object, Event::Ended(generation));
        catalog::destroy(tx, object, generation)
    }

    pub(super) fn or_empty(tx: &Transaction<'_>, object: &Object) -> Result<Self> {
        Self::find(tx, object).map(Option::unwrap_or_default)
    }

    pub(super) const fn exists(&self) -> bool {
        self.head.generation != 0
    }

    /// The number of the first event that is still there, or of the next one.
    pub(super) const fn first(&self) -> u64 {
        self.head.trimmed + 1
    }

    pub(super) const fn last_event(&self) -> EventId {
        EventId { generation: self.head.generation, seq: self.head.last }
    }

    pub(super) const fn bytes(&self) -> u64 {
        self.head.total_bytes.saturating_sub(self.head.trimmed_bytes)
    }

    /// Begins an incarnation if the stream has none, or a generation if the store may have lost events. The caller saves the stream.
    pub(super) fn begin(&mut self, tx: &mut Transaction<'_>, object: &Object) {
        if !self.exists() {
            *self = Self::create(tx, object);
            self.head.generation = catalog::new_generation(tx);
            self.head.incarnation = self.head.generation;
            self.head.window = tx.now;
        } else if self.head.run == tx.run {
            return;
        } else {
            self.head.generation = tx.now.max(self.head.generation + 1);
            tx.announce(object, Event::Grown(self.last_event()));
        }
        self.head.run = tx.run;
        let earlier = tx.get(self.tables[LINEAGE], &[]).unwrap_or_default();
        let all =
            [&earlier[..], &self.head.generation.to_be_bytes(), &(self.head.last + 1).to_be_bytes()].concat();
        tx.put(self.tables[LINEAGE], &[], all[all.len().saturating_sub(LINEAGE_BYTES)..].to_vec());
    }

    pub(super) fn lineage(&self, tx: &Transaction<'_>) -> Lineage {
        batch::lineage(&tx.get(self.tables[LINEAGE], &[]).unwrap_or_default(), self.head.last)
    }

    /// The first batch that reaches an event.
    pub(super) fn batch_at(&self, tx: &Transaction<'_>, seq: u64) -> Result<Option<Packed>> {
        let Some((key, row)) = tx.first(self.tables[BATCHES], &seq.to_be_bytes()) else { return Ok(None) };
        let found = batch::Head::decode(&row).zip(u64_at(&key, 0));
        let (head, last) = found.ok_or_else(|| corrupt("the head of a batch"))?;
        Ok(Some(Packed { head, last, row }))
    }

    /// The bytes of all events of its incarnation before this one.
    pub(super) fn bytes_before(&self, tx: &Transaction<'_>, seq: u64) -> Result<u64> {
        let Some(batch) = self.batch_at(tx, seq)? else { return Ok(self.head.total_bytes) };
        let earlier = batch.sizes().take_while(|(each, _)| *each < seq);
        Ok(batch.head.before + earlier.map(|(_, size)| size).sum::<u64>())
    }

    /// About `most` events from a number on. Removed ones are there without content, so that the numbers stay contiguous.
    pub(super) fn read(&self, tx: &Transaction<'_>, name: &str, from: u64, most: usize) -> Vec<Batch> {
        let from = from.max(self.first());
        let limit = Limit::rows(most);
        let mut rows = Vec::new();
        let mut bytes = 0;
        // Two reads, so that a backend knows beforehand where the wanted batches end.
        let [start, last_wanted] = [from, from.saturating_add(most.max(1) as u64 - 1)].map(u64::to_be_bytes);
        tx.scan(
            self.tables[BATCHES],
            Range::between(&start, &last_wanted).expecting(limit.rows),
            |key, row| {
                rows.push((u64_at(key, 0).unwrap_or(0), row.clone()));
                bytes += row.len();
                bytes < limit.bytes
            },
        );
        if bytes < limit.bytes {
            let last = tx.first(self.tables[BATCHES], &last_wanted);
            rows.extend(last.map(|(key, row)| (u64_at(&key, 0).unwrap_or(0), row)));
        }
        let end = rows.last().map_or(from, |(last, _)| last + 1);
        let removed = self.removed(tx, from, end).collect();
        let generation = self.head.generation;
        let mut page =
            Page { stream: name, from, generation, removed, batches: Vec::with_capacity(rows.len()) };
        for (seq, mut head) in rows {
            let events = head.split_off(HEAD.min(head.len()));
            page.add(EventId { generation, seq }, &head, &events);
        }
        if let Some(front) = page.batches.first_mut().filter(|front| front.first < from) {
            front.records.drain(..front.records.len().min((from - front.first) as usize));
            front.first = from;
        }
        page.batches
    }

    /// The numbers of the removed events from `from` to before `end`.
    pub(super) fn removed(
        &self,
        tx: &Transaction<'_>,
        from: u64,
        end: u64,
    ) -> impl Iterator<Item = u64> + use<> {
        let mut rows = Vec::new();
        if from <= self.head.last_removed {
            rows = tx.page(
                self.tables[REMOVED],
                Range::between(&from.to_be_bytes(), &end.to_be_bytes()),
                Limit::NONE,
            );
        }
        rows.into_iter().filter_map(|(key, _)| u64_at(&key, 0))
    }

    /// The number of the first event that was appended at `at` or later, or of the next one.
    pub(super) fn since(&self, tx: &Transaction<'_>, at: u64) -> Result<u64> {
        let mut low = self.first();
        let mut high = self.head.last + 1;
        while low < high {
            let middle = roundest(low, high - 1);
            match self.batch_at(tx, middle)? {
                Some(batch) if batch.head.at < at => low = batch.last + 1,
                _ => high = middle,
            }
        }
        Ok(low)
    }
}

/// The number from `low` to `high` with the most zero bits at its end. A search that probes these reads the same rows when it is
/// run again on a stream that has grown.
fn roundest(low: u64, high: u64) -> u64 {
    (low ^ high).checked_ilog2().map_or(low, |bit| high >> bit << bit)
}

/// Where a stream is, and whether it needs to be [renewed](super::StreamCommand::Renew); `None` if it does not exist.
pub fn tail(tx: &Transaction<'_>, object: &Object) -> Result<Option<(Tail, bool)>> {
    let Some(stream) = Stream::find(tx, object)? else { return Ok(None) };
    let tail = Tail {
        last: stream.last_event(),
        first: stream.first(),
        bytes: stream.bytes(),
        due: Some(stream.head.due).filter(|due| *due != 0),
        codec: stream.codec.to_string(),
        record: PolicyRow::find(tx, object, stream.identity()).record,
    };
    Ok(Some((tail, stream.head.run != tx.run)))
}

/// About `most` events from a number on, or from the first that is still there.
pub fn read(tx: &Transaction<'_>, object: &Object, from: u64, most: usize) -> Result<Vec<Batch>> {
    Ok(Stream::or_empty(tx, object)?.read(tx, object.name(), from, most))
}

/// The number of the first event that was appended at `at` or later, or of the next one.
pub fn since(tx: &Transaction<'_>, object: &Object, at: u64) -> Result<u64> {
    Stream::or_empty(tx, object)?.since(tx, at)
}

/// The history of a stream.
pub fn lineage(tx: &Transaction<'_>, object: &Object) -> Result<Lineage> {
    Ok(Stream::or_empty(tx, object)?.lineage(tx))
}

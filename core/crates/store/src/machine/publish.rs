//! The rules of a stream's log: it numbers what is published, recognises what it has seen, and trims what is old.
//!
//! Guarantees: numbers are contiguous; a request is done as a whole or not at all; an event that a group has not settled is not
//! trimmed, unless the retention says so.

use std::collections::HashMap;

use bytes::{BufMut, Bytes};
use ponos_model::alarm;
use ponos_model::error::Result;
use ponos_model::op_id::OpId;
use ponos_model::policy::{IDLE_VISIT_MS, Policy};
use ponos_model::stream::log::{
    DEDUP_IDS, DEDUP_WINDOW, Fate, Item, KEEP_ALL, Publish, Refusal, Retention, Verdict, WhenBehind,
};
use ponos_model::stream::record::{EventId, Record};

use super::command::{Answer, StreamCommand};
use super::log::{BATCHES, DELAYED, REMOVED, SEEN, SEEN_BEFORE, Stream};
use super::policy::PolicyRow;
use super::{alarms, group};
use crate::calls::Alarm;
use crate::notice::Event;
use crate::object::Object;
use crate::records::{batch, u64_at};
use crate::rows::Range;
use crate::transaction::{Limit, Transaction};

/// A stored batch ends with the event that reaches this size, so that a read or a trim of one event stays cheap.
const BATCH_BYTES: usize = 32 << 10;
/// The most stored batches that one command trims. It appends far fewer.
const TRIMMED: usize = 1_024;
/// The most delayed events that one command appends.
const RELEASED: usize = 500;

pub(super) fn apply(tx: &mut Transaction<'_>, object: &Object, command: &StreamCommand) -> Result<Answer> {
    match command {
        StreamCommand::Publish(request, keep) => publish(tx, object, request, keep).map(Answer::from),
        StreamCommand::Release(keep) => change(tx, object, |writer| writer.release(keep)),
        StreamCommand::Remove(id) => change(tx, object, |writer| Ok(writer.remove(*id))),
        StreamCommand::Purge => change(tx, object, |writer| Ok(writer.purge())),
        StreamCommand::Renew => change(tx, object, |_| Ok(())),
        StreamCommand::Destroy => Ok(Stream::destroy(tx, object).into()),
    }
}

/// Changes a stream, if it exists.
fn change<T: Default + Into<Answer>>(
    tx: &mut Transaction<'_>,
    object: &Object,
    rule: impl FnOnce(&mut Writer<'_, '_>) -> Result<T>,
) -> Result<Answer> {
    let (mut stream, policy) = Stream::unexpired(tx, object)?;
    if !stream.exists() {
        return Ok(T::default().into());
    }
    stream.begin(tx, object);
    let mut writer = Writer { tx, object, stream, policy, is_floor_exact: false };
    let answer = rule(&mut writer)?;
    writer.save();
    Ok(answer.into())
}

/// Stores the named settings, and removes what has expired. Returns when more will.
pub(super) fn maintain(tx: &mut Transaction<'_>, object: &Object, named: Policy) -> Result<Option<u64>> {
    let (stream, mut policy) = Stream::unexpired(tx, object)?;
    if !stream.exists() {
        policy.declare(tx, object, named);
        return Ok(None);
    }
    let before = policy.record.policy;
    policy.record.change(named, stream.head.last, tx.now);
    if policy.record.policy != before {
        // Readers ask again after this notice, and those of every release know it.
        tx.announce(object, Event::Removed(stream.last_event()));
    }
    let mut writer = Writer { tx, object, stream, policy, is_floor_exact: false };
    let has_more = writer.trim(&KEEP_ALL)?;
    writer.save();
    let next_trim = if has_more { Some(writer.tx.now) } else { writer.next_expiry()? };
    Ok(next_trim.into_iter().chain(writer.policy.record.deadline).min())
}

pub(super) fn publish(
    tx: &mut Transaction<'_>,
    object: &Object,
    request: &Publish,
    fallback: &Retention,
) -> Result<Verdict> {
    let (stream, policy) = Stream::for_writing(tx, object)?;
    let keep = policy.record.policy.retention(*fallback);
    let mut writer = Writer { tx, object, stream, policy, is_floor_exact: false };
    match writer.decided(request, &keep)? {
        Some(known) => Ok(known),
        None => writer.publish(&request.items, fallback),
    }
}

/// Publishes the event of a transaction that has committed, so also to a stream that is full.
pub(super) fn publish_committed(
    tx: &mut Transaction<'_>,
    object: &Object,
    item: Item,
    fallback: &Retention,
) -> Result<()> {
    let (stream, policy) = Stream::for_writing(tx, object)?;
    // No client may have the stream open, so the alarm for its expiry is set here.
    if let Some(ttl_ms) = policy.record.policy.shortest_ttl_ms() {
        let at = alarm::time_for(tx.now + ttl_ms, tx.now);
        alarms::add(tx, &Alarm { at, object: object.clone() });
    }
    Writer { tx, object, stream, policy, is_floor_exact: false }.publish(&[item], fallback).map(drop)
}

/// The row of a delayed event.
fn encode_delayed(item: &Item) -> Vec<u8> {
    let mut row = Vec::new();
    row.put_u16(item.dedup.len() as u16);
    row.put_slice(item.dedup.as_bytes());
    row.put_slice(item.record.packed());
    row
}

/// The id against duplicates and the event in such a row. Readers pass over an event that is damaged.
fn decode_delayed(row: &Bytes) -> (&[u8], Record) {
    let length = row.first_chunk().map_or(0, |length| usize::from(u16::from_be_bytes(*length)));
    let event = row.slice(row.len().min(2 + length)..);
    (row.get(2..2 + length).unwrap_or_default(), Record::unpack(event).unwrap_or_else(Record::removed))
}

impl Stream {
    /// Stores the row of a delayed event.
    pub(super) fn delay(&mut self, tx: &mut Transaction<'_>, due: u64, row: Bytes) {
        self.head.delays += 1;
        tx.put(self.tables[DELAYED], [due, self.head.delays].map(u64::to_be_bytes).as_flattened(), row);
        if self.head.due == 0 || due < self.head.due {
            self.head.due = due;
        }
    }
}

/// A stream that a command changes.
struct Writer<'t, 'a> {
    tx: &'t mut Transaction<'a>,
    object: &'t Object,
    stream: Stream,
    policy: PolicyRow,
    /// Whether this command has read the groups.
    is_floor_exact: bool,
}

impl Writer<'_, '_> {
    fn save(&mut self) {
        self.stream.save(self.tx, self.object);
        self.policy.save(self.tx, self.object, self.stream.identity());
    }

    fn publish(&mut self, items: &[Item], fallback: &Retention) -> Result<Verdict> {
        self.stream.begin(self.tx, self.object);
        self.rotate_window();
        let mut records = Vec::with_capacity(items.len());
        self.note_write(self.tx.now);
        let fates = items.iter().map(|item| self.accept(item, &mut records)).collect();
        self.append(&records, self.tx.now);
        self.trim(fallback)?;
        self.save();
        Ok(Verdict::Done { generation: self.stream.head.generation, fates })
    }

    fn note_write(&mut self, at: u64) {
        self.policy.record.note_write(self.stream.head.last, at);
    }

    /// The verdict on a request that is refused, or that was done before; `None` if it will be done.
    fn decided(&mut self, request: &Publish, keep: &Retention) -> Result<Option<Verdict>> {
        if request.if_exists && !self.stream.exists() {
            return Ok(Some(Verdict::Refused(Refusal::Missing)));
        }
        if let Some(verdict) = request.retry_after.and_then(|after| self.find_request(request, after)) {
            return Ok(Some(verdict));
        }
        if request.expect_last.is_some_and(|last| last != self.stream.head.last) {
            return Ok(Some(Verdict::Refused(Refusal::LastDiffers)));
        }
        Ok(self.is_full(request, keep)?.then_some(Verdict::Refused(Refusal::Full)))
    }

    /// The verdict on a request that may have been done after an event; `None` if it certainly was not.
    fn find_request(&self, request: &Publish, after: EventId) -> Option<Verdict> {
        let unknown = Verdict::Refused(Refusal::Unknown);
        // Where there was no stream, everything came after it.
        let common =
            if after.generation == 0 { Some(after) } else { self.stream.lineage(self.tx).common(after) };
        let Some(common) = common else { return Some(unknown) };
        let mut numbers: HashMap<OpId, Option<u64>> =
            request.items.iter().map(|item| (item.record.id(), None)).collect();
        let mut from = common.seq + 1;
        while let page @ [.., last] = &self.stream.read(self.tx, self.object.name(), from, 1_000)[..] {
            for (seq, record) in page.iter().flat_map(|batch| batch.from(0)) {
                numbers.entry(record.id()).and_modify(|number| *number = Some(seq));
            }
            from = last.last().max(from) + 1;
        }
        let mut was_done = numbers.values().any(Option::is_some);
        self.tx.scan(self.stream.tables[DELAYED], Range::default(), |_, row| {
            was_done |= numbers.contains_key(&decode_delayed(row).1.id());
            !was_done
        });
        if !was_done {
            return (common.seq < self.stream.head.trimmed).then_some(unknown);
        }
        let fate = |item: &Item| match numbers[&item.record.id()] {
            Some(seq) => Fate::Appended(seq),
            None => self.seen(&item.dedup).filter(|_| item.delay == 0).map_or(Fate::Delayed, Fate::Duplicate),
        };
        Some(Verdict::Done {
            generation: self.stream.head.generation,
            fates: request.items.iter().map(fate).collect(),
        })
    }

    /// Up to which event all groups have settled everything. It reads them only if the stored bound is below `wanted`.
    fn floor(&mut self, wanted: u64) -> Result<u64> {
        if self.stream.head.floor < wanted && !self.is_floor_exact {
            let groups = group::all(self.tx, &self.stream)?;
            self.stream.head.floor = groups.iter().map(|(_, group)| group.floor()).min().unwrap_or(u64::MAX);
            self.is_floor_exact = true;
        }
        Ok(self.stream.head.floor)
    }

    /// Whether only events that groups have not settled could make room for a request.
    fn is_full(&mut self, request: &Publish, keep: &Retention) -> Result<bool> {
        let Some(slack) = keep.when_behind.slack() else { return Ok(false) };
        let head = self.stream.head;
        let last = head.last + request.items.len() as u64;
        let total = head.total_bytes
            + request.items.iter().map(|item| item.record.packed().len() as u64).sum::<u64>();
        let overflows = |trimmed: u64, trimmed_bytes: u64| {
            last - trimmed > keep.max_len.saturating_mul(slack)
                || total.saturating_sub(trimmed_bytes) > keep.max_bytes.saturating_mul(slack)
        };
        if !overflows(head.trimmed, head.trimmed_bytes) {
            return Ok(false);
        }
        let settled = self.floor(head.last)?.max(head.trimmed);
        Ok(settled < head.last && overflows(settled, self.stream.bytes_before(self.tx, settled + 1)?))
    }

    /// The number of the event that had this id lately; 0 while that is delayed.
    fn seen(&self, id: &str) -> Option<u64> {
        let row = [SEEN, SEEN_BEFORE]
            .iter()
            .find_map(|window| self.tx.get(self.stream.tables[*window], id.as_bytes()));
        u64_at(&row?, 0)
    }

    /// Forgets the ids of the window before, if this one is over.
    fn rotate_window(&mut self) {
        let stream = &mut self.stream;
        let age = self.tx.now.saturating_sub(stream.head.window);
        if age < DEDUP_WINDOW && stream.head.seen < DEDUP_IDS as u64 {
            return;
        }
        stream.tables.swap(SEEN, SEEN_BEFORE);
        stream.clear(self.tx, SEEN);
        // After a long silence this one is too old as well.
        if age >= 2 * DEDUP_WINDOW {
            stream.clear(self.tx, SEEN_BEFORE);
        }
        stream.head.window = self.tx.now;
        stream.head.seen = 0;
    }

    /// Decides about one event, and adds it to `records` if it is to be appended now.
    fn accept<'r>(&mut self, item: &'r Item, records: &mut Vec<&'r Record>) -> Fate {
        let seq = self.stream.head.last + records.len() as u64 + 1;
        if !item.dedup.is_empty() {
            if let Some(seq) = self.seen(&item.dedup) {
                return Fate::Duplicate(seq);
            }
            let noted = if item.delay == 0 { seq } else { 0 };
            self.tx.put(self.stream.tables[SEEN], item.dedup.as_bytes(), noted.to_be_bytes().to_vec());
            self.stream.head.seen += 1;
        }
        if item.delay > 0 {
            let due = self.tx.now.saturating_add(item.delay);
            self.stream.delay(self.tx, due, encode_delayed(item).into());
            self.note_write(due);
            if self.stream.head.due == due {
                self.tx.announce(self.object, Event::Due(due));
            }
            return Fate::Delayed;
        }
        records.push(&item.record);
        Fate::Appended(seq)
    }

    fn append(&mut self, records: &[&Record], at: u64) {
        if records.is_empty() {
            return;
        }
        let head = &mut self.stream.head;
        let mut start = 0;
        let mut bytes = 0;
        for (index, record) in records.iter().enumerate() {
            bytes += record.packed().len();
            if bytes < BATCH_BYTES && index + 1 < records.len() {
                continue;
            }
            let part = &records[start..=index];
            let first = EventId { generation: head.generation, seq: head.last + 1 };
            let batch = batch::Head { first, at, before: head.total_bytes, count: part.len() as u32 };
            head.last += part.len() as u64;
            head.total_bytes += std::mem::take(&mut bytes) as u64;
            self.tx.put(self.stream.tables[BATCHES], &head.last.to_be_bytes(), batch.encode_with(part));
            start = index + 1;
        }
        self.note_write(self.tx.now);
        self.tx.announce(self.object, Event::Grown(self.stream.last_event()));
    }

    /// When the oldest event is past its age. One that is so already waits for a group, and is looked at after another `max_age`.
    fn next_expiry(&self) -> Result<Option<u64>> {
        let Some(max_age) = self.policy.record.policy.max_age_ms() else { return Ok(None) };
        let now = self.tx.now;
        Ok(Some(match self.stream.batch_at(self.tx, self.stream.first())? {
            Some(batch) if batch.head.at + max_age >= now => batch.head.at + max_age + 1,
            Some(_) => now + max_age,
            None => now + max_age.max(IDLE_VISIT_MS),
        }))
    }

    /// Returns whether more may be left to trim.
    fn trim(&mut self, fallback: &Retention) -> Result<bool> {
        let keep = self.policy.record.policy.retention(*fallback);
        let before = self.stream.first();
        let mut batches = 0;
        while batches < TRIMMED && self.trim_first_batch(&keep)? {
            batches += 1;
        }
        for seq in self.stream.removed(self.tx, before, self.stream.first()) {
            self.tx.delete(self.stream.tables[REMOVED], &seq.to_be_bytes());
        }
        Ok(batches == TRIMMED)
    }

    /// Returns whether all of the batch is trimmed.
    fn trim_first_batch(&mut self, keep: &Retention) -> Result<bool> {
        let is_too_large = |stream: &Stream| {
            stream.head.last - stream.head.trimmed > keep.max_len || stream.bytes() > keep.max_bytes
        };
        if keep.max_age == 0 && !is_too_large(&self.stream) {
            return Ok(false);
        }
        let first = self.stream.first();
        let Some(batch) = self.stream.batch_at(self.tx, first)? else { return Ok(false) };
        let is_too_old = keep.max_age > 0 && batch.head.at < self.tx.now.saturating_sub(keep.max_age);
        let waits_for_groups = keep.when_behind != WhenBehind::Skip;
        for (seq, size) in batch.sizes().skip_while(|(seq, _)| *seq < first) {
            let is_surplus = is_too_old || is_too_large(&self.stream);
            if !is_surplus || (waits_for_groups && self.floor(seq)? < seq) {
                return Ok(false);
            }
            self.stream.head.trimmed = seq;
            self.stream.head.trimmed_bytes += size;
        }
        self.tx.delete(self.stream.tables[BATCHES], &batch.last.to_be_bytes());
        Ok(true)
    }

    /// Appends delayed events that are due, and announces when the next one is.
    fn release(&mut self, keep: &Retention) -> Result<()> {
        let table = self.stream.tables[DELAYED];
        let until = self.policy.record.policy.release_time(self.stream.head.due, self.tx.now);
        let end = (until + 1).to_be_bytes();
        let mut records = Vec::new();
        for (key, row) in self.tx.page(table, Range::between(&[], &end), Limit::rows(RELEASED)) {
            self.tx.delete(table, &key);
            let (id, record) = decode_delayed(&row);
            records.push(record);
            let seq = self.stream.head.last + records.len() as u64;
            let mut windows = [SEEN, SEEN_BEFORE].map(|window| self.stream.tables[window]).into_iter();
            if let Some(window) = windows.find(|window| !id.is_empty() && self.tx.get(*window, id).is_some())
            {
                self.tx.put(window, id, seq.to_be_bytes().to_vec());
            }
        }
        // Trimming relies on times that do not fall.
        let last_at = self.stream.batch_at(self.tx, self.stream.head.last)?.map_or(0, |batch| batch.head.at);
        self.append(&records.iter().collect::<Vec<_>>(), until.max(last_at).min(self.tx.now));
        if !records.is_empty() {
            self.trim(keep)?;
        }
        let next = self.tx.first(table, &[]).and_then(|(key, _)| u64_at(&key, 0));
        self.stream.head.due = next.unwrap_or(0);
        if let Some(due) = next {
            self.tx.announce(self.object, Event::Due(due));
        }
        Ok(())
    }

    fn remove(&mut self, id: EventId) -> bool {
        let stream = &mut self.stream;
        let is_ours = stream.lineage(self.tx).common(id).is_some_and(|common| common.seq == id.seq);
        if !is_ours || id.seq < stream.first() || stream.removed(self.tx, id.seq, id.seq + 1).next().is_some()
        {
            return false;
        }
        self.tx.put(stream.tables[REMOVED], &id.seq.to_be_bytes(), Bytes::new());
        stream.head.last_removed = stream.head.last_removed.max(id.seq);
        self.tx.announce(self.object, Event::Removed(id));
        true
    }

    fn purge(&mut self) -> u64 {
        let stream = &mut self.stream;
        let count = stream.head.last - stream.head.trimmed;
        stream.head.trimmed = stream.head.last;
        stream.head.trimmed_bytes = stream.head.total_bytes;
        stream.clear(self.tx, BATCHES);
        stream.clear(self.tx, REMOVED);
        count
    }
}

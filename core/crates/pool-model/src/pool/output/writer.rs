//! The output of a run: which chunks count, and which page is stored next.
//!
//! A chunk of a step counts if that step is done. A chunk outside of steps counts if a checkpoint has followed it, or its run ends the task.
//! Relies on: each page is stored before the next one, and before the checkpoint or the end that follows it.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use ponos_model::hash;
use smol_str::SmolStr;

use super::reader::Pages;
use super::{Chunk, MAX_OUTPUT_BYTES, MAX_PUBLISHED_BYTES, Mark, Page, Passage, Published, Source};
use crate::pool::checkpoint::CheckpointState;
use crate::pool::command::{Append, Claim, Record};
use crate::pool::durable::journal::Journal;
use crate::pool::wire::Wire;

/// About what a page takes at the engine beside its own bytes.
const PAGE_OVERHEAD_BYTES: usize = 200;

/// A generation ends when it has this many more bytes than its first page. So discarded chunks cannot pile up.
const MAX_GENERATION_BYTES: usize = 2 * MAX_OUTPUT_BYTES;

/// Each waking reads all pages, so a task with this many begins a new generation when it is suspended.
const MAX_PAGES_WHILE_SUSPENDED: u32 = 32;

/// Why a page is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flush {
    /// To store what is new.
    Changes,
    /// The task is about to be suspended.
    Suspension,
    /// The task is about to end.
    End,
}

/// A write would make the output, or the published values, so large.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TooLarge(pub usize);

/// What the engine has, or is about to get.
#[derive(Debug, Default)]
struct Sent {
    generation: u32,
    pages: u32,
    /// Of the pages behind the first.
    bytes: usize,
    /// How many chunks and marks have not changed since the last page.
    chunks: usize,
    marks: usize,
    /// The fence of that page.
    fence: u64,
}

/// The chunks outside of steps that earlier runs have written, and this one has not.
#[derive(Debug, Default)]
struct Earlier {
    /// Their texts in order, by their [`Source::cursor`].
    texts: BTreeMap<u64, VecDeque<Bytes>>,
    /// The mark behind them.
    mark: Mark,
}

/// The output and the published values of a task, as its run knows them.
#[derive(Debug, Default)]
pub struct Writer {
    chunks: Vec<Chunk>,
    bytes: usize,
    marks: Vec<Mark>,
    /// How many chunks are outside of steps, and how many of those a stored checkpoint follows.
    outside: u32,
    confirmed: u32,
    earlier: Earlier,
    published: BTreeMap<SmolStr, Bytes>,
    has_new_output: bool,
    has_new_values: bool,
    sent: Sent,
}

impl Writer {
    /// The writer of a later run. `stored` begins with page 0.
    #[must_use]
    pub fn resume(stored: &Pages, published: Published, journal: &Journal) -> Self {
        let mut writer = Self { published: published.into_iter().collect(), ..Self::default() };
        for page in &stored.pages {
            writer.chunks.truncate(page.start as usize);
            writer.chunks.extend(page.chunks());
            writer.marks.truncate(page.first_mark as usize);
            writer.marks.extend_from_slice(&page.marks);
        }
        writer.count_chunks();
        writer.sent = Sent {
            generation: stored.generation,
            pages: stored.pages.len() as u32,
            bytes: stored.pages.iter().skip(1).map(|page| PAGE_OVERHEAD_BYTES + page.encode().len()).sum(),
            chunks: writer.chunks.len(),
            marks: writer.marks.len(),
            fence: stored.pages.last().map_or(0, |page| page.fence),
        };
        writer.discard_unconfirmed(journal);
        writer.earlier.mark = writer.marks.last().cloned().unwrap_or_default();
        for chunk in writer.chunks.iter().filter(|chunk| !chunk.source.is_step) {
            writer.earlier.texts.entry(chunk.source.cursor).or_default().push_back(chunk.text.clone());
        }
        writer
    }

    /// Whether the task has no pages, and needs none.
    #[must_use]
    pub const fn is_unused(&self) -> bool {
        self.sent.pages == 0 && !self.has_changes()
    }

    /// Whether it has something that no page has.
    #[must_use]
    pub const fn has_changes(&self) -> bool {
        self.has_new_output || self.has_new_values
    }

    /// Adds a chunk, unless it is outside of steps and an earlier run has written it.
    ///
    /// # Errors
    /// Above [`MAX_OUTPUT_BYTES`].
    pub fn write(&mut self, step: Option<SmolStr>, text: Bytes, journal: &Journal) -> Result<(), TooLarge> {
        let source = match step {
            Some(step) => Source { is_step: true, step, cursor: 0 },
            None => Source { cursor: journal.replay.cursor(), ..Source::default() },
        };
        if text.is_empty() || (!source.is_step && self.earlier.take(source.cursor, &text, journal)) {
            return Ok(());
        }
        let chunk = Chunk::behind(self.hash_before(self.chunks.len()), source, text);
        let bytes = self.bytes + chunk.bytes();
        if bytes > MAX_OUTPUT_BYTES {
            return Err(TooLarge(bytes));
        }
        self.bytes = bytes;
        self.outside += u32::from(!chunk.source.is_step);
        self.chunks.push(chunk);
        self.has_new_output = true;
        Ok(())
    }

    /// Sets a value. A replay does not take it back to an older one.
    ///
    /// # Errors
    /// Above [`MAX_PUBLISHED_BYTES`].
    pub fn publish(&mut self, name: &str, value: Bytes, is_replaying: bool) -> Result<(), TooLarge> {
        if self.published.get(name).is_some_and(|known| is_replaying || *known == value) {
            return Ok(());
        }
        let others = self.published.iter().filter(|(other, _)| *other != name);
        let bytes =
            name.len() + value.len() + others.map(|(name, value)| name.len() + value.len()).sum::<usize>();
        if bytes > MAX_PUBLISHED_BYTES {
            return Err(TooLarge(bytes));
        }
        self.published.insert(name.into(), value);
        self.has_new_values = true;
        Ok(())
    }

    /// To be called before this checkpoint is stored. The result is for [`Writer::confirm`].
    pub fn mark_checkpoint(&mut self, record: &Record) -> u32 {
        let value_hash = if record.replaces { hash::stable(&record.new.value) } else { 0 };
        self.add_mark(Mark { checkpoint: record.name.clone(), value_hash, ..Mark::default() });
        self.outside
    }

    /// The checkpoint of a mark is stored.
    pub fn confirm(&mut self, chunks: u32) {
        self.confirmed = self.confirmed.max(chunks);
    }

    /// To be called before the task is suspended.
    pub fn mark_suspension(&mut self, journal: &Journal) {
        if let Some(checkpoint) = journal.newest_checkpoint() {
            self.add_mark(Mark { checkpoint: checkpoint.clone(), is_suspension: true, ..Mark::default() });
        }
    }

    fn add_mark(&mut self, mark: Mark) {
        if self.confirmed < self.outside {
            self.marks.push(Mark { chunks: self.outside, ..mark });
            self.has_new_output = true;
        }
    }

    /// Discards the chunks of a try that has not succeeded.
    pub fn discard_step(&mut self, name: &str) {
        self.discard(|source| source.is_step && source.step == name);
    }

    /// Discards the chunks of all steps that are not done.
    pub fn discard_unfinished_steps(&mut self, journal: &Journal) {
        let is_done = |name: &str| {
            journal.get(name).is_some_and(|stored| stored.checkpoint.state == CheckpointState::Done)
        };
        self.discard(|source| source.is_step && !is_done(&source.step));
    }

    /// Discards all that another run would write again.
    pub fn discard_unconfirmed(&mut self, journal: &Journal) {
        self.discard_unfinished_steps(journal);
        let is_stored = |mark: &Mark| {
            let stored = journal.get(&mark.checkpoint);
            stored
                .is_some_and(|stored| mark.value_hash == 0 || mark.value_hash == hash::stable(&stored.value))
        };
        let marks = self.marks.iter().rposition(is_stored).map_or(0, |last| last + 1);
        // Such a mark would count later, when its checkpoint is stored behind other chunks.
        self.has_new_output |= marks < self.marks.len();
        self.marks.truncate(marks);
        self.sent.marks = self.sent.marks.min(marks);
        let confirmed = self.marks.last().map_or(0, |mark| mark.chunks);
        self.confirmed = confirmed;
        let mut outside = 0;
        self.discard(|source| {
            outside += u32::from(!source.is_step);
            !source.is_step && outside > confirmed
        });
    }

    /// The next page writes the chunks behind the first discarded one again.
    fn discard(&mut self, mut is_discarded: impl FnMut(&Source) -> bool) {
        let Some(first) = self.chunks.iter().position(|chunk| is_discarded(&chunk.source)) else { return };
        for Chunk { source, text, .. } in self.chunks.split_off(first).into_iter().skip(1) {
            if !is_discarded(&source) {
                self.chunks.push(Chunk::behind(self.hash_before(self.chunks.len()), source, text));
            }
        }
        self.count_chunks();
        self.sent.chunks = self.sent.chunks.min(first);
        self.has_new_output = true;
    }

    fn count_chunks(&mut self) {
        self.bytes = self.chunks.iter().map(Chunk::bytes).sum();
        self.outside = self.chunks.iter().filter(|chunk| !chunk.source.is_step).count() as u32;
    }

    fn hash_before(&self, index: usize) -> u64 {
        self.chunks[..index].last().map_or(0, |chunk| chunk.hash)
    }

    /// The command that stores the next page, if one is needed. After a failure of that, the writer must not be used.
    pub fn next_page(&mut self, claim: Claim, flush: Flush) -> Option<Append> {
        let begins_generation = match flush {
            Flush::Changes => self.sent.bytes > MAX_GENERATION_BYTES,
            Flush::Suspension => self.sent.pages >= MAX_PAGES_WHILE_SUSPENDED,
            // A task may be kept for long, and pages of a few words take several times the space of their text.
            Flush::End => self.sent.bytes > self.bytes,
        };
        let confirms_end = flush == Flush::End && self.sent.pages > 0 && self.sent.fence != claim.fence;
        if !(self.has_changes() || begins_generation || confirms_end) {
            return None;
        }
        if begins_generation {
            self.sent = Sent { generation: self.sent.generation + 1, ..Sent::default() };
        }
        let page = self.unsent(claim.fence).encode();
        let Sent { generation, pages: number, bytes, .. } = self.sent;
        self.sent = Sent {
            generation,
            pages: number + 1,
            bytes: if number == 0 { 0 } else { bytes + PAGE_OVERHEAD_BYTES + page.len() },
            chunks: self.chunks.len(),
            marks: self.marks.len(),
            fence: claim.fence,
        };
        let published = self.has_new_values.then(|| Published::from_iter(self.published.clone()).encode());
        self.has_new_output = false;
        self.has_new_values = false;
        Some(Append { claim, generation, number, page, published: published.unwrap_or_default() })
    }

    fn unsent(&self, fence: u64) -> Page {
        let rows = self.chunks[self.sent.chunks..].chunk_by(|chunk, next| chunk.source == next.source);
        let passage = |row: &[Chunk]| Passage {
            source: row[0].source.clone(),
            texts: row.iter().map(|chunk| chunk.text.clone()).collect(),
        };
        Page {
            fence,
            start: self.sent.chunks as u32,
            hash: self.hash_before(self.sent.chunks),
            first_mark: self.sent.marks as u32,
            marks: self.marks[self.sent.marks..].to_vec(),
            passages: rows.map(passage).collect(),
        }
    }
}

impl Earlier {
    /// Returns whether a chunk is a repeat. That is so if its text is known, or if the replay has not reached the mark yet: a text may
    /// have the time in it.
    fn take(&mut self, cursor: u64, text: &Bytes, journal: &Journal) -> bool {
        let Some(texts) = self.texts.get_mut(&cursor) else { return false };
        let is_before_mark = self.mark.is_suspension || !journal.replay.has_begun(&self.mark.checkpoint);
        let place = texts.iter().position(|known| known == text);
        // A changed text stands for the next known one, which must not hide a new chunk later.
        let place = place.or_else(|| (is_before_mark && journal.is_replaying()).then_some(0));
        place.and_then(|place| texts.remove(place)).is_some()
    }
}

//! The output of a run: which chunks count, and which page is stored next.
//!
//! A chunk of a step counts if that step is done, or has remembered a value behind it.
//! A chunk outside of steps counts if a checkpoint has followed it, or its run ends the task.
//! A replay writes such chunks again. That is silent if the text is the same, and otherwise the new text takes the place of the old one.
//! A chunk *beside* a step was written outside of steps while that step ran. It may come from a callback of the step, which no replay
//! calls. So it stays if the step is done, whether a replay writes it again or not.
//! Relies on: each page is stored before the next one, and before the checkpoint or the end that follows it.

use std::collections::BTreeMap;
use std::ops::Range;

use bytes::Bytes;
use ponos_model::hash;
use smol_str::SmolStr;

use super::reader::Pages;
use super::values::Values;
use super::{Chunk, MAX_OUTPUT_BYTES, Mark, Page, Passage, Published, PublishedValue, Source, TooLarge};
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

/// Where in its handler a chunk is written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Place {
    /// Inside this step.
    Step(SmolStr),
    /// Outside of steps, while this one runs.
    Beside(SmolStr),
    /// While no step runs.
    Outside,
}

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

/// The output and the published values of a task, as its run knows them.
#[derive(Debug, Default)]
pub struct Writer {
    chunks: Vec<Chunk>,
    bytes: usize,
    marks: Vec<Mark>,
    /// How many chunks are outside of steps, and how many of those a stored checkpoint follows.
    outside: u32,
    confirmed: u32,
    /// How many chunks each step has.
    of_steps: BTreeMap<SmolStr, u32>,
    /// The chunks of earlier runs that this one has not passed yet.
    unreplayed: Range<usize>,
    /// None of them before this index is a chunk of a step. It saves a search for each chunk.
    next_step: usize,
    /// The texts that earlier runs have written beside steps, and this one has not.
    unreplayed_beside_steps: Vec<Bytes>,
    values: Values,
    has_new_output: bool,
    sent: Sent,
}

/// Whether the checkpoint of a mark is stored, with its value.
fn is_stored(mark: &Mark, journal: &Journal) -> bool {
    let stored = journal.get(&mark.checkpoint);
    stored.is_some_and(|stored| mark.value_hash == 0 || mark.value_hash == hash::stable(&stored.value))
}

impl Writer {
    /// The writer of a later run. `stored` begins with page 0.
    #[must_use]
    pub fn resume(stored: &Pages, published: Published, journal: &Journal) -> Self {
        let mut writer = Self { values: Values::new(published), ..Self::default() };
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
        writer.discard(|_, source| source.is_beside_step() && !journal.is_done(&source.step));
        let beside_steps = writer.chunks.iter().filter(|chunk| chunk.source.is_beside_step());
        writer.unreplayed_beside_steps = beside_steps.map(|chunk| chunk.text.clone()).collect();
        writer.unreplayed = 0..writer.chunks.len();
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
        self.has_new_output || self.values.has_changes
    }

    /// Adds a chunk, unless it is outside of steps and an earlier run has written it.
    ///
    /// # Errors
    /// Above [`MAX_OUTPUT_BYTES`].
    pub fn write(&mut self, origin: Place, text: Bytes, journal: &Journal) -> Result<(), TooLarge> {
        let mut source = match &origin {
            Place::Step(step) => Source { is_step: true, step: step.clone(), cursor: 0 },
            Place::Outside | Place::Beside(_) => {
                Source { cursor: journal.replay.cursor(), ..Source::default() }
            }
        };
        if text.is_empty() {
            return Ok(());
        }
        let mut place = self.chunks.len();
        if !source.is_step {
            self.pass_finished_steps(&source, journal);
            if self.replays(&source, &text, journal) || self.replays_beside_step(&text, journal) {
                return Ok(());
            }
            place = self.make_room(&source, journal);
            if let Place::Beside(step) = origin {
                source.step = step;
            }
        } else if !self.unreplayed.is_empty() && !self.may_skip_rounds(journal) {
            place = self.place_of_step(journal);
        }
        let chunk = Chunk::behind(self.hash_before(place), source, text);
        let bytes = self.bytes + chunk.bytes();
        if bytes > MAX_OUTPUT_BYTES {
            return Err(TooLarge(bytes));
        }
        self.has_new_output = true;
        if place < self.chunks.len() {
            self.insert(place, chunk);
            return Ok(());
        }
        self.bytes = bytes;
        self.outside += u32::from(!chunk.source.is_step);
        if chunk.source.is_step {
            *self.of_steps.entry(chunk.source.step.clone()).or_default() += 1;
        }
        self.chunks.push(chunk);
        Ok(())
    }

    /// Passes the chunks of the steps whose results the handler has got. What it has not written again before them is discarded.
    fn pass_finished_steps(&mut self, source: &Source, journal: &Journal) {
        let Range { start, end } = self.unreplayed;
        self.next_step = self.next_step.max(start);
        while let Some(Chunk { source, .. }) = self.chunks[..end].get(self.next_step) {
            if source.is_step && !journal.replay.has_finished(&source.step) {
                break;
            }
            self.next_step += 1;
            if source.is_step {
                self.unreplayed.start = self.next_step;
            }
        }
        let passed = start..self.unreplayed.start;
        if self.chunks[passed.clone()].iter().any(|chunk| chunk.source == *source) {
            self.discard(|index, other| passed.contains(&index) && other == source);
        }
    }

    /// Passes the next chunk that an earlier run has written at this place, if it has the same text.
    fn replays(&mut self, source: &Source, text: &Bytes, journal: &Journal) -> bool {
        let next = self.unreplayed.clone().find(|index| self.chunks[*index].source == *source);
        let Some(index) = next.filter(|index| self.chunks[*index].text == *text) else { return false };
        let is_ahead = |chunk: &Chunk| chunk.source.is_step && !journal.replay.has_begun(&chunk.source.step);
        if self.chunks[self.unreplayed.start..index].iter().any(is_ahead) && !self.may_skip_rounds(journal) {
            return false;
        }
        self.unreplayed.start = index + 1;
        true
    }

    /// Whether an earlier run has written this text beside a step. A replay has that step at once, so the place may differ.
    fn replays_beside_step(&mut self, text: &Bytes, journal: &Journal) -> bool {
        let texts = &mut self.unreplayed_beside_steps;
        let found = journal.is_replaying().then(|| texts.iter().position(|known| known == text)).flatten();
        found.map(|index| texts.remove(index)).is_some()
    }

    /// Whether a chunk was written beside this step.
    #[must_use]
    pub fn has_chunks_beside(&self, step: &str) -> bool {
        self.chunks.iter().any(|chunk| chunk.source.is_beside_step() && chunk.source.step == step)
    }

    /// Discards what earlier runs have written in the place of a new chunk outside of steps, and returns that place.
    fn make_room(&mut self, source: &Source, journal: &Journal) -> usize {
        // A loop that goes on at a remembered value does not write its earlier rounds again, so they have to stay.
        let may_skip = self.may_skip_rounds(journal);
        if self.unreplayed.is_empty() || (may_skip && source.cursor == 0) {
            return self.chunks.len();
        }
        let Range { start, end } = self.unreplayed;
        let is_passed = |chunk: &Chunk| chunk.source.is_step && journal.replay.has_begun(&chunk.source.step);
        let passed =
            self.chunks[start..end].iter().rposition(is_passed).map_or(start, |last| start + last + 1);
        let is_ahead = |chunk: &Chunk| chunk.source == *source || (!may_skip && journal.is_replaying());
        let place = self.chunks[passed..end].iter().position(is_ahead).map_or(end, |first| passed + first);
        let replaced = self.chunks[place..end].iter().take_while(|chunk| chunk.source == *source).count();
        self.unreplayed.start = place + replaced;
        self.discard(|index, other| (start..place + replaced).contains(&index) && other == source);
        if self.unreplayed.is_empty() { self.chunks.len() } else { self.unreplayed.start }
    }

    /// The place of a step's new chunk. A step that an operator has made run again comes before those that follow it.
    fn place_of_step(&mut self, journal: &Journal) -> usize {
        self.pass_finished_steps(&Source::default(), journal);
        match self.chunks[..self.unreplayed.end].get(self.next_step) {
            Some(next) if !journal.replay.has_begun(&next.source.step) => return self.unreplayed.start,
            None if !self.unreplayed.is_empty() => self.end_replay(journal),
            _ => {}
        }
        self.chunks.len()
    }

    fn may_skip_rounds(&self, journal: &Journal) -> bool {
        journal.replay.cursor() != 0
            || (!journal.is_workflow && self.marks.iter().any(|mark| mark.value_hash != 0))
    }

    /// Puts a chunk before the unreplayed ones.
    fn insert(&mut self, place: usize, chunk: Chunk) {
        let outside_before = self.chunks[..place].iter().filter(|chunk| !chunk.source.is_step).count() as u32;
        let is_outside = !chunk.source.is_step;
        self.chunks.insert(place, chunk);
        self.unreplayed = place + 1..self.unreplayed.end + 1;
        self.recount_marks(|chunks| chunks + u32::from(is_outside && chunks > outside_before));
        self.note_change_from(place);
    }

    /// To be called when a run has got as far as it can. Discards what earlier runs have written outside of steps beyond its own text.
    pub fn end_replay(&mut self, journal: &Journal) {
        if !self.may_skip_rounds(journal) {
            let unreplayed = self.unreplayed.clone();
            self.discard(|index, source| source.step.is_empty() && unreplayed.contains(&index));
        }
    }

    /// Sets a value. `replay` is the journal of a run that is still replaying: its values count from [`Writer::end_replay_of_values`] on.
    ///
    /// # Errors
    /// Above [`MAX_PUBLISHED_BYTES`](super::MAX_PUBLISHED_BYTES).
    pub fn publish(&mut self, value: PublishedValue, replay: Option<&Journal>) -> Result<(), TooLarge> {
        self.values.publish(value, replay)
    }

    /// To be called when a run has caught up with the earlier ones.
    pub fn end_replay_of_values(&mut self) {
        self.values.end_replay();
    }

    /// To be called before this checkpoint is stored. The result is for [`Writer::confirm`].
    pub fn mark_checkpoint(&mut self, record: &Record) -> u32 {
        let value_hash = if record.replaces { hash::stable(&record.new.value) } else { 0 };
        self.add_mark(Mark { checkpoint: record.name.clone(), value_hash, ..Mark::default() });
        self.outside
    }

    /// To be called before a step remembers this value. If that is stored, the chunks of the step so far stay.
    pub fn mark_round(&mut self, step: SmolStr, checkpoint: &str, value: &[u8]) {
        if let Some(&step_chunks) = self.of_steps.get(&step) {
            let value_hash = hash::stable(value);
            self.marks.push(Mark {
                chunks: self.outside,
                checkpoint: checkpoint.into(),
                value_hash,
                step,
                step_chunks,
            });
            self.has_new_output = true;
        }
    }

    /// The checkpoint of a mark is stored.
    pub fn confirm(&mut self, chunks: u32) {
        self.confirmed = self.confirmed.max(chunks);
    }

    /// To be called before the task is suspended.
    pub fn mark_suspension(&mut self, journal: &Journal) {
        self.end_replay(journal);
        if let Some(checkpoint) = journal.newest_checkpoint() {
            self.add_mark(Mark { checkpoint: checkpoint.clone(), ..Mark::default() });
        }
    }

    fn add_mark(&mut self, mark: Mark) {
        if self.confirmed < self.outside {
            self.marks.push(Mark { chunks: self.outside, ..mark });
            self.has_new_output = true;
        }
    }

    /// Discards the chunks of a try that has not succeeded.
    pub fn discard_step(&mut self, name: &str, journal: &Journal) {
        self.discard_tries(journal, |step| step == name);
    }

    /// Discards the chunks of all steps that are not done.
    pub fn discard_unfinished_steps(&mut self, journal: &Journal) {
        self.discard_tries(journal, |step| !journal.is_done(step));
    }

    /// Discards what some steps have written since they last remembered a value.
    fn discard_tries(&mut self, journal: &Journal, has_failed: impl Fn(&str) -> bool) {
        let rounds = self.marks.iter().filter(|mark| mark.step_chunks > 0 && is_stored(mark, journal));
        let mut staying: BTreeMap<_, _> = rounds.map(|mark| (mark.step.clone(), mark.step_chunks)).collect();
        self.discard(|_, source| match staying.get_mut(&source.step) {
            Some(count @ 1..) if source.is_step => {
                *count -= 1;
                false
            }
            _ => source.is_step && has_failed(&source.step),
        });
    }

    /// Discards all that another run would write again.
    pub fn discard_unconfirmed(&mut self, journal: &Journal) {
        self.discard_unfinished_steps(journal);
        let marks = self.marks.iter().rposition(|mark| is_stored(mark, journal)).map_or(0, |last| last + 1);
        // Such a mark would count later, when its checkpoint is stored behind other chunks.
        self.has_new_output |= marks < self.marks.len();
        self.marks.truncate(marks);
        self.sent.marks = self.sent.marks.min(marks);
        let confirmed = self.marks.last().map_or(0, |mark| mark.chunks);
        self.confirmed = confirmed;
        let mut outside = 0;
        self.discard(|_, source| {
            outside += u32::from(!source.is_step);
            !source.is_step && outside > confirmed
        });
    }

    fn discard(&mut self, mut is_discarded: impl FnMut(usize, &Source) -> bool) {
        let mut discarded = Vec::new();
        // Their numbers among the chunks outside of steps.
        let mut discarded_outside = Vec::new();
        let mut index = 0;
        let mut outside = 0;
        self.chunks.retain(|Chunk { source, .. }| {
            let stays = !is_discarded(index, source);
            if !stays {
                discarded.push(index);
                discarded_outside.extend((!source.is_step).then_some(outside));
            }
            index += 1;
            outside += u32::from(!source.is_step);
            stays
        });
        let Some(&first) = discarded.first() else { return };
        let moved = |index: usize| index - discarded.partition_point(|gone| *gone < index);
        self.unreplayed = moved(self.unreplayed.start)..moved(self.unreplayed.end);
        self.recount_marks(|chunks| chunks - discarded_outside.partition_point(|gone| *gone < chunks) as u32);
        self.note_change_from(first);
    }

    /// Changes each count of chunks outside of steps.
    fn recount_marks(&mut self, new_count: impl Fn(u32) -> u32) {
        self.confirmed = new_count(self.confirmed);
        for (number, mark) in self.marks.iter_mut().enumerate() {
            if new_count(mark.chunks) != mark.chunks {
                mark.chunks = new_count(mark.chunks);
                self.sent.marks = self.sent.marks.min(number);
            }
        }
    }

    /// The next page writes the chunks from this one on again.
    fn note_change_from(&mut self, first: usize) {
        for index in first..self.chunks.len() {
            let Chunk { source, text, .. } = self.chunks[index].clone();
            self.chunks[index] = Chunk::behind(self.hash_before(index), source, text);
        }
        self.count_chunks();
        self.next_step = 0;
        self.sent.chunks = self.sent.chunks.min(first);
        self.has_new_output = true;
    }

    fn count_chunks(&mut self) {
        self.bytes = self.chunks.iter().map(Chunk::bytes).sum();
        self.outside = self.chunks.iter().filter(|chunk| !chunk.source.is_step).count() as u32;
        self.of_steps.clear();
        for chunk in self.chunks.iter().filter(|chunk| chunk.source.is_step) {
            *self.of_steps.entry(chunk.source.step.clone()).or_default() += 1;
        }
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
        self.has_new_output = false;
        Some(Append { claim, generation, number, page, published: self.values.take_changes() })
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

//! What a reader gets from the pages behind its cursor.

use std::fmt;
use std::str::FromStr;

use bytes::Bytes;
use smol_str::SmolStr;

use super::{Chunk, Page};

/// The position of a reader. Its chunks and its hash say what the reader has; the other fields say where to find the rest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct Cursor {
    /// The [order](crate::pool::records::Head::order) of the task.
    pub order: u64,
    /// The generation of the pages.
    pub generation: u32,
    /// The number of the last page that was read.
    pub page: u32,
    /// How many chunks the reader has.
    pub chunks: u32,
    /// Their hash.
    pub hash: u64,
}

impl fmt::Display for Cursor {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { order, generation, page, chunks, hash } = self;
        write!(out, "{order:x}-{generation:x}-{page:x}-{chunks:x}-{hash:016x}")
    }
}

impl FromStr for Cursor {
    type Err = ();

    /// Empty text is the start.
    fn from_str(text: &str) -> Result<Self, ()> {
        const HASH_DIGITS: usize = 16;
        let fields: Vec<_> = text.trim().split('-').collect();
        let wide = |digits| u64::from_str_radix(digits, 16).map_err(drop);
        let narrow = |digits| u32::from_str_radix(digits, 16).map_err(drop);
        match fields[..] {
            [""] => Ok(Self::default()),
            [order, generation, page, chunks, hash] if hash.len() == HASH_DIGITS => Ok(Self {
                order: wide(order)?,
                generation: narrow(generation)?,
                page: narrow(page)?,
                chunks: narrow(chunks)?,
                hash: wide(hash)?,
            }),
            _ => Err(()),
        }
    }
}

/// A change of a reader's list of chunks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// The text of the next chunk. Without one, the reader discards the chunks from `index` on.
    pub text: Option<Bytes>,
    /// The index of that chunk.
    pub index: u32,
    /// The step that has written it.
    pub step: Option<SmolStr>,
    /// The position behind this item.
    pub cursor: Cursor,
}

/// The end of the list of chunks, as some pages in a row show it.
struct Tail {
    /// The position before its first chunk.
    start: Cursor,
    /// Each chunk with the number of its page.
    chunks: Vec<(u32, Chunk)>,
}

impl Tail {
    fn apply(&mut self, number: u32, page: &Page) {
        if page.start <= self.start.chunks {
            self.start = Cursor { page: number, chunks: page.start, hash: page.hash, ..self.start };
        }
        self.chunks.truncate((page.start - self.start.chunks) as usize);
        self.chunks.extend(page.chunks().map(|chunk| (number, chunk)));
    }

    /// The position behind so many chunks of the whole list.
    fn position(&self, chunks: u32) -> Option<Cursor> {
        let Some(last) = chunks.checked_sub(self.start.chunks)?.checked_sub(1) else {
            return Some(self.start);
        };
        let (page, chunk) = self.chunks.get(last as usize)?;
        Some(Cursor { page: *page, chunks, hash: chunk.hash, ..self.start })
    }

    fn contains(&self, cursor: Cursor) -> bool {
        self.position(cursor.chunks).is_some_and(|position| position.hash == cursor.hash)
    }

    fn end(&self) -> u32 {
        self.start.chunks + self.chunks.len() as u32
    }
}

/// Pages in a row, up to the last one of a task.
#[derive(Clone, Debug, Default)]
pub struct Pages {
    /// The [order](crate::pool::records::Head::order) of the task.
    pub order: u64,
    /// Their generation.
    pub generation: u32,
    /// The number of the first.
    pub first: u32,
    /// The pages.
    pub pages: Vec<Page>,
}

impl Pages {
    /// Discards all output unless the run with this fence has confirmed it. A worker of release 0.4.0 ends a task without that.
    pub fn require_end_by(&mut self, fence: u64) {
        if self.pages.last().is_some_and(|page| page.fence != fence) {
            self.pages.push(Page { fence, ..Page::default() });
        }
    }

    /// The items behind a cursor, and the position behind all pages. `None` if that needs the pages from number 0 on.
    #[must_use]
    pub fn read(&self, after: Cursor) -> Option<(Vec<Item>, Cursor)> {
        let Self { order, generation, first, .. } = *self;
        let unknown = if first == 0 { 0 } else { self.pages.first()?.start };
        let start = Cursor { order, generation, page: first, chunks: unknown, hash: 0 };
        let mut tail = Tail { start, chunks: Vec::new() };
        // How many of the reader's chunks no page has replaced; unknown until a page shows that the reader had that list.
        let mut kept = None;
        for (number, page) in (first..).zip(&self.pages) {
            tail.apply(number, page);
            kept = if tail.contains(after) {
                Some(after.chunks)
            } else {
                kept.map(|kept: u32| kept.min(page.start))
            };
        }
        let kept = kept.or_else(|| (first == 0).then_some(0))?;
        let mut items = Vec::new();
        if kept < after.chunks {
            items.push(Item { text: None, index: kept, step: None, cursor: tail.position(kept)? });
        }
        for index in kept..tail.end() {
            let (_, Chunk { source, text, .. }) = &tail.chunks[(index - tail.start.chunks) as usize];
            let step = source.is_step.then(|| source.step.clone());
            items.push(Item { text: Some(text.clone()), index, step, cursor: tail.position(index + 1)? });
        }
        let last_page = first + self.pages.len().saturating_sub(1) as u32;
        Some((items, Cursor { page: last_page, ..tail.position(tail.end())? }))
    }
}

//! A scan of a map across the calls of a program. All its state is in the text of its cursor.

use std::fmt;

use ponos_engine::paged::{self, Cursor};
use ponos_engine::{MapEngine, Scanned};
use ponos_model::error::{Error, Result, quoted};

/// A scan in progress.
#[derive(Default)]
pub(super) struct Search {
    cursor: Cursor,
    /// The revision of the map at the first page; 0 if that is not known.
    revision: u64,
    /// How many stored fields it has seen.
    fields: u64,
    restarts: u64,
    pub(super) is_done: bool,
}

impl Search {
    pub(super) fn resume(cursor: &str) -> Result<Self> {
        let numbers: Option<Vec<u64>> = cursor.split('-').map(|number| number.parse().ok()).collect();
        match numbers.unwrap_or_default()[..] {
            // The beginning, or a cursor of release 0.2.0.
            [offset] => Ok(Self { cursor: Cursor { offset, process: 0 }, ..Self::default() }),
            [offset, process, revision, fields, restarts] => {
                Ok(Self { cursor: Cursor { offset, process }, revision, fields, restarts, is_done: false })
            }
            _ => Err(Error::invalid(format!("{} is not the cursor of a page", quoted(cursor)))),
        }
    }

    /// About `most` more entries of a map that is at `revision`. After an interruption these are its first ones again.
    pub(super) async fn next(&mut self, map: &dyn MapEngine, revision: u64, most: usize) -> Result<Scanned> {
        loop {
            if self.cursor.offset == 0 {
                self.revision = revision;
            }
            match self.advance(map, most).await {
                Err(error) if paged::is_interrupted(&error) && self.restarts < paged::ATTEMPTS.into() => {
                    *self = Self { restarts: self.restarts + 1, ..Self::default() };
                }
                entries => return entries,
            }
        }
    }

    async fn advance(&mut self, map: &dyn MapEngine, most: usize) -> Result<Scanned> {
        let page = map.page(self.cursor, Some(most)).await?;
        self.fields = self.fields.saturating_add(page.fields);
        if let Some(next) = page.next {
            self.cursor = next;
            return Ok(page.entries);
        }
        if page.census.as_ref().is_some_and(|census| census.positions.end().revision < self.revision) {
            return Err(Error::unavailable(
                "the map was deleted or has lost changes during the search: begin it again",
            ));
        }
        // The counts can be compared only if nobody has written meanwhile.
        if let Some(census) = page.census
            && census.positions.end().revision == self.revision
            && census.fields != self.fields
        {
            return Err(paged::interrupted("the pages do not add up to the server's count"));
        }
        self.is_done = true;
        Ok(page.entries)
    }
}

impl fmt::Display for Search {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { cursor: Cursor { offset, process }, revision, fields, restarts, .. } = self;
        write!(out, "{offset}-{process}-{revision}-{fields}-{restarts}")
    }
}

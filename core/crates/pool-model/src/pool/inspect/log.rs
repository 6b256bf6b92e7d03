//! The log lines of a task. They are one part of it, of bounded size: the number of dropped lines, then each line with its length.

use bytes::{Buf, Bytes};

use crate::pool::wire::{Wire, structs};

/// The most bytes of a line's text.
pub const LONGEST_LINE: usize = 2_000;

/// The most bytes of all lines.
pub const LOG_BYTES: usize = 32 << 10;

structs! {
    /// A line.
    pub struct LogEntry {
        /// When it was written.
        pub at: u64,
        /// Which start of the task has written it.
        pub start: u32,
        /// Its number in that run. So equal lines differ, and a repeated request can be recognised.
        pub number: u32,
        /// Its text.
        pub text: Bytes,
    }
}

/// Adds an encoded line to the stored ones, unless it is there, and drops the oldest.
#[must_use]
pub fn append(stored: Option<Bytes>, line: &Bytes) -> Bytes {
    let mut stored = stored.unwrap_or_default();
    let mut dropped = stored.try_get_u32().unwrap_or_else(|_| {
        stored.clear();
        0
    });
    let line = line.encode();
    let is_repeated = stored.windows(line.len()).any(|known| known == line);
    let mut lines = if is_repeated { stored } else { [stored, line].concat().into() };
    while lines.len() > LOG_BYTES {
        let length = lines.get_u32() as usize;
        lines.advance(length.min(lines.len()));
        dropped = dropped.saturating_add(1);
    }
    [dropped.encode(), lines].concat().into()
}

/// How many lines were dropped, and the others, oldest first.
#[must_use]
pub fn read(mut stored: Bytes) -> (u32, Vec<LogEntry>) {
    let dropped = u32::read(&mut stored).unwrap_or(0);
    let lines = std::iter::from_fn(|| Bytes::read(&mut stored));
    (dropped, lines.filter_map(LogEntry::decode).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_lines_are_kept_once_and_the_others_are_counted() {
        let mut stored = None;
        for number in (0..100).flat_map(|number| [number; 2]) {
            let line = LogEntry { number, text: vec![b'x'; 1_000].into(), ..LogEntry::default() };
            stored = Some(append(stored, &line.encode()));
        }
        let (dropped, lines) = read(stored.unwrap());
        assert_eq!(dropped, 68);
        assert!(lines.iter().map(|line| line.number).eq(68..100));
    }
}

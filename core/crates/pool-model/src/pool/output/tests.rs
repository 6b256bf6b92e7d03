//! Random writes, discards and lost pages, against a plain list of texts.

use ponos_model::hash::mix;

use super::reader::{Cursor, Pages};
use super::writer::{Flush, Place, Writer};
use super::{MAX_OUTPUT_BYTES, Page};
use crate::pool::command::Claim;
use crate::pool::durable::journal::Journal;
use crate::pool::wire::Wire;

fn store(writer: &mut Writer, stored: &mut Pages, flush: Flush) {
    let Some(append) = writer.next_page(Claim::default(), flush) else { return };
    if append.generation != stored.generation {
        *stored = Pages { generation: append.generation, ..Pages::default() };
    }
    assert_eq!(append.number as usize, stored.pages.len());
    stored.pages.push(Page::decode(append.page).unwrap());
}

#[derive(Clone, Default)]
struct Reader {
    texts: Vec<bytes::Bytes>,
    cursor: Cursor,
}

impl Reader {
    /// Reads as a client does. Returns its state behind each item.
    fn read(&mut self, stored: &Pages) -> Vec<Self> {
        let first = if self.cursor.generation == stored.generation { self.cursor.page } else { 0 };
        let pages = stored.pages.iter().skip(first as usize).cloned().collect();
        let near = Pages { first, pages, ..stored.clone() }.read(self.cursor);
        let (items, end) = near.or_else(|| stored.read(self.cursor)).unwrap();
        let mut states = Vec::new();
        for item in items {
            assert_eq!(item.text.is_some(), item.index as usize == self.texts.len());
            self.texts.truncate(item.index as usize);
            self.texts.extend(item.text);
            self.cursor = item.cursor.to_string().parse().unwrap();
            states.push(self.clone());
        }
        self.cursor = end;
        states
    }
}

#[test]
fn a_reader_gets_the_stored_list_from_every_cursor() {
    let journal = Journal::default();
    for seed in 0..40 {
        let mut writer = Writer::default();
        let mut stored = Pages::default();
        let mut written = Vec::new();
        let mut readers = vec![Reader::default()];
        for turn in 0..60 {
            let chance = mix(seed * 1_000 + turn);
            let step = ["a", "b", "c"][(chance / 16 % 3) as usize];
            match chance % 16 {
                0 | 1 => {
                    writer.discard_step(step, &Journal::default());
                    written.retain(|(other, _)| *other != step);
                }
                // A failover loses pages, and the next run finds that no step is done.
                2 => {
                    stored.pages.truncate(stored.pages.len() / 2);
                    writer = Writer::resume(&stored, Vec::new(), &journal);
                    written.clear();
                }
                _ => {
                    let text = bytes::Bytes::from((chance / 64 % 3).to_string());
                    writer.write(Place::Step(step.into()), text.clone(), &journal).unwrap();
                    written.push((step, text));
                }
            }
            if chance.is_multiple_of(5) {
                continue;
            }
            store(
                &mut writer,
                &mut stored,
                if chance.is_multiple_of(13) { Flush::End } else { Flush::Changes },
            );
            for mut reader in readers.clone() {
                reader.read(&stored);
                assert!(
                    reader.texts.iter().eq(written.iter().map(|(_, text)| text)),
                    "seed {seed}, turn {turn}"
                );
            }
            let states = readers[0].read(&stored);
            readers.extend(states);
        }
    }
}

#[test]
fn a_new_generation_discards_nothing_and_bounds_the_stored_bytes() {
    let journal = Journal::default();
    let mut writer = Writer::default();
    let mut stored = Pages::default();
    let mut reader = Reader::default();
    writer.write(Place::Step("done".into()), "kept".into(), &journal).unwrap();
    for _ in 0..30 {
        writer.write(Place::Step("failing".into()), vec![b'x'; 1 << 20].into(), &journal).unwrap();
        store(&mut writer, &mut stored, Flush::Changes);
        writer.discard_step("failing", &Journal::default());
        assert!(stored.pages.iter().map(|page| page.encode().len()).sum::<usize>() < 3 * MAX_OUTPUT_BYTES);
    }
    store(&mut writer, &mut stored, Flush::Changes);
    assert_eq!(reader.read(&stored).len(), 1);
    store(&mut writer, &mut stored, Flush::End);
    assert_eq!((stored.pages.len(), reader.read(&stored).len()), (1, 0));
}

#[test]
fn a_task_that_another_run_has_ended_without_output_has_none() {
    let mut writer = Writer::default();
    let mut stored = Pages::default();
    let mut reader = Reader::default();
    writer.write(Place::Outside, "half".into(), &Journal::default()).unwrap();
    store(&mut writer, &mut stored, Flush::Changes);
    reader.read(&stored);
    stored.require_end_by(7);
    reader.read(&stored);
    assert_eq!(reader.texts, [""; 0]);
}

#[test]
fn a_cursor_that_was_cut_short_is_refused() {
    let whole = Cursor { order: 5, generation: 1, page: 2, chunks: 3, hash: 4 }.to_string();
    assert!((1..whole.len()).all(|length| whole[..length].parse::<Cursor>().is_err()));
}

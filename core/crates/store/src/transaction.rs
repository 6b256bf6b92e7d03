//! The view that a rule has of the store: a snapshot, and the buffered writes on top of it.
//!
//! Reads cannot fail here, so the rules have no error paths for them. A read that the snapshot refuses looks absent, and fails the
//! whole transaction: whatever the rule has concluded from it is thrown away.

use std::cell::OnceCell;

use bytes::Bytes;
use ponos_model::error::{Error, Result};

use crate::notice::{Event, Notice};
use crate::object::Object;
use crate::rows::{Buffer, Key, Range, Slot, Snapshot, Table, end_of_prefix};

/// When a command runs.
#[derive(Clone, Copy, Debug)]
pub struct Moment {
    /// The engine's clock, in milliseconds since 1970.
    pub now: u64,
    /// A number above 0 that changes whenever the store may have lost commits. Maps and streams then begin a new generation.
    pub run: u64,
}

/// The size of a page of rows. A page ends with the row that reaches one of the two.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limit {
    pub(crate) rows: usize,
    pub(crate) bytes: usize,
}

impl Limit {
    /// This many rows, or fewer if they are large.
    pub(crate) const fn rows(rows: usize) -> Self {
        Self { rows, bytes: 4 << 20 }
    }

    pub(crate) const NONE: Self = Self { rows: usize::MAX, bytes: usize::MAX };
}

/// One command or query in progress. Dropped before it is finished, it leaves nothing.
pub struct Transaction<'a> {
    /// Absent if the buffer is the whole store.
    base: Option<&'a dyn Snapshot>,
    buffer: &'a mut Buffer,
    failure: OnceCell<Error>,
    notices: Vec<Notice>,
    pub(crate) now: u64,
    pub(crate) run: u64,
}

impl<'a> Transaction<'a> {
    /// Runs a rule. If it fails, or one of its reads has, the buffer is as before.
    pub(crate) fn run<T>(
        base: Option<&'a dyn Snapshot>,
        buffer: &'a mut Buffer,
        Moment { now, run }: Moment,
        rule: impl FnOnce(&mut Self) -> Result<T>,
    ) -> Result<(T, Vec<Notice>)> {
        let mut transaction = Self { base, buffer, failure: OnceCell::new(), notices: Vec::new(), now, run };
        let outcome = rule(&mut transaction);
        // The failed read is the cause of whatever else went wrong.
        let answer = transaction.failure.take().map_or(outcome, Err)?;
        transaction.buffer.undo.clear();
        Ok((answer, std::mem::take(&mut transaction.notices)))
    }

    /// Runs a rule that only reads.
    pub fn query<T>(
        snapshot: &dyn Snapshot,
        moment: Moment,
        rule: impl FnOnce(&Transaction<'_>) -> Result<T>,
    ) -> Result<T> {
        let mut buffer = Buffer::default();
        let (answer, _) = Transaction::run(Some(snapshot), &mut buffer, moment, |tx| rule(tx))?;
        Ok(answer)
    }

    /// Takes back all writes and notices so far.
    pub(crate) fn roll_back(&mut self) {
        while let Some((table, key, before)) = self.buffer.undo.pop() {
            self.buffer.replace(table, &key, before);
        }
        self.notices.clear();
    }

    pub(crate) fn tasks_per_sync(&self) -> usize {
        self.base.unwrap_or(self.buffer).tasks_per_sync()
    }

    fn checked<T: Default>(&self, read: Result<T>) -> T {
        read.unwrap_or_else(|error| {
            self.failure.get_or_init(|| error);
            T::default()
        })
    }

    pub(crate) fn get(&self, table: Table, key: &[u8]) -> Option<Bytes> {
        self.read(table, key, Bytes::clone)
    }

    /// Decodes a value without a copy. The first clone of a value would allocate its counter.
    pub(crate) fn read<T>(&self, table: Table, key: &[u8], decode: impl FnOnce(&Bytes) -> T) -> Option<T> {
        match self.buffer.slot(table, key) {
            Some(slot) => slot.as_ref().map(decode),
            None => self.checked(self.base?.get(table, key)).as_ref().map(decode),
        }
    }

    /// Reads rows in order, until `visit` returns false.
    pub(crate) fn scan(&self, table: Table, range: Range<'_>, mut visit: impl FnMut(&[u8], &Bytes) -> bool) {
        let mut written = self.buffer.slots(table, range).peekable();
        let mut offer = |key: &[u8], value: Option<&Bytes>| value.is_none_or(|value| visit(key, value));
        let mut goes_on = true;
        if let Some(base) = self.base {
            self.checked(base.scan(table, range, &mut |key, value| {
                while goes_on
                    && let Some((earlier, slot)) = written.next_if(|(own, _)| range.precedes(own, key))
                {
                    goes_on = offer(earlier, slot.as_ref());
                }
                let replaced = written.next_if(|(own, _)| *own == key);
                goes_on = goes_on && offer(key, replaced.map_or(Some(value), |(_, slot)| slot.as_ref()));
                goes_on
            }));
        }
        if goes_on {
            written.all(|(key, slot)| offer(key, slot.as_ref()));
        }
    }

    pub(crate) fn page(&self, table: Table, range: Range<'_>, limit: Limit) -> Vec<(Key, Bytes)> {
        let mut rows = Vec::new();
        let mut bytes = 0;
        self.scan(table, range.expecting(limit.rows), |key, value| {
            rows.push((Key::from_slice(key), value.clone()));
            bytes += key.len() + value.len();
            rows.len() < limit.rows && bytes < limit.bytes
        });
        rows
    }

    /// The first row whose key is not below `from`.
    pub(crate) fn first(&self, table: Table, from: &[u8]) -> Option<(Key, Bytes)> {
        let mut row = None;
        self.scan(table, Range::since(from).expecting(1), |key, value| {
            row = Some((Key::from_slice(key), value.clone()));
            false
        });
        row
    }

    /// All rows whose keys begin with a prefix, without that prefix.
    pub(crate) fn with_prefix(&self, table: Table, prefix: &[u8]) -> Vec<(Bytes, Bytes)> {
        let mut rows = Vec::new();
        let end = end_of_prefix(prefix);
        self.scan(table, Range::between(prefix, &end).expecting(usize::MAX), |key, value| {
            rows.push((Bytes::copy_from_slice(&key[prefix.len()..]), value.clone()));
            true
        });
        rows
    }

    pub(crate) fn count(&self, table: Table, range: Range<'_>) -> usize {
        match self.base {
            Some(base) if !self.buffer.has(table) => self.checked(base.count(table, range)),
            _ => self.page(table, range, Limit::NONE).len(),
        }
    }

    pub(crate) fn put(&mut self, table: Table, key: &[u8], value: impl Into<Bytes>) {
        self.set(table, key, Some(value.into()));
    }

    pub(crate) fn delete(&mut self, table: Table, key: &[u8]) {
        self.set(table, key, None);
    }

    pub(crate) fn set(&mut self, table: Table, key: &[u8], value: Slot) {
        // A deletion has to be remembered only if it hides a row of the snapshot.
        let slot = (value.is_some() || self.base.is_some()).then_some(value);
        let before = self.buffer.replace(table, key, slot);
        self.buffer.undo.push((table, Key::from_slice(key), before));
    }

    pub(crate) fn delete_prefix(&mut self, table: Table, prefix: &[u8]) {
        for (rest, _) in self.with_prefix(table, prefix) {
            self.delete(table, &[prefix, &rest].concat());
        }
    }

    /// Tells the subscribers of an object, once the transaction is committed.
    pub(crate) fn announce(&mut self, object: &Object, event: Event) {
        self.notices.push(Notice::Object(object.clone(), event));
    }

    pub(crate) fn notify(&mut self, notice: Notice) {
        self.notices.push(notice);
    }
}

impl Drop for Transaction<'_> {
    fn drop(&mut self) {
        self.roll_back();
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    const TABLE: Table = Table(1);
    const MOMENT: Moment = Moment { now: 1, run: 1 };

    fn write(base: Option<&dyn Snapshot>, buffer: &mut Buffer, writes: &[(u8, Option<u8>)]) {
        let all = |tx: &mut Transaction<'_>| {
            writes
                .iter()
                .for_each(|(key, value)| tx.set(TABLE, &[*key], value.map(|value| vec![value].into())));
            Ok(())
        };
        Transaction::run(base, buffer, MOMENT, all).unwrap();
    }

    proptest! {
        #[test]
        fn buffered_writes_read_as_if_they_were_committed(
            stored in vec((0..12_u8, any::<Option<u8>>()), 0..16),
            buffered in vec((0..12_u8, any::<Option<u8>>()), 0..16),
            (from, end, rows) in (0..12_u8, 0..13_u8, 1..12_usize),
            is_reversed in any::<bool>(),
        ) {
            let [mut base, mut overlay, mut whole] = [(); 3].map(|()| Buffer::default());
            write(None, &mut base, &stored);
            write(Some(&base), &mut overlay, &buffered);
            write(None, &mut whole, &[stored, buffered].concat());
            let bounds = [[from], [end]];
            let range = Range { is_reversed, ..Range::between(&bounds[0], &bounds[1]) };
            let read = |tx: &mut Transaction<'_>| {
                Ok((tx.page(TABLE, range, Limit::rows(rows)), tx.count(TABLE, range), tx.get(TABLE, &[from])))
            };
            let (found, _) = Transaction::run(Some(&base), &mut overlay, MOMENT, read).unwrap();
            let (wanted, _) = Transaction::run(None, &mut whole, MOMENT, read).unwrap();
            prop_assert_eq!(found, wanted);
        }
    }
}

//! The log of a map: its last changes, each under its generation and revision.

use bytes::Bytes;
use ponos_model::error::Result;
use ponos_model::map::change::Batch;
use ponos_model::map::value::Position;
use ponos_model::op_id::OpId;

use super::entries::{CHANGES, Map};
use crate::calls::{Log, Verdict};
use crate::records::map::{Keep, decode_message, encode_message};
use crate::rows::{Key, Range};
use crate::transaction::{Limit, Transaction};

/// The most bytes of a log: large values leave it fewer changes than `log_len`.
const LOG_BYTES: u64 = 64 << 20;
/// The most rows of a log that one read gives, and one write trims.
const PAGE: usize = 1_000;

fn row_key(position: Position) -> [u8; 16] {
    (u128::from(position.generation) << 64 | u128::from(position.revision)).to_be_bytes()
}

impl Map {
    pub(super) const fn position(&self) -> Position {
        Position { generation: self.head.generation, revision: self.head.revision }
    }

    pub(super) const fn last_id(&self) -> OpId {
        OpId { writer: self.head.writer, seq: self.head.seq }
    }

    /// Stores a message whose last change has this position.
    pub(super) fn put_message(&mut self, tx: &mut Transaction<'_>, last: Position, message: Bytes) {
        self.head.log_rows += 1;
        self.head.log_bytes += message.len() as u64;
        tx.put(self.tables[CHANGES], &row_key(last), message);
    }

    /// Appends to the log, and trims it.
    pub(super) fn log_batch(&mut self, tx: &mut Transaction<'_>, batch: &Batch, log_len: u64) {
        self.put_message(tx, batch.last(), encode_message(batch));
        for _ in 0..PAGE {
            let head = &mut self.head;
            if head.log_rows <= 1 || (head.log_rows <= log_len && head.log_bytes <= LOG_BYTES) {
                return;
            }
            let mut oldest = None;
            tx.scan(self.tables[CHANGES], Range::default(), |key, message| {
                oldest = Some((Key::from_slice(key), message.len()));
                false
            });
            let Some((key, size)) = oldest else { return };
            head.log_rows -= 1;
            head.log_bytes = head.log_bytes.saturating_sub(size as u64);
            tx.delete(self.tables[CHANGES], &key);
        }
    }

    fn batches(&self, tx: &Transaction<'_>, from: Position) -> Result<Vec<Batch>> {
        let rows = tx.page(self.tables[CHANGES], Range::since(&row_key(from)), Limit::rows(PAGE));
        rows.iter().map(|(_, message)| decode_message(message, Keep::Values)).collect()
    }

    /// Some changes of one generation from a position on, and the bridge to the next generation if it follows.
    pub(super) fn read_log(&self, tx: &Transaction<'_>, from: Position) -> Result<Log> {
        let mut batches = self.batches(tx, from)?;
        if let Some(end) = batches.iter().position(|batch| batch.generation != from.generation) {
            batches.truncate(end + usize::from(batches[end].is_bridge()));
            return Ok(Log { batches, next: None });
        }
        let last = batches.last().map(Batch::last).filter(|last| *last < self.position());
        Ok(Log { batches, next: last.map(following) })
    }

    /// The verdict on a write that may have been applied after a position; `None` if it certainly was not.
    pub(super) fn find_write(
        &self,
        tx: &Transaction<'_>,
        id: OpId,
        after: Position,
    ) -> Result<Option<Verdict>> {
        let mut reached = after;
        let mut is_complete = true;
        while reached < self.position() {
            let batches = self.batches(tx, following(reached))?;
            if batches.is_empty() {
                break;
            }
            for batch in batches {
                is_complete &= follows(&batch, reached);
                reached = batch.last();
                // A bridge repeats the id of the change before it.
                let change = batch.changes.iter().find(|change| change.id == id && !batch.is_bridge());
                if let Some(change) = change {
                    let position = Position { generation: batch.generation, revision: change.revision };
                    return Ok(Some(Verdict::Applied { position, matched: change.matched }));
                }
            }
        }
        Ok((!is_complete || reached != self.position()).then_some(Verdict::Unknown))
    }
}

const fn following(position: Position) -> Position {
    Position { revision: position.revision + 1, ..position }
}

/// Whether no change lies between a position and a batch.
fn follows(batch: &Batch, position: Position) -> bool {
    if let Some(end) = batch.bridges_from() {
        return end == position;
    }
    if position.generation == 0 {
        return batch.begins_incarnation();
    }
    let first = batch.changes.first().map_or(0, |change| change.revision);
    batch.generation == position.generation && first <= position.revision + 1
}

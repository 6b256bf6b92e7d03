//! The stored records of a map.
//!
//! All numbers are big-endian. A message is `generation u64, time u64, first revision u64, count u32`, then each change:
//! `length u32, id 16 bytes, matched u8, effects u16`, the effects, and extension fields up to that length. An entry is
//! `revision u64, deadline u64, shape u8`, value. Decoders take any bytes, and give an error for what is not of this form.

use bytes::{BufMut, Bytes};
use ponos_model::error::Result;
use ponos_model::format;
use ponos_model::map::change::{Batch, Change, Changes, Effect, Effects};
use ponos_model::map::value::{Deadline, Entry, Key, Position, Shape};
use ponos_model::op_id::OpId;
use ponos_model::policy::PolicyRecord;

use super::{corrupt, put_sized, u32_at};
use crate::calls::Tip;

/// What the shape of a list has added if its items are in segments.
pub const LONG: u8 = 128;

/// The field of the hash that has the run of the server at the last write.
pub const RUN_FIELD: &[u8] = b"\xff\0\0\0\0run";

/// The bytes of a message before its changes.
const MESSAGE_HEAD: usize = 28;
/// The bytes of an entry before its value.
const ENTRY_HEAD: usize = 17;
/// A shorter value is copied out of its message, which may be a part of a much larger buffer.
const SMALL: usize = 16 << 10;

/// The id as it is stored.
pub fn encode_id(id: OpId) -> [u8; 16] {
    (u128::from(id.writer) << 64 | u128::from(id.seq)).to_be_bytes()
}

/// Writes a message.
#[must_use]
pub fn encode_message(batch: &Batch) -> Bytes {
    let effects: usize = batch.changes.iter().map(|change| change.effects.len()).sum();
    let mut out = Vec::with_capacity(MESSAGE_HEAD + 23 * batch.changes.len() + 18 * effects + batch.bytes());
    out.put_u64(batch.generation);
    out.put_u64(batch.at);
    out.put_u64(batch.changes.first().map_or(0, |change| change.revision));
    out.put_u32(batch.changes.len() as u32);
    for change in &batch.changes {
        out.put_u32(0);
        let start = out.len();
        out.put_slice(&encode_id(change.id));
        out.put_u8(change.matched.into());
        out.put_u16(change.effects.len() as u16);
        change.effects.iter().for_each(|effect| encode_effect(effect, &mut out));
        let length = (out.len() - start) as u32;
        out[start - 4..start].copy_from_slice(&length.to_be_bytes());
    }
    out.into()
}

fn encode_effect(effect: &Effect, out: &mut Vec<u8>) {
    out.put_u8(match effect {
        Effect::Clear => b'C',
        Effect::Put { .. } => b'P',
        Effect::Append { .. } => b'A',
        Effect::Remove { .. } => b'R',
        Effect::Touch { .. } => b'T',
        Effect::Delete { .. } => b'D',
        Effect::Expire { .. } => b'E',
    });
    if let Some(key) = effect.key() {
        put_sized(out, key.as_bytes());
    }
    match effect {
        Effect::Put { value, shape, deadline, .. } => {
            out.put_u32(value.len() as u32);
            out.put_u64(deadline.map_or(0, Deadline::get));
            out.put_u8(*shape as u8);
            out.put_slice(value);
        }
        Effect::Append { items, .. } | Effect::Remove { items, .. } => put_sized(out, items),
        Effect::Touch { deadline, .. } => out.put_u64(deadline.map_or(0, Deadline::get)),
        Effect::Clear | Effect::Delete { .. } | Effect::Expire { .. } => {}
    }
}

/// What the values of a message keep in memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keep {
    /// Small ones only themselves: they are copied, and neither a big message nor the buffer that it was read with
    /// stays for them.
    Values,
    /// The whole message, and they cost no copy.
    Message,
}

/// Reads bytes from the front.
struct Reader<'a> {
    bytes: &'a Bytes,
    at: usize,
    keep: Keep,
}

impl<'a> Reader<'a> {
    fn take(&mut self, length: usize) -> Result<&'a [u8]> {
        let end = self.at.checked_add(length).filter(|end| *end <= self.bytes.len());
        let end = end.ok_or_else(|| corrupt("it ends too soon"))?;
        let taken = &self.bytes[self.at..end];
        self.at = end;
        Ok(taken)
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N]> {
        self.take(N)?.try_into().map_err(|_| corrupt("it ends too soon"))
    }

    fn u8(&mut self) -> Result<u8> {
        Ok(self.array::<1>()?[0])
    }

    fn u16(&mut self) -> Result<u16> {
        self.array().map(u16::from_be_bytes)
    }

    fn u32(&mut self) -> Result<u32> {
        self.array().map(u32::from_be_bytes)
    }

    fn u64(&mut self) -> Result<u64> {
        self.array().map(u64::from_be_bytes)
    }

    fn id(&mut self) -> Result<OpId> {
        Ok(OpId { writer: self.u64()?, seq: self.u64()? })
    }

    fn shape(&mut self) -> Result<Shape> {
        Shape::from_u8(self.u8()?).ok_or_else(|| corrupt("a value has an unknown shape"))
    }

    fn deadline(&mut self) -> Result<Option<Deadline>> {
        self.u64().map(Deadline::new)
    }

    fn key(&mut self) -> Result<Key> {
        let length = self.u32()? as usize;
        key(self.take(length)?)
    }

    /// Bytes with their length.
    fn value(&mut self) -> Result<Bytes> {
        let length = self.u32()? as usize;
        self.bytes(length)
    }

    fn bytes(&mut self, length: usize) -> Result<Bytes> {
        let start = self.at;
        let taken = self.take(length)?;
        let small = length < SMALL || length.saturating_mul(4) < self.bytes.len();
        Ok(if small && self.keep == Keep::Values {
            Bytes::copy_from_slice(taken)
        } else {
            self.bytes.slice(start..start + length)
        })
    }
}

/// A key as an engine gives it.
pub fn key(bytes: &[u8]) -> Result<Key> {
    std::str::from_utf8(bytes).map(Key::from).map_err(|_| corrupt("a key is not utf-8"))
}

/// Reads only which changes a message has: the first, which write made it, and how many there are.
pub fn decode_head(bytes: &Bytes) -> Option<(Position, OpId, u64)> {
    let mut reader = Reader { bytes, at: 0, keep: Keep::Values };
    let generation = reader.u64().ok()?;
    let _at = reader.u64().ok()?;
    let (revision, count) = (reader.u64().ok()?, reader.u32().ok()?);
    let _length = reader.u32().ok()?;
    Some((Position { generation, revision }, reader.id().ok()?, u64::from(count)))
}

/// The last change of a message that was too large to be sent: only its head was.
pub fn announced(bytes: &Bytes) -> Option<Position> {
    let mut reader = Reader { bytes, at: 0, keep: Keep::Values };
    let generation = reader.u64().ok()?;
    let _at = reader.u64().ok()?;
    let (first, count) = (reader.u64().ok()?, reader.u32().ok()?);
    let last = first.checked_add(u64::from(count.checked_sub(1)?))?;
    (reader.at == bytes.len() && generation > 0).then_some(Position { generation, revision: last })
}

/// Reads a message.
pub fn decode_message(bytes: &Bytes, keep: Keep) -> Result<Batch> {
    let mut reader = Reader { bytes, at: 0, keep };
    let (generation, at, first) = (reader.u64()?, reader.u64()?, reader.u64()?);
    let count = u64::from(reader.u32()?);
    let last = first.checked_add(count).ok_or_else(|| corrupt("a revision is out of range"))?;
    let changes: Changes =
        (first..last).map(|revision| decode_change(&mut reader, revision)).collect::<Result<_>>()?;
    if changes.is_empty() || first == 0 || generation == 0 || reader.at != bytes.len() {
        return Err(corrupt("a message has no changes, or bytes behind them"));
    }
    Ok(Batch { generation, at, changes })
}

fn decode_change(reader: &mut Reader<'_>, revision: u64) -> Result<Change> {
    let end = (reader.u32()? as usize).saturating_add(reader.at);
    let (id, matched, count) = (reader.id()?, reader.u8()? != 0, reader.u16()?);
    // Each effect has a byte at least: room is made for no more than there can be.
    let mut effects = Effects::with_capacity(usize::from(count).min(reader.bytes.len() - reader.at));
    for _ in 0..count {
        effects.push(decode_effect(reader)?);
    }
    let fields = reader.take(end.saturating_sub(reader.at))?;
    format::skip_fields(fields).map_err(|why| why.error("a change"))?;
    Ok(Change { revision, id, matched, effects })
}

fn decode_effect(reader: &mut Reader<'_>) -> Result<Effect> {
    let code = reader.u8()?;
    if code == b'C' {
        return Ok(Effect::Clear);
    }
    let key = reader.key()?;
    Ok(match code {
        b'P' => {
            let length = reader.u32()? as usize;
            let (deadline, shape) = (reader.deadline()?, reader.shape()?);
            Effect::Put { key, deadline, shape, value: reader.bytes(length)? }
        }
        b'A' => Effect::Append { key, items: reader.value()? },
        b'R' => Effect::Remove { key, items: reader.value()? },
        b'T' => Effect::Touch { key, deadline: reader.deadline()? },
        b'D' => Effect::Delete { key },
        b'E' => Effect::Expire { key },
        _ => return Err(corrupt("a change has an unknown effect")),
    })
}

/// More segments than the largest value of a server can have: a damaged count must not take all memory.
const MOST_SEGMENTS: u32 = 1 << 21;

/// How many bytes the numbers of a map's head take.
const HEAD_NUMBERS: usize = 40;

/// A stored entry.
#[derive(Debug)]
pub enum Stored {
    /// With its value.
    Inline(Entry),
    /// A list without its items, which are in segments.
    Long(Entry, Segments),
}

/// The size of a long list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Segments {
    /// The number of its segments. They are numbered from 1.
    pub count: u32,
    /// Their bytes together.
    pub bytes: u32,
}

impl Stored {
    /// Its bytes.
    #[must_use]
    pub fn encode(&self) -> Bytes {
        let (Self::Inline(entry) | Self::Long(entry, _)) = self;
        let mut out = Vec::with_capacity(ENTRY_HEAD + entry.value.len());
        out.put_u64(entry.revision);
        out.put_u64(entry.expires.map_or(0, Deadline::get));
        match self {
            Self::Inline(_) => {
                out.put_u8(entry.shape as u8);
                out.put_slice(&entry.value);
            }
            Self::Long(_, segments) => {
                out.put_u8(entry.shape as u8 + LONG);
                out.put_u32(segments.count);
                out.put_u32(segments.bytes);
            }
        }
        out.into()
    }
}

/// The name of a segment of a list: no key begins so, because no UTF-8 does.
pub fn segment_name(key: &[u8], number: u32) -> Vec<u8> {
    [&[u8::MAX][..], &number.to_be_bytes(), key].concat()
}

/// Whether a field of the hash is a segment. Those with the number 0 are optional data.
#[must_use]
pub fn is_segment(field: &[u8]) -> bool {
    field.first() == Some(&u8::MAX) && u32_at(field, 1).is_some_and(|number| number > 0)
}

/// Whether a field of the hash is a key's entry.
pub fn is_key(field: &[u8]) -> bool {
    !matches!(field.first(), None | Some(&u8::MAX))
}

/// Reads an entry of the hash.
pub fn decode_entry(bytes: &Bytes) -> Result<Stored> {
    let mut reader = Reader { bytes, at: 0, keep: Keep::Values };
    let (revision, deadline, shape) = (reader.u64()?, reader.deadline()?, reader.u8()?);
    let known = Shape::from_u8(shape % LONG).ok_or_else(|| corrupt("a value has an unknown shape"))?;
    let entry = |value| Entry { revision, expires: deadline, shape: known, value };
    if shape < LONG {
        return Ok(Stored::Inline(entry(bytes.slice(reader.at..))));
    }
    let segments = reader.u32()?;
    if segments > MOST_SEGMENTS {
        return Err(corrupt("a list has too many segments"));
    }
    let bytes = reader.u32().unwrap_or(0);
    Ok(Stored::Long(entry(Bytes::new()), Segments { count: segments, bytes }))
}

/// Reads the hash's field for the map itself.
pub fn decode_tip(bytes: &Bytes) -> Result<Tip> {
    let codec = format::read_codec(bytes, HEAD_NUMBERS).map_err(|why| why.error("the map"))?.to_owned();
    let mut reader = Reader { bytes, at: 0, keep: Keep::Values };
    let position = Position { generation: reader.u64()?, revision: reader.u64()? };
    Ok(Tip { position, id: reader.id()?, codec, record: PolicyRecord::of_head(bytes, HEAD_NUMBERS) })
}

#[cfg(test)]
#[path = "map_tests.rs"]
mod properties;

#[cfg(test)]
mod tests {
    use super::*;

    /// A message of one change that sets "k" to "v", as write.lua packs it.
    fn message() -> Bytes {
        let mut out = Vec::new();
        for number in [7_u64, 1_000, 3] {
            out.extend(number.to_be_bytes());
        }
        out.extend(1_u32.to_be_bytes());
        out.extend(38_u32.to_be_bytes());
        out.extend(encode_id(OpId { writer: 1, seq: 2 }));
        out.extend([1, 0, 1, b'P', 0, 0, 0, 1, b'k']);
        out.extend([0, 0, 0, 1]);
        out.extend([0; 9]);
        out.extend(b"v");
        out.into()
    }

    #[test]
    fn a_message_is_read_as_it_was_packed() {
        let batch = decode_message(&message(), Keep::Values).expect("a message");
        assert_eq!((batch.generation, batch.at), (7, 1_000));
        let value = Bytes::from("v");
        let put = Effect::Put { key: "k".into(), value, shape: Shape::Plain, deadline: None };
        let id = OpId { writer: 1, seq: 2 };
        assert_eq!(batch.changes[..], [Change { revision: 3, id, matched: true, effects: [put].into() }]);
    }

    #[test]
    fn torn_and_foreign_messages_are_errors() {
        let assemble = message();
        for cut in 0..assemble.len() {
            assert!(decode_message(&assemble.slice(..cut), Keep::Values).is_err(), "{cut}");
        }
        for at in 0..assemble.len() {
            let mut bent = assemble.to_vec();
            bent[at] ^= 0xff;
            drop(decode_message(&bent.into(), Keep::Message));
        }
        assert!(decode_message(&[&assemble[..], b"x"].concat().into(), Keep::Values).is_err());
        assert!(decode_entry(&Bytes::from("short")).is_err());
        assert!(decode_tip(&Bytes::from("short")).is_err());
    }
}

//! A record with its key, as a partition stores it.
//!
//! Most records are small and have one value. Such a record is packed into one allocation, and a read copies it.
//! Keys and values are always copied when they are stored: they arrive as slices of a frame, and would keep all of it in memory.

use bytes::{Buf, BufMut, Bytes};

use super::record::{Rank, Record};
use super::stamp::{Stamp, Version};

/// The most bytes of key and value that are packed. Readers share larger values and do not copy them.
const SMALL: usize = 1 << 10;

/// A stored record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredRecord(Form);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Form {
    /// A [`Head`], the key and the value.
    Packed(Box<[u8]>),
    Unpacked(Box<Unpacked>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Unpacked {
    key: Box<[u8]>,
    record: Record,
    since: u64,
}

/// The fields of a packed record that have a fixed size.
struct Head {
    version: Version,
    since: u64,
    expires: Option<u64>,
    has_value: bool,
    key_len: usize,
}

impl Head {
    const LEN: usize = 40;

    fn write(&self, out: &mut Vec<u8>) {
        out.put_u64_ne(self.version.stamp.number());
        out.put_u64_ne(self.version.by);
        out.put_u32_ne(self.version.change);
        out.put_u64_ne(self.since);
        out.put_u8(self.expires.is_some().into());
        out.put_u64_ne(self.expires.unwrap_or(0));
        out.put_u8(self.has_value.into());
        out.put_u16_ne(u16::try_from(self.key_len).expect("a packed key is small"));
    }

    /// The head, the key and the value.
    #[inline]
    fn read(packed: &[u8]) -> (Self, &[u8], &[u8]) {
        let (mut fields, rest) = packed.split_at(Self::LEN);
        let stamp = Stamp::from_number(fields.get_u64_ne());
        let head = Self {
            version: Version { stamp, by: fields.get_u64_ne(), change: fields.get_u32_ne() },
            since: fields.get_u64_ne(),
            expires: (fields.get_u8() != 0).then_some(fields.get_u64_ne()),
            has_value: fields.get_u8() != 0,
            key_len: fields.get_u16_ne().into(),
        };
        let (key, value) = rest.split_at(head.key_len);
        (head, key, value)
    }
}

impl StoredRecord {
    /// A record that is stored at the time `since`, by the clock of its holder.
    #[must_use]
    pub fn new(key: &[u8], record: Record, since: u64) -> Self {
        let size = key.len() + record.size();
        if record.more.is_some() || size > SMALL {
            let record = Record { value: record.value.as_deref().map(Bytes::copy_from_slice), ..record };
            return Self(Form::Unpacked(Box::new(Unpacked { key: key.into(), record, since })));
        }
        let Record { version, value, expires, .. } = record;
        let mut packed = Vec::with_capacity(Head::LEN + size);
        Head { version, since, expires, has_value: value.is_some(), key_len: key.len() }.write(&mut packed);
        packed.put_slice(key);
        packed.put_slice(value.as_deref().unwrap_or_default());
        Self(Form::Packed(packed.into()))
    }

    /// Its key.
    #[must_use]
    pub fn key(&self) -> &[u8] {
        match &self.0 {
            Form::Packed(packed) => Head::read(packed).1,
            Form::Unpacked(unpacked) => &unpacked.key,
        }
    }

    /// The record.
    #[must_use]
    pub fn record(&self) -> Record {
        match &self.0 {
            Form::Packed(packed) => unpack(packed, Bytes::copy_from_slice),
            Form::Unpacked(unpacked) => unpacked.record.clone(),
        }
    }

    /// The record, if it has a ledger.
    #[must_use]
    pub fn with_ledger(&self) -> Option<&Record> {
        match &self.0 {
            Form::Packed(_) => None,
            Form::Unpacked(unpacked) => unpacked.record.ledger().map(|_| &unpacked.record),
        }
    }

    /// Its key and its record, to be sent.
    #[must_use]
    pub fn entry(&self) -> (Bytes, Record) {
        (Bytes::copy_from_slice(self.key()), self.record())
    }

    /// See [`Record::rank`].
    #[must_use]
    pub fn rank(&self) -> Rank {
        self.without_value(Record::rank)
    }

    /// See [`Record::gone_since`].
    #[must_use]
    pub fn gone_since(&self, now: Stamp) -> Option<u64> {
        self.without_value(|record| record.gone_since(now))
    }

    /// See [`Record::has_lapsed`].
    #[must_use]
    pub fn has_lapsed(&self, now: Stamp) -> bool {
        self.without_value(|record| record.has_lapsed(now))
    }

    /// See [`Record::next_expiry`].
    #[must_use]
    pub fn expires(&self) -> Option<u64> {
        self.without_value(Record::next_expiry)
    }

    /// See [`Record::merged`].
    #[must_use]
    pub fn merged(&self, other: &Record) -> Option<Record> {
        self.without_value(|record| record.merged(other))
    }

    /// Its record without the [older ones](super::siblings::Siblings::since) of several values, if it has such.
    #[must_use]
    pub fn siblings_since(&self, time: Stamp) -> Option<Record> {
        self.without_value(|record| record.siblings()?.since(time).map(Record::beside))
    }

    /// When it was stored.
    #[must_use]
    pub fn since(&self) -> u64 {
        match &self.0 {
            Form::Packed(packed) => Head::read(packed).0.since,
            Form::Unpacked(unpacked) => unpacked.since,
        }
    }

    /// How many bytes its key and its values have.
    #[must_use]
    pub fn size(&self) -> usize {
        match &self.0 {
            Form::Packed(packed) => packed.len() - Head::LEN,
            Form::Unpacked(unpacked) => unpacked.key.len() + unpacked.record.size(),
        }
    }

    /// Asks the record something that does not depend on the bytes of a single value, so they are not copied.
    fn without_value<T>(&self, ask: impl FnOnce(&Record) -> T) -> T {
        match &self.0 {
            Form::Packed(packed) => ask(&unpack(packed, |_| Bytes::new())),
            Form::Unpacked(unpacked) => ask(&unpacked.record),
        }
    }
}

fn unpack(packed: &[u8], copy: impl FnOnce(&[u8]) -> Bytes) -> Record {
    let (head, _, value) = Head::read(packed);
    Record::plain(head.version, head.has_value.then(|| copy(value)), head.expires)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_record_comes_back_as_it_was_stored(
            key in prop::collection::vec(any::<u8>(), 0..20),
            length in prop::option::of(prop_oneof![0..3_usize, SMALL - 20..SMALL + 2]),
            (stamp, by, change, expires, since) in any::<(u64, u64, u32, Option<u64>, u64)>(),
        ) {
            let version = Version { stamp: Stamp::from_number(stamp), by, change };
            let record = Record::plain(version, length.map(|length| vec![7; length].into()), expires);
            let stored = StoredRecord::new(&key, record.clone(), since);
            prop_assert_eq!((stored.since(), stored.size()), (since, key.len() + record.size()));
            prop_assert_eq!(stored.gone_since(version.stamp), record.gone_since(version.stamp));
            prop_assert_eq!(stored.entry(), (key.into(), record));
        }
    }

    #[test]
    fn a_stored_record_does_not_keep_its_frame_in_memory() {
        let frame = Bytes::from(vec![0; 1 << 20]);
        for length in [10, 2 * SMALL] {
            let record = Record::plain(Version::default(), Some(frame.slice(..length)), None);
            let _held = StoredRecord::new(b"key", record, 0);
            assert!(frame.is_unique(), "a value of {length} bytes");
        }
    }
}

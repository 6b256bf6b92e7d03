//! The bytes of stored records. They are the same on every engine and in an export, and the scripts of Redis write them too.

pub mod batch;
pub mod export;
pub mod group;
pub mod map;

use bytes::BufMut;
use ponos_model::error::Error;

/// The big-endian number at an offset.
#[must_use]
pub fn u64_at(bytes: &[u8], at: usize) -> Option<u64> {
    Some(u64::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

/// The same for four bytes.
#[must_use]
pub fn u32_at(bytes: &[u8], at: usize) -> Option<u32> {
    Some(u32::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

/// Appends bytes behind their length.
pub(crate) fn put_sized(out: &mut Vec<u8>, bytes: &[u8]) {
    out.put_u32(bytes.len() as u32);
    out.put_slice(bytes);
}

/// The error for a record that cannot be read.
#[must_use]
pub fn corrupt(what: &str) -> Error {
    Error::internal(format!("the engine holds or sends what ponos did not write: {what}"))
}

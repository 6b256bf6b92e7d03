//! Keys that are too long for an index. Such a key is stored as its front, and its rest in another column.

use ponos_applier::server::{Need, Part, Wanted};
use ponos_store::rows::Key;

/// The most bytes of a key in the index.
const INDEXED: usize = 2_400;
/// The bits of a version that tell the long keys of one commit apart.
const LONG_KEY_BITS: u32 = 20;

/// The front of a key, and its rest if it is long.
pub(crate) fn split(key: &[u8]) -> (&[u8], Option<&[u8]>) {
    key.split_at_checked(INDEXED).map_or((key, None), |(front, rest)| (front, Some(rest)))
}

/// The versions of the rows of a commit. Long keys with the same front need different ones.
pub(crate) fn versions<'a>(commit: u64, keys: impl Iterator<Item = &'a [u8]>) -> Vec<i64> {
    let mut long_keys = 0;
    let version = |key: &[u8]| {
        long_keys += u64::from(key.len() >= INDEXED);
        ((commit << LONG_KEY_BITS) + long_keys) as i64
    };
    keys.map(version).collect()
}

/// A need as the function `read_rows` takes it.
pub(crate) struct Bounds {
    pub(crate) mode: u8,
    pub(crate) from: Vec<u8>,
    pub(crate) end: Vec<u8>,
    pub(crate) rows: i64,
    pub(crate) bytes: i64,
}

impl Bounds {
    pub(crate) fn of(need: &Need) -> Self {
        let (mode, rows, bytes) = match need.wanted {
            Wanted::Row if need.from.len() < INDEXED => (b'g', 1, 1),
            Wanted::Row => (b'f', 1, 1),
            Wanted::Page { is_reversed, rows, bytes } => (if is_reversed { b'b' } else { b'f' }, rows, bytes),
            Wanted::Count => (b'n', 0, 0),
        };
        let end = match split(&need.end) {
            (front, Some([_, ..])) => [front, &[0]].concat(),
            (whole, _) => whole.to_vec(),
        };
        let [rows, bytes] = [rows, bytes].map(|limit| i64::try_from(limit).unwrap_or(i64::MAX));
        Self { mode, from: split(&need.from).0.to_vec(), end, rows, bytes }
    }
}

/// Adds a row of the server to the part of a need. One without a value is the first behind the page.
pub(crate) fn add_row(part: &mut Part, need: &Need, front: &[u8], rest: &[u8], value: Option<&[u8]>) {
    let key: Key = front.iter().chain(rest).copied().collect();
    match (value, need.wanted) {
        (Some(value), _) if need.from <= key && key < need.end => {
            part.rows.push((key, bytes::Bytes::copy_from_slice(value)));
        }
        (Some(_), _) => {}
        (None, Wanted::Page { is_reversed: true, .. }) => {
            part.cut = Some(part.rows.iter().map(|(key, _)| key).min().unwrap_or(&need.end).clone());
        }
        (None, _) => part.cut = Some(front.into()),
    }
}

//! The export of an object: its tables as the keys that the Redis engine would have, a page at a time.

use bytes::{BufMut, Bytes};
use ponos_model::error::Result;
use ponos_pool_model::pool::BASE_FORMAT;
use ponos_pool_model::pool::format2;

use super::entries::{self, Map};
use super::log::{self, Stream};
use super::policy::PolicyRow;
use super::pool;
use super::{catalog, group};
use crate::object::{Kind, Object};
use crate::records::batch::{self, HEAD};
use crate::records::export::{KeyName, KeyType, NO_RUN, Page};
use crate::records::map::{RUN_FIELD, encode_id};
use crate::records::{self, u64_at};
use crate::rows::{Key, Range};
use crate::transaction::{Limit, Transaction};

/// The most items of a page.
pub const PAGE_ITEMS: usize = 400;
/// A page ends when it has this many bytes.
pub const PAGE_BYTES: usize = 256 << 10;
const PAGE: Limit = Limit { rows: PAGE_ITEMS, bytes: PAGE_BYTES };

/// The parts of a pool's keys, in the order of its tables.
pub const POOL_PARTS: [&str; 6] = ["t", "m", "l", "r", "i", "h"];

/// Where the export of an object goes on. The default is its beginning.
#[derive(Clone, Debug, Default)]
pub struct Cursor {
    /// The index of a table; absent before the head.
    table: Option<usize>,
    from: Vec<u8>,
}

/// Some pages of an object.
#[derive(Debug)]
pub struct Pages {
    /// None of them is empty.
    pub pages: Vec<Page>,
    /// Whether they have only heartbeats, whose changes do not count as changes of the object.
    pub has_heartbeats: bool,
    /// Absent after the last pages.
    pub next: Option<Cursor>,
}

/// The next pages of an object; `None` if it does not exist.
pub fn pages(tx: &Transaction<'_>, object: &Object, cursor: &Cursor) -> Result<Option<Pages>> {
    let Some(entry) = catalog::Entry::<()>::find(tx, object)? else { return Ok(None) };
    let mut out = Output { object, pages: Vec::new() };
    let Some(table) = cursor.table else {
        match object.kind() {
            Kind::Map => out.map_head(tx, &Map::find(tx, object)?.unwrap_or_default()),
            Kind::Stream => out.stream_head(tx, &Stream::or_empty(tx, object)?)?,
            Kind::Pool => out.pages.push(pool_fence(object.name())),
        }
        let next = Some(Cursor { table: Some(0), from: Vec::new() });
        return Ok(Some(Pages { pages: out.pages, has_heartbeats: false, next }));
    };
    let rows = tx.page(entry.tables[table], Range::since(&cursor.from), PAGE);
    let next = match rows.last() {
        Some((last, _)) => Some(Cursor { table: Some(table), from: [last, &[0][..]].concat() }),
        None => (table + 1 < entry.tables.len()).then(|| Cursor { table: Some(table + 1), from: Vec::new() }),
    };
    match object.kind() {
        Kind::Map => out.map_rows(table, rows),
        Kind::Stream => out.stream_rows(tx, &Stream::or_empty(tx, object)?, table, rows),
        Kind::Pool => out.pool_rows(table, rows),
    }
    let has_heartbeats =
        matches!((object.kind(), table), (Kind::Stream, log::BEATS) | (Kind::Pool, pool::HEARTBEATS));
    Ok(Some(Pages { pages: out.pages, has_heartbeats, next }))
}

/// The cells that keep clients of format 2 out of a pool: see `lua/pool/fence.lua`.
#[must_use]
pub fn pool_fence(name: &str) -> Page {
    let cells = [
        [format2::FORMAT_CELL.into(), BASE_FORMAT.to_string().into()],
        [format2::VERSION_CELL.into(), "1".into()],
        [format2::ASSIGNMENTS_CELL.into(), copy(&format2::FENCED_VERSION.to_be_bytes())],
    ];
    let key = KeyName { kind: Kind::Pool, name, part: "b", group: None }.to_string();
    Page { key_type: KeyType::Hash, key, items: cells.concat() }
}

fn copy(bytes: &[u8]) -> Bytes {
    Bytes::copy_from_slice(bytes)
}

/// The number at the front of some bytes, in decimal digits.
fn decimal(bytes: &[u8]) -> Bytes {
    u64_at(bytes, 0).unwrap_or(0).to_string().into()
}

/// The name of a group and the rest of one of its keys.
fn split_group(key: &[u8]) -> (&str, &[u8]) {
    let mut parts = key.splitn(2, |byte| *byte == 0);
    let name = parts.next().and_then(|name| str::from_utf8(name).ok());
    (name.unwrap_or_default(), parts.next().unwrap_or_default())
}

struct Output<'a> {
    object: &'a Object,
    pages: Vec<Page>,
}

impl Output<'_> {
    /// Adds an item to a key of the object. Its width tells the type of the key, except for a sorted set.
    fn add<const WIDTH: usize>(&mut self, part: &str, item: [Bytes; WIDTH]) {
        let key_type = [KeyType::List, KeyType::Hash, KeyType::Log][WIDTH - 1];
        self.add_to(key_type, part, None, &item);
    }

    fn add_scored(&mut self, part: &str, score: Bytes, member: Bytes) {
        self.add_to(KeyType::SortedSet, part, None, &[score, member]);
    }

    fn add_to(&mut self, key_type: KeyType, part: &str, group: Option<&str>, item: &[Bytes]) {
        let key = KeyName { kind: self.object.kind(), name: self.object.name(), part, group }.to_string();
        match self.pages.last_mut().filter(|page| page.key == key) {
            Some(page) => page.items.extend_from_slice(item),
            None => self.pages.push(Page { key_type, key, items: item.to_vec() }),
        }
    }

    fn map_head(&mut self, tx: &Transaction<'_>, map: &Map) {
        let mut head = Vec::new();
        head.put_u64(map.head.generation);
        head.put_u64(map.head.revision);
        head.put_slice(&encode_id(map.last_id()));
        head.put_u32(map.head.log_bytes.checked_div(map.head.log_rows).unwrap_or(0) as u32);
        head.put_u32(tx.count(map.tables[entries::SEGMENTS], Range::default()) as u32);
        head.put_slice(map.codec.as_bytes());
        head.extend(PolicyRow::find(tx, self.object, map.identity()).record.head_fields());
        self.add("h", [Bytes::new(), head.into()]);
        self.add("h", [copy(RUN_FIELD), NO_RUN.to_string().into()]);
    }

    fn map_rows(&mut self, table: usize, rows: Vec<(Key, Bytes)>) {
        for (key, value) in rows {
            match table {
                entries::ENTRIES => self.add("h", [copy(entries::key_in(&key)), value]),
                entries::SEGMENTS => self.add("h", [copy(&key), value]),
                _ => {
                    let [generation, revision] = [0, 8].map(|at| u64_at(&key, at).unwrap_or(0));
                    self.add("log", [format!("{generation}-{revision}").into(), "d".into(), value]);
                }
            }
        }
    }

    /// The layout is that of `lua/stream/begin.lua`.
    fn stream_head(&mut self, tx: &Transaction<'_>, stream: &Stream) -> Result<()> {
        let head = stream.head;
        let latest = stream.batch_at(tx, head.last)?.map_or(head.window, |batch| batch.head.at);
        let position = [head.generation, head.last, head.total_bytes, stream.first(), head.trimmed_bytes];
        let rest = [head.window, head.total_bytes, latest, head.incarnation, NO_RUN, latest];
        let numbers = position.into_iter().chain(rest).flat_map(u64::to_be_bytes);
        let fields = PolicyRow::find(tx, self.object, stream.identity()).record.head_fields();
        self.add("i", [Bytes::new(), numbers.chain(stream.codec.bytes()).chain(fields).collect()]);
        for (name, group) in group::all(tx, stream)? {
            self.add("i", [name.into(), group.floor().to_string().into()]);
        }
        Ok(())
    }

    fn stream_rows(&mut self, tx: &Transaction<'_>, stream: &Stream, table: usize, rows: Vec<(Key, Bytes)>) {
        // Redis trims by bytes and age from one mark to the next.
        let front =
            rows.first().filter(|_| table == log::BATCHES).and_then(|(_, row)| batch::Head::decode(row));
        if let Some(head) = front {
            self.add(
                "b",
                [[head.first.seq, head.before, head.at].into_iter().flat_map(u64::to_be_bytes).collect()],
            );
        }
        for (key, mut value) in rows {
            match table {
                log::BATCHES => {
                    let id = format!("{}-{}", stream.head.incarnation, u64_at(&key, 0).unwrap_or(0));
                    let events = value.split_off(HEAD.min(value.len()));
                    self.add("log", [id.into(), value, events]);
                }
                log::REMOVED => self.add_scored("x", decimal(&key), decimal(&key)),
                log::DELAYED => self.add_scored("z", decimal(&key), value),
                log::SEEN => self.add("d0", [copy(&key), decimal(&value)]),
                log::SEEN_BEFORE => self.add("d1", [copy(&key), decimal(&value)]),
                log::GROUPS => {
                    let (name, field) = split_group(&key);
                    self.add_to(KeyType::Hash, "g", Some(name), &[copy(field), value]);
                }
                log::BEATS => {
                    let (name, consumer) = split_group(&key);
                    // A consumer without a lease has a beat that never ends.
                    let beat = u64_at(&value, 0).unwrap_or(0).min(tx.now);
                    let consumer = records::group::name(u64_at(consumer, 0).unwrap_or(0));
                    self.add_to(
                        KeyType::SortedSet,
                        "p",
                        Some(name),
                        &[beat.to_string().into(), consumer.into()],
                    );
                }
                _ => self.add("i", ["\u{1}".into(), value]),
            }
        }
    }

    fn pool_rows(&mut self, table: usize, rows: Vec<(Key, Bytes)>) {
        for (key, value) in rows {
            match table {
                pool::INDEX => self.add_scored(POOL_PARTS[table], "0".into(), copy(&key)),
                pool::HEARTBEATS => self.add_scored(POOL_PARTS[table], decimal(&value), copy(&key)),
                _ => self.add(POOL_PARTS[table], [copy(&key), value]),
            }
        }
    }
}

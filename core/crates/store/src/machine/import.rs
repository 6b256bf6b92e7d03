//! The import of a scope: its pages become hidden objects, and one command gives them all their names.
//!
//! The objects of an import that is killed are dropped by the next import into its scope, or after a day.

use bytes::Bytes;
use ponos_model::error::{Error, Result, quoted};
use ponos_model::format;
use ponos_model::policy::PolicyRecord;
use ponos_model::stream::group::Request;
use ponos_model::stream::record::EventId;
use ponos_pool_model::pool::command::{Command, Open, Reply};
use ponos_pool_model::pool::records::Settings;
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::{DIRECTORY_FORMAT, history};

use super::catalog::{self, CATALOG, Entry, Numbers, STAGED};
use super::command::ImportCommand;
use super::entries::{self, Map};
use super::export::POOL_PARTS;
use super::group::{self, Rows};
use super::log::{self, Stream};
use super::policy::PolicyRow;
use super::pool::{self, Pool};
use super::tables::IMPORTS;
use crate::notice::Event;
use crate::object::{Kind, Object};
use crate::records::export::{KeyName, Page, not_empty};
use crate::records::map::{Keep, decode_entry, decode_message, decode_tip, is_key, is_segment};
use crate::records::{self, batch, corrupt, u64_at};
use crate::transaction::Transaction;

const DAY: u64 = 86_400_000;

fn staging(scope: &str) -> String {
    format!("{STAGED}{scope}")
}

pub(super) fn apply(tx: &mut Transaction<'_>, scope: &str, id: u64, command: &ImportCommand) -> Result<()> {
    let is_running = tx.get(IMPORTS, scope.as_bytes()).is_some_and(|row| u64_at(&row, 0) == Some(id));
    match command {
        ImportCommand::Abort if !is_running => {}
        ImportCommand::Abort => end(tx, scope),
        ImportCommand::Begin | ImportCommand::Commit if !catalog::objects_in(tx, scope).is_empty() => {
            return Err(not_empty());
        }
        ImportCommand::Begin => {
            end(tx, scope);
            let row = [id, tx.now].map(u64::to_be_bytes).concat();
            tx.put(IMPORTS, scope.as_bytes(), row);
        }
        _ if !is_running => {
            return Err(Error::unavailable("another import into this scope has begun: import again"));
        }
        ImportCommand::Stage(page) => stage(tx, scope, page)?,
        ImportCommand::Commit => {
            for staged in catalog::objects_in(tx, &staging(scope)) {
                commit(tx, &staged, &Object::new(scope, staged.kind(), staged.name(), ""))?;
            }
            end(tx, scope);
        }
    }
    Ok(())
}

/// Ends the import into a scope, and drops the objects that are still hidden.
fn end(tx: &mut Transaction<'_>, scope: &str) {
    tx.delete(IMPORTS, scope.as_bytes());
    for staged in catalog::objects_in(tx, &staging(scope)) {
        catalog::destroy(tx, &staged, 0);
    }
}

pub(super) fn drop_abandoned(tx: &mut Transaction<'_>) {
    for (scope, row) in tx.with_prefix(IMPORTS, &[]) {
        if u64_at(&row, 8).is_none_or(|began| began + DAY < tx.now) {
            end(tx, &String::from_utf8_lossy(&scope));
        }
    }
}

fn other_format(name: &str) -> Error {
    Error::invalid(format!(
        "the export has {} in a format that only Redis can migrate: import it there, open it once, and export again",
        quoted(name)
    ))
}

/// A number in decimal digits, or a score.
fn number(word: &[u8]) -> Result<u64> {
    let text = str::from_utf8(word).unwrap_or_default();
    let score = || text.parse::<f64>().ok().map(|score| score as u64);
    text.parse().ok().or_else(score).ok_or_else(|| corrupt("a number in the export"))
}

fn stage(tx: &mut Transaction<'_>, scope: &str, page: &Page) -> Result<()> {
    let key = KeyName::parse(&page.key).ok_or_else(|| corrupt("the name of a key"))?;
    let object = Object::new(&staging(scope), key.kind, key.name, "");
    let items = page.items.chunks_exact(page.key_type.width());
    match key.kind {
        Kind::Map => stage_items(tx, &object, items, |tx, map, item| stage_map(tx, &object, map, &key, item)),
        Kind::Stream => {
            stage_items(tx, &object, items, |tx, stream, item| stage_stream(tx, &object, stream, &key, item))
        }
        Kind::Pool => stage_items(tx, &object, items, |tx, pool, item| stage_pool(tx, pool, &key, item)),
    }
}

fn stage_items<'i, H: Numbers>(
    tx: &mut Transaction<'_>,
    object: &Object,
    mut items: impl Iterator<Item = &'i [Bytes]>,
    store: impl Fn(&mut Transaction<'_>, &mut Entry<H>, &[Bytes]) -> Result<()>,
) -> Result<()> {
    let mut entry = Entry::find(tx, object)?.unwrap_or_else(|| Entry::create(tx, object));
    items.try_for_each(|item| store(tx, &mut entry, item))?;
    entry.save(tx, object);
    Ok(())
}

fn save_policy(tx: &mut Transaction<'_>, object: &Object, identity: u64, record: PolicyRecord) {
    let mut policy = PolicyRow::find(tx, object, identity);
    policy.record = record;
    policy.save(tx, object, identity);
}

/// The head keeps the run 0, which no store has. So the map begins a new generation with its next write.
fn stage_map(
    tx: &mut Transaction<'_>,
    object: &Object,
    map: &mut Map,
    key: &KeyName<'_>,
    item: &[Bytes],
) -> Result<()> {
    match (key.part, item) {
        ("h", [field, head]) if field.is_empty() => {
            let tip = decode_tip(head)?;
            save_policy(tx, object, map.identity(), tip.record);
            map.codec = tip.codec.into();
            map.head.generation = tip.position.generation;
            map.head.revision = tip.position.revision;
            map.head.writer = tip.id.writer;
            map.head.seq = tip.id.seq;
        }
        ("h", [field, entry]) if is_key(field) => {
            records::map::key(field)?;
            decode_entry(entry)?;
            let row = entries::row_key(field);
            // A scan may have given the field twice.
            map.head.keys += u64::from(tx.get(map.tables[entries::ENTRIES], &row).is_none());
            tx.put(map.tables[entries::ENTRIES], &row, entry.to_vec());
        }
        ("h", [field, items]) if is_segment(field) => {
            tx.put(map.tables[entries::SEGMENTS], field, items.to_vec());
        }
        ("h", [_optional, _]) => {}
        ("log", [_, _, message]) => {
            // Copies load the map again if its log has a hole.
            if let Ok(batch) = decode_message(message, Keep::Message) {
                map.put_message(tx, batch.last(), message.to_vec().into());
            }
        }
        _ => return Err(other_format(key.name)),
    }
    Ok(())
}

fn stage_stream(
    tx: &mut Transaction<'_>,
    object: &Object,
    stream: &mut Stream,
    key: &KeyName<'_>,
    item: &[Bytes],
) -> Result<()> {
    let tables = stream.tables;
    match (key.part, key.group, item) {
        ("g", Some(name), [field, value]) => Rows::of(stream, name).put(tx, field, value.to_vec()),
        ("i", None, [field, head]) if field.is_empty() => {
            stage_stream_head(stream, key.name, head)?;
            save_policy(tx, object, stream.identity(), PolicyRecord::of_head(head, batch::STREAM_HEAD));
        }
        ("i", None, [field, begins]) if field == "\u{1}" => {
            tx.put(tables[log::LINEAGE], &[], begins.to_vec());
        }
        // Consumers, the floors of groups and the marks of the log are not needed here.
        ("p", Some(_), _) | ("i" | "b", None, _) => {}
        ("log", None, [id, head, events]) => {
            let id = str::from_utf8(id).ok().and_then(|id| id.parse::<EventId>().ok());
            let last = id.filter(|_| batch::is_head(head)).ok_or_else(|| other_format(key.name))?;
            tx.put(tables[log::BATCHES], &last.seq.to_be_bytes(), [&head[..], events].concat());
        }
        ("x", None, [seq, _]) => {
            let seq = number(seq)?;
            stream.head.last_removed = stream.head.last_removed.max(seq);
            tx.put(tables[log::REMOVED], &seq.to_be_bytes(), Bytes::new());
        }
        ("z", None, [due, row]) => stream.delay(tx, number(due)?.max(1), row.to_vec().into()),
        ("d0" | "d1", None, [id, seq]) => {
            let window = if key.part == "d0" { log::SEEN } else { log::SEEN_BEFORE };
            tx.put(tables[window], id, number(seq)?.to_be_bytes().to_vec());
        }
        _ => return Err(other_format(key.name)),
    }
    Ok(())
}

/// The layout is that of `lua/stream/begin.lua`. The run stays 0, as for a map.
fn stage_stream_head(stream: &mut Stream, name: &str, head: &Bytes) -> Result<()> {
    if batch::is_format_1(head) {
        return Err(other_format(name));
    }
    let codec = format::read_codec(head, batch::STREAM_HEAD).map_err(|why| why.error("the stream"))?;
    stream.codec = codec.into();
    let [generation, last, total_bytes, first, _, window, _, _, incarnation] =
        std::array::from_fn(|index| u64_at(head, 8 * index).unwrap_or(0));
    let trimmed = first.saturating_sub(1).min(last);
    stream.head = log::Head { generation, incarnation, last, trimmed, total_bytes, window, ..stream.head };
    Ok(())
}

fn stage_pool(tx: &mut Transaction<'_>, pool: &mut Pool, key: &KeyName<'_>, item: &[Bytes]) -> Result<()> {
    match (POOL_PARTS.iter().position(|part| *part == key.part), item) {
        (Some(pool::INDEX), [_, entry]) => tx.put(pool.tables[pool::INDEX], entry, Bytes::new()),
        (Some(pool::HEARTBEATS), [beat, worker]) => {
            tx.put(pool.tables[pool::HEARTBEATS], worker, number(beat)?.to_be_bytes().to_vec());
        }
        (Some(table), [key, value]) => tx.put(pool.tables[table], key, value.to_vec()),
        // The board of format 2. If the pool has no more than that, the commit refuses it.
        (None, _) if key.part == "b" => {}
        _ => return Err(other_format(key.name)),
    }
    Ok(())
}

/// Gives a staged object its name. Keys without a head are what a lost or destroyed object has left, and stay behind.
fn commit(tx: &mut Transaction<'_>, staged: &Object, object: &Object) -> Result<()> {
    match object.kind() {
        Kind::Map => {
            let Some(map) = Map::find(tx, staged)?.filter(|map| map.head.generation != 0) else {
                return Ok(());
            };
            map.save(tx, object);
            tx.announce(object, Event::Reached(map.position()));
        }
        Kind::Stream => {
            let Some(stream) = Stream::find(tx, staged)?.filter(Stream::exists) else { return Ok(()) };
            commit_stream(tx, stream, object)?;
        }
        Kind::Pool => commit_pool(tx, &Pool::find(tx, staged)?.unwrap_or_default(), object)?,
    }
    let identity = Entry::<()>::find(tx, staged)?.unwrap_or_default().identity();
    let policy = PolicyRow::find(tx, staged, identity);
    policy.delete(tx, staged);
    save_policy(tx, object, identity, policy.record);
    tx.delete(CATALOG, staged.key());
    Ok(())
}

fn commit_stream(tx: &mut Transaction<'_>, mut stream: Stream, object: &Object) -> Result<()> {
    // The log itself may begin later than the head says.
    let front = stream.batch_at(tx, stream.first())?;
    let missing = front.map_or(stream.head.last, |batch| batch.head.first.seq.saturating_sub(1));
    stream.head.trimmed = stream.head.trimmed.max(missing).min(stream.head.last);
    stream.head.trimmed_bytes = stream.bytes_before(tx, stream.first())?;
    for name in group::names(tx, &stream) {
        let rows = Rows::of(&stream, &name);
        if rows
            .get(tx, records::group::INCARNATION)
            .is_none_or(|incarnation| incarnation != stream.head.incarnation.to_string())
        {
            rows.delete(tx);
        }
        // Its consumers are on the other engine, so what they hold waits for those of this one.
        for consumer in rows.load(tx)?.iter().flat_map(|group| group.members().keys()) {
            rows.request(tx, *consumer, &Request::Leave)?;
        }
    }
    stream.begin(tx, object);
    stream.save(tx, object);
    if stream.head.due != 0 {
        tx.announce(object, Event::Due(stream.head.due));
    }
    Ok(())
}

fn commit_pool(tx: &mut Transaction<'_>, pool: &Pool, object: &Object) -> Result<()> {
    let records = pool.tables[Table::Records as usize];
    if tx.first(records, &[]).is_none() {
        return Err(other_format(object.name()));
    }
    pool.save(tx, object);
    // An existing pool ignores these settings, and answers with its state.
    let open = Command::Open(Open { migrating: false, settings: Settings::default() });
    match pool::apply(tx, object, &open)? {
        Reply::Opened(Open { migrating: false, .. }) | Reply::Unreadable(DIRECTORY_FORMAT) => {}
        Reply::Opened(_) => return Err(other_format(object.name())),
        _ => {
            let name = quoted(object.name());
            return Err(Error::invalid(format!(
                "the pool {name} is damaged, or has a newer format: upgrade ponos"
            )));
        }
    }
    // These two records are those of a Redis server, and differ if release 0.2.0 has made the last write there.
    if tx.get(records, history::KEY) != tx.get(records, history::COPY) {
        pool::apply(tx, object, &Command::OldWrite(()))?;
    }
    tx.delete(records, history::KEY);
    tx.delete(records, history::COPY);
    Ok(())
}

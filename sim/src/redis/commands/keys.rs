//! Keys of any type, and plain strings.

use bytes::Bytes;

use super::{Answer, Call, Run, not_integer, syntax};
use crate::redis::data::{Data, hash};
use crate::redis::reply::Reply;
use crate::redis::table::{Row, flag};

pub(super) const ROWS: &[Row] = &[
    ("del", -2, flag::WRITE, "all", "@keyspace @write @slow", Run::Data(delete)),
    ("unlink", -2, flag::WRITE, "all", "@keyspace @write @fast", Run::Data(delete)),
    ("exists", -2, 0, "all", "@keyspace @read @fast", Run::Data(exists)),
    ("rename", 3, flag::WRITE, "two", "@keyspace @write @slow", Run::Data(rename)),
    ("persist", 2, flag::WRITE, "first", "@keyspace @write @fast", Run::Data(persist)),
    ("pexpire", -3, flag::WRITE, "first", "@keyspace @write @fast", Run::Data(expire)),
    ("pttl", 2, 0, "first", "@keyspace @read @fast", Run::Data(left)),
    ("type", 2, 0, "first", "@keyspace @read @fast", Run::Data(kind)),
    ("set", -3, flag::WRITE | flag::MEMORY, "first", "@write @string @slow", Run::Data(set)),
    ("get", 2, 0, "first", "@read @string @fast", Run::Data(get)),
    ("keys", 2, 0, "", "@keyspace @read @slow @dangerous", Run::Data(names)),
    ("scan", 6, 0, "", "@keyspace @read @slow", Run::Data(scan)),
    ("dbsize", 1, 0, "", "@keyspace @read @fast", Run::Data(size)),
    ("flushall", -1, flag::WRITE, "", "@keyspace @write @slow @dangerous", Run::Data(flush_all)),
    ("flushdb", -1, flag::WRITE, "", "@keyspace @write @slow @dangerous", Run::Data(flush)),
];

fn delete(call: &mut Call<'_>) -> Answer {
    let words = call.words;
    let (data, now) = call.data();
    Ok(Reply::count(words[1..].iter().filter(|key| data.remove(key, now)).count()))
}

fn exists(call: &mut Call<'_>) -> Answer {
    let words = call.words;
    let (data, now) = call.data();
    Ok(Reply::count(words[1..].iter().filter(|key| data.get(key, now).is_some()).count()))
}

fn rename(call: &mut Call<'_>) -> Answer {
    let words = call.words;
    let (data, now) = call.data();
    let renamed = data.rename(&words[1], words[2].clone(), now);
    if renamed { Ok(Reply::OK) } else { Err(Reply::error("ERR no such key")) }
}

fn persist(call: &mut Call<'_>) -> Answer {
    let key = &call.words[1];
    let (data, now) = call.data();
    let ends = matches!(data.until(key, now), Some(Some(_)));
    data.end_at(key, None);
    Ok(Reply::flag(ends))
}

fn expire(call: &mut Call<'_>) -> Answer {
    let time = call.number(2)?;
    if call.words.len() > 3 {
        return Err(Reply::error("ERR Unsupported option"));
    }
    let key = &call.words[1];
    let (data, now) = call.data();
    if data.get(key, now).is_none() {
        return Ok(Reply::Int(0));
    }
    match now.checked_add_signed(time) {
        Some(until) if until > now => data.end_at(key, Some(until)),
        _ => {
            data.remove(key, now);
        }
    }
    Ok(Reply::Int(1))
}

fn left(call: &mut Call<'_>) -> Answer {
    let key = &call.words[1];
    let (data, now) = call.data();
    Ok(Reply::Int(match data.until(key, now) {
        None => -2,
        Some(None) => -1,
        Some(Some(until)) => until.saturating_sub(now) as i64,
    }))
}

fn kind(call: &mut Call<'_>) -> Answer {
    let key = &call.words[1];
    let (data, now) = call.data();
    Ok(Reply::Status(data.get(key, now).map_or("none", |data| data.kind()).into()))
}

fn set(call: &mut Call<'_>) -> Answer {
    let [_, key, value] = call.words else { return Err(syntax()) };
    call.data().0.set(key.clone(), Data::Text(value.clone()));
    Ok(Reply::OK)
}

fn get(call: &mut Call<'_>) -> Answer {
    let key = &call.words[1];
    let (data, now) = call.data();
    let text = data.read::<Bytes>(key, now)?;
    Ok(text.map_or(Reply::Nil, |text| Reply::Bulk(text.clone())))
}

/// Only with the pattern for all of them.
fn names(call: &mut Call<'_>) -> Answer {
    if call.words[1] != "*" {
        return Err(not_integer());
    }
    let (data, now) = call.data();
    Ok(Reply::Array(data.names(now).into_iter().map(Reply::Bulk).collect()))
}

/// Only with a pattern that is a prefix. The count is a hint, and small pages let faults strike between them.
fn scan(call: &mut Call<'_>) -> Answer {
    const PAGE: usize = 20;
    let cursor = call.number(1)?.unsigned_abs();
    let prefix = call.words[3].strip_suffix(b"*").ok_or_else(syntax)?;
    let life = call.store.life;
    let (data, now) = call.data();
    let names = data.names(now);
    let (next, page) = hash::scan(names.iter(), life, cursor, PAGE);
    let found = page.into_iter().filter(|name| name.starts_with(prefix)).cloned().map(Reply::Bulk);
    Ok(Reply::Array(vec![Reply::bulk(next.to_string()), Reply::Array(found.collect())]))
}

fn size(call: &mut Call<'_>) -> Answer {
    let (data, now) = call.data();
    Ok(Reply::count(data.names(now).len()))
}

fn flush_all(call: &mut Call<'_>) -> Answer {
    call.store.databases.iter_mut().for_each(|data| data.clear());
    Ok(Reply::OK)
}

fn flush(call: &mut Call<'_>) -> Answer {
    call.data().0.clear();
    Ok(Reply::OK)
}

//! Hashes.

use bytes::Bytes;

use super::{Answer, Call, Run, syntax};
use crate::redis::data::hash::{self, Hash};
use crate::redis::reply::Reply;
use crate::redis::table::{Row, flag};

pub(super) const ROWS: &[Row] = &[
    ("hset", -4, flag::WRITE | flag::MEMORY, "first", "@write @hash @fast", Run::Data(set)),
    ("hsetnx", 4, flag::WRITE | flag::MEMORY, "first", "@write @hash @fast", Run::Data(set_new)),
    ("hget", 3, 0, "first", "@read @hash @fast", Run::Data(get)),
    ("hmget", -3, 0, "first", "@read @hash @fast", Run::Data(get_many)),
    ("hdel", -3, flag::WRITE, "first", "@write @hash @fast", Run::Data(delete)),
    ("hlen", 2, 0, "first", "@read @hash @fast", Run::Data(length)),
    ("hexists", 3, 0, "first", "@read @hash @fast", Run::Data(exists)),
    ("hgetall", 2, 0, "first", "@read @hash @slow", Run::Data(all)),
    ("hkeys", 2, 0, "first", "@read @hash @slow", Run::Data(names)),
    ("hscan", -3, 0, "first", "@read @hash @slow", Run::Data(scan)),
];

fn hash<'a>(call: &'a mut Call<'_>) -> Result<Option<&'a mut Hash>, Reply> {
    let key = &call.words[1];
    let (data, now) = call.data();
    Ok(data.read(key, now)?)
}

fn set(call: &mut Call<'_>) -> Answer {
    if !call.words.len().is_multiple_of(2) {
        return Err(call.wrong_number());
    }
    let words = call.words;
    let (data, now) = call.data();
    let hash: &mut Hash = data.make(&words[1], now)?;
    let new = words[2..].as_chunks().0.iter().filter(|[field, value]| hash.set(field.clone(), value.clone()));
    Ok(Reply::count(new.count()))
}

fn set_new(call: &mut Call<'_>) -> Answer {
    let words = call.words;
    let (data, now) = call.data();
    let hash: &mut Hash = data.make(&words[1], now)?;
    if hash.get(&words[2]).is_some() {
        return Ok(Reply::Int(0));
    }
    hash.set(words[2].clone(), words[3].clone());
    Ok(Reply::Int(1))
}

fn get(call: &mut Call<'_>) -> Answer {
    let field = &call.words[2];
    Ok(value(hash(call)?.as_deref(), field))
}

fn value(hash: Option<&Hash>, field: &[u8]) -> Reply {
    hash.and_then(|hash| hash.get(field)).map_or(Reply::Nil, |value| Reply::Bulk(value.clone()))
}

fn get_many(call: &mut Call<'_>) -> Answer {
    let fields = &call.words[2..];
    let hash = hash(call)?;
    Ok(Reply::Array(fields.iter().map(|field| value(hash.as_deref(), field)).collect()))
}

fn delete(call: &mut Call<'_>) -> Answer {
    let fields = &call.words[2..];
    let Some(hash) = hash(call)? else { return Ok(Reply::Int(0)) };
    let gone = fields.iter().filter(|field| hash.remove(field)).count();
    let empty = hash.len() == 0;
    call.drop_if(empty);
    Ok(Reply::count(gone))
}

fn length(call: &mut Call<'_>) -> Answer {
    Ok(Reply::count(hash(call)?.map_or(0, |hash| hash.len())))
}

fn exists(call: &mut Call<'_>) -> Answer {
    let field = &call.words[2];
    Ok(Reply::flag(hash(call)?.is_some_and(|hash| hash.get(field).is_some())))
}

fn all(call: &mut Call<'_>) -> Answer {
    let pair = |(field, value): (&Bytes, &Bytes)| [Reply::Bulk(field.clone()), Reply::Bulk(value.clone())];
    Ok(Reply::Map(hash(call)?.iter().flat_map(|hash| hash.iter()).flat_map(pair).collect()))
}

fn names(call: &mut Call<'_>) -> Answer {
    let name = |(field, _): (&Bytes, &Bytes)| Reply::Bulk(field.clone());
    Ok(Reply::Array(hash(call)?.iter().flat_map(|hash| hash.iter()).map(name).collect()))
}

fn scan(call: &mut Call<'_>) -> Answer {
    let cursor = std::str::from_utf8(&call.words[2]).ok().and_then(|cursor| cursor.parse().ok());
    let cursor: u64 = cursor.ok_or_else(|| Reply::error("ERR invalid cursor"))?;
    if hash(call)?.is_none() {
        // Nobody looks at the rest.
        return Ok(Reply::Array(vec![Reply::bulk("0"), Reply::Array(Vec::new())]));
    }
    let count = match call.words.len() {
        3 => 10,
        5 if call.option(3, "COUNT") => call.number(4)?,
        7 if call.option(3, "COUNT") && call.option(5, "MATCH") => call.number(4)?,
        _ => return Err(syntax()),
    };
    let pattern = call.words.get(6).cloned();
    let count = usize::try_from(count).ok().filter(|count| *count > 0).ok_or_else(syntax)?;
    let whole = call.store.settings.small_hash;
    let life = call.store.life;
    let (next, mut page): (_, Vec<_>) = match hash(call)? {
        None => (0, Vec::new()),
        // A small one is given at once, in the order that it has.
        Some(hash) if hash.len() <= whole => {
            (0, hash.iter().map(|(field, value)| (field.clone(), value.clone())).collect())
        }
        Some(hash) => {
            let (next, fields) = hash::scan(hash.iter().map(|(field, _)| field), life, cursor, count);
            (
                next,
                fields
                    .into_iter()
                    .filter_map(|field| Some((field.clone(), hash.get(field)?.clone())))
                    .collect(),
            )
        }
    };
    page.retain(|(field, _)| {
        pattern.as_ref().is_none_or(|pattern| crate::redis::access::matches(pattern, field))
    });
    let fields = page.into_iter().flat_map(|(field, value)| [Reply::Bulk(field), Reply::Bulk(value)]);
    Ok(Reply::Array(vec![Reply::bulk(next.to_string()), Reply::Array(fields.collect())]))
}

//! Sorted sets.

use bytes::Bytes;

use super::{Answer, Call, Run, slice, syntax};
use crate::redis::data::scores::{Bound, Scores};
use crate::redis::reply::Reply;
use crate::redis::table::{Row, flag};

pub(super) const ROWS: &[Row] = &[
    ("zadd", -4, flag::WRITE | flag::MEMORY, "first", "@write @sortedset @fast", Run::Data(add)),
    ("zrem", -3, flag::WRITE, "first", "@write @sortedset @fast", Run::Data(remove)),
    ("zscore", 3, 0, "first", "@read @sortedset @fast", Run::Data(score)),
    ("zrange", -4, 0, "first", "@read @sortedset @slow", Run::Data(range)),
    ("zrangebyscore", -4, 0, "first", "@read @sortedset @slow", Run::Data(range_by_score)),
    ("zrangebylex", -4, 0, "first", "@read @sortedset @slow", Run::Data(range_by_name)),
    ("zlexcount", 4, 0, "first", "@read @sortedset @fast", Run::Data(count_by_name)),
    ("zcount", 4, 0, "first", "@read @sortedset @fast", Run::Data(count)),
    ("zremrangebyscore", 4, flag::WRITE, "first", "@write @sortedset @slow", Run::Data(remove_range)),
    ("zcard", 2, 0, "first", "@read @sortedset @fast", Run::Data(length)),
];

fn scores<'a>(call: &'a mut Call<'_>) -> Result<Option<&'a mut Scores>, Reply> {
    let key = &call.words[1];
    let (data, now) = call.data();
    Ok(data.read(key, now)?)
}

fn float(word: &[u8]) -> Option<f64> {
    let text = std::str::from_utf8(word).ok()?;
    let plain = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+-.".contains(&byte));
    text.parse().ok().filter(|number: &f64| plain && !number.is_nan())
}

fn bound(word: &[u8]) -> Result<Bound, Reply> {
    let (open, word) = word.strip_prefix(b"(").map_or((false, word), |rest| (true, rest));
    let score = float(word).ok_or_else(|| Reply::error("ERR min or max is not a float"))?;
    Ok(Bound { score, open })
}

fn add(call: &mut Call<'_>) -> Answer {
    let options = ["NX", "XX", "GT", "CH"];
    let is_option = |at: &usize| options.iter().any(|option| call.option(*at, option));
    let first = 2 + (2..call.words.len()).take_while(is_option).count();
    let [fresh, known, rises, counts_all] =
        options.map(|option| (2..first).any(|at| call.option(at, option)));
    let words = call.words;
    let pairs = &words[first..];
    if pairs.is_empty() || !pairs.len().is_multiple_of(2) {
        return Err(syntax());
    }
    if fresh && known {
        return Err(Reply::error("ERR XX and NX options at the same time are not compatible"));
    }
    if fresh && rises {
        return Err(Reply::error("ERR GT, LT, and/or NX options at the same time are not compatible"));
    }
    let pair = |[score, member]: &[Bytes; 2]| {
        let score = float(score).ok_or_else(|| Reply::error("ERR value is not a valid float"))?;
        Ok((score, member.clone()))
    };
    let pairs = pairs.as_chunks().0.iter().map(pair).collect::<Result<Vec<_>, Reply>>()?;
    let (data, now) = call.data();
    if known && data.read::<Scores>(&words[1], now)?.is_none() {
        return Ok(Reply::Int(0));
    }
    let scores: &mut Scores = data.make(&words[1], now)?;
    let mut added = 0;
    for (score, member) in pairs {
        let changes = match scores.get(&member) {
            Some(before) => !fresh && (!rises || score > before),
            None => !known,
        };
        if changes {
            let is_other = scores.get(&member) != Some(score);
            let is_new = scores.set(member, score);
            added += usize::from(is_new || (counts_all && is_other));
        }
    }
    Ok(Reply::count(added))
}

fn remove(call: &mut Call<'_>) -> Answer {
    let members = &call.words[2..];
    let Some(scores) = scores(call)? else { return Ok(Reply::Int(0)) };
    let gone = members.iter().filter(|member| scores.remove(member)).count();
    let empty = scores.len() == 0;
    call.drop_if(empty);
    Ok(Reply::count(gone))
}

fn score(call: &mut Call<'_>) -> Answer {
    let member = &call.words[2];
    Ok(scores(call)?.and_then(|scores| scores.get(member)).map_or(Reply::Nil, Reply::Double))
}

fn listed<'a>(members: impl Iterator<Item = (&'a Bytes, f64)>, with_scores: bool) -> Reply {
    if with_scores {
        return Reply::Scores(members.map(|(member, score)| (member.clone(), score)).collect());
    }
    Reply::Array(members.map(|(member, _)| Reply::Bulk(member.clone())).collect())
}

fn range(call: &mut Call<'_>) -> Answer {
    let with_scores = call.option(4, "WITHSCORES");
    if call.words.len() > 4 + usize::from(with_scores) {
        return Err(syntax());
    }
    let (from, to) = (call.number(2)?, call.number(3)?);
    let Some(scores) = scores(call)? else { return Ok(Reply::Array(Vec::new())) };
    let places = slice(scores.len(), from, to);
    Ok(listed(scores.iter().skip(places.start).take(places.len()), with_scores))
}

fn range_by_score(call: &mut Call<'_>) -> Answer {
    let (mut with_scores, mut skipped, mut most, mut at) = (false, 0, usize::MAX, 4);
    while at < call.words.len() {
        if call.option(at, "WITHSCORES") {
            with_scores = true;
            at += 1;
        } else if call.option(at, "LIMIT") && at + 2 < call.words.len() {
            // Below 0 nothing is given.
            skipped = usize::try_from(call.number(at + 1)?).unwrap_or(usize::MAX);
            most = usize::try_from(call.number(at + 2)?).unwrap_or(usize::MAX);
            at += 3;
        } else {
            return Err(syntax());
        }
    }
    let (from, to) = (bound(&call.words[2])?, bound(&call.words[3])?);
    let Some(scores) = scores(call)? else { return Ok(Reply::Array(Vec::new())) };
    Ok(listed(scores.between(from, to).skip(skipped).take(most), with_scores))
}

fn range_by_name(call: &mut Call<'_>) -> Answer {
    let (skipped, most) = match call.words.len() {
        4 => (0, usize::MAX),
        7 if call.option(4, "LIMIT") => {
            let count = |number: i64| usize::try_from(number).unwrap_or(usize::MAX);
            (count(call.number(5)?), count(call.number(6)?))
        }
        _ => return Err(syntax()),
    };
    let words = call.words;
    let (from, to) = (&words[2], &words[3]);
    let is_bound = |word: &Bytes| matches!(&word[..], b"-" | b"+" | [b'[' | b'(', ..]);
    if !is_bound(from) || !is_bound(to) {
        return Err(Reply::error("ERR min or max not valid string range item"));
    }
    let Some(scores) = scores(call)?.filter(|_| from != "+") else { return Ok(Reply::Array(Vec::new())) };
    let members = scores
        .starting_at(from.slice(1..))
        .skip_while(|(member, _)| from[0] == b'(' && **member == from[1..]);
    let is_inside = |member: &[u8]| to == "+" || (to[0] == b'[' && *member == to[1..]) || *member < to[1..];
    Ok(listed(members.take_while(|(member, _)| is_inside(member)).skip(skipped).take(most), false))
}

fn count_by_name(call: &mut Call<'_>) -> Answer {
    Ok(Reply::count(if let Reply::Array(members) = range_by_name(call)? { members.len() } else { 0 }))
}

fn count(call: &mut Call<'_>) -> Answer {
    let (from, to) = (bound(&call.words[2])?, bound(&call.words[3])?);
    Ok(Reply::count(scores(call)?.map_or(0, |scores| scores.between(from, to).count())))
}

fn remove_range(call: &mut Call<'_>) -> Answer {
    let (from, to) = (bound(&call.words[2])?, bound(&call.words[3])?);
    let Some(scores) = scores(call)? else { return Ok(Reply::Int(0)) };
    let gone: Vec<Bytes> = scores.between(from, to).map(|(member, _)| member.clone()).collect();
    let count = gone.iter().filter(|member| scores.remove(member)).count();
    let empty = scores.len() == 0;
    call.drop_if(empty);
    Ok(Reply::count(count))
}

fn length(call: &mut Call<'_>) -> Answer {
    Ok(Reply::count(scores(call)?.map_or(0, |scores| scores.len())))
}

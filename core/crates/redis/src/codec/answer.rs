//! What the parts of a server's answer say, in whichever of its forms they come.

use bytes::Bytes;
use ponos_model::error::Result;

use crate::answers::unexpected_reply;
use crate::resp::Value;

/// Names and values in turn, or in pairs.
pub(crate) fn pairs(fields: &[Value]) -> Result<Vec<(Bytes, Bytes)>> {
    let pair = |pair: &[Value]| match pair {
        [Value::Text(field), Value::Text(value)] => Ok((field.clone(), value.clone())),
        _ => Err(unexpected_reply()),
    };
    fields.chunks(2).map(pair).collect()
}

/// The message in an entry of a map's log: `[id, ["d", message]]`.
pub(crate) fn log_message(entry: Value) -> Result<Bytes> {
    let Value::Array(mut entry) = entry else { return Err(unexpected_reply()) };
    let Some(Value::Array(mut fields)) = entry.pop() else { return Err(unexpected_reply()) };
    let Some(Value::Text(message)) = fields.pop() else { return Err(unexpected_reply()) };
    Ok(message)
}

/// Members of a sorted set with their scores, in turn or in pairs.
pub(crate) fn scores(members: &[Value]) -> Result<Vec<(Bytes, u64)>> {
    let flat = members.iter().flat_map(|member| match member {
        Value::Array(pair) => pair.clone(),
        other => vec![other.clone()],
    });
    let flat: Vec<Value> = flat.collect();
    let pair = |pair: &[Value]| match pair {
        [Value::Text(member), score] => Some((member.clone(), number(score)?)),
        _ => None,
    };
    flat.chunks(2).map(pair).collect::<Option<_>>().ok_or_else(unexpected_reply)
}

/// A score, however the server writes it.
pub(crate) fn number(score: &Value) -> Option<u64> {
    match score {
        Value::Int(number) => u64::try_from(*number).ok(),
        Value::Double(number) if *number >= 0.0 => Some(*number as u64),
        Value::Text(text) => {
            let number: f64 = std::str::from_utf8(text).ok()?.parse().ok()?;
            (number >= 0.0).then_some(number as u64)
        }
        _ => None,
    }
}

/// A string that is text.
pub(crate) fn text(value: &Value) -> Option<&str> {
    if let Value::Text(bytes) = value { std::str::from_utf8(bytes).ok() } else { None }
}

/// The parts of an array; none of anything else.
pub(crate) fn parts(value: &Value) -> &[Value] {
    if let Value::Array(parts) = value { parts } else { &[] }
}

/// The value of a name in a map.
pub(crate) fn field<'a>(map: &'a Value, name: &str) -> Option<&'a Value> {
    parts(map).as_chunks().0.iter().find(|[key, _]| text(key) == Some(name)).map(|[_, value]| value)
}

/// The next cursor and the items of an answer to `SCAN` or `HSCAN`.
pub(crate) fn scanned(answer: Value) -> Result<(u64, Vec<Value>)> {
    let Value::Array(answer) = answer else { return Err(unexpected_reply()) };
    let Ok([cursor, Value::Array(items)]) = <[Value; 2]>::try_from(answer) else {
        return Err(unexpected_reply());
    };
    let cursor = text(&cursor).and_then(|cursor| cursor.parse().ok());
    Ok((cursor.ok_or_else(unexpected_reply)?, items))
}

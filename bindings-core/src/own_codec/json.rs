//! Comparisons of JSON texts.

use serde::de::IgnoredAny;
use serde_json::Value;

/// At any depth, and with numbers of any size.
pub(super) fn is_valid(text: &[u8]) -> bool {
    serde_json::from_slice::<IgnoredAny>(text).is_ok()
}

/// Whether it is a number, `true`, `false` or `null`.
pub(super) fn is_literal(text: &[u8]) -> bool {
    !matches!(text.trim_ascii_start().first(), Some(b'"' | b'[' | b'{')) && is_valid(text)
}

/// Whether `json` is the string `text`.
pub(super) fn is_string_of(json: &[u8], text: &[u8]) -> bool {
    serde_json::from_slice::<String>(json).is_ok_and(|string| string.as_bytes() == text)
}

/// The order of fields does not count, and neither do the spelling and the last digits of numbers.
pub(super) fn is_same(left: &[u8], right: &[u8]) -> bool {
    left == right
        || parse(left).zip(parse(right)).is_some_and(|(left, right)| rounded(left) == rounded(right))
}

/// Whether both have the same type, and the same fields if they are objects. A new nonce does not change that of an envelope.
pub(super) fn has_same_outline(left: &[u8], right: &[u8]) -> bool {
    match (parse(left), parse(right)) {
        (Some(Value::Object(left)), Some(Value::Object(right))) => {
            left.len() == right.len() && left.keys().all(|key| right.contains_key(key))
        }
        (Some(left), Some(right)) => std::mem::discriminant(&left) == std::mem::discriminant(&right),
        _ => false,
    }
}

fn parse(text: &[u8]) -> Option<Value> {
    serde_json::from_slice(text).ok()
}

fn rounded(value: Value) -> Value {
    match value {
        Value::Number(number) => number.as_f64().into(),
        Value::Array(items) => items.into_iter().map(rounded).collect(),
        Value::Object(fields) => fields.into_iter().map(|(name, field)| (name, rounded(field))).collect(),
        other => other,
    }
}

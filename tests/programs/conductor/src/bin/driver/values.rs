//! Arguments and results, as JSON has them and as they cross.

use ponos::stream::{Item, Merged};
use ponos::{Bytes, Shape};
use ponos_bindings_core::Plain;
use ponos_bindings_core::api::{Event, StreamEvent};
use ponos_bindings_core::args::Word as _;
use ponos_bindings_core::items::{Given, Kept, ticket};
use ponos_tests::driver::{from_hex, hex};
use serde_json::{Value, json};

use super::OBJECTS;

pub(crate) fn list(given: &Value) -> Vec<Plain> {
    given.as_array().into_iter().flatten().map(plain).collect()
}

fn plain(given: &Value) -> Plain {
    match given {
        Value::Null => Plain::Nil,
        Value::Bool(flag) => Plain::Bool(*flag),
        Value::Number(number) => match number.as_i128() {
            Some(whole) => Plain::Int(whole),
            None => Plain::Float(number.as_f64().unwrap_or_default()),
        },
        Value::String(text) => Plain::Text(text.clone().into()),
        Value::Array(_) => Plain::List(list(given)),
        Value::Object(fields) => match (from_hex(given), given["object"].as_str()) {
            (Some(bytes), _) => Plain::Bytes(bytes.into()),
            (_, Some(name)) => Plain::Object(OBJECTS.lock().get(name).cloned().unwrap_or_default()),
            _ => Plain::Record(fields.iter().map(|(name, value)| (name.clone(), plain(value))).collect()),
        },
    }
}

/// What is answered.
pub(crate) fn show(of: Plain) -> Value {
    match of {
        Plain::Bool(flag) => flag.into(),
        Plain::Int(number) => serde_json::to_value(number).unwrap_or_default(),
        Plain::Count(number) => number.into(),
        Plain::Float(number) => number.into(),
        Plain::Time(ms) => ms.into(),
        Plain::Text(text) => text.into(),
        Plain::Bytes(bytes) => hex(&bytes),
        Plain::Value(value, shape) => shaped(&value, shape),
        Plain::List(items) => items.into_iter().map(show).collect(),
        Plain::Entries(entries) => {
            entries.iter().map(|(key, entry)| json!([&**key, shaped(&entry.value, entry.shape)])).collect()
        }
        Plain::Events(events) => events.into_iter().map(|each| event(&Event(each))).collect(),
        Plain::Items(items) => items.into_iter().map(item).collect(),
        Plain::Merged(items) => items.into_iter().map(merged).collect(),
        _ => Value::Null,
    }
}

/// A value, and whether it is a list or set of items.
fn shaped(value: &Bytes, shape: Shape) -> Value {
    let mut shown = hex(value);
    shown["shape"] = shape.word().into();
    shown
}

fn event(event: &Event) -> Value {
    let value = event.value().zip(event.shape()).map(|(value, shape)| shaped(&value, shape));
    let old = event.old().zip(event.old_shape()).map(|(value, shape)| shaped(&value, shape));
    json!({"kind": event.kind().word(), "key": event.key(), "value": value, "old": old,
           "shape": event.shape().map(|shape| shape.word()), "revision": event.revision(),
           "coalesced": event.coalesced(), "reason": event.reason().map(|reason| reason.word())})
}

/// What a reader or a sink gave.
pub(crate) fn item(item: Item<Given>) -> Value {
    match item {
        Item::Event(given) => {
            let event = StreamEvent(Kept::Given(given.event().clone()));
            let headers = event.headers().0.into_iter().map(|(name, value)| json!([name, hex(&value)]));
            let handed = given.handed();
            json!({"kind": "event", "id": event.id().to_string(), "topic": event.topic(), "key": event.key(),
                   "headers": headers.collect::<Value>(), "value": hex(&event.value()), "at": event.at(),
                   "count": handed.map(|(_, count)| count), "ticket": handed.map(|(of, _)| hex(&ticket(of)))})
        }
        Item::Gap(gap) => json!({"kind": "gap", "first_missing": gap.first_missing.to_string(),
                                 "next": gap.next.to_string(), "count": gap.count}),
        _ => json!({"kind": "deleted"}),
    }
}

fn merged(merged: Merged) -> Value {
    let mut shown = item(merged.item.map(Given::Event));
    (shown["stream"], shown["late"]) = (merged.stream.into(), merged.late.into());
    shown
}

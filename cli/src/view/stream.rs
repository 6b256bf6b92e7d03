//! Views of streams and their groups.

use ponos::stream::{Event, EventId, GroupDetails, GroupInfo, PendingEvent, StreamInfo};
use ponos::{Stream, WaitCause};
use ponos_macros::boxed;
use serde_json::{Value, json};

use super::payload;
use crate::times::millis;

/// For how many groups of a stream a list has more than counts. Each costs some round trips.
const EXPLAINED: usize = 20;

/// Reads the id of an event, as the views show it.
pub(crate) fn event_id(text: &str) -> Result<EventId, String> {
    text.parse().map_err(|_| format!("{text:?} is no id of an event"))
}

pub(crate) fn info(info: &StreamInfo, codec: &str) -> Value {
    json!({
        "codec": codec, "events": info.len, "bytes": info.bytes,
        "first": info.first.map(|id| id.to_string()), "last": info.last.map(|id| id.to_string()),
        "published_total": info.last.map_or(0, |id| id.seq),
        "groups": info.groups.iter().map(group).collect::<Value>(),
    })
}

pub(crate) fn group(group: &GroupInfo) -> Value {
    json!({
        "group": group.name, "lag": group.lag, "pending": group.pending,
        "longest_held_ms": group.oldest_pending.map(millis), "consumers": group.consumers,
    })
}

/// The groups, the first ones with the cause of their wait and the age of their oldest pending event.
#[boxed]
pub(crate) async fn groups(stream: &Stream, info: &StreamInfo) -> Vec<Value> {
    let mut views: Vec<Value> = info.groups.iter().map(group).collect();
    for (view, group) in views.iter_mut().zip(&info.groups).take(EXPLAINED) {
        // The group may be gone or unreadable, and its counts are of use without these.
        let (why, pending) = tokio::join!(stream.why(&group.name, None), stream.pending(&group.name, 1));
        view["cause"] =
            why.ok().filter(|why| why.cause != WaitCause::Nothing).map(|why| why.cause.as_str()).into();
        view["oldest_ms"] = pending.ok().and_then(|events| Some(millis(events.first()?.age))).into();
    }
    views
}

pub(crate) fn details(group: &GroupDetails) -> Value {
    json!({
        "group": group.name, "topics": group.topics, "order": group.order, "partitions": group.partitions,
        "ack_wait_ms": millis(group.ack_wait),
        "backoff_ms": group.backoff.iter().copied().map(millis).collect::<Value>(),
        "max_deliver": group.max_deliver, "dead_letter": group.dead_letter, "paused": group.paused,
        "position": group.position.to_string(),
    })
}

pub(crate) fn pending(event: &PendingEvent) -> Value {
    json!({
        "id": event.id.to_string(), "topic": event.topic, "key": event.key, "consumer": event.consumer,
        "deliveries": event.deliveries, "age_ms": millis(event.age), "held_ms": event.held.map(millis),
        "due_at": event.due, "error": event.error,
    })
}

pub(crate) fn event(event: &Event) -> Value {
    json!({
        "id": event.id().to_string(), "published_at": event.at(), "topic": event.topic(), "key": event.key(),
        "headers": event.headers().map(|(name, value)| (name, payload::show(&value))).collect::<Value>(),
        "payload": payload::show(&event.payload()),
    })
}

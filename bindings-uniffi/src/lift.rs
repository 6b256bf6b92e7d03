//! Plain answers of `submit` as typed values. A record arrives as the list of its fields.

use std::sync::Arc;

use ponos::{Bytes, Entry as CoreEntry, Error, Result, stream};
use ponos_bindings_core::items::{Given, Kept};
use ponos_bindings_core::{Object, Plain, api};

use crate::generated::{Entry, Gap, JobHandle, StreamEvent, event_fields, stream_event_fields};
use crate::{Header, Millis, Moment};

/// An answer, or a field of one.
pub(crate) trait Lift: Sized {
    fn lift(answer: Plain) -> Result<Self>;
}

/// The error for an answer that does not fit the description. It leaves the answer out, which may be a secret.
pub(crate) fn unexpected<T>() -> Result<T> {
    Err(Error::internal(format!("the answer is no {}", std::any::type_name::<T>())))
}

/// The fields of a record, or the elements of a list.
pub(crate) struct Fields(std::vec::IntoIter<Plain>);

impl Fields {
    pub(crate) fn next<T: Lift>(&mut self) -> Result<T> {
        T::lift(self.0.next().unwrap_or_default())
    }
}

impl Lift for Fields {
    fn lift(answer: Plain) -> Result<Self> {
        let merged = |of: stream::Merged| {
            Plain::List(vec![of.stream.into(), of.late.into(), item(of.item.map(Into::into))])
        };
        let keyed =
            |(key, entry): (ponos::Key, CoreEntry)| Plain::List(vec![key.to_string().into(), entry.into()]);
        let list: Vec<Plain> = match answer {
            Plain::List(list) => list,
            Plain::Events(events) => {
                events.into_iter().map(|event| event_fields(&api::Event(event))).collect()
            }
            Plain::Items(items) => items.into_iter().map(item).collect(),
            Plain::Merged(items) => items.into_iter().map(merged).collect(),
            Plain::Entries(entries) => entries.into_iter().map(keyed).collect(),
            _ => return unexpected(),
        };
        Ok(Self(list.into_iter()))
    }
}

fn item(item: stream::Item<Given>) -> Plain {
    Plain::List(match item {
        stream::Item::Event(given) => {
            let event = stream_event_fields(&api::StreamEvent(Kept::Given(given.event().clone())));
            match given.handed() {
                Some((ticket, count)) => vec!["delivery".into(), event, ticket.into(), count.into()],
                None => vec!["event".into(), event],
            }
        }
        stream::Item::Gap(gap) => vec!["gap".into(), gap.into()],
        _ => vec!["deleted".into()],
    })
}

/// Implements [`Lift`] for a record, or for one with several forms: its first field is the word of the form.
macro_rules! lifted {
    ($record:ident { $($field:ident),* }) => {
        impl Lift for $record {
            fn lift(answer: Plain) -> Result<Self> {
                let mut fields = Fields::lift(answer)?;
                Ok(Self { $($field: fields.next()?),* })
            }
        }
    };
    ($record:ident: $($word:literal => $form:ident { $($field:ident),* }),*) => {
        impl Lift for $record {
            fn lift(answer: Plain) -> Result<Self> {
                let mut fields = Fields::lift(answer)?;
                match fields.next::<String>()?.as_str() {
                    $($word => Ok(Self::$form { $($field: fields.next()?),* }),)*
                    _ => unexpected(),
                }
            }
        }
    };
}
pub(crate) use lifted;

/// Implements [`Lift`] for each type by the arms of a `match`.
macro_rules! matched {
    ($($kind:ty { $($plain:pat => $value:expr),* })*) => {
        $(impl Lift for $kind {
            fn lift(answer: Plain) -> Result<Self> {
                match answer {
                    $($plain => Ok($value),)*
                    _ => unexpected(),
                }
            }
        })*
    };
}

/// Numbers are signed, because unsigned ones are awkward on the JVM. Only a number that means "no limit" is too large for that.
fn signed(number: impl TryInto<i64>) -> i64 {
    number.try_into().unwrap_or(i64::MAX)
}

matched! {
    () { Plain::Nil => () }
    bool { Plain::Bool(flag) => flag }
    i64 { Plain::Int(number) => signed(number), Plain::Count(number) => signed(number) }
    f64 { Plain::Float(number) => number }
    String { Plain::Text(text) => text.into_owned() }
    Bytes { Plain::Bytes(bytes) | Plain::Value(bytes, _) => bytes }
    Object { Plain::Object(object) => object }
    Millis { Plain::Int(micros) => Self(micros as f64 / 1e3) }
    Moment { Plain::Time(millis) => Self(signed(millis)), Plain::Int(millis) => Self(signed(millis)) }
    Shaped { Plain::Value(value, shape) => {
        let entry = CoreEntry { value, shape, revision: 0, expires: None };
        entry.items().map_or(Self::One { value: entry.value }, |items| Self::Many { items })
    } }
}

impl<T: Lift> Lift for Option<T> {
    fn lift(answer: Plain) -> Result<Self> {
        if matches!(answer, Plain::Nil) { Ok(None) } else { T::lift(answer).map(Some) }
    }
}

impl<T: Lift> Lift for Vec<T> {
    fn lift(answer: Plain) -> Result<Self> {
        Fields::lift(answer)?.0.map(T::lift).collect()
    }
}

/// The value of a key of a map: a plain one, or the items of a list or set.
#[derive(uniffi::Enum)]
pub enum Shaped {
    One { value: Bytes },
    Many { items: Vec<Bytes> },
}

/// An entry of a map with its key.
#[derive(uniffi::Record)]
pub struct KeyedEntry {
    key: String,
    entry: Entry,
}

/// An item of a reader or a sink.
#[derive(uniffi::Enum)]
pub enum Item {
    Read { event: StreamEvent },
    Delivered { event: StreamEvent, ticket: Bytes, count: i64 },
    Missed { gap: Gap },
    Deleted,
}

/// An item of a reader of several streams.
#[derive(uniffi::Record)]
pub struct Merged {
    stream: i64,
    late: bool,
    item: Item,
}

/// A message of the core for the logger of the language.
#[derive(uniffi::Record)]
pub struct LogRecord {
    level: String,
    target: String,
    text: String,
}

/// The reason why a handler has to stop.
#[derive(uniffi::Record)]
pub struct StopReason {
    kind: String,
    text: String,
}

/// A notice to a handler. Without a reason, the handler may finish.
#[derive(uniffi::Record)]
pub struct Stop {
    call: i64,
    level: String,
    reason: Option<StopReason>,
}

/// Events for handlers, whose calls are numbered from `first`.
#[derive(uniffi::Record)]
pub struct Fetched {
    first: i64,
    count: i64,
    events: Vec<Item>,
    stops: Vec<Stop>,
}

/// Tasks for handlers, whose calls are numbered from `first`.
#[derive(uniffi::Record)]
pub struct FetchedJobs {
    first: i64,
    count: i64,
    jobs: Vec<Arc<JobHandle>>,
    stops: Vec<Stop>,
}

lifted!(Header { name, value });
lifted!(KeyedEntry { key, entry });
lifted!(Item: "event" => Read { event }, "delivery" => Delivered { event, ticket, count }, "gap" => Missed { gap }, "deleted" => Deleted {});
lifted!(Merged { stream, late, item });
lifted!(LogRecord { level, target, text });
lifted!(StopReason { kind, text });
lifted!(Stop { call, level, reason });
lifted!(Fetched { first, count, events, stops });
lifted!(FetchedJobs { first, count, jobs, stops });

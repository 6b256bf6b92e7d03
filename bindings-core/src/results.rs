//! What the core answers, as plain values: of a record, its fields in their order.

use std::fmt::Write as _;
use std::num::NonZeroU64;
use std::time::Duration;

use ponos::border::{StopReason, suspended};
use ponos::stream::{Item, Merged, Published, Ticket};
use ponos::{Bytes, Delivery, Entry, Error, Event, EventId, Key, Shape};

use crate::api::{
    Announcement, Attempt, Backlog, BudgetInfo, Channel, ChannelEvent, ChannelPeer, CheckpointInfo, Client,
    Command, ErrorGroup, Finding, GroupSample, Job, LimitInfo, Limiter, Log, Map, MergedReader, Multistore,
    OutputItem, Owners, PendingEvent, Pool, PoolSample, PubSub, Reader, Reads, Ring, RingEvent, ScheduleInfo,
    ScheduleRun, Serving, SetResult, Sink, Store, StoreEntry, StoredEvent, Stream, Subscription, Task,
    TaskCount, TaskInfo, TopicEvent, WaitingTasks, Watcher, Worker, WorkerInfo,
};
use crate::args::{Headers, Sum, Timestamp};
use crate::errors::told;
use crate::hosted::{Fetched, FetchedJobs};
use crate::items::{Given, ticket};
use crate::log::Record;
use crate::operation::Target;
use crate::plain::{Object, Plain};
use crate::stopped::{EVENT, TASK, Whose, stopped};

impl From<()> for Plain {
    fn from((): ()) -> Self {
        Self::Nil
    }
}

impl From<bool> for Plain {
    fn from(flag: bool) -> Self {
        Self::Bool(flag)
    }
}

impl From<i64> for Plain {
    fn from(number: i64) -> Self {
        Self::Int(number.into())
    }
}

impl From<u64> for Plain {
    fn from(number: u64) -> Self {
        Self::Int(number.into())
    }
}

impl From<f64> for Plain {
    fn from(number: f64) -> Self {
        Self::Float(number)
    }
}

impl From<&'static str> for Plain {
    fn from(text: &'static str) -> Self {
        Self::Text(text.into())
    }
}

impl From<String> for Plain {
    fn from(text: String) -> Self {
        Self::Text(text.into())
    }
}

macro_rules! objects {
    ($($described:ident = $held:ident;)*) => {
        $(
            impl Target for $described {
                fn of(on: &Object) -> Option<Self> {
                    if let Object::$held(held) = on { Some(Self(held.clone())) } else { None }
                }
            }

            impl From<$described> for Plain {
                fn from(described: $described) -> Self {
                    Self::Object(Object::$held(described.0))
                }
            }
        )*
    };
}

// The objects of the description, and as what a program holds them.
objects! {
    Channel = Channel;
    Client = Client;
    Command = Job;
    Job = Job;
    Limiter = Limiter;
    Log = Logs;
    Map = Map;
    MergedReader = Merged;
    Multistore = Multistore;
    Pool = Pool;
    PubSub = PubSub;
    Reader = Reader;
    Ring = Ring;
    Serving = Serving;
    Store = Store;
    Stream = Stream;
    Subscription = Subscription;
    Task = Task;
    Watcher = Watcher;
    Worker = Worker;
}

impl From<Sink> for Plain {
    fn from(sink: Sink) -> Self {
        Self::Object(Object::Sink(sink.0))
    }
}

/// A group that is served has a sink too: its events are answered the same way.
impl Target for Sink {
    fn of(on: &Object) -> Option<Self> {
        match on {
            Object::Sink(sink) => Some(Self(sink.clone())),
            Object::Serving(serving) => Some(Self(serving.sink().clone())),
            _ => None,
        }
    }
}

impl Target for Reads {
    fn of(on: &Object) -> Option<Self> {
        matches!(on, Object::Map(_) | Object::Snapshot(_)).then(|| Self(on.clone()))
    }
}

impl From<Object> for Plain {
    fn from(object: Object) -> Self {
        Self::Object(object)
    }
}

impl From<usize> for Plain {
    fn from(number: usize) -> Self {
        Self::Count(number)
    }
}

impl From<u32> for Plain {
    fn from(number: u32) -> Self {
        (number as usize).into()
    }
}

impl From<u8> for Plain {
    fn from(number: u8) -> Self {
        usize::from(number).into()
    }
}

impl From<(Bytes, Shape)> for Plain {
    fn from((value, shape): (Bytes, Shape)) -> Self {
        Self::Value(value, shape)
    }
}

impl From<Bytes> for Plain {
    fn from(payload: Bytes) -> Self {
        Self::Value(payload, Shape::Plain)
    }
}

impl From<Vec<Bytes>> for Plain {
    fn from(payloads: Vec<Bytes>) -> Self {
        Self::List(payloads.into_iter().map(Into::into).collect())
    }
}

/// Pairs of a name and bytes.
impl From<Headers> for Plain {
    fn from(Headers(headers): Headers) -> Self {
        let pair = |(name, value): (String, Bytes)| Self::List(vec![name.into(), Self::Bytes(value)]);
        Self::List(headers.into_iter().map(pair).collect())
    }
}

impl From<Vec<String>> for Plain {
    fn from(texts: Vec<String>) -> Self {
        Self::List(texts.into_iter().map(Into::into).collect())
    }
}

impl From<Vec<(Key, Entry)>> for Plain {
    fn from(entries: Vec<(Key, Entry)>) -> Self {
        Self::Entries(entries)
    }
}

impl<T: Into<Self>> From<Option<T>> for Plain {
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::Nil, Into::into)
    }
}

impl From<Vec<Event>> for Plain {
    fn from(events: Vec<Event>) -> Self {
        Self::Events(events)
    }
}

impl From<Vec<Merged>> for Plain {
    fn from(items: Vec<Merged>) -> Self {
        Self::Merged(items)
    }
}

/// The items as they cross.
fn items<E: Into<Given>>(items: impl IntoIterator<Item = Item<E>>) -> Plain {
    Plain::Items(items.into_iter().map(|item| item.map(Into::into)).collect())
}

impl From<Vec<Item>> for Plain {
    fn from(items: Vec<Item>) -> Self {
        self::items(items)
    }
}

impl From<Vec<Item<Delivery>>> for Plain {
    fn from(items: Vec<Item<Delivery>>) -> Self {
        self::items(items)
    }
}

impl From<EventId> for Plain {
    fn from(id: EventId) -> Self {
        let mut text = String::with_capacity(32); // what most ids take: a string that grows is allocated twice
        let _ = write!(text, "{id}");
        text.into()
    }
}

impl From<Ticket> for Plain {
    fn from(given: Ticket) -> Self {
        Self::Bytes(Bytes::copy_from_slice(&ticket(given)))
    }
}

impl From<Sum> for Plain {
    fn from(sum: Sum) -> Self {
        match sum {
            Sum::Whole(sum) => Self::Int(sum.into()),
            Sum::Float(sum) => Self::Float(sum as f64),
        }
    }
}

/// A moment.
impl From<NonZeroU64> for Plain {
    fn from(ms: NonZeroU64) -> Self {
        Self::Time(ms.get())
    }
}

impl From<Timestamp> for Plain {
    fn from(Timestamp(ms): Timestamp) -> Self {
        Self::Time(ms)
    }
}

/// In whole microseconds.
impl From<Duration> for Plain {
    fn from(time: Duration) -> Self {
        Self::Int(time.as_micros().cast_signed())
    }
}

impl From<Record> for Plain {
    fn from(Record { level, target, message }: Record) -> Self {
        Self::List(vec![level.into(), target.into(), message.into()])
    }
}

macro_rules! lists {
    ($($of:ty),*) => {
        $(impl From<Vec<$of>> for Plain {
            fn from(list: Vec<$of>) -> Self {
                Self::List(list.into_iter().map(Into::into).collect())
            }
        })*
    };
}

lists!(
    Announcement,
    Attempt,
    Backlog,
    BudgetInfo,
    ChannelEvent,
    ChannelPeer,
    CheckpointInfo,
    ErrorGroup,
    Finding,
    GroupSample,
    Job,
    LimitInfo,
    Option<Bytes>,
    OutputItem,
    Owners,
    PendingEvent,
    PoolSample,
    Published,
    Record,
    RingEvent,
    ScheduleInfo,
    ScheduleRun,
    SetResult,
    StoreEntry,
    StoredEvent,
    TaskCount,
    TaskInfo,
    TopicEvent,
    WaitingTasks,
    WorkerInfo
);

/// Its parts, in their order.
impl From<&Error> for Plain {
    fn from(error: &Error) -> Self {
        let (kind, message, operation, object, maybe_applied, causes, misuse) = told(error);
        Self::List(vec![
            kind.into(),
            message.into(),
            operation.into(),
            object.into(),
            maybe_applied.into(),
            causes.into(),
            misuse.into(),
        ])
    }
}

/// The number of the first call, how many begin and what is for them, and the calls that are to end: each with its level, and with an
/// error that says why, unless its handler may finish.
fn fetched(
    first: u64,
    (count, begins): (usize, Plain),
    ends: Vec<(u64, StopReason)>,
    whose: &Whose,
) -> Plain {
    let number = |call| Plain::Count(usize::try_from(call).unwrap_or_default());
    let end = |(call, reason): (u64, StopReason)| {
        let error = match reason {
            StopReason::Level(level) => stopped(level, whose),
            StopReason::Suspended => Some(suspended()),
        };
        let why = error.as_ref().map_or(Plain::Nil, Into::into);
        Plain::List(vec![number(call), reason.level().into(), why])
    };
    let ends = Plain::List(ends.into_iter().map(end).collect());
    Plain::List(vec![number(first), Plain::Count(count), begins, ends])
}

impl From<Fetched> for Plain {
    fn from(Fetched { first, begins: events, ends }: Fetched) -> Self {
        let events: Vec<Item<Delivery>> = events.into_iter().map(Item::Event).collect();
        fetched(first, (events.len(), events.into()), ends, &EVENT)
    }
}

impl From<FetchedJobs> for Plain {
    fn from(FetchedJobs { first, begins: jobs, ends }: FetchedJobs) -> Self {
        let jobs: Vec<Self> = jobs.into_iter().map(|job| Job(job.into()).into()).collect();
        fetched(first, (jobs.len(), Self::List(jobs)), ends, &TASK)
    }
}

//! Typed arguments as the plain values that `submit` takes. The core checks their ranges.

use std::collections::HashMap;
use std::sync::Arc;

use ponos::Bytes;
use ponos_bindings_core::Plain;

use crate::generated::{
    LimiterHandle, MapHandle, Part, StreamHandle, StreamPublishArguments, TxnWhenArguments,
};
use crate::{Header, Millis, Moment};

/// An argument.
pub(crate) trait Lower {
    fn lower(self) -> Plain;
}

/// All parameters of a call: its arguments, and then the list of its options.
pub(crate) trait Arguments {
    fn list(self) -> Vec<Plain>;
}

impl<T: Arguments> Lower for T {
    fn lower(self) -> Plain {
        Plain::List(self.list())
    }
}

/// Implements [`Lower`] for each type by an expression.
macro_rules! lowered {
    ($($given:ident: $kind:ty => $plain:expr;)*) => {
        $(impl Lower for $kind {
            fn lower(self) -> Plain {
                let $given = self;
                $plain
            }
        })*
    };
}

macro_rules! list {
    ($($each:expr),*) => {
        Plain::List(vec![$($each.lower()),*])
    };
}

/// Where a reader or a group starts.
#[derive(uniffi::Enum)]
pub enum Start {
    First,
    End,
    Behind { id: String },
    Time { at: Moment },
    Last { count: i64 },
}

/// Where a watcher starts.
#[derive(uniffi::Enum)]
pub enum WatchStart {
    Now,
    Snapshot,
    Position { position: String },
    Revision { revision: i64 },
}

/// A choice of keys to watch.
#[derive(uniffi::Enum)]
pub enum KeyFilter {
    Key { key: String },
    Prefix { prefix: String },
    Pattern { pattern: String },
}

/// The writes of a step to one map or stream.
#[derive(uniffi::Enum)]
pub enum StepPart {
    Txn { map: Arc<MapHandle>, compare: Vec<TxnWhenArguments>, then: Vec<Part>, otherwise: Vec<Part> },
    Messages { stream: Arc<StreamHandle>, messages: Vec<StreamPublishArguments> },
}

/// Tokens to take from a key of a limiter.
#[derive(uniffi::Record)]
pub struct Take {
    limiter: Arc<LimiterHandle>,
    key: String,
    cost: i64,
}

/// The end of a handler: its result, or the text of its failure.
#[derive(uniffi::Record)]
pub struct CallEnd {
    call: i64,
    result: Option<Bytes>,
    failure: Option<String>,
}

fn named(name: &str, value: impl Lower) -> Plain {
    Plain::Record(vec![(name.to_owned(), value.lower())])
}

lowered! {
    flag: bool => flag.into();
    number: i64 => number.into();
    number: f64 => number.into();
    text: String => text.into();
    bytes: Bytes => Plain::Bytes(bytes);
    time: Millis => Plain::Span(time.0);
    moment: Moment => moment.0.into();
    header: Header => list![header.name, header.value];
    take: Take => list![take.limiter, take.key, take.cost];
    end: CallEnd => list![end.call, end.result, end.failure];
    start: Start => match start {
        Start::First => "first".into(),
        Start::End => "end".into(),
        Start::Behind { id } => named("behind", id),
        Start::Time { at } => named("time", at),
        Start::Last { count } => named("last", count),
    };
    start: WatchStart => match start {
        WatchStart::Now => "now".into(),
        WatchStart::Snapshot => "snapshot".into(),
        WatchStart::Position { position } => position.into(),
        WatchStart::Revision { revision } => revision.into(),
    };
    filter: KeyFilter => match filter {
        KeyFilter::Key { key } => named("key", key),
        KeyFilter::Prefix { prefix } => named("prefix", prefix),
        KeyFilter::Pattern { pattern } => pattern.into(),
    };
    part: StepPart => match part {
        StepPart::Txn { map, compare, then, otherwise } => list![map, compare, then, otherwise],
        StepPart::Messages { stream, messages } => list![stream, messages],
    };
}

impl<T: Lower> Lower for Option<T> {
    fn lower(self) -> Plain {
        self.map_or(Plain::Nil, T::lower)
    }
}

impl<T: Lower> Lower for Vec<T> {
    fn lower(self) -> Plain {
        Plain::List(self.into_iter().map(T::lower).collect())
    }
}

impl<T: Lower> Lower for HashMap<String, T> {
    fn lower(self) -> Plain {
        Plain::Record(self.into_iter().map(|(name, value)| (name, value.lower())).collect())
    }
}

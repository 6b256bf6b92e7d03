//! The public API, described once for all languages.
//!
//! `tools/apigen` reads the source of this folder and generates the code and the documentation of each
//! language from it (`make generate`). The compiler checks that it fits the core. The functions have the form
//! that uniffi's macros accept, so that languages which uniffi supports could be added:
//!
//! - A struct around a type of the core is an **object**. Its alias is its name in the names of operations.
//! - The methods of an object, and functions without one, are **operations**. An `async` one may have to
//!   wait, the others never do.
//! - A hidden operation is not public: the languages build iterators and loggers with it.
//! - An operation with `#[deprecated = "use …"]` is marked in each language's own way. A released operation is
//!   never removed: its old name stays as a deprecated one that calls the new one.
//! - The heading of an `impl` applies to all of its operations. `# Writes`: they change something, so their
//!   errors say `maybe_applied`. `# Local`: any thread may call them, also in a forked child.
//! - A struct whose name ends with `Options` is a set of **options**. An option that is left out is absent:
//!   the core has the defaults. Hidden options come last, and only Go can give them: its types let a call take
//!   options of another one.
//! - A struct of the core that is named here by `pub use` is a **record**: all languages have it with the
//!   same fields. So is a struct of this folder whose name does not end with `Options`. Bytes with a shape
//!   beside them are a value, which the codec of the program decodes. So is a field of the type `Value`; if the
//!   codec fails there, the error belongs to that record alone.
//! - An enum whose variants have fields is a record with several forms, which `kind` tells apart. Python and
//!   Node have a type for each form (`TopicEvent::Gap` is `TopicGap`), and Go has one struct with all fields.
//! - An enum whose variants have no fields is a choice of **words**, the same in every language.
//! - `Start` is where to begin: a word, or a word with what it needs.
//! - An object that is returned many at once has `# Fields`, one method each; languages read a field only
//!   when it is used. Methods under `# What follows from them` are not fields.
//! - `# Parts` are the operations of a transaction: they are collected first, each with its key, and done
//!   together. `# Conditions` are the conditions of a transaction.
//!
//! Documentation here becomes that of every language. Names in backticks are translated to the language's
//! spelling, so put a literal text, such as a URL, in double quotes.

pub use ponos::pool::{
    Attempt, AttemptOutcome, Backlog, BulkResult, CatchUp, KindInfo, Moves, Overlap, PoolInfo, TaskState,
};
pub use ponos::ring::{MemberInfo, Owners, RingEvent, RingEventKind, RingStatus};
pub use ponos::stream::{
    CancelLevel, Gap, GroupDetails, GroupInfo, Item, Merged, PendingEvent, Published, Redriven, ServeCounts,
    Start, StreamInfo, WhenBehind,
};
pub use ponos::{
    ClientStatus, Counted, Durability, Edited, Entry, ErrorKind, Event as MapEvent, Finding, Listing,
    ObjectInfo, ObjectKind, Persistence, Position, Reason, Severity, Shape, Transfer, TxnDone, WaitCause,
    Why, Written,
};

mod client;
mod client_operator;
mod event;
mod map;
mod multistore;
mod pool;
mod pool_operator;
mod ring;
mod ring_channel;
mod ring_limiter;
mod ring_pubsub;
mod ring_state;
mod serve;
mod sink;
mod stream;
mod stream_operator;
mod telemetry;
mod tools;
mod txn;
mod worker;

pub use client::{Client, DestroyOptions, Log, OpenOptions, open, pause, schema, version};
pub use client_operator::{ImportOptions, MapEntry, MapInfo, MapPage, MapSetOptions, ScanOptions};
pub use event::{Event, EventKind, StreamEvent};
pub use map::{
    CompareOptions, DeleteOptions, IncrFloatOptions, IncrOptions, Map, MapOptions, Reads, SetOptions, State,
    Status, WatchOptions, Watcher,
};
pub use multistore::{EditOptions, Multistore, ReplaceOptions, ValueOptions};
pub use pool::{
    Batch, DispatchOptions, KindOptions, LimitOptions, Pool, PoolOptions, QueueOptions, Reconciled,
    ResultOptions, ScheduleInfo, ScheduleOptions, Task, TaskCount, TaskInfo, TaskOptions, TenantOptions,
    WorkOptions, WorkerInfo,
};
pub use pool_operator::{
    BulkOptions, FeedOptions, FilterOptions, FindOptions, LimitInfo, PauseOptions, TaskPage,
};
pub use ring::{
    Consistency, CounterOptions, ExecuteOptions, JoinOptions, Kept, LookupOptions, OwnersOptions, PutOptions,
    ReadOptions, RegisterOptions, Ring, SetResult, Store, StoreEntry, StoreOptions, WriteOptions,
    connect_ring, join_ring,
};
pub use ring_channel::{Announcement, Channel, ChannelEvent, ChannelPeer};
pub use ring_limiter::{AlsoOptions, Decision, Limiter, LimiterOptions, TakeOptions, WaitOptions, WhenDown};
pub use ring_pubsub::{PubSub, Sent, SubscribeOptions, Subscription, TopicEvent};
pub use ring_state::{ApplyOptions, Command, DefineOptions, KeepOptions, Mode};
pub use serve::{ServeOptions, Serving};
pub use sink::{NackOptions, Ordering, Sink, SinkOptions, Step};
pub use stream::{
    BatchOptions, MergeOptions, MergedReader, PublishOptions, Reader, ReaderOptions, RequestOptions, Stream,
    StreamOptions,
};
pub use stream_operator::{GroupOptions, RedriveOptions, StoredEvent, WhyOptions};
pub use telemetry::MetricsOptions;
pub use tools::{DashboardOptions, command};
pub use txn::Txn;
pub use worker::{Job, Worker};

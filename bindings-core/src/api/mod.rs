//! The public API, described once for all languages.
//!
//! `tools/generate/apigen` reads the source of this folder and generates the code and the documentation of each
//! language from it (`make generate`). The compiler checks that it fits the core. The description has this form:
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
//! - An argument of the type `Origin` is in no signature: the binding passes the step from which the call comes.
//! - `Start` is where to begin: a word, or a word with what it needs.
//! - An object that is returned many at once has `# Fields`, one method each; languages read a field only
//!   when it is used. Methods under `# What follows from them` are not fields.
//! - `# Parts` are the operations of a transaction: they are collected first, each with its key, and done
//!   together. `# Conditions` are the conditions of a transaction.
//! - Some names mean the same everywhere. `close` ends an object, `quit` does so gracefully, and `release` ends
//!   one of its handles. The end of a block calls one of the last two, if the object has it. An object with
//!   `next`, `wait`, `take` and `close` is a **feed**, which languages iterate. An operation with an argument
//!   `codec` opens an object by name, and the option `scope` is filled in by the scope that it is called on.
//!
//! Documentation here becomes that of every language. Names in backticks are translated to the language's
//! spelling, so put a literal text, such as a URL, in double quotes.
//!
//! # Attributes
//!
//! `#[cfg_attr(apigen, lookup, by_hand = "node go")]` says what a signature cannot. The compiler skips it, and
//! `apigen` reports one that is unknown, misplaced or names nothing, with its file and line. A value with several
//! words is a list. The attributes of a type of the core stand on its `pub use`.
//!
//! | On | Attribute | Meaning |
//! |---|---|---|
//! | operation | `mapping` | a read that the mapping protocol of a language has |
//! | | `direct` | a read so frequent that it bypasses `submit` |
//! | | `iterates` | a loop over the object yields its result |
//! | | `snapshot` | returns a frozen view; only the object that `extends` this one has it |
//! | | `lookup` | an absent result differs from the zero value |
//! | | `accepts_encoded` | released programs pass bytes that they have encoded themselves |
//! | | `from_handler` | its values are results of handlers, which need not have the type of the codec in Python and Node |
//! | | `reports_closed` | a status, which is "closed" where other calls fail |
//! | | `adds_work` | gives a pool work, so a program that ends waits for it, or warns |
//! | | `suspends` | a durable wait, whose first argument is its name: the binding reports the branches around it, and notes its error |
//! | | `names_checkpoint` | its first argument names a checkpoint: Go and Kotlin report a call that is cancelled before it begins |
//! | | `middleware` | its handlers run inside the middleware of the object |
//! | | `basis_of = "once"` | the object gets this composite method, whose code is in the templates |
//! | | `kotlin_last = "lease"` | options that a release lacked, oldest first: they follow its parameters, which keep their positions |
//! | object | `uncoded` | has no codec, and so no type parameter |
//! | | `calls_handlers` | calls handlers of the program until it is closed |
//! | | `scoped` | its operations that open objects belong to the class `Scope`, which it extends |
//! | | `extended` | each binding adds methods of its own to the generated ones |
//! | | `extends = "Reads"` | also has the operations of this object |
//! | | `delivers = "Delivery"` | its operations that take a ticket are methods of this class |
//! | | `shown_by = "kind id"` | the operations whose results identify it when it is printed |
//! | | `matched_by = "topic value"` | the fields that a pattern matches by position |
//! | | `node_name`, `rust_name` | its class there |
//! | options | `verbatim` | errors do not translate their names |
//! | | `reusable` | programs keep them or pass them on, so they need a type |
//! | | `conditions = "kind tenant"` | these narrow a change. One that is given without a value is no condition, and a warning names it |
//! | | `go_option = "SetOption"` | Go takes functions of this type. New sets have none, and are structs |
//! | option | `zero_matters` | zero, false or empty differs from absent; a time below zero is zero |
//! | | `bound` | a limit of a sum, with the type of that sum |
//! | | `lifetime` | a time that may be for ever |
//! | | `items = "ids"` | the noun for the items of a list, unless they are patterns |
//! | | `opening_only` | does not count when sets are compared: released programs give its set to calls too |
//! | | `go_name`, `go_option` | the name and the result of Go's function, for all options of this name |
//! | | `go_own_name` | Go's function for this option alone |
//! | record | `text` | a text, whose fields are also properties of the object that returns it |
//! | | `truth = "allowed"` | the field that it stands for in a condition |
//! | | `added_from = "host"` | the first field that a release lacked: constructors need none from there on |
//! | | `was_tuple` | a release had it as a named tuple |
//! | | `renamed = "len", formerly = "size"` | a field, and its name in a release of the Node package |
//! | words | `numbered` | they cross by number among events |
//! | | `go_name`, `go_prefix` | Go's type, and the prefix of its constants if that is another |
//! | operation, object, options, record | `by_hand = "python node go"` | these bindings have a form of their own for it |

pub use ponos::pool::{
    Backlog, BlockedTasks, CatchUp, CheckpointInfo, ErrorGroup, LogLine, Moves, OutputItem, Overlap,
    PoolSample, ResumePlan, ScheduleRun, TaskLog, WaitingTasks,
};
pub use ponos::ring::RingStatus;
pub use ponos::stream::{
    ConsumerInfo, Gap, GroupInfo, GroupSample, Item, Merged, PendingEvent, Published, Redriven, SeekPreview,
    ServeCounts, Start,
};
pub use ponos::{
    Counted, Durability, Event as MapEvent, Finding, Listing, ObjectInfo, Persistence, Severity, Statement,
    Transfer, TxnDone, Why, Written,
};

#[cfg_attr(apigen, go_prefix = "Client")]
pub use ponos::ClientStatus;
#[cfg_attr(apigen, renamed = "len", formerly = "size")]
pub use ponos::Edited;
#[cfg_attr(apigen, renamed = "expires", formerly = "deadline")]
pub use ponos::Entry;
#[cfg_attr(apigen, go_prefix = "Err")]
pub use ponos::ErrorKind;
#[cfg_attr(apigen, go_prefix = "Object")]
pub use ponos::ObjectKind;
#[cfg_attr(apigen, text)]
pub use ponos::Position;
#[cfg_attr(apigen, numbered)]
pub use ponos::Reason;
#[cfg_attr(apigen, numbered)]
pub use ponos::Shape;
#[cfg_attr(apigen, go_prefix = "Cause")]
pub use ponos::WaitCause;
#[cfg_attr(apigen, added_from = "host")]
pub use ponos::pool::Attempt;
#[cfg_attr(apigen, go_prefix = "Attempt")]
pub use ponos::pool::AttemptOutcome;
#[cfg_attr(apigen, added_from = "followers")]
pub use ponos::pool::BulkResult;
#[cfg_attr(apigen, go_prefix = "Checkpoint")]
pub use ponos::pool::CheckpointKind;
#[cfg_attr(apigen, go_prefix = "Checkpoint")]
pub use ponos::pool::CheckpointState;
#[cfg_attr(apigen, added_from = "waiting")]
pub use ponos::pool::KindInfo;
#[cfg_attr(apigen, added_from = "waiting")]
pub use ponos::pool::PoolInfo;
#[cfg_attr(apigen, go_prefix = "Task")]
pub use ponos::pool::TaskState;
#[cfg_attr(apigen, added_from = "leaving")]
pub use ponos::ring::MemberInfo;
#[cfg_attr(apigen, added_from = "previous")]
pub use ponos::ring::Owners;
#[cfg_attr(apigen, added_from = "at")]
pub use ponos::ring::RingEvent;
#[cfg_attr(apigen, go_prefix = "Ring")]
pub use ponos::ring::RingEventKind;
#[cfg_attr(apigen, go_name = "StopReason", go_prefix = "Stop")]
pub use ponos::stream::CancelLevel;
#[cfg_attr(apigen, added_from = "causes")]
pub use ponos::stream::GroupDetails;
#[cfg_attr(apigen, go_name = "Behind")]
pub use ponos::stream::WhenBehind;

mod client;
mod client_operator;
mod event;
mod map;
mod multistore;
mod own_codec;
mod pool;
mod pool_handle;
mod pool_info;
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
mod worker_durable;
mod worker_metered;
mod workflow;

pub use client::{Client, DestroyOptions, Log, OpenOptions, open, pause, schema, version};
pub use client_operator::{ImportOptions, MapEntry, MapInfo, MapPage, MapSetOptions, ScanOptions};
pub use event::{Event, EventKind, StreamEvent};
pub use map::{
    CompareOptions, DeleteOptions, IncrFloatOptions, IncrOptions, Map, MapOptions, Reads, SetOptions, State,
    Status, WatchOptions, Watcher,
};
pub use multistore::{EditOptions, Multistore, ReplaceOptions, ValueOptions};
pub use own_codec::{own_codec_mark, own_codec_step};
pub use pool::{
    Batch, DispatchOptions, KindOptions, LimitOptions, Pool, PoolOptions, QueueOptions, ReconcileOptions,
    Reconciled, ScheduleOptions, TaskCount, TaskOptions, TenantOptions, ThenOptions, WorkOptions, WorkerInfo,
};
pub use pool_handle::{ResultOptions, Task};
pub use pool_info::{ScheduleInfo, TaskInfo};
pub use pool_operator::{
    BulkOptions, ErrorGroupOptions, FeedOptions, FilterOptions, FindOptions, LimitInfo, PauseOptions,
    TaskPage,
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
    StreamInfo, StreamOptions,
};
pub use stream_operator::{GroupOptions, RedriveOptions, StoredEvent, WhyOptions};
pub use telemetry::MetricsOptions;
pub use tools::{DashboardOptions, command};
pub use txn::Txn;
pub use worker::{Job, Worker};
pub use worker_durable::{ChildOptions, ResumeOptions, SignalOptions};
pub use worker_metered::{BudgetInfo, BudgetOptions, OutputOptions, PublishedOptions};

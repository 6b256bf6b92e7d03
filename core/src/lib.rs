//! Ponos: replicated maps, streams, worker pools and rings for programs in Rust, Python, Node and Go.
//!
//! - A [`Map`] is a replicated key-value store: every process reads its own copy without a round trip, writes
//!   are atomic, and changes arrive in order, with their data, without gaps.
//! - A [`Stream`] is a log of events with consumer groups.
//! - A [`Pool`] runs tasks on many workers, each on one of them at a time.
//! - A ring (`ring::Ring`, with the feature `ring`) keeps data on several peers without a server.
//!
//! The data is in this process or on a Redis server; only the URL differs.
//!
//! ```
//! # let runtime = tokio::runtime::Runtime::new()?;
//! # runtime.block_on(async {
//! use ponos::Ponos;
//!
//! let client = Ponos::open("memory://").await?; // redis://host:6379 runs the same program
//! let prices = client.map("prices").await?;
//! let mut changes = prices.watch("btc*");
//! prices.set("btc", "64000").await?; // when it returns, get() here shows it
//! assert_eq!(prices.get("btc").as_deref(), Some(&b"64000"[..]));
//! let _synced = changes.next().await;
//! println!("{:?}", changes.next().await);
//! client.close().await;
//! # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#[doc(hidden)]
pub mod border;
mod client;
#[cfg_attr(not(feature = "testkit"), doc(hidden))]
pub mod engine;
mod expiry;
mod handle;
pub mod map;
#[cfg_attr(not(feature = "testkit"), doc(hidden))]
pub mod model;
#[cfg(feature = "opentelemetry")]
pub mod otel;
mod parts;
pub mod pool;
#[cfg(feature = "simulation")]
pub mod simulation;
mod step;
pub mod stream;
mod warnings;

pub use bytes::Bytes;
#[cfg(feature = "ring")]
pub use ponos_ring::ring;

pub use client::{MetricsOptions, Ponos, Scope};
#[cfg(feature = "json")]
pub use map::Json;
pub use map::{
    Codec, Counted, DeleteOptions, Edited, From, IncrFloatOptions, IncrOptions, Map, MapOptions, SetOptions,
    Snapshot, Status, Text, TxnBuilder, TxnDone, TypedMap, WatchOptions, Watcher, Written,
};
pub use ponos_base::text::decode_text;
pub use ponos_base::url::{Blocking, Callers, EngineUrl, OpenOptions, RedisUrl, Settings, TlsFiles};
pub use ponos_engine::{
    ClientStatus, Durability, Finding, ImportOptions, Listing, ObjectInfo, ObjectKind, Persistence, Severity,
    Statement, Transfer,
};
pub use ponos_model::error::{Error, ErrorKind, Result};
pub use ponos_model::map::event::{Event, Reason};
pub use ponos_model::map::filter::Filter;
pub use ponos_model::map::op::{Condition, Op};
pub use ponos_model::map::txn::Txn;
pub use ponos_model::map::value::{Entry, Key, Position, Shape};
pub use ponos_model::policy::Ttl;
pub use ponos_model::why::{WaitCause, Why};
#[cfg(feature = "postgres")]
pub use ponos_postgres::engine::postgres_schema;
pub use pool::{Pool, PoolOptions};
pub use step::StepBuilder;
pub use stream::{Delivery, EventId, Item, Reader, Serving, Sink, Stream, StreamOptions};

/// The version of this crate, and of the packages of all languages that are built with it.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

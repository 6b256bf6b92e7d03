//! The contract of an engine, which decides about maps, streams and pools.
//!
//! What an engine does for a map is in [`MapEngine`]; what it does for a stream is in [`stream`], and for a pool in
//! [`pool`]. It holds no retries, no deadlines and no user events: those are above it, once for all engines. `testkit` (a
//! feature) checks the rules below. There are two implementations: the crate `ponos-redis`, and [`stored`] for all engines that are only a backend.
//!
//! # Rules
//! 1. **Atomic.** [`MapEngine::write`] decides a write as [`txn::eval`](ponos_model::map::txn::eval) does, on the
//!    state that all accepted writes before it have left, and applies all of it or nothing.
//! 2. **Numbered.** An accepted write that changes something gets the next revision of its generation,
//!    beginning with 1. A write that changes nothing, or is refused, gets none.
//! 3. **Told.** Every change is given to every [`MapListener`] of the map, in order. An engine that may lose one says
//!    so with [`MapListener::lost`] as soon as it knows. The listener of the writer has the change, marked
//!    [`Source::Reply`] or [`Source::Push`], before `write` returns.
//! 4. **Kept.** [`MapEngine::log`] gives the last changes again, each with the id of its write. How many is
//!    the engine's affair; that they are contiguous is not.
//! 5. **Once.** A write that is sent again with [`Request::retry_after`] is not applied twice: the engine looks
//!    for its id among the changes after that position, and answers [`Verdict::Unknown`] if it cannot tell.
//! 6. **Generations rise.** A map that is created again, after a destroy, a flush or a loss, has a higher
//!    generation than ever before.
//! 7. **A codec is for life.** The first write of a generation fixes the codec's name; a write with another is
//!    refused as `Invalid`.
//! 8. **Dropped is gone.** After a [`MapEngine`] is dropped its listener is notified no more; writes in flight may still
//!    be applied.

use std::future::{pending, ready};
use std::io;
use std::path::Path;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use ponos_model::error::{Error, Result};
use ponos_model::map::change::Batch;
pub use ponos_model::map::replica::Source;
use ponos_model::map::value::{Entry, Key, Position};
use ponos_model::op_id::OpId;
use ponos_model::policy::{Policy, PolicyRecord};
pub use ponos_store::backend::Reply;
pub use ponos_store::calls::{Alarm, Log, MapId, Request, Tip, Verdict};
use ponos_store::machine::requests;
use ponos_store::object::Object;
use tokio::sync::oneshot;

pub use self::durability::{Durability, Persistence};
pub use self::finding::{Finding, Severity};
pub use self::object::{ImportOptions, Listing, ObjectInfo, ObjectKind, Orphan, Transfer};
pub use self::statement::Statement;
pub use self::status::ClientStatus;
use paged::{Cursor, EntryPage};
use pool::{PoolEngine, PoolId, PoolListener};
use reply::Address;
use step::{Outcome, Step};
use stream::{StreamEngine, StreamId, StreamListener};

#[doc(hidden)]
pub mod crash_points;
mod durability;
#[doc(hidden)]
pub mod export;
#[doc(hidden)]
pub mod finding;
#[doc(hidden)]
pub mod health;
mod log_target;
pub mod memory;
mod object;
pub mod paged;
pub mod pool;
pub mod reply;
mod statement;
mod status;
pub mod step;
pub mod stored;
pub mod stream;
#[cfg(feature = "testkit")]
pub mod testkit;

const LOG_TARGET: &str = "ponos::engine";

/// The reply of an engine that lacks an optional operation.
fn unsupported<'a, T: Send + 'a>(what: &str) -> Reply<'a, T> {
    Box::pin(ready(Err(Error::invalid(format!("this engine cannot {what}")))))
}

fn no_users() -> Error {
    Error::invalid("this engine has no users: there is nothing to log in to")
}

/// Entries that are made when they are asked for: so the next step of a scan can be on its way to the server before
/// those of the last one are made.
pub type Scanned = Box<dyn Iterator<Item = Result<(Key, Entry)>> + Send>;

/// Some entries of a scan.
pub struct Page {
    /// The entries; one may come twice, and each as new as the scan found it.
    pub entries: Scanned,
    /// Where to go on; 0 at the end.
    pub cursor: u64,
}

/// Hears the changes of one map. Its methods are called in order and must not wait or call the engine.
pub trait MapListener: Send + Sync {
    /// The last change that it knows of.
    fn position(&self) -> Position {
        Position::default()
    }
    /// These changes were made.
    fn batch(&self, batch: &Batch, source: Source);
    /// Whether it has these changes already, so that telling them again can be spared: `count` of them, of which the
    /// write `id` made the `first`.
    fn knows(&self, _first: Position, _id: OpId, _count: u64) -> bool {
        false
    }
    /// The engine has come to this change, which the listener may not know yet.
    fn reached(&self, _position: Position) {}
    /// From now on changes may be missed.
    fn lost(&self);
    /// Changes come again; some may have been missed.
    fn restored(&self);
}

/// The name of earlier releases, for engines in other repositories.
#[doc(hidden)]
pub use MapListener as Sink;

/// An engine: opens maps and streams.
pub trait Engine: Send + Sync {
    /// The engine's clock as well as this process knows it, milliseconds since 1970.
    fn now(&self) -> u64;

    /// How far that clock will be ahead of a wall clock that was set back, when this shows `wall`; for a time in the past, how far it is now.
    /// Times that a user names are those of the wall clock.
    fn clock_lead(&self, _wall: u64) -> u64 {
        0
    }

    /// Opens a map and subscribes `listener` to it: it gets all changes made after this resolves.
    fn map(&self, id: MapId, listener: Weak<dyn MapListener>) -> Reply<'_, Arc<dyn MapEngine>>;

    /// Opens a stream and subscribes `listener` to it: it gets all that happens after this resolves.
    fn stream(&self, id: StreamId, listener: Weak<dyn StreamListener>) -> Reply<'_, Arc<dyn StreamEngine>>;

    /// Opens a pool; `listener` hears of what it [listens](PoolEngine::listen) to. An engine may have none.
    fn pool(&self, _id: PoolId, _listener: Weak<dyn PoolListener>) -> Reply<'_, Arc<dyn PoolEngine>> {
        Box::pin(ready(Err(Error::invalid("this engine has no pools"))))
    }

    /// As [`Engine::pool`], also for a user who may only read.
    fn inspect_pool(&self, id: PoolId, listener: Weak<dyn PoolListener>) -> Reply<'_, Arc<dyn PoolEngine>> {
        self.pool(id, listener)
    }

    /// As [`Engine::pool`] without its checks, so that it succeeds while the pool's server is down.
    fn unchecked_pool(&self, id: PoolId, listener: Weak<dyn PoolListener>) -> Reply<'_, Arc<dyn PoolEngine>> {
        self.pool(id, listener)
    }

    /// Whether workers suspend a task after each checkpoint, so that a test notices effects outside of them.
    fn replays(&self) -> bool {
        false
    }

    /// Whether workflows only replay what is recorded, so that a test can try new code on copies of real tasks.
    fn checks_replays(&self) -> bool {
        false
    }

    /// The used points, if handlers crash once at each, so that a test notices effects that are not idempotent.
    #[doc(hidden)]
    fn crash_points(&self) -> Option<&crash_points::CrashPoints> {
        None
    }

    /// Does several things to objects of one scope, or none of them.
    fn step(&self, step: Step) -> Reply<'_, Outcome>;

    /// Stores the named settings of a map or stream, also of one that does not exist yet. It then destroys the object if its time
    /// to live has ended, or trims its events. Returns when that is needed again.
    fn maintain(&self, _object: Object, _named: Policy) -> Reply<'_, Option<u64>> {
        unsupported("store the settings of an object")
    }

    /// The stored settings of a map or stream, or those that wait for its first write.
    fn policy(&self, _object: Object) -> Reply<'_, PolicyRecord> {
        Box::pin(ready(Ok(PolicyRecord::default())))
    }

    /// The time of the first [alarm](ponos_model::alarm).
    fn next_alarm(&self) -> Reply<'_, Option<u64>> {
        Box::pin(ready(Ok(None)))
    }

    /// Removes alarms, and then adds others.
    fn edit_alarms(&self, _remove: Vec<Alarm>, _add: Vec<Alarm>) -> Reply<'_, ()> {
        unsupported("store alarms")
    }

    /// Returns some alarms that are due, and replaces them by alarms at `retry_at`. So no other client gets them, unless this one dies.
    fn take_alarms(&self, _retry_at: u64) -> Reply<'_, Vec<Alarm>> {
        unsupported("store alarms")
    }

    /// Whether an idle client should ask seldom, because hosted servers of this kind charge for each command.
    fn has_costly_polls(&self) -> bool {
        false
    }

    /// Whether its scopes may be on several servers, so that one can be lost alone.
    fn has_shards(&self) -> bool {
        false
    }

    /// Whether they are on several servers now. Then a name that has nothing may have lost the directory of an object with parts.
    fn is_cluster(&self) -> bool {
        false
    }

    /// Whether this client should send nothing by itself, so that its database can sleep.
    fn lets_server_sleep(&self) -> bool {
        false
    }

    /// An address of this client, where `waits` gets the reply to a request in a scope. It is dropped if the reply may be lost.
    fn listen(&self, scope: &str, waits: oneshot::Sender<Bytes>) -> Reply<'_, Address>;

    /// Sends a reply to an address; whether somebody still waited there.
    fn reply(&self, address: String, reply: Bytes) -> Reply<'_, bool>;

    /// Asks for nothing but an answer.
    fn ping(&self) -> Reply<'_, ()> {
        Box::pin(ready(Ok(())))
    }

    /// See [`Backend::write_position`](ponos_store::backend::Backend::write_position).
    fn write_position(&self) -> Option<Reply<'_, u64>> {
        None
    }

    /// What it promises about stored data.
    fn durability(&self) -> Reply<'_, Durability> {
        Box::pin(ready(Ok(Durability::default())))
    }

    /// Judges the settings of its servers.
    fn check(&self) -> Reply<'_, Vec<Finding>> {
        Box::pin(ready(Ok(Vec::new())))
    }

    /// The objects that exist, in any order. Like an export and an import, it limits the time of each of its round trips.
    fn objects(&self) -> Reply<'_, Listing> {
        unsupported("list its objects")
    }

    /// As [`Engine::map`], for reads only: it needs no right to write, and `listener` may hear nothing.
    fn inspect_map(&self, id: MapId, listener: Weak<dyn MapListener>) -> Reply<'_, Arc<dyn MapEngine>> {
        self.map(id, listener)
    }

    /// As [`Engine::stream`], but reads change nothing and need no right to write. Lost notifications are not made up for.
    fn inspect_stream(
        &self,
        id: StreamId,
        listener: Weak<dyn StreamListener>,
    ) -> Reply<'_, Arc<dyn StreamEngine>> {
        self.stream(id, listener)
    }

    /// Writes all objects of a scope to a file, with their parts.
    fn export<'a>(&'a self, _scope: &'a str, _file: &'a mut (dyn io::Write + Send)) -> Reply<'a, Transfer> {
        unsupported("export a scope")
    }

    /// Fills an empty scope from an export, all or nothing. The result also lists the objects in the scopes of parts.
    fn import<'a>(
        &'a self,
        _scope: &'a str,
        _file: &'a mut (dyn io::Read + Send),
        _options: ImportOptions,
    ) -> Reply<'a, Transfer> {
        unsupported("import a scope")
    }

    /// Writes a consistent copy of all its data into an empty file.
    fn backup<'a>(&'a self, _file: &'a Path) -> Reply<'a, ()> {
        unsupported("write a backup, only sqlite:// can: export its scopes")
    }

    /// The statement by which a user's own transaction makes a request.
    fn statement(&self, _request: &requests::Request) -> Result<Statement> {
        Err(statement::unsupported())
    }

    /// The objects that this client uses, and how often the engine has lost writes to each.
    fn losses(&self) -> Vec<(ObjectInfo, u64)> {
        Vec::new()
    }

    /// Logs in again. An engine without users refuses it.
    fn authenticate(&self, _user: String, _password: String) -> Reply<'_, ()> {
        Box::pin(ready(Err(no_users())))
    }

    /// Whether it is in reach, as far as is known. Never [`ClientStatus::Closed`].
    fn status(&self) -> ClientStatus {
        ClientStatus::Live
    }

    /// Waits until [`Engine::status`] is another than this.
    fn status_after(&self, _known: ClientStatus) -> Reply<'_, ()> {
        Box::pin(pending())
    }

    /// Ends everything that runs for this engine.
    fn close(&self) -> Reply<'_, ()>;
}

/// One map at an engine.
pub trait MapEngine: Send + Sync {
    /// Decides and applies a write.
    fn write(&self, request: Request) -> Reply<'_, Verdict>;

    /// The newest position; `None` if the map does not exist.
    fn tip(&self) -> Reply<'_, Option<Tip>>;

    /// Waits until the listener has the messages of all earlier changes, if a read can overtake them.
    fn await_messages(&self) -> Reply<'_, ()> {
        Box::pin(ready(Ok(())))
    }

    /// A copy has found that the engine has another history than the one up to this change.
    fn report_fork(&self, _known: Position) {}

    /// Has the map begin a new generation if the listener knows changes that the engine has lost. An engine that loses
    /// nothing has nothing to do.
    fn renew(&self) -> Reply<'_, ()> {
        Box::pin(ready(Ok(())))
    }

    /// Some entries, from `cursor` on (0 to begin). A key that exists throughout the scan is given at least once.
    fn scan(&self, cursor: u64) -> Reply<'_, Page>;

    /// As [`MapEngine::scan`], with about `most` entries or fewer.
    fn scan_some(&self, cursor: u64, _most: usize) -> Reply<'_, Page> {
        self.scan(cursor)
    }

    /// A page of a [whole scan](paged), of about `most` entries or of any size. An engine whose cursors are valid on only one
    /// process overrides it.
    fn page(&self, cursor: Cursor, most: Option<usize>) -> Reply<'_, EntryPage> {
        Box::pin(async move {
            let page = match most {
                Some(most) => self.scan_some(cursor.offset, most).await?,
                None => self.scan(cursor.offset).await?,
            };
            let next = (page.cursor != 0).then_some(Cursor { offset: page.cursor, process: 0 });
            Ok(EntryPage { entries: page.entries, fields: 0, next, census: None })
        })
    }

    /// How many keys are stored, expired ones included.
    fn count_keys(&self) -> Reply<'_, u64> {
        unsupported("count the keys of a map")
    }

    /// One entry as it is now, unless it has expired.
    fn read(&self, key: Key) -> Reply<'_, Option<Entry>>;

    /// Changes from the revision of `from` itself on, in order: some, or none if there are no more or that
    /// generation has no log. The last one may be a [bridge](ponos_model::map::bridge) to the next generation.
    fn log(&self, from: Position) -> Reply<'_, Log>;

    /// As [`MapEngine::log`], for a load of the whole map: what this gives may keep in memory all that was read for it,
    /// because the next load replaces it as a whole.
    fn replay(&self, from: Position) -> Reply<'_, Log> {
        self.log(from)
    }

    /// Up to how many effects of changes it costs less to read from the log than to scan the map.
    fn replayable(&self) -> Reply<'_, u64> {
        Box::pin(ready(Ok(0)))
    }
}

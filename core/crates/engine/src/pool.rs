//! What an engine does for pools: it keeps their [store](ponos_pool_model::pool::store), and runs the machine on it.
//!
//! # Rules
//! 1. **As the model has it.** [`PoolEngine::apply`] replies and writes as [`machine::apply`](ponos_pool_model::pool::machine::apply)
//!    does, on the state that all commands before it have left.
//! 2. **Announced.** A [`PoolListener`] gets the notices of the topics that it [listens](PoolEngine::listen) to. An engine that may have
//!    lost one says so with [`PoolListener::restored`].
//! 3. **Capacity.** An engine that is full refuses the commands that [need storage](Command::needs_storage), and no others.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use ponos_model::error::{Error, ErrorCode};
use ponos_pool_model::pool::command::{self, Command, Notice};
use ponos_pool_model::pool::keys::Key;
use ponos_pool_model::pool::records::Settings;
use ponos_pool_model::pool::store::{TASKS_PER_SYNC, Table};
use ponos_pool_model::pool::{DIRECTORY_FORMAT, FORMAT, WorkerId};
pub use ponos_store::notice::Topic;

use super::Reply;

/// Names one pool of an engine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PoolId {
    /// The unit of atomicity that the pool belongs to; by default its own name.
    pub scope: String,
    /// Its name inside the scope.
    pub name: String,
}

/// A subscriber of one pool. Its methods must not wait or call the engine.
pub trait PoolListener: Send + Sync {
    /// The machine has announced this.
    fn notice(&self, notice: &Notice);
    /// Notices arrive again; some may have been lost.
    fn restored(&self);
}

/// The name of earlier releases, for engines in other repositories.
#[doc(hidden)]
pub use PoolListener as PoolSink;

/// Which parts of a pool an engine has lost while it has kept the records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lost {
    /// The heartbeats. They have begun again.
    pub heartbeats: bool,
    /// The routes. They are marked as outdated, so workers compute them again.
    pub routes: bool,
    /// The index. It is not restored.
    pub index: bool,
}

/// One pool at an engine.
pub trait PoolEngine: Send + Sync {
    /// Creates the pool with these settings if there is none, and migrates one of an older format if it has these settings.
    /// Returns the settings that it has. A migration may take long, so `timeout` is for each of its calls.
    fn open(&self, settings: Settings, timeout: Duration) -> Reply<'_, Settings>;

    /// From now on the listener gets the notices of this topic.
    fn listen(&self, topic: Topic) -> Reply<'_, ()>;

    /// The listener does not get them any more.
    fn ignore(&self, topic: Topic);

    /// Applies a command.
    fn apply(&self, command: Arc<Command>) -> Reply<'_, command::Reply>;

    /// The most tasks that a worker ends in one sync.
    fn tasks_per_sync(&self) -> usize {
        TASKS_PER_SYNC
    }

    /// Reads records, all at one moment.
    fn get(&self, keys: &[Key]) -> Reply<'_, Vec<Option<Bytes>>> {
        self.rows(Table::Records, keys)
    }

    /// Reads values of a table, all at one moment.
    fn rows(&self, table: Table, keys: &[Key]) -> Reply<'_, Vec<Option<Bytes>>>;

    /// Reads a whole table.
    fn table(&self, table: Table) -> Reply<'_, Vec<(Bytes, Bytes)>>;

    /// Reads a page of the records whose keys begin with this letter. The first cursor is 0. All pages
    /// together cost as much as the pool has records.
    fn records_with(&self, letter: u8, _cursor: u64) -> Reply<'_, RecordPage> {
        Box::pin(async move {
            let mut records = self.table(Table::Records).await?;
            records.retain(|(key, _)| key.first() == Some(&letter));
            Ok((records, None))
        })
    }

    /// Reads the index: see [`Store::range`](ponos_pool_model::pool::store::Store::range).
    fn range(&self, prefix: &[u8], from: &[u8], limit: usize) -> Reply<'_, Vec<Key>>;

    /// The last `limit` entries from `from` to before `end`, the last one first.
    fn range_back(&self, from: &[u8], end: &[u8], limit: usize) -> Reply<'_, Vec<Key>>;

    /// How many entries there are from `from` to before `end`.
    fn count(&self, from: &[u8], end: &[u8]) -> Reply<'_, usize>;

    /// Raises the heartbeat of a worker. Returns false if it is no member, or its heartbeat is as high already.
    fn renew(&self, worker: WorkerId, beat: u64) -> Reply<'_, bool>;

    /// A worker has ended without leaving. The engine must not claim tasks for it any more.
    fn withdraw(&self, _worker: WorkerId) {}

    /// Looks for lost parts on behalf of a member, and gives those of `members` a heartbeat that have none.
    fn mend<'a>(&'a self, _worker: WorkerId, _members: &'a [WorkerId]) -> Reply<'a, Lost> {
        Box::pin(std::future::ready(Ok(Lost::default())))
    }

    /// The heartbeats of all workers.
    fn heartbeats(&self) -> Reply<'_, Vec<(WorkerId, u64)>>;

    /// Waits until counts and searches have the tasks that were added before. An engine may acknowledge a task before it has applied it.
    fn catch_up(&self) -> Reply<'_, ()> {
        Box::pin(std::future::ready(Ok(())))
    }

    /// Whether the engine has lost a write that it has acknowledged to this handle.
    fn has_lost_writes(&self) -> Reply<'_, bool> {
        Box::pin(std::future::ready(Ok(false)))
    }

    /// Deletes the pool in any format; returns whether there was one.
    fn destroy(&self) -> Reply<'_, bool>;
}

/// The error for a pool of a later format, or for one that is damaged if `format` is 0.
#[doc(hidden)]
pub fn unreadable(format: u32) -> Error {
    let release = env!("CARGO_PKG_VERSION");
    if format == u32::from(DIRECTORY_FORMAT) {
        return Error::invalid(
            "the pool has parts by now, or its directory is damaged: close it, and open it again",
        )
        .with_code(ErrorCode::HasParts);
    }
    if format > FORMAT.into() {
        return Error::invalid(format!(
            "the pool has format {format}, and ponos {release} reads pools up to format {FORMAT}: upgrade ponos"
        ));
    }
    Error::internal(format!(
        "the pool is damaged, or in another format than format {FORMAT} of ponos {release}: restore it, or delete it with destroy_pool"
    ))
}

/// Some records with their keys, and the cursor of the next page.
pub type RecordPage = (Vec<(Bytes, Bytes)>, Option<u64>);

/// What the reply to [`Command::Open`] says.
#[doc(hidden)]
pub fn opened(reply: command::Reply) -> Result<command::Open, Error> {
    match reply {
        command::Reply::Opened(open) => Ok(open),
        command::Reply::Unreadable(format) => Err(unreadable(format.into())),
        _ => Err(unreadable(0)),
    }
}

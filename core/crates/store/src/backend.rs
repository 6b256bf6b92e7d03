//! The contract of a backend: all that an engine other than Redis has to write.
//!
//! # Rules
//! 1. **Serial.** A backend runs each command through [`machine::apply`](crate::machine::apply), on the rows that all earlier commands
//!    have left, and commits its writes as a whole. Several commands may share a commit.
//! 2. **No guesses.** A read that fails, or whose rows are not loaded, returns an error. The machine then writes nothing, and the
//!    backend may run the command again.
//! 3. **Told.** The subscriber gets the notices of all commits, also of other processes, in order. It has those of a command before
//!    the command's answer is ready. A backend that has lost some says so.
//! 4. **Honest errors.** An error has `maybe_applied` unless the command has certainly left nothing.
//!
//! A command writes only the tables of its [scope](Command::scope), and one row that all scopes share when it creates or drops tables.

use std::any::Any;
use std::future::Future;
use std::path::Path;
use std::pin::Pin;
use std::time::Duration;

use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::store::TASKS_PER_SYNC;

use crate::machine::{Answer, Command};
use crate::notice::{Channel, Notice};
use crate::object::Object;
use crate::rows::Snapshot;
use crate::transaction::Moment;

/// A future that may be ready at once.
pub type Reply<'a, T> = Pin<Box<dyn Future<Output = Result<T>> + Send + 'a>>;

/// The result of a [`Query`], whose type only its caller knows.
pub type Found = Box<dyn Any + Send>;

/// Reads a snapshot. It may be called again, if the snapshot lacked rows.
pub type Query = Box<dyn Fn(&dyn Snapshot, Moment) -> Result<Found> + Send>;

/// Storage for the machine.
pub trait Backend: Send + Sync {
    /// The engine's clock as well as this process knows it, in milliseconds since 1970.
    fn now(&self) -> u64;

    /// How far that is ahead of a wall clock that was [set back](ponos_model::store_time), in milliseconds.
    fn clock_lead(&self) -> u64 {
        0
    }

    /// Takes a command. It is applied also if nobody waits for the reply.
    fn apply(&self, command: Command) -> Reply<'_, Answer>;

    /// Runs a query on a snapshot that has all commands that were answered before.
    fn read(&self, query: Query) -> Reply<'_, Found>;

    /// The subscriber has begun to [listen](Subscriber::is_listening).
    fn listen(&self) {}

    /// Whether the [subscriber](Subscriber::id) of another client has the store open.
    fn has_subscriber(&self, _id: u64) -> bool {
        false
    }

    /// The most tasks that a worker ends and claims in one command. Where commits are scarce, it is more than usual.
    fn tasks_per_sync(&self) -> usize {
        TASKS_PER_SYNC
    }

    /// Whether the rows are on a server.
    fn is_remote(&self) -> bool {
        false
    }

    /// Whether users' transactions can add [requests](crate::machine::requests).
    fn takes_requests(&self) -> bool {
        false
    }

    /// Waits until those are applied that were committed before.
    fn catch_up<'a>(&'a self, _need: CatchUp<'a>) -> Reply<'a, ()> {
        Box::pin(async { Ok(()) })
    }

    /// A number that is the same in two reads only if no client has committed between them. The read begins when it is awaited, and fails
    /// if the store cannot vouch for that. `None` if it never can.
    fn write_position(&self) -> Option<Reply<'_, u64>> {
        None
    }

    /// Where the data is, unless it is in memory.
    fn disk(&self) -> Reply<'_, Option<Disk>> {
        Box::pin(async { Ok(None) })
    }

    /// Writes a consistent copy of the store into an empty file.
    fn backup<'a>(&'a self, _file: &'a Path) -> Reply<'a, ()> {
        Box::pin(async {
            Err(Error::invalid("only sqlite:// has a file to back up: export the scopes instead"))
        })
    }

    /// Ends the backend's threads and connections.
    fn close(&self) -> Reply<'_, ()> {
        Box::pin(async { Ok(()) })
    }
}

/// The requests that a caller of [`Backend::catch_up`] needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CatchUp<'a> {
    /// Those of all objects.
    All,
    /// Those of one pool.
    Pool(&'a Object),
    /// The tasks of one pool that a client has acknowledged, and its other requests unless they take long.
    /// Operators need their counts most when the store is behind.
    Acknowledged(&'a Object),
}

/// Gets the notices of a backend. Its methods are called in order, and must not wait or call the backend.
pub trait Subscriber: Send + Sync {
    /// A random number that tells it from all others.
    fn id(&self) -> u64;

    /// These were committed.
    fn notify(&self, notices: &[Notice]);

    /// The store is out of reach. [`Subscriber::missed`] follows when it is back.
    fn lost(&self);

    /// Some notices are lost.
    fn missed(&self);

    /// The store has lost commits that this process had seen. [`Subscriber::missed`] follows.
    fn forked(&self);

    /// The channels that it listens to.
    fn channels(&self) -> Vec<Channel>;

    /// Whether it needs the notices of other processes at once. If not, once a second is enough.
    fn is_listening(&self) -> bool;

    /// Whether it listens for the ends of tasks.
    fn awaits_results(&self) -> bool {
        true
    }

    /// A stream is said to have grown up to `last`. Returns how long each group can do without that notice, by the hash of its name;
    /// `None` if it is needed at once.
    fn group_delays(&self, _stream: Channel, _last: u64) -> Option<Vec<(u64, Duration)>> {
        None
    }

    /// Whether a consumer of a stream waits to learn that another one has taken an event.
    fn awaits_taken(&self, _stream: Channel) -> bool {
        true
    }
}

/// The disk of a backend.
#[derive(Clone, Debug)]
pub struct Disk {
    /// The location of the data, for operators.
    pub location: String,
    /// Whether a commit is flushed before it is answered.
    pub flushes: bool,
    /// The bytes that can still be written: those of the disk, and those that deleted data has left.
    pub free: u64,
    /// With fewer free bytes, commands that [need storage](Command::needs_storage) are refused.
    pub reserve: u64,
}

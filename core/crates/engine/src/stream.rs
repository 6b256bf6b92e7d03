//! What an engine does for streams.
//!
//! # Rules
//! 1. **Published once and in order.** [`StreamEngine::publish`] does what the [machine](ponos_store::machine)
//!    does; the numbers of an incarnation of a stream are contiguous from 1.
//! 2. **Notified.** After a publish every [`StreamListener`] of the stream that [listens](StreamEngine::listen) is notified, with
//!    the events or without. An engine whose messages may get lost looks by itself, about once a second, and passes on what
//!    it finds, also to listeners that do not listen.
//! 3. **Kept.** [`StreamEngine::read`] gives events from a number on, beginning with the first that is still there.
//!    Numbers between two events that it gives are never missing.
//! 4. **Groups are as the model has them.** [`GroupEngine::apply`] decides as [`Group::apply`](ponos_model::stream::group)
//!    does, on the state that everything before it has left. A membership lasts until the consumer leaves, or until a
//!    while after its [`GroupEngine`] is dropped or its process is gone; the engine renews it meanwhile.
//! 5. **Groups and what they have not settled end with the incarnation of their stream.**
//! 6. **History has a name.** An [`EventId`] names one event for ever. An engine that may have lost events begins a new
//!    generation before it takes new ones, and says by [`StreamEngine::lineage`] what is left of an older one.

use std::sync::Arc;
use std::time::Duration;

use ponos_model::error::{Error, Result};
use ponos_model::stream::group::{self, Answer, ConsumerId, Edit, Group};
use ponos_model::stream::lineage::Lineage;
use ponos_model::stream::log::{self, Publish, Retention};
use ponos_model::stream::record::{Batch, EventId};
use ponos_model::stream::rotation::Taken;
use ponos_model::stream::settings::{Settings, Start};
pub use ponos_store::calls::{StreamId, Tail};

use super::{Reply, unsupported};

/// Hears of one stream. Its methods are called in order and must not wait or call the engine.
pub trait StreamListener: Send + Sync {
    /// The last event that it knows.
    fn last(&self) -> EventId;
    /// Whether anyone here wants to see events; else it is enough to say how far the stream goes.
    fn wants_events(&self) -> bool {
        true
    }
    /// These events were appended.
    fn appended(&self, batch: &Batch);
    /// The stream has events up to this one, which may have been known. What is missing is to be read.
    fn grown(&self, last: EventId);
    /// An event was taken out, which the listener may have already; or the stream's policy has changed.
    fn removed(&self, id: EventId);
    /// A delayed event is due then, which may have been known.
    fn delayed(&self, due: u64);
    /// A group of this name has changed in a way that concerns all its consumers.
    fn group_changed(&self, group: &str);
    /// One of several consumers has taken new events.
    fn taken(&self, _taken: &Taken) {}
    /// See [`Subscriber::group_delays`](ponos_store::backend::Subscriber::group_delays).
    fn group_delays(&self, _last: u64) -> Option<Vec<(u64, Duration)>> {
        None
    }
    /// See [`Subscriber::awaits_taken`](ponos_store::backend::Subscriber::awaits_taken).
    fn awaits_taken(&self) -> bool {
        false
    }
    /// From now on something may be missed.
    fn lost(&self);
    /// Notifications come again; some may have been missed.
    fn restored(&self);
}

/// The name of earlier releases, for engines in other repositories.
#[doc(hidden)]
pub use StreamListener as StreamSink;

/// One stream at an engine.
pub trait StreamEngine: Send + Sync {
    /// Publishes, or refuses to. The limits of `keep` apply where the stream's policy names none.
    fn publish<'a>(&'a self, request: &'a Publish, keep: Retention) -> Reply<'a, log::Verdict>;

    /// From now on the listener is notified of everything as it happens; whether it was not before. Who only publishes does
    /// without.
    fn listen(&self) -> Reply<'_, bool>;

    /// Not called: an engine [reports its losses](super::Engine::losses) itself. It stays for engines that implement it.
    fn connection(&self) -> Option<u64> {
        None
    }

    /// Where the stream is; `None` if it does not exist.
    fn tail(&self) -> Reply<'_, Option<Tail>>;

    /// The same with the exact first event and bytes. A [`tail`](Self::tail) reads no events, and may count some that are gone.
    fn measure(&self, tail: Tail) -> Reply<'_, Tail> {
        Box::pin(std::future::ready(Ok(tail)))
    }

    /// Does one bounded step of the migration of a stream whose [`tail`](Self::tail) says that its format is outdated; returns
    /// whether the migration is complete.
    fn migrate(&self) -> Reply<'_, bool> {
        Box::pin(std::future::ready(Ok(true)))
    }

    /// Events from the number `from` on, in order: about `most` of them, or none if there are no more. Unreadable events
    /// are left out, and a batch follows them, which may be empty.
    fn read(&self, from: u64, most: usize) -> Reply<'_, Vec<Batch>>;

    /// The number of the first event that was appended at `at` (milliseconds) or later, or of the next one.
    fn since(&self, at: u64) -> Reply<'_, u64>;

    /// Its history: what somebody has seen and is not in it was lost by the engine.
    fn lineage(&self) -> Reply<'_, Lineage>;

    /// Takes an event out for all who have not read it; whether it was there.
    fn remove(&self, id: EventId) -> Reply<'_, bool>;

    /// Appends the delayed events that are due.
    fn release(&self, keep: Retention) -> Reply<'_, ()>;

    /// Ends the incarnation of the stream; whether it had one.
    fn destroy(&self) -> Reply<'_, bool>;

    /// The groups of the stream as they are now.
    fn groups(&self) -> Reply<'_, Vec<(String, Arc<Group>)>>;

    /// One group as it is now, with its [`control`](Group::control).
    fn find_group<'a>(&'a self, group: &'a str) -> Reply<'a, Option<Arc<Group>>> {
        Box::pin(async move {
            Ok(self.groups().await?.into_iter().find(|(name, _)| name == group).map(|(_, group)| group))
        })
    }

    /// Does what [`Group::edit`] does, and notifies the consumers; `None` if there is no such group. Unless `generation` is 0, it
    /// has to be that of the stream.
    fn edit_group<'a>(&'a self, _group: &'a str, _generation: u64, _edit: Edit) -> Reply<'a, Option<bool>> {
        unsupported("edit a group")
    }

    /// Trims all events; how many they were.
    fn purge(&self) -> Reply<'_, u64> {
        unsupported("purge a stream")
    }

    /// Removes a group; whether it was there.
    fn delete_group(&self, group: String) -> Reply<'_, bool>;

    /// Becomes a consumer of a group, which begins at `start` if it is new; that creates the stream as well.
    fn join(&self, group: String, settings: Settings, start: Start) -> Reply<'_, Joined>;
}

/// What comes of joining a group.
#[derive(Debug)]
pub enum Joined {
    /// A member of it.
    Member(Arc<dyn GroupEngine>),
    /// Nothing: the group is there, and these are its settings.
    Other(Settings),
}

impl Joined {
    /// The membership of a group that has to have the settings that were asked for.
    ///
    /// # Errors
    /// `Invalid` with what it has instead.
    pub fn member(self, group: &str, wanted: &Settings) -> Result<Arc<dyn GroupEngine>> {
        match self {
            Self::Member(member) => Ok(member),
            Self::Other(theirs) => Err(other_settings(group, &theirs, wanted)),
        }
    }
}

/// Says what a group has otherwise.
#[doc(hidden)]
pub fn other_settings(group: &str, theirs: &Settings, wanted: &Settings) -> Error {
    let difference = theirs.difference(wanted).unwrap_or_default();
    let is_editable = (&theirs.topics, theirs.order) == (&wanted.topics, wanted.order);
    let remedy = if is_editable { ": edit the group first" } else { "" };
    Error::invalid(format!("the group {group:?} was created with {difference}{remedy}"))
}

/// A consumer's membership of a group.
pub trait GroupEngine: Send + Sync {
    /// Its name in the group.
    fn consumer(&self) -> ConsumerId;

    /// The incarnation of the stream that the group belongs to.
    fn generation(&self) -> u64;

    /// Whether the others were told when it joined. If not, each finds out by the time that it renews its own lease.
    fn is_known(&self) -> bool {
        true
    }

    /// Whether its consumers need a lease. Those of an embedded engine do not, because they die with it.
    fn has_heartbeats(&self) -> bool {
        false
    }

    /// Raises its heartbeat.
    fn renew(&self) -> Reply<'_, Beat> {
        Box::pin(std::future::pending())
    }

    /// The group as it is now; `None` if it is gone.
    ///
    /// The consumer finds out by it what became of a request without an answer. So no earlier request may be applied after it.
    fn state(&self) -> Reply<'_, Option<Arc<Group>>>;

    /// Does what the consumer asks for.
    fn apply(&self, request: group::Request) -> Reply<'_, Answer>;

    /// Takes events, if the stream has them and is still in the `generation` in which the consumer has chosen them.
    ///
    /// After a loss, other events get the same numbers. They may have other keys and topics, so the choice no longer holds.
    fn take(&self, generation: u64, partitions: Vec<group::Taking>) -> Reply<'_, Answer>;
}

/// The answer to a consumer's heartbeat.
#[derive(Debug)]
pub struct Beat {
    /// The heartbeats of the group, at least the oldest ones. Absent if its own was not raised.
    pub counts: Option<Vec<(ConsumerId, u64)>>,
    /// Whether the consumer has to read its group again. The message about a change may be lost.
    pub has_updates: bool,
}

impl std::fmt::Debug for dyn GroupEngine {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "GroupEngine(consumer {:x})", self.consumer())
    }
}

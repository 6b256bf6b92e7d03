//! The commands of the machine and their answers. They are data, so one process can apply the commands of others.
//!
//! Their bytes follow the order of variants and fields, also in the types that they contain. So a new variant goes last, and a type
//! that needs another field needs a new variant.

use std::sync::Arc;

use bytes::Bytes;
use ponos_model::error::Error;
use ponos_model::map::op::Op;
use ponos_model::map::txn::Write;
use ponos_model::parts::Part;
use ponos_model::policy::Policy;
use ponos_model::stream::group::{self, ConsumerId, Edit};
use ponos_model::stream::log::{self, Publish, Retention};
use ponos_model::stream::record::EventId;
use ponos_model::stream::settings::{Settings, Start};
use ponos_pool_model::pool::{WorkerId, command as pool};

use crate::calls::{Alarm, Outcome, Request, Step, Verdict};
use crate::object::{Kind, Object};
use crate::records::export::Page;

/// The limits of a client for its maps.
#[derive(Clone, Copy, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct MapLimits {
    /// The largest value that an edit may leave.
    pub max_value: usize,
    /// The number of changes that the log keeps.
    pub log_len: u64,
}

/// A change of a store.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Command {
    /// Writes to a map. Answers with a [`Verdict`].
    Map(Object, Request, MapLimits),
    /// Changes a stream.
    Stream(Object, StreamCommand),
    /// Changes the group of a stream that has this name.
    Group(Object, Arc<str>, GroupCommand),
    /// Changes a pool. Answers with its reply.
    Pool(Object, Arc<pool::Command>),
    /// Raises the heartbeat of a worker to this count. Answers whether it has.
    RenewWorker(Object, WorkerId, u64),
    /// Deletes a pool. Answers whether there was one.
    DestroyPool(Object),
    /// Changes several objects. Answers with an [`Outcome`].
    Step(Box<Step>, MapLimits),
    /// A step of the import with this id into a scope.
    Import(String, u64, ImportCommand),
    /// Sends the reply to a request to an address.
    Reply(String, Bytes),
    /// Deletes some rows of dropped tables. Answers whether more are left.
    Sweep,
    /// Changes nothing. Its answer shows that commands are taken.
    Ping,
    /// Stores the named settings of a map or stream, and removes what has expired. Answers when more will.
    Maintain(Object, Policy),
    /// Changes the index of alarms.
    EditAlarms {
        /// These go first.
        remove: Vec<Alarm>,
        /// Those that are there already stay as they are.
        add: Vec<Alarm>,
    },
    /// Answers with some alarms that are due, and replaces them by alarms at this time.
    TakeAlarms(u64),
}

/// A change of a stream.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum StreamCommand {
    /// Answers with a [`log::Verdict`]. The limits apply where the stream's policy names none.
    Publish(Publish, Retention),
    /// Appends delayed events that are due.
    Release(Retention),
    /// Takes an event out. Answers whether it was there.
    Remove(EventId),
    /// Trims all events. Answers how many they were.
    Purge,
    /// Begins a generation, if the store may have lost events.
    Renew,
    /// Ends the stream's incarnation. Answers whether it had one.
    Destroy,
}

/// A consumer in one incarnation of a stream.
#[derive(Clone, Copy, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Membership {
    /// Its name in the group.
    pub consumer: ConsumerId,
    /// The first generation of the incarnation; absent for the current one.
    pub incarnation: Option<u64>,
}

/// A change of a group.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum GroupCommand {
    /// Makes a consumer a member, and creates the group and the stream if they are missing. Answers with [`Joining`].
    Join {
        /// The consumer.
        consumer: ConsumerId,
        /// The settings that the group must have.
        settings: Box<Settings>,
        /// Where a new group begins.
        start: Start,
        /// Whether the consumer sends heartbeats. If not, it counts as alive until it leaves.
        has_lease: bool,
    },
    /// Answers with a [`group::Answer`].
    Request(Membership, group::Request),
    /// Raises the heartbeat of a consumer. Answers with those of all members, unless it is none.
    Renew(Membership),
    /// Edits the group, if the stream has this generation or that is 0. Answers whether it has, unless there is no such group.
    Edit(u64, Edit),
    /// Removes the group. Answers whether it was there.
    Delete,
    /// Takes events, if the stream has them and this generation. Answers with a [`group::Answer`].
    Take(Membership, u64, Vec<group::Taking>),
}

/// The answer to [`GroupCommand::Join`].
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Joining {
    /// The consumer is a member in the incarnation that began with this generation.
    Member(u64),
    /// The group has these other settings.
    Other(Box<Settings>),
}

/// A step of an import. Its objects stay hidden until the commit.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum ImportCommand {
    /// Begins it, and ends any other import into the scope.
    Begin,
    /// Stores a page.
    Stage(Page),
    /// Makes all objects appear at once.
    Commit,
    /// Drops what it has stored.
    Abort,
}

impl Command {
    /// The heartbeat of a worker that has ended. It is too low to change the pool, and only tells a backend to push no more tasks.
    pub const LAST_BEAT: u64 = 0;

    /// The scope whose tables it writes, if it has one.
    #[must_use]
    pub fn scope(&self) -> Option<&str> {
        match self {
            Self::Map(object, ..)
            | Self::Stream(object, _)
            | Self::Group(object, ..)
            | Self::Pool(object, _)
            | Self::RenewWorker(object, ..)
            | Self::Maintain(object, _)
            | Self::DestroyPool(object) => Some(object.scope()),
            Self::Step(step, _) => Some(&step.scope),
            Self::Import(scope, ..) => Some(scope),
            Self::Reply(..) | Self::Sweep | Self::Ping | Self::EditAlarms { .. } | Self::TakeAlarms(_) => {
                None
            }
        }
    }

    /// The objects whose [requests](super::requests) it must not overtake: a task with the same key, for example, has to follow them.
    /// The work of workers and consumers needs no such order.
    #[must_use]
    pub fn follows_requests_to(&self) -> Vec<Object> {
        match self {
            Self::Pool(_, command) if command.is_routine() => Vec::new(),
            Self::Pool(object, _)
            | Self::DestroyPool(object)
            | Self::Maintain(object, _)
            | Self::Stream(
                object,
                StreamCommand::Publish(..) | StreamCommand::Purge | StreamCommand::Destroy,
            ) => {
                // A request names the whole pool or stream, and finds its part when it is applied.
                let owner = Part::of_scope(object.scope()).map(|(owner, _)| owner);
                let whole = owner.map(|owner| Object::new(owner, object.kind(), object.name(), ""));
                whole.into_iter().chain([object.clone()]).collect()
            }
            Self::Step(step, _) => step
                .publishes
                .iter()
                .map(|(id, ..)| Object::new(&step.scope, Kind::Stream, &id.name, ""))
                .collect(),
            _ => Vec::new(),
        }
    }

    /// Whether it changes a part of a pool.
    #[must_use]
    pub fn is_for_pool_part(&self) -> bool {
        matches!(self, Self::Pool(object, _) if Part::of_scope(object.scope()).is_some())
    }

    /// Whether it is the heartbeat of a worker or a consumer.
    #[must_use]
    pub const fn is_heartbeat(&self) -> bool {
        matches!(self, Self::RenewWorker(..) | Self::Group(_, _, GroupCommand::Renew(_)))
    }

    /// Whether it is lost without harm if the machine goes down: a heartbeat or a reply. It needs no flush, and goes first.
    #[must_use]
    pub const fn is_transient(&self) -> bool {
        self.is_heartbeat() || matches!(self, Self::Reply(..) | Self::Ping)
    }

    /// Whether a store that is nearly full refuses it. The others finish or delete work, so that the store can drain.
    #[must_use]
    pub fn needs_storage(&self) -> bool {
        match self {
            Self::Map(_, request, _) => grows(&request.write),
            Self::Stream(_, command) => matches!(command, StreamCommand::Publish(..)),
            Self::Pool(_, command) => command.needs_storage(),
            Self::Step(step, _) => step.settle.is_none() && step.pool.is_none(),
            Self::Import(_, _, command) => matches!(command, ImportCommand::Stage(_)),
            Self::Group(..)
            | Self::RenewWorker(..)
            | Self::DestroyPool(_)
            | Self::Reply(..)
            | Self::Sweep
            | Self::Maintain(..)
            | Self::EditAlarms { .. }
            | Self::TakeAlarms(_)
            | Self::Ping => false,
        }
    }
}

fn grows(write: &Write) -> bool {
    let adds = |op: &Op| !matches!(op, Op::Delete { .. } | Op::Remove { .. } | Op::Touch { .. } | Op::Expire);
    match write {
        Write::One { op, .. } => adds(op),
        Write::Txn(txn) => txn.then.iter().chain(&txn.otherwise).any(|(_, op)| adds(op)),
        Write::Clear | Write::ClearIf(..) | Write::Destroy => false,
    }
}

macro_rules! answers {
    ($($variant:ident($type:ty),)*) => {
        /// The answer to a command. Each command says which type it has.
        #[derive(Clone, Debug, PartialEq)]
        #[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
        #[expect(missing_docs, reason = "a variant only wraps its type")]
        pub enum Answer { $($variant($type),)* }

        $(
            impl From<$type> for Answer {
                fn from(answer: $type) -> Self {
                    Self::$variant(answer)
                }
            }

            impl TryFrom<Answer> for $type {
                type Error = Error;

                fn try_from(answer: Answer) -> Result<Self, Error> {
                    let Answer::$variant(answer) = answer else {
                        return Err(Error::internal("the answer belongs to another command"));
                    };
                    Ok(answer)
                }
            }
        )*
    };
}

answers! {
    Done(()),
    Whether(bool),
    Count(u64),
    Written(Verdict),
    Published(log::Verdict),
    Joined(Joining),
    Group(group::Answer),
    Beats(Option<Vec<(ConsumerId, u64)>>),
    Edited(Option<bool>),
    Pool(pool::Reply),
    Step(Outcome),
    Due(Option<u64>),
    Alarms(Vec<Alarm>),
}

//! What an engine does to several objects of a scope at once.
//!
//! # Rule
//! **A step is atomic.** [`Engine::step`] does all of a [`Step`] or nothing.

use std::sync::Arc;
use std::time::Duration;

use super::stream::StreamId;
use super::{Engine, MapId, Request, Verdict};
use crate::model::map::op::Refusal;
use crate::model::pool::command::{self, Command};
use crate::model::stream::group::{self, Answer, ConsumerId};
use crate::model::stream::log::{self, Publish, Retention};

/// A consumer's request to its group, as part of a [`Step`].
#[derive(Clone, Debug)]
pub struct Settlement {
    /// The name of the stream.
    pub stream: String,
    /// The name of the group.
    pub group: String,
    /// The consumer that asks.
    pub consumer: ConsumerId,
    /// The event that it acknowledges; the step is done only if it holds that.
    pub event: group::Place,
}

/// What is done to objects of one scope: all of it, or nothing.
#[derive(Clone, Debug, Default)]
pub struct Step {
    /// The scope.
    pub scope: String,
    /// What is settled.
    pub settle: Option<Settlement>,
    /// The name of a pool, and the command that ends a task or a turn there.
    pub pool: Option<(String, Arc<Command>)>,
    /// What is written, at most once to each map. Transactions, whose conditions are those of the step.
    pub maps: Vec<(MapId, Request)>,
    /// What is published, at most once to each stream.
    pub publishes: Vec<(StreamId, Publish, Retention)>,
}

/// What became of a [`Step`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// All is done: what each map and each stream says to it.
    Done {
        /// In the order of the step.
        maps: Vec<Verdict>,
        /// In the order of the step.
        publishes: Vec<log::Verdict>,
    },
    /// The conditions on a map do not hold.
    Unmatched,
    /// A map refuses an operation.
    MapRefuses(Refusal),
    /// A stream refuses an event.
    StreamRefuses(log::Refusal),
    /// The step was sent again, and what became of it the first time is not known any more.
    Unknown,
    /// The group refuses the settlement.
    GroupRefuses(Answer),
    /// The pool refuses the command.
    PoolRefuses(command::Reply),
}

/// Where a step is done.
#[derive(Clone)]
pub(crate) struct Home {
    pub(crate) engine: Arc<dyn Engine>,
    pub(crate) scope: String,
    pub(crate) timeout: Duration,
}

impl std::fmt::Debug for Home {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Home({:?})", self.scope)
    }
}

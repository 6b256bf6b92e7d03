//! The runners of a worker that claim the same kinds: one in each part of the pool.
//!
//! A worker has one crew for all kinds whose tasks run alone, and one for each kind whose tasks share calls. The engine counts capacity
//! in tasks, and a permit is worth many of those only for such a kind.

use std::sync::{Arc, OnceLock, Weak};

use super::Runner;
use super::sharing::Sharing;
use crate::pool::worker::Handlers;
use crate::pool::worker::gatherer::Gatherer;

pub(crate) struct Crew {
    /// The position of its first runner among all of the worker.
    pub(in crate::pool::worker) first: usize,
    pub(super) handlers: Arc<Handlers>,
    pub(super) runners: OnceLock<Vec<Weak<Runner>>>,
    /// Absent if the pool has no parts.
    pub(in crate::pool::worker) sharing: Option<Sharing>,
    /// Absent if its tasks run alone.
    pub(in crate::pool::worker) gatherer: Option<Arc<Gatherer>>,
}

impl Crew {
    pub(in crate::pool::worker) fn runner(&self, index: usize) -> Option<Arc<Runner>> {
        self.runners.get()?.get(index)?.upgrade()
    }

    pub(super) fn runners(&self) -> impl Iterator<Item = Arc<Runner>> {
        self.runners.get().into_iter().flatten().filter_map(Weak::upgrade)
    }

    /// Whether the engine may have more ready tasks for it.
    pub(in crate::pool::worker) fn is_claiming(&self) -> bool {
        self.runners().any(|runner| {
            let state = runner.state.lock();
            let has_room = runner.takes_work(&state) && runner.free_capacity() > 0;
            has_room && (!state.is_listed_idle || state.must_sync)
        })
    }
}

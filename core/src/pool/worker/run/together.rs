//! What a run has to do with a call for many tasks.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock, Weak};

use parking_lot::Mutex;
use ponos_model::error::{Error, Result};

use super::Run;
use crate::pool::worker::done::Done;

/// How the handler has ended one task, or its call.
pub(in crate::pool::worker) type End = Result<Done, String>;

/// Is counted until it is dropped.
pub(in crate::pool::worker) struct Counted(Arc<AtomicUsize>);

impl Counted {
    pub(in crate::pool::worker) fn new(count: &Arc<AtomicUsize>) -> Self {
        count.fetch_add(1, Ordering::Relaxed);
        Self(count.clone())
    }
}

impl Drop for Counted {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

/// The role of a run.
#[derive(Default)]
pub(crate) enum Together {
    #[default]
    No,
    /// It is the run of one of the tasks.
    Task(Box<Place>),
    /// It is the run of the call.
    Call(Box<SharedCall>),
}

pub(crate) struct Place {
    pub(in crate::pool::worker) call: OnceLock<Weak<Run>>,
    pub(in crate::pool::worker) unstarted: Mutex<Option<Counted>>,
    pub(in crate::pool::worker) unqueued: Mutex<Option<Counted>>,
}

pub(crate) struct SharedCall {
    pub(in crate::pool::worker) runs: Vec<Arc<Run>>,
    /// Those of them that the handler has got.
    pub(in crate::pool::worker) given: OnceLock<Vec<Arc<Run>>>,
    /// One for each of those.
    pub(in crate::pool::worker) ends: Mutex<Option<Vec<End>>>,
}

impl Run {
    pub(in crate::pool::worker) fn place(&self) -> Option<&Place> {
        if let Together::Task(place) = &self.together { Some(place) } else { None }
    }

    /// Ends the count of a task that no handler has got.
    pub(in crate::pool::worker) fn leave_place(&self) {
        if let Some(place) = self.place() {
            place.unqueued.lock().take();
            place.unstarted.lock().take();
        }
    }

    /// The run that has the permit of its handler.
    pub(crate) fn owner_of_permit(self: &Arc<Self>) -> Arc<Self> {
        self.place().and_then(|place| place.call.get()?.upgrade()).unwrap_or_else(|| self.clone())
    }

    /// All runs that its handler has, itself among them.
    pub(crate) fn runs_of_call(self: &Arc<Self>) -> Vec<Arc<Self>> {
        let owner = self.owner_of_permit();
        let mut runs = vec![owner.clone()];
        if let Together::Call(shared) = &owner.together {
            runs.extend(shared.runs.iter().cloned());
        }
        runs
    }

    /// Whether its kind has the option `together`.
    pub(crate) const fn is_gathered(&self) -> bool {
        !matches!(self.together, Together::No)
    }

    /// Refuses durable calls: one task cannot be suspended or replayed without the others.
    pub(crate) fn check_alone(&self) -> Result<()> {
        if !self.is_gathered() {
            return Ok(());
        }
        Err(Error::invalid(
            "a kind with the option together has no checkpoints: make this call in a task of another kind",
        ))
    }
}

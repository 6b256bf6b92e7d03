//! The claimed tasks of a kind that wait for a shared call, sorted by the call that they can join.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use parking_lot::Mutex;
use smol_str::SmolStr;
use tokio::sync::{Notify, oneshot};

use super::run::Run;
use super::run::together::{Counted, End, Place, Together};
use crate::pool::KindOptions;

/// For how long tasks are gathered unless the kind says it.
const DEFAULT_GATHER_TIME: Duration = Duration::from_millis(50);

/// Each failure of a task divides the size of its calls by this.
const SHRINK_FACTOR: usize = 4;

/// What the tasks of one call have in common.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Shape {
    /// Absent if tenants share calls.
    tenant: Option<SmolStr>,
    version: u32,
    pub(super) time_limit: Option<u64>,
    /// The most tasks of the call.
    pub(super) size: usize,
}

/// A task that waits for the end of its call.
pub(super) struct Member {
    pub(super) run: Arc<Run>,
    pub(super) end: oneshot::Sender<End>,
}

/// The tasks of a call that has not been queued yet.
pub(super) struct Gathering {
    /// Tells it from a later one with the same shape.
    pub(super) number: usize,
    pub(super) members: Vec<Member>,
    pub(super) close: oneshot::Sender<Vec<Member>>,
}

/// Collects the tasks of one kind.
pub(crate) struct Gatherer {
    pub(super) together: usize,
    pub(super) time: Duration,
    pub(super) open: Mutex<BTreeMap<Shape, Gathering>>,
    pub(super) opened: AtomicUsize,
    pub(super) keeps_tenants_apart: AtomicBool,
    /// How many claimed tasks no handler has got, and how many of those are in no queued call yet.
    unstarted: Arc<AtomicUsize>,
    unqueued: Arc<AtomicUsize>,
    /// A sync has been answered, or a task has joined.
    pub(super) progress: Notify,
}

impl Gatherer {
    pub(super) fn of(options: &KindOptions) -> Option<Self> {
        Some(Self {
            together: options.together?,
            time: options.gather.unwrap_or(DEFAULT_GATHER_TIME),
            open: Mutex::default(),
            opened: AtomicUsize::new(0),
            keeps_tenants_apart: AtomicBool::new(false),
            unstarted: Arc::default(),
            unqueued: Arc::default(),
            progress: Notify::new(),
        })
    }

    /// How many tasks may be claimed now. A worker fills one call at a time, and begins that only with a free permit.
    pub(super) fn capacity(&self, free_permits: usize) -> usize {
        let is_filling = self.unqueued.load(Ordering::Relaxed) > 0;
        if free_permits == 0 && !is_filling {
            return 0;
        }
        self.together.saturating_sub(self.unstarted.load(Ordering::Relaxed))
    }

    /// Counts a task that was just claimed.
    pub(super) fn place(&self) -> Together {
        Together::Task(Box::new(Place {
            call: OnceLock::new(),
            unstarted: Mutex::new(Some(Counted::new(&self.unstarted))),
            unqueued: Mutex::new(Some(Counted::new(&self.unqueued))),
        }))
    }

    pub(super) fn shape_of(&self, run: &Run) -> Shape {
        let failures = run.task.head.failures;
        let runs_alone = run.task.suspicion().share > 0 || (failures > 0 && !run.has_retries());
        let size = if runs_alone { 1 } else { self.together / SHRINK_FACTOR.saturating_pow(failures) };
        let tenant = self.keeps_tenants_apart.load(Ordering::Relaxed).then(|| run.task.spec.tenant.clone());
        Shape {
            tenant,
            version: run.task.spec.version,
            time_limit: run.options.time_limit,
            size: size.max(1),
        }
    }

    /// Ends the gathering with this number, unless it is full already.
    pub(super) fn close(&self, shape: &Shape, number: usize) {
        let mut open = self.open.lock();
        if open.get(shape).is_some_and(|gathering| gathering.number == number) {
            open.remove(shape).into_iter().for_each(Gathering::close);
        }
    }

    /// Whether some claimed task has not joined a gathering yet.
    pub(super) fn has_arrivals(&self) -> bool {
        let joined: usize = self.open.lock().values().map(|gathering| gathering.members.len()).sum();
        self.unqueued.load(Ordering::Relaxed) > joined
    }
}

impl Gathering {
    pub(super) fn close(self) {
        for place in self.members.iter().filter_map(|member| member.run.place()) {
            place.unqueued.lock().take();
        }
        drop(self.close.send(self.members));
    }
}

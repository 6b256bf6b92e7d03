//! The choice of a part for tasks that can be in any.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time::{self, Instant};

/// This many tasks in a row go to one part, so that concurrent callers still share their calls.
const TASKS_PER_RUN: usize = 64;

/// A part that has failed is tried again after this time, with a read.
const PROBE_PAUSE: Duration = Duration::from_secs(5);

pub(crate) struct Spreader(Mutex<State>);

struct State {
    current: usize,
    tasks_left: usize,
    /// The parts that have failed, with the times of their next probes.
    avoided: BTreeMap<usize, Instant>,
}

impl Spreader {
    /// It begins at any part, because a program may add only one task.
    pub(crate) fn new(parts: usize) -> Self {
        let current = time::random_u64() as usize % parts;
        Self(Mutex::new(State { current, tasks_left: TASKS_PER_RUN, avoided: BTreeMap::new() }))
    }

    pub(super) fn avoid(&self, index: usize) {
        self.0.lock().avoided.insert(index, time::awake() + PROBE_PAUSE);
    }

    pub(crate) fn readmit(&self, index: usize) {
        self.0.lock().avoided.remove(&index);
    }

    pub(crate) fn take_due_probe(&self) -> Option<usize> {
        let mut state = self.0.lock();
        let (index, due) = state.avoided.iter_mut().find(|(_, due)| **due <= time::awake())?;
        *due = time::awake() + PROBE_PAUSE;
        Some(*index)
    }

    pub(crate) fn next(&self, tasks: usize, parts: usize) -> usize {
        let state = &mut *self.0.lock();
        if state.tasks_left == 0 || state.avoided.contains_key(&state.current) {
            let mut later = (1..=parts).map(|distance| (state.current + distance) % parts);
            state.current =
                later.find(|index| !state.avoided.contains_key(index)).unwrap_or((state.current + 1) % parts);
            state.tasks_left = TASKS_PER_RUN;
        }
        state.tasks_left = state.tasks_left.saturating_sub(tasks);
        state.current
    }
}

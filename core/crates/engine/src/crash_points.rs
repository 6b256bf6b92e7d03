//! The points at which `crash=always` has crashed a handler. A store keeps them, so each is used once by all of its clients.

use std::collections::{BTreeMap, BTreeSet};

use parking_lot::Mutex;

/// A handler that makes up new names in each run has no last point.
pub const MAX_CRASHES_PER_SUBJECT: usize = 100;

/// What a handler does at a point.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Visit {
    /// It crashes.
    Crash,
    /// It goes on.
    Pass,
    /// It goes on, and this is the first point that the limit leaves out.
    LimitReached,
}

/// The used points, by their subject: a task, or an event in a group.
#[derive(Debug, Default)]
pub struct CrashPoints(Mutex<BTreeMap<String, BTreeSet<String>>>);

impl CrashPoints {
    /// Uses a point up.
    pub fn visit(&self, subject: String, point: String) -> Visit {
        let mut subjects = self.0.lock();
        let used = subjects.entry(subject).or_default();
        if used.len() > MAX_CRASHES_PER_SUBJECT || !used.insert(point) {
            return Visit::Pass;
        }
        if used.len() > MAX_CRASHES_PER_SUBJECT { Visit::LimitReached } else { Visit::Crash }
    }
}

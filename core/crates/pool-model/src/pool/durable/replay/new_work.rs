//! Runs that a handler has asked for, by `postpone`. Such a run is new work and no replay: only results and waits stay.

use std::collections::BTreeSet;

use super::Replay;
use super::events::Event;
use super::markers::Marker;

#[derive(Debug, Default)]
pub(super) struct NewWork {
    /// Whether this run follows the marker directly.
    is_this_run: bool,
    /// Whether the handler asks for new work when this run ends.
    pub(super) is_asked_for: bool,
    /// The fingerprints of the tasks that were added before the last marker.
    earlier_tasks: BTreeSet<u64>,
}

pub(super) fn is_marker(event: &Event) -> bool {
    Marker::of(event) == Some(Marker::Postponed)
}

impl Replay {
    /// The handler has postponed its task. To be called before [`Replay::fail`].
    pub const fn ask_for_new_work(&mut self) {
        self.new_work.is_asked_for = true;
    }

    /// Whether the last run has asked for this one.
    #[must_use]
    pub const fn is_new_work(&self) -> bool {
        self.new_work.is_this_run
    }

    /// Whether a call of `job.enqueue` with this fingerprint has added a task before the handler last asked for new work.
    #[must_use]
    pub fn has_enqueued_in_earlier_work(&self, fingerprint: u64) -> bool {
        self.new_work.earlier_tasks.contains(&fingerprint)
    }

    /// Takes in a stored marker.
    pub(super) fn forget_earlier_work(&mut self, is_last_event: bool) {
        self.new_work.earlier_tasks.extend(std::mem::take(&mut self.enqueued).into_keys());
        self.new_work.is_this_run = is_last_event;
        self.lines = super::lines::Lines::default();
    }

    /// Logs the marker. A poller that stores nothing else needs only one, so its log does not grow.
    pub(super) fn log_new_work(&mut self) {
        self.lines = super::lines::Lines::default();
        if !self.events.last().is_some_and(is_marker) {
            self.events.push(Marker::Postponed.event());
        }
    }
}

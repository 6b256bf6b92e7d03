//! The commands of a client that have no answer yet. Heartbeats have a lane of their own, so they wait for no other command.

use std::time::Duration;

use ponos_base::time::Instant;
use ponos_store::machine::sessions::BatchId;

use crate::batch::Outcome;
use crate::client::job::Job;
use crate::client::lane::Lane;
use crate::client::pace::Backlog;

pub(crate) struct Outbox {
    pub(crate) heartbeats: Lane,
    pub(crate) calls: Lane,
}

impl Outbox {
    pub(crate) const fn new(client: u64, timeout: Duration, now: Instant) -> Self {
        Self {
            heartbeats: Lane::new(client, true, timeout, now),
            calls: Lane::new(client, false, timeout, now),
        }
    }

    pub(crate) fn lanes(&mut self) -> impl Iterator<Item = &mut Lane> {
        [&mut self.heartbeats, &mut self.calls].into_iter()
    }

    pub(crate) fn push(&mut self, job: Job) {
        let lane = if job.command.is_heartbeat() { &mut self.heartbeats } else { &mut self.calls };
        lane.push(job);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.heartbeats.is_empty() && self.calls.is_empty()
    }

    pub(crate) fn backlog(&self) -> Option<Backlog> {
        self.heartbeats.backlog().into_iter().chain(self.calls.backlog()).reduce(|one, other| Backlog {
            since: one.since.min(other.since),
            has_unsubmitted: one.has_unsubmitted || other.has_unsubmitted,
            has_unlent: one.has_unlent || other.has_unlent,
            is_polled: one.is_polled || other.is_polled,
        })
    }

    pub(crate) fn settle(&mut self, id: BatchId, outcome: Outcome) {
        if let Some(lane) = self.lanes().find(|lane| lane.has_session_of(id)) {
            lane.settle(id, outcome);
        }
    }
}

//! A consumer's membership: it renews its lease, and evicts dead consumers.

use std::time::Duration;

use ponos_base::rt::Tasks;
use ponos_base::time;
use ponos_engine::stream::GroupEngine;
use ponos_handler::lease::{Duty, Lease};
use ponos_model::error::Result;
use ponos_model::handler::lease::LEASE;
use ponos_model::stream::group::{Group, Request};
use tokio::sync::Notify;

use super::Task;

impl Task {
    pub(super) fn begin_membership(&mut self) {
        self.buffer.begin(self.membership.consumer());
        self.heartbeats = Tasks::new();
        let Some(tasks) = &self.heartbeats else { return };
        let engine = self.shared.engine.clone();
        let membership = self.membership.clone();
        let group_changed = self.group_changed.clone();
        let buffer = self.buffer.clone();
        let group = self.group.clone();
        tasks.spawn(async move {
            let report = |holds: bool| {
                let events = buffer.with(|contents| contents.consumer.in_flight());
                if !holds && events > 0 {
                    tracing::warn!(group, events, "the consumer cannot renew its lease: it stops its handlers, and others may get its events");
                }
            };
            let beat = |duty| renew(duty, &buffer.lease, &*membership, &group_changed);
            match buffer.lease.keep(|| engine.now(), || engine.write_position(), report, beat).await {}
        });
    }

    /// Tells the group the length of its own lease, and evicts the members that were silent for the length of theirs.
    pub(super) async fn judge_members(&mut self, group: &Group) -> Result<()> {
        let me = self.membership.consumer();
        let judged = self.buffer.lease.read(|lease, _| {
            lease.lengths =
                group.members().iter().map(|(id, member)| (*id, member.lease.unwrap_or(LEASE))).collect();
            (Some(lease.length()).filter(|own| lease.lengths.get(&me) != Some(own)), lease.dead())
        });
        let (undeclared, dead) = judged.unwrap_or_default();
        if let Some(length) = undeclared {
            self.apply(Request::Lease(length)).await?;
        }
        for (other, beat) in dead.into_iter().filter(|(other, _)| *other != me) {
            if group.members().get(&other).is_some_and(|member| member.beat == beat) {
                tracing::info!(group = self.group, consumer = other, "a consumer is taken for dead");
                self.apply(Request::Evict(other, beat)).await?;
                self.look = true;
            }
        }
        Ok(())
    }
}

/// Sends a heartbeat. Its answer has those of the others.
async fn renew(duty: Duty, lease: &Lease, membership: &dyn GroupEngine, group_changed: &Notify) {
    if duty == Duty::Look && lease.read(|lease, _| lease.dead()).is_some_and(|dead| !dead.is_empty()) {
        return;
    }
    let sent = lease.clock();
    let deadline = time::now() + Duration::from_millis(LEASE);
    let Ok(beat) = time::within(deadline, "the heartbeat", membership.renew()).await else { return };
    // Before the renewal, which allows speculative deliveries.
    if beat.has_updates {
        group_changed.notify_one();
    }
    let Some(counts) = beat.counts else { return };
    let must_judge = lease.change(|lease, now| {
        let had_ended = !lease.is_on(now);
        lease.renewed(sent, now);
        !lease.see(&counts, now).is_empty() || had_ended
    });
    if must_judge == Some(true) {
        group_changed.notify_one();
    }
}

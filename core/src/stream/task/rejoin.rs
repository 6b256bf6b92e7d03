//! Rejoining a consumer group: after an eviction, the deletion of the group, a loss of events, or a new incarnation of the stream.

use ponos_base::time;
use ponos_engine::stream::Joined;
use ponos_macros::boxed;
use ponos_model::error::{ErrorKind, Result};
use ponos_model::stream::group::Request;
use ponos_model::stream::record::EventId;
use ponos_model::stream::settings::Start;

use super::{AGAIN, Progress, Reported, Scan, Task};
use crate::stream::event::Item;

impl Task {
    /// Keeps only the events whose answers are on their way. To a step, an event that was given back would look acknowledged.
    pub(super) fn forget_unanswered(&self) {
        self.buffer.with(|contents| {
            let unanswered =
                contents.events.extract_if(|event_ref, _| !contents.consumer.is_answered(*event_ref));
            let unanswered: Vec<_> = unanswered.map(|(event_ref, _)| event_ref).collect();
            for event_ref in unanswered {
                contents.consumer.settled(event_ref);
            }
        });
    }

    /// Leaves the group after a loss of events, to join it under another name.
    ///
    /// An answer names its event by number, and new events get the numbers of the lost ones. So under the same name, a late answer
    /// to a lost event would settle a new one.
    #[boxed]
    pub(super) async fn end_membership(&mut self) -> Result<Progress> {
        if let Some(group) = self.read_group().await? {
            // First, because leaving would count a delivery of each event.
            self.reconcile(&group).await?;
            self.apply(Request::Leave).await?;
        }
        Ok(Progress::Fenced)
    }

    #[boxed]
    pub(super) async fn rejoin(&mut self) -> Result<()> {
        let incarnation = self.membership.generation();
        let cursor =
            self.partitions.values().map(|partition| partition.cursor).min().unwrap_or(self.seen.at.seq);
        let last_taken = EventId { generation: self.member_generation, seq: cursor };
        let unhandled = self.count_unhandled();
        self.must_rejoin = false;
        self.heartbeats = None;
        self.buffer.lease.change(|lease, _| lease.revoke());
        self.partitions.clear();
        self.reported = Reported::default();
        self.confirmed();
        self.scan = Scan::default();
        let mut is_end_reported = false;
        loop {
            if self.buffer.is_closing() {
                return Ok(());
            }
            match self.try_to_join(last_taken).await {
                Ok(true) => break,
                Ok(false) => {
                    if !std::mem::replace(&mut is_end_reported, true) {
                        self.buffer.begin(self.membership.consumer());
                        self.report_end(unhandled);
                    }
                    self.until_stream_may_exist().await;
                }
                // Not found: the incarnation of `last_taken` has just ended.
                Err(error) if error.passes() || error.kind() == ErrorKind::NotFound => {
                    time::sleep(time::jitter(AGAIN)).await;
                }
                Err(error) => return Err(error),
            }
        }
        if self.membership.generation() != incarnation && !is_end_reported {
            self.report_end(unhandled);
        }
        self.shared.after_write(self.membership.generation(), self.shared.deadline()).await;
        tracing::debug!(
            stream = self.shared.id.name,
            group = self.group,
            "a sink has joined its group again"
        );
        self.look = true;
        self.is_new = true;
        Ok(())
    }

    /// The events that its program has not got yet, as far as it knows.
    fn count_unhandled(&self) -> u64 {
        let slowest = self.partitions.values().map(|partition| partition.cursor).min();
        let unread = slowest.map_or(0, |cursor| self.last_heard.saturating_sub(cursor));
        let waiting: usize = self.partitions.values().map(|partition| partition.waiting.len()).sum();
        let (_, prefetched) = self.buffer.with(|contents| contents.consumer.pace());
        unread + (waiting + prefetched) as u64
    }

    /// The end of a time to live is usual, and is logged only if events have gone with it.
    fn report_end(&mut self, unhandled: u64) {
        self.last_heard = 0;
        let has_delayed_events = self.shared.local.watch_due().borrow().is_some();
        if (unhandled > 0 || has_delayed_events) && self.shared.tracker.has_ttl() {
            tracing::warn!(
                stream = self.shared.id.name,
                group = self.group,
                part = self.shared.part.map(|part| part.index),
                events = unhandled,
                has_delayed_events,
                "the stream has ended with events that were not handled: give it a longer time to live"
            );
        }
        self.buffer.with(|contents| contents.gaps_and_deletions.push_back(Item::Deleted));
    }

    /// Returns `false` if the stream has ended, and had a time to live or has to exist. A consumer must not bring such a stream back.
    async fn try_to_join(&mut self, last_taken: EventId) -> Result<bool> {
        self.known.mark_unchanged();
        let start = match self.shared.ask().await? {
            None if self.needs_stream || self.shared.tracker.has_ttl() => return Ok(false),
            // The engine has lost nothing, so a missing group was deleted. What it has handled must not come again.
            Some(tail) if tail.last.generation == last_taken.generation => Start::Behind(last_taken),
            _ => {
                self.shared.agree_on_group(&self.group, self.membership.generation()).await?;
                Start::First
            }
        };
        loop {
            let sent = self.buffer.lease.clock();
            let joining = self.shared.link.join(self.group.clone(), self.settings.clone(), start);
            match time::within(self.shared.deadline(), "joining the group", joining).await? {
                // The group was edited meanwhile.
                Joined::Other(theirs)
                    if (&theirs.topics, theirs.order) == (&self.settings.topics, self.settings.order) =>
                {
                    self.settings = theirs;
                }
                joined => {
                    self.membership = joined.member(&self.group, &self.settings)?;
                    // The lease begins only when the events of the old membership are forgotten.
                    self.begin_membership();
                    self.buffer.lease.change(|lease, now| lease.renewed(sent, now));
                    return Ok(true);
                }
            }
        }
    }

    async fn until_stream_may_exist(&mut self) {
        tokio::select! {
            biased;
            () = self.buffer.kick.notified() => {}
            () = self.group_changed.notified() => {}
            _ = self.known.changed() => {}
        }
    }
}

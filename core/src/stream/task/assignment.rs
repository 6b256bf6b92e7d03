//! Changes of the group: members that are dead, events that came back, and in groups with order which consumer has which
//! partition.

use std::sync::Arc;

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::hash;
use ponos_model::stream::group::{Answer, Control, EventRef, Group, PartitionId, Request, Settling};
use ponos_model::stream::ranges::Ranges;
use ponos_model::stream::settings::Settings;

use super::ack::{key, runs};
use super::{Partition, Progress, Task};

impl Task {
    /// Looks at the group again.
    #[boxed]
    pub(super) async fn refresh_group(&mut self) -> Result<Progress> {
        (self.look, self.handing_on) = (false, false);
        // An edit may have set the cursor back since.
        self.seat.lock().taken = None;
        let Some(group) = self.read_group().await? else {
            return Ok(Progress::Fenced);
        };
        let me = self.membership.consumer();
        if !group.members().contains_key(&me) {
            return Ok(Progress::Fenced);
        }
        self.member_generation = self.seen.generation;
        self.judge_members(&group).await?;
        self.follow_edits(group.control());
        self.alone = group.members().len() == 1;
        self.take_seat(&group);
        if std::mem::take(&mut self.is_new) && !self.alone {
            self.hold_back().await;
        }
        if std::mem::take(&mut self.doubt) {
            self.reconcile(&group).await?;
        }
        match self.settings.partitions() {
            None => {
                let partition = self.partitions.entry(0).or_default();
                let state = &group.partitions()[0];
                partition.cursor = state.cursor;
                partition.waiting.clone_from(&state.waiting);
                partition.crashes.clone_from(&state.crashes);
                partition.failures.clone_from(&state.failures);
            }
            Some(_) => self.share_out(&group).await?,
        }
        // Only now: an event that was skipped during a pause must not go out.
        self.buffer.with(|contents| contents.consumer.follow(self.settings.ack_wait, self.is_paused));
        self.buffer.resume();
        Ok(if self.look { Progress::Worked } else { Progress::Idle })
    }

    fn follow_edits(&mut self, control: &Control) {
        if std::mem::replace(&mut self.edited, control.version) != control.version {
            self.doubt = true; // an event that it knows of may have been skipped
            if let Some(settings) = Settings::read(&control.settings) {
                self.settings = settings;
            }
        }
        self.is_paused = control.is_paused;
    }

    /// Makes up for requests whose answers were lost: gives back what the group has it hold and it does not know of, and
    /// forgets what it knows of and does not hold.
    pub(super) async fn reconcile(&mut self, group: &Group) -> Result<()> {
        let Some(member) = group.members().get(&self.membership.consumer()) else { return Ok(()) };
        let holds = |partition: &PartitionId, seq: u64| {
            member.in_flight.get(partition).is_some_and(|spans| spans.get(seq).is_some())
        };
        let parts = self.buffer.with(|contents| {
            let stale: Vec<EventRef> =
                contents.events.keys().copied().filter(|(partition, seq)| !holds(partition, *seq)).collect();
            for event_ref in stale {
                self.buffer.withdrawn.notify_one();
                contents.events.remove(&event_ref);
                contents.consumer.settled(event_ref);
            }
            for (id, partition) in (0..).zip(group.partitions()) {
                contents.consumer.retain(id, |seq| partition.waiting.contains_key(&seq) || holds(&id, seq));
            }
            let part = |(partition, spans): (&PartitionId, &Ranges)| {
                let seqs = spans.iter().map(|(seq, _)| seq);
                let unknown = seqs.filter(|seq| !contents.events.contains_key(&(*partition, *seq))).collect();
                Settling { partition: *partition, unread: runs(unknown), ..Settling::default() }
            };
            member.in_flight.iter().map(part).filter(Settling::returns).collect::<Vec<_>>()
        });
        if !parts.is_empty() {
            self.apply(Request::Settle { parts, is_atomic: false }).await?;
            self.look = true;
        }
        Ok(())
    }

    /// Takes over the partitions that are to be this consumer's, and gives up those that are not.
    async fn share_out(&mut self, group: &Arc<Group>) -> Result<()> {
        let me = self.membership.consumer();
        let staying = group.members().iter().filter(|(_, member)| !member.is_leaving).map(|(id, _)| *id);
        let staying: Vec<_> = staying.collect();
        // An idle consumer leaves at once.
        let is_leaving =
            self.buffer.with(|contents| contents.consumer.is_leaving && contents.consumer.in_flight() > 0);
        if is_leaving && !self.alone && staying.contains(&me) {
            self.look = true;
            return self.apply(Request::Drain).await.map(drop);
        }
        for (id, partition) in (0..).zip(group.partitions()) {
            if self.buffer.is_closing() {
                break;
            }
            let mine = hash::rendezvous(u64::from(id), staying.iter().copied()) == Some(me);
            match (partition.owner, mine) {
                (Some(owner), _) if owner == me => {
                    if !self.partitions.contains_key(&id) {
                        self.own(id, group).await?;
                    } else if let Some(contents) = self.partitions.get_mut(&id) {
                        contents.waiting.clone_from(&partition.waiting);
                        contents.crashes.clone_from(&partition.crashes);
                    }
                    if mine {
                        self.buffer.with(|contents| contents.consumer.keep(id));
                    } else {
                        self.release_partition(id).await?;
                    }
                }
                (None, true) => {
                    // To be owned with what it holds by then.
                    self.look |= self.apply(Request::Claim(id)).await? == Answer::Done;
                }
                _ => self.forget_partition(id),
            }
        }
        Ok(())
    }

    /// Begins to work on a partition: what waits in it is made known first, so that nothing overtakes it.
    async fn own(&mut self, id: PartitionId, group: &Arc<Group>) -> Result<()> {
        let Some(state) = group.partitions().get(usize::from(id)) else { return Ok(()) };
        let found = self.look_up(state.waiting.keys().copied().collect()).await?;
        let order = self.settings.order;
        self.buffer.with(|contents| {
            for (seq, event) in &found {
                contents.consumer.returned((id, *seq), Some(key(event, order)));
            }
        });
        let partition = Partition {
            cursor: state.cursor,
            waiting: state.waiting.clone(),
            crashes: state.crashes.clone(),
            failures: state.failures.clone(),
        };
        self.partitions.insert(id, partition);
        Ok(())
    }

    /// Hands a partition on, as soon as none of its events is being worked on.
    async fn release_partition(&mut self, id: PartitionId) -> Result<()> {
        let (busy, unread) = self.buffer.with(|contents| {
            contents.consumer.drain(id);
            (contents.consumer.is_busy(id), contents.consumer.unread(id).collect())
        });
        if busy {
            self.handing_on = true;
            return Ok(());
        }
        let part = Settling { partition: id, unread: runs(unread), ..Settling::default() };
        if part.returns() {
            self.apply(Request::Settle { parts: vec![part], is_atomic: false }).await?;
        }
        self.apply(Request::Release(id)).await?;
        self.forget_partition(id);
        Ok(())
    }

    /// A partition is not this consumer's (any more).
    fn forget_partition(&mut self, id: PartitionId) {
        if self.partitions.remove(&id).is_some() {
            self.buffer.with(|contents| {
                contents.consumer.drop_partition(id);
                contents.events.retain(|event_ref, _| event_ref.0 != id);
            });
        }
    }
}

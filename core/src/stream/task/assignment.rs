//! Changes of the group: members that are dead, events that came back, and in groups with order which consumer has which
//! lane.

use std::sync::Arc;

use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::hash;
use ponos_model::stream::group::{Answer, Control, Group, LaneId, Place, Request, Settling};
use ponos_model::stream::ranges::Ranges;
use ponos_model::stream::settings::Settings;

use super::ack::{key, runs};
use super::{Lane, Task, Turn};

impl Task {
    /// Looks at the group again.
    #[boxed]
    pub(super) async fn refresh_group(&mut self) -> Result<Turn> {
        (self.look, self.handing_on) = (false, false);
        // An edit may have set the cursor back since.
        self.seat.lock().taken = None;
        let reading = self.membership.state();
        let Some(group) = time::within(self.shared.deadline(), "looking at the group", reading).await? else {
            return Ok(Turn::Fenced);
        };
        let me = self.membership.consumer();
        if !group.members().contains_key(&me) {
            return Ok(Turn::Fenced);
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
        match self.settings.lanes() {
            None => {
                let lane = self.lanes.entry(0).or_default();
                let state = &group.lanes()[0];
                lane.cursor = state.cursor;
                lane.waiting.clone_from(&state.waiting);
                lane.crashes.clone_from(&state.crashes);
                lane.failures.clone_from(&state.failures);
            }
            Some(_) => self.share_out(&group).await?,
        }
        // Only now: an event that was skipped during a pause must not go out.
        self.buffer.with(|held| held.consumer.follow(self.settings.ack_wait, self.is_paused));
        self.buffer.resume();
        Ok(if self.look { Turn::Worked } else { Turn::Idle })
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
    async fn reconcile(&mut self, group: &Group) -> Result<()> {
        let Some(member) = group.members().get(&self.membership.consumer()) else { return Ok(()) };
        let holds =
            |lane: &LaneId, seq: u64| member.held.get(lane).is_some_and(|spans| spans.get(seq).is_some());
        let parts = self.buffer.with(|held| {
            let stale: Vec<Place> =
                held.events.keys().copied().filter(|(lane, seq)| !holds(lane, *seq)).collect();
            for place in stale {
                self.buffer.withdrawn.notify_one();
                held.events.remove(&place);
                held.consumer.settled(place);
            }
            for (id, lane) in (0..).zip(group.lanes()) {
                held.consumer.retain(id, |seq| lane.waiting.contains_key(&seq) || holds(&id, seq));
            }
            let part = |(lane, spans): (&LaneId, &Ranges)| {
                let seqs = spans.iter().map(|(seq, _)| seq);
                let unknown = seqs.filter(|seq| !held.events.contains_key(&(*lane, *seq))).collect();
                Settling { lane: *lane, unread: runs(unknown), ..Settling::default() }
            };
            member.held.iter().map(part).filter(Settling::returns).collect::<Vec<_>>()
        });
        if !parts.is_empty() {
            self.apply(Request::Settle { parts, whole: false }).await?;
            self.look = true;
        }
        Ok(())
    }

    /// Takes over the lanes that are to be this consumer's, and gives up those that are not.
    async fn share_out(&mut self, group: &Arc<Group>) -> Result<()> {
        let me = self.membership.consumer();
        let staying = group.members().iter().filter(|(_, member)| !member.is_leaving).map(|(id, _)| *id);
        let staying: Vec<_> = staying.collect();
        // An idle consumer leaves at once.
        let is_leaving = self.buffer.with(|held| held.consumer.is_leaving && held.consumer.in_flight() > 0);
        if is_leaving && !self.alone && staying.contains(&me) {
            self.look = true;
            return self.apply(Request::Drain).await.map(drop);
        }
        for (id, lane) in (0..).zip(group.lanes()) {
            if self.buffer.is_closing() {
                break;
            }
            let mine = hash::rendezvous(u64::from(id), staying.iter().copied()) == Some(me);
            match (lane.owner, mine) {
                (Some(owner), _) if owner == me => {
                    if !self.lanes.contains_key(&id) {
                        self.own(id, group).await?;
                    } else if let Some(held) = self.lanes.get_mut(&id) {
                        held.waiting.clone_from(&lane.waiting);
                        held.crashes.clone_from(&lane.crashes);
                    }
                    if mine {
                        self.buffer.with(|held| held.consumer.keep(id));
                    } else {
                        self.release_lane(id).await?;
                    }
                }
                (None, true) => {
                    // To be owned with what it holds by then.
                    self.look |= self.apply(Request::Claim(id)).await? == Answer::Done;
                }
                _ => self.forget_lane(id),
            }
        }
        Ok(())
    }

    /// Begins to work on a lane: what waits in it is made known first, so that nothing overtakes it.
    async fn own(&mut self, id: LaneId, group: &Arc<Group>) -> Result<()> {
        let Some(state) = group.lanes().get(usize::from(id)) else { return Ok(()) };
        let found = self.look_up(state.waiting.keys().copied().collect()).await?;
        let order = self.settings.order;
        self.buffer.with(|held| {
            for (seq, event) in &found {
                held.consumer.returned((id, *seq), Some(key(event, order)));
            }
        });
        let lane = Lane {
            cursor: state.cursor,
            waiting: state.waiting.clone(),
            crashes: state.crashes.clone(),
            failures: state.failures.clone(),
        };
        self.lanes.insert(id, lane);
        Ok(())
    }

    /// Hands a lane on, as soon as none of its events is being worked on.
    async fn release_lane(&mut self, id: LaneId) -> Result<()> {
        let (busy, unread) = self.buffer.with(|held| {
            held.consumer.drain(id);
            (held.consumer.is_busy(id), held.consumer.unread(id).collect())
        });
        if busy {
            self.handing_on = true;
            return Ok(());
        }
        let part = Settling { lane: id, unread: runs(unread), ..Settling::default() };
        if part.returns() {
            self.apply(Request::Settle { parts: vec![part], whole: false }).await?;
        }
        self.apply(Request::Release(id)).await?;
        self.forget_lane(id);
        Ok(())
    }

    /// No lane is as it was.
    pub(super) fn forget_lanes(&mut self) {
        let lanes: Vec<LaneId> = self.lanes.keys().copied().collect();
        lanes.into_iter().for_each(|id| self.forget_lane(id));
    }

    /// A lane is not this consumer's (any more).
    fn forget_lane(&mut self, id: LaneId) {
        if self.lanes.remove(&id).is_some() {
            self.buffer.with(|held| {
                held.consumer.drop_lane(id);
                held.events.retain(|place, _| place.0 != id);
            });
        }
    }
}

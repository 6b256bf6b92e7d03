//! Which slots a node works on, when it takes one, and how it hands one over.
//!
//! Guarantees: it works on a slot in one epoch at most once, so whatever it has begun and had to stop begins again under a
//! new epoch. It gives a slot up only when nothing of it runs here. What became of a request it learns from the table and not
//! from the answer, so a lost answer costs nothing, and asking again does no harm.
//! Relies on: [`super::life`] says whether it may act; the table may be old, but not older than one seen before.

use std::collections::BTreeMap;

use super::slot::{Slot, State};
use super::{NodeId, SlotId};

/// What of a slot is under way on this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct Activity {
    /// How many jobs are being started, run, or have ended and the engine has not confirmed it.
    pub running: usize,
    /// Whether a job of it is not to be moved now: see [`super::job::Moves`].
    pub pinned: bool,
}

/// What is to be done about a slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// It is ours from now on, in this epoch: load its jobs, see to those that somebody left running, and work.
    Begin(SlotId, u64),
    /// Start nothing more of it, and tell what runs that it is to finish.
    Drain(SlotId),
    /// What still runs of it has had its time: cancel it, and hand it back.
    Cancel(SlotId),
    /// It is not ours any more, or may not be: what runs is fenced.
    Stop(SlotId),
    /// Ask for [`Table::claim`](super::slot::Table::claim), with the epoch that was seen and the floor.
    Claim(SlotId, (u64, u64)),
    /// Ask for [`Table::drain`](super::slot::Table::drain) in this epoch, in favour of that node.
    HandOver(SlotId, u64, Option<NodeId>),
    /// Ask for [`Table::release`](super::slot::Table::release) in this epoch.
    Release(SlotId, u64),
}

/// How far a slot is on its way to another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Working,
    /// What runs may finish until then.
    Draining(u64),
    Cancelled,
    /// Nothing of it runs here any more; the engine may not know.
    Released,
}

/// A slot that the node works on.
#[derive(Clone, Copy, Debug)]
struct Held {
    epoch: u64,
    phase: Phase,
}

/// How slots are handed over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moving {
    /// How long what runs may take to finish, in milliseconds.
    pub drain_time: u64,
    /// How many slots of the pool may be on their way at once. Those in which nothing runs, and those of a node that leaves, do not
    /// wait for this.
    pub max_moves: usize,
}

impl Default for Moving {
    fn default() -> Self {
        Self { drain_time: 30_000, max_moves: 64 }
    }
}

/// The slots of one node.
#[derive(Clone, Debug)]
pub struct Holding {
    me: NodeId,
    moving: Moving,
    held: BTreeMap<SlotId, Held>,
    /// The highest epoch of each slot in which this node, in any of its lives, has worked on it.
    begun: BTreeMap<SlotId, u64>,
    leaving: bool,
}

impl Holding {
    /// A node that works on nothing yet.
    #[must_use]
    pub const fn new(me: NodeId, moving: Moving) -> Self {
        Self { me, moving, held: BTreeMap::new(), begun: BTreeMap::new(), leaving: false }
    }

    /// The same node under a new id, after it was taken for dead. What it held it has to [`stop`](Self::stop) first.
    pub const fn reborn(&mut self, me: NodeId) {
        self.me = me;
    }

    /// The epoch in which it has a slot, until the table shows that it has not.
    #[must_use]
    pub fn epoch(&self, slot: SlotId) -> Option<u64> {
        self.held.get(&slot).map(|held| held.epoch)
    }

    /// Whether it may start jobs of a slot.
    #[must_use]
    pub fn may_start(&self, slot: SlotId) -> bool {
        self.held.get(&slot).is_some_and(|held| held.phase == Phase::Working)
    }

    /// The slots that it has.
    pub fn slots(&self) -> impl Iterator<Item = SlotId> {
        self.held.keys().copied()
    }

    /// Whether it has nothing to hand over any more: a node that leaves can go.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.held.is_empty()
    }

    /// The node is to go: all its slots are handed over at once, whatever runs.
    pub const fn leave(&mut self) {
        self.leaving = true;
    }

    /// Its lease is over, or it was taken for dead: it works on nothing any more.
    pub fn stop(&mut self) -> Vec<Action> {
        std::mem::take(&mut self.held).into_keys().map(Action::Stop).collect()
    }

    /// What is to be done, as the table and the plan are now. Only while the node may act; otherwise [`Self::stop`].
    ///
    /// `plan` says who should own each slot ([`super::assign::owners`]), `is_alive` who is a member.
    pub fn turn(
        &mut self,
        now: u64,
        slots: &[Slot],
        plan: &[Option<NodeId>],
        is_alive: impl Fn(NodeId) -> bool,
        activity: impl Fn(SlotId) -> Activity,
    ) -> Vec<Action> {
        let mut actions = Vec::new();
        let on_their_way = slots.iter().filter(|slot| matches!(slot.state, State::Draining { .. })).count();
        let mut room = self.moving.max_moves.saturating_sub(on_their_way);
        for ((id, slot), planned) in (0..).zip(slots).zip(plan) {
            let planned = planned.filter(|node| !self.leaving || *node != self.me);
            let Some(held) = self.held.get(&id).copied() else {
                actions.extend(self.take(id, slot, planned, &is_alive));
                continue;
            };
            if slot.epoch > held.epoch {
                self.held.remove(&id);
                actions.extend((held.phase != Phase::Released).then_some(Action::Stop(id)));
            } else if slot.epoch < held.epoch {
                // This table is from before we had it, and says nothing about us.
            } else if slot.owner_goes_on() && held.phase == Phase::Released {
                // It has not reached the table yet.
                actions.extend([Action::HandOver(id, held.epoch, planned), Action::Release(id, held.epoch)]);
            } else if slot.owner_goes_on() && held.phase == Phase::Working {
                if planned == Some(self.me) {
                    continue;
                }
                let Activity { running, pinned } = activity(id);
                if running == 0 {
                    // Nobody has to wait for anything: it goes in one step.
                    self.held.insert(id, Held { phase: Phase::Released, ..held });
                    let hand_over = Action::HandOver(id, held.epoch, planned);
                    actions.extend([Action::Drain(id), hand_over, Action::Release(id, held.epoch)]);
                } else if self.leaving || (room > 0 && !pinned) {
                    room = room.saturating_sub(1);
                    actions.push(Action::HandOver(id, held.epoch, planned));
                }
            } else {
                actions.extend(self.drain(now, id, held, activity(id)));
            }
        }
        actions
    }

    /// When time alone brings something to do.
    #[must_use]
    pub fn next_turn(&self) -> Option<u64> {
        let until = |held: &Held| match held.phase {
            Phase::Draining(until) => Some(until),
            _ => None,
        };
        self.held.values().filter_map(until).min()
    }

    /// What to do about a slot that is being handed over.
    fn drain(&mut self, now: u64, id: SlotId, held: Held, activity: Activity) -> Option<Action> {
        let (phase, action) = match held.phase {
            Phase::Working => {
                (Phase::Draining(now.saturating_add(self.moving.drain_time)), Action::Drain(id))
            }
            _ if activity.running == 0 => (Phase::Released, Action::Release(id, held.epoch)),
            Phase::Draining(until) if now >= until => (Phase::Cancelled, Action::Cancel(id)),
            _ => return None,
        };
        self.held.insert(id, Held { phase, ..held });
        Some(action)
    }

    /// What to do about a slot that we do not work on.
    fn take(
        &mut self,
        id: SlotId,
        slot: &Slot,
        planned: Option<NodeId>,
        is_alive: impl Fn(NodeId) -> bool,
    ) -> Option<Action> {
        let floor = self.begun.get(&id).copied().unwrap_or(0);
        let claim = Some(Action::Claim(id, (slot.epoch, floor)));
        match slot.owner() {
            Some(owner) if owner == self.me && slot.owner_goes_on() && slot.epoch > floor => {
                self.begun.insert(id, slot.epoch);
                self.held.insert(id, Held { epoch: slot.epoch, phase: Phase::Working });
                Some(Action::Begin(id, slot.epoch))
            }
            // We had to stop: what we did then has to be told from what we do now.
            Some(owner) if owner == self.me => claim,
            Some(owner) if is_alive(owner) => None,
            _ => claim.filter(|_| planned == Some(self.me)),
        }
    }
}

#[cfg(test)]
#[path = "holding_tests.rs"]
mod tests;

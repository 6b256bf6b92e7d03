//! The start of a peer from its disk.
//!
//! It is the same member, with its view. Until it is *restored*, it sends only heartbeats and views, and the calls of its program wait. That
//! ends when it has the ring's time, that time has passed its ceiling, and most members have accepted its disk.

use std::collections::BTreeSet;

use super::Disk;
use super::journal::Journal;
use super::saving::CEILING_LEAD_MS;
use crate::PeerId;
use crate::bulletin::Bulletin;
use crate::commands::command::Missed;
use crate::commands::stateful::{Applied, Failure};
use crate::data::agreement::Ballot;
use crate::data::record::Record;
use crate::data::seen::Written;
use crate::data::stamp::{Clock, Stamp, Version};
use crate::disk::State;
use crate::disk::image::Image;
use crate::disk::lineage::Mark;
use crate::liveness::THERE;
use crate::membership::layout::Member;
use crate::membership::view::{View, majority};
use crate::message::Body;
use crate::peer::{Input, Output, Peer, Rules};
use crate::promises::Promises;
use crate::request::{Op, Unmet, Why};
use crate::sync::Sync;
use crate::timekeeper::Timekeeper;

/// The numbers of calls, requests and announcements have the count of starts above this many bits. So none is used twice.
const NUMBER_BITS: u32 = 40;

/// If it finds no majority for this long, it votes all the same. Otherwise an operator could not declare the others lost.
const VOTE_DELAY_MS: u64 = 2 * THERE;

#[derive(Clone, Debug, Default)]
pub(super) struct Restoring {
    calls: Vec<WaitingCall>,
}

#[derive(Clone, Debug)]
struct WaitingCall {
    input: Input,
    /// The uptime at the call, and the guess of the ring's time that its deadline is based on.
    uptime: u64,
    time: u64,
}

impl WaitingCall {
    const fn patience(&mut self) -> Option<&mut u64> {
        match &mut self.input {
            Input::Call(.., options) => Some(&mut options.patience),
            Input::Execute(.., patience) => Some(patience),
            Input::Apply(apply) => Some(&mut apply.patience),
            _ => None,
        }
    }

    /// Its failure, when none of the `wanted` owners has been asked in time.
    fn late_answer(&self, wanted: usize) -> Option<Output> {
        Some(match &self.input {
            Input::Call(number, ..) => {
                Output::Reply(*number, Err(Unmet { acks: 0, wanted, why: Why::Late, maybe_applied: false }))
            }
            Input::Execute(number, ..) => Output::Results(*number, Err(Missed::Late(0, wanted))),
            Input::Apply(apply) => Output::Applied(Applied {
                call: apply.call,
                ending: Err(Failure::NoMajority),
                is_final: true,
            }),
            _ => return None,
        })
    }
}

impl Peer {
    /// A peer with a disk, whose log has this image. If that is empty, it is a new peer `me`. `token` is random.
    #[must_use]
    pub fn with_disk(image: Image, me: Member, rules: Rules, token: u64) -> Self {
        let Image { state, partitions, last_batch, file_id, pins, ledgers, log_bytes } = image;
        let mut disk = Disk { journal: Journal::after(last_batch, log_bytes), file_id, ..Disk::default() };
        let mut peer = match state {
            Some(state) => Self { partitions, pins, ..Self::of_state(*state, rules, &mut disk) },
            None => Self::new(me, rules),
        };
        for (key, ledger) in ledgers {
            let record = Record::plain(Version::default(), None, None).with_ledger(ledger);
            peer.replaced.add(&key, &record, 0);
        }
        disk.lineage.begin(Mark { token, batch: disk.journal.next_batch() });
        if disk.is_stale {
            peer.is_over = true;
            peer.released.push(Output::Stale);
        }
        peer.disk = Some(Box::new(disk));
        peer.last = peer.first_number();
        peer.roster.own = Bulletin::at(peer.first_number());
        peer.eviction.sweep_again(peer.partitions.keys().copied().collect());
        peer.note_strays();
        peer.enrol_members();
        peer
    }

    fn of_state(state: State, rules: Rules, disk: &mut Disk) -> Self {
        let mut peer = Self::new(state.me, rules);
        disk.lineage = state.lineage;
        disk.is_stale = state.is_stale;
        disk.served_file_id = state.file_id;
        peer.voter = state.voter;
        peer.round = state.round;
        peer.witness.marks = state.marks;
        // Heartbeats have shown a later time than the disk has.
        peer.timekeeper = Timekeeper::restored(state.clocks, CEILING_LEAD_MS);
        let Some(view) = state.view else {
            peer.timekeeper.forget_time();
            return peer;
        };
        disk.ceiling = state.ceiling;
        disk.ceiling_at_start = state.ceiling;
        disk.restoring = Some(Restoring::default());
        peer.clock = Clock::after(state.ceiling);
        peer.promises =
            Promises::after(Ballot { view: view.number(), stamp: state.ceiling, by: PeerId::MAX });
        peer.written = Written::after(state.ceiling);
        peer.sync = Sync::restored(state.me.id, state.synced);
        peer.was_member = view.has(state.me.id);
        peer.view = Some(view);
        peer.strays = state.strays;
        peer.removed = state.removed.into_iter().map(|member| (member.id, member)).collect();
        peer.tiers = state.tiers;
        peer.mixes = state.mixes;
        peer.turned = state.turned;
        peer.contact = state.contact;
        peer.calm = state.calm;
        peer.eviction.horizon = state.horizon;
        peer
    }

    /// The driver has to number its calls from here on.
    #[must_use]
    pub fn first_number(&self) -> u64 {
        self.restarts() << NUMBER_BITS
    }

    /// How often it has started again from its disk.
    #[must_use]
    pub fn restarts(&self) -> u64 {
        self.disk.as_ref().map_or(0, |disk| disk.lineage.count - 1)
    }

    /// No stamp of an earlier process of this peer is higher.
    pub(in crate::peer) fn ceiling_at_start(&self) -> Stamp {
        self.disk.as_ref().map(|disk| disk.ceiling_at_start).unwrap_or_default()
    }

    /// Whether it has started from its disk, and serves nothing yet.
    #[must_use]
    pub fn is_restoring(&self) -> bool {
        self.disk.as_ref().is_some_and(|disk| disk.restoring.is_some())
    }

    /// Whether it is restoring from a copy of its file. Only all members together can say that the copy is not old.
    #[must_use]
    pub fn is_restoring_copy(&self) -> bool {
        self.is_restoring() && self.disk.as_ref().is_some_and(|disk| disk.file_id != disk.served_file_id)
    }

    /// Whether it may vote on views, and propose them.
    pub(in crate::peer) fn may_vote(&self) -> bool {
        !self.is_restoring() || self.timekeeper.uptime() >= VOTE_DELAY_MS
    }

    /// Whether it can take or send such a message now.
    fn is_allowed(&self, body: &Body) -> bool {
        match body.content() {
            Body::Beat(..) | Body::View(_) => true,
            body if body.is_vote() => self.may_vote(),
            _ => !self.is_restoring(),
        }
    }

    pub(in crate::peer) fn can_take(&self, body: &Body) -> bool {
        !self.has_disk() || (self.is_allowed(body) && !self.is_too_much(body))
    }

    pub(super) fn may_give_out(&self, output: &Output) -> bool {
        match output {
            Output::Send(_, message) | Output::SendSoon(_, message) => self.is_allowed(&message.body),
            _ => true,
        }
    }

    /// The input, unless it has to wait.
    pub(in crate::peer) fn unless_restoring(&mut self, input: Input) -> Option<Input> {
        let Some(restoring) = self.disk.as_mut().and_then(|disk| disk.restoring.as_mut()) else {
            return Some(input);
        };
        match input {
            Input::Call(..) | Input::Execute(..) | Input::Apply(_) => {
                restoring.calls.push(WaitingCall {
                    input,
                    uptime: self.timekeeper.uptime(),
                    time: self.now.time,
                });
                None
            }
            input => Some(input),
        }
    }

    fn is_restored(&self, view: &View) -> bool {
        let accepts = |peer: &PeerId| self.is_accepted_by(*peer);
        let accepting: BTreeSet<PeerId> = view.members().into_iter().filter(accepts).collect();
        // A member that it hears is about to say what it knows, which may be more than the majority does.
        let all_have_answered =
            self.callers().all(|beat| !view.has(beat.member.id) || accepts(&beat.member.id));
        let has_waited = all_have_answered || self.timekeeper.uptime() >= VOTE_DELAY_MS;
        let is_needed = |member: &PeerId| self.is_restoring_copy() && !view.is_lost(*member);
        !self.timekeeper.is_restored()
            && view.members().difference(&accepting).all(|member| !is_needed(member))
            && self.now.time > self.ceiling_at_start().ms()
            && view.has_majority(&accepting)
            && has_waited
    }

    /// Makes the waiting calls if it is restored, and else fails those whose time is up.
    pub(in crate::peer) fn continue_restoring(&mut self) {
        let Some(view) = self.view.clone().filter(|_| self.is_restoring() && !self.is_over) else { return };
        let is_restored = self.is_restored(&view);
        let uptime = self.timekeeper.uptime();
        let Some(disk) = &mut self.disk else { return };
        let calls = disk.restoring.take().map(|restoring| restoring.calls).unwrap_or_default();
        let mut waiting = Vec::new();
        for mut call in calls {
            let waited = uptime - call.uptime;
            let Some(patience) = call.patience() else { continue };
            if waited >= *patience {
                let wanted = majority(view.oldest().sizes().copies.min(view.oldest().members().len()));
                self.out.extend(call.late_answer(wanted));
            } else if is_restored {
                *patience -= waited;
                if let Input::Call(_, _, op, _) = &mut call.input {
                    move_deadline(op, call.time, self.now.time);
                }
                self.take_input(call.input);
            } else {
                waiting.push(call);
            }
        }
        if let Some(disk) = self.disk.as_mut().filter(|_| !is_restored) {
            disk.restoring = Some(Restoring { calls: waiting });
        }
    }
}

/// Gives a write that was made at the time `then` the same time to live `now`.
fn move_deadline(op: &mut Op, then: u64, now: u64) {
    let deadline = match op {
        Op::Put(_, deadline) => deadline,
        Op::Edit(edit) => &mut edit.expires,
        _ => return,
    };
    *deadline = deadline.map(|deadline| deadline.saturating_sub(then) + now);
}

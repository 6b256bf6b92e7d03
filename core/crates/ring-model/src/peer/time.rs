//! The peer's side of [the ring's time](crate::timekeeper): whose clock it follows, and when its time is set.

use std::collections::BTreeSet;

use super::Peer;
use crate::PeerId;
use crate::commands::tenure::Tenures;
use crate::data::stamp::{AHEAD, Clock};
use crate::liveness::BEAT;
use crate::membership::view::{View, ViewId};
use crate::message::{Beat, Body, Echo, Message, OWN_TIME};
use crate::timekeeper::{Clocks, MAX_DELAY_MS, Moment, Now};

/// After its start, a peer gives the members this long to answer before it sets the time with only some of them.
const ROLL_CALL_MS: u64 = 2 * BEAT;

/// A wall clock is reported if it differs from the median of the members by more than this.
const MAX_WALL_DIFFERENCE_MS: u64 = 2_000;

impl Peer {
    /// The ring's time in milliseconds, by which the program sets and judges deadlines.
    pub fn time(&mut self, now: Moment) -> u64 {
        self.timekeeper.advance(now);
        self.timekeeper.now().time
    }

    /// Its clocks at the last step.
    #[must_use]
    pub const fn now(&self) -> Now {
        self.now
    }

    /// Takes over the clocks of the timekeeper, and notices if the peer has stood still.
    pub(super) fn read_clocks(&mut self) {
        let now = self.timekeeper.now();
        let slept = now.here.saturating_sub(self.now.here + BEAT);
        self.now = now;
        if self.view.is_none() && !self.timekeeper.is_set() {
            // The next guess may be hours earlier.
            self.clock = Clock::default();
        }
        if slept > 0 {
            self.liveness.wake(slept);
            self.links.direct.wake(slept);
            self.woke = now.here;
            self.forget_old_hints();
            // Others may have run its keys meanwhile.
            self.runner.tenures = Tenures::default();
            self.review_contacts();
        }
    }

    /// Takes in the clocks of a heartbeat. Returns whether the message counts whatever its stamp, because the two peers can agree on a time.
    pub(super) fn take_clocks(&mut self, from: PeerId, message: &Message) -> bool {
        match &message.body {
            _ if self.timekeeper.follows_wall => false,
            Body::Beat(_, _) if from == self.me.id => true,
            Body::Beat(beat, echo) => {
                if let Some(clocks) = echo.clocks.filter(|_| self.may_be_old(echo) && !beat.is_client) {
                    // So it waits for the time of this member, and sets none of its own.
                    if clocks.is_set {
                        self.timekeeper.note(from, clocks);
                    }
                    return true;
                }
                let counts = echo.clocks.is_some_and(|clocks| self.follow(beat, clocks, message.view));
                if counts && self.timekeeper.is_set() && !beat.is_client && self.is_own_ring(message.view) {
                    self.clock.hear(message.stamp, self.now.time);
                }
                counts
            }
            Body::View(view) => {
                !self.is_own_ring(Some(view.id())) && self.view.is_some() && self.can_meet(from, view.id())
            }
            _ => false,
        }
    }

    /// After a restart: whether a heartbeat may have waited on its way, or for the last process. Its clocks would be behind.
    fn may_be_old(&self, echo: &Echo) -> bool {
        let is_recent = echo.heard.is_some_and(|sent| self.now.here < sent + MAX_DELAY_MS);
        let knows_start = echo.marks.known.map(|mark| mark.token) == self.start_token();
        self.timekeeper.is_restored() && !(is_recent && knows_start)
    }

    /// Whether it can take its first view. A member must not give stamps by a guess, unless the ring begins with that guess.
    pub(super) fn has_time_for(&self, view: &View) -> bool {
        let is_founder = view.id().number == 1 && view.has(self.me.id);
        self.view.is_some() || self.timekeeper.is_set() || self.rules.is_client || is_founder
    }

    fn is_own_ring(&self, view: Option<ViewId>) -> bool {
        view.zip(self.view_id()).is_some_and(|(theirs, mine)| theirs.ring == mine.ring)
    }

    /// Whether this peer and one of another ring can end up in one. The members of the younger ring would bring their versions along, so
    /// its time must not be far ahead.
    fn can_meet(&self, peer: PeerId, theirs: ViewId) -> bool {
        let Some(lead) = self.timekeeper.lead_of(peer) else { return false };
        let lead_of_younger = if Some(theirs) > self.view_id() { -lead } else { lead };
        self.rules.is_client || lead_of_younger <= AHEAD.cast_signed()
    }

    fn follow(&mut self, sender: &Beat, clocks: Clocks, theirs: Option<ViewId>) -> bool {
        let from = sender.member.id;
        if sender.is_client {
            return true;
        }
        self.timekeeper.note(from, clocks);
        let Some(theirs) = theirs else { return true };
        if self.view.is_some() && !self.is_own_ring(Some(theirs)) {
            return !clocks.is_set || self.can_meet(from, theirs);
        }
        if !clocks.is_set {
            let has_no_vote = self.view.is_none() || self.rules.is_client;
            if has_no_vote && !self.timekeeper.is_set() {
                self.timekeeper.guess_like(from);
            }
            self.timekeeper.raise_floor_to(from);
        } else if !self.timekeeper.is_set() || self.time_source != Some(theirs.ring.0) {
            // A peer that is no member may have been cut off since it got a late heartbeat.
            if self.view.as_ref().is_none_or(|view| view.has(from) || theirs > view.id()) {
                self.adopt_time(from, theirs);
            }
        } else if self.view.as_ref().is_none_or(|view| view.has(from) || theirs >= view.id()) {
            self.timekeeper.catch_up_with(from);
        }
        self.read_clocks();
        true
    }

    /// Takes the time of a peer, which is in this view.
    fn adopt_time(&mut self, peer: PeerId, theirs: ViewId) {
        self.timekeeper.guess_like(peer);
        self.set_time(theirs);
    }

    /// Takes the time of another ring. Returns by how many milliseconds that has moved the time here.
    pub(super) fn adopt_time_of(&mut self, view: &View) -> i64 {
        let is_in_ring =
            |peer: &PeerId| self.liveness.view(*peer).is_some_and(|theirs| theirs.ring == view.id().ring);
        let leads = self.timekeeper.heard().into_iter().filter(is_in_ring);
        let source = leads.filter_map(|peer| Some((self.timekeeper.lead_of(peer)?, peer))).max();
        let Some((lead, peer)) = source.filter(|_| !self.timekeeper.follows_wall) else { return 0 };
        self.adopt_time(peer, view.id());
        lead
    }

    fn set_time(&mut self, view: ViewId) {
        let was_restored = self.timekeeper.is_restored();
        self.timekeeper.set();
        self.time_source = Some(view.ring.0);
        self.read_clocks();
        // The stamps that it has heard during its guess are void. Those that it has given as a member stay.
        if was_restored {
            self.clock = Clock::after(self.ceiling_at_start());
        } else if self.view.is_none() || self.rules.is_client {
            self.clock = Clock::default();
        }
    }

    /// At each tick: goes by wall clocks if a member needs that, sets the time if no member has it, and corrects its drift.
    pub(super) fn review_time(&mut self) {
        let follows_wall = self.has_member_on_wall_clock();
        if std::mem::replace(&mut self.timekeeper.follows_wall, follows_wall) && !follows_wall {
            self.timekeeper.unset();
        }
        match self.view.clone() {
            Some(view) if follows_wall && self.timekeeper.is_restored() => self.set_time(view.id()),
            Some(view) if self.timekeeper.is_set() => {
                self.timekeeper.slew(&view.members(), self.rules.is_client);
            }
            Some(view) if !self.rules.is_client => self.agree_on_time(&view),
            None if !self.has_heard_of_ring() => self.guess_time_of_new_ring(),
            _ => {}
        }
        self.read_clocks();
    }

    fn guess_time_of_new_ring(&mut self) {
        // It may have its time from a late heartbeat, of a ring that it has never reached. A client begins no ring with that.
        if !self.rules.is_client {
            self.timekeeper.unset();
        }
        if !self.timekeeper.is_set() {
            self.timekeeper.guess_median(|_| true);
        }
    }

    fn has_heard_of_ring(&self) -> bool {
        self.timekeeper.heard().into_iter().any(|peer| self.liveness.view(peer).is_some())
    }

    fn has_member_on_wall_clock(&self) -> bool {
        let Some(view) = &self.view else {
            return self.callers().any(|beat| !beat.is_client && beat.protocol < OWN_TIME);
        };
        let is_old =
            |id| self.liveness.last(id).map_or(self.timekeeper.follows_wall, |beat| beat.protocol < OWN_TIME);
        view.members().into_iter().filter(|id| *id != self.me.id).any(is_old)
    }

    /// Sets the time once most members are heard. After a restart, it is the median of their guesses.
    fn agree_on_time(&mut self, view: &View) {
        let mut heard = self.timekeeper.heard();
        heard.insert(self.me.id);
        heard.retain(|peer| view.has(*peer));
        let has_waited = self.timekeeper.uptime() >= ROLL_CALL_MS || heard == view.members();
        let can_adopt = heard.iter().any(|peer| self.timekeeper.lead_of(*peer).is_some());
        if has_waited && view.has_majority(&heard) && !can_adopt {
            if self.timekeeper.is_restored() {
                self.timekeeper.guess_median(|peer| heard.contains(&peer));
            }
            self.set_time(view.id());
        }
    }

    /// The members whose wall clocks differ from those of the others, this peer among them.
    #[must_use]
    pub fn wrong_wall_clocks(&self) -> Vec<PeerId> {
        let members = self.members();
        let Some(median) = self.lead_over_wall_clocks() else { return Vec::new() };
        let leads = self.timekeeper.leads(&members).chain([(self.me.id, self.timekeeper.own_lead())]);
        leads
            .filter(|(_, lead)| lead.abs_diff(median) > MAX_WALL_DIFFERENCE_MS)
            .map(|(peer, _)| peer)
            .collect()
    }

    /// By how many milliseconds the ring's time is ahead of the median wall clock of the members, if it keeps its own time.
    #[must_use]
    pub fn lead_over_wall_clocks(&self) -> Option<i64> {
        let has_own_time = self.timekeeper.is_set() && !self.timekeeper.follows_wall;
        self.timekeeper.median_lead(&self.members(), self.rules.is_client).filter(|_| has_own_time)
    }

    fn members(&self) -> BTreeSet<PeerId> {
        self.view.as_ref().map(|view| view.members()).unwrap_or_default()
    }
}

//! Heartbeats: what a peer says of itself, to whom, and how it answers those of others.

use std::collections::BTreeSet;

use super::super::PeerId;
use super::super::message::{Beat, Body, Echo, Load};
use super::{Output, Peer};
use crate::liveness::BEAT;
use crate::membership::view::ViewId;

/// How often a member also calls those that are not members: every so many milliseconds.
const CALL: u64 = 5_000;

impl Peer {
    /// What its next heartbeat says.
    pub(super) fn hello(&self) -> Beat {
        let complete = self.view.as_ref().and_then(|view| {
            let layouts = [view.newest(), view.oldest()];
            layouts.into_iter().find(|layout| self.sync.is_complete(layout)).map(|layout| layout.number())
        });
        let (is_client, evicts) = (self.rules.is_client, self.rules.evicts);
        let joins = self.view.as_ref().filter(|view| !is_client && !view.newest().has(self.me.id));
        Beat {
            synced: complete.unwrap_or(0),
            leaves: self.leaves || is_client,
            lacks_memory: !evicts && self.bytes() >= self.rules.max_memory,
            is_behind: self.now.here < self.skew.behind_until,
            is_client,
            has_hints: !self.strays.is_empty(),
            reaches: joins.map_or(0, |view| self.reach(view)),
            tiers: self.tiers,
            horizon: evicts.then_some(self.eviction.horizon),
            loss: self.rules.loss,
            ..Beat::new(self.me)
        }
    }

    /// Sends a heartbeat to all members and callers, and now and then to those that discovery knows.
    pub(super) fn say_hello(&mut self, hello: Beat) {
        let now = self.now.here;
        self.said = Some(hello);
        let mut peers: BTreeSet<PeerId> = self.view.as_ref().map(|view| view.members()).unwrap_or_default();
        let is_time = now % CALL < BEAT;
        if is_time || !peers.contains(&self.me.id) {
            let hello = Beat { announced: self.bulletin().version(), ..hello };
            let message = self
                .message(Body::Beat(hello, self.with_clocks(Echo { sent: now, ..Echo::default() }, None)));
            self.out.push(Output::Announce(message));
        }
        if is_time {
            self.liveness.forget(&peers, now);
            self.links.direct.forget(&peers, now);
            self.forget_marks(&peers);
        }
        peers.extend(self.liveness.callers(now).map(|beat| beat.member.id).chain([self.me.id]));
        // A member that leaves sees by this that the hand-over makes progress.
        let load = Load { incoming: self.incoming() as u32, ..Load::UNKNOWN };
        peers.into_iter().for_each(|peer| self.beat_to(peer, Beat { load, ..hello }));
    }

    fn beat_to(&mut self, peer: PeerId, mut hello: Beat) {
        if !hello.is_client && self.last_beat(peer).is_some_and(|beat| beat.is_client) {
            hello.load = self.load();
        }
        hello.announced = self.bulletin().version();
        let now = self.now.here;
        if peer == self.me.id {
            let echo = Echo { sent: now, heard: Some(now), ..Echo::default() };
            return self.send(peer, Body::Beat(hello, Box::new(echo)));
        }
        self.send(peer, Body::Beat(hello, self.with_clocks(self.links.direct.echo(peer, now), Some(peer))));
        self.probe_indirectly(peer, hello);
    }

    /// The echo for a peer, or for any, with the clocks and marks of this one.
    pub(super) fn with_clocks(&self, echo: Echo, peer: Option<PeerId>) -> Box<Echo> {
        Box::new(Echo { clocks: self.timekeeper.clocks(), marks: self.marks_for(peer), ..echo })
    }

    /// Takes in a heartbeat. A new caller gets its echo at once, so that both are there for each other after two round trips.
    pub(super) fn take_beat(&mut self, from: PeerId, beat: Beat, echo: Echo, theirs: Option<ViewId>) {
        let is_new = !self.liveness.is_caller(from, self.now.here);
        self.has_updates |= self.liveness.beat(beat, echo, theirs, self.now.here);
        let awaits_marks = self.take_marks(from, echo.marks);
        if (is_new || awaits_marks) && from != self.me.id {
            self.beat_to(from, self.hello());
        }
        if beat.leaves && theirs == self.view_id() {
            // It is back, but only to hand over what it has.
            self.removed.remove(&from);
        }
        self.compare_bulletins(from, &beat);
    }

    /// Answers a message of another view. Who is behind gets the view of the other, and then sends again what it wants.
    pub(super) fn compare_views(&mut self, from: PeerId, theirs: Option<ViewId>) {
        let mine = self.view_id();
        let is_same_ring = theirs.map(|view| view.ring) == mine.map(|view| view.ring);
        // The ring of a client may have ended: no peer takes its view, and it gets theirs.
        let is_client = self.liveness.last(from).is_some_and(|beat| beat.is_client);
        let tells = if self.rules.is_client {
            is_same_ring && theirs < mine
        } else {
            theirs < mine || (is_client && !is_same_ring)
        };
        if let Some(view) = self.view.clone().filter(|_| tells) {
            self.send(from, Body::View(view));
        } else if theirs > mine && (is_same_ring || !is_client) {
            self.beat_to(from, self.hello());
        }
    }
}

//! Indirect probes and relays: two peers whose link is broken reach each other through a third one.
//!
//! One of the two is a member. The other may also be a client, or a peer that wants to join.
//!
//! Heartbeats always take the link itself, so its return shows. While it is broken they also go through other members, as the probes of
//! SWIM do. A member through which one has come carries all other messages too. So the rest of the protocol sees no broken link.

use std::collections::BTreeMap;

use super::super::PeerId;
use super::super::message::{Beat, Body, Message};
use super::{Output, Peer};
use crate::liveness::{BEAT, Liveness, THERE};

/// Through how many members a heartbeat goes while no relay is known. The next heartbeat tries the next ones.
const MAX_RELAYS_PER_HEARTBEAT: usize = 3;

#[derive(Clone, Debug, Default)]
pub(super) struct Links {
    /// The heartbeats that have come without a relay.
    pub(super) direct: Liveness,
    /// By sender and relay: when the last heartbeat has come that way.
    relayed: BTreeMap<(PeerId, PeerId), u64>,
}

impl Peer {
    fn is_linked(&self, peer: PeerId) -> bool {
        self.links.direct.is_there(peer, self.now.here)
    }

    fn is_member(&self, peer: PeerId) -> bool {
        self.view.as_ref().is_some_and(|view| view.has(peer))
    }

    /// The member that carries the messages for a peer. It is the lowest that can, so both ends soon use the same one.
    #[must_use]
    pub fn relay_to(&self, peer: PeerId) -> Option<PeerId> {
        let heard = self.links.relayed.range((peer, PeerId::MIN)..=(peer, PeerId::MAX));
        let mut recent = heard.filter(|(_, at)| self.now.here < **at + THERE).map(|((_, relay), _)| *relay);
        recent.find(|relay| self.is_linked(*relay))
    }

    /// Sends a heartbeat through others, if the link to this peer is broken.
    pub(super) fn probe_indirectly(&mut self, peer: PeerId, hello: Beat) {
        let now = self.now.here;
        // A link that is new needs a moment for its first heartbeats.
        let is_new = self.liveness.heard(peer).is_none() && self.silence(peer) < THERE;
        // Clients and peers that join find a relay themselves.
        let is_wanted = self.is_member(peer) || (self.is_member(self.me.id) && self.relay_to(peer).is_some());
        if self.is_linked(peer) || is_new || !is_wanted {
            return;
        }
        for relay in self.relay_to(peer).map_or_else(|| self.next_probes(), |relay| vec![relay]) {
            let beat =
                self.message(Body::Beat(hello, self.with_clocks(self.liveness.echo(peer, now), Some(peer))));
            self.send(relay, Body::Relay(peer, Box::new(beat)));
        }
    }

    fn next_probes(&self) -> Vec<PeerId> {
        let members = self.view.iter().flat_map(|view| view.members());
        let linked: Vec<_> = members.filter(|id| *id != self.me.id && self.is_linked(*id)).collect();
        let first = (self.now.here / BEAT) as usize * MAX_RELAYS_PER_HEARTBEAT;
        (0..MAX_RELAYS_PER_HEARTBEAT.min(linked.len()))
            .map(|offset| linked[(first + offset) % linked.len()])
            .collect()
    }

    /// Takes in a message from the network.
    pub(super) fn receive(&mut self, from: PeerId, message: Message) {
        match message.body {
            Body::Relay(to, inner) if (self.is_member(from) || self.is_member(to)) && self.is_linked(to) => {
                self.send(to, Body::Relayed(from, inner));
            }
            Body::Relayed(sender, inner) if sender != self.me.id => {
                if matches!(inner.body, Body::Beat(..)) {
                    self.links.relayed.insert((sender, from), self.now.here);
                }
                self.hear(sender, *inner, false);
            }
            Body::Relay(..) | Body::Relayed(..) => {}
            _ => self.hear(from, message, true),
        }
    }

    /// Gives the messages of a step to relays, where those are needed.
    pub(super) fn reroute(&mut self) {
        if self.links.relayed.is_empty() {
            return;
        }
        let now = self.now.here;
        self.links.relayed.retain(|_, at| now < *at + THERE);
        for output in std::mem::take(&mut self.out) {
            let relay = match &output {
                Output::Send(to, message) | Output::SendSoon(to, message)
                    if may_be_relayed(&message.body) =>
                {
                    self.relay_to(*to)
                }
                _ => None,
            };
            match (relay, output) {
                (Some(relay), Output::Send(to, message) | Output::SendSoon(to, message)) => {
                    self.send(relay, Body::Relay(to, Box::new(message)));
                }
                (_, output) => self.out.push(output),
            }
        }
    }
}

/// A message has one relay at most, so none can go round in a circle.
const fn may_be_relayed(body: &Body) -> bool {
    !matches!(body, Body::Beat(..) | Body::Relay(..) | Body::Relayed(..))
}

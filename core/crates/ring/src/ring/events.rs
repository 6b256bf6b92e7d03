//! Events of a ring: what has changed among its members from one tick to the next, as this peer sees it.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use ponos_model::map::value::Deadline;
use ponos_ring_model::membership::layout::{Layout, Member};
use ponos_ring_model::membership::view::{View, ViewId};
use ponos_ring_model::peer::{Peer, Report};
use ponos_ring_model::{PartitionId, PeerId};
use tokio::sync::watch;

/// How many events a peer remembers.
const KEPT: usize = 1_000;

/// A change in a ring, as one peer has seen it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RingEvent {
    /// Its number on this peer, from 1 on.
    pub number: u64,
    /// What has happened.
    pub kind: RingEventKind,
    /// The address of the member; nothing if partitions have moved.
    pub address: Option<String>,
    /// Why a member has `left`.
    pub reason: Option<String>,
    /// The partitions whose keys may be lost, because most of their owners were. An event has them before a read can miss such a key, and
    /// `moved` has them when the hand-over has ended. `owners` tells the partition of a key.
    pub lost: Vec<usize>,
    /// When this peer has seen it, in milliseconds since 1970.
    pub at: Option<Deadline>,
}

/// What has happened in a ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RingEventKind {
    /// A peer has become a member. The first events of a peer name the members that it has found, itself included.
    Joined,
    /// The heartbeats of a member have stopped.
    Suspected,
    /// A suspected member sends heartbeats again.
    Healed,
    /// A member is leaving, or was removed or replaced.
    Left,
    /// A hand-over has ended: all partitions are with their new owners.
    Moved,
}

/// What was last reported of a member.
struct Known {
    member: Member,
    address: String,
    /// None until its first heartbeat: a peer that has just joined suspects nobody.
    live: Option<bool>,
}

/// The latest events of a peer.
#[derive(Default)]
pub(super) struct Events {
    members: BTreeMap<PeerId, Known>,
    /// The layout that had the data, named by the view that began it.
    layout: Option<(ViewId, Arc<Layout>)>,
    latest: watch::Sender<VecDeque<RingEvent>>,
}

impl Events {
    pub(super) fn subscribe(&self) -> watch::Receiver<VecDeque<RingEvent>> {
        self.latest.subscribe()
    }

    /// Reports a loss at once. During a hand-over, the event is about a member that the ring has stopped waiting for.
    pub(super) fn report_loss(
        &mut self,
        partitions: &[PartitionId],
        peer: &Peer,
        found: &Report,
        address_of: impl Fn(PeerId) -> Option<String>,
    ) {
        tracing::warn!(
            target: "ponos::ring", partitions = partitions.len(),
            "keys may be lost: most owners of their partitions are gone; stores with fewer copies have partitions of their own, which are lost first"
        );
        let Some(view) = peer.view() else { return };
        let is_skipped = |member: &&Member| view.is_lost(member.id) || view.absent().contains(&member.id);
        if let Some(member) = view.oldest().members().iter().find(is_skipped) {
            let has_left = !view.newest().has(member.id);
            if has_left {
                self.members.remove(&member.id);
            }
            let event = RingEvent {
                number: 0,
                at: None,
                kind: if has_left { RingEventKind::Left } else { RingEventKind::Suspected },
                address: address_of(member.id),
                reason: has_left.then(|| why_left(member, peer, view, found).to_owned()),
                lost: partitions.iter().copied().map(Into::into).collect(),
            };
            self.latest.send_modify(|latest| append(latest, event));
        }
        self.observe(peer, found, address_of);
    }

    /// Reports what has changed since the last call.
    pub(super) fn observe(
        &mut self,
        peer: &Peer,
        found: &Report,
        address_of: impl Fn(PeerId) -> Option<String>,
    ) {
        let Some(view) = peer.view() else { return };
        let report = |event| self.latest.send_modify(|latest| append(latest, event));
        let event =
            |kind, address| RingEvent { number: 0, at: None, kind, address, reason: None, lost: Vec::new() };
        for (_, known) in self.members.extract_if(.., |id, _| !view.newest().has(*id)) {
            let reason = Some(why_left(&known.member, peer, view, found).to_owned());
            report(RingEvent { reason, ..event(RingEventKind::Left, Some(known.address)) });
        }
        for member in view.newest().members() {
            let live = peer.hears(member.id);
            if let Some(known) = self.members.get_mut(&member.id) {
                if known.live == Some(!live) {
                    let kind = if live { RingEventKind::Healed } else { RingEventKind::Suspected };
                    report(event(kind, Some(known.address.clone())));
                }
                known.live = (live || known.live.is_some()).then_some(live);
            } else if let Some(address) = address_of(member.id) {
                report(event(RingEventKind::Joined, Some(address.clone())));
                self.members
                    .insert(member.id, Known { member: *member, address, live: live.then_some(true) });
            }
        }
        let layout = ViewId { number: view.oldest().number(), ..view.id() };
        let before = self.layout.replace((layout, view.oldest().clone()));
        if let Some((before, had)) = before.filter(|(before, _)| *before != layout) {
            report(RingEvent { lost: lost_since(before, &had, view), ..event(RingEventKind::Moved, None) });
        }
    }
}

fn why_left(member: &Member, peer: &Peer, view: &View, found: &Report) -> &'static str {
    if peer.callers().any(|beat| beat.member.follows(member)) {
        "it was restarted"
    } else if found.ended.contains(&member.id) {
        "discovery says that it has ended"
    } else if found.expired.contains(&member.id) {
        "its registration has expired"
    } else if peer.leaves(member.id) {
        "it leaves"
    } else if view.lost().contains(&member.id) {
        "it was given up as lost"
    } else {
        "it was silent"
    }
}

/// The partitions that may have lost writes since a layout.
fn lost_since(before: ViewId, had: &Layout, view: &View) -> Vec<usize> {
    // Only a client goes over to a younger ring, when all peers of its own are gone.
    if view.id().ring < before.ring {
        return had.partitions().map(Into::into).collect();
    }
    let is_new = |layout: u64| view.id().ring == before.ring && layout > before.number;
    view.losses()
        .iter()
        .filter(|(_, layout)| is_new(**layout))
        .map(|(partition, _)| (*partition).into())
        .collect()
}

fn append(latest: &mut VecDeque<RingEvent>, event: RingEvent) {
    let RingEvent { kind, address, reason, .. } = &event;
    tracing::info!(target: "ponos::ring", ?kind, address, reason, "the ring has changed");
    let number = latest.back().map_or(1, |last| last.number + 1);
    if latest.len() == KEPT {
        latest.pop_front();
    }
    latest.push_back(RingEvent { number, at: Deadline::new(ponos_base::time::wall_ms()), ..event });
}

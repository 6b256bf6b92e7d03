//! Events of a ring: what has changed among its members from one tick to the next, as this peer sees it.

use std::collections::{BTreeMap, VecDeque};

use tokio::sync::watch;

use crate::model::ring::PeerId;
use crate::model::ring::peer::Peer;
use crate::model::ring::view::ViewId;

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
    address: String,
    /// None until its first heartbeat: a peer that has just joined suspects nobody.
    live: Option<bool>,
}

/// The latest events of a peer.
#[derive(Default)]
pub(super) struct Events {
    members: BTreeMap<PeerId, Known>,
    /// The layout that had the data, named by the view that began it.
    layout: Option<ViewId>,
    latest: watch::Sender<VecDeque<RingEvent>>,
}

impl Events {
    pub(super) fn subscribe(&self) -> watch::Receiver<VecDeque<RingEvent>> {
        self.latest.subscribe()
    }

    /// Reports what has changed since the last call.
    pub(super) fn observe(&mut self, peer: &Peer, address_of: impl Fn(PeerId) -> Option<String>) {
        let Some(view) = peer.view() else { return };
        let report = |kind, address| self.latest.send_modify(|latest| append(latest, kind, address));
        for (_, known) in self.members.extract_if(.., |id, _| !view.newest().has(*id)) {
            report(RingEventKind::Left, Some(known.address));
        }
        for id in view.newest().members().iter().map(|member| member.id) {
            let live = peer.hears(id);
            if let Some(known) = self.members.get_mut(&id) {
                if known.live == Some(!live) {
                    let kind = if live { RingEventKind::Healed } else { RingEventKind::Suspected };
                    report(kind, Some(known.address.clone()));
                }
                known.live = (live || known.live.is_some()).then_some(live);
            } else if let Some(address) = address_of(id) {
                report(RingEventKind::Joined, Some(address.clone()));
                self.members.insert(id, Known { address, live: live.then_some(true) });
            }
        }
        let layout = ViewId { number: view.oldest().number(), ..view.id() };
        if self.layout.replace(layout).is_some_and(|before| before != layout) {
            report(RingEventKind::Moved, None);
        }
    }
}

fn append(latest: &mut VecDeque<RingEvent>, kind: RingEventKind, address: Option<String>) {
    tracing::info!(target: "ponos::ring", ?kind, address, "the ring has changed");
    let number = latest.back().map_or(1, |last| last.number + 1);
    if latest.len() == KEPT {
        latest.pop_front();
    }
    latest.push_back(RingEvent { number, kind, address });
}

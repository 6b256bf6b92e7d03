//! The routing table: the subscriptions of all peers, and who gets a message.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use foldhash::HashMap;
use ponos::ring::PeerId;
use smallvec::SmallVec;

use super::filter::Filter;
use super::index::{Index, Matches};
use super::wire::Interest;
use crate::rt;

/// A subscription: its peer, and its number there.
pub(super) type Subscriber = (PeerId, u64);

#[derive(Default)]
pub(super) struct Routes {
    interests: BTreeMap<Subscriber, Interest>,
    index: Index<Route>,
}

/// The subscriptions of one filter.
#[derive(Default)]
struct Route {
    plain: BTreeMap<PeerId, BTreeSet<u64>>,
    groups: BTreeMap<Bytes, Group>,
}

struct Group {
    members: BTreeSet<Subscriber>,
    turn: Cell<usize>,
}

impl Default for Group {
    /// Turns begin anywhere: otherwise all publishers that send one message would pick the same member.
    fn default() -> Self {
        Self { members: BTreeSet::new(), turn: Cell::new(rt::random() as usize) }
    }
}

impl Routes {
    pub(super) fn add(&mut self, subscriber: Subscriber, interest: Interest) {
        self.index.update(&interest.filter, |route| {
            if interest.group.is_empty() {
                route.plain.entry(subscriber.0).or_default().insert(subscriber.1);
            } else {
                route.groups.entry(interest.group.clone()).or_default().members.insert(subscriber);
            }
            true
        });
        self.interests.insert(subscriber, interest);
    }

    pub(super) fn remove(&mut self, subscriber: Subscriber) -> Option<Interest> {
        let interest = self.interests.remove(&subscriber)?;
        self.index.update(&interest.filter, |Route { plain, groups }| {
            plain.retain(|peer, numbers| {
                *peer != subscriber.0 || !numbers.remove(&subscriber.1) || !numbers.is_empty()
            });
            groups.retain(|_, group| !group.members.remove(&subscriber) || !group.members.is_empty());
            !plain.is_empty() || !groups.is_empty()
        });
        Some(interest)
    }

    pub(super) fn has(&self, subscriber: Subscriber) -> bool {
        self.interests.contains_key(&subscriber)
    }

    /// The subscriptions of a peer, with their numbers.
    pub(super) fn interests_of(&self, peer: PeerId) -> impl Iterator<Item = (u64, &Interest)> {
        self.interests.range((peer, 0)..=(peer, u64::MAX)).map(|((_, number), interest)| (*number, interest))
    }

    /// The members of a queue group, in the order of their peers.
    pub(super) fn members(&self, group: &[u8]) -> impl Iterator<Item = Subscriber> {
        self.interests.iter().filter(move |(_, interest)| interest.group == group).map(|(member, _)| *member)
    }

    /// All filters of live peers, with the numbers of their subscriptions.
    pub(super) fn filters(&self, is_live: impl Fn(PeerId) -> bool) -> Vec<(Filter, usize)> {
        let mut counts = HashMap::<&Filter, usize>::default();
        for (_, interest) in self.interests.iter().filter(|((peer, _), _)| is_live(*peer)) {
            *counts.entry(&interest.filter).or_default() += 1;
        }
        counts.into_iter().map(|(filter, count)| (filter.clone(), count)).collect()
    }

    pub(super) fn find(&self, topic: &[u8]) -> Audience<'_> {
        Audience(self.index.find(topic))
    }
}

/// The subscriptions that match a topic.
pub(super) struct Audience<'a>(Matches<'a, Route>);

impl Audience<'_> {
    /// The subscriptions outside groups. A peer comes once for each of its filters.
    pub(super) fn plain(&self) -> impl Iterator<Item = (PeerId, &BTreeSet<u64>)> {
        self.0.iter().flat_map(|route| &route.plain).map(|(peer, numbers)| (*peer, numbers))
    }

    pub(super) fn groups(&self) -> SmallVec<[&Bytes; 2]> {
        let mut names: SmallVec<_> = self.0.iter().flat_map(|route| route.groups.keys()).collect();
        names.sort_unstable();
        names.dedup();
        names
    }

    /// The member of a group whose turn it is, among the peers that `may` have it.
    pub(super) fn pick(&self, name: &[u8], may: impl Fn(PeerId) -> bool) -> Option<Subscriber> {
        let parts = || self.0.iter().filter_map(|route| route.groups.get(name));
        let members = || parts().flat_map(|group| &group.members).filter(|(peer, _)| may(*peer));
        let turn = &parts().next()?.turn;
        members().nth(turn.replace(turn.get().wrapping_add(1)).checked_rem(members().count())?).copied()
    }
}

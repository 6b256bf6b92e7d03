//! The subscriptions of this peer, and from which peers each has had messages.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use foldhash::{HashMap, HashSet};
use ponos::ring::PeerId;

use super::buffer::{Buffer, Message, Received};
use super::wire::{Envelope, Interest};

#[derive(Default)]
pub(super) struct Local {
    subscriptions: HashMap<u64, (Interest, Arc<Buffer>)>,
    /// The numbers of the members of each queue group.
    groups: BTreeMap<Bytes, BTreeSet<u64>>,
    /// For each other peer, the subscriptions that may lose messages if it dies.
    dependents: HashMap<PeerId, HashSet<u64>>,
    /// The number of the next subscription.
    pub(super) next: u64,
}

impl Local {
    pub(super) fn add(&mut self, interest: Interest, buffer: Arc<Buffer>) {
        if !interest.group.is_empty() {
            self.groups.entry(interest.group.clone()).or_default().insert(self.next);
        }
        self.subscriptions.insert(self.next, (interest, buffer));
        self.next += 1;
    }

    pub(super) fn remove(&mut self, number: u64) -> Option<(Interest, Arc<Buffer>)> {
        let (interest, buffer) = self.subscriptions.remove(&number)?;
        if self
            .groups
            .get_mut(&interest.group)
            .is_some_and(|members| members.remove(&number) && members.is_empty())
        {
            self.groups.remove(&interest.group);
        }
        self.dependents.values_mut().for_each(|numbers| _ = numbers.remove(&number));
        Some((interest, buffer))
    }

    pub(super) fn has(&self, number: u64) -> bool {
        self.subscriptions.contains_key(&number)
    }

    /// Gives a message to these subscriptions. It is `from` another peer, or from this one.
    pub(super) fn deliver(
        &mut self,
        from: Option<PeerId>,
        numbers: impl Iterator<Item = u64>,
        message: &Envelope,
    ) {
        let mut dependents = from.map(|peer| self.dependents.entry(peer).or_default());
        for number in numbers {
            let Some((Interest { filter, .. }, buffer)) = self.subscriptions.get(&number) else { continue };
            let topic = message.topic.clone();
            let payload = message.payload.clone();
            buffer.push(Received::Message(Message { topic, payload, filter: filter.clone() }));
            if let Some(dependents) = &mut dependents {
                dependents.insert(number);
            }
        }
    }

    /// A peer may hand messages of a group over to its members here.
    pub(super) fn expect(&mut self, from: PeerId, group: &Bytes) {
        if let Some(members) = self.groups.get(group) {
            self.dependents.entry(from).or_default().extend(members);
        }
    }

    pub(super) fn forget(&mut self, peer: PeerId) {
        self.dependents.remove(&peer);
    }

    /// Gives these subscriptions a gap.
    pub(super) fn tell<'a>(&self, numbers: impl IntoIterator<Item = &'a u64>) {
        let told = numbers.into_iter().filter_map(|number| self.subscriptions.get(number));
        told.for_each(|(_, buffer)| buffer.push(Received::Gap { count: None }));
    }

    /// Gives a gap to all from this number on.
    pub(super) fn tell_from(&self, first: u64) {
        self.tell(self.subscriptions.keys().filter(|number| **number >= first));
    }

    /// Gives a gap to those that have had messages from a peer.
    pub(super) fn tell_dependents(&self, peer: PeerId) {
        self.tell(self.dependents.get(&peer).into_iter().flatten());
    }

    /// Gives a gap to the members of a group.
    pub(super) fn tell_group(&self, group: &Bytes) {
        self.tell(self.groups.get(group).into_iter().flatten());
    }

    pub(super) fn close(&mut self) {
        self.subscriptions.drain().for_each(|(_, (_, buffer))| buffer.close());
    }
}

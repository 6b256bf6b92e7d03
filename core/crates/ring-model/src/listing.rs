//! A request for a page of keys, on the peer that coordinates it: it asks the owners of all partitions that the page may come to.
//!
//! Guarantees, with a majority of the owners: a page shows all writes that had returned before it was asked for, and no key that had been deleted by then. It may also
//! show a write that has not returned, and that nobody sees later.

use std::collections::{BTreeMap, BTreeSet};

use super::PeerId;
use super::message::{Body, Round};
use crate::data::page::{KeyPosition, Page, Wanted};
use crate::data::record::Record;
use crate::data::stamp::Stamp;
use crate::membership::layout::Sizes;
use crate::membership::quorum::{Level, Owners};
use crate::membership::view::View;

/// A request for a page.
#[derive(Clone, Debug)]
pub struct Listing {
    id: u64,
    round: u32,
    wanted: Wanted,
    level: Level,
    sizes: Sizes,
    /// Of each partition from the first one on.
    owners: Vec<Owners>,
    answers: BTreeMap<PeerId, Page>,
}

impl Listing {
    /// A request with a number of its own.
    #[must_use]
    pub fn new(id: u64, wanted: Wanted, level: Level, view: &View) -> Self {
        let (sizes, owners, answers) = (view.oldest().sizes(), Vec::new(), BTreeMap::new());
        let mut listing = Self { id, round: 0, wanted, level, sizes, owners, answers };
        listing.restart(view);
        listing
    }

    /// The ring is in another view: it begins again.
    pub fn restart(&mut self, view: &View) {
        self.sizes = view.oldest().sizes();
        let partitions = self.wanted.partitions(self.sizes);
        self.owners = partitions.map(|partition| Owners::of(view, partition)).collect();
        self.round += 1;
        self.answers.clear();
    }

    /// The questions to those that have not answered them.
    #[must_use]
    pub fn asks(&self) -> Vec<(PeerId, Body)> {
        let all: BTreeSet<PeerId> = self.owners.iter().flat_map(Owners::all).collect();
        let silent = all.into_iter().filter(|peer| !self.answers.contains_key(peer));
        let round = Round { request: self.id, round: self.round };
        silent.map(|peer| (peer, Body::List(round, self.wanted.clone()))).collect()
    }

    /// An owner has answered. The whole page, if that is enough.
    pub fn listed(&mut self, from: PeerId, round: Round, page: Page, now: Stamp) -> Option<Page> {
        if round.round != self.round {
            return None;
        }
        self.answers.insert(from, page);
        let (acks, wanted) = self.progress();
        (acks >= wanted).then(|| self.merge(now))
    }

    /// How many owners there are and how many have to answer, if those are more.
    #[must_use]
    pub fn too_few(&self) -> Option<(usize, usize)> {
        let owners = self.owners.first()?;
        Some(owners.progress(self.level, &owners.all().collect())).filter(|(all, wanted)| all < wanted)
    }

    /// How many owners have answered of how many, for the partition that lacks most.
    #[must_use]
    pub fn progress(&self) -> (usize, usize) {
        let answered = self.answers.keys().copied().collect();
        let of = |owners: &Owners| owners.progress(self.level, &answered);
        let lacks = |(acks, wanted): &(usize, usize)| wanted.saturating_sub(*acks);
        self.owners.iter().map(of).max_by_key(lacks).unwrap_or((0, 0))
    }

    /// The newest record of each key, as far as all answers go.
    fn merge(&mut self, now: Stamp) -> Page {
        let answers = std::mem::take(&mut self.answers);
        let next = answers.values().filter_map(|page| page.next.clone()).min();
        let mut newest = BTreeMap::<KeyPosition, Record>::new();
        for (key, record) in answers.into_values().flat_map(|page| page.records) {
            let position = (self.sizes.partition(&key), key);
            let known = newest.get(&position);
            let merged = known.and_then(|known| known.merged(&record));
            let is_newer = merged.is_some() || known.is_none_or(|known| known.version < record.version);
            let record = merged.unwrap_or(record);
            if is_newer && next.as_ref().is_none_or(|next| position <= *next) {
                newest.insert(position, record);
            }
        }
        let live = newest.into_iter().filter(|(_, record)| record.gone_since(now).is_none());
        Page { records: live.map(|((_, key), record)| (key, record)).collect(), next }
    }
}

#[cfg(test)]
#[path = "listing_tests.rs"]
mod tests;

//! Pages of keys: those that the program wants, and those that other peers coordinate.

use super::super::listing::Listing;
use super::super::message::{Body, Round};
use super::super::request::{Done, Options, Unmet, Why};
use super::super::{AGAIN, PeerId};
use super::{Output, Peer};
use crate::data::page::{KeyPosition, Page, Wanted};
use crate::data::record::Key;

/// A listing under way.
#[derive(Clone, Debug)]
pub(super) struct OpenListing {
    call: u64,
    listing: Listing,
    asked: u64,
    end: u64,
}

impl Peer {
    /// Where a key is when all are listed.
    #[must_use]
    pub fn position(&self, key: Key) -> KeyPosition {
        (self.partition_of(&key), key)
    }

    pub(super) fn list(&mut self, call: u64, wanted: Wanted, options: Options) {
        let Some(view) = self.view.clone() else {
            return self.out.push(Output::Reply(call, Err(Unmet::OUTSIDE)));
        };
        self.last += 1;
        let listing = Listing::new(self.last, wanted, options.level, &view);
        if let Some((acks, wanted)) = listing.too_few() {
            let unmet = Unmet { acks, wanted, why: Why::TooFew, maybe_applied: false };
            return self.out.push(Output::Reply(call, Err(unmet)));
        }
        let end = self.now.here + options.patience;
        self.listings.insert(self.last, OpenListing { call, listing, asked: 0, end });
        self.ask_for_page(self.last);
    }

    fn ask_for_page(&mut self, id: u64) {
        let Some(open) = self.listings.get_mut(&id) else { return };
        open.asked = self.now.here;
        for (peer, body) in open.listing.asks() {
            self.send(peer, body);
        }
    }

    /// Asks again, and gives up what takes too long.
    pub(super) fn list_again(&mut self) {
        let now = self.now.here;
        for (_, open) in self.listings.extract_if(.., |_, open| now >= open.end) {
            let (acks, wanted) = open.listing.progress();
            let unmet = Unmet { acks, wanted, why: Why::Late, maybe_applied: false };
            self.out.push(Output::Reply(open.call, Err(unmet)));
        }
        let silent = self.listings.iter().filter(|(_, open)| now >= open.asked + AGAIN);
        silent.map(|(id, _)| *id).collect::<Vec<_>>().into_iter().for_each(|id| self.ask_for_page(id));
    }

    /// The view is another one: listings begin again.
    pub(super) fn restart_listings(&mut self) {
        let Some(view) = self.view.clone() else { return };
        self.listings.values_mut().for_each(|open| open.listing.restart(&view));
        self.listings.keys().copied().collect::<Vec<_>>().into_iter().for_each(|id| self.ask_for_page(id));
    }

    /// Another peer wants a page of what is here.
    pub(super) fn find_page(&mut self, from: PeerId, round: Round, wanted: &Wanted) {
        let Some(view) = self.view.clone() else { return };
        let partitions = wanted.partitions(view.oldest().sizes());
        let own: Vec<_> = partitions.filter(|partition| view.owns(self.me.id, *partition)).collect();
        // Who lacks something would hide it from others.
        if own.iter().all(|partition| self.may_answer(*partition)) {
            let stored = own.into_iter().filter_map(|id| Some((id, self.partitions.get(&id)?)));
            let stored = stored.filter(|(_, records)| records.may_have(&wanted.prefix));
            let page = wanted.find(stored.map(|(id, records)| (id, records.iter())));
            self.send(from, Body::Listed(round, page));
        }
    }

    /// An owner has answered.
    pub(super) fn take_page(&mut self, from: PeerId, round: Round, page: Page) {
        let now = self.clock.now(self.now.time);
        let Some(open) = self.listings.get_mut(&round.request) else { return };
        let Some(page) = open.listing.listed(from, round, page, now) else { return };
        let done = Done { page: Some(page), ..Done::default() };
        self.out.push(Output::Reply(open.call, Ok(done)));
        self.listings.remove(&round.request);
    }
}

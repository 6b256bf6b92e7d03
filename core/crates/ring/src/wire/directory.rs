//! Where peers can be reached, and which of that each connection still has to be told.
//!
//! A peer passes on only the addresses of members and of peers that it hears. So the address of a dead peer does not circle for ever.

use std::collections::BTreeMap;
use std::time::Duration;

use ponos_base::time::{self, Instant};
use ponos_ring_model::PeerId;

use super::frame::Known;

/// How long an address is kept that belongs to no member and no caller: the view with its peer may be on its way.
const GRACE: Duration = Duration::from_secs(10);

/// What a peer is to this one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Standing {
    /// Neither a member nor heard.
    Unknown,
    /// Its heartbeats arrive, but it cannot be reached.
    Caller,
    /// It is there, and no member.
    There,
    Member,
}

#[derive(Default)]
pub(super) struct Directory {
    peers: BTreeMap<PeerId, PeerAddress>,
    /// The number of the last change.
    version: u64,
}

struct PeerAddress {
    address: String,
    entry: String,
    restarts: u64,
    learned: Instant,
    /// The change with which it is passed on, and its standing then.
    told: Option<(u64, Standing)>,
}

impl Directory {
    /// Takes in what is known of a peer. What is said of a later start replaces what was said of an earlier one.
    pub(super) fn learn(&mut self, Known { peer, address, entry, restarts }: Known) {
        let learned = time::now();
        if self.peers.get(&peer).is_some_and(|record| record.restarts < restarts) {
            self.peers.remove(&peer);
        }
        let new = || PeerAddress { address, entry: String::new(), restarts, learned, told: None };
        let record = self.peers.entry(peer).or_insert_with(new);
        record.learned = learned;
        if record.entry.is_empty() && !entry.is_empty() && record.restarts == restarts {
            (record.entry, record.told) = (entry, None);
        }
    }

    /// Takes in where a peer says that it is. That counts over all else: a later start may have been a copy of its disk.
    pub(super) fn learn_from_peer(&mut self, peer: PeerId, address: String) {
        if let Some(record) = self.peers.get_mut(&peer).filter(|record| record.address != address) {
            record.address.clone_from(&address);
            record.told = None;
        }
        self.learn(Known { peer, address, ..Known::default() });
    }

    /// Forgets who is unknown, and notes what is to be passed on. A new member is passed on again: others may have forgotten it.
    pub(super) fn update(&mut self, standing: impl Fn(PeerId) -> Standing) {
        let (now, version) = (time::now(), &mut self.version);
        self.peers.retain(|peer, record| {
            let standing = standing(*peer);
            if matches!(standing, Standing::Unknown | Standing::Caller) {
                record.told = None;
            } else if record.told.is_none_or(|(_, told)| told != standing && standing == Standing::Member) {
                *version += 1;
                record.told = Some((*version, standing));
            }
            standing != Standing::Unknown || now < record.learned + GRACE
        });
    }

    /// What has changed since the version `told`, which becomes the present one.
    pub(super) fn updates(&self, told: &mut u64) -> Vec<Known> {
        let since = std::mem::replace(told, self.version);
        let updates =
            self.peers.iter().filter(|(_, record)| record.told.is_some_and(|(told, _)| told > since));
        let known = |(peer, record): (&PeerId, &PeerAddress)| Known {
            peer: *peer,
            address: record.address.clone(),
            entry: record.entry.clone(),
            restarts: record.restarts,
        };
        updates.map(known).collect()
    }

    pub(super) fn address(&self, peer: PeerId) -> Option<&str> {
        self.peers.get(&peer).map(|record| record.address.as_str())
    }

    pub(super) fn entry(&self, peer: PeerId) -> Option<&str> {
        self.peers.get(&peer).map(|record| record.entry.as_str()).filter(|entry| !entry.is_empty())
    }

    pub(super) fn addresses(&self) -> impl Iterator<Item = (PeerId, &str)> {
        self.peers.iter().map(|(peer, record)| (*peer, record.address.as_str()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn known(peer: PeerId, entry: &str) -> Known {
        Known { peer, address: format!("host:{peer}"), entry: entry.to_owned(), restarts: 0 }
    }

    #[tokio::test]
    async fn a_peer_moves_by_its_own_word_or_with_a_later_start() {
        let mut directory = Directory::default();
        let at = |address: &str, restarts| Known { address: address.to_owned(), restarts, ..known(1, "") };
        for (known, address) in [(at("a", 1), "a"), (at("b", 1), "a"), (at("c", 2), "c"), (at("a", 1), "c")] {
            directory.learn(known);
            assert_eq!(directory.address(1), Some(address));
        }
        directory.learn_from_peer(1, "a".to_owned());
        directory.learn(at("c", 2));
        assert_eq!(directory.address(1), Some("a"));
    }

    #[tokio::test(start_paused = true)]
    async fn an_address_is_passed_on_only_when_something_has_changed() {
        let (mut directory, mut told) = (Directory::default(), 0);
        let mut updates = |directory: &mut Directory, standing| {
            directory.update(|_| standing);
            directory.updates(&mut told)
        };
        directory.learn(known(1, ""));
        assert_eq!(updates(&mut directory, Standing::Caller), []);
        assert_eq!(updates(&mut directory, Standing::There), [known(1, "")]);
        directory.learn(known(1, ""));
        assert_eq!(updates(&mut directory, Standing::There), []);
        assert_eq!(updates(&mut directory, Standing::Member), [known(1, "")]);
        directory.learn(known(1, "pod"));
        assert_eq!(updates(&mut directory, Standing::Member), [known(1, "pod")]);
        assert_eq!(updates(&mut directory, Standing::Member), []);
        assert_eq!(directory.updates(&mut 0), [known(1, "pod")], "a new connection gets all");

        assert_eq!(
            (updates(&mut directory, Standing::Unknown), directory.address(1)),
            (vec![], Some("host:1"))
        );
        time::sleep(GRACE).await;
        assert_eq!((updates(&mut directory, Standing::Unknown), directory.address(1)), (vec![], None));
    }
}

//! The peer, its applications and the settings, shared by all connections.

use ponos::ring::{Ring, Store, StoreOptions};
use ponos::{ErrorKind, Result};
use ponos_apps::PubSub;
use tokio::sync::watch;

use super::meters::Meters;
use super::options::Options;
use super::refusals::Refusals;
use crate::password::Password;
use crate::times;

/// The most bytes of a command, a transaction or a reply.
pub(super) const MAX_BYTES: usize = 64 << 20;

pub(super) struct Services {
    pub(super) ring: Ring,
    pub(super) pubsub: PubSub,
    pub(super) options: Options,
    pub(super) password: Option<Password>,
    pub(super) resp: Meters,
    pub(super) http: Meters,
    pub(super) refusals: Refusals,
    /// In milliseconds since 1970.
    pub(super) started: u64,
    closing: watch::Sender<bool>,
}

impl Services {
    pub(super) async fn open(ring: Ring, options: Options, password: Option<Password>) -> Result<Self> {
        ponos_apps::install(&ring)?;
        // A peer that has started from its disk waits for most members, however late they come.
        let pubsub = loop {
            match PubSub::open(&ring, &options.name).await {
                Err(error) if error.kind() == ErrorKind::Timeout => {}
                opened => break opened?,
            }
        };
        let (resp, http, refusals, closing) = Default::default();
        Ok(Self { ring, pubsub, options, password, resp, http, refusals, started: times::now(), closing })
    }

    /// The largest value or message, in bytes.
    pub(super) fn max_value(&self) -> usize {
        self.ring.url().max_value
    }

    pub(super) fn store(&self, name: &str, copies: Option<usize>) -> Result<Store> {
        let mut options = StoreOptions::default();
        options.copies = copies;
        self.ring.store_with(name, options)
    }

    /// Tells all connections to send their last replies and close.
    pub(super) fn close(&self) {
        self.closing.send_replace(true);
    }

    pub(super) async fn closing(&self) {
        drop(self.closing.subscribe().wait_for(|closing| *closing).await);
    }
}

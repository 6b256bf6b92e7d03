//! The data source of a dashboard: an engine, a ring, or both.

use std::sync::Arc;
use std::time::{Duration, Instant};

use ponos::ring::Ring;
use ponos::{Error, Listing, Ponos, Pool, PoolOptions, Result, Scope, Stream, StreamOptions};
use ponos_macros::boxed;
use tokio::sync::Mutex;

use super::parameters::Parameters;

/// Listing scans all keys of the server. So a list is kept for this long, …
const LIST_KEPT: Duration = Duration::from_secs(3);
/// … or for this many times as long as the scan took.
const SCAN_REST: u32 = 20;

pub(super) struct Source {
    client: Option<Ponos>,
    ring: Option<Ring>,
    /// With the time at which it expires. The lock is held during a scan, so all pages share one.
    objects: Mutex<Option<(Instant, Arc<Listing>)>>,
}

impl Source {
    pub(super) fn new(client: Option<Ponos>, ring: Option<Ring>) -> Self {
        Self { client, ring, objects: Mutex::default() }
    }

    pub(super) fn client(&self) -> Result<&Ponos> {
        self.client.as_ref().ok_or_else(|| Error::not_found("this dashboard shows only a ring"))
    }

    pub(super) fn ring(&self) -> Result<&Ring> {
        self.ring.as_ref().ok_or_else(|| Error::not_found("this dashboard shows no ring"))
    }

    #[boxed]
    pub(super) async fn objects(&self) -> Result<Arc<Listing>> {
        let mut cached = self.objects.lock().await;
        let start = Instant::now();
        if let Some((_, objects)) = cached.as_ref().filter(|(expires, _)| start < *expires) {
            return Ok(objects.clone());
        }
        let objects: Arc<Listing> = self.client()?.objects().await?.into();
        *cached = Some((start + LIST_KEPT.max(start.elapsed() * SCAN_REST), objects.clone()));
        Ok(objects)
    }

    pub(super) fn scope(&self, given: &Parameters) -> Result<Scope> {
        Ok(self.client()?.scope(given.text("scope")))
    }

    pub(super) async fn pool(&self, given: &Parameters) -> Result<Pool> {
        self.scope(given)?.pool_with(given.text("name"), PoolOptions::default().inspect()).await
    }

    pub(super) async fn stream(&self, given: &Parameters) -> Result<Stream> {
        self.scope(given)?.stream_with(given.text("name"), StreamOptions::default().inspect()).await
    }
}

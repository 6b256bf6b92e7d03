//! A client's metrics: those of the objects that it has open, and on request those of all that the server holds.

use std::collections::BTreeMap;
use std::sync::Arc;

use ponos_base::metrics::{Exposition, Labels, names};
use ponos_engine::{ClientStatus, Listing, ObjectInfo, ObjectKind};
use ponos_macros::boxed;
use ponos_model::error::{ErrorKind, Result};
use ponos_model::parts;

use super::Ponos;
use super::registry::Registry;
use crate::handle::SharedState;
use crate::pool::PoolOptions;
use crate::stream::StreamOptions;

/// Which metrics are wanted beside those of this process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct MetricsOptions {
    /// Those of all pools, streams and maps of the server. They are the same in every process, so let only one export them.
    pub server: bool,
    /// The same, and the tasks of each tenant.
    pub tenants: bool,
}

/// The objects of one kind that are open, in the same order at each scrape.
fn open<T: SharedState>(objects: &Registry<T>) -> Vec<(Labels, Arc<T>)> {
    objects
        .list()
        .into_iter()
        .map(|(key, object)| (Labels::of(&key.scope, T::KIND, &key.name), object))
        .collect()
}

impl Ponos {
    /// Returns the counters and histograms of this client as text for Prometheus, and with [`MetricsOptions::server`] the gauges
    /// of the server.
    ///
    /// *Errors*: only for those of the server: `Closed`, `Timeout`, `Unavailable`. *Cost*: none; for those of the server that of
    /// [`Ponos::objects`], and some round trips for each object and each kind with waiting tasks.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// let client = ponos::Ponos::open("memory://").await?;
    /// assert!(client.metrics(Default::default()).await?.contains("ponos_client_up 1"));
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn metrics(&self, options: MetricsOptions) -> Result<String> {
        let (mut out, inner) = (Exposition::default(), &self.inner);
        out.add(&names::CLIENT_UP, &Labels::default(), u8::from(self.status() == ClientStatus::Live));
        for (labels, map) in out.bounded(open(&inner.maps)) {
            map.expose(&mut out, &labels);
        }
        for (labels, stream) in out.bounded(open(&inner.streams)) {
            stream.meters.expose(&mut out, &labels);
        }
        for (labels, pool) in out.bounded(open(&inner.pools)) {
            pool.meters.expose(&mut out, &labels);
        }
        let mut losses = BTreeMap::<_, u64>::new();
        for (mut object, count) in inner.context.engine.losses() {
            object.scope = parts::owner_of(&object.scope).unwrap_or(&object.scope).to_owned();
            *losses.entry(object).or_default() += count;
        }
        let mut losses = Vec::from_iter(losses);
        losses.sort_by_key(|(_, count)| *count == 0); // the bound must not hide a loss
        for (object, count) in out.bounded(losses) {
            out.add(&names::LOSSES, &Labels::of(&object.scope, object.kind.as_str(), &object.name), count);
        }
        if options.server || options.tenants {
            Box::pin(self.expose_server(&mut out, options.tenants)).await?;
        }
        Ok(out.finish())
    }

    async fn expose_server(&self, out: &mut Exposition, tenants: bool) -> Result<()> {
        let (Listing { objects, unreachable, .. }, mut unreadable) = (self.objects().await?, 0);
        out.add(&names::UNREACHABLE, &Labels::default(), unreachable.len());
        for kind in [ObjectKind::Pool, ObjectKind::Stream, ObjectKind::Map] {
            for (position, object) in objects.iter().filter(|object| object.kind == kind).enumerate() {
                let is_extra = !Exposition::is_within_bound(position);
                // One bad object must not silence the alerts of all others.
                let Err(error) = self.expose_object(out, object, tenants, is_extra).await else { continue };
                if error.is_of_part() {
                    out.add(&names::PART_MISSING, &Labels::of(&object.scope, kind.as_str(), &object.name), 1);
                    continue;
                }
                if matches!(error.kind(), ErrorKind::Closed | ErrorKind::Timeout | ErrorKind::Unavailable) {
                    return Err(error);
                }
                // A map or stream may have expired since it was listed.
                let is_gone = error.kind() == ErrorKind::NotFound && kind != ObjectKind::Pool;
                unreadable += u64::from(!is_gone);
            }
        }
        out.add(&names::UNREADABLE, &Labels::default(), unreadable);
        Ok(())
    }

    #[boxed]
    async fn expose_object(
        &self,
        out: &mut Exposition,
        object: &ObjectInfo,
        tenants: bool,
        is_extra: bool,
    ) -> Result<()> {
        let (scope, name) = (self.scope(&object.scope), &object.name);
        let labels = &Labels::of(&object.scope, object.kind.as_str(), name);
        match object.kind {
            ObjectKind::Pool => {
                scope
                    .pool_with(name, PoolOptions::default().inspect())
                    .await?
                    .expose_stored(out, labels, tenants, is_extra)
                    .await
            }
            ObjectKind::Stream => {
                scope
                    .stream_with(name, StreamOptions::default().inspect())
                    .await?
                    .expose_stored(out, labels, is_extra)
                    .await
            }
            ObjectKind::Map if is_extra && !out.admits_extra(false) => Ok(()),
            ObjectKind::Map => {
                scope.map_info(name).await.map(|info| out.add(&names::MAP_KEYS, labels, info.keys))
            }
            _ => Ok(()),
        }
    }
}

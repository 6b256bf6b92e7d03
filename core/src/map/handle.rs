//! One handle of a map: its watchers, its time to live, and its end.

use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::policy::{Policy, Ttl};

use super::channel::Channel;
use super::{Map, MapOptions, Shared};
use crate::expiry::NamedPolicy;
use crate::handle::{Handle, SharedState};

#[derive(Default)]
pub(crate) struct Own {
    pub(super) policy: NamedPolicy,
    watchers: Mutex<Vec<Weak<Channel>>>,
}

impl Own {
    /// The watcher ends with this handle.
    pub(super) fn add_watcher(&self, channel: &Arc<Channel>) {
        let mut watchers = self.watchers.lock();
        watchers.retain(|watcher| watcher.strong_count() > 0);
        watchers.push(Arc::downgrade(channel));
    }
}

impl SharedState for Shared {
    const KIND: &'static str = "map";
    type Own = Own;

    fn name(&self) -> &str {
        &self.id.name
    }

    fn is_running(&self) -> bool {
        self.tasks.are_left()
    }

    fn has_other_users(&self) -> bool {
        self.local.has_watchers()
    }

    fn is_worth_keeping(&self) -> bool {
        self.tracker.is_permanent()
    }

    fn has_existed(&self) -> bool {
        self.tracker.has_seen_object()
    }

    async fn finish(handle: &Handle<Self>) {
        let drained = time::within(handle.deadline(), "closing", async {
            handle.calls.empty().await;
            Ok(())
        });
        if drained.await.is_err() {
            tracing::warn!(map = handle.id.name, "closed with writes in flight");
        }
        let watchers = std::mem::take(&mut *handle.own.watchers.lock());
        watchers.iter().filter_map(Weak::upgrade).for_each(|channel| handle.local.detach(&channel));
    }

    async fn stop(&self) {
        self.tasks.stop_and_wait().await;
        self.local.close();
    }
}

impl Map {
    pub(crate) fn new(shared: Arc<Handle<Shared>>, options: &MapOptions) -> Self {
        if options.ordered {
            shared.local.keep_order();
        }
        Self { shared, watch_queue: options.watch_queue }
    }

    /// Gives the whole map a time to live, also before its first write. It is stored with the map, and this handle gives it to each
    /// later incarnation that it writes to. The one that the map has already does not begin anew.
    ///
    /// *Errors*: `Invalid` for a time below 1 ms or over 100 years; `Closed`, `Timeout`, `Unavailable`. *Cost*: up to three round trips.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// use std::time::Duration;
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let cart = client.map("cart-7").await?;
    /// cart.set_ttl(ponos::Ttl::Sliding(Duration::from_secs(3_600))).await?;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn set_ttl(&self, ttl: Ttl) -> Result<()> {
        let stored = async {
            let _pass = self.shared.enter()?;
            let policy = Policy { ttl: Some(ttl), ..self.shared.own.policy.get() }.checked()?;
            self.shared.own.policy.set(&**self.shared, policy, self.shared.deadline()).await
        };
        stored.await.map_err(|error: Error| error.at("map.set_ttl", self.name()))
    }

    /// Whenever this handle creates the map, the first revision comes from the clock, and is not 1. So revisions never repeat or
    /// fall after a `destroy`, an expiry or a loss of the map. Call it in each program that writes, before its first write.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: up to three round trips.
    #[boxed]
    pub async fn keep_revisions_rising(&self) -> Result<()> {
        let stored = async {
            let (_pass, policy) = (self.shared.enter()?, &self.shared.own.policy);
            policy.set(&**self.shared, policy.get().with_rising_revisions(), self.shared.deadline()).await
        };
        stored.await.map_err(|error: Error| error.at("map.keep_revisions_rising", self.name()))
    }

    /// Ends this handle with its clones: waits for its writes, and ends its watchers. Its reads still work, but may show an old state.
    /// Other handles of the map go on. A second call does nothing.
    #[boxed]
    pub async fn release(&self) {
        self.shared.release().await;
    }

    /// The same as [`Map::release`].
    pub async fn close(&self) {
        self.release().await;
    }
}

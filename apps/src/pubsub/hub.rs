//! Runs the [`Broker`] that all handles of one pub/sub on a peer share.

use std::sync::Arc;
use std::time::Duration;

use foldhash::HashMap;
use parking_lot::Mutex;
use ponos::ring::{Channel, Ring};
use ponos::{ErrorKind, Result};
use ponos_macros::boxed;
use tokio::sync::Notify;

use super::broker::Broker;
use super::routes::Subscriber;
use crate::rt;

/// How soon messages that have found no room are tried again.
const AGAIN: Duration = Duration::from_millis(2);

pub(super) struct Hub {
    pub(super) name: String,
    pub(super) channel: Channel,
    broker: Mutex<Broker>,
    has_unsent: Notify,
}

#[derive(Default)]
struct Hubs(Mutex<HashMap<String, Arc<Hub>>>);

impl Hub {
    pub(super) fn of(ring: &Ring, name: &str) -> Result<Arc<Self>> {
        let channel = ring.store(name).and_then(|_| ring.channel(&format!("pubsub:{name}")))?;
        let start = || {
            let broker = Mutex::new(Broker::new(channel.clone(), ring.address().is_empty()));
            let hub = Arc::new(Self { name: name.to_owned(), channel, broker, has_unsent: Notify::new() });
            rt::spawn(hub.clone().run());
            hub
        };
        Ok(ring.extension::<Hubs>().0.lock().entry(name.to_owned()).or_insert_with(start).clone())
    }

    /// Ends with the peer.
    #[boxed]
    async fn run(self: Arc<Self>) {
        loop {
            let Ok(is_sent) = self.broker.lock().catch_up() else { return self.broker.lock().close() };
            tokio::task::coop::consume_budget().await;
            tokio::select! {
                biased;
                () = self.channel.ready() => {}
                () = self.has_unsent.notified(), if is_sent => {}
                () = rt::sleep(AGAIN), if !is_sent => {}
            }
        }
    }

    /// Uses the broker, once it has handled all events that have come.
    pub(super) fn with<T>(&self, act: impl FnOnce(&mut Broker) -> Result<T>) -> Result<T> {
        let broker = &mut *self.broker.lock();
        let result = broker.catch_up().and_then(|_| act(broker));
        if broker.has_unsent() {
            self.has_unsent.notify_one();
        }
        result
    }

    /// Waits until these subscriptions have a message from here. Only after its first one does their peer know that they depend on this one.
    #[boxed]
    pub(super) async fn confirm(self: &Arc<Self>, subscribers: Vec<Subscriber>) -> Result<()> {
        let mut peers: Vec<_> = subscribers.iter().map(|(peer, _)| *peer).collect();
        peers.sort_unstable();
        peers.dedup();
        let has_arrived = self.channel.flush(&peers).await?;
        if self.broker.lock().confirm(has_arrived.then_some(subscribers))? {
            rt::spawn(self.clone().stop_confirming_all());
        }
        Ok(())
    }

    #[boxed]
    async fn stop_confirming_all(self: Arc<Self>) {
        while self.channel.announced().await.is_err_and(|error| error.kind() == ErrorKind::Timeout) {}
        self.broker.lock().stop_confirming_all();
    }

    /// Waits until all live peers know the subscriptions that there are now.
    #[boxed]
    pub(super) async fn announced(&self) -> Result<()> {
        let next = self.broker.lock().next_number();
        self.channel.announced().await?;
        // `with` first handles the event of a peer that has gone silent and has not confirmed.
        self.with(|broker| {
            broker.note_told(next);
            Ok(())
        })
    }

    /// Waits until the others know which subscriptions have ended, and the messages of those are handed over.
    #[boxed]
    pub(super) async fn settle(&self) -> Result<()> {
        self.announced().await?;
        while self.with(|broker| Ok(broker.has_unsent()))? {
            rt::sleep(AGAIN).await;
        }
        Ok(())
    }
}

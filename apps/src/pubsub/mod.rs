//! Pub/sub: each subscription is an announcement, and a publisher sends its message to the peers whose filters match.

mod broker;
mod buffer;
mod filter;
mod hub;
mod index;
mod local;
mod routes;
mod wire;

use std::collections::hash_map::Entry;
use std::sync::Arc;

use bytes::Bytes;
use foldhash::HashMap;
use parking_lot::Mutex;
use ponos::ring::Ring;
use ponos::{Error, Result};
use ponos_macros::boxed;

use self::broker::Published;
pub use self::broker::Sent;
use self::buffer::Buffer;
pub use self::buffer::{Message, Received};
pub use self::filter::Filter;
use self::hub::Hub;
use self::wire::Interest;
use crate::error::renamed;

/// How many bytes of messages may wait for a subscriber by default.
const BUFFER: usize = 16 << 20;

/// Topics on a ring. Messages arrive at most once and in order for each publisher, and nothing is stored. It is cheap to clone.
#[derive(Clone)]
pub struct PubSub {
    ring: Ring,
    hub: Arc<Hub>,
}

/// Options of a subscription.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct SubscribeOptions {
    /// A queue group: of all its subscriptions that match a message, one gets it, in turn.
    pub group: Option<String>,
    /// How many bytes of messages may wait for the subscriber; each counts 128 more than it has. Then the oldest are dropped, and a gap says how
    /// many. Default: 16 MiB.
    pub buffer: Option<usize>,
}

impl PubSub {
    /// Opens the topics of this name. Those of other names have nothing in common with them.
    ///
    /// *Errors*: `Invalid` for a bad name; `Timeout`; `Closed`. *Consistency*: when this returns, it knows the subscriptions of all live
    /// members. *Cost*: a round trip to all peers, the first time.
    #[boxed]
    pub async fn open(ring: &Ring, name: &str) -> Result<Self> {
        let open = async {
            let hub = Hub::of(ring, name)?;
            hub.with(|broker| broker.announce_publisher())?;
            hub.announced().await?;
            hub.channel.announcements().await?;
            Ok(Self { ring: ring.clone(), hub })
        };
        open.await.map_err(|error| renamed(&error, "ring.pubsub", name))
    }

    /// Its name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.hub.name
    }

    /// Publishes a message under a topic such as `orders.eu.created`. It returns when the message is queued, and never waits for a subscriber.
    ///
    /// *Errors*: `Invalid` for a bad topic, or a payload over `max_value`; `Timeout` if the network does not take it; `Closed`. A silent peer is
    /// no error. *Cost*: one copy for each peer with a subscriber, and one for each queue group. Only the first message of this process for a
    /// subscription waits for a round trip, and the first 100 of a client.
    pub async fn publish(&self, topic: &str, payload: impl Into<Bytes>) -> Result<Sent> {
        filter::check_topic(topic).map_err(|error| error.at("pubsub.publish", self.name()))?;
        self.publish_raw(topic.as_bytes(), payload).await
    }

    /// As [`PubSub::publish`], for a topic of up to 4,096 bytes of any kind.
    pub async fn publish_raw(&self, topic: &[u8], payload: impl Into<Bytes>) -> Result<Sent> {
        let (payload, most): (Bytes, _) = (payload.into(), self.hub.channel.max_value());
        let publish = async {
            filter::check_raw(topic)?;
            if payload.len() > most {
                let size = payload.len();
                return Err(Error::invalid(format!(
                    "the payload has {size} bytes; the limit is {most}: raise it with max_value="
                )));
            }
            // A loop of these calls would never let the connections run.
            tokio::task::coop::consume_budget().await;
            loop {
                match self.hub.with(|broker| broker.publish(topic, &payload))? {
                    Published::Queued(sent, first) if first.is_empty() => return Ok(sent),
                    Published::Queued(sent, first) => {
                        self.hub.confirm(first).await.map_err(|error| error.with_maybe_applied(true))?;
                        return Ok(sent);
                    }
                    Published::Blocked(peers) => self.hub.channel.room(&peers).await?,
                }
            }
        };
        publish.await.map_err(|error| renamed(&error, "pubsub.publish", self.name()))
    }

    /// Subscribes to the topics of a filter: `*` stands for one level and `>`, as the last, for one or more.
    ///
    /// *Errors*: `Invalid` for a bad filter, or on a client; `Limited` at some 300,000 subscriptions of a peer; `Timeout`; `Closed`.
    /// *Consistency*: every message that is published after this has returned arrives, or a gap says that it may not have. *Cost*: a round trip
    /// to all peers, which concurrent calls share.
    pub async fn subscribe(&self, filter: &str) -> Result<Subscription> {
        self.subscribe_with(Filter::Topics(filter.to_owned()), SubscribeOptions::default()).await
    }

    /// As [`PubSub::subscribe`], with any kind of filter, and with options.
    #[boxed]
    pub async fn subscribe_with(&self, filter: Filter, options: SubscribeOptions) -> Result<Subscription> {
        let fault = if self.ring.address().is_empty() {
            "a client cannot subscribe, because other clients do not reach it: join the ring as a peer"
        } else if options.group.as_ref().is_some_and(|group| !(1..=200).contains(&group.len())) {
            "the name of a group must have 1 to 200 bytes"
        } else if options.buffer == Some(0) {
            "buffer=0 must be at least 1; it counts bytes"
        } else {
            let (buffer, group) = (
                Arc::new(Buffer::new(options.buffer.unwrap_or(BUFFER))),
                options.group.unwrap_or_default().into(),
            );
            let subscription =
                Subscription { pubsub: self.clone(), buffer, group, numbers: Mutex::default() };
            return self.subscribe_into(&subscription, filter).await.map(|()| subscription);
        };
        Err(Error::invalid(fault).at("pubsub.subscribe", self.name()))
    }

    /// Adds a filter to a subscription, unless it has that one. A message comes once for each filter that matches.
    ///
    /// *Errors*, *consistency*, *cost*: as [`PubSub::subscribe`].
    pub async fn subscribe_into(&self, subscription: &Subscription, filter: Filter) -> Result<()> {
        let subscribe = async {
            subscription.add_filter(filter)?;
            subscription.pubsub.hub.announced().await
        };
        subscribe.await.map_err(|error| renamed(&error, "pubsub.subscribe", self.name()))
    }

    /// Removes a filter from a subscription. Its messages that wait can still be read.
    pub async fn unsubscribe_from(&self, subscription: &Subscription, filter: &Filter) {
        subscription.remove_filter(filter);
        subscription.settle().await;
    }

    /// Waits until all live peers know the filters that were [added](Subscription::add_filter) and removed so far.
    ///
    /// *Errors*: `Timeout`; `Closed`. *Cost*: a round trip to all peers, however many filters there are.
    pub async fn announced(&self) -> Result<()> {
        self.hub.announced().await.map_err(|error| renamed(&error, "pubsub.subscribe", self.name()))
    }

    /// Returns the filters on all live peers, each with the number of its subscriptions.
    ///
    /// *Errors*: `Closed`. *Cost*: none.
    pub fn filters(&self) -> Result<Vec<(Filter, usize)>> {
        self.hub
            .with(|broker| Ok(broker.filters()))
            .map_err(|error| renamed(&error, "pubsub.filters", self.name()))
    }
}

/// The messages of some topics. Dropping it unsubscribes.
pub struct Subscription {
    pubsub: PubSub,
    buffer: Arc<Buffer>,
    group: Bytes,
    /// The numbers under which its filters are announced.
    numbers: Mutex<HashMap<Arc<Filter>, u64>>,
}

impl Subscription {
    /// Waits for the next message or gap; nothing once it is closed and empty. Cancelling it loses nothing.
    ///
    /// *Errors*: `Closed` if the peer has ended first.
    pub async fn next(&self) -> Result<Option<Received>> {
        match self.buffer.next().await {
            None if !self.numbers.lock().is_empty() => {
                Err(Error::closed("this peer has left the ring; join again")
                    .at("subscription.next", self.pubsub.name()))
            }
            next => Ok(next),
        }
    }

    /// Waits until there is something to [take](Subscription::take), or the end.
    pub async fn ready(&self) {
        self.buffer.ready().await;
    }

    /// Returns up to `most` buffered items; nothing at the end.
    #[must_use]
    pub fn take(&self, most: usize) -> Option<Vec<Received>> {
        self.buffer.take(most)
    }

    /// Unsubscribes. In a queue group, its unread messages go to the other members, behind newer ones. Otherwise they can still be read.
    pub async fn close(&self) {
        self.end_all();
        self.settle().await;
    }

    /// Gives the members of its queue group a gap. Call it if messages that were taken from here may not have been handled. Outside of a
    /// group it does nothing.
    pub fn report_loss(&self) {
        if !self.group.is_empty() {
            // If the peer has ended, that gives them one.
            let _ = self.pubsub.hub.with(|broker| {
                broker.report_loss(&self.group);
                Ok(())
            });
        }
    }

    /// As [`PubSub::unsubscribe_from`], without waiting for the other peers.
    pub fn remove_filter(&self, filter: &Filter) {
        let number = self.numbers.lock().remove(filter);
        self.end(number);
    }

    /// As [`PubSub::subscribe_into`], without waiting for the other peers: [`PubSub::announced`] does that.
    ///
    /// *Errors*: as [`PubSub::subscribe`], but no `Timeout`.
    pub fn add_filter(&self, filter: Filter) -> Result<()> {
        filter.check()?;
        let (mut numbers, filter) = (self.numbers.lock(), Arc::new(filter));
        if self.buffer.is_closed() {
            return Err(Error::closed("the subscription is closed; subscribe again"));
        }
        if let Entry::Vacant(vacant) = numbers.entry(filter.clone()) {
            let interest = Interest { filter, group: self.group.clone() };
            vacant.insert(self.pubsub.hub.with(|broker| broker.subscribe(interest, self.buffer.clone()))?);
        }
        Ok(())
    }

    fn end_all(&self) {
        let mut numbers = self.numbers.lock();
        self.end(numbers.drain().map(|(_, number)| number));
        self.buffer.close();
    }

    fn end(&self, numbers: impl IntoIterator<Item = u64>) {
        // A peer that has ended has no subscriptions.
        let _ = self
            .pubsub
            .hub
            .with(|broker| numbers.into_iter().try_for_each(|number| broker.unsubscribe(number)));
    }

    async fn settle(&self) {
        // A peer that is late learns it later.
        let _ = self.pubsub.hub.settle().await;
    }
}

impl Drop for Subscription {
    fn drop(&mut self) {
        self.end_all();
    }
}

impl std::fmt::Debug for PubSub {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "PubSub({:?})", self.name())
    }
}

impl std::fmt::Debug for Subscription {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Subscription({:?})", self.numbers.lock().keys())
    }
}

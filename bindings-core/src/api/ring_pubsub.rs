//! Publish and subscribe on a ring.

use std::sync::Arc;

use ponos::Result;
use ponos_apps::{Filter, Received};

use super::Ring;
use crate::args::{Max, Value};
use crate::source::SharedSubscription;

impl Ring {
    /// Opens publish and subscribe under this name, which is a namespace of topics.
    ///
    /// *Errors*: `Invalid` for a bad name; `Timeout` if a new peer does not learn the subscriptions in time; `Closed`. *Cost*: a round
    /// trip to all peers, the first time.
    pub async fn pubsub(self, name: String, _codec: String) -> Result<PubSub> {
        ponos_apps::PubSub::open(&self.0, &name).await.map(PubSub)
    }
}

/// A namespace of topics on a ring. A message goes only to the peers that have a subscriber for it, and is not stored.
#[doc(alias = "pubsub")]
pub struct PubSub(pub ponos_apps::PubSub);

/// Options of a subscription.
#[derive(Default)]
pub struct SubscribeOptions {
    /// A queue group: only one of its subscribers gets each message. Default: none.
    pub group: Option<String>,
    /// How many bytes of messages may wait for this subscriber. Beyond that the oldest are dropped, and a gap counts them. Default: 16 MiB.
    pub buffer: Option<usize>,
}

/// The result of a publish on a ring.
pub struct Sent {
    /// To how many peers the message was sent.
    pub peers: usize,
    /// How many peers have a subscriber for it and are silent.
    pub silent: usize,
    /// How many subscribers it is for.
    pub subscribers: usize,
}

/// An event of a subscription: a message, or a gap in place of lost ones.
pub enum TopicEvent {
    /// A published message.
    Message {
        /// The topic of the message.
        topic: String,
        /// The payload of the message.
        payload: Value,
    },
    /// Messages were lost at this place, or may have been.
    Gap {
        /// How many messages were lost; nothing if that is unknown.
        count: Option<usize>,
    },
}

fn events(received: Vec<Received>) -> Vec<TopicEvent> {
    let event = |received| match received {
        Received::Message(message) => TopicEvent::Message {
            topic: String::from_utf8_lossy(&message.topic).into_owned(),
            payload: message.payload,
        },
        Received::Gap { count } => TopicEvent::Gap { count: count.map(|count| count as usize) },
    };
    received.into_iter().map(event).collect()
}

/// # Writes
impl PubSub {
    /// Sends a message to the subscribers of a topic, such as "flights.SFO.late".
    ///
    /// *Errors*: `Invalid` for a bad topic, or a payload over "max_value"; `Timeout`; `Closed`. A dead peer is no error. *Consistency*: at most once,
    /// and in order for each publishing peer. *Cost*: one copy for each peer with a subscriber. Only the first message of this process
    /// for a subscription waits for a round trip, and the first 100 of a client.
    pub async fn publish(self, topic: String, payload: Value) -> Result<Sent> {
        let sent = self.0.publish(&topic, payload).await?;
        Ok(Sent { peers: sent.peers, silent: sent.silent, subscribers: sent.subscribers })
    }
}

impl PubSub {
    /// Subscribes to the topics that a filter matches. In a filter, "*" stands for one word between dots, and ">" at its end for one or more.
    ///
    /// *Errors*: `Invalid` for a bad filter, or on a client; `Timeout`; `Closed`. *Consistency*: each message that is published after this
    /// has returned arrives, or a gap says that it did not. *Cost*: a round trip to all peers.
    pub async fn subscribe(self, filter: String, options: SubscribeOptions) -> Result<Subscription> {
        let mut given = ponos_apps::SubscribeOptions::default();
        let is_grouped = options.group.is_some();
        (given.group, given.buffer) = (options.group, options.buffer);
        let subscription = self.0.subscribe_with(Filter::Topics(filter.clone()), given).await?;
        Ok(Subscription(SharedSubscription::new(subscription, &filter, is_grouped)))
    }
}

/// A subscriber's queue of messages and gaps. A payload that the codec cannot read is an error of that message alone. It ends
/// when it is closed, or its peer has ended.
#[doc(alias = "subscription")]
pub struct Subscription(pub Arc<SharedSubscription>);

impl Subscription {
    /// Waits for messages or gaps and returns them, at most `max`; returns none at the end.
    pub async fn next(self, max: Max) -> Result<Vec<TopicEvent>> {
        self.0.shared.next(max.0).await.map(events)
    }

    /// Waits until there is something to take, or the end.
    #[doc(hidden)]
    pub async fn wait(self, max: Max) -> Result<()> {
        self.0.shared.ready(max.0).await
    }

    /// Returns the events that are there, at most `max`, without waiting; nothing at the end.
    #[doc(hidden)]
    pub fn take(&self, max: Max) -> Result<Option<Vec<TopicEvent>>> {
        // A message that an iterator has fetched ahead could not go back to its group.
        let max = if self.0.is_grouped { 1 } else { max.0 };
        Ok(self.0.shared.take(max).map(events))
    }

    /// Unsubscribes. Unread messages go to the other members of its queue group, or are dropped. A second call does nothing.
    pub async fn close(self) -> Result<()> {
        self.0.close().await;
        Ok(())
    }
}

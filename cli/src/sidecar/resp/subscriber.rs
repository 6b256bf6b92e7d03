//! The subscriptions of a connection. RESP has no word for a gap, so a subscriber that has missed messages is disconnected.

use std::collections::BTreeSet;
use std::future::pending;

use bytes::{Bytes, BytesMut};
use ponos_apps::{Filter, PubSub, Received, SubscribeOptions, Subscription};
use ponos_macros::boxed;

use super::command::Command;
use super::reply::{Answer, Protocol, Reply, bulk, header};

#[derive(Default)]
pub(super) struct Subscriber {
    subscription: Option<Subscription>,
    channels: BTreeSet<Bytes>,
    patterns: BTreeSet<Bytes>,
    /// Whether other peers may not know its filters yet.
    is_unsettled: bool,
    /// Messages are lost, and no later one may be delivered.
    pub(super) has_gap: bool,
}

impl Subscriber {
    pub(super) fn count(&self) -> usize {
        self.channels.len() + self.patterns.len()
    }

    /// The names that a command is about, and the filter of such a name.
    fn names(&mut self, command: &Command) -> (&mut BTreeSet<Bytes>, fn(Bytes) -> Filter) {
        match command.name {
            "psubscribe" | "punsubscribe" => (&mut self.patterns, Filter::Glob),
            _ => (&mut self.channels, Filter::Exact),
        }
    }

    /// Waits until all peers know its filters. Their confirmations are sent only after that.
    pub(super) async fn settle(&mut self, pubsub: &PubSub) {
        if std::mem::take(&mut self.is_unsettled) && Box::pin(pubsub.announced()).await.is_err() {
            self.has_gap |= self.subscription.take().is_some();
        }
    }

    #[boxed]
    pub(super) async fn subscribe(
        &mut self,
        pubsub: &PubSub,
        command: &Command,
        protocol: Protocol,
        out: &mut BytesMut,
    ) -> Answer<()> {
        for name in &command.arguments {
            let (names, filter) = self.names(command);
            if !names.contains(name) {
                let filter = filter(name.clone());
                match &self.subscription {
                    Some(subscription) => {
                        subscription.add_filter(filter)?;
                        self.is_unsettled = true;
                    }
                    None => {
                        self.subscription =
                            Some(pubsub.subscribe_with(filter, SubscribeOptions::default()).await?);
                    }
                }
                self.names(command).0.insert(name.clone());
            }
            self.confirm(command, Some(name.clone()), protocol, out);
        }
        Ok(())
    }

    pub(super) fn unsubscribe(&mut self, command: &Command, protocol: Protocol, out: &mut BytesMut) {
        let (all, filter) = self.names(command);
        let names = if command.arguments.is_empty() {
            all.iter().cloned().collect()
        } else {
            command.arguments.clone()
        };
        if names.is_empty() {
            self.confirm(command, None, protocol, out);
        }
        for name in names {
            if self.names(command).0.remove(&name)
                && let Some(subscription) = &self.subscription
            {
                subscription.remove_filter(&filter(name.clone()));
                self.is_unsettled = true;
            }
            // After the last confirmation, a client would take a message for a reply.
            self.deliver(protocol, out);
            if self.has_gap {
                return;
            }
            self.confirm(command, Some(name), protocol, out);
        }
        if self.count() == 0 {
            self.subscription = None;
        }
    }

    fn confirm(&self, command: &Command, name: Option<Bytes>, protocol: Protocol, out: &mut BytesMut) {
        push(command.name, 2, protocol, out);
        Reply::optional(name).encode(protocol, out);
        header(b':', self.count(), out);
    }

    /// Waits until there is something to deliver. It is cancel safe.
    pub(super) async fn ready(&self) {
        match &self.subscription {
            Some(subscription) => subscription.ready().await,
            None => pending().await,
        }
    }

    /// Writes the messages that wait, up to the first gap.
    pub(super) fn deliver(&mut self, protocol: Protocol, out: &mut BytesMut) {
        let Some(subscription) = &self.subscription else { return };
        for received in subscription.take(usize::MAX).unwrap_or_else(|| vec![Received::Gap { count: None }]) {
            let Received::Message(message) = received else {
                (self.has_gap, self.subscription) = (true, None);
                return;
            };
            if let Filter::Glob(pattern) = &*message.filter {
                push("pmessage", 3, protocol, out);
                bulk(pattern, out);
            } else {
                push("message", 2, protocol, out);
            }
            bulk(&message.topic, out);
            bulk(&message.payload, out);
        }
    }
}

/// Writes the header of a push message. The item count does not include its kind.
fn push(kind: &str, items: usize, protocol: Protocol, out: &mut BytesMut) {
    header(if protocol == Protocol::Resp2 { b'*' } else { b'>' }, 1 + items, out);
    bulk(kind.as_bytes(), out);
}

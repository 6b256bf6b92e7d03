//! Keeps each wanted channel subscribed at the primary of its slot.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::topology::Slot;

use super::link::Link;
use super::node::{Node, Role};
use super::pause::Pause;
use super::servers::{Servers, Topology};
use super::session::Session;
use super::socket::mux::Expects;
use super::socket::pubsub::Subscriber;
use crate::answers;
use crate::resp::Value;

/// How many channels one command subscribes to.
const CHANNELS: usize = 1_000;

/// A subscription to a channel. Dropped, it ends, and the server is unsubscribed from if it was the last.
pub(crate) struct Subscription {
    link: Arc<Link>,
    channel: Vec<u8>,
    number: u64,
}

impl Drop for Subscription {
    fn drop(&mut self) {
        // The last owner may be dropped while a message is handed out, so no lock of the connection is taken here.
        self.link.servers.connector.router.remove(&self.channel, self.number);
        let (link, channel) = (self.link.clone(), std::mem::take(&mut self.channel));
        self.link.servers.spawn(async move { link.unsubscribe(&channel) });
    }
}

impl Subscription {
    /// Waits until messages arrive: the server has confirmed the channel.
    pub(crate) async fn activate(&self) -> Result<()> {
        let (link, servers, mut retries) = (&self.link, &self.link.servers, self.link.retries());
        loop {
            let attempt = async {
                let (_, session) = link.ready(Role::Pushes).await?;
                if !servers.connector.router.is_active(&self.channel) {
                    let confirmed = servers.subscribe(&session, std::slice::from_ref(&self.channel)).await;
                    confirmed.inspect_err(|error| drop(servers.follow(&session, error)))?;
                }
                Result::<()>::Ok(())
            };
            match attempt.await {
                Ok(()) => return Ok(()),
                Err(error) if servers.topology == Topology::Single => return Err(error),
                Err(error) => retries.wait(Role::Pushes, error.with_maybe_applied(false)).await?,
            }
        }
    }
}

impl Link {
    /// Subscribes to a channel of this scope, as long as what is returned lives.
    pub(crate) async fn subscribe(
        self: &Arc<Self>,
        channel: &[u8],
        subscriber: Subscriber,
    ) -> Result<Subscription> {
        let subscription = self.subscription(channel, subscriber);
        subscription.activate().await?;
        Ok(subscription)
    }

    /// A subscription that is not [active](Subscription::activate) yet.
    pub(crate) fn subscription(self: &Arc<Self>, channel: &[u8], subscriber: Subscriber) -> Subscription {
        let number = self.servers.connector.router.add(channel, self.slot, subscriber);
        Subscription { link: self.clone(), channel: channel.to_vec(), number }
    }

    /// If the channel is wanted again meanwhile, the server's notice of its end has it subscribed to again.
    fn unsubscribe(&self, channel: &[u8]) {
        let Ok((_, session)) = self.session(Role::Pushes) else { return };
        if self.servers.connector.router.hears(channel) {
            return;
        }
        if self.servers.is_cluster() {
            let commands = redis::pipe().cmd("SUNSUBSCRIBE").arg(channel).cmd("PING").get_packed_pipeline();
            drop(session.ask_for(&commands, Expects::Pong));
        } else {
            drop(session.ask(redis::cmd("UNSUBSCRIBE").arg(channel)));
        }
    }
}

impl Servers {
    /// Subscribes to channels of one slot, and waits until each is confirmed: a server may refuse them without a word.
    fn subscribe<'a>(
        &self,
        session: &'a Session,
        channels: &[Vec<u8>],
    ) -> impl Future<Output = Result<Value>> + use<'a> {
        let mut command = redis::cmd(if self.is_cluster() { "SSUBSCRIBE" } else { "SUBSCRIBE" });
        session.ask_for(&command.arg(channels).get_packed_command(), Expects::Confirmations(channels.len()))
    }

    /// Subscribes to all channels of a node's slots that are not active on this connection, in one round trip.
    #[boxed]
    pub(super) async fn subscribe_missing(self: &Arc<Self>, session: &Session) -> Result<()> {
        let mut missing = BTreeMap::<Slot, Vec<Vec<u8>>>::new();
        for (slot, channel) in self.connector.router.missing_on(session.mux.id()) {
            missing.entry(slot).or_default().push(channel);
        }
        missing.retain(|slot, _| {
            self.slots.read().owner(*slot).is_some_and(|owner| owner.endpoint == session.endpoint)
        });
        let chunks = missing.values().flat_map(|channels| channels.chunks(CHANNELS));
        let asked: Vec<_> = chunks.map(|channels| self.subscribe(session, channels)).collect();
        for answer in asked {
            match answer.await {
                Err(error)
                    if self.is_cluster()
                        && answers::refusal(&error).is_some_and(|refusal| refusal.is_about_topology()) =>
                {
                    self.follow(session, &error);
                    session.mux.unsubscribed().notify_one();
                }
                answer => drop(answer?),
            }
        }
        Ok(())
    }

    /// Subscribes whenever a slot has come to a node, or the server has ended a subscription. Returns if that fails.
    pub(super) async fn keep_subscribed(self: &Arc<Self>, node: &Node, session: &Session) {
        let mut pause = Pause::default();
        loop {
            tokio::select! {
                biased;
                () = node.resubscribe.notified() => {}
                () = session.mux.unsubscribed().notified() => self.move_channels(),
            }
            pause.wait(Duration::from_millis(40)).await;
            if let Err(error) = self.subscribe_missing(session).await {
                return ponos_engine::log!(debug, server = session.name, %error, "could not subscribe");
            }
        }
    }

    /// Has each channel subscribed to at the primary that has its slot now.
    pub(super) fn move_channels(self: &Arc<Self>) {
        let mut connections = BTreeMap::new();
        for slot in self.connector.router.slots() {
            let Ok(node) = self.node(slot) else { continue };
            connections
                .insert(slot, (node.session(Role::Pushes).map_or(0, |session| session.mux.id()), node));
        }
        self.connector
            .router
            .lose(|slot, connection| connections.get(&slot).is_some_and(|(id, _)| *id != connection));
        connections.values().for_each(|(_, node)| node.resubscribe.notify_one());
    }
}

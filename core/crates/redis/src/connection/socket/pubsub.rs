//! What the server pushes: published messages on their way to the listeners of maps and streams.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};

use bytes::Bytes;
use parking_lot::{Mutex, RwLock};
use ponos_engine::pool::PoolListener;
use ponos_engine::reply::Mailbox;
use ponos_engine::stream::StreamListener;
use ponos_engine::{MapListener, Source};
use ponos_model::error::Result;
use ponos_model::topology::Slot;
use ponos_pool_model::pool::command::Notice;
use ponos_pool_model::pool::wire::Wire;
use ponos_store::records;
use tokio::sync::Notify;

use crate::codec;
use crate::resp::Value;
use ponos_store::records::map::Keep;

/// A subscriber of a channel.
#[derive(Clone)]
pub(crate) enum Subscriber {
    /// A map's copy.
    Map(Weak<dyn MapListener>),
    /// What is known of a stream.
    Stream(Weak<dyn StreamListener>),
    /// What is known of a pool.
    Pool(Weak<dyn PoolListener>),
    /// The replies that callers wait for.
    Replies(Arc<Mailbox>),
    /// A task that any message wakes.
    Wake(Arc<Notify>),
}

impl Subscriber {
    fn lost(&self) {
        match self {
            Self::Map(listener) => listener.upgrade().iter().for_each(|listener| listener.lost()),
            Self::Stream(listener) => listener.upgrade().iter().for_each(|listener| listener.lost()),
            Self::Replies(mailbox) => mailbox.abandon(),
            Self::Pool(_) | Self::Wake(_) => {}
        }
    }

    fn restored(&self) {
        match self {
            Self::Map(listener) => listener.upgrade().iter().for_each(|listener| listener.restored()),
            Self::Stream(listener) => listener.upgrade().iter().for_each(|listener| listener.restored()),
            Self::Pool(listener) => listener.upgrade().iter().for_each(|listener| listener.restored()),
            Self::Replies(_) | Self::Wake(_) => {}
        }
    }
}

/// A subscriber, with its number among all that were ever added.
type Numbered = (u64, Subscriber);

/// What something that the server has said is.
pub(crate) enum Received {
    /// A message, which subscribers have got.
    Message,
    /// That a channel is subscribed to, or is not any more.
    Confirmation,
    /// The answer to a command.
    Answer(Value),
}

/// A channel that is wanted.
#[derive(Default)]
struct Channel {
    slot: Slot,
    subscribers: Vec<Numbered>,
    /// The connection on which the server has confirmed it.
    connection: Option<u64>,
    /// Whether a server has ever confirmed it.
    was_active: bool,
}

/// The subscribers of each channel of a client.
#[derive(Default)]
pub(crate) struct Router {
    channels: RwLock<BTreeMap<Vec<u8>, Channel>>,
    /// Keeps the order in which subscribers hear that a channel is lost and restored.
    telling: Mutex<()>,
    /// Numbers subscribers and connections.
    counter: AtomicU64,
}

impl Router {
    /// Adds a subscriber to a channel; the number takes it out again.
    pub(crate) fn add(&self, channel: &[u8], slot: Slot, subscriber: Subscriber) -> u64 {
        let (number, new) = (self.next_number(), || Channel { slot, ..Channel::default() });
        self.channels
            .write()
            .entry(channel.to_vec())
            .or_insert_with(new)
            .subscribers
            .push((number, subscriber));
        number
    }

    fn next_number(&self) -> u64 {
        self.counter.fetch_add(1, Ordering::Relaxed) + 1
    }

    pub(crate) fn remove(&self, channel: &[u8], number: u64) {
        let mut channels = self.channels.write();
        if let Some(Channel { subscribers: hearing, .. }) = channels.get_mut(channel) {
            hearing.retain(|(other, _)| *other != number);
            if hearing.is_empty() {
                channels.remove(channel);
            }
        }
    }

    /// Whether a channel has subscribers.
    pub(crate) fn hears(&self, channel: &[u8]) -> bool {
        self.channels.read().contains_key(channel)
    }

    /// Whether the messages of a channel arrive.
    pub(crate) fn is_active(&self, channel: &[u8]) -> bool {
        self.channels.read().get(channel).is_some_and(|channel| channel.connection.is_some())
    }

    pub(crate) fn slots(&self) -> BTreeSet<Slot> {
        self.channels.read().values().map(|channel| channel.slot).collect()
    }

    /// The channels that are not active on this connection.
    pub(crate) fn missing_on(&self, connection: u64) -> Vec<(Slot, Vec<u8>)> {
        let channels = self.channels.read();
        let missing = channels.iter().filter(|(_, channel)| channel.connection != Some(connection));
        missing.map(|(name, channel)| (channel.slot, name.clone())).collect()
    }

    /// Ends the active channels for which this holds, by their slot and their connection.
    pub(crate) fn lose(&self, is_lost: impl Fn(Slot, u64) -> bool) {
        let (_guard, mut lost) = (self.telling.lock(), Vec::new());
        for channel in self.channels.write().values_mut() {
            if channel.connection.take_if(|connection| is_lost(channel.slot, *connection)).is_some() {
                lost.extend_from_slice(&channel.subscribers);
            }
        }
        lost.iter().for_each(|(_, subscriber)| subscriber.lost());
    }

    /// Changes a channel, and tells its subscribers if `change` returns true. Returns whether it did.
    fn update(&self, name: &[u8], change: impl FnOnce(&mut Channel) -> bool, tell: fn(&Subscriber)) -> bool {
        let _guard = self.telling.lock();
        let told = self
            .channels
            .write()
            .get_mut(name)
            .and_then(|channel| change(channel).then(|| channel.subscribers.clone()));
        told.iter().flatten().for_each(|(_, subscriber)| tell(subscriber));
        told.is_some()
    }
}

/// What one connection is pushed.
pub(crate) struct Inbox {
    router: Arc<Router>,
    pub(crate) connection: u64,
    pub(crate) unsubscribed: Notify,
    /// The channel and the head of a batch whose events are the next message.
    begun: Mutex<Option<(Vec<u8>, Bytes)>>,
}

impl Inbox {
    pub(crate) fn new(router: Arc<Router>) -> Self {
        Self {
            connection: router.next_number(),
            router,
            unsubscribed: Notify::new(),
            begun: Mutex::default(),
        }
    }

    /// The connection is lost, and with it what was on its way.
    pub(crate) fn lost(&self) {
        self.router.lose(|_, connection| connection == self.connection);
    }

    /// Hands a message to the listeners of its channel; what is somebody's answer comes back.
    pub(crate) fn hear(&self, value: Value) -> Received {
        let Value::Push(parts) = value else { return Received::Answer(value) };
        let [Value::Text(kind), Value::Text(channel), rest] = &parts[..] else { return Received::Message };
        match (&kind[..], rest) {
            (b"message" | b"smessage", Value::Text(payload)) => self.message(channel, payload),
            (b"subscribe" | b"ssubscribe", _) => {
                let is_back = |channel: &mut Channel| {
                    channel.connection.replace(self.connection) != Some(self.connection)
                        && std::mem::replace(&mut channel.was_active, true)
                };
                self.router.update(channel, is_back, Subscriber::restored);
                return Received::Confirmation;
            }
            (b"unsubscribe" | b"sunsubscribe", _) => {
                let ends =
                    |channel: &mut Channel| channel.connection.take_if(|on| *on == self.connection).is_some();
                if self.router.update(channel, ends, Subscriber::lost) {
                    self.unsubscribed.notify_one();
                }
                // See `Expects::Pong`.
                if kind == "unsubscribe" {
                    return Received::Confirmation;
                }
            }
            _ => {}
        }
        Received::Message
    }

    fn message(&self, channel: &[u8], payload: &Bytes) {
        let (mut maps, mut streams, mut pools) = (Vec::new(), Vec::new(), Vec::new());
        // A former primary may still send messages, of a history that is lost.
        let is_current = |found: &&Channel| found.connection == Some(self.connection);
        for (_, subscriber) in self
            .router
            .channels
            .read()
            .get(channel)
            .filter(is_current)
            .iter()
            .flat_map(|found| &found.subscribers)
        {
            match subscriber {
                Subscriber::Wake(task) => task.notify_one(),
                Subscriber::Map(listener) => maps.extend(listener.upgrade()),
                Subscriber::Stream(listener) => streams.extend(listener.upgrade()),
                Subscriber::Pool(listener) => pools.extend(listener.upgrade()),
                Subscriber::Replies(mailbox) => {
                    if let Some(number) = payload.first_chunk() {
                        mailbox.deliver(u64::from_be_bytes(*number), payload.slice(8..));
                    }
                }
            }
        }
        let told = match (maps.is_empty(), streams.is_empty()) {
            (false, _) => tell_maps(&maps, payload),
            (true, false) => self.tell_streams(&streams, channel, payload),
            (true, true) if !pools.is_empty() => tell_pools(&pools, payload.clone()),
            (true, true) => Ok(()),
        };
        if let Err(error) = told {
            // The message is not ours, or was damaged: the log says what is true.
            ponos_engine::log!(warn, channel = %String::from_utf8_lossy(channel), %error, "bad message");
            maps.iter().for_each(|listener| listener.restored());
            streams.iter().for_each(|listener| listener.restored());
            pools.iter().for_each(|listener| listener.restored());
        }
    }

    fn tell_streams(
        &self,
        listeners: &[Arc<dyn StreamListener>],
        channel: &[u8],
        payload: &Bytes,
    ) -> Result<()> {
        let begun = self.begun.lock().take().filter(|(begun, _)| begun == channel);
        if let Some((_, head)) = begun {
            return codec::message::tell_batch(listeners, &head, payload);
        }
        if records::batch::is_head(payload) {
            *self.begun.lock() = Some((channel.to_vec(), payload.clone()));
            return Ok(());
        }
        codec::message::tell(listeners, payload)
    }
}

fn tell_pools(listeners: &[Arc<dyn PoolListener>], mut notices: Bytes) -> Result<()> {
    while !notices.is_empty() {
        let notice = Notice::read(&mut notices).ok_or_else(|| records::corrupt("no notice of a pool"))?;
        listeners.iter().for_each(|listener| listener.notice(&notice));
    }
    Ok(())
}

fn tell_maps(listeners: &[Arc<dyn MapListener>], payload: &Bytes) -> Result<()> {
    if let Some(position) = records::map::announced(payload) {
        listeners.iter().for_each(|listener| listener.reached(position));
        return Ok(());
    }
    let known = records::map::decode_head(payload);
    if known
        .is_some_and(|(first, id, count)| listeners.iter().all(|listener| listener.knows(first, id, count)))
    {
        return Ok(()); // mostly the client's own writes, whose answers were faster
    }
    let batch = records::map::decode_message(payload, Keep::Values)?;
    listeners.iter().for_each(|listener| listener.batch(&batch, Source::Push));
    Ok(())
}

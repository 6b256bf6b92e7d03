//! What the server pushes: published messages on their way to the sinks of maps and streams.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};

use bytes::Bytes;
use parking_lot::{Mutex, RwLock};

use crate::engine::pool::PoolSink;
use crate::engine::redis::codec;
use crate::engine::redis::codec::map::Keep;
use crate::engine::redis::resp::Value;
use crate::engine::reply::Mailbox;
use crate::engine::stream::StreamSink;
use crate::engine::{Sink, Source};
use crate::error::Result;
use crate::model::pool::command::Notice;
use crate::model::pool::wire::Wire;

/// A subscriber of a channel.
#[derive(Clone)]
pub(in crate::engine::redis) enum Subscriber {
    /// A map's copy.
    Map(Weak<dyn Sink>),
    /// What is known of a stream.
    Stream(Weak<dyn StreamSink>),
    /// What is known of a pool.
    Pool(Weak<dyn PoolSink>),
    /// The replies that callers wait for.
    Replies(Arc<Mailbox>),
}

impl Subscriber {
    pub(in crate::engine::redis) fn lost(&self) {
        match self {
            Self::Map(sink) => sink.upgrade().iter().for_each(|sink| sink.lost()),
            Self::Stream(sink) => sink.upgrade().iter().for_each(|sink| sink.lost()),
            Self::Pool(_) | Self::Replies(_) => {}
        }
    }

    pub(in crate::engine::redis) fn restored(&self) {
        match self {
            Self::Map(sink) => sink.upgrade().iter().for_each(|sink| sink.restored()),
            Self::Stream(sink) => sink.upgrade().iter().for_each(|sink| sink.restored()),
            Self::Pool(sink) => sink.upgrade().iter().for_each(|sink| sink.restored()),
            Self::Replies(_) => {} // its callers give up by themselves
        }
    }
}

/// A subscriber, with its number among all that were ever added.
type Numbered = (u64, Subscriber);

/// What something that the server has said is.
pub(in crate::engine::redis) enum Received {
    /// A message, which subscribers have got.
    Message,
    /// That a channel is subscribed to, or is not any more.
    Confirmation,
    /// The answer to a command.
    Answer(Value),
}

/// The subscribers of each channel.
#[derive(Default)]
pub(in crate::engine::redis) struct Router {
    subscribers: RwLock<BTreeMap<Vec<u8>, Vec<Numbered>>>,
    /// The channel and the head of a batch whose events are the next message.
    begun: Mutex<Option<(Vec<u8>, Bytes)>>,
    added: AtomicU64,
}

impl Router {
    /// Adds a subscriber to a channel; the number takes it out again.
    pub(in crate::engine::redis) fn add(&self, channel: &[u8], subscriber: Subscriber) -> u64 {
        let number = self.added.fetch_add(1, Ordering::Relaxed);
        self.subscribers.write().entry(channel.to_vec()).or_default().push((number, subscriber));
        number
    }

    pub(in crate::engine::redis) fn remove(&self, channel: &[u8], number: u64) {
        let mut subscribers = self.subscribers.write();
        if let Some(hearing) = subscribers.get_mut(channel) {
            hearing.retain(|(other, _)| *other != number);
            if hearing.is_empty() {
                subscribers.remove(channel);
            }
        }
    }

    /// Whether a channel has subscribers.
    pub(in crate::engine::redis) fn hears(&self, channel: &[u8]) -> bool {
        self.subscribers.read().contains_key(channel)
    }

    pub(in crate::engine::redis) fn channels(&self) -> Vec<Vec<u8>> {
        self.subscribers.read().keys().cloned().collect()
    }

    /// Calls `tell` for each subscriber.
    pub(in crate::engine::redis) fn each(&self, tell: impl Fn(&Subscriber)) {
        let subscribers: Vec<Subscriber> =
            self.subscribers.read().values().flatten().map(|(_, subscriber)| subscriber.clone()).collect();
        subscribers.iter().for_each(tell);
    }

    /// The connection is lost, and with it what was on its way.
    pub(in crate::engine::redis) fn lost(&self) {
        *self.begun.lock() = None;
        self.each(Subscriber::lost);
    }

    /// Hands a message to the sinks of its channel; what is somebody's answer comes back.
    pub(in crate::engine::redis) fn hear(&self, value: Value) -> Received {
        let Value::Push(parts) = value else { return Received::Answer(value) };
        match &parts[..] {
            [Value::Text(kind), Value::Text(channel), Value::Text(payload)] if kind == "message" => {
                self.message(channel, payload);
                Received::Message
            }
            [Value::Text(kind), ..] if kind == "subscribe" || kind == "unsubscribe" => Received::Confirmation,
            _ => Received::Message,
        }
    }

    fn message(&self, channel: &[u8], payload: &Bytes) {
        let (mut maps, mut streams, mut pools) = (Vec::new(), Vec::new(), Vec::new());
        for (_, subscriber) in self.subscribers.read().get(channel).into_iter().flatten() {
            match subscriber {
                Subscriber::Map(sink) => maps.extend(sink.upgrade()),
                Subscriber::Stream(sink) => streams.extend(sink.upgrade()),
                Subscriber::Pool(sink) => pools.extend(sink.upgrade()),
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
            tracing::warn!(channel = %String::from_utf8_lossy(channel), %error, "bad message");
            maps.iter().for_each(|sink| sink.restored());
            streams.iter().for_each(|sink| sink.restored());
            pools.iter().for_each(|sink| sink.restored());
        }
    }

    fn tell_streams(&self, sinks: &[Arc<dyn StreamSink>], channel: &[u8], payload: &Bytes) -> Result<()> {
        let begun = self.begun.lock().take().filter(|(begun, _)| begun == channel);
        if let Some((_, head)) = begun {
            return codec::message::tell_batch(sinks, &head, payload);
        }
        if codec::message::is_head(payload) {
            *self.begun.lock() = Some((channel.to_vec(), payload.clone()));
            return Ok(());
        }
        codec::message::tell(sinks, payload)
    }
}

fn tell_pools(sinks: &[Arc<dyn PoolSink>], mut notices: Bytes) -> Result<()> {
    while !notices.is_empty() {
        let notice =
            Notice::read(&mut notices).ok_or_else(|| codec::message::corrupt("no notice of a pool"))?;
        sinks.iter().for_each(|sink| sink.notice(&notice));
    }
    Ok(())
}

fn tell_maps(sinks: &[Arc<dyn Sink>], payload: &Bytes) -> Result<()> {
    if let Some(position) = codec::map::announced(payload) {
        sinks.iter().for_each(|sink| sink.reached(position));
        return Ok(());
    }
    let known = codec::map::decode_head(payload);
    if known.is_some_and(|(first, id, count)| sinks.iter().all(|sink| sink.knows(first, id, count))) {
        return Ok(()); // mostly the client's own writes, whose answers were faster
    }
    let batch = codec::map::decode_message(payload, Keep::Values)?;
    sinks.iter().for_each(|sink| sink.batch(&batch, Source::Push));
    Ok(())
}

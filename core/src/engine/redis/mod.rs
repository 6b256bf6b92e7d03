//! The Redis engine: maps on one server, Redis 7.0 or newer.
//!
//! A map is three names in one hash slot: a hash of entries (each with its revision), a capped stream of changes
//! whose ids are `generation-revision`, and a channel. One script call decides and applies a batch of writes,
//! appends it to the log and publishes it. Replicas subscribe to the channel, and repair what they missed from the log.
//! No `KEYS`, no `CONFIG`: a user with `~prefix* &prefix* +@all -@dangerous -@admin` is enough.
//!
//! [`connection`] keeps two connections, which all calls of a client share, and hands out what the server publishes. `batcher`
//! joins requests for one object into one call; `map` and `stream` say what such a call carries and what its answer means;
//! `script` and `lua/` are what the server does.

mod answers;
mod args;
mod batcher;
mod caller_count;
mod codec;
pub mod connection;
mod constants;
mod map;
mod names;
mod paging;
mod pool;
mod resp;
mod room;
mod script;
mod step;
mod stream;

#[cfg(test)]
mod time_tests;

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::{OnceCell, oneshot};

use super::pool::{PoolEngine, PoolId, PoolSink};
use super::{Engine, MapEngine, MapId, Reply, Sink};
use crate::engine::ClientStatus;
use crate::engine::reply::{Address, Mailbox};
use crate::engine::step::{Outcome, Step};
use crate::engine::stream::{StreamEngine, StreamId, StreamSink};
use crate::error::{Error, Result};
use crate::model::stream::group::ConsumerId;
use crate::time;
use crate::url::{RedisUrl, Settings};
use batcher::Batcher;
use connection::dial::{Dial, Tcp};
use connection::link::{Link, Subscription};
use connection::login::Login;
use connection::probe;
use connection::pubsub::Subscriber;
use map::RedisMap;
use map::writes::Writes;
use names::Place;
use pool::RedisPool;
use resp::Value;
use stream::heartbeat::Heartbeat;
use stream::{RedisGroup, RedisStream};

/// The Redis engine.
pub struct Redis {
    link: Arc<Link>,
    place: Place,
    log_len: u64,
    max_value: usize,
    heartbeat: Arc<Heartbeat>,
    groups: Groups,
    replies: Arc<Mailbox>,
    /// The channel of this client's replies, and its subscription.
    mailbox: String,
    listening: OnceCell<Subscription>,
}

/// The consumers of a client, by their names in their groups.
type Groups = Arc<Mutex<HashMap<ConsumerId, Weak<RedisGroup>>>>;

impl std::fmt::Debug for Redis {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Redis({:?})", self.place)
    }
}

impl Redis {
    /// Connects to the server that `url` names.
    ///
    /// # Errors
    /// `Invalid` for a refused login, bad certificates, a server that lacks a command or that evicts any key;
    /// `Unavailable` or `Timeout` if it does not answer.
    pub async fn open(url: &RedisUrl, settings: &Settings) -> Result<Self> {
        Self::open_by(url, settings, Arc::new(Tcp)).await
    }

    /// As [`Redis::open`], over connections that `dial` makes.
    ///
    /// # Errors
    /// As [`Redis::open`].
    pub async fn open_by(url: &RedisUrl, settings: &Settings, dial: Arc<dyn Dial>) -> Result<Self> {
        let link = Link::new(url, settings.callers, dial)?;
        let (log_len, max_value) = (settings.log_len, settings.max_value);
        let place = Place { prefix: url.prefix.clone(), database: url.database };
        let heartbeat = Heartbeat::begin(&link);
        let mailbox = format!("{}r:{:016x}", place.prefix, time::random_u64());
        let (groups, replies, listening) = (Groups::default(), Arc::default(), OnceCell::new());
        // Dropped at any moment from here on, it takes its connections along.
        let redis = Self { link, place, log_len, max_value, heartbeat, groups, replies, mailbox, listening };
        let deadline = time::now() + url.connect_timeout;
        let opening = async {
            redis.link.open(deadline).await?;
            probe::server(&redis.link, &redis.place).await
        };
        time::within(deadline, "connecting", opening).await?;
        Ok(redis)
    }

    async fn attach(&self, id: MapId, sink: Weak<dyn Sink>) -> Result<Arc<dyn MapEngine>> {
        let keys = self.place.map(&id);
        let (rights, subscribed) = tokio::join!(
            probe::map(&self.link, &keys),
            self.link.subscribe(&keys.channel, Subscriber::Map(sink.clone())),
        );
        rights?; // it names what lacks, also for the subscription
        let subscription = subscribed?;
        let writes = Writes::new(self.link.clone(), sink, keys, &id.codec, self.log_len, self.max_value);
        let batcher = Batcher::new(self.link.clone(), writes);
        Ok(Arc::new(RedisMap::new(self.link.clone(), &id.name, batcher, subscription)))
    }

    async fn attach_stream(&self, id: StreamId, sink: Weak<dyn StreamSink>) -> Result<Arc<dyn StreamEngine>> {
        let keys = self.place.stream(&id);
        probe::stream(&self.link, &keys).await?;
        let (link, heartbeat, groups) = (self.link.clone(), self.heartbeat.clone(), self.groups.clone());
        Ok(Arc::new(RedisStream::new(link, heartbeat, keys, sink, groups)))
    }
}

impl Drop for Redis {
    /// The supervisors hold the link: without this a client that is dropped unclosed would stay connected.
    fn drop(&mut self) {
        self.link.tasks.stop();
    }
}

impl Engine for Redis {
    fn now(&self) -> u64 {
        self.link.now()
    }

    fn map(&self, id: MapId, sink: Weak<dyn Sink>) -> Reply<'_, Arc<dyn MapEngine>> {
        Box::pin(self.attach(id, sink))
    }

    fn stream(&self, id: StreamId, sink: Weak<dyn StreamSink>) -> Reply<'_, Arc<dyn StreamEngine>> {
        Box::pin(self.attach_stream(id, sink))
    }

    fn pool(&self, id: PoolId, sink: Weak<dyn PoolSink>) -> Reply<'_, Arc<dyn PoolEngine>> {
        Box::pin(async move {
            let keys = self.place.pool(&id);
            probe::pool(&self.link, &keys).await?;
            Ok(Arc::new(RedisPool::new(self.link.clone(), keys, sink)) as Arc<dyn PoolEngine>)
        })
    }

    fn step(&self, step: Step) -> Reply<'_, Outcome> {
        Box::pin(async move { self.do_step(&step).await })
    }

    fn listen(&self, waits: oneshot::Sender<Bytes>) -> Reply<'_, Address> {
        Box::pin(async {
            let open = || async {
                let subscriber = Subscriber::Replies(self.replies.clone());
                self.link.subscribe(self.mailbox.as_bytes(), subscriber).await
            };
            // Once for the client, when it asks for the first time.
            self.listening.get_or_try_init(open).await?;
            Ok(self.replies.address(&self.mailbox, waits))
        })
    }

    fn reply(&self, address: String, reply: Bytes) -> Reply<'_, bool> {
        Box::pin(async move {
            let Some((mailbox, number)) =
                Address::parse(&address).filter(|(name, _)| name.starts_with(&self.place.prefix))
            else {
                return Err(Error::invalid(format!(
                    "{address:?} is no address of a client with this prefix"
                )));
            };
            let mut publish = redis::cmd("PUBLISH");
            publish.arg(mailbox).arg([&number.to_be_bytes(), &reply[..]].concat());
            Ok(matches!(self.link.call(publish).await?, Value::Int(1..)))
        })
    }

    fn ping(&self) -> Reply<'_, ()> {
        Box::pin(async { self.link.call(redis::cmd("PING")).await.map(drop) })
    }

    fn authenticate(&self, user: String, password: String) -> Reply<'_, ()> {
        Box::pin(self.link.authenticate(Login { user: Some(user), password }))
    }

    fn status(&self) -> ClientStatus {
        self.link.status()
    }

    fn status_after(&self, known: ClientStatus) -> Reply<'_, ()> {
        Box::pin(async move {
            self.link.status_after(known).await;
            Ok(())
        })
    }

    fn close(&self) -> Reply<'_, ()> {
        Box::pin(async {
            self.link.close().await;
            Ok(())
        })
    }
}

/// The scripts that this engine has a server run, by their names.
#[must_use]
pub fn scripts() -> Vec<(&'static str, String)> {
    script::all()
}

//! The Redis engine: Redis 7.0 or newer or Valkey, as one server, behind Sentinel, or as a Cluster.
//!
//! A map is three names in one hash slot: a hash of entries (each with its revision), a capped stream of changes
//! whose ids are `generation-revision`, and a channel. One script call decides and applies a batch of writes,
//! appends it to the log and publishes it. Replicas subscribe to the channel, and repair what they missed from the log.
//! No `KEYS`, `CONFIG` or `CLIENT`: a user with `~prefix* &prefix* +@all -@dangerous +info` is enough.
//!
//! [`connection`] keeps two connections to each primary, which all calls of a client share, and hands out what the server publishes. `batcher`
//! joins requests for one object into one call; `map` and `stream` say what such a call carries and what its answer means;
//! `script` and `lua/` are what the server does.

mod answers;
mod args;
mod backpressure;
mod batcher;
mod caller_count;
mod codec;
pub mod connection;
mod constants;
mod expiry;
mod fence;
mod findings;
mod library;
mod losses;
mod map;
mod names;
mod pages;
mod paging;
mod pool;
mod resp;
mod script;
mod step;
mod stream;
mod transfer;

use std::collections::HashMap;
use std::io;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_base::time;
use ponos_base::url::{Deployment, EngineUrl, OpenOptions, Settings};
use ponos_engine::export;
use ponos_engine::export::scopes::{Scopes, Source, Target};
use ponos_engine::pool::{PoolEngine, PoolId, PoolListener};
use ponos_engine::reply::{Address, Mailbox};
use ponos_engine::step::{Outcome, Step};
use ponos_engine::stream::{StreamEngine, StreamId, StreamListener};
use ponos_engine::{Alarm, Engine, MapEngine, MapId, MapListener, Reply};
use ponos_engine::{
    ClientStatus, Durability, Finding, ImportOptions, Listing, ObjectInfo, ObjectKind, Transfer, paged,
};
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, quoted};
use ponos_model::policy::{Policy, PolicyRecord};
use ponos_model::stream::group::ConsumerId;
use ponos_model::topology::Slot;
use ponos_pool_model::pool::store::Table;
use ponos_store::object::Object;
use tokio::sync::oneshot;

use batcher::Batcher;
use connection::link::Link;
use connection::login::Login;
use connection::open::{self, Opened};
use connection::probe;
use connection::servers::Servers;
use connection::socket::dial::{Dial, Tcp};
use connection::socket::pubsub::Subscriber;
use connection::subscriptions::Subscription;
use losses::{Keys, Ledger, Receipt};
use map::RedisMap;
use map::writes::Writes;
use names::Namespace;
use pool::RedisPool;
use pool::commands::Commands;
use stream::heartbeat::Heartbeat;
use stream::{RedisGroup, RedisStream};
use transfer::ScopeKeys;

const LOG_TARGET: &str = "ponos::engine::redis";

/// The Redis engine.
pub struct Redis {
    opened: Opened,
    namespace: Namespace,
    log_len: u64,
    max_value: usize,
    /// One for each slot that has had a stream.
    heartbeats: Mutex<HashMap<Slot, Arc<Heartbeat>>>,
    groups: Groups,
    ledger: Arc<Ledger>,
    /// One for each slot in which this client has sent a request.
    replies: Mutex<HashMap<Slot, Arc<Replies>>>,
}

/// Where the replies to this client's requests arrive.
struct Replies {
    mailbox: Arc<Mailbox>,
    channel: String,
    subscription: Subscription,
}

/// The consumers of a client, by their names in their groups.
type Groups = Arc<Mutex<HashMap<ConsumerId, Weak<RedisGroup>>>>;

impl std::fmt::Debug for Redis {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Redis({:?})", self.namespace)
    }
}

impl Redis {
    /// Connects to the server that `url` names.
    ///
    /// # Errors
    /// `Invalid` for a refused login, bad certificates, a server that lacks a command or that evicts any key;
    /// `Unavailable` or `Timeout` if it does not answer.
    pub async fn open(url: &str) -> Result<Self> {
        let (settings, deployment) = Settings::with_deployment(url, &OpenOptions::default())?;
        Self::connect(&settings, deployment, None).await
    }

    /// As [`Redis::open`]; `dial` makes the connections in place of TCP.
    #[boxed]
    #[doc(hidden)]
    pub async fn connect(
        settings: &Settings,
        deployment: Deployment,
        dial: Option<Arc<dyn Dial>>,
    ) -> Result<Self> {
        let EngineUrl::Redis(url) = &settings.engine else {
            return Err(Error::invalid("the url names no Redis server"));
        };
        let tcp = Tcp { tls_name: deployment.tls_name.clone(), verifies: !deployment.skips_verify };
        let opened = open::open(url, deployment, settings, dial.unwrap_or_else(|| Arc::new(tcp))).await;
        let opened = opened.map_err(|error| error.with_maybe_applied(false))?;
        let namespace = Namespace { prefix: url.prefix.clone(), database: url.database };
        let (heartbeats, groups, replies) = Default::default();
        Ok(Self {
            ledger: Ledger::start(&opened.0),
            opened,
            namespace,
            log_len: settings.log_len,
            max_value: settings.max_value,
            heartbeats,
            groups,
            replies,
        })
    }

    /// Advances this client's estimate of the server's clock.
    #[cfg(feature = "testkit")]
    #[doc(hidden)]
    pub fn advance_clock(&self, milliseconds: i64) {
        self.servers().clock.pass(milliseconds);
    }

    const fn servers(&self) -> &Arc<Servers> {
        &self.opened.0
    }

    fn link(&self, scope: &str) -> Arc<Link> {
        Link::new(self.servers(), self.namespace.spare_key(scope).into())
    }

    fn map_receipt(&self, id: &MapId) -> Arc<Receipt> {
        let object = ObjectInfo::new(&id.scope, &id.name, ObjectKind::Map);
        self.ledger.receipt(object, || (self.link(&id.scope), Keys::Map(self.namespace.map(id))))
    }

    fn stream_receipt(&self, id: &StreamId) -> Arc<Receipt> {
        let object = ObjectInfo::new(&id.scope, &id.name, ObjectKind::Stream);
        self.ledger.receipt(object, || (self.link(&id.scope), Keys::Stream(self.namespace.stream(id).into())))
    }

    fn pool_receipt(&self, id: &PoolId) -> Arc<Receipt> {
        let object = ObjectInfo::new(&id.scope, &id.name, ObjectKind::Pool);
        let records = || self.namespace.pool(id).table(Table::Records).clone();
        self.ledger.receipt(object, || (self.link(&id.scope), Keys::Pool(records())))
    }

    fn new_pool(
        &self,
        id: &PoolId,
        listener: Weak<dyn PoolListener>,
        takes_pushes: bool,
    ) -> Arc<dyn PoolEngine> {
        let (link, keys) = (self.link(&id.scope), self.namespace.pool(id));
        let takes_pushes = takes_pushes && link.allows_pushes();
        Arc::new(RedisPool::new(
            Commands { link, keys, receipt: self.pool_receipt(id), takes_pushes },
            listener,
        ))
    }

    /// With shards, replies go through that of their scope: they do not depend on a second one.
    fn replies(&self, scope: &str) -> Arc<Replies> {
        let link = self.link(scope);
        let new = || {
            let channel =
                self.namespace.replies(self.servers().is_sharded().then_some(scope), time::random_u64());
            let mailbox = Arc::<Mailbox>::default();
            let subscription = link.subscription(channel.as_bytes(), Subscriber::Replies(mailbox.clone()));
            Arc::new(Replies { mailbox, channel, subscription })
        };
        self.replies.lock().entry(link.slot).or_insert_with(new).clone()
    }

    #[boxed]
    async fn attach(&self, id: MapId, listener: Weak<dyn MapListener>) -> Result<Arc<dyn MapEngine>> {
        let (link, keys) = (self.link(&id.scope), self.namespace.map(&id));
        let (rights, subscribed) = tokio::join!(
            probe::map(&link, &keys),
            link.subscribe(&keys.channel, Subscriber::Map(listener.clone())),
        );
        rights?; // it names what lacks, also for the subscription
        // A single write, without a replica, does not depend on the channel.
        let subscription = (listener.strong_count() > 0).then_some(subscribed).transpose()?;
        Ok(self.new_map(&id, listener, subscription))
    }

    fn new_map(
        &self,
        id: &MapId,
        listener: Weak<dyn MapListener>,
        subscription: Option<Subscription>,
    ) -> Arc<dyn MapEngine> {
        let (link, keys) = (self.link(&id.scope), self.namespace.map(id));
        let writes = Writes::new(
            link.clone(),
            listener,
            keys,
            self.map_receipt(id),
            &id.codec,
            self.log_len,
            self.max_value,
        );
        let batcher = Batcher::new(link.clone(), writes);
        Arc::new(RedisMap::new(link, &id.name, batcher, subscription))
    }

    fn scope_keys(&self, scope: &str) -> ScopeKeys {
        let prefix = format!("{}{{{scope}}}:", self.namespace.prefix);
        ScopeKeys { link: self.link(scope).pinned(), scope: scope.to_owned(), prefix }
    }

    async fn attach_stream(
        &self,
        id: StreamId,
        listener: Weak<dyn StreamListener>,
    ) -> Result<Arc<dyn StreamEngine>> {
        probe::stream(&self.link(&id.scope), &self.namespace.stream(&id)).await?;
        Ok(Arc::new(self.new_stream(&id, listener)))
    }

    fn new_stream(&self, id: &StreamId, listener: Weak<dyn StreamListener>) -> RedisStream {
        let (link, keys) = (self.link(&id.scope), self.namespace.stream(id));
        let heartbeat =
            self.heartbeats.lock().entry(link.slot).or_insert_with(|| Heartbeat::begin(&link)).clone();
        RedisStream::new(link, heartbeat, keys, self.stream_receipt(id), listener, self.groups.clone())
    }
}

impl Scopes for Redis {
    fn begin_export(&self, scope: String) -> Reply<'_, Box<dyn Source + '_>> {
        Box::pin(self.scope_keys(&scope).begin_export())
    }

    fn begin_import(&self, scope: String) -> Reply<'_, Box<dyn Target + '_>> {
        Box::pin(self.scope_keys(&scope).begin_import())
    }
}

impl Engine for Redis {
    fn now(&self) -> u64 {
        self.servers().clock.now()
    }

    fn clock_lead(&self, _wall: u64) -> u64 {
        self.servers().clock.lead()
    }

    fn map(&self, id: MapId, listener: Weak<dyn MapListener>) -> Reply<'_, Arc<dyn MapEngine>> {
        self.attach(id, listener)
    }

    fn stream(&self, id: StreamId, listener: Weak<dyn StreamListener>) -> Reply<'_, Arc<dyn StreamEngine>> {
        Box::pin(self.attach_stream(id, listener))
    }

    fn pool(&self, id: PoolId, listener: Weak<dyn PoolListener>) -> Reply<'_, Arc<dyn PoolEngine>> {
        Box::pin(async move {
            probe::pool(&self.link(&id.scope), &self.namespace.pool(&id)).await?;
            Ok(self.new_pool(&id, listener, true))
        })
    }

    fn inspect_pool(&self, id: PoolId, listener: Weak<dyn PoolListener>) -> Reply<'_, Arc<dyn PoolEngine>> {
        Box::pin(async move {
            pool::refuse_format_2(&self.link(&id.scope), &self.namespace.pool(&id)).await?;
            self.unchecked_pool(id, listener).await
        })
    }

    fn unchecked_pool(&self, id: PoolId, listener: Weak<dyn PoolListener>) -> Reply<'_, Arc<dyn PoolEngine>> {
        // These are the parts of a pool. A worker has one capacity for all of them, so it cannot offer that to each.
        Box::pin(std::future::ready(Ok(self.new_pool(&id, listener, false))))
    }

    fn step(&self, step: Step) -> Reply<'_, Outcome> {
        Box::pin(async move { self.do_step(&step).await })
    }

    fn maintain(&self, object: Object, named: Policy) -> Reply<'_, Option<u64>> {
        Box::pin(self.maintain_object(object, named))
    }

    fn policy(&self, object: Object) -> Reply<'_, PolicyRecord> {
        Box::pin(self.read_policy(object))
    }

    fn has_shards(&self) -> bool {
        true
    }

    fn is_cluster(&self) -> bool {
        self.servers().is_cluster()
    }

    fn has_costly_polls(&self) -> bool {
        true
    }

    fn next_alarm(&self) -> Reply<'_, Option<u64>> {
        Box::pin(self.first_alarm())
    }

    fn edit_alarms(&self, remove: Vec<Alarm>, add: Vec<Alarm>) -> Reply<'_, ()> {
        Box::pin(self.replace_alarms(remove, add))
    }

    fn take_alarms(&self, retry_at: u64) -> Reply<'_, Vec<Alarm>> {
        Box::pin(self.take_due_alarms(retry_at))
    }

    fn listen(&self, scope: &str, waits: oneshot::Sender<Bytes>) -> Reply<'_, Address> {
        let replies = self.replies(scope);
        Box::pin(async move {
            replies.subscription.activate().await?;
            Ok(replies.mailbox.address(&replies.channel, waits))
        })
    }

    fn reply(&self, address: String, reply: Bytes) -> Reply<'_, bool> {
        Box::pin(async move {
            let Some((mailbox, number)) =
                Address::parse(&address).filter(|(name, _)| name.starts_with(&self.namespace.prefix))
            else {
                return Err(Error::invalid(format!(
                    "{} is no address of a client with this prefix",
                    quoted(&address)
                )));
            };
            let link = Link::new(self.servers(), mailbox.to_owned().into());
            link.publish(mailbox.as_bytes(), &[&number.to_be_bytes(), &reply[..]].concat()).await
        })
    }

    fn ping(&self) -> Reply<'_, ()> {
        Box::pin(self.servers().ping())
    }

    fn durability(&self) -> Reply<'_, Durability> {
        Box::pin(self.servers().durability())
    }

    fn check(&self) -> Reply<'_, Vec<Finding>> {
        Box::pin(self.servers().check())
    }

    fn objects(&self) -> Reply<'_, Listing> {
        Box::pin(async {
            let prefix = format!("{}{{", self.namespace.prefix);
            let found = paged::consistent(|| self.servers().scan(&prefix)).await?;
            let heads = found
                .keys
                .iter()
                .filter_map(|key| key.split_once("}:"))
                .filter(|(_, key)| names::is_head(key));
            let mut listing = Listing::default();
            listing.objects = heads.filter_map(|(scope, key)| export::owner(scope, key)).collect();
            listing.unreachable = found.unreachable.iter().map(ToString::to_string).collect();
            Ok(listing)
        })
    }

    fn inspect_map(&self, id: MapId, listener: Weak<dyn MapListener>) -> Reply<'_, Arc<dyn MapEngine>> {
        Box::pin(async move { Ok(self.new_map(&id, listener, None)) })
    }

    fn inspect_stream(
        &self,
        id: StreamId,
        listener: Weak<dyn StreamListener>,
    ) -> Reply<'_, Arc<dyn StreamEngine>> {
        Box::pin(
            async move { Ok(Arc::new(self.new_stream(&id, listener).inspected()) as Arc<dyn StreamEngine>) },
        )
    }

    fn export<'a>(&'a self, scope: &'a str, file: &'a mut (dyn io::Write + Send)) -> Reply<'a, Transfer> {
        Box::pin(export::save(self, scope, self.has_shards(), file))
    }

    fn import<'a>(
        &'a self,
        scope: &'a str,
        file: &'a mut (dyn io::Read + Send),
        options: ImportOptions,
    ) -> Reply<'a, Transfer> {
        Box::pin(async move {
            let imported = export::restore(self, scope, file, &options, self.now()).await?;
            self.ledger.imported(&imported.objects);
            Ok(imported)
        })
    }

    fn losses(&self) -> Vec<(ObjectInfo, u64)> {
        self.ledger.losses()
    }

    fn authenticate(&self, user: String, password: String) -> Reply<'_, ()> {
        Box::pin(self.servers().authenticate(Login { user: Some(user), password }))
    }

    fn status(&self) -> ClientStatus {
        self.servers().status()
    }

    fn status_after(&self, known: ClientStatus) -> Reply<'_, ()> {
        Box::pin(async move {
            self.servers().until(|| self.status() != known).await;
            Ok(())
        })
    }

    fn close(&self) -> Reply<'_, ()> {
        Box::pin(async {
            // The last write of a program may be the one that meets a loss.
            tokio::select! {
                biased;
                () = self.ledger.check_doubted() => {}
                () = time::sleep(self.servers().timeout() / 10) => {}
            }
            self.servers().close().await;
            Ok(())
        })
    }
}

/// The scripts that this engine has a server run, by their names.
#[must_use]
pub fn scripts() -> Vec<(&'static str, String)> {
    script::all()
}

/// The name and the text of the library of Functions that it loads into a single server.
#[must_use]
pub fn library() -> (&'static str, &'static str) {
    let library = script::library(false);
    (&library.name, &library.text)
}

//! The engine of a [`Backend`]: each call becomes a command or a query of the machine in the crate `ponos-store`.

mod handle;
mod hub;
mod map;
mod pool;
mod server;
mod stream;
mod transfer;
mod upkeep;

use std::any::Any;
use std::future::ready;
use std::io;
use std::path::Path;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_base::rt::Tasks;
use ponos_base::time;
use ponos_model::error::{Error, Result};
use ponos_model::policy::{Policy, PolicyRecord};
use ponos_model::store_time;
use ponos_store::backend::{Backend, Subscriber};
use ponos_store::machine::requests::Request;
use ponos_store::machine::{Command, MapLimits, alarms, catalog};
use ponos_store::object::{Kind, Object};
use tokio::sync::oneshot;

pub use self::handle::Store;
pub use self::hub::Hub;
use self::hub::{Listener, parse_address};
pub use self::server::Server;
use super::crash_points::CrashPoints;
use super::pool::{PoolEngine, PoolId, PoolListener};
use super::reply::Address;
use super::step::{Outcome, Step};
use super::stream::{StreamEngine, StreamId, StreamListener};
use super::{
    Alarm, ClientStatus, Durability, Engine, Finding, ImportOptions, Listing, MapEngine, MapId, MapListener,
    ObjectInfo, Persistence, Reply, Statement, Transfer, export, finding, no_users, statement,
};

/// One client of a store.
pub struct StoredEngine {
    store: Store,
    limits: MapLimits,
    /// Whether other processes use the store too. Then consumers need leases.
    is_shared: bool,
    replays: bool,
    checks_replays: bool,
    crashes: bool,
    /// Something that the client keeps alive while it is open; absent once it is closed.
    open: Mutex<Option<Arc<dyn Any + Send + Sync>>>,
    upkeep: Option<Tasks>,
    server: Option<Arc<dyn Server>>,
}

impl StoredEngine {
    /// The client of a backend that other processes may use too. The backend has `hub` as its subscriber.
    #[must_use]
    pub fn new(backend: Arc<dyn Backend>, hub: Arc<Hub>, max_value: usize, log_len: u64) -> Self {
        Self::of(Arc::new(Store { backend, hub }), MapLimits { max_value, log_len }, true)
    }

    /// The client of a store in this process, which it keeps until it is closed.
    pub(super) fn embedded(store: Arc<Store>, max_value: usize, log_len: u64) -> Self {
        Self::of(store, MapLimits { max_value, log_len }, false)
    }

    fn of(store: Arc<Store>, limits: MapLimits, is_shared: bool) -> Self {
        let upkeep = Tasks::new().inspect(|tasks| tasks.spawn(upkeep::run(Store::clone(&store), is_shared)));
        Self {
            store: Store::clone(&store),
            limits,
            is_shared,
            replays: false,
            checks_replays: false,
            crashes: false,
            open: Mutex::new(Some(store)),
            upkeep,
            server: None,
        }
    }

    /// The same, if the backend's rows are on this server.
    #[must_use]
    pub fn on(self, server: Arc<dyn Server>) -> Self {
        Self { server: Some(server), ..self }
    }

    /// See [`Engine::replays`].
    #[doc(hidden)]
    pub const fn replaying(mut self, replays: bool) -> Self {
        self.replays = replays;
        self
    }

    /// See [`Engine::checks_replays`].
    #[doc(hidden)]
    pub const fn checking_replays(mut self, checks_replays: bool) -> Self {
        self.checks_replays = checks_replays;
        self
    }

    /// See [`Engine::crash_points`].
    #[doc(hidden)]
    pub const fn crashing(mut self, crashes: bool) -> Self {
        self.crashes = crashes;
        self
    }

    fn store(&self) -> Result<&Store> {
        let is_open = self.open.lock().is_some();
        is_open.then_some(&self.store).ok_or_else(|| Error::closed("the client is closed; open a new one"))
    }

    fn open_stream(
        &self,
        id: &StreamId,
        listener: Weak<dyn StreamListener>,
        renews: bool,
    ) -> Result<Arc<dyn StreamEngine>> {
        let object = Object::new(&id.scope, Kind::Stream, &id.name, &id.codec);
        let handle = self.store()?.open(object, Listener::Stream { subscriber: listener, listens: false });
        Ok(Arc::new(stream::StoredStream { handle, has_leases: self.is_shared, renews }))
    }

    async fn list(&self) -> Result<Listing> {
        let mut listing = Listing::default();
        let mut last: Option<Object> = None;
        loop {
            let mut page =
                self.store()?.read(move |tx| Ok(catalog::objects_after(tx, last.as_ref()))).await?;
            listing
                .objects
                .extend(page.iter().map(|object| export::info(object.scope(), object.kind(), object.name())));
            last = page.pop();
            if last.is_none() {
                return Ok(listing);
            }
        }
    }
}

impl Engine for StoredEngine {
    fn now(&self) -> u64 {
        self.store.backend.now()
    }

    fn clock_lead(&self, wall: u64) -> u64 {
        // The clock of a store in memory is monotonic, and so keeps its lead.
        if !self.is_shared {
            return time::set_back_ms();
        }
        let lead = self.store.backend.clock_lead();
        store_time::lead_after(lead, wall.saturating_sub(self.now().saturating_sub(lead)))
    }

    fn replays(&self) -> bool {
        self.replays
    }

    fn checks_replays(&self) -> bool {
        self.checks_replays
    }

    fn crash_points(&self) -> Option<&CrashPoints> {
        self.crashes.then_some(&self.store.hub.crash_points)
    }

    fn map(&self, id: MapId, listener: Weak<dyn MapListener>) -> Reply<'_, Arc<dyn MapEngine>> {
        let object = Object::new(&id.scope, Kind::Map, &id.name, &id.codec);
        Box::pin(ready(self.store().map(|store| {
            let handle = store.open(object, Listener::Map(listener));
            Arc::new(map::StoredMap { handle, limits: self.limits }) as Arc<dyn MapEngine>
        })))
    }

    fn stream(&self, id: StreamId, listener: Weak<dyn StreamListener>) -> Reply<'_, Arc<dyn StreamEngine>> {
        Box::pin(ready(self.open_stream(&id, listener, true)))
    }

    fn inspect_stream(
        &self,
        id: StreamId,
        listener: Weak<dyn StreamListener>,
    ) -> Reply<'_, Arc<dyn StreamEngine>> {
        Box::pin(ready(self.open_stream(&id, listener, false)))
    }

    fn pool(&self, id: PoolId, listener: Weak<dyn PoolListener>) -> Reply<'_, Arc<dyn PoolEngine>> {
        let object = Object::new(&id.scope, Kind::Pool, &id.name, "");
        Box::pin(ready(self.store().map(|store| {
            let handle = store.open(object, Listener::Pool { subscriber: listener, topics: Vec::new() });
            Arc::new(pool::StoredPool::new(handle)) as Arc<dyn PoolEngine>
        })))
    }

    fn step(&self, step: Step) -> Reply<'_, Outcome> {
        Box::pin(async move { self.store()?.apply(Command::Step(Box::new(step), self.limits)).await })
    }

    fn maintain(&self, object: Object, named: Policy) -> Reply<'_, Option<u64>> {
        self.store.apply(Command::Maintain(object, named))
    }

    fn policy(&self, object: Object) -> Reply<'_, PolicyRecord> {
        self.store.read(move |tx| ponos_store::machine::policy_of(tx, &object))
    }

    fn next_alarm(&self) -> Reply<'_, Option<u64>> {
        self.store.read(|tx| Ok(alarms::next(tx)))
    }

    fn edit_alarms(&self, remove: Vec<Alarm>, add: Vec<Alarm>) -> Reply<'_, ()> {
        self.store.apply(Command::EditAlarms { remove, add })
    }

    fn take_alarms(&self, retry_at: u64) -> Reply<'_, Vec<Alarm>> {
        self.store.apply(Command::TakeAlarms(retry_at))
    }

    fn lets_server_sleep(&self) -> bool {
        self.store.backend.is_remote() && !self.store.hub.is_listening()
    }

    fn listen(&self, _scope: &str, waits: oneshot::Sender<Bytes>) -> Reply<'_, Address> {
        Box::pin(ready(self.store().map(|store| {
            let address = store.hub.address(waits);
            store.backend.listen();
            address
        })))
    }

    fn reply(&self, address: String, reply: Bytes) -> Reply<'_, bool> {
        Box::pin(async move {
            let store = self.store()?;
            if let Some(was_awaited) = store.hub.deliver(&address, &reply) {
                return Ok(was_awaited);
            }
            let is_open = parse_address(&address).is_some_and(|(hub, _)| store.backend.has_subscriber(hub));
            if is_open {
                store.apply::<()>(Command::Reply(address, reply)).await?;
            }
            Ok(is_open)
        })
    }

    fn ping(&self) -> Reply<'_, ()> {
        self.store.apply(Command::Ping)
    }

    fn write_position(&self) -> Option<Reply<'_, u64>> {
        self.store.backend.write_position()
    }

    fn durability(&self) -> Reply<'_, Durability> {
        if let Some(server) = &self.server {
            return server.durability();
        }
        Box::pin(async {
            let persistence = match self.store.backend.disk().await? {
                None => Persistence::Off,
                Some(disk) if disk.flushes => Persistence::SyncedLog,
                Some(_) => Persistence::Log,
            };
            let eviction = Some("noeviction".to_owned());
            Ok(Durability { persistence, replicas: Some(0), confirmed_by: 0, eviction })
        })
    }

    fn check(&self) -> Reply<'_, Vec<Finding>> {
        if let Some(server) = &self.server {
            return server.check();
        }
        Box::pin(async {
            let Some(disk) = self.store.backend.disk().await? else { return Ok(Vec::new()) };
            Ok(finding::of_disk(&disk, self.ping().await.err()))
        })
    }

    fn objects(&self) -> Reply<'_, Listing> {
        Box::pin(self.list())
    }

    fn export<'a>(&'a self, scope: &'a str, file: &'a mut (dyn io::Write + Send)) -> Reply<'a, Transfer> {
        Box::pin(async move { export::save(self.store()?, scope, self.has_shards(), file).await })
    }

    fn import<'a>(
        &'a self,
        scope: &'a str,
        file: &'a mut (dyn io::Read + Send),
        options: ImportOptions,
    ) -> Reply<'a, Transfer> {
        Box::pin(async move { export::restore(self.store()?, scope, file, &options, self.now()).await })
    }

    fn backup<'a>(&'a self, file: &'a Path) -> Reply<'a, ()> {
        self.store.backend.backup(file)
    }

    fn statement(&self, request: &Request) -> Result<Statement> {
        self.server.as_ref().ok_or_else(statement::unsupported)?.statement(request)
    }

    fn losses(&self) -> Vec<(ObjectInfo, u64)> {
        let info = |(object, count): (Object, u64)| {
            (export::info(object.scope(), object.kind(), object.name()), count)
        };
        self.store.hub.losses().into_iter().filter(|_| self.is_shared).map(info).collect()
    }

    fn authenticate(&self, user: String, password: String) -> Reply<'_, ()> {
        Box::pin(async move { self.server.as_ref().ok_or_else(no_users)?.authenticate(user, password).await })
    }

    fn status(&self) -> ClientStatus {
        self.store.hub.health.status()
    }

    fn status_after(&self, known: ClientStatus) -> Reply<'_, ()> {
        Box::pin(async move {
            self.store.hub.health.status_after(known).await;
            Ok(())
        })
    }

    fn close(&self) -> Reply<'_, ()> {
        self.open.lock().take();
        Box::pin(async {
            if let Some(upkeep) = &self.upkeep {
                upkeep.stop_and_wait().await;
            }
            self.store.backend.close().await?;
            if let Some(server) = &self.server {
                server.close().await?;
            }
            Ok(())
        })
    }
}

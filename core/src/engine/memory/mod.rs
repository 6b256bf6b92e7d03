//! The embedded engine: maps and streams in this process, shared by every client that opens the same URL name.
//!
//! It runs the pure model under one lock a map, so it is also the reference that the other engines are
//! compared with. State lives until the last client of that name is closed, or dropped with all its handles, and in one
//! process: a forked child begins
//! with none, because what it inherits may be locked by a thread that it has not.

mod map;
mod pool;
mod step;
mod stream;

use std::collections::HashMap;
use std::future::ready;
use std::sync::{Arc, Weak};

use arc_swap::ArcSwapOption;
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::pool::{PoolEngine, PoolId, PoolSink};
use super::reply::{Address, Mailbox};
use super::step::{Outcome, Step};
use super::stream::{StreamEngine, StreamId, StreamSink};
use super::{
    Durability, Engine, Listing, MapEngine, MapId, ObjectInfo, ObjectKind, Persistence, Reply, Sink,
};
use crate::error::{Error, Result};
use crate::time;
use map::MapState;
use pool::PoolState;
use stream::StreamState;

static STORES: ArcSwapOption<Stores> = ArcSwapOption::const_empty();

/// The stores of one process, by name.
struct Stores {
    process: u32,
    named: Mutex<HashMap<String, Weak<Store>>>,
}

impl Stores {
    /// Those of this process: found without a lock, which a forked child might find taken for ever.
    fn of_this_process() -> Arc<Self> {
        let process = std::process::id();
        let ours = |stores: &Arc<Self>| stores.process == process;
        STORES.rcu(|stores| match stores {
            Some(stores) if ours(stores) => stores.clone(),
            // What the parent has is left as it is: to drop it would take its locks.
            other => {
                std::mem::forget(other.clone());
                Arc::new(Self { process, named: Mutex::default() })
            }
        });
        STORES.load_full().filter(ours).unwrap_or_else(Self::of_this_process)
    }
}

/// A scope and a name in it.
type ObjectName = (String, String);

/// An object as all who have it open share it.
type Shared<T> = Arc<Mutex<T>>;

/// Objects of one kind by their names.
type Objects<T> = Mutex<HashMap<ObjectName, Shared<T>>>;

/// The maps, streams and pools of one URL name.
#[derive(Debug, Default)]
struct Store {
    maps: Objects<MapState>,
    streams: Objects<StreamState>,
    pools: Objects<PoolState>,
    replies: Arc<Mailbox>,
    clock: Clock,
}

/// The clock of a store. It begins with the true time, however far earlier tests have moved the clock of the process.
#[derive(Clone, Copy, Debug)]
struct Clock {
    behind: u64,
}

impl Default for Clock {
    fn default() -> Self {
        Self { behind: time::whole_ms(time::settable::ahead()) }
    }
}

impl Clock {
    fn now(self) -> u64 {
        time::steady_ms().saturating_sub(self.behind)
    }
}

/// The embedded engine.
#[derive(Debug)]
pub struct Memory {
    /// Nothing once it is closed: handles that are still held keep no data for others.
    store: Mutex<Option<Arc<Store>>>,
    clock: Clock,
    max_value: usize,
    log_len: usize,
    replays: bool,
}

impl Memory {
    /// Opens the state of this name, new if no client has it open.
    #[must_use]
    pub fn open(name: &str, max_value: usize, log_len: u64) -> Self {
        let stores = Stores::of_this_process();
        let mut stores = stores.named.lock();
        stores.retain(|_, store| store.strong_count() > 0);
        let store = stores.get(name).and_then(Weak::upgrade).unwrap_or_else(|| {
            let store = Arc::new(Store::default());
            stores.insert(name.to_owned(), Arc::downgrade(&store));
            store
        });
        Self {
            clock: store.clock,
            store: Mutex::new(Some(store)),
            max_value,
            log_len: usize::try_from(log_len).unwrap_or(usize::MAX),
            replays: false,
        }
    }

    /// See [`Engine::replays`].
    pub(crate) const fn replaying(mut self, replays: bool) -> Self {
        self.replays = replays;
        self
    }
}

impl Memory {
    fn store(&self) -> Result<Arc<Store>> {
        self.store.lock().clone().ok_or_else(|| Error::closed("the client is closed; open a new one"))
    }
}

impl Engine for Memory {
    fn replays(&self) -> bool {
        self.replays
    }

    fn now(&self) -> u64 {
        self.clock.now()
    }

    fn map(&self, id: MapId, sink: Weak<dyn Sink>) -> Reply<'_, Arc<dyn MapEngine>> {
        Box::pin(ready(self.store().map(|store| {
            let state = store.maps.lock().entry((id.scope.clone(), id.name.clone())).or_default().clone();
            Arc::new(map::Attached::new(state, id, sink, self.clock, self.max_value, self.log_len))
                as Arc<dyn MapEngine>
        })))
    }

    fn stream(&self, id: StreamId, sink: Weak<dyn StreamSink>) -> Reply<'_, Arc<dyn StreamEngine>> {
        Box::pin(ready(self.store().map(|store| {
            let state = store.streams.lock().entry((id.scope.clone(), id.name.clone())).or_default().clone();
            Arc::new(stream::Attached::new(state, id, sink, self.clock)) as Arc<dyn StreamEngine>
        })))
    }

    fn pool(&self, id: PoolId, sink: Weak<dyn PoolSink>) -> Reply<'_, Arc<dyn PoolEngine>> {
        Box::pin(ready(self.store().map(|store| {
            let state = store.pools.lock().entry((id.scope, id.name)).or_default().clone();
            Arc::new(pool::Attached::new(state, sink, self.clock)) as Arc<dyn PoolEngine>
        })))
    }

    fn step(&self, step: Step) -> Reply<'_, Outcome> {
        Box::pin(ready(self.store().and_then(|store| self.do_step(&store, &step))))
    }

    fn listen(&self, _scope: &str, waits: oneshot::Sender<Bytes>) -> Reply<'_, Address> {
        Box::pin(ready(self.store().map(|store| store.replies.address("memory", waits))))
    }

    fn reply(&self, address: String, reply: Bytes) -> Reply<'_, bool> {
        let number = Address::parse(&address).map(|(_, number)| number);
        let heard = |store: Arc<Store>| number.is_some_and(|number| store.replies.deliver(number, reply));
        Box::pin(ready(self.store().map(heard)))
    }

    fn durability(&self) -> Reply<'_, Durability> {
        let (persistence, eviction) = (Persistence::Off, Some("noeviction".to_owned()));
        Box::pin(ready(Ok(Durability { persistence, replicas: Some(0), confirmed_by: 0, eviction })))
    }

    fn objects(&self) -> Reply<'_, Listing> {
        Box::pin(ready(self.store().map(|store| {
            let maps = existing(&store.maps, ObjectKind::Map, MapState::exists);
            let streams = existing(&store.streams, ObjectKind::Stream, StreamState::exists);
            let pools = existing(&store.pools, ObjectKind::Pool, PoolState::exists);
            Listing { objects: [maps, streams, pools].concat(), unreachable: Vec::new() }
        })))
    }

    fn close(&self) -> Reply<'_, ()> {
        self.store.lock().take();
        Box::pin(ready(Ok(())))
    }
}

/// An object has a state from when it is opened, but exists only from its first write until it is destroyed.
fn existing<T>(objects: &Objects<T>, kind: ObjectKind, exists: fn(&T) -> bool) -> Vec<ObjectInfo> {
    let objects = objects.lock().clone();
    let existing = objects.iter().filter(|(_, state)| exists(&state.lock()));
    existing.map(|((scope, name), _)| ObjectInfo::new(scope, name, kind)).collect()
}

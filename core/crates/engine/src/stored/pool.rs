//! A pool in a store.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::command::{self, Command, Open};
use ponos_pool_model::pool::keys::{self, Key};
use ponos_pool_model::pool::records::Settings;
use ponos_pool_model::pool::store::Table;
use ponos_store::backend::CatchUp;
use ponos_store::machine::{self, pool};
use ponos_store::rows::Range;

use super::handle::Handle;
use super::hub::Listener;
use crate::Reply;
use crate::pool::{PoolEngine, Topic, opened};

pub(super) struct StoredPool {
    handle: Handle,
    /// Those of the last read of the heartbeats.
    workers: Mutex<Option<Arc<[WorkerId]>>>,
}

impl StoredPool {
    pub(super) fn new(handle: Handle) -> Self {
        Self { handle, workers: Mutex::default() }
    }

    /// Makes a call. If that lacks a task, which may still be a request, it is made again behind those requests.
    fn with_requests<'a, T: Send + 'a>(
        &'a self,
        call: impl Fn() -> Reply<'a, T> + Send + 'a,
        lacks_task: impl Fn(&T) -> bool + Send + 'a,
    ) -> Reply<'a, T> {
        let first = call();
        let Some(backend) = Some(&self.handle.store.backend).filter(|backend| backend.takes_requests())
        else {
            return first;
        };
        Box::pin(async move {
            let answer = first.await?;
            if !lacks_task(&answer) {
                return Ok(answer);
            }
            let caught_up = backend.catch_up(CatchUp::Pool(&self.handle.object)).await;
            // A client that may not write can still find the task, in a preview of the requests.
            let answer = call().await?;
            if lacks_task(&answer) { caught_up.map(|()| answer) } else { Ok(answer) }
        })
    }

    fn set_topic(&self, topic: Topic, is_wanted: bool) {
        self.handle.update(|listener| {
            if let Listener::Pool { topics, .. } = listener {
                topics.retain(|each| *each != topic);
                topics.extend(is_wanted.then_some(topic));
            }
        });
    }
}

impl PoolEngine for StoredPool {
    fn open(&self, settings: Settings, _timeout: Duration) -> Reply<'_, Settings> {
        let reply = self.apply(Arc::new(Command::Open(Open { migrating: false, settings })));
        Box::pin(async { opened(reply.await?).map(|open| open.settings) })
    }

    fn listen(&self, topic: Topic) -> Reply<'_, ()> {
        self.set_topic(topic, true);
        Box::pin(ready(Ok(())))
    }

    fn ignore(&self, topic: Topic) {
        self.set_topic(topic, false);
    }

    fn apply(&self, command: Arc<Command>) -> Reply<'_, command::Reply> {
        let send = move || {
            self.handle.store.apply(machine::Command::Pool(self.handle.object.clone(), command.clone()))
        };
        self.with_requests(send, |reply| *reply == command::Reply::NotFound(()))
    }

    fn tasks_per_sync(&self) -> usize {
        self.handle.store.backend.tasks_per_sync()
    }

    fn rows(&self, table: Table, keys: &[Key]) -> Reply<'_, Vec<Option<Bytes>>> {
        let keys: Arc<[Key]> = keys.into();
        let head = keys::head("");
        let is_head: Vec<_> =
            keys.iter().map(|key| table == Table::Records && key.starts_with(&head)).collect();
        let read = move || {
            let keys = keys.clone();
            self.handle.read(move |tx, object| pool::rows(tx, object, table, &keys))
        };
        self.with_requests(read, move |rows| {
            rows.iter().zip(&is_head).any(|(row, is_head)| *is_head && row.is_none())
        })
    }

    fn table(&self, table: Table) -> Reply<'_, Vec<(Bytes, Bytes)>> {
        self.handle.read(move |tx, object| pool::table(tx, object, table))
    }

    fn range(&self, prefix: &[u8], from: &[u8], limit: usize) -> Reply<'_, Vec<Key>> {
        let from = from.max(prefix).to_vec();
        let prefix = prefix.to_vec();
        self.handle.read(move |tx, object| pool::index(tx, object, Range::since(&from), &prefix, limit))
    }

    fn range_back(&self, from: &[u8], end: &[u8], limit: usize) -> Reply<'_, Vec<Key>> {
        let [from, end] = [from, end].map(<[u8]>::to_vec);
        self.handle.read(move |tx, object| {
            let range = Range { is_reversed: true, ..Range::between(&from, &end) };
            pool::index(tx, object, range, &[], limit)
        })
    }

    fn count(&self, from: &[u8], end: &[u8]) -> Reply<'_, usize> {
        let [from, end] = [from, end].map(<[u8]>::to_vec);
        self.handle.read(move |tx, object| pool::count(tx, object, Range::between(&from, &end)))
    }

    fn renew(&self, worker: WorkerId, beat: u64) -> Reply<'_, bool> {
        self.handle.store.apply(machine::Command::RenewWorker(self.handle.object.clone(), worker, beat))
    }

    fn withdraw(&self, worker: WorkerId) {
        if self.handle.store.backend.is_remote() {
            drop(self.renew(worker, machine::Command::LAST_BEAT));
        }
    }

    fn heartbeats(&self) -> Reply<'_, Vec<(WorkerId, u64)>> {
        let known = self.workers.lock().clone().filter(|_| self.handle.store.backend.is_remote());
        let beats = self.handle.read(move |tx, object| pool::heartbeats(tx, object, known.as_deref()));
        Box::pin(async {
            let beats = beats.await?;
            *self.workers.lock() = Some(beats.iter().map(|(worker, _)| *worker).collect());
            Ok(beats)
        })
    }

    fn catch_up(&self) -> Reply<'_, ()> {
        self.handle.store.backend.catch_up(CatchUp::Acknowledged(&self.handle.object))
    }

    fn has_lost_writes(&self) -> Reply<'_, bool> {
        Box::pin(ready(Ok(self.handle.store.hub.has_lost_writes(&self.handle.object))))
    }

    fn destroy(&self) -> Reply<'_, bool> {
        self.handle.store.apply(machine::Command::DestroyPool(self.handle.object.clone()))
    }
}

//! A link to the engine that is made by its first call, so that a stream opens while the shard of a part is down.

use std::sync::{Arc, OnceLock, Weak};

use ponos_engine::stream::{Joined, StreamEngine, StreamId, StreamListener, Tail};
use ponos_engine::{Engine, Reply};
use ponos_model::error::Result;
use ponos_model::stream::group::{Edit, Group};
use ponos_model::stream::lineage::Lineage;
use ponos_model::stream::log::{Publish, Retention, Verdict};
use ponos_model::stream::record::{Batch, EventId};
use ponos_model::stream::settings::{Settings, Start};

pub(super) struct LazyLink {
    pub(super) engine: Arc<dyn Engine>,
    pub(super) id: StreamId,
    pub(super) sink: Weak<dyn StreamListener>,
    pub(super) is_inspected: bool,
    pub(super) link: OnceLock<Arc<dyn StreamEngine>>,
    /// Callers pass in the order of their arrival, which is the order of their events.
    pub(super) attaching: tokio::sync::Mutex<()>,
}

impl LazyLink {
    async fn attach(&self) -> Result<&dyn StreamEngine> {
        let _guard = self.attaching.lock().await;
        if let Some(link) = self.link.get() {
            return Ok(&**link);
        }
        let opening = if self.is_inspected {
            self.engine.inspect_stream(self.id.clone(), self.sink.clone())
        } else {
            self.engine.stream(self.id.clone(), self.sink.clone())
        };
        let link = opening.await.map_err(|error| error.with_maybe_applied(false))?;
        Ok(&**self.link.get_or_init(|| link))
    }

    fn call<'a, T: 'a>(
        &'a self,
        call: impl FnOnce(&'a dyn StreamEngine) -> Reply<'a, T> + Send + 'a,
    ) -> Reply<'a, T> {
        match self.link.get() {
            Some(link) => call(&**link),
            None => Box::pin(async move { call(self.attach().await?).await }),
        }
    }
}

impl StreamEngine for LazyLink {
    fn publish<'a>(&'a self, request: &'a Publish, keep: Retention) -> Reply<'a, Verdict> {
        self.call(move |link| link.publish(request, keep))
    }

    fn listen(&self) -> Reply<'_, bool> {
        self.call(StreamEngine::listen)
    }

    fn tail(&self) -> Reply<'_, Option<Tail>> {
        self.call(StreamEngine::tail)
    }

    fn measure(&self, tail: Tail) -> Reply<'_, Tail> {
        self.call(move |link| link.measure(tail))
    }

    fn read(&self, from: u64, most: usize) -> Reply<'_, Vec<Batch>> {
        self.call(move |link| link.read(from, most))
    }

    fn since(&self, at: u64) -> Reply<'_, u64> {
        self.call(move |link| link.since(at))
    }

    fn lineage(&self) -> Reply<'_, Lineage> {
        self.call(StreamEngine::lineage)
    }

    fn remove(&self, id: EventId) -> Reply<'_, bool> {
        self.call(move |link| link.remove(id))
    }

    fn release(&self, keep: Retention) -> Reply<'_, ()> {
        self.call(move |link| link.release(keep))
    }

    fn destroy(&self) -> Reply<'_, bool> {
        self.call(StreamEngine::destroy)
    }

    fn groups(&self) -> Reply<'_, Vec<(String, Arc<Group>)>> {
        self.call(StreamEngine::groups)
    }

    fn find_group<'a>(&'a self, group: &'a str) -> Reply<'a, Option<Arc<Group>>> {
        self.call(move |link| link.find_group(group))
    }

    fn edit_group<'a>(&'a self, group: &'a str, generation: u64, edit: Edit) -> Reply<'a, Option<bool>> {
        self.call(move |link| link.edit_group(group, generation, edit))
    }

    fn purge(&self) -> Reply<'_, u64> {
        self.call(StreamEngine::purge)
    }

    fn delete_group(&self, group: String) -> Reply<'_, bool> {
        self.call(move |link| link.delete_group(group))
    }

    fn join(&self, group: String, settings: Settings, start: Start) -> Reply<'_, Joined> {
        self.call(move |link| link.join(group, settings, start))
    }
}

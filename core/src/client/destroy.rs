//! Deletion of a map, stream or pool by its name. It reads nothing, so it also works on an object that cannot be opened.

use ponos_base::time;
use ponos_engine::MapId;
use ponos_engine::pool::PoolId;
use ponos_engine::stream::StreamId;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_model::name;

use super::registry::ObjectKey;
use super::{Ponos, Scope};
use crate::{map, pool, stream};

impl Ponos {
    /// Deletes a map without opening it, whatever its codec or format; returns whether it existed.
    ///
    /// *Errors*: `Invalid` for a bad name; `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips.
    pub async fn destroy_map(&self, name: &str) -> Result<bool> {
        self.scope(name).destroy_map(name).await
    }

    /// Deletes a stream with its groups without opening it, whatever its codec or format; returns whether it existed.
    ///
    /// *Errors*: `Invalid` for a bad name; `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips.
    pub async fn destroy_stream(&self, name: &str) -> Result<bool> {
        self.scope(name).destroy_stream(name).await
    }

    /// Deletes a pool with its tasks, schedules and limits without opening it, whatever its options or format; returns
    /// whether it existed. It closes the pool in this client. Stop its other workers first: a worker creates the pool again.
    ///
    /// *Errors*: `Invalid` for a bad name; `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    pub async fn destroy_pool(&self, name: &str) -> Result<bool> {
        self.scope(name).destroy_pool(name).await
    }
}

impl Scope {
    /// As [`Ponos::destroy_map`], in this scope.
    #[boxed]
    pub async fn destroy_map(&self, name: &str) -> Result<bool> {
        let id = MapId { scope: self.name.clone(), name: name.to_owned(), codec: String::new() };
        self.destroy("client.destroy_map", name, map::Shared::destroy(&*self.client.inner.context.engine, id))
            .await
    }

    /// As [`Ponos::destroy_stream`], in this scope.
    #[boxed]
    pub async fn destroy_stream(&self, name: &str) -> Result<bool> {
        let id = StreamId { scope: self.name.clone(), name: name.to_owned(), codec: String::new() };
        self.destroy("client.destroy_stream", name, stream::Shared::destroy(&self.client.inner.context, id))
            .await
    }

    /// As [`Ponos::destroy_pool`], in this scope.
    #[boxed]
    pub async fn destroy_pool(&self, name: &str) -> Result<bool> {
        self.client.inner.pools.close(&ObjectKey::new(&self.name, name, "")).await;
        let id = PoolId { scope: self.name.clone(), name: name.to_owned() };
        self.destroy("client.destroy_pool", name, pool::destroy(&*self.client.inner.context.engine, id)).await
    }

    async fn destroy(
        &self,
        operation: &'static str,
        name: &str,
        destroy: impl Future<Output = Result<bool>>,
    ) -> Result<bool> {
        let destroyed = async {
            let _pass = self.client.enter()?;
            name::check(name)?;
            name::check(&self.name)?;
            time::within(time::now() + self.client.inner.settings.timeout, "destroying", destroy).await
        };
        destroyed.await.map_err(|error| error.at(operation, name))
    }
}

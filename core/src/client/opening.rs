//! Opening a map, stream or pool: each call gives a handle of its own.

use std::time::Duration;

use ponos_base::time;
use ponos_engine::MapId;
use ponos_engine::pool::PoolId;
use ponos_engine::stream::StreamId;
use ponos_macros::boxed;
use ponos_model::error::{ErrorKind, Result};
use ponos_model::name;

use super::Ponos;
use super::registry::{ObjectKey, differs};
use crate::handle::{ClientContext, Handle, client_closed};
use crate::map::{self, Map, MapOptions};
use crate::pool::{self, Pool, PoolOptions};
use crate::stream::{self, DirectoryLink, Opened, Stream, StreamOptions};

/// The pause before an object is opened again.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

impl Ponos {
    #[boxed]
    pub(super) async fn open_map(&self, scope: &str, name: &str, options: MapOptions) -> Result<Map> {
        let _pass = self.enter()?;
        name::check(name)?;
        options.check()?;
        let client = &self.inner.context;
        let id = MapId { scope: scope.to_owned(), name: name.to_owned(), codec: options.codec.clone() };
        let key = ObjectKey::new(scope, name, &options.codec);
        let open = || map::Shared::open(client, id.clone());
        let handle = client.through_outages(|| self.inner.maps.handle(&key, client, open)).await?;
        Ok(Map::new(handle, &options))
    }

    #[boxed]
    pub(super) async fn open_stream(
        &self,
        scope: &str,
        name: &str,
        options: StreamOptions,
    ) -> Result<Stream> {
        let _pass = self.enter()?;
        name::check(name)?;
        options.check()?;
        let policy = options.policy().checked()?;
        let client = &self.inner.context;
        let id = StreamId { scope: scope.to_owned(), name: name.to_owned(), codec: options.codec.clone() };
        let open = || stream::Shared::open(client, id.clone(), options.inspect);
        let ordinary = async {
            if options.inspect {
                return Ok(Stream { shared: Handle::apart(client.through_outages(open).await?, client) });
            }
            let key = ObjectKey::new(scope, name, &options.codec);
            client
                .through_outages(|| async {
                    let handle = self.inner.streams.handle(&key, client, open).await?;
                    handle.name_policy(policy, options.stores_at_once()).await?;
                    Ok(Stream { shared: handle })
                })
                .await
        };
        let link = DirectoryLink::new(client, &id);
        let known = if options.inspect { Vec::new() } else { self.inner.streams.named(scope, name) };
        let directory = match link.open(&options, &known, ordinary).await? {
            Opened::Ordinary(stream) => return Ok(stream),
            Opened::Parts(directory) => directory,
        };
        let open = || async { link.open_parts(&directory, options.inspect) };
        if options.inspect {
            return Stream::with_parts(Handle::apart(open().await?, client), Default::default()).await;
        }
        let key = ObjectKey::new(scope, name, &directory.encode());
        Stream::with_parts(self.inner.streams.handle(&key, client, open).await?, policy).await
    }

    #[boxed]
    pub(super) async fn open_pool(&self, scope: &str, name: &str, options: PoolOptions) -> Result<Pool> {
        let _pass = self.enter()?;
        name::check(name)?;
        options.check()?;
        let client = &self.inner.context;
        let id = PoolId { scope: scope.to_owned(), name: name.to_owned() };
        ponos_model::parts::check(scope, options.parts.unwrap_or(1))?;
        let open = || pool::open(client, &id, &options);
        if options.inspect {
            return Pool::new(Handle::apart(client.through_outages(open).await?, client), client, &options);
        }
        let key = ObjectKey::new(scope, name, "");
        let handle = client.through_outages(|| self.inner.pools.handle(&key, client, open)).await?;
        let options = options.or_stored(&handle.options().settings());
        if handle.options().settings() != options.settings() {
            return Err(differs("pool", handle.options().listed(), options.listed()));
        }
        Pool::new(handle, client, &options)
    }
}

impl ClientContext {
    /// Opens again while the engine is unavailable, as in a failover or while a slot moves, until the client's time-out.
    pub(crate) async fn through_outages<T, F: Future<Output = Result<T>>>(
        &self,
        open: impl Fn() -> F,
    ) -> Result<T> {
        let deadline = time::after(self.timeout);
        // The first attempt limits each of its steps by itself, because a migration may need many.
        let mut outcome = open().await;
        while outcome.as_ref().is_err_and(|error| error.kind() == ErrorKind::Unavailable) {
            let again = async {
                time::sleep(time::jitter(RETRY_PAUSE)).await;
                if self.gate.is_closed() { Err(client_closed()) } else { open().await }
            };
            match Box::pin(time::within(deadline, "opening", again)).await {
                // The error before it names the cause.
                Err(_) if time::now() >= deadline => break,
                next => outcome = next,
            }
        }
        outcome
    }
}

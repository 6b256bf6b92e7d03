//! The client: opens an engine by URL and gives out handles by name.

mod backup;
mod destroy;
mod export_file;
mod inspect;
mod metrics;
mod opening;
mod orphans;
mod registry;

pub use metrics::MetricsOptions;

use std::sync::{Arc, Weak};
use std::time::Duration;

use ponos_base::rt::{Pass, Tasks, set};
use ponos_base::time;
use ponos_base::url::{Callers, Deployment, EngineUrl, OpenOptions, Settings};
use ponos_engine::{ClientStatus, Durability, Engine, memory};
use ponos_handler::Quarantine;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::name;
use tokio::sync::watch;

use self::registry::Registry;
use crate::expiry::ExpiryTask;
use crate::handle::{ClientContext, client_closed};
use crate::map::{self, Codec, Map, MapOptions, TypedMap};
use crate::pool::{self, Pool, PoolOptions};
use crate::stream::{self, Stream, StreamOptions};
use crate::warnings::WarnOnce;

const PRUNE_INTERVAL: Duration = Duration::from_secs(10);

/// A client of an engine. It is cheap to clone and safe to share.
#[derive(Clone)]
pub struct Ponos {
    inner: Arc<Inner>,
}

struct Inner {
    settings: Settings,
    context: ClientContext,
    maps: Registry<map::Shared>,
    streams: Registry<stream::Shared>,
    pools: Registry<pool::Shared>,
    /// Absent if the client was made outside of a runtime.
    tasks: Option<Tasks>,
    closed: watch::Sender<bool>,
}

impl std::fmt::Debug for Ponos {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Ponos({})", self.inner.settings.engine)
    }
}

impl Ponos {
    /// Opens a client of the engine that `url` names. `memory://name` keeps the data in this process; it
    /// lasts until the last client of that name is closed, or dropped with all its maps and streams.
    /// `sqlite://ponos.db` is a file that the processes of one machine share (with the feature `sqlite`).
    /// `postgres://user:password@host:5432/database` is read as libpq reads it (with the feature `postgres`).
    /// `redis://user:password@host:6379/0` is a Redis server; use `rediss://` for TLS, and
    /// `unix:///run/redis.sock?db=0&password=…` for a socket. The address of any node of a Redis Cluster opens the cluster;
    /// `redis+sentinel://host1,host2/name` follows the primary that sentinels name.
    ///
    /// The URL can have parameters after `?`: `timeout` (of each call, default `5s`), `max_value` (bytes,
    /// default 1 MiB) and `log_len` (log entries that the engine keeps for each map, default 10,000); for
    /// memory and Postgres also `clock=test`, see [`Ponos::advance`]; for SQLite also `sync=normal` and
    /// `create=false`; for Postgres also `schema`, `migrate=false` and `listen_url`; for Redis also `prefix` (of every key and channel,
    /// default `ponos:`) and `connect_timeout` (default `5s`); for `rediss` also `ca`, `cert` and `key` (PEM
    /// files). With `confirm=replica` a write returns when a replica has it.
    ///
    /// *Errors*: `Invalid` for a bad URL, an unknown parameter or a refused login; `Unavailable` or `Timeout`
    /// if the engine does not answer within `connect_timeout`. *Cost*: two connections to a server, however many
    /// maps and streams are opened.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let greetings = client.map("greetings").await?;
    /// greetings.set("en", "hello").await?;
    /// client.close().await;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn open(url: &str) -> Result<Self> {
        Self::open_with(url, OpenOptions::default()).await
    }

    /// As [`Ponos::open`], with a password, timeouts, certificates and other parameters as options.
    ///
    /// *Errors*: `Invalid` also for a parameter that is given in the URL and in the options. *Cost*: as
    /// [`Ponos::open`].
    pub async fn open_with(url: &str, options: OpenOptions) -> Result<Self> {
        Self::open_for(url, options, Callers::default()).await
    }

    /// As [`Ponos::open_with`], for callers on other threads than the runtime of the client. This changes
    /// only the speed: more concurrent calls are sent in one request.
    ///
    /// *Errors*, *cost*: as [`Ponos::open`].
    #[doc(hidden)]
    pub async fn open_for(url: &str, options: OpenOptions, callers: Callers) -> Result<Self> {
        Self::connect(url, options, callers).await.map_err(|error| error.at("open", ""))
    }

    #[boxed]
    async fn connect(url: &str, options: OpenOptions, callers: Callers) -> Result<Self> {
        let (settings, deployment) = Settings::with_deployment(url, &options)?;
        let settings = Settings { callers, ..settings };
        if settings.test_clock {
            time::settable::turn_on();
        }
        let engine: Arc<dyn Engine> = match (&settings.engine, &deployment) {
            #[cfg(feature = "postgres")]
            (_, Deployment { postgres: Some(database), .. }) => {
                Arc::new(ponos_postgres::engine::open(database, &settings).await?)
            }
            #[cfg(not(feature = "postgres"))]
            (_, Deployment { postgres: Some(_), .. }) => return Err(lacks_engine("postgres")),
            #[cfg(feature = "sqlite")]
            (_, Deployment { sqlite: Some(file), .. }) => {
                Arc::new(ponos_sqlite::engine::open(file, &settings).await?)
            }
            #[cfg(not(feature = "sqlite"))]
            (_, Deployment { sqlite: Some(_), .. }) => return Err(lacks_engine("sqlite")),
            (EngineUrl::Memory { name }, _) => Arc::new(
                memory::open(name, settings.max_value, settings.log_len)
                    .replaying(deployment.replays)
                    .checking_replays(deployment.checks_replays)
                    .crashing(deployment.crashes),
            ),
            #[cfg(feature = "redis")]
            (EngineUrl::Redis(_), _) => {
                Arc::new(ponos_redis::Redis::connect(&settings, deployment, None).await?)
            }
            #[cfg(not(feature = "redis"))]
            (EngineUrl::Redis(_), _) => return Err(lacks_engine("redis")),
        };
        Ok(Self::with_engine(settings, engine))
    }

    /// Creates a client of an engine that is not built in. `settings` has its limits; the URL in it is only
    /// printed.
    #[must_use]
    pub fn with_engine(settings: Settings, engine: Arc<dyn Engine>) -> Self {
        let Settings { timeout, max_value, .. } = settings;
        let expiry_task = ExpiryTask::start(&engine, timeout);
        let context = ClientContext {
            engine,
            timeout,
            max_value,
            gate: Arc::default(),
            quarantine: Quarantine::default(),
            expiry_task,
            warnings: WarnOnce::default(),
        };
        let inner = Arc::new(Inner {
            settings,
            context,
            maps: Registry::default(),
            streams: Registry::default(),
            pools: Registry::default(),
            tasks: Tasks::new(),
            closed: watch::Sender::new(false),
        });
        if let Some(tasks) = &inner.tasks {
            tasks.spawn(keep_pruning(Arc::downgrade(&inner)));
        }
        Self { inner }
    }

    /// Lets a call in, unless the client is closed.
    fn enter(&self) -> Result<Pass> {
        self.inner.context.gate.enter().ok_or_else(client_closed)
    }

    /// Sends a request to the engine, and returns how long the answer took.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// let client = ponos::Ponos::open("memory://").await?;
    /// println!("it took {:?}", client.ping().await?);
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn ping(&self) -> Result<Duration> {
        let _pass = self.enter().map_err(|error| error.at("client.ping", ""))?;
        let asked = time::now();
        let answer =
            time::within(asked + self.inner.settings.timeout, "the answer", self.inner.context.engine.ping());
        answer.await.map_err(|error| error.at("client.ping", ""))?;
        Ok(time::since(asked))
    }

    /// Asks the server what it promises about stored data: persistence, replicas and eviction.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip to each primary.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// let client = ponos::Ponos::open("memory://").await?;
    /// assert_eq!(client.durability().await?.persistence, ponos::Persistence::Off);
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn durability(&self) -> Result<Durability> {
        let _pass = self.enter().map_err(|error| error.at("client.durability", ""))?;
        let answer = time::within(
            time::now() + self.inner.settings.timeout,
            "the answer",
            self.inner.context.engine.durability(),
        );
        answer.await.map_err(|error| error.with_maybe_applied(false).at("client.durability", ""))
    }

    /// Logs in again, with a new password or as another user, while maps and streams stay open. Use it for
    /// passwords and tokens that expire. It holds for all connections, also later ones. A user without a name
    /// is `default`.
    ///
    /// *Errors*: `Invalid` if the server refuses the login, or if the engine has no users: then nothing has
    /// changed. `Timeout` if the server cannot be reached: then the client logs in when it is back. *Cost*: a
    /// round trip for each of the two connections.
    ///
    /// ```no_run
    /// # async fn renew(client: &ponos::Ponos, token: &str) -> ponos::Result<()> {
    /// client.authenticate("app", token).await // some minutes before the old one ends
    /// # }
    /// ```
    #[boxed]
    pub async fn authenticate(&self, user: &str, password: &str) -> Result<()> {
        let _pass = self.enter().map_err(|error| error.at("client.authenticate", ""))?;
        let login = self.inner.context.engine.authenticate(user.to_owned(), password.to_owned());
        let answer = time::within(time::now() + self.inner.settings.timeout, "logging in", login);
        answer.await.map_err(|error| error.at("client.authenticate", ""))
    }

    /// Returns whether the client reaches its engine, as far as it knows. *Cost*: none.
    #[must_use]
    pub fn status(&self) -> ClientStatus {
        if self.inner.context.gate.is_closed() {
            ClientStatus::Closed
        } else {
            self.inner.context.engine.status()
        }
    }

    /// Waits until [`Ponos::status`] is no longer `known`, and returns the new one. So a program notices when
    /// the engine is lost and when it is back. A short change between two calls can be missed. Cancel safe.
    ///
    /// ```
    /// # #[tokio::main]
    /// # async fn main() -> ponos::Result<()> {
    /// # async fn next_token() -> String { "a token of your cloud".to_owned() }
    /// use ponos::{ClientStatus, Ponos};
    ///
    /// async fn log_in_again(client: Ponos) -> ponos::Result<()> {
    ///     let mut status = client.status();
    ///     while status != ClientStatus::Closed {
    ///         if status == ClientStatus::Refused {
    ///             client.authenticate("app", &next_token().await).await?; // the token has expired
    ///         }
    ///         status = client.status_after(status).await;
    ///     }
    ///     Ok(())
    /// }
    ///
    /// let client = Ponos::open("memory://").await?;
    /// let beside = tokio::spawn(log_in_again(client.clone()));
    /// client.close().await;
    /// # beside.await.unwrap()
    /// # }
    /// ```
    #[boxed]
    pub async fn status_after(&self, known: ClientStatus) -> ClientStatus {
        let mut closed = self.inner.closed.subscribe();
        loop {
            let status = self.status();
            if status != known || status == ClientStatus::Closed {
                return status;
            }
            tokio::select! {
                () = set(&mut closed) => {}
                _ = self.inner.context.engine.status_after(status) => {}
            }
        }
    }

    /// Opens the map of this name with values as bytes; see [`Ponos::map_with`].
    pub async fn map(&self, name: &str) -> Result<Map> {
        self.map_with(name, MapOptions::default()).await
    }

    /// Opens a map: subscribes to its changes and loads its entries. A map that does not exist is empty; the
    /// first write creates it. If this client opens the same name again, it gets another handle of the same local copy.
    ///
    /// *Errors*: `Invalid` for a bad name (empty, over 200 bytes, with control characters or braces), if the
    /// map has another codec; `Closed`, `Timeout`,
    /// `Unavailable`. *Consistency*: the map shows at least every write that had returned in any process.
    /// *Cost*: a few round trips, and one for each 1,000 keys; 250 to 650 bytes of memory for each entry (500
    /// to 1,000 on `memory://`), plus its key and value (twice on `memory://`).
    pub async fn map_with(&self, name: &str, options: MapOptions) -> Result<Map> {
        let opened = self.open_map(name, name, options).await;
        opened.map_err(|error| error.at("map.open", name))
    }

    /// Opens a map whose values have a type, such as `client.typed::<Price, Json>("prices")`; see
    /// [`TypedMap`].
    ///
    /// *Errors*: as [`Ponos::map_with`]; `Invalid` if the map has another codec.
    pub async fn typed<V, C: Codec<V>>(&self, name: &str) -> Result<TypedMap<V, C>> {
        self.typed_with(name, MapOptions::default()).await
    }

    /// As [`Ponos::typed`], with options; the type decides about the codec.
    ///
    /// *Errors*: as [`Ponos::typed`].
    pub async fn typed_with<V, C: Codec<V>>(
        &self,
        name: &str,
        options: MapOptions,
    ) -> Result<TypedMap<V, C>> {
        let map = self.map_with(name, TypedMap::<V, C>::options(options)).await?;
        Ok(TypedMap::over(map))
    }

    /// Opens the stream of this name with payloads as bytes; see [`Ponos::stream_with`].
    pub async fn stream(&self, name: &str) -> Result<Stream> {
        self.stream_with(name, StreamOptions::default()).await
    }

    /// Opens a stream. The first publish or the first sink creates it. If this client opens the same name
    /// again, it gets another handle of it. The limits and the time to live that are given are stored with the stream,
    /// and hold for all programs. Those that are left out stay as they are.
    ///
    /// *Errors*: `Invalid` for a bad name (empty, over 200 bytes, with control characters or braces), if the
    /// stream has another codec; `Closed`, `Timeout`,
    /// `Unavailable`. *Cost*: two round trips, and up to three more to store settings; up to 1 MiB of memory for the latest events.
    pub async fn stream_with(&self, name: &str, options: StreamOptions) -> Result<Stream> {
        let opened = self.open_stream(name, name, options).await;
        opened.map_err(|error| error.at("stream.open", name))
    }

    /// Opens the worker pool of this name; see [`Ponos::pool_with`].
    pub async fn pool(&self, name: &str) -> Result<Pool> {
        self.pool_with(name, PoolOptions::default()).await
    }

    /// Opens a worker pool, and creates it if it does not exist. With it a program can [enqueue
    /// tasks](Pool::enqueue), and run a [worker](Pool::work). If this client opens the same name again, it
    /// gets another handle of it.
    ///
    /// *Errors*: `Invalid` for a bad name (as for streams), or if the pool was created with other options;
    /// `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    pub async fn pool_with(&self, name: &str, options: PoolOptions) -> Result<Pool> {
        let opened = self.open_pool(name, name, options).await;
        opened.map_err(|error| error.at("pool.open", name))
    }

    /// Returns a scope: a set of maps and streams that can be changed together in one atomic step, see
    /// [`StepBuilder`](crate::StepBuilder). On Redis they are in one hash slot. A map or stream that
    /// is opened by [`Ponos::map`] or [`Ponos::stream`] is in the scope with its own name:
    /// `scope("shop").map("shop")` is the same map as `map("shop")`.
    ///
    /// *Errors*: a bad name is refused when a map or stream of the scope is opened.
    #[must_use]
    pub fn scope(&self, name: &str) -> Scope {
        Scope { client: self.clone(), name: name.to_owned() }
    }

    /// Moves the clock of this process forward, so that a test does not have to wait. Before this returns,
    /// everything that is due by then has happened, in order: keys expire, delays, backoff, timeouts and
    /// `ack_wait` end. The program itself may still be handling the results. Time also passes by itself. All open
    /// clients of the process share this clock, so run tests that move it one at a time. A store that is created
    /// later begins with the true time.
    ///
    /// *Errors*: `Invalid` if the client was not opened with `clock=test`. *Cost*: some
    /// microseconds for each timer that fires; idle time is skipped. It waits up to 5 s of real time for each run of a
    /// task. For a resident, and for a task with a `time_limit` before its first checkpoint, that is 0.2 s.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use std::time::Duration;
    /// let client = ponos::Ponos::open("memory://?clock=test").await?;
    /// let sessions = client.map("sessions").await?;
    /// let hour = Duration::from_secs(3_600);
    /// sessions.set_with("ann", "...", ponos::SetOptions::default().ttl(hour)).await?;
    /// client.advance(hour).await?;
    /// assert!(sessions.get("ann").is_none());
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn advance(&self, by: Duration) -> Result<()> {
        if !self.inner.settings.test_clock {
            let message = "the clock can be set only by a client that was opened with clock=test";
            return Err(Error::invalid(message).at("client.advance", ""));
        }
        time::settable::advance(by).await;
        Ok(())
    }

    /// Closes the connections, and all pools, streams and maps of this client; waits for workers and calls
    /// that are under way. A second call does nothing.
    #[boxed]
    pub async fn close(&self) {
        if !self.inner.context.gate.close() {
            return;
        }
        self.inner.closed.send_replace(true);
        self.inner.pools.close_one_by_one().await;
        self.inner.streams.close_all().await;
        self.inner.maps.close_all().await;
        self.inner.context.expiry_task.close().await;
        if let Some(tasks) = &self.inner.tasks {
            tasks.stop_and_wait().await;
        }
        let deadline = time::now() + self.inner.settings.timeout;
        if let Err(error) = time::within(deadline, "closing", self.inner.context.engine.close()).await {
            tracing::warn!(%error, "the engine did not close in time");
        }
    }
}

/// Maps and streams that can be changed together in one atomic step: see [`Ponos::scope`].
#[derive(Clone, Debug)]
pub struct Scope {
    client: Ponos,
    name: String,
}

impl Scope {
    /// As [`Ponos::map`], in this scope.
    pub async fn map(&self, name: &str) -> Result<Map> {
        self.map_with(name, MapOptions::default()).await
    }

    /// As [`Ponos::map_with`], in this scope.
    pub async fn map_with(&self, name: &str, options: MapOptions) -> Result<Map> {
        let opened = async {
            name::check(&self.name)?;
            self.client.open_map(&self.name, name, options).await
        };
        opened.await.map_err(|error| error.at("map.open", name))
    }

    /// As [`Ponos::stream`], in this scope.
    pub async fn stream(&self, name: &str) -> Result<Stream> {
        self.stream_with(name, StreamOptions::default()).await
    }

    /// As [`Ponos::stream_with`], in this scope.
    pub async fn stream_with(&self, name: &str, options: StreamOptions) -> Result<Stream> {
        let opened = async {
            name::check(&self.name)?;
            self.client.open_stream(&self.name, name, options).await
        };
        opened.await.map_err(|error| error.at("stream.open", name))
    }

    /// As [`Ponos::pool`], of this scope.
    pub async fn pool(&self, name: &str) -> Result<Pool> {
        self.pool_with(name, PoolOptions::default()).await
    }

    /// As [`Ponos::pool_with`], of this scope.
    pub async fn pool_with(&self, name: &str, options: PoolOptions) -> Result<Pool> {
        let opened = async {
            name::check(&self.name)?;
            self.client.open_pool(&self.name, name, options).await
        };
        opened.await.map_err(|error| error.at("pool.open", name))
    }
}

#[cfg(not(all(feature = "postgres", feature = "redis", feature = "sqlite")))]
fn lacks_engine(name: &str) -> Error {
    Error::invalid(format!("this build has no {name} engine: enable the feature {name:?}"))
}

/// Forgets the maps and streams that nobody needs, also if no more are opened.
async fn keep_pruning(client: Weak<Inner>) {
    loop {
        time::sleep_awake(time::awake() + PRUNE_INTERVAL).await;
        let Some(client) = client.upgrade() else { return };
        client.maps.prune();
        client.streams.prune();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn what_was_closed_is_forgotten() -> Result<()> {
        let client = Ponos::open("memory://forgets").await?;
        let (map, stream) = (client.map("kept").await?, client.stream("kept").await?);
        for number in 0..10 {
            let name = format!("closed {number}");
            client.map(&name).await?.close().await;
            client.stream(&name).await?.close().await;
            let open = (client.inner.maps.len(), client.inner.streams.len());
            assert_eq!(open, (2, 2), "the kept and the last");
        }
        assert_eq!((map.len(), stream.info().await?), (0, None));
        assert_eq!(client.map("closed 3").await?.len(), 0, "it can be opened again");
        Ok(())
    }
}

//! Clients, and what exists once in a process: the version and the log.

use std::sync::Arc;
use std::time::Duration;

use ponos::{ClientStatus, Durability, Ponos, Result};

use super::{DashboardOptions, Map, MapOptions, Pool, PoolOptions, Stream, StreamOptions};
use crate::args::File;
use crate::args::object_ttl;
use crate::blocking::callers;
use crate::log::{Logs, Record};
use crate::names::SCHEMA;

/// Opens a client of the engine that the URL names. "memory://name" keeps the data in this process; it lasts
/// until the last client of that name is closed, or dropped with all its maps and streams.
/// "sqlite://ponos.db" is a file that the processes of one machine share. "postgres://user:password@host:5432/database" is
/// read as libpq reads it.
/// "redis://user:password@host:6379/0" is a Redis server; use "rediss://" for TLS, and
/// "unix:///run/redis.sock?db=0" for a socket. The address of any node of a Redis Cluster opens the cluster;
/// "redis+sentinel://host1,host2/name" follows the primary that sentinels name.
///
/// The URL can have parameters after "?": "timeout" (of each call, such as "5s"), "max_value" (in bytes) and
/// "log_len"; for SQLite also "sync" and "create"; for Postgres also "schema", "migrate" and "listen_url";
/// for Redis also "prefix" and "connect_timeout"; for "rediss"
/// also "ca", "cert" and "key"; for memory and Postgres also "clock=test", see `advance`. User, password and parameters can
/// be given as options instead. With "confirm=replica" a write returns when a replica has it.
///
/// *Errors*: `Invalid` for a bad URL, an unknown parameter or a refused login; `Unavailable` or `Timeout` if
/// the engine does not answer in time. *Cost*: two connections to a primary, however many maps and streams are
/// opened.
pub async fn open(url: String, options: OpenOptions) -> Result<Client> {
    Ponos::open_for(&url, options.core(), callers()).await.map(Client)
}

/// Options for opening a client. Each has the same meaning as the part or the parameter of the URL with its
/// name, and may not be given in both.
#[derive(Default)]
#[cfg_attr(apigen, verbatim)]
pub struct OpenOptions {
    /// The ACL user.
    pub user: Option<String>,
    /// The password.
    pub password: Option<String>,
    /// How long a call may take. Default: 5 s.
    pub timeout: Option<Duration>,
    /// How long the first connection may take. Default: 5 s.
    pub connect_timeout: Option<Duration>,
    /// The largest value in bytes. Default: 1 MiB.
    pub max_value: Option<usize>,
    /// How many log entries the engine keeps for each map. A client that was disconnected for longer has to
    /// load the map again. Default: 10,000.
    pub log_len: Option<u64>,
    /// The prefix of every key and channel in Redis. Default: "ponos:".
    pub prefix: Option<String>,
    /// Whether to encrypt the connection: "redis://" with it is the same as "rediss://". Default: as the URL
    /// says.
    pub tls: Option<bool>,
    /// A PEM file with the certificate authorities to trust instead of the public ones, or with the server's
    /// own certificate.
    pub ca: Option<File>,
    /// A PEM file with the certificate of this client; needs `key`.
    pub cert: Option<File>,
    /// A PEM file with the private key of the certificate.
    pub key: Option<File>,
    /// The password of the sentinels, if it is not that of the servers.
    pub sentinel_password: Option<String>,
}

impl OpenOptions {
    fn core(self) -> ponos::OpenOptions {
        let mut options = ponos::OpenOptions::default();
        (options.user, options.password, options.prefix) = (self.user, self.password, self.prefix);
        (options.timeout, options.connect_timeout) = (self.timeout, self.connect_timeout);
        (options.max_value, options.log_len, options.tls) = (self.max_value, self.log_len, self.tls);
        let files = [self.ca, self.cert, self.key].map(|file| file.map(Into::into));
        [options.ca, options.cert, options.key] = files;
        options.sentinel_password = self.sentinel_password;
        options
    }
}

/// Options for deleting a map, a stream or a pool by its name.
#[derive(Default)]
#[cfg_attr(apigen, go_option = "DestroyOption")]
pub struct DestroyOptions {
    /// The scope that it was opened in. Default: it was opened by the client itself.
    pub in_scope: Option<String>,
}

/// The version of the core.
#[doc(hidden)]
pub fn version() -> Result<&'static str> {
    Ok(ponos::VERSION)
}

/// Names this description: the packages of the languages are made from the same one.
#[doc(hidden)]
pub fn schema() -> Result<&'static str> {
    Ok(SCHEMA)
}

/// Gives an event loop a turn.
#[doc(hidden)]
pub async fn pause() -> Result<()> {
    Ok(())
}

/// A client of an engine. It opens maps and streams, which share its connections.
#[doc(alias = "client")]
#[cfg_attr(apigen, uncoded, scoped, extended, rust_name = "Ponos")]
pub struct Client(pub Ponos);

impl Client {
    /// Sends a request to the engine, and returns how long the answer took.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    pub async fn ping(self) -> Result<Duration> {
        self.0.ping().await
    }

    /// Asks the server what it promises about stored data: persistence, replicas and eviction.
    ///
    /// *Errors*: `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip to each primary.
    pub async fn durability(self) -> Result<Durability> {
        self.0.durability().await
    }

    /// Logs in again, with a new password or as another user, while maps and streams stay open. It holds for
    /// all connections, also later ones. A user without a name is "default".
    ///
    /// Use it for passwords and tokens that expire: log in before that, or when `status` becomes "refused".
    ///
    /// *Errors*: `Invalid` if the server refuses the login, or if the engine has no users: then nothing has
    /// changed; `Closed`; `Timeout` if the server cannot be reached: then the client logs in when it is back.
    /// *Cost*: a round trip for each of the two connections.
    pub async fn authenticate(self, user: String, password: String) -> Result<()> {
        self.0.authenticate(&user, &password).await
    }

    /// Serves the dashboard of all maps, streams and pools of the engine, and returns its URL. It runs in the
    /// background until the client is closed, and does not keep the program from ending.
    ///
    /// *Errors*: `Invalid` if the address is in use, if other machines could reach it without a password, or
    /// for a bad option; `Closed`. *Cost*: none while no page is open.
    pub async fn dashboard(self, options: DashboardOptions) -> Result<String> {
        Ok(ponos_cli::dashboard(&self.0, options.core()).await?.url().to_owned())
    }

    /// Returns whether the client reaches its engine, as far as it knows.
    #[cfg_attr(apigen, reports_closed)]
    pub fn status(&self) -> Result<ClientStatus> {
        Ok(self.0.status())
    }

    /// Waits until the status is another than this.
    #[doc(hidden)]
    pub async fn status_after(self, known: ClientStatus) -> Result<ClientStatus> {
        Ok(self.0.status_after(known).await)
    }

    /// Moves the clock of this process forward, so that a test does not have to wait. Before this returns,
    /// everything that is due by then has happened, in order: keys expire, delays, backoff, timeouts and
    /// `ack_wait` end. Time also passes by itself.
    ///
    /// All open clients of the process share this clock, so run tests that move it one at a time. A store that is
    /// opened later begins with the true time.
    ///
    /// *Errors*: `Invalid` if the client was not opened with "clock=test". *Cost*: some
    /// microseconds for each timer that fires; idle time is skipped. It waits up to 5 s of real time for each run of a
    /// task. For a resident, and for a task with a `time_limit` before its first checkpoint, that is 0.2 s.
    pub async fn advance(self, by: Duration) -> Result<()> {
        self.0.advance(by).await
    }

    /// Opens a map: subscribes to its changes and loads its entries. A map that does not exist is empty; the
    /// first write creates it. If this client opens the same name again, it gets another handle of the same local copy.
    ///
    /// *Errors*: `Invalid` for a bad name (empty, over 200 bytes, with control characters or braces), if the
    /// map has another codec; `Closed`, `Timeout`,
    /// `Unavailable`. *Consistency*: the map shows at least every write that had returned in any process.
    /// *Cost*: a few round trips, and one for each 1,000 keys; 250 to 650 bytes of memory for each entry (500
    /// to 1,000 on "memory://"), plus its key and value (twice on "memory://").
    pub async fn map(self, name: String, codec: String, options: MapOptions) -> Result<Map> {
        let scope = options.scope.clone();
        let ttl = object_ttl(options.ttl, options.sliding_ttl, options.persist)?;
        let has_rising_revisions = options.rising_revisions;
        let options = options.core(codec);
        let map = match scope {
            Some(scope) => self.0.scope(&scope).map_with(&name, options).await?,
            None => self.0.map_with(&name, options).await?,
        };
        if let Some(ttl) = ttl {
            map.set_ttl(ttl).await?;
        }
        if has_rising_revisions {
            map.keep_revisions_rising().await?;
        }
        Ok(Map(map))
    }

    /// Opens a stream. The first publish or the first sink creates it. If this client opens the same name
    /// again, it gets another handle of it. The limits and the time to live that are given are stored with the stream,
    /// and hold for all programs. Those that are left out stay as they are.
    ///
    /// *Errors*: `Invalid` for a bad name (empty, over 200 bytes, with control characters or braces), if the
    /// stream has another codec; `Closed`, `Timeout`,
    /// `Unavailable`. *Cost*: two round trips, and up to three more to store settings; up to 1 MiB of memory for the latest events.
    pub async fn stream(self, name: String, codec: String, options: StreamOptions) -> Result<Stream> {
        let scope = options.scope.clone();
        let options = options.core(codec)?;
        match scope {
            Some(scope) => self.0.scope(&scope).stream_with(&name, options).await,
            None => self.0.stream_with(&name, options).await,
        }
        .map(Stream)
    }

    /// Opens a worker pool, and creates it if it does not exist. If one client opens a name twice, it gets
    /// another handle of it.
    ///
    /// *Errors*: `Invalid` for a bad name (as for streams), another codec than the pool has, or other options
    /// than it was created with; `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    pub async fn pool(self, name: String, codec: String, options: PoolOptions) -> Result<Pool> {
        let scope = options.scope.clone();
        let options = options.core(codec);
        match scope {
            Some(scope) => self.0.scope(&scope).pool_with(&name, options).await,
            None => self.0.pool_with(&name, options).await,
        }
        .map(Pool)
    }
}

/// # Writes
impl Client {
    /// Deletes a map without opening it, whatever its codec or format; returns whether it existed.
    ///
    /// *Errors*: `Invalid` for a bad name; `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips.
    pub async fn destroy_map(self, name: String, options: DestroyOptions) -> Result<bool> {
        self.0.scope(options.in_scope.as_ref().unwrap_or(&name)).destroy_map(&name).await
    }

    /// Deletes a stream with its groups without opening it, whatever its codec or format; returns whether it
    /// existed.
    ///
    /// *Errors*: `Invalid` for a bad name; `Closed`, `Timeout`, `Unavailable`. *Cost*: three round trips.
    pub async fn destroy_stream(self, name: String, options: DestroyOptions) -> Result<bool> {
        self.0.scope(options.in_scope.as_ref().unwrap_or(&name)).destroy_stream(&name).await
    }

    /// Deletes a pool with its tasks, schedules and limits without opening it, whatever its options or format;
    /// returns whether it existed. It closes the pool in this client. Stop its other workers first: a worker
    /// creates the pool again.
    ///
    /// *Errors*: `Invalid` for a bad name; `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    pub async fn destroy_pool(self, name: String, options: DestroyOptions) -> Result<bool> {
        self.0.scope(options.in_scope.as_ref().unwrap_or(&name)).destroy_pool(&name).await
    }
}

impl Client {
    /// Closes the connections, and all maps and streams of this client; waits for calls that are under way. A
    /// second call does nothing.
    pub async fn close(self) -> Result<()> {
        self.0.close().await;
        Ok(())
    }
}

/// The messages of the core, for the logger of the program.
#[doc(alias = "log")]
pub struct Log(pub Arc<Logs>);

/// # Local
impl Log {
    /// Starts to collect messages of this level and above: error, warn, info, debug or trace.
    ///
    /// *Errors*: `Invalid` for another level.
    #[doc(alias = "log", hidden)]
    pub fn listen(level: String) -> Result<Self> {
        Logs::listen(&level).ok_or_else(|| crate::log::unknown_level(&level)).map(Self)
    }

    /// Ends it, and gives what is left.
    #[doc(hidden)]
    pub fn close(&self) -> Result<Vec<Record>> {
        Ok(self.0.stop())
    }
}

/// # Waiting
impl Log {
    /// Waits for the next records.
    #[doc(hidden)]
    pub async fn next(self) -> Result<Vec<Record>> {
        self.0.next().await
    }
}

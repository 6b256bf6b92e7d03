//! A database as the server of a store: it keeps one link, and makes a new one when a call finds that broken.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_applier::Bell;
use ponos_applier::server::{Commit, Fetched, Need, Poll, Polled, Purpose, Server};
use ponos_base::time::{self, Instant};
use ponos_base::url::PostgresUrl;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_store::backend::Reply;
use tokio::sync::watch;

use crate::calls::Calls;
use crate::errors::{is_refused_login, of_driver};
use crate::link::{self, Link};
use crate::schema;
use crate::target::Target;

/// For this long after an attempt to connect has failed, calls get its error. A refused login is logged by the server, and waits longer.
const PAUSE: Duration = Duration::from_millis(100);
const PAUSE_AFTER_REFUSAL: Duration = Duration::from_secs(1);

/// The least time that a statement gets, however short the timeout of calls is.
const LEAST_PATIENCE: Duration = Duration::from_secs(2);

/// For this long after a statement has taken too long, the next ones get twice the time. It may be large, and stay first in the inbox.
const LENIENT: Duration = Duration::from_secs(60);

/// Whether a client reaches its database.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reach {
    /// Its last attempt to connect has succeeded.
    Live,
    /// That has failed.
    Lost,
    /// The server has refused its login.
    Refused,
}

/// The settings and the state of a database.
#[derive(Clone, Debug)]
pub struct Facts {
    /// Its host and port.
    pub place: String,
    /// Its release.
    pub version: String,
    /// Whether `fsync` is on.
    pub flushes: bool,
    /// The number of its replicas.
    pub replicas: usize,
    /// Whether a commit waits for one.
    pub waits_for_replica: bool,
    /// Whether `autovacuum` is on.
    pub vacuums: bool,
    /// The default isolation of transactions.
    pub isolation: String,
    /// The number of refused requests that it keeps.
    pub refused: u64,
    /// The number of requests that wait while no client applies them.
    pub unapplied: u64,
    /// The number of transactions that have begun since its oldest snapshot.
    pub snapshot_age: u64,
    /// Whether this client gets notifications.
    pub has_notifications: bool,
}

/// Where to connect: for calls, and for notifications if that differs.
type Targets = (Target, Option<Target>);

/// One client's use of a database.
pub struct Postgres {
    /// The name of its schema.
    pub schema: String,
    calls: Calls,
    bell: Arc<Bell>,
    timeout: Duration,
    /// A longer one, and until when it counts.
    longer_timeout: Mutex<Option<(Duration, Instant)>>,
    targets: Mutex<Arc<Targets>>,
    link: Mutex<Option<Arc<Link>>>,
    /// Is held while connecting. It has the last failure, and until when that counts.
    connecting: tokio::sync::Mutex<Option<(Error, Instant)>>,
    reach: watch::Sender<Reach>,
}

impl Postgres {
    /// Connects, and creates the schema if it is missing.
    ///
    /// # Errors
    /// `Invalid` for a wrong parameter, login, database or schema; `Unavailable` or `Timeout` if no primary answers.
    pub async fn open(url: &PostgresUrl, timeout: Duration, bell: Arc<Bell>) -> Result<Self> {
        // The direct connection differs from the pooled one only in what its URL says.
        let direct = url.listener.clone().map(|own| {
            let inherited = url
                .keywords
                .clone()
                .into_iter()
                .filter(|(keyword, _)| !["port", "hostaddr"].contains(&&**keyword));
            Target::new(inherited.chain(own).collect())
        });
        let targets = (Target::new(url.keywords.clone())?, direct.transpose()?);
        let server = Self {
            schema: url.schema.clone(),
            calls: Calls::new(&url.schema),
            bell,
            timeout: timeout.max(LEAST_PATIENCE),
            longer_timeout: Mutex::default(),
            targets: Mutex::new(Arc::new(targets)),
            link: Mutex::default(),
            connecting: tokio::sync::Mutex::default(),
            reach: watch::Sender::new(Reach::Live),
        };
        let link = server.link().await?;
        if !link.has_notifications {
            tracing::info!(
                "notifications do not arrive, so this client polls: behind a pooler, give listen_url"
            );
        }
        let prepared = server.call(&link, schema::prepare(&link.writer, &url.schema, url.migrates)).await;
        prepared.map_err(|error| error.with_maybe_applied(false))?;
        Ok(server)
    }

    fn open_link(&self) -> Option<Arc<Link>> {
        self.link.lock().clone().filter(|link| !link.is_closed())
    }

    async fn link(&self) -> Result<Arc<Link>> {
        if let Some(link) = self.open_link() {
            return Ok(link);
        }
        let mut failure = self.connecting.lock().await;
        match (self.open_link(), &*failure) {
            (Some(link), _) => return Ok(link),
            (None, Some((error, until))) if time::awake() < *until => return Err(error.again()),
            (None, _) => {}
        }
        let connected = self.connect().await;
        let (reach, pause) = match &connected {
            Ok(_) => (Reach::Live, Duration::ZERO),
            Err(error) if is_refused_login(error) => (Reach::Refused, PAUSE_AFTER_REFUSAL),
            Err(_) => (Reach::Lost, PAUSE),
        };
        *failure = connected.as_ref().err().map(|error| (error.again(), time::awake() + pause));
        self.reach.send_if_modified(|known| std::mem::replace(known, reach) != reach);
        connected
    }

    async fn connect(&self) -> Result<Arc<Link>> {
        let was_connected = self.link.lock().take().inspect(|old| old.cut()).is_some();
        let targets = self.targets.lock().clone();
        let (target, direct) = &*targets;
        let channel = schema::channel(&self.schema);
        let opening = Link::open(target, direct.as_ref(), &channel, &self.bell);
        let link = time::within(time::now() + target.connect_timeout, "connecting", opening).await;
        if let Some(error) = link.as_ref().err().filter(|_| was_connected) {
            tracing::warn!(%error, "the connection to the database is lost");
        }
        let link = Arc::new(link.map_err(|error| error.with_maybe_applied(false))?);
        self.bell.connected(link.has_notifications);
        *self.link.lock() = Some(link.clone());
        Ok(link)
    }

    /// Waits for a call. If it hangs or the server is in trouble, the link is given up: the primary may be another one now.
    async fn call<T>(&self, link: &Link, call: impl Future<Output = Result<T>>) -> Result<T> {
        let longer = self.longer_timeout.lock().filter(|(_, until)| time::awake() < *until);
        let timeout = longer.map_or(self.timeout, |(timeout, _)| timeout);
        let answer = tokio::select! {
            biased;
            answer = call => answer,
            () = time::sleep_awake(time::awake() + timeout) => {
                *self.longer_timeout.lock() = Some(((timeout * 2).min(LENIENT.max(timeout)), time::awake() + LENIENT));
                Err(Error::unavailable(format!("{} has not answered in time", link.host)).with_maybe_applied(true))
            }
        };
        answer.inspect_err(|error| {
            if error.kind() == ErrorKind::Unavailable {
                link.cut();
            }
        })
    }

    /// Whether it is in reach, now and later.
    #[must_use]
    pub fn reach(&self) -> watch::Receiver<Reach> {
        self.reach.subscribe()
    }

    /// Uses this login for all later connections. Postgres checks a password only at the start of one, so those that are open stay,
    /// unless the user is another one.
    ///
    /// # Errors
    /// `Invalid` if the server refuses it; nothing has changed then.
    pub async fn log_in(&self, user: &str, password: &str) -> Result<()> {
        let old = self.targets.lock().clone();
        let new = (
            old.0.with_login(user, password),
            old.1.as_ref().map(|direct| direct.with_login(user, password)),
        );
        let tried = link::try_login(&new.0).await;
        if tried.as_ref().is_err_and(|error| !error.passes()) {
            return tried;
        }
        let is_other_user = new.0.user() != old.0.user();
        *self.targets.lock() = Arc::new(new);
        *self.connecting.lock().await = None;
        if let Some(link) = self.open_link().filter(|_| is_other_user) {
            link.cut();
        }
        tried
    }

    /// Asks the server about its settings.
    ///
    /// # Errors
    /// If it is out of reach.
    pub async fn facts(&self) -> Result<Facts> {
        let link = self.link().await?;
        let question = format!("SELECT * FROM \"{}\".facts()", self.schema);
        let row = self
            .call(&link, async { link.reader.query_typed_one(&question, &[]).await.map_err(of_driver) })
            .await?;
        let count = |column| row.get::<_, i64>(column).unsigned_abs();
        Ok(Facts {
            place: link.host.to_string(),
            version: row.get("version"),
            flushes: row.get("flushes"),
            replicas: count("replicas") as usize,
            waits_for_replica: row.get("waits_for_replica"),
            vacuums: row.get("vacuums"),
            isolation: row.get("isolation"),
            refused: count("refused"),
            unapplied: count("unapplied"),
            snapshot_age: count("snapshot_age"),
            has_notifications: link.has_notifications,
        })
    }

    /// Ends its connections.
    pub async fn disconnect(&self) {
        let link = self.link.lock().take();
        match link.map(Arc::try_unwrap) {
            Some(Ok(link)) => link.close().await,
            Some(Err(in_use)) => in_use.cut(),
            None => {}
        }
    }
}

impl Server for Postgres {
    fn submit(&self, batches: Vec<Bytes>) -> Reply<'_, ()> {
        Box::pin(async move {
            let link = self.link().await?;
            self.call(&link, self.calls.submit(&link.writer, &batches)).await
        })
    }

    fn poll<'a>(&'a self, poll: &'a Poll) -> Reply<'a, Polled> {
        Box::pin(async {
            let link = self.link().await?;
            self.call(&link, self.calls.poll(&link.writer, poll)).await
        })
    }

    fn commit<'a>(&'a self, commit: &'a Commit, then: &'a Poll) -> Reply<'a, Option<Polled>> {
        Box::pin(async {
            let link = self.link().await?;
            self.call(&link, self.calls.commit(&link.writer, commit, then)).await
        })
    }

    fn fetch<'a>(&'a self, needs: &'a [Need], purpose: Purpose) -> Reply<'a, Fetched> {
        Box::pin(async move {
            let link = self.link().await?;
            let client = if purpose == Purpose::Turn { &link.writer } else { &link.reader };
            self.call(&link, self.calls.fetch(client, needs, purpose)).await
        })
    }
}

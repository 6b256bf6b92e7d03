//! Statements under supervision: each ends in time, and the cause of each failure reaches the client's health.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI32, AtomicU32, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_applier::Bell;
use ponos_applier::server::Interest;
use ponos_base::rt::Tasks;
use ponos_base::time::{self, Instant};
use ponos_base::url::{PostgresUrl, Settings};
use ponos_engine::health::{Access, Health};
use ponos_model::error::{Error, ErrorCode, ErrorKind, Result};
use tokio_postgres::Row;

use crate::connection::{Connection, Parameters, Receiver, first_row, new_tasks};
use crate::connector::{Connector, STABLE_LINK_AGE};
use crate::link::{Link, Traffic};
use crate::listener::{self, Listener};
use crate::obstacles::Obstacles;
use crate::schema;
use crate::sessions::SessionMark;

/// The least time that a statement gets, however short the timeout of calls is.
const LEAST_TIMEOUT: Duration = Duration::from_secs(2);
/// For this long after a statement has taken too long, the next ones get twice the time. It may be large, and stay first in the inbox.
const LENIENT_PERIOD: Duration = Duration::from_secs(60);
/// After a statement has waited this long, the server is asked why. It has as long to answer.
const DIAGNOSIS_DELAY: Duration = Duration::from_millis(1_500);
/// The pauses after a statement has met a lock, before and after the diagnosis. They leave a pooler's sessions to others.
const SHORT_LOCK_PAUSE: Duration = Duration::from_millis(50);
const LONG_LOCK_PAUSE: Duration = Duration::from_millis(400);
/// After a pooler was silent for this long, a statement also takes the connection of `listen_url`.
const BYPASS_DELAY: Duration = Duration::from_millis(500);
/// Connections end now and then. This many in a row are an outage.
const MAX_BROKEN_LINKS: u32 = 3;

/// One client's way to a database.
pub(crate) struct Database {
    pub(crate) schema: String,
    pub(crate) connector: Arc<Connector>,
    pub(crate) listener: Arc<Listener>,
    pub(crate) health: Arc<Health>,
    pub(crate) has_test_clock: bool,
    /// The process id of the session that has last served this client's link.
    pooled_session: AtomicI32,
    timeout: Duration,
    /// A longer one, and until when it counts.
    longer_timeout: Mutex<Option<(Duration, Instant)>>,
    is_running: AtomicBool,
    has_listened: AtomicBool,
    has_written: AtomicBool,
    broken_links: AtomicU32,
    /// Is held during a diagnosis, which many slow statements would repeat.
    diagnosing: tokio::sync::Mutex<()>,
    tasks: Tasks,
}

async fn sleep(time: Duration) {
    time::sleep_awake(time::awake() + time).await;
}

fn silence_of(link: &Link) -> Error {
    let causes = if link.is_direct() {
        "the server is overloaded, or it or the network is down"
    } else {
        "the pooler is paused or has no free session, or its server is down; with listen_url, workers go past a full pooler"
    };
    Error::unavailable(format!("{} has not answered in time: {causes}", link.host))
}

impl Database {
    pub(crate) fn new(
        url: &PostgresUrl,
        settings: &Settings,
        client: u64,
        bell: Arc<Bell>,
        health: Arc<Health>,
    ) -> Result<Self> {
        let receiver = Receiver { bell, channel: schema::channel(&url.schema) };
        Ok(Self {
            schema: url.schema.clone(),
            connector: Arc::new(Connector::new(url, receiver, SessionMark::of(client))?),
            listener: Arc::default(),
            health,
            has_test_clock: settings.test_clock,
            pooled_session: AtomicI32::new(0),
            timeout: settings.timeout.max(LEAST_TIMEOUT),
            longer_timeout: Mutex::default(),
            is_running: AtomicBool::new(false),
            has_listened: AtomicBool::new(false),
            has_written: AtomicBool::new(false),
            broken_links: AtomicU32::new(0),
            diagnosing: tokio::sync::Mutex::default(),
            tasks: new_tasks()?,
        })
    }

    /// Gets the connections and the notifications that an interest needs.
    pub(crate) async fn listen(&self, interest: Interest) -> Result<()> {
        if interest == Interest::Nothing {
            return Ok(());
        }
        let has_listened = self.has_listened.swap(true, Ordering::SeqCst);
        if !has_listened && self.connector.targets().direct.is_some() {
            self.tasks.spawn(self.listener.clone().keep(self.connector.clone()));
        }
        let link = self.connector.listening_link().await?;
        let direct = self.listener.connection();
        let listening = direct.as_deref().unwrap_or_else(|| link.connection(Traffic::Commits));
        if listening.is_direct() {
            listening.await_results(
                interest == Interest::Results,
                &self.schema,
                &self.connector.receiver.bell,
            );
        }
        Ok(())
    }

    /// From now on a failure is an outage, and no mistake in the URL.
    pub(crate) fn set_running(&self) {
        self.is_running.store(true, Ordering::Relaxed);
    }

    pub(crate) fn is_running(&self) -> bool {
        self.is_running.load(Ordering::Relaxed)
    }

    pub(crate) fn is_direct(&self) -> bool {
        self.connector.open_link().is_some_and(|link| link.is_direct())
    }

    /// Whether notifications arrive, or would if this client listened.
    pub(crate) async fn can_listen(&self) -> bool {
        self.is_direct() || self.listener.connection().is_some() || listener::probe(&self.connector).await
    }

    /// Notes the session that has answered a poll, unless the poll has gone past the pooler.
    pub(crate) fn note_session(&self, pid: i32) {
        if self.listener.connection().is_none_or(|direct| direct.session() != pid) {
            self.pooled_session.store(pid, Ordering::Relaxed);
        }
    }

    /// The row of a question, in which the [words of the files](schema::expand) may stand.
    pub(crate) async fn ask(&self, question: &str) -> Result<Row> {
        first_row(self.query(Traffic::Queries, &schema::expand(question, &self.schema), &[]).await?)
    }

    /// Runs the schema's script, before the client is running.
    pub(crate) async fn run_script(&self, script: &str) -> Result<()> {
        let link = self.connector.link().await?;
        // The session must not wait for longer than its client.
        let script =
            format!("SET LOCAL lock_timeout = {}; {script}", self.timeout.as_millis().min(i32::MAX as u128));
        self.supervised(&link, Traffic::Commits, link.connection(Traffic::Commits).run_script(&script)).await
    }

    /// Runs a statement that must not be sent twice.
    pub(crate) async fn query_once(
        &self,
        traffic: Traffic,
        sql: &str,
        parameters: &Parameters<'_>,
    ) -> Result<Vec<Row>> {
        self.listener.wanted.notify_one();
        let link = self.connector.link().await.map_err(|error| error.with_maybe_applied(false))?;
        self.supervised(&link, traffic, link.connection(traffic).query(sql, parameters)).await
    }

    /// Runs a statement, again while it meets a lock. It has to be one that does no harm if it is done twice.
    pub(crate) async fn query(
        &self,
        traffic: Traffic,
        sql: &str,
        parameters: &Parameters<'_>,
    ) -> Result<Vec<Row>> {
        let began = time::awake();
        self.listener.wanted.notify_one();
        loop {
            let link = self.connector.link().await?;
            let connection = link.connection(traffic);
            let mut is_sent_twice = false;
            let answer = tokio::select! {
                biased;
                answer = self.supervised(&link, traffic, connection.query(sql, parameters)) => answer,
                Some(rows) = self.bypass(connection, sql, parameters, &mut is_sent_twice) => Ok(rows),
            };
            match answer {
                Err(error) if is_sent_twice => return Err(error.with_maybe_applied(true)),
                Err(error) if error.has_code(ErrorCode::Locked) => {
                    if time::awake() >= began + DIAGNOSIS_DELAY || self.health.has_outage() {
                        let obstacles = self.obstacles(connection).await;
                        sleep(time::jitter(LONG_LOCK_PAUSE)).await;
                        return Err(obstacles.ok().and_then(|found| found.any()).unwrap_or(error));
                    }
                    sleep(SHORT_LOCK_PAUSE).await;
                }
                answer => return answer,
            }
        }
    }

    /// Runs a statement on the connection of `listen_url`, if the pooler is full. So a lease does not queue behind the handlers' queries.
    async fn bypass(
        &self,
        pooled: &Connection,
        sql: &str,
        parameters: &Parameters<'_>,
        is_sent: &mut bool,
    ) -> Option<Vec<Row>> {
        let direct = self.listener.connection()?;
        sleep(BYPASS_DELAY.saturating_sub(pooled.silence())).await;
        // A pooler that is paused has ended its sessions. Its operator may be copying the database, so nothing must be written.
        let pid = self.pooled_session.load(Ordering::Relaxed);
        let question = format!("SELECT pid FROM pg_stat_get_activity({pid})");
        loop {
            direct.ask(&question).await.ok()?;
            *is_sent = true;
            match direct.query(sql, parameters).await {
                Err(error) if error.has_code(ErrorCode::Locked) => sleep(SHORT_LOCK_PAUSE).await,
                answer => return answer.ok(),
            }
        }
    }

    /// Waits for a call. If it hangs or the server is in trouble, the link is given up: the primary may be another one now.
    async fn supervised<T>(
        &self,
        link: &Link,
        traffic: Traffic,
        call: impl Future<Output = Result<T>>,
    ) -> Result<T> {
        let longer = self.longer_timeout.lock().filter(|(_, until)| time::awake() < *until);
        let timeout = longer.map_or(self.timeout, |(timeout, _)| timeout);
        let hang = async {
            let deadline = time::awake() + timeout;
            sleep(DIAGNOSIS_DELAY).await;
            let cause = Box::pin(self.diagnose(link, traffic)).await;
            time::sleep_awake(deadline).await;
            cause.or_else(|| self.health.cause()).unwrap_or_else(|| silence_of(link))
        };
        let error = tokio::select! {
            biased;
            answer = call => match answer {
                Ok(answer) => return Ok(answer),
                Err(error) => error,
            },
            cause = hang => {
                *self.longer_timeout.lock() = Some(((timeout * 2).min(LENIENT_PERIOD.max(timeout)), time::awake() + LENIENT_PERIOD));
                link.cut();
                return Err(Error::unavailable(cause.message()).with_maybe_applied(true));
            }
        };
        let may_have_moved = self.connector.targets().main.has_several_hosts()
            || link.opened + STABLE_LINK_AGE <= time::awake();
        if error.has_code(ErrorCode::Disconnected)
            || (error.has_code(ErrorCode::ReadOnlyServer) && may_have_moved)
        {
            link.cut();
        }
        Err(error)
    }

    /// Asks on another connection why a statement is slow, and reports a cause that it finds.
    async fn diagnose(&self, link: &Link, slow: Traffic) -> Option<Error> {
        let _alone = self.diagnosing.try_lock().ok()?;
        let other = if slow == Traffic::Commits { Traffic::Queries } else { Traffic::Commits };
        let obstacles = if link.has_both_connections() {
            self.obstacles(link.connection(other)).await
        } else {
            self.obstacles_by_new_connection(link).await
        };
        let (access, cause) = match obstacles {
            Ok(obstacles) => (Access::Write, obstacles.lasting()?),
            Err(_) => (Access::Read, silence_of(link)),
        };
        if self.is_running() {
            self.health
                .fail(if self.has_written.load(Ordering::Relaxed) { access } else { Access::Read }, &cause);
        }
        Some(cause)
    }

    async fn obstacles_by_new_connection(&self, link: &Link) -> Result<Obstacles> {
        let targets = self.connector.targets();
        let asking = async {
            let connection = Connection::open(&targets.main, &link.host, &Receiver::default()).await?;
            let obstacles = self.obstacles(&connection).await?;
            connection.close().await;
            Ok(obstacles)
        };
        time::within(time::after(DIAGNOSIS_DELAY), "the diagnosis", asking).await
    }

    pub(crate) async fn obstacles(&self, connection: &Connection) -> Result<Obstacles> {
        let question = schema::expand(Obstacles::QUESTION, &self.schema);
        time::within(time::after(DIAGNOSIS_DELAY), "the diagnosis", connection.ask(&question))
            .await
            .map(Obstacles)
    }

    /// Tells the client's health how a call has ended.
    pub(crate) fn report<T>(&self, access: Access, answer: Result<T>) -> Result<T> {
        let Err(error) = answer else {
            self.has_written.fetch_or(access == Access::Write, Ordering::Relaxed);
            self.broken_links.store(0, Ordering::Relaxed);
            // Only the answer to a command shows that writes are applied.
            self.health.succeed(Access::Read);
            return answer;
        };
        let is_reader = access == Access::Write
            && error.has_code(ErrorCode::Forbidden)
            && !self.has_written.load(Ordering::Relaxed);
        let is_passing = error.has_code(ErrorCode::Disconnected)
            && self.broken_links.fetch_add(1, Ordering::Relaxed) < MAX_BROKEN_LINKS;
        if !self.is_running() || is_reader || is_passing || error.has_code(ErrorCode::LostRace) {
            return Err(error);
        }
        self.health.fail(access, &error);
        // Workers and consumers outlast it.
        Err(if error.kind() == ErrorKind::Invalid { error.with_code(ErrorCode::Outage) } else { error })
    }

    pub(crate) async fn close(&self) {
        self.tasks.stop_and_wait().await;
        self.listener.close().await;
        self.connector.close().await;
    }
}

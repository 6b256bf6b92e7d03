//! One connection, to a server or to a pooler.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI32, AtomicU64, Ordering};
use std::time::Duration;

use bytes::BytesMut;
use futures_util::StreamExt;
use parking_lot::Mutex;
use ponos_applier::Bell;
use ponos_base::retry;
use ponos_base::rt::Tasks;
use ponos_base::time::{self, Instant};
use ponos_model::error::{Error, Result};
use tokio::sync::{Notify, oneshot};
use tokio_postgres::types::{IsNull, ToSql, Type, to_sql_checked};
use tokio_postgres::{AsyncMessage, Client, Row, Statement};

use crate::errors::{disconnected, of_driver};
use crate::target::{Host, Messages, Target};
use crate::{announcement, schema};

/// The parameters of a statement.
pub(crate) type Parameters<'a> = [(&'a (dyn ToSql + Sync), Type)];

/// Where a connection's notifications go.
#[derive(Clone, Default)]
pub(crate) struct Receiver {
    pub(crate) bell: Arc<Bell>,
    pub(crate) channel: String,
}

/// What a connection shares with its tasks.
#[derive(Default)]
struct State {
    /// Gets the notifications of all other channels.
    probed: Notify,
    /// How often the server has stopped waiting for its synchronous replica. It then only warns, and reports success.
    cancelled_waits: AtomicU64,
    /// When the statement was sent that a pooler has yet to answer.
    sent: Mutex<Option<Instant>>,
    /// The statements of a direct connection by their text; `None` until one is prepared.
    prepared: Mutex<BTreeMap<String, Option<Statement>>>,
    /// Whether its session has asked to be notified of the ends of tasks.
    awaits_results: AtomicBool,
}

pub(crate) struct Connection {
    client: Arc<Client>,
    state: Arc<State>,
    /// The process id of its session, if it is known to have one for itself; else 0.
    session: AtomicI32,
    /// Some poolers drop the answer to a statement that is sent before the last one is answered.
    query_lock: Arc<tokio::sync::Mutex<()>>,
    tasks: Tasks,
}

/// A parameter in the form in which it is sent.
#[derive(Debug)]
struct Encoded(Option<BytesMut>);

impl Encoded {
    fn new((value, of_type): &(&(dyn ToSql + Sync), Type)) -> Result<(Self, Type)> {
        let mut bytes = BytesMut::new();
        let is_null =
            value.to_sql_checked(of_type, &mut bytes).map_err(|error| Error::invalid(error.to_string()))?;
        Ok((Self(matches!(is_null, IsNull::No).then_some(bytes)), of_type.clone()))
    }
}

impl ToSql for Encoded {
    fn to_sql(
        &self,
        _: &Type,
        out: &mut BytesMut,
    ) -> Result<IsNull, Box<dyn std::error::Error + Sync + Send>> {
        let Some(bytes) = &self.0 else { return Ok(IsNull::Yes) };
        out.extend_from_slice(bytes);
        Ok(IsNull::No)
    }

    fn accepts(_: &Type) -> bool {
        true
    }

    to_sql_checked!();
}

pub(crate) fn new_tasks() -> Result<Tasks> {
    Tasks::new().ok_or_else(|| Error::invalid("a client needs a runtime of tokio"))
}

pub(crate) fn first_row(rows: Vec<Row>) -> Result<Row> {
    rows.into_iter().next().ok_or_else(|| Error::invalid("the server does not answer as Postgres does"))
}

impl Connection {
    pub(crate) async fn open(target: &Target, host: &Host, receiver: &Receiver) -> Result<Self> {
        let tasks = new_tasks()?;
        let (client, messages) = target.connect(host).await?;
        let state = Arc::new(State::default());
        tasks.spawn(read_messages(messages, state.clone(), receiver.clone()));
        Ok(Self {
            client: Arc::new(client),
            state,
            session: AtomicI32::new(0),
            query_lock: Arc::default(),
            tasks,
        })
    }

    /// Runs one statement in one round trip. Through a pooler it is an unnamed one.
    pub(crate) async fn query(&self, sql: &str, parameters: &Parameters<'_>) -> Result<Vec<Row>> {
        let cancelled_waits = self.state.cancelled_waits.load(Ordering::SeqCst);
        let rows = if self.is_direct() {
            self.query_directly(sql, parameters).await.map_err(of_driver)?
        } else {
            self.query_with_lock(sql, parameters).await?
        };
        if self.state.cancelled_waits.load(Ordering::SeqCst) != cancelled_waits {
            return Err(retry::unconfirmed("the wait for the synchronous replica was cancelled"));
        }
        Ok(rows)
    }

    /// Only the few calls of the protocol have parameters. They are prepared behind their first use, so no statement overtakes another.
    async fn query_directly(
        &self,
        sql: &str,
        parameters: &Parameters<'_>,
    ) -> Result<Vec<Row>, tokio_postgres::Error> {
        let prepared = self.state.prepared.lock().get(sql).cloned();
        if let Some(Some(statement)) = &prepared {
            let values: Vec<_> = parameters.iter().map(|(value, _)| *value).collect();
            return self.client.query(statement, &values).await;
        }
        let rows = self.client.query_typed(sql, parameters).await?;
        if prepared.is_none() && !parameters.is_empty() {
            self.prepare(sql.to_owned(), parameters.iter().map(|(_, of_type)| of_type.clone()).collect());
        }
        Ok(rows)
    }

    fn prepare(&self, sql: String, types: Vec<Type>) {
        self.state.prepared.lock().insert(sql.clone(), None);
        let client = self.client.clone();
        let state = self.state.clone();
        self.tasks.spawn(async move {
            let statement = client.prepare_typed(&sql, &types).await.ok();
            state.prepared.lock().insert(sql, statement);
        });
    }

    /// Takes or frees the lock that has the ends of tasks announced. It does not wait: the connection of `listen_url` may hang.
    pub(crate) fn await_results(&self, awaits: bool, schema: &str, bell: &Arc<Bell>) {
        if self.state.awaits_results.swap(awaits, Ordering::SeqCst) == awaits {
            return;
        }
        let function = if awaits { "pg_try_advisory_lock_shared" } else { "pg_advisory_unlock_shared" };
        let question = schema::expand(&format!("SELECT WHERE pg_catalog.{function}(RESULTS_LOCK)"), schema);
        let client = self.client.clone();
        let state = self.state.clone();
        let bell = bell.clone();
        self.tasks.spawn(async move {
            match client.query_typed(&question, &[]).await {
                _ if !awaits => {}
                Ok(rows) if rows.is_empty() => state.awaits_results.store(false, Ordering::SeqCst),
                _ => bell.interrupted(),
            }
        });
    }

    async fn query_with_lock(&self, sql: &str, parameters: &Parameters<'_>) -> Result<Vec<Row>> {
        let query_lock = self.query_lock.clone().lock_owned().await;
        let encoded: Vec<_> = parameters.iter().map(Encoded::new).collect::<Result<_>>()?;
        let sql = sql.to_owned();
        let client = self.client.clone();
        let state = self.state.clone();
        let (sender, answer) = oneshot::channel();
        // A task keeps the lock until the answer comes, also if the caller has gone.
        self.tasks.spawn(async move {
            let parameters: Vec<_> =
                encoded.iter().map(|(value, of_type)| (value as _, of_type.clone())).collect();
            *state.sent.lock() = Some(time::awake());
            let rows = client.query_typed(&sql, &parameters).await;
            *state.sent.lock() = None;
            drop(query_lock);
            drop(sender.send(rows.map_err(of_driver)));
        });
        answer.await.unwrap_or_else(|_| Err(disconnected("connection closed")))
    }

    /// The row of a statement without parameters.
    pub(crate) async fn ask(&self, sql: &str) -> Result<Row> {
        first_row(self.query(sql, &[]).await?)
    }

    /// Runs statements in one message, so they commit also if the client is cut off. No other statement may be under way.
    pub(crate) async fn run_script(&self, sql: &str) -> Result<()> {
        self.client.batch_execute(sql).await.map_err(of_driver)
    }

    /// Waits for a notification on another channel than that of the schema.
    pub(crate) async fn probed(&self) {
        self.state.probed.notified().await;
    }

    pub(crate) fn is_direct(&self) -> bool {
        self.session() != 0
    }

    pub(crate) fn session(&self) -> i32 {
        self.session.load(Ordering::Relaxed)
    }

    pub(crate) fn set_session(&self, pid: i32) {
        self.session.store(pid, Ordering::Relaxed);
    }

    /// For how long a pooler has left a statement unanswered.
    pub(crate) fn silence(&self) -> Duration {
        self.state.sent.lock().map_or(Duration::ZERO, |sent| time::awake() - sent)
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.client.is_closed()
    }

    pub(crate) async fn closed(&self) {
        self.tasks.ended().await;
    }

    /// Fails all calls that are under way.
    pub(crate) fn cut(&self) {
        self.tasks.stop();
    }

    /// Says goodbye to the server, so that it logs no lost connection.
    pub(crate) async fn close(self) {
        // The goodbye would wait for the answer.
        if self.query_lock.try_lock().is_err() {
            self.cut();
        }
        drop(self.client);
        self.tasks.ended().await;
    }
}

async fn read_messages(mut messages: Messages, state: Arc<State>, Receiver { bell, channel }: Receiver) {
    while let Some(Ok(message)) = messages.next().await {
        match message {
            AsyncMessage::Notification(other) if other.channel() != channel => state.probed.notify_one(),
            AsyncMessage::Notification(own) => match announcement::read(own.payload()) {
                Some((number, announcement)) => bell.committed(number, &announcement),
                None => bell.submitted(),
            },
            // Its text is in the language of the server.
            AsyncMessage::Notice(warning) if warning.routine() == Some("SyncRepWaitForLSN") => {
                state.cancelled_waits.fetch_add(1, Ordering::SeqCst);
            }
            _ => {}
        }
    }
    // So that the client is closed by the time that the driver looks.
    drop(messages);
    bell.interrupted();
}

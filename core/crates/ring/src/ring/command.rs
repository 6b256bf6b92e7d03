//! Commands: functions that programs register for the keys of a store, and that run on the peers that keep the key.

use std::collections::HashMap;
use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::FutureExt;
use ponos_base::rt::Tasks;
use ponos_base::time;
use ponos_handler::lease::Lease;
use ponos_handler::{Host, Runtime};
use ponos_model::error::{Error, ErrorKind, Result, excerpt};
use ponos_model::limits::check_key;
use ponos_model::name;
use ponos_ring_model::PeerId;
use ponos_ring_model::commands::command::{Missed, Order, Outcome, Reach};
use ponos_ring_model::data::record::Key;
use ponos_ring_model::membership::quorum::Level;
use tokio::sync::mpsc;

use super::Store;
use super::invocation::{Calls, Command, Invocation, Native};

/// How many commands of a handler run at once on a peer. Others wait for one of them to end.
pub(super) const DEFAULT_CONCURRENCY: usize = 64;

/// How a command is run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct ExecuteOptions {
    /// How many of the peers that keep the key have to answer. Default: 1, the first one that is live.
    pub answers: Option<Level>,
    /// How many of the peers that keep the key run the command: the first live ones. A level of `answers` counts among these. Default: 1 if
    /// one answer is enough, or else all.
    pub fanout: Option<usize>,
    /// How long it may take. Default: the `timeout` of the ring.
    pub timeout: Option<Duration>,
}

/// A registered handler.
#[derive(Clone)]
pub(super) struct Handler {
    /// Absent if another language runs it.
    pub(super) native: Option<Native>,
    pub(super) calls: Calls,
}

/// How a command of a peer has ended; nothing if it took too long.
pub(super) type Ran = (PeerId, u64, Option<Outcome>);

/// The handlers of a program, by their names as keys of their stores.
pub(super) struct Handlers {
    by_name: HashMap<Key, Handler>,
    tasks: Arc<Tasks>,
    ended: mpsc::Sender<Ran>,
    /// The largest result.
    most: usize,
}

impl Handlers {
    /// None yet. How commands end is said to `ended`.
    pub(super) fn new(tasks: Arc<Tasks>, ended: mpsc::Sender<Ran>, most: usize) -> Self {
        Self { by_name: HashMap::new(), tasks, ended, most }
    }

    /// Adds a handler, or replaces the one that there is.
    pub(super) fn add(&mut self, command: Key, handler: Handler) {
        self.by_name.insert(command, handler);
    }

    /// Forgets the handlers that share these calls.
    pub(super) fn remove(&mut self, calls: &Calls) {
        self.by_name.retain(|_, handler| !Arc::ptr_eq(&handler.calls, calls));
    }

    /// Runs a command for a peer, in a task of its own, if there is a handler for it.
    pub(super) fn run(&self, from: PeerId, call: u64, order: &Order, patience: u64) -> bool {
        // The key is behind the name of its store, which has no such byte.
        let (store, key) =
            order.key.split_at(order.key.iter().position(|byte| *byte == 0).map_or(0, |at| at + 1));
        let found = self.by_name.get(&[store, order.name.as_bytes()].concat()[..]);
        let Some(Handler { native, calls }) = found.cloned() else { return false };
        let key = String::from_utf8_lossy(key).into_owned();
        let command = Command { name: order.name.clone(), key, payload: order.payload.clone() };
        let (ended, most) = (self.ended.clone(), self.most);
        let late = time::now() + Duration::from_millis(patience);
        let name = command.name.clone();
        let host = calls.host;
        let (invocation, permit) = Invocation::admit(&calls, command);
        self.tasks.spawn(async move {
            let ended_so = invocation.run(permit, native, late).await;
            let is_logged = host.logs_failures() && matches!(ended_so, Ok(Err(_)));
            let outcome = ended_so.ok().map(|ended| match ended {
                Ok(result) if result.len() <= most => Outcome::Done(result),
                Ok(result) => {
                    Outcome::Failed(format!("its result has {} bytes; the limit is {most}", result.len()))
                }
                Err(error) => Outcome::Failed(error),
            });
            match &outcome {
                Some(Outcome::Failed(error)) if !is_logged => {
                    tracing::warn!(target: "ponos::ring", command = name, error, "a handler failed");
                }
                None => tracing::warn!(target: "ponos::ring", command = name, "a handler took too long"),
                Some(_) => {}
            }
            let _ = ended.send((from, call, outcome)).await;
        });
        true
    }
}

impl Store {
    /// Registers a handler for commands of this name on keys of this store: any peer can [execute](Store::execute) them, and they run on
    /// the peers that keep the key. A handler that was registered before under this name is replaced. Register it on all peers: those
    /// without are skipped.
    ///
    /// On each peer, up to 64 commands of a handler run at once, each in a task of its own; others wait. A handler that takes longer
    /// than its caller waits is dropped at its next `await`.
    ///
    /// *Errors*: `Invalid` for a bad name (empty, over 200 bytes, with control characters or braces); `Closed`. *Cost*: none.
    pub fn register<H, F, R, E>(&self, name: &str, handler: H) -> Result<()>
    where
        H: Fn(Command) -> F + Send + Sync + 'static,
        F: Future<Output = Result<R, E>> + Send + 'static,
        R: Into<Bytes> + 'static,
        E: Display + 'static,
    {
        let call = move |command| {
            let ending = handler(command);
            async move { ending.await.map(Into::into).map_err(|error| error.to_string()) }.boxed()
        };
        let calls = Runtime::new(Host::Rust, DEFAULT_CONCURRENCY, Lease::new(None));
        self.add_handler(name, Handler { native: Some(Arc::new(call)), calls })
            .map_err(|error| error.at("store.register", self.name()))
    }

    pub(super) fn add_handler(&self, name: &str, handler: Handler) -> Result<()> {
        name::check(name)?;
        self.ring().peer(|peer| peer.handlers.add(self.key(name), handler))
    }

    /// Runs a command on the first live peer that keeps the key, and returns its result. The key need not exist.
    ///
    /// *Errors*: `Invalid` for a bad key, or a payload over `max_value`; `NotFound` if no peer that keeps the key has a handler of this name;
    /// `Conflict` if the handler fails, with what it says; `Limited` if too many commands wait there; `Quorum` if there is no answer in time;
    /// `Closed`. *Consistency*: it may run more than once, if an answer is lost or a peer dies: write handlers so that this does no
    /// harm. *Cost*: a round trip, none if this peer keeps the key.
    ///
    /// ```
    /// # use ponos_ring as ponos;
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::ring::{Command, Ring};
    ///
    /// let ring = Ring::join("ring://127.0.0.1:0").await?;
    /// let users = ring.store("users")?;
    /// users.register("greet", async |command: Command| Ok::<_, String>(format!("hello {}", command.key)))?;
    /// assert_eq!(users.execute("greet", "ann", "").await?, "hello ann");
    /// # ring.leave().await?;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn execute(&self, name: &str, key: &str, payload: impl Into<Bytes>) -> Result<Bytes> {
        let results = self.execute_with(name, key, payload, ExecuteOptions::default()).await?;
        Ok(results.into_iter().next().unwrap_or_default())
    }

    /// As [`Store::execute`], with options. If several peers have to answer, all that keep the key run the command, and the results of
    /// those that have answered are returned: compare or merge them.
    pub async fn execute_with(
        &self,
        name: &str,
        key: &str,
        payload: impl Into<Bytes>,
        options: ExecuteOptions,
    ) -> Result<Vec<Bytes>> {
        let executed = self.send_command(name, key, payload.into(), options);
        executed.await.map_err(|error| error.at("store.execute", self.name()))
    }

    /// As [`Store::execute_with`], and returns what `reconcile` makes of the results. It gets at least one.
    ///
    /// ```
    /// # use ponos_ring as ponos;
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::ring::{Command, ExecuteOptions, Level, Ring};
    ///
    /// let ring = Ring::join("ring://127.0.0.1:0").await?;
    /// let users = ring.store("users")?;
    /// users.register("last_seen", async |_: Command| Ok::<_, String>("2001-01-01"))?;
    /// let mut options = ExecuteOptions::default();
    /// options.answers = Some(Level::Quorum);
    /// let latest = users.execute_reconciled("last_seen", "ann", "", options, |days| days.into_iter().max());
    /// assert_eq!(latest.await?.as_deref(), Some(&b"2001-01-01"[..]));
    /// # ring.leave().await?;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn execute_reconciled<T>(
        &self,
        name: &str,
        key: &str,
        payload: impl Into<Bytes>,
        options: ExecuteOptions,
        reconcile: impl FnOnce(Vec<Bytes>) -> T,
    ) -> Result<T> {
        self.execute_with(name, key, payload, options).await.map(reconcile)
    }

    async fn send_command(
        &self,
        name: &str,
        key: &str,
        payload: Bytes,
        ExecuteOptions { answers, fanout, timeout }: ExecuteOptions,
    ) -> Result<Vec<Bytes>> {
        name::check(name)?;
        check_key(key)?;
        let url = &self.ring().shared.url;
        if payload.len() > url.max_value {
            let (length, most) = (payload.len(), url.max_value);
            let message =
                format!("the payload has {length} bytes; the limit is {most}: raise it with max_value=");
            return Err(Error::invalid(message));
        }
        let answers = answers.unwrap_or(Level::Count(1));
        match (answers, fanout) {
            (Level::Count(0), _) => return Err(Error::invalid("answers=0 must be at least 1")),
            (_, Some(0)) => return Err(Error::invalid("fanout=0 must be at least 1")),
            (Level::Count(answers), Some(fanout)) if answers > fanout => {
                return Err(Error::invalid(format!("answers={answers} must be at most fanout={fanout}")));
            }
            _ => {}
        }
        let patience = time::whole_ms(timeout.unwrap_or(url.timeout));
        let order = Order { name: name.to_owned(), key: self.key(key), payload };
        let results = self.ring().peer(|peer| peer.execute(order, Reach { fanout, answers }, patience))?;
        let results = results.await.map_err(|_| self.ring().closed().with_maybe_applied(true))?;
        results.map_err(|missed| self.ring().explain(explain(name, missed)))
    }
}

fn explain(name: &str, missed: Missed) -> Error {
    match missed {
        Missed::Refused(Outcome::Unknown) => Error::not_found(format!(
            "no peer that keeps the key has a handler for the command {name:?}: register it on all peers"
        )),
        Missed::Refused(Outcome::Busy) => {
            let message =
                format!("too many commands wait on the peers that keep the key, {name:?} among them");
            Error::new(ErrorKind::Limited, message)
        }
        Missed::Refused(Outcome::Failed(why)) => {
            Error::conflict(format!("the handler of the command {name:?} failed: {}", excerpt(&why)))
                .with_maybe_applied(true)
        }
        Missed::Late(count, wanted) => {
            let message = format!("{count} of {wanted} peers have answered the command {name:?} in time");
            Error::new(ErrorKind::Quorum, message).with_maybe_applied(true)
        }
        Missed::TooFew(count, wanted) => Error::new(
            ErrorKind::Quorum,
            format!("answers={wanted} is too many: {count} of the peers keep a key at the moment"),
        ),
        Missed::Refused(Outcome::Done(_)) | Missed::NoRing => {
            Error::unavailable("this peer is not in the ring at the moment; try again")
        }
    }
}

//! Residents, for the programs that send them messages. They are addressed by their keys.

use std::time::Duration;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_pool_model::pool::command::{Claim, Command, Post, Reply};
use ponos_pool_model::pool::task::Message;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{TaskId, keys};

use crate::pool::Pool;
use crate::pool::options::{TaskOptions, check_name};
use crate::pool::shared::task::Task;

/// Whether a resident can have this key.
pub(super) fn check_key(key: &str) -> Result<()> {
    if key.is_empty() {
        return Err(Error::invalid("the key of a resident must not be empty"));
    }
    check_name("key", key)
}

impl Pool {
    /// Starts a resident for a key. It runs on the worker that owns the key, until it is
    /// [stopped](Pool::stop).
    ///
    /// *Errors*: `Conflict` if there is one for this key; `Invalid`, `Closed`, `Timeout`, `Unavailable`. If
    /// the error says `maybe_applied`, call it again with the same [id](TaskOptions::id). *Consistency*: as
    /// with [`Pool::enqueue`]; if no worker has a handler for its kind, it waits for one. *Cost*: one round
    /// trip.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use std::time::Duration;
    /// use ponos::pool::{Handlers, Resident};
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let pool = client.pool("counters").await?;
    /// let count = async |mut counter: Resident| {
    ///     let mut total = counter.kept().map_or(0, |kept| kept[0]);
    ///     while let Some(mut turn) = counter.turn().await {
    ///         for letter in turn.letters() {
    ///             if letter.asks { turn.answer(&letter, vec![total]) } else { total += letter.payload[0] }
    ///         }
    ///         turn.keep(vec![total]);
    ///         counter.done(turn).await?;
    ///     }
    ///     Ok::<_, ponos::Error>(())
    /// };
    /// let _worker = pool.work(Handlers::new().resident("count", count)).await?;
    /// pool.dispatch("count", "apples", "").await?;
    /// pool.notify("apples", vec![2]).await?;
    /// pool.notify("apples", vec![3]).await?;
    /// assert_eq!(pool.ask("apples", "", Duration::from_secs(5)).await?[0], 5);
    /// pool.stop("apples").await?;
    /// client.close().await;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn dispatch(&self, kind: &str, key: &str, payload: impl Into<Bytes>) -> Result<Task> {
        self.dispatch_with(kind, key, payload, TaskOptions::default()).await
    }

    /// As [`Pool::dispatch`], with an id, a tenant, a version or another backoff. The key is always that of
    /// the argument, and a unique name is not possible.
    ///
    /// *Errors*: as [`Pool::dispatch`].
    pub async fn dispatch_with(
        &self,
        kind: &str,
        key: &str,
        payload: impl Into<Bytes>,
        options: TaskOptions,
    ) -> Result<Task> {
        let added = async {
            let _pass = self.shared.enter()?;
            check_key(key)?;
            let mut new = self.prepare(kind, vec![payload.into()], options.key(key))?;
            if new.options.unique.is_some() {
                return Err(Error::invalid("a resident is known by its key, and by nothing else"));
            }
            new.options.key = Some(key.to_owned());
            self.part_for(&new).await?.add_one(&new, true, Claim::default()).await
        };
        added.await.map_err(|error| error.at("pool.dispatch", self.name()))
    }

    /// Returns the resident of a key, whether it runs or waits for a worker.
    ///
    /// *Errors*: `NotFound` if there is none; `Invalid`, `Closed`, `Timeout`, `Unavailable`. *Cost*: one round trip.
    #[boxed]
    pub async fn resident(&self, key: &str) -> Result<Task> {
        let found = async {
            let _pass = self.shared.enter()?;
            check_key(key)?;
            let part = self.part_with(keys::RESIDENTS, key).await?;
            let (_, id) = part.find_record(keys::RESIDENTS, key).await?;
            Ok(part.handle(keys::text(&id)))
        };
        found.await.map_err(|error| self.no_resident(key, error).at("pool.resident", self.name()))
    }

    /// Sends a message to the resident of a key. It gets all messages in order, each once.
    ///
    /// *Errors*: `NotFound` if there is none; `Conflict` if it was stopped; `Limited` if too many messages
    /// wait for it; `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns, the message is
    /// stored until the resident has processed it. *Cost*: one round trip, which concurrent calls share.
    pub async fn notify(&self, key: &str, payload: impl Into<Bytes>) -> Result<()> {
        let message = Message { id: self.shared.new_name(), asks: false, payload: payload.into() };
        self.post(key, Some(message)).await.map(drop).map_err(|error| error.at("pool.notify", self.name()))
    }

    /// Sends a request to the resident of a key, and waits for the answer, at most `timeout`.
    ///
    /// *Errors*: as [`Pool::notify`]; `NotFound` also if it gives no answer; `Timeout` if no answer came in
    /// time: the resident may still process the request then. *Cost*: as [`Pool::notify`], and the time of
    /// the resident.
    pub async fn ask(&self, key: &str, payload: impl Into<Bytes>, timeout: Duration) -> Result<Bytes> {
        let asked = async {
            let part = self.part_with(keys::RESIDENTS, key).await?;
            part.shared
                .ask("resident", payload.into(), timeout, |message| part.post(key, Some(message)))
                .await
        };
        asked.await.map_err(|error: Error| error.at("pool.ask", self.name()))
    }

    /// Stops the resident of a key, after it has processed all earlier messages. A handler that does not ask for
    /// messages is told to finish, and cancelled after the [grace](crate::pool::WorkOptions::grace) of its worker,
    /// or at once with [`cancel_on_stop`](crate::pool::KindOptions::cancel_on_stop).
    ///
    /// *Errors*: `NotFound` if there is none; `Closed`, `Timeout`, `Unavailable`. *Cost*: as [`Pool::notify`].
    pub async fn stop(&self, key: &str) -> Result<()> {
        self.post(key, None).await.map(drop).map_err(|error| error.at("pool.stop", self.name()))
    }

    /// Says what was not found; other errors stay as they are.
    fn no_resident(&self, key: &str, error: Error) -> Error {
        if error.kind() != ErrorKind::NotFound {
            return error;
        }
        let whose = if self.tenant.is_empty() { "" } else { " of this tenant" };
        Error::not_found(format!("the key {} has no resident{whose}; `dispatch` starts one", quoted(key)))
            .with_maybe_applied(error.maybe_applied())
    }

    /// Sends a message to a resident, or the request to stop. Returns the resident's id.
    #[boxed]
    async fn post(&self, key: &str, message: Option<Message>) -> Result<TaskId> {
        let _pass = self.shared.enter()?;
        check_name("key", key)?;
        if let Some(parted) = self.parts() {
            // Nearly always it is the resident of this tenant, which needs no search.
            return match parted.part_of_key(key).for_tenant(&self.tenant).post(key, message.clone()).await {
                Err(error)
                    if error.kind() == ErrorKind::NotFound
                        && !self.names_tenant
                        && !error.maybe_applied() =>
                {
                    self.part_with(keys::RESIDENTS, key).await?.post(key, message).await
                }
                posted => posted,
            };
        }
        message.iter().try_for_each(|message| self.shared.check_size("the payload", &message.payload))?;
        let (token, stop) = (self.shared.new_token(), message.is_none());
        let post = Post {
            token,
            stop,
            message: message.as_ref().map(Wire::encode).unwrap_or_default(),
            ..Post::default()
        };
        let send = |resident: keys::Key| {
            self.shared.apply(Command::Post(Post { resident: resident.into(), ..post.clone() }))
        };
        match self.with_key(keys::RESIDENTS, key, send).await {
            Ok(Reply::Existing(id)) => Ok(id),
            Ok(_) => Err(Error::internal("the engine has not named the resident")),
            Err(error) if error.kind() == ErrorKind::Conflict => Err(Error::conflict(format!(
                "the resident of {} was stopped, and takes no more messages",
                quoted(key)
            ))),
            Err(error) => Err(self.no_resident(key, error)),
        }
    }
}

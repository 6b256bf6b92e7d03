//! Residents, for the programs that send them messages. They are addressed by their keys.

use std::time::Duration;

use bytes::Bytes;
use tokio::sync::oneshot;

use super::Pool;
use super::options::{TaskOptions, check_name};
use super::patience::with_room;
use super::place::Placed;
use super::task::Task;
use crate::engine::Engine;
use crate::error::{Error, ErrorKind, Result};
use crate::model::pool::job::{Phase, Spec, Work};
use crate::model::pool::resident::Letter;
use crate::model::pool::store::{Store, inbox_cell, job_cell, resident_cell};
use crate::model::pool::{JobId, Refused};
use crate::time;

/// With what an answer begins, and what is sent if there is none.
const GIVEN: u8 = 1;
const MISSING: u8 = 0;

/// Sends an answer to the program that has asked; nothing if there is none.
pub(super) async fn answer(engine: &dyn Engine, to: String, answer: Option<Vec<u8>>) {
    let said = answer.map_or_else(|| vec![MISSING], |answer| [&[GIVEN][..], &answer].concat());
    if let Err(error) = engine.reply(to, said.into()).await {
        tracing::debug!(%error, "an answer is lost: the program that has asked waits until its timeout");
    }
}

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
    /// trip if the key is free.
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
        let payload: Bytes = payload.into();
        let add = || async {
            let _pass = self.shared.enter()?;
            check_key(key)?;
            if options.unique.is_some() {
                return Err(Error::invalid("a resident is known by its key, and by nothing else"));
            }
            let id = options.id.clone().map_or_else(|| self.shared.new_id(), JobId::from);
            let spec = self.spec(kind, payload.clone(), options.clone().key(key))?;
            let spec = Spec { work: Work::Resident, ..spec };
            self.add(Placed { id, spec, name: key.into(), slot: None, is_named: true }).await
        };
        with_room(options.wait_for_room, add).await.map_err(|error| error.at("pool.dispatch", self.name()))
    }

    /// Returns the resident of a key, whether it runs or waits for a worker.
    ///
    /// *Errors*: `NotFound` if there is none; `Invalid`, `Closed`, `Timeout`, `Unavailable`. *Cost*: two round trips.
    pub async fn resident(&self, key: &str) -> Result<Task> {
        let read = |store: &mut Store| {
            let is_open = |id: &&JobId| store.job(0, id).is_some_and(|job| job.state.phase() != Phase::Ended);
            let id = store.resident(0, key).filter(is_open).ok_or(Refused::NotFound)?;
            Ok((id.clone(), Vec::new()))
        };
        let found = async {
            let _pass = self.shared.enter()?;
            check_key(key)?;
            let (slot, id) = self.find((key, vec![resident_cell(key)]), read).await?;
            Ok(Task { shared: self.shared.clone(), slot, id })
        };
        found.await.map_err(|error| self.no_resident(key, error).at("pool.resident", self.name()))
    }

    /// Sends a message to the resident of a key. It gets all messages in order, each once.
    ///
    /// *Errors*: `NotFound` if there is none; `Conflict` if it was stopped; `Limited` if too many messages
    /// wait for it; `Closed`, `Timeout`, `Unavailable`. *Consistency*: when this returns, the message is
    /// stored until the resident has processed it. *Cost*: two round trips; one more for
    /// the first message of a client to a key.
    pub async fn notify(&self, key: &str, payload: impl Into<Bytes>) -> Result<()> {
        let letter = Letter::Notify(payload.into().to_vec());
        self.post(key, self.shared.new_id().to_string(), letter)
            .await
            .map_err(|error| error.at("pool.notify", self.name()))
    }

    /// Sends a request to the resident of a key, and waits for the answer, at most `timeout`.
    ///
    /// *Errors*: as [`Pool::notify`]; `NotFound` also if it gives no answer; `Timeout` if no answer came in
    /// time: the resident may still process the request then. *Cost*: as [`Pool::notify`], and the time of
    /// the resident.
    pub async fn ask(&self, key: &str, payload: impl Into<Bytes>, timeout: Duration) -> Result<Bytes> {
        let asked = async {
            let (deadline, (sender, reply)) = (time::now() + timeout, oneshot::channel());
            let listening = self.shared.engine.listen(sender);
            let address = time::within(deadline, "listening for the answer", listening).await?;
            self.post(key, address.name().to_owned(), Letter::Ask(payload.into().to_vec())).await?;
            let reply = async { reply.await.map_err(|_| self.shared.closed()) };
            let said = time::within(deadline, "the answer", reply).await;
            let said = said.map_err(|error| error.with_maybe_applied(true))?;
            if said.first() != Some(&GIVEN) {
                return Err(Error::not_found("the resident has given no answer"));
            }
            Ok(said.slice(1..))
        };
        asked.await.map_err(|error: Error| error.at("pool.ask", self.name()))
    }

    /// Stops the resident of a key, after it has processed all earlier messages.
    ///
    /// *Errors*: `NotFound` if there is none; `Closed`, `Timeout`, `Unavailable`. *Cost*: as [`Pool::notify`].
    pub async fn stop(&self, key: &str) -> Result<()> {
        self.post(key, self.shared.new_id().to_string(), Letter::Stop)
            .await
            .map_err(|error| error.at("pool.stop", self.name()))
    }

    /// Says what was not found; other errors stay as they are.
    fn no_resident(&self, key: &str, error: Error) -> Error {
        if error.kind() != ErrorKind::NotFound {
            return error;
        }
        let whose = if self.tenant.is_empty() { "" } else { " of this tenant" };
        Error::not_found(format!("the key {key:?} has no resident{whose}; `dispatch` starts one"))
    }

    async fn post(&self, key: &str, id: String, letter: Letter) -> Result<()> {
        let _pass = self.shared.enter()?;
        check_name("key", key)?;
        if let Letter::Notify(payload) | Letter::Ask(payload) = &letter {
            self.shared.check_size("the payload", payload)?;
        }
        let now = self.shared.engine.now();
        let post = |store: &mut Store| {
            let resident = store.resident(0, key).cloned();
            let changes = store.post(now, (0, key), &id, letter.clone())?;
            let unanswered: Vec<_> = changes.iter().flat_map(|change| change.unanswered.clone()).collect();
            Ok(((resident, unanswered), changes))
        };
        // Who had the key last has it mostly still. So all that is needed is read at once.
        let last = self.shared.residents.lock().get(key).cloned();
        let cells = last.iter().flat_map(|id| [job_cell(id), inbox_cell(id)]);
        let cells = [resident_cell(key)].into_iter().chain(cells).collect();
        let posted = self.find((key, cells), post).await.map_err(|error| self.no_resident(key, error));
        let (_, (resident, unanswered)) = posted?;
        if resident != last {
            self.shared.note_resident(key, resident);
        }
        for to in unanswered {
            answer(&*self.shared.engine, to, None).await;
        }
        Ok(())
    }
}

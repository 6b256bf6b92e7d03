//! Asking for tasks.

use bytes::Bytes;
use tracing::Instrument;

use super::Pool;
use super::batch::NewTask;
use super::options::{TaskOptions, check_name};
use super::patience::with_room;
use super::place::Placed;
use super::task::Task;
use crate::error::{Error, Result};
use crate::model::pool::assign::slot_of;
use crate::model::pool::fence::Fence;
use crate::model::pool::job::{Kind, Spec};
use crate::model::pool::{JobId, SlotId};
use crate::rt::span;
use crate::time;

/// A task that is to be added.
enum Wanted {
    /// Nothing has to be read for it. `is_named` says whether the caller has chosen its id.
    Plain { new: Box<NewTask>, is_named: bool },
    /// It has a unique name, or waits for other tasks.
    Tied(Box<Placed>),
}

impl Pool {
    /// Enqueues a task. A worker that has a handler for its kind runs it, now or as soon as there is one.
    ///
    /// *Errors*: `Invalid` for an empty kind or a payload over the client's `max_value`; `Closed`, `Timeout`,
    /// `Unavailable`. *Consistency*: when this returns, the task is stored until it has ended. If the error
    /// says `maybe_applied`, call it again with the same [id](TaskOptions::id). *Cost*: one round trip, which
    /// concurrent calls share; about 110 bytes at the engine, plus the payload.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::pool::{Handlers, Job};
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let pool = client.pool("greetings").await?;
    /// let greet = async |job: Job| {
    ///     let name = String::from_utf8_lossy(job.payload()).into_owned();
    ///     Ok::<_, std::io::Error>(format!("hello {name}"))
    /// };
    /// let _worker = pool.work(Handlers::new().on("greet", greet)).await?;
    /// let task = pool.enqueue("greet", "ann").await?;
    /// assert_eq!(task.result().await?, "hello ann");
    /// client.close().await;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn enqueue(&self, kind: &str, payload: impl Into<Bytes>) -> Result<Task> {
        self.enqueue_with(kind, payload, TaskOptions::default()).await
    }

    /// As [`Pool::enqueue`], with a key, a tenant, a delay and other options.
    ///
    /// *Errors*: as [`Pool::enqueue`]; `Invalid` for an option out of its limits; `Conflict` if its
    /// [unique](TaskOptions::unique) name is taken. *Cost*: up to three more round trips if its unique
    /// name is in use.
    pub async fn enqueue_with(
        &self,
        kind: &str,
        payload: impl Into<Bytes>,
        options: TaskOptions,
    ) -> Result<Task> {
        let (payload, span) = (payload.into(), span("pool.enqueue", self.name()));
        let asked = if options.wait_for_room.is_zero() {
            self.want(kind, payload, options, None).instrument(span).await
        } else {
            let add = || self.want(kind, payload.clone(), options.clone(), None);
            // Boxed, so that the future of a plain enqueue does not grow.
            Box::pin(with_room(options.wait_for_room, add)).instrument(span).await
        };
        asked.map_err(|error| error.at("pool.enqueue", self.name()))
    }

    /// Adds a task for a handler, if `owner` still owns the slot of the handler's task.
    pub(super) async fn enqueue_child(
        &self,
        owner: Fence,
        kind: &str,
        payload: Bytes,
        options: TaskOptions,
    ) -> Result<Task> {
        if options.unique.is_some() || !options.after.is_empty() {
            return Err(Error::invalid(
                "a child task has no unique name, and waits for no others: give it an id, or a key",
            ));
        }
        with_room(options.wait_for_room, || self.want(kind, payload.clone(), options.clone(), Some(owner)))
            .await
    }

    /// Adds a task. The future of the usual case is kept small: it is moved several times in each call.
    fn want(
        &self,
        kind: &str,
        payload: Bytes,
        options: TaskOptions,
        owner: Option<Fence>,
    ) -> impl Future<Output = Result<Task>> {
        let wanted = self.wanted(kind, payload, options);
        async move {
            // Handlers go on while their pool closes, and closing waits for them.
            let _pass = owner.is_none().then(|| self.shared.enter()).transpose()?;
            match wanted? {
                Wanted::Tied(placed) => Box::pin(self.add(*placed)).await,
                Wanted::Plain { mut new, is_named } => {
                    let mut added = self.add_many(std::slice::from_mut(&mut new), is_named, owner).await?;
                    added.pop().ok_or_else(|| Error::internal("nothing was added"))
                }
            }
        }
    }

    fn wanted(&self, kind: &str, payload: Bytes, options: TaskOptions) -> Result<Wanted> {
        let id = options.id.as_deref().map_or_else(|| self.shared.new_id(), JobId::from);
        let before: Vec<Task> = options.after.iter().map(|id| self.task(id)).collect::<Result<_>>()?;
        let is_named = options.id.is_some() || options.unique.is_some();
        let mut spec = self.spec(kind, payload, options)?;
        if before.is_empty() && spec.unique.is_none() {
            let new = Box::new(NewTask::new(self.shared.engine.now(), id, spec));
            return Ok(Wanted::Plain { new, is_named });
        }
        // Whatever must find it again decides where it is.
        let unique = spec.unique.as_ref().map(|unique| &unique.name);
        let name = spec.key.as_ref().or(unique).cloned().unwrap_or_else(|| id.to_string());
        let slot = before.first().map(|first| first.slot);
        let places = self.shared.groups().places(&spec.tenant);
        let may_be = |slot: SlotId| {
            let mut own = places.iter().filter(|place| place.contains(&slot));
            own.any(|place| spec.key.is_none() || slot_of(&name, place) == slot)
        };
        if before.iter().any(|task| Some(task.slot) != slot || !may_be(task.slot)) {
            return Err(Error::invalid(
                "a task can wait only for tasks of its key, or for some that wait for each other, in the same group of workers",
            ));
        }
        spec.after = before.into_iter().map(|task| task.id).collect();
        Ok(Wanted::Tied(Box::new(Placed { id, spec, name, slot, is_named })))
    }

    /// What is asked for by these options.
    pub(super) fn spec(&self, kind: &str, payload: Bytes, options: TaskOptions) -> Result<Spec> {
        options.check()?;
        check_name("kind", kind)?;
        if kind.is_empty() {
            return Err(Error::invalid("the kind of a task must not be empty"));
        }
        self.shared.check_size("the payload", &payload)?;
        let now = self.shared.engine.now();
        let due = now.saturating_add(time::whole_ms(options.delay)).max(options.not_before.unwrap_or(0));
        Ok(Spec {
            kind: Kind { name: kind.into(), version: options.version },
            key: options.key,
            at_once: options.at_once.unwrap_or(1),
            tenant: if options.tenant.is_empty() {
                self.tenant.as_ref().into()
            } else {
                options.tenant.into()
            },
            payload: payload.into(),
            priority: options.priority,
            due: if due > now { due } else { 0 },
            deadline: options.expires.map(|time| now + time::whole_ms(time)),
            time_limit: options.time_limit.map(time::whole_ms),
            retry: options.retry,
            unique: options.unique,
            moves: options.moves,
            ..Spec::default()
        })
    }
}

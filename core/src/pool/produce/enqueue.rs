//! Adding tasks.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use ponos_base::rt::span;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::limits::PARTS;
use ponos_pool_model::pool::command::{Add, Claim, Command, OnTaken, Reply};
use ponos_pool_model::pool::records::{OWN_ID, Routing, Spec};
use ponos_pool_model::pool::retry::UsedUp;
use ponos_pool_model::pool::task::{self, Template};
use ponos_pool_model::pool::worker::assign::slot_of;
use ponos_pool_model::pool::{NEVER, TaskId};
use tracing::Instrument;

use crate::pool::Pool;
use crate::pool::options::{TaskOptions, check_name};
use crate::pool::shared::task::Task;

/// With `reuse_id`, an `enqueue` waits this long for the end of a cancelled task that has its id.
const MAX_CLEAN_UP_WAIT: Duration = Duration::from_secs(5);

/// Tasks that are about to be added: see [`Pool::before_enqueue`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct NewTasks {
    /// Their kind.
    pub kind: String,
    /// Their options.
    pub options: TaskOptions,
    pub(crate) payloads: Vec<Bytes>,
}

impl NewTasks {
    /// Their payloads, one for each task.
    pub fn payloads(&mut self) -> &mut [Bytes] {
        &mut self.payloads
    }

    /// Marks the tasks of a command if their caller has chosen their id.
    pub(crate) fn marked(&self, mut add: Add) -> Add {
        if self.options.id.is_some() {
            add.append_to_specs(&[OWN_ID]);
        }
        add
    }
}

type Hook = Arc<dyn Fn(&mut NewTasks) -> Result<()> + Send + Sync>;

/// What sees new tasks before they are added.
#[derive(Clone, Default)]
pub(crate) struct Middleware(Vec<Hook>);

impl std::fmt::Debug for Middleware {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Middleware({})", self.0.len())
    }
}

impl Pool {
    /// Enqueues a task. A worker that has a handler for its kind runs it, now or as soon as there is one.
    ///
    /// It has the default [`TaskOptions`]. [`Pool::enqueue_with`] takes others.
    ///
    /// *Errors*: `Invalid` for an empty kind or a payload over the client's `max_value`; `Closed`, `Timeout`,
    /// `Unavailable`. *Consistency*: when this returns, the task is stored until it has ended. If the error
    /// says `maybe_applied`, call it again with the same [id](TaskOptions::id). *Cost*: one round trip, which
    /// concurrent calls share; about 400 bytes at the engine, plus the payload.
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
    /// [unique](TaskOptions::unique) name is taken, or a task of another kind has its id; `NotFound` if a task that it comes [after](TaskOptions::after)
    /// is not kept any more.
    pub async fn enqueue_with(
        &self,
        kind: &str,
        payload: impl Into<Bytes>,
        options: TaskOptions,
    ) -> Result<Task> {
        let added = async {
            let _pass = self.shared.enter()?;
            let new = self.prepare_enqueue(kind, payload.into(), options)?;
            loop {
                let part = self.part_for(&new).await?;
                let added = part.add_one(&new, false, Claim::default()).await;
                if self.parts().is_none() || !part.should_try_another_part(&new, &added) {
                    return added;
                }
            }
        };
        added
            .instrument(span("pool.enqueue", self.name()))
            .await
            .map_err(|error| error.at("pool.enqueue", self.name()))
    }

    /// Makes the checks of [`Pool::enqueue_with`] that need no round trip. Returns the id that the task gets, if it has an own one.
    #[doc(hidden)]
    pub fn check_enqueue(&self, kind: &str, payload: Bytes, options: TaskOptions) -> Result<String> {
        let new = self
            .prepare_enqueue(kind, payload, options)
            .map_err(|error| error.at("pool.enqueue", self.name()))?;
        Ok(new.options.id.map(|name| task::id(&new.options.tenant, &name).into()).unwrap_or_default())
    }

    /// The pool with middleware: `hook` sees every task, resident and schedule that is added through it, or by the handlers of its
    /// workers. It can change them, or refuse them with an error. Hooks run in the order in which they were added.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// let pool = ponos::Ponos::open("memory://").await?.pool("mails").await?.before_enqueue(|new| {
    ///     new.options.headers.push(("origin".into(), "shop".into()));
    ///     Ok(())
    /// });
    /// pool.enqueue("welcome", "ann").await?;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[must_use]
    pub fn before_enqueue(
        mut self,
        hook: impl Fn(&mut NewTasks) -> Result<()> + Send + Sync + 'static,
    ) -> Self {
        self.middleware.0.push(Arc::new(hook));
        self
    }

    /// As [`Pool::prepare_enqueue`], for the ways of adding a task that cannot delete its predecessor.
    pub(crate) fn prepare(&self, kind: &str, payloads: Vec<Bytes>, options: TaskOptions) -> Result<NewTasks> {
        let new = self.checked(kind, payloads, options)?;
        if new.options.reuses_id {
            return Err(Error::invalid("only enqueue takes reuse_id: leave it out, or give a unique name"));
        }
        Ok(new)
    }

    /// Runs the middleware, and checks what it leaves.
    pub(crate) fn prepare_enqueue(
        &self,
        kind: &str,
        payload: Bytes,
        options: TaskOptions,
    ) -> Result<NewTasks> {
        let new = self.checked(kind, vec![payload], options)?;
        if new.options.reuses_id && new.options.id.is_none() {
            return Err(Error::invalid("reuse_id needs a task_id"));
        }
        Ok(new)
    }

    fn checked(&self, kind: &str, payloads: Vec<Bytes>, mut options: TaskOptions) -> Result<NewTasks> {
        check_name("kind", kind)?;
        if options.tenant.is_empty() {
            options.tenant = self.tenant.to_string();
        }
        let mut new = NewTasks { kind: kind.to_owned(), options, payloads };
        self.middleware.0.iter().try_for_each(|hook| hook(&mut new))?;
        new.options.id.take_if(|id| id.is_empty());
        new.options.check()?;
        check_name("kind", &new.kind)?;
        if new.kind.is_empty() {
            return Err(Error::invalid("the kind of a task must not be empty"));
        }
        if new.options.after.len() > PARTS {
            return Err(Error::invalid(format!(
                "a task waits for at most {PARTS} others: use a batch, or several steps"
            )));
        }
        new.options.after.iter().try_for_each(|id| self.task(id).map(drop))?;
        new.payloads.iter().try_for_each(|payload| self.shared.check_size("the payload", payload))?;
        Ok(new)
    }

    pub(crate) fn template(&self, NewTasks { kind, options, .. }: &NewTasks, is_resident: bool) -> Template {
        let key = options.key.as_deref();
        let spec = Spec {
            kind: kind.into(),
            version: options.version,
            tenant: options.tenant.as_str().into(),
            priority: options.priority,
            crashes: options.retry.crashes,
            parks: options.retry.used_up == UsedUp::Park,
            routing: match key {
                None => Routing::Shared,
                Some(_) if is_resident => Routing::Resident,
                Some(_) if options.any_worker => Routing::Ordered,
                Some(_) => Routing::Keyed,
            },
            key: key.unwrap_or_default().into(),
            slot: key.map_or(0, |key| slot_of(key, &(0..self.shared.options.slots))),
            at_once: options.at_once.unwrap_or(1).max(1),
            ..Spec::default()
        };
        Template::new(spec, options.unique.as_ref())
    }

    /// The command that adds tasks with these ids.
    pub(super) fn command(&self, new: &NewTasks, ids: &[TaskId], is_resident: bool) -> Add {
        let (options, stored, now) = (&new.options, new.options.stored(), self.shared.engine.now());
        let after = |time| now.saturating_add(time::whole_ms(time)).min(NEVER);
        let delayed = if options.delay.is_zero() { 0 } else { after(options.delay) };
        let tasks =
            ids.iter().cloned().zip(new.payloads.iter().map(|payload| stored.body(payload))).collect();
        let not_before =
            options.not_before.map_or(0, |wall| wall.saturating_add(self.shared.engine.clock_lead(wall)));
        let add = self.template(new, is_resident).add(now, delayed.max(not_before), tasks);
        let token = if add.on_taken == OnTaken::Refuse { Bytes::new() } else { self.shared.new_token() };
        Add { deadline: options.expires.map_or(0, after), token, after: stored.after, ..add }
    }

    /// The id of one task or resident, and the command that adds it.
    pub(crate) fn add_of_one(&self, new: &NewTasks, is_resident: bool) -> (TaskId, Add) {
        let name = new
            .options
            .id
            .as_deref()
            .map_or_else(|| self.shared.new_task_name(&new.options.tenant), Into::into);
        let id = task::id(&new.options.tenant, &name);
        let add = self.command(new, std::slice::from_ref(&id), is_resident);
        (id, add)
    }

    /// Adds one task or resident. With a `parent`, only while that run counts.
    pub(crate) async fn add_one(&self, new: &NewTasks, is_resident: bool, parent: Claim) -> Result<Task> {
        let (id, add) = self.add_of_one(new, is_resident);
        let added = self.add_or_replace(new, &id, Add { parent, ..add }).await;
        Ok(match added.map_err(|error| explain_refusal(new, is_resident, error))? {
            Some(other) => self.handle(other),
            None => Task { is_new: true, ..self.handle(id) },
        })
    }

    /// As [`Pool::add`] for one task. With `reuse_id`, that takes the place of an ended one.
    pub(crate) async fn add_or_replace(
        &self,
        new: &NewTasks,
        id: &TaskId,
        add: Add,
    ) -> Result<Option<TaskId>> {
        if new.options.reuses_id { self.replace_ended(new, id, add).await } else { self.add(new, add).await }
    }

    #[boxed]
    async fn replace_ended(&self, new: &NewTasks, id: &TaskId, add: Add) -> Result<Option<TaskId>> {
        let mut has_waited = false;
        loop {
            let added = self.add(new, add.clone()).await;
            // The id of a task of another kind is a conflict.
            if !added
                .as_ref()
                .map_or_else(|error| error.kind() == ErrorKind::Conflict, |other| other.as_ref() == Some(id))
            {
                return added;
            }
            let state = match self.shared.task(id).await? {
                Some(task) if task.head.state.has_ended() => task.head.state,
                None if added.is_ok() => continue,
                // That task will not do the work, so it cannot stand for the new one.
                Some(task) if self.shared.is_cancelling(&task).await? => {
                    if std::mem::replace(&mut has_waited, true) {
                        return Err(Error::conflict(
                            "the task with this id is cancelled, and still cleans up: enqueue again when it has ended",
                        ));
                    }
                    drop(self.handle(id.clone()).result_within(MAX_CLEAN_UP_WAIT).await);
                    continue;
                }
                _ => return added,
            };
            match self.handle(id.clone()).delete_in(state).await {
                Err(error) if !matches!(error.kind(), ErrorKind::NotFound | ErrorKind::Conflict) => {
                    return Err(error);
                }
                // Another caller may have been quicker. The next try meets its task.
                _ => {}
            }
        }
    }

    /// Adds tasks. If they were there, or another task has got the payload, it returns the id of that task.
    pub(crate) async fn add(&self, new: &NewTasks, add: Add) -> Result<Option<TaskId>> {
        let has_own_id = new.options.id.is_some();
        let add = new.marked(add);
        let first = add.tasks.first().map(|(id, _)| id.clone());
        let began = self.shared.engine.now();
        let command = Arc::new(Command::Add(add));
        let calls = &self.shared.meters.enqueues;
        let attempts = self.with_capacity(new, || self.shared.apply_counting(command.clone()));
        let (Reply::Existing(id), is_repeat) = calls.end(calls.begin(), attempts.await)? else {
            return Ok(None);
        };
        let is_own = is_repeat
            && first.as_ref() == Some(&id)
            && (!has_own_id || self.was_added_since(&id, began).await);
        Ok((!is_own).then_some(id))
    }

    /// Tells the task of an attempt whose reply was lost from one that was there before the call.
    #[boxed]
    async fn was_added_since(&self, id: &TaskId, time: u64) -> bool {
        let task = self.shared.task(id).await.ok().flatten();
        task.is_none_or(|task| task.head.order / 1_000 >= time)
    }
}

/// Says why one task or resident was not added.
pub(crate) fn explain_refusal(NewTasks { options, .. }: &NewTasks, is_resident: bool, error: Error) -> Error {
    let name = options.id.as_deref().unwrap_or_default();
    let key = options.key.as_deref().unwrap_or_default();
    let message = match (error.kind(), &options.unique) {
        (ErrorKind::Conflict, Some(unique)) if options.id.is_some() => {
            format!(
                "another task has the unique name {:?}, or one of another kind has the id {name:?}",
                unique.name
            )
        }
        (ErrorKind::Conflict, Some(unique)) => format!("another task has the unique name {:?}", unique.name),
        (ErrorKind::Conflict, None) if !is_resident => {
            format!(
                "a task of another kind or of a batch, or a resident, has the id {name:?}: choose another task_id"
            )
        }
        (ErrorKind::Conflict, None) if options.id.is_some() => {
            format!("the key {key:?} has a resident already, or another task has the id {name:?}")
        }
        (ErrorKind::Conflict, None) => {
            format!("the key {key:?} has a resident already: notify it, or stop it first")
        }
        (ErrorKind::NotFound, _) => "a task that it comes after is unknown, or not kept any more".to_owned(),
        _ => return error,
    };
    Error::new(error.kind(), message).with_maybe_applied(error.maybe_applied())
}

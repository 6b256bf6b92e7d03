//! Child tasks whose outcome is a checkpoint of the handler's task.

use std::time::Duration;

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_pool_model::pool::NEVER;
use ponos_pool_model::pool::checkpoint::{Checkpoint, CheckpointKind, start_name};
use ponos_pool_model::pool::command::{Call, Command};
use ponos_pool_model::pool::durable::journal::Wait;
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::produce::origin::{Origin, Relation};
use ponos_pool_model::pool::wire::Wire;

use crate::pool::produce::enqueue::explain_refusal;
use crate::pool::worker::job::Job;
use crate::pool::{NewTasks, Task, TaskOptions};

const CALL: CheckpointKind = CheckpointKind::Call;

/// Logs that a workflow has cancelled a call of a child. A replay may cancel it before it has begun.
struct CancelGuard<'a> {
    job: &'a Job,
    name: &'a str,
}

impl Drop for CancelGuard<'_> {
    fn drop(&mut self) {
        if self.job.is_workflow() && self.job.records_errors() {
            let name = self.job.stored_name(self.name);
            self.job.run.journal().note_cancelled_call(&name);
        }
    }
}

impl Job {
    /// Adds a child task, once, and waits for its result: [`Job::start`], and then [`Job::join`].
    ///
    /// *Errors*, *cost*: those of both.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// use ponos::pool::{Handlers, Job, TaskOptions};
    /// let pool = ponos::Ponos::open("memory://").await?.pool("orders").await?;
    /// let handlers = Handlers::new()
    ///     .on("order", async |job: Job| job.call("label", "print", "box 1", TaskOptions::default()).await)
    ///     .on("print", async |job: Job| Ok::<_, String>([b"label of ", job.payload()].concat()));
    /// let _worker = pool.work(handlers).await?;
    /// assert_eq!(pool.enqueue("order", "").await?.result().await?, "label of box 1");
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn call(
        &self,
        name: &str,
        kind: &str,
        payload: impl Into<Bytes>,
        options: TaskOptions,
    ) -> Result<Bytes> {
        self.call_child(name, kind, payload.into(), options, None).await
    }

    /// Adds a child task, once for all runs, and does not wait for it. It has the tenant, the priority and the headers of this task, unless
    /// `options` name them. A child that no other task waits for is cancelled when this task is done or cancelled, unless it is
    /// [detached](TaskOptions::detached).
    ///
    /// *Errors*: those of [`Pool::enqueue_with`](crate::pool::Pool::enqueue_with), where each run gets a `Conflict` again; `Invalid`
    /// for a child with the key of this task, which could never start; as [`Job::sleep`]. *Cost*: one round trip; none if it is stored.
    pub async fn start(
        &self,
        name: &str,
        kind: &str,
        payload: impl Into<Bytes>,
        options: TaskOptions,
    ) -> Result<Task> {
        let subject = start_name(&self.stored_name(name));
        let started = self.in_turn(&subject, self.start_child(name, kind, payload.into(), options)).await;
        started.map_err(|error| error.at("job.start", self.kind()))
    }

    /// Waits until the child that was [started](Job::start) under this name has ended, and returns its result. Meanwhile the task is
    /// [suspended](Job::sleep).
    ///
    /// *Errors*: `Conflict` if the child was given up, cancelled or deleted: each run gets that; `Invalid` if there is no such child;
    /// as [`Job::sleep`]. *Cost*: one round trip; none if it is stored.
    pub async fn join(&self, name: &str) -> Result<Bytes> {
        self.join_child(name, None, false).await.map_err(|error| error.at("job.join", self.kind()))
    }

    /// As [`Job::join`], for at most this time, counted from the first run that gets here. The child goes on, and can be joined again.
    ///
    /// *Errors*: `Timeout`, which each run gets; as [`Job::join`]. *Cost*: two more round trips.
    pub async fn join_within(&self, name: &str, timeout: Duration) -> Result<Bytes> {
        self.join_child(name, Some(timeout), false).await.map_err(|error| error.at("job.join", self.kind()))
    }

    /// As [`Job::call`], with the time-out of [`Job::join_within`]. Then the child is cancelled, unless another task has added it or waits for it.
    ///
    /// *Errors*, *cost*: those of both.
    pub async fn call_within(
        &self,
        name: &str,
        kind: &str,
        payload: impl Into<Bytes>,
        options: TaskOptions,
        timeout: Duration,
    ) -> Result<Bytes> {
        self.call_child(name, kind, payload.into(), options, Some(timeout)).await
    }

    async fn call_child(
        &self,
        name: &str,
        kind: &str,
        payload: Bytes,
        options: TaskOptions,
        timeout: Option<Duration>,
    ) -> Result<Bytes> {
        let guard = CancelGuard { job: self, name };
        let called = async {
            self.start_child(name, kind, payload, options).await?;
            self.join_child(name, timeout, timeout.is_some()).await
        };
        let result = called.await;
        std::mem::forget(guard);
        result.map_err(|error| error.at("job.call", self.kind()))
    }

    #[boxed]
    async fn start_child(
        &self,
        name: &str,
        kind: &str,
        payload: Bytes,
        options: TaskOptions,
    ) -> Result<Task> {
        self.check_outside_steps(crate::pool::durable::origin::Origin::in_rust(), name)?;
        let name = &*self.stored_name(name);
        if options.detached {
            self.note_exact_call();
        }
        self.unless_refused(name, self.add_child(name, kind, payload, options)).await
    }

    async fn add_child(&self, name: &str, kind: &str, payload: Bytes, options: TaskOptions) -> Result<Task> {
        let pool = self.runner.pool.for_tenant(self.tenant());
        let spec = &self.run.task.spec;
        let shares_key = spec.at_once > 1 && options.key.is_some() && options.key.as_deref() == self.key();
        self.note_time();
        self.run.journal().replay.note_call(name);
        self.run.durable.wakers.order.notify_one();
        let start = start_name(name);
        if self.was_interrupted(&start, None) || self.run.journal().replay.has_interruption(&start) {
            return self.interrupt_start(name).await;
        }
        let known = self.reach(name, CALL)?;
        if shares_key && known.as_ref().is_none_or(|stored| stored.checkpoint.is_pending()) {
            self.write_part(part::SHARES_KEY, "1".into()).await?;
        }
        if let Some(stored) = known {
            let child = stored.checkpoint.child.clone();
            if child.is_empty() {
                self.value_of(name, stored)?;
            }
            return Ok(pool.handle(child));
        }
        let options = options.inheriting(self.run.task.spec.priority, self.headers());
        let new = pool.prepare(kind, vec![payload], options);
        let new = match new.and_then(|new| self.check_child(name, &new).map(|()| new)) {
            // Each run gets this error, so it must not wait for the replay as a new effect does.
            Err(error) if error.kind() == ErrorKind::Invalid => {
                self.run.journal().free(name);
                return Err(error);
            }
            new => new,
        };
        let point = self.crash_before("start", name)?;
        let work = match self.begin_step(name).await {
            Err(error) if Self::is_interruption(&error) => return self.interrupt_start(name).await,
            work => work?,
        };
        let added = async {
            let new = new?;
            let (child, mut add) = pool.add_of_one(&new, false);
            let relation = if new.options.detached { Relation::Detached } else { Relation::Child };
            add.append_to_specs(&Origin { relation, id: self.run.task.id.clone() }.encode());
            if let Some(seed) = self.seed_of_child(name, kind).await {
                add.append_to_specs(&seed.encode());
            }
            let record =
                self.record_of(name, Checkpoint { child, ..self.new_checkpoint(CALL, NEVER) }, Bytes::new());
            let call = Box::new(Call { record: record.clone(), add: new.marked(add) });
            let call = if new.options.detached { Command::CallDetached(call) } else { Command::Call(call) };
            let stored = pool.with_capacity(&new, || self.store(record.clone(), call.clone(), None));
            let child = stored.await.map_err(|error| explain_refusal(&new, false, error))?.checkpoint.child;
            Ok(Task { is_new: child == record.new.checkpoint.child, ..pool.handle(child) })
        };
        let added: Result<Task> = added.await;
        match &added {
            Err(error) if matches!(error.kind(), ErrorKind::Conflict | ErrorKind::NotFound) => {
                let refused = Checkpoint { failures: 1, ..self.new_checkpoint(CALL, NEVER) };
                self.value_of(name, self.record_failure(name, refused, error.message()).await?)?;
            }
            Err(_) => self.run.journal().free(name),
            Ok(_) => self.run.journal().go_on(),
        }
        drop(work);
        self.crash_after(point)?;
        added.and_then(|child| self.replay().map(|()| child))
    }

    async fn interrupt_start(&self, name: &str) -> Result<Task> {
        self.run.journal().free(name);
        let name = start_name(name);
        let (call, _) = self.open_call(&name).await?;
        Err(self.raise_cancel(call, &name).await)
    }

    /// Refuses a child that would wait for this task.
    fn check_child(&self, name: &str, NewTasks { options, .. }: &NewTasks) -> Result<()> {
        let spec = &self.run.task.spec;
        if let Some(Err(error)) =
            self.runner.supervisor.pool.parts().map(|parted| parted.check_child(spec, options))
        {
            return Err(self.lasting(ErrorKind::Invalid, name, &format!("is refused: {}", error.message())));
        }
        let keeps_key = spec.at_once <= 1 && options.tenant == spec.tenant;
        let cause = match options.key.as_deref().filter(|key| keeps_key && self.key() == Some(key)) {
            Some(key) => {
                format!("has the key {}, which its parent keeps while it waits: give it another", quoted(key))
            }
            None if options.after.contains(&self.id()) => {
                "comes after its parent, which waits for it".to_owned()
            }
            None => return Ok(()),
        };
        Err(self.lasting(ErrorKind::Invalid, name, &format!("is refused: its task {cause}")))
    }

    /// With `cancels`, a child that no other task waits for is cancelled at the time-out.
    #[doc(hidden)]
    #[boxed]
    pub async fn join_child(&self, name: &str, timeout: Option<Duration>, cancels: bool) -> Result<Bytes> {
        let name = &*self.stored_name(name);
        let missing = || Error::invalid(format!("no child was started as {}", quoted(name)));
        let known = || self.known(name, CALL)?.ok_or_else(missing);
        known()?;
        if !self.ends_within(name, timeout).await? {
            if cancels {
                self.cancel_own_child(name).await?;
            }
            return Err(self.lasting(
                ErrorKind::Timeout,
                name,
                "has timed out: its task has not ended in time",
            ));
        }
        let ended = async {
            self.until(&Wait::new(vec![name.into()], NEVER)).await?;
            known()
        };
        self.value_of(name, self.in_order(name, ended).await?)
    }

    pub(in crate::pool::durable) async fn cancel_own_child(&self, name: &str) -> Result<()> {
        let Some(pending) = self.known(name, CALL)?.filter(|stored| stored.checkpoint.is_pending()) else {
            return Ok(());
        };
        let child = &pending.checkpoint.child;
        let _no_suspension = self.work(name)?;
        let shared = &self.runner.pool.shared;
        let ownership = [keys::parts(&self.run.task).then(part::CHILD).then(name)];
        let parents = keys::parents(child);
        let is_own = self.retry_outages(|| shared.get(&ownership)).await?.iter().any(Option::is_some);
        if !is_own || self.retry_outages(|| shared.range(&parents, &parents, 2)).await?.len() > 1 {
            return Ok(());
        }
        match self.write(Command::Cancel(child.clone()), None, |_, _| {}).await {
            Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        }
    }
}

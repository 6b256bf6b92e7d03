//! Many tasks that are added together, and a task that starts when all of them have ended.

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_model::hash;
use ponos_model::limits::{self, CALL, PARTS};
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::command::Add;
use ponos_pool_model::pool::keys::{self, Fields};
use ponos_pool_model::pool::records::{InBatch, Spec};
use ponos_pool_model::pool::task::{self, Options};
use ponos_pool_model::pool::wire::Wire;

use super::enqueue::NewTasks;
use crate::pool::options::TaskOptions;
use crate::pool::{Pool, Task};

/// Options of tasks that are added together.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct BatchOptions {
    /// The options of each task. If there is an [id](TaskOptions::id), it is that of the batch: its tasks get it with `-0`, `-1` and so on.
    pub task: TaskOptions,
    /// The kind and the payload of a task that starts when all tasks of the batch have ended.
    pub then: Option<(String, Bytes)>,
    /// The options of that task, if not the priority and the version of the batch. It has the tenant and the headers of the batch
    /// in any case, and no id, unique name or predecessors of its own.
    pub then_options: Option<TaskOptions>,
    /// Whether that task starts only when all others are done. It waits while one is a dead letter, and is cancelled with one that is
    /// cancelled or dropped. Default: it starts however they have ended.
    pub then_needs_success: bool,
}

impl BatchOptions {
    /// Sets the options of each task.
    #[must_use]
    pub fn task(mut self, options: TaskOptions) -> Self {
        self.task = options;
        self
    }

    /// Adds a task that starts when all tasks of the batch have ended. Its handler gets from
    /// [`Job::batch`](crate::pool::Job::batch) how many of them succeeded and failed, and from
    /// [`Job::results`](crate::pool::Job::results) what they returned.
    #[must_use]
    pub fn then(mut self, kind: impl Into<String>, payload: impl Into<Bytes>) -> Self {
        self.then = Some((kind.into(), payload.into()));
        self
    }

    /// Sets the options of the task that starts after the batch.
    #[must_use]
    pub fn then_options(mut self, options: TaskOptions) -> Self {
        self.then_options = Some(options);
        self
    }

    /// Lets the task after the batch start [only when all others are done](Self::then_needs_success).
    #[must_use]
    pub const fn need_success(mut self) -> Self {
        self.then_needs_success = true;
        self
    }
}

/// Tasks that were added together.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Batch {
    /// The tasks, in the order of their payloads.
    pub tasks: Vec<Task>,
    /// The task that starts when all others have ended.
    pub last: Option<Task>,
}

/// How the tasks of a batch have ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BatchCounts {
    /// How many succeeded.
    pub succeeded: u64,
    /// How many were given up or cancelled.
    pub failed: u64,
}

impl Pool {
    /// Enqueues 1 to 1,000 tasks of a kind in one atomic step: all or none.
    ///
    /// *Errors*: as [`Pool::enqueue_with`]; `Invalid` for another number of payloads, more than 8 MiB, or tasks
    /// with a [unique](TaskOptions::unique) name or [others before them](TaskOptions::after); `Limited` if a
    /// tenant or a kind may not have so many more waiting tasks. *Consistency*: as [`Pool::enqueue`]. If the
    /// error says `maybe_applied`, call it again with the same [id](TaskOptions::id). *Cost*: one round trip
    /// for all.
    ///
    /// ```
    /// # let runtime = tokio::runtime::Runtime::new()?;
    /// # runtime.block_on(async {
    /// use ponos::pool::{BatchOptions, Handlers, Job};
    /// let client = ponos::Ponos::open("memory://").await?;
    /// let pool = client.pool("pictures").await?;
    /// let resize = async |_: Job| Ok::<_, std::io::Error>(());
    /// let album = async |job: Job| {
    ///     let counts = job.batch().expect("it ends a batch");
    ///     Ok::<_, std::io::Error>(format!("{} pictures, {} failed", counts.succeeded, counts.failed))
    /// };
    /// let _worker = pool.work(Handlers::new().on("resize", resize).on("album", album)).await?;
    /// let options = BatchOptions::default().then("album", "holidays");
    /// let batch = pool.enqueue_many("resize", ["1.png", "2.png"], options).await?;
    /// assert_eq!(batch.last.expect("an album").result().await?, "2 pictures, 0 failed");
    /// client.close().await;
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub async fn enqueue_many<P: Into<Bytes>>(
        &self,
        kind: &str,
        payloads: impl IntoIterator<Item = P>,
        options: BatchOptions,
    ) -> Result<Batch> {
        let payloads = payloads.into_iter().map(Into::into).collect();
        let added = async {
            let _pass = self.shared.enter()?;
            let new = self.prepare(kind, payloads, options.task)?;
            let (count, bytes) = (new.payloads.len(), new.payloads.iter().map(Bytes::len).sum::<usize>());
            if count == 0 || count > PARTS || bytes > CALL {
                let advice = if count == 0 { "skip the call for an empty list" } else { "make several" };
                return Err(Error::invalid(format!(
                    "a batch has 1 to {PARTS} tasks with {CALL} bytes in all, and not {count} with {bytes}: {advice}"
                )));
            }
            // Each task has its own copy of the headers.
            let last = options.then.as_ref().map_or(0, |(_, payload)| payload.len());
            let all = bytes + count * new.options.header_bytes() + last;
            limits::check("the batch with its headers and its last task", all, self.shared.max_value)?;
            if new.options.unique.is_some() || !new.options.after.is_empty() {
                return Err(Error::invalid("a task of a batch has no unique name, and waits for no others"));
            }
            let last = options.then.map(|(kind, payload)| {
                self.prepare(&kind, vec![payload], last_options(&new.options, options.then_options)?)
            });
            let last = last.transpose()?;
            let anchor = self
                .parts()
                .zip(last.as_ref())
                .map_or(Ok(&new), |(parted, last)| parted.anchor_of_batch(&new, last))?;
            loop {
                let part = self.part_for(anchor).await?;
                let added = part.add_batch(&new, last.as_ref(), options.then_needs_success).await;
                if self.parts().is_none() || !part.should_try_another_part(anchor, &added) {
                    return added;
                }
            }
        };
        added.await.map_err(|error| error.at("pool.enqueue_many", self.name()))
    }

    #[boxed]
    async fn add_batch(&self, new: &NewTasks, last: Option<&NewTasks>, needs_success: bool) -> Result<Batch> {
        let name = new.options.id.as_deref().map_or_else(|| self.shared.new_name(), Into::into);
        let id = |suffix: &dyn std::fmt::Display| task::id(&new.options.tenant, &format!("{name}-{suffix}"));
        let mut ids: Vec<TaskId> = (0..new.payloads.len()).map(|number| id(&number)).collect();
        let member = Spec { batch: InBatch::Member, ..self.template(new, false).spec };
        let mut add = Add { spec: member.encode(), ..self.command(new, &ids, false) };
        let shape = keys::Key::new()
            .number(ids.len() as u64)
            .name(&new.kind)
            .then(last.map_or("", |last| &last.kind));
        if let Some(last) = last {
            let times = self.command(last, &[], false);
            let body = Options { batch: ids.len() as u32, ..last.options.stored() };
            // A member follows the others as any task follows those that it comes after.
            let batch = if needs_success { InBatch::Member } else { InBatch::Last };
            let spec = Spec { batch, ..self.template(last, false).spec };
            add = Add {
                last: id(&task::LAST_OF_BATCH),
                last_spec: spec.encode(),
                last_body: body.body(&last.payloads[0]),
                last_due: times.due,
                last_deadline: times.deadline,
                ..add
            };
            ids.push(add.last.clone());
        }
        if new.options.id.is_some() {
            add.append_to_specs(&hash::stable(&shape).to_be_bytes());
        }
        let has_last = !add.last.is_empty();
        let explain = |error: Error| match error.kind() {
            ErrorKind::Conflict => Error::conflict(format!(
                "the tasks of this batch get the ids {name:?} with -0, -1 and so on, and a single task or a batch of another size or kind has one of them: choose another task_id"
            )),
            _ => error,
        };
        let existing = self.add(new, add).await.map_err(explain)?;
        if existing.as_ref().is_some_and(|id| !ids.contains(id)) {
            // The batch was added in format 2, and has the ids of that format.
            let aliases =
                self.shared.get(&ids.iter().map(|id| keys::alias(&**id)).collect::<Vec<_>>()).await?;
            ids = ids
                .into_iter()
                .zip(aliases)
                .map(|(id, old)| old.map_or(id, |old| keys::text(&old)))
                .collect();
        }
        let mut tasks: Vec<Task> =
            ids.into_iter().map(|id| Task { is_new: existing.is_none(), ..self.handle(id) }).collect();
        let last = if has_last { tasks.pop() } else { None };
        Ok(Batch { tasks, last })
    }
}

fn last_options(batch: &TaskOptions, own: Option<TaskOptions>) -> Result<TaskOptions> {
    let mut options =
        own.unwrap_or_else(|| TaskOptions::default().priority(batch.priority).version(batch.version));
    let has_other_tenant = !options.tenant.is_empty() && options.tenant != batch.tenant;
    if options.id.is_some() || options.unique.is_some() || !options.after.is_empty() || has_other_tenant {
        return Err(Error::invalid(
            "the last task of a batch has no id, unique name, tenant or predecessors of its own",
        ));
    }
    options.headers.splice(..0, batch.headers.iter().cloned());
    Ok(options.tenant(&batch.tenant))
}

/// The id of a task of the batch that `last` follows.
pub(crate) fn member_id(last: &str, number: u32) -> Option<TaskId> {
    last.strip_suffix(task::LAST_OF_BATCH).map(|prefix| format!("{prefix}{number}").into())
}

//! Many tasks that are added together, and a task that starts when all of them have ended.

use bytes::Bytes;
use smol_str::format_smolstr;

use super::options::TaskOptions;
use super::patience::with_room;
use super::shared::error;
use super::{Pool, Task};
use crate::error::{Error, Result};
use crate::limits::{CALL, PARTS};
use crate::model::pool::assign::slot_of;
use crate::model::pool::cells::Verdict;
use crate::model::pool::fence::Fence;
use crate::model::pool::job::{Batch as Part, Record, Spec};
use crate::model::pool::visit::{add_all, as_owner};
use crate::model::pool::{JobId, Refused, SlotId};
use crate::retry::Attempts;
use crate::time;

/// Options of tasks that are added together.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct BatchOptions {
    /// The options of each task. If there is an [id](TaskOptions::id), it is that of the batch.
    pub task: TaskOptions,
    /// The kind and the payload of a task that starts when all tasks of the batch have ended.
    pub then: Option<(String, Bytes)>,
}

impl BatchOptions {
    /// Sets the options of each task.
    #[must_use]
    pub fn task(mut self, options: TaskOptions) -> Self {
        self.task = options;
        self
    }

    /// Adds a task that starts when all tasks of the batch have ended. Its handler gets from
    /// [`Job::batch`](super::Job::batch) how many of them succeeded and failed.
    #[must_use]
    pub fn then(mut self, kind: impl Into<String>, payload: impl Into<Bytes>) -> Self {
        self.then = Some((kind.into(), payload.into()));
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

/// A new task that has no unique name and waits for no others.
pub(super) struct NewTask {
    id: JobId,
    record: Record,
    /// What decides its slot, unless it has a key.
    place_by: JobId,
}

impl NewTask {
    pub(super) fn new(now: u64, id: JobId, spec: Spec) -> Self {
        Self { place_by: id.clone(), id, record: Record::new(now, 0, spec, false) }
    }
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
        let payloads: Vec<Bytes> = payloads.into_iter().map(Into::into).collect();
        let add = || async {
            let _pass = self.shared.enter()?;
            let (is_named, has_end) = (options.task.id.is_some(), options.then.is_some());
            let mut new = self.batch(kind, payloads.clone(), options.clone())?;
            let mut tasks = self.add_many(&mut new, is_named, None).await?;
            let last = if has_end { tasks.pop() } else { None };
            Ok(Batch { tasks, last })
        };
        with_room(options.task.wait_for_room, add)
            .await
            .map_err(|error: Error| error.at("pool.enqueue_many", self.name()))
    }

    /// The tasks of a batch, and at last the one that waits for their end.
    fn batch(&self, kind: &str, payloads: Vec<Bytes>, options: BatchOptions) -> Result<Vec<NewTask>> {
        let (count, bytes) = (payloads.len(), payloads.iter().map(Bytes::len).sum::<usize>());
        if count == 0 || count > PARTS || bytes > CALL {
            let message = format!(
                "a batch has 1 to {PARTS} tasks with {CALL} bytes in all, and not {count} with {bytes}: make several"
            );
            return Err(Error::invalid(message));
        }
        let BatchOptions { task, then } = options;
        if task.unique.is_some() || !task.after.is_empty() {
            return Err(Error::invalid("a task of a batch has no unique name, and waits for no others"));
        }
        let id = task.id.clone().map_or_else(|| self.shared.new_id(), JobId::from);
        let now = self.shared.engine.now();
        let end = then.as_ref().map(|(kind, payload)| {
            let options = TaskOptions::default().tenant(task.tenant.clone());
            let spec = self.spec(kind, payload.clone(), options)?;
            let batch = Some(Part::End(id.to_string(), count as u64));
            let end = NewTask::new(now, format_smolstr!("{id}-then"), Spec { batch, ..spec });
            Ok(NewTask { place_by: id.clone(), ..end })
        });
        let part = |(number, payload): (usize, Bytes)| {
            let spec = self.spec(kind, payload, task.clone())?;
            let spec = Spec { batch: then.is_some().then(|| Part::Part(id.to_string())), ..spec };
            Ok(NewTask::new(now, format_smolstr!("{id}-{number}"), spec))
        };
        payloads.into_iter().enumerate().map(part).chain(end).collect()
    }

    /// Adds new tasks that have no unique names and wait for no others: all or none. `is_named` says whether they may be there already.
    /// With an `owner`, they are added only if that still owns its slot.
    pub(super) async fn add_many(
        &self,
        new: &mut [NewTask],
        mut is_named: bool,
        owner: Option<Fence>,
    ) -> Result<Vec<Task>> {
        let mut attempts = Attempts::until(time::now() + self.shared.timeout);
        loop {
            let groups = self.shared.groups();
            for NewTask { record, .. } in &mut *new {
                record.spec.metered = groups.metered(&record.spec);
            }
            let new = &*new;
            let tenant = new.first().map_or("", |new| &new.record.spec.tenant);
            let mut places = groups.places(tenant).into_iter();
            let tasks = |place| new.iter().map(move |new| self.placed(new, &place)).collect::<Vec<Task>>();
            let now = places.next().map(tasks).unwrap_or_default();
            for before in places.filter(|_| is_named) {
                let before = tasks(before);
                let Some(first) = before.first() else { continue };
                if Box::pin(self.shared.job(first.slot, &first.id)).await?.is_some() {
                    return Ok(before); // the tenant had another group when they were added
                }
            }
            let jobs = now.iter().zip(new).map(|(task, new)| (task.slot, &new.id, &new.record));
            let write = add_all(jobs, groups.version());
            let write = write.ok_or_else(|| Error::internal("there are no tasks to add"))?;
            let write = if let Some(fence) = owner { as_owner(write, fence) } else { write };
            let limits: Vec<_> = write.counts.iter().map(|count| count.name.clone()).collect();
            match attempts.make("the answer", self.shared.link.write(write)).await? {
                Some(Verdict::Done(_) | Verdict::There) => return Ok(now),
                Some(Verdict::Limited(at, until, freed)) => {
                    let name = limits.into_iter().nth(at).unwrap_or_default();
                    return Err(error(&Refused::Limited { name, until, freed }));
                }
                Some(Verdict::Fenced) => return Err(error(&Refused::Fenced)),
                Some(Verdict::Moved) => drop(Box::pin(self.shared.look()).await?),
                _ => {}
            }
            is_named = true; // an attempt may have added them
        }
    }

    fn placed(&self, new: &NewTask, place: &std::ops::Range<SlotId>) -> Task {
        let name = new.record.spec.key.as_deref().unwrap_or(&new.place_by);
        Task { shared: self.shared.clone(), slot: slot_of(name, place), id: new.id.clone() }
    }
}

//! The waits of a handler: for a time, for a signal, and for the first of several checkpoints.

use std::time::Duration;

use bytes::Bytes;
use ponos_base::time;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::NEVER;
use ponos_pool_model::pool::checkpoint::{
    Checkpoint, CheckpointKind, CheckpointState, MAX_CHECKPOINTS, Stored, timeout_name,
};
use ponos_pool_model::pool::durable::journal::Wait;
use ponos_pool_model::pool::wire::Wire;
use smol_str::SmolStr;

use crate::pool::options::check_name;
use crate::pool::worker::job::Job;

impl Job {
    /// Waits for this time, counted from the first run that gets here. Meanwhile the task is *suspended*: its handler is stopped,
    /// it holds no worker, and afterwards the handler is called again from its top.
    ///
    /// *Errors*: `Suspended` and `Fenced` if this run is over; `Invalid` for a name that is used twice, and in a resident.
    /// *Cost*: one round trip; none if it is stored.
    ///
    /// ```
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// use ponos::pool::{Handlers, Job};
    /// let pool = ponos::Ponos::open("memory://").await?.pool("orders").await?;
    /// let order = async |job: Job| {
    ///     job.sleep("cool-off", std::time::Duration::from_millis(10)).await?;
    ///     job.wait("approval", None).await.map(Option::unwrap_or_default)
    /// };
    /// let _worker = pool.work(Handlers::new().on("order", order)).await?;
    /// let task = pool.enqueue("order", "").await?;
    /// task.signal("approval", "yes").await?;
    /// assert_eq!(task.result().await?, "yes");
    /// # Ok::<(), ponos::Error>(()) })?; Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    #[boxed]
    pub async fn sleep(&self, name: &str, time: Duration) -> Result<()> {
        let name = &*self.stored_name(name);
        let slept = async {
            let stored =
                self.get_or_store_wait(name, self.new_wait(CheckpointKind::Sleep, Some(time))).await?;
            self.until(&Wait::new(Vec::new(), stored.checkpoint.due)).await.map(|()| stored)
        };
        self.in_order(name, slept).await.map(drop).map_err(|error| error.at("job.sleep", self.kind()))
    }

    /// Waits for the [signal](crate::pool::Task::signal) of this name and returns its value; `None` if the `timeout` is over first.
    /// The signal may have come earlier. Meanwhile the task is [suspended](Job::sleep).
    ///
    /// *Errors*: as [`Job::sleep`]. *Consistency*: all runs get the same outcome. *Cost*: one round trip, and one more for a time-out.
    #[boxed]
    pub async fn wait(&self, name: &str, timeout: Option<Duration>) -> Result<Option<Bytes>> {
        let signalled = async {
            let mut stored =
                self.get_or_store_wait(name, self.new_wait(CheckpointKind::Signal, timeout)).await?;
            while stored.checkpoint.is_pending() {
                self.until(&Wait::new(vec![name.into()], stored.checkpoint.due)).await?;
                stored = self.known(name, CheckpointKind::Signal)?.unwrap_or(stored);
                if stored.checkpoint.is_pending() {
                    let timed_out = Checkpoint { state: CheckpointState::TimedOut, ..stored.checkpoint };
                    stored = self.record(name, timed_out, Bytes::new()).await?;
                }
            }
            Ok(stored)
        };
        let stored =
            self.in_order(name, signalled).await.map_err(|error| error.at("job.wait", self.kind()))?;
        Ok((stored.checkpoint.state == CheckpointState::Done).then_some(stored.value))
    }

    /// Waits until one of several checkpoints has its outcome, and returns the name of that; `None` if the `timeout` is over first.
    /// They are signals, or children that were [started](Job::start). [`Job::wait`] or [`Job::join`] then returns the value at once.
    ///
    /// *Errors*: as [`Job::sleep`]. *Consistency*: all runs get the same name. *Cost*: two round trips; none if it is stored.
    #[boxed]
    pub async fn first(
        &self,
        name: &str,
        among: &[&str],
        timeout: Option<Duration>,
    ) -> Result<Option<String>> {
        let first = async {
            if among.is_empty()
                || among.len() > MAX_CHECKPOINTS
                || among.contains(&name)
                || among.contains(&"")
            {
                return Err(Error::invalid(format!(
                    "name 1 to {MAX_CHECKPOINTS} other checkpoints to wait for"
                )));
            }
            among.iter().try_for_each(|name| check_name("the name", name))?;
            let names: Vec<_> = among.iter().map(|name| SmolStr::new(self.stored_name(name))).collect();
            let new = Checkpoint { among: names.encode(), ..self.new_wait(CheckpointKind::First, timeout) };
            let mut stored = self.get_or_store_wait(name, new).await?;
            if stored.checkpoint.is_pending() {
                let wait = Wait::new(names, stored.checkpoint.due);
                stored = self.record_winner(name, &wait, stored.checkpoint).await?;
            }
            Ok(stored)
        };
        let stored = self.in_order(name, first).await.map_err(|error| error.at("job.first", self.kind()))?;
        let has_winner = stored.checkpoint.state == CheckpointState::Done;
        let winner = String::from_utf8_lossy(&stored.value);
        let given = among.iter().find(|name| self.stored_name(name) == winner);
        Ok(has_winner.then(|| given.map_or(&*winner, |name| name).to_owned()))
    }

    /// Waits until a checkpoint has its outcome or the timeout is over, and returns which came first. Without a timeout it returns true
    /// at once, and the caller waits. A handler may wait again after a timeout, so each such wait has a numbered checkpoint.
    pub(super) async fn ends_within(&self, awaited: &str, timeout: Option<Duration>) -> Result<bool> {
        if timeout.is_none() {
            return Ok(true);
        }
        self.note_exact_call();
        let name = {
            let mut names = self.run.durable.names.lock();
            let count = names.timed_waits.entry(awaited.into()).or_default();
            *count += 1;
            timeout_name(awaited, *count)
        };
        Ok(self.first(&name, &[awaited], timeout).await?.is_some())
    }

    async fn record_winner(&self, name: &str, wait: &Wait, pending: Checkpoint) -> Result<Stored> {
        self.until(wait).await?;
        let _no_suspension = self.work(name)?;
        let winner = || self.run.journal().winner(wait, self.engine_time()).cloned();
        if winner().is_none() {
            // An outcome may have come in time whose notice has not.
            self.refresh().await?;
        }
        let winner = winner();
        let state = if winner.is_some() { CheckpointState::Done } else { CheckpointState::TimedOut };
        let value = Bytes::copy_from_slice(winner.unwrap_or_default().as_bytes());
        self.record(name, Checkpoint { state, ..pending }, value).await
    }

    fn new_wait(&self, kind: CheckpointKind, time: Option<Duration>) -> Checkpoint {
        let due =
            time.map_or(NEVER, |time| self.engine_time().saturating_add(time::whole_ms(time)).min(NEVER));
        self.new_checkpoint(kind, due)
    }

    /// The checkpoint of this name. If there is none, `new` is stored.
    async fn get_or_store_wait(&self, name: &str, new: Checkpoint) -> Result<Stored> {
        match self.reach(name, new.kind)? {
            Some(stored) => Ok(stored),
            None => {
                self.until_on_path(name).await?;
                self.record(name, new, Bytes::new()).await
            }
        }
    }
}

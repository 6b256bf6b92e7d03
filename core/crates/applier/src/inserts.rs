//! Stores plain tasks as [direct requests](ponos_store::machine::direct), and hands all other changes of tasks to the driver.
//!
//! Guarantees: these commands take effect in the order of their calls. A request is stored only when all earlier batches have their
//! answers, and a batch is sent only when all earlier requests are stored. The applier lets no batch overtake those.
//!
//! The requests that wait are the [backpressure](crate::pacing::pause_of_producer): the next insert waits, and gathers more calls.

use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use ponos_base::time::{self, Instant};
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::command::Reply;
use ponos_store::machine::Command;
use ponos_store::machine::direct::DirectRequest;

use crate::client::inserter::{Inserter, Next};
use crate::client::job::Job;
use crate::pacing::pause_of_producer;
use crate::server::{Insert, Inserted};
use crate::shared::Shared;

/// For how long no insert is tried after one has failed. The driver knows how to wait for a server.
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(1);
/// How often the server is asked for the fate of an insert.
const SETTLE_INTERVAL: Duration = Duration::from_millis(100);
/// For how long a limit is taken to bound its waiting tasks.
const LIMIT_VALID_FOR: Duration = Duration::from_secs(10);

/// Counts a command as unanswered.
struct Ticket {
    shared: Weak<Shared>,
    is_plain: bool,
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let Some(shared) = self.shared.upgrade() else { return };
        let mut inserter = shared.inserter.lock();
        *inserter.batched(self.is_plain) -= 1;
        if !inserter.queue.is_empty() {
            shared.wake_inserter.notify_one();
        }
    }
}

/// Whether a command has to pass the inserter.
fn changes_tasks(command: &Command) -> bool {
    matches!(command, Command::Pool(_, command) if !command.is_routine())
        || matches!(command, Command::DestroyPool(_))
}

fn acknowledge(jobs: impl IntoIterator<Item = Job>) {
    jobs.into_iter().for_each(|job| job.caller.send(Ok(Reply::Done(()).into())));
}

impl Shared {
    /// Takes the command of a caller. A closed client drops it.
    pub(crate) fn take(self: &Arc<Self>, job: Job) {
        let direct = DirectRequest::of(&job.command);
        let mut inserter = self.inserter.lock();
        if self.is_closed.load(Ordering::SeqCst) {
            return;
        }
        if !changes_tasks(&job.command) {
            self.jobs.lock().push(job);
            return self.bell.wake.notify_one();
        }
        // It keeps its order with all other commands of its client too.
        if direct.is_none() && inserter.queue.is_empty() && !inserter.is_inserting {
            return self.hand_to_driver(&mut inserter, job, false);
        }
        inserter.queue.push_back((job, direct));
        self.wake_inserter.notify_one();
    }

    fn hand_to_driver(self: &Arc<Self>, inserter: &mut Inserter, mut job: Job, is_plain: bool) {
        *inserter.batched(is_plain) += 1;
        job.caller.ticket = Some(Box::new(Ticket { shared: Arc::downgrade(self), is_plain }));
        self.jobs.lock().push(job);
        self.bell.wake.notify_one();
    }

    /// Works until the client is closed.
    pub(crate) async fn run_inserter(self: Arc<Self>) {
        while self.work_or_wait().await {}
        self.is_inserter_done.store(true, Ordering::SeqCst);
        self.bell.wake.notify_one();
    }

    /// Returns false when the client is closed, and no call is left.
    async fn work_or_wait(self: &Arc<Self>) -> bool {
        let is_closed = self.is_closed.load(Ordering::SeqCst);
        let next = self.inserter.lock().next(time::awake(), self.may_insert());
        match next {
            Next::Batch(count) => {
                let inserter = &mut *self.inserter.lock();
                for (job, direct) in Vec::from_iter(inserter.queue.drain(..count)) {
                    self.hand_to_driver(inserter, job, direct.is_some());
                }
            }
            Next::Insert(count) => self.insert(count).await,
            Next::Wait(Some(until)) => time::sleep_awake(until).await,
            Next::Wait(None) if is_closed && self.inserter.lock().queue.is_empty() => return false,
            Next::Wait(None) => self.wake_inserter.notified().await,
        }
        true
    }

    /// A caller that waits for results is served sooner by a batch, which needs no second flush.
    fn may_insert(&self) -> bool {
        self.server.takes_direct_requests() && !self.awaits_results.load(Ordering::Relaxed)
    }

    async fn insert(self: &Arc<Self>, count: usize) {
        let mut insert = Insert {
            run: self.run.load(Ordering::Relaxed),
            receipt: time::random_u64(),
            ..Insert::default()
        };
        let mut jobs = Vec::with_capacity(count);
        {
            let inserter = &mut *self.inserter.lock();
            inserter.is_inserting = true;
            for (job, direct) in inserter.queue.drain(..count) {
                let DirectRequest { request, limits } = direct.expect("only requests are insertable");
                insert.requests.push(request);
                insert.limits.extend(limits);
                jobs.push(job);
            }
        }
        insert.limits.sort_unstable();
        insert.limits.dedup();
        let deadline = jobs[0].since + self.timeout;
        insert.deadline =
            self.clock.now() + time::whole_ms(deadline.saturating_duration_since(time::awake()));
        let asked = time::steady_ms();
        let inserted = self.server.insert(&insert).await;
        if let Ok(Inserted::Stored { now, head, .. }) = inserted {
            self.clock.observe(asked, now);
            *self.head_at_insert.lock() = Some(head);
        }
        if inserted.as_ref().is_err_and(Error::maybe_applied) {
            match self.settle(&insert, deadline).await {
                Ok(true) => acknowledge(jobs.drain(..)),
                Ok(false) => {}
                Err(error) => jobs
                    .drain(..)
                    .for_each(|job| job.caller.send(Err(error.again().with_maybe_applied(true)))),
            }
        }
        self.finish_insert(insert, jobs, &inserted);
    }

    /// Whether an insert is stored. To send its tasks again would add those twice whose records are already deleted.
    async fn settle(&self, insert: &Insert, deadline: Instant) -> Result<bool> {
        loop {
            match self.server.settle(insert).await {
                Err(error) if error.passes() && time::awake() < deadline => {}
                settled => return settled,
            }
            time::sleep_awake(time::awake() + time::jitter(SETTLE_INTERVAL)).await;
        }
    }

    fn finish_insert(self: &Arc<Self>, insert: Insert, jobs: Vec<Job>, inserted: &Result<Inserted>) {
        let now = time::awake();
        let inserter = &mut *self.inserter.lock();
        inserter.is_inserting = false;
        inserter.paused_until = None;
        match inserted {
            Ok(Inserted::Stored { lag, waiting, .. }) => {
                let interval = inserter.last_insert.replace(now).map_or(self.timeout, |last| now - last);
                let pause = pause_of_producer(*lag, *waiting, interval).min(self.timeout / 3);
                inserter.paused_until = (!pause.is_zero()).then(|| now + time::jitter(pause));
                return acknowledge(jobs);
            }
            Ok(Inserted::Limited(index)) => {
                inserter.bounding_limits.retain(|_, until| now < *until);
                let limit = insert.limits.into_iter().nth(*index);
                inserter.bounding_limits.extend(limit.map(|limit| (limit, now + LIMIT_VALID_FOR)));
            }
            Ok(Inserted::Declined) => {}
            Err(error) => {
                tracing::debug!(%error, "an insert has failed, so tasks are sent in batches for a while");
                inserter.failed_until = Some(now + PAUSE_AFTER_FAILURE);
            }
        }
        for job in jobs {
            self.hand_to_driver(inserter, job, true);
        }
    }
}

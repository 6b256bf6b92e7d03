//! A worker's part in retention: it says what its kinds keep, and has the engine delete the rest.

use futures_util::future::join_all;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result};
use ponos_pool_model::pool::command::{Command, Reply};
use ponos_pool_model::pool::machine::TASKS_PER_SWEEP;
use ponos_pool_model::pool::records::Member;
use ponos_pool_model::pool::retention::{self, Retention};
use ponos_pool_model::pool::wire::Wire;

use crate::pool::WorkOptions;
use crate::pool::shared::members::is_before;
use crate::pool::shared::reads::PAGE;
use crate::pool::worker::runner::Runner;
use crate::pool::worker::session::Session;

/// The time between two sweeps that have little to do, in milliseconds.
const PAUSE: u64 = 1_000;

/// How often a sweep looks for the dead letters of workers that do not know `on_dead`.
const DEAD_LETTER_POLL_MS: u64 = 5_000;

impl Runner {
    pub(in crate::pool::worker) fn retention(&self) -> Retention {
        self.options.retention(self.pool.shared.options.slots)
    }

    /// Stores what the workers want kept. Nobody does this when one leaves, so a restart shortens nothing.
    #[boxed]
    async fn declare_retention(&self) -> Result<()> {
        let shared = &self.pool.shared;
        let version = shared.header().await?.members;
        let members: Vec<_> =
            shared.living_workers().await?.into_iter().map(|worker| worker.member).collect();
        self.note_older_workers(&members);
        self.wake_diverged_tasks().await?;
        let default = WorkOptions::default().retention(shared.options.slots);
        let wishes = retention::wishes(&members, &default);
        let stored = shared.get(&wishes.keys().cloned().collect::<Vec<_>>()).await?;
        let mut rows = Vec::new();
        for ((key, wishes), stored) in wishes.into_iter().zip(stored) {
            let stored = stored.and_then(Retention::decode);
            let agreed = Retention::agreed(&wishes, stored.as_ref(), &default);
            if stored.as_ref() != Some(&agreed) {
                rows.push((key.into(), agreed.encode()));
            }
        }
        if !rows.is_empty() {
            shared.apply(Command::Retain((version, rows))).await?;
        }
        Ok(())
    }

    /// This worker may have the code that lets them go on.
    async fn wake_diverged_tasks(&self) -> Result<()> {
        if !self.handlers.defaults.values().any(|options| options.workflow) {
            return Ok(());
        }
        let shared = &self.pool.shared;
        let mut tasks = shared.diverged_tasks().await?;
        tasks.retain(|task| self.handlers.is_workflow(&task.spec.kind));
        for page in tasks.chunks(PAGE) {
            // One that is refused has gone on meanwhile, or is tried again by its own timer.
            join_all(page.iter().map(|task| shared.apply(Command::RunNow(task.id.clone())))).await;
        }
        Ok(())
    }

    /// Releases before 0.4.0 know neither `on_dead` nor `compensates`, and that release knows no workflows.
    fn note_older_workers(&self, members: &[Member]) {
        let defaults = &self.handlers.defaults;
        if defaults.values().any(|options| options.workflow)
            && members.iter().any(|it| is_before(it, "0.5.0"))
        {
            tracing::warn!(
                pool = self.pool.name(),
                "a worker of an earlier release runs a workflow as an ordinary durable function: upgrade it"
            );
        }
        if !members.iter().any(|member| is_before(member, "0.4.0")) {
            return;
        }
        self.state.lock().session.polls_dead_letters =
            defaults.values().any(|options| options.on_dead.is_some());
        if defaults.values().any(|options| options.compensates) {
            tracing::warn!(
                pool = self.pool.name(),
                "a worker of an earlier release may end a task without its compensation: upgrade it"
            );
        }
    }

    /// Brings the next sweep forward after a sync that has shown more tasks to have ended.
    pub(in crate::pool::worker) fn plan_sweep(&self, session: &mut Session, ends: usize, now: u64) {
        let Retention { done, dead, .. } = self.retention();
        session.unswept += ends;
        let pause = if session.last.done <= done.count && session.last.dead <= dead.count {
            done.age.min(dead.age)
        } else if session.unswept < TASKS_PER_SWEEP / 2 {
            PAUSE
        } else {
            0
        };
        session.next_sweep_at = session.next_sweep_at.min(now + pause);
    }

    #[boxed]
    pub(in crate::pool::worker) async fn sweep(&self) -> Result<()> {
        if !self.state.lock().session.has_swept {
            match self.declare_retention().await {
                // The members have changed meanwhile. The sweep stays due, so the scheduler tries again.
                Err(error) if error.kind() == ErrorKind::Conflict => return Ok(()),
                declared => declared?,
            }
        }
        let shared = &self.pool.shared;
        let reply = self.apply_once(Command::Sweep(self.retention())).await?;
        let Reply::Swept(swept) = reply else { return Err(Error::internal("the engine has not swept")) };
        if let dropped @ 1.. = swept.dropped {
            tracing::warn!(
                pool = self.pool.name(),
                dropped,
                "dead letters are dropped: see keep_dead and keep_dead_for"
            );
        }
        let session = &mut self.state.lock().session;
        session.has_swept = true;
        session.unswept = 0;
        session.next_sweep_at = if swept.next == 0 { 0 } else { swept.next.max(shared.engine.now() + PAUSE) };
        if session.polls_dead_letters {
            session.next_sweep_at = session.next_sweep_at.min(shared.engine.now() + DEAD_LETTER_POLL_MS);
        }
        Ok(())
    }
}

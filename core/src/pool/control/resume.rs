//! Running a task again: from where it has failed, without some of its checkpoints, or as a new task.

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_pool_model::pool::checkpoint::{StepFailure, acceptance_name};
use ponos_pool_model::pool::command::{Add, Command, Signal};
use ponos_pool_model::pool::inspect::why::listed;
use ponos_pool_model::pool::records::State;
use ponos_pool_model::pool::records::{Hold, InBatch, Spec};
use ponos_pool_model::pool::task::{self, Options};
use ponos_pool_model::pool::wire::Wire;

use super::repair::Repair;
use super::resume_plan::{ResumeOptions, ResumePlan};
use crate::pool::shared::task::Task;

impl Task {
    /// Starts a task again that is dead, parked or cancelled, with all its retries, and with another payload if there is one.
    ///
    /// Only what has failed runs again, down through its children. Then parents that have failed with it go on too. An error stays if the
    /// handler has begun other steps after it. A cancelled task whose record is not kept begins anew. A diverged one is tried again.
    ///
    /// *Errors*: `Conflict` in another state, after a compensation, and for a cancelled task that is a resident or followed others;
    /// `NotFound`, `Closed`, `Timeout`, `Unavailable`. *Consistency*: not atomic; after an error, call it again.
    /// *Cost*: up to four round trips, and about seven for each generation of children and parents.
    pub async fn resume(&self, payload: Option<Bytes>) -> Result<()> {
        self.resume_with(payload, ResumeOptions::default()).await
    }

    /// As [`Task::resume`], without the checkpoints that `options` choose. With those, a payload or a failing step, it also applies to a task
    /// that is [waiting](crate::pool::TaskState::Waiting). A child that is forgotten before it has ended is cancelled.
    ///
    /// *Errors*: `Invalid` for the name of a checkpoint that the task does not have; as [`Task::resume`].
    #[boxed]
    pub async fn resume_with(&self, payload: Option<Bytes>, options: ResumeOptions) -> Result<()> {
        let resumed = async {
            let _pass = self.enter().await?;
            let shared = &self.shared;
            // If it has no body to keep, the engine says why it cannot be resumed.
            let (task, body) = shared.or_gone(shared.task_with_body(&self.id).await?).await?;
            let divergence = shared.divergences(std::slice::from_ref(&task)).await?.pop().flatten();
            if options.accept_divergence {
                return self.accept(divergence, payload.is_some(), options).await;
            }
            if divergence.is_some() && payload.is_none() && options == ResumeOptions::default() {
                if task.head.state == State::Running {
                    return Ok(());
                }
                return shared.apply(Command::RunNow(self.id.clone())).await.map(drop);
            }
            let mut new_body = Bytes::new();
            if let Some(payload) = payload {
                shared.check_size("the payload", &payload)?;
                new_body = Options::of_body(&body).unwrap_or_default().0.body(&payload);
            }
            let plan = shared.plan(task, &options, new_body).await?;
            if !plan.body.is_empty() && options == ResumeOptions::default() && !plan.checkpoints.is_empty() {
                tracing::warn!(
                    pool = shared.id.name, id = ?self.id, checkpoints = listed(&plan.checkpoints),
                    "a task with a new payload keeps the checkpoints of the old one: say which to keep or to forget"
                );
            }
            Repair::new(shared).resume_one(plan, options.forget_errors).await
        };
        resumed.await.map_err(self.at("task.resume"))
    }

    async fn accept(
        &self,
        divergence: Option<StepFailure>,
        has_payload: bool,
        options: ResumeOptions,
    ) -> Result<()> {
        if has_payload || options != (ResumeOptions { accept_divergence: true, ..ResumeOptions::default() }) {
            return Err(Error::invalid("accept_divergence goes with no other option, and with no payload"));
        }
        let divergence =
            divergence.ok_or_else(|| Error::conflict("the task has not diverged: ask why it waits"))?;
        let name = acceptance_name(&divergence.retried_step);
        let signal =
            Signal { token: self.shared.new_token(), id: self.id.clone(), name, value: Bytes::new() };
        self.shared.apply(Command::Signal(signal)).await.map(drop)
    }

    /// Says what [`Task::resume_with`] would run again, and changes nothing.
    ///
    /// *Errors*: as [`Task::resume_with`]. *Cost*: about five round trips, and as many for each parent.
    #[boxed]
    pub async fn plan_resume(&self, options: ResumeOptions) -> Result<ResumePlan> {
        let planned = async {
            let _pass = self.enter().await?;
            let task = self.shared.or_gone(self.shared.task(&self.id).await?).await?;
            let abandoned = Repair::new(&self.shared).abandonment(&task).await?;
            let plan = self.shared.plan(task, &options, Bytes::new()).await?;
            let shown = self.shared.with_obstacle_below(plan, options.forget_errors).await?;
            Ok(ResumePlan { risk: abandoned.map(|it| it.reason).or(shown.risk), ..shown })
        };
        planned.await.map_err(self.at("task.plan_resume"))
    }

    /// Adds a new task with the kind, payload, tenant, key, priority, retries and headers of this one, which has to have ended.
    /// All its steps run again, with new [tokens](crate::pool::Job::token_of).
    ///
    /// *Errors*: `Conflict` if it has not ended, is a resident, or has followed other tasks; `NotFound` if its
    /// [record](crate::pool::WorkOptions::keep_record_bytes) is not kept; those of [`Pool::enqueue`](crate::pool::Pool::enqueue). *Cost*: three round trips.
    #[boxed]
    pub async fn run_again(&self) -> Result<Self> {
        let added = async {
            let _pass = self.enter().await?;
            let (task, options, payload) = self.input().await?;
            if !task.head.state.has_ended() {
                return Err(Error::conflict("the task has not ended: wait for it, or cancel it first"));
            }
            if task.is_resident()
                || !options.after.is_empty()
                || task.spec.ends_batch()
                || options.batch > 0
                || task.dead_letter().is_some()
            {
                return Err(Error::conflict(
                    "the task is a resident, or needs the tasks that it has followed: add it from your program",
                ));
            }
            let spec = Spec {
                batch: InBatch::No,
                hold: Hold::None,
                unique: "".into(),
                alias: "".into(),
                ..task.spec
            };
            let id = task::id(&spec.tenant, &self.shared.new_task_name(&spec.tenant));
            let add = Add {
                spec: spec.encode(),
                tasks: vec![(id.clone(), options.body(&payload))],
                ..Add::default()
            };
            self.shared.apply(Command::Add(add)).await?;
            Ok(Self { shared: self.shared.clone(), id, is_new: true })
        };
        added.await.map_err(self.at("task.run_again"))
    }
}

//! The resume plan of one task: the checkpoints to forget, and the steps and children to retry.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use ponos_macros::boxed;
use ponos_model::error::{Error, Result, quoted};
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::checkpoint::{
    CANCEL_SIGNAL, CARRIED_SIGNAL, Checkpoint, CheckpointState, WORKFLOW, awaited_by_timeout,
};
use ponos_pool_model::pool::control::repair::{Diagnosis, Remedy, is_step};
use ponos_pool_model::pool::durable::journal::Snapshot;
use ponos_pool_model::pool::durable::mailbox::mailbox_of;
use ponos_pool_model::pool::inspect::why::listed;
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::{Cause, State, Task};
use ponos_pool_model::pool::task::Options;
use smol_str::SmolStr;

use crate::pool::shared::Shared;

/// Which checkpoints a resumed task forgets, so that their calls are made again. By default only failed ones are.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct ResumeOptions {
    /// It forgets these.
    pub forget: Vec<String>,
    /// It forgets this one, and all that were stored after it.
    pub forget_from: Option<String>,
    /// It forgets all but these.
    pub keep: Option<Vec<String>>,
    /// It and its children forget all stored errors, also those after which other steps have run.
    pub forget_errors: bool,
    /// A [diverged](crate::pool::TaskState::Diverged) task goes on with the code that it has now. Steps that it has no checkpoint for run,
    /// even if they ran under another name.
    pub accept_divergence: bool,
}

impl ResumeOptions {
    /// Forgets this checkpoint.
    #[must_use]
    pub fn forget(mut self, name: impl Into<String>) -> Self {
        self.forget.push(name.into());
        self
    }

    /// Forgets this checkpoint, and all that were stored after it.
    #[must_use]
    pub fn forget_from(mut self, name: impl Into<String>) -> Self {
        self.forget_from = Some(name.into());
        self
    }

    /// Forgets all checkpoints but these.
    #[must_use]
    pub fn keep(mut self, names: &[&str]) -> Self {
        self.keep = Some(names.iter().map(ToString::to_string).collect());
        self
    }

    /// Whether it names this checkpoint as one to forget.
    fn names(&self, name: &str) -> bool {
        self.forget.iter().chain(&self.forget_from).any(|each| each == name)
    }

    /// Which of these checkpoints, oldest first, are forgotten. A `spared` one is only if it is named.
    fn choose(&self, stored: &[SmolStr], spared: &[SmolStr]) -> Result<Vec<SmolStr>> {
        let mut named = self.forget.iter().chain(&self.forget_from).chain(self.keep.iter().flatten());
        if let Some(unknown) = named.find(|name| !stored.contains(&SmolStr::new(name))) {
            let unknown = quoted(unknown);
            let known = listed(stored);
            return Err(Error::invalid(format!("the task has no checkpoint {unknown}; it has {known}")));
        }
        let from = stored.iter().position(|name| Some(name.as_str()) == self.forget_from.as_deref());
        let is_forgotten = |(position, name): &(usize, &SmolStr)| {
            let is_swept = from.is_some_and(|from| *position >= from)
                || self.keep.as_ref().is_some_and(|keep| keep.iter().all(|each| each != *name));
            self.names(name) || (is_swept && !spared.contains(name))
        };
        Ok(stored.iter().enumerate().filter(is_forgotten).map(|(_, name)| name.clone()).collect())
    }
}

/// What a [resume](crate::pool::Task::resume_with) would do, by the names of checkpoints.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub struct ResumePlan {
    /// The steps and children that have failed, and run again.
    pub retried: Vec<String>,
    /// Those that may have had their effect, and run again because they are forgotten.
    pub repeated: Vec<String>,
    /// Why the task will fail in the same way, unless its code has changed; and what to do instead.
    pub obstacle: Option<String>,
    /// Why the task as a whole may repeat an effect.
    pub risk: Option<String>,
}

pub(super) struct Plan {
    pub(super) task: Task,
    /// Its new body; empty to keep the old one.
    pub(super) body: Bytes,
    /// The names of all its checkpoints.
    pub(super) checkpoints: Vec<SmolStr>,
    pub(super) forget: Vec<SmolStr>,
    /// The children that it waits for from now on.
    pub(super) children: Vec<Child>,
    pub(super) shown: ResumePlan,
}

pub(super) struct Child {
    /// The name of its checkpoint.
    pub(super) name: SmolStr,
    pub(super) task: Task,
    /// Whether the parent has stored its failure, or is about to.
    pub(super) has_failed: bool,
}

fn was_ended_from_outside(task: &Task) -> bool {
    task.head.state == State::Cancelled || task.head.cause == Cause::Expired
}

impl Shared {
    #[boxed]
    pub(crate) async fn diagnose(&self, task: &Task) -> Result<Diagnosis> {
        let is_finished = matches!(task.head.state, State::Done | State::Cancelled);
        // Checkpoints that are not kept are deleted a page at a time.
        let has_checkpoints =
            task.head.has_parts && (!is_finished || self.named_checkpoints(task, &[]).await?.0.keeps);
        let snapshot = if has_checkpoints { self.snapshot(task).await? } else { Snapshot::default() };
        let error = if snapshot.checkpoints.is_empty() { None } else { self.last_error(task).await? };
        let cancelled_at = (task.head.state == State::Cancelled).then_some(task.head.at / 1_000);
        Ok(Diagnosis::new(snapshot, error.unwrap_or_default(), cancelled_at))
    }

    /// Fails with `Conflict` if the task must not be resumed.
    #[boxed]
    pub(super) async fn plan(&self, task: Task, options: &ResumeOptions, body: Bytes) -> Result<Plan> {
        let diagnosis = self.diagnose(&task).await?;
        let all = diagnosis.checkpoints();
        let checkpoints: Vec<SmolStr> = all.iter().map(|(name, _)| (*name).clone()).collect();
        let spared = self.spared_signals(&task, options, &diagnosis).await?;
        let chosen: BTreeSet<SmolStr> = options.choose(&checkpoints, &spared)?.into_iter().collect();
        let keeps_cancel =
            diagnosis.snapshot.checkpoints.contains_key(CANCEL_SIGNAL) && !chosen.contains(CANCEL_SIGNAL);
        self.check_can_resume(&task, keeps_cancel).await?;

        let unfinished =
            all.iter().filter(|(_, it)| !it.child.is_empty() && it.state != CheckpointState::Done);
        let ids: Vec<_> = unfinished.map(|(_, checkpoint)| checkpoint.child.clone()).collect();
        let children = self.resumable_children(&ids).await?;

        let mut plan = Plan {
            task,
            body,
            checkpoints,
            forget: Vec::new(),
            children: Vec::new(),
            shown: ResumePlan::default(),
        };
        for (name, checkpoint) in all {
            let child =
                children.get(&checkpoint.child).filter(|child| !has_taken_id(child, checkpoint, &plan.task));
            // Otherwise the handler would not even wait for a forgotten child.
            let is_timeout_of_chosen =
                awaited_by_timeout(name).is_some_and(|awaited| chosen.contains(awaited));
            let is_chosen_error = options.forget_errors
                && checkpoint.state == CheckpointState::Failed
                && matches!(diagnosis.remedy(name, checkpoint), Remedy::WentPast(_));
            if chosen.contains(name) || is_timeout_of_chosen || is_chosen_error {
                plan.add_chosen(name, checkpoint, child);
            } else if !options.keep.iter().flatten().any(|kept| kept == name) {
                plan.add_unchosen(name, checkpoint, child, &diagnosis);
            }
        }
        if let Some(child) =
            plan.children.iter().find(|child| child.task.head.cancelled && child.task.head.state.runs())
        {
            return Err(Error::conflict(format!(
                "its child {} is still being cancelled: try again when that has ended",
                quoted(&child.name)
            )));
        }
        let is_swept = |name: &SmolStr| chosen.contains(name) && !options.names(name);
        let swept: Vec<_> = diagnosis.sent_signals().into_iter().filter(is_swept).collect();
        if !swept.is_empty() {
            plan.shown.risk.get_or_insert_with(|| {
                format!("it forgets signals, which have to be sent again: {}", listed(&swept))
            });
        }
        let head = &plan.task.head;
        let may_have_lost_steps = head.state == State::Cancelled
            && head.starts > 0
            && head.has_parts
            && plan.checkpoints.is_empty();
        if may_have_lost_steps && options.keep.is_none() {
            plan.shown.risk = Some(
                "it begins anew, because the pool has no record of steps that ran before its cancel"
                    .to_owned(),
            );
        }
        Ok(plan)
    }

    /// The signals that a retry forgets only by their names. Released programs may forget a taken one along with the step before it.
    async fn spared_signals(
        &self,
        task: &Task,
        options: &ResumeOptions,
        diagnosis: &Diagnosis,
    ) -> Result<Vec<SmolStr>> {
        if options.forget_from.is_none() && options.keep.is_none() {
            return Ok(Vec::new());
        }
        let mut spared = diagnosis.untaken_signals();
        let declaration = self.get(&[keys::parts(task).then(part::COMPENSATES)]).await?.pop().flatten();
        if declaration.is_some_and(|value| value == WORKFLOW) {
            spared.extend(diagnosis.sent_signals());
        }
        Ok(spared)
    }

    /// Those of these tasks that exist, and that have not undone their steps.
    async fn resumable_children(&self, ids: &[TaskId]) -> Result<BTreeMap<TaskId, Task>> {
        let children = self.tasks(ids).await?;
        let cancels: Vec<_> = children.iter().map(keys::cancel_signal).collect();
        let with_cancels = children.into_iter().zip(self.get(&cancels).await?);
        let resumable =
            with_cancels.filter(|(child, cancel)| cancel.is_none() || !was_ended_from_outside(child));
        Ok(resumable.map(|(child, _)| (child.id.clone(), child)).collect())
    }

    async fn check_can_resume(&self, task: &Task, keeps_cancel: bool) -> Result<()> {
        let is_cancelled = task.head.state == State::Cancelled;
        if keeps_cancel && was_ended_from_outside(task) {
            return Err(Error::conflict("the task has compensated its steps: run it again as a new task"));
        }
        if !is_cancelled {
            return Ok(());
        }
        let body = self.task_with_body(&task.id).await?.map(|(_, body)| body).unwrap_or_default();
        let Options { after, batch, .. } = task.input(&body).unwrap_or_default().0;
        if after.is_empty() && batch == 0 {
            return Ok(());
        }
        Err(Error::conflict(
            "the task followed others, whose results it lost when it was cancelled: enqueue it again",
        ))
    }
}

/// Whether it is another task, which has got the id of a checkpoint's child after that had ended.
fn has_taken_id(task: &Task, checkpoint: &Checkpoint, parent: &Task) -> bool {
    // A child that begins again also gets a later order.
    let is_own = task.origin().is_some_and(|origin| origin.id == parent.id);
    !checkpoint.is_pending() && task.head.order / 1_000 >= checkpoint.ended && !is_own
}

impl Plan {
    /// Adds a checkpoint that the caller wants forgotten.
    fn add_chosen(&mut self, name: &SmolStr, checkpoint: &Checkpoint, child: Option<&Task>) {
        // Its sender was told that it is stored, and later messages have their numbers behind it.
        if mailbox_of(name).is_some() || name == CARRIED_SIGNAL {
            return;
        }
        let has_failed = matches!(checkpoint.state, CheckpointState::Failed | CheckpointState::Cancelled);
        // A new child would repeat the steps of the old one under other tokens. It is needed only for another input.
        let has_same_input = self.body.is_empty() && self.shown.repeated.is_empty();
        if let Some(child) = child.filter(|_| has_failed && has_same_input) {
            return self.add_child(name, checkpoint, child);
        }
        self.forget.push(name.clone());
        if is_step(checkpoint) {
            let may_have_had_effect = checkpoint.state == CheckpointState::Done
                || checkpoint.failures == 0
                || !checkpoint.child.is_empty();
            let names = if may_have_had_effect { &mut self.shown.repeated } else { &mut self.shown.retried };
            names.push(name.to_string());
        }
    }

    fn add_unchosen(
        &mut self,
        name: &SmolStr,
        checkpoint: &Checkpoint,
        child: Option<&Task>,
        diagnosis: &Diagnosis,
    ) {
        let shown = quoted(name);
        let obstacle = match (diagnosis.remedy(name, checkpoint), child) {
            (Remedy::Keep, _) => return,
            (Remedy::RunsAgainAfter(step), _) => {
                self.shown.risk = Some(format!(
                    "{} has run after {shown}: if it has undone earlier steps, do not retry the task, but run it again as a new one",
                    quoted(&step)
                ));
                return;
            }
            (Remedy::Forget, _) => {
                self.shown.retried.push(name.to_string());
                return self.forget.push(name.clone());
            }
            (Remedy::RetryChild, Some(child)) if self.body.is_empty() => {
                return self.add_child(name, checkpoint, child);
            }
            (Remedy::RetryChild, Some(_)) => format!(
                "the child {shown} has the old input: to start a new one, forget {shown} in the retry"
            ),
            (Remedy::RetryChild, None) => format!(
                "the child {shown} is deleted or has compensated: to start a new one, which repeats its steps, forget {shown} in the retry"
            ),
            (Remedy::Unstorable, _) => format!(
                "{shown} has had its effect, but no result is stored: to repeat it, forget {shown} in the retry"
            ),
            (Remedy::WentPast(step), _) => format!(
                "{} has run after {shown} failed: if it has undone earlier steps, run the task again as a new one; otherwise forget {shown} in the retry, or all errors",
                quoted(&step)
            ),
        };
        if diagnosis.is_blamed(name) {
            self.shown.obstacle = Some(obstacle);
        }
    }

    fn add_child(&mut self, name: &SmolStr, checkpoint: &Checkpoint, child: &Task) {
        let has_failed =
            !checkpoint.is_pending() || matches!(child.head.state, State::Dead | State::Cancelled);
        if has_failed {
            self.shown.retried.push(name.to_string());
        }
        self.children.push(Child { name: name.clone(), task: child.clone(), has_failed });
    }
}

//! Resuming whole workflows: first the children that have failed, then their tasks, and then the parents of those.
//!
//! It is not atomic, but each command leaves a state from which the same call can go on. A command names the run that its plan
//! has seen, so two operators cannot forget what the retry of the other has just done.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use futures_util::future::join_all;
use ponos_macros::boxed;
use ponos_model::error::{Error, ErrorKind, Result, quoted};
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::command::{Command, Reattach, Resume};
use ponos_pool_model::pool::control::repair::Remedy;
use ponos_pool_model::pool::produce::origin::{Origin, Relation};
use ponos_pool_model::pool::records::{Cause, State, Task};

use super::resume_plan::{Child, Plan, ResumeOptions, ResumePlan};
use crate::pool::shared::patience::Patience;
use crate::pool::shared::{Shared, after};

/// How many generations are followed. Tasks with own ids can be each other's children.
const MAX_GENERATIONS: usize = 32;

/// How many tasks are read or changed at once.
const TASKS_AT_ONCE: usize = 250;

/// One call that resumes tasks.
pub(crate) struct Repair<'a> {
    shared: &'a Shared,
    /// See [`ResumeOptions::forget_errors`].
    forgets_errors: bool,
    /// The tasks that it has resumed, or below which it has resumed one.
    changed: BTreeSet<TaskId>,
    /// The tasks that it has tried, with the refusal if there was one.
    tried: BTreeMap<TaskId, Option<Error>>,
    /// Parents by id, each with the children that it still needs.
    parents: BTreeMap<TaskId, Option<(Task, BTreeSet<TaskId>)>>,
}

/// A child that its workflow has done without.
pub(super) struct Abandonment {
    pub(super) reason: String,
    /// That workflow, if it was given up and may still be repaired.
    given_up: Option<Task>,
}

/// Whether an error says only that the task is not as the plan has seen it.
fn is_refusal(error: &Error) -> bool {
    matches!(error.kind(), ErrorKind::Conflict | ErrorKind::NotFound)
}

fn unless_refused<T>(result: Result<T>) -> Result<Option<T>> {
    match result {
        Err(error) if is_refusal(&error) => Ok(None),
        result => result.map(Some),
    }
}

const fn can_resume(task: &Task) -> bool {
    matches!(
        task.head.state,
        State::Dead | State::Parked | State::Cancelled | State::Waiting | State::Retrying
    )
}

fn parent_of(task: &Task) -> Option<Origin> {
    task.origin().filter(|origin| origin.relation != Relation::OnDead)
}

impl<'a> Repair<'a> {
    pub(crate) const fn new(shared: &'a Shared) -> Self {
        Self {
            shared,
            forgets_errors: false,
            changed: BTreeSet::new(),
            tried: BTreeMap::new(),
            parents: BTreeMap::new(),
        }
    }

    pub(super) async fn resume_one(mut self, plan: Plan, forgets_errors: bool) -> Result<()> {
        self.forgets_errors = forgets_errors;
        let id = plan.task.id.clone();
        self.resume_families(vec![plan]).await?;
        self.tried.remove(&id).flatten().map_or(Ok(()), Err)
    }

    /// Resumes the tasks of a bulk change, and returns how many. Children that their parents have done without are left out.
    pub(crate) async fn resume_many(mut self, tasks: Vec<Task>) -> Result<usize> {
        let mut wanted = Vec::new();
        for task in tasks {
            match self.abandonment(&task).await? {
                Some(Abandonment { reason, .. }) => {
                    tracing::warn!(pool = self.shared.id.name, id = ?task.id, reason, "a task is retried only by its id");
                }
                None => wanted.push(task),
            }
        }
        let plans = self.plans(&wanted).await?;
        self.resume_families(plans).await?;
        Ok(wanted.iter().filter(|task| self.changed.contains(&task.id)).count())
    }

    /// Says why the success of this child could double an effect of its workflow.
    #[boxed]
    pub(super) async fn abandonment(&mut self, task: &Task) -> Result<Option<Abandonment>> {
        let mut child = task.clone();
        for _ in 0..MAX_GENERATIONS {
            let Some(Origin { relation: Relation::Child, id }) = child.origin() else { break };
            if !self.parents.contains_key(&id) {
                self.parents.insert(id.clone(), self.read_parent(&id).await?);
            }
            match &self.parents[&id] {
                Some((parent, needed)) if needed.contains(&child.id) => child = parent.clone(),
                parent => {
                    let parent = parent.as_ref().map(|(parent, _)| parent.clone());
                    let given_up =
                        parent.filter(|parent| matches!(parent.head.state, State::Dead | State::Parked));
                    let what = if given_up.is_some() {
                        "has run other steps after its failure"
                    } else {
                        "has gone on or ended without it"
                    };
                    return Ok(Some(Abandonment {
                        reason: format!("its workflow {} {what}", quoted(&id)),
                        given_up,
                    }));
                }
            }
        }
        Ok(None)
    }

    async fn read_parent(&self, id: &TaskId) -> Result<Option<(Task, BTreeSet<TaskId>)>> {
        let parent = self.shared.task(id).await?;
        let Some(parent) =
            parent.filter(|parent| !matches!(parent.head.state, State::Done | State::Cancelled))
        else {
            return Ok(None);
        };
        let diagnosis = self.shared.diagnose(&parent).await?;
        let mut needed = diagnosis.checkpoints();
        needed.retain(|(name, checkpoint)| diagnosis.remedy(name, checkpoint) == Remedy::RetryChild);
        Ok(Some((parent, needed.into_iter().map(|(_, checkpoint)| checkpoint.child.clone()).collect())))
    }

    async fn plans(&self, tasks: &[Task]) -> Result<Vec<Plan>> {
        let options = ResumeOptions { forget_errors: self.forgets_errors, ..ResumeOptions::default() };
        let mut plans = Vec::new();
        for tasks in tasks.chunks(TASKS_AT_ONCE) {
            let reads: Vec<_> =
                tasks.iter().map(|task| self.shared.plan(task.clone(), &options, Bytes::new())).collect();
            for plan in join_all(reads).await {
                plans.extend(unless_refused(plan)?);
            }
        }
        Ok(plans)
    }

    async fn resume_families(&mut self, mut plans: Vec<Plan>) -> Result<()> {
        let resumed = async {
            while !plans.is_empty() {
                self.resume_with_children(&mut plans, MAX_GENERATIONS).await?;
                plans = self.inform_parents(&plans).await?;
            }
            Ok(())
        };
        let resumed: Result<()> = resumed.await;
        resumed.map_err(|error| after(self.changed.len(), error))
    }

    #[boxed]
    async fn resume_with_children(&mut self, plans: &mut [Plan], generations: usize) -> Result<()> {
        let mut children = BTreeMap::new();
        for plan in plans.iter_mut() {
            // The engine refuses such a task, so its children must not change either.
            plan.children.retain(|_| can_resume(&plan.task));
            children.extend(plan.children.iter().map(|child| (child.task.id.clone(), child.task.clone())));
        }
        children.retain(|id, child| can_resume(child) && !self.tried.contains_key(id));
        if !children.is_empty() && generations > 0 {
            let children: Vec<Task> = children.into_values().collect();
            let mut of_children = self.plans(&children).await?;
            // A child that would repeat its steps is retried only by its id.
            of_children.retain(|plan| {
                plan.shown.risk.is_none() || (self.forgets_errors && !plan.checkpoints.is_empty())
            });
            self.resume_with_children(&mut of_children, generations - 1).await?;
        }
        // Tasks of one key start in their order.
        plans.sort_by_key(|plan| plan.task.head.order);
        let untried: Vec<&Plan> =
            plans.iter().filter(|plan| !self.tried.contains_key(&plan.task.id)).collect();
        for plans in untried.chunks(TASKS_AT_ONCE) {
            let reattachments: Vec<_> = plans.iter().map(|plan| self.reattach_children(plan)).collect();
            join_all(reattachments).await.into_iter().try_for_each(|outcome| outcome.map(drop))?;
            let resumes: Vec<_> = plans.iter().map(|plan| self.resume(plan)).collect();
            let outcomes = join_all(resumes).await;
            for (plan, outcome) in plans.iter().zip(outcomes) {
                self.note(plan, outcome)?;
            }
        }
        Ok(())
    }

    fn note(&mut self, plan: &Plan, outcome: Result<()>) -> Result<()> {
        let has_changed_child = plan.children.iter().any(|child| self.changed.contains(&child.task.id));
        let refusal = match outcome {
            Err(error) if !is_refusal(&error) => return Err(error),
            // It goes on waiting for that child.
            Err(_) if plan.task.head.state == State::Waiting && has_changed_child => None,
            Err(_)
                if plan.task.head.state == State::Waiting
                    && plan.forget.is_empty()
                    && plan.body.is_empty() =>
            {
                Some(Error::conflict(
                    "the task is waiting, and has no failed step or child to retry: ask why it waits",
                ))
            }
            outcome => outcome.err(),
        };
        if refusal.is_none() {
            self.changed.insert(plan.task.id.clone());
        }
        self.tried.insert(plan.task.id.clone(), refusal);
        Ok(())
    }

    async fn resume(&self, Plan { task, body, forget, checkpoints, shown, .. }: &Plan) -> Result<()> {
        let resume = Resume {
            token: self.shared.new_token(),
            id: task.id.clone(),
            body: body.clone(),
            forget: forget.clone(),
        };
        let command = if checkpoints.is_empty() {
            Command::Resume(resume)
        } else {
            Command::Repair((task.head.fence, resume))
        };
        self.shared.apply(command).await?;
        if let Some(reason) = shown.obstacle.as_ref().or(shown.risk.as_ref()) {
            tracing::warn!(pool = self.shared.id.name, id = ?task.id, reason, "a task is resumed, but that may not repair it");
        }
        Ok(())
    }

    /// Returns false if the parent runs, or has run since the plan.
    async fn reattach_children(&self, plan: &Plan) -> Result<bool> {
        // A cancel has taken the ownership of its children from it.
        let is_cancelled = plan.task.head.state == State::Cancelled;
        let as_own = Some(Origin { relation: Relation::Child, id: plan.task.id.clone() });
        let reattach = |child: &Child| {
            let is_own = child.task.origin() == as_own;
            self.shared.apply(Command::Reattach(Reattach {
                parent: plan.task.claim(),
                name: child.name.clone(),
                is_own,
            }))
        };
        let mut is_complete = true;
        for children in plan.children.chunks(TASKS_AT_ONCE) {
            let calls: Vec<_> =
                children.iter().filter(|child| child.has_failed || is_cancelled).map(reattach).collect();
            for outcome in join_all(calls).await {
                is_complete &= unless_refused(outcome)?.is_some();
            }
        }
        Ok(is_complete)
    }

    /// Lets the parents of resumed tasks wait for them again. Returns the plans of those that have to be resumed for that.
    async fn inform_parents(&self, plans: &[Plan]) -> Result<Vec<Plan>> {
        let resumed = plans.iter().filter(|plan| self.changed.contains(&plan.task.id));
        let mut parents: BTreeSet<TaskId> =
            resumed.filter_map(|plan| Some(parent_of(&plan.task)?.id)).collect();
        parents.retain(|id| !self.tried.contains_key(id));
        let calls: Vec<_> = parents.iter().map(|id| self.inform_parent(id)).collect();
        join_all(calls).await.into_iter().filter_map(Result::transpose).collect()
    }

    #[boxed]
    async fn inform_parent(&self, id: &TaskId) -> Result<Option<Plan>> {
        let mut patience = Patience::new(self.shared.timeout);
        let is_revived = |child: &Child| child.has_failed && self.changed.contains(&child.task.id);
        loop {
            let parent = Vec::from_iter(self.shared.task(id).await?);
            let plan = self.plans(&parent).await?.pop();
            let Some(mut plan) = plan.filter(|plan| plan.children.iter().any(is_revived)) else {
                return Ok(None);
            };
            match plan.task.head.state {
                State::Dead | State::Parked if plan.task.head.cause == Cause::Failed => {
                    return Ok(Some(plan));
                }
                State::Done | State::Cancelled => return Ok(None),
                _ => plan.children.retain(is_revived),
            }
            if self.reattach_children(&plan).await? {
                return Ok(None);
            }
            if !patience.pause().await {
                tracing::warn!(
                    pool = self.shared.id.name,
                    ?id,
                    "a running task keeps the error of its retried child: retry it if it fails"
                );
                return Ok(None);
            }
        }
    }
}

impl Shared {
    /// What a plan shows, with the obstacle of a failed child if it has none of its own.
    #[boxed]
    pub(super) async fn with_obstacle_below(
        &self,
        mut plan: Plan,
        forgets_errors: bool,
    ) -> Result<ResumePlan> {
        let repair = Repair { forgets_errors, ..Repair::new(self) };
        let mut shown = std::mem::take(&mut plan.shown);
        for _ in 0..MAX_GENERATIONS {
            let failed = plan.children.iter().find(|child| child.has_failed && shown.obstacle.is_none());
            let failed = Vec::from_iter(failed.map(|child| child.task.clone()));
            let Some(below) = repair.plans(&failed).await?.pop() else { break };
            let reason = below.shown.obstacle.as_ref().or(below.shown.risk.as_ref());
            shown.obstacle =
                reason.map(|reason| format!("in its child {}, {reason}", quoted(&below.task.id)));
            plan = below;
        }
        Ok(shown)
    }

    /// What to do about a task that was given up, if a plain retry would not help or could do harm.
    #[boxed]
    pub(crate) async fn advice_against_retry(&self, task: &Task) -> Result<Option<String>> {
        if let Some(Abandonment { reason, given_up }) = Repair::new(self).abandonment(task).await? {
            return Ok(Some(match given_up {
                Some(workflow) => {
                    format!("{reason}: keep this task, and repair the task {}", quoted(&workflow.id))
                }
                None => format!(
                    "{reason}, so a retry could double an effect: delete the task {}",
                    quoted(&task.id)
                ),
            }));
        }
        let plan = match self.plan(task.clone(), &ResumeOptions::default(), Bytes::new()).await {
            Err(error) if error.kind() == ErrorKind::Conflict => return Ok(Some(error.message().to_owned())),
            plan => self.with_obstacle_below(plan?, false).await?,
        };
        Ok(plan.obstacle.or(plan.risk).map(|advice| format!("fix the cause; {advice}")))
    }
}

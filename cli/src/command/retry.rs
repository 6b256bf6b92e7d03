//! `ponos retry`. Before it repeats an effect, it says which, and asks.

use std::collections::BTreeSet;

use ponos::pool::{ResumeOptions, Task, TaskState};
use ponos::{Bytes, ErrorKind, Pool};
use ponos_macros::boxed;

use super::change::{Change, Tally};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::pool::action::Action;
use crate::pool::lookup;
use crate::pool::repeat::Repeat;
use crate::terminal;
use crate::terminal::table::counted;
use crate::view::payload;

const TASKS_PER_PAGE: usize = 250;

/// How many tasks a question names.
const NAMES_SHOWN: usize = 20;

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos retry mails --kind send --error timeout --dry-run")]
pub(crate) struct Retry {
    /// Replace the payload of the one task; "-" reads it from standard input
    #[arg(long, value_name = "PAYLOAD")]
    with_payload: Option<String>,
    /// Forget this checkpoint, so that its call is made again; can be repeated
    #[arg(long, value_name = "CHECKPOINT")]
    forget: Vec<String>,
    /// Forget this checkpoint and all later ones
    #[arg(long, value_name = "CHECKPOINT")]
    from: Option<String>,
    /// Forget all checkpoints
    #[arg(long)]
    forget_all: bool,
    /// Also retry the failed steps and children after which other steps have run
    #[arg(long)]
    forget_errors: bool,
    /// Let a diverged workflow go on with the new code; steps without a checkpoint run, even if they ran under another name
    #[arg(long, conflicts_with_all = ["with_payload", "forget", "from", "forget_all", "forget_errors", "as_new"])]
    accept_divergence: bool,
    /// Add a new task with the same input, also for one that is done
    #[arg(long, conflicts_with_all = ["with_payload", "forget", "from", "forget_all", "forget_errors"])]
    as_new: bool,
    #[command(flatten)]
    change: Change,
}

impl Retry {
    fn options(&self) -> ResumeOptions {
        let mut options = ResumeOptions::default();
        options.forget.clone_from(&self.forget);
        options.forget_from.clone_from(&self.from);
        options.forget_errors = self.forget_errors;
        options.accept_divergence = self.accept_divergence;
        options.keep = self.forget_all.then(Vec::new);
        options
    }

    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        if self.with_payload.is_some() && self.change.ids.len() != 1 {
            return Err(Failure::usage("--with-payload needs the id of one task"));
        }
        let states = self.change.filter.step(None).states;
        let has_workflows = states
            .iter()
            .any(|state| matches!(state, TaskState::Cancelled | TaskState::Waiting | TaskState::Diverged));
        if self.change.ids.is_empty()
            && !self.as_new
            && !has_workflows
            && self.options() == ResumeOptions::default()
        {
            return self.change.run(context, Action::Retry).await;
        }
        self.change.check_has_subject(Action::Retry)?;
        let pool = context.pool(&self.change.pool).await?;
        let payload = self.payload(&pool).await?;
        let tasks =
            if self.change.ids.is_empty() { self.found(&pool).await? } else { self.named(&pool).await? };
        let mut tally = Tally::default();
        tally.matched = tasks.len() as u64;
        self.change.check_count(&tally)?;
        if self.confirm(&tasks).await? {
            for task in &tasks {
                tally.changed += u64::from(self.retry(task, payload.clone(), tasks.len() > 1).await?);
            }
        }
        self.change.report(context, Action::Retry, &tally)
    }

    async fn payload(&self, pool: &Pool) -> Outcome<Option<Bytes>> {
        let Some(typed) = &self.with_payload else { return Ok(None) };
        let codec = pool.info().await?.codec;
        Ok(Some(payload::checked(&codec, terminal::payload(&codec, typed)?)?))
    }

    /// All are looked up first, so that a wrong id changes nothing.
    async fn named(&self, pool: &Pool) -> Outcome<Vec<Task>> {
        let mut tasks = Vec::new();
        for id in &self.change.ids {
            let task = lookup::task(pool, id).await?;
            if !self.as_new && !matches!(task.info().await?.state, TaskState::Waiting | TaskState::Diverged) {
                Action::Retry.check(&task).await?;
            }
            tasks.push(task);
        }
        Ok(tasks)
    }

    /// The tasks of the filter, oldest first.
    async fn found(&self, pool: &Pool) -> Outcome<Vec<Task>> {
        let mut filter = self.change.filter.step(None);
        if filter.states.is_empty() {
            filter.states = vec![TaskState::Parked, TaskState::Dead];
        }
        let mut tasks = Vec::new();
        loop {
            let page = pool.find(&filter, TASKS_PER_PAGE).await?;
            tasks.extend(page.tasks.into_iter().rev());
            filter.cursor = page.cursor;
            if filter.cursor.is_none() {
                break;
            }
        }
        // A parent retries its children, or starts new ones.
        let ids: BTreeSet<String> = tasks.iter().map(|(task, _)| task.id()).collect();
        tasks.retain(|(_, info)| info.parent.as_ref().is_none_or(|parent| !ids.contains(parent)));
        tasks.sort_by_key(|(_, info)| info.enqueued);
        let mut wanted = Vec::new();
        for (task, info) in tasks {
            // As in a plain bulk retry, a child that its workflow has done without is left out.
            let plan = if info.parent.is_some() {
                task.plan_resume(ResumeOptions::default()).await.ok()
            } else {
                None
            };
            match plan.and_then(|plan| plan.risk) {
                Some(risk) => {
                    terminal::note(&format!("the task {:?} is retried only by its id: {risk}", task.id()));
                }
                None => wanted.push(task),
            }
        }
        Ok(wanted)
    }

    /// Returns whether to make the change.
    async fn confirm(&self, tasks: &[Task]) -> Outcome<bool> {
        let confirm = &self.change.confirm;
        let mut repeats = Vec::new();
        for task in tasks {
            repeats.extend(self.repeat_of(task).await?.map(|repeat| (task.id(), repeat)));
        }
        for (id, repeat) in repeats.iter().take(NAMES_SHOWN) {
            terminal::note(&format!("the task {id:?}: {}", repeat.text));
        }
        let is_by_filter = self.change.ids.is_empty() && !tasks.is_empty();
        // A script that names its tasks has never needed `--yes`, except with the flags that came together with this question.
        let needs_yes = |repeat: &Repeat| (self.as_new || self.forget_errors) && !repeat.is_meant;
        if !is_by_filter
            && repeats.iter().all(|(_, repeat)| !needs_yes(repeat) && !terminal::confirm::can_ask())
        {
            return Ok(!confirm.dry_run);
        }
        let effects = match repeats.len() {
            0 => String::new(),
            count => format!(", and may repeat effects of {count}"),
        };
        confirm.ask(&format!("retry {}{effects}", counted(tasks.len() as u64, "task")))
    }

    async fn repeat_of(&self, task: &Task) -> Outcome<Option<Repeat>> {
        if self.as_new {
            return Ok(Some(Repeat::of_new_run(task).await?));
        }
        let plan = match task.plan_resume(self.options()).await {
            // The retry itself is refused too, and reports that.
            Err(error) if error.kind() == ErrorKind::Conflict => return Ok(None),
            plan => plan?,
        };
        Ok(Repeat::of_resume(task, &self.options(), &plan).await?)
    }

    /// Returns whether it has changed the task.
    async fn retry(&self, task: &Task, payload: Option<Bytes>, is_one_of_many: bool) -> Outcome<bool> {
        let outcome = if self.as_new {
            task.run_again()
                .await
                .map(|new| terminal::note(&format!("the task {:?} runs again as {:?}", task.id(), new.id())))
        } else {
            task.resume_with(payload, self.options()).await
        };
        match outcome {
            // The retry of its parent or its child may have taken it along.
            Err(error)
                if is_one_of_many && matches!(error.kind(), ErrorKind::Conflict | ErrorKind::NotFound) =>
            {
                terminal::note(&format!("the task {:?}: {}", task.id(), error.message()));
                Ok(false)
            }
            outcome => Ok(outcome.map(|()| true)?),
        }
    }
}

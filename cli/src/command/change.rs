//! `ponos retry`, `run`, `cancel` and `delete`.

use ponos::Pool;
use ponos::pool::{ResumeOptions, TaskState};
use ponos_macros::boxed;
use serde_json::json;

use super::subject::note_unknown_kind;
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::pool::action::Action;
use crate::pool::filter::Filter;
use crate::pool::lookup;
use crate::terminal::confirm::Confirm;
use crate::terminal::progress::Progress;
use crate::terminal::table::counted;
use crate::view::payload;
use crate::{terminal, times};

#[derive(clap::Args)]
pub(crate) struct Change {
    /// The name of the pool
    pool: String,
    /// The ids of tasks, instead of filters
    #[arg(value_name = "ID", conflicts_with_all = ["Filter", "all"])]
    ids: Vec<String>,
    /// All tasks that it applies to, without a filter
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    confirm: Confirm,
    #[command(flatten)]
    filter: Filter,
}

#[derive(clap::Args)]
#[command(after_help = "Example:\n  ponos retry mails --kind send --error timeout --dry-run")]
pub(crate) struct Retry {
    /// Replace the payload of the one task; "-" reads it from standard input
    #[arg(long, value_name = "PAYLOAD")]
    with_payload: Option<String>,
    /// Let the one task forget this checkpoint, so that its call is made again; can be repeated
    #[arg(long, value_name = "CHECKPOINT")]
    forget: Vec<String>,
    /// Let the one task forget this checkpoint and all later ones
    #[arg(long, value_name = "CHECKPOINT")]
    from: Option<String>,
    /// Let the one task forget all its checkpoints
    #[arg(long)]
    forget_all: bool,
    #[command(flatten)]
    change: Change,
}

#[derive(Default)]
struct Tally {
    matched: u64,
    changed: u64,
}

impl Retry {
    #[boxed]
    pub(super) async fn run(self, context: &Context) -> Outcome {
        let Self { with_payload, forget, from, forget_all, change } = self;
        let mut options = ResumeOptions::default();
        options.forget = forget;
        options.forget_from = from;
        options.keep = forget_all.then(Vec::new);
        let forgets = options != ResumeOptions::default();
        if with_payload.is_none() && !forgets {
            return change.run(context, Action::Retry).await;
        }
        let [id] = &change.ids[..] else {
            let flag = if forgets { "to forget checkpoints" } else { "--with-payload" };
            return Err(Failure::usage(format!("{flag} needs the id of one task")));
        };
        let pool = context.pool(&change.pool).await?;
        let payload = match with_payload {
            Some(typed) => Some(payload::checked(&pool.info().await?.codec, terminal::input(&typed)?)?),
            None => None,
        };
        let (task, is_real) = (lookup::task(&pool, id).await?, !change.confirm.dry_run);
        if task.info().await?.state != TaskState::Waiting {
            Action::Retry.check(&task).await?;
        }
        if is_real {
            task.resume_with(payload, options).await?;
        }
        change.report(context, Action::Retry, &Tally { matched: 1, changed: is_real.into() })
    }
}

impl Change {
    #[boxed]
    pub(super) async fn run(mut self, context: &Context, action: Action) -> Outcome {
        // A script whose list of ids happens to be empty must not change every task.
        if self.ids.is_empty() && self.filter == Filter::default() && !self.all {
            return Err(Failure::usage(format!(
                "say which tasks to {}: ids, filters, or --all",
                action.verb()
            )));
        }
        let (pool, mut tally) = (context.pool(&self.pool).await?, Tally::default());
        let outcome = match self.ids.is_empty() {
            true => self.by_filter(&pool, action, &mut tally).await,
            false => self.by_ids(&pool, action, &mut tally).await,
        };
        if outcome.is_err() && tally.changed > 0 {
            terminal::note(&format!(
                "{} {} before this error",
                action.past_tense(),
                counted(tally.changed, "task")
            ));
        }
        outcome.and_then(|()| self.report(context, action, &tally))
    }

    #[boxed]
    async fn by_ids(&self, pool: &Pool, action: Action, tally: &mut Tally) -> Outcome {
        // All are looked up first, so that a wrong id changes nothing.
        let mut tasks = Vec::new();
        for id in &self.ids {
            let task = lookup::task(pool, id).await?;
            action.check(&task).await?;
            tasks.push(task);
        }
        tally.matched = tasks.len() as u64;
        if !self.confirm.dry_run {
            for task in &tasks {
                action.on_task(task).await?;
                tally.changed += 1;
            }
        }
        Ok(())
    }

    #[boxed]
    async fn by_filter(&mut self, pool: &Pool, action: Action, tally: &mut Tally) -> Outcome {
        note_unknown_kind(pool, self.filter.kind.as_deref()).await?;
        if self.confirm.dry_run || !self.confirm.yes {
            // Tasks that arrive while the person reads the question are not changed unseen.
            self.filter.until.get_or_insert_with(times::now);
            self.sweep(pool, action, true, tally).await?;
            let change =
                format!("{} {} of the pool {:?}", action.verb(), counted(tally.matched, "task"), self.pool);
            if tally.matched > 0 && matches!(action, Action::Cancel | Action::Delete) {
                terminal::note("tasks that still wait for one of these would be cancelled too");
            }
            if tally.matched == 0 || !self.confirm.ask(&change)? {
                return Ok(());
            }
        }
        self.sweep(pool, action, false, tally).await
    }

    async fn sweep(&self, pool: &Pool, action: Action, dry_run: bool, tally: &mut Tally) -> Outcome {
        let (mut cursor, mut progress) =
            (None, Progress::new(if dry_run { "counting" } else { action.verb() }));
        *tally = Tally::default();
        loop {
            let step = action.on_filter(pool, self.filter.step(cursor), dry_run).await?;
            tally.matched += step.matched;
            tally.changed += step.changed;
            progress.set(step.scanned, step.total);
            cursor = step.cursor;
            if cursor.is_none() {
                return Ok(());
            }
        }
    }

    fn report(&self, context: &Context, action: Action, &Tally { matched, changed }: &Tally) -> Outcome {
        let done = format!("{} {}", action.past_tense(), counted(changed, "task"));
        let text = match matched.saturating_sub(changed) {
            _ if self.confirm.dry_run => format!("would {} {}", action.verb(), counted(matched, "task")),
            0 => done,
            skipped => format!("{done}; skipped {skipped} that could not be changed any more"),
        };
        context.line(&json!({ "matched": matched, "changed": changed }), &text)
    }
}

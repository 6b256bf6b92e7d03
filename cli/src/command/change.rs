//! `ponos run`, `cancel` and `delete`, and a plain `retry` by a filter.

use ponos::Pool;
use ponos::pool::TaskFilter;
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
use crate::{terminal, times};

#[derive(clap::Args)]
pub(crate) struct Change {
    /// The name of the pool
    pub(super) pool: String,
    /// The ids of tasks, instead of filters
    #[arg(value_name = "ID", conflicts_with_all = ["Filter", "all"])]
    pub(super) ids: Vec<String>,
    /// All tasks that it applies to, without a filter
    #[arg(long)]
    all: bool,
    /// Change nothing if more than this many tasks match
    #[arg(long, value_name = "N")]
    at_most: Option<u64>,
    #[command(flatten)]
    pub(super) confirm: Confirm,
    #[command(flatten)]
    pub(super) filter: Filter,
}

#[derive(Default)]
pub(super) struct Tally {
    pub(super) matched: u64,
    pub(super) changed: u64,
    /// How many cancelled tasks still have a handler that runs.
    running: u64,
    /// How many other tasks are cancelled, because they follow these.
    followers: u64,
}

impl Tally {
    /// The end of a sentence about the matched tasks.
    fn of_followers(&self) -> String {
        match self.followers {
            0 => String::new(),
            count => format!(" (which also cancels {})", counted(count, "waiting follower")),
        }
    }
}

impl Change {
    pub(super) fn check_has_subject(&self, action: Action) -> Outcome {
        // A script whose list of ids happens to be empty must not change every task.
        if self.ids.is_empty() && self.filter == Filter::default() && !self.all {
            return Err(Failure::usage(format!(
                "say which tasks to {}: ids, filters, or --all",
                action.verb()
            )));
        }
        Ok(())
    }

    #[boxed]
    pub(super) async fn run(mut self, context: &Context, action: Action) -> Outcome {
        self.check_has_subject(action)?;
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
            if matches!(action, Action::Cancel | Action::Delete) {
                let mut own = TaskFilter::default();
                own.id = Some(task.id());
                tally.followers += action.on_filter(pool, own, true).await?.followers;
            }
            tasks.push(task);
        }
        tally.matched = tasks.len() as u64;
        self.check_count(tally)?;
        if !self.confirm.dry_run {
            for task in &tasks {
                action.on_task(task).await?;
                tally.changed += 1;
                let goes_on = action == Action::Cancel && task.info().await.is_ok_and(|info| info.cancelling);
                tally.running += u64::from(goes_on);
            }
        }
        Ok(())
    }

    #[boxed]
    async fn by_filter(&mut self, pool: &Pool, action: Action, tally: &mut Tally) -> Outcome {
        note_unknown_kind(pool, self.filter.kind.as_deref()).await?;
        let asks = self.confirm.dry_run || !self.confirm.yes;
        if asks {
            // Tasks that arrive while the person reads the question are not changed unseen.
            self.filter.until.get_or_insert_with(times::now);
        }
        self.sweep(pool, action, None, tally).await?;
        pool.find(&self.filter.step(None), 0).await?.caveat.iter().for_each(|caveat| terminal::note(caveat));
        self.check_count(tally)?;
        if tally.matched == 0 {
            return Ok(());
        }
        let tasks = counted(tally.matched, "task");
        let change = format!("{} {tasks} of the pool {:?}{}", action.verb(), self.pool, tally.of_followers());
        if !asks {
            terminal::note(&format!("this will {change}"));
        }
        if !self.confirm.ask(&change)? {
            return Ok(());
        }
        // Nor are those that get the state of the filter meanwhile.
        let most = if asks { tally.matched + tally.followers } else { self.at_most.unwrap_or(u64::MAX) };
        self.sweep(pool, action, Some(most), tally).await
    }

    pub(super) fn check_count(&self, tally: &Tally) -> Outcome {
        match self.at_most.filter(|most| tally.matched + tally.followers > *most) {
            Some(most) => Err(Failure::Failed(format!(
                "{} tasks match{}, and --at-most is {most}: nothing was changed",
                tally.matched,
                tally.of_followers()
            ))),
            None => Ok(()),
        }
    }

    /// Changes up to `most` tasks; without that, it only counts.
    async fn sweep(&self, pool: &Pool, action: Action, most: Option<u64>, tally: &mut Tally) -> Outcome {
        let mut progress = Progress::new(if most.is_none() { "counting" } else { action.verb() });
        let mut cursor = None;
        tally.matched = 0;
        loop {
            let mut filter = self.filter.step(cursor);
            filter.at_most =
                most.filter(|most| *most < u64::MAX).map(|most| most.saturating_sub(tally.matched));
            let step = action.on_filter(pool, filter, most.is_none()).await?;
            tally.matched += step.matched;
            tally.changed += step.changed;
            tally.followers += step.followers;
            progress.set(step.scanned, step.total);
            cursor = step.cursor;
            if cursor.is_none() {
                return Ok(());
            }
        }
    }

    pub(super) fn report(&self, context: &Context, action: Action, tally: &Tally) -> Outcome {
        let Tally { matched, changed, running, followers } = *tally;
        let done = format!("{} {}", action.past_tense(), counted(changed, "task"));
        let text = match matched.saturating_sub(changed) {
            _ if self.confirm.dry_run => format!("would {} {}", action.verb(), counted(matched, "task")),
            0 => done,
            skipped => format!("{done}; skipped {skipped} that could not be changed any more"),
        };
        if running > 0 {
            terminal::note(&format!(
                "{} will end when the handler returns",
                counted(running, "running task")
            ));
        }
        context.line(
            &json!({ "matched": matched, "changed": changed, "followers": followers }),
            &(text + &tally.of_followers()),
        )
    }
}

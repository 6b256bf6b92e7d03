//! The queues of Django and Celery. A pool knows only kinds: `QUEUE:dotted.path`, or in the default queue `dotted.path`.

use std::collections::BTreeSet;

use futures_util::{StreamExt, TryStreamExt, stream};
use ponos::pool::{BulkResult, TaskFilter, TaskPage, Whose};
use ponos::{Error, Pool, Result};
use ponos_macros::boxed;

use super::action::Action;
use super::lookup;
use crate::spelling;

/// How many pages of other queues one step of a search goes through.
const MAX_PAGES_PER_STEP: usize = 40;

/// A queue of Django has a kind for each task of the project.
const MAX_PAUSES_AT_ONCE: usize = 16;

/// What has added the tasks of a pool. Only the default name of the pool tells that.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Queues {
    Django,
    Celery,
    Either,
}

impl Queues {
    /// Nothing if the pool has no queues. Other programs have colons in their kinds too, as in `email:send`.
    pub(crate) fn of<'a>(pool: &str, kinds: impl IntoIterator<Item = &'a str>) -> Option<Self> {
        let is_name = |name: &str| name.starts_with(|letter: char| letter.is_alphabetic() || letter == '_');
        let is_dotted = |path: &str| path.contains('.') && path.split('.').all(is_name);
        let has_queue = |kind: &str| kind.rsplit_once(':').is_some_and(|(_, path)| is_dotted(path));
        match pool {
            "django" => Some(Self::Django),
            "celery" => Some(Self::Celery),
            _ => kinds.into_iter().any(has_queue).then_some(Self::Either),
        }
    }

    pub(crate) fn queue_of(self, kind: &str) -> &str {
        let named = kind.rsplit_once(':').map(|(queue, _)| queue).filter(|queue| !queue.is_empty());
        named.unwrap_or(if self == Self::Celery { "celery" } else { "default" })
    }

    /// Whether a worker that has this kind runs this queue. Each worker of Django has the workflows, whose names have no dot.
    pub(crate) fn is_run_by(self, queue: &str, kind: &str) -> bool {
        self.queue_of(kind) == queue && (self != Self::Django || kind.contains('.'))
    }

    /// The commands that may start a worker for these queues.
    pub(crate) fn worker_commands(self, queues: &BTreeSet<&str>) -> Vec<String> {
        let command = |program: &str, default: &str| {
            let flags = queues.iter().map(|&queue| match queue {
                "default" if self == Self::Either => format!(" --queue {default}"),
                queue => format!(" --queue {}", shell_word(queue)),
            });
            format!("{program}{}", flags.collect::<String>())
        };
        let django = (self != Self::Celery).then(|| command("manage.py ponos_worker", "default"));
        let celery = (self != Self::Django).then(|| command("ponos worker MODULE:APP", "celery"));
        django.into_iter().chain(celery).collect()
    }
}

/// A name as one word of a command that people paste into their shell.
pub(crate) fn shell_word(name: &str) -> String {
    let is_plain = name.chars().all(|letter| letter.is_alphanumeric() || "_-.:/".contains(letter));
    if is_plain && !name.is_empty() { name.to_owned() } else { format!("'{}'", name.replace('\'', r"'\''")) }
}

/// The kinds of one queue that have tasks, workers or limits.
pub(crate) struct Queue(BTreeSet<String>);

impl Queue {
    /// `NotFound` if it has no kind: a pause of it would stop nothing.
    #[boxed]
    pub(crate) async fn named(pool: &Pool, name: &str) -> Result<Self> {
        let all = lookup::kinds(pool).await?;
        // `--queue` also works in a pool whose name and kinds show no framework.
        let queues = match Queues::of(pool.name(), all.iter().map(String::as_str)) {
            None | Some(Queues::Either) if name == "celery" => Queues::Celery,
            known => known.unwrap_or(Queues::Either),
        };
        let kinds: BTreeSet<_> = all.iter().filter(|kind| queues.queue_of(kind) == name).cloned().collect();
        if kinds.is_empty() {
            return Err(spelling::unknown("queue", name, all.iter().map(|kind| queues.queue_of(kind))));
        }
        Ok(Self(kinds))
    }

    pub(crate) fn has(&self, kind: &str) -> bool {
        self.0.contains(kind)
    }

    /// Pauses or resumes each of its kinds, and returns whether one has changed.
    #[boxed]
    pub(crate) async fn set_paused(&self, pool: &Pool, paused: bool) -> Result<bool> {
        let limits = pool.limits().await?;
        let kinds = self.0.iter().cloned().map(Whose::Kind);
        let changes: Vec<_> =
            kinds
                .filter(|whose| super::limit::would_change(&limits, whose, paused))
                .map(|whose| async move {
                    if paused { pool.pause(&whose).await } else { pool.resume(&whose).await }
                })
                .collect();
        let has_changed = !changes.is_empty();
        stream::iter(changes).buffer_unordered(MAX_PAUSES_AT_ONCE).try_collect::<()>().await?;
        Ok(has_changed)
    }

    /// One step of a search among its tasks. It searches all kinds at once, so that the tasks keep their order.
    #[boxed]
    pub(crate) async fn find(&self, pool: &Pool, mut filter: TaskFilter, most: usize) -> Result<TaskPage> {
        let mut pages = 0;
        loop {
            let mut page = pool.find(&filter, most).await?;
            pages += 1;
            let has_used_its_scan = page.tasks.len() < most;
            page.tasks.retain(|(_, info)| self.has(&info.kind));
            let is_last = page.cursor.is_none() || has_used_its_scan || pages == MAX_PAGES_PER_STEP;
            if is_last || !page.tasks.is_empty() {
                return Ok(page);
            }
            filter.cursor = page.cursor;
        }
    }

    /// One step of a bulk change, which goes from kind to kind. Its cursor has the kind, and the cursor within that.
    /// Nothing if no kind with tasks is left.
    #[boxed]
    pub(crate) async fn change(
        &self,
        pool: &Pool,
        action: Action,
        mut filter: TaskFilter,
        dry_run: bool,
    ) -> Result<Option<BulkResult>> {
        let position = filter.cursor.as_deref().map(serde_json::from_str::<(String, Option<String>)>);
        let position =
            position.transpose().map_err(|_| Error::invalid("the cursor is not from this queue"))?;
        let (first, cursor) = position.unwrap_or_default();
        let only_kind = filter.kind.take();
        let with_tasks = pool.info().await?.kinds.into_iter().map(|info| info.kind);
        let is_meant = |kind: &String| self.has(kind) && only_kind.as_ref().is_none_or(|only| only == kind);
        let mut left: BTreeSet<String> = with_tasks.filter(|kind| *kind >= first && is_meant(kind)).collect();
        let Some(kind) = left.pop_first() else { return Ok(None) };
        filter.cursor = cursor.filter(|_| kind == first);
        let mut step = action.on_filter(pool, filter.kind(&kind), dry_run).await?;
        let next = match step.cursor.take() {
            Some(cursor) => Some((kind, Some(cursor))),
            None => left.pop_first().map(|kind| (kind, None)),
        };
        step.cursor = next.map(|position| serde_json::json!(position).to_string());
        Ok(Some(step))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_colon_alone_makes_no_queue() {
        assert!(Queues::of("jobs", ["email:send", "report:v1.2", "shop.mails.send"]).is_none());
        assert!(Queues::of("jobs", ["email:send", "images:shop.covers.resize"]) == Some(Queues::Either));
    }

    #[test]
    fn each_framework_has_its_own_command_and_default_queue() {
        let commands = |queues: Queues| {
            queues.worker_commands(&["a.b", "big; files:a.b"].map(|kind| queues.queue_of(kind)).into())
        };
        let django = "manage.py ponos_worker --queue 'big; files' --queue default";
        let celery = "ponos worker MODULE:APP --queue 'big; files' --queue celery";
        assert_eq!(commands(Queues::Django), [django]);
        assert_eq!(commands(Queues::Celery), [celery]);
        assert_eq!(commands(Queues::Either), [django, celery]);
    }
}

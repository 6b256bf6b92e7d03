//! The waiting tasks of a pool, counted by their own cause.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ponos_macros::boxed;
use ponos_model::error::{Result, quoted};
use ponos_model::why::{WaitCause, Why};
use ponos_pool_model::pool::inspect::why::{LimitStatus, WaitContext, why};
use ponos_pool_model::pool::keys::{self, Class, Key};
use ponos_pool_model::pool::records::{Line, State, Task};
use ponos_pool_model::pool::wire::Wire;

use super::census::{Census, Cohort};
use crate::pool::shared::Shared;

/// The tasks of one kind and tenant that wait for one cause.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BlockedTasks {
    /// Their kind.
    pub kind: String,
    /// Their tenant; empty if they have none.
    pub tenant: String,
    /// The number of these tasks.
    pub tasks: u64,
    /// The wait of the oldest.
    pub oldest: Duration,
    /// The id of that task.
    pub oldest_task: String,
    /// Why it waits.
    pub why: Why,
}

/// For how many cohorts the holder of their key is read in full, if they have waited for `NOTICEABLE` milliseconds.
const DETAILS: usize = 16;
const NOTICEABLE: u64 = 1_000;

/// Whether the answer about a task needs its checkpoints or its error.
const fn needs_own_context(task: &Task) -> bool {
    matches!(task.head.state, State::Waiting | State::Parked | State::Retrying | State::Dead)
}

/// The limits that decide about a task in a cohort. That of its key decides only once it is held.
fn limit_names(task: &Task) -> Vec<Key> {
    let mut names =
        vec![keys::POOL.to_vec(), keys::kind_limit(&*task.spec.kind), keys::tenant_limit(&*task.spec.tenant)];
    names.extend(keys::key_limit_of(task).filter(|_| task.head.state == State::Held));
    names
}

fn ask_about(task: &Task) -> String {
    format!("ask why the task {} waits", quoted(&task.id))
}

/// Answers for many tasks from one reading of their surroundings.
struct Judge {
    context: WaitContext,
    /// Those that are set.
    limits: BTreeMap<Key, LimitStatus>,
    /// By a class and the limits that are set. Thousands of tenants may have the same answer.
    known: BTreeMap<(Key, Vec<Key>), Why>,
}

impl Judge {
    fn why(&mut self, task: &Task, holder: Option<&Task>) -> Why {
        self.context.blocker = holder.map(|holder| (holder.clone(), self.why(holder, None)));
        let mut names = limit_names(task);
        names.retain(|name| self.limits.contains_key(name));
        self.context.limits = names.iter().map(|name| self.limits[name].clone()).collect();
        match task.head.state {
            State::Ready => {
                let answer = self.known.entry((Class::key_of(task), names));
                answer.or_insert_with(|| why(task, &self.context)).clone()
            }
            State::Blocked => Why::new(WaitCause::Predecessor, "it follows other tasks", ask_about(task)),
            State::InLine if holder.is_none() => {
                Why::new(WaitCause::Key, "earlier tasks of its key have not ended", ask_about(task))
            }
            _ => why(task, &self.context),
        }
    }
}

impl Shared {
    /// The cohorts of a census by kind, tenant and cause; those that have waited longest are first.
    #[boxed]
    pub(super) async fn blocked(&self, census: Census) -> Result<Vec<BlockedTasks>> {
        let Census { context, mut cohorts, .. } = census;
        cohorts.sort_by_key(|cohort| std::cmp::Reverse(cohort.wait));
        let oldest: Vec<Task> = cohorts.iter().map(|cohort| cohort.oldest.clone()).collect();
        let (oldest, holders) = tokio::try_join!(biased; self.with_groups(&oldest), self.holders(&oldest))?;
        let names: BTreeSet<Key> = oldest.iter().chain(holders.values()).flat_map(limit_names).collect();
        let limits = self.read_limits(names.into_iter().collect()).await?.into_iter();
        let limits = limits.filter(|limit| limit.paused || limit.bounds.is_some() || !limit.holds.is_empty());
        let limits = limits.map(|limit| (limit.name.clone(), limit)).collect();
        let mut judge = Judge { context, limits, known: BTreeMap::new() };
        let mut blocked: Vec<BlockedTasks> = Vec::new();
        let mut positions = BTreeMap::new();
        let mut details = DETAILS;
        for (Cohort { wait, tasks, .. }, task) in cohorts.into_iter().zip(oldest) {
            let holder = (task.head.state == State::InLine).then(|| holders.get(&keys::line(&task.spec)));
            let why = match holder.flatten() {
                Some(holder) if needs_own_context(holder) => {
                    let is_affordable = details > 0 && wait >= NOTICEABLE;
                    details -= usize::from(is_affordable);
                    let own = if is_affordable { Some(self.why(&task).await?) } else { None };
                    own.filter(|own| own.cause == WaitCause::Key).unwrap_or_else(|| judge.why(&task, None))
                }
                holder => judge.why(&task, holder),
            };
            let Task { id, spec, .. } = task;
            let position = *positions
                .entry((spec.kind.clone(), spec.tenant.clone(), why.cause))
                .or_insert(blocked.len());
            match blocked.get_mut(position) {
                Some(older) => older.tasks += tasks,
                None => blocked.push(BlockedTasks {
                    kind: spec.kind.into(),
                    tenant: spec.tenant.into(),
                    tasks,
                    oldest: Duration::from_millis(wait),
                    oldest_task: id.into(),
                    why,
                }),
            }
        }
        Ok(blocked)
    }

    /// The tasks that hold the keys for which these wait, by line.
    async fn holders(&self, tasks: &[Task]) -> Result<BTreeMap<Key, Task>> {
        let in_line = tasks.iter().filter(|task| task.head.state == State::InLine);
        let lines: Vec<Key> = in_line.map(|task| keys::line(&task.spec)).collect();
        let lines = self.get(&lines).await?.into_iter().flatten().filter_map(Line::decode);
        let holders = self.tasks(&lines.filter_map(|line| line.last).collect::<Vec<_>>()).await?;
        let holders = holders.into_iter().filter(|task| task.head.holds_key);
        Ok(holders.map(|task| (keys::line(&task.spec), task)).collect())
    }
}

//! Tasks, grouped by their errors.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use ponos_macros::boxed;
use ponos_model::error::{Error, Result};
use ponos_model::map::value::Deadline;
use ponos_pool_model::pool::inspect::error_pattern::{error_pattern, only_without_cause, without_cause};
use ponos_pool_model::pool::keys::{self, Fields, part};
use ponos_pool_model::pool::records::{State, Task};
use ponos_pool_model::pool::wire::Wire;

use crate::pool::Pool;
use crate::pool::shared::Shared;
use crate::pool::shared::filter::TaskFilter;
use crate::pool::shared::scan::{Order, PAGE, Scan};
use crate::pool::shared::states::TaskState;

/// The tasks of one kind and state whose errors are alike.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ErrorGroup {
    /// Their kind.
    pub kind: String,
    /// Their state.
    pub state: TaskState,
    /// The first line of their errors and its cause, with "…" for what varies. A filter takes it as `error_pattern`.
    pub error_pattern: String,
    /// The number of these tasks.
    pub tasks: u64,
    /// The id of the one that has failed last.
    pub latest_task: String,
    /// When that has ended, or was last started.
    pub latest: Option<Deadline>,
}

#[derive(Default)]
struct Groups(BTreeMap<(String, &'static str, String), ErrorGroup>);

impl Groups {
    fn add(&mut self, task: &Task, error: &str, failed_at: u64) {
        let state = TaskState::of(task.head.state);
        let likeness = (task.spec.kind.to_string(), state.as_str(), error_pattern(error));
        let group = self.0.entry(likeness).or_insert_with_key(|(kind, _, pattern)| ErrorGroup {
            kind: kind.clone(),
            state,
            error_pattern: pattern.clone(),
            tasks: 0,
            latest_task: String::new(),
            latest: None,
        });
        group.tasks += 1;
        if Deadline::new(failed_at) >= group.latest {
            group.latest = Deadline::new(failed_at);
            group.latest_task = task.id.to_string();
        }
    }
}

/// A filter takes a pattern without a cause for all causes. So beside groups with one, a group gets a pattern that finds only
/// its own tasks. A part of a pool may have done that already, so two groups can become one.
fn told_apart(groups: Vec<ErrorGroup>) -> Vec<ErrorGroup> {
    let likeness =
        |group: &ErrorGroup, pattern: &str| (group.kind.clone(), group.state.as_str(), pattern.to_owned());
    let with_cause = groups.iter().filter(|group| without_cause(&group.error_pattern) != group.error_pattern);
    let ambiguous: BTreeSet<_> =
        with_cause.map(|group| likeness(group, without_cause(&group.error_pattern))).collect();
    let mut apart = BTreeMap::<_, ErrorGroup>::new();
    for mut group in groups {
        if ambiguous.contains(&likeness(&group, &group.error_pattern)) {
            group.error_pattern = only_without_cause(&group.error_pattern);
        }
        let key = likeness(&group, &group.error_pattern);
        if let Some(other) = apart.remove(&key) {
            let tasks = group.tasks + other.tasks;
            group = ErrorGroup { tasks, ..if other.latest > group.latest { other } else { group } };
        }
        apart.insert(key, group);
    }
    let mut groups: Vec<ErrorGroup> = apart.into_values().collect();
    groups.sort_by_key(|group| Reverse(group.tasks));
    groups
}

impl Shared {
    /// How many dead letters the cursor of `on_dead` should have passed by now.
    pub(super) async fn on_dead_backlog(&self) -> Result<u64> {
        const MAX_LAG_MS: u64 = 60_000;
        let cursor = self.get(&[keys::DEAD_CURSOR.to_vec()]).await?.pop().flatten().and_then(u64::decode);
        let overdue = self.engine.now().saturating_sub(MAX_LAG_MS) * 1_000;
        let Some(cursor) = cursor.filter(|cursor| *cursor < overdue) else { return Ok(0) };
        let entry = |stamp| keys::key(State::Dead as u8).number(stamp);
        Ok(self.count(&entry(cursor + 1), &entry(overdue)).await? as u64)
    }
}

impl Pool {
    /// Groups the tasks that match a filter by their kind, their state and the cause of their error. They are dead, parked or
    /// retrying, or have a step that fails. The largest group is first.
    ///
    /// *Errors*: as [`Pool::find`]. *Cost*: it reads all these tasks with their errors: four round trips for each 250.
    #[boxed]
    pub async fn error_groups(&self, filter: &TaskFilter) -> Result<Vec<ErrorGroup>> {
        let groups = async {
            if let Some(parted) = self.parts() {
                return parted.error_groups(filter).await;
            }
            drop(self.shared.enter()?);
            let filter = TaskFilter { cursor: None, scan: None, ..filter.clone() };
            let states = [State::Dead, State::Parked, State::Retrying];
            let mut scan = Scan::open(self, &filter, &states, Order::OldestFirst).await?;
            let mut groups = Groups::default();
            while let Some(tasks) = scan.next(PAGE).await? {
                for (task, error) in tasks.iter().zip(self.shared.errors(&tasks).await?) {
                    let stamp =
                        if task.head.state == State::Retrying { task.head.fence } else { task.head.at };
                    groups.add(task, &error, stamp / 1_000);
                }
            }
            self.add_failing_steps(&scan.filter, &mut groups).await?;
            Ok(groups.0.into_values().collect())
        };
        groups.await.map(told_apart).map_err(|error: Error| error.at("pool.error_groups", self.name()))
    }

    /// These tasks have an index of their own, because they are few among those that wait.
    async fn add_failing_steps(&self, filter: &TaskFilter, groups: &mut Groups) -> Result<()> {
        let shared = &self.shared;
        let prefix = keys::failing("");
        for entries in shared.entries(&prefix).await?.chunks(PAGE) {
            let ids: Vec<_> = entries.iter().map(|entry| keys::text(&entry[prefix.len()..])).collect();
            let mut tasks = shared.tasks(&ids).await?;
            tasks.retain(|task| filter.allows_state(task.head.state) && filter.matches_id(&task.id));
            let tasks = shared.matching(filter, tasks).await?;
            let keys: Vec<_> = tasks.iter().map(|task| keys::parts(task).then(part::STEP_FAILURE)).collect();
            for (task, stored) in tasks.iter().zip(shared.get(&keys).await?) {
                if let Some(failure) = stored.and_then(|stored| shared.step_failure(task, stored)) {
                    groups.add(task, &String::from_utf8_lossy(&failure.error), failure.at);
                }
            }
        }
        Ok(())
    }
}

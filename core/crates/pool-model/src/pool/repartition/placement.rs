//! The new part of each task. Tasks that are tied together form a group, which has at most one [`Home`].
//!
//! Refusals compare homes and never parts, as those of a running pool do. So they do not depend on the luck of a hash.

use std::collections::BTreeMap;

use super::refusal::Refusal;
use super::source::Source;
use crate::pool::TaskId;
use crate::pool::checkpoint::Checkpoint;
use crate::pool::keys::{self, part};
use crate::pool::parts::{Directory, Home};
use crate::pool::produce::schedule::Schedule;
use crate::pool::records::{self, InBatch, Task};
use crate::pool::store::Store;
use crate::pool::task::{LAST_OF_BATCH, split_id};

/// The index of the new part, for each task of one source.
pub(super) type Placement = BTreeMap<TaskId, usize>;

/// No tie leads from one source to another, so each is placed by itself.
pub(super) fn of_all(sources: &[Source], directory: &Directory) -> Result<Vec<Placement>, Refusal> {
    let mut apart = Vec::new();
    let mut placements = Vec::new();
    for source in sources {
        let mut groups = Groups::new(source, directory);
        for link in source.store.index.iter().filter_map(|entry| source.link(entry)) {
            if link.is_needed && !groups.join(&link.follower.id, &link.awaited.id) {
                apart.push((link.follower.id.clone(), link.awaited.id.clone()));
            }
        }
        groups.join_batches();
        groups.join_children(source);
        placements.push(groups.place(source, directory));
    }
    if apart.is_empty() || directory.count() == 1 { Ok(placements) } else { Err(Refusal::Apart(apart)) }
}

/// The new part of the schedule with this key. It has the home of its tasks.
pub(super) fn of_schedule(source: &Source, directory: &Directory, key: &[u8]) -> usize {
    let (name, tenant) = keys::name_and_tenant(key).unwrap_or_default();
    let schedule = source.store.record(key).and_then(|record| Schedule::decode(&name, &record));
    let home = schedule.as_ref().and_then(|schedule| directory.home_of(&schedule.template.spec));
    home.map_or_else(|| directory.part_of_name(&tenant, &name), |home| directory.part(home))
}

/// What the ids of a batch have in common.
fn batch_of(task: &Task) -> Option<&str> {
    let (batch, _position) = task.id.rsplit_once('-').filter(|_| task.spec.batch != InBatch::No)?;
    Some(batch)
}

/// An own id is a home too, because a repeated call has to meet its task. The last task of a batch goes by the others.
fn home<'a>(directory: &Directory, task: &'a Task) -> Option<Home<'a>> {
    let is_last = task.spec.batch != InBatch::No && task.id.ends_with(LAST_OF_BATCH);
    let has_own_id = task.has_own_id() && !is_last;
    let own_id = has_own_id.then(|| split_id(batch_of(task).unwrap_or(&task.id)).1);
    directory.home_of(&task.spec).or_else(|| directory.home(&task.spec.tenant, own_id))
}

/// Disjoint sets of tasks (union-find).
struct Groups<'a> {
    /// Sorted by id. The other lists have the same positions.
    tasks: Vec<&'a Task>,
    /// Each leads towards the root of its group.
    leaders: Vec<usize>,
    /// At a root, the home of its group.
    homes: Vec<Option<Home<'a>>>,
}

impl<'a> Groups<'a> {
    fn new(source: &'a Source, directory: &Directory) -> Self {
        let tasks: Vec<_> = source.tasks.values().collect();
        Self {
            leaders: (0..tasks.len()).collect(),
            homes: tasks.iter().map(|task| home(directory, task)).collect(),
            tasks,
        }
    }

    fn root(&mut self, mut position: usize) -> usize {
        while self.leaders[position] != position {
            self.leaders[position] = self.leaders[self.leaders[position]];
            position = self.leaders[position];
        }
        position
    }

    fn root_of(&mut self, id: &str) -> Option<usize> {
        let position = self.tasks.binary_search_by_key(&id, |task| &*task.id).ok()?;
        Some(self.root(position))
    }

    /// Joins the groups of two tasks, unless one is gone or their homes differ. Returns whether they are one group now.
    fn join(&mut self, first: &str, second: &str) -> bool {
        let Some((first, second)) = self.root_of(first).zip(self.root_of(second)) else { return false };
        if self.homes[first].zip(self.homes[second]).is_some_and(|(one, other)| one != other) {
            return false;
        }
        self.homes[first] = self.homes[first].or(self.homes[second]);
        self.leaders[second] = first;
        true
    }

    /// A dead letter that is resumed joins its batch again. A batch without a last task has no ties, and is spread.
    fn join_batches(&mut self) {
        for task in self.tasks.clone() {
            if let Some(batch) = batch_of(task) {
                self.join(&format!("{batch}-{LAST_OF_BATCH}"), &task.id);
            }
        }
    }

    /// A retry of a parent also resumes its children that have ended.
    fn join_children(&mut self, source: &Source) {
        for key in &source.store.index {
            if let Some((parent, name)) = source.owner_of(key)
                && name.starts_with(part::CHECKPOINT)
                && let Some(checkpoint) = source.store.record::<Checkpoint>(key)
            {
                self.join(&parent.id, &checkpoint.child);
            }
        }
    }

    fn place(mut self, source: &Source, directory: &Directory) -> Placement {
        // A schedule looks for its last task in its own part, to see whether two would overlap.
        let mut scheduled = BTreeMap::new();
        for key in source.store.range(keys::SCHEDULES, keys::SCHEDULES, usize::MAX) {
            let schedule: records::Schedule = source.store.record(&key).unwrap_or_default();
            scheduled.extend(
                self.root_of(&schedule.last).map(|root| (root, of_schedule(source, directory, &key))),
            );
        }
        let mut placement = Placement::new();
        for position in 0..self.tasks.len() {
            let root = self.root(position);
            let fixed =
                self.homes[root].map(|home| directory.part(home)).or_else(|| scheduled.get(&root).copied());
            let index = fixed.unwrap_or_else(|| likeliest_part(directory, self.tasks[root]));
            placement.insert(self.tasks[position].id.clone(), index);
        }
        placement
    }
}

/// The part in which a search or a repeated call looks first.
fn likeliest_part(directory: &Directory, task: &Task) -> usize {
    let id = if task.spec.alias.is_empty() { &task.id } else { &task.spec.alias };
    let own_batch = batch_of(task).filter(|_| task.has_own_id());
    directory.part_of_id(own_batch.unwrap_or(id)).0
}

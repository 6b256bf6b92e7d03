//! The census of a pool: every task that is due, in cohorts that wait for the same reason, and every run.
//!
//! Of a ready queue it reads the size and the first tasks. Tasks that wait for their key, for other tasks or for a timer are read one
//! by one, up to a budget. What the budget leaves out is counted as unexamined.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use futures_util::future::try_join_all;
use ponos_macros::boxed;
use ponos_model::error::Result;
use ponos_pool_model::pool::TaskId;
use ponos_pool_model::pool::activity::Notes;
use ponos_pool_model::pool::inspect::load::{Holders, Judged};
use ponos_pool_model::pool::inspect::oldest::OldestSearch;
use ponos_pool_model::pool::inspect::why::WaitContext;
use ponos_pool_model::pool::keys::{self, Class, Fields, Key};
use ponos_pool_model::pool::records::{Queue, State, Task};
use ponos_pool_model::pool::task::is_shadow;
use ponos_pool_model::pool::wire::Wire;
use smol_str::SmolStr;

use crate::pool::shared::Shared;
use crate::pool::shared::reads::PAGE;

/// How many tasks of one state a census reads one by one.
const BUDGET: usize = 20_000;

/// The fewest entries that a step through the ready queues reads.
const STEP: usize = 2;

/// It reads the first tasks of this many queues together.
const FRONTS_PER_READ: usize = 16;

/// How many such searches run side by side.
const SEARCHES: usize = 32;

/// For this long after a write of release 0.2.0, ready tasks may have priorities that are not listed.
const UNLISTED: u64 = 86_400_000;

/// The states beside `Ready` in which a task can be due.
const DUE: [State; 6] =
    [State::InLine, State::Held, State::Blocked, State::Delayed, State::Retrying, State::Waiting];

/// Tasks of one kind and tenant that wait for the same reason.
pub(crate) struct Cohort {
    /// The one that has waited longest.
    pub(crate) oldest: Task,
    /// The wait of that task.
    pub(crate) wait: u64,
    pub(crate) tasks: u64,
}

/// The result of a census.
#[derive(Default)]
pub(crate) struct Census {
    /// The workers, the notes and the load.
    pub(crate) context: WaitContext,
    pub(crate) cohorts: Vec<Cohort>,
    /// The runs of each kind.
    pub(crate) runs: BTreeMap<SmolStr, Holders>,
    /// How many tasks it would have had to read beyond its budget.
    pub(crate) unexamined: u64,
}

/// The tasks of a state that were read, and how many were not.
#[derive(Default)]
struct Read {
    tasks: Vec<Task>,
    unread: u64,
}

/// Adds tasks to the cohorts that they belong to.
fn gather(tasks: impl Iterator<Item = (Task, u64)>) -> impl Iterator<Item = Cohort> {
    let mut cohorts = BTreeMap::new();
    for (task, wait) in tasks {
        let Task { head, spec, .. } = &task;
        let key_limit = keys::key_limit_of(&task).filter(|_| head.state == State::Held);
        let likeness =
            (head.state as u8, spec.kind.clone(), spec.version, spec.tenant.clone(), head.worker, key_limit);
        match cohorts.entry(likeness) {
            Entry::Vacant(entry) => drop(entry.insert(Cohort { oldest: task, wait, tasks: 1 })),
            Entry::Occupied(entry) => {
                let cohort = entry.into_mut();
                cohort.tasks += 1;
                if wait > cohort.wait {
                    cohort.oldest = task;
                    cohort.wait = wait;
                }
            }
        }
    }
    cohorts.into_values()
}

impl Shared {
    pub(super) async fn notes(&self) -> Result<Notes> {
        Ok(self
            .get(&[keys::NOTES.to_vec()])
            .await?
            .pop()
            .flatten()
            .and_then(Notes::decode)
            .unwrap_or_default())
    }

    /// What is the same for all tasks, but for the load.
    pub(super) async fn surroundings(&self) -> Result<WaitContext> {
        let oldest = self.oldest_living_beat();
        let (members, mut notes) = tokio::try_join!(biased; self.members(), self.notes())?;
        let (workers, silent): (Vec<_>, _) = members.into_iter().partition(|worker| worker.beat >= oldest);
        let now = self.engine.now();
        let activities = workers.iter().filter_map(|worker| worker.member.activity.as_ref());
        notes.learn(activities.flat_map(|activity| &activity.kinds), now);
        Ok(WaitContext { now, workers, silent, notes, ..WaitContext::default() })
    }

    #[boxed]
    pub(crate) async fn census(&self) -> Result<Census> {
        let others = try_join_all(DUE.map(|state| self.read_state(state)));
        let (mut census, (ready, unread), others, expired) = tokio::try_join!(biased; self.census_of_runs(), self.ready_queues(), others, self.expired_tasks())?;
        let now = self.engine.now();
        census.unexamined += unread + others.iter().map(|read| read.unread).sum::<u64>();
        census.cohorts.extend(ready);
        // A task that follows others is not due yet.
        let wait = |task: &Task| if task.head.state == State::Blocked { Some(0) } else { task.waited(now) };
        let tasks = others.into_iter().flat_map(|read| read.tasks).chain(expired);
        census.cohorts.extend(gather(tasks.filter_map(|task| wait(&task).map(|wait| (task, wait)))));
        Ok(census)
    }

    /// The tasks that wait for a later time, although their deadline has passed. Only a worker can end them, or run their compensation.
    async fn expired_tasks(&self) -> Result<Vec<Task>> {
        let now = self.engine.now();
        // Workers fire timers at once, so more than a few are due only while none runs.
        let mut timers = self.range(keys::TIMERS, keys::TIMERS, STEP).await?;
        if timers.len() == STEP && keys::split(keys::TIMERS, &timers[STEP - 1]).0 <= now {
            timers = self.range(keys::TIMERS, keys::TIMERS, PAGE).await?;
        }
        let expired = timers.iter().filter_map(|entry| match keys::split(keys::TIMERS, entry) {
            (at, [timer, id @ ..]) if at <= now && *timer == keys::Timer::Deadline as u8 => {
                Some(keys::text(id))
            }
            _ => None,
        });
        let mut tasks = self.tasks(&expired.collect::<Vec<_>>()).await?;
        tasks.retain(|task| task.head.state.is_timed() && task.head.at > now);
        Ok(tasks.into_iter().map(Task::due_by_deadline).collect())
    }

    /// A census of the running tasks alone. Those of dead workers are its cohorts: nobody takes over from the last workers that die.
    #[boxed]
    pub(super) async fn census_of_runs(&self) -> Result<Census> {
        // The workers are read last, so that one which has just joined is among them.
        let running = self.read_state(State::Running).await?;
        let mut census =
            Census { context: self.surroundings().await?, unexamined: running.unread, ..Census::default() };
        let mut orphans = Vec::new();
        for task in running.tasks {
            let context = &census.context;
            let Some(worker) = context.worker(task.head.worker) else {
                orphans.extend((!is_shadow(&task.id)).then_some(task));
                continue;
            };
            let run = Judged::new(&task, &worker.member, &context.notes, context.now);
            census.context.load.add(&task, &run);
            if !task.is_resident() && !is_shadow(&task.id) {
                census.runs.entry(task.spec.kind).or_default().add(&run);
            }
        }
        if !orphans.is_empty() {
            census.cohorts.extend(self.orphans(orphans).await?);
        }
        Ok(census)
    }

    /// They have waited since the last heartbeat of their worker. A worker that has left meanwhile has given its tasks back.
    async fn orphans(&self, tasks: Vec<Task>) -> Result<Vec<Cohort>> {
        let beats: BTreeMap<_, _> = self.read(|| self.link.heartbeats()).await?.into_iter().collect();
        let mut current = self.tasks(&tasks.iter().map(|task| task.id.clone()).collect::<Vec<_>>()).await?;
        current.retain(|task| tasks.contains(task));
        let now = self.engine.now();
        let with_wait = |task: Task| {
            let since = task.head.at.max(beats.get(&task.head.worker).copied().unwrap_or(0));
            (task, now.saturating_sub(since))
        };
        Ok(gather(current.into_iter().map(with_wait)).collect())
    }

    /// Reads the tasks of a state; of a timed one, those that are due. A long line takes at most half of the budget, so it hides no other.
    #[boxed]
    async fn read_state(&self, state: State) -> Result<Read> {
        let prefix = vec![state as u8];
        let end =
            if state.is_timed() { prefix.clone().number(self.engine.now()) } else { vec![state as u8 + 1] };
        let has_lines = matches!(state, State::InLine | State::Held | State::Running);
        let mut read = Read::default();
        let mut from = prefix.clone();
        let mut spent = 0;
        while from < end {
            if spent >= BUDGET {
                read.unread += self.count(&from, &end).await? as u64;
                break;
            }
            // Most pools have nothing due in most states, but many tasks that are not due.
            let limit = if spent == 0 && state.is_timed() { STEP } else { PAGE };
            let mut entries = self.range(&prefix, &from, limit).await?;
            entries.retain(|entry| *entry < end);
            read.tasks.extend(self.tasks_at(&entries).await?);
            let Some(last) = entries.get(limit - 1) else { break };
            spent += limit;
            from = last.clone().then([0]);
            if has_lines && spent >= BUDGET / 2 && keys::queue_of(&entries[0]) == keys::queue_of(last) {
                let behind = keys::queue_of(last).to_vec().then(keys::LAST);
                read.unread += self.count(&from, &behind).await? as u64;
                from = behind;
            }
        }
        Ok(read)
    }

    /// The tasks of these entries that are still in their state.
    async fn tasks_at(&self, entries: &[Key]) -> Result<Vec<Task>> {
        let ids: Vec<TaskId> = entries.iter().filter_map(|entry| keys::task_of(entry)).collect();
        let mut tasks = self.tasks(&ids).await?;
        tasks.retain(|task| entries.first().is_some_and(|entry| entry[0] == task.head.state as u8));
        Ok(tasks)
    }

    /// The first entry of each ready queue, and the tasks of those.
    async fn fronts(&self) -> Result<(Vec<Key>, Vec<Task>)> {
        let mut fronts: Vec<Key> = Vec::new();
        let mut tasks = Vec::new();
        let mut looked_up = 0;
        let mut from = Key::new();
        let mut limit = STEP;
        loop {
            let entries = self.range(&[State::Ready as u8], &from, limit).await?;
            let is_last = entries.len() < limit;
            let before = fronts.len();
            for entry in entries {
                if fronts.last().is_none_or(|front| !entry.starts_with(keys::queue_of(front))) {
                    fronts.push(entry);
                }
            }
            // A task that starts before it is read costs a search of its queue.
            let has_many = fronts.len() - looked_up >= FRONTS_PER_READ;
            if has_many || (is_last && looked_up < fronts.len()) {
                tasks.extend(self.tasks_at(&fronts[looked_up..]).await?);
                looked_up = fronts.len();
            }
            let Some(last) = fronts.last().filter(|_| !is_last) else { return Ok((fronts, tasks)) };
            from = keys::queue_of(last).to_vec().then(keys::LAST);
            // Short queues are read many at once, and long ones are skipped. A whole page now and then shows which they are.
            limit = match fronts.len() - before {
                _ if has_many => PAGE,
                2.. => (limit * 4).min(PAGE),
                _ => STEP,
            };
        }
    }

    /// A cohort for each ready queue, and how many tasks may be older than the oldest that was found.
    #[boxed]
    async fn ready_queues(&self) -> Result<(Vec<Cohort>, u64)> {
        let (fronts, firsts) = self.fronts().await?;
        if fronts.is_empty() {
            return Ok((Vec::new(), 0));
        }
        let queues: Vec<Key> = fronts.iter().map(|front| keys::queue_of(front).to_vec()).collect();
        let (records, priorities) = tokio::try_join!(biased; self.get(&queues), self.priorities())?;
        let mut firsts: BTreeMap<Key, Task> =
            firsts.into_iter().map(|task| (keys::entry(&task), task)).collect();
        let share = (BUDGET / fronts.len()).max(STEP);
        let mut searches = Vec::new();
        for (front, record) in fronts.into_iter().zip(records) {
            let Some((queue, class)) = record.and_then(Queue::decode).zip(Class::parse(&front[1..])) else {
                continue;
            };
            let mut search = OldestSearch::new(priorities.of(&class.kind));
            firsts.remove(&front).into_iter().for_each(|first| search.see(first));
            searches.push(self.finish_search(search, front, queue.size, share));
        }
        let mut cohorts = Vec::new();
        let mut unread = 0;
        while !searches.is_empty() {
            let some = searches.split_off(searches.len().saturating_sub(SEARCHES));
            for (cohort, left_out) in try_join_all(some).await? {
                cohorts.extend(cohort);
                unread += left_out;
            }
        }
        Ok((cohorts, unread))
    }

    /// Reads on behind the entry `last` until the oldest task of its queue is known, or `budget` tasks were read.
    async fn finish_search(
        &self,
        mut search: OldestSearch,
        mut last: Key,
        size: u64,
        budget: usize,
    ) -> Result<(Option<Cohort>, u64)> {
        let queue = keys::queue_of(&last).to_vec();
        let mut spent = 1;
        let mut has_more = size > 1 || search.oldest.is_none();
        while has_more && !search.is_complete() && (spent < budget || search.oldest.is_none()) {
            let limit = (spent * 8).min(PAGE);
            let mut entries = self.range(&queue, &last.clone().then([0]), limit).await?;
            self.tasks_at(&entries).await?.into_iter().for_each(|task| search.see(task));
            spent += entries.len();
            has_more = entries.len() == limit;
            last = entries.pop().unwrap_or_default();
        }
        let unread = if has_more && !search.is_complete() { size.saturating_sub(spent as u64) } else { 0 };
        let now = self.engine.now();
        let cohort = |oldest: Task| Cohort { wait: oldest.waited(now).unwrap_or(0), oldest, tasks: size };
        Ok((search.oldest.map(cohort), unread))
    }

    async fn priorities(&self) -> Result<Priorities> {
        let (pool, entries) = tokio::try_join!(biased; self.overview(None), self.entries(keys::PRIORITIES))?;
        let old_write = pool.extension.old_write;
        let are_listed = !pool.has_old_write && (old_write == 0 || old_write + UNLISTED < self.engine.now());
        let mut by_kind = BTreeMap::<_, Vec<u8>>::new();
        for entry in &entries {
            if let [_, priority, kind @ ..] = &entry[..] {
                by_kind.entry(keys::text(kind)).or_default().push(*priority);
            }
        }
        Ok(Priorities { by_kind, are_listed })
    }
}

/// The priorities above 0 that each kind has had.
struct Priorities {
    by_kind: BTreeMap<SmolStr, Vec<u8>>,
    are_listed: bool,
}

impl Priorities {
    fn of(&self, kind: &str) -> Vec<u8> {
        if !self.are_listed {
            return (0..=u8::MAX).collect();
        }
        self.by_kind.get(kind).into_iter().flatten().copied().chain([0]).collect()
    }
}

//! New tasks: their ids, unique names and predecessors.

use bytes::Bytes;

use super::super::TaskId;
use super::super::command::{Add, OnTaken};
use super::super::keys::{self, Fields, Timer, part};
use super::super::records::{Cause, Head, Hold, Holder, InBatch, Routing, Spec, State, Task};
use super::super::task::DEFAULT_GROUP;
use super::super::wire::Wire;
use super::{CONFLICT, DONE, FENCED, Machine, NOT_FOUND, PAGE, Reply, limits};

impl Machine<'_> {
    pub(super) fn add(&mut self, add: &Add, is_limited: bool) -> Reply {
        let Some(template) = self.template(&add.spec, add.deadline) else { return Reply::Unreadable(0) };
        if let Some(reply) = self.check(add, &template, is_limited) {
            return reply;
        }
        for (id, body) in &add.tasks {
            let task = self.create(&template, id, body);
            self.take_names(&task, add.until);
            self.follow(task, &add.after, add.due);
        }
        if let Some(template) = self.template(&add.last_spec, 0) {
            let last = self.create(&template, &add.last, &add.last_body);
            let batch: Vec<TaskId> = add.tasks.iter().map(|(id, _)| id.clone()).collect();
            self.follow(last, &batch, 0);
        }
        DONE
    }

    /// What all new tasks with a spec have in common.
    fn template(&self, encoded: &Bytes, deadline: u64) -> Option<Task> {
        let spec = Spec::decode(encoded.clone())?;
        let group = self.get(&keys::assignment(&*spec.tenant));
        let head = Head {
            deadline,
            counts_for_key: spec.routing != Routing::Shared
                && self.bounds(&keys::key_limit(&*spec.key)).is_some(),
            counts_for_pool: self.bounds(keys::POOL).is_some(),
            group: group.map_or_else(|| DEFAULT_GROUP.into(), |group| keys::text(&group)),
            spec: encoded.clone(),
            ..Head::default()
        };
        Some(Task { id: TaskId::default(), head, spec })
    }

    /// The reply to a request that adds no new task.
    fn check(&mut self, add: &Add, template: &Task, is_limited: bool) -> Option<Reply> {
        if !add.parent.id.is_empty() && self.claimed(&add.parent, State::Running).is_none() {
            return Some(FENCED);
        }
        for id in add.tasks.iter().map(|(id, _)| id).chain(Some(&add.last).filter(|id| !id.is_empty())) {
            if self.get(&keys::head(&**id)).is_some() {
                // The ids of a batch are made from its own, so a single task may have one of them by chance.
                let is_single = |task: &Task| task.spec.batch == InBatch::No;
                let is_other = self.task(&**id).is_some_and(|task| is_single(&task) != is_single(template));
                return Some(if is_other { CONFLICT } else { DONE });
            }
            if self.header.has_aliases
                && let Some(old) = self.get(&keys::alias(&**id))
            {
                return Some(Reply::Existing(keys::text(&old)));
            }
        }
        if add.on_taken != OnTaken::Refuse
            && let Some(reply) = self.repeated(&add.token)
        {
            return Some(reply);
        }
        if add.after.iter().any(|id| self.task(&**id).is_none()) {
            return Some(NOT_FOUND);
        }
        if let Some(holder) = self.name_holder(template) {
            return Some(self.replace(add, &holder));
        }
        let is_full = |name: &keys::Key| {
            self.bounds(name)
                .is_some_and(|bounds| self.account(name).waiting + add.tasks.len() as u64 > bounds.waiting)
        };
        limits::names(template)
            .into_iter()
            .filter(|_| is_limited)
            .find(is_full)
            .map(|name| Reply::Limited(name.into()))
    }

    /// The task that has this task's unique name, or that is the resident of its key.
    pub(super) fn name_holder(&self, task: &Task) -> Option<TaskId> {
        let spec = &task.spec;
        if task.is_resident() {
            let id = self.get(&keys::of_tenant(keys::RESIDENTS, &spec.key, &spec.tenant))?;
            return self.task(id).map(|resident| resident.id);
        }
        let Holder { until, id } = self.record(&keys::unique(spec)).filter(|_| spec.hold != Hold::None)?;
        let holds = |holder: Task| match holder.spec.hold {
            Hold::Start => holder.is_fresh(),
            Hold::End => !holder.head.state.has_ended(),
            Hold::None | Hold::Time => false,
        };
        (until > self.now || (until == 0 && self.task(&*id).is_some_and(holds))).then_some(id)
    }

    /// Gives a task its unique name, or makes it the resident of its key.
    pub(super) fn take_names(&mut self, task: &Task, until: u64) {
        let spec = &task.spec;
        if task.is_resident() {
            let id = Bytes::copy_from_slice(task.id.as_bytes());
            self.put_listed(keys::of_tenant(keys::RESIDENTS, &spec.key, &spec.tenant), id);
        } else if spec.hold != Hold::None {
            self.put(&keys::unique(spec), Holder { until, id: task.id.clone() }.encode());
            if until > 0 {
                self.set_timer(until, Timer::Name, keys::unique(spec));
            }
        }
    }

    /// Merges a request into the task that has its unique name.
    fn replace(&mut self, add: &Add, holder: &str) -> Reply {
        let task = self.task(holder).filter(|task| task.is_fresh() && add.on_taken != OnTaken::Refuse);
        let (Some(mut task), Some((_, body))) = (task, add.tasks.first()) else { return CONFLICT };
        let reply = self.note(&add.token, &task);
        self.put_body(&mut task, body);
        let due = add.due.min(task.head.order / 1_000 + add.span);
        if add.on_taken == OnTaken::Replace {
            self.save(&task);
        } else if task.head.state == State::Blocked {
            self.set_state(&mut task, State::Blocked, due, 0);
        } else {
            self.activate(task, due, State::Delayed);
        }
        reply
    }

    pub(super) fn put_body(&mut self, task: &mut Task, body: &Bytes) {
        task.head.size = body.len() as u32;
        self.put(&keys::body(&*task.id), body.clone());
    }

    fn create(&mut self, template: &Task, id: &TaskId, body: &Bytes) -> Task {
        let mut task = Task { id: id.clone(), ..template.clone() };
        task.head.order = self.stamp();
        self.put_body(&mut task, body);
        self.watch_deadline(&task);
        task
    }

    pub(super) fn watch_deadline(&mut self, task: &Task) {
        if task.head.deadline > 0 {
            self.set_timer(task.head.deadline, Timer::Deadline, &*task.id);
        }
    }

    /// Stores a new task, behind those of its predecessors that have not ended.
    pub(super) fn follow(&mut self, mut task: Task, after: &[TaskId], due: u64) {
        for (position, id) in (0..).zip(after) {
            let Some(mut before) = self.task(&**id) else { continue };
            match before.head.state {
                State::Done => self.copy_result(&before, &mut task, position),
                State::Dead | State::Cancelled if task.spec.ends_batch() => task.head.failed += 1,
                State::Cancelled => return self.end(task, State::Cancelled, Cause::Predecessor),
                _ => {
                    let prefix = keys::followers(id).then([u8::from(!task.spec.ends_batch())]);
                    self.store.insert(prefix.number(position).number(task.head.order).then(&*task.id));
                    task.head.pending += 1;
                    before.head.has_followers = true;
                    self.save(&before);
                }
            }
        }
        self.unblock(task, due);
    }

    fn unblock(&mut self, mut task: Task, due: u64) {
        if task.head.pending > 0 {
            self.set_state(&mut task, State::Blocked, due, 0);
        } else {
            self.activate(task, due, State::Delayed);
        }
    }

    /// A follower gets its own copy of a result, because it may start long after its predecessor was dropped.
    fn copy_result(&mut self, before: &Task, task: &mut Task, position: u64) {
        let result = self.get(&keys::body(&*before.id)).unwrap_or_default();
        self.put_part(task, part::INPUT.to_vec().number(position), result);
    }

    /// Tells some followers that a task has ended; returns whether none is left to tell. Those of a dead letter go on waiting,
    /// because it can be resumed, unless it is being dropped.
    pub(super) fn settle(&mut self, before: &mut Task, is_dropped: bool) -> bool {
        let (state, all) = (before.head.state, keys::followers(&before.id));
        let stays = state == State::Dead && !is_dropped;
        let entries = self.page(&all.clone().then(if stays { &[0][..] } else { &[] }), PAGE);
        for entry in &entries {
            self.store.remove(entry);
            let (position, rest) = keys::split(&all.clone().then([0]), entry);
            let (order, id) = keys::split(b"", rest);
            let task =
                self.task(id).filter(|task| (task.head.state, task.head.order) == (State::Blocked, order));
            let Some(mut task) = task else { continue };
            if state == State::Done {
                self.copy_result(before, &mut task, position);
            } else if task.spec.ends_batch() {
                task.head.failed += 1;
            } else {
                self.end(task, State::Cancelled, Cause::Predecessor);
                continue;
            }
            task.head.pending = task.head.pending.saturating_sub(1);
            let due = task.head.at;
            self.unblock(task, due);
        }
        if entries.len() < PAGE && !stays {
            before.head.has_followers = false;
            self.save(before);
            if before.head.discards {
                self.delete(&keys::body(&*before.id));
            }
        }
        entries.len() < PAGE
    }
}

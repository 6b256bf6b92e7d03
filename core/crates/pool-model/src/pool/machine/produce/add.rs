//! New tasks, and the checks that may refuse them.

use bytes::Bytes;

use crate::pool::TaskId;
use crate::pool::command::{Add, OnTaken};
use crate::pool::keys::{self, Timer, part};
use crate::pool::machine::{CONFLICT, DONE, FENCED, FORMAT, Machine, NOT_FOUND, Reply};
use crate::pool::records::{Cause, Head, InBatch, KeyLimit, Routing, Spec, State, Task};
use crate::pool::wire::Wire;

impl Machine<'_> {
    pub(crate) fn add(&mut self, add: &Add, is_limited: bool) -> Reply {
        let Some(template) = self.template(&add.spec, add.deadline) else { return Reply::Unreadable(0) };
        if let Some(reply) = self.check(add, &template, is_limited) {
            return reply;
        }
        for (id, body) in &add.tasks {
            let task = self.create(&template, id, body);
            self.supersede(&task);
            self.take_names(&task, add.until);
            self.follow(task, &add.after, add.due);
        }
        if let Some(template) = self.template(&add.last_spec, add.last_deadline) {
            let last = self.create(&template, &add.last, &add.last_body);
            let batch: Vec<TaskId> = add.tasks.iter().map(|(id, _)| id.clone()).collect();
            self.follow(last, &batch, add.last_due);
        }
        DONE
    }

    /// See [`admit`](crate::pool::machine::admit).
    pub(crate) fn admit_committed(&mut self, add: &Add) -> Reply {
        if self.header.format == 0 || self.header.migrating {
            return Reply::Closed(());
        }
        let reason = match self.add(add, false) {
            Reply::Conflict(()) => "it was not added, because another task has its unique name",
            Reply::NotFound(()) => "it was not added, because a task that it comes after is unknown",
            reply => return reply,
        };
        let is_id_taken = add.tasks.iter().any(|(id, _)| self.get(&keys::head(&**id)).is_some());
        let Some(template) = self.template(&add.spec, 0).filter(|_| !is_id_taken) else { return CONFLICT };
        for (id, body) in &add.tasks {
            let mut task = self.create(&template, id, body);
            self.put_part(&mut task, part::ERROR, Bytes::from_static(reason.as_bytes()));
            self.end(task, State::Dead, Cause::Failed);
        }
        DONE
    }

    /// What all new tasks with a spec have in common.
    fn template(&self, encoded: &Bytes, deadline: u64) -> Option<Task> {
        let spec = Spec::decode(encoded.clone())?;
        let head = Head {
            deadline,
            key_limit: self.key_limit(&spec),
            counts_for_pool: self.bounds(keys::POOL).is_some(),
            group: self.group_of(&spec.tenant),
            spec: encoded.clone(),
            ..Head::default()
        };
        Some(Task { id: TaskId::default(), head, spec })
    }

    fn key_limit(&self, spec: &Spec) -> KeyLimit {
        if spec.routing == Routing::Shared {
            KeyLimit::None
        } else if self.header.format == FORMAT
            && self.bounds(&keys::tenant_key_limit(&spec.tenant, &spec.key)).is_some()
        {
            KeyLimit::OfTenant
        } else if self.bounds(&keys::key_limit(&*spec.key)).is_some() {
            KeyLimit::Shared
        } else {
            KeyLimit::None
        }
    }

    /// The reply to a request of which a task exists. It is a repeat only if it asks for the same sort of tasks.
    fn repeat(&self, add: &Add, template: &Task, id: &TaskId) -> Reply {
        // The ids of a batch are made from its own, so a single task may have one of them by chance.
        let sort = |task: &Task| (task.spec.batch == InBatch::No, task.is_resident());
        let is_same = |task: Task| match task.batch_fingerprint() {
            _ if sort(&task) != sort(template) => false,
            Some(fingerprint) => template.batch_fingerprint() == Some(fingerprint),
            // Release 0.2.0 has stored no fingerprint.
            None => {
                task.spec.kind == template.spec.kind
                    && add.tasks.last().is_none_or(|(id, _)| self.get(&keys::head(&**id)).is_some())
            }
        };
        if !template.has_own_id() || self.task(&**id).is_none_or(is_same) {
            Reply::Existing(id.clone())
        } else {
            CONFLICT
        }
    }

    /// The reply to a request that adds no new task.
    fn check(&mut self, add: &Add, template: &Task, is_limited: bool) -> Option<Reply> {
        if !add.parent.id.is_empty() && self.claimed(&add.parent, State::Running).is_none() {
            return Some(FENCED);
        }
        for id in add.tasks.iter().map(|(id, _)| id).chain(Some(&add.last).filter(|id| !id.is_empty())) {
            if self.get(&keys::head(&**id)).is_some() {
                return Some(self.repeat(add, template, id));
            }
            if self.header.has_aliases
                && let Some(old) = self.get(&keys::alias(&**id))
            {
                return Some(Reply::Existing(keys::text(&old)));
            }
        }
        if add.on_taken != OnTaken::Refuse
            && let Some(reply) = self.repeated(&add.token).or_else(|| self.merged_before(add))
        {
            return Some(reply);
        }
        if add.after.iter().any(|id| self.task(&**id).is_none()) {
            return Some(NOT_FOUND);
        }
        if let Some(holder) = self.name_holder(template) {
            return Some(self.replace(add, template, &holder));
        }
        let is_full = |name: &keys::Key| {
            self.bounds(name)
                .is_some_and(|bounds| self.account(name).waiting + add.tasks.len() as u64 > bounds.waiting)
        };
        keys::limits_of(template)
            .into_iter()
            .filter(|_| is_limited)
            .find(is_full)
            .map(|name| Reply::Limited(name.into()))
    }

    pub(crate) fn put_body(&mut self, task: &mut Task, body: &Bytes) {
        task.head.size = body.len() as u32;
        self.put(&keys::body(&*task.id), body.clone());
    }

    fn create(&mut self, template: &Task, id: &TaskId, body: &Bytes) -> Task {
        let mut task = Task { id: id.clone(), ..template.clone() };
        task.head.order = self.stamp();
        self.put_body(&mut task, body);
        self.watch_deadline(&task);
        if let Some(entry) = keys::own_id_entry(&task) {
            self.store.insert(entry);
        }
        task
    }

    pub(crate) fn watch_deadline(&mut self, task: &Task) {
        if task.head.deadline > 0 {
            self.set_timer(task.head.deadline, Timer::Deadline, &*task.id);
        }
    }
}

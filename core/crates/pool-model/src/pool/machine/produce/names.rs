//! Unique names, and tasks that replace each other under one name.

use bytes::Bytes;

use crate::pool::command::{Add, OnTaken};
use crate::pool::constants::MERGED_ID_RETENTION_MS;
use crate::pool::keys::{self, Timer};
use crate::pool::machine::{CONFLICT, Machine, Reply};
use crate::pool::records::{Cause, Hold, Holder, Spec, State, Task};
use crate::pool::wire::Wire;
use crate::pool::{NEVER, TaskId};

impl Machine<'_> {
    /// The task that has this task's unique name, or that is the resident of its key.
    pub(crate) fn name_holder(&self, task: &Task) -> Option<TaskId> {
        let spec = &task.spec;
        if task.is_resident() {
            let id = self.get(&keys::of_tenant(keys::RESIDENTS, &spec.key, &spec.tenant))?;
            return self.task(id).map(|resident| resident.id);
        }
        if spec.hold == Hold::None {
            return None;
        }
        self.holder_of(spec).or_else(|| {
            // A task of this kind may have the name in its other form. Release 0.2.0 binds none.
            let mut other = spec.clone();
            match spec.bound_name() {
                Some(name) => other.unique = name.into(),
                None => other.bind_name_to_kind(),
            }
            let id = self.holder_of(&other)?;
            self.task(&*id).filter(|holder| holder.spec.kind == spec.kind).map(|holder| holder.id)
        })
    }

    fn holder_of(&self, spec: &Spec) -> Option<TaskId> {
        let Holder { until, id } = self.record(&keys::unique(spec))?;
        let holds = |holder: Task| holder.holds_name();
        (until > self.now || (until == 0 && self.task(&*id).is_some_and(holds))).then_some(id)
    }

    /// Gives a task its unique name, or makes it the resident of its key.
    pub(crate) fn take_names(&mut self, task: &Task, until: u64) {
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

    /// Whether a later task has replaced this one after its start. Then its retry is needless, and would keep that one waiting.
    pub(crate) fn is_superseded(&self, task: &Task) -> bool {
        !task.head.has_followers && self.is_outdated(task)
    }

    /// Cancels the task that had this task's name before, if it waits for a retry.
    pub(crate) fn supersede(&mut self, task: &Task) {
        let holder = task.spec.bound_name().and_then(|_| self.record::<Holder>(&keys::unique(&task.spec)));
        let Some(earlier) = holder.and_then(|holder| self.task(&*holder.id)) else { return };
        if earlier.is_between_runs() && !earlier.head.has_followers {
            self.end(earlier, State::Cancelled, Cause::Failed);
        }
    }

    /// Merges a request into the task that has its unique name. That one gets the payload with all its options.
    pub(crate) fn replace(&mut self, add: &Add, template: &Task, holder: &str) -> Reply {
        let task = self.task(holder).filter(|task| task.is_fresh() && add.on_taken != OnTaken::Refuse);
        let (Some(mut task), Some((id, body))) = (task, add.tasks.first()) else { return CONFLICT };
        let changes_limit = template.spec.key != task.spec.key
            && keys::key_limit_of(&task).or_else(|| keys::key_limit_of(template)).is_some();
        if template.spec.kind != task.spec.kind
            || changes_limit
            // Its signals would be dropped with its parts.
            || (task.head.has_parts && self.summary(&task).count > 0)
            || self.may_wait_for_itself(&task, &add.after)
        {
            return CONFLICT;
        }
        let reply = self.note(&add.token, &task);
        if template.has_own_id() {
            self.remember_merged(id, &task);
        }
        let due = match task.head.state {
            _ if add.on_taken == OnTaken::Debounce => add.due.min(task.head.order / 1_000 + add.span),
            State::Blocked | State::Delayed | State::Retrying => task.head.at,
            _ => task.head.since,
        };
        let keeps_key = task.head.holds_key
            && template.spec.key == task.spec.key
            && template.spec.routing == task.spec.routing;
        // The entry of this state does not depend on the spec.
        self.set_state(&mut task, State::Delayed, due, 0);
        if !keeps_key || !add.after.is_empty() {
            self.release_key(&mut task);
        }
        self.put_body(&mut task, body);
        self.take_options(&mut task, template);
        if task.head.pending > 0 || task.head.has_parts {
            // Parts and links to predecessors belong to the order, so a new one drops them.
            self.collect(&keys::parts(&task));
            task.head.order += 1;
            task.head.pending = 0;
        }
        self.follow(task, &add.after, due);
        reply
    }

    fn may_wait_for_itself(&self, task: &Task, after: &[TaskId]) -> bool {
        let is_blocked =
            |id: &TaskId| self.task(&**id).is_some_and(|before| before.head.state == State::Blocked);
        after.iter().any(|id| *id == task.id || (task.head.has_followers && is_blocked(id)))
    }

    /// A repeat of a merged call must not bring its payload back over a later one.
    fn remember_merged(&mut self, id: &str, task: &Task) {
        let kept = self.stored_retention(task).map_or(MERGED_ID_RETENTION_MS, |retention| retention.ids);
        let until = self.now.saturating_add(kept).min(NEVER);
        self.put(&keys::merged_id(id), Holder { until, id: task.id.clone() }.encode());
        self.set_timer(until, Timer::Name, keys::merged_id(id));
    }

    /// The reply to a call whose own id was merged into a task.
    pub(crate) fn merged_before(&self, add: &Add) -> Option<Reply> {
        let (id, _) = add.tasks.first()?;
        self.record::<Holder>(&keys::merged_id(&**id)).map(|holder| Reply::Existing(holder.id))
    }

    /// Whether a later task has had its bound name. Then it must not run again.
    pub(crate) fn is_outdated(&self, task: &Task) -> bool {
        if task.spec.bound_name().is_none() {
            return false;
        }
        match self.record::<Holder>(&keys::unique(&task.spec)) {
            Some(holder) => holder.id != task.id,
            // A name without a time limit is deleted only with its last holder.
            None => task.spec.hold != Hold::Time,
        }
    }

    /// The task keeps its names.
    fn take_options(&mut self, task: &mut Task, template: &Task) {
        let Spec { hold, unique, alias, .. } = task.spec.clone();
        let mark = task.head.spec.slice(task.head.spec.len() - usize::from(task.has_own_id())..);
        task.spec = Spec { hold, unique, alias, ..template.spec.clone() };
        task.head.spec = [task.spec.encode(), mark].concat().into();
        self.store.remove(&keys::timer(task.head.deadline, Timer::Deadline, &*task.id));
        task.head.deadline = template.head.deadline;
        self.watch_deadline(task);
    }
}

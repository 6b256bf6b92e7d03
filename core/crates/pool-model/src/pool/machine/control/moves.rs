//! Moves of ready tasks to another queue prefix: with their tenant, or to a worker that may be able to read them.

use bytes::Bytes;
use smol_str::SmolStr;

use crate::pool::WorkerId;
use crate::pool::command::Claim;
use crate::pool::constants::{OPTIONAL_UPGRADE_DELAY_MS, PAGE_ENTRIES};
use crate::pool::keys::{self, Class, Fields, Timer, part};
use crate::pool::machine::{CONFLICT, DONE, FENCED, Machine, Notice, Reply, Table};
use crate::pool::records::{Routing, Session, State};
use crate::pool::task::DEFAULT_GROUP;
use crate::pool::wire::Wire;

impl Machine<'_> {
    pub(crate) fn group_of(&self, tenant: &str) -> SmolStr {
        self.get(&keys::assignment(tenant)).map_or_else(|| DEFAULT_GROUP.into(), |group| keys::text(&group))
    }

    pub(crate) fn assign(&mut self, tenant: &str, group: &str) -> Reply {
        let key = keys::assignment(tenant);
        let stored = (group != DEFAULT_GROUP).then(|| Bytes::copy_from_slice(group.as_bytes()));
        if self.get(&key) != stored {
            self.store.set(Table::Records, &key, stored);
            self.regroup(&Vec::new().name(tenant));
        }
        DONE
    }

    /// Moves some ready tasks of a tenant to its group; all others move when they become ready. The subject is the tenant, and
    /// where in the ready queues this goes on.
    pub(crate) fn regroup(&mut self, subject: &[u8]) {
        let mut subject = Bytes::copy_from_slice(subject);
        let Some(tenant) = SmolStr::read(&mut subject) else { return };
        let group = self.group_of(&tenant);
        let ready = keys::key(State::Ready as u8);
        let mut from = subject.to_vec();
        for _ in 0..PAGE_ENTRIES {
            let next = self.store.range(&ready, &from, 1).pop();
            let Some(class) = next.and_then(|entry| Class::parse(&entry[1..])) else { return };
            // A queue prefix belongs to one group, except that of the tasks without a worker. So each task is checked.
            let queue = keys::queue(&class.key, &tenant);
            let start = if from.starts_with(&queue) { &from } else { &queue };
            let entry = self.store.range(&queue, start, 1).pop().filter(|_| class.group != group);
            let Some(entry) = entry else {
                from = ready.clone().then(class.key).then(keys::LAST);
                continue;
            };
            let (rank, id) = keys::split(&queue, &entry);
            let task =
                self.task(id).filter(|task| task.head.state == State::Ready && task.head.group != group);
            if let Some(mut task) = task {
                self.make_ready(&mut task, rank);
            }
            from = entry.then([0]);
        }
        self.set_timer(self.now, Timer::Regroup, Vec::new().name(&*tenant).then(from));
    }

    /// Takes a task from a worker that cannot read it, and queues it for another one. The start does not count.
    pub(crate) fn pass(&mut self, claim: &Claim, worker: WorkerId) -> Reply {
        let Some(mut task) = self.claimed(claim, State::Running) else { return FENCED };
        let session = self.record::<Session>(&keys::session(worker));
        let is_active = session.is_some_and(|session| !session.draining && session.group == task.head.group);
        let serves = Class::parse(&Class::key_of(&task)).is_some_and(|class| self.serves(worker, &class));
        let may_move = !task.head.cancelled && task.head.group == self.group_of(&task.spec.tenant);
        if !(is_active && serves && may_move) {
            return CONFLICT;
        }
        let declined = self.get(&keys::parts(&task).then(part::DECLINED)).unwrap_or_default();
        let declined = declined.to_vec().number(task.head.worker);
        self.put_part(&mut task, part::DECLINED, declined.into());
        self.undo_start(&mut task);
        let rank = crate::pool::machine::states::rank(&task);
        if matches!(task.spec.routing, Routing::Keyed | Routing::Resident)
            || self.upgrade(OPTIONAL_UPGRADE_DELAY_MS)
        {
            self.set_state(&mut task, State::Ready, rank, worker);
        } else {
            // Release 0.2.0 looks for such a task only in the queue prefix of its group. So the other worker just gets a head start.
            self.set_state(&mut task, State::Ready, rank, 0);
            self.notify(Notice::Wake(worker));
        }
        DONE
    }
}

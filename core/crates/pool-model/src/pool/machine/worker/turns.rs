//! The turns of tenants in a class (deficit round robin, Shreedhar and Varghese, 1995). Each turn has as many starts as the
//! tenant's share.

use crate::pool::NEVER;
use crate::pool::constants::EFFORT_PER_HELD_QUEUE;
use crate::pool::keys::{self, Class, Fields, Key, merged};
use crate::pool::machine::Machine;
use crate::pool::records::{Queue, State};
use crate::pool::wire::Wire;

impl Machine<'_> {
    /// The prefix of the tenants of a class, by turn.
    pub(crate) fn turns_key(&self, class: &Class) -> Key {
        if class.is_merged() {
            self.merged_key(class.version, merged::TURNS)
        } else {
            keys::turns(&class.key)
        }
    }

    /// The record of a tenant's [`Queue`] in a class.
    pub(crate) fn queue_key(&self, class: &Class, tenant: &str) -> Key {
        if class.is_merged() {
            self.merged_key(class.version, merged::QUEUE).then(tenant)
        } else {
            keys::queue(&class.key, tenant)
        }
    }

    /// The turn and the name of the first tenant of a class that may start a task. Queues that a limit blocks are set aside on the
    /// way, so they cost nothing until it releases them. When the effort is used up, the answer only says that there may be one.
    pub(crate) fn front(&mut self, class: &Class) -> Option<(u64, Key)> {
        let turns = self.turns_key(class);
        loop {
            let Some((turn, name)) = self.first(&turns) else {
                if !self.resume_next(class) {
                    return None;
                } else if self.effort <= 0 {
                    return Some((0, Key::new()));
                }
                continue;
            };
            // A grant would be of no use to a tenant that is blocked itself.
            let waits_for = |limit: &Key| {
                self.pace(limit).is_none() || self.blocked(&keys::tenant_limit(&name)).is_none()
            };
            if let Some((limit, until)) = self.blocking(class).filter(|(limit, _)| waits_for(limit)) {
                self.hold(&limit, until, turn, &class.key);
                return None;
            }
            if self.effort <= 0 {
                return Some((turn, name));
            }
            let tenant = keys::text(&name);
            let limit = keys::tenant_limit(&name);
            let blocked = self.blocked(&limit).or_else(|| self.kinds_held_until(class, &tenant));
            if blocked.is_none() && (!class.is_merged() || self.next_task(class, &tenant).is_some()) {
                return Some((turn, name));
            }
            self.effort -= EFFORT_PER_HELD_QUEUE;
            self.store.remove(&turns.clone().number(turn).then(&name));
            let key = self.queue_key(class, &tenant);
            match blocked.zip(self.record::<Queue>(&key)) {
                Some((until, queue)) => {
                    self.put(&key, Queue { held: true, ..queue }.encode());
                    self.hold(&limit, until, turn, &class.key);
                }
                None => self.delete_listed(&key),
            }
        }
    }

    /// If a tenant has only tasks in a class whose kinds are held for it: when the first of them may start.
    fn kinds_held_until(&mut self, class: &Class, tenant: &str) -> Option<u64> {
        let limit = keys::tenant_limit(tenant);
        if !class.is_merged() {
            return self.held_until(&limit, &class.kind);
        }
        if self.holds(&limit).is_empty() || self.next_task(class, tenant).is_some() {
            return None;
        }
        self.first_fronts(class, tenant)
            .iter()
            .filter_map(|front| self.held_until(&limit, &front.class.kind))
            .min()
    }

    /// Undoes the loss of a turn to a task that was sent back. Otherwise the same tenant could be refused in each round.
    pub(crate) fn return_turn(&mut self, id: &str) {
        let Some(task) = self.task(id).filter(|task| task.head.state == State::Ready) else { return };
        // Not in a merged class: there, the refusals in its other kinds would always put a tenant with old tasks in front.
        let Some(class) = Class::parse(&Class::key_of(&task)) else { return };
        let tenant = &*task.spec.tenant;
        let turn = task.head.order;
        let key = self.queue_key(&class, tenant);
        let Some(queue) = self.record::<Queue>(&key).filter(|queue| queue.turn > turn) else { return };
        if !queue.held {
            self.store.remove(&self.turns_key(&class).number(queue.turn).then(tenant));
            self.store.insert(self.turns_key(&class).number(turn).then(tenant));
        }
        self.move_suspended(&class, tenant, queue.turn, turn);
        self.put(&key, Queue { turn, ..queue }.encode());
    }

    /// The limit that blocks a whole class, and until when.
    fn blocking(&self, class: &Class) -> Option<(Key, u64)> {
        if self.is_paused(keys::POOL) {
            return Some((keys::POOL.to_vec(), NEVER));
        }
        let kind = (!class.is_merged()).then(|| keys::kind_limit(&*class.kind))?;
        self.blocked(&kind).map(|until| (kind, until))
    }

    /// Counts a start against a tenant's turn. After its share, its queue goes to the back.
    pub(crate) fn use_turn(&mut self, class: &Class, tenant: &str) {
        let key = self.queue_key(class, tenant);
        let Some(mut queue) = self.record::<Queue>(&key).filter(|queue| !queue.held) else { return };
        queue.used += 1;
        if queue.used >= self.bounds(&keys::tenant_limit(tenant)).map_or(1, |bounds| bounds.share) {
            let turns = self.turns_key(class);
            self.store.remove(&turns.clone().number(queue.turn).then(tenant));
            queue.turn = self.stamp();
            queue.used = 0;
            self.store.insert(turns.number(queue.turn).then(tenant));
        }
        self.put(&key, queue.encode());
    }
}

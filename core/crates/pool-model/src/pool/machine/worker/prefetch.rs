//! Read-ahead in the order of fair shares. The next claims take a few tasks of each tenant, whose rows are far apart.

use crate::pool::WorkerId;
use crate::pool::keys::{self, Class, Fields, Key};
use crate::pool::machine::{FEW_CLASSES, Machine};
use crate::pool::records::{Routing, Task};

const PREFETCHED_TASKS: usize = 768;
const PREFETCHED_BYTES: usize = 2 << 20;

impl Machine<'_> {
    pub(crate) fn prefetch(&self, worker: WorkerId) {
        let classes = self.upcoming_classes(worker);
        let mut bytes = 0;
        for class in &classes {
            let turns = self.turns_key(class);
            let tasks = PREFETCHED_TASKS / classes.len();
            let tenants = self.page(&turns, tasks);
            for entry in &tenants {
                let tenant = keys::text(keys::split(&turns, entry).1);
                self.get(&self.queue_key(class, &tenant));
                self.blocked(&keys::tenant_limit(&*tenant));
                for task in self
                    .upcoming_ids(class, &tenant, tasks / tenants.len())
                    .iter()
                    .filter_map(|id| self.task(id))
                {
                    bytes += task.head.size as usize;
                    if bytes > PREFETCHED_BYTES {
                        return;
                    }
                    self.prefetch_task(&task);
                }
            }
        }
    }

    fn upcoming_classes(&self, worker: WorkerId) -> Vec<Class> {
        let group = self.session(worker).unwrap_or_default().group;
        let mut classes = Vec::new();
        if self.is_merged() {
            if let Some(seat) = self.seat(worker) {
                classes =
                    vec![Class::merged(Some(worker), "", seat.own), Class::merged(None, &group, seat.shared)];
            }
            return classes;
        }
        for queue_prefix in [keys::worker_queues(worker), keys::group_queues(&group)] {
            let prefix = keys::turns(&queue_prefix);
            let mut from = prefix.clone();
            while classes.len() < FEW_CLASSES
                && let Some(class) =
                    self.store.range(&prefix, &from, 1).pop().and_then(|entry| Class::parse(&entry[1..]))
            {
                from = keys::turns(&class.key).then([u8::MAX]);
                classes.push(class);
            }
        }
        classes.retain(|class| self.serves(worker, class));
        classes
    }

    /// The ids of about this many tasks that a tenant starts next.
    fn upcoming_ids(&self, class: &Class, tenant: &str, count: usize) -> Vec<Key> {
        // A claim also looks at the entry behind the one that it takes.
        let subjects = |prefix: Key| -> Vec<Key> {
            self.page(&prefix, count + 1)
                .iter()
                .take(count)
                .map(|entry| keys::split(&prefix, entry).1.to_vec())
                .collect()
        };
        if !class.is_merged() {
            return subjects(keys::queue(&class.key, tenant));
        }
        let fronts = subjects(self.fronts_key(class, tenant));
        let mut ids = Vec::new();
        for single in fronts.iter().filter_map(|front| Class::parse(front)) {
            self.get(&keys::queue(&single.key, tenant));
            ids.extend(self.upcoming_ids(&single, tenant, count / fronts.len()));
        }
        ids
    }

    fn prefetch_task(&self, task: &Task) {
        self.get(&keys::body(&*task.id));
        self.account(&keys::tenant_limit(&*task.spec.tenant));
        if task.spec.routing != Routing::Shared {
            let line = keys::line(&task.spec);
            self.get(&line);
            self.first(&line).and_then(|(_, next)| self.task(next));
        }
    }
}

//! Direct requests: tasks that a client stores as a [request](super::requests), without waiting for the machine.
//!
//! That is right only if the machine could give no other answer than "added". So the task has a generated id, and needs no name, parent or
//! other task. A limit on waiting tasks could still refuse it, which the server checks when it stores the request.

use bytes::Bytes;
use ponos_pool_model::pool::command::{Add, Command as PoolCommand, OnTaken};
use ponos_pool_model::pool::records::{Bounds, InBatch, Routing, Spec};
use ponos_pool_model::pool::store::Table;
use ponos_pool_model::pool::task::Options;
use ponos_pool_model::pool::wire::Wire;
use ponos_pool_model::pool::{NEVER, keys};

use super::Command;
use super::pool::Pool;
use super::requests::{Request, scope_of_whole};
use crate::object::Object;
use crate::transaction::Transaction;

/// The field that marks such a request.
const DIRECT: &str = "direct";

/// A limit of a pool, by the pool and the limit's key. Its row need not exist.
pub type LimitId = (Object, keys::Key);

/// A task that a request can add.
#[derive(Clone, Debug)]
pub struct DirectRequest {
    /// The request. It names the whole pool, also if that has parts.
    pub request: Request,
    /// None of these may bound the waiting tasks.
    pub limits: Vec<LimitId>,
}

impl DirectRequest {
    /// The request that does what this command does, if there is one.
    #[must_use]
    pub fn of(command: &Command) -> Option<Self> {
        let Command::Pool(pool, command) = command else { return None };
        let PoolCommand::Add(add) = &**command else { return None };
        let spec = Spec::decode(add.spec.clone()).filter(|spec| is_plain(add, spec))?;
        let (_, payload) = Options::of_body(&add.tasks.first()?.1)?;
        // The further fields are for the views, which show the task as they would show a stored one.
        let mut request =
            Request::enqueue(scope_of_whole(pool), pool.name(), add).with(DIRECT, payload.len());
        let mut limits =
            vec![keys::tenant_limit(&*spec.tenant), keys::kind_limit(&*spec.kind), keys::POOL.to_vec()];
        if spec.routing != Routing::Shared {
            request = request.with("key", &spec.key);
            limits.extend([keys::key_limit(&*spec.key), keys::tenant_key_limit(&spec.tenant, &spec.key)]);
        }
        if spec.priority > 0 {
            request = request.with("priority", spec.priority);
        }
        if add.due > 0 {
            request = request.with("due", add.due);
        }
        Some(Self { request, limits: limits.into_iter().map(|key| (pool.clone(), key)).collect() })
    }
}

impl Request {
    /// Whether a client has stored it, and no transaction of a user.
    #[must_use]
    pub fn is_direct(&self) -> bool {
        self.fields.contains_key(DIRECT)
    }
}

fn is_plain(add: &Add, spec: &Spec) -> bool {
    // An own id and a parent are noted behind the spec. The run of a schedule has a token.
    let has_note = spec.encode().len() < add.spec.len() || !add.token.is_empty();
    let is_alone = add.tasks.len() == 1 && spec.batch == InBatch::No && add.last_spec.is_empty();
    let needs_others = !add.after.is_empty() || !add.parent.id.is_empty();
    let needs_name =
        !spec.unique.is_empty() || add.on_taken != OnTaken::Refuse || spec.routing == Routing::Resident;
    is_alone && !has_note && !needs_others && !needs_name
}

/// Whether the pool exists, and this limit lets any number of tasks wait. The function `add_direct_requests` of Postgres does the same.
#[must_use]
pub fn lets_all_wait(tx: &Transaction<'_>, (pool, key): &LimitId) -> bool {
    let Ok(Some(pool)) = Pool::find(tx, pool) else { return false };
    let is_unbounded = |row: Bytes| Bounds::decode(row).is_some_and(|bounds| bounds.waiting >= NEVER);
    tx.get(pool.tables[Table::Limits as usize], key).is_none_or(is_unbounded)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ponos_pool_model::pool::command::Claim;
    use ponos_pool_model::pool::records::OWN_ID;

    use super::*;
    use crate::object::Kind;

    #[test]
    fn only_a_task_that_nothing_but_a_limit_can_refuse_is_a_direct_request() {
        let spec = Spec { kind: "mail".into(), ..Spec::default() };
        let task = ("t.1".into(), Options::default().body(b"payload"));
        let plain = Add { spec: spec.encode(), tasks: vec![task.clone()], ..Add::default() };
        let is_direct = |add: &Add| {
            let pool = Object::new("s", Kind::Pool, "p", "");
            DirectRequest::of(&Command::Pool(pool, Arc::new(PoolCommand::Add(add.clone())))).is_some()
        };
        assert!(is_direct(&plain));
        let with = |spec: Spec| Add { spec: spec.encode(), ..plain.clone() };
        let others = [
            Add { spec: [&plain.spec[..], &[OWN_ID]].concat().into(), ..plain.clone() },
            Add { token: "run".into(), ..plain.clone() },
            Add { tasks: vec![task; 2], ..plain.clone() },
            Add { after: vec!["t.0".into()], ..plain.clone() },
            Add { parent: Claim { id: "t.0".into(), fence: 1 }, ..plain.clone() },
            with(Spec { unique: "name".into(), ..spec.clone() }),
            with(Spec { routing: Routing::Resident, ..spec }),
        ];
        assert_eq!(others.iter().position(is_direct), None);
    }
}

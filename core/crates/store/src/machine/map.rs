//! The rules of a map: a write is decided by [`txn::eval`], numbered, stored, logged and announced.

use ponos_model::error::Result;
use ponos_model::map::bridge::{SKIPPED, base_revision_with_ttl};
use ponos_model::map::change::{Batch, Change, Effect, Effects};
use ponos_model::map::entries::Entries;
use ponos_model::map::op::{self, Condition, Context, Op, Outcome, Refusal};
use ponos_model::map::txn::{self, Decision, Write};
use ponos_model::map::value::{Entry, Key, Position, Shape};
use ponos_model::op_id::OpId;
use ponos_model::policy::{DEFAULT_LOG_LEN, Policy};
use smallvec::smallvec;

use super::catalog;
use super::command::MapLimits;
use super::entries::Map;
use super::policy::PolicyRow;
use crate::calls::{Log, Request, Tip, Verdict};
use crate::notice::Event;
use crate::object::Object;
use crate::records::map::Stored;
use crate::transaction::Transaction;

pub(super) fn write(
    tx: &mut Transaction<'_>,
    object: &Object,
    request: &Request,
    limits: MapLimits,
) -> Result<Verdict> {
    if request.write == Write::Destroy {
        let identity = Map::find(tx, object).ok().flatten().unwrap_or_default().identity();
        let policy = PolicyRow::find(tx, object, identity);
        let verdict = destroy(tx, object, request);
        // A repeat leaves a newer incarnation alone.
        if matches!(Map::find(tx, object), Ok(None)) {
            policy.outlast_map(tx, object);
        }
        return Ok(verdict);
    }
    let (mut map, mut policy) = unexpired(tx, object)?;
    if map.head.generation != 0 {
        map.check_codec(object)?;
    }
    if let Some(after) = request.retry_after
        && let Some(verdict) = map.find_write(tx, request.id, after)?
    {
        return Ok(verdict);
    }
    let context = Context { now: tx.now, max_value: limits.max_value };
    let Decision { effects, matched } = match decide(tx, &map, &request.write, context)? {
        Ok(decision) => decision,
        Err(refusal) => return Ok(Verdict::Refused(refusal)),
    };
    if effects.is_empty() {
        // Adding a member that is there is a usual heartbeat.
        if map.head.generation != 0 && matches!(request.write, Write::One { op: Op::Add { .. }, .. }) {
            policy.record.note_write(map.head.revision, tx.now);
            policy.save(tx, object, map.identity());
        }
        return Ok(Verdict::Unchanged { matched });
    }
    if limits.log_len != DEFAULT_LOG_LEN {
        policy.record.policy.max_len = Some(limits.log_len);
    }
    let log_len = policy.record.policy.max_len.unwrap_or(DEFAULT_LOG_LEN);
    // The expiry of a key is no use of the map, but a write of an earlier release before it was one.
    let is_use = !matches!(effects[0], Effect::Expire { .. }) || policy.record.is_behind(map.head.revision);
    let used_at = if is_use || policy.record.deadline.is_none() { tx.now } else { 0 };
    if map.head.generation == 0 {
        map = Map::create(tx, object);
        map.head.generation = catalog::new_generation(tx);
        if policy.record.policy.has_rising_revisions() {
            map.head.revision = base_revision_with_ttl(map.head.generation);
        }
    } else if map.head.run != tx.run {
        let bridge = bridge(&mut map, tx.now);
        map.log_batch(tx, &bridge, log_len);
        tx.announce(object, Event::Changed(bridge));
    }
    map.head.run = tx.run;
    let batch = next_change(&mut map, tx.now, request.id, Decision { effects, matched });
    for effect in &batch.changes[0].effects {
        map.apply(tx, effect, map.head.revision)?;
    }
    map.log_batch(tx, &batch, log_len);
    policy.record.note_write(map.head.revision, used_at);
    policy.save(tx, object, map.identity());
    map.save(tx, object);
    tx.announce(object, Event::Changed(batch));
    Ok(Verdict::Applied { position: map.position(), matched })
}

/// The map with its policy, or an empty one. One whose time to live has ended is destroyed first.
fn unexpired(tx: &mut Transaction<'_>, object: &Object) -> Result<(Map, PolicyRow)> {
    let map = or_empty(tx, object)?;
    let policy = PolicyRow::find(tx, object, map.identity());
    if policy.record.has_expired(map.head.revision, tx.now) {
        destroy(tx, object, &Request { id: OpId::default(), write: Write::Destroy, retry_after: None });
        return Ok(Default::default());
    }
    Ok((map, policy))
}

/// Stores the named settings, or destroys the map at its deadline. Returns the deadline that it has now.
pub(super) fn maintain(tx: &mut Transaction<'_>, object: &Object, named: Policy) -> Result<Option<u64>> {
    let (map, mut policy) = unexpired(tx, object)?;
    if map.head.generation == 0 {
        policy.declare(tx, object, named);
        return Ok(None);
    }
    policy.record.change(named, map.head.revision, tx.now);
    policy.save(tx, object, map.identity());
    Ok(policy.record.deadline)
}

/// Evaluates a write on the entries that it names.
fn decide(
    tx: &Transaction<'_>,
    map: &Map,
    write: &Write,
    context: Context,
) -> Result<Result<Decision, Refusal>> {
    let certain = |effects| Ok(Decision { effects, matched: true });
    Ok(match write {
        Write::One { key, op } => match decide_op(tx, map, key, op, context)? {
            Outcome::Applied(effect) => certain(smallvec![effect]),
            Outcome::Unchanged => certain(Effects::new()),
            Outcome::Refused(refusal) => Err(refusal),
        },
        Write::Clear | Write::Destroy => {
            certain((map.head.keys > 0).then_some(Effect::Clear).into_iter().collect())
        }
        Write::ClearIf(key, when) => {
            let live = map.entry(tx, key)?.filter(|entry| entry.alive(context.now));
            match op::refusal(when, live.as_ref()) {
                Some(refusal) => Err(refusal),
                None => decide(tx, map, &Write::Clear, context)?,
            }
        }
        Write::Txn(parts) => {
            let compared = parts.compare.iter().map(|(key, _)| key);
            let changed = parts.then.iter().chain(&parts.otherwise).map(|(key, _)| key);
            let mut entries = Entries::default();
            for key in compared.chain(changed) {
                if entries.get(key).is_none()
                    && let Some(entry) = map.entry(tx, key)?
                {
                    entries.insert(key.clone(), entry);
                }
            }
            txn::eval(write, &entries, context)
        }
    })
}

/// Evaluates an operation, and reads only as much of the entry as that needs.
fn decide_op(tx: &Transaction<'_>, map: &Map, key: &Key, op: &Op, mut context: Context) -> Result<Outcome> {
    if matches!(op, Op::Set { when: Condition::Always, .. }) {
        return Ok(op::eval(key, op, None, context));
    }
    let current = match (map.stored(tx, key)?, op) {
        // A plain append depends only on the length of the list.
        (Some(Stored::Long(entry, segments)), Op::Add { shape: Shape::List, unique: false, .. })
            if entry.alive(context.now) =>
        {
            context.max_value = context.max_value.saturating_sub(segments.bytes as usize);
            Some(entry)
        }
        (stored, _) => stored.map(|stored| map.assemble(tx, key, stored)).transpose()?,
    };
    Ok(op::eval(key, op, current.as_ref(), context))
}

/// Gives a decision the next revision.
fn next_change(map: &mut Map, now: u64, id: OpId, Decision { effects, matched }: Decision) -> Batch {
    map.head.revision += 1;
    map.head.writer = id.writer;
    map.head.seq = id.seq;
    let change = Change { revision: map.head.revision, id, matched, effects };
    Batch { generation: map.head.generation, at: now, changes: smallvec![change] }
}

/// Begins a generation, because the store may have lost changes: see [`ponos_model::map::bridge`].
fn bridge(map: &mut Map, now: u64) -> Batch {
    let before = map.head.generation;
    map.head.generation = now.max(before + 1);
    map.head.revision += (map.head.generation - before) * SKIPPED;
    let change =
        Change { revision: map.head.revision, id: map.last_id(), matched: true, effects: Effects::new() };
    Batch { generation: map.head.generation, at: before, changes: smallvec![change] }
}

/// Removes a map, whatever its codec. Copies learn of it as of a clear.
fn destroy(tx: &mut Transaction<'_>, object: &Object, request: &Request) -> Verdict {
    let unchanged = Verdict::Unchanged { matched: true };
    let mut map = Map::find(tx, object).ok().flatten().unwrap_or_default();
    if request.retry_after.is_some_and(|after| after.generation != map.head.generation) {
        return unchanged;
    }
    catalog::destroy(tx, object, map.head.generation);
    if map.head.keys == 0 {
        return unchanged;
    }
    let clear = Decision { effects: smallvec![Effect::Clear], matched: true };
    let batch = next_change(&mut map, tx.now, request.id, clear);
    tx.announce(object, Event::Changed(batch));
    Verdict::Applied { position: map.position(), matched: true }
}

/// A map, or an empty one if it does not exist.
fn or_empty(tx: &Transaction<'_>, object: &Object) -> Result<Map> {
    Map::find(tx, object).map(Option::unwrap_or_default)
}

/// The newest position; `None` if the map does not exist.
pub fn tip(tx: &Transaction<'_>, object: &Object) -> Result<Option<Tip>> {
    let tip = |map: Map| Tip {
        position: map.position(),
        id: map.last_id(),
        codec: map.codec.to_string(),
        record: PolicyRow::find(tx, object, map.identity()).record,
    };
    Ok(Map::find(tx, object)?.map(tip))
}

/// The number of stored keys, expired ones included.
pub fn count_keys(tx: &Transaction<'_>, object: &Object) -> Result<u64> {
    Ok(or_empty(tx, object)?.head.keys)
}

/// An entry, unless it has expired.
pub fn read(tx: &Transaction<'_>, object: &Object, key: &str) -> Result<Option<Entry>> {
    Ok(or_empty(tx, object)?.entry(tx, key)?.filter(|entry| entry.alive(tx.now)))
}

/// About `most` entries from a cursor on, and the next cursor. The first and the last cursor are 0.
pub fn scan(
    tx: &Transaction<'_>,
    object: &Object,
    cursor: u64,
    most: usize,
) -> Result<(Vec<(Key, Entry)>, u64)> {
    or_empty(tx, object)?.scan(tx, cursor, most)
}

/// Some changes from a position on.
pub fn changes(tx: &Transaction<'_>, object: &Object, from: Position) -> Result<Log> {
    or_empty(tx, object)?.read_log(tx, from)
}

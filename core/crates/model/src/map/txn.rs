//! Transactions: several conditions and operations that count as one write with one revision.

use smallvec::smallvec;

use super::change::{Effect, Effects};
use super::entries::Entries;
use super::op::{self, Condition, Context, Op, Outcome, Refusal};
use super::value::Key;

/// One write to a map: what a call becomes before it is given to an engine.
#[derive(Clone, Debug, PartialEq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Write {
    /// One operation on one key.
    One {
        /// Which key.
        key: Key,
        /// What to do.
        op: Op,
    },
    /// Removes every key; the revisions go on.
    Clear,
    /// Removes the map itself; its next write starts a new generation.
    Destroy,
    /// Several operations in one step.
    Txn(Txn),
    /// Removes every key, if a condition on one key holds.
    ClearIf(Key, Condition),
}

/// If all conditions hold, `then` is done, else `otherwise`; one revision for whatever is done.
#[derive(Clone, Debug, PartialEq, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Txn {
    /// The conditions.
    pub compare: Vec<(Key, Condition)>,
    /// What to do if all hold.
    pub then: Vec<(Key, Op)>,
    /// What to do if one does not.
    pub otherwise: Vec<(Key, Op)>,
}

impl Write {
    /// About how many bytes it takes.
    #[must_use]
    pub fn size(&self) -> usize {
        match self {
            Self::One { key, op } => key.len() + op.size(),
            Self::Clear | Self::Destroy => 1,
            Self::Txn(txn) => txn.size(),
            Self::ClearIf(key, when) => key.len() + when.size(),
        }
    }

    /// Removes those of these keys whose deadline has passed.
    #[must_use]
    pub fn expiry(keys: Vec<Key>) -> Self {
        let then = keys.into_iter().map(|key| (key, Op::Expire)).collect();
        Self::Txn(Txn { then, ..Txn::default() })
    }

    /// The shortest time to live that it may give a key.
    #[must_use]
    pub fn shortest_ttl_ms(&self) -> Option<u64> {
        let ttl = |op: &Op| if let Op::Set { ttl, .. } | Op::Touch { ttl } = op { *ttl } else { None };
        match self {
            Self::One { op, .. } => ttl(op),
            Self::Txn(txn) => txn.then.iter().chain(&txn.otherwise).filter_map(|(_, op)| ttl(op)).min(),
            Self::Clear | Self::ClearIf(..) | Self::Destroy => None,
        }
    }
}

impl Txn {
    /// About how many bytes it takes.
    #[must_use]
    pub fn size(&self) -> usize {
        let conditions = self.compare.iter().map(|(key, condition)| key.len() + condition.size());
        let ops = self.then.iter().chain(&self.otherwise).map(|(key, op)| key.len() + op.size());
        conditions.chain(ops).sum()
    }

    /// How many conditions and operations it has.
    #[must_use]
    pub fn len(&self) -> usize {
        self.compare.len() + self.then.len() + self.otherwise.len()
    }

    /// Whether there is nothing in it.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

/// What an engine decides about a [`Write`].
#[derive(Clone, Debug, PartialEq)]
pub struct Decision {
    /// The effects, all of one revision; empty if nothing changes.
    pub effects: Effects,
    /// Whether a transaction's conditions held; `true` for other writes.
    pub matched: bool,
}

/// The meaning of `write` on a map whose entries are `entries`.
///
/// An operation of a transaction sees those before it. One that is refused refuses the whole transaction.
///
/// # Errors
/// The refusal; nothing has changed then.
pub fn eval(write: &Write, entries: &Entries, context: Context) -> Result<Decision, Refusal> {
    let one = |effects| Ok(Decision { effects, matched: true });
    match write {
        Write::One { key, op } => match op::eval(key, op, entries.get(key), context) {
            Outcome::Applied(effect) => one(smallvec![effect]),
            Outcome::Unchanged => one(Effects::new()),
            Outcome::Refused(refusal) => Err(refusal),
        },
        Write::Clear | Write::Destroy if entries.is_empty() => one(Effects::new()),
        Write::Clear | Write::Destroy => one(smallvec![Effect::Clear]),
        Write::Txn(txn) => eval_txn(txn, entries, context),
        Write::ClearIf(key, when) => {
            let live = entries.get(key).filter(|entry| entry.alive(context.now));
            op::refusal(when, live).map_or_else(|| eval(&Write::Clear, entries, context), Err)
        }
    }
}

fn eval_txn(txn: &Txn, entries: &Entries, context: Context) -> Result<Decision, Refusal> {
    let matched = txn.compare.iter().all(|(key, condition)| {
        let live = entries.get(key).filter(|entry| entry.alive(context.now));
        op::refusal(condition, live).is_none()
    });
    let mut scratch = entries.clone();
    let mut effects = Effects::new();
    for (key, op) in if matched { &txn.then } else { &txn.otherwise } {
        match op::eval(key, op, scratch.get(key), context) {
            Outcome::Applied(effect) => {
                // No condition of a branch can name the revision being made, so any number will do.
                scratch.apply(&effect, u64::MAX);
                effects.push(effect);
            }
            Outcome::Unchanged => {}
            Outcome::Refused(refusal) => return Err(refusal),
        }
    }
    Ok(Decision { effects, matched })
}

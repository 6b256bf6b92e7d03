//! Transactions: several conditions and operations on the keys of a map, in one atomic step.

use std::time::Duration;

use ponos::model::map::op::Op;
use ponos::{Condition, Error, Result, Shape};

use super::{CompareOptions, DeleteOptions, IncrFloatOptions, IncrOptions, SetOptions};
use crate::args::{Sum, Value, condition};

/// A transaction on the keys of a map: conditions and operations that are done in one atomic step. Nothing
/// happens before `commit`.
///
/// If all conditions hold, the operations before `otherwise` are done; if not, those after it. Each operation
/// sees the results of the ones before it. If one is refused (a limit, a value of the wrong type), nothing of
/// the transaction is done.
#[doc(alias = "txn")]
#[derive(Debug)]
pub struct Txn(());

/// # Parts
impl Txn {
    /// Sets a key, like `set` of the map.
    pub fn set(value: Value, options: SetOptions) -> Result<Op> {
        Ok(Op::Set { value, ttl: options.ttl.map(millis), when: options.condition()? })
    }

    /// Removes a key, like `delete` of the map.
    pub fn delete(options: DeleteOptions) -> Result<Op> {
        Ok(Op::Delete { when: options.condition()? })
    }

    /// Adds to an integer counter.
    pub fn incr(by: Sum, options: IncrOptions) -> Result<Op> {
        let (min, max) = options.of(by);
        Ok(Op::Incr { by: by.whole(), min, max })
    }

    /// Adds to a floating-point counter.
    pub fn incr_float(by: f64, options: IncrFloatOptions) -> Result<Op> {
        let (min, max) = options.core();
        Ok(Op::IncrFloat { by, min, max })
    }

    /// Appends items to a list.
    pub fn list_append(items: Vec<Value>) -> Result<Op> {
        Ok(Op::Add { shape: Shape::List, unique: false, items })
    }

    /// Appends only those items that the list does not contain yet.
    pub fn list_append_unique(items: Vec<Value>) -> Result<Op> {
        Ok(Op::Add { shape: Shape::List, unique: true, items })
    }

    /// Removes every occurrence of the items from a list.
    pub fn list_remove(items: Vec<Value>) -> Result<Op> {
        Ok(Op::Remove { shape: Shape::List, items })
    }

    /// Adds members to a set.
    pub fn set_add(items: Vec<Value>) -> Result<Op> {
        Ok(Op::Add { shape: Shape::Set, unique: true, items })
    }

    /// Removes members from a set.
    pub fn set_remove(items: Vec<Value>) -> Result<Op> {
        Ok(Op::Remove { shape: Shape::Set, items })
    }

    /// Gives an entry a new time to live, counted from now, or none.
    pub fn touch(ttl: Option<Duration>) -> Result<Op> {
        Ok(Op::Touch { ttl: ttl.map(millis) })
    }
}

/// # Conditions
impl Txn {
    /// Adds a condition on one key. Call it again for more conditions.
    pub fn when(options: CompareOptions) -> Result<Condition> {
        match condition(options.present, options.revision, options.value, options.absent)? {
            Condition::Always => {
                Err(Error::invalid("a condition is absent, present, revision or value; give one"))
            }
            when => Ok(when),
        }
    }
}

fn millis(time: Duration) -> u64 {
    time.as_millis() as u64
}

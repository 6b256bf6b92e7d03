//! The parts of transactions and steps.

use ponos::model::map::op::Op;
use ponos::model::map::value::Key;
use ponos::{Bytes, Condition, Error, Result};

use super::Needed;

/// What must hold of a key.
#[derive(Clone, Debug)]
pub struct Compare(pub Key, pub Condition);

/// What is done to a key.
#[derive(Clone, Debug)]
pub struct Part(pub Key, pub Op);

/// Present, a revision, a value, absent: at most one is given.
pub(crate) fn condition(
    present: bool,
    revision: Needed<u64>,
    value: Option<Bytes>,
    absent: bool,
) -> Result<Condition> {
    let (present, absent) = (present.then_some(Condition::Present), absent.then_some(Condition::Absent));
    let (revision, value) = (revision.map(Condition::Revision), value.map(Condition::Value));
    let mut given = [present, revision, value, absent].into_iter().flatten();
    match (given.next(), given.next()) {
        (one, None) => Ok(one.unwrap_or_default()),
        _ => Err(Error::invalid("a write has one condition at most; a txn can have several")),
    }
}

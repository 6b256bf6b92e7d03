//! P6: a job that has ended, or a resident that was stopped, never starts again.

use super::{Holds, check};
use crate::pool::backlog::Change;
use crate::pool::job::Phase;
use crate::pool::tests::world::World;

pub(in super::super) fn holds_after(world: &World, change: &Change) -> Holds {
    check(change.to == Phase::Ended || !world.ended.contains(&change.id), || {
        format!("it had ended: {change:?}")
    })
}

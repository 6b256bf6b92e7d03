//! P3: a node that was paused learns that it has lost its jobs before a handler does anything.

use super::{Holds, check};
use crate::pool::fence::Fence;
use crate::pool::job::Phase;
use crate::pool::tests::node::Node;
use crate::pool::tests::world::World;

/// A handler that acts runs on the node that owns the job.
///
/// Two nodes never own a job at the same time. A node that was paused or cut off learns that it has lost its jobs before
/// a handler does anything. A job that has ended never acts again. So the run that acts is the one that counts, or the
/// first one, whose start is not written yet.
pub(in super::super) fn who_acts_may(
    world: &World,
    node: &Node,
    (fence, id, start): (Fence, &str, u64),
    is_written: bool,
) -> Holds {
    let token = fence.token(start);
    check(world.store.check(fence).is_ok(), || {
        format!("{} acts for {id} and does not own its slot: {fence:?}", node.at)
    })?;
    let counts = world.store.job(fence.slot, id).is_some_and(|record| {
        let is_first = !is_written && record.starts == 0 && record.state.phase() == Phase::Waiting;
        is_first || record.check(token).is_ok()
    });
    check(counts, || format!("{} acts for {id} in a run that does not count: {token:?}", node.at))
}

//! P9: a node that cannot reach the store stops its handlers before its lease ends.

use super::{Holds, check};
use crate::pool::tests::node::Node;
use crate::pool::tests::world::{LEASE, World};

/// A handler of this node does something.
pub(in super::super) fn has_lease(world: &World, node: &Node) -> Holds {
    check(world.now < node.renewed + LEASE, || format!("{} acts without a lease", node.at))
}

//! The right to write for the jobs of a slot, which ends when the slot has another owner.

use super::job::Token;
use super::{NodeId, SlotId};

/// What somebody writes for: the right to do so ends when the slot gets another epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fence {
    /// Who writes.
    pub node: NodeId,
    /// For a job of this slot.
    pub slot: SlotId,
    /// The epoch in which the node owns it.
    pub epoch: u64,
}

impl Fence {
    /// The token of a start of a job in this epoch.
    #[must_use]
    pub const fn token(&self, start: u64) -> Token {
        Token { epoch: self.epoch, start }
    }
}

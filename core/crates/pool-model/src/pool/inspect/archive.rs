//! The archive: the inputs and checkpoints of tasks that are done or cancelled. Users call these the records of finished tasks.
//!
//! It has two shelves with half of its bytes each, so that a flood of plain tasks pushes out no workflow.

use bytes::Bytes;

use crate::pool::wire::structs;

structs! {
    /// The size of the archive. A pool without this record keeps none.
    pub struct Archive {
        /// How many bytes both shelves may have together.
        pub limit: u64,
        /// The bytes of tasks without checkpoints.
        pub plain_bytes: u64,
        /// The bytes of the others.
        pub workflow_bytes: u64,
    }

    /// One task in the archive. Its checkpoints stay where they were.
    pub struct Archived {
        /// Whether the archive keeps its checkpoints.
        pub is_workflow: bool,
        /// How many bytes it counts for.
        pub size: u64,
        /// Its options and its payload, which its result has replaced. A cancelled task still has its own.
        pub body: Bytes,
    }
}

impl Archive {
    /// How many bytes a shelf may have.
    #[must_use]
    pub const fn shelf_limit(&self) -> u64 {
        self.limit / 2
    }

    /// How many bytes it has.
    pub const fn shelf_bytes(&mut self, is_workflow: bool) -> &mut u64 {
        if is_workflow { &mut self.workflow_bytes } else { &mut self.plain_bytes }
    }
}

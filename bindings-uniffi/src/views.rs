//! Objects of the core that have the operations of a second type.

use std::sync::Arc;

use crate::generated::{CommandHandle, JobHandle, MapHandle, ReadsHandle, ServingHandle, SinkHandle};

#[uniffi::export]
impl MapHandle {
    /// The reads that a map shares with its snapshots.
    pub fn as_reads(&self) -> Arc<ReadsHandle> {
        Arc::new(ReadsHandle(self.0.clone()))
    }
}

#[uniffi::export]
impl ServingHandle {
    /// The sink by which the events of a served group are answered.
    pub fn as_sink(&self) -> Arc<SinkHandle> {
        Arc::new(SinkHandle(self.0.clone()))
    }
}

#[uniffi::export]
impl JobHandle {
    /// The job of a command with state.
    pub fn as_command(&self) -> Arc<CommandHandle> {
        Arc::new(CommandHandle(self.0.clone()))
    }
}

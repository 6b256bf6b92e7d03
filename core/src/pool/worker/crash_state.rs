//! The state of crash injection in one run: see `crashes.rs`.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use parking_lot::Mutex;

#[derive(Default)]
pub(super) struct CrashState {
    /// The line for the task's log, once the run has crashed.
    pub(super) line: OnceLock<String>,
    /// By method and name.
    pub(super) call_counts: Mutex<BTreeMap<(&'static str, String), u64>>,
}

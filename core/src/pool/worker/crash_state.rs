//! The state of crash injection in one run: see `crashes.rs`.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use parking_lot::Mutex;

#[derive(Default)]
pub(crate) struct CrashState {
    /// The line for the task's log, once the run has crashed.
    pub(crate) line: OnceLock<String>,
    /// By method and name.
    pub(crate) call_counts: Mutex<BTreeMap<(&'static str, String), u64>>,
}

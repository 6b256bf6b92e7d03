//! The schedules that this program declares at each start. A worker sets them again if the engine has lost them.

use std::collections::BTreeMap;

use bytes::Bytes;
use parking_lot::Mutex;
use ponos_pool_model::pool::produce::schedule::Schedule;

/// Each schedule with its version, by the key of its record.
#[derive(Default)]
pub(crate) struct DeclaredSchedules(Mutex<BTreeMap<Bytes, (Schedule, u32)>>);

impl DeclaredSchedules {
    /// Only a schedule with `declared_by` is kept: a program may set any number of others, such as one for each user.
    pub(crate) fn note(&self, key: Bytes, schedule: Schedule, version: u32) {
        if schedule.extras.declared_by.is_empty() {
            self.forget(&key);
        } else {
            self.0.lock().insert(key, (schedule, version));
        }
    }

    pub(crate) fn forget(&self, key: &[u8]) {
        self.0.lock().remove(key);
    }

    pub(crate) fn all(&self) -> Vec<(Schedule, u32)> {
        self.0.lock().values().cloned().collect()
    }
}

//! The table of the objects that a language holds.
//!
//! A number is no address and is never given twice. So one thread may free an object while another one calls it.

use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::RwLock;
use ponos::{Error, Result};

use crate::plain::Object;

/// Objects by their numbers. 0 stands for [`Object::Nothing`].
#[derive(Debug, Default)]
pub struct Objects {
    held: RwLock<foldhash::HashMap<u64, Object>>,
    last: AtomicU64,
}

impl Objects {
    pub(super) fn add(&self, object: Object) -> u64 {
        let number = self.last.fetch_add(1, Ordering::Relaxed) + 1;
        self.held.write().insert(number, object);
        number
    }

    pub(super) fn get(&self, number: u64) -> Result<Object> {
        if number == 0 {
            return Ok(Object::Nothing);
        }
        // Only jobs are freed while a program can still refer to them.
        let freed =
            || Error::closed("the handler of this job has ended: copy what you need before it returns");
        self.held.read().get(&number).cloned().ok_or_else(freed)
    }

    /// The name of an object; empty if it has none, or is freed.
    pub fn name(&self, number: u64) -> String {
        self.get(number).unwrap_or_default().name().to_owned()
    }

    /// Lets go of an object. Calls on it that have begun go on.
    pub fn free(&self, number: u64) {
        // It is dropped without the lock, because a large map takes long to drop.
        let object = self.held.write().remove(&number);
        drop(object);
    }
}

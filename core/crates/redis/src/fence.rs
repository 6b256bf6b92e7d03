//! Write fences: they keep the server from applying a write after its retry.
//!
//! A call without an answer may still be on its way, for example in a proxy. So each write carries its client's *epoch*, a number
//! that rises whenever a call ends in doubt. The client's next writes to that object store their epoch in a key beside the object,
//! and `lua/prelude.lua` refuses every write with a lower one.
//!
//! Guarantees: once a later write of a client has reached an object, no call in doubt is applied to it for [`FENCE_MS`].
//! Relies on: the retry of a call has the same first key. The fence is raised by the script that applies the retry, so a failover
//! keeps both or neither. A client that never lost an answer stores nothing.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use ponos_base::time::{self, Instant};

use crate::constants::FENCE_MS;
use crate::names::{self, FenceKey};

/// What one write tells its script about the fence of its object.
#[derive(Debug)]
pub(crate) struct Fence {
    pub(crate) key: FenceKey,
    pub(crate) epoch: u64,
    /// Whether an earlier call is in doubt, so that the script has to store `epoch`.
    pub(crate) must_rise: bool,
}

/// The epoch of a client, and the objects to which it has sent calls that are in doubt.
pub(crate) struct Fences {
    client: String,
    epoch: AtomicU64,
    /// By the key of the fence: when the last such call ended.
    in_doubt: Mutex<HashMap<FenceKey, Instant>>,
}

impl Fences {
    pub(crate) fn new() -> Self {
        let client = format!("{:016x}", time::random_u64());
        Self { client, epoch: AtomicU64::new(0), in_doubt: Mutex::default() }
    }

    /// The fence for a write with these keys, if the first is the head of an object.
    pub(crate) fn for_write(&self, keys: &[Vec<u8>]) -> Option<Fence> {
        let key = names::fence(keys.first()?, &self.client)?;
        let epoch = self.epoch.load(Ordering::Acquire);
        let must_rise = epoch > 0 && self.in_doubt.lock().get(&key).is_some_and(is_recent);
        Some(Fence { key, epoch, must_rise })
    }

    /// Notes that a write may still arrive. Call it before anybody can repeat that write.
    pub(crate) fn note_doubt(&self, fence: Fence) {
        let mut in_doubt = self.in_doubt.lock();
        let epoch_before = self.epoch.fetch_max(fence.epoch + 1, Ordering::Release);
        // Once for all calls of a lost connection.
        if epoch_before == fence.epoch {
            in_doubt.retain(|_, ended| is_recent(ended));
        }
        in_doubt.insert(fence.key, time::now());
    }
}

fn is_recent(ended: &Instant) -> bool {
    time::since(*ended) < Duration::from_millis(FENCE_MS)
}

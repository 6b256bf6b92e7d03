//! The links between a pool with parts and those parts, in one client.

use std::sync::{Arc, Weak};
use std::time::Duration;

use ponos_engine::pool::PoolEngine;
use ponos_model::error::Error;
use ponos_model::parts::Part;
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::parts::Directory;

use super::Shared;
use super::spreader::Spreader;

/// After this time without an answer from one part, work that can do without it goes on.
pub(crate) const SLOW_PART: Duration = Duration::from_millis(250);

/// The ids that a worker has in the parts differ only in these bits, which count its memberships.
pub(crate) const MEMBERSHIP_BITS: WorkerId = 0xffff;

/// The parts of a pool that a client has open.
pub(crate) struct Parts {
    pub(crate) directory: Directory,
    pub(crate) members: Vec<Arc<Shared>>,
    /// Of the directory, and of its copy.
    pub(crate) links: [Arc<dyn PoolEngine>; 2],
    pub(crate) spreader: Spreader,
    /// Callers that find a queue full would otherwise refuse each other's writes.
    pub(crate) making_capacity: Arc<tokio::sync::Mutex<()>>,
}

/// The place of an open pool among others.
pub(crate) enum Role {
    Single,
    Parted(Arc<Parts>),
    Part(Part, Weak<Parts>),
}

impl Role {
    /// The index of a part, and all parts.
    pub(crate) fn as_part(&self) -> Option<(usize, Arc<Parts>)> {
        let Self::Part(part, parts) = self else { return None };
        Some((part.index, parts.upgrade()?))
    }

    /// Names a part in its outage, and keeps tasks away from it that can go anywhere.
    pub(crate) fn note_failure(&self, error: Error) -> Error {
        let Self::Part(part, parts) = self else { return error };
        if let Some(parts) = parts.upgrade().filter(|_| error.is_outage()) {
            parts.spreader.avoid(part.index);
        }
        part.explain(error)
    }

    /// The id of a worker as users see it: the same in all parts.
    pub(crate) const fn public_id(&self, worker: WorkerId) -> WorkerId {
        if matches!(self, Self::Single) { worker } else { worker & !MEMBERSHIP_BITS }
    }
}

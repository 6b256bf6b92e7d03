//! The links between a pool with parts and those parts, in one client.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use ponos_engine::pool::PoolEngine;
use ponos_model::error::Error;
use ponos_model::parts::Part;
use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::keys::Key;
use ponos_pool_model::pool::parts::Directory;
use ponos_pool_model::pool::parts::balance::Sightings;

use super::Shared;
use crate::parts::{Doubts, Spreader};

/// The ids that a worker has in the parts differ only in these bits, which count its memberships.
pub(crate) const MEMBERSHIP_BITS: WorkerId = 0xffff;

/// The parts of a pool that a client has open.
pub(crate) struct Parts {
    pub(crate) directory: Directory,
    pub(crate) members: Vec<Arc<Shared>>,
    /// Of the directory, and of its copy.
    pub(crate) links: [Arc<dyn PoolEngine>; 2],
    pub(crate) spreader: Spreader,
    pub(crate) doubts: Doubts,
    /// By the names of their limits.
    pub(crate) sightings: Mutex<BTreeMap<Key, Sightings>>,
    /// The requests that wait for the next balance. Parts that ask at once share it, or they would refuse each other's writes.
    pub(crate) asks: Mutex<Asks>,
    pub(crate) balancing: tokio::sync::Mutex<()>,
    /// Callers that find a queue full would otherwise refuse each other's writes.
    pub(crate) making_capacity: Arc<tokio::sync::Mutex<()>>,
}

/// The parts that ask for a balance, and its limits.
#[derive(Default)]
pub(crate) struct Asks {
    pub(crate) parts: BTreeSet<usize>,
    pub(crate) limits: BTreeSet<Key>,
    /// New weights, by part and limit.
    pub(crate) weights: BTreeMap<(usize, Key), u64>,
    /// The number of tasks that are about to be added to each of the parts.
    pub(crate) arriving: usize,
}

impl Asks {
    pub(crate) fn of(part: usize, limits: Vec<Key>, arriving: usize) -> Self {
        Self { parts: [part].into(), limits: limits.into_iter().collect(), arriving, ..Self::default() }
    }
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

    /// Notes that a part may have missed a change of the whole pool.
    pub(crate) fn doubt(&self) {
        if let Some((index, parts)) = self.as_part() {
            parts.doubts.set(index, true);
        }
    }

    /// The id of a worker as users see it: the same in all parts.
    pub(crate) const fn public_id(&self, worker: WorkerId) -> WorkerId {
        if matches!(self, Self::Single) { worker } else { worker & !MEMBERSHIP_BITS }
    }
}

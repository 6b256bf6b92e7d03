//! The offers of idle workers. The applier repeats the last sync of such a worker in the commit that wakes it, and **pushes** the reply.
//!
//! A push takes the number of the worker's next sync. So the worker notices a lost one, and recovers it as it does a lost reply.
//! If its own sync crosses a push, that is renumbered and its reply is pushed too.
//! Offers are not stored. Without one, a worker is woken, and a sync that has crossed is refused and sent again.

use std::collections::BTreeMap;

use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::command::{Claimed, MAX_UNCONFIRMED_PUSHES, Sync, Synced};
use ponos_pool_model::pool::records::Task;
use ponos_store::machine::Command;
use ponos_store::object::Object;

use crate::batch;

/// A worker that is silent for longer has missed a heartbeat. It may be frozen, so it gets no tasks unasked.
const MAX_SILENCE_MS: u64 = 1_250;
/// After this long, its offer is dropped.
const OFFER_RETENTION_MS: u64 = 10_000;
/// A larger body ends an offer, which keeps the recovery of all its pushes small.
const MAX_BODY_BYTES: usize = 64 << 10;

#[derive(Clone)]
pub(crate) struct Offer {
    pub(crate) client: u64,
    /// The sync that the worker would send next.
    pub(crate) next: Sync,
    /// The number of tasks in each push that the worker has not confirmed.
    pub(crate) pushes: Vec<u32>,
}

/// Whether one more crash would neither give a task up nor make it a suspect for the second time.
fn survives_crash(claimed: &Claimed) -> bool {
    Task::decode(claimed.id.clone(), claimed.head.clone())
        .is_some_and(|task| task.head.crashes == 0 && task.spec.crashes > 0)
}

/// Whether a reply may go to a worker that has not asked for it.
pub(crate) fn may_push(synced: &Synced) -> bool {
    synced.signals.is_empty() && synced.claimed.iter().all(survives_crash)
}

impl Offer {
    /// The offer that a sync leaves. `pushes` includes this reply, if it is pushed.
    pub(crate) fn after(client: u64, sync: &Sync, synced: &Synced, pushes: Vec<u32>) -> Option<Self> {
        let claimed = synced.claimed.len() as u32;
        let is_useful = (claimed < sync.capacity || !pushes.is_empty()) && !synced.more && !synced.draining;
        let is_small = pushes.len() < MAX_UNCONFIRMED_PUSHES
            && synced.claimed.iter().all(|task| task.body.len() <= MAX_BODY_BYTES);
        let next = Sync {
            number: sync.number + 1,
            confirmed: sync.number,
            capacity: sync.capacity.saturating_sub(claimed),
            running: sync.running + claimed,
            ends: Vec::new(),
            ..*sync
        };
        (is_useful && is_small && may_push(synced)).then_some(Self { client, next, pushes })
    }

    /// If the worker's own sync has crossed pushes: that sync as the worker would have sent it after them.
    pub(crate) fn behind_pushes(&self, sync: &Sync) -> Option<Self> {
        let crossed =
            self.next.number.checked_sub(sync.number).filter(|crossed| *crossed > 0 && !sync.recovers)?;
        let pushes = self.pushes[self.pushes.len().checked_sub(crossed as usize)?..].to_vec();
        let claimed: u32 = pushes.iter().sum();
        let next = Sync {
            number: self.next.number,
            confirmed: self.next.confirmed,
            capacity: sync.capacity.saturating_sub(claimed),
            running: sync.running + claimed,
            ..sync.clone()
        };
        Some(Self { client: self.client, next, pushes })
    }
}

/// A worker of a pool.
pub(crate) type Worker = (WorkerId, Object);

/// Each with the machine's time when its worker has last shown that it lives.
#[derive(Default)]
pub(crate) struct Offers(BTreeMap<Worker, (Offer, u64)>);

impl Offers {
    pub(crate) fn get(&self, worker: &Worker) -> Option<&Offer> {
        self.0.get(worker).map(|(offer, _)| offer)
    }

    /// The offer of a worker that has room, and has just shown that it lives.
    pub(crate) fn open(&self, worker: &Worker, now: u64) -> Option<&Offer> {
        let (offer, heard) = self.0.get(worker)?;
        (offer.next.capacity > 0 && heard.abs_diff(now) <= MAX_SILENCE_MS).then_some(offer)
    }

    pub(crate) fn set(&mut self, worker: Worker, offer: Option<Offer>) {
        let heard = self.0.remove(&worker).map_or(0, |(_, heard)| heard);
        self.0.extend(offer.map(|offer| (worker, (offer, heard))));
    }

    /// Records a heartbeat or a sync as proof that its worker is alive.
    pub(crate) fn hear(&mut self, command: &Command, now: u64) {
        let (worker, pool, lives) = match command {
            Command::RenewWorker(pool, worker, beat) => (*worker, pool, *beat != Command::LAST_BEAT),
            _ => {
                let Some((pool, sync)) = batch::sync_of(command) else { return };
                (sync.worker, pool, true)
            }
        };
        if let Some((_, heard)) = self.0.get_mut(&(worker, pool.clone())) {
            *heard = if lives { now } else { 0 };
        }
    }

    pub(crate) fn prune(&mut self, now: u64) {
        self.0.retain(|_, (_, heard)| heard.abs_diff(now) <= OFFER_RETENTION_MS);
    }
}

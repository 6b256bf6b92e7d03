//! The [offers](ponos_pool_model::pool::worker::offer) of idle workers. The applier repeats the last sync of such a worker in the
//! commit that wakes it, and pushes the reply. The reply to a sync that has crossed a push is pushed too.
//!
//! Offers are not stored. Without one, a worker is woken, and a sync that has crossed is refused and sent again.

use std::collections::BTreeMap;

use ponos_pool_model::pool::WorkerId;
use ponos_pool_model::pool::command::{MAX_UNCONFIRMED_PUSHES, Sync, Synced};
use ponos_pool_model::pool::worker::offer::{MAX_PUSHED_BODY_BYTES, MAX_SILENCE_MS, may_push};
use ponos_store::machine::Command;
use ponos_store::object::Object;

use crate::batch;

/// The offer of a worker that is silent for this long is dropped.
const OFFER_RETENTION_MS: u64 = 10_000;

#[derive(Clone)]
pub(crate) struct Offer {
    pub(crate) client: u64,
    /// The sync that the worker would send next.
    pub(crate) next: Sync,
    /// The number of tasks in each push that the worker has not confirmed.
    pub(crate) pushes: Vec<u32>,
}

impl Offer {
    /// The offer that a sync leaves. `pushes` includes this reply, if it is pushed.
    pub(crate) fn after(client: u64, sync: &Sync, synced: &Synced, pushes: Vec<u32>) -> Option<Self> {
        let claimed = synced.claimed.len() as u32;
        let is_useful = (claimed < sync.capacity || !pushes.is_empty()) && !synced.more && !synced.draining;
        let is_small = pushes.len() < MAX_UNCONFIRMED_PUSHES
            && synced.claimed.iter().all(|task| task.body.len() <= MAX_PUSHED_BODY_BYTES);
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

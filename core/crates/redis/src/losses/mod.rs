//! Detection of lost writes, for maps, streams and pools alike.
//!
//! A client keeps a [`Receipt`] for each object that it uses, also for a while after closing it. Receipts are compared with the server
//! when a connection changes or an object begins a generation. A flush does neither, so one receipt is also compared every few
//! seconds, and any loss has all others compared.

mod acks;
mod receipt;
mod verify;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use ponos_base::time::{self, Instant};
use ponos_engine::ObjectInfo;
use tokio::sync::Notify;

pub(super) use self::acks::AckRecord;
pub(super) use self::receipt::Receipt;
pub(super) use self::verify::Keys;
use super::connection::link::Link;
use super::connection::servers::Servers;

/// How often one receipt is compared without a cause.
const SAMPLE: Duration = Duration::from_secs(5);
/// How long the receipt of a closed object is kept: shorter than the tombstone of a destroyed one.
const KEPT_FOR: Duration = Duration::from_secs(30 * 60);
/// How many of those are kept. Beyond that, the oldest are dropped.
const KEPT: usize = 1_000;
/// How many receipts are compared at once.
const AT_ONCE: usize = 64;

/// The receipts of a client.
#[derive(Default)]
pub(super) struct Ledger {
    /// Each with the time when it was last in use.
    receipts: Mutex<BTreeMap<ObjectInfo, (Arc<Receipt>, Instant)>>,
    wake: Arc<Notify>,
}

impl Ledger {
    pub(super) fn start(servers: &Arc<Servers>) -> Arc<Self> {
        let ledger = Arc::<Self>::default();
        servers.spawn(ledger.clone().run(servers.clone()));
        ledger
    }

    /// The receipt of an object. `locate` is called if there is none yet.
    pub(super) fn receipt(
        &self,
        object: ObjectInfo,
        locate: impl FnOnce() -> (Arc<Link>, Keys),
    ) -> Arc<Receipt> {
        let mut receipts = self.receipts.lock();
        let (receipt, used) = receipts.entry(object).or_insert_with_key(|object| {
            let (link, keys) = locate();
            (Arc::new(Receipt::new(link, object.clone(), keys, self.wake.clone())), time::now())
        });
        *used = time::now();
        receipt.clone()
    }

    /// How many losses each object has had.
    pub(super) fn losses(&self) -> Vec<(ObjectInfo, u64)> {
        let receipts = self.receipts.lock();
        let used = receipts.iter().filter(|(_, (receipt, _))| !receipt.is_blank());
        used.map(|(object, (receipt, _))| (object.clone(), receipt.losses())).collect()
    }

    /// This client has replaced these objects on purpose.
    pub(super) fn imported(&self, objects: &[ObjectInfo]) {
        let receipts = self.receipts.lock();
        objects.iter().filter_map(|object| receipts.get(object)).for_each(|(receipt, _)| receipt.clear());
    }

    fn matching(&self, matches: fn(&Receipt) -> bool) -> Vec<Arc<Receipt>> {
        self.receipts
            .lock()
            .values()
            .map(|(receipt, _)| receipt)
            .filter(|receipt| matches(receipt))
            .cloned()
            .collect()
    }

    async fn run(self: Arc<Self>, servers: Arc<Servers>) {
        let mut connections = servers.connections();
        let mut next_sample = time::now() + SAMPLE;
        let mut samples = 0;
        loop {
            tokio::select! {
                biased;
                () = time::sleep_until(next_sample) => {
                    next_sample = time::now() + SAMPLE;
                    samples += 1;
                    self.prune();
                    self.sample(samples);
                }
                () = servers.until(|| servers.connections() != connections) => {
                    connections = servers.connections();
                    self.doubt_all();
                }
                () = self.wake.notified() => {}
            }
            self.check_doubted().await;
        }
    }

    fn sample(&self, round: usize) {
        let receipts = self.matching(Receipt::needs_sample);
        if let Some(at) = round.checked_rem(receipts.len()) {
            receipts[at].doubt();
        }
    }

    fn doubt_all(&self) {
        self.matching(Receipt::has_marks).iter().for_each(|receipt| receipt.doubt());
    }

    /// Compares the receipts that are in doubt. One whose server does not answer stays so.
    pub(super) async fn check_doubted(&self) {
        for receipts in self.matching(Receipt::is_due).chunks(AT_ONCE) {
            join_all(receipts.iter().map(|receipt| receipt.check())).await;
        }
        if !self.matching(Receipt::take_alarm).is_empty() {
            self.doubt_all();
        }
    }

    fn prune(&self) {
        let mut receipts = self.receipts.lock();
        let mut closed = Vec::new();
        for (object, (receipt, used)) in receipts.iter_mut() {
            if Arc::strong_count(receipt) > 1 {
                *used = time::now();
            } else {
                let is_of_use = !receipt.is_blank() && time::since(*used) < KEPT_FOR;
                closed.push((is_of_use, *used, object.clone()));
            }
        }
        closed.sort_unstable();
        for (rank, (is_of_use, _, object)) in closed.iter().rev().enumerate() {
            if !is_of_use || rank >= KEPT {
                receipts.remove(object);
            }
        }
    }
}

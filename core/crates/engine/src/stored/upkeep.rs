//! The background work of a client: it deletes the rows of dropped tables, makes up for lost notices, and finds the end of an outage.

use std::time::Duration;

use ponos_base::time;
use ponos_model::error::Result;
use ponos_model::stream::record::EventId;
use ponos_store::backend::Subscriber;
use ponos_store::machine::{Command, catalog, log};

use super::handle::Store;
use crate::ClientStatus;
use crate::health::Access;

/// The pause before failed work is tried again.
const AGAIN: Duration = Duration::from_secs(1);

/// How often a client looks for the rows that another process has dropped. A command ends before it has deleted them.
const GARBAGE_INTERVAL: Duration = Duration::from_secs(10);

pub(super) async fn run(store: Store, is_shared: bool) {
    let sweeping = async {
        loop {
            until_done(|| sweep(&store)).await;
            tokio::select! {
                biased;
                () = store.hub.garbage.notified() => {}
                () = time_to_look(&store), if is_shared => {}
            }
        }
    };
    let repairing = async {
        loop {
            store.hub.missed.notified().await;
            until_done(|| ask_streams(&store)).await;
        }
    };
    tokio::join!(biased; sweeping, repairing, probe_in_outages(&store));
}

/// A client that only produces never looks, so its database can sleep.
async fn time_to_look(store: &Store) {
    loop {
        time::sleep_awake(time::awake() + GARBAGE_INTERVAL).await;
        if store.hub.is_listening() {
            return;
        }
    }
}

/// Without this, an idle client would not be live again before its next call.
async fn probe_in_outages(store: &Store) {
    let health = &store.hub.health;
    loop {
        health.status_after(ClientStatus::Live).await;
        time::sleep_awake(time::awake() + AGAIN).await;
        match health.needs() {
            Some(Access::Write) => drop(store.apply::<()>(Command::Ping).await),
            Some(Access::Read) => drop(store.read(|_| Ok(())).await),
            None => {}
        }
    }
}

async fn until_done<F: Future<Output = Result<()>>>(work: impl Fn() -> F) {
    while let Err(error) = work().await {
        crate::log!(debug, %error, "the upkeep of the store is tried again");
        time::sleep_awake(time::awake() + AGAIN).await;
    }
}

async fn sweep(store: &Store) -> Result<()> {
    let mut has_garbage = store.read(|tx| Ok(catalog::has_garbage(tx))).await?;
    while has_garbage {
        has_garbage = store.apply(Command::Sweep).await?;
        // A backend in memory never waits.
        tokio::task::yield_now().await;
    }
    Ok(())
}

/// Tells each open stream where it is. Maps and pools ask by themselves.
async fn ask_streams(store: &Store) -> Result<()> {
    for (object, listener) in store.hub.streams() {
        let Some(listener) = listener.upgrade() else { continue };
        let known = listener.last();
        match store.read(move |tx| log::tail(tx, &object)).await? {
            Some((tail, _)) => {
                listener.grown(tail.last);
                tail.due.into_iter().for_each(|due| listener.delayed(due));
            }
            // Otherwise a new incarnation has begun meanwhile.
            None if listener.last() == known => listener.grown(EventId::default()),
            None => {}
        }
    }
    Ok(())
}

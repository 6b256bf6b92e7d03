//! The engine's time in a cluster. One shard has the note about jumps of the clock, and two others have spare notes for
//! clients that open while that shard is down.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::{join_all, select_ok};
use ponos_base::time::{self, Instant};
use ponos_model::clock::Told;
use ponos_model::error::{Error, Result};
use ponos_model::topology::{ALL_SLOTS, Endpoint};
use ponos_ring_model::membership::placement;

use crate::connection::clock::MAX_AGE;
use crate::connection::node::Role;
use crate::connection::servers::Servers;

/// How often spare notes are checked once the clock has jumped. A failover may have lost one.
const RECHECK: Duration = Duration::from_secs(60);

/// Reads the engine's time from the node that has the note about it.
pub(crate) async fn read(servers: &Arc<Servers>) -> Result<()> {
    let node = servers.node(servers.slot(&servers.clock.key))?;
    let session = servers.settled(&node, Role::Commands).await?;
    servers.clock.read(&session).await.inspect_err(|error| drop(servers.follow(&session, error)))
}

/// Takes the time from the first spare note that answers on another shard than that of the note.
pub(crate) async fn read_spare(servers: &Servers) {
    let failed = owner(servers, &servers.clock.key);
    let mut keys = spare_keys(&servers.clock.key);
    keys.retain(|key| owner(servers, key) != failed);
    if !keys.is_empty() {
        drop(select_ok(keys.iter().map(|key| Box::pin(compare(servers, key)))).await);
    }
}

/// Follows the time, and keeps the spare notes right. They cost nothing while the clock has never jumped and its shard answers.
pub(crate) async fn keep(servers: Arc<Servers>) {
    let mut checked: Option<(Option<Told>, Instant)> = None;
    loop {
        time::sleep(time::jitter(MAX_AGE / 4)).await;
        let mut period = RECHECK;
        if servers.clock.is_old()
            && let Err(error) = read(&servers).await
        {
            ponos_engine::log!(debug, %error, "the cluster's time could not be read");
            period = MAX_AGE;
        } else if servers.clock.note().is_none() {
            continue;
        }
        let note = servers.clock.note();
        let is_due = checked.is_none_or(|(known, at)| known != note || time::since(at) >= period);
        if is_due && check_spares(&servers).await {
            checked = Some((note, time::now()));
        }
    }
}

/// Returns whether all spare notes are right now.
async fn check_spares(servers: &Servers) -> bool {
    let keys = spare_keys(&servers.clock.key);
    let deadline = time::now() + MAX_AGE / 4;
    let checks = keys.iter().map(|key| time::within(deadline, "the answer", compare(servers, key)));
    join_all(checks).await.iter().all(Result::is_ok)
}

async fn compare(servers: &Servers, key: &[u8]) -> Result<()> {
    let endpoint = owner(servers, key).ok_or_else(|| Error::unavailable("no node serves the hash slot"))?;
    let session = servers.any_session(&endpoint).await?;
    // The client follows only the slots that it uses, so this one may have moved long ago.
    servers.clock.compare_with_spare(&session, key).await.inspect_err(|_| servers.refresh.0.notify_one())
}

fn owner(servers: &Servers, key: &[u8]) -> Option<Endpoint> {
    servers.slots.read().owner(servers.slot(key)).map(|owner| owner.endpoint.clone())
}

/// Keys whose slots are a third and two thirds of all slots behind that of the note. With a hash tag in the prefix there are none.
fn spare_keys(note: &[u8]) -> Vec<Vec<u8>> {
    const NEAR: u16 = 64;
    const TRIES: u32 = 4_096;
    let slots = ALL_SLOTS.end() + 1;
    let behind = |thirds: u16| {
        let wanted = (placement::slot(note) + thirds * (slots / 3)) % slots;
        let mut keys = (0..TRIES).map(|number| [note, format!(":{number}").as_bytes()].concat());
        keys.find(|key| placement::slot(key).abs_diff(wanted) <= NEAR)
    };
    [1, 2].into_iter().filter_map(behind).collect()
}

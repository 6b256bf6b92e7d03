//! No write is acknowledged by a stranger, or by a former primary long after the sentinels have agreed on a new one.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::sync::Arc;
use std::time::Duration;

use ponos::{Map, Ponos};
use ponos_sim::fault::{Cause, Failover, Fault, Which};
use ponos_sim::net::{Door, Net, Weather};
use ponos_sim::run::stage_on;
use ponos_sim::topology::Topology::{self, Cluster, Sentinel};
use ponos_test_support::{Chance, Log};
use tokio::time::{Instant, sleep};

const SCOPE: &str = "shop";
/// When all faults are over, in milliseconds.
const END: u64 = 45_000;

async fn open(net: &Net, topology: Topology, client: usize) -> (Ponos, Map) {
    let client = ponos::simulation::open(&topology.url(false), Arc::new(net.dialer(client))).await.unwrap();
    let map = client.scope(SCOPE).map("m").await.unwrap();
    (client, map)
}

const fn failover(cause: Cause, takes: u64, loses: bool) -> Fault {
    Fault::Failover(Failover { key: SCOPE, cause, takes, loses })
}

/// A client writes all the time. Returns when the writes began that were acknowledged, and that a new client does not find.
fn missing_writes(topology: Topology, seed: u64, faults: &[(u64, Fault)]) -> Vec<u64> {
    stage_on(topology, seed, 2, faults, async |net| {
        let began = Instant::now();
        let (_client, map) = open(&net, topology, 0).await;
        let mut acknowledged = Vec::new();
        while let now @ ..END = began.elapsed().as_millis() as u64 {
            if map.set(&now.to_string(), "").await.is_ok() {
                acknowledged.push(now);
            }
            sleep(Duration::from_millis(200)).await;
        }
        assert!(
            acknowledged.last() > Some(&(END - 1_000)),
            "seed {seed}: writes do not go on after {faults:?}"
        );
        let (_client, kept) = open(&net, topology, 1).await;
        acknowledged.retain(|at| kept.get(&at.to_string()).is_none());
        acknowledged
    })
}

#[test]
fn a_client_stays_with_its_cluster_while_strangers_have_addresses_of_it() {
    for seed in 0..30 {
        let mut chance = Chance::new(seed);
        let faults = [
            // One address of the URL at most: two would be a cluster that was rebuilt.
            (chance.between(1_000, 9_000), Fault::Stranger(chance.below(6) as usize, 25_000)),
            (chance.between(1_000, 9_000), Fault::Stranger(chance.between(2, 5) as usize, 25_000)),
            (chance.between(1_000, 9_000), failover(Cause::Kill, 8_000, false)),
            (chance.between(1_000, 20_000), Fault::Cut(0, Which::All)),
        ];
        assert_eq!(missing_writes(Cluster, seed, &faults), [0; 0], "seed {seed}: {faults:?}");
    }
}

#[test]
fn a_cluster_that_was_rebuilt_is_followed_and_reported_as_a_loss() {
    let faults: Vec<_> = (0..6).map(|address| (1_000, Fault::Stranger(address, 60_000))).collect();
    stage_on(Cluster, 0, 2, &faults, async |net| {
        let log = Log::capture();
        let (_client, map) = open(&net, Cluster, 0).await;
        map.set("before", "").await.unwrap();
        sleep(Duration::from_secs(6)).await;
        map.set("after", "").await.unwrap();
        let (_other, found) = open(&net, Cluster, 1).await;
        assert!(found.get("before").is_none() && found.get("after").is_some());
        for wanted in ["was rebuilt", "has lost changes"] {
            assert_eq!(log.lines().iter().filter(|line| line.contains(wanted)).count(), 1, "{wanted}");
        }
    });
}

#[test]
fn a_failover_is_followed_after_the_sentinels_have_forgotten_their_epoch() {
    const AGREED: u64 = 15_000;
    let shut = Weather { door: Door::Shut, ..Weather::default() };
    for seed in 0..30 {
        let mut chance = Chance::new(seed);
        let mut faults = vec![
            (1_000, failover(Cause::Manual, 0, false)),
            (3_000, failover(Cause::Manual, 0, false)),
            (chance.between(6_000, AGREED - 300), Fault::ResetSentinels),
            (AGREED - 200, failover(Cause::Isolated, 200, true)),
            (chance.between(AGREED + 5_000, 25_000), Fault::Cut(0, Which::All)),
        ];
        let sentinel = chance.below(3) as usize;
        match seed % 3 {
            0 => faults.push((5_000, Fault::Stale(sentinel, 30_000))),
            1 => faults.push((5_000, Fault::Stranger(2 + sentinel, 30_000))),
            _ => {}
        }
        if seed % 2 == 0 {
            // The client does not see the failover happen.
            faults.extend([
                (AGREED - 500, Fault::Weather(0, shut, 501)),
                (AGREED - 500, Fault::Cut(0, Which::All)),
            ]);
        }
        let missing = missing_writes(Sentinel, seed, &faults);
        assert!(
            missing.iter().all(|at| (AGREED - 500..AGREED + 5_000).contains(at)),
            "seed {seed}: {missing:?}, {faults:?}"
        );
    }
}

//! What reports success is complete: large objects are loaded, searched, listed, exported and migrated during each sort of fault.
//! `PONOS_READ_SEEDS` sets the number of faults for each topology.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use ponos::map::ScanOptions;
use ponos::pool::TaskState;
use ponos::simulation::Dial;
use ponos::{EngineUrl, ErrorKind, Ponos, PoolOptions, Result, Scope, Settings};
use ponos_sim::case::Case;
use ponos_sim::fault::{Climate, Fault};
use ponos_sim::net::Net;
use ponos_sim::redis::{HOST, pack, port};
use ponos_sim::run::stage_on;
use ponos_sim::topology::Topology;
use ponos_test_support::Chance;
use tokio::io::AsyncWriteExt;
use tokio::time::{Instant, sleep, sleep_until};

const KEYS: usize = 300;
const TASKS: usize = 150;
const SMALL_MAPS: usize = 150;

/// Two scopes in the slot that the faults strike. An export needs one that no migration changes.
const SCOPE: &str = "shop";
const OLD_SCOPE: &str = "old-3938";

/// When the reads begin, in milliseconds. No restart goes back to before the data.
const BEGIN: u64 = 8_000;

/// The settings of a pool, and a task that is done, as `tests/records/formats/format-2.json` has them.
const OLD_SETTINGS: &[u8] = b"\x04\x88'\x04json\x02\x07default\x05large";
const OLD_TASK: &[u8] =
    b"\0\0\0\0\0\0\0\x01?\x01\x06double\0\xa7\xeb\xa9\x90\xab4\x07\xee\xeb\xa9\x90\xab4\x01\x01\x0242";

/// Writes a pool of format 2 and many small maps. Each server takes the keys that are its own.
async fn plant(net: &Net, topology: Topology, hides_run: bool) {
    let pool = |part| format!("ponos:{{{OLD_SCOPE}}}:w:old:{part}").into_bytes();
    let mut commands = pack(&[b"HSET", &pool("b")[..], b"g", OLD_SETTINGS]);
    commands.extend(pack(&[b"HSET", &pool("n")[..], b"0", b""]));
    for task in 0..TASKS {
        commands.extend(pack(&[b"HSET", &pool("j0")[..], format!("j{task}").as_bytes(), OLD_TASK]));
    }
    for map in 0..SMALL_MAPS {
        commands.extend(pack(&["HSET", &format!("ponos:{{{OLD_SCOPE}}}:m:{map}:h"), "", ""]));
    }
    if hides_run {
        commands.extend(pack(&["ACL", "SETUSER", "default", "-info", "-cluster|nodes"]));
    }
    let servers = match topology {
        Topology::Single => 1,
        Topology::Sentinel => 2,
        Topology::Cluster => 6,
    };
    for server in 0..servers {
        let settings = Settings::parse(&format!("redis://{HOST}:{}", port(server))).unwrap();
        let EngineUrl::Redis(url) = settings.engine else { unreachable!() };
        let (_answers, mut line, _) = net.dialer(0).dial(&url).await.unwrap();
        line.write_all(&commands).await.unwrap();
        sleep(Duration::from_millis(100)).await;
    }
}

async fn fill(scope: &Scope) -> Result<()> {
    let map = scope.map("large").await?;
    // Three times, so that a scan is cheaper than the log.
    for _ in 0..3 {
        (0..KEYS).fold(map.txn(), |txn, key| txn.set(&key.to_string(), "v")).commit().await?;
    }
    map.close().await;
    Ok(())
}

async fn load(scope: &Scope) -> Result<usize> {
    let map = scope.map("large").await?;
    map.close().await;
    Ok(map.len())
}

async fn search(scope: &Scope) -> Result<usize> {
    let mut keys = BTreeSet::new();
    let mut options = ScanOptions::default();
    loop {
        let page = scope.map_entries("large", options.clone()).await?;
        keys.extend(page.entries.into_iter().map(|entry| entry.key));
        options.cursor = page.cursor;
        if options.cursor.is_none() {
            return Ok(keys.len());
        }
    }
}

async fn list(client: &Ponos) -> Result<usize> {
    let listing = client.objects().await?;
    if listing.unreachable.is_empty() {
        Ok(listing.objects.len())
    } else {
        Err(ponos::Error::unavailable("a shard is named"))
    }
}

async fn export(scope: &Scope) -> Result<usize> {
    Ok(scope.export(&mut Vec::new()).await?.keys as usize)
}

async fn migrate(scope: &Scope) -> Result<usize> {
    let pool = scope.pool_with("old", PoolOptions::default().slots(4).codec("json")).await?;
    let tasks = pool.tasks(TaskState::Done, 2 * TASKS).await;
    pool.close().await;
    Ok(tasks?.len())
}

/// Repeats a read until one succeeds that began after the fault. Returns what each success has counted.
async fn counts(fault_at: Instant, read: impl AsyncFn() -> Result<usize>) -> Vec<usize> {
    let mut counts = Vec::new();
    loop {
        let is_last = Instant::now() > fault_at;
        match read().await {
            Ok(count) => counts.push(count),
            Err(error) if error.kind() == ErrorKind::NotFound => counts.push(0),
            Err(error) => {
                assert!(fault_at.elapsed() < Duration::from_secs(90), "it never succeeds: {error}");
                sleep(Duration::from_millis(200)).await;
                continue;
            }
        }
        if is_last {
            return counts;
        }
        // On lines without a delay, no time would pass.
        sleep(Duration::from_millis(1)).await;
    }
}

/// Any fault of the simulation; for two of three seeds, one that changes the server.
fn fault(topology: Topology, seed: u64, chance: &mut Chance) -> Fault {
    let changes_server = |fault: &Fault| {
        matches!(fault, Fault::Restart(_) | Fault::Flush | Fault::Failover(_) | Fault::Move(..))
    };
    loop {
        let climate = *chance.pick(&[Climate::Rough, Climate::Lossy]);
        let mut faults = Case::on(topology, chance.next(), 120_000, climate).faults;
        faults.retain(|(_, fault)| seed.is_multiple_of(3) || changes_server(fault));
        if !faults.is_empty() {
            return chance.pick(&faults).1.clone();
        }
    }
}

fn check(topology: Topology, seed: u64) {
    let mut chance = Chance::new(seed);
    let fault = fault(topology, seed, &mut chance);
    let at = BEGIN + chance.below(60);
    let faults = [(BEGIN, Fault::Lag(chance.below(20), 1_000)), (at, fault.clone())];
    stage_on(topology, seed, 3, &faults, async |net| {
        let began = Instant::now();
        plant(&net, topology, seed % 4 == 3).await;
        let dialer = Arc::new(net.dialer(fault.client().unwrap_or(0)));
        let client = ponos::simulation::open(&topology.url(false), dialer).await.unwrap();
        let scope = client.scope(SCOPE);
        let old_scope = client.scope(OLD_SCOPE);
        fill(&scope).await.unwrap();
        sleep_until(began + Duration::from_millis(BEGIN)).await;
        let fault_at = began + Duration::from_millis(at);
        let (loads, searches, listings, exports, migrations) = tokio::join!(
            counts(fault_at, async || load(&scope).await),
            counts(fault_at, async || search(&scope).await),
            counts(fault_at, async || list(&client).await),
            counts(fault_at, async || export(&scope).await),
            counts(fault_at, async || migrate(&old_scope).await),
        );
        sleep(Duration::from_secs(12)).await;
        let last_migration = counts(fault_at, async || migrate(&old_scope).await).await;
        for (read, counts, whole) in [
            ("load", loads, KEYS),
            ("search", searches, KEYS),
            ("listing", listings, SMALL_MAPS + 2),
            ("export", exports, KEYS),
            ("migration", [migrations, last_migration].concat(), TASKS),
        ] {
            // After a flush there is at most the pool that was opened again.
            let is_complete = |count: &usize| *count == whole || (fault == Fault::Flush && *count <= 1);
            assert!(
                counts.iter().all(is_complete),
                "{topology:?}, seed {seed}, {fault:?}: {read} of {whole} gives {counts:?}"
            );
        }
    });
}

fn check_all(topology: Topology) {
    let seeds = std::env::var("PONOS_READ_SEEDS").map_or(60, |seeds| seeds.parse().unwrap());
    (0..seeds).for_each(|seed| check(topology, seed));
}

#[test]
fn on_one_server() {
    check_all(Topology::Single);
}

#[test]
fn behind_sentinels() {
    check_all(Topology::Sentinel);
}

#[test]
fn in_a_cluster() {
    check_all(Topology::Cluster);
}

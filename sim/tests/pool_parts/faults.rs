//! Limits, the order of keys and progress, while primaries fail, slots move and workers die.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use ponos::pool::{Limit, PoolOptions, Rate, TaskFilter, TaskOptions, TaskState, Whose};
use ponos::{MetricsOptions, Pool};
use ponos_sim::fault::{Cause, Failover, Fault};
use ponos_sim::net::Net;
use ponos_sim::run::stage_on;
use ponos_sim::topology::Topology::Cluster;
use ponos_test_support::Chance;
use tokio::time::{Instant, sleep, sleep_until};

use super::{ALL_KINDS, PART_COUNT, POOL_NAME, Runs, connect, fill, in_part, ms, open, running, scope_of};

const ACTIVE_MS: u64 = 60_000;
const FAULT_PERIOD_MS: u64 = 14_000;
const WORKER_CONCURRENCY: usize = 6;
const PACED_PER_SECOND: usize = 5;

/// Longer than a failover and a lease together.
const LONGEST_STALL_MS: u64 = 30_000;

fn faults(chance: &mut Chance) -> Vec<(u64, Fault)> {
    let fault = |number: u64| {
        let key = scope_of(chance.below(PART_COUNT as u64) as usize);
        let cause = *chance.pick(&[Cause::Kill, Cause::Stop, Cause::Manual]);
        let failover =
            Failover { key, cause, takes: chance.between(500, 8_000), loses: cause == Cause::Kill };
        let fault = if number % 2 == 1 {
            Fault::Move(key, *chance.pick(&[0, 300, 2_000]))
        } else {
            Fault::Failover(failover)
        };
        (3_000 + number * FAULT_PERIOD_MS + chance.below(1_000), fault)
    };
    (0..ACTIVE_MS / FAULT_PERIOD_MS).map(fault).collect()
}

/// Adds tasks one after the other, and returns their ids. Those of the kind "keyed" have this key.
async fn produce(pool: Pool, key: String, mut chance: Chance, until: Instant) -> Vec<String> {
    let mut ids = Vec::new();
    while Instant::now() < until {
        let kind = *chance.pick(&ALL_KINDS);
        let mut options = TaskOptions::default().id(format!("{key}-{:05}", ids.len()));
        options.key = (kind == "keyed").then(|| key.clone());
        let task_ms = chance.between(1, if kind == "single" { 400 } else { 1_200 }).to_string();
        loop {
            sleep(ms(chance.below(500))).await;
            if let Ok(task) = pool.enqueue_with(kind, task_ms.clone(), options.clone()).await {
                break ids.push(task.id());
            }
        }
    }
    ids
}

async fn run_under_faults(net: Net, seed: u64) {
    let began = Instant::now();
    let runs = Runs::default();
    let clients = join_all((0..4).map(|client| open(&net, client, PART_COUNT))).await;
    let pool = &clients[0].1;
    let rate = Rate { count: PACED_PER_SECOND as u32, per: 1_000, burst: 1 };
    for (kind, limit) in [
        ("single", running(1)),
        ("few", running(3)),
        ("paced", Limit { rate: Some(rate), ..Limit::default() }),
    ] {
        pool.limit(&Whose::Kind(kind.to_owned()), limit).await.unwrap();
    }
    let mut workers =
        join_all((0..4).map(|number| runs.work(&clients[number].1, number, WORKER_CONCURRENCY))).await;
    // The last two have no tenant.
    let producers = (0..PART_COUNT + 2).map(|number| {
        let pool = if number < PART_COUNT { in_part(pool, number) } else { pool.clone() };
        produce(pool, format!("key{number}"), Chance::new(seed * 100 + number as u64), began + ms(ACTIVE_MS))
    });
    let death = async {
        sleep(ms(Chance::new(seed).below(ACTIVE_MS))).await;
        drop(workers.pop());
    };
    let (ids, ()) = tokio::join!(join_all(producers), death);
    while !pool.counts().await.is_ok_and(|counts| counts.is_empty()) {
        assert!(
            began.elapsed() < ms(3 * ACTIVE_MS),
            "seed {seed}: {:?}",
            pool.info().await.map(|info| info.blocked)
        );
        sleep(ms(1_000)).await;
    }
    let returned: BTreeSet<_> = runs.matching(|run| run.has_returned).into_iter().map(|run| run.id).collect();
    assert!(returned == ids.concat().into_iter().collect(), "seed {seed}: a task is lost");
    let done: u64 = pool.info().await.unwrap().kinds.iter().map(|kind| kind.done_total).sum();
    assert_eq!(done as usize, returned.len(), "seed {seed}: a task is doubled");
    check_runs(&runs, seed);
}

fn check_runs(runs: &Runs, seed: u64) {
    assert_eq!(runs.most_at_once(|run| run.kind == "single"), 1, "seed {seed}");
    assert_eq!(runs.most_at_once(|run| run.kind == "few"), 3, "seed {seed}");
    assert_eq!(runs.most_at_once(|run| run.worker == 0), WORKER_CONCURRENCY, "seed {seed}");
    // A claim whose reply was delayed starts late, beside later ones.
    for starts in runs.matching(|run| run.kind == "paced").windows(5 * PACED_PER_SECOND + 3) {
        assert!(starts[starts.len() - 1].began - starts[0].began >= ms(5_000), "seed {seed}: {starts:?}");
    }
    for key in (0..PART_COUNT + 2).map(|number| Some(format!("key{number}"))) {
        assert_eq!(runs.most_at_once(|run| run.key == key), 1, "seed {seed}: {key:?}");
        assert!(runs.matching(|run| run.key == key).is_sorted_by_key(|run| &run.id), "seed {seed}: {key:?}");
    }
    let first = runs.matching(|_| true)[0].began;
    for kind in ALL_KINDS {
        for from in (0..=ACTIVE_MS - LONGEST_STALL_MS).step_by(5_000) {
            let span = first + ms(from)..first + ms(from + LONGEST_STALL_MS);
            let starts =
                runs.by_part(|run| run.kind == kind && !run.tenant.is_empty() && span.contains(&run.began));
            assert!(!starts.contains(&0), "seed {seed}: a part starves: {kind} from {from} ms: {starts:?}");
        }
    }
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn limits_and_keys_hold_and_no_part_starves() {
    let seeds = std::env::var("PONOS_PARTS_SEEDS").map_or(1, |count| count.parse().unwrap());
    for seed in 1..=seeds {
        stage_on(Cluster, seed, 4, &faults(&mut Chance::new(seed)), async |net| {
            run_under_faults(net, seed).await;
        });
    }
}

async fn outlast_outage(net: Net) {
    let began = Instant::now();
    let runs = Runs::default();
    let (_client, pool) = open(&net, 0, PART_COUNT).await;
    let few = Whose::Kind("few".to_owned());
    pool.limit(&few, running(PART_COUNT as u64)).await.unwrap();
    for part in 0..PART_COUNT {
        fill(&in_part(&pool, part), "plain", 1, 20_000).await;
    }
    let first_worker = runs.work(&pool, 0, PART_COUNT).await;
    sleep_until(began + ms(22_000)).await;
    let finished = runs.by_part(|run| run.has_returned);
    assert_eq!((finished[0], finished[3], finished.iter().sum()), (0, 1, 4), "{finished:?}");
    first_worker.close().await;

    // A program starts, although the shard of the directory is down.
    let client = connect(&net, 1).await;
    let pool = client.pool(POOL_NAME).await.unwrap();
    pool.limit(&few, running(PART_COUNT as u64)).await.unwrap();
    let _worker = runs.work(&pool, 1, 10).await;
    fill(&in_part(&pool, 3), "few", 20, 500).await;
    for _ in 0..PART_COUNT {
        fill(&pool, "keyed", 64, 1).await;
    }
    sleep(ms(5_000)).await;
    assert_eq!(runs.matching(|run| run.worker == 1 && run.has_returned).len(), 20 + 64 * PART_COUNT);
    assert_eq!(runs.most_at_once(|run| run.kind == "few"), 4, "the grants of all parts that answer");

    fill(&in_part(&pool, 3), "unserved", 2, 1).await;
    let queued = TaskFilter::default().state(TaskState::Queued);
    assert_eq!(in_part(&pool, 3).find(&queued, 99).await.unwrap().tasks.len(), 2);
    fill(&in_part(&pool, 3), "few", 4, 60_000).await;
    let fifth = in_part(&pool, 3).enqueue("few", "1").await.unwrap();
    sleep(ms(1_000)).await;
    assert!(fifth.why().await.unwrap().reason.contains("is missing, and keeps its share"));
    let refused_change = pool.limit(&few, running(1)).await.unwrap_err();
    assert!(!refused_change.maybe_applied());
    for error in [refused_change, pool.counts().await.unwrap_err(), pool.find(&queued, 1).await.unwrap_err()]
    {
        assert!(error.message().contains("of 6 is missing"), "{error}");
    }
    let mut options = MetricsOptions::default();
    options.server = true;
    let metrics = client.metrics(options).await.unwrap();
    assert!(metrics.contains("ponos_part_missing{") && metrics.contains("ponos_tasks{"), "{metrics}");

    sleep_until(began + ms(200_000)).await;
    assert_eq!(runs.by_part(|run| run.kind == "plain" && run.has_returned), [1; PART_COUNT]);
}

#[test]
fn a_shard_that_is_down_stops_only_its_own_parts() {
    for cause in [Cause::Kill, Cause::Stop] {
        let outage = Fault::Failover(Failover { key: POOL_NAME, cause, takes: 130_000, loses: false });
        stage_on(Cluster, 1, 2, &[(2_000, outage)], outlast_outage);
    }
}

#[test]
fn a_rolling_deploy_that_lowers_a_limit_runs_each_task_once_and_in_order() {
    stage_on(Cluster, 1, 5, &[], async |net| {
        let runs = Runs::default();
        let few = Whose::Kind("few".to_owned());
        let start = async |number: usize, most: u64| {
            let (client, pool) = open(&net, number, PART_COUNT).await;
            pool.limit(&few, running(most)).await.unwrap();
            (client, runs.work(&pool, number, WORKER_CONCURRENCY).await)
        };
        let (_client, pool) = open(&net, 0, PART_COUNT).await;
        let old_processes = [start(1, 3).await, start(2, 3).await];
        let until = Instant::now() + ms(8_000);
        let producers = (0..PART_COUNT)
            .map(|part| produce(in_part(&pool, part), format!("key{part}"), Chance::new(part as u64), until));
        let deploy = async {
            let mut new_processes = Vec::new();
            for (number, (client, worker)) in (3..).zip(old_processes) {
                sleep(ms(2_000)).await;
                new_processes.push(start(number, 2).await);
                worker.close().await;
                client.close().await;
            }
            new_processes
        };
        let (ids, _new_processes) = tokio::join!(join_all(producers), deploy);
        while !pool.counts().await.unwrap().is_empty() {
            assert!(Instant::now() < until + ms(LONGEST_STALL_MS), "tasks are left");
            sleep(ms(1_000)).await;
        }
        let mut started: Vec<_> = runs.matching(|_| true).into_iter().map(|run| run.id).collect();
        started.sort();
        let mut added = ids.concat();
        added.sort();
        assert!(started == added, "a task is lost or doubled");
        assert!(runs.most_at_once(|run| run.kind == "few") <= 3);
        assert_eq!(runs.most_at_once(|run| run.kind == "few" && run.worker >= 3), 2);
        for key in (0..PART_COUNT).map(|part| Some(format!("key{part}"))) {
            assert!(runs.matching(|run| run.key == key).is_sorted_by_key(|run| &run.id), "{key:?}");
        }
    });
}

#[test]
fn each_part_replaces_a_killed_worker_after_the_configured_lease() {
    const LEASE_MS: u64 = 1_000;
    stage_on(Cluster, 1, 2, &[], async |net| {
        let runs = Runs::default();
        let start = async |number: usize| {
            let client = connect(&net, number).await;
            let options = PoolOptions::default().parts(PART_COUNT).lease(ms(LEASE_MS));
            let pool = client.pool_with(POOL_NAME, options).await.unwrap();
            let worker = runs.work(&pool, number, WORKER_CONCURRENCY).await;
            (client, pool, worker)
        };
        let (_client, pool, _killed) = start(0).await;
        for part in 0..PART_COUNT {
            in_part(&pool, part).enqueue("plain", "60000").await.unwrap();
        }
        sleep(ms(2_000)).await;
        let _survivor = start(1).await;
        sleep(ms(2_000)).await;
        assert_eq!(runs.by_part(|run| run.worker == 1), [0; PART_COUNT]);

        net.kill(0);
        sleep(ms(2 * LEASE_MS)).await;
        assert_eq!(runs.by_part(|run| run.worker == 1), [1; PART_COUNT]);
    });
}

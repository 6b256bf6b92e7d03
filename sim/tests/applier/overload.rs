//! Slow commits, slow clients and too much work make it slower, and nothing else.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use bytes::Bytes;
use futures_util::future::join_all;
use ponos::Error;
use ponos::pool::{BatchOptions, Handlers, Job, Pool};
use ponos_sim::database::{Database, Mishap};
use ponos_test_support::{Chance, Log};
use tokio::time::{Instant, sleep};

use super::{check_starts, costs, ms, pool, simulate, workers};

fn check_leases(log: &Log) {
    let lines = log.lines();
    let lost = lines.iter().find(|line| line.contains("cannot renew its lease") || line.contains("for dead"));
    assert_eq!(lost, None);
}

/// Adds tasks with different payloads, and returns those.
async fn add(tasks: &Pool, name: String, count: usize) -> Vec<Bytes> {
    let payloads: Vec<Bytes> = (0..count).map(|number| format!("{name}-{number}").into()).collect();
    tasks.enqueue_many("k", payloads.clone(), BatchOptions::default()).await.unwrap();
    payloads
}

#[test]
fn a_slow_server_is_not_taken_for_a_dead_applier() {
    for commit_ms in [400, 470, 900] {
        simulate(1, async move |database| {
            let log = Log::capture();
            let _workers = workers(&database, 20).await;
            *database.commit_time.lock() = (ms(commit_ms), ms(0));
            // Between two commits the server is not busy, and the last one looks old.
            database.strike(0, |line| line.upload_time = ms(25));
            costs(&database);
            sleep(ms(20_000)).await;
            let costs = costs(&database);
            assert!(costs.commits > 15 && costs.refused == 0, "{costs:?}");
            assert_eq!(database.applier(), Some(0));
            check_leases(&log);
        });
    }
}

#[test]
fn a_slow_applier_gives_way() {
    for is_throttled in [false, true] {
        simulate(1, async move |database| {
            let _workers = workers(&database, 2).await;
            let (_producer, tasks) = pool(&database, 9, false).await;
            assert_eq!(database.applier(), Some(0));
            database.strike(0, |line| line.upload_time = ms(if is_throttled { 0 } else { 120 }));
            for _ in 0..40 {
                if is_throttled {
                    database.pause(0, ms(120));
                }
                tasks.enqueue("other", "").await.unwrap();
                sleep(ms(60)).await;
            }
            assert_eq!(database.applier(), Some(1));
        });
    }
}

#[test]
fn a_worker_on_a_narrow_line_keeps_its_lease() {
    simulate(1, async |database| {
        let log = Log::capture();
        let (_client, tasks) = pool(&database, 9, false).await;
        let _applier =
            tasks.work(Handlers::new().on("other", async |_: Job| Ok::<_, Error>(()))).await.unwrap();
        let (_workers, mut started) = workers(&database, 1).await;
        database.strike(0, |line| line.download_time = ms(2_000));
        let payloads: Vec<_> = (0..24).map(|number| Bytes::from(vec![number; 400_000])).collect();
        for payload in &payloads {
            tasks.enqueue("k", payload.clone()).await.unwrap();
        }
        check_starts(&mut started, payloads).await;
        check_leases(&log);
    });
}

async fn strike_applier(database: Arc<Database>, mut chance: Chance) {
    loop {
        sleep(ms(chance.below(150))).await;
        let Some(applier) = database.applier() else { continue };
        match chance.below(5) {
            0 => database.strike(applier, |line| line.mishap = Some(Mishap::AnswerLost)),
            1 => database.strike(applier, |line| line.mishap = Some(Mishap::Late(ms(30)))),
            2 => *database.commit_time.lock() = (ms(*chance.pick(&[1, 1, 300])), ms(8)),
            _ => {
                // Another client takes the turn while this one's commit is on its way.
                database.strike(applier, |line| line.upload_time = ms(600));
                sleep(ms(700)).await;
                database.strike(applier, |line| line.upload_time = ms(0));
            }
        }
    }
}

#[test]
fn overlapped_commits_that_are_refused_or_lost_lose_and_double_nothing() {
    let refusals = Arc::new(AtomicUsize::new(0));
    for seed in 0..6 {
        let refusals = refusals.clone();
        simulate(seed, async move |database| {
            let log = Log::capture();
            let (_workers, mut started) = workers(&database, 4).await;
            let (_producer, tasks) = pool(&database, 9, false).await;
            *database.commit_time.lock() = (ms(1), ms(8));
            let story = async {
                let mut added = Vec::new();
                for round in 0..20 {
                    added.extend(add(&tasks, round.to_string(), 150).await);
                }
                check_starts(&mut started, added).await;
            };
            tokio::select! {
                () = story => {}
                () = strike_applier(database.clone(), Chance::new(seed)) => {}
            }
            check_leases(&log);
            refusals.fetch_add(costs(&database).refused_in_overlap, Ordering::Relaxed);
        });
    }
    assert!(refusals.load(Ordering::Relaxed) >= 6, "only {refusals:?} such commits were refused");
}

#[test]
fn a_flood_of_one_pool_delays_another_little() {
    simulate(1, async |database| {
        let log = Log::capture();
        let (_workers, mut started) = workers(&database, 4).await;
        let mails = database.open(8, false).await.unwrap().pool("mails").await.unwrap();
        let _mailer = mails.work(Handlers::new().on("k", async |_: Job| Ok::<_, Error>(()))).await.unwrap();
        *database.commit_time.lock() = (ms(1), ms(8));
        let flood = join_all((10..60).map(async |number| {
            let (_producer, tasks) = pool(&database, number, false).await;
            add(&tasks, number.to_string(), 400).await
        }));
        let slowest = async {
            let mut slowest = ms(0);
            for _ in 0..10 {
                let began = Instant::now();
                mails.enqueue("k", "").await.unwrap();
                slowest = slowest.max(began.elapsed());
            }
            slowest
        };
        let (added, slowest) = tokio::join!(flood, slowest);
        assert!(slowest < ms(160), "{slowest:?}");
        check_starts(&mut started, added.concat()).await;
        check_leases(&log);
    });
}

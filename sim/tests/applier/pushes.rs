//! Tasks that idle workers get in the commit that adds them.

use std::sync::Arc;

use bytes::Bytes;
use ponos::Error;
use ponos::pool::{BatchOptions, Handlers, Job, WorkOptions};
use ponos_sim::database::Mishap;
use ponos_test_support::Chance;
use tokio::sync::{Semaphore, mpsc};
use tokio::time::{sleep, timeout};

use super::{check_starts, ms, pool, simulate, workers};

#[test]
fn no_task_goes_to_a_worker_that_was_killed_or_dropped_or_has_missed_a_heartbeat() {
    for fate in ["killed", "dropped", "frozen"] {
        simulate(1, async move |database| {
            let (mut workers, mut started) = workers(&database, 3).await;
            let _client = workers[1].1.clone();
            let (_producer, tasks) = pool(&database, 9, false).await;
            for round in 0..12 {
                match (round, fate) {
                    (6, "killed") => database.kill(1),
                    (6, "dropped") => {
                        drop(workers.remove(1));
                        sleep(ms(5)).await;
                    }
                    (6, _) => {
                        database.pause(1, ms(60_000));
                        sleep(ms(1_300)).await;
                    }
                    _ => {}
                }
                tasks.enqueue("k", "x").await.unwrap();
                timeout(ms(50), started.recv()).await.unwrap();
                sleep(ms(30)).await;
            }
        });
    }
}

#[test]
fn pushes_that_are_lost_or_cross_syncs_start_each_task_once_and_within_the_workers_room() {
    for seed in 0..24 {
        simulate(seed, async move |database| {
            let mut chance = Chance::new(seed);
            let concurrency = *chance.pick(&[1, 3, 40]);
            let (starts, mut started) = mpsc::channel(9_999);
            let mut workers = Vec::new();
            for number in 0..3 {
                let (client, tasks) = pool(&database, number, false).await;
                let starts = starts.clone();
                let places = Arc::new(Semaphore::new(concurrency));
                let handler = move |job: Job| {
                    // A start beyond its room shows as an unknown task.
                    let place = places.clone().try_acquire_owned();
                    starts
                        .try_send(if place.is_ok() {
                            Bytes::copy_from_slice(job.payload())
                        } else {
                            Bytes::new()
                        })
                        .unwrap();
                    async move {
                        sleep(ms(u64::from(job.payload()[0]) % 7)).await;
                        drop(place);
                        Ok::<_, Error>(())
                    }
                };
                let options = WorkOptions::default().concurrency(concurrency);
                workers.push((
                    tasks.work_with(Handlers::new().on("k", handler), options).await.unwrap(),
                    client,
                ));
                database.strike(number, |line| line.distance = ms(chance.below(5)));
            }
            let (_producer, tasks) = pool(&database, 9, false).await;
            let added: Vec<_> =
                (0..300_u16).map(|number| Bytes::from(number.to_le_bytes().to_vec())).collect();
            for payload in &added {
                let victim = chance.below(3) as usize;
                match chance.below(60) {
                    0..4 => database.strike(victim, |line| line.loses_notices = true),
                    4 => database.strike(victim, |line| line.mishap = Some(Mishap::AnswerLost)),
                    5 => database.strike(victim, |line| line.mishap = Some(Mishap::Late(ms(40)))),
                    6 => database.pause(victim, ms(*chance.pick(&[20, 500]))),
                    _ => {}
                }
                tasks.enqueue("k", payload.clone()).await.unwrap();
            }
            check_starts(&mut started, added).await;
            assert_eq!(tasks.info().await.unwrap().kinds[0].running, 0, "seed {seed}");
        });
    }
}

#[test]
fn a_worker_recovers_more_lost_claims_than_one_reply_has() {
    simulate(1, async |database| {
        let _applier = workers(&database, 1).await;
        let (_client, theirs) = pool(&database, 1, false).await;
        let handlers = Handlers::new().on("wide", |_: Job| std::future::pending::<Result<(), Error>>());
        let worker = theirs.work_with(handlers, WorkOptions::default().concurrency(2_000)).await.unwrap();
        let (_producer, tasks) = pool(&database, 9, false).await;
        tasks.enqueue("wide", "").await.unwrap();
        sleep(ms(1_500)).await;
        database.pause(1, ms(300));
        database.strike(1, |line| line.loses_notices = true);
        for _ in 0..3 {
            tasks.enqueue_many("wide", vec![Bytes::new(); 400], BatchOptions::default()).await.unwrap();
        }
        assert_eq!(tasks.info().await.unwrap().kinds[0].running, 1_201);
        sleep(ms(1_000)).await;
        assert_eq!(worker.running(), 1_201);
    });
}

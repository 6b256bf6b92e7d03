//! A plain enqueue is acknowledged by its own insert, and keeps every promise.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use bytes::Bytes;
use futures_util::future::{join_all, try_join_all};
use ponos::pool::{Limit, Pool, TaskFilter, TaskOptions, TaskState, Whose, Worker};
use ponos::{ErrorKind, Ponos};
use ponos_sim::database::{Database, Mishap};
use ponos_test_support::Chance;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout};

use super::{check_starts, costs, ms, pool, request, simulate, workers};

/// A worker that has the turn, its starts, and a producer on the client 9.
async fn deployment(database: &Arc<Database>) -> (Vec<(Worker, Ponos)>, mpsc::Receiver<Bytes>, Ponos, Pool) {
    let (workers, started) = workers(database, 1).await;
    let (producer, tasks) = pool(database, 9, false).await;
    sleep(ms(2_500)).await;
    costs(database);
    (workers, started, producer, tasks)
}

#[test]
fn a_plain_enqueue_takes_one_round_trip_also_while_the_applier_stands_still() {
    simulate(1, async |database| {
        let (_workers, mut started, _producer, tasks) = deployment(&database).await;
        database.pause(0, ms(200));
        let began = Instant::now();
        tasks.enqueue("k", "x").await.unwrap();
        assert_eq!((began.elapsed(), costs(&database).inserts), (ms(1), 1));
        check_starts(&mut started, vec!["x".into()]).await;
    });
}

#[test]
fn every_way_to_look_at_a_pool_finds_a_task_that_is_still_a_request() {
    simulate(1, async |database| {
        let (_workers, _started, _producer, tasks) = deployment(&database).await;
        let (_reader, theirs) = pool(&database, 8, false).await;
        for way in 0..6 {
            database.pause(0, ms(100));
            let task = tasks.enqueue("other", "").await.unwrap();
            assert_eq!(database.model.lock().waiting_requests(), 1);
            let found = match way {
                0 => theirs.info().await.unwrap().kinds.iter().map(|kind| kind.queued as usize).sum(),
                1 => theirs.find(&TaskFilter::default(), 100).await.unwrap().tasks.len(),
                2 => theirs.tasks(TaskState::Queued, 100).await.unwrap().len(),
                3 => theirs.counts().await.unwrap()[0].waiting as usize,
                4 => theirs.task(&task.id()).unwrap().info().await.map(|_| way + 1).unwrap(),
                _ => theirs.task(&task.id()).unwrap().cancel().await.map(|_| way + 1).unwrap(),
            };
            assert_eq!(found, way + 1, "way {way}");
            sleep(ms(1_500)).await;
        }
    });
}

#[test]
fn a_limit_on_waiting_tasks_holds_from_the_moment_at_which_it_is_set() {
    simulate(1, async |database| {
        let (_workers, _started, _producer, tasks) = deployment(&database).await;
        let (_operator, theirs) = pool(&database, 8, false).await;
        tasks.enqueue("other", "").await.unwrap();
        theirs
            .limit(&Whose::Kind("other".into()), Limit { waiting: Some(2), ..Limit::default() })
            .await
            .unwrap();
        tasks.enqueue("other", "").await.unwrap();
        assert_eq!(tasks.enqueue("other", "").await.unwrap_err().kind(), ErrorKind::Limited);
        costs(&database);
        tasks.enqueue("k", "").await.unwrap();
        assert_eq!(costs(&database).inserts, 1, "other kinds keep the short way");
    });
}

#[test]
fn the_tasks_of_one_key_run_once_and_in_order_whichever_way_each_takes() {
    for seed in 0..12 {
        simulate(seed, async move |database| {
            let (_workers, mut started, _producer, tasks) = deployment(&database).await;
            let mut chance = Chance::new(seed);
            let mut count = 0;
            for _ in 0..40 {
                match chance.below(8) {
                    0 => database.strike(9, |line| line.mishap = Some(Mishap::AnswerLost)),
                    1 => database
                        .strike(9, |line| line.mishap = Some(Mishap::Late(ms(*chance.pick(&[3, 400]))))),
                    2 => database.pause(0, ms(*chance.pick(&[20, 700]))),
                    _ => {}
                }
                let size = *chance.pick(&[1, 1, 1, 3, 40]);
                let burst = (count..count + size).map(|number| {
                    let options = TaskOptions::default().key("a");
                    let options = if chance.percent(10) { options.id(number.to_string()) } else { options };
                    tasks.enqueue_with("k", number.to_string(), options)
                });
                join_all(burst).await.into_iter().for_each(|added| drop(added.unwrap()));
                count += size;
                sleep(ms(*chance.pick(&[0, 0, 30, 1_100]))).await;
            }
            for number in 0..count {
                assert_eq!(started.recv().await.unwrap(), number.to_string(), "seed {seed}");
            }
            assert!(timeout(ms(20_000), started.recv()).await.is_err(), "seed {seed}");
            assert!(costs(&database).inserts >= 5, "seed {seed}");
        });
    }
}

#[test]
fn producers_that_never_pause_are_slowed_and_starve_neither_workers_nor_other_calls() {
    simulate(1, async |database| {
        let (_workers, mut started) = workers(&database, 4).await;
        let (_operator, theirs) = pool(&database, 9, false).await;
        *database.commit_time.lock() = (ms(2), ms(60));
        let producers = join_all((10..60).map(|number| pool(&database, number, false))).await;
        let added = AtomicUsize::new(0);
        let flood = try_join_all(producers.iter().map(async |(_, tasks)| -> ponos::Result<()> {
            loop {
                tasks.enqueue("k", "").await?;
                added.fetch_add(1, Ordering::Relaxed);
            }
        }));
        let story = async {
            for second in 0..6 {
                sleep(ms(1_000)).await;
                let options = TaskOptions::default().id(second.to_string());
                timeout(ms(2_000), theirs.enqueue_with("other", "", options)).await.unwrap().unwrap();
            }
        };
        tokio::select! {
            failure = flood => panic!("{failure:?}"),
            () = story => {}
        }
        let ran = started.recv_many(&mut Vec::new(), usize::MAX).await;
        let (added, waiting) = (added.load(Ordering::Relaxed), database.model.lock().waiting_requests());
        assert!(
            ran * 3 >= added * 2 && waiting < 2_000,
            "{ran} of {added} have run, and {waiting} are requests"
        );
    });
}

#[test]
fn a_steady_load_takes_at_most_one_commit_for_a_task() {
    for (interval, most_commits) in [(ms(20), 120), (ms(1), 40)] {
        simulate(1, async move |database| {
            let (_workers, _started, _producer, tasks) = deployment(&database).await;
            for _ in 0..100 {
                let next = sleep(interval);
                tasks.enqueue("k", "").await.unwrap();
                next.await;
            }
            let costs = costs(&database);
            assert!(costs.commits <= most_commits, "{costs:?}");
        });
    }
}

#[test]
fn a_lost_answer_adds_no_second_task_after_the_first_is_deleted() {
    simulate(1, async |database| {
        let (_workers, mut started, _producer, tasks) = deployment(&database).await;
        let (_operator, theirs) = pool(&database, 8, false).await;
        database.strike(9, |line| line.mishap = Some(Mishap::AnswerLost));
        let delete = async {
            sleep(ms(1)).await;
            database.pause(9, ms(1_000));
            sleep(ms(500)).await;
            let done = theirs.tasks(TaskState::Done, 1).await.unwrap();
            done[0].0.delete().await.unwrap();
        };
        tokio::join!(tasks.enqueue("k", "x"), delete).0.unwrap();
        assert_eq!(started.recv().await.unwrap(), "x");
        assert!(timeout(ms(20_000), started.recv()).await.is_err());
    });
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn a_count_behind_a_large_transaction_has_the_acknowledged_task_or_fails() {
    for (size, is_committed_first) in [(12_000, true), (3_000, true), (12_000, false)] {
        simulate(1, async move |database| {
            let (_workers, _started, _producer, tasks) = deployment(&database).await;
            let commit = || (0..size).for_each(|id| database.model.lock().request(request(id)));
            *database.commit_time.lock() = (ms(20), ms(0));
            is_committed_first.then(commit);
            let added = tasks.enqueue("other", "").await;
            (!is_committed_first).then(commit);
            if let (Ok(_), Ok(info)) = (added, tasks.info().await) {
                assert!(info.kinds.iter().any(|it| it.kind == "other"), "{size}");
            }
        });
    }
}

#[test]
fn a_large_transaction_holds_up_no_read_of_another_pool() {
    simulate(1, async |database| {
        let (_workers, _started, producer, _) = deployment(&database).await;
        let tasks = producer.pool("q").await.unwrap();
        *database.commit_time.lock() = (ms(20), ms(0));
        (0..3_000).for_each(|id| database.model.lock().request(request(id)));
        tasks.enqueue("k", "").await.unwrap().info().await.unwrap();
        assert!(database.model.lock().waiting_requests() > 2_000);
    });
}

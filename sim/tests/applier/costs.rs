//! Cost follows work, and not the number of clients or tenants.

use std::sync::Arc;

use bytes::Bytes;
use futures_util::FutureExt;
use futures_util::future::{join_all, try_join_all};
use ponos::pool::{BatchOptions, Handlers, Job, TaskOptions, WorkOptions};
use ponos::{Error, Ponos};
use ponos_sim::database::Database;
use ponos_sim::run::record_on;
use ponos_sim::topology::Topology;
use ponos_test_support::Chance;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout};

use super::{costs, ms, pool, simulate, workers};

#[test]
fn a_task_reaches_any_idle_worker_in_four_round_trips_and_one_flush() {
    simulate(1, async |database| {
        let beat = Instant::now();
        let (_workers, mut started) = workers(&database, 4).await;
        let (_producer, tasks) = pool(&database, 9, false).await;
        for round in 3..20 {
            // Between the heartbeats.
            tokio::time::sleep_until(beat + ms(1_000 * round + 500)).await;
            costs(&database);
            let began = Instant::now();
            let (_, (round_trips, flushes)) =
                tokio::join!(async { tasks.enqueue("k", "x").await.unwrap() }, async {
                    started.recv().await;
                    (began.elapsed().as_millis(), database.costs.lock().commits)
                });
            sleep(ms(100)).await;
            let notifications = costs(&database).notifications;
            // The first tasks fill the cache.
            assert!(
                round < 8 || (round_trips <= 4 && flushes == 1 && notifications <= 3),
                "{round_trips} round trips, {flushes} flushes, {notifications} notifications"
            );
        }
    });
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn a_backlog_of_a_thousand_tenants_takes_few_fetches() {
    const BACKLOG_TASKS: usize = 6_000;
    for kinds in [1, 20] {
        simulate(1, async move |database| {
            let (producer, tasks) = pool(&database, 9, false).await;
            let mut chance = Chance::new(1);
            let kinds: Vec<_> = (0..kinds).map(|kind| format!("k{kind}")).collect();
            for _ in 0..BACKLOG_TASKS / 500 {
                let add = |_| {
                    let options = TaskOptions::default().tenant(format!("shop-{}", chance.below(1_000)));
                    tasks.enqueue_with(chance.pick::<String>(&kinds), "x", options)
                };
                try_join_all((0..500).map(add)).await.unwrap();
            }
            producer.close().await;
            costs(&database);
            let (starts, mut started) = mpsc::channel(BACKLOG_TASKS);
            // The backlog lasts until the worker has taken a sample of all queues.
            let handler = move |_: Job| {
                let sent = starts.try_send(());
                sleep(ms(200)).map(move |()| sent)
            };
            let handlers = kinds.iter().fold(Handlers::new(), |all, kind| all.on(kind, handler.clone()));
            let (_client, tasks) = pool(&database, 0, false).await;
            let _worker = tasks.work(handlers).await.unwrap();
            for _ in 0..BACKLOG_TASKS {
                started.recv().await;
            }
            let fetches = costs(&database).fetches;
            println!("{} kinds take {fetches} fetches", kinds.len());
            assert!(fetches <= BACKLOG_TASKS / 20);
        });
    }
}

#[test]
fn one_sync_fills_a_large_worker() {
    simulate(1, async |database| {
        let (_client, tasks) = pool(&database, 0, false).await;
        let handlers = Handlers::new().on("k", |_: Job| std::future::pending::<Result<(), Error>>());
        let worker = tasks.work_with(handlers, WorkOptions::default().concurrency(500)).await.unwrap();
        sleep(ms(1_300)).await;
        costs(&database);
        tasks.enqueue_many("k", vec![Bytes::new(); 600], BatchOptions::default()).await.unwrap();
        sleep(ms(200)).await;
        assert_eq!(worker.running(), 500);
        assert!(costs(&database).commits <= 2);
    });
}

#[test]
fn the_heartbeats_of_many_workers_share_their_notifications() {
    simulate(1, async |database| {
        let _workers = workers(&database, 20).await;
        sleep(ms(10_000)).await;
        costs(&database);
        sleep(ms(10_000)).await;
        let notifications = costs(&database).notifications;
        assert!(notifications <= 30, "{notifications} in ten seconds");
    });
}

const MEASURED_EVENTS: usize = 48;

/// Serves a group on each client. Returns the numbers of those that get the events.
async fn serve(clients: &[Ponos]) -> (Vec<ponos::stream::Serving>, mpsc::Receiver<usize>) {
    let (handles, handled) = mpsc::channel(MEASURED_EVENTS);
    let mut consumers = Vec::new();
    for (number, client) in clients.iter().enumerate() {
        let handles = handles.clone();
        let handler = move |_, _| std::future::ready(handles.try_send(number));
        consumers.push(client.stream("s").await.unwrap().serve("g", handler).await.unwrap());
    }
    sleep(ms(7_000)).await;
    (consumers, handled)
}

/// Publishes one event after the other, each 250 ms. Returns who has got them.
async fn publish_slowly(client: &Ponos, handled: &mut mpsc::Receiver<usize>, events: usize) -> Vec<usize> {
    let stream = client.stream("s").await.unwrap();
    let mut consumers = Vec::new();
    for _ in 0..events {
        let next = sleep(ms(250));
        stream.publish("t", "x").await.unwrap();
        consumers.extend(timeout(ms(100), handled.recv()).await.unwrap());
        next.await;
    }
    consumers
}

async fn clients(database: &Arc<Database>, count: usize) -> Vec<Ponos> {
    try_join_all((0..count).map(|number| database.open(number, false))).await.unwrap()
}

async fn statements_for_events(consumers: usize) -> usize {
    let database = Database::new();
    let clients = clients(&database, consumers + 2).await;
    // An applier has no statements of its own, so it is no consumer here.
    let _applier = super::work(&clients[0].pool("p").await.unwrap(), mpsc::channel(1).0).await;
    let (_consumers, mut handled) = serve(&clients[2..]).await;
    costs(&database);
    sleep(ms(250) * MEASURED_EVENTS as u32).await;
    let idle = costs(&database).calls;
    let served = publish_slowly(&clients[1], &mut handled, MEASURED_EVENTS).await;
    assert!((0..consumers).all(|number| served.contains(&number)), "{served:?}");
    costs(&database).calls - idle
}

#[test]
fn an_event_costs_postgres_about_the_same_with_twelve_consumers_as_with_two() {
    simulate(1, async |_| {
        let few = statements_for_events(2).await;
        let many = statements_for_events(12).await;
        println!("{MEASURED_EVENTS} events take {few} and {many} statements");
        assert!(many * 2 <= few * 3);
    });
}

#[test]
fn an_event_costs_redis_about_the_same_with_twelve_consumers_as_with_two() {
    let commands = |consumers: usize, events: usize| {
        let recorded = record_on(Topology::Single, 0, &[], async move |net| {
            let clients = join_all((0..=consumers).map(|_| crate::timing::client(&net, 0))).await;
            let (_consumers, mut handled) = serve(&clients[1..]).await;
            publish_slowly(&clients[0], &mut handled, events).await;
            sleep(ms(250) * (MEASURED_EVENTS - events) as u32).await;
        });
        recorded.len()
    };
    let [few, many] = [2, 12].map(|consumers| commands(consumers, MEASURED_EVENTS) - commands(consumers, 0));
    println!("{MEASURED_EVENTS} events take {few} and {many} commands");
    assert!(many * 2 <= few * 3);
}

#[test]
fn an_event_does_not_wait_for_a_dead_consumer_and_a_reader_beside_a_consumer_gets_each_at_once() {
    simulate(1, async |database| {
        let clients = clients(&database, 5).await;
        let (_consumers, mut handled) = serve(&clients[..4]).await;
        database.kill(2);
        let mut reader = clients[3].stream("s").await.unwrap().reader().await.unwrap();
        for _ in 0..8 {
            let (_, read) =
                tokio::join!(publish_slowly(&clients[4], &mut handled, 1), timeout(ms(15), reader.next()));
            read.unwrap().unwrap().unwrap();
        }
    });
}

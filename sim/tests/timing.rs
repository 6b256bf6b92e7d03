//! Bounds on time, in simulated time: they are tight, and no busy machine can break them.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos::pool::{
    BatchOptions, Handlers, Job, Limit, Moves, Pool, PoolOptions, Resident, TaskOptions, Whose, WorkOptions,
    Worker,
};
use ponos::{Error, Item, Ponos};
use ponos_sim::fault::{Fault, Trouble};
use ponos_sim::net::{Net, Weather};
use ponos_sim::run::stage;
use tokio::time::{Instant, sleep, timeout};

const KEYS: usize = 30;

const fn ms(ms: u64) -> Duration {
    Duration::from_millis(ms)
}

pub(crate) async fn client(net: &Net, number: usize) -> Ponos {
    ponos::simulation::open("redis://simulated", Arc::new(net.dialer(number))).await.unwrap()
}

fn options(lease: u64) -> PoolOptions {
    PoolOptions::default().slots(64).lease(ms(lease))
}

async fn pool(net: &Net, number: usize, lease: u64) -> (Ponos, Pool) {
    let client = client(net, number).await;
    let pool = client.pool_with("p", options(lease)).await.unwrap();
    (client, pool)
}

/// When each key has started on a worker.
type Starts = Arc<Mutex<BTreeMap<String, Instant>>>;

/// A worker whose tasks never end, and whose residents run until they have to move.
async fn work(pool: &Pool) -> (Worker, Starts) {
    let starts = Starts::default();
    let note =
        |starts: &Starts, job: &Job| starts.lock().insert(job.key().unwrap().to_owned(), Instant::now());
    let (of_tasks, of_residents) = (starts.clone(), starts.clone());
    let task = move |job: Job| {
        note(&of_tasks, &job);
        std::future::pending::<Result<(), Error>>()
    };
    let resident = move |mut resident: Resident| {
        note(&of_residents, resident.job());
        async move {
            while let Some(turn) = resident.turn().await {
                resident.done(turn).await?;
            }
            Ok::<_, Error>(())
        }
    };
    (pool.work(Handlers::new().on("task", task).resident("resident", resident)).await.unwrap(), starts)
}

/// How long after `since` each key of the first worker has started on the second one, shortest first.
fn gaps(first: &Starts, second: &Starts, since: Instant) -> Vec<Duration> {
    let second = second.lock();
    let mut gaps: Vec<_> =
        first.lock().keys().map(|key| *second.get(key).expect("it has moved") - since).collect();
    gaps.sort_unstable();
    assert!(gaps.len() > KEYS / 5, "only {} keys were on the first worker", gaps.len());
    gaps
}

#[test]
fn the_tasks_of_a_killed_worker_start_elsewhere_when_its_lease_has_ended() {
    for (lease, soonest, latest) in [(1_000, 700, 1_300), (5_000, 3_700, 5_300)] {
        // The kills are spread between two renewals.
        for seed in 0..5 {
            let gaps = stage(seed, 2, &[], async |net| {
                let ((_one, victim), (_other, pool)) =
                    (pool(&net, 0, lease).await, pool(&net, 1, lease).await);
                let ((_killed, first), (_survivor, second)) = (work(&victim).await, work(&pool).await);
                sleep(ms(2_000)).await;
                for key in 0..KEYS {
                    pool.enqueue_with("task", "", TaskOptions::default().key(key.to_string())).await.unwrap();
                }
                sleep(ms(1_000 + seed * lease / 25)).await;
                net.kill(0);
                let killed = Instant::now();
                sleep(ms(2 * lease)).await;
                gaps(&first, &second, killed)
            });
            let (first, last) = (gaps[0], gaps[gaps.len() - 1]);
            assert!(first >= ms(soonest) && last <= ms(latest), "lease {lease} ms, seed {seed}: {gaps:?}");
        }
    }
}

#[test]
fn the_residents_of_a_closed_worker_start_elsewhere_at_once() {
    for seed in 0..5 {
        let gaps = stage(seed, 2, &[], async |net| {
            let ((_one, leaving), (_other, pool)) = (pool(&net, 0, 5_000).await, pool(&net, 1, 5_000).await);
            let ((worker, first), (_survivor, second)) = (work(&leaving).await, work(&pool).await);
            sleep(ms(2_000)).await;
            for key in 0..KEYS {
                pool.dispatch("resident", &key.to_string(), "").await.unwrap();
            }
            sleep(ms(1_000)).await;
            let closed = Instant::now();
            worker.close().await;
            sleep(ms(1_000)).await;
            gaps(&first, &second, closed)
        });
        assert!(gaps[gaps.len() / 2] <= ms(50), "seed {seed}: {gaps:?}");
    }
}

#[test]
fn tasks_go_on_soon_after_the_server_has_restarted() {
    const RESTART: u64 = 3_000;
    for seed in 0..5 {
        stage(seed, 1, &[(RESTART, Fault::Restart(0))], async |net| {
            let restart = Instant::now() + ms(RESTART);
            let (_client, pool) = pool(&net, 0, 5_000).await;
            let until_the_restart = move |_: Job| async move {
                tokio::time::sleep_until(restart).await;
                Ok::<_, Error>(())
            };
            let _worker = pool.work(Handlers::new().on("task", until_the_restart)).await.unwrap();
            let add = async || pool.enqueue_with("task", "", TaskOptions::default().key("k")).await.unwrap();
            let (runs, waits) = (add().await, add().await);
            timeout(ms(60_000), waits.result()).await.unwrap().unwrap();
            assert!(restart.elapsed() <= ms(500), "seed {seed}: {:?}", restart.elapsed());
            assert_eq!(runs.info().await.unwrap().starts, 1, "it ran on meanwhile");
        });
    }
}

/// A pool with so many idle workers, each of its own client. Each has capacity for one task, which never ends.
async fn idle_workers(net: &Net, count: usize) -> (Pool, Vec<(Ponos, Worker)>) {
    let mut workers = Vec::new();
    for number in 0..count {
        let (client, pool) = pool(net, number, 5_000).await;
        let handlers = Handlers::new().on("task", |_: Job| std::future::pending::<Result<(), Error>>());
        workers
            .push((client, pool.work_with(handlers, WorkOptions::default().concurrency(1)).await.unwrap()));
    }
    sleep(ms(1_000)).await;
    (workers[0].0.pool_with("p", options(5_000)).await.unwrap(), workers)
}

/// How many tasks run after so many milliseconds.
async fn running_after(time: u64, workers: &[(Ponos, Worker)]) -> usize {
    sleep(ms(time)).await;
    workers.iter().map(|(_, worker)| worker.running()).sum()
}

#[test]
fn a_batch_reaches_all_idle_workers_at_once() {
    stage(0, 4, &[], async |net| {
        let (pool, workers) = idle_workers(&net, 4).await;
        pool.enqueue_many("task", [""; 4], BatchOptions::default()).await.unwrap();
        assert_eq!(running_after(30, &workers).await, 4);
    });
}

#[test]
fn a_batch_starts_only_what_its_limit_allows() {
    stage(0, 4, &[], async |net| {
        let (pool, workers) = idle_workers(&net, 4).await;
        let limit = Limit { running: Some(2), ..Limit::default() };
        pool.limit(&Whose::Tenant("t".to_owned()), limit).await.unwrap();
        let options = BatchOptions::default().task(TaskOptions::default().tenant("t"));
        pool.enqueue_many("task", [""; 4], options).await.unwrap();
        assert_eq!(running_after(30, &workers).await, 2);
        assert_eq!(running_after(1_000, &workers).await, 2);
    });
}

#[test]
fn a_task_does_not_wait_for_an_idle_worker_that_is_dead() {
    // The same seed makes the same worker the first to be woken.
    for dead in 0..2 {
        stage(0, 3, &[], async |net| {
            let (_, workers) = idle_workers(&net, 2).await;
            let (_client, pool) = pool(&net, 2, 5_000).await;
            net.kill(dead);
            pool.enqueue("task", "").await.unwrap();
            assert_eq!(running_after(50, &workers).await, 1, "worker {dead} is dead");
        });
    }
}

#[test]
fn a_task_whose_notice_is_lost_starts_within_five_heartbeats() {
    stage(0, 1, &[(500, Fault::Trouble(Trouble::Mute, 20_000))], async |net| {
        let (pool, workers) = idle_workers(&net, 1).await;
        pool.enqueue("task", "").await.unwrap();
        assert_eq!(running_after(5_050, &workers).await, 1);
    });
}

#[test]
fn a_task_with_a_key_runs_on_when_a_worker_joins() {
    stage(0, 2, &[], async |net| {
        let ((_one, old), (_other, new)) = (pool(&net, 0, 5_000).await, pool(&net, 1, 5_000).await);
        let (worker, _) = work(&old).await;
        for key in 0..KEYS {
            let options = TaskOptions::default().key(key.to_string()).moves(Moves::Always);
            old.enqueue_with("task", "", options).await.unwrap();
        }
        sleep(ms(100)).await;
        let (_joined, starts) = work(&new).await;
        sleep(2 * WorkOptions::default().grace).await;
        assert_eq!((worker.running(), starts.lock().len()), (KEYS, 0));
    });
}

/// Without a tenant it takes up to three round trips: its own key, the search among tenants, and the key that was found.
#[test]
fn a_message_to_a_resident_has_one_deadline_for_all_its_round_trips() {
    for (delay, is_sent) in [(1_500, false), (1_000, true)] {
        let slow = Weather { delay: (delay, delay), ..Weather::default() };
        stage(0, 1, &[(1_000, Fault::Weather(0, slow, 20_000))], async |net| {
            let (_client, pool) = pool(&net, 0, 5_000).await;
            pool.dispatch_with("resident", "k", "", TaskOptions::default().tenant("t")).await.unwrap();
            pool.notify("k", "").await.unwrap();
            sleep(ms(1_000)).await;
            let error = timeout(ms(5_010), pool.notify("k", "")).await.unwrap().unwrap_err();
            assert_eq!(error.maybe_applied(), is_sent, "{error}");
        });
    }
}

/// Lines without a delay make time stand still for a worker that syncs again and again.
#[test]
fn a_worker_waits_quietly_for_its_lease_while_its_resident_is_ready() {
    for seed in 0..5 {
        let instant = Fault::Weather(0, Weather { delay: (0, 0), ..Weather::default() }, 20_000);
        let faults = [(0, instant), (2_000, Fault::Trouble(Trouble::Loading, 7_100))];
        stage(seed, 1, &faults, async |net| {
            let (_client, pool) = pool(&net, 0, 5_000).await;
            let _worker = work(&pool).await;
            let resident = pool.dispatch("resident", "k", "").await.unwrap();
            sleep(ms(12_000)).await;
            assert_eq!(resident.info().await.unwrap().starts, 2, "seed {seed}");
        });
    }
}

#[test]
fn the_event_of_a_killed_consumer_is_delivered_again_when_its_lease_has_ended() {
    for seed in 0..5 {
        stage(seed, 2, &[], async |net| {
            let (victim, survivor) = (client(&net, 0).await, client(&net, 1).await);
            let stream = victim.stream("s").await.unwrap();
            let sink = stream.sink("g").await.unwrap();
            stream.publish("t", "x").await.unwrap();
            let _held = sink.next().await;
            let other = survivor.stream("s").await.unwrap().sink("g").await.unwrap();
            sleep(ms(2_000 + 200 * seed)).await;
            net.kill(0);
            let killed = Instant::now();
            assert!(matches!(timeout(ms(60_000), other.next()).await, Ok(Some(Ok(Item::Event(_))))));
            assert!(
                (ms(4_000)..=ms(7_000)).contains(&killed.elapsed()),
                "seed {seed}: {:?}",
                killed.elapsed()
            );
        });
    }
}

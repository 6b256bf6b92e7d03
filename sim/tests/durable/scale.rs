//! Many waiting tasks: they cost nothing, fill no worker, and outlast changes of their code.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use ponos::pool::{BatchOptions, Handlers, Job, Limit, Pool, TaskOptions, Whose, WorkOptions};
use ponos::{Bytes, Error, Ponos};
use ponos_sim::run::{record_on, stage};
use ponos_sim::topology::Topology;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::timing::client;

const SECOND: Duration = Duration::from_secs(1);
const HOUR: Duration = Duration::from_secs(3_600);

async fn add(pool: &Pool, kind: &str, count: usize) {
    for _ in 0..count / 500 {
        pool.enqueue_many(kind, vec![Bytes::new(); 500], BatchOptions::default()).await.unwrap();
    }
}

/// Waits until this many tasks of a kind are waiting, and this many are done.
async fn until_counted(pool: &Pool, kind: &str, counts: (usize, usize)) {
    let counted = async {
        loop {
            let kinds = pool.info().await.unwrap().kinds;
            if kinds
                .iter()
                .any(|it| it.kind == kind && (it.waiting as usize, it.done_total as usize) == counts)
            {
                return;
            }
            sleep(SECOND).await;
        }
    };
    timeout(HOUR, counted).await.unwrap();
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn ten_thousand_parents_end_with_a_concurrency_of_one() {
    stage(0, 1, &[], async |_| {
        let pool = Ponos::open("memory://parents").await.unwrap().pool("p").await.unwrap();
        add(&pool, "parent", 10_000).await;
        let parent = async |job: Job| job.call("child", "child", "", TaskOptions::default()).await;
        let handlers = Handlers::new().on("parent", parent).on("child", async |_: Job| Ok::<_, Error>(()));
        let began = Instant::now();
        let _worker = pool.work_with(handlers, WorkOptions::default().concurrency(1)).await.unwrap();
        until_counted(&pool, "parent", (0, 10_000)).await;
        assert!(began.elapsed() < 60 * SECOND, "no parent lingers: {:?}", began.elapsed());
    });
}

/// How many commands a worker sends in an idle minute, beside this many sleeping tasks.
fn idle_commands(sleepers: usize) -> usize {
    const IDLE: std::ops::Range<u64> = 200..260;
    let commands = record_on(Topology::Single, 0, &[], async |net| {
        let began = Instant::now();
        let pool = client(&net, 0).await.pool("p").await.unwrap();
        let nap = async |job: Job| job.sleep("nap", 24 * HOUR).await;
        let worker = pool.work(Handlers::new().on("nap", nap)).await.unwrap();
        add(&pool, "nap", sleepers).await;
        until_counted(&pool, "nap", (sleepers, 0)).await;
        assert!(began.elapsed() < IDLE.start as u32 * SECOND);
        assert_eq!(worker.running(), 0);
        sleep_until(began + IDLE.end as u32 * SECOND).await;
    });
    commands.iter().filter(|command| IDLE.contains(&((command.at - commands[0].at) / 1_000_000))).count()
}

#[test]
fn sleeping_tasks_cost_the_server_no_work() {
    let sleepers = std::env::var("PONOS_SLEEPERS").map_or(2_000, |sleepers| sleepers.parse().unwrap());
    let (few, many) = (idle_commands(500), idle_commands(sleepers));
    assert!(many <= few + 5 && many <= 3 * 60, "{few} and {many} commands");
}

#[test]
fn a_worker_keeps_a_bounded_number_of_handlers_beside_any_number_of_sleepers() {
    const MAX_WAITING_HANDLERS: usize = 4_096;
    let sleepers = std::env::var("PONOS_SLEEPERS").map_or(6_000, |sleepers| sleepers.parse().unwrap());
    stage(0, 1, &[], async |_| {
        let pool = Ponos::open("memory://bounded").await.unwrap().pool("p").await.unwrap();
        add(&pool, "nap", sleepers).await;
        let alive = Arc::new(());
        let most = Arc::new(AtomicUsize::new(0));
        let counted = most.clone();
        let nap = move |job: Job| {
            counted.fetch_max(Arc::strong_count(&alive), Ordering::Relaxed);
            // With a clone of its job, a handler may have other branches. So it stays for the longer time.
            let held = (alive.clone(), job.clone());
            async move { job.sleep("nap", 24 * HOUR).await.map(|()| drop(held)) }
        };
        let worker = pool
            .work_with(Handlers::new().on("nap", nap), WorkOptions::default().concurrency(64))
            .await
            .unwrap();
        until_counted(&pool, "nap", (sleepers, 0)).await;
        assert_eq!(worker.running(), 0);
        let most = most.load(Ordering::Relaxed);
        assert!(
            (MAX_WAITING_HANDLERS / 2..=MAX_WAITING_HANDLERS + 2 * 64).contains(&most),
            "{most} handlers"
        );
    });
}

#[test]
fn checkpoints_are_added_removed_and_swapped_under_a_thousand_waiting_tasks() {
    stage(0, 1, &[], async |_| {
        let pool = Ponos::open("memory://changes").await.unwrap().pool("p").await.unwrap();
        let calls = Arc::new(AtomicUsize::new(0));
        let code = |names: &'static [&'static str]| {
            let calls = calls.clone();
            Handlers::new().on("order", move |job: Job| {
                let calls = calls.clone();
                async move {
                    for name in names {
                        let function = async {
                            calls.fetch_add(1, Ordering::Relaxed);
                            Ok::<_, Error>(Bytes::from(*name))
                        };
                        match *name {
                            "nap" | "doze" => job.sleep(name, HOUR / 6).await?,
                            name => assert_eq!(job.once(name, function).await?, name),
                        }
                    }
                    Ok::<_, Error>(())
                }
            })
        };
        add(&pool, "order", 1_000).await;
        let old = pool.work(code(&["a", "b", "removed", "nap", "c"])).await.unwrap();
        until_counted(&pool, "order", (1_000, 0)).await;
        old.close().await;
        let _new = pool.work(code(&["added", "b", "nap", "a", "doze", "c"])).await.unwrap();
        until_counted(&pool, "order", (0, 1_000)).await;
        assert_eq!(calls.load(Ordering::Relaxed), 5 * 1_000, "each function has run once");
    });
}

#[test]
fn a_parent_does_not_linger_in_the_place_that_a_limit_has_for_its_child() {
    stage(0, 1, &[], async |_| {
        let pool = Ponos::open("memory://limit").await.unwrap().pool("p").await.unwrap();
        pool.limit(&Whose::Tenant("acme".into()), Limit { running: Some(1), ..Limit::default() })
            .await
            .unwrap();
        let parent = async |job: Job| job.call("child", "child", "", TaskOptions::default()).await;
        let handlers = Handlers::new().on("parent", parent).on("child", async |_: Job| Ok::<_, Error>(()));
        let _worker = pool.work(handlers).await.unwrap();
        let task = pool.for_tenant("acme").enqueue("parent", "").await.unwrap();
        task.result_within(SECOND / 10).await.unwrap();
    });
}

//! A pool is one queue: no task waits while a worker is idle, and priorities and limits hold over all workers.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::time::Duration;

use ponos::pool::{
    BatchOptions, Handlers, Job, Limit, Pool, PoolOptions, Rate, Resident, TaskOptions, TaskState, Whose,
    WorkOptions, Worker,
};
use ponos::{Error, Ponos, Result};
use ponos_test_support::{RedisServer, Victim, soon, until};
use tokio::time::{Instant, sleep};

use super::{everywhere, sleepers};

const SECOND: Duration = Duration::from_secs(1);
const HOUR: &str = "3600000";

async fn workers(
    pool: &Pool,
    count: usize,
    handlers: &Handlers,
    options: WorkOptions,
) -> Result<Vec<Worker>> {
    let mut workers = Vec::new();
    for _ in 0..count {
        workers.push(pool.work_with(handlers.clone(), options.clone()).await?);
    }
    Ok(workers)
}

fn single() -> WorkOptions {
    WorkOptions::default().concurrency(1)
}

#[tokio::test]
async fn short_tasks_do_not_wait_behind_a_long_one() {
    everywhere(async |url| {
        let (pool, (handlers, _)) = (Ponos::open(&url).await?.pool("p").await?, sleepers("k"));
        let _workers = workers(&pool, 4, &handlers, single()).await?;
        pool.enqueue("k", HOUR).await?.started(SECOND * 20).await?;
        for task in pool.enqueue_many("k", ["1"; 40], BatchOptions::default()).await?.tasks {
            task.result().await?;
        }
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn with_any_worker_a_key_gives_order_and_does_not_wait_for_one_worker() {
    everywhere(async |url| {
        let (pool, (handlers, mut started)) = (Ponos::open(&url).await?.pool("p").await?, sleepers("k"));
        let _workers = workers(&pool, 2, &handlers, single()).await?;
        pool.enqueue("k", HOUR).await?;
        started.recv().await;
        for key in 0..8 {
            let options =
                BatchOptions::default().task(TaskOptions::default().key(key.to_string()).any_worker());
            for task in pool.enqueue_many("k", ["3", "2", "1"], options).await?.tasks {
                assert_eq!(started.recv().await.map(|job| job.id()), Some(task.id()));
            }
        }
        Ok(())
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn workers_that_join_and_leave_cancel_no_running_task() -> Result<()> {
    let (pool, (handlers, _)) = (Ponos::open("memory://joins").await?.pool("p").await?, sleepers("k"));
    let _first = pool.work(handlers.clone()).await?;
    let mut tasks = pool.enqueue_many("k", ["120000"; 8], BatchOptions::default()).await?.tasks;
    for key in 0..8 {
        tasks.push(pool.enqueue_with("k", "120000", TaskOptions::default().key(key.to_string())).await?);
    }
    sleep(SECOND).await;
    let others = workers(&pool, 3, &handlers, WorkOptions::default()).await?;
    sleep(SECOND * 60).await;
    others[0].close().await;
    for task in tasks {
        task.result().await?;
        assert_eq!(task.info().await?.starts, 1);
    }
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn a_rate_and_priorities_hold_over_all_workers() -> Result<()> {
    let (pool, (handlers, mut started)) =
        (Ponos::open("memory://rate").await?.pool("p").await?, sleepers("k"));
    let rate = Some(Rate { count: 10, per: 5_000, burst: 1 });
    pool.limit(&Whose::Kind("k".into()), Limit { rate, ..Limit::default() }).await?;
    for (payload, priority) in [("0", 0), ("1", 9)] {
        pool.enqueue_many(
            "k",
            [payload; 20],
            BatchOptions::default().task(TaskOptions::default().priority(priority)),
        )
        .await?;
    }
    let (_workers, mut starts) = (workers(&pool, 4, &handlers, WorkOptions::default()).await?, Vec::new());
    for number in 0..40 {
        assert_eq!(started.recv().await.expect("a start").payload(), if number < 20 { b"1" } else { b"0" });
        starts.push(Instant::now());
    }
    assert!(
        starts.windows(11).all(|eleven| (SECOND * 5..SECOND * 6).contains(&(eleven[10] - eleven[0]))),
        "{starts:?}"
    );
    Ok(())
}

#[tokio::test]
async fn a_limit_that_is_not_reached_takes_nothing_from_another() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?.for_tenant("acme");
        pool.limit(&Whose::Tenant("acme".into()), Limit { running: Some(20), ..Limit::default() }).await?;
        pool.limit(&Whose::Kind("k".into()), Limit { running: Some(4), ..Limit::default() }).await?;
        let ((limited, mut started), (free, _)) = (sleepers("k"), sleepers("other"));
        let _workers = (workers(&pool, 2, &limited, WorkOptions::default()).await?, pool.work(free).await?);
        pool.enqueue_many("other", [HOUR; 10], BatchOptions::default()).await?;
        pool.enqueue_many("k", [["1"; 30], [HOUR; 30]].concat(), BatchOptions::default()).await?;
        for _ in 0..34 {
            started.recv().await;
        }
        let count = pool.counts().await?.into_iter().find(|count| count.whose == Whose::Kind("k".into()));
        assert_eq!(count.map(|count| (count.running, count.waiting)), Some((4, 26)));
        Ok(())
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn residents_stay_on_workers_that_have_other_kinds() -> Result<()> {
    let pool = Ponos::open("memory://kinds").await?.pool("p").await?;
    let stay = async |mut resident: Resident| {
        while let Some(turn) = resident.turn().await {
            resident.done(turn).await?;
        }
        Ok::<_, Error>(())
    };
    let (mut workers, mut residents) = (Vec::new(), Vec::new());
    for kind in ["a", "b"] {
        workers.push(pool.work(Handlers::new().resident(kind, stay)).await?);
    }
    for key in 0..200 {
        residents.push(pool.dispatch(["a", "b"][key % 2], &key.to_string(), "").await?);
    }
    sleep(SECOND * 300).await;
    for resident in residents {
        let info = resident.info().await?;
        assert_eq!((info.state, info.starts), (TaskState::Running, 1));
    }
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn the_last_worker_is_not_listed_after_its_lease() -> Result<()> {
    let pool = Ponos::open("memory://listed").await?.pool("p").await?;
    let worker = pool.work(sleepers("k").0).await?;
    sleep(SECOND * 60).await;
    assert_eq!(pool.workers().await?.len(), 1);
    drop(worker);
    sleep(SECOND * 7).await;
    assert!(pool.workers().await?.is_empty() && pool.enqueue("k", "").await?.info().await?.unserved);
    Ok(())
}

async fn with_short_lease(url: &str) -> Result<Pool> {
    Ponos::open(url).await?.pool_with("p", PoolOptions::default().lease(SECOND)).await
}

#[tokio::test]
#[ignore = "a process that other tests start and kill"]
async fn victim_dies_of_poison() -> Result<()> {
    let Some(url) = Victim::url() else { return Ok(()) };
    let pool = with_short_lease(&url).await?;
    let poison = async |job: Job| -> Result<()> {
        job.enqueue("died", "", TaskOptions::default()).await?;
        std::process::exit(1)
    };
    let _worker = pool.work(sleepers("k").0.on("poison", poison)).await?;
    std::future::pending().await
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn a_task_that_kills_its_workers_is_the_only_dead_letter() -> Result<()> {
    let server = RedisServer::start();
    let (pool, (handlers, mut died)) = (with_short_lease(&server.url()).await?, sleepers("died"));
    let _supervisor = pool.work(handlers).await?;
    let mut options = TaskOptions::default();
    options.retry.crashes = 2;
    let sound =
        pool.enqueue_many("k", ["200"; 4], BatchOptions::default().task(options.clone())).await?.tasks;
    let poison = pool.enqueue_with("poison", "", options).await?;
    for _ in 0..3 {
        let _victim = Victim::start("pool::queue::victim_dies_of_poison", &server.url());
        soon("its death", died.recv()).await;
    }
    let _survivor = Victim::start("pool::queue::victim_dies_of_poison", &server.url());
    until("a dead letter", async || Ok::<_, Error>(poison.info().await?.state == TaskState::Dead)).await?;
    assert_eq!(poison.info().await?.error.as_deref(), Some("3 workers died under it"));
    for task in sound {
        soon("a sound task", task.result()).await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn the_handlers_of_tasks_that_are_claimed_together_are_called_in_order() -> Result<()> {
    let pool = Ponos::open("memory://").await?.pool("p").await?;
    let batch =
        pool.enqueue_many("k", (0..20_u8).map(|number| vec![number]), BatchOptions::default()).await?;
    let (called, mut calls) = tokio::sync::mpsc::unbounded_channel();
    let _worker = pool
        .work(Handlers::new().on("k", move |job: Job| std::future::ready(called.send(job.payload()[0]))))
        .await?;
    for number in 0..batch.tasks.len() {
        assert_eq!(calls.recv().await.map(usize::from), Some(number));
    }
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn results_that_are_too_old_are_deleted_faster_than_a_page_each_second() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let handlers = Handlers::new().on("k", async |_: Job| Ok::<_, Error>(()));
        let _worker = pool.work_with(handlers, WorkOptions::default().keep_done(100, SECOND)).await?;
        for _ in 0..5 {
            pool.enqueue_many("k", vec![""; 1_000], BatchOptions::default()).await?;
        }
        let are_gone = async || {
            let has_run = pool.counts().await?.iter().all(|count| count.waiting + count.running == 0);
            Ok::<_, Error>(has_run && pool.tasks(TaskState::Done, 1).await?.is_empty())
        };
        until("no result is left", are_gone).await
    })
    .await;
}

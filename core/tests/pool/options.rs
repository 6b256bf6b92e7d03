//! Each option does what its description says, with the others at their defaults.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::time::Duration;

use ponos::pool::{
    BatchOptions, CatchUp, Done, Handlers, Job, KindOptions, Limit, Next, Rate, Resident, ScheduleOptions,
    TaskOptions, TaskState, When, Whose, WorkOptions,
};
use ponos::stream::CancelLevel;
use ponos::{Bytes, Error, ErrorKind, Ponos, Result};
use ponos_test_support::{RedisServer, Spent, soon};
use tokio::time::{Instant, sleep};

use super::{everywhere, sleepers};

const SECOND: Duration = Duration::from_secs(1);
const MINUTE: Duration = Duration::from_secs(60);

async fn fail(_: Job) -> Result<(), &'static str> {
    Err("no")
}

async fn echo(job: Job) -> Result<Vec<u8>> {
    Ok(job.payload().to_vec())
}

#[tokio::test(start_paused = true)]
async fn catching_up_on_all_runs_a_task_for_each_missed_tick() -> Result<()> {
    let (pool, (handlers, started)) =
        (Ponos::open("memory://catch-up").await?.pool("p").await?, sleepers("k"));
    pool.schedule("s", When::Every(MINUTE), "k", "1000", ScheduleOptions::default().catch_up(CatchUp::All))
        .await?;
    sleep(MINUTE * 10 + SECOND).await;
    let _worker = pool.work(handlers).await?;
    sleep(SECOND * 30).await;
    assert_eq!((started.len(), pool.schedule_info("s").await?.missed), (10, 0));
    Ok(())
}

#[tokio::test(start_paused = true)]
#[ignore = "make ci-long: it is slow"]
async fn declaring_a_schedule_or_a_limit_again_changes_nothing() -> Result<()> {
    let pool = Ponos::open("memory://declared").await?.pool("p").await?;
    let ((handlers, ticks), (limited, starts)) = (sleepers("tick"), sleepers("k"));
    let _workers = (pool.work(handlers).await?, pool.work(limited).await?);
    for _ in 0..35 {
        pool.schedule("s", When::Every(MINUTE * 10), "tick", "", ScheduleOptions::default()).await?;
        let rate = Some(Rate { count: 1, per: 600_000, burst: 1 });
        pool.limit(&Whose::Kind("k".into()), Limit { rate, ..Limit::default() }).await?;
        pool.enqueue("k", "").await?;
        sleep(MINUTE).await;
    }
    assert_eq!((ticks.len(), starts.len()), (3, 4));
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn concurrent_calls_cost_no_more_than_the_same_calls_in_turn() -> Result<()> {
    let server = RedisServer::start();
    let pool = Ponos::open(&server.url()).await?.pool("p").await?;
    pool.dispatch("r", "key", "").await?;
    let call = |number: usize| {
        let (pool, name) = (pool.clone(), (number % 100).to_string());
        async move {
            pool.notify("key", "message").await?;
            pool.limit(&Whose::Tenant(name.clone()), Limit { running: Some(9), ..Limit::default() }).await?;
            pool.schedule(&name, When::Every(MINUTE), "k", "", ScheduleOptions::default()).await
        }
    };
    let before = Spent::now(&server);
    for number in 0..300 {
        call(number).await?;
    }
    let (in_turn, before) = (before.each(&server, 300).commands, Spent::now(&server));
    let calls: tokio::task::JoinSet<_> = (0..300).map(call).collect();
    soon("all calls", calls.join_all()).await.into_iter().collect::<Result<()>>()?;
    let at_once = before.each(&server, 300).commands;
    assert!(at_once <= in_turn, "{at_once} commands at once, {in_turn} in turn");
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn no_retry_comes_before_the_first_pause() -> Result<()> {
    let pool = Ponos::open("memory://pause").await?.pool("p").await?;
    let _worker = pool.work(Handlers::new().on("k", fail)).await?;
    for _ in 0..30 {
        let (began, options) =
            (Instant::now(), TaskOptions::default().retries(1).backoff(SECOND * 10, MINUTE));
        assert!(pool.enqueue_with("k", "", options).await?.result().await.is_err());
        assert!((SECOND * 10..SECOND * 21).contains(&began.elapsed()), "{:?}", began.elapsed());
    }
    Ok(())
}

#[tokio::test]
async fn a_hosted_handler_that_gives_up_and_then_fails_is_not_retried() -> Result<()> {
    let pool = Ponos::open("memory://give-up").await?.pool("p").await?;
    let worker =
        pool.work_hosted(vec![("k".into(), 0..=0, KindOptions::default())], WorkOptions::default()).await?;
    let task = pool.enqueue("k", "").await?;
    let job = super::fetch(&worker).await;
    job.means(Done::GiveUp("no such user".into()));
    worker.runtime().reply(vec![(0, Err("an error".into()))]);
    assert!(
        soon("the end", task.result()).await.is_err_and(|error| error.message().ends_with("no such user"))
    );
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn stop_ends_a_resident_that_never_asks_for_messages() -> Result<()> {
    let pool = Ponos::open("memory://stop").await?.pool("p").await?;
    let polls = async |resident: Resident| {
        while resident.job().stop_reason().is_none() {
            sleep(SECOND / 10).await;
        }
        Ok::<_, Error>(())
    };
    let hangs = async |_: Resident| std::future::pending::<Result<()>>().await;
    let _worker = pool.work(Handlers::new().resident("polls", polls).resident("hangs", hangs)).await?;
    for (kind, within) in [("polls", SECOND), ("hangs", WorkOptions::default().grace + SECOND)] {
        let resident = pool.dispatch(kind, kind, "").await?;
        resident.started(SECOND).await?;
        pool.stop(kind).await?;
        resident.result_within(within).await?;
    }
    Ok(())
}

#[tokio::test]
async fn a_task_behind_a_dead_letter_says_so_and_runs_when_that_is_resumed() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let picky = async |job: Job| if job.payload().is_empty() { Err("empty") } else { Ok(()) };
        let _worker = pool.work(Handlers::new().on("k", picky)).await?;
        let first = pool.enqueue_with("k", "", TaskOptions::default().retries(0)).await?;
        let second = pool.enqueue_with("k", "x", TaskOptions::default().after(&first)).await?;
        let third = pool.enqueue_with("k", "x", TaskOptions::default().after(&second)).await?;
        assert!(first.result().await.is_err());
        let info = third.info().await?;
        assert!(
            info.state == TaskState::Queued && info.error.is_some_and(|error| error.contains(&first.id()))
        );
        let waited = third.result_within(Duration::from_millis(20)).await;
        assert_eq!(waited.map_err(|error| error.kind()), Err(ErrorKind::Timeout));
        first.resume(Some("x".into())).await?;
        third.result().await.map(drop)
    })
    .await;
}

#[tokio::test]
async fn a_task_gets_the_results_of_its_predecessors_and_of_its_batch() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let join = async |job: Job| {
            let results =
                job.results().await?.into_iter().map(|result| result.unwrap_or_else(|| Bytes::from("-")));
            Ok::<_, Error>(results.collect::<Vec<_>>().concat())
        };
        let hidden =
            pool.enqueue_with("echo", "a", TaskOptions::default().key("one").keep_result(false)).await?;
        let batch =
            pool.enqueue_many("echo", ["b", "c", "d"], BatchOptions::default().then("join", "")).await?;
        let last = batch.last.expect("it follows the batch");
        let joined = pool
            .enqueue_with("join", "", TaskOptions::default().key("other").after(&hidden).after(&last))
            .await?;
        batch.tasks[1].cancel().await?;
        let _worker = pool.work(Handlers::new().on("echo", echo).on("join", join)).await?;
        assert_eq!([joined.result().await?, hidden.result().await?], ["ab-d", ""]);
        Ok(())
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn defaults_of_a_kind_apply_where_a_task_has_no_option_of_its_own() -> Result<()> {
    let pool = Ponos::open("memory://defaults").await?.pool("p").await?;
    let (handlers, mut started) = sleepers("k");
    let _worker =
        pool.work(handlers.defaults("k", KindOptions::default().retries(1).time_limit(SECOND))).await?;
    let plain = pool.enqueue("k", "2000").await?;
    assert_eq!(started.recv().await.and_then(|job| job.time_left()), Some(SECOND));
    assert!(plain.result().await.is_err_and(|error| error.message().contains("failed 2 times")));
    pool.enqueue_with("k", "2000", TaskOptions::default().time_limit(MINUTE)).await?.result().await.map(drop)
}

#[tokio::test(start_paused = true)]
async fn a_handler_that_keeps_the_time_itself_fails_by_its_time_limit() -> Result<()> {
    let pool = Ponos::open("memory://own-timer").await?.pool("p").await?;
    let keeps_time = async |job: Job| {
        sleep(job.time_left().unwrap_or_default().saturating_sub(Duration::from_millis(2))).await;
        Err::<(), _>("cancelled")
    };
    let _worker = pool.work(Handlers::new().on("k", keeps_time)).await?;
    let task = pool.enqueue_with("k", "", TaskOptions::default().time_limit(SECOND).retries(0)).await?;
    assert!(task.result().await.is_err_and(|error| error.message().contains("time limit")));
    Ok(())
}

#[tokio::test]
async fn a_handler_that_returns_because_its_time_is_over_has_failed() -> Result<()> {
    let pool = Ponos::open("memory://stops-itself").await?.pool("p").await?;
    let works_until_stopped = async |job: Job| {
        while job.stop_reason().is_none() {
            std::hint::spin_loop();
        }
        Ok::<_, Error>("unfinished")
    };
    let _worker = pool.work(Handlers::new().on("k", works_until_stopped)).await?;
    let options = TaskOptions::default().time_limit(Duration::from_millis(20)).retries(0);
    let task = pool.enqueue_with("k", "", options).await?;
    assert!(task.result().await.is_err_and(|error| error.message().contains("time limit")));
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_handler_that_returns_because_its_grace_is_over_runs_again() -> Result<()> {
    let pool = Ponos::open("memory://stops-after-grace").await?.pool("p").await?;
    let (began, mut has_begun) = tokio::sync::mpsc::unbounded_channel();
    let works_until_stopped = move |job: Job| {
        began.send(()).unwrap();
        tokio::task::block_in_place(|| {
            while job.stop_reason() < Some(CancelLevel::Cancelled) {
                std::thread::sleep(Duration::from_millis(1));
            }
        });
        std::future::ready(Ok::<_, Error>("unfinished"))
    };
    let options = WorkOptions::default().grace(Duration::from_millis(20));
    let worker = pool.work_with(Handlers::new().on("k", works_until_stopped), options).await?;
    let task = pool.enqueue("k", "finished").await?;
    has_begun.recv().await;
    worker.close().await;
    let _next = pool.work(Handlers::new().on("k", echo)).await?;
    assert_eq!(task.result().await?, "finished");
    Ok(())
}

#[tokio::test]
async fn middleware_carries_a_header_from_the_caller_to_the_handler() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?.before_enqueue(|tasks| {
            tasks.options.headers.push(("trace".into(), "7".into()));
            Ok(())
        });
        let around = async |job: Job, next: Next| {
            let trace = job.header("trace").unwrap_or_default().to_vec();
            let Done::Result(result) = next.run(job).await? else { return Err("no result".to_owned()) };
            Ok(Done::Result([&trace, &result[..]].concat().into()))
        };
        let _worker = pool.work(Handlers::new().on("echo", echo).around(around)).await?;
        assert_eq!(pool.enqueue("echo", "x").await?.result().await?, "7x");
        Ok(())
    })
    .await;
}

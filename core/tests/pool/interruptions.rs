//! Load, cancels, drains and retries change nothing of what a durable function does. Time is simulated.
#![allow(clippy::disallowed_methods, reason = "the clock is simulated")]

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use ponos::pool::{
    BatchOptions, Done, Handlers, Job, KindOptions, Limit, TaskOptions, TaskState, Whose, WorkOptions,
};
use ponos::{Bytes, Error, Result};
use ponos_test_support::Log;
use tokio::time::{sleep, timeout};

use super::Effects;
use super::replay::{MINUTE, SECOND, after, open};

fn has_warned(log: &Log, words: &str) -> bool {
    log.lines().iter().any(|line| line.starts_with("WARN") && line.contains(words))
}

/// A wait whose branches cannot be seen, as in Node and Go.
async fn hidden_wait(job: &Job) -> Result<()> {
    FuturesUnordered::from_iter([job.wait("approval", None)]).next().await.transpose().map(drop)
}

#[tokio::test(start_paused = true)]
async fn a_branch_beside_a_wait_gets_to_its_step_on_a_full_worker_and_under_a_limit() -> Result<()> {
    let expense = async |job: Job, effects: Effects| {
        let ask = async {
            sleep(2 * SECOND).await;
            job.once("mail", effects.make("mail")).await
        };
        match job.payload() {
            b"seen" => tokio::try_join!(job.wait("approval", None), ask).map(drop),
            _ => tokio::try_join!(hidden_wait(&job), ask).map(drop),
        }
    };
    for (payload, running) in [("seen", None), ("hidden", None), ("seen", Some(2)), ("hidden", Some(2))] {
        let pool = open(&format!("branch-{payload}-{}", running.is_some())).await?;
        pool.limit(&Whose::Kind("k".into()), Limit { running, ..Limit::default() }).await?;
        pool.enqueue_many("k", vec![Bytes::from(payload); 6], BatchOptions::default()).await?;
        let effects = Effects::default();
        let _worker = pool.work_with(effects.on("k", expense), WorkOptions::default().concurrency(1)).await?;
        sleep(if running.is_some() { MINUTE } else { 10 * SECOND }).await;
        assert_eq!(
            (effects.all().len(), pool.info().await?.kinds[0].waiting),
            (6, 6),
            "{payload} {running:?}"
        );
    }
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn a_waiting_handler_frees_its_limit_at_once_and_never_runs_above_the_concurrency() -> Result<()> {
    let pool = open("places").await?;
    let approve = async |job: Job, effects: Effects| {
        hidden_wait(&job).await?;
        effects.make("begins").await?;
        after(SECOND, &effects, "ends").await
    };
    let effects = Effects::default();
    let _worker = pool.work_with(effects.on("k", approve), WorkOptions::default().concurrency(1)).await?;
    for (running, waiting) in [(None, 0), (Some(1), 8)] {
        pool.limit(&Whose::Kind("k".into()), Limit { running, ..Limit::default() }).await?;
        let mut tasks = Vec::new();
        for _ in 0..8 {
            tasks.push(pool.enqueue("k", "").await?);
        }
        sleep(SECOND).await;
        assert_eq!(pool.info().await?.kinds[0].waiting, waiting);
        for task in &tasks {
            task.signal("approval", "").await?;
        }
        sleep(MINUTE).await;
    }
    assert_eq!(effects.all(), ["begins", "ends"].repeat(16));
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn a_long_time_out_of_the_language_gets_a_warning() -> Result<()> {
    let log = Log::capture();
    let pool = open("long-timer").await?;
    let quote = async |job: Job| timeout(60 * MINUTE, job.wait("offer", None)).await.map(drop);
    let _worker = pool.work(Handlers::new().on("k", quote)).await?;
    let task = pool.enqueue("k", "").await?;
    sleep(2 * MINUTE).await;
    assert!(has_warned(&log, &task.id()));
    Ok(())
}

async fn three_steps(job: Job, effects: Effects) -> Result<()> {
    for name in ["a", "b", "c"] {
        let step = async {
            let result = effects.make(name).await;
            sleep(2 * SECOND).await;
            result
        };
        job.once(name, step).await?;
    }
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn no_step_begins_after_a_cancel_or_on_a_draining_worker() -> Result<()> {
    let pool = open("stops").await?;
    let effects = Effects::default();
    let worker = pool.work(effects.on("k", three_steps)).await?;
    let cancelled = pool.enqueue("k", "").await?;
    sleep(SECOND).await;
    cancelled.cancel().await?;
    sleep(MINUTE).await;
    assert_eq!(cancelled.info().await?.state, TaskState::Cancelled);
    worker.close().await;
    // Without this option, the last worker of a kind finishes its task.
    let exact = KindOptions::default().exact_replay(true);
    let worker = pool.work(effects.on("k", three_steps).defaults("k", exact)).await?;
    let drained = pool.enqueue("k", "").await?;
    sleep(SECOND).await;
    worker.close().await;
    assert_eq!(effects.all(), ["a", "a"]);
    let _next = pool.work(effects.on("k", three_steps)).await?;
    drained.result().await?;
    assert_eq!(effects.all(), ["a", "a", "b", "c"]);
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn a_shared_child_is_cancelled_with_its_last_caller_also_after_it_has_begun_again() -> Result<()> {
    let pool = open("shared").await?;
    let handlers = Handlers::new()
        .on("deploy", async |job: Job| {
            job.call("image", "poll", "", TaskOptions::default().id("image")).await
        })
        .on("poll", async |job: Job| {
            job.sleep("pause", 10 * SECOND).await.map(|()| Done::Again(Bytes::new()))
        });
    let _worker = pool.work(handlers).await?;
    // More than the engine reads in one page.
    let mut callers = Vec::new();
    for _ in 0..30 {
        callers.push(pool.enqueue("deploy", "").await?);
    }
    sleep(MINUTE).await;
    let child = pool.task(&callers[0].checkpoints().await?.remove(0).child.expect("it has one"))?;
    let last = callers.remove(29);
    for caller in callers.iter().rev() {
        caller.cancel().await?;
    }
    sleep(MINUTE).await;
    assert_ne!(child.info().await?.state, TaskState::Cancelled);
    last.cancel().await?;
    sleep(MINUTE).await;
    assert_eq!(child.info().await?.state, TaskState::Cancelled);
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn a_task_that_makes_no_progress_uses_up_its_retries() -> Result<()> {
    let pool = open("no-progress").await?;
    let stumble = async |job: Job, effects: Effects| {
        job.sleep("nap", SECOND / 10).await?;
        job.remember("phase", "sending").await?;
        job.once(&format!("note-{}", job.fence()), effects.make("note")).await?;
        Err::<(), _>(Error::unavailable("it stumbles"))
    };
    let effects = Effects::default();
    let _worker = pool.work(effects.on("k", stumble)).await?;
    let task = pool.enqueue_with("k", "", TaskOptions::default().retries(2)).await?;
    sleep(5 * MINUTE).await;
    assert_eq!((task.info().await?.state, effects.all().len()), (TaskState::Dead, 3));
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn a_signal_that_is_never_taken_gets_a_warning() -> Result<()> {
    let log = Log::capture();
    let pool = open("untaken").await?;
    let task = pool.enqueue("k", "").await?;
    task.signal("early", "").await?;
    let _worker = pool.work(Effects::default().on("k", three_steps)).await?;
    sleep(SECOND).await;
    task.signal("late", "").await?;
    task.result().await?;
    assert!(has_warned(&log, "early") && has_warned(&log, "late"), "{:?}", log.lines());
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn a_child_inherits_the_priority_and_the_headers_that_its_call_does_not_name() -> Result<()> {
    let pool = open("inherit").await?;
    let parent = async |job: Job| {
        let mut seen = Vec::new();
        for (name, options) in
            [("a", TaskOptions::default()), ("b", TaskOptions::default().priority(0).header("user", "bob"))]
        {
            let priority = job.start(name, "child", "", options).await?.info().await?.priority;
            seen.push(format!("{priority} {}", String::from_utf8_lossy(&job.join(name).await?)));
        }
        Ok::<_, Error>(seen.join(", "))
    };
    let child = async |job: Job| Ok::<_, Error>(job.header("user").unwrap_or_default().to_vec());
    let _worker = pool.work(Handlers::new().on("parent", parent).on("child", child)).await?;
    let task =
        pool.enqueue_with("parent", "", TaskOptions::default().priority(200).header("user", "ann")).await?;
    assert_eq!(task.result().await?, "200 ann, 0 bob");
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn the_call_that_brings_a_task_near_the_limit_of_its_checkpoints_is_named() -> Result<()> {
    let log = Log::capture();
    let pool = open("near-limit").await?;
    let book = async |job: Job| {
        for number in 1..=14 {
            job.call(&format!("page-{number}"), "page", "", TaskOptions::default()).await?;
        }
        Ok::<_, Error>(())
    };
    let page = async |_: Job| Ok::<_, Error>(vec![0; 1 << 20]);
    let _worker = pool.work(Handlers::new().on("book", book).on("page", page)).await?;
    pool.enqueue("book", "").await?.result().await?;
    assert_eq!(["page-12", "page-13", "page-14"].map(|name| has_warned(&log, name)), [false, true, false]);
    Ok(())
}

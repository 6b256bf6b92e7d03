//! Tasks that wait for other tasks.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use futures_util::future::try_join_all;
use ponos::pool::{Done, Handlers, Job, Pool, TaskOptions, TaskState, While, WorkOptions};
use ponos::{Error, Ponos, Result, WaitCause};
use ponos_test_support::until;

use super::{everywhere, reaches};

async fn echo(job: Job) -> Result<Vec<u8>> {
    Ok(job.payload().to_vec())
}

/// Calls a child whose id is the payload, and returns its result or its error.
async fn parent(job: Job) -> Result<Vec<u8>> {
    let id = String::from_utf8_lossy(job.payload()).into_owned();
    let (kind, options) = match &*id {
        "fails" => ("fail", TaskOptions::default()),
        "discards" => ("echo", TaskOptions::default().keep_result(false)),
        "expires" => ("unserved", TaskOptions::default().expires(Duration::from_millis(50))),
        "taken" => ("echo", TaskOptions::default().unique("name", While::Open)),
        "own key" => ("echo", TaskOptions::default().key("own key")),
        _ => ("unserved", TaskOptions::default()),
    };
    let result = job.call("child", kind, "result", options.id(id)).await;
    Ok(result.map_or_else(|error| error.to_string().into(), Into::into))
}

async fn existing(pool: &Pool, id: &str) -> Result<ponos::pool::Task> {
    let task = pool.task(&format!("t.{id}"))?;
    until("it is added", async || Ok::<_, Error>(task.info().await.is_ok())).await?;
    Ok(task)
}

#[tokio::test]
async fn every_end_deletion_or_refusal_of_a_child_reaches_its_parent() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let fail = async |_: Job| Ok::<_, Error>(Done::GiveUp("no paper".into()));
        let handlers = Handlers::new().on("parent", parent).on("echo", echo).on("fail", fail);
        let _worker = pool.work_with(handlers, WorkOptions::default().concurrency(1)).await?;
        pool.enqueue_with("unserved", "", TaskOptions::default().unique("name", While::Open)).await?;
        let cases = [
            ("discards", "result"),
            ("fails", "was given up with: no paper"),
            ("fails", "was given up with: no paper"), // now the child is there, and has ended
            ("expires", "has expired"),
            ("cancelled", "was cancelled"),
            ("deleted", "was cancelled"),
            ("taken", "unique name"),
            ("own key", "which its parent keeps"),
        ];
        for (id, expected) in cases {
            let task = pool.enqueue_with("parent", id, TaskOptions::default().key(id)).await?;
            match id {
                "cancelled" => existing(&pool, id).await?.cancel().await?,
                "deleted" => existing(&pool, id).await?.delete().await?,
                _ => {}
            }
            let said = String::from_utf8_lossy(&task.result().await?).into_owned();
            assert!(said.contains(expected), "{id}: {said}");
        }
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn cancelling_a_task_cancels_only_the_children_that_its_calls_have_added() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let id = |id: &str| TaskOptions::default().id(id);
        let shared = pool.enqueue_with("unserved", "", id("shared")).await?;
        let family = move |job: Job| async move {
            job.enqueue("unserved", "", id("enqueued")).await?;
            job.start("shared", "unserved", "", id("shared")).await?;
            job.call("middle", "parent", "grandchild", id("middle")).await
        };
        let _worker = pool.work(Handlers::new().on("family", family).on("parent", parent)).await?;
        let task = pool.enqueue("family", "").await?;
        let grandchild = existing(&pool, "grandchild").await?;
        reaches(&task, TaskState::Waiting).await?;
        let why = task.why().await?;
        assert_eq!(why.cause, WaitCause::Child, "{why:?}");
        task.cancel().await?;
        reaches(&grandchild, TaskState::Cancelled).await?;
        for task in [shared, pool.task("t.enqueued")?] {
            assert_eq!(task.info().await?.state, TaskState::Queued);
        }
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_handler_that_fails_with_the_error_of_its_child_is_not_retried() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let call = async |job: Job| job.call("child", "fail", "", TaskOptions::default()).await;
        let fail = async |_: Job| Ok::<_, Error>(Done::GiveUp("no paper".into()));
        let _worker = pool.work(Handlers::new().on("parent", call).on("fail", fail)).await?;
        let task = pool.enqueue("parent", "").await?;
        assert!(task.result().await.expect_err("it fails").to_string().contains("no paper"));
        assert_eq!(task.info().await?.failures, 1);
        assert_eq!(task.plan_resume(ponos::pool::ResumeOptions::default()).await?.retried, ["child"]);
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn parents_that_wait_for_results_lend_their_capacity_and_take_it_back() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let (own, active) = (pool.clone(), Arc::new(AtomicUsize::new(0)));
        let report = move |job: Job| {
            let (pool, active) = (own.clone(), active.clone());
            async move {
                let payload = job.payload().to_vec();
                let result = if payload == b"spawned" {
                    // As in another language, the call does not say whose it is.
                    let child = job.enqueue("echo", payload, TaskOptions::default()).await?;
                    let mut calls = tokio::task::JoinSet::new();
                    calls.spawn(async move { child.result().await });
                    calls.join_all().await.remove(0)
                } else {
                    pool.enqueue("echo", payload).await?.result().await
                };
                assert!(active.fetch_add(1, Ordering::SeqCst) < 2, "the concurrency holds");
                job.progress("it works").await?;
                active.fetch_sub(1, Ordering::SeqCst);
                result
            }
        };
        let payloads = ["spawned", "direct"].repeat(6);
        let tasks = try_join_all(
            payloads
                .iter()
                .map(|payload| pool.enqueue_with("report", *payload, TaskOptions::default().retries(0))),
        )
        .await?;
        let handlers = Handlers::new().on("report", report).on("echo", echo);
        let _worker = pool.work_with(handlers, WorkOptions::default().concurrency(2)).await?;
        assert_eq!(try_join_all(tasks.iter().map(|task| task.result())).await?, payloads);
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_parent_gives_the_cause_of_its_child() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let before = pool.enqueue("unserved", "").await?;
        let call = move |job: Job| {
            let options = TaskOptions::default().after(&before);
            async move { job.call("child", "parent", "", options).await }
        };
        let _worker =
            pool.work_with(Handlers::new().on("parent", call), WorkOptions::default().concurrency(1)).await?;
        let task = pool.enqueue("parent", "").await?;
        reaches(&task, TaskState::Waiting).await?;
        let why = task.why().await?;
        assert!(why.remedy.contains("start a worker that handles the kind \"unserved\""), "{why:?}");
        Ok(())
    })
    .await;
}

//! What programs that use a pool in a wrong way are told, and that nothing is lost by it.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::convert::Infallible;
use std::time::Duration;

use ponos::pool::{Handlers, Job, Pool, PoolOptions, Resident, TaskOptions, TaskState, Whose, WorkOptions};
use ponos::{Error, ErrorKind, Ponos, Result};
use ponos_test_support::{RedisServer, patient, soon, until};

async fn everywhere<F: Future<Output = Result<()>>>(story: impl Fn(Ponos) -> F) {
    let server = RedisServer::start();
    let file = ponos_test_support::SqliteFile::new();
    for url in [format!("memory://misuse-{}", server.port()), file.url(), server.url()] {
        let client = Ponos::open(&patient(&url)).await.expect("an engine");
        let told = soon("the story", story(client.clone())).await;
        assert!(told.is_ok(), "{url}: {told:?}");
        client.close().await;
    }
}

/// Fails unless an error is of this kind and says this.
#[track_caller]
fn told<T: std::fmt::Debug>(answer: Result<T>, kind: ErrorKind, words: &str) {
    let error = answer.expect_err(words);
    assert!(error.kind() == kind && error.to_string().contains(words), "{error}");
    assert!(!error.maybe_applied(), "{error}");
}

/// How many tasks of all kinds wait.
async fn waits(pool: &Pool) -> Result<u64> {
    let counts = pool.counts().await?;
    Ok(counts.iter().filter(|count| matches!(count.whose, Whose::Kind(_))).map(|count| count.waiting).sum())
}

#[tokio::test]
async fn bad_names_and_payloads_are_refused_with_the_limit() {
    everywhere(async |client| {
        let pool = client.pool("p").await?;
        let (long, large) = ("x".repeat(201), vec![0; 64 << 20]);
        let key = TaskOptions::default().key(&long);
        told(
            pool.enqueue_with("work", "", key).await,
            ErrorKind::Invalid,
            "key has 201 bytes and the limit is 200",
        );
        told(pool.enqueue(&long, "").await, ErrorKind::Invalid, "kind has 201 bytes and the limit is 200");
        told(
            pool.enqueue("work", large).await,
            ErrorKind::Invalid,
            "the payload has 67108864 bytes and the limit is 1048576",
        );
        told(pool.dispatch("stay", "", "").await, ErrorKind::Invalid, "must not be empty");
        told(
            pool.notify("nobody", "").await,
            ErrorKind::NotFound,
            "the key \"nobody\" has no resident; `dispatch` starts one",
        );
        told(
            pool.work(Handlers::new()).await,
            ErrorKind::Invalid,
            "a worker needs a handler for some kind of task",
        );
        told(
            pool.task("7"),
            ErrorKind::Invalid,
            "\"7\" is no id of a task of this pool: use the one that `enqueue` has returned; if you gave it this id, that is \"t.7\"",
        );
        assert_eq!(waits(&pool).await?, 0, "nothing was stored");
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn what_a_handler_stores_has_the_same_limit_as_a_payload() {
    const TOO_MUCH: &str = "has 2097152 bytes and the limit is 1048576";
    let large = || vec![0; 2 << 20];
    everywhere(async |client| {
        let client = client.scope("s");
        let (pool, map) = (client.pool("p").await?, client.map("m").await?);
        let writes = move |job: Job| {
            let step = map.txn().set("k", "v");
            async move {
                told(job.progress(large()).await, ErrorKind::Invalid, TOO_MUCH);
                told(job.remember("part", large()).await, ErrorKind::Invalid, TOO_MUCH);
                told(job.remember(&"x".repeat(201), "").await, ErrorKind::Invalid, "the name has 201 bytes");
                told(job.done_with(step, large()).await, ErrorKind::Invalid, TOO_MUCH);
                Ok::<_, Infallible>(large())
            }
        };
        let stays = move |mut resident: Resident| async move {
            let mut turn = resident.turn().await.expect("the first turn");
            turn.keep(large());
            told(resident.done(turn).await, ErrorKind::Invalid, TOO_MUCH);
            while let Some(mut turn) = resident.turn().await {
                for letter in turn.letters() {
                    let mut too_much = turn.clone();
                    too_much.answer(&letter, large());
                    told(resident.done(too_much).await, ErrorKind::Invalid, TOO_MUCH);
                    turn.answer(&letter, "short");
                }
                resident.done(turn).await?;
            }
            Ok::<_, Error>(())
        };
        let quotes = async |_: Job| Err::<(), _>("€".repeat(1 << 20));
        let handlers = Handlers::new().on("writes", writes).resident("stays", stays).on("quotes", quotes);
        let _worker = pool.work(handlers).await?;

        let task = pool.enqueue("writes", "").await?;
        told(task.result().await, ErrorKind::Conflict, &format!("it failed with: the result {TOO_MUCH}"));
        pool.dispatch("stays", "k", "").await?;
        assert_eq!(pool.ask("k", "", Duration::from_secs(10)).await?, "short");
        let task = pool.enqueue_with("quotes", "", TaskOptions::default().retries(0)).await?;
        let said = task.result().await.expect_err("it fails").to_string();
        assert!(said.len() < 17 << 10 && said.contains("€…"), "{} bytes", said.len());
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_pool_has_the_same_options_in_all_programs() {
    everywhere(async |client| {
        let pool = client.pool_with("p", PoolOptions::default().slots(64)).await?;
        pool.enqueue("work", "").await?;
        pool.close().await;
        let other = client.pool_with("p", PoolOptions::default().slots(128)).await;
        let created = "the pool was created with slots=64, lease=5s and codec=bytes: open it with these";
        told(other, ErrorKind::Invalid, created);
        told(client.pool_with("p", PoolOptions::default().slots(1_024)).await, ErrorKind::Invalid, created);
        for _handle in 0..2 {
            client.pool("p").await?.enqueue("work", "").await?;
        }
        told(
            client.pool_with("q", PoolOptions::default().slots(100)).await,
            ErrorKind::Invalid,
            "slots=100 must be a power of two",
        );
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn what_nobody_can_run_waits_and_is_seen() {
    everywhere(async |client| {
        let pool = client.pool("p").await?;
        let tasks = [pool.enqueue("later", "").await?, pool.dispatch("stay", "k", "").await?];
        let work = async |_: Job| Ok::<_, Infallible>("done");
        let _other = pool.work(Handlers::new().on("other", work)).await?;
        assert_eq!(pool.enqueue("other", "").await?.result().await?, "done");
        for task in &tasks {
            let info = task.info().await?;
            assert!(info.state == TaskState::Queued && info.unserved, "{info:?}");
        }
        assert_eq!(waits(&pool).await?, 2);
        assert!(pool.workers().await?.iter().all(|worker| worker.kinds == ["other"]), "nobody has a handler");
        let _worker = pool.work(Handlers::new().on("later", work)).await?;
        assert_eq!(tasks[0].result().await?, "done");
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_handler_that_hangs_fails_at_its_time_limit() {
    everywhere(async |client| {
        let pool = client.pool("p").await?;
        let hangs = async |_: Job| std::future::pending::<Result<(), Infallible>>().await;
        let _worker = pool.work(Handlers::new().on("hangs", hangs)).await?;
        let options = TaskOptions::default().retries(0).time_limit(Duration::from_millis(50));
        let task = pool.enqueue_with("hangs", "", options).await?;
        told(task.result().await, ErrorKind::Conflict, "longer than its time limit of 50ms");
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn handlers_that_panic_or_never_end_stop_nobody_else() {
    everywhere(async |client| {
        let pool = client.pool("p").await?;
        let panics = async |_: Job| -> Result<(), Error> { panic!("oh") };
        let hangs = async |_: Job| std::future::pending::<Result<(), Infallible>>().await;
        let stays = async |_: Resident| std::future::pending::<Result<(), Infallible>>().await;
        let work = async |_: Job| Ok::<_, Infallible>("done");
        let handlers =
            Handlers::new().on("panics", panics).on("hangs", hangs).resident("stays", stays).on("work", work);
        let options = WorkOptions::default().grace(Duration::from_millis(50));
        let worker = pool.work_with(handlers, options).await?;
        let failed = pool.enqueue_with("panics", "", TaskOptions::default().retries(0)).await?;
        told(failed.result().await, ErrorKind::Conflict, "the handler panicked: oh");
        let (task, resident) = (pool.enqueue("hangs", "").await?, pool.dispatch("stays", "k", "").await?);
        for task in [&task, &resident] {
            until("it runs", async || Ok::<_, Error>(task.info().await?.state == TaskState::Running)).await?;
        }
        assert_eq!(pool.enqueue("work", "").await?.result().await?, "done");
        soon("the end of the worker", worker.close()).await;
        for task in [task, resident] {
            let info = task.info().await?;
            assert!(info.state == TaskState::Queued && info.failures == 0, "others can have it: {info:?}");
        }
        Ok(())
    })
    .await;
}

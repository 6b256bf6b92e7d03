//! What the worker pool promises while nothing goes wrong, on every engine.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use ponos::pool::{
    Done, Handlers, Job, Limit, Pool, PoolOptions, Task, TaskOptions, TaskState, While, Whose, WorkOptions,
};
use ponos::{ErrorKind, Ponos, Result};
use ponos_test_support::{soon, until};

use super::everywhere;

/// Few slots: a test has few keys.
async fn open(client: &Ponos) -> Result<Pool> {
    client.pool_with("p", PoolOptions::default().slots(16)).await
}

async fn state(task: &Task) -> Result<TaskState> {
    Ok(task.info().await?.state)
}

#[tokio::test]
async fn a_task_runs_and_gives_its_result_to_whoever_waits_anywhere() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let pool = open(&client).await?;
        let greet = async |job: Job| Ok::<_, Infallible>([b"hello ", job.payload()].concat());
        let task = pool.enqueue("greet", "ann").await?;
        assert_eq!(state(&task).await?, TaskState::Queued, "nobody is there to run it");
        let worker = open(&other).await?.work(Handlers::new().on("greet", greet)).await?;
        assert_eq!(task.result().await?, "hello ann");
        let elsewhere = open(&other).await?.task(&task.id())?;
        assert_eq!(elsewhere.result().await?, "hello ann");
        assert_eq!(pool.enqueue("greet", "bob").await?.result().await?, "hello bob");
        worker.close().await;
        client.close().await;
        other.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn many_tasks_run_once_each_on_several_workers() {
    everywhere(async |url| {
        let (runs, mut clients, mut workers) = (Arc::new(AtomicU64::new(0)), Vec::new(), Vec::new());
        for _ in 0..3 {
            let (client, runs) = (Ponos::open(&url).await?, runs.clone());
            let count = move |_: Job| {
                runs.fetch_add(1, Ordering::Relaxed);
                async { Ok::<_, Infallible>(()) }
            };
            workers.push(open(&client).await?.work(Handlers::new().on("count", count)).await?);
            clients.push(client);
        }
        let pool = open(&clients[0]).await?;
        let mut tasks = Vec::new();
        for number in 0..500 {
            let options = TaskOptions::default().key(format!("k{}", number % 50));
            let options = if number % 2 == 0 { options } else { TaskOptions::default() };
            tasks.push(pool.enqueue_with("count", "", options).await?);
        }
        for task in &tasks {
            task.result().await?;
        }
        assert_eq!(runs.load(Ordering::Relaxed), 500);
        for client in clients {
            client.close().await;
        }
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn each_task_finds_a_worker_that_has_a_handler_for_it() {
    everywhere(async |url| {
        let (mail, video) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let done = |by: &'static str| move |_: Job| async move { Ok::<_, Infallible>(by) };
        let pool = open(&mail).await?;
        let early = pool.enqueue("cut", "").await?;
        let _mail = pool.work(Handlers::new().on("send", done("mail"))).await?;
        let _video = open(&video).await?.work(Handlers::new().on("cut", done("video"))).await?;
        assert_eq!(early.result().await?, "video");
        let mut tasks = Vec::new();
        for number in 0..200 {
            let (kind, by) = if number % 2 == 0 { ("send", "mail") } else { ("cut", "video") };
            let options = TaskOptions::default().key(format!("k{}", number % 20 / 2));
            let options = if number % 3 == 0 { TaskOptions::default() } else { options };
            tasks.push((pool.enqueue_with(kind, "", options).await?, by));
        }
        for (task, by) in &tasks {
            assert_eq!(task.result().await?, *by);
        }
        // One may follow on the other, and wait for its time at the wrong worker.
        let cut = pool.enqueue("cut", "").await?;
        let mut options = TaskOptions::default().delay(Duration::from_millis(100));
        options.after = vec![cut.id()];
        let sent = pool.enqueue_with("send", "", options).await?;
        assert_eq!((cut.result().await?, sent.result().await?), ("video".into(), "mail".into()));
        mail.close().await;
        video.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_task_that_fails_is_tried_again_and_then_given_up() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = open(&client).await?;
        let handlers = Handlers::new()
            .on("third", async |job: Job| match job.attempt() {
                3 => Ok("at last"),
                attempt => Err(format!("attempt {attempt}")),
            })
            .on("panics", async |_: Job| -> Result<(), Infallible> { panic!("oh") })
            .on("never", async |_: Job| Ok::<_, Infallible>(Done::GiveUp("it is wrong".into())));
        let _worker = pool.work(handlers).await?;
        let quick = || TaskOptions::default().backoff(Duration::from_millis(1), Duration::from_millis(5));
        let third = pool.enqueue_with("third", "", quick()).await?;
        assert_eq!(third.result().await?, "at last");
        let info = third.info().await?;
        assert_eq!((info.starts, info.failures, info.error.as_deref()), (3, 2, Some("attempt 2")));
        let panics = pool.enqueue_with("panics", "", quick().retries(2)).await?;
        let given_up = panics.result().await.expect_err("it never works");
        assert_eq!(given_up.kind(), ErrorKind::Conflict);
        assert!(given_up.message().contains("3 times") && given_up.message().contains("oh"), "{given_up}");
        let never = pool.enqueue("never", "").await?;
        assert!(never.result().await.is_err_and(|error| error.message().contains("it is wrong")));
        assert_eq!((state(&never).await?, never.info().await?.failures), (TaskState::Dead, 1));
        third.resume(None).await.expect_err("it is done");
        client.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn tasks_of_a_key_run_one_after_the_other_in_order() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = open(&client).await?;
        let (last, running) = (Arc::new(AtomicU64::new(0)), Arc::new(AtomicU64::new(0)));
        let seen = last.clone();
        let follow = move |job: Job| {
            let (last, running) = (last.clone(), running.clone());
            async move {
                let number: u64 = String::from_utf8_lossy(job.payload()).parse().expect("a number");
                assert_eq!(running.fetch_add(1, Ordering::SeqCst), 0, "one at a time");
                tokio::task::yield_now().await;
                assert_eq!(last.swap(number, Ordering::SeqCst), number - 1);
                running.fetch_sub(1, Ordering::SeqCst);
                Ok::<_, Infallible>(())
            }
        };
        let mut tasks = Vec::new();
        for number in 1..=100 {
            tasks.push(
                pool.enqueue_with("follow", number.to_string(), TaskOptions::default().key("k")).await?,
            );
        }
        let _worker = pool.work(Handlers::new().on("follow", follow)).await?;
        for task in tasks {
            task.result().await?;
        }
        assert_eq!(seen.load(Ordering::SeqCst), 100);
        client.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_task_can_be_cancelled_before_it_starts_and_while_it_runs() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = open(&client).await?;
        let waiting = pool.enqueue("wait", "").await?;
        waiting.cancel().await?;
        waiting.cancel().await?;
        assert_eq!(state(&waiting).await?, TaskState::Cancelled);
        let wait = async |job: Job| {
            job.progress("half").await?;
            job.cancelled().await;
            Err::<(), _>(ponos::Error::closed("as you wish"))
        };
        let worker = pool.work(Handlers::new().on("wait", wait)).await?;
        let running = pool.enqueue("wait", "").await?;
        until("it says how far it is", async || {
            Ok::<_, ponos::Error>(running.info().await?.progress == "half")
        })
        .await?;
        assert_eq!(worker.running(), 1);
        running.cancel().await?;
        assert!(running.result().await.is_err_and(|error| error.message().contains("cancelled")));
        client.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn names_and_ids_keep_tasks_from_being_asked_for_twice() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = open(&client).await?;
        let unique = || TaskOptions::default().unique("report", While::Open);
        let first = pool.enqueue_with("report", "", unique()).await?;
        let second = pool.enqueue_with("report", "", unique()).await;
        assert!(second.is_err_and(|error| error.kind() == ErrorKind::Conflict));
        let again = pool.enqueue_with("report", "", TaskOptions::default().id("order-7")).await?;
        let same = pool.enqueue_with("report", "", TaskOptions::default().id("order-7")).await?;
        assert_eq!(again.id(), same.id());
        let later = |payload: &'static str| {
            let wait = Duration::from_millis(20);
            pool.enqueue_with("echo", payload, TaskOptions::default().debounce("d", wait, wait * 100))
        };
        let (one, two) = (later("1").await?, later("2").await?);
        assert_eq!(one.id(), two.id(), "the second has become a part of the first");
        let echo = async |job: Job| Ok::<_, Infallible>(job.payload().to_vec());
        let _worker = pool.work(Handlers::new().on("echo", echo).on("report", echo)).await?;
        assert_eq!(one.result().await?, "2");
        first.result().await?;
        pool.enqueue_with("report", "", unique()).await?.result().await?;
        client.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn what_a_closing_worker_has_others_have_at_once() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let pool = open(&client).await?;
        let stay = async |job: Job| {
            job.cancelled().await;
            std::future::pending::<()>().await;
            Ok::<_, Infallible>("never")
        };
        let options = WorkOptions::default().grace(Duration::from_millis(50));
        let worker = pool.work_with(Handlers::new().on("move", stay), options).await?;
        let task = pool.enqueue("move", "").await?;
        until("it runs", async || Ok::<_, ponos::Error>(state(&task).await? == TaskState::Running)).await?;
        let finish = async |_: Job| Ok::<_, Infallible>("elsewhere");
        let _next = open(&other).await?.work(Handlers::new().on("move", finish)).await?;
        worker.close().await;
        assert_eq!(task.result().await?, "elsewhere");
        let info = task.info().await?;
        assert_eq!((info.failures, info.crashes), (0, 0), "moving costs nothing");
        client.close().await;
        other.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_limit_holds_over_all_workers_and_costs_no_try() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let (pool, elsewhere) = (open(&client).await?, open(&other).await?);
        let acme = Whose::Tenant("acme".into());
        pool.limit(&acme, Limit { running: Some(2), waiting: Some(30), ..Limit::default() }).await?;
        let (running, most) = (Arc::new(AtomicU64::new(0)), Arc::new(AtomicU64::new(0)));
        let seen = most.clone();
        let work = move |_: Job| {
            let (running, most) = (running.clone(), most.clone());
            async move {
                most.fetch_max(running.fetch_add(1, Ordering::SeqCst) + 1, Ordering::SeqCst);
                tokio::task::yield_now().await;
                running.fetch_sub(1, Ordering::SeqCst);
                Ok::<_, Infallible>(())
            }
        };
        let mut tasks = Vec::new();
        for _ in 0..30 {
            tasks.push(pool.enqueue_with("work", "", TaskOptions::default().tenant("acme")).await?);
        }
        let refused = pool.enqueue_with("work", "", TaskOptions::default().tenant("acme")).await;
        assert!(refused.is_err_and(|error| error.kind() == ErrorKind::Limited));
        let counts = pool.counts().await?;
        assert_eq!((counts.len(), counts[0].waiting, &counts[0].whose), (2, 30, &acme));
        let _workers = (
            pool.work(Handlers::new().on("work", work.clone())).await?,
            elsewhere.work(Handlers::new().on("work", work)).await?,
        );
        for task in &tasks {
            task.result().await?;
            let info = task.info().await?;
            assert_eq!((info.starts, info.failures), (1, 0), "waiting for a limit is no try");
        }
        assert!((1..=2).contains(&seen.load(Ordering::SeqCst)), "{} at once", seen.load(Ordering::SeqCst));
        assert_eq!(pool.counts().await?, []);
        pool.limit(&acme, Limit { paused: true, ..Limit::default() }).await?;
        let paused = pool.enqueue_with("work", "", TaskOptions::default().tenant("acme")).await?;
        let free = pool.enqueue("work", "").await?;
        free.result().await?;
        assert_eq!(paused.info().await?.starts, 0);
        pool.limit(&acme, Limit::default()).await?;
        paused.result().await?;
        client.close().await;
        other.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn a_limit_that_is_lifted_at_any_moment_keeps_nothing_back() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let (pool, elsewhere) = (open(&client).await?, open(&other).await?);
        let work = async |_: Job| Ok::<_, Infallible>(());
        let _worker = elsewhere.work(Handlers::new().on("work", work)).await?;
        let acme = Whose::Tenant("acme".into());
        for round in 0..100 {
            pool.limit(&acme, Limit { paused: true, ..Limit::default() }).await?;
            let task = pool.enqueue_with("work", "", TaskOptions::default().tenant("acme")).await?;
            // The worker is being refused just now, or will be, or was.
            pool.limit(&acme, Limit::default()).await?;
            soon(&format!("the end of task {round}"), task.result()).await?;
        }
        client.close().await;
        other.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_task_can_wait_for_others_and_be_ended_by_somebody_else() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = open(&client).await?;
        let (tokens, mut told) = tokio::sync::mpsc::channel(1);
        let later = move |job: Job| {
            let tokens = tokens.clone();
            async move { tokens.send(job.token()).await.map(|()| Done::Later(Duration::from_secs(60))) }
        };
        let echo = async |job: Job| Ok::<_, Infallible>(job.payload().to_vec());
        let _worker = pool.work(Handlers::new().on("later", later).on("echo", echo)).await?;
        let first = pool.enqueue("later", "").await?;
        let second = pool.enqueue_with("echo", "then", TaskOptions::default().after(&first)).await?;
        let token = told.recv().await.expect("it runs");
        let both =
            (pool.complete(&token, Ok("by hand".into())).await, pool.complete(&token, Ok("".into())).await);
        assert!(both.0.is_ok() && both.1.is_err_and(|error| error.kind() == ErrorKind::Conflict));
        assert_eq!((first.result().await?, second.result().await?), ("by hand".into(), "then".into()));
        let keyed = pool.enqueue_with("echo", "keyed", TaskOptions::default().key("k").after(&first)).await?;
        assert_eq!(keyed.result().await?, "keyed");
        client.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_pool_tells_who_works_and_what_was_given_up_and_ends_as_a_whole() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let (pool, elsewhere) = (open(&client).await?, open(&other).await?);
        let fail = async |_: Job| Ok::<_, Infallible>(Done::GiveUp("no".into()));
        let _workers = (
            pool.work(Handlers::new().on("fail", fail)).await?,
            elsewhere.work(Handlers::new().on("fail", fail)).await?,
        );
        let shared = async || {
            let slots: Vec<usize> = pool.workers().await?.iter().map(|worker| worker.slots).collect();
            Ok::<_, ponos::Error>(
                slots.len() == 2 && slots.iter().sum::<usize>() == 16 && !slots.contains(&0),
            )
        };
        until("both have their share", shared).await?;
        assert_eq!(pool.workers().await?[0].kinds, ["fail"]);
        let task = pool.enqueue("fail", "x").await?;
        task.result().await.expect_err("it gives up");
        let dead = pool.tasks(TaskState::Dead, 10).await?;
        assert_eq!((dead.len(), dead[0].0.id(), dead[0].1.error.as_deref()), (1, task.id(), Some("no")));
        pool.shutdown().await?;
        assert_eq!(pool.workers().await?, []);
        dead[0].0.resume(Some("y".into())).await?;
        let echo = async |job: Job| Ok::<_, Infallible>(job.payload().to_vec());
        let _worker = pool.work(Handlers::new().on("fail", echo)).await?;
        assert_eq!(task.result().await?, "y", "tasks stay");
        client.close().await;
        other.close().await;
        Ok(())
    })
    .await;
}

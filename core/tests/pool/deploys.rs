//! A deploy changes the workers, and no task dies of it or is left behind.

use std::time::Duration;

use ponos::pool::{BatchOptions, Handlers, Job, TaskOptions, WorkOptions};
use ponos::{Error, Ponos};

use super::{everywhere, sleepers};

/// A handler that reads only this payload.
fn reading(known: &'static str) -> Handlers {
    Handlers::new().on("send", move |job: Job| async move {
        if job.payload() != known.as_bytes() {
            job.decline("it is unknown");
        }
        Ok::<_, Error>(job.attempt().to_string())
    })
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_declined_task_finds_the_one_worker_that_reads_it_without_a_retry() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let mut workers = Vec::new();
        for known in ["old", "old", "new", "old"] {
            workers.push(pool.work(reading(known)).await?);
        }
        for number in 0..20 {
            let mut options = TaskOptions::default().retries(0);
            options.key = (number < 10).then(|| number.to_string());
            assert_eq!(pool.enqueue_with("send", "new", options).await?.result().await?, "1");
        }
        let options =
            TaskOptions::default().retries(2).backoff(Duration::from_millis(1), Duration::from_millis(1));
        let unreadable = pool.enqueue_with("send", "broken", options).await?;
        assert!(unreadable.result().await.expect_err("nobody reads it").message().contains("it is unknown"));
        assert_eq!(unreadable.info().await?.failures, 3);
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn waiting_tasks_of_every_sort_follow_their_tenant_to_its_group() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?.for_tenant("acme");
        for (from, to) in [("large", "default"), ("default", "large")] {
            pool.assign_tenant("acme", from).await?;
            let mut tasks = Vec::new();
            let plain = TaskOptions::default;
            for options in [plain(), plain().key("a"), plain().key("b").any_worker()] {
                tasks.extend(
                    pool.enqueue_many("work", ["0"; 30], BatchOptions::default().task(options)).await?.tasks,
                );
            }
            let delayed = pool.enqueue_with("work", "0", plain().delay(Duration::from_secs(3_600))).await?;
            let worker = pool.work_with(sleepers("work").0, WorkOptions::default().group(to)).await?;
            pool.assign_tenant("acme", to).await?;
            assert!(!delayed.info().await?.unserved);
            delayed.run_now().await?;
            for task in tasks.iter().chain([&delayed]) {
                task.result().await?;
            }
            worker.close().await;
        }
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_declined_resident_starts_on_the_worker_that_reads_it() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let _old = pool.work(reading("old")).await?;
        let _new = pool.work(reading("new")).await?;
        for key in 0..10 {
            let options = TaskOptions::default().retries(0);
            let resident = pool.dispatch_with("send", &key.to_string(), "new", options).await?;
            assert_eq!(resident.result().await?, "1");
        }
        Ok(())
    })
    .await;
}

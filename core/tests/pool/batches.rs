//! Tasks that are added together, and what runs when all of them have ended.

use std::time::Duration;

use ponos::pool::{
    BatchCounts, BatchOptions, Done, Handlers, Job, Limit, Pool, PoolOptions, TaskOptions, TaskState, Whose,
};
use ponos::{Error, ErrorKind, Ponos, Result};
use ponos_test_support::until;

use super::everywhere;

async fn open(client: &Ponos) -> Result<Pool> {
    client.pool_with("p", PoolOptions::default().slots(64)).await
}

fn handlers() -> Handlers {
    let part = async |job: Job| match job.payload() {
        b"bad" => Ok::<_, std::io::Error>(Done::GiveUp("as it was told".to_owned())),
        payload => Ok(Done::Result(payload.to_vec().into())),
    };
    let end = async |job: Job| {
        let BatchCounts { succeeded, failed, .. } = job.batch().expect("it ends a batch");
        Ok::<_, std::io::Error>(format!("{succeeded} {failed}"))
    };
    Handlers::new().on("part", part).on("end", end)
}

#[tokio::test]
async fn the_last_task_of_a_batch_runs_once_all_others_have_ended() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let pool = open(&client).await?;
        let payloads = (0..300).map(|number| if number % 100 == 7 { "bad" } else { "good" });
        let batch = pool.enqueue_many("part", payloads, BatchOptions::default().then("end", "")).await?;
        let last = batch.last.expect("it was asked for");
        assert_eq!((batch.tasks.len(), last.info().await?.state), (300, TaskState::Queued));
        let workers = [pool.work(handlers()).await?, open(&other).await?.work(handlers()).await?];
        assert_eq!(last.result().await?, "297 3");
        assert_eq!(batch.tasks[0].result().await?, "good");
        assert!(pool.counts().await?.is_empty(), "nothing is left of it");
        for worker in workers {
            worker.close().await;
        }
        client.close().await;
        other.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_batch_is_added_as_a_whole_once_or_not_at_all() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = open(&client).await?;
        let named = || BatchOptions::default().task(TaskOptions::default().id("b").tenant("acme"));
        let waiting =
            async || -> Result<u64> { Ok(pool.counts().await?.first().map_or(0, |count| count.waiting)) };
        let acme = Whose::Tenant("acme".to_owned());
        pool.limit(&acme, Limit { waiting: Some(9), ..Limit::default() }).await?;
        let refused =
            pool.enqueue_many("part", ["a"; 10], named()).await.expect_err("there is room for nine");
        assert_eq!((refused.kind(), waiting().await?), (ErrorKind::Limited, 0));
        let batch = pool.enqueue_many("part", ["a"; 9], named()).await?;
        let again = pool.enqueue_many("part", ["a"; 9], named()).await?;
        assert_eq!((again.tasks[8].id(), waiting().await?), (batch.tasks[8].id(), 9), "the same tasks");
        for wrong in [0, 1_001] {
            let refused =
                pool.enqueue_many("part", vec!["a"; wrong], named()).await.expect_err("too many or few");
            assert_eq!(refused.kind(), ErrorKind::Invalid, "{wrong}");
        }
        client.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_batch_ends_also_if_a_worker_dies_with_some_of_its_tasks() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let options = || PoolOptions::default().slots(64).lease(Duration::from_secs(1));
        let (pool, dying) = (client.pool_with("d", options()).await?, other.pool_with("d", options()).await?);
        let stuck = async |_: Job| std::future::pending::<std::io::Result<()>>().await;
        let worker = dying.work(Handlers::new().on("part", stuck)).await?;
        let batch = pool.enqueue_many("part", ["good"; 50], BatchOptions::default().then("end", "")).await?;
        until("some of them run", async || Ok::<_, Error>(worker.running() > 0)).await?;
        drop(worker);
        let _heir = pool.work(handlers()).await?;
        assert_eq!(batch.last.expect("it was asked for").result().await?, "50 0");
        client.close().await;
        other.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_batch_and_a_single_task_that_would_share_an_id_do_not_answer_for_each_other() {
    everywhere(async |url| {
        let pool = open(&Ponos::open(&url).await?).await?;
        let id = |name: &str| TaskOptions::default().id(name);
        let batch =
            |name: &str| pool.enqueue_many("part", ["a", "b", "c"], BatchOptions::default().task(id(name)));
        pool.enqueue_with("part", "single", id("order-1")).await?;
        let refused = batch("order").await.expect_err("its second task would be order-1");
        assert!(
            refused.kind() == ErrorKind::Conflict && refused.message().contains("a single task"),
            "{refused}"
        );
        batch("invoice").await?;
        let refused =
            pool.enqueue_with("part", "single", id("invoice-1")).await.expect_err("the batch has it");
        assert!(
            refused.kind() == ErrorKind::Conflict && refused.message().contains("of a batch"),
            "{refused}"
        );
        assert_eq!(pool.counts().await?[0].waiting, 4);
        Ok(())
    })
    .await;
}

//! Groups of workers: whose tasks they run, and what becomes of a tenant that is assigned to another group.

use std::convert::Infallible;
use std::time::Duration;

use ponos::pool::{
    Count, Handlers, Job, Pool, PoolOptions, Resident, ScheduleOptions, TaskOptions, When, While, Whose,
    WorkOptions,
};
use ponos::{ErrorKind, Ponos, Result};

use super::everywhere;

const HOUR: Duration = Duration::from_secs(3_600);

async fn open(client: &Ponos) -> Result<Pool> {
    client.pool_with("p", PoolOptions::default().slots(16)).await
}

/// Handlers that say in which group they are: `where` as a result, `stay` as an answer.
fn named(group: &'static str) -> Handlers {
    let stay = move |mut resident: Resident| async move {
        while let Some(mut turn) = resident.turn().await {
            let asked: Vec<_> = turn.letters().filter(|letter| letter.asks).collect();
            asked.iter().for_each(|letter| turn.answer(letter, group));
            resident.done(turn).await?;
        }
        Ok::<_, ponos::Error>(())
    };
    let tell = move |_: Job| async move { Ok::<_, Infallible>(group) };
    Handlers::new().on("where", tell).resident("stay", stay)
}

fn of(tenant: &str) -> TaskOptions {
    TaskOptions::default().tenant(tenant)
}

#[tokio::test]
async fn the_tasks_of_a_tenant_run_only_on_workers_of_its_group() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let (pool, stale) = (open(&client).await?, open(&other).await?);
        let default = pool.work(named("default")).await?;
        pool.assign_tenant("acme", "large").await?;
        // This client has not heard of the assignment, and each task has another slot.
        let mut waiting = Vec::new();
        for _ in 0..20 {
            waiting.push(stale.enqueue_with("where", "", of("acme")).await?);
        }
        assert_eq!(stale.enqueue_with("where", "", of("bob")).await?.result().await?, "default");
        let count = |whose: Whose, counts: &[Count]| {
            counts.iter().find(|count| count.whose == whose).map(|count| count.waiting)
        };
        let acme = Whose::Tenant("acme".to_owned());
        assert_eq!(count(acme, &pool.counts().await?), Some(20), "its group has no workers yet");
        let large = pool.work_with(named("large"), WorkOptions::default().group("large")).await?;
        for task in &waiting {
            assert_eq!(task.result().await?, "large");
        }
        let mut groups: Vec<String> = pool.workers().await?.into_iter().map(|worker| worker.group).collect();
        groups.sort();
        assert_eq!(groups, ["default", "large"]);
        default.close().await;
        large.close().await;
        client.close().await;
        other.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn what_a_tenant_had_stays_and_is_found_after_it_was_assigned() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let (pool, stale) = (open(&client).await?.for_tenant("acme"), open(&other).await?.for_tenant("acme"));
        let workers = [
            pool.work(named("default")).await?,
            pool.work_with(named("large"), WorkOptions::default().group("large")).await?,
        ];
        let ask = async |pool: &Pool, key| pool.ask(key, "", HOUR).await;
        pool.dispatch("stay", "old", "").await?.started(HOUR).await?;
        let late = || TaskOptions::default().delay(HOUR);
        let known = pool.enqueue_with("where", "", late().id("seven")).await?;
        pool.enqueue_with("where", "", late().unique("n", While::Open)).await?;
        pool.schedule("s", When::Every(HOUR), "where", "", ScheduleOptions::default()).await?;

        stale.assign_tenant("acme", "large").await?;
        assert_eq!(ask(&stale, "old").await?, "default", "it stays where it runs");
        let conflict = |error: ponos::Error| error.kind() == ErrorKind::Conflict;
        assert!(pool.dispatch("stay", "old", "").await.is_err_and(conflict), "a key has one resident");
        assert_eq!(pool.enqueue_with("where", "", late().id("seven")).await?.id(), known.id());
        let again = pool.enqueue_with("where", "", late().unique("n", While::Open)).await;
        assert!(again.is_err_and(conflict), "its name is taken");

        pool.dispatch("stay", "new", "").await?;
        assert_eq!((ask(&pool, "new").await?, ask(&stale, "new").await?), ("large".into(), "large".into()));
        pool.stop("old").await?;
        assert!(pool.schedule_info("s").await?.next.is_some(), "it is found");
        pool.schedule("s", When::Every(HOUR), "where", "", ScheduleOptions::default()).await?;
        pool.unschedule("s").await?;
        assert!(pool.schedule_info("s").await.is_err(), "setting it again has moved it");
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
async fn a_group_needs_a_name() -> Result<()> {
    let client = Ponos::open("memory://").await?;
    let pool = open(&client).await?;
    let refused = pool.work_with(named(""), WorkOptions::default().group("")).await.expect_err("no name");
    assert_eq!(refused.kind(), ErrorKind::Invalid);
    client.close().await;
    Ok(())
}

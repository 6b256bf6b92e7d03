//! The retention of a kind and tenant depends on its own workers and its own tasks alone.

use std::time::Duration;

use ponos::pool::{BatchOptions, Done, Handlers, Job, Pool, PoolOptions, Task, TaskOptions, WorkOptions};
use ponos::{Error, Ponos, Result};
use ponos_test_support::{ran_in_own_process, test_clock_url, until};

use super::everywhere;

const DAY: Duration = Duration::from_secs(86_400);

/// Handlers that give a task up if it has a payload.
fn handlers(kinds: &[&str]) -> Handlers {
    let end = async |job: Job| {
        Ok::<_, Error>(if job.payload().is_empty() { Done::from(()) } else { Done::GiveUp("no".into()) })
    };
    kinds.iter().fold(Handlers::new(), |all, kind| all.on(kind, end))
}

async fn ended(pool: &Pool, kind: &str, payload: &'static str, options: TaskOptions) -> Result<Task> {
    let task = pool.enqueue_with(kind, payload, options).await?;
    assert_eq!(task.result().await.is_ok(), payload.is_empty());
    Ok(task)
}

async fn gone(task: &Task) -> Result<()> {
    until("it is deleted", async || Ok(task.info().await.is_err())).await
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_flood_pushes_out_only_its_own_tasks_and_frees_no_id() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool_with("p", PoolOptions::default().slots(1)).await?;
        let options = WorkOptions::default().keep_done(10, DAY).keep_dead(10, DAY);
        let _worker = pool.work_with(handlers(&["ping", "charge"]), options).await?;
        let of = |tenant| TaskOptions::default().tenant(tenant);
        for payload in ["", "fails"] {
            let own = ended(&pool, "ping", payload, of("bolt")).await?;
            let others = [
                ended(&pool, "ping", payload, of("acme")).await?,
                ended(&pool, "charge", payload, of("bolt")).await?,
                ended(&pool, "ping", payload, of("bolt").id(format!("order {payload}"))).await?,
            ];
            for flood in [of("bolt").id(format!("flood {payload}")), of("bolt")] {
                pool.enqueue_many("ping", vec![payload; 100], BatchOptions::default().task(flood)).await?;
            }
            gone(&own).await?;
            for task in others {
                task.info().await?;
            }
        }
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn no_other_worker_shortens_what_a_kind_keeps() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let client = Ponos::open(test_clock_url()).await?;
    let pool = client.pool("p").await?;
    let keeping = |days| WorkOptions::default().keep_dead(1_000, days * DAY);
    let payer = pool.work_with(handlers(&["pay"]), keeping(90)).await?;
    let payment = ended(&pool, "pay", "fails", TaskOptions::default()).await?;
    payer.close().await;
    let _of_other_group = pool.work_with(handlers(&["pay"]), keeping(1).group("other")).await?;
    let _with_defaults = pool.work(handlers(&["pay", "mail"])).await?;
    let _of_other_kind = pool.work_with(handlers(&["thumbnail"]), keeping(1)).await?;
    let thumbnail = ended(&pool, "thumbnail", "fails", TaskOptions::default()).await?;
    let mail = ended(&pool, "mail", "fails", TaskOptions::default()).await?;
    for (days, task) in [(2, thumbnail), (13, mail), (76, payment)] {
        task.info().await?;
        client.advance(days * DAY).await?;
        gone(&task).await?;
    }
    Ok(())
}

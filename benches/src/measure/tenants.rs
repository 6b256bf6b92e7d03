//! What tenants of a pool cost each other: how long small ones wait for a large one, and what a limit costs.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use ponos::pool::{Handlers, Job, Limit, Pool, TaskOptions, Whose, WorkOptions};
use ponos::{Ponos, Result};
use serde_json::json;
use tokio::sync::Notify;
use tokio::task::JoinSet;

use crate::sample::Sample;

/// How many tasks the large tenant has.
const LARGE: usize = 100_000;
/// How many small tenants there are, and how many tasks each has.
const SMALL: usize = 9;
const TASKS: usize = 100;
/// How long a task takes.
const TAKES: Duration = Duration::from_millis(5);
/// In what time a worker has read the tasks of the large one.
const LOADING: Duration = Duration::from_secs(3);
/// How many tasks run while the cost of limits is measured.
const LIMITED: usize = 32_000;

/// All of them.
///
/// # Errors
/// Those of the calls.
pub async fn all(url: &str) -> Result<Vec<Sample>> {
    let client = Ponos::open(url).await?;
    let mut samples = vec![small_tenants(&client, false).await?, small_tenants(&client, true).await?];
    for limits in [0, 2] {
        samples.push(with_limits(&client, limits).await?);
    }
    client.close().await;
    Ok(samples)
}

async fn enqueue(pool: &Pool, tenant: &str, tasks: usize) -> Result<()> {
    const CALLERS: usize = 50;
    let mut callers = JoinSet::new();
    for _ in 0..CALLERS {
        let (pool, options) = (pool.clone(), TaskOptions::default().tenant(tenant));
        callers.spawn(async move {
            for _ in 0..tasks / CALLERS {
                pool.enqueue_with("work", "", options.clone()).await?;
            }
            Ok(())
        });
    }
    callers.join_all().await.into_iter().collect()
}

/// Handlers that take `time`, and what is told when `tasks` of them have run that `counts` says.
fn until(
    tasks: usize,
    time: Duration,
    counts: impl Fn(&Job) -> bool + Clone + Send + Sync + 'static,
) -> (Handlers, Arc<Notify>) {
    let (done, all) = (Arc::new(AtomicUsize::new(0)), Arc::new(Notify::new()));
    let told = all.clone();
    let work = move |job: Job| {
        let (done, told, counts) = (done.clone(), told.clone(), counts.clone());
        async move {
            if !time.is_zero() {
                tokio::time::sleep(time).await;
            }
            if counts(&job) && done.fetch_add(1, Ordering::Relaxed) + 1 == tasks {
                told.notify_one();
            }
            Ok::<_, Infallible>(())
        }
    };
    (Handlers::new().on("work", work), all)
}

/// How long the tasks of nine small tenants take on a tenth of a busy worker each, `beside` a tenant that has a hundred thousand
/// waiting; or on nine tenths of an idle one.
async fn small_tenants(client: &Ponos, beside: bool) -> Result<Sample> {
    let pool = client.pool(if beside { "beside" } else { "alone" }).await?;
    if beside {
        enqueue(&pool, "large", LARGE).await?;
    }
    let (handlers, all) = until(SMALL * TASKS, TAKES, |job| job.tenant() != "large");
    let options = WorkOptions::default().concurrency(SMALL + usize::from(beside));
    let worker = pool.work_with(handlers, options).await?;
    tokio::time::sleep(LOADING).await;
    let start = Instant::now();
    for number in 0..SMALL {
        enqueue(&pool, &format!("small-{number}"), TASKS).await?;
    }
    all.notified().await;
    let ms = start.elapsed().as_secs_f64() * 1e3;
    worker.close().await;
    Ok(Sample { ms: Some(ms), ..Sample::new("small_tenants", &[("beside_a_large_one", json!(beside))]) })
}

/// How many tasks a second run that so many limits count and none holds back.
async fn with_limits(client: &Ponos, limits: usize) -> Result<Sample> {
    let pool = client.pool(&format!("limits-{limits}")).await?;
    let all_limits = [Whose::Tenant("acme".into()), Whose::Kind("work".into())];
    for whose in &all_limits[..limits] {
        pool.limit(whose, Limit { running: Some(1_000), waiting: Some(1 << 30), ..Limit::default() }).await?;
    }
    enqueue(&pool, "acme", LIMITED).await?;
    let (handlers, all) = until(LIMITED, Duration::ZERO, |_| true);
    let start = Instant::now();
    let worker = pool.work(handlers).await?;
    all.notified().await;
    let ops_per_s = Some(LIMITED as f64 / start.elapsed().as_secs_f64());
    worker.close().await;
    Ok(Sample { ops_per_s, ..Sample::new("process", &[("limits", json!(limits))]) })
}

//! The role `handlers`: see `tests/system/handlers/deployment.py`.

use std::path::Path;
use std::time::Duration;

use ponos::pool::{Handlers, Job, KindOptions, Resident, WorkOptions};
use ponos::stream::{CancelLevel, Cancellation, ServeOptions, SinkOptions, Start};
use ponos::{Error, Map, Ponos, PoolOptions, Result};
use tokio::io::AsyncReadExt;
use tokio::time::sleep;

const TICK: Duration = Duration::from_millis(20);

fn setting(name: &str) -> String {
    std::env::var(name).unwrap_or_default()
}

fn time(name: &str) -> Duration {
    Duration::from_millis(setting(name).parse().expect("the test gives milliseconds"))
}

async fn act(
    payload: &[u8],
    attempt: u32,
    cancellation: &Cancellation,
    write: impl Future<Output = Result<()>>,
) -> Result<()> {
    let text = String::from_utf8_lossy(payload);
    let words: Vec<&str> = text.splitn(3, ' ').collect();
    let say = |what: &str, detail: &str| println!("{} {what} {} {detail}", setting("SERVICE"), words[1]);
    let reason = || cancellation.level().map_or("none", CancelLevel::as_str);
    let is_shut = || !Path::new("gate").exists();
    say("began", &attempt.to_string());
    match words[0] {
        "fail" => return Err(Error::invalid(words[2])),
        "nap" => sleep(Duration::from_millis(300)).await,
        "block" => tokio::task::block_in_place(|| {
            while is_shut() {
                std::thread::sleep(TICK);
            }
            say("asked", if cancellation.is_cancelled() { reason() } else { "none" });
        }),
        _ => {
            while is_shut() {
                if cancellation.is_cancelled() {
                    return Err(Error::closed("cancelled"));
                }
                say("holds", reason());
                sleep(TICK).await;
            }
        }
    }
    if words[0] == "write" {
        write.await?;
    }
    say("ended", "well");
    Ok(())
}

async fn task(job: Job, totals: Map) -> Result<()> {
    let write = job.done_with(totals.txn().incr("n", 1), "");
    act(job.payload(), job.attempt(), job.cancellation(), write).await
}

async fn resident(mut resident: Resident, totals: Map) -> Result<()> {
    let job = resident.job().clone();
    let write = async {
        let turn = resident.turn().await.ok_or_else(|| Error::closed("no message"))?;
        resident.done_with(turn, totals.txn().incr("n", 1)).await
    };
    act(job.payload(), job.attempt(), job.cancellation(), write).await
}

pub(crate) async fn run() -> Result<()> {
    tracing_subscriber::fmt().with_writer(std::io::stderr).init();
    let client = Ponos::open(&setting("URL")).await?;
    let scope = client.scope("shop");
    let totals = scope.map("totals").await?;
    let stream = scope.stream("events").await?;
    let pool = scope.pool_with("jobs", PoolOptions::default().lease(time("LEASE"))).await?;

    let sink =
        SinkOptions::default().from(Start::First).lease(time("LEASE")).max_deliver(2).dead_letter("dead");
    let options = ServeOptions::default().sink(sink).grace(time("GRACE"));
    let for_events = totals.clone();
    let serving = stream.serve_with("group", options, move |event, cancellation| {
        let step = for_events.txn().incr("n", 1);
        async move {
            let write = async { event.ack_with(step).await };
            act(&event.payload(), event.count(), &cancellation, write).await
        }
    });
    let serving = serving.await?;

    let for_tasks = totals.clone();
    let on_task = move |job| task(job, for_tasks.clone());
    let handlers = Handlers::new()
        .on("task", on_task.clone())
        .on("poller", on_task.clone())
        .defaults("poller", KindOptions::default().cancel_on_stop())
        .on("timed", on_task)
        .defaults("timed", KindOptions::default().time_limit(Duration::from_secs(1)))
        .resident("resident", move |it| resident(it, totals.clone()));
    let concurrency = if setting("NARROW").is_empty() { 64 } else { 1 };
    let options = WorkOptions::default().grace(time("GRACE")).concurrency(concurrency);
    let worker = pool.work_with(handlers, options).await?;

    drop(tokio::io::stdin().read_u8().await);
    let (closed, ()) = tokio::join!(serving.close(), worker.close());
    client.close().await;
    closed
}

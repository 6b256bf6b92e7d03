//! An order as a durable function.

use std::time::Duration;

use ponos::pool::{Handlers, Job, KindOptions, TaskOptions};
use ponos::{Bytes, Error, Ponos};

const THREE_DAYS: Duration = Duration::from_secs(3 * 86_400);

async fn order(job: Job) -> Result<String, Error> {
    let charge = || async {
        println!("charged for {}", String::from_utf8_lossy(job.payload()));
        Ok::<_, Error>(Bytes::from("receipt 1"))
    };
    let receipt = job.step("charge", charge).await?; // later runs get the stored result
    job.sleep("cool-off", Duration::from_millis(100)).await?; // it could be a month
    let Some(approver) = job.wait("approval", Some(THREE_DAYS)).await? else {
        return Ok("nobody has approved".into());
    };
    let receipt = String::from_utf8_lossy(&receipt);
    Ok(format!("shipped: {receipt}, approved by {}", String::from_utf8_lossy(&approver)))
}

#[tokio::main]
async fn main() -> Result<(), Error> {
    let client = Ponos::open("memory://").await?;
    let pool = client.pool("orders").await?;
    let handlers = Handlers::new().on("order", order).defaults("order", KindOptions::default().workflow());
    let worker = pool.work(handlers).await?;

    let task = pool.enqueue_with("order", "a pen", TaskOptions::default().id("order-7")).await?;
    pool.task(&task.id())?.signal("approval", "ann").await?; // from any process
    println!("{}", String::from_utf8_lossy(&task.result().await?));

    worker.close().await;
    Ok(())
}

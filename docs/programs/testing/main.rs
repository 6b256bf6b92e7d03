//! A month passes on the test clock.

use std::time::Duration;

use ponos::pool::{Handlers, Job};
use ponos::{Error, Ponos};

const DAY: Duration = Duration::from_secs(86_400);

async fn trial(job: Job) -> Result<String, Error> {
    job.sleep("trial", 30 * DAY).await?;
    Ok(format!("the trial of {} has ended", String::from_utf8_lossy(job.payload())))
}

#[tokio::main]
async fn main() -> Result<(), Error> {
    let client = Ponos::open("memory://?clock=test").await?;
    let pool = client.pool("trials").await?;
    let worker = pool.work(Handlers::new().on("trial", trial)).await?;

    let task = pool.enqueue("trial", "ann").await?;
    client.advance(30 * DAY + DAY / 2).await?; // returns at once
    println!("{}", String::from_utf8_lossy(&task.result().await?));

    worker.close().await;
    Ok(())
}

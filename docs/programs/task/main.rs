//! A task that is retried.

use std::time::Duration;

use ponos::pool::{Handlers, Job, TaskOptions, WorkOptions};
use ponos::{Error, Ponos};

async fn send(job: Job) -> Result<String, &'static str> {
    if job.attempt() == 1 {
        return Err("the mail server is busy"); // the task is retried
    }
    let to = String::from_utf8_lossy(job.payload());
    Ok(format!("sent to {to}, attempt {}", job.attempt()))
}

#[tokio::main]
async fn main() -> Result<(), Error> {
    let client = Ponos::open("memory://").await?;
    let pool = client.pool("mails").await?;
    let handlers = Handlers::new().on("send", send);
    let worker = pool.work_with(handlers, WorkOptions::default().concurrency(8)).await?;

    let options =
        TaskOptions::default().retries(3).backoff(Duration::from_millis(100), Duration::from_secs(300));
    let task = pool.enqueue_with("send", "ann", options).await?;
    println!("{}", String::from_utf8_lossy(&task.result().await?));

    worker.close().await;
    Ok(())
}

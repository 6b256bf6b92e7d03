//! A worker that drains on SIGTERM.

use std::error::Error;
use std::time::Duration;

use ponos::Ponos;
use ponos::pool::{Handlers, Job, WorkOptions};
use tokio::signal::unix::{SignalKind, signal};

async fn export(_: Job) -> ponos::Result<()> {
    println!("started");
    tokio::time::sleep(Duration::from_secs(1)).await;
    println!("finished");
    Ok(())
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let mut sigterm = signal(SignalKind::terminate())?;
    let client = Ponos::open("memory://").await?;
    let pool = client.pool("exports").await?;
    let options = WorkOptions::default().grace(Duration::from_secs(25));
    let worker = pool.work_with(Handlers::new().on("export", export), options).await?;
    pool.enqueue("export", "sales").await?;

    sigterm.recv().await;
    worker.close().await; // drains the worker
    println!("drained");
    Ok(())
}

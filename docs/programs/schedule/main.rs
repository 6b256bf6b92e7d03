//! A schedule.

use ponos::pool::{Handlers, Job, ScheduleOptions, When};
use ponos::{Error, Ponos};

async fn report(job: Job) -> Result<String, Error> {
    Ok(format!("report of {}", String::from_utf8_lossy(job.payload())))
}

#[tokio::main]
async fn main() -> Result<(), Error> {
    let client = Ponos::open("memory://").await?;
    let pool = client.pool("reports").await?;
    // The name of the schedule, its times, the kind of its tasks, and their payload.
    let times = When::Cron("30 3 * * *".into());
    pool.schedule("nightly", times, "report", "sales", ScheduleOptions::default().zone("Europe/Berlin"))
        .await?;
    let worker = pool.work(Handlers::new().on("report", report)).await?;

    let task = pool.trigger("nightly").await?; // one extra run, now
    println!("{}", String::from_utf8_lossy(&task.result().await?));

    worker.close().await;
    Ok(())
}

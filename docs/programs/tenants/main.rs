//! Limits of a tenant and of a kind.

use ponos::pool::{Handlers, Job, Limit, Rate, TaskOptions, Whose};
use ponos::{Error, Ponos};

async fn invoice(job: Job) -> Result<String, Error> {
    Ok(format!("invoice {} of {}", String::from_utf8_lossy(job.payload()), job.tenant()))
}

#[tokio::main]
async fn main() -> Result<(), Error> {
    let client = Ponos::open("memory://").await?;
    let pool = client.pool("billing").await?;
    let two_at_once = Limit { running: Some(2), ..Limit::default() };
    pool.limit(&Whose::Tenant("acme".into()), two_at_once).await?; // over all workers
    let ten_a_second = Rate { count: 10, per: 1_000, burst: 1 };
    pool.limit(&Whose::Kind("invoice".into()), Limit { rate: Some(ten_a_second), ..Limit::default() })
        .await?;
    let worker = pool.work(Handlers::new().on("invoice", invoice)).await?;

    let options = TaskOptions::default().tenant("acme").key("account-1").priority(5);
    let task = pool.enqueue_with("invoice", "7", options).await?;
    println!("{}", String::from_utf8_lossy(&task.result().await?));

    worker.close().await;
    Ok(())
}

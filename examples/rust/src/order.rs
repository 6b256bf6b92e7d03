//! An order as a durable function: payment, approval, labels in parallel, and a refund.
//!
//! Without arguments it runs two orders, embedded; with `run URL`, on that engine. `ponos-example-order work URL` is only a worker.
#![allow(clippy::print_stdout, reason = "a program prints")]

use std::time::Duration;

use ponos::pool::{Handlers, Job, KindOptions, TaskOptions};
use ponos::{Bytes, Codec, Json, Map, MapOptions, Ponos, PoolOptions, Result};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

const THREE_DAYS: Duration = Duration::from_secs(3 * 86_400);

#[derive(Serialize, Deserialize)]
struct Order {
    item: String,
    cents: u64,
}

#[derive(Serialize, Deserialize)]
struct Approval {
    approved: bool,
    boxes: u32,
}

#[derive(Serialize, Deserialize)]
struct Outcome {
    status: String,
    labels: Vec<String>,
}

async fn order(job: Job, stock: Map) -> Result<Bytes> {
    let Order { item, cents } = Json::decode(job.payload())?;
    let charge = async {
        println!("charged {cents}");
        Json::encode(&json!({ "receipt": job.token_of("charge"), "cents": cents }))
    };
    job.once("charge", charge).await?;
    job.once_with("reserve", stock.txn().incr(&item, -1)).await?;

    let signal = job.wait("approval", Some(THREE_DAYS)).await?;
    let approval: Option<Approval> = signal.map(|signal| Json::decode(&signal)).transpose()?;
    let Some(Approval { approved: true, boxes }) = approval else {
        job.once_with("release", stock.txn().incr(&item, 1)).await?;
        let refund = async {
            println!("refunded {cents}");
            Result::Ok(Bytes::new())
        };
        job.once("refund", refund).await?;
        return Json::encode(&Outcome { status: "refunded".into(), labels: Vec::new() });
    };

    for number in 1..=boxes {
        let payload = Json::encode(&json!({ "box": number }))?;
        job.start(&format!("label-{number}"), "label", payload, TaskOptions::default()).await?;
    }
    let mut labels = Vec::new();
    for number in 1..=boxes {
        labels.push(Json::decode(&job.join(&format!("label-{number}")).await?)?);
    }
    Json::encode(&Outcome { status: "shipped".into(), labels })
}

async fn label(job: Job) -> Result<Bytes> {
    let payload: Value = Json::decode(job.payload())?;
    Json::encode(&format!("label {}", payload["box"]))
}

#[tokio::main]
async fn main() -> Result<()> {
    let url = std::env::args().nth(2);
    let client = Ponos::open(url.as_deref().unwrap_or("memory://")).await?;
    let shop = client.scope("shop");
    let stock = shop.map_with("stock", MapOptions::default().codec("json")).await?;
    let pool = shop.pool_with("orders", PoolOptions::default().codec("json")).await?;
    let handlers = Handlers::new().on("order", move |job| order(job, stock.clone())).on("label", label);
    let worker = pool.work(handlers.defaults("order", KindOptions::default().workflow())).await?;
    if std::env::args().nth(1).as_deref() == Some("work") {
        println!("ready");
        worker.ended().await;
        return Ok(());
    }

    for approved in [true, false] {
        let task = pool.enqueue("order", Json::encode(&Order { item: "pen".into(), cents: 500 })?).await?;
        task.signal("approval", Json::encode(&Approval { approved, boxes: 2 })?).await?;
        let Outcome { status, labels } = Json::decode(&task.result().await?)?;
        if labels.is_empty() {
            println!("{status}");
        } else {
            println!("{status}: {}", labels.join(", "));
        }
    }
    client.close().await;
    Ok(())
}

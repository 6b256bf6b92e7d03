//! A consumer group.

use ponos::stream::{ServeOptions, SinkOptions};
use ponos::{Delivery, Error, Ponos};
use tokio::sync::Notify;

static BILLED: Notify = Notify::const_new();

async fn bill(order: Delivery) -> Result<(), &'static str> {
    if order.count() == 1 {
        return Err("the bank is busy"); // the event is delivered again
    }
    println!("billed {}, delivery {}", String::from_utf8_lossy(&order.payload()), order.count());
    BILLED.notify_one();
    Ok(())
}

#[tokio::main]
async fn main() -> Result<(), Error> {
    let client = Ponos::open("memory://").await?;
    let orders = client.stream("orders").await?;
    let options = ServeOptions::default().sink(SinkOptions::default().max_deliver(5).dead_letter("failed"));
    let billing = orders.serve_with("billing", options, |order, _| bill(order)).await?;

    orders.publish("created.eu", "order-7").await?;
    BILLED.notified().await;
    billing.close().await
}

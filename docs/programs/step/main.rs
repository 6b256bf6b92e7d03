//! An atomic step.

use ponos::{Error, Item, Ponos};

#[tokio::main]
async fn main() -> Result<(), Error> {
    let client = Ponos::open("memory://").await?;
    let shop = client.scope("shop");
    let orders = shop.stream("orders").await?;
    let sold = shop.map("sold").await?;
    let counting = orders.sink("counting").await?;

    orders.publish("created", "pen").await?;
    while let Some(item) = counting.next().await {
        let Item::Event(event) = item? else { continue }; // a gap
        let step = sold.txn().incr(&String::from_utf8_lossy(&event.payload()), 1);
        event.ack_with(step).await?; // acknowledged and counted, or neither
        break;
    }
    println!("sold: {}", String::from_utf8_lossy(&sold.get("pen").unwrap_or_default()));
    counting.close().await
}

//! Pub/sub on a ring.

use ponos::Error;
use ponos::ring::Ring;
use ponos_apps::{PubSub, Received};

#[tokio::main]
async fn main() -> Result<(), Error> {
    let ring = Ring::join("ring://127.0.0.1:0").await?;
    let events = PubSub::open(&ring, "events").await?;
    let orders = events.subscribe("orders.*.created").await?;

    events.publish("orders.eu.created", "order-7").await?;
    while let Some(event) = orders.next().await? {
        let Received::Message(message) = event else {
            println!("messages may be missing: load the current state again");
            continue;
        };
        let topic = String::from_utf8_lossy(&message.topic);
        println!("{topic} {}", String::from_utf8_lossy(&message.payload));
        break;
    }
    ring.leave().await
}

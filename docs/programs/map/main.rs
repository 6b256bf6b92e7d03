//! A map and a watcher.

use ponos::{Error, Event, IncrOptions, Ponos};

#[tokio::main]
async fn main() -> Result<(), Error> {
    let client = Ponos::open("memory://").await?;
    let stock = client.map("stock").await?;
    let mut changes = stock.watch("pen*");

    stock.set("pen", "10").await?;
    let options = IncrOptions { min: 0, ..IncrOptions::default() };
    stock.incr_with("pen", -1, options).await?; // atomic, and never below zero
    let pens = stock.get("pen").unwrap_or_default(); // the local copy: no round trip
    println!("pens in stock: {}", String::from_utf8_lossy(&pens));

    // The changes of all processes, in order.
    while let Some(change) = changes.next().await {
        if let Event::Set { key, value, .. } = change {
            println!("{key} is now {}", String::from_utf8_lossy(&value));
            break;
        }
    }
    Ok(())
}

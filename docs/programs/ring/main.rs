//! A ring of two peers.

use ponos::Error;
use ponos::ring::Ring; // needs the feature `ring`

const URL: &str = "ring://127.0.0.1:0/shop"; // a free port, and the name of the ring

#[tokio::main]
async fn main() -> Result<(), Error> {
    let first = Ring::join(URL).await?;
    let second = Ring::join(&format!("{URL}?peers={}", first.address())).await?;

    first.store("users")?.set("ann", "admin").await?;
    first.leave().await?; // hands its keys over

    let role = second.store("users")?.get("ann").await?.unwrap_or_default();
    println!("{}", String::from_utf8_lossy(&role));
    second.leave().await
}

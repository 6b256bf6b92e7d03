//! A rate limiter.

use std::time::Duration;

use ponos::Error;
use ponos::ring::Ring;
use ponos_apps::{Limit, Limiter, LimiterOptions};

#[tokio::main]
async fn main() -> Result<(), Error> {
    let ring = Ring::join("ring://127.0.0.1:0").await?;
    ponos_apps::install(&ring)?; // on every peer
    let limit = Limit::new(2, Duration::from_secs(3600)); // two an hour, for each key
    let logins = Limiter::new(&ring, "logins", &[limit], LimiterOptions::default())?;
    for _ in 0..3 {
        let decision = logins.take("ann", 1).await?;
        println!("{}", if decision.allowed { "allowed" } else { "refused" });
    }
    ring.leave().await
}

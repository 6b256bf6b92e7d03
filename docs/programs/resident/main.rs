//! A resident that counts.

use std::time::Duration;

use ponos::pool::{Handlers, Resident};
use ponos::{Codec, Error, Json, Ponos};

async fn counter(mut resident: Resident) -> Result<(), Error> {
    // The state of an earlier run, on any worker.
    let mut total: i64 = resident.kept().map_or(Ok(0), |kept| Json::decode(kept))?;
    // The loop ends when the resident is stopped, or moves.
    while let Some(mut turn) = resident.turn().await {
        for letter in turn.letters() {
            let amount: i64 = Json::decode(&letter.payload)?;
            total += amount;
            if letter.asks {
                turn.answer(&letter, Json::encode(&total)?);
            }
        }
        turn.keep(Json::encode(&total)?);
        resident.done(turn).await?;
    }
    Ok(())
}

#[tokio::main]
async fn main() -> Result<(), Error> {
    let client = Ponos::open("memory://").await?;
    let pool = client.pool("counters").await?;
    let worker = pool.work(Handlers::new().resident("counter", counter)).await?;

    pool.dispatch("counter", "apples", "0").await?;
    pool.notify("apples", "2").await?;
    let total = pool.ask("apples", "3", Duration::from_secs(20)).await?;
    println!("{}", String::from_utf8_lossy(&total));
    pool.stop("apples").await?;

    worker.close().await;
    Ok(())
}

//! The four real engines answer the same random calls alike. `PONOS_DIFFERENTIAL_SEEDS` sets the number of runs.

use std::time::Duration;

use futures_util::future::try_join_all;
use ponos::{Error, Ponos, Result};
use ponos_test_support::{PostgresServer, RedisServer, SqliteFile, patient};

use super::random_calls::{Timing, assert_alike, transcript};

#[tokio::test]
#[ignore = "make ci-long: it needs Postgres"]
async fn four_engines_answer_random_calls_alike() -> Result<()> {
    let file = SqliteFile::new();
    let postgres = PostgresServer::start();
    let redis = RedisServer::start();
    let urls = [
        ("memory", "memory://differential".to_owned()),
        ("sqlite", file.url()),
        ("postgres", postgres.url()),
        ("redis", redis.url()),
    ];
    let timing = Timing { interval: Duration::ZERO, lives: [3_600, 7_200].map(Duration::from_secs) };
    let seeds = std::env::var("PONOS_DIFFERENTIAL_SEEDS").ok().and_then(|seeds| seeds.parse().ok());
    for seed in 0..seeds.unwrap_or(3) {
        let runs = urls.iter().map(async |(engine, url)| {
            let clients = [Ponos::open(&patient(url)).await?, Ponos::open(&patient(url)).await?];
            let lines = transcript(&clients, seed, 200, &timing).await?;
            for client in clients {
                client.close().await;
            }
            Ok::<_, Error>((*engine, lines))
        });
        assert_alike(seed, &try_join_all(runs).await?);
    }
    Ok(())
}

//! A restart with all data causes no warning of lost writes, also after the server's clock has jumped.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::sync::Arc;
use std::time::Duration;

use ponos::Stream;
use ponos::stream::{PublishOptions, ReaderOptions, Start};
use ponos_sim::fault::Fault;
use ponos_sim::net::Net;
use ponos_sim::run::stage;
use ponos_sim::topology::Topology;
use ponos_test_support::Log;
use tokio::time::{Instant, sleep_until, timeout};

const HOUR_MS: i64 = 3_600_000;
const JUMP_AT_MS: u64 = 1_000;
/// Before the first regular check, after which a client has forgotten the event.
const RESTART_AT_MS: u64 = 4_000;

async fn open(net: &Net, client: usize) -> Stream {
    let url = Topology::Single.url(false);
    let client = ponos::simulation::open(&url, Arc::new(net.dialer(client))).await.unwrap();
    client.stream("reminders").await.unwrap()
}

#[test]
fn a_delayed_event_that_another_client_has_released_early_is_not_lost() {
    let faults = [(JUMP_AT_MS, Fault::Clock(HOUR_MS)), (RESTART_AT_MS, Fault::Restart(0))];
    stage(1, 2, &faults, async |net| {
        let log = Log::capture();
        let began = Instant::now();
        let stream = open(&net, 0).await;
        sleep_until(began + Duration::from_millis(JUMP_AT_MS + 10)).await;
        // It connects just after the jump, so it is an hour ahead until the first client has told it.
        let ahead = open(&net, 1).await;
        stream
            .publish_with("due", "", PublishOptions::default().delay(Duration::from_mins(30)))
            .await
            .unwrap();
        let mut reader = ahead.reader_with(ReaderOptions::default().from(Start::First)).await.unwrap();
        timeout(Duration::from_secs(3), reader.next()).await.unwrap().unwrap().unwrap();
        sleep_until(began + Duration::from_secs(90)).await;
        assert!(!log.lines().iter().any(|line| line.contains("lost events")), "{:?}", log.lines());
    });
}

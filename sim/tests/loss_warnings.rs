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

async fn open(net: &Net, client: usize) -> Stream {
    let url = Topology::Single.url(false);
    let client = ponos::simulation::open(&url, Arc::new(net.dialer(client))).await.unwrap();
    client.stream("reminders").await.unwrap()
}

/// The second client connects just after the jump, so it is an hour ahead until the first has told it.
fn warnings_after_a_delayed_event(publisher: usize, delay: Duration, faults: &[(u64, Fault)]) -> Vec<String> {
    stage(1, 2, faults, async |net| {
        let (log, began) = (Log::capture(), Instant::now());
        let first = open(&net, 0).await;
        sleep_until(began + Duration::from_millis(JUMP_AT_MS + 10)).await;
        let streams = [first, open(&net, 1).await];
        streams[publisher].publish_with("due", "", PublishOptions::default().delay(delay)).await.unwrap();
        let mut reader = streams[1].reader_with(ReaderOptions::default().from(Start::First)).await.unwrap();
        timeout(Duration::from_secs(3), reader.next()).await.unwrap().unwrap().unwrap();
        sleep_until(began + Duration::from_secs(90)).await;
        log.lines().into_iter().filter(|line| line.contains("lost events")).collect()
    })
}

#[test]
fn a_delayed_event_of_a_client_whose_time_is_corrected_is_not_lost() {
    let faults =
        [(JUMP_AT_MS, Fault::Clock(HOUR_MS)), (30_000, Fault::Clock(-HOUR_MS)), (60_000, Fault::Restart(0))];
    assert_eq!(warnings_after_a_delayed_event(1, Duration::from_secs(1), &faults), [""; 0]);
}

#[test]
fn a_delayed_event_that_another_client_has_released_early_is_not_lost() {
    let faults = [(JUMP_AT_MS, Fault::Clock(HOUR_MS)), (60_000, Fault::Restart(0))];
    assert_eq!(warnings_after_a_delayed_event(0, Duration::from_mins(30), &faults), [""; 0]);
}

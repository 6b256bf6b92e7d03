//! What a process tells its operator about messages that no real peer on this machine would send.

use ponos_ring_model::data::stamp::Stamp;
use ponos_test_support::Log;

use super::super::Ring;
use super::*;

#[tokio::test]
async fn a_wrong_clock_is_counted_each_time_and_logged_once() {
    let (log, ring) = (Log::capture(), Ring::join("ring://127.0.0.1:0").await.unwrap());
    for _ in 0..3 {
        let stamp = Stamp::at(time::wall_ms() + 3_600_000);
        let messages = vec![Message { view: None, stamp, body: Body::Yield(Key::new()) }];
        ring.peer(|process| process.arrive(Arrival { from: 7, messages })).unwrap();
        ring.peer(Process::tick).unwrap();
    }
    assert_eq!(ring.status().await.unwrap().ignored, 3);
    let mut warnings = log.lines();
    warnings.retain(|line| line.starts_with("WARN") && line.contains("set the clocks"));
    assert!(matches!(&warnings[..], [only] if only.contains("ahead_ms=3")), "{warnings:?}");
}

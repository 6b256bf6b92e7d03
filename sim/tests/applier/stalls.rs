//! Writes stall for longer than a caller waits, and reads go on: as while an index is built.

use ponos::Event;
use ponos::stream::{Sink, SinkOptions};
use tokio::time::{sleep, timeout};

use super::{ms, simulate};

async fn receive(sink: &Sink) {
    sink.next().await.unwrap().unwrap().event().unwrap();
}

#[test]
fn an_event_is_delivered_if_the_request_for_it_is_applied_after_its_timeout() {
    let cases = (6..15).flat_map(|stall_seconds| (0..5).map(move |delay_ms| (stall_seconds, delay_ms)));
    for (stall_seconds, delay_ms) in cases {
        simulate(delay_ms, async move |database| {
            let client = database.open(0, false).await.unwrap();
            let stream = client.stream("s").await.unwrap();
            // Longer than each stall, so that the consumers stay in their group.
            let options = SinkOptions::default().lease(ms(60_000));
            // A lone consumer would get the event before the group has answered.
            let first = stream.sink_with("g", options.clone()).await.unwrap();
            let second = stream.sink_with("g", options).await.unwrap();
            sleep(ms(500)).await;
            let stall = async {
                sleep(ms(delay_ms)).await;
                database.commit_time.lock().0 = ms(1_000) * stall_seconds;
                sleep(ms(1_000)).await;
                database.commit_time.lock().0 = ms(0);
            };
            let delivery = async {
                tokio::select! {
                    () = receive(&first) => {}
                    () = receive(&second) => {}
                }
            };
            let (_, (), delivered) =
                tokio::join!(stream.publish("t", "event"), stall, timeout(ms(120_000), delivery));
            assert!(delivered.is_ok(), "a stall of {stall_seconds} s began {delay_ms} ms after the publish");
        });
    }
}

#[test]
fn a_destroyed_map_is_cleared_also_if_a_read_overtakes_its_message() {
    for seed in 0..60 {
        simulate(seed, async move |database| {
            let ours = database.open(0, false).await.unwrap().map("m").await.unwrap();
            ours.set("a", "1").await.unwrap();
            // It gets no notifications, so its messages are up to 100 ms late.
            let theirs = database.open(1, true).await.unwrap().map("m").await.unwrap();
            let mut watch = theirs.watch("");
            assert!(matches!(watch.next().await.unwrap(), Event::Synced { .. }));
            sleep(ms(3_000)).await;
            ours.destroy().await.unwrap();
            let event = watch.next().await.unwrap();
            assert!(matches!(event, Event::Clear { .. }), "seed {seed}: {event:?}");
        });
    }
}

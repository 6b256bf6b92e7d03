//! A stream with parts on a cluster, while primaries fail and slots move.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ponos::model::parts::{Part, index_of};
use ponos::stream::{Event, Order, PublishOptions, ReaderOptions, ServeOptions, SinkOptions};
use ponos::{Delivery, Reader, Result, Serving, Stream, StreamOptions};
use ponos_sim::fault::{Cause, Failover, Fault};
use ponos_sim::net::Net;
use ponos_sim::run::stage_on;
use ponos_sim::topology::Topology::Cluster;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until, timeout};

const NAME: &str = "orders";
const PARTS: usize = 4;
const CONCURRENCY: usize = 2;
const HANDLER_TIME: Duration = Duration::from_millis(20);

/// The numbers that have arrived, by key.
type Arrivals = BTreeMap<String, Vec<u64>>;

const fn seconds(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

fn scope(index: usize) -> &'static str {
    Part { index, count: PARTS }.scope(NAME).leak()
}

/// The keys of one part.
fn keys(index: usize) -> impl Iterator<Item = String> {
    (0..u32::MAX)
        .map(|number| format!("k{number}"))
        .filter(move |key| index_of(key.as_bytes(), PARTS) == index)
}

fn key(index: usize) -> String {
    keys(index).next().unwrap()
}

/// Only the first client knows the number of parts.
async fn open(net: &Net, client: usize) -> Stream {
    let mut options = StreamOptions::default();
    options.parts = (client == 0).then_some(PARTS);
    let client = ponos::simulation::open(&Cluster.url(false), Arc::new(net.dialer(client))).await.unwrap();
    client.stream_with(NAME, options).await.unwrap()
}

async fn publish(stream: &Stream, key: &str, number: u64) -> Result<()> {
    let options = PublishOptions::default().key(key).dedup_id(&format!("{key} {number}"));
    stream.publish_with("t", number.to_string(), options).await.map(drop)
}

fn note(arrivals: &mut Arrivals, event: &Event) {
    let number = str::from_utf8(&event.payload()).unwrap().parse().unwrap();
    arrivals.entry(event.key().unwrap_or_default().to_owned()).or_default().push(number);
}

async fn serve(stream: &Stream, arrivals: &Arc<Mutex<Arrivals>>) -> Serving {
    let arrivals = arrivals.clone();
    let handler = move |event: Delivery, _| {
        note(&mut arrivals.lock().unwrap(), &event);
        async {
            sleep(HANDLER_TIME).await;
            Ok::<(), Infallible>(())
        }
    };
    let sink = SinkOptions::default().order(Order::ByKey(4));
    stream
        .serve_with("g", ServeOptions::default().sink(sink).concurrency(CONCURRENCY), handler)
        .await
        .unwrap()
}

async fn next(reader: &mut Reader) -> Event {
    timeout(seconds(60), reader.next()).await.unwrap().unwrap().unwrap().event().unwrap()
}

#[test]
fn each_key_keeps_its_events_and_their_order_through_failovers_and_moves() {
    const EVENTS_PER_KEY: u64 = 40;
    let failover = |key, cause| Fault::Failover(Failover { key, cause, takes: 2_000, loses: false });
    let faults = [
        (2_000, failover(NAME, Cause::Kill)),
        (9_000, Fault::Move(scope(1), 1_500)),
        (12_000, failover(scope(2), Cause::Stop)),
        (19_000, Fault::Move(scope(3), 0)),
    ];
    for seed in 1..=3 {
        stage_on(Cluster, seed, 2, &faults, async |net| {
            let stream = open(&net, 0).await;
            let handled = Arc::default();
            let _servings = [serve(&stream, &handled).await, serve(&open(&net, 1).await, &handled).await];
            let mut reader = stream.reader().await.unwrap();
            let mut expected = Arrivals::new();
            let mut publishers = JoinSet::new();
            for key in (0..PARTS).flat_map(|index| keys(index).take(2)) {
                expected.insert(key.clone(), (0..EVENTS_PER_KEY).collect());
                let stream = stream.clone();
                publishers.spawn(async move {
                    for number in 0..EVENTS_PER_KEY {
                        while publish(&stream, &key, number).await.is_err() {
                            sleep(HANDLER_TIME).await;
                        }
                        sleep(Duration::from_millis(600)).await;
                    }
                });
            }
            let mut read = Arrivals::new();
            let mut ids = BTreeSet::new();
            while ids.len() < expected.values().flatten().count() {
                let event = next(&mut reader).await;
                assert!(ids.insert(event.id()), "{event:?} again");
                note(&mut read, &event);
                if ids.len() % 13 == 0 {
                    reader =
                        stream.reader_with(ReaderOptions::default().behind(reader.bookmark())).await.unwrap();
                }
            }
            assert_eq!(read, expected, "seed {seed}");
            sleep(seconds(10)).await;
            let mut handled = handled.lock().unwrap();
            // Delivery is at least once.
            handled.values_mut().for_each(Vec::dedup);
            assert_eq!(*handled, expected, "seed {seed}");
        });
    }
}

#[test]
fn a_busy_part_starves_no_other() {
    stage_on(Cluster, 1, 1, &[], async |net| {
        let stream = open(&net, 0).await;
        let handled = Arc::default();
        let serving = serve(&stream, &handled).await;
        let mut publishers = JoinSet::new();
        for key in keys(0).take(500) {
            let stream = stream.clone();
            publishers.spawn(async move { publish(&stream, &key, 0).await.unwrap() });
        }
        publishers.join_all().await;
        for index in 1..PARTS {
            publish(&stream, &key(index), 0).await.unwrap();
            sleep(10 * HANDLER_TIME).await;
            assert!(handled.lock().unwrap().contains_key(&key(index)), "part {index}");
            assert!(serving.counts().running <= CONCURRENCY);
        }
        assert!(serving.counts().done < 250, "the busy part still has a backlog");
    });
}

#[test]
fn a_shard_that_is_down_stops_only_its_own_parts() {
    for cause in [Cause::Kill, Cause::Stop] {
        // This shard has the directory and part 0. Part 2 is on the opposite side of the slots.
        let outage = Fault::Failover(Failover { key: NAME, cause, takes: 90_000, loses: false });
        stage_on(Cluster, 1, 2, &[(3_000, outage)], async |net| {
            let began = Instant::now();
            let first = open(&net, 0).await;
            let handled = Arc::default();
            serve(&first, &handled).await.close().await.unwrap();
            let bookmark = first.reader().await.unwrap().bookmark();
            publish(&first, &key(0), 0).await.unwrap();
            sleep_until(began + seconds(4)).await;

            let stream = open(&net, 1).await;
            let _serving = serve(&stream, &handled).await;
            let mut reader = stream.reader_with(ReaderOptions::default().behind(bookmark)).await.unwrap();
            publish(&stream, &key(2), 0).await.unwrap();
            assert_eq!(next(&mut reader).await.key(), Some(&*key(2)));
            stream.publish("t", "0").await.unwrap();
            assert_eq!(next(&mut reader).await.key(), None);
            let errors = [
                publish(&stream, &key(0), 1).await.unwrap_err(),
                stream.info().await.unwrap_err(),
                stream.sink("new").await.unwrap_err(),
                stream.destroy().await.unwrap_err(),
            ];
            for error in errors {
                assert!(error.message().contains("part 0 of 4 is missing"), "{cause:?}: {error}");
            }
            assert_eq!(handled.lock().unwrap().len(), 2);

            sleep_until(began + seconds(110)).await;
            assert_eq!(next(&mut reader).await.key(), Some(&*key(0)));
            assert_eq!(handled.lock().unwrap()[&key(0)][0], 0);
            assert_eq!(stream.info().await.unwrap().unwrap().groups.len(), 1);
        });
    }
}

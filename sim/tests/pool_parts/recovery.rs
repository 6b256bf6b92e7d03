//! A pool and a stream with parts, while a shard is down, and after it has come back with or without its data.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use ponos::pool::{PoolOptions, TaskOptions, Whose};
use ponos::stream::{PublishOptions, ReaderOptions, Start};
use ponos::{MetricsOptions, StreamOptions};
use ponos_sim::fault::{Cause, Failover, Fault};
use ponos_sim::run::stage_on;
use ponos_sim::topology::Topology::Cluster;
use ponos_test_support::Chance;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::random_controls::{FAULT_AFTER, PHASE, run};
use super::{PART_COUNT, POOL_NAME, Runs, connect, in_part, ms, open};

const fn outage(key: &'static str, cause: Cause, takes: u64) -> Fault {
    Fault::Failover(Failover { key, cause, takes, loses: false })
}

#[test]
fn after_outages_and_losses_many_parts_behave_as_one() {
    const PHASES: usize = 4;
    let seeds = std::env::var("PONOS_PARTS_SEEDS").map_or(3, |count| count.parse().unwrap());
    for seed in 1..=seeds {
        let mut chance = Chance::new(seed);
        let parts = *chance.pick(&[3, 6, 12]);
        let fault = |phase: usize| {
            let stop = outage(
                chance.pick::<&str>(&["a", "b", "c"]),
                *chance.pick(&[Cause::Kill, Cause::Stop]),
                11_000,
            );
            (
                (PHASE * phase as u32 + FAULT_AFTER).as_millis() as u64,
                if chance.percent(60) { Fault::Flush } else { stop },
            )
        };
        let faults: Vec<_> = (0..PHASES).map(fault).collect();
        let [many, one] = [(parts, &faults[..]), (1, &[])].map(|(parts, faults)| {
            stage_on(Cluster, seed, 1, faults, async |net| {
                run(seed, PHASES, parts, async || Ok(connect(&net, 0).await)).await
            })
            .unwrap_or_else(|error| panic!("seed {seed}, {parts} parts, {faults:?}: {error}"))
        });
        for (phase, (many, one)) in many.iter().zip(one).enumerate() {
            assert_eq!(*many, one, "seed {seed}, {parts} parts, phase {phase} of {faults:?}");
        }
    }
}

#[test]
fn a_part_that_has_missed_a_pause_gets_it_before_it_takes_work() {
    for is_running in [true, false] {
        stage_on(Cluster, 1, 2, &[(2_000, outage("a", Cause::Kill, 20_000))], async |net| {
            let began = Instant::now();
            let (client, pool) = open(&net, 0, PART_COUNT).await;
            let stream =
                client.stream_with("events", StreamOptions::default().parts(PART_COUNT)).await.unwrap();
            let (runs, first_sink) = (Runs::default(), stream.sink("g").await.unwrap());
            let start = async || (runs.work(&pool, 0, 10).await, stream.sink("g").await.unwrap());
            let running = if is_running { Some(start().await) } else { None };
            first_sink.close().await.unwrap();
            sleep_until(began + ms(3_000)).await;
            assert!(pool.pause(&Whose::Pool).await.unwrap_err().maybe_applied());
            assert!(stream.pause("g").await.unwrap_err().maybe_applied());
            assert!(!pool.assign_tenant("", "blue").await.unwrap_err().maybe_applied());
            sleep_until(began + ms(40_000)).await;
            if !is_running {
                assert_eq!(pool.differences().await.unwrap(), ["the pool is paused in only 4 of 6 parts"]);
                assert_eq!(
                    stream.differences().await.unwrap(),
                    [r#"the group "g" is paused in only 4 of 6 parts"#]
                );
                assert!(!pool.info().await.unwrap().paused && !stream.group("g").await.unwrap().paused);
            }
            for number in 0..30 {
                in_part(&pool, number % PART_COUNT).enqueue("plain", "1").await.unwrap();
                stream
                    .publish_with("t", "", PublishOptions::default().key(&number.to_string()))
                    .await
                    .unwrap();
            }
            let (_worker, sink) = if let Some(running) = running { running } else { start().await };
            assert!(timeout(ms(10_000), sink.next()).await.is_err());
            assert_eq!(runs.matching(|_| true).len(), 0);
            assert!(pool.info().await.unwrap().paused && stream.group("g").await.unwrap().paused);
        });
    }
}

#[test]
fn what_any_part_can_take_goes_to_one_that_answers_and_only_once() {
    const ITEMS: usize = 500;
    for cause in [Cause::Kill, Cause::Stop] {
        stage_on(Cluster, 1, 1, &[(2_000, outage(POOL_NAME, cause, 30_000))], async |net| {
            let began = Instant::now();
            let (client, pool) = open(&net, 0, PART_COUNT).await;
            let stream =
                client.stream_with("events", StreamOptions::default().parts(PART_COUNT)).await.unwrap();
            stream.sink("g").await.unwrap().close().await.unwrap();
            let add = async |number: usize| {
                sleep_until(began + ms(2_300 + 20 * number as u64)).await;
                let (task, event) = tokio::join!(
                    pool.enqueue_with("plain", "1", TaskOptions::default()),
                    stream.publish("t", number.to_string())
                );
                task.and(event).unwrap();
            };
            join_all((0..ITEMS).map(add)).await;

            let mut options = MetricsOptions::default();
            options.server = true;
            let metrics = client.metrics(options).await.unwrap();
            let value = |start: &str, label: &str| {
                let line = metrics.lines().find(|line| line.starts_with(start) && line.contains(label));
                line.unwrap_or_else(|| panic!("{start}: {metrics}"))
                    .rsplit(' ')
                    .next()
                    .unwrap()
                    .parse::<usize>()
                    .unwrap()
            };
            assert_eq!(
                [value("ponos_part_missing{", "pool="), value("ponos_part_missing{", "stream=")],
                [1, 1]
            );
            assert_eq!([value("ponos_tasks{", "queued"), value("ponos_group_lag{", "")], [ITEMS; 2]);
            assert_eq!(value("ponos_tasks_enqueued_total{", r#"missing_parts="2""#), ITEMS);

            sleep(ms(60_000)).await;
            assert_eq!(pool.info().await.unwrap().kinds[0].queued, ITEMS as u64);
            assert_eq!(stream.info().await.unwrap().unwrap().len, ITEMS as u64);
            let mut reader = stream.reader_with(ReaderOptions::default().from(Start::First)).await.unwrap();
            let mut payloads = BTreeSet::new();
            for _ in 0..ITEMS {
                assert!(payloads.insert(reader.next().await.unwrap().unwrap().event().unwrap().payload()));
            }
        });
    }
}

#[test]
fn after_the_loss_of_its_directory_an_object_is_found_by_its_name() {
    // The fault empties the shard of this scope.
    const SCOPE: &str = "shop";
    stage_on(Cluster, 1, 2, &[(5_000, Fault::Flush)], async |net| {
        let first = connect(&net, 0).await;
        let pool =
            first.scope(SCOPE).pool_with("jobs", PoolOptions::default().parts(PART_COUNT)).await.unwrap();
        pool.pause(&Whose::Pool).await.unwrap();
        let stream = first
            .scope(SCOPE)
            .stream_with("events", StreamOptions::default().parts(PART_COUNT))
            .await
            .unwrap();
        stream.sink("g").await.unwrap().close().await.unwrap();
        first.close().await;
        sleep(ms(20_000)).await;

        let client = connect(&net, 1).await;
        let mut options = MetricsOptions::default();
        options.server = true;
        assert_eq!(client.metrics(options).await.unwrap().matches("ponos_part_missing{").count(), 2);
        let shop = client.scope(SCOPE);
        assert!(shop.export(&mut Vec::new()).await.unwrap_err().message().contains("is missing"));
        assert!(shop.pool_with("jobs", PoolOptions::default().parts(3)).await.is_err());
        let info = shop.pool("jobs").await.unwrap().info().await.unwrap();
        assert_eq!((info.parts, info.paused), (PART_COUNT, true));
        let stream = shop.stream("events").await.unwrap();
        assert_eq!((stream.parts(), stream.differences().await.unwrap()), (PART_COUNT, Vec::new()));
        stream.group("g").await.unwrap();
    });
}

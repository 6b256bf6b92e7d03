//! A pool and a stream with parts, while a shard is down, and after it has come back with or without its data.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use ponos::pool::{
    Budget, Handlers, Job, Limit, PoolOptions, ScheduleOptions, TaskOptions, When, Whose, WorkOptions,
};
use ponos::stream::{GroupOptions, PublishOptions, ReaderOptions, SinkOptions, Start};
use ponos::{Error, MetricsOptions, Sink, Stream, StreamOptions, Ttl};
use ponos_model::parts::index_of;
use ponos_sim::fault::{Cause, Failover, Fault};
use ponos_sim::run::stage_on;
use ponos_sim::topology::Topology::Cluster;
use ponos_test_support::Chance;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::random_controls::{FAULT_AFTER, PHASE_TIME, run};
use super::{PART_COUNT, POOL_NAME, Runs, connect, in_part, ms, open, running};

const fn outage(key: &'static str, cause: Cause, takes: u64) -> Fault {
    Fault::Failover(Failover { key, cause, takes, loses: false })
}

#[test]
fn after_outages_and_losses_many_parts_behave_as_one() {
    const PHASE_COUNT: usize = 4;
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
                (PHASE_TIME * phase as u32 + FAULT_AFTER).as_millis() as u64,
                if chance.percent(60) { Fault::Flush } else { stop },
            )
        };
        let faults: Vec<_> = (0..PHASE_COUNT).map(fault).collect();
        let [many, one] = [(parts, &faults[..]), (1, &[])].map(|(parts, faults)| {
            stage_on(Cluster, seed, 1, faults, async |net| {
                run(seed, PHASE_COUNT, parts, async || Ok(connect(&net, 0).await)).await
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
    const ITEM_COUNT: usize = 500;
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
            join_all((0..ITEM_COUNT).map(add)).await;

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
            assert_eq!([value("ponos_tasks{", "queued"), value("ponos_group_lag{", "")], [ITEM_COUNT; 2]);
            assert_eq!(value("ponos_tasks_enqueued_total{", r#"missing_parts="2""#), ITEM_COUNT);

            sleep(ms(60_000)).await;
            assert_eq!(pool.info().await.unwrap().kinds[0].queued, ITEM_COUNT as u64);
            assert_eq!(stream.info().await.unwrap().unwrap().len, ITEM_COUNT as u64);
            let mut reader = stream.reader_with(ReaderOptions::default().from(Start::First)).await.unwrap();
            let mut payloads = BTreeSet::new();
            for _ in 0..ITEM_COUNT {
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

#[test]
fn after_the_loss_of_any_shard_the_budgets_are_there_and_programs_start_while_another_is_down() {
    for scope in ["a", "b", "c", "d"] {
        let faults = [(5_000, Fault::Flush), (40_000, outage(scope, Cause::Kill, 60_000))];
        stage_on(Cluster, 1, 2, &faults, async |net| {
            let began = Instant::now();
            let first = connect(&net, 0).await.scope(scope);
            let pool = first.pool_with("jobs", PoolOptions::default().parts(PART_COUNT)).await.unwrap();
            pool.limit_budget("tokens", Budget::new(100, ms(60_000))).await.unwrap();
            let stream =
                first.stream_with("events", StreamOptions::default().parts(PART_COUNT)).await.unwrap();
            let _running = (Runs::default().work(&pool, 0, 10).await, stream.sink("g").await.unwrap());
            sleep_until(began + ms(30_000)).await;
            assert_eq!(pool.budgets().await.unwrap().len(), 1, "{scope}");
            sleep_until(began + ms(45_000)).await;
            let second = connect(&net, 1).await.scope(scope);
            second.pool("jobs").await.unwrap();
            assert_eq!(second.stream("events").await.unwrap().parts(), PART_COUNT);
        });
    }
}

/// Events with so many keys reach all parts.
const KEY_COUNT: usize = 30;

/// One shard starts again after 60 s, with the data that it had after 10 s.
const OLD_SNAPSHOT: [(u64, Fault); 1] = [(60_000, Fault::Restart(50_000))];

async fn publish_to_all(stream: &Stream, topic: &str) {
    for key in 0..KEY_COUNT {
        stream.publish_with(topic, "", PublishOptions::default().key(&key.to_string())).await.unwrap();
    }
}

/// Takes events until none comes, and counts those of the topics "old" and "new".
async fn count_topics(sink: &Sink) -> [usize; 2] {
    let mut counts = [0; 2];
    while let Ok(item) = timeout(ms(15_000), sink.next()).await {
        if let Some(event) = item.unwrap().unwrap().event() {
            counts[usize::from(event.topic() == "new")] += 1;
            event.ack().await.unwrap();
        }
    }
    counts
}

#[test]
fn a_group_that_is_younger_than_a_snapshot_keeps_its_start() {
    for (from, old_events) in [(Start::End, 0), (Start::First, KEY_COUNT)] {
        for stays_open in [true, false] {
            stage_on(Cluster, 1, 1, &OLD_SNAPSHOT, async |net| {
                let began = Instant::now();
                let client = connect(&net, 0).await;
                let stream =
                    client.stream_with("events", StreamOptions::default().parts(PART_COUNT)).await.unwrap();
                publish_to_all(&stream, "old").await;
                sleep_until(began + ms(20_000)).await;
                let mut sink = stream.sink_with("g", SinkOptions::default().from(from)).await.unwrap();
                if !stays_open {
                    sink.close().await.unwrap();
                }
                sleep_until(began + ms(70_000)).await;
                publish_to_all(&stream, "new").await;
                if !stays_open {
                    sink = stream.sink("g").await.unwrap();
                }
                let [old, new] = count_topics(&sink).await;
                assert_eq!(new, KEY_COUNT, "{from:?}, open: {stays_open}");
                // Events that were prefetched from the lost part come again.
                assert!((old_events..=2 * old_events).contains(&old), "{from:?}, open: {stays_open}: {old}");
            });
        }
    }
}

#[test]
fn a_deleted_group_does_not_come_back_with_a_snapshot() {
    stage_on(Cluster, 1, 1, &OLD_SNAPSHOT, async |net| {
        let began = Instant::now();
        let client = connect(&net, 0).await;
        let stream = client.stream_with("events", StreamOptions::default().parts(PART_COUNT)).await.unwrap();
        stream.sink("g").await.unwrap().close().await.unwrap();
        publish_to_all(&stream, "old").await;
        sleep_until(began + ms(20_000)).await;
        assert!(stream.delete_group("g").await.unwrap());
        sleep_until(began + ms(70_000)).await;
        assert_eq!(stream.differences().await.unwrap(), [r#"the group "g" is in only 2 of 6 parts"#]);
        let sink = stream.sink("g").await.unwrap();
        publish_to_all(&stream, "new").await;
        assert_eq!(count_topics(&sink).await, [0, KEY_COUNT]);
    });
}

#[test]
fn a_snapshot_of_half_of_the_parts_brings_back_no_shorter_retention_and_no_removed_limit() {
    stage_on(Cluster, 1, 2, &OLD_SNAPSHOT, async |net| {
        let began = Instant::now();
        // The fault hits the shard of this scope, which has its first part.
        let shop = connect(&net, 0).await.scope("shop");
        let short = StreamOptions::default().parts(2).ttl(Ttl::Fixed(ms(100_000))).max_len(200);
        publish_to_all(&shop.stream_with("events", short).await.unwrap(), "old").await;
        let pool = shop.pool_with("jobs", PoolOptions::default().parts(2)).await.unwrap();
        let kind = Whose::Kind("plain".to_owned());
        pool.limit(&kind, running(0)).await.unwrap();
        sleep_until(began + ms(20_000)).await;
        let long = StreamOptions::default().ttl(Ttl::Unlimited).max_len(10_000);
        let stream = shop.stream_with("events", long).await.unwrap();
        pool.limit(&kind, Limit::default()).await.unwrap();

        sleep_until(began + ms(70_000)).await;
        for _ in 0..10 {
            publish_to_all(&stream, "new").await;
        }
        let _worker = Runs::default().work(&pool, 0, 10).await;
        sleep_until(began + ms(150_000)).await;
        assert_eq!(stream.info().await.unwrap().unwrap().len, 11 * KEY_COUNT as u64);
        assert!(pool.limits().await.unwrap().is_empty());
    });
}

#[test]
fn a_snapshot_of_half_of_the_parts_undoes_no_edit_of_a_group() {
    stage_on(Cluster, 1, 2, &OLD_SNAPSHOT, async |net| {
        let began = Instant::now();
        let shop = connect(&net, 0).await.scope("shop");
        let stream = shop.stream_with("events", StreamOptions::default().parts(2)).await.unwrap();
        stream.sink_with("g", SinkOptions::default().max_deliver(1)).await.unwrap().close().await.unwrap();
        sleep_until(began + ms(20_000)).await;
        let mut edit = GroupOptions::default();
        edit.max_deliver = Some(50);
        stream.edit_group("g", edit).await.unwrap();

        sleep_until(began + ms(70_000)).await;
        let sink = stream.sink("g").await.unwrap();
        publish_to_all(&stream, "new").await;
        let mut second_deliveries = 0;
        while let Ok(item) = timeout(ms(15_000), sink.next()).await {
            let item = item.unwrap().unwrap();
            let Some(event) = item.event() else { continue };
            if event.count() == 1 {
                event.nack().await.unwrap();
            } else {
                second_deliveries += 1;
                event.ack().await.unwrap();
            }
        }
        assert_eq!(second_deliveries, KEY_COUNT);
    });
}

#[test]
fn a_snapshot_does_not_bring_back_the_topics_of_an_earlier_group() {
    stage_on(Cluster, 1, 1, &OLD_SNAPSHOT, async |net| {
        let began = Instant::now();
        let client = connect(&net, 0).await;
        let stream = client.stream_with("events", StreamOptions::default().parts(PART_COUNT)).await.unwrap();
        stream.sink_with("g", SinkOptions::default().topics(["old"])).await.unwrap().close().await.unwrap();
        sleep_until(began + ms(20_000)).await;
        stream.delete_group("g").await.unwrap();
        let sink = stream.sink_with("g", SinkOptions::default().topics(["old", "new"])).await.unwrap();
        sleep_until(began + ms(70_000)).await;
        publish_to_all(&stream, "new").await;
        assert_eq!(count_topics(&sink).await, [0, KEY_COUNT]);
    });
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn a_worker_sets_the_declared_schedules_again_that_the_server_has_lost() {
    for parts in [1, PART_COUNT] {
        stage_on(Cluster, 1, 1, &[(20_000, Fault::Flush)], async |net| {
            let options = PoolOptions::default().parts(parts);
            let pool = connect(&net, 0).await.scope("shop").pool_with("jobs", options).await.unwrap();
            let names: Vec<_> = (0..12).map(|number| format!("{number:02}")).collect();
            for name in names.iter().map(String::as_str).chain(["removed"]) {
                let declared = ScheduleOptions::default().declared_by("app");
                pool.schedule(name, When::Every(ms(5_000)), "plain", "", declared).await.unwrap();
            }
            pool.unschedule("removed").await.unwrap();
            let _worker = Runs::default().work(&pool, 0, 10).await;
            sleep(ms(60_000)).await;
            let schedules = pool.schedules().await.unwrap();
            assert_eq!(schedules.iter().map(|schedule| schedule.name.clone()).collect::<Vec<_>>(), names);
            assert!(schedules.iter().all(|schedule| !schedule.runs.is_empty()));
        });
    }
}

#[test]
fn tasks_that_wait_for_the_part_with_the_budgets_leave_the_worker_to_others() {
    stage_on(Cluster, 1, 1, &[(10_000, outage("shop", Cause::Stop, 200_000))], async |net| {
        let began = Instant::now();
        let options = PoolOptions::default().parts(2);
        let pool = connect(&net, 0).await.scope("shop").pool_with("jobs", options).await.unwrap();
        pool.limit_budget("tokens", Budget::new(1_000_000, ms(60_000))).await.unwrap();
        let spends = async |job: Job| job.spend("tokens", 1).await.map(drop);
        let handlers = Handlers::new().on("spends", spends).on("plain", async |_: Job| Ok::<_, Error>(()));
        let _worker = pool.work_with(handlers, WorkOptions::default().concurrency(4)).await.unwrap();
        sleep_until(began + ms(20_000)).await;
        let tenant =
            (0..99).map(|number| format!("tenant-{number}")).find(|name| index_of(name.as_bytes(), 2) == 1);
        let living = pool.for_tenant(&tenant.unwrap());
        for _ in 0..200 {
            living.enqueue("spends", "").await.unwrap();
        }
        living.enqueue("plain", "").await.unwrap().result_within(ms(40_000)).await.unwrap();
    });
}

#[test]
fn a_part_that_was_created_again_ends_with_the_others() {
    stage_on(Cluster, 1, 3, &[(30_000, Fault::Flush)], async |net| {
        let began = Instant::now();
        let options = StreamOptions::default().parts(PART_COUNT).ttl(Ttl::Fixed(ms(100_000)));
        for (number, at) in [(0, 0), (1, 40_000), (2, 60_000)] {
            sleep_until(began + ms(at)).await;
            let client = connect(&net, number).await;
            publish_to_all(&client.stream_with("events", options.clone()).await.unwrap(), "new").await;
            client.close().await;
        }
        sleep_until(began + ms(105_000)).await;
        let stream = connect(&net, 0).await.stream("events").await.unwrap();
        assert!(stream.info().await.unwrap().is_none());
    });
}

#[test]
fn a_stream_whose_creator_is_killed_has_lost_nothing() {
    for kill_after_micros in (0..40).map(|step| step * 400) {
        stage_on(Cluster, 1, 2, &[], async |net| {
            let creator = connect(&net, 0).await;
            let stream =
                creator.stream_with("events", StreamOptions::default().parts(PART_COUNT)).await.unwrap();
            let time = std::time::Duration::from_micros(kill_after_micros);
            drop(timeout(time, stream.publish("t", "")).await);
            net.kill(0);
            sleep(ms(5_000)).await;
            let client = connect(&net, 1).await;
            let mut options = MetricsOptions::default();
            options.server = true;
            assert!(!client.metrics(options).await.unwrap().contains("ponos_part_missing{"), "{time:?}");
            client.scope("events").export(&mut Vec::new()).await.unwrap();
        });
    }
}

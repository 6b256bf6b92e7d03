//! Bounds on time while primaries fail and slots move, in simulated time.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::sync::Arc;
use std::time::Duration;

use ponos::pool::{Handlers, Job, TaskOptions};
use ponos::{ClientStatus, ErrorKind, Item, Map, Ponos, Status};
use ponos_sim::fault::{Cause, Failover, Fault, Trouble, Which};
use ponos_sim::net::{Door, Net, Weather};
use ponos_sim::run::{BEGINNING, record_on, stage_on};
use ponos_sim::topology::Topology::{self, Cluster, Sentinel, Single};
use tokio::time::{Instant, sleep, sleep_until, timeout_at};

/// The scope whose primary fails.
const SCOPE: &str = "shop";
/// When that is, unless a test tries many moments.
const FAILS: u64 = 3_000;

const fn ms(ms: u64) -> Duration {
    Duration::from_millis(ms)
}

const fn failover(key: &'static str, cause: Cause, takes: u64) -> Fault {
    Fault::Failover(Failover { key, cause, takes, loses: true })
}

/// The beginning of the story, a client, and its map.
async fn open(net: &Net, topology: Topology, confirms: bool) -> (Instant, Ponos, Map) {
    let began = Instant::now();
    let client = ponos::simulation::open(&topology.url(confirms), Arc::new(net.dialer(0))).await.unwrap();
    let map = client.scope(SCOPE).map("m").await.unwrap();
    (began, client, map)
}

/// A client that writes once and then only reads has to notice a fault within five seconds, whenever it comes.
fn is_noticed(topology: Topology, fault: &Fault) {
    for at in (1_050..6_000).step_by(330) {
        stage_on(topology, at, 1, &[(at, fault.clone())], async |net| {
            let (began, client, map) = open(&net, topology, false).await;
            sleep_until(began + ms(1_000)).await;
            map.set("k", "v").await.unwrap();
            sleep_until(began + ms(at - 1)).await;
            assert_eq!((map.status(), client.status()), (Status::Live, ClientStatus::Live));
            if matches!(fault, Fault::Silence(..)) {
                net.open_door(0, Door::Silent);
            }
            sleep(ms(5_001)).await;
            let found = (map.status(), client.status());
            assert!(
                matches!(found, (Status::Stale { .. }, ClientStatus::Lost)),
                "{topology:?}, {fault:?} at {at} ms: {found:?}"
            );
        });
    }
}

#[test]
fn a_silent_line_is_noticed_within_five_seconds() {
    for topology in [Single, Sentinel, Cluster] {
        is_noticed(topology, &Fault::Silence(0, Which::All, 60_000));
    }
    for which in [Which::Oldest, Which::Newest] {
        is_noticed(Single, &Fault::Silence(0, which, 60_000));
    }
}

#[test]
fn a_reader_notices_a_demoted_primary_within_five_seconds() {
    for topology in [Single, Sentinel] {
        is_noticed(topology, &Fault::Trouble(Trouble::ReadOnly, 60_000));
    }
    is_noticed(Cluster, &Fault::Trouble(Trouble::ClusterDown, 60_000));
}

/// A write that begins at a promotion has to return within half a second, and to outlast the old primary.
fn writes_soon(topology: Topology, cause: Cause, soonest: u64) {
    for seed in 0..9 {
        let takes = soonest + 130 * seed;
        let mut faults = vec![(FAILS, failover(SCOPE, cause, takes))];
        if topology == Sentinel {
            faults.push((0, Fault::Stale(seed as usize % 3, 60_000)));
        }
        stage_on(topology, seed, 1, &faults, async |net| {
            let (began, _client, map) = open(&net, topology, false).await;
            let switch = began + ms(FAILS + takes);
            // The announcement has to arrive: until then an old primary that runs takes writes.
            sleep_until(switch + ms(20)).await;
            map.set("k", "v").await.unwrap();
            assert!(switch.elapsed() <= ms(500), "{cause:?}, seed {seed}: {:?}", switch.elapsed());
            sleep(ms(12_000)).await;
            assert!(map.get_latest("k").await.unwrap().is_some(), "{cause:?}, seed {seed}");
        });
    }
}

#[test]
fn a_write_follows_an_announced_switch_within_half_a_second_despite_a_stale_sentinel() {
    for cause in [Cause::Kill, Cause::Stop, Cause::Manual] {
        writes_soon(Sentinel, cause, 1_000);
    }
}

#[test]
fn a_write_follows_a_promotion_in_a_cluster_within_half_a_second() {
    writes_soon(Cluster, Cause::Kill, 1_000);
    // A cluster announces nothing, so the silence has to be noticed first.
    writes_soon(Cluster, Cause::Stop, 5_000);
}

#[test]
fn a_failover_delays_no_other_shard() {
    // One for each shard, so the one with the clock fails too.
    const SCOPES: [&str; 3] = ["b", "c", "a"];
    for (failing, cause) in (0..3).flat_map(|shard| [(shard, Cause::Kill), (shard, Cause::Stop)]) {
        stage_on(Cluster, 0, 1, &[(FAILS, failover(SCOPES[failing], cause, 8_000))], async |net| {
            let (began, client, _) = open(&net, Cluster, false).await;
            let (stuck, other) = (
                client.scope(SCOPES[failing]).map("m").await.unwrap(),
                client.scope(SCOPES[(failing + 1) % 3]),
            );
            let (map, stream, pool) = (
                other.map("m").await.unwrap(),
                other.stream("s").await.unwrap(),
                other.pool("p").await.unwrap(),
            );
            sleep_until(began + ms(FAILS + 1)).await;
            let waiting = tokio::spawn(async move { stuck.set("k", "v").await });
            while began.elapsed() < ms(16_000) {
                let asked = Instant::now();
                map.incr("k", 1).await.unwrap();
                stream.publish("t", "x").await.unwrap();
                pool.enqueue("task", "").await.unwrap();
                assert!(asked.elapsed() <= ms(50), "shard {failing}, {cause:?}: {:?}", asked.elapsed());
                assert_eq!(map.status(), Status::Live);
                sleep(ms(200)).await;
            }
            assert!(waiting.await.unwrap().is_err());
        });
    }
}

/// When the nodes are asked for the slots after `open`, while a shard is down for 50 of 100 seconds.
fn refreshes(delay: u64) -> Vec<u64> {
    let weather = Weather { delay: (delay, delay), ..Weather::default() };
    let faults =
        [(1_000, Fault::Weather(0, weather, 100_000)), (20_000, failover(SCOPE, Cause::Kill, 50_000))];
    let asked = record_on(Cluster, 0, &faults, async |net| {
        let (began, _client, map) = open(&net, Cluster, false).await;
        while began.elapsed() < ms(100_000) {
            drop(tokio::join!(map.set("k", "v"), map.get_latest("k"), map.sync(), sleep(ms(1_000))));
        }
    });
    let lists = asked.iter().filter(|asked| asked.words == ["CLUSTER", "SLOTS"]);
    let mut times: Vec<_> =
        lists.map(|asked| asked.at / 1_000 - BEGINNING).filter(|at| *at > 1_000).collect();
    times.sort_unstable();
    times
}

#[test]
fn slots_are_refreshed_with_growing_pauses_and_never_while_all_is_well() {
    let times = refreshes(1);
    assert!(times.iter().all(|at| (20_000..75_000).contains(at)), "{times:?}");
    let pauses = |from, to| {
        times.windows(2).filter(move |pair| (from..to).contains(&pair[0])).map(|pair| pair[1] - pair[0])
    };
    assert!(pauses(20_000, 21_000).min().unwrap() <= 50, "{times:?}");
    assert!(pauses(21_000, 51_000).min().unwrap() >= 125, "{times:?}");
    assert!(pauses(54_000, 68_000).min().unwrap() >= 1_000, "{times:?}");
}

#[test]
fn slots_are_refreshed_one_at_a_time() {
    let times = refreshes(100);
    assert!(times.len() > 10 && times.windows(2).all(|pair| pair[1] - pair[0] >= 200), "{times:?}");
}

#[test]
fn no_call_outlives_its_deadline() {
    let faults = [
        failover(SCOPE, Cause::Kill, 30_000),
        failover(SCOPE, Cause::Stop, 30_000),
        Fault::Lag(30_000, 30_000),
    ];
    let cases = faults.into_iter().flat_map(|fault| [(Sentinel, fault.clone()), (Cluster, fault)]);
    for (topology, fault) in cases.chain([(Cluster, Fault::Move(SCOPE, 30_000))]) {
        stage_on(topology, 0, 1, &[(FAILS, fault.clone())], async |net| {
            let (began, client, map) = open(&net, topology, true).await;
            let scope = client.scope(SCOPE);
            let (stream, pool) = (scope.stream("s").await.unwrap(), scope.pool("p").await.unwrap());
            sleep_until(began + ms(FAILS + 1)).await;
            for _ in 0..3 {
                let calls = async {
                    tokio::join!(
                        map.set("k", "v"),
                        stream.publish("t", "x"),
                        pool.enqueue("task", ""),
                        map.sync()
                    )
                };
                let ended = timeout_at(Instant::now() + ms(5_010), calls).await;
                assert!(
                    matches!(ended, Ok((Err(_), Err(_), Err(_), _))),
                    "{topology:?}, {fault:?}: {ended:?}"
                );
            }
        });
    }
}

#[test]
fn a_client_opens_when_all_its_seeds_have_become_replicas() {
    let faults = [(0, failover("b", Cause::Manual, 0)), (4_000, failover("c", Cause::Manual, 0))];
    stage_on(Cluster, 0, 1, &faults, async |net| {
        sleep(ms(8_000)).await;
        let (_, _client, map) = open(&net, Cluster, true).await;
        map.set("k", "v").await.unwrap();
    });
}

/// Without the note about jumps of the clock, what a new client delays could come an hour late.
#[test]
fn a_client_on_a_slow_line_has_read_the_clusters_clock_when_it_is_open() {
    let slow = Weather { delay: (150, 150), ..Weather::default() };
    for seed in 0..5 {
        let asked = record_on(Cluster, seed, &[(0, Fault::Weather(0, slow, 60_000))], async |net| {
            ponos::simulation::open(&Cluster.url(false), Arc::new(net.dialer(0))).await.unwrap();
        });
        assert!(asked.iter().any(|asked| asked.words == ["GET", "ponos:clock"]), "seed {seed}");
    }
}

#[test]
fn a_client_that_opens_while_any_shard_is_down_knows_that_the_clock_has_jumped() {
    const SCOPES: [&str; 3] = ["b", "c", "a"];
    const DOWN: u64 = 20_000;
    // The clock jumps before the shard fails, or while it is down.
    for (failing, jumps) in (0..3).flat_map(|shard| [(shard, 1_000), (shard, DOWN + 1_000)]) {
        let faults =
            [(jumps, Fault::Clock(3_600_000)), (DOWN, failover(SCOPES[failing], Cause::Kill, 40_000))];
        stage_on(Cluster, 0, 2, &faults, async |net| {
            let (began, old, _) = open(&net, Cluster, false).await;
            let scope = SCOPES[(failing + 1) % 3];
            let pool = old.scope(scope).pool("p").await.unwrap();
            let _worker = pool.work(Handlers::new().on("task", async |_: Job| Ok::<_, String>(()))).await;
            sleep_until(began + ms(DOWN.max(jumps + 18_000) + 100)).await;
            let new = ponos::simulation::open(&Cluster.url(false), Arc::new(net.dialer(1))).await.unwrap();
            let pool = new.scope(scope).pool("p").await.unwrap();
            let task = pool.enqueue_with("task", "", TaskOptions::default().delay(ms(1_000))).await.unwrap();
            let result = task.result_within(ms(3_000)).await;
            assert!(result.is_ok(), "shard {failing}, jump at {jumps}: {result:?}");
        });
    }
}

#[test]
fn a_task_that_a_failover_has_lost_is_reported() {
    for topology in [Sentinel, Cluster] {
        let faults = [(0, Fault::Lag(FAILS, FAILS)), (FAILS, failover(SCOPE, Cause::Kill, 200))];
        stage_on(topology, 0, 1, &faults, async |net| {
            let (_, client, _) = open(&net, topology, false).await;
            let pool = client.scope(SCOPE).pool("p").await.unwrap();
            let task = pool.enqueue("task", "").await.unwrap();
            sleep(ms(2 * FAILS)).await;
            let error = task.result().await.unwrap_err();
            assert!(error.to_string().contains("has lost writes"), "{topology:?}: {error}");
        });
    }
}

#[test]
fn an_answer_to_a_lost_event_does_not_settle_the_new_event_with_its_number() {
    let faults = [(FAILS, Fault::Lag(1_000, 1_000)), (FAILS + 200, failover(SCOPE, Cause::Kill, 200))];
    stage_on(Sentinel, 0, 1, &faults, async |net| {
        let (began, client, done) = open(&net, Sentinel, false).await;
        let stream = client.scope(SCOPE).stream("s").await.unwrap();
        let sink = stream.sink("g").await.unwrap();
        let next = async || sink.next().await.unwrap().unwrap();
        stream.publish("t", "kept").await.unwrap();
        let kept = next().await.event().unwrap();
        sleep_until(began + ms(FAILS + 100)).await;
        stream.publish("t", "lost").await.unwrap();
        let lost = next().await.event().unwrap();

        sleep_until(began + ms(FAILS + 1_500)).await;
        stream.publish("t", "new").await.unwrap();
        assert!(matches!(next().await, Item::Gap(_)));
        let again = next().await.event().unwrap();
        assert_eq!((again.id(), again.count()), (kept.id(), 1));
        let new = next().await.event().unwrap();
        assert_eq!(new.id().seq, lost.id().seq);

        let late = lost.ack_with(done.txn().incr("lost", 1)).await;
        assert_eq!(late.unwrap_err().kind(), ErrorKind::Fenced);
        new.ack_with(done.txn().incr("new", 1)).await.unwrap();
    });
}

/// The replica has the first event, but neither its claim nor the second event.
#[test]
fn an_ack_fails_if_a_failover_has_lost_the_claim_of_its_event() {
    let steady = Weather { delay: (5, 5), torn: 0, ..Weather::default() };
    let faults = [
        (0, Fault::Weather(0, steady, 60_000)),
        (FAILS + 8, Fault::Lag(1_000, 1_000)),
        (FAILS + 200, failover(SCOPE, Cause::Kill, 200)),
    ];
    stage_on(Sentinel, 0, 1, &faults, async |net| {
        let (began, client, _) = open(&net, Sentinel, true).await;
        let stream = client.scope(SCOPE).stream("s").await.unwrap();
        let sink = stream.sink("g").await.unwrap();
        stream.publish("t", "loads the scripts").await.unwrap();
        sink.next().await.unwrap().unwrap().event().unwrap().ack().await.unwrap();
        for at in [FAILS, FAILS + 100] {
            let stream = stream.clone();
            tokio::spawn(async move {
                sleep_until(began + ms(at)).await;
                stream.publish("t", "x").await
            });
        }
        let Some(Ok(Item::Event(first))) = sink.next().await else { panic!("no event") };
        assert_eq!(first.ack().await.unwrap_err().kind(), ErrorKind::Fenced);
        assert!(matches!(sink.next().await, Some(Ok(Item::Gap(_)))));
        let Some(Ok(Item::Event(again))) = sink.next().await else { panic!("no event") };
        assert_eq!(again.id(), first.id());
    });
}

#[test]
fn a_time_limit_does_not_count_the_reading_of_earlier_runs() {
    let slow = Weather { delay: (150, 150), ..Weather::default() };
    stage_on(Single, 0, 1, &[(0, Fault::Weather(0, slow, 60_000))], async |net| {
        let (_, client, _) = open(&net, Single, false).await;
        let pool = client.pool("p").await.unwrap();
        let fails_once = async |job: Job| if job.attempt() == 1 { Err("not yet") } else { Ok("done") };
        let _worker = pool.work(Handlers::new().on("task", fails_once)).await.unwrap();
        let options = TaskOptions::default().retries(1).time_limit(ms(100));
        let task = pool.enqueue_with("task", "", options).await.unwrap();
        assert_eq!(task.result().await.unwrap(), "done");
    });
}

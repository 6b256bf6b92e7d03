//! Failovers and slot moves under load on a map, a stream and a pool. `PONOS_FAILOVERS` and `PONOS_MOVES` say how many.
#![allow(clippy::print_stdout, reason = "a long run reports its figures")]

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use ponos::pool::{Handlers, Job};
use ponos::stream::{Item, Message, ReaderOptions, Start};
use ponos::{Map, Ponos, Pool, Result, StepBuilder, Stream};
use ponos_test_support::{
    Cluster, Log, RedisServer, STEADY, Sentinels, real_time_bound, report_skip, soon, until,
};

use super::{eventually, warnings};

/// The kinds of call, each with the words of the warning about its loss.
const KINDS: [(&str, &str); 4] = [
    ("incr", "has lost changes"),
    ("publish", "has lost events"),
    ("enqueue", "has lost writes"),
    ("step", "has lost"),
];

/// A call that has returned without an error, or with one that says "not applied".
struct Call {
    name: String,
    kind: usize,
    is_applied: bool,
    round: usize,
    ended: Instant,
}

struct Load {
    map: Map,
    stream: Stream,
    pool: Pool,
    calls: RefCell<Vec<Call>>,
    made: Cell<usize>,
    slowest: Cell<Duration>,
    /// None at the end.
    round: Cell<Option<usize>>,
}

impl Load {
    async fn open(client: &Ponos) -> Result<Self> {
        let (map, stream, pool) =
            (client.map("b").await?, client.stream("b").await?, client.pool("b").await?);
        let (calls, made, slowest) = Default::default();
        Ok(Self { map, stream, pool, calls, made, slowest, round: Some(0).into() })
    }

    fn count(&self, key: &str) -> StepBuilder {
        StepBuilder::new().map(self.map.txn().incr(key, 1))
    }

    async fn call(&self, kind: usize) {
        while let Some(round) = self.round.get() {
            let (name, began) =
                (format!("{} {}", KINDS[kind].0, self.made.replace(self.made.get() + 1)), Instant::now());
            let outcome = match KINDS[kind].0 {
                "incr" => self.map.incr(&name, 1).await.map(drop),
                "publish" => self.stream.publish("t", name.clone()).await.map(drop),
                "enqueue" => self.pool.enqueue("k", name.clone()).await.map(drop),
                _ => self
                    .count(&name)
                    .publish(&self.stream, vec![Message::new("t", name.clone())])
                    .commit()
                    .await
                    .map(drop),
            };
            self.slowest.set(self.slowest.get().max(began.elapsed()));
            outcome.as_ref().err().inspect(|error| println!("round {round}: {error}"));
            if outcome.as_ref().err().is_none_or(|error| !error.maybe_applied()) {
                self.calls.borrow_mut().push(Call {
                    name,
                    kind,
                    is_applied: outcome.is_ok(),
                    round,
                    ended: Instant::now(),
                });
            }
            tokio::time::sleep(Duration::from_millis(30)).await;
        }
    }

    /// Counts each task and each event in the map, together with its end.
    async fn consume(&self) -> Result<()> {
        let map = self.map.clone();
        let handler = move |job: Job| {
            let step = StepBuilder::new().map(map.txn().incr(&String::from_utf8_lossy(job.payload()), 1));
            async move { job.done_with(step, "").await }
        };
        let _worker = self.pool.work(Handlers::new().on("k", handler)).await?;
        let options = ponos::stream::SinkOptions::default()
            .from(Start::First)
            .prefetch(16)
            .ack_wait(Duration::from_secs(10));
        let sink = self.stream.sink_with("g", options).await?;
        loop {
            if let Item::Event(event) = sink.next().await.unwrap()? {
                drop(
                    event
                        .ack_with(self.count(&format!("got {}", String::from_utf8_lossy(&event.payload()))))
                        .await,
                );
            }
        }
    }

    /// Waits until every kind of call has worked some times since then. Returns how long the first write took.
    async fn works_since(&self, then: Instant) -> Duration {
        let since = |kind| -> Vec<_> {
            let calls = self.calls.borrow();
            calls
                .iter()
                .rev()
                .take_while(|call| call.ended > then)
                .filter(|call| call.is_applied && call.kind == kind)
                .map(|call| call.ended)
                .collect()
        };
        eventually("calls work", || (0..KINDS.len()).all(|kind| since(kind).len() > 6)).await;
        *since(0).last().unwrap() - then
    }

    /// How many events and tasks are not consumed yet.
    async fn left(&self) -> Result<(u64, u64)> {
        let (group, counts) =
            (self.stream.info().await?.unwrap().groups.remove(0), self.pool.counts().await?);
        Ok((group.lag + group.pending, counts.iter().map(|count| count.waiting + count.running).sum()))
    }

    /// How often each call was applied, once all events and tasks are counted.
    async fn applied(&self) -> Result<BTreeMap<String, u32>> {
        let mut left = self.left().await?;
        while left != (0, 0) {
            until(&format!("{left:?} events and tasks stay unconsumed"), async || {
                self.left().await.map(|now| now != left)
            })
            .await?;
            left = self.left().await?;
        }
        self.map.sync().await?;
        let count =
            |key: &str| self.map.get(key).map_or(0, |count| String::from_utf8_lossy(&count).parse().unwrap());
        let (mut reader, mut events) =
            (self.stream.reader_with(ReaderOptions::default().from(Start::First)).await?, BTreeMap::new());
        for _ in 0..self.stream.info().await?.unwrap().len {
            let event = soon("an event", reader.next()).await.unwrap()?.event().unwrap();
            *events.entry(String::from_utf8_lossy(&event.payload()).into_owned()).or_default() += 1;
        }
        let names = (0..self.made.get()).flat_map(|number| KINDS.map(|(kind, _)| format!("{kind} {number}")));
        let check = |name: String| {
            let (counted, published) = (count(&name), events.get(&name).copied().unwrap_or(0));
            assert!(counted <= 1 && published <= 1, "{name} is doubled");
            assert_eq!(
                count(&format!("got {name}")),
                published,
                "{name} is consumed as often as it is there"
            );
            assert!(!name.starts_with("step") || counted == published, "{name} is half done");
            (name, counted.max(published))
        };
        Ok(names.map(check).collect())
    }
}

/// Runs the load through some rounds of a fault, which returns when the servers have announced their switch.
async fn run<S: Send + 'static>(
    mut servers: S,
    url: &str,
    rounds: usize,
    may_lose: bool,
    fault: fn(&mut S, usize) -> Instant,
) -> Result<()> {
    let (log, clients) = (Log::capture(), (Ponos::open(url).await?, Ponos::open(url).await?));
    let (load, consumer) = (Load::open(&clients.0).await?, Load::open(&clients.1).await?);
    let (reported, mut delays) = (|| KINDS.map(|(_, words)| warnings(&log, &[words])), Vec::new());
    let mut reports = vec![reported()];
    let faults = async {
        for round in 0..rounds {
            load.works_since(Instant::now()).await;
            let switched;
            (switched, servers) =
                tokio::task::spawn_blocking(move || (fault(&mut servers, round), servers)).await.unwrap();
            delays.push(load.works_since(switched).await.as_millis());
            load.works_since(Instant::now()).await;
            reports.push(reported());
            load.round.set(Some(round + 1));
        }
        load.round.set(None);
        servers
    };
    let work = async {
        let (_servers, _) =
            tokio::join!(faults, join_all((0..2 * KINDS.len()).map(|caller| load.call(caller / 2))));
        load.applied().await
    };
    let applied = tokio::select! {
        applied = work => applied?,
        ended = consumer.consume() => panic!("the consumer has ended: {ended:?}"),
    };
    let (calls, mut lost) = (load.calls.take(), 0);
    for Call { name, kind, is_applied, round, .. } in
        calls.iter().filter(|call| (applied[&call.name] == 1) != call.is_applied)
    {
        assert!(is_applied, "{name} was applied, and its error has denied that");
        // A replica may lag, so the next fault can lose a write too.
        assert!(
            may_lose && reports[rounds.min(round + 2)][*kind] > reports[*round][*kind],
            "{name} of round {round} is lost; reports: {reports:?}"
        );
        lost += 1;
    }
    let (made, slowest, acknowledged) =
        (load.made.get(), load.slowest.get(), calls.iter().filter(|call| call.is_applied).count());
    println!(
        "{url}: {made} calls, {acknowledged} acknowledged, {lost} lost; slowest {slowest:?}; ms to the first write: {delays:?}"
    );
    // A call has a deadline of 5 s.
    real_time_bound(slowest, Duration::from_secs(7));
    Ok(())
}

fn setting(name: &str, default: usize) -> usize {
    std::env::var(name).map_or(default, |number| number.parse().unwrap())
}

/// Rounds take turns: a manual failover, a killed primary, a stopped one.
fn strike(primary: &mut RedisServer, round: usize) {
    match round % 3 {
        1 => primary.kill(),
        2 => primary.pause(),
        _ => {}
    }
}

/// Returns the time of the switch. The old primary stays away for a moment, so that it does not help clients to notice.
fn revive(old: &mut RedisServer, round: usize) -> Instant {
    let switched = Instant::now();
    std::thread::sleep(Duration::from_secs(1));
    match round % 3 {
        1 => old.restart(),
        2 => old.resume(),
        _ => {}
    }
    switched
}

fn sentinel_failover(group: &mut Sentinels, round: usize) -> Instant {
    let old = group.primary();
    strike(&mut group.servers[old], round);
    if round.is_multiple_of(3) {
        group.fail_over();
    }
    group.wait_for_successor(old);
    let switched = revive(&mut group.servers[old], round);
    group.servers[old].follow(&group.servers[1 - old]); // the sentinels would wait some seconds first
    group.settle();
    switched
}

fn cluster_failover(cluster: &mut Cluster, round: usize) -> Instant {
    let (old, new) = (cluster.primary("b"), (cluster.primary("b") + 3) % 6);
    cluster.nodes[new].catch_up(&cluster.nodes[old]);
    strike(&mut cluster.nodes[old], round);
    // The other nodes vote only once in two node timeouts, so a request may come to nothing.
    cluster.wait_for_promotion(new, round.is_multiple_of(3));
    let switched = revive(&mut cluster.nodes[old], round);
    cluster.settle();
    switched
}

async fn behind_sentinels(confirm: &str) -> Result<()> {
    let group = Sentinels::start(2_000);
    // So clients cannot tell that a failover begins, and write to the old primary for a moment.
    group.sentinels.iter().for_each(|sentinel| drop(sentinel.run("ACL SETUSER default -sentinel|master")));
    let url = format!("{}?confirm={confirm}", group.url());
    run(group, &url, setting("PONOS_FAILOVERS", 3), confirm == "none", sentinel_failover).await
}

async fn in_a_cluster(confirm: &str) -> Result<()> {
    let cluster = Cluster::start(1, 2_000);
    cluster.nodes[3].catch_up(&cluster.nodes[0]);
    let url = format!("{}?confirm={confirm}", cluster.url());
    run(cluster, &url, setting("PONOS_FAILOVERS", 3), confirm == "none", cluster_failover).await
}

#[tokio::test]
#[ignore = "make ci: it has a bound in real time"]
async fn failovers_of_sentinels_end_soon_and_lose_no_confirmed_write() -> Result<()> {
    behind_sentinels("replica").await
}

#[tokio::test]
#[ignore = "make ci-long: it has a bound in real time"]
async fn failovers_of_sentinels_end_soon_and_report_their_losses() -> Result<()> {
    behind_sentinels("none").await
}

#[tokio::test]
#[ignore = "make ci-long: it has a bound in real time"]
async fn failovers_in_a_cluster_end_soon_and_lose_no_confirmed_write() -> Result<()> {
    in_a_cluster("replica").await
}

#[tokio::test]
#[ignore = "make ci-long: it has a bound in real time"]
async fn failovers_in_a_cluster_end_soon_and_report_their_losses() -> Result<()> {
    in_a_cluster("none").await
}

#[tokio::test]
#[ignore = "make ci: it has a bound in real time"]
async fn slot_moves_end_soon_and_lose_nothing() -> Result<()> {
    let cluster = Cluster::start(0, STEADY);
    let url = cluster.url();
    let move_slot = |cluster: &mut Cluster, _| {
        cluster.begin_move("b").finish();
        Instant::now()
    };
    run(cluster, &url, setting("PONOS_MOVES", 6), false, move_slot).await
}

#[tokio::test]
#[ignore = "make test-full: it has a bound in real time"]
async fn atomic_slot_moves_end_soon_and_lose_nothing() -> Result<()> {
    let cluster = Cluster::start(0, STEADY);
    if !cluster.has_atomic_moves() {
        report_skip("it needs Redis 8.4 or Valkey 9");
        return Ok(());
    }
    let url = cluster.url();
    let move_slot = |cluster: &mut Cluster, _| {
        cluster.move_atomically("b");
        Instant::now()
    };
    run(cluster, &url, setting("PONOS_MOVES", 6), false, move_slot).await
}

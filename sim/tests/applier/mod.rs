//! The applier's protocol on a model of the server: each command counts once, nobody is held up, and what a task costs.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

mod costs;
mod direct;
mod overload;
mod pushes;
mod stalls;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::join_all;
use ponos::model::op_id::OpId;
use ponos::model::stream::log::{Item, Publish, Retention};
use ponos::model::stream::record::{Draft, Record};
use ponos::pool::{BatchOptions, Handlers, Job, Pool, TaskOptions, TaskState, WorkOptions, Worker};
use ponos::{Error, Ponos};
use ponos_applier::Remote;
use ponos_sim::database::{Costs, Database, Mishap};
use ponos_sim::run::stage;
use ponos_store::backend::Backend;
use ponos_store::machine::requests::Request;
use ponos_store::machine::{Command, StreamCommand, log};
use ponos_store::object::{Kind, Object};
use ponos_store::transaction::Transaction;
use ponos_test_support::{Chance, Log};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout};

const fn ms(count: u64) -> Duration {
    Duration::from_millis(count)
}

fn simulate(seed: u64, story: impl AsyncFnOnce(Arc<Database>) + Send + 'static) {
    stage(seed, 0, &[], async |_| story(Database::new()).await);
}

/// A publish that would be appended twice if it were applied twice.
fn event_in(stream: &str, id: OpId) -> Command {
    let item = Item {
        record: Record::pack(Draft { id, topic: "t", ..Draft::default() }),
        dedup: "".into(),
        delay: 0,
    };
    let publish = Publish { items: [item].into(), ..Publish::default() };
    Command::Stream(
        Object::new("s", Kind::Stream, stream, "bytes"),
        StreamCommand::Publish(publish, Retention::default()),
    )
}

/// Publishes in bursts, without retries. Returns the numbers that are certainly stored, and those that certainly are not.
async fn publish(backend: Remote, writer: u64, mut chance: Chance) -> [BTreeSet<u64>; 2] {
    let [mut stored, mut refused] = [BTreeSet::new(), BTreeSet::new()];
    let mut seq = 0;
    for _ in 0..60 {
        let mut replies = Vec::new();
        for _ in 0..=chance.below(6) {
            seq += 1;
            replies.push((seq, backend.apply(event_in("s", OpId { writer, seq }))));
            sleep(ms(chance.below(3))).await;
        }
        for (seq, reply) in replies {
            match reply.await {
                Ok(_) => stored.insert(seq),
                Err(error) => !error.maybe_applied() && refused.insert(seq),
            };
        }
        sleep(ms(*chance.pick(&[0, 0, 0, 20, 300, 2_500]))).await;
    }
    [stored, refused]
}

async fn strike_at_random(database: Arc<Database>, mut chance: Chance) {
    let mut has_killed = false;
    loop {
        sleep(ms(chance.below(300))).await;
        let client =
            database.applier().filter(|_| chance.percent(50)).unwrap_or_else(|| chance.below(4) as usize);
        match chance.below(40) {
            0..10 => database.pause(client, ms(*chance.pick(&[10, 300, 300, 700, 3_000]))),
            10..22 => database.strike(client, |line| line.mishap = Some(Mishap::AnswerLost)),
            22..34 => database.strike(client, |line| {
                line.mishap = Some(Mishap::Late(ms(*chance.pick(&[5, 50, 900, 20_000]))));
            }),
            34..37 => database.model.lock().restart(),
            37 if chance.percent(30) => database.pause(client, ms(18_000)),
            38 if !std::mem::replace(&mut has_killed, true) => database.kill(client),
            _ => *database.clock_ahead.lock() += chance.pick(&[-2_000, 2_000, 60_000]),
        }
    }
}

#[test]
fn no_command_is_applied_twice_lost_or_out_of_order() {
    for seed in 0..40 {
        simulate(seed, async move |database| {
            let mut chance = Chance::new(seed);
            let mut writers = Vec::new();
            for number in 0..4 {
                let (backend, _) = database.backend(number, chance.percent(25)).await.unwrap();
                writers.push(publish(backend, number as u64, chance.branch()));
            }
            let outcomes = tokio::select! {
                outcomes = join_all(writers) => outcomes,
                () = strike_at_random(database.clone(), chance) => unreachable!(),
            };
            sleep(ms(30_000)).await;
            let (reader, _) = database.backend(9, false).await.unwrap();
            reader.apply(Command::Ping).await.unwrap();
            let ids = stored_ids(&reader).await;
            for (writer, [stored, refused]) in (0..).zip(&outcomes) {
                let found: Vec<_> = ids.iter().filter(|id| id.writer == writer).map(|id| id.seq).collect();
                assert!(found.is_sorted_by(|one, next| one < next), "seed {seed}: {found:?}");
                let found = found.into_iter().collect();
                assert!(stored.is_subset(&found) && refused.is_disjoint(&found), "seed {seed}");
            }
            let acknowledged: usize = outcomes.iter().map(|[stored, _]| stored.len()).sum();
            assert!(acknowledged > 400, "seed {seed}: only {acknowledged} commands have an answer");
        });
    }
}

async fn stored_ids(reader: &Remote) -> Vec<OpId> {
    let object = Object::new("s", Kind::Stream, "s", "bytes");
    let found = reader.read(Box::new(move |snapshot, moment| {
        let batches = Transaction::query(snapshot, moment, |tx| log::read(tx, &object, 1, 100_000))?;
        Ok(Box::new(batches.iter().flat_map(|batch| &batch.records).map(Record::id).collect::<Vec<_>>()))
    }));
    *found.await.unwrap().downcast().unwrap()
}

async fn pool(database: &Arc<Database>, number: usize, is_deaf: bool) -> (Ponos, Pool) {
    let client = database.open(number, is_deaf).await.unwrap();
    let pool = client.pool("p").await.unwrap();
    (client, pool)
}

/// A worker whose tasks send their payloads, and then take 10 ms.
async fn work(pool: &Pool, starts: mpsc::Sender<Bytes>) -> Worker {
    let handler = move |job: Job| {
        let starts = starts.clone();
        async move {
            starts.send(Bytes::copy_from_slice(job.payload())).await.unwrap();
            sleep(ms(10)).await;
            Ok::<_, Error>("")
        }
    };
    pool.work_with(Handlers::new().on("k", handler), WorkOptions::default().concurrency(64)).await.unwrap()
}

/// Such workers, on the clients from 0 on. Returns them with their starts.
async fn workers(database: &Arc<Database>, count: usize) -> (Vec<(Worker, Ponos)>, mpsc::Receiver<Bytes>) {
    let (starts, started) = mpsc::channel(1 << 20);
    let mut workers = Vec::new();
    for number in 0..count {
        let (client, pool) = pool(database, number, false).await;
        workers.push((work(&pool, starts.clone()).await, client));
    }
    (workers, started)
}

/// Checks that exactly the tasks with these payloads start, each once.
async fn check_starts(started: &mut mpsc::Receiver<Bytes>, mut wanted: Vec<Bytes>) {
    let mut found = Vec::new();
    while let Ok(Some(payload)) = timeout(ms(20_000), started.recv()).await {
        found.push(payload);
    }
    found.sort();
    wanted.sort();
    assert!(found == wanted, "{} starts of {} tasks", found.len(), wanted.len());
}

fn costs(database: &Database) -> Costs {
    std::mem::take(&mut database.costs.lock())
}

#[test]
fn a_worker_gets_the_turn_and_a_lone_task_starts_after_five_round_trips() {
    for (is_deaf, longest) in [(false, ms(5)), (true, ms(60))] {
        simulate(1, async move |database| {
            let (_producer, tasks) = pool(&database, 0, is_deaf).await;
            let (_client, theirs) = pool(&database, 1, is_deaf).await;
            let (starts, mut started) = mpsc::channel(9);
            let _worker = work(&theirs, starts).await;
            for round in 0..20 {
                sleep(ms(if round == 0 { 3_000 } else { 330 })).await;
                costs(&database);
                let began = Instant::now();
                tokio::join!(async { tasks.enqueue("k", "x").await.unwrap() }, async {
                    started.recv().await;
                    assert!(round < 3 || began.elapsed() <= longest, "it starts after {:?}", began.elapsed());
                });
                assert_eq!(database.applier(), Some(1));
                assert!(round < 3 || costs(&database).misses == 0);
            }
        });
    }
}

#[test]
fn a_backlog_shares_commits_and_reads_ahead() {
    check_costs_of_backlog(Some(0), 12_000);
}

#[test]
fn the_record_of_a_task_costs_two_rows_and_no_call() {
    check_costs_of_backlog(None, 12_300);
}

fn check_costs_of_backlog(keep_record_bytes: Option<u64>, max_rows_per_1000_tasks: usize) {
    const TASKS: usize = 8_000;
    simulate(1, async move |database| {
        let (producer, tasks) = pool(&database, 9, false).await;
        let mut options = WorkOptions::default();
        options.keep_record_bytes = keep_record_bytes;
        let handlers = Handlers::new().on("k", async |_: Job| Ok::<_, Error>(()));
        tasks.work_with(handlers, options).await.unwrap().close().await;
        for _ in 0..TASKS / 1_000 {
            tasks
                .enqueue_many("k", vec![Bytes::from(vec![0; 100]); 1_000], BatchOptions::default())
                .await
                .unwrap();
        }
        producer.close().await;
        costs(&database);
        let (_workers, mut started) = workers(&database, 4).await;
        for _ in 0..TASKS {
            started.recv().await;
        }
        let Costs { calls, misses, commits, rows, .. } = costs(&database);
        let costs = [calls, misses, commits, rows].map(|count| count * 1_000 / TASKS);
        assert!(
            costs.iter().zip([120, 12, 25, max_rows_per_1000_tasks]).all(|(cost, most)| *cost <= most),
            "for 1,000 tasks: {costs:?}"
        );
    });
}

#[test]
fn an_applier_that_is_killed_or_stopped_holds_nobody_up_for_a_second() {
    for (seed, is_killed, is_deaf) in [(1, true, false), (2, false, false), (3, true, true), (4, false, true)]
    {
        simulate(seed, async move |database| {
            let mut maps = Vec::new();
            for number in 0..3 {
                maps.push(database.open(number, is_deaf).await.unwrap().map("m").await.unwrap());
            }
            maps[0].incr("n", 1).await.unwrap();
            assert_eq!(database.applier(), Some(0));
            if is_killed {
                database.kill(0);
            } else {
                database.pause(0, ms(3_000));
            }
            let began = Instant::now();
            let (one, other) = tokio::join!(maps[1].incr("n", 1), maps[2].incr("n", 1));
            assert_eq!(one.unwrap().value + other.unwrap().value, 5);
            assert!(began.elapsed() < ms(600), "{:?}", began.elapsed());
            assert!(is_killed || maps[0].incr("n", 1).await.unwrap().value == 4, "its cache is dropped");
        });
    }
}

#[test]
fn nobody_waits_for_an_applier_that_has_closed_and_an_idle_producer_sends_nothing() {
    simulate(1, async |database| {
        let (first, _) = pool(&database, 0, false).await;
        first.close().await;
        let began = Instant::now();
        let (_client, tasks) = pool(&database, 1, false).await;
        tasks.enqueue("k", "x").await.unwrap();
        assert!(began.elapsed() < ms(25), "{:?}", began.elapsed());
        sleep(ms(3_000)).await;
        costs(&database);
        sleep(ms(600_000)).await;
        assert_eq!(costs(&database), Costs::default());
        tasks.enqueue("k", "x").await.unwrap();
    });
}

#[test]
fn closing_without_the_server_takes_no_timeout_for_each_stream() {
    simulate(1, async |database| {
        let client = database.open(0, false).await.unwrap();
        let mut sinks = Vec::new();
        for number in 0..20 {
            sinks.push(client.stream(&format!("s{number}")).await.unwrap().sink("g").await.unwrap());
        }
        database.pause(0, ms(600_000));
        let began = Instant::now();
        client.close().await;
        assert!(began.elapsed() < ms(15_000), "{:?}", began.elapsed());
    });
}

#[test]
fn a_command_that_the_applier_does_not_know_is_left_to_its_sender() {
    simulate(1, async |database| {
        let (_old, theirs) = pool(&database, 0, false).await;
        let _worker = work(&theirs, mpsc::channel(9).0).await;
        let map = database.open(1, false).await.unwrap().map("m").await.unwrap();
        database.strike(1, |line| line.is_newer = true);
        for count in 1..4 {
            sleep(ms(1_500)).await;
            assert_eq!(database.applier(), Some(0));
            let began = Instant::now();
            assert_eq!(map.incr("n", 1).await.unwrap().value, count);
            assert!(began.elapsed() < ms(25), "{:?}", began.elapsed());
        }
    });
}

fn request(id: usize) -> Request {
    let fields =
        [("operation", "enqueue"), ("scope", "p"), ("name", "p"), ("kind", "k"), ("id", &format!("t.{id}"))];
    Request {
        fields: fields.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
        data: id.to_string().into(),
    }
}

#[test]
fn requests_are_seen_without_a_worker_and_start_soon_with_one() {
    simulate(1, async |database| {
        let (_client, tasks) = pool(&database, 0, false).await;
        (0..40).for_each(|id| database.model.lock().request(request(id)));
        assert_eq!(tasks.task("t.39").unwrap().info().await.unwrap().state, TaskState::Queued);
        sleep(ms(5_000)).await;
        database.model.lock().request(request(40));
        assert_eq!(tasks.info().await.unwrap().kinds[0].queued, 41);
        let (starts, mut started) = mpsc::channel(99);
        let _worker = work(&pool(&database, 1, false).await.1, starts).await;
        sleep(ms(60_000)).await;
        assert_eq!(started.recv_many(&mut Vec::new(), 99).await, 41);
        database.model.lock().request(request(41));
        let began = Instant::now();
        assert_eq!(started.recv().await.unwrap(), "41");
        assert!(began.elapsed() < ms(60), "{:?}", began.elapsed());
    });
}

#[test]
fn a_call_does_not_overtake_the_requests_that_were_committed_before_it() {
    for (caller, backlog) in [(0, 1), (1, 1), (0, 100), (1, 100)] {
        simulate(1, async move |database| {
            let pools = [pool(&database, 0, false).await, pool(&database, 1, false).await];
            let (starts, mut started) = mpsc::channel(999);
            let _worker = work(&pools[0].1, starts).await;
            sleep(ms(2_000)).await;
            for id in 0..backlog {
                let mut keyed = request(id);
                keyed.fields.insert("key".to_owned(), "a".to_owned());
                database.model.lock().request(keyed);
            }
            pools[caller]
                .1
                .enqueue_with("k", backlog.to_string(), TaskOptions::default().key("a"))
                .await
                .unwrap();
            for id in 0..=backlog {
                assert_eq!(started.recv().await.unwrap(), id.to_string(), "client {caller}");
            }
        });
    }
}

#[test]
fn a_distant_worker_leaves_the_turn_to_a_near_client() {
    simulate(1, async |database| {
        let (_far, theirs) = pool(&database, 0, false).await;
        database.strike(0, |line| line.distance = ms(100));
        let _worker = work(&theirs, mpsc::channel(9).0).await;
        sleep(ms(30_000)).await;
        let map = database.open(1, false).await.unwrap().map("m").await.unwrap();
        for round in 0..20 {
            let began = Instant::now();
            map.incr("n", 1).await.unwrap();
            assert!(round == 0 || began.elapsed() < ms(10), "{:?}", began.elapsed());
            sleep(ms(300)).await;
        }
    });
}

#[test]
fn commits_that_a_promoted_replica_lacks_are_reported_and_copies_follow_it() {
    simulate(1, async |database| {
        let log = Log::capture();
        let writer = database.open(0, false).await.unwrap().map("m").await.unwrap();
        let reader = database.open(1, false).await.unwrap().map("m").await.unwrap();
        writer.set("kept", "1").await.unwrap();
        let mut replica = database.model.lock().clone();
        writer.set("lost", "1").await.unwrap();
        let (_producer, tasks) = pool(&database, 2, false).await;
        sleep(ms(3_000)).await;
        sleep(ms(10)).await;
        replica.restart();
        *database.model.lock() = replica;
        writer.set("new", "1").await.unwrap();
        sleep(ms(2_000)).await;
        for map in [&writer, &reader] {
            assert_eq!(["kept", "lost", "new"].map(|key| map.get(key).is_some()), [true, false, true]);
        }
        let reports =
            || log.lines().iter().filter(|line| line.contains("has lost acknowledged writes")).count();
        assert_eq!(reports(), 2);
        for _ in 0..9 {
            sleep(ms(9_000)).await;
            writer.incr("n", 1).await.unwrap();
        }
        tasks.enqueue("k", "x").await.unwrap();
        assert_eq!(reports(), 3, "an idle client learns of it too, when that commit would be trimmed");
    });
}

#[test]
fn a_turn_that_creates_many_objects_fetches_their_rows_together() {
    simulate(1, async |database| {
        let (backend, _) = database.backend(0, false).await.unwrap();
        join_all((0..200).map(|number| backend.apply(event_in(&format!("s{number}"), OpId::default()))))
            .await;
        let Costs { misses, commits, .. } = costs(&database);
        assert!(commits == 1 && misses < 4, "{commits} commits and {misses} fetches");
    });
}

#[test]
fn a_task_goes_on_through_a_standstill_unless_its_worker_has_died_meanwhile() {
    for seed in 0..12 {
        simulate(seed, async move |database| {
            let (starts, mut started) = mpsc::channel(9);
            let mut workers = Vec::new();
            for number in 0..2 {
                let (client, tasks) = pool(&database, number, false).await;
                let starts = starts.clone();
                let handler = move |_: Job| {
                    starts.try_send(number).unwrap();
                    std::future::pending::<Result<&str, Error>>()
                };
                workers.push((tasks.work(Handlers::new().on("k", handler)).await.unwrap(), tasks, client));
            }
            workers[0].1.enqueue("k", "").await.unwrap();
            let holder = started.recv().await.unwrap();
            let dies = seed % 3 == 0;
            sleep(ms(2_000 + 97 * seed)).await;
            *database.is_locked.lock() = true;
            sleep(ms(6_000 + 2_345 * seed)).await;
            if dies {
                database.kill(holder);
            }
            *database.is_locked.lock() = false;
            sleep(ms(15_000)).await;
            assert_eq!(started.try_recv().ok(), dies.then_some(1 - holder), "seed {seed}");
        });
    }
}

#[test]
fn a_listener_frees_the_room_of_what_an_ended_process_has_destroyed() {
    simulate(1, async |database| {
        let service = database.open(0, false).await.unwrap();
        let _flags = service.map("flags").await.unwrap();
        let (command, flood) = pool(&database, 1, false).await;
        for _ in 0..3 {
            flood.enqueue_many("k", vec![Bytes::new(); 1_000], BatchOptions::default()).await.unwrap();
        }
        command.destroy_pool("p").await.unwrap();
        database.kill(1);
        costs(&database);
        sleep(ms(15_000)).await;
        assert!(costs(&database).rows > 6_000);
    });
}

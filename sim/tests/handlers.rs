//! The promises about handlers, each for events, tasks and residents.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use ponos::pool::{Handlers, Job, TaskState, WorkOptions, Worker};
use ponos::stream::{CancelLevel, Cancellation, Message, Order, ServeOptions, SinkOptions, Start};
use ponos::{Ponos, Pool, PoolOptions, Serving, Stream};
use ponos_sim::fault::{Fault, Which};
use ponos_sim::net::{Net, Weather};
use ponos_sim::run::stage;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, timeout};

const SECOND: Duration = Duration::from_secs(1);
const PROCESSES: usize = 40;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sort {
    Event,
    Task,
    Resident,
}

const SORTS: [Sort; 3] = [Sort::Event, Sort::Task, Sort::Resident];

/// One call of a handler.
struct Run {
    name: String,
    attempt: u32,
    began: Instant,
    cancellation: Cancellation,
    /// When its handler ended or was dropped, and what it had been told.
    end: Option<(Instant, Option<CancelLevel>)>,
    is_done: bool,
}

/// Records the end of a run.
struct Ending(Service, usize);

impl Drop for Ending {
    fn drop(&mut self) {
        let run = &mut self.0.runs.lock()[self.1];
        run.end = Some((Instant::now(), run.cancellation.level()));
    }
}

#[derive(Clone)]
struct Service {
    net: Net,
    lease: Duration,
    grace: Duration,
    order: Order,
    runs: Arc<Mutex<Vec<Run>>>,
    poisoned: Arc<Notify>,
}

struct Client {
    ponos: Ponos,
    stream: Stream,
    pool: Pool,
}

impl Service {
    fn new(net: Net) -> Self {
        Self {
            net,
            lease: 5 * SECOND,
            grace: SECOND,
            order: Order::None,
            runs: Arc::default(),
            poisoned: Arc::default(),
        }
    }

    async fn open(&self, number: usize) -> Client {
        let ponos =
            ponos::simulation::open("redis://simulated", Arc::new(self.net.dialer(number))).await.unwrap();
        let stream = ponos.stream("s").await.unwrap();
        let pool = ponos.pool_with("p", PoolOptions::default().lease(self.lease)).await.unwrap();
        Client { ponos, stream, pool }
    }

    /// A process that runs all sorts.
    async fn start(&self, number: usize) -> (Serving, Worker, Client) {
        let client = self.open(number).await;
        let sink = SinkOptions::default().from(Start::First).order(self.order).lease(self.lease);
        let options = ServeOptions::default().sink(sink.max_deliver(3).dead_letter("dead")).grace(self.grace);
        let service = self.clone();
        let serving = client.stream.serve_with("g", options, move |event, cancellation| {
            service.clone().handle(event.payload().to_vec(), event.count(), cancellation)
        });
        let service = self.clone();
        let handlers = Handlers::new().on("k", move |job: Job| {
            service.clone().handle(job.payload().to_vec(), job.attempt(), job.cancellation().clone())
        });
        let worker = client.pool.work_with(handlers, WorkOptions::default().grace(self.grace));
        (serving.await.unwrap(), worker.await.unwrap(), client)
    }

    /// A payload is a name and a time in milliseconds. Poison kills its process after that time.
    async fn handle(
        self,
        payload: Vec<u8>,
        attempt: u32,
        cancellation: Cancellation,
    ) -> Result<(), &'static str> {
        let (name, time) = str::from_utf8(&payload).unwrap().split_once(' ').unwrap();
        let ending = Ending(self.clone(), self.runs.lock().len());
        let began = Instant::now();
        let run = Run {
            name: name.into(),
            attempt,
            began,
            cancellation: cancellation.clone(),
            end: None,
            is_done: false,
        };
        self.runs.lock().push(run);
        if timeout(Duration::from_millis(time.parse().unwrap()), cancellation.cancelled()).await.is_ok() {
            // Either way, the work is not done.
            return if ending.1.is_multiple_of(2) { Ok(()) } else { Err("cancelled") };
        }
        if name == "poison" {
            self.poisoned.notify_one();
            return pending().await;
        }
        self.runs.lock()[ending.1].is_done = true;
        Ok(())
    }

    /// Starts a process again after each death.
    async fn supervise(self) {
        for number in 1..PROCESSES {
            let process = self.start(number).await;
            self.poisoned.notified().await;
            self.net.kill(number);
            drop(process);
            sleep(SECOND / 2).await;
        }
    }

    fn count(&self, matches: impl Fn(&Run) -> bool) -> usize {
        self.runs.lock().iter().filter(|run| matches(run)).count()
    }
}

impl Client {
    async fn add(&self, sort: Sort, name: &str, milliseconds: u64) {
        let payload = format!("{name} {milliseconds}");
        match sort {
            Sort::Event => {
                let mut message = Message::new("t", payload);
                message.options.key = name.into();
                self.stream.publish_batch(vec![message]).await.unwrap();
            }
            Sort::Task => _ = self.pool.enqueue("k", payload).await.unwrap(),
            Sort::Resident => _ = self.pool.dispatch("k", name, payload).await.unwrap(),
        }
    }

    /// How many events, and how many tasks and residents, are given up.
    async fn dead(&self) -> [usize; 2] {
        let letters = self.ponos.scope("s").stream("dead").await.unwrap().info().await.unwrap();
        let tasks = self.pool.tasks(TaskState::Dead, 100).await.unwrap();
        [letters.and_then(|letters| letters.last).map_or(0, |last| last.seq as usize), tasks.len()]
    }
}

#[test]
fn poison_is_given_up_alone_whatever_ran_beside_it() {
    for seed in 0..12 {
        let sort = SORTS[seed as usize % 3];
        stage(seed, PROCESSES, &[], async |net| {
            let order = if seed % 2 == 0 { Order::None } else { Order::ByKey(4) };
            let service = Service { order, ..Service::new(net) };
            let client = service.open(0).await;
            client.add(sort, "poison", if seed < 6 { 0 } else { 300 }).await;
            for number in 0..80 {
                client.add(Sort::Event, &format!("event{number}"), 500).await;
                client.add(Sort::Task, &format!("task{number}"), 500).await;
            }
            client.add(Sort::Event, "long-event", 40_000).await;
            client.add(Sort::Task, "long-task", 40_000).await;
            for number in 0..10 {
                client.add(Sort::Resident, &format!("resident{number}"), 1_000_000).await;
            }
            tokio::spawn(service.clone().supervise());
            sleep(400 * SECOND).await;
            let wanted = if sort == Sort::Event { [1, 0] } else { [0, 1] };
            assert_eq!(client.dead().await, wanted, "seed {seed}, {sort:?}");
            assert_eq!(
                service.count(|run| run.name == "poison"),
                if sort == Sort::Event { 4 } else { 6 },
                "seed {seed}"
            );
            assert_eq!(service.count(|run| run.end.is_none()), 10, "seed {seed}: the residents run");
            let runs = service.runs.lock();
            let done: std::collections::BTreeSet<_> =
                runs.iter().filter(|run| run.is_done).map(|run| &run.name).collect();
            assert_eq!(done.len(), 162, "seed {seed}");
        });
    }
}

#[test]
fn a_long_sound_suspect_holds_up_no_new_work() {
    for sort in [Sort::Event, Sort::Task] {
        stage(0, PROCESSES, &[], async |net| {
            let service = Service::new(net);
            let client = service.open(0).await;
            client.add(sort, "long", 3_600_000).await;
            client.add(sort, "poison", 300).await;
            tokio::spawn(service.clone().supervise());
            sleep(60 * SECOND).await;
            assert!(service.count(|run| run.name == "long") > 2);
            join_all((0..20).map(|_| client.add(sort, "short", 100))).await;
            sleep(SECOND).await;
            assert_eq!(service.count(|run| run.is_done), 20, "{sort:?}");
            assert_eq!(service.count(|run| run.end.is_none()), 1, "{sort:?}");
        });
    }
}

#[test]
fn a_handler_that_is_cut_off_is_stopped_before_another_begins() {
    for (seed, lease) in (0..9).zip([1, 5, 20].into_iter().cycle()) {
        let cut = 3_000 + 111 * seed;
        stage(seed, 3, &[], async |net| {
            let service = Service { lease: lease * SECOND, ..Service::new(net) };
            let first = service.start(1).await;
            first.2.add(SORTS[seed as usize / 3], "long", 100_000).await;
            sleep(Duration::from_millis(cut)).await;
            service.net.kill(1);
            let cut = Instant::now();
            let _second = service.start(2).await;
            sleep(service.lease + SECOND).await;
            let [old, new] = &service.runs.lock()[..] else { panic!("seed {seed}: nobody has taken over") };
            let (ended, level) = old.end.unwrap();
            assert_eq!(level, Some(CancelLevel::Fenced));
            assert!((cut + service.lease / 2..new.began).contains(&ended), "seed {seed}");
        });
    }
}

#[test]
fn after_a_pause_a_handler_knows_at_once_that_it_has_lost_its_work() {
    for sort in SORTS {
        stage(0, 1, &[], async |net| {
            let service = Service::new(net);
            let process = service.start(0).await;
            process.2.add(sort, "long", 100_000).await;
            sleep(SECOND).await;
            let level = || service.runs.lock()[0].cancellation.level();
            assert_eq!(level(), None);
            // The first poll moves the clock, and no task runs before the question.
            futures_util::FutureExt::now_or_never(tokio::time::advance(5 * SECOND));
            assert_eq!(level(), Some(CancelLevel::Fenced), "{sort:?}");
        });
    }
}

#[test]
fn deploys_and_outages_cost_no_attempt() {
    for sort in SORTS {
        stage(0, 7, &[(1_000, Fault::Silence(1, Which::All, 8_000))], async |net| {
            let service = Service::new(net);
            let client = service.open(0).await;
            client.add(sort, "long", 100_000).await;
            for number in 1..7 {
                let (serving, worker, own) = service.start(number).await;
                sleep(20 * SECOND).await;
                if number % 2 == 0 {
                    own.ponos.close().await;
                    continue;
                }
                let told = async {
                    sleep(SECOND / 2).await;
                    service.runs.lock().last().unwrap().cancellation.level()
                };
                let (_, (), told) = tokio::join!(serving.close(), worker.close(), told);
                assert_eq!(told, Some(CancelLevel::Draining), "{sort:?}");
            }
            assert_eq!(
                service.runs.lock().iter().map(|run| run.attempt).collect::<Vec<_>>(),
                [1; 7],
                "{sort:?}"
            );
        });
    }
}

#[test]
fn a_busy_key_does_not_keep_a_consumer_from_the_others() {
    stage(0, 1, &[], async |net| {
        let service = Service { order: Order::ByKey(64), ..Service::new(net) };
        let process = service.start(0).await;
        join_all((0..600).map(|_| process.2.add(Sort::Event, "busy", 10_000))).await;
        process.2.add(Sort::Event, "other", 0).await;
        sleep(2 * SECOND).await;
        assert_eq!(service.count(|run| run.is_done), 1);
    });
}

#[test]
fn concurrent_steps_share_a_round_trip_also_if_some_are_refused() {
    let far = Weather { delay: (50, 50), torn: 0, ..Weather::default() };
    stage(0, 1, &[(0, Fault::Weather(0, far, 100_000))], async |net| {
        let client = Service::new(net).open(0).await;
        let totals = client.ponos.scope("s").map("totals").await.unwrap();
        totals.set("text", "no number").await.unwrap();
        client.stream.publish_batch(vec![Message::new("t", ""); 65]).await.unwrap();
        let sink = client.stream.sink_with("g", SinkOptions::default().from(Start::First)).await.unwrap();
        let events = sink.next_batch(65).await.unwrap();
        let mut events: Vec<_> = events.into_iter().filter_map(|item| item.event()).collect();
        events.sort_by_key(|event| event.id().seq * 37 % 65);
        // It loads the script.
        events[0].ack_with(totals.txn().incr("other", 1)).await.unwrap();
        let began = Instant::now();
        let keys = ["text", "count", "count", "count"].into_iter().cycle();
        let acked = join_all(
            events[1..].iter().zip(keys).map(|(event, key)| event.ack_with(totals.txn().incr(key, 1))),
        )
        .await;
        assert!(began.elapsed() < SECOND / 4, "{:?}", began.elapsed());
        assert_eq!(totals.get("count").as_deref(), Some(&b"48"[..]));
        assert_eq!(client.stream.info().await.unwrap().unwrap().groups[0].pending, 16);
        let refused = events[1..].iter().zip(acked).filter(|(_, acked)| acked.is_err());
        sink.ack_batch(refused.map(|(event, _)| event)).await.unwrap();
        assert_eq!(client.stream.info().await.unwrap().unwrap().groups[0].pending, 0);
    });
}

#[test]
fn a_long_event_survives_culprits_of_another_sort_that_come_one_after_the_other() {
    stage(0, PROCESSES, &[], async |net| {
        let service = Service::new(net);
        let client = service.open(0).await;
        client.add(Sort::Event, "long", 200_000).await;
        tokio::spawn(service.clone().supervise());
        for _ in 0..3 {
            client.add(Sort::Task, "poison", 300).await;
            sleep(60 * SECOND).await;
        }
        sleep(400 * SECOND).await;
        assert_eq!(client.dead().await, [0, 3]);
        assert_eq!(service.count(|run| run.is_done), 1);
    });
}

#[test]
fn long_handlers_hold_up_no_other_partition_in_a_deploy() {
    stage(0, 2, &[], async |net| {
        let service = Service { order: Order::ByKey(64), grace: 60 * SECOND, ..Service::new(net) };
        let (old, _worker, client) = service.start(0).await;
        let long = ["a", "b", "c", "d", "e", "f"];
        join_all(long.map(|key| client.add(Sort::Event, key, 50_000))).await;
        sleep(SECOND).await;
        let _new = service.start(1).await;
        let keys: Vec<_> = (0..200).map(|key| key.to_string()).collect();
        let done_after_all_keys = async || {
            sleep(2 * SECOND).await;
            join_all(keys.iter().map(|key| client.add(Sort::Event, key, 0))).await;
            sleep(2 * SECOND).await;
            service.count(|run| run.is_done)
        };
        assert_eq!(done_after_all_keys().await, 200);
        let busy = long.map(|key| service.order.partition_of(key));
        let free = keys.iter().filter(|key| !busy.contains(&service.order.partition_of(key))).count();
        assert_eq!(tokio::join!(old.close(), done_after_all_keys()).1, 200 + free);
    });
}

#[test]
fn the_handler_of_a_skipped_event_is_told_before_the_next_of_its_key_runs() {
    stage(0, 1, &[], async |net| {
        let service = Service { order: Order::Total, ..Service::new(net) };
        let (_serving, _worker, client) = service.start(0).await;
        let stuck = client.stream.publish("t", "stuck 50000").await.unwrap();
        client.add(Sort::Event, "next", 0).await;
        sleep(SECOND * 3 / 2).await;
        client.stream.skip("g", stuck).await.unwrap();
        sleep(2 * SECOND).await;
        let runs = service.runs.lock();
        assert!(runs[0].end.unwrap().0 <= runs[1].began);
    });
}

//! A day of a service with the default settings, on both engines: it scales from one worker to eight and back, deploys a release with
//! other kinds, runs long tasks, and gets a task that kills each worker that runs it. Each process declares the schedules at its start.
//!
//! The day is compressed: an hour of it takes a simulated minute, since the heartbeats of 24 hours would take many minutes to simulate.
//! Leases, graces and the times that tasks take are not compressed.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos::pool::{Handlers, Job, Pool, ScheduleOptions, TaskOptions, TaskState, When};
use ponos::{Error, Ponos};
use ponos_sim::net::Net;
use ponos_sim::run::stage;
use ponos_test_support::Chance;
use tokio::sync::{Notify, oneshot};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, sleep_until};

const HOUR: Duration = Duration::from_secs(60);

/// The most processes in a day. Each has its own lines.
const PROCESSES: usize = 40;

/// The kinds of the old release and of the new one.
const OLD: &[&str] = &["mail", "report", "poison", "tick", "fax"];
const NEW: &[&str] = &["mail", "report", "poison", "tick", "chat"];

/// The schedules, each with its period in milliseconds.
const SCHEDULES: [(&str, &str, u64); 2] = [("hourly", "* * * * *", 60_000), ("often", "@every 45s", 45_000)];

#[derive(Default)]
struct Log {
    processes: usize,
    /// The processes that the poison has killed.
    killed: BTreeSet<usize>,
    /// For each task its runs: the process, and whether the handler has returned.
    runs: BTreeMap<String, Vec<(usize, bool)>>,
}

#[derive(Clone)]
struct Service {
    net: Net,
    /// The URL of the memory engine, if that is used.
    memory: Option<String>,
    log: Arc<Mutex<Log>>,
    began: Instant,
}

/// A machine that runs one process, and starts another when that has died.
struct Machine(oneshot::Sender<()>, JoinHandle<()>);

impl Machine {
    async fn stop(self) {
        self.0.send(()).unwrap();
        self.1.await.unwrap();
    }
}

impl Service {
    async fn open(&self) -> (usize, Ponos, Pool) {
        let number = {
            let mut log = self.log.lock();
            log.processes += 1;
            log.processes
        };
        let client = match &self.memory {
            Some(url) => Ponos::open(url).await,
            None => ponos::simulation::open("redis://simulated", Arc::new(self.net.dialer(number))).await,
        };
        let client = client.unwrap();
        let pool = client.pool("service").await.unwrap();
        (number, client, pool)
    }

    fn start(&self, kinds: &'static [&'static str]) -> Machine {
        let (stop, stopped) = oneshot::channel();
        Machine(stop, tokio::spawn(self.clone().supervise(kinds, stopped)))
    }

    async fn supervise(self, kinds: &[&str], mut stopped: oneshot::Receiver<()>) {
        loop {
            let ((number, client, pool), poisoned) = (self.open().await, Arc::new(Notify::new()));
            for (name, cron, _) in SCHEDULES {
                let when = When::Cron(cron.to_owned());
                pool.schedule(name, when, "tick", "200", ScheduleOptions::default()).await.unwrap();
            }
            let handlers = kinds.iter().fold(Handlers::new(), |handlers, kind| {
                let (service, poisoned) = (self.clone(), poisoned.clone());
                handlers.on(kind, move |job| service.clone().handle(job, number, poisoned.clone()))
            });
            let worker = pool.work(handlers).await.unwrap();
            tokio::select! {
                biased;
                () = poisoned.notified() => self.net.kill(number),
                _ = &mut stopped => return client.close().await,
            }
            self.log.lock().killed.insert(number);
            drop((worker, pool, client));
            sleep(Duration::from_secs(2)).await;
        }
    }

    /// The payload says how many milliseconds a task takes.
    async fn handle(self, job: Job, process: usize, poisoned: Arc<Notify>) -> Result<(), Error> {
        let run = {
            let mut log = self.log.lock();
            let runs = log.runs.entry(job.id()).or_default();
            runs.push((process, false));
            runs.len() - 1
        };
        sleep(Duration::from_millis(String::from_utf8_lossy(job.payload()).parse().unwrap())).await;
        if job.kind() == "poison" {
            poisoned.notify_one();
            return std::future::pending().await;
        }
        self.log.lock().runs.get_mut(&job.id()).unwrap()[run].1 = true;
        Ok(())
    }

    async fn at(&self, hour: u32) {
        sleep_until(self.began + HOUR * hour).await;
    }

    /// Adds tasks until 23 o'clock, and returns their ids. The longest ones end within the grace of a worker that closes.
    async fn traffic(&self, pool: &Pool, mut chance: Chance) -> Vec<String> {
        let mut tasks = Vec::new();
        while self.began.elapsed() < HOUR * 23 {
            // Callers stop using the old kind before the deploy, and use the new one before any worker has it.
            let changing = if self.began.elapsed() < HOUR * 9 { "fax" } else { "chat" };
            let (kind, longest) =
                *chance.pick(&[("mail", 100), ("mail", 2_000), (changing, 500), ("report", 28_000)]);
            let mut options = TaskOptions::default();
            if kind != "report" && chance.percent(40) {
                options = options.key(format!("customer{}", chance.below(10)));
            }
            tasks.push(
                pool.enqueue_with(kind, chance.below(longest).to_string(), options).await.unwrap().id(),
            );
            sleep(Duration::from_millis(chance.below(4_000))).await;
        }
        tasks
    }

    /// What happens in the day. Returns the machine that is left, the task that takes hours, and the poisons.
    async fn operate(&self, pool: &Pool) -> (Machine, String, [String; 2]) {
        let mut machines = vec![self.start(OLD)];
        self.at(1).await;
        // The first machine has it, while seven others come and go.
        let long = pool.enqueue("report", (HOUR * 8).as_millis().to_string()).await.unwrap().id();
        self.at(2).await;
        for count in [8, 1, 4] {
            while machines.len() != count {
                if machines.len() < count {
                    machines.push(self.start(OLD));
                } else {
                    machines.pop().unwrap().stop().await;
                }
                sleep(HOUR / 6).await;
            }
        }
        self.at(10).await;
        for _ in 0..machines.len() {
            machines.push(self.start(NEW));
            machines.remove(0).stop().await;
            sleep(HOUR / 6).await;
        }
        self.at(14).await;
        for _ in 0..8 {
            pool.enqueue("report", "25000").await.unwrap();
        }
        let poison = pool.enqueue("poison", "50").await.unwrap().id();
        self.at(18).await;
        while machines.len() > 1 {
            machines.remove(0).stop().await;
        }
        // With one worker, the tasks beside this one meet it again after each restart.
        self.at(20).await;
        for _ in 0..8 {
            pool.enqueue("report", "3000").await.unwrap();
        }
        let again = pool.enqueue("poison", "50").await.unwrap().id();
        self.at(24).await;
        (machines.remove(0), long, [poison, again])
    }

    async fn check(&self, pool: &Pool, tasks: &[String], poisons: [String; 2]) {
        let dead = pool.tasks(TaskState::Dead, 100).await.unwrap();
        let ids: BTreeSet<String> = dead.iter().map(|(task, _)| task.id()).collect();
        assert_eq!(ids, poisons.into(), "only poison is given up: {dead:?}");
        for (name, ..) in SCHEDULES {
            assert_eq!(pool.schedule_info(name).await.unwrap().missed, 0, "ticks of {name} were missed");
        }
        let log = self.log.lock();
        assert_eq!(log.killed.len(), 12, "each poison kills a worker, and five more");
        assert!(tasks.iter().all(|task| log.runs.contains_key(task)), "a task has never run");
        let mut restarted = 0;
        for (task, runs) in log.runs.iter().filter(|(task, _)| !ids.contains(*task)) {
            let ((_, has_returned), earlier) = runs.split_last().unwrap();
            assert!(has_returned, "{task} has not ended: {runs:?}");
            assert!(
                earlier.iter().all(|(process, _)| log.killed.contains(process)),
                "{task} restarted: {runs:?}"
            );
            restarted += earlier.len();
        }
        assert!(restarted > 8, "the poison has hit only {restarted} other runs");
        for (name, _, period) in SCHEDULES {
            let tick = |task: &String| task.split_once(&format!("{name}@"))?.1.parse().ok();
            let ticks: Vec<u64> = log.runs.keys().filter_map(tick).collect();
            assert!(ticks.windows(2).all(|pair| pair[1] == pair[0] + period), "{name}: {ticks:?}");
            assert!(
                ticks.len() as u128 >= (HOUR * 24).as_millis() / u128::from(period) - 1,
                "{name}: {ticks:?}"
            );
        }
    }
}

/// `PONOS_SEED` gives another day.
fn live_a_day(is_embedded: bool) {
    let seed = std::env::var("PONOS_SEED").map_or(1, |seed| seed.parse().unwrap());
    stage(seed, PROCESSES, &[], async |net| {
        let memory = is_embedded.then(|| "memory://day".to_owned());
        let service = Service { net, memory, log: Arc::default(), began: Instant::now() };
        let (_, _client, pool) = service.open().await;
        let (tasks, (machine, long, poisons)) =
            tokio::join!(service.traffic(&pool, Chance::new(seed)), service.operate(&pool));
        machine.stop().await;
        service.check(&pool, &tasks, poisons).await;
        assert_eq!(service.log.lock().runs[&long].len(), 1, "the long task has run once");
    });
}

#[test]
fn in_a_day_in_memory_no_healthy_task_restarts_and_no_tick_is_missed() {
    live_a_day(true);
}

#[test]
fn in_a_day_on_redis_no_healthy_task_restarts_and_no_tick_is_missed() {
    live_a_day(false);
}

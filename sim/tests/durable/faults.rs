//! Under faults each program ends as it does without them. No stored function runs again, each step counts once, and no wake-up is lost.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use ponos::pool::{Handlers, Task, WorkOptions, Worker};
use ponos::{Bytes, ErrorKind, Map, Ponos, Pool};
use ponos_sim::fault::{Cause, Failover, Fault, Which};
use ponos_sim::net::Net;
use ponos_sim::run::stage_on;
use ponos_sim::topology::Topology;
use ponos_test_support::Chance;
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};

use super::program::{Program, Seen};

const SECOND: Duration = Duration::from_secs(1);
const SCOPE: &str = "shop";
const PROCESSES: usize = 12;

/// What happens to the programs of a seed.
#[derive(Clone, Debug, Default)]
struct Plan {
    seed: u64,
    programs: u64,
    /// The embedded engine if there is none.
    topology: Option<Topology>,
    /// The points at which a process is killed, and after how many milliseconds: then its write may be under way.
    kills: BTreeMap<usize, u64>,
    /// The points at which a process is replaced by one with the other code.
    deploys: BTreeSet<usize>,
    faults: Vec<(u64, Fault)>,
}

/// What has to be the same with and without faults.
#[derive(Debug, PartialEq, Eq)]
struct Results {
    tasks: Vec<Bytes>,
    steps: BTreeSet<String>,
}

struct World {
    plan: Plan,
    net: Net,
    seen: Arc<Mutex<Seen>>,
    memory: String,
}

impl World {
    async fn open(&self, number: usize) -> (Ponos, Pool, Map) {
        loop {
            let opened = async {
                let client = match self.plan.topology {
                    Some(topology) => {
                        ponos::simulation::open(&topology.url(false), Arc::new(self.net.dialer(number)))
                            .await?
                    }
                    None => Ponos::open(&self.memory).await?,
                };
                let scope = client.scope(SCOPE);
                Ok::<_, ponos::Error>((client, scope.pool("p").await?, scope.map("steps").await?))
            };
            match opened.await {
                Ok(opened) => return opened,
                Err(_) => sleep(SECOND).await,
            }
        }
    }

    async fn start(&self, number: usize, points: &mpsc::UnboundedSender<(usize, usize)>) -> (Worker, Ponos) {
        let (client, pool, steps) = self.open(number).await;
        let points = points.clone();
        let at_point = Arc::new(move |point| _ = points.send((number, point)));
        let is_new = !self.plan.deploys.is_empty() && number.is_multiple_of(2);
        let program = Program { seen: self.seen.clone(), steps, is_new, at_point };
        let handlers = Handlers::new().on("program", move |job| program.clone().run(job));
        let options = WorkOptions::default()
            .concurrency(if self.plan.seed.is_multiple_of(2) { 64 } else { 2 })
            .grace(SECOND);
        loop {
            match pool.work_with(handlers.clone(), options.clone()).await {
                Ok(worker) => return (worker, client),
                Err(_) => sleep(SECOND).await,
            }
        }
    }

    /// Keeps two processes running, and ends them at the points of the plan.
    async fn supervise(&self) {
        let (sender, mut points) = mpsc::unbounded_channel();
        let mut processes = BTreeMap::new();
        let mut numbers = 1..PROCESSES;
        loop {
            while processes.len() < 2 {
                let number = numbers.next().unwrap();
                processes.insert(number, self.start(number, &sender).await);
            }
            let (number, point) = points.recv().await.unwrap();
            if let Some(delay) = self.plan.kills.get(&point) {
                sleep(Duration::from_millis(*delay)).await;
                self.net.kill(number);
                processes.remove(&number);
            } else if self.plan.deploys.contains(&point)
                && let Some((worker, _client)) = processes.remove(&number)
            {
                worker.close().await;
            }
        }
    }

    /// Sends each signal that a handler wants: before its wait, while it lingers, or when it is suspended.
    async fn send_signals(&self, pool: &Pool) {
        let (mut chance, mut sent) = (Chance::new(self.plan.seed), BTreeSet::new());
        loop {
            sleep(Duration::from_millis(*chance.pick(&[1, 20, 1_010, 3_000]))).await;
            let wanted = std::mem::take(&mut self.seen.lock().wanted);
            for (id, name) in wanted.into_iter().filter(|signal| sent.insert(signal.clone())) {
                let mut is_repeat = false;
                while let Err(error) = pool.task(&id).unwrap().signal(&name, name.clone()).await {
                    if error.kind() == ErrorKind::Conflict {
                        assert!(is_repeat, "{error}");
                        break;
                    }
                    is_repeat = true;
                    sleep(SECOND).await;
                }
            }
        }
    }

    async fn result(&self, task: &Task) -> Bytes {
        loop {
            match timeout(900 * SECOND, task.result()).await {
                Ok(Ok(result)) => return result,
                Ok(Err(error)) if matches!(error.kind(), ErrorKind::Timeout | ErrorKind::Unavailable) => {
                    sleep(SECOND).await;
                }
                Ok(Err(error)) => panic!("{error}\n{:?}", self.plan),
                Err(_) => panic!(
                    "it never ends: {:?}\n{:?}\n{:?}",
                    task.why().await,
                    task.checkpoints().await,
                    self.plan
                ),
            }
        }
    }

    async fn play(&self) -> Results {
        let (_client, pool, steps) = self.open(0).await;
        let mut tasks = Vec::new();
        for number in 0..self.plan.programs {
            let payload = format!("{} 2 {}", 1_000 * self.plan.seed + 10 * number, number % 2);
            tasks.push(pool.enqueue("program", payload).await.unwrap());
        }
        let tasks = tokio::select! {
            biased;
            tasks = join_all(tasks.iter().map(|task| self.result(task))) => tasks,
            () = self.supervise() => unreachable!(),
            () = self.send_signals(&pool) => unreachable!(),
        };
        while steps.sync().await.is_err() {
            sleep(SECOND).await;
        }
        let steps = steps.snapshot();
        let twice: Vec<_> = steps.iter().filter(|(_, entry)| entry.value != "1").collect();
        assert!(twice.is_empty(), "{twice:?}\n{:?}", self.plan);
        assert_eq!(self.seen.lock().faults, [""; 0], "{:?}", self.plan);
        Results { tasks, steps: steps.iter().map(|(name, _)| name.to_string()).collect() }
    }
}

impl Plan {
    /// The results, and how many points the handlers have passed.
    fn run(&self) -> (Results, usize) {
        let topology = self.topology.unwrap_or(Topology::Single);
        stage_on(topology, self.seed, PROCESSES, &self.faults, async |net| {
            let memory =
                format!("memory://durable-{:x}", ponos::model::hash::stable(format!("{self:?}").as_bytes()));
            let world = World { plan: self.clone(), net, seen: Arc::default(), memory };
            let results = world.play().await;
            (results, world.seen.lock().points)
        })
    }

    fn with_random_faults(&self, topology: Option<Topology>, points: usize) -> Self {
        let mut chance = Chance::new(self.seed);
        let mut point = || 1 + chance.below(points as u64) as usize;
        let kills = (0..4).map(|delay| (point(), delay)).collect();
        let deploys = (0..4).map(|_| point()).collect();
        let mut faults = Vec::new();
        for round in 0..4 {
            let at = 1_000 + 12_000 * round + chance.below(3_000);
            let client = chance.between(1, 4) as usize;
            let fault = match chance.below(4) {
                0 => Fault::Silence(client, Which::All, 8_000),
                1 => Fault::Freeze(chance.between(500, 7_000)),
                2 if topology != Some(Topology::Single) => {
                    Fault::Failover(Failover { key: SCOPE, cause: Cause::Kill, takes: 2_000, loses: false })
                }
                _ => Fault::Cut(client, Which::All),
            };
            faults.extend(topology.map(|_| (at, fault)));
        }
        Self { topology, kills, deploys, faults, ..self.clone() }
    }
}

#[test]
fn random_programs_end_as_without_faults_under_kills_pauses_failovers_and_deploys() {
    let seeds = std::env::var("PONOS_DURABLE_SEEDS").map_or(6, |seeds| seeds.parse().unwrap());
    for seed in 0..seeds {
        let calm = Plan { seed, programs: 4, ..Plan::default() };
        let (expected, points) = calm.run();
        let on_redis = [Topology::Single, Topology::Sentinel, Topology::Cluster][seed as usize % 3];
        for topology in [None, Some(on_redis)] {
            let plan = calm.with_random_faults(topology, points);
            assert_eq!(plan.run().0, expected, "{plan:?}");
        }
    }
}

#[test]
fn a_program_ends_as_without_faults_if_its_worker_is_killed_at_any_write() {
    let seeds = std::env::var("PONOS_DURABLE_SEEDS").map_or(2, |seeds| seeds.parse::<u64>().unwrap() / 20);
    let mut kills = 0;
    for seed in 0..seeds {
        let calm = Plan { seed, programs: 1, ..Plan::default() };
        let (expected, points) = calm.run();
        for (point, topology) in
            (1..=points).flat_map(|point| [(point, None), (point, Some(Topology::Single))])
        {
            let plan = Plan { topology, kills: [(point, point as u64 % 2)].into(), ..calm.clone() };
            assert_eq!(plan.run().0, expected, "{plan:?}");
            kills += 1;
        }
    }
    assert!(kills >= 40, "the programs are long enough: {kills}");
}

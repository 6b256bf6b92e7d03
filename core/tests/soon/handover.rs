//! Workers that come and go in order: how soon others have what they had, and how much moves.
#![allow(
    clippy::disallowed_methods,
    clippy::print_stdout,
    reason = "tests have a clock of their own, and say what they measure"
)]

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use ponos::model::pool::worker::assign::slot_of;
use ponos::pool::{BatchOptions, Handlers, Job, Pool, Resident, TaskOptions, Worker};
use ponos::{Error, Ponos, Result};
use ponos_test_support::{RedisServer, real_time_bound, until};

const RESIDENTS: usize = 300;

/// Which worker has started each key last, and when.
type Starts = Arc<Mutex<BTreeMap<String, (usize, Instant)>>>;

/// The residents that run now, by their keys.
#[derive(Default)]
struct Running {
    keys: BTreeSet<String>,
    /// Those that two workers had at once.
    twice: Vec<String>,
}

/// Says that a resident runs, until this is dropped.
struct Runs(Arc<Mutex<Running>>, String);

impl Runs {
    fn begin(running: &Arc<Mutex<Running>>, job: &Job) -> Self {
        let key = job.key().unwrap_or_default().to_owned();
        let state = &mut *running.lock();
        if !state.keys.insert(key.clone()) {
            state.twice.push(key.clone());
        }
        Self(running.clone(), key)
    }
}

impl Drop for Runs {
    fn drop(&mut self) {
        self.0.lock().keys.remove(&self.1);
    }
}

/// Workers of one pool.
struct Team {
    starts: Starts,
    running: Arc<Mutex<Running>>,
    pools: Vec<Pool>,
    workers: Vec<Worker>,
}

impl Team {
    async fn start(server: &RedisServer, workers: usize) -> Result<Self> {
        let mut team = Self {
            starts: Starts::default(),
            running: Arc::default(),
            pools: Vec::new(),
            workers: Vec::new(),
        };
        for _ in 0..workers {
            team.join(server).await?;
        }
        team.settle().await?;
        Ok(team)
    }

    /// One more worker, with a client of its own.
    async fn join(&mut self, server: &RedisServer) -> Result<()> {
        self.pools.push(Ponos::open(&server.url()).await?.pool("p").await?);
        self.workers.push(self.work(self.workers.len()).await?);
        Ok(())
    }

    /// A worker for tasks that end at once, and for residents that do nothing until they are stopped.
    async fn work(&self, number: usize) -> Result<Worker> {
        let note = move |starts: &Starts, job: &Job| {
            let key = job.key().unwrap_or_default().to_owned();
            starts.lock().insert(key, (number, Instant::now()));
        };
        let (tasks, residents, running) = (self.starts.clone(), self.starts.clone(), self.running.clone());
        let short = move |job: Job| {
            note(&tasks, &job);
            async { Ok::<_, Error>(()) }
        };
        let stay = move |mut resident: Resident| {
            note(&residents, resident.job());
            let runs = Runs::begin(&running, resident.job());
            async move {
                let _runs = runs;
                while let Some(turn) = resident.turn().await {
                    resident.done(turn).await?;
                }
                Ok::<_, Error>(())
            }
        };
        let slow = async |_: Job| {
            tokio::time::sleep(Duration::from_secs(1)).await;
            Ok::<_, Error>(())
        };
        self.pools[number]
            .work(Handlers::new().on("slow", slow).on("short", short).resident("stay", stay))
            .await
    }

    /// How many slots each worker has, by the worker's id.
    async fn slots(&self) -> Result<BTreeMap<u64, usize>> {
        Ok(self.pools[0].workers().await?.iter().map(|worker| (worker.id, worker.slots)).collect())
    }

    /// Waits until all workers have their share, and nothing moves any more.
    async fn settle(&self) -> Result<()> {
        let share = 1_024 / self.workers.len() / 2;
        until("all have their share", async || {
            let (before, starts) = (self.slots().await?, self.starts.lock().clone());
            tokio::time::sleep(Duration::from_millis(200)).await;
            let is_quiet = before == self.slots().await? && starts == *self.starts.lock();
            let is_complete = before.values().sum::<usize>() == 1_024 && before.len() == self.workers.len();
            Ok::<_, Error>(is_quiet && is_complete && before.values().all(|slots| *slots > share))
        })
        .await
    }

    /// The keys that the first worker has started last.
    fn firsts(&self) -> Vec<String> {
        let starts = self.starts.lock();
        starts.iter().filter(|(_, (worker, _))| *worker == 0).map(|(key, _)| key.clone()).collect()
    }

    /// Closes the first worker, and gives how soon these keys have started again, of which some may have been asked for since a moment
    /// before; then there is another one in its place.
    async fn replace(&mut self, keys: &[String], asked: Instant) -> Result<Vec<Duration>> {
        let closed = Instant::now();
        self.workers[0].close().await;
        let again = async || Ok::<_, Error>(keys.iter().all(|key| self.starts.lock()[key].1 > asked));
        until("all have started again", again).await?;
        let gaps =
            keys.iter().map(|key| self.starts.lock()[key].1.saturating_duration_since(closed)).collect();
        self.workers[0] = self.work(0).await?;
        self.settle().await?;
        Ok(gaps)
    }
}

/// The median and the longest time.
fn tell(what: &str, mut gaps: Vec<Duration>) {
    gaps.sort_unstable();
    let (half, last) = (gaps[gaps.len() / 2], gaps[gaps.len() - 1]);
    println!(
        "{} {what} started again {half:.1?} (median) and {last:.1?} (last) after their worker was closed",
        gaps.len()
    );
    real_time_bound(half, Duration::from_millis(50));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make test-full: it has a bound in real time"]
async fn what_a_worker_had_that_closes_starts_elsewhere_at_once() -> Result<()> {
    let server = RedisServer::start();
    let mut team = Team::start(&server, 3).await?;
    let pool = team.pools[1].clone();
    let (mut tasks, mut residents) = (Vec::new(), Vec::new());
    // It has nothing to do, and its keys are asked for while it closes.
    for number in 0..RESIDENTS {
        pool.enqueue_with("short", "", TaskOptions::default().key(number.to_string()))
            .await?
            .result()
            .await?;
    }
    for _ in 0..5 {
        let (theirs, now) = (team.firsts(), Instant::now());
        let ask = |key: &String| {
            let (pool, options) = (pool.clone(), TaskOptions::default().key(key));
            tokio::spawn(async move { pool.enqueue_with("short", "", options).await })
        };
        let asked: Vec<_> = theirs.iter().map(ask).collect();
        tasks.extend(team.replace(&theirs, now).await?);
        for asked in asked {
            asked.await.expect("it does not panic")?;
        }
    }
    tell("tasks", tasks);
    for number in 0..RESIDENTS {
        pool.dispatch("stay", &format!("stay {number}"), "").await?;
    }
    team.settle().await?;
    for _ in 0..5 {
        let theirs: Vec<String> = team.firsts().into_iter().filter(|key| key.starts_with("stay")).collect();
        residents.extend(team.replace(&theirs, Instant::now()).await?);
    }
    tell("residents", residents);
    Ok(())
}

/// One key in each slot.
fn keys() -> Vec<String> {
    let mut slots = BTreeMap::new();
    for key in (0..).map(|number| format!("stay {number}")) {
        slots.entry(slot_of(&key, &(0..1_024))).or_insert(key);
        if slots.len() == 1_024 {
            break;
        }
    }
    slots.into_values().collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make test-full: it has a bound in real time"]
async fn little_moves_when_a_tenth_worker_comes_and_when_the_oldest_goes() -> Result<()> {
    let server = RedisServer::start();
    let mut team = Team::start(&server, 9).await?;
    for key in keys() {
        team.pools[0].dispatch("stay", &key, "").await?;
    }
    let all_run = async |team: &Team| {
        until("all run", async || Ok::<_, Error>(team.running.lock().keys.len() == 1_024)).await
    };
    all_run(&team).await?;
    let moved = |before: &BTreeMap<String, (usize, Instant)>, team: &Team| {
        let starts = team.starts.lock();
        before.iter().filter(|(key, (worker, _))| starts[*key].0 != *worker).count()
    };
    let before = team.starts.lock().clone();
    let under_way = team.pools[0].enqueue_many("slow", [""; 100], BatchOptions::default()).await?;
    team.join(&server).await?;
    for task in under_way.tasks {
        task.result().await?;
        assert_eq!(task.info().await?.starts, 1, "a task that is under way finishes where it is");
    }
    team.settle().await?;
    all_run(&team).await?;
    let came = moved(&before, &team);
    let before = team.starts.lock().clone();
    team.workers.remove(0).close().await;
    team.settle().await?;
    all_run(&team).await?;
    let went = moved(&before, &team);
    println!("of 1,024 residents {came} moved when the tenth worker came, and {went} when the oldest went");
    assert!(team.running.lock().twice.is_empty(), "{:?}", team.running.lock().twice);
    // Ids are random, and rarely none is found with which the oldest has at most 122: `pool/worker/assign_tests.rs` has that bound.
    assert!((1..=112).contains(&came) && (1..=135).contains(&went), "{came}, {went}");
    Ok(())
}

//! A pool with parts on a simulated Cluster.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

mod faults;
#[path = "../../../core/tests/topology/random_controls.rs"]
mod random_controls;
mod recovery;
mod shares;

use std::convert::Infallible;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ponos::pool::{Handlers, Job, Limit, PoolOptions, WorkOptions, Worker};
use ponos::{Ponos, Pool};
use ponos_model::parts::{Part, index_of};
use ponos_sim::net::Net;
use ponos_sim::topology::Topology::Cluster;
use tokio::time::{Instant, sleep};

const POOL_NAME: &str = "jobs";
const PART_COUNT: usize = 6;
const ALL_KINDS: [&str; 5] = ["plain", "keyed", "single", "few", "paced"];

const fn ms(ms: u64) -> Duration {
    Duration::from_millis(ms)
}

fn scope_of(index: usize) -> &'static str {
    Part { index, count: PART_COUNT }.scope(POOL_NAME).leak()
}

fn tenants_in(part: usize) -> impl Iterator<Item = String> {
    (0..u32::MAX)
        .map(|number| format!("tenant-{number}"))
        .filter(move |name| index_of(name.as_bytes(), PART_COUNT) == part)
}

fn in_part(pool: &Pool, part: usize) -> Pool {
    pool.for_tenant(&tenants_in(part).next().unwrap())
}

fn running(most: u64) -> Limit {
    Limit { running: Some(most), ..Limit::default() }
}

async fn connect(net: &Net, client: usize) -> Ponos {
    ponos::simulation::open(&Cluster.url(true), Arc::new(net.dialer(client))).await.unwrap()
}

async fn open(net: &Net, client: usize, parts: usize) -> (Ponos, Pool) {
    let client = connect(net, client).await;
    let pool = client.pool_with(POOL_NAME, PoolOptions::default().parts(parts)).await.unwrap();
    (client, pool)
}

#[derive(Clone, Debug)]
struct Run {
    id: String,
    kind: String,
    tenant: String,
    key: Option<String>,
    worker: usize,
    began: Instant,
    ended: Option<Instant>,
    has_returned: bool,
}

/// All runs, in the order of their starts.
#[derive(Clone, Default)]
struct Runs(Arc<Mutex<Vec<Run>>>);

/// Notes the end of a handler, also of one that is stopped.
struct Running(Runs, usize);

impl Drop for Running {
    fn drop(&mut self) {
        self.0.0.lock().unwrap()[self.1].ended = Some(Instant::now());
    }
}

impl Runs {
    /// Starts a worker whose tasks take as many milliseconds as their payloads say.
    async fn work(&self, pool: &Pool, worker: usize, concurrency: usize) -> Worker {
        let runs = self.clone();
        let handler = move |job: Job| {
            let running = runs.begin(&job, worker);
            async move {
                let running = running;
                sleep(ms(String::from_utf8_lossy(job.payload()).parse().unwrap())).await;
                running.0.0.lock().unwrap()[running.1].has_returned = true;
                Ok::<_, Infallible>(())
            }
        };
        let handlers = ALL_KINDS.iter().fold(Handlers::new(), |all, kind| all.on(kind, handler.clone()));
        pool.work_with(handlers, WorkOptions::default().concurrency(concurrency)).await.unwrap()
    }

    fn begin(&self, job: &Job, worker: usize) -> Running {
        let mut runs = self.0.lock().unwrap();
        runs.push(Run {
            id: job.id(),
            kind: job.kind().to_owned(),
            tenant: job.tenant().to_owned(),
            key: job.key().map(str::to_owned),
            worker,
            began: Instant::now(),
            ended: None,
            has_returned: false,
        });
        Running(self.clone(), runs.len() - 1)
    }

    fn matching(&self, is_wanted: impl Fn(&Run) -> bool) -> Vec<Run> {
        self.0.lock().unwrap().iter().filter(|run| is_wanted(run)).cloned().collect()
    }

    fn most_at_once(&self, is_wanted: impl Fn(&Run) -> bool) -> usize {
        let mut open = Vec::new();
        let counts = self.matching(is_wanted).into_iter().map(|run| {
            open.retain(|ended: &Option<Instant>| ended.is_none_or(|ended| ended > run.began));
            open.push(run.ended);
            open.len()
        });
        counts.max().unwrap_or(0)
    }

    fn by_part(&self, is_wanted: impl Fn(&Run) -> bool) -> [usize; PART_COUNT] {
        let mut counts = [0; PART_COUNT];
        self.matching(is_wanted)
            .iter()
            .for_each(|run| counts[index_of(run.tenant.as_bytes(), PART_COUNT)] += 1);
        counts
    }
}

async fn fill(pool: &Pool, kind: &str, tasks: usize, task_ms: u64) {
    pool.enqueue_many(kind, vec![task_ms.to_string(); tasks], Default::default()).await.unwrap();
}

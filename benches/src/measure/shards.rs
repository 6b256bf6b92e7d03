//! The large application as one pool with parts, on a real Cluster.
//!
//! A machine with few cores cannot run many servers at full speed. So capacity is measured twice: as the processor time of the
//! busiest shard for each task of the whole pool, and by the clock while each server is held to a small share of a core.

use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use ponos::pool::{Handlers, Job, Pool, PoolOptions};
use ponos::{Ponos, Result};
use ponos_test_support::{Cluster, RedisServer, Spent};
use serde_json::json;
use tokio::sync::mpsc;

use super::application::{Application, LARGE_APPLICATION};
use crate::sample::Sample;

const NODE_TIMEOUT_MS: u32 = 60_000;

/// The share of a core that a throttled server gets, and the most unused time that it can save up.
const CORE_SHARE: f64 = 0.1;
const MAX_SAVED_SECONDS: f64 = 0.01;
const THROTTLE_PERIOD: Duration = Duration::from_millis(2);
const THROTTLED_TASKS: usize = 8_000;

const IDLE_WORKERS: usize = 10;
const IDLE_TASKS: usize = 1_000;
const IDLE_SECONDS: usize = 5;

/// All layouts. The callers grow with the shards, as the load of an application that needs them does.
///
/// # Errors
/// Those of the calls.
pub async fn all() -> Result<Vec<Sample>> {
    let skewed = Application { is_skewed: true, ..LARGE_APPLICATION };
    let mut samples = Vec::new();
    for (shards, parts) in [(1, 16), (1, 1), (4, 4), (4, 8), (8, 8)] {
        samples.push(Layout::start(shards, parts).await?.cost("busiest", LARGE_APPLICATION).await?);
    }
    for (shards, parts) in [(1, 1), (4, 4)] {
        samples.push(Layout::start(shards, parts).await?.cost("skewed", skewed).await?);
        samples.push(Layout::start(shards, parts).await?.throttled_rate().await?);
        samples.extend(Layout::start(shards, parts).await?.idle().await?);
    }
    Ok(samples)
}

struct Layout {
    cluster: Cluster,
    client: Ponos,
    pool: Pool,
    parts: usize,
}

impl Layout {
    async fn start(shards: usize, parts: usize) -> Result<Self> {
        let cluster = Cluster::with_shards(shards, 0, NODE_TIMEOUT_MS);
        let client = Ponos::open(&cluster.url()).await?;
        let pool = client.pool_with("application", PoolOptions::default().parts(parts)).await?;
        Ok(Self { cluster, client, pool, parts })
    }

    fn sample(&self, bench: &str) -> Sample {
        Sample::new(bench, &[("shards", json!(self.cluster.nodes.len())), ("parts", json!(self.parts))])
    }

    fn scaled(&self, application: Application) -> Application {
        Application { callers: application.callers * self.cluster.nodes.len(), ..application }
    }

    fn script_calls(&self) -> u64 {
        self.cluster
            .nodes
            .iter()
            .flat_map(RedisServer::calls)
            .filter(|(name, _)| name == "evalsha" || name == "fcall")
            .map(|(_, calls)| calls)
            .sum()
    }

    /// The time of the busiest shard for a task, the capacity that follows from it, and the script calls for 1,000 tasks.
    async fn cost(self, bench: &str, application: Application) -> Result<Sample> {
        application.limit(&self.pool).await?;
        let nodes = &self.cluster.nodes;
        let calls_before = self.script_calls();
        let before: Vec<_> = nodes.iter().map(Spent::now).collect();
        self.scaled(application).add_and_run(&self.pool).await?;
        let micros: Vec<_> = before
            .iter()
            .zip(nodes)
            .map(|(spent, node)| spent.each(node, application.tasks).cpu_us)
            .collect();
        let busiest = micros.iter().copied().fold(0.0, f64::max);
        let calls = self.script_calls() - calls_before;
        self.client.close().await;
        Ok(Sample {
            ns_per_op: Some(busiest * 1e3),
            ops_per_s: Some(1e6 / busiest),
            count: Some(calls as f64 * 1e3 / application.tasks as f64),
            ..self.sample(bench)
        })
    }

    async fn throttled_rate(self) -> Result<Sample> {
        let application = self.scaled(Application { tasks: THROTTLED_TASKS, ..LARGE_APPLICATION });
        application.limit(&self.pool).await?;
        let has_ended = AtomicBool::new(false);
        let began = Instant::now();
        tokio::task::block_in_place(|| {
            std::thread::scope(|threads| {
                for node in &self.cluster.nodes {
                    threads.spawn(|| throttle(node, &has_ended));
                }
                let outcome = tokio::runtime::Handle::current().block_on(application.add_and_run(&self.pool));
                has_ended.store(true, Ordering::Relaxed);
                outcome
            })
        })?;
        let rate = application.tasks as f64 / began.elapsed().as_secs_f64();
        self.client.close().await;
        Ok(Sample { ops_per_s: Some(rate), ..self.sample("throttled") })
    }

    /// The wait of a lone task; and the commands of one idle worker in a second.
    async fn idle(self) -> Result<[Sample; 2]> {
        let (started, mut starts) = mpsc::channel(1);
        let handlers = Handlers::new().on("note", move |_: Job| {
            started.try_send(Instant::now()).expect("one task runs at a time");
            async { Ok::<_, Infallible>(()) }
        });
        let mut workers = Vec::new();
        for _ in 0..IDLE_WORKERS {
            workers.push(self.pool.work(handlers.clone()).await?);
        }
        let mut waits = Vec::new();
        for task in 0..IDLE_TASKS {
            tokio::time::sleep(Duration::from_millis(3)).await;
            let began = Instant::now();
            self.pool.for_tenant(&format!("tenant-{task}")).enqueue("note", "").await?;
            waits.extend(starts.recv().await.map(|start| (start - began).as_nanos() as u64));
        }
        let idle_time = Duration::from_secs(IDLE_SECONDS as u64);
        // Workers first report their last tasks.
        tokio::time::sleep(idle_time).await;
        let nodes = &self.cluster.nodes;
        let before: Vec<_> = nodes.iter().map(Spent::now).collect();
        tokio::time::sleep(idle_time).await;
        let costs: Vec<_> = before
            .iter()
            .zip(nodes)
            .map(|(spent, node)| spent.each(node, IDLE_WORKERS * IDLE_SECONDS))
            .collect();
        self.client.close().await;
        let traffic = Sample {
            count: Some(costs.iter().map(|cost| cost.commands).sum()),
            ..self.sample("idle_commands")
        };
        Ok([self.sample("idle_wait").latencies(waits), traffic])
    }
}

/// Stops a server whenever it has used up its share, as the quota of a container does.
fn throttle(server: &RedisServer, has_ended: &AtomicBool) {
    let file = format!("/proc/{}/schedstat", server.info("server", "process_id"));
    let used_seconds = || {
        let numbers = std::fs::read_to_string(&file).expect("Linux counts the time of a process");
        numbers.split(' ').next().and_then(|nanos| nanos.parse::<f64>().ok()).expect("a number") / 1e9
    };
    let mut allowed_seconds = used_seconds();
    let mut last = Instant::now();
    let mut is_stopped = false;
    while !has_ended.load(Ordering::Relaxed) {
        std::thread::sleep(THROTTLE_PERIOD);
        let passed = std::mem::replace(&mut last, Instant::now()).elapsed();
        let used = used_seconds();
        allowed_seconds = (allowed_seconds + CORE_SHARE * passed.as_secs_f64()).min(used + MAX_SAVED_SECONDS);
        if is_stopped != (used > allowed_seconds) {
            is_stopped = !is_stopped;
            if is_stopped { server.pause() } else { server.resume() }
        }
    }
    server.resume();
}

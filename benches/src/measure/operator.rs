//! Benchmarks of the dashboard's latency on a large pool and on many pools.

use std::time::{Duration, Instant};

use ponos::pool::{BatchOptions, Handlers, Job, Pool, TaskFilter, TaskOptions, TaskState, WorkOptions};
use ponos::{MetricsOptions, Ponos, Result};
use ponos_test_support::RedisServer;
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use crate::sample::Sample;

const OF_POOL: &str = "scope=big&name=big";

/// The first argument with which this program is the command `ponos doctor`.
pub const DOCTOR: &str = "doctor";

fn in_ms(bench: &str, time: Duration) -> Sample {
    Sample { ms: Some(time.as_secs_f64() * 1e3), ..Sample::new(bench, &[]) }
}

/// 1,000,000 tasks of 10 kinds and 5 tenants. Those of one kind are dead, each with a stack of 1 KB.
async fn fill(pool: &Pool) -> Result<()> {
    for batch in 0..1_000 {
        let options = TaskOptions::default().tenant(format!("tenant {}", batch / 200)).retries(0);
        pool.enqueue_many(
            &format!("kind{}", batch % 10),
            vec![vec![b't'; 100]; 1_000],
            BatchOptions::default().task(options),
        )
        .await?;
    }
    let fail = async |_: Job| Err::<(), _>(format!("refused{}", "\n  at send (mail.js)".repeat(50)));
    let mut options = WorkOptions::default();
    options.keep_dead = 100_000;
    let worker = pool.work_with(Handlers::new().on("kind0", fail), options).await?;
    while pool.info().await?.kinds[0].dead_total < 100_000 {
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    worker.close().await;
    Ok(())
}

/// How long the dashboard takes to answer what one of its pages asks.
async fn request(url: &str, path: &str) -> std::io::Result<Duration> {
    let (began, mut answer) = (Instant::now(), String::new());
    let mut socket = tokio::net::TcpStream::connect(url.split('/').nth(2).unwrap_or_default()).await?;
    let head =
        format!("GET /api/{path} HTTP/1.1\r\nHost: localhost\r\nX-Ponos: 1\r\nConnection: close\r\n\r\n");
    socket.write_all(head.as_bytes()).await?;
    socket.read_to_string(&mut answer).await?;
    if answer.starts_with("HTTP/1.1 200") { Ok(began.elapsed()) } else { Err(std::io::Error::other(answer)) }
}

/// The longest command since the last call, by the server's slow log.
fn longest_call(server: &RedisServer, bench: &str) -> Sample {
    let log = server.run("SLOWLOG GET -1");
    server.run("SLOWLOG RESET");
    // An entry has six parts, of which the third is its duration.
    let durations =
        log.split("*6\r\n:").skip(1).filter_map(|entry| entry.lines().nth(2)?[1..].parse::<f64>().ok());
    Sample { count: durations.reduce(f64::max), ..Sample::new(bench, &[]) }
}

/// The pages of the dashboard, a scrape, a search and a bulk retry.
///
/// # Errors
/// Those of the calls.
pub async fn large_pool() -> Result<Vec<Sample>> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let (pool, mut samples) = (client.pool("big").await?, Vec::new());
    fill(&pool).await?;
    server.run("CONFIG SET slowlog-log-slower-than 300 slowlog-max-len 100000");
    server.run("SLOWLOG RESET");
    let dashboard = ponos_cli::dashboard(&client, ponos_cli::DashboardOptions::default().listen("0")).await?;
    for (bench, path) in [
        ("overview", "overview".to_owned()),
        ("kinds", format!("pool/kinds?{OF_POOL}")),
        ("dead_page", format!("pool/tasks?{OF_POOL}&state=dead")),
        ("queued_page", format!("pool/tasks?{OF_POOL}&state=queued&kind=kind1")),
        ("search_step", format!("pool/tasks?{OF_POOL}&state=dead&error=timeout")),
    ] {
        let time = request(dashboard.url(), &path).await;
        samples.push(in_ms(bench, time.map_err(|error| ponos::Error::internal(error.to_string()))?));
    }
    let (began, mut options) = (Instant::now(), MetricsOptions::default());
    options.server = true;
    client.metrics(options).await?;
    samples.push(in_ms("scrape", began.elapsed()));
    let (began, mut dead) = (Instant::now(), TaskFilter::default().state(TaskState::Dead));
    pool.find(&dead.clone().error("timeout"), 50).await?;
    samples.extend([in_ms("search", began.elapsed()), longest_call(&server, "longest_read")]);
    dead.scan = Some(10_000);
    pool.resume_where(&dead, false).await?;
    samples.push(longest_call(&server, "longest_retry"));
    client.close().await;
    Ok(samples)
}

/// 5,000 tasks of 5 kinds and 5 tenants. In every tenth pool, those of one kind are dead.
async fn fill_one_of_many(pool: &Pool, number: usize, priorities: u8) -> Result<()> {
    for batch in 0..50 {
        let options = TaskOptions::default().tenant(format!("tenant {}", batch / 10)).retries(0);
        let options = BatchOptions::default().task(options.priority(batch / 5 % priorities));
        pool.enqueue_many(&format!("kind{}", batch % 5), vec![vec![b't'; 100]; 100], options).await?;
    }
    if number.is_multiple_of(10) {
        let worker = pool.work(Handlers::new().on("kind0", async |_: Job| Err::<(), _>("refused"))).await?;
        while pool.info().await?.kinds[0].dead_total < 1_000 {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        worker.close().await;
    }
    Ok(())
}

/// How long `ponos doctor` takes, from the start of its process to its end.
fn doctor(url: &str) -> std::io::Result<Duration> {
    let began = Instant::now();
    let output =
        std::process::Command::new(std::env::current_exe()?).args([DOCTOR, "--url", url]).output()?;
    let has_examined = output.stdout.starts_with(b"critical  no_worker");
    if has_examined { Ok(began.elapsed()) } else { Err(std::io::Error::other(format!("{output:?}"))) }
}

/// The overview and the doctor, with 1,000,000 tasks in 200 pools.
///
/// # Errors
/// Those of the calls.
pub async fn many_pools(priorities: u8) -> Result<Vec<Sample>> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    for number in 0..200 {
        fill_one_of_many(&client.pool(&format!("pool{number}")).await?, number, priorities).await?;
    }
    client.close().await;
    server.run("CONFIG SET slowlog-log-slower-than 100 slowlog-max-len 100000");
    server.run("SLOWLOG RESET");
    let internal = |error: std::io::Error| ponos::Error::internal(error.to_string());
    let client = Ponos::open(&server.url()).await?;
    let dashboard = ponos_cli::dashboard(&client, ponos_cli::DashboardOptions::default().listen("0")).await?;
    let overview = request(dashboard.url(), "overview").await.map_err(internal)?;
    client.close().await;
    let doctor = doctor(&server.url()).map_err(internal)?;
    Ok(vec![
        in_ms(&format!("overview_{priorities}"), overview),
        in_ms(&format!("doctor_{priorities}"), doctor),
        longest_call(&server, &format!("longest_{priorities}")),
    ])
}

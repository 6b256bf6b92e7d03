//! `make bench`: runs every program of the comparison several times, each on a server of its own, and writes medians
//! and ratios to benches/results. Arguments: `maps`, `streams`, `pools`, `queues`, `durable`, `sqlite`, `postgres`, `rings`, `apps`, `calls`, `jvm`, `servers`, `shards` or `operator` for one of them, the number of rounds (default 5);
//! `tables` runs nothing and makes the tables again of what was measured last; `rust`, `python`, `node` or `go` measures only that package.
#![allow(clippy::print_stdout, clippy::disallowed_methods, reason = "a program with a clock prints")]

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;

use ponos_benches::measure::{
    apps, failover, operator, overhead, pool, read, redis, remote, ring, shards, sidecar, stream, tenants,
    topology,
};
use ponos_benches::peers;
use ponos_benches::results::Results;
use ponos_benches::sample::Sample;
use ponos_benches::steal::{STEAL, Ticks};
use ponos_benches::work::{Plan, Work};
use ponos_test_support::RedisServer;

/// What it allocates on one thread is mostly freed on another, as in most servers: the allocator of glibc is slow at that.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    if matches!(std::env::args().nth(1).as_deref(), Some(sidecar::SERVE | operator::DOCTOR)) {
        return ponos_cli::run(std::env::args_os().skip(1), &[]).into();
    }
    in_runtime()
}

#[tokio::main]
async fn in_runtime() -> ExitCode {
    if let [_, peer, url, echoed] = &std::env::args().collect::<Vec<_>>()[..]
        && peer == apps::PEER
    {
        apps::serve(url, echoed).await.expect("a ring on this machine works");
        return ExitCode::SUCCESS;
    }
    if std::env::args().nth(1).as_deref() == Some(ring::OVERHEAD) {
        println!("{}", ring::overhead().await.expect("a ring on this machine works"));
        return ExitCode::SUCCESS;
    }
    if let [_, peer, url] = &std::env::args().collect::<Vec<_>>()[..]
        && peer == remote::PEER
    {
        remote::serve(url).await.expect("a ring on this machine works");
        return ExitCode::SUCCESS;
    }
    if let [_, hold, port] = &std::env::args().collect::<Vec<_>>()[..]
        && hold == failover::HOLD
    {
        failover::hold(port).await.expect("the server is there");
        return ExitCode::SUCCESS;
    }
    let done = match Plan::read(std::env::args().skip(1)) {
        Ok(plan) => measure(&plan).await,
        Err(error) => Err(error),
    };
    if let Err(error) = done {
        println!("bench: {error}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

async fn measure(plan: &Plan) -> Result<(), String> {
    let root = PathBuf::from(std::env::var("PONOS_ROOT").unwrap_or_else(|_| ".".to_owned()));
    for work in &plan.works {
        if plan.tables {
            match Results::read(&root, *work) {
                Ok((results, rounds)) => println!("{}", results.write(&root, rounds)?),
                Err(why) if plan.works.len() > 1 => println!("skipped {}: {why}", work.word()),
                Err(why) => return Err(why),
            }
            continue;
        }
        let mut results = Results::new(*work);
        for round in 1..=plan.rounds {
            println!("{}, round {round} of {}", work.word(), plan.rounds);
            let before = Ticks::now();
            run(&root, *work, plan, &mut results).await?;
            results.add(STEAL.0, before.and_then(Ticks::since).into_iter().collect());
        }
        if *work == Work::Pools && plan.only.is_none() {
            failovers(&root, plan.rounds, &mut results);
        }
        // A subset would replace the whole table.
        let is_subset = *work == Work::Apps && (plan.only.is_some() || !plan.apps.is_empty());
        println!(
            "{}",
            if is_subset { results.table(plan.rounds) } else { results.write(&root, plan.rounds)? }
        );
    }
    Ok(())
}

async fn run(root: &Path, work: Work, plan: &Plan, results: &mut Results) -> Result<(), String> {
    let only = plan.only.as_deref();
    if only.is_none_or(|only| only == "rust") {
        ours(work, plan, results).await?;
    }
    let is_meant = |name: &str| only.is_none_or(|only| name.strip_prefix("ponos ") == Some(only));
    for peer in peers::all(root, work, plan).into_iter().filter(|peer| is_meant(peer.name)) {
        match peer.run(root) {
            Ok(samples) => results.add(peer.name, samples),
            Err(why) => println!("skipped {}: {why}", peer.name),
        }
    }
    Ok(())
}

/// All rounds run side by side: they wait for up to two minutes, and need no processor meanwhile.
fn failovers(root: &Path, rounds: usize, results: &mut Results) {
    println!("pools, failover");
    let peers: Vec<_> = (0..rounds).flat_map(|_| peers::holders(root)).collect();
    std::thread::scope(|scope| {
        let running: Vec<_> =
            peers.iter().map(|peer| scope.spawn(|| failover::measure(peer, root))).collect();
        for (peer, running) in peers.iter().zip(running) {
            match running.join().expect("it does not panic") {
                Ok(sample) => results.add(peer.name, vec![sample]),
                Err(why) => println!("skipped {}: {why}", peer.name),
            }
        }
    });
}

/// What Rust programs measure.
async fn ours(work: Work, plan: &Plan, results: &mut Results) -> Result<(), String> {
    let fault = |error: ponos::Error| error.to_string();
    if work == Work::Maps {
        results.add("ponos rust", read::gets().await.map_err(fault)?);
    }
    // Callers are tasks, as in a program: the thread that waits for them all is not one of the runtime's own.
    let ours = match work {
        Work::Maps => tokio::spawn(maps()),
        Work::Streams => tokio::spawn(streams()),
        Work::Pools => tokio::spawn(pools()),
        Work::Queues | Work::Durable | Work::Sqlite | Work::Postgres | Work::Jvm => return Ok(()),
        Work::Rings => tokio::spawn(async { Ok(vec![("ponos rust", ring::all().await?)]) }),
        Work::Operator => tokio::spawn(async {
            let latencies = [
                operator::large_pool().await?,
                operator::many_pools(1).await?,
                operator::many_pools(2).await?,
            ];
            let costs = [overhead::metering().await?, overhead::history_and_logs().await?];
            Ok(vec![("ponos rust", [latencies.concat(), costs.concat()].concat())])
        }),
        Work::Apps => tokio::spawn(applications(plan.clone())),
        Work::Shards => tokio::spawn(async { Ok(vec![("ponos rust", shards::all().await?)]) }),
        Work::Calls => tokio::spawn(large()),
        Work::Servers => tokio::spawn(async { Ok(vec![("ponos rust", topology::all().await?)]) }),
    };
    let ours = ours.await.map_err(|error| error.to_string())?.map_err(fault)?;
    for (program, samples) in ours {
        results.add(program, samples);
    }
    Ok(())
}

/// What one of our programs measured.
type Measured = (&'static str, Vec<Sample>);

async fn maps() -> ponos::Result<Vec<Measured>> {
    // Every program gets a server that has seen nothing else.
    let server = Arc::new(RedisServer::start());
    let url = server.url();
    let mut samples = redis::sets(&url).await?;
    samples.push(redis::propagate(&url).await?);
    samples.extend(redis::joins(&server).await?);
    samples.push(redis::append(&url).await?);
    samples.push(redis::connections(&server).await?);
    Ok(vec![("ponos rust", samples)])
}

async fn streams() -> ponos::Result<Vec<Measured>> {
    let server = RedisServer::start();
    let redis = stream::all(&server.url()).await?;
    drop(server);
    let memory = stream::all("memory://bench-stream").await?;
    Ok(vec![("ponos rust", redis), ("ponos rust, memory", memory)])
}

async fn pools() -> ponos::Result<Vec<Measured>> {
    let mut samples = pool::all(&RedisServer::start()).await?;
    samples.extend(tenants::all(&RedisServer::start().url()).await?);
    Ok(vec![("ponos rust", samples)])
}

async fn applications(plan: Plan) -> ponos::Result<Vec<Measured>> {
    let mut measured = Vec::new();
    if plan.has("limiter") {
        measured.push(("ponos rust", apps::limiter().await?));
    }
    if plan.has("pubsub") {
        measured.push(("ponos rust", apps::pubsub().await?));
    }
    if plan.has("sidecar") {
        measured.push(("three sidecars", sidecar::sidecars(3).await?));
        measured.push(("one sidecar", sidecar::sidecars(1).await?));
        measured.push(("redis-server", sidecar::redis()?));
    }
    Ok(measured)
}

async fn large() -> ponos::Result<Vec<Measured>> {
    let server = RedisServer::start();
    Ok(vec![("ponos rust", vec![stream::publish(&server.url(), 64, 10_000).await?])])
}

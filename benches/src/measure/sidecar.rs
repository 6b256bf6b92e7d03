//! `GET` and `SET` by redis-benchmark: on one of three sidecars with one copy of each key, on a lone sidecar, and on redis-server.
//! `INCR` of one key: on one of three sidecars with three copies.

use std::env;
use std::process::{Child, Command, Stdio};

use ponos::ring::Ring;
use ponos::{Error, Result};
use ponos_test_support::{RedisServer, free_port};
use serde_json::json;

use super::callers::TIME;
use super::ring::{KEYS, ready, urls};
use crate::sample::Sample;

/// With this first argument, this program is the command `ponos`. So no second program has to be optimised.
pub const SERVE: &str = "serve";

/// What redis-benchmark sends.
#[derive(Clone, Copy)]
struct Load {
    test: &'static str,
    pipeline: usize,
    connections: usize,
    keys: usize,
}

const fn spread(test: &'static str, pipeline: usize) -> Load {
    Load { test, pipeline, connections: 64, keys: KEYS }
}

const SPREAD: [Load; 4] = [spread("set", 1), spread("get", 1), spread("set", 16), spread("get", 16)];
const ONE_KEY: Load = Load { test: "incr", pipeline: 1_000, connections: 1, keys: 1 };

struct Sidecar {
    child: Child,
    port: u16,
}

impl Sidecar {
    fn start(url: &str) -> Self {
        let program = env::var_os("PONOS_COMMAND").map_or_else(env::current_exe, |named| Ok(named.into()));
        let (mut command, port) = (Command::new(program.expect("this program has a file")), free_port());
        command.args([SERVE, url, "--http=off", "--probes=off", &format!("--resp={port}")]);
        Self { child: command.stdout(Stdio::null()).spawn().expect("it starts"), port }
    }
}

impl Drop for Sidecar {
    fn drop(&mut self) {
        drop(self.child.kill().and_then(|()| self.child.wait()));
    }
}

/// Measures one sidecar in a ring of `count`.
///
/// # Errors
/// If the ring does not start, or redis-benchmark gets an error.
pub async fn sidecars(count: usize) -> Result<Vec<Sample>> {
    let mut samples = measure(start_ring(count, 1).await?[0].port, &SPREAD)?;
    if count > 1 {
        samples.extend(measure(start_ring(count, count).await?[0].port, &[ONE_KEY])?);
    }
    Ok(samples)
}

async fn start_ring(count: usize, copies: usize) -> Result<Vec<Sidecar>> {
    let urls = urls(count, copies);
    let sidecars: Vec<Sidecar> = urls.iter().map(|url| Sidecar::start(url)).collect();
    let client = Ring::connect(urls[0].split('?').next().unwrap_or_default()).await?;
    ready(&client, count).await?;
    client.close().await;
    Ok(sidecars)
}

/// Measures redis-server.
///
/// # Errors
/// If redis-benchmark fails.
pub fn redis() -> Result<Vec<Sample>> {
    let server = RedisServer::start();
    measure(server.port(), &[&SPREAD[..], &[ONE_KEY]].concat())
}

fn measure(port: u16, loads: &[Load]) -> Result<Vec<Sample>> {
    let point = |load: &Load| {
        // The trial also fills the keys.
        let trial = benchmark(port, *load, 5 * KEYS)?.ops_per_s.unwrap_or_default();
        benchmark(port, *load, (trial * TIME.as_secs_f64()) as usize)
    };
    loads.iter().map(point).collect()
}

fn benchmark(port: u16, Load { test, pipeline, connections, keys }: Load, requests: usize) -> Result<Sample> {
    let failed = |why: String| Error::internal(format!("redis-benchmark has failed: {why}"));
    let line = format!(
        "-h 127.0.0.1 -p {port} --csv -c {connections} -d 100 -r {keys} -t {test} -P {pipeline} -n {requests}"
    );
    let output = Command::new("redis-benchmark")
        .args(line.split(' '))
        .output()
        .map_err(|error| failed(error.to_string()))?;
    let figures: Vec<f64> =
        String::from_utf8_lossy(&output.stdout).split('"').filter_map(|field| field.parse().ok()).collect();
    let [rate, _mean, _min, p50, _p95, p99, _max] = figures[..] else {
        return Err(failed(String::from_utf8_lossy(&output.stderr).into_owned()));
    };
    let sample = Sample::new(test, &[("pipeline", json!(pipeline))]);
    Ok(Sample { ops_per_s: Some(rate), p50_us: Some(p50 * 1e3), p99_us: Some(p99 * 1e3), ..sample })
}

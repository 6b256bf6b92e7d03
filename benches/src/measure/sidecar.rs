//! `GET` and `SET` by redis-benchmark: on one of three sidecars with one copy of each key, on a lone sidecar, and on redis-server.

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
    let urls = urls(count, 1);
    let sidecars: Vec<Sidecar> = urls.iter().map(|url| Sidecar::start(url)).collect();
    let client = Ring::connect(urls[0].split('?').next().unwrap_or_default()).await?;
    ready(&client, count).await?;
    client.close().await;
    measure(sidecars[0].port)
}

/// Measures redis-server.
///
/// # Errors
/// If redis-benchmark fails.
pub fn redis() -> Result<Vec<Sample>> {
    let server = RedisServer::start();
    measure(server.port())
}

fn measure(port: u16) -> Result<Vec<Sample>> {
    let point = |(test, pipeline)| {
        // The trial also fills the keys.
        let trial = benchmark(port, test, pipeline, 5 * KEYS)?.ops_per_s.unwrap_or_default();
        benchmark(port, test, pipeline, (trial * TIME.as_secs_f64()) as usize)
    };
    [("set", 1), ("get", 1), ("set", 16), ("get", 16)].into_iter().map(point).collect()
}

fn benchmark(port: u16, test: &str, pipeline: usize, requests: usize) -> Result<Sample> {
    let failed = |why: String| Error::internal(format!("redis-benchmark has failed: {why}"));
    let line =
        format!("-h 127.0.0.1 -p {port} --csv -c 64 -d 100 -r {KEYS} -t {test} -P {pipeline} -n {requests}");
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

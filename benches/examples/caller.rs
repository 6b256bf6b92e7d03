//! The callers in Rust: see costs/README.md. It is a program of its own, because the allocator of the others cannot be counted.
#![allow(clippy::print_stdout, clippy::disallowed_methods, reason = "a program with a clock prints")]

use std::time::Instant;

use futures_util::future::try_join_all;
use ponos::ring::Ring;
use ponos::{Error, Ponos, Result, StreamOptions};

const VALUE: &[u8] = &[b'v'; 100];

/// Makes as many calls as each line of the input says.
async fn repeat<T, F: Future<Output = Result<T>>>(
    callers: usize,
    call: impl Fn(&'static str) -> F,
) -> Result<()> {
    let keys: Vec<&'static str> = (0..1_000).map(|number| &*format!("key-{number}").leak()).collect();
    loop {
        let mut line = String::new();
        let read = tokio::task::block_in_place(|| std::io::stdin().read_line(&mut line));
        let (Ok(_), Ok(count)) = (read, line.trim().parse::<usize>()) else { return Ok(()) };
        let keys = &keys;
        let call = &call;
        let caller = |first| async move {
            let mut times = Vec::with_capacity(count / callers + 1);
            for number in (first..count).step_by(callers) {
                let start = Instant::now();
                call(keys[number % keys.len()]).await?;
                times.push(start.elapsed());
            }
            Ok::<_, Error>(times)
        };
        let mut times = try_join_all((0..callers).map(caller)).await?.concat();
        times.sort_unstable();
        println!("{} 0", times[count / 2].as_secs_f64() * 1e6);
    }
}

async fn run(url: String, call: String, callers: usize) -> Result<()> {
    if call == "ring" {
        let ring = Ring::join(&url).await?;
        let store = ring.store("bench")?;
        return repeat(callers, |key| store.set(key, VALUE)).await;
    }
    let client = Ponos::open(&url).await?;
    if call == "set" {
        let map = client.map("bench").await?;
        return repeat(callers, |key| map.set(key, VALUE)).await;
    }
    if call == "publish" {
        let stream = client.stream("bench").await?;
        return repeat(callers, |_| stream.publish("bench", VALUE)).await;
    }
    if call == "trim" {
        let stream = client.stream_with("bench", StreamOptions::default().max_len(1_000)).await?;
        return repeat(callers, |_| stream.publish("bench", VALUE)).await;
    }
    let pool = client.pool("bench").await?;
    repeat(callers, |_| pool.enqueue("bench", VALUE)).await
}

#[tokio::main]
async fn main() -> Result<()> {
    let usage = || Error::invalid("usage: caller URL CALL CALLERS");
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [url, call, callers] = arguments.try_into().map_err(|_| usage())?;
    let callers = callers.parse().map_err(|_| usage())?;
    // The caller is a task, as in a server: the main thread is not one of the runtime's own.
    tokio::spawn(run(url, call, callers)).await.map_err(|error| Error::internal(error.to_string()))?
}

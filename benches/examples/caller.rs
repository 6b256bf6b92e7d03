//! One caller in Rust: see costs/README.md. It is a program of its own, because the allocator of the others cannot be counted.
#![allow(clippy::print_stdout, clippy::disallowed_methods, reason = "a program with a clock prints")]

use std::time::Instant;

use ponos::ring::Ring;
use ponos::{Error, Ponos, Result};

const VALUE: &[u8] = &[b'v'; 100];

/// Makes as many calls as each line of the input says.
async fn repeat<T, F: Future<Output = Result<T>>>(call: impl Fn(&'static str) -> F) -> Result<()> {
    let keys: Vec<&'static str> = (0..1_000).map(|number| &*format!("key-{number}").leak()).collect();
    loop {
        let mut line = String::new();
        let read = tokio::task::block_in_place(|| std::io::stdin().read_line(&mut line));
        let (Ok(_), Ok(count)) = (read, line.trim().parse()) else { return Ok(()) };
        let mut times = Vec::with_capacity(count);
        for key in keys.iter().cycle().take(count) {
            let start = Instant::now();
            call(key).await?;
            times.push(start.elapsed());
        }
        times.sort_unstable();
        println!("{} 0", times[count / 2].as_secs_f64() * 1e6);
    }
}

async fn run(url: String, call: String) -> Result<()> {
    if call == "ring" {
        let ring = Ring::join(&url).await?;
        let store = ring.store("bench")?;
        return repeat(|key| store.set(key, VALUE)).await;
    }
    let client = Ponos::open(&url).await?;
    if call == "set" {
        let map = client.map("bench").await?;
        return repeat(|key| map.set(key, VALUE)).await;
    }
    if call == "publish" {
        let stream = client.stream("bench").await?;
        return repeat(|_| stream.publish("bench", VALUE)).await;
    }
    let pool = client.pool("bench").await?;
    repeat(|_| pool.enqueue("bench", VALUE)).await
}

#[tokio::main]
async fn main() -> Result<()> {
    let mut arguments = std::env::args().skip(1);
    let (url, call) =
        arguments.next().zip(arguments.next()).ok_or_else(|| Error::invalid("usage: caller URL CALL"))?;
    // The caller is a task, as in a server: the main thread is not one of the runtime's own.
    tokio::spawn(run(url, call)).await.map_err(|error| Error::internal(error.to_string()))?
}

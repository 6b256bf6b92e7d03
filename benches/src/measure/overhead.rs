//! Benchmarks of what metrics, the history and the logs of tasks cost in throughput.

use std::time::{Duration, Instant};

use ponos::pool::{Handlers, Job, Pool};
use ponos::{MetricsOptions, Ponos, Result};
use ponos_test_support::RedisServer;
use tokio::task::JoinSet;

use crate::sample::Sample;

/// How often a feature is turned off and on. Short turns keep the drift of the machine out of the ratio.
const TURNS: usize = 100;

/// How many callers there are, and how many calls they make in one turn.
type Load = (usize, usize);

/// The median rates of turns without a feature and with it. `begin` starts each turn. It and `call` are told whether the feature is on,
/// and `call` also gets the numbers of its caller and of the call.
async fn off_and_on<F: Future<Output = Result<()>> + Send>(
    (bench, feature): (&str, &str),
    (callers, calls): Load,
    begin: impl AsyncFn(bool) -> Result<()>,
    call: impl Fn(bool, (usize, usize)) -> F + Clone + Send + Sync + 'static,
) -> Result<[Sample; 2]> {
    let mut times = [Vec::new(), Vec::new()];
    for is_on in [true, false, false, true].repeat(TURNS / 2) {
        let began = Instant::now();
        // Before the callers start: a caller that waits behind a scrape moves to another thread, with cold caches.
        begin(is_on).await?;
        let mut running = JoinSet::new();
        for (caller, call) in vec![call.clone(); callers].into_iter().enumerate() {
            running.spawn(async move {
                for number in 0..calls / callers {
                    call(is_on, (caller, number)).await?;
                }
                Ok(())
            });
        }
        running.join_all().await.into_iter().collect::<Result<()>>()?;
        times[usize::from(is_on)].push(began.elapsed());
    }
    times.iter_mut().for_each(|times| times.sort_unstable());
    Ok([false, true].map(|is_on| Sample {
        ops_per_s: Some(calls as f64 / times[usize::from(is_on)][TURNS / 2].as_secs_f64()),
        ..Sample::new(bench, &[(feature, is_on.into())])
    }))
}

/// Each byte of the payload is the time of the task in milliseconds, if its kind takes time.
async fn run(pool: Pool, kind: &str, time: u8) -> Result<()> {
    pool.enqueue(kind, vec![time; 100]).await?.result().await.map(drop)
}

/// Throughput with metrics and a scrape in each turn, and without.
///
/// # Errors
/// Those of the calls.
pub async fn metering() -> Result<Vec<Sample>> {
    let server = RedisServer::start();
    let mut samples = Vec::new();
    for (engine, url, load) in
        [("redis", server.url(), (64, 6_400)), ("memory", "memory://metering".into(), (1, 20_000))]
    {
        let client = Ponos::open(&url).await?;
        let scraper = client.clone();
        let begin = async move |is_on| {
            ponos::border::set_metering(is_on);
            if is_on { scraper.metrics(MetricsOptions::default()).await.map(drop) } else { Ok(()) }
        };
        let map = client.map("map").await?;
        let pool = client.pool("pool").await?;
        let set = move |_, (_, number): (usize, usize)| {
            let map = map.clone();
            async move { map.set(&(number % 1_000).to_string(), &[b'v'; 100][..]).await.map(drop) }
        };
        samples.extend(off_and_on((&format!("{engine}_set"), "metrics"), load, begin.clone(), set).await?);
        let _worker = pool.work(Handlers::new().on("work", async |_: Job| Ok::<_, String>(()))).await?;
        let task = move |_, _| run(pool.clone(), "work", 0);
        samples.extend(off_and_on((&format!("{engine}_task"), "metrics"), (64, 1_280), begin, task).await?);
        client.close().await;
    }
    Ok(samples)
}

/// Throughput on Redis with the reads for a sample of history in each turn, and with a line of log in each task.
///
/// # Errors
/// Those of the calls.
pub async fn history_and_logs() -> Result<Vec<Sample>> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let pool = client.pool("pool").await?;
    let handler = async |job: Job| {
        if job.kind().ends_with("logs") {
            job.log("connecting to the mail server").await?;
        }
        if job.kind().starts_with("waits") {
            tokio::time::sleep(Duration::from_millis(job.payload()[0].into())).await;
        }
        Ok::<_, ponos::Error>(())
    };
    let kinds = ["returns", "returns and logs", "waits", "waits and logs"];
    let _worker = pool.work(kinds.iter().fold(Handlers::new(), |all, kind| all.on(kind, handler))).await?;
    let task = |kinds: [&'static str; 2]| {
        let pool = pool.clone();
        move |is_on: bool, (caller, number): (usize, usize)| {
            // A short and a long task take 100 ms together, so the callers end a turn in a burst.
            let first = 20 + (caller * 2 % 61) as u8;
            run(pool.clone(), kinds[usize::from(is_on)], if number % 2 == 0 { first } else { 100 - first })
        }
    };
    let sampled = pool.clone();
    let sample = async move |is_on: bool| if is_on { sampled.info().await.map(drop) } else { Ok(()) };
    let nothing = async |_| Ok(());
    let samples = [
        off_and_on(("returns", "history"), (64, 1_280), sample, task([kinds[0]; 2])).await?,
        off_and_on(("returns", "log"), (64, 640), nothing, task([kinds[0], kinds[1]])).await?,
        off_and_on(("steady", "log"), (32, 192), nothing, task([kinds[2], kinds[3]])).await?,
        off_and_on(("bursts", "log"), (32, 64), nothing, task([kinds[2], kinds[3]])).await?,
    ];
    client.close().await;
    Ok(samples.concat())
}

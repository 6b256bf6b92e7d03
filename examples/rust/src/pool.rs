//! Flights through a worker pool: a task counts the late flights of one airport in one month.
//!
//! The airport is the key, so its months run in order. Its state is the tenant, so large states do not hold small ones up.
//! One task fails and is retried. At the end the results are compared with the file.
//!
//! `ponos-example-pool URL DATA_DIR`
#![allow(clippy::print_stdout, reason = "a program prints")]

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use ponos::Ponos;
use ponos::pool::{Handlers, Job, TaskOptions, WorkOptions};
use serde::{Deserialize, Serialize};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// Minutes from which a flight counts as late.
const LATE: i64 = 15;

/// The payload of a task.
#[derive(Serialize, Deserialize)]
struct Report {
    airport: String,
    month: String,
    delays: Vec<i64>,
}

/// The result of a task.
#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
struct Counts {
    flights: usize,
    late: usize,
}

impl Counts {
    fn of(delays: &[i64]) -> Self {
        Self { flights: delays.len(), late: delays.iter().filter(|delay| **delay >= LATE).count() }
    }
}

async fn count(job: Job) -> Result<String> {
    let report: Report = serde_json::from_slice(job.payload())?;
    if report.airport == "ORD" && report.month == "2001-02" && job.attempt() == 1 {
        println!("snow in Chicago; it is retried");
        return Err("snow in Chicago".into());
    }
    Ok(serde_json::to_string(&Counts::of(&report.delays))?)
}

fn rows(folder: &str, file: &str) -> Result<Vec<Vec<String>>> {
    let text = std::fs::read_to_string(Path::new(folder).join(file))?;
    Ok(text.lines().skip(1).map(|line| line.split(',').map(str::to_owned).collect()).collect())
}

#[tokio::main]
async fn main() -> Result<()> {
    let [_, url, folder] = &std::env::args().collect::<Vec<_>>()[..] else {
        return Err("usage: ponos-example-pool URL DATA_DIR".into());
    };
    let (flights, airports) = (rows(folder, "flights-2001q1.csv")?, rows(folder, "airports.csv")?);
    let states: BTreeMap<_, _> = airports.iter().map(|row| (&row[0], &row[row.len() - 3])).collect();
    let mut reports: BTreeMap<_, Vec<i64>> = BTreeMap::new(); // by month, then by airport
    for row in &flights {
        reports.entry((&row[0][..7], &row[3])).or_default().push(row[1].parse()?);
    }
    let expected = Counts::of(&reports.values().flatten().copied().collect::<Vec<_>>());

    let client = Ponos::open(url).await?;
    let pool = client.pool("flights").await?;
    // On SQLite or Redis, any number of other processes could do this.
    let handlers = Handlers::new().on("count", count);
    let _worker = pool.work_with(handlers, WorkOptions::default().concurrency(8)).await?;

    let mut tasks = Vec::new();
    for ((month, airport), delays) in reports {
        let report = Report { airport: airport.clone(), month: month.to_owned(), delays };
        let options = TaskOptions::default().key(airport).tenant(states[airport]).retries(3);
        let options = options.backoff(Duration::from_millis(50), Duration::from_secs(1));
        tasks.push(pool.enqueue_with("count", serde_json::to_string(&report)?, options).await?);
    }
    let mut total = Counts::default();
    for task in &tasks {
        let counts: Counts = serde_json::from_slice(&task.result().await?)?;
        total.flights += counts.flights;
        total.late += counts.late;
    }
    client.close().await;

    if total != expected {
        return Err(format!("the totals are {total:?}, and the file has {expected:?}").into());
    }
    let Counts { flights, late } = total;
    println!("{} tasks counted {flights} flights, {late} of them late, as in the file", tasks.len());
    Ok(())
}

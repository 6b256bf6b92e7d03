//! The role `durable`, for the tables of `tests/system/durable_functions`.
//! `test_steps.py` and `test_shapes.py` there describe its tasks.

use std::future::{pending, ready};

use ponos::pool::{Job, WorkOptions};
use ponos::{Bytes, Codec, Error, ErrorKind, Json, Ponos, PoolOptions, Result};
use serde::{Deserialize, Serialize};

use crate::shapes;

#[derive(Deserialize, Serialize)]
struct StepCase {
    name: String,
    retries: Option<u32>,
    failures: u32,
    error: String,
    is_fenced: bool,
    result: String,
}

async fn step(job: Job) -> Result<Bytes> {
    let case: StepCase = Json::decode(job.payload())?;
    let mut calls = 0;
    let mut function = || {
        calls += 1;
        let kind = if case.is_fenced { ErrorKind::Fenced } else { ErrorKind::Internal };
        if calls <= case.failures { Err(Error::new(kind, &case.error)) } else { Json::encode(&case.result) }
    };
    let ended = match case.retries {
        Some(retries) => job.once_retried(&case.name, retries, || ready(function())).await,
        None => job.once(&case.name, async { function() }).await,
    };
    let (outcome, text) = match ended {
        Ok(value) => ("value", Json::decode(&value)?),
        Err(error) if error.kind() == ErrorKind::Internal => ("own error", error.to_string()),
        Err(error) => (error.kind().as_str(), error.to_string()),
    };
    Json::encode(&[calls.to_string(), outcome.to_owned(), text])
}

pub(crate) async fn run(url: &str) -> Result<()> {
    let client = Ponos::open(url).await?;
    let pool = client.pool_with("tables", PoolOptions::default().codec("json")).await?;
    let handlers = shapes::handlers().on("step", step);
    let _worker = pool.work_with(handlers, WorkOptions::default().concurrency(4)).await?;
    println!("ready");
    pending().await
}

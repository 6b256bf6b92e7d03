//! The kinds of the role `durable` that `tests/system/durable_functions/test_shapes.py` describes.

use std::time::Duration;

use parking_lot::Mutex;
use ponos::pool::{Handlers, Job, TaskOptions};
use ponos::{Bytes, Codec, Error, ErrorKind, Json, Result};
use tokio::time::sleep;

pub(crate) fn handlers() -> Handlers {
    Handlers::new()
        .on("caught", caught)
        .on("order", order)
        .on("race", race)
        .on("enqueue", enqueue)
        .on("beside", beside)
        .on("stopped", stopped)
}

fn encoded(text: &str) -> Result<Bytes> {
    Json::encode(&text.to_owned())
}

async fn act(job: &Job, name: &str, effect: &str) -> Result<Bytes> {
    let step = async {
        println!("effect {} {effect}", job.kind());
        encoded(effect)
    };
    job.once(name, step).await
}

async fn pause(job: &Job) -> Result<()> {
    println!("pause {}", job.kind());
    job.wait("go", None).await?;
    Ok(())
}

async fn caught(job: Job) -> Result<Bytes> {
    let card = async {
        println!("effect {} card", job.kind());
        Err(Error::new(ErrorKind::Limited, "no funds"))
    };
    let way = match job.once("card", card).await {
        // A replay gives the error as a conflict, without its type.
        Err(error) if matches!(error.kind(), ErrorKind::Limited | ErrorKind::Conflict) => {
            act(&job, "wallet", "wallet").await?
        }
        other => other?,
    };
    pause(&job).await?;
    Ok(way)
}

async fn arrive(job: &Job, name: &str, arrivals: &Mutex<Vec<String>>) -> Result<Bytes> {
    job.wait(&format!("signal-{name}"), None).await?;
    arrivals.lock().push(name.to_owned());
    act(job, name, name).await
}

async fn order(job: Job) -> Result<Bytes> {
    let arrivals = Mutex::default();
    let [ann, bob, eve] = ["ann", "bob", "eve"].map(|name| Box::pin(arrive(&job, name, &arrivals)));
    tokio::try_join!(ann, bob, eve)?;
    let names = arrivals.lock().clone();
    for (at, name) in names.iter().enumerate() {
        act(&job, &format!("pay-{at}"), &format!("pay {name}")).await?;
        if at == 0 {
            pause(&job).await?;
        }
    }
    encoded(&names.join(" "))
}

async fn race(job: Job) -> Result<Bytes> {
    let way = tokio::select! {
        biased;
        paid = job.wait("paid", None) => paid.map(|_| "ship")?,
        slept = job.sleep("deadline", Duration::from_millis(50)) => slept.map(|()| "refund")?,
    };
    act(&job, way, way).await?;
    pause(&job).await?;
    encoded(way)
}

async fn enqueue(job: Job) -> Result<Bytes> {
    job.enqueue("mail", encoded("welcome")?, TaskOptions::default()).await?;
    pause(&job).await?;
    encoded("added")
}

async fn beside(job: Job) -> Result<Bytes> {
    let ask = async {
        sleep(Duration::from_millis(500)).await;
        act(&job, "ask", "ask").await
    };
    tokio::try_join!(job.wait("approval", None), ask)?;
    encoded("approved")
}

async fn stopped(job: Job) -> Result<Bytes> {
    let first = async {
        println!("effect {} first", job.kind());
        while job.stop_reason().is_none() {
            sleep(Duration::from_millis(10)).await;
        }
        encoded("first")
    };
    job.once("first", first).await?;
    act(&job, "second", "second").await
}

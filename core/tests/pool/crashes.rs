//! `crash=always` shows the mistakes of handlers, and accuses no correct one.

use std::collections::BTreeSet;

use ponos::pool::{Job, TaskOptions};
use ponos::{Ponos, Result};
use ponos_test_support::{soon, until};

use super::Effects;

/// Runs one task. Returns how many different idempotency keys its effects had, and its log.
async fn play<F>(
    url: &str,
    handler: impl Fn(Job, Effects) -> F + Send + Sync + 'static,
) -> Result<(usize, Vec<String>)>
where
    F: Future<Output = Result<()>> + Send + 'static,
{
    let client = Ponos::open(url).await?;
    let pool = client.pool("p").await?;
    let effects = Effects::default();
    let _worker = pool.work(effects.on("order", handler)).await?;
    let task = pool.enqueue_with("order", "", TaskOptions::default().retries(0)).await?;
    soon("the result", task.result()).await?;
    let log = task.logs().await?.lines.into_iter().map(|line| line.text).collect();
    client.close().await;
    Ok((BTreeSet::from_iter(effects.all()).len(), log))
}

async fn check_pair<F>(name: &str, handler: fn(Job, Effects, bool) -> F) -> Result<()>
where
    F: Future<Output = Result<()>> + Send + 'static,
{
    for is_mended in [false, true] {
        let twin = move |job, effects| handler(job, effects, is_mended);
        let (undisturbed, _) = play(&format!("memory://{name}-{is_mended}"), twin).await?;
        let (crashed, _) = play(&format!("memory://{name}-{is_mended}-crashed?crash=always"), twin).await?;
        assert_eq!(crashed == undisturbed, is_mended, "{crashed} effects in place of {undisturbed}");
    }
    Ok(())
}

/// A key that differs in each run, which is as good as none.
fn fresh_key(job: &Job) -> String {
    job.fence().to_string()
}

#[tokio::test]
async fn a_debit_without_a_key_is_found() -> Result<()> {
    check_pair("debit", |job, effects, is_mended| async move {
        let key = if is_mended { job.id() } else { fresh_key(&job) };
        effects.make(&key).await.map(drop)
    })
    .await
}

#[tokio::test]
async fn once_without_a_token_is_found() -> Result<()> {
    check_pair("token", |job, effects, is_mended| async move {
        let key = if is_mended { job.token_of("pay") } else { fresh_key(&job) };
        job.once("pay", effects.make(&key)).await.map(drop)
    })
    .await
}

#[tokio::test]
async fn a_page_that_is_copied_twice_is_found() -> Result<()> {
    check_pair("page", |job, effects, is_mended| async move {
        for page in job.recall("next").map_or(0, |next| next[0])..3 {
            let key = if is_mended { job.id() } else { fresh_key(&job) };
            effects.make(&format!("{key} {page}")).await?;
            job.remember("next", vec![page + 1]).await?;
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn a_cursor_that_is_stored_before_the_work_is_found() -> Result<()> {
    check_pair("cursor", |job, effects, is_mended| async move {
        for page in job.recall("next").map_or(0, |next| next[0])..3 {
            if !is_mended {
                job.remember("next", vec![page + 1]).await?;
            }
            effects.make(&page.to_string()).await?;
            if is_mended {
                job.remember("next", vec![page + 1]).await?;
            }
        }
        Ok(())
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hundred_runs_give_the_same_log() -> Result<()> {
    let order = async |job: Job, effects: Effects| {
        job.once("charge", effects.make("charge")).await?;
        job.start("label", "label", "", TaskOptions::default()).await.map(drop)
    };
    let expected = [
        r#"crashed before once "charge" was stored"#,
        r#"crashed after once "charge" was stored"#,
        r#"crashed before start "label" was stored"#,
        r#"crashed after start "label" was stored"#,
        "crashed before the result was stored",
    ];
    for number in 0..100 {
        let (_, log) = play(&format!("memory://same-log-{number}?crash=always"), order).await?;
        assert_eq!(log, expected);
    }
    Ok(())
}

#[tokio::test]
async fn an_event_comes_twice_as_its_first_delivery() -> Result<()> {
    let stream = Ponos::open("memory://crashed-event?crash=always").await?.stream("s").await?;
    let effects = Effects::default();
    let deliveries = effects.clone();
    let serving = stream.serve("g", move |event, _| {
        let deliveries = deliveries.clone();
        async move { deliveries.make(&event.count().to_string()).await.map(drop) }
    });
    let serving = serving.await?;
    stream.publish("created", "").await?;
    until("the acknowledgement", async || Ok::<_, ponos::Error>(serving.counts().done == 1)).await?;
    assert_eq!(effects.all(), ["1", "1"]);
    Ok(())
}

//! Output, published values, budgets and holds.

use std::sync::Arc;
use std::time::Duration;

use ponos::pool::{Budget, Handlers, Job, KindOptions, TaskState};
use ponos::{Error, WaitCause};
use ponos_test_support::{soon, until};
use serde_json::{Value, json};
use tokio::sync::Notify;

use crate::mails::{mails, named, reaches};

const HOUR: Duration = Duration::from_secs(3_600);

#[tokio::test(flavor = "multi_thread")]
async fn a_task_shows_its_output_and_its_published_values() {
    let (site, pool) = mails().await;
    let write = async |job: Job| {
        job.output(&"é".repeat(3_000))?;
        job.output("the end\u{1b}[2J")?;
        job.publish("status", "sent").await
    };
    let _worker = pool.work(Handlers::new().on("send", write)).await.unwrap();
    reaches(&pool.enqueue_with("send", "", named("a")).await.unwrap(), TaskState::Done).await;
    let shown = site.ok("task mails a");
    assert!(
        shown.contains("bytes before: see --full) …é") && shown.contains("éthe end\\u{1b}[2J"),
        "{shown}"
    );
    assert!(shown.contains("PUBLISHED  VALUE\nstatus     sent"), "{shown}");
    let whole = site.json("task mails a");
    assert_eq!(whole["output"], format!("{}the end\u{1b}[2J", "é".repeat(3_000)));
    assert_eq!(whole["published"], json!([{ "name": "status", "value": "sent" }]));
}

#[tokio::test(flavor = "multi_thread")]
async fn following_a_task_shows_what_is_discarded() {
    let (site, pool) = mails().await;
    let failure = Arc::new(Notify::new());
    let write = {
        let failure = failure.clone();
        move |job: Job| {
            let failure = failure.clone();
            async move {
                job.output(&format!("try {}\n", job.attempt()))?;
                if job.attempt() > 1 {
                    return Ok(());
                }
                failure.notified().await;
                Err(Error::unavailable("the stream broke"))
            }
        }
    };
    let at_once = KindOptions::default().backoff(Duration::from_millis(1), Duration::from_millis(1));
    let _worker = pool.work(Handlers::new().on("send", write).defaults("send", at_once)).await.unwrap();
    pool.enqueue_with("send", "", named("a").retries(1)).await.unwrap();
    let (text, items) = (site.spawn("task mails a --follow"), site.spawn("task mails a --follow --json"));
    let next_item = || serde_json::from_str::<Value>(&items.line()).unwrap();
    assert_eq!((text.line(), &next_item()["text"]), ("try 1".to_owned(), &json!("try 1\n")));
    failure.notify_one();
    assert_eq!(
        [text.line(), text.line(), text.line()],
        ["", "a try has not succeeded, so the output so far is this:", "try 2"]
    );
    assert_eq!([&next_item()["is_discard"], &next_item()["text"]], [&json!(true), &json!("try 2\n")]);
    assert_eq!(site.ok("task mails a --follow"), "try 2\n");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_budget_is_shown_and_raised() {
    let (site, pool) = mails().await;
    pool.limit_budget("tokens", Budget::new(100, HOUR).tenant_rate(90)).await.unwrap();
    let spend = async |job: Job| job.spend("tokens", 60).await;
    let _worker = pool.work(Handlers::new().on("send", spend)).await.unwrap();
    reaches(&pool.enqueue_with("send", "", named("a")).await.unwrap(), TaskState::Done).await;
    let second = pool.enqueue_with("send", "", named("b").tenant("acme")).await.unwrap();
    until("the budget holds it", async || second.why().await.map(|why| why.cause == WaitCause::Budget))
        .await
        .unwrap();
    assert_eq!(site.json("why mails")[0]["cause"], "budget");
    let shown = &site.json("budgets mails")[0];
    assert!(shown["used"] == 60 && shown["rate"] == "100/h" && shown["tenant_rate"] == "90/h", "{shown}");
    site.fails("budgets mails tokns --rate 200/h", 3, "did you mean \"tokens\"?");
    site.fails("budgets mails tokens --rate 200/m", 2, "one period");
    site.fails("budgets mails tokens --rate none --tenant-rate none", 2, "each spend would fail");
    assert_eq!(site.json("budgets mails tokens --rate 200/h")[0]["tenant_rate"], "90/h");
    soon("the second task", second.result()).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_hold_is_shown_and_ended() {
    let (site, pool) = mails().await;
    let hold = async |job: Job| if job.payload() == b"refused" { job.hold_kind(HOUR).await } else { Ok(()) };
    let _worker = pool.work(Handlers::new().on("send", hold)).await.unwrap();
    let refused = pool.enqueue_with("send", "refused", named("a")).await.unwrap();
    until("the hold", async || refused.why().await.map(|why| why.cause == WaitCause::Hold)).await.unwrap();
    refused.cancel().await.unwrap();
    let other = pool.enqueue_with("send", "", named("b")).await.unwrap();
    let shown = &site.json("limits mails")[0];
    assert!(
        shown["name"] == "send" && shown["held_until_at"].is_u64() && shown["paused"] == false,
        "{shown}"
    );
    assert_eq!(site.json("resume mails --kind send")["changed"], true);
    soon("the other task", other.result()).await.unwrap();
    assert_eq!(site.json("limits mails"), json!([]));
}

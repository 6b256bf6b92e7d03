//! The queues of Django and Celery, and the problems that many kinds share.

use std::time::Duration;

use ponos::Pool;
use ponos::pool::{Handlers, Job, ScheduleOptions, TaskOptions, TaskState, When, Worker};
use ponos_test_support::until;
use serde_json::{Value, json};

use crate::mails::{named, reaches};
use crate::support::{Site, column, run};

const IMAGES: [&str; 3] =
    ["images:shop.covers.resize", "images:shop.covers.crop", "images:shop.users.avatar"];

async fn with_tasks(name: &str, kinds: &[&str]) -> (Site, Pool) {
    let site = Site::start().await;
    let pool = site.client.pool(name).await.unwrap();
    for kind in kinds {
        pool.enqueue(kind, "").await.unwrap();
    }
    (site, pool)
}

/// A task fails with its payload, unless that is empty.
async fn worker(pool: &Pool, kinds: &[&str]) -> Worker {
    let handle = async |job: Job| match String::from_utf8_lossy(job.payload()).into_owned() {
        error if error.is_empty() => Ok(""),
        error => Err(error),
    };
    pool.work(kinds.iter().fold(Handlers::new(), |handlers, kind| handlers.on(kind, handle))).await.unwrap()
}

fn entries(site: &Site, options: &str) -> Vec<Value> {
    serde_json::from_str(&run(&site.server.url(), &format!("doctor --json {options}")).out).unwrap()
}

/// The first entry of each problem.
fn problems(site: &Site, options: &str) -> Value {
    entries(site, options)
        .into_iter()
        .filter(|it| it["kind"].is_null() || it["kinds"][0].is_null() || it["kinds"][0] == it["kind"])
        .collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_queue_without_a_worker_is_one_problem_with_its_command() {
    let (site, pool) = with_tasks("django", &IMAGES).await;
    pool.enqueue("shop.mails.send", "").await.unwrap();
    let of_all = json!(["manage.py ponos_worker --queue default --queue images"]);
    assert_eq!(column(&problems(&site, ""), "commands"), [of_all]);

    let _worker = worker(&pool, &["shop.mails.send"]).await;
    let text = run(&site.server.url(), "doctor").out;
    assert!(text.starts_with("critical  no_worker  django images: 3 tasks, "), "{text}");
    assert!(text.ends_with("\n  run: manage.py ponos_worker --queue images\n"), "{text}");
    assert_eq!(text.lines().count(), 3, "{text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_task_that_the_workers_of_its_queue_do_not_know_needs_no_further_worker_of_that_queue() {
    let (site, pool) = with_tasks("celery", &["shop.mails.sned"]).await;
    let _worker = worker(&pool, &["a.a", "a.b", "a.c", "shop.mails.send"]).await;
    let problems = problems(&site, "");
    assert_eq!(column(&problems, "commands"), [json!([])]);
    assert!(
        problems[0]["reason"].as_str().unwrap().contains("they handle \"shop.mails.send\""),
        "{problems}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn kinds_without_a_worker_are_one_problem_unless_they_need_another_version() {
    let (site, pool) = with_tasks("jobs", &["email:send", "email:digest"]).await;
    let mut options = TaskOptions::default();
    options.version = 2;
    pool.enqueue_with("bill", "", options).await.unwrap();
    let problems = problems(&site, "");
    assert_eq!(column(&entries(&site, "").into(), "kind"), ["email:digest", "email:send", "bill"]);
    assert_eq!(column(&problems, "kinds"), [json!(["email:digest", "email:send"]), Value::Null]);
    assert_eq!(column(&problems, "commands"), [json!([]), json!([])]);
    assert!(problems[1]["remedy"].as_str().unwrap().ends_with("in version 2"), "{problems}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_paused_queue_stops_kinds_that_have_had_no_task_and_the_doctors_command_resumes_it() {
    let (site, pool) = with_tasks("django", &[]).await;
    let _worker = worker(&pool, &[IMAGES[0], IMAGES[1], "shop.mails.send"]).await;
    site.fails("pause django --queue imgaes", 3, "\"images\"");
    assert_eq!(site.ok("pause django --queue images"), "paused the queue \"images\"\n");
    let image = pool.enqueue(IMAGES[1], "").await.unwrap();
    reaches(&pool.enqueue("shop.mails.send", "").await.unwrap(), TaskState::Done).await;
    assert_eq!(image.why().await.unwrap().cause.as_str(), "paused");

    let problems = problems(&site, "");
    assert_eq!(column(&problems, "where"), ["django images"]);
    assert_eq!(entries(&site, "").len(), 2, "one for each kind of the queue that the worker has");
    site.ok(problems[0]["commands"][0].as_str().unwrap().strip_prefix("ponos ").unwrap());
    reaches(&image, TaskState::Done).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_queues_of_celery_can_be_paused_in_a_pool_of_any_name() {
    let (site, pool) = with_tasks("shop", &[]).await;
    let mail = pool.enqueue("mails:send_mail", "").await.unwrap();
    let tick = pool.enqueue("tasks.tick", "").await.unwrap();
    site.ok("pause shop --queue mails");
    site.ok("pause shop --queue celery");
    let _worker = worker(&pool, &["mails:send_mail", "tasks.tick"]).await;
    assert_eq!(tick.why().await.unwrap().cause.as_str(), "paused");
    site.ok("resume shop --queue celery");
    reaches(&tick, TaskState::Done).await;
    assert_eq!(mail.why().await.unwrap().cause.as_str(), "paused");
}

#[tokio::test(flavor = "multi_thread")]
async fn each_group_of_errors_finds_only_its_own_tasks() {
    let (site, pool) = with_tasks("jobs", &[]).await;
    let _worker = worker(&pool, &["sync"]).await;
    let errors = [
        "SyncError: failed",
        "SyncError: failed\ncaused by OSError: full",
        "SyncError: failed\ncaused by Gone: x",
    ];
    for (at, error) in errors.into_iter().enumerate() {
        reaches(&pool.enqueue_with("sync", error, named(&at.to_string())).await.unwrap(), TaskState::Dead)
            .await;
    }
    let found = |pattern: &str| {
        site.json(&format!("tasks jobs --error-pattern '{pattern}'"))["tasks"].as_array().unwrap().len()
    };
    let patterns = column(&site.json("errors jobs"), "error_pattern");
    assert_eq!(
        patterns.iter().map(|pattern| found(pattern.as_str().unwrap())).collect::<Vec<_>>(),
        [1, 1, 1]
    );
    assert_eq!(found("SyncError: failed"), 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn schedules_that_no_worker_runs_are_one_problem() {
    let (site, pool) = with_tasks("jobs", &[]).await;
    for name in ["digest", "cleanup", "backup"] {
        let every = When::Every(Duration::from_millis(200));
        pool.schedule(name, every, name, "", ScheduleOptions::default()).await.unwrap();
    }
    let is_one_problem = async || {
        let reasons = column(&problems(&site, "--patience 1s"), "reason");
        let is_of_all = |reason: &Value| reason.as_str().unwrap().ends_with("2 other schedules");
        Ok::<_, ponos::Error>(reasons.len() == 1 && is_of_all(&reasons[0]))
    };
    until("all three are overdue", is_one_problem).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: workers report their failures only every few seconds"]
async fn kinds_that_fail_for_one_cause_are_one_problem_which_names_it() {
    let (site, pool) = with_tasks("django", &[]).await;
    let _worker = worker(&pool, &IMAGES).await;
    for (kind, cause) in IMAGES.into_iter().zip(["no route to a.example", "no route to b.example", "full"]) {
        for _ in 0..3 {
            pool.enqueue(kind, format!("SyncError: failed\ncaused by OSError: {cause}")).await.unwrap();
        }
    }
    let is_told_apart = async || {
        let problems = problems(&site, "");
        let names_cause = |problem: &Value| problem["reason"].as_str().unwrap().ends_with("no route to …");
        let all = problems.as_array().unwrap();
        let is_shared = |problem| names_cause(problem) && problem["kinds"] == json!([IMAGES[1], IMAGES[0]]);
        Ok::<_, ponos::Error>(all.len() == 2 && all.iter().any(is_shared))
    };
    until("two causes make two problems", is_told_apart).await.unwrap();
}

//! `ponos doctor`, and the commands that follow an incident to its end.

use std::time::Duration;

use ponos::pool::{
    Handlers, Job, KindOptions, PoolOptions, ScheduleOptions, TaskOptions, TaskState, When, Whose,
};
use ponos::stream::{ServeOptions, SinkOptions, Start};
use ponos::{Delivery, Error, Result, StreamOptions};
use ponos_test_support::until;
use serde_json::{Value, json};

use crate::mails::{after_an_outage, found, mails, named, reaches, worker};
use crate::support::{Site, column, run};

/// The exit code and the problems.
fn doctor(site: &Site, options: &str) -> (i32, Value) {
    let ran = run(&site.server.url(), &format!("doctor --json {options}"));
    (ran.code, serde_json::from_str(&ran.out).unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_doctor_lists_the_worst_first_and_its_exit_code_follows_the_cure() {
    let (site, pool) = after_an_outage().await;
    let (code, problems) = doctor(&site, "");
    assert_eq!(code, 1);
    assert_eq!(column(&problems, "cause"), ["no_worker", "given_up", "given_up"]);
    assert_eq!(column(&problems, "where"), ["mails send", "mails bill", "mails send"]);
    let text = run(&site.server.url(), "doctor").out;
    assert!(text.starts_with("critical  no_worker  mails send: 1 task"), "{text}");

    let _worker = worker(&pool).await;
    reaches(&pool.task("t.d").unwrap(), TaskState::Done).await;
    assert_eq!([doctor(&site, "").0, doctor(&site, "--critical").0], [1, 0]);
    site.ok("delete mails --state dead --yes");
    assert_eq!(site.ok("doctor"), "nothing needs attention\n");
}

#[tokio::test(flavor = "multi_thread")]
async fn parts_are_orphaned_only_when_both_copies_of_their_number_are_lost() -> Result<()> {
    let site = Site::start().await;
    let shop = site.client.scope("shop");
    shop.pool_with("jobs", PoolOptions::default().parts(3)).await?.close().await;
    let orders = shop.stream_with("orders", StreamOptions::default().parts(4)).await?;
    orders.publish("paid", "").await?;
    orders.close().await;

    site.server.delete_keys("ponos:{shop#copy*");
    assert_eq!(doctor(&site, ""), (0, json!([])));
    site.server.delete_keys("ponos:{shop}*");
    let (code, problems) = doctor(&site, "");
    assert_eq!(code, 1);
    assert_eq!(column(&problems, "cause"), ["parts_orphaned"; 2]);
    assert_eq!(column(&problems, "where"), ["shop/jobs", "shop/orders"]);
    assert!(problems[1]["remedy"].as_str().unwrap().starts_with("open it once with parts=4"));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_command_that_the_doctor_gives_for_a_diverged_task_runs() -> Result<()> {
    let site = Site::start().await;
    let pool = site.client.pool("orders").await?;
    let deploy = async |step: &'static str| {
        let order = move |job: Job| async move {
            job.step(step, || async { Ok::<_, Error>("".into()) }).await?;
            job.sleep("rest", Duration::from_secs(3_600)).await
        };
        pool.work(Handlers::new().on("order", order).defaults("order", KindOptions::default().workflow()))
            .await
    };
    let worker = deploy("charge").await?;
    let task = pool.enqueue("order", "").await?;
    reaches(&task, TaskState::Waiting).await;
    worker.close().await;
    let _worker = deploy("pay").await?;
    task.run_now().await?;
    reaches(&task, TaskState::Diverged).await;

    let (_, problems) = doctor(&site, "");
    let (_, command) = problems[0]["remedy"].as_str().unwrap().split_once("ponos ").unwrap();
    site.ok(&format!("{command} --yes"));
    reaches(&task, TaskState::Waiting).await;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_ninth_tenant_is_found_and_tasks_that_run_show_since_when_and_where() {
    let (site, pool) = mails().await;
    site.ok("limits mails --tenant zenith --running 1");
    let _worker = worker(&pool).await;
    let holder = pool.enqueue_with("send", "hold", named("holder").tenant("zenith")).await.unwrap();
    reaches(&holder, TaskState::Running).await;
    let stuck = pool.enqueue_with("send", "", named("stuck").tenant("zenith")).await.unwrap();
    for tenant in (0..8).map(|number| format!("acme-{number}")) {
        pool.pause(&Whose::Tenant(tenant.clone())).await.unwrap();
        pool.enqueue_with("send", "", TaskOptions::default().tenant(tenant)).await.unwrap();
    }
    let causes = site.json("why mails");
    assert_eq!(column(&causes, "cause"), ["running_limit", "paused"]);
    assert_eq!(column(&causes, "tasks"), [1, 8]);
    assert_eq!(causes[0]["task"], stuck.id());
    let tenants = site.json("tenants mails");
    assert_eq!([&tenants[0]["tenant"], &tenants[0]["cause"]], ["zenith", "running_limit"]);
    assert_eq!(tenants.as_array().unwrap().len(), 9);

    let running = site.ok("tasks mails --state running");
    let pid = std::process::id().to_string();
    assert!(["STARTED", "HOST", &pid].iter().all(|shown| running.contains(shown)), "{running}");
    assert!(site.ok("metrics").contains("\nponos_task_oldest_running_seconds{"));
}

#[tokio::test(flavor = "multi_thread")]
async fn dead_tasks_are_grouped_by_their_error_and_one_group_is_retried() {
    let (site, pool) = mails().await;
    let worker = worker(&pool).await;
    for (id, error) in [("a", "!no answer after 31 ms"), ("b", "!refused"), ("c", "!no answer after 7 ms")] {
        reaches(&pool.enqueue_with("send", error, named(id)).await.unwrap(), TaskState::Dead).await;
    }
    worker.close().await;
    let groups = site.json("errors mails");
    assert_eq!(column(&groups, "tasks"), [2, 1]);
    let pattern = groups[0]["error_pattern"].as_str().unwrap();
    site.ok(&format!("retry mails --error-pattern '{pattern}' --yes"));
    assert_eq!(found(&site, "--state queued"), "ac");
    assert_eq!(found(&site, "--state Dead,queued"), "abc");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_schedule_shows_that_its_last_run_has_failed() -> Result<()> {
    let (site, pool) = mails().await;
    let _worker = worker(&pool).await;
    let every = When::Every(Duration::from_millis(500));
    let options = ScheduleOptions::default().task(TaskOptions::default().retries(0));
    pool.schedule("nightly", every, "send", "!no space left", options).await?;
    until("a run has ended", async || Result::Ok(!pool.schedule_info("nightly").await?.runs.is_empty()))
        .await?;
    let shown = site.ok("schedules mails nightly");
    assert!(shown.contains("dead") && shown.contains("no space left"), "{shown}");
    assert_eq!(doctor(&site, "").1[0]["cause"], "schedule_failed");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn when_all_events_of_a_group_fail_each_view_has_the_error() -> Result<()> {
    let site = Site::start().await;
    let orders = site.client.stream("orders").await?;
    let options = ServeOptions::default().sink(SinkOptions::default().backoff([Duration::from_secs(600)]));
    let _serving =
        orders.serve_with("billing", options, async |_: Delivery, _| Err("the bank is down")).await?;
    for number in 0..300 {
        orders.publish("paid", number.to_string()).await?;
    }
    let has_failed = async || {
        let pending = orders.pending("billing", 300).await?;
        Result::Ok(pending.iter().filter(|event| event.error.is_some()).count() == 300)
    };
    until("each event has its error", has_failed).await?;
    assert!(site.ok("why orders --group billing").contains("the bank is down"));
    assert!(site.ok("group pending orders billing").contains("the bank is down"));
    let (_, problems) = doctor(&site, "");
    assert_eq!([&problems[0]["severity"], &problems[0]["cause"]], ["critical", "failing"]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn an_event_that_an_edit_gives_up_has_its_last_error() -> Result<()> {
    let site = Site::start().await;
    let orders = site.client.stream("orders").await?;
    let options = ServeOptions::default().sink(SinkOptions::default().backoff([Duration::from_secs(1)]));
    let serving = orders.serve_with("billing", options, async |_: Delivery, _| Err("no price")).await?;
    orders.publish("paid", "7").await?;
    let has_failed =
        async || Result::Ok(orders.pending("billing", 1).await?.iter().any(|it| it.error.is_some()));
    until("it has failed", has_failed).await?;
    serving.close().await?;
    site.ok("group edit orders billing --max-deliver 1 --dead-letter dead");
    let _sink = orders.sink("billing").await?;
    let dead = site.client.scope("orders").stream("dead").await?;
    let letters = async || dead.events(Start::First, 1).await;
    until("it is given up", async || Result::Ok(!letters().await?.is_empty())).await?;
    assert_eq!(letters().await?[0].header("ponos-error").unwrap(), "no price");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_log_of_a_task_is_shown_and_a_long_payload_is_cut() -> Result<()> {
    let (site, pool) = mails().await;
    let handler = async |job: Job| {
        job.log("asked \x1b[2Jthe server").await?;
        Err::<(), _>(Error::invalid("refused"))
    };
    let _worker = pool.work(Handlers::new().on("send", handler)).await?;
    reaches(&pool.enqueue_with("send", "x".repeat(100_000), named("a")).await?, TaskState::Dead).await;
    let shown = site.ok("task mails a");
    assert!(shown.contains(r"asked \u{1b}[2Jthe server") && shown.contains("--full"), "{shown}");
    assert!(shown.len() < 5_000 && site.ok("task mails a --full").len() > 100_000);
    assert_eq!(json!(site.json("task mails a")["log"][0]["attempt"]), 1);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_task_behind_a_suspended_holder_has_its_cause_and_a_deadlock_is_named() -> Result<()> {
    let (site, pool) = mails().await;
    let handler = async |job: Job| {
        let options = TaskOptions::default();
        match job.payload() {
            b"signal" => job.wait("approval", None).await.map(drop),
            b"call" => job.call("child", "send", "child", options).await.map(drop),
            _ => job.call("grandchild", "send", "", options.key("bob")).await.map(drop),
        }
    };
    let _worker = pool.work(Handlers::new().on("send", handler)).await?;
    let holder = pool.enqueue_with("send", "signal", named("a").key("ann").tenant("acme")).await?;
    pool.enqueue_with("send", "", named("b").key("ann").tenant("acme")).await?;
    let parent = pool.enqueue_with("send", "call", named("c").key("bob")).await?;
    reaches(&holder, TaskState::Waiting).await;
    reaches(&parent, TaskState::Waiting).await;
    let are_noticed = async || {
        let blocked = pool.info().await?.blocked;
        Result::Ok(blocked.iter().filter(|tasks| tasks.oldest > Duration::from_secs(1)).count() == 2)
    };
    until("both have waited", are_noticed).await?;
    let problems = doctor(&site, "--patience 1s").1.to_string();
    assert!(problems.contains("send the signal") && problems.contains("deadlock"), "{problems}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn all_obstacles_of_a_task_are_named_and_a_schedule_says_which_run_blocks_it() -> Result<()> {
    let (site, pool) = mails().await;
    site.ok("enqueue mails sms --id a");
    site.ok("pause mails --kind sms");
    site.ok("pause mails");
    let remedy = site.json("why mails a")["remedy"].take();
    assert_eq!(
        remedy,
        "resume the pool; then resume the kind \"sms\"; then start a worker that handles the kind \"sms\""
    );
    site.ok("resume mails");

    let _worker = worker(&pool).await;
    let every = When::Every(Duration::from_millis(200));
    pool.schedule("often", every, "send", "hold", ScheduleOptions::default()).await?;
    until("runs are skipped", async || Result::Ok(pool.schedule_info("often").await?.missed > 1)).await?;
    let causes = column(&doctor(&site, "--patience 200ms").1, "cause");
    assert!(causes.contains(&json!("schedule_missed")), "{causes:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn each_group_that_gives_events_up_is_named_with_their_number() -> Result<()> {
    let site = Site::start().await;
    let orders = site.client.stream("orders").await?;
    let mut servings = Vec::new();
    for (group, topic, dead_letter) in
        [("few", "rare", "dead"), ("many", "common", "dead"), ("lossy", "rare", "")]
    {
        let mut sink = SinkOptions::default().topics([topic]).max_deliver(1);
        sink.dead_letter = Some(dead_letter.to_owned());
        servings.push(
            orders
                .serve_with(group, ServeOptions::default().sink(sink), async |_: Delivery, _| Err("no"))
                .await?,
        );
    }
    for topic in [["rare"; 2].as_slice(), &["common"; 60]].concat() {
        orders.publish(topic, "").await?;
    }
    let dead = site.client.scope("orders").stream("dead").await?;
    let are_given_up = async || {
        let has_reported =
            orders.group("lossy").await?.consumers.iter().any(|consumer| consumer.dropped == 2);
        Result::Ok(has_reported && dead.info().await?.is_some_and(|info| info.len == 62))
    };
    until("all are given up", are_given_up).await?;
    let text = run(&site.server.url(), "doctor").out;
    for line in [
        "orders few: 2 dead letters",
        "orders many: 60 dead letters",
        "orders lossy: its consumers have dropped 2",
    ] {
        assert!(text.contains(line), "{text}");
    }
    assert!(site.ok("group redrive orders few --dry-run").contains("send 2 dead letters"));
    Ok(())
}

#[test]
#[ignore = "make ci: it is slow"]
fn a_ring_that_does_not_answer_is_a_problem_and_no_long_silence() {
    // Nothing answers on this socket, and no other test can take its port.
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("ring://{}/shop", listener.local_addr().unwrap());
    let [status, doctor] = std::thread::scope(|threads| {
        ["ring status", "doctor"].map(|line| threads.spawn(|| run(&url, line))).map(|it| it.join().unwrap())
    });
    assert!(status.code == 4 && status.err.contains("do not answer"), "{status:?}");
    assert!(doctor.code == 1 && doctor.out.starts_with("critical  unreachable"), "{doctor:?}");
}

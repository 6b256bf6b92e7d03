//! Why something waits.

use std::time::Duration;

use ponos::pool::TaskState;
use ponos::stream::{SinkOptions, Start};

use crate::mails::{mails, named, reaches, worker};
use crate::support::{Site, column};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn each_cause_of_a_wait_is_named_and_removing_it_lets_the_task_run() {
    let (site, pool) = mails().await;
    let cause = |what: &str| site.json(&format!("why mails {what}"))["cause"].take();
    let first = pool.enqueue_with("send", "hold", named("first").key("ann")).await.unwrap();
    assert_eq!(column(&site.json("why mails"), "cause"), ["no_worker"]);
    site.ok("pause mails --kind send");
    let _worker = worker(&pool).await;
    assert_eq!(cause("first"), "paused");
    assert_eq!(cause("--key ann"), "paused");
    assert!(site.ok("why mails first").contains("remedy"));
    site.ok("resume mails --kind send");
    reaches(&first, TaskState::Running).await;

    site.ok("limits mails --kind send --running 1");
    for (expected, options, cure) in [
        ("running_limit", named("a"), "limits mails --kind send --running none"),
        ("delay", named("b").delay(Duration::from_secs(3_600)), "run mails b"),
        ("key", named("c").key("ann"), "cancel mails first"),
    ] {
        let task = pool.enqueue_with("send", "", options).await.unwrap();
        assert_eq!(cause(&task.id()), expected);
        site.ok(cure);
        reaches(&task, TaskState::Done).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_and_its_event_say_that_no_consumer_is_there() {
    let site = Site::start().await;
    let orders = site.client.stream("orders").await.unwrap();
    let sink = orders.sink_with("billing", SinkOptions::default().from(Start::First)).await.unwrap();
    sink.close().await.unwrap();
    let id = orders.publish("eu", "pen").await.unwrap();
    assert_eq!(site.json("why orders --group billing")["cause"], "no_worker");
    assert_eq!(site.json(&format!("why orders --group billing {id}"))["cause"], "no_worker");
    site.fails("why orders --group billing pen", 2, "no id of an event");
}

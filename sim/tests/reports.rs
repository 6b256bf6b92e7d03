//! The reports of workers and consumers: slow is told from hung, and the history is kept and bounded.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::time::Duration;

use ponos::pool::{Handlers, Job, TaskOptions};
use ponos::stream::{ServeOptions, Serving, SinkOptions, Start};
use ponos::{Delivery, Stream, WaitCause};
use ponos_sim::net::Net;
use ponos_sim::run::stage;
use tokio::time::sleep;

use crate::timing::client;

const SECOND: Duration = Duration::from_secs(1);

/// A consumer whose handler takes 100 ms, and then does what the payload says.
async fn serve(orders: &Stream, concurrency: usize) -> Serving {
    let sink = SinkOptions::default().from(Start::First).backoff([SECOND * 600]);
    let options = ServeOptions::default().sink(sink).concurrency(concurrency);
    let handler = async |event: Delivery, _| {
        sleep(SECOND / 10).await;
        match &event.payload()[..] {
            b"hang" => std::future::pending().await,
            b"fail" => Err("the bank is down"),
            _ => Ok(()),
        }
    };
    orders.serve_with("billing", options, handler).await.unwrap()
}

async fn orders(net: &Net, payloads: impl IntoIterator<Item = &'static str>) -> (ponos::Ponos, Stream) {
    let client = client(net, 0).await;
    let orders = client.stream("orders").await.unwrap();
    for payload in payloads {
        orders.publish("paid", payload).await.unwrap();
    }
    (client, orders)
}

async fn causes(orders: &Stream) -> Vec<(WaitCause, String)> {
    let causes = orders.group("billing").await.unwrap().causes.into_iter();
    causes.map(|why| (why.cause, format!("{}; {}", why.reason, why.remedy))).collect()
}

#[test]
fn a_slow_group_is_told_to_add_consumers_and_that_ends_its_lag() {
    stage(1, 1, &[], async |net| {
        let (_client, orders) = orders(&net, [""; 1_000]).await;
        let _slow = serve(&orders, 1).await;
        for _ in 0..20 {
            sleep(SECOND * 2).await;
            let why = orders.why("billing", None).await.unwrap();
            assert_eq!(why.cause, WaitCause::Busy, "{why:?}");
            assert!(why.remedy.starts_with("add consumers") && !why.remedy.contains("skip"), "{why:?}");
        }
        let _added = serve(&orders, 32).await;
        sleep(SECOND * 30).await;
        assert_eq!(causes(&orders).await, []);
    });
}

#[test]
fn a_hung_event_and_failing_ones_are_both_named_and_dropping_comes_last() {
    stage(2, 1, &[], async |net| {
        let (_client, orders) =
            orders(&net, [[""; 8], ["fail"; 8]].concat().into_iter().chain(["hang"])).await;
        let _serving = serve(&orders, 2).await;
        sleep(SECOND * 20).await;
        let causes = causes(&orders).await;
        let [(WaitCause::Hung, hung), (WaitCause::Backoff, failing)] = &causes[..] else {
            panic!("{causes:?}")
        };
        assert!(
            hung.contains("restart the consumer") && hung.ends_with("to drop the event, skip it"),
            "{hung}"
        );
        assert!(
            failing.starts_with("8 events have failed") && failing.contains("the bank is down"),
            "{failing}"
        );
    });
}

#[test]
fn a_long_task_that_shows_progress_or_logs_does_not_count_as_hung() {
    stage(3, 1, &[], async |net| {
        let client = client(&net, 0).await;
        let pool = client.pool("p").await.unwrap();
        let handler = async |job: Job| {
            for step in 0..if job.payload().is_empty() { 0 } else { 100 } {
                sleep(SECOND * 2).await;
                match job.payload() {
                    b"progress" => job.progress(step.to_string()).await?,
                    b"log" => job.log("one more row").await?,
                    _ => {}
                }
            }
            Ok::<_, ponos::Error>(())
        };
        let _worker = pool.work(Handlers::new().on("import", handler)).await.unwrap();
        let mut tasks = Vec::new();
        for payload in ["", "", "", "progress", "log", "silent"] {
            tasks.push(pool.enqueue("import", payload).await.unwrap());
        }
        sleep(SECOND * 60).await;
        for (task, cause) in tasks[3..].iter().zip([WaitCause::Running, WaitCause::Running, WaitCause::Hung])
        {
            assert_eq!(task.why().await.unwrap().cause, cause, "{}", task.id());
        }
        let kind = pool.info().await.unwrap().kinds.remove(0);
        assert_eq!((kind.hung, kind.oldest_running_task), (1, Some(tasks[5].id())));
        assert_eq!(kind.oldest_running.as_secs(), 60);
    });
}

#[test]
fn a_handler_does_not_wait_for_its_line_and_all_lines_are_there_in_order_at_the_end() {
    stage(5, 1, &[], async |net| {
        let client = client(&net, 0).await;
        let pool = client.pool("p").await.unwrap();
        let handler = async |job: Job| {
            let began = tokio::time::Instant::now();
            job.log("0").await?;
            assert_eq!(began.elapsed(), Duration::ZERO);
            let (second, third) = tokio::join!(biased; job.log("1"), job.log("2"));
            second.and(third).and(job.log("3").await)
        };
        let _worker = pool.work(Handlers::new().on("import", handler)).await.unwrap();
        let task = pool.enqueue_with("import", "", TaskOptions::default().retries(0)).await.unwrap();
        task.result().await.unwrap();
        let lines = task.logs().await.unwrap().lines;
        assert_eq!(lines.into_iter().map(|line| line.text).collect::<String>(), "0123");
    });
}

#[test]
fn a_pool_and_a_group_have_a_sample_for_each_minute_without_an_observer() {
    stage(4, 1, &[], async |net| {
        let (client, orders) = orders(&net, []).await;
        let pool = client.pool("p").await.unwrap();
        let _serving = serve(&orders, 1).await;
        let handlers = Handlers::new().on("mail", async |_: Job| Ok::<_, ponos::Error>(()));
        let _worker = pool.work(handlers).await.unwrap();
        for _ in 0..60 {
            pool.enqueue("mail", "").await.unwrap();
            pool.enqueue("unserved", "").await.unwrap();
            orders.publish("paid", "").await.unwrap();
            sleep(SECOND * 10).await;
        }
        let of_pool = pool.history().await.unwrap();
        let of_group = orders.history("billing").await.unwrap();
        let series: [Vec<u64>; 3] = [
            of_pool.iter().map(|sample| sample.queued).collect(),
            of_pool.iter().map(|sample| sample.done_total).collect(),
            of_group.iter().map(|sample| sample.published_total).collect(),
        ];
        for values in series {
            let rises_by_a_minute = |pair: &[u64]| (5..=7).contains(&(pair[1] - pair[0]));
            assert!(values.len() >= 9 && values.windows(2).all(rises_by_a_minute), "{values:?}");
        }
    });
}

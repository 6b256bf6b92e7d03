//! A clock that tests set forward: what would take hours happens at once, in its order.
//! The clock belongs to the whole process, so each test has a process of its own.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::time::Duration;

use ponos::pool::{Handlers, Job, Overlap, ScheduleOptions, TaskOptions, When};
use ponos::stream::{PublishOptions, SinkOptions};
use ponos::{ErrorKind, Event, Ponos, Result, SetOptions};
use ponos_test_support::{ran_in_own_process, soon, spent, test_clock_url};

const HOUR: Duration = Duration::from_secs(3_600);

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn entries_expire_in_their_order() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let client = Ponos::open(test_clock_url()).await?;
    let map = client.map("m").await?;
    let mut watcher = map.watch("*");
    for (key, hours) in [("late", 3), ("soon", 1), ("next", 2)] {
        map.set_with(key, "v", SetOptions::default().ttl(HOUR * hours)).await?;
    }
    client.advance(HOUR - Duration::from_secs(60)).await?;
    assert_eq!(map.len(), 3);
    client.advance(HOUR * 3).await?;
    assert_eq!(map.len(), 0);
    let mut expired = Vec::new();
    while expired.len() < 3 {
        if let Event::Expire { key, .. } = soon("an event", watcher.next()).await.unwrap() {
            expired.push(key.to_string());
        }
    }
    assert_eq!(expired, ["soon", "next", "late"]);
    client.close().await;
    assert!(spent() < Duration::from_secs(20), "it took {:?} of processor time", spent());
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn events_are_delayed_and_delivered_again_when_that_is_due() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let client = Ponos::open(test_clock_url()).await?;
    let stream = client.stream("s").await?;
    let options = SinkOptions::default().ack_wait(HOUR).backoff([HOUR * 2]);
    let sink = stream.sink_with("g", options).await?;
    stream.publish_with("t", "v", PublishOptions::default().delay(HOUR * 5)).await?;
    client.advance(HOUR * 4).await?;
    assert!(sink.try_next_batch(1).unwrap()?.is_empty(), "too early");
    client.advance(HOUR).await?;
    let next =
        async || Ok::<_, ponos::Error>(soon("the event", sink.next()).await.unwrap()?.event().unwrap());
    let first = next().await?;
    first.nack().await?;
    client.advance(HOUR).await?;
    assert!(sink.try_next_batch(1).unwrap()?.is_empty(), "its pause is not over");
    client.advance(HOUR).await?;
    let second = next().await?;
    client.advance(HOUR * 4).await?;
    let third = next().await?;
    assert_eq!([first.count(), second.count(), third.count()], [1, 2, 3]);
    third.ack().await?;
    client.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn an_event_that_no_handler_can_process_does_not_keep_its_group_busy() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let client = Ponos::open(test_clock_url()).await?;
    let stream = client.stream("s").await?;
    let serving = stream.serve("g", async |_, _| Err::<(), _>("never")).await?;
    stream.publish("t", "poison").await?;
    client.advance(HOUR).await?;
    // Some in the first minute, and one each half minute from then on.
    let failures = serving.counts().failed;
    assert!((110..=140).contains(&failures), "{failures} failures in an hour");
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn deadlines_pass_and_time_goes_on_by_itself() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let client = Ponos::open(test_clock_url()).await?;
    let stream = client.stream("s").await?;
    let asks = {
        let stream = stream.clone();
        tokio::spawn(async move { stream.request("t", "?", HOUR).await })
    };
    tokio::task::yield_now().await;
    client.advance(HOUR).await?;
    assert_eq!(soon("the end", asks).await.unwrap().unwrap_err().kind(), ErrorKind::Timeout);
    let short = stream.request("t", "?", Duration::from_millis(30)).await;
    assert_eq!(short.unwrap_err().kind(), ErrorKind::Timeout);
    let other = Ponos::open("memory://deadline").await?;
    let error = other.advance(HOUR).await.unwrap_err();
    assert_eq!(
        error.to_string(),
        "client.advance: the clock can be set only by a client that was opened with clock=test"
    );
    let wrong = Ponos::open("memory://?clock=manual").await.unwrap_err();
    assert!(wrong.to_string().contains("clock=\"manual\" must be \"test\""), "{wrong}");
    Ok(())
}

#[tokio::test]
async fn a_task_waits_from_the_moment_at_which_it_is_due() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let client = Ponos::open(test_clock_url()).await?;
    let pool = client.pool("p").await?;
    pool.enqueue("mail", "old").await?;
    for (priority, hours) in [(0, 2), (1, 2), (2, 9)] {
        pool.enqueue_with("mail", "", TaskOptions::default().priority(priority).delay(HOUR * hours)).await?;
    }
    client.advance(HOUR * 3).await?;
    let hours = |time: Duration| (time + Duration::from_secs(60)).as_secs() / HOUR.as_secs();
    let backlog = pool.backlog().await?;
    let found: Vec<_> = backlog.iter().map(|each| (each.priority, each.tasks, hours(each.oldest))).collect();
    assert_eq!(found, [(0, 2, 3), (1, 1, 1)]);
    client.close().await;
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_month_with_a_worker_on_another_thread_has_all_its_ticks() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let client = Ponos::open(test_clock_url()).await?;
    let (pool, _map) = (client.pool("p").await?, client.map("m").await?);
    let (tell, ticks) = tokio::sync::mpsc::unbounded_channel();
    let _worker = pool.work(Handlers::new().on("k", move |_: Job| std::future::ready(tell.send(())))).await?;
    let options = ScheduleOptions::default().overlap(Overlap::Allow);
    pool.schedule("s", When::Every(HOUR * 12), "k", "", options).await?;
    soon("a month", client.advance(HOUR * 720 + HOUR / 2)).await?;
    assert_eq!((ticks.len(), pool.schedule_info("s").await?.missed), (60, 0));
    Ok(())
}

#[tokio::test]
async fn the_clock_waits_for_a_handler_that_works_before_it_sleeps() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let client = Ponos::open(test_clock_url()).await?;
    let pool = client.pool("p").await?;
    let handler = async |job: Job| {
        if job.recall("worked").is_none() {
            tokio::time::sleep(Duration::from_millis(600)).await;
            job.remember("worked", "").await?;
        }
        job.sleep("pause", HOUR).await
    };
    let _worker = pool.work(Handlers::new().on("k", handler)).await?;
    let task = pool.enqueue("k", "").await?;
    client.advance(HOUR * 2).await?;
    soon("the result", task.result()).await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn the_keys_of_a_ring_expire() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let client = Ponos::open(test_clock_url()).await?;
    let store = ponos::ring::Ring::join("ring://127.0.0.1:0").await?.store("s")?;
    let mut options = ponos::ring::WriteOptions::default();
    options.ttl = Some(24 * HOUR);
    store.set_with("k", "v", options).await?;
    soon("the clock has moved", client.advance(23 * HOUR)).await?;
    assert!(store.get("k").await?.is_some());
    soon("the clock has moved", client.advance(2 * HOUR)).await?;
    assert_eq!(store.get("k").await?, None);
    Ok(())
}

//! Serving a group: what becomes of events whose handlers succeed, fail, panic, hang or are killed.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use ponos::stream::{CancelLevel, Item, Message, ReaderOptions, ServeOptions, Serving, SinkOptions, Start};
use ponos::{Delivery, Error, ErrorKind, Ponos, Result, StepBuilder, Stream};
use ponos_test_support::{Proxy, RedisServer, Victim, soon, until};
use tokio::sync::{Notify, Semaphore};
use tokio::time::Instant;

/// How often the handler of each event was called.
#[derive(Clone, Default)]
struct Seen(Arc<Mutex<BTreeMap<u64, usize>>>);

impl Seen {
    fn add(&self, event: &Delivery) {
        *self.0.lock().entry(event.id().seq).or_default() += 1;
    }

    fn times(&self) -> Vec<usize> {
        self.0.lock().values().copied().collect()
    }
}

async fn fill(stream: &Stream, count: usize) -> Result<()> {
    let batch = (0..count).map(|number| Message::new("t", number.to_string())).collect();
    stream.publish_batch(batch).await.map(drop)
}

fn from_first() -> SinkOptions {
    SinkOptions::default().from(Start::First)
}

fn options() -> ServeOptions {
    ServeOptions::default().sink(from_first())
}

async fn pending(stream: &Stream) -> Result<u64> {
    let info = stream.info().await?.unwrap();
    Ok(info.groups.first().map_or(0, |group| group.pending + group.lag))
}

async fn done(serving: &Serving, count: u64) {
    let done = async || Ok::<_, Error>(serving.counts().done == count);
    until("all are done", done).await.unwrap();
}

#[tokio::test]
async fn what_a_handler_has_done_is_acknowledged() -> Result<()> {
    let client = Ponos::open("memory://serve-done").await?;
    let stream = client.stream("s").await?;
    fill(&stream, 500).await?;
    let seen = Seen::default();
    let serving = {
        let seen = seen.clone();
        stream.serve_with("g", options(), move |event, _| {
            seen.add(&event);
            async { Ok::<(), Error>(()) }
        })
    };
    let serving = serving.await?;
    done(&serving, 500).await;
    soon("closing", serving.close()).await?;
    assert_eq!((seen.times(), pending(&stream).await?), (vec![1; 500], 0));
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn after_an_error_or_a_panic_an_event_comes_again_when_the_pause_is_over() -> Result<()> {
    let client = Ponos::open("memory://serve-again").await?;
    let stream = client.stream("s").await?;
    fill(&stream, 2).await?;
    let pause = Duration::from_millis(200);
    let calls = Arc::new(Mutex::new(Vec::new()));
    let heard = calls.clone();
    let options = options().sink(from_first().backoff([pause]));
    let serving = stream.serve_with("g", options, move |event, _| {
        heard.lock().push((event.id().seq, event.count(), Instant::now()));
        assert!(event.id().seq != 1 || event.count() > 1, "not at once");
        async move { if event.count() > 1 { Ok(()) } else { Err("not yet") } }
    });
    let serving = serving.await?;
    done(&serving, 2).await;
    serving.close().await?;
    assert_eq!(serving.counts().failed, 2);
    for seq in [1, 2] {
        let calls = calls.lock();
        let calls: Vec<_> = calls.iter().filter(|call| call.0 == seq).collect();
        assert_eq!(calls.iter().map(|call| call.1).collect::<Vec<_>>(), [1, 2]);
        // Engines count whole milliseconds.
        assert!(calls[1].2 - calls[0].2 > pause.mul_f64(0.9), "it came too early");
    }
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn an_event_that_is_given_up_has_the_last_error_with_it() -> Result<()> {
    let client = Ponos::open("memory://serve-errors").await?;
    let post = client.scope("post");
    let stream = post.stream("mail").await?;
    fill(&stream, 2).await?;
    let sink = from_first().max_deliver(2).dead_letter("dead").backoff([Duration::ZERO]);
    let serving = stream.serve_with("g", ServeOptions::default().sink(sink), async |event: Delivery, _| {
        assert_eq!(event.id().seq, 1, "no address");
        Err(format!("no route, try {}: {}", event.count(), "é".repeat(2_000)))
    });
    let serving = serving.await?;
    let mut dead =
        post.stream("dead").await?.reader_with(ReaderOptions::default().from(Start::First)).await?;
    let mut errors = Vec::new();
    for _ in 0..2 {
        let Some(Ok(Item::Event(event))) = soon("a dead letter", dead.next()).await else {
            panic!("no event")
        };
        assert_eq!(event.header("ponos-reason"), Some("max_deliver".into()));
        errors.push(String::from_utf8(event.header("ponos-error").unwrap().to_vec()).unwrap());
    }
    errors.sort();
    assert!(errors[0].contains("no address"), "{}", errors[0]);
    assert!(errors[1].starts_with("no route, try 2: é") && errors[1].len() <= 1_000, "{}", errors[1]);
    serving.close().await
}

#[tokio::test]
async fn no_more_handlers_run_than_allowed_also_after_a_change() -> Result<()> {
    let client = Ponos::open("memory://serve-limit").await?;
    let stream = client.stream("s").await?;
    fill(&stream, 40).await?;
    let (running, go) = (Arc::new(AtomicUsize::new(0)), Arc::new(Semaphore::new(0)));
    let (runs, goes) = (running.clone(), go.clone());
    let serving = stream.serve_with("g", options().concurrency(3), move |_, _| {
        let (runs, goes) = (runs.clone(), goes.clone());
        async move {
            runs.fetch_add(1, Ordering::SeqCst);
            goes.acquire().await.unwrap().forget();
            runs.fetch_sub(1, Ordering::SeqCst);
            Ok::<(), Error>(())
        }
    });
    let serving = serving.await?;
    let run = async |count| {
        until("so many run", async || Ok::<_, Error>(running.load(Ordering::SeqCst) == count)).await
    };
    for (limit, finished) in [(3, 0), (3, 10), (5, 10), (1, 15), (1, 20)] {
        serving.set_concurrency(limit)?;
        go.add_permits(finished - serving.counts().done as usize);
        done(&serving, finished as u64).await;
        run(limit).await?;
        tokio::time::sleep(Duration::from_millis(20)).await;
        assert_eq!((running.load(Ordering::SeqCst), serving.counts().running), (limit, limit));
    }
    assert_eq!(serving.set_concurrency(0).unwrap_err().kind(), ErrorKind::Invalid);
    go.add_permits(100);
    done(&serving, 40).await;
    serving.close().await?;
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn closing_lets_handlers_finish_and_leaves_the_other_events() -> Result<()> {
    let client = Ponos::open("memory://serve-drain").await?;
    let stream = client.stream("s").await?;
    fill(&stream, 5).await?;
    let begun = Arc::new(Notify::new());
    let begins = begun.clone();
    let serving = stream.serve_with("g", options().concurrency(1), move |_, cancellation| {
        begins.notify_one();
        async move {
            // It hears that the program closes, and has time for its work.
            while cancellation.level() != Some(CancelLevel::Draining) {
                tokio::time::sleep(Duration::from_millis(2)).await;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
            assert!(!cancellation.is_cancelled());
            Ok::<(), Error>(())
        }
    });
    let serving = serving.await?;
    soon("the first call", begun.notified()).await;
    soon("closing", serving.close()).await?;
    let counts = serving.counts();
    assert_eq!((counts.running, counts.done, counts.abandoned), (0, 1, 0));
    let sink = stream.sink_with("g", from_first()).await?;
    for seq in 2..=5 {
        let event = soon("the next event", sink.next()).await.unwrap()?.event().unwrap();
        assert_eq!((event.id().seq, event.count()), (seq, 1), "nobody has seen it");
        event.ack().await?;
    }
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn while_the_last_handlers_finish_others_get_what_lies_ready() -> Result<()> {
    let client = Ponos::open("memory://serve-ready").await?;
    let stream = client.stream("s").await?;
    fill(&stream, 5).await?;
    let go = Arc::new(Notify::new());
    let goes = go.clone();
    let serving = stream.serve_with("g", options().concurrency(1), move |_, _| {
        let goes = goes.clone();
        async move {
            goes.notified().await;
            Ok::<(), Error>(())
        }
    });
    let serving = serving.await?;
    until("one runs", async || Ok::<_, Error>(serving.counts().running == 1)).await?;
    let others = async {
        let sink = stream.sink_with("g", from_first()).await?;
        for seq in 2..=5 {
            let event = soon("the next event", sink.next()).await.unwrap()?.event().unwrap();
            assert_eq!((event.id().seq, event.count()), (seq, 1), "nobody has seen it");
            event.ack().await?;
        }
        assert_eq!(serving.counts().running, 1);
        go.notify_one();
        Ok(())
    };
    let (closed, others) = tokio::join!(serving.close(), others);
    assert_eq!((closed.and(others)?, serving.counts().done), ((), 1));
    client.close().await;
    Ok(())
}

/// A handler may finish while closing looks whether any is left: on several threads, and again and again.
#[tokio::test(flavor = "multi_thread", worker_threads = 3)]
#[ignore = "make ci: it is slow"]
async fn closing_at_any_moment_loses_no_answer() -> Result<()> {
    let client = Ponos::open("memory://serve-moment").await?;
    let stream = client.stream("s").await?;
    fill(&stream, 1_000).await?;
    let (seen, mut served) = (Seen::default(), 0);
    while served < 1_000 {
        let sees = seen.clone();
        let serving = stream.serve_with("g", options().concurrency(3), move |event, _| {
            sees.add(&event);
            async { Ok::<(), Error>(()) }
        });
        let serving = serving.await?;
        until("it has begun", async || Ok::<_, Error>(serving.counts().done > 0)).await?;
        soon("closing", serving.close()).await?;
        served += serving.counts().done;
    }
    assert_eq!(seen.times(), vec![1; 1_000]);
    client.close().await;
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn a_handler_that_hangs_is_cancelled_then_left_and_its_event_goes_to_others() -> Result<()> {
    let client = Ponos::open("memory://serve-hang").await?;
    let stream = client.stream("s").await?;
    fill(&stream, 1).await?;
    let (begun, cancelled) = (Arc::new(Notify::new()), Arc::new(Notify::new()));
    let (begins, hears) = (begun.clone(), cancelled.clone());
    let grace = Duration::from_millis(50);
    let serving = stream.serve_with("g", options().grace(grace), move |_, cancellation| {
        begins.notify_one();
        let hears = hears.clone();
        async move {
            cancellation.cancelled().await;
            hears.notify_one();
            std::future::pending::<Result<()>>().await
        }
    });
    let serving = serving.await?;
    soon("the call", begun.notified()).await;
    let start = Instant::now();
    soon("closing", serving.close()).await?;
    assert!(start.elapsed() < Duration::from_secs(10), "it took {:?}", start.elapsed());
    soon("it has heard", cancelled.notified()).await;
    assert_eq!((serving.counts().running, serving.counts().abandoned), (0, 1));
    let sink = stream.sink_with("g", from_first()).await?;
    let event = soon("the event", sink.next()).await.unwrap()?.event().unwrap();
    assert_eq!(event.count(), 1, "closing costs no delivery");
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn what_a_cancelled_handler_gives_up_goes_to_others_at_once() -> Result<()> {
    let client = Ponos::open("memory://serve-cancel").await?;
    let stream = client.stream("s").await?;
    fill(&stream, 1).await?;
    let begun = Arc::new(Notify::new());
    let begins = begun.clone();
    let sink = || from_first().backoff([Duration::from_secs(3_600)]);
    let options = options().sink(sink()).grace(Duration::ZERO);
    let serving = stream.serve_with("g", options, move |_, cancellation| {
        begins.notify_one();
        async move {
            cancellation.cancelled().await;
            Err("it was interrupted")
        }
    });
    let serving = serving.await?;
    soon("the call", begun.notified()).await;
    soon("closing", serving.close()).await?;
    assert_eq!((serving.counts().failed, serving.counts().abandoned), (1, 0));
    let sink = stream.sink_with("g", sink()).await?;
    soon("the event", sink.next()).await.unwrap()?.event().unwrap();
    client.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_handler_hears_that_its_event_is_another_consumers() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&proxy.url()).await?);
    let (stream, shaky) = (near.stream("s").await?, far.stream("s").await?);
    fill(&stream, 1).await?;
    let (begun, fenced) = (Arc::new(Notify::new()), Arc::new(Notify::new()));
    let (begins, hears) = (begun.clone(), fenced.clone());
    let serving = shaky.serve_with("g", options(), move |event, cancellation| {
        let hears = hears.clone();
        begins.notify_one();
        async move {
            // Only the first: the event may come back to this consumer.
            if event.count() == 1 {
                cancellation.cancelled().await;
                assert_eq!(cancellation.level(), Some(CancelLevel::Fenced));
                hears.notify_one();
            }
            Ok::<(), Error>(())
        }
    });
    let serving = serving.await?;
    soon("the call", begun.notified()).await;
    proxy.freeze();
    let other = stream.sink_with("g", from_first()).await?;
    let event = soon("it is another's", other.next()).await.unwrap()?.event().unwrap();
    proxy.thaw();
    soon("it is fenced", fenced.notified()).await;
    event.ack().await?;
    until("it does not count", async || Ok::<_, Error>(serving.counts().abandoned == 1)).await?;
    assert_eq!(serving.counts().done, 0);
    soon("closing", serving.close()).await?;
    near.close().await;
    far.close().await;
    Ok(())
}

#[tokio::test(start_paused = true)]
async fn an_event_stays_with_its_handler_for_longer_than_it_may_be_unanswered() -> Result<()> {
    let client = Ponos::open("memory://serve-long").await?;
    let stream = client.stream("s").await?;
    fill(&stream, 1).await?;
    let sink = from_first().ack_wait(Duration::from_millis(800));
    let seen = Seen::default();
    let sees = seen.clone();
    let serving = stream.serve_with("g", options().sink(sink), move |event, cancellation| {
        sees.add(&event);
        async move {
            tokio::time::sleep(Duration::from_secs(2)).await;
            assert_eq!(cancellation.level(), None);
            Ok::<(), Error>(())
        }
    });
    let serving = serving.await?;
    done(&serving, 1).await;
    serving.close().await?;
    assert_eq!((seen.times(), pending(&stream).await?), (vec![1], 0));
    client.close().await;
    Ok(())
}

/// H9; the other properties of calls are in `handler/call_tests.rs`.
#[tokio::test]
async fn a_handler_may_acknowledge_and_write_in_one_step() -> Result<()> {
    let client = Ponos::open("memory://serve-step").await?;
    let scope = client.scope("orders");
    let (stream, totals) = (scope.stream("s").await?, scope.map("totals").await?);
    fill(&stream, 20).await?;
    let map = totals.clone();
    let serving = stream.serve_with("g", options(), move |event, _| {
        let step = StepBuilder::new().map(map.txn().incr("all", 1));
        let impossible =
            StepBuilder::new().map(map.txn().when("none", ponos::Condition::Present).incr("all", 1));
        async move {
            // Neither writes nor acknowledges, so the next step still can.
            event.ack_with(impossible).await.expect_err("its condition does not hold");
            event.ack_with(step).await
        }
    });
    let serving = serving.await?;
    done(&serving, 20).await;
    serving.close().await?;
    assert_eq!((totals.get("all").as_deref(), pending(&stream).await?), (Some(&b"20"[..]), 0));
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn trimmed_events_and_a_deleted_stream_do_not_end_it() -> Result<()> {
    let client = Ponos::open("memory://serve-gap").await?;
    let stream = client.stream("s").await?;
    let serving = stream.serve("g", async |_, _| Ok::<(), Error>(())).await?;
    fill(&stream, 1).await?;
    done(&serving, 1).await;
    stream.destroy().await?;
    fill(&stream, 1).await?;
    done(&serving, 2).await;
    client.close().await;
    soon("the end", serving.ended()).await?;
    Ok(())
}

#[tokio::test]
async fn a_client_that_is_closed_ends_it_though_its_handlers_hang() -> Result<()> {
    let client = Ponos::open("memory://serve-client").await?;
    let stream = client.stream("s").await?;
    fill(&stream, 2).await?;
    let hangs = async |_, _| std::future::pending::<Result<()>>().await;
    let serving = stream.serve_with("g", options().concurrency(1), hangs).await?;
    until("one runs", async || Ok::<_, Error>(serving.counts().running == 1)).await?;
    client.close().await;
    soon("the end", serving.ended()).await?;
    assert_eq!(serving.counts().abandoned, 1);
    Ok(())
}

#[tokio::test]
async fn cut_connections_lose_no_event() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&proxy.url()).await?);
    let (stream, shaky) = (near.stream("s").await?, far.stream("s").await?);
    fill(&stream, 1_000).await?;
    let seen = Seen::default();
    let sees = seen.clone();
    let serving = shaky.serve_with("g", options().concurrency(8), move |event, _| {
        sees.add(&event);
        async { Ok::<(), Error>(()) }
    });
    let serving = serving.await?;
    for part in 1..5 {
        until("some are done", async || Ok::<_, Error>(serving.counts().done >= part * 150)).await?;
        proxy.cut();
    }
    until("all are settled", async || Ok::<_, Error>(pending(&stream).await? == 0)).await?;
    assert_eq!(seen.times().len(), 1_000);
    soon("closing", serving.close()).await?;
    near.close().await;
    far.close().await;
    Ok(())
}

/// Begins to work on events and never finishes: the other end of the test that kills it.
#[tokio::test]
#[ignore = "a process that other tests start and kill"]
async fn victim_serves_and_never_finishes() -> Result<()> {
    let Some(url) = Victim::url() else { return Ok(()) };
    let client = Ponos::open(&url).await?;
    let stream = client.stream("s").await?;
    let serving = stream.serve_with("g", options(), async |_, _| std::future::pending::<Result<()>>().await);
    serving.await?.ended().await
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn what_a_killed_process_worked_on_is_served_by_another() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    fill(&stream, 64).await?;
    let victim = Victim::start("stream::serve::victim_serves_and_never_finishes", &server.url());
    until("it works on all", async || {
        let groups = stream.info().await?.map(|info| info.groups).unwrap_or_default();
        Ok::<_, Error>(groups.first().is_some_and(|group| group.pending == 64))
    })
    .await?;
    let serving = stream.serve_with("g", options(), async |_, _| Ok::<(), Error>(())).await?;
    victim.kill();
    done(&serving, 64).await;
    serving.close().await?;
    assert_eq!(pending(&stream).await?, 0);
    client.close().await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it kills a process"]
async fn one_crash_gives_no_event_up_even_at_its_last_delivery() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    let group = from_first().order(ponos::stream::Order::Total).max_deliver(1);
    stream.sink_with("g", group).await?.close().await?;
    fill(&stream, 6).await?;
    let victim = Victim::start("stream::serve::victim_serves_and_never_finishes", &server.url());
    let has_all = async || Ok::<_, Error>(stream.info().await?.unwrap().groups[0].pending == 6);
    until("it has fetched all", has_all).await?;
    victim.kill();
    let seen = Seen::default();
    let calls = seen.clone();
    let note = move |event: Delivery, _| {
        calls.add(&event);
        async { Ok::<(), Error>(()) }
    };
    done(&stream.serve_with("g", options(), note).await?, 6).await;
    assert!(seen.0.lock().keys().copied().eq(1..=6));
    client.close().await;
    Ok(())
}

//! Callers on threads of their own, as those of other languages are: one that is alone reads its answers itself, and everything
//! holds as if the runtime had read them.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::collections::{BTreeSet, VecDeque};
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use bytes::Bytes;
use futures_util::FutureExt as _;
use futures_util::future::maybe_done;
use ponos::ring::{JoinOptions, Ring};
use ponos::{Blocking, Callers, Error, ErrorKind, Event, Map, OpenOptions, Ponos, Result};
use ponos_test_support::{Proxy, RedisServer, real_time_bound, soon, until};
use tokio::runtime::Handle;

async fn map(url: &str, blocking: Blocking) -> Result<(Ponos, Map)> {
    let client = Ponos::open_for(url, OpenOptions::default(), Callers::Far(blocking)).await?;
    let map = client.map("m").await?;
    Ok((client, map))
}

/// A thread that calls, outside the runtime.
fn caller<T: Send + 'static>(call: impl Future<Output = T> + Send + 'static) -> thread::JoinHandle<T> {
    let handle = Handle::current();
    thread::spawn(move || handle.block_on(call))
}

async fn joined<T: Send + 'static>(thread: thread::JoinHandle<T>) -> T {
    soon("the end of a caller", tokio::task::spawn_blocking(|| thread.join().unwrap())).await.unwrap()
}

/// Long and short answers, alone and beside others, with changes of another node in between: each caller gets its own.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make ci-long: it is slow"]
async fn each_caller_gets_its_own_answer() -> Result<()> {
    static BLOCKED: AtomicU64 = AtomicU64::new(0);
    let count = |wait: &mut (dyn FnMut() + Send)| {
        BLOCKED.fetch_add(1, Ordering::SeqCst);
        wait();
    };
    let server = RedisServer::start();
    let (_client, map) = map(&server.url(), count).await?;
    let long = Bytes::from(vec![b'l'; 100_000]);
    map.set("long", long.clone()).await?;
    let writer = |name: &'static str, times: u64| {
        let (map, long) = (map.clone(), long.clone());
        caller(async move {
            let mut revisions = BTreeSet::new();
            for turn in 1..=times {
                let counted = map.incr(name, 1).await?;
                assert_eq!(counted.value, turn as i64);
                revisions.insert(counted.revision);
                if turn % 50 == 0 {
                    assert_eq!(map.get_latest("long").await?.map(|entry| entry.value), Some(long.clone()));
                }
            }
            Ok::<_, Error>(revisions)
        })
    };
    let mut all = joined(writer("alone", 2_000)).await?;
    let alone = BLOCKED.load(Ordering::SeqCst);
    assert!(alone > 200, "only {alone} calls of 2,000 have read their answers");
    let together: Vec<_> = ["a", "b", "c", "d"].map(|name| writer(name, 1_000)).into();
    for writer in together {
        all.append(&mut joined(writer).await?);
    }
    assert_eq!(all.len(), 6_000, "each write has a revision of its own");
    assert_eq!(map.revision(), 6_001);
    Ok(())
}

/// A batch leaves on the thread that reads an answer, and the next one on the caller's.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make ci-long: it is slow"]
async fn writes_that_one_thread_begins_without_waiting_keep_their_order() -> Result<()> {
    let server = RedisServer::start();
    let (_client, map) = map(&server.url(), |wait| wait()).await?;
    map.set("k", "v").await?; // the server knows the script now
    joined(caller(async move {
        let mut writes = VecDeque::new();
        let mut revision = map.revision();
        for number in 0..10_000 {
            let mut write = Box::pin(maybe_done(map.set("k", "v")));
            write.as_mut().now_or_never();
            writes.push_back(write);
            while writes.len() > number % 7 {
                let mut oldest = writes.pop_front().unwrap();
                oldest.as_mut().await;
                revision += 1;
                assert_eq!(oldest.as_mut().take_output().unwrap()?.revision, revision);
            }
        }
        Ok(())
    }))
    .await
}

/// What another node writes is heard as soon, though a caller of this one reads.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn changes_of_others_are_heard_beside_a_lone_caller() -> Result<()> {
    let server = RedisServer::start();
    let (_one, mine) = map(&server.url(), |wait| wait()).await?;
    let (_two, theirs) = map(&server.url(), |wait| wait()).await?;
    let mut events = mine.watch("theirs");
    assert!(matches!(events.next().await, Some(Event::Synced { .. })));
    let busy = mine.clone();
    let busy = caller(async move {
        let start = Instant::now();
        while start.elapsed() < Duration::from_millis(500) {
            busy.set("mine", "v").await?;
        }
        Ok::<_, Error>(())
    });
    for number in 0..50 {
        let value = Bytes::from(format!("{number}"));
        theirs.set("theirs", value.clone()).await?;
        let event = soon("an event", events.next()).await.unwrap();
        assert!(matches!(event, Event::Set { value: seen, .. } if seen == value));
    }
    joined(busy).await
}

/// Cut connections and a server that stops answering end a call as they would without it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make ci: it has a bound in real time"]
async fn faults_end_the_call_of_who_reads_soon() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (_client, map) = map(&format!("{}?timeout=400ms", proxy.url()), |wait| wait()).await?;
    let counting = map.clone();
    let counting = caller(async move {
        let (mut sure, mut perhaps, start) = (0_i64, 0, Instant::now());
        while sure == 0 || start.elapsed() < Duration::from_millis(800) {
            match counting.incr("n", 1).await {
                Ok(_) => sure += 1,
                Err(error) if error.maybe_applied() => perhaps += 1,
                Err(_) => {}
            }
        }
        (sure, perhaps)
    });
    while !counting.is_finished() {
        tokio::time::sleep(Duration::from_millis(20)).await;
        proxy.cut();
    }
    let (sure, perhaps) = joined(counting).await;
    let counted = soon("an answer", async {
        loop {
            if let Ok(entry) = map.get_latest("n").await {
                return entry.map_or(0, |entry| std::str::from_utf8(&entry.value).unwrap().parse().unwrap());
            }
        }
    })
    .await;
    assert!(sure > 0 && (sure..=sure + perhaps).contains(&counted), "{sure} + {perhaps}, not {counted}");

    let frozen = map.clone();
    let frozen = caller(async move {
        loop {
            let start = Instant::now();
            if let Err(error) = frozen.set("k", "v").await {
                return (error, start.elapsed());
            }
        }
    });
    let before = map.revision();
    until("calls follow each other", async || Ok::<_, Error>(map.revision() > before + 100)).await?;
    proxy.freeze();
    let (error, taken) = joined(frozen).await;
    assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Timeout, true), "{error}");
    real_time_bound(taken, Duration::from_secs(2));
    proxy.thaw();
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make ci-long: it is slow"]
async fn a_lone_caller_of_a_ring_gets_its_own_answers_also_after_a_peer_has_left() -> Result<()> {
    let first = Ring::join("ring://127.0.0.1:0/far").await?;
    let url = format!("ring://127.0.0.1:0/far?timeout=60s&peers={}", first.address());
    let second = Ring::join(&url).await?;
    let mut options = JoinOptions::default();
    options.callers = Callers::Far(|wait| wait());
    let store = Ring::join_with(&url, options).await?.store("s")?;
    let write_and_read = |store: ponos::ring::Store| async move {
        for number in 0..200 {
            // Some answers take many reads.
            let value = Bytes::from(vec![number; if number % 50 == 0 { 100_000 } else { 100 }]);
            store.set("key", value.clone()).await?;
            assert_eq!(store.get("key").await?, Some(value));
        }
        Ok::<_, Error>(())
    };
    joined(caller(write_and_read(store.clone()))).await?;
    second.leave().await?;
    joined(caller(write_and_read(store))).await
}

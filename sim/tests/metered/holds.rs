//! After a "too many requests", the queued tasks do not call the provider.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use ponos::pool::{BatchOptions, Handlers, Job, Limit, TaskOptions, Whose};
use ponos::{Bytes, WaitCause};
use ponos_sim::run::stage;
use tokio::time::{Instant, sleep};

use super::{Fleet, REDIS, ms, open};

/// The provider refuses all calls in the first 30 s, and asks for a pause of 40 s.
fn refused_at_first(calls: Arc<AtomicUsize>, holds_tenant: bool) -> Handlers {
    let began = Instant::now();
    Handlers::new().on("call", move |job: Job| {
        let is_refused = began.elapsed() < ms(30_000) && job.tenant() != "other";
        calls.fetch_add(1, Ordering::Relaxed);
        async move {
            match (is_refused, holds_tenant) {
                (false, _) => Ok(()),
                (true, false) => job.hold_kind(ms(40_000)).await,
                (true, true) => job.hold_tenant(ms(40_000)).await,
            }
        }
    })
}

#[test]
fn a_hold_keeps_a_thousand_tasks_queued_and_costs_no_retry() {
    for (parts, holds_tenant) in [(1, false), (4, false), (1, true), (4, true)] {
        stage(0, 2, &[], async |net| {
            let (_client, pool) = open(&net, 0, REDIS, parts).await;
            let limit = Limit { running: Some(50), ..Limit::default() };
            if parts > 1 {
                pool.limit(&Whose::Kind("call".into()), limit).await.unwrap();
            }
            let options = BatchOptions::default().task(TaskOptions::default().tenant("acme").retries(0));
            let tasks = pool.enqueue_many("call", vec![Bytes::new(); 1_000], options).await.unwrap().tasks;
            let calls = Arc::new(AtomicUsize::new(0));
            let mut fleet = Fleet {
                concurrency: 8,
                ..Fleet::new(&net, parts, refused_at_first(calls.clone(), holds_tenant))
            };
            fleet.start(1).await;
            sleep(ms(10_000)).await;
            let other = pool.for_tenant("other").enqueue("call", "").await.unwrap();
            assert_eq!(other.result_within(ms(5_000)).await.is_ok(), holds_tenant);
            let why = tasks[999].why().await.unwrap();
            assert!(why.cause == WaitCause::Hold && why.until.is_some(), "{why:?}");
            let limits = pool.limits().await.unwrap();
            let held: Vec<_> = limits.iter().filter(|limit| limit.held_until.is_some()).collect();
            let whose = if holds_tenant { Whose::Tenant("acme".into()) } else { Whose::Kind("call".into()) };
            assert!(held.len() == 1 && held[0].whose == whose, "{limits:?}");
            assert!(calls.load(Ordering::Relaxed) <= 9, "{calls:?}");
            sleep(ms(35_000)).await;
            for task in tasks {
                task.result_within(ms(100)).await.unwrap();
            }
            assert_eq!(pool.limits().await.unwrap().len(), usize::from(parts > 1));
        });
    }
}

#[test]
fn an_operator_ends_a_hold() {
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let mut fleet = Fleet::new(&net, 1, refused_at_first(Arc::default(), false));
        fleet.start(1).await;
        let task = pool.enqueue("call", "").await.unwrap();
        sleep(ms(31_000)).await;
        pool.resume(&Whose::Kind("call".into())).await.unwrap();
        task.result_within(ms(100)).await.unwrap();
    });
}

#[test]
fn a_hold_of_no_time_is_no_busy_loop() {
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let mut fleet =
            Fleet::new(&net, 1, Handlers::new().on("call", async |job: Job| job.hold_kind(ms(0)).await));
        fleet.start(1).await;
        let task = pool.enqueue("call", "").await.unwrap();
        sleep(ms(10_000)).await;
        assert!((10..=41).contains(&task.info().await.unwrap().starts));
    });
}

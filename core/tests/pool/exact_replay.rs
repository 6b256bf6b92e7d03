//! The rules that a kind's `exact_replay` chooses, and the warnings of a kind that has not chosen.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use ponos::pool::{Done, Handlers, Job, KindOptions, Pool, TaskOptions, TaskState};
use ponos::{Bytes, Error, Ponos, Result};
use ponos_test_support::{Log, soon, until};

use crate::topology::warnings;

const RUNS: usize = 4;

/// What handlers have done, in order.
#[derive(Clone, Default)]
struct Effects(Arc<Mutex<Vec<String>>>);

impl Effects {
    fn note(&self, effect: impl Into<String>) {
        self.0.lock().push(effect.into());
    }

    fn count(&self, effect: &str) -> usize {
        self.0.lock().iter().filter(|each| *each == effect).count()
    }

    async fn until(&self, effect: &str) -> Result<()> {
        until(effect, async || Ok(self.count(effect) > 0)).await
    }

    async fn step(&self, job: &Job, name: &str) -> Result<Bytes> {
        job.once(name, async {
            self.note(name);
            if name == "refused" { Err(Error::unavailable("too many requests")) } else { Ok(Bytes::new()) }
        })
        .await
    }
}

/// Each with whether its rules are the exact ones, and whether it is told of the option.
fn kinds() -> [(KindOptions, bool, bool); 5] {
    let plain = KindOptions::default;
    [
        (plain(), false, true),
        (plain().exact_replay(false), false, false),
        (plain().exact_replay(true), true, false),
        (plain().compensates(), true, false),
        (plain().compensates().exact_replay(false), false, false),
    ]
}

async fn pool() -> Result<Pool> {
    static STORES: AtomicUsize = AtomicUsize::new(0);
    let url = format!("memory://exact-replay-{}", STORES.fetch_add(1, Ordering::Relaxed));
    Ponos::open(&url).await?.pool("p").await
}

/// Works on a task whose handler is `body`, and postpones it until it has run `RUNS` times.
async fn poll<F>(options: KindOptions, body: fn(Job, Effects) -> F) -> Result<Effects>
where
    F: Future<Output = Result<()>> + Send + 'static,
{
    let (pool, effects) = (pool().await?, Effects::default());
    let seen = effects.clone();
    let handler = move |job: Job| {
        let effects = seen.clone();
        async move {
            effects.note("run");
            body(job, effects.clone()).await?;
            let is_last = effects.count("run") == RUNS;
            Ok::<_, Error>(if is_last { Done::from(()) } else { Done::Back(Duration::ZERO) })
        }
    };
    let _worker = pool.work(Handlers::new().on("k", handler).defaults("k", options)).await?;
    soon("the result", pool.enqueue("k", "").await?.result()).await?;
    Ok(effects)
}

#[tokio::test]
async fn a_caught_error_is_forgotten_at_a_postpone_unless_the_replay_is_exact() -> Result<()> {
    for (options, is_exact, is_told) in kinds() {
        let log = Log::capture();
        let effects = poll(options.clone(), |job: Job, effects: Effects| async move {
            assert!(effects.step(&job, "refused").await.is_err());
            effects.step(&job, "tell").await.map(drop)
        })
        .await?;
        let calls = if is_exact { 1 } else { RUNS };
        assert_eq!((effects.count("refused"), effects.count("tell")), (calls, 1), "{options:?}");
        assert_eq!(warnings(&log, &["exact_replay"]), usize::from(is_told), "{options:?}");
    }
    Ok(())
}

#[tokio::test]
async fn a_step_that_the_handler_has_cancelled_runs_again_after_a_postpone() -> Result<()> {
    let effects = poll(KindOptions::default(), |job: Job, effects: Effects| async move {
        let (begin, has_begun) = tokio::sync::oneshot::channel::<()>();
        let hangs = job.once("slow", async {
            effects.note("slow");
            drop(begin);
            std::future::pending::<Result<Bytes>>().await
        });
        tokio::select! {
            ended = hangs => panic!("{ended:?}"),
            _ = has_begun => {}
        }
        effects.step(&job, "tell").await.map(drop)
    })
    .await?;
    assert_eq!((effects.count("slow"), effects.count("tell")), (RUNS, 1));
    Ok(())
}

#[tokio::test]
async fn each_postponed_run_adds_its_task_unless_the_replay_is_exact() -> Result<()> {
    for (options, is_exact, is_told) in kinds() {
        let log = Log::capture();
        let effects = poll(options.clone(), |job: Job, effects: Effects| async move {
            effects.note(job.enqueue("sync", "ann", TaskOptions::default()).await?.id());
            effects.step(&job, "greet").await.map(drop)
        })
        .await?;
        let first_id = effects.0.lock()[1].clone();
        assert_eq!(effects.count(&first_id), if is_exact { RUNS } else { 1 }, "{options:?}");
        assert_eq!(warnings(&log, &["exact_replay"]), usize::from(is_told), "{options:?}");
    }
    Ok(())
}

#[tokio::test]
async fn a_run_after_a_wait_stays_a_replay_in_a_task_that_has_postponed() -> Result<()> {
    let (pool, effects) = (pool().await?, Effects::default());
    let seen = effects.clone();
    let handler = move |job: Job| {
        let effects = seen.clone();
        async move {
            effects.note("run");
            effects.note(job.enqueue("sync", "ann", TaskOptions::default()).await?.id());
            effects.step(&job, "greet").await?;
            if effects.count("run") == 1 {
                return Ok(Done::Back(Duration::ZERO));
            }
            job.wait("go", None).await.map(|_| Done::from(()))
        }
    };
    // With a time limit, a task is suspended at once.
    let options = KindOptions::default().time_limit(Duration::from_secs(600));
    let _worker = pool.work(Handlers::new().on("k", handler).defaults("k", options)).await?;
    let task = pool.enqueue("k", "").await?;
    until("it waits", async || Ok::<_, Error>(task.info().await?.state == TaskState::Waiting)).await?;
    task.signal("go", "").await?;
    soon("the result", task.result()).await?;
    let ids: Vec<_> = effects.0.lock().iter().filter(|effect| effect.starts_with("t.")).cloned().collect();
    assert!(ids.len() == 3 && ids[0] != ids[1] && ids[1] == ids[2], "{ids:?}");
    Ok(())
}

#[tokio::test]
async fn a_retry_forgets_a_caught_error_only_if_the_kind_asks_for_that() -> Result<()> {
    for (options, calls) in [(KindOptions::default(), 1), (KindOptions::default().exact_replay(false), 3)] {
        let (pool, effects) = (pool().await?, Effects::default());
        let seen = effects.clone();
        let handler = move |job: Job| {
            let effects = seen.clone();
            async move {
                assert!(effects.step(&job, "refused").await.is_err());
                effects.step(&job, "tell").await?;
                Err::<(), _>(Error::unavailable("later"))
            }
        };
        let _worker = pool.work(Handlers::new().on("k", handler).defaults("k", options)).await?;
        let retries = TaskOptions::default().retries(2).backoff(Duration::ZERO, Duration::ZERO);
        assert!(soon("the end", pool.enqueue_with("k", "", retries).await?.result()).await.is_err());
        assert_eq!((effects.count("refused"), effects.count("tell")), (calls, 1));
    }
    Ok(())
}

#[tokio::test]
async fn the_last_worker_finishes_its_task_unless_the_replay_is_exact() -> Result<()> {
    for (options, is_exact, is_told) in kinds() {
        let log = Log::capture();
        let (pool, effects) = (pool().await?, Effects::default());
        let seen = effects.clone();
        let handler = move |job: Job| {
            let effects = seen.clone();
            async move {
                effects.step(&job, "charge").await?;
                while job.stop_reason().is_none() {
                    tokio::time::sleep(Duration::from_millis(5)).await;
                }
                effects.step(&job, "ship").await
            }
        };
        let worker = pool.work(Handlers::new().on("k", handler).defaults("k", options.clone())).await?;
        // It cannot take the task.
        let _other = pool.work(Handlers::new().on("other kind", async |_: Job| Ok::<_, Error>(()))).await?;
        pool.enqueue("k", "").await?;
        effects.until("charge").await?;
        worker.close().await;
        assert_eq!(effects.count("ship"), usize::from(!is_exact), "{options:?}");
        assert_eq!(warnings(&log, &["finishes a task first"]), usize::from(is_told), "{options:?}");
    }
    Ok(())
}

#[tokio::test]
async fn a_cancelled_handler_cleans_up_unless_it_has_waited_or_the_replay_is_exact() -> Result<()> {
    for (is_exact, has_waited) in [(false, false), (true, false), (false, true)] {
        let (pool, effects) = (pool().await?, Effects::default());
        let seen = effects.clone();
        let handler = move |job: Job| {
            let effects = seen.clone();
            async move {
                if has_waited {
                    job.sleep("a moment", Duration::ZERO).await?;
                }
                effects.step(&job, "lock").await?;
                effects.note("works");
                job.cancelled().await;
                effects.step(&job, "tell").await?;
                effects.step(&job, "unlock").await
            }
        };
        let options = KindOptions::default().exact_replay(is_exact);
        let worker = pool.work(Handlers::new().on("k", handler).defaults("k", options)).await?;
        let task = pool.enqueue("k", "").await?;
        effects.until("works").await?;
        task.cancel().await?;
        drop(soon("the end", task.result()).await);
        worker.close().await;
        assert_eq!(effects.count("unlock"), usize::from(!is_exact && !has_waited), "{is_exact} {has_waited}");
    }
    Ok(())
}

#[tokio::test]
async fn after_a_step_that_ignores_its_cancel_only_a_kind_that_asks_for_it_cleans_up() -> Result<()> {
    for (options, is_exact, is_told) in kinds().into_iter().filter(|(options, ..)| !options.compensates) {
        let log = Log::capture();
        let (pool, effects) = (pool().await?, Effects::default());
        let seen = effects.clone();
        let handler = move |job: Job| {
            let effects = seen.clone();
            async move {
                let upload = async {
                    effects.note("uploads");
                    job.cancelled().await;
                    Ok::<_, Error>(Bytes::new())
                };
                job.once("upload", upload).await?;
                effects.step(&job, "unlock").await
            }
        };
        let worker = pool.work(Handlers::new().on("k", handler).defaults("k", options.clone())).await?;
        let task = pool.enqueue("k", "").await?;
        effects.until("uploads").await?;
        task.cancel().await?;
        drop(soon("the end", task.result()).await);
        worker.close().await;
        assert_eq!(effects.count("unlock"), usize::from(!is_exact && !is_told), "{options:?}");
        assert_eq!(warnings(&log, &["exact_replay"]), usize::from(is_told), "{options:?}");
    }
    Ok(())
}

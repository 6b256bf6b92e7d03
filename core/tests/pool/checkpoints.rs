//! A checkpoint is written once: `once`, its limits, and resuming without some.

use std::time::Duration;

use ponos::pool::{CheckpointState, Done, Handlers, Job, KindOptions, ResumeOptions, TaskOptions, TaskState};
use ponos::{Bytes, Condition, Error, ErrorKind, Ponos, Result};
use ponos_test_support::Log;

use super::{Effects, everywhere, reaches};

const MS: Duration = Duration::from_millis(1);

fn quick_retries() -> TaskOptions {
    TaskOptions::default().backoff(MS, MS)
}

#[tokio::test]
async fn a_function_whose_result_cannot_be_stored_does_not_run_again() {
    everywhere(async |url| {
        let pool = Ponos::open(&format!("{url}&max_value=100")).await?.pool("p").await?;
        let effects = Effects::default();
        let order = async |job: Job, effects: Effects| {
            let charge = async { effects.make("charge").await.map(|_| Bytes::from(vec![0; 101])) };
            job.once("charge", charge).await
        };
        let _worker = pool.work(effects.on("order", order)).await?;
        let task = pool.enqueue_with("order", "", quick_retries()).await?;
        for starts in [1, 2] {
            let error = task.result().await.expect_err("it is given up").to_string();
            assert!(error.contains("\"charge\" cannot be stored: the result has 101 bytes"), "{error}");
            assert_eq!(task.info().await?.starts, starts, "it is not retried");
            task.resume(None).await?;
        }
        assert_eq!(effects.all(), ["charge"]);
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_name_that_once_uses_twice_gives_the_first_result_and_a_warning() -> Result<()> {
    let log = Log::capture();
    let pool = Ponos::open("memory://").await?.pool("p").await?;
    let mail = async |job: Job, effects: Effects| {
        // To try again after an error is no second use.
        job.once("send", async { Err(Error::unavailable("down")) }).await.expect_err("it fails");
        job.once("send", effects.make("ann")).await?;
        job.once("send", effects.make("bob")).await
    };
    let _worker = pool.work(Effects::default().on("mail", mail)).await?;
    assert_eq!(pool.enqueue("mail", "").await?.result().await?, "ann");
    let warnings: Vec<_> = log.lines().into_iter().filter(|line| line.starts_with("WARN")).collect();
    assert!(
        matches!(&warnings[..], [line] if line.contains("twice") && line.contains("send")),
        "{warnings:?}"
    );
    Ok(())
}

#[tokio::test]
async fn a_function_with_retries_fails_for_good_and_every_run_gets_its_error() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let effects = Effects::default();
        let order = async |job: Job, effects: Effects| {
            let ship =
                async || effects.make("ship").await.and(Err::<Bytes, _>(Error::unavailable("no truck")));
            let error = job.once_retried("ship", 2, ship).await.expect_err("it always fails");
            job.once("refund", effects.make("refund")).await?;
            job.wait("go", None).await?;
            Ok(error.to_string())
        };
        let _worker = pool.work(effects.on("order", order)).await?;
        let task = pool.enqueue_with("order", "", quick_retries().retries(0)).await?;
        reaches(&task, TaskState::Waiting).await?;
        task.signal("go", "").await?;
        let said = String::from_utf8_lossy(&task.result().await?).into_owned();
        assert!(said.contains("has failed 3 times") && said.contains("no truck"), "{said}");
        assert_eq!(effects.all(), ["ship", "ship", "ship", "refund"]);
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn progress_resets_the_failures_of_a_task_whether_or_not_it_has_waited() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let stumble = async |job: Job| {
            if job.payload() == b"waits" {
                job.sleep("nap", Duration::ZERO).await?;
            }
            for name in ["a", "b", "c"] {
                if job.recall(name).is_none() {
                    job.once(name, async { Ok::<_, Error>(Bytes::new()) }).await?;
                    return Err(Error::unavailable("it stumbles"));
                }
            }
            Ok(())
        };
        let _worker = pool.work(Handlers::new().on("k", stumble)).await?;
        pool.enqueue_with("k", "waits", quick_retries().retries(1)).await?.result().await?;
        pool.enqueue_with("k", "", quick_retries().retries(1)).await?.result().await?;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_step_counts_once_and_its_refusal_stays() {
    everywhere(async |url| {
        let shop = Ponos::open(&url).await?.scope("shop");
        let (stock, pool) = (shop.map("stock").await?, shop.pool("p").await?);
        let map = stock.clone();
        let order = move |job: Job| {
            let map = map.clone();
            async move {
                job.once_with("count", map.txn().incr("orders", 1)).await?;
                let pen = map.txn().when("closed", Condition::Absent).incr("pens", -1);
                let refusal = job.once_with("reserve", pen).await.err().map(|error| error.kind());
                job.wait("go", None).await?;
                Ok::<_, Error>(format!("{refusal:?}"))
            }
        };
        stock.set("closed", "yes").await?;
        let _worker = pool.work(Handlers::new().on("order", order)).await?;
        let task = pool.enqueue("order", "").await?;
        reaches(&task, TaskState::Waiting).await?;
        stock.delete("closed").await?;
        task.signal("go", "").await?;
        assert_eq!(task.result().await?, "Some(Conflict)");
        assert_eq!(stock.get("orders").as_deref(), Some(&b"1"[..]));
        assert_eq!(stock.get("pens"), None);
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_resumed_task_forgets_the_chosen_checkpoints_and_a_new_payload_warns_of_the_others() {
    everywhere(async |url| {
        let log = Log::capture();
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let effects = Effects::default();
        let refund = async |job: Job, effects: Effects| {
            // Their order is not that of their names.
            for name in ["c", "a", "b"] {
                job.once(name, effects.make(name)).await?;
            }
            Ok(if job.payload() == b"right" { Done::from(()) } else { Done::GiveUp("too much".into()) })
        };
        let handlers =
            effects.on("refund", refund).defaults("refund", KindOptions::default().keep_checkpoints());
        let _worker = pool.work(handlers).await?;
        let task = pool.enqueue("refund", "").await?;
        let none = ResumeOptions::default;
        let choices = [none().forget_from("a"), none().forget("a"), none().keep(&["a"]), none().keep(&[])];
        for (options, again) in choices.into_iter().zip(["a b", "a", "c b", "c a b"]) {
            task.result().await.expect_err("it is given up");
            let before = effects.all().len();
            task.resume_with(Some("wrong".into()), options).await?;
            task.result().await.expect_err("it is given up");
            assert_eq!(effects.all()[before..].join(" "), again);
        }
        let warned = || log.lines().iter().any(|line| line.contains("keeps the checkpoints"));
        assert!(!warned());
        let unknown = task.resume_with(None, none().forget("d")).await.expect_err("there is none");
        assert!(unknown.to_string().contains("it has \"c\", \"a\", \"b\""), "{unknown}");
        task.resume(Some("right".into())).await?;
        task.result().await?;
        assert!(warned());
        let kept: Vec<_> = task.checkpoints().await?.into_iter().map(|it| (it.value, it.state)).collect();
        assert_eq!(kept, ["c", "a", "b"].map(|value| (Bytes::from(value), CheckpointState::Done)));
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn the_limit_on_bytes_names_the_largest_checkpoint_and_spares_released_programs() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let hoard = async |job: Job| {
            if job.payload() == b"waits" {
                job.sleep("nap", Duration::ZERO).await?;
            }
            for number in 0..17 {
                let size = if number == 3 { 1 << 20 } else { 1_000_000 };
                job.once(&format!("part {number}"), async { Ok::<_, Error>(vec![0; size].into()) }).await?;
            }
            Ok::<_, Error>(())
        };
        let _worker = pool.work(Handlers::new().on("k", hoard)).await?;
        pool.enqueue("k", "").await?.result().await?;
        let task = pool.enqueue("k", "waits").await?;
        let error = task.result().await.expect_err("it is too much").to_string();
        assert!(error.contains("\"part 16\"") && error.contains("the largest is \"part 3\""), "{error}");
        assert_eq!(
            task.info().await?.starts,
            1,
            "consecutive checkpoints need no replay, and a limit no retry"
        );
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn the_checkpoint_above_the_limit_is_refused_before_its_function_runs() -> Result<()> {
    let pool = Ponos::open("memory://").await?.pool("p").await?;
    let effects = Effects::default();
    let count = async |job: Job, effects: Effects| {
        job.sleep("nap", Duration::ZERO).await?;
        for number in 1..10_000 {
            job.once(&number.to_string(), async { Ok::<_, Error>(Bytes::new()) }).await?;
        }
        job.once("last", effects.make("last")).await
    };
    let _worker = pool.work(effects.on("k", count)).await?;
    let task = pool.enqueue_with("k", "", TaskOptions::default().park()).await?;
    reaches(&task, TaskState::Parked).await?;
    assert!(
        task.info()
            .await?
            .error
            .is_some_and(|error| error.contains("\"last\" is refused: the task has 10000"))
    );
    assert_eq!(effects.all(), [""; 0]);
    assert_eq!(task.signal("more", "").await.expect_err("no room").kind(), ErrorKind::Limited);
    Ok(())
}

#[tokio::test]
async fn a_token_is_the_same_in_all_runs_until_the_task_begins_again() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let effects = Effects::default();
        let round = async |job: Job, effects: Effects| {
            effects.make(&job.token_of("charge")).await?;
            assert_ne!(job.token_of("charge"), job.token_of("refund"));
            if job.recall("seen").is_none() {
                job.remember("seen", "").await?;
                return Ok(Done::Back(MS));
            }
            Ok(if job.payload() == b"first" {
                Done::Again("second".into())
            } else {
                job.header("h").expect("kept").to_vec().into()
            })
        };
        let _worker = pool.work(effects.on("k", round)).await?;
        let task = pool.enqueue_with("k", "first", TaskOptions::default().header("h", "kept")).await?;
        assert_eq!(task.result().await?, "kept");
        let [a, b, c, d] = &effects.all()[..] else { panic!("four runs: {:?}", effects.all()) };
        assert!(a == b && b != c && c == d && a.len() <= 32, "{a} {b} {c} {d}");
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn with_replay_always_an_effect_outside_of_once_is_repeated() -> Result<()> {
    for (url, expected) in [("memory://a", "bare a b"), ("memory://b?replay=always", "bare a bare b bare")] {
        let pool = Ponos::open(url).await?.pool("p").await?;
        let effects = Effects::default();
        let order = async |job: Job, effects: Effects| {
            effects.make("bare").await?;
            job.once("a", effects.make("a")).await?;
            job.once("b", effects.make("b")).await
        };
        let _worker = pool.work(effects.on("order", order)).await?;
        assert_eq!(pool.enqueue("order", "").await?.result().await?, "b");
        assert_eq!(effects.all().join(" "), expected);
    }
    Ok(())
}

#[tokio::test]
async fn a_function_that_outlasts_its_failed_handler_is_stored_and_nothing_begins_behind_it() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let effects = Effects::default();
        let order = async |job: Job, effects: Effects| {
            if job.attempt() > 1 {
                return job.once("charge", effects.make("charge")).await;
            }
            // As a branch of `gather` or `Promise.all`, it is not cancelled with its handler.
            let (begins, has_begun) = tokio::sync::oneshot::channel();
            let mut branch = tokio::task::JoinSet::new();
            branch.spawn(async move {
                let charge = async {
                    begins.send(()).expect("the handler waits");
                    let ended = job.wait("never", None).await.expect_err("the handler has returned");
                    assert_eq!(ended.kind(), ErrorKind::Suspended);
                    // A run that did not wait for this function would be over after a round trip.
                    job.progress("charging").await?;
                    effects.make("charge").await
                };
                job.once("charge", charge).await?;
                job.once("mail", effects.make("mail")).await
            });
            branch.detach_all();
            has_begun.await.expect("it begins");
            Err(Error::unavailable("the other branch fails"))
        };
        let _worker = pool.work(effects.on("order", order)).await?;
        let task = pool.enqueue_with("order", "", quick_retries()).await?;
        assert_eq!(task.result().await?, "charge");
        assert_eq!(task.info().await?.progress, "charging");
        assert_eq!(effects.all(), ["charge"]);
        Ok(())
    })
    .await;
}

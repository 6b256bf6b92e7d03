//! The branches of a workflow get on in the same order in each run.

use futures_util::future::try_join_all;
use ponos::pool::{Job, TaskOptions, TaskState};
use ponos::{Bytes, Error, Result};
use tokio::sync::Semaphore;
use tokio::time::sleep;

use super::workflows::{World, assert_diverges, effects_through_a_replay, first_code, undone};
use crate::lifetimes::{on_each_engine, seconds};

/// A call that takes a round trip in the first run, and none in a replay.
async fn skipped_call(job: &Job, name: &str) -> Result<()> {
    let options = TaskOptions::default();
    match job.tenant() {
        "start" => job.start(name, "mail", "", options.detached()).await.map(drop),
        "enqueue" => job.enqueue("mail", name.to_owned(), options).await.map(drop),
        "uuid" => job.uuid(name).await.map(drop),
        "progress" => job.progress(name.to_owned()).await,
        "remember" => job.remember(name, "").await,
        _ => job.log("the first line").await.and(job.log(name).await),
    }
}

#[test]
fn a_call_that_a_replay_skips_keeps_its_turn_before_a_semaphore() {
    async fn order(job: Job, world: World) -> Result<()> {
        let permits = Semaphore::new(1);
        let branch = async |number: usize| {
            if number % 3 != 2 {
                skipped_call(&job, &format!("prepare {number}")).await?;
            }
            let _permit = permits.acquire().await;
            world.step(&job, &format!("send {number}")).await
        };
        try_join_all((0..6).map(branch)).await?;
        first_code(job, world).await
    }
    on_each_engine(0, async |[client, _], _| {
        for call in ["start", "enqueue", "uuid", "progress", "remember", "log"] {
            let effects = effects_through_a_replay(&client.pool(call).await?.for_tenant(call), order).await?;
            assert_eq!(effects.len(), 8, "{call}: {effects:?}");
        }
        Ok(())
    });
}

#[test]
fn a_branch_does_not_take_the_turn_of_an_equal_call_of_another() {
    async fn order(job: Job, world: World) -> Result<()> {
        let alone = async {
            world.step(&job, "read").await?;
            job.progress("working").await?;
            world.step(&job, "write").await.map(drop)
        };
        let in_company = async |name: &str| {
            job.sleep(name, seconds(1)).await?;
            job.progress("working").await
        };
        tokio::try_join!(alone, in_company("a"), in_company("b"))?;
        first_code(job, world).await
    }
    on_each_engine(0, async |[client, _], _| {
        let effects = effects_through_a_replay(&client.pool("p").await?, order).await?;
        assert_eq!(effects, ["read", "write", "charge", "ship"]);
        Ok(())
    });
}

#[test]
fn a_replay_does_not_wait_for_the_calls_inside_parallel_steps() {
    async fn order(job: Job, world: World) -> Result<()> {
        let upload = async |name: &str| {
            let report = || async {
                for percent in 0..50 {
                    job.progress(percent.to_string()).await?;
                }
                job.enqueue("mail", name.to_owned(), TaskOptions::default()).await.map(|_| Bytes::new())
            };
            job.step(name, report).await
        };
        tokio::try_join!(upload("a"), upload("b"))?;
        first_code(job, world).await
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        assert_eq!(effects_through_a_replay(&pool, order).await?, ["charge", "ship"]);
        assert_eq!(pool.tasks(TaskState::Queued, 9).await?.len(), 2);
        Ok(())
    });
}

#[test]
fn a_checkpoint_inside_a_step_is_refused_in_the_first_run() {
    async fn order(job: Job, world: World) -> Result<Bytes> {
        let inner = async || match job.payload() {
            b"step" => world.step(&job, "inner").await.map(drop),
            b"sleep" => job.sleep("inner", seconds(1)).await,
            b"wait" => job.wait("inner", None).await.map(drop),
            b"message" => job.next_message("inner", None).await.map(drop),
            _ => job.call("inner", "mail", "", TaskOptions::default()).await.map(drop),
        };
        let (outer, _) = tokio::try_join!(
            job.step("outer", || async { inner().await.map(|()| Bytes::new()) }),
            world.step(&job, "beside"),
        )?;
        Ok(outer)
    }
    on_each_engine(0, async |[client, _], _| {
        for call in ["step", "sleep", "wait", "message", "child"] {
            let pool = client.pool(call).await?;
            let world = World::default();
            let _worker = world.deploy(&pool, order).await?;
            let error = pool.enqueue("order", call).await?.result().await.unwrap_err();
            assert!(error.message().contains(r#""inner" is inside the step "outer""#), "{call}: {error}");
            assert_eq!(world.effects(), ["beside"], "{call}");
            assert!(pool.tasks(TaskState::Queued, 9).await?.is_empty());
        }
        Ok(())
    });
}

#[test]
fn without_the_context_of_its_step_it_diverges_and_names_its_cause() {
    async fn order(job: Job, world: World) -> Result<()> {
        let inner = || {
            let job = job.clone();
            let world = world.clone();
            async { tokio::spawn(async move { world.step(&job, "inner").await }).await.unwrap() }
        };
        job.step("outer", inner).await?;
        job.sleep("pause", seconds(20)).await
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy(&pool, order).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(21)).await;
        assert_diverges(&task, ["\"inner\"", "inside the step \"outer\""]).await
    });
}

#[test]
fn a_compensation_waits_for_its_slow_child_after_another_branch_has_passed_the_cancel_on() {
    async fn order(job: Job, world: World) -> Result<()> {
        if job.payload() == b"refund" {
            return job.sleep("bank", seconds(600)).await;
        }
        // As a promise does, this branch outlives the handler.
        let (other, notes) = (job.clone(), world.clone());
        tokio::spawn(async move {
            other.wait("paid", None).await.unwrap_err();
            other.call("refund", "order", "refund", TaskOptions::default()).await?;
            notes.step(&other, "tell").await?;
            Ok::<_, Error>(())
        });
        undone(&job, &world, "release", async { job.wait("packed", None).await.map(drop) }).await
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy(&pool, order).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(30)).await;
        task.cancel().await?;
        sleep(seconds(300)).await;
        assert_eq!(task.info().await?.state, TaskState::Waiting);
        sleep(seconds(400)).await;
        assert_eq!(task.info().await?.state, TaskState::Cancelled);
        assert_eq!(world.effects(), ["release", "tell"]);
        Ok(())
    });
}

#[test]
fn a_branch_that_is_in_a_timer_of_its_language_ends_its_compensation() {
    async fn order(job: Job, world: World) -> Result<()> {
        let (other, notes) = (job.clone(), world.clone());
        tokio::spawn(async move {
            other.wait("paid", None).await.unwrap_err();
            sleep(seconds(1)).await;
            notes.step(&other, "refund").await
        });
        job.wait("packed", None).await.map(drop)
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy(&pool, order).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(1) / 2).await;
        task.cancel().await?;
        sleep(seconds(30)).await;
        assert_eq!(
            (task.info().await?.state, world.effects()),
            (TaskState::Cancelled, vec!["refund".to_owned()])
        );
        Ok(())
    });
}

#[test]
fn a_step_that_waits_for_the_next_worker_gets_the_cancel() {
    async fn order(job: Job, world: World) -> Result<()> {
        let ship = async {
            sleep(seconds(1) / 2).await;
            world.step(&job, "ship").await
        };
        let wait = undone(&job, &world, "refund", async { job.wait("packed", None).await.map(drop) });
        let (_, _, waited) = tokio::join!(world.step(&job, "charge"), ship, wait);
        waited
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let worker = world.deploy(&pool, order).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(1) / 4).await;
        let cancel = async {
            sleep(seconds(1) / 2).await;
            task.cancel().await
        };
        tokio::join!(worker.close(), cancel).1?;
        let _worker = world.deploy(&pool, order).await?;
        sleep(seconds(30)).await;
        assert_eq!(task.info().await?.state, TaskState::Cancelled);
        assert_eq!(world.effects(), ["charge", "refund"]);
        Ok(())
    });
}

#[test]
fn a_branch_that_begins_its_call_a_moment_later_gets_the_cancel_too() {
    async fn order(job: Job, world: World) -> Result<()> {
        let ship = async {
            sleep(seconds(1) * 3 / 4).await;
            world.step(&job, "ship").await
        };
        tokio::join!(job.wait("packed", None), ship).0.map(drop)
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy(&pool, order).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(1) / 2).await;
        task.cancel().await?;
        sleep(seconds(30)).await;
        assert_eq!((task.info().await?.state, world.effects()), (TaskState::Cancelled, vec![]));
        Ok(())
    });
}

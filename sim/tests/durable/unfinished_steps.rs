//! A replay has to begin the step that an earlier run has not ended.

use futures_util::future::try_join;
use ponos::pool::{Job, KindOptions, Pool, ResumeOptions, Task, TaskState};
use ponos::{Bytes, Error, Result};
use tokio::time::{sleep, timeout};

use super::workflows::{World, assert_diverges};
use crate::lifetimes::{on_each_engine, seconds};

async fn endless_step(job: &Job, world: &World, name: &str) -> Result<Bytes> {
    job.once(name, async {
        world.note(name);
        std::future::pending().await
    })
    .await
}

async fn hangs_in_shipping(job: Job, world: World) -> Result<Bytes> {
    world.step(&job, "charge").await?;
    endless_step(&job, &world, "ship").await
}

async fn ships(job: Job, world: World) -> Result<Bytes> {
    world.step(&job, "charge").await?;
    world.step(&job, "ship").await
}

async fn refunds(job: Job, world: World) -> Result<Bytes> {
    world.step(&job, "charge").await?;
    world.step(&job, "refund").await
}

/// A task whose worker has ended in the middle of a step.
async fn interrupted<F>(pool: &Pool, code: fn(Job, World) -> F) -> Result<Task>
where
    F: Future<Output = Result<Bytes>> + Send + 'static,
{
    let worker = World::default().deploy(pool, code).await?;
    let task = pool.enqueue("order", "").await?;
    sleep(seconds(10)).await;
    worker.close().await;
    Ok(task)
}

#[test]
fn another_step_has_no_effect() {
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let task = interrupted(&pool, hangs_in_shipping).await?;
        let worker = world.deploy(&pool, refunds).await?;
        assert_diverges(&task, ["begins \"refund\"", "\"ship\""]).await?;
        worker.close().await;
        let _worker = world.deploy(&pool, ships).await?;
        task.result().await?;
        assert_eq!(world.effects(), ["ship"]);
        Ok(())
    });
}

#[test]
fn the_task_does_not_end_without_it() {
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let task = interrupted(&pool, hangs_in_shipping).await?;
        let _worker = World::default()
            .deploy(&pool, |job, world| async move { world.step(&job, "charge").await })
            .await?;
        assert_diverges(&task, ["it ends", "\"ship\""]).await
    });
}

#[test]
fn an_operator_can_accept_the_other_step() {
    async fn refunds_and_sleeps(job: Job, world: World) -> Result<()> {
        refunds(job.clone(), world).await?;
        job.sleep("pause", seconds(600)).await
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let task = interrupted(&pool, hangs_in_shipping).await?;
        let _worker = world.deploy(&pool, refunds_and_sleeps).await?;
        assert_diverges(&task, ["refund", "ship"]).await?;
        let mut accepting = ResumeOptions::default();
        accepting.accept_divergence = true;
        task.resume_with(None, accepting).await?;
        sleep(seconds(700)).await;
        assert_eq!((task.info().await?.state, world.effects()), (TaskState::Done, vec!["refund".into()]));
        Ok(())
    });
}

#[test]
fn a_deploy_can_rename_it() {
    async fn renamed(job: Job, world: World) -> Result<Bytes> {
        job.rename("ship", "ship v2")?;
        world.step(&job, "charge").await?;
        world.step(&job, "ship v2").await
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let task = interrupted(&pool, hangs_in_shipping).await?;
        let _worker = World::default().deploy(&pool, renamed).await?;
        sleep(seconds(30)).await;
        assert_eq!(task.info().await?.state, TaskState::Done, "{:?}", task.why().await);
        Ok(())
    });
}

#[test]
fn a_step_that_an_operator_has_forgotten_is_not_required() {
    async fn ships_and_waits(job: Job, world: World) -> Result<Bytes> {
        ships(job.clone(), world).await?;
        job.wait("delivered", None).await.map(Option::unwrap_or_default)
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let task = interrupted(&pool, ships_and_waits).await?;
        task.resume_with(None, ResumeOptions::default().forget_from("ship")).await?;
        let _worker = world.deploy(&pool, refunds).await?;
        sleep(seconds(30)).await;
        assert_eq!((task.info().await?.state, world.effects()), (TaskState::Done, vec!["refund".into()]));
        Ok(())
    });
}

#[test]
fn a_later_outcome_waits_for_it_and_so_cannot_cancel_its_branch_too_early() {
    /// The first run goes on before the loser has ended, as in Go. In a replay that branch is slow.
    async fn order(job: Job, world: World, is_replay: bool) -> Result<Bytes> {
        let (job, world) = (&job, &world);
        let loser = async {
            if is_replay {
                sleep(seconds(1)).await;
            }
            endless_step(job, world, "loser").await
        };
        let winner = async {
            world.step(job, "winner").await?;
            if is_replay { Ok(Bytes::new()) } else { endless_step(job, world, "ship").await }
        };
        tokio::select! {
            biased;
            result = loser => result?,
            result = winner => result?,
        };
        world.step(job, "ship").await
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let task = interrupted(&pool, |job, world| order(job, world, false)).await?;
        let _worker = World::default().deploy(&pool, |job, world| order(job, world, true)).await?;
        sleep(seconds(30)).await;
        assert_eq!(task.info().await?.state, TaskState::Done, "{:?}", task.why().await);
        Ok(())
    });
}

/// Waits for an approval for one second, and leaves that wait open while it escalates.
async fn approval(job: Job, world: World, hangs: bool) -> Result<Bytes> {
    world.step(&job, "ask").await?;
    let mut approved = Box::pin(job.wait("approved", None));
    if timeout(seconds(1), &mut approved).await.is_ok() {
        return world.step(&job, "ship").await;
    }
    if hangs { endless_step(&job, &world, "escalate").await } else { world.step(&job, "escalate").await }
}

#[test]
fn a_timer_of_the_language_wins_again_although_the_signal_has_come_meanwhile() {
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let task = interrupted(&pool, |job, world| approval(job, world, true)).await?;
        task.signal("approved", "").await?;
        let _worker = world.deploy(&pool, |job, world| approval(job, world, false)).await?;
        sleep(seconds(30)).await;
        assert_eq!((task.info().await?.state, world.effects()), (TaskState::Done, vec!["escalate".into()]));
        Ok(())
    });
}

#[test]
fn it_is_not_required_after_an_operator_has_forgotten_the_step_before_it() {
    async fn order(job: Job, world: World) -> Result<Bytes> {
        if job.once("stock", async { Ok::<_, Error>(Bytes::copy_from_slice(job.payload())) }).await? == "none"
        {
            job.sleep("pause", seconds(600)).await?;
            return world.step(&job, "refund").await;
        }
        let both = try_join(endless_step(&job, &world, "pack"), endless_step(&job, &world, "label"));
        both.await.map(|(packed, _)| packed)
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let limited = KindOptions::default().workflow().retries(0).time_limit(seconds(5));
        let worker = World::default().deploy_with(&pool, limited, order).await?;
        let task = pool.enqueue("order", "").await?;
        task.result().await.unwrap_err();
        worker.close().await;
        task.resume_with(Some("none".into()), ResumeOptions::default().forget("stock")).await?;
        let _worker = world.deploy(&pool, order).await?;
        sleep(seconds(700)).await;
        assert_eq!((task.info().await?.state, world.effects()), (TaskState::Done, vec!["refund".into()]));
        Ok(())
    });
}

#[test]
fn the_loser_of_a_race_runs_again_if_its_forgotten_winner_is_slower_now() {
    /// With a payload, the first offer is slow.
    async fn order(job: Job, world: World) -> Result<Bytes> {
        let offer = job.once("offer", async {
            world.note("offer");
            sleep(seconds(if job.payload().is_empty() { 0 } else { 20 })).await;
            Ok::<_, Error>(Bytes::new())
        });
        tokio::select! {
            biased;
            result = offer => result?,
            result = world.step(&job, "other offer") => result?,
        };
        job.wait("delivered", None).await.map(Option::unwrap_or_default)
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let task = interrupted(&pool, order).await?;
        task.resume_with(Some("slow".into()), ResumeOptions::default().forget("offer")).await?;
        let _worker = world.deploy(&pool, order).await?;
        sleep(seconds(60)).await;
        assert_eq!(world.effects(), ["offer", "other offer"]);
        assert_eq!(task.info().await?.state, TaskState::Waiting);
        Ok(())
    });
}

#[test]
fn a_timer_that_a_replay_begins_earlier_does_not_lead_to_a_second_effect() {
    /// No two calls are ever open. The hotel wins by half a second, and a replay saves the inn a whole one.
    async fn order(job: Job, world: World) -> Result<Bytes> {
        let inn = async {
            world.step(&job, "ask inn").await?;
            sleep(seconds(1)).await;
            Ok::<_, Error>("book inn")
        };
        let winner = tokio::select! {
            biased;
            () = sleep(seconds(3) / 2) => "book hotel",
            winner = inn => winner?,
        };
        endless_step(&job, &world, winner).await
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let task = interrupted(&pool, order).await?;
        let _worker = world.deploy(&pool, order).await?;
        assert_diverges(&task, ["begins \"book inn\"", "\"book hotel\""]).await?;
        assert!(world.effects().is_empty());
        Ok(())
    });
}

#[test]
fn the_first_step_of_a_task_is_required_too() {
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let task =
            interrupted(&pool, |job, world| async move { endless_step(&job, &world, "ship").await }).await?;
        let _worker =
            world.deploy(&pool, |job, world| async move { world.step(&job, "refund").await }).await?;
        assert_diverges(&task, ["begins \"refund\"", "\"ship\""]).await?;
        assert!(world.effects().is_empty());
        Ok(())
    });
}

#[test]
fn a_change_before_it_is_not_new() {
    async fn changed(job: Job, world: World) -> Result<Bytes> {
        world.step(&job, "charge").await?;
        let step = if job.is_new("courier").await? { "call courier" } else { "ship" };
        world.step(&job, step).await
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let task = interrupted(&pool, hangs_in_shipping).await?;
        let _worker = world.deploy(&pool, changed).await?;
        task.result().await?;
        assert_eq!(world.effects(), ["ship"]);
        Ok(())
    });
}

#[test]
fn a_step_that_a_drain_has_kept_from_beginning_is_not_required() {
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let worker = world.deploy(&pool, ships).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(1) / 2).await;
        worker.close().await;
        let _worker = world.deploy(&pool, refunds).await?;
        sleep(seconds(30)).await;
        assert_eq!(world.effects(), ["charge", "refund"], "{:?}", task.why().await);
        Ok(())
    });
}

#[test]
fn it_keeps_its_earlier_name_after_it_has_got_the_cancel() {
    async fn renamed(job: Job, world: World) -> Result<Bytes> {
        job.rename("ship", "ship v2")?;
        world.step(&job, "charge").await?;
        let shipped = world.step(&job, "ship v2").await;
        job.sleep("pause", seconds(600)).await?;
        world.step(&job, "refund").await?;
        shipped
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let task = interrupted(&pool, hangs_in_shipping).await?;
        task.cancel().await?;
        let _worker = world.deploy(&pool, renamed).await?;
        sleep(seconds(700)).await;
        assert_eq!(world.effects(), ["refund"], "{:?}", task.why().await);
        assert_eq!(task.info().await?.state, TaskState::Cancelled);
        Ok(())
    });
}

#[test]
fn a_sleep_with_its_name_does_not_take_its_place() {
    async fn sleeps(job: Job, world: World) -> Result<Bytes> {
        world.step(&job, "charge").await?;
        job.sleep("ship", seconds(1)).await?;
        world.step(&job, "refund").await
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let task = interrupted(&pool, hangs_in_shipping).await?;
        let _worker = world.deploy(&pool, sleeps).await?;
        assert_diverges(&task, ["\"ship\" by sleep", "as a step"]).await?;
        assert!(world.effects().is_empty());

        let mut accepting = ResumeOptions::default();
        accepting.accept_divergence = true;
        task.resume_with(None, accepting).await?;
        task.result().await?;
        assert_eq!(world.effects(), ["refund"]);
        Ok(())
    });
}

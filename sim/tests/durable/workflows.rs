//! Declared workflows: a run that leaves its recorded path stops before any effect, and code can change safely.

use std::sync::{Arc, Mutex};

use ponos::pool::{
    Done, Handlers, Job, KindOptions, Pool, ResumeOptions, Task, TaskFilter, TaskOptions, TaskState, Worker,
};
use ponos::{Bytes, Error, ErrorKind, Result, WaitCause};
use tokio::time::sleep;

use crate::lifetimes::{on_each_engine, seconds};

/// What handlers have done to the world, in order.
#[derive(Clone, Default)]
pub(super) struct World(Arc<Mutex<Vec<String>>>);

impl World {
    pub(super) fn note(&self, effect: impl Into<String>) {
        self.0.lock().unwrap().push(effect.into());
    }

    pub(super) fn effects(&self) -> Vec<String> {
        self.0.lock().unwrap().clone()
    }

    /// A step whose name begins with "bad" fails.
    pub(super) async fn step(&self, job: &Job, name: &str) -> Result<Bytes> {
        let function = || async {
            sleep(seconds(1)).await;
            self.note(name);
            if name.starts_with("bad") { Err("it is declined") } else { Ok(Bytes::new()) }
        };
        job.step(name, function).await
    }

    /// Starts a worker for the kind "order".
    pub(super) async fn deploy_with<R, F>(
        &self,
        pool: &Pool,
        options: KindOptions,
        code: fn(Job, Self) -> F,
    ) -> Result<Worker>
    where
        F: Future<Output = Result<R>> + Send + 'static,
        R: Into<Done> + 'static,
    {
        let world = self.clone();
        pool.work(Handlers::new().on("order", move |job| code(job, world.clone())).defaults("order", options))
            .await
    }

    pub(super) async fn deploy<R, F>(&self, pool: &Pool, code: fn(Job, Self) -> F) -> Result<Worker>
    where
        F: Future<Output = Result<R>> + Send + 'static,
        R: Into<Done> + 'static,
    {
        self.deploy_with(pool, KindOptions::default().workflow().retries(2), code).await
    }
}

pub(super) async fn first_code(job: Job, world: World) -> Result<()> {
    world.step(&job, "charge").await?;
    job.wait("packed", None).await?;
    world.step(&job, "ship").await.map(drop)
}

async fn renamed_code(job: Job, world: World) -> Result<()> {
    world.step(&job, "charge v2").await?;
    job.wait("packed", None).await?;
    world.step(&job, "ship").await.map(drop)
}

/// A task of the first code that waits for its signal, without a worker.
async fn waiting_order(pool: &Pool, world: &World) -> Result<Task> {
    let worker = world.deploy(pool, first_code).await?;
    let task = pool.enqueue("order", "").await?;
    sleep(seconds(30)).await;
    worker.close().await;
    assert_eq!(task.info().await?.state, TaskState::Waiting);
    Ok(task)
}

pub(super) async fn assert_diverges(task: &Task, names: [&str; 2]) -> Result<()> {
    // Between two of its rechecks.
    sleep(seconds(8)).await;
    let why = task.why().await?;
    assert_eq!((task.info().await?.state, why.cause), (TaskState::Diverged, WaitCause::Diverged), "{why:?}");
    assert!(names.iter().all(|name| why.reason.contains(name)), "{why:?}");
    Ok(())
}

#[test]
fn a_renamed_step_stops_the_task_until_a_deploy_mends_the_code() {
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let task = waiting_order(&pool, &world).await?;
        let other = waiting_order(&pool, &World::default()).await?;
        let worker = world.deploy(&pool, renamed_code).await?;
        task.run_now().await?;
        assert_diverges(&task, ["\"charge v2\"", "\"charge\""]).await?;
        let mut filter = TaskFilter::default();
        filter.states = vec![TaskState::Diverged];
        let groups = pool.error_groups(&filter).await?;
        assert_eq!((groups.len(), pool.tasks(TaskState::Diverged, 9).await?.len()), (1, 1));
        assert_eq!(other.info().await?.state, TaskState::Waiting);
        task.signal("packed", "").await?;
        sleep(seconds(3_000)).await;
        worker.close().await;
        assert_eq!(world.effects(), ["charge"]);
        // Its next recheck is minutes away.
        let _worker = world.deploy(&pool, first_code).await?;
        sleep(seconds(10)).await;
        assert_eq!(
            (task.info().await?.state, world.effects()),
            (TaskState::Done, vec!["charge".into(), "ship".into()])
        );
        Ok(())
    });
}

#[test]
fn a_mended_task_waits_as_before() {
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let task = waiting_order(&pool, &world).await?;
        for _ in 0..2 {
            let worker = world.deploy(&pool, renamed_code).await?;
            task.run_now().await?;
            assert_diverges(&task, ["charge v2", "charge"]).await?;
            worker.close().await;
            let worker = world.deploy(&pool, first_code).await?;
            sleep(seconds(10)).await;
            let info = task.info().await?;
            assert_eq!((info.state, info.error), (TaskState::Waiting, None));
            worker.close().await;
        }
        Ok(())
    });
}

#[test]
fn each_sort_of_new_effect_waits_for_the_replay() {
    async fn edited(job: Job, world: World) -> Result<Done> {
        match job.payload() {
            b"child" => drop(job.start("mail", "mail", "", TaskOptions::default()).await?),
            b"enqueue" => drop(job.enqueue("mail", "", TaskOptions::default()).await?),
            b"sleep" => job.sleep("pause", seconds(1)).await?,
            b"again" => return Ok(Done::Again(Bytes::new())),
            b"fail" => return Err(Error::invalid("a new check fails")),
            b"skip" => return job.wait("packed", None).await.map(|_| ().into()),
            _ => return Ok(().into()),
        }
        first_code(job, world).await.map(Done::from)
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let worker = world.deploy(&pool, first_code).await?;
        let mut tasks = Vec::new();
        for edit in ["child", "enqueue", "sleep", "again", "fail", "skip", "return"] {
            tasks.push(pool.enqueue("order", edit).await?);
        }
        sleep(seconds(30)).await;
        worker.close().await;
        let _worker = world.deploy(&pool, edited).await?;
        for task in &tasks {
            task.signal("packed", "").await?;
            assert_diverges(task, ["diverged", "\"charge\""]).await?;
            assert_eq!(task.checkpoints().await?.len(), 2);
        }
        assert_eq!((world.effects().len(), pool.tasks(TaskState::Queued, 9).await?.len()), (tasks.len(), 0));
        Ok(())
    });
}

#[test]
fn an_operator_accepts_a_divergence_only_by_saying_so() {
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let task = waiting_order(&pool, &world).await?;
        let mut accepting = ResumeOptions::default();
        accepting.accept_divergence = true;
        assert_eq!(task.resume_with(None, accepting.clone()).await.unwrap_err().kind(), ErrorKind::Conflict);
        let _worker = world.deploy(&pool, renamed_code).await?;
        task.run_now().await?;
        assert_diverges(&task, ["charge v2", "charge"]).await?;
        task.resume(None).await?;
        assert_diverges(&task, ["charge v2", "charge"]).await?;
        task.resume_with(None, accepting).await?;
        sleep(seconds(60)).await;
        assert_eq!(task.info().await?.state, TaskState::Waiting);
        task.signal("packed", "").await?;
        task.result().await?;
        assert_eq!(world.effects(), ["charge", "charge v2", "ship"]);
        Ok(())
    });
}

#[test]
fn a_marker_and_a_rename_let_old_and_new_tasks_go_on() {
    async fn edited(job: Job, world: World) -> Result<String> {
        job.rename("charge", "charge v2")?;
        assert_eq!(job.token_of("charge v2"), job.token_of("charge"));
        if job.is_new("fraud check").await? {
            world.step(&job, "check").await?;
        }
        let values = format!("{:?} {}", job.now("began").await?, job.uuid("reference").await?);
        world.note(format!("run with {values}"));
        renamed_code(job, world).await.map(|()| values)
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let old = waiting_order(&pool, &world).await?;
        let _worker = world.deploy(&pool, edited).await?;
        old.run_now().await?;
        let new = pool.enqueue("order", "").await?;
        for task in [old, new] {
            sleep(seconds(30)).await;
            task.signal("packed", "").await?;
            let run = format!("run with {}", String::from_utf8_lossy(&task.result().await?));
            assert_eq!(world.effects().iter().filter(|effect| **effect == run).count(), 2);
        }
        let steps: Vec<_> = world.effects().into_iter().filter(|effect| !effect.starts_with("run")).collect();
        assert_eq!(steps, ["charge", "check", "charge v2", "ship", "ship"]);
        Ok(())
    });
}

#[test]
fn a_new_task_takes_the_new_way_after_parallel_calls() {
    async fn edited(job: Job, _: World) -> Result<String> {
        tokio::try_join!(job.uuid("order"), job.uuid("invoice"))?;
        Ok(job.is_new("fraud check").await?.to_string())
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let _worker = World::default().deploy(&pool, edited).await?;
        assert_eq!(pool.enqueue("order", "").await?.result().await?, "true");
        Ok(())
    });
}

#[test]
fn a_task_on_the_new_way_stops_on_the_old_code_and_goes_on_with_assume_new() {
    async fn checking(job: Job, world: World, is_checked: bool) -> Result<()> {
        world.step(&job, "charge").await?;
        job.wait("packed", None).await?;
        if is_checked {
            world.step(&job, "check").await?;
        }
        world.step(&job, "ship").await.map(drop)
    }
    async fn edited(job: Job, world: World) -> Result<()> {
        let is_new = job.is_new("fraud check").await?;
        checking(job, world, is_new).await
    }
    async fn tidied(job: Job, world: World) -> Result<()> {
        job.assume_new("fraud check").await?;
        checking(job, world, true).await
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let worker = world.deploy(&pool, edited).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(30)).await;
        worker.close().await;
        let worker = world.deploy(&pool, first_code).await?;
        task.signal("packed", "").await?;
        assert_diverges(&task, ["fraud check", "assume_new"]).await?;
        worker.close().await;

        let worker = world.deploy(&pool, tidied).await?;
        task.result().await?;
        assert_eq!(world.effects(), ["charge", "check", "ship"]);
        let later = pool.enqueue("order", "").await?;
        sleep(seconds(30)).await;
        worker.close().await;
        let _worker = world.deploy(&pool, |job, world| checking(job, world, true)).await?;
        later.signal("packed", "").await?;
        later.result_within(seconds(5)).await.map(drop)
    });
}

#[test]
fn a_step_of_one_branch_waits_until_the_other_has_caught_up() {
    async fn parallel(job: Job, world: World) -> Result<()> {
        let approval = async {
            job.sleep("long", seconds(100)).await?;
            world.step(&job, "late").await
        };
        let chain = async {
            for name in ["a", "b"] {
                world.step(&job, name).await?;
                job.sleep(&format!("after {name}"), seconds(20)).await?;
            }
            job.wait("never", Some(seconds(200))).await
        };
        tokio::try_join!(approval, chain).map(drop)
    }
    on_each_engine(0, async |[client, _], log| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy(&pool, parallel).await?;
        pool.enqueue("order", "").await?.result().await?;
        assert_eq!(world.effects(), ["a", "b", "late"]);
        assert!(!log.lines().concat().contains("diverged"));
        Ok(())
    });
}

#[test]
fn a_saga_retries_its_step_and_ends_after_its_compensation() {
    async fn saga(job: Job, world: World) -> Result<()> {
        world.step(&job, "charge").await?;
        let failing = async {
            world.note("bad ship");
            Err::<Bytes, _>(Error::unavailable("the carrier is down"))
        };
        if let Err(error) = job.once("ship", failing).await {
            world.step(&job, "refund").await?;
            return Err(Error::invalid(error.message().to_uppercase()));
        }
        Ok(())
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy(&pool, saga).await?;
        let task = pool.enqueue("order", "").await?;
        task.result().await.unwrap_err();
        assert_eq!(world.effects(), ["charge", "bad ship", "bad ship", "bad ship", "refund"]);
        let info = task.info().await?;
        assert_eq!((info.state, info.failures), (TaskState::Dead, 1));
        Ok(())
    });
}

#[test]
fn a_cancel_has_its_own_kind_and_a_name_serves_once() {
    async fn saga(job: Job, world: World) -> Result<()> {
        world.step(&job, "charge").await?;
        assert_eq!(world.step(&job, "charge").await.unwrap_err().kind(), ErrorKind::Invalid);
        let cancel = job.wait("packed", None).await.unwrap_err();
        assert_eq!(cancel.kind(), ErrorKind::TaskCancelled);
        world.step(&job, "refund").await.and(Err(cancel))
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy(&pool, saga).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(30)).await;
        task.cancel().await?;
        sleep(seconds(30)).await;
        assert_eq!(
            (task.info().await?.state, world.effects()),
            (TaskState::Cancelled, vec!["charge".into(), "refund".into()])
        );
        Ok(())
    });
}

#[test]
fn a_workflow_recalls_only_what_this_run_has_remembered() {
    async fn billing(job: Job, world: World) -> Result<()> {
        let first = job.recall("month").map_or(0, |month| month[0]);
        job.enqueue("fee", "", TaskOptions::default()).await?;
        for month in first..3 {
            job.remember("month", vec![month + 1]).await?;
            world.step(&job, &format!("bill {month}")).await?;
            job.sleep(&format!("month {month}"), seconds(20)).await?;
        }
        Ok(())
    }
    on_each_engine(0, async |[client, _], log| {
        for (name, options, fees, warnings) in
            [("a", KindOptions::default().workflow(), 1, 0), ("b", KindOptions::default(), 4, 1)]
        {
            let (pool, world) = (client.pool(name).await?, World::default());
            let _worker = world.deploy_with(&pool, options, billing).await?;
            pool.enqueue("order", "").await?.result().await?;
            assert_eq!((world.effects().len(), pool.tasks(TaskState::Queued, 9).await?.len()), (3, fees));
            assert_eq!(
                log.lines().iter().filter(|line| line.contains("same arguments again")).count(),
                warnings
            );
        }
        Ok(())
    });
}

#[test]
fn the_steps_before_a_failed_one_are_required_after_a_retry() {
    async fn failing(job: Job, world: World) -> Result<()> {
        world.step(&job, "charge").await?;
        world.step(&job, "bad label").await.map(drop)
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let worker = world.deploy(&pool, failing).await?;
        let task = pool.enqueue("order", "").await?;
        task.result().await.unwrap_err();
        task.resume(None).await?;
        task.result().await.unwrap_err();
        worker.close().await;
        let _worker = world.deploy(&pool, renamed_code).await?;
        task.resume(None).await?;
        assert_diverges(&task, ["\"charge v2\"", "\"charge\""]).await
    });
}

/// A branch that runs the step `undo` if its call gets the cancel.
pub(super) async fn undone(
    job: &Job,
    world: &World,
    undo: &str,
    call: impl Future<Output = Result<()>>,
) -> Result<()> {
    let ended = call.await;
    if ended.is_err() {
        world.step(job, undo).await?;
    }
    ended
}

#[test]
fn after_a_caught_error_a_branch_that_waits_for_a_child_gets_the_cancel_with_the_others() {
    async fn order(job: Job, world: World) -> Result<()> {
        if job.payload() == b"hotel" {
            return job.wait("confirmed", None).await.map(drop);
        }
        world.step(&job, "bad coupon").await.unwrap_err();
        let hotel = async { job.call("hotel", "order", "hotel", TaskOptions::default()).await.map(drop) };
        let flight = async { job.wait("flight", None).await.map(drop) };
        let ends = tokio::join!(
            undone(&job, &world, "undo hotel", hotel),
            undone(&job, &world, "undo flight", flight)
        );
        ends.0.and(ends.1)
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy_with(&pool, KindOptions::default().workflow().retries(0), order).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(60)).await;
        task.cancel().await?;
        sleep(seconds(60)).await;
        let mut effects = world.effects();
        effects.sort();
        assert_eq!(effects, ["bad coupon", "undo flight", "undo hotel"]);
        assert_eq!(task.info().await?.state, TaskState::Cancelled);
        Ok(())
    });
}

#[test]
fn a_cancel_spares_a_child_that_compensates_beside_a_step() {
    async fn order(job: Job, world: World) -> Result<()> {
        if job.payload() == b"refund" {
            job.sleep("bank", seconds(100)).await?;
            return world.step(&job, "refund").await.map(drop);
        }
        let error = world.step(&job, "bad shipping").await.unwrap_err();
        let refund = job.call("refund", "order", "refund", TaskOptions::default());
        let release = async {
            let count = || async {
                sleep(seconds(20)).await;
                Ok::<_, &str>(Bytes::new())
            };
            job.step("count", count).await?;
            world.step(&job, "release").await
        };
        let ends = tokio::join!(refund, release);
        ends.0.and(ends.1).and(Err(error))
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy_with(&pool, KindOptions::default().workflow().retries(0), order).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(10)).await;
        task.cancel().await?;
        sleep(seconds(200)).await;
        assert_eq!(world.effects(), ["bad shipping", "release", "refund"]);
        Ok(())
    });
}

#[test]
fn a_wait_that_loses_a_race_in_a_compensation_is_not_cut_off() {
    async fn order(job: Job, _: World) -> Result<()> {
        let (cancel, _) = tokio::join!(job.wait("a", None), job.wait("b", None));
        tokio::select! {
            confirmed = job.wait("refund confirmed", None) => confirmed.map(drop)?,
            slept = job.sleep("patience", seconds(1)) => slept?,
        }
        cancel.map(drop)
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy(&pool, order).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(30)).await;
        task.cancel().await?;
        sleep(seconds(120)).await;
        assert_eq!(task.info().await?.state, TaskState::Cancelled);
        Ok(())
    });
}

#[test]
fn equal_tasks_that_a_workflow_enqueues_have_their_own_tokens_and_no_parent() {
    async fn order(job: Job, world: World) -> Result<()> {
        if job.payload() == b"mail" {
            world.note(job.token_of("send"));
            return job.sleep("stay", seconds(600)).await;
        }
        for _ in 0..2 {
            let mail = job.enqueue("order", "mail", TaskOptions::default()).await?;
            assert_eq!(mail.info().await?.parent, None);
        }
        Ok(())
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy(&pool, order).await?;
        pool.enqueue("order", "").await?.result().await?;
        sleep(seconds(5)).await;
        let tokens = std::collections::BTreeSet::from_iter(world.effects());
        assert_eq!(tokens.len(), 2);
        Ok(())
    });
}

#[test]
fn a_run_that_ends_just_before_the_wait_of_its_task_diverges() {
    async fn edited(job: Job, world: World) -> Result<Done> {
        world.step(&job, "charge").await?;
        match job.payload() {
            b"again" => Ok(Done::Again(Bytes::new())),
            b"fail" => Err(Error::invalid("a new bug")),
            _ => Ok(().into()),
        }
    }
    on_each_engine(0, async |[client, _], _| {
        for (edit, text) in [("again", "ends"), ("fail", "a new bug"), ("return", "ends")] {
            let (pool, world) = (client.pool(edit).await?, World::default());
            let worker = world.deploy(&pool, first_code).await?;
            let task = pool.enqueue("order", edit).await?;
            sleep(seconds(30)).await;
            worker.close().await;
            let _worker = world.deploy(&pool, edited).await?;
            task.signal("packed", "").await?;
            assert_diverges(&task, [text, "\"packed\""]).await?;
        }
        Ok(())
    });
}

/// Runs code that does not change through a suspension, and returns its effects.
pub(super) async fn effects_through_a_replay<F>(pool: &Pool, code: fn(Job, World) -> F) -> Result<Vec<String>>
where
    F: Future<Output = Result<()>> + Send + 'static,
{
    let world = World::default();
    let _worker = world.deploy(pool, code).await?;
    let task = pool.enqueue("order", "").await?;
    sleep(seconds(200)).await;
    task.signal("packed", "").await?;
    sleep(seconds(100)).await;
    assert_eq!(task.info().await?.state, TaskState::Done, "{:?}", task.why().await);
    Ok(world.effects())
}

#[test]
fn a_timeout_around_several_steps_passes_again_in_a_replay() {
    async fn order(job: Job, world: World) -> Result<()> {
        let polls = async {
            for number in 0..99 {
                world.step(&job, &format!("poll {number}")).await?;
            }
            Ok::<_, Error>(())
        };
        tokio::time::timeout(seconds(21) / 2, polls).await.unwrap_err();
        first_code(job, world).await
    }
    on_each_engine(0, async |[client, _], _| {
        let effects = effects_through_a_replay(&client.pool("p").await?, order).await?;
        assert!(effects.ends_with(&["charge".to_owned(), "ship".to_owned()]), "{effects:?}");
        Ok(())
    });
}

#[test]
fn a_replay_may_cancel_the_loser_of_a_race_before_it_has_begun() {
    async fn order(job: Job, world: World) -> Result<()> {
        if job.payload() == b"quote" {
            return job.wait("never", None).await.map(drop);
        }
        // In a replay the first branch is ready at once, and the others are never polled.
        tokio::select! {
            biased;
            own = world.step(&job, "own quote") => own.map(drop)?,
            other = job.call("other quote", "order", "quote", TaskOptions::default()) => other.map(drop)?,
            offer = job.wait("offer", None) => offer.map(drop)?,
        }
        first_code(job, world).await
    }
    on_each_engine(0, async |[client, _], _| {
        let effects = effects_through_a_replay(&client.pool("p").await?, order).await?;
        assert_eq!(effects, ["own quote", "charge", "ship"]);
        Ok(())
    });
}

#[test]
fn a_winner_that_came_while_no_handler_ran_waits_for_the_loser_to_begin() {
    async fn order(job: Job, world: World) -> Result<()> {
        let loser = async {
            sleep(seconds(job.payload()[0].into())).await;
            job.wait("offer", None).await
        };
        tokio::select! {
            biased;
            packed = job.wait("packed", None) => packed.map(drop)?,
            offer = loser => offer.map(drop)?,
        }
        world.step(&job, "ship").await.map(drop)
    }
    for loser_seconds in [0, 1] {
        on_each_engine(0, async |[client, _], _| {
            let pool = client.pool("p").await?;
            let world = World::default();
            let _worker = world.deploy(&pool, order).await?;
            let task = pool.enqueue("order", vec![loser_seconds]).await?;
            sleep(seconds(30)).await;
            assert_eq!(task.info().await?.state, TaskState::Waiting);
            assert_eq!(task.checkpoints().await?.len(), 2);
            task.signal("packed", "").await?;
            sleep(seconds(3)).await;
            assert_eq!(world.effects(), ["ship"]);
            Ok(())
        });
    }
}

#[test]
fn a_child_with_invalid_options_is_refused_in_a_replay_too() {
    async fn order(job: Job, world: World) -> Result<()> {
        let options = TaskOptions::default().key("k".repeat(100_000));
        assert_eq!(job.start("mail", "mail", "", options).await.unwrap_err().kind(), ErrorKind::Invalid);
        first_code(job, world).await
    }
    on_each_engine(0, async |[client, _], _| {
        assert_eq!(effects_through_a_replay(&client.pool("p").await?, order).await?, ["charge", "ship"]);
        Ok(())
    });
}

#[test]
fn a_cancel_stops_a_workflow_that_has_gone_on_after_a_caught_error() {
    async fn order(job: Job, world: World) -> Result<()> {
        world.step(&job, "bad coupon").await.unwrap_err();
        for number in 0..20 {
            world.step(&job, &format!("step {number}")).await?;
        }
        Ok(())
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy_with(&pool, KindOptions::default().workflow().retries(0), order).await?;
        let task = pool.enqueue("order", "").await?;
        while world.effects().len() < 4 {
            sleep(seconds(1) / 10).await;
        }
        task.cancel().await?;
        sleep(seconds(60)).await;
        assert_eq!((task.info().await?.state, world.effects().len()), (TaskState::Cancelled, 5));
        Ok(())
    });
}

#[test]
fn a_search_finds_a_diverged_task_while_it_is_tried_again() {
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let task = waiting_order(&pool, &world).await?;
        let _worker = world.deploy(&pool, renamed_code).await?;
        task.run_now().await?;
        assert_diverges(&task, ["charge v2", "charge"]).await?;
        let mut filter = TaskFilter::default();
        filter.states = vec![TaskState::Diverged];
        // This one runs, and has not diverged.
        pool.enqueue("order", "").await?;
        let mut found = Vec::new();
        for _ in 0..60 {
            sleep(seconds(1) * 3 / 7).await;
            found.extend(pool.find(&filter, 9).await?.tasks.iter().map(|(task, _)| task.id()));
        }
        // As each search does, it can miss a task at the moment at which that changes its state.
        assert!(found.len() >= 58 && found.iter().all(|id| *id == task.id()), "{found:?}");
        Ok(())
    });
}

//! What holds for every durable function, declared as a workflow or not.

use ponos::pool::{Done, Handlers, Job, KindOptions, Limit, ResumeOptions, TaskOptions, TaskState, Whose};
use ponos::{Bytes, ErrorKind, Result, WaitCause};
use tokio::time::sleep;

use super::workflows::World;
use crate::lifetimes::{on_each_engine, seconds};

#[test]
fn a_refusal_that_the_handler_has_gone_past_stays() {
    async fn order(job: Job, world: World) -> Result<()> {
        world.step(&job, "charge").await?;
        let refusal = match job.payload() {
            b"enqueue" => job.enqueue("mail", "", TaskOptions::default()).await.err(),
            _ => job.start("mail", "mail", "", TaskOptions::default()).await.err(),
        };
        world.step(&job, refusal.map_or("mailed", |error| error.kind().as_str())).await?;
        job.wait("packed", None).await.map(drop)
    }
    on_each_engine(0, async |[client, _], _| {
        for call in ["enqueue", "start"] {
            let (pool, world) = (client.pool(call).await?, World::default());
            let mails = Whose::Kind("mail".into());
            pool.limit(&mails, Limit { waiting: Some(1), ..Limit::default() }).await?;
            let other = pool.enqueue("mail", "").await?;
            let _worker = world.deploy_with(&pool, KindOptions::default(), order).await?;
            let task = pool.enqueue("order", call).await?;
            sleep(seconds(60)).await;
            other.cancel().await?;
            task.signal("packed", "").await?;
            task.result().await?;
            assert_eq!(world.effects(), ["charge", ErrorKind::Limited.as_str()]);
        }
        Ok(())
    });
}

#[test]
fn a_waiting_task_keeps_its_key_unless_its_child_needs_it() {
    async fn holder(job: Job, world: World) -> Result<()> {
        match job.payload() {
            b"parent" => job
                .call("child", "order", "child", TaskOptions::default().key("k").at_once(2))
                .await
                .map(drop),
            b"child" => Ok(()),
            _ => {
                world.step(&job, "take").await?;
                job.sleep("boot", seconds(60)).await?;
                world.step(&job, "free").await.map(drop)
            }
        }
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy_with(&pool, KindOptions::default(), holder).await?;
        for payload in ["sleeper", "parent"] {
            let mut tasks = Vec::new();
            for _ in 0..4 {
                tasks.push(
                    pool.enqueue_with("order", payload, TaskOptions::default().key("k").at_once(2)).await?,
                );
            }
            for task in tasks {
                task.result().await?;
            }
        }
        assert_eq!(world.effects()[..3], ["take", "take", "free"]);
        Ok(())
    });
}

#[test]
fn an_expired_saga_waits_for_a_worker() {
    async fn saga(job: Job, _: World) -> Result<()> {
        job.wait("payment", None).await.map(drop)
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let worker = World::default().deploy_with(&pool, KindOptions::default().compensates(), saga).await?;
        let task = pool.enqueue_with("order", "", TaskOptions::default().expires(seconds(100))).await?;
        sleep(seconds(30)).await;
        worker.close().await;
        for (cause, blocked) in [(WaitCause::Signal, 0), (WaitCause::NoWorker, 1)] {
            let counted = pool
                .info()
                .await?
                .blocked
                .iter()
                .filter(|tasks| tasks.why.cause == WaitCause::NoWorker)
                .count();
            assert_eq!((task.why().await?.cause, counted), (cause, blocked));
            sleep(seconds(100)).await;
        }
        Ok(())
    });
}

#[test]
fn a_retry_from_a_step_keeps_a_signal_that_no_run_has_taken() {
    async fn order(job: Job, world: World) -> Result<Bytes> {
        let print = || async { if world.effects().is_empty() { Err("no paper") } else { Ok(Bytes::new()) } };
        job.once_retried_if("label", 1, Some((seconds(60), seconds(60))), |_| true, print).await?;
        job.wait("payment", Some(seconds(9))).await.map(Option::unwrap_or_default)
    }
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let _worker = world.deploy_with(&pool, KindOptions::default(), order).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(9)).await;
        task.signal("payment", "paid").await?;
        task.result().await.unwrap_err();
        world.note("paper");
        task.resume_with(None, ResumeOptions::default().forget_from("label")).await?;
        assert_eq!(task.result().await?, "paid");
        Ok(())
    });
}

/// Takes ten messages in each round.
async fn counter(job: Job, world: World) -> Result<Done> {
    let mut round = Vec::new();
    for _ in 0..10 {
        let message = job.next_message("add", None).await?.unwrap_or_default();
        round.push(String::from_utf8_lossy(&message).into_owned());
    }
    world.note(format!("token {}", job.token_of("round")));
    round.into_iter().for_each(|message| world.note(message));
    Ok(Done::Again(Bytes::new()))
}

#[test]
fn a_task_begins_again_while_messages_keep_coming_and_gets_each_once() {
    on_each_engine(0, async |[client, sender], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let task = sender.pool("p").await?.enqueue("order", "").await?;
        let numbers: Vec<_> = (0..300).map(|number| number.to_string()).collect();
        for number in &numbers[..100] {
            task.notify_once("add", number.clone(), number).await?;
        }
        let _worker = world.deploy_with(&pool, KindOptions::default(), counter).await?;
        // The first hundred come a second time.
        for number in &numbers {
            task.notify_once("add", number.clone(), number).await?;
        }
        sleep(seconds(60)).await;
        let (mut tokens, messages): (Vec<_>, Vec<_>) =
            world.effects().into_iter().partition(|it| it.starts_with("token"));
        assert_eq!(messages, numbers);
        tokens.sort();
        tokens.dedup();
        assert_eq!(tokens.len(), 30);
        Ok(())
    });
}

#[test]
fn a_backlog_of_messages_adds_no_checkpoints_to_a_round() {
    async fn one_round(job: Job, _: World) -> Result<Done> {
        job.next_message(if job.payload().is_empty() { "add" } else { "other" }, None).await?;
        Ok(Done::Again("second".into()))
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let task = pool.enqueue("order", "").await?;
        for _ in 0..100 {
            task.notify("add", "1").await?;
        }
        let _worker = World::default().deploy_with(&pool, KindOptions::default(), one_round).await?;
        sleep(seconds(60)).await;
        assert_eq!((task.info().await?.state, task.checkpoints().await?.len()), (TaskState::Waiting, 2));
        Ok(())
    });
}

#[test]
fn the_error_of_a_childs_step_does_not_blame_its_namesake() {
    on_each_engine(0, async |[client, _], _| {
        let (pool, world) = (client.pool("p").await?, World::default());
        let pay = |world: World, way: &'static str| async move {
            if world.effects().is_empty() {
                return Err(ponos::Error::unavailable("it is down"));
            }
            world.note(way);
            Ok(Bytes::new())
        };
        let (of_order, of_wallet) = (world.clone(), world.clone());
        let order = move |job: Job| {
            let world = of_order.clone();
            async move {
                if job.once("charge", pay(world, "card")).await.is_err() {
                    job.call("fallback", "wallet", "", TaskOptions::default()).await?;
                }
                Ok::<_, ponos::Error>(())
            }
        };
        let wallet = move |job: Job| {
            let world = of_wallet.clone();
            async move { job.once_retried("charge", 0, || pay(world.clone(), "wallet")).await }
        };
        let _worker = pool.work(Handlers::new().on("order", order).on("wallet", wallet)).await?;
        let task = pool.enqueue("order", "").await?;
        task.result().await.unwrap_err();
        world.note("mended");
        task.resume(None).await?;
        task.result().await?;
        assert_eq!(world.effects(), ["mended", "wallet"]);
        Ok(())
    });
}

#[test]
fn a_retry_from_a_step_keeps_the_taken_signals_of_a_workflow_and_names_those_of_other_handlers() {
    async fn order(job: Job, world: World) -> Result<()> {
        world.step(&job, "quote").await?;
        job.wait("approval", None).await?;
        let is_repaired = world.effects().len() > 1;
        job.once_retried("order", 0, || async {
            if is_repaired { Ok(Bytes::new()) } else { Err("too dear") }
        })
        .await
        .map(drop)
    }
    on_each_engine(0, async |[client, _], _| {
        for (name, options, state) in [
            ("workflow", KindOptions::default().workflow(), TaskState::Done),
            ("other", KindOptions::default(), TaskState::Waiting),
        ] {
            let (pool, world) = (client.pool(name).await?, World::default());
            let _worker = world.deploy_with(&pool, options, order).await?;
            let task = pool.enqueue("order", "").await?;
            sleep(seconds(30)).await;
            task.signal("approval", "").await?;
            task.result().await.unwrap_err();
            let from_quote = ResumeOptions::default().forget_from("quote");
            let risk = task.plan_resume(from_quote.clone()).await?.risk;
            assert_eq!(risk.is_some_and(|risk| risk.contains("approval")), state == TaskState::Waiting);
            task.resume_with(None, from_quote).await?;
            sleep(seconds(30)).await;
            assert_eq!(task.info().await?.state, state);
        }
        Ok(())
    });
}

#[test]
fn a_repeated_message_does_not_extend_the_wait_for_the_next() {
    async fn order(job: Job, world: World) -> Result<()> {
        while job.next_message("add", Some(seconds(60))).await?.is_some() {}
        world.note("timed out");
        Ok(())
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let _worker = world.deploy(&pool, order).await?;
        let task = pool.enqueue("order", "").await?;
        for _ in 0..3 {
            task.notify_once("add", "", "the same").await?;
            sleep(seconds(19)).await;
        }
        assert!(world.effects().is_empty());
        sleep(seconds(6)).await;
        assert_eq!(world.effects(), ["timed out"]);
        Ok(())
    });
}

#[test]
fn a_cancelled_task_does_not_stand_for_the_one_that_reuses_its_id() {
    async fn order(job: Job, _: World) -> Result<Bytes> {
        if job.wait("go", None).await.is_err() {
            job.sleep("clean up", seconds(job.payload().len() as u64)).await?;
        }
        Ok(Bytes::copy_from_slice(job.payload()))
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let _worker = World::default().deploy(&pool, order).await?;
        let restart = async |id: &str, clean_up_seconds: usize| {
            let options = TaskOptions::default().id(id).reuse_id();
            let old = pool.enqueue_with("order", vec![0; clean_up_seconds], options.clone()).await?;
            sleep(seconds(10)).await;
            old.cancel().await?;
            pool.enqueue_with("order", "new", options).await
        };
        let new = restart("quick", 2).await?;
        new.signal("go", "").await?;
        assert_eq!(new.result().await?, "new");
        assert_eq!(restart("slow", 60).await.unwrap_err().kind(), ErrorKind::Conflict);
        Ok(())
    });
}

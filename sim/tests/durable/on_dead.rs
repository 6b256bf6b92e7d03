//! Each way to die gives one task of `on_dead`, while workers are killed.

use std::collections::{BTreeMap, BTreeSet};
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos::pool::{Done, Handlers, Job, KindOptions, TaskOptions, TaskState};
use ponos::{Pool, Result};
use tokio::time::sleep;

use crate::lifetimes::{on_each_engine, seconds};

/// The payload of a task, and a part of the error with which it dies.
const DEATHS: [(&str, &str); 7] = [
    ("error", "it is broken"),
    ("give_up", "no use"),
    ("time_limit", "time limit"),
    ("expiry", "its time was over"),
    ("large_result", "the result has"),
    ("left_open", "nobody has said"),
    ("crashes", "workers died"),
];

/// By the id of a dead letter, the ids of the tasks that have run for it.
type Followers = Arc<Mutex<BTreeMap<String, BTreeSet<String>>>>;

fn handlers(followers: Followers) -> Handlers {
    let doomed = async |job: Job| match job.payload() {
        b"error" => Err("it is broken"),
        b"give_up" => Ok(Done::GiveUp("no use".into())),
        b"large_result" => Ok(vec![0; 20 << 20].into()),
        b"left_open" => Ok(Done::Later(seconds(1))),
        _ => pending().await,
    };
    let clean_up = move |job: Job| {
        let followers = followers.clone();
        async move {
            // Longer than the time limit of a dead letter, which is not passed on.
            sleep(Duration::from_millis(300)).await;
            let (dead, info) = job.dead_letter().await?;
            let (_, error) = DEATHS.iter().find(|(way, _)| way.as_bytes() == job.payload()).unwrap();
            assert!(info.error.unwrap().contains(error));
            assert_eq!((job.tenant(), job.header("trace"), job.key()), ("acme", Some(&b"7"[..]), None));
            followers.lock().entry(dead.id()).or_default().insert(job.id());
            Result::<Done>::Ok(Done::GiveUp("its own death adds nothing".into()))
        }
    };
    Handlers::new()
        .on("doomed", doomed)
        .on("clean_up", clean_up)
        .defaults("doomed", KindOptions::default().on_dead("clean_up"))
        .defaults("clean_up", KindOptions::default().on_dead("doomed"))
}

async fn add_each_death(pool: &Pool, round: u64) -> Result<()> {
    for (way, _) in DEATHS {
        let name = format!("{way}-{round}");
        let mut options =
            TaskOptions::default().id(&name).key(name).tenant("acme").header("trace", "7").retries(1);
        options.retry.crashes = 100;
        match way {
            "time_limit" => options.time_limit = Some(Duration::from_millis(100)),
            "expiry" => options = options.version(1).delay(seconds(60)).expires(seconds(1)),
            "crashes" => options.retry.crashes = 0,
            _ => {}
        }
        pool.enqueue_with("doomed", way, options).await?;
    }
    Ok(())
}

#[test]
fn seven_ways_to_die_give_one_task_each_while_workers_are_killed() {
    const KILL_ROUNDS: u64 = 8;
    on_each_engine(0, async |[client, other], _| {
        let pool = client.pool("p").await?;
        let followers = Followers::default();
        for round in 0..KILL_ROUNDS {
            let worker = other.pool("p").await?.work(handlers(followers.clone())).await?;
            // It takes over from the last one, and is killed at another moment in each round.
            sleep(seconds(20)).await;
            add_each_death(&pool, round).await?;
            sleep(Duration::from_millis(150 + 290 * round)).await;
            drop(worker);
        }
        let _worker = pool.work(handlers(followers.clone())).await?;
        sleep(seconds(60)).await;
        let deaths = DEATHS.len() * KILL_ROUNDS as usize;
        let counts: Vec<_> = followers.lock().values().map(BTreeSet::len).collect();
        assert_eq!(counts, vec![1; deaths]);
        assert_eq!(pool.tasks(TaskState::Dead, 1_000).await?.len(), 2 * deaths);

        let again = pool.task("t:acme.give_up-0")?;
        again.resume(None).await?;
        sleep(Duration::from_millis(200)).await;
        again.delete().await?;
        sleep(seconds(10)).await;
        assert_eq!(followers.lock()[&again.id()].len(), 2);
        Ok(())
    });
}

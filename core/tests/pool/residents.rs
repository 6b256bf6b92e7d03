//! What residents of a pool hear, keep and answer, and when schedules tick, on every engine.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::time::Duration;

use ponos::pool::{
    CatchUp, Handlers, Job, KindOptions, Overlap, Pool, PoolOptions, Resident, ScheduleOptions, TaskOptions,
    TaskState, When, WorkOptions,
};
use ponos::{ErrorKind, Ponos, Result};
use ponos_test_support::{RedisServer, soon};

use super::everywhere;

const SECOND: Duration = Duration::from_secs(1);

async fn open(client: &Ponos) -> Result<Pool> {
    client.pool_with("p", PoolOptions::default().slots(16).lease(SECOND)).await
}

/// A resident that adds up what it is told, and fails if something is missing or comes twice.
async fn add(mut resident: Resident) -> Result<()> {
    let number = |bytes: &[u8]| String::from_utf8_lossy(bytes).parse::<u64>().expect("a number");
    let mut last = resident.kept().map_or(0, |kept| number(kept));
    while let Some(mut turn) = resident.turn().await {
        for letter in turn.letters() {
            if letter.asks {
                turn.answer(&letter, format!("{last} by {}", resident.job().fence()));
            } else {
                assert_eq!(number(&letter.payload), last + 1, "in order, and once each");
                last += 1;
            }
        }
        turn.keep(last.to_string());
        resident.done(turn).await?;
    }
    Ok(())
}

#[tokio::test]
async fn a_schedule_follows_the_clocks_of_its_time_zone() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = open(&client).await?;
        let (noon, tokyo) = (When::Cron("0 12 * * *".into()), ScheduleOptions::default().zone("Asia/Tokyo"));
        pool.schedule("lunch", noon, "eat", "", tokyo).await?;
        let next = pool.schedule_info("lunch").await?.next.expect("each day");
        assert_eq!(next % 86_400_000, 3 * 3_600_000, "Tokyo is nine hours ahead of UTC all year");
        client.close().await;
        Ok(())
    })
    .await;
}

fn adders() -> Handlers {
    Handlers::new().resident("add", add)
}

async fn asked(pool: &Pool) -> Result<String> {
    Ok(String::from_utf8_lossy(&pool.ask("k", "", SECOND * 20).await?).into_owned())
}

#[tokio::test]
async fn a_resident_hears_all_in_order_whoever_runs_it() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let pool = open(&client).await?;
        assert!(pool.notify("k", "1").await.is_err_and(|error| error.kind() == ErrorKind::NotFound));
        let resident = pool.dispatch("add", "k", "").await?;
        let again = pool.dispatch("add", "k", "").await;
        let again = again.expect_err("one for a key");
        assert_eq!(again.kind(), ErrorKind::Conflict);
        assert!(again.to_string().contains(r#"the key "k" has a resident already"#), "{again}");
        for number in 1..=20 {
            pool.notify("k", number.to_string()).await?;
        }
        let first = open(&other).await?.work(adders()).await?;
        let before = asked(&pool).await?;
        assert!(before.starts_with("20 by "), "{before}");
        let _second = pool.work(adders()).await?;
        for number in 21..=40 {
            pool.notify("k", number.to_string()).await?;
        }
        first.close().await;
        for number in 41..=60 {
            pool.notify("k", number.to_string()).await?;
        }
        let after = asked(&pool).await?;
        assert!(after.starts_with("60 by "), "{after}");
        pool.stop("k").await?;
        resident.result().await?;
        assert_eq!((resident.info().await?.state, resident.info().await?.failures), (TaskState::Done, 0));
        assert!(pool.ask("k", "", SECOND).await.is_err_and(|error| error.kind() == ErrorKind::NotFound));
        pool.dispatch("add", "k", "").await?;
        client.close().await;
        other.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_resident_whose_worker_dies_goes_on_with_what_it_kept() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let pool = open(&client).await?;
        let dying = open(&other).await?.work(adders()).await?;
        let resident = pool.dispatch("add", "k", "").await?;
        for number in 1..=10 {
            pool.notify("k", number.to_string()).await?;
        }
        let before = asked(&pool).await?;
        drop(dying);
        pool.notify("k", "11").await?;
        let _worker = pool.work(adders()).await?;
        let after = asked(&pool).await?;
        let fence = |said: &str| said.rsplit(' ').next().and_then(|fence| fence.parse::<u64>().ok());
        assert!(after.starts_with("11 by ") && fence(&after) > fence(&before), "{before}, then {after}");
        let info = resident.info().await?;
        assert_eq!(
            (info.starts, info.crashes),
            (2, 0),
            "it works again, so it is not what has killed its worker"
        );
        client.close().await;
        other.close().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_schedule_makes_one_task_for_each_tick_however_many_workers_there_are() {
    everywhere(async |url| {
        let (client, other) = (Ponos::open(&url).await?, Ponos::open(&url).await?);
        let (pool, elsewhere) = (open(&client).await?, open(&other).await?);
        let tick = async |job: Job| Ok::<_, Infallible>(job.payload().to_vec());
        let _workers = (
            pool.work(Handlers::new().on("tick", tick)).await?,
            elsewhere.work(Handlers::new().on("tick", tick)).await?,
        );
        let every = When::Every(Duration::from_millis(20));
        let options = ScheduleOptions::default().catch_up(CatchUp::All).overlap(Overlap::Allow);
        pool.schedule("often", every, "tick", "now", options).await?;
        let last = async || pool.schedule_info("often").await;
        let mut seen = BTreeSet::new();
        while seen.len() < 10 {
            let info = last().await?;
            assert_eq!(info.missed, 0);
            seen.extend(info.last);
            tokio::task::yield_now().await; // in memory nothing else would have its turn
        }
        let ticks = seen.iter().filter_map(|id| id.rsplit('@').next()?.parse::<u64>().ok());
        let rests: BTreeSet<u64> = ticks.map(|tick| tick % 20).collect();
        assert_eq!(rests.len(), 1, "each is a moment of the schedule: {seen:?}");
        let task = pool.task(&last().await?.last.expect("it has ticked"))?;
        assert_eq!(task.result().await?, "now");
        pool.unschedule("often").await?;
        assert!(last().await.is_err_and(|error| error.kind() == ErrorKind::NotFound));
        let wrong =
            pool.schedule("never", When::Cron("0 0 30 2 *".into()), "tick", "", ScheduleOptions::default());
        assert!(wrong.await.is_err_and(|error| error.kind() == ErrorKind::Invalid));
        let late = ScheduleOptions::default().task(TaskOptions::default().not_before(1));
        assert!(pool.schedule("late", When::Every(SECOND), "tick", "", late).await.is_err());
        client.close().await;
        other.close().await;
        Ok(())
    })
    .await;
}

/// The handler of another language may stop waiting for the next message at any moment, also while the last turn is being stored.
#[tokio::test]
#[ignore = "make ci: it stops a process"]
async fn a_message_comes_once_though_its_reader_stops_waiting() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let pool = open(&client).await?;
    let worker = pool
        .work_hosted(vec![("hosted".to_owned(), 0..=0, KindOptions::default())], WorkOptions::default())
        .await?;
    pool.dispatch("hosted", "k", "").await?;
    let job = super::fetch(&worker).await;
    let job = job.mailbox()?;
    let mut seen = Vec::new();
    for number in 0..5 {
        pool.notify("k", number.to_string()).await?;
        assert!(soon("a message", job.receive()).await?);
        seen.push(String::from_utf8_lossy(&job.letter()?.payload).into_owned());
        job.keep(seen.join(" ").into())?;
        server.pause();
        for _ in 0..2 {
            let given_up = tokio::time::timeout(Duration::from_millis(20), job.receive()).await;
            assert!(given_up.is_err(), "the turn cannot be stored yet, and there is no other message");
        }
        server.resume();
    }
    assert_eq!(seen, ["0", "1", "2", "3", "4"]);
    worker.runtime().reply(vec![(0, Ok("".into()))]);
    client.close().await;
    Ok(())
}

#[tokio::test]
async fn a_task_does_not_overtake_earlier_ticks_of_a_schedule_with_its_key() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let pool = client.pool_with("p", PoolOptions::default().slots(1)).await?;
        let (gate, (ran, mut order)) =
            (tokio::sync::watch::Sender::new(false), tokio::sync::mpsc::unbounded_channel());
        let open = gate.subscribe();
        let note = move |job: Job| {
            let (mut open, ran) = (open.clone(), ran.clone());
            async move {
                drop(open.wait_for(|open| *open).await);
                ran.send(job.id()).map(|()| "")
            }
        };
        let _worker = pool.work(Handlers::new().on("note", note)).await?;
        let keyed = || TaskOptions::default().key("k");
        let options = ScheduleOptions::default().overlap(Overlap::Allow).task(keyed());
        pool.schedule("s", When::Every(Duration::from_millis(20)), "note", "", options).await?;
        let ten_wait = async || pool.tasks(TaskState::Queued, 10).await.map(|tasks| tasks.len() == 10);
        ponos_test_support::until("ten ticks", ten_wait).await?;
        let late = pool.enqueue_with("note", "", keyed()).await?;
        gate.send_replace(true);
        for _ in 0..10 {
            assert_ne!(order.recv().await, Some(late.id()));
        }
        late.result().await?;
        client.close().await;
        Ok(())
    })
    .await;
}

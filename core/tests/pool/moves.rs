//! When a running resident moves to a worker that has joined, on every engine.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use ponos::pool::{Handlers, Moves, Pool, PoolOptions, Resident, TaskOptions, WorkOptions};
use ponos::{Ponos, Result};
use ponos_test_support::{checks_real_time, until};
use tokio::sync::Notify;

use super::everywhere;

const SECOND: Duration = Duration::from_secs(1);
/// How long a move may take on a quiet machine. On a busy one, the test waits longer for a move that must happen.
const WHILE: Duration = Duration::from_millis(600);
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// What the residents of a test share.
#[derive(Default)]
struct World {
    /// Lets a resident go on that is at work.
    goes_on: Notify,
    /// Whether one was told to end while it was at work.
    was_told: AtomicBool,
}

/// Residents that answer with the name of their worker. A message that is no request keeps them at work until the test lets them go on.
fn named(name: &'static str, world: &Arc<World>) -> Handlers {
    let world = world.clone();
    Handlers::new().resident("say", move |mut resident: Resident| {
        let world = world.clone();
        async move {
            while let Some(mut turn) = resident.turn().await {
                for letter in turn.letters() {
                    if letter.asks {
                        turn.answer(&letter, name);
                    } else {
                        let mut is_at_work = true;
                        while is_at_work {
                            is_at_work =
                                tokio::time::timeout(POLL_INTERVAL, world.goes_on.notified()).await.is_err();
                            let is_told = resident.job().cancellation().level().is_some();
                            world.was_told.fetch_or(is_told, Ordering::Relaxed);
                        }
                    }
                }
                resident.done(turn).await?;
            }
            Ok::<_, ponos::Error>(())
        }
    })
}

async fn open(client: &Ponos, moves: Moves) -> Result<Pool> {
    client.pool_with(&format!("{moves:?}"), PoolOptions::default().slots(1).lease(SECOND)).await
}

/// A resident is at work while a worker joins that should have its key. Gives whether it was told to end meanwhile, who runs it soon
/// after, and who does when its first worker has closed.
async fn joined(url: &str, moves: Moves) -> Result<(bool, String, String)> {
    let client = Ponos::open(url).await?;
    let other = Ponos::open(url).await?;
    let world = Arc::<World>::default();
    let is_busy = !checks_real_time();
    let pool = open(&client, moves).await?;
    let first = open(&other, moves).await?.work(named("first", &world)).await?;
    pool.dispatch_with("say", "k", "", TaskOptions::default().moves(moves)).await?;
    let who = async || {
        let name = pool.ask("k", "", 20 * SECOND).await?;
        Ok::<_, ponos::Error>(String::from_utf8_lossy(&name).into_owned())
    };
    assert_eq!(who().await?, "first");
    pool.notify("k", "work").await?;
    let options = WorkOptions::default().weight(100_000);
    let _second = pool.work_with(named("second", &world), options).await?;
    tokio::time::sleep(WHILE).await;
    if is_busy && moves == Moves::Always {
        until("it is told to end", async || Result::<_>::Ok(world.was_told.load(Ordering::Relaxed))).await?;
    }
    world.goes_on.notify_one();
    let has_settled = async || {
        tokio::time::sleep(WHILE).await;
        Result::<_>::Ok(!is_busy || moves == Moves::Never || who().await? == "second")
    };
    until("it moves", has_settled).await?;
    let now = who().await?;
    first.close().await;
    let at_last = who().await?;
    client.close().await;
    other.close().await;
    Ok((world.was_told.load(Ordering::Relaxed), now, at_last))
}

#[tokio::test]
#[ignore = "make ci: it has a bound in real time"]
async fn a_resident_moves_when_its_options_say() {
    everywhere(async |url| {
        let told = |told, now: &str| (told, now.to_owned(), "second".to_owned());
        assert_eq!(joined(&url, Moves::Always).await?, told(true, "second"));
        assert_eq!(joined(&url, Moves::Idle).await?, told(false, "second"));
        assert_eq!(joined(&url, Moves::Never).await?, told(false, "first"));
        Ok(())
    })
    .await;
}

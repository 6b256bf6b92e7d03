//! What a pool costs a Redis server: commands and time of a task, memory of one that waits, and what idle workers ask.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use ponos::pool::{Handlers, Job, Pool, PoolOptions};
use ponos::{Ponos, Result};
use ponos_test_support::{RedisServer, Spent, patient, until};

/// Asks for so many tasks, 64 at a time; whoever has asked for one may wait until it is done.
async fn ask(pool: &Pool, tasks: usize, waits: bool) -> Result<()> {
    let caller = |_| {
        let pool = pool.clone();
        tokio::spawn(async move {
            for _ in 0..tasks / 64 {
                let task = pool.enqueue("work", vec![7; 100]).await?;
                if waits {
                    task.result().await?;
                }
            }
            Ok::<_, ponos::Error>(())
        })
    };
    let callers: Vec<_> = (0..64).map(caller).collect();
    for caller in callers {
        caller.await.expect("it does not panic")?;
    }
    Ok(())
}

/// A handler that counts.
fn count(done: &Arc<AtomicUsize>) -> Handlers {
    let done = done.clone();
    let work = move |_: Job| {
        done.fetch_add(1, Ordering::Relaxed);
        async { Ok::<_, Infallible>(()) }
    };
    Handlers::new().on("work", work)
}

const TASKS: usize = 64 * 50;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make ci-long: it is slow"]
async fn a_task_costs_a_few_commands_and_little_memory() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&patient(&server.url())).await?;
    let pool = client.pool_with("p", PoolOptions::default().slots(64)).await?;
    // The library of functions is loaded after some calls, once for the whole server.
    let other = client.pool("other").await?;
    let has_library = async || {
        other.enqueue("work", "").await?;
        Ok::<_, ponos::Error>(server.info("memory", "number_of_libraries") > 0.0)
    };
    until("the library is loaded", has_library).await?;
    let (memory, asked) = (server.info("memory", "used_memory"), Spent::now(&server));
    ask(&pool, TASKS, false).await?;
    let memory = (server.info("memory", "used_memory") - memory) / TASKS as f64;
    let asking = asked.each(&server, TASKS);
    println!("asked for: {asking:.1?}; {memory:.0} bytes while it waits");
    let (done, run) = (Arc::new(AtomicUsize::new(0)), Spent::now(&server));
    let _worker = pool.work(count(&done)).await?;
    let all = async || Ok::<_, ponos::Error>(done.load(Ordering::Relaxed) == TASKS);
    until("all are done", all).await?;
    let running = run.each(&server, TASKS);
    println!("run: {running:.1?}");
    let both = Spent::now(&server);
    ask(&pool, TASKS, true).await?;
    println!("asked for, run and waited for: {:.1?}", both.each(&server, TASKS));
    assert!(memory <= 620.0, "{memory} bytes");
    // One when it is asked for and two when it is run; the rest is what the tasks of a call share, and a slow machine has few in
    // each.
    let (asking, running) = (asking.commands, running.commands);
    assert!(asking < 2.0 && running < 5.0, "{asking} commands to ask for a task, {running} to run it");
    client.close().await;
    Ok(())
}

//! A workflow goes on after its server has lost the last writes of a run.

use ponos::Result;
use ponos::pool::{Job, TaskOptions, TaskState};
use ponos_sim::fault::Fault;
use ponos_sim::run::stage;
use tokio::time::sleep;

use super::workflows::World;
use crate::lifetimes::seconds;
use crate::timing::client;

#[test]
fn a_run_stores_nothing_behind_a_lost_write() {
    /// The first call is made after 10 s, and is lost. The second one comes after the restart.
    async fn order(job: Job, world: World) -> Result<()> {
        let calls = String::from_utf8_lossy(job.payload()).into_owned();
        for (name, call) in ["first", "second"].into_iter().zip(calls.split(' ')) {
            sleep(seconds(10)).await;
            match call {
                "step" => drop(world.step(&job, name).await?),
                "start" => drop(job.start(name, "mail", "", TaskOptions::default()).await?),
                "enqueue" => drop(job.enqueue("mail", name, TaskOptions::default()).await?),
                _ => job.sleep(name, seconds(1)).await?,
            }
        }
        job.sleep("last", seconds(100)).await
    }
    stage(0, 1, &[(15_000, Fault::Restart(7_000))], async |net| {
        let pool = client(&net, 0).await.pool("p").await.unwrap();
        let _worker = World::default().deploy(&pool, order).await.unwrap();
        let mut tasks = Vec::new();
        for lost in ["step", "start", "enqueue"] {
            for next in ["step", "start", "enqueue", "sleep"] {
                tasks.push(pool.enqueue("order", format!("{lost} {next}")).await.unwrap());
            }
        }
        sleep(seconds(300)).await;
        for task in tasks {
            assert_eq!(task.info().await.unwrap().state, TaskState::Done, "{:?}", task.why().await);
        }
    });
}

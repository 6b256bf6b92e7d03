//! The divergence timeout of a replay.

use ponos::pool::{Job, TaskState};
use ponos::{Bytes, Result};
use tokio::time::{sleep, timeout};

use super::workflows::World;
use crate::lifetimes::{on_each_engine, seconds};

#[test]
fn a_running_branch_gets_one_minute_also_if_the_loser_of_a_race_is_waived() {
    async fn first_code(job: Job, world: World) -> Result<()> {
        world.step(&job, "charge").await?;
        drop(timeout(seconds(1) / 2, job.wait("coupon", None)).await);
        world.step(&job, "pack").await?;
        job.wait("delivered", None).await.map(drop)
    }
    async fn renamed_code(job: Job, world: World) -> Result<Bytes> {
        let other_branch = timeout(seconds(3_600), job.wait("delivered", None));
        tokio::join!(other_branch, world.step(&job, "charge v2")).1
    }
    on_each_engine(0, async |[client, _], _| {
        let pool = client.pool("p").await?;
        let world = World::default();
        let worker = world.deploy(&pool, first_code).await?;
        let task = pool.enqueue("order", "").await?;
        sleep(seconds(30)).await;
        worker.close().await;
        let _worker = world.deploy(&pool, renamed_code).await?;
        task.run_now().await?;
        sleep(seconds(55)).await;
        assert_eq!(task.info().await?.state, TaskState::Running);
        sleep(seconds(15)).await;
        assert_eq!(task.info().await?.state, TaskState::Diverged);
        Ok(())
    });
}

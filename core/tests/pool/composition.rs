//! Every option of a task holds, however the task comes to be.

use std::time::Duration;

use ponos::pool::{
    BatchOptions, Done, Handlers, Job, Pool, ScheduleOptions, Task, TaskOptions, TaskState, When, WorkOptions,
};
use ponos::{Error, ErrorKind, Ponos, Result};
use ponos_test_support::{RedisServer, ran_in_own_process, test_clock_url};

use super::{everywhere, reaches, sleepers};

const HOUR: Duration = Duration::from_secs(3_600);
const MOMENT: Duration = Duration::from_millis(1);

#[derive(Clone, Copy, Debug)]
enum Way {
    Alone,
    InBatch,
    AfterBatch,
    Follower,
    Debounced,
    Scheduled,
}

const WAYS: [Way; 6] =
    [Way::Alone, Way::InBatch, Way::AfterBatch, Way::Follower, Way::Debounced, Way::Scheduled];

impl Way {
    /// Adds a task of the kind "work". Its predecessors are of the kind "first".
    async fn add(self, pool: &Pool, mut options: TaskOptions) -> Result<Task> {
        let batch = BatchOptions::default();
        match self {
            Self::Alone => {}
            Self::InBatch => {
                return Ok(pool.enqueue_many("work", [""], batch.task(options)).await?.tasks.remove(0));
            }
            Self::AfterBatch => {
                let batch =
                    pool.enqueue_many("first", [""], batch.then("work", "").then_options(options)).await?;
                return Ok(batch.last.expect("it has one"));
            }
            Self::Follower => options.after = vec![pool.enqueue("first", "").await?.id()],
            Self::Debounced => {
                pool.enqueue_with("work", "", TaskOptions::default().debounce("name", HOUR, 9 * HOUR))
                    .await?;
                options = options.debounce("name", MOMENT, 9 * HOUR);
            }
            Self::Scheduled => {
                pool.schedule(
                    "name",
                    When::Every(HOUR),
                    "work",
                    "",
                    ScheduleOptions::default().task(options),
                )
                .await?;
                return pool.trigger("name").await;
            }
        }
        pool.enqueue_with("work", "", options).await
    }
}

#[tokio::test]
async fn the_options_of_a_run_hold_in_each_attempt_of_each_way() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        for way in WAYS {
            let pool = client.pool(&format!("{way:?}")).await?.for_tenant("acme");
            let work = async |job: Job| {
                let seen =
                    (job.tenant(), job.version(), job.key(), job.header("user"), job.time_left().is_some());
                assert_eq!(seen, ("acme", 2, Some("key"), Some(&b"ann"[..]), true));
                if job.payload().is_empty() {
                    Err(Error::new(ErrorKind::Unavailable, "busy"))
                } else {
                    Ok("result")
                }
            };
            let _worker = pool.work(sleepers("first").0.on("work", work)).await?;
            let options = TaskOptions::default()
                .version(2)
                .priority(9)
                .key("key")
                .header("user", "ann")
                .time_limit(HOUR);
            let task =
                way.add(&pool, options.retries(2).backoff(MOMENT, MOMENT).park().keep_result(false)).await?;
            reaches(&task, TaskState::Parked).await?;
            let info = task.info().await?;
            assert_eq!((info.priority, info.starts, info.error.as_deref()), (9, 3, Some("busy")), "{way:?}");
            task.resume(Some("corrected".into())).await?;
            assert_eq!(task.result().await?, "", "{way:?}");
        }
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_delay_and_an_expiry_hold_in_each_way() {
    everywhere(async |url| {
        let client = Ponos::open(&url).await?;
        let delayed = (TaskOptions::default().delay(HOUR), TaskState::Delayed);
        let expired = (TaskOptions::default().expires(20 * MOMENT), TaskState::Dead);
        for (options, state) in [delayed, expired] {
            for way in WAYS {
                let pool = client.pool(&format!("{way:?}-{state:?}")).await?;
                let _worker = pool.work(sleepers("first").0).await?;
                reaches(&way.add(&pool, options.clone()).await?, state).await?;
            }
        }
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_delay_does_not_count_as_waiting() -> Result<()> {
    if ran_in_own_process() {
        return Ok(());
    }
    let client = Ponos::open(test_clock_url()).await?;
    let pool = client.pool("p").await?;
    pool.enqueue_with("send", "newsletter", TaskOptions::default().delay(12 * HOUR)).await?;
    client.advance(12 * HOUR).await?;
    pool.enqueue_with("send", "reset", TaskOptions::default().priority(255)).await?;
    let (handlers, mut started) = sleepers("send");
    let _worker = pool.work_with(handlers, WorkOptions::default().concurrency(1)).await?;
    assert_eq!(started.recv().await.expect("one starts").payload(), b"reset");
    Ok(())
}

#[tokio::test]
async fn a_batch_gives_its_last_task_its_urgency_and_waits_again_for_a_resumed_member() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let member = async |job: Job| {
            Ok::<_, Error>(match job.payload() {
                b"bad" => Done::GiveUp("bad".into()),
                b"slow" => Done::Back(HOUR),
                _ => Done::from("mended"),
            })
        };
        let last = async |job: Job| {
            Ok::<_, Error>(format!("{:?} {:?}", job.batch().map(|it| it.failed), job.results().await?))
        };
        let _worker = pool.work(Handlers::new().on("member", member).on("last", last)).await?;
        let options =
            BatchOptions::default().task(TaskOptions::default().priority(200).version(2)).then("last", "");
        let batch = pool.enqueue_many("member", ["bad", "slow"], options).await?;
        for (task, state) in batch.tasks.iter().zip([TaskState::Dead, TaskState::Delayed]) {
            reaches(task, state).await?;
            task.resume(Some("good".into())).await?;
        }
        let last = batch.last.expect("it has one");
        assert_eq!(last.result().await?, r#"Some(0) [Some(b"mended"), Some(b"mended")]"#);
        let info = last.info().await?;
        assert_eq!((info.priority, info.version), (200, 2));
        Ok(())
    })
    .await;
}

fn following(task: &Task) -> TaskOptions {
    let mut options = TaskOptions::default().retries(0);
    options.after = vec![task.id()];
    options
}

/// "large" returns 100 kB, and "measure" the size of its predecessor's result.
fn large_results() -> Handlers {
    let measure = async |job: Job| {
        Ok::<_, Error>(format!("{:?}", job.results().await?[0].as_ref().map(bytes::Bytes::len)))
    };
    Handlers::new().on("large", async |_: Job| Ok::<_, Error>(vec![7; 100_000])).on("measure", measure)
}

#[tokio::test]
async fn followers_share_a_large_result_also_after_its_task_is_deleted() -> Result<()> {
    let server = RedisServer::start();
    let pool = Ponos::open(&server.url()).await?.pool("p").await?;
    let _worker = pool.work(large_results()).await?;
    let large = pool.enqueue("large", "").await?;
    large.result().await?;
    let before = server.info("memory", "used_memory");
    let mut followers = Vec::new();
    for _ in 0..50 {
        followers.push(pool.enqueue_with("measure", "", following(&large).delay(HOUR)).await?);
    }
    assert!(server.info("memory", "used_memory") - before < 1e6);
    large.delete().await?;
    for task in followers {
        task.run_now().await?;
        assert_eq!(task.result().await?, "Some(100000)");
    }
    Ok(())
}

#[tokio::test]
async fn a_follower_that_comes_too_late_for_a_result_is_told() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("p").await?;
        let large = pool.enqueue_with("large", "", TaskOptions::default().keep_result(false)).await?;
        let early = pool.enqueue_with("measure", "", following(&large)).await?;
        let _worker = pool.work(large_results()).await?;
        assert_eq!(early.result().await?, "Some(100000)");
        let late = pool.enqueue_with("measure", "", following(&large)).await?;
        assert!(late.result().await.expect_err("it has no result").message().contains("keep_result"));
        Ok(())
    })
    .await;
}

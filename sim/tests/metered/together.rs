//! Many tasks in one call.

use std::sync::{Arc, Mutex};

use ponos::pool::{
    BatchOptions, Budget, Handlers, Job, KindOptions, Limit, Task, TaskOptions, TaskState, Whose,
};
use ponos::{Bytes, Error, ErrorKind, Pool, Result};
use ponos_sim::run::stage;
use tokio::time::{Instant, sleep};

use super::{Fleet, REDIS, ms, open};

/// The payloads of each call.
#[derive(Clone, Default)]
struct Calls(Arc<Mutex<Vec<Vec<String>>>>);

impl Calls {
    /// It gives back each payload. The row "bad" fails its whole call, "wrong" only itself, and "slow" takes an hour.
    fn handlers(&self, options: KindOptions) -> Handlers {
        let calls = self.clone();
        let embed = move |jobs: Arc<[Job]>| {
            let rows: Vec<_> =
                jobs.iter().map(|job| String::from_utf8_lossy(job.payload()).into_owned()).collect();
            calls.0.lock().unwrap().push(rows.clone());
            async move {
                let has = |wanted: &str| rows.iter().any(|row| row == wanted);
                sleep(ms(if has("slow") { 3_600_000 } else { 2_000 })).await;
                if has("bad") {
                    return Err("a bad request");
                }
                Ok(rows
                    .into_iter()
                    .map(|row| if row == "wrong" { Err("a wrong row") } else { Ok(row) })
                    .collect())
            }
        };
        let other = async |_: Job| {
            sleep(ms(300)).await;
            Ok::<_, Error>(())
        };
        Handlers::new().on_many("embed", embed).defaults("embed", options.together(100)).on("other", other)
    }

    fn sizes(&self) -> Vec<usize> {
        self.0.lock().unwrap().iter().map(Vec::len).collect()
    }
}

/// The task in the middle has the payload `special`, and the others their numbers.
async fn add(pool: &Pool, count: usize, special: &str) -> Vec<Task> {
    let payload = |number: usize| {
        Bytes::from(if number == count / 2 { special.to_owned() } else { number.to_string() })
    };
    let mut tasks = Vec::new();
    for number in 0..count {
        tasks.push(pool.enqueue("embed", payload(number)).await.unwrap());
    }
    tasks
}

/// The positions of the tasks that do not end with their own number.
async fn failed(tasks: &[Task]) -> Vec<usize> {
    let mut failed = Vec::new();
    for (number, task) in tasks.iter().enumerate() {
        match task.result().await {
            Ok(result) => assert_eq!(result, number.to_string()),
            Err(_) => failed.push(number),
        }
    }
    failed
}

#[test]
fn a_thousand_queued_tasks_take_at_most_twelve_calls() {
    for (parts, workers, concurrency, gather) in
        [(1, 1, 64, 50), (1, 1, 1, 0), (1, 3, 2, 50), (8, 1, 64, 50), (8, 2, 1, 0)]
    {
        stage(0, 4, &[], async |net| {
            let (_client, pool) = open(&net, 0, REDIS, parts).await;
            let tasks = add(&pool, 1_000, "500").await;
            // A backlog of another kind takes every free permit.
            pool.enqueue_many("other", vec![Bytes::new(); 300], BatchOptions::default()).await.unwrap();
            let calls = Calls::default();
            let handlers = calls.handlers(KindOptions::default().gather(ms(gather)));
            let mut fleet = Fleet { concurrency, ..Fleet::new(&net, parts, handlers) };
            fleet.start(workers).await;
            let began = Instant::now();
            assert_eq!(failed(&tasks).await, [0; 0]);
            let sizes = calls.sizes();
            assert!(
                sizes.len() <= 12 && sizes.iter().all(|size| *size <= 100),
                "{parts} parts, {workers} workers: {sizes:?}"
            );
            assert!(began.elapsed() < ms(40_000), "{parts} parts, {workers} workers: {:?}", began.elapsed());
        });
    }
}

#[test]
fn a_lone_task_waits_only_for_the_time_to_gather() {
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let calls = Calls::default();
        let mut fleet = Fleet::new(&net, 1, calls.handlers(KindOptions::default().gather(ms(300))));
        fleet.start(1).await;
        add(&pool, 1, "first").await;
        sleep(ms(200)).await;
        add(&pool, 1, "second").await;
        assert_eq!(calls.sizes(), [0; 0]);
        sleep(ms(120)).await;
        assert_eq!(calls.sizes(), [2]);
    });
}

#[test]
fn one_bad_task_is_the_only_dead_letter() {
    for (special, retries) in [("bad", 5), ("bad", 0), ("wrong", 1), ("slow", 0)] {
        stage(0, 2, &[], async |net| {
            let (_client, pool) = open(&net, 0, REDIS, 1).await;
            let tasks = add(&pool, 300, special).await;
            let calls = Calls::default();
            let options = KindOptions::default().retries(retries).time_limit(ms(10_000));
            let mut fleet = Fleet::new(&net, 1, calls.handlers(options));
            fleet.start(1).await;
            assert_eq!(failed(&tasks).await, [150], "{special}");
            assert!(
                calls.sizes().len() <= if retries == 0 { 103 } else { 45 },
                "{special}: {:?}",
                calls.sizes()
            );
        });
    }
}

#[test]
fn so_is_one_that_kills_its_worker() {
    stage(0, 12, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        let tasks = add(&pool, 300, "deadly").await;
        let calls = Calls::default();
        let mut fleet = Fleet::new(&net, 1, calls.handlers(KindOptions::default()));
        fleet.start(1).await;
        let mut deaths = 0;
        let killing = async {
            loop {
                sleep(ms(100)).await;
                let deadly = calls.0.lock().unwrap().iter().flatten().filter(|row| *row == "deadly").count();
                if deadly > deaths {
                    deaths = deadly;
                    fleet.kill_and_replace().await;
                }
            }
        };
        tokio::select! {
            failed = failed(&tasks) => assert_eq!(failed, [150]),
            () = killing => {}
        }
    });
}

#[test]
fn a_cancel_ends_only_its_task_and_limits_count_tasks() {
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        pool.limit(&Whose::Kind("embed".into()), Limit { running: Some(30), ..Limit::default() })
            .await
            .unwrap();
        let tasks = add(&pool, 60, "30").await;
        let calls = Calls::default();
        let mut fleet = Fleet::new(&net, 1, calls.handlers(KindOptions::default().gather(ms(500))));
        fleet.start(1).await;
        sleep(ms(200)).await;
        tasks[3].cancel().await.unwrap();
        assert_eq!(failed(&tasks).await, [3]);
        assert_eq!(tasks[3].info().await.unwrap().state, TaskState::Cancelled);
        assert_eq!(calls.sizes()[0], 29);
        assert!(calls.sizes().iter().all(|size| *size <= 30));
    });
}

#[test]
fn a_refused_spend_sends_the_whole_call_back_and_durable_calls_are_refused() {
    async fn embed(jobs: Arc<[Job]>) -> Result<Vec<Result<Bytes>>> {
        let step = jobs[0].once("step", async { Ok::<_, Error>(Bytes::new()) }).await;
        assert_eq!(step.unwrap_err().kind(), ErrorKind::Invalid);
        jobs[0].spend("rows", jobs.len() as u64).await?;
        Ok(jobs.iter().map(|job| Ok(Bytes::copy_from_slice(job.payload()))).collect())
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        pool.limit_budget("rows", Budget::new(250, ms(60_000))).await.unwrap();
        let options = BatchOptions::default().task(TaskOptions::default().retries(0));
        let payloads: Vec<_> = (0..1_000).map(|number: usize| Bytes::from(number.to_string())).collect();
        let tasks = pool.enqueue_many("embed", payloads, options).await.unwrap().tasks;
        let sizes = Arc::new(Mutex::new(Vec::new()));
        let handler = {
            let sizes = sizes.clone();
            move |jobs: Arc<[Job]>| {
                let sizes = sizes.clone();
                async move { embed(jobs).await.inspect(|ends| sizes.lock().unwrap().push(ends.len())) }
            }
        };
        let handlers =
            Handlers::new().on_many("embed", handler).defaults("embed", KindOptions::default().together(100));
        let mut fleet = Fleet::new(&net, 1, handlers);
        fleet.start(1).await;
        let began = Instant::now();
        assert_eq!(failed(&tasks).await, [0; 0]);
        assert!((ms(180_000)..ms(270_000)).contains(&began.elapsed()), "{:?}", began.elapsed());
        let sizes = sizes.lock().unwrap();
        assert!(sizes.len() <= 15, "{sizes:?}");
    });
}

#[test]
fn under_a_rate_for_each_tenant_a_call_has_the_tasks_of_one() {
    async fn embed(jobs: Arc<[Job]>) -> Result<Vec<Result<Bytes>>> {
        jobs[0].spend("rows", jobs.len() as u64).await?;
        Ok(jobs.iter().map(|_| Ok(Bytes::from(jobs[0].tenant().to_owned()))).collect())
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        pool.limit_budget("rows", Budget::new(1_000, ms(3_600_000)).tenant_rate(10)).await.unwrap();
        let handlers =
            Handlers::new().on_many("embed", embed).defaults("embed", KindOptions::default().together(100));
        let mut fleet = Fleet::new(&net, 1, handlers);
        fleet.start(1).await;
        add(&pool.for_tenant("a"), 10, "").await[9].result().await.unwrap();
        let mut tasks = Vec::new();
        for tenant in ["a", "b", "c"] {
            tasks.push(add(&pool.for_tenant(tenant), 10, "").await);
        }
        for (tenant, tasks) in ["b", "c"].into_iter().zip(&tasks[1..]) {
            for task in tasks {
                assert_eq!(task.result_within(ms(2_000)).await.unwrap(), tenant);
            }
        }
        assert_eq!(tasks[0][0].why().await.unwrap().subject.as_deref(), Some("budget:rows"));
    });
}

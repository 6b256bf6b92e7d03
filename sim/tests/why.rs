//! Every waiting task has a cause, and removing that cause lets it go on.
//!
//! Each seed builds a pool that is stuck in many ways at once. An operator then acts only on what `why` returns.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos::pool::{
    BatchOptions, Done, Handlers, Job, Limit, Pool, Rate, Task, TaskOptions, TaskState, Whose, WorkOptions,
    Worker,
};
use ponos::{WaitCause, Why};
use ponos_sim::net::Net;
use ponos_sim::run::stage;
use tokio::sync::watch;
use tokio::time::sleep;

/// No cause ends by itself during a run.
const WEEK: Duration = Duration::from_secs(7 * 86_400);
/// All work that can go on has ended by then.
const SETTLED: Duration = Duration::from_secs(8);
const KINDS: [&str; 3] = ["a", "b", "c"];
/// In the place of an id, it releases all tasks.
const ALL: &str = "*";

struct World {
    pool: Pool,
    chance: u64,
    workers: Vec<Worker>,
    /// The tasks whose handlers may stop hanging.
    released: watch::Sender<BTreeSet<String>>,
    /// By task, the tokens of those that are left open.
    tokens: Arc<Mutex<BTreeMap<String, String>>>,
    seen: BTreeSet<WaitCause>,
}

async fn open(net: &Net, client: usize) -> (ponos::Ponos, Pool) {
    let client = ponos::simulation::open("redis://simulated", Arc::new(net.dialer(client))).await.unwrap();
    (client.clone(), client.pool("p").await.unwrap())
}

impl World {
    fn below(&mut self, end: usize) -> usize {
        self.chance = ponos::model::hash::mix(self.chance.wrapping_add(1));
        self.chance as usize % end
    }

    /// A handler works for a while, and then does what its payload says.
    async fn work(&mut self, pool: Pool, kinds: &[&str], concurrency: usize) {
        let (released, tokens) = (self.released.clone(), self.tokens.clone());
        let handler = move |job: Job| {
            let (mut released, tokens) = (released.subscribe(), tokens.clone());
            async move {
                sleep(Duration::from_millis(200)).await;
                match job.payload() {
                    b"hang" => {
                        drop(released.wait_for(|ids| ids.contains(&job.id()) || ids.contains(ALL)).await);
                    }
                    b"fail" if job.attempt() == 1 => return Err("it fails"),
                    b"open" => {
                        tokens.lock().insert(job.id(), job.token());
                        return Ok(Done::Later(WEEK));
                    }
                    _ => {}
                }
                Ok(().into())
            }
        };
        let handlers = kinds.iter().fold(Handlers::new(), |all, kind| all.on(kind, handler.clone()));
        self.workers
            .push(pool.work_with(handlers, WorkOptions::default().concurrency(concurrency)).await.unwrap());
    }

    async fn restrict(&mut self) {
        for whose in [Whose::Kind("a".into()), Whose::Tenant("acme".into()), Whose::Key("k0".into())] {
            let rate =
                (self.below(3) == 0).then_some(Rate { count: 1, per: WEEK.as_millis() as u64, burst: 1 });
            let (running, paused) = ((self.below(2) == 0).then_some(1), self.below(6) == 0);
            self.pool.limit(&whose, Limit { running, rate, paused, ..Limit::default() }).await.unwrap();
        }
        for whose in [Whose::Pool, Whose::Kind("b".into()), Whose::Tenant("acme".into())] {
            if self.below(4) == 0 {
                self.pool.pause(&whose).await.unwrap();
            }
        }
    }

    async fn enqueue(&mut self, tasks: &mut Vec<Task>) {
        let (kind, payload) =
            (KINDS[self.below(3)], ["", "hang", "hang", "fail", "fail", "open"][self.below(6)]);
        let mut options = TaskOptions::default().tenant(["", "acme"][self.below(2)]).backoff(WEEK, WEEK);
        options.key = (self.below(2) == 0).then(|| format!("k{}", self.below(2)));
        let options = match self.below(8) {
            0 => options.delay(WEEK),
            1 => options.retries(0),
            2 => options.retries(0).park(),
            3 | 4 if !tasks.is_empty() => options.after(&tasks[self.below(tasks.len())]),
            5 => {
                let options = BatchOptions::default().task(options).then("a", "");
                let batch = self.pool.enqueue_many(kind, [payload; 2], options).await.unwrap();
                return tasks.extend(batch.tasks.into_iter().chain(batch.last));
            }
            _ => options,
        };
        tasks.push(self.pool.enqueue_with(kind, payload, options).await.unwrap());
    }

    async fn finish(&mut self, task: &Task) {
        let mut removed = Vec::new();
        loop {
            let why = task.why().await.unwrap();
            if why.cause == WaitCause::Nothing {
                return assert_eq!(task.info().await.unwrap().state, TaskState::Done);
            }
            let cause = (why.cause, why.subject.clone());
            assert!(
                !removed.contains(&cause) && !why.remedy.is_empty(),
                "{}: {why:?} after {removed:?}",
                task.id()
            );
            self.seen.insert(why.cause);
            self.remove(task, &why).await;
            removed.push(cause);
            sleep(SETTLED).await;
        }
    }

    async fn remove(&mut self, task: &Task, why: &Why) {
        let (pool, subject) = (self.pool.clone(), why.subject.as_deref().unwrap_or_default());
        let whose = match subject.split_once(':') {
            Some(("kind", name)) => Whose::Kind(name.into()),
            Some(("tenant", name)) => Whose::Tenant(name.into()),
            Some(("key", name)) => Whose::Key(name.into()),
            _ => Whose::Pool,
        };
        let limit =
            pool.limits().await.unwrap().into_iter().find(|set| set.whose == whose).map(|set| set.limit);
        match why.cause {
            WaitCause::Delay | WaitCause::Backoff => task.run_now().await.unwrap(),
            WaitCause::GivenUp => task.resume(Some("".into())).await.unwrap(),
            WaitCause::Key | WaitCause::Predecessor => {
                Box::pin(self.finish(&pool.task(subject).unwrap())).await;
            }
            WaitCause::Paused => pool.resume(&whose).await.unwrap(),
            WaitCause::RunningLimit => {
                assert!(why.count >= why.limit, "a full limit counts the tasks that fill it: {why:?}");
                pool.limit(&whose, Limit { running: None, ..limit.unwrap() }).await.unwrap();
            }
            WaitCause::RateLimit => pool.limit(&whose, Limit { rate: None, ..limit.unwrap() }).await.unwrap(),
            WaitCause::Running => self.released.send_modify(|released| _ = released.insert(task.id())),
            // The operator mends the service that the handlers wait for.
            WaitCause::Hung => self.released.send_modify(|released| _ = released.insert(ALL.to_owned())),
            WaitCause::NoWorker | WaitCause::WorkerLost => {
                self.work(pool, &[&task.info().await.unwrap().kind], 64).await;
            }
            WaitCause::Completion => {
                let token = self.tokens.lock()[&task.id()].clone();
                pool.complete(&token, Ok("".into())).await.unwrap();
            }
            // A deploy raises the concurrency of the first worker.
            WaitCause::Busy => {
                assert_eq!((why.limit, self.workers[0].running()), (Some(2), 2), "{why:?}");
                self.work(pool, &KINDS[..2], 64).await;
                self.workers[0].close().await;
            }
            other => panic!("{other:?} is no cause of a task"),
        }
    }
}

async fn run(net: Net, seed: u64) -> BTreeSet<WaitCause> {
    let ((_operator, pool), (_pod, of_worker)) = (open(&net, 0).await, open(&net, 1).await);
    let (workers, released, tokens, seen) = Default::default();
    let (mut world, mut tasks) = (World { pool, chance: seed, workers, released, tokens, seen }, Vec::new());
    world.restrict().await;
    for _ in 0..12 {
        world.enqueue(&mut tasks).await;
    }
    world.work(of_worker, &KINDS[..2], 2).await;
    sleep(SETTLED).await;
    if seed.is_multiple_of(3) {
        net.kill(1);
        sleep(SETTLED).await;
        if let Some((task, _)) = world.pool.tasks(TaskState::Running, 1).await.unwrap().pop() {
            world.finish(&task).await;
        }
    }
    while !tasks.is_empty() {
        let task = tasks.swap_remove(world.below(tasks.len()));
        world.finish(&task).await;
    }
    world.seen
}

#[test]
fn the_overview_shows_the_task_of_the_last_worker_that_died() {
    stage(1, 2, &[], async |net| {
        let ((_operator, pool), (_pod, of_worker)) = (open(&net, 0).await, open(&net, 1).await);
        let hangs = || Handlers::new().on("a", |_: Job| std::future::pending::<Result<(), String>>());
        let (_killed, task) = (of_worker.work(hangs()).await.unwrap(), pool.enqueue("a", "").await.unwrap());
        sleep(SETTLED).await;
        assert_eq!(pool.info().await.unwrap().kinds[0].oldest_task, None);
        net.kill(1);
        sleep(SETTLED).await;
        let kind = pool.info().await.unwrap().kinds.remove(0);
        assert!(kind.oldest_task == Some(task.id()) && kind.oldest >= SETTLED / 2, "{kind:?}");
        let _next = pool.work(hangs()).await.unwrap();
        sleep(SETTLED).await;
        let outcomes: Vec<_> = task.attempts().await.unwrap().iter().map(|it| it.outcome.as_str()).collect();
        assert_eq!(
            (outcomes, pool.info().await.unwrap().kinds[0].crashed_total),
            (vec!["crashed", "running"], 1)
        );
    });
}

#[test]
fn every_waiting_task_has_a_cause_and_goes_on_when_that_is_removed() {
    let seeds = std::env::var("PONOS_WHY_SEEDS").map_or(16, |seeds| seeds.parse().unwrap());
    let mut seen = BTreeSet::new();
    for seed in 0..seeds {
        println!("seed {seed}");
        seen.extend(stage(seed, 2, &[], async |net| run(net, seed).await));
    }
    assert_eq!(seen.len(), 14, "each cause occurs: {seen:?}");
}

//! Many causes at once: each is named, nothing else is, the figures agree with a full count, and the advice ends the wait.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the clock is simulated, and tests may panic"
)]

use std::collections::BTreeMap;
use std::time::Duration;

use ponos::pool::{
    BlockedTasks, Handlers, Job, Limit, Pool, PoolInfo, Rate, Task, TaskOptions, TaskState, Whose,
    WorkOptions, Worker,
};
use ponos::{MetricsOptions, Ponos, WaitCause};
use ponos_sim::net::Net;
use ponos_sim::run::stage;
use tokio::time::{Instant, sleep};

use crate::timing::client;

const TENANTS: usize = 30;
const PRIORITIES: [u8; 4] = [0, 3, 9, 200];
const WEEK: u64 = 7 * 86_400_000;
/// A report is slow but healthy. None ends before the operator has looked.
const REPORT: Duration = Duration::from_secs(70);

/// The numbers of the clients.
const OPERATOR: usize = 0;
const MAIN_POD: usize = 1;
const HANGING_POD: usize = 2;
const SPARE_POD: usize = 3;

/// The causes that are planted, each with the kind of its tasks. The first is for healthy tenants.
const PLANTS: [(WaitCause, &str); 8] = [
    (WaitCause::Nothing, "mail"),
    (WaitCause::Paused, "mail"),
    (WaitCause::RateLimit, "mail"),
    (WaitCause::Key, "mail"),
    (WaitCause::RunningLimit, "report"),
    (WaitCause::NoWorker, "sms"),
    (WaitCause::Busy, "render"),
    (WaitCause::Hung, "sync"),
];

/// A kind, a tenant and a cause.
type Cohort = (String, String, WaitCause);

struct World {
    net: Net,
    operator: Ponos,
    pool: Pool,
    chance: u64,
    workers: Vec<(Ponos, Worker)>,
    /// The tasks that should wait, oldest first, with the time at which they were enqueued.
    planted: BTreeMap<Cohort, Vec<(Task, Instant)>>,
    all: Vec<Task>,
}

impl World {
    fn below(&mut self, end: usize) -> usize {
        self.chance = ponos::model::hash::mix(self.chance.wrapping_add(1));
        self.chance as usize % end
    }

    async fn work(&mut self, pod: usize, kinds: &[&str], concurrency: usize) {
        let handler = move |job: Job| async move {
            let is_slow = matches!(job.kind(), "report" | "render");
            sleep(if is_slow { REPORT } else { Duration::from_millis(200) }).await;
            match job.payload() {
                b"hang" if pod == HANGING_POD => std::future::pending().await,
                b"fail" => Err("it fails"),
                _ => Ok(()),
            }
        };
        let handlers = kinds.iter().fold(Handlers::new(), |all, kind| all.on(kind, handler));
        let client = client(&self.net, pod).await;
        let pool = client.pool("p").await.unwrap();
        let worker = pool.work_with(handlers, WorkOptions::default().concurrency(concurrency)).await.unwrap();
        self.workers.push((client, worker));
    }

    async fn enqueue(&mut self, kind: &str, payload: &'static str, options: TaskOptions) -> Task {
        let task = self.pool.enqueue_with(kind, payload, options).await.unwrap();
        self.all.push(task.clone());
        task
    }

    /// Makes sure that the next tasks of a tenant have to wait for this cause.
    async fn obstruct(&mut self, (kind, tenant, cause): &Cohort) {
        let whose = Whose::Tenant(tenant.clone());
        let options = TaskOptions::default().tenant(tenant);
        let one_at_once = Limit { running: Some(1), ..Limit::default() };
        let one_a_week = Limit { rate: Some(Rate { count: 1, per: WEEK, burst: 1 }), ..Limit::default() };
        let (limit, payload, options) = match cause {
            WaitCause::Paused => return self.pool.pause(&whose).await.unwrap(),
            WaitCause::RateLimit => (one_a_week, "", options),
            WaitCause::RunningLimit => (one_at_once, "", options),
            WaitCause::Hung => (one_at_once, "hang", options),
            WaitCause::Key => (Limit::default(), "fail", options.key("ann").retries(0).park()),
            _ => return,
        };
        self.pool.limit(&whose, limit).await.unwrap();
        self.enqueue(kind, payload, options).await;
    }

    async fn plant(&mut self) {
        // The worker for "render" is full, and "sync" is known to be quick.
        self.enqueue("render", "", TaskOptions::default()).await;
        for _ in 0..3 {
            self.enqueue("sync", "", TaskOptions::default()).await;
        }
        let shift = self.below(PLANTS.len());
        let cohort = |number: usize| {
            let (cause, kind) = PLANTS[(number + shift) % PLANTS.len()];
            (kind.to_owned(), format!("tenant-{number:02}"), cause)
        };
        let cohorts: Vec<Cohort> = (0..TENANTS).map(cohort).collect();
        for cohort in &cohorts {
            self.obstruct(cohort).await;
        }
        sleep(Duration::from_secs(2)).await;
        for number in 0..150 {
            // Each tenant gets at least one.
            let cohort = cohorts[if number < TENANTS { number } else { self.below(TENANTS) }].clone();
            let (kind, tenant, cause) = &cohort;
            let mut options = TaskOptions::default().tenant(tenant).priority(PRIORITIES[self.below(4)]);
            options.key = (*cause == WaitCause::Key).then(|| "ann".to_owned());
            let task = self.enqueue(kind, "", options).await;
            if *cause != WaitCause::Nothing {
                self.planted.entry(cohort).or_default().push((task, Instant::now()));
            }
            sleep(Duration::from_millis(100)).await;
        }
    }

    /// Each planted cause is named with its tasks and the oldest of them, and no other.
    fn check_causes(&self, info: &PoolInfo) {
        let named = |it: &BlockedTasks| {
            ((it.kind.clone(), it.tenant.clone(), it.why.cause), (it.tasks, it.oldest_task.clone()))
        };
        let planted = self.planted.iter();
        let planted = planted.map(|(cohort, tasks)| (cohort.clone(), (tasks.len() as u64, tasks[0].0.id())));
        assert_eq!(info.blocked.iter().map(named).collect::<BTreeMap<_, _>>(), planted.collect());
        assert_eq!(info.unexamined, 0);
    }

    /// Asks each single task why it waits, and compares the sums with the metrics.
    async fn check_metrics(&self) {
        let mut options = MetricsOptions::default();
        options.server = true;
        let text = self.operator.metrics(options).await.unwrap();
        let mut counts = BTreeMap::<String, f64>::new();
        let mut waits = BTreeMap::<String, f64>::new();
        for ((kind, _, _), tasks) in &self.planted {
            let wait = waits.entry(format!("kind={kind:?}")).or_default();
            *wait = wait.max(tasks[0].1.elapsed().as_secs_f64());
        }
        for (task, info) in self.pool.tasks(TaskState::Queued, 1_000).await.unwrap() {
            let cause = task.why().await.unwrap().cause.as_str();
            *counts.entry(format!("kind={:?},cause={cause:?}", info.kind)).or_default() += 1.0;
        }
        assert_eq!(samples(&text, "ponos_tasks_blocked"), counts);
        let reported = samples(&text, "ponos_task_oldest_wait_seconds");
        for (kind, wait) in waits {
            assert!((reported[&kind] - wait).abs() < 0.5, "{kind} has waited {wait} s: {reported:?}");
        }
    }

    /// Does what the words of the remedy say, with no knowledge of what was planted.
    async fn follow(&mut self, blocked: &BlockedTasks) {
        let BlockedTasks { kind, why, .. } = blocked;
        let subject = why.subject.clone().unwrap_or_default();
        let tenant = Whose::Tenant(subject.trim_start_matches("tenant:").to_owned());
        let says = |words: &str| why.remedy.contains(words);
        if says("resume the tenant") {
            self.pool.resume(&tenant).await.unwrap();
        } else if says("raise the running limit of the tenant") || says("raise the rate of the tenant") {
            self.pool.limit(&tenant, Limit::default()).await.unwrap();
        } else if says("start a worker that handles") || says("add workers") {
            self.work(SPARE_POD, &[kind], 64).await;
        } else if says(&format!("restart the worker {subject}")) {
            let workers = self.pool.workers().await.unwrap();
            let named = workers.iter().find(|worker| format!("{:x}", worker.id) == subject).unwrap();
            assert_eq!(named.kinds, ["sync"]);
            self.net.kill(HANGING_POD);
            self.work(SPARE_POD, &[kind], 64).await;
        } else {
            assert!(says("retry") || says("resume"), "{why:?} cannot be followed");
            self.pool.task(&subject).unwrap().resume(Some("".into())).await.unwrap();
        }
    }
}

/// The samples of a metric of the pool, by their other labels.
fn samples(text: &str, metric: &str) -> BTreeMap<String, f64> {
    let start = format!("{metric}{{scope=\"p\",pool=\"p\",");
    let sample = |line: &str| {
        let (labels, value) = line.strip_prefix(&start)?.split_once("} ")?;
        Some((labels.to_owned(), value.parse().unwrap()))
    };
    text.lines().filter_map(sample).collect()
}

async fn run(net: Net, chance: u64) {
    let operator = client(&net, OPERATOR).await;
    let pool = operator.pool("p").await.unwrap();
    let mut world =
        World { net, operator, pool, chance, workers: Vec::new(), planted: BTreeMap::new(), all: Vec::new() };
    world.work(MAIN_POD, &["mail", "report"], 64).await;
    world.work(MAIN_POD, &["render"], 1).await;
    world.work(HANGING_POD, &["sync"], 64).await;
    world.plant().await;
    sleep(Duration::from_secs(10)).await;

    let info = world.pool.info().await.unwrap();
    world.check_causes(&info);
    world.check_metrics().await;
    let mut remedies = Vec::new();
    for blocked in &info.blocked {
        if !remedies.contains(&(&blocked.why.remedy, &blocked.why.subject)) {
            remedies.push((&blocked.why.remedy, &blocked.why.subject));
            world.follow(blocked).await;
        }
    }
    sleep(Duration::from_secs(20)).await;
    assert_eq!(world.pool.info().await.unwrap().blocked, []);
    for task in &world.all {
        let result = task.result_within(REPORT).await;
        assert!(result.is_ok(), "{result:?}: {:?}", task.why().await);
    }
}

#[test]
fn each_of_many_causes_is_named_and_counted_and_its_advice_ends_the_wait() {
    let seeds = std::env::var("PONOS_WHY_SEEDS").map_or(4, |seeds| seeds.parse().unwrap());
    for seed in 0..seeds {
        println!("seed {seed}");
        stage(seed, 4, &[], async |net| run(net, seed).await);
    }
}

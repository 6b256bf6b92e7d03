//! Redis's processor time per task in a large application, beside the same backlog with one kind and one tenant.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use ponos::model::hash::mix;
use ponos::pool::{Handlers, Job, Limit, Pool, TaskOptions, Whose};
use ponos::{Ponos, Result};
use ponos_test_support::{RedisServer, Spent};
use serde_json::json;
use tokio::sync::Notify;
use tokio::task::JoinSet;

use super::pool::{with_few_slots, with_short_retention};
use crate::sample::Sample;

const WORKERS: usize = 10;

/// A script call that takes longer than this many microseconds is counted.
const LONG_CALL: &str = "5000";

#[derive(Clone, Copy)]
pub(super) struct Application {
    pub(super) kinds: usize,
    pub(super) tenants: usize,
    /// Into how many sets the kinds are divided. Each worker runs one set.
    pub(super) kind_sets: usize,
    pub(super) tasks: usize,
    pub(super) callers: usize,
    /// Whether the tenant at rank n has about 1/n of the tasks of the first (Zipf's law).
    pub(super) is_skewed: bool,
}

pub(super) const LARGE_APPLICATION: Application =
    Application { kinds: 300, tenants: 1_000, kind_sets: 1, tasks: 32_000, callers: 64, is_skewed: false };

/// The small application, and the large one with workers for all kinds and for a tenth each.
///
/// # Errors
/// Those of the calls.
pub async fn all() -> Result<Vec<Sample>> {
    let mut samples = Vec::new();
    for (kinds, tenants, kind_sets) in [(1, 1, 1), (300, 1_000, 1), (300, 1_000, WORKERS)] {
        samples.extend(Application { kinds, tenants, kind_sets, ..LARGE_APPLICATION }.measure().await?);
    }
    Ok(samples)
}

impl Application {
    async fn measure(self) -> Result<[Sample; 2]> {
        let server = RedisServer::start();
        let client = Ponos::open(&server.url()).await?;
        let pool = client.pool_with("application", with_few_slots()).await?;
        self.limit(&pool).await?;
        let _ = server.command(&[
            "CONFIG",
            "SET",
            "slowlog-log-slower-than",
            LONG_CALL,
            "slowlog-max-len",
            "100000",
        ]);
        let before = Spent::now(&server);
        self.add_and_run(&pool).await?;
        let cost = before.each(&server, self.tasks);
        let long_calls: f64 =
            server.command(&["SLOWLOG", "LEN"]).trim().trim_start_matches(':').parse().expect("a number");
        let calls: u64 = server
            .calls()
            .into_iter()
            .filter(|(name, _)| name == "evalsha" || name == "fcall")
            .map(|(_, calls)| calls)
            .sum();
        client.close().await;
        let params = [("kinds", json!(self.kinds)), ("parts", json!(self.kind_sets))];
        Ok([
            Sample {
                ns_per_op: Some(cost.cpu_us * 1e3),
                count: Some(cost.commands),
                ..Sample::new("application", &params)
            },
            Sample { count: Some(long_calls * 1e3 / calls as f64), ..Sample::new("long_calls", &params) },
        ])
    }

    /// Limits a tenth of the kinds and of the tenants, so tightly that the limits are often reached.
    pub(super) async fn limit(self, pool: &Pool) -> Result<()> {
        let kinds = (0..self.kinds / 10).map(|kind| (Whose::Kind(format!("kind-{kind}")), 2));
        let tenants = (0..self.tenants / 10).map(|tenant| (Whose::Tenant(format!("tenant-{tenant}")), 1));
        for (whose, running) in kinds.chain(tenants) {
            pool.limit(&whose, Limit { running: Some(running), ..Limit::default() }).await?;
        }
        Ok(())
    }

    pub(super) async fn add_and_run(self, pool: &Pool) -> Result<()> {
        let callers: JoinSet<_> = (0..self.callers).map(|caller| self.add(pool.clone(), caller)).collect();
        callers.join_all().await.into_iter().collect::<Result<()>>()?;
        self.run(pool).await
    }

    fn tenant(self, drawn: usize) -> usize {
        if !self.is_skewed {
            return drawn;
        }
        // The largest have the highest numbers, and so no limit that would make the run as slow as one tenant.
        let tenants = self.tenants as f64;
        self.tenants - tenants.powf(drawn as f64 / tenants) as usize
    }

    async fn add(self, pool: Pool, caller: usize) -> Result<()> {
        for task in (caller..self.tasks).step_by(self.callers) {
            let draw = |field: usize, end: usize| mix((4 * task + field) as u64) as usize % end;
            let mut options = TaskOptions::default()
                .id(format!("task-{task}"))
                .tenant(format!("tenant-{}", self.tenant(draw(0, self.tenants))))
                .priority(draw(1, 10) as u8);
            options.key = task.is_multiple_of(5).then(|| format!("key-{}", draw(2, self.tasks / 10)));
            pool.enqueue_with(&format!("kind-{}", draw(3, self.kinds)), vec![b't'; 100], options).await?;
        }
        Ok(())
    }

    async fn run(self, pool: &Pool) -> Result<()> {
        let progress = Arc::new((AtomicUsize::new(0), Notify::new()));
        let shared = progress.clone();
        let work = move |_: Job| {
            let (done, all_done) = &*shared;
            if done.fetch_add(1, Ordering::Relaxed) + 1 == self.tasks {
                all_done.notify_one();
            }
            async { Ok::<_, Infallible>(()) }
        };
        let mut workers = Vec::new();
        for worker in 0..WORKERS {
            let kinds = (worker % self.kind_sets..self.kinds).step_by(self.kind_sets);
            let handlers =
                kinds.fold(Handlers::new(), |all, kind| all.on(&format!("kind-{kind}"), work.clone()));
            workers.push(pool.work_with(handlers, with_short_retention()).await?);
        }
        progress.1.notified().await;
        Ok(())
    }
}

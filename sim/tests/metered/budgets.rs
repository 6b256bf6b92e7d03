//! Workers stay within a provider's quota, use nearly all of it, and share it fairly.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ponos::pool::{
    BatchOptions, Budget, Handlers, Job, Limit, PoolOptions, Rate, TaskOptions, TaskState, Whose,
};
use ponos::{Bytes, Error, Pool, Result, WaitCause};
use ponos_model::hash::mix;
use ponos_sim::fault::{Fault, Which};
use ponos_sim::run::stage;
use tokio::time::{Instant, sleep};

use super::{Fleet, REDIS, ms, open};

const MINUTE: Duration = Duration::from_secs(60);
const QUOTA: u64 = 200_000;

#[derive(Default)]
struct Ledger {
    /// The time, the tenant and the tokens of each call that was served.
    served: Vec<(Instant, String, u64)>,
    refused: usize,
    starts: usize,
}

/// Refuses a call that would bring the last minute above its quota.
#[derive(Clone, Default)]
struct Provider(Arc<Mutex<Ledger>>);

impl Provider {
    fn admit(&self, tenant: &str, tokens: u64) -> bool {
        let ledger = &mut *self.0.lock().unwrap();
        let recent = ledger.served.iter().rev().take_while(|(at, ..)| at.elapsed() < MINUTE);
        let fits = recent.map(|(.., tokens)| tokens).sum::<u64>() + tokens <= QUOTA;
        if fits {
            ledger.served.push((Instant::now(), tenant.to_owned(), tokens));
        } else {
            ledger.refused += 1;
        }
        fits
    }

    /// The handler knows the prompt, and allows 1,000 tokens for the answer. Prompts change their size every two minutes.
    async fn ask(&self, job: &Job, began: Instant) -> Result<()> {
        self.0.lock().unwrap().starts += 1;
        let chance = mix(job.fence());
        let size = [400, 3_000, 150, 6_000, 1_200][(began.elapsed().as_secs() / 120 % 5) as usize];
        let prompt = size / 2 + chance % size;
        let tokens = prompt + 100 + chance / 7 % 700;
        let receipt = job.spend("tokens", prompt + 1_000).await?;
        sleep(ms(chance % 40)).await;
        if !self.admit(job.tenant(), tokens) {
            job.settle(&receipt, 0).await?;
            return job.hold_kind(ms(1_000)).await;
        }
        sleep(ms(500 + chance % 4_000)).await;
        job.settle(&receipt, tokens).await
    }

    fn handlers(&self, kinds: &[&str]) -> Handlers {
        let began = Instant::now();
        kinds.iter().fold(Handlers::new(), |handlers, kind| {
            let provider = self.clone();
            handlers.on(kind, move |job: Job| {
                let provider = provider.clone();
                async move { provider.ask(&job, began).await }
            })
        })
    }

    fn calls_by_tenant(&self) -> BTreeMap<String, usize> {
        let mut calls = BTreeMap::new();
        self.0
            .lock()
            .unwrap()
            .served
            .iter()
            .for_each(|(_, tenant, _)| *calls.entry(tenant.clone()).or_default() += 1);
        calls
    }
}

async fn add(pool: &Pool, tenant: &str, kind: &str, count: usize) {
    let options = BatchOptions::default().task(TaskOptions::default().tenant(tenant));
    pool.enqueue_many(kind, vec![Bytes::new(); count], options).await.unwrap();
}

/// With six kinds, the classes are merged.
fn use_quota(seed: u64, parts: usize, kinds: &[&str]) {
    const MINUTES: u32 = 10;
    stage(seed, 16, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, parts).await;
        pool.limit_budget("tokens", Budget::new(QUOTA, MINUTE)).await.unwrap();
        for round in 0..6 {
            add(&pool, "greedy", kinds[round % kinds.len()], 700).await;
        }
        let provider = Provider::default();
        let mut fleet = Fleet::new(&net, parts, provider.handlers(kinds));
        fleet.start(4).await;
        let mut modest = Vec::new();
        for minute in 0..MINUTES {
            for tenant in 0..5 {
                let tenant = pool.for_tenant(&format!("modest {tenant}"));
                modest
                    .push((minute, tenant.enqueue(kinds[minute as usize % kinds.len()], "").await.unwrap()));
            }
            sleep(MINUTE).await;
            fleet.kill_and_replace().await;
            // It has waited for one full window at most, and then for its turn.
            for (_, task) in modest.iter().filter(|(added, _)| *added + 1 == minute) {
                assert_eq!(task.info().await.unwrap().state, TaskState::Done, "{:?}", task.why().await);
            }
        }
        let Ledger { served, refused, starts } = &*provider.0.lock().unwrap();
        let used = served.iter().map(|(.., tokens)| tokens).sum::<u64>() as f64
            / (QUOTA * u64::from(MINUTES)) as f64;
        let calls = served.len();
        println!(
            "{parts} parts, {} kinds: {used:.3} of the quota, {refused} of {calls} calls refused, {starts} starts",
            kinds.len()
        );
        assert!(used >= 0.9, "{used}");
        assert!(refused * 100 < calls, "{refused} of {calls}");
        // When a hold ends, each permit may start one task in vain.
        let permits = 4 * fleet.concurrency;
        assert!(starts - calls < 2 * permits * MINUTES as usize, "{starts} starts for {calls} calls");
    });
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn four_workers_use_the_quota_through_kills_and_shifting_costs() {
    use_quota(0, 1, &["ask"]);
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn so_they_do_with_other_seeds_with_parts_and_with_many_kinds() {
    (1..3).for_each(|seed| use_quota(seed, 1, &["ask"]));
    use_quota(0, 4, &["ask"]);
    use_quota(0, 1, &["a", "b", "c", "d", "e", "f"]);
}

/// Its payload is its cost.
async fn pay(job: Job, provider: Provider) -> Result<()> {
    let cost = String::from_utf8_lossy(job.payload()).parse().unwrap();
    provider.0.lock().unwrap().starts += 1;
    job.spend("tokens", cost).await?;
    provider.admit(job.tenant(), cost);
    Ok(())
}

fn paying(provider: &Provider, kinds: &[&str]) -> Handlers {
    let handlers = Handlers::new().on("free", async |_: Job| Ok::<_, Error>(()));
    kinds.iter().fold(handlers, |handlers, kind| {
        let provider = provider.clone();
        handlers.on(kind, move |job| pay(job, provider.clone()))
    })
}

async fn add_paying(pool: &Pool, tenant: &str, kind: &str, cost: &'static str, count: usize) {
    let options = BatchOptions::default().task(TaskOptions::default().tenant(tenant));
    pool.enqueue_many(kind, vec![Bytes::from(cost); count], options).await.unwrap();
}

#[test]
fn neither_a_slow_budget_nor_a_large_cost_starves_a_tenant() {
    for (cost, kind, least) in [("100", "small", 8), ("60", "small", 8), ("60", "large", 8)] {
        stage(0, 3, &[], async |net| {
            let (_client, pool) = open(&net, 0, REDIS, 1).await;
            pool.limit_budget("tokens", Budget::new(100, MINUTE)).await.unwrap();
            add_paying(&pool, "greedy", "small", if cost == "100" { cost } else { "7" }, 600).await;
            let provider = Provider::default();
            let mut fleet = Fleet::new(&net, 1, paying(&provider, &["small", "large"]));
            fleet.start(2).await;
            sleep(ms(1_000)).await;
            add_paying(&pool, "other", kind, cost, 30).await;
            sleep(20 * MINUTE).await;
            let calls = provider.calls_by_tenant();
            assert!(
                ["greedy", "other"].iter().all(|tenant| calls.get(*tenant) >= Some(&least)),
                "{cost} {kind}: {calls:?}"
            );
        });
    }
}

#[test]
fn a_tenant_that_has_used_its_budget_holds_no_worker_and_keeps_its_other_kinds() {
    for kinds in [&["a"][..], &["a", "b", "c", "d", "e", "f"]] {
        stage(0, 2, &[], async |net| {
            let (_client, pool) = open(&net, 0, REDIS, 1).await;
            let mut budget = Budget::default().tenant_rate(100);
            budget.period = 60 * MINUTE;
            pool.limit_budget("tokens", budget).await.unwrap();
            for kind in kinds {
                add_paying(&pool, "acme", kind, "10", 200).await;
            }
            let provider = Provider::default();
            let mut fleet = Fleet::new(&net, 1, paying(&provider, kinds));
            fleet.start(1).await;
            sleep(MINUTE).await;
            let starts = provider.0.lock().unwrap().starts;
            let acme = pool.for_tenant("acme");
            let waiting = acme.enqueue("a", "10").await.unwrap();
            acme.enqueue("free", "").await.unwrap().result_within(ms(100)).await.unwrap();
            pool.for_tenant("other").enqueue("a", "10").await.unwrap().result_within(ms(100)).await.unwrap();
            sleep(30 * MINUTE).await;
            assert_eq!(provider.0.lock().unwrap().starts, starts + 1);
            assert_eq!(fleet.workers[0].2.running(), 0);
            let why = waiting.why().await.unwrap();
            let reason = "the budget \"tokens\" is used up for the tenant \"acme\", and allows more in ";
            assert!(
                why.cause == WaitCause::Budget && why.reason.starts_with(reason) && why.until.is_some(),
                "{why:?}"
            );
            pool.limit_budget("tokens", budget.tenant_rate(100_000)).await.unwrap();
            waiting.result_within(ms(2_000)).await.unwrap();
        });
    }
}

#[test]
fn a_second_spend_waits_in_its_worker_past_its_time_limit_and_repeats_nothing() {
    async fn thrice(job: Job, provider: Provider) -> Result<()> {
        provider.0.lock().unwrap().starts += 1;
        for _ in 0..3 {
            job.spend("tokens", 60).await?;
        }
        Ok(())
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        pool.limit_budget("tokens", Budget::new(100, MINUTE)).await.unwrap();
        let provider = Provider::default();
        let handlers = paying(&provider, &[]).on("thrice", {
            let provider = provider.clone();
            move |job| thrice(job, provider.clone())
        });
        let mut fleet = Fleet { concurrency: 1, ..Fleet::new(&net, 1, handlers) };
        fleet.start(1).await;
        let task =
            pool.enqueue_with("thrice", "", TaskOptions::default().time_limit(ms(10_000))).await.unwrap();
        sleep(ms(5_000)).await;
        assert_eq!(task.why().await.unwrap().subject.as_deref(), Some("budget:tokens"));
        pool.enqueue("free", "").await.unwrap().result_within(ms(100)).await.unwrap();
        task.result_within(ms(125_000)).await.unwrap();
        assert_eq!(provider.0.lock().unwrap().starts, 1);
    });
}

#[test]
fn no_replay_and_no_repeat_spends_or_gives_back_twice() {
    async fn order(job: Job) -> Result<()> {
        let outside = job.spend("tokens", 1_000).await?;
        let inside = async {
            let receipt = job.spend("tokens", 100).await?;
            job.settle(&receipt, 10).await?;
            job.settle(&receipt, 10).await.map(|()| Bytes::new())
        };
        job.once("ask", inside).await?;
        job.settle(&outside, 1).await?;
        job.start("child", "free", "", TaskOptions::default().delay(ms(30_000))).await?;
        job.spend("tokens", 100).await?;
        job.join_child("child", None, false).await?;
        job.sleep("pause", ms(30_000)).await
    }
    // Replies get lost, so the worker repeats its commands. It keeps its lease, because a new run would make a new request.
    let cuts: Vec<_> = (0..300).map(|cut| (1_000 + 31 * cut, Fault::Cut(1, Which::All))).collect();
    stage(0, 2, &cuts, async |net| {
        let client = ponos::simulation::open(REDIS, Arc::new(net.dialer(0))).await.unwrap();
        let pool = client.pool_with("p", PoolOptions::default().lease(MINUTE)).await.unwrap();
        pool.limit_budget("tokens", Budget::new(1_000_000, 60 * MINUTE)).await.unwrap();
        let mut fleet = Fleet::new(&net, 1, paying(&Provider::default(), &[]).on("order", order));
        fleet.start(1).await;
        let mut tasks = Vec::new();
        for _ in 0..100 {
            sleep(ms(50)).await;
            tasks.push(pool.enqueue("order", "").await.unwrap());
        }
        for task in tasks {
            task.result().await.unwrap();
        }
        assert_eq!(pool.budgets().await.unwrap()[0].used, 100 * 111);
    });
}

#[test]
fn a_later_step_settles_once_after_a_suspension() {
    async fn submit(job: Job) -> Result<()> {
        let receipt = job.once("submit", async { job.spend("tokens", 100).await.map(Bytes::from) }).await?;
        for pause in ["first", "second"] {
            job.sleep(pause, MINUTE).await?;
            job.settle(&String::from_utf8_lossy(&receipt), 400).await?;
        }
        Ok(())
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        pool.limit_budget("tokens", Budget::new(1_000, 60 * MINUTE)).await.unwrap();
        let mut fleet = Fleet::new(&net, 1, Handlers::new().on("submit", submit));
        fleet.start(1).await;
        pool.enqueue("submit", "").await.unwrap().result().await.unwrap();
        assert_eq!(pool.budgets().await.unwrap()[0].used, 400);
    });
}

#[test]
fn the_turn_of_a_cancelled_task_lapses() {
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        pool.limit_budget("tokens", Budget::new(100, 24 * 60 * MINUTE)).await.unwrap();
        let mut fleet = Fleet::new(&net, 1, paying(&Provider::default(), &["a", "b"]));
        fleet.start(1).await;
        pool.enqueue("a", "50").await.unwrap().result().await.unwrap();
        let large = pool.enqueue("a", "90").await.unwrap();
        sleep(ms(1_000)).await;
        let small = [pool.enqueue("a", "5").await.unwrap(), pool.enqueue("b", "5").await.unwrap()];
        assert!(small[1].result_within(10 * MINUTE).await.is_err());
        assert!(large.why().await.unwrap().reason.contains("allows more in 2"), "{:?}", large.why().await);
        large.cancel().await.unwrap();
        for task in small {
            task.result_within(3 * MINUTE).await.unwrap();
        }
    });
}

#[test]
fn a_refused_spend_does_not_count_for_a_rate() {
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        pool.limit_budget("tokens", Budget::new(10, ms(1_000))).await.unwrap();
        let rate = Some(Rate { count: 6, per: 60_000, burst: 6 });
        pool.limit(&Whose::Kind("a".into()), Limit { rate, ..Limit::default() }).await.unwrap();
        add_paying(&pool, "", "a", "10", 5).await;
        let provider = Provider::default();
        let mut fleet = Fleet::new(&net, 1, paying(&provider, &["a"]));
        fleet.start(1).await;
        sleep(ms(7_000)).await;
        assert_eq!(provider.calls_by_tenant()[""], 5);
    });
}

#[test]
fn a_refusal_does_not_make_a_spend_beside_it_count_twice() {
    async fn ask(job: Job) -> Result<()> {
        tokio::try_join!(job.spend("tokens", 60), job.spend("requests", 1)).map(drop)
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        pool.limit_budget("tokens", Budget::new(100, ms(1_000))).await.unwrap();
        pool.limit_budget("requests", Budget::new(1_000, 60 * MINUTE)).await.unwrap();
        let mut fleet = Fleet::new(&net, 1, Handlers::new().on("ask", ask));
        fleet.start(1).await;
        for task in
            pool.enqueue_many("ask", vec![Bytes::new(); 20], BatchOptions::default()).await.unwrap().tasks
        {
            task.result().await.unwrap();
        }
        assert_eq!(pool.budgets().await.unwrap()[0].used, 20);
    });
}

#[test]
fn a_request_that_waits_for_its_second_budget_keeps_within_the_first() {
    async fn ask(job: Job, provider: Provider) -> Result<()> {
        job.spend("requests", 1).await?;
        job.spend("tokens", job.payload().len() as u64).await?;
        provider.admit("", 1);
        Ok(())
    }
    stage(0, 2, &[], async |net| {
        let (_client, pool) = open(&net, 0, REDIS, 1).await;
        pool.limit_budget("requests", Budget::new(5, MINUTE)).await.unwrap();
        pool.limit_budget("tokens", Budget::new(100, MINUTE)).await.unwrap();
        for tokens in [100; 3].into_iter().chain([1; 15]) {
            pool.enqueue("ask", vec![0; tokens]).await.unwrap();
        }
        let provider = Provider::default();
        let handlers = Handlers::new().on("ask", {
            let provider = provider.clone();
            move |job| ask(job, provider.clone())
        });
        let mut fleet = Fleet::new(&net, 1, handlers);
        fleet.start(1).await;
        sleep(15 * MINUTE).await;
        let served = &provider.0.lock().unwrap().served;
        assert_eq!(served.len(), 18);
        assert!(served.windows(6).all(|six| six[5].0 - six[0].0 >= MINUTE), "{served:?}");
    });
}

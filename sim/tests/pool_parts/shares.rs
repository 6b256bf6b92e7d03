//! The division of workers and limits among parts, and its cost.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use ponos::ErrorKind;
use ponos::pool::{Limit, Rate, TaskOptions, Whose};
use ponos_sim::run::{record_on, stage_on};
use ponos_sim::topology::Topology::Cluster;
use tokio::time::{Instant, sleep};

use super::{ALL_KINDS, PART_COUNT, Runs, fill, in_part, ms, open, running, tenants_in};

#[test]
#[ignore = "make ci-long: it is slow"]
fn a_tenant_gets_its_share_however_many_others_are_in_its_part() {
    for (task_ms, kinds) in [(20, 1), (300, ALL_KINDS.len()), (5_000, 1)] {
        stage_on(Cluster, 1, 1, &[], async |net| {
            let (_client, pool) = open(&net, 0, PART_COUNT).await;
            let tenants: Vec<_> = [1, 1, 9]
                .into_iter()
                .enumerate()
                .flat_map(|(part, count)| tenants_in(part).take(count))
                .collect();
            pool.limit(&Whose::Tenant(tenants[0].clone()), Limit { weight: 3, ..Limit::default() })
                .await
                .unwrap();
            for tenant in &tenants {
                join_all(
                    ALL_KINDS[..kinds]
                        .iter()
                        .map(async |kind| fill(&pool.for_tenant(tenant), kind, 400 / kinds, task_ms).await),
                )
                .await;
            }
            let runs = Runs::default();
            let _workers = join_all((0..2).map(|number| runs.work(&pool, number, 8))).await;
            // The first turns begin before the parts are weighed.
            sleep(ms(10 * task_ms)).await;
            let weighed = Instant::now();
            sleep(ms(80 * task_ms)).await;
            let share = runs.matching(|run| run.began >= weighed).len() as f64 / 13.0;
            assert!(share > 60.0, "the workers are idle: {share}");
            let starts = runs.by_part(|run| run.began >= weighed);
            for (count, shares) in starts.iter().zip([3.0, 1.0, 9.0]) {
                assert!((*count as f64 / shares / share - 1.0).abs() < 0.15, "{task_ms} ms: {starts:?}");
            }
        });
    }
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn the_parts_with_tasks_use_a_whole_limit() {
    let rate = |count| Limit { rate: Some(Rate { count, per: 1_000, burst: 1 }), ..Limit::default() };
    for (limit, per_second) in [(running(1), 5), (running(6), 30), (rate(4), 4), (rate(30), 30)] {
        for busy_parts in [1, PART_COUNT] {
            stage_on(Cluster, 1, 1, &[], async |net| {
                let (_client, pool) = open(&net, 0, PART_COUNT).await;
                pool.limit(&Whose::Kind("few".to_owned()), limit).await.unwrap();
                for part in 0..busy_parts {
                    fill(&in_part(&pool, part), "few", 1_000, 200).await;
                }
                let runs = Runs::default();
                let _worker = runs.work(&pool, 0, 40).await;
                sleep(ms(10_000)).await;
                let starts = &runs.by_part(|_| true)[..busy_parts];
                let all: usize = starts.iter().sum();
                assert!((8 * per_second..=10 * per_second + 1).contains(&all), "{limit:?}: {starts:?}");
                assert!(starts.iter().all(|count| *count * 2 > all / busy_parts), "{limit:?}: {starts:?}");
            });
        }
    }
}

#[test]
fn a_limited_kind_goes_on_beside_a_backlog_that_fills_the_worker() {
    stage_on(Cluster, 1, 1, &[], async |net| {
        let (_client, pool) = open(&net, 0, PART_COUNT).await;
        pool.limit(&Whose::Kind("single".to_owned()), running(1)).await.unwrap();
        for part in 0..PART_COUNT {
            fill(&in_part(&pool, part), "single", 3, 5_000).await;
            fill(&in_part(&pool, part), "plain", 100, 5_000).await;
        }
        let runs = Runs::default();
        let _worker = runs.work(&pool, 0, 2).await;
        sleep(ms(300_000)).await;
        assert_eq!(runs.by_part(|run| run.kind == "single"), [3; PART_COUNT]);
    });
}

#[test]
fn tenants_share_a_limit_by_their_weights_and_paused_ones_take_nothing() {
    for most in [1, 5] {
        stage_on(Cluster, 1, 1, &[], async |net| {
            let (_client, pool) = open(&net, 0, PART_COUNT).await;
            pool.limit(&Whose::Kind("few".to_owned()), running(most)).await.unwrap();
            for part in 0..PART_COUNT {
                let limit =
                    Limit { weight: if part == 0 { 4 } else { 1 }, paused: part > 1, ..Limit::default() };
                pool.limit(&Whose::Tenant(tenants_in(part).next().unwrap()), limit).await.unwrap();
                fill(&in_part(&pool, part), "few", 300, 500).await;
            }
            let runs = Runs::default();
            let _worker = runs.work(&pool, 0, 10).await;
            sleep(ms(30_000)).await;
            let [heavy, light, ..] = runs.by_part(|_| true);
            assert!(heavy + light >= 53 * most as usize, "{heavy} and {light}");
            assert!((2 * light..5 * light).contains(&heavy), "{heavy} and {light}");
        });
    }
}

#[test]
fn concurrent_callers_fill_a_queue_exactly() {
    stage_on(Cluster, 1, 3, &[], async |net| {
        let clients = join_all((0..3).map(|client| open(&net, client, PART_COUNT))).await;
        clients[0].1.limit(&Whose::Pool, Limit { waiting: Some(90), ..Limit::default() }).await.unwrap();
        let add =
            async |number: usize| in_part(&clients[number % 3].1, number % 2).enqueue("plain", "1").await;
        assert_eq!(join_all((0..90).map(add)).await.iter().flatten().count(), 90);
        for refused in join_all((0..6).map(add)).await {
            assert_eq!(refused.unwrap_err().kind(), ErrorKind::Limited);
        }
    });
}

#[test]
fn retries_in_one_part_fill_the_queue_for_all() {
    stage_on(Cluster, 1, 1, &[], async |net| {
        let (_client, pool) = open(&net, 0, PART_COUNT).await;
        pool.limit(&Whose::Pool, Limit { waiting: Some(PART_COUNT as u64), ..Limit::default() })
            .await
            .unwrap();
        let _worker = Runs::default().work(&pool, 0, 10).await;
        let failing = TaskOptions::default().time_limit(ms(2_000)).backoff(ms(600_000), ms(600_000));
        for _ in 0..PART_COUNT {
            in_part(&pool, 0).enqueue_with("plain", "9000", failing.clone()).await.unwrap();
            sleep(ms(100)).await;
        }
        sleep(ms(3_000)).await;
        assert_eq!(in_part(&pool, 1).enqueue("plain", "1").await.unwrap_err().kind(), ErrorKind::Limited);
    });
}

#[test]
#[ignore = "make ci-long: it is slow"]
fn sixteen_parts_need_few_more_script_calls_than_one() {
    // Tasks that take time end one by one, and the ends of two parts cannot share a call.
    for (task_ms, tasks, most_percent) in [(0, 100, 160), (40, 25, 200)] {
        let [one, sixteen] = [1, 16].map(|parts| {
            let asked = record_on(Cluster, 1, &[], async |net| {
                let (_client, pool) = open(&net, 0, parts).await;
                for tenant in 0..80 {
                    fill(
                        &pool.for_tenant(&tenant.to_string()),
                        "plain",
                        tasks,
                        task_ms + tenant % (task_ms + 1),
                    )
                    .await;
                }
                let _worker = Runs::default().work(&pool, 0, 32).await;
                while !pool.counts().await.unwrap().is_empty() {
                    sleep(ms(500)).await;
                }
            });
            asked.iter().filter(|asked| asked.words[0].eq_ignore_ascii_case(b"EVALSHA")).count()
        });
        assert!(sixteen * 100 <= one * most_percent, "{task_ms} ms: {sixteen} calls against {one}");
    }
}

/// The bytes that the servers send for a task of a backlog under a limit. Joining the parts is not counted.
fn bytes_for_a_task(parts: usize, limit: Limit, workers: usize) -> usize {
    const TENANT_COUNT: usize = 200;
    const TASKS_PER_TENANT: usize = 5;
    stage_on(Cluster, 1, workers, &[], async |net| {
        let (mut clients, mut running) = (Vec::new(), Vec::new());
        let runs = Runs::default();
        for number in 0..workers {
            clients.push(open(&net, number, parts).await);
            running.push(runs.work(&clients[number].1, number, 64).await);
            sleep(ms(1_000)).await;
        }
        let (pool, few) = (&clients[0].1, Whose::Kind("few".to_owned()));
        pool.limit(&few, limit).await.unwrap();
        pool.pause(&few).await.unwrap();
        for number in 0..TENANT_COUNT {
            fill(&pool.for_tenant(&format!("tenant{number}")), "few", TASKS_PER_TENANT, 0).await;
        }
        let (before, began) = (net.sent_bytes(), Instant::now());
        pool.resume(&few).await.unwrap();
        while runs.matching(|run| run.has_returned).len() < TENANT_COUNT * TASKS_PER_TENANT {
            assert!(began.elapsed() < ms(60_000), "{parts} parts, {limit:?}");
            sleep(ms(100)).await;
        }
        (net.sent_bytes() - before) / (TENANT_COUNT * TASKS_PER_TENANT)
    })
}

#[test]
fn under_a_limit_ten_times_the_parts_cost_at_most_three_times_the_bytes() {
    let rate = Limit { rate: Some(Rate { count: 200, per: 1_000, burst: 1 }), ..Limit::default() };
    for (limit, workers) in [(running(2), 3), (running(50), 1), (rate, 1)] {
        let [few, many] = [12, 120].map(|parts| bytes_for_a_task(parts, limit, workers));
        assert!(many <= 3 * few, "{limit:?}, {workers} workers: {many} bytes against {few}");
    }
}

#[test]
fn a_rate_reaches_each_tenant_within_four_seconds() {
    for (seed, parts) in [(1, 12), (2, 12), (3, 12), (4, 128)] {
        stage_on(Cluster, seed, 1, &[], async |net| {
            let (_client, pool) = open(&net, 0, parts).await;
            let rate = Some(Rate { count: 20, per: 1_000, burst: 1 });
            pool.limit(&Whose::Kind("paced".to_owned()), Limit { rate, ..Limit::default() }).await.unwrap();
            for tenant in 0..24 {
                fill(&pool.for_tenant(&format!("t{seed}-{tenant}")), "paced", 40, 1).await;
            }
            let runs = Runs::default();
            let _worker = runs.work(&pool, 0, 16).await;
            sleep(ms(4_000)).await;
            let started = runs.matching(|_| true);
            let tenants: BTreeSet<_> = started.iter().map(|run| &run.tenant).collect();
            assert!(
                tenants.len() == 24 && started.len() >= 72,
                "{parts} parts: {} tenants, {} starts",
                tenants.len(),
                started.len()
            );
        });
    }
}

#[test]
fn an_urgent_task_waits_for_about_one_task_of_each_part() {
    const PARTS: usize = 12;
    stage_on(Cluster, 1, 1, &[], async |net| {
        let (_client, pool) = open(&net, 0, PARTS).await;
        for number in 0..2 * PARTS as u64 {
            fill(&pool, "plain", 64, 90 + number).await;
        }
        let runs = Runs::default();
        let _worker = runs.work(&pool, 0, 8).await;
        sleep(ms(3_000)).await;
        for number in 0..20 {
            let options = TaskOptions::default().priority(255).id(format!("urgent-{number}"));
            let urgent = pool.enqueue_with("plain", "1", options).await.unwrap();
            let before = runs.matching(|_| true).len();
            urgent.result().await.unwrap();
            let position = runs.matching(|_| true).iter().position(|run| run.id == urgent.id()).unwrap();
            assert!(position <= before + 2 * PARTS, "{} others", position - before);
        }
    });
}

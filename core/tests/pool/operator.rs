//! The operator API of a pool, on every engine.
#![allow(clippy::disallowed_methods, reason = "tests have a clock of their own")]

use std::time::Duration;

use ponos::pool::{
    AttemptOutcome, BatchOptions, Handlers, Job, Limit, Pool, PoolOptions, ScheduleOptions, Task, TaskFilter,
    TaskOptions, TaskPage, TaskState, When, Whose, WorkOptions,
};
use ponos::{ErrorKind, Ponos, Result, WaitCause};
use ponos_test_support::patient;

use super::{everywhere, sleepers};

const HOUR: Duration = Duration::from_secs(3_600);

fn filter(change: impl FnOnce(&mut TaskFilter)) -> TaskFilter {
    let mut filter = TaskFilter::default();
    change(&mut filter);
    filter
}

fn ids(page: &TaskPage) -> Vec<String> {
    page.tasks.iter().map(|(task, _)| task.id()).collect()
}

/// Fails with its payload as the error.
fn failing() -> Handlers {
    Handlers::new()
        .on("send", async |job: Job| Err::<(), _>(String::from_utf8_lossy(job.payload()).into_owned()))
}

/// Lets 600 tasks die in order: more than two pages of a scan. Every 200th has timed out.
async fn dead_letters(pool: &Pool) -> Result<Vec<Task>> {
    let payloads =
        (0..600).map(|number| if number % 200 == 7 { "SMTP Timeout" } else { "refused\n  post(timeout=5)" });
    let options = BatchOptions::default().task(TaskOptions::default().retries(0));
    let tasks = pool.enqueue_many("send", payloads, options).await?.tasks;
    let worker = pool.work_with(failing(), WorkOptions::default().concurrency(1)).await?;
    tasks[599].result().await.expect_err("it fails");
    worker.close().await;
    Ok(tasks)
}

#[tokio::test]
async fn inspecting_creates_nothing_and_needs_no_options() {
    everywhere(async |url| {
        let (client, inspect) = (Ponos::open(&url).await?, PoolOptions::default().inspect());
        assert_eq!(client.pool_with("mails", inspect.clone()).await.unwrap_err().kind(), ErrorKind::NotFound);
        let own = client.pool_with("mails", PoolOptions::default().codec("json").slots(4)).await?;
        own.enqueue("send", "1").await?;
        let pool = client.pool_with("mails", inspect).await?;
        let info = pool.info().await?;
        assert_eq!((&*info.codec, info.slots, info.kinds[0].queued), ("json", 4, 1));
        assert_eq!(pool.work(failing()).await.unwrap_err().kind(), ErrorKind::Invalid);
        assert!(client.destroy_pool("mails").await?);
        assert_eq!(pool.pause(&Whose::Pool).await.unwrap_err().kind(), ErrorKind::NotFound);
        assert!(!client.destroy_pool("mails").await?);
        client.close().await;
        assert_eq!(pool.info().await.unwrap_err().kind(), ErrorKind::Closed);
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn pages_have_each_match_once_newest_first_and_a_scan_can_stop() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("mails").await?;
        let all: Vec<String> = dead_letters(&pool).await?.iter().rev().map(Task::id).collect();
        let timeouts = [&all[192], &all[392], &all[592]].map(String::clone);
        let stepwise = filter(|it| (it.error, it.scan) = (Some("smtp timeout".into()), Some(1)));
        for (filter, expected, calls) in [(TaskFilter::default(), &all[..], 9), (stepwise, &timeouts, 3)] {
            let (mut filter, mut found) = (filter.state(TaskState::Dead), Vec::new());
            for call in 1..=calls {
                let page = pool.find(&filter, 70).await?;
                assert_eq!(
                    (page.total, page.scanned == 600, page.cursor.is_none()),
                    (600, call == calls, call == calls)
                );
                found.extend(ids(&page));
                filter.cursor = page.cursor;
            }
            assert_eq!(found, expected);
        }
        let wrong = pool.find(&filter(|it| it.cursor = Some("päge 2".into())), 1).await;
        assert_eq!(wrong.unwrap_err().kind(), ErrorKind::Invalid);
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn each_field_of_a_filter_finds_its_task() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("mails").await?;
        pool.enqueue_many("bulk", ["x"; 600], BatchOptions::default()).await?;
        let options = TaskOptions::default().id("order.7").tenant("acme").key("ann");
        let task = pool.enqueue_with("send", "to Ann", options).await?;
        let time = task.info().await?.enqueued.expect("a time").get();
        let filters = [
            filter(|it| it.kind = Some("send".into())),
            filter(|it| it.tenant = Some("acme".into())),
            filter(|it| it.key = Some("ann".into())),
            filter(|it| it.id = Some("order.7".into())),
            filter(|it| it.id = Some(task.id())),
            filter(|it| it.payload = Some("Ann".into())),
            filter(|it| (it.since, it.until) = (Some(time), Some(time))).kind("send"),
        ];
        for filter in filters {
            let page = pool.find(&filter, 5).await?;
            assert_eq!((ids(&page), page.scanned), (vec![task.id()], 601), "{filter:?}");
            assert!(pool.find(&filter.state(TaskState::Dead), 5).await?.tasks.is_empty());
        }
        assert!(pool.find(&filter(|it| it.since = Some(time + 1)), 5).await?.tasks.is_empty());
        assert_eq!(ids(&pool.for_tenant("acme").find(&TaskFilter::default(), 5).await?), [task.id()]);
        assert_eq!(pool.info().await?.kinds[1].oldest_task, Some(task.id()), "behind a long queue");
        assert_eq!(pool.why_key("ann").await?.subject, Some(task.id()), "without its tenant");
        let later = pool
            .enqueue_with("then", "", TaskOptions::default().id("order.7").key("bob").after(&task))
            .await?;
        assert_eq!(pool.find(&filter(|it| it.id = Some("order.7".into())), 5).await?.tasks.len(), 2);
        assert_eq!(pool.why_key("bob").await?.cause, WaitCause::Predecessor);
        assert_eq!(pool.info().await?.kinds[2].oldest_task, Some(later.id()));
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_bulk_retry_takes_each_task_once_though_it_dies_again_and_a_dry_run_none() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("mails").await?;
        let tasks = dead_letters(&pool).await?;
        let timeouts = TaskFilter::default().state(TaskState::Dead).error("timeout");
        let dry = pool.delete_where(&timeouts, true).await?;
        assert_eq!((dry.matched, dry.changed, pool.info().await?.kinds[0].dead), (3, 0, 600));
        assert_eq!(pool.delete_where(&timeouts, false).await?.changed, 3);
        let _worker = pool.work(failing()).await?;
        let first = pool.resume_where(&filter(|it| (it.scan, it.all) = (Some(1), true)), false).await?;
        tasks[0].result().await.expect_err("it dies again");
        let rest = pool.resume_where(&filter(|it| (it.cursor, it.all) = (first.cursor, true)), false).await?;
        assert_eq!((first.changed, rest.changed), (250, 347));
        assert_eq!(
            pool.delete_where(&TaskFilter::default(), false).await.unwrap_err().kind(),
            ErrorKind::Invalid
        );
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn deleting_empties_the_line_of_a_key_cancels_followers_and_spares_what_runs() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("mails").await?;
        let keyed = BatchOptions::default().task(TaskOptions::default().key("ann"));
        let first = pool.enqueue_many("send", [""; 300], keyed).await?.tasks.remove(0);
        for _ in 0..30 {
            pool.enqueue_with("then", "", TaskOptions::default().after(&first)).await?;
        }
        let queued = TaskFilter::default().state(TaskState::Queued).kind("send");
        assert_eq!(pool.delete_where(&queued, false).await?.changed, 300);
        let counts: Vec<_> =
            pool.info().await?.kinds.iter().map(|kind| (kind.queued, kind.cancelled)).collect();
        assert_eq!(counts, [(0, 0), (0, 30)]);
        let (handlers, mut started) = sleepers("sleep");
        let (_worker, task) = (pool.work(handlers).await?, pool.enqueue("sleep", "3600000").await?);
        let job = started.recv().await.expect("it starts");
        assert_eq!(task.delete().await.unwrap_err().kind(), ErrorKind::Conflict);
        assert_eq!(pool.cancel_where(&filter(|it| it.all = true), false).await?.changed, 1);
        job.cancelled().await;
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn the_last_twenty_failures_are_kept_each_with_its_error_and_worker() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("mails").await?;
        let send = async |job: Job| match job.attempt() {
            26 => Ok(()),
            attempt => Err(format!("error {}\n  at send", attempt / 3)),
        };
        let _worker = pool.work(Handlers::new().on("send", send)).await?;
        let pause = Duration::from_millis(1);
        let task =
            pool.enqueue_with("send", "", TaskOptions::default().retries(30).backoff(pause, pause)).await?;
        task.result().await?;
        let (attempts, worker) = (task.attempts().await?, pool.workers().await?[0].id);
        let failures =
            (6..26).map(|at| (at, AttemptOutcome::Failed, Some(format!("error {}\n  at send", at / 3))));
        let seen: Vec<_> = attempts.iter().map(|it| (it.number, it.outcome, it.error.clone())).collect();
        assert_eq!(seen, failures.chain([(26, AttemptOutcome::Done, None)]).collect::<Vec<_>>());
        assert!(
            attempts
                .iter()
                .all(|it| it.worker == format!("{worker:x}") && it.started.and(it.ended).is_some())
        );
        let kind = &pool.info().await?.kinds[0];
        assert_eq!(
            [kind.enqueued_total, kind.started_total, kind.failed_total, kind.done_total],
            [1, 26, 25, 1]
        );
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_pause_outlasts_a_deploy_and_keeps_the_limit() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("mails").await?;
        let (kind, limit) = (Whose::Kind("send".into()), Limit { running: Some(2), ..Limit::default() });
        let deploy = async || {
            pool.limit(&kind, limit).await?;
            let options = ScheduleOptions::default().zone("Europe/Berlin");
            pool.schedule("leap", When::Cron("30 3 29 2 *".into()), "send", "1", options).await
        };
        deploy().await?;
        pool.pause(&kind).await?;
        pool.pause_schedule("leap").await?;
        deploy().await?;
        let schedule = pool.schedule_info("leap").await?;
        assert_eq!(
            (schedule.paused, schedule.cron.as_deref(), &*schedule.zone),
            (true, Some("30 3 29 2 *"), "Europe/Berlin")
        );
        let (_worker, task) = (pool.work(sleepers("send").0).await?, pool.trigger("leap").await?);
        assert_eq!((task.why().await?.cause, pool.limits().await?[0].paused), (WaitCause::Paused, true));
        pool.limit(&kind, Limit { paused: true, ..limit }).await?;
        pool.resume(&kind).await?;
        pool.resume_schedule("leap").await?;
        task.result().await?;
        let (set, resumed) = (pool.limits().await?.remove(0), pool.schedule_info("leap").await?);
        assert_eq!(
            (set.limit, set.paused, resumed.paused, resumed.next),
            (limit, false, false, schedule.next)
        );
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_worker_shows_its_process_and_load_and_is_drained_alone() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("mails").await?;
        let (handlers, mut started) = sleepers("sleep");
        let _busy = pool.work_with(handlers, WorkOptions::default().concurrency(3)).await?;
        let _other = pool.work(failing()).await?;
        let task = pool.enqueue_with("sleep", "3600000", TaskOptions::default().delay(HOUR)).await?;
        task.run_now().await?;
        started.recv().await;
        assert_eq!(task.run_now().await.unwrap_err().kind(), ErrorKind::Conflict);
        let id = task.info().await?.worker.expect("it runs");
        assert_eq!(ids(&pool.find(&filter(|it| it.worker = Some(format!("{id:x}"))), 5).await?), [task.id()]);
        pool.drain(id).await?;
        let mut workers = pool.workers().await?;
        workers.retain(|worker| worker.leaving);
        let seen: Vec<_> =
            workers.iter().map(|it| (it.id, it.pid, &*it.version, it.running, it.concurrency)).collect();
        assert_eq!(seen, [(id, std::process::id(), ponos::VERSION, 1, 3)]);
        assert_eq!(pool.drain(7).await.unwrap_err().kind(), ErrorKind::NotFound);
        Ok(())
    })
    .await;
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn the_feed_has_each_end_once_in_order() {
    everywhere(async |url| {
        let pool = Ponos::open(&url).await?.pool("mails").await?;
        pool.enqueue("other", "before").await?.cancel().await?;
        let (mut cursor, mut seen) = (pool.events(None, Duration::ZERO).await?.cursor, Vec::new());
        let mut tasks = vec![pool.enqueue("other", "").await?];
        tasks[0].cancel().await?;
        tasks.extend(dead_letters(&pool).await?);
        tasks.push(pool.enqueue("other", "").await?);
        tasks[601].cancel().await?;
        while seen.len() < tasks.len() {
            let page = pool.events(cursor.as_deref(), HOUR).await?;
            seen.extend(ids(&page));
            cursor = page.cursor;
        }
        assert_eq!(seen, tasks.iter().map(Task::id).collect::<Vec<_>>());
        assert!(pool.events(cursor.as_deref(), Duration::ZERO).await?.tasks.is_empty());
        Ok(())
    })
    .await;
}

#[tokio::test]
async fn a_user_who_may_not_count_entries_still_works_and_lists_workers() -> Result<()> {
    let server = ponos_test_support::RedisServer::start();
    server.run("ACL SETUSER default -zlexcount");
    let (pool, (handlers, mut started)) =
        (Ponos::open(&patient(&server.url())).await?.pool("mails").await?, sleepers("sleep"));
    let _running =
        (pool.work(handlers).await?, pool.enqueue("sleep", "3600000").await?, started.recv().await);
    assert_eq!(pool.workers().await?[0].running, 1);
    Ok(())
}

/// This is no scenario, because an empty string in Go is an option that is not set.
#[tokio::test]
async fn a_bulk_change_refuses_an_empty_text_beside_another_condition() -> Result<()> {
    let pool = Ponos::open("memory://empty-text").await?.pool("mails").await?;
    let task = pool.enqueue("send", "ann").await?;
    let mut by_payload = TaskFilter::default();
    by_payload.payload = Some(String::new());
    for filter in [by_payload, TaskFilter::default().error("")] {
        let refused = pool.cancel_where(&filter.kind("send"), false).await.unwrap_err();
        assert_eq!(refused.kind(), ErrorKind::Invalid);
        assert!(refused.message().contains("matches every task"), "{refused}");
    }
    assert_eq!(task.info().await?.state, TaskState::Queued);
    Ok(())
}

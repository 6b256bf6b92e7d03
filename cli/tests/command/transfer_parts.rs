//! Exports of pools with parts, and imports that change their number.

use std::io::{self, Read};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use ponos::pool::{
    BatchOptions, Handlers, Job, Limit, Resident, ScheduleOptions, TaskOptions, TaskState, When, While, Whose,
};
use ponos::{Error, ErrorKind, ImportOptions, Ponos, Pool, PoolOptions, Result};
use ponos_test_support::{Cluster, STEADY, soon};

use crate::mails::{named, reaches};
use crate::support::{Folder, Site, run, run_with};
use crate::transfer::{Disturbing, export};

const TASKS_IN_LINE: u8 = 6;
const ANSWER_TIMEOUT: Duration = Duration::from_secs(600);

fn with_parts(parts: Option<usize>) -> ImportOptions {
    let mut options = ImportOptions::default();
    options.parts = parts;
    options
}

async fn order(job: Job) -> Result<Vec<u8>> {
    let label = job.call("label", "echo", "label", TaskOptions::default()).await?;
    let approval = job.wait("approval", None).await?.unwrap_or_default();
    Ok([label, approval].join(&b' '))
}

async fn count(mut counter: Resident) -> Result<()> {
    let mut total = counter.kept().map_or(0, |kept| kept[0]);
    while let Some(mut turn) = counter.turn().await {
        for letter in turn.letters() {
            if letter.asks { turn.answer(&letter, vec![total]) } else { total += 1 }
        }
        turn.keep(vec![total]);
        counter.done(turn).await?;
    }
    Ok(())
}

fn nightly_options() -> ScheduleOptions {
    ScheduleOptions::default().task(TaskOptions::default().key("report"))
}

/// An export of an ordinary pool in the middle of its work.
async fn begun_work(client: &Ponos) -> Result<Vec<u8>> {
    let pool = client.pool("mails").await?;
    let hold = async |job: Job| {
        job.cancelled().await;
        Err::<(), _>("stopped")
    };
    let done = async |_: Job| Ok::<_, Error>("sent");
    let handlers =
        Handlers::new().on("order", order).on("hold", hold).on("done", done).resident("count", count);
    let _worker = pool.work(handlers).await?;
    pool.limit(&Whose::Kind("echo".into()), Limit { running: Some(1), ..Limit::default() }).await?;
    pool.pause(&Whose::Tenant("acme".into())).await?;
    pool.schedule("nightly", When::Cron("30 3 29 2 *".into()), "echo", "", nightly_options()).await?;
    pool.enqueue_with("echo", "paused", named("paused").tenant("acme").unique("once", While::Open)).await?;
    pool.enqueue_many("echo", ["a", "b"], BatchOptions::default().task(named("batch")).then("echo", "last"))
        .await?;
    for number in 0..TASKS_IN_LINE {
        pool.enqueue_with("line", vec![number], named(&format!("line{number}")).key("ann")).await?;
    }
    for (kind, state) in
        [("done", TaskState::Done), ("hold", TaskState::Running), ("order", TaskState::Waiting)]
    {
        reaches(&pool.enqueue_with(kind, kind, named(kind)).await?, state).await;
    }
    pool.task("t.order")?.signal("approval", "yes").await?;
    reaches(&pool.task("t.order")?, TaskState::Waiting).await;
    pool.dispatch("count", "apples", "").await?;
    pool.notify("apples", "").await?;
    pool.ask("apples", "", ANSWER_TIMEOUT).await?;
    loop {
        let mut file = Vec::new();
        if client.scope("mails").export(&mut file).await?.changed.is_empty() {
            return Ok(file);
        }
    }
}

async fn finish_work(pool: &Pool) -> Result<()> {
    assert!(!pool.enqueue_with("done", "", named("done")).await?.is_new());
    let twin = pool
        .enqueue_with("echo", "", TaskOptions::default().tenant("acme").unique("once", While::Open))
        .await;
    assert_eq!(twin.unwrap_err().kind(), ErrorKind::Conflict);
    pool.schedule_info("nightly").await?;
    pool.schedule("nightly", When::Cron("30 4 29 2 *".into()), "echo", "", nightly_options()).await?;
    assert_eq!(pool.schedules().await?.len(), 1);
    assert!(pool.limits().await?.iter().any(|set| set.limit.running == Some(1)));
    let newest = pool.enqueue_with("line", vec![TASKS_IN_LINE], TaskOptions::default().key("ann")).await?;

    let seen = Arc::new(Mutex::new(Vec::new()));
    let noted = seen.clone();
    let line = move |job: Job| {
        noted.lock().push(job.payload()[0]);
        async { Ok::<_, Error>(()) }
    };
    let echo = async |job: Job| Ok::<_, Error>(job.payload().to_vec());
    let handlers = Handlers::new().on("order", order).on("hold", echo).on("echo", echo).on("line", line);
    let worker = pool.work(handlers.resident("count", count)).await?;
    for (id, result) in
        [("t.done", "sent"), ("t.hold", "hold"), ("t.order", "label yes"), ("t.batch-then", "last")]
    {
        assert_eq!(soon(id, pool.task(id)?.result()).await?, result);
    }
    soon("the line", newest.result()).await?;
    assert_eq!(*seen.lock(), Vec::from_iter(0..=TASKS_IN_LINE));
    assert_eq!(soon("the resident", pool.ask("apples", "", ANSWER_TIMEOUT)).await?[0], 1);
    let paused = pool.task("t:acme.paused")?;
    assert_eq!(paused.info().await?.state, TaskState::Queued);
    pool.resume(&Whose::Tenant("acme".into())).await?;
    soon("the paused task", paused.result()).await?;
    worker.close().await;
    Ok(())
}

/// Each import takes the export of the one before it.
async fn work_goes_on_with_any_parts(test: &str, url: &str) -> Result<()> {
    let mut file = begun_work(&Ponos::open(&format!("memory://before-{test}")).await?).await?;
    let client = Ponos::open(url).await?;
    for (name, option, parts) in [("a", Some(4), 4), ("b", None, 4), ("c", Some(3), 3), ("d", Some(1), 1)] {
        let scope = client.scope(name);
        let imported = scope.import(&mut &file[..], with_parts(option)).await?;
        file.clear();
        let exported = scope.export(&mut file).await?;
        assert_eq!((imported.objects.len(), imported.tasks), (1, 15));
        assert_eq!((exported.objects, exported.tasks), (imported.objects, imported.tasks));
        assert!(file.starts_with(if parts == 1 { b"ponos export 1\n" } else { b"ponos export 2\n" }));
        finish_work(&scope.pool_with("mails", PoolOptions::default().parts(parts)).await?).await?;
    }
    client.close().await;
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn work_goes_on_with_any_parts_in_memory() -> Result<()> {
    work_goes_on_with_any_parts("memory", "memory://any-parts").await
}

#[tokio::test(flavor = "multi_thread")]
async fn work_goes_on_with_any_parts_on_redis() -> Result<()> {
    let site = Site::start().await;
    work_goes_on_with_any_parts("redis", &site.server.url()).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn an_export_of_a_cluster_names_a_part_that_is_down() -> Result<()> {
    let mut cluster = Cluster::start(0, STEADY);
    work_goes_on_with_any_parts("cluster", &cluster.url()).await?;
    let other = (cluster.primary("a") + 1) % cluster.nodes.len();
    cluster.nodes[other].kill();
    let failed = run(&cluster.url(), "export a -");
    assert!(failed.err.contains("of 4 is missing") && failed.out.is_empty(), "{failed:?}");
    Ok(())
}

async fn site_with_four_parts() -> Result<Site> {
    let site = Site::start().await;
    let pool = site.client.pool_with("mails", PoolOptions::default().parts(4)).await?;
    for number in 0..20 {
        pool.enqueue_with("send", "", named(&number.to_string())).await?;
    }
    pool.close().await;
    Ok(site)
}

fn delete_keys(site: &Site, pattern: &str) {
    let _ = site.server.command(&[
        "EVAL",
        "redis.call('DEL', unpack(redis.call('KEYS', ARGV[1])))",
        "0",
        pattern,
    ]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_export_reports_a_part_that_changes_or_is_gone() -> Result<()> {
    let site = site_with_four_parts().await?;
    let mut file = Disturbing(Vec::new(), &site, vec!["enqueue mails send x"]);
    let done = site.client.scope("mails").export(&mut file).await?;
    assert_eq!(done.changed, done.objects);
    delete_keys(&site, "*#2of4*");
    site.fails("export mails -", 3, "part 2 of 4 of the pool \"mails\" is missing");
    Ok(())
}

/// The end of a file, at which another program creates an object in the scope "copy".
struct Rival<'a>(&'a Ponos);

impl Read for Rival<'_> {
    fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
        let runtime = tokio::runtime::Handle::current();
        tokio::task::block_in_place(|| runtime.block_on(self.0.scope("copy").pool("rival"))).unwrap();
        Ok(0)
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_import_leaves_no_parts_and_harms_none() -> Result<()> {
    let site = site_with_four_parts().await?;
    let file = export(&site.server.url(), "mails");
    for client in [&site.client, &Ponos::open("memory://failed-import").await?] {
        let copy = client.scope("copy");
        let truncated = copy.import(&mut &file[..file.len() - 1], with_parts(None)).await;
        assert_eq!(truncated.unwrap_err().kind(), ErrorKind::Invalid);
        assert_eq!(site.server.run("KEYS *{copy*mails*"), "*0\r\n");
        let overtaken = copy.import(&mut file.chain(Rival(client)), with_parts(None)).await;
        assert_eq!(overtaken.unwrap_err().kind(), ErrorKind::Conflict);
        let left = client.objects().await?.objects.into_iter().filter(|object| object.scope == "copy");
        assert_eq!(left.map(|object| object.name).collect::<Vec<_>>(), ["rival"]);
    }
    let import = || run_with(&site.server.url(), "import mails -", &file).err;
    assert!(import().contains("the scope is not empty"));
    delete_keys(&site, "*{mails}*");
    assert!(import().contains("part 0 of 4 is not empty"));
    let pool = site.client.pool_with("mails", PoolOptions::default().parts(4)).await?;
    assert_eq!(pool.info().await?.kinds[0].queued, 20);
    site.client.destroy_pool("mails").await?;
    assert_eq!(import(), "");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_command_divides_a_pool_once_its_tasks_allow_it() -> Result<()> {
    let site = Site::start().await;
    let url = site.server.url();
    site.client.map("prices").await?.set("btc", "1").await?;
    assert!(run_with(&url, "import copy - --parts 2", &export(&url, "prices")).err.contains("has no pool"));
    let pool = site.client.pool("mails").await?.for_tenant("acme");
    let first = pool.enqueue_with("send", "", named("first").key("ann")).await?;
    let second = pool.enqueue_with("send", "", named("second").key("bob").after(&first)).await?;
    let import = |arguments| run_with(&url, &format!("import {arguments}"), &export(&url, "mails")).err;
    assert!(import("copy - --parts 0").contains("between 1 and"));
    assert_eq!(import("whole - --parts 8"), "");
    let spread = "spread - --parts 8 --spread-tenants";
    assert!(import(spread).contains("\"t:acme.second\" waits for \"t:acme.first\""));
    assert_eq!(site.server.run("KEYS *spread*"), "*0\r\n");
    second.delete().await?;
    assert_eq!(import(spread), "");
    site.client.scope("spread").pool_with("mails", PoolOptions::default().parts(8).spread_tenants()).await?;

    let folder = Folder::new("parts");
    let all = site.json(&format!("export --all '{}'", folder.path("all")));
    assert_eq!(all["objects"].as_array().unwrap().len(), 4);
    assert_eq!(all["tasks"], 1 + 2 + 1);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stream_keeps_its_parts_and_its_group() -> Result<()> {
    const EVENTS: u64 = 3;
    let site = Site::start().await;
    let memory = Ponos::open("memory://stream-parts").await?;
    let mut source = site.client.scope("shop");
    source.pool("mails").await?;
    let orders = source.stream_with("orders", ponos::StreamOptions::default().parts(8)).await?;
    // Its parts are empty, and no other object has their scopes.
    source.stream_with("unused", ponos::StreamOptions::default().parts(3)).await?;
    orders.sink("billing").await?.close().await?;
    for key in 0..EVENTS {
        orders
            .publish_with("paid", "", ponos::stream::PublishOptions::default().key(&key.to_string()))
            .await?;
    }
    for (target, parts) in [(memory.scope("a"), 8), (site.client.scope("b"), 2)] {
        let mut file = Vec::new();
        let exported = source.export(&mut file).await?;
        assert_eq!((exported.objects.len(), exported.events), (3, EVENTS));
        let imported = target.import(&mut &file[..], with_parts(Some(parts))).await?;
        assert_eq!((imported.objects.len(), imported.events), (3, EVENTS));
        source = target;
    }
    let orders = source.stream_with("orders", ponos::StreamOptions::default().parts(8)).await?;
    let sink = orders.sink("billing").await?;
    for _ in 0..EVENTS {
        soon("an event", sink.next()).await.unwrap()?.event().unwrap().ack().await?;
    }
    Ok(())
}

//! A change is no wider than it looks, and a command that has done nothing says so.

use ponos::Result;
use ponos::pool::TaskState;
use ponos::stream::{SinkOptions, Start};
use serde_json::json;

use crate::mails::{after_an_outage, found, mails, named, reaches, worker};
use crate::support::{Folder, Site, column, run, run_with};

#[tokio::test(flavor = "multi_thread")]
async fn a_change_that_is_larger_than_meant_is_stopped() {
    let (site, _) = after_an_outage().await;
    site.fails("delete mails --state dead --at-most 2 --yes", 1, "3 tasks match");
    site.fails("delete mails a b --at-most 1 --yes", 1, "2 tasks match");
    assert_eq!(found(&site, ""), "abcd");
    let ran = run(&site.server.url(), "delete mails --state dead --at-most 3 --yes");
    assert!(ran.err.contains("this will delete 3 tasks"), "{ran:?}");
    assert_eq!(found(&site, ""), "d");
    site.fails("limits mails --key '' --running 1", 2, "--key");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_seek_says_how_many_events_it_drops_or_repeats() -> Result<()> {
    let site = Site::start().await;
    let orders = site.client.stream("orders").await?;
    orders.sink_with("billing", SinkOptions::default().from(Start::First)).await?.close().await?;
    for number in 0..7 {
        orders.publish("paid", number.to_string()).await?;
    }
    let counts = |position: &str| {
        let preview = site.json(&format!("group seek orders billing {position} --dry-run"));
        json!([preview["dropped"], preview["repeated"]])
    };
    assert_eq!(counts("--end"), json!([7, 0]));
    site.fails("group seek orders billing --last 2", 1, "never gets 5 open events");
    site.ok("group seek orders billing --last 2 --yes");
    assert_eq!(counts("--first"), json!([0, 5]));

    let shown = orders.preview_seek("billing", Start::End).await?;
    orders.publish("paid", "unseen").await?;
    orders.seek("billing", Start::Behind(shown.position)).await?;
    assert_eq!(site.json("group ls orders")[0]["lag"], 1);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn each_command_that_has_done_nothing_says_so() -> Result<()> {
    let (site, _) = after_an_outage().await;
    site.client.stream("orders").await?.sink("billing").await?.close().await?;
    for line in [
        "enqueue mails send ann --id e",
        "pause mails --kind send",
        "resume mails --kind send",
        "limits mails --kind send --running 3",
        "group pause orders billing",
        "group resume orders billing",
        "group edit orders billing --ack-wait 7s",
    ] {
        let says_nothing_happened = || {
            let ran = run(&site.server.url(), line);
            assert_eq!(ran.code, 0, "{ran:?}");
            (ran.out + &ran.err).contains("nothing ")
        };
        assert_eq!([says_nothing_happened(), says_nothing_happened()], [false, true], "{line}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cancelled_task_is_retried_and_a_pool_is_destroyed_only_without_workers() {
    let (site, pool) = mails().await;
    let task = pool.enqueue_with("send", "ann", named("a")).await.unwrap();
    site.ok("cancel mails a");
    site.ok("retry mails a");
    let worker = worker(&pool).await;
    reaches(&task, TaskState::Done).await;
    site.fails("destroy pool mails --yes", 1, "stop the workers");
    worker.close().await;
    site.fails("destroy pool mails", 1, "--yes");
    site.ok("destroy pool mails --yes");
    assert_eq!(site.json("ls"), json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn tasks_are_enqueued_from_files_as_editors_save_them() -> Result<()> {
    let (site, texts) = mails().await;
    let orders = site.client.pool_with("orders", ponos::PoolOptions::default().codec("json")).await?;
    let folder = Folder::new("enqueue");
    let path = folder.path("orders.jsonl");
    std::fs::write(&path, "\u{feff}{\"id\":1}\r\n\r\n{\"id\":2}\r\nbroken\r\n").unwrap();
    site.fails(&format!("enqueue orders pack @{path} --lines"), 2, "line 4");
    std::fs::write(&path, "\u{feff}{\"id\":1}\r\n\r\n{\"id\":2}\r\n").unwrap();
    let ids = site.json(&format!("enqueue orders pack @{path} --lines --header from=import"))["ids"].take();
    let second = orders.task(ids[1].as_str().unwrap())?;
    assert_eq!(second.payload().await?, "{\"id\":2}");
    assert_eq!(second.headers().await?, [("from".to_owned(), "import".into())]);
    assert_eq!(column(&site.json("tasks orders")["tasks"], "kind"), ["pack", "pack"]);

    run_with(&site.server.url(), "enqueue mails send - --id a", "\u{feff}dear ann\r\n".as_bytes());
    assert_eq!(texts.task("t.a")?.payload().await?, "dear ann\n");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn followers_that_would_be_cancelled_are_counted() -> Result<()> {
    let (site, pool) = mails().await;
    let root = pool.enqueue_with("bill", "", named("root")).await?;
    let first = pool.enqueue_with("send", "", named("a").after(&root)).await?;
    pool.enqueue_with("send", "", named("b").after(&first).after(&root)).await?;
    for (selection, followers) in [("root", 2), ("--kind bill", 2), ("a", 1), ("--all", 0)] {
        assert_eq!(
            site.json(&format!("cancel mails {selection} --dry-run"))["followers"],
            followers,
            "{selection}"
        );
    }
    site.fails("delete mails root --at-most 2", 1, "also cancels 2 waiting followers");
    let mut filter = ponos::pool::TaskFilter::default().kind("bill");
    filter.at_most = Some(2);
    assert!(pool.cancel_where(&filter, false).await.unwrap_err().message().contains("2 follow them"));
    assert_eq!(found(&site, "--state cancelled"), "");
    Ok(())
}

//! Finding tasks, and looking at one.

use std::collections::BTreeSet;
use std::time::Duration;

use ponos::pool::{BatchOptions, TaskState};
use serde_json::json;

use crate::mails::{after_an_outage, found, mails, named, reaches, worker};
use crate::support::column;

#[tokio::test(flavor = "multi_thread")]
async fn a_task_is_found_by_state_kind_tenant_key_id_error_payload_and_time() {
    let (site, _) = after_an_outage().await;
    for (filter, expected) in [
        ("", "abcd"),
        ("--state dead", "abc"),
        ("--kind bill", "c"),
        ("--tenant acme", "b"),
        ("--key ann", "a"),
        ("--id b", "b"),
        ("--id t:acme.b", "b"),
        ("--error timeout", "ac"),
        ("--payload dora", "d"),
        ("--since 1h", "abcd"),
        ("--until '1h ago'", ""),
        ("--since 2999-01-01", ""),
        ("--state dead --kind send --error timeout", "a"),
    ] {
        assert_eq!(found(&site, filter), expected, "{filter}");
    }
    site.fails("tasks mails --since 15", 2, "such as 15m");
    site.fails("tasks mails --kind sned", 0, "did you mean \"send\"?");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_large_pool_is_read_page_by_page_and_the_cursor_is_the_only_state() {
    let (site, pool) = mails().await;
    for _ in 0..5 {
        pool.enqueue_many("send", vec!["hay"; 1_000], BatchOptions::default()).await.unwrap();
    }
    pool.enqueue_with("send", "needle", named("n")).await.unwrap();
    let bytes_sent = || {
        let stats = site.server.run("INFO stats");
        stats
            .lines()
            .find_map(|line| line.strip_prefix("total_net_output_bytes:")?.parse::<u64>().ok())
            .unwrap()
    };
    let cost = |line| {
        let before = bytes_sent();
        site.ok(line);
        bytes_sent() - before
    };
    let full_scan = cost("tasks mails --payload needle");
    for line in ["ls", "top --interval 100ms", "tasks mails", "task mails t.n"] {
        assert!(cost(line) < full_scan / 8, "{line} reads {} of {full_scan} bytes", cost(line));
    }
    assert_eq!(found(&site, "--payload needle"), "n");

    let first = site.json("tasks mails --max 3000");
    let second = site.json(&format!("tasks mails --max 3000 --cursor {}", first["cursor"].as_str().unwrap()));
    let ids = [column(&first["tasks"], "id"), column(&second["tasks"], "id")].concat();
    assert_eq!([ids.len(), ids.iter().map(|id| id.as_str()).collect::<BTreeSet<_>>().len()], [5_001; 2]);
    assert!(second["cursor"].is_null());
    assert_eq!(site.json("cancel mails --payload hay --yes")["changed"], 5_000);
}

#[tokio::test(flavor = "multi_thread")]
async fn one_task_shows_its_data_its_times_and_each_attempt_with_its_stack() {
    let (site, pool) = mails().await;
    let (_worker, pause) = (worker(&pool).await, Duration::from_millis(1));
    let failing =
        pool.enqueue_with("send", "!timeout\n  at send.py:7", named("a").retries(1).backoff(pause, pause));
    reaches(&failing.await.unwrap(), TaskState::Dead).await;
    reaches(&pool.enqueue_with("send", "sent", named("b")).await.unwrap(), TaskState::Done).await;

    let (task, worker) = (site.json("task mails a"), site.json("workers mails")[0]["id"].take());
    assert_eq!(task["payload"], "!timeout\n  at send.py:7");
    assert!(task["enqueued_at"].as_u64().unwrap() <= task["ended_at"].as_u64().unwrap());
    assert_eq!(column(&task["attempts"], "error"), ["timeout\n  at send.py:7"; 2]);
    assert_eq!(column(&task["attempts"], "worker"), vec![worker; 2]);
    assert_eq!(site.ok("task mails a").matches("at send.py:7").count(), 3);
    assert_eq!(site.json("task mails b")["result"], "sent");
    site.fails("task mails nobody", 3, "there is no task");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_id_that_two_tenants_use_is_not_guessed() {
    let (site, pool) = mails().await;
    for tenant in ["acme", "zeta"] {
        pool.enqueue_with("send", &b"\xff"[..], named("a").tenant(tenant)).await.unwrap();
    }
    site.fails("cancel mails a", 2, "t:zeta.a");
    assert_eq!(site.json("task mails t:zeta.a")["payload"], json!({ "base64": "/w==" }));
}

#[tokio::test(flavor = "multi_thread")]
async fn following_prints_the_tasks_that_end_from_now_on() {
    let (site, pool) = after_an_outage().await;
    let following = site.spawn("tasks mails --follow --state dead");
    assert!(following.line().starts_with("following"));
    let _worker = worker(&pool).await;
    reaches(&pool.task("t.d").unwrap(), TaskState::Done).await;
    pool.enqueue_with("send", "!full", named("e")).await.unwrap();
    assert!(following.line().ends_with("t.e  full"));
}

#[tokio::test(flavor = "multi_thread")]
async fn control_characters_of_users_do_not_reach_the_terminal() {
    let (site, pool) = mails().await;
    let (_worker, text) = (worker(&pool).await, "!\x1b[2J\u{9b}2J\r\u{202e}end");
    reaches(&pool.enqueue_with("send", text, named("a").key(text)).await.unwrap(), TaskState::Dead).await;
    for line in ["tasks mails", "task mails a", "task mails a --json"] {
        let out = site.ok(line);
        assert!(out.contains("[2J") && !out.contains(['\x1b', '\u{9b}', '\r', '\u{202e}']), "{out:?}");
    }
    assert_eq!(site.json("task mails a")["payload"], text);
}

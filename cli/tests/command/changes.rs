//! Adding, retrying, running, cancelling and deleting tasks.

use ponos::PoolOptions;
use ponos_test_support::soon;
use serde_json::json;

use crate::mails::{after_an_outage, found, mails, worker};
use crate::support::Site;

#[tokio::test(flavor = "multi_thread")]
async fn retry_cancel_and_delete_change_what_the_filter_finds_and_report_it() {
    let (site, _) = after_an_outage().await;
    assert_eq!(site.ok("retry mails --error timeout --yes"), "retried 2 tasks\n");
    assert_eq!(found(&site, "--state queued"), "acd");
    assert_eq!(
        site.json("cancel mails --kind send --yes"),
        json!({ "matched": 2, "changed": 2, "followers": 0 })
    );
    assert_eq!(found(&site, "--state cancelled"), "ad");
    assert_eq!(site.ok("delete mails --state dead --yes"), "deleted 1 task\n");
    site.ok("delete mails a d");
    assert_eq!(found(&site, ""), "c");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dry_run_a_missing_confirmation_and_a_careless_script_change_nothing() {
    let (site, _) = after_an_outage().await;
    assert_eq!(site.ok("retry mails --all --dry-run --yes"), "would retry 3 tasks\n");
    assert_eq!(site.ok("delete mails a --dry-run"), "would delete 1 task\n");
    site.ok("retry mails a --with-payload new --dry-run");
    site.fails("delete mails --state dead", 1, "would delete 3 tasks");
    site.fails("cancel mails --yes", 2, "--all");
    site.fails("retry mails --error '' --yes", 2, "--error");
    site.fails("delete mails a --kind bill", 2, "cannot be used with");
    site.fails("delete mails a nobody", 3, "nobody");
    site.fails("run mails --state dead --yes", 2, "only delayed");
    assert_eq!([found(&site, "--state dead"), found(&site, "--state queued")], ["abc", "d"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dead_task_is_retried_with_a_corrected_payload() {
    let (site, pool) = after_an_outage().await;
    let _worker = worker(&pool).await;
    site.ok("retry mails a --with-payload corrected");
    assert_eq!(soon("the retry", pool.task("t.a").unwrap().result()).await.unwrap(), "corrected");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_task_is_added_by_hand_and_a_delayed_one_is_run_now() {
    let (site, pool) = mails().await;
    let _worker = worker(&pool).await;
    assert_eq!(site.json("enqueue mails send hello --wait")["result"], "hello");
    site.fails("enqueue mails send !full --retries 0 --wait", 1, "full");
    let id = site.ok("enqueue mails send later --id a --tenant acme --key ann --delay 2h");
    site.ok("enqueue mails bill --id b --at 2090-01-01");
    assert_eq!(found(&site, "--state delayed"), "ab");
    site.ok("run mails --tenant acme --key ann --yes");
    assert_eq!(soon("the run", pool.task(id.trim()).unwrap().result()).await.unwrap(), "later");
    assert_eq!(found(&site, "--state delayed"), "b");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_task_that_no_worker_could_read_is_refused() {
    let site = Site::start().await;
    site.client.pool_with("mails", PoolOptions::default().codec("json")).await.unwrap();
    site.ok(r#"enqueue mails send {"to":"ann"} --id a"#);
    site.fails("enqueue mails send {to:ann}", 2, "the codec is json");
    site.fails("enqueue mails sned {}", 3, "did you mean \"send\"?");
    site.ok("enqueue mails send2 {} --id b --force");
    assert_eq!(found(&site, ""), "ab");
}

#[tokio::test(flavor = "multi_thread")]
async fn on_a_terminal_only_a_yes_lets_a_bulk_change_happen() {
    let (site, _) = after_an_outage().await;
    // `script` of util-linux gives the command a terminal, and types the answer there.
    let line = r#"echo "$ANSWER" | script -qec '"$PONOS" delete mails --state dead' /dev/null"#;
    for (answer, code, left) in [("", 1, "abcd"), ("y", 0, "d")] {
        let variables =
            [("PONOS", env!("CARGO_BIN_EXE_ponos")), ("PONOS_URL", &site.server.url()), ("ANSWER", answer)];
        let ran = std::process::Command::new("sh").args(["-c", line]).envs(variables).output().unwrap();
        assert!(String::from_utf8_lossy(&ran.stdout).contains("This will delete 3 tasks"), "{ran:?}");
        assert_eq!((ran.status.code(), &*found(&site, "")), (Some(code), left));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_change_that_would_miss_its_aim_is_refused() {
    let (site, pool) = after_an_outage().await;
    pool.for_tenant("acme").enqueue_with("send", "", crate::mails::named("d")).await.unwrap();
    site.fails("cancel mails t.d a", 1, "\"t.a\" is dead");
    site.fails("cancel mails d", 2, "several tasks have this id");
    site.fails("cancel mails --tenant '' --yes", 2, "--tenant");
    site.fails("pause mails --tenant acmee", 3, "did you mean \"acme\"");
    site.fails("stream purge mails --yes", 3, "is a pool");
    assert_eq!(found(&site, "--state queued"), "dd");
}

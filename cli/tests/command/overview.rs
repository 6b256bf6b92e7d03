//! Finding one's way on a server without knowing anything about it.

use crate::mails::{after_an_outage, found, mails};
use crate::support::{column, run};

#[tokio::test(flavor = "multi_thread")]
async fn all_objects_and_their_counts_are_shown_without_configuration() {
    let (site, _) = after_an_outage().await;
    let shop = site.client.scope("shop");
    shop.map("stock").await.unwrap().set("pens", "7").await.unwrap();
    let orders = shop.stream("orders").await.unwrap();
    orders.sink("billing").await.unwrap().close().await.unwrap();
    orders.publish("eu", "pen").await.unwrap();
    let listed = site.ok("ls");
    for contents in ["1 queued, 3 dead, 0 workers", "1 key", "1 event, 1 group"] {
        assert!(listed.contains(contents), "{listed}");
    }
    assert_eq!(column(&site.json("ls --scope shop --type map"), "name"), ["stock"]);

    let top = site.json("top --interval 100ms");
    assert_eq!(column(&top["kinds"], "dead"), [1, 2]);
    let send = &top["kinds"][1];
    assert!(
        send["cause"] == "no_worker" && send["oldest_ms"].is_u64() && send["done_per_second"] == 0.0,
        "{send}"
    );
    assert_eq!(column(&top["groups"], "lag"), [1]);
    assert_eq!(column(&top["groups"], "cause"), ["no_worker"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_misspelt_pool_is_not_created_and_a_scope_is_needed_only_to_choose() {
    let (site, _) = mails().await;
    site.fails("tasks mials", 3, "did you mean \"mails\"?");
    assert_eq!(column(&site.json("ls"), "name"), ["mails"]);
    site.client.scope("north").pool("jobs").await.unwrap();
    site.ok("tasks jobs");
    site.client.scope("south").pool("jobs").await.unwrap();
    site.fails("tasks jobs", 2, "--scope");
    site.ok("tasks jobs --scope south");
    for scope in ["north", "south"] {
        site.ok(&format!("enqueue jobs resize --scope {scope}"));
    }
    let top = site.ok("top --interval 100ms");
    assert!(top.contains("north") && top.contains("south"), "{top}");
    site.fails("tasks unknown", 3, "only: jobs, mails\n");
    site.fails("tasks jobs --scope suoth", 3, "did you mean \"south\"?");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_user_who_may_only_read_sees_everything_and_changes_nothing() {
    let (site, _) = after_an_outage().await;
    site.server.run("ACL SETUSER guest on >secret %R~ponos:* &ponos:* +@read +@connection -@dangerous +time");
    let url = format!("redis://guest:secret@{}", site.server.address());
    let reads = [
        "ls",
        "tasks mails",
        "task mails a",
        "why mails",
        "limits mails",
        "schedules mails",
        "workers mails",
    ];
    let writes = ["retry mails a", "delete mails --state dead --yes", "pause mails", "enqueue mails send"];
    for (line, code) in reads.map(|line| (line, 0)).into_iter().chain(writes.map(|line| (line, 2))) {
        let ran = run(&url, line);
        assert_eq!(ran.code, code, "{line}: {ran:?}");
    }
    assert_eq!(found(&site, "--state dead"), "abc");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it kills a process"]
async fn there_is_no_default_server_and_one_that_is_down_has_its_own_exit_code() {
    let unnamed = run("", "ls");
    assert!(unnamed.code == 2 && unnamed.err.contains("PONOS_URL"), "{unnamed:?}");
    let (mut site, _) = mails().await;
    site.server.kill();
    let down = run(&format!("redis://:hunter2@{}?connect_timeout=100ms", site.server.address()), "ls --json");
    assert!(
        down.code == 4 && down.err.starts_with("{\"code\":4") && !down.err.contains("hunter2"),
        "{down:?}"
    );
}

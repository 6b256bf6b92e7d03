//! `ponos metrics`. `tests/system/monitoring` has a real Prometheus scrape it.

use ponos::pool::TaskOptions;

use crate::mails::after_an_outage;

#[tokio::test(flavor = "multi_thread")]
async fn metrics_count_tasks_by_state_and_name_the_cause_of_a_wait() {
    let (site, pool) = after_an_outage().await;
    pool.enqueue_with("bill", "", TaskOptions::default().tenant("a\u{202e}\"b")).await.unwrap();
    let text = site.ok("metrics --tenants");
    for sample in [
        r#"ponos_tasks{scope="mails",pool="mails",kind="send",state="dead"} 2"#,
        r#"ponos_tasks_blocked{scope="mails",pool="mails",kind="send",cause="no_worker"} 1"#,
        r#"ponos_workers{scope="mails",pool="mails",group="default"} 0"#,
        r#"ponos_tenant_tasks{scope="mails",pool="mails",tenant="a\\u{202e}\"b",state="waiting"} 1"#,
    ] {
        assert!(text.lines().any(|line| line == sample), "no {sample} in\n{text}");
    }
    assert!(!site.ok("metrics").contains("ponos_tenant_tasks"));
    site.fails("metrics --json", 2, "ponos ls");
}

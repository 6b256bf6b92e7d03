//! A proxy delivers a write after the client has repeated it on a new connection.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

use ponos::{Ponos, Result};
use ponos_test_support::{Log, Proxy, RedisServer};

use crate::topology::{eventually, warnings};

fn rights_in_the_manual() -> &'static str {
    let page = include_str!("../../../docs/connecting.md");
    let (_, rest) = page.split_once("An ACL user needs `").unwrap();
    rest.split('`').next().unwrap()
}

/// Adds 1 to a new counter. Returns its value in the end, and whether the client has warned.
async fn count_through_a_late_proxy(rights: &str) -> Result<(i64, bool)> {
    let log = Log::capture();
    let server = RedisServer::start();
    server.run(&format!("ACL SETUSER app on >pw {rights}"));
    let late = Proxy::start(server.port()).await;
    let front = Proxy::start(late.port()).await;
    let client = Ponos::open(&format!("redis://app:pw@{}?timeout=60s", front.address())).await?;
    let map = client.map("m").await?;
    map.set("the script", "is loaded").await?;

    late.freeze_before(b"counter");
    let reconnect = async {
        eventually("the proxy holds the write", || late.is_frozen()).await;
        front.point_at(server.port());
        front.cut();
    };
    let (count, ()) = tokio::join!(map.incr("counter", 1), reconnect);
    assert_eq!(count?.value, 1);
    late.thaw();
    let connections = || server.command(&["CLIENT", "LIST"]).matches("user=app").count();
    eventually("only the new connections are left", || connections() == 2).await;

    let count = map.incr("counter", 0).await?;
    let has_warned = warnings(&log, &["may be applied twice", "+info and +client|kill"]) > 0;
    Ok((count.value, has_warned))
}

#[tokio::test]
async fn it_is_applied_once_with_the_rights_that_the_manual_names() -> Result<()> {
    assert_eq!(count_through_a_late_proxy(rights_in_the_manual()).await?, (1, false));
    Ok(())
}

#[tokio::test]
async fn a_client_warns_if_it_may_not_close_its_old_connection() -> Result<()> {
    for missing in ["client|kill", "info"] {
        let rights = format!("{} -{missing}", rights_in_the_manual());
        assert_eq!(count_through_a_late_proxy(&rights).await?, (2, true), "without {missing}");
    }
    Ok(())
}

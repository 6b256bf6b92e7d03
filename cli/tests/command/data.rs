//! Maps and streams, the read-only user, and the check of a server.

use std::time::Duration;

use ponos::stream::PublishOptions;
use ponos::{Bytes, MapOptions, Result, StreamOptions};
use serde_json::{Value, json};

use crate::support::{Site, column, command, run};

/// The user that docs/redis.md describes.
pub(crate) const READER: &str = "ACL SETUSER reader on >secret %R~ponos:* &ponos:* +@read +@connection +@pubsub -@dangerous -publish -spublish +time +info +cluster|slots +cluster|nodes +cluster|info";

pub(crate) fn as_reader(url: &str) -> String {
    url.replace("://", "://reader:secret@")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_map_is_read_and_changed_without_being_loaded() -> Result<()> {
    let site = Site::start().await;
    let prices = site.client.map_with("prices", MapOptions::default().codec("json")).await?;
    (0..1_000)
        .fold(prices.txn(), |txn, number| txn.set(&format!("k{number}"), "1".repeat(500)))
        .commit()
        .await?;
    prices.list_append("long", vec![Bytes::from("2".repeat(400)); 5]).await?;
    site.server.run("CONFIG RESETSTAT");
    assert_eq!(site.json("map info prices")["keys"], 1_001);
    assert_eq!(column(&site.json("map ls prices -n 3"), "key").len(), 3);
    site.fails("map set prices btc nonsense", 2, "the codec is json");
    site.ok("map set prices btc -5 --ttl 1h");
    let entry = site.json("map get prices btc");
    assert!(entry["value"] == "-5" && entry["expires_at"].is_u64(), "{entry}");
    site.ok("map delete prices k1 --yes");
    site.fails("map get prices k1", 3, "no key");
    let stats = site.server.run("INFO stats");
    let sent =
        stats.lines().find_map(|line| line.strip_prefix("total_net_output_bytes:")?.parse::<u64>().ok());
    assert!(sent.unwrap() < 200_000, "{sent:?} bytes of a map of 500,000");

    assert_eq!(column(&site.json("map scan prices k99?"), "key").len(), 10);
    assert_eq!(column(&site.json("map ls prices -n 0"), "key").len(), 1_001);
    site.fails("map set prizes btc 1", 3, "did you mean \"prices\"?");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stream_is_published_to_paged_and_purged() -> Result<()> {
    let site = Site::start().await;
    let orders = site.client.stream_with("orders", StreamOptions::default().codec("text")).await?;
    let first = orders.publish("paid", "1").await?;
    site.ok("stream publish orders paid 2 --key ann --header by=hand");
    orders.publish("paid", "3").await?;
    assert_eq!(column(&site.json("stream view orders -n 2"), "payload"), ["2", "3"]);
    assert_eq!(
        column(&site.json(&format!("stream view orders --after {first} -n 1")), "headers"),
        [json!({ "by": "hand" })]
    );
    site.fails("stream purge orders", 1, "remove 3 events");
    assert_eq!(site.json("stream purge orders --yes")["removed"], 3);
    let info = site.json("stream info orders");
    assert_eq!(json!([info["codec"], info["events"], info["bytes"]]), json!(["text", 0, 0]));
    assert_eq!(orders.publish("paid", "4").await?.seq, 4);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_read_only_user_sees_and_follows_all_and_is_told_why_it_cannot_write() -> Result<()> {
    let site = Site::start().await;
    let (prices, orders) = (site.client.map("prices").await?, site.client.stream("orders").await?);
    prices.set("btc", "1").await?;
    let _sink = orders.sink("billing").await?;
    orders.publish("paid", "1").await?;
    orders.publish_with("paid", "later", PublishOptions::default().delay(Duration::from_secs(3_600))).await?;
    site.server.run(READER);
    let url = as_reader(&site.server.url());
    let (watch, tail) = (
        site.spawn(&format!("--url {url} map watch prices b*")),
        site.spawn(&format!("--url {url} stream tail orders --last 1")),
    );
    assert!(watch.line().ends_with("synced") && tail.line().ends_with("paid  1"));
    prices.set("btc", "\x1b[2J\n").await?;
    orders.publish("paid", "\x1b[2J").await?;
    assert_eq!(watch.line(), r"2  set  btc  \u{1b}[2J\n");
    assert!(tail.line().ends_with(r"paid  \u{1b}[2J"));
    prices.set("eth", "unwatched").await?;
    prices.delete("btc").await?;
    assert!(watch.line().starts_with("4  delete  btc"));

    // The least that looking needs.
    site.server.run("ACL SETUSER reader -@all +@read +@connection -@dangerous +time");
    for line in [
        "ls",
        "check",
        "map ls prices",
        "stream view orders --since 1h",
        "group ls orders",
        "group pending orders billing",
        "group why orders billing",
    ] {
        site.ok(&format!("--url {url} {line}"));
    }
    assert!(command(&url, "export orders -").output().unwrap().status.success());
    for line in [
        "map set prices btc 2",
        "stream publish orders paid 2",
        "stream purge orders -y",
        "group pause orders billing",
    ] {
        site.fails(&format!("--url {url} {line}"), 2, "this user can only read");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_check_fails_for_dangerous_settings() {
    let site = Site::start().await;
    let dangers = || {
        let ran = run(&site.server.url(), "check --json");
        let mut findings: Vec<Value> = serde_json::from_str(&ran.out).unwrap();
        findings.retain(|finding| finding["severity"] == "danger");
        json!([ran.code, column(&findings.into(), "subject")])
    };
    assert_eq!(dangers(), json!([1, ["persistence"]]));
    assert!(
        site.server
            .command(&["CONFIG", "SET", "save", "3600 1000000", "maxmemory", "1gb"])
            .starts_with("+OK")
    );
    assert_eq!(dangers(), json!([0, []]));
    site.fails("check --strict", 1, "2 problems");
    site.server.run("CONFIG SET maxmemory 500kb");
    assert_eq!(dangers(), json!([1, ["memory", "writes"]]));
    site.server.run("CONFIG SET maxmemory-policy allkeys-lru");
    assert_eq!(dangers(), json!([1, ["open"]]));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_payload_is_read_as_people_save_it_and_bytes_stay_as_they_are() -> Result<()> {
    let site = Site::start().await;
    let typed = site.client.map_with("typed", MapOptions::default().codec("json")).await?;
    let raw = site.client.map("raw").await?;
    tokio::try_join!(typed.set("k", "0"), raw.set("k", "0"))?;
    site.client.pool_with("p", ponos::PoolOptions::default().codec("json")).await?;
    for (form, file) in ponos_test_support::saved_forms("{\"to\":\n\"Zoë\"}\n") {
        for line in ["map set typed k -", "map set raw k -", "enqueue p send -"] {
            assert_eq!(crate::support::run_with(&site.server.url(), line, &file).code, 0, "{form}: {line}");
        }
        let stored = typed.get_latest("k").await?.unwrap().value;
        assert_eq!(serde_json::from_slice::<Value>(&stored).unwrap()["to"], "Zoë", "{form}");
        assert_eq!(raw.get_latest("k").await?.unwrap().value, file, "{form}");
    }
    Ok(())
}

//! Reads of many calls while a real server changes. `sim/tests/whole_reads.rs` has all other faults.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use ponos::map::ScanOptions;
use ponos::{ErrorKind, ImportOptions, Ponos, Result, Status};
use ponos_test_support::{Cluster, RedisServer, STEADY, relay};

use super::eventually;

const KEYS: usize = 3_000;

/// Fills the map "b", whose scope is on the first shard. Its log is too long to be loaded in its place.
async fn fill(url: &str) -> Result<()> {
    let client = Ponos::open(url).await?;
    let map = client.map("b").await?;
    for first in (0..3 * KEYS).step_by(1_000) {
        (first..first + 1_000)
            .fold(map.txn(), |txn, key| txn.set(&(key % KEYS).to_string(), "v"))
            .commit()
            .await?;
    }
    Ok(())
}

async fn search(client: &Ponos) -> Result<usize> {
    let mut keys = BTreeSet::new();
    let mut options = ScanOptions::default();
    loop {
        let page = client.scope("b").map_entries("b", options.clone()).await?;
        keys.extend(page.entries.into_iter().map(|entry| entry.key));
        options.cursor = page.cursor;
        if options.cursor.is_none() {
            return Ok(keys.len());
        }
    }
}

/// A client whose third page meets a failover.
async fn failing_over() -> Result<(Ponos, Arc<Cluster>)> {
    let cluster = Arc::new(Cluster::start(1, STEADY));
    fill(&cluster.url()).await?;
    let servers = Arc::downgrade(&cluster);
    let pages = AtomicUsize::new(0);
    let port = relay(cluster.nodes[0].port(), move |words| {
        if words[0] == b"HSCAN" && pages.fetch_add(1, Ordering::Relaxed) == 2 {
            let cluster = servers.upgrade().unwrap();
            cluster.wait_for_promotion(3, true);
            cluster.settle();
        }
    });
    let url =
        format!("{}?timeout=60s&address_map={}=127.0.0.1:{port}", cluster.url(), cluster.nodes[0].address());
    Ok((Ponos::open(&url).await?, cluster))
}

/// A client gives up a page that is held for long, and may finish its read before the failover has ended. The relay has the servers
/// until then, and they would outlive a test that ended first.
async fn assert_failed_over(cluster: &Arc<Cluster>) {
    // On a busy machine the servers can take longer for this than `eventually` waits.
    cluster.wait_for_promotion(3, false);
    cluster.settle();
    eventually("the end of the failover", || Arc::strong_count(cluster) == 1).await;
    assert!(cluster.nodes[3].is_primary());
}

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn a_map_that_loads_in_a_failover_has_all_keys() -> Result<()> {
    let (client, cluster) = failing_over().await?;
    assert_eq!(client.map("b").await?.len(), KEYS);
    assert_failed_over(&cluster).await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn an_export_to_a_file_begins_again_after_a_failover() -> Result<()> {
    let (client, cluster) = failing_over().await?;
    let path = format!("{}/failover-{}.ponos", env!("CARGO_TARGET_TMPDIR"), std::process::id());
    let has_no_name_yet = |_| assert!(!std::fs::exists(&path).unwrap());
    client.scope("b").export_file(path.as_ref(), &has_no_name_yet).await?;
    let file = std::fs::read(&path).unwrap();
    std::fs::remove_file(&path).unwrap();
    client.scope("c").import(&mut &file[..], ImportOptions::default()).await?;
    assert_eq!(client.scope("c").map("b").await?.len(), KEYS);
    assert_failed_over(&cluster).await;
    Ok(())
}

/// Behind a proxy, a change of the server shows only in the count.
#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_scan_that_skips_keys_fails_and_leaves_a_map_stale() -> Result<()> {
    static SKIPS: AtomicBool = AtomicBool::new(true);
    let server = RedisServer::start();
    let port = relay(server.port(), |words| {
        if words[0] == b"HSCAN" && words[2] == b"0" && SKIPS.load(Ordering::Relaxed) {
            words[2] = b"1".to_vec(); // the second half of the table
        }
    });
    let url = format!("redis://127.0.0.1:{port}?timeout=60s");
    let reader = Ponos::open(&url).await?;
    let copy = reader.scope("copy").map("b").await?;
    fill(&server.url()).await?;
    let client = Ponos::open(&url).await?;
    for error in [
        client.map("b").await.unwrap_err(),
        search(&client).await.unwrap_err(),
        client.scope("b").export(&mut Vec::new()).await.unwrap_err(),
    ] {
        assert!(
            error.kind() == ErrorKind::Unavailable && error.message().contains("server's count"),
            "{error}"
        );
    }
    server.run("COPY ponos:{b}:m:b:h ponos:{copy}:m:b:h");
    eventually("stale", || matches!(copy.status(), Status::Stale { .. })).await;
    assert_eq!(copy.len(), 0);
    SKIPS.store(false, Ordering::Relaxed);
    eventually("live", || copy.status() == Status::Live).await;
    assert_eq!([copy.len(), search(&client).await?], [KEYS; 2]);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_search_fails_if_its_object_is_flushed_meanwhile() -> Result<()> {
    let server = Arc::new(RedisServer::start());
    fill(&server.url()).await?;
    let flushed = Arc::downgrade(&server); // the relay outlives the test
    let port = relay(server.port(), move |words| {
        if words[0] == b"HSCAN" && words[2] != b"0" {
            flushed.upgrade().unwrap().run("FLUSHALL");
        }
    });
    let client = Ponos::open(&format!("redis://127.0.0.1:{port}")).await?;
    let pool = client.pool("p").await?;
    tokio::try_join!(pool.enqueue("k", ""), pool.enqueue("k", ""))?;
    let mut filter = ponos::pool::TaskFilter::default();
    filter.cursor = pool.find(&filter, 1).await?.cursor;
    for error in [search(&client).await.unwrap_err(), pool.find(&filter, 1).await.unwrap_err()] {
        assert!(error.message().contains("was deleted"), "{error}");
    }
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn without_info_a_listing_survives_a_pass_that_skips_keys() -> Result<()> {
    static SKIPS: AtomicBool = AtomicBool::new(false);
    let server = RedisServer::start();
    server.run("ACL SETUSER default -info");
    let port = relay(server.port(), |words| {
        if words[0] == b"SCAN" && SKIPS.swap(false, Ordering::Relaxed) {
            words[1] = b"1".to_vec();
        }
    });
    let client = Ponos::open(&format!("redis://127.0.0.1:{port}")).await?;
    for name in 0..30 {
        client.map(&name.to_string()).await?.set("k", "").await?;
    }
    SKIPS.store(true, Ordering::Relaxed);
    assert_eq!(client.objects().await?.objects.len(), 30);
    Ok(())
}

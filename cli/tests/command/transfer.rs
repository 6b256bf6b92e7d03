//! Copying a scope between servers.

use std::io::{self, Write};
use std::process::Stdio;
use std::time::Duration;

use ponos::pool::{BatchOptions, Handlers, Job};
use ponos::stream::PublishOptions;
use ponos::{ErrorKind, ImportOptions, Ponos, Result, SetOptions};
use ponos_test_support::{Cluster, RedisServer, STEADY, saved_forms, soon, until};

use crate::data::{READER, as_reader};
use crate::support::{Folder, Site, column, command, run, run_with};

const HOUR: Duration = Duration::from_secs(3_600);

/// Fills the scope "shop" with several pages of each type of key; returns the id of a task.
pub(crate) async fn fill(url: &str) -> Result<String> {
    let client = Ponos::open(url).await?;
    let shop = client.scope("shop");
    let (prices, orders, mails) =
        (shop.map("prices").await?, shop.stream("orders").await?, shop.pool("mails").await?);
    (0..1_000).fold(prices.txn(), |txn, number| txn.set(&number.to_string(), vec![0xff; 9])).commit().await?;
    prices.set_with("offer", "1", SetOptions::default().ttl(HOUR)).await?;
    let sink = orders.sink("billing").await?;
    for number in 1..=50 {
        orders.publish_with("paid", "x", PublishOptions::default().dedup_id(&number.to_string())).await?;
    }
    orders.publish_with("paid", "later", PublishOptions::default().delay(HOUR)).await?;
    sink.next().await.unwrap()?.event().unwrap().ack().await?;
    mails.enqueue_many("other", vec!["x"; 1_000], BatchOptions::default()).await?;
    let id = mails.enqueue("send", "ann").await?.id();
    client.close().await;
    Ok(id)
}

pub(crate) fn export(url: &str, scope: &str) -> Vec<u8> {
    let output = command(url, &format!("export {scope} -")).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    output.stdout
}

/// Returns the error, which is empty after a success.
fn import(url: &str, arguments: &str, file: &[u8]) -> String {
    run_with(url, &format!("import {arguments} -"), file).err
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn a_copy_has_the_same_data_and_a_bad_file_leaves_nothing() -> Result<()> {
    let [source, target] = [(); 2].map(|()| RedisServer::with(&["--enable-debug-command", "yes"]));
    fill(&source.url()).await?;
    let file = export(&source.url(), "shop");
    let mut bent = file.clone();
    *bent.last_mut().unwrap() ^= 1;
    let with_crlf = file.split(|byte| *byte == b'\n').collect::<Vec<_>>().join(&b"\r\n"[..]);
    let as_utf16: Vec<u8> = [0xff, 0xfe].into_iter().chain(file.iter().flat_map(|byte| [*byte, 0])).collect();
    for (bad, said) in [
        (&file[..file.len() / 2], "truncated"),
        (&bent, "damaged"),
        (b"REDIS0011", "not an export"),
        (b"", "empty"),
        (b"ponos export 3\n", "upgrade"),
        (&file.repeat(2), "second export"),
        (&[&file, &b"\n"[..]].concat(), "is damaged"),
        (&["\u{feff}".as_bytes(), &file].concat(), "handled as text"),
        (&with_crlf, "handled as text"),
        (&as_utf16, "handled as text"),
        (String::from_utf8_lossy(&file).as_bytes(), "damaged"),
    ] {
        assert!(import(&target.url(), "shop", bad).contains(said), "{said}");
        assert_eq!(target.run("DBSIZE").trim(), ":0");
    }
    let path = format!("{}/shop-{}.ponos", std::env::temp_dir().display(), std::process::id());
    let codes = [
        (&source, "export shpo"),
        (&source, "export shop"),
        (&source, "export shop"),
        (&target, "import shop"),
        (&target, "import shop"),
    ]
    .map(|(server, line)| run(&server.url(), &format!("{line} '{path}'")).code);
    std::fs::remove_file(path).unwrap();
    assert_eq!(codes, [3, 0, 1, 0, 1], "neither a file nor a scope is overwritten");
    // Only the runs in the heads differ, so that the copy begins new generations.
    let end_runs = r"
        redis.call('HSET', 'ponos:{shop}:m:prices:h', '\255\0\0\0\0run', '1')
        local head = redis.call('HGET', 'ponos:{shop}:s:orders:i', '')
        redis.call('HSET', 'ponos:{shop}:s:orders:i', '', head:sub(1, 72) .. struct.pack('>I8', 1) .. head:sub(81))";
    let _ = source.command(&["EVAL", end_runs, "0"]);
    // Alarms belong to no scope: an import sets its own.
    for server in [&source, &target] {
        assert_eq!(server.run("DEL ponos:alarms{all}").trim(), ":1");
    }
    assert_eq!(target.run("DEBUG DIGEST"), source.run("DEBUG DIGEST"));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_scope_moves_to_a_cluster_and_another_prefix_and_its_work_goes_on() -> Result<()> {
    let (server, mut cluster) = (RedisServer::start(), Cluster::start(0, STEADY));
    let task = fill(&server.url()).await?;
    let file = export(&server.url(), "shop");
    cluster.nodes.iter().for_each(|node| drop(node.run(READER)));
    // One for each primary.
    for scope in ["a", "b", "c"] {
        assert_eq!(import(&cluster.url(), scope, &file), "");
    }
    let listed = serde_json::from_str(&run(&as_reader(&cluster.url()), "ls --type pool --json").out).unwrap();
    assert_eq!(column(&listed, "scope"), ["a", "b", "c"]);
    assert!(run(&as_reader(&cluster.url()), "map set prices k v --scope b").err.contains("can only read"));

    let url = format!("redis://{}/3?prefix=p[o]*", server.address());
    assert_eq!(import(&url, "b", &export(&as_reader(&cluster.url()), "b")), "");
    for (url, objects) in [(url, 3), (cluster.url(), 9)] {
        let client = Ponos::open(&url).await?;
        assert_eq!(client.objects().await?.objects.len(), objects);
        let shop = client.scope("b");
        assert!(shop.map("prices").await?.entry("offer").unwrap().expires.is_some());
        let sink = shop.stream("orders").await?.sink("billing").await?;
        assert_eq!(soon("an event", sink.next()).await.unwrap()?.event().unwrap().id().seq, 2);
        let mails = shop.pool("mails").await?;
        let _worker =
            mails.work(Handlers::new().on("send", |_: Job| async { Ok::<_, String>("sent") })).await?;
        assert_eq!(soon("the task", mails.task(&task)?.result()).await?, "sent");
        client.close().await;
    }

    cluster.nodes[2].kill();
    let (listed, metrics) =
        (run(&cluster.url(), "ls --type pool --json"), run(&cluster.url(), "metrics").out);
    assert_eq!(column(&serde_json::from_str(&listed.out).unwrap(), "scope").len(), 2);
    assert!(listed.err.contains(&format!("{} does not answer", cluster.nodes[2].address())), "{listed:?}");
    assert!(metrics.contains("ponos_shards_unreachable 1") && metrics.contains("ponos_tasks{"), "{metrics}");
    Ok(())
}

/// A file whose first use has commands change the server.
pub(crate) struct Disturbing<'a, F>(pub(crate) F, pub(crate) &'a Site, pub(crate) Vec<&'a str>);

impl<F: Write> Write for Disturbing<'_, F> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.2.drain(..).for_each(|line| drop(self.1.ok(line)));
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn changes_during_an_export_are_reported_and_need_force() -> Result<()> {
    let site = Site::start().await;
    fill(&site.server.url()).await?;
    let (shop, mut file) = (site.client.scope("shop"), Vec::new());
    for (line, name) in [
        ("map set prices 1 2", "prices"),
        ("stream publish orders t x", "orders"),
        ("group pause orders billing", "orders"),
        ("enqueue mails send x", "mails"),
    ] {
        file.clear();
        let done = shop.export(&mut Disturbing(&mut file, &site, vec![line])).await?;
        assert_eq!(done.changed.iter().map(|object| &object.name).collect::<Vec<_>>(), [name], "{line}");
    }
    let refused = shop.import(&mut &file[..], ImportOptions::default()).await;
    assert_eq!(refused.unwrap_err().kind(), ErrorKind::Conflict);
    // A restore in place: destroyed objects leave empty logs.
    assert!(
        shop.destroy_map("prices").await?
            && shop.destroy_stream("orders").await?
            && shop.destroy_pool("mails").await?
    );
    assert!(import(&site.server.url(), "shop", &file).contains("\"mails\" changed during the export"));
    assert_eq!(import(&site.server.url(), "--force shop", &file), "");
    assert_eq!(shop.stream("orders").await?.publish("t", "x").await?.seq, 52);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn all_scopes_are_copied_and_both_sides_count_the_same() -> Result<()> {
    let source = Site::start().await;
    let target = Site::start().await;
    fill(&source.server.url()).await?;
    let odd = source.client.stream_with("../Shop", ponos::StreamOptions::default().max_len(10)).await?;
    odd.publish_batch(vec![ponos::stream::Message::new("t", ""); 15]).await?;
    odd.remove(odd.publish("t", "").await?).await?;
    let folder = Folder::new("all");
    let all = format!("--all '{}'", folder.path("backup"));
    let exported = source.json(&format!("export {all}"));
    assert_eq!([&exported["keys"], &exported["events"], &exported["tasks"]], [1_001, 51 + 9, 1_001]);
    source.fails(&format!("export {all}"), 1, "is not empty");
    let index = folder.path("backup/scopes.json");
    for (form, bytes) in saved_forms(&std::fs::read_to_string(&index).unwrap()) {
        target.server.run("FLUSHALL");
        std::fs::write(&index, bytes).unwrap();
        assert_eq!(target.json(&format!("import {all}")), exported, "{form}");
    }
    target.client.destroy_stream("../Shop").await?;
    target.fails(&format!("import {all}"), 1, "\"shop\" is left out");
    assert_eq!(target.client.objects().await?.objects.len(), 4);
    std::fs::remove_file(index).unwrap();
    target.fails(&format!("import {all}"), 2, "no complete export");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn an_import_removes_what_a_killed_one_has_left() -> Result<()> {
    let server = RedisServer::start();
    fill(&server.url()).await?;
    let file = export(&server.url(), "shop");
    let has_staging_keys = || server.run("KEYS *import*") != "*0\r\n";
    let mut killed = command(&server.url(), "import copy -").stdin(Stdio::piped()).spawn().unwrap();
    killed.stdin.as_mut().unwrap().write_all(&file[..file.len() / 2]).unwrap();
    let staged = until("staging keys", async || Result::<_>::Ok(has_staging_keys())).await;
    killed.kill().unwrap();
    killed.wait().unwrap();
    assert_eq!(import(&server.url(), "copy", &file), "");
    assert!(!has_staging_keys());
    staged
}

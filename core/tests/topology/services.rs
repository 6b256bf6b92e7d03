//! The limits of managed services, imitated by a relay.

use std::sync::atomic::{AtomicUsize, Ordering};

use futures_util::future::try_join_all;
use ponos::stream::{Message, PublishOptions};
use ponos::{Bytes, ErrorKind, ImportOptions, Ponos, Result, StepBuilder};
use ponos_test_support::{RedisServer, Words, free_port, relay, soon};

use super::{eventually, refused};

/// A cluster of one shard behind a relay, and its URL.
async fn behind_proxy(hook: impl Fn(&mut Words) + Send + Sync + 'static) -> (RedisServer, String) {
    let node = RedisServer::with(&["--cluster-enabled", "yes", "--cluster-port", &free_port().to_string()]);
    node.run("CLUSTER ADDSLOTSRANGE 0 16383");
    eventually("the cluster", || node.run("CLUSTER INFO").contains("state:ok")).await;
    let port = relay(node.port(), move |words| {
        if words[0].starts_with(b"EVAL") && words[2] == b"0" {
            words[2] = b"-1".to_vec(); // a script needs a key
        }
        hook(words);
    });
    let url = format!(
        "{}?timeout=60s&max_value=4194304&address_map={}=127.0.0.1:{port}",
        node.url(),
        node.address()
    );
    (node, url)
}

fn replace_in_scripts(words: &mut Words, old: &str, new: &str) {
    if words[0] == b"EVAL" {
        words[1] = String::from_utf8_lossy(&words[1]).replace(old, new).into();
    }
}

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn no_command_has_4000_arguments_and_no_script_needs_the_time() -> Result<()> {
    static MOST: AtomicUsize = AtomicUsize::new(0);
    let (_node, url) = behind_proxy(|words| {
        MOST.fetch_max(words.len() - 1, Ordering::Relaxed);
        replace_in_scripts(words, "'TIME'", "'SAVE'");
    })
    .await;
    let client = Ponos::open(&url).await?;
    let shop = client.scope("shop");

    let map = shop.map("m").await?;
    let keys = |batch| (0..1_000).map(move |key| format!("{batch}-{key}"));
    try_join_all((0..5).map(|batch| keys(batch).fold(map.txn(), |txn, key| txn.set(&key, "\r\n")).commit()))
        .await?;
    for _ in 0..50 {
        try_join_all((0..90).map(|_| map.list_append("long", vec![Bytes::from(vec![7; 520])]))).await?;
    }
    assert_eq!(map.get_latest("long").await?.unwrap().items().unwrap().len(), 4_500);
    assert_eq!(map.get_latest("4-999").await?.unwrap().value, "\r\n");

    let orders = shop.stream("orders").await?;
    let sink = orders.sink("g").await?;
    let batch = |number| {
        keys(number)
            .map(|key| Message {
                options: PublishOptions::default().dedup_id(&key),
                ..Message::new("t", "x")
            })
            .collect::<Vec<_>>()
    };
    try_join_all((0..5).map(async |number| orders.publish_batch(batch(number)).await)).await?;
    soon("an event", sink.next()).await.unwrap()?.event().unwrap().ack().await?;
    sink.close().await?;

    // More keys than one command may have, in the step and in the import.
    let mut step = StepBuilder::new();
    for name in keys(0).take(700) {
        step = step.publish(&shop.stream(&name).await?, [Message::new("t", "x")]);
    }
    step.commit().await?;
    let mut file = Vec::new();
    shop.export(&mut file).await?;
    let copy = client.scope("copy").import(&mut &file[..], ImportOptions::default()).await?;
    assert_eq!((copy.keys, copy.events), (5_001, 5_700));
    assert_eq!(client.objects().await?.objects.len(), 2 * 702);
    assert!((3_990..4_000).contains(&MOST.load(Ordering::Relaxed)), "{MOST:?}");
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_server_whose_scripts_lack_something_is_refused_at_open() {
    let server = RedisServer::start();
    for (old, new) in [("#!lua", "#?lua"), ("struct.", "absent.")] {
        let lacking = move |words: &mut Words| replace_in_scripts(words, old, new);
        let (_node, cluster) = behind_proxy(lacking).await;
        for url in [format!("redis://127.0.0.1:{}", relay(server.port(), lacking)), cluster] {
            let said = refused(&url, ErrorKind::Invalid).await;
            assert!(said.contains("cannot run the scripts"), "{said}");
        }
    }
}

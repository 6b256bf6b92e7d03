//! Getting data out of a server that takes no writes, or of a cluster without one of its shards.

use ponos::pool::TaskState;
use ponos::stream::{ReaderOptions, Start};
use ponos::{Ponos, Result};
use ponos_test_support::{Cluster, RedisServer, STEADY, soon, until};

use crate::data::{READER, as_reader};
use crate::support::{Folder, run};
use crate::transfer::{export, fill};

/// Reads work, `check` says `finding`, and writes fail with `cause` until `repair` is run.
async fn is_readable(server: &RedisServer, finding: &str, cause: &str, repair: &str) -> Result<()> {
    server.run(READER);
    for url in [server.url(), format!("{}?confirm=replica", server.url()), as_reader(&server.url())] {
        let checked = run(&url, "check");
        assert!(checked.code == 1 && checked.out.contains(finding), "{url}: {checked:?}");
        for line in ["ls", "map get prices 7", "tasks mails", "metrics"] {
            assert_eq!(run(&url, line).code, 0, "{url}: {line}");
        }
        export(&url, "shop");
    }
    let shop = Ponos::open(&server.url()).await?.scope("shop");
    let (prices, orders, mails) =
        tokio::try_join!(shop.map("prices"), shop.stream("orders"), shop.pool("mails"))?;
    assert_eq!(prices.len(), 1_001);
    let mut reader = orders.reader_with(ReaderOptions::default().from(Start::Time(1))).await?;
    assert_eq!(soon("an event", reader.next()).await.unwrap()?.event().unwrap().id().seq, 1);
    assert_eq!(orders.info().await?.unwrap().groups.len(), 1);
    assert_eq!(mails.tasks(TaskState::Queued, 5).await?.len(), 5);
    let writes = async || {
        [
            prices.set("k", "").await.err(),
            orders.publish("t", "").await.err(),
            mails.enqueue("k", "").await.err(),
        ]
    };
    for error in writes().await.map(Option::unwrap) {
        assert!(error.message().contains(cause) && !error.maybe_applied(), "{error}");
    }
    server.run(repair);
    assert!(writes().await.iter().all(Option::is_none));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn after_a_failed_save() -> Result<()> {
    let disk = Folder::new("disk");
    let server = RedisServer::with(&["--dir", &disk.path(""), "--save", "3600 1"]);
    fill(&server.url()).await?;
    drop(disk);
    server.run("BGSAVE");
    until("the failure", async || {
        Result::<_>::Ok(server.run("INFO persistence").contains("bgsave_status:err"))
    })
    .await?;
    is_readable(&server, "cannot save", "cannot save", "CONFIG SET stop-writes-on-bgsave-error no").await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn below_min_replicas_to_write() -> Result<()> {
    let server = RedisServer::start();
    fill(&server.url()).await?;
    server.run("CONFIG SET min-replicas-to-write 1");
    is_readable(&server, "min-replicas-to-write", "lacks replicas", "CONFIG SET min-replicas-to-write 0")
        .await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn out_of_memory() -> Result<()> {
    let server = RedisServer::start();
    fill(&server.url()).await?;
    server.run("CONFIG SET maxmemory 1");
    is_readable(&server, "raise maxmemory", "is full", "CONFIG SET maxmemory 0").await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it kills a process"]
async fn while_a_shard_is_down_it_is_named_and_the_others_are_exported() -> Result<()> {
    let mut cluster = Cluster::start(0, STEADY);
    let client = Ponos::open(&cluster.url()).await?;
    for scope in ["a", "b", "c"] {
        client.map(scope).await?.set("k", "").await?;
        client.scope(scope).pool("f").await?;
    }
    cluster.nodes[2].kill();
    for (command, said) in [
        ("ls", "incomplete"),
        ("ls --scope a", "may have the scope"),
        ("cancel f --all --yes", "may have the pool"),
    ] {
        let refused = run(&cluster.url(), command);
        assert!(refused.code == 4 && refused.err.contains(said), "{refused:?}");
    }
    let shard = cluster.nodes[2].address();
    let checked = run(&cluster.url(), "check");
    assert!(
        checked.out.lines().any(|line| line.contains(&shard) && line.contains("does not answer")),
        "{checked:?}"
    );
    let folder = Folder::new("shard");
    let exported = run(&cluster.url(), &format!("export --all '{}'", folder.path("")));
    assert!(exported.code == 1 && exported.err.contains(&shard), "{exported:?}");
    let target = RedisServer::start();
    let import = format!("import --all '{}'", folder.path(""));
    assert!(run(&target.url(), &import).err.contains("--force"));
    assert!(run(&target.url(), &format!("{import} --force")).out.contains("2 keys"));
    Ok(())
}

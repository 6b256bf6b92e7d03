//! Proxies deliver a write after the client has repeated it on a new connection.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

use ponos::{ImportOptions, Ponos, Result};
use ponos_test_support::{Proxy, RedisServer};

use crate::topology::eventually;

/// A text that only the write under test has.
const MARK: &str = "late mark";

fn rights_in_the_manual() -> &'static str {
    let page = include_str!("../../../docs/connecting.md");
    let (_, rest) = page.split_once("An ACL user needs `").unwrap();
    rest.split('`').next().unwrap()
}

/// A server whose user may run neither `CLIENT` nor `INFO`, and a client of it.
struct Site {
    server: RedisServer,
    front: Proxy,
    /// The proxy behind `front` that the client uses now.
    path: Proxy,
    client: Ponos,
}

impl Site {
    async fn start(more_rights: &str) -> Result<Self> {
        let server = RedisServer::start();
        server.run(&format!("ACL SETUSER app on >pw {} -client -info {more_rights}", rights_in_the_manual()));
        let path = Proxy::start(server.port()).await;
        let front = Proxy::start(path.port()).await;
        let client = Ponos::open(&format!("redis://app:pw@{}?timeout=60s", front.address())).await?;
        Ok(Self { server, front, path, client })
    }

    /// Lets `write` lose so many connections, each with an attempt in it. Returns the proxies that hold the attempts.
    async fn hold_attempts<T>(
        &self,
        count: usize,
        write: impl Future<Output = Result<T>>,
    ) -> Result<Vec<Proxy>> {
        let mut later_paths = Vec::new();
        for _ in 1..count {
            later_paths.push(Proxy::start(self.server.port()).await);
        }
        let paths: Vec<_> = [&self.path].into_iter().chain(&later_paths).collect();
        paths.iter().for_each(|path| path.freeze_before(MARK.as_bytes()));
        let reconnect = async {
            for (index, path) in paths.iter().enumerate() {
                eventually("the proxy holds the write", || path.is_frozen()).await;
                self.front
                    .point_at(paths.get(index + 1).map_or_else(|| self.server.port(), |next| next.port()));
                self.front.cut();
            }
        };
        let (written, ()) = tokio::join!(write, reconnect);
        written.map(|_| later_paths)
    }

    /// Lets the server have the attempts, and waits until it has refused as many.
    async fn deliver(&self, later_paths: &[Proxy]) {
        later_paths.iter().chain([&self.path]).for_each(Proxy::thaw);
        let connections = || self.server.command(&["CLIENT", "LIST"]).matches("user=app").count();
        eventually("only the new connections are left", || connections() == 2).await;
        let refusals = format!("errorstat_PONOSLATE:count={}\r", later_paths.len() + 1);
        let stats = self.server.command(&["INFO", "errorstats"]);
        assert!(stats.contains(&refusals), "{stats}");
    }
}

async fn count_through_late_proxies(more_rights: &str, lost_connections: usize) -> Result<i64> {
    let site = Site::start(more_rights).await?;
    let map = site.client.map("account").await?;
    map.incr("the script is loaded", 0).await?;
    let held = site.hold_attempts(lost_connections, map.incr(MARK, 100)).await?;
    site.deliver(&held).await;
    Ok(map.incr(MARK, 0).await?.value)
}

#[tokio::test]
async fn it_is_applied_once_however_many_connections_are_lost() -> Result<()> {
    for lost_connections in [1, 3] {
        assert_eq!(count_through_late_proxies("", lost_connections).await?, 100);
    }
    Ok(())
}

#[tokio::test]
async fn the_rights_for_the_keys_of_one_object_are_enough() -> Result<()> {
    assert_eq!(count_through_late_proxies("resetkeys ~ponos:{account}:m:account:*", 1).await?, 100);
    Ok(())
}

#[tokio::test]
async fn an_event_is_published_once() -> Result<()> {
    let site = Site::start("").await?;
    let stream = site.client.stream("orders").await?;
    stream.publish("first", "the script is loaded").await?;
    let held = site.hold_attempts(2, stream.publish("paid", MARK)).await?;
    site.deliver(&held).await;
    assert_eq!(stream.info().await?.unwrap().len, 2);
    Ok(())
}

#[tokio::test]
async fn a_late_enqueue_does_not_bring_a_deleted_task_back() -> Result<()> {
    let site = Site::start("").await?;
    let pool = site.client.pool("mails").await?;
    pool.enqueue("the script is loaded", "").await?;
    let enqueue_and_delete = async {
        let task = pool.enqueue("mail", MARK).await?;
        task.cancel().await?;
        task.delete().await
    };
    let held = site.hold_attempts(2, enqueue_and_delete).await?;
    site.deliver(&held).await;
    Ok(())
}

#[tokio::test]
async fn a_fence_expires_and_is_not_exported() -> Result<()> {
    let site = Site::start("").await?;
    let map = site.client.map("account").await?;
    map.incr("the script is loaded", 0).await?;
    assert_eq!(site.server.command(&["KEYS", "*fence*"]), "*0\r\n");
    site.hold_attempts(1, map.incr(MARK, 100)).await?;

    let keys = site.server.command(&["KEYS", "*fence*"]);
    let fence = keys.lines().find(|line| line.contains("fence")).unwrap();
    let seconds: u64 = site.server.command(&["TTL", fence]).trim_matches([':', '\r', '\n']).parse().unwrap();
    assert!((80_000..=86_400).contains(&seconds), "{seconds}");
    let mut file = Vec::new();
    site.client.scope("account").export(&mut file).await?;
    let copy = Ponos::open("memory://").await?;
    copy.scope("account").import(&mut &file[..], ImportOptions::default()).await?;
    assert_eq!(copy.map("account").await?.get(MARK), Some("100".into()));
    Ok(())
}

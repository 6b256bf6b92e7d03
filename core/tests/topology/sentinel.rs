//! Sentinels: following their switch, their logins, and the addresses that they announce.

use ponos::{ClientStatus, ErrorKind, OpenOptions, Ponos, Result};
use ponos_test_support::{Authority, Log, RedisServer, STEADY, Sentinels, free_address, free_port, until};

use super::{eventually, refused, warnings};

fn monitoring(port: u16, more: &str) -> RedisServer {
    RedisServer::sentinel(&format!("sentinel monitor main 127.0.0.1 {port} 2\n{more}\n"))
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_reader_leaves_a_primary_that_still_takes_writes_though_its_only_sentinel_is_gone() -> Result<()> {
    let (log, mut group) = (Log::capture(), Sentinels::start(STEADY));
    let reader = Ponos::open(&format!("redis+sentinel://{}/main/2", group.sentinels[0].address())).await?;
    assert_eq!(warnings(&log, &[]), 0, "a healthy program prints nothing");
    let map = reader.map("m").await?;
    group.sentinels[0].kill();
    group.servers[0].run("ACL SETUSER default -slaveof -replicaof -client|kill"); // sentinels cannot demote it
    group.fail_over();
    group.wait_for_successor(0);
    // Not through the sentinels: one of them may still name the old primary, and answer first.
    let writer = Ponos::open(&format!("redis://{}/2", group.servers[1].address())).await?;
    writer.map("m").await?.set("k", "after").await?;
    eventually("the new value", || map.get("k").is_some()).await;
    assert!(group.servers[0].is_primary() && group.servers[0].run("PUBSUB CHANNELS ponos*") == "*0\r\n");
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn the_highest_epoch_counts_and_the_client_outlives_its_sentinels() -> Result<()> {
    let (old, new) = (RedisServer::start(), RedisServer::start());
    let sentinels = [monitoring(old.port(), ""), monitoring(new.port(), "sentinel config-epoch main 5")];
    let client =
        Ponos::open(&format!("redis+sentinel://{},{}/main", sentinels[0].address(), sentinels[1].address()))
            .await?;
    let map = client.map("m").await?;
    eventually("the new primary", || new.run("PUBSUB CHANNELS ponos*") != "*0\r\n").await;
    drop(sentinels);
    new.run("CLIENT KILL TYPE normal");
    map.set("k", "v").await?;
    // A first attempt on the killed connection leaves a fence beside the two keys of the map.
    let fences = new.run("KEYS *:fence-*").matches(":fence-").count();
    assert_eq!([old.run("DBSIZE"), new.run("DBSIZE")], [":0\r\n", &format!(":{}\r\n", 2 + fences)]);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn sentinels_may_have_no_password_the_same_or_their_own() -> Result<()> {
    let server = RedisServer::with(&["--requirepass", "data"]);
    for (config, own) in [("", None), ("requirepass data", None), ("requirepass o+w%41n", Some("o+w%41n"))] {
        let (sentinel, mut options) = (monitoring(server.port(), config), OpenOptions::default());
        options.sentinel_password = own.map(Into::into);
        Ponos::open_with(&format!("redis+sentinel://:data@{}/main", sentinel.address()), options)
            .await?
            .ping()
            .await?;
    }
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn the_error_has_the_cause_of_each_sentinel() {
    let sentinels = [monitoring(free_port(), "requirepass own"), monitoring(free_port(), "")];
    let (locked, other, absent) = (sentinels[0].address(), sentinels[1].address(), free_address());
    let said =
        refused(&format!("redis+sentinel://:canary@{locked},{other},{absent}/mian"), ErrorKind::Invalid)
            .await;
    let unknown = format!("{other} does not know the name in the url; it knows [\"main\"]");
    for wanted in [format!("{locked} refuses the login"), unknown, format!("{absent} does not answer")] {
        assert!(said.contains(&wanted) && !said.contains("canary"), "{said}");
    }
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn an_announced_address_is_mapped_and_checked_under_another_name() -> Result<()> {
    let authority = Authority::new("sentinel");
    authority.sign("server", &["localhost"]);
    let [ca, cert, key] = ["ca.pem", "server.pem", "server.key"].map(|file| authority.path(file));
    let tls =
        |port| format!("tls-port {port}\ntls-cert-file {cert}\ntls-key-file {key}\ntls-auth-clients no");
    let (private, public, of_sentinel) = (free_port(), free_port(), free_port());
    let server = RedisServer::start();
    server.run(&format!("CONFIG SET {}", tls(public).replace('\n', " ")));
    let _sentinel = monitoring(private, &tls(of_sentinel));
    let url = format!("rediss+sentinel://localhost:{of_sentinel}/main?ca={ca}");
    let said = refused(&format!("{url}&connect_timeout=2s"), ErrorKind::Unavailable).await;
    let announced = format!("localhost:{of_sentinel} has announced 127.0.0.1:{private}");
    assert!(said.contains(&announced) && said.contains("address_map"), "{said}");
    let url = format!("{url}&address_map=127.0.0.1:{private}=127.0.0.1:{public}");
    assert!(refused(&url, ErrorKind::Invalid).await.contains("tls_name"));
    Ponos::open(&format!("{url}&tls_name=localhost")).await?.ping().await.map(drop)
}

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn writes_wait_from_the_start_of_a_manual_failover_and_go_on_if_it_fails() -> Result<()> {
    let group = Sentinels::start(STEADY);
    let client = Ponos::open(&format!("{}?timeout=2s", group.url())).await?;
    let map = client.map("m").await?;
    group.servers[1].run("ACL SETUSER default -slaveof -replicaof"); // it cannot be promoted
    group.fail_over();
    let is_held =
        |error: ponos::Error| !error.maybe_applied() && error.message().contains("are replacing the primary");
    until("a write waits in vain", async || Result::<_>::Ok(map.set("k", "v").await.is_err_and(is_held)))
        .await?;
    until("writes go on", async || Ok(map.set("k", "v").await.is_ok())).await
}

#[tokio::test]
#[ignore = "make ci-long: it runs several servers"]
async fn a_client_that_its_sentinels_refuse_says_so_and_trusts_no_restarted_primary() -> Result<()> {
    let (log, mut server) = (
        Log::capture(),
        RedisServer::with(&["--user", "default", "on", ">old", ">new", "~*", "&*", "+@all"]),
    );
    let sentinel = monitoring(server.port(), "requirepass old");
    let client = Ponos::open(&format!("redis+sentinel://:old@{}/main", sentinel.address())).await?;
    let map = client.map("m").await?;
    let mut admin = std::net::TcpStream::connect(sentinel.address()).unwrap();
    let rotation = b"AUTH old\r\nACL SETUSER default resetpass >new\r\nCLIENT KILL TYPE pubsub\r\n";
    std::io::Write::write_all(&mut admin, rotation).unwrap();
    eventually("the refusal", || client.status() == ClientStatus::Refused).await;
    assert_eq!(warnings(&log, &["cannot follow a failover", "refuses the login"]), 1);
    server.restart();
    let error = map.get_latest("k").await.unwrap_err();
    assert!(
        error.message().contains("has restarted") && error.message().contains("refuses the login"),
        "{error}"
    );
    client.authenticate("default", "new").await?;
    eventually("live", || client.status() == ClientStatus::Live).await;
    Ok(())
}

//! Logins, and servers that cannot serve.

use std::time::Duration;

use ponos::{ClientStatus, ErrorKind, OpenOptions, Ponos, Result, Status};
use ponos_test_support::{Log, RedisServer, free_address, soon};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::{eventually, pair, refused, warnings};

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_password_beside_the_url_arrives_unchanged() -> Result<()> {
    let server = RedisServer::start();
    for password in ["cache/?Action=connect&Credential=KEY%2F2026", "x%ffy", " a+b\t#@ü"] {
        assert_eq!(
            server.command(&[
                "ACL",
                "SETUSER",
                "a%41",
                "reset",
                "on",
                "~*",
                "+@all",
                &format!(">{password}")
            ]),
            "+OK\r\n"
        );
        let mut options = OpenOptions::default();
        (options.user, options.password) = (Some("a%41".into()), Some(password.into()));
        Ponos::open_with(&server.url().replace("redis", "valkey"), options).await?.close().await;
    }
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_password_in_the_place_of_the_user_is_not_printed() {
    let (log, server) = (Log::capture(), RedisServer::with(&["--requirepass", "canary"]));
    let said = refused(&format!("redis://canary@{}", server.address()), ErrorKind::Invalid).await;
    assert!(said.contains(":password@host"), "{said}");
    let absent = refused(&format!("redis://canary:app@{}", free_address()), ErrorKind::Unavailable).await;
    assert!(!format!("{said} {absent} {:?}", log.lines()).contains("canary"));
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_token_is_renewed_when_only_the_subscriptions_are_refused() -> Result<()> {
    let server = RedisServer::start();
    server.run("ACL SETUSER app on >first ~* &* +@all");
    let client = Ponos::open(&format!("redis://app:first@{}", server.address())).await?;
    let map = client.map("m").await?;
    server.run("ACL SETUSER app resetpass >second");
    server.run("CLIENT KILL TYPE pubsub");
    eventually("the refusal", || client.status() == ClientStatus::Refused).await;
    client.authenticate("app", "second").await?;
    eventually("live", || map.status() == Status::Live).await;
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_right_that_is_taken_away_is_reported_as_not_applied() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let map = client.map("m").await?;
    server.run("ACL SETUSER default -hmget");
    let error = map.set("k", "v").await.unwrap_err();
    assert!(!error.maybe_applied() && error.message().contains("refuses this user"), "{error}");
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_request_ends_when_the_connection_for_its_reply_is_lost() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    let mut reader = stream.reader().await?;
    let ask = || soon("the end of a request", stream.request("t", "", Duration::from_secs(600)));
    let cut = async { (reader.next().await, server.run("CLIENT KILL TYPE pubsub")) };
    let error = tokio::join!(ask(), cut).0.unwrap_err();
    assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Unavailable, true), "{error}");
    let reply = async { stream.reply(&reader.next().await.unwrap()?.event().unwrap(), "answer").await };
    assert_eq!(tokio::try_join!(ask(), reply)?, ("answer".into(), true));
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn eviction_that_cannot_be_checked_is_logged_but_no_warning() -> Result<()> {
    let (log, server) = (Log::capture(), RedisServer::start());
    server.run("ACL SETUSER default -@dangerous");
    Ponos::open(&server.url()).await?;
    assert!(log.lines().iter().any(|line| line.contains("maxmemory-policy")));
    assert_eq!(warnings(&log, &[]), 0);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_server_of_another_kind_than_the_url_says_is_named() {
    let ((primary, replica), sentinel) = (pair(), RedisServer::sentinel(""));
    for (url, kind, wanted) in [
        (replica.url(), ErrorKind::Unavailable, "is a replica"),
        (sentinel.url(), ErrorKind::Invalid, "write redis+sentinel://"),
        (format!("redis+sentinel://{}/main", primary.address()), ErrorKind::Invalid, "is no sentinel"),
        (format!("{},{}", primary.url(), replica.address()), ErrorKind::Invalid, "not in a cluster"),
    ] {
        let said = refused(&url, kind).await;
        assert!(said.contains(wanted), "{said}");
    }
}

/// A URL of the server through a relay that replaces texts, in both directions, by others of the same length.
async fn disguised(server: &RedisServer, replacements: Vec<(String, &'static str)>) -> String {
    let (listener, address) = (tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap(), server.address());
    let url = format!("redis://{}", listener.local_addr().unwrap());
    tokio::spawn(async move {
        while let Ok((near, _)) = listener.accept().await {
            let (near, far) =
                (near.into_split(), tokio::net::TcpStream::connect(&address).await.unwrap().into_split());
            for (mut from, mut to) in [(near.0, far.1), (far.0, near.1)] {
                let (replacements, mut bytes) = (replacements.clone(), vec![0; 1 << 20]);
                tokio::spawn(async move {
                    while let Ok(read @ 1..) = from.read(&mut bytes).await {
                        for (old, new) in &replacements {
                            if let Some(at) =
                                bytes[..read].windows(old.len()).position(|text| text == old.as_bytes())
                            {
                                bytes[at..at + old.len()].copy_from_slice(new.as_bytes());
                            }
                        }
                        drop(to.write_all(&bytes[..read]).await);
                    }
                });
            }
        }
    });
    url
}

/// Redis 6 speaks RESP3, and cannot compile the first line of a script.
#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_server_that_is_too_old_is_told_by_its_version() {
    let server = RedisServer::start();
    let major = format!("\n{}", &server.run("HELLO").lines().nth(8).unwrap()[..2]);
    let url = disguised(&server, vec![(major, "\n6."), ("#!lua".into(), "#?lua")]).await;
    let said = refused(&url, ErrorKind::Invalid).await;
    assert!(said.contains("has version 6.") && said.contains("Redis 7.0"), "{said}");
}

#[tokio::test]
#[ignore = "make ci: it runs several servers"]
async fn a_proxy_that_hides_a_cluster_gets_no_call_over_two_slots() -> Result<()> {
    let bus = ponos_test_support::free_port().to_string();
    let node = RedisServer::with(&["--cluster-enabled", "yes", "--cluster-port", &bus]);
    assert!(refused(&node.url(), ErrorKind::Unavailable).await.contains("knows no slots"));
    node.run("CLUSTER ADDSLOTSRANGE 0 16383");
    eventually("the cluster", || node.run("CLUSTER INFO").contains("state:ok")).await;
    // A node that is alone does not know its own host, and is used as a cluster all the same.
    for url in [disguised(&node, vec![("\ncluster".into(), "\nproxied")]).await, node.url()] {
        let client = Ponos::open(&url).await?;
        let stream = client.stream("s").await?;
        let sink = stream.sink("g").await?;
        stream.publish("t", "").await?;
        soon("an event", sink.next()).await.unwrap()?.event().unwrap().ack().await?;
        client.close().await;
    }
    Ok(())
}

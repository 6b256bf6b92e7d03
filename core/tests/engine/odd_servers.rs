//! Servers that answer oddly: that are full, busy, too crowded, hang up, lack rights or commands, or come back as others.
//! Every answer has one consequence, and what can pass is waited for.
#![allow(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "tests have a clock of their own and may panic"
)]

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use ponos::stream::{Delivery, Item, PublishOptions, Sink, SinkOptions, Start};
use ponos::{ClientStatus, Error, ErrorKind, Event, Map, Ponos, Result, SetOptions, Status, Stream};
use ponos_test_support::{Proxy, RedisServer, soon, until};

async fn refused(url: &str) -> Error {
    soon("the end of open", Ponos::open(url)).await.expect_err("this must not open")
}

fn clients(server: &RedisServer) -> usize {
    server.command(&["CLIENT", "LIST"]).lines().filter(|line| line.starts_with("id=")).count() - 1
}

fn set(server: &RedisServer, name: &str, value: &str) {
    assert_eq!(server.command(&["CONFIG", "SET", name, value]), "+OK\r\n");
}

/// Waits until the group itself says that an event is with a consumer: that may have it a moment earlier.
async fn given(stream: &Stream) -> Result<()> {
    until("the group has given the event", async || Ok(stream.info().await?.unwrap().groups[0].pending == 1))
        .await
}

/// A map, a stream, and a sink that has the stream's first event.
async fn at_work(server: &RedisServer) -> Result<(Map, Stream, Sink, Delivery)> {
    let client = Ponos::open(&server.url()).await?;
    let (map, stream) = (client.map("m").await?, client.stream("s").await?);
    let sink = stream.sink("g").await?;
    stream.publish("t", "1").await?;
    let event = soon("an event", sink.next()).await.unwrap()?.event().unwrap();
    given(&stream).await?;
    Ok((map, stream, sink, event))
}

/// A server that greets everybody and hangs up is not asked thousands of times, nor after `open` has given up.
#[tokio::test]
async fn a_server_that_hangs_up_is_asked_ever_less_often() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    let greeted = Arc::new(AtomicUsize::new(0));
    let count = greeted.clone();
    std::thread::spawn(move || {
        for client in listener.incoming().flatten() {
            count.fetch_add(1, Ordering::SeqCst);
            greet(client);
        }
    });
    let error = refused(&format!("redis://127.0.0.1:{port}?connect_timeout=2s")).await;
    assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Unavailable, false), "{error}");
    let before = greeted.load(Ordering::SeqCst);
    assert!(before < 20, "{before} connections");
    tokio::time::sleep(Duration::from_millis(500)).await;
    assert_eq!(greeted.load(Ordering::SeqCst), before, "nothing is left of what failed to open");
}

/// Says yes to the first command and hangs up.
fn greet(mut client: TcpStream) {
    let mut command = [0; 4_096];
    if client.read(&mut command).is_ok_and(|read| read > 0) {
        drop(client.write_all(b"+OK\r\n"));
    }
}

/// A server that greets and then says nothing more keeps nobody for longer than `connect_timeout`.
#[tokio::test]
async fn opening_ends_though_the_server_falls_silent_after_the_greeting() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    std::thread::spawn(move || {
        let mut silent = Vec::new();
        for mut client in listener.incoming().flatten() {
            client.read(&mut [0; 4_096]).and_then(|_| client.write_all(b"+OK\r\n")).unwrap();
            silent.push(client);
        }
    });
    let error = refused(&format!("redis://127.0.0.1:{port}?connect_timeout=500ms")).await;
    assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Timeout, false), "{error}");
}

#[tokio::test]
async fn nothing_is_left_of_an_open_that_failed() {
    let server = RedisServer::with(&["--maxmemory", "100mb", "--maxmemory-policy", "allkeys-lru"]);
    for _ in 0..5 {
        assert_eq!(refused(&server.url()).await.kind(), ErrorKind::Invalid);
    }
    let none = async || Ok::<_, Error>(clients(&server) == 0);
    until("its connections are closed", none).await.unwrap();
}

#[tokio::test]
async fn a_crowded_server_is_asked_ever_less_often_until_there_is_room() -> Result<()> {
    let server = RedisServer::with(&["--maxclients", "4"]);
    let connect = || TcpStream::connect(("127.0.0.1", server.port())).unwrap();
    let crowd: Vec<_> = (0..4)
        .map(|_| {
            let mut client = connect();
            client.write_all(b"PING\r\n").unwrap();
            client.read_exact(&mut [0; 7]).unwrap();
            client
        })
        .collect();
    let error = refused(&format!("{}?connect_timeout=1500ms", server.url())).await;
    assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Unavailable, false), "{error}");
    let (url, opening) = (server.url(), Instant::now());
    let opened = tokio::spawn(async move { Ponos::open(&url).await });
    tokio::time::sleep(Duration::from_millis(300)).await;
    drop(crowd);
    soon("room", opened).await.unwrap()?;
    assert!(opening.elapsed() >= Duration::from_millis(300));
    let stats = server.command(&["INFO", "stats"]);
    let refused = stats.lines().find_map(|line| line.strip_prefix("rejected_connections:"));
    let refused: usize = refused.unwrap().trim().parse().unwrap();
    assert!((2..30).contains(&refused), "{refused} attempts in less than a second");
    Ok(())
}

/// "Not now" is said as such, and a sink that hears it goes on.
#[tokio::test]
async fn a_server_that_takes_no_writes_for_a_while_is_unavailable_and_nothing_ends() -> Result<()> {
    let server = RedisServer::start();
    let (map, stream, sink, event) = at_work(&server).await?;
    set(&server, "min-replicas-to-write", "1");
    for error in [map.set("k", "1").await.unwrap_err(), stream.publish("t", "2").await.unwrap_err()] {
        assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Unavailable, false), "{error}");
    }
    let acknowledging = tokio::spawn(async move { event.ack().await });
    tokio::time::sleep(Duration::from_millis(300)).await;
    set(&server, "min-replicas-to-write", "0");
    soon("the acknowledgement", acknowledging).await.unwrap()?;
    stream.publish("t", "3").await?;
    let event = soon("the next event", sink.next()).await.unwrap()?.event().unwrap();
    assert_eq!(event.payload(), "3");
    event.ack().await
}

/// What makes room works on a full server: removing, expiry, acknowledgements.
#[tokio::test]
async fn a_full_server_can_be_emptied() -> Result<()> {
    let server = RedisServer::start();
    let (map, stream, sink, event) = at_work(&server).await?;
    map.set("plain", "x").await?;
    map.set_with("short", "x", SetOptions::default().ttl(Duration::from_millis(200))).await?;
    set(&server, "maxmemory", "1mb");
    let full = map.set("more", "x").await.unwrap_err();
    assert_eq!((full.kind(), full.maybe_applied()), (ErrorKind::Limited, false), "{full}");
    assert_eq!(stream.publish("t", "2").await.unwrap_err().kind(), ErrorKind::Limited);
    assert!(map.delete("plain").await?.changed);
    event.ack().await?;
    let gone = async || Ok::<_, Error>(map.get_latest("short").await?.is_none() && map.is_empty());
    until("the other key expires", gone).await?;
    map.clear().await?;
    sink.close().await
}

/// Somebody's script runs for seconds: calls say so, and the connections stay.
#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn a_busy_server_is_waited_for_on_the_same_connections() -> Result<()> {
    let server = RedisServer::with(&["--busy-reply-threshold", "100"]);
    let client = Ponos::open(&server.url()).await?;
    let map = client.map("m").await?;
    map.set("k", "1").await?;
    let connections = || {
        let stats = server.command(&["INFO", "stats"]);
        let line = stats.lines().find_map(|line| line.strip_prefix("total_connections_received:"));
        line.unwrap().parse::<usize>().unwrap()
    };
    let before = connections();
    let mut block = TcpStream::connect(("127.0.0.1", server.port())).unwrap();
    block.write_all(b"EVAL \"while true do end\" 0\r\n").unwrap();
    let busy = async || Ok::<_, Error>(map.set("k", "2").await.is_err());
    until("it is busy", busy).await?;
    let error = map.set("k", "2").await.unwrap_err();
    assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Unavailable, false), "{error}");
    tokio::time::sleep(Duration::from_secs(6)).await; // longer than a silent connection is kept
    assert_eq!(server.command(&["SCRIPT", "KILL"]), "+OK\r\n");
    let works = async || Ok::<_, Error>(map.set("k", "3").await.is_ok());
    until("it works again", works).await?;
    // One for the script, and one for each command of this test.
    assert!(connections() - before <= 4, "{} connections were made", connections() - before);
    Ok(())
}

/// A right that is missing is named at open; nothing is written that could be half of something.
#[tokio::test]
async fn a_user_that_lacks_a_right_is_refused_before_anything_is_written() -> Result<()> {
    let server = RedisServer::start();
    let rules = ["ACL", "SETUSER", "some", "on", ">pw", "~ponos:*", "resetchannels", "+@all"];
    assert_eq!(server.command(&rules), "+OK\r\n");
    let client = Ponos::open(&format!("redis://some:pw@127.0.0.1:{}", server.port())).await?;
    for (right, denied) in [("&ponos:*", "PUBLISH"), ("-hset", "HSET"), ("-zadd", "ZADD")] {
        let map = client.map("m").await.map(drop);
        let stream = client.stream("s").await.map(drop);
        let error = if denied == "ZADD" { stream } else { map }.unwrap_err();
        assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Invalid, false), "{error}");
        assert!(error.message().contains(denied), "{error}");
        // It is granted, and the next one is taken away.
        let grant = ["ACL", "SETUSER", "some", "+@all", if right.starts_with('&') { right } else { "+@all" }];
        assert_eq!(server.command(&grant), "+OK\r\n");
        let next = if denied == "PUBLISH" { "-hset" } else { "-zadd" };
        assert_eq!(server.command(&["ACL", "SETUSER", "some", next]), "+OK\r\n");
    }
    assert_eq!(server.command(&["DBSIZE"]), ":0\r\n");
    Ok(())
}

/// Delayed events fall due while the user lacks a right for a moment: they come late, and once.
#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn a_right_that_is_taken_for_a_moment_neither_loses_nor_doubles_delayed_events() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&server.url()).await?;
    let stream = client.stream("s").await?;
    let mut reader = stream.reader().await?;
    for (right, in_all) in [("hset", 2), ("zrem", 4), ("xadd", 6), ("rpush", 8)] {
        let delayed = PublishOptions::default().delay(Duration::from_millis(300));
        stream.publish_with("t", right, delayed).await?;
        assert_eq!(server.command(&["ACL", "SETUSER", "default", &format!("-{right}")]), "+OK\r\n");
        tokio::time::sleep(Duration::from_millis(1_500)).await;
        assert_eq!(server.command(&["ACL", "SETUSER", "default", "+@all"]), "+OK\r\n");
        stream.publish("t", "behind it").await?;
        let mut seen = Vec::new();
        while seen.len() < 2 {
            let item = soon("an event", reader.next()).await.unwrap()?;
            seen.push(item.event().unwrap().payload());
        }
        seen.sort_unstable();
        assert_eq!(seen, ["behind it", right]);
        assert_eq!(stream.info().await?.unwrap().len, in_all);
    }
    Ok(())
}

#[tokio::test]
async fn a_server_without_a_command_is_refused_by_its_name() {
    for command in ["XADD", "XLEN", "PERSIST", "EVAL", "EVALSHA", "TIME", "HELLO"] {
        let server = RedisServer::with(&["--rename-command", command, ""]);
        let error = refused(&server.url()).await;
        assert_eq!(error.kind(), ErrorKind::Invalid, "{command}: {error}");
        let hint = if command == "HELLO" { ": use Redis 7.0 or newer, or Valkey" } else { "" };
        let says = format!("the server has no command {command}, which ponos needs{hint}");
        assert_eq!(error.message(), says);
    }
}

/// A URL names a user or none: nobody is taken for another.
#[tokio::test]
async fn a_user_without_a_password_is_that_user() -> Result<()> {
    let server = RedisServer::start();
    let nobody = ["ACL", "SETUSER", "open", "on", "nopass", "~ponos:*", "&ponos:*", "+@all"];
    assert_eq!(server.command(&nobody), "+OK\r\n");
    let url = |who: &str| format!("redis://{who}127.0.0.1:{}", server.port());
    let client = Ponos::open(&url("open@")).await?;
    let list = server.command(&["CLIENT", "LIST"]);
    assert_eq!(list.matches("user=open").count(), 2, "{list}");
    client.close().await;
    Ponos::open(&url(":@")).await?.close().await;
    assert_eq!(refused(&url("nobody@")).await.kind(), ErrorKind::Invalid);
    Ok(())
}

/// Passwords and tokens end while programs run.
#[tokio::test]
async fn a_password_is_replaced_under_a_client_that_lives() -> Result<()> {
    let server = RedisServer::start();
    let rules = ["ACL", "SETUSER", "app", "on", ">first", "~*", "&*", "+@all"];
    assert_eq!(server.command(&rules), "+OK\r\n");
    let client = Ponos::open(&format!("redis://app:first@127.0.0.1:{}", server.port())).await?;
    let map = client.map("m").await?;
    let mut events = map.watch("*");
    assert_eq!(server.command(&["ACL", "SETUSER", "app", "resetpass", ">second"]), "+OK\r\n");
    let wrong = client.authenticate("app", "first").await.expect_err("it is replaced");
    assert_eq!(wrong.kind(), ErrorKind::Invalid, "{wrong:?}");
    map.set("k", "as before").await?;
    client.authenticate("app", "second").await?;
    // Connections that are made from now on log in with the new one.
    assert_eq!(server.command(&["CLIENT", "KILL", "USER", "app"]), ":2\r\n");
    until("it is connected again", async || Ok(map.set("k", "v").await.is_ok())).await?;
    assert_eq!(events.next().await, Some(Event::Synced { revision: 0 }));
    assert!(matches!(events.next().await, Some(Event::Set { .. })), "it hears the map again");
    Ok(())
}

/// A program has no timer for that: it hears that its token has ended, and logs in with the next.
#[tokio::test]
async fn a_client_whose_token_has_ended_says_so_and_takes_the_next() -> Result<()> {
    let server = RedisServer::start();
    let token = |next: &'static str| ["ACL", "SETUSER", "app", "on", "resetpass", next, "~*", "&*", "+@all"];
    assert_eq!(server.command(&token(">first")), "+OK\r\n");
    let client = Ponos::open(&format!("redis://app:first@127.0.0.1:{}", server.port())).await?;
    let map = client.map("m").await?;
    assert_eq!(server.command(&token(">second")), "+OK\r\n");
    assert_eq!(server.command(&["CLIENT", "KILL", "USER", "app"]), ":2\r\n");
    let refused = async {
        let mut status = client.status();
        while status != ClientStatus::Refused {
            status = client.status_after(status).await;
        }
    };
    soon("the refusal", refused).await;
    let error = map.set("k", "v").await.expect_err("nobody is logged in");
    assert!(error.kind() == ErrorKind::Unavailable && !error.maybe_applied(), "{error:?}");
    let wrong = client.authenticate("app", "another").await.expect_err("it was never right");
    assert_eq!(wrong.kind(), ErrorKind::Invalid, "{wrong:?}");
    client.authenticate("app", "second").await?;
    assert_eq!(client.status(), ClientStatus::Live);
    map.set("k", "v").await?;
    Ok(())
}

/// Two databases of one server have the same names and nothing in common.
#[tokio::test]
async fn databases_do_not_hear_each_other() -> Result<()> {
    let server = RedisServer::start();
    let open = async |database: u8| Ponos::open(&format!("{}/{database}", server.url())).await;
    let (one, two) = (open(0).await?, open(1).await?);
    let (left, right) = (one.map("m").await?, two.map("m").await?);
    let (events, others) = (one.stream("s").await?, two.stream("s").await?);
    left.set("k", "left").await?;
    events.publish("t", "first").await?;
    let (mut watcher, mut reader) = (left.watch("*"), events.reader().await?);
    watcher.next().await;
    right.set("k", "right").await?;
    others.publish("t", "other").await?;
    assert!(right.destroy().await?.changed && others.destroy().await?);
    left.set("k", "again").await?;
    events.publish("t", "mine").await?;
    let told = soon("a change", watcher.next()).await;
    assert!(matches!(&told, Some(Event::Set { value, .. }) if value == "again"), "{told:?}");
    let item = soon("an event", reader.next()).await.unwrap()?;
    assert!(matches!(&item, Item::Event(event) if event.payload() == "mine"), "{item:?}");
    Ok(())
}

/// Hundreds of subscriptions are made again in one round trip, not one after the other.
#[tokio::test]
async fn many_maps_are_live_again_at_once() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let client = Ponos::open(&format!("{}?connect_timeout=1s", proxy.url())).await?;
    let mut maps: Vec<Map> = Vec::new();
    for number in 0..400 {
        maps.push(client.map(&format!("m{number}")).await?);
    }
    let subscribes = || server.calls()["subscribe"];
    let heard = || server.command(&["PUBSUB", "CHANNELS"]).lines().next().map(str::to_owned);
    let before = (subscribes(), heard());
    proxy.cut();
    until("none is live", async || Ok::<_, Error>(maps.iter().all(|map| map.status() != Status::Live)))
        .await?;
    until("all are live", async || Ok::<_, Error>(maps.iter().all(|map| map.status() == Status::Live)))
        .await?;
    assert_eq!((subscribes() - 1, heard()), before);
    Ok(())
}

/// A server that hangs does not fill the client's memory.
#[tokio::test]
#[ignore = "make ci-long: it stops a process"]
async fn only_so_many_calls_wait() -> Result<()> {
    let server = RedisServer::start();
    let client = Ponos::open(&format!("{}?timeout=2s", server.url())).await?;
    let map = client.map("m").await?;
    map.set("k", "1").await?;
    server.pause();
    let calls = (0..60_000).map(|number| {
        let map = map.clone();
        tokio::spawn(async move { map.set(&format!("k{}", number % 100), "x").await })
    });
    let mut limited = 0;
    for call in calls.collect::<Vec<_>>() {
        if let Err(error) = call.await.unwrap() {
            assert!(matches!(error.kind(), ErrorKind::Limited | ErrorKind::Timeout), "{error}");
            assert_eq!(error.maybe_applied(), error.kind() == ErrorKind::Timeout, "{error}");
            limited += usize::from(error.kind() == ErrorKind::Limited);
        }
    }
    server.resume();
    assert!((9_000..=11_000).contains(&limited), "{limited} were refused");
    until("there is room again", async || Ok::<_, Error>(map.set("k", "2").await.is_ok())).await
}

/// A sink whose opening is given up is no member of its group.
#[tokio::test]
async fn a_join_that_is_given_up_is_undone() -> Result<()> {
    let server = RedisServer::start();
    let proxy = Proxy::start(server.port()).await;
    let (near, far) = (Ponos::open(&server.url()).await?, Ponos::open(&proxy.url()).await?);
    let (stream, shaky) = (near.stream("s").await?, far.stream("s").await?);
    let first = SinkOptions::default().from(Start::First);
    shaky.sink_with("g", first.clone()).await?.close().await?; // the server knows the script
    for _ in 0..5 {
        proxy.freeze();
        let joining = shaky.sink_with("g", first.clone());
        assert!(tokio::time::timeout(Duration::from_millis(30), joining).await.is_err());
        proxy.thaw();
    }
    // The group has no consumer that would evict the others when their leases end.
    let is_empty = async || {
        let info = stream.info().await?.unwrap();
        let members = server.command(&["ZCOUNT", "ponos:{s}:p:1:s:g", "1000000000", "+inf"]);
        Ok::<_, Error>(info.groups[0].consumers == 0 && members == ":0\r\n")
    };
    shaky.info().await?; // the joins are there before this is
    until("none of them is a member", is_empty).await
}

/// A busy consumer keeps what it works on, and others get the rest.
#[tokio::test]
async fn events_that_a_program_does_not_get_to_go_to_others() -> Result<()> {
    let server = RedisServer::start();
    for url in ["memory://hoard".to_owned(), server.url()] {
        let client = Ponos::open(&url).await?;
        let stream = client.stream("s").await?;
        let (busy, idle) = (stream.sink("g").await?, stream.sink("g").await?);
        for number in 0..20 {
            stream.publish("t", number.to_string()).await?;
        }
        let first = soon("an event", busy.next()).await.unwrap()?.event().unwrap();
        let mut seen = vec![first.id().seq];
        while seen.len() < 20 {
            let event = soon("the events of the busy one", idle.next()).await.unwrap()?.event().unwrap();
            assert_eq!(event.count(), 1, "nobody has seen it");
            seen.push(event.id().seq);
            event.ack().await?;
        }
        first.ack().await?;
        seen.sort_unstable();
        assert_eq!(seen, (1..=20).collect::<Vec<u64>>(), "{url}");
    }
    Ok(())
}

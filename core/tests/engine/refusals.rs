//! What is refused at the first call, on every engine: the error says what is wrong, with the limit, and nothing is written.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

use ponos::StepBuilder;
use ponos::stream::{Message, SinkOptions, Start, WhenBehind};
use ponos::{Error, ErrorKind, MapOptions, Ponos, Result, StreamOptions};
use ponos_test_support::{RedisServer, soon};

/// Runs a test on every engine.
async fn everywhere(test: impl AsyncFn(Ponos) -> Result<()>) -> Result<()> {
    let server = RedisServer::start();
    for url in ["memory://refusals".to_owned(), server.url()] {
        test(Ponos::open(&url).await?).await?;
    }
    Ok(())
}

/// Checks that this was refused, and that the error says all of it.
fn invalid<T: std::fmt::Debug>(refused: Result<T>, says: &[&str]) {
    let error: Error = refused.unwrap_err();
    assert_eq!((error.kind(), error.maybe_applied()), (ErrorKind::Invalid, false), "{error}");
    for part in says {
        assert!(error.message().contains(part), "{part:?} is not in: {error}");
    }
}

/// One call has 8 MiB at most, whatever it is made of.
#[tokio::test]
async fn a_batch_a_transaction_and_a_step_say_how_much_they_may_carry() -> Result<()> {
    everywhere(async |client| {
        let scope = client.scope("large");
        let (map, stream) = (scope.map("m").await?, scope.stream("s").await?);
        let large = || vec![0_u8; 1 << 20];
        let batch = |number| (0..number).map(|_| Message::new("t", large())).collect::<Vec<_>>();
        let txn = |number| (0..number).fold(map.txn(), |txn, key| txn.set(&format!("k{key}"), large()));
        invalid(stream.publish_batch(batch(9)).await, &["8388608", "several parts"]);
        invalid(txn(9).commit().await, &["8388608", "several parts"]);
        let step = || StepBuilder::new().map(txn(5)).publish(&stream, batch(5));
        invalid(step().commit().await, &["8388608", "several parts"]);
        let many = (0..999).fold(map.txn(), |txn, key| txn.set(&format!("k{key}"), "x"));
        invalid(many.clone().set("a", "x").set("b", "x").commit().await, &["1001 parts", "1000"]);
        let small = || (0..2).map(|_| Message::new("t", "x"));
        invalid(
            StepBuilder::new().map(many).publish(&stream, small()).commit().await,
            &["1001 parts", "1000"],
        );
        assert_eq!((map.get_latest("k0").await?, stream.info().await?), (None, None), "nothing was written");

        let sink = stream.sink("g").await?;
        stream.publish("t", "x").await?;
        let event = soon("an event", sink.next()).await.unwrap()?.event().unwrap();
        invalid(event.ack_with(step()).await, &["8388608"]);
        event.ack_with(StepBuilder::new().map(txn(7))).await?;
        assert_eq!(map.len(), 7, "what is below the limit is done");
        Ok(())
    })
    .await
}

#[tokio::test]
async fn a_bad_name_of_a_scope_is_refused_when_something_is_opened() -> Result<()> {
    everywhere(async |client| {
        invalid(client.scope("").map("m").await, &["1 to 200"]);
        invalid(client.scope("a}b").stream("s").await, &["braces"]);
        Ok(())
    })
    .await
}

/// An event that nobody can handle does not go round for ever.
#[tokio::test]
async fn a_dead_letter_cannot_go_round() -> Result<()> {
    everywhere(async |client| {
        let stream = client.scope("letters").stream("s").await?;
        let own = SinkOptions::default().dead_letter("s").from(Start::First);
        invalid(stream.sink_with("g", own).await, &["\"s\"", "own dead letter"]);
        assert_eq!(stream.info().await?, None, "nothing was written");
        Ok(())
    })
    .await
}

/// Who opens a name again with other options is told which ones differ; who gives one that cannot be, which one.
#[tokio::test]
async fn options_that_are_refused_are_named() -> Result<()> {
    everywhere(async |client| {
        let (_map, _stream) = (client.map("named").await?, client.stream("named").await?);
        let other = MapOptions::default().codec("json").watch_queue(9);
        invalid(client.map_with("named", other).await, &["codec=bytes, not json", "watch_queue=4096, not 9"]);
        let other = StreamOptions::default().max_len(20).when_behind(WhenBehind::Skip);
        let error = client.stream_with("named", other).await;
        invalid(error, &["max_len=1000000, not 20", "when_behind=keep, not skip"]);
        invalid(
            client.map_with("m", MapOptions::default().watch_queue(0)).await,
            &["watch_queue=0", "at least 1"],
        );
        for codec in [String::new(), "c".repeat(65)] {
            invalid(
                client.map_with("m", MapOptions::default().codec(codec.clone())).await,
                &["codec", "1 to 64"],
            );
            invalid(
                client.stream_with("s", StreamOptions::default().codec(&codec)).await,
                &["codec", "1 to 64"],
            );
        }
        Ok(())
    })
    .await
}

#[tokio::test]
async fn a_server_is_reached_by_its_socket() -> Result<()> {
    let path = std::env::temp_dir().join(format!("ponos-{}.sock", std::process::id()));
    let server = RedisServer::with(&["--unixsocket", &path.to_string_lossy(), "--requirepass", "a&b"]);
    let url = format!("unix://{}?db=3", path.display());
    let refused = Ponos::open(&url).await.unwrap_err();
    assert_eq!(refused.kind(), ErrorKind::Invalid, "{refused}");
    let mut options = ponos::OpenOptions::default();
    options.password = Some("a&b".to_owned());
    let (one, other) =
        (Ponos::open_with(&url, options.clone()).await?, Ponos::open_with(&url, options).await?);
    let (mine, theirs) = (one.map("m").await?, other.map("m").await?);
    let revision = mine.set("k", "v").await?.revision;
    soon("the change", theirs.wait_for(revision)).await?;
    assert_eq!(theirs.get("k").as_deref(), Some(&b"v"[..]));
    drop(server);
    Ok(())
}

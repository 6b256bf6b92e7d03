//! The API that applications are built on.

use std::time::Duration;

use bytes::Bytes;
use futures_util::future::join_all;
use ponos::ring::{ChannelEvent, Command, KeyState, Mode, Ring, StoreOptions};
use ponos::{ErrorKind, Result};
use ponos_test_support::{soon, until};

use crate::peers::{behind_proxy, join, ring, settled};

fn number(text: &[u8]) -> usize {
    str::from_utf8(text).unwrap().parse().unwrap()
}

fn count(state: &mut KeyState, payload: &Bytes) -> Result<String, &'static str> {
    let sum = (state.value().map_or(0, |sum| number(sum)) + 1).to_string();
    state.set(sum.clone());
    match &payload[..] {
        b"fail" => return Err("as asked"),
        b"panic" => panic!("as asked"),
        b"expire" => state.set_ttl(Some(Duration::from_millis(50))),
        b"grow" => state.set(vec![0; 65 << 20]),
        _ => {}
    }
    Ok(sum)
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn exact_commands_count_once_while_their_runner_is_killed() -> Result<()> {
    let peers = ring(3).await;
    peers.iter().try_for_each(|peer| peer.store("s")?.define("count", Mode::Exact, count))?;
    let store = Ring::connect(&format!("ring://{}?timeout=30s", peers[0].address())).await?.store("s")?;
    let runner = store.owners("k", false)?.peers.remove(0);
    let caller = async |_| {
        let mut sums = Vec::new();
        while sums.len() < 20 {
            sums.push(number(&store.apply("count", "k", "").await.unwrap()));
            if sums.last() == Some(&500) {
                peers.iter().find(|peer| peer.address() == runner).unwrap().close().await;
            }
        }
        sums
    };
    let mut sums = join_all((0..64).map(caller)).await.concat();
    sums.sort_unstable();
    assert_eq!(sums, (1..=1_280).collect::<Vec<_>>());
    assert_eq!(store.get("k").await?.unwrap(), "1280");
    Ok(())
}

#[tokio::test]
async fn state_moves_with_its_key_also_with_one_copy_and_to_a_peer_without_the_step() -> Result<()> {
    let (mut peers, mut one) = (ring(1).await, StoreOptions::default());
    one.copies = Some(1);
    let store = peers[0].store_with("s", one)?;
    store.define("count", Mode::Fast, count)?;
    store.register("key", async |command: Command| Ok::<_, String>(command.key))?;
    let count_all = async |wanted: &str| {
        for key in 0..100 {
            assert_eq!(store.apply("count", &key.to_string(), "").await.unwrap(), wanted);
        }
    };
    count_all("1").await;
    assert_eq!(store.execute("key", "k", "").await?, "k");
    peers.push(join(&peers[0]).await);
    settled(&peers).await;
    count_all("2").await;
    peers[1].store_with("s", one)?.define("count", Mode::Fast, count)?;
    count_all("3").await;
    Ok(())
}

#[tokio::test]
async fn a_step_that_fails_changes_nothing_and_a_state_expires() -> Result<()> {
    let store = ring(1).await[0].store("s")?;
    store.define("count", Mode::Exact, count)?;
    for (name, payload, kind, text) in [
        ("count", "fail", ErrorKind::Conflict, "as asked"),
        ("count", "panic", ErrorKind::Conflict, "panicked"),
        ("count", "grow", ErrorKind::Conflict, "max_value"),
        ("cuont", "", ErrorKind::NotFound, "cuont"),
    ] {
        let error = store.apply(name, "k", payload).await.unwrap_err();
        assert!(error.kind() == kind && error.message().contains(text) && !error.maybe_applied(), "{error}");
    }
    assert_eq!(store.apply("count", "k", "expire").await?, "1");
    until("it expires", async || store.apply("count", "k", "").await.map(|sum| sum == "1")).await
}

#[tokio::test]
async fn messages_survive_cut_connections_and_a_leave_and_announcements_end_with_their_peer() -> Result<()> {
    let first = ring(1).await.remove(0);
    let (second, proxy) = behind_proxy(&first).await;
    let (sender, receiver) = (first.channel("c")?, second.channel("c")?);
    sender.announce("role", "sender").await?;
    assert_eq!(receiver.announcements().await?[0].value, "sender");
    assert_eq!(second.channel("other")?.announcements().await?, []);
    let (to, from) = (sender.find(second.address())?, receiver.find(first.address())?);
    for number in 0..3_000 {
        sender.send(to, number.to_string()).await?;
        tokio::task::yield_now().await;
        if number % 1_000 == 999 {
            proxy.cut();
        }
    }
    first.leave().await?;
    let events = soon("events", receiver.receive()).await?.into_iter();
    let got = events.filter_map(|event| {
        if let ChannelEvent::Message { payload, .. } = event { Some(number(&payload)) } else { None }
    });
    assert!(got.eq(0..3_000));
    assert_eq!(receiver.announcements().await?, []);
    assert_eq!(receiver.send(from, "").await.unwrap_err().kind(), ErrorKind::NotFound);
    assert_eq!(soon("the end", sender.receive()).await.unwrap_err().kind(), ErrorKind::Closed);
    Ok(())
}

//! Pub/sub.

use futures_util::future::try_join_all;
use ponos::ring::Ring;
use ponos::{ErrorKind, Result};
use ponos_apps::{Filter, PubSub, Received, SubscribeOptions, Subscription};
use ponos_test_support::{soon, until};

use crate::peers::{behind_proxy, join, ring, settled};

async fn open(peer: &Ring) -> PubSub {
    PubSub::open(peer, "p").await.unwrap()
}

async fn subscribe(peer: &Ring, filter: &str, group: Option<&str>, buffer: Option<usize>) -> Subscription {
    let mut options = SubscribeOptions::default();
    (options.group, options.buffer) = (group.map(Into::into), buffer);
    open(peer).await.subscribe_with(Filter::Topics(filter.into()), options).await.unwrap()
}

/// As [`next`], but skips gaps of unknown size: each says only that a peer was silent for a while.
async fn after_outages(subscription: &Subscription) -> Result<u64, Option<u64>> {
    loop {
        let received = next(subscription).await;
        if received != Err(None) {
            return received;
        }
    }
}

/// The number in the next message, or the size of a gap.
async fn next(subscription: &Subscription) -> Result<u64, Option<u64>> {
    match soon("a message", subscription.next()).await.unwrap().unwrap() {
        Received::Message(message) => Ok(str::from_utf8(&message.payload).unwrap().trim().parse().unwrap()),
        Received::Gap { count } => Err(count),
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn no_message_is_missed_right_after_subscribing_in_ten_thousand_tries() -> Result<()> {
    let peers = ring(2).await;
    let (here, there) = (open(&peers[0]).await, open(&peers[1]).await);
    let caller = async |caller| {
        for number in 0..500 {
            // The same filter each time: no withdrawal may overtake the next subscription.
            let topic = format!("t.{caller}");
            let subscription = here.subscribe(&topic).await?;
            assert_eq!(there.publish(&topic, number.to_string()).await?.subscribers, 1);
            assert_eq!(next(&subscription).await, Ok(number));
        }
        Ok::<(), ponos::Error>(())
    };
    try_join_all((0..20).map(caller)).await?;
    until("no filter is left", async || there.filters().map(|filters| filters.is_empty())).await
}

#[tokio::test]
async fn a_new_member_or_client_knows_all_filters_before_it_publishes() -> Result<()> {
    let filters = std::env::var("PONOS_FILTERS").map_or(2_000, |count| count.parse().unwrap());
    let first = ring(1).await.remove(0);
    let here = open(&first).await;
    let all =
        try_join_all((0..filters).map(async |number| here.subscribe(&format!("t.{number}.*")).await)).await?;
    let (member, client) = (join(&first).await, Ring::connect(&format!("ring://{}", first.address())).await?);
    for (number, peer) in [(3, &member), (filters - 1, &client)] {
        open(peer).await.publish(&format!("t.{number}.x"), "1").await?;
        // All peers share this thread, and very many filters keep it busy for longer than heartbeats may be late.
        assert_eq!(after_outages(&all[number]).await, Ok(1));
    }
    assert_eq!(open(&client).await.subscribe("t").await.unwrap_err().kind(), ErrorKind::Invalid);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_subscriber_that_does_not_read_gets_an_exact_gap_and_holds_nobody_up() -> Result<()> {
    let peers = ring(2).await;
    let slow = subscribe(&peers[1], ">", None, Some(10 * 1_129)).await;
    let (quick, publisher) = (subscribe(&peers[1], "t", None, None).await, open(&peers[0]).await);
    for number in 0..8_000 {
        publisher.publish("t", format!("{number:<1000}")).await?;
    }
    for number in 0..8_000 {
        assert_eq!(next(&quick).await, Ok(number));
    }
    assert_eq!([next(&slow).await, next(&slow).await], [Err(Some(7_990)), Ok(7_990)]);
    slow.close().await;
    assert_eq!((slow.take(100).unwrap().len(), slow.next().await?), (9, None));
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn a_lost_last_message_arrives_and_an_outage_or_a_dead_publisher_is_a_gap() -> Result<()> {
    let first = ring(1).await.remove(0);
    let (second, proxy) = behind_proxy(&first).await;
    let (publisher, old) = (open(&first).await, subscribe(&second, "old", None, None).await);
    let other = subscribe(&second, "other", None, None).await;
    publisher.publish("old", "0").await?;
    assert_eq!(next(&old).await, Ok(0));
    proxy.close();
    publisher.publish("old", "1").await?;
    assert_eq!(next(&old).await, Err(None));
    // The publisher cannot learn of these in time.
    let new = subscribe(&second, "new", None, None).await;
    let new_other = subscribe(&second, "other", None, None).await;
    assert_eq!(publisher.publish("new", "1").await?.peers, 0);
    proxy.open();
    assert_eq!(next(&new).await, Err(None));
    assert_eq!(after_outages(&old).await, Ok(1));
    until("it is known", async || publisher.publish("new", "2").await.map(|sent| sent.peers == 1)).await?;
    publisher.publish("new", "3").await?;
    assert_eq!(after_outages(&new).await, Ok(2));
    assert_eq!(after_outages(&new).await, Ok(3));
    first.close().await;
    assert_eq!(next(&new).await, Err(None));
    for subscription in [other, new_other] {
        assert_eq!(subscription.take(1), Some(Vec::new()), "nothing was published for it");
    }
    second.close().await;
    assert_eq!(soon("the end", new.next()).await.unwrap_err().kind(), ErrorKind::Closed);
    Ok(())
}

#[tokio::test]
#[ignore = "make ci: it is slow"]
async fn nothing_goes_to_a_peer_without_interest_and_a_dead_subscriber_fails_no_publish() -> Result<()> {
    let peers = ring(2).await;
    let (third, proxy) = behind_proxy(&peers[0]).await;
    let (_other, wanted) =
        (subscribe(&third, "a.*", None, None).await, subscribe(&peers[1], "a.>", None, None).await);
    let (publisher, before) = (open(&peers[0]).await, proxy.passed().0);
    assert_eq!(publisher.publish("a.b.c", format!("1{}", " ".repeat(500_000))).await?.peers, 1);
    assert_eq!(next(&wanted).await, Ok(1));
    // Its acknowledgement is behind all that was sent to that peer.
    subscribe(&third, "b", None, None).await;
    assert!(proxy.passed().0 - before < 250_000);
    third.close().await;
    let counts =
        async || publisher.publish("a.b", "2").await.map(|sent| (sent.peers, sent.silent, sent.subscribers));
    until("it is silent", async || counts().await.map(|counts| counts == (1, 1, 1))).await
}

#[tokio::test]
#[ignore = "make ci-long: it is slow"]
async fn a_rolling_restart_with_other_settings_loses_nothing_for_a_subscriber_that_stays() -> Result<()> {
    let mut peers = ring(3).await;
    let (subscription, mut sent) = (subscribe(&peers[0], "t", None, None).await, 0);
    for settings in ["weight=5&zone=b", "max_value=4096&partitions=64", "lost_after=60s"] {
        let leaving = peers.remove(1);
        let publisher = open(&leaving).await;
        let publish = async {
            while publisher.publish("t", sent.to_string()).await.is_ok() {
                sent += 1;
                tokio::time::sleep(std::time::Duration::from_millis(1)).await;
            }
        };
        tokio::join!(publish, leaving.leave()).1?;
        peers.push(Ring::join(&format!("ring://127.0.0.1:0?peers={}&{settings}", peers[0].address())).await?);
        settled(&peers).await;
    }
    for number in 0..sent.max(3) {
        assert_eq!(next(&subscription).await, Ok(number));
    }
    assert_eq!(subscription.take(1), Some(Vec::new()));
    Ok(())
}

#[tokio::test]
async fn a_queue_group_shares_messages_and_takes_over_those_of_a_member_that_closes() -> Result<()> {
    let peers = ring(3).await;
    let publisher = open(&peers[0]).await;
    let (one, other) =
        (subscribe(&peers[1], "t", Some("g"), None).await, subscribe(&peers[2], "*", Some("g"), None).await);
    let (apart, mut got) = (subscribe(&peers[0], "t", Some("h"), None).await, Vec::new());
    for number in 0..200 {
        assert_eq!(publisher.publish("t", number.to_string()).await?.subscribers, 2);
        if number == 100 {
            got.extend([next(&one).await, next(&other).await]);
        }
    }
    one.close().await;
    peers[1].leave().await?;
    while got.len() < 200 {
        got.push(next(&other).await);
    }
    got.sort_unstable();
    assert!(got.into_iter().eq((0..200).map(Ok)));
    assert_eq!((one.next().await?, apart.take(999).unwrap().len()), (None, 200));
    let last = subscribe(&peers[0], "t", Some("g"), None).await;
    peers[2].leave().await?;
    assert_eq!(
        (next(&last).await, apart.take(1)),
        (Err(None), Some(Vec::new())),
        "a member has left without closing"
    );
    Ok(())
}

#[tokio::test]
async fn publishers_of_one_message_each_reach_all_members_of_a_group() -> Result<()> {
    let peer = ring(1).await.remove(0);
    let members =
        [subscribe(&peer, "t", Some("g"), None).await, subscribe(&peer, "t", Some("g"), None).await];
    let publish = async |_| {
        let client = Ring::connect(&format!("ring://{}?timeout=30s", peer.address())).await?;
        open(&client).await.publish("t", "1").await?;
        client.leave().await
    };
    // By chance, all would pick one member once in 500 million runs.
    try_join_all((0..30).map(publish)).await?;
    let counts = members.map(|member| member.take(100).unwrap_or_default().len());
    assert!(counts[0] + counts[1] == 30 && !counts.contains(&0), "{counts:?}");
    Ok(())
}

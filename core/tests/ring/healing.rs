//! A ring without an operator: silent members, peers that cannot be reached, restarts, and clients.
#![allow(clippy::disallowed_methods, reason = "real time passes here")]

use std::time::Duration;

use futures_util::future::join_all as all_of;
use ponos::ring::{Command, Level, Ring, RingEvent, RingEventKind, StoreOptions};
use ponos::{ErrorKind, Result};
use ponos_test_support::{Authority, free_address, soon};
use tokio::net::TcpListener;

use super::deployments::{PATIENCE, assert_filled, fill};
use super::faults::{addresses, is_complete, join_all, until, url};

/// Waits for the first event that reports a loss, and returns its partitions.
async fn reported_loss(ring: &Ring) -> Result<Vec<usize>> {
    let mut last = 0;
    loop {
        for event in soon("an event", ring.events(last)).await? {
            if event.kind == RingEventKind::Moved && !event.lost.is_empty() {
                return Ok(event.lost);
            }
            last = event.number;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn with_lost_silent_two_of_three_are_replaced_under_new_addresses() -> Result<()> {
    const SILENT: &str = "&lost=silent&lost_after=5s";
    let (old, new): ([String; 3], [String; 2]) = (addresses(), addresses());
    let peers = join_all(&old, &old, SILENT).await;
    fill(&peers[0].store("s")?, Level::All).await?;
    all_of(peers[1..].iter().map(Ring::close)).await;
    let urls = new.each_ref().map(|own| url(own, &old[..1], SILENT));
    let new = all_of(urls.iter().map(|url| Ring::join(url))).await.into_iter().collect::<Result<Vec<_>>>()?;
    until(&new[0], PATIENCE, is_complete(3)).await;
    assert_eq!(reported_loss(&peers[0]).await?.len(), 32);
    assert_filled(&new[1].store("s")?).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn with_one_copy_the_keys_of_a_dead_peer_are_reported_and_take_writes_again() -> Result<()> {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, "&copies=1&lost=silent&lost_after=5s").await;
    let store = peers[0].store("s")?;
    fill(&store, Level::All).await?;
    peers[2].close().await;
    let lost = reported_loss(&peers[0]).await?;
    for key in (0..200).map(|key| key.to_string()) {
        let is_reported = lost.contains(&store.owners(&key, false)?.partition);
        assert_eq!(store.get(&key).await?.is_none(), is_reported, "{key}");
    }
    fill(&store, Level::All).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_peer_that_cannot_be_reached_is_not_admitted_and_is_told_why() -> Result<()> {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, "").await;
    let [own, nowhere] = addresses();
    let joining = url(&own, &all[..1], &format!("&advertise={nowhere}&min_members=1&join_timeout=8s"));
    let names_it = until(&peers[0], PATIENCE, |status| status.problems.concat().contains(&nowhere));
    let (refused, _) = tokio::join!(Ring::join(&joining), names_it);
    let refused = refused.expect_err("nobody can call it, and it begins no ring of its own");
    assert!(refused.message().contains(&format!("do not reach this peer at {nowhere}")), "{refused}");
    assert!(peers[0].events(0).await?.iter().all(|event| event.address.as_ref() != Some(&nowhere)));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn no_ring_begins_while_a_listed_process_does_not_answer() {
    let all: [String; 3] = addresses();
    // The system accepts connections for a process that is stopped.
    let paused = TcpListener::bind(&all[2]).await.expect("it is free");
    let urls = [0, 1].map(|at| url(&all[at], &all, "&join_timeout=8s"));
    for refused in all_of(urls.iter().map(|url| Ring::join(url))).await {
        let refused = refused.expect_err("it may have the ring");
        assert!(refused.message().contains(&format!("{} may still hold the old one", all[2])), "{refused}");
    }
    drop(paused);
    for joined in all_of(urls.iter().map(|url| Ring::join(url))).await {
        joined.expect("nobody is there any more");
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn peers_with_certificates_for_their_names_find_each_other_by_dns() -> Result<()> {
    let authority = Authority::new("dns");
    for (host, more) in [("localhost", ""), ("ring.example", "&tls_name=ring.example")] {
        authority.sign("peer", &[host]);
        let [ca, cert, key] = ["ca.pem", "peer.pem", "peer.key"].map(|file| authority.path(file));
        let own: [String; 2] = addresses();
        let named = own.each_ref().map(|own| own.replace("127.0.0.1", "localhost"));
        let list = named.each_ref().map(|name| format!("dns:{name}"));
        let urls = [0, 1].map(|at| {
            url(
                &own[at],
                &list,
                &format!("&min_members=2&advertise={}&ca={ca}&cert={cert}&key={key}{more}", named[at]),
            )
        });
        let (one, other) = tokio::try_join!(Ring::join(&urls[0]), Ring::join(&urls[1]))?;
        one.store("s")?.set("k", "v").await?;
        assert!(other.store("s")?.get("k").await?.is_some());
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_makes_all_calls_and_moves_nothing() -> Result<()> {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, "").await;
    for peer in &peers {
        peer.store("s")?.register("echo", async |command: Command| Ok::<_, ponos::Error>(command.key))?;
    }
    let client = Ring::connect(&format!("ring://{}/test", all[0])).await?;
    let store = client.store("s")?;
    fill(&store, Level::All).await?;
    assert_eq!((store.count().await?, store.incr("n", 2).await?.value), (200, 2));
    assert_eq!(store.execute("echo", "k", "").await?, "k");
    let status = client.status().await?;
    assert_eq!((status.members.len(), status.keys, client.address()), (3, 0, ""));
    client.close().await;
    assert!(
        peers[0]
            .events(0)
            .await?
            .iter()
            .all(|event| event.address.as_ref().is_none_or(|at| all.contains(at)))
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_client_declares_members_lost_and_outlives_its_ring() -> Result<()> {
    let all: [String; 3] = addresses();
    let peers = join_all(&all, &all, "").await;
    let mut one_copy = StoreOptions::default();
    one_copy.copies = Some(1);
    peers[0].store_with("cache", one_copy)?.set("k", "v").await?;
    fill(&peers[0].store("s")?, Level::All).await?;
    all_of(peers[1..].iter().map(Ring::close)).await;
    let client = Ring::connect(&format!("ring:///test?peers={}", all.join(","))).await?;
    assert_eq!(
        client.status().await?.protocol,
        peers[0].status().await?.protocol,
        "it has never heard two members"
    );
    client.declare_lost(&all[1..]).await?;
    assert_filled(&client.store("s")?).await?;

    let began = client.status().await?.began;
    peers[0].leave().await?;
    let _next = join_all(&all, &all, "").await;
    until(&client, PATIENCE, |status| status.ready && status.began > began).await;
    let events = async || {
        let is_loss = |event: &&RingEvent| event.kind == RingEventKind::Moved && !event.lost.is_empty();
        client.events(0).await.map(|all| all.iter().filter(is_loss).count() == 2)
    };
    ponos_test_support::until("both losses are reported", events).await?;
    let last = client.events(0).await?.into_iter().rfind(|event| !event.lost.is_empty());
    assert_eq!(last.map(|event| event.lost.len()), Some(2 * 32), "also those of the store with one copy");
    assert_eq!(client.store("s")?.count().await?, 0);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_client_that_is_older_than_the_survivor_is_not_outbid_by_it() -> Result<()> {
    let all: [String; 3] = addresses();
    let old = join_all(&all[..2], &all[..2], "").await;
    let client = Ring::connect(&format!("ring://{}/test", all[0])).await?;
    let survivor = Ring::join(&url(&all[2], &all, "&lost_after=5s")).await?;
    until(&client, PATIENCE, is_complete(3)).await;
    all_of(old.iter().map(Ring::close)).await;
    until(&survivor, PATIENCE, |status| status.waiting_for.len() == 2).await;
    client.declare_lost(&all[..2]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn settings_that_differ_from_those_of_the_ring_are_reported() -> Result<()> {
    let first = Ring::join("ring://127.0.0.1:0?partitions=16&copies=2").await?;
    let other =
        Ring::join(&format!("ring://127.0.0.1:0?peers={}&copies=3&lost=silent", first.address())).await?;
    until(&other, PATIENCE, |status| {
        matches!(&status.problems[..], [copies, lost] if copies.contains("copies=2") && lost.contains("value of lost"))
    })
    .await;
    let refused =
        Ring::join(&format!("ring://{}?lost=registry", free_address())).await.expect_err("it has none");
    assert_eq!(refused.kind(), ErrorKind::Invalid);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make soak: it measures, and takes a minute"]
#[allow(clippy::print_stdout, reason = "it tells its figures")]
async fn soak_a_hundred_peers_form_a_ring() -> Result<()> {
    let (all, began): ([String; 100], _) = (addresses(), std::time::Instant::now());
    let urls = all.each_ref().map(|own| format!("ring://{own}?join_timeout=2m&peers={}", all.join(",")));
    let peers =
        all_of(urls.iter().map(|url| Ring::join(url))).await.into_iter().collect::<Result<Vec<_>>>()?;
    for peer in &peers {
        until(peer, 6 * PATIENCE, is_complete(all.len())).await;
    }
    println!("{} peers are ready after {:?}", all.len(), began.elapsed());
    // What the sockets of this process have written, without the headers of TCP and IP.
    let written = || {
        let io = std::fs::read_to_string("/proc/self/io").expect("Linux has it");
        io.split_whitespace()
            .skip_while(|word| *word != "wchar:")
            .nth(1)
            .and_then(|bytes| bytes.parse::<usize>().ok())
            .expect("a number")
    };
    tokio::time::sleep(Duration::from_secs(5)).await;
    let before = written();
    tokio::time::sleep(Duration::from_secs(20)).await;
    println!("an idle peer sends {} bytes a second", (written() - before) / 20 / all.len());
    Ok(())
}

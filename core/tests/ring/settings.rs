//! A setting of a peer is understood, or refused at once with its cause.
#![allow(clippy::disallowed_methods, reason = "real time passes here")]

use futures_util::future::join_all;
use ponos::ring::Ring;
use ponos::{ErrorKind, Result};
use ponos_test_support::{Authority, free_address};

use super::faults::addresses;

/// Joins with a file of peers that has these bytes. With `min_members=1`, a peer that finds nobody begins a ring of its own.
async fn join_by_file(name: &str, content: Vec<u8>) -> Result<Ring> {
    let path = std::env::temp_dir().join(format!("ponos-{}-peers-{name}", std::process::id()));
    std::fs::write(&path, content).expect("the folder can be written to");
    let url = format!("ring://{}?min_members=1&peers=file:{}", free_address(), path.display());
    let joined = Ring::join(&url).await;
    std::fs::remove_file(path).expect("it is there");
    joined
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_of_peers_is_read_as_people_save_it() -> Result<()> {
    let first = Ring::join("ring://127.0.0.1:0?partitions=16").await?;
    let (own, other) = (first.address(), free_address());
    let utf16 = |text: String| text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let forms: [(&str, Vec<u8>); 7] = [
        ("crlf", format!("# peers\r\n\r\n  {own}  # first\r\n").into()),
        ("bom", format!("\u{feff}{own}\r\n").into()),
        ("utf16", utf16(format!("\u{feff}{own}\r\n"))),
        ("commas", format!("{own}, {other}\n").into()),
        ("spaces", format!("{own} {other}\n").into()),
        ("yaml", format!("peers:\n  - \"{own}\"\n").into()),
        ("latin1", [b"# Z\xfcrich\n", own.as_bytes()].concat()),
    ];
    let joins = forms.map(async |(name, content)| (name, join_by_file(name, content).await));
    for (name, ring) in &join_all(joins).await {
        let members = ring.as_ref().expect(name).status().await?.members;
        assert!(members.iter().any(|member| member.address == own), "{name}: it has begun another ring");
    }
    Ok(())
}

#[tokio::test]
async fn a_file_of_peers_without_any_address_is_refused_and_not_quoted() {
    let refused =
        join_by_file("portless", b"hunter2\n10.0.0.5\n".into()).await.expect_err("no entry has a port");
    assert_eq!(refused.kind(), ErrorKind::Invalid);
    let message = refused.message();
    assert!(message.contains("peers-portless has no address") && !message.contains("hunter2"), "{message}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_peer_does_not_count_itself_twice_under_another_name() -> Result<()> {
    let all: [String; 3] = addresses();
    let list = all.join(",").replace("127.0.0.1", "localhost");
    let urls = [0, 1].map(|at| format!("ring://{}?peers={list}&partitions=16", all[at]));
    let (one, other) = tokio::join!(Ring::join(&urls[0]), Ring::join(&urls[1]));
    assert_eq!((one?.status().await?.members.len(), other?.status().await?.members.len()), (2, 2));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci: it is slow"]
async fn a_join_that_is_refused_says_why() -> Result<()> {
    let first = Ring::join("ring://127.0.0.1:0/shop?secret=right").await?;
    let refusal = async |name: &str, secret: &str| {
        let url =
            format!("ring://127.0.0.1:0/{name}?secret={secret}&join_timeout=4s&peers={}", first.address());
        Ring::join(&url).await.expect_err("it does not belong there").to_string()
    };
    let (secret, name) = tokio::join!(refusal("shop", "right%0A"), refusal("other", "right"));
    assert!(secret.contains("the secrets differ") && !secret.contains("right"), "{secret}");
    assert!(name.contains("the names of the rings differ"), "{name}");
    Ok(())
}

#[tokio::test]
async fn a_peer_that_other_machines_can_reach_needs_a_secret() -> Result<()> {
    for url in ["ring://0.0.0.0:0", "ring://127.0.0.1:0?advertise=192.0.2.1:7400"] {
        let refused = Ring::join(url).await.expect_err(url);
        assert!(refused.message().contains("give all peers the same secret"), "{refused}");
    }
    Ring::join("ring://localhost:0").await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_running_peer_takes_a_renewed_certificate_from_its_files() -> Result<()> {
    let authority = Authority::new("renewal");
    let join = async |name: &str, more: String| {
        let [ca, cert, key] =
            ["ca.pem", &format!("{name}.pem"), &format!("{name}.key")].map(|file| authority.path(file));
        Ring::join(&format!("ring://127.0.0.1:0?partitions=16&ca={ca}&cert={cert}&key={key}{more}")).await
    };
    authority.sign("first", &["another.example"]);
    authority.sign("second", &["127.0.0.1"]);
    let first = join("first", String::new()).await?;
    let list = format!("&peers={}", first.address());
    let refused =
        join("second", format!("{list}&join_timeout=4s")).await.expect_err("it is for another host");
    assert!(refused.message().contains("invalid peer certificate"), "{refused}");

    authority.sign("first", &["127.0.0.1"]);
    let second = join("second", list.clone()).await?;
    // As in the middle of a renewal.
    std::fs::write(authority.path("first.key"), "").expect("it can be written");
    tokio::time::sleep(std::time::Duration::from_millis(1_100)).await;
    let third = join("second", list).await?;
    third.store("s")?.set("k", "v").await?;
    assert!(second.store("s")?.get("k").await?.is_some());
    assert!(third.status().await?.members.iter().any(|member| member.address == first.address()));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn peers_of_a_ring_with_an_accent_in_its_name_find_each_other() -> Result<()> {
    let first = Ring::join("ring://127.0.0.1:0/büro").await?;
    let second = Ring::join(&format!("ring://127.0.0.1:0/b%C3%BCro?peers={}", first.address())).await?;
    assert_eq!(second.status().await?.began, first.status().await?.began);
    Ok(())
}

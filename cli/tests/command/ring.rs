//! A ring, seen by a command that does not join it.

use ponos::Result;
use ponos::ring::Ring;
use ponos_test_support::until;
use serde_json::{Value, json};

use crate::support::{column, run};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make ci-long: it is slow"]
async fn a_ring_shows_whom_it_waits_for_and_goes_on_when_that_member_is_declared_lost() -> Result<()> {
    let first = Ring::join("ring://127.0.0.1:0/shop?lost_after=3s").await?;
    first.store("users")?.set("ann", "admin").await?;
    let second =
        Ring::join(&format!("ring://127.0.0.1:0/shop?lost_after=3s&peers={}", first.address())).await?;
    until("both have the key", async || {
        Result::Ok(first.status().await?.ready && second.status().await?.ready)
    })
    .await?;
    let url = format!("ring://{}/shop", first.address());
    let status = |code| {
        let ran = run(&url, "ring status --json");
        assert_eq!(ran.code, code, "{ran:?}");
        serde_json::from_str::<Value>(&ran.out).unwrap()
    };
    assert_eq!(column(&status(0)["members"], "keys"), [1, 1]);
    let declare = format!("ring declare-lost {} --yes", second.address());
    assert_eq!(run(&url, &declare).code, 2, "it lives");

    second.close().await;
    until("the ring waits", async || Result::Ok(!first.status().await?.waiting_for.is_empty())).await?;
    assert_eq!(status(1)["waiting_for"], json!([second.address()]));
    let ran = run(&url, &declare);
    assert_eq!(ran.code, 0, "{ran:?}");
    first.store("users")?.set("bob", "guest").await?;
    assert_eq!(column(&status(0)["members"], "address"), [first.address()]);
    Ok(())
}

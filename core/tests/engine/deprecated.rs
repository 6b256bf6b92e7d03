//! Names of earlier releases do what their successors do.
#![allow(deprecated, reason = "these are its tests")]

use ponos::{Callers, Event, From, Ponos, Result, WatchOptions};

#[tokio::test]
async fn a_watcher_starts_behind_a_revision() -> Result<()> {
    let map = Ponos::open("memory://deprecated-revision").await?.map("m").await?;
    let first = map.set("a", "1").await?.revision;
    map.set("b", "2").await?;
    let mut changes = map.watch_with(WatchOptions::default().from(From::Revision(first)));
    let next = changes.next().await;
    assert!(matches!(&next, Some(Event::Set { key, .. }) if &**key == "b"), "{next:?}");
    Ok(())
}

#[tokio::test]
async fn disband_deletes_a_group() -> Result<()> {
    let stream = Ponos::open("memory://deprecated-disband").await?.stream("s").await?;
    stream.sink("g").await?.close().await?;
    assert_eq!((stream.disband("g").await?, stream.disband("g").await?), (true, false));
    Ok(())
}

/// With both glob imports the name has to be one item, or this does not compile. `tools/release/api.sh` checks that both have it.
#[tokio::test]
async fn the_builder_of_steps_is_not_ambiguous() -> Result<()> {
    use ponos::stream::*;
    use ponos::*;

    let map = Ponos::open("memory://deprecated-step").await?.map("m").await?;
    StepBuilder::new().map(map.txn().set("k", "v")).commit().await?;
    assert_eq!(map.get("k"), Some("v".into()));
    let _: Option<Message> = None;
    Ok(())
}

#[test]
fn callers_can_be_compared() {
    let far = Callers::Far(|wait| wait());
    assert_eq!([Callers::default() == Callers::Near, far == Callers::Near], [true, false]);
    assert!([far].contains(&far));
}

#[test]
fn the_crate_says_its_version() {
    assert!(include_str!("../../../Cargo.toml").contains(&format!("\nversion = \"{}\"\n", ponos::VERSION)));
}

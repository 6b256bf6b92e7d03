//! The options that all sidecars of a ring need alike. Each announces its own, and any peer or client can compare them.

use std::collections::BTreeMap;

use ponos::Result;
use ponos::ring::{Channel, Ring, RingStatus};
use ponos_macros::boxed;

use super::services::Services;

const CHANNEL: &str = "ponos.sidecar";

/// Each option, and what a difference means for clients.
const OPTIONS: [(&str, &str); 4] = [
    ("--name", "they share no keys, limits or channels"),
    ("--copies", "they share no keys"),
    ("--non-atomic-multi", "some refuse transactions that others run"),
    ("max_value", "some refuse values that others take"),
];

/// Announces the options of this sidecar. The future logs each difference once, and ends with the peer.
pub(super) fn announce(services: &Services) -> Result<impl Future<Output = ()> + use<>> {
    let channel = services.ring.channel(CHANNEL)?;
    let options = &services.options;
    // A store with as many copies as the ring has the partitions of the default.
    let partition = |copies| {
        Ok::<_, ponos::Error>(services.store(&options.name, copies)?.owners("key", false)?.partition)
    };
    let is_default = partition(options.copies)? == partition(None)?;
    let values = [
        format!("{:?}", options.name),
        options
            .copies
            .filter(|_| !is_default)
            .map_or_else(|| "those of the ring".to_owned(), |copies| copies.to_string()),
        if options.non_atomic_multi { "on" } else { "off" }.to_owned(),
        services.max_value().to_string(),
    ];
    for ((option, _), value) in OPTIONS.into_iter().zip(values) {
        channel.set_announcement(option, Some(value.into()))?;
    }
    Ok(warn(channel))
}

#[boxed]
async fn warn(channel: Channel) {
    let mut logged = Vec::new();
    while channel.receive().await.is_ok() {
        let Ok(found) = differences(&channel).await else { continue };
        for (_, problem) in found.iter().filter(|(option, _)| !logged.contains(option)) {
            tracing::warn!(target: "ponos::sidecar", "{problem}");
        }
        logged = found.into_iter().map(|(option, _)| option).collect();
    }
}

/// The status of a ring, whose problems include the differences between its sidecars.
#[boxed]
pub(crate) async fn status(ring: &Ring) -> Result<RingStatus> {
    let found = differences(&ring.channel(CHANNEL)?).await.unwrap_or_default();
    let mut status = ring.status().await?;
    status.problems.extend(found.into_iter().map(|(_, problem)| problem));
    Ok(status)
}

/// The options in which live sidecars differ, each with a sentence about it.
async fn differences(channel: &Channel) -> Result<Vec<(&'static str, String)>> {
    let announcements = channel.announcements().await?;
    let peers = channel.peers()?;
    let difference = |(option, effect): (&'static str, &str)| {
        let mut addresses = BTreeMap::<_, Vec<&str>>::new();
        for announced in announcements.iter().filter(|announced| announced.name == option) {
            if let Some(peer) = peers.iter().find(|peer| peer.id == announced.peer && peer.live) {
                addresses.entry(String::from_utf8_lossy(&announced.value)).or_default().push(&peer.address);
            }
        }
        let values: Vec<String> =
            addresses.iter().map(|(value, at)| format!("{value} at {}", at.join(", "))).collect();
        let problem =
            format!("sidecars differ in {option} ({}), so {effect}: give all the same", values.join("; "));
        (values.len() > 1).then_some((option, problem))
    };
    Ok(OPTIONS.into_iter().filter_map(difference).collect())
}

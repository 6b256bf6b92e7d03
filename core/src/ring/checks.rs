//! Checks of a peer's settings that need the machine: where its host names lead, and what its files of peers hold.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use futures_util::future::join_all;

use super::discovery::{entries_of, lookup, no_address_in};
use crate::error::{Error, Result};
use crate::time;
use crate::url::{RingUrl, is_address};

/// How long a listed name may take to resolve, when a peer looks for itself in its list.
const LOOKUP: Duration = Duration::from_secs(2);

/// Refuses a peer that other machines can reach, unless it has a secret or certificates.
pub(super) async fn check_protection(url: &RingUrl) -> Result<()> {
    if !url.secret.is_empty() || url.tls.is_some() {
        return Ok(());
    }
    for address in [&url.listen].into_iter().chain(&url.advertise) {
        let found = lookup(address).await.map_err(|error| Error::invalid(error.message()))?;
        if found.iter().any(|found| !found.ip().to_canonical().is_loopback()) {
            let why = "others could read and change everything: give all peers the same secret=…, or certificates (ca, cert, key)";
            return Err(Error::invalid(format!(
                "a ring at {address} can be reached from other machines; {why}"
            )));
        }
    }
    Ok(())
}

/// Refuses a file of peers that has entries and no address: the peer would begin a ring of its own. A file that is missing or empty may
/// still be written.
pub(super) fn check_files(peers: &[String]) -> Result<()> {
    for path in peers.iter().filter_map(|entry| entry.strip_prefix("file:")).map(Path::new) {
        let entries = entries_of(path).unwrap_or_default();
        match entries.iter().filter(|entry| !is_address(entry)).count() {
            0 => {}
            count if count == entries.len() => return Err(no_address_in(path)),
            count => tracing::warn!(
                target: "ponos::ring", file = ?path, count,
                "entries of a file of peers are left out: an address has a host and a port, such as 10.0.0.5:7400"
            ),
        }
    }
    Ok(())
}

/// How many other peers a list has. It may have this peer under another name, and any peer twice.
pub(super) async fn count_others(listed: &[String], own: &str) -> usize {
    let resolve = async |address: &str| -> Vec<SocketAddr> {
        time::within(time::now() + LOOKUP, "the lookup", lookup(address)).await.unwrap_or_default()
    };
    let others: BTreeSet<&str> =
        listed.iter().map(String::as_str).filter(|address| *address != own).collect();
    if others.is_empty() {
        return 0;
    }
    let lookups: Vec<_> = [own].into_iter().chain(others).map(resolve).collect();
    let found = join_all(lookups).await;
    found[1..].iter().filter(|other| !other.iter().any(|address| found[0].contains(address))).count()
}

//! Addresses of peers as people write them.

use std::net::{Ipv6Addr, SocketAddr};

/// Whether a text is a host with a port.
pub fn is_address(text: &str) -> bool {
    let is_name =
        |host: &str| !host.is_empty() && host.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c));
    text.rsplit_once(':').is_some_and(|(host, port)| {
        port.parse::<u16>().is_ok_and(|port| port > 0)
            && (is_name(host) || text.parse::<SocketAddr>().is_ok())
    })
}

/// Gives an IPv6 address its brackets and its shortest form. Kubernetes leaves them out in `$(POD_IP):7400`. Other texts stay as they are.
pub fn bracketed(address: &str) -> String {
    let parsed = address.rsplit_once(':').and_then(|(host, port)| {
        let host: Ipv6Addr = host.trim_start_matches('[').trim_end_matches(']').parse().ok()?;
        Some(SocketAddr::new(host.into(), port.parse().ok()?))
    });
    parsed.map_or_else(|| address.to_owned(), |address| address.to_string())
}

/// The same for the address in the URL of a ring.
pub fn with_brackets(url: &str) -> String {
    let Some(rest) = url.trim_start().strip_prefix("ring://") else { return url.to_owned() };
    let (address, path) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    format!("ring://{}{path}", bracketed(address))
}

pub(super) fn port_of(address: &str) -> Option<u16> {
    address.rsplit_once(':')?.1.parse().ok()
}

/// The host of an address, without the brackets of IPv6.
pub fn host_of(address: &str) -> &str {
    address.rsplit_once(':').map_or(address, |(host, _)| host).trim_matches(['[', ']'])
}

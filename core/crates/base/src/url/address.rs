//! Addresses of peers, and lists of them as people write them.

use std::net::SocketAddr;

/// Whether a text is a host with a port.
pub fn is_address(text: &str) -> bool {
    let is_name =
        |host: &str| !host.is_empty() && host.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c));
    text.rsplit_once(':').is_some_and(|(host, port)| {
        port.parse::<u16>().is_ok_and(|port| port > 0)
            && (is_name(host) || text.parse::<SocketAddr>().is_ok())
    })
}

/// The host of an address, without the brackets of IPv6.
pub fn host_of(address: &str) -> &str {
    address.rsplit_once(':').map_or(address, |(host, _)| host).trim_matches(['[', ']'])
}

/// The entries in the text of a `file:` of peers. Lines, spaces, commas or semicolons separate them, and `#` begins a comment.
pub fn entries_in(text: &str) -> Vec<String> {
    let separates = |c: char| c.is_whitespace() || ",;\"'\u{feff}".contains(c);
    let lines = text.split(['\n', '\r']).filter_map(|line| line.split('#').next());
    let entries = lines.flat_map(|line| line.split(separates)).filter(|entry| !entry.is_empty());
    // The URL of another peer stands for its address.
    let address = |entry: &str| {
        entry
            .strip_prefix("ring://")
            .and_then(|rest| rest.split(['/', '?']).next())
            .unwrap_or(entry)
            .to_owned()
    };
    entries.map(address).collect()
}

/// The entries of the parameter `peers`. A path may have spaces, and a label selector also commas.
pub(super) fn entries_of_parameter(text: &str) -> Vec<String> {
    let mut entries = Vec::<String>::new();
    for part in text.split(',').map(str::trim).filter(|part| !part.is_empty()) {
        let is_entry = is_address(part)
            || ["dns:", "srv:", "file:", "k8s:", "etcd:", "zk:"].iter().any(|way| part.starts_with(way));
        match entries.last_mut() {
            Some(selector) if selector.starts_with("k8s:") && !is_entry => {
                *selector = format!("{selector},{part}");
            }
            _ if part.starts_with("file:") || part.starts_with("k8s:") => entries.push(part.to_owned()),
            _ => entries.extend(entries_in(part)),
        }
    }
    entries
}

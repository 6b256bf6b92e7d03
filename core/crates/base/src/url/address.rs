//! Addresses of peers, and lists of them as people write them.

use std::net::{Ipv6Addr, SocketAddr};

use super::registry::next_server;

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

/// The entries in the text of a `file:` of peers. Lines, spaces, commas or semicolons separate them, and `#` begins a comment.
pub fn entries_in(text: &str) -> Vec<String> {
    words_in(text).map(entry_of).collect()
}

fn words_in(text: &str) -> impl Iterator<Item = &str> {
    let separates = |c: char| c.is_whitespace() || ",;\"'\u{feff}".contains(c);
    let lines = text.split(['\n', '\r']).filter_map(|line| line.split('#').next());
    lines.flat_map(move |line| line.split(separates)).filter(|word| !word.is_empty())
}

/// The URL of another peer stands for its address.
fn entry_of(word: &str) -> String {
    bracketed(word.strip_prefix("ring://").and_then(|rest| rest.split(['/', '?']).next()).unwrap_or(word))
}

/// Whether a text begins with a word that says how peers are found.
fn has_way(text: &str) -> bool {
    ["dns:", "srv:", "file:", "k8s:", "etcd:", "zk:", "ring://"].iter().any(|way| text.starts_with(way))
}

/// The entries of the parameter `peers`. A path may have spaces, and a label selector also commas. Each server in a list of etcd or
/// ZooKeeper becomes an entry.
pub(super) fn entries_of_parameter(text: &str, own_port: Option<u16>) -> Vec<String> {
    let mut entries = Vec::<String>::new();
    for part in text.split(',').map(str::trim).filter(|part| !part.is_empty()) {
        match entries.last_mut() {
            Some(selector)
                if selector.starts_with("k8s:") && !has_way(part) && !is_address(&bracketed(part)) =>
            {
                *selector = format!("{selector},{part}");
            }
            _ if part.starts_with("file:") || part.starts_with("k8s:") => entries.push(part.to_owned()),
            _ => {
                for word in words_in(part) {
                    let before = entries.last().filter(|_| !has_way(word));
                    let server = before.and_then(|before| next_server(before, word, own_port));
                    entries.push(server.unwrap_or_else(|| entry_of(word)));
                }
            }
        }
    }
    entries
}

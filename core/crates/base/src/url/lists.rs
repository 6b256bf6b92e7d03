//! Lists of peers as people write them.

use super::address::{bracketed, is_address};
use super::registry::next_server;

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

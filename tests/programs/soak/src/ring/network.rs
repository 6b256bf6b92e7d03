//! The network between peers: two bridges, and a port for each peer. What cannot be set up ends the program.

use ponos_test_support::network::{connect, is_done, run};

/// Connects all, and those on the other side of a split.
const BRIDGES: [&str; 2] = ["whole", "split"];

/// What lets nothing pass, and what lets little pass, and late.
const NOTHING: &[&str] = &["tbf", "rate", "8bit", "burst", "1b", "limit", "1b"];
const LITTLE: &[&str] = &["tbf", "rate", "1mbit", "burst", "5kb", "latency", "300ms"];

/// A classic BPF program that drops a packet if a random 32-bit number is in the lowest fifth. Not every kernel has `netem`.
const LOSSY: &str = "4,32 0 0 4294963256,53 1 0 858993459,6 0 0 2,6 0 0 0";

/// Makes the bridges, in the network of this process.
pub fn begin() {
    for bridge in BRIDGES {
        run(&["ip", "link", "add", bridge, "type", "bridge"]);
        run(&["ip", "link", "set", bridge, "up"]);
    }
}

/// Where a peer is connected.
#[derive(Clone, Debug)]
pub struct Port {
    name: String,
    host: String,
}

impl Port {
    /// The port of this number.
    #[must_use]
    pub fn new(number: usize) -> Self {
        // Addresses that are there for tests of networks (RFC 2544).
        Self { name: format!("peer{number}"), host: format!("198.18.0.{}", number + 1) }
    }

    /// The address of the peer.
    #[must_use]
    pub fn address(&self) -> String {
        format!("{}:7400", self.host)
    }

    /// Connects the network of a process.
    pub fn connect(&self, process: u32) {
        // The line of the process before may not be gone yet.
        let _ = is_done(&["ip", "link", "delete", &self.name]);
        connect(&self.name, process, &format!("{}/24", self.host));
        self.split(false);
        run(&["ip", "link", "set", &self.name, "up"]);
    }

    /// Puts it on the other side of a split, or back.
    pub fn split(&self, is_split: bool) {
        run(&["ip", "link", "set", &self.name, "master", BRIDGES[usize::from(is_split)]]);
    }

    /// Lets nothing of what others say come to it.
    pub fn deafen(&self) {
        self.limit(NOTHING);
    }

    /// Lets little of it come, and late.
    pub fn slow(&self) {
        self.limit(LITTLE);
    }

    /// Has a fifth of the packets to it dropped, or none any more.
    pub fn lose(&self, loses: bool) {
        run(&["tc", "qdisc", if loses { "add" } else { "delete" }, "dev", &self.name, "clsact"]);
        if loses {
            run(&["tc", "filter", "add", "dev", &self.name, "egress", "bpf", "da", "bytecode", LOSSY]);
        }
    }

    fn limit(&self, how: &[&str]) {
        run(&[&["tc", "qdisc", "replace", "dev", &self.name, "root"], how].concat());
    }

    /// Lets all come again.
    pub fn free(&self) {
        run(&["tc", "qdisc", "delete", "dev", &self.name, "root"]);
    }
}

//! The counters of the data ports, and their text for Prometheus.

use std::fmt::Write;
use std::sync::atomic::{AtomicU64, Ordering};

#[derive(Default)]
pub(super) struct Meter(AtomicU64);

impl Meter {
    pub(super) fn count(&self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }

    pub(super) fn set(&self, value: usize) {
        self.0.store(value as u64, Ordering::Relaxed);
    }

    pub(super) fn get(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// The meters of one port.
#[derive(Default)]
pub(super) struct Meters {
    pub(super) connections: Meter,
    pub(super) refused: Meter,
    pub(super) requests: Meter,
    pub(super) gaps: Meter,
}

pub(super) fn expose(resp: &Meters, http: &Meters) -> String {
    let mut text = String::new();
    let mut add = |name: &str, kind: &str, help: &str, meter: fn(&Meters) -> &Meter| {
        let _ = writeln!(text, "# HELP ponos_sidecar_{name} {help}\n# TYPE ponos_sidecar_{name} {kind}");
        for (port, meters) in [("resp", resp), ("http", http)] {
            let _ = writeln!(text, "ponos_sidecar_{name}{{port=\"{port}\"}} {}", meter(meters).get());
        }
    };
    add("connections", "gauge", "Open connections.", |port| &port.connections);
    add("refused_connections_total", "counter", "Connections beyond the limit.", |port| &port.refused);
    add("requests_total", "counter", "Commands and requests.", |port| &port.requests);
    add("gaps_total", "counter", "Losses of messages that subscribers were told of.", |port| &port.gaps);
    text
}

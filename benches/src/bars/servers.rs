//! Benchmark goals for Redis topologies, single calls and fan-out.

use super::{Bar, GET, RATE, RUST, at_most, bar};

const P50: &str = "p50_us";

const fn beside_rate(what: &'static str, ours: &'static str, theirs: &'static str, wanted: f64) -> Bar {
    bar(what, (RUST, ours, RATE), (RUST, theirs, RATE), wanted, true)
}

const fn rate_in_go(what: &'static str, ours: &'static str, pulse: &'static str, wanted: f64) -> Bar {
    bar(what, ("ponos go", ours, RATE), ("pulse", pulse, RATE), wanted, true)
}

const fn copies(what: &'static str, label: &'static str) -> Bar {
    bar(what, ("ponos go", label, P50), ("pulse", label, P50), 1.3, false)
}

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    beside_rate("set on Sentinel, 64 callers", "sentinel callers=64", "replicated callers=64", 0.95)
        .called("its primary, directly"),
    beside_rate("set on Cluster, 64 callers", "cluster callers=64", "single callers=64", 0.95)
        .called("one server"),
    beside_rate("set with confirm=replica, 64 callers", "confirmed callers=64", "sentinel callers=64", 0.6)
        .called("without"),
    bar(
        "set with confirm=replica, 1 caller, p50",
        (RUST, "confirmed callers=1", P50),
        (RUST, "sentinel callers=1", P50),
        2.5,
        false,
    )
    .called("without"),
    at_most("first write after a switch of Sentinel", (RUST, "sentinel_switch", "ms"), 500.0),
    at_most("first write after a promotion in a Cluster", (RUST, "cluster_switch", "ms"), 500.0),
    rate_in_go("Go: set, 1 caller", "set callers=1", "set callers=1 keys=1000 pool=20", 1.0),
    rate_in_go("Go: set, 32 callers", "set callers=32", "set callers=32 keys=1000 pool=20", 1.5),
    rate_in_go("Go: publish, 32 callers", "publish callers=32", "publish callers=32 pool=20", 1.5),
    bar(
        "Go: typed get",
        ("ponos go", "typed_get", GET),
        ("pulse", "get goroutines=1 keys=1000", GET),
        1.0,
        false,
    ),
    copies("Go: set until 8 copies show it, p50", "copies copies=8"),
    copies("Go: set until 32 copies show it, p50", "copies copies=32"),
];

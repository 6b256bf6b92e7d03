//! Benchmark goals for durable functions through Python, relative to Temporal and DBOS.

use super::{Bar, RATE, at_most, bar};

const PYTHON: &str = "ponos python";
const ON_POSTGRES: &str = "ponos python, postgres";
const MANY: &str = "functions at_once=64";
const OUTPUT: &str = "output tasks=200";
const ALONE: &str = "functions at_once=1";

/// Five times as many functions a second as a peer.
const fn fivefold(what: &'static str, ours: &'static str, peer: &'static str, label: &'static str) -> Bar {
    bar(what, (ours, label, RATE), (peer, label, RATE), 5.0, true)
}

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    fivefold("Functions of ten steps, 64 at once", PYTHON, "temporal", MANY),
    fivefold("The same on Postgres", ON_POSTGRES, "dbos", MANY),
    fivefold("Functions of ten steps, one alone", PYTHON, "temporal", ALONE),
    fivefold("The same on Postgres", ON_POSTGRES, "dbos", ALONE),
    at_most("Signal to a lingering handler, p50", (PYTHON, "signal_lingering", "p50_us"), 5_000.0),
    at_most("Signal to a suspended task, p50", (PYTHON, "signal_suspended", "p50_us"), 5_000.0),
    at_most("Output of 200 tasks to its readers, p99", ("ponos output", OUTPUT, "p99_us"), 200_000.0),
    at_most("The same on Postgres", ("ponos output, postgres", OUTPUT, "p99_us"), 200_000.0),
];

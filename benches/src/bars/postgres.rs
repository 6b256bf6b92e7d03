//! Benchmark goals on Postgres, relative to River in Go, and to graphile-worker and BullMQ in Node.

use super::{Bar, RATE, bar};

const GO: &str = "ponos go";
const NODE: &str = "ponos node";
const BACKLOG: &str = "backlog";

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    bar("Run a backlog, Go", (GO, BACKLOG, RATE), ("river", BACKLOG, RATE), 1.5, true),
    bar("Run a backlog, Node", (NODE, BACKLOG, RATE), ("graphile-worker", BACKLOG, RATE), 0.5, true),
    bar("Run a backlog, Node", (NODE, BACKLOG, RATE), ("bullmq", BACKLOG, RATE), 5.0, true),
    bar("Idle wait, Go", (GO, "idle_wait", "p50_us"), ("river", "idle_wait", "p50_us"), 2.0, false),
    bar("`ponos.enqueue`", (GO, "sql_enqueue", RATE), (GO, "plain_insert", RATE), 0.8, true)
        .called("a plain insert"),
    bar(
        "Run a backlog beside an old snapshot",
        (GO, "beside_snapshot", RATE),
        (GO, "before_snapshot", RATE),
        0.7,
        true,
    )
    .called("without it"),
];

//! Benchmark goals on Postgres, relative to River in Go, and to BullMQ in Node.

use super::{Bar, RATE, at_most, bar};

const GO: &str = "ponos go";
const NODE: &str = "ponos node";
const BACKLOG: &str = "backlog";
const GO_ON_LOOPBACK: &str = "ponos go, loopback";
const RIVER_ON_LOOPBACK: &str = "river, loopback";
const STEADY_WAIT: &str = "steady_wait";
const SERVER_TIME: &str = "steady_server_time";
const LONE_ENQUEUE: &str = "lone_enqueue";

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    bar("Run a backlog, Go, at 1 ms", (GO, BACKLOG, RATE), ("river", BACKLOG, RATE), 1.0, true),
    bar(
        "Wait at a steady load, Go, at 1 ms",
        (GO, STEADY_WAIT, "p50_us"),
        ("river", STEADY_WAIT, "p50_us"),
        1.0,
        false,
    ),
    bar(
        "The server's time at a steady load, Go, at 1 ms",
        (GO, SERVER_TIME, "mean_us"),
        ("river", SERVER_TIME, "mean_us"),
        1.0,
        false,
    ),
    bar(
        "One caller enqueues, Go, at 1 ms",
        (GO, LONE_ENQUEUE, RATE),
        ("river", LONE_ENQUEUE, RATE),
        0.8,
        true,
    ),
    bar(
        "Run a backlog, Go, on loopback",
        (GO_ON_LOOPBACK, BACKLOG, RATE),
        (RIVER_ON_LOOPBACK, BACKLOG, RATE),
        1.0,
        true,
    ),
    bar(
        "Wait at a steady load, Go, on loopback",
        (GO_ON_LOOPBACK, STEADY_WAIT, "p50_us"),
        (RIVER_ON_LOOPBACK, STEADY_WAIT, "p50_us"),
        1.0,
        false,
    ),
    bar(
        "The server's time at a steady load, Go, on loopback",
        (GO_ON_LOOPBACK, SERVER_TIME, "mean_us"),
        (RIVER_ON_LOOPBACK, SERVER_TIME, "mean_us"),
        1.0,
        false,
    ),
    bar(
        "One caller enqueues, Go, on loopback",
        (GO_ON_LOOPBACK, LONE_ENQUEUE, RATE),
        (RIVER_ON_LOOPBACK, LONE_ENQUEUE, RATE),
        0.8,
        true,
    ),
    bar(
        "The server's time with 50 workers",
        (GO_ON_LOOPBACK, "many_workers", "mean_us"),
        (GO_ON_LOOPBACK, "few_workers", "mean_us"),
        2.0,
        false,
    )
    .called("4 workers"),
    bar(
        "Run tasks at twice the load",
        (GO_ON_LOOPBACK, "overload", RATE),
        (GO_ON_LOOPBACK, "best_load", RATE),
        0.7,
        true,
    )
    .called("the best rate"),
    at_most("Tasks that run twice at that load", (GO_ON_LOOPBACK, "overload_repeated_runs", "count"), 0.0),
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

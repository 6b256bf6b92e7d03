//! Benchmark goals on Postgres, relative to River in Go, and to BullMQ in Node.

use super::{Bar, RATE, at_most, bar};

const GO: &str = "ponos go";
const NODE: &str = "ponos node";
const BACKLOG: &str = "backlog";
const GO_ON_LOOPBACK: &str = "ponos go, loopback";
const MEAN: &str = "mean_us";
const MEDIAN: &str = "p50_us";

/// Ponos in Go, and River.
type Programs = (&'static str, &'static str);
const AT_1_MS: Programs = (GO, "river");
const LOOPBACK: Programs = (GO_ON_LOOPBACK, "river, loopback");

const fn rate(what: &'static str, (ours, theirs): Programs, bench: &'static str, wanted: f64) -> Bar {
    bar(what, (ours, bench, RATE), (theirs, bench, RATE), wanted, true)
}

/// The goal is `speed` times as fast as River.
const fn time(
    what: &'static str,
    (ours, theirs): Programs,
    bench: &'static str,
    of: &'static str,
    speed: f64,
) -> Bar {
    bar(what, (ours, bench, of), (theirs, bench, of), 1.0 / speed, false)
}

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    rate("Run a backlog, at 1 ms", AT_1_MS, BACKLOG, 1.0),
    time("Wait at a steady load, at 1 ms", AT_1_MS, "steady_wait", MEDIAN, 0.8),
    time("The server's time at a steady load, at 1 ms", AT_1_MS, "steady_server_time", MEAN, 1.0),
    rate("One caller enqueues, at 1 ms", AT_1_MS, "lone_enqueue", 0.8),
    time("Deployment, 50/s: the server's time, at 1 ms", AT_1_MS, "deployment_50_server_time", MEAN, 1.0),
    time("Deployment, 50/s: enqueue, at 1 ms", AT_1_MS, "deployment_50_enqueue", MEDIAN, 0.9),
    time("Deployment, 200/s: the server's time, at 1 ms", AT_1_MS, "deployment_200_server_time", MEAN, 1.0),
    time("Deployment, 200/s: enqueue, at 1 ms", AT_1_MS, "deployment_200_enqueue", MEDIAN, 0.9),
    rate("Run a backlog, on loopback", LOOPBACK, BACKLOG, 1.0),
    time("Wait at a steady load, on loopback", LOOPBACK, "steady_wait", MEDIAN, 0.8),
    time("The server's time at a steady load, on loopback", LOOPBACK, "steady_server_time", MEAN, 1.0),
    rate("One caller enqueues, on loopback", LOOPBACK, "lone_enqueue", 0.8),
    time(
        "Deployment, 50/s: the server's time, on loopback",
        LOOPBACK,
        "deployment_50_server_time",
        MEAN,
        1.0,
    ),
    time("Deployment, 50/s: enqueue, on loopback", LOOPBACK, "deployment_50_enqueue", MEDIAN, 0.9),
    time(
        "Deployment, 200/s: the server's time, on loopback",
        LOOPBACK,
        "deployment_200_server_time",
        MEAN,
        1.0,
    ),
    time("Deployment, 200/s: enqueue, on loopback", LOOPBACK, "deployment_200_enqueue", MEDIAN, 0.9),
    rate("One caller enqueues without workers, on loopback", LOOPBACK, "enqueue_alone", 0.8),
    bar(
        "The server's time with 50 workers",
        (GO_ON_LOOPBACK, "many_workers", "mean_us"),
        (GO_ON_LOOPBACK, "few_workers", "mean_us"),
        2.0,
        false,
    )
    .called("4 workers"),
    bar(
        "Run tasks while 200 producers never pause",
        (GO_ON_LOOPBACK, "overload", RATE),
        (GO_ON_LOOPBACK, "best_load", RATE),
        0.7,
        true,
    )
    .called("the best rate"),
    at_most("Calls that fail at that load", (GO_ON_LOOPBACK, "overload_failed_calls", "count"), 0.0),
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

//! Benchmark goals for tasks that take time, relative to BullMQ in Node and asynq in Go.

use super::{Bar, GET, RATE, at_most, bar};

/// Ponos in a language, and its peer there.
type Pair = (&'static str, &'static str);

const NODE: Pair = ("ponos node", "bullmq");
const GO: Pair = ("ponos go", "asynq");
const OPTIONS: &str = "process options=true";
const BACKLOG: &str = "backlog durations=\"heavy\" workers=4";

/// A goal with an upper bound on the ratio to the peer's figure.
const fn near(what: &'static str, pair: Pair, label: &'static str, figure: &'static str, wanted: f64) -> Bar {
    bar(what, (pair.0, label, figure), (pair.1, label, figure), wanted, false)
}

/// Three times as many empty tasks a second as BullMQ.
const fn thrice(what: &'static str, label: &'static str) -> Bar {
    bar(what, (NODE.0, label, RATE), (NODE.1, label, RATE), 3.0, true)
}

/// Three rows for each language at each load, then the other rows.
macro_rules! rows {
    ($($pair:ident $name:literal $load:literal $params:literal,)* ; $($other:expr,)*) => {
        &[$(
            near(concat!($name, ": mean wait, ", $load), $pair, concat!("wait ", $params), "mean_us", 1.1),
            near(concat!($name, ": p99 wait, ", $load), $pair, concat!("wait ", $params), "p99_us", 1.1),
            at_most(
                concat!($name, ": mean wait above an ideal queue, ", $load),
                ($pair.0, concat!("wait_above_ideal ", $params), "mean_us"),
                1_000.0,
            ),
        )* $($other,)*]
    };
}

/// The rows of the table.
pub(crate) const BARS: &[Bar] = rows![
    NODE "Node" "exponential, 50 % load" "durations=\"exponential\" load=50 workers=4",
    NODE "Node" "exponential, 85 % load" "durations=\"exponential\" load=85 workers=8",
    NODE "Node" "heavy tail, 50 % load" "durations=\"heavy\" load=50 workers=8",
    NODE "Node" "heavy tail, 85 % load" "durations=\"heavy\" load=85 workers=4",
    GO "Go" "exponential, 50 % load" "durations=\"exponential\" load=50 workers=4",
    GO "Go" "exponential, 85 % load" "durations=\"exponential\" load=85 workers=8",
    GO "Go" "heavy tail, 50 % load" "durations=\"heavy\" load=50 workers=8",
    GO "Go" "heavy tail, 85 % load" "durations=\"heavy\" load=85 workers=4",
    ;
    near("Node: a backlog of uneven tasks", NODE, BACKLOG, "ms", 1.05),
    near("Go: a backlog of uneven tasks", GO, BACKLOG, "ms", 1.05),
    thrice("Node: enqueue empty tasks of 100 B", "enqueue bytes=100"),
    thrice("Node: enqueue empty tasks of 1 KB", "enqueue bytes=1000"),
    thrice("Node: run empty tasks of 100 B", "process bytes=100"),
    thrice("Node: run empty tasks of 1 KB", "process bytes=1000"),
    bar("Node: run tasks with a limit, ids and priorities", (NODE.0, OPTIONS, RATE), (NODE.1, OPTIONS, RATE), 1.7, true),
    near("Node: server's time for a lone task", NODE, "lone_task", GET, 1.0 / 1.2),
    near("Node: the same with a limit, an id and a priority", NODE, "lone_task options=true", GET, 1.0 / 1.2),
    near("Node: enqueue to result, p50", NODE, "result", "p50_us", 0.4),
];

//! Benchmark goals for a SQLite file through Python, relative to huey with the same flushing.

use super::{Bar, RATE, bar};

const PYTHON: &str = "ponos python";
const MANY: &str = "enqueue callers=64";
const ALONE: &str = "enqueue callers=1";
const BLOCKING: &str = "lone_enqueue workers=0";
const BESIDE_WORKER: &str = "lone_enqueue workers=1";
const LONG: &str = "backlog waiting=1000000";
const SHORT: &str = "backlog waiting=10000";

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    bar("Enqueue, 64 callers", (PYTHON, MANY, RATE), ("huey", MANY, RATE), 5.0, true),
    bar("Enqueue, one coroutine", (PYTHON, ALONE, RATE), ("huey", ALONE, RATE), 0.6, true),
    bar("Enqueue, one thread", (PYTHON, BLOCKING, RATE), ("huey", BLOCKING, RATE), 0.6, true),
    bar(
        "Enqueue, one thread beside a worker",
        (PYTHON, BESIDE_WORKER, RATE),
        ("huey", BESIDE_WORKER, RATE),
        0.5,
        true,
    ),
    bar("Run tasks, 1,000,000 waiting", (PYTHON, LONG, RATE), (PYTHON, SHORT, RATE), 0.7, true)
        .called("10,000 waiting"),
];

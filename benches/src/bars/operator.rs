//! Benchmark goals for the dashboard, the doctor, metrics, history and logs.

use super::{Bar, RATE, RUST, at_most, bar};

const fn page(what: &'static str, label: &'static str) -> Bar {
    at_most(what, (RUST, label, "ms"), 200.0)
}

const fn metered(what: &'static str, on: &'static str, off: &'static str) -> Bar {
    bar(what, (RUST, on, RATE), (RUST, off, RATE), 0.97, true).called("without")
}

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    page("overview", "overview"),
    page("kinds of the pool, with the causes of their waits", "kinds"),
    page("page of dead tasks", "dead_page"),
    page("page of queued tasks of one kind", "queued_page"),
    page("one step of a search in errors", "search_step"),
    page("scrape of the server's metrics", "scrape"),
    at_most("search through 100,000 errors", (RUST, "search", "ms"), 5_000.0),
    at_most("longest server call of all these, in µs", (RUST, "longest_read", "count"), 5_000.0),
    at_most(
        "longest server call of a retry of 10,000 tasks, in µs",
        (RUST, "longest_retry", "count"),
        5_000.0,
    ),
    at_most("overview of 200 pools", (RUST, "overview_1", "ms"), 1_000.0),
    at_most("`ponos doctor` for 200 pools", (RUST, "doctor_1", "ms"), 1_000.0),
    at_most("longest server call of these two, in µs", (RUST, "longest_1", "count"), 5_000.0),
    at_most("overview of 200 pools with two priorities", (RUST, "overview_2", "ms"), 1_000.0),
    at_most("`ponos doctor` for these", (RUST, "doctor_2", "ms"), 1_000.0),
    at_most("longest server call with two priorities, in µs", (RUST, "longest_2", "count"), 5_000.0),
    metered("tasks on Redis with history", "returns history=true", "returns history=false"),
    metered("tasks of 20 to 80 ms on Redis that log a line", "steady log=true", "steady log=false"),
    metered("the same in short bursts", "bursts log=true", "bursts log=false"),
    metered("empty tasks on Redis that log a line", "returns log=true", "returns log=false"),
    metered("tasks on Redis with metrics", "redis_task metrics=true", "redis_task metrics=false"),
    metered("sets on Redis with metrics", "redis_set metrics=true", "redis_set metrics=false"),
    metered("tasks in memory with metrics", "memory_task metrics=true", "memory_task metrics=false"),
    metered("sets in memory with metrics", "memory_set metrics=true", "memory_set metrics=false"),
];

//! Benchmark goals for a pool with parts, each beside one without parts on one shard. A shard has one part, unless a row says otherwise.

use super::{Bar, RATE, RUST, bar};

const fn capacity(what: &'static str, ours: &'static str, single: &'static str, wanted: f64) -> Bar {
    bar(what, (RUST, ours, RATE), (RUST, single, RATE), wanted, true).called("one shard")
}

const fn time(
    what: &'static str,
    ours: &'static str,
    single: &'static str,
    figure: &'static str,
    wanted: f64,
) -> Bar {
    bar(what, (RUST, ours, figure), (RUST, single, figure), wanted, false).called("one part")
}

const ONE_SHARD: &str = "busiest parts=1 shards=1";

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    time(
        "the busiest of four shards, for a task",
        "busiest parts=4 shards=4",
        ONE_SHARD,
        "ns_per_op",
        1.0 / 3.0,
    ),
    capacity("capacity on four shards", "busiest parts=4 shards=4", ONE_SHARD, 3.5),
    capacity("capacity on four shards, with two parts on each", "busiest parts=8 shards=4", ONE_SHARD, 3.5),
    capacity("capacity on eight shards", "busiest parts=8 shards=8", ONE_SHARD, 6.5),
    capacity(
        "capacity on four shards, with skewed tenants",
        "skewed parts=4 shards=4",
        "skewed parts=1 shards=1",
        2.5,
    ),
    capacity(
        "by the clock on four shards, each with a tenth of a core",
        "throttled parts=4 shards=4",
        "throttled parts=1 shards=1",
        3.5,
    ),
    time("16 parts on one shard, for a task", "busiest parts=16 shards=1", ONE_SHARD, "ns_per_op", 1.3),
    time(
        "idle wait on four shards, p50",
        "idle_wait parts=4 shards=4",
        "idle_wait parts=1 shards=1",
        "p50_us",
        1.2,
    ),
];

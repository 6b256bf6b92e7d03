//! What rings are to reach, beside a plain Redis server and Olric, whose members are in as many processes as the peers.

use super::{Bar, GET, RATE, RUST, at_most, bar, rate, within};

const OLRIC: &str = "olric";
const REDIS: &str = "raw redis";

/// Beside what redis-benchmark reaches with as many clients.
const fn redis(what: &'static str, label: &'static str, command: &'static str, wanted: f64) -> Bar {
    bar(what, (RUST, label, RATE), (REDIS, command, RATE), wanted, true).called("redis-benchmark")
}

const fn faster(what: &'static str, label: &'static str) -> Bar {
    beside_olric(what, label)
}

const fn in_go(what: &'static str, label: &'static str) -> Bar {
    bar(what, ("ponos go", label, RATE), (OLRIC, label, RATE), 1.5, true)
}

const fn beside_olric(what: &'static str, label: &'static str) -> Bar {
    bar(what, (RUST, label, RATE), (OLRIC, label, RATE), 1.0, true)
}

/// Beside the same round trips with no work at either end: they are to be most of a call's time.
const fn beside_echo(what: &'static str, label: &'static str, echo: &'static str) -> Bar {
    bar(what, (RUST, label, RATE), (RUST, echo, RATE), 0.5, true).called("TCP echo")
}

/// The slowest calls beside the median.
const fn tail(what: &'static str, label: &'static str) -> Bar {
    bar(what, (RUST, label, "p99_us"), (RUST, label, "p50_us"), 5.0, false).called("p50")
}

const fn one_down(what: &'static str, label: &'static str, healthy: &'static str) -> Bar {
    bar(what, (RUST, label, RATE), (RUST, healthy, RATE), 0.8, true).called("all up")
}

const SET: &str = "set callers=64 copies=1 processes=1";
const READ: &str = "get callers=64 copies=1 processes=1";
const SET_3: &str = "set callers=64 copies=3 processes=1";
const READ_3: &str = "get callers=64 copies=3 processes=1";
const RAW_SET: &str = "raw_set clients=64 pipeline=1";
const RAW_GET: &str = "raw_get clients=64 pipeline=1";

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    within("get of a key that this peer has alone", RUST, "get_alone", 2_000.0),
    redis("ring: set, 64 callers, 1 copy", SET, RAW_SET, 1.0),
    redis("ring: get, 64 callers, 1 copy", READ, RAW_GET, 1.0),
    redis("ring: set, 64 callers, 2 of 3 copies", SET_3, RAW_SET, 0.5),
    faster("ring: set, 64 callers, 1 copy", SET),
    faster("ring: get, 64 callers, 1 copy", READ),
    faster("ring: set, 64 callers, 2 of 3 copies", SET_3),
    faster("ring: get, 64 callers, 2 of 3 copies", READ_3),
    within("processor time of a set, 1 copy", RUST, SET, 15_000.0),
    within("processor time of a get, 1 copy", RUST, READ, 12_000.0),
    within("processor time of a set, 3 copies", RUST, SET_3, 45_000.0),
    within("processor time of a get, 3 copies", RUST, READ_3, 35_000.0),
    one_down(
        "incr of one key, one of three peers down, 2 callers",
        "incr_one_down callers=2",
        "incr_healthy callers=2",
    ),
    one_down(
        "incr of one key, one of three peers down, 16 callers",
        "incr_one_down callers=16",
        "incr_healthy callers=16",
    ),
    at_most("a fourth peer joins, 1,000,000 keys", (RUST, "join keys=1000000", "ms"), 20_000.0),
    rate("records that this peer gets", RUST, "handed_over", 250_000.0),
    // A tenth of the keys of the join, in a fifth of its time: this also has the vote on the next view.
    at_most("new copies after a peer is lost, 100,000 keys", (RUST, "replicate keys=100000", "ms"), 4_000.0),
    bar(
        "get while that peer joins",
        (RUST, "served joining=true", RATE),
        (RUST, "served joining=false", RATE),
        0.7,
        true,
    )
    .called("before"),
    at_most("bytes for each key and copy, without key and value", (RUST, "overhead", "count"), 150.0),
    tail("p99 of a set, 1 copy", SET),
    tail("p99 of a get, 1 copy", READ),
    tail("p99 of a set, 3 copies", SET_3),
    tail("p99 of a get, 3 copies", READ_3),
    beside_olric("ring: set, 1 caller, 1 copy", "set callers=1 copies=1 processes=1"),
    beside_olric("ring: get, 1 caller, 1 copy", "get callers=1 copies=1 processes=1"),
    beside_olric("ring: set, 16 callers, 1 copy", "set callers=16 copies=1 processes=1"),
    beside_olric("ring: get, 16 callers, 1 copy", "get callers=16 copies=1 processes=1"),
    beside_olric("ring: set, 256 callers, 1 copy", "set callers=256 copies=1 processes=1"),
    beside_olric("ring: get, 256 callers, 1 copy", "get callers=256 copies=1 processes=1"),
    beside_olric("ring: set, 1 caller, 2 of 3 copies", "set callers=1 copies=3 processes=1"),
    beside_olric("ring: get, 1 caller, 2 of 3 copies", "get callers=1 copies=3 processes=1"),
    in_go("Go: ring: set, 1 caller, 2 of 3 copies", "set callers=1 copies=3 processes=1"),
    in_go("Go: ring: get, 1 caller, 2 of 3 copies", "get callers=1 copies=3 processes=1"),
    beside_olric("ring: set, 16 callers, 2 of 3 copies", "set callers=16 copies=3 processes=1"),
    beside_olric("ring: get, 16 callers, 2 of 3 copies", "get callers=16 copies=3 processes=1"),
    beside_olric("ring: set, 256 callers, 2 of 3 copies", "set callers=256 copies=3 processes=1"),
    beside_olric("ring: get, 256 callers, 2 of 3 copies", "get callers=256 copies=3 processes=1"),
    bar("processor time of a set, 3 copies", (RUST, SET_3, GET), (OLRIC, SET_3, GET), 1.0, false),
    beside_olric("four processes: set, 1 caller, 1 copy", "set callers=1 copies=1 processes=4"),
    beside_olric("four processes: get, 1 caller, 1 copy", "get callers=1 copies=1 processes=4"),
    beside_olric("four processes: set, 1 caller, 2 of 3 copies", "set callers=1 copies=3 processes=4"),
    beside_olric("four processes: get, 1 caller, 2 of 3 copies", "get callers=1 copies=3 processes=4"),
    beside_echo(
        "four processes: get, 1 caller, 1 copy",
        "get callers=1 copies=1 processes=4",
        "echo callers=1 trips=1",
    ),
    beside_echo(
        "four processes: set, 1 caller, 2 of 3 copies",
        "set callers=1 copies=3 processes=4",
        "echo callers=1 trips=2",
    ),
    beside_olric("four processes: set, 64 callers, 1 copy", "set callers=64 copies=1 processes=4"),
    beside_olric("four processes: get, 64 callers, 1 copy", "get callers=64 copies=1 processes=4"),
    beside_olric("four processes: set, 64 callers, 2 of 3 copies", "set callers=64 copies=3 processes=4"),
    beside_olric("four processes: get, 64 callers, 2 of 3 copies", "get callers=64 copies=3 processes=4"),
    within(
        "four processes: processor time of a set, 1 copy",
        RUST,
        "set callers=64 copies=1 processes=4",
        15_000.0,
    ),
    within(
        "four processes: processor time of a get, 1 copy",
        RUST,
        "get callers=64 copies=1 processes=4",
        12_000.0,
    ),
    within(
        "four processes: processor time of a set, 3 copies",
        RUST,
        "set callers=64 copies=3 processes=4",
        45_000.0,
    ),
    within(
        "four processes: processor time of a get, 3 copies",
        RUST,
        "get callers=64 copies=3 processes=4",
        35_000.0,
    ),
];

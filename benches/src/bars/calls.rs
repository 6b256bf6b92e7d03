//! What one caller of a package is to wait for, beside the language's own Redis client in the same program; how often a
//! handler is to be called; and what payloads of 10 KB are to reach.

use super::{Bar, Figure, RATE, RUST, bar, rate, reference};

const GO: &str = "ponos go";
const NODE: &str = "ponos node";
const PYTHON: &str = "ponos python";
const PULSE: &str = "pulse";

/// One call beside a plain command of another client.
const fn alone(
    what: &'static str,
    program: &'static str,
    ours: &'static str,
    (client, theirs): (&'static str, &'static str),
) -> Bar {
    reference(what, (program, ours, "p50_us"), (program, theirs, "p50_us")).called(client)
}

const SET: &str = "alone call=\"set\"";
const HSET: &str = "alone call=\"hset\"";
const PUBLISH: &str = "alone call=\"publish\"";
const XADD: &str = "alone call=\"xadd\"";

/// More a second than Pulse, through Go.
const fn large(what: &'static str, ours: &'static str, theirs: Figure) -> Bar {
    bar(what, (GO, ours, RATE), theirs, 1.0, true)
}

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    alone("Python: set, 1 caller, p50", PYTHON, SET, ("redis-py, HSET", HSET)),
    alone("Python: publish, 1 caller, p50", PYTHON, PUBLISH, ("redis-py, XADD", XADD)),
    alone("Node: set, 1 caller, p50", NODE, SET, ("ioredis, HSET", HSET)),
    alone("Node: publish, 1 caller, p50", NODE, PUBLISH, ("ioredis, XADD", XADD)),
    alone("Go: set, 1 caller, p50", GO, SET, ("go-redis, HSET", HSET)),
    alone("Go: publish, 1 caller, p50", GO, PUBLISH, ("go-redis, XADD", XADD)),
    rate("Python: events given to a handler, memory", PYTHON, "handled", 150_000.0),
    rate("Node: events given to a handler, memory", NODE, "handled", 150_000.0),
    rate("Go: events given to a handler, memory", GO, "handled", 400_000.0),
    reference(
        "publish of 10 KB, 64 callers, beside XADD of 10 KB",
        (RUST, "publish callers=64", RATE),
        ("raw redis", "raw_xadd clients=50 pipeline=1", RATE),
    )
    .called("redis-benchmark"),
    large(
        "Go: set of 10 KB, 64 callers",
        "set callers=64",
        (PULSE, "set callers=64 keys=1000 pool=20", RATE),
    ),
    large(
        "Go: publish of 10 KB, 64 callers",
        "publish callers=64",
        (PULSE, "publish callers=64 pool=20", RATE),
    ),
    large("Go: consume 10 KB with acks", "consume", (PULSE, "consume acking=16 consumers=1", RATE)),
];

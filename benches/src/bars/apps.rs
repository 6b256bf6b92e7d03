//! Benchmark goals for the limiter, pub/sub and the sidecar.

use super::{Bar, RATE, RUST, bar, rate, reference, within};

const MANY: &str = "many_keys callers=64";
const COUNTED: &str = "incr pipeline=1000";
const HOT: &str = "hot_key callers=64";

const fn beside(what: &'static str, label: &'static str, peer: &'static str, wanted: f64) -> Bar {
    bar(what, (RUST, label, RATE), (peer, label, RATE), wanted, true)
}

const fn python(what: &'static str, label: &'static str, peer: &'static str) -> Bar {
    bar(what, ("ponos python", label, RATE), (peer, label, RATE), 1.0, true)
}

const fn lone(peer: &'static str, wanted: f64) -> Bar {
    let what = "pub/sub: a lone message and its answer, p50";
    bar(what, (RUST, "round_trip", "p50_us"), (peer, "round_trip", "p50_us"), wanted, false)
}

const fn served(what: &'static str, program: &'static str, label: &'static str, wanted: f64) -> Bar {
    bar(what, (program, label, RATE), ("redis-server", label, RATE), wanted, true)
}

const fn pipelined(what: &'static str, program: &'static str, label: &'static str) -> Bar {
    reference(what, (program, label, RATE), ("redis-server", label, RATE))
}

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    beside("limiter: 10,000 keys", MANY, "gubernator", 3.0),
    rate("limiter: 10,000 keys", RUST, MANY, 150_000.0),
    bar(
        "limiter: the first check of each key",
        (RUST, "new_keys", RATE),
        ("gubernator", MANY, RATE),
        1.0,
        true,
    )
    .called("gubernator, any check"),
    beside("limiter: one key", HOT, "gubernator", 1.0),
    rate("limiter: one key", RUST, HOT, 100_000.0),
    rate("limiter: one key, exact", RUST, "hot_key_exact callers=64", 20_000.0),
    within("limiter: one key, leased, 1 caller", RUST, "hot_key_leased", 200.0),
    beside("pub/sub: deliveries", "deliveries", "core NATS", 1.0),
    beside("pub/sub: deliveries", "deliveries", "Redis", 2.0),
    rate("pub/sub: deliveries", RUST, "deliveries", 1_000_000.0),
    bar(
        "pub/sub: deliveries while a fifth subscriber does not read",
        (RUST, "beside_a_stalled_subscriber", RATE),
        (RUST, "deliveries", RATE),
        0.9,
        true,
    )
    .called("without it"),
    lone("core NATS", 1.0),
    lone("Redis", 0.7),
    python("limiter in Python: 10,000 keys", MANY, "gubernator"),
    python("pub/sub in Python: deliveries", "deliveries", "Redis"),
    served("one of three sidecars: GET", "three sidecars", "get pipeline=1", 0.7),
    served("one of three sidecars: SET", "three sidecars", "set pipeline=1", 0.7),
    pipelined("one of three sidecars: GET, pipelines of 16", "three sidecars", "get pipeline=16"),
    pipelined("one of three sidecars: SET, pipelines of 16", "three sidecars", "set pipeline=16"),
    pipelined("one of three sidecars: INCR of one key, pipelines of 1,000", "three sidecars", COUNTED),
    served("a lone sidecar: GET", "one sidecar", "get pipeline=1", 0.7),
    served("a lone sidecar: SET", "one sidecar", "set pipeline=1", 0.7),
    pipelined("a lone sidecar: GET, pipelines of 16", "one sidecar", "get pipeline=16"),
    pipelined("a lone sidecar: SET, pipelines of 16", "one sidecar", "set pipeline=16"),
];

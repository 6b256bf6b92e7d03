//! What worker pools are to reach, beside the task queues that Go and Node programs use most, and Pulse.

use super::{Bar, Figure, GET, RATE, RUST, at_most, bar, rate, within};

const ASYNQ: &str = "asynq";
const BULLMQ: &str = "bullmq";
const FAILOVER: &str = "from kill -9 of a worker until its task runs again";
const ENQUEUE: &str = "enqueue callers=64";
const PROCESS: &str = "process concurrency=64";

/// Three times as many tasks a second.
const fn thrice(what: &'static str, label: &'static str, peer: &'static str) -> Bar {
    bar(what, (RUST, label, RATE), (peer, label, RATE), 3.0, true)
}

/// What another one pays for the same task.
const fn cheaper(what: &'static str, label: &'static str, figure: &'static str, peer: &'static str) -> Bar {
    bar(what, (RUST, label, figure), (peer, label, figure), 0.5, false)
}

const fn pick_up(program: &'static str, figure: &'static str) -> Figure {
    (program, "pick_up", figure)
}

/// The server's time for a task of the large application, relative to the small one.
const fn flat(what: &'static str, label: &'static str) -> Bar {
    bar(what, (RUST, label, GET), (RUST, "application kinds=1 parts=1", GET), 3.0, false)
        .called("one kind and tenant")
}

const fn python_function(peer: &'static str, wanted: f64) -> Bar {
    bar(
        "run a typed `def` function in Python",
        ("ponos python", "process_def", RATE),
        (peer, "process", RATE),
        wanted,
        true,
    )
}

/// The rows of the table.
pub(crate) const BARS: &[Bar] = &[
    flat(
        "server's time for a task of a large application; workers run all kinds",
        "application kinds=300 parts=1",
    ),
    flat("the same; each worker runs a tenth of the kinds", "application kinds=300 parts=10"),
    at_most(
        "script calls over 5 ms among 1,000, large application",
        (RUST, "long_calls kinds=300 parts=1", "count"),
        1.0,
    ),
    python_function("dramatiq", 1.5),
    python_function("celery", 4.0),
    bar(
        "the same, while one producer in another process adds the tasks",
        ("ponos python", "process_live", RATE),
        ("dramatiq", "process_live", RATE),
        1.0,
        true,
    ),
    rate("run tasks on memory://", RUST, "process_embedded", 100_000.0),
    thrice("enqueue, 64 callers", ENQUEUE, ASYNQ),
    thrice("enqueue, 64 callers", ENQUEUE, BULLMQ),
    thrice("enqueue, 64 callers", ENQUEUE, "arq"),
    thrice("run tasks, 64 at once", PROCESS, ASYNQ),
    thrice("run tasks, 64 at once", PROCESS, BULLMQ),
    bar(
        "dispatch of residents, 16 callers",
        (RUST, "dispatch callers=16", RATE),
        ("pulse", "dispatch callers=16", RATE),
        10.0,
        true,
    ),
    bar(
        "enqueue to handler, idle worker, p50",
        pick_up(RUST, "p50_us"),
        pick_up(BULLMQ, "p50_us"),
        0.5,
        false,
    ),
    bar(
        "enqueue to handler, idle worker, p99",
        pick_up(RUST, "p99_us"),
        pick_up(BULLMQ, "p99_us"),
        0.5,
        false,
    ),
    bar(
        "enqueue to handler, idle worker, p50",
        pick_up(RUST, "p50_us"),
        pick_up(ASYNQ, "p50_us"),
        0.5,
        false,
    ),
    cheaper("server's processor time for a task", "server_cpu", GET, ASYNQ),
    cheaper("server's processor time for a task", "server_cpu", GET, BULLMQ),
    within("server's processor time for a task", RUST, "server_cpu", 25_000.0),
    cheaper(FAILOVER, "failover", "ms", ASYNQ),
    cheaper(FAILOVER, "failover", "ms", BULLMQ),
    cheaper(FAILOVER, "failover", "ms", "pulse"),
    bar(
        "run tasks in Python, 64 at once",
        ("ponos python", PROCESS, RATE),
        ("arq", PROCESS, RATE),
        3.0,
        true,
    ),
    cheaper("server's processor time for a task", "server_cpu", GET, "arq"),
    cheaper("commands for a task", "commands", "count", "arq"),
    cheaper("bytes of a waiting task of 100", "bytes_waiting", "count", "arq"),
    at_most("commands for a task", (RUST, "commands", "count"), 4.0),
    at_most("bytes of a waiting task of 100", (RUST, "bytes_waiting", "count"), 350.0),
    at_most("enqueue to handler, idle worker, p50", pick_up(RUST, "p50_us"), 1_000.0),
    at_most("enqueue to handler, idle worker, p99", pick_up(RUST, "p99_us"), 3_000.0),
    rate("long-term aim: run tasks, 64 at once", RUST, PROCESS, 150_000.0),
    rate("long-term aim: run tasks in Python", "ponos python", PROCESS, 100_000.0),
    bar(
        "dispatch and start while 10,000 residents run",
        (RUST, "dispatch_and_start running=10000", RATE),
        (RUST, "dispatch_and_start running=0", RATE),
        0.8,
        true,
    )
    .called("while none runs"),
    cheaper("commands for a task", "commands", "count", ASYNQ),
    cheaper("commands for a task", "commands", "count", BULLMQ),
    cheaper("bytes of a waiting task of 100", "bytes_waiting", "count", ASYNQ),
    cheaper("bytes of a waiting task of 100", "bytes_waiting", "count", BULLMQ),
    bar(
        "small tenants beside one with 100,000 tasks",
        (RUST, "small_tenants beside_a_large_one=true", "ms"),
        (RUST, "small_tenants beside_a_large_one=false", "ms"),
        1.2,
        false,
    ),
    bar(
        "run tasks that two limits count",
        (RUST, "process limits=2", RATE),
        (RUST, "process limits=0", RATE),
        0.9,
        true,
    ),
];

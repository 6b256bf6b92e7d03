//! The classes that have calls: what they inherit, and what Python says of them.

/// A class that has calls, and the object that they are of.
pub(super) struct Class {
    pub(super) name: &'static str,
    pub(super) of: &'static str,
    /// What it inherits, if that is the same for several.
    pub(super) base: &'static str,
    /// What its calls go through besides, for type checkers.
    pub(super) has: &'static [&'static str],
    /// Whether nothing of it is written by hand: else a class of another name inherits its calls.
    pub(super) is_whole: bool,
    /// Its documentation, if that is not the description's.
    pub(super) about: &'static str,
}

/// Holds a thing of the core, and the codec of its values.
pub(super) const HELD: &str = "Held[V]";
/// Has handlers called.
pub(super) const HANDLED: &str = "Handled[V]";
/// What a class of the native half has itself, or is made in many ways.
pub(super) const OWN: &str = "Generic[V]";

const OPENED_BY_NAME: &str = "_opened: Callable[..., Any]";
const ASK: &str = "_ask: Callable[..., Any]";
const ENCODE: &str = "_encode: Callable[[V], bytes]";

const STREAM: &str = "\
A handle to a stream, made by `client.stream`: share it between tasks, threads and event loops.

A stream is an ordered log of events with topics. Readers each see all of it, sinks of one group share the work. Every event is
delivered to a group at least once, until it is acknowledged; what was trimmed before it could be read is told as a `Gap`, a
deletion as `Deleted`. It exists from the first publish or sink on.";

const TXN: &str = "\
A transaction being put together; nothing happens before `commit`, or the end of `async with`.

If all conditions hold, the operations before `otherwise` are done, else those after it. Each sees what those before it have done.
One that is refused (a bound, a wrong type) refuses the whole. Calls can be chained:";

const SERVING: &str = "\
A group that is being served by `Stream.serve`, until it is closed, or its stream or client is; also if nobody keeps it.
`async with` closes it at the end.";

const POOL: &str = "\
A handle to a worker pool, made by `client.pool`: share it between tasks, threads and event loops.

Programs ask it for tasks, and workers, in the same or in other programs, run them. An accepted task runs until it has ended, as
long as there is a worker for its kind. Two workers never own it at the same time. After a failure, or the death of its worker, its
handler starts again (at least once), but only the result of one run counts.";

const TASK: &str = "\
A task that a pool was asked for, made by `Pool.enqueue` or `Pool.task`: `await task.result()` waits for its end.";

const JOB: &str = "\
A task that a handler works on: `await job.progress(\"3 of 7\")` says how far it is. What is written by it is refused if another
worker has the task by then.";

const WORKER: &str = "\
Handlers that run tasks of a pool, begun by `Pool.work`, until it is closed, or its pool or client is; also if nobody keeps it.
`async with` closes it at the end.";

const RING: &str = "\
This process as a peer of a ring, made by `ponos.join_ring`: share it between tasks, threads and event loops.

Each key is kept on several peers, and any peer takes any call. Peers can come, go and die while the ring works: the others make new
copies. At the end of `async with` it leaves the ring, and hands its keys over; `close` ends it at once.";

const STORE: &str = "\
Keys and values that the peers of a ring keep together, made by `ring.store`.

A write returns when most of the peers that keep the key have it, and a read asks as many. So each read shows the last write that had
returned in any process, and a write survives as long as one peer that has it does.";

const MULTISTORE: &str = "\
Keys with several values, which the peers of a ring keep together, made by `ring.multistore`.

A write replaces the values that it has seen. If two programs write a key at the same time, the key keeps both values until a program
replaces them with one. A key can also be a set, with `add` and `remove`.";

/// One that is written by hand, but for its calls.
const fn part(
    name: &'static str,
    of: &'static str,
    base: &'static str,
    has: &'static [&'static str],
) -> Class {
    Class { name, of, base, has, is_whole: false, about: "" }
}

/// One of which nothing is written by hand.
const fn whole(name: &'static str, base: &'static str, about: &'static str) -> Class {
    Class { name, of: name, base, has: &[], is_whole: true, about }
}

pub(super) const CLASSES: &[Class] = &[
    part("Scope", "Client", "Held[Any]", &[OPENED_BY_NAME, "_scope: str | None"]),
    part("Client", "Client", "", &[ASK]),
    part("Reads", "Reads", OWN, &[ASK]),
    part("Map", "Map", OWN, &[ASK, ENCODE, "_name: str", "_codec: Codec[V]", "_origin: tuple[Any, ...]"]),
    whole("Txn", OWN, TXN),
    whole("Stream", HELD, STREAM),
    whole("Serving", HANDLED, SERVING),
    whole("Pool", HELD, POOL),
    whole("Task", HELD, TASK),
    whole("Job", HELD, JOB),
    whole("Worker", HANDLED, WORKER),
    whole("Command", HELD, ""),
    whole("Channel", HELD, ""),
    whole("Limiter", "Held[Any]", ""),
    whole("PubSub", HELD, ""),
    whole("Store", HELD, STORE),
    whole("Multistore", HELD, MULTISTORE),
    whole("Ring", "Held[Any]", RING),
    part("Delivery", "Sink", "", &[ASK]),
];

// @generated from bindings-core/src/api by `make generate`: the words of the core.

/**
 * How an attempt has ended.
 *
 * - `"running"`: It has not ended.
 * - `"done"`: It has succeeded.
 * - `"failed"`: Its handler has failed, or ran past its time limit.
 * - `"crashed"`: Its worker has died.
 */
export type AttemptOutcome = "running" | "done" | "failed" | "crashed";

/**
 * Why a handler should stop, mildest first.
 *
 * - `"draining"`: The program is closing; the handler may finish.
 * - `"cancelled"`: The handler was cancelled.
 * - `"deadline"`: Its time is over.
 * - `"fenced"`: Another consumer or worker has the event or task now, so the result does not count.
 * - `"closed"`: Nobody waits for the handler any more.
 */
export type CancelLevel = "draining" | "cancelled" | "deadline" | "fenced" | "closed";

/**
 * What happens to runs that were missed. A run is missed when the next one is due too, or after a minute.
 *
 * - `"skip"`: They are left out.
 * - `"once"`: The last one stands for all.
 * - `"all"`: Each is made up for. They run one after the other, unless the schedule allows overlap.
 */
export type CatchUp = "skip" | "once" | "all";

/**
 * What makes the value of a checkpoint.
 *
 * - `"once"`: A function of the handler, or a step on maps and streams.
 * - `"sleep"`: The end of a sleep.
 * - `"signal"`: A signal.
 * - `"call"`: A child task.
 * - `"first"`: The first of several other checkpoints.
 */
export type CheckpointKind = "once" | "sleep" | "signal" | "call" | "first";

/**
 * How far a checkpoint is. Only a pending one changes.
 *
 * - `"pending"`: It has no outcome yet.
 * - `"done"`: It has a value, which may be empty.
 * - `"failed"`: Its function or its child task has failed for good.
 * - `"cancelled"`: Its child task was cancelled.
 * - `"timed_out"`: Its time was over first.
 */
export type CheckpointState = "pending" | "done" | "failed" | "cancelled" | "timed_out";

/**
 * Whether a client reaches its engine.
 *
 * - `"live"`: It is connected and its writes are taken, as far as it knows.
 * - `"lost"`: It is not connected, or the store takes no writes. It tries again; reads show the last known
 * state.
 * - `"refused"`: The server refuses the user or the password. It tries again; log in with
 * `Ponos::authenticate`.
 * - `"closed"`: The client was closed.
 */
export type ClientStatus = "live" | "lost" | "refused" | "closed";

/**
 * How many of the peers that keep a key have to answer, however many there are.
 *
 * - `"one"`: One of them.
 * - `"quorum"`: More than half of them.
 * - `"all"`: All of them.
 */
export type Consistency = "one" | "quorum" | "all";

/**
 * The kind of an error: it says what the caller should do.
 *
 * - `"invalid"`: The call itself is wrong: a bad name, size, option or URL, or a value of another type.
 * Correct the call.
 * - `"not_found"`: What was asked for does not exist.
 * - `"conflict"`: A condition of the write did not hold; nothing has changed. Read again and decide again.
 * - `"closed"`: The client, the map or the stream is closed. Open it again.
 * - `"timeout"`: The call took too long. If `maybeApplied` is true, read before you repeat a write that is
 * not idempotent.
 * - `"unavailable"`: The engine cannot be reached, or the connection was lost during the call. Local reads
 * still work; try again later. If `maybeApplied` is true, read before you repeat a write that is not
 * idempotent.
 * - `"quorum"`: Not enough peers of a ring have answered in time. Try again, or ask for fewer; if
 * `maybeApplied` is true, read before you repeat a write that is not idempotent.
 * - `"limited"`: A limit was reached. Wait, or ask for less.
 * - `"fenced"`: Another consumer or worker owns the event or the task now. Stop working on it.
 * - `"internal"`: A bug in Ponos or in the engine. Please report it.
 * - `"suspended"`: The task waits without a worker, and its handler is called again when the wait is over.
 * Pass this error on, and undo nothing.
 * - `"task_cancelled"`: The task of a workflow is cancelled or has expired. Undo its steps, and then pass
 * this error on.
 */
export type ErrorKind =
  | "invalid"
  | "not_found"
  | "conflict"
  | "closed"
  | "timeout"
  | "unavailable"
  | "quorum"
  | "limited"
  | "fenced"
  | "internal"
  | "suspended"
  | "task_cancelled";

/**
 * What happened to a map.
 *
 * - `"set"`: A key has a new value.
 * - `"delete"`: A key was removed.
 * - `"expire"`: A key's time to live has ended, and it was removed.
 * - `"clear"`: All keys were removed.
 * - `"synced"`: The watcher has received everything up to this revision. From now on it gets changes as they
 * happen.
 * - `"resynced"`: Changes were missed and are not available one by one. The events that follow, up to the
 * next change, are the difference between the old local copy and the content of the engine.
 */
export type EventKind = "set" | "delete" | "expire" | "clear" | "synced" | "resynced";

/** @internal Each by its number. */
export const EVENT_KINDS: readonly EventKind[] = ["set", "delete", "expire", "clear", "synced", "resynced"];

/**
 * Whether a state is copied to other peers before or after the caller gets its answer.
 *
 * - `"exact"`: Before: each call counts exactly once, also if a peer is killed. It needs most of the peers
 * that keep the key.
 * - `"fast"`: After, within 10 ms. A join or a leave loses nothing. If the peer that runs a key dies or
 * stalls, its last calls may be lost or count twice. In a network split each side goes on by itself.
 */
export type Mode = "exact" | "fast";

/**
 * When a running resident may move to the worker that has its key now. A running task never moves.
 *
 * - `"always"`: At once: its handler is told to finish.
 * - `"idle"`: Between two of its turns.
 * - `"never"`: Never: not before it has ended.
 */
export type Moves = "always" | "idle" | "never";

/**
 * Which primitive an object is.
 *
 * - `"map"`: A replicated map.
 * - `"stream"`: A stream, with its groups.
 * - `"pool"`: A worker pool.
 */
export type ObjectKind = "map" | "stream" | "pool";

/**
 * Which events a group gets in order.
 *
 * - `"none"`: No order: any free consumer gets the next event.
 * - `"key"`: The events of one key are in order: the next one comes only when the one before it is
 * acknowledged or a dead letter.
 * - `"total"`: All events are in order: the next one comes only when the one before it is acknowledged or a
 * dead letter.
 */
export type Ordering = "none" | "key" | "total";

/**
 * What happens if the task of the run before has not ended.
 *
 * - `"skip"`: It is left out.
 * - `"queue"`: It waits for the other, unless one does already.
 * - `"cancel"`: The other is cancelled.
 * - `"allow"`: Both run.
 */
export type Overlap = "skip" | "queue" | "cancel" | "allow";

/**
 * How a server keeps its data on disk.
 *
 * - `"off"`: Not at all: a restart loses everything.
 * - `"unknown"`: The server does not tell.
 * - `"snapshots"`: In snapshots: a crash loses what was written since the last one.
 * - `"log"`: In an append-only file: a crash of the machine loses what was not flushed, usually a second.
 * - `"synced_log"`: In an append-only file that is flushed before a write returns.
 */
export type Persistence = "off" | "unknown" | "snapshots" | "log" | "synced_log";

/**
 * Why a map was loaded again instead of change by change.
 *
 * - `"trimmed"`: The missed changes are no longer in the engine's log.
 * - `"forked"`: The engine has another history than the local copy: a failover or a restore has lost or
 * replaced confirmed writes.
 * - `"new_generation"`: The map was deleted, flushed or has expired; it may have been created again.
 */
export type Reason = "trimmed" | "forked" | "new_generation";

/** @internal Each by its number. */
export const REASONS: readonly Reason[] = ["trimmed", "forked", "new_generation"];

/**
 * What has happened in a ring.
 *
 * - `"joined"`: A peer has become a member. The first events of a peer name the members that it has found,
 * itself included.
 * - `"suspected"`: The heartbeats of a member have stopped.
 * - `"healed"`: A suspected member sends heartbeats again.
 * - `"left"`: A member is leaving, or was removed or replaced.
 * - `"moved"`: A hand-over has ended: all partitions are with their new owners.
 */
export type RingEventKind = "joined" | "suspected" | "healed" | "left" | "moved";

/**
 * How bad a finding is.
 *
 * - `"ok"`: Nothing is wrong.
 * - `"unknown"`: The server does not tell this user.
 * - `"warning"`: A failure or more load can lose some data, or stop writes.
 * - `"danger"`: Ordinary operation, such as a restart, loses data or stops writes.
 */
export type Severity = "ok" | "unknown" | "warning" | "danger";

/**
 * The kind of a value.
 *
 * - `"plain"`: Bytes, as the user or a codec wrote them. Counters are decimal text.
 * - `"list"`: Items in order; an item can occur more than once.
 * - `"set"`: Items in the order in which they were added first, each once.
 */
export type Shape = "plain" | "list" | "set";

/** @internal Each by its number. */
export const SHAPES: readonly Shape[] = ["plain", "list", "set"];

/**
 * The state of a map's local copy.
 *
 * - `"live"`: It is up to date: changes arrive as they happen.
 * - `"stale"`: The engine cannot be reached; reads show the last known state.
 * - `"resyncing"`: It is being loaded again; reads show the state from before.
 * - `"closed"`: The map is closed; reads show the last state.
 */
export type State = "live" | "stale" | "resyncing" | "closed";

/**
 * The state of a task.
 *
 * - `"queued"`: It waits for a worker, or for other tasks of its key.
 * - `"delayed"`: Its delay has not ended, or its handler has postponed it.
 * - `"running"`: A worker runs it.
 * - `"retrying"`: It failed and waits for a retry.
 * - `"parked"`: Its retries are used up, and tasks of its key wait until somebody resumes or cancels it.
 * - `"done"`: It has succeeded.
 * - `"dead"`: It was given up.
 * - `"cancelled"`: It was cancelled.
 * - `"waiting"`: Its handler sleeps, or waits for a signal or a child task. It holds no worker.
 * - `"diverged"`: Its [workflow](crate::pool::KindOptions::workflow()) has left the path of earlier runs,
 * and has stopped before any effect. It waits for other code, or for an operator. Counts and filters of
 * waiting tasks include it.
 */
export type TaskState =
  | "queued"
  | "delayed"
  | "running"
  | "retrying"
  | "parked"
  | "done"
  | "dead"
  | "cancelled"
  | "waiting"
  | "diverged";

/**
 * The cause of a task's or an event's wait.
 *
 * - `"nothing"`: It does not wait: it has ended, or there is nothing to do.
 * - `"running"`: A handler is working on it.
 * - `"delay"`: Its delay has not ended.
 * - `"backoff"`: It has failed, and the pause before its retry has not ended.
 * - `"given_up"`: Its retries are used up: it is parked or dead.
 * - `"predecessor"`: A task that it follows has not ended.
 * - `"key"`: An earlier task or event of its key has not ended.
 * - `"paused"`: Its pool, kind, tenant, key or group is paused.
 * - `"running_limit"`: As many run as a limit allows.
 * - `"rate_limit"`: A rate limit allows no start now.
 * - `"no_worker"`: No living worker or consumer can take it.
 * - `"worker_lost"`: The worker or consumer that has it is silent, and the others have not taken over yet.
 * - `"busy"`: It waits for its turn: the workers or consumers are busy.
 * - `"completion"`: Its handler has left it open, and no program has completed it.
 * - `"sleep"`: Its handler sleeps.
 * - `"signal"`: Its handler waits for a signal.
 * - `"child"`: Its handler waits for a child task.
 * - `"hung"`: Its handler hangs, or the handlers that fill its workers or its limit do: they are silent for
 * far longer than others take.
 * - `"worker_stuck"`: The event loop of its worker or consumer is blocked.
 * - `"diverged"`: Its workflow has left the path that earlier runs have recorded.
 * - `"budget"`: A budget that its kind spends is used up.
 * - `"hold"`: A handler has put its kind or its tenant on hold for a time.
 */
export type WaitCause =
  | "nothing"
  | "running"
  | "delay"
  | "backoff"
  | "given_up"
  | "predecessor"
  | "key"
  | "paused"
  | "running_limit"
  | "rate_limit"
  | "no_worker"
  | "worker_lost"
  | "busy"
  | "completion"
  | "sleep"
  | "signal"
  | "child"
  | "hung"
  | "worker_stuck"
  | "diverged"
  | "budget"
  | "hold";

/**
 * What happens if a stream is full and a group has not acknowledged the oldest events.
 *
 * - `"keep"`: They are kept, up to four times the limits; then publishing is refused.
 * - `"skip"`: They are removed, and the group gets a gap.
 * - `"reject"`: They are kept, and publishing is refused at once.
 */
export type WhenBehind = "keep" | "skip" | "reject";

/**
 * How a limiter answers when the peers that keep a key cannot be reached.
 *
 * - `"fail"`: The call fails with an error.
 * - `"allow"`: The call is allowed.
 * - `"local"`: This process decides alone, with the limit divided by the number of processes that use it.
 */
export type WhenDown = "fail" | "allow" | "local";

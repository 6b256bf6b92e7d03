// @generated from bindings-core/src/api by `make generate`: the results of operations.

import type { Values } from "../codec.js";
import { attempted, data, later } from "../data.js";
import { formerly } from "../deprecated.js";
import type { Content } from "../packed.js";
import type {
  AttemptOutcome,
  CheckpointKind,
  CheckpointState,
  ObjectKind,
  Persistence,
  Reason,
  RingEventKind,
  Severity,
  Shape,
  TaskState,
  WaitCause,
  WhenBehind,
} from "./words.js";

/** A key has a new value. */
export interface SetEvent<T> {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "set";
  /** Which key. */
  readonly key: string;
  /** Its value now. */
  readonly value: T;
  /** How to read `value`. */
  readonly shape: Shape;
  /** Its value before; `undefined` if it was absent, or if the event comes from the log of the past. */
  readonly old: T | undefined;
  /** The revision that did it. */
  readonly revision: bigint;
  /** How many changes this event stands for. */
  readonly coalesced: number;
}

/** A key was deleted. */
export interface DeleteEvent<T> {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "delete";
  /** Which key. */
  readonly key: string;
  /** Its last value, as far as it is known. */
  readonly old: T | undefined;
  /** The revision that did it. */
  readonly revision: bigint;
  /** How many changes this event stands for. */
  readonly coalesced: number;
}

/** A key's time to live ended. */
export interface ExpireEvent<T> {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "expire";
  /** Which key. */
  readonly key: string;
  /** Its last value, as far as it is known. */
  readonly old: T | undefined;
  /** The revision that removed it. */
  readonly revision: bigint;
  /** How many changes this event stands for. */
  readonly coalesced: number;
}

/** Every key was removed. */
export interface ClearEvent {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "clear";
  /** The revision that did it. */
  readonly revision: bigint;
  /** How many changes this event stands for. */
  readonly coalesced: number;
}

/** The watcher has received everything up to this revision. From now on it gets changes as they happen. */
export interface SyncedEvent {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "synced";
  /** The replica's revision. */
  readonly revision: bigint;
}

/**
 * Changes were missed and are not available one by one. The events that follow, up to the next change, are
 * the difference between the old local copy and the content of the engine.
 */
export interface ResyncedEvent {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "resynced";
  /** Why. */
  readonly reason: Reason;
  /** Where the replica was. */
  readonly from: Position;
  /** Where it is now. */
  readonly to: Position;
  /** The revision that it belongs to. */
  readonly revision: bigint;
}

/**
 * A change of a map, in order of revisions.
 *
 * `coalesced` is the number of changes that an event stands for. It is above 1 if the watcher was too slow;
 * then `old` is the value before the first of them, and `value` the one after the last.
 *
 * `kind` tells which of them it is.
 */
export type MapEvent<T> =
  SetEvent<T> | DeleteEvent<T> | ExpireEvent<T> | ClearEvent | SyncedEvent | ResyncedEvent;

/** A value that a peer has announced. */
export interface Announcement<T> {
  /** The id of the peer. */
  readonly peer: string;
  /** The name of the announcement. */
  readonly name: string;
  /** The announced value. */
  readonly value: T;
}

/** @internal As it crosses the border. */
export type AnnouncementFields = [peer: string, name: string, value: Content];

/** @internal */
export const announcement = <T>(
  [peer, name, value]: AnnouncementFields,
  values: Values<T>,
): Announcement<T> => {
  const record = { peer, name } as Announcement<T>;
  attempted(record, "value", () => values.decode(value));
  return data(record);
};

/** One run of a task. */
export interface Attempt {
  /** Which start of the task it was, from 1 on. */
  readonly number: number;
  /** When it started. */
  readonly started: Date | undefined;
  /** When it ended, or when the death of its worker was noticed. */
  readonly ended: Date | undefined;
  /** The id of its worker; empty if the task was left open for another program. */
  readonly worker: string;
  /** How it has ended. */
  readonly outcome: AttemptOutcome;
  /** Its error, with the stack if the handler's language has one. */
  readonly error: string | undefined;
  /** The machine or pod of its worker, if that has died under it or still lives. */
  readonly host: string | undefined;
  /** The id of that worker's process; 0 if it is not known. */
  readonly pid: number;
}

/** @internal As it crosses the border. */
export type AttemptFields = [
  number: number,
  started: Date | undefined,
  ended: Date | undefined,
  worker: string,
  outcome: AttemptOutcome,
  error: string | undefined,
  host: string | undefined,
  pid: number,
];

/** @internal */
export const attempt = ([
  number,
  started,
  ended,
  worker,
  outcome,
  error,
  host,
  pid,
]: AttemptFields): Attempt => data({ number, started, ended, worker, outcome, error, host, pid });

/** The tasks of one tenant, kind and priority that are due and have not started. */
export interface Backlog {
  /** Their tenant; empty if they have none. */
  readonly tenant: string;
  /** Their kind. */
  readonly kind: string;
  /** Their priority. */
  readonly priority: number;
  /** How many there are. */
  readonly tasks: number;
  /**
   * How long the oldest one has waited since it was enqueued, or since its delay or the pause before its retry
   * ended.
   */
  readonly oldestMs: number;
}

/** @internal As it crosses the border. */
export type BacklogFields = [tenant: string, kind: string, priority: number, tasks: bigint, oldestMs: bigint];

/** @internal */
export const backlog = ([tenant, kind, priority, tasks, oldestMs]: BacklogFields): Backlog =>
  data({ tenant, kind, priority, tasks: Number(tasks), oldestMs: Number(oldestMs) / 1e3 });

/** Tasks that were added together. */
export interface Batch {
  /** Their ids, in the order of the payloads. */
  readonly tasks: string[];
  /** The id of the task that starts when all others have ended. */
  readonly last: string | undefined;
  /** Whether this call has added tasks. It has not if they were there with its `taskId`. */
  readonly isNew: boolean;
}

/** @internal As it crosses the border. */
export type BatchFields = [tasks: string[], last: string | undefined, isNew: boolean];

/** @internal */
export const batch = ([tasks, last, isNew]: BatchFields): Batch => data({ tasks, last, isNew });

/** The tasks of one kind and tenant that wait for one cause. */
export interface BlockedTasks {
  /** Their kind. */
  readonly kind: string;
  /** Their tenant; empty if they have none. */
  readonly tenant: string;
  /** The number of these tasks. */
  readonly tasks: number;
  /** The wait of the oldest. */
  readonly oldestMs: number;
  /** The id of that task. */
  readonly oldestTask: string;
  /** Why it waits. */
  readonly why: Why;
}

/** @internal As it crosses the border. */
export type BlockedTasksFields = [
  kind: string,
  tenant: string,
  tasks: bigint,
  oldestMs: bigint,
  oldestTask: string,
  why: WhyFields,
];

/** @internal */
export const blockedTasks = ([
  kind,
  tenant,
  tasks,
  oldestMs,
  oldestTask,
  whyFields,
]: BlockedTasksFields): BlockedTasks =>
  data({
    kind,
    tenant,
    tasks: Number(tasks),
    oldestMs: Number(oldestMs) / 1e3,
    oldestTask,
    why: why(whyFields),
  });

/** A budget that is set. */
export interface BudgetInfo {
  /** Its name. */
  readonly name: string;
  /** The units in a period, for all tenants together. */
  readonly rate: number | undefined;
  /** The units in a period, for each tenant. */
  readonly tenantRate: number | undefined;
  /** The period. */
  readonly periodMs: number;
  /**
   * The units of the last period that count for `rate`, with the estimates that are not settled. It is 0
   * without that rate.
   */
  readonly used: number;
}

/** @internal As it crosses the border. */
export type BudgetInfoFields = [
  name: string,
  rate: number | undefined,
  tenantRate: number | undefined,
  periodMs: bigint,
  used: bigint,
];

/** @internal */
export const budgetInfo = ([name, rate, tenantRate, periodMs, used]: BudgetInfoFields): BudgetInfo =>
  data({ name, rate, tenantRate, periodMs: Number(periodMs) / 1e3, used: Number(used) });

/** The result of a bulk change. */
export interface BulkResult {
  /** How many tasks have matched in this call. */
  readonly matched: number;
  /**
   * How many of them were changed. The others had changed meanwhile, their unique name was taken, or their
   * workflow had gone on without them.
   */
  readonly changed: number;
  /** How many tasks were looked at, with the earlier calls. */
  readonly scanned: number;
  /** About how many there are to look at. */
  readonly total: number;
  /** Where the next call goes on, if `scan` has stopped this one. */
  readonly cursor: string | undefined;
  /**
   * In a dry run, how many other tasks would be cancelled because they come `after` these. They count for
   * `atMost`.
   */
  readonly followers: number;
}

/** @internal As it crosses the border. */
export type BulkResultFields = [
  matched: bigint,
  changed: bigint,
  scanned: bigint,
  total: bigint,
  cursor: string | undefined,
  followers: bigint,
];

/** @internal */
export const bulkResult = ([
  matched,
  changed,
  scanned,
  total,
  cursor,
  followers,
]: BulkResultFields): BulkResult =>
  data({
    matched: Number(matched),
    changed: Number(changed),
    scanned: Number(scanned),
    total: Number(total),
    cursor,
    followers: Number(followers),
  });

/** A peer at the other end of a channel, or this one. */
export interface ChannelPeer {
  /** Its id, as events and announcements have it. A peer that is restarted has another one. */
  readonly id: string;
  /** Where it listens. */
  readonly address: string;
  /** Whether its heartbeats arrive. */
  readonly live: boolean;
  /** Whether it is a member of the ring. */
  readonly member: boolean;
  /** Whether it is this peer. */
  readonly here: boolean;
}

/** @internal As it crosses the border. */
export type ChannelPeerFields = [id: string, address: string, live: boolean, member: boolean, here: boolean];

/** @internal */
export const channelPeer = ([id, address, live, member, here]: ChannelPeerFields): ChannelPeer =>
  data({ id, address, live, member, here });

/** A checkpoint of a task. */
export interface CheckpointInfo {
  /** Its name. */
  readonly name: string;
  /** What makes its value. */
  readonly kind: CheckpointKind;
  /** Whether it has its outcome, and which. */
  readonly state: CheckpointState;
  /** When it was first stored. */
  readonly began: Date | undefined;
  /** When it got its outcome. */
  readonly ended: Date | undefined;
  /** While it is pending: the end of its sleep, its time-out, or its next try. */
  readonly due: Date | undefined;
  /** How often its function or its child has failed. */
  readonly failures: number;
  /** The id of its child task. */
  readonly child: string | undefined;
  /** The error of its last failure. */
  readonly error: string | undefined;
  /** Its value as it is stored; empty unless it is done. */
  readonly value: Uint8Array;
}

/** @internal As it crosses the border. */
export type CheckpointInfoFields = [
  name: string,
  kind: CheckpointKind,
  state: CheckpointState,
  began: Date | undefined,
  ended: Date | undefined,
  due: Date | undefined,
  failures: number,
  child: string | undefined,
  error: string | undefined,
  value: Uint8Array,
];

/** @internal */
export const checkpointInfo = ([
  name,
  kind,
  state,
  began,
  ended,
  due,
  failures,
  child,
  error,
  value,
]: CheckpointInfoFields): CheckpointInfo =>
  data({ name, kind, state, began, ended, due, failures, child, error, value });

/**
 * A consumer of a group, as it has reported up to five seconds ago. One that has had no events reports
 * nothing.
 */
export interface ConsumerInfo {
  /** Its id. */
  readonly id: string;
  /** The name of its machine or pod. */
  readonly host: string;
  /** The id of its process. */
  readonly pid: number;
  /** How many events its program works on. */
  readonly running: number;
  /** How many events it answers in a minute. */
  readonly pace: number;
  /** Since when its event loop is blocked, if it is. */
  readonly blockedSince: Date | undefined;
  /** How many events it has dropped, because they used up `maxDeliver` and the group has no dead letter. */
  readonly dropped: number;
  /** When it has dropped the last of them. */
  readonly lastDropped: Date | undefined;
}

/** @internal As it crosses the border. */
export type ConsumerInfoFields = [
  id: string,
  host: string,
  pid: number,
  running: bigint,
  pace: bigint,
  blockedSince: Date | undefined,
  dropped: bigint,
  lastDropped: Date | undefined,
];

/** @internal */
export const consumerInfo = ([
  id,
  host,
  pid,
  running,
  pace,
  blockedSince,
  dropped,
  lastDropped,
]: ConsumerInfoFields): ConsumerInfo =>
  data({
    id,
    host,
    pid,
    running: Number(running),
    pace: Number(pace),
    blockedSince,
    dropped: Number(dropped),
    lastDropped,
  });

/** The result of a change of a counter. */
export interface Counted<N> {
  /** The revision of the write. */
  readonly revision: bigint;
  /** The new value of the counter. */
  readonly value: N;
}

/** @internal As it crosses the border. */
export type CountedFields<N> = [revision: bigint, value: N];

/** @internal */
export const counted = <N>([revision, value]: CountedFields<N>): Counted<N> => data({ revision, value });

/** The answer of a limiter. A refusal is an answer, and no error. */
export interface Decision {
  /** Whether the call may go ahead. */
  readonly allowed: boolean;
  /** The burst of the tightest limit. */
  readonly limit: number;
  /** How many tokens the key can still take now. */
  readonly remaining: number;
  /** How long until the same call would be allowed, rounded up to a millisecond; zero if it is allowed. */
  readonly retryAfterMs: number;
  /** How long until the key has its whole burst again, rounded up to a millisecond. */
  readonly resetAfterMs: number;
  /** The time to wait in whole seconds, rounded up: the value of the HTTP header Retry-After. */
  readonly retryAfterSeconds: number;
  /** Whether `whenDown` has decided, because the peers that keep the key could not be reached. */
  readonly degraded: boolean;
}

/** @internal As it crosses the border. */
export type DecisionFields = [
  allowed: boolean,
  limit: number,
  remaining: number,
  retryAfterMs: bigint,
  resetAfterMs: bigint,
  retryAfterSeconds: number,
  degraded: boolean,
];

/** @internal */
export const decision = ([
  allowed,
  limit,
  remaining,
  retryAfterMs,
  resetAfterMs,
  retryAfterSeconds,
  degraded,
]: DecisionFields): Decision =>
  data({
    allowed,
    limit,
    remaining,
    retryAfterMs: Number(retryAfterMs) / 1e3,
    resetAfterMs: Number(resetAfterMs) / 1e3,
    retryAfterSeconds,
    degraded,
  });

/** The stream was deleted. What follows belongs to the new stream of that name. */
export interface Deleted {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "deleted";
}

/** What the server promises about stored data. Of a cluster, each field is that of its weakest shard. */
export interface Durability {
  /** What is left after a restart. */
  readonly persistence: Persistence;
  /** How many replicas follow the primary; absent if the server does not tell. */
  readonly replicas: number | undefined;
  /** How many replicas have a write of this client before it returns: 0 without "confirm=replica". */
  readonly confirmedBy: number;
  /** The server's "maxmemory-policy"; absent if it does not tell. Only "noeviction" keeps all data. */
  readonly eviction: string | undefined;
}

/** @internal As it crosses the border. */
export type DurabilityFields = [
  persistence: Persistence,
  replicas: number | undefined,
  confirmedBy: number,
  eviction: string | undefined,
];

/** @internal */
export const durability = ([persistence, replicas, confirmedBy, eviction]: DurabilityFields): Durability =>
  data({ persistence, replicas, confirmedBy, eviction });

/** The result of a change of a list or set. */
export interface Edited {
  /** The revision of this write. If nothing changed, the revision of the local copy. */
  readonly revision: bigint;
  /** Whether anything changed. */
  readonly changed: boolean;
  /**
   * How many items the list or set has now. If the local copy was loaded again during the write, later changes
   * by others may be included.
   */
  readonly len: number;
  /** @deprecated Use `len`. */
  readonly size: number;
}

/** @internal As it crosses the border. */
export type EditedFields = [revision: bigint, changed: boolean, len: number];

/** @internal */
export const edited = ([revision, changed, len]: EditedFields): Edited =>
  formerly(data({ revision, changed, len }), "size", len);

/** One key's value, with the revision that last changed it. */
export interface Entry<T> {
  /** The bytes: for lists and sets the items as `items` frames them. */
  readonly value: T;
  /** The revision of the last change of this entry. */
  readonly revision: bigint;
  /** When its time to live ends, by the engine's clock. */
  readonly expires: Date | undefined;
  /** @deprecated Use `expires`. */
  readonly deadline: Date | undefined;
  /** Whether the value is plain, a list or a set. */
  readonly shape: Shape;
}

/** @internal As it crosses the border. */
export type EntryFields = [value: Content, revision: bigint, expires: Date | undefined, shape: Shape];

/** @internal */
export const entry = <T>([value, revision, expires, shape]: EntryFields, values: Values<T>): Entry<T> =>
  formerly(data({ value: values.decode(value), revision, expires, shape }), "deadline", expires);

/** The tasks of one kind and state whose errors are alike. */
export interface ErrorGroup {
  /** Their kind. */
  readonly kind: string;
  /** Their state. */
  readonly state: TaskState;
  /**
   * The first line of their errors and its cause, with "…" for what varies. A filter takes it as
   * `errorPattern`.
   */
  readonly errorPattern: string;
  /** The number of these tasks. */
  readonly tasks: number;
  /** The id of the one that has failed last. */
  readonly latestTask: string;
  /** When that has ended, or was last started. */
  readonly latest: Date | undefined;
}

/** @internal As it crosses the border. */
export type ErrorGroupFields = [
  kind: string,
  state: TaskState,
  errorPattern: string,
  tasks: bigint,
  latestTask: string,
  latest: Date | undefined,
];

/** @internal */
export const errorGroup = ([
  kind,
  state,
  errorPattern,
  tasks,
  latestTask,
  latest,
]: ErrorGroupFields): ErrorGroup =>
  data({ kind, state, errorPattern, tasks: Number(tasks), latestTask, latest });

/** The result of checking one setting of one server. */
export interface Finding {
  /** The server's address. */
  readonly server: string;
  /**
   * What was checked: "version", "eviction", "memory", "persistence" or "replicas". "writes" if the server
   * refuses them, and "shard" if it does not answer. Of a SQLite file: "persistence", "disk" and "writes". Of
   * Postgres: "version", "persistence", "replicas", "vacuum", "notifications", "isolation", "requests" and
   * "rights"; "writes" and "once" if they have a fault.
   */
  readonly subject: string;
  /** How bad it is. */
  readonly severity: Severity;
  /** What was found, as a sentence. */
  readonly message: string;
  /** What to change; empty if nothing. */
  readonly remedy: string;
}

/** @internal As it crosses the border. */
export type FindingFields = [
  server: string,
  subject: string,
  severity: Severity,
  message: string,
  remedy: string,
];

/** @internal */
export const finding = ([server, subject, severity, message, remedy]: FindingFields): Finding =>
  data({ server, subject, severity, message, remedy });

/** Events that are not available any more. */
export interface Gap {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "gap";
  /** The first of them. */
  readonly firstMissing: string;
  /** The first event after them. */
  readonly next: string;
  /** How many events are missing. */
  readonly count: number;
}

/** The options and the position of a consumer group. */
export interface GroupDetails {
  /** Its name. */
  readonly name: string;
  /** Patterns of the topics that it reads; none for all. */
  readonly topics: string[];
  /** Which events come in order: "none", "key" or "total". */
  readonly order: string;
  /** Into how many partitions the keys are divided; 1 without order by key. */
  readonly partitions: number;
  /** How long a consumer may take to acknowledge an event. */
  readonly ackWaitMs: number;
  /** The pauses before the second, third … delivery. */
  readonly backoffMs: number[];
  /** How often an event is delivered at most; 0 means no limit. */
  readonly maxDeliver: number;
  /** The stream that gets events that are given up. */
  readonly deadLetter: string | undefined;
  /** Whether it is paused. */
  readonly paused: boolean;
  /**
   * Up to which event it has settled all. With parts, its number counts over all of them, and it is not the id
   * of an event.
   */
  readonly position: string;
  /** Each cause for which its events wait, with their number; the first to remove comes first. */
  readonly causes: Why[];
  /** How long ago the oldest event that it has not settled was published. */
  readonly oldestMs: number;
  /** Its living consumers. */
  readonly consumers: ConsumerInfo[];
}

/** @internal As it crosses the border. */
export type GroupDetailsFields = [
  name: string,
  topics: string[],
  order: string,
  partitions: number,
  ackWaitMs: bigint,
  backoffMs: bigint[],
  maxDeliver: number,
  deadLetter: string | undefined,
  paused: boolean,
  position: string,
  causes: WhyFields[],
  oldestMs: bigint,
  consumers: ConsumerInfoFields[],
];

/** @internal */
export const groupDetails = ([
  name,
  topics,
  order,
  partitions,
  ackWaitMs,
  backoffMs,
  maxDeliver,
  deadLetter,
  paused,
  position,
  causes,
  oldestMs,
  consumers,
]: GroupDetailsFields): GroupDetails =>
  data({
    name,
    topics,
    order,
    partitions,
    ackWaitMs: Number(ackWaitMs) / 1e3,
    backoffMs: backoffMs.map((each) => Number(each) / 1e3),
    maxDeliver,
    deadLetter,
    paused,
    position,
    causes: causes.map(why),
    oldestMs: Number(oldestMs) / 1e3,
    consumers: consumers.map(consumerInfo),
  });

/** The state of a consumer group. */
export interface GroupInfo {
  /** Its name. */
  readonly name: string;
  /** How many events no consumer has taken yet. */
  readonly lag: number;
  /** How many events consumers have taken and not acknowledged. */
  readonly pending: number;
  /** For how long the oldest of these has been with its consumer; nothing if there is none. */
  readonly oldestPendingMs: number | undefined;
  /** How many consumers it has: those with a heartbeat within their lease. */
  readonly consumers: number;
}

/** @internal As it crosses the border. */
export type GroupInfoFields = [
  name: string,
  lag: bigint,
  pending: bigint,
  oldestPendingMs: bigint | undefined,
  consumers: number,
];

/** @internal */
export const groupInfo = ([name, lag, pending, oldestPendingMs, consumers]: GroupInfoFields): GroupInfo =>
  data({
    name,
    lag: Number(lag),
    pending: Number(pending),
    oldestPendingMs: oldestPendingMs === undefined ? undefined : Number(oldestPendingMs) / 1e3,
    consumers,
  });

/** The numbers of a consumer group at one moment. */
export interface GroupSample {
  /** The moment. */
  readonly at: Date | undefined;
  /** How many events were ever published to the stream. */
  readonly publishedTotal: number;
  /** How many events no consumer had taken. */
  readonly lag: number;
  /** How many were taken and not settled. */
  readonly pending: number;
  /** The longest time for which a consumer had held one of these. */
  readonly longestHeldMs: number;
}

/** @internal As it crosses the border. */
export type GroupSampleFields = [
  at: Date | undefined,
  publishedTotal: bigint,
  lag: bigint,
  pending: bigint,
  longestHeldMs: bigint,
];

/** @internal */
export const groupSample = ([
  at,
  publishedTotal,
  lag,
  pending,
  longestHeldMs,
]: GroupSampleFields): GroupSample =>
  data({
    at,
    publishedTotal: Number(publishedTotal),
    lag: Number(lag),
    pending: Number(pending),
    longestHeldMs: Number(longestHeldMs) / 1e3,
  });

/** The result of a write to a store. */
export interface Kept {
  /** The version that the write has given to the key. */
  readonly version: string;
  /** How many of the peers that keep the key have acknowledged the write. The others get it soon. */
  readonly acks: number;
  /** How many other peers keep it for peers that did not answer. */
  readonly hinted: number;
  /**
   * Whether the write has asked for a majority of the peers that keep the key, and has reached it without
   * hints. Then every later read from a majority sees it.
   */
  readonly strong: boolean;
}

/** @internal As it crosses the border. */
export type KeptFields = [version: string, acks: number, hinted: number, strong: boolean];

/** @internal */
export const kept = ([version, acks, hinted, strong]: KeptFields): Kept =>
  data({ version, acks, hinted, strong });

/** How many tasks of a kind are in each state, and totals that only rise. */
export interface KindInfo {
  /** The kind. */
  readonly kind: string;
  /** How many wait for a worker, their key, a limit or other tasks. */
  readonly queued: number;
  /** How many wait for the end of their delay. */
  readonly delayed: number;
  /** How many run. */
  readonly running: number;
  /** How many wait for a retry. */
  readonly retrying: number;
  /** How many are parked. */
  readonly parked: number;
  /** How many are done and still kept. */
  readonly done: number;
  /** How many dead letters are kept. */
  readonly dead: number;
  /** How many are cancelled and still kept. */
  readonly cancelled: number;
  /** How many were ever enqueued. */
  readonly enqueuedTotal: number;
  /** How many attempts have started. */
  readonly startedTotal: number;
  /** How many tasks have succeeded. */
  readonly doneTotal: number;
  /** How many attempts have failed. */
  readonly failedTotal: number;
  /** How many attempts have ended by the death of their worker. */
  readonly crashedTotal: number;
  /** How many tasks were given up as dead letters. */
  readonly deadTotal: number;
  /** The longest wait of a task that is due, or on a dead worker. */
  readonly oldestMs: number;
  /** The id of that task; if none is due, of one that waits for other tasks. */
  readonly oldestTask: string | undefined;
  /** How many are suspended: they sleep, or wait for a signal or a child task. */
  readonly waiting: number;
  /** How long its oldest running task has run. Residents do not count. */
  readonly oldestRunningMs: number;
  /** The id of that task; if some hang, of the oldest of those. */
  readonly oldestRunningTask: string | undefined;
  /** How many running tasks seem to hang: they are silent for far longer than others have taken. */
  readonly hung: number;
  /** How many of `recentRuns` have failed. */
  readonly recentFailures: number;
  /** The last runs, up to 32, of each worker on which one has failed within ten minutes. */
  readonly recentRuns: number;
}

/** @internal As it crosses the border. */
export type KindInfoFields = [
  kind: string,
  queued: bigint,
  delayed: bigint,
  running: bigint,
  retrying: bigint,
  parked: bigint,
  done: bigint,
  dead: bigint,
  cancelled: bigint,
  enqueuedTotal: bigint,
  startedTotal: bigint,
  doneTotal: bigint,
  failedTotal: bigint,
  crashedTotal: bigint,
  deadTotal: bigint,
  oldestMs: bigint,
  oldestTask: string | undefined,
  waiting: bigint,
  oldestRunningMs: bigint,
  oldestRunningTask: string | undefined,
  hung: bigint,
  recentFailures: bigint,
  recentRuns: bigint,
];

/** @internal */
export const kindInfo = ([
  kind,
  queued,
  delayed,
  running,
  retrying,
  parked,
  done,
  dead,
  cancelled,
  enqueuedTotal,
  startedTotal,
  doneTotal,
  failedTotal,
  crashedTotal,
  deadTotal,
  oldestMs,
  oldestTask,
  waiting,
  oldestRunningMs,
  oldestRunningTask,
  hung,
  recentFailures,
  recentRuns,
]: KindInfoFields): KindInfo =>
  data({
    kind,
    queued: Number(queued),
    delayed: Number(delayed),
    running: Number(running),
    retrying: Number(retrying),
    parked: Number(parked),
    done: Number(done),
    dead: Number(dead),
    cancelled: Number(cancelled),
    enqueuedTotal: Number(enqueuedTotal),
    startedTotal: Number(startedTotal),
    doneTotal: Number(doneTotal),
    failedTotal: Number(failedTotal),
    crashedTotal: Number(crashedTotal),
    deadTotal: Number(deadTotal),
    oldestMs: Number(oldestMs) / 1e3,
    oldestTask,
    waiting: Number(waiting),
    oldestRunningMs: Number(oldestRunningMs) / 1e3,
    oldestRunningTask,
    hung: Number(hung),
    recentFailures: Number(recentFailures),
    recentRuns: Number(recentRuns),
  });

/** A limit or a pause that is set. Without a tenant, a kind and a key it is that of the pool. */
export interface LimitInfo {
  /** The tenant that it applies to. */
  readonly tenant: string | undefined;
  /** The kind that it applies to. */
  readonly kind: string | undefined;
  /** The key that it applies to. */
  readonly key: string | undefined;
  /** How many may run at the same time. */
  readonly running: number | undefined;
  /** How many may wait. */
  readonly waiting: number | undefined;
  /** How many may start in each period. */
  readonly rate: number | undefined;
  /** The period of the rate. */
  readonly periodMs: number | undefined;
  /** How many may start at once under the rate. */
  readonly burst: number | undefined;
  /** The share of a tenant. */
  readonly share: number;
  /** Whether nothing may start. */
  readonly paused: boolean;
  /** How many running tasks it counts now. */
  readonly runningNow: number;
  /** How many waiting tasks it counts now. */
  readonly waitingNow: number;
  /** Until when a handler has put it on hold. */
  readonly heldUntil: Date | undefined;
}

/** @internal As it crosses the border. */
export type LimitInfoFields = [
  tenant: string | undefined,
  kind: string | undefined,
  key: string | undefined,
  running: number | undefined,
  waiting: number | undefined,
  rate: number | undefined,
  periodMs: bigint | undefined,
  burst: number | undefined,
  share: number,
  paused: boolean,
  runningNow: bigint,
  waitingNow: bigint,
  heldUntil: Date | undefined,
];

/** @internal */
export const limitInfo = ([
  tenant,
  kind,
  key,
  running,
  waiting,
  rate,
  periodMs,
  burst,
  share,
  paused,
  runningNow,
  waitingNow,
  heldUntil,
]: LimitInfoFields): LimitInfo =>
  data({
    tenant,
    kind,
    key,
    running,
    waiting,
    rate,
    periodMs: periodMs === undefined ? undefined : Number(periodMs) / 1e3,
    burst,
    share,
    paused,
    runningNow: Number(runningNow),
    waitingNow: Number(waitingNow),
    heldUntil,
  });

/** The maps, streams and pools of an engine. */
export interface Listing {
  /** The objects, by scope and name. */
  readonly objects: ObjectInfo[];
  /** The addresses of a cluster's primaries that did not answer. Their objects are missing from the list. */
  readonly unreachable: string[];
}

/** @internal As it crosses the border. */
export type ListingFields = [objects: ObjectInfoFields[], unreachable: string[]];

/** @internal */
export const listing = ([objects, unreachable]: ListingFields): Listing =>
  data({ objects: objects.map(objectInfo), unreachable });

/** A line of a task's log. */
export interface LogLine {
  /** When it was written. */
  readonly at: Date | undefined;
  /** The number of the attempt that has written it. */
  readonly attempt: number;
  /** Its text. */
  readonly text: string;
}

/** @internal As it crosses the border. */
export type LogLineFields = [at: Date | undefined, attempt: number, text: string];

/** @internal */
export const logLine = ([at, attempt, text]: LogLineFields): LogLine => data({ at, attempt, text });

/** A key of a map with its stored bytes, which no codec has decoded. */
export interface MapEntry {
  /** The key. */
  readonly key: string;
  /** The value; empty for a list or set. */
  readonly value: Uint8Array;
  /** The items of a list or set. */
  readonly items: Uint8Array[];
  /** The revision of its last change. */
  readonly revision: bigint;
  /** When its time to live ends. */
  readonly expires: Date | undefined;
}

/** @internal As it crosses the border. */
export type MapEntryFields = [
  key: string,
  value: Uint8Array,
  items: Uint8Array[],
  revision: bigint,
  expires: Date | undefined,
];

/** @internal */
export const mapEntry = ([key, value, items, revision, expires]: MapEntryFields): MapEntry =>
  data({ key, value, items, revision, expires });

/** The state of a map at its engine. */
export interface MapInfo {
  /** The name of the codec of its values. */
  readonly codec: string;
  /** How many keys it has. Expired keys count until they are removed. */
  readonly keys: number;
  /** Its last change, as "generation-revision". */
  readonly position: string;
  /** The time to live of the whole map, if it has a fixed one. */
  readonly ttlMs: number | undefined;
  /** Its time to live, if each write renews it. */
  readonly slidingTtlMs: number | undefined;
  /** When its time to live ends. */
  readonly expires: Date | undefined;
  /** How many entries its log keeps. */
  readonly logLen: number;
}

/** @internal As it crosses the border. */
export type MapInfoFields = [
  codec: string,
  keys: bigint,
  position: string,
  ttlMs: bigint | undefined,
  slidingTtlMs: bigint | undefined,
  expires: Date | undefined,
  logLen: bigint,
];

/** @internal */
export const mapInfo = ([
  codec,
  keys,
  position,
  ttlMs,
  slidingTtlMs,
  expires,
  logLen,
]: MapInfoFields): MapInfo =>
  data({
    codec,
    keys: Number(keys),
    position,
    ttlMs: ttlMs === undefined ? undefined : Number(ttlMs) / 1e3,
    slidingTtlMs: slidingTtlMs === undefined ? undefined : Number(slidingTtlMs) / 1e3,
    expires,
    logLen: Number(logLen),
  });

/** A page of the entries of a map. */
export interface MapPage {
  /** The entries, sorted by key within the page. A page may be empty although more follow. */
  readonly entries: MapEntry[];
  /** Where the next page begins; absent after the last one. */
  readonly cursor: string | undefined;
}

/** @internal As it crosses the border. */
export type MapPageFields = [entries: MapEntryFields[], cursor: string | undefined];

/** @internal */
export const mapPage = ([entries, cursor]: MapPageFields): MapPage =>
  data({ entries: entries.map(mapEntry), cursor });

/** A peer of a ring. */
export interface MemberInfo {
  /** Where it can be reached. */
  readonly address: string;
  /** Whether it has sent a heartbeat in the last two seconds. */
  readonly live: boolean;
  /** For how many partitions it keeps a copy. */
  readonly partitions: number;
  /** Whether it is leaving the ring. */
  readonly leaving: boolean;
  /**
   * How many keys it keeps. Members tell this figure and those below to clients: a peer has 0 for others,
   * except in `incoming`.
   */
  readonly keys: number;
  /** About how many bytes of memory they take. */
  readonly bytes: number;
  /** How many of them it keeps for other peers. */
  readonly hints: number;
  /** How many partitions it still has to get. */
  readonly incoming: number;
  /** How many partitions it still has to hand over. */
  readonly outgoing: number;
}

/** @internal As it crosses the border. */
export type MemberInfoFields = [
  address: string,
  live: boolean,
  partitions: number,
  leaving: boolean,
  keys: number,
  bytes: number,
  hints: number,
  incoming: number,
  outgoing: number,
];

/** @internal */
export const memberInfo = ([
  address,
  live,
  partitions,
  leaving,
  keys,
  bytes,
  hints,
  incoming,
  outgoing,
]: MemberInfoFields): MemberInfo =>
  data({ address, live, partitions, leaving, keys, bytes, hints, incoming, outgoing });

/** A map, stream or pool that exists. */
export interface ObjectInfo {
  /** Its scope: its own name, if it was opened without one. */
  readonly scope: string;
  /** Its name in the scope. */
  readonly name: string;
  /** Which primitive it is. */
  readonly kind: ObjectKind;
}

/** @internal As it crosses the border. */
export type ObjectInfoFields = [scope: string, name: string, kind: ObjectKind];

/** @internal */
export const objectInfo = ([scope, name, kind]: ObjectInfoFields): ObjectInfo => data({ scope, name, kind });

/** A chunk of a task's output, or the order to discard chunks. */
export interface OutputItem {
  /** The text of the chunk; empty for a discard. */
  readonly text: string;
  /** Whether the chunks from `index` on do not count any more. A reader drops them, and keeps those before. */
  readonly isDiscard: boolean;
  /** The place of the chunk in the output, from 0. */
  readonly index: number;
  /** The name of the step that has written the chunk, if it was inside one. */
  readonly step: string | undefined;
  /** Where to go on reading behind this item, in any process. */
  readonly cursor: string;
}

/** @internal As it crosses the border. */
export type OutputItemFields = [
  text: string,
  isDiscard: boolean,
  index: number,
  step: string | undefined,
  cursor: string,
];

/** @internal */
export const outputItem = ([text, isDiscard, index, step, cursor]: OutputItemFields): OutputItem =>
  data({ text, isDiscard, index, step, cursor });

/** The peers that keep a key. */
export interface Owners {
  /** Their addresses. */
  readonly peers: string[];
  /** Whether this peer is one of them: then it can answer without asking others. */
  readonly here: boolean;
  /** The number of their partition. */
  readonly partition: number;
  /** While the partition is handed over, the addresses of its old owners; else none. */
  readonly previous: string[];
}

/** @internal As it crosses the border. */
export type OwnersFields = [peers: string[], here: boolean, partition: number, previous: string[]];

/** @internal */
export const owners = ([peers, here, partition, previous]: OwnersFields): Owners =>
  data({ peers, here, partition, previous });

/** An event that a group has taken and not settled. */
export interface PendingEvent {
  /** Its id. */
  readonly id: string;
  /** Its topic; empty if the event was trimmed or removed. */
  readonly topic: string;
  /** Its ordering key. */
  readonly key: string | undefined;
  /** The consumer that works on it or has prefetched it; absent while it waits for its next delivery. */
  readonly consumer: string | undefined;
  /**
   * The first line of the error of its last failed handler. Beyond 16 different errors, it says that the text
   * is not kept.
   */
  readonly error: string | undefined;
  /** How often it has been delivered. */
  readonly deliveries: number;
  /** How long ago it was published. */
  readonly ageMs: number;
  /** For how long its consumer has had it. */
  readonly heldMs: number | undefined;
  /** When its backoff ends. */
  readonly due: Date | undefined;
}

/** @internal As it crosses the border. */
export type PendingEventFields = [
  id: string,
  topic: string,
  key: string | undefined,
  consumer: string | undefined,
  error: string | undefined,
  deliveries: number,
  ageMs: bigint,
  heldMs: bigint | undefined,
  due: Date | undefined,
];

/** @internal */
export const pendingEvent = ([
  id,
  topic,
  key,
  consumer,
  error,
  deliveries,
  ageMs,
  heldMs,
  due,
]: PendingEventFields): PendingEvent =>
  data({
    id,
    topic,
    key,
    consumer,
    error,
    deliveries,
    ageMs: Number(ageMs) / 1e3,
    heldMs: heldMs === undefined ? undefined : Number(heldMs) / 1e3,
    due,
  });

/** The settings and the numbers of a pool. */
export interface PoolInfo {
  /** The name of the codec that it was created with. */
  readonly codec: string;
  /** Into how many slots its keys are divided. */
  readonly slots: number;
  /** How long a worker keeps its tasks without a heartbeat. */
  readonly leaseMs: number;
  /** Whether the whole pool is paused. */
  readonly paused: boolean;
  /** Each kind that has ever had a task, sorted by name. */
  readonly kinds: KindInfo[];
  /** The tasks that are suspended, by kind, group and version. */
  readonly waiting: WaitingTasks[];
  /**
   * The tasks that are due or follow others, by kind, tenant and cause. Those that have waited longest are
   * first.
   */
  readonly blocked: BlockedTasks[];
  /**
   * How many tasks `blocked` and the ages may leave out. It is 0 unless more than 10,000 run, or wait for
   * their key, for other tasks, for a timer or among other priorities.
   */
  readonly unexamined: number;
  /**
   * How many dead letters have waited for over a minute for `onDead`. That needs a worker of release 0.4.0 or
   * later.
   */
  readonly onDeadBacklog: number;
  /** Into how many parts it is divided. */
  readonly parts: number;
}

/** @internal As it crosses the border. */
export type PoolInfoFields = [
  codec: string,
  slots: number,
  leaseMs: bigint,
  paused: boolean,
  kinds: KindInfoFields[],
  waiting: WaitingTasksFields[],
  blocked: BlockedTasksFields[],
  unexamined: bigint,
  onDeadBacklog: bigint,
  parts: number,
];

/** @internal */
export const poolInfo = ([
  codec,
  slots,
  leaseMs,
  paused,
  kinds,
  waiting,
  blocked,
  unexamined,
  onDeadBacklog,
  parts,
]: PoolInfoFields): PoolInfo =>
  data({
    codec,
    slots,
    leaseMs: Number(leaseMs) / 1e3,
    paused,
    kinds: kinds.map(kindInfo),
    waiting: waiting.map(waitingTasks),
    blocked: blocked.map(blockedTasks),
    unexamined: Number(unexamined),
    onDeadBacklog: Number(onDeadBacklog),
    parts,
  });

/** The numbers of a pool at one moment, summed over its kinds. */
export interface PoolSample {
  /** The moment. */
  readonly at: Date | undefined;
  /** The number of queued tasks. */
  readonly queued: number;
  /** The number of running tasks. */
  readonly running: number;
  /** The number of tasks that waited for a retry. */
  readonly retrying: number;
  /** The longest wait. */
  readonly oldestMs: number;
  /** How many tasks were ever enqueued. */
  readonly enqueuedTotal: number;
  /** How many have succeeded. */
  readonly doneTotal: number;
  /** How many attempts have failed. */
  readonly failedTotal: number;
  /** How many attempts have ended by the death of their worker. */
  readonly crashedTotal: number;
}

/** @internal As it crosses the border. */
export type PoolSampleFields = [
  at: Date | undefined,
  queued: bigint,
  running: bigint,
  retrying: bigint,
  oldestMs: bigint,
  enqueuedTotal: bigint,
  doneTotal: bigint,
  failedTotal: bigint,
  crashedTotal: bigint,
];

/** @internal */
export const poolSample = ([
  at,
  queued,
  running,
  retrying,
  oldestMs,
  enqueuedTotal,
  doneTotal,
  failedTotal,
  crashedTotal,
]: PoolSampleFields): PoolSample =>
  data({
    at,
    queued: Number(queued),
    running: Number(running),
    retrying: Number(retrying),
    oldestMs: Number(oldestMs) / 1e3,
    enqueuedTotal: Number(enqueuedTotal),
    doneTotal: Number(doneTotal),
    failedTotal: Number(failedTotal),
    crashedTotal: Number(crashedTotal),
  });

/**
 * A point in the history of one map: a revision inside a generation.
 *
 * Generation 0 means that the map does not exist.
 */
export interface Position {
  /** The generation. A new one begins when the map is deleted, or when the server may have lost changes. */
  readonly generation: bigint;
  /** The last change of that generation. */
  readonly revision: bigint;
}

/** @internal As it crosses the border. */
export type PositionFields = [generation: bigint, revision: bigint];

/** @internal */
export const position = ([generation, revision]: PositionFields): Position => data({ generation, revision });

/** The result of publishing an event. */
export interface Published {
  /** The id of the event; `undefined` if it is delayed and has no number yet. */
  readonly id: string | undefined;
  /** Its number in this life of the stream, as `expectLast` takes it. */
  readonly seq: bigint | undefined;
  /** Whether the stream already had an event with this `dedupId`; then nothing was published. */
  readonly duplicate: boolean;
}

/** @internal As it crosses the border. */
export type PublishedFields = [id: string | undefined, duplicate: boolean];

/** @internal */
export const published = ([id, duplicate]: PublishedFields): Published =>
  data({ id, seq: id === undefined ? id : BigInt(id.slice(id.indexOf("-") + 1)), duplicate });

/** Which residents were started and stopped. */
export interface Reconciled {
  /** The keys whose residents were started. */
  readonly started: string[];
  /** The keys whose residents were told to stop. */
  readonly stopped: string[];
  /**
   * The keys that were not started, because their resident is still stopping or is of another kind. Call again
   * later.
   */
  readonly skipped: string[];
}

/** @internal As it crosses the border. */
export type ReconciledFields = [started: string[], stopped: string[], skipped: string[]];

/** @internal */
export const reconciled = ([started, stopped, skipped]: ReconciledFields): Reconciled =>
  data({ started, stopped, skipped });

/** The result of sending dead letters again. */
export interface Redriven {
  /** How many the group gets again. They have left the dead-letter stream. */
  readonly sent: number;
  /**
   * How many stay there, because their events were trimmed or removed. Those can only be published again, to
   * all groups.
   */
  readonly gone: number;
  /** Whether there are more than the call was allowed to send. */
  readonly more: boolean;
}

/** @internal As it crosses the border. */
export type RedrivenFields = [sent: bigint, gone: bigint, more: boolean];

/** @internal */
export const redriven = ([sent, gone, more]: RedrivenFields): Redriven =>
  data({ sent: Number(sent), gone: Number(gone), more });

/** What a [resume](crate::pool::Task::resume_with) would do, by the names of checkpoints. */
export interface ResumePlan {
  /** The steps and children that have failed, and run again. */
  readonly retried: string[];
  /** Those that may have had their effect, and run again because they are forgotten. */
  readonly repeated: string[];
  /** Why the task will fail in the same way, unless its code has changed; and what to do instead. */
  readonly obstacle: string | undefined;
  /** Why the task as a whole may repeat an effect. */
  readonly risk: string | undefined;
}

/** @internal As it crosses the border. */
export type ResumePlanFields = [
  retried: string[],
  repeated: string[],
  obstacle: string | undefined,
  risk: string | undefined,
];

/** @internal */
export const resumePlan = ([retried, repeated, obstacle, risk]: ResumePlanFields): ResumePlan =>
  data({ retried, repeated, obstacle, risk });

/** A change in a ring, as one peer has seen it. */
export interface RingEvent {
  /** Its number on this peer, from 1 on. */
  readonly number: number;
  /** What has happened. */
  readonly kind: RingEventKind;
  /** The address of the member; nothing if partitions have moved. */
  readonly address: string | undefined;
  /** Why a member has `left`. */
  readonly reason: string | undefined;
  /**
   * The partitions whose keys may be lost, because most of their owners were. An event has them before a read
   * can miss such a key, and `moved` has them when the hand-over has ended. `owners` tells the partition of a
   * key.
   */
  readonly lost: number[];
  /** When this peer has seen it, in milliseconds since 1970. */
  readonly at: Date | undefined;
}

/** @internal As it crosses the border. */
export type RingEventFields = [
  number: bigint,
  kind: RingEventKind,
  address: string | undefined,
  reason: string | undefined,
  lost: number[],
  at: Date | undefined,
];

/** @internal */
export const ringEvent = ([number, kind, address, reason, lost, at]: RingEventFields): RingEvent =>
  data({ number: Number(number), kind, address, reason, lost, at });

/** The state of a ring, as this peer knows it. */
export interface RingStatus {
  /** The peers, by their addresses. */
  readonly members: MemberInfo[];
  /**
   * Whether it is safe to stop the next peer: every member is there and has all data that it should have, and
   * none is leaving.
   */
  readonly ready: boolean;
  /** How many keys this peer keeps. */
  readonly keys: number;
  /** About how many bytes of memory they take. */
  readonly bytes: number;
  /** How many of them it keeps for other peers, until those confirm that they have them. */
  readonly hints: number;
  /** How many partitions it still has to get from other peers. */
  readonly incoming: number;
  /** How many partitions it still has to hand over. This shows the progress while it leaves. */
  readonly outgoing: number;
  /** How many keys it has got by hand-over since it joined. */
  readonly transferred: number;
  /** How many missed writes it has got from hints and by anti-entropy since it joined. */
  readonly repaired: number;
  /**
   * The addresses of members that have been silent for 30 seconds, and without which the ring cannot go on for
   * some keys or for all. Reconnect or restart them, or declare them lost.
   */
  readonly waitingFor: string[];
  /**
   * How many messages it has ignored since it joined, because the clock of their sender is too far from its
   * own.
   */
  readonly ignored: number;
  /**
   * The longest delay of its work in the last minute or two, because the process was busy or stopped. From a
   * second on, others may suspect it.
   */
  readonly lagMs: number;
  /**
   * Whether this peer serves calls: it has not left, and hears most members or most owners of some key. It
   * stays true during hand-overs, so use it for a readiness probe.
   */
  readonly serving: boolean;
  /**
   * What is wrong at the moment, in sentences: what the ring waits for and the cure, errors of discovery,
   * peers that can be reached in one direction only, full peers, and settings that differ from those of the
   * ring.
   */
  readonly problems: string[];
  /** How many keys this peer has evicted since it joined. */
  readonly evicted: number;
  /** The version of the protocol that all members speak. It rises when the last peer was upgraded. */
  readonly protocol: number;
  /**
   * When the first peer of the ring was started, in milliseconds since 1970. If that changes, all peers had
   * stopped without a `dataDir`, and the data is gone.
   */
  readonly began: number;
}

/** @internal As it crosses the border. */
export type RingStatusFields = [
  members: MemberInfoFields[],
  ready: boolean,
  keys: number,
  bytes: number,
  hints: number,
  incoming: number,
  outgoing: number,
  transferred: bigint,
  repaired: bigint,
  waitingFor: string[],
  ignored: bigint,
  lagMs: bigint,
  serving: boolean,
  problems: string[],
  evicted: bigint,
  protocol: bigint,
  began: bigint,
];

/** @internal */
export const ringStatus = ([
  members,
  ready,
  keys,
  bytes,
  hints,
  incoming,
  outgoing,
  transferred,
  repaired,
  waitingFor,
  ignored,
  lagMs,
  serving,
  problems,
  evicted,
  protocol,
  began,
]: RingStatusFields): RingStatus =>
  data({
    members: members.map(memberInfo),
    ready,
    keys,
    bytes,
    hints,
    incoming,
    outgoing,
    transferred: Number(transferred),
    repaired: Number(repaired),
    waitingFor,
    ignored: Number(ignored),
    lagMs: Number(lagMs) / 1e3,
    serving,
    problems,
    evicted: Number(evicted),
    protocol: Number(protocol),
    began: Number(began),
  });

/** The state of a schedule. */
export interface ScheduleInfo {
  /** Its name. */
  readonly name: string;
  /** The kind of its tasks. */
  readonly kind: string;
  /** Its tenant; empty if it has none. */
  readonly tenant: string;
  /** When it adds the next task. */
  readonly next: Date | undefined;
  /** The id of its last task. */
  readonly last: string | undefined;
  /** How many tasks were skipped. */
  readonly missed: number;
  /** Whether it is paused. */
  readonly paused: boolean;
  /** Its cron expression. A schedule of an earlier release has none until it is declared again. */
  readonly cron: string | undefined;
  /** Its period, if it has one instead. */
  readonly everyMs: number | undefined;
  /** Its time zone; empty for UTC. */
  readonly zone: string;
  /** The application that has declared it; empty if it has named none. */
  readonly declaredBy: string;
}

/** @internal As it crosses the border. */
export type ScheduleInfoFields = [
  name: string,
  kind: string,
  tenant: string,
  next: Date | undefined,
  last: string | undefined,
  missed: bigint,
  paused: boolean,
  cron: string | undefined,
  everyMs: bigint | undefined,
  zone: string,
  declaredBy: string,
];

/** @internal */
export const scheduleInfo = ([
  name,
  kind,
  tenant,
  next,
  last,
  missed,
  paused,
  cron,
  everyMs,
  zone,
  declaredBy,
]: ScheduleInfoFields): ScheduleInfo =>
  data({
    name,
    kind,
    tenant,
    next,
    last,
    missed: Number(missed),
    paused,
    cron,
    everyMs: everyMs === undefined ? undefined : Number(everyMs) / 1e3,
    zone,
    declaredBy,
  });

/** How a run of a schedule has ended. */
export interface ScheduleRun {
  /** The id of its task. */
  readonly task: string;
  /** The state of that: done, dead, parked or cancelled. */
  readonly state: TaskState;
  /** When it got that state. */
  readonly ended: Date | undefined;
}

/** @internal As it crosses the border. */
export type ScheduleRunFields = [task: string, state: TaskState, ended: Date | undefined];

/** @internal */
export const scheduleRun = ([task, state, ended]: ScheduleRunFields): ScheduleRun =>
  data({ task, state, ended });

/** The effect that a seek would have. */
export interface SeekPreview {
  /** The number of unsettled events that the group would never get. */
  readonly dropped: number;
  /** The number of settled events that it would get again. */
  readonly repeated: number;
  /** Whether these numbers are exact. With topics, or with order by key, they are upper bounds. */
  readonly isExact: boolean;
  /**
   * The place that they are for. Seek behind it, so that events which are published meanwhile do not move that
   * place. With parts it is only a count, which a seek refuses.
   */
  readonly position: string;
}

/** @internal As it crosses the border. */
export type SeekPreviewFields = [dropped: bigint, repeated: bigint, isExact: boolean, position: string];

/** @internal */
export const seekPreview = ([dropped, repeated, isExact, position]: SeekPreviewFields): SeekPreview =>
  data({ dropped: Number(dropped), repeated: Number(repeated), isExact, position });

/** The result of a publish on a ring. */
export interface Sent {
  /** To how many peers the message was sent. */
  readonly peers: number;
  /** How many peers have a subscriber for it and are silent. */
  readonly silent: number;
  /** How many subscribers it is for. */
  readonly subscribers: number;
}

/** @internal As it crosses the border. */
export type SentFields = [peers: number, silent: number, subscribers: number];

/** @internal */
export const sent = ([peers, silent, subscribers]: SentFields): Sent => data({ peers, silent, subscribers });

/** How many events are being processed, were done, and failed. */
export interface ServeCounts {
  /** How many handlers are running. */
  readonly running: number;
  /** How many handlers have succeeded. */
  readonly done: number;
  /** How many handlers have failed. */
  readonly failed: number;
  /** How many handlers ended too late: they were no longer waited for, or another consumer had the event. */
  readonly abandoned: number;
  /** How often a handler has blocked its event loop for over a second; not in Rust. */
  readonly blocked: number;
}

/** @internal As it crosses the border. */
export type ServeCountsFields = [
  running: number,
  done: bigint,
  failed: bigint,
  abandoned: bigint,
  blocked: bigint,
];

/** @internal */
export const serveCounts = ([running, done, failed, abandoned, blocked]: ServeCountsFields): ServeCounts =>
  data({
    running,
    done: Number(done),
    failed: Number(failed),
    abandoned: Number(abandoned),
    blocked: Number(blocked),
  });

/** How a key was set together with others. */
export interface SetResult {
  /** The key. */
  readonly key: string;
  /** The version that the write has given to the key; nothing if it has failed. */
  readonly version: string | undefined;
  /** Why it has failed; nothing if it has not. */
  readonly error: string | undefined;
  /** Whether the write may have been applied although it has failed. */
  readonly maybeApplied: boolean;
}

/** @internal As it crosses the border. */
export type SetResultFields = [
  key: string,
  version: string | undefined,
  error: string | undefined,
  maybeApplied: boolean,
];

/** @internal */
export const setResult = ([key, version, error, maybeApplied]: SetResultFields): SetResult =>
  data({ key, version, error, maybeApplied });

/**
 * A statement of SQL for a transaction of your own, on the database of a "postgres://" client. Nothing
 * happens until that commits.
 */
export interface Statement {
  /** Its text, with "$1" for its one parameter. Some drivers want "?" or "%s" there. */
  readonly sql: string;
  /** That parameter, a text. */
  readonly parameter: string;
  /** The id of its task; empty for an event. */
  readonly taskId: string;
}

/** @internal As it crosses the border. */
export type StatementFields = [sql: string, parameter: string, taskId: string];

/** @internal */
export const statement = ([sql, parameter, taskId]: StatementFields): Statement =>
  data({ sql, parameter, taskId });

/** The value of a key, and what it takes to change it only if nobody else has. */
export interface StoreEntry<T> {
  /** The key. */
  readonly key: string;
  /** The value. */
  readonly value: T;
  /** How the value is read. */
  readonly shape: Shape;
  /** The version of the key: another one after each write. Give it as `ifVersion`. */
  readonly version: string;
  /** When the value expires. */
  readonly expires: Date | undefined;
}

/** @internal As it crosses the border. */
export type StoreEntryFields = [
  key: string,
  value: Content,
  shape: Shape,
  version: string,
  expires: Date | undefined,
];

/** @internal */
export const storeEntry = <T>(
  [key, value, shape, version, expires]: StoreEntryFields,
  values: Values<T>,
): StoreEntry<T> => data({ key, value: values.decode(value), shape, version, expires });

/** An event with its stored bytes, which no codec has decoded. */
export interface StoredEvent {
  /** Its id. */
  readonly id: string;
  /** When it was published. */
  readonly at: Date | undefined;
  /** Its topic. */
  readonly topic: string;
  /** Its ordering key. */
  readonly key: string | undefined;
  /** Its headers. */
  readonly headers: [name: string, value: Uint8Array][];
  /** Its payload. */
  readonly payload: Uint8Array;
}

/** @internal As it crosses the border. */
export type StoredEventFields = [
  id: string,
  at: Date | undefined,
  topic: string,
  key: string | undefined,
  headers: [name: string, value: Uint8Array][],
  payload: Uint8Array,
];

/** @internal */
export const storedEvent = ([id, at, topic, key, headers, payload]: StoredEventFields): StoredEvent =>
  data({ id, at, topic, key, headers, payload });

/** The state of a stream. */
export interface StreamInfo {
  /** How many events it contains. */
  readonly len: number;
  /** How many bytes they take. */
  readonly bytes: number;
  /**
   * The first event that it still contains. With parts, its number counts over all of them, and it is not the
   * id of an event.
   */
  readonly first: string | undefined;
  /**
   * The last event that was published. With parts, its number counts over all of them, and it is not the id of
   * an event.
   */
  readonly last: string | undefined;
  /** Its groups, by name. */
  readonly groups: GroupInfo[];
  /** How many events it keeps. */
  readonly maxLen: number;
  /** How many bytes of events it keeps. */
  readonly maxBytes: number;
  /** How long it keeps events; nothing if that is not limited. */
  readonly maxAgeMs: number | undefined;
  /**
   * What happens to events that a group has not acknowledged. If it was never given, they are kept until
   * `maxAgeMs`.
   */
  readonly whenBehind: WhenBehind | undefined;
  /** Its time to live, if it has a fixed one. */
  readonly ttlMs: number | undefined;
  /** Its time to live, if each publish renews it. */
  readonly slidingTtlMs: number | undefined;
  /** When its time to live ends. */
  readonly expires: Date | undefined;
  /** The number of its parts. */
  readonly parts: number;
}

/** @internal As it crosses the border. */
export type StreamInfoFields = [
  len: bigint,
  bytes: bigint,
  first: string | undefined,
  last: string | undefined,
  groups: GroupInfoFields[],
  maxLen: bigint,
  maxBytes: bigint,
  maxAgeMs: bigint | undefined,
  whenBehind: WhenBehind | undefined,
  ttlMs: bigint | undefined,
  slidingTtlMs: bigint | undefined,
  expires: Date | undefined,
  parts: number,
];

/** @internal */
export const streamInfo = ([
  len,
  bytes,
  first,
  last,
  groups,
  maxLen,
  maxBytes,
  maxAgeMs,
  whenBehind,
  ttlMs,
  slidingTtlMs,
  expires,
  parts,
]: StreamInfoFields): StreamInfo =>
  data({
    len: Number(len),
    bytes: Number(bytes),
    first,
    last,
    groups: groups.map(groupInfo),
    maxLen: Number(maxLen),
    maxBytes: Number(maxBytes),
    maxAgeMs: maxAgeMs === undefined ? undefined : Number(maxAgeMs) / 1e3,
    whenBehind,
    ttlMs: ttlMs === undefined ? undefined : Number(ttlMs) / 1e3,
    slidingTtlMs: slidingTtlMs === undefined ? undefined : Number(slidingTtlMs) / 1e3,
    expires,
    parts,
  });

/** How many tasks a tenant or a kind has. */
export interface TaskCount {
  /** The tenant; nothing for a kind. */
  readonly tenant: string | undefined;
  /** The kind; nothing for a tenant. */
  readonly kind: string | undefined;
  /** How many wait, including those that wait for a retry. */
  readonly waiting: number;
  /** How many run. */
  readonly running: number;
}

/** @internal As it crosses the border. */
export type TaskCountFields = [
  tenant: string | undefined,
  kind: string | undefined,
  waiting: bigint,
  running: bigint,
];

/** @internal */
export const taskCount = ([tenant, kind, waiting, running]: TaskCountFields): TaskCount =>
  data({ tenant, kind, waiting: Number(waiting), running: Number(running) });

/** The state of a task. */
export interface TaskInfo {
  /** Its id, the same in all programs. */
  readonly id: string;
  /** Its kind. */
  readonly kind: string;
  /** The version of its payload. */
  readonly version: number;
  /** Its key, if it has one. */
  readonly key: string | undefined;
  /** Its tenant; empty if it has none. */
  readonly tenant: string;
  /** Whether it waits, runs or has ended, and how. */
  readonly state: TaskState;
  /** Whether it waits, and no worker of its group has a handler for its kind and version. */
  readonly unserved: boolean;
  /** How often it was started. */
  readonly starts: number;
  /** How often it has failed. */
  readonly failures: number;
  /** How often its worker died while it ran; for a resident, since it handled messages last. */
  readonly crashes: number;
  /**
   * Why it is a dead letter, or cannot start because a task before it is dead; otherwise the error of its last
   * failure.
   */
  readonly error: string | undefined;
  /** The progress that its handler has reported. */
  readonly progress: string;
  /** Its priority. */
  readonly priority: number;
  /** The id of the worker that runs it, or has done it. */
  readonly worker: string | undefined;
  /** When it was enqueued. */
  readonly enqueued: Date | undefined;
  /** When its delay, its sleep or the pause before its retry ends, while it waits for that. */
  readonly due: Date | undefined;
  /** When it was last started. */
  readonly started: Date | undefined;
  /** When it has ended, or was parked. */
  readonly ended: Date | undefined;
  /** About how many bytes its payload has, or had. */
  readonly size: number;
  /** Whether it was cancelled, and its handler has not returned yet. */
  readonly cancelling: boolean;
  /** The id of the task that has started it as a child, or for whose death it was added. */
  readonly parent: string | undefined;
}

/** @internal As it crosses the border. */
export type TaskInfoFields = [
  id: string,
  kind: string,
  version: number,
  key: string | undefined,
  tenant: string,
  state: TaskState,
  unserved: boolean,
  starts: bigint,
  failures: number,
  crashes: number,
  error: string | undefined,
  progress: string,
  priority: number,
  worker: string | undefined,
  enqueued: Date | undefined,
  due: Date | undefined,
  started: Date | undefined,
  ended: Date | undefined,
  size: number,
  cancelling: boolean,
  parent: string | undefined,
];

/** @internal */
export const taskInfo = ([
  id,
  kind,
  version,
  key,
  tenant,
  state,
  unserved,
  starts,
  failures,
  crashes,
  error,
  progress,
  priority,
  worker,
  enqueued,
  due,
  started,
  ended,
  size,
  cancelling,
  parent,
]: TaskInfoFields): TaskInfo =>
  data({
    id,
    kind,
    version,
    key,
    tenant,
    state,
    unserved,
    starts: Number(starts),
    failures,
    crashes,
    error,
    progress,
    priority,
    worker,
    enqueued,
    due,
    started,
    ended,
    size,
    cancelling,
    parent,
  });

/** The lines that the handlers of a task have written. */
export interface TaskLog {
  /** The newest lines, oldest first. */
  readonly lines: LogLine[];
  /** The number of older lines that were dropped. */
  readonly dropped: number;
}

/** @internal As it crosses the border. */
export type TaskLogFields = [lines: LogLineFields[], dropped: bigint];

/** @internal */
export const taskLog = ([lines, dropped]: TaskLogFields): TaskLog =>
  data({ lines: lines.map(logLine), dropped: Number(dropped) });

/** Some tasks of a search or of the feed. */
export interface TaskPage {
  /** The tasks. */
  readonly tasks: TaskInfo[];
  /** Where the next call goes on; nothing at the end of a search. */
  readonly cursor: string | undefined;
  /** How many tasks the search has looked at, with its earlier calls. */
  readonly scanned: number;
  /** About how many it has to look at in all. */
  readonly total: number;
  /** Which tasks the filter cannot find, if there are such. */
  readonly caveat: string | undefined;
}

/** @internal As it crosses the border. */
export type TaskPageFields = [
  tasks: TaskInfoFields[],
  cursor: string | undefined,
  scanned: bigint,
  total: bigint,
  caveat: string | undefined,
];

/** @internal */
export const taskPage = ([tasks, cursor, scanned, total, caveat]: TaskPageFields): TaskPage =>
  data({ tasks: tasks.map(taskInfo), cursor, scanned: Number(scanned), total: Number(total), caveat });

/** The result of an export or an import. */
export interface Transfer {
  /** The objects that were copied. */
  readonly objects: ObjectInfo[];
  /** The size of the export in bytes. */
  readonly bytes: number;
  /** The objects that changed during the export. Their copies may mix older and newer data. */
  readonly changed: ObjectInfo[];
  /** How many keys its maps have. */
  readonly keys: number;
  /** How many events its streams have, delayed ones included. */
  readonly events: number;
  /** How many tasks its pools have, in any state. */
  readonly tasks: number;
}

/** @internal As it crosses the border. */
export type TransferFields = [
  objects: ObjectInfoFields[],
  bytes: bigint,
  changed: ObjectInfoFields[],
  keys: bigint,
  events: bigint,
  tasks: bigint,
];

/** @internal */
export const transfer = ([objects, bytes, changed, keys, events, tasks]: TransferFields): Transfer =>
  data({
    objects: objects.map(objectInfo),
    bytes: Number(bytes),
    changed: changed.map(objectInfo),
    keys: Number(keys),
    events: Number(events),
    tasks: Number(tasks),
  });

/** The result of a transaction. */
export interface TxnDone {
  /** The revision of the whole transaction. If nothing changed, the revision of the local copy. */
  readonly revision: bigint;
  /** Whether all conditions held. If not, the operations after `otherwise` were done. */
  readonly matched: boolean;
  /** Whether anything changed. */
  readonly changed: boolean;
}

/** @internal As it crosses the border. */
export type TxnDoneFields = [revision: bigint, matched: boolean, changed: boolean];

/** @internal */
export const txnDone = ([revision, matched, changed]: TxnDoneFields): TxnDone =>
  data({ revision, matched, changed });

/** The suspended tasks of one kind, group and version. */
export interface WaitingTasks {
  /** Their kind. */
  readonly kind: string;
  /** The group of workers that has run them. */
  readonly group: string;
  /** The version of their payload. */
  readonly version: number;
  /** How many they are. */
  readonly tasks: number;
  /** Whether no worker of that group would take them if they woke now. */
  readonly unserved: boolean;
}

/** @internal As it crosses the border. */
export type WaitingTasksFields = [
  kind: string,
  group: string,
  version: number,
  tasks: bigint,
  unserved: boolean,
];

/** @internal */
export const waitingTasks = ([kind, group, version, tasks, unserved]: WaitingTasksFields): WaitingTasks =>
  data({ kind, group, version, tasks: Number(tasks), unserved });

/** Why a task or an event waits, and what would end the wait. */
export interface Why {
  /** The cause. */
  readonly cause: WaitCause;
  /** The cause as a sentence, with its names and numbers. */
  readonly reason: string;
  /** What would end the wait; empty if there is nothing to do. */
  readonly remedy: string;
  /**
   * What it waits for: the id of a task, an event or a worker, the name of a checkpoint, or a limit such as
   * "kind:send", "tenant:acme", "budget:gpt" or "pool".
   */
  readonly subject: string | undefined;
  /** How many are ahead of it, or how many the limit counts now. */
  readonly count: number | undefined;
  /** How many the limit allows, or how many the workers can run at once. */
  readonly limit: number | undefined;
  /** When the cause ends by itself. */
  readonly until: Date | undefined;
}

/** @internal As it crosses the border. */
export type WhyFields = [
  cause: WaitCause,
  reason: string,
  remedy: string,
  subject: string | undefined,
  count: number | undefined,
  limit: number | undefined,
  until: Date | undefined,
];

/** @internal */
export const why = ([cause, reason, remedy, subject, count, limit, until]: WhyFields): Why =>
  data({ cause, reason, remedy, subject, count, limit, until });

/** A worker of a pool, in any program. */
export interface WorkerInfo {
  /** Its id. */
  readonly id: string;
  /** The kinds of tasks that it has handlers for. */
  readonly kinds: string[];
  /** The group of workers that it belongs to. */
  readonly group: string;
  /** How many slots of keys it has, for the kind that gives it the most. */
  readonly slots: number;
  /** Its share of the tasks, relative to the other workers. */
  readonly weight: number;
  /** Whether it is closing. */
  readonly leaving: boolean;
  /** The name of its machine or pod. */
  readonly host: string;
  /** The id of its process. */
  readonly pid: number;
  /** Its release of Ponos. */
  readonly version: string;
  /** How many tasks it can run at once. */
  readonly concurrency: number;
  /** How many tasks and residents it runs. */
  readonly running: number;
  /** When it joined. */
  readonly started: Date | undefined;
  /** Since when its event loop is blocked, if it is. */
  readonly blockedSince: Date | undefined;
}

/** @internal As it crosses the border. */
export type WorkerInfoFields = [
  id: string,
  kinds: string[],
  group: string,
  slots: number,
  weight: number,
  leaving: boolean,
  host: string,
  pid: number,
  version: string,
  concurrency: number,
  running: number,
  started: Date | undefined,
  blockedSince: Date | undefined,
];

/** @internal */
export const workerInfo = ([
  id,
  kinds,
  group,
  slots,
  weight,
  leaving,
  host,
  pid,
  version,
  concurrency,
  running,
  started,
  blockedSince,
]: WorkerInfoFields): WorkerInfo =>
  data({
    id,
    kinds,
    group,
    slots,
    weight,
    leaving,
    host,
    pid,
    version,
    concurrency,
    running,
    started,
    blockedSince,
  });

/** The result of a write. */
export interface Written<T> {
  /** The revision of this write. If nothing changed, the revision of the local copy. */
  readonly revision: bigint;
  /** Whether anything changed. */
  readonly changed: boolean;
  /**
   * The value before the write, if there was one. In one rare case it is unknown and also `undefined`: when
   * the local copy was loaded again during the write, which watchers see as `Resynced`.
   */
  readonly previous: T | undefined;
}

/** @internal As it crosses the border. */
export type WrittenFields = [revision: bigint, changed: boolean, previous: Content | undefined];

/** @internal */
export const written = <T>([revision, changed, previous]: WrittenFields, values: Values<T>): Written<T> => {
  if (previous === undefined) return data({ revision, changed, previous });
  const record = { revision, changed } as Written<T>;
  later(record, "previous", () => values.decode(previous));
  return data(record, true);
};

/** A message has arrived. */
export interface ChannelMessage<T> {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "message";
  /** The id of the peer. */
  readonly peer: string;
  /** The payload of the message. */
  readonly payload: T;
}

/** @internal As it crosses the border. */
export type ChannelMessageFields = [kind: "message", peer: string, payload: Content];

/** @internal */
export const channelMessage = <T>(
  [kind, peer, payload]: ChannelMessageFields,
  values: Values<T>,
): ChannelMessage<T> => {
  const record = { kind, peer } as ChannelMessage<T>;
  attempted(record, "payload", () => values.decode(payload));
  return data(record);
};

/** Messages of a peer were lost at this place. */
export interface ChannelGap {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "gap";
  /** The id of the peer. */
  readonly peer: string;
  /** How many messages were lost; nothing if that is unknown. */
  readonly count: number | undefined;
}

/** @internal As it crosses the border. */
export type ChannelGapFields = [kind: "gap", peer: string, count: number | undefined];

/** @internal */
export const channelGap = ([kind, peer, count]: ChannelGapFields): ChannelGap => data({ kind, peer, count });

/** A peer has announced a value, or changed it. */
export interface ChannelAnnounced<T> {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "announced";
  /** The id of the peer. */
  readonly peer: string;
  /** The name of the announcement. */
  readonly name: string;
  /** The announced value. */
  readonly value: T;
}

/** @internal As it crosses the border. */
export type ChannelAnnouncedFields = [kind: "announced", peer: string, name: string, value: Content];

/** @internal */
export const channelAnnounced = <T>(
  [kind, peer, name, value]: ChannelAnnouncedFields,
  values: Values<T>,
): ChannelAnnounced<T> => {
  const record = { kind, peer, name } as ChannelAnnounced<T>;
  attempted(record, "value", () => values.decode(value));
  return data(record);
};

/** An announcement has ended. */
export interface ChannelWithdrawn {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "withdrawn";
  /** The id of the peer. */
  readonly peer: string;
  /** The name of the announcement. */
  readonly name: string;
}

/** @internal As it crosses the border. */
export type ChannelWithdrawnFields = [kind: "withdrawn", peer: string, name: string];

/** @internal */
export const channelWithdrawn = ([kind, peer, name]: ChannelWithdrawnFields): ChannelWithdrawn =>
  data({ kind, peer, name });

/** A peer is live, for the first time or again. */
export interface ChannelUp {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "up";
  /** The id of the peer. */
  readonly peer: string;
}

/** @internal As it crosses the border. */
export type ChannelUpFields = [kind: "up", peer: string];

/** @internal */
export const channelUp = ([kind, peer]: ChannelUpFields): ChannelUp => data({ kind, peer });

/** A peer has become silent. It may come back; if it has died, its last messages may be lost. */
export interface ChannelDown {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "down";
  /** The id of the peer. */
  readonly peer: string;
}

/** @internal As it crosses the border. */
export type ChannelDownFields = [kind: "down", peer: string];

/** @internal */
export const channelDown = ([kind, peer]: ChannelDownFields): ChannelDown => data({ kind, peer });

/** A peer is gone for good, with its announcements. */
export interface ChannelLeft {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "left";
  /** The id of the peer. */
  readonly peer: string;
}

/** @internal As it crosses the border. */
export type ChannelLeftFields = [kind: "left", peer: string];

/** @internal */
export const channelLeft = ([kind, peer]: ChannelLeftFields): ChannelLeft => data({ kind, peer });

/** Events were lost. Forget all peers and announcements: the current ones follow. */
export interface ChannelReset {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "reset";
}

/** @internal As it crosses the border. */
export type ChannelResetFields = [kind: "reset"];

/** @internal */
export const channelReset = ([kind]: ChannelResetFields): ChannelReset => data({ kind });

/** An event of a channel. */
export type ChannelEvent<T> =
  | ChannelMessage<T>
  | ChannelGap
  | ChannelAnnounced<T>
  | ChannelWithdrawn
  | ChannelUp
  | ChannelDown
  | ChannelLeft
  | ChannelReset;

/** @internal As it crosses the border. */
export type ChannelEventFields =
  | ChannelMessageFields
  | ChannelGapFields
  | ChannelAnnouncedFields
  | ChannelWithdrawnFields
  | ChannelUpFields
  | ChannelDownFields
  | ChannelLeftFields
  | ChannelResetFields;

/** @internal */
export function channelEvent<T>(fields: ChannelEventFields, values: Values<T>): ChannelEvent<T> {
  switch (fields[0]) {
    case "message":
      return channelMessage(fields, values);
    case "gap":
      return channelGap(fields);
    case "announced":
      return channelAnnounced(fields, values);
    case "withdrawn":
      return channelWithdrawn(fields);
    case "up":
      return channelUp(fields);
    case "down":
      return channelDown(fields);
    case "left":
      return channelLeft(fields);
    case "reset":
      return channelReset(fields);
  }
}

/** A published message. */
export interface TopicMessage<T> {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "message";
  /** The topic of the message. */
  readonly topic: string;
  /** The payload of the message. */
  readonly payload: T;
}

/** @internal As it crosses the border. */
export type TopicMessageFields = [kind: "message", topic: string, payload: Content];

/** @internal */
export const topicMessage = <T>(
  [kind, topic, payload]: TopicMessageFields,
  values: Values<T>,
): TopicMessage<T> => {
  const record = { kind, topic } as TopicMessage<T>;
  attempted(record, "payload", () => values.decode(payload));
  return data(record);
};

/** Messages were lost at this place, or may have been. */
export interface TopicGap {
  /** The word that tells it from the other items of a loop. */
  readonly kind: "gap";
  /** How many messages were lost; nothing if that is unknown. */
  readonly count: number | undefined;
}

/** @internal As it crosses the border. */
export type TopicGapFields = [kind: "gap", count: number | undefined];

/** @internal */
export const topicGap = ([kind, count]: TopicGapFields): TopicGap => data({ kind, count });

/** An event of a subscription: a message, or a gap in place of lost ones. */
export type TopicEvent<T> = TopicMessage<T> | TopicGap;

/** @internal As it crosses the border. */
export type TopicEventFields = TopicMessageFields | TopicGapFields;

/** @internal */
export function topicEvent<T>(fields: TopicEventFields, values: Values<T>): TopicEvent<T> {
  switch (fields[0]) {
    case "message":
      return topicMessage(fields, values);
    case "gap":
      return topicGap(fields);
  }
}

// @generated from bindings-core/src/api by `make generate`: the options of calls.

import type { Codec } from "../codec.js";
import type { EventHeaders, StreamStart } from "../option_values.js";
import type { CallOptions } from "../queue.js";
import type {
  CatchUp,
  Consistency,
  Mode,
  Moves,
  Ordering,
  Overlap,
  TaskState,
  WhenBehind,
  WhenDown,
} from "./words.js";

/** Options of a further limit. */
export interface AlsoOptions {
  /** How many tokens a key can take at once, after a quiet time. Default: the count. */
  burst?: number | undefined;
}

/** Options of a call of a command with state. */
export interface ApplyOptions extends CallOptions {
  /** How many milliseconds it may take, 150 s at most. Default: the "timeout" of the ring, 5 s. */
  timeoutMs?: number | undefined;
}

/** Conditions for publishing a batch. */
export interface BatchOptions extends CallOptions {
  /** Only if the last event has this number; 0 means that there is no event. */
  expectLast?: bigint | number;
  /** Only if the stream exists. */
  ifExists?: boolean | undefined;
}

/** How many units handlers may spend. Without a rate, the budget is removed. */
export interface BudgetOptions extends CallOptions {
  /** The units in any `periodMs`, for all tenants together. Default: no limit. */
  rate?: bigint | number | undefined;
  /** The units in any `periodMs`, for each tenant. Default: no limit. */
  tenantRate?: bigint | number | undefined;
  /** The period of both rates. A rate needs one. */
  periodMs?: number | undefined;
}

/** Which tasks to change. */
export interface BulkOptions extends FilterOptions {
  /** The tasks are only counted. */
  dryRun?: boolean | undefined;
  /** The filter may be empty. So a value that is missing by mistake does not change the whole pool. */
  all?: boolean | undefined;
  /** The pattern of their last error, as `errorGroups` gives it. */
  errorPattern?: string | undefined;
  /**
   * If more tasks match or would be cancelled with them, the call fails with `limited` and changes nothing. So
   * a value that is missing by mistake does little harm. Default: no limit.
   */
  atMost?: number | undefined;
}

/** Options of a child task, and of the wait for its result. */
export interface ChildOptions extends TaskOptions {
  /**
   * How many milliseconds it waits at most, counted from the first run that gets here. Then the child is
   * cancelled, unless another task has added it or waits for it. Default: no limit.
   */
  timeoutMs?: number | undefined;
}

/** A condition of a transaction on one key: exactly one of these. */
export type Condition<T> =
  | "present"
  | {
      /** This revision was the last to change the key. */
      revision: bigint | number;
    }
  | {
      /** The key has exactly this value. */
      value: T;
    }
  | "absent";

/** The limits of a counter of a store, and how long it lives. */
export interface CounterOptions<N> extends IncrOptions<N> {
  /**
   * How many milliseconds the counter lives, from the increment that creates it. A counter that expires
   * already keeps its time. Default: for ever.
   */
  ttlMs?: N | undefined;
}

/** Where a dashboard listens, who may use it, and for what. */
export interface DashboardOptions extends CallOptions {
  /** The address, as "host:port"; port 0 is any free one. Default: "127.0.0.1:7667". */
  listen?: string | undefined;
  /** The user of the login. Default: any. */
  user?: string | undefined;
  /**
   * The password of the login, of at least 8 characters. It is needed unless the address is a loopback
   * address.
   */
  password?: string | undefined;
  /** Whether it refuses all changes. */
  readOnly?: boolean | undefined;
  /**
   * Whether payloads, results, output, progress, headers and values are neither shown nor searched. Errors,
   * ids and keys still are.
   */
  hidePayloads?: boolean | undefined;
  /** The path under which a proxy passes requests on, such as "/ops/ponos". */
  pathPrefix?: string | undefined;
  /**
   * The host name of a proxy on this machine that has a login of its own. Without a password, only requests
   * for this name and for loopback names are answered.
   */
  proxyHost?: string | undefined;
}

/** When a key is removed. Only one condition can be given. */
export interface DeleteOptions<T> extends CallOptions {
  /** Only if the key is present. */
  ifPresent?: boolean | undefined;
  /** Only if this revision was the last to change the key. */
  ifRevision?: bigint | number;
  /** Only if the key has exactly this value. */
  ifValue?: T;
}

/** Options for deleting a map, a stream or a pool by its name. */
export interface DestroyOptions extends CallOptions {
  /** The scope that it was opened in. Default: it was opened by the client itself. */
  inScope?: string | undefined;
}

/** Options of a resident. */
export interface DispatchOptions extends CallOptions {
  /** Its id. If it is started again with the same id, it is the same resident. Default: a random id. */
  taskId?: string | undefined;
  /** The tenant, such as a customer, that it belongs to. Default: none. */
  tenant?: string | undefined;
  /**
   * The pause before its handler starts again after its first failure. It doubles with each failure, up to
   * `retryAfterMaxMs`. Default: 1 s.
   */
  retryAfterMs?: number | undefined;
  /**
   * When it may move to another worker because workers have joined: always (`always`, the default: its handler
   * gets no more messages), while it waits for a message (`idle`), or never (`never`). When its worker closes,
   * it moves in any case.
   */
  moves?: Moves | undefined;
  /** The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0. */
  version?: number | undefined;
  /**
   * How many milliseconds the call waits if a limit of `waiting` tasks is reached, before it fails. Callers
   * that wait are not served in order. Default: it fails at once.
   */
  waitForRoomMs?: number | undefined;
  /**
   * How many milliseconds the call waits for a worker to start it; `waitReady` of its task also waits for its
   * handler. After a timeout it is still stored, and starts later. Default: the call returns as soon as it is
   * stored.
   */
  waitForStartMs?: number | undefined;
  /** The longest pause after a failure. Default: 5 min, or `retryAfterMs` if that is longer. */
  retryAfterMaxMs?: number | undefined;
}

/** How a key with several values is written. */
export interface EditOptions extends CallOptions {
  /** How many peers have to have it. Default: as the store says. */
  answers?: number | undefined;
  /** How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`. */
  level?: Consistency | undefined;
  /**
   * Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for
   * a while.
   */
  standIn?: boolean | undefined;
  /** How many milliseconds it may take. Default: the "timeout" of the ring, 5 s. */
  timeoutMs?: number | undefined;
}

/** Which tasks to group by their errors. */
export interface ErrorGroupOptions extends CallOptions {
  /** Their state. Default: "dead", "parked" and "retrying". */
  state?: TaskState | undefined;
  /** Their kind. */
  kind?: string | undefined;
  /** Their tenant. */
  tenant?: string | undefined;
}

/** Options of a command. */
export interface ExecuteOptions extends CallOptions {
  /** How many of the peers that keep the key have to answer. Default: 1, the first one that is live. */
  answers?: number | undefined;
  /** How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`. */
  level?: Consistency | undefined;
  /**
   * How many of the peers that keep the key run the command: the first live ones. A `level` counts among
   * these. Default: 1 if one answer is enough, or else all.
   */
  fanout?: number | undefined;
  /** How many milliseconds it may take. Default: the "timeout" of the ring, 5 s. */
  timeoutMs?: number | undefined;
}

/** Where the feed of a pool goes on. */
export interface FeedOptions extends CallOptions {
  /** The cursor of the page before. Default: the feed begins now. */
  cursor?: string | undefined;
  /** How many milliseconds to wait if no task has ended. Default: not at all. */
  waitMs?: number | undefined;
}

/** Which tasks are meant. A task has to match every option that is given. */
export interface FilterOptions extends CallOptions {
  /** Their state. */
  state?: TaskState | undefined;
  /** Their kind. */
  kind?: string | undefined;
  /** Their tenant. */
  tenant?: string | undefined;
  /** Their key. */
  key?: string | undefined;
  /** The id of a task, or the own id that it was enqueued with. */
  taskId?: string | undefined;
  /** A part of a line of their last error, in upper or lower case. The frames of a stack are not searched. */
  error?: string | undefined;
  /** A part of their payload as it is stored. A task that is done has none. */
  payload?: string | undefined;
  /** The id of the worker that runs them, or has done them. */
  worker?: string | undefined;
  /** The earliest time at which they have ended or were parked, or else were enqueued. */
  since?: Date | number | undefined;
  /** The latest such time. */
  until?: Date | number | undefined;
  /** Where an earlier call with the same filter has stopped. */
  cursor?: string | undefined;
  /**
   * After about how many tasks the call returns with a cursor, also if none has matched. So a caller can show
   * progress and stop. Default: no limit.
   */
  scan?: number | undefined;
}

/** Which tasks to find. */
export interface FindOptions extends FilterOptions {
  /** How many tasks a page has at most. Default: 100. */
  max?: number | undefined;
  /** The pattern of their last error, as `errorGroups` gives it. */
  errorPattern?: string | undefined;
}

/** The options of a group that can be changed. Those that are left out stay. */
export interface GroupOptions extends CallOptions {
  /** How many milliseconds a consumer may take to acknowledge an event. */
  ackWaitMs?: number | undefined;
  /** The pauses before the second, third … delivery; a single 0 for no pause. */
  backoffMs?: readonly number[] | undefined;
  /** How often an event is delivered at most; 0 means no limit. */
  maxDeliver?: number | undefined;
  /** The stream that gets the dead letters; empty for none. */
  deadLetter?: string | undefined;
}

/** How a scope is imported. */
export interface ImportOptions extends CallOptions {
  /** Imports also if objects changed during the export. Default: such an export is refused. */
  force?: boolean | undefined;
  /**
   * Gives each pool in the file this many parts, and holds the pools in memory for that. Streams keep their
   * number of parts. Default: as in the file.
   */
  parts?: number | undefined;
  /** With `parts`: the pools spread the tasks of each tenant by key. Default: as in the file. */
  spreadTenants?: boolean | undefined;
}

/** The limits of a floating-point counter. */
export interface IncrFloatOptions extends CallOptions {
  /** The smallest result that is allowed. Default: no limit. */
  min?: number | undefined;
  /** The largest result that is allowed. Default: no limit. */
  max?: number | undefined;
}

/** The limits of an integer counter. */
export interface IncrOptions<N> extends CallOptions {
  /** The smallest result that is allowed. Default: no limit. */
  min?: N | undefined;
  /** The largest result that is allowed. Default: no limit. */
  max?: N | undefined;
}

/**
 * Options for joining a ring. Each has the same meaning as the parameter of the URL with its name, and may
 * not be given in both.
 */
export interface JoinOptions extends CallOptions {
  /** Where the other peers are: addresses such as "10.0.0.5:7400". */
  peers?: readonly string[] | undefined;
  /** A secret that all peers of the ring have. It is needed if other machines can reach this peer. */
  secret?: string | undefined;
  /** Where others reach this peer, if it listens at "0.0.0.0". */
  advertise?: string | undefined;
  /** The secret that some peers still have, while the ring changes to `secret`. */
  oldSecret?: string | undefined;
  /** The password of "registry_user" in etcd or ZooKeeper. */
  registryPassword?: string | undefined;
  /**
   * A client starts although it finds no ring within two seconds. It keeps looking, and until then its calls
   * fail, or limiters answer as their "when_down" says.
   */
  startWhenDown?: boolean | undefined;
  /**
   * A folder in which the peer also keeps its keys. A write is acknowledged when it is flushed, so the ring
   * survives the end of all peers. Each peer needs its own. A client has no use for it.
   */
  dataDir?: string | undefined;
}

/** Options of a new state. */
export interface KeepOptions {
  /**
   * How many milliseconds the key lives from now. Default: it keeps the time that it has, and a new key does
   * not expire.
   */
  ttlMs?: number | undefined;
}

/** Defaults for the tasks of a kind, whichever program adds them. The options of a task come first. */
export interface KindOptions {
  /** How often a task is retried after a failure. Default: 5. */
  retries?: number | undefined;
  /** The pause after the first failure. Default: 1 s. */
  retryAfterMs?: number | undefined;
  /** How many milliseconds one attempt may run. Default: no limit. */
  timeLimitMs?: number | undefined;
  /** Whether results are kept. Default: yes. */
  keepResult?: boolean | undefined;
  /** The checkpoints of a task stay when it is done or cancelled, for as long as the task is kept. */
  keepCheckpoints?: boolean | undefined;
  /**
   * The handler of a resident is cancelled as soon as the resident is stopped or moves, and has the `graceMs`
   * to clean up. One that receives messages gets its last ones first. Whatever it returns then, a stopped
   * resident is done, and one that moves starts elsewhere.
   */
  cancelOnStop?: boolean | undefined;
  /** The longest pause after a failure. Default: 5 min, or `retryAfterMs` if that is longer. */
  retryAfterMaxMs?: number | undefined;
  /**
   * A cancel or an expiry reaches the handler as a `conflict` of its waits, or of its next step. It may then
   * run more steps, to undo earlier ones. The task ends when the handler returns, or fails with that error.
   */
  compensates?: boolean | undefined;
  /**
   * The kind of a task that is added for each dead letter, with its payload, version, tenant and headers.
   * Empty text ends that. Default: what a worker has stored before.
   */
  onDead?: string | undefined;
  /**
   * If true, a run after `postpone` is a replay: it gets caught errors again, and adds no task twice. No step
   * begins after a cancel, and a closing worker begins none either. If false, each retry runs failed steps
   * again. Default: true with `compensates` or `onDead`, and for a handler that uses a mailbox, a detached
   * child, or the timeout or the pauses of a step or child.
   */
  exactReplay?: boolean | undefined;
  /**
   * Declares a workflow. A run that leaves the path of earlier runs stops before any effect, in the state
   * "diverged". Each step is retried by `retries` and `retryAfterMs`, and an error that leaves the handler
   * ends the task. It `compensates`, and its replay is exact.
   */
  workflow?: boolean | undefined;
  /**
   * The most tasks that one call of its handler gets, up to 10,000. That has to be a handler for many. The
   * call counts once for the `concurrency` of its worker. Limits and fair shares count the tasks. Default:
   * each task has its own call.
   */
  together?: number | undefined;
  /**
   * How many milliseconds a worker waits for more tasks of such a call. Tasks that are ready by then still
   * join it. Default: 50 ms.
   */
  gatherMs?: number | undefined;
}

/** Limits for the tasks of a tenant, a kind or a key, over all workers. */
export interface LimitOptions extends CallOptions {
  /** How many may run at the same time. Default: no limit. */
  running?: bigint | number | undefined;
  /** How many may wait; further tasks are refused. Default: no limit. */
  waiting?: bigint | number | undefined;
  /**
   * How many may start in each `periodMs`. Starts are evenly spaced, unless `burst` allows more. Default: no
   * limit.
   */
  rate?: number | undefined;
  /** The period of `rate`. Default: 1 s. */
  periodMs?: number | undefined;
  /** The share of a tenant, relative to the other tenants. Default: 1. */
  share?: number | undefined;
  /** It is paused. */
  paused?: boolean | undefined;
  /** How many may start at once under a `rate`, after a quiet time. Default: 1. */
  burst?: number | undefined;
}

/** Options of a rate limiter. */
export interface LimiterOptions extends CallOptions {
  /** How many tokens a key can take at once, after a quiet time. Default: the count. */
  burst?: number | undefined;
  /** When the state of a key is copied. Use "exact" for quotas. Default: "fast". */
  mode?: Mode | undefined;
  /**
   * This peer takes tokens of busy keys in advance, and hands them out without a round trip. The total is
   * never exceeded, but a short window may be, by the leased tokens.
   */
  lease?: boolean | undefined;
  /** The answer during an outage. Default: "fail". */
  whenDown?: WhenDown | undefined;
  /**
   * How many milliseconds a decision may take before it counts as an outage. Default: the "timeout" of the
   * ring, 5 s.
   */
  timeoutMs?: number | undefined;
}

/** Options for reading one key. */
export interface LookupOptions extends ReadOptions {
  /**
   * A version of the key that a write or a read has returned: this read shows that one or a newer one, also
   * with few `answers`. If the peers that answer are behind, most peers are asked, and then all: up to three
   * reads. If none has it the error is `quorum`, unless the version is more than five minutes old: the key may
   * have been deleted since, and the read returns what the peers have.
   */
  minVersion?: string | undefined;
}

/** How a map is opened. */
export interface MapOptions<T = Uint8Array> extends CallOptions {
  /** How values are written and read. Default: {@link bytes}. */
  codec?: Codec<T> | undefined;
  /**
   * Keeps the keys sorted in a second index. Then `prefix` and `range` do not have to search all keys, but
   * each change takes about 3 µs longer.
   */
  ordered?: boolean | undefined;
  /**
   * How many events may wait for a slow watcher. After that, waiting events of the same key are merged.
   * Default: 4,096.
   */
  watchQueue?: number | undefined;
  /**
   * The time to live of the whole map, from its creation on. After it, the map is destroyed with all its keys.
   * Default: the stored one, or none.
   */
  ttlMs?: number | undefined;
  /** A time to live of the whole map that each write renews. Default: the stored one, or none. */
  slidingTtlMs?: number | undefined;
  /** Removes the time to live of the whole map. */
  persist?: boolean | undefined;
  /**
   * Whenever this handle creates the map, the first revision comes from the clock, and is not 1. So revisions
   * never repeat or fall after a `destroy`, an expiry or a loss of the map. Give it in each program that
   * writes.
   */
  risingRevisions?: boolean | undefined;
}

/** How a key is set in a map that is not open. */
export interface MapSetOptions extends CallOptions {
  /** How many milliseconds the entry lives. Default: for ever. */
  ttlMs?: number | undefined;
}

/** Which events a reader of several streams gets, and how fast. */
export interface MergeOptions extends CallOptions {
  /** Where to start. Default: with events that are published from now on. */
  from?: StreamStart | undefined;
  /** Patterns of the topics to read. `*` matches one level, `>` all that follow. Default: all topics. */
  topics?: readonly string[] | undefined;
  /**
   * Replays past events at their original pace, multiplied by this factor: 2 is twice as fast. Default: as
   * fast as possible.
   */
  replay?: number | undefined;
  /** How many milliseconds an event may wait for earlier events of the other streams. Default: 50 ms. */
  maxWaitMs?: number | undefined;
}

/** Which metrics are wanted beside those of this client. */
export interface MetricsOptions extends CallOptions {
  /**
   * Those of all pools, streams and maps of the server. They are the same in every process, so let only one
   * export them.
   */
  server?: boolean | undefined;
  /** The same, and the tasks of each tenant. */
  tenants?: boolean | undefined;
}

/** When an event is delivered again. */
export interface NackOptions extends CallOptions {
  /** How many milliseconds to wait before the next delivery. Default: the `backoffMs` of the group. */
  delayMs?: number | undefined;
}

/**
 * Options for opening a client. Each has the same meaning as the part or the parameter of the URL with its
 * name, and may not be given in both.
 */
export interface OpenOptions extends CallOptions {
  /** The ACL user. */
  user?: string | undefined;
  /** The password. */
  password?: string | undefined;
  /** How many milliseconds a call may take. Default: 5 s. */
  timeoutMs?: number | undefined;
  /** How many milliseconds the first connection may take. Default: 5 s. */
  connectTimeoutMs?: number | undefined;
  /** The largest value in bytes. Default: 1 MiB. */
  maxValue?: number | undefined;
  /**
   * How many log entries the engine keeps for each map. A client that was disconnected for longer has to load
   * the map again. Default: 10,000.
   */
  logLen?: bigint | number | undefined;
  /** The prefix of every key and channel in Redis. Default: "ponos:". */
  prefix?: string | undefined;
  /**
   * Whether to encrypt the connection: "redis://" with it is the same as "rediss://". Default: as the URL
   * says.
   */
  tls?: boolean | undefined;
  /**
   * A PEM file with the certificate authorities to trust instead of the public ones, or with the server's own
   * certificate.
   */
  ca?: string | undefined;
  /** A PEM file with the certificate of this client; needs `key`. */
  cert?: string | undefined;
  /** A PEM file with the private key of the certificate. */
  key?: string | undefined;
  /** The password of the sentinels, if it is not that of the servers. */
  sentinelPassword?: string | undefined;
}

/** Options of waiting for output. */
export interface OutputOptions extends CallOptions {
  /** How many milliseconds the call waits at most. The task goes on after that. Default: no limit. */
  timeoutMs?: number | undefined;
}

/** Which of the peers that keep a key are wanted. */
export interface OwnersOptions extends CallOptions {
  /** Only those that have sent a heartbeat in the last two seconds. Default: false. */
  live?: boolean | undefined;
}

/** What is paused or resumed: a kind, a tenant, or without either the whole pool. */
export interface PauseOptions extends CallOptions {
  /** The kind. */
  kind?: string | undefined;
  /** The tenant. */
  tenant?: string | undefined;
}

/** Options of a pool: the same for all programs that open it. */
export interface PoolOptions<T = Uint8Array> extends CallOptions {
  /** How values are written and read. Default: {@link bytes}. */
  codec?: Codec<T> | undefined;
  /**
   * Into how many slots its keys are divided, a power of two. Each slot has one worker for each kind. Default:
   * the stored number, or 1,024.
   */
  slots?: number | undefined;
  /** How many milliseconds a worker keeps its tasks without a heartbeat. Default: the stored time, or 5 s. */
  leaseMs?: number | undefined;
  /**
   * It is opened as an operator's tool needs it: only if it exists, whatever options and codec it has, and
   * also by a user who may only read.
   */
  inspect?: boolean | undefined;
  /**
   * Into how many parts it is divided, so that it can use that many shards of Redis Cluster. Default: the
   * stored number, or 1.
   */
  parts?: number | undefined;
  /**
   * A pool with parts spreads the tasks of each tenant by key, as it does with tasks that have no tenant. That
   * is for a tenant that is too large for one shard.
   */
  spreadTenants?: boolean | undefined;
}

/** How an event is published. */
export interface PublishOptions extends CallOptions {
  /**
   * The ordering key, up to 1 KiB. A group with `order` by key gets the events of one key one after the other.
   * Default: none.
   */
  key?: string | undefined;
  /** Names and values that are sent with the payload, up to 16 KiB. */
  headers?: EventHeaders | undefined;
  /**
   * An id against duplicates. If the stream already has an event with this id, nothing is published. Ids are
   * remembered for at least two minutes, unless a million newer ones come.
   */
  dedupId?: string | undefined;
  /** How many milliseconds to wait before the event is published, up to 365 days. Default: no delay. */
  delayMs?: number | undefined;
  /** Only if the last event has this number; 0 means that there is no event. */
  expectLast?: bigint | number;
  /** Only if the stream exists. */
  ifExists?: boolean | undefined;
}

/** Options of reading a published value. */
export interface PublishedOptions extends CallOptions {
  /** How many milliseconds the call waits at most, if there is no such value yet. Default: it does not wait. */
  timeoutMs?: number | undefined;
}

/** Options for setting a key of a store. */
export interface PutOptions<T> extends WriteOptions<T> {
  /** Only if the key is absent. */
  ifAbsent?: boolean | undefined;
  /** The time to live. Default: for ever. */
  ttlMs?: number | undefined;
}

/** The limit of a whole pool. */
export interface QueueOptions extends CallOptions {
  /** How many may wait; further tasks are refused. Default: no limit. */
  waiting?: bigint | number | undefined;
}

/** Options of a read. */
export interface ReadOptions extends CallOptions {
  /**
   * How many peers have to answer. With fewer than most, a read may show an older value for a moment. Default:
   * as the store says.
   */
  answers?: number | undefined;
  /** How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`. */
  level?: Consistency | undefined;
  /** How many milliseconds it may take. Default: the "timeout" of the ring, 5 s. */
  timeoutMs?: number | undefined;
}

/** Which events a reader gets, and how fast. */
export interface ReaderOptions extends CallOptions {
  /** Where to start. Default: with events that are published from now on. */
  from?: StreamStart | undefined;
  /** Patterns of the topics to read. `*` matches one level, `>` all that follow. Default: all topics. */
  topics?: readonly string[] | undefined;
  /**
   * Replays past events at their original pace, multiplied by this factor: 2 is twice as fast. Default: as
   * fast as possible.
   */
  replay?: number | undefined;
}

/** Whose residents are reconciled. */
export interface ReconcileOptions extends CallOptions {
  /** The tenant that they belong to. Default: none. */
  tenant?: string | undefined;
}

/** Which dead letters are sent again. */
export interface RedriveOptions extends CallOptions {
  /** Only that of this event: the id in its header "ponos-id". Default: all of the group. */
  event?: string | undefined;
  /** The most dead letters to send, oldest first; up to 10,000. Default: 1,000. */
  max?: number | undefined;
}

/** Which values of a key a write replaces. */
export interface ReplaceOptions extends EditOptions {
  /**
   * The versions of the values that you have seen: exactly these are replaced. Default: all that the key has
   * now, which costs a read.
   */
  seen?: readonly string[];
}

/** How long to wait for a reply. */
export interface RequestOptions extends CallOptions {
  /** How many milliseconds to wait for the reply. Has to be given. */
  timeoutMs: number;
}

/** Options of waiting for a result. */
export interface ResultOptions extends CallOptions {
  /** How many milliseconds the call waits at most. The task goes on after that. Default: no limit. */
  timeoutMs?: number | undefined;
}

/**
 * Which checkpoints a resumed task forgets, so that their calls are made again. Default: only failed ones
 * are.
 */
export interface ResumeOptions extends CallOptions {
  /** It forgets these. */
  forget?: readonly string[] | undefined;
  /** It forgets this one, and all that were stored after it. */
  forgetFrom?: string | undefined;
  /** It forgets all. */
  forgetAll?: boolean | undefined;
  /** It forgets all but these. */
  keep?: readonly string[] | undefined;
  /** It and its children forget all stored errors, also those after which other steps have run. */
  forgetErrors?: boolean | undefined;
  /**
   * A diverged task goes on with the code that it has now. Steps that it has no checkpoint for run, even if
   * they ran under another name.
   */
  acceptDivergence?: boolean | undefined;
}

/** Which entries of a map are read. */
export interface ScanOptions extends CallOptions {
  /**
   * A pattern of keys: "*" stands for any characters, "?" for one. A key without these is read without a scan.
   * Default: all.
   */
  pattern?: string | undefined;
  /** The cursor of the page before. Default: the first page. */
  cursor?: string | undefined;
  /** About how many entries a page has. Default: 100. */
  max?: number | undefined;
}

/**
 * When a schedule adds tasks, and the options of these tasks. `taskId`, `notBefore` and `after` do not
 * apply.
 */
export interface ScheduleOptions extends TaskOptions {
  /**
   * A cron expression: minute, hour, day of the month, month, day of the week. With six fields, the first is
   * for seconds. It may have names, ranges that wrap ("FRI-MON"), "L", "15W", "FRI#2" and "5L", or be "@daily"
   * or "@every 90s".
   */
  cron?: string | undefined;
  /** The time zone of `cron`: a name of the IANA time zone database, such as "Europe/Berlin". Default: UTC. */
  zone?: string | undefined;
  /**
   * A time that the clocks of `zone` jump over has no task. Default: its task is added at the moment of the
   * change.
   */
  skipMissingHour?: boolean | undefined;
  /** A time that the clocks of `zone` show twice has two tasks. Default: only the first time has one. */
  repeatDoubleHour?: boolean | undefined;
  /** The time between two tasks, instead of `cron`. */
  everyMs?: number | undefined;
  /**
   * What to do about tasks that were missed while no worker ran: add none of them (`skip`, the default), one
   * (`once`), or all (`all`).
   */
  catchUp?: CatchUp | undefined;
  /**
   * What to do if the previous task has not ended: skip the next one (`skip`, the default), let it wait
   * (`queue`), cancel the previous one (`cancel`), or run both (`allow`).
   */
  overlap?: Overlap | undefined;
  /**
   * The version of the schedule. A lower one cannot replace it, so old programs do not undo a change during a
   * rolling deploy. Default: 0.
   */
  scheduleVersion?: number | undefined;
  /** It is paused. */
  paused?: boolean | undefined;
  /**
   * The application that declares it at each start. By this name in `schedules`, a later release of that
   * application finds those that it no longer declares.
   */
  declaredBy?: string | undefined;
}

/** When and for how long a key is set. Only one condition can be given. */
export interface SetOptions<T> extends CallOptions {
  /** Only if the key is present. */
  ifPresent?: boolean | undefined;
  /** Only if this revision was the last to change the key. */
  ifRevision?: bigint | number;
  /** Only if the key has exactly this value. */
  ifValue?: T;
  /** Only if the key is absent. */
  ifAbsent?: boolean | undefined;
  /** How many milliseconds the entry lives, by the engine's clock: from 1 ms to 100 years. Default: for ever. */
  ttlMs?: number | undefined;
}

/** Options of a wait for a signal, for a child, or for the first of several checkpoints. */
export interface SignalOptions extends CallOptions {
  /** How many milliseconds it waits at most, counted from the first run that gets here. Default: no limit. */
  timeoutMs?: number | undefined;
}

/**
 * How a consumer group works. `from`, `ifExists`, `leaseMs`, `maxInFlight` and `prefetch` are those of this
 * consumer. All others belong to the group: its first consumer sets them, and later ones leave them out or
 * give the same.
 */
export interface SinkOptions extends CallOptions {
  /** Where a new group starts. Default: with events that are published from now on. */
  from?: StreamStart | undefined;
  /** Patterns of the topics to read. `*` matches one level, `>` all that follow. Default: all topics. */
  topics?: readonly string[] | undefined;
  /** Which events come in order: `none` (the default), the events of one `key`, or all of them (`total`). */
  order?: Ordering | undefined;
  /**
   * For an order by key: how many partitions the keys are divided into, 1 to 1,024. Each partition has one
   * consumer at a time. Default: 64.
   */
  partitions?: number | undefined;
  /**
   * How many milliseconds a consumer may take to acknowledge an event; then it is delivered again. Default: 30
   * s.
   */
  ackWaitMs?: number | undefined;
  /**
   * The pauses before the second, third … delivery of an event; the last one is used for all that follow.
   * Default: no pause.
   */
  backoffMs?: readonly number[] | undefined;
  /** How often an event is delivered at most; then it is a dead letter. Default: no limit. */
  maxDeliver?: number | undefined;
  /**
   * The name of the stream that gets the dead letters, with the reason in the header "ponos-reason", and the
   * last error of a handler in "ponos-error". It is in the same scope as this stream: if this one was opened
   * without a scope, that is the scope with its own name. Default: they are dropped.
   */
  deadLetter?: string | undefined;
  /** How many events may be delivered and not acknowledged at the same time. Default: 1,000. */
  maxInFlight?: number | undefined;
  /** How many events are fetched ahead of the program. That uses up none of their deliveries. Default: 256. */
  prefetch?: number | undefined;
  /** How many milliseconds this consumer keeps its events without a heartbeat, from 1 s to 5 min. Default: 5 s. */
  leaseMs?: number | undefined;
  /** Joins only if the stream exists, and never creates it again. Otherwise the error is `not_found`. */
  ifExists?: boolean | undefined;
}

/** Options of a store. */
export interface StoreOptions<T = Uint8Array> extends CallOptions {
  /** How values are written and read. Default: {@link bytes}. */
  codec?: Codec<T> | undefined;
  /** How many peers have to answer each call that says nothing else. Default: most of those that keep the key. */
  answers?: number | undefined;
  /** How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`. */
  level?: Consistency | undefined;
  /**
   * On how many peers each key of a store is kept, up to the "copies" of the ring, which is the default.
   * Stores of one name with different numbers have no keys in common.
   */
  copies?: number | undefined;
}

/** How a stream is opened, and how many events it keeps. */
export interface StreamOptions<T = Uint8Array> extends CallOptions {
  /** How values are written and read. Default: {@link bytes}. */
  codec?: Codec<T> | undefined;
  /** How many events the stream keeps. Default: the stored limit, or 1,000,000. */
  maxLen?: bigint | number | undefined;
  /** How many bytes of events the stream keeps. Default: the stored limit, or 256 MiB. */
  maxBytes?: bigint | number | undefined;
  /**
   * How many milliseconds events are kept; 0 means for ever. Older ones are not delivered, and are reported as
   * a gap. But a group gets all that it has not acknowledged, unless `whenBehind` is `skip`. Default: the
   * stored limit, or for ever.
   */
  maxAgeMs?: number | undefined;
  /**
   * What happens if the stream is full and a group has not acknowledged the oldest events. `keep` (the
   * default) keeps them, up to four times the limits; then a publish fails with `limited`. `skip` removes
   * them, and the group gets a gap. `reject` keeps them, and a publish fails with `limited` at once.
   */
  whenBehind?: WhenBehind | undefined;
  /**
   * It is opened as an operator's tool needs it: only if it exists, whatever options and codec it has, and
   * also by a user who may only read.
   */
  inspect?: boolean | undefined;
  /**
   * The time to live of the whole stream, from its creation on. After it, the stream is destroyed with its
   * events and groups. Default: the stored one, or none.
   */
  ttlMs?: number | undefined;
  /** A time to live of the whole stream that each publish renews. Default: the stored one, or none. */
  slidingTtlMs?: number | undefined;
  /** Removes the time to live of the whole stream. */
  persist?: boolean | undefined;
  /**
   * Divides a new stream into 1 to 128 parts, which a Redis Cluster spreads over its shards. The key of an
   * event decides its part, and order holds within a key. Another number than the stored one is refused.
   * Default: the stored number, or 1.
   */
  parts?: number | undefined;
  /**
   * Stores the limits when the stream is opened, even if that removes events. Otherwise a limit that is lower
   * than the stream's waits until this handle publishes, unless the stream has parts or these options name a
   * time to live.
   */
  storeLimits?: boolean | undefined;
}

/** Options of a subscription. */
export interface SubscribeOptions extends CallOptions {
  /** A queue group: only one of its subscribers gets each message. Default: none. */
  group?: string | undefined;
  /**
   * How many bytes of messages may wait for this subscriber. Beyond that the oldest are dropped, and a gap
   * counts them. Default: 16 MiB.
   */
  buffer?: number | undefined;
}

/** Options of a call of a limiter. */
export interface TakeOptions extends CallOptions {
  /** The number of tokens. Default: 1. */
  cost?: number | undefined;
}

/** Options of a task. */
export interface TaskOptions extends CallOptions {
  /**
   * Its id. If its tenant adds it again with the same id, it is the same task. Default, also for an empty one:
   * a random id.
   */
  taskId?: string | undefined;
  /**
   * Tasks of a tenant with the same key run one after the other, in the order in which they were added, on the
   * key's worker. Default: none.
   */
  key?: string | undefined;
  /** How many tasks of its key may run at the same time. Default: 1. */
  atOnce?: number | undefined;
  /** The tenant, such as a customer, that the task belongs to. Tenants share the workers fairly. Default: none. */
  tenant?: string | undefined;
  /**
   * The priority, from 0 to 255. Within a tenant, higher ones start first. One more is worth half a minute of
   * waiting. Default: 0, or for the child of a durable function that of its parent.
   */
  priority?: number | undefined;
  /** How many milliseconds to wait before it may start. Default: no delay. */
  delayMs?: number | undefined;
  /** The earliest time at which it may start. With a `delayMs`, the later of both counts. Default: now. */
  notBefore?: Date | number | undefined;
  /**
   * After this time the task becomes a dead letter if it has not started, and is not retried. It does not stop
   * a running handler: see `timeLimitMs`. Default: no limit.
   */
  expiresMs?: number | undefined;
  /**
   * How many milliseconds one attempt may run. Then its handler is cancelled, and the attempt has failed.
   * Until the handler returns, it still counts for concurrency, key and limits. Default: as its kind says, or
   * no limit.
   */
  timeLimitMs?: number | undefined;
  /** How often it is retried after a failure. Default: as its kind says, or 5. */
  retries?: number | undefined;
  /**
   * The pause after the first failure, and the shortest one. It doubles with each failure, up to
   * `retryAfterMaxMs`, and a random part of up to a half is taken off. Default: as its kind says, or 1 s.
   */
  retryAfterMs?: number | undefined;
  /**
   * A unique name: until this task has ended, another task of its tenant with the same name is refused.
   * Default: none.
   */
  unique?: string | undefined;
  /** Its `unique` name is free again as soon as it starts. Default: when it has ended. */
  uniqueUntilStart?: boolean | undefined;
  /**
   * How many milliseconds its `unique` name stays taken from now on, whether the task has ended or not.
   * Default: until it has ended.
   */
  uniqueForMs?: number | undefined;
  /**
   * How many milliseconds it waits for another task of its kind with its `unique` name. That one is not
   * refused: it replaces the payload and the options, and the wait begins again. Default: it does not wait.
   */
  debounceMs?: number | undefined;
  /** How many milliseconds `debounceMs` may delay it in all. Default: no limit. */
  debounceMaxMs?: number | undefined;
  /**
   * It is parked when its retries are used up: later tasks of its key wait until it is resumed or cancelled.
   * Default: it becomes a dead letter, and they continue.
   */
  park?: boolean | undefined;
  /** The version of its payload. It waits for a worker that runs this version: see `versions`. Default: 0. */
  version?: number | undefined;
  /**
   * How many milliseconds the call waits if a limit of `waiting` tasks is reached, before it fails. Callers
   * that wait are not served in order. Default: it fails at once.
   */
  waitForRoomMs?: number | undefined;
  /** The ids of tasks that have to be done first. Its handler gets their `results`. Default: none. */
  after?: readonly string[] | undefined;
  /** It matters only for residents: a running task never moves because workers join or leave. */
  moves?: Moves | undefined;
  /** Its `key` only orders it, and any worker with room may run it. Default: it runs on the key's worker. */
  anyWorker?: boolean | undefined;
  /**
   * Names and values that its handler gets beside the payload, such as the context of a trace. At most 16 KiB.
   * Default: none.
   */
  headers?: EventHeaders | undefined;
  /**
   * Whether its result is kept. If not, `result` waits for its end and returns nothing. Default: as its kind
   * says, or yes.
   */
  keepResult?: boolean | undefined;
  /**
   * The longest pause after a failure. The two pauses are one setting: a task that names one gets neither from
   * its kind. Default: 5 min, or `retryAfterMs` if that is longer.
   */
  retryAfterMaxMs?: number | undefined;
  /** As a child, it goes on when its parent is done or cancelled. Default: it is cancelled then. */
  detached?: boolean | undefined;
  /**
   * Its `taskId` is free again when the task that has it has ended. That one is then deleted, also if it is a
   * dead letter. Only `enqueue` takes this. Default: the id is taken for as long as its task is kept.
   */
  reuseId?: boolean | undefined;
}

/** Whose resident or schedule it is. */
export interface TenantOptions extends CallOptions {
  /**
   * The tenant that it belongs to. Each tenant has its own keys and names. Default: the one without a tenant,
   * or else that of the only tenant that has this key or name.
   */
  tenant?: string | undefined;
}

/**
 * The options of the tasks of a batch, and of the task that follows them. Its retries and its time limit are
 * the `defaults` of its kind.
 */
export interface ThenOptions extends TaskOptions {
  /** The `priority` of the last task. Default: that of the batch. */
  thenPriority?: number | undefined;
  /** The `version` of the last task. Default: that of the batch. */
  thenVersion?: number | undefined;
  /** The `key` of the last task. Default: none. */
  thenKey?: string | undefined;
  /** The `delayMs` of the last task, from now on. Default: no delay. */
  thenDelayMs?: number | undefined;
  /** The `expiresMs` of the last task, from now on. Default: no limit. */
  thenExpiresMs?: number | undefined;
  /** The last task is parked when its retries are used up. */
  thenPark?: boolean | undefined;
  /**
   * The last task starts only when all others are done. It waits while one is a dead letter, and is cancelled
   * with one that is cancelled or dropped. Default: it starts however they have ended.
   */
  thenNeedsSuccess?: boolean | undefined;
}

/** Options for setting a key that can have several values. */
export interface ValueOptions extends ReplaceOptions {
  /** The time to live. Default: for ever. */
  ttlMs?: number | undefined;
}

/** Options for waiting for tokens. */
export interface WaitOptions extends TakeOptions {
  /** How many milliseconds it may wait. Default: until it has the tokens. */
  timeoutMs?: number | undefined;
}

/** What in a group is asked about. */
export interface WhyOptions extends CallOptions {
  /** The id of one event. Default: the whole group. */
  event?: string | undefined;
}

/** What a key of a store has to be like, and how it is written. Only one condition can be given. */
export interface WriteOptions<T> extends CallOptions {
  /** Only if the key is present. */
  ifPresent?: boolean | undefined;
  /** Only if nobody has written the key since it had this version. */
  ifVersion?: string;
  /** Only if the key has exactly this value. */
  ifValue?: T;
  /** How many peers have to have it. Default: as the store says. */
  answers?: number | undefined;
  /** How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or `all`. */
  level?: Consistency | undefined;
  /**
   * Other peers may stand in for those that do not answer. The write is safe then, but a read may miss it for
   * a while, and an earlier write may win over it.
   */
  standIn?: boolean | undefined;
  /** How many milliseconds it may take. Default: the "timeout" of the ring, 5 s. */
  timeoutMs?: number | undefined;
}

/** Options for opening an object that has only a codec to choose. */
export interface CodecOptions<T = Uint8Array> extends CallOptions {
  /** How values are written and read. Default: {@link bytes}. */
  codec?: Codec<T> | undefined;
}

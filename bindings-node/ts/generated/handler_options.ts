// @generated from bindings-core/src/api by `make generate`: the options of calls.

import type { CallOptions } from "../queue.js";
import type { Delivery } from "../sink.js";
import type { Command } from "./command.js";
import type { Job } from "./job.js";
import type { KindOptions, SinkOptions } from "./options.js";
import type { Serving } from "./serving.js";
import type { Mode } from "./words.js";

/** Options of commands with state. */
export interface DefineOptions<T> extends CallOptions {
  /** Hears why handlers fail. Default: it is written to the console. */
  onError?: ((error: unknown, command: Command<T>) => void) | undefined;
  /** When the state is copied. Give all peers the same. Default: "exact". */
  mode?: Mode | undefined;
  /** For how many keys the handlers run at the same time on this peer. Default: 64. */
  concurrency?: number | undefined;
}

/** Options of handlers for commands. */
export interface RegisterOptions<T> extends CallOptions {
  /** Hears why handlers fail. Default: it is written to the console. */
  onError?: ((error: unknown, job: Job<T>) => void) | undefined;
  /** How many commands they run at the same time on this peer. Default: 64. */
  concurrency?: number | undefined;
}

/** How a group is served by a handler. */
export interface ServeOptions<T> extends SinkOptions {
  /** Hears why handlers fail. Default: it is written to the console. */
  onError?: ((error: unknown, event: Delivery<T>) => void) | undefined;
  /** How many events may be processed at the same time. Default: 64. */
  concurrency?: number | undefined;
  /** How many milliseconds handlers may continue after `close`, before they are cancelled. Default: 10 s. */
  graceMs?: number | undefined;
  /**
   * Another consumer, usually of another stream, whose `concurrency` then limits the handlers of both, in fair
   * shares. Any number can share a limit. Each has its own handler and other options, and is closed by itself.
   * Default: a limit of its own.
   */
  shareWith?: Serving | undefined;
}

/** Options of a worker. */
export interface WorkOptions<T> extends CallOptions {
  /** Hears why handlers fail. Default: it is written to the console. */
  onError?: ((error: unknown, job: Job<T>) => void) | undefined;
  /**
   * Whether an error of a handler gets the retries of its task. If not, the task is a dead letter at once. Default: each error does.
   * In a workflow, it is also the default for the `retryIf` of each step.
   */
  retryIf?: ((error: unknown, job: Job<T>) => boolean | Promise<boolean>) | undefined;
  /** How many tasks it runs at the same time. Default: 64. */
  concurrency?: number | undefined;
  /**
   * How many milliseconds running handlers may continue when the worker closes, or a resident has to move or
   * stop, before they are cancelled. Default: 30 s.
   */
  graceMs?: number | undefined;
  /** Its share of the keys, and of the tasks while several workers have room. Default: 1. */
  weight?: number | undefined;
  /**
   * The group of workers that it belongs to. It runs only tasks of the tenants that this group serves: see
   * `assignTenant`. Default: "default".
   */
  group?: string | undefined;
  /**
   * The versions of payloads that it runs, for each kind one or a range: "send=2", "resize=0-3". Other
   * versions wait for another worker. Default: all.
   */
  versions?: readonly string[] | undefined;
  /**
   * How many tasks that are done or cancelled are kept, with their results: the newest ones of each of its
   * kinds and each tenant, this number times the pool's `slots`. Default: 100.
   */
  keepDone?: number | undefined;
  /** How many milliseconds it keeps tasks that are done or cancelled. Default: one day. */
  keepDoneForMs?: number | undefined;
  /**
   * How many dead letters are kept of each kind and tenant: the newest ones, this number times `slots`.
   * Default: 1,000.
   */
  keepDead?: number | undefined;
  /** How many milliseconds it keeps dead letters. Default: 14 days. */
  keepDeadForMs?: number | undefined;
  /**
   * How many milliseconds a handler may block the thread that calls all handlers, before other workers take
   * over. This worker joins again when it is free. Default: 10 min.
   */
  maxBlockedMs?: number | undefined;
  /**
   * Defaults for the tasks of some kinds, by kind, such as `retries`, `timeLimitMs`, `compensates` and
   * `onDead`. They apply whichever program adds a task, unless it gives its own.
   */
  defaults?: Readonly<Record<string, KindOptions>> | undefined;
  /**
   * How many milliseconds after its end a task with a `taskId` is kept however many others end, so that the id
   * protects against repeats. A shorter `keepDoneForMs` or `keepDeadForMs` comes first. Default: 10 min.
   */
  keepIdsForMs?: number | undefined;
  /**
   * How many bytes the whole pool keeps of the inputs and checkpoints of finished tasks; the oldest records go
   * first. Default: what is stored. That is 64 MiB for a new pool, and 0 for one from before release 0.4.0.
   */
  keepRecordBytes?: number | undefined;
}

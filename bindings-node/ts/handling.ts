// Calls the handlers of the program: for the events of a group, and for the tasks of a pool.

import { AsyncResource } from "node:async_hooks";
import { setImmediate } from "node:timers";
import { blame } from "./blame.js";
import { causesOf } from "./causes.js";
import { show } from "./checks.js";
import type { Values } from "./codec.js";
import { CONFIGURABLE, later } from "./data.js";
import { type Failure, PonosError, thrown } from "./error.js";
import { described, inContextOfFailure, print } from "./failure.js";
import type { Command } from "./generated/command.js";
import { Job } from "./generated/job.js";
import type { Handle } from "./handle.js";
import { Held, NATIVE, VALUES } from "./held.js";
import { StreamEvent, unpackItems } from "./item.js";
import { asHandled } from "./kind_codecs.js";
import { stepJudges } from "./once.js";
import { reportReturn, reportThrow } from "./outcome.js";
import { type CallOptions, call, onAbort, read } from "./queue.js";
import { encodedResult, refuseResult } from "./result.js";
import { Delivery } from "./sink.js";
import { isSuspension, onSuspension } from "./suspension.js";
import { handlerSignals } from "./waits.js";

/** The second argument of a handler. */
export interface HandlerContext {
  /**
   * Fires when the handler is to stop. The reason is an error of kind `fenced` if another consumer or worker has its event or task,
   * and of kind `suspended` if its task goes on in a later run. Then the calls of its job never settle, and no `finally` runs.
   */
  readonly signal: AbortSignal;
}

/** Works on an event: when it returns, or what it returns resolves, the event is acknowledged. */
export type Handler<T> = (event: Delivery<T>, context: HandlerContext) => unknown;

/** Runs a task: what it returns, or what that resolves to, is the task's result. */
export type TaskHandler<T> = (job: Job<T>, context: HandlerContext) => unknown;

/** Runs a command of `store.define`, and returns its result or a promise of it. If it throws, the state is unchanged. */
export type CommandHandler<T> = (command: Command<T>, context: HandlerContext) => unknown;

/** A call of a command without state, as a handler of `store.register` gets it. */
export interface Invocation<T> {
  /** The name that the handler is registered under. */
  readonly name: string;
  /** The key that the caller has named. */
  readonly key: string;
  /** The value that the caller has sent. */
  readonly payload: T;
}

/** Handlers by kind: `event`, or the kind of a task. */
type Handlers = Record<string, (given: never, context: HandlerContext) => unknown>;

/** The options that all calls with handlers have. */
interface LoopOptions extends CallOptions {
  onError?: ((error: unknown, given: never) => void) | undefined;
  retryIf?: ((error: unknown, job: never) => boolean | Promise<boolean>) | undefined;
  defaults?: Record<string, { workflow?: boolean | undefined } | undefined> | undefined;
}

/** @internal Checks that all handlers are functions. */
export function callable<H extends Handlers>(handlers: H): H {
  for (const handler of Object.values(handlers))
    if (typeof handler !== "function") throw new TypeError(`a handler is a function, not ${show(handler)}`);
  return handlers;
}

/** A signal that asks the core: after a pause of the process, a handler runs before the notice to stop arrives. */
function signalOf(given: object, stop: AbortController, isRunning: () => boolean): AbortSignal {
  const aborted = (): boolean => {
    try {
      if (given instanceof Job) read(given[NATIVE], "job.check");
      // An event that is done does not belong to its consumer any more, but its handler was not stopped.
      if (given instanceof Delivery && isRunning())
        read(given[NATIVE], "sink.check", [StreamEvent.ticket(given)]);
    } catch (error) {
      stop.abort(error);
    }
    return Reflect.get(AbortSignal.prototype, "aborted", stop.signal);
  };
  const throwIfAborted = (): void => {
    if (aborted()) throw stop.signal.reason;
  };
  handlerSignals.add(stop.signal);
  return Object.defineProperties(stop.signal, {
    aborted: { get: aborted },
    throwIfAborted: { value: throwIfAborted },
  });
}

/** The context of a call. Its signal is made when the handler reads it, which most never do. */
function contextOf(given: object, stop: AbortController, isRunning: () => boolean): HandlerContext {
  let signal: AbortSignal | undefined;
  const getSignal = (): AbortSignal => {
    signal ??= signalOf(given, stop, isRunning);
    return signal;
  };
  const context = {};
  later(context, "signal", getSignal, CONFIGURABLE);
  return context as HandlerContext;
}

const isOfDecoding = (error: unknown): boolean => error instanceof PonosError && error.operation === "decode";

/** Whether a handler has failed because the codec cannot read its payload or its message. */
function cannotRead(job: Job<unknown>, failure: unknown): boolean {
  try {
    if (![failure, ...causesOf(failure)].some(isOfDecoding)) return false;
    void job.payload;
    void job.message;
    return false;
  } catch (error) {
    return isOfDecoding(error);
  }
}

function passesCancelOn(given: object, error: unknown): boolean {
  return given instanceof Job && read<boolean>(given[NATIVE], "job.passes_cancel_on", [described(error)]);
}

function nameOf(given: Job<unknown> | Delivery<unknown>): string {
  return given instanceof Job ? `${given.kind} ${given.id} (attempt ${given.attempt})` : given.id;
}

/** @internal What asks `retryIf` about the error of one task of a call for many, by the job of that call. */
export const judges = new WeakMap<Handle, (job: Job<unknown>, error: unknown) => Promise<void>>();

/** How many handlers are called at once at most. */
const BATCH = 256;

/** What the core answers: the number of the first new call, how many there are, their events or tasks, and which calls have to stop. */
type Fetched = [
  first: number,
  count: number,
  begins: Uint8Array | Handle[],
  ends: [number, string, Failure?][],
];

/** Fetches events or tasks, calls their handlers, and reports the results, until it is closed. */
export abstract class Handled extends Held<unknown> {
  readonly #kind: "serving" | "worker";
  readonly #handlers: Handlers;
  readonly #onError: (error: unknown, given: never) => void;
  readonly #retryIf: LoopOptions["retryIf"];
  readonly #defaults: LoopOptions["defaults"];
  /** Makes the argument of a handler of an event or a job. */
  readonly #view: (given: object) => never;
  /** The running handlers, by the number of the call. */
  readonly #running = new Map<number, AbortController>();
  /** Results that the core does not have yet: the number of the call, its result, and the error message. */
  readonly #ended: unknown[] = [];
  /** The async context that it was made in. A turn may run in that of a handler which has just ended. */
  readonly #origin = new AsyncResource("PonosHandlers");

  /** @internal */
  constructor(
    native: Handle,
    values: Values<unknown>,
    kind: "serving" | "worker",
    handlers: Handlers,
    { signal, onError, retryIf, defaults }: LoopOptions,
    View?: typeof Command,
  ) {
    super(native, values);
    this.#kind = kind;
    this.#handlers = handlers;
    this.#retryIf = retryIf;
    this.#defaults = defaults;
    this.#view = (given) => (View && given instanceof Job ? new View(given[NATIVE], values) : given) as never;
    this.#onError = onError
      ? (error, given) => onError(error, this.#view(given))
      : (error, given) => print(`the handler of ${nameOf(given)}`, error);
    const close = async () => call(native, `${kind}.close`, []);
    const forget = signal && onAbort(signal, () => close().catch(() => {}));
    if (kind === "worker") this.#runRounds().catch(() => {});
    this.#serve()
      .catch(() => {})
      .finally(forget);
  }

  /** Tells the core when the handlers have acted on what they have got: all promise callbacks run before an immediate. */
  async #runRounds(): Promise<void> {
    while (await call(this[NATIVE], "worker.next_round", [])) await new Promise((go) => setImmediate(go));
  }

  async #serve(): Promise<void> {
    while (this.#turn()) await call(this[NATIVE], `${this.#kind}.wait`, []);
  }

  /** Reports results and starts new calls. Returns false at the end. */
  #turn(): boolean {
    const given = [BATCH, this.#ended.splice(0)];
    const turn = read<Fetched | undefined>(this[NATIVE], `${this.#kind}.turn`, given);
    if (turn === undefined) return false;
    const [first, , begins, ends] = turn;
    const stopped = new Map(
      ends.filter(([, , why]) => why).map(([number, , why]) => [number, why as Failure]),
    );
    for (const [number, why] of stopped) this.#running.get(number)?.abort(thrown(why));
    const calls = Array.isArray(begins)
      ? begins.map((job) => new Job(job, this[VALUES]))
      : unpackItems(begins, (head) => new Delivery(head, this[VALUES], this[NATIVE]));
    for (const [at, each] of calls.entries()) {
      if (stopped.has(first + at)) this.#end([first + at, null, "it was stopped before it began"]);
      else this.#origin.runInAsyncScope(this.#callInOwnContext, this, first + at, each);
    }
    return true;
  }

  /** Otherwise `enterWith` of an `AsyncLocalStorage` in one handler would reach the next ones. */
  #callInOwnContext(number: number, given: { readonly kind: string }): void {
    void new AsyncResource("PonosHandler").runInAsyncScope(this.#call, this, number, given);
  }

  /** Calls a handler and keeps its result. */
  async #call(number: number, given: { readonly kind: string }): Promise<void> {
    const stop = new AbortController();
    this.#running.set(number, stop);
    if (given instanceof Job) {
      if (this.#retryIf) judges.set(given[NATIVE], (job, error) => this.#askRetryIf(job, error));
      // Only the steps of a workflow are retried, and never its handler.
      if (this.#retryIf && this.#defaults?.[given.kind]?.workflow)
        stepJudges.set(given[NATIVE], (error) => this.#retryIf?.(error, given as never));
      onSuspension(given[NATIVE], (suspension) => {
        stop.abort(suspension);
        if (this.#running.delete(number)) this.#end([number, null, "it is suspended"]);
      });
    }
    let end: unknown = number;
    try {
      const context = contextOf(given, stop, () => this.#running.has(number));
      const result = await this.#handlers[given.kind]?.(this.#view(given), context);
      // The result for an event is not used.
      if (given instanceof Job) end = this.#endOfReturn(number, given, result, stop.signal);
    } catch (error) {
      end = [number, null, described(error)];
      if (given instanceof Job) reportThrow(given[NATIVE], error);
      if (given instanceof Job && this.#retryIf && !stop.signal.aborted) await this.#askRetryIf(given, error);
      this.#noteFailure(given, error, stop.signal);
    }
    if (this.#running.delete(number)) this.#end(end);
  }

  /** What the core gets for a handler that has returned. */
  #endOfReturn(number: number, job: Job<unknown>, result: unknown, stop: AbortSignal): unknown {
    if (!this.#running.has(number)) read(job[NATIVE], "job.note_late_end");
    let data: Uint8Array | string | undefined;
    try {
      if (result !== undefined) data = encodedResult(job, result);
    } catch (error) {
      // A retry would repeat work that has succeeded, and return the same.
      const isGivenUp = refuseResult(job, error);
      if (isGivenUp) this.#noteFailure(job, error, stop);
    }
    reportReturn(job[NATIVE], data);
    return data === undefined ? number : [number, data];
  }

  /** Gives the task up if `retryIf` refuses this error. If that fails itself, the task keeps its retries. */
  async #askRetryIf(job: Job<unknown>, error: unknown): Promise<void> {
    // Another worker may be able to read the payload.
    if (isSuspension(error) || passesCancelOn(job, error) || cannotRead(asHandled(job), error)) return;
    try {
      const isRetried = await this.#retryIf?.(error, job as never);
      if (!isRetried) job.giveUp(described(error));
    } catch (mistake) {
      print("retryIf", mistake);
    }
  }

  /** Tells the core what it has to know of an error, and then `onError`. */
  #noteFailure(given: object, error: unknown, stop: AbortSignal): void {
    if (given instanceof Job) blame(given[NATIVE], error);
    if (given instanceof Job && cannotRead(asHandled(given), error)) given.decline(described(error));
    // A handler that was stopped may fail. An exception of `onError` is printed, and the other handlers continue.
    const told = async () =>
      stop.aborted ||
      isSuspension(error) ||
      passesCancelOn(given, error) ||
      this.#onError(error, given as never);
    inContextOfFailure(given, told).catch((fault) => print("onError", fault));
  }

  /** Many handlers end at about the same time, so their results are reported together. */
  #end(end: unknown): void {
    if (this.#ended.push(end) === 1) setImmediate(() => this.#turn());
  }
}

// Runs the function of `job.once` between the calls that the core has for it.

import { clearTimeout, setTimeout } from "node:timers";
import { noteError } from "./blame.js";
import { type CheckpointOptions, checkpointValues, decodeCheckpoint } from "./checkpoint_codecs.js";
import { checked, show, wellFormed } from "./checks.js";
import type { Values } from "./codec.js";
import { PonosError } from "./error.js";
import { described } from "./failure.js";
import type { Handle } from "./handle.js";
import { currentOrigin, inTry } from "./origin.js";
import type { Content } from "./packed.js";
import { call, read } from "./queue.js";
import { restoreError, storeError } from "./stored_error.js";
import { isSuspension } from "./suspension.js";
import { catcherOf, readStored } from "./unreadable.js";

/** A longer timer of Node fires at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

const TIMED_OUT = Symbol("timed out");

/** What the core answers when a call begins. */
type Start = ["run", tryName: string] | ["return"] | ["raise", json: string, conflict: string];

/** Options of {@link Job.once}. */
export interface OnceOptions<R> extends CheckpointOptions<R> {
  /**
   * After an error only this function is retried, at most this often. Then the last error is stored: each run gets a `conflict`
   * with a copy of it as its `cause`, so the handler can undo earlier steps. Default: an error fails the attempt.
   */
  retries?: number | undefined;
  /**
   * How many milliseconds each try may take. Then it fails with `timeout`. Nothing can stop the function, and its late result
   * is ignored. Default: no limit.
   */
  timeoutMs?: number | undefined;
  /** The pause before the first of its `retries`. It doubles with each failure. Default: that of the task, or 1 s with `retryAfterMaxMs`. */
  retryAfterMs?: number | undefined;
  /** The longest pause between its `retries`. Default: that of the task, or 5 min with `retryAfterMs`. */
  retryAfterMaxMs?: number | undefined;
  /**
   * Whether an error of the function gets its `retries`. If not, it is stored at once. The end of `timeoutMs` always gets them.
   * Default: each error does.
   */
  retryIf?: ((error: unknown) => boolean | Promise<boolean>) | undefined;
}

/** @internal How a try of a step has ended, as the core takes it. */
export type StepEnd = [outcome: string, data: Uint8Array | string];

type AroundStep = (name: string, attempt: () => Promise<StepEnd>) => Promise<StepEnd>;

/** @internal What runs around each try of a step, by job. */
export const aroundSteps = new WeakMap<Handle, AroundStep>();

/** @internal The `retryIf` of the steps that have none, by job. */
export const stepJudges = new WeakMap<Handle, (error: unknown) => unknown>();

/** @internal Exactly one call tells the core how each call of `run` has ended: until then the task cannot be suspended. */
export async function runOnce<R>(
  job: Handle,
  pool: Values<unknown>,
  name: string,
  run: () => R | Promise<R>,
  options: OnceOptions<R> = {},
): Promise<R> {
  const { retries, retryAfterMs, retryAfterMaxMs, retryIf, timeoutMs, codec, ...others } = checked(options);
  const [unknown] = Object.keys(others);
  if (unknown !== undefined)
    throw new TypeError(
      `once takes retries, retryAfterMs, retryAfterMaxMs, retryIf, timeoutMs and codec, not ${show(unknown)}`,
    );
  if (typeof run !== "function")
    throw new TypeError(`once takes a function, not ${show(run)}: write () => f()`);
  if (isGiven(retryIf) && typeof retryIf !== "function")
    throw new TypeError(`retryIf is a function, not ${show(retryIf)}`);
  if ([retryAfterMs, retryAfterMaxMs, retryIf].some(isGiven))
    read(job, "job.set_backoff", [name, retries, retryAfterMs, retryAfterMaxMs]);
  const values = checkpointValues(pool, codec);
  const around = aroundSteps.get(job);
  const judge = retryIf ?? stepJudges.get(job);
  const attempt = async (): Promise<StepEnd> =>
    outcomeOf(values, await (isGiven(timeoutMs) ? within(Number(timeoutMs), run) : run()));
  try {
    while (true) {
      const tryName = tryOf(
        job,
        name,
        await call<Start>(job, "job.once", [name, currentOrigin(), retries, [timeoutMs]]),
      );
      if (tryName === undefined) break;
      let end: StepEnd;
      try {
        end = await inTry(tryName, () => (around ? around(name, attempt) : attempt()));
      } catch (error) {
        const [outcome, failure] =
          judge && !isSuspension(error) ? await judged(error, judge) : ["failed", error];
        const next = await call(job, "job.end_once", [
          name,
          outcome,
          described(failure),
          storeError(failure, job),
        ]);
        if (next === "raise") throw error;
        continue;
      }
      if ((await call(job, "job.end_once", [name, ...end])) === "return") break;
    }
  } catch (error) {
    addCause(job, name, error);
    noteError(job, error, name);
    throw error;
  }
  const stored = read<Content>(job, "job.recall", [name]);
  return readStored(job, name, () => decodeCheckpoint(values, stored) as R);
}

const isGiven = (option: unknown): boolean => option !== undefined && option !== null;

async function judged(
  error: unknown,
  retryIf: (error: unknown) => unknown,
): Promise<[outcome: string, failure: unknown]> {
  try {
    return [(await retryIf(error)) ? "failed" : "failed_for_good", error];
  } catch (mistake) {
    // As the error of this try, it is logged and replayed.
    return ["failed", mistake];
  }
}

/** The run in which the function has failed gets a copy too, so that all runs see the same. */
function addCause(job: Handle, name: string, error: unknown): void {
  if (!(error instanceof PonosError) || error.kind !== "conflict") return;
  const value = restoreError(read(job, "job.stored_error", [name]), () => undefined, catcherOf(job, name));
  if (value !== undefined)
    Object.defineProperty(error, "cause", { value, writable: true, configurable: true });
}

/** The name of the try, if the function has to run. Throws the error that an earlier run has gone past. */
function tryOf(job: Handle, name: string, start: Start): string | undefined {
  if (start[0] !== "raise") return start[1];
  const [, json, conflict] = start;
  throw restoreError(
    json,
    () => new PonosError(["conflict", conflict, "job.once", read(job, "job.kind"), false]),
    catcherOf(job, name),
  );
}

async function within<R>(timeoutMs: number, run: () => R | Promise<R>): Promise<R | typeof TIMED_OUT> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<typeof TIMED_OUT>((resolve) => {
    if (timeoutMs <= MAX_TIMER_MS) timer = setTimeout(resolve, Math.max(timeoutMs, 0), TIMED_OUT);
  });
  try {
    return await Promise.race([run(), late]);
  } finally {
    clearTimeout(timer);
  }
}

function outcomeOf(values: Values<unknown>, result: unknown): StepEnd {
  if (result === TIMED_OUT) return ["timed_out", ""];
  try {
    const data = result === undefined ? new Uint8Array() : values.encode(result);
    return ["returned", typeof data === "string" ? wellFormed(data) : data];
  } catch (error) {
    return ["unencodable", described(error)];
  }
}

// Runs the function of `job.once` between the calls that the core has for it.

import { type CheckpointOptions, checkpointValues, decodeCheckpoint } from "./checkpoint_codecs.js";
import { checked, show, wellFormed } from "./checks.js";
import type { Values } from "./codec.js";
import { PonosError } from "./error.js";
import { described } from "./failure.js";
import type { Handle } from "./handle.js";
import type { Content } from "./packed.js";
import { call, read } from "./queue.js";

/** Options of {@link Job.once}. */
export interface OnceOptions<R> extends CheckpointOptions<R> {
  /**
   * After an error only this function is retried, up to so many times, with the pauses of the task. Then the last error is
   * stored: each run gets it as `conflict`, so the handler can undo earlier steps. Default: an error fails the attempt.
   */
  retries?: number | undefined;
}

const MOST_RETRIES = 2 ** 32 - 1;

/** @internal Exactly one call tells the core how each `begin` has ended: until then the task cannot be suspended. */
export async function runOnce<R>(
  job: Handle,
  pool: Values<unknown>,
  name: string,
  run: () => R | Promise<R>,
  options: OnceOptions<R> = {},
): Promise<R> {
  const { retries, codec } = checkedOptions(options);
  const values = checkpointValues(pool, codec);
  while (await call<boolean>(job, "job.begin", [name])) {
    let result: R;
    try {
      result = await run();
    } catch (error) {
      if (retries === undefined || endsRun(error)) {
        read(job, "job.abandon", [name]);
        throw error;
      }
      await call(job, "job.fail", [name, described(error), retries]);
      continue;
    }
    await store(job, name, values, result);
    break;
  }
  return decodeCheckpoint(values, read<Content>(job, "job.recall", [name])) as R;
}

/** The core hears of the options only after the function has run, when it is too late to refuse them. */
function checkedOptions<R>(options: OnceOptions<R>): OnceOptions<R> {
  const { retries = 0, codec: _, ...others } = checked(options);
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw new TypeError(`once takes retries and codec, not ${show(unknown)}`);
  if (!Number.isInteger(retries) || retries < 0 || retries > MOST_RETRIES)
    throw new RangeError(`retries is a whole number from 0 to ${MOST_RETRIES}, not ${show(retries)}`);
  return options;
}

const endsRun = (error: unknown): boolean =>
  error instanceof PonosError && (error.kind === "suspended" || error.kind === "fenced");

async function store(job: Handle, name: string, values: Values<unknown>, result: unknown): Promise<void> {
  let data: Uint8Array | string;
  try {
    data = result === undefined ? new Uint8Array() : values.encode(result);
    if (typeof data === "string") wellFormed(data);
  } catch (error) {
    return call(job, "job.reject", [name, described(error)]);
  }
  return call(job, "job.finish", [name, data]);
}

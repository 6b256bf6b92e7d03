// Handlers that get many tasks in one call.

import { show } from "./checks.js";
import { described } from "./failure.js";
import { Job } from "./generated/job.js";
import type { Handle } from "./handle.js";
import { type HandlerContext, judges, type TaskHandler } from "./handling.js";
import { NATIVE, VALUES } from "./held.js";
import { read } from "./queue.js";
import { encodedResult, refuseResult } from "./result.js";
import { onSuspension } from "./suspension.js";

/** Runs many tasks. It returns an array with a result or an `Error` for each job, in their order, or nothing if all are done without one.
 * The array may also be that of `Promise.allSettled`. */
export type ManyHandler<T> = (jobs: Job<T>[], context: HandlerContext) => unknown;

type Settled = PromiseSettledResult<unknown>;

/**
 * Makes a handler of a function that takes an array of jobs. The option `together` of its kind says how many it gets at most.
 *
 * If the function throws, each task has failed once. Their retries share smaller calls and the last is alone, so only a bad task is
 * given up. Middleware runs once for a call, with the job of its first task. Such jobs refuse durable calls. The error of a single
 * job goes to `retryIf` and to the log, and not to `onError`.
 *
 * @example
 * import { many, open, text } from "@ponos/ponos";
 *
 * const client = await open("memory://");
 * const pool = await client.pool("words", { codec: text });
 * const shout = many<string>((jobs) => jobs.map((job) => job.payload.toUpperCase()));
 * await pool.work({ shout }, { defaults: { shout: { together: 100 } } });
 * await (await pool.enqueue("shout", "hello")).result(); // "HELLO"
 * await client.close();
 */
export function many<T>(handler: ManyHandler<T>): TaskHandler<T> {
  if (typeof handler !== "function") throw new TypeError(`many takes a function, not ${show(handler)}`);
  return async (call, context) => {
    const jobs = read<Handle[]>(call[NATIVE], "job.gathered").map((each) => new Job<T>(each, call[VALUES]));
    const suspended = new Promise<never>((_, reject) => {
      for (const job of jobs) onSuspension(job[NATIVE], reject);
    });
    // The function may sort its array. Its results are then in the new order.
    const given = [...jobs];
    const settled = await Promise.race([suspended, resultsOf(jobs, () => handler(given, context))]);
    const places = new Map(jobs.map((job, place) => [job, place]));
    const ends = await Promise.all(
      settled.map((result, at) => {
        const job = given[at];
        const place = job && places.get(job);
        // The core refuses a result without a task.
        return job === undefined || place === undefined ? jobs.length : endOf(call, job, place, result);
      }),
    );
    read(call[NATIVE], "job.end_gathered", [ends]);
  };
}

async function resultsOf(jobs: Job<unknown>[], run: () => unknown): Promise<Settled[]> {
  // All tasks may have been cancelled just now.
  const results = (jobs.length > 0 ? await run() : undefined) ?? jobs.map(() => undefined);
  if (!Array.isArray(results))
    throw new TypeError(
      `a handler for many returns an array with a result for each job, not ${show(results)}`,
    );
  if (results.every(isSettled)) return results;
  // They are promises after `jobs.map(async …)`.
  return Promise.allSettled(results);
}

/** Whether it is an item of what `Promise.allSettled` returns. */
function isSettled(result: unknown): result is Settled {
  if (typeof result !== "object" || result === null || !("status" in result)) return false;
  if (Object.keys(result).length !== 2) return false;
  return (
    (result.status === "fulfilled" && "value" in result) ||
    (result.status === "rejected" && "reason" in result)
  );
}

async function endOf(
  call: Job<unknown>,
  job: Job<unknown>,
  place: number,
  settled: Settled,
): Promise<unknown> {
  if (settled.status === "rejected" || settled.value instanceof Error) {
    const error = settled.status === "rejected" ? settled.reason : settled.value;
    await judges.get(call[NATIVE])?.(job, error);
    return [place, null, described(error)];
  }
  if (settled.value === undefined) return place;
  try {
    return [place, encodedResult(job, settled.value)];
  } catch (error) {
    refuseResult(job, error);
    return place;
  }
}

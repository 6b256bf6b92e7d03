// Handlers that get many tasks in one call.

import { show } from "./checks.js";
import { described } from "./failure.js";
import { Job } from "./generated/job.js";
import type { Handle } from "./handle.js";
import type { HandlerContext, TaskHandler } from "./handling.js";
import { NATIVE, VALUES } from "./held.js";
import { read } from "./queue.js";
import { encodedResult, refuseResult } from "./result.js";
import { onSuspension } from "./suspension.js";

/** Runs many tasks. It returns an array with a result or an `Error` for each job, in their order, or nothing if all are done without one. */
export type ManyHandler<T> = (jobs: Job<T>[], context: HandlerContext) => unknown;

/**
 * Makes a handler of a function that takes an array of jobs. The option `together` of its kind says how many it gets at most.
 *
 * If the function throws, each task has failed once. Their retries share smaller calls and the last is alone, so only a bad task is
 * given up. Middleware runs once for a call, with the job of its first task. Such jobs refuse durable calls.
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
    const ends = await Promise.race([suspended, endsOf(jobs, () => handler([...jobs], context))]);
    read(call[NATIVE], "job.end_gathered", [ends]);
  };
}

/** One end for each result. The core refuses another number than that of the jobs. */
async function endsOf(jobs: Job<unknown>[], run: () => unknown): Promise<unknown[]> {
  // All tasks may have been cancelled just now.
  const results = (jobs.length > 0 ? await run() : undefined) ?? jobs.map(() => undefined);
  if (!Array.isArray(results))
    throw new TypeError(
      `a handler for many returns an array with a result for each job, not ${show(results)}`,
    );
  // They are promises after `jobs.map(async …)`.
  return (await Promise.allSettled(results)).map((result, at) => endOf(jobs[at], result));
}

function endOf(job: Job<unknown> | undefined, settled: PromiseSettledResult<unknown>): unknown {
  if (settled.status === "rejected") return [0, null, described(settled.reason)];
  if (settled.value instanceof Error) return [0, null, described(settled.value)];
  if (job === undefined || settled.value === undefined) return 0;
  try {
    return [0, encodedResult(job, settled.value)];
  } catch (error) {
    refuseResult(job, error);
    return 0;
  }
}

// Middleware of a pool.

import { checked } from "./checks.js";
import type { Values } from "./codec.js";
import { type EnqueueMiddleware, used } from "./enqueuing.js";
import { keepContextOfFailure } from "./failure.js";
import type { Job } from "./generated/job.js";
import type { HandlerContext, TaskHandler } from "./handling.js";
import { NATIVE } from "./held.js";
import { onSuspension } from "./suspension.js";

/** What runs around the calls of a pool: see {@link Pool.use}. */
export interface Middleware<T> extends EnqueueMiddleware<T> {
  /**
   * Runs in place of each handler, which `next` calls. What it returns is the result of the task. If the task is suspended,
   * `next` rejects with an error of kind `suspended`: pass it on.
   */
  handle?(job: Job<T>, next: () => Promise<unknown>, context: HandlerContext): unknown;
}

/** @internal Adds middleware inside of what a pool has. */
export function addMiddleware<T>(values: Values<T>, middleware: Middleware<T>): void {
  const parts = [checked(middleware).enqueue, middleware.handle].filter((part) => part !== undefined);
  if (parts.length === 0 || parts.some((part) => typeof part !== "function"))
    throw new TypeError("middleware has a function `enqueue`, a function `handle`, or both");
  used.set(values, [...(used.get(values) ?? []), middleware]);
}

/** @internal Puts the middleware of a pool around handlers. */
export function handleThrough<T>(
  values: Values<T>,
  handlers: Record<string, TaskHandler<T>>,
): Record<string, TaskHandler<T>> {
  const added: readonly Middleware<unknown>[] | undefined = used.get(values);
  const all = added?.filter((middleware) => middleware.handle);
  if (!all?.length) return handlers;
  const from = async (at: number, job: Job<T>, context: HandlerContext): Promise<unknown> =>
    at === all.length
      ? handlers[job.kind]?.(job, context)
      : all[at]?.handle?.(job, () => next(at + 1, job, context), context);
  // A suspended handler never returns, but middleware has spans to end and permits to give back.
  const next = (at: number, job: Job<T>, context: HandlerContext): Promise<unknown> =>
    new Promise((resolve, reject) => {
      onSuspension(job[NATIVE], reject);
      from(at, job, context).then(resolve, (error) => {
        if (at === all.length) keepContextOfFailure(job);
        reject(error);
      });
    });
  const first: TaskHandler<T> = (job, context) => from(0, job, context);
  return Object.fromEntries(Object.keys(handlers).map((kind) => [kind, first]));
}

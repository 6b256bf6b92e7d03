// The durable waits of a job. Node shows no branches of a handler, but a wait with a signal of its own has something beside it.

import { noteError } from "./blame.js";
import type { Handle } from "./handle.js";
import { type CallOptions, call, read } from "./queue.js";

/** @internal The signals that handlers have got from their workers. */
export const handlerSignals = new WeakSet<AbortSignal>();

/** By job, how many of its waits have another signal. */
const abortableWaits = new WeakMap<Handle, number>();

/** @internal Makes a call in which the task may be suspended. */
export async function durableWait<A>(
  job: Handle,
  operation: string,
  args: [name: string, ...others: unknown[]],
  options?: CallOptions & { timeoutMs?: number | undefined },
): Promise<A> {
  const signal = options?.signal;
  const isAbortable = signal && !handlerSignals.has(signal);
  if (isAbortable) countAbortable(job, 1);
  try {
    return await call<A>(job, operation, args, options);
  } catch (error) {
    noteError(job, error, args[0], true);
    throw error;
  } finally {
    if (isAbortable) countAbortable(job, -1);
  }
}

function countAbortable(job: Handle, change: number): void {
  const count = (abortableWaits.get(job) ?? 0) + change;
  abortableWaits.set(job, count);
  read(job, "job.report_branches", [count > 0 ? "running" : "unknown", 0]);
}

/** @internal Refuses a wrong time-out before anything is stored. */
export function checkTimeout(job: Handle, timeoutMs: number | undefined): void {
  if (timeoutMs !== undefined) read(job, "job.check_timeout", [{ timeoutMs }]);
}

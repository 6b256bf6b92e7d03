// Finds the calls whose error a handler has failed with. The next attempt makes those anew, and gets other errors again.

import { causesOf, membersOf } from "./causes.js";
import { TaskCancelledError } from "./error.js";
import type { Handle } from "./handle.js";
import { read } from "./queue.js";

/** A getter may make a new cause each time. */
const MAX_CAUSES = 100_000;

/** A resident may catch errors for ever. */
const MAX_CALL_ERRORS = 10_000;

/** By job, the names of the calls that have thrown each value. */
const errors = new WeakMap<Handle, Map<unknown, string[]>>();

/** @internal A value that is thrown again belongs to the last call. Only the reason of a signal is shared by all that it aborts. */
export function noteError(job: Handle, error: unknown, name: string, isShared = false): void {
  const known = errors.get(job) ?? new Map<unknown, string[]>();
  errors.set(job, known);
  if (known.size >= MAX_CALL_ERRORS) return;
  const names = (isShared && known.get(error)) || [];
  names.push(name);
  known.set(error, names);
}

/** @internal Tells the core of the outermost errors of calls in a failure. It never throws. */
export function blame(job: Handle, failure: unknown): void {
  const known = errors.get(job);
  const found = new Set([failure]);
  try {
    for (const error of found) {
      if (error instanceof TaskCancelledError) read(job, "job.blame_cancel", [isOnlyCancel(failure)]);
      const names = known?.get(error);
      for (const name of names ?? []) read(job, "job.blame", [name]);
      if (names === undefined && found.size < MAX_CAUSES)
        for (const cause of causesOf(error)) found.add(cause);
    }
  } catch {
    // A getter has thrown. The failure is reported all the same.
  }
}

function isOnlyCancel(error: unknown): boolean {
  return membersOf(error)?.every(isOnlyCancel) ?? error instanceof TaskCancelledError;
}

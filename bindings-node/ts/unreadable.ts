// A stored value that the code cannot decode. A workflow stops then, because any way on would be another one than before.

import type { Catcher } from "./error_classes.js";
import { described } from "./failure.js";
import type { Handle } from "./handle.js";
import { warnOnce } from "./log.js";
import { read } from "./queue.js";
import { isSuspension } from "./suspension.js";

/** @internal The decoded value of a checkpoint. */
export function readStored<V>(job: Handle, name: string, decode: () => V): V {
  try {
    return decode();
  } catch (error) {
    read(job, "job.note_unreadable", [described(error).split("\n")[0], name]);
    throw error;
  }
}

/** @internal Stops a workflow whose copy of this step's error may be unfaithful, and warns any other handler. */
export function catcherOf(job: Handle, name: string): Catcher {
  const doubt = (reason: string): void => {
    try {
      read(job, "job.note_unreadable", [reason, name]);
    } catch (error) {
      // `instanceof` must not throw. The next call of the handler does not return.
      if (isSuspension(error)) return;
    }
    warnOnce(`the copy of a step's error may take another branch than the original, because ${reason}`);
  };
  return { run: job, doubt };
}

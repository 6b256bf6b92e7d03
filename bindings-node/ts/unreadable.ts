// A stored value that the code cannot decode. A workflow stops then, because any way on would be another one than before.

import { described } from "./failure.js";
import type { Handle } from "./handle.js";
import { read } from "./queue.js";

/** @internal The decoded value of a checkpoint. */
export function readStored<V>(job: Handle, name: string, decode: () => V): V {
  try {
    return decode();
  } catch (error) {
    read(job, "job.note_unreadable", [described(error).split("\n")[0], name]);
    throw error;
  }
}

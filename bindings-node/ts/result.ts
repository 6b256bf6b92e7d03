// What becomes of the value that the handler of a task returns.

import { wellFormed } from "./checks.js";
import { described } from "./failure.js";
import type { Job } from "./generated/job.js";
import { NATIVE, VALUES } from "./held.js";
import { asHandled } from "./kind_codecs.js";
import { read } from "./queue.js";

/** @internal A result as the core takes it. It is sent later with others, so nothing may be left that can fail or change. */
export function encodedResult(job: Job<unknown>, result: unknown): Uint8Array | string {
  const data = asHandled(job)[VALUES].encodeResult(result);
  return typeof data === "string" ? wellFormed(data) : new Uint8Array(data);
}

/** @internal Its result cannot be encoded. Returns whether the task is given up for that. */
export function refuseResult(job: Job<unknown>, error: unknown): boolean {
  return read<boolean>(job[NATIVE], "job.refuse_result", [described(error)]);
}

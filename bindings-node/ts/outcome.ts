// Tells spans how an attempt has ended. Middleware cannot see that: the layers around it, the codec and the pool decide later.

import { Buffer } from "node:buffer";
import type { Handle } from "./handle.js";
import { read } from "./queue.js";

/** @internal What the outermost layer has thrown, or why the attempt fails all the same. Nothing if it has not failed. */
export type Outcome = { readonly thrown: unknown } | { readonly reason: string } | undefined;

const listeners = new WeakMap<Handle, ((outcome: Outcome) => void)[]>();

/** @internal Resolves when the attempt of this job has ended. */
export function outcomeOfAttempt(job: Handle): Promise<Outcome> {
  return new Promise((resolve) => listeners.set(job, [...(listeners.get(job) ?? []), resolve]));
}

/** @internal The attempt ends with an error. */
export function reportThrow(job: Handle, thrown: unknown): void {
  for (const listener of listeners.get(job) ?? []) listener({ thrown });
}

/** @internal The attempt ends with this encoded result. */
export function reportReturn(job: Handle, result: Uint8Array | string = ""): void {
  for (const listener of listeners.get(job) ?? []) {
    const reason = read<string | undefined>(job, "job.failure_of_return", [Buffer.byteLength(result)]);
    listener(typeof reason === "string" ? { reason } : undefined);
  }
}

// What a handler sees when its task is suspended: its calls never settle, so that no `catch` takes that for a failure.

import { PonosError } from "./error.js";
import type { Handle } from "./handle.js";

type Listener = (suspension: PonosError) => void;

/** Those who wait for a handler, by its job. They have to be told that it will not return. */
const listeners = new WeakMap<Handle, Listener[]>();

/** @internal */
export const isSuspension = (error: unknown): error is PonosError =>
  error instanceof PonosError && error.kind === "suspended";

/** @internal Calls `listener` when the handler of a job is left at a call that never settles. */
export function onSuspension(job: Handle, listener: Listener): void {
  listeners.set(job, [...(listeners.get(job) ?? []), listener]);
}

/** @internal Makes a call of a job. It never settles if it fails because the run is suspended. */
export async function unlessSuspended<A>(job: Handle, make: () => A | Promise<A>): Promise<A> {
  try {
    return await make();
  } catch (error) {
    if (!isSuspension(error)) throw error;
    report(job, error);
    // A new promise each time: nothing refers to it, so the garbage collector frees the handler.
    return new Promise<never>(() => {});
  }
}

/**
 * @internal Makes a call that may send any task back to its queue. It rejects then, because such a handler often holds a lock or a
 * connection, which only its `finally` gives back.
 */
export async function unlessSentBack<A>(job: Handle, make: () => A | Promise<A>): Promise<A> {
  try {
    return await make();
  } catch (error) {
    if (isSuspension(error)) report(job, error);
    throw error;
  }
}

function report(job: Handle, suspension: PonosError): void {
  const waiting = listeners.get(job) ?? [];
  listeners.delete(job);
  for (const listener of waiting) listener(suspension);
}

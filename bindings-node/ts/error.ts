// The one error of this package.

import type { ErrorKind } from "./generated/words.js";

/** {@link ErrorKind} in the manner of Node: `PONOS_CONFLICT`, `PONOS_NOT_FOUND`, … */
export type ErrorCode = `PONOS_${Uppercase<ErrorKind>}`;

/**
 * What every call of this package fails with, unless an argument is of a wrong type (`TypeError`,
 * `RangeError`) or its `AbortSignal` fired (the signal's reason).
 *
 * @example
 * try {
 *   await leaders.set("shard-1", "me", { ifAbsent: true });
 * } catch (error) {
 *   if (error.code !== "PONOS_CONFLICT") throw error;
 * }
 */
export class PonosError extends Error {
  /** What to do about it. */
  readonly kind: ErrorKind;
  /** The kind, in the manner of Node's own errors. */
  readonly code: ErrorCode;
  /** The operation that failed, such as `map.set`. */
  readonly operation: string;
  /** The name of the map it failed on; empty if there is none. */
  readonly object: string;
  /** Whether the write may have taken effect in spite of the error. `false` means that it surely did not. */
  readonly maybeApplied: boolean;

  /** @internal */
  constructor(failure: Failure, cause: unknown = chain(failure[5])) {
    super(describe(failure), cause === undefined ? undefined : { cause });
    [this.kind, , this.operation, this.object, this.maybeApplied] = failure;
    this.code = `PONOS_${this.kind.toUpperCase()}` as ErrorCode;
  }
}

Object.defineProperty(PonosError.prototype, "name", { value: "PonosError", writable: true });

/**
 * The task of a handler that compensates is cancelled or has expired. Undo its steps, and then throw this error again.
 * Its `kind` is "task_cancelled" in a workflow, and otherwise "conflict".
 */
export class TaskCancelledError extends PonosError {}

/**
 * An error as the core sends it: kind, message, operation, name of the object, and whether the write may have been applied; then the
 * messages of its causes, and whether an argument had a wrong type or was out of range.
 */
export type Failure = [ErrorKind, string, string, string, boolean, string[]?, ("type" | "range")?];

/** `map.set "prices": what happened (the write may have been applied)`, as in every language. */
function describe([, message, operation, object, maybeApplied]: Failure): string {
  const place = [operation, object && JSON.stringify(object)].filter(Boolean).join(" ");
  const end = maybeApplied ? " (the write may have been applied)" : "";
  return `${place && `${place}: `}${message}${end}`;
}

/** The exception for an error of the core. A wrong argument is a `TypeError` or `RangeError`. */
export function thrown(failure: Failure): Error {
  // Outside of a workflow, a cancel also has the kind of a conflict, and that comes first.
  const kinds = failure[0].split(" ") as [ErrorKind, ...ErrorKind[]];
  if (kinds.includes("task_cancelled"))
    return new TaskCancelledError([kinds[0], ...failure.slice(1)] as Failure);
  const misuse = failure[6];
  if (misuse === undefined) return new PonosError(failure);
  return new (misuse === "type" ? TypeError : RangeError)(describe(failure));
}

/** The causes as errors, each the cause of the one before it. They come from the core and have no stack. */
function chain(causes: string[] = []): Error | undefined {
  return causes.reduceRight<Error | undefined>((cause, message) => {
    const error = new Error(message, cause && { cause });
    error.stack = String(error);
    return error;
  }, undefined);
}

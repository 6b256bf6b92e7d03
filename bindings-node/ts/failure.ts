// Turns whatever a handler throws into text that can be stored and logged.

import { AsyncResource } from "node:async_hooks";
import { inspect } from "node:util";

/** The core keeps no more of an error. */
const LONGEST = 16_384;

/** What was thrown: its message first, then its stack and causes. It never throws. */
export function described(thrown: unknown): string {
  try {
    const shown = typeof thrown === "string" ? thrown : inspect(thrown, { breakLength: Infinity });
    // A stack has the message of the moment when the error was made.
    const isStale = thrown instanceof Error && !shown.includes(thrown.message);
    return (isStale ? `${thrown}\n  ${shown}` : shown).slice(0, LONGEST).toWellFormed();
  } catch {
    return `a thrown ${typeof thrown} that cannot be shown`;
  }
}

/** Control characters, separators of lines, and changes of the direction of writing. */
const UNSAFE = /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu;

/** The line breaks that `inspect` makes in an error: before a frame, a property and the closing brace. */
const BREAK = /\n(?= {4,}(?:at|\.\.\.) | {2,}\[?[a-z]\w*\]?: | +\}|\}$)/;

function escaped(text: string): string {
  return text.replace(UNSAFE, (letter) =>
    letter > "\xff" ? `\\u${letter.charCodeAt(0).toString(16)}` : inspect(letter).slice(1, -1),
  );
}

/** Writes a failure to the console. No text of a user can start a record of its own there, or steer a terminal. */
export function print(what: string, thrown: unknown): void {
  console.error("%s %s", escaped(`${what} failed:`), described(thrown).split(BREAK).map(escaped).join("\n"));
}

const failureContexts = new WeakMap<object, AsyncResource>();

/** Keeps the async context in which the handler of a job has failed. Middleware has left it by the time of the report. */
export function keepContextOfFailure(job: object): void {
  failureContexts.set(job, new AsyncResource("PonosFailure"));
}

/** Calls a function in the context that was kept for a job, or else in the current one. */
export function inContextOfFailure<T>(job: object, report: () => T): T {
  const context = failureContexts.get(job);
  return context ? context.runInAsyncScope(report) : report();
}

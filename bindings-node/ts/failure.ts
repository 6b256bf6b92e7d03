// Turns whatever a handler throws into text that can be stored and logged.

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

/** Control characters, but not the line breaks inside of a stack. */
const UNSAFE = /\n(?![ }])|(?!\n)\p{Cc}/gu;

/** Writes a failure to the console. No text of a user can start a record of its own there, or steer a terminal. */
export function print(what: string, thrown: unknown): void {
  const escaped = (text: string) => text.replace(UNSAFE, (letter) => inspect(letter).slice(1, -1));
  console.error("%s %s", escaped(`${what} failed:`), escaped(described(thrown)));
}

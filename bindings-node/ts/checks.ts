// Checks of arguments that the core cannot make.

import { inspect } from "node:util";

/** A short form of a value, for error messages. */
export const show = (value: unknown): string => inspect(value, { depth: -1, maxStringLength: 40 });

/** An object in a message, such as "an Instant". The class of a generator has no name, but a tag. */
export function instanceName(value: object): string {
  const name = String(value.constructor?.name || Reflect.get(value, Symbol.toStringTag) || "object");
  return `${/^[aeio]/i.test(name) ? "an" : "a"} ${name}`;
}

/** Checks that options are an object, and that their signal is an `AbortSignal`. */
export function checked<O extends object>(options: O): O {
  if (typeof options !== "object" || options === null || Symbol.iterator in options)
    throw new TypeError(`options must be an object, not ${show(options)}`);
  const { signal } = options as { signal?: AbortSignal };
  // Not with `instanceof`: signals of other realms are accepted too.
  if (signal != null && !(typeof signal.aborted === "boolean" && "addEventListener" in signal))
    throw new TypeError(`signal must be an AbortSignal, not ${show(signal)}`);
  return options;
}

/** The options of a call that never waits. Its signal matters only if it has fired already. */
export function unlessAborted(options: object): object {
  const { signal, ...named } = checked(options) as { signal?: AbortSignal };
  if (signal?.aborted) throw signal.reason;
  return named;
}

/** Refuses a string with half of a surrogate pair: Node would replace it by another character. */
export function wellFormed(text: string): string {
  if (!text.isWellFormed()) throw new TypeError("a string has half of a surrogate pair");
  return text;
}

/** Checks a key that is passed to the native library directly. */
export function keyed(key: string): string {
  if (typeof key !== "string") throw new TypeError("the key must be a string");
  return wellFormed(key);
}

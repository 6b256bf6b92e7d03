// Results and events are plain data: they can be copied, printed and passed to `JSON.stringify`.

import { inspect } from "node:util";

/** The fields of a record. If one cannot be read, its value is the error. */
function fields(this: object): Record<string, unknown> {
  const field = (name: string) => {
    try {
      return [name, Reflect.get(this, name)];
    } catch (error) {
      return [name, error];
    }
  };
  return Object.fromEntries(Object.keys(this).map(field));
}

/** The fields in a form that JSON supports: a bigint is a number if that is exact, otherwise text; a `Set` is an array. */
export function toJSON(this: object): Record<string, unknown> {
  const plain = (value: unknown) => {
    if (value instanceof Set) return [...value];
    if (typeof value !== "bigint") return value;
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  };
  return Object.fromEntries(Object.entries(fields.call(this)).map(([name, value]) => [name, plain(value)]));
}

// These methods are not enumerable, because they are not fields. Complete descriptors are processed twice as fast.
const method = (value: unknown) => ({ value, writable: false, enumerable: false, configurable: false });
const JSONABLE = method(toJSON);
const PRINTABLE = method(fields);

/** Lets `JSON.stringify` accept a record. `lazy` says that it may have a field made by `later`; `inspect` shows its value then. */
export function data<R extends object>(record: R, lazy = false): R {
  if (lazy) Object.defineProperty(record, inspect.custom, PRINTABLE);
  return Object.defineProperty(record, "toJSON", JSONABLE);
}

/** The function behind the lazy field of a record. */
const READ = Symbol("read");

function lazy(this: { [READ]: () => unknown }): unknown {
  return this[READ]();
}

/** The lazy field. All records share one getter: with a getter for each, V8 would make a hidden class for each record. */
const LAZY = { get: lazy, enumerable: true, configurable: false };

/** A lazy field that a program may define anew. */
export const CONFIGURABLE = { ...LAZY, configurable: true };

/** Adds a field whose value is computed when it is read. A record can have one. */
export function later(record: object, name: string, read: () => unknown, field = LAZY): void {
  Object.defineProperty(record, READ, method(read));
  Object.defineProperty(record, name, field);
}

/** Adds a field that throws when it is read. Copies of the record do not have it. */
export function unreadable(record: object, name: string, error: unknown): void {
  const get = () => {
    throw error;
  };
  Object.defineProperty(record, name, { get });
}

/** Adds a field with the result of `read`. If that throws, the field throws when it is read. */
export function attempted(record: object, name: string, read: () => unknown): void {
  try {
    (record as Record<string, unknown>)[name] = read();
  } catch (error) {
    unreadable(record, name, error);
  }
}

// What a function of `once` has thrown, as JSON, and its copy in a later run. `error_detail` of bindings-core prunes that JSON.

import { isDate, isNativeError } from "node:util/types";
import { classesOf, instanceOf } from "./error_classes.js";

/** How many objects deep fields are kept, how many of one object or list, and how many objects in all. */
const MAX_DEPTH = 4;
const MAX_ITEMS = 64;
const MAX_OBJECTS = 256;
const MAX_TEXT_LENGTH = 8_192;

type Fields = Record<string, Stored>;

type Stored =
  | null
  | boolean
  | number
  | string
  | Stored[]
  | { kind: "undefined" }
  | { kind: "bigint" | "number" | "date"; digits: string }
  | { kind: "object"; classes: string[]; fields: Fields }
  | StoredError;

interface StoredError {
  kind: "error";
  classes: string[];
  name: string;
  text: string;
  fields: Fields;
  causes: Stored[] | undefined;
}

/** @internal It never throws. */
export function storeError(thrown: unknown): string | undefined {
  try {
    return JSON.stringify({ node: new Snapshot().of(thrown, MAX_DEPTH) });
  } catch {
    return undefined;
  }
}

/** @internal The copy, or `fallback` if another language has stored the error. */
export function restoreError(json: string, fallback: () => Error | undefined): unknown {
  try {
    const { node } = JSON.parse(json);
    return node === undefined ? fallback() : restore(node);
  } catch {
    return fallback();
  }
}

const cut = (text: unknown): string => String(text).slice(0, MAX_TEXT_LENGTH).toWellFormed();

class Snapshot {
  #objects = 0;

  of(value: unknown, depth: number): Stored {
    if (value === null || typeof value === "boolean") return value;
    if (typeof value === "string") return cut(value);
    if (typeof value === "number")
      return Number.isFinite(value) ? value : { kind: "number", digits: `${value}` };
    if (typeof value === "bigint") return { kind: "bigint", digits: `${value}` };
    if (isDate(value)) return { kind: "date", digits: `${value.getTime()}` };
    if (typeof value !== "object" || depth === 0 || !isData(value)) return { kind: "undefined" };
    if (++this.#objects > MAX_OBJECTS) return { kind: "undefined" };
    if (Array.isArray(value)) return this.#list(value, depth - 1);
    if (isNativeError(value) || value instanceof Error) return this.#error(value, depth - 1);
    // A nested object gets no class: its methods would need what is left out.
    const classes = depth === MAX_DEPTH ? classesOf(value) : [];
    return { kind: "object", classes, fields: this.#fields(value, namesOf(value), depth - 1) };
  }

  #list(items: unknown[], depth: number): Stored[] {
    return items.slice(0, MAX_ITEMS).map((item) => this.of(item, depth));
  }

  #error(error: Error, depth: number): StoredError {
    const causes = error instanceof AggregateError ? this.#list(error.errors, depth) : undefined;
    const apart = ["name", "message", "stack", causes && "errors"];
    const names = namesOf(error).filter((name) => !apart.includes(name));
    const fields = this.#fields(error, names, depth);
    return {
      kind: "error",
      classes: classesOf(error),
      name: cut(error.name),
      text: cut(error.message),
      fields,
      causes,
    };
  }

  #fields(object: object, names: string[], depth: number): Fields {
    const fields: Fields = {};
    for (const name of names.slice(0, MAX_ITEMS)) {
      try {
        const value = Reflect.get(object, name);
        if (typeof value !== "function") fields[cut(name)] = this.of(value, depth);
      } catch {
        // A getter has thrown.
      }
    }
    return fields;
  }
}

/** Buffers, maps and promises are more than their fields. */
function isData(value: object): boolean {
  return Array.isArray(value) || value instanceof Error || !(Symbol.iterator in value || "then" in value);
}

/** Its public properties, with the getters of its classes: a copy lacks the private fields that those read. */
function namesOf(object: object): string[] {
  const names = Object.getOwnPropertyNames(object);
  for (let base = Object.getPrototypeOf(object); base !== null; base = Object.getPrototypeOf(base)) {
    const properties = Object.entries(Object.getOwnPropertyDescriptors(base));
    names.push(...properties.filter(([, { get }]) => get).map(([name]) => name));
  }
  return names.filter((name) => !name.startsWith("_"));
}

function restore(stored: Stored): unknown {
  if (stored === null || typeof stored !== "object") return stored;
  if (Array.isArray(stored)) return stored.map(restore);
  switch (stored.kind) {
    case "undefined":
      return undefined;
    case "bigint":
      return BigInt(stored.digits);
    case "number":
      return Number(stored.digits);
    case "date":
      return new Date(Number(stored.digits));
    case "object":
      return fill(instanceOf(stored.classes, {}), stored.fields);
    case "error":
      return errorOf(stored);
  }
}

function errorOf({ classes, name, text, fields, causes }: StoredError): object {
  const error = instanceOf(classes, new Error(text));
  define(error, "name", name, false);
  define(error, "stack", `${name}: ${text}\n    at an earlier run of this task`, false);
  if (causes !== undefined) define(error, "errors", causes.map(restore), false);
  return fill(error, fields);
}

function fill(object: object, fields: Fields): object {
  for (const [name, value] of Object.entries(fields)) define(object, name, restore(value), name !== "cause");
  return object;
}

/** An assignment would call a setter of the class. */
function define(object: object, name: string, value: unknown, enumerable: boolean): void {
  Object.defineProperty(object, name, { value, enumerable, writable: true, configurable: true });
}

// What a function of `once` has thrown, as JSON, and its copy in a later run. `error_detail` of bindings-core prunes that JSON.

import { isDate, isMap, isNativeError, isSet } from "node:util/types";
import { isPlain } from "./changes.js";
import { type Catcher, classOf, instanceOf, type StoredClass } from "./error_classes.js";
import { restoreTemporal, type StoredTemporal, storeTemporal } from "./temporal.js";

/** How many objects deep fields are kept, how many of one object or list, and how many objects below one field of the error. */
const MAX_DEPTH = 16;
const MAX_ITEMS = 128;
const MAX_OBJECTS = 512;
const MAX_TEXT_LENGTH = 8_192;

/** The depth for what is within an object of a class. That may be a connection, which leads to all settings of its client. */
const MAX_INSTANCE_DEPTH = 4;

/** The fields in which such an object has the body of a response. */
const BODIES = ["body", "data"];

type Fields = Record<string, Stored>;

/** Whose headers an object has: those of `fetch`, or of a library such as axios. */
type Lookup = "fetch" | "library";

/** An entry of a `Map`. Its value is the one field, named by the key if that is text, so that a secret is pruned by its name. */
interface Entry {
  key?: Stored;
  fields: Fields;
}

/** Release 0.4.0 reads an unknown kind as `undefined`, and a value of Temporal as a plain object with its `fields`. */
type Stored =
  | null
  | boolean
  | number
  | string
  | Stored[]
  | { kind: "undefined" }
  | { kind: "bigint" | "number" | "date"; digits: string }
  | ({ kind: "object"; fields: Fields; lookup?: Lookup; temporal?: StoredTemporal | undefined } & StoredClass)
  | { kind: "set"; items: Stored[] }
  | { kind: "map"; entries: Entry[] }
  | StoredError;

interface StoredError extends StoredClass {
  kind: "error";
  name: string;
  text: string;
  fields: Fields;
  causes: Stored[] | undefined;
}

/** @internal It never throws. */
export function storeError(thrown: unknown, run?: object): string | undefined {
  try {
    return JSON.stringify({ node: new Snapshot(run).of(thrown, MAX_DEPTH) });
  } catch {
    return undefined;
  }
}

/** @internal The copy, or `fallback` if another language has stored the error. */
export function restoreError(json: string, fallback: () => Error | undefined, catcher?: Catcher): unknown {
  try {
    const { node } = JSON.parse(json);
    return node === undefined ? fallback() : restore(node, catcher);
  } catch {
    return fallback();
  }
}

const cut = (text: unknown): string => String(text).slice(0, MAX_TEXT_LENGTH).toWellFormed();

class Snapshot {
  #objects = 0;
  /** The objects around the current one. */
  readonly #path = new Set<object>();
  readonly #run: object | undefined;

  constructor(run: object | undefined) {
    this.#run = run;
  }

  /** `maxDepth` is counted from the thrown value. */
  of(value: unknown, maxDepth: number): Stored {
    if (value === null || typeof value === "boolean") return value;
    if (typeof value === "string") return cut(value);
    if (typeof value === "number")
      return Number.isFinite(value) ? value : { kind: "number", digits: `${value}` };
    if (typeof value === "bigint") return { kind: "bigint", digits: `${value}` };
    if (isDate(value)) return { kind: "date", digits: `${value.getTime()}` };
    if (typeof value !== "object" || !isData(value)) return { kind: "undefined" };
    if (this.#path.size >= maxDepth || this.#path.has(value)) return { kind: "undefined" };
    this.#objects += 1;
    if (this.#objects > MAX_OBJECTS) return { kind: "undefined" };
    this.#path.add(value);
    try {
      return this.#object(value, maxDepth);
    } finally {
      this.#path.delete(value);
    }
  }

  #object(value: object, maxDepth: number): Stored {
    if (Array.isArray(value)) return this.#list(value, maxDepth);
    if (isNativeError(value) || value instanceof Error) return this.#error(value, maxDepth);
    if (isSet(value)) return { kind: "set", items: this.#list(firstItems(value), maxDepth) };
    if (isMap(value))
      return { kind: "map", entries: firstItems(value).map((each) => this.#entry(each, maxDepth)) };
    const isThrown = this.#path.size === 1;
    // A nested object gets no class: its methods would need what is left out.
    const classes = isThrown ? classOf(value, this.#run).classes : [];
    const within = isThrown || isPlain(value) ? maxDepth : MAX_INSTANCE_DEPTH;
    const fields = this.#fields(value, namesOf(value), within);
    return { kind: "object", classes, fields, temporal: storeTemporal(value) };
  }

  #entry([key, value]: [unknown, unknown], maxDepth: number): Entry {
    if (typeof key === "string") return { fields: { [cut(key)]: this.#field(key, value, maxDepth) } };
    return { key: this.of(key, maxDepth), fields: { value: this.of(value, maxDepth) } };
  }

  #list(items: unknown[], maxDepth: number): Stored[] {
    return items.slice(0, MAX_ITEMS).map((item) => this.of(item, maxDepth));
  }

  #error(error: Error, maxDepth: number): StoredError {
    const causes = error instanceof AggregateError ? this.#list(error.errors, maxDepth) : undefined;
    const apart = ["name", "message", "stack", causes && "errors"];
    const names = namesOf(error).filter((name) => !apart.includes(name));
    const fields = this.#fields(error, names, maxDepth);
    return {
      kind: "error",
      ...classOf(error, this.#run),
      name: cut(error.name),
      text: cut(error.message),
      fields,
      causes,
    };
  }

  #fields(object: object, names: string[], maxDepth: number): Fields {
    const fields: Fields = {};
    for (const name of names.slice(0, MAX_ITEMS)) {
      // The request of an error must not use up what its response needs.
      if (this.#path.size === 1) this.#objects = 0;
      try {
        const value = Reflect.get(object, name);
        if (typeof value !== "function") fields[cut(name)] = this.#field(name, value, maxDepth);
      } catch {
        // A getter has thrown.
      }
    }
    return fields;
  }

  #field(name: string, value: unknown, maxDepth: number): Stored {
    if (name === "headers" && isHeaders(value)) {
      const headers = Object.fromEntries(Array.from(value, ([key, each]) => [key.toLowerCase(), each]));
      const fields = this.#fields(headers, Object.keys(headers), maxDepth);
      return { kind: "object", classes: [], fields, lookup: value instanceof Headers ? "fetch" : "library" };
    }
    return this.of(value, BODIES.includes(name) ? MAX_DEPTH : maxDepth);
  }
}

const firstItems = <T>(all: Iterable<T>): T[] => Iterator.from(all).take(MAX_ITEMS).toArray();

function isHeaders(value: unknown): value is Iterable<[string, unknown]> {
  return typeof value === "object" && value !== null && Symbol.iterator in value && "get" in value;
}

/** Buffers, iterators and promises are more than their fields. */
function isData(value: object): boolean {
  if (Array.isArray(value) || isMap(value) || isSet(value) || value instanceof Error) return true;
  return !(Symbol.iterator in value || "then" in value);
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

function restore(stored: Stored, catcher?: Catcher): unknown {
  if (stored === null || typeof stored !== "object") return stored;
  if (Array.isArray(stored)) return stored.map((each) => restore(each, catcher));
  switch (stored.kind) {
    case "undefined":
      return undefined;
    case "bigint":
      return BigInt(stored.digits);
    case "number":
      return Number(stored.digits);
    case "date":
      return new Date(Number(stored.digits));
    case "set":
      return new Set(stored.items.map((each) => restore(each, catcher)));
    case "map":
      return mapOf(stored.entries, catcher);
    case "object": {
      if (stored.lookup !== undefined) return headersOf(stored.fields, stored.lookup);
      const temporal = stored.temporal && restoreTemporal(stored.temporal);
      return temporal ?? fill(instanceOf(stored, {}, catcher), stored.fields, catcher);
    }
    case "error":
      return errorOf(stored, catcher);
  }
}

function mapOf(entries: Entry[], catcher?: Catcher): object {
  const map = new Map<unknown, unknown>();
  for (const { key, fields } of entries) {
    // An entry that was pruned has no field.
    for (const [name, value] of Object.entries(fields))
      map.set(key === undefined ? name : restore(key, catcher), restore(value, catcher));
  }
  return map;
}

function headersOf(fields: Fields, lookup: Lookup): object {
  const headers = fill({}, fields);
  if (lookup === "fetch") return new Headers(Object.entries(headers));
  const has = (name: string): boolean => Object.hasOwn(fields, name.toLowerCase());
  const get = (name: string): unknown => (has(name) ? Reflect.get(headers, name.toLowerCase()) : undefined);
  define(headers, "has", has, false);
  define(headers, "get", get, false);
  return headers;
}

function errorOf({ name, text, fields, causes, ...stored }: StoredError, catcher?: Catcher): object {
  const error = instanceOf(stored, new Error(text), catcher);
  define(error, "name", name, false);
  define(error, "stack", `${name}: ${text}\n    at an earlier run of this task`, false);
  if (causes !== undefined) define(error, "errors", restore(causes, catcher), false);
  return fill(error, fields, catcher);
}

function fill(object: object, fields: Fields, catcher?: Catcher): object {
  for (const [name, value] of Object.entries(fields))
    define(object, name, restore(value, catcher), name !== "cause");
  return object;
}

/** An assignment would call a setter of the class. */
function define(object: object, name: string, value: unknown, enumerable: boolean): void {
  Object.defineProperty(object, name, { value, enumerable, writable: true, configurable: true });
}

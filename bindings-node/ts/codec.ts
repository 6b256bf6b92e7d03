// Codecs: they translate between values of JavaScript and the bytes that all languages see.

import { isUint8Array } from "node:util/types";
import { checkEmptied, checkNumbers, checkParts, reject } from "./changes.js";
import { checked, show } from "./checks.js";
import { PonosError } from "./error.js";
import { warnOnce } from "./log.js";
import type { Content } from "./packed.js";

/** What all codecs have. `Data` is the encoded form. */
interface CodecOf<T, Data> {
  /** Kept with the map or stream, 1 to 64 bytes: who opens it with another codec is refused. */
  readonly name: string;
  /** Returns the stored form of a value. */
  encode(value: T): Data;
  /** If it returns a frozen value, later reads get the same one until the key changes; otherwise each read decodes again. */
  decode(data: Data): T;
}

/** A codec that writes and reads bytes. */
export type BytesCodec<T> = CodecOf<T, Uint8Array> & {
  /** Absent or `false`: it works on bytes. */
  readonly text?: false;
};

/** A codec that writes and reads text, which Node handles faster than bytes. */
export type TextCodec<T> = CodecOf<T, string> & {
  /** It works on strings, which are stored as UTF-8. */
  readonly text: true;
};

/**
 * How values are written and read: {@link bytes}, {@link text}, {@link json}, or one of your own.
 *
 * @example
 * import { decode, encode } from "@msgpack/msgpack";
 * const msgpack: Codec<Order> = { name: "msgpack", encode, decode: (data) => decode(data) as Order };
 */
export type Codec<T> = BytesCodec<T> | TextCodec<T>;

/** Values are bytes: what a map or stream has that is opened without a codec. Each read gives a copy. */
export const bytes: BytesCodec<Uint8Array> = { name: "bytes", encode: same, decode: same };

/** Values are strings, in UTF-8. */
export const text: TextCodec<string> = { name: "text", text: true, encode: same, decode: same };

/** @deprecated Use {@link text}. */
export const str: TextCodec<string> = text;

function same<V>(value: V): V {
  return value;
}

/**
 * Values are what JSON can hold, in UTF-8 without spaces, as in every language. What a map returns is frozen, since
 * all readers share it: `structuredClone` gives a copy to change. Counters read as numbers, exact up to 2^53.
 *
 * `NaN` and the infinities, which JSON does not have, are refused with a `TypeError`. So is a `Map` or `Set` that is given
 * to a pool; elsewhere it is stored as `{}`, with a warning. A pool warns of what arrives in another form, such as a `Date`:
 * `typedJson` restores that.
 */
// biome-ignore lint/suspicious/noExplicitAny: what a program reads from JSON is what it says that it is
export const json: { (): TextCodec<any>; <T>(): TextCodec<T> } = () => JSON_CODEC as TextCodec<any>;

const JSON_CODEC: TextCodec<unknown> = {
  name: "json",
  text: true,
  encode(value) {
    const text = JSON.stringify(value);
    if (text === undefined) throw new TypeError(`json has no ${typeof value}: for no value, give null`);
    // A number that JSON does not have becomes null there; so only a text with a null has to be looked at
    // again.
    if (text.includes("null")) JSON.stringify(value, refuse);
    checkDepth(text);
    return text;
  },
  decode: (text) => freeze(JSON.parse(text)),
};

/** The forms of a codec of this package. */
interface Forms {
  /** For maps. */
  readonly shared: Codec<unknown>;
  /** For all objects but maps. Only those share what they have read, so this one freezes nothing. */
  readonly unshared: Codec<unknown>;
  /** For what is given to a pool. */
  readonly tasks: Codec<unknown>;
  /** For what the handlers of a pool return. It refuses less, because their work is done. */
  readonly results: Codec<unknown>;
  /** For results whose type a kind declares, if that has other rules: it reads no other type. */
  readonly ofKind?: Codec<unknown>;
}

/** @internal */
export const forms = new WeakMap<object, Forms>();

/** @internal The forms of a codec that knows no type, with its ways to read without freezing. */
export function untypedForms(
  codec: TextCodec<unknown>,
  decode: (text: string) => unknown,
  decodeTask = decode,
): Forms {
  const checking = (onLoss: (message: string) => void): TextCodec<unknown> => ({
    ...codec,
    encode(value) {
      const text = codec.encode(value);
      checkParts(value, onLoss);
      return text;
    },
    decode: decodeTask,
  });
  const shared: TextCodec<unknown> = {
    ...codec,
    encode(value) {
      const text = codec.encode(value);
      checkEmptied(value, text);
      return text;
    },
  };
  return { shared, unshared: { ...shared, decode }, tasks: checking(reject), results: checking(warnOnce) };
}

function parseTask(text: string): unknown {
  const value = JSON.parse(text);
  checkNumbers(text);
  return value;
}

forms.set(JSON_CODEC, untypedForms(JSON_CODEC, JSON.parse, parseTask));

/** @internal The values of an object of this kind and name. */
export function valuesOf(codec: Codec<unknown>, of: string, name: string): Values<unknown> {
  const known = forms.get(codec);
  if (known === undefined) return new Values(codec, of, name);
  if (of === "map") return new Values(known.shared, of, name);
  if (of !== "pool") return new Values(known.unshared, of, name);
  return new Values(known.tasks, of, name, new Values(known.results, of, name));
}

/** Refuses a number that JSON does not have, and gives anything else. */
export function refuse(key: string, value: unknown): unknown {
  if (typeof value === "number" && !Number.isFinite(value)) {
    throw new TypeError(`json has no ${value}${key && `, which is at ${JSON.stringify(key.slice(0, 40))}`}`);
  }
  return value;
}

/** Freezes a value with all that is in it. */
export function freeze<V>(value: V): V {
  if (typeof value !== "object" || value === null) return value;
  // Without recursion, because the stack has no room for all the levels that can be written.
  const open: object[] = [value];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    for (const part of Object.values(next)) if (typeof part === "object" && part !== null) open.push(part);
    Object.freeze(next);
  }
  return value;
}

/** `JSON.stringify` writes any number of levels, but the readers of other languages have limits. This is that of Go. */
const MAX_DEPTH = 10_000;

function checkDepth(text: string): void {
  if (text.length <= 2 * MAX_DEPTH) return;
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') at = endOfString(text, at);
    else if (character === "]" || character === "}") depth--;
    else if ((character === "[" || character === "{") && ++depth > MAX_DEPTH)
      throw new RangeError(`it has more than ${MAX_DEPTH} levels of arrays and objects`);
  }
}

/** The place of the quote that ends the string which begins at `start`. */
function endOfString(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); ; end = text.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (text[end - 1 - backslashes] === "\\") backslashes++;
    if (backslashes % 2 === 0) return end;
  }
}

// `ignoreBOM` keeps the mark: it is part of the text.
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Encodes and decodes the values of one map, stream, pool or store. Its errors name that object. */
export class Values<T> {
  constructor(
    readonly codec: Codec<T>,
    /** The kind of the object, and its name. */
    readonly of: string,
    readonly name: string,
    /** The same for what handlers return, if that has other rules. */
    readonly results?: Values<T>,
  ) {}

  /** Encodes what a handler has returned. */
  encodeResult(value: T): Uint8Array | string {
    return (this.results ?? this).encode(value);
  }

  /** Decodes what a handler has returned. */
  decodeResult(content: Content): T {
    return (this.results ?? this).decode(content);
  }

  /** Decodes a result of `Store.execute`. A handler that returns nothing sends no bytes, which few codecs can read. */
  decodeCommandResult(content: Content): T {
    try {
      return this.decode(content);
    } catch (error) {
      if (content.data.length > 0) throw error;
      return undefined as T;
    }
  }

  encode(value: T): Uint8Array | string {
    const { name, text } = this.codec;
    let data: unknown;
    try {
      data = this.codec.encode(value);
    } catch (cause) {
      if (cause instanceof TypeError || cause instanceof PonosError) throw cause;
      throw this.#refuses("encode", "write the value", cause);
    }
    if (text ? typeof data === "string" : isUint8Array(data)) return data as Uint8Array | string;
    const wanted = text ? "text" : "a Uint8Array";
    throw new TypeError(`the codec "${name}" of the ${this.of} wants ${wanted}, not ${show(data)}`);
  }

  /** Encodes the items of a list. A string is passed on as it is, so that the core refuses it: its characters are not items. */
  encodeAll(items: Iterable<T>): unknown {
    if (typeof items !== "object" || items === null || !(Symbol.iterator in items)) return items;
    return Array.from(items, (item) => this.encode(item));
  }

  /** Encodes the one option that is a value. */
  encodeIn<O extends object>(options: O | undefined, name: keyof O & string): object | undefined {
    if (options === undefined || !(name in checked(options))) return options;
    return { ...options, [name]: this.encode(options[name] as T) };
  }

  /** Decodes a value of an answer. */
  decode({ shape, data }: Content): T {
    return this.read(typeof data === "string" ? bytesOf(data) : data, shape);
  }

  /** Decodes a value. A list becomes an array and a set a `Set`, though the type is `T`: see `PonosMap.get`. */
  read(data: Uint8Array | string, shape: number): T {
    if (shape === 0) return this.#read(data);
    const items = this.items(data as Uint8Array);
    return (shape === 1 ? items : new Set(items)) as T;
  }

  /** Decodes the items of a list or set. The length of each item stands before it. */
  items(data: Uint8Array): T[] {
    const items: T[] = [];
    const view = new DataView(data.buffer, data.byteOffset);
    for (let at = 0, next = 0; at < data.length; at = next) {
      next = at + 4 + view.getUint32(at, true);
      items.push(this.#read(data.subarray(at + 4, next)));
    }
    return items;
  }

  #read(data: Uint8Array | string): T {
    const { codec } = this;
    try {
      if (codec.text) return codec.decode(typeof data === "string" ? data : utf8.decode(data));
      if (typeof data === "string") return codec.decode(bytesOf(data));
      // The program may change what it gets, so a part of a buffer is copied.
      return codec.decode(data.length < data.buffer.byteLength ? data.slice() : data);
    } catch (cause) {
      throw this.#refuses("decode", `read a value of the ${this.of}`, cause);
    }
  }

  #refuses(operation: string, what: string, cause: unknown): PonosError {
    const message = `the codec "${this.codec.name}" cannot ${what}`;
    return new PonosError(["invalid", message, operation, this.name, false], cause);
  }
}

/** The bytes of a string that has one character for each byte. */
const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "latin1"));

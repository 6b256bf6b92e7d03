// JSON for a type that the program restores. Types of TypeScript do not exist at run time.

import { isDeepStrictEqual } from "node:util";
import { isMap, isSet, isUint8Array } from "node:util/types";
import { isPlain } from "./changes.js";
import { instanceName, show } from "./checks.js";
import { forms, refuse, type TextCodec } from "./codec.js";
import { readExact, writeExact } from "./exact.js";
import { hasHiddenState } from "./hidden_state.js";
import { warnOnce } from "./log.js";

/**
 * JSON for values that arrive as they were given. `restore` makes a value of plain JSON, and throws if that does not fit;
 * the `parse` of a schema library will do. Each value is read back when it is written: one that differs is a `TypeError`.
 *
 * A `Date` is written as ISO text, a `bigint` as a number, a `Set` as an array, a `Map` as an object, and bytes as base64.
 * An object with `#private` fields or internal slots needs a method `toJSON`, as the values of `Temporal` have.
 * `restore` gets whole numbers beyond 2^53 as `bigint`. The name is `json`, so other languages read the same values.
 *
 * @example
 * const client = await open("memory://");
 * const codec = typedJson((plain) => ({ at: new Date(plain.at), user: BigInt(plain.user) }));
 * const reminders = await client.pool("reminders", { codec });
 * await reminders.enqueue("remind", { at: new Date(), user: 7n });
 */
// biome-ignore lint/suspicious/noExplicitAny: as the result of JSON.parse
export function typedJson<T>(restore: (plain: any) => T): TextCodec<T> {
  if (typeof restore !== "function") throw new TypeError(`typedJson takes a function, not ${show(restore)}`);
  const codec: TextCodec<T> = {
    name: "json",
    text: true,
    encode(value) {
      const { text, change } = write(value, codec.decode);
      if (change !== undefined) throw new TypeError(change);
      return text;
    },
    decode: (text) => restore(readExact(text)),
  };
  const results = forResults(codec, (text) => restoreIfItFits(codec, text));
  forms.set(codec, {
    shared: codec,
    unshared: codec,
    tasks: codec,
    results,
    ofKind: forResults(codec, codec.decode),
  });
  return codec;
}

type Decode = (text: string) => unknown;

/** The JSON of a value, and a message if `decode` would not bring the value back. */
function write(value: unknown, decode: Decode): { text: string; change?: string } {
  let hidden: object | undefined;
  let hasOwnForm = false;
  const text = writeExact(value, function (this: Record<string, unknown>, key, part) {
    if (hasHiddenState(part)) hidden ??= part;
    else if (hasHiddenState(this[key])) hasOwnForm = true;
    return plainPart.call(this, key, part);
  });
  if (hidden !== undefined) {
    const name = instanceName(hidden);
    return {
      text,
      change: `the private fields of ${name} would be lost: give it a method toJSON, or convert it`,
    };
  }
  const arrived = decode(text);
  let place = difference(value, arrived);
  // Objects compare as equal whatever their hidden state is. What their `toJSON` says can be compared.
  if (hasOwnForm) place ??= difference(readExact(text), plainOf(arrived));
  return place === undefined ? { text } : { text, change: `value${place} would not arrive as it was given` };
}

/** The work of a handler is done, so a result that would arrive changed is stored. */
function forResults(codec: TextCodec<unknown>, decode: Decode): TextCodec<unknown> {
  const encode = (value: unknown): string => {
    try {
      const { text, change } = write(value, decode);
      if (change === undefined) return text;
    } catch {
      // `restore` refuses it, or it has no JSON, which the next statement reports.
    }
    const text = writeExact(value, plainPart);
    warnOnce(
      "a result, a signal or a message does not arrive as it was given: see the function of typedJson",
    );
    return text;
  };
  return { ...codec, encode, decode };
}

/**
 * A handler may return JSON of another type than its pool has, and `restore` need not throw for that: `new Date(undefined)`
 * does not. So a result is restored only if it would be written as the same JSON again.
 */
function restoreIfItFits(codec: TextCodec<unknown>, text: string): unknown {
  const plain = readExact(text);
  try {
    const restored = codec.decode(text);
    return saysTheSame(plain, plainOf(restored)) ? restored : plain;
  } catch {
    return plain;
  }
}

const plainOf = (value: unknown): unknown => readExact(writeExact(value, plainPart));

const ISO_TIME = /^\d{4}-\d\d-\d\dT/;

/** Whether JSON is what it was, except for how other languages spell a time and a missing property. */
function saysTheSame(stored: unknown, again: unknown): boolean {
  if (stored === again || (stored === null && again === undefined)) return true;
  if (typeof stored === "string" && typeof again === "string")
    return ISO_TIME.test(stored) && Date.parse(stored) === Date.parse(again);
  const areArrays = Array.isArray(stored) && Array.isArray(again);
  if (!areArrays && !(isPlain(stored) && isPlain(again))) return false;
  const keys = Object.keys({ ...stored, ...again });
  return keys.every((key) => saysTheSame(Reflect.get(stored, key), Reflect.get(again, key)));
}

function plainPart(this: Record<string, unknown>, key: string, part: unknown): unknown {
  const given = this[key]; // before the `toJSON` of a Buffer
  if (isUint8Array(given)) return Buffer.from(given).toString("base64");
  if (isSet(part)) return [...part];
  if (isMap(part)) return Object.fromEntries(part as Map<string, unknown>);
  return refuse(key, part);
}

/** The path to the first part that differs. A property that is `undefined` equals a missing one. */
function difference(given: unknown, arrived: unknown): string | undefined {
  if (given === arrived || isDeepStrictEqual(given, arrived)) return undefined;
  const areArrays = Array.isArray(given) && Array.isArray(arrived);
  if (!areArrays && !(isPlain(given) && isPlain(arrived))) return "";
  for (const key of Object.keys({ ...given, ...arrived })) {
    const place = difference(Reflect.get(given, key), Reflect.get(arrived, key));
    if (place !== undefined) return `[${JSON.stringify(key.slice(0, 40))}]${place}`;
  }
  return undefined;
}

// JSON whose whole numbers are exact at any size: what a JavaScript number cannot hold is a bigint.

import { randomUUID } from "node:crypto";
import { LONG } from "./changes.js";
import { forms, freeze, refuse, type TextCodec, untypedForms } from "./codec.js";

// The functions of JSON do not support bigints. So a bigint passes through them as text with a prefix that no other text has.
const MARK = randomUUID();
const MARKED = new RegExp(`"${MARK}(-?\\d+)"`, "g");

/**
 * As {@link json}, for whole numbers beyond 2^53, such as ids and large counters that other languages write: they are read as
 * `bigint`, and a `bigint` is written as a number. Smaller ones are numbers as ever. The name is `json` as well, so both can
 * open the same map.
 *
 * @example
 * const client = await open("memory://");
 * const ids = await client.map("ids", { codec: exactJson<{ id: bigint }>() });
 * await ids.set("ann", { id: 1_234_567_890_123_456_789n });
 * ids.get("ann")?.id; // 1234567890123456789n
 */
export function exactJson<T>(): TextCodec<T> {
  return EXACT as TextCodec<T>;
}

const EXACT: TextCodec<unknown> = {
  name: "json",
  text: true,
  encode: (value) => writeExact(value),
  decode: (text) => freeze(readExact(text)),
};

forms.set(EXACT, untypedForms(EXACT, readExact));

/** @internal Writes JSON with bigints as numbers. `convert` gets each other part. */
export function writeExact(value: unknown, convert: typeof refuse = refuse): string {
  const text = JSON.stringify(value, function (key, part) {
    return typeof part === "bigint" ? MARK + part : convert.call(this, key, part);
  });
  if (text === undefined) throw new TypeError(`json has no ${typeof value}: for no value, give null`);
  return text.replace(MARKED, "$1");
}

/** @internal Reads JSON, with the whole numbers beyond 2^53 as bigints. */
export function readExact(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const marked = text.replace(LONG, (part) =>
    part.startsWith('"') || Number.isSafeInteger(Number(part)) ? part : `"${MARK}${part}"`,
  );
  return JSON.parse(marked, unmarked);
}

const unmarked = (_: string, part: unknown): unknown =>
  typeof part === "string" && part.startsWith(MARK) ? BigInt(part.slice(MARK.length)) : part;

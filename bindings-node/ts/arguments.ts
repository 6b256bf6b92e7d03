// Encodes the arguments of a call. `packed` of bindings-core decodes them.

import { isDate, isUint8Array } from "node:util/types";
import { instanceName, wellFormed } from "./checks.js";
import * as is from "./generated/format.js";
import { Handle } from "./handle.js";
import { temporalType } from "./temporal.js";

/** Strings up to this length are written by a loop in JavaScript: for short ones, that is faster than `Buffer.write`. */
const SHORT = 64;
/** The size of the buffer at first, and the largest one that is kept after a call. */
const [ROOM, MOST] = [1 << 16, 1 << 23];

/** What to give for a value of Temporal. The core shows 40 characters of this and the class. */
const CONVERSIONS: Record<string, string> = {
  Duration: 'take total("milliseconds")',
  Instant: "make a Date of it",
  ZonedDateTime: "make a Date of it",
};

/** A buffer of encoded values, which grows as needed. */
export class Arguments {
  bytes: Buffer = Buffer.allocUnsafeSlow(ROOM);
  end = 0;
  #view = new DataView(this.bytes.buffer);

  /** Removes the values behind this offset. */
  back(end: number): void {
    this.end = end;
    if (end === 0 && this.bytes.length > MOST) this.#move(ROOM);
  }

  /** Appends a value. `depth` is the number of lists and objects around it. */
  add(value: unknown, depth = 0): void {
    if (typeof value === "string") this.#text(is.TEXT, value);
    else if (typeof value === "number") this.#eight(is.FLOAT, value);
    else if (typeof value === "bigint") this.#text(is.LARGE, String(value));
    else if (typeof value === "boolean") this.#begin(value ? is.TRUE : is.FALSE, 0);
    else if (value === undefined || value === null) this.#begin(is.NIL, 0);
    else if (typeof value === "object") this.#object(value, depth);
    else this.#text(is.OTHER, "a function or symbol");
  }

  #object(value: object, depth: number): void {
    if (isUint8Array(value)) {
      const at = this.#begin(is.BYTES, 4 + value.length);
      this.#view.setUint32(at, value.length, true);
      this.bytes.set(value, at + 4);
    } else if (value instanceof Handle) {
      this.#eight(is.OBJECT, BigInt(value.number));
    } else if (isDate(value)) {
      this.#date(value.getTime());
    } else if (value instanceof URL) {
      this.add(value.href);
    } else if (temporalType(value) !== undefined) {
      this.#temporal(value);
    } else if (depth === is.DEEP) {
      this.#text(is.OTHER, "something that deep"); // an object that contains itself has no end
    } else {
      this.#many(value, depth + 1);
    }
  }

  /** A date has its own tag: as a number, the core would take it for a duration of decades. */
  #date(sinceEpochMs: number): void {
    if (sinceEpochMs >= 0) this.#eight(is.TIME, BigInt(sinceEpochMs));
    else this.#text(is.OTHER, sinceEpochMs < 0 ? "a Date before 1970" : "an invalid Date");
  }

  /** No call takes one, so this is the text of the refusal. */
  #temporal(value: object): void {
    const conversion = CONVERSIONS[temporalType(value) ?? ""];
    this.#text(is.OTHER, conversion ? `${instanceName(value)}: ${conversion}` : instanceName(value));
  }

  /** Appends the values of a list, or the names and values of an object. */
  #many(all: object, depth: number): void {
    const isList = Symbol.iterator in all;
    const at = this.#begin(isList ? is.LIST : is.RECORD, 4);
    let count = 0;
    for (const each of isList ? (all as Iterable<unknown>) : Object.keys(all)) {
      this.add(each, depth);
      if (!isList) this.add(all[each as keyof typeof all], depth);
      count += 1;
    }
    this.#view.setUint32(at, count, true);
  }

  #eight(tag: number, value: number | bigint): void {
    const at = this.#begin(tag, 8); // first, because it may replace the view
    if (typeof value === "number") this.#view.setFloat64(at, value, true);
    else this.#view.setBigUint64(at, value, true);
  }

  #text(tag: number, text: string): void {
    const from = this.#begin(tag, 4 + 3 * text.length) + 4;
    let length = 0;
    for (let code = 0; length < text.length && text.length <= SHORT; length++) {
      code = text.charCodeAt(length);
      if (code > 127) break;
      this.bytes[from + length] = code;
    }
    if (length < text.length) length = this.bytes.write(wellFormed(text), from);
    this.#view.setUint32(from - 4, length, true);
    this.end = from + length;
  }

  /** Writes the tag of a value and reserves its bytes; returns their offset. */
  #begin(tag: number, size: number): number {
    const at = this.end;
    this.end = at + 1 + size;
    if (this.end > this.bytes.length) this.#move(Math.max(this.end, 2 * this.bytes.length));
    this.bytes[at] = tag;
    return at + 1;
  }

  #move(room: number): void {
    const before = this.bytes;
    this.bytes = Buffer.allocUnsafeSlow(room);
    before.copy(this.bytes);
    this.#view = new DataView(this.bytes.buffer);
  }
}

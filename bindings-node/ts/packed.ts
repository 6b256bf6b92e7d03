// Decodes what the core sends: values, events and items. `packed` of bindings-core encodes them.

import * as is from "./generated/format.js";
import { Handle } from "./handle.js";

/** An encoded value of a map or stream: its shape, and its bytes or a string with one character for each byte. */
export type Content = { readonly shape: number; readonly data: Uint8Array | string };

/** A buffer of encoded values, and the offset of the next one. */
export class Packed {
  at = 0;
  /** The same bytes, to decode strings. Slices are made from `bytes`, because that is faster. */
  readonly text: Buffer;
  readonly view: DataView;

  /** `isLent` says that the buffer will be overwritten, so values have to be copied. */
  constructor(
    readonly bytes: Uint8Array,
    readonly isLent = false,
  ) {
    const { buffer, byteOffset, byteLength } = bytes;
    this.text = Buffer.from(buffer, byteOffset, byteLength);
    this.view = new DataView(buffer, byteOffset, byteLength);
  }

  /** An integer of 64 bits that is small enough for a `number`. This is three times as fast as a bigint. */
  exact(at: number): number {
    return this.view.getUint32(at + 4, true) * 2 ** 32 + this.view.getUint32(at, true);
  }

  /** Decodes the next value. */
  value(): unknown {
    const tag = this.bytes[this.at++];
    switch (tag) {
      case is.FALSE:
      case is.TRUE:
        return tag === is.TRUE;
      case is.WHOLE:
        return this.view.getBigInt64(this.#take(8), true);
      case is.FLOAT:
        return this.view.getFloat64(this.#take(8), true);
      case is.COUNT:
        return this.exact(this.#take(8));
      case is.TIME:
        return new Date(this.exact(this.#take(8)));
      case is.OBJECT:
        return new Handle(this.exact(this.#take(8)));
      case is.TEXT:
        return this.text.toString("utf8", this.#part(), this.at);
      case is.BYTES:
        return new Uint8Array(this.bytes.subarray(this.#part(), this.at));
      case is.MANY: {
        const from = this.#part();
        return this.isLent ? this.bytes.slice(from, this.at) : this.bytes.subarray(from, this.at);
      }
      case is.VALUE: {
        const [shape, from] = [this.bytes[this.#take(1)] as number, this.#part()];
        // Most programs do not use it, and a string is made faster than an array.
        const { isLent, text, bytes, at } = this;
        return { shape, data: isLent ? text.toString("latin1", from, at) : bytes.subarray(from, at) };
      }
      case is.LIST: {
        const list: unknown[] = [];
        for (let left = this.#length(); left > 0; left--) list.push(this.value());
        return list;
      }
      default:
        return undefined;
    }
  }

  /** Skips bytes; returns their offset. */
  #take(size: number): number {
    this.at += size;
    return this.at - size;
  }

  #length(): number {
    return this.view.getUint32(this.#take(4), true);
  }

  /** Skips bytes whose length stands before them; returns their offset. */
  #part(): number {
    return this.#take(this.#length());
  }
}

/** Decodes a buffer of events or items, each of which begins with a head. */
export function unpack<H extends { readonly end: number }, I>(
  Head: new (of: Packed, from: number) => H,
  bytes: Uint8Array,
  read: (head: H) => I,
): I[] {
  const [of, all]: [Packed, I[]] = [new Packed(bytes), []];
  for (let at = 0; at < bytes.length;) {
    const head = new Head(of, at);
    all.push(read(head));
    at = head.end;
  }
  return all;
}

// Local reads, which maps and snapshots have in common.

import { inspect } from "node:util";
import type { Values } from "./codec.js";
import { later, toJSON } from "./data.js";
import { ReadsCalls } from "./generated/reads_calls.js";
import type { Handle } from "./handle.js";

/**
 * Reads that are synchronous and do not fail: of a map's local copy as it is now, or of a snapshot as it was when it
 * was taken.
 */
export abstract class Reads<T> extends ReadsCalls<T> implements Iterable<[string, T]> {
  /** All keys and values: `structuredClone`, `postMessage`, `{...map}` and `JSON.stringify` copy this. */
  declare readonly content: Readonly<Record<string, T>>;

  /** @internal */
  constructor(native: Handle, values: Values<T>) {
    super(native, values);
    later(this, "content", () => Object.fromEntries(this.entries()));
  }

  /** What `JSON.stringify` calls. */
  toJSON(): object {
    return toJSON.call(this.content);
  }

  /** The value of `key`; `undefined` if it is absent. */
  abstract get(key: string): T | undefined;

  /** @internal */
  [inspect.custom](): string {
    const { size, revision } = this;
    return `${this.constructor.name}("${this.name}", ${this.codec}, ${size} keys, revision ${revision})`;
  }
}

/**
 * A map as it was at one revision; it never changes. Keys that had expired when it was taken are not shown.
 *
 * It keeps what it shows in memory until it is collected. Its methods are those of {@link PonosMap}, and
 * their *cost* is the same.
 */
export class Snapshot<T> extends Reads<T> {
  /** The value of `key`. */
  get(key: string): T | undefined {
    return this.entry(key)?.value;
  }
}

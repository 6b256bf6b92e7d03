// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { keyed } from "../checks.js";
import { unpackEntries } from "../event.js";
import { NATIVE, Named, VALUES } from "../held.js";
import { loop, read } from "../queue.js";
import * as records from "./records.js";

/**
 * The calls of a reads.
 * *Consistency*: the result shows one revision.
 * *Cost*: no round trip.
 */
export abstract class ReadsCalls<T> extends Named<T> {
  /**
   * Returns the position of the last change that the local copy shows. A watch that starts there, also in
   * another process, gets all later changes.
   */
  get position(): string {
    return read<[bigint, bigint]>(this[NATIVE], "map.position").join("-");
  }

  /** The generation. A new one begins when the map is deleted, or when the server may have lost changes. */
  get generation(): bigint {
    return read<[bigint, bigint]>(this[NATIVE], "map.position")[0];
  }

  /** The last change of that generation. */
  get revision(): bigint {
    return read<[bigint, bigint]>(this[NATIVE], "map.position")[1];
  }

  /**
   * Returns the value of a key with its revision, its shape and the end of its time to live, or nothing if it
   * is absent. Unlike `get`, it decodes the value again in each call.
   */
  entry(key: string): records.Entry<T> | undefined {
    const found = read<records.EntryFields | undefined>(this[NATIVE], "map.entry", [key]);
    return found && records.entry(found, this[VALUES]);
  }

  /** Returns whether a key is present. */
  has(key: string): boolean {
    return loop.has(this[NATIVE].number, keyed(key));
  }

  /** Returns the number of keys. */
  get size(): number {
    return read(this[NATIVE], "map.len");
  }

  /** Returns all keys, in no particular order. */
  keys(): string[] {
    return read(this[NATIVE], "map.keys");
  }

  /** Returns all entries, in no particular order. */
  entries(): IterableIterator<[string, T]> {
    return unpackEntries(read(this[NATIVE], "map.entries"), this[VALUES]);
  }

  /** Lets `for … of` loop over `entries()`. */
  [Symbol.iterator](): IterableIterator<[string, T]> {
    return this.entries();
  }

  /**
   * Returns the entries whose keys begin with a prefix, sorted by key.
   * *Consistency*: all from one revision.
   * *Cost*: O(keys), or O(log keys + results) if the map was opened with `ordered`.
   */
  prefix(prefix: string): [string, T][] {
    return [...unpackEntries(read(this[NATIVE], "map.prefix", [prefix]), this[VALUES])];
  }

  /**
   * Returns the entries from `start` (included) to `end` (excluded), sorted by the UTF-8 bytes of the keys.
   * Both may be left out. Consistency and cost are those of `prefix`.
   */
  range(start?: string, end?: string): [string, T][] {
    return [...unpackEntries(read(this[NATIVE], "map.range", [start, end]), this[VALUES])];
  }
}

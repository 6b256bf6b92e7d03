// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { NATIVE, Named, VALUES } from "../held.js";
import type { Content } from "../packed.js";
import { type CallOptions, call } from "../queue.js";
import type * as Options from "./options.js";
import * as records from "./records.js";

/**
 * Keys with several values, which the peers of a ring keep together.
 *
 * A write replaces the values that it has seen. If two programs write a key at the same time, the key keeps
 * both values until a program replaces them with one. In other stores, one of the two writes would win. A
 * key can also be a set: `add` and `remove` change one value, whatever others do meanwhile.
 *
 * No write needs the others to agree. So with `answers` of 1, both sides of a split network take writes, and
 * nothing of them is lost when it heals.
 */
export class Multistore<T> extends Named<T> {
  /**
   * Returns the values of a key, each once; none if it is absent.
   *
   * *Errors*: `invalid` for a bad key (empty, over 64 KiB); `quorum` if not enough peers answer in time;
   * `closed`.
   * *Consistency*: shows every write that had returned.
   * *Cost*: one round trip to the peers that keep the key.
   */
  async get(key: string, options?: Options.ReadOptions): Promise<T[]> {
    return (await call<Content[]>(this[NATIVE], "multistore.get", [key], options)).map((each) =>
      this[VALUES].decode(each),
    );
  }

  /**
   * Returns the values of a key with their versions. If several programs have written one value, it is there
   * several times.
   *
   * *Errors*: as `get`.
   * *Consistency*: as `get`.
   * *Cost*: as `get`.
   */
  async entries(key: string, options?: Options.ReadOptions): Promise<records.StoreEntry<T>[]> {
    return (await call<records.StoreEntryFields[]>(this[NATIVE], "multistore.entries", [key], options)).map(
      (each) => records.storeEntry(each, this[VALUES]),
    );
  }

  /**
   * Returns the sum of a counter; 0 if the key is absent.
   *
   * *Errors*: as `get`; `invalid` if a value of the key is no whole number.
   * *Consistency*: as `get`.
   * *Cost*: as `get`.
   */
  async count(key: string, options?: Options.ReadOptions): Promise<bigint> {
    return await call(this[NATIVE], "multistore.count", [key], options);
  }

  /**
   * Returns the values of up to 1,000 keys, with their versions: those of the keys that follow `after` in the
   * ring's order, or of the first ones if it is "". Give the last key of a page to get the next one. An empty
   * page is the end.
   *
   * *Errors*: `quorum` if not enough peers answer in time; `closed`.
   * *Consistency*: all values of a key are in one page. A key that is there all the time is listed. If it is
   * written meanwhile, it may be shown as it was before or after.
   * *Cost*: one round trip to all peers.
   */
  async page(after: string, options?: CallOptions): Promise<records.StoreEntry<T>[]> {
    return (await call<records.StoreEntryFields[]>(this[NATIVE], "multistore.page", [after], options)).map(
      (each) => records.storeEntry(each, this[VALUES]),
    );
  }

  /**
   * Sets a key: this value takes the place of those that you have `seen`, by default of all that the key has
   * now.
   *
   * *Errors*: `invalid` for a bad key or a value over "max_value"; `limited` if the key has 1,000 values, or
   * 64 MiB of them, and would get one more, or if a peer that keeps it has reached its "max_memory"; `quorum`
   * if not enough peers answer in time: the write may still be applied then; `closed`.
   * *Consistency*: a value that somebody else writes at the same time stays beside this one.
   * *Cost*: one round trip to the peers that keep the key with `seen`, two without.
   */
  async set(key: string, value: T, options?: Options.ValueOptions): Promise<records.Kept> {
    return records.kept(
      await call(this[NATIVE], "multistore.set", [key, this[VALUES].encode(value)], options),
    );
  }

  /**
   * Removes the values that you have `seen`, by default all that the key has now.
   *
   * *Errors*: as `set`.
   * *Consistency*: as `set`.
   * *Cost*: as `set`.
   */
  async delete(key: string, options?: Options.ReplaceOptions): Promise<records.Kept> {
    return records.kept(await call(this[NATIVE], "multistore.delete", [key], options));
  }

  /**
   * Adds a value to those of a key, unless it is among them.
   *
   * *Errors*: as `set`.
   * *Consistency*: if somebody removes the same value at the same time, it stays.
   * *Cost*: two round trips to the peers that keep the key.
   */
  async add(key: string, value: T, options?: Options.EditOptions): Promise<records.Kept> {
    return records.kept(
      await call(this[NATIVE], "multistore.add", [key, this[VALUES].encode(value)], options),
    );
  }

  /**
   * Adds to a counter, and returns its sum as this peer knows it. An absent key counts as 0.
   *
   * The key has several numbers as its values, and the counter is their sum. Each process that counts keeps
   * one of them, or some if it counts several times at once; they stay when it has ended. Do not set such a
   * key; `delete` sets it back to 0.
   *
   * *Errors*: as `set`; `invalid` if a value of the key is no whole number; `conflict` if the sum would have
   * more than 64 bits.
   * *Consistency*: nothing that was added is lost, on whatever side of a split. If somebody deletes the key at
   * the same time, this may stay with all that the process has added.
   * *Cost*: two round trips to the peers that keep the key.
   */
  async incr(key: string, by: bigint | number = 1, options?: Options.EditOptions): Promise<bigint> {
    return await call(this[NATIVE], "multistore.incr", [key, by], options);
  }

  /**
   * Removes a value from those of a key. If it is not among them, nothing changes.
   *
   * *Errors*: as `set`.
   * *Consistency*: as `add`.
   * *Cost*: two round trips to the peers that keep the key.
   */
  async remove(key: string, value: T, options?: Options.EditOptions): Promise<records.Kept> {
    return records.kept(
      await call(this[NATIVE], "multistore.remove", [key, this[VALUES].encode(value)], options),
    );
  }

  /** Yields the entries of all keys: see `page`. */
  async *[Symbol.asyncIterator](): AsyncGenerator<records.StoreEntry<T>, void, undefined> {
    for (let entries = await this.page(""); entries.length > 0;) {
      yield* entries;
      entries = await this.page(entries[entries.length - 1]?.key ?? "");
    }
  }
}

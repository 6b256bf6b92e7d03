// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { checked } from "../checks.js";
import * as give from "../given.js";
import { ADD, NATIVE, PARTS, VALUES } from "../held.js";
import { Parts } from "../parts.js";
import { type CallOptions, call } from "../queue.js";
import type * as Options from "./options.js";
import * as records from "./records.js";

/**
 * A transaction on the keys of a map: conditions and operations that are done in one atomic step. Nothing
 * happens before `commit`.
 *
 * If all conditions hold, the operations before `otherwise` are done; if not, those after it. Each operation
 * sees the results of the ones before it. If one is refused (a limit, a value of the wrong type), nothing of
 * the transaction is done.
 */
export class Txn<T> extends Parts<T> {
  /** Sets a key, like `set` of the map. */
  set(key: string, value: T, options?: Options.SetOptions<T>): this {
    return this[ADD]("set", key, this[VALUES].encode(value), this[VALUES].encodeIn(options, "ifValue"));
  }

  /** Removes a key, like `delete` of the map. */
  delete(key: string, options?: Options.DeleteOptions<T>): this {
    return this[ADD]("delete", key, this[VALUES].encodeIn(options, "ifValue"));
  }

  /** Adds to an integer counter. */
  incr(key: string, by: bigint | number = 1): this {
    return this[ADD]("incr", key, by);
  }

  /** Adds to a floating-point counter. */
  incrFloat(key: string, by: number, options?: Options.IncrFloatOptions): this {
    return this[ADD]("incr_float", key, by, options && checked(options));
  }

  /** Appends items to a list. */
  listAppend(key: string, items: Iterable<T>): this {
    return this[ADD]("list_append", key, this[VALUES].encodeAll(items));
  }

  /** Appends only those items that the list does not contain yet. */
  listAppendUnique(key: string, items: Iterable<T>): this {
    return this[ADD]("list_append_unique", key, this[VALUES].encodeAll(items));
  }

  /** Removes every occurrence of the items from a list. */
  listRemove(key: string, items: Iterable<T>): this {
    return this[ADD]("list_remove", key, this[VALUES].encodeAll(items));
  }

  /** Adds members to a set. */
  setAdd(key: string, items: Iterable<T>): this {
    return this[ADD]("set_add", key, this[VALUES].encodeAll(items));
  }

  /** Removes members from a set. */
  setRemove(key: string, items: Iterable<T>): this {
    return this[ADD]("set_remove", key, this[VALUES].encodeAll(items));
  }

  /** Gives an entry a new time to live, counted from now, or none. */
  touch(key: string, ttlMs: number | null): this {
    return this[ADD]("touch", key, give.lifetime(ttlMs));
  }

  /** Adds a condition on one key. Call it again for more conditions. */
  when(key: string, condition: Options.Condition<T>): this {
    this[PARTS][0].push([key, give.condition(this[VALUES], condition)]);
    return this;
  }

  /**
   * Does the first operations if all conditions hold, otherwise the second ones; all in one atomic step.
   *
   * *Errors*: `invalid` if it is empty, has over 1,000 parts, or a part is bad; `conflict` or `invalid` if an
   * operation is refused: then nothing has changed.
   * *Consistency*: all of it has one revision, and no reader sees only a part of it.
   */
  async commit(options?: CallOptions): Promise<records.TxnDone> {
    return records.txnDone(await call(this[NATIVE], "map.txn", this[PARTS], options));
  }
}

// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import type { Handle } from "../handle.js";
import { type CommandHandler, callable, type TaskHandler } from "../handling.js";
import { NATIVE, Named, VALUES } from "../held.js";
import type { Content } from "../packed.js";
import { type CallOptions, call } from "../queue.js";
import { Command } from "./command.js";
import type * as HandlerOptions from "./handler_options.js";
import type * as Options from "./options.js";
import * as records from "./records.js";
import { Worker } from "./worker.js";

/**
 * Keys and values that the peers of a ring keep together.
 *
 * A write returns when most of the peers that keep the key have it, and a read asks as many. So each read
 * shows the last write that had returned in any process, and a write survives as long as one peer that has
 * it does.
 */
export class Store<T> extends Named<T> {
  /**
   * Returns the value of a key; nothing if it is absent.
   *
   * *Errors*: `invalid` for a bad key (empty, over 64 KiB); `quorum` if not enough peers answer in time;
   * `closed`.
   * *Consistency*: shows every write that had returned.
   * *Cost*: one round trip to the peers that keep the key.
   */
  async get(key: string, options?: Options.LookupOptions): Promise<T | undefined> {
    const found = await call<Content | undefined>(this[NATIVE], "store.get", [key], options);
    return found === undefined ? undefined : this[VALUES].decode(found);
  }

  /**
   * Returns the value of a key with its version; nothing if it is absent.
   *
   * *Errors*: as `get`.
   * *Consistency*: as `get`.
   * *Cost*: as `get`.
   */
  async entry(key: string, options?: Options.LookupOptions): Promise<records.StoreEntry<T> | undefined> {
    const found = await call<records.StoreEntryFields | undefined>(
      this[NATIVE],
      "store.entry",
      [key],
      options,
    );
    return found && records.storeEntry(found, this[VALUES]);
  }

  /**
   * Returns which peers keep a key, or will do so as soon as they have their copies. The key need not be
   * there.
   *
   * *Errors*: `invalid` for a bad key; `closed`.
   * *Consistency*: as this peer knows the ring.
   * *Cost*: none.
   */
  async owners(key: string, options?: Options.OwnersOptions): Promise<records.Owners> {
    return records.owners(await call(this[NATIVE], "store.owners", [key], options));
  }

  /**
   * Returns those of up to 1,000 keys that are there, with their values and versions.
   *
   * *Errors*: as `get`. If one key cannot be read, there is an error for all.
   * *Consistency*: as `get` for each key; others may write some of them between the reads.
   * *Cost*: that of one `get`: the keys are asked for together.
   */
  async getMany(keys: Iterable<string>, options?: Options.ReadOptions): Promise<records.StoreEntry<T>[]> {
    return (await call<records.StoreEntryFields[]>(this[NATIVE], "store.get_many", [[...keys]], options)).map(
      (each) => records.storeEntry(each, this[VALUES]),
    );
  }

  /**
   * Returns how many keys the store has in the whole ring.
   *
   * *Errors*: `quorum` if not enough peers answer in time; `closed`.
   * *Consistency*: keys that are written meanwhile may be counted or not.
   * *Cost*: it lists all keys, with one round trip to all peers for each 1,000.
   */
  async count(options?: CallOptions): Promise<number> {
    return await call(this[NATIVE], "store.count", [], options);
  }

  /**
   * Returns how many bytes the keys and values of the store have in the whole ring. Copies are not counted.
   *
   * *Errors*: as `count`.
   * *Consistency*: as `count`.
   * *Cost*: it reads all values, with one round trip to all peers for each 1,000 keys or megabyte.
   */
  async totalBytes(options?: CallOptions): Promise<number> {
    return await call(this[NATIVE], "store.total_bytes", [], options);
  }

  /**
   * Returns up to 1,000 keys with their values and versions: those that follow the key `after` in the ring's
   * order, or the first ones if it is "". Give the last key of a page to get the next one. An empty page is
   * the end.
   *
   * *Errors*: `quorum` if not enough peers answer in time; `closed`.
   * *Consistency*: each key is listed once. One that is there all the time is among them. If a key is written
   * meanwhile, it may be shown as it was before or after.
   * *Cost*: one round trip to all peers.
   *
   * @example
   * const ring = await joinRing("ring://127.0.0.1:0");
   * const prices = await ring.store("prices", { codec: json<number>() });
   * await prices.set("btc", 64_000);
   * for await (const { key, value } of prices) console.log(key, value); // all keys, page by page
   * await ring.leave();
   */
  async page(after: string, options?: CallOptions): Promise<records.StoreEntry<T>[]> {
    return (await call<records.StoreEntryFields[]>(this[NATIVE], "store.page", [after], options)).map(
      (each) => records.storeEntry(each, this[VALUES]),
    );
  }

  /**
   * Sets a key.
   *
   * *Errors*: `invalid` for a bad key or a value over "max_value"; `conflict` if the condition does not hold:
   * nothing has changed then; `limited` if a peer that keeps the key has reached its "max_memory"; `quorum` if
   * not enough peers answer in time: the write may still be applied then; `closed`.
   * *Consistency*: of two writes at the same time, one wins, the same one on all peers. Conditions are exact:
   * nobody else writes the key between the check and the write.
   * *Cost*: two round trips to the peers that keep the key, one with fewer `answers` than most of them. A
   * condition takes three, and needs most of these peers.
   */
  async set(key: string, value: T, options?: Options.PutOptions<T>): Promise<records.Kept> {
    return records.kept(
      await call(
        this[NATIVE],
        "store.set",
        [key, this[VALUES].encode(value)],
        this[VALUES].encodeIn(options, "ifValue"),
      ),
    );
  }

  /**
   * Sets up to 1,000 keys, each to the value at the same place of the other list, and returns the result of
   * each. The options hold for each key by itself.
   *
   * *Errors*: `invalid` if one of the keys or values is bad, or if there are not as many values as keys:
   * nothing is written then. What fails for a single key is in its result.
   * *Consistency*: as `set` for each key; they are not written in one step.
   * *Cost*: that of one `set`: the keys are written together.
   */
  async setMany(
    keys: Iterable<string>,
    values: Iterable<T>,
    options?: Options.PutOptions<T>,
  ): Promise<records.SetResult[]> {
    return (
      await call<records.SetResultFields[]>(
        this[NATIVE],
        "store.set_many",
        [[...keys], this[VALUES].encodeAll(values)],
        this[VALUES].encodeIn(options, "ifValue"),
      )
    ).map(records.setResult);
  }

  /**
   * Removes a key. If it is absent, nothing changes.
   *
   * *Errors*: as `set`.
   * *Cost*: as `set`.
   */
  async delete(key: string, options?: Options.WriteOptions<T>): Promise<records.Kept> {
    return records.kept(
      await call(this[NATIVE], "store.delete", [key], this[VALUES].encodeIn(options, "ifValue")),
    );
  }

  /**
   * Adds to a counter, and returns the sum. An absent key counts as 0. The value is a number as text, which
   * the codecs "json" and "text" read in all languages.
   *
   * *Errors*: `invalid` if the value is no whole number; `conflict` if the sum would leave its bounds;
   * `quorum` if not enough peers answer in time; `closed`.
   * *Consistency*: exact, also if others add at the same time. If the error says `maybeApplied`, it may have
   * been added.
   * *Cost*: three round trips to the peers that keep the key. Those who add at the same time wait for each
   * other.
   *
   * With a number the sum is a number, and one that a number cannot hold exactly (beyond 2^53) exceeds its
   * limit: it is refused, not rounded. With a bigint the sum is a bigint, of 64 bits.
   */
  incr(key: string, by?: number, options?: Options.CounterOptions<number>): Promise<number>;
  incr(key: string, by: bigint, options?: Options.CounterOptions<bigint>): Promise<bigint>;
  async incr(
    key: string,
    by: bigint | number = 1,
    options?: Options.CounterOptions<bigint | number>,
  ): Promise<bigint | number> {
    return await call(this[NATIVE], "store.incr", [key, by], options);
  }

  /**
   * Registers handlers for commands on keys of this store, one for each name, until what this returns is
   * closed. Any peer can `execute` them, in any language, and they run on the peers that keep the key.
   * Register them on all peers: those without are skipped.
   *
   * A handler gets an `Invocation` with the name, the key and the payload, and returns the result. It may also
   * take a `Job`, of which nothing else works for a command. For commands with state, see `define`.
   *
   * *Errors*: `invalid` without handlers, or for a bad name; `closed`.
   * *Cost*: none.
   */
  async register(
    handlers: Record<string, TaskHandler<T>>,
    options: HandlerOptions.RegisterOptions<T> = {},
  ): Promise<Worker> {
    const { onError, ...given } = options;
    const known = callable(handlers);
    const native = await call<Handle>(this[NATIVE], "store.register", [Object.keys(handlers)], given);
    return new Worker(native, this[VALUES], "worker", known, options);
  }

  /**
   * Runs a command where a key of this store is kept, and returns the results: one, or those of all peers that
   * have answered if several have to. The key need not exist.
   *
   * *Errors*: `invalid` for a bad key, or a payload over "max_value"; `not_found` if no peer that keeps the
   * key has a handler of this name; `conflict` if the handler fails, with what it says; `limited` if too many
   * commands wait there; `quorum` if there are too few answers in time; `closed`.
   * *Consistency*: it may run more than once, if an answer is lost or a peer dies: write handlers so that this
   * does no harm.
   * *Cost*: a round trip, none if this peer keeps the key.
   */
  async execute(name: string, key: string, payload: T, options?: Options.ExecuteOptions): Promise<T[]> {
    return (
      await call<Content[]>(this[NATIVE], "store.execute", [name, key, this[VALUES].encode(payload)], options)
    ).map((each) => this[VALUES].decodeCommandResult(each));
  }

  /**
   * Defines commands with state on keys of this store, one for each name, until the worker is closed. Any peer
   * or client can `apply` them, in any language. Define them on all peers.
   *
   * A handler gets a `Command` and returns the result. The state is the ordinary value of the key, so it is
   * replicated and moves with the key. Commands of one key run one at a time. A handler may be run again for
   * the same call, so it must have no effect besides its state and its result.
   *
   * *Errors*: `invalid` without handlers, or for a bad name; `closed`.
   * *Cost*: none.
   *
   * @example
   * const ring = await joinRing("ring://127.0.0.1:0");
   * const sums = await ring.store("sums", { codec: json<number>() });
   * await sums.define({ add: (command) => command.keep((command.state ?? 0) + command.payload) });
   * await sums.apply("add", "ann", 2);
   * await ring.leave();
   */
  async define(
    handlers: Record<string, CommandHandler<T>>,
    options: HandlerOptions.DefineOptions<T> = {},
  ): Promise<Worker> {
    const { onError, ...given } = options;
    const known = callable(handlers);
    const native = await call<Handle>(this[NATIVE], "store.define", [Object.keys(handlers)], given);
    return new Worker(native, this[VALUES], "worker", known, options, Command);
  }

  /**
   * Runs a command of `define` on the state of a key, and returns its result; nothing if that is empty. The
   * key need not exist.
   *
   * *Errors*: `invalid` for a bad key, or a payload over "max_value"; `not_found` if no peer has defined the
   * command; `conflict` if the handler fails, with its message: the state is unchanged then; `limited` if too
   * many commands wait; `quorum` if there is no answer in time: it may have been applied; `closed`.
   * *Consistency*: as the `mode` of the command says.
   * *Cost*: a round trip to the first peer that keeps the key. "exact" adds an agreement of those peers, which
   * concurrent calls for the key share.
   */
  async apply(name: string, key: string, payload: T, options?: Options.ApplyOptions): Promise<T | undefined> {
    const found = await call<Content | undefined>(
      this[NATIVE],
      "store.apply",
      [name, key, this[VALUES].encode(payload)],
      options,
    );
    return found === undefined ? undefined : this[VALUES].decode(found);
  }

  /** Yields the entries of all keys: see `page`. */
  async *[Symbol.asyncIterator](): AsyncGenerator<records.StoreEntry<T>, void, undefined> {
    for (let entries = await this.page(""); entries.length > 0;) {
      yield* entries;
      entries = await this.page(entries[entries.length - 1]?.key ?? "");
    }
  }

  /**
   * Runs a command as `execute` does, and returns what a function makes of the results. The function gets at
   * least one.
   *
   * *Errors*: those of `execute`, and of the function.
   * *Consistency*: as `execute`.
   * *Cost*: as `execute`.
   */
  async executeReconciled<R>(
    name: string,
    key: string,
    payload: T,
    reconcile: (results: T[]) => R | Promise<R>,
    options?: Options.ExecuteOptions,
  ): Promise<R> {
    return reconcile(await this.execute(name, key, payload, options));
  }
}

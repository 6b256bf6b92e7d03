// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { Channel, Command, Limiter, PubSub } from "./applications.js";
import { Worker } from "./calls.js";
import type { Codec } from "./codec.js";
import type { Take } from "./given.js";
import * as give from "./given.js";
import { type CommandHandler, callable, type TaskHandler } from "./handling.js";
import { type Handle, NATIVE, Named, OPEN, VALUES } from "./held.js";
import { Opener } from "./opener.js";
import type * as Options from "./options.js";
import type { Content } from "./packed.js";
import { type CallOptions, call, read } from "./queue.js";
import * as records from "./records.js";

/**
 * This process as a peer of a ring. Each key is kept on several peers, and any peer takes any call. Peers
 * can come, go and die while the ring works: the others make new copies.
 */
export class Ring extends Opener {
  /**
   * Opens a store of this name: a part of the ring's keys with names of its own.
   *
   * *Errors*: `invalid` for a bad name (empty, over 200 bytes, with control characters or braces).
   * *Cost*: none.
   */
  store(name: string, options?: Options.StoreOptions<Uint8Array>): Promise<Store<Uint8Array>>;
  store<T>(name: string, options: Options.StoreOptions<T> & { codec: Codec<T> }): Promise<Store<T>>;
  async store(name: string, options: Options.StoreOptions<unknown> = {}): Promise<Store<unknown>> {
    return this[OPEN]("ring.store", Store, name, options);
  }

  /**
   * Serves the dashboard of the ring, and returns its URL. It shows members, partitions and hand-overs, until
   * this peer has ended.
   *
   * *Errors*: `invalid` if the address is in use, if other machines could reach it without a password, or for
   * a bad option; `closed`.
   * *Cost*: none while no page is open.
   */
  async dashboard(options?: Options.DashboardOptions): Promise<string> {
    return await call(this[NATIVE], "ring.dashboard", [], options);
  }

  /**
   * Opens a store of this name whose keys can have several values. It has nothing in common with a `store` of
   * the same name.
   *
   * *Errors*: `invalid` for a bad name (empty, over 200 bytes, with control characters or braces).
   * *Cost*: none.
   *
   * @example
   * const ring = await joinRing("ring://127.0.0.1:0");
   * const carts = await ring.multistore("carts", { codec: json<string[]>() });
   * await carts.set("ann", ["milk"]);
   *
   * const found = await carts.entries("ann"); // several values, if programs have written them at the same time
   * const things = new Set([...found.flatMap((cart) => cart.value), "tea"]);
   * await carts.set("ann", [...things].sort(), { seen: found.map((cart) => cart.version) });
   * await carts.get("ann"); // [["milk", "tea"]]
   * await ring.leave();
   */
  multistore(name: string, options?: Options.StoreOptions<Uint8Array>): Promise<Multistore<Uint8Array>>;
  multistore<T>(name: string, options: Options.StoreOptions<T> & { codec: Codec<T> }): Promise<Multistore<T>>;
  async multistore(name: string, options: Options.StoreOptions<unknown> = {}): Promise<Multistore<unknown>> {
    return this[OPEN]("ring.multistore", Multistore, name, options);
  }

  /** Where others reach this peer: with the port that it has got, if the URL has port 0. A client has none: "". */
  get address(): string {
    return read(this[NATIVE], "ring.address");
  }

  /**
   * Returns who is in the ring, and how much this peer has.
   *
   * *Errors*: `closed`.
   * *Cost*: none.
   */
  async status(options?: CallOptions): Promise<records.RingStatus> {
    return records.ringStatus(await call(this[NATIVE], "ring.status", [], options));
  }

  /**
   * Returns the events whose numbers are above `after`, and waits if there is none yet. Give 0 first, and then
   * the number of the last event that you have got.
   *
   * *Errors*: `closed`.
   * *Consistency*: as this peer sees the ring, ten times a second. It remembers 1,000 events: if the numbers
   * have a gap, read the status.
   * *Cost*: none.
   */
  async events(after: bigint | number, options?: CallOptions): Promise<records.RingEvent[]> {
    return (await call<records.RingEventFields[]>(this[NATIVE], "ring.events", [after], options)).map(
      records.ringEvent,
    );
  }

  /**
   * Returns the owners of each partition, in the order of the partitions. During a hand-over these are the new
   * owners.
   *
   * *Errors*: `closed`.
   * *Consistency*: as this peer knows the ring.
   * *Cost*: none.
   */
  async layout(options?: CallOptions): Promise<records.Owners[]> {
    return (await call<records.OwnersFields[]>(this[NATIVE], "ring.layout", [], options)).map(records.owners);
  }

  /**
   * Declares peers permanently lost, by their addresses, so that a ring goes on without those that its status
   * lists in `waitingFor`. Otherwise it waits for them: they could still be there, in another part of a split
   * network. If you can, start a lost peer again at its address instead: then the ring goes on by itself.
   *
   * Be sure that their processes have ended. If they go on somewhere, both parts take writes, and of two for
   * one key only the later one will count.
   *
   * *Errors*: `invalid` if one of them is no member, or has sent a heartbeat in the last two seconds;
   * `unavailable` if the other members do not agree within 30 seconds: all that are left have to answer;
   * `closed`.
   * *Consistency*: when this returns, the ring takes calls again. Keys that only the lost peers had are lost.
   * *Cost*: as long as the others need to copy what they lack.
   */
  async declareLost(peers: Iterable<string>, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "ring.declare_lost", [[...peers]], options);
  }

  /**
   * Leaves the ring: first, other peers get all that only this one has, so nothing is lost. The last peer of a
   * ring takes the data with it. The peer takes calls until the others have its keys. Then new reads and
   * writes fail, and it waits for those in flight.
   *
   * *Errors*: `closed` if it has left already; `timeout` after "leave_timeout" of the URL (default 25
   * seconds): the peer has ended then, as if it had died.
   * *Cost*: as long as the others need to copy the keys of this peer. It does not wait for a dead peer that
   * the ring can do without.
   */
  async leave(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "ring.leave", [], options);
  }

  /** Leaves the ring, unless this peer has ended. It never fails: a leave that runs out of time is logged. */
  async quit(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "ring.quit", [], options);
  }

  /**
   * Ends this peer at once, as if it had died: the others make new copies of what it had after 30 seconds. A
   * second call does nothing.
   */
  async close(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "ring.close", [], options);
  }

  /**
   * Opens the channel of this name, for messages between peers and for their announcements. All handles of a
   * peer share one inbox.
   *
   * *Errors*: `invalid` for a bad name (empty, over 200 bytes, with control characters or braces); `limited`
   * for more than 1,024 channels; `closed`.
   * *Cost*: none.
   */
  channel(name: string, options?: Options.CodecOptions<Uint8Array>): Promise<Channel<Uint8Array>>;
  channel<T>(name: string, options: Options.CodecOptions<T> & { codec: Codec<T> }): Promise<Channel<T>>;
  async channel(name: string, options: Options.CodecOptions<unknown> = {}): Promise<Channel<unknown>> {
    return this[OPEN]("ring.channel", Channel, name, options);
  }

  /**
   * Opens a rate limiter that gives each key a count of tokens per period. Peers and clients that open the
   * same name share the tokens.
   *
   * *Errors*: `invalid` for a bad name, or if the count, the period or the burst is zero.
   * *Cost*: none.
   */
  async limiter(
    name: string,
    count: number,
    perMs: number,
    options?: Options.LimiterOptions,
  ): Promise<Limiter> {
    return new Limiter(await call(this[NATIVE], "ring.limiter", [name, count, perMs], options));
  }

  /**
   * Takes tokens of several keys or limiters, all or nothing. Each part is a limiter, a key and a cost, which
   * is 1 if it is left out.
   *
   * *Errors*: `invalid` without parts; those of a limiter's `take`.
   * *Consistency*: after a refusal the other parts are refunded, so concurrent calls may miss those tokens for
   * a moment. They stay taken if this call is cancelled.
   * *Cost*: that of one `take`, or of two with a refund.
   *
   * @example
   * const ring = await joinRing("ring://127.0.0.1:0");
   * const users = await ring.limiter("users", 10, 60_000);
   * const site = await ring.limiter("site", 1_000, 1_000);
   * const { allowed } = await ring.takeAll([[users, "ann"], [site, "search", 5]]);
   * await ring.leave();
   */
  async takeAll(parts: Iterable<Take>, options?: CallOptions): Promise<records.Decision> {
    return records.decision(await call(this[NATIVE], "ring.take_all", [give.takes(parts)], options));
  }

  /**
   * Opens publish and subscribe under this name, which is a namespace of topics.
   *
   * *Errors*: `invalid` for a bad name; `timeout` if a new peer does not learn the subscriptions in time;
   * `closed`.
   * *Cost*: a round trip to all peers, the first time.
   */
  pubsub(name: string, options?: Options.CodecOptions<Uint8Array>): Promise<PubSub<Uint8Array>>;
  pubsub<T>(name: string, options: Options.CodecOptions<T> & { codec: Codec<T> }): Promise<PubSub<T>>;
  async pubsub(name: string, options: Options.CodecOptions<unknown> = {}): Promise<PubSub<unknown>> {
    return this[OPEN]("ring.pubsub", PubSub, name, options);
  }

  /**
   * Returns the metrics of the ring as this peer sees it, and of its own calls, as text for Prometheus.
   *
   * *Errors*: `closed`.
   * *Cost*: none.
   */
  async metrics(options?: CallOptions): Promise<string> {
    return await call(this[NATIVE], "ring.metrics", [], options);
  }

  /**
   * Serves the metrics at "host:port", without a login, until this peer has ended. Returns their URL.
   *
   * *Errors*: `invalid` if the address is wrong or in use; `closed`.
   */
  async serveMetrics(listen: string, options?: CallOptions): Promise<string> {
    return await call(this[NATIVE], "ring.serve_metrics", [listen], options);
  }

  /** Closes it: what `await using` calls. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.quit();
  }
}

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
    options: Options.RegisterOptions<T> = {},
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
    ).map((each) => this[VALUES].decode(each));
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
    options: Options.DefineOptions<T> = {},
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
    for (let entries = await this.page(""); entries.length > 0; ) {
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
    for (let entries = await this.page(""); entries.length > 0; ) {
      yield* entries;
      entries = await this.page(entries[entries.length - 1]?.key ?? "");
    }
  }
}

// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import type { Codec } from "../codec.js";
import type { Take } from "../given.js";
import * as give from "../given.js";
import { NATIVE, OPEN } from "../held.js";
import { Opener } from "../opener.js";
import { type CallOptions, call, read } from "../queue.js";
import { Channel } from "./channel.js";
import { Limiter } from "./limiter.js";
import { Multistore } from "./multistore.js";
import type * as Options from "./options.js";
import { PubSub } from "./pubsub.js";
import * as records from "./records.js";
import { Store } from "./store.js";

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
   * Replaces the addresses in `peers`, for a program that finds the other peers by itself. Join with the first
   * list, and call this when it changes. Names, files and registries in `peers` stay. The list only says where
   * to look: a member that it lacks stays until it leaves or is silent.
   *
   * *Errors*: `invalid` if an entry is not an address such as "10.0.0.5:7400": the list stays as it was;
   * `closed`.
   * *Consistency*: new addresses are called within five seconds. If another ring of this name is there, the
   * two become one.
   * *Cost*: a connection to each address.
   */
  async setPeers(peers: Iterable<string>, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "ring.set_peers", [[...peers]], options);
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
   * ring takes the data with it, or keeps it in its `dataDir`; any other empties that. With "lost=silent", the
   * last peer waits for members that may only be cut off. The peer takes calls until the others have its keys.
   * Then new reads and writes fail, and it waits for those in flight.
   *
   * *Errors*: `closed` if it has left already; `timeout` after 25 seconds without progress, or after
   * "leave_timeout" of the URL: the peer has ended then, as if it had died.
   * *Cost*: as long as the others need to copy the keys of this peer. It does not wait for a dead peer that
   * the ring can do without.
   */
  async leave(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "ring.leave", [], options);
  }

  /**
   * Leaves the ring, unless this peer has ended. It never fails: a leave that runs out of time is logged. A
   * peer with a `dataDir` stays a member instead: it waits for its calls in flight, and ends.
   */
  async quit(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "ring.quit", [], options);
  }

  /**
   * Ends this peer at once, as if it had died: the others make new copies of what it had after 30 seconds, or
   * after ten minutes if they have a `dataDir`. A second call does nothing.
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
   * *Consistency*: it looks at all parts first, so a call that one of them refuses takes nothing from the
   * others. If another caller gets the last token in between, they are refunded.
   * *Cost*: that of one `take` for a refusal, and else of three.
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

  /** What `await using` calls: {@link quit}. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.quit();
  }
}

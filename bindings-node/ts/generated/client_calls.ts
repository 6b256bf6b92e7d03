// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { NATIVE } from "../held.js";
import { type CallOptions, call, read } from "../queue.js";
import type * as Options from "./options.js";
import * as records from "./records.js";
import { Scope } from "./scope.js";
import type { ClientStatus } from "./words.js";

/** The calls of a client. */
export abstract class ClientCalls extends Scope {
  /**
   * Sends a request to the engine, and returns how long the answer took.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: one round trip.
   */
  async ping(options?: CallOptions): Promise<number> {
    return Number(await call<bigint>(this[NATIVE], "client.ping", [], options)) / 1e3;
  }

  /**
   * Asks the server what it promises about stored data: persistence, replicas and eviction.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: one round trip to each primary.
   */
  async durability(options?: CallOptions): Promise<records.Durability> {
    return records.durability(await call(this[NATIVE], "client.durability", [], options));
  }

  /**
   * Logs in again, with a new password or as another user, while maps and streams stay open. It holds for all
   * connections, also later ones. A user without a name is "default".
   *
   * Use it for passwords and tokens that expire: log in before that, or when `status` becomes "refused".
   *
   * *Errors*: `invalid` if the server refuses the login, or if the engine has no users: then nothing has
   * changed; `closed`; `timeout` if the server cannot be reached: then the client logs in when it is back.
   * *Cost*: a round trip for each of the two connections.
   *
   * @example
   * for await (const status of client.statuses()) {
   *   if (status === "refused") await client.authenticate("app", await nextToken()); // the token has expired
   * }
   */
  async authenticate(user: string, password: string, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "client.authenticate", [user, password], options);
  }

  /**
   * Serves the dashboard of all maps, streams and pools of the engine, and returns its URL. It runs in the
   * background until the client is closed, and does not keep the program from ending.
   *
   * *Errors*: `invalid` if the address is in use, if other machines could reach it without a password, or for
   * a bad option; `closed`.
   * *Cost*: none while no page is open.
   */
  async dashboard(options?: Options.DashboardOptions): Promise<string> {
    return await call(this[NATIVE], "client.dashboard", [], options);
  }

  /** Returns whether the client reaches its engine, as far as it knows. */
  get status(): ClientStatus {
    return read(this[NATIVE], "client.status");
  }

  /**
   * Moves the clock of this process forward, so that a test does not have to wait. Before this returns,
   * everything that is due by then has happened, in order: keys expire, delays, backoff, timeouts and
   * `ackWaitMs` end. Time also passes by itself.
   *
   * All open clients of the process share this clock, so run tests that move it one at a time. A store that is
   * opened later begins with the true time.
   *
   * *Errors*: `invalid` if the client was not opened with "clock=test".
   * *Cost*: some microseconds for each timer that fires; idle time is skipped. It waits up to 5 s of real time
   * for each run of a task. For a resident, and for a task with a `timeLimitMs` before its first checkpoint,
   * that is 0.2 s.
   *
   * @example
   * const client = await open("memory://?clock=test");
   * const sessions = await client.map("sessions", { codec: text });
   * await sessions.set("ann", "...", { ttlMs: 3_600_000 });
   * await client.advance(3_600_000);
   * sessions.has("ann"); // false
   */
  async advance(byMs: number, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "client.advance", [byMs], options);
  }

  /**
   * Deletes a map without opening it, whatever its codec or format; returns whether it existed.
   *
   * *Errors*: `invalid` for a bad name; `closed`, `timeout`, `unavailable`.
   * *Cost*: three round trips.
   */
  async destroyMap(name: string, options?: Options.DestroyOptions): Promise<boolean> {
    return await call(this[NATIVE], "client.destroy_map", [name], options);
  }

  /**
   * Deletes a stream with its groups without opening it, whatever its codec or format; returns whether it
   * existed.
   *
   * *Errors*: `invalid` for a bad name; `closed`, `timeout`, `unavailable`.
   * *Cost*: three round trips.
   */
  async destroyStream(name: string, options?: Options.DestroyOptions): Promise<boolean> {
    return await call(this[NATIVE], "client.destroy_stream", [name], options);
  }

  /**
   * Deletes a pool with its tasks, schedules and limits without opening it, whatever its options or format;
   * returns whether it existed. It closes the pool in this client. Stop its other workers first: a worker
   * creates the pool again.
   *
   * *Errors*: `invalid` for a bad name; `closed`, `timeout`, `unavailable`.
   * *Cost*: two round trips.
   */
  async destroyPool(name: string, options?: Options.DestroyOptions): Promise<boolean> {
    return await call(this[NATIVE], "client.destroy_pool", [name], options);
  }

  /**
   * Closes the connections, and all maps and streams of this client; waits for calls that are under way. A
   * second call does nothing.
   */
  async close(options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "client.close", [], options);
  }

  /**
   * Lists the maps, streams and pools of all scopes, sorted by scope and name.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: a round trip for each 1,000 keys of each primary, also those of other programs.
   */
  async objects(options?: CallOptions): Promise<records.Listing> {
    return records.listing(await call(this[NATIVE], "client.objects", [], options));
  }

  /**
   * Checks the version, eviction, memory, persistence and replicas of each primary, the disk of a SQLite file,
   * or the settings of Postgres. "memory://" has no findings.
   *
   * *Errors*: `closed`, `timeout`, `unavailable`.
   * *Cost*: one round trip to each primary.
   */
  async check(options?: CallOptions): Promise<records.Finding[]> {
    return (await call<records.FindingFields[]>(this[NATIVE], "client.check", [], options)).map(
      records.finding,
    );
  }

  /**
   * Returns the codec of a map and how many keys it has, without opening it. A map without a scope is in that
   * of its own name.
   *
   * *Errors*: `not_found` if there is no such map; `closed`, `timeout`, `unavailable`.
   * *Cost*: two round trips.
   */
  async mapInfo(scope: string, name: string, options?: CallOptions): Promise<records.MapInfo> {
    return records.mapInfo(await call(this[NATIVE], "client.map_info", [scope, name], options));
  }

  /**
   * Reads a page of the entries of a map, without opening it.
   *
   * *Errors*: as `mapInfo`; `invalid` for a bad option.
   * *Consistency*: a key that exists from the first page to the last is on at least one.
   * *Cost*: a few round trips; a page looks at up to about 10,000 entries.
   */
  async mapEntries(scope: string, name: string, options?: Options.ScanOptions): Promise<records.MapPage> {
    return records.mapPage(await call(this[NATIVE], "client.map_entries", [scope, name], options));
  }

  /**
   * Writes all maps, streams and pools of a scope to a new file, with their parts. A read-only user may do it.
   *
   * *Errors*: `not_found` for an empty scope or a lost part; `invalid` if the file exists or cannot be
   * written; `closed`, `timeout`, `unavailable`.
   * *Consistency*: it is no snapshot. Stop the writers first; the result lists the objects that changed
   * meanwhile.
   * *Cost*: three scans as in `objects`, and a round trip for each 400 records or 256 KiB.
   */
  async exportScope(scope: string, path: string, options?: CallOptions): Promise<records.Transfer> {
    return records.transfer(await call(this[NATIVE], "client.export_scope", [scope, path], options));
  }

  /**
   * Copies the whole SQLite file to a new one, as it was at one moment. Other processes go on meanwhile.
   *
   * *Errors*: `invalid` if the new file exists or cannot be written, or if the engine is another; `limited` if
   * its disk is full; `closed`.
   * *Cost*: it reads the whole file, and has no time limit.
   */
  async backup(path: string, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "client.backup", [path], options);
  }

  /**
   * Sets a key of a map without opening it. The codec of the map has to be able to read the bytes.
   *
   * *Errors*: as `mapInfo`; `invalid` for a bad key or size.
   * *Cost*: three round trips.
   */
  async mapSet(
    scope: string,
    name: string,
    key: string,
    value: Uint8Array,
    options?: Options.MapSetOptions,
  ): Promise<void> {
    await call(this[NATIVE], "client.map_set", [scope, name, key, value], options);
  }

  /**
   * Deletes a key of a map without opening it; returns whether it was there.
   *
   * *Errors*: as `mapSet`.
   * *Cost*: three round trips.
   */
  async mapDelete(scope: string, name: string, key: string, options?: CallOptions): Promise<boolean> {
    return await call(this[NATIVE], "client.map_delete", [scope, name, key], options);
  }

  /**
   * Fills an empty scope from an export, which may be of another scope or prefix.
   *
   * *Errors*: `conflict` if the scope is not empty; `invalid` for a file that is no export, is truncated or
   * damaged, or whose objects changed during the export; with `parts`, also for a file without a pool, or with
   * tasks that cannot be divided; `limited`, `closed`, `timeout`, `unavailable`.
   * *Consistency*: all objects appear at once, or none.
   * *Cost*: as `exportScope`.
   */
  async importScope(scope: string, path: string, options?: Options.ImportOptions): Promise<records.Transfer> {
    return records.transfer(await call(this[NATIVE], "client.import_scope", [scope, path], options));
  }

  /**
   * Returns the counters and histograms of this client as text for Prometheus.
   *
   * *Errors*: only with those of the server: `closed`, `timeout`, `unavailable`.
   * *Cost*: none; with those of the server a scan of its keys, and some round trips for each object.
   */
  async metrics(options?: Options.MetricsOptions): Promise<string> {
    return await call(this[NATIVE], "client.metrics", [], options);
  }

  /**
   * Serves the metrics at "host:port", without a login, and returns their URL. This runs in the background
   * until the client is closed, also while handlers keep the program busy.
   *
   * *Errors*: `invalid` if the address is wrong or in use; `closed`.
   */
  async serveMetrics(listen: string, options?: Options.MetricsOptions): Promise<string> {
    return await call(this[NATIVE], "client.serve_metrics", [listen], options);
  }

  /** What `await using` calls: {@link close}. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}

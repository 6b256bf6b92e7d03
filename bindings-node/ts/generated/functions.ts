// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { Client } from "../client.js";
import { type Opening, opening } from "../feed.js";
import { NATIVE, VALUES } from "../held.js";
import { call } from "../queue.js";
import { type Merged, MergedReader } from "./feeds.js";
import type * as Options from "./options.js";
import { Ring } from "./ring.js";
import type { Stream } from "./stream.js";

/**
 * Opens a client of the engine that the URL names. "memory://name" keeps the data in this process; it lasts
 * until the last client of that name is closed, or dropped with all its maps and streams.
 * "sqlite://ponos.db" is a file that the processes of one machine share.
 * "postgres://user:password@host:5432/database" is read as libpq reads it.
 * "redis://user:password@host:6379/0" is a Redis server; use "rediss://" for TLS, and
 * "unix:///run/redis.sock?db=0" for a socket. The address of any node of a Redis Cluster opens the cluster;
 * "redis+sentinel://host1,host2/name" follows the primary that sentinels name.
 *
 * The URL can have parameters after "?": "timeout" (of each call, such as "5s"), "max_value" (in bytes) and
 * "log_len"; for SQLite also "sync" and "create"; for Postgres also "schema", "migrate" and "listen_url";
 * for Redis also "prefix" and "connect_timeout"; for "rediss" also "ca", "cert" and "key"; for memory and
 * Postgres also "clock=test", see `advance`. User, password and parameters can be given as options instead.
 * With "confirm=replica" a write returns when a replica has it.
 *
 * *Errors*: `invalid` for a bad URL, an unknown parameter or a refused login; `unavailable` or `timeout` if
 * the engine does not answer in time.
 * *Cost*: two connections to a primary, however many maps and streams are opened.
 *
 * @example
 * const client = await open("memory://");
 * const greetings = await client.map("greetings", { codec: text });
 * await greetings.set("en", "hello");
 * await client.close();
 */
export async function open(url: string | URL, options?: Options.OpenOptions): Promise<Client> {
  return new Client(await call(undefined, "open", [url], options), url);
}

/**
 * Makes this process a peer of a ring. "ring://127.0.0.1:7400/name" says where the peer listens, and the
 * name of the ring. Give all peers the same list of `peers`: the ring begins when more than half of them are
 * there.
 *
 * A peer without a list begins a ring alone, unless others contact it within two seconds that know its ring:
 * so the first peer can be restarted as it was started. At port 0 it does not wait. If two rings of one name
 * meet, they become one: the ring that began first takes in the peers of the other, with all that they have.
 * Of a key that both have, the later "set" counts; what an "incr" or a condition has created in the later
 * ring does not replace what the other one has.
 *
 * The list can also have "dns:peers.example:7400" for all addresses of a host name,
 * "srv:_ring._tcp.peers.example" for the hosts and ports of a service by its SRV records ("…@10.0.0.1:8600"
 * names a name server that knows them, such as Consul's), and "file:/etc/peers" for a file with an address
 * in each line; they are looked up every two seconds. Then "min_members" in the URL says how many peers
 * begin the ring: more than half of all.
 *
 * With a registry in the list, the ring also replaces dead members by itself: "k8s:app=shop" for the pods
 * with these labels, "etcd:10.0.0.9:2379" or "zk:10.0.0.9:2181". The guide has their logins, and the
 * parameters "lost" and "evict".
 *
 * The URL can have parameters after "?": "peers=10.0.0.5:7400,10.0.0.6:7400", "min_members", "secret",
 * "old_secret", "advertise", "copies" (on how many peers each key is kept, default 3), "partitions", "id"
 * (the name of this peer, if its address can change), "zone", "weight", "timeout", "join_timeout",
 * "leave_timeout", "max_value" and "max_memory" (about how much the keys of this peer may take before writes
 * are refused, such as "512MB"). With "ca", "cert" and "key" (PEM files) connections are encrypted, and each
 * peer shows a certificate that the authority "ca" has signed.
 *
 * *Errors*: `invalid` for a bad URL or file of peers, or if the address is in use; `unavailable` if the peer
 * is not in a ring after 30 seconds: the message says who was not there, or why it has refused.
 * *Consistency*: when this returns, the peer is a member and takes calls; it gets the keys that it has to
 * keep later: see `ready` of its status.
 * *Cost*: a connection to and from each peer.
 *
 * @example
 * const ring = await joinRing("ring://127.0.0.1:0"); // a ring of one peer
 * const users = await ring.store("users", { codec: text });
 * await users.set("ann", "admin");
 * await users.get("ann"); // "admin"
 * await ring.leave();
 */
export async function joinRing(url: string | URL, options?: Options.JoinOptions): Promise<Ring> {
  return new Ring(await call(undefined, "join_ring", [url], options));
}

/**
 * Connects to a ring as a client, which holds no data and does not listen. It is no member: nothing moves
 * when it comes or goes. "ring://10.0.0.5:7400/name" names any member and the ring; `peers` may name more,
 * or take its place: "ring:///name?peers=k8s:app=shop". It needs the secret or the certificates of the ring.
 *
 * *Errors*: `invalid` for a bad URL; `unavailable` if no ring is found within 30 seconds, unless it has
 * `startWhenDown`.
 * *Consistency*: its calls are as those of a peer.
 * *Cost*: a connection to each member.
 */
export async function connectRing(url: string | URL, options?: Options.JoinOptions): Promise<Ring> {
  return new Ring(await call(undefined, "connect_ring", [url], options));
}

/** What the payloads of a stream are. */
type PayloadOf<S> = S extends Stream<infer T> ? T : never;

/**
 * Reads several streams as one, ordered by time. The streams may belong to several clients, and each has its
 * own codec.
 *
 * An event waits until all other streams have shown a later one, but at most `maxWaitMs`. An event that
 * comes too late for its place is delivered at once, and marked as `late`.
 *
 * *Errors*: `invalid` for no streams or a bad `maxWaitMs`; otherwise as `reader`.
 * *Consistency*: the order is that of the engine's clock; with several engines, each event has the time of
 * its own engine.
 * *Cost*: a round trip for each stream to open, then that of a reader for each; up to 10,000 events wait in
 * memory.
 *
 * @example
 * for await (const { stream, item } of merge([buys, sells], { from: "first" })) {
 *   if (item.kind === "event") console.log(stream === 0 ? "buy" : "sell", item.value);
 * }
 */
export function merge<S extends Stream<unknown>>(
  streams: Iterable<S>,
  options: Options.MergeOptions = {},
): Opening<MergedReader<PayloadOf<S>>, Merged<PayloadOf<S>>> {
  const all = [...streams] as unknown as Stream<PayloadOf<S>>[];
  return opening(
    async () =>
      new MergedReader(
        await call(undefined, "stream.merge", [all.map((stream) => stream[NATIVE])], options),
        all.map((stream) => stream[VALUES]),
        options.signal,
      ),
  );
}

// @generated from bindings-core/src/api by `make generate`: the classes and their operations.

package ponos

import java.nio.file.Path
import java.time.Instant
import kotlin.coroutines.CoroutineContext
import kotlin.coroutines.EmptyCoroutineContext
import kotlin.time.Duration

/** Opens clients and rings. */
public object Ponos {
    /**
     * Opens a client of the engine that the URL names. "memory://name" keeps the data in this process; it
     * lasts until the last client of that name is closed, or dropped with all its maps and streams.
     * "sqlite://ponos.db" is a file that the processes of one machine share.
     * "postgres://user:password@host:5432/database" is read as libpq reads it.
     * "redis://user:password@host:6379/0" is a Redis server; use "rediss://" for TLS, and
     * "unix:///run/redis.sock?db=0" for a socket. The address of any node of a Redis Cluster opens the
     * cluster; "redis+sentinel://host1,host2/name" follows the primary that sentinels name.
     *
     * The URL can have parameters after "?": "timeout" (of each call, such as "5s"), "max_value" (in
     * bytes) and "log_len"; for SQLite also "sync" and "create"; for Postgres also "schema", "migrate" and
     * "listen_url"; for Redis also "prefix" and "connect_timeout"; for "rediss" also "ca", "cert" and
     * "key"; for memory and Postgres also "clock=test", see `advance`. User, password and parameters can
     * be given as options instead. With "confirm=replica" a write returns when a replica has it.
     *
     * Errors: [PonosException.Invalid] for a bad URL, an unknown parameter or a refused login;
     * [PonosException.Unavailable] or [PonosException.Timeout] if the engine does not answer in time.
     *
     * Cost: two connections to a primary, however many maps and streams are opened.
     *
     * @param user The ACL user.
     * @param password The password.
     * @param timeout How long a call may take. Default: 5 s.
     * @param connectTimeout How long the first connection may take. Default: 5 s.
     * @param maxValue The largest value in bytes. Default: 1 MiB.
     * @param logLen How many log entries the engine keeps for each map. A client that was disconnected for
     * longer has to load the map again. Default: 10,000.
     * @param prefix The prefix of every key and channel in Redis. Default: "ponos:".
     * @param tls Whether to encrypt the connection: "redis://" with it is the same as "rediss://".
     * Default: as the URL says.
     * @param ca A PEM file with the certificate authorities to trust instead of the public ones, or with
     * the server's own certificate.
     * @param cert A PEM file with the certificate of this client; needs `key`.
     * @param key A PEM file with the private key of the certificate.
     * @param sentinelPassword The password of the sentinels, if it is not that of the servers.
     */
    public suspend fun open(
        url: String,
        user: String? = null,
        password: String? = null,
        timeout: Duration? = null,
        connectTimeout: Duration? = null,
        maxValue: Int? = null,
        logLen: Long? = null,
        prefix: String? = null,
        tls: Boolean? = null,
        ca: Path? = null,
        cert: Path? = null,
        key: Path? = null,
        sentinelPassword: String? = null,
    ): Client {
        val options = listOf<Any?>(
            user,
            password,
            timeout,
            connectTimeout,
            maxValue,
            logLen,
            prefix,
            tls,
            ca?.toString(),
            cert?.toString(),
            key?.toString(),
            sentinelPassword,
        )
        return Client(keptUntilClosed(library.call("open", url, options).asHandle()))
    }

    /**
     * Makes this process a peer of a ring. "ring://127.0.0.1:7400/name" says where the peer listens, and
     * the name of the ring. Give all peers the same list of `peers`: the ring begins when more than half
     * of them are there.
     *
     * A peer without a list begins a ring alone, unless others contact it within two seconds that know its
     * ring: so the first peer can be restarted as it was started. At port 0 it does not wait. If two rings
     * of one name meet, they become one: the ring that began first takes in the peers of the other, with
     * all that they have. Of a key that both have, the later "set" counts; what an "incr" or a condition
     * has created in the later ring does not replace what the other one has.
     *
     * The list can also have "dns:peers.example:7400" for all addresses of a host name,
     * "srv:_ring._tcp.peers.example" for the hosts and ports of a service by its SRV records
     * ("…@10.0.0.1:8600" names a name server that knows them, such as Consul's), and "file:/etc/peers" for
     * a file with an address in each line; they are looked up every two seconds. Then "min_members" in the
     * URL says how many peers begin the ring: more than half of all.
     *
     * With a registry in the list, the ring also replaces dead members by itself: "k8s:app=shop" for the
     * pods with these labels, "etcd:10.0.0.9:2379" or "zk:10.0.0.9:2181". The guide has their logins, and
     * the parameters "lost" and "evict".
     *
     * The URL can have parameters after "?": "peers=10.0.0.5:7400,10.0.0.6:7400", "min_members", "secret",
     * "old_secret", "advertise", "copies" (on how many peers each key is kept, default 3), "partitions",
     * "id" (the name of this peer, if its address can change), "zone", "weight", "timeout",
     * "join_timeout", "leave_timeout", "max_value" and "max_memory" (about how much the keys of this peer
     * may take before writes are refused, such as "512MB"). With "ca", "cert" and "key" (PEM files)
     * connections are encrypted, and each peer shows a certificate that the authority "ca" has signed.
     *
     * Errors: [PonosException.Invalid] for a bad URL or file of peers, or if the address is in use;
     * [PonosException.Unavailable] if the peer is not in a ring after 30 seconds: the message says who was
     * not there, or why it has refused.
     *
     * Consistency: when this returns, the peer is a member and takes calls; it gets the keys that it has
     * to keep later: see `ready` of its status.
     *
     * Cost: a connection to and from each peer.
     *
     * @param peers Where the other peers are: addresses such as "10.0.0.5:7400".
     * @param secret A secret that all peers of the ring have. It is needed if other machines can reach
     * this peer.
     * @param advertise Where others reach this peer, if it listens at "0.0.0.0".
     * @param oldSecret The secret that some peers still have, while the ring changes to `secret`.
     * @param registryPassword The password of "registry_user" in etcd or ZooKeeper.
     * @param startWhenDown A client starts although it finds no ring within two seconds. It keeps looking,
     * and until then its calls fail, or limiters answer as their "when_down" says.
     * @param dataDir A folder in which the peer also keeps its keys. A write is acknowledged when it is
     * flushed, so the ring survives the end of all peers. Each peer needs its own. A client has no use for
     * it.
     */
    public suspend fun joinRing(
        url: String,
        peers: List<String> = emptyList(),
        secret: String? = null,
        advertise: String? = null,
        oldSecret: String? = null,
        registryPassword: String? = null,
        startWhenDown: Boolean = false,
        dataDir: Path? = null,
    ): Ring {
        val options = listOf<Any?>(
            peers,
            secret,
            advertise,
            oldSecret,
            registryPassword,
            startWhenDown,
            dataDir?.toString(),
        )
        return Ring(keptUntilClosed(library.call("join_ring", url, options).asHandle()))
    }

    /**
     * Connects to a ring as a client, which holds no data and does not listen. It is no member: nothing
     * moves when it comes or goes. "ring://10.0.0.5:7400/name" names any member and the ring; `peers` may
     * name more, or take its place: "ring:///name?peers=k8s:app=shop". It needs the secret or the
     * certificates of the ring.
     *
     * Errors: [PonosException.Invalid] for a bad URL; [PonosException.Unavailable] if no ring is found
     * within 30 seconds, unless it has `startWhenDown`.
     *
     * Consistency: its calls are as those of a peer.
     *
     * Cost: a connection to each member.
     *
     * @param peers Where the other peers are: addresses such as "10.0.0.5:7400".
     * @param secret A secret that all peers of the ring have. It is needed if other machines can reach
     * this peer.
     * @param advertise Where others reach this peer, if it listens at "0.0.0.0".
     * @param oldSecret The secret that some peers still have, while the ring changes to `secret`.
     * @param registryPassword The password of "registry_user" in etcd or ZooKeeper.
     * @param startWhenDown A client starts although it finds no ring within two seconds. It keeps looking,
     * and until then its calls fail, or limiters answer as their "when_down" says.
     * @param dataDir A folder in which the peer also keeps its keys. A write is acknowledged when it is
     * flushed, so the ring survives the end of all peers. Each peer needs its own. A client has no use for
     * it.
     */
    public suspend fun connectRing(
        url: String,
        peers: List<String> = emptyList(),
        secret: String? = null,
        advertise: String? = null,
        oldSecret: String? = null,
        registryPassword: String? = null,
        startWhenDown: Boolean = false,
        dataDir: Path? = null,
    ): Ring {
        val options = listOf<Any?>(
            peers,
            secret,
            advertise,
            oldSecret,
            registryPassword,
            startWhenDown,
            dataDir?.toString(),
        )
        return Ring(keptUntilClosed(library.call("connect_ring", url, options).asHandle()))
    }

    /**
     * Reads several streams as one, ordered by time. The streams may belong to several clients, and each
     * has its own codec.
     *
     * An event waits until all other streams have shown a later one, but at most `maxWait`. An event that
     * comes too late for its place is delivered at once, and marked as `late`.
     *
     * Errors: [PonosException.Invalid] for no streams or a bad `maxWait`; otherwise as `reader`.
     *
     * Consistency: the order is that of the engine's clock; with several engines, each event has the time
     * of its own engine.
     *
     * Cost: a round trip for each stream to open, then that of a reader for each; up to 10,000 events wait
     * in memory.
     *
     * @param from Where to start. Default: with events that are published from now on.
     * @param topics Patterns of the topics to read. `*` matches one level, `>` all that follow. Default:
     * all topics.
     * @param replay Replays past events at their original pace, multiplied by this factor: 2 is twice as
     * fast. Default: as fast as possible.
     * @param maxWait How long an event may wait for earlier events of the other streams. Default: 50 ms.
     */
    public suspend fun <T : Any> merge(
        streams: List<Stream<out T>>,
        from: Start? = null,
        topics: List<String> = emptyList(),
        replay: Double? = null,
        maxWait: Duration? = null,
    ): MergedReader<T> {
        val options = listOf<Any?>(
            from?.raw,
            topics,
            replay,
            maxWait,
        )
        return MergedReader<T>(library.call("stream.merge", streams.map { it.handle }, options).asHandle(), streams.map { it.codec })
    }

    /** The version of the library. */
    public val version: String get() = library.now("version").asText()
}

/** A client of an engine. It opens maps and streams, which share its connections. */
public class Client internal constructor(
    internal val handle: Handle,
) {
    /**
     * Sends a request to the engine, and returns how long the answer took.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: one round trip.
     */
    public suspend fun ping(): Duration {
        val answer = handle.call("client.ping")
        return answer.asDuration()
    }

    /**
     * Asks the server what it promises about stored data: persistence, replicas and eviction.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: one round trip to each primary.
     */
    public suspend fun durability(): Durability {
        val answer = handle.call("client.durability")
        return answer.asDurability()
    }

    /**
     * Logs in again, with a new password or as another user, while maps and streams stay open. It holds
     * for all connections, also later ones. A user without a name is "default".
     *
     * Use it for passwords and tokens that expire: log in before that, or when `status` becomes "refused".
     *
     * Errors: [PonosException.Invalid] if the server refuses the login, or if the engine has no users:
     * then nothing has changed; [PonosException.Closed]; [PonosException.Timeout] if the server cannot be
     * reached: then the client logs in when it is back.
     *
     * Cost: a round trip for each of the two connections.
     */
    public suspend fun authenticate(
        user: String,
        password: String,
    ) {
        handle.call("client.authenticate", user, password)
    }

    /**
     * Serves the dashboard of all maps, streams and pools of the engine, and returns its URL. It runs in
     * the background until the client is closed, and does not keep the program from ending.
     *
     * Errors: [PonosException.Invalid] if the address is in use, if other machines could reach it without
     * a password, or for a bad option; [PonosException.Closed].
     *
     * Cost: none while no page is open.
     *
     * @param listen The address, as "host:port"; port 0 is any free one. Default: "127.0.0.1:7667".
     * @param user The user of the login. Default: any.
     * @param password The password of the login, of at least 8 characters. It is needed unless the address
     * is a loopback address.
     * @param readOnly Whether it refuses all changes.
     * @param hidePayloads Whether payloads, results, output, progress, headers and values are neither
     * shown nor searched. Errors, ids and keys still are.
     * @param pathPrefix The path under which a proxy passes requests on, such as "/ops/ponos".
     * @param proxyHost The host name of a proxy on this machine that has a login of its own. Without a
     * password, only requests for this name and for loopback names are answered.
     */
    public suspend fun dashboard(
        listen: String? = null,
        user: String? = null,
        password: String? = null,
        readOnly: Boolean = false,
        hidePayloads: Boolean = false,
        pathPrefix: String? = null,
        proxyHost: String? = null,
    ): String {
        val options = listOf<Any?>(
            listen,
            user,
            password,
            readOnly,
            hidePayloads,
            pathPrefix,
            proxyHost,
        )
        val answer = handle.call("client.dashboard", options)
        return answer.asText()
    }

    /** Returns whether the client reaches its engine, as far as it knows. */
    public val status: ClientStatus
        get() = handle.now("client.status").asEnum<ClientStatus>()

    /** Waits until the status is another than this. */
    internal suspend fun statusAfter(
        known: ClientStatus,
    ): ClientStatus {
        val answer = handle.call("client.status_after", known)
        return answer.asEnum<ClientStatus>()
    }

    /**
     * Moves the clock of this process forward, so that a test does not have to wait. Before this returns,
     * everything that is due by then has happened, in order: keys expire, delays, backoff, timeouts and
     * `ackWait` end. Time also passes by itself.
     *
     * All open clients of the process share this clock, so run tests that move it one at a time. A store
     * that is opened later begins with the true time.
     *
     * Errors: [PonosException.Invalid] if the client was not opened with "clock=test".
     *
     * Cost: some microseconds for each timer that fires; idle time is skipped. It waits up to 5 s of real
     * time for each run of a task. For a resident, and for a task with a `timeLimit` before its first
     * checkpoint, that is 0.2 s.
     */
    public suspend fun advance(
        by: Duration,
    ) {
        handle.call("client.advance", by)
    }

    /**
     * Opens a map: subscribes to its changes and loads its entries. A map that does not exist is empty;
     * the first write creates it. If this client opens the same name again, it gets another handle of the
     * same local copy.
     *
     * Errors: [PonosException.Invalid] for a bad name (empty, over 200 bytes, with control characters or
     * braces), if the map has another codec; [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Consistency: the map shows at least every write that had returned in any process.
     *
     * Cost: a few round trips, and one for each 1,000 keys; 250 to 650 bytes of memory for each entry (500
     * to 1,000 on "memory://"), plus its key and value (twice on "memory://").
     *
     * @param ordered Keeps the keys sorted in a second index. Then `prefix` and `range` do not have to
     * search all keys, but each change takes about 3 µs longer.
     * @param watchQueue How many events may wait for a slow watcher. After that, waiting events of the
     * same key are merged. Default: 4,096.
     * @param scope The scope of the map. Maps and streams of one scope can be changed together in one
     * atomic step.
     * @param ttl The time to live of the whole map, from its creation on. After it, the map is destroyed
     * with all its keys. Default: the stored one, or none.
     * @param slidingTtl A time to live of the whole map that each write renews. Default: the stored one,
     * or none.
     * @param persist Removes the time to live of the whole map.
     * @param risingRevisions Whenever this handle creates the map, the first revision comes from the
     * clock, and is not 1. So revisions never repeat or fall after a `destroy`, an expiry or a loss of the
     * map. Give it in each program that writes.
     */
    public suspend fun <T : Any> map(
        name: String,
        codec: Codec<T>,
        ordered: Boolean = false,
        watchQueue: Int? = null,
        scope: String = Unset.TEXT,
        ttl: Duration? = null,
        slidingTtl: Duration? = null,
        persist: Boolean = false,
        risingRevisions: Boolean = false,
    ): PonosMap<T> {
        val options = listOf<Any?>(
            ordered,
            watchQueue,
            Unset.orNull(scope),
            ttl,
            slidingTtl,
            persist,
            risingRevisions,
        )
        val answer = handle.call("client.map", name, codec.name, options)
        return PonosMap(answer.asHandle(), codec)
    }

    /**
     * Opens a stream. The first publish or the first sink creates it. If this client opens the same name
     * again, it gets another handle of it. The limits and the time to live that are given are stored with
     * the stream, and hold for all programs. Those that are left out stay as they are.
     *
     * Errors: [PonosException.Invalid] for a bad name (empty, over 200 bytes, with control characters or
     * braces), if the stream has another codec; [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Cost: two round trips, and up to three more to store settings; up to 1 MiB of memory for the latest
     * events.
     *
     * @param maxLen How many events the stream keeps. Default: the stored limit, or 1,000,000.
     * @param maxBytes How many bytes of events the stream keeps. Default: the stored limit, or 256 MiB.
     * @param maxAge How long events are kept; 0 means for ever. Older ones are not delivered, and are
     * reported as a gap. But a group gets all that it has not acknowledged, unless `whenBehind` is `skip`.
     * Default: the stored limit, or for ever.
     * @param whenBehind What happens if the stream is full and a group has not acknowledged the oldest
     * events. `keep` (the default) keeps them, up to four times the limits; then a publish fails with
     * [PonosException.Limited]. `skip` removes them, and the group gets a gap. `reject` keeps them, and a
     * publish fails with [PonosException.Limited] at once.
     * @param inspect It is opened as an operator's tool needs it: only if it exists, whatever options and
     * codec it has, and also by a user who may only read.
     * @param scope The scope of the stream. Maps and streams of one scope can be changed together in one
     * atomic step.
     * @param ttl The time to live of the whole stream, from its creation on. After it, the stream is
     * destroyed with its events and groups. Default: the stored one, or none.
     * @param slidingTtl A time to live of the whole stream that each publish renews. Default: the stored
     * one, or none.
     * @param persist Removes the time to live of the whole stream.
     * @param parts Divides a new stream into 1 to 128 parts, which a Redis Cluster spreads over its
     * shards. The key of an event decides its part, and order holds within a key. Another number than the
     * stored one is refused. Default: the stored number, or 1.
     * @param storeLimits Stores the limits when the stream is opened, even if that removes events.
     * Otherwise a limit that is lower than the stream's waits until this handle publishes, unless the
     * stream has parts or these options name a time to live.
     */
    public suspend fun <T : Any> stream(
        name: String,
        codec: Codec<T>,
        maxLen: Long? = null,
        maxBytes: Long? = null,
        maxAge: Duration? = null,
        whenBehind: WhenBehind? = null,
        inspect: Boolean = false,
        scope: String = Unset.TEXT,
        ttl: Duration? = null,
        slidingTtl: Duration? = null,
        persist: Boolean = false,
        parts: Int? = null,
        storeLimits: Boolean = false,
    ): Stream<T> {
        val options = listOf<Any?>(
            maxLen,
            maxBytes,
            maxAge,
            whenBehind,
            inspect,
            Unset.orNull(scope),
            ttl,
            slidingTtl,
            persist,
            parts,
            storeLimits,
        )
        val answer = handle.call("client.stream", name, codec.name, options)
        return Stream(answer.asHandle(), codec)
    }

    /**
     * Opens a worker pool, and creates it if it does not exist. If one client opens a name twice, it gets
     * another handle of it.
     *
     * Errors: [PonosException.Invalid] for a bad name (as for streams), another codec than the pool has,
     * or other options than it was created with; [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Cost: two round trips.
     *
     * @param slots Into how many slots its keys are divided, a power of two. Each slot has one worker for
     * each kind. Default: the stored number, or 1,024.
     * @param lease How long a worker keeps its tasks without a heartbeat. Default: the stored time, or 5
     * s.
     * @param inspect It is opened as an operator's tool needs it: only if it exists, whatever options and
     * codec it has, and also by a user who may only read.
     * @param scope The scope of the pool.
     * @param parts Into how many parts it is divided, so that it can use that many shards of Redis
     * Cluster. Default: the stored number, or 1.
     * @param spreadTenants A pool with parts spreads the tasks of each tenant by key, as it does with
     * tasks that have no tenant. That is for a tenant that is too large for one shard.
     */
    public suspend fun <T : Any> pool(
        name: String,
        codec: Codec<T>,
        slots: Int? = null,
        lease: Duration? = null,
        inspect: Boolean = false,
        scope: String = Unset.TEXT,
        parts: Int? = null,
        spreadTenants: Boolean = false,
    ): Pool<T> {
        val options = listOf<Any?>(
            slots,
            lease,
            inspect,
            Unset.orNull(scope),
            parts,
            spreadTenants,
        )
        val answer = handle.call("client.pool", name, codec.name, options)
        return Pool(answer.asHandle(), codec)
    }

    /**
     * Deletes a map without opening it, whatever its codec or format; returns whether it existed.
     *
     * Errors: [PonosException.Invalid] for a bad name; [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Cost: three round trips.
     *
     * @param inScope The scope that it was opened in. Default: it was opened by the client itself.
     */
    public suspend fun destroyMap(
        name: String,
        inScope: String? = null,
    ): Boolean {
        val options = listOf<Any?>(
            inScope,
        )
        val answer = handle.call("client.destroy_map", name, options)
        return answer.asBoolean()
    }

    /**
     * Deletes a stream with its groups without opening it, whatever its codec or format; returns whether
     * it existed.
     *
     * Errors: [PonosException.Invalid] for a bad name; [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Cost: three round trips.
     *
     * @param inScope The scope that it was opened in. Default: it was opened by the client itself.
     */
    public suspend fun destroyStream(
        name: String,
        inScope: String? = null,
    ): Boolean {
        val options = listOf<Any?>(
            inScope,
        )
        val answer = handle.call("client.destroy_stream", name, options)
        return answer.asBoolean()
    }

    /**
     * Deletes a pool with its tasks, schedules and limits without opening it, whatever its options or
     * format; returns whether it existed. It closes the pool in this client. Stop its other workers first:
     * a worker creates the pool again.
     *
     * Errors: [PonosException.Invalid] for a bad name; [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Cost: two round trips.
     *
     * @param inScope The scope that it was opened in. Default: it was opened by the client itself.
     */
    public suspend fun destroyPool(
        name: String,
        inScope: String? = null,
    ): Boolean {
        val options = listOf<Any?>(
            inScope,
        )
        val answer = handle.call("client.destroy_pool", name, options)
        return answer.asBoolean()
    }

    /**
     * Closes the connections, and all maps and streams of this client; waits for calls that are under way.
     * A second call does nothing.
     */
    public suspend fun close() {
        closing(handle) { handle.call("client.close") }
    }

    /**
     * Lists the maps, streams and pools of all scopes, sorted by scope and name.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: a round trip for each 1,000 keys of each primary, also those of other programs.
     */
    public suspend fun objects(): Listing {
        val answer = handle.call("client.objects")
        return answer.asListing()
    }

    /**
     * Checks the version, eviction, memory, persistence and replicas of each primary, the disk of a SQLite
     * file, or the settings of Postgres. "memory://" has no findings.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: one round trip to each primary.
     */
    public suspend fun check(): List<Finding> {
        val answer = handle.call("client.check")
        return answer.asListOf { it.asFinding() }
    }

    /**
     * Returns the codec of a map and how many keys it has, without opening it. A map without a scope is in
     * that of its own name.
     *
     * Errors: [PonosException.NotFound] if there is no such map; [PonosException.Closed],
     * [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: two round trips.
     */
    public suspend fun mapInfo(
        scope: String,
        name: String,
    ): MapInfo {
        val answer = handle.call("client.map_info", scope, name)
        return answer.asMapInfo()
    }

    /**
     * Reads a page of the entries of a map, without opening it.
     *
     * Errors: as `mapInfo`; [PonosException.Invalid] for a bad option.
     *
     * Consistency: a key that exists from the first page to the last is on at least one.
     *
     * Cost: a few round trips; a page looks at up to about 10,000 entries.
     *
     * @param pattern A pattern of keys: "*" stands for any characters, "?" for one. A key without these is
     * read without a scan. Default: all.
     * @param cursor The cursor of the page before. Default: the first page.
     * @param max About how many entries a page has. Default: 100.
     */
    public suspend fun mapEntries(
        scope: String,
        name: String,
        pattern: String? = null,
        cursor: String? = null,
        max: Int? = null,
    ): MapPage {
        val options = listOf<Any?>(
            pattern,
            cursor,
            max,
        )
        val answer = handle.call("client.map_entries", scope, name, options)
        return answer.asMapPage()
    }

    /**
     * Writes all maps, streams and pools of a scope to a new file, with their parts. A read-only user may
     * do it.
     *
     * Errors: [PonosException.NotFound] for an empty scope or a lost part; [PonosException.Invalid] if the
     * file exists or cannot be written; [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Consistency: it is no snapshot. Stop the writers first; the result lists the objects that changed
     * meanwhile.
     *
     * Cost: three scans as in `objects`, and a round trip for each 400 records or 256 KiB.
     */
    public suspend fun exportScope(
        scope: String,
        path: Path,
    ): Transfer {
        val answer = handle.call("client.export_scope", scope, path.toString())
        return answer.asTransfer()
    }

    /**
     * Copies the whole SQLite file to a new one, as it was at one moment. Other processes go on meanwhile.
     *
     * Errors: [PonosException.Invalid] if the new file exists or cannot be written, or if the engine is
     * another; [PonosException.Limited] if its disk is full; [PonosException.Closed].
     *
     * Cost: it reads the whole file, and has no time limit.
     */
    public suspend fun backup(
        path: Path,
    ) {
        handle.call("client.backup", path.toString())
    }

    /**
     * Sets a key of a map without opening it. The codec of the map has to be able to read the bytes.
     *
     * Errors: as `mapInfo`; [PonosException.Invalid] for a bad key or size.
     *
     * Cost: three round trips.
     *
     * @param ttl How long the entry lives. Default: for ever.
     */
    public suspend fun mapSet(
        scope: String,
        name: String,
        key: String,
        value: ByteArray,
        ttl: Duration? = null,
    ) {
        val options = listOf<Any?>(
            ttl,
        )
        handle.call("client.map_set", scope, name, key, value, options)
    }

    /**
     * Deletes a key of a map without opening it; returns whether it was there.
     *
     * Errors: as `mapSet`.
     *
     * Cost: three round trips.
     */
    public suspend fun mapDelete(
        scope: String,
        name: String,
        key: String,
    ): Boolean {
        val answer = handle.call("client.map_delete", scope, name, key)
        return answer.asBoolean()
    }

    /**
     * Fills an empty scope from an export, which may be of another scope or prefix.
     *
     * Errors: [PonosException.Conflict] if the scope is not empty; [PonosException.Invalid] for a file
     * that is no export, is truncated or damaged, or whose objects changed during the export; with
     * `parts`, also for a file without a pool, or with tasks that cannot be divided;
     * [PonosException.Limited], [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Consistency: all objects appear at once, or none.
     *
     * Cost: as `exportScope`.
     *
     * @param force Imports also if objects changed during the export. Default: such an export is refused.
     * @param parts Gives each pool in the file this many parts, and holds the pools in memory for that.
     * Streams keep their number of parts. Default: as in the file.
     * @param spreadTenants With `parts`: the pools spread the tasks of each tenant by key. Default: as in
     * the file.
     */
    public suspend fun importScope(
        scope: String,
        path: Path,
        force: Boolean = false,
        parts: Int? = null,
        spreadTenants: Boolean = false,
    ): Transfer {
        val options = listOf<Any?>(
            force,
            parts,
            spreadTenants,
        )
        val answer = handle.call("client.import_scope", scope, path.toString(), options)
        return answer.asTransfer()
    }

    /**
     * Returns the counters and histograms of this client as text for Prometheus.
     *
     * Errors: only with those of the server: [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Cost: none; with those of the server a scan of its keys, and some round trips for each object.
     *
     * @param server Those of all pools, streams and maps of the server. They are the same in every
     * process, so let only one export them.
     * @param tenants The same, and the tasks of each tenant.
     */
    public suspend fun metrics(
        server: Boolean = false,
        tenants: Boolean = false,
    ): String {
        val options = listOf<Any?>(
            server,
            tenants,
        )
        val answer = handle.call("client.metrics", options)
        return answer.asText()
    }

    /**
     * Serves the metrics at "host:port", without a login, and returns their URL. This runs in the
     * background until the client is closed, also while handlers keep the program busy.
     *
     * Errors: [PonosException.Invalid] if the address is wrong or in use; [PonosException.Closed].
     *
     * @param server Those of all pools, streams and maps of the server. They are the same in every
     * process, so let only one export them.
     * @param tenants The same, and the tasks of each tenant.
     */
    public suspend fun serveMetrics(
        listen: String,
        server: Boolean = false,
        tenants: Boolean = false,
    ): String {
        val options = listOf<Any?>(
            server,
            tenants,
        )
        val answer = handle.call("client.serve_metrics", listen, options)
        return answer.asText()
    }

    /** Runs [block], and then [close], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (Client) -> R): R = endAfter({ close() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "Client" else "Client(${handle.name})"
}

/**
 * A replicated map. Reads use the local copy and do not fail; writes are atomic operations at the
 * engine.
 *
 * Each write is one atomic operation at the engine. It is applied at most once, even if the client has
 * to retry it. When it returns, reads in this process show it; other processes see it when the change
 * arrives.
 *
 * Errors: [PonosException.Invalid] for a bad key (empty, over 64 KiB) or value (over `maxValue`),
 * [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
 *
 * Cost: one round trip; on Redis, concurrent writes share it.
 */
public class PonosMap<T : Any> internal constructor(
    internal val handle: Handle,
    codec: Codec<T>,
) : MapReads<T>(handle, codec) {
    /** The name that it was opened with. */
    public val name: String get() = handle.name

    /**
     * Sets a key. An earlier time to live of the key ends, unless a new one is given.
     *
     * Errors: [PonosException.Conflict] if the condition does not hold; then nothing has changed.
     *
     * @param ifPresent Only if the key is present.
     * @param ifRevision Only if this revision was the last to change the key.
     * @param ifValue Only if the key has exactly this value.
     * @param ifAbsent Only if the key is absent.
     * @param ttl How long the entry lives, by the engine's clock: from 1 ms to 100 years. Default: for
     * ever.
     */
    public suspend fun set(
        key: String,
        value: T,
        ifPresent: Boolean = false,
        ifRevision: Long = Unset.NUMBER,
        ifValue: T? = null,
        ifAbsent: Boolean = false,
        ttl: Duration? = null,
    ): Written<T> {
        val options = listOf<Any?>(
            ifPresent,
            Unset.orNull(ifRevision),
            ifValue?.let { codec.write(it) },
            ifAbsent,
            ttl,
        )
        val answer = handle.call("map.set", key, codec.write(value), options)
        return answer.asWritten(codec)
    }

    /**
     * Removes a key. If it is absent, nothing changes.
     *
     * Errors: [PonosException.Conflict] if the condition does not hold; then nothing has changed.
     *
     * @param ifPresent Only if the key is present.
     * @param ifRevision Only if this revision was the last to change the key.
     * @param ifValue Only if the key has exactly this value.
     */
    public suspend fun delete(
        key: String,
        ifPresent: Boolean = false,
        ifRevision: Long = Unset.NUMBER,
        ifValue: T? = null,
    ): Written<T> {
        val options = listOf<Any?>(
            ifPresent,
            Unset.orNull(ifRevision),
            ifValue?.let { codec.write(it) },
        )
        val answer = handle.call("map.delete", key, options)
        return answer.asWritten(codec)
    }

    /**
     * Is as `set`, but a condition that does not hold is no error. The result then is not `changed`, and
     * its `previous` and `revision` are the current ones of the key.
     *
     * Cost: one round trip, and a second one if the condition does not hold.
     *
     * @param ifPresent Only if the key is present.
     * @param ifRevision Only if this revision was the last to change the key.
     * @param ifValue Only if the key has exactly this value.
     * @param ifAbsent Only if the key is absent.
     * @param ttl How long the entry lives, by the engine's clock: from 1 ms to 100 years. Default: for
     * ever.
     */
    public suspend fun trySet(
        key: String,
        value: T,
        ifPresent: Boolean = false,
        ifRevision: Long = Unset.NUMBER,
        ifValue: T? = null,
        ifAbsent: Boolean = false,
        ttl: Duration? = null,
    ): Written<T> {
        val options = listOf<Any?>(
            ifPresent,
            Unset.orNull(ifRevision),
            ifValue?.let { codec.write(it) },
            ifAbsent,
            ttl,
        )
        val answer = handle.call("map.try_set", key, codec.write(value), options)
        return answer.asWritten(codec)
    }

    /**
     * Is as `delete`, with the result and the cost of `trySet`.
     *
     * @param ifPresent Only if the key is present.
     * @param ifRevision Only if this revision was the last to change the key.
     * @param ifValue Only if the key has exactly this value.
     */
    public suspend fun tryDelete(
        key: String,
        ifPresent: Boolean = false,
        ifRevision: Long = Unset.NUMBER,
        ifValue: T? = null,
    ): Written<T> {
        val options = listOf<Any?>(
            ifPresent,
            Unset.orNull(ifRevision),
            ifValue?.let { codec.write(it) },
        )
        val answer = handle.call("map.try_delete", key, options)
        return answer.asWritten(codec)
    }

    /**
     * Adds to an integer counter, which is stored as decimal text. An absent key counts as 0. The time to
     * live stays as it is.
     *
     * Errors: [PonosException.Conflict] if the result would exceed a limit or 64 bits; then nothing has
     * changed; [PonosException.Invalid] if the value is not an integer.
     *
     * @param min The smallest result that is allowed. Default: no limit.
     * @param max The largest result that is allowed. Default: no limit.
     */
    public suspend fun incr(
        key: String,
        by: Long = 1,
        min: Long? = null,
        max: Long? = null,
    ): Counted {
        val options = listOf<Any?>(
            min,
            max,
        )
        val answer = handle.call("map.incr", key, by, options)
        return answer.asCounted()
    }

    /**
     * Adds to a floating-point counter, which is stored as decimal text. An absent key counts as 0. The
     * time to live stays as it is.
     *
     * Errors: [PonosException.Conflict] if the result would exceed a limit or not be finite;
     * [PonosException.Invalid] if the given number is not finite or the value is not a number.
     *
     * @param min The smallest result that is allowed. Default: no limit.
     * @param max The largest result that is allowed. Default: no limit.
     */
    public suspend fun incrFloat(
        key: String,
        by: Double,
        min: Double? = null,
        max: Double? = null,
    ): CountedFloat {
        val options = listOf<Any?>(
            min,
            max,
        )
        val answer = handle.call("map.incr_float", key, by, options)
        return answer.asCountedFloat()
    }

    /**
     * Appends items to a list. An absent key counts as an empty list. Only the new items are sent.
     *
     * Errors: [PonosException.Invalid] if there are no items, if the value is not a list, or if it would
     * become larger than `maxValue`.
     */
    public suspend fun listAppend(
        key: String,
        items: List<T>,
    ): Edited {
        val answer = handle.call("map.list_append", key, items.map { codec.write(it) })
        return answer.asEdited()
    }

    /**
     * Appends only those items that the list does not contain yet.
     *
     * Errors: as `listAppend`.
     */
    public suspend fun listAppendUnique(
        key: String,
        items: List<T>,
    ): Edited {
        val answer = handle.call("map.list_append_unique", key, items.map { codec.write(it) })
        return answer.asEdited()
    }

    /**
     * Removes every occurrence of the items from a list. If the list is empty then, the key is deleted.
     *
     * Errors: [PonosException.Invalid] if there are no items, or if the value is not a list.
     *
     * Cost: the engine searches the whole list.
     */
    public suspend fun listRemove(
        key: String,
        items: List<T>,
    ): Edited {
        val answer = handle.call("map.list_remove", key, items.map { codec.write(it) })
        return answer.asEdited()
    }

    /**
     * Adds members to a set. An absent key counts as an empty set.
     *
     * Errors: [PonosException.Invalid] if there are no members, if the value is not a set, or if it would
     * become larger than `maxValue`.
     */
    public suspend fun setAdd(
        key: String,
        items: List<T>,
    ): Edited {
        val answer = handle.call("map.set_add", key, items.map { codec.write(it) })
        return answer.asEdited()
    }

    /**
     * Removes members from a set. If the set is empty then, the key is deleted.
     *
     * Errors: [PonosException.Invalid] if there are no members, or if the value is not a set.
     *
     * Cost: the engine searches the whole set.
     */
    public suspend fun setRemove(
        key: String,
        items: List<T>,
    ): Edited {
        val answer = handle.call("map.set_remove", key, items.map { codec.write(it) })
        return answer.asEdited()
    }

    /**
     * Gives an entry a new time to live, counted from now, or none. If the key is absent, nothing changes.
     * Watchers get no event, because the value stays the same.
     */
    public suspend fun touch(
        key: String,
        ttl: Duration? = null,
    ): Written<T> {
        val answer = handle.call("map.touch", key, ttl)
        return answer.asWritten(codec)
    }

    /** Removes all keys in one atomic step. */
    public suspend fun clear(): Written<T> {
        val answer = handle.call("map.clear")
        return answer.asWritten(codec)
    }

    /**
     * Removes all keys in one atomic step, if a condition on one key holds.
     *
     * Errors: [PonosException.Conflict] if it does not; then nothing has changed. [PonosException.Invalid]
     * without a condition.
     *
     * @param ifPresent Only if the key is present.
     * @param ifRevision Only if this revision was the last to change the key.
     * @param ifValue Only if the key has exactly this value.
     */
    public suspend fun clearIf(
        key: String,
        ifPresent: Boolean = false,
        ifRevision: Long = Unset.NUMBER,
        ifValue: T? = null,
    ): Written<T> {
        val options = listOf<Any?>(
            ifPresent,
            Unset.orNull(ifRevision),
            ifValue?.let { codec.write(it) },
        )
        val answer = handle.call("map.clear_if", key, options)
        return answer.asWritten(codec)
    }

    /**
     * Deletes the map at the engine, with its entries, its log and its codec. The next write creates it
     * again, with a new generation. Maps that are open stay usable.
     */
    public suspend fun destroy(): Written<T> {
        val answer = handle.call("map.destroy")
        return answer.asWritten(codec)
    }

    /**
     * Does the first operations if all conditions hold, otherwise the second ones; all in one atomic step.
     *
     * Errors: [PonosException.Invalid] if it is empty, has over 1,000 parts, or a part is bad;
     * [PonosException.Conflict] or [PonosException.Invalid] if an operation is refused: then nothing has
     * changed.
     *
     * Consistency: all of it has one revision, and no reader sees only a part of it.
     */
    public suspend fun txn(
        build: Txn<T>.() -> Unit,
    ): TxnDone {
        val txn = Txn(codec).apply(build)
        val answer = handle.call("map.txn", txn.compare, txn.then, txn.otherwise)
        return answer.asTxnDone()
    }

    /**
     * Reads the entry of a key from the engine instead of the local copy.
     *
     * Errors: [PonosException.Invalid] for a bad key, [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Consistency: linearizable with all writes.
     *
     * Cost: one round trip.
     */
    public suspend fun getLatest(
        key: String,
    ): Entry<T>? {
        val answer = handle.call("map.get_latest", key)
        return answer?.asEntry(codec)
    }

    /**
     * Waits until the local copy has every write that the engine had accepted before this call; returns
     * the revision of the copy.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Consistency: later reads show every write that had returned in any process before the call.
     *
     * Cost: one round trip, more if changes were missed.
     */
    public suspend fun sync(): Long {
        val answer = handle.call("map.sync")
        return answer.asUnsigned()
    }

    /**
     * Waits until the local copy has reached this revision, or a later generation of the map; returns the
     * revision of the copy. Use it when another process has told you the revision of its write.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout].
     *
     * Cost: none if the copy is there already.
     */
    public suspend fun waitFor(
        revision: Long,
    ): Long {
        val answer = handle.call("map.wait_for", revision)
        return answer.asUnsigned()
    }

    /**
     * Ends this handle: waits for its writes, and ends its watchers. Its reads still work, but may show an
     * old state. Other handles of the map go on. A second call does nothing.
     */
    public suspend fun release() {
        closing(handle) { handle.call("map.release") }
    }

    /** Ends this handle, as `release` does. */
    public suspend fun close() {
        closing(handle) { handle.call("map.close") }
    }

    /**
     * Watches the changes of the keys that match a filter: a key, or a pattern such as "btc*". No change
     * is missed after this returns.
     *
     * Consistency: when an event arrives, the local copy already shows its change.
     *
     * Cost: no round trip.
     *
     * @param from `now` (the default), `snapshot` for an event for each entry first, or a position: then
     * the changes after it.
     */
    public fun watch(
        filter: KeyFilter = KeyFilter.ALL,
        from: WatchStart? = null,
    ): Watcher<T> {
        val options = listOf<Any?>(
            from?.raw,
        )
        val answer = handle.now("map.watch", filter.parts, options)
        return Watcher(answer.asHandle(), codec)
    }

    /** Returns whether the local copy is up to date. */
    public val status: Status
        get() = handle.now("map.status").asStatus()

    /** The same object, with values of another type. Both codecs must have the same name. */
    public fun <V : Any> withCodec(codec: Codec<V>): PonosMap<V> = PonosMap(handle, codec.namedAs(this.codec))

    /** Runs [block], and then [release], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (PonosMap<T>) -> R): R = endAfter({ release() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "PonosMap" else "PonosMap(${handle.name})"
}

/**
 * The local copy of a map, or a snapshot of it.
 *
 * Consistency: the result shows one revision.
 *
 * Cost: no round trip.
 */
public open class MapReads<T : Any> internal constructor(
    private val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) {
    /**
     * Returns the map as it is now; the snapshot never changes.
     *
     * Cost: O(1), but the snapshot keeps its entries in memory.
     */
    public fun snapshot(): MapReads<T> {
        val answer = handle.now("map.snapshot")
        return MapReads(answer.asHandle(), codec)
    }

    /**
     * Returns the position of the last change that the local copy shows. A watch that starts there, also
     * in another process, gets all later changes.
     */
    public val position: String
        get() = handle.now("map.position").asPosition()

    /** The generation. A new one begins when the map is deleted, or when the server may have lost changes. */
    public val generation: Long
        get() = handle.now("map.position").asFields()[0].asUnsigned()

    /** The last change of that generation. */
    public val revision: Long
        get() = handle.now("map.position").asFields()[1].asUnsigned()

    /**
     * Returns the value of a key, or nothing if it is absent. Each language has a faster way of its own
     * for this.
     */
    public operator fun get(
        key: String,
    ): T? {
        val answer = handle.now("map.get", key)
        return answer?.asPlainValue(codec)
    }

    /**
     * Returns the value of a key with its revision, its shape and the end of its time to live, or nothing
     * if it is absent. Unlike `get`, it decodes the value again in each call.
     */
    public fun entry(
        key: String,
    ): Entry<T>? {
        val answer = handle.now("map.entry", key)
        return answer?.asEntry(codec)
    }

    /** Returns whether a key is present. */
    public operator fun contains(
        key: String,
    ): Boolean {
        val answer = handle.now("map.contains", key)
        return answer.asBoolean()
    }

    /** Returns the number of keys. */
    public val size: Int
        get() = handle.now("map.len").asCount()

    /** Returns all keys, in no particular order. */
    public val keys: List<String>
        get() = handle.now("map.keys").asListOf { it.asText() }

    /** Returns all entries, in no particular order. */
    public val entries: Map<String, Entry<T>>
        get() = handle.now("map.entries").asEntries(codec)

    /**
     * Returns the entries whose keys begin with a prefix, sorted by key.
     *
     * Consistency: all from one revision.
     *
     * Cost: O(keys), or O(log keys + results) if the map was opened with `ordered`.
     */
    public fun prefix(
        prefix: String,
    ): Map<String, Entry<T>> {
        val answer = handle.now("map.prefix", prefix)
        return answer.asEntries(codec)
    }

    /**
     * Returns the entries from `start` (included) to `end` (excluded), sorted by the UTF-8 bytes of the
     * keys. Both may be left out. Consistency and cost are those of `prefix`.
     */
    public fun range(
        start: String? = null,
        end: String? = null,
    ): Map<String, Entry<T>> {
        val answer = handle.now("map.range", start, end)
        return answer.asEntries(codec)
    }

    override fun toString(): String = if (handle.isFreed) "MapReads" else "MapReads(${handle.name})"
}

/**
 * The changes of a map, in order, with their data and without gaps, until the map or the watcher is
 * closed.
 *
 * It records changes from the moment it is created, not from the first read. If the program is slow
 * and more than `watchQueue` events wait, events of the same key are merged into one. No change is
 * lost silently.
 */
public class Watcher<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) : Feed<Event<T>>(readsAhead = true) {
    /** Waits until there is something to take, or the end. */
    override suspend fun wait(
        max: Int,
    ) {
        handle.call("watch.wait", max)
    }

    /** Returns the events that are there, without waiting; nothing at the end. */
    override fun take(
        max: Int,
    ): List<Event<T>>? {
        val answer = handle.now("watch.take", max)
        return answer?.asEvents(codec)
    }

    /** Stops watching. */
    public fun close() {
        isClosed = true
        handle.now("watch.close")
    }

    /** Runs [block], and then [close], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (Watcher<T>) -> R): R = endAfter({ close() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "Watcher" else "Watcher(${handle.name})"
}

/**
 * Keys with several values, which the peers of a ring keep together.
 *
 * A write replaces the values that it has seen. If two programs write a key at the same time, the key
 * keeps both values until a program replaces them with one. In other stores, one of the two writes
 * would win. A key can also be a set: `add` and `remove` change one value, whatever others do
 * meanwhile.
 *
 * No write needs the others to agree. So with `answers` of 1, both sides of a split network take
 * writes, and nothing of them is lost when it heals.
 */
public class Multistore<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) {
    /** The name that it was opened with. */
    public val name: String get() = handle.name

    /**
     * Returns the values of a key, each once; none if it is absent.
     *
     * Errors: [PonosException.Invalid] for a bad key (empty, over 64 KiB); [PonosException.Quorum] if not
     * enough peers answer in time; [PonosException.Closed].
     *
     * Consistency: shows every write that had returned.
     *
     * Cost: one round trip to the peers that keep the key.
     *
     * @param answers How many peers have to answer. With fewer than most, a read may show an older value
     * for a moment. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun get(
        key: String,
        answers: Int? = null,
        level: Consistency? = null,
        timeout: Duration? = null,
    ): List<T> {
        val options = listOf<Any?>(
            answers,
            level,
            timeout,
        )
        val answer = handle.call("multistore.get", key, options)
        return answer.asListOf { it.asValue(codec) }
    }

    /**
     * Returns the values of a key with their versions. If several programs have written one value, it is
     * there several times.
     *
     * Errors: as `get`.
     *
     * Consistency: as `get`.
     *
     * Cost: as `get`.
     *
     * @param answers How many peers have to answer. With fewer than most, a read may show an older value
     * for a moment. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun entries(
        key: String,
        answers: Int? = null,
        level: Consistency? = null,
        timeout: Duration? = null,
    ): List<StoreEntry<T>> {
        val options = listOf<Any?>(
            answers,
            level,
            timeout,
        )
        val answer = handle.call("multistore.entries", key, options)
        return answer.asListOf { it.asStoreEntry(codec) }
    }

    /**
     * Returns the sum of a counter; 0 if the key is absent.
     *
     * Errors: as `get`; [PonosException.Invalid] if a value of the key is no whole number.
     *
     * Consistency: as `get`.
     *
     * Cost: as `get`.
     *
     * @param answers How many peers have to answer. With fewer than most, a read may show an older value
     * for a moment. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun count(
        key: String,
        answers: Int? = null,
        level: Consistency? = null,
        timeout: Duration? = null,
    ): Long {
        val options = listOf<Any?>(
            answers,
            level,
            timeout,
        )
        val answer = handle.call("multistore.count", key, options)
        return answer.asSigned()
    }

    /**
     * Returns the values of up to 1,000 keys, with their versions: those of the keys that follow `after`
     * in the ring's order, or of the first ones if it is "". Give the last key of a page to get the next
     * one. An empty page is the end.
     *
     * Errors: [PonosException.Quorum] if not enough peers answer in time; [PonosException.Closed].
     *
     * Consistency: all values of a key are in one page. A key that is there all the time is listed. If it
     * is written meanwhile, it may be shown as it was before or after.
     *
     * Cost: one round trip to all peers.
     */
    public suspend fun page(
        after: String,
    ): List<StoreEntry<T>> {
        val answer = handle.call("multistore.page", after)
        return answer.asListOf { it.asStoreEntry(codec) }
    }

    /**
     * Sets a key: this value takes the place of those that you have `seen`, by default of all that the key
     * has now.
     *
     * Errors: [PonosException.Invalid] for a bad key or a value over "max_value"; [PonosException.Limited]
     * if the key has 1,000 values, or 64 MiB of them, and would get one more, or if a peer that keeps it
     * has reached its "max_memory"; [PonosException.Quorum] if not enough peers answer in time: the write
     * may still be applied then; [PonosException.Closed].
     *
     * Consistency: a value that somebody else writes at the same time stays beside this one.
     *
     * Cost: one round trip to the peers that keep the key with `seen`, two without.
     *
     * @param ttl The time to live. Default: for ever.
     * @param seen The versions of the values that you have seen: exactly these are replaced. Default: all
     * that the key has now, which costs a read.
     * @param answers How many peers have to have it. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param standIn Other peers may stand in for those that do not answer. The write is safe then, but a
     * read may miss it for a while.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun set(
        key: String,
        value: T,
        ttl: Duration? = null,
        seen: List<String> = Unset.LIST,
        answers: Int? = null,
        level: Consistency? = null,
        standIn: Boolean = false,
        timeout: Duration? = null,
    ): Kept {
        val options = listOf<Any?>(
            ttl,
            Unset.orNull(seen),
            answers,
            level,
            standIn,
            timeout,
        )
        val answer = handle.call("multistore.set", key, codec.write(value), options)
        return answer.asKept()
    }

    /**
     * Removes the values that you have `seen`, by default all that the key has now.
     *
     * Errors: as `set`.
     *
     * Consistency: as `set`.
     *
     * Cost: as `set`.
     *
     * @param seen The versions of the values that you have seen: exactly these are replaced. Default: all
     * that the key has now, which costs a read.
     * @param answers How many peers have to have it. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param standIn Other peers may stand in for those that do not answer. The write is safe then, but a
     * read may miss it for a while.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun delete(
        key: String,
        seen: List<String> = Unset.LIST,
        answers: Int? = null,
        level: Consistency? = null,
        standIn: Boolean = false,
        timeout: Duration? = null,
    ): Kept {
        val options = listOf<Any?>(
            Unset.orNull(seen),
            answers,
            level,
            standIn,
            timeout,
        )
        val answer = handle.call("multistore.delete", key, options)
        return answer.asKept()
    }

    /**
     * Adds a value to those of a key, unless it is among them.
     *
     * Errors: as `set`.
     *
     * Consistency: if somebody removes the same value at the same time, it stays.
     *
     * Cost: two round trips to the peers that keep the key.
     *
     * @param answers How many peers have to have it. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param standIn Other peers may stand in for those that do not answer. The write is safe then, but a
     * read may miss it for a while.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun add(
        key: String,
        value: T,
        answers: Int? = null,
        level: Consistency? = null,
        standIn: Boolean = false,
        timeout: Duration? = null,
    ): Kept {
        val options = listOf<Any?>(
            answers,
            level,
            standIn,
            timeout,
        )
        val answer = handle.call("multistore.add", key, codec.write(value), options)
        return answer.asKept()
    }

    /**
     * Adds to a counter, and returns its sum as this peer knows it. An absent key counts as 0.
     *
     * The key has several numbers as its values, and the counter is their sum. Each process that counts
     * keeps one of them, or some if it counts several times at once; they stay when it has ended. Do not
     * set such a key; `delete` sets it back to 0.
     *
     * Errors: as `set`; [PonosException.Invalid] if a value of the key is no whole number;
     * [PonosException.Conflict] if the sum would have more than 64 bits.
     *
     * Consistency: nothing that was added is lost, on whatever side of a split. If somebody deletes the
     * key at the same time, this may stay with all that the process has added.
     *
     * Cost: two round trips to the peers that keep the key.
     *
     * @param answers How many peers have to have it. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param standIn Other peers may stand in for those that do not answer. The write is safe then, but a
     * read may miss it for a while.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun incr(
        key: String,
        by: Long = 1,
        answers: Int? = null,
        level: Consistency? = null,
        standIn: Boolean = false,
        timeout: Duration? = null,
    ): Long {
        val options = listOf<Any?>(
            answers,
            level,
            standIn,
            timeout,
        )
        val answer = handle.call("multistore.incr", key, by, options)
        return answer.asSigned()
    }

    /**
     * Removes a value from those of a key. If it is not among them, nothing changes.
     *
     * Errors: as `set`.
     *
     * Consistency: as `add`.
     *
     * Cost: two round trips to the peers that keep the key.
     *
     * @param answers How many peers have to have it. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param standIn Other peers may stand in for those that do not answer. The write is safe then, but a
     * read may miss it for a while.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun remove(
        key: String,
        value: T,
        answers: Int? = null,
        level: Consistency? = null,
        standIn: Boolean = false,
        timeout: Duration? = null,
    ): Kept {
        val options = listOf<Any?>(
            answers,
            level,
            standIn,
            timeout,
        )
        val answer = handle.call("multistore.remove", key, codec.write(value), options)
        return answer.asKept()
    }

    /** The same object, with values of another type. Both codecs must have the same name. */
    public fun <V : Any> withCodec(codec: Codec<V>): Multistore<V> = Multistore(handle, codec.namedAs(this.codec))

    override fun toString(): String = if (handle.isFreed) "Multistore" else "Multistore(${handle.name})"
}

/**
 * A worker pool. Programs add tasks to it, and workers, in the same or in other programs, run them.
 *
 * An accepted task runs until it has ended, as long as there is a worker with a handler for its kind.
 * Two workers never own a task at the same time: a worker that cannot reach the engine stops its
 * handlers before others take over. After a failure, or the death of its worker, a handler starts
 * again (at least once), but only the result of one run counts.
 *
 * Errors: [PonosException.Invalid] for a bad name or a payload over `maxValue`;
 * [PonosException.NotFound] if the task has ended long ago; [PonosException.Closed],
 * [PonosException.Timeout], [PonosException.Unavailable].
 *
 * Errors: [PonosException.Invalid] for a bad name, state or cursor, or an empty filter;
 * [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
 */
public class Pool<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) {
    /** The name that it was opened with. */
    public val name: String get() = handle.name

    /**
     * Adds a task. A worker that has a handler for its kind runs it, now or as soon as there is one.
     *
     * Errors: [PonosException.Conflict] if its `unique` name is taken, or a task of another kind has its
     * `taskId`; [PonosException.Limited] if too many wait; [PonosException.NotFound] if a task in `after`
     * is not kept any more.
     *
     * Consistency: when this returns, the task is stored until it has ended. If the error says
     * `maybeApplied`, call it again with the same `taskId`.
     *
     * Cost: one round trip, which concurrent calls share; about 400 bytes at the engine, plus the payload.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    public suspend fun enqueue(
        kind: String,
        payload: T,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): Task<T> {
        val options = listOf<Any?>(
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers.lower(),
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        )
        val answer = handle.call("pool.enqueue", kind, codec.write(payload), options)
        return Task(answer.asHandle(), codec)
    }

    /**
     * As `enqueue` with a name, for a kind that has types of its own.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    public suspend fun <P : Any, R : Any> enqueue(
        kind: TaskKind<P, R>,
        payload: P,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): Task<R> =
        withCodec(kind.payload).enqueue(
            kind.name,
            payload,
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers,
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        ).withCodec(kind.result)

    /**
     * Adds 1 to 1,000 tasks of a kind in one atomic step: all or none. The `taskId` is the id of them
     * together; `unique` and `after` do not apply.
     *
     * Errors: as `enqueue`. [PonosException.Invalid] also for another number of tasks, or more than 8 MiB;
     * [PonosException.Limited] if a tenant or a kind may not have so many more waiting tasks.
     *
     * Consistency: as `enqueue`.
     *
     * Cost: one round trip for all.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    public suspend fun enqueueMany(
        kind: String,
        payloads: List<T>,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): Batch {
        val options = listOf<Any?>(
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers.lower(),
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        )
        val answer = handle.call("pool.enqueue_many", kind, payloads.map { codec.write(it) }, options)
        return answer.asBatch()
    }

    /**
     * Adds tasks as `enqueueMany` does, and one of the kind `then` that starts when all of them have
     * ended. `batchSucceeded` and `batchFailed` tell its handler how they ended, and `results` what they
     * returned. It has their tenant, headers, priority and version.
     *
     * Errors: as `enqueueMany`.
     *
     * Cost: one round trip for all.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    public suspend fun enqueueBatch(
        kind: String,
        payloads: List<T>,
        then: String,
        thenPayload: T,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): Batch {
        val options = listOf<Any?>(
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers.lower(),
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        )
        val answer = handle.call("pool.enqueue_batch", kind, payloads.map { codec.write(it) }, then, codec.write(thenPayload), options)
        return answer.asBatch()
    }

    /**
     * Adds tasks as `enqueueBatch` does, with options of its own for the last one.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     * @param thenPriority The `priority` of the last task. Default: that of the batch.
     * @param thenVersion The `version` of the last task. Default: that of the batch.
     * @param thenKey The `key` of the last task. Default: none.
     * @param thenDelay The `delay` of the last task, from now on. Default: no delay.
     * @param thenExpires The `expires` of the last task, from now on. Default: no limit.
     * @param thenPark The last task is parked when its retries are used up.
     * @param thenNeedsSuccess The last task starts only when all others are done. It waits while one is a
     * dead letter, and is cancelled with one that is cancelled or dropped. Default: it starts however they
     * have ended.
     */
    public suspend fun enqueueBatchWith(
        kind: String,
        payloads: List<T>,
        then: String,
        thenPayload: T,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        thenPriority: Int? = null,
        thenVersion: Int? = null,
        thenKey: String? = null,
        thenDelay: Duration? = null,
        thenExpires: Duration? = null,
        thenPark: Boolean = false,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
        thenNeedsSuccess: Boolean = false,
    ): Batch {
        val options = listOf<Any?>(
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers.lower(),
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
            thenPriority,
            thenVersion,
            thenKey,
            thenDelay,
            thenExpires,
            thenPark,
            thenNeedsSuccess,
        )
        val answer = handle.call("pool.enqueue_batch_with", kind, payloads.map { codec.write(it) }, then, codec.write(thenPayload), options)
        return answer.asBatch()
    }

    /**
     * Ends a task that its handler left open, with this result. Any program can do this, once. If the
     * handler has not returned yet, this waits for it.
     *
     * Errors: [PonosException.Conflict] if the task is not open any more.
     *
     * Cost: two round trips.
     */
    public suspend fun complete(
        token: String,
        result: T,
    ) {
        handle.call("pool.complete", token, codec.writeResult(result))
    }

    /**
     * Reports that a task failed that its handler left open. It is retried, as after a failure of the
     * handler.
     *
     * Errors: [PonosException.Conflict] if nobody waits for that any more.
     *
     * Cost: two round trips.
     */
    public suspend fun fail(
        token: String,
        reason: String,
    ) {
        handle.call("pool.fail", token, reason)
    }

    /**
     * Starts a resident: a task that stays, with one handler in the whole pool for its key. It runs until
     * it is stopped, or its handler returns. If its worker dies, it continues on another one, with the
     * state that it has kept.
     *
     * Errors: [PonosException.Conflict] if the key has a resident.
     *
     * Consistency: as `enqueue`.
     *
     * Cost: one round trip.
     *
     * @param taskId Its id. If it is started again with the same id, it is the same resident. Default: a
     * random id.
     * @param tenant The tenant, such as a customer, that it belongs to. Default: none.
     * @param retryAfter The pause before its handler starts again after its first failure. It doubles with
     * each failure, up to `retryAfterMax`. Default: 1 s.
     * @param moves When it may move to another worker because workers have joined: always (`always`, the
     * default: its handler gets no more messages), while it waits for a message (`idle`), or never
     * (`never`). When its worker closes, it moves in any case.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param waitForStart How long the call waits for a worker to start it; `waitReady` of its task also
     * waits for its handler. After a timeout it is still stored, and starts later. Default: the call
     * returns as soon as it is stored.
     * @param retryAfterMax The longest pause after a failure. Default: 5 min, or `retryAfter` if that is
     * longer.
     */
    public suspend fun dispatch(
        kind: String,
        key: String,
        payload: T,
        taskId: String? = null,
        tenant: String? = null,
        retryAfter: Duration? = null,
        moves: Moves? = null,
        version: Int? = null,
        waitForRoom: Duration? = null,
        waitForStart: Duration? = null,
        retryAfterMax: Duration? = null,
    ): Task<T> {
        val options = listOf<Any?>(
            taskId,
            tenant,
            retryAfter,
            moves,
            version,
            waitForRoom,
            waitForStart,
            retryAfterMax,
        )
        val answer = handle.call("pool.dispatch", kind, key, codec.write(payload), options)
        return Task(answer.asHandle(), codec)
    }

    /**
     * As `dispatch` with a name, for a kind that has types of its own.
     *
     * @param taskId Its id. If it is started again with the same id, it is the same resident. Default: a
     * random id.
     * @param tenant The tenant, such as a customer, that it belongs to. Default: none.
     * @param retryAfter The pause before its handler starts again after its first failure. It doubles with
     * each failure, up to `retryAfterMax`. Default: 1 s.
     * @param moves When it may move to another worker because workers have joined: always (`always`, the
     * default: its handler gets no more messages), while it waits for a message (`idle`), or never
     * (`never`). When its worker closes, it moves in any case.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param waitForStart How long the call waits for a worker to start it; `waitReady` of its task also
     * waits for its handler. After a timeout it is still stored, and starts later. Default: the call
     * returns as soon as it is stored.
     * @param retryAfterMax The longest pause after a failure. Default: 5 min, or `retryAfter` if that is
     * longer.
     */
    public suspend fun <P : Any, R : Any> dispatch(
        kind: TaskKind<P, R>,
        key: String,
        payload: P,
        taskId: String? = null,
        tenant: String? = null,
        retryAfter: Duration? = null,
        moves: Moves? = null,
        version: Int? = null,
        waitForRoom: Duration? = null,
        waitForStart: Duration? = null,
        retryAfterMax: Duration? = null,
    ): Task<R> =
        withCodec(kind.payload).dispatch(
            kind.name,
            key,
            payload,
            taskId,
            tenant,
            retryAfter,
            moves,
            version,
            waitForRoom,
            waitForStart,
            retryAfterMax,
        ).withCodec(kind.result)

    /**
     * Makes the residents of a kind match these keys: starts the missing ones with this payload, and stops
     * all others of this tenant. Without keys it stops all.
     *
     * Call it from the handler of a schedule to follow a list that changes. A key is skipped while its
     * resident is still stopping, or is of another kind.
     *
     * Consistency: not atomic; after an error, call it again.
     *
     * Cost: it reads all residents of the pool; then a `stop` or a `dispatch` for each difference.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun reconcile(
        kind: String,
        keys: List<String>,
        payload: T,
        tenant: String? = null,
    ): Reconciled {
        val options = listOf<Any?>(
            tenant,
        )
        val answer = handle.call("pool.reconcile", kind, keys, codec.write(payload), options)
        return answer.asReconciled()
    }

    /**
     * Does what `reconcile` does, with a payload for each key. A resident that is there keeps the payload
     * that it was started with.
     *
     * Consistency: as `reconcile`.
     *
     * Cost: as `reconcile`.
     *
     * @param tenant The tenant that they belong to. Default: none.
     */
    public suspend fun reconcileEach(
        kind: String,
        payloads: Map<String, T>,
        tenant: String? = null,
    ): Reconciled {
        val options = listOf<Any?>(
            tenant,
        )
        val answer = handle.call("pool.reconcile_each", kind, payloads.map { listOf(it.key, codec.write(it.value)) }, options)
        return answer.asReconciled()
    }

    /**
     * Sends a message to the resident of a key. It gets all messages in order, each once.
     *
     * Errors: [PonosException.NotFound] if there is none; [PonosException.Conflict] if it was stopped;
     * [PonosException.Limited] if too many messages wait for it.
     *
     * Consistency: when this returns, the message is stored until the resident has processed it.
     *
     * Cost: one round trip, which concurrent calls share.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun notify(
        key: String,
        payload: T,
        tenant: String? = null,
    ) {
        val options = listOf<Any?>(
            tenant,
        )
        handle.call("pool.notify", key, codec.write(payload), options)
    }

    /**
     * Sends a request to the resident of a key, and returns its answer.
     *
     * Errors: as `notify`; [PonosException.NotFound] also if it gives no answer; [PonosException.Timeout]
     * if no answer came in this time.
     *
     * Cost: as `notify`, and the time of the resident.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun ask(
        key: String,
        payload: T,
        within: Duration,
        tenant: String? = null,
    ): T {
        val options = listOf<Any?>(
            tenant,
        )
        val answer = handle.call("pool.ask", key, codec.write(payload), within, options)
        return answer.asValue(codec)
    }

    /**
     * Stops the resident of a key, after it has processed all earlier messages. A handler that does not
     * ask for messages is cancelled after the `grace` of its worker.
     *
     * Errors: [PonosException.NotFound] if there is none.
     *
     * Cost: as `notify`.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun stop(
        key: String,
        tenant: String? = null,
    ) {
        val options = listOf<Any?>(
            tenant,
        )
        handle.call("pool.stop", key, options)
    }

    /**
     * Creates a schedule, which adds a task of this kind at each of its times, however many workers there
     * are. It replaces its tenant's schedule of the same name. The same call again changes nothing, so a
     * program can make it at each start.
     *
     * Errors: [PonosException.Invalid] without `cron` and `every`, for an invalid expression, or for an
     * unknown `zone`; [PonosException.Conflict] if it has a higher `scheduleVersion`.
     *
     * Consistency: it adds tasks while there is a worker.
     *
     * Cost: one round trip, and four for each task.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     * @param cron A cron expression: minute, hour, day of the month, month, day of the week. With six
     * fields, the first is for seconds. It may have names, ranges that wrap ("FRI-MON"), "L", "15W",
     * "FRI#2" and "5L", or be "@daily" or "@every 90s".
     * @param zone The time zone of `cron`: a name of the IANA time zone database, such as "Europe/Berlin".
     * Default: UTC.
     * @param skipMissingHour A time that the clocks of `zone` jump over has no task. Default: its task is
     * added at the moment of the change.
     * @param repeatDoubleHour A time that the clocks of `zone` show twice has two tasks. Default: only the
     * first time has one.
     * @param every The time between two tasks, instead of `cron`.
     * @param catchUp What to do about tasks that were missed while no worker ran: add none of them
     * (`skip`, the default), one (`once`), or all (`all`).
     * @param overlap What to do if the previous task has not ended: skip the next one (`skip`, the
     * default), let it wait (`queue`), cancel the previous one (`cancel`), or run both (`allow`).
     * @param scheduleVersion The version of the schedule. A lower one cannot replace it, so old programs
     * do not undo a change during a rolling deploy. Default: 0.
     * @param paused It is paused.
     * @param declaredBy The application that declares it at each start. By this name in `schedules`, a
     * later release of that application finds those that it no longer declares.
     */
    public suspend fun schedule(
        name: String,
        kind: String,
        payload: T,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        cron: String? = null,
        zone: String? = null,
        skipMissingHour: Boolean = false,
        repeatDoubleHour: Boolean = false,
        every: Duration? = null,
        catchUp: CatchUp? = null,
        overlap: Overlap? = null,
        scheduleVersion: Int? = null,
        paused: Boolean = false,
        declaredBy: String? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ) {
        val options = listOf<Any?>(
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers.lower(),
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
            cron,
            zone,
            skipMissingHour,
            repeatDoubleHour,
            every,
            catchUp,
            overlap,
            scheduleVersion,
            paused,
            declaredBy,
        )
        handle.call("pool.schedule", name, kind, codec.write(payload), options)
    }

    /**
     * Adds the tasks of a schedule for past times, from the start to before the end. The id of each ends
     * with "@" and its time in milliseconds since 1970. They run one after the other, unless the schedule
     * allows overlap. A schedule with `every` has no times before it was set.
     *
     * Errors: [PonosException.NotFound] if there is none; [PonosException.Invalid] for more than 1,000
     * times.
     *
     * Consistency: not atomic; a time whose task is still kept gets no second one; see `keepDone` of the
     * workers.
     *
     * Cost: one round trip, and one for each task.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun backfill(
        name: String,
        start: Instant,
        end: Instant,
        tenant: String? = null,
    ): Batch {
        val options = listOf<Any?>(
            tenant,
        )
        val answer = handle.call("pool.backfill", name, start, end, options)
        return answer.asBatch()
    }

    /**
     * Removes a schedule, and its task if that has not started.
     *
     * Errors: [PonosException.NotFound] if there is none.
     *
     * Cost: one round trip.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun unschedule(
        name: String,
        tenant: String? = null,
    ) {
        val options = listOf<Any?>(
            tenant,
        )
        handle.call("pool.unschedule", name, options)
    }

    /**
     * Limits the tasks of a tenant. This replaces all earlier limits of the tenant. A task that waits for
     * a limit does not fail.
     *
     * Consistency: when this returns, no worker starts anything that exceeds it; running tasks continue.
     * The same limits again change nothing.
     *
     * Cost: one round trip.
     *
     * @param running How many may run at the same time. Default: no limit.
     * @param waiting How many may wait; further tasks are refused. Default: no limit.
     * @param rate How many may start in each `period`. Starts are evenly spaced, unless `burst` allows
     * more. Default: no limit.
     * @param period The period of `rate`. Default: 1 s.
     * @param share The share of a tenant, relative to the other tenants. Default: 1.
     * @param paused It is paused.
     * @param burst How many may start at once under a `rate`, after a quiet time. Default: 1.
     */
    public suspend fun limitTenant(
        tenant: String,
        running: Long? = null,
        waiting: Long? = null,
        rate: Int? = null,
        period: Duration? = null,
        share: Int? = null,
        paused: Boolean = false,
        burst: Int? = null,
    ) {
        val options = listOf<Any?>(
            running,
            waiting,
            rate,
            period,
            share,
            paused,
            burst,
        )
        handle.call("pool.limit_tenant", tenant, options)
    }

    /**
     * Limits the tasks of a kind, as `limitTenant` does.
     *
     * @param running How many may run at the same time. Default: no limit.
     * @param waiting How many may wait; further tasks are refused. Default: no limit.
     * @param rate How many may start in each `period`. Starts are evenly spaced, unless `burst` allows
     * more. Default: no limit.
     * @param period The period of `rate`. Default: 1 s.
     * @param share The share of a tenant, relative to the other tenants. Default: 1.
     * @param paused It is paused.
     * @param burst How many may start at once under a `rate`, after a quiet time. Default: 1.
     */
    public suspend fun limitKind(
        kind: String,
        running: Long? = null,
        waiting: Long? = null,
        rate: Int? = null,
        period: Duration? = null,
        share: Int? = null,
        paused: Boolean = false,
        burst: Int? = null,
    ) {
        val options = listOf<Any?>(
            running,
            waiting,
            rate,
            period,
            share,
            paused,
            burst,
        )
        handle.call("pool.limit_kind", kind, options)
    }

    /**
     * Limits the tasks of a key, of all tenants together, as `limitTenant` does. It applies to tasks that
     * are added while the key has a limit. Without options it removes the limit.
     *
     * @param running How many may run at the same time. Default: no limit.
     * @param waiting How many may wait; further tasks are refused. Default: no limit.
     * @param rate How many may start in each `period`. Starts are evenly spaced, unless `burst` allows
     * more. Default: no limit.
     * @param period The period of `rate`. Default: 1 s.
     * @param share The share of a tenant, relative to the other tenants. Default: 1.
     * @param paused It is paused.
     * @param burst How many may start at once under a `rate`, after a quiet time. Default: 1.
     */
    public suspend fun limitKey(
        key: String,
        running: Long? = null,
        waiting: Long? = null,
        rate: Int? = null,
        period: Duration? = null,
        share: Int? = null,
        paused: Boolean = false,
        burst: Int? = null,
    ) {
        val options = listOf<Any?>(
            running,
            waiting,
            rate,
            period,
            share,
            paused,
            burst,
        )
        handle.call("pool.limit_key", key, options)
    }

    /**
     * Limits the tasks of one tenant's key, as `limitKey` does and in the place of that limit.
     *
     * Errors: [PonosException.Conflict] while programs of 0.2.0 use the pool.
     *
     * @param running How many may run at the same time. Default: no limit.
     * @param waiting How many may wait; further tasks are refused. Default: no limit.
     * @param rate How many may start in each `period`. Starts are evenly spaced, unless `burst` allows
     * more. Default: no limit.
     * @param period The period of `rate`. Default: 1 s.
     * @param share The share of a tenant, relative to the other tenants. Default: 1.
     * @param paused It is paused.
     * @param burst How many may start at once under a `rate`, after a quiet time. Default: 1.
     */
    public suspend fun limitTenantKey(
        tenant: String,
        key: String,
        running: Long? = null,
        waiting: Long? = null,
        rate: Int? = null,
        period: Duration? = null,
        share: Int? = null,
        paused: Boolean = false,
        burst: Int? = null,
    ) {
        val options = listOf<Any?>(
            running,
            waiting,
            rate,
            period,
            share,
            paused,
            burst,
        )
        handle.call("pool.limit_tenant_key", tenant, key, options)
    }

    /**
     * Limits how many tasks and residents may wait in the whole pool. It counts those that are added while
     * the pool has a limit. Without options it removes the limit.
     *
     * Consistency: when this returns, it holds for all programs; only schedules and retries may exceed it.
     *
     * Cost: one round trip.
     *
     * @param waiting How many may wait; further tasks are refused. Default: no limit.
     */
    public suspend fun limitQueue(
        waiting: Long? = null,
    ) {
        val options = listOf<Any?>(
            waiting,
        )
        handle.call("pool.limit_queue", options)
    }

    /**
     * Resumes the tasks in a state (`dead`, `parked` or `retrying`), at most `max`, and returns how many.
     *
     * Errors: [PonosException.Invalid] for another state.
     *
     * Consistency: not atomic; a task is skipped if it has changed meanwhile, or if its unique name is
     * taken.
     *
     * Cost: that of `tasks`, and one round trip for each.
     */
    public suspend fun resumeAll(
        state: TaskState,
        max: Int,
    ): Int {
        val answer = handle.call("pool.resume_all", state, max)
        return answer.asCount()
    }

    /**
     * Assigns a tenant to a group of workers: from now on, only workers of this group run its tasks and
     * residents. The group "default" serves all tenants that were never assigned.
     *
     * Those that wait follow it, and those that run do so when they next start. If the group has no
     * workers, tasks wait for one: `counts` returns how many, and `workers` which groups have workers.
     *
     * Consistency: when this returns, no program adds a task of the tenant to another group.
     *
     * Cost: one round trip.
     */
    public suspend fun assignTenant(
        tenant: String,
        group: String,
    ) {
        handle.call("pool.assign_tenant", tenant, group)
    }

    /**
     * Closes all workers of the pool, in all programs, and waits until they have ended. Tasks that wait
     * are kept, and run when there are workers again.
     */
    public suspend fun shutdown() {
        handle.call("pool.shutdown")
    }

    /**
     * Returns the statement that adds a task in a Postgres transaction of your own. The task exists when
     * that commits, and not at all if it rolls back.
     *
     * Nobody can be told of a refusal then. So limits on waiting tasks do not apply, and the task becomes
     * a dead letter if its `unique` name is taken or a task in `after` is unknown.
     *
     * Errors: [PonosException.Invalid] as for `enqueue`, and on other engines; [PonosException.Closed].
     *
     * Cost: none; the statement inserts one row.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    public fun enqueueStatement(
        kind: String,
        payload: T,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): Statement {
        val options = listOf<Any?>(
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers.lower(),
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        )
        val answer = handle.now("pool.enqueue_statement", kind, codec.write(payload), options)
        return answer.asStatement()
    }

    /**
     * As `enqueue` for a kind with types, in the Postgres transaction of a connection: the task exists when that commits.
     * See [enqueueStatement] for what differs. The thread blocks for one round trip, and an error of the driver is thrown as it is.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    public fun <P : Any, R : Any> enqueueIn(
        connection: java.sql.Connection,
        kind: TaskKind<P, R>,
        payload: P,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): Task<R> {
        val statement = withCodec(kind.payload).enqueueStatement(
            kind.name,
            payload,
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers,
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        )
        val task = task(statement.taskId).withCodec(kind.result)
        connection.submit(statement)
        return task
    }

    /**
     * Returns the task with this id, which any program may have added.
     *
     * Errors: [PonosException.Invalid] if this is not the id of a task.
     *
     * Cost: none; the first call on the task shows whether it exists.
     */
    public fun task(
        id: String,
    ): Task<T> {
        val answer = handle.now("pool.task", id)
        return Task(answer.asHandle(), codec)
    }

    /**
     * Returns the resident of a key, whether it runs or waits for a worker.
     *
     * Errors: [PonosException.NotFound] if there is none; [PonosException.Closed],
     * [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: one round trip.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun resident(
        key: String,
        tenant: String? = null,
    ): Task<T> {
        val options = listOf<Any?>(
            tenant,
        )
        val answer = handle.call("pool.resident", key, options)
        return Task(answer.asHandle(), codec)
    }

    /**
     * Returns the tasks in a state, at most `max`; for example the dead letters (`dead`).
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Consistency: each task as it was at some moment of the search.
     *
     * Cost: a few round trips for some hundreds, however many other tasks there are.
     */
    public suspend fun tasks(
        state: TaskState,
        max: Int,
    ): List<TaskInfo> {
        val answer = handle.call("pool.tasks", state, max)
        return answer.asListOf { it.asTaskInfo() }
    }

    /**
     * Returns the state of a schedule.
     *
     * Errors: [PonosException.NotFound] if there is none; [PonosException.Closed],
     * [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: one round trip.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun scheduleInfo(
        name: String,
        tenant: String? = null,
    ): ScheduleInfo {
        val options = listOf<Any?>(
            tenant,
        )
        val answer = handle.call("pool.schedule_info", name, options)
        return answer.asScheduleInfo()
    }

    /**
     * Returns the schedules of all tenants, sorted by name.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Consistency: each as it was at some moment of the search.
     *
     * Cost: two round trips for some hundreds.
     */
    public suspend fun schedules(): List<ScheduleInfo> {
        val answer = handle.call("pool.schedules")
        return answer.asListOf { it.asScheduleInfo() }
    }

    /**
     * Returns the number of tasks of each tenant, and that of each kind. So each task is counted twice.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: one round trip.
     */
    public suspend fun counts(): List<TaskCount> {
        val answer = handle.call("pool.counts")
        return answer.asListOf { it.asTaskCount() }
    }

    /**
     * Returns how many tasks are due and have not started, and how long the oldest has waited: for each
     * tenant, kind and priority, sorted by these.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Consistency: each task as it was at some moment of the search.
     *
     * Cost: it reads all waiting tasks without their payloads, some hundreds at a time; `counts` takes one
     * round trip.
     */
    public suspend fun backlog(): List<Backlog> {
        val answer = handle.call("pool.backlog")
        return answer.asListOf { it.asBacklog() }
    }

    /**
     * Returns the workers of the pool in all programs. One that died is listed until its lease ends.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: three round trips.
     */
    public suspend fun workers(): List<WorkerInfo> {
        val answer = handle.call("pool.workers")
        return answer.asListOf { it.asWorkerInfo() }
    }

    /**
     * Starts a worker: it runs tasks with these handlers, one for each kind, until it is closed. What a
     * handler returns is the result of the task; if it fails, the task is retried. Any number of programs
     * can do this, also with handlers for other kinds. A task without a key starts on any worker that has
     * room.
     *
     * Errors: [PonosException.Invalid] without handlers; [PonosException.Closed],
     * [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Consistency: at least once: the tasks of a killed program run elsewhere after the lease.
     *
     * Cost: some round trips to join; an idle worker sends about one command a second. It holds only the
     * tasks that it runs.
     *
     * @param concurrency How many tasks it runs at the same time. Default: 64.
     * @param grace How long running handlers may continue when the worker closes, or a resident has to
     * move or stop, before they are cancelled. Default: 30 s.
     * @param weight Its share of the keys, and of the tasks while several workers have room. Default: 1.
     * @param group The group of workers that it belongs to. It runs only tasks of the tenants that this
     * group serves: see `assignTenant`. Default: "default".
     * @param versions The versions of payloads that it runs, for each kind one or a range: "send=2",
     * "resize=0-3". Other versions wait for another worker. Default: all.
     * @param keepDone How many tasks that are done or cancelled are kept, with their results: the newest
     * ones of each of its kinds and each tenant, this number times the pool's `slots`. Default: 100.
     * @param keepDoneFor How long it keeps tasks that are done or cancelled. Default: one day.
     * @param keepDead How many dead letters are kept of each kind and tenant: the newest ones, this number
     * times `slots`. Default: 1,000.
     * @param keepDeadFor How long it keeps dead letters. Default: 14 days.
     * @param maxBlocked How long a handler may block the thread that calls all handlers, before other
     * workers take over. This worker joins again when it is free. Default: 10 min.
     * @param defaults Defaults for the tasks of some kinds, by kind, such as `retries`, `timeLimit`,
     * `compensates` and `onDead`. They apply whichever program adds a task, unless it gives its own.
     * @param keepIdsFor How long after its end a task with a `taskId` is kept however many others end, so
     * that the id protects against repeats. A shorter `keepDoneFor` or `keepDeadFor` comes first. Default:
     * 10 min.
     * @param keepRecordBytes How many bytes the whole pool keeps of the inputs and checkpoints of finished
     * tasks; the oldest records go first. Default: what is stored. That is 64 MiB for a new pool, and 0
     * for one from before release 0.4.0.
     * @param context Added to the context of each handler. Default: threads of `Dispatchers.IO`, as many as are needed.
     */
    public suspend fun work(
        concurrency: Int? = null,
        grace: Duration? = null,
        weight: Int? = null,
        group: String? = null,
        versions: List<String> = emptyList(),
        keepDone: Int? = null,
        keepDoneFor: Duration? = null,
        keepDead: Int? = null,
        keepDeadFor: Duration? = null,
        maxBlocked: Duration? = null,
        defaults: Map<String, KindOptions> = emptyMap(),
        keepIdsFor: Duration? = null,
        context: CoroutineContext = EmptyCoroutineContext,
        keepRecordBytes: Long? = null,
        handlers: Handlers<PonosJob<T>, T>.() -> Unit,
    ): Worker {
        val table = Handlers(codec) { PonosJob(it, codec) }.apply(handlers)
        val options = listOf<Any?>(
            concurrency,
            grace,
            weight,
            group,
            versions,
            keepDone,
            keepDoneFor,
            keepDead,
            keepDeadFor,
            maxBlocked,
            defaults.mapValues { it.value.lower() },
            keepIdsFor,
            keepRecordBytes,
        )
        val worker = handle.call("pool.work", table.names, options).asHandle()
        runTasks(worker, context, table)
        return Worker(worker)
    }

    /** The same, for a call that gives its handler by position. */
    public suspend fun work(
        concurrency: Int?,
        grace: Duration?,
        weight: Int?,
        group: String?,
        versions: List<String>,
        keepDone: Int?,
        keepDoneFor: Duration?,
        keepDead: Int?,
        keepDeadFor: Duration?,
        maxBlocked: Duration?,
        defaults: Map<String, KindOptions>,
        keepIdsFor: Duration?,
        context: CoroutineContext,
        handlers: Handlers<PonosJob<T>, T>.() -> Unit,
    ): Worker = work(concurrency, grace, weight, group, versions, keepDone, keepDoneFor, keepDead, keepDeadFor, maxBlocked, defaults, keepIdsFor, context, null, handlers)

    /**
     * Ends this handle, and closes its workers. Other handles of the pool go on, and tasks that wait are
     * kept.
     */
    public suspend fun release() {
        closing(handle) { handle.call("pool.release") }
    }

    /**
     * Ends all handles of the pool in this client, each as `release` does. It warns if that ends a worker
     * of another handle. A second call does nothing.
     */
    public suspend fun close() {
        closing(handle) { handle.call("pool.close") }
    }

    /**
     * Makes the checks of `enqueue` that need no round trip. Returns the id that a task with a `taskId`
     * gets.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    internal fun checkEnqueue(
        kind: String,
        payload: T,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): String {
        val options = listOf<Any?>(
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers.lower(),
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        )
        val answer = handle.now("pool.check_enqueue", kind, codec.write(payload), options)
        return answer.asText()
    }

    /**
     * Returns the settings of the pool, for each kind how many tasks are in each state, and why tasks
     * wait.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: about ten round trips, and one for each long queue. Tasks that run, or wait for their key or
     * for other tasks, are read one by one: up to 20,000 of each sort.
     */
    public suspend fun info(): PoolInfo {
        val answer = handle.call("pool.info")
        return answer.asPoolInfo()
    }

    /**
     * Returns a page of the tasks that match a filter. They come state by state; those that have ended
     * come newest first.
     *
     * Errors: [PonosException.Invalid] for a wrong cursor; [PonosException.Closed],
     * [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Consistency: a task that changes its state meanwhile may come twice or not at all.
     *
     * Cost: two to four round trips for each 250 tasks that it looks at. A state, a full id, and the time
     * of an end narrow the search without a scan.
     *
     * @param state Their state.
     * @param kind Their kind.
     * @param tenant Their tenant.
     * @param key Their key.
     * @param taskId The id of a task, or the own id that it was enqueued with.
     * @param error A part of a line of their last error, in upper or lower case. The frames of a stack are
     * not searched.
     * @param payload A part of their payload as it is stored. A task that is done has none.
     * @param worker The id of the worker that runs them, or has done them.
     * @param since The earliest time at which they have ended or were parked, or else were enqueued.
     * @param until The latest such time.
     * @param cursor Where an earlier call with the same filter has stopped.
     * @param scan After about how many tasks the call returns with a cursor, also if none has matched. So
     * a caller can show progress and stop. Default: no limit.
     * @param max How many tasks a page has at most. Default: 100.
     * @param errorPattern The pattern of their last error, as `errorGroups` gives it.
     */
    public suspend fun find(
        state: TaskState? = null,
        kind: String? = null,
        tenant: String? = null,
        key: String? = null,
        taskId: String? = null,
        error: String? = null,
        payload: String? = null,
        worker: String? = null,
        since: Instant? = null,
        until: Instant? = null,
        cursor: String? = null,
        scan: Int? = null,
        max: Int? = null,
        errorPattern: String? = null,
    ): TaskPage {
        val options = listOf<Any?>(
            state,
            kind,
            tenant,
            key,
            taskId,
            error,
            payload,
            worker,
            since,
            until,
            cursor,
            scan,
            max,
            errorPattern,
        )
        val answer = handle.call("pool.find", options)
        return answer.asTaskPage()
    }

    /**
     * Groups tasks by their kind, their state and the cause of their error. They are dead, parked or
     * retrying, or have a step that fails. The largest group is first.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: it reads all these tasks with their errors: four round trips for each 250.
     *
     * @param state Their state. Default: "dead", "parked" and "retrying".
     * @param kind Their kind.
     * @param tenant Their tenant.
     */
    public suspend fun errorGroups(
        state: TaskState? = null,
        kind: String? = null,
        tenant: String? = null,
    ): List<ErrorGroup> {
        val options = listOf<Any?>(
            state,
            kind,
            tenant,
        )
        val answer = handle.call("pool.error_groups", options)
        return answer.asListOf { it.asErrorGroup() }
    }

    /**
     * Returns the numbers of the pool over the last day, oldest first: one sample a minute for the last
     * hour, and four an hour before that. Its workers store them, so there are none of a time without
     * workers, or in which nothing changed.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: one round trip.
     */
    public suspend fun history(): List<PoolSample> {
        val answer = handle.call("pool.history")
        return answer.asListOf { it.asPoolSample() }
    }

    /**
     * Returns the next page of the pool's feed: the tasks that became done, dead, parked or cancelled, in
     * the order of time.
     *
     * Errors: as `find`.
     *
     * Consistency: a cursor stays valid across restarts. A task is left out if it was resumed, or is no
     * longer kept.
     *
     * Cost: seven round trips for up to 250 tasks; while it waits, it polls up to four times a second.
     *
     * @param cursor The cursor of the page before. Default: the feed begins now.
     * @param wait How long to wait if no task has ended. Default: not at all.
     */
    public suspend fun events(
        cursor: String? = null,
        wait: Duration? = null,
    ): TaskPage {
        val options = listOf<Any?>(
            cursor,
            wait,
        )
        val answer = handle.call("pool.events", options)
        return answer.asTaskPage()
    }

    /**
     * Says what keeps the tasks of a key waiting: why the task that holds the key has not ended, or its
     * resident.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: about ten round trips; if no task of this tenant holds the key, a scan of the tasks that have
     * not ended.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun whyKey(
        key: String,
        tenant: String? = null,
    ): Why {
        val options = listOf<Any?>(
            tenant,
        )
        val answer = handle.call("pool.why_key", key, options)
        return answer.asWhy()
    }

    /**
     * Returns all limits and pauses that are set.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: three round trips for some hundreds.
     */
    public suspend fun limits(): List<LimitInfo> {
        val answer = handle.call("pool.limits")
        return answer.asListOf { it.asLimitInfo() }
    }

    /**
     * Returns the last five runs of a schedule that have ended or are parked, oldest first. One that was
     * no longer kept at the next tick is left out.
     *
     * Errors*, *cost: as `scheduleInfo`.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun scheduleRuns(
        name: String,
        tenant: String? = null,
    ): List<ScheduleRun> {
        val options = listOf<Any?>(
            tenant,
        )
        val answer = handle.call("pool.schedule_runs", name, options)
        return answer.asListOf { it.asScheduleRun() }
    }

    /**
     * Returns the payload of a schedule's tasks.
     *
     * Errors: [PonosException.NotFound] if there is no such schedule; [PonosException.Closed],
     * [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: one round trip.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun schedulePayload(
        name: String,
        tenant: String? = null,
    ): T {
        val options = listOf<Any?>(
            tenant,
        )
        val answer = handle.call("pool.schedule_payload", name, options)
        return answer.asValue(codec)
    }

    /**
     * Retries the dead and parked tasks that match, oldest first, or with that state the cancelled ones.
     * With the state "retrying" or "delayed", it runs those now.
     *
     * Consistency: not atomic. Tasks that are enqueued or fail again meanwhile are left alone.
     *
     * Cost: that of `find`, and a round trip for about 20 changes.
     *
     * @param state Their state.
     * @param kind Their kind.
     * @param tenant Their tenant.
     * @param key Their key.
     * @param taskId The id of a task, or the own id that it was enqueued with.
     * @param error A part of a line of their last error, in upper or lower case. The frames of a stack are
     * not searched.
     * @param payload A part of their payload as it is stored. A task that is done has none.
     * @param worker The id of the worker that runs them, or has done them.
     * @param since The earliest time at which they have ended or were parked, or else were enqueued.
     * @param until The latest such time.
     * @param cursor Where an earlier call with the same filter has stopped.
     * @param scan After about how many tasks the call returns with a cursor, also if none has matched. So
     * a caller can show progress and stop. Default: no limit.
     * @param dryRun The tasks are only counted.
     * @param all The filter may be empty. So a value that is missing by mistake does not change the whole
     * pool.
     * @param errorPattern The pattern of their last error, as `errorGroups` gives it.
     * @param atMost If more tasks match or would be cancelled with them, the call fails with
     * [PonosException.Limited] and changes nothing. So a value that is missing by mistake does little
     * harm. Default: no limit.
     */
    public suspend fun resumeWhere(
        state: TaskState? = null,
        kind: String? = null,
        tenant: String? = null,
        key: String? = null,
        taskId: String? = null,
        error: String? = null,
        payload: String? = null,
        worker: String? = null,
        since: Instant? = null,
        until: Instant? = null,
        cursor: String? = null,
        scan: Int? = null,
        dryRun: Boolean = false,
        all: Boolean = false,
        errorPattern: String? = null,
        atMost: Int? = null,
    ): BulkResult {
        val options = listOf<Any?>(
            state,
            kind,
            tenant,
            key,
            taskId,
            error,
            payload,
            worker,
            since,
            until,
            cursor,
            scan,
            dryRun,
            all,
            errorPattern,
            atMost,
        )
        val answer = handle.call("pool.resume_where", options)
        return answer.asBulkResult()
    }

    /**
     * Cancels the tasks that match and have not ended.
     *
     * Consistency: as `resumeWhere`.
     *
     * @param state Their state.
     * @param kind Their kind.
     * @param tenant Their tenant.
     * @param key Their key.
     * @param taskId The id of a task, or the own id that it was enqueued with.
     * @param error A part of a line of their last error, in upper or lower case. The frames of a stack are
     * not searched.
     * @param payload A part of their payload as it is stored. A task that is done has none.
     * @param worker The id of the worker that runs them, or has done them.
     * @param since The earliest time at which they have ended or were parked, or else were enqueued.
     * @param until The latest such time.
     * @param cursor Where an earlier call with the same filter has stopped.
     * @param scan After about how many tasks the call returns with a cursor, also if none has matched. So
     * a caller can show progress and stop. Default: no limit.
     * @param dryRun The tasks are only counted.
     * @param all The filter may be empty. So a value that is missing by mistake does not change the whole
     * pool.
     * @param errorPattern The pattern of their last error, as `errorGroups` gives it.
     * @param atMost If more tasks match or would be cancelled with them, the call fails with
     * [PonosException.Limited] and changes nothing. So a value that is missing by mistake does little
     * harm. Default: no limit.
     */
    public suspend fun cancelWhere(
        state: TaskState? = null,
        kind: String? = null,
        tenant: String? = null,
        key: String? = null,
        taskId: String? = null,
        error: String? = null,
        payload: String? = null,
        worker: String? = null,
        since: Instant? = null,
        until: Instant? = null,
        cursor: String? = null,
        scan: Int? = null,
        dryRun: Boolean = false,
        all: Boolean = false,
        errorPattern: String? = null,
        atMost: Int? = null,
    ): BulkResult {
        val options = listOf<Any?>(
            state,
            kind,
            tenant,
            key,
            taskId,
            error,
            payload,
            worker,
            since,
            until,
            cursor,
            scan,
            dryRun,
            all,
            errorPattern,
            atMost,
        )
        val answer = handle.call("pool.cancel_where", options)
        return answer.asBulkResult()
    }

    /**
     * Deletes the tasks that match. The filter needs an id, or a state other than "running".
     *
     * Consistency: as `resumeWhere`.
     *
     * @param state Their state.
     * @param kind Their kind.
     * @param tenant Their tenant.
     * @param key Their key.
     * @param taskId The id of a task, or the own id that it was enqueued with.
     * @param error A part of a line of their last error, in upper or lower case. The frames of a stack are
     * not searched.
     * @param payload A part of their payload as it is stored. A task that is done has none.
     * @param worker The id of the worker that runs them, or has done them.
     * @param since The earliest time at which they have ended or were parked, or else were enqueued.
     * @param until The latest such time.
     * @param cursor Where an earlier call with the same filter has stopped.
     * @param scan After about how many tasks the call returns with a cursor, also if none has matched. So
     * a caller can show progress and stop. Default: no limit.
     * @param dryRun The tasks are only counted.
     * @param all The filter may be empty. So a value that is missing by mistake does not change the whole
     * pool.
     * @param errorPattern The pattern of their last error, as `errorGroups` gives it.
     * @param atMost If more tasks match or would be cancelled with them, the call fails with
     * [PonosException.Limited] and changes nothing. So a value that is missing by mistake does little
     * harm. Default: no limit.
     */
    public suspend fun deleteWhere(
        state: TaskState? = null,
        kind: String? = null,
        tenant: String? = null,
        key: String? = null,
        taskId: String? = null,
        error: String? = null,
        payload: String? = null,
        worker: String? = null,
        since: Instant? = null,
        until: Instant? = null,
        cursor: String? = null,
        scan: Int? = null,
        dryRun: Boolean = false,
        all: Boolean = false,
        errorPattern: String? = null,
        atMost: Int? = null,
    ): BulkResult {
        val options = listOf<Any?>(
            state,
            kind,
            tenant,
            key,
            taskId,
            error,
            payload,
            worker,
            since,
            until,
            cursor,
            scan,
            dryRun,
            all,
            errorPattern,
            atMost,
        )
        val answer = handle.call("pool.delete_where", options)
        return answer.asBulkResult()
    }

    /**
     * Pauses the pool, a kind or a tenant. Its limits stay as they are, and setting them does not end the
     * pause.
     *
     * Consistency: when this returns, no worker claims such a task; running tasks continue.
     *
     * Cost: one round trip.
     *
     * @param kind The kind.
     * @param tenant The tenant.
     */
    public suspend fun pause(
        kind: String? = null,
        tenant: String? = null,
    ) {
        val options = listOf<Any?>(
            kind,
            tenant,
        )
        handle.call("pool.pause", options)
    }

    /**
     * Ends a pause, also one that was set with a limit. The other limits stay, and so do pauses of other
     * kinds and tenants.
     *
     * @param kind The kind.
     * @param tenant The tenant.
     */
    public suspend fun resume(
        kind: String? = null,
        tenant: String? = null,
    ) {
        val options = listOf<Any?>(
            kind,
            tenant,
        )
        handle.call("pool.resume", options)
    }

    /**
     * Pauses a schedule, also if a program declares it again. Runs in between are not made up for.
     *
     * Errors: [PonosException.NotFound] if there is none.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun pauseSchedule(
        name: String,
        tenant: String? = null,
    ) {
        val options = listOf<Any?>(
            tenant,
        )
        handle.call("pool.pause_schedule", name, options)
    }

    /**
     * Ends the pause of a schedule, also one that it was declared with.
     *
     * Errors: [PonosException.NotFound] if there is none.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun resumeSchedule(
        name: String,
        tenant: String? = null,
    ) {
        val options = listOf<Any?>(
            tenant,
        )
        handle.call("pool.resume_schedule", name, options)
    }

    /**
     * Adds a task of a schedule now, also if the schedule is paused. Its next run stays as it is.
     *
     * Errors: [PonosException.NotFound] if there is none.
     *
     * @param tenant The tenant that it belongs to. Each tenant has its own keys and names. Default: the
     * one without a tenant, or else that of the only tenant that has this key or name.
     */
    public suspend fun trigger(
        name: String,
        tenant: String? = null,
    ): Task<T> {
        val options = listOf<Any?>(
            tenant,
        )
        val answer = handle.call("pool.trigger", name, options)
        return Task(answer.asHandle(), codec)
    }

    /**
     * Closes the worker with this id, in any program: it takes nothing new, and its handlers have their
     * grace. This does not wait.
     *
     * Errors: [PonosException.NotFound] if there is no such worker.
     */
    public suspend fun drain(
        worker: String,
    ) {
        handle.call("pool.drain", worker)
    }

    /**
     * Sets a budget, such as the tokens of a provider, which handlers `spend` over all workers. All units
     * of a period may be spent at once.
     *
     * Errors: [PonosException.Invalid], [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Consistency: when this returns, no spend exceeds it. What was spent still counts, and the same
     * budget again changes nothing.
     *
     * Cost: one round trip; a few more if it changes.
     *
     * @param rate The units in any `period`, for all tenants together. Default: no limit.
     * @param tenantRate The units in any `period`, for each tenant. Default: no limit.
     * @param period The period of both rates. A rate needs one.
     */
    public suspend fun limitBudget(
        name: String,
        rate: Long? = null,
        tenantRate: Long? = null,
        period: Duration? = null,
    ) {
        val options = listOf<Any?>(
            rate,
            tenantRate,
            period,
        )
        handle.call("pool.limit_budget", name, options)
    }

    /**
     * Returns the budgets that are set, sorted by name.
     *
     * Errors: [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: two round trips.
     */
    public suspend fun budgets(): List<BudgetInfo> {
        val answer = handle.call("pool.budgets")
        return answer.asListOf { it.asBudgetInfo() }
    }

    /**
     * Sends a message to the mailbox `name` of the task with this `taskId`, and adds that task in the same
     * step if it does not exist. One that is done or cancelled is replaced.
     *
     * Errors: [PonosException.Invalid] without a `taskId`, or with `unique` or `after`;
     * [PonosException.Conflict] if the task is a dead letter; those of `enqueue`.
     *
     * Consistency: a task that ends without this message begins again with it.
     *
     * Cost: one round trip; four to replace a task.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    public suspend fun enqueueAndNotify(
        kind: String,
        payload: T,
        name: String,
        message: T,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): Task<T> {
        val options = listOf<Any?>(
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers.lower(),
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        )
        val answer = handle.call("pool.enqueue_and_notify", kind, codec.write(payload), name, codec.write(message), options)
        return Task(answer.asHandle(), codec)
    }

    /**
     * As `enqueueAndNotify` with a name, for a kind and a message that have types of their own. The message is JSON.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    public suspend inline fun <P : Any, R : Any, reified M : Any> enqueueAndNotify(
        kind: TaskKind<P, R>,
        payload: P,
        name: String,
        message: M,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): Task<R> =
        addWithMessage(kind, payload, message, kotlin.reflect.typeOf<M>()) { pool, payloadBytes, messageBytes ->
            pool.enqueueAndNotify(
                kind.name,
                payloadBytes,
                name,
                messageBytes,
                taskId,
                key,
                atOnce,
                tenant,
                priority,
                delay,
                notBefore,
                expires,
                timeLimit,
                retries,
                retryAfter,
                unique,
                uniqueUntilStart,
                uniqueFor,
                debounce,
                debounceMax,
                park,
                version,
                waitForRoom,
                after,
                moves,
                anyWorker,
                headers,
                keepResult,
                retryAfterMax,
                detached,
                reuseId,
            )
        }

    /**
     * Replays each unfinished workflow that has run before, and returns those that diverge; their `error`
     * says how. Open the client with "memory://?replay=check", import an export of real tasks, and start a
     * worker with the new code. No step runs there. It first removes the pauses and limits of that copy.
     * Tasks without a worker are left out, with a warning.
     *
     * Errors: [PonosException.Invalid] on any other URL, and without a worker; [PonosException.Timeout] if
     * a task does not start; [PonosException.Closed].
     *
     * Cost: one run of each task, and three seconds more if it diverges.
     */
    public suspend fun checkReplays(): List<TaskInfo> {
        val answer = handle.call("pool.check_replays")
        return answer.asListOf { it.asTaskInfo() }
    }

    /** The same object, with values of another type. Both codecs must have the same name. */
    public fun <V : Any> withCodec(codec: Codec<V>): Pool<V> = Pool(handle, codec.inPlaceOf(this.codec))

    /** Runs [block], and then [release], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (Pool<T>) -> R): R = endAfter({ release() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "Pool" else "Pool(${handle.name})"
}

/**
 * A task of a pool.
 *
 * Errors: [PonosException.NotFound] if it has ended long ago; [PonosException.Closed],
 * [PonosException.Timeout], [PonosException.Unavailable].
 *
 * Cost: one round trip.
 *
 * Errors: [PonosException.NotFound] if it has ended long ago; [PonosException.Closed],
 * [PonosException.Timeout], [PonosException.Unavailable].
 */
public class Task<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) {
    /** Returns its id, the same in all programs. */
    public val id: String
        get() = handle.now("task.id").asText()

    /**
     * Returns whether the call that returned this object has added the task. It has not if a task with
     * that `taskId` was there, or has got the payload by `debounce`. If two calls race and one loses its
     * connection, both may say so.
     */
    public val isNew: Boolean
        get() = handle.now("task.is_new").asBoolean()

    /**
     * Returns its state.
     *
     * Cost: one round trip; up to four if it waits, has failed or has reported progress.
     */
    public suspend fun info(): TaskInfo {
        val answer = handle.call("task.info")
        return answer.asTaskInfo()
    }

    /**
     * Waits until its handler has reported a progress other than the one that was seen, and returns it;
     * empty text if the task has ended without one.
     *
     * Consistency: the latest report; earlier ones may be skipped.
     *
     * Cost: as `result`, and a round trip for each report.
     */
    public suspend fun nextProgress(
        seen: String,
    ): String {
        val answer = handle.call("task.next_progress", seen)
        return answer.asText()
    }

    /**
     * Waits until a resident has started well, at most for this time: its handler waits for a message, has
     * called `reportReady`, or has ended without a failure.
     *
     * Errors: [PonosException.Conflict], with the error of the handler, if that has failed before. The
     * resident is retried all the same, until it is stopped. [PonosException.Conflict] also if it was
     * cancelled or is a dead letter; [PonosException.Timeout] if it is not ready yet;
     * [PonosException.Invalid] for a task that is no resident.
     *
     * Consistency: it stays ready when it moves or is retried.
     *
     * Cost: it polls, at first after 2 ms and at last four times a second.
     */
    public suspend fun waitReady(
        within: Duration,
    ) {
        handle.call("task.wait_ready", within)
    }

    /**
     * Returns its payload, for example to export or correct a dead letter.
     *
     * Errors: [PonosException.NotFound] if it is done, and its record is not kept: see `keepRecordBytes`.
     */
    public suspend fun payload(): T {
        val answer = handle.call("task.payload")
        return answer.asValue(codec)
    }

    /**
     * Waits until it has ended, and returns what its handler returned.
     *
     * Errors: [PonosException.Conflict] if it is a dead letter or was cancelled, with the reason;
     * [PonosException.Timeout] if the time to wait is over: the task goes on.
     *
     * Cost: a round trip, another when it has ended, and some while it runs, in case a message was lost:
     * about 60 in the first hour.
     *
     * @param timeout How long the call waits at most. The task goes on after that. Default: no limit.
     */
    public suspend fun result(
        timeout: Duration? = null,
    ): T? {
        adopt()
        val options = listOf<Any?>(
            timeout,
        )
        val answer = handle.call("task.result", options)
        return answer?.asValue(codec)
    }

    /**
     * Cancels it. If it waits, it does not start; if it runs, its handler is cancelled, and it is not
     * retried. If the last worker of the pool has died with it, this waits for a lease to be sure of that.
     */
    public suspend fun cancel() {
        handle.call("task.cancel")
    }

    /**
     * Retries a dead letter, or a parked or cancelled task, with all its retries. With a failing step, or
     * to forget checkpoints, it may also be "waiting".
     *
     * Only what has failed runs again, down through its children. Then parents that have failed with it go
     * on too. An error stays if the handler has begun other steps after it. A cancelled task whose record
     * is not kept begins anew.
     *
     * Errors: [PonosException.Conflict] in another state, after a compensation, and for a cancelled task
     * that is a resident or followed others; [PonosException.Invalid] for the name of a checkpoint that it
     * does not have.
     *
     * @param forget It forgets these.
     * @param forgetFrom It forgets this one, and all that were stored after it.
     * @param forgetAll It forgets all.
     * @param keep It forgets all but these.
     * @param forgetErrors It and its children forget all stored errors, also those after which other steps
     * have run.
     * @param acceptDivergence A diverged task goes on with the code that it has now. Steps that it has no
     * checkpoint for run, even if they ran under another name.
     */
    public suspend fun resume(
        forget: List<String> = emptyList(),
        forgetFrom: String? = null,
        forgetAll: Boolean = false,
        keep: List<String> = emptyList(),
        forgetErrors: Boolean = false,
        acceptDivergence: Boolean = false,
    ) {
        val options = listOf<Any?>(
            forget,
            forgetFrom,
            forgetAll,
            keep,
            forgetErrors,
            acceptDivergence,
        )
        handle.call("task.resume", options)
    }

    /**
     * Starts it again as `resume` does, with another payload. If the options do not say which checkpoints
     * it keeps, a warning names them.
     *
     * @param forget It forgets these.
     * @param forgetFrom It forgets this one, and all that were stored after it.
     * @param forgetAll It forgets all.
     * @param keep It forgets all but these.
     * @param forgetErrors It and its children forget all stored errors, also those after which other steps
     * have run.
     * @param acceptDivergence A diverged task goes on with the code that it has now. Steps that it has no
     * checkpoint for run, even if they ran under another name.
     */
    public suspend fun resumeWith(
        payload: T,
        forget: List<String> = emptyList(),
        forgetFrom: String? = null,
        forgetAll: Boolean = false,
        keep: List<String> = emptyList(),
        forgetErrors: Boolean = false,
        acceptDivergence: Boolean = false,
    ) {
        val options = listOf<Any?>(
            forget,
            forgetFrom,
            forgetAll,
            keep,
            forgetErrors,
            acceptDivergence,
        )
        handle.call("task.resume_with", codec.write(payload), options)
    }

    /**
     * Says why the task has not ended, and what would end the wait. If there are several causes, it names
     * the first to remove.
     *
     * Errors: [PonosException.NotFound] if it has ended long ago; [PonosException.Closed],
     * [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: about ten round trips.
     */
    public suspend fun why(): Why {
        val answer = handle.call("task.why")
        return answer.asWhy()
    }

    /**
     * Returns the headers that it was added with, such as the context of its trace.
     *
     * Errors: [PonosException.NotFound] if it is done, or has ended long ago; [PonosException.Closed],
     * [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: one round trip.
     */
    public suspend fun headers(): Headers {
        val answer = handle.call("task.headers")
        return answer.asHeaders()
    }

    /**
     * Returns its attempts, oldest first: the last 20 that have failed, and the one that runs or has
     * succeeded.
     *
     * Errors: [PonosException.NotFound] if it has ended long ago; [PonosException.Closed],
     * [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: four round trips.
     */
    public suspend fun attempts(): List<Attempt> {
        val answer = handle.call("task.attempts")
        return answer.asListOf { it.asAttempt() }
    }

    /**
     * Returns what its handlers have written with `log`: the newest 32 KiB, for as long as the task is
     * kept.
     *
     * Errors: [PonosException.NotFound] if it has ended long ago; [PonosException.Closed],
     * [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: two round trips.
     */
    public suspend fun logs(): TaskLog {
        val answer = handle.call("task.logs")
        return answer.asTaskLog()
    }

    /**
     * Ends its delay, or the pause before its retry. It still waits for its key, the limits and a worker.
     * A suspended task runs, and waits again if its code still has that wait.
     *
     * Errors: [PonosException.Conflict] if it is not delayed, retrying or suspended.
     */
    public suspend fun runNow() {
        handle.call("task.run_now")
    }

    /**
     * Deletes the task with its payload, result and attempts. If it waits, it is cancelled first; so are
     * tasks that wait for it.
     *
     * Errors: [PonosException.Conflict] if it runs and is not cancelled.
     */
    public suspend fun delete() {
        handle.call("task.delete")
    }

    /**
     * Sends the signal that its handler waits for, now or later. A name takes one signal.
     *
     * Errors: [PonosException.Conflict] if the task has ended, has this signal already, or has stopped
     * waiting for it; [PonosException.Limited] above the limits of checkpoints; [PonosException.NotFound],
     * [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Consistency: when this returns, the signal is stored with the task.
     *
     * Cost: one round trip.
     */
    public suspend fun signal(
        name: String,
        value: T,
    ) {
        handle.call("task.signal", name, codec.write(value))
    }

    /**
     * Returns the statement that sends a signal in a Postgres transaction of your own. One that the task
     * does not take is kept in the view "requests", with the reason.
     *
     * Errors: [PonosException.Invalid] for a value over `maxValue`, and on other engines;
     * [PonosException.Closed].
     *
     * Cost: none; the statement inserts one row.
     */
    public fun signalStatement(
        name: String,
        value: T,
    ): Statement {
        val answer = handle.now("task.signal_statement", name, codec.write(value))
        return answer.asStatement()
    }

    /**
     * Returns its checkpoints, oldest first. A task that is done or cancelled has them while its record is
     * kept: see `keepRecordBytes`.
     *
     * Errors: [PonosException.NotFound] if it has ended long ago; [PonosException.Closed],
     * [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: three round trips, and one more for every 125 checkpoints.
     */
    public suspend fun checkpoints(): List<CheckpointInfo> {
        val answer = handle.call("task.checkpoints")
        return answer.asListOf { it.asCheckpointInfo() }
    }

    /**
     * Returns the chunks that its handler has written so far, without those that were discarded. They are
     * kept as long as the task.
     *
     * Cost: two round trips; more for long output of a task that has not ended.
     */
    public suspend fun output(): List<OutputItem> {
        val answer = handle.call("task.output")
        return answer.asListOf { it.asOutputItem() }
    }

    /**
     * Waits for output behind the cursor of an earlier item, or from the start if that is empty text. It
     * returns no item once the task is done and all is read.
     *
     * Errors: [PonosException.Invalid] for a text that is no cursor; [PonosException.Timeout] if the time
     * to wait is over; after the last output, [PonosException.Conflict] if the task is a dead letter or
     * was cancelled.
     *
     * Consistency: a reader that obeys each discard ends with the output of the tries that count, from any
     * cursor.
     *
     * Cost: two round trips.
     *
     * @param timeout How long the call waits at most. The task goes on after that. Default: no limit.
     */
    public suspend fun nextOutput(
        after: String,
        timeout: Duration? = null,
    ): List<OutputItem> {
        val options = listOf<Any?>(
            timeout,
        )
        val answer = handle.call("task.next_output", after, options)
        return answer.asListOf { it.asOutputItem() }
    }

    /**
     * Returns the value that its handler has published last under this name; nothing if there is none when
     * the `timeout` is over, or the task has ended. It needs no worker.
     *
     * Cost: two round trips, and as many whenever the task changes while this waits.
     *
     * @param timeout How long the call waits at most, if there is no such value yet. Default: it does not
     * wait.
     */
    public suspend fun published(
        name: String,
        timeout: Duration? = null,
    ): T? {
        val options = listOf<Any?>(
            timeout,
        )
        val answer = handle.call("task.published", name, options)
        return answer?.asValue(codec)
    }

    /**
     * Returns the names under which its handler has published values, sorted.
     *
     * Cost: two round trips.
     */
    public suspend fun publishedNames(): List<String> {
        val answer = handle.call("task.published_names")
        return answer.asListOf { it.asText() }
    }

    /**
     * Sends a message to the mailbox of this name. Its handler gets all messages of a mailbox in order,
     * each once: see `nextMessage`.
     *
     * Errors: [PonosException.Conflict] if the task has ended; [PonosException.Limited] above the limits
     * of checkpoints; [PonosException.NotFound], [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Consistency: when this returns, the message is stored with the task.
     *
     * Cost: one round trip.
     */
    public suspend fun notify(
        name: String,
        value: T,
    ) {
        handle.call("task.notify", name, codec.write(value))
    }

    /**
     * Sends a message as `notify` does, but the handler skips it if it has got one with this `dedupId`
     * from that mailbox. When the task begins again, it remembers the last 1,000 ids.
     *
     * Errors: [PonosException.Invalid] for an empty id; as `notify`.
     *
     * Cost: one round trip.
     */
    public suspend fun notifyOnce(
        name: String,
        value: T,
        dedupId: String,
    ) {
        handle.call("task.notify_once", name, codec.write(value), dedupId)
    }

    /**
     * Sends a request to the mailbox of this name, and waits for the answer, at most for the time
     * `within`.
     *
     * Errors: as `notify`; [PonosException.NotFound] also if it gives no answer; [PonosException.Timeout]
     * if no answer came in time: the task may still process the request then.
     *
     * Cost: as `notify`, and the time of the handler.
     */
    public suspend fun ask(
        name: String,
        value: T,
        within: Duration,
    ): T {
        val answer = handle.call("task.ask", name, codec.write(value), within)
        return answer.asValue(codec)
    }

    /**
     * Adds a new task with the kind, payload, tenant, key, priority, retries and headers of this one, and
     * returns its id. All its steps run again, with new tokens.
     *
     * Errors: [PonosException.Conflict] if this one has not ended, is a resident, or has followed other
     * tasks; [PonosException.NotFound] if its record is not kept; [PonosException.Limited],
     * [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: three round trips.
     */
    public suspend fun runAgain(): String {
        val answer = handle.call("task.run_again")
        return answer.asText()
    }

    /**
     * Says what `resume` would run again with these options, and changes nothing.
     *
     * Errors: as `resume`.
     *
     * Cost: about five round trips, and as many for each parent.
     *
     * @param forget It forgets these.
     * @param forgetFrom It forgets this one, and all that were stored after it.
     * @param forgetAll It forgets all.
     * @param keep It forgets all but these.
     * @param forgetErrors It and its children forget all stored errors, also those after which other steps
     * have run.
     * @param acceptDivergence A diverged task goes on with the code that it has now. Steps that it has no
     * checkpoint for run, even if they ran under another name.
     */
    public suspend fun planResume(
        forget: List<String> = emptyList(),
        forgetFrom: String? = null,
        forgetAll: Boolean = false,
        keep: List<String> = emptyList(),
        forgetErrors: Boolean = false,
        acceptDivergence: Boolean = false,
    ): ResumePlan {
        val options = listOf<Any?>(
            forget,
            forgetFrom,
            forgetAll,
            keep,
            forgetErrors,
            acceptDivergence,
        )
        val answer = handle.call("task.plan_resume", options)
        return answer.asResumePlan()
    }

    /** The same object, with values of another type. Both codecs must have the same name. */
    public fun <V : Any> withCodec(codec: Codec<V>): Task<V> = Task(handle, codec.inPlaceOf(this.codec))

    override fun toString(): String = if (handle.isFreed) "Task" else "Task($id)"
}

/**
 * This process as a peer of a ring. Each key is kept on several peers, and any peer takes any call.
 * Peers can come, go and die while the ring works: the others make new copies.
 */
public class Ring internal constructor(
    internal val handle: Handle,
) {
    /**
     * Opens a store of this name: a part of the ring's keys with names of its own.
     *
     * Errors: [PonosException.Invalid] for a bad name (empty, over 200 bytes, with control characters or
     * braces).
     *
     * Cost: none.
     *
     * @param answers How many peers have to answer each call that says nothing else. Default: most of
     * those that keep the key.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param copies On how many peers each key of a store is kept, up to the "copies" of the ring, which
     * is the default. Stores of one name with different numbers have no keys in common.
     */
    public suspend fun <T : Any> store(
        name: String,
        codec: Codec<T>,
        answers: Int? = null,
        level: Consistency? = null,
        copies: Int? = null,
    ): Store<T> {
        val options = listOf<Any?>(
            answers,
            level,
            copies,
        )
        val answer = handle.call("ring.store", name, codec.name, options)
        return Store(answer.asHandle(), codec)
    }

    /**
     * Serves the dashboard of the ring, and returns its URL. It shows members, partitions and hand-overs,
     * until this peer has ended.
     *
     * Errors: [PonosException.Invalid] if the address is in use, if other machines could reach it without
     * a password, or for a bad option; [PonosException.Closed].
     *
     * Cost: none while no page is open.
     *
     * @param listen The address, as "host:port"; port 0 is any free one. Default: "127.0.0.1:7667".
     * @param user The user of the login. Default: any.
     * @param password The password of the login, of at least 8 characters. It is needed unless the address
     * is a loopback address.
     * @param readOnly Whether it refuses all changes.
     * @param hidePayloads Whether payloads, results, output, progress, headers and values are neither
     * shown nor searched. Errors, ids and keys still are.
     * @param pathPrefix The path under which a proxy passes requests on, such as "/ops/ponos".
     * @param proxyHost The host name of a proxy on this machine that has a login of its own. Without a
     * password, only requests for this name and for loopback names are answered.
     */
    public suspend fun dashboard(
        listen: String? = null,
        user: String? = null,
        password: String? = null,
        readOnly: Boolean = false,
        hidePayloads: Boolean = false,
        pathPrefix: String? = null,
        proxyHost: String? = null,
    ): String {
        val options = listOf<Any?>(
            listen,
            user,
            password,
            readOnly,
            hidePayloads,
            pathPrefix,
            proxyHost,
        )
        val answer = handle.call("ring.dashboard", options)
        return answer.asText()
    }

    /**
     * Opens a store of this name whose keys can have several values. It has nothing in common with a
     * `store` of the same name.
     *
     * Errors: [PonosException.Invalid] for a bad name (empty, over 200 bytes, with control characters or
     * braces).
     *
     * Cost: none.
     *
     * @param answers How many peers have to answer each call that says nothing else. Default: most of
     * those that keep the key.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param copies On how many peers each key of a store is kept, up to the "copies" of the ring, which
     * is the default. Stores of one name with different numbers have no keys in common.
     */
    public suspend fun <T : Any> multistore(
        name: String,
        codec: Codec<T>,
        answers: Int? = null,
        level: Consistency? = null,
        copies: Int? = null,
    ): Multistore<T> {
        val options = listOf<Any?>(
            answers,
            level,
            copies,
        )
        val answer = handle.call("ring.multistore", name, codec.name, options)
        return Multistore(answer.asHandle(), codec)
    }

    /**
     * Where others reach this peer: with the port that it has got, if the URL has port 0. A client has
     * none: "".
     */
    public val address: String
        get() = handle.now("ring.address").asText()

    /**
     * Returns who is in the ring, and how much this peer has.
     *
     * Errors: [PonosException.Closed].
     *
     * Cost: none.
     */
    public suspend fun status(): RingStatus {
        val answer = handle.call("ring.status")
        return answer.asRingStatus()
    }

    /**
     * Returns the events whose numbers are above `after`, and waits if there is none yet. Give 0 first,
     * and then the number of the last event that you have got.
     *
     * Errors: [PonosException.Closed].
     *
     * Consistency: as this peer sees the ring, ten times a second. It remembers 1,000 events: if the
     * numbers have a gap, read the status.
     *
     * Cost: none.
     */
    public suspend fun events(
        after: Long,
    ): List<RingEvent> {
        val answer = handle.call("ring.events", after)
        return answer.asListOf { it.asRingEvent() }
    }

    /**
     * Returns the owners of each partition, in the order of the partitions. During a hand-over these are
     * the new owners.
     *
     * Errors: [PonosException.Closed].
     *
     * Consistency: as this peer knows the ring.
     *
     * Cost: none.
     */
    public suspend fun layout(): List<Owners> {
        val answer = handle.call("ring.layout")
        return answer.asListOf { it.asOwners() }
    }

    /**
     * Replaces the addresses in `peers`, for a program that finds the other peers by itself. Join with the
     * first list, and call this when it changes. Names, files and registries in `peers` stay. The list
     * only says where to look: a member that it lacks stays until it leaves or is silent.
     *
     * Errors: [PonosException.Invalid] if an entry is not an address such as "10.0.0.5:7400": the list
     * stays as it was; [PonosException.Closed].
     *
     * Consistency: new addresses are called within five seconds. If another ring of this name is there,
     * the two become one.
     *
     * Cost: a connection to each address.
     */
    public suspend fun setPeers(
        peers: List<String>,
    ) {
        handle.call("ring.set_peers", peers)
    }

    /**
     * Declares peers permanently lost, by their addresses, so that a ring goes on without those that its
     * status lists in `waitingFor`. Otherwise it waits for them: they could still be there, in another
     * part of a split network. If you can, start a lost peer again at its address instead: then the ring
     * goes on by itself.
     *
     * Be sure that their processes have ended. If they go on somewhere, both parts take writes, and of two
     * for one key only the later one will count.
     *
     * Errors: [PonosException.Invalid] if one of them is no member, or has sent a heartbeat in the last
     * two seconds; [PonosException.Unavailable] if the other members do not agree within 30 seconds: all
     * that are left have to answer; [PonosException.Closed].
     *
     * Consistency: when this returns, the ring takes calls again. Keys that only the lost peers had are
     * lost.
     *
     * Cost: as long as the others need to copy what they lack.
     */
    public suspend fun declareLost(
        peers: List<String>,
    ) {
        handle.call("ring.declare_lost", peers)
    }

    /**
     * Leaves the ring: first, other peers get all that only this one has, so nothing is lost. The last
     * peer of a ring takes the data with it, or keeps it in its `dataDir`; any other empties that. With
     * "lost=silent", the last peer waits for members that may only be cut off. The peer takes calls until
     * the others have its keys. Then new reads and writes fail, and it waits for those in flight.
     *
     * Errors: [PonosException.Closed] if it has left already; [PonosException.Timeout] after 25 seconds
     * without progress, or after "leave_timeout" of the URL: the peer has ended then, as if it had died.
     *
     * Cost: as long as the others need to copy the keys of this peer. It does not wait for a dead peer
     * that the ring can do without.
     */
    public suspend fun leave() {
        handle.call("ring.leave")
    }

    /**
     * Leaves the ring, unless this peer has ended. It never fails: a leave that runs out of time is
     * logged. A peer with a `dataDir` stays a member instead: it waits for its calls in flight, and ends.
     */
    public suspend fun quit() {
        closing(handle) { handle.call("ring.quit") }
    }

    /**
     * Ends this peer at once, as if it had died: the others make new copies of what it had after 30
     * seconds, or after ten minutes if they have a `dataDir`. A second call does nothing.
     */
    public suspend fun close() {
        closing(handle) { handle.call("ring.close") }
    }

    /**
     * Opens the channel of this name, for messages between peers and for their announcements. All handles
     * of a peer share one inbox.
     *
     * Errors: [PonosException.Invalid] for a bad name (empty, over 200 bytes, with control characters or
     * braces); [PonosException.Limited] for more than 1,024 channels; [PonosException.Closed].
     *
     * Cost: none.
     */
    public suspend fun <T : Any> channel(
        name: String,
        codec: Codec<T>,
    ): PonosChannel<T> {
        val answer = handle.call("ring.channel", name, codec.name)
        return PonosChannel(answer.asHandle(), codec)
    }

    /**
     * Opens a rate limiter that gives each key a count of tokens per period. Peers and clients that open
     * the same name share the tokens.
     *
     * Errors: [PonosException.Invalid] for a bad name, or if the count, the period or the burst is zero.
     *
     * Cost: none.
     *
     * @param burst How many tokens a key can take at once, after a quiet time. Default: the count.
     * @param mode When the state of a key is copied. Use "exact" for quotas. Default: "fast".
     * @param lease This peer takes tokens of busy keys in advance, and hands them out without a round
     * trip. The total is never exceeded, but a short window may be, by the leased tokens.
     * @param whenDown The answer during an outage. Default: "fail".
     * @param timeout How long a decision may take before it counts as an outage. Default: the "timeout" of
     * the ring, 5 s.
     */
    public suspend fun limiter(
        name: String,
        count: Int,
        per: Duration,
        burst: Int? = null,
        mode: Mode? = null,
        lease: Boolean = false,
        whenDown: WhenDown? = null,
        timeout: Duration? = null,
    ): Limiter {
        val options = listOf<Any?>(
            burst,
            mode,
            lease,
            whenDown,
            timeout,
        )
        val answer = handle.call("ring.limiter", name, count, per, options)
        return Limiter(answer.asHandle())
    }

    /**
     * Takes tokens of several keys or limiters, all or nothing. Each part is a limiter, a key and a cost,
     * which is 1 if it is left out.
     *
     * Errors: [PonosException.Invalid] without parts; those of a limiter's `take`.
     *
     * Consistency: it looks at all parts first, so a call that one of them refuses takes nothing from the
     * others. If another caller gets the last token in between, they are refunded.
     *
     * Cost: that of one `take` for a refusal, and else of three.
     */
    public suspend fun takeAll(
        parts: List<Take>,
    ): Decision {
        val answer = handle.call("ring.take_all", parts.map { it.raw })
        return answer.asDecision()
    }

    /**
     * Opens publish and subscribe under this name, which is a namespace of topics.
     *
     * Errors: [PonosException.Invalid] for a bad name; [PonosException.Timeout] if a new peer does not
     * learn the subscriptions in time; [PonosException.Closed].
     *
     * Cost: a round trip to all peers, the first time.
     */
    public suspend fun <T : Any> pubsub(
        name: String,
        codec: Codec<T>,
    ): PubSub<T> {
        val answer = handle.call("ring.pubsub", name, codec.name)
        return PubSub(answer.asHandle(), codec)
    }

    /**
     * Returns the metrics of the ring as this peer sees it, and of its own calls, as text for Prometheus.
     *
     * Errors: [PonosException.Closed].
     *
     * Cost: none.
     */
    public suspend fun metrics(): String {
        val answer = handle.call("ring.metrics")
        return answer.asText()
    }

    /**
     * Serves the metrics at "host:port", without a login, until this peer has ended. Returns their URL.
     *
     * Errors: [PonosException.Invalid] if the address is wrong or in use; [PonosException.Closed].
     */
    public suspend fun serveMetrics(
        listen: String,
    ): String {
        val answer = handle.call("ring.serve_metrics", listen)
        return answer.asText()
    }

    /** Runs [block], and then [quit], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (Ring) -> R): R = endAfter({ quit() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "Ring" else "Ring($address)"
}

/**
 * Keys and values that the peers of a ring keep together.
 *
 * A write returns when most of the peers that keep the key have it, and a read asks as many. So each
 * read shows the last write that had returned in any process, and a write survives as long as one peer
 * that has it does.
 */
public class Store<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) {
    /** The name that it was opened with. */
    public val name: String get() = handle.name

    /**
     * Returns the value of a key; nothing if it is absent.
     *
     * Errors: [PonosException.Invalid] for a bad key (empty, over 64 KiB); [PonosException.Quorum] if not
     * enough peers answer in time; [PonosException.Closed].
     *
     * Consistency: shows every write that had returned.
     *
     * Cost: one round trip to the peers that keep the key.
     *
     * @param minVersion A version of the key that a write or a read has returned: this read shows that one
     * or a newer one, also with few `answers`. If the peers that answer are behind, most peers are asked,
     * and then all: up to three reads. If none has it the error is `quorum`, unless the version is more
     * than five minutes old: the key may have been deleted since, and the read returns what the peers
     * have.
     * @param answers How many peers have to answer. With fewer than most, a read may show an older value
     * for a moment. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun get(
        key: String,
        minVersion: String? = null,
        answers: Int? = null,
        level: Consistency? = null,
        timeout: Duration? = null,
    ): T? {
        val options = listOf<Any?>(
            minVersion,
            answers,
            level,
            timeout,
        )
        val answer = handle.call("store.get", key, options)
        return answer?.asValue(codec)
    }

    /**
     * Returns the value of a key with its version; nothing if it is absent.
     *
     * Errors: as `get`.
     *
     * Consistency: as `get`.
     *
     * Cost: as `get`.
     *
     * @param minVersion A version of the key that a write or a read has returned: this read shows that one
     * or a newer one, also with few `answers`. If the peers that answer are behind, most peers are asked,
     * and then all: up to three reads. If none has it the error is `quorum`, unless the version is more
     * than five minutes old: the key may have been deleted since, and the read returns what the peers
     * have.
     * @param answers How many peers have to answer. With fewer than most, a read may show an older value
     * for a moment. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun entry(
        key: String,
        minVersion: String? = null,
        answers: Int? = null,
        level: Consistency? = null,
        timeout: Duration? = null,
    ): StoreEntry<T>? {
        val options = listOf<Any?>(
            minVersion,
            answers,
            level,
            timeout,
        )
        val answer = handle.call("store.entry", key, options)
        return answer?.asStoreEntry(codec)
    }

    /**
     * Returns which peers keep a key, or will do so as soon as they have their copies. The key need not be
     * there.
     *
     * Errors: [PonosException.Invalid] for a bad key; [PonosException.Closed].
     *
     * Consistency: as this peer knows the ring.
     *
     * Cost: none.
     *
     * @param live Only those that have sent a heartbeat in the last two seconds. Default: false.
     */
    public suspend fun owners(
        key: String,
        live: Boolean? = null,
    ): Owners {
        val options = listOf<Any?>(
            live,
        )
        val answer = handle.call("store.owners", key, options)
        return answer.asOwners()
    }

    /**
     * Returns those of up to 1,000 keys that are there, with their values and versions.
     *
     * Errors: as `get`. If one key cannot be read, there is an error for all.
     *
     * Consistency: as `get` for each key; others may write some of them between the reads.
     *
     * Cost: that of one `get`: the keys are asked for together.
     *
     * @param answers How many peers have to answer. With fewer than most, a read may show an older value
     * for a moment. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun getMany(
        keys: List<String>,
        answers: Int? = null,
        level: Consistency? = null,
        timeout: Duration? = null,
    ): List<StoreEntry<T>> {
        val options = listOf<Any?>(
            answers,
            level,
            timeout,
        )
        val answer = handle.call("store.get_many", keys, options)
        return answer.asListOf { it.asStoreEntry(codec) }
    }

    /**
     * Returns how many keys the store has in the whole ring.
     *
     * Errors: [PonosException.Quorum] if not enough peers answer in time; [PonosException.Closed].
     *
     * Consistency: keys that are written meanwhile may be counted or not.
     *
     * Cost: it lists all keys, with one round trip to all peers for each 1,000.
     */
    public suspend fun count(): Int {
        val answer = handle.call("store.count")
        return answer.asCount()
    }

    /**
     * Returns how many bytes the keys and values of the store have in the whole ring. Copies are not
     * counted.
     *
     * Errors: as `count`.
     *
     * Consistency: as `count`.
     *
     * Cost: it reads all values, with one round trip to all peers for each 1,000 keys or megabyte.
     */
    public suspend fun totalBytes(): Long {
        val answer = handle.call("store.total_bytes")
        return answer.asUnsigned()
    }

    /**
     * Returns up to 1,000 keys with their values and versions: those that follow the key `after` in the
     * ring's order, or the first ones if it is "". Give the last key of a page to get the next one. An
     * empty page is the end.
     *
     * Errors: [PonosException.Quorum] if not enough peers answer in time; [PonosException.Closed].
     *
     * Consistency: each key is listed once. One that is there all the time is among them. If a key is
     * written meanwhile, it may be shown as it was before or after.
     *
     * Cost: one round trip to all peers.
     */
    public suspend fun page(
        after: String,
    ): List<StoreEntry<T>> {
        val answer = handle.call("store.page", after)
        return answer.asListOf { it.asStoreEntry(codec) }
    }

    /**
     * Sets a key.
     *
     * Errors: [PonosException.Invalid] for a bad key or a value over "max_value";
     * [PonosException.Conflict] if the condition does not hold: nothing has changed then;
     * [PonosException.Limited] if a peer that keeps the key has reached its "max_memory";
     * [PonosException.Quorum] if not enough peers answer in time: the write may still be applied then;
     * [PonosException.Closed].
     *
     * Consistency: of two writes at the same time, one wins, the same one on all peers. Conditions are
     * exact: nobody else writes the key between the check and the write.
     *
     * Cost: two round trips to the peers that keep the key, one with fewer `answers` than most of them. A
     * condition takes three, and needs most of these peers.
     *
     * @param ifAbsent Only if the key is absent.
     * @param ttl The time to live. Default: for ever.
     * @param ifPresent Only if the key is present.
     * @param ifVersion Only if nobody has written the key since it had this version.
     * @param ifValue Only if the key has exactly this value.
     * @param answers How many peers have to have it. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param standIn Other peers may stand in for those that do not answer. The write is safe then, but a
     * read may miss it for a while, and an earlier write may win over it.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun set(
        key: String,
        value: T,
        ifAbsent: Boolean = false,
        ttl: Duration? = null,
        ifPresent: Boolean = false,
        ifVersion: String = Unset.TEXT,
        ifValue: T? = null,
        answers: Int? = null,
        level: Consistency? = null,
        standIn: Boolean = false,
        timeout: Duration? = null,
    ): Kept {
        val options = listOf<Any?>(
            ifAbsent,
            ttl,
            ifPresent,
            Unset.orNull(ifVersion),
            ifValue?.let { codec.write(it) },
            answers,
            level,
            standIn,
            timeout,
        )
        val answer = handle.call("store.set", key, codec.write(value), options)
        return answer.asKept()
    }

    /**
     * Sets up to 1,000 keys, each to the value at the same place of the other list, and returns the result
     * of each. The options hold for each key by itself.
     *
     * Errors: [PonosException.Invalid] if one of the keys or values is bad, or if there are not as many
     * values as keys: nothing is written then. What fails for a single key is in its result.
     *
     * Consistency: as `set` for each key; they are not written in one step.
     *
     * Cost: that of one `set`: the keys are written together.
     *
     * @param ifAbsent Only if the key is absent.
     * @param ttl The time to live. Default: for ever.
     * @param ifPresent Only if the key is present.
     * @param ifVersion Only if nobody has written the key since it had this version.
     * @param ifValue Only if the key has exactly this value.
     * @param answers How many peers have to have it. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param standIn Other peers may stand in for those that do not answer. The write is safe then, but a
     * read may miss it for a while, and an earlier write may win over it.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun setMany(
        keys: List<String>,
        values: List<T>,
        ifAbsent: Boolean = false,
        ttl: Duration? = null,
        ifPresent: Boolean = false,
        ifVersion: String = Unset.TEXT,
        ifValue: T? = null,
        answers: Int? = null,
        level: Consistency? = null,
        standIn: Boolean = false,
        timeout: Duration? = null,
    ): List<SetResult> {
        val options = listOf<Any?>(
            ifAbsent,
            ttl,
            ifPresent,
            Unset.orNull(ifVersion),
            ifValue?.let { codec.write(it) },
            answers,
            level,
            standIn,
            timeout,
        )
        val answer = handle.call("store.set_many", keys, values.map { codec.write(it) }, options)
        return answer.asListOf { it.asSetResult() }
    }

    /**
     * Removes a key. If it is absent, nothing changes.
     *
     * Errors: as `set`.
     *
     * Cost: as `set`.
     *
     * @param ifPresent Only if the key is present.
     * @param ifVersion Only if nobody has written the key since it had this version.
     * @param ifValue Only if the key has exactly this value.
     * @param answers How many peers have to have it. Default: as the store says.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param standIn Other peers may stand in for those that do not answer. The write is safe then, but a
     * read may miss it for a while, and an earlier write may win over it.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun delete(
        key: String,
        ifPresent: Boolean = false,
        ifVersion: String = Unset.TEXT,
        ifValue: T? = null,
        answers: Int? = null,
        level: Consistency? = null,
        standIn: Boolean = false,
        timeout: Duration? = null,
    ): Kept {
        val options = listOf<Any?>(
            ifPresent,
            Unset.orNull(ifVersion),
            ifValue?.let { codec.write(it) },
            answers,
            level,
            standIn,
            timeout,
        )
        val answer = handle.call("store.delete", key, options)
        return answer.asKept()
    }

    /**
     * Adds to a counter, and returns the sum. An absent key counts as 0. The value is a number as text,
     * which the codecs "json" and "text" read in all languages.
     *
     * Errors: [PonosException.Invalid] if the value is no whole number; [PonosException.Conflict] if the
     * sum would leave its bounds; [PonosException.Quorum] if not enough peers answer in time;
     * [PonosException.Closed].
     *
     * Consistency: exact, also if others add at the same time. If the error says `maybeApplied`, it may
     * have been added.
     *
     * Cost: three round trips to the peers that keep the key. Those who add at the same time wait for each
     * other.
     *
     * @param min The smallest result that is allowed. Default: no limit.
     * @param max The largest result that is allowed. Default: no limit.
     * @param ttl How long the counter lives, from the increment that creates it. A counter that expires
     * already keeps its time. Default: for ever.
     */
    public suspend fun incr(
        key: String,
        by: Long = 1,
        min: Long? = null,
        max: Long? = null,
        ttl: Duration? = null,
    ): Long {
        val options = listOf<Any?>(
            min,
            max,
            ttl,
        )
        val answer = handle.call("store.incr", key, by, options)
        return answer.asSigned()
    }

    /**
     * Registers handlers for commands on keys of this store, one for each name, until what this returns is
     * closed. Any peer can `execute` them, in any language, and they run on the peers that keep the key.
     * Register them on all peers: those without are skipped.
     *
     * A handler gets an `Invocation` with the name, the key and the payload, and returns the result. It
     * may also take a `Job`, of which nothing else works for a command. For commands with state, see
     * `define`.
     *
     * Errors: [PonosException.Invalid] without handlers, or for a bad name; [PonosException.Closed].
     *
     * Cost: none.
     *
     * @param concurrency How many commands they run at the same time on this peer. Default: 64.
     * @param context Added to the context of each handler. Default: threads of `Dispatchers.IO`, as many as are needed.
     */
    public suspend fun register(
        concurrency: Int? = null,
        context: CoroutineContext = EmptyCoroutineContext,
        handlers: Handlers<Invocation<T>, T>.() -> Unit,
    ): Worker {
        val table = Handlers(codec) { Invocation(it, codec) }.apply(handlers)
        val options = listOf<Any?>(
            concurrency,
        )
        val worker = handle.call("store.register", table.names, options).asHandle()
        runTasks(worker, context, table)
        return Worker(worker)
    }

    /**
     * Runs a command where a key of this store is kept, and returns the results: one, or those of all
     * peers that have answered if several have to. The key need not exist.
     *
     * Errors: [PonosException.Invalid] for a bad key, or a payload over "max_value";
     * [PonosException.NotFound] if no peer that keeps the key has a handler of this name;
     * [PonosException.Conflict] if the handler fails, with what it says; [PonosException.Limited] if too
     * many commands wait there; [PonosException.Quorum] if there are too few answers in time;
     * [PonosException.Closed].
     *
     * Consistency: it may run more than once, if an answer is lost or a peer dies: write handlers so that
     * this does no harm.
     *
     * Cost: a round trip, none if this peer keeps the key.
     *
     * @param answers How many of the peers that keep the key have to answer. Default: 1, the first one
     * that is live.
     * @param level How many peers have to answer, as a word in place of `answers`: `one`, `quorum` or
     * `all`.
     * @param fanout How many of the peers that keep the key run the command: the first live ones. A
     * `level` counts among these. Default: 1 if one answer is enough, or else all.
     * @param timeout How long it may take. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun execute(
        name: String,
        key: String,
        payload: T,
        answers: Int? = null,
        level: Consistency? = null,
        fanout: Int? = null,
        timeout: Duration? = null,
    ): List<T> {
        val options = listOf<Any?>(
            answers,
            level,
            fanout,
            timeout,
        )
        val answer = handle.call("store.execute", name, key, codec.write(payload), options)
        return answer.asListOf { it.asValue(codec) }
    }

    /**
     * Defines commands with state on keys of this store, one for each name, until the worker is closed.
     * Any peer or client can `apply` them, in any language. Define them on all peers.
     *
     * A handler gets a `Command` and returns the result. The state is the ordinary value of the key, so it
     * is replicated and moves with the key. Commands of one key run one at a time. A handler may be run
     * again for the same call, so it must have no effect besides its state and its result.
     *
     * Errors: [PonosException.Invalid] without handlers, or for a bad name; [PonosException.Closed].
     *
     * Cost: none.
     *
     * @param mode When the state is copied. Give all peers the same. Default: "exact".
     * @param concurrency For how many keys the handlers run at the same time on this peer. Default: 64.
     * @param context Added to the context of each handler. Default: threads of `Dispatchers.IO`, as many as are needed.
     */
    public suspend fun define(
        mode: Mode? = null,
        concurrency: Int? = null,
        context: CoroutineContext = EmptyCoroutineContext,
        handlers: Handlers<Command<T>, T>.() -> Unit,
    ): Worker {
        val table = Handlers(codec) { Command(it.leftToCollector(), codec) }.apply(handlers)
        val options = listOf<Any?>(
            mode,
            concurrency,
        )
        val worker = handle.call("store.define", table.names, options).asHandle()
        runTasks(worker, context, table)
        return Worker(worker)
    }

    /**
     * Runs a command of `define` on the state of a key, and returns its result; nothing if that is empty.
     * The key need not exist.
     *
     * Errors: [PonosException.Invalid] for a bad key, or a payload over "max_value";
     * [PonosException.NotFound] if no peer has defined the command; [PonosException.Conflict] if the
     * handler fails, with its message: the state is unchanged then; [PonosException.Limited] if too many
     * commands wait; [PonosException.Quorum] if there is no answer in time: it may have been applied;
     * [PonosException.Closed].
     *
     * Consistency: as the `mode` of the command says.
     *
     * Cost: a round trip to the first peer that keeps the key. "exact" adds an agreement of those peers,
     * which concurrent calls for the key share.
     *
     * @param timeout How long it may take, 150 s at most. Default: the "timeout" of the ring, 5 s.
     */
    public suspend fun apply(
        name: String,
        key: String,
        payload: T,
        timeout: Duration? = null,
    ): T? {
        val options = listOf<Any?>(
            timeout,
        )
        val answer = handle.call("store.apply", name, key, codec.write(payload), options)
        return answer?.asValue(codec)
    }

    /** The same object, with values of another type. Both codecs must have the same name. */
    public fun <V : Any> withCodec(codec: Codec<V>): Store<V> = Store(handle, codec.namedAs(this.codec))

    override fun toString(): String = if (handle.isFreed) "Store" else "Store(${handle.name})"
}

/**
 * A named line between the peers of a ring. A message goes to one peer, at most once and in order, and
 * a loss is reported as a gap. An announcement is a small value of one peer that all others know,
 * until the peer withdraws it or leaves the ring.
 */
public class PonosChannel<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) {
    /** The name that it was opened with. */
    public val name: String get() = handle.name

    /**
     * Returns the peers of the ring, including this one.
     *
     * Errors: [PonosException.Closed].
     *
     * Consistency: as this peer knows the ring.
     *
     * Cost: none.
     */
    public suspend fun peers(): List<ChannelPeer> {
        val answer = handle.call("channel.peers")
        return answer.asListOf { it.asChannelPeer() }
    }

    /**
     * Returns the announcements of all peers, including this one. Those of a dead member stay until the
     * ring has given it up.
     *
     * Errors: [PonosException.Timeout] if a new peer does not get them in time; [PonosException.Closed].
     *
     * Consistency: shows each `announce` and `withdraw` that returned while this peer was live.
     *
     * Cost: none, once this peer has heard from all live ones.
     */
    public suspend fun announcements(): List<Announcement<T>> {
        val answer = handle.call("channel.announcements")
        return answer.asListOf { it.asAnnouncement(codec) }
    }

    /**
     * Waits for events, and returns all that have arrived. The first ones name the peers and announcements
     * that there are. A call that is cancelled loses none.
     *
     * Errors: [PonosException.Closed] when this peer has ended.
     *
     * Consistency: 64 MiB of messages may wait; later ones are counted in a gap.
     *
     * Cost: none.
     */
    public suspend fun receive(): List<ChannelEvent<T>> {
        return takeOrWait({ take() }, { wait() })
    }

    /** Waits until there is something to take. */
    internal suspend fun wait() {
        handle.call("channel.wait")
    }

    /** Returns the events that have arrived, without waiting. */
    internal fun take(): List<ChannelEvent<T>> {
        val answer = handle.now("channel.take")
        return answer.asListOf { it.asChannelEvent(codec) }
    }

    /**
     * Sends a message to the peer with this id or address.
     *
     * Errors: [PonosException.NotFound] if there is no such peer; [PonosException.Invalid] for a payload
     * over "max_value"; [PonosException.Timeout]; [PonosException.Closed].
     *
     * Consistency: at most once, and in order for each sender. The receiver gets a gap in place of lost
     * messages.
     *
     * Cost: no round trip; it waits while 2 MiB are on their way.
     */
    public suspend fun send(
        peer: String,
        payload: T,
    ) {
        handle.call("channel.send", peer, codec.write(payload))
    }

    /**
     * Announces a small value of this peer under a name, in place of the one before.
     *
     * Errors: [PonosException.Invalid] for a bad name, or a value over 64 KiB; [PonosException.Limited] if
     * this peer has announced 16 MiB; [PonosException.Timeout]: it is announced, and some peer does not
     * know yet; [PonosException.Closed].
     *
     * Consistency: when this returns, all live peers know it. Others learn it when they join or come back.
     *
     * Cost: a round trip to all peers.
     */
    public suspend fun announce(
        name: String,
        value: T,
    ) {
        handle.call("channel.announce", name, codec.write(value))
    }

    /**
     * Ends an announcement of this peer, if there is one.
     *
     * Errors: as `announce`.
     *
     * Consistency: as `announce`.
     *
     * Cost: as `announce`.
     */
    public suspend fun withdraw(
        name: String,
    ) {
        handle.call("channel.withdraw", name)
    }

    /** The same object, with values of another type. Both codecs must have the same name. */
    public fun <V : Any> withCodec(codec: Codec<V>): PonosChannel<V> = PonosChannel(handle, codec.namedAs(this.codec))

    override fun toString(): String = if (handle.isFreed) "PonosChannel" else "PonosChannel(${handle.name})"
}

/**
 * A rate limiter whose state the peers of a ring keep. Each key has its own tokens, which come back at
 * an even rate. A peer that joins or leaves lets nothing extra through.
 */
public class Limiter internal constructor(
    internal val handle: Handle,
) {
    /**
     * Returns a limiter with one more limit on each key, such as a daily quota beside a rate. A call takes
     * from all limits or from none. This limiter is not changed.
     *
     * Errors: [PonosException.Invalid] if the count, the period or the burst is zero, or if it has a limit
     * with this period.
     *
     * Cost: none.
     *
     * @param burst How many tokens a key can take at once, after a quiet time. Default: the count.
     */
    public fun also(
        count: Int,
        per: Duration,
        burst: Int? = null,
    ): Limiter {
        val options = listOf<Any?>(
            burst,
        )
        val answer = handle.now("limiter.also", count, per, options)
        return Limiter(answer.asHandle())
    }

    /**
     * Returns whether `take` would be allowed, and takes nothing.
     *
     * Errors: as `take`.
     *
     * Cost: a round trip to the first peer that keeps the key.
     *
     * @param cost The number of tokens. Default: 1.
     */
    public suspend fun peek(
        key: String,
        cost: Int? = null,
    ): Decision {
        val options = listOf<Any?>(
            cost,
        )
        val answer = handle.call("limiter.peek", key, options)
        return answer.asDecision()
    }

    /**
     * Takes tokens of a key if it has enough, and returns the decision. A refusal takes nothing.
     *
     * Errors: [PonosException.Invalid] for a bad key, or a cost above the burst; [PonosException.Quorum],
     * [PonosException.Unavailable] or [PonosException.Limited] in an outage, unless `whenDown` decides;
     * [PonosException.Closed].
     *
     * Consistency: as the `mode` of the limiter says.
     *
     * Cost: a round trip to the first peer that keeps the key; none for a leased token.
     *
     * @param cost The number of tokens. Default: 1.
     */
    public suspend fun take(
        key: String,
        cost: Int? = null,
    ): Decision {
        val options = listOf<Any?>(
            cost,
        )
        val answer = handle.call("limiter.take", key, options)
        return answer.asDecision()
    }

    /**
     * Waits until a key has enough tokens, and takes them. It returns a refusal as soon as the `timeout`
     * cannot suffice.
     *
     * Errors: as `take`.
     *
     * Consistency: callers of one process are served in order, and processes take turns. Cancelling it
     * gives its tokens back.
     *
     * Cost: one to three calls, and one in each second for the first caller of a key.
     *
     * @param cost The number of tokens. Default: 1.
     * @param timeout How long it may wait. Default: until it has the tokens.
     */
    public suspend fun wait(
        key: String,
        cost: Int? = null,
        timeout: Duration? = null,
    ): Decision {
        val options = listOf<Any?>(
            cost,
            timeout,
        )
        val answer = handle.call("limiter.wait", key, options)
        return answer.asDecision()
    }

    /**
     * Gives tokens back to a key, up to its burst.
     *
     * Errors: as `take`.
     *
     * Cost: as `peek`.
     *
     * @param cost The number of tokens. Default: 1.
     */
    public suspend fun refund(
        key: String,
        cost: Int? = null,
    ): Decision {
        val options = listOf<Any?>(
            cost,
        )
        val answer = handle.call("limiter.refund", key, options)
        return answer.asDecision()
    }

    /**
     * Gives a key its whole burst again.
     *
     * Errors: as `take`, but an outage is always an error.
     *
     * Cost: as `peek`.
     */
    public suspend fun reset(
        key: String,
    ) {
        handle.call("limiter.reset", key)
    }

    override fun toString(): String = if (handle.isFreed) "Limiter" else "Limiter(${handle.name})"
}

/**
 * A namespace of topics on a ring. A message goes only to the peers that have a subscriber for it, and
 * is not stored.
 */
public class PubSub<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) {
    /** The name that it was opened with. */
    public val name: String get() = handle.name

    /**
     * Sends a message to the subscribers of a topic, such as "flights.SFO.late".
     *
     * Errors: [PonosException.Invalid] for a bad topic, or a payload over "max_value";
     * [PonosException.Timeout]; [PonosException.Closed]. A dead peer is no error.
     *
     * Consistency: at most once, and in order for each publishing peer.
     *
     * Cost: one copy for each peer with a subscriber. Only the first message of this process for a
     * subscription waits for a round trip, and the first 100 of a client.
     */
    public suspend fun publish(
        topic: String,
        payload: T,
    ): Sent {
        val answer = handle.call("pubsub.publish", topic, codec.write(payload))
        return answer.asSent()
    }

    /**
     * Subscribes to the topics that a filter matches. In a filter, "*" stands for one word between dots,
     * and ">" at its end for one or more.
     *
     * Errors: [PonosException.Invalid] for a bad filter, or on a client; [PonosException.Timeout];
     * [PonosException.Closed].
     *
     * Consistency: each message that is published after this has returned arrives, or a gap says that it
     * did not.
     *
     * Cost: a round trip to all peers.
     *
     * @param group A queue group: only one of its subscribers gets each message. Default: none.
     * @param buffer How many bytes of messages may wait for this subscriber. Beyond that the oldest are
     * dropped, and a gap counts them. Default: 16 MiB.
     */
    public suspend fun subscribe(
        filter: String,
        group: String? = null,
        buffer: Int? = null,
    ): Subscription<T> {
        val options = listOf<Any?>(
            group,
            buffer,
        )
        val answer = handle.call("pubsub.subscribe", filter, options)
        return Subscription(answer.asHandle(), codec)
    }

    /** The same object, with values of another type. Both codecs must have the same name. */
    public fun <V : Any> withCodec(codec: Codec<V>): PubSub<V> = PubSub(handle, codec.namedAs(this.codec))

    override fun toString(): String = if (handle.isFreed) "PubSub" else "PubSub(${handle.name})"
}

/**
 * A subscriber's queue of messages and gaps. A payload that the codec cannot read is an error of that
 * message alone. It ends when it is closed, or its peer has ended.
 */
public class Subscription<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) : Feed<TopicEvent<T>>(readsAhead = true) {
    /** Waits until there is something to take, or the end. */
    override suspend fun wait(
        max: Int,
    ) {
        handle.call("subscription.wait", max)
    }

    /** Returns the events that are there, at most `max`, without waiting; nothing at the end. */
    override fun take(
        max: Int,
    ): List<TopicEvent<T>>? {
        val answer = handle.now("subscription.take", max)
        return answer?.asListOf { it.asTopicEvent(codec) }
    }

    /**
     * Unsubscribes. Unread messages go to the other members of its queue group, or are dropped. A second
     * call does nothing.
     */
    public suspend fun close() {
        isClosed = true
        closing(handle) { handle.call("subscription.close") }
    }

    /** Runs [block], and then [close], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (Subscription<T>) -> R): R = endAfter({ close() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "Subscription" else "Subscription(${handle.name})"
}

/**
 * A call of a command with the state of its key, as a handler of `define` gets it. Its changes are
 * stored when the handler returns, and dropped if it fails.
 */
public class Command<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) {
    /** Returns the name that it was defined under. */
    public val name: String
        get() = handle.now("command.name").asText()

    /** Returns its key. */
    public val key: String
        get() = handle.now("command.key").asText()

    /** Returns the payload that the caller has sent. */
    public val payload: T
        get() = handle.now("command.payload").asValue(codec)

    /**
     * Returns the time of the command, to the millisecond. Use it in place of the clock of the machine,
     * which may be behind that of the peer that had the key before.
     */
    public val now: Instant
        get() = handle.now("command.now").asInstant()

    /**
     * Returns a copy of the state of the key; nothing if the key is absent. Only `keep` and `delete`
     * change the state.
     */
    public val state: T?
        get() = handle.now("command.state")?.asValue(codec)

    /** Returns the time until the key expires, if it does. */
    public val ttl: Duration?
        get() = handle.now("command.ttl")?.asDuration()

    /**
     * Replaces the state of the key.
     *
     * @param ttl How long the key lives from now. Default: it keeps the time that it has, and a new key
     * does not expire.
     */
    public fun keep(
        state: T,
        ttl: Duration? = null,
    ) {
        val options = listOf<Any?>(
            ttl,
        )
        handle.now("command.keep", codec.write(state), options)
    }

    /** Removes the key, and its time to live. */
    public fun delete() {
        handle.now("command.delete")
    }

    /** The same object, with values of another type. Both codecs must have the same name. */
    public fun <V : Any> withCodec(codec: Codec<V>): Command<V> = Command(handle, codec.namedAs(this.codec))

    override fun toString(): String = if (handle.isFreed) "Command" else "Command($name $key)"
}

/** A group whose events go to a handler, until this is closed. */
public class Serving internal constructor(
    internal val handle: Handle,
) {
    /** Returns how many events are being processed, were done, and failed. */
    public val counts: ServeCounts
        get() = handle.now("serving.counts").asServeCounts()

    /**
     * Changes how many events may be processed at the same time. Handlers that are already running
     * continue. A shared limit changes for all of its consumers.
     */
    public fun setConcurrency(
        events: Int,
    ) {
        handle.now("serving.set_concurrency", events)
    }

    /**
     * Waits until the handlers have ended, because this, the stream or the client was closed.
     *
     * Errors: the error that ended it, or that prevented it from leaving the group.
     */
    public suspend fun ended() {
        handle.call("serving.ended")
    }

    /**
     * Takes no more events, lets handlers finish, and leaves the group. Handlers that still run after the
     * `grace` are cancelled. Two seconds later it stops waiting for them, and their events go to other
     * consumers. That uses up no delivery.
     *
     * Errors: as `ended`.
     */
    public suspend fun close() {
        closing(handle) { handle.call("serving.close") }
    }

    /** Runs [block], and then [close], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (Serving) -> R): R = endAfter({ close() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "Serving" else "Serving(${handle.name})"
}

/**
 * A consumer of a group. The consumers of a group share the events of a stream. Acknowledge each
 * event, or give it back. Gaps and deletions, as a reader gets them, need no answer.
 *
 * The `ackWait` of an event begins when the program gets it, not when it is prefetched. Closing the
 * sink gives all events that are not acknowledged to other consumers at once. If the engine cannot be
 * reached for most of its `lease`, the sink delivers nothing: by then other consumers may have its
 * events.
 *
 * Errors: [PonosException.Fenced] if the event does not belong to this consumer any more, because it
 * was acknowledged before, or not in time; [PonosException.Conflict] while an earlier answer to it is
 * on its way; [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
 *
 * Cost: one round trip; concurrent calls share it.
 */
public class Sink<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) : Feed<SinkItem<T>>(readsAhead = false) {
    /**
     * Acknowledges several events. When this returns, none of them is delivered again. Gaps and deletions
     * among them are ignored.
     *
     * Errors: the first error, if there is one; the other events are acknowledged anyway.
     *
     * Cost: one round trip for all.
     */
    public suspend fun ack(
        events: Iterable<SinkItem<*>>,
    ) {
        handle.call("sink.ack", events.tickets())
    }

    /** Waits until there is something to take, or the end. */
    override suspend fun wait(
        max: Int,
    ) {
        handle.call("sink.wait", max)
    }

    /** Returns the events that are there, at most `max`, without waiting; nothing at the end. */
    override fun take(
        max: Int,
    ): List<SinkItem<T>>? {
        val answer = handle.now("sink.take", max)
        return answer?.asSinkItems(codec, handle)
    }

    /**
     * Leaves the group. Acknowledgements that were given before are sent; events that are not acknowledged
     * go to other consumers at once. A second call does nothing.
     *
     * Errors: [PonosException.Timeout] or [PonosException.Unavailable] if the engine cannot be reached;
     * then others get the events after its `lease`.
     */
    public suspend fun close() {
        isClosed = true
        closing(handle) { handle.call("sink.close") }
    }

    /** Runs [block], and then [close], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (Sink<T>) -> R): R = endAfter({ close() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "Sink" else "Sink(${handle.name})"
}

/**
 * A stream: a log of events that any number of readers and consumer groups can read.
 *
 * Errors: [PonosException.Invalid] for a bad topic, key or size, [PonosException.Closed],
 * [PonosException.Timeout], [PonosException.Unavailable], [PonosException.Limited] if the stream is
 * full.
 *
 * Cost: one round trip; concurrent calls share it.
 */
public class Stream<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) {
    /** The name that it was opened with. */
    public val name: String get() = handle.name

    /**
     * Publishes an event. If the client has to retry, the event is still published only once. The `topic`
     * can have levels, separated by dots, such as "created.eu".
     *
     * Errors: [PonosException.Invalid] for a bad topic (1 to 255 bytes, no white space or wildcards) or a
     * payload over `maxValue`; [PonosException.Conflict] if `expectLast` does not hold;
     * [PonosException.NotFound] if `ifExists` is given and there is no stream; [PonosException.Limited] if
     * the stream is full of events that a group has not acknowledged.
     *
     * Consistency: when this returns, the event has its number, and every reader and group will get it.
     *
     * @param key The ordering key, up to 1 KiB. A group with `order` by key gets the events of one key one
     * after the other. Default: none.
     * @param headers Names and values that are sent with the payload, up to 16 KiB.
     * @param dedupId An id against duplicates. If the stream already has an event with this id, nothing is
     * published. Ids are remembered for at least two minutes, unless a million newer ones come.
     * @param delay How long to wait before the event is published, up to 365 days. Default: no delay.
     * @param expectLast Only if the last event has this number; 0 means that there is no event.
     * @param ifExists Only if the stream exists.
     */
    public suspend fun publish(
        topic: String,
        payload: T,
        key: String? = null,
        headers: Map<String, String> = emptyMap(),
        dedupId: String? = null,
        delay: Duration? = null,
        expectLast: Long = Unset.NUMBER,
        ifExists: Boolean = false,
    ): Published {
        val options = listOf<Any?>(
            key,
            headers.lower(),
            dedupId,
            delay,
            Unset.orNull(expectLast),
            ifExists,
        )
        val answer = handle.call("stream.publish", topic, codec.write(payload), options)
        return answer.asPublished()
    }

    /**
     * Publishes 1 to 1,000 events in order, all or none.
     *
     * Errors: as `publish`. If one event is refused, the whole batch is.
     *
     * @param expectLast Only if the last event has this number; 0 means that there is no event.
     * @param ifExists Only if the stream exists.
     */
    public suspend fun publishBatch(
        messages: List<Message<T>>,
        expectLast: Long = Unset.NUMBER,
        ifExists: Boolean = false,
    ): List<Published> {
        val options = listOf<Any?>(
            Unset.orNull(expectLast),
            ifExists,
        )
        val answer = handle.call("stream.publish_batch", messages.map { it.lower(codec) }, options)
        return answer.asListOf { it.asPublished() }
    }

    /**
     * Publishes an event and waits for a reply to it. A consumer sends the reply with `reply`.
     *
     * Errors: as `publish`; [PonosException.Invalid] for a `timeout` below 1 ms or over 100 years;
     * [PonosException.Timeout] if no reply came in time, and [PonosException.Closed] if the stream was
     * closed meanwhile: a consumer may still work on the request then.
     *
     * Cost: two round trips, and the time of the consumer.
     *
     * @param timeout How long to wait for the reply. Has to be given.
     */
    public suspend fun request(
        topic: String,
        payload: T,
        timeout: Duration,
    ): T {
        val options = listOf<Any?>(
            timeout,
        )
        val answer = handle.call("stream.request", topic, codec.write(payload), options)
        return answer.asValue(codec)
    }

    /**
     * Replies to an event that was published by `request`. Returns whether the reply could be delivered:
     * on Redis and SQLite, whether the client that asked is still connected, even if the request has timed
     * out; in memory, whether the call still waits; on Postgres, true unless the call was of this client.
     *
     * Errors: [PonosException.Invalid] if the event is not a request, or for a payload over `maxValue`.
     *
     * Cost: one round trip.
     */
    public suspend fun reply(
        event: StreamEvent<*>,
        payload: T,
    ): Boolean {
        val answer = handle.call("stream.reply", event.headers.lower(), codec.write(payload))
        return answer.asBoolean()
    }

    /**
     * Removes an event: readers and groups that have not read it yet will not get it. Returns whether it
     * was there. Its number is not used again.
     *
     * Errors: [PonosException.Invalid] for a bad id.
     *
     * Cost: three round trips.
     */
    public suspend fun remove(
        id: String,
    ): Boolean {
        val answer = handle.call("stream.remove", id)
        return answer.asBoolean()
    }

    /**
     * Deletes the stream with its events and groups; returns whether it existed. Readers and sinks get an
     * item that says so. They stay open, and continue when the next publish or sink creates the stream
     * again.
     *
     * Cost: three round trips, and one for each 500 groups after the first 500.
     */
    public suspend fun destroy(): Boolean {
        val answer = handle.call("stream.destroy")
        return answer.asBoolean()
    }

    /**
     * Deletes a consumer group, also the events that it has not acknowledged; returns whether it existed.
     * An open sink creates the group again, behind the last event that it has taken.
     *
     * Cost: two round trips.
     */
    public suspend fun deleteGroup(
        group: String,
    ): Boolean {
        val answer = handle.call("stream.delete_group", group)
        return answer.asBoolean()
    }

    /**
     * Is the deprecated name of `deleteGroup`.
     *
     * Deprecated: use `deleteGroup`.
     */
    @Deprecated("use `deleteGroup`")
    public suspend fun disband(
        group: String,
    ): Boolean {
        val answer = handle.call("stream.disband", group)
        return answer.asBoolean()
    }

    /**
     * Returns the statement that publishes an event in a Postgres transaction of your own. The event is
     * appended when that commits, also to a stream that is full, and not at all if it rolls back.
     *
     * Errors: [PonosException.Invalid] as for `publish`, for `expectLast` and `ifExists`, and on other
     * engines; [PonosException.Closed].
     *
     * Cost: none; the statement inserts one row.
     *
     * @param key The ordering key, up to 1 KiB. A group with `order` by key gets the events of one key one
     * after the other. Default: none.
     * @param headers Names and values that are sent with the payload, up to 16 KiB.
     * @param dedupId An id against duplicates. If the stream already has an event with this id, nothing is
     * published. Ids are remembered for at least two minutes, unless a million newer ones come.
     * @param delay How long to wait before the event is published, up to 365 days. Default: no delay.
     * @param expectLast Only if the last event has this number; 0 means that there is no event.
     * @param ifExists Only if the stream exists.
     */
    public fun publishStatement(
        topic: String,
        payload: T,
        key: String? = null,
        headers: Map<String, String> = emptyMap(),
        dedupId: String? = null,
        delay: Duration? = null,
        expectLast: Long = Unset.NUMBER,
        ifExists: Boolean = false,
    ): Statement {
        val options = listOf<Any?>(
            key,
            headers.lower(),
            dedupId,
            delay,
            Unset.orNull(expectLast),
            ifExists,
        )
        val answer = handle.now("stream.publish_statement", topic, codec.write(payload), options)
        return answer.asStatement()
    }

    /**
     * Opens a reader. It gets every event from its start on, in order, each once.
     *
     * Errors: [PonosException.Invalid] for a bad start, pattern or speed; [PonosException.NotFound] if the
     * reader is to start after an event, and the stream was deleted since then.
     *
     * Cost: one round trip to open, one for each 500 past events, none for new ones.
     *
     * @param from Where to start. Default: with events that are published from now on.
     * @param topics Patterns of the topics to read. `*` matches one level, `>` all that follow. Default:
     * all topics.
     * @param replay Replays past events at their original pace, multiplied by this factor: 2 is twice as
     * fast. Default: as fast as possible.
     */
    public suspend fun reader(
        from: Start? = null,
        topics: List<String> = emptyList(),
        replay: Double? = null,
    ): Reader<T> {
        val options = listOf<Any?>(
            from?.raw,
            topics,
            replay,
        )
        val answer = handle.call("stream.reader", options)
        return Reader(answer.asHandle(), codec)
    }

    /**
     * Joins a consumer group, and creates it if it does not exist. Each event goes to one consumer of the
     * group, until it is acknowledged. The options `from`, `lease`, `maxInFlight` and `prefetch` are those
     * of this consumer. All others belong to the group: its first consumer sets them, and later ones leave
     * them out or give the same. They may add `backoff`, `maxDeliver` and `deadLetter`; other changes need
     * `editGroup`.
     *
     * Errors: [PonosException.Invalid] for a bad name or option, or if the group has other options;
     * [PonosException.NotFound] as for `reader`.
     *
     * Consistency: a new group gets every event that is published after this returns.
     *
     * Cost: two round trips.
     *
     * @param from Where a new group starts. Default: with events that are published from now on.
     * @param topics Patterns of the topics to read. `*` matches one level, `>` all that follow. Default:
     * all topics.
     * @param order Which events come in order: `none` (the default), the events of one `key`, or all of
     * them (`total`).
     * @param partitions For an order by key: how many partitions the keys are divided into, 1 to 1,024.
     * Each partition has one consumer at a time. Default: 64.
     * @param ackWait How long a consumer may take to acknowledge an event; then it is delivered again.
     * Default: 30 s.
     * @param backoff The pauses before the second, third … delivery of an event; the last one is used for
     * all that follow. Default: no pause.
     * @param maxDeliver How often an event is delivered at most; then it is a dead letter. Default: no
     * limit.
     * @param deadLetter The name of the stream that gets the dead letters, with the reason in the header
     * "ponos-reason", and the last error of a handler in "ponos-error". It is in the same scope as this
     * stream: if this one was opened without a scope, that is the scope with its own name. Default: they
     * are dropped.
     * @param maxInFlight How many events may be delivered and not acknowledged at the same time. Default:
     * 1,000.
     * @param prefetch How many events are fetched ahead of the program. That uses up none of their
     * deliveries. Default: 256.
     * @param lease How long this consumer keeps its events without a heartbeat, from 1 s to 5 min.
     * Default: 5 s.
     * @param ifExists Joins only if the stream exists, and never creates it again. Otherwise the error is
     * [PonosException.NotFound].
     */
    public suspend fun sink(
        group: String,
        from: Start? = null,
        topics: List<String> = emptyList(),
        order: Ordering? = null,
        partitions: Int? = null,
        ackWait: Duration? = null,
        backoff: List<Duration> = emptyList(),
        maxDeliver: Int? = null,
        deadLetter: String? = null,
        maxInFlight: Int? = null,
        prefetch: Int? = null,
        lease: Duration? = null,
        ifExists: Boolean = false,
    ): Sink<T> {
        val options = listOf<Any?>(
            from?.raw,
            topics,
            order,
            partitions,
            ackWait,
            backoff,
            maxDeliver,
            deadLetter,
            maxInFlight,
            prefetch,
            lease,
            ifExists,
        )
        val answer = handle.call("stream.sink", group, options)
        return Sink(answer.asHandle(), codec)
    }

    /**
     * Joins a consumer group, and calls a handler for each event. If the handler returns, the event is
     * acknowledged. If it fails, the error is logged and the event is delivered again, after the `backoff`
     * of the group. A group without one waits 100 ms, and twice as long after each further failure, up to
     * 30 s. By default this never ends: set `maxDeliver` and `deadLetter` to limit it.
     *
     * The event stays with its handler as long as it runs: its `ackWait` starts again and again. If this
     * process loses the event, for example because it cannot reach the engine for too long, the handler is
     * cancelled. A handler may also acknowledge the event itself, for example with `ackWith`, as its last
     * action.
     *
     * Errors: as `sink`; [PonosException.Invalid] for a concurrency below 1 or over 100,000.
     *
     * Consistency: at least once. If the process dies, other consumers get the events that its handlers
     * were working on.
     *
     * Cost: as `sink`, and a round trip for each acknowledgement; concurrent ones share it.
     *
     * @param from Where a new group starts. Default: with events that are published from now on.
     * @param topics Patterns of the topics to read. `*` matches one level, `>` all that follow. Default:
     * all topics.
     * @param order Which events come in order: `none` (the default), the events of one `key`, or all of
     * them (`total`).
     * @param partitions For an order by key: how many partitions the keys are divided into, 1 to 1,024.
     * Each partition has one consumer at a time. Default: 64.
     * @param ackWait How long a consumer may take to acknowledge an event; then it is delivered again.
     * Default: 30 s.
     * @param backoff The pauses before the second, third … delivery of an event; the last one is used for
     * all that follow. Default: no pause.
     * @param maxDeliver How often an event is delivered at most; then it is a dead letter. Default: no
     * limit.
     * @param deadLetter The name of the stream that gets the dead letters, with the reason in the header
     * "ponos-reason", and the last error of a handler in "ponos-error". It is in the same scope as this
     * stream: if this one was opened without a scope, that is the scope with its own name. Default: they
     * are dropped.
     * @param maxInFlight How many events may be delivered and not acknowledged at the same time. Default:
     * 1,000.
     * @param prefetch How many events are fetched ahead of the program. That uses up none of their
     * deliveries. Default: 256.
     * @param lease How long this consumer keeps its events without a heartbeat, from 1 s to 5 min.
     * Default: 5 s.
     * @param ifExists Joins only if the stream exists, and never creates it again. Otherwise the error is
     * [PonosException.NotFound].
     * @param concurrency How many events may be processed at the same time. Default: 64.
     * @param grace How long handlers may continue after `close`, before they are cancelled. Default: 10 s.
     * @param shareWith Another consumer, usually of another stream, whose `concurrency` then limits the
     * handlers of both, in fair shares. Any number can share a limit. Each has its own handler and other
     * options, and is closed by itself. Default: a limit of its own.
     * @param context Added to the context of each handler. Default: threads of `Dispatchers.IO`, as many as are needed.
     */
    public suspend fun serve(
        group: String,
        from: Start? = null,
        topics: List<String> = emptyList(),
        order: Ordering? = null,
        partitions: Int? = null,
        ackWait: Duration? = null,
        backoff: List<Duration> = emptyList(),
        maxDeliver: Int? = null,
        deadLetter: String? = null,
        maxInFlight: Int? = null,
        prefetch: Int? = null,
        concurrency: Int? = null,
        grace: Duration? = null,
        context: CoroutineContext = EmptyCoroutineContext,
        lease: Duration? = null,
        shareWith: Serving? = null,
        ifExists: Boolean = false,
        handler: suspend (Delivery<T>) -> Unit,
    ): Serving {
        val options = listOf<Any?>(
            from?.raw,
            topics,
            order,
            partitions,
            ackWait,
            backoff,
            maxDeliver,
            deadLetter,
            maxInFlight,
            prefetch,
            lease,
            ifExists,
            concurrency,
            grace,
            shareWith?.handle,
        )
        val serving = handle.call("stream.serve", group, options).asHandle()
        serveEvents(serving, name, context, codec, handler)
        return Serving(serving)
    }

    /** The same, for a call that gives its handler by position. */
    public suspend fun serve(
        group: String,
        from: Start?,
        topics: List<String>,
        order: Ordering?,
        partitions: Int?,
        ackWait: Duration?,
        backoff: List<Duration>,
        maxDeliver: Int?,
        deadLetter: String?,
        maxInFlight: Int?,
        prefetch: Int?,
        concurrency: Int?,
        grace: Duration?,
        context: CoroutineContext,
        handler: suspend (Delivery<T>) -> Unit,
    ): Serving = serve(group, from, topics, order, partitions, ackWait, backoff, maxDeliver, deadLetter, maxInFlight, prefetch, concurrency, grace, context, null, null, false, handler)

    /** The same, for a call that gives its handler by position. */
    public suspend fun serve(
        group: String,
        from: Start?,
        topics: List<String>,
        order: Ordering?,
        partitions: Int?,
        ackWait: Duration?,
        backoff: List<Duration>,
        maxDeliver: Int?,
        deadLetter: String?,
        maxInFlight: Int?,
        prefetch: Int?,
        concurrency: Int?,
        grace: Duration?,
        context: CoroutineContext,
        lease: Duration?,
        handler: suspend (Delivery<T>) -> Unit,
    ): Serving = serve(group, from, topics, order, partitions, ackWait, backoff, maxDeliver, deadLetter, maxInFlight, prefetch, concurrency, grace, context, lease, null, false, handler)

    /** The same, for a call that gives its handler by position. */
    public suspend fun serve(
        group: String,
        from: Start?,
        topics: List<String>,
        order: Ordering?,
        partitions: Int?,
        ackWait: Duration?,
        backoff: List<Duration>,
        maxDeliver: Int?,
        deadLetter: String?,
        maxInFlight: Int?,
        prefetch: Int?,
        concurrency: Int?,
        grace: Duration?,
        context: CoroutineContext,
        lease: Duration?,
        shareWith: Serving?,
        handler: suspend (Delivery<T>) -> Unit,
    ): Serving = serve(group, from, topics, order, partitions, ackWait, backoff, maxDeliver, deadLetter, maxInFlight, prefetch, concurrency, grace, context, lease, shareWith, false, handler)

    /**
     * Returns the length, the size and the settings of the stream, and the state of its groups; nothing if
     * it does not exist.
     */
    public suspend fun info(): StreamInfo? {
        val answer = handle.call("stream.info")
        return answer?.asStreamInfo()
    }

    /**
     * Ends this handle: its readers end, and its sinks leave their groups. Other handles of the stream go
     * on, and the stream itself stays at the engine. A second call does nothing.
     */
    public suspend fun release() {
        closing(handle) { handle.call("stream.release") }
    }

    /**
     * Ends all handles of the stream in this client, each as `release` does. It warns if that ends a
     * reader or sink of another handle. A second call does nothing.
     */
    public suspend fun close() {
        closing(handle) { handle.call("stream.close") }
    }

    /**
     * Returns the name of the codec that the stream has. With `inspect` it may be another than it was
     * opened with.
     */
    public val storedCodec: String
        get() = handle.now("stream.stored_codec").asText()

    /**
     * Reads a page of up to `max` events or about 16 MiB, without waiting for new ones. The next page
     * starts behind the last event, and is empty at the end.
     *
     * Errors: as `reader`; [PonosException.Invalid] unless `max` is from 1 to 10,000.
     *
     * Cost: a few round trips, and one for each 200 events.
     */
    public suspend fun events(
        start: Start,
        max: Int,
    ): List<StoredEvent> {
        val answer = handle.call("stream.events", start.raw, max)
        return answer.asListOf { it.asStoredEvent() }
    }

    /**
     * Returns the options, the position and the consumers of a group, and why its events wait.
     *
     * Errors: [PonosException.NotFound] if there is no such group.
     *
     * Cost: three round trips.
     */
    public suspend fun group(
        group: String,
    ): GroupDetails {
        val answer = handle.call("stream.group", group)
        return answer.asGroupDetails()
    }

    /**
     * Returns the numbers of a group over the last day, oldest first: one sample a minute for the last
     * hour, and four an hour before that. Its consumers store them, so there are none of a time without
     * consumers, or in which nothing changed.
     *
     * Errors: [PonosException.NotFound] if there is no such group.
     *
     * Cost: two round trips.
     */
    public suspend fun history(
        group: String,
    ): List<GroupSample> {
        val answer = handle.call("stream.history", group)
        return answer.asListOf { it.asGroupSample() }
    }

    /**
     * Says how many events `seek` would drop, and how many it would deliver again. It changes nothing.
     *
     * Errors: [PonosException.NotFound] if there is no such group.
     *
     * Cost: a few round trips.
     */
    public suspend fun previewSeek(
        group: String,
        start: Start,
    ): SeekPreview {
        val answer = handle.call("stream.preview_seek", group, start.raw)
        return answer.asSeekPreview()
    }

    /**
     * Lists the oldest `max` events that a group has taken and not settled.
     *
     * Errors: [PonosException.NotFound] if there is no such group; [PonosException.Invalid] unless `max`
     * is from 1 to 10,000.
     *
     * Cost: two round trips, and one for each run of neighbouring events.
     */
    public suspend fun pending(
        group: String,
        max: Int,
    ): List<PendingEvent> {
        val answer = handle.call("stream.pending", group, max)
        return answer.asListOf { it.asPendingEvent() }
    }

    /**
     * Says why a group, or one event in it, waits, and what would end the wait.
     *
     * Errors: [PonosException.NotFound] if there is no such group or event.
     *
     * Cost: as `pending`.
     *
     * @param event The id of one event. Default: the whole group.
     */
    public suspend fun why(
        group: String,
        event: String? = null,
    ): Why {
        val options = listOf<Any?>(
            event,
        )
        val answer = handle.call("stream.why", group, options)
        return answer.asWhy()
    }

    /**
     * Changes options of a group, also for its running consumers. One that still asks for the old options
     * may join, and gets the new ones.
     *
     * Errors: [PonosException.NotFound] if there is no such group; [PonosException.Invalid] for a bad
     * option.
     *
     * Cost: three round trips.
     *
     * @param ackWait How long a consumer may take to acknowledge an event.
     * @param backoff The pauses before the second, third … delivery; a single 0 for no pause.
     * @param maxDeliver How often an event is delivered at most; 0 means no limit.
     * @param deadLetter The stream that gets the dead letters; empty for none.
     */
    public suspend fun editGroup(
        group: String,
        ackWait: Duration? = null,
        backoff: List<Duration> = emptyList(),
        maxDeliver: Int? = null,
        deadLetter: String? = null,
    ) {
        val options = listOf<Any?>(
            ackWait,
            backoff,
            maxDeliver,
            deadLetter,
        )
        handle.call("stream.edit_group", group, options)
    }

    /**
     * Stops the delivery to a group until it is resumed. Handlers that run go on.
     *
     * Errors: [PonosException.NotFound] if there is no such group.
     */
    public suspend fun pause(
        group: String,
    ) {
        handle.call("stream.pause", group)
    }

    /**
     * Lets a paused group go on.
     *
     * Errors: [PonosException.NotFound] if there is no such group.
     */
    public suspend fun resume(
        group: String,
    ) {
        handle.call("stream.resume", group)
    }

    /**
     * Moves a group back or forward, as if it were created with this start. Its pending events are
     * dropped, and their handlers cancelled.
     *
     * Errors: [PonosException.NotFound] if there is no such group.
     *
     * Cost: a few round trips.
     */
    public suspend fun seek(
        group: String,
        start: Start,
    ) {
        handle.call("stream.seek", group, start.raw)
    }

    /**
     * Settles a pending event for one group, without a dead letter; returns whether it was pending. Its
     * handler is cancelled.
     *
     * Errors: [PonosException.NotFound] if there is no such group.
     *
     * Cost: three round trips.
     */
    public suspend fun skip(
        group: String,
        id: String,
    ): Boolean {
        val answer = handle.call("stream.skip", group, id)
        return answer.asBoolean()
    }

    /**
     * Delivers the dead letters of a group to that group again, with their old ids and a new count of
     * deliveries.
     *
     * Errors: [PonosException.NotFound] if there is no such group; [PonosException.Invalid] if it has no
     * `deadLetter`; [PonosException.Conflict] if events are trimmed meanwhile.
     *
     * Consistency: at least once, if a failed call is repeated.
     *
     * Cost: it reads the dead-letter stream, and takes up to three round trips for each letter.
     *
     * @param event Only that of this event: the id in its header "ponos-id". Default: all of the group.
     * @param max The most dead letters to send, oldest first; up to 10,000. Default: 1,000.
     */
    public suspend fun redrive(
        group: String,
        event: String? = null,
        max: Int? = null,
    ): Redriven {
        val options = listOf<Any?>(
            event,
            max,
        )
        val answer = handle.call("stream.redrive", group, options)
        return answer.asRedriven()
    }

    /**
     * Trims all events, and returns how many they were. Groups and delayed events stay. Readers and groups
     * get a gap for the events that they had not fetched.
     */
    public suspend fun purge(): Int {
        val answer = handle.call("stream.purge")
        return answer.asCount()
    }

    /** The same object, with values of another type. Both codecs must have the same name. */
    public fun <V : Any> withCodec(codec: Codec<V>): Stream<V> = Stream(handle, codec.namedAs(this.codec))

    /** Runs [block], and then [release], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (Stream<T>) -> R): R = endAfter({ release() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "Stream" else "Stream(${handle.name})"
}

/**
 * Every event of a stream from its start on, in order, each once.
 *
 * Besides events, a reader returns two other items. A gap says that events were trimmed before they
 * could be read. A deletion says that the stream was deleted; what follows belongs to the new stream
 * of that name. If the engine cannot be reached, the reader waits. It ends when the stream or the
 * reader is closed.
 */
public class Reader<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) : Feed<StreamItem<T>>(readsAhead = true) {
    /** Waits until there is something to take, or the end. */
    override suspend fun wait(
        max: Int,
    ) {
        handle.call("reader.wait", max)
    }

    /** Returns the events that are there, at most `max`, without waiting; nothing at the end. */
    override fun take(
        max: Int,
    ): List<StreamItem<T>>? {
        val answer = handle.now("reader.take", max)
        return answer?.asStreamItems(codec)
    }

    /**
     * Returns the position of the reader. Another reader that starts there continues after the last item
     * that this one has returned. In a stream with parts, it has an id for each part.
     */
    public val position: String
        get() = handle.now("reader.position", buffered).asText()

    /** Closes the reader. */
    public fun close() {
        isClosed = true
        handle.now("reader.close")
    }

    /** Runs [block], and then [close], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (Reader<T>) -> R): R = endAfter({ close() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "Reader" else "Reader(${handle.name})"
}

/**
 * Several streams, read as one. Events are ordered by time, then by the number of the stream; events
 * of one stream always keep their order. Gaps and deletions come at their place in the stream. It ends
 * when all streams are closed, or when this reader is.
 */
public class MergedReader<T : Any> internal constructor(
    internal val handle: Handle,
    private val codecs: List<Codec<out T>>,
) : Feed<Merged<T>>(readsAhead = true) {
    /** Waits until there is something to take, or the end. */
    override suspend fun wait(
        max: Int,
    ) {
        handle.call("merged.wait", max)
    }

    /** Returns the events that are there, at most `max`, without waiting; nothing at the end. */
    override fun take(
        max: Int,
    ): List<Merged<T>>? {
        val answer = handle.now("merged.take", max)
        return answer?.asMergedItems(codecs)
    }

    /** Closes the reader. */
    public fun close() {
        isClosed = true
        handle.now("merged.close")
    }

    /** Runs [block], and then [close], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (MergedReader<T>) -> R): R = endAfter({ close() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "MergedReader" else "MergedReader(${handle.name})"
}

/**
 * A task that a handler runs. Its writes are refused if another worker has the task by then.
 *
 * If the task is not done when the handler returns, call `giveUp`, `decline`, `postpone` or
 * `leaveOpen` before.
 *
 * Errors: [PonosException.Suspended] if the task goes on in a later run, and [PonosException.Fenced]
 * if another worker has it: pass these on; [PonosException.Invalid] for a name that is used twice in a
 * run, and for a call inside a step of a workflow.
 *
 * Errors: [PonosException.Suspended] if the task goes on in a later run, and [PonosException.Fenced]
 * if another worker has it: pass these on.
 */
public class PonosJob<T : Any> internal constructor(
    internal val handle: Handle,
    /** The codec of its values. */
    public val codec: Codec<T>,
) {
    /** Returns the id of its task. */
    public val id: String
        get() = handle.now("job.id").asText()

    /** Returns its kind. */
    public val kind: String
        get() = handle.now("job.kind").asText()

    /** Returns its kind, under the name that an `Invocation` of a command has for it. */
    public val name: String
        get() = handle.now("job.name").asText()

    /** Returns its payload. */
    public val payload: T
        get() = handle.now("job.payload").asValue(codec)

    /** Returns the version of its payload. */
    public val version: Int
        get() = handle.now("job.version").asCount()

    /** Returns whether this run or an earlier one has a checkpoint of this name that is done. */
    public fun remembers(
        name: String,
    ): Boolean {
        val answer = handle.now("job.remembers", name)
        return answer.asBoolean()
    }

    /**
     * Returns the value that `remember` or `once` has stored under this name.
     *
     * Errors: [PonosException.NotFound] if there is none.
     */
    public fun recall(
        name: String,
    ): T {
        val answer = handle.now("job.recall", name)
        return answer.asValue(codec)
    }

    /** Returns its key; empty if it has none. */
    public val key: String
        get() = handle.now("job.key").asText()

    /** Returns its tenant; empty if it has none. */
    public val tenant: String
        get() = handle.now("job.tenant").asText()

    /** Returns the number of this attempt, from 1: one more than the number of failures. */
    public val attempt: Int
        get() = handle.now("job.attempt").asCount()

    /** Returns how many tasks of the batch succeeded, if this task was added to run after them. */
    public val batchSucceeded: Long
        get() = handle.now("job.batch_succeeded").asUnsigned()

    /**
     * Returns how many tasks of the batch failed or were cancelled, if this task was added to run after
     * them.
     */
    public val batchFailed: Long
        get() = handle.now("job.batch_failed").asUnsigned()

    /**
     * Returns a fencing token: a number that is higher for each later run in the pool. Send it with writes
     * to other systems. If they keep the highest one for each task or key, they can refuse writes of a
     * worker that has lost the task.
     */
    public val fence: Long
        get() = handle.now("job.fence").asUnsigned()

    /** Returns the headers that its task was added with, sorted by name. */
    public val headers: Headers
        get() = handle.now("job.headers").asHeaders()

    /** Returns the header of this name as text; empty if there is none. */
    public fun header(
        name: String,
    ): String {
        val answer = handle.now("job.header", name)
        return answer.asText()
    }

    /** Returns the time until its `timeLimit` ends, if it has one. */
    public val timeLeft: Duration?
        get() = handle.now("job.time_left")?.asDuration()

    /**
     * Returns why its handler should stop, if it should: the worker closes and it may finish ("draining"),
     * the task was cancelled or its grace is over ("cancelled"), its time limit has ended ("deadline"), or
     * the worker has lost it or it is suspended ("fenced").
     *
     * It checks the lease by the clock, so it is right at once after a pause of the process. Ask before an
     * effect that must not be repeated.
     */
    public val stopReason: CancelLevel?
        get() = handle.now("job.stop_reason")?.asEnum<CancelLevel>()

    /** Begins its time limit again, or suspends it while its handler waits for a thread or a process. */
    internal fun setTimed(
        timed: Boolean,
    ) {
        handle.now("job.set_timed", timed)
    }

    /**
     * Returns for how long it stays with its worker without another heartbeat; nothing if nobody can take
     * it over.
     */
    internal fun leaseLeft(): Duration? {
        val answer = handle.now("job.lease_left")
        return answer?.asDuration()
    }

    /**
     * Says that its handler has ended after its task was suspended. Then the task runs again, with more
     * time for that branch.
     */
    internal fun noteLateEnd() {
        handle.now("job.note_late_end")
    }

    /** Fails with the error that a handler is cancelled with, if it has to stop. */
    internal fun check() {
        handle.now("job.check")
    }

    /**
     * Returns the results of the tasks that it came `after`, or of its batch, in their order. There is
     * nothing in the place of a task that has failed, was cancelled or has returned nothing.
     *
     * Errors: [PonosException.Fenced] if another worker has the task by now: stop;
     * [PonosException.Closed], [PonosException.Timeout], [PonosException.Unavailable].
     *
     * Cost: one round trip.
     */
    public suspend fun results(): List<T?> {
        return handle.callInOrder("job.results") { answer ->
            answer.asListOf { it?.asValue(codec) }
        }
    }

    /**
     * Reports the progress of the task; `info` and `watchProgress` of the task show it. A replay does not
     * report it again.
     *
     * Errors: [PonosException.Fenced] if another worker has the task by now: stop;
     * [PonosException.Invalid] above `maxValue`; [PonosException.Closed], [PonosException.Timeout],
     * [PonosException.Unavailable].
     *
     * Cost: one round trip, which concurrent calls share.
     */
    public suspend fun progress(
        text: String,
    ) {
        handle.callInOrder("job.progress", text) {}
    }

    /**
     * Reports that a resident has started well, which `waitReady` of its task waits for. One that calls
     * `receive` need not call this.
     *
     * Errors: [PonosException.Invalid] for a task that is no resident; [PonosException.Fenced] if another
     * worker has it by now: stop.
     *
     * Cost: one round trip, which concurrent calls share.
     */
    public suspend fun reportReady() {
        handle.callInOrder("job.report_ready") {}
    }

    /**
     * Adds a line to the log of the task, which `logs` of the task and its page in the dashboard show. A
     * line is cut after 2,000 bytes. A replay does not add it again.
     *
     * Errors: [PonosException.Fenced] if another worker has the task by now: stop.
     *
     * Consistency: the line is sent at once, and is stored before the task ends. A crash loses at most the
     * last line.
     *
     * Cost: one write; the call waits only for earlier lines.
     */
    public suspend fun log(
        text: String,
    ) {
        handle.callInOrder("job.log", text) {}
    }

    /**
     * Adds a child task to the same pool, unless another worker has this task by now, and returns its id.
     * It has the same tenant, if the options name none.
     *
     * Errors: [PonosException.Fenced] if another worker has the task by now: stop; those of the pool's
     * `enqueue`.
     *
     * Consistency: when this returns, the child is stored. A replay gets the same id, and adds nothing. A
     * retry adds those children again that no checkpoint has followed: give each a `taskId` to get it
     * once.
     *
     * Cost: one round trip.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    public suspend fun enqueue(
        kind: String,
        payload: T,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): String {
        val options = listOf<Any?>(
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers.lower(),
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        )
        return handle.callInOrder("job.enqueue", kind, codec.write(payload), options) { answer ->
            answer.asText()
        }
    }

    /**
     * Stores the result of a finished part of the task, so that a retry can skip that part: see
     * `remembers` and `recall`. `once` does all three.
     *
     * Errors: as `progress`.
     *
     * Consistency: it is kept until the task is done. If the worker dies before this returns, the part may
     * run again.
     *
     * Cost: one round trip, which concurrent calls share.
     */
    public suspend fun remember(
        name: String,
        result: T,
    ) {
        handle.callInOrder("job.remember", name, currentOrigin(), codec.writeResult(result)) {}
    }

    /**
     * Waits for the next message to a resident, and returns whether there is one. If not, the resident
     * ends here, and its handler returns.
     *
     * Messages come in order. Several that wait are handed out one after the other, and count together:
     * the answers and the kept state are stored with them, in one atomic step, when the handler asks for
     * more. If the handler fails before that, its next run gets them again.
     *
     * Errors: [PonosException.Invalid] for a task that was not started by `dispatch`;
     * [PonosException.Fenced] if another worker has the resident by now: that one gets the messages.
     *
     * Cost: one round trip, which concurrent calls share.
     */
    public suspend fun receive(): Boolean {
        return handle.callInOrder("job.receive") { answer ->
            answer.asBoolean()
        }
    }

    /**
     * Ends the task with this result, together with a step on maps and streams: all is stored, or nothing.
     * What the handler returns after that changes nothing.
     *
     * So the effects of a task are exact, however often it runs. The pool and all maps and streams of the
     * step have to be in one scope.
     *
     * Errors: [PonosException.Fenced] if another worker has the task by now; [PonosException.Conflict] if
     * a condition of the step does not hold; [PonosException.Invalid] if a part of the step is not in the
     * scope of the pool; the errors of its parts. Then nothing was stored, and the task continues.
     *
     * Cost: one round trip.
     */
    public suspend fun doneWith(
        result: T,
        step: Step,
    ) {
        handle.callInOrder("job.done_with", codec.writeResult(result), step.parts) {}
    }

    /**
     * Ends the messages that the resident has received so far, together with a step on maps and streams:
     * the kept state, the answers and the step are stored, or nothing.
     *
     * Errors: as `doneWith`. After an error, `receive` returns the messages again.
     */
    public suspend fun ackWith(
        step: Step,
    ) {
        handle.callInOrder("job.ack_with", step.parts) {}
    }

    /** Returns the payload of the last message to the resident. */
    public val message: T
        get() = handle.now("job.message").asValue(codec)

    /** Returns whether the last message is a request, which the resident has to `answer`. */
    public val asks: Boolean
        get() = handle.now("job.asks").asBoolean()

    /**
     * Answers the last message, if it was a request. The caller gets the answer when the handler receives
     * the next message.
     */
    public fun answer(
        payload: T,
    ) {
        handle.now("job.answer", codec.write(payload))
    }

    /**
     * Keeps the state of the resident, together with the last message. Its next run gets it, on whatever
     * worker.
     */
    public fun keep(
        state: T,
    ) {
        handle.now("job.keep", codec.write(state))
    }

    /** Returns the state that the resident has kept last, also in an earlier run; nothing if there is none. */
    public val kept: T?
        get() = handle.now("job.kept")?.asValue(codec)

    /** Makes the task a dead letter with this reason when the handler returns or fails: it is not retried. */
    public fun giveUp(
        reason: String,
    ) {
        handle.now("job.give_up", reason)
    }

    /**
     * The result of the handler cannot be encoded. Gives the task up, unless nobody reads that. Returns
     * whether it has.
     */
    internal fun refuseResult(
        cause: String,
    ): Boolean {
        val answer = handle.now("job.refuse_result", cause)
        return answer.asBoolean()
    }

    /** Why the attempt fails although its handler returns now, with a result of this size. */
    internal fun failureOfReturn(
        resultBytes: Long,
    ): String? {
        val answer = handle.now("job.failure_of_return", resultBytes)
        return answer?.asText()
    }

    /** Whether the task becomes a dead letter if this attempt fails. */
    internal fun isLastAttempt(): Boolean {
        val answer = handle.now("job.is_last_attempt")
        return answer.asBoolean()
    }

    /** If this attempt fails, the task is retried after this delay, even if it has no retries left. */
    internal fun retryAfter(
        delay: Duration,
    ) {
        handle.now("job.retry_after", delay)
    }

    /**
     * Says that this worker cannot run the task, for example because a newer program has written its
     * payload. When the handler returns or fails, the task goes to another worker without using a retry.
     * If all have declined it, the attempt fails with this reason.
     *
     * A handler that fails because the payload cannot be decoded declines its task without this call.
     */
    public fun decline(
        reason: String,
    ) {
        handle.now("job.decline", reason)
    }

    /** Runs the task again after this time, when the handler has returned. This does not count as a retry. */
    public fun postpone(
        pause: Duration,
    ) {
        handle.now("job.postpone", pause)
    }

    /**
     * Leaves the task open when the handler returns, and returns a token. Any program can then end the
     * task with this token, by `complete` or `fail` of the pool. If that does not happen within this time,
     * the task is retried.
     */
    public fun leaveOpen(
        within: Duration,
    ): String {
        val answer = handle.now("job.leave_open", within)
        return answer.asText()
    }

    /**
     * Waits for this time, counted from the first run that gets here. Unless that is short, the task is
     * suspended: its handler is stopped, it holds no worker, and afterwards the handler is called again
     * from its top.
     *
     * Cost: one round trip; none if it is stored.
     */
    public suspend fun sleep(
        name: String,
        time: Duration,
    ) {
        handle.waitFor("job.sleep", name, currentOrigin(), time) {}
    }

    /**
     * Waits for the `signal` of this name and returns its value; nothing if the `timeout` is over first.
     * The signal may have come earlier. Meanwhile the task is suspended, as in `sleep`.
     *
     * Consistency: all runs get the same outcome.
     *
     * Cost: one round trip, and one more for a time-out.
     *
     * @param timeout How long it waits at most, counted from the first run that gets here. Default: no
     * limit.
     */
    public suspend fun wait(
        name: String,
        timeout: Duration? = null,
    ): T? {
        val options = listOf<Any?>(
            timeout,
        )
        return handle.waitFor("job.wait", name, currentOrigin(), options) { answer ->
            handle.readStored(name) { answer?.asValue(codec) }
        }
    }

    /**
     * Waits until one of several checkpoints has its outcome, and returns the name of that; empty text if
     * the `timeout` is over first. They are signals, or children of `start`. The call that waits for that
     * checkpoint then returns its value at once.
     *
     * Consistency: all runs get the same name.
     *
     * Cost: three round trips; none if it is stored.
     *
     * @param timeout How long it waits at most, counted from the first run that gets here. Default: no
     * limit.
     */
    public suspend fun first(
        name: String,
        among: List<String>,
        timeout: Duration? = null,
    ): String {
        val options = listOf<Any?>(
            timeout,
        )
        return handle.waitFor("job.first", name, currentOrigin(), among, options) { answer ->
            answer.asText()
        }
    }

    /**
     * Adds a child task, once for all runs, and returns its result: `start`, and then `join`.
     *
     * Errors: those of both.
     *
     * Cost: two round trips; none if it is stored.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     * @param timeout How long it waits at most, counted from the first run that gets here. Then the child
     * is cancelled, unless another task has added it or waits for it. Default: no limit.
     */
    public suspend fun call(
        name: String,
        kind: String,
        payload: T,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
        timeout: Duration? = null,
    ): T? {
        val options = listOf<Any?>(
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers.lower(),
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
            timeout,
        )
        return handle.waitFor("job.call", name, currentOrigin(), kind, codec.write(payload), options) { answer ->
            handle.readStored(name) { answer?.asValue(codec) }
        }
    }

    /**
     * As `call` with the name of a kind, for a kind that has types of its own.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     * @param timeout How long it waits at most, counted from the first run that gets here. Then the child
     * is cancelled, unless another task has added it or waits for it. Default: no limit.
     */
    public suspend fun <P : Any, R : Any> call(
        name: String,
        kind: TaskKind<P, R>,
        payload: P,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
        timeout: Duration? = null,
    ): R {
        checkTimeout(timeout)
        withCodec(kind.payload).start(
            name,
            kind.name,
            payload,
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers,
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        )
        return resultOf(kind) { joinCalled(name, timeout) }
    }

    /**
     * Adds a child task, once for all runs, and returns its id. It has the tenant, the priority and the
     * headers of this task, unless the options name them. A child that no other task waits for is
     * cancelled when this task is done or cancelled, unless it is `detached`.
     *
     * Errors: those of the pool's `enqueue`, where each run gets a [PonosException.Conflict] again;
     * [PonosException.Invalid] for a child with the key of this task.
     *
     * Cost: one round trip; none if it is stored.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    public suspend fun start(
        name: String,
        kind: String,
        payload: T,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): String {
        val options = listOf<Any?>(
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers.lower(),
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        )
        return handle.callInOrder("job.start", name, currentOrigin(), kind, codec.write(payload), options) { answer ->
            answer.asText()
        }
    }

    /**
     * As `start` with the name of a kind, for a kind that has types of its own.
     *
     * @param taskId Its id. If its tenant adds it again with the same id, it is the same task. Default,
     * also for an empty one: a random id.
     * @param key Tasks of a tenant with the same key run one after the other, in the order in which they
     * were added, on the key's worker. Default: none.
     * @param atOnce How many tasks of its key may run at the same time. Default: 1.
     * @param tenant The tenant, such as a customer, that the task belongs to. Tenants share the workers
     * fairly. Default: none.
     * @param priority The priority, from 0 to 255. Within a tenant, higher ones start first. One more is
     * worth half a minute of waiting. Default: 0, or for the child of a durable function that of its
     * parent.
     * @param delay How long to wait before it may start. Default: no delay.
     * @param notBefore The earliest time at which it may start. With a `delay`, the later of both counts.
     * Default: now.
     * @param expires After this time the task becomes a dead letter if it has not started, and is not
     * retried. It does not stop a running handler: see `timeLimit`. Default: no limit.
     * @param timeLimit How long one attempt may run. Then its handler is cancelled, and the attempt has
     * failed. Until the handler returns, it still counts for concurrency, key and limits. Default: as its
     * kind says, or no limit.
     * @param retries How often it is retried after a failure. Default: as its kind says, or 5.
     * @param retryAfter The pause after the first failure, and the shortest one. It doubles with each
     * failure, up to `retryAfterMax`, and a random part of up to a half is taken off. Default: as its kind
     * says, or 1 s.
     * @param unique A unique name: until this task has ended, another task of its tenant with the same
     * name is refused. Default: none.
     * @param uniqueUntilStart Its `unique` name is free again as soon as it starts. Default: when it has
     * ended.
     * @param uniqueFor How long its `unique` name stays taken from now on, whether the task has ended or
     * not. Default: until it has ended.
     * @param debounce How long it waits for another task of its kind with its `unique` name. That one is
     * not refused: it replaces the payload and the options, and the wait begins again. Default: it does
     * not wait.
     * @param debounceMax How long `debounce` may delay it in all. Default: no limit.
     * @param park It is parked when its retries are used up: later tasks of its key wait until it is
     * resumed or cancelled. Default: it becomes a dead letter, and they continue.
     * @param version The version of its payload. It waits for a worker that runs this version: see
     * `versions`. Default: 0.
     * @param waitForRoom How long the call waits if a limit of `waiting` tasks is reached, before it
     * fails. Callers that wait are not served in order. Default: it fails at once.
     * @param after The ids of tasks that have to be done first. Its handler gets their `results`. Default:
     * none.
     * @param moves It matters only for residents: a running task never moves because workers join or
     * leave.
     * @param anyWorker Its `key` only orders it, and any worker with room may run it. Default: it runs on
     * the key's worker.
     * @param headers Names and values that its handler gets beside the payload, such as the context of a
     * trace. At most 16 KiB. Default: none.
     * @param keepResult Whether its result is kept. If not, `result` waits for its end and returns
     * nothing. Default: as its kind says, or yes.
     * @param retryAfterMax The longest pause after a failure. The two pauses are one setting: a task that
     * names one gets neither from its kind. Default: 5 min, or `retryAfter` if that is longer.
     * @param detached As a child, it goes on when its parent is done or cancelled. Default: it is
     * cancelled then.
     * @param reuseId Its `taskId` is free again when the task that has it has ended. That one is then
     * deleted, also if it is a dead letter. Only `enqueue` takes this. Default: the id is taken for as
     * long as its task is kept.
     */
    public suspend fun <P : Any, R : Any> start(
        name: String,
        kind: TaskKind<P, R>,
        payload: P,
        taskId: String? = null,
        key: String? = null,
        atOnce: Int? = null,
        tenant: String? = null,
        priority: Int? = null,
        delay: Duration? = null,
        notBefore: Instant? = null,
        expires: Duration? = null,
        timeLimit: Duration? = null,
        retries: Int? = null,
        retryAfter: Duration? = null,
        unique: String? = null,
        uniqueUntilStart: Boolean = false,
        uniqueFor: Duration? = null,
        debounce: Duration? = null,
        debounceMax: Duration? = null,
        park: Boolean = false,
        version: Int? = null,
        waitForRoom: Duration? = null,
        after: List<String> = emptyList(),
        moves: Moves? = null,
        anyWorker: Boolean = false,
        headers: Map<String, String> = emptyMap(),
        keepResult: Boolean? = null,
        retryAfterMax: Duration? = null,
        detached: Boolean = false,
        reuseId: Boolean = false,
    ): String {
        return withCodec(kind.payload).start(
            name,
            kind.name,
            payload,
            taskId,
            key,
            atOnce,
            tenant,
            priority,
            delay,
            notBefore,
            expires,
            timeLimit,
            retries,
            retryAfter,
            unique,
            uniqueUntilStart,
            uniqueFor,
            debounce,
            debounceMax,
            park,
            version,
            waitForRoom,
            after,
            moves,
            anyWorker,
            headers,
            keepResult,
            retryAfterMax,
            detached,
            reuseId,
        )
    }

    /**
     * Waits until the child that `start` has added under this name has ended, and returns its result.
     * Meanwhile the task is suspended, as in `sleep`.
     *
     * Errors: [PonosException.Conflict] if the child is a dead letter, or was cancelled or deleted;
     * [PonosException.Timeout] if the `timeout` is over first: the child goes on, and can be joined again.
     * Each run gets the same error.
     *
     * Cost: one round trip, and two more with a time-out; none if it is stored.
     *
     * @param timeout How long it waits at most, counted from the first run that gets here. Default: no
     * limit.
     */
    public suspend fun join(
        name: String,
        timeout: Duration? = null,
    ): T? {
        val options = listOf<Any?>(
            timeout,
        )
        return handle.waitFor("job.join", name, currentOrigin(), options) { answer ->
            handle.readStored(name) { answer?.asValue(codec) }
        }
    }

    /**
     * The second half of `call`, for a language that runs middleware around the first.
     *
     * @param timeout How long it waits at most, counted from the first run that gets here. Default: no
     * limit.
     */
    internal suspend fun joinCalled(
        name: String,
        timeout: Duration? = null,
    ): T? {
        val options = listOf<Any?>(
            timeout,
        )
        return handle.waitFor("job.join_called", name, currentOrigin(), options) { answer ->
            handle.readStored(name) { answer?.asValue(codec) }
        }
    }

    /**
     * Does a step on maps and streams together with a checkpoint: both are stored, or nothing. So it
     * counts exactly once, however often the task runs. The pool and all maps and streams of the step have
     * to be in one scope.
     *
     * Errors: [PonosException.Conflict] if a condition of the step does not hold: each run gets that.
     *
     * Cost: one round trip; none if it is stored.
     */
    public suspend fun onceWith(
        name: String,
        step: Step,
    ) {
        handle.callInOrder("job.once_with", name, currentOrigin(), step.parts) {}
    }

    /**
     * Begins a call of `once`, and returns what the caller does: "run" the function, and then `endOnce` or
     * `abandonOnce`; "return" the stored result; or "raise" the error of an earlier run. Behind "run"
     * comes the origin for the calls of the function. Behind "raise" come the error's JSON, and the
     * message of the conflict that stands for it if the language cannot read that.
     *
     * @param timeout How long it waits at most, counted from the first run that gets here. Default: no
     * limit.
     */
    internal suspend fun once(
        name: String,
        retries: Long? = null,
        timeout: Duration? = null,
    ): List<String> {
        val options = listOf<Any?>(
            timeout,
        )
        val answer = handle.call("job.once", name, currentOrigin(), retries, options)
        return answer.asListOf { it.asText() }
    }

    /**
     * Reports that the function has "returned" this result, has "timed_out", or has "failed" or
     * "failed_for_good" with this text and this JSON; or that its result is "unencodable" with this text.
     * Returns what the caller does next: "repeat" from `once` on, "return" the stored result, or "raise"
     * the function's error.
     */
    internal suspend fun endOnce(
        name: String,
        outcome: String,
        data: T,
        json: String? = null,
    ): String {
        val answer = handle.call("job.end_once", name, outcome, codec.write(data), json)
        return answer.asText()
    }

    /**
     * Returns a text that is the same for this name in all runs of this task, and for no other. Give it to
     * another system as the idempotency key of a request inside `once`. It has up to 32 ASCII characters.
     */
    public fun tokenOf(
        name: String,
    ): String {
        val answer = handle.now("job.token_of", name)
        return answer.asText()
    }

    /**
     * Begins the task again when the handler has returned, with this payload and without checkpoints. It
     * keeps its id, its key, its options, and the signals that it has not taken. In a `workflow` it ends
     * the run at once, as a suspension does.
     */
    public fun again(
        payload: T,
    ) {
        handle.now("job.again", codec.write(payload))
    }

    /**
     * Reports that the caller of the function was cancelled. It never waits, because such a caller may be
     * unable to.
     */
    internal fun abandonOnce(
        name: String,
    ) {
        handle.now("job.abandon_once", name)
    }

    /** Reports that the handler fails with the error of this call. */
    internal fun blame(
        name: String,
    ) {
        handle.now("job.blame", name)
    }

    /**
     * Reports that all branches of the handler are "waiting" in so many calls, that one is "running", or
     * that this is "unknown".
     */
    internal fun reportBranches(
        state: String,
        calls: Int,
    ) {
        handle.now("job.report_branches", state, calls)
    }

    /** Reports that the handler holds a thread or a process while it waits. */
    internal fun keepPlace() {
        handle.now("job.keep_place")
    }

    /**
     * Refuses a wrong time-out of `joinCalled` before the child is started.
     *
     * @param timeout How long it waits at most, counted from the first run that gets here. Default: no
     * limit.
     */
    internal fun checkTimeout(
        timeout: Duration? = null,
    ) {
        val options = listOf<Any?>(
            timeout,
        )
        handle.now("job.check_timeout", options)
    }

    /** Says that a wait for the result of this task is one of this handler, which then lends its permit. */
    internal fun adopt(
        id: String,
    ) {
        handle.now("job.adopt", id)
    }

    /**
     * Adds a chunk of text to the output of the task, which `watchOutput` of the task reads in any
     * program. If its step or its attempt does not succeed, readers are told to discard it. A replay does
     * not write it again.
     *
     * Errors: [PonosException.Limited] above 4 MiB, where each chunk counts 8 bytes and the name of its
     * step too; [PonosException.Invalid] for a resident.
     *
     * Consistency: it is stored before the next checkpoint, and before the task ends.
     *
     * Cost: it does not wait. The chunks of 100 ms share one write.
     */
    public suspend fun output(
        text: String,
    ) {
        handle.callInOrder("job.output", currentOrigin(), text) {}
    }

    /**
     * Stores a value under a name, in the place of the last one. `published` of the task reads it in any
     * program, for as long as the task is kept. A replay does not set it back.
     *
     * Errors: [PonosException.Limited] if all values and their names have over 64 KiB.
     *
     * Cost: one round trip, which sends all values of the task.
     */
    public suspend fun publish(
        name: String,
        value: T,
    ) {
        handle.callInOrder("job.publish", name, currentOrigin(), codec.write(value)) {}
    }

    /**
     * Takes an estimate from a budget of the pool, and returns a receipt for `settle`. Call it just before
     * the request that it pays for; in a durable function, inside the step.
     *
     * If the budget is used up, the handler is stopped as in a suspension. The task goes back to its place
     * in the queue, and uses no retry. If the next run would repeat an earlier spend or another step, the
     * call waits instead.
     *
     * Errors: [PonosException.NotFound] for an unknown budget; [PonosException.Invalid] for an estimate
     * above its rate.
     *
     * Consistency: each call counts once, and a replay does not count. An estimate that is never settled
     * stays spent.
     *
     * Cost: one round trip, which concurrent calls share.
     */
    public suspend fun spend(
        budget: String,
        estimate: Int,
    ): String {
        return handle.callInOrder("job.spend", currentOrigin(), budget, estimate) { answer ->
            answer.asText()
        }
    }

    /**
     * Replaces the estimate of a `spend` with its true cost. What that frees goes to the tasks that wait.
     *
     * Errors: [PonosException.Invalid] for a text that is no receipt.
     *
     * Consistency: only the first call for a receipt counts. A later step of its task may make it, unless
     * the worker has died in between. If the engine cannot be reached, the estimate stays, with a warning.
     *
     * Cost: one round trip, which concurrent calls share.
     */
    public suspend fun settle(
        receipt: String,
        cost: Int,
    ) {
        handle.callInOrder("job.settle", receipt, cost) {}
    }

    /**
     * Keeps all tasks of its kind queued for this time, as the header "Retry-After" asks. The call does
     * not return: the handler is stopped as in a suspension, once its other steps have ended. The task
     * goes back to its place in the queue, and uses no retry. `resume` of the pool ends a hold early.
     *
     * Errors: [PonosException.Invalid] for a resident, or for over 366 days.
     *
     * Cost: one round trip.
     */
    public suspend fun holdKind(
        time: Duration,
    ) {
        handle.callInOrder("job.hold_kind", currentOrigin(), time) {}
    }

    /** Keeps all tasks of its tenant queued for this time, as `holdKind` does. */
    public suspend fun holdTenant(
        time: Duration,
    ) {
        handle.callInOrder("job.hold_tenant", currentOrigin(), time) {}
    }

    /** Returns the tasks of this call, for a handler that takes many. */
    internal fun gathered(): List<PonosJob<T>> {
        val answer = handle.now("job.gathered")
        return answer.asListOf { PonosJob(it.asHandle(), codec) }
    }

    /**
     * Says how each of those tasks has ended, with its place among them. The handler then returns, or
     * fails with the error of this call.
     */
    internal fun endGathered(
        ends: List<CallEnd>,
    ) {
        handle.now("job.end_gathered", ends.map { it.lower() })
    }

    /**
     * Waits for the next message in the mailbox of this name, and returns it; nothing if the `timeout` is
     * over first. Meanwhile the task is suspended, as in `sleep`.
     *
     * Errors: as `sleep`.
     *
     * Consistency: all runs get the same messages and time-outs.
     *
     * Cost: a checkpoint, and another for a `timeout`.
     *
     * @param timeout How long it waits at most, counted from the first run that gets here. Default: no
     * limit.
     */
    public suspend fun nextMessage(
        name: String,
        timeout: Duration? = null,
    ): T? {
        val options = listOf<Any?>(
            timeout,
        )
        return handle.waitFor("job.next_message", name, currentOrigin(), options) { answer ->
            handle.readStored(name) { answer?.asValue(codec) }
        }
    }

    /**
     * Returns whether this task takes the new way at a change of the code. That is false if an earlier run
     * has already gone past this place without asking. The answer is stored, so it is the same in all
     * later runs. If it is true, a workflow diverges on code that lacks this call, such as the old code in
     * a rolling deploy: see `assumeNew`.
     *
     * Errors: [PonosException.Invalid] if another call has this name; as `sleep`.
     *
     * Cost: one round trip; none if it is stored.
     */
    public suspend fun isNew(
        name: String,
    ): Boolean {
        return handle.callInOrder("job.is_new", name) { answer ->
            answer.asBoolean()
        }
    }

    /**
     * Takes the place of `isNew` once the old way is removed from the code. Keep it while tasks that have
     * called `isNew` are unfinished.
     *
     * Errors: as `isNew`.
     *
     * Cost: one round trip; none if it is stored.
     */
    public suspend fun assumeNew(
        name: String,
    ) {
        handle.callInOrder("job.assume_new", name) {}
    }

    /**
     * Returns the time at which the first run got here, by the engine's clock.
     *
     * Errors: as `sleep`.
     *
     * Cost: one round trip; none if it is stored.
     */
    public suspend fun now(
        name: String,
    ): Instant {
        return handle.callInOrder("job.now", name) { answer ->
            answer.asInstant()
        }
    }

    /**
     * Returns a UUID that is the same in all runs. It follows from `tokenOf`, so it is no secret.
     *
     * Errors: as `sleep`.
     *
     * Cost: one round trip; none if it is stored.
     */
    public suspend fun uuid(
        name: String,
    ): String {
        return handle.callInOrder("job.uuid", name) { answer ->
            answer.asText()
        }
    }

    /**
     * Returns the dead letter for which `onDead` has added this task, as it was at its death.
     *
     * Errors: [PonosException.Invalid] for any other task; [PonosException.Fenced] if this run is over.
     *
     * Cost: two round trips.
     */
    public suspend fun deadLetter(): TaskInfo {
        return handle.callInOrder("job.dead_letter") { answer ->
            answer.asTaskInfo()
        }
    }

    /** Returns when the run is over. Branches that compensate may outlive their handler until then. */
    internal suspend fun untilOver() {
        handle.call("job.until_over")
    }

    /**
     * Answers the last message of this mailbox, if its sender has asked. Otherwise it does nothing.
     *
     * Errors: [PonosException.Invalid] above `maxValue`, and before the first message of that mailbox.
     */
    public fun answerTo(
        name: String,
        answer: T,
    ) {
        handle.now("job.answer_to", name, codec.write(answer))
    }

    /**
     * Why a task that `compensates` ends, once a call has failed for that reason: "cancelled" or
     * "expired". Otherwise it is empty.
     */
    public val cancelCause: String
        get() = handle.now("job.cancel_cause").asText()

    /**
     * Says that the step, sleep or child `name` was called `earlier` before. A task that has a checkpoint
     * with the earlier name goes on with that, and `tokenOf` stays the same. Call it before both, and keep
     * it while tasks with the earlier name are unfinished.
     *
     * Errors: [PonosException.Invalid] if this run has used `name` already.
     */
    public fun rename(
        earlier: String,
        name: String,
    ) {
        handle.now("job.rename", earlier, name)
    }

    /** Reports that the handler ends with an error that has its cancel in it, or that is only the cancel. */
    internal fun blameCancel(
        isOnly: Boolean,
    ) {
        handle.now("job.blame_cancel", isOnly)
    }

    /** Reports that the handler has cancelled a call before it began. */
    internal fun skipCall(
        name: String,
    ) {
        handle.now("job.skip_call", name)
    }

    /** Reports that the handler fails because its process has died. */
    internal fun noteLostProcess() {
        handle.now("job.note_lost_process")
    }

    /**
     * Reports that a stored value cannot be decoded. A workflow stops, and this fails with
     * [PonosException.Suspended].
     */
    internal fun noteUnreadable(
        reason: String,
        name: String? = null,
    ) {
        handle.now("job.note_unreadable", reason, name)
    }

    /**
     * Whether a handler that ends with the error of this text only passes its cancel on. That is no
     * failure to log.
     */
    internal fun passesCancelOn(
        error: String,
    ): Boolean {
        val answer = handle.now("job.passes_cancel_on", error)
        return answer.asBoolean()
    }

    /**
     * Gives the function of this name these pauses, in place of those of its task. A language calls it for
     * a step with any policy.
     */
    internal fun setBackoff(
        name: String,
        retries: Long? = null,
        retryAfter: Duration? = null,
        retryAfterMax: Duration? = null,
    ) {
        handle.now("job.set_backoff", name, retries, retryAfter, retryAfterMax)
    }

    /** The JSON of the error with which this function has failed for good; empty if there is none. */
    internal fun storedError(
        name: String,
    ): String {
        val answer = handle.now("job.stored_error", name)
        return answer.asText()
    }

    /** The same object, with values of another type. Both codecs must have the same name. */
    public fun <V : Any> withCodec(codec: Codec<V>): PonosJob<V> = PonosJob(handle, codec.inPlaceOf(this.codec))

    override fun toString(): String = if (handle.isFreed) "PonosJob" else "PonosJob($kind $id)"
}

/** A worker of a pool in this program. */
public class Worker internal constructor(
    internal val handle: Handle,
) {
    /** Returns how many tasks it is running. */
    public val running: Int
        get() = handle.now("worker.running").asCount()

    /** Waits until it has ended, because the worker, its pool or its client was closed. */
    public suspend fun ended() {
        handle.call("worker.ended")
    }

    /**
     * Closes the worker. It takes no more tasks. Running tasks may finish within the `grace`; after that
     * they are cancelled and run elsewhere, which does not count as a retry. It waits two more seconds for
     * them to end.
     */
    public suspend fun close() {
        closing(handle) { handle.call("worker.close") }
    }

    /** Runs [block], and then [close], also after an exception or a cancellation. */
    public suspend inline fun <R> use(block: (Worker) -> R): R = endAfter({ close() }) { block(this) }

    override fun toString(): String = if (handle.isFreed) "Worker" else "Worker(${handle.name})"
}

/** An event that a group has given to this consumer. Answer it once. */
public class Delivery<out T : Any> internal constructor(
    raw: List<Any?>,
    codec: Codec<out T>,
    internal val handle: Handle,
    internal val ticket: ByteArray,
    /** How often it has been delivered, this time included. */
    public val count: Int,
) : StreamEvent<T>(raw, codec), SinkItem<T> {
    /**
     * Gives an event back, because it could not be processed: it is delivered again.
     *
     * @param delay How long to wait before the next delivery. Default: the `backoff` of the group.
     */
    public suspend fun nack(
        delay: Duration? = null,
    ) {
        val options = listOf<Any?>(
            delay,
        )
        handle.call("sink.nack", ticket, options)
    }

    /**
     * Gives an event up, because it can never be processed. It goes to the dead-letter stream of the group
     * at once, with the reason; if there is none, it is dropped.
     */
    public suspend fun term(
        reason: String,
    ) {
        handle.call("sink.term", ticket, reason)
    }

    /**
     * Acknowledges an event and does the writes of a step, in one atomic step: both happen, or neither.
     *
     * Errors: [PonosException.Conflict] if a condition of the step does not hold; then nothing has
     * changed, and the event can still be answered in another way; [PonosException.Invalid] if a part of
     * the step is not in the scope of the event's stream; the errors of its parts.
     *
     * Cost: one round trip.
     */
    public suspend fun ackWith(
        step: Step,
    ) {
        handle.call("sink.ack_with", ticket, step.parts)
    }

    /**
     * Tells the group that the program still works on an event: its `ackWait` starts again.
     *
     * Cost: no round trip.
     */
    public fun progress() {
        handle.now("sink.progress", ticket)
    }

    /** Returns the name of the stream that an event is from. */
    public val stream: String
        get() = handle.now("sink.stream", ticket).asText()

    /**
     * Returns why the work on an event should stop, if it should: its consumer closes and it may finish
     * ("draining"), its grace is over ("cancelled"), or the consumer has lost it ("fenced").
     *
     * It checks the lease by the clock, so it is right at once after a pause of the process. Ask before an
     * effect that must not be repeated.
     */
    public val stopReason: CancelLevel?
        get() = handle.now("sink.stop_reason", ticket)?.asEnum<CancelLevel>()

    /** Acknowledges the event: when this returns, it is not delivered again. */
    public suspend fun ack() {
        handle.call("sink.ack", listOf(ticket))
    }
}

/**
 * A transaction on the keys of a map: conditions and operations that are done in one atomic step.
 * Nothing happens before its block has ended.
 *
 * If all conditions hold, the operations before `otherwise` are done; if not, those after it. Each
 * operation sees the results of the ones before it. If one is refused (a limit, a value of the wrong
 * type), nothing of the transaction is done.
 */
public class Txn<T : Any> internal constructor(private val codec: Codec<T>) : Branches() {
    /**
     * Adds a condition on one key. Call it again for more conditions.
     *
     * @param present The key is present.
     * @param revision This revision was the last to change the key.
     * @param value The key has exactly this value.
     * @param absent The key is absent.
     */
    public fun onlyIf(
        key: String,
        present: Boolean = false,
        revision: Long = Unset.NUMBER,
        value: T? = null,
        absent: Boolean = false,
    ) {
        val options = listOf<Any?>(
            present,
            Unset.orNull(revision),
            value?.let { codec.write(it) },
            absent,
        )
        compare.add(listOf(key, options))
    }

    /**
     * Sets a key, like `set` of the map.
     *
     * @param ifPresent Only if the key is present.
     * @param ifRevision Only if this revision was the last to change the key.
     * @param ifValue Only if the key has exactly this value.
     * @param ifAbsent Only if the key is absent.
     * @param ttl How long the entry lives, by the engine's clock: from 1 ms to 100 years. Default: for
     * ever.
     */
    public fun set(
        key: String,
        value: T,
        ifPresent: Boolean = false,
        ifRevision: Long = Unset.NUMBER,
        ifValue: T? = null,
        ifAbsent: Boolean = false,
        ttl: Duration? = null,
    ) {
        val options = listOf<Any?>(
            ifPresent,
            Unset.orNull(ifRevision),
            ifValue?.let { codec.write(it) },
            ifAbsent,
            ttl,
        )
        branch.add(listOf("set", key, codec.write(value), options))
    }

    /**
     * Removes a key, like `delete` of the map.
     *
     * @param ifPresent Only if the key is present.
     * @param ifRevision Only if this revision was the last to change the key.
     * @param ifValue Only if the key has exactly this value.
     */
    public fun delete(
        key: String,
        ifPresent: Boolean = false,
        ifRevision: Long = Unset.NUMBER,
        ifValue: T? = null,
    ) {
        val options = listOf<Any?>(
            ifPresent,
            Unset.orNull(ifRevision),
            ifValue?.let { codec.write(it) },
        )
        branch.add(listOf("delete", key, options))
    }

    /**
     * Adds to an integer counter.
     *
     * @param min The smallest result that is allowed. Default: no limit.
     * @param max The largest result that is allowed. Default: no limit.
     */
    public fun incr(
        key: String,
        by: Long = 1,
        min: Long? = null,
        max: Long? = null,
    ) {
        val options = listOf<Any?>(
            min,
            max,
        )
        branch.add(listOf("incr", key, by, options))
    }

    /**
     * Adds to a floating-point counter.
     *
     * @param min The smallest result that is allowed. Default: no limit.
     * @param max The largest result that is allowed. Default: no limit.
     */
    public fun incrFloat(
        key: String,
        by: Double,
        min: Double? = null,
        max: Double? = null,
    ) {
        val options = listOf<Any?>(
            min,
            max,
        )
        branch.add(listOf("incr_float", key, by, options))
    }

    /** Appends items to a list. */
    public fun listAppend(
        key: String,
        items: List<T>,
    ) {
        branch.add(listOf("list_append", key, items.map { codec.write(it) }))
    }

    /** Appends only those items that the list does not contain yet. */
    public fun listAppendUnique(
        key: String,
        items: List<T>,
    ) {
        branch.add(listOf("list_append_unique", key, items.map { codec.write(it) }))
    }

    /** Removes every occurrence of the items from a list. */
    public fun listRemove(
        key: String,
        items: List<T>,
    ) {
        branch.add(listOf("list_remove", key, items.map { codec.write(it) }))
    }

    /** Adds members to a set. */
    public fun setAdd(
        key: String,
        items: List<T>,
    ) {
        branch.add(listOf("set_add", key, items.map { codec.write(it) }))
    }

    /** Removes members from a set. */
    public fun setRemove(
        key: String,
        items: List<T>,
    ) {
        branch.add(listOf("set_remove", key, items.map { codec.write(it) }))
    }

    /** Gives an entry a new time to live, counted from now, or none. */
    public fun touch(
        key: String,
        ttl: Duration? = null,
    ) {
        branch.add(listOf("touch", key, ttl))
    }
}

/** An event to be published in a batch or a step. */
public class Message<T : Any>(
    /** The topic that it is published to. */
    public val topic: String,
    /** Its value, which the codec of the stream encodes. */
    public val payload: T,
    /**
     * The ordering key, up to 1 KiB. A group with `order` by key gets the events of one key one after the
     * other. Default: none.
     */
    public val key: String? = null,
    /** Names and values that are sent with the payload, up to 16 KiB. */
    public val headers: Map<String, String> = emptyMap(),
    /**
     * An id against duplicates. If the stream already has an event with this id, nothing is published. Ids
     * are remembered for at least two minutes, unless a million newer ones come.
     */
    public val dedupId: String? = null,
    /** How long to wait before the event is published, up to 365 days. Default: no delay. */
    public val delay: Duration? = null,
) {
    internal fun lower(codec: Codec<T>): List<Any?> {
        val options = listOf<Any?>(
            key,
            headers.lower(),
            dedupId,
            delay,
            null,
            null,
        )
        return listOf(topic, codec.write(payload), options)
    }
}

/** Defaults for the tasks of a kind, whichever program adds them. The options of a task come first. */
public class KindOptions(
    /** How often a task is retried after a failure. Default: 5. */
    public val retries: Int? = null,
    /** The pause after the first failure. Default: 1 s. */
    public val retryAfter: Duration? = null,
    /** How long one attempt may run. Default: no limit. */
    public val timeLimit: Duration? = null,
    /** Whether results are kept. Default: yes. */
    public val keepResult: Boolean? = null,
    /** The checkpoints of a task stay when it is done or cancelled, for as long as the task is kept. */
    public val keepCheckpoints: Boolean = false,
    /**
     * The handler of a resident is cancelled as soon as the resident is stopped or moves, and has the
     * `grace` to clean up. One that receives messages gets its last ones first. Whatever it returns then,
     * a stopped resident is done, and one that moves starts elsewhere.
     */
    public val cancelOnStop: Boolean = false,
    /** The longest pause after a failure. Default: 5 min, or `retryAfter` if that is longer. */
    public val retryAfterMax: Duration? = null,
    /**
     * A cancel or an expiry reaches the handler as a [PonosException.Conflict] of its waits, or of its
     * next step. It may then run more steps, to undo earlier ones. The task ends when the handler returns,
     * or fails with that error.
     */
    public val compensates: Boolean = false,
    /**
     * The kind of a task that is added for each dead letter, with its payload, version, tenant and
     * headers. Empty text ends that. Default: what a worker has stored before.
     */
    public val onDead: String? = null,
    /**
     * If true, a run after `postpone` is a replay: it gets caught errors again, and adds no task twice. No
     * step begins after a cancel, and a closing worker begins none either. If false, each retry runs
     * failed steps again. Default: true with `compensates` or `onDead`, and for a handler that uses a
     * mailbox, a detached child, or the timeout or the pauses of a step or child.
     */
    public val exactReplay: Boolean? = null,
    /**
     * Declares a workflow. A run that leaves the path of earlier runs stops before any effect, in the
     * state "diverged". Each step is retried by `retries` and `retryAfter`, and an error that leaves the
     * handler ends the task. It `compensates`, and its replay is exact.
     */
    public val workflow: Boolean = false,
    /**
     * The most tasks that one call of its handler gets, up to 10,000. That has to be a handler for many.
     * The call counts once for the `concurrency` of its worker. Limits and fair shares count the tasks.
     * Default: each task has its own call.
     */
    public val together: Int? = null,
    /**
     * How long a worker waits for more tasks of such a call. Tasks that are ready by then still join it.
     * Default: 50 ms.
     */
    public val gather: Duration? = null,
) {
    internal fun lower(): Map<String, Any?> = mapOf(
        "retries" to retries,
        "retry_after" to retryAfter,
        "time_limit" to timeLimit,
        "keep_result" to keepResult,
        "keep_checkpoints" to keepCheckpoints,
        "cancel_on_stop" to cancelOnStop,
        "retry_after_max" to retryAfterMax,
        "compensates" to compensates,
        "on_dead" to onDead,
        "exact_replay" to exactReplay,
        "workflow" to workflow,
        "together" to together,
        "gather" to gather,
    )
}

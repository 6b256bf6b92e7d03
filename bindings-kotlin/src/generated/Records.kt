// @generated from bindings-core/src/api by `make generate`: records, enums and exceptions.

package ponos

import java.time.Instant
import kotlin.time.Duration
import kotlin.time.Duration.Companion.milliseconds

/**
 * A change of a map.
 *
 * If the watcher was too slow, one event can stand for several changes of a key. Then `coalesced` is
 * their number, and `old` is the value before the first of them.
 */
public class Event<out T : Any> internal constructor(
    private val raw: ponos.ffi.Event,
    private val codec: Codec<out T>,
) {
    /**
     * What happened. After `synced` the watcher gets changes as they happen. `resynced` means that changes
     * were missed, and that the events up to the next change are the difference.
     */
    public val kind: EventKind get() = EventKind.entries[raw.kind.ordinal]

    /** The key; nothing for events about the whole map. */
    public val key: String? get() = raw.key

    /** The new value of a `set`. */
    public val value: T? by lazy { raw.value?.let { codec.read(it) } }

    /** The items of [value] if that is a list or a set; otherwise null. */
    public val items: List<T>? get() = codec.readItems(raw.value)

    /** Whether the new value is plain, a list or a set. */
    public val shape: Shape? get() = raw.shape?.let { Shape.entries[it.ordinal] }

    /** The value before the change, if it is known. */
    public val old: T? by lazy { raw.old?.let { codec.read(it) } }

    /** The items of [old] if that is a list or a set; otherwise null. */
    public val oldItems: List<T>? get() = codec.readItems(raw.old)

    /** The revision of the change. */
    public val revision: Long get() = raw.revision

    /** How many changes the event stands for; 0 for `synced` and `resynced`. */
    public val coalesced: Int get() = raw.coalesced.asCount()

    /** Why the map was `resynced`. */
    public val reason: Reason? get() = raw.reason?.let { Reason.entries[it.ordinal] }

    override fun toString(): String =
        "${javaClass.simpleName}(kind=$kind, key=$key, shape=$shape, revision=$revision, coalesced=$coalesced, reason=$reason)"
}

internal fun <T : Any> ponos.ffi.Event.lift(codec: Codec<T>): Event<T> = Event(this, codec)

/** An event of a stream. */
public open class StreamEvent<out T : Any> internal constructor(
    private val raw: ponos.ffi.StreamEvent,
    private val codec: Codec<out T>,
) : StreamItem<T> {
    /**
     * Its id: a generation of the stream and a number, such as "1700000000000-7". It is never used for
     * another event.
     */
    public val id: String get() = raw.id

    /** The topic that it was published to. */
    public val topic: String get() = raw.topic

    /** The ordering key that it was published with. */
    public val key: String? get() = raw.key

    /** Names and values that were published with the payload. */
    public val headers: Headers get() = raw.headers.let(::Headers)

    /** The payload, decoded by the codec of the stream. */
    public val value: T by lazy { codec.read(raw.value) }

    /** When it was published, by the engine's clock. For a delayed event, that is the end of its delay. */
    public val at: Instant get() = Instant.ofEpochMilli(raw.at)

    /** Its number in the stream. Numbers are contiguous, and start at 1 again if the stream is deleted. */
    public val seq: Long get() = raw.seq

    /** The payload as bytes. */
    public val payload: ByteArray get() = raw.value

    override fun toString(): String =
        "${javaClass.simpleName}(id=$id, topic=$topic, key=$key, headers=$headers, at=$at, seq=$seq)"
}

internal fun <T : Any> ponos.ffi.StreamEvent.lift(codec: Codec<T>): StreamEvent<T> = StreamEvent(this, codec)

/** A value that a peer has announced. */
public class Announcement<out T : Any> internal constructor(
    private val raw: ponos.ffi.Announcement,
    private val codec: Codec<out T>,
) {
    /** The id of the peer. */
    public val peer: String get() = raw.peer

    /** The name of the announcement. */
    public val name: String get() = raw.name

    /** The announced value. */
    public val value: T by lazy { codec.read(raw.value) }

    override fun toString(): String =
        "${javaClass.simpleName}(peer=$peer, name=$name)"
}

internal fun <T : Any> ponos.ffi.Announcement.lift(codec: Codec<T>): Announcement<T> = Announcement(this, codec)

/** One run of a task. */
@ConsistentCopyVisibility
public data class Attempt internal constructor(
    /** Which start of the task it was, from 1 on. */
    val number: Int,
    /** When it started. */
    val started: Instant?,
    /** When it ended, or when the death of its worker was noticed. */
    val ended: Instant?,
    /** The id of its worker; empty if the task was left open for another program. */
    val worker: String,
    /** How it has ended. */
    val outcome: AttemptOutcome,
    /** Its error, with the stack if the handler's language has one. */
    val error: String?,
) {
    internal constructor(raw: ponos.ffi.Attempt) : this(
        raw.number.asCount(),
        raw.started?.let { Instant.ofEpochMilli(it) },
        raw.ended?.let { Instant.ofEpochMilli(it) },
        raw.worker,
        AttemptOutcome.entries[raw.outcome.ordinal],
        raw.error,
    )
}

internal fun ponos.ffi.Attempt.lift(): Attempt = Attempt(this)

/** The tasks of one tenant, kind and priority that are due and have not started. */
@ConsistentCopyVisibility
public data class Backlog internal constructor(
    /** Their tenant; empty if they have none. */
    val tenant: String,
    /** Their kind. */
    val kind: String,
    /** Their priority. */
    val priority: Int,
    /** How many there are. */
    val tasks: Long,
    /**
     * How long the oldest one has waited since it was enqueued, or since its delay or the pause before its
     * retry ended.
     */
    val oldest: Duration,
) {
    internal constructor(raw: ponos.ffi.Backlog) : this(
        raw.tenant,
        raw.kind,
        raw.priority.asCount(),
        raw.tasks,
        raw.oldest.milliseconds,
    )
}

internal fun ponos.ffi.Backlog.lift(): Backlog = Backlog(this)

/** Tasks that were added together. */
@ConsistentCopyVisibility
public data class Batch internal constructor(
    /** Their ids, in the order of the payloads. */
    val tasks: List<String>,
    /** The id of the task that starts when all others have ended. */
    val last: String?,
) {
    internal constructor(raw: ponos.ffi.Batch) : this(
        raw.tasks,
        raw.last,
    )
}

internal fun ponos.ffi.Batch.lift(): Batch = Batch(this)

/** The result of a bulk change. */
@ConsistentCopyVisibility
public data class BulkResult internal constructor(
    /** How many tasks have matched in this call. */
    val matched: Long,
    /** How many of them were changed. The others had changed meanwhile, or their unique name was taken. */
    val changed: Long,
    /** How many tasks were looked at, with the earlier calls. */
    val scanned: Long,
    /** About how many there are to look at. */
    val total: Long,
    /** Where the next call goes on, if `scan` has stopped this one. */
    val cursor: String?,
) {
    internal constructor(raw: ponos.ffi.BulkResult) : this(
        raw.matched,
        raw.changed,
        raw.scanned,
        raw.total,
        raw.cursor,
    )
}

internal fun ponos.ffi.BulkResult.lift(): BulkResult = BulkResult(this)

/** A peer at the other end of a channel, or this one. */
@ConsistentCopyVisibility
public data class ChannelPeer internal constructor(
    /** Its id, as events and announcements have it. A peer that is restarted has another one. */
    val id: String,
    /** Where it listens. */
    val address: String,
    /** Whether its heartbeats arrive. */
    val live: Boolean,
    /** Whether it is a member of the ring. */
    val member: Boolean,
    /** Whether it is this peer. */
    val here: Boolean,
) {
    internal constructor(raw: ponos.ffi.ChannelPeer) : this(
        raw.id,
        raw.address,
        raw.live,
        raw.member,
        raw.here,
    )
}

internal fun ponos.ffi.ChannelPeer.lift(): ChannelPeer = ChannelPeer(this)

/** The result of a change of a counter. */
@ConsistentCopyVisibility
public data class Counted internal constructor(
    /** The revision of the write. */
    val revision: Long,
    /** The new value of the counter. */
    val value: Long,
) {
    internal constructor(raw: ponos.ffi.Counted) : this(
        raw.revision,
        raw.value,
    )
}

internal fun ponos.ffi.Counted.lift(): Counted = Counted(this)

/** The result of a change of a counter. */
@ConsistentCopyVisibility
public data class CountedFloat internal constructor(
    /** The revision of the write. */
    val revision: Long,
    /** The new value of the counter. */
    val value: Double,
) {
    internal constructor(raw: ponos.ffi.CountedFloat) : this(
        raw.revision,
        raw.value,
    )
}

internal fun ponos.ffi.CountedFloat.lift(): CountedFloat = CountedFloat(this)

/** The answer of a limiter. A refusal is an answer, and no error. */
@ConsistentCopyVisibility
public data class Decision internal constructor(
    /** Whether the call may go ahead. */
    val allowed: Boolean,
    /** The burst of the tightest limit. */
    val limit: Int,
    /** How many tokens the key can still take now. */
    val remaining: Int,
    /** How long until the same call would be allowed, rounded up to a millisecond; zero if it is allowed. */
    val retryAfter: Duration,
    /** How long until the key has its whole burst again, rounded up to a millisecond. */
    val resetAfter: Duration,
    /** The time to wait in whole seconds, rounded up: the value of the HTTP header Retry-After. */
    val retryAfterSeconds: Int,
    /** Whether `whenDown` has decided, because the peers that keep the key could not be reached. */
    val degraded: Boolean,
) {
    internal constructor(raw: ponos.ffi.Decision) : this(
        raw.allowed,
        raw.limit.asCount(),
        raw.remaining.asCount(),
        raw.retryAfter.milliseconds,
        raw.resetAfter.milliseconds,
        raw.retryAfterSeconds.asCount(),
        raw.degraded,
    )
}

internal fun ponos.ffi.Decision.lift(): Decision = Decision(this)

/** The stream was deleted. What follows belongs to the new stream of that name. */
public data object Deleted : StreamItem<Nothing>, SinkItem<Nothing>

/** What the server promises about stored data. Of a cluster, each field is that of its weakest shard. */
@ConsistentCopyVisibility
public data class Durability internal constructor(
    /** What is left after a restart. */
    val persistence: Persistence,
    /** How many replicas follow the primary; absent if the server does not tell. */
    val replicas: Int?,
    /** How many replicas have a write of this client before it returns: 0 without "confirm=replica". */
    val confirmedBy: Int,
    /** The server's "maxmemory-policy"; absent if it does not tell. Only "noeviction" keeps all data. */
    val eviction: String?,
) {
    internal constructor(raw: ponos.ffi.Durability) : this(
        Persistence.entries[raw.persistence.ordinal],
        raw.replicas?.asCount(),
        raw.confirmedBy.asCount(),
        raw.eviction,
    )
}

internal fun ponos.ffi.Durability.lift(): Durability = Durability(this)

/** The result of a change of a list or set. */
@ConsistentCopyVisibility
public data class Edited internal constructor(
    /** The revision of this write. If nothing changed, the revision of the local copy. */
    val revision: Long,
    /** Whether anything changed. */
    val changed: Boolean,
    /**
     * How many items the list or set has now. If the local copy was loaded again during the write, later
     * changes by others may be included.
     */
    val len: Int,
) {
    internal constructor(raw: ponos.ffi.Edited) : this(
        raw.revision,
        raw.changed,
        raw.len.asCount(),
    )
}

internal fun ponos.ffi.Edited.lift(): Edited = Edited(this)

/** One key's value, with the revision that last changed it. */
public class Entry<out T : Any> internal constructor(
    private val raw: ponos.ffi.Entry,
    private val codec: Codec<out T>,
) {
    /** The bytes: for lists and sets the items as `items` frames them. */
    public val value: T by lazy { codec.read(raw.value) }

    /** The items of [value] if that is a list or a set; otherwise null. */
    public val items: List<T>? get() = codec.readItems(raw.value)

    /** The revision of the last change of this entry. */
    public val revision: Long get() = raw.revision

    /** When its time to live ends, by the engine's clock. */
    public val expires: Instant? get() = raw.expires?.let { Instant.ofEpochMilli(it) }

    /** Whether the value is plain, a list or a set. */
    public val shape: Shape get() = Shape.entries[raw.shape.ordinal]

    override fun toString(): String =
        "${javaClass.simpleName}(revision=$revision, expires=$expires, shape=$shape)"
}

internal fun <T : Any> ponos.ffi.Entry.lift(codec: Codec<T>): Entry<T> = Entry(this, codec)

/** The result of checking one setting of one server. */
@ConsistentCopyVisibility
public data class Finding internal constructor(
    /** The server's address. */
    val server: String,
    /**
     * What was checked: "version", "eviction", "memory", "persistence" or "replicas". "writes" if the
     * server refuses them, and "shard" if it does not answer.
     */
    val subject: String,
    /** How bad it is. */
    val severity: Severity,
    /** What was found, as a sentence. */
    val message: String,
    /** What to change; empty if nothing. */
    val remedy: String,
) {
    internal constructor(raw: ponos.ffi.Finding) : this(
        raw.server,
        raw.subject,
        Severity.entries[raw.severity.ordinal],
        raw.message,
        raw.remedy,
    )
}

internal fun ponos.ffi.Finding.lift(): Finding = Finding(this)

/** Events that are not available any more. */
@ConsistentCopyVisibility
public data class Gap internal constructor(
    /** The first of them. */
    val firstMissing: String,
    /** The first event after them. */
    val next: String,
    /** How many events are missing. */
    val count: Long,
) : StreamItem<Nothing>, SinkItem<Nothing> {
    internal constructor(raw: ponos.ffi.Gap) : this(
        raw.firstMissing,
        raw.next,
        raw.count,
    )
}

internal fun ponos.ffi.Gap.lift(): Gap = Gap(this)

/** The options and the position of a consumer group. */
@ConsistentCopyVisibility
public data class GroupDetails internal constructor(
    /** Its name. */
    val name: String,
    /** Patterns of the topics that it reads; none for all. */
    val topics: List<String>,
    /** Which events come in order: "none", "key" or "total". */
    val order: String,
    /** Into how many partitions the keys are divided; 1 without order by key. */
    val partitions: Int,
    /** How long a consumer may take to acknowledge an event. */
    val ackWait: Duration,
    /** The pauses before the second, third … delivery. */
    val backoff: List<Duration>,
    /** How often an event is delivered at most; 0 means no limit. */
    val maxDeliver: Int,
    /** The stream that gets events that are given up. */
    val deadLetter: String?,
    /** Whether it is paused. */
    val paused: Boolean,
    /** Up to which event it has settled all. */
    val position: String,
) {
    internal constructor(raw: ponos.ffi.GroupDetails) : this(
        raw.name,
        raw.topics,
        raw.order,
        raw.partitions.asCount(),
        raw.ackWait.milliseconds,
        raw.backoff.map { it.milliseconds },
        raw.maxDeliver.asCount(),
        raw.deadLetter,
        raw.paused,
        raw.position,
    )
}

internal fun ponos.ffi.GroupDetails.lift(): GroupDetails = GroupDetails(this)

/** The state of a consumer group. */
@ConsistentCopyVisibility
public data class GroupInfo internal constructor(
    /** Its name. */
    val name: String,
    /** How many events no consumer has taken yet. */
    val lag: Long,
    /** How many events consumers have taken and not acknowledged. */
    val pending: Long,
    /** For how long the oldest of these has been with its consumer; nothing if there is none. */
    val oldestPending: Duration?,
    /** How many consumers it has: those with a heartbeat in the last five seconds. */
    val consumers: Int,
) {
    internal constructor(raw: ponos.ffi.GroupInfo) : this(
        raw.name,
        raw.lag,
        raw.pending,
        raw.oldestPending?.milliseconds,
        raw.consumers.asCount(),
    )
}

internal fun ponos.ffi.GroupInfo.lift(): GroupInfo = GroupInfo(this)

/** The result of a write to a store. */
@ConsistentCopyVisibility
public data class Kept internal constructor(
    /** The version that the write has given to the key. */
    val version: String,
    /** How many of the peers that keep the key have acknowledged the write. The others get it soon. */
    val acks: Int,
    /** How many other peers keep it for peers that did not answer. */
    val hinted: Int,
    /**
     * Whether the write has asked for a majority of the peers that keep the key, and has reached it
     * without hints. Then every later read from a majority sees it.
     */
    val strong: Boolean,
) {
    internal constructor(raw: ponos.ffi.Kept) : this(
        raw.version,
        raw.acks.asCount(),
        raw.hinted.asCount(),
        raw.strong,
    )
}

internal fun ponos.ffi.Kept.lift(): Kept = Kept(this)

/** How many tasks of a kind are in each state, and totals that only rise. */
@ConsistentCopyVisibility
public data class KindInfo internal constructor(
    /** The kind. */
    val kind: String,
    /** How many wait for a worker, their key, a limit or other tasks. */
    val queued: Long,
    /** How many wait for the end of their delay. */
    val delayed: Long,
    /** How many run. */
    val running: Long,
    /** How many wait for a retry. */
    val retrying: Long,
    /** How many are parked. */
    val parked: Long,
    /** How many are done and still kept. */
    val done: Long,
    /** How many dead letters are kept. */
    val dead: Long,
    /** How many are cancelled and still kept. */
    val cancelled: Long,
    /** How many were ever enqueued. */
    val enqueuedTotal: Long,
    /** How many attempts have started. */
    val startedTotal: Long,
    /** How many tasks have succeeded. */
    val doneTotal: Long,
    /** How many attempts have failed. */
    val failedTotal: Long,
    /** How many attempts have ended by the death of their worker. */
    val crashedTotal: Long,
    /** How many tasks were given up as dead letters. */
    val deadTotal: Long,
    /**
     * The longest wait of the due tasks at the front of the queues, and of those on dead workers. With
     * priorities, or very many tenants or keys, another task may have waited longer: `backlog` is exact.
     */
    val oldest: Duration,
    /** The id of that task; if none is due, of one that waits for other tasks. */
    val oldestTask: String?,
) {
    internal constructor(raw: ponos.ffi.KindInfo) : this(
        raw.kind,
        raw.queued,
        raw.delayed,
        raw.running,
        raw.retrying,
        raw.parked,
        raw.done,
        raw.dead,
        raw.cancelled,
        raw.enqueuedTotal,
        raw.startedTotal,
        raw.doneTotal,
        raw.failedTotal,
        raw.crashedTotal,
        raw.deadTotal,
        raw.oldest.milliseconds,
        raw.oldestTask,
    )
}

internal fun ponos.ffi.KindInfo.lift(): KindInfo = KindInfo(this)

/** A limit or a pause that is set. Without a tenant, a kind and a key it is that of the pool. */
@ConsistentCopyVisibility
public data class LimitInfo internal constructor(
    /** The tenant that it applies to. */
    val tenant: String?,
    /** The kind that it applies to. */
    val kind: String?,
    /** The key that it applies to. */
    val key: String?,
    /** How many may run at the same time. */
    val running: Int?,
    /** How many may wait. */
    val waiting: Int?,
    /** How many may start in each period. */
    val rate: Int?,
    /** The period of the rate. */
    val period: Duration?,
    /** How many may start at once under the rate. */
    val burst: Int?,
    /** The share of a tenant. */
    val share: Int,
    /** Whether nothing may start. */
    val paused: Boolean,
    /** How many running tasks it counts now. */
    val runningNow: Long,
    /** How many waiting tasks it counts now. */
    val waitingNow: Long,
) {
    internal constructor(raw: ponos.ffi.LimitInfo) : this(
        raw.tenant,
        raw.kind,
        raw.key,
        raw.running?.asCount(),
        raw.waiting?.asCount(),
        raw.rate?.asCount(),
        raw.period?.milliseconds,
        raw.burst?.asCount(),
        raw.share.asCount(),
        raw.paused,
        raw.runningNow,
        raw.waitingNow,
    )
}

internal fun ponos.ffi.LimitInfo.lift(): LimitInfo = LimitInfo(this)

/** The maps, streams and pools of an engine. */
@ConsistentCopyVisibility
public data class Listing internal constructor(
    /** The objects, by scope and name. */
    val objects: List<ObjectInfo>,
    /** The addresses of a cluster's primaries that did not answer. Their objects are missing from the list. */
    val unreachable: List<String>,
) {
    internal constructor(raw: ponos.ffi.Listing) : this(
        raw.objects.map { it.lift() },
        raw.unreachable,
    )
}

internal fun ponos.ffi.Listing.lift(): Listing = Listing(this)

/** A key of a map with its stored bytes, which no codec has decoded. */
@ConsistentCopyVisibility
public data class MapEntry internal constructor(
    /** The key. */
    val key: String,
    /** The value; empty for a list or set. */
    val value: ByteArray,
    /** The items of a list or set. */
    val items: List<ByteArray>,
    /** The revision of its last change. */
    val revision: Long,
    /** When its time to live ends. */
    val expires: Instant?,
) {
    internal constructor(raw: ponos.ffi.MapEntry) : this(
        raw.key,
        raw.value,
        raw.items,
        raw.revision,
        raw.expires?.let { Instant.ofEpochMilli(it) },
    )
}

internal fun ponos.ffi.MapEntry.lift(): MapEntry = MapEntry(this)

/** The state of a map at its engine. */
@ConsistentCopyVisibility
public data class MapInfo internal constructor(
    /** The name of the codec of its values. */
    val codec: String,
    /** How many keys it has. Expired keys count until a client that has the map open removes them. */
    val keys: Long,
    /** Its last change, as "generation-revision". */
    val position: String,
) {
    internal constructor(raw: ponos.ffi.MapInfo) : this(
        raw.codec,
        raw.keys,
        raw.position,
    )
}

internal fun ponos.ffi.MapInfo.lift(): MapInfo = MapInfo(this)

/** A page of the entries of a map. */
@ConsistentCopyVisibility
public data class MapPage internal constructor(
    /** The entries, sorted by key within the page. A page may be empty although more follow. */
    val entries: List<MapEntry>,
    /** Where the next page begins; absent after the last one. */
    val cursor: String?,
) {
    internal constructor(raw: ponos.ffi.MapPage) : this(
        raw.entries.map { it.lift() },
        raw.cursor,
    )
}

internal fun ponos.ffi.MapPage.lift(): MapPage = MapPage(this)

/** A peer of a ring. */
@ConsistentCopyVisibility
public data class MemberInfo internal constructor(
    /** Where it can be reached. */
    val address: String,
    /** Whether it has sent a heartbeat in the last two seconds. */
    val live: Boolean,
    /** For how many partitions it keeps a copy. */
    val partitions: Int,
    /** Whether it is leaving the ring. */
    val leaving: Boolean,
    /**
     * How many keys it keeps. Members tell this figure and those below to clients: a peer knows only its
     * own, and has 0 for others.
     */
    val keys: Int,
    /** About how many bytes of memory they take. */
    val bytes: Long,
    /** How many of them it keeps for other peers. */
    val hints: Int,
    /** How many partitions it still has to get. */
    val incoming: Int,
    /** How many partitions it still has to hand over. */
    val outgoing: Int,
) {
    internal constructor(raw: ponos.ffi.MemberInfo) : this(
        raw.address,
        raw.live,
        raw.partitions.asCount(),
        raw.leaving,
        raw.keys.asCount(),
        raw.bytes,
        raw.hints.asCount(),
        raw.incoming.asCount(),
        raw.outgoing.asCount(),
    )
}

internal fun ponos.ffi.MemberInfo.lift(): MemberInfo = MemberInfo(this)

/** A map, stream or pool that exists. */
@ConsistentCopyVisibility
public data class ObjectInfo internal constructor(
    /** Its scope: its own name, if it was opened without one. */
    val scope: String,
    /** Its name in the scope. */
    val name: String,
    /** Which primitive it is. */
    val kind: ObjectKind,
) {
    internal constructor(raw: ponos.ffi.ObjectInfo) : this(
        raw.scope,
        raw.name,
        ObjectKind.entries[raw.kind.ordinal],
    )
}

internal fun ponos.ffi.ObjectInfo.lift(): ObjectInfo = ObjectInfo(this)

/** The peers that keep a key. */
@ConsistentCopyVisibility
public data class Owners internal constructor(
    /** Their addresses. */
    val peers: List<String>,
    /** Whether this peer is one of them: then it can answer without asking others. */
    val here: Boolean,
    /** The number of their partition. */
    val partition: Int,
    /** While the partition is handed over, the addresses of its old owners; else none. */
    val previous: List<String>,
) {
    internal constructor(raw: ponos.ffi.Owners) : this(
        raw.peers,
        raw.here,
        raw.partition.asCount(),
        raw.previous,
    )
}

internal fun ponos.ffi.Owners.lift(): Owners = Owners(this)

/** An event that a group has taken and not settled. */
@ConsistentCopyVisibility
public data class PendingEvent internal constructor(
    /** Its id. */
    val id: String,
    /** Its topic; empty if the event was trimmed or removed. */
    val topic: String,
    /** Its ordering key. */
    val key: String?,
    /** The consumer that works on it or has prefetched it; absent while it waits for its next delivery. */
    val consumer: String?,
    /** The start of the error of its last failed handler. A group keeps up to 32 errors. */
    val error: String?,
    /** How often it has been delivered. */
    val deliveries: Int,
    /** How long ago it was published. */
    val age: Duration,
    /** For how long its consumer has had it. */
    val held: Duration?,
    /** When its backoff ends. */
    val due: Instant?,
) {
    internal constructor(raw: ponos.ffi.PendingEvent) : this(
        raw.id,
        raw.topic,
        raw.key,
        raw.consumer,
        raw.error,
        raw.deliveries.asCount(),
        raw.age.milliseconds,
        raw.held?.milliseconds,
        raw.due?.let { Instant.ofEpochMilli(it) },
    )
}

internal fun ponos.ffi.PendingEvent.lift(): PendingEvent = PendingEvent(this)

/** The settings and the numbers of a pool. */
@ConsistentCopyVisibility
public data class PoolInfo internal constructor(
    /** The name of the codec that it was created with. */
    val codec: String,
    /** Into how many slots its keys are divided. */
    val slots: Int,
    /** How long a worker keeps its tasks without a heartbeat. */
    val lease: Duration,
    /** Whether the whole pool is paused. */
    val paused: Boolean,
    /** Each kind that has ever had a task, sorted by name. */
    val kinds: List<KindInfo>,
) {
    internal constructor(raw: ponos.ffi.PoolInfo) : this(
        raw.codec,
        raw.slots.asCount(),
        raw.lease.milliseconds,
        raw.paused,
        raw.kinds.map { it.lift() },
    )
}

internal fun ponos.ffi.PoolInfo.lift(): PoolInfo = PoolInfo(this)

internal fun ponos.ffi.Position.lift(): String = "$generation-$revision"

/** The result of publishing an event. */
@ConsistentCopyVisibility
public data class Published internal constructor(
    /** The id of the event; `None` if it is delayed and has no number yet. */
    val id: String?,
    /** Whether the stream already had an event with this `dedupId`; then nothing was published. */
    val duplicate: Boolean,
) {
    internal constructor(raw: ponos.ffi.Published) : this(
        raw.id,
        raw.duplicate,
    )
}

internal fun ponos.ffi.Published.lift(): Published = Published(this)

/** Which residents were started and stopped. */
@ConsistentCopyVisibility
public data class Reconciled internal constructor(
    /** The keys whose residents were started. */
    val started: List<String>,
    /** The keys whose residents were told to stop. */
    val stopped: List<String>,
) {
    internal constructor(raw: ponos.ffi.Reconciled) : this(
        raw.started,
        raw.stopped,
    )
}

internal fun ponos.ffi.Reconciled.lift(): Reconciled = Reconciled(this)

/** The result of sending dead letters again. */
@ConsistentCopyVisibility
public data class Redriven internal constructor(
    /** How many the group gets again. They have left the dead-letter stream. */
    val sent: Long,
    /**
     * How many stay there, because their events were trimmed or removed. Those can only be published
     * again, to all groups.
     */
    val gone: Long,
    /** Whether there are more than the call was allowed to send. */
    val more: Boolean,
) {
    internal constructor(raw: ponos.ffi.Redriven) : this(
        raw.sent,
        raw.gone,
        raw.more,
    )
}

internal fun ponos.ffi.Redriven.lift(): Redriven = Redriven(this)

/** A change in a ring, as one peer has seen it. */
@ConsistentCopyVisibility
public data class RingEvent internal constructor(
    /** Its number on this peer, from 1 on. */
    val number: Long,
    /** What has happened. */
    val kind: RingEventKind,
    /** The address of the member; nothing if partitions have moved. */
    val address: String?,
    /** Why a member has `left`. */
    val reason: String?,
    /**
     * Of `moved`: the partitions whose keys may be lost, because most of their owners were. `owners` tells
     * the partition of a key.
     */
    val lost: List<Int>,
) {
    internal constructor(raw: ponos.ffi.RingEvent) : this(
        raw.number,
        RingEventKind.entries[raw.kind.ordinal],
        raw.address,
        raw.reason,
        raw.lost.map { it.asCount() },
    )
}

internal fun ponos.ffi.RingEvent.lift(): RingEvent = RingEvent(this)

/** The state of a ring, as this peer knows it. */
@ConsistentCopyVisibility
public data class RingStatus internal constructor(
    /** The peers, by their addresses. */
    val members: List<MemberInfo>,
    /**
     * Whether it is safe to stop the next peer: every member is there and has all data that it should
     * have, and none is leaving.
     */
    val ready: Boolean,
    /** How many keys this peer keeps. */
    val keys: Int,
    /** About how many bytes of memory they take. */
    val bytes: Long,
    /** How many of them it keeps for other peers, until those confirm that they have them. */
    val hints: Int,
    /** How many partitions it still has to get from other peers. */
    val incoming: Int,
    /** How many partitions it still has to hand over. This shows the progress while it leaves. */
    val outgoing: Int,
    /** How many keys it has got by hand-over since it joined. */
    val transferred: Long,
    /** How many missed writes it has got from hints and by anti-entropy since it joined. */
    val repaired: Long,
    /**
     * The addresses of members that have been silent for 30 seconds, and without which the ring cannot go
     * on for some keys or for all. Reconnect or restart them, or declare them lost.
     */
    val waitingFor: List<String>,
    /**
     * How many messages it has ignored since it joined, because the clock of their sender is too far from
     * its own.
     */
    val ignored: Long,
    /**
     * The longest delay of its work in the last minute or two, because the process was busy or stopped.
     * From a second on, others may suspect it.
     */
    val lag: Duration,
    /**
     * Whether this peer serves calls: it hears most members, and has not left. It stays true during
     * hand-overs, so use it for a readiness probe.
     */
    val serving: Boolean,
    /**
     * What is wrong at the moment, in sentences: errors of discovery, peers that can be reached in one
     * direction only, and settings that differ from those of the ring.
     */
    val problems: List<String>,
    /** How many keys this peer has evicted since it joined. */
    val evicted: Long,
    /** The version of the protocol that all members speak. It rises when the last peer was upgraded. */
    val protocol: Long,
    /**
     * When the first peer of the ring was started, in milliseconds since 1970. If that changes, all peers
     * had stopped, and the data is gone.
     */
    val began: Long,
) {
    internal constructor(raw: ponos.ffi.RingStatus) : this(
        raw.members.map { it.lift() },
        raw.ready,
        raw.keys.asCount(),
        raw.bytes,
        raw.hints.asCount(),
        raw.incoming.asCount(),
        raw.outgoing.asCount(),
        raw.transferred,
        raw.repaired,
        raw.waitingFor,
        raw.ignored,
        raw.lag.milliseconds,
        raw.serving,
        raw.problems,
        raw.evicted,
        raw.protocol,
        raw.began,
    )
}

internal fun ponos.ffi.RingStatus.lift(): RingStatus = RingStatus(this)

/** The state of a schedule. */
@ConsistentCopyVisibility
public data class ScheduleInfo internal constructor(
    /** Its name. */
    val name: String,
    /** The kind of its tasks. */
    val kind: String,
    /** Its tenant; empty if it has none. */
    val tenant: String,
    /** When it adds the next task. */
    val next: Instant?,
    /** The id of its last task. */
    val last: String?,
    /** How many tasks were skipped. */
    val missed: Long,
    /** Whether it is paused. */
    val paused: Boolean,
    /** Its cron expression. A schedule of an earlier release has none until it is declared again. */
    val cron: String?,
    /** Its period, if it has one instead. */
    val every: Duration?,
    /** Its time zone; empty for UTC. */
    val zone: String,
) {
    internal constructor(raw: ponos.ffi.ScheduleInfo) : this(
        raw.name,
        raw.kind,
        raw.tenant,
        raw.next?.let { Instant.ofEpochMilli(it) },
        raw.last,
        raw.missed,
        raw.paused,
        raw.cron,
        raw.every?.milliseconds,
        raw.zone,
    )
}

internal fun ponos.ffi.ScheduleInfo.lift(): ScheduleInfo = ScheduleInfo(this)

/** The result of a publish on a ring. */
@ConsistentCopyVisibility
public data class Sent internal constructor(
    /** To how many peers the message was sent. */
    val peers: Int,
    /** How many peers have a subscriber for it and are silent. */
    val silent: Int,
    /** How many subscribers it is for. */
    val subscribers: Int,
) {
    internal constructor(raw: ponos.ffi.Sent) : this(
        raw.peers.asCount(),
        raw.silent.asCount(),
        raw.subscribers.asCount(),
    )
}

internal fun ponos.ffi.Sent.lift(): Sent = Sent(this)

/** How many events are being processed, were done, and failed. */
@ConsistentCopyVisibility
public data class ServeCounts internal constructor(
    /** How many handlers are running. */
    val running: Int,
    /** How many handlers have succeeded. */
    val done: Long,
    /** How many handlers have failed. */
    val failed: Long,
    /** How many handlers ended too late: they were no longer waited for, or another consumer had the event. */
    val abandoned: Long,
    /** How often a handler has blocked its event loop for over a second; not in Rust. */
    val blocked: Long,
) {
    internal constructor(raw: ponos.ffi.ServeCounts) : this(
        raw.running.asCount(),
        raw.done,
        raw.failed,
        raw.abandoned,
        raw.blocked,
    )
}

internal fun ponos.ffi.ServeCounts.lift(): ServeCounts = ServeCounts(this)

/** How a key was set together with others. */
@ConsistentCopyVisibility
public data class SetResult internal constructor(
    /** The key. */
    val key: String,
    /** The version that the write has given to the key; nothing if it has failed. */
    val version: String?,
    /** Why it has failed; nothing if it has not. */
    val error: String?,
    /** Whether the write may have been applied although it has failed. */
    val maybeApplied: Boolean,
) {
    internal constructor(raw: ponos.ffi.SetResult) : this(
        raw.key,
        raw.version,
        raw.error,
        raw.maybeApplied,
    )
}

internal fun ponos.ffi.SetResult.lift(): SetResult = SetResult(this)

/** Whether a map's local copy is up to date. */
@ConsistentCopyVisibility
public data class Status internal constructor(
    /** The state of the local copy. */
    val state: State,
    /** When it became stale, by the local clock. */
    val since: Instant?,
) {
    internal constructor(raw: ponos.ffi.Status) : this(
        State.entries[raw.state.ordinal],
        raw.since?.let { Instant.ofEpochMilli(it) },
    )
}

internal fun ponos.ffi.Status.lift(): Status = Status(this)

/** The value of a key, and what it takes to change it only if nobody else has. */
public class StoreEntry<out T : Any> internal constructor(
    private val raw: ponos.ffi.StoreEntry,
    private val codec: Codec<out T>,
) {
    /** The key. */
    public val key: String get() = raw.key

    /** The value. */
    public val value: T by lazy { codec.read(raw.value) }

    /** The items of [value] if that is a list or a set; otherwise null. */
    public val items: List<T>? get() = codec.readItems(raw.value)

    /** How the value is read. */
    public val shape: Shape get() = Shape.entries[raw.shape.ordinal]

    /** The version of the key: another one after each write. Give it as `ifVersion`. */
    public val version: String get() = raw.version

    /** When the value expires. */
    public val expires: Instant? get() = raw.expires?.let { Instant.ofEpochMilli(it) }

    override fun toString(): String =
        "${javaClass.simpleName}(key=$key, shape=$shape, version=$version, expires=$expires)"
}

internal fun <T : Any> ponos.ffi.StoreEntry.lift(codec: Codec<T>): StoreEntry<T> = StoreEntry(this, codec)

/** An event with its stored bytes, which no codec has decoded. */
@ConsistentCopyVisibility
public data class StoredEvent internal constructor(
    /** Its id. */
    val id: String,
    /** When it was published. */
    val at: Instant?,
    /** Its topic. */
    val topic: String,
    /** Its ordering key. */
    val key: String?,
    /** Its headers. */
    val headers: Headers,
    /** Its payload. */
    val payload: ByteArray,
) {
    internal constructor(raw: ponos.ffi.StoredEvent) : this(
        raw.id,
        raw.at?.let { Instant.ofEpochMilli(it) },
        raw.topic,
        raw.key,
        raw.headers.let(::Headers),
        raw.payload,
    )
}

internal fun ponos.ffi.StoredEvent.lift(): StoredEvent = StoredEvent(this)

/** The state of a stream. */
@ConsistentCopyVisibility
public data class StreamInfo internal constructor(
    /** How many events it contains. */
    val len: Long,
    /** How many bytes they take. */
    val bytes: Long,
    /** The first event that it still contains. */
    val first: String?,
    /** The last event that was published. */
    val last: String?,
    /** Its groups, by name. */
    val groups: List<GroupInfo>,
) {
    internal constructor(raw: ponos.ffi.StreamInfo) : this(
        raw.len,
        raw.bytes,
        raw.first,
        raw.last,
        raw.groups.map { it.lift() },
    )
}

internal fun ponos.ffi.StreamInfo.lift(): StreamInfo = StreamInfo(this)

/** How many tasks a tenant or a kind has. */
@ConsistentCopyVisibility
public data class TaskCount internal constructor(
    /** The tenant; nothing for a kind. */
    val tenant: String?,
    /** The kind; nothing for a tenant. */
    val kind: String?,
    /** How many wait, including those that wait for a retry. */
    val waiting: Long,
    /** How many run. */
    val running: Long,
) {
    internal constructor(raw: ponos.ffi.TaskCount) : this(
        raw.tenant,
        raw.kind,
        raw.waiting,
        raw.running,
    )
}

internal fun ponos.ffi.TaskCount.lift(): TaskCount = TaskCount(this)

/** The state of a task. */
@ConsistentCopyVisibility
public data class TaskInfo internal constructor(
    /** Its id, the same in all programs. */
    val id: String,
    /** Its kind. */
    val kind: String,
    /** The version of its payload. */
    val version: Int,
    /** Its key, if it has one. */
    val key: String?,
    /** Its tenant; empty if it has none. */
    val tenant: String,
    /** Whether it waits, runs or has ended, and how. */
    val state: TaskState,
    /** Whether it waits, and no worker of its group has a handler for its kind and version. */
    val unserved: Boolean,
    /** How often it was started. */
    val starts: Long,
    /** How often it has failed. */
    val failures: Int,
    /** How often its worker died while it ran; for a resident, since it handled messages last. */
    val crashes: Int,
    /**
     * Why it was given up, or cannot start because a task before it is dead; otherwise the error of its
     * last failure.
     */
    val error: String?,
    /** The progress that its handler has reported. */
    val progress: String,
    /** Its priority. */
    val priority: Int,
    /** The id of the worker that runs it, or has done it. */
    val worker: String?,
    /** When it was enqueued. */
    val enqueued: Instant?,
    /** When its delay or the pause before its retry ends, while it waits for that. */
    val due: Instant?,
    /** When it was last started. */
    val started: Instant?,
    /** When it has ended, or was parked. */
    val ended: Instant?,
) {
    internal constructor(raw: ponos.ffi.TaskInfo) : this(
        raw.id,
        raw.kind,
        raw.version.asCount(),
        raw.key,
        raw.tenant,
        TaskState.entries[raw.state.ordinal],
        raw.unserved,
        raw.starts,
        raw.failures.asCount(),
        raw.crashes.asCount(),
        raw.error,
        raw.progress,
        raw.priority.asCount(),
        raw.worker,
        raw.enqueued?.let { Instant.ofEpochMilli(it) },
        raw.due?.let { Instant.ofEpochMilli(it) },
        raw.started?.let { Instant.ofEpochMilli(it) },
        raw.ended?.let { Instant.ofEpochMilli(it) },
    )
}

internal fun ponos.ffi.TaskInfo.lift(): TaskInfo = TaskInfo(this)

/** Some tasks of a search or of the feed. */
@ConsistentCopyVisibility
public data class TaskPage internal constructor(
    /** The tasks. */
    val tasks: List<TaskInfo>,
    /** Where the next call goes on; nothing at the end of a search. */
    val cursor: String?,
    /** How many tasks the search has looked at, with its earlier calls. */
    val scanned: Long,
    /** About how many it has to look at in all. */
    val total: Long,
) {
    internal constructor(raw: ponos.ffi.TaskPage) : this(
        raw.tasks.map { it.lift() },
        raw.cursor,
        raw.scanned,
        raw.total,
    )
}

internal fun ponos.ffi.TaskPage.lift(): TaskPage = TaskPage(this)

/** The result of an export or an import. */
@ConsistentCopyVisibility
public data class Transfer internal constructor(
    /** The objects that were copied. */
    val objects: List<ObjectInfo>,
    /** The size of the export in bytes. */
    val bytes: Long,
    /** The objects that changed during the export. Their copies may mix older and newer data. */
    val changed: List<ObjectInfo>,
    /** How many keys its maps have. */
    val keys: Long,
    /** How many events its streams have, delayed ones included. */
    val events: Long,
    /** How many tasks its pools have, in any state. */
    val tasks: Long,
) {
    internal constructor(raw: ponos.ffi.Transfer) : this(
        raw.objects.map { it.lift() },
        raw.bytes,
        raw.changed.map { it.lift() },
        raw.keys,
        raw.events,
        raw.tasks,
    )
}

internal fun ponos.ffi.Transfer.lift(): Transfer = Transfer(this)

/** The result of a transaction. */
@ConsistentCopyVisibility
public data class TxnDone internal constructor(
    /** The revision of the whole transaction. If nothing changed, the revision of the local copy. */
    val revision: Long,
    /** Whether all conditions held. If not, the operations after `otherwise` were done. */
    val matched: Boolean,
    /** Whether anything changed. */
    val changed: Boolean,
) {
    internal constructor(raw: ponos.ffi.TxnDone) : this(
        raw.revision,
        raw.matched,
        raw.changed,
    )
}

internal fun ponos.ffi.TxnDone.lift(): TxnDone = TxnDone(this)

/** Why a task or an event waits, and what would end the wait. */
@ConsistentCopyVisibility
public data class Why internal constructor(
    /** The cause. */
    val cause: WaitCause,
    /** The cause as a sentence, with its names and numbers. */
    val reason: String,
    /** What would end the wait; empty if there is nothing to do. */
    val remedy: String,
    /**
     * What it waits for: the id of a task, an event or a worker, or a limit such as "kind:send",
     * "tenant:acme" or "pool".
     */
    val subject: String?,
    /** How many are ahead of it, or how many the limit counts now. */
    val count: Int?,
    /** How many the limit allows, or how many the workers can run at once. */
    val limit: Int?,
    /** When the cause ends by itself. */
    val until: Instant?,
) {
    internal constructor(raw: ponos.ffi.Why) : this(
        WaitCause.entries[raw.cause.ordinal],
        raw.reason,
        raw.remedy,
        raw.subject,
        raw.count?.asCount(),
        raw.limit?.asCount(),
        raw.until?.let { Instant.ofEpochMilli(it) },
    )
}

internal fun ponos.ffi.Why.lift(): Why = Why(this)

/** A worker of a pool, in any program. */
@ConsistentCopyVisibility
public data class WorkerInfo internal constructor(
    /** Its id. */
    val id: String,
    /** The kinds of tasks that it has handlers for. */
    val kinds: List<String>,
    /** The group of workers that it belongs to. */
    val group: String,
    /** How many slots of keys it has, for the kind that gives it the most. */
    val slots: Int,
    /** Its share of the tasks, relative to the other workers. */
    val weight: Int,
    /** Whether it is closing. */
    val leaving: Boolean,
    /** The name of its machine or pod. */
    val host: String,
    /** The id of its process. */
    val pid: Int,
    /** Its release of Ponos. */
    val version: String,
    /** How many tasks it can run at once. */
    val concurrency: Int,
    /** How many tasks and residents it runs. */
    val running: Int,
    /** When it joined. */
    val started: Instant?,
) {
    internal constructor(raw: ponos.ffi.WorkerInfo) : this(
        raw.id,
        raw.kinds,
        raw.group,
        raw.slots.asCount(),
        raw.weight.asCount(),
        raw.leaving,
        raw.host,
        raw.pid.asCount(),
        raw.version,
        raw.concurrency.asCount(),
        raw.running.asCount(),
        raw.started?.let { Instant.ofEpochMilli(it) },
    )
}

internal fun ponos.ffi.WorkerInfo.lift(): WorkerInfo = WorkerInfo(this)

/** The result of a write. */
public class Written<out T : Any> internal constructor(
    private val raw: ponos.ffi.Written,
    private val codec: Codec<out T>,
) {
    /** The revision of this write. If nothing changed, the revision of the local copy. */
    public val revision: Long get() = raw.revision

    /** Whether anything changed. */
    public val changed: Boolean get() = raw.changed

    /**
     * The value before the write, if there was one. In one rare case it is unknown and also `None`: when
     * the local copy was loaded again during the write, which watchers see as `Resynced`.
     */
    public val previous: T? by lazy { raw.previous?.let { codec.read(it) } }

    /** The items of [previous] if that is a list or a set; otherwise null. */
    public val previousItems: List<T>? get() = codec.readItems(raw.previous)

    override fun toString(): String =
        "${javaClass.simpleName}(revision=$revision, changed=$changed)"
}

internal fun <T : Any> ponos.ffi.Written.lift(codec: Codec<T>): Written<T> = Written(this, codec)

/** An event of a channel. */
public sealed interface ChannelEvent<out T : Any> {
    /** A message has arrived. */
    public class Message<out T : Any> internal constructor(
        private val raw: ponos.ffi.ChannelEvent.Message,
        private val codec: Codec<out T>,
    ) : ChannelEvent<T> {
        /** The id of the peer. */
        public val peer: String get() = raw.peer

        /** The payload of the message. */
        public val payload: T by lazy { codec.read(raw.payload) }

        override fun toString(): String =
            "${javaClass.simpleName}(peer=$peer)"
    }

    /** Messages of a peer were lost at this place. */
    @ConsistentCopyVisibility
    public data class Gap internal constructor(
        /** The id of the peer. */
        val peer: String,
        /** How many messages were lost; nothing if that is unknown. */
        val count: Int?,
    ) : ChannelEvent<Nothing> {
        internal constructor(raw: ponos.ffi.ChannelEvent.Gap) : this(
            raw.peer,
            raw.count?.asCount(),
        )
    }

    /** A peer has announced a value, or changed it. */
    public class Announced<out T : Any> internal constructor(
        private val raw: ponos.ffi.ChannelEvent.Announced,
        private val codec: Codec<out T>,
    ) : ChannelEvent<T> {
        /** The id of the peer. */
        public val peer: String get() = raw.peer

        /** The name of the announcement. */
        public val name: String get() = raw.name

        /** The announced value. */
        public val value: T by lazy { codec.read(raw.value) }

        override fun toString(): String =
            "${javaClass.simpleName}(peer=$peer, name=$name)"
    }

    /** An announcement has ended. */
    @ConsistentCopyVisibility
    public data class Withdrawn internal constructor(
        /** The id of the peer. */
        val peer: String,
        /** The name of the announcement. */
        val name: String,
    ) : ChannelEvent<Nothing> {
        internal constructor(raw: ponos.ffi.ChannelEvent.Withdrawn) : this(
            raw.peer,
            raw.name,
        )
    }

    /** A peer is live, for the first time or again. */
    @ConsistentCopyVisibility
    public data class Up internal constructor(
        /** The id of the peer. */
        val peer: String,
    ) : ChannelEvent<Nothing> {
        internal constructor(raw: ponos.ffi.ChannelEvent.Up) : this(
            raw.peer,
        )
    }

    /** A peer has become silent. It may come back; if it has died, its last messages may be lost. */
    @ConsistentCopyVisibility
    public data class Down internal constructor(
        /** The id of the peer. */
        val peer: String,
    ) : ChannelEvent<Nothing> {
        internal constructor(raw: ponos.ffi.ChannelEvent.Down) : this(
            raw.peer,
        )
    }

    /** A peer is gone for good, with its announcements. */
    @ConsistentCopyVisibility
    public data class Left internal constructor(
        /** The id of the peer. */
        val peer: String,
    ) : ChannelEvent<Nothing> {
        internal constructor(raw: ponos.ffi.ChannelEvent.Left) : this(
            raw.peer,
        )
    }

    /** Events were lost. Forget all peers and announcements: the current ones follow. */
    public data object Reset : ChannelEvent<Nothing>
}

internal fun <T : Any> ponos.ffi.ChannelEvent.lift(codec: Codec<T>): ChannelEvent<T> = when (this) {
    is ponos.ffi.ChannelEvent.Message -> ChannelEvent.Message(this, codec)
    is ponos.ffi.ChannelEvent.Gap -> ChannelEvent.Gap(this)
    is ponos.ffi.ChannelEvent.Announced -> ChannelEvent.Announced(this, codec)
    is ponos.ffi.ChannelEvent.Withdrawn -> ChannelEvent.Withdrawn(this)
    is ponos.ffi.ChannelEvent.Up -> ChannelEvent.Up(this)
    is ponos.ffi.ChannelEvent.Down -> ChannelEvent.Down(this)
    is ponos.ffi.ChannelEvent.Left -> ChannelEvent.Left(this)
    is ponos.ffi.ChannelEvent.Reset -> ChannelEvent.Reset
}

/** An event of a subscription: a message, or a gap in place of lost ones. */
public sealed interface TopicEvent<out T : Any> {
    /** A published message. */
    public class Message<out T : Any> internal constructor(
        private val raw: ponos.ffi.TopicEvent.Message,
        private val codec: Codec<out T>,
    ) : TopicEvent<T> {
        /** The topic of the message. */
        public val topic: String get() = raw.topic

        /** The payload of the message. */
        public val payload: T by lazy { codec.read(raw.payload) }

        override fun toString(): String =
            "${javaClass.simpleName}(topic=$topic)"
    }

    /** Messages were lost at this place, or may have been. */
    @ConsistentCopyVisibility
    public data class Gap internal constructor(
        /** How many messages were lost; nothing if that is unknown. */
        val count: Int?,
    ) : TopicEvent<Nothing> {
        internal constructor(raw: ponos.ffi.TopicEvent.Gap) : this(
            raw.count?.asCount(),
        )
    }
}

internal fun <T : Any> ponos.ffi.TopicEvent.lift(codec: Codec<T>): TopicEvent<T> = when (this) {
    is ponos.ffi.TopicEvent.Message -> TopicEvent.Message(this, codec)
    is ponos.ffi.TopicEvent.Gap -> TopicEvent.Gap(this)
}

/** How an attempt has ended. */
public enum class AttemptOutcome {
    /** It has not ended. */
    RUNNING,
    /** It has succeeded. */
    DONE,
    /** Its handler has failed, or ran past its time limit. */
    FAILED,
    /** Its worker has died. */
    CRASHED,
}

/** Why a handler should stop, mildest first. */
public enum class CancelLevel {
    /** The program is closing; the handler may finish. */
    DRAINING,
    /** The handler was cancelled. */
    CANCELLED,
    /** Its time is over. */
    DEADLINE,
    /** Another consumer or worker has the event or task now, so the result does not count. */
    FENCED,
    /** Nobody waits for the handler any more. */
    CLOSED,
}

/**
 * What happens to runs that were missed. A run is missed when the next one is due too, or after a
 * minute.
 */
public enum class CatchUp {
    /** They are left out. */
    SKIP,
    /** The last one stands for all. */
    ONCE,
    /** Each is made up for. They run one after the other, unless the schedule allows overlap. */
    ALL,
}

/** Whether a client reaches its engine. */
public enum class ClientStatus {
    /** It is connected, as far as it knows. */
    LIVE,
    /** It is not connected and tries again; reads show the last known state. */
    LOST,
    /** The server refuses the user or the password. It tries again; log in with `authenticate`. */
    REFUSED,
    /** The client was closed. */
    CLOSED,
}

/** How many of the peers that keep a key have to answer, however many there are. */
public enum class Consistency {
    /** One of them. */
    ONE,
    /** More than half of them. */
    QUORUM,
    /** All of them. */
    ALL,
}

/** An error of Ponos. Its class says what the caller can do next. */
public abstract class PonosException private constructor(
    override val message: String,
    /** Whether the write may have been applied. If not, it is safe to repeat. */
    public val maybeApplied: Boolean,
    cause: Throwable?,
) : RuntimeException(message, cause) {
    /**
     * The call itself is wrong: a bad name, size, option or URL, or a value of another type. Correct the
     * call.
     */
    public class Invalid(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)

    /** What was asked for does not exist. */
    public class NotFound(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)

    /** A condition of the write did not hold; nothing has changed. Read again and decide again. */
    public class Conflict(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)

    /** The client, the map or the stream is closed. Open it again. */
    public class Closed(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)

    /**
     * The call took too long. If `maybeApplied` is true, read before you repeat a write that is not
     * idempotent.
     */
    public class Timeout(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)

    /**
     * The engine cannot be reached, or the connection was lost during the call. Local reads still work;
     * try again later. If `maybeApplied` is true, read before you repeat a write that is not idempotent.
     */
    public class Unavailable(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)

    /**
     * Not enough peers of a ring have answered in time. Try again, or ask for fewer; if `maybeApplied` is
     * true, read before you repeat a write that is not idempotent.
     */
    public class Quorum(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)

    /** A limit was reached. Wait, or ask for less. */
    public class Limited(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)

    /** Another consumer or worker owns the event or the task now. Stop working on it. */
    public class Fenced(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)

    /** A bug in Ponos or in the engine. Please report it. */
    public class Internal(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)
}

internal fun ponos.ffi.CoreException.lift(): PonosException = when (this) {
    is ponos.ffi.CoreException.Invalid -> PonosException.Invalid(text, maybeApplied, chain(causes))
    is ponos.ffi.CoreException.NotFound -> PonosException.NotFound(text, maybeApplied, chain(causes))
    is ponos.ffi.CoreException.Conflict -> PonosException.Conflict(text, maybeApplied, chain(causes))
    is ponos.ffi.CoreException.Closed -> PonosException.Closed(text, maybeApplied, chain(causes))
    is ponos.ffi.CoreException.Timeout -> PonosException.Timeout(text, maybeApplied, chain(causes))
    is ponos.ffi.CoreException.Unavailable -> PonosException.Unavailable(text, maybeApplied, chain(causes))
    is ponos.ffi.CoreException.Quorum -> PonosException.Quorum(text, maybeApplied, chain(causes))
    is ponos.ffi.CoreException.Limited -> PonosException.Limited(text, maybeApplied, chain(causes))
    is ponos.ffi.CoreException.Fenced -> PonosException.Fenced(text, maybeApplied, chain(causes))
    is ponos.ffi.CoreException.Internal -> PonosException.Internal(text, maybeApplied, chain(causes))
}

/** What happened to a map. */
public enum class EventKind {
    /** A key has a new value. */
    SET,
    /** A key was removed. */
    DELETE,
    /** A key's time to live has ended, and it was removed. */
    EXPIRE,
    /** All keys were removed. */
    CLEAR,
    /** The watcher has received everything up to this revision. From now on it gets changes as they happen. */
    SYNCED,
    /**
     * Changes were missed and are not available one by one. The events that follow, up to the next change,
     * are the difference between the old local copy and the content of the engine.
     */
    RESYNCED,
}

/** Whether a state is copied to other peers before or after the caller gets its answer. */
public enum class Mode {
    /**
     * Before: each call counts exactly once, also if a peer is killed. It needs most of the peers that
     * keep the key.
     */
    EXACT,
    /**
     * After, within 10 ms. A join or a leave loses nothing. If the peer that runs a key dies or stalls,
     * its last calls may be lost or count twice. In a network split each side goes on by itself.
     */
    FAST,
}

/** When a running resident may move to the worker that has its key now. A running task never moves. */
public enum class Moves {
    /** At once: its handler is told to finish. */
    ALWAYS,
    /** Between two of its turns. */
    IDLE,
    /** Never: not before it has ended. */
    NEVER,
}

/** Which primitive an object is. */
public enum class ObjectKind {
    /** A replicated map. */
    MAP,
    /** A stream, with its groups. */
    STREAM,
    /** A worker pool. */
    POOL,
}

/** Which events a group gets in order. */
public enum class Ordering {
    /** No order: any free consumer gets the next event. */
    NONE,
    /**
     * The events of one key are in order: the next one comes only when the one before it is acknowledged
     * or given up.
     */
    KEY,
    /** All events are in order: the next one comes only when the one before it is acknowledged or given up. */
    TOTAL,
}

/** What happens if the task of the run before has not ended. */
public enum class Overlap {
    /** It is left out. */
    SKIP,
    /** It waits for the other, unless one does already. */
    QUEUE,
    /** The other is cancelled. */
    CANCEL,
    /** Both run. */
    ALLOW,
}

/** How a server keeps its data on disk. */
public enum class Persistence {
    /** Not at all: a restart loses everything. */
    OFF,
    /** The server does not tell. */
    UNKNOWN,
    /** In snapshots: a crash loses what was written since the last one. */
    SNAPSHOTS,
    /** In an append-only file: a crash of the machine loses what was not flushed, usually a second. */
    LOG,
    /** In an append-only file that is flushed before a write returns. */
    SYNCED_LOG,
}

/** Why a map was loaded again instead of change by change. */
public enum class Reason {
    /** The missed changes are no longer in the engine's log. */
    TRIMMED,
    /**
     * The engine has another history than the local copy: a failover or a restore has lost or replaced
     * confirmed writes.
     */
    FORKED,
    /** The map was deleted, flushed or has expired; it may have been created again. */
    NEW_GENERATION,
}

/** What has happened in a ring. */
public enum class RingEventKind {
    /**
     * A peer has become a member. The first events of a peer name the members that it has found, itself
     * included.
     */
    JOINED,
    /** The heartbeats of a member have stopped. */
    SUSPECTED,
    /** A suspected member sends heartbeats again. */
    HEALED,
    /** A member is leaving, or was removed or replaced. */
    LEFT,
    /** A hand-over has ended: all partitions are with their new owners. */
    MOVED,
}

/** How bad a finding is. */
public enum class Severity {
    /** Nothing is wrong. */
    OK,
    /** The server does not tell this user. */
    UNKNOWN,
    /** A failure or more load can lose some data, or stop writes. */
    WARNING,
    /** Ordinary operation, such as a restart, loses data or stops writes. */
    DANGER,
}

/** The kind of a value. */
public enum class Shape {
    /** Bytes, as the user or a codec wrote them. Counters are decimal text. */
    PLAIN,
    /** Items in order; an item can occur more than once. */
    LIST,
    /** Items in the order in which they were added first, each once. */
    SET,
}

/** The state of a map's local copy. */
public enum class State {
    /** It is up to date: changes arrive as they happen. */
    LIVE,
    /** The engine cannot be reached; reads show the last known state. */
    STALE,
    /** It is being loaded again; reads show the state from before. */
    RESYNCING,
    /** The map is closed; reads show the last state. */
    CLOSED,
}

/** The state of a task. */
public enum class TaskState {
    /** It waits for a worker, or for other tasks of its key. */
    QUEUED,
    /** Its delay has not ended. */
    DELAYED,
    /** A worker runs it. */
    RUNNING,
    /** It failed and waits for a retry. */
    RETRYING,
    /** Its retries are used up, and tasks of its key wait until somebody resumes or cancels it. */
    PARKED,
    /** It has succeeded. */
    DONE,
    /** It was given up. */
    DEAD,
    /** It was cancelled. */
    CANCELLED,
}

/** The cause of a task's or an event's wait. */
public enum class WaitCause {
    /** It does not wait: it has ended, or there is nothing to do. */
    NOTHING,
    /** A handler is working on it. */
    RUNNING,
    /** Its delay has not ended. */
    DELAY,
    /** It has failed, and the pause before its retry has not ended. */
    BACKOFF,
    /** Its retries are used up: it is parked or dead. */
    GIVEN_UP,
    /** A task that it follows has not ended. */
    PREDECESSOR,
    /** An earlier task or event of its key has not ended. */
    KEY,
    /** Its pool, kind, tenant, key or group is paused. */
    PAUSED,
    /** As many run as a limit allows. */
    RUNNING_LIMIT,
    /** A rate limit allows no start now. */
    RATE_LIMIT,
    /** No living worker or consumer can take it. */
    NO_WORKER,
    /** The worker or consumer that has it is silent, and the others have not taken over yet. */
    WORKER_LOST,
    /** It waits for its turn: the workers or consumers are busy. */
    BUSY,
    /** Its handler has left it open, and no program has completed it. */
    COMPLETION,
}

/** What happens if a stream is full and a group has not acknowledged the oldest events. */
public enum class WhenBehind {
    /** They are kept, up to four times the limits; then publishing is refused. */
    KEEP,
    /** They are removed, and the group gets a gap. */
    SKIP,
    /** They are kept, and publishing is refused at once. */
    REJECT,
}

/** How a limiter answers when the peers that keep a key cannot be reached. */
public enum class WhenDown {
    /** The call fails with an error. */
    FAIL,
    /** The call is allowed. */
    ALLOW,
    /** This peer decides alone, with its share of the limit. */
    LOCAL,
}

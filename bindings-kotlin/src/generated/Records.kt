// @generated from bindings-core/src/api by `make generate`: records, enums and exceptions.

package ponos

import java.time.Instant
import kotlin.time.Duration

/**
 * A change of a map.
 *
 * If the watcher was too slow, one event can stand for several changes of a key. Then `coalesced` is
 * their number, and `old` is the value before the first of them.
 */
public class Event<out T : Any> internal constructor(
    private val raw: List<Any?>,
    private val codec: Codec<out T>,
) {
    /**
     * What happened. After `synced` the watcher gets changes as they happen. `resynced` means that changes
     * were missed, and that the events up to the next change are the difference.
     */
    public val kind: EventKind get() = raw[0].asEnum<EventKind>()

    /** The key; nothing for events about the whole map. */
    public val key: String? get() = raw[1]?.asText()

    /** The new value of a `set`. */
    public val value: T? by lazy { raw[2]?.asPlainValue(codec) }

    /** The items of [value] if that is a list or a set; otherwise null. */
    public val items: List<T>? get() = raw[2].asItemsOrNull(codec)

    /** Whether the new value is plain, a list or a set. */
    public val shape: Shape? get() = raw[3]?.asEnum<Shape>()

    /** The value before the change, if it is known. */
    public val old: T? by lazy { raw[4]?.asPlainValue(codec) }

    /** The items of [old] if that is a list or a set; otherwise null. */
    public val oldItems: List<T>? get() = raw[4].asItemsOrNull(codec)

    /** The revision of the change. */
    public val revision: Long get() = raw[5].asUnsigned()

    /** How many changes the event stands for; 0 for `synced` and `resynced`. */
    public val coalesced: Int get() = raw[6].asCount()

    /** Why the map was `resynced`. */
    public val reason: Reason? get() = raw[7]?.asEnum<Reason>()

    override fun toString(): String =
        "${javaClass.simpleName}(kind=$kind, key=$key, shape=$shape, revision=$revision, coalesced=$coalesced, reason=$reason)"
}

internal fun fieldsOfEvent(
    kind: Any?,
    key: Any?,
    value: Any?,
    shape: Any?,
    old: Any?,
    revision: Any?,
    coalesced: Any?,
    reason: Any?,
): List<Any?> = listOf(kind, key, value, shape, old, revision, coalesced, reason)

/** An event of a stream. */
public open class StreamEvent<out T : Any> internal constructor(
    private val raw: List<Any?>,
    private val codec: Codec<out T>,
) : StreamItem<T> {
    /**
     * Its id: a generation of the stream and a number, such as "1700000000000-7". It is never used for
     * another event.
     */
    public val id: String get() = raw[0].asText()

    /** The topic that it was published to. */
    public val topic: String get() = raw[1].asText()

    /** The ordering key that it was published with. */
    public val key: String? get() = raw[2]?.asText()

    /** Names and values that were published with the payload. */
    public val headers: Headers get() = raw[3].asHeaders()

    /** The payload, decoded by the codec of the stream. */
    public val value: T by lazy { raw[4].asValue(codec) }

    /** When it was published, by the engine's clock. For a delayed event, that is the end of its delay. */
    public val at: Instant get() = raw[5].asInstant()

    /**
     * Its number in the stream. Numbers are contiguous, and start at 1 again if the stream is deleted.
     * Each part has its own.
     */
    public val seq: Long get() = raw[6].asUnsigned()

    /** The payload as bytes. */
    public val payload: ByteArray get() = raw[4].asBytes()

    override fun toString(): String =
        "${javaClass.simpleName}(id=$id, topic=$topic, key=$key, headers=$headers, at=$at, seq=$seq)"
}

internal fun fieldsOfStreamEvent(
    id: Any?,
    topic: Any?,
    key: Any?,
    headers: Any?,
    value: Any?,
    at: Any?,
    seq: Any?,
): List<Any?> = listOf(id, topic, key, headers, value, at, seq)

/** A value that a peer has announced. */
public class Announcement<out T : Any> internal constructor(
    private val raw: List<Any?>,
    private val codec: Codec<out T>,
) {
    /** The id of the peer. */
    public val peer: String get() = raw[0].asText()

    /** The name of the announcement. */
    public val name: String get() = raw[1].asText()

    /** The announced value. */
    public val value: T by lazy { raw[2].asValue(codec) }

    override fun toString(): String =
        "${javaClass.simpleName}(peer=$peer, name=$name)"
}

internal fun <T : Any> Any?.asAnnouncement(codec: Codec<T>): Announcement<T> {
    val raw = asFields()
    return Announcement(raw, codec)
}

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
    /** The machine or pod of its worker, if that has died under it or still lives. */
    val host: String?,
    /** The id of that worker's process; 0 if it is not known. */
    val pid: Int,
)

internal fun Any?.asAttempt(): Attempt {
    val raw = asFields()
    return Attempt(
        number = raw[0].asCount(),
        started = raw[1]?.asInstant(),
        ended = raw[2]?.asInstant(),
        worker = raw[3].asText(),
        outcome = raw[4].asEnum<AttemptOutcome>(),
        error = raw[5]?.asText(),
        host = raw[6]?.asText(),
        pid = raw[7].asCount(),
    )
}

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
)

internal fun Any?.asBacklog(): Backlog {
    val raw = asFields()
    return Backlog(
        tenant = raw[0].asText(),
        kind = raw[1].asText(),
        priority = raw[2].asCount(),
        tasks = raw[3].asUnsigned(),
        oldest = raw[4].asDuration(),
    )
}

/** Tasks that were added together. */
@ConsistentCopyVisibility
public data class Batch internal constructor(
    /** Their ids, in the order of the payloads. */
    val tasks: List<String>,
    /** The id of the task that starts when all others have ended. */
    val last: String?,
    /** Whether this call has added tasks. It has not if they were there with its `taskId`. */
    val isNew: Boolean,
)

internal fun Any?.asBatch(): Batch {
    val raw = asFields()
    return Batch(
        tasks = raw[0].asListOf { it.asText() },
        last = raw[1]?.asText(),
        isNew = raw[2].asBoolean(),
    )
}

/** The tasks of one kind and tenant that wait for one cause. */
@ConsistentCopyVisibility
public data class BlockedTasks internal constructor(
    /** Their kind. */
    val kind: String,
    /** Their tenant; empty if they have none. */
    val tenant: String,
    /** The number of these tasks. */
    val tasks: Long,
    /** The wait of the oldest. */
    val oldest: Duration,
    /** The id of that task. */
    val oldestTask: String,
    /** Why it waits. */
    val why: Why,
)

internal fun Any?.asBlockedTasks(): BlockedTasks {
    val raw = asFields()
    return BlockedTasks(
        kind = raw[0].asText(),
        tenant = raw[1].asText(),
        tasks = raw[2].asUnsigned(),
        oldest = raw[3].asDuration(),
        oldestTask = raw[4].asText(),
        why = raw[5].asWhy(),
    )
}

/** A budget that is set. */
@ConsistentCopyVisibility
public data class BudgetInfo internal constructor(
    /** Its name. */
    val name: String,
    /** The units in a period, for all tenants together. */
    val rate: Int?,
    /** The units in a period, for each tenant. */
    val tenantRate: Int?,
    /** The period. */
    val period: Duration,
    /**
     * The units of the last period that count for `rate`, with the estimates that are not settled. It is 0
     * without that rate.
     */
    val used: Long,
)

internal fun Any?.asBudgetInfo(): BudgetInfo {
    val raw = asFields()
    return BudgetInfo(
        name = raw[0].asText(),
        rate = raw[1]?.asCount(),
        tenantRate = raw[2]?.asCount(),
        period = raw[3].asDuration(),
        used = raw[4].asUnsigned(),
    )
}

/** The result of a bulk change. */
@ConsistentCopyVisibility
public data class BulkResult internal constructor(
    /** How many tasks have matched in this call. */
    val matched: Long,
    /**
     * How many of them were changed. The others had changed meanwhile, their unique name was taken, or
     * their workflow had gone on without them.
     */
    val changed: Long,
    /** How many tasks were looked at, with the earlier calls. */
    val scanned: Long,
    /** About how many there are to look at. */
    val total: Long,
    /** Where the next call goes on, if `scan` has stopped this one. */
    val cursor: String?,
    /**
     * In a dry run, how many other tasks would be cancelled because they come `after` these. They count
     * for `atMost`.
     */
    val followers: Long,
)

internal fun Any?.asBulkResult(): BulkResult {
    val raw = asFields()
    return BulkResult(
        matched = raw[0].asUnsigned(),
        changed = raw[1].asUnsigned(),
        scanned = raw[2].asUnsigned(),
        total = raw[3].asUnsigned(),
        cursor = raw[4]?.asText(),
        followers = raw[5].asUnsigned(),
    )
}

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
)

internal fun Any?.asChannelPeer(): ChannelPeer {
    val raw = asFields()
    return ChannelPeer(
        id = raw[0].asText(),
        address = raw[1].asText(),
        live = raw[2].asBoolean(),
        member = raw[3].asBoolean(),
        here = raw[4].asBoolean(),
    )
}

/** A checkpoint of a task. */
@ConsistentCopyVisibility
public data class CheckpointInfo internal constructor(
    /** Its name. */
    val name: String,
    /** What makes its value. */
    val kind: CheckpointKind,
    /** Whether it has its outcome, and which. */
    val state: CheckpointState,
    /** When it was first stored. */
    val began: Instant?,
    /** When it got its outcome. */
    val ended: Instant?,
    /** While it is pending: the end of its sleep, its time-out, or its next try. */
    val due: Instant?,
    /** How often its function or its child has failed. */
    val failures: Int,
    /** The id of its child task. */
    val child: String?,
    /** The error of its last failure. */
    val error: String?,
    /** Its value as it is stored; empty unless it is done. */
    val value: ByteArray,
)

internal fun Any?.asCheckpointInfo(): CheckpointInfo {
    val raw = asFields()
    return CheckpointInfo(
        name = raw[0].asText(),
        kind = raw[1].asEnum<CheckpointKind>(),
        state = raw[2].asEnum<CheckpointState>(),
        began = raw[3]?.asInstant(),
        ended = raw[4]?.asInstant(),
        due = raw[5]?.asInstant(),
        failures = raw[6].asCount(),
        child = raw[7]?.asText(),
        error = raw[8]?.asText(),
        value = raw[9].asBytes(),
    )
}

/**
 * A consumer of a group, as it has reported up to five seconds ago. One that has had no events reports
 * nothing.
 */
@ConsistentCopyVisibility
public data class ConsumerInfo internal constructor(
    /** Its id. */
    val id: String,
    /** The name of its machine or pod. */
    val host: String,
    /** The id of its process. */
    val pid: Int,
    /** How many events its program works on. */
    val running: Long,
    /** How many events it answers in a minute. */
    val pace: Long,
    /** Since when its event loop is blocked, if it is. */
    val blockedSince: Instant?,
    /** How many events it has dropped, because they used up `maxDeliver` and the group has no dead letter. */
    val dropped: Long,
    /** When it has dropped the last of them. */
    val lastDropped: Instant?,
)

internal fun Any?.asConsumerInfo(): ConsumerInfo {
    val raw = asFields()
    return ConsumerInfo(
        id = raw[0].asText(),
        host = raw[1].asText(),
        pid = raw[2].asCount(),
        running = raw[3].asUnsigned(),
        pace = raw[4].asUnsigned(),
        blockedSince = raw[5]?.asInstant(),
        dropped = raw[6].asUnsigned(),
        lastDropped = raw[7]?.asInstant(),
    )
}

/** The result of a change of a counter. */
@ConsistentCopyVisibility
public data class Counted internal constructor(
    /** The revision of the write. */
    val revision: Long,
    /** The new value of the counter. */
    val value: Long,
)

internal fun Any?.asCounted(): Counted {
    val raw = asFields()
    return Counted(
        revision = raw[0].asUnsigned(),
        value = raw[1].asSigned(),
    )
}

/** The result of a change of a counter. */
@ConsistentCopyVisibility
public data class CountedFloat internal constructor(
    /** The revision of the write. */
    val revision: Long,
    /** The new value of the counter. */
    val value: Double,
)

internal fun Any?.asCountedFloat(): CountedFloat {
    val raw = asFields()
    return CountedFloat(
        revision = raw[0].asUnsigned(),
        value = raw[1].asDouble(),
    )
}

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
)

internal fun Any?.asDecision(): Decision {
    val raw = asFields()
    return Decision(
        allowed = raw[0].asBoolean(),
        limit = raw[1].asCount(),
        remaining = raw[2].asCount(),
        retryAfter = raw[3].asDuration(),
        resetAfter = raw[4].asDuration(),
        retryAfterSeconds = raw[5].asCount(),
        degraded = raw[6].asBoolean(),
    )
}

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
)

internal fun Any?.asDurability(): Durability {
    val raw = asFields()
    return Durability(
        persistence = raw[0].asEnum<Persistence>(),
        replicas = raw[1]?.asCount(),
        confirmedBy = raw[2].asCount(),
        eviction = raw[3]?.asText(),
    )
}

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
)

internal fun Any?.asEdited(): Edited {
    val raw = asFields()
    return Edited(
        revision = raw[0].asUnsigned(),
        changed = raw[1].asBoolean(),
        len = raw[2].asCount(),
    )
}

/** One key's value, with the revision that last changed it. */
public class Entry<out T : Any> internal constructor(
    private val raw: List<Any?>,
    private val codec: Codec<out T>,
) {
    /** The bytes: for lists and sets the items as `items` frames them. */
    public val value: T by lazy { raw[0].asPlainValue(codec) }

    /** The items of [value] if that is a list or a set; otherwise null. */
    public val items: List<T>? get() = raw[0].asItemsOrNull(codec)

    /** The revision of the last change of this entry. */
    public val revision: Long get() = raw[1].asUnsigned()

    /** When its time to live ends, by the engine's clock. */
    public val expires: Instant? get() = raw[2]?.asInstant()

    /** Whether the value is plain, a list or a set. */
    public val shape: Shape get() = raw[3].asEnum<Shape>()

    override fun toString(): String =
        "${javaClass.simpleName}(revision=$revision, expires=$expires, shape=$shape)"
}

internal fun <T : Any> Any?.asEntry(codec: Codec<T>): Entry<T> {
    val raw = asFields()
    return Entry(raw, codec)
}

internal fun fieldsOfEntry(
    value: Any?,
    revision: Any?,
    expires: Any?,
    shape: Any?,
): List<Any?> = listOf(value, revision, expires, shape)

/** The tasks of one kind and state whose errors are alike. */
@ConsistentCopyVisibility
public data class ErrorGroup internal constructor(
    /** Their kind. */
    val kind: String,
    /** Their state. */
    val state: TaskState,
    /**
     * The first line of their errors and its cause, with "…" for what varies. A filter takes it as
     * `errorPattern`.
     */
    val errorPattern: String,
    /** The number of these tasks. */
    val tasks: Long,
    /** The id of the one that has failed last. */
    val latestTask: String,
    /** When that has ended, or was last started. */
    val latest: Instant?,
)

internal fun Any?.asErrorGroup(): ErrorGroup {
    val raw = asFields()
    return ErrorGroup(
        kind = raw[0].asText(),
        state = raw[1].asEnum<TaskState>(),
        errorPattern = raw[2].asText(),
        tasks = raw[3].asUnsigned(),
        latestTask = raw[4].asText(),
        latest = raw[5]?.asInstant(),
    )
}

/** The result of checking one setting of one server. */
@ConsistentCopyVisibility
public data class Finding internal constructor(
    /** The server's address. */
    val server: String,
    /**
     * What was checked: "version", "eviction", "memory", "persistence" or "replicas". "writes" if the
     * server refuses them, and "shard" if it does not answer. Of a SQLite file: "persistence", "disk" and
     * "writes". Of Postgres: "version", "persistence", "replicas", "vacuum", "notifications", "isolation",
     * "requests" and "rights"; "writes" and "once" if they have a fault.
     */
    val subject: String,
    /** How bad it is. */
    val severity: Severity,
    /** What was found, as a sentence. */
    val message: String,
    /** What to change; empty if nothing. */
    val remedy: String,
)

internal fun Any?.asFinding(): Finding {
    val raw = asFields()
    return Finding(
        server = raw[0].asText(),
        subject = raw[1].asText(),
        severity = raw[2].asEnum<Severity>(),
        message = raw[3].asText(),
        remedy = raw[4].asText(),
    )
}

/** Events that are not available any more. */
@ConsistentCopyVisibility
public data class Gap internal constructor(
    /** The first of them. */
    val firstMissing: String,
    /** The first event after them. */
    val next: String,
    /** How many events are missing. */
    val count: Long,
) : StreamItem<Nothing>, SinkItem<Nothing>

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
    /**
     * Up to which event it has settled all. With parts, its number counts over all of them, and it is not
     * the id of an event.
     */
    val position: String,
    /** Each cause for which its events wait, with their number; the first to remove comes first. */
    val causes: List<Why>,
    /** How long ago the oldest event that it has not settled was published. */
    val oldest: Duration,
    /** Its living consumers. */
    val consumers: List<ConsumerInfo>,
)

internal fun Any?.asGroupDetails(): GroupDetails {
    val raw = asFields()
    return GroupDetails(
        name = raw[0].asText(),
        topics = raw[1].asListOf { it.asText() },
        order = raw[2].asText(),
        partitions = raw[3].asCount(),
        ackWait = raw[4].asDuration(),
        backoff = raw[5].asListOf { it.asDuration() },
        maxDeliver = raw[6].asCount(),
        deadLetter = raw[7]?.asText(),
        paused = raw[8].asBoolean(),
        position = raw[9].asText(),
        causes = raw[10].asListOf { it.asWhy() },
        oldest = raw[11].asDuration(),
        consumers = raw[12].asListOf { it.asConsumerInfo() },
    )
}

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
    /** How many consumers it has: those with a heartbeat within their lease. */
    val consumers: Int,
)

internal fun Any?.asGroupInfo(): GroupInfo {
    val raw = asFields()
    return GroupInfo(
        name = raw[0].asText(),
        lag = raw[1].asUnsigned(),
        pending = raw[2].asUnsigned(),
        oldestPending = raw[3]?.asDuration(),
        consumers = raw[4].asCount(),
    )
}

/** The numbers of a consumer group at one moment. */
@ConsistentCopyVisibility
public data class GroupSample internal constructor(
    /** The moment. */
    val at: Instant?,
    /** How many events were ever published to the stream. */
    val publishedTotal: Long,
    /** How many events no consumer had taken. */
    val lag: Long,
    /** How many were taken and not settled. */
    val pending: Long,
    /** The longest time for which a consumer had held one of these. */
    val longestHeld: Duration,
)

internal fun Any?.asGroupSample(): GroupSample {
    val raw = asFields()
    return GroupSample(
        at = raw[0]?.asInstant(),
        publishedTotal = raw[1].asUnsigned(),
        lag = raw[2].asUnsigned(),
        pending = raw[3].asUnsigned(),
        longestHeld = raw[4].asDuration(),
    )
}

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
)

internal fun Any?.asKept(): Kept {
    val raw = asFields()
    return Kept(
        version = raw[0].asText(),
        acks = raw[1].asCount(),
        hinted = raw[2].asCount(),
        strong = raw[3].asBoolean(),
    )
}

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
    /** The longest wait of a task that is due, or on a dead worker. */
    val oldest: Duration,
    /** The id of that task; if none is due, of one that waits for other tasks. */
    val oldestTask: String?,
    /** How many are suspended: they sleep, or wait for a signal or a child task. */
    val waiting: Long,
    /** How long its oldest running task has run. Residents do not count. */
    val oldestRunning: Duration,
    /** The id of that task; if some hang, of the oldest of those. */
    val oldestRunningTask: String?,
    /** How many running tasks seem to hang: they are silent for far longer than others have taken. */
    val hung: Long,
    /** How many of `recentRuns` have failed. */
    val recentFailures: Long,
    /** The last runs, up to 32, of each worker on which one has failed within ten minutes. */
    val recentRuns: Long,
)

internal fun Any?.asKindInfo(): KindInfo {
    val raw = asFields()
    return KindInfo(
        kind = raw[0].asText(),
        queued = raw[1].asUnsigned(),
        delayed = raw[2].asUnsigned(),
        running = raw[3].asUnsigned(),
        retrying = raw[4].asUnsigned(),
        parked = raw[5].asUnsigned(),
        done = raw[6].asUnsigned(),
        dead = raw[7].asUnsigned(),
        cancelled = raw[8].asUnsigned(),
        enqueuedTotal = raw[9].asUnsigned(),
        startedTotal = raw[10].asUnsigned(),
        doneTotal = raw[11].asUnsigned(),
        failedTotal = raw[12].asUnsigned(),
        crashedTotal = raw[13].asUnsigned(),
        deadTotal = raw[14].asUnsigned(),
        oldest = raw[15].asDuration(),
        oldestTask = raw[16]?.asText(),
        waiting = raw[17].asUnsigned(),
        oldestRunning = raw[18].asDuration(),
        oldestRunningTask = raw[19]?.asText(),
        hung = raw[20].asUnsigned(),
        recentFailures = raw[21].asUnsigned(),
        recentRuns = raw[22].asUnsigned(),
    )
}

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
    /** Until when a handler has put it on hold. */
    val heldUntil: Instant?,
)

internal fun Any?.asLimitInfo(): LimitInfo {
    val raw = asFields()
    return LimitInfo(
        tenant = raw[0]?.asText(),
        kind = raw[1]?.asText(),
        key = raw[2]?.asText(),
        running = raw[3]?.asCount(),
        waiting = raw[4]?.asCount(),
        rate = raw[5]?.asCount(),
        period = raw[6]?.asDuration(),
        burst = raw[7]?.asCount(),
        share = raw[8].asCount(),
        paused = raw[9].asBoolean(),
        runningNow = raw[10].asUnsigned(),
        waitingNow = raw[11].asUnsigned(),
        heldUntil = raw[12]?.asInstant(),
    )
}

/** The maps, streams and pools of an engine. */
@ConsistentCopyVisibility
public data class Listing internal constructor(
    /** The objects, by scope and name. */
    val objects: List<ObjectInfo>,
    /** The addresses of a cluster's primaries that did not answer. Their objects are missing from the list. */
    val unreachable: List<String>,
)

internal fun Any?.asListing(): Listing {
    val raw = asFields()
    return Listing(
        objects = raw[0].asListOf { it.asObjectInfo() },
        unreachable = raw[1].asListOf { it.asText() },
    )
}

/** A line of a task's log. */
@ConsistentCopyVisibility
public data class LogLine internal constructor(
    /** When it was written. */
    val at: Instant?,
    /** The number of the attempt that has written it. */
    val attempt: Int,
    /** Its text. */
    val text: String,
)

internal fun Any?.asLogLine(): LogLine {
    val raw = asFields()
    return LogLine(
        at = raw[0]?.asInstant(),
        attempt = raw[1].asCount(),
        text = raw[2].asText(),
    )
}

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
)

internal fun Any?.asMapEntry(): MapEntry {
    val raw = asFields()
    return MapEntry(
        key = raw[0].asText(),
        value = raw[1].asBytes(),
        items = raw[2].asListOf { it.asBytes() },
        revision = raw[3].asUnsigned(),
        expires = raw[4]?.asInstant(),
    )
}

/** The state of a map at its engine. */
@ConsistentCopyVisibility
public data class MapInfo internal constructor(
    /** The name of the codec of its values. */
    val codec: String,
    /** How many keys it has. Expired keys count until they are removed. */
    val keys: Long,
    /** Its last change, as "generation-revision". */
    val position: String,
    /** The time to live of the whole map, if it has a fixed one. */
    val ttl: Duration?,
    /** Its time to live, if each write renews it. */
    val slidingTtl: Duration?,
    /** When its time to live ends. */
    val expires: Instant?,
    /** How many entries its log keeps. */
    val logLen: Long,
)

internal fun Any?.asMapInfo(): MapInfo {
    val raw = asFields()
    return MapInfo(
        codec = raw[0].asText(),
        keys = raw[1].asUnsigned(),
        position = raw[2].asText(),
        ttl = raw[3]?.asDuration(),
        slidingTtl = raw[4]?.asDuration(),
        expires = raw[5]?.asInstant(),
        logLen = raw[6].asUnsigned(),
    )
}

/** A page of the entries of a map. */
@ConsistentCopyVisibility
public data class MapPage internal constructor(
    /** The entries, sorted by key within the page. A page may be empty although more follow. */
    val entries: List<MapEntry>,
    /** Where the next page begins; absent after the last one. */
    val cursor: String?,
)

internal fun Any?.asMapPage(): MapPage {
    val raw = asFields()
    return MapPage(
        entries = raw[0].asListOf { it.asMapEntry() },
        cursor = raw[1]?.asText(),
    )
}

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
     * How many keys it keeps. Members tell this figure and those below to clients: a peer has 0 for
     * others, except in `incoming`.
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
)

internal fun Any?.asMemberInfo(): MemberInfo {
    val raw = asFields()
    return MemberInfo(
        address = raw[0].asText(),
        live = raw[1].asBoolean(),
        partitions = raw[2].asCount(),
        leaving = raw[3].asBoolean(),
        keys = raw[4].asCount(),
        bytes = raw[5].asUnsigned(),
        hints = raw[6].asCount(),
        incoming = raw[7].asCount(),
        outgoing = raw[8].asCount(),
    )
}

/** A map, stream or pool that exists. */
@ConsistentCopyVisibility
public data class ObjectInfo internal constructor(
    /** Its scope: its own name, if it was opened without one. */
    val scope: String,
    /** Its name in the scope. */
    val name: String,
    /** Which primitive it is. */
    val kind: ObjectKind,
)

internal fun Any?.asObjectInfo(): ObjectInfo {
    val raw = asFields()
    return ObjectInfo(
        scope = raw[0].asText(),
        name = raw[1].asText(),
        kind = raw[2].asEnum<ObjectKind>(),
    )
}

/** A chunk of a task's output, or the order to discard chunks. */
@ConsistentCopyVisibility
public data class OutputItem internal constructor(
    /** The text of the chunk; empty for a discard. */
    val text: String,
    /**
     * Whether the chunks from `index` on do not count any more. A reader drops them, and keeps those
     * before.
     */
    val isDiscard: Boolean,
    /** The place of the chunk in the output, from 0. */
    val index: Int,
    /** The name of the step that has written the chunk, if it was inside one. */
    val step: String?,
    /** Where to go on reading behind this item, in any process. */
    val cursor: String,
)

internal fun Any?.asOutputItem(): OutputItem {
    val raw = asFields()
    return OutputItem(
        text = raw[0].asText(),
        isDiscard = raw[1].asBoolean(),
        index = raw[2].asCount(),
        step = raw[3]?.asText(),
        cursor = raw[4].asText(),
    )
}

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
)

internal fun Any?.asOwners(): Owners {
    val raw = asFields()
    return Owners(
        peers = raw[0].asListOf { it.asText() },
        here = raw[1].asBoolean(),
        partition = raw[2].asCount(),
        previous = raw[3].asListOf { it.asText() },
    )
}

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
    /**
     * The first line of the error of its last failed handler. Beyond 16 different errors, it says that the
     * text is not kept.
     */
    val error: String?,
    /** How often it has been delivered. */
    val deliveries: Int,
    /** How long ago it was published. */
    val age: Duration,
    /** For how long its consumer has had it. */
    val held: Duration?,
    /** When its backoff ends. */
    val due: Instant?,
)

internal fun Any?.asPendingEvent(): PendingEvent {
    val raw = asFields()
    return PendingEvent(
        id = raw[0].asText(),
        topic = raw[1].asText(),
        key = raw[2]?.asText(),
        consumer = raw[3]?.asText(),
        error = raw[4]?.asText(),
        deliveries = raw[5].asCount(),
        age = raw[6].asDuration(),
        held = raw[7]?.asDuration(),
        due = raw[8]?.asInstant(),
    )
}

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
    /** The tasks that are suspended, by kind, group and version. */
    val waiting: List<WaitingTasks>,
    /**
     * The tasks that are due or follow others, by kind, tenant and cause. Those that have waited longest
     * are first.
     */
    val blocked: List<BlockedTasks>,
    /**
     * How many tasks `blocked` and the ages may leave out. It is 0 unless more than 10,000 run, or wait
     * for their key, for other tasks, for a timer or among other priorities.
     */
    val unexamined: Long,
    /**
     * How many dead letters have waited for over a minute for `onDead`. That needs a worker of release
     * 0.4.0 or later.
     */
    val onDeadBacklog: Long,
    /** Into how many parts it is divided. */
    val parts: Int,
)

internal fun Any?.asPoolInfo(): PoolInfo {
    val raw = asFields()
    return PoolInfo(
        codec = raw[0].asText(),
        slots = raw[1].asCount(),
        lease = raw[2].asDuration(),
        paused = raw[3].asBoolean(),
        kinds = raw[4].asListOf { it.asKindInfo() },
        waiting = raw[5].asListOf { it.asWaitingTasks() },
        blocked = raw[6].asListOf { it.asBlockedTasks() },
        unexamined = raw[7].asUnsigned(),
        onDeadBacklog = raw[8].asUnsigned(),
        parts = raw[9].asCount(),
    )
}

/** The numbers of a pool at one moment, summed over its kinds. */
@ConsistentCopyVisibility
public data class PoolSample internal constructor(
    /** The moment. */
    val at: Instant?,
    /** The number of queued tasks. */
    val queued: Long,
    /** The number of running tasks. */
    val running: Long,
    /** The number of tasks that waited for a retry. */
    val retrying: Long,
    /** The longest wait. */
    val oldest: Duration,
    /** How many tasks were ever enqueued. */
    val enqueuedTotal: Long,
    /** How many have succeeded. */
    val doneTotal: Long,
    /** How many attempts have failed. */
    val failedTotal: Long,
    /** How many attempts have ended by the death of their worker. */
    val crashedTotal: Long,
)

internal fun Any?.asPoolSample(): PoolSample {
    val raw = asFields()
    return PoolSample(
        at = raw[0]?.asInstant(),
        queued = raw[1].asUnsigned(),
        running = raw[2].asUnsigned(),
        retrying = raw[3].asUnsigned(),
        oldest = raw[4].asDuration(),
        enqueuedTotal = raw[5].asUnsigned(),
        doneTotal = raw[6].asUnsigned(),
        failedTotal = raw[7].asUnsigned(),
        crashedTotal = raw[8].asUnsigned(),
    )
}

internal fun Any?.asPosition(): String {
    val raw = asFields()
    return "${raw[0].asUnsigned()}-${raw[1].asUnsigned()}"
}

/** The result of publishing an event. */
@ConsistentCopyVisibility
public data class Published internal constructor(
    /** The id of the event; `None` if it is delayed and has no number yet. */
    val id: String?,
    /** Whether the stream already had an event with this `dedupId`; then nothing was published. */
    val duplicate: Boolean,
)

internal fun Any?.asPublished(): Published {
    val raw = asFields()
    return Published(
        id = raw[0]?.asText(),
        duplicate = raw[1].asBoolean(),
    )
}

/** Which residents were started and stopped. */
@ConsistentCopyVisibility
public data class Reconciled internal constructor(
    /** The keys whose residents were started. */
    val started: List<String>,
    /** The keys whose residents were told to stop. */
    val stopped: List<String>,
    /**
     * The keys that were not started, because their resident is still stopping or is of another kind. Call
     * again later.
     */
    val skipped: List<String>,
)

internal fun Any?.asReconciled(): Reconciled {
    val raw = asFields()
    return Reconciled(
        started = raw[0].asListOf { it.asText() },
        stopped = raw[1].asListOf { it.asText() },
        skipped = raw[2].asListOf { it.asText() },
    )
}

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
)

internal fun Any?.asRedriven(): Redriven {
    val raw = asFields()
    return Redriven(
        sent = raw[0].asUnsigned(),
        gone = raw[1].asUnsigned(),
        more = raw[2].asBoolean(),
    )
}

/** What a [resume](crate::pool::Task::resume_with) would do, by the names of checkpoints. */
@ConsistentCopyVisibility
public data class ResumePlan internal constructor(
    /** The steps and children that have failed, and run again. */
    val retried: List<String>,
    /** Those that may have had their effect, and run again because they are forgotten. */
    val repeated: List<String>,
    /** Why the task will fail in the same way, unless its code has changed; and what to do instead. */
    val obstacle: String?,
    /** Why the task as a whole may repeat an effect. */
    val risk: String?,
)

internal fun Any?.asResumePlan(): ResumePlan {
    val raw = asFields()
    return ResumePlan(
        retried = raw[0].asListOf { it.asText() },
        repeated = raw[1].asListOf { it.asText() },
        obstacle = raw[2]?.asText(),
        risk = raw[3]?.asText(),
    )
}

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
     * The partitions whose keys may be lost, because most of their owners were. An event has them before a
     * read can miss such a key, and `moved` has them when the hand-over has ended. `owners` tells the
     * partition of a key.
     */
    val lost: List<Int>,
    /** When this peer has seen it, in milliseconds since 1970. */
    val at: Instant?,
)

internal fun Any?.asRingEvent(): RingEvent {
    val raw = asFields()
    return RingEvent(
        number = raw[0].asUnsigned(),
        kind = raw[1].asEnum<RingEventKind>(),
        address = raw[2]?.asText(),
        reason = raw[3]?.asText(),
        lost = raw[4].asListOf { it.asCount() },
        at = raw[5]?.asInstant(),
    )
}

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
     * Whether this peer serves calls: it has not left, and hears most members or most owners of some key.
     * It stays true during hand-overs, so use it for a readiness probe.
     */
    val serving: Boolean,
    /**
     * What is wrong at the moment, in sentences: what the ring waits for and the cure, errors of
     * discovery, peers that can be reached in one direction only, full peers, and settings that differ
     * from those of the ring.
     */
    val problems: List<String>,
    /** How many keys this peer has evicted since it joined. */
    val evicted: Long,
    /** The version of the protocol that all members speak. It rises when the last peer was upgraded. */
    val protocol: Long,
    /**
     * When the first peer of the ring was started, in milliseconds since 1970. If that changes, all peers
     * had stopped without a `dataDir`, and the data is gone.
     */
    val began: Long,
)

internal fun Any?.asRingStatus(): RingStatus {
    val raw = asFields()
    return RingStatus(
        members = raw[0].asListOf { it.asMemberInfo() },
        ready = raw[1].asBoolean(),
        keys = raw[2].asCount(),
        bytes = raw[3].asUnsigned(),
        hints = raw[4].asCount(),
        incoming = raw[5].asCount(),
        outgoing = raw[6].asCount(),
        transferred = raw[7].asUnsigned(),
        repaired = raw[8].asUnsigned(),
        waitingFor = raw[9].asListOf { it.asText() },
        ignored = raw[10].asUnsigned(),
        lag = raw[11].asDuration(),
        serving = raw[12].asBoolean(),
        problems = raw[13].asListOf { it.asText() },
        evicted = raw[14].asUnsigned(),
        protocol = raw[15].asUnsigned(),
        began = raw[16].asUnsigned(),
    )
}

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
    /** The application that has declared it; empty if it has named none. */
    val declaredBy: String,
)

internal fun Any?.asScheduleInfo(): ScheduleInfo {
    val raw = asFields()
    return ScheduleInfo(
        name = raw[0].asText(),
        kind = raw[1].asText(),
        tenant = raw[2].asText(),
        next = raw[3]?.asInstant(),
        last = raw[4]?.asText(),
        missed = raw[5].asUnsigned(),
        paused = raw[6].asBoolean(),
        cron = raw[7]?.asText(),
        every = raw[8]?.asDuration(),
        zone = raw[9].asText(),
        declaredBy = raw[10].asText(),
    )
}

/** How a run of a schedule has ended. */
@ConsistentCopyVisibility
public data class ScheduleRun internal constructor(
    /** The id of its task. */
    val task: String,
    /** The state of that: done, dead, parked or cancelled. */
    val state: TaskState,
    /** When it got that state. */
    val ended: Instant?,
)

internal fun Any?.asScheduleRun(): ScheduleRun {
    val raw = asFields()
    return ScheduleRun(
        task = raw[0].asText(),
        state = raw[1].asEnum<TaskState>(),
        ended = raw[2]?.asInstant(),
    )
}

/** The effect that a seek would have. */
@ConsistentCopyVisibility
public data class SeekPreview internal constructor(
    /** The number of unsettled events that the group would never get. */
    val dropped: Long,
    /** The number of settled events that it would get again. */
    val repeated: Long,
    /** Whether these numbers are exact. With topics, or with order by key, they are upper bounds. */
    val isExact: Boolean,
    /**
     * The place that they are for. Seek behind it, so that events which are published meanwhile do not
     * move that place. With parts it is only a count, which a seek refuses.
     */
    val position: String,
)

internal fun Any?.asSeekPreview(): SeekPreview {
    val raw = asFields()
    return SeekPreview(
        dropped = raw[0].asUnsigned(),
        repeated = raw[1].asUnsigned(),
        isExact = raw[2].asBoolean(),
        position = raw[3].asText(),
    )
}

/** The result of a publish on a ring. */
@ConsistentCopyVisibility
public data class Sent internal constructor(
    /** To how many peers the message was sent. */
    val peers: Int,
    /** How many peers have a subscriber for it and are silent. */
    val silent: Int,
    /** How many subscribers it is for. */
    val subscribers: Int,
)

internal fun Any?.asSent(): Sent {
    val raw = asFields()
    return Sent(
        peers = raw[0].asCount(),
        silent = raw[1].asCount(),
        subscribers = raw[2].asCount(),
    )
}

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
)

internal fun Any?.asServeCounts(): ServeCounts {
    val raw = asFields()
    return ServeCounts(
        running = raw[0].asCount(),
        done = raw[1].asUnsigned(),
        failed = raw[2].asUnsigned(),
        abandoned = raw[3].asUnsigned(),
        blocked = raw[4].asUnsigned(),
    )
}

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
)

internal fun Any?.asSetResult(): SetResult {
    val raw = asFields()
    return SetResult(
        key = raw[0].asText(),
        version = raw[1]?.asText(),
        error = raw[2]?.asText(),
        maybeApplied = raw[3].asBoolean(),
    )
}

/**
 * A statement of SQL for a transaction of your own, on the database of a "postgres://" client. Nothing
 * happens until that commits.
 */
@ConsistentCopyVisibility
public data class Statement internal constructor(
    /** Its text, with "$1" for its one parameter. Some drivers want "?" or "%s" there. */
    val sql: String,
    /** That parameter, a text. */
    val parameter: String,
    /** The id of its task; empty for an event. */
    val taskId: String,
)

internal fun Any?.asStatement(): Statement {
    val raw = asFields()
    return Statement(
        sql = raw[0].asText(),
        parameter = raw[1].asText(),
        taskId = raw[2].asText(),
    )
}

/** Whether a map's local copy is up to date. */
@ConsistentCopyVisibility
public data class Status internal constructor(
    /** The state of the local copy. */
    val state: State,
    /** When it became stale, by the local clock. */
    val since: Instant?,
)

internal fun Any?.asStatus(): Status {
    val raw = asFields()
    return Status(
        state = raw[0].asEnum<State>(),
        since = raw[1]?.asInstant(),
    )
}

/** The value of a key, and what it takes to change it only if nobody else has. */
public class StoreEntry<out T : Any> internal constructor(
    private val raw: List<Any?>,
    private val codec: Codec<out T>,
) {
    /** The key. */
    public val key: String get() = raw[0].asText()

    /** The value. */
    public val value: T by lazy { raw[1].asPlainValue(codec) }

    /** The items of [value] if that is a list or a set; otherwise null. */
    public val items: List<T>? get() = raw[1].asItemsOrNull(codec)

    /** How the value is read. */
    public val shape: Shape get() = raw[2].asEnum<Shape>()

    /** The version of the key: another one after each write. Give it as `ifVersion`. */
    public val version: String get() = raw[3].asText()

    /** When the value expires. */
    public val expires: Instant? get() = raw[4]?.asInstant()

    override fun toString(): String =
        "${javaClass.simpleName}(key=$key, shape=$shape, version=$version, expires=$expires)"
}

internal fun <T : Any> Any?.asStoreEntry(codec: Codec<T>): StoreEntry<T> {
    val raw = asFields()
    return StoreEntry(raw, codec)
}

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
)

internal fun Any?.asStoredEvent(): StoredEvent {
    val raw = asFields()
    return StoredEvent(
        id = raw[0].asText(),
        at = raw[1]?.asInstant(),
        topic = raw[2].asText(),
        key = raw[3]?.asText(),
        headers = raw[4].asHeaders(),
        payload = raw[5].asBytes(),
    )
}

/** The state of a stream. */
@ConsistentCopyVisibility
public data class StreamInfo internal constructor(
    /** How many events it contains. */
    val len: Long,
    /** How many bytes they take. */
    val bytes: Long,
    /**
     * The first event that it still contains. With parts, its number counts over all of them, and it is
     * not the id of an event.
     */
    val first: String?,
    /**
     * The last event that was published. With parts, its number counts over all of them, and it is not the
     * id of an event.
     */
    val last: String?,
    /** Its groups, by name. */
    val groups: List<GroupInfo>,
    /** How many events it keeps. */
    val maxLen: Long,
    /** How many bytes of events it keeps. */
    val maxBytes: Long,
    /** How long it keeps events; nothing if that is not limited. */
    val maxAge: Duration?,
    /**
     * What happens to events that a group has not acknowledged. If it was never given, they are kept until
     * `maxAge`.
     */
    val whenBehind: WhenBehind?,
    /** Its time to live, if it has a fixed one. */
    val ttl: Duration?,
    /** Its time to live, if each publish renews it. */
    val slidingTtl: Duration?,
    /** When its time to live ends. */
    val expires: Instant?,
    /** The number of its parts. */
    val parts: Int,
)

internal fun Any?.asStreamInfo(): StreamInfo {
    val raw = asFields()
    return StreamInfo(
        len = raw[0].asUnsigned(),
        bytes = raw[1].asUnsigned(),
        first = raw[2]?.asText(),
        last = raw[3]?.asText(),
        groups = raw[4].asListOf { it.asGroupInfo() },
        maxLen = raw[5].asUnsigned(),
        maxBytes = raw[6].asUnsigned(),
        maxAge = raw[7]?.asDuration(),
        whenBehind = raw[8]?.asEnum<WhenBehind>(),
        ttl = raw[9]?.asDuration(),
        slidingTtl = raw[10]?.asDuration(),
        expires = raw[11]?.asInstant(),
        parts = raw[12].asCount(),
    )
}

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
)

internal fun Any?.asTaskCount(): TaskCount {
    val raw = asFields()
    return TaskCount(
        tenant = raw[0]?.asText(),
        kind = raw[1]?.asText(),
        waiting = raw[2].asUnsigned(),
        running = raw[3].asUnsigned(),
    )
}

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
     * Why it is a dead letter, or cannot start because a task before it is dead; otherwise the error of
     * its last failure.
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
    /** When its delay, its sleep or the pause before its retry ends, while it waits for that. */
    val due: Instant?,
    /** When it was last started. */
    val started: Instant?,
    /** When it has ended, or was parked. */
    val ended: Instant?,
    /** About how many bytes its payload has, or had. */
    val size: Int,
    /** Whether it was cancelled, and its handler has not returned yet. */
    val cancelling: Boolean,
    /** The id of the task that has started it as a child, or for whose death it was added. */
    val parent: String?,
)

internal fun Any?.asTaskInfo(): TaskInfo {
    val raw = asFields()
    return TaskInfo(
        id = raw[0].asText(),
        kind = raw[1].asText(),
        version = raw[2].asCount(),
        key = raw[3]?.asText(),
        tenant = raw[4].asText(),
        state = raw[5].asEnum<TaskState>(),
        unserved = raw[6].asBoolean(),
        starts = raw[7].asUnsigned(),
        failures = raw[8].asCount(),
        crashes = raw[9].asCount(),
        error = raw[10]?.asText(),
        progress = raw[11].asText(),
        priority = raw[12].asCount(),
        worker = raw[13]?.asText(),
        enqueued = raw[14]?.asInstant(),
        due = raw[15]?.asInstant(),
        started = raw[16]?.asInstant(),
        ended = raw[17]?.asInstant(),
        size = raw[18].asCount(),
        cancelling = raw[19].asBoolean(),
        parent = raw[20]?.asText(),
    )
}

/** The lines that the handlers of a task have written. */
@ConsistentCopyVisibility
public data class TaskLog internal constructor(
    /** The newest lines, oldest first. */
    val lines: List<LogLine>,
    /** The number of older lines that were dropped. */
    val dropped: Long,
)

internal fun Any?.asTaskLog(): TaskLog {
    val raw = asFields()
    return TaskLog(
        lines = raw[0].asListOf { it.asLogLine() },
        dropped = raw[1].asUnsigned(),
    )
}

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
    /** Which tasks the filter cannot find, if there are such. */
    val caveat: String?,
)

internal fun Any?.asTaskPage(): TaskPage {
    val raw = asFields()
    return TaskPage(
        tasks = raw[0].asListOf { it.asTaskInfo() },
        cursor = raw[1]?.asText(),
        scanned = raw[2].asUnsigned(),
        total = raw[3].asUnsigned(),
        caveat = raw[4]?.asText(),
    )
}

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
)

internal fun Any?.asTransfer(): Transfer {
    val raw = asFields()
    return Transfer(
        objects = raw[0].asListOf { it.asObjectInfo() },
        bytes = raw[1].asUnsigned(),
        changed = raw[2].asListOf { it.asObjectInfo() },
        keys = raw[3].asUnsigned(),
        events = raw[4].asUnsigned(),
        tasks = raw[5].asUnsigned(),
    )
}

/** The result of a transaction. */
@ConsistentCopyVisibility
public data class TxnDone internal constructor(
    /** The revision of the whole transaction. If nothing changed, the revision of the local copy. */
    val revision: Long,
    /** Whether all conditions held. If not, the operations after `otherwise` were done. */
    val matched: Boolean,
    /** Whether anything changed. */
    val changed: Boolean,
)

internal fun Any?.asTxnDone(): TxnDone {
    val raw = asFields()
    return TxnDone(
        revision = raw[0].asUnsigned(),
        matched = raw[1].asBoolean(),
        changed = raw[2].asBoolean(),
    )
}

/** The suspended tasks of one kind, group and version. */
@ConsistentCopyVisibility
public data class WaitingTasks internal constructor(
    /** Their kind. */
    val kind: String,
    /** The group of workers that has run them. */
    val group: String,
    /** The version of their payload. */
    val version: Int,
    /** How many they are. */
    val tasks: Long,
    /** Whether no worker of that group would take them if they woke now. */
    val unserved: Boolean,
)

internal fun Any?.asWaitingTasks(): WaitingTasks {
    val raw = asFields()
    return WaitingTasks(
        kind = raw[0].asText(),
        group = raw[1].asText(),
        version = raw[2].asCount(),
        tasks = raw[3].asUnsigned(),
        unserved = raw[4].asBoolean(),
    )
}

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
     * What it waits for: the id of a task, an event or a worker, the name of a checkpoint, or a limit such
     * as "kind:send", "tenant:acme", "budget:gpt" or "pool".
     */
    val subject: String?,
    /** How many are ahead of it, or how many the limit counts now. */
    val count: Int?,
    /** How many the limit allows, or how many the workers can run at once. */
    val limit: Int?,
    /** When the cause ends by itself. */
    val until: Instant?,
)

internal fun Any?.asWhy(): Why {
    val raw = asFields()
    return Why(
        cause = raw[0].asEnum<WaitCause>(),
        reason = raw[1].asText(),
        remedy = raw[2].asText(),
        subject = raw[3]?.asText(),
        count = raw[4]?.asCount(),
        limit = raw[5]?.asCount(),
        until = raw[6]?.asInstant(),
    )
}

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
    /** Since when its event loop is blocked, if it is. */
    val blockedSince: Instant?,
)

internal fun Any?.asWorkerInfo(): WorkerInfo {
    val raw = asFields()
    return WorkerInfo(
        id = raw[0].asText(),
        kinds = raw[1].asListOf { it.asText() },
        group = raw[2].asText(),
        slots = raw[3].asCount(),
        weight = raw[4].asCount(),
        leaving = raw[5].asBoolean(),
        host = raw[6].asText(),
        pid = raw[7].asCount(),
        version = raw[8].asText(),
        concurrency = raw[9].asCount(),
        running = raw[10].asCount(),
        started = raw[11]?.asInstant(),
        blockedSince = raw[12]?.asInstant(),
    )
}

/** The result of a write. */
public class Written<out T : Any> internal constructor(
    private val raw: List<Any?>,
    private val codec: Codec<out T>,
) {
    /** The revision of this write. If nothing changed, the revision of the local copy. */
    public val revision: Long get() = raw[0].asUnsigned()

    /** Whether anything changed. */
    public val changed: Boolean get() = raw[1].asBoolean()

    /**
     * The value before the write, if there was one. In one rare case it is unknown and also `None`: when
     * the local copy was loaded again during the write, which watchers see as `Resynced`.
     */
    public val previous: T? by lazy { raw[2]?.asPlainValue(codec) }

    /** The items of [previous] if that is a list or a set; otherwise null. */
    public val previousItems: List<T>? get() = raw[2].asItemsOrNull(codec)

    override fun toString(): String =
        "${javaClass.simpleName}(revision=$revision, changed=$changed)"
}

internal fun <T : Any> Any?.asWritten(codec: Codec<T>): Written<T> {
    val raw = asFields()
    return Written(raw, codec)
}

/** An event of a channel. */
public sealed interface ChannelEvent<out T : Any> {
    /** A message has arrived. */
    public class Message<out T : Any> internal constructor(
        private val raw: List<Any?>,
        private val codec: Codec<out T>,
    ) : ChannelEvent<T> {
        /** The id of the peer. */
        public val peer: String get() = raw[0].asText()

        /** The payload of the message. */
        public val payload: T by lazy { raw[1].asValue(codec) }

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
    ) : ChannelEvent<Nothing>

    /** A peer has announced a value, or changed it. */
    public class Announced<out T : Any> internal constructor(
        private val raw: List<Any?>,
        private val codec: Codec<out T>,
    ) : ChannelEvent<T> {
        /** The id of the peer. */
        public val peer: String get() = raw[0].asText()

        /** The name of the announcement. */
        public val name: String get() = raw[1].asText()

        /** The announced value. */
        public val value: T by lazy { raw[2].asValue(codec) }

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
    ) : ChannelEvent<Nothing>

    /** A peer is live, for the first time or again. */
    @ConsistentCopyVisibility
    public data class Up internal constructor(
        /** The id of the peer. */
        val peer: String,
    ) : ChannelEvent<Nothing>

    /** A peer has become silent. It may come back; if it has died, its last messages may be lost. */
    @ConsistentCopyVisibility
    public data class Down internal constructor(
        /** The id of the peer. */
        val peer: String,
    ) : ChannelEvent<Nothing>

    /** A peer is gone for good, with its announcements. */
    @ConsistentCopyVisibility
    public data class Left internal constructor(
        /** The id of the peer. */
        val peer: String,
    ) : ChannelEvent<Nothing>

    /** Events were lost. Forget all peers and announcements: the current ones follow. */
    public data object Reset : ChannelEvent<Nothing>
}

internal fun <T : Any> Any?.asChannelEvent(codec: Codec<T>): ChannelEvent<T> {
    val raw = asFields().drop(1)
    return when (val form = asFields().first()) {
        "message" -> ChannelEvent.Message(raw, codec)
        "gap" -> ChannelEvent.Gap(
            peer = raw[0].asText(),
            count = raw[1]?.asCount(),
        )
        "announced" -> ChannelEvent.Announced(raw, codec)
        "withdrawn" -> ChannelEvent.Withdrawn(
            peer = raw[0].asText(),
            name = raw[1].asText(),
        )
        "up" -> ChannelEvent.Up(
            peer = raw[0].asText(),
        )
        "down" -> ChannelEvent.Down(
            peer = raw[0].asText(),
        )
        "left" -> ChannelEvent.Left(
            peer = raw[0].asText(),
        )
        "reset" -> ChannelEvent.Reset
        else -> throw PonosException.Internal("a ChannelEvent has the unknown form $form")
    }
}

/** An event of a subscription: a message, or a gap in place of lost ones. */
public sealed interface TopicEvent<out T : Any> {
    /** A published message. */
    public class Message<out T : Any> internal constructor(
        private val raw: List<Any?>,
        private val codec: Codec<out T>,
    ) : TopicEvent<T> {
        /** The topic of the message. */
        public val topic: String get() = raw[0].asText()

        /** The payload of the message. */
        public val payload: T by lazy { raw[1].asValue(codec) }

        override fun toString(): String =
            "${javaClass.simpleName}(topic=$topic)"
    }

    /** Messages were lost at this place, or may have been. */
    @ConsistentCopyVisibility
    public data class Gap internal constructor(
        /** How many messages were lost; nothing if that is unknown. */
        val count: Int?,
    ) : TopicEvent<Nothing>
}

internal fun <T : Any> Any?.asTopicEvent(codec: Codec<T>): TopicEvent<T> {
    val raw = asFields().drop(1)
    return when (val form = asFields().first()) {
        "message" -> TopicEvent.Message(raw, codec)
        "gap" -> TopicEvent.Gap(
            count = raw[0]?.asCount(),
        )
        else -> throw PonosException.Internal("a TopicEvent has the unknown form $form")
    }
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

/** What makes the value of a checkpoint. */
public enum class CheckpointKind {
    /** A function of the handler, or a step on maps and streams. */
    ONCE,
    /** The end of a sleep. */
    SLEEP,
    /** A signal. */
    SIGNAL,
    /** A child task. */
    CALL,
    /** The first of several other checkpoints. */
    FIRST,
}

/** How far a checkpoint is. Only a pending one changes. */
public enum class CheckpointState {
    /** It has no outcome yet. */
    PENDING,
    /** It has a value, which may be empty. */
    DONE,
    /** Its function or its child task has failed for good. */
    FAILED,
    /** Its child task was cancelled. */
    CANCELLED,
    /** Its time was over first. */
    TIMED_OUT,
}

/** Whether a client reaches its engine. */
public enum class ClientStatus {
    /** It is connected and its writes are taken, as far as it knows. */
    LIVE,
    /** It is not connected, or the store takes no writes. It tries again; reads show the last known state. */
    LOST,
    /** The server refuses the user or the password. It tries again; log in with `Ponos::authenticate`. */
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
    /** The text that says what happened. */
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

    /**
     * The task waits without a worker, and its handler is called again when the wait is over. Pass this
     * error on, and undo nothing.
     */
    public class Suspended(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)

    /** The task of a workflow is cancelled or has expired. Undo its steps, and then pass this error on. */
    public class TaskCancelled(message: String, maybeApplied: Boolean = false, cause: Throwable? = null) :
        PonosException(message, maybeApplied, cause)
}

internal fun exceptionOf(kind: String, text: String, maybeApplied: Boolean, cause: Throwable?): PonosException = when (kind) {
    "invalid" -> PonosException.Invalid(text, maybeApplied, cause)
    "not_found" -> PonosException.NotFound(text, maybeApplied, cause)
    "conflict" -> PonosException.Conflict(text, maybeApplied, cause)
    "closed" -> PonosException.Closed(text, maybeApplied, cause)
    "timeout" -> PonosException.Timeout(text, maybeApplied, cause)
    "unavailable" -> PonosException.Unavailable(text, maybeApplied, cause)
    "quorum" -> PonosException.Quorum(text, maybeApplied, cause)
    "limited" -> PonosException.Limited(text, maybeApplied, cause)
    "fenced" -> PonosException.Fenced(text, maybeApplied, cause)
    "suspended" -> PonosException.Suspended(text, maybeApplied, cause)
    "task_cancelled" -> PonosException.TaskCancelled(text, maybeApplied, cause)
    else -> PonosException.Internal(text, maybeApplied, cause)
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
     * or a dead letter.
     */
    KEY,
    /**
     * All events are in order: the next one comes only when the one before it is acknowledged or a dead
     * letter.
     */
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
    /** Its delay has not ended, or its handler has postponed it. */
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
    /** Its handler sleeps, or waits for a signal or a child task. It holds no worker. */
    WAITING,
    /**
     * Its [workflow](crate::pool::KindOptions::workflow()) has left the path of earlier runs, and has
     * stopped before any effect. It waits for other code, or for an operator. Counts and filters of
     * waiting tasks include it.
     */
    DIVERGED,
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
    /** Its handler sleeps. */
    SLEEP,
    /** Its handler waits for a signal. */
    SIGNAL,
    /** Its handler waits for a child task. */
    CHILD,
    /**
     * Its handler hangs, or the handlers that fill its workers or its limit do: they are silent for far
     * longer than others take.
     */
    HUNG,
    /** The event loop of its worker or consumer is blocked. */
    WORKER_STUCK,
    /** Its workflow has left the path that earlier runs have recorded. */
    DIVERGED,
    /** A budget that its kind spends is used up. */
    BUDGET,
    /** A handler has put its kind or its tenant on hold for a time. */
    HOLD,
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
    /** This process decides alone, with the limit divided by the number of processes that use it. */
    LOCAL,
}

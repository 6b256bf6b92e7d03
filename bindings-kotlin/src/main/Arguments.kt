// Arguments that are more than a value, and the conversions of simple ones.

package ponos

import java.time.Instant
import kotlin.time.Duration
import kotlin.time.DurationUnit

/** Where a reader or a group starts. */
public class Start private constructor(internal val raw: ponos.ffi.Start) {
    public companion object {
        /** With the oldest event that is still there. */
        public val FIRST: Start = Start(ponos.ffi.Start.First)

        /** With the next event that is published. */
        public val END: Start = Start(ponos.ffi.Start.End)

        /** After the event with this id, or after the position of a reader. */
        public fun behind(id: String): Start = Start(ponos.ffi.Start.Behind(id))

        /** With the first event that was published at this time or later. */
        public fun time(at: Instant): Start = Start(ponos.ffi.Start.Time(at.lower()))

        /** With the last [count] events. */
        public fun last(count: Long): Start = Start(ponos.ffi.Start.Last(count))
    }
}

/** Where a watcher starts. */
public class WatchStart private constructor(internal val raw: ponos.ffi.WatchStart) {
    public companion object {
        /** With the next change. */
        public val NOW: WatchStart = WatchStart(ponos.ffi.WatchStart.Now)

        /** With an event for each entry that is there. */
        public val SNAPSHOT: WatchStart = WatchStart(ponos.ffi.WatchStart.Snapshot)

        /** After a [MapReads.position], also one of another process. */
        public fun behind(position: String): WatchStart = WatchStart(ponos.ffi.WatchStart.Position(position))

        /** After a revision of the present generation. */
        public fun behind(revision: Long): WatchStart = WatchStart(ponos.ffi.WatchStart.Revision(revision))
    }
}

/** The keys that a watcher gets. */
public class KeyFilter private constructor(internal val parts: List<ponos.ffi.KeyFilter>) {
    /** The keys that pass one of the two filters. */
    public infix fun or(other: KeyFilter): KeyFilter = KeyFilter(parts + other.parts)

    public companion object {
        /** Every key. */
        public val ALL: KeyFilter = pattern("*")

        /** Exactly these keys. */
        public fun keys(vararg keys: String): KeyFilter = KeyFilter(keys.map { ponos.ffi.KeyFilter.Key(it) })

        /** The keys that begin with [prefix]. */
        public fun prefix(prefix: String): KeyFilter = KeyFilter(listOf(ponos.ffi.KeyFilter.Prefix(prefix)))

        /** In a pattern `*` stands for any characters, `?` for one, and `\` takes the next one literally. */
        public fun pattern(pattern: String): KeyFilter = KeyFilter(listOf(ponos.ffi.KeyFilter.Pattern(pattern)))
    }
}

/** Tokens to take from a key of a limiter, for [Ring.takeAll]. */
public class Take(limiter: Limiter, key: String, cost: Int = 1) {
    internal val raw: ponos.ffi.Take = ponos.ffi.Take(limiter.handle, key, cost.toLong())
}

/** The defaults of options that must not be null: `ifRevision = entry?.revision` would drop the condition unnoticed. */
internal object Unset {
    const val NUMBER: Long = Long.MIN_VALUE
    val TEXT: String = String(charArrayOf('-'))
    val LIST: List<Nothing> = ArrayList()

    fun <V : Any> orNull(given: V): V? = given.takeUnless { it === TEXT || it === LIST || it == NUMBER }
}

internal fun Duration.lower(): Double = toDouble(DurationUnit.MILLISECONDS)

/** `toEpochMilli` would overflow for a distant time, which the core refuses with the name of the option. */
internal fun Instant.lower(): Long = (epochSecond * 1e3 + nano / 1_000_000).toLong()

internal fun Long.asCount(): Int = coerceAtMost(Int.MAX_VALUE.toLong()).toInt()

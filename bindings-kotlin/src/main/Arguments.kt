// Arguments that are more than a value. Each has the form in which the core reads it.

package ponos

import java.time.Instant

/** Where a reader or a group starts. */
public class Start private constructor(internal val raw: Any) {
    /** The places where reading can begin. */
    public companion object {
        /** With the oldest event that is still there. */
        public val FIRST: Start = Start("first")

        /** With the next event that is published. */
        public val END: Start = Start("end")

        /** After the event with this id, or after the position of a reader. */
        public fun behind(id: String): Start = Start(mapOf("behind" to id))

        /** With the first event that was published at this time or later. */
        public fun time(at: Instant): Start = Start(mapOf("time" to at))

        /** With the last [count] events. */
        public fun last(count: Long): Start = Start(mapOf("last" to count))
    }
}

/** Where a watcher starts. */
public class WatchStart private constructor(internal val raw: Any) {
    /** The places where watching can begin. */
    public companion object {
        /** With the next change. */
        public val NOW: WatchStart = WatchStart("now")

        /** With an event for each entry that is there. */
        public val SNAPSHOT: WatchStart = WatchStart("snapshot")

        /** After a [MapReads.position], also one of another process. */
        public fun behind(position: String): WatchStart = WatchStart(position)

        /** After a revision of the present generation. */
        public fun behind(revision: Long): WatchStart = WatchStart(revision)
    }
}

/** The keys that a watcher gets. */
public class KeyFilter private constructor(internal val parts: List<Any>) {
    /** The keys that pass one of the two filters. */
    public infix fun or(other: KeyFilter): KeyFilter = KeyFilter(parts + other.parts)

    /** The ways to choose keys. */
    public companion object {
        /** Every key. */
        public val ALL: KeyFilter = pattern("*")

        /** Exactly these keys. */
        public fun keys(vararg keys: String): KeyFilter = KeyFilter(keys.map { mapOf("key" to it) })

        /** The keys that begin with [prefix]. */
        public fun prefix(prefix: String): KeyFilter = KeyFilter(listOf(mapOf("prefix" to prefix)))

        /** In a pattern `*` stands for any characters, `?` for one, and `\` takes the next one literally. */
        public fun pattern(pattern: String): KeyFilter = KeyFilter(listOf(pattern))
    }
}

/** Tokens to take from a key of a limiter, for [Ring.takeAll]. */
public class Take(limiter: Limiter, key: String, cost: Int = 1) {
    internal val raw: List<Any> = listOf(limiter.handle, key, cost)
}

/** The defaults of options that must not be null: `ifRevision = entry?.revision` would drop the condition unnoticed. */
internal object Unset {
    const val NUMBER: Long = Long.MIN_VALUE
    val TEXT: String = String(charArrayOf('-'))
    val LIST: List<Nothing> = ArrayList()

    fun <V : Any> orNull(given: V): V? = given.takeUnless { it === TEXT || it === LIST || it == NUMBER }
}

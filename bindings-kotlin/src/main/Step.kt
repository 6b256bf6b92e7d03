// Writes that are collected first, and then applied together.

package ponos

/** The two branches of a [Txn]. */
public sealed class Branches {
    internal val compare: MutableList<List<Any?>> = mutableListOf()
    internal val then: MutableList<List<Any?>> = mutableListOf()
    internal val otherwise: MutableList<List<Any?>> = mutableListOf()
    internal var branch: MutableList<List<Any?>> = then

    /** The operations in [block] are done in place of the others, if a condition does not hold. */
    public fun otherwise(block: () -> Unit) {
        val outer = branch
        branch = otherwise
        block()
        branch = outer
    }
}

/**
 * Writes to maps and streams of one scope: all of them happen, or none. Nothing happens before [commit],
 * [Delivery.ackWith] or [PonosJob.doneWith]. A map or stream has one part at most.
 */
public class Step(build: Step.() -> Unit) {
    internal val parts: MutableList<List<Any?>> = mutableListOf()

    init {
        build()
    }

    /** Adds a transaction without `otherwise`. Its conditions are conditions of the step. */
    public fun <T : Any> map(map: PonosMap<T>, build: Txn<T>.() -> Unit) {
        val txn = Txn(map.codec).apply(build)
        parts.add(listOf(map.handle, txn.compare, txn.then, txn.otherwise))
    }

    /** Adds events to publish. */
    public fun <T : Any> publish(stream: Stream<T>, vararg messages: Message<T>) {
        parts.add(listOf(stream.handle, messages.map { it.lower(stream.codec) }))
    }

    /**
     * Applies the step by itself, in one round trip.
     *
     * Errors: [PonosException.Conflict] if a condition does not hold; [PonosException.Invalid] if the step is empty,
     * leaves its scope or has a bad part.
     */
    public suspend fun commit() {
        library.call("step.commit", parts)
    }
}

package ponos

import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.FlowCollector
import kotlinx.coroutines.sync.Mutex
import kotlinx.coroutines.sync.withLock
import kotlinx.coroutines.withTimeoutOrNull
import java.util.concurrent.ConcurrentLinkedQueue
import kotlin.time.Duration

/** How many items or calls cross from the core at a time. */
internal const val BATCH: Int = 256

/**
 * Items that come one after the other: a watcher, a reader, a sink or a subscription.
 *
 * A cancelled wait loses no item: the next call or flow continues where the last one ended. Several collectors
 * share the items.
 */
public abstract class Feed<out E : Any> internal constructor(readsAhead: Boolean) {
    /** A sink takes no event ahead of the program, because taking starts its `ackWait`. */
    private val ahead: Int = if (readsAhead) Layout.READ_AHEAD else 1
    private val buffer: ConcurrentLinkedQueue<E> = ConcurrentLinkedQueue()
    private val filling: Mutex = Mutex()

    @Volatile internal var isClosed: Boolean = false

    internal val buffered: Long get() = buffer.size.toLong()

    internal abstract fun take(max: Int): List<E>?

    internal abstract suspend fun wait(max: Int)

    /** Waits for the next item; null at the end. */
    public suspend fun next(): E? {
        while (fill(ahead)) return buffer.poll() ?: continue
        return null
    }

    /**
     * As [next], but throws [PonosException.Timeout] if nothing comes in time. Prefer it to `withTimeout`, which can
     * drop a result that arrives at the last moment.
     */
    public suspend fun next(timeout: Duration): E? {
        while (true) {
            val isOpen = withTimeoutOrNull(timeout) { fill(ahead) }
            if (isOpen == false) return null
            buffer.poll()?.let { return it }
            if (isOpen == null) throw PonosException.Timeout("no item came within $timeout")
        }
    }

    /** The items, until this is closed. The end of a collection does not close it. */
    public fun events(): Flow<E> = lossless { while (true) emit(next() ?: break) }

    /** As [events], in lists of those that have arrived, at most [max] in each. */
    public fun batches(max: Int = BATCH): Flow<List<E>> {
        if (max < 1) throw PonosException.Invalid("max is $max and must be at least 1")
        return lossless {
            while (fill(max)) {
                val batch = generateSequence(buffer::poll).take(max).toList()
                if (batch.isNotEmpty()) emit(batch)
            }
        }
    }

    /** Waits until the buffer has an item; false at the end. Only the wait can be cancelled, and it takes nothing. */
    private suspend fun fill(max: Int): Boolean {
        cooperate()
        filling.withLock {
            while (buffer.isEmpty() && !isClosed) {
                if (!buffer.addAll(take(max) ?: return false)) wait(max)
            }
        }
        return !isClosed
    }
}

/** The builder `flow` checks for a cancellation inside `emit`, and would drop the item that was taken for it. */
private fun <E> lossless(produce: suspend FlowCollector<E>.() -> Unit): Flow<E> = object : Flow<E> {
    override suspend fun collect(collector: FlowCollector<E>): Unit = collector.produce()
}

/** Waits and takes in two calls, because the answer of a cancelled call is dropped. */
internal suspend inline fun <E> takeOrWait(take: () -> List<E>, wait: () -> Unit): List<E> {
    cooperate()
    while (true) {
        val items = take()
        if (items.isNotEmpty()) return items
        wait()
    }
}

// The items of readers and sinks.

package ponos

/** An item of a reader: a [StreamEvent], a [Gap] or [Deleted]. */
public sealed interface StreamItem<out T : Any>

/** An item of a sink: a [Delivery], a [Gap] or [Deleted]. */
public sealed interface SinkItem<out T : Any>

/** An item of a reader of several streams. */
@ConsistentCopyVisibility
public data class Merged<out T : Any> internal constructor(
    /** The index of its stream. */
    val stream: Int,
    /** Whether an event that belongs after it was already returned. */
    val late: Boolean,
    /** The event, gap or deletion. */
    val item: StreamItem<T>,
)

internal fun Iterable<SinkItem<*>>.tickets(): List<ByteArray> = filterIsInstance<Delivery<*>>().map { it.ticket }

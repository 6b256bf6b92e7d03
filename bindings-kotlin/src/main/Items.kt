// The items of readers and sinks, and the entries of maps.

package ponos

import ponos.ffi.Item
import ponos.ffi.KeyedEntry
import ponos.ffi.SinkHandle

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
    val item: StreamItem<T>,
)

internal fun <T : Any> Item.lift(codec: Codec<T>): StreamItem<T> = when (this) {
    is Item.Read -> event.lift(codec)
    is Item.Missed -> gap.lift()
    is Item.Deleted -> Deleted
    is Item.Delivered -> throw PonosException.Internal("a reader gave a delivery")
}

internal fun <T : Any> Item.lift(codec: Codec<T>, sink: SinkHandle): SinkItem<T> = when (this) {
    is Item.Delivered -> Delivery(this, codec, sink)
    is Item.Missed -> gap.lift()
    is Item.Deleted -> Deleted
    is Item.Read -> throw PonosException.Internal("a sink gave an event without a ticket")
}

internal fun <T : Any> ponos.ffi.Merged.lift(codecs: List<Codec<out T>>): Merged<T> =
    Merged(stream.toInt(), late, item.lift(codecs[stream.toInt()]))

internal fun Iterable<SinkItem<*>>.tickets(): List<ByteArray> = filterIsInstance<Delivery<*>>().map { it.ticket }

internal fun <T : Any> List<KeyedEntry>.lift(codec: Codec<T>): Map<String, Entry<T>> =
    associate { it.key to it.entry.lift(codec) }

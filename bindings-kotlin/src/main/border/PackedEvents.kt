// Reads the events and entries of maps, as bindings-core/src/packed/events.rs writes them.

package ponos

import java.nio.ByteBuffer

private val kindsWithKey: Set<EventKind> = setOf(EventKind.SET, EventKind.DELETE, EventKind.EXPIRE)

private class PackedEvent(bytes: ByteBuffer) {
    private val head: EventHead = EventHead(bytes)
    val key: String = bytes.readText(head.key)
    private val value: ByteArray = bytes.readBytes(head.value)
    private val old: ByteArray = bytes.readBytes(head.old)

    fun <T : Any> toEvent(codec: Codec<T>): Event<T> {
        val kind = EventKind.entries[head.kind]
        val shape = if (kind == EventKind.SET) Shape.entries[head.detail] else null
        val fields = fieldsOfEvent(
            kind = kind.name,
            key = key.takeIf { kind in kindsWithKey },
            value = shape?.let { shaped(it, value) },
            shape = shape?.name,
            old = if (head.hasOld == 1) shaped(Shape.entries[head.oldShape], old) else null,
            revision = head.revision,
            coalesced = Integer.toUnsignedLong(head.coalesced),
            reason = if (kind == EventKind.RESYNCED) Reason.entries[head.detail].name else null,
        )
        return Event(fields, codec)
    }

    fun <T : Any> toEntry(codec: Codec<T>): Entry<T> {
        val shape = Shape.entries[head.detail]
        val fields = fieldsOfEntry(
            value = shaped(shape, value),
            revision = head.revision,
            expires = head.deadline.takeIf { it != 0L },
            shape = shape.name,
        )
        return Entry(fields, codec)
    }
}

internal fun <T : Any> Any?.asEvents(codec: Codec<T>): List<Event<T>> =
    asBytes().readEach { PackedEvent(this).toEvent(codec) }

internal fun <T : Any> Any?.asEntries(codec: Codec<T>): Map<String, Entry<T>> =
    asBytes().readEach(::PackedEvent).associate { it.key to it.toEntry(codec) }

// Reads the items of readers and sinks, as bindings-core/src/packed/items.rs writes them.

package ponos

import java.nio.ByteBuffer

private const val KIND_EVENT = 0
private const val KIND_GAP = 1
private const val FLAG_LATE = 4

private class PackedItem(bytes: ByteBuffer) {
    private val head: ItemHead = ItemHead(bytes)
    private val ticket: ByteArray = bytes.readBytes(Layout.TICKET)
    private val topic: String = bytes.readText(head.topic)
    private val key: String = bytes.readText(head.key)
    private val headers: List<List<Any>> = List(head.headers) { bytes.readHeader() }
    private val payload: ByteArray = bytes.readBytes(head.payload)

    fun <T : Any> toStreamItem(codec: Codec<T>): StreamItem<T> = when (head.kind) {
        KIND_EVENT -> StreamEvent(eventFields(), codec)
        KIND_GAP -> toGap()
        else -> Deleted
    }

    fun <T : Any> toSinkItem(codec: Codec<T>, sink: Handle): SinkItem<T> = when (head.kind) {
        KIND_EVENT -> Delivery(eventFields(), codec, sink, ticket, head.count)
        KIND_GAP -> toGap()
        else -> Deleted
    }

    fun <T : Any> toMerged(codecs: List<Codec<out T>>): Merged<T> {
        val stream = head.count
        return Merged(stream, late = (head.flags and FLAG_LATE) != 0, toStreamItem(codecs[stream]))
    }

    private fun eventFields(): List<Any?> = fieldsOfStreamEvent(
        id = eventId(head.generation, head.seq),
        topic = topic,
        key = key.ifEmpty { null },
        headers = headers,
        value = payload,
        at = head.at,
        seq = head.seq,
    )

    private fun toGap(): Gap {
        val (generation, seq, count) = payload.readEach { getLong() }
        return Gap(firstMissing = eventId(head.generation, head.seq), next = eventId(generation, seq), count = count)
    }
}

private fun eventId(generation: Long, seq: Long): String = "${generation.toULong()}-${seq.toULong()}"

private fun ByteBuffer.readHeader(): List<Any> {
    val nameLength = getInt()
    val valueLength = getInt()
    return listOf(readText(nameLength), readBytes(valueLength))
}

internal fun <T : Any> Any?.asStreamItems(codec: Codec<T>): List<StreamItem<T>> =
    asBytes().readEach { PackedItem(this).toStreamItem(codec) }

internal fun <T : Any> Any?.asSinkItems(codec: Codec<T>, sink: Handle): List<SinkItem<T>> =
    asBytes().readEach { PackedItem(this).toSinkItem(codec, sink) }

internal fun <T : Any> Any?.asMergedItems(codecs: List<Codec<out T>>): List<Merged<T>> =
    asBytes().readEach { PackedItem(this).toMerged(codecs) }

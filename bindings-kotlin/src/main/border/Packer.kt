package ponos

import java.nio.ByteBuffer
import java.nio.ByteOrder
import java.time.Instant
import kotlin.time.Duration
import kotlin.time.DurationUnit

/** Room for the small values that come before and after a payload. */
private const val SPARE = 256

/** Writes arguments in the packed encoding. The core checks their ranges. */
internal class Packer {
    private var bytes: ByteBuffer = ByteArray(SPARE).littleEndian()

    fun finish(): ByteBuffer = bytes.flip()

    fun add(value: Any?) {
        when (value) {
            null -> begin(Layout.NIL, 0)
            is Boolean -> begin(if (value) Layout.TRUE else Layout.FALSE, 0)
            is String -> addText(value)
            is ByteArray -> addBytes(Layout.BYTES, value)
            is Int -> add(value.toLong())
            is Long -> begin(Layout.WHOLE, Long.SIZE_BYTES).putLong(value)
            is Double -> begin(Layout.FLOAT, Double.SIZE_BYTES).putDouble(value)
            is Duration -> add(value.toDouble(DurationUnit.MILLISECONDS))
            is Instant -> add(value.saturatedMillis())
            is Enum<*> -> addText(value.name.lowercase())
            is Handle -> begin(Layout.OBJECT, Long.SIZE_BYTES).putLong(value.number.toLong())
            is List<*> -> addList(value)
            is Map<*, *> -> addRecord(value)
            else -> throw PonosException.Internal("a ${value.javaClass.name} has no packed form")
        }
    }

    private fun addText(text: String) {
        try {
            addBytes(Layout.TEXT, text.toUtf8())
        } catch (error: CharacterCodingException) {
            throw PonosException.Invalid("a text has half of a surrogate pair: give valid Unicode", cause = error)
        }
    }

    private fun addBytes(tag: Byte, content: ByteArray) {
        begin(tag, Int.SIZE_BYTES + content.size).putInt(content.size).put(content)
    }

    private fun addList(values: List<*>) {
        begin(Layout.LIST, Int.SIZE_BYTES).putInt(values.size)
        values.forEach(::add)
    }

    private fun addRecord(fields: Map<*, *>) {
        begin(Layout.RECORD, Int.SIZE_BYTES).putInt(fields.size)
        for ((name, value) in fields) {
            add(name)
            add(value)
        }
    }

    /** Writes a tag, and makes room for [size] bytes after it. */
    private fun begin(tag: Byte, size: Int): ByteBuffer {
        if (bytes.remaining() <= size) {
            val capacity = maxOf(bytes.position() + size + SPARE, bytes.capacity() * 2)
            bytes = ByteArray(capacity).littleEndian().put(bytes.flip())
        }
        return bytes.put(tag)
    }
}

internal fun ByteArray.littleEndian(): ByteBuffer = ByteBuffer.wrap(this).order(ByteOrder.LITTLE_ENDIAN)

/** Throws for invalid Unicode. The encoder that checks is slow, and only a surrogate can be invalid. */
internal fun String.toUtf8(): ByteArray =
    if (any(Char::isSurrogate)) encodeToByteArray(throwOnInvalidSequence = true) else encodeToByteArray()

/** `toEpochMilli` would overflow for a distant time, which the core refuses with the name of the option. */
private fun Instant.saturatedMillis(): Long = (epochSecond * 1e3 + nano / 1_000_000).toLong()

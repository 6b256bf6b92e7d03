// Reads the packed encoding into untyped values. They are copies, so the buffer can be used again at once.

package ponos

import java.nio.ByteBuffer

/** The value of a key that has a list or a set: each item after its length. */
internal class FramedItems(val bytes: ByteArray) {
    fun split(): List<ByteArray> = bytes.readEach { readSized() }
}

/** A record comes as the list of its fields. Events, entries and items stay bytes, because no tag tells them apart. */
internal fun ByteBuffer.unpack(): Any? = when (val tag = get()) {
    Layout.NIL -> null
    Layout.FALSE -> false
    Layout.TRUE -> true
    Layout.WHOLE, Layout.COUNT, Layout.TIME -> getLong()
    Layout.FLOAT -> getDouble()
    Layout.TEXT -> readText(getInt())
    Layout.BYTES, Layout.MANY -> readSized()
    Layout.VALUE -> shaped(Shape.entries[get().toInt()], readSized())
    Layout.LIST -> List(getInt()) { unpack() }
    Layout.OBJECT -> Handle(getLong().toULong())
    else -> throw PonosException.Internal("an answer has the unknown tag $tag")
}

internal fun shaped(shape: Shape, bytes: ByteArray): Any = if (shape == Shape.PLAIN) bytes else FramedItems(bytes)

internal fun ByteBuffer.readBytes(length: Int): ByteArray = ByteArray(length).also { get(it) }

internal fun ByteBuffer.readSized(): ByteArray = readBytes(getInt())

internal fun ByteBuffer.readText(length: Int): String = readBytes(length).decodeToString()

/** Calls [read] until all bytes are read. */
internal inline fun <E> ByteArray.readEach(read: ByteBuffer.() -> E): List<E> {
    val bytes = littleEndian()
    return buildList { while (bytes.hasRemaining()) add(bytes.read()) }
}

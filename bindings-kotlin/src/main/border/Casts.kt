// Gives unpacked values the types that the description has for them. The casts to records are generated.

package ponos

import java.time.Instant
import kotlin.time.Duration
import kotlin.time.Duration.Companion.microseconds

internal fun Any?.asBoolean(): Boolean = this as Boolean

internal fun Any?.asSigned(): Long = this as Long

/** Unsigned types are awkward on the JVM. Only a number that means "no limit" is too large for a signed one. */
internal fun Any?.asUnsigned(): Long = asSigned().let { if (it < 0) Long.MAX_VALUE else it }

internal fun Any?.asCount(): Int = asUnsigned().coerceAtMost(Int.MAX_VALUE.toLong()).toInt()

internal fun Any?.asDouble(): Double = this as Double

internal fun Any?.asText(): String = this as String

internal fun Any?.asBytes(): ByteArray = if (this is FramedItems) bytes else this as ByteArray

internal fun Any?.asDuration(): Duration = asUnsigned().microseconds

internal fun Any?.asInstant(): Instant = Instant.ofEpochMilli(asUnsigned())

internal fun Any?.asHandle(): Handle = this as Handle

internal fun Any?.asFields(): List<Any?> = this as List<*>

internal inline fun <E> Any?.asListOf(cast: (Any?) -> E): List<E> = asFields().map(cast)

internal inline fun <reified E : Enum<E>> Any?.asEnum(): E = enumValueOf(asText().uppercase())

internal fun <T : Any> Any?.asValue(codec: Codec<T>): T = codec.read(asBytes())

internal fun <T : Any> Any?.asPlainValue(codec: Codec<T>): T = when (this) {
    is FramedItems -> throw PonosException.Invalid("the value is a list or a set: read it by itemsOf(key) or by items")
    else -> asValue(codec)
}

internal fun <T : Any> Any?.asItemsOrNull(codec: Codec<T>): List<T>? = (this as? FramedItems)?.split()?.map(codec::read)

internal fun Any?.asHeaders(): Headers = Headers(asListOf { it.asHeader() })

private fun Any?.asHeader(): Header {
    val (name, value) = asFields()
    return Header(name.asText(), value.asBytes())
}

internal fun Any?.asException(): PonosException {
    val (kind, text, maybeApplied, causes) = asFields()
    val cause = causes.asListOf { it.asText() }.foldRight(null, ::Cause)
    // Outside of a workflow a cancel is a conflict, whose cause has the second kind.
    val outermost = kind.asText().split(" ").foldRight<String, Throwable?>(cause) { each, inner ->
        exceptionOf(each, text.asText(), maybeApplied.asBoolean(), inner)
    }
    return outermost as PonosException
}

/** A cause of an error of the core. It has no stack on the JVM. */
private class Cause(text: String, cause: Throwable?) : RuntimeException(text, cause, false, false)

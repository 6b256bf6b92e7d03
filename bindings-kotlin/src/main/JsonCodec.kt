// The codec "json", by kotlinx.serialization.

package ponos

import kotlinx.serialization.KSerializer
import kotlinx.serialization.SerializationException
import kotlinx.serialization.builtins.serializer
import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.serializer
import java.lang.System.Logger.Level
import java.util.concurrent.ConcurrentHashMap
import kotlin.reflect.KType

private const val SUBCLASS_ADVICE = "declare a sealed class, or convert the value"

/** The changes that were warned of. The classes of the program bound their number. */
private val warned: MutableSet<String> = ConcurrentHashMap.newKeySet()

internal class JsonCodec<T : Any>(
    private val serializer: KSerializer<T>,
    private val format: Json,
    private val isExact: Boolean,
) : Codec<T> {
    private val declaredBytes: JsonBytes = JsonBytes(format, serializer.descriptor)

    override val name: String = "json"

    /** The same format and exactness for another type. */
    @Suppress("UNCHECKED_CAST")
    fun <V : Any> of(type: KType): JsonCodec<V> =
        JsonCodec(format.serializersModule.serializer(type) as KSerializer<V>, format, isExact)

    override fun encode(value: T): ByteArray = encode(value, refusesChanges = isExact)

    fun encode(value: T, refusesChanges: Boolean): ByteArray {
        val text = textOf(value)
        for (change in slicedParts(format, serializer, value)) {
            require(!refusesChanges) { "$change: $SUBCLASS_ADVICE" }
            if (warned.add(change)) Log.write(Level.WARNING, null) { "$change: $SUBCLASS_ADVICE" }
        }
        // Programs of 0.2.0 read only numbers, and compare what they have stored with what they write.
        val writesBase64 = isExact && declaredBytes.areDeclared
        return Codec.text.encode(if (writesBase64) declaredBytes.toBase64(text) else text)
    }

    override fun decode(bytes: ByteArray): T {
        val text = readable(Codec.text.decode(bytes))
        return try {
            format.decodeFromString(serializer, text)
        } catch (error: SerializationException) {
            if (!declaredBytes.areDeclared) throw error
            format.decodeFromString(serializer, declaredBytes.toNumbers(text))
        }
    }

    /** The serializer of a [JsonElement] rounds long numbers to doubles. Its own text has all digits. */
    private fun textOf(value: T): String {
        val checked = format.encodeToString(serializer, value)
        return if (value is JsonElement && (isExact || format === Codec.defaultJson)) value.toString() else checked
    }

    /** `Unit` is written as `{}`. Other languages say "nothing" by `null`, by no arguments or by no bytes. */
    private fun readable(text: String): String {
        val isNothing = serializer === Unit.serializer() && text.trim() in listOf("null", "[]", "")
        return if (isNothing) "{}" else text
    }
}

/** JSON for another type: with this codec's settings if it is JSON, or through it if it is the program's. */
@PublishedApi
internal fun <V : Any> Codec<*>.jsonOf(type: KType): Codec<V> {
    val json = plainJson ?: JsonCodec(Unit.serializer(), Codec.defaultJson, isExact = false)
    return json.of<V>(type).through(this)
}

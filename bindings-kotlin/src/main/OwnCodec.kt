// Typed values on a pool with a codec of the program, which may encrypt. Such a value has one of three stored forms:
//
// - the codec's bytes, as any other value of the pool;
// - a mark and the codec's bytes for the value's JSON text, if the first form would change the value, or if 0.3.0 would
//   read it as JSON of another value;
// - plain JSON, which 0.3.0 has written. It is still written, with a warning, if the codec takes neither of the others.

package ponos

import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonArray
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNull
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import java.lang.System.Logger.Level
import java.util.concurrent.ConcurrentHashMap

/** The same in Go. No JSON begins with it. */
private val CODED_JSON_MARK: ByteArray = "\u0000ponos-json\u0000".toUtf8()

private val JSON_LITERAL: Regex = Regex("""null|true|false|-?\d+(\.\d+)?([eE][+-]?\d+)?""")

/** The names of the codecs that were warned of. */
private val bypassed: MutableSet<String> = ConcurrentHashMap.newKeySet()

/** The codec of a kind or a call. Other values still go through that of the pool, which all its readers have. */
internal class Substitute<T : Any>(codec: Codec<T>, val opened: Codec<*>) : Codec<T> by codec

/** As [Codec.decode], also for a marked value that a typed call has written. */
internal fun <T : Any> Codec<T>.decodeStored(bytes: ByteArray): T {
    val coded = withoutMark(bytes)?.takeIf { isOwn && this !is Substitute } ?: return decode(bytes)
    val decoded = decode(coded)
    // From a codec of `Any`, the JSON text would pass for the value.
    require(textIn(decoded) == null) { "it was written with a type of its own: read it with that type" }
    return decoded
}

private val Codec<*>.isOwn: Boolean get() = plainJson == null && this !== Codec.bytes && this !== Codec.text

private fun withoutMark(bytes: ByteArray): ByteArray? {
    val isMarked = CODED_JSON_MARK.indices.all { it < bytes.size && bytes[it] == CODED_JSON_MARK[it] }
    return if (isMarked) bytes.copyOfRange(CODED_JSON_MARK.size, bytes.size) else null
}

/** This JSON, which goes through [opened] if that is a codec of the program. */
@Suppress("UNCHECKED_CAST")
internal fun <V : Any> JsonCodec<V>.through(opened: Codec<*>): Codec<V> = when {
    opened is Substitute -> through(opened.opened)
    opened is ThroughOwn -> ThroughOwn(this, opened.own)
    opened.isOwn -> ThroughOwn(this, opened as Codec<Any>)
    else -> this
}

/** The JSON of this package that a codec is, or is made of. */
internal val <T : Any> Codec<T>.plainJson: JsonCodec<T>? get() = if (this is ThroughOwn) json else this as? JsonCodec

/** The type of [own] is erased, so only a try shows which values it takes. */
internal class ThroughOwn<V : Any>(val json: JsonCodec<V>, val own: Codec<Any>) : Codec<V> {
    override val name: String = json.name

    override fun encode(value: V): ByteArray = carry(value, json.encode(value))

    fun carry(value: V, text: ByteArray): ByteArray {
        if (isJsonLibrary()) return text
        val values = listOfNotNull(value, parse(text))
        val texts = listOf(text.decodeToString(), text)
        val expected = runCatching { json.rewrite(json.decode(text)) }.getOrDefault(text)
        fun arrives(read: () -> V) = unlessRefused { json.rewrite(read()) }.contentEquals(expected)

        val usual = (values + texts).firstNotNullOfOrNull(::offer)
        if (usual != null && usual.isNotEmpty()) {
            if (arrives { if (parse(usual) == null) decode(usual) else json.decode(usual) }) return usual
        }
        for (form in texts + values) {
            val marked = CODED_JSON_MARK + (offer(form) ?: continue)
            if (arrives { decode(marked) }) return marked
        }
        if (bypassed.add(own.name)) {
            Log.write(Level.WARNING, null) {
                "a ${value.javaClass.name} is stored as plain JSON, without the codec ${own.name} of its pool: " +
                    "give the call a codec, or the pool one that takes a String, a ByteArray or a JsonElement"
            }
        }
        return text
    }

    override fun decode(bytes: ByteArray): V {
        withoutMark(bytes)?.let { coded ->
            val decoded = own.decode(coded)
            return json.decode(textIn(decoded) ?: jsonOf(decoded))
        }
        if (bytes.isEmpty()) return json.decode(bytes)
        val stored = parse(bytes) ?: return json.decode(jsonOf(own.decode(bytes.copyOf())))
        return json.decode(runCatching { unwrap(bytes, stored) }.getOrNull() ?: bytes)
    }

    /** The JSON inside, if [stored] is the codec's envelope. A lenient codec also decodes JSON that is not its own. */
    private fun unwrap(bytes: ByteArray, stored: JsonElement): ByteArray? {
        if ((stored is JsonPrimitive && !stored.isString) || isJsonLibrary()) return null
        val decoded = own.decode(bytes.copyOf())
        if (textIn(decoded).contentEquals(bytes)) return null
        val inner = jsonOf(decoded)
        val differs = rounded(parse(inner) ?: return null) != rounded(stored)
        return inner.takeIf { differs && parse(own.encode(decoded))?.let(::outline) == outline(stored) }
    }

    /** Whether the codec only writes JSON, so that nothing is lost by passing it by. */
    private fun isJsonLibrary(): Boolean {
        if (own.name != "json") return false
        val sample = mapOf("name" to "value")
        val element = elementOf(sample)
        val forms = listOf(sample, element, "$element", "$element".toUtf8())
        return forms.firstNotNullOfOrNull(::offer)?.let(::parse) == element
    }

    /** Bytes are copied, because a cipher may work in place. */
    private fun offer(form: Any): ByteArray? = unlessRefused { own.encode((form as? ByteArray)?.copyOf() ?: form) }

    @Suppress("UNCHECKED_CAST")
    private fun jsonOf(decoded: Any): ByteArray =
        unlessRefused { json.rewrite(decoded as V) } ?: textIn(decoded) ?: elementOf(decoded).toString().toUtf8()
}

private fun <V : Any> JsonCodec<V>.rewrite(value: V): ByteArray = encode(value, refusesChanges = false)

/** Null if a type does not fit. Any other failure is thrown: the key of a cipher may be out of reach. */
private inline fun <R> unlessRefused(convert: () -> R): R? = try {
    convert()
} catch (_: ClassCastException) {
    null
} catch (_: IllegalArgumentException) {
    null
} catch (_: java.io.NotSerializableException) {
    null
}

private fun textIn(decoded: Any): ByteArray? = (decoded as? String)?.toUtf8() ?: decoded as? ByteArray

/** Null unless it is JSON. The parser alone takes any word, such as base64, for a literal. */
private fun parse(bytes: ByteArray): JsonElement? = runCatching { Json.parseToJsonElement(Codec.text.decode(bytes)) }
    .getOrNull()?.takeIf { it !is JsonPrimitive || it.isString || JSON_LITERAL.matches(it.content) }

private fun elementOf(plain: Any?): JsonElement = when (plain) {
    null -> JsonNull
    is JsonElement -> plain
    is String -> JsonPrimitive(plain)
    is Number -> JsonPrimitive(plain)
    is Boolean -> JsonPrimitive(plain)
    is Map<*, *> -> JsonObject(plain.entries.associate { (key, part) -> "$key" to elementOf(part) })
    is Iterable<*> -> JsonArray(plain.map(::elementOf))
    else -> throw IllegalArgumentException("the codec of the pool gives a ${plain.javaClass.name}")
}

/** For a comparison in which the spelling and the last digits of numbers do not count. */
private fun rounded(element: JsonElement): Any = when (element) {
    is JsonObject -> element.mapValues { rounded(it.value) }
    is JsonArray -> element.map(::rounded)
    is JsonPrimitive -> element.content.takeUnless { element.isString }?.toDoubleOrNull() ?: element
}

/** The part of an envelope that a new nonce does not change. */
private fun outline(element: JsonElement): Any = (element as? JsonObject)?.keys ?: element.javaClass

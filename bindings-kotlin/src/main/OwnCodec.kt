// Typed values on a pool with a codec of the program. The core decides their stored form, and this file answers its questions:
// see bindings-core/src/own_codec.

package ponos

import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonArray
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNull
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import java.io.IOException
import java.io.NotSerializableException
import java.lang.System.Logger.Level
import java.util.concurrent.ConcurrentHashMap

/** In front of a value that the codec has got as JSON text. */
private val CODED_JSON_MARK: ByteArray by lazy { library.now("own_codec_mark").asBytes() }

private val VERDICTS: Set<String> = setOf("store", "store_plain", "read_json", "read_decoded", "fail")

private val SAMPLE: Map<String, String> = mapOf("name" to "value")

/** The names of the codecs that were warned of. */
private val bypassed: MutableSet<String> = ConcurrentHashMap.newKeySet()

/** The codec of a kind or a call. Other values still go through that of the pool, which all its readers have. */
internal class Substitute<T : Any>(codec: Codec<T>, val opened: Codec<*>) : Codec<T> by codec

/** As [Codec.decode], also for a marked value that a typed call has written. */
internal fun <T : Any> Codec<T>.decodeStored(bytes: ByteArray): T {
    if (!isOwn || this is Substitute) return decode(bytes)
    val coded = withoutMark(bytes) ?: return decode(bytes)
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

/** The same codec, which knows a stored [payload] that the program's codec has taken. */
internal fun <V : Any> Codec<V>.withPayload(payload: () -> ByteArray): Codec<V> =
    if (this is ThroughOwn) ThroughOwn(json, own, payload) else this

/** The type of [own] is erased, so only a try shows which values it takes. */
internal class ThroughOwn<V : Any>(
    val json: JsonCodec<V>,
    val own: Codec<Any>,
    private val payload: (() -> ByteArray)? = null,
) : Codec<V> {
    override val name: String = json.name

    override fun encode(value: V): ByteArray = carry(value, json.encode(value))

    fun carry(value: V, text: ByteArray): ByteArray {
        val (verdict, data) = Dialogue(value, text).follow("write")
        if (verdict == "store_plain" && bypassed.add(own.name)) {
            Log.write(Level.WARNING, null) {
                "a ${value.javaClass.name} is stored as plain JSON, without the codec ${own.name} of its pool: " +
                    "give the call a codec, or the pool one that takes a String, a ByteArray or a JsonElement"
            }
        }
        return data
    }

    override fun decode(bytes: ByteArray): V {
        // `Unit` has no bytes.
        if (bytes.isEmpty()) return json.decode(bytes)
        val reading = Dialogue(null, bytes)
        val (verdict, text) = reading.follow("read")
        return json.decode(if (verdict == "read_decoded") reading.decodedJson else text)
    }

    /** The writing or reading of one value. [input] is its JSON, or what is stored. */
    private inner class Dialogue(private val value: V?, private val input: ByteArray) {
        var decodedJson: ByteArray = ByteArray(0)
        private var failure: Exception? = null

        /** Answers the questions of the core, and returns its verdict. */
        fun follow(goal: String): Pair<String, ByteArray> {
            val outcomes = mutableListOf<String>()
            val answers = mutableListOf<ByteArray>()
            while (true) {
                val step = library.now("own_codec_step", goal, own.name, input, outcomes, answers).asBytes()
                val space = step.indexOf(' '.code.toByte())
                val word = step.decodeToString(0, space)
                val data = step.copyOfRange(space + 1, step.size)
                if (word == "fail") throw failure ?: IllegalArgumentException("it does not carry a value of this type")
                if (word in VERDICTS) return word to data
                val (outcome, answer) = attempt(word, data)
                outcomes += outcome
                answers += answer
            }
        }

        private fun attempt(question: String, data: ByteArray): Pair<String, ByteArray> = try {
            answer(question, data) ?: ("refused" to ByteArray(0))
        } catch (error: Exception) {
            failure = failure ?: error
            (if (error is IOException) "unavailable" else "failed") to ByteArray(0)
        }

        private fun answer(question: String, data: ByteArray): Pair<String, ByteArray>? = when (question) {
            "decode", "decode_text" -> decoded(data, isTextFirst = question == "decode_text")
            "payload" -> payload?.let { "done" to it() } ?: ("failed" to ByteArray(0))
            else -> converted(question, data)?.let { "done" to it }
        }

        private fun converted(question: String, data: ByteArray): ByteArray? = when (question) {
            "encode_value" -> offerAny(listOfNotNull(value, parse(input)))
            "encode_text" -> offerAny(listOf(data.decodeToString(), data))
            "reencode" -> offerAny(listOf(own.decode(data)))
            "rewrite" -> unlessRefused { json.rewrite(json.decode(data)) }
            "encode_sample" -> elementOf(SAMPLE).let { offerAny(listOf(SAMPLE, it, "$it", "$it".toUtf8())) }
            "sample_json" -> "${elementOf(SAMPLE)}".toUtf8()
            else -> null
        }

        /** Bytes are copied, because a cipher may work in place. */
        private fun offerAny(forms: List<Any>): ByteArray? = forms.firstNotNullOfOrNull { form ->
            unlessRefused { own.encode((form as? ByteArray)?.copyOf() ?: form) }
        }

        @Suppress("UNCHECKED_CAST")
        private fun decoded(data: ByteArray, isTextFirst: Boolean): Pair<String, ByteArray>? {
            // A writer only tries whether its bytes come back. A reader wants the error.
            val decoded = (if (value == null) own.decode(data) else unlessRefused { own.decode(data) }) ?: return null
            val text = textIn(decoded)
            if (text != null && isTextFirst) return "text" to text
            val ofValue = unlessRefused { json.rewrite(decoded as V) }
            if (text != null && ofValue == null) return "text" to text
            decodedJson = ofValue ?: unlessRefused { "${elementOf(decoded)}".toUtf8() } ?: return null
            return "done" to decodedJson
        }
    }
}

private fun <V : Any> JsonCodec<V>.rewrite(value: V): ByteArray = encode(value, refusesChanges = false)

/** Null if a type does not fit. Any other failure is thrown: the key of a cipher may be out of reach. */
private inline fun <R> unlessRefused(convert: () -> R): R? = try {
    convert()
} catch (_: ClassCastException) {
    null
} catch (_: IllegalArgumentException) {
    null
} catch (_: NotSerializableException) {
    null
}

private fun textIn(decoded: Any): ByteArray? = (decoded as? String)?.toUtf8() ?: decoded as? ByteArray

private fun parse(text: ByteArray): JsonElement? = unlessRefused { Json.parseToJsonElement(text.decodeToString()) }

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

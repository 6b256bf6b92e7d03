package ponos

import kotlinx.serialization.KSerializer
import kotlinx.serialization.json.Json
import kotlinx.serialization.serializer

/** Turns values into bytes and back. */
public interface Codec<T : Any> {
    /** Stored with a map, stream or pool, so that two programs cannot disagree about what the bytes mean. */
    public val name: String

    /** Returns the bytes of a value. */
    public fun encode(value: T): ByteArray

    /** Returns the value of bytes. */
    public fun decode(bytes: ByteArray): T

    /** The codecs that mean the same in every language. */
    public companion object {
        /** Leaves bytes as they are. */
        public val bytes: Codec<ByteArray> = of("bytes", { it }, { it })

        /** UTF-8. */
        public val text: Codec<String> = of(
            "text",
            { it.toUtf8() },
            { it.decodeToString(throwOnInvalidSequence = true) },
        )

        /** Skips fields that a newer program has added, and writes defaults, which other languages do not know. */
        public val defaultJson: Json = Json {
            ignoreUnknownKeys = true
            encodeDefaults = true
        }

        /**
         * JSON, by kotlinx.serialization. `json<JsonElement>()` reads any value. It warns once if it writes a subclass
         * as its declared class. A `ByteArray` is written as numbers, and also read from base64.
         */
        public inline fun <reified T : Any> json(format: Json = defaultJson): Codec<T> =
            json(format.serializersModule.serializer<T>(), format)

        /** JSON, with this serializer. */
        public fun <T : Any> json(serializer: KSerializer<T>, format: Json = defaultJson): Codec<T> =
            JsonCodec(serializer, format, isExact = false)

        /**
         * As [json], but it refuses a subclass that would arrive as its declared class, and a field that the type
         * lacks. It writes a `ByteArray` as base64, as the other languages do. Its name is "json" too.
         */
        public inline fun <reified T : Any> exactJson(format: Json = defaultJson): Codec<T> =
            exactJson(format.serializersModule.serializer<T>(), format)

        /** Exact JSON, with this serializer. */
        public fun <T : Any> exactJson(serializer: KSerializer<T>, format: Json = defaultJson): Codec<T> =
            JsonCodec(serializer, Json(format) { ignoreUnknownKeys = false }, isExact = true)

        /** A codec of two functions. Call it "json" if another JSON library does the work. */
        public fun <T : Any> of(name: String, encode: (T) -> ByteArray, decode: (ByteArray) -> T): Codec<T> =
            object : Codec<T> {
                override val name: String = name

                override fun encode(value: T): ByteArray = encode.invoke(value)

                override fun decode(bytes: ByteArray): T = decode.invoke(bytes)
            }
    }
}

/** The cause of an error of a codec, with the bytes that it could not read. */
internal class CodecFailure(name: String, @Transient val unread: ByteArray?) : RuntimeException(name)

private inline fun <R> Codec<*>.attempt(verb: String, unread: ByteArray? = null, convert: () -> R): R = try {
    convert()
} catch (error: Exception) {
    // The later lines of a parser's message repeat the value, which may be a secret. So only its stack is kept.
    val reason = error.message?.lineSequence()?.first() ?: error.javaClass.name
    val cause = CodecFailure(error.javaClass.name, unread).apply { stackTrace = error.stackTrace }
    throw PonosException.Invalid("the codec $name cannot $verb the value: $reason", cause = cause)
}

internal fun <T : Any> Codec<T>.write(value: T): ByteArray = attempt("write") { encode(value) }

/** Only warns of a result that would arrive changed: its work is done, and to refuse it would lose more. */
internal fun <T : Any> Codec<T>.writeResult(value: T): ByteArray = attempt("write") {
    when (this) {
        is JsonCodec -> encode(value, refusesChanges = false)
        is ThroughOwn -> carry(value, json.encode(value, refusesChanges = false))
        else -> encode(value)
    }
}

internal fun <T : Any> Codec<T>.read(bytes: ByteArray): T = attempt("read", bytes) { decodeStored(bytes) }

/** This codec for the values of a pool that was opened with another one. */
internal fun <T : Any> Codec<T>.inPlaceOf(opened: Codec<*>): Codec<T> =
    namedAs(opened).plainJson?.through(opened) ?: Substitute(this, opened)

internal fun <T : Any> Codec<T>.namedAs(opened: Codec<*>): Codec<T> = also {
    if (name != opened.name) {
        throw PonosException.Invalid("the codec $name needs an object that is opened with $name, not ${opened.name}")
    }
}

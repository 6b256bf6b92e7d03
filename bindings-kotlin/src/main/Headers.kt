package ponos

internal class Header(val name: String, val value: ByteArray)

/** Names and values that travel with a payload. As a map it shows the first value of each name, as UTF-8. */
public class Headers internal constructor(internal val raw: List<Header>) : AbstractMap<String, String>() {
    /** Each name with its first value, as UTF-8. */
    override val entries: Set<Map.Entry<String, String>> by lazy {
        raw.distinctBy { it.name }.associate { it.name to it.value.decodeToString() }.entries
    }

    /** The value of a header as bytes. */
    public fun bytes(name: String): ByteArray? = raw.find { it.name == name }?.value

    /** Shows only the names, because a value may be a token. */
    override fun toString(): String = keys.toString()

    /** Makes headers of bytes. */
    public companion object {
        /** Headers whose values are not text. */
        public fun ofBytes(headers: Map<String, ByteArray>): Headers = Headers(headers.map { Header(it.key, it.value) })
    }
}

internal fun Map<String, String>.lower(): List<List<Any>> =
    if (this is Headers) raw.map { listOf(it.name, it.value) } else map { listOf(it.key, Codec.text.write(it.value)) }

// The handlers of a worker, by the kind of task or the name of a command.

package ponos

import java.lang.System.Logger.Level

/** The causes of an exception may form a circle. */
private const val MAX_CAUSES = 16

/** The handlers of a worker. Each gets a [J], and returns a [T] or null. */
public class Handlers<J, T : Any> internal constructor(internal val codec: Codec<T>, private val view: (Handle) -> J) {
    private val table: MutableMap<String, suspend (Handle) -> ByteArray?> = LinkedHashMap()

    internal val names: List<String> get() = table.keys.toList()

    /** Adds the handler of a kind of task, or of a command. It returns the result, or null for none. */
    public fun on(name: String, handler: suspend (J) -> T?): Unit = add(name, codec) { handler(view(it)) }

    internal fun <R : Any> add(name: String, codec: Codec<R>, handler: suspend (Handle) -> R?) {
        if (name in table) throw PonosException.Invalid("there are two handlers for \"$name\": give one")
        table[name] = { job -> handler(job)?.takeUnless { it == Unit }?.let { encode(job, codec, it) } }
    }

    internal suspend fun run(job: Handle): ByteArray? = try {
        table.getValue(job.now("job.kind").asText())(job)
    } catch (error: Exception) {
        if (cannotRead(job, error)) job.now("job.decline", describe(error))
        throw error
    }

    /** Whether a handler has failed because a codec cannot read its payload, its message or a predecessor's result. */
    private suspend fun cannotRead(job: Handle, error: Throwable): Boolean {
        val causes = generateSequence(error) { it.cause }.take(MAX_CAUSES)
        val unread = causes.firstNotNullOfOrNull { (it as? CodecFailure)?.unread } ?: return false
        val raw = PonosJob(job, Codec.bytes)
        return unread.contentEquals(raw.payload) ||
            unread.contentEquals(runCatching { raw.message }.getOrNull()) ||
            runCatching { raw.results() }.getOrDefault(emptyList()).any(unread::contentEquals)
    }

    /** Gives the task up if the codec fails: a retry would repeat work that has succeeded. */
    internal fun <R : Any> encode(job: Handle, codec: Codec<R>, result: R): ByteArray? = try {
        codec.writeResult(result)
    } catch (error: PonosException) {
        if (job.now("job.refuse_result", describe(error)) == true) {
            Log.write(Level.ERROR, error) { "the result of a handler cannot be encoded" }
        }
        null
    }
}

/** A kind of task with the types of its payload and its result, which producers and workers share. */
public class TaskKind<P : Any, R : Any>(
    /** The name that other programs and languages use for the kind. */
    public val name: String,
    /** The codec of its payloads. */
    public val payload: Codec<P>,
    /** The codec of its results. */
    public val result: Codec<R>,
) {
    override fun toString(): String = name

    /** Makes kinds with the usual codecs. */
    public companion object {
        /** A kind for a pool with a JSON codec. [R] is `Unit` if it has no result. */
        public inline fun <reified P : Any, reified R : Any> json(name: String): TaskKind<P, R> =
            TaskKind(name, Codec.json<P>(), Codec.json<R>())
    }
}

/** Adds the handler of a kind that has types of its own. */
public fun <T : Any, P : Any, R : Any> Handlers<PonosJob<T>, T>.on(
    kind: TaskKind<P, R>,
    handler: suspend (PonosJob<P>) -> R,
) {
    val payload = kind.payload.inPlaceOf(codec)
    add(kind.name, kind.result.inPlaceOf(codec)) { handler(PonosJob(it, payload)) }
}

/** A call of a command that was added by [Store.register]. */
public class Invocation<T : Any> internal constructor(handle: Handle, codec: Codec<T>) {
    private val job: PonosJob<T> = PonosJob(handle, codec)

    /** The name of the command. */
    public val name: String get() = job.name

    /** The key that it was called for. */
    public val key: String get() = job.key

    /** The payload of the call. */
    public val payload: T get() = job.payload
}

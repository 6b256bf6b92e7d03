// Messages and answers that have a type of their own. For another codec than JSON, use `withCodec`.

package ponos

import kotlin.reflect.KType
import kotlin.reflect.typeOf
import kotlin.time.Duration

/** As [PonosJob.nextMessage], for a message of the type [M] in a pool with a JSON codec. */
public suspend inline fun <reified M : Any> PonosJob<*>.nextMessage(name: String, timeout: Duration? = null): M? =
    withCodec(codec.jsonOf<M>(typeOf<M>())).nextMessage(name, timeout)

/** As [PonosJob.answerTo], for an answer of the type [A] in a pool with a JSON codec. */
public inline fun <reified A : Any> PonosJob<*>.answerTo(name: String, answer: A): Unit =
    withCodec(codec.jsonOf<A>(typeOf<A>())).answerTo(name, answer)

/** As [Task.notify], for a message of the type [M] in a pool with a JSON codec. */
public suspend inline fun <reified M : Any> Task<*>.notify(name: String, value: M): Unit =
    withCodec(codec.jsonOf<M>(typeOf<M>())).notify(name, value)

/** As [Task.ask], for a request of the type [M] and an answer of the type [A] in a pool with a JSON codec. */
public suspend inline fun <reified M : Any, reified A : Any> Task<*>.ask(name: String, value: M, within: Duration): A =
    askInJson(name, value, within, typeOf<M>(), typeOf<A>()) as A

@PublishedApi
internal suspend fun Task<*>.askInJson(
    name: String,
    value: Any,
    within: Duration,
    requestType: KType,
    answerType: KType,
): Any {
    val request = codec.jsonOf<Any>(requestType).inPlaceOf(codec).write(value)
    val answers = codec.jsonOf<Any>(answerType)
    return answers.read(Task(handle, Codec.bytes).ask(name, request, within))
}

/** A pool has one codec, so [add] gets both values as bytes. */
@PublishedApi
internal suspend fun <P : Any, R : Any> Pool<*>.addWithMessage(
    kind: TaskKind<P, R>,
    payload: P,
    message: Any,
    messageType: KType,
    add: suspend (Pool<ByteArray>, ByteArray, ByteArray) -> Task<ByteArray>,
): Task<R> {
    val payloadBytes = kind.payload.inPlaceOf(codec).write(payload)
    val messageBytes = codec.jsonOf<Any>(messageType).inPlaceOf(codec).write(message)
    val results = kind.result.inPlaceOf(codec)
    val task = add(Pool(handle, Codec.bytes), payloadBytes, messageBytes)
    return Task(task.handle, results)
}

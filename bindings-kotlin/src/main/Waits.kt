// Signals and results of children that have a type of their own. For another codec than JSON, use `withCodec`.

package ponos

import kotlin.reflect.typeOf
import kotlin.time.Duration

/** As [PonosJob.wait], for a signal of the type [S] in a pool with a JSON codec. */
public suspend inline fun <reified S : Any> PonosJob<*>.wait(name: String, timeout: Duration? = null): S? =
    withCodec(codec.jsonOf<S>(typeOf<S>())).wait(name, timeout)

/** As [Task.signal], for a value of the type [S] in a pool with a JSON codec. */
public suspend inline fun <reified S : Any> Task<*>.signal(name: String, value: S): Unit =
    withCodec(codec.jsonOf<S>(typeOf<S>())).signal(name, value)

/** As [PonosJob.join], for a result of the type [R] in a pool with a JSON codec. */
public suspend inline fun <reified R : Any> PonosJob<*>.join(name: String, timeout: Duration? = null): R? =
    withCodec(codec.jsonOf<R>(typeOf<R>())).join(name, timeout)

/** As [PonosJob.join], for a child of a kind that has types of its own. */
public suspend fun <R : Any> PonosJob<*>.join(name: String, kind: TaskKind<*, R>, timeout: Duration? = null): R =
    resultOf(kind) { join(name, timeout) }

internal inline fun <R : Any> PonosJob<*>.resultOf(kind: TaskKind<*, R>, wait: PonosJob<R>.() -> R?): R {
    val result = kind.result.inPlaceOf(codec)
    return wait(PonosJob(handle, result)) ?: result.read(ByteArray(0))
}

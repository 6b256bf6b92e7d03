// Calls into the native library: errors, cancellation, and the thread that a call continues on.

package ponos

import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.withContext
import kotlinx.coroutines.yield
import ponos.ffi.CoreException
import java.util.concurrent.ConcurrentHashMap
import kotlin.coroutines.ContinuationInterceptor

/** How long a thread may work on calls that are ready at once, before its other coroutines run. */
private const val TURN_NANOS = 5_000_000L

private val turnBegan: ThreadLocal<LongArray> = ThreadLocal.withInitial { longArrayOf(System.nanoTime()) }

/** A peer serves its ring even if the program never uses it again, so the garbage collector must not end it. */
private val connections: MutableSet<Any> = ConcurrentHashMap.newKeySet()

/** Does an operation that never waits. */
internal inline fun <R> now(operation: () -> R): R {
    loadLibrary()
    try {
        return operation()
    } catch (error: CoreException) {
        throw error.lift()
    } catch (error: CharacterCodingException) {
        throw PonosException.Invalid("a text has half of a surrogate pair: give valid Unicode", cause = error)
    } catch (error: IllegalStateException) {
        throw explainFreed(error)
    }
}

/** uniffi has no class for the use of a freed handle. Only jobs are freed while a program can still refer to them. */
internal fun explainFreed(error: IllegalStateException): Exception = when (error.message) {
    "JobHandle object has already been destroyed" ->
        PonosException.Closed("the handler of this job has ended: copy what you need before it returns")

    else -> error
}

/** Does an operation that may wait. A coroutine that is already cancelled does not begin it. */
internal suspend fun <R> call(operation: suspend () -> R): R {
    cooperate()
    return when (currentCoroutineContext()[ContinuationInterceptor]) {
        // Such a coroutine would continue on the thread that wakes all callers, and might block it.
        null, Dispatchers.Unconfined -> withContext(Dispatchers.IO) { now { operation() } }

        else -> now { operation() }
    }
}

/** Lets the other coroutines of this thread run, also in a loop of calls that never suspend. */
internal suspend fun cooperate() {
    currentCoroutineContext().ensureActive()
    val began = turnBegan.get()
    val time = System.nanoTime()
    if (time - began[0] > TURN_NANOS) {
        began[0] = time
        yield()
    }
}

internal fun <H : Any> keptUntilClosed(handle: H): H = handle.also(connections::add)

/** Closes an object, also from the `finally` of a cancelled coroutine. The core limits how long that takes. */
internal suspend fun closing(handle: Any, close: suspend () -> Unit) {
    try {
        withContext(NonCancellable) {
            call(close)
            awaitCancelledHandlers(handle)
        }
    } finally {
        connections.remove(handle)
    }
}

/** Runs [block] and then [end]. If both fail, the error of [end] is suppressed. */
@PublishedApi
internal inline fun <R> endAfter(end: () -> Unit, block: () -> R): R {
    var failure: Throwable? = null
    try {
        return block()
    } catch (error: Throwable) {
        failure = error
        throw error
    } finally {
        runCatching(end).onFailure { failure?.addSuppressed(it) ?: throw it }
    }
}

/** The causes of an error of the core. They have no stack on the JVM. */
internal fun chain(causes: List<String>): Throwable? = causes.foldRight(null, ::Cause)

private class Cause(text: String, cause: Throwable?) : RuntimeException(text, cause, false, false)

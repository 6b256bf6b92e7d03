// Calls into the native library: cancellation, closing, and the thread that a call continues on.

package ponos

import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.withContext
import kotlinx.coroutines.yield
import java.util.concurrent.ConcurrentHashMap
import kotlin.coroutines.Continuation
import kotlin.coroutines.ContinuationInterceptor
import kotlin.coroutines.CoroutineContext
import kotlin.coroutines.cancellation.CancellationException
import kotlin.coroutines.intrinsics.startCoroutineUninterceptedOrReturn
import kotlin.coroutines.intrinsics.suspendCoroutineUninterceptedOrReturn
import kotlin.coroutines.jvm.internal.CoroutineStackFrame

/** How long a thread may work on calls that are ready at once, before its other coroutines run. */
private const val TURN_NANOS = 5_000_000L

private val turnBegan: ThreadLocal<LongArray> = ThreadLocal.withInitial { longArrayOf(System.nanoTime()) }

/** A peer serves its ring even if the program never uses it again, so the garbage collector must not end it. */
private val connections: MutableSet<Handle> = ConcurrentHashMap.newKeySet()

/** Does an operation that never waits. */
internal fun Handle.now(operation: String, vararg arguments: Any?): Any? {
    val call = NativeCall(this, operation, arguments)
    if (!call.submit()) throw PonosException.Internal("$operation waits")
    return call.result()
}

/** Does an operation that may wait. A coroutine that is already cancelled does not begin it. */
internal suspend fun Handle.call(operation: String, vararg arguments: Any?): Any? {
    val call = NativeCall(this, operation, arguments)
    val isEnqueue = PendingEnqueues.begin(call)
    try {
        // An enqueue yields afterwards: the coroutine that runs in its place may end the JVM.
        if (isEnqueue) currentCoroutineContext().ensureActive() else cooperate()
        val handOver = currentCoroutineContext()[HandOver]
        when (currentCoroutineContext()[ContinuationInterceptor]) {
            // Such a coroutine would continue on the thread that wakes all callers, and might block it.
            null, Dispatchers.Unconfined -> withContext(Dispatchers.IO) { call.complete(handOver) }

            else -> call.complete(handOver)
        }
        if (isEnqueue) cooperate()
    } catch (cancelled: CancellationException) {
        call.discard()
        throw cancelled
    } finally {
        if (isEnqueue) PendingEnqueues.end(call)
    }
    try {
        return call.result()
    } catch (suspended: PonosException.Suspended) {
        throw cancelHandler(suspended)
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

/** Unlike `withContext`, it neither drops the result of a function that has ended in spite of a cancellation, nor copies its error. */
internal suspend fun <R> withElement(element: CoroutineContext.Element, run: suspend () -> R): R =
    suspendCoroutineUninterceptedOrReturn { caller ->
        run.startCoroutineUninterceptedOrReturn(ReturnTo(caller, caller.context + element))
    }

/** It is a frame of the stack, because a `withContext` further up has to be found to restore its thread-local values. */
private class ReturnTo<R>(private val caller: Continuation<R>, override val context: CoroutineContext) :
    Continuation<R>,
    CoroutineStackFrame {
    override val callerFrame: CoroutineStackFrame? get() = caller as? CoroutineStackFrame

    override fun getStackTraceElement(): StackTraceElement? = null

    override fun resumeWith(result: Result<R>): Unit = caller.resumeWith(result)
}

internal fun keptUntilClosed(handle: Handle): Handle = handle.also(connections::add)

internal fun hasOpenConnections(): Boolean = connections.isNotEmpty()

/** Closes an object, also from the `finally` of a cancelled coroutine. The core limits how long that takes. */
internal suspend fun closing(handle: Handle, close: suspend () -> Unit) {
    try {
        withContext(NonCancellable) { close() }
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

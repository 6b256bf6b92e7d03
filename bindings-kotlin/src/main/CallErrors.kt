// Finds the calls whose error a handler has failed with. The next attempt makes those anew, and gets other errors again.

package ponos

import java.util.Collections
import java.util.IdentityHashMap
import kotlin.coroutines.cancellation.CancellationException

/** A resident may catch errors for ever. */
private const val MAX_CALL_ERRORS = 10_000

/** The errors of one handler's calls. */
internal class CallErrors(private val job: Handle) {
    private val names: MutableMap<Throwable, MutableList<String>> = IdentityHashMap()

    suspend fun <R> noting(name: String, call: suspend () -> R): R = try {
        call()
    } catch (error: Throwable) {
        note(error, name)
        throw error
    }

    @Synchronized
    private fun note(error: Throwable, name: String) {
        if (names.size >= MAX_CALL_ERRORS) return
        // In their debug mode, coroutines throw copies whose cause is the original.
        val original = error.cause?.takeIf { it.javaClass == error.javaClass && it.message == error.message }
        val calls = names.getOrPut(original ?: error) { ArrayList() }
        // One cancellation ends many calls. Any other error that is thrown again belongs to the last call.
        if (error !is CancellationException) calls.clear()
        calls.add(name)
    }

    /** Tells the core of the outermost of them in the handler's failure. */
    @Synchronized
    fun blame(failure: Throwable) {
        val seen: MutableSet<Throwable> = Collections.newSetFromMap(IdentityHashMap())
        val found = ArrayDeque(listOf(failure))
        while (true) {
            val error = found.removeFirstOrNull() ?: return
            if (!seen.add(error)) continue
            if (isCancel(error)) job.now("job.blame_cancel", isCancel(failure) && failure.suppressed.all(::isCancel))
            val calls = names[error]
            calls?.forEach { job.now("job.blame", it) }
            if (calls == null) found += listOfNotNull(error.cause) + error.suppressed
        }
    }
}

private fun isCancel(error: Throwable): Boolean = error is PonosException.TaskCancelled ||
    (
        error is PonosException.Conflict &&
            generateSequence(error.cause) { it.cause }.take(2).any { it is PonosException.TaskCancelled }
        )

/** Decodes the value of a checkpoint. If that fails, a workflow stops: any way on would be another one than before. */
internal inline fun <R> Handle.readStored(name: String, decode: () -> R): R = try {
    decode()
} catch (error: PonosException.Invalid) {
    try {
        now("job.note_unreadable", error.message, name)
    } catch (suspended: PonosException.Suspended) {
        throw cancelHandler(suspended)
    }
    throw error
}

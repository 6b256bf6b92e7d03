// Returns the calls of a job in the order of their answers, so that a race has one winner in all runs.
//
// The core leaves a millisecond between two outcomes. A coroutine may need longer to decode its value.

package ponos

import java.util.concurrent.Semaphore
import java.util.concurrent.TimeUnit
import java.util.concurrent.locks.LockSupport
import kotlin.coroutines.AbstractCoroutineContextElement
import kotlin.coroutines.CoroutineContext

/** How long a handler has to act on a call's result before it gets an outcome. The core has the same. */
private const val OUTCOME_PAUSE_NANOS = 1_000_000L

/** Bounds the wait for earlier calls. Their codec may need the coroutine that waits, or a lock that it holds. */
private const val MAX_TURN_WAIT_SECONDS = 3L

/**
 * The position of one call at a time in that order. From its answer to [end], the coroutine must not suspend: later calls
 * block their threads. In return, no call waits for a dispatcher that has no free thread.
 */
internal class HandOver(private val job: Handle) : AbstractCoroutineContextElement(HandOver) {
    /** Each gets a permit when its call has returned: this one, and the one that was answered before it. */
    private var own: Semaphore? = null
    private var earlier: Semaphore? = null

    /** Runs a block that does one operation of the job. */
    suspend fun <R> answered(call: suspend () -> R): R {
        end()
        try {
            return withElement(this, call)
        } finally {
            if (own == null) enter()
        }
    }

    /** Lets one call at a time into the core, so that those with an answer at once enter in the core's order. */
    fun submit(call: NativeCall): Boolean = synchronized(job.lastAnswered) {
        call.submit().also { isAnswered -> if (isAnswered) enter() }
    }

    private fun enter() {
        own = Semaphore(0)
        earlier = job.lastAnswered.getAndSet(own)?.takeIf { it.availablePermits() == 0 }
    }

    /** Waits for the calls that were answered earlier, and then lets later ones return. */
    fun end(): Unit = leave(0)

    /** As [end], for the outcome of a step or a wait. Other answers may come by the thousand, so they get no pause. */
    fun endOutcome(): Unit = leave(OUTCOME_PAUSE_NANOS)

    private fun leave(pauseNanos: Long) {
        val returned = own ?: return
        own = null
        try {
            if (earlier?.tryAcquire(MAX_TURN_WAIT_SECONDS, TimeUnit.SECONDS) == true) LockSupport.parkNanos(pauseNanos)
        } catch (_: InterruptedException) {
            // The call has its result. The interrupt is for the code that follows it.
            Thread.currentThread().interrupt()
        }
        returned.release()
    }

    companion object Key : CoroutineContext.Key<HandOver>
}

/** Does an operation of a job, and reads its answer. */
internal suspend fun <R> Handle.callInOrder(operation: String, vararg arguments: Any?, read: (Any?) -> R): R {
    val handOver = HandOver(this)
    return endAfter(handOver::end) { read(handOver.answered { call(operation, *arguments) }) }
}

// Returns the calls of a job in the order of their answers, so that a race has one winner in all runs.
//
// The core leaves a millisecond between two outcomes. A coroutine may need longer to get a thread, to decode its value,
// or to act on it.

package ponos

import kotlinx.coroutines.CompletableJob
import kotlinx.coroutines.Job
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeoutOrNull
import java.util.concurrent.locks.LockSupport
import kotlin.coroutines.AbstractCoroutineContextElement
import kotlin.coroutines.CoroutineContext
import kotlin.time.Duration
import kotlin.time.Duration.Companion.milliseconds
import kotlin.time.Duration.Companion.seconds
import kotlin.time.measureTime

/** How long other coroutines have to follow one that has acted. The core has the same pause. */
private val OUTCOME_PAUSE: Duration = 1.milliseconds

/** Bounds the wait for earlier calls. Their codec or their dispatcher may need what the waiting coroutine holds. */
private val MAX_TURN_WAIT: Duration = 3.seconds

/** Bounds the sum of a run's waits for coroutines to act, so that those with blocking work still run in parallel. */
private val MAX_ACTING_WAITS: Duration = 500.milliseconds

/** The order of the calls of one job. */
internal class HandOverQueue {
    /** Completes when the call that was answered last has returned. The lock of the queue guards it. */
    var lastAnswered: Job? = null

    @Volatile private var acting: Job? = null

    @Volatile private var actingWaits: Duration = Duration.ZERO

    /** Whether the next outcome has to wait for the coroutine that has got the last one. */
    val isActing: Boolean get() = acting?.isActive == true && actingWaits < MAX_ACTING_WAITS

    fun beginActing(handler: CurrentJob) {
        acting = Acting.begin(handler)
    }

    suspend fun untilActed() {
        if (!isActing) return
        actingWaits += measureTime { withTimeoutOrNull(MAX_ACTING_WAITS - actingWaits) { acting?.join() } }
    }
}

/** The position of one call at a time in that order. */
internal class HandOver(job: Handle) : AbstractCoroutineContextElement(HandOver) {
    private val queue: HandOverQueue = job.handOvers

    /** Each completes when its call has returned: this one, and the one that was answered before it. */
    private var own: CompletableJob? = null
    private var earlier: Job? = null

    /** Runs a block that does one operation of the job. */
    suspend fun <R> answered(call: suspend () -> R): R {
        Acting.noteCall()
        end()
        return withElement(this, call)
    }

    /** Lets one call at a time into the core, so that those with an answer at once enter in the core's order. */
    fun submit(call: NativeCall): Boolean = synchronized(queue) {
        call.submit().also { isAnswered -> if (isAnswered) enter() }
    }

    /** Notes that the call has its answer. It waits for a call that is in the core, which may have an earlier one. */
    fun enter(): Unit = synchronized(queue) {
        own = Job()
        earlier = queue.lastAnswered?.takeIf { it.isActive }
        queue.lastAnswered = own
    }

    /** Waits for the calls that were answered earlier, and then lets later ones return. */
    suspend fun end(): Unit = leave {
        if (earlier != null) inFull { untilTurn() }
    }

    /** As [end], for the outcome of a step or a wait. Other answers may come by the thousand, so they get no pause. */
    suspend fun endOutcome(): Unit = leave {
        if (earlier != null || queue.isActing) {
            inFull {
                untilTurn()
                queue.untilActed()
                LockSupport.parkNanos(OUTCOME_PAUSE.inWholeNanoseconds)
            }
        }
        // Of a coroutine outside the handler, nothing tells when it suspends.
        currentCoroutineContext()[CurrentJob]?.let(queue::beginActing)
    }

    private inline fun leave(wait: () -> Unit) {
        val returned = own ?: return
        own = null
        endAfter({ returned.complete() }, wait)
    }

    private suspend fun untilTurn() {
        withTimeoutOrNull(MAX_TURN_WAIT) { earlier?.join() }
    }

    companion object Key : CoroutineContext.Key<HandOver>
}

/**
 * Waits even if the coroutine is cancelled, because later calls would otherwise overtake the earlier ones. It leaves the
 * caller's dispatcher, which may have a clock of its own, or resume it inside the call that it waits for.
 */
private suspend fun inFull(wait: suspend () -> Unit): Unit =
    withContext(NonCancellable) { withContext(handlerThreads) { wait() } }

/** Does an operation of a job, and reads its answer. */
internal suspend fun <R> Handle.callInOrder(operation: String, vararg arguments: Any?, read: (Any?) -> R): R {
    val handOver = HandOver(this)
    return endAfter({ handOver.end() }) { read(handOver.answered { call(operation, *arguments) }) }
}

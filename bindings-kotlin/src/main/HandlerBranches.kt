// Shows whether a handler has other branches than its waits, from the tree of its coroutines.

package ponos

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.Job
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.delay
import kotlinx.coroutines.launch
import kotlin.coroutines.jvm.internal.CoroutineStackFrame

/** The pause between a change and the next scan, and the longest one that it grows to. */
private const val FIRST_PAUSE_MS = 2L
private const val MAX_PAUSE_MS = 1_000L

/** The first pause is longer by a millisecond for so many waits, because a scan visits each. */
private const val WAITS_PER_MS = 50

/** Does an operation in which the task may be suspended, and reads its answer. */
internal suspend fun <R> Handle.waitFor(operation: String, name: String, vararg arguments: Any?, read: (Any?) -> R): R {
    val handOver = HandOver(this)
    return endAfter({ handOver.endOutcome() }) {
        read(errors.noting(name) { branches.waiting { handOver.answered { call(operation, name, *arguments) } } })
    }
}

/** What is known of coroutines. Of several states, the last one here counts. */
private enum class BranchState { WAITING, UNKNOWN, RUNNING }

/** The waits of one handler. A wrong "waiting" loses work, so it is reported only if each coroutine is understood. */
internal class HandlerBranches(private val job: Handle) {
    private val waits: MutableSet<Job> = HashSet()
    private var reported: BranchState = BranchState.UNKNOWN
    private var scanner: Job? = null
    private var isScanSoon: Boolean = false

    suspend fun <R> waiting(call: suspend () -> R): R {
        val coroutine = currentCoroutineContext()[Job] ?: return call()
        change { waits.add(coroutine) }
        try {
            return call()
        } finally {
            change { waits.remove(coroutine) }
        }
    }

    @Synchronized
    private fun change(edit: () -> Unit) {
        edit()
        // The core may have got the report after the end of a call, and would take the next call for that one.
        if (reported == BranchState.WAITING || waits.isEmpty()) report(BranchState.UNKNOWN)
        if (isScanSoon && waits.isNotEmpty()) return
        scanner?.cancel()
        isScanSoon = waits.isNotEmpty()
        if (isScanSoon) scanner = scanAfter(FIRST_PAUSE_MS + waits.size / WAITS_PER_MS)
    }

    private fun scanAfter(firstPauseMs: Long): Job = CoroutineScope(Dispatchers.Default).launch {
        for (pauseMs in generateSequence(firstPauseMs) { minOf(2 * it, MAX_PAUSE_MS) }) {
            delay(pauseMs)
            scan()
        }
    }

    @Synchronized
    private fun scan() {
        isScanSoon = false
        val handler = job.handler?.takeIf { waits.isNotEmpty() } ?: return
        val outside = HashSet(waits)
        val state = stateOf(handler, outside)
        report(if (outside.isEmpty()) state else maxOf(state, BranchState.UNKNOWN))
    }

    private fun stateOf(coroutine: Job, unvisited: MutableSet<Job>): BranchState {
        if (coroutine.javaClass.name == "kotlinx.coroutines.TimeoutCoroutine") return BranchState.RUNNING
        val isInWait = unvisited.remove(coroutine)
        // Only its text shows that its body has returned. That is read first, because until then it may get children.
        val hasReturned = !isInWait && "{Completing}" in coroutine.toString()
        // The scope within a wait is the call's own.
        val children = coroutine.children.filterNot { isInWait && it.isScope() }.toList()
        val own = when {
            isInWait -> BranchState.WAITING

            children.isEmpty() -> BranchState.RUNNING

            hasReturned || children.any { it.isScope() } -> BranchState.WAITING

            // It may await its children, or do something else.
            else -> BranchState.UNKNOWN
        }
        return children.fold(own) { state, child -> maxOf(state, stateOf(child, unvisited)) }
    }

    private fun report(state: BranchState) {
        if (state == reported && state != BranchState.WAITING) return
        reported = state
        try {
            job.now("job.report_branches", state.name.lowercase(), waits.size)
        } catch (_: PonosException.Closed) {
            // The wait has outlived its handler.
        }
    }
}

/** Whether it is a block such as `coroutineScope` or `withContext`, in which its parent is suspended. */
private fun Job.isScope(): Boolean = this is CoroutineStackFrame

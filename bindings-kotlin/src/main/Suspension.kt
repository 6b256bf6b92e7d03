// A handler whose task is suspended is cancelled.

package ponos

import kotlin.coroutines.cancellation.CancellationException

/**
 * Cancels the whole handler of this job, and returns the exception for that. To throw it would not be enough: a
 * `launch` would end quietly, and the handler would go on as if its wait were over.
 */
internal fun Handle.cancelHandler(suspended: PonosException.Suspended): CancellationException {
    val cancellation = CancellationException(suspended.message, suspended)
    handler?.cancel(cancellation)
    return cancellation
}

/** The error of this job if its run is suspended. */
internal fun Handle.suspension(): PonosException.Suspended? =
    runCatching { now("job.check") }.exceptionOrNull() as? PonosException.Suspended

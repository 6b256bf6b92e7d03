// The job of the handler that a coroutine belongs to.

package ponos

import kotlinx.coroutines.ThreadContextElement
import kotlinx.coroutines.currentCoroutineContext
import kotlin.coroutines.AbstractCoroutineContextElement
import kotlin.coroutines.ContinuationInterceptor
import kotlin.coroutines.CoroutineContext

internal class CurrentJob(val handle: Handle) :
    AbstractCoroutineContextElement(CurrentJob),
    ThreadContextElement<Unit> {
    override fun updateThreadContext(context: CoroutineContext): Unit = Unit

    /** It is also called at the end of a `withContext`, so a dispatcher that knows better is left to report. */
    override fun restoreThreadContext(context: CoroutineContext, oldState: Unit) {
        if (context[ContinuationInterceptor] !== HandlerDispatcher) Acting.noteSuspension()
    }

    companion object Key : CoroutineContext.Key<CurrentJob>
}

/** Makes a handler lend its room while it waits for this task. Such handlers could otherwise fill their worker. */
internal suspend fun Task<*>.adopt() {
    val job = currentCoroutineContext()[CurrentJob] ?: return
    try {
        job.handle.now("job.adopt", id)
    } catch (_: PonosException.Closed) {
        // The coroutine has outlived its handler, which has no room to lend any more.
    }
}

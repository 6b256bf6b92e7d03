// Shows when a handler has acted on an outcome: when the coroutine that has got it, and those that this one has woken,
// have suspended or ended, or when one of them makes the next call.

package ponos

import kotlinx.coroutines.CompletableJob
import kotlinx.coroutines.CoroutineDispatcher
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.ExperimentalCoroutinesApi
import kotlinx.coroutines.Job
import java.util.concurrent.atomic.AtomicInteger
import kotlin.coroutines.CoroutineContext

/** The core limits how many handlers run. Each may block a thread, so the 64 of `Dispatchers.IO` are too few. */
@OptIn(ExperimentalCoroutinesApi::class) // stable from coroutines 1.9 on
internal val handlerThreads: CoroutineDispatcher = Dispatchers.IO.limitedParallelism(100_000)

/** What a handler does about one outcome. */
internal class Acting private constructor(private val handler: CurrentJob) {
    private val end: CompletableJob = Job()
    private val coroutines: AtomicInteger = AtomicInteger(1)

    companion object {
        private val onThread: ThreadLocal<Acting?> = ThreadLocal()

        /** The coroutine on this thread gets an outcome. The result completes when the handler has acted on it. */
        fun begin(handler: CurrentJob): Job {
            noteCall()
            return Acting(handler).also(onThread::set).end
        }

        /** The coroutine on this thread makes a call of its job. */
        fun noteCall() {
            take()?.end?.complete()
        }

        /** The coroutine on this thread has suspended or ended. */
        fun noteSuspension() {
            take()?.run { if (coroutines.decrementAndGet() == 0) end.complete() }
        }

        /** Counts a coroutine that the one on this thread wakes, until it suspends. */
        fun passOn(context: CoroutineContext, block: Runnable): Runnable {
            val acting = onThread.get()?.takeIf { it.handler === context[CurrentJob] }
            acting?.coroutines?.incrementAndGet()
            return Runnable {
                onThread.set(acting)
                endAfter(::noteSuspension, block::run)
            }
        }

        private fun take(): Acting? = onThread.get()?.also { onThread.set(null) }
    }
}

/** The default dispatcher of handlers. On any other, only the coroutine that has got the outcome is known. */
internal object HandlerDispatcher : CoroutineDispatcher() {
    override fun dispatch(context: CoroutineContext, block: Runnable): Unit =
        handlerThreads.dispatch(context, Acting.passOn(context, block))

    override fun toString(): String = handlerThreads.toString()
}

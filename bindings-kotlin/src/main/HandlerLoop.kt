package ponos

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.Job
import kotlinx.coroutines.SupervisorJob
import kotlinx.coroutines.cancel
import kotlinx.coroutines.cancelChildren
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.isActive
import kotlinx.coroutines.launch
import java.lang.System.Logger.Level
import java.util.concurrent.ConcurrentLinkedQueue
import kotlin.coroutines.ContinuationInterceptor
import kotlin.coroutines.CoroutineContext
import kotlin.coroutines.EmptyCoroutineContext

/** The core keeps no more of a failure than this many characters. */
private const val MAX_FAILURE = 16_384

/** An unconfined handler would begin on the thread of the loop, and might block that. */
private fun withDispatcher(context: CoroutineContext): CoroutineContext = when (context[ContinuationInterceptor]) {
    null, Dispatchers.Unconfined -> context + HandlerDispatcher
    else -> context
}

/** Starts a coroutine for each task or event, cancels it when the core says so, and reports how it has ended. */
private class HandlerLoop<G>(
    context: CoroutineContext,
    private val turn: (List<CallEnd>) -> Turn<G>?,
    private val wait: suspend () -> Unit,
    private val name: (G) -> String,
    private val handler: suspend (G) -> ByteArray?,
) {
    private val handlers: CoroutineScope = CoroutineScope(withDispatcher(context) + SupervisorJob())
    private val running: MutableMap<Long, Job> = HashMap()
    private val ended: ConcurrentLinkedQueue<CallEnd> = ConcurrentLinkedQueue()
    private val news: Channel<Unit> = Channel(Channel.CONFLATED)

    fun start(): Job = CoroutineScope(handlerThreads).launch { loop() }

    private suspend fun CoroutineScope.loop() {
        val idle = Channel<Unit>(Channel.CONFLATED)
        launch { for (request in idle) news.send(wait()) }
        while (true) {
            val ends = generateSequence(ended::poll).onEach { running.remove(it.call) }.toList()
            val next = turn(ends) ?: break
            val coroutines = next.begun.mapIndexed { index, given -> prepare(next.first + index, given) }
            for (notice in next.stops) notice.reason?.let { running[notice.call]?.cancel(it, notice.suspension) }
            // Only now, because a call can be cancelled in the turn in which it begins.
            coroutines.forEach(Job::start)
            if (next.begun.isEmpty()) {
                idle.send(Unit)
                news.receive()
            }
        }
        coroutineContext.cancelChildren()
    }

    private fun prepare(call: Long, given: G): Job {
        var end: CallEnd? = null
        val job = given as? Handle
        val own = job?.let(::CurrentJob) ?: EmptyCoroutineContext
        val coroutine = handlers.launch(own, CoroutineStart.LAZY) {
            end = try {
                CallEnd(call, handler(given), null)
            } catch (error: Throwable) {
                runCatching { job?.errors?.blame(error) } // a method of the error may fail
                val failure = describe(error)
                val isCancel = runCatching { job?.passesCancelOn(failure) }.getOrNull()
                if (isActive &&
                    isCancel != true
                ) {
                    Log.write(Level.ERROR, error) { "the handler of ${name(given)} failed" }
                }
                CallEnd(call, null, failure)
            }
        }
        job?.handler = coroutine
        running[call] = coroutine
        coroutine.invokeOnCompletion { cause ->
            // A job holds its payload outside the heap, where it brings no garbage collection. A cancelled job stays
            // valid for threads that have yet to read its stopReason.
            if (cause == null) job?.free()
            ended.add(end ?: CallEnd(call, null, "it did not begin: ${cause?.let(::describe)}"))
            news.trySend(Unit)
        }
        return coroutine
    }
}

private fun Handle.passesCancelOn(failure: String): Boolean = PonosJob(this, Codec.bytes).passesCancelOn(failure)

/** A failure as the core stores it: valid Unicode, of a bounded length. */
internal fun describe(error: Throwable): String = runCatching { error.stackTraceToString() }
    .getOrDefault(error.javaClass.name)
    .take(MAX_FAILURE)
    .encodeToByteArray()
    .decodeToString()

internal fun runTasks(worker: Handle, context: CoroutineContext, handlers: Handlers<*, *>) {
    // A dispatcher of the program may have no free thread, and a time limit does not count the wait for one.
    val mayWait = context[ContinuationInterceptor] != null
    fun Handle.timed(isTimed: Boolean): Handle = apply { if (mayWait) now("job.set_timed", isTimed) }
    HandlerLoop<Handle>(
        context,
        turn = { ends -> worker.turn("worker.turn", ends) { jobs -> jobs.asListOf { it.asHandle().timed(false) } } },
        wait = { worker.call("worker.wait") },
        name = { "${it.now("job.kind")} ${it.now("job.id")}" },
        handler = { handlers.run(it.timed(true)) },
    ).start()
}

internal fun <T : Any> serveEvents(
    serving: Handle,
    stream: String,
    context: CoroutineContext,
    codec: Codec<T>,
    handler: suspend (Delivery<T>) -> Unit,
) {
    HandlerLoop<Delivery<T>>(
        context,
        turn = { ends ->
            serving.turn("serving.turn", ends) { it.asSinkItems(codec, serving).filterIsInstance<Delivery<T>>() }
        },
        wait = { serving.call("serving.wait") },
        name = { "event ${it.id} (stream $stream, group ${serving.name}, delivery ${it.count})" },
        handler = {
            handler(it)
            null
        },
    ).start()
}

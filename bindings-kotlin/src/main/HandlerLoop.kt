package ponos

import kotlinx.coroutines.CompletableJob
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.ExperimentalCoroutinesApi
import kotlinx.coroutines.Job
import kotlinx.coroutines.SupervisorJob
import kotlinx.coroutines.cancel
import kotlinx.coroutines.cancelChildren
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.isActive
import kotlinx.coroutines.launch
import kotlinx.coroutines.withTimeoutOrNull
import java.lang.System.Logger.Level
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.ConcurrentLinkedQueue
import kotlin.coroutines.CoroutineContext
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds

/** The core keeps no more of a failure than this many characters. */
private const val MAX_FAILURE = 16_384

/** The core limits how many handlers run. Each may block a thread, so the 64 of `Dispatchers.IO` are too few. */
@OptIn(ExperimentalCoroutinesApi::class) // stable from coroutines 1.9 on
private val handlerThreads: CoroutineContext = Dispatchers.IO.limitedParallelism(100_000)

/** The time of a cancelled handler for its `finally` blocks. */
private val cleanUpTime: Duration = 2.seconds

/** The parent of the handlers of each worker, by its handle. */
private val workers: MutableMap<Any, Job> = ConcurrentHashMap()

/** The core does not wait for cancelled tasks, and the JVM usually ends right after their worker is closed. */
internal suspend fun awaitCancelledHandlers(handle: Any) {
    val handlers = workers[handle] ?: return
    withTimeoutOrNull(cleanUpTime) { handlers.join() }
}

/** Starts a coroutine for each task or event, cancels it when the core says so, and reports how it has ended. */
private class HandlerLoop<G>(
    context: CoroutineContext,
    private val turn: (List<CallEnd>) -> Turn<G>?,
    private val wait: suspend () -> Unit,
    private val name: (G) -> String,
    private val handler: suspend (G) -> ByteArray?,
) {
    private val parent: CompletableJob = SupervisorJob()
    private val handlers: CoroutineScope = CoroutineScope(handlerThreads + context + parent)
    private val running: MutableMap<Long, Pair<G, Job>> = HashMap()
    private val ended: ConcurrentLinkedQueue<CallEnd> = ConcurrentLinkedQueue()
    private val news: Channel<Unit> = Channel(Channel.CONFLATED)

    /** Returns a job that ends with the loop and its last handler. */
    fun start(): Job {
        CoroutineScope(handlerThreads).launch { loop() }.invokeOnCompletion { parent.complete() }
        return parent
    }

    private suspend fun CoroutineScope.loop() {
        val idle = Channel<Unit>(Channel.CONFLATED)
        launch { for (request in idle) news.send(wait()) }
        while (true) {
            val ends = generateSequence(ended::poll).onEach { running.remove(it.call) }.toList()
            val next = turn(ends) ?: break
            next.begun.forEachIndexed { index, given -> begin(next.first + index, given) }
            for (notice in next.stops) notice.reason?.let { stop(notice.call, it) }
            if (next.begun.isEmpty()) {
                idle.send(Unit)
                news.receive()
            }
        }
        coroutineContext.cancelChildren()
    }

    private fun CoroutineScope.stop(call: Long, reason: String) {
        val (given, coroutine) = running[call] ?: return
        coroutine.cancel(reason)
        launch {
            withTimeoutOrNull(cleanUpTime) { coroutine.join() } ?: Log.write(Level.WARNING, null) {
                "the handler of ${name(given)} is cancelled but still runs, and counts for the concurrency: " +
                    "put blocking code into runInterruptible"
            }
        }
    }

    private fun begin(call: Long, given: G) {
        var end: CallEnd? = null
        val coroutine = handlers.launch {
            end = try {
                CallEnd(call, handler(given), null)
            } catch (error: Throwable) {
                if (isActive) Log.write(Level.ERROR, error) { "the handler of ${name(given)} failed" }
                CallEnd(call, null, describe(error))
            }
        }
        running[call] = given to coroutine
        coroutine.invokeOnCompletion { cause ->
            // A job holds its payload outside the heap, where it brings no garbage collection. A cancelled job stays
            // valid for threads that have yet to read its stopReason.
            if (cause == null) (given as? Handle)?.free()
            ended.add(end ?: CallEnd(call, null, "it did not begin: ${cause?.let(::describe)}"))
            news.trySend(Unit)
        }
    }
}

/** A failure as the core stores it: valid Unicode, of a bounded length. */
internal fun describe(error: Throwable): String = runCatching { error.stackTraceToString() }
    .getOrDefault(error.javaClass.name)
    .take(MAX_FAILURE)
    .encodeToByteArray()
    .decodeToString()

internal fun runTasks(worker: Handle, context: CoroutineContext, handlers: Handlers<*, *>) {
    val parent = HandlerLoop<Handle>(
        context,
        turn = { ends -> worker.turn("worker.turn", ends) { jobs -> jobs.asListOf { it.asHandle() } } },
        wait = { worker.call("worker.wait") },
        name = { "${it.now("job.kind")} ${it.now("job.id")}" },
        handler = handlers::run,
    ).start()
    workers[worker] = parent
    parent.invokeOnCompletion { workers.remove(worker) }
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

package ponos

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.Job
import kotlinx.coroutines.SupervisorJob
import kotlinx.coroutines.cancel
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.isActive
import kotlinx.coroutines.launch
import ponos.ffi.CallEnd
import ponos.ffi.Item
import ponos.ffi.JobHandle
import ponos.ffi.ServingHandle
import ponos.ffi.Stop
import ponos.ffi.WorkerHandle
import java.lang.System.Logger.Level
import java.util.concurrent.ConcurrentLinkedQueue
import kotlin.coroutines.CoroutineContext

/** The core keeps no more of a failure than this many characters. */
private const val MAX_FAILURE = 16_384

/** The core limits how many handlers run. Each may block a thread, so the 64 of `Dispatchers.IO` are too few. */
private val handlerThreads: CoroutineContext = Dispatchers.IO.limitedParallelism(100_000, "ponos")

/** The calls that begin, numbered from [first], and the notices to running ones. */
private class Turn<G>(val first: Long, val begun: List<G>, val stops: List<Stop>)

/** Starts a coroutine for each task or event, cancels it when the core says so, and reports how it has ended. */
private class HandlerLoop<G>(
    context: CoroutineContext,
    private val turn: (List<CallEnd>) -> Turn<G>?,
    private val wait: suspend () -> Unit,
    private val name: (G) -> String,
    private val handler: suspend (G) -> ByteArray?,
) {
    private val handlers: CoroutineScope = CoroutineScope(handlerThreads + context + SupervisorJob())
    private val running: MutableMap<Long, Job> = HashMap()
    private val ended: ConcurrentLinkedQueue<CallEnd> = ConcurrentLinkedQueue()
    private val news: Channel<Unit> = Channel(Channel.CONFLATED)

    fun start(): Job = CoroutineScope(handlerThreads).launch {
        val idle = Channel<Unit>(Channel.CONFLATED)
        val waiter = launch { for (request in idle) news.send(wait()) }
        while (true) {
            val ends = generateSequence(ended::poll).onEach { running.remove(it.call) }.toList()
            val next = turn(ends) ?: break
            next.begun.forEachIndexed { index, given -> begin(next.first + index, given) }
            for (stop in next.stops) stop.reason?.let { running[stop.call]?.cancel(it.text) }
            if (next.begun.isEmpty()) {
                idle.send(Unit)
                news.receive()
            }
        }
        waiter.cancel()
    }

    private fun begin(call: Long, given: G) {
        var end = CallEnd(call, null, "it was cancelled before it began")
        val coroutine = handlers.launch {
            end = try {
                CallEnd(call, handler(given), null)
            } catch (error: Throwable) {
                if (isActive) Log.write(Level.ERROR, error) { "the handler of ${name(given)} failed" }
                CallEnd(call, null, describe(error))
            }
        }
        running[call] = coroutine
        coroutine.invokeOnCompletion {
            ended.add(end)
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

internal fun runTasks(worker: WorkerHandle, context: CoroutineContext, handlers: Handlers<*, *>) {
    HandlerLoop<JobHandle>(
        context,
        turn = { ends ->
            worker.turn(ponos.ffi.WorkerTurnArguments(BATCH.toLong(), ends))?.run { Turn(first, jobs, stops) }
        },
        wait = { worker.wait() },
        name = { "${it.kind()} ${it.id()}" },
        handler = handlers::run,
    ).start()
}

internal fun <T : Any> serveEvents(
    serving: ServingHandle,
    context: CoroutineContext,
    codec: Codec<T>,
    handler: suspend (Delivery<T>) -> Unit,
) {
    val sink = serving.asSink()
    HandlerLoop<Delivery<T>>(
        context,
        turn = { ends ->
            serving.turn(ponos.ffi.ServingTurnArguments(BATCH.toLong(), ends))
                ?.run { Turn(first, events.map { Delivery(it as Item.Delivered, codec, sink) }, stops) }
        },
        wait = { serving.wait() },
        name = { "event ${it.id}" },
        handler = {
            handler(it)
            null
        },
    ).start()
}

// OpenTelemetry spans for tasks and events. A program that uses them adds `opentelemetry-extension-kotlin`, which brings the API.
// The context travels in headers, written by the global propagator, so a trace continues in any language.

package ponos.otel

import io.opentelemetry.api.common.Attributes
import ponos.Delivery
import ponos.Headers
import ponos.Message
import ponos.PonosJob
import ponos.Pool
import ponos.Stream
import ponos.StreamEvent
import ponos.now

private const val ID = "messaging.message.id"
private const val KIND = "messaging.ponos.kind"

/** Runs a call that adds [count] tasks in a span. It gets [headers] with a trace context: their own, or the span's. */
public suspend fun <R> enqueue(
    pool: Pool<*>,
    kind: String,
    count: Int = 1,
    headers: Map<String, String> = emptyMap(),
    add: suspend (Headers) -> R,
): R {
    val attributes = Attributes.builder().put(KIND, kind)
    return sending(pool.name, count, listOf(headers), attributes) { add(it.single()) }
}

/** Runs [publish] in a span. It gets [headers] with a trace context: their own, or else that of the span. */
public suspend fun <R> send(
    stream: Stream<*>,
    headers: Map<String, String> = emptyMap(),
    publish: suspend (Headers) -> R,
): R = sending(stream.name, 1, listOf(headers), Attributes.builder()) { publish(it.single()) }

/** Runs [publish] in a span. It gets [messages], each with a trace context: its own, or else that of the span. */
public suspend fun <T : Any, R> sendBatch(
    stream: Stream<T>,
    messages: List<Message<T>>,
    publish: suspend (List<Message<T>>) -> R,
): R = sending(stream.name, messages.size, messages.map { it.headers }, Attributes.builder()) { traced ->
    publish(messages.zip(traced) { message, headers -> message.withHeaders(headers) })
}

/** Runs the work on a task in a span, in the trace in which it was enqueued. */
public suspend fun <R> process(pool: Pool<*>, job: PonosJob<*>, work: suspend () -> R): R {
    val attributes = Attributes.builder()
        .put(ID, job.id)
        .put(KIND, job.kind)
        .put("messaging.ponos.attempt", job.attempt.toLong())
    return processing(pool.name, job.headers, attributes) {
        // The result is encoded only after this has returned, so its size is not known here.
        work().also { (job.handle.now("job.failure_of_return", 0L) as? String)?.let(::failCurrentSpan) }
    }
}

/** Runs the work on an event in a span, in the trace of its publisher. */
public suspend fun <R> process(stream: Stream<*>, event: StreamEvent<*>, work: suspend () -> R): R {
    val attributes = Attributes.builder().put(ID, event.id)
    if (event is Delivery<*>) attributes.put("messaging.consumer.group.name", event.handle.name)
    return processing(stream.name, event.headers, attributes, work)
}

private fun <T : Any> Message<T>.withHeaders(headers: Headers): Message<T> =
    Message(topic, payload, key, headers, dedupId, delay)

// A messaging span: its kind, links, attributes and outcome.

package ponos.otel

import io.opentelemetry.api.GlobalOpenTelemetry
import io.opentelemetry.api.common.AttributesBuilder
import io.opentelemetry.api.trace.Span
import io.opentelemetry.api.trace.SpanContext
import io.opentelemetry.api.trace.SpanKind
import io.opentelemetry.api.trace.StatusCode
import io.opentelemetry.context.Context
import io.opentelemetry.extension.kotlin.asContextElement
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.withContext
import ponos.CurrentJob
import ponos.Headers
import ponos.PonosException
import ponos.StepObserver
import ponos.suspension

private val wordStart = Regex("(?<=.)(?=[A-Z])")

/** The span of [count] messages. It links to the headers that have a context, and writes its own into the others. */
internal suspend fun <R> sending(
    destination: String,
    count: Int,
    given: List<Map<String, String>>,
    attributes: AttributesBuilder,
    work: suspend (List<Headers>) -> R,
): R {
    val all = given.map(::headersOf)
    val found = all.map { extract(it).validSpan() }
    // Only a span whose context travels with a message is a producer.
    val kind = if (null in found) SpanKind.PRODUCER else SpanKind.CLIENT
    if (count != 1) attributes.put("messaging.batch.message_count", count.toLong())
    return inSpan("send", kind, destination, Context.current(), found.filterNotNull(), attributes) {
        work(all.zip(found) { headers, link -> if (link == null) inject(headers) else headers })
    }
}

/** A child of the context that a message was created in. A link keeps the current span, which is not its parent. */
internal suspend fun <R> processing(
    destination: String,
    headers: Headers,
    attributes: AttributesBuilder,
    work: suspend () -> R,
): R {
    val creation = extract(headers)
    val links = listOfNotNull(creation.validSpan(), Context.current().validSpan())
    return inSpan("process", SpanKind.CONSUMER, destination, creation, links, attributes, work)
}

private suspend fun <R> inSpan(
    operation: String,
    kind: SpanKind,
    destination: String,
    parent: Context,
    links: List<SpanContext>,
    attributes: AttributesBuilder,
    work: suspend () -> R,
): R {
    val builder = GlobalOpenTelemetry.getTracer("ponos").spanBuilder("$operation $destination")
        .setSpanKind(kind)
        .setParent(parent)
        .setAttribute("messaging.system", "ponos")
        .setAttribute("messaging.operation.name", operation)
        .setAttribute("messaging.operation.type", operation)
        .setAttribute("messaging.destination.name", destination)
        .setAllAttributes(attributes.build())
    for (link in links) builder.addLink(link)
    return recording(builder.startSpan(), parent, work)
}

internal object StepSpans : StepObserver() {
    override suspend fun <R> observe(name: String, run: suspend () -> R): R {
        val builder = GlobalOpenTelemetry.getTracer("ponos").spanBuilder("step $name")
        val span = builder.setAttribute("messaging.ponos.step", name).startSpan()
        // A change of the context drops the result of a cancelled coroutine, but finished work has to be stored.
        var finished: Result<R>? = null
        val outcome = runCatching {
            recording(span, Context.current()) { run().also { finished = Result.success(it) } }
        }
        return (finished ?: outcome).getOrThrow()
    }
}

private suspend fun <R> recording(span: Span, parent: Context, work: suspend () -> R): R {
    try {
        return withContext(parent.with(span).asContextElement() + StepSpans) { work() }
    } catch (error: Throwable) {
        // A task that waits has not failed.
        if (!isSuspended()) span.fail(error)
        throw error
    } finally {
        span.end()
    }
}

private suspend fun isSuspended(): Boolean = currentCoroutineContext()[CurrentJob]?.handle?.suspension() != null

private fun Span.fail(error: Throwable) {
    recordException(error)
    setAttribute("error.type", errorType(error))
    setStatus(StatusCode.ERROR, error.message.orEmpty())
}

/** The pool counts the attempt as failed, although its handler has returned. */
internal fun failCurrentSpan(reason: String) {
    Span.current().setAttribute("error.type", "task_failed").setStatus(StatusCode.ERROR, reason)
}

/** The classes of Ponos are named after the kinds, which other languages write as `not_found`. */
private fun errorType(error: Throwable): String = when (error) {
    is PonosException -> error.javaClass.simpleName.replace(wordStart, "_").lowercase()
    else -> error.javaClass.name
}

private fun Context.validSpan(): SpanContext? = Span.fromContext(this).spanContext.takeIf { it.isValid }

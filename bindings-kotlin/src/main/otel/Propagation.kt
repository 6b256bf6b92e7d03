// A trace context in the headers of a task or an event.

package ponos.otel

import io.opentelemetry.api.GlobalOpenTelemetry
import io.opentelemetry.context.Context
import io.opentelemetry.context.propagation.TextMapGetter
import ponos.Codec
import ponos.Header
import ponos.Headers
import ponos.write

private object HeaderGetter : TextMapGetter<Headers> {
    override fun keys(carrier: Headers): Iterable<String> = carrier.keys

    override fun get(carrier: Headers?, key: String): String? = carrier?.get(key)
}

/** [Headers] stay as they are, because their values need not be text. */
internal fun headersOf(given: Map<String, String>): Headers =
    given as? Headers ?: Headers(given.map { Header(it.key, Codec.text.write(it.value)) })

/** From the root: work without a trace does not join that in which the worker was started. */
internal fun extract(headers: Headers): Context =
    GlobalOpenTelemetry.getPropagators().textMapPropagator.extract(Context.root(), headers, HeaderGetter)

/** Adds the current context. The caller's baggage needs no span, so it stays. */
internal fun inject(headers: Headers): Headers {
    val added = LinkedHashMap<String, String>()
    val propagator = GlobalOpenTelemetry.getPropagators().textMapPropagator
    propagator.inject(Context.current(), added) { _, name, value -> added[name] = value }
    if ("baggage" in headers) added.remove("baggage")
    val kept = headers.raw.filter { it.name !in added }
    return Headers(kept + headersOf(added).raw)
}

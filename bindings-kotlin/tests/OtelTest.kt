package tests

import io.opentelemetry.api.trace.SpanKind
import io.opentelemetry.api.trace.StatusCode
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension
import io.opentelemetry.sdk.trace.data.SpanData
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.RegisterExtension
import ponos.*
import ponos.otel.enqueue
import ponos.otel.process
import ponos.otel.send
import ponos.otel.sendBatch
import kotlin.test.*
import kotlin.time.Duration.Companion.hours

private const val GIVEN_SPAN = "b7ad6b7169203331"
private val given = mapOf("traceparent" to "00-0af7651916cd43dd8448eb211c80319c-$GIVEN_SPAN-01")

private val SpanData.linked: List<String> get() = links.map { it.spanContext.spanId }

private operator fun SpanData.get(name: String): Any? = attributes.asMap().mapKeys { it.key.key }[name]

class OtelTest {
    private suspend fun spans(name: String, count: Int = 1): List<SpanData> {
        until { sdk.spans.count { it.name == name } >= count }
        return sdk.spans.filter { it.name == name }
    }

    private suspend fun Client.working(handler: suspend (PonosJob<String>) -> String?): Pool<String> {
        val pool = pool("mails", Codec.text)
        pool.work { on("send") { job -> process(pool, job) { handler(job) } } }
        return pool
    }

    @Test
    @Tag("pool")
    fun `a failed handler is the child of its enqueue and has an error type`() = story { client ->
        val pool = client.working { error("no answer") }
        val task = enqueue(pool, "send") { pool.enqueue("send", "", retries = 0, headers = it) }
        val sent = spans("send mails").single()
        val processed = spans("process mails").single()
        assertEquals(listOf(SpanKind.PRODUCER, SpanKind.CONSUMER), listOf(sent.kind, processed.kind))
        assertEquals(sent.spanId, processed.parentSpanId)
        assertEquals(listOf(sent.spanId), processed.linked)
        assertEquals(StatusCode.ERROR, processed.status.statusCode)
        val expected = mapOf(
            "messaging.system" to "ponos",
            "messaging.operation.name" to "process",
            "messaging.operation.type" to "process",
            "messaging.destination.name" to "mails",
            "messaging.message.id" to task.id,
            "messaging.ponos.kind" to "send",
            "messaging.ponos.attempt" to 1L,
            "error.type" to "java.lang.IllegalStateException",
        )
        assertEquals<Map<String, Any>>(expected, processed.attributes.asMap().mapKeys { it.key.key })
    }

    @Test
    @Tag("pool")
    fun `a step has a span, and a task that is given up has failed`() = story { client ->
        val pool = client.working { job ->
            job.once("reserve") { 1 }
            job.giveUp("no stock")
            null
        }
        pool.enqueue("send", "")
        val processed = spans("process mails").single()
        assertEquals(processed.spanId, spans("step reserve").single().parentSpanId)
        assertEquals(listOf("task_failed", "no stock"), listOf(processed["error.type"], processed.status.description))
    }

    @Test
    @Tag("pool")
    fun `tasks keep the context that their caller gave`() = story { client ->
        val pool = client.working { null }
        enqueue(pool, "send", count = 2, headers = given) { pool.enqueueMany("send", listOf("", ""), headers = it) }
        val sent = spans("send mails").single()
        assertEquals(SpanKind.CLIENT, sent.kind)
        assertEquals(listOf(GIVEN_SPAN), sent.linked)
        assertEquals(2L, sent["messaging.batch.message_count"])
        assertEquals(listOf(GIVEN_SPAN, GIVEN_SPAN), spans("process mails", 2).map { it.parentSpanId })
    }

    @Test
    @Tag("pool")
    fun `a suspended task is no error`() = story { client ->
        val pool = client.working { job ->
            job.sleep("nap", 1.hours)
            null
        }
        pool.enqueue("send", "")
        val processed = spans("process mails").single()
        assertEquals(StatusCode.UNSET, processed.status.statusCode)
        assertNull(processed["error.type"])
    }

    @Test
    @Tag("stream")
    fun `each event of a batch keeps a valid context or gets that of the span`() = story { client ->
        val stream = client.stream("orders", Codec.text)
        stream.serve("billing", concurrency = 1) { event -> process(stream, event) {} }
        val messages = listOf(given, mapOf("traceparent" to "broken")).map { Message("placed", "", headers = it) }
        sendBatch(stream, messages) { stream.publishBatch(it) }
        val sent = spans("send orders").single()
        assertEquals(SpanKind.PRODUCER, sent.kind)
        assertEquals(listOf(GIVEN_SPAN), sent.linked)
        assertEquals(2L, sent["messaging.batch.message_count"])
        val processed = spans("process orders", 2)
        assertEquals(setOf(GIVEN_SPAN, sent.spanId), processed.map { it.parentSpanId }.toSet())
        assertEquals(listOf("billing", "billing"), processed.map { it["messaging.consumer.group.name"] })
    }

    @Test
    @Tag("stream")
    fun `an event of a sink keeps its context and has the name of its group`() = story { client ->
        val stream = client.stream("orders", Codec.text)
        val sink = stream.sink("billing")
        send(stream, given) { stream.publish("placed", "", headers = it) }
        process(stream, assertIs<Delivery<String>>(sink.next())) {}
        val processed = spans("process orders").single()
        assertEquals(GIVEN_SPAN, processed.parentSpanId)
        assertEquals("billing", processed["messaging.consumer.group.name"])
    }

    @Test
    @Tag("stream")
    fun `a refused publish has the kind of its error`() = story { client ->
        val stream = client.stream("orders", Codec.text)
        assertFailsWith<PonosException.Invalid> { send(stream) { stream.publish("no topic", "", headers = it) } }
        val sent = spans("send orders").single()
        assertEquals("invalid", sent["error.type"])
        assertNull(sent["messaging.batch.message_count"])
    }

    companion object {
        @JvmField
        @RegisterExtension
        val sdk: OpenTelemetryExtension = OpenTelemetryExtension.create()
    }
}

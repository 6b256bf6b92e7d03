// The producer of story.py on JDBC: ProducerKt jdbc|guide. The test adds the guide's Order.kt.

import io.opentelemetry.api.trace.Span
import io.opentelemetry.api.trace.SpanContext
import io.opentelemetry.api.trace.TraceFlags
import io.opentelemetry.api.trace.TraceState
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator
import io.opentelemetry.context.propagation.ContextPropagators
import io.opentelemetry.extension.kotlin.asContextElement
import io.opentelemetry.sdk.OpenTelemetrySdk
import kotlinx.coroutines.withContext
import kotlinx.serialization.Serializable
import ponos.Codec
import ponos.Ponos
import ponos.PonosException
import ponos.Pool
import ponos.Stream
import ponos.Task
import ponos.TaskKind
import ponos.otel.enqueue
import ponos.otel.send
import ponos.signalStatement
import ponos.submit
import java.sql.Connection
import java.sql.DriverManager
import java.sql.SQLException
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith

@Serializable
data class Named(val item: String)

@Serializable
data class Dated(val item: String, val day: String)

@Serializable
data class Invoiced(val item: String, val day: String, val rows: Int, val trace: String)

private const val DAY = "2030-01-02"
private val datedInvoice = TaskKind.json<Dated, Invoiced>("invoice")

private class Producer(val connection: Connection, val shop: Pool<String>, val orders: Stream<Named>) {
    fun execute(sql: String, item: String) = connection.prepareStatement(sql).use {
        it.setString(1, item)
        it.execute()
    }

    suspend fun place(item: String): Task<Invoiced> {
        execute("INSERT INTO orders (item) VALUES (?)", item)
        execute("SELECT ponos.enqueue('shop', 'receipt', jsonb_build_object('item', ?))", item)
        send(orders) { connection.submit(orders.publishStatement("placed", Named(item), headers = it)) }
        connection.submit(shop.task("t.cart").signalStatement(item, Named(item)))
        return enqueue(shop, datedInvoice.name) {
            shop.enqueueIn(connection, datedInvoice, Dated(item, DAY), priority = 7, headers = it)
        }
    }

    suspend fun run() {
        connection.autoCommit = false
        val wrong = Dated("wrong", DAY)
        assertFailsWith<PonosException.Invalid> { shop.enqueueIn(connection, datedInvoice, wrong, priority = 300) }
        connection.isReadOnly = true
        assertFailsWith<SQLException> { shop.enqueueIn(connection, datedInvoice, wrong) }
        connection.rollback()
        connection.isReadOnly = false

        val task = place("committed")
        connection.commit()
        assertEquals(DAY, task.result()?.day)

        place("rolled back")
        connection.rollback()

        place("before")
        val undone = connection.setSavepoint()
        place("undone")
        connection.rollback(undone)
        val released = connection.setSavepoint()
        place("released")
        connection.releaseSavepoint(released)
        connection.commit()

        place("slow")
        println("paused")
        readlnOrNull()
        connection.commit()
    }
}

private fun parentSpan(): Span {
    val propagators = ContextPropagators.create(W3CTraceContextPropagator.getInstance())
    OpenTelemetrySdk.builder().setPropagators(propagators).buildAndRegisterGlobal()
    val (_, trace, span) = System.getenv("TRACEPARENT").split("-")
    return Span.wrap(SpanContext.createFromRemoteParent(trace, span, TraceFlags.getSampled(), TraceState.getDefault()))
}

suspend fun main(arguments: Array<String>) {
    val url = "jdbc:" + System.getenv("DATABASE_URL").replace("ponos@", "") + "?user=ponos"
    Ponos.open(url).use { client ->
        val shop = client.pool("shop", Codec.json<String>())
        val orders = client.stream("orders", Codec.json<Named>())
        DriverManager.getConnection(url).use { connection ->
            when (arguments.single()) {
                "guide" -> placeOrder(connection, shop)
                else -> withContext(parentSpan().asContextElement()) { Producer(connection, shop, orders).run() }
            }
        }
    }
}

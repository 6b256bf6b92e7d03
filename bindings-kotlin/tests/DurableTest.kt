package tests

import kotlinx.coroutines.CancellationException
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.delay
import kotlinx.coroutines.launch
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeout
import kotlinx.coroutines.withTimeoutOrNull
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.JsonElement
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import java.sql.SQLException
import java.util.concurrent.CopyOnWriteArrayList
import java.util.concurrent.atomic.AtomicInteger
import java.util.logging.Logger
import kotlin.test.*
import kotlin.time.Duration.Companion.hours
import kotlin.time.Duration.Companion.milliseconds
import kotlin.time.Instant
import kotlin.uuid.Uuid

@Serializable
data class Squared(val number: Long)

private class CardException(val code: Int, val state: TaskState, val apiKey: String?, cause: Throwable? = null) :
    IllegalStateException("declined: $code", cause)

private class LockedException(val until: Instant, val by: Uuid) : Exception("locked")

private val parent = TaskKind.json<Int, String>("parent")
private val square = TaskKind.json<Int, Squared>("square")

/** Starts a task of this handler, on a worker with room for one task. */
private suspend fun Client.durably(handler: suspend Pool<JsonElement>.(PonosJob<Int>) -> String): Task<String> {
    val pool = pool("p", Codec.exactJson<JsonElement>())
    pool.work(concurrency = 1) {
        on(parent) { pool.handler(it) }
        on(square) { Squared(it.payload.toLong() * it.payload) }
    }
    return pool.enqueue(parent, 0, retries = 2, retryAfter = 1.milliseconds)
}

@Tag("pool")
class DurableTest {
    private val calls = AtomicInteger()

    @Test
    fun `each run gets the same value of any type, or none`() = story { client ->
        val seen = CopyOnWriteArrayList<List<Any?>>()
        val task = client.durably { job ->
            job.once<Unit>("unit") { calls.incrementAndGet() }
            job.remember("old", 5)
            seen += listOf(
                job.once("typed") { Squared(job.attempt.toLong()) },
                job.once<String?>("null") { null },
                job.once("text", Codec.text) { "" },
                job.once<Int>("old") { fail("it runs again") },
                // Exact JSON refuses a subclass, but not after the work is done.
                job.once<Account>("sliced") { Admin(1) }.name,
            )
            check(job.attempt > 1)
            "done"
        }
        task.result()
        assertEquals(List(2) { listOf(Squared(1), null, "", 5, "root") }, seen.toList())
        assertEquals(1, calls.get())
    }

    @Test
    fun `the copy of an error has the times and ids of Kotlin`() = story { client ->
        val original = LockedException(Instant.fromEpochSeconds(7, 8), Uuid.fromLongs(1, 2))
        val task = client.durably { job ->
            val error = assertFailsWith<LockedException> { job.once<Unit>("lock") { throw original } }
            job.once<Unit>("go on") {}
            check(job.attempt > 1)
            "${error === original} ${error.until} ${error.by}"
        }
        assertEquals("false ${original.until} ${original.by}", task.result())
    }

    @Test
    fun `a function whose result cannot be encoded does not run again`() = story { client ->
        val task = client.durably { job -> "${job.once("measure") { calls.incrementAndGet() * Double.NaN }}" }
        assertContains(assertFailsWith<PonosException.Conflict> { task.result() }.message, "cannot be stored")
        task.resume()
        assertFailsWith<PonosException.Conflict> { task.result() }
        assertEquals(1, calls.get())
    }

    @Test
    fun `a function that times out is retried, and its last error is stored`() = story { client ->
        val task = client.durably { job ->
            try {
                job.once<String>("ship", retries = 2) {
                    calls.incrementAndGet()
                    withTimeout(1) { awaitCancellation() }
                }
            } catch (error: PonosException.Conflict) {
                error.message
            }
        }
        assertContains(task.result().orEmpty(), "failed 3 times")
        assertEquals(3, calls.get())
    }

    @Test
    fun `a suspension cancels the whole handler, which cannot compensate and logs nothing`() = story { client ->
        val failures = Records("the handler of parent")
        Logger.getLogger("").addHandler(failures)
        try {
            val caught = CompletableDeferred<Throwable>()
            val task = client.durably { job ->
                try {
                    var approval: Squared? = null
                    coroutineScope { launch { approval = job.wait<Squared>("approval", 1.hours) } }
                    "approved ${approval?.number}"
                } catch (error: Throwable) {
                    runCatching { withContext(NonCancellable) { job.once("refund") { calls.incrementAndGet() } } }
                    caught.complete(error)
                    throw IllegalStateException(error)
                }
            }
            val error = assertIs<CancellationException>(caught.await())
            assertIs<PonosException.Suspended>(generateSequence<Throwable>(error) { it.cause }.last())
            task.signal("approval", Squared(3))
            assertEquals("approved 3", task.result())
            assertEquals(0, calls.get())
            assertEquals(0, failures.count.get())
        } finally {
            Logger.getLogger("").removeHandler(failures)
        }
    }

    @Test
    fun `a caught error is replayed with its class and its fields, and without credentials`() = story { client ->
        val task = client.durably { job ->
            val error = assertFailsWith<CardException> {
                job.once<Unit>("card") {
                    throw CardException(calls.incrementAndGet(), TaskState.DONE, "hunter2", SQLException("", "23505"))
                }
            }
            job.once("wallet") { 1 }
            check(job.attempt > 1)
            "${error.message} ${error.code} ${error.state} ${error.apiKey} ${(error.cause as SQLException).sqlState}"
        }
        assertEquals("declined: 1 1 DONE null 23505", task.result())
    }

    @Test
    fun `only the function whose error fails the handler runs again`() = story { client ->
        val task = client.durably { job ->
            val card = runCatching { job.once("card") { check(job.attempt > 1) } }
            runCatching { job.once("wallet") { check(job.attempt > 1) } }.onFailure {
                job.once("apologise") { 1 }
                throw RuntimeException(it)
            }
            "${card.isFailure} ${job.attempt}"
        }
        assertEquals("true 2", task.result())
    }

    @Test
    fun `functions and typed children time out`() = story { client ->
        val short = 5.milliseconds
        val task = client.durably { job ->
            assertFailsWith<PonosException.Timeout> { job.once<Int>("slow", timeout = short) { awaitCancellation() } }
            assertFailsWith<PonosException.Timeout> {
                job.once<Int>("late before it suspends", timeout = short) {
                    Thread.sleep(100)
                    awaitCancellation()
                }
            }
            assertFailsWith<PonosException.Timeout> { job.call("late", square, 2, delay = 1.hours, timeout = short) }
            assertFailsWith<ArithmeticException> { job.once<Int>("wrong", 1.hours) { throw ArithmeticException() } }
            job.once("quick", Codec.text, 1.hours) { "attempt ${job.attempt}" }
        }
        assertEquals("attempt 1", task.result())
    }

    @Test
    fun `a handler is not suspended beside a timer or another branch`() = story { client ->
        val task = client.durably { job ->
            calls.incrementAndGet()
            withTimeoutOrNull(200) { job.sleep("timed", 1.hours) }
            coroutineScope {
                val sleep = launch { job.sleep("beside a sibling", 1.hours) }
                launch {
                    delay(200)
                    sleep.cancel()
                }
            }
            coroutineScope {
                val sleep = launch { job.sleep("beside its parent", 1.hours) }
                delay(200)
                sleep.cancel()
            }
            "runs: $calls"
        }
        assertEquals("runs: 1", task.result())
    }

    @Test
    fun `a handler whose branches all sleep is suspended at once`() = story { client ->
        val task = client.durably { job ->
            calls.incrementAndGet()
            coroutineScope { repeat(2) { launch { job.sleep("nap $it", 3_000.milliseconds) } } }
            "was replayed: ${calls.get() > 1}"
        }
        assertEquals("was replayed: true", task.result())
    }

    @Test
    fun `typed kinds call each other in parallel`() = story { client ->
        val task = client.durably { job ->
            job.start("first", square, 4)
            val squares = coroutineScope { (1..3).map { async { job.call("square-$it", square, it) } }.awaitAll() }
            "${squares.sumOf { it.number }} ${job.join<Squared>("first")?.number}"
        }
        assertEquals("14 16", task.result())
    }

    @Test
    fun `a handler that waits for a result lends its room`() = story { client ->
        val task = client.durably { "${enqueue(square, 3).result()?.number}" }
        assertEquals("9", task.result())
    }
}

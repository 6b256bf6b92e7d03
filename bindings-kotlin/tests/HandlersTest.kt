package tests

import kotlinx.coroutines.*
import kotlinx.coroutines.flow.*
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.JsonElement
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import java.util.concurrent.ConcurrentLinkedQueue
import java.util.concurrent.CountDownLatch
import java.util.concurrent.atomic.AtomicInteger
import java.util.logging.LogRecord
import java.util.logging.Logger
import kotlin.test.*
import kotlin.time.Duration.Companion.milliseconds
import kotlin.time.Duration.Companion.seconds

@Serializable
data class Mail(val to: String, val copies: Int = 1)

@Tag("pool")
class HandlersTest {
    @Test
    fun `kinds have types of their own`() = story { client ->
        val pool = client.pool("p", Codec.json<JsonElement>())
        val count = TaskKind.json<Mail, Int>("count")
        val send = TaskKind.json<Mail, Unit>("send")
        pool.work {
            on(count) { it.payload.copies * 2 }
            on(send) { }
        }.use {
            assertEquals(6, pool.enqueue(count, Mail("a", 3)).result())
            assertNull(pool.enqueue(send, Mail("a")).result())
        }
        assertFailsWith<PonosException.Invalid> { client.pool("t", Codec.text).enqueue(send, Mail("a")) }
        assertFailsWith<PonosException.Invalid> { pool.work { repeat(2) { on(send) { } } } }
    }

    @Test
    fun `whatever a handler throws fails its task alone`() = story { client ->
        val pool = client.pool("p", Codec.text)
        val failures = listOf(IllegalStateException("half \ud800"), StackOverflowError(), CancellationException("own"))
        pool.work { on("k") { throw failures[it.payload.toInt()] } }.use {
            failures.forEachIndexed { index, failure ->
                val task = pool.enqueue("k", "$index", retries = 0)
                assertFailsWith<PonosException> { task.result() }
                assertContains(task.info().error!!, failure.javaClass.name)
            }
        }
    }

    @Test
    fun `failures and the warnings of the core reach the logger`() = story { client ->
        val records = ConcurrentLinkedQueue<LogRecord>()
        val logger = Logger.getLogger("ponos").apply { setFilter(records::add) }
        val pool = client.pool("logged", Codec.text)
        pool.work { on("k") { error("broken {0}") } }.use {
            val id = pool.enqueue("k", "x", retries = 0).id
            until { records.any { id in it.message && "dead letter" in it.message } }
            assertEquals(listOf("broken {0}"), records.filter { id in it.message }.mapNotNull { it.thrown?.message })
        }
        logger.filter = null
    }

    @Test
    fun `a result that cannot be encoded does not run the task again`() = story { client ->
        val pool = client.pool("p", Codec.json<Double>())
        pool.work { on("k") { Double.NaN } }.use {
            val task = pool.enqueue("k", 1.0, retries = 3, retryAfter = 1.milliseconds)
            assertContains(assertFailsWith<PonosException> { task.result() }.message, "cannot be encoded")
            assertEquals(1, task.info().starts)
        }
    }

    @Test
    fun `a time limit cancels the coroutine, which has the given context`() = story { client ->
        val pool = client.pool("p", Codec.text)
        val stopped = CompletableDeferred<Pair<CancelLevel?, String?>>()
        pool.work(context = CoroutineName("mails")) {
            on("k") { job ->
                try {
                    awaitCancellation()
                } finally {
                    stopped.complete(job.stopReason to currentCoroutineContext()[CoroutineName]?.name)
                }
            }
        }.use {
            // On a busy machine the limit can pass before the handler begins.
            while (!stopped.isCompleted) {
                val task = pool.enqueue("k", "x", timeLimit = 1.seconds, retries = 0)
                assertFailsWith<PonosException.Conflict> { task.result() }
            }
            assertEquals(CancelLevel.DEADLINE to "mails", stopped.await())
        }
    }

    @Test
    fun `close lets a handler clean up after the grace`() = story { client ->
        val pool = client.pool("p", Codec.text)
        val steps = ConcurrentLinkedQueue<String>()
        pool.work(grace = 1.milliseconds, context = coroutineContext) {
            on("k") {
                try {
                    steps += "began"
                    awaitCancellation()
                } finally {
                    withContext(NonCancellable) { delay(300) }
                    steps += "cleaned"
                }
            }
        }.use {
            pool.enqueue("k", "x")
            until { steps.isNotEmpty() }
        }
        assertEquals(listOf("began", "cleaned"), steps.toList())
    }

    @Test
    fun `the log names a handler that blocks after its cancellation`() = story { client ->
        val records = ConcurrentLinkedQueue<LogRecord>()
        val logger = Logger.getLogger("ponos").apply { setFilter(records::add) }
        val pool = client.pool("p", Codec.text)
        val latch = CountDownLatch(2)
        pool.work { on("k") { latch.apply { countDown() }.await().let { null } } }.use {
            val task = pool.enqueue("k", "x")
            until { latch.count == 1L }
            task.cancel()
            until { records.any { task.id in it.message && "still runs" in it.message } }
            latch.countDown()
        }
        logger.filter = null
    }

    @Test
    fun `a job is freed when its handler returns`() = story { client ->
        val pool = client.pool("p", Codec.text)
        val kept = CompletableDeferred<PonosJob<String>>()
        pool.work { on("k") { kept.complete(it).toString() } }.use { pool.enqueue("k", "x").result() }
        val job = kept.await()
        assertEquals("PonosJob", "$job")
        assertContains(assertFailsWith<PonosException.Closed> { job.payload }.message, "has ended")
    }

    @Test
    fun `each handler may block a thread`() = story { client ->
        val pool = client.pool("p", Codec.text)
        val all = CountDownLatch(100)
        pool.work(concurrency = 100) { on("k") { all.apply { countDown() }.await().let { "met" } } }.use {
            val tasks = List(100) { pool.enqueue("k", "x") }
            assertEquals(setOf("met"), tasks.map { it.result() }.toSet())
        }
    }

    @Test
    fun `once is not repeated by a retry, and progress can be watched`() = story { client ->
        val pool = client.pool("p", Codec.text)
        val charges = AtomicInteger()
        val watched = CompletableDeferred<Unit>()
        pool.work {
            on("k") { job ->
                val receipt = job.once("charge", Codec.json<Int>()) { charges.incrementAndGet() }
                check(job.attempt > 1)
                job.progress("half")
                watched.await()
                "$receipt"
            }
        }.use {
            val task = pool.enqueue("k", "x", retryAfter = 1.milliseconds)
            assertEquals(listOf("half"), task.watchProgress().onEach { watched.complete(Unit) }.toList())
            assertEquals("1", task.result())
        }
    }

    @Test
    fun `a resident gets its messages as a flow`() = story { client ->
        val pool = client.pool("p", Codec.text)
        pool.work { on("room") { job -> job.messages().collect { job.answer("re: $it") }.let { null } } }.use {
            pool.dispatch("room", "lobby", "x")
            assertEquals(listOf("re: a", "re: b"), listOf("a", "b").map { pool.ask("lobby", it, 60.seconds) })
        }
    }
}

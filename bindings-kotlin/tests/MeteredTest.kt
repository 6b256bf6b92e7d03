// Many tasks in one call, output of steps, and what a handler sees of a refused spend or a hold.

package tests

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.isActive
import kotlinx.coroutines.launch
import kotlinx.serialization.json.JsonElement
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import java.util.concurrent.CopyOnWriteArrayList
import java.util.concurrent.atomic.AtomicInteger
import java.util.logging.Handler
import java.util.logging.Level
import java.util.logging.LogRecord
import java.util.logging.Logger
import kotlin.test.*
import kotlin.time.Duration.Companion.hours
import kotlin.time.Duration.Companion.milliseconds

private typealias TextJob = PonosJob<String>

/** A call begins when it is full, so its tasks do not depend on the pace of the machine. */
private fun fullCalls(size: Int) = mapOf("a" to KindOptions(together = size, gather = 1.hours))

private suspend fun Pool<String>.add(vararg payloads: String, retries: Int = 0): List<Task<String>> =
    payloads.map { enqueue("a", it, retries = retries, retryAfter = 1.milliseconds) }

private suspend fun Task<*>.failure(): String = assertFailsWith<PonosException.Conflict> { result() }.message.orEmpty()

/** The warnings about handlers and steps. Clients of other tests may still warn of their connections. */
private class Complaints :
    Handler(),
    AutoCloseable {
    val texts = CopyOnWriteArrayList<String>()

    init {
        Logger.getLogger("").addHandler(this)
    }

    override fun publish(record: LogRecord) {
        val isOfTask = listOf("handler", "step", "task").any { it in record.message }
        if (isOfTask && record.level.intValue() >= Level.WARNING.intValue()) texts += record.message
    }

    override fun flush() = Unit

    override fun close() = Logger.getLogger("").removeHandler(this)
}

/** Stops handlers by a budget that is used up, or by a hold, until [end]. */
private class Obstacle(val pool: Pool<String>, val cause: WaitCause) {
    @Volatile private var isOver = false

    suspend fun begin() {
        pool.limitBudget("tokens", rate = 10, period = 1.hours)
        pool.work { on("drain") { it.spend("tokens", 10) } }
        pool.enqueue("drain", "").result()
    }

    suspend fun meet(job: TextJob) {
        if (cause == WaitCause.BUDGET) job.spend("tokens", 5)
        if (cause == WaitCause.HOLD && !isOver) job.holdKind(1.hours)
    }

    suspend fun end(tasks: List<Task<String>>) {
        for (task in tasks) until { task.info().state != TaskState.RUNNING && task.why().cause == cause }
        isOver = true
        if (cause == WaitCause.HOLD) pool.resume(kind = "a") else pool.limitBudget("tokens", 100, period = 1.hours)
    }
}

/** Plays a story with each obstacle. Nothing may be logged. */
private fun obstructed(block: suspend Obstacle.() -> Unit) = listOf(WaitCause.BUDGET, WaitCause.HOLD).forEach { cause ->
    Complaints().use { complaints ->
        story { client -> Obstacle(client.pool("p", Codec.text), cause).apply { begin() }.block() }
        assertEquals(emptyList(), complaints.texts.toList())
    }
}

@Tag("pool")
class MeteredTest {
    @Test
    fun `each task of a call has its own result or failure, of the types of its kind`() = story { client ->
        val kind = TaskKind.json<Int, Squared>("a")
        val pool = client.pool("p", Codec.exactJson<JsonElement>())
        pool.work(defaults = fullCalls(3)) {
            onMany(kind) { jobs ->
                jobs.map { runCatching { Squared(it.payload.toLong() * it.payload).also { check(it.number > 0) } } }
            }
        }
        val (two, zero, three) = listOf(2, 0, 3).map { pool.enqueue(kind, it, retries = 0) }
        assertEquals(listOf(Squared(4), Squared(9)), listOf(two.result(), three.result()))
        assertContains(zero.failure(), "Check failed")
    }

    @Test
    fun `a wrong number of results fails all tasks of the call`() {
        for (extra in listOf(-1, 1)) {
            story { client ->
                val pool = client.pool("p", Codec.text)
                pool.work(defaults = fullCalls(2)) { onMany("a") { List(it.size + extra) { Result.success("x") } } }
                for (task in pool.add("x", "y")) assertContains(task.failure(), "tasks=1 results=${1 + extra}")
            }
        }
    }

    @Test
    fun `a handler for many that throws loses only the bad task`() = story { client ->
        val pool = client.pool("p", Codec.text)
        pool.work(defaults = fullCalls(3)) {
            onMany("a") { jobs ->
                check(jobs.none { it.payload == "bad" }) { "a bad row" }
                jobs.map { Result.success(it.payload.uppercase()) }
            }
        }
        val (x, bad, y) = pool.add("x", "bad", "y", retries = 1)
        assertEquals(listOf("X", "Y"), listOf(x.result(), y.result()))
        assertEquals(1, x.info().failures)
        assertContains(bad.failure(), "a bad row")
    }

    @Test
    fun `a refusal cancels a handler for many, and all its tasks go back`() = obstructed {
        val wentOn = AtomicInteger()
        pool.work(defaults = fullCalls(2)) {
            onMany("a") { jobs ->
                val met = runCatching { meet(jobs.last()) }
                if (met.isFailure && currentCoroutineContext().isActive) wentOn.incrementAndGet()
                jobs.map { job -> met.map { job.payload } }
            }
        }
        val tasks = pool.add("x", "y")
        end(tasks)
        assertEquals(listOf("x" to 0, "y" to 0), tasks.map { it.result() to it.info().failures })
        assertEquals(0, wentOn.get())
    }

    @Test
    fun `a refusal is no failure, also in a step or under a broad catch`() {
        val places = listOf<suspend (TextJob, suspend () -> Unit) -> Unit>(
            { _, meet -> meet() },
            { _, meet -> runCatching { meet() } },
            { job, meet -> job.once<Unit>("ask") { meet() } },
            { job, meet -> job.once<Unit>("ask", retries = 2) { meet() } },
            { job, meet -> job.once<Unit>("ask") { runCatching { meet() }.onFailure { error("no answer") } } },
            { job, meet -> job.once<Unit>("ask") { runCatching { meet() } } },
        )
        for (place in places) {
            obstructed {
                val passed = AtomicInteger()
                pool.work {
                    on("a") { job ->
                        place(job) { meet(job).also { passed.incrementAndGet() } }
                        "done"
                    }
                }
                val (task) = pool.add("").also { end(it) }
                assertEquals(Triple("done", 0, 1), Triple(task.result(), task.info().failures, passed.get()))
            }
        }
    }

    @Test
    fun `a reader ends with the output of the tries that count`() = story { client ->
        val (begun, seen, retried) = List(3) { CompletableDeferred<Unit>() }
        val pool = client.pool("p", Codec.text)
        pool.work {
            on("a") { job ->
                coroutineScope {
                    launch {
                        job.once<Unit>("steady") {
                            job.output("one")
                            begun.complete(Unit)
                            retried.await()
                            job.output("two")
                        }
                    }
                    begun.await()
                    job.output("outside")
                    job.once<Unit>("shaky", retries = 1) {
                        if (!seen.isCompleted) {
                            job.output("lost")
                            seen.await()
                            error("the line is down")
                        }
                        job.output("kept")
                        retried.complete(Unit)
                    }
                }
                null
            }
        }
        val (task) = pool.add("", retries = 1)
        val shown = mutableListOf<OutputItem>()
        task.watchOutput().collect {
            if (it.isDiscard) shown.subList(it.index, shown.size).clear() else shown += it
            if (it.text == "lost") seen.complete(Unit)
        }
        val expected = listOf("steady" to "one", null to "outside", "shaky" to "kept", "steady" to "two")
        assertEquals(expected, shown.map { it.step to it.text })
        assertEquals(listOf("two"), task.watchOutput(shown[2].cursor).toList().map { it.text })
    }

    @Test
    fun `a reader may leave early, and hears that the task is dead`() = story { client ->
        val left = CompletableDeferred<Unit>()
        val pool = client.pool("p", Codec.text)
        pool.work {
            on("a") { job ->
                job.output("one")
                left.await()
                error("the line is down")
            }
        }
        val (task) = pool.add("")
        val first = task.watchOutput().first()
        left.complete(Unit)
        val error = assertFailsWith<PonosException.Conflict> { task.watchOutput(first.cursor).toList() }
        assertContains(error.message.orEmpty(), "the line is down")
    }
}

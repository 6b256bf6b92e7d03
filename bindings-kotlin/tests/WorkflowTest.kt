package tests

import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.delay
import kotlinx.coroutines.launch
import kotlinx.coroutines.withContext
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.JsonElement
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import java.util.UUID
import java.util.concurrent.ConcurrentLinkedQueue
import kotlin.test.*
import kotlin.time.Duration.Companion.hours
import kotlin.time.Duration.Companion.milliseconds
import kotlin.time.Duration.Companion.minutes

@Serializable
data class RunningTotal(val sum: Long)

private class StatusException(val status: Int) : Exception("status $status")

@Tag("pool")
class WorkflowTest {
    private val replaying = "memory://${UUID.randomUUID()}?replay=always"
    private val kind = TaskKind.json<String, Int>("workflow")

    @Test
    fun `an error that is not retried is the cause in each run`() = story(replaying) { client ->
        val pool = client.pool("p", Codec.json<JsonElement>())
        val statuses = ConcurrentLinkedQueue(listOf(503, 402, 400))
        val isOutage = { error: Exception -> error is StatusException && error.status >= 500 }
        pool.work {
            on(kind) { job ->
                try {
                    job.once<Int>("charge", retries = 5, retryAfter = 1.milliseconds, retryIf = isOutage) {
                        throw StatusException(statuses.remove())
                    }
                } catch (stored: PonosException.Conflict) {
                    val cause = assertIs<StatusException>(stored.cause)
                    job.sleep("nap", 1.milliseconds)
                    cause.status
                }
            }
        }
        assertEquals(402, pool.enqueue(kind, "", retries = 0, retryAfter = 1.hours).result())
    }

    @Test
    fun `a workflow catches the class of a step's error, and stops at an unreadable value`() =
        story(replaying) { client ->
            val pool = client.pool("p", Codec.json<JsonElement>())
            val statuses = ConcurrentLinkedQueue<Int>()
            pool.work(defaults = mapOf(kind.name to KindOptions(workflow = true, retries = 0))) {
                on(kind) { job ->
                    try {
                        job.once<Int>("charge") { throw StatusException(402) }
                    } catch (declined: StatusException) {
                        statuses.add(declined.status)
                    }
                    job.wait<Int>("cents") ?: 0
                }
            }
            val task = pool.enqueue(kind, "")
            task.signal("cents", "five")
            while (task.info().state != TaskState.DIVERGED) delay(10.milliseconds)
            assertEquals(setOf(402), statuses.toSet())
        }

    @Test
    fun `a workflow refuses a checkpoint inside a step`() = story(replaying) { client ->
        val pool = client.pool("p", Codec.json<JsonElement>())
        pool.work(defaults = mapOf(kind.name to KindOptions(workflow = true, retries = 0))) {
            on(kind) { job -> job.once<Int>("outer") { job.once<Int>("inner") { 1 } } }
        }
        val failure = assertFailsWith<PonosException.Conflict> { pool.enqueue(kind, "").result() }
        assertContains(failure.message, "is inside the step")
    }

    @Test
    fun `a step that is cancelled while its answer is on the way frees its name`() =
        story("memory://${UUID.randomUUID()}") { client ->
            val pool = client.pool("p", Codec.json<JsonElement>())
            pool.work(defaults = mapOf(kind.name to KindOptions(workflow = true, retries = 0))) {
                on(kind) { job ->
                    withContext(Dispatchers.Default.limitedParallelism(1)) {
                        (1..5).sumOf { number ->
                            val first = launch(start = CoroutineStart.UNDISPATCHED) {
                                job.once<Int>("step $number") { awaitCancellation() }
                            }
                            // The answer arrives, and its coroutine has no thread to take it.
                            Thread.sleep(20)
                            first.cancelAndJoin()
                            job.once<Int>("step $number") { 1 }
                        }
                    }
                }
            }
            assertEquals(5, pool.enqueue(kind, "").result())
        }

    @Test
    fun `a handler answers typed messages until it compensates`() = story(replaying) { client ->
        val pool = client.pool("p", Codec.json<JsonElement>())
        val undone = ConcurrentLinkedQueue<String>()
        pool.work(defaults = mapOf(kind.name to KindOptions(compensates = true))) {
            on(kind) { job ->
                try {
                    coroutineScope {
                        launch { addNumbers(job) }
                        launch { job.sleep("end", 1.hours) }
                    }
                    0
                } catch (cancel: PonosException.Conflict) {
                    assertIs<PonosException.TaskCancelled>(cancel.cause)
                    job.once("undo") { undone.add(job.cancelCause) }
                    throw cancel
                }
            }
        }
        val task = pool.enqueueAndNotify(kind, "", "numbers", 1L, taskId = "ann", retries = 0)
        task.notify("numbers", 2L)
        assertEquals(RunningTotal(7), task.ask<Long, RunningTotal>("numbers", 4, 1.minutes))
        task.cancel()
        assertFailsWith<PonosException.Conflict> { task.result() }
        assertEquals(TaskState.CANCELLED, task.info().state)
        assertEquals(listOf("cancelled"), undone.toList())
    }

    private suspend fun addNumbers(job: PonosJob<String>) {
        var sum = 0L
        while (true) {
            sum += job.nextMessage<Long>("numbers") ?: return
            job.answerTo("numbers", RunningTotal(sum))
        }
    }
}

package tests

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.asCoroutineDispatcher
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.launch
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.JsonElement
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import java.util.concurrent.ConcurrentLinkedQueue
import java.util.concurrent.CountDownLatch
import java.util.concurrent.Executor
import kotlin.concurrent.thread
import kotlin.test.*
import kotlin.time.Duration.Companion.milliseconds

/** It takes as long to decode as megabytes of JSON do. */
@Serializable
class LargeValue {
    init {
        Thread.sleep(100)
    }
}

private typealias Racer = suspend (PonosJob<*>) -> Unit

@Tag("pool")
class HandOverTest {
    private val race = TaskKind.json<String, Int>("race")
    private val child = TaskKind.json<String, LargeValue>("child")

    /** Runs a race twice. In the first run, [second] begins when [first] has won. */
    private fun assertWinsAgain(first: Racer, second: Racer) = story { client ->
        val pool = client.pool("p", Codec.json<JsonElement>())
        val winners = ConcurrentLinkedQueue<String>()
        val task = pool.enqueue(race, "")
        task.signal("signal", LargeValue())
        pool.work(defaults = mapOf(race.name to KindOptions(workflow = true))) {
            on(child) { LargeValue() }
            on(race) { job ->
                val isReplay = winners.isNotEmpty()
                val ends = Channel<String>(Channel.UNLIMITED)
                coroutineScope {
                    fun begin(name: String, racer: Racer) = launch {
                        racer(job)
                        ends.send(name)
                    }
                    begin("first", first)
                    if (isReplay) begin("second", second)
                    winners.add(ends.receive())
                    if (!isReplay) begin("second", second)
                }
                job.now("end") // Its write stores the order.
                if (!isReplay) job.postpone(1.milliseconds)
                0
            }
        }
        task.result()
        assertEquals(listOf("first", "first"), winners.toList())
    }

    @Test
    fun `a step that is slow to decode wins its race again`() =
        assertWinsAgain({ it.once<LargeValue>("large") { LargeValue() } }, { it.once<Int>("small") { 1 } })

    @Test
    fun `a signal that is slow to decode wins its race again`() =
        assertWinsAgain({ it.wait<LargeValue>("signal") }, { it.sleep("limit", 1.milliseconds) })

    @Test
    fun `a child that is slow to decode wins its race again`() =
        assertWinsAgain({ it.call("child", child, "") }, { it.once<Int>("small") { 1 } })

    @Test
    fun `a branch that is slow to report wins its race again`() = assertWinsAgain(
        {
            it.once<Int>("early") { 1 }
            Thread.sleep(20)
        },
        { it.once<Int>("late") { 2 } },
    )

    private fun runOnce(handler: Racer) = story { client ->
        val pool = client.pool("p", Codec.json<JsonElement>())
        pool.work {
            on(race) { job ->
                handler(job)
                0
            }
        }
        pool.enqueue(race, "").result()
    }

    @Test
    fun `a branch that is slow to get a thread wins its race`() {
        val isAnswered = CompletableDeferred<Unit>()
        val slow = Executor { resume ->
            if (Thread.currentThread().name == "ponos-wake") isAnswered.complete(Unit)
            thread {
                Thread.sleep(50)
                resume.run()
            }
        }
        val ends = ConcurrentLinkedQueue<String>()
        runOnce { job ->
            coroutineScope {
                launch(slow.asCoroutineDispatcher()) {
                    job.sleep("first", 50.milliseconds)
                    ends.add("first")
                    isAnswered.complete(Unit) // in case the answer came at once
                }
                job.once<Unit>("second") { isAnswered.await() }
                ends.add("second")
            }
        }
        assertEquals(listOf("first", "second"), ends.toList())
    }

    @Test
    fun `branches that block after their steps still run in parallel`() {
        val branches = 10
        val arrivals = CountDownLatch(branches)
        runOnce { job ->
            coroutineScope {
                repeat(branches) { branch ->
                    launch {
                        job.once<Int>("step $branch") { branch }
                        arrivals.countDown()
                        arrivals.await()
                    }
                }
            }
        }
        assertEquals(0, arrivals.count)
    }
}

package tests

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.asContextElement
import kotlinx.coroutines.asCoroutineDispatcher
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.delay
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.JsonElement
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import java.util.concurrent.ConcurrentLinkedQueue
import java.util.concurrent.CountDownLatch
import java.util.concurrent.Executor
import java.util.concurrent.atomic.AtomicInteger
import kotlin.concurrent.thread
import kotlin.coroutines.CoroutineContext
import kotlin.coroutines.EmptyCoroutineContext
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

    @Test
    fun `a branch that reports through another coroutine wins its race again`() = assertWinsAgain(
        { job ->
            coroutineScope {
                val hasResult = CompletableDeferred<Int>()
                launch(start = CoroutineStart.UNDISPATCHED) {
                    hasResult.await()
                    Thread.sleep(20)
                }
                hasResult.complete(job.once<Int>("early") { 1 })
            }
        },
        { it.once<Int>("late") { 2 } },
    )

    @Test
    fun `the winner of a race waits in a replay for a loser that is slow to begin`() = story { client ->
        val pool = client.pool("p", Codec.json<JsonElement>())
        val runs = AtomicInteger()
        pool.work(defaults = mapOf(race.name to KindOptions(workflow = true))) {
            on(race) { job ->
                val isReplay = runs.incrementAndGet() > 1
                val hasBegun = CompletableDeferred<Unit>()
                val hasLost = CompletableDeferred<Unit>()
                coroutineScope {
                    val loser = launch {
                        if (isReplay) delay(50)
                        job.once<Unit>("loser") {
                            hasBegun.complete(Unit)
                            hasLost.await()
                        }
                    }
                    if (!isReplay) hasBegun.await()
                    job.once<Unit>("winner") {}
                    // The first run is too late to cancel it.
                    if (isReplay) loser.cancel() else hasLost.complete(Unit)
                }
                job.now("end")
                if (!isReplay) job.postpone(1.milliseconds)
                runs.get()
            }
        }
        assertEquals(2, pool.enqueue(race, "").result())
    }

    @Test
    fun `a thread-local value ends with its block, also around a call of the job`() {
        val local = ThreadLocal<String?>()
        val seen = mutableListOf<String?>()
        runOnce { job ->
            repeat(5) { round ->
                withContext(local.asContextElement("inner")) { job.once<Unit>("step $round") { delay(1) } }
                seen.add(local.get())
            }
        }
        assertEquals(List<String?>(5) { null }, seen.toList())
    }

    @Test
    fun `an unconfined handler may block its thread`() = runOnce(Dispatchers.Unconfined) { job ->
        val slept = runBlocking { List(2) { async { job.sleep("pause $it", 1.milliseconds) } }.awaitAll() }
        assertEquals(2, slept.size)
    }

    private fun runOnce(context: CoroutineContext = EmptyCoroutineContext, handler: Racer) = story { client ->
        val pool = client.pool("p", Codec.json<JsonElement>())
        pool.work(context = context) {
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

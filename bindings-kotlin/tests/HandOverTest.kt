package tests

import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.launch
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.JsonElement
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import java.util.concurrent.ConcurrentLinkedQueue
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
        val task = pool.enqueue(race, "")
        task.signal("signal", LargeValue())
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
}

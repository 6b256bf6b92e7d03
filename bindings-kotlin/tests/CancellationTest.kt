package tests

import kotlinx.coroutines.*
import kotlinx.coroutines.flow.*
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import kotlin.test.*
import kotlin.time.Duration.Companion.milliseconds

class CancellationTest {
    @Test
    @Tag("stream")
    fun `collectors that are cancelled again and again lose no event`() = story { client ->
        val stream = client.stream("s", Codec.text)
        val reader = stream.reader(topics = listOf("a"))
        for ((feed, topic) in listOf(reader to "a", stream.sink("g", topics = listOf("b")) to "b")) {
            val seen = mutableListOf<Int>()
            val record = FlowCollector<Any> { seen += ((it as StreamEvent<*>).value as String).toInt() }
            repeat(200) { number ->
                val collector = launch(Dispatchers.Default) { feed.events().collect(record) }
                stream.publish(topic, "$number")
                if (number % 4 == 0) delay(1)
                collector.cancelAndJoin()
            }
            stream.publish(topic, "200")
            while (seen.lastOrNull() != 200) record.emit(feed.next()!!)
            assertEquals((0..200).toList(), seen)
        }
    }

    @Test
    @Tag("stream")
    fun `a flow that ends early leaves the rest to the next`() = story { client ->
        val stream = client.stream("s", Codec.text)
        val ids = stream.publishBatch((1..6).map { Message("t", "$it") }).map { it.id }
        stream.reader(from = Start.FIRST).use { reader ->
            assertEquals(ids.take(2), reader.events().take(2).toList().map { (it as StreamEvent).id })
            assertEquals(ids[1], reader.position)
            assertEquals(listOf(3, 1), reader.batches(3).take(2).toList().map { it.size })
            assertFailsWith<PonosException.Timeout> { reader.next(10.milliseconds) }
            launch { reader.close() }
            assertEquals(emptyList(), reader.events().toList())
        }
    }

    @Test
    @Tag("map")
    fun `a loop of calls that are ready at once lets other coroutines run`() = story { client ->
        val map = client.map("m", Codec.text)
        val other = launch { repeat(3) { yield() } }
        repeat(20_000) { if (other.isActive) map.set("k", "v") }
        assertTrue(other.isCompleted)
    }

    @Test
    @Tag("pool")
    fun `a cancelled coroutine writes nothing, but closes what it uses`() = story { client ->
        val pool = client.pool("p", Codec.text)
        launch {
            pool.work { on("k") { null } }.use {
                cancel()
                pool.enqueue("other", "x")
            }
        }.join()
        assertEquals(emptyList(), pool.workers() + pool.tasks(TaskState.QUEUED, 1))
    }

    @Test
    @Tag("map")
    fun `a coroutine without a dispatcher may block after a call`() = Redis().use { redis ->
        story(redis.url) { client ->
            val map = client.map("m", Codec.text)
            withContext(Dispatchers.Unconfined) {
                repeat(10) {
                    map.incr("n")
                    runBlocking { withTimeout(30_000) { map.incr("n") } }
                }
            }
            assertEquals("20", map["n"])
        }
    }
}

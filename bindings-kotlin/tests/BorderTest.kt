package tests

import kotlinx.coroutines.*
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import java.util.concurrent.ConcurrentLinkedQueue
import kotlin.coroutines.CoroutineContext
import kotlin.reflect.full.callSuspend
import kotlin.reflect.jvm.kotlinFunction
import kotlin.test.*

/** Buffers, handles and late answers. Reflection reaches what no program can observe. */
class BorderTest {
    private fun Any.field(name: String): Any = javaClass.getDeclaredField(name).apply { isAccessible = true }.get(this)

    private fun numberOf(owner: Any): ULong = (owner.field("handle").field("number") as Long).toULong()

    private suspend fun callHidden(owner: Any, operation: String, vararg arguments: Any?): Any? {
        val call = Class.forName("ponos.CallsKt").methods.single { it.name == "call" }
        return call.kotlinFunction!!.callSuspend(owner.field("handle"), operation, arguments)
    }

    /** Runs nothing by itself, so a test decides when a coroutine sees its answer. */
    private class ManualDispatcher : CoroutineDispatcher() {
        val resumptions = ConcurrentLinkedQueue<Runnable>()

        @Volatile var fails = false

        fun runAll() = generateSequence { resumptions.poll() }.forEach(Runnable::run)

        override fun dispatch(context: CoroutineContext, block: Runnable) {
            resumptions.add(block)
            check(!fails) { "this dispatcher is broken" }
        }
    }

    @Test
    @Tag("stream")
    fun `a cancelled coroutine ends its call in the core`() = story { client ->
        val stream = client.stream("s", Codec.text)
        val reader = stream.reader()
        // This call takes what it has waited for. If it went on, it would take the event.
        val caller = launch(start = CoroutineStart.UNDISPATCHED) { callHidden(reader, "reader.next", 1) }
        yield() // a call may yield once before it begins
        caller.cancelAndJoin()
        stream.publish("t", "first")
        val other = stream.reader()
        launch { stream.publish("t", "second") }
        other.next()
        assertEquals(1, (reader.next() as StreamEvent).seq)
    }

    @Test
    @Tag("map")
    fun `an object is freed if its caller is cancelled while the answer is on its way`() = Redis().use { redis ->
        story("${redis.url}?timeout=60s") { client ->
            val before = numberOf(client.map("m", Codec.text))
            val isHeld = { (before..before + 100u).any { ponos.ffi.name(it) == "unwanted" } }
            val dispatcher = ManualDispatcher()
            val caller = CoroutineScope(dispatcher).launch { client.map("unwanted", Codec.text) }
            redis.pause()
            dispatcher.runAll()
            redis.resume()
            until { dispatcher.resumptions.isNotEmpty() }
            assertTrue(isHeld())
            caller.cancel()
            dispatcher.runAll()
            assertTrue(caller.isCompleted)
            assertFalse(isHeld())
        }
    }

    @Test
    @Tag("map")
    fun `the garbage collector frees a handle, and leaves its data`() = story { client ->
        client.map("m", Codec.text).set("k", "v")
        val number = withContext(Dispatchers.IO) {
            val map = client.map("m", Codec.text)
            assertEquals("m", ponos.ffi.name(numberOf(map)))
            numberOf(map)
        }
        until {
            System.gc()
            ponos.ffi.name(number).isEmpty()
        }
        assertEquals("v", client.map("m", Codec.text).getLatest("k")?.value)
    }

    @Test
    @Tag("ring")
    fun `a command can be read after its handler has returned`() = story {
        Ponos.joinRing("ring://127.0.0.1:0?timeout=60s").use { ring ->
            val store = ring.store("s", Codec.text)
            val kept = CompletableDeferred<Command<String>>()
            store.define { on("keep") { kept.complete(it).toString() } }.use { store.apply("keep", "k", "x") }
            assertEquals("k", kept.await().key)
        }
    }

    @Test
    @Tag("map")
    fun `values around the size of a thread's buffer cross unchanged`() = story { client ->
        val map = client.map("m", Codec.bytes)
        for (size in 16_300..16_400) {
            val value = ByteArray(size) { (it + size).toByte() }
            map.set("k", value)
            assertContentEquals(value, map["k"])
        }
    }

    @Test
    @Tag("map")
    fun `each caller gets its own answer, also one that is larger than a batch`() = Redis().use { redis ->
        story("${redis.url}?timeout=60s") { client ->
            val map = client.map("m", Codec.bytes)
            withContext(Dispatchers.Default) {
                repeat(64) { caller ->
                    launch {
                        val value = ByteArray(caller * caller * 80) { caller.toByte() }
                        map.set("$caller", value)
                        assertContentEquals(value, map.getLatest("$caller")?.value)
                    }
                }
            }
        }
    }

    @Test
    @Tag("map")
    fun `a dispatcher that throws does not keep answers from other callers`() = story { client ->
        val map = client.map("m", Codec.text)
        val dispatcher = ManualDispatcher()
        CoroutineScope(dispatcher).launch { map.waitFor(1) }
        dispatcher.runAll()
        val other = launch(start = CoroutineStart.UNDISPATCHED) { map.waitFor(2) }
        yield() // a call may yield once before it begins
        dispatcher.fails = true
        map.set("k", "first")
        until { dispatcher.resumptions.isNotEmpty() }
        map.set("k", "second")
        other.join()
    }
}

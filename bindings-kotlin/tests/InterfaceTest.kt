package tests

import kotlinx.coroutines.*
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import java.lang.ref.WeakReference
import kotlin.reflect.KClass
import kotlin.reflect.KType
import kotlin.reflect.KVisibility
import kotlin.reflect.full.valueParameters
import kotlin.reflect.typeOf
import kotlin.test.*
import kotlin.time.Duration.Companion.seconds

/** The forms that objects, numbers, options and errors of the description have in Kotlin. */
class InterfaceTest {
    private fun KClass<*>.publicMembers() = members.filter { it.visibility == KVisibility.PUBLIC }

    @Test
    @Tag("map")
    fun `a call does not use its object up, and threads share it`() = story { client ->
        val map = client.map("m", Codec.text)
        withContext(Dispatchers.IO) { repeat(50) { launch { repeat(10) { map.incr("n") } } } }
        assertEquals("500", map["n"])
    }

    @Test
    @Tag("map")
    fun `numbers have 64 bits and a sign, and bytes cross unchanged`() = story { client ->
        val map = client.map("m", Codec.bytes)
        assertEquals(Long.MAX_VALUE, map.incr("up", Long.MAX_VALUE).value)
        assertEquals(-Long.MAX_VALUE, map.incr("down", -Long.MAX_VALUE).value)
        val bytes = ByteArray(256) { it.toByte() }
        map.set("bytes", bytes)
        assertContentEquals(bytes, map.prefix("by").getValue("bytes").value)
        val error = assertFailsWith<PonosException.Invalid> { client.map("n", Codec.bytes, watchQueue = -1) }
        assertContains(error.message, "watchQueue=-1 must be from 0")
    }

    @Test
    fun `no public signature has an unsigned number or a type of uniffi`() {
        val seen = HashSet<KClass<*>>()

        fun visit(type: KType) {
            type.arguments.mapNotNull { it.type }.forEach(::visit)
            val kind = type.classifier as? KClass<*> ?: return
            if (!seen.add(kind) || kind.java.packageName != "ponos") return
            kind.publicMembers().flatMap { member ->
                member.parameters.map { it.type } + member.returnType
            }.forEach(::visit)
        }
        visit(typeOf<Ponos>())
        assertContains(seen, TaskInfo::class)
        val unsigned = setOf(ULong::class, UInt::class, UShort::class, UByte::class)
        assertEquals(emptyList(), seen.filter { it in unsigned || it.java.packageName == "ponos.ffi" })
    }

    @Test
    fun `nested options are flat and have defaults, and hidden operations are not public`() {
        val schedule = Pool::class.publicMembers().single { it.name == "schedule" }.valueParameters
        assertEquals(listOf("name", "kind", "payload"), schedule.filterNot { it.isOptional }.map { it.name })
        assertTrue(schedule.map { it.name }.containsAll(listOf("cron", "retries")))
        val classes = listOf(Ponos::class, Client::class, Reader::class, Worker::class, PonosChannel::class)
        val names = classes.flatMap { it.publicMembers() }.map { it.name }
        assertEquals(emptySet(), names intersect setOf("take", "wait", "turn", "statusAfter", "schema"))
    }

    @Test
    @Tag("map")
    fun `close and destroy are the operations, and the handle outlives them`() = story { client ->
        val map = client.map("m", Codec.text)
        map.set("k", "v")
        map.destroy()
        assertNull(client.map("m", Codec.text).getLatest("k"))
        map.close()
        map.close()
        assertFailsWith<PonosException.Closed> { map.set("k", "v") }
    }

    @Test
    @Tag("map")
    fun `an error has the class of its kind, and speaks Kotlin`() = story { client ->
        val map = client.map("m", Codec.text)
        assertFalse(assertFailsWith<PonosException.Conflict> { map.set("k", "v", ifRevision = 7) }.maybeApplied)
        val error = assertFailsWith<PonosException.Invalid> { map.set("k", "v", ttl = (-3).seconds) }
        assertEquals("map.set \"m\": the time to live is -3s and must be from 1ms to 100 years", error.message)
        assertContains(assertFailsWith<PonosException.Invalid> { map.set("\ud800", "v") }.message, "surrogate")
    }

    @Test
    @Tag("map")
    fun `a write without an answer may have been applied`() = Redis().use { redis ->
        story("${redis.url}?timeout=2s") { client ->
            until { runCatching { client.map("m", Codec.text) }.isSuccess } // the timeout is for the write
            val map = client.map("m", Codec.text)
            redis.pause()
            assertTrue(assertFailsWith<PonosException.Timeout> { map.set("k", "v") }.maybeApplied)
        }
    }

    @Test
    @Tag("ring")
    fun `the garbage collector does not end a peer`() = story {
        val address = Ponos.joinRing("ring://127.0.0.1:0/kept").address
        repeat(3) {
            delay(20) // until it suspends, the stack of this coroutine still refers to the ring
            val garbage = WeakReference(Any())
            until { System.gc().let { garbage.get() == null } }
        }
        Ponos.connectRing("ring://$address/kept").use { assertEquals(1, it.store("s", Codec.text).incr("n")) }
    }
}

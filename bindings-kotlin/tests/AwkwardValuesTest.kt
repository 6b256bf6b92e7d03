// The table of values that the tests of all languages share, through the calls that carry a value.

package tests

import kotlinx.coroutines.CompletableDeferred
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNull
import kotlinx.serialization.json.JsonPrimitive
import kotlinx.serialization.json.jsonObject
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.io.TempDir
import ponos.*
import java.io.File
import java.io.IOException
import java.util.Base64
import java.util.concurrent.ConcurrentHashMap
import kotlin.test.*
import kotlin.time.Duration.Companion.hours

@Serializable
data class SecretCard(val holder: String = "", val number: Long = 0)

private fun <T : Any> cipher(name: String, inner: Codec<T>): Codec<T> =
    Codec.of(name, { Base64.getEncoder().encode(inner.encode(it)) }, { inner.decode(Base64.getDecoder().decode(it)) })

/** It writes JSON, and calls itself so. */
private fun <T : Any> envelope(inner: Codec<T>): Codec<T> {
    val box = Codec.json<Map<String, ByteArray>>()
    return Codec.of(
        "json",
        { box.encode(mapOf("sealed" to inner.encode(it))) },
        { inner.decode(box.decode(it).getValue("sealed")) },
    )
}

@Tag("pool")
class AwkwardValuesTest {
    private val json = Codec.json<JsonElement>()
    private val table =
        json.decode(File(System.getenv("PONOS_ROOT"), "tests/vectors/values.json").readBytes()).jsonObject
    private val card = SecretCard("a secret holder", 1970670598291982290)

    private suspend fun passThrough(pool: Pool<JsonElement>, value: JsonElement) {
        val arrived = ConcurrentHashMap<String, Any>()
        fun note(call: String, found: JsonElement?) = arrived.put(call, found ?: "nothing")
        val echo = TaskKind.json<JsonElement, JsonElement>("echo")
        val flow = TaskKind.json<JsonElement, JsonElement>("flow")
        val token = CompletableDeferred<String>()
        val worker = pool.work {
            on(echo) { it.payload }
            on(flow) { job ->
                note("results", job.results().single())
                note("once", job.once<JsonElement>("once") { value })
                job.remember("cursor", value)
                note("recall", job.recall("cursor"))
                note("signal", job.wait<JsonElement>("signal"))
                note("call", job.call("child", echo, value))
                repeat(3) { note("message $it", job.nextMessage<JsonElement>("box")) }
                job.answerTo<JsonElement>("box", value)
                job.payload
            }
            on("resident") { job ->
                note("dispatch", job.payload)
                while (job.receive()) {
                    job.keep(job.message)
                    job.answer(assertNotNull(job.kept))
                }
                null
            }
            on("again") { job ->
                if (job.payload == JsonPrimitive("other")) job.again(value)
                job.payload
            }
            on("open") { job ->
                token.complete(job.leaveOpen(1.hours))
                null
            }
        }
        val batch = pool.enqueueMany("echo", listOf(value))
        pool.enqueue(flow, value, taskId = "flow", after = batch.tasks, retries = 0)
        val task = pool.enqueueAndNotify(flow, value, "box", value, taskId = "flow")
        note("payload", pool.task(task.id).payload())
        task.signal<JsonElement>("signal", value)
        pool.task(task.id).notify("box", value)
        note("ask", task.ask<JsonElement, JsonElement>("box", value, 1.hours))
        note("result", task.result())

        pool.schedule("yearly", "echo", value, cron = "0 0 1 1 *")
        note("schedule", pool.schedulePayload("yearly"))
        note("trigger", pool.trigger("yearly").result())

        pool.dispatch("resident", "key", value)
        note("resident", pool.ask("key", value, 1.hours))

        pool.reconcileEach("idle", mapOf("each" to value))
        note("reconcile", pool.resident("each").payload())
        note("again", pool.enqueue("again", JsonPrimitive("other")).result())

        val leftOpen = pool.enqueue("open", value)
        pool.complete(token.await(), value)
        note("complete", leftOpen.result())

        val cancelled = pool.enqueue("unserved", JsonPrimitive("other"))
        cancelled.cancel()
        cancelled.resumeWith(value)
        note("resume", cancelled.payload())
        worker.close()
        arrived.forEach { (call, found) -> assertEquals(value, found, call) }
    }

    @Test
    fun `awkward values pass through a pool`() {
        for (codec in listOf(json, cipher("json", json), envelope(json))) {
            story { client -> for ((name, value) in table) passThrough(client.pool(name, codec), value) }
        }
    }

    @Test
    fun `awkward values pass through maps, streams and rings`() = story { client ->
        Ponos.joinRing("ring://127.0.0.1:0?timeout=60s").use { ring ->
            val map = client.map("m", json)
            val store = ring.store("s", json)
            val stream = client.stream("s", json)
            stream.serve("echo") { stream.reply(it, it.value) }
            for ((name, value) in table) {
                map.set(name, value)
                store.set(name, value)
                val arrived = listOf(map[name], store.get(name), stream.request("t", value, 1.hours))
                assertEquals(listOf(value, value, value), arrived)
            }
        }
    }

    @Test
    fun `no value passes by the codec of its pool`(@TempDir folders: File) {
        for ((number, codec) in listOf(json, cipher("json", json), envelope(json)).withIndex()) {
            val folder = File(folders, "$number").apply { mkdir() }
            story("sqlite://$folder/p.db?timeout=10m") { client ->
                passThrough(client.pool("p", codec), JsonPrimitive(card.holder))
                assertEquals(codec === json, folder.walk().any { it.isFile && card.holder in it.readText() })
            }
        }
    }

    private fun <T : Any> inHandler(codec: Codec<T>, payload: T, run: suspend (PonosJob<T>) -> Unit) = story { client ->
        val pool = client.pool("p", codec)
        pool.work {
            on("k") { job ->
                run(job)
                null
            }
        }
        pool.enqueue("k", payload, retries = 0).result()
    }

    private fun <T : Any> checkSteps(codec: Codec<T>, payload: T) = inHandler(codec, payload) { job ->
        val raw = job.withCodec(Codec.of(codec.name, Codec.text::encode, Codec.text::decode))
        assertEquals(card, job.once("new") { card })
        assertFalse(card.holder in raw.recall("new"))
        // 0.3.0 would read any JSON object as a card without fields.
        assertFails { Codec.json<SecretCard>().decode(raw.recall("new").toByteArray()) }
        for ((name, value) in table) {
            raw.remember(name, value.toString())
            assertEquals(value, job.withCodec(codec).once<JsonElement>(name) { fail("it is stored") })
        }
    }

    @Test
    fun `steps go through the codec, and those of earlier releases are read`() {
        checkSteps(cipher("cipher", Codec.text), "")
        checkSteps(cipher("cipher", Codec.bytes), ByteArray(0))
        checkSteps(cipher("cipher", Codec.json<SecretCard>()), card)
        checkSteps(envelope(json), JsonNull)
        checkSteps(envelope(Codec.text), "")
    }

    @Test
    fun `a codec of one type leaves other steps to JSON`() = inHandler(cipher("c", Codec.json<SecretCard>()), card) {
        assertEquals(7, it.once("number") { 7 })
    }

    @Test
    fun `a failing cipher is not passed by`() {
        val failing = Codec.of<String>("c", { if (it == "") ByteArray(0) else throw IOException("no key") }, { "" })
        inHandler(failing, "") { job ->
            assertFailsWith<PonosException.Invalid> { job.once<SecretCard>("step") { card } }
        }
    }
}

// The table of values that the tests of all languages share, through the calls that carry a value.

package tests

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.async
import kotlinx.coroutines.coroutineScope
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
import java.util.UUID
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

/** Its timeout is longer than the limit of a story, so it ends no call. */
private fun inMemory(run: suspend (Client) -> Unit) = story("memory://${UUID.randomUUID()}?timeout=10m") { run(it) }

@Tag("pool")
class AwkwardValuesTest {
    private val json = Codec.json<JsonElement>()
    private val table =
        json.decode(File(System.getenv("PONOS_ROOT"), "tests/spec/vectors/values.json").readBytes()).jsonObject
    private val codecs = listOf(json, cipher("json", json), envelope(json))
    private val other: JsonElement = JsonPrimitive("other")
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
                job.start("started", "echo", value)
                note("join", job.join("started"))
                note("job.enqueue", pool.task(job.enqueue("unserved", value)).payload())
                repeat(3) { note("message $it", job.nextMessage<JsonElement>("box")) }
                job.answerTo<JsonElement>("box", value)
                job.payload
            }
            on("resident") { job ->
                note("dispatch", job.payload)
                while (job.receive()) {
                    if (job.asks) job.answer(job.message) else job.keep(job.message)
                    note("kept", job.kept)
                }
                null
            }
            on("again") { job ->
                if (job.payload == other) job.again(value)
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
        pool.notify("key", value)
        note("resident", pool.ask("key", value, 1.hours))

        val followed = pool.enqueueBatch("echo", listOf(value), "echo", value)
        for (each in listOf(followed, pool.enqueueBatchWith("echo", listOf(value), "echo", value))) {
            assertEquals(value, pool.task(each.tasks.single()).result())
            assertEquals(value, pool.task(assertNotNull(each.last)).result())
        }

        pool.reconcile("alike", listOf("all"), value)
        note("reconcile all", pool.resident("all").payload())
        pool.reconcileEach("idle", mapOf("each" to value))
        note("reconcile", pool.resident("each").payload())
        note("again", pool.enqueue("again", other).result())

        val leftOpen = pool.enqueue("open", value)
        pool.complete(token.await(), value)
        note("complete", leftOpen.result())

        val cancelled = pool.enqueue("unserved", other)
        cancelled.cancel()
        cancelled.resumeWith(value)
        note("resume", cancelled.payload())
        worker.close()
        arrived.forEach { (call, found) -> assertEquals(value, found, call) }
    }

    private fun forEachValue(run: suspend (Client, Codec<JsonElement>, JsonElement) -> Unit) {
        for (codec in codecs) for (value in table.values) inMemory { run(it, codec, value) }
    }

    @Test
    fun `awkward values pass through a pool`() = forEachValue { client, codec, value ->
        passThrough(client.pool("p", codec), value)
    }

    @Test
    fun `awkward values pass through a map`() = forEachValue { client, codec, value ->
        val map = client.map("m", codec)
        val changes = map.watch()
        changes.next() // says that the watcher is in sync
        map.set("k", value)
        assertEquals(List(3) { value }, listOf(map["k"], map.getLatest("k")?.value, changes.next()?.value))

        // A condition that is dropped would hold for the other value too.
        val new = JsonPrimitive("new")
        val writes = listOf<suspend () -> Boolean>(
            { map.set("k", new, ifValue = value).changed },
            { map.trySet("k", new, ifValue = value).changed },
            { map.delete("k", ifValue = value).changed },
            { map.tryDelete("k", ifValue = value).changed },
            { map.clearIf("k", ifValue = value).changed },
            { map.txn { set("k", new, ifValue = value) }.changed },
            { map.txn { delete("k", ifValue = value) }.changed },
            {
                map.txn {
                    onlyIf("k", value = value)
                    delete("k")
                }.changed
            },
        )
        for (write in writes) {
            map.set("k", other)
            runCatching { write() }.onFailure { assertIs<PonosException.Conflict>(it) }
            assertEquals(other, map.trySet("k", value).previous)
            assertTrue(write())
        }

        val items = listOf(value)
        map.listAppend("list", items)
        map.listAppendUnique("unique", items)
        map.setAdd("set", items)
        map.txn {
            listAppend("txn list", items)
            listAppendUnique("txn unique", items)
            setAdd("txn set", items)
        }
        for (key in listOf("list", "unique", "set")) {
            assertEquals(items to items, map.itemsOf(key) to map.itemsOf("txn $key"), key)
        }
        map.listRemove("list", items)
        map.setRemove("set", items)
        map.txn {
            listRemove("txn list", items)
            setRemove("txn set", items)
        }
        for (key in listOf("list", "set", "txn list", "txn set")) assertTrue(map.itemsOf(key).isNullOrEmpty(), key)
    }

    @Test
    fun `awkward values pass through a stream and steps`() = forEachValue { client, codec, value ->
        val values = client.map("m", codec, scope = "scope")
        val stream = client.stream("s", codec, scope = "scope")
        val pool = client.pool("p", codec, scope = "scope")
        fun step(call: String) = Step {
            map(values) { set(call, value) }
            publish(stream, Message(call, value))
        }
        val reader = stream.reader()
        val sink = stream.sink("g", ackWait = 1.hours)
        pool.work {
            on("finish") { job ->
                job.onceWith("once", step("onceWith"))
                job.doneWith(value, step("doneWith"))
                null
            }
        }
        coroutineScope {
            val request = async { stream.request("request", value, 1.hours) }
            val event = assertIs<Delivery<JsonElement>>(sink.next())
            stream.reply(event, event.value)
            assertEquals(value, request.await())
            event.ackWith(step("ackWith"))
        }
        step("commit").commit()
        assertEquals(value, pool.enqueue("finish", other, retries = 0).result())
        stream.publish("publish", value)
        stream.publishBatch(listOf(Message("publishBatch", value)))
        val steps = listOf("ackWith", "commit", "onceWith", "doneWith")
        for (call in listOf("request") + steps + listOf("publish", "publishBatch")) {
            assertEquals(value, assertIs<StreamEvent<JsonElement>>(reader.next()).value, call)
        }
        for (call in steps) assertEquals(value, values.getLatest(call)?.value, call)
    }

    private suspend fun passThrough(ring: Ring, name: String, codec: Codec<JsonElement>, value: JsonElement) {
        val store = ring.store(name, codec)
        store.set("k", value)
        assertEquals(value, store.get("k"))
        store.setMany(listOf("many"), listOf(value))
        assertEquals(value, store.getMany(listOf("many")).single().value)
        store.set("k", other, ifValue = value)
        assertFailsWith<PonosException.Conflict> { store.delete("k", ifValue = value) }

        store.define {
            on("keep") { command ->
                command.keep(command.payload)
                command.state
            }
        }
        store.register { on("echo") { it.payload } }
        assertEquals(value, store.apply("keep", "state", value))
        assertEquals(value, store.get("state"))
        assertEquals(listOf(value), store.execute("echo", "k", value))

        val multistore = ring.multistore("multi-$name", codec)
        multistore.set("set", value)
        multistore.add("add", value)
        assertEquals(listOf(value, value), multistore.get("set") + multistore.get("add"))
        multistore.remove("add", value)
        assertEquals(emptyList(), multistore.get("add"))

        val channel = ring.channel(name, codec)
        channel.announce("a", value)
        val announcement = channel.announcements().single()
        assertEquals(value, announcement.value)
        channel.send(announcement.peer, value)
        val messages = mutableListOf<ChannelEvent.Message<JsonElement>>()
        while (messages.isEmpty()) messages += channel.receive().filterIsInstance<ChannelEvent.Message<JsonElement>>()
        assertEquals(value, messages.single().payload)

        val topics = ring.pubsub(name, codec)
        val subscription = topics.subscribe("t")
        topics.publish("t", value)
        assertEquals(value, assertIs<TopicEvent.Message<JsonElement>>(subscription.next()).payload)
    }

    @Test
    fun `awkward values pass through a ring`() = story {
        Ponos.joinRing("ring://127.0.0.1:0?timeout=150s").use { ring ->
            for ((number, codec) in codecs.withIndex()) {
                for ((name, value) in table) passThrough(ring, "$name-$number", codec, value)
            }
        }
    }

    @Test
    fun `no value passes by the codec of its pool`(@TempDir folders: File) {
        for ((number, codec) in codecs.withIndex()) {
            val folder = File(folders, "$number").apply { mkdir() }
            story("sqlite://$folder/p.db?timeout=10m") { client ->
                passThrough(client.pool("p", codec), JsonPrimitive(card.holder))
                assertEquals(codec === json, folder.walk().any { it.isFile && card.holder in it.readText() })
            }
        }
    }

    private fun <T : Any> inHandler(codec: Codec<T>, payload: T, run: suspend (PonosJob<T>) -> Unit) = inMemory {
        val pool = it.pool("p", codec)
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
    fun `a strict codec is passed by, whatever it throws`() {
        fun encode(id: String) = id.also { check(it.startsWith("ord_")) }.toByteArray()
        inHandler(Codec.of("order-id", ::encode, Codec.text::decode), "ord_7") { job ->
            assertEquals(card, job.once<SecretCard>("step") { card })
        }
    }

    @Test
    fun `a failing cipher is not passed by`() {
        val failing = Codec.of<String>("c", { if (it == "") ByteArray(0) else throw IOException("no key") }, { "" })
        inHandler(failing, "") { job ->
            assertFailsWith<PonosException.Invalid> { job.once<SecretCard>("step") { card } }
        }
    }
}

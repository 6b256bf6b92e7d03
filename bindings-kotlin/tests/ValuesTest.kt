package tests

import kotlinx.coroutines.flow.*
import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonElement
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import kotlin.test.*

class ValuesTest {
    @Test
    fun `JSON has the defaults, and skips the fields of newer programs`() {
        val codec = Codec.json<Mail>()
        assertEquals("""{"to":"é","copies":1}""", codec.encode(Mail("é")).decodeToString())
        assertEquals(Mail("a"), codec.decode("""{"to": "a", "new": true}""".toByteArray()))
    }

    @Test
    @Tag("stream")
    fun `a payload that the codec cannot read is an error of that event alone`() = story { client ->
        val stream = client.stream("s", Codec.json<Mail>())
        stream.withCodec(Codec.json<JsonElement>()).publish("t", Json.parseToJsonElement("[7]"))
        stream.publish("t", Mail("a"))
        val (bad, good) = stream.reader(from = Start.FIRST).events().take(2).toList().map { it as StreamEvent }
        val error = assertFailsWith<PonosException.Invalid> { bad.value }
        assertContains(error.message, "the codec json cannot read")
        assertFalse("[7]" in error.stackTraceToString())
        assertEquals("[7]" to Mail("a"), bad.payload.decodeToString() to good.value)
    }

    @Test
    @Tag("map")
    fun `a list is read by its items`() = story { client ->
        val map = client.map("m", Codec.text)
        map.listAppend("l", listOf("a", "b"))
        assertContains(assertFailsWith<PonosException.Invalid> { map["l"] }.message, "itemsOf")
        assertEquals(listOf("a", "b"), map.delete("l").previousItems)
    }

    @Test
    @Tag("stream")
    fun `an event is printed without its payload and the values of its headers`() = story { client ->
        val stream = client.stream("s", Codec.text)
        stream.publish("t", "secret", headers = mapOf("token" to "secret"))
        val event = stream.reader(from = Start.FIRST).next() as StreamEvent
        assertEquals(mapOf("token" to "secret"), event.headers)
        assertContains("$event", "token")
        assertFalse("secret" in "$event")
    }

    @Test
    @Tag("stream")
    fun `merged streams keep their codecs`() = story { client ->
        val texts = client.stream("a", Codec.text).apply { publish("t", "7") }
        val numbers = client.stream("b", Codec.json<Int>()).apply { publish("t", 7) }
        val merged = Ponos.merge<Any>(listOf(texts, numbers), from = Start.FIRST).events().take(2).toList()
        assertEquals(setOf<Any>("7", 7), merged.map { (it.item as StreamEvent).value }.toSet())
    }

    @Test
    @Tag("ring")
    fun `all entries of a store and all statuses of a client are flows`() = story { client ->
        Ponos.joinRing("ring://127.0.0.1:0?timeout=60s").use { ring ->
            val store = ring.store("s", Codec.text)
            val keys = List(30) { "key $it" }
            store.setMany(keys, keys)
            assertEquals(keys.sorted(), store.all().map { it.value }.toList().sorted())
        }
        assertEquals(
            listOf(ClientStatus.LIVE, ClientStatus.CLOSED),
            client.statuses().onEach { client.close() }.toList(),
        )
    }
}

package tests

import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonElement
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import java.time.DayOfWeek
import java.util.concurrent.atomic.AtomicInteger
import java.util.logging.Handler
import java.util.logging.LogRecord
import java.util.logging.Logger
import kotlin.random.Random
import kotlin.test.*
import kotlin.time.Duration
import kotlin.time.Duration.Companion.milliseconds

@Serializable
data class DrawnPage<T>(val items: List<T>, val next: T? = null)

@Serializable
sealed interface Drawn {
    @Serializable
    data class Numbers(val signed: Long, val unsigned: ULong, val float: Double?) : Drawn

    @Serializable
    data class Words(val text: String?, val days: Set<DayOfWeek>, val time: Duration) : Drawn

    @Serializable
    data class Paged(val page: DrawnPage<Drawn>) : Drawn

    @Serializable
    data class ByNumber(val parts: Map<Long, Pair<Byte, Drawn>>) : Drawn
}

private fun Random.draw(depth: Int): Drawn = when (nextInt(if (depth == 0) 2 else 4)) {
    0 -> Drawn.Numbers(nextLong(), nextLong().toULong(), Double.fromBits(nextLong()).takeIf { it.isFinite() })

    1 -> Drawn.Words(
        listOf(null, "null", "\"\u0000", "é😀").random(this),
        DayOfWeek.entries.filter { nextBoolean() }.toSet(),
        nextInt().milliseconds,
    )

    2 -> Drawn.Paged(DrawnPage(List(nextInt(4)) { draw(depth - 1) }, draw(depth - 1)))

    else -> Drawn.ByNumber(List(nextInt(4)) { nextLong() }.associateWith { it.toByte() to draw(depth - 1) })
}

@Serializable
open class Account(val name: String)

@Serializable
class Admin(val level: Int) : Account("root")

@Serializable
@JvmInline
value class Digest(val bytes: ByteArray)

@Serializable
sealed interface Upload {
    @Serializable
    @SerialName("file")
    class File(
        val name: String,
        val body: ByteArray?,
        val parts: Map<String, List<Digest>> = emptyMap(),
        val owners: List<Account?> = emptyList(),
    ) : Upload
}

class Records(private val text: String) : Handler() {
    val count = AtomicInteger()

    override fun publish(record: LogRecord) {
        if (text in record.message) count.incrementAndGet()
    }

    override fun flush() = Unit

    override fun close() = Unit
}

@Tag("pool")
class TaskValuesTest {
    private val echo = TaskKind.json<Drawn, Drawn>("echo")

    @Test
    fun `drawn values arrive as they were given`() = story { client ->
        val seed = System.getenv("PONOS_SEED")?.toLong() ?: 1
        val random = Random(seed)
        val follow = TaskKind.json<Unit, Drawn>("follow")
        val pool = client.pool("p", Codec.json<JsonElement>())
        pool.work {
            on(echo) { it.payload }
            on(follow) { assertNotNull(it.withCodec(echo.result).results().single()) }
        }.use {
            repeat(150) {
                val given = random.draw(3)
                val first = pool.enqueue(echo, given)
                assertEquals(given, pool.enqueue(follow, Unit, after = listOf(first.id)).result(), "PONOS_SEED=$seed")
            }
        }
        for (changed in listOf(Drawn.Numbers(0, 0u, Double.NaN), Drawn.Words("\ud800", setOf(), Duration.ZERO))) {
            assertFailsWith<PonosException.Invalid> { pool.enqueue(echo, changed) }
        }
    }

    @Test
    fun `Unit reads the nothing of other languages, and a wait may be endless`() = story { client ->
        val pool = client.pool("p", Codec.json<JsonElement>())
        pool.work { on(TaskKind.json<Unit, String>("tick")) { "${it.payload}" } }.use {
            for (nothing in listOf("null", "{}", "[]")) {
                val task = pool.enqueue("tick", Json.parseToJsonElement(nothing), retries = 0)
                assertEquals("\"$Unit\"", "${task.result(Duration.INFINITE)}")
            }
        }
    }

    @Test
    fun `a JsonElement keeps all digits`() {
        val codec = Codec.json<JsonElement>()
        val text = "[12345678901234567.89,123456789012345678901234567890]"
        assertEquals(text, codec.encode(Json.parseToJsonElement(text)).decodeToString())
    }

    @Test
    fun `exactJson refuses a subclass that would arrive as its base`() = story { client ->
        val pool = client.pool("p", Codec.exactJson<Upload>())
        pool.enqueue("a", Upload.File("a", null, owners = listOf(Account("ann"), null)))
        val sliced = Upload.File("a", null, owners = listOf(Admin(1)))
        val error = assertFailsWith<PonosException.Invalid> { pool.enqueue("a", sliced) }
        assertContains(error.message, "a tests.Admin arrives as a tests.Account")
        val admins = Codec.exactJson<Admin>()
        assertEquals(1, admins.decode(admins.encode(Admin(1))).level)
        assertFails { Codec.exactJson<Account>().decode(admins.encode(Admin(1))) }
    }

    @Test
    fun `json and the result of a handler warn once of a subclass`() = story { client ->
        class Guest : Account("guest")

        class Robot : Account("robot")
        val warnings = Records("arrives as a tests.Account")
        Logger.getLogger("").addHandler(warnings)
        try {
            val pool = client.pool("p", Codec.json<Account>())
            val tasks = listOf(Account("ann"), Guest(), Guest()).map { pool.enqueue("a", it, retries = 0) }
            assertEquals(1, warnings.count.get())
            client.pool("p", Codec.exactJson<Account>()).work { on("a") { Robot() } }.use {
                for (task in tasks) assertEquals("robot", task.result()?.name)
            }
            assertEquals(2, warnings.count.get())
        } finally {
            Logger.getLogger("").removeHandler(warnings)
        }
    }

    @Test
    fun `bytes are read from base64 and from numbers, and exactJson writes base64`() {
        fun text(bytes: String) = """{"type":"file","name":"AQ==","body":$bytes,"parts":{"a":[$bytes]},"owners":[]}"""
        val bytes = byteArrayOf(-5, -1)
        val json = Codec.json<Upload>()
        for (form in listOf("\"+/8=\"", "\"-_8\"", "[-5,-1]")) {
            val file = assertIs<Upload.File>(json.decode(text(form).encodeToByteArray()))
            assertEquals("AQ==", file.name)
            assertContentEquals(bytes, file.body)
            assertContentEquals(bytes, file.parts.getValue("a").single().bytes)
            assertEquals(text("[-5,-1]"), json.encode(file).decodeToString())
            assertEquals(text("\"+/8=\""), Codec.exactJson<Upload>().encode(file).decodeToString())
        }
        assertContentEquals(bytes, Codec.json<ByteArray>().decode("\"+/8=\"".encodeToByteArray()))
        assertFails { json.decode(text("\"no base64!\"").encodeToByteArray()) }
    }

    @Test
    fun `an enqueue that nobody awaits is stored when the JVM ends`() = Redis().use { redis ->
        for (way in listOf("return", "exit")) {
            endWhilePaused(redis, way) { child ->
                redis.resume()
                assertEquals(0 to "", child.end())
            }
            story(redis.url) { assertEquals(20, it.pool(way, Codec.text).tasks(TaskState.QUEUED, 100).size) }
        }
    }

    @Test
    fun `an enqueue that cannot be finished when the JVM ends is warned of`() = Redis().use { redis ->
        endWhilePaused(redis, "exit") { assertContains(it.end().second, "may not be stored: count=20") }
    }

    /** Lets a program end while the server has answered none of its enqueues. */
    private fun endWhilePaused(redis: Redis, way: String, then: (Child) -> Unit) {
        Child("tests.Unawaited", redis.url, way).use { child ->
            assertEquals("open", child.readLine())
            redis.pause()
            child.proceed()
            assertEquals("ending", child.readLine())
            then(child)
        }
    }

    @Test
    fun `a follower goes to the worker that reads its predecessor`() = story { client ->
        val older = client.pool("p", Codec.json<Long>())
        val newer = client.pool("p", Codec.json<String>())
        older.work { on("then") { it.results().first() } }.use {
            newer.work { listOf("first", "then").forEach { kind -> on(kind) { "text" } } }.use {
                val after = listOf(newer.enqueue("first", "").id)
                repeat(8) { assertEquals("text", newer.enqueue("then", "", after = after, retries = 0).result()) }
            }
        }
    }

    @Test
    fun `a worker declines what it cannot read`() = story { client ->
        val declines = Records("declines a task")
        Logger.getLogger("").addHandler(declines)
        try {
            val pool = client.pool("p", Codec.json<JsonElement>())
            pool.work { on(echo) { it.payload } }.use {
                val task = pool.enqueue("echo", Json.parseToJsonElement("7"), retries = 1, retryAfter = 1.milliseconds)
                assertContains(assertFailsWith<PonosException> { task.result() }.message, "cannot read")
                until { declines.count.get() >= 2 }
            }
        } finally {
            Logger.getLogger("").removeHandler(declines)
        }
    }
}

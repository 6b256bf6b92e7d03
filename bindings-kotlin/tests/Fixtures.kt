// Clients, servers and child processes for the tests.

package tests

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.delay
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeout
import ponos.Client
import ponos.Ponos
import java.net.UnixDomainSocketAddress
import java.nio.channels.SocketChannel
import java.nio.file.Files
import java.util.UUID
import java.util.concurrent.TimeUnit
import kotlin.test.assertTrue
import kotlin.time.Duration.Companion.minutes

/** Runs a story on one thread, with an engine of its own. */
fun story(url: String = "memory://${UUID.randomUUID()}", block: suspend CoroutineScope.(Client) -> Unit): Unit =
    runBlocking { withTimeout(2.minutes) { Ponos.open(url).use { block(it) } } }

suspend fun until(condition: suspend () -> Boolean) {
    while (!condition()) delay(5)
}

class Redis : AutoCloseable {
    private val folder = Files.createTempDirectory("ponos")
    private val socket = folder.resolve("redis.sock")
    private val program = System.getenv("PONOS_REDIS_SERVER") ?: "redis-server"
    private val process = ProcessBuilder(program, "--port", "0", "--save", "", "--unixsocket", "$socket")
        .directory(folder.toFile()).redirectOutput(ProcessBuilder.Redirect.DISCARD).start()
    val url = "unix://$socket"

    init {
        runBlocking { withTimeout(1.minutes) { until { isListening() } } }
    }

    // The file of the socket exists before the server listens.
    private fun isListening() = runCatching { SocketChannel.open(UnixDomainSocketAddress.of(socket)).close() }.isSuccess

    fun pause() = signal("STOP")

    fun resume() = signal("CONT")

    private fun signal(name: String) =
        check(ProcessBuilder("sh", "-c", "kill -$name ${process.pid()}").start().waitFor() == 0)

    override fun close() {
        process.destroyForcibly().waitFor()
        folder.toFile().deleteRecursively()
    }
}

/** Another JVM with the same class path. */
class Child(vararg arguments: String) : AutoCloseable {
    private val options = listOf(
        "-XX:TieredStopAtLevel=1",
        "--enable-native-access=ALL-UNNAMED",
        // On a busy machine the core may warn, which is not what these tests look for.
        "-Djava.util.logging.config.file=/dev/null",
        "--class-path=${System.getProperty("java.class.path")}",
    )
    private val process = ProcessBuilder(listOf("java") + options + arguments).redirectErrorStream(true).start()
    private val output = process.inputReader()

    fun readLine(): String? = output.readLine()

    fun proceed() = process.outputStream.use { it.write('\n'.code) }

    fun terminate() = process.toHandle().destroy()

    /** Its status, and all that it still prints. */
    fun end(): Pair<Int, String> {
        assertTrue(process.waitFor(1, TimeUnit.MINUTES), "it does not end")
        return process.exitValue() to output.readText()
    }

    override fun close() {
        process.destroyForcibly()
    }
}

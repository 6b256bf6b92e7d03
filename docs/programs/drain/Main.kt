import kotlinx.coroutines.delay
import ponos.Codec
import ponos.Ponos
import ponos.runUntilSignal
import kotlin.time.Duration.Companion.seconds

suspend fun export(): String {
    println("started")
    delay(1.seconds)
    println("finished")
    return ""
}

fun main() {
    // SIGTERM cancels the block, and the end of `use` drains the worker.
    runUntilSignal {
        Ponos.open("memory://").use { client ->
            val pool = client.pool("exports", Codec.text)
            pool.work(grace = 25.seconds) { on("export") { export() } }.use { worker ->
                pool.enqueue("export", "sales")
                worker.ended()
            }
        }
    }
    println("drained")
}

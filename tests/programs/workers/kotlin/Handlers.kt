// The role `handlers`: see tests/system/handlers/deployment.py.

package worker

import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.ExperimentalCoroutinesApi
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.delay
import kotlinx.coroutines.launch
import ponos.CancelLevel
import ponos.Codec
import ponos.KindOptions
import ponos.Ponos
import ponos.Start
import ponos.Step
import java.io.File
import kotlin.coroutines.EmptyCoroutineContext
import kotlin.time.Duration.Companion.milliseconds
import kotlin.time.Duration.Companion.seconds

private const val TICK: Long = 20

private suspend fun act(payload: ByteArray, attempt: Int, level: () -> CancelLevel?, write: suspend () -> Unit) {
    val words = payload.decodeToString().split(" ", limit = 3)
    fun say(what: String, detail: Any): Unit = print("${System.getenv("SERVICE")} $what ${words[1]} $detail\n")
    fun reason(): String = level()?.name?.lowercase() ?: "none"
    say("began", attempt)
    when (words[0]) {
        "fail" -> throw IllegalStateException(words[2], IllegalArgumentException(words[2]))

        "nap" -> Thread.sleep(300)

        "block" -> {
            while (!File("gate").exists()) Thread.sleep(TICK)
            say("asked", reason())
        }

        else -> while (!File("gate").exists()) {
            say("holds", reason())
            delay(TICK)
        }
    }
    if (words[0] == "write") write()
    say("ended", "well")
}

@OptIn(ExperimentalCoroutinesApi::class)
suspend fun runHandlers(): Unit = Ponos.open(System.getenv("URL")).use { client ->
    val lease = System.getenv("LEASE").toInt().milliseconds
    val grace = System.getenv("GRACE").toInt().milliseconds
    val totals = client.map("totals", Codec.bytes, scope = "shop")
    val stream = client.stream("events", Codec.bytes, scope = "shop")
    val pool = client.pool("jobs", Codec.bytes, lease = lease, scope = "shop")
    val step = Step { map(totals) { incr("n") } }

    val serving = stream.serve(
        "group",
        Start.FIRST,
        maxDeliver = 2,
        deadLetter = "dead",
        grace = grace,
        lease = lease,
    ) {
        act(it.value, it.count, it::stopReason) { it.ackWith(step) }
    }
    val threads = if (System.getenv("NARROW") == "") EmptyCoroutineContext else Dispatchers.IO.limitedParallelism(1)
    val defaults = mapOf("timed" to KindOptions(timeLimit = 1.seconds), "poller" to KindOptions(cancelOnStop = true))
    val worker = pool.work(grace = grace, defaults = defaults, context = threads) {
        for (kind in listOf("task", "timed", "resident", "poller")) {
            on(kind) { job ->
                act(job.payload, job.attempt, job::stopReason) {
                    if (kind == "resident") job.receive()
                    if (kind == "task") job.doneWith(ByteArray(0), step) else job.ackWith(step)
                }
                null
            }
        }
    }
    readlnOrNull()
    coroutineScope {
        launch { serving.close() }
        worker.close()
    }
}

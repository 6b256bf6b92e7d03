// The programs that ProcessTest runs in JVMs of their own.

package tests

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import ponos.*
import kotlin.system.exitProcess

object ExitsInFlight {
    @JvmStatic
    fun main(args: Array<String>): Unit = runBlocking {
        val client = Ponos.open(args[0])
        val map = client.map("m", Codec.text)
        val pool = client.pool("p", Codec.text)
        val reader = client.stream("s", Codec.text).reader()
        val started = CompletableDeferred<Unit>()
        pool.work { on("hang") { started.complete(Unit).let { awaitCancellation() } } }
        with(CoroutineScope(Dispatchers.Default)) {
            repeat(16) { launch { while (true) map.incr("n") } }
            launch { reader.next() }
            launch { pool.enqueue("hang", "x").result() }
        }
        started.await()
        map.waitFor(50)
        println("busy")
        when (args[1]) {
            "exit" -> exitProcess(3)
            "signal" -> awaitCancellation()
        }
    }
}

object Unawaited {
    @JvmStatic
    fun main(args: Array<String>): Unit = runBlocking {
        val (url, way) = args
        val pool = Ponos.open(url).pool(way, Codec.text)
        println("open")
        readln()
        // Each is under way when `launch` returns. Children of this coroutine cannot resume after exitProcess.
        val scope = if (way == "exit") this else CoroutineScope(Dispatchers.Default)
        repeat(20) { scope.launch(start = CoroutineStart.UNDISPATCHED) { pool.enqueue("a", "x".repeat(200_000)) } }
        Runtime.getRuntime().addShutdownHook(Thread { println("ending") })
        if (way == "exit") exitProcess(0)
    }
}

object Service {
    @JvmStatic
    fun main(args: Array<String>) = runUntilSignal {
        Ponos.open(args[0]).use { client ->
            client.pool("p", Codec.text).work {
                on("slow") { job ->
                    println("began")
                    until { job.stopReason == CancelLevel.DRAINING }
                    "finished"
                }
            }.use { it.ended() }
        }
    }
}

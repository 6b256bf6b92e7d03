// The kinds of the role `durable` that `test_shapes.py` describes.

package worker

import kotlinx.coroutines.async
import kotlinx.coroutines.cancelChildren
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.delay
import kotlinx.coroutines.launch
import kotlinx.coroutines.selects.select
import ponos.PonosJob
import ponos.once
import java.util.concurrent.CopyOnWriteArrayList
import kotlin.time.Duration.Companion.milliseconds

class DeclinedException(message: String) : Exception(message)

private suspend fun act(job: PonosJob<String>, name: String, effect: String = name): String = job.once<String>(name) {
    println("effect ${job.kind} $effect")
    effect
}

private suspend fun pause(job: PonosJob<String>) {
    println("pause ${job.kind}")
    job.wait("go")
}

suspend fun caught(job: PonosJob<String>): String {
    val way = try {
        job.once<String>("card") {
            println("effect ${job.kind} card")
            throw DeclinedException("no funds")
        }
    } catch (_: DeclinedException) {
        act(job, "wallet")
    }
    pause(job)
    return way
}

suspend fun order(job: PonosJob<String>): String {
    val names = CopyOnWriteArrayList<String>()
    coroutineScope {
        for (name in listOf("ann", "bob", "eve")) {
            launch {
                job.wait("signal-$name")
                names.add(name)
                act(job, name)
            }
        }
    }
    for ((at, name) in names.withIndex()) {
        act(job, "pay-$at", "pay $name")
        if (at == 0) pause(job)
    }
    return names.joinToString(" ")
}

suspend fun race(job: PonosJob<String>): String {
    val way = coroutineScope {
        val paid = async { job.wait("paid") }
        val deadline = async { job.sleep("deadline", 50.milliseconds) }
        val winner = select<String> {
            paid.onAwait { "ship" }
            deadline.onAwait { "refund" }
        }
        coroutineContext.cancelChildren()
        winner
    }
    act(job, way)
    pause(job)
    return way
}

suspend fun enqueue(job: PonosJob<String>): String {
    job.enqueue("mail", "welcome")
    pause(job)
    return "added"
}

suspend fun beside(job: PonosJob<String>): String = coroutineScope {
    launch {
        delay(500.milliseconds)
        act(job, "ask")
    }
    job.wait("approval")
    "approved"
}

suspend fun stopped(job: PonosJob<String>): String {
    job.once<String>("first") {
        println("effect ${job.kind} first")
        while (job.stopReason == null) delay(10.milliseconds)
        "first"
    }
    return act(job, "second")
}

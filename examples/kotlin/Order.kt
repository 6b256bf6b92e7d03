// An order as a durable function: it is charged, waits up to three days for an approval, and is shipped or refunded.
//
//   OrderKt             runs two orders, embedded
//   OrderKt run URL     runs them on that engine
//   OrderKt work URL    only works, until SIGTERM

package order

import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.runBlocking
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.JsonElement
import ponos.Codec
import ponos.KindOptions
import ponos.Ponos
import ponos.PonosJob
import ponos.PonosMap
import ponos.Step
import ponos.TaskKind
import ponos.on
import ponos.once
import ponos.signal
import ponos.wait
import kotlin.concurrent.thread
import kotlin.time.Duration.Companion.days

@Serializable
data class Order(val item: String, val cents: Int)

@Serializable
data class Charge(val receipt: String, val cents: Int)

@Serializable
data class Approval(val approved: Boolean, val boxes: Int = 0)

@Serializable
data class Box(val box: Int)

@Serializable
data class Outcome(val status: String, val labels: List<String>)

val ordering: TaskKind<Order, Outcome> = TaskKind.json("order")
val labeling: TaskKind<Box, String> = TaskKind.json("label")

/** It runs again from its top after each wait. */
suspend fun order(job: PonosJob<Order>, stock: PonosMap<Long>): Outcome {
    val (item, cents) = job.payload
    val charge = job.once("charge") {
        println("charged $cents")
        Charge(job.tokenOf("charge"), cents)
    }
    job.onceWith("reserve", Step { map(stock) { incr(item, -1) } })
    val approval = job.wait<Approval>("approval", 3.days)
    if (approval == null || !approval.approved) {
        job.onceWith("release", Step { map(stock) { incr(item, 1) } })
        job.once("refund") { println("refunded ${charge.cents}") }
        return Outcome("refunded", emptyList())
    }
    val labels = coroutineScope {
        (1..approval.boxes).map { box -> async { job.call("label-$box", labeling, Box(box)) } }.awaitAll()
    }
    return Outcome("shipped", labels)
}

suspend fun main(arguments: Array<String>): Unit = Ponos.open(arguments.getOrElse(1) { "memory://" }).use { client ->
    val pool = client.pool("orders", Codec.json<JsonElement>(), scope = "shop")
    val stock = client.map("stock", Codec.json<Long>(), scope = "shop")
    val worker = pool.work(defaults = mapOf(ordering.name to KindOptions(workflow = true))) {
        on(ordering) { job -> order(job, stock) }
        on(labeling) { job -> "label ${job.payload.box}" }
    }
    if (arguments.firstOrNull() == "work") {
        Runtime.getRuntime().addShutdownHook(thread(start = false) { runBlocking { worker.close() } })
        println("ready")
        return@use worker.ended()
    }

    for (approval in listOf(Approval(approved = true, boxes = 2), Approval(approved = false))) {
        val task = pool.enqueue(ordering, Order("pen", 500))
        task.signal("approval", approval)
        val (status, labels) = checkNotNull(task.result())
        println(if (labels.isEmpty()) status else "$status: ${labels.joinToString()}")
    }
}

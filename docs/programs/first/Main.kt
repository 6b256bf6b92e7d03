import kotlinx.coroutines.CompletableDeferred
import ponos.*

suspend fun main() = Ponos.open("memory://").use { client -> // redis://host:6379 runs the same program
    val prices = client.map("prices", Codec.json<Int>())
    prices.set("btc", 64_000)
    println("btc ${prices["btc"]}") // the local copy: no round trip

    val orders = client.stream("orders", Codec.json<Int>())
    val billed = CompletableDeferred<Unit>()
    orders.serve("billing") { order ->
        println("bill ${order.value}") // acknowledged when this returns; delivered again if it throws
        billed.complete(Unit)
    }.use {
        orders.publish("created", 7)
        billed.await()
    }

    val mails = client.pool("mails", Codec.text)
    mails.work { on("send") { job -> "sent to ${job.payload}" } }.use { // retried if it throws
        println(mails.enqueue("send", "ann", retries = 3).result())
    }
}

import kotlinx.coroutines.CompletableDeferred
import ponos.Codec
import ponos.Ponos

suspend fun main() = Ponos.open("memory://").use { client ->
    val billed = CompletableDeferred<Unit>()
    val orders = client.stream("orders", Codec.text)
    orders.serve("billing", maxDeliver = 5, deadLetter = "failed") { order ->
        if (order.count == 1) error("the bank is busy") // the event is delivered again
        println("billed ${order.value}, delivery ${order.count}")
        billed.complete(Unit)
    }.use {
        orders.publish("created.eu", "order-7")
        billed.await()
    }
}

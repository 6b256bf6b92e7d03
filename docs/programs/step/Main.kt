import kotlinx.coroutines.flow.filterIsInstance
import kotlinx.coroutines.flow.first
import ponos.Codec
import ponos.Delivery
import ponos.Ponos
import ponos.Step

suspend fun main() = Ponos.open("memory://").use { client ->
    val orders = client.stream("orders", Codec.text, scope = "shop")
    val sold = client.map("sold", Codec.json<Int>(), scope = "shop")
    orders.sink("counting").use { counting ->
        orders.publish("created", "pen")
        val event = counting.events().filterIsInstance<Delivery<String>>().first() // and not a gap
        val step = Step { map(sold) { incr(event.value, 1) } }
        event.ackWith(step) // acknowledged and counted, or neither
    }
    println("sold: ${sold["pen"]}")
}

import kotlinx.coroutines.flow.first
import ponos.Codec
import ponos.EventKind
import ponos.KeyFilter
import ponos.Ponos

suspend fun main() = Ponos.open("memory://").use { client ->
    val stock = client.map("stock", Codec.json<Int>())
    stock.watch(KeyFilter.prefix("pen")).use { changes ->
        stock.set("pen", 10)
        stock.incr("pen", -1, min = 0) // atomic, and never below zero
        println("pens in stock: ${stock["pen"]}") // the local copy: no round trip

        // The changes of all processes, in order.
        val change = changes.events().first { it.kind == EventKind.SET }
        println("${change.key} is now ${change.value}")
    }
}

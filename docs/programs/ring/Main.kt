import ponos.Codec
import ponos.Ponos

const val URL = "ring://127.0.0.1:0/shop" // a free port, and the name of the ring

suspend fun main() {
    val first = Ponos.joinRing(URL)
    Ponos.joinRing(URL, peers = listOf(first.address)).use { second ->
        first.store("users", Codec.text).set("ann", "admin")
        first.leave() // hands its keys over

        println(second.store("users", Codec.text).get("ann"))
    }
}

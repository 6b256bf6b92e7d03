import ponos.Codec
import ponos.Ponos
import ponos.TopicEvent

suspend fun main() = Ponos.joinRing("ring://127.0.0.1:0").use { ring ->
    val events = ring.pubsub("events", Codec.text)
    events.subscribe("orders.*.created").use { orders ->
        events.publish("orders.eu.created", "order-7")
        when (val event = orders.next()) {
            is TopicEvent.Message -> println("${event.topic} ${event.payload}")
            else -> println("messages may be missing: load the current state again")
        }
    }
}

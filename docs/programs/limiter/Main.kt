import ponos.Ponos
import kotlin.time.Duration.Companion.hours

suspend fun main() = Ponos.joinRing("ring://127.0.0.1:0").use { ring ->
    val logins = ring.limiter("logins", count = 2, per = 1.hours) // two an hour, for each key
    repeat(3) {
        val decision = logins.take("ann")
        println(if (decision.allowed) "allowed" else "refused")
    }
}

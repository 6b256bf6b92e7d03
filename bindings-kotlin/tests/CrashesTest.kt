package tests

import kotlinx.serialization.json.JsonElement
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import java.util.UUID
import java.util.concurrent.ConcurrentHashMap
import kotlin.test.*

private const val PAGES_TO_COPY = 3

private val crashingOrder = TaskKind.json<Int, String>("order")

/** Says whether a handler has its planted mistake, and fakes a service that takes idempotency keys. */
private class CrashTwin(val isMended: Boolean) {
    val keys: MutableSet<String> = ConcurrentHashMap.newKeySet()

    fun request(key: String) {
        keys.add(key)
    }

    fun keyIfMended(key: String): String = if (isMended) key else UUID.randomUUID().toString()
}

private typealias TwinHandler = suspend CrashTwin.(PonosJob<Int>) -> Unit

private fun countEffects(parameters: String, isMended: Boolean, handler: TwinHandler): Int {
    val twin = CrashTwin(isMended)
    story("memory://${UUID.randomUUID()}$parameters") { client ->
        val pool = client.pool("p", Codec.exactJson<JsonElement>())
        pool.work(concurrency = 1) {
            on(crashingOrder) { job ->
                handler(twin, job)
                "done"
            }
        }
        pool.enqueue(crashingOrder, 0, retries = 0).result()
    }
    return twin.keys.size
}

private fun checkTwins(handler: TwinHandler) {
    for (isMended in listOf(false, true)) {
        val undisturbed = countEffects("", isMended, handler)
        val crashed = countEffects("?crash=always", isMended, handler)
        assertEquals(isMended, crashed == undisturbed)
    }
}

private fun pagesLeft(job: PonosJob<Int>): IntRange {
    val first: Int = if (job.remembers("next")) job.recall("next") else 0
    return first..<PAGES_TO_COPY
}

@Tag("pool")
class CrashesTest {
    @Test
    fun `a debit without a key is found`() = checkTwins { job -> request(keyIfMended(job.id)) }

    @Test
    fun `once without a token is found`() = checkTwins { job ->
        job.once<Unit>("pay") { request(keyIfMended(job.tokenOf("pay"))) }
    }

    @Test
    fun `a page that is copied twice is found`() = checkTwins { job ->
        for (page in pagesLeft(job)) {
            request(keyIfMended("$page"))
            job.remember("next", page + 1)
        }
    }

    @Test
    fun `a cursor that is stored before the work is found`() = checkTwins { job ->
        for (page in pagesLeft(job)) {
            if (!isMended) job.remember("next", page + 1)
            request("$page")
            if (isMended) job.remember("next", page + 1)
        }
    }
}

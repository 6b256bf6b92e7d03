// Calls through the Kotlin package, beside Lettuce and Jedis on the same server.

package bench

import io.lettuce.core.RedisClient
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.future.await
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import ponos.Codec
import ponos.Ponos
import redis.clients.jedis.Jedis
import java.net.URI
import kotlin.coroutines.CoroutineContext
import kotlin.system.measureNanoTime

private const val CALLERS = 64
private const val ROUNDS = 3

/** The JIT compiler shares the cores, and needs this many rounds to finish. */
private const val WARM_UP_ROUNDS = 4
private const val ROUND_NANOS = 1_000_000_000L
private const val READS = 200_000

private val value = "v".repeat(100)
private val keys = List(1_000) { "key-$it" }

private class Call(
    val name: String,
    val threads: CoroutineContext = Dispatchers.Default,
    val make: suspend (caller: Int, key: String) -> Any,
)

/** The nanoseconds of each call in one round. Each caller makes one call after the other. */
private suspend fun round(call: Call, callers: Int): List<Long> = withContext(call.threads) {
    val end = System.nanoTime() + ROUND_NANOS
    List(callers) { caller ->
        async {
            buildList<Long> {
                while (System.nanoTime() < end) {
                    val key = keys[(size * callers + caller) % keys.size]
                    add(measureNanoTime { call.make(caller, key) })
                }
            }
        }
    }.awaitAll().flatten()
}

/** By turns, so that all meet the same machine. */
private suspend fun measure(calls: List<Call>, callers: Int) {
    val rounds = List(ROUNDS) { calls.map { round(it, callers) } }
    calls.forEachIndexed { index, call ->
        val nanos = rounds.flatMap { it[index] }.sorted()
        val rate = nanos.size * 1e9 / ROUNDS / ROUND_NANOS
        val figures = """"p50_us": ${nanos[nanos.size / 2] / 1e3}, "ops_per_s": $rate"""
        println("""{"bench": "${call.name}", "params": {"callers": $callers}, $figures}""")
    }
}

fun main(args: Array<String>): Unit = runBlocking {
    val (url) = args
    Ponos.open(url).use { client ->
        val map = client.map("board", Codec.text)
        val lettuce = RedisClient.create(url)
        val commands = lettuce.connect().async()
        val jedis = List(CALLERS) { Jedis(URI(url)) }
        val calls = listOf(
            Call("set") { _, key -> map.set(key, value) },
            Call("lettuce") { _, key -> commands.hset("hash", key, value).await() },
            Call("jedis", Dispatchers.IO) { caller, key -> jedis[caller].hset("hash", key, value) },
        )
        repeat(WARM_UP_ROUNDS) { calls.forEach { round(it, CALLERS) } }
        measure(calls, 1)
        measure(calls, CALLERS)
        val reads = List(ROUNDS) { measureNanoTime { repeat(READS) { check(map[keys[it % keys.size]] == value) } } }
        println("""{"bench": "get", "params": {}, "ns_per_op": ${reads.sorted()[ROUNDS / 2] / READS}}""")
        lettuce.shutdown()
    }
}

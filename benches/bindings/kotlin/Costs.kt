// The callers in Kotlin: see benches/costs/README.md.

package bench.costs

import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.joinAll
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import ponos.Codec
import ponos.Ponos
import kotlin.system.measureNanoTime

private val value = "v".repeat(100)
private val keys = List(1_000) { "key-$it" }

private suspend fun open(url: String, call: String): suspend (key: String) -> Any {
    if (call == "ring") {
        val store = Ponos.joinRing(url).store("bench", Codec.text)
        return { key -> store.set(key, value) }
    }
    val client = Ponos.open(url)
    if (call == "set") {
        val map = client.map("bench", Codec.text)
        return { key -> map.set(key, value) }
    }
    if (call == "publish" || call == "trim") {
        val stream = client.stream("bench", Codec.text, maxLen = if (call == "trim") 1_000 else null)
        return { stream.publish("bench", value) }
    }
    val pool = client.pool("bench", Codec.text)
    return { pool.enqueue("bench", value) }
}

fun main(args: Array<String>): Unit = runBlocking(Dispatchers.Default) {
    val call = open(args[0], args[1])
    val callers = args[2].toInt()
    for (line in generateSequence(::readLine)) {
        val nanos = LongArray(line.toInt())
        List(callers) { first ->
            launch {
                for (number in first until nanos.size step callers) {
                    nanos[number] = measureNanoTime { call(keys[number % keys.size]) }
                }
            }
        }.joinAll()
        println("${nanos.sorted()[nanos.size / 2] / 1e3} 0")
    }
}

// The Kotlin driver of the scenarios: does what requests say with the installed jar, and asserts nothing.
//
// Requests and answers are JSON lines, as tests/programs/conductor/src/driver/session.rs describes them. An operation is called by its
// name, so a new one needs nothing here.

package driver

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineExceptionHandler
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.cancel
import kotlinx.coroutines.isActive
import kotlinx.coroutines.joinAll
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeoutOrNull
import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.jsonArray
import kotlinx.serialization.json.jsonObject
import ponos.Client
import ponos.Delivery
import ponos.Feed
import ponos.Ponos
import ponos.PonosException
import ponos.Ring
import ponos.StreamEvent
import java.io.PrintStream
import java.util.concurrent.ConcurrentHashMap
import java.util.concurrent.ConcurrentLinkedQueue
import java.util.concurrent.atomic.AtomicInteger
import kotlin.system.exitProcess
import kotlin.time.Duration.Companion.milliseconds
import kotlin.time.Duration.Companion.seconds

private val output = PrintStream(System.out, true, Charsets.UTF_8)

private val endsDriver = CoroutineExceptionHandler { _, error ->
    error.printStackTrace()
    exitProcess(1)
}

/** The objects of one scenario. A JVM starts slowly, so one driver plays many scenarios, one after the other. */
class Scenario {
    val objects = ConcurrentHashMap<String, Any>()
    private val connections = ConcurrentLinkedQueue<Any>()
    private val requests = CoroutineScope(Dispatchers.IO + endsDriver)
    private val calls = AtomicInteger()

    fun begin(request: JsonObject) = requests.launch(start = CoroutineStart.UNDISPATCHED) {
        val outcome = try {
            "ok" to shown(run(request))
        } catch (error: PonosException) {
            "error" to failure(snake(error.javaClass.simpleName), error.message, error.maybeApplied)
        } catch (error: DoesNotCompile) {
            "error" to failure("does_not_compile", error.message, false)
        }
        say("id" to request["id"], outcome)
    }

    /** A handler: it ends as a request says. */
    suspend fun handle(worker: String, given: Any): Any? {
        val call = "$worker/${calls.getAndIncrement()}"
        val end = CompletableDeferred<Result<Any?>>(requests.coroutineContext[kotlinx.coroutines.Job])
        objects += mapOf(call to given, "$call/end" to end)
        say("called" to call, "event" to given as? Delivery<*>)
        return end.await().getOrThrow()
    }

    suspend fun end() {
        synchronized(this) { requests.cancel() }
        val closing = connections.map {
            CoroutineScope(Dispatchers.IO).launch { runCatching { (it as? Ring)?.close() ?: (it as Client).close() } }
        }
        // The server of the scenario may be gone.
        withTimeoutOrNull(2.seconds) { closing.joinAll() }
    }

    private suspend fun run(request: JsonObject): Any? {
        val name = request["as"]?.text
        val on = request["on"]?.let(::untyped)
        request["within_ms"]?.let { limit ->
            val item = (on as Feed<*>).next(limit.text.toLong().milliseconds)
            if (item is StreamEvent<*>) objects["$name/${item.seq}"] = item
            return listOfNotNull(item)
        }
        val made = perform(request.getValue("do").text, on ?: Ponos, request.getValue("args").jsonArray)
        if (made is Client || made is Ring) connections += made
        if (name == null) return made
        made?.let { objects[name] = it }
        return null
    }

    private fun failure(kind: String, message: String?, maybeApplied: Boolean) =
        mapOf("kind" to kind, "message" to message, "maybeApplied" to maybeApplied)

    @Synchronized
    fun say(vararg fields: Pair<String, Any?>) {
        if (requests.isActive) output.println(shown(fields.toMap()))
    }
}

fun main() {
    java.util.logging.LogManager.getLogManager().reset()
    loadClasses()
    var scenario = Scenario()
    for (line in System.`in`.bufferedReader().lineSequence()) {
        val request = Json.parseToJsonElement(line).jsonObject
        if (request["do"]?.text == "reset") {
            runBlocking { scenario.end() }
            scenario = Scenario().apply { say("id" to request["id"], "ok" to true) }
        } else {
            scenario.begin(request)
        }
    }
}

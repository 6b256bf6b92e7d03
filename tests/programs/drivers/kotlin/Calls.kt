// Requests as calls of the package, by reflection. The last argument of a request has the options.

package driver

import kotlinx.coroutines.CompletableDeferred
import kotlinx.serialization.json.JsonArray
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNull
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import kotlinx.serialization.json.jsonArray
import kotlinx.serialization.json.jsonObject
import ponos.Codec
import ponos.Handlers
import ponos.Headers
import ponos.Invocation
import ponos.KeyFilter
import ponos.KindOptions
import ponos.MapReads
import ponos.Message
import ponos.PonosMap
import ponos.Start
import ponos.Step
import ponos.Stream
import ponos.Take
import ponos.TaskKind
import ponos.Txn
import ponos.WatchStart
import ponos.itemsOf
import java.lang.reflect.InvocationTargetException
import java.nio.file.Path
import java.time.Instant
import kotlin.reflect.KCallable
import kotlin.reflect.KClass
import kotlin.reflect.KParameter
import kotlin.reflect.KType
import kotlin.reflect.KVisibility
import kotlin.reflect.full.callSuspendBy
import kotlin.reflect.full.instanceParameter
import kotlin.reflect.full.primaryConstructor
import kotlin.reflect.full.valueParameters
import kotlin.reflect.jvm.jvmErasure
import kotlin.time.Duration
import kotlin.time.Duration.Companion.milliseconds

/** A step that Kotlin's types rule out: an unknown word for an enum. */
class DoesNotCompile(why: String) : Exception(why)

val JsonElement.text: String get() = (this as JsonPrimitive).content

private val codecs = listOf(Codec.bytes, Codec.text, Codec.json<JsonElement>()).associateBy { it.name }

@Suppress("UNCHECKED_CAST")
private fun <T> cast(any: Any?) = any as T

suspend fun Scenario.perform(operation: String, on: Any, args: List<JsonElement>): Any? = when (operation) {
    "call.end" -> cast<CompletableDeferred<Result<Any?>>>(on)
        .complete(runCatching { if (args[1] is JsonNull) untyped(args[0]) else error(args[1].text) })

    "client.scope" -> on

    "map.get" -> (on as MapReads<*>).run { itemsOf(args[0].text) ?: get(args[0].text) }

    "map.items_of" -> (on as MapReads<*>).itemsOf(args[0].text)

    "map.len" -> (on as MapReads<*>).size

    "map.txn" -> cast<PonosMap<Any>>(on).txn { fill(this, args) }

    "step.commit" -> step(args[0]).commit()

    "job.name", "job.key", "job.payload" -> invoke(operation, on, args)

    else -> invoke(operation, if (on is Invocation<*>) jobOf(on) else on, args)
}

private suspend fun Scenario.invoke(operation: String, on: Any, args: List<JsonElement>) =
    member(on, operation.substringAfter('.')).let { unwrapped { it.callSuspendBy(bind(it, on, args)) } }

/** In the other languages an invocation is a job, so scenarios ask it for more than Kotlin shows. */
private fun jobOf(call: Invocation<*>) = call.javaClass.getDeclaredField("job").apply { isAccessible = true }.get(call)

private fun member(on: Any, name: String) = on::class.members.filter { member ->
    val isTyped = { member.parameters.any { it.type.classifier == TaskKind::class } }
    snake(member.name) == name && member.visibility == KVisibility.PUBLIC && !isTyped()
}.maxBy { it.parameters.size }

inline fun <R> unwrapped(call: () -> R): R = try {
    call()
} catch (error: InvocationTargetException) {
    throw error.targetException
}

private fun Scenario.bind(function: KCallable<*>, on: Any?, args: List<JsonElement>): Map<KParameter, Any?> {
    val parameters = function.valueParameters
    val named = args.last().jsonObject.mapKeys { (name, _) -> parameters.single { it.name == name } }
    val given = parameters.zip(args.dropLast(1)).toMap() + named
    val values = given.mapValues { (parameter, value) ->
        when (parameter.name) {
            "handler" -> handler(value.text)
            "handlers" -> handlers(value.jsonObject)
            else -> typed(parameter.type, value)
        }
    }
    return values + listOfNotNull(function.instanceParameter?.to(on))
}

private fun Scenario.handler(worker: String): suspend (Any) -> Any? = { handle(worker, it) }

private fun Scenario.handlers(kinds: JsonObject): Handlers<Any, Any>.() -> Unit = {
    for ((kind, worker) in kinds) on(kind, handler(worker.text))
}

/** An object by its name, or a value of a codec. */
fun Scenario.untyped(given: JsonElement): Any? {
    val (form, value) = (given as? JsonObject ?: return null).entries.single()
    return when (form) {
        "object" -> objects[value.text] ?: throw ponos.PonosException.Internal("the driver has no object $value")
        "hex" -> value.text.hexToByteArray()
        "text" -> value.text
        else -> value
    }
}

private fun Scenario.typed(type: KType, given: JsonElement): Any? {
    if (given is JsonNull && type.isMarkedNullable) return null
    val kind = type.jvmErasure
    val word = (given as? JsonPrimitive)?.takeUnless { it is JsonNull }?.content
    val inner = type.arguments.lastOrNull()?.type
    val value = when (kind) {
        String::class -> word
        Boolean::class -> word?.toBooleanStrictOrNull()
        Int::class -> word?.toIntOrNull()
        Long::class -> word?.toLongOrNull()
        Double::class -> word?.toDoubleOrNull()
        Duration::class -> word?.toDoubleOrNull()?.milliseconds
        Instant::class -> word?.toLongOrNull()?.let(Instant::ofEpochMilli)
        Path::class -> word?.let(Path::of)
        Codec::class -> codecs[word]
        List::class, Iterable::class -> given.jsonArray.map { typed(inner!!, it) }
        Map::class -> (given as? JsonObject)?.mapValues { typed(inner!!, it.value) } ?: headers(given.jsonArray)
        KindOptions::class -> construct(kind, listOf(given))
        Message::class -> construct(kind, given.jsonArray)
        Take::class -> construct(kind, given.jsonArray + listOf(JsonObject(emptyMap())))
        Step::class -> step(given)
        Start::class -> start(given)
        WatchStart::class -> watchStart(given.text)
        KeyFilter::class -> filter(given)
        else -> kind.java.enumConstants?.find { it.toString().lowercase() == word } ?: untyped(given)
    }
    if (value == null && kind.java.isEnum) throw DoesNotCompile("$given is no $type")
    return checkNotNull(value) { "$given is no $type" }
}

private fun Scenario.construct(kind: KClass<*>, args: List<JsonElement>) =
    kind.primaryConstructor!!.let { unwrapped { it.callBy(bind(it, null, args)) } }

private fun Scenario.headers(pairs: JsonArray): Map<String, String> {
    val values = pairs.associate { it.jsonArray[0].text to untyped(it.jsonArray[1]) }
    if (values.values.all { it is String }) return cast(values)
    return Headers.ofBytes(values.mapValues { (_, value) -> (value as? String)?.toByteArray() ?: cast(value) })
}

private fun start(given: JsonElement): Start? {
    if (given !is JsonObject) return mapOf("first" to Start.FIRST, "end" to Start.END)[given.text]
    return given["behind"]?.let { Start.behind(it.text) }
        ?: given["time"]?.let { Start.time(Instant.ofEpochMilli(it.text.toLong())) }
        ?: given["last"]?.let { Start.last(it.text.toLong()) }
}

private fun watchStart(word: String) = when (word) {
    "now" -> WatchStart.NOW
    "snapshot" -> WatchStart.SNAPSHOT
    else -> word.toLongOrNull()?.let { WatchStart.behind(it) } ?: WatchStart.behind(word)
}

private fun filter(given: JsonElement) = when (given) {
    is JsonArray -> given.map { KeyFilter.keys(it.text) }.reduce(KeyFilter::or)
    is JsonObject -> KeyFilter.prefix(given.getValue("prefix").text)
    else -> KeyFilter.pattern(given.text)
}

/** Adds the conditions and the two branches of a transaction. */
private fun Scenario.fill(txn: Txn<Any>, lists: List<JsonElement>) {
    fun add(name: String, args: List<JsonElement>) =
        member(txn, name).let { unwrapped { it.callBy(bind(it, txn, args)) } }
    val (compare, then, otherwise) = lists.take(3).map { parts -> parts.jsonArray.map { it.jsonArray } }
    compare.forEach { add("only_if", it) }
    txn.otherwise { otherwise.forEach { add(it[0].text, it.drop(1)) } }
    then.forEach { add(it[0].text, it.drop(1)) }
}

private fun Scenario.step(parts: JsonElement) = Step {
    for (part in parts.jsonArray.map { it.jsonArray }) {
        val on = untyped(part[0])
        if (on is PonosMap<*>) {
            map(cast<PonosMap<Any>>(on)) { fill(this, part.drop(1)) }
        } else {
            val messages = part[1].jsonArray.map { cast<Message<Any>>(construct(Message::class, it.jsonArray)) }
            publish(cast<Stream<Any>>(on), *messages.toTypedArray())
        }
    }
}

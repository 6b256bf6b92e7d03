// Results of the package as JSON.

package driver

import kotlinx.serialization.json.JsonArray
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNull
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import kotlinx.serialization.json.jsonObject
import ponos.Command
import ponos.Delivery
import ponos.Headers
import ponos.Merged
import ponos.Ponos
import ponos.PonosException
import ponos.PonosJob
import ponos.Step
import ponos.StreamEvent
import java.time.Instant
import kotlin.reflect.KClass
import kotlin.reflect.KType
import kotlin.reflect.KVisibility
import kotlin.reflect.full.memberProperties
import kotlin.reflect.typeOf
import kotlin.time.Duration

fun snake(name: String) = buildString {
    for (letter in name) append(if (letter.isUpperCase() && isNotEmpty()) "_$letter" else letter)
}.lowercase()

fun shown(of: Any?): JsonElement = when (of) {
    null, Unit -> JsonNull
    is JsonElement -> of
    is String -> JsonPrimitive(of)
    is Boolean -> JsonPrimitive(of)
    is Number -> JsonPrimitive(of)
    is Enum<*> -> JsonPrimitive(of.name.lowercase())
    is Duration -> JsonPrimitive(of.inWholeMilliseconds)
    is Instant -> JsonPrimitive(of.toEpochMilli())
    is ByteArray -> shown(mapOf("hex" to of.toHexString()))
    is Headers -> shown(of.keys.associateWith(of::bytes))
    is Map<*, *> -> JsonObject(of.entries.associate { "${it.key}" to shown(it.value) })
    is List<*> -> JsonArray(of.map(::shown))
    is Merged<*> -> shown(shown(of.item).jsonObject + mapOf("stream" to of.stream, "late" to of.late))
    else -> shown(mapOf("kind" to if (of is StreamEvent<*>) "event" else snake(of.javaClass.simpleName)) + fields(of))
}

/** Scenarios have the items of a list or set in place of its value. */
private fun fields(record: Any): Map<String, Any?> {
    val properties = record::class.memberProperties.filter {
        it.visibility == KVisibility.PUBLIC
    }.associateBy { it.name }
    return properties.mapValues { (name, property) ->
        try {
            unwrapped { property.call(record) }
        } catch (error: PonosException.Invalid) {
            properties[if (name == "value") "items" else "${name}Items"]?.call(record) ?: throw error
        }
    }
}

/** Reflection reads a class at its first use, which takes longer than the short times of some scenarios allow. */
fun loadClasses(): Set<KClass<*>> {
    val seen = HashSet<KClass<*>>()

    fun load(type: KType) {
        type.arguments.mapNotNull { it.type }.forEach(::load)
        val kind = type.classifier as? KClass<*> ?: return
        if (kind.java.packageName == "ponos" && seen.add(kind)) kind.members.forEach { load(it.returnType) }
    }
    check(Ponos.version.isNotEmpty())
    listOf(
        typeOf<Ponos>(),
        typeOf<Delivery<*>>(),
        typeOf<PonosJob<*>>(),
        typeOf<Command<*>>(),
        typeOf<Step>(),
    ).forEach(::load)
    return seen
}

/** Prints the public members, for `parity`. */
fun main() {
    for (kind in loadClasses()) {
        kind.members.filter { it.visibility == KVisibility.PUBLIC }.forEach { println("${kind.simpleName}.${it.name}") }
    }
}

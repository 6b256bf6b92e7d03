// The error of a function of `once` as JSON, and its copy in a later run. `error_detail` of bindings-core prunes that JSON.
// A stored name only selects a subclass of Exception, and none of the program's constructors runs.

package ponos

import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonArray
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import kotlinx.serialization.json.buildJsonObject
import kotlinx.serialization.json.contentOrNull
import kotlinx.serialization.json.int
import kotlinx.serialization.json.jsonArray
import kotlinx.serialization.json.jsonObject
import kotlinx.serialization.json.jsonPrimitive
import kotlinx.serialization.json.put
import java.lang.reflect.Constructor
import java.lang.reflect.Field
import java.lang.reflect.Modifier
import java.math.BigDecimal
import java.sql.SQLException
import java.time.Instant
import java.util.UUID
import kotlin.reflect.KClass
import kotlin.uuid.Uuid

private const val MAX_STORED_CAUSES = 4

/** The classes of the fields that are stored, beside enums, each with what reads its text. */
private val parsers: Map<KClass<*>, (String) -> Any> = mapOf(
    String::class to String::toString,
    Boolean::class to String::toBoolean,
    Char::class to String::single,
    Byte::class to String::toByte,
    Short::class to String::toShort,
    Int::class to String::toInt,
    Long::class to String::toLong,
    Float::class to String::toFloat,
    Double::class to String::toDouble,
    BigDecimal::class to String::toBigDecimal,
    Instant::class to Instant::parse,
    UUID::class to UUID::fromString,
    kotlin.time.Instant::class to kotlin.time.Instant::parse,
    Uuid::class to Uuid::parse,
)

/** Null if a method of the error fails. */
internal fun storeError(error: Throwable): String? = runCatching {
    val detail = buildJsonObject { put("kotlin", snapshot(error, MAX_STORED_CAUSES)) }
    detail.toString().encodeToByteArray().decodeToString()
}.getOrNull()

/** Null if another language has stored the error. */
internal fun restoreError(json: String, loader: ClassLoader?): Throwable? = runCatching {
    restore(Json.parseToJsonElement(json).jsonObject.getValue("kotlin").jsonObject, loader)
}.getOrNull()

private fun lineage(type: Class<*>): List<Class<*>> =
    generateSequence<Class<*>>(type) { it.superclass }.takeWhile { it != Throwable::class.java }.toList()

private fun simpleFields(type: Class<*>): List<Field> = lineage(type)
    .flatMap { it.declaredFields.asList() }
    .filter { !Modifier.isStatic(it.modifiers) && (it.type.isEnum || it.type.kotlin in parsers) }
    .filter { it.trySetAccessible() }

private fun snapshot(error: Throwable, causes: Int): JsonObject = buildJsonObject {
    put("classes", JsonArray(lineage(error.javaClass).map { JsonPrimitive(it.name) }))
    put("text", error.message)
    // The field of a subclass hides that of its base.
    val fields = simpleFields(error.javaClass).asReversed().associate { it.name to primitiveOf(it.get(error)) }
    put("fields", JsonObject(fields))
    val cause = error.cause?.takeIf { causes > 0 }
    put("causes", JsonArray(listOfNotNull(cause?.let { snapshot(it, causes - 1) })))
    // The fields of the JDK's classes are closed to reflection.
    if (error is SQLException) {
        put("sqlState", error.sqlState)
        put("errorCode", error.errorCode)
    }
}

private fun primitiveOf(value: Any?): JsonPrimitive = when (value) {
    is Boolean -> JsonPrimitive(value)
    is Int -> JsonPrimitive(value)
    is Long -> JsonPrimitive(value)
    is Enum<*> -> JsonPrimitive(value.name)
    else -> JsonPrimitive(value?.toString())
}

private fun restore(stored: JsonObject, loader: ClassLoader?): Throwable? {
    val names = stored.getValue("classes").jsonArray.map { it.jsonPrimitive.content }
    val type = names.firstNotNullOfOrNull { exceptionClass(it, loader) } ?: return null
    singleton(type)?.let { return it }
    val cause = stored.getValue("causes").jsonArray.firstOrNull()?.let { restore(it.jsonObject, loader) }
    val error = instance(type, stored, cause)
    val fields = stored.getValue("fields").jsonObject
    for (field in simpleFields(type)) {
        val text = fields[field.name]?.jsonPrimitive?.contentOrNull ?: continue
        // A field whose type has changed stays empty.
        runCatching { field.set(error, parse(field.type, text)) }
    }
    return error
}

private fun exceptionClass(name: String, loader: ClassLoader?): Class<*>? =
    runCatching { Class.forName(name, false, loader) }.getOrNull()
        ?.takeIf { Exception::class.java.isAssignableFrom(it) && !Modifier.isAbstract(it.modifiers) }

/** The instance of an `object`. */
private fun singleton(type: Class<*>): Throwable? = type.declaredFields
    .find { it.name == "INSTANCE" && it.type == type && Modifier.isStatic(it.modifiers) && it.trySetAccessible() }
    ?.get(null) as? Throwable

private fun parse(type: Class<*>, text: String): Any? =
    if (type.isEnum) type.enumConstants.find { (it as Enum<*>).name == text } else parsers.getValue(type.kotlin)(text)

private fun instance(type: Class<*>, stored: JsonObject, cause: Throwable?): Throwable {
    val message = stored.getValue("text").jsonPrimitive.contentOrNull
    val text = String::class.java
    if (!SQLException::class.java.isAssignableFrom(type)) {
        return construct(type, Exception::class.java.getConstructor(text, Throwable::class.java), message, cause)
    }
    val base = SQLException::class.java.getConstructor(text, text, Int::class.java, Throwable::class.java)
    val state = stored["sqlState"]?.jsonPrimitive?.contentOrNull
    return construct(type, base, message, state, stored["errorCode"]?.jsonPrimitive?.int ?: 0, cause)
}

/** Makes an instance of [type] by the constructor of a base. Compilers do not show the module that has the factory. */
private fun construct(type: Class<*>, base: Constructor<*>, vararg arguments: Any?): Throwable {
    val factories = Class.forName("sun.reflect.ReflectionFactory")
    val factory = factories.getMethod("getReflectionFactory").invoke(null)
    val derive = factories.getMethod("newConstructorForSerialization", Class::class.java, Constructor::class.java)
    return (derive.invoke(factory, type, base) as Constructor<*>).newInstance(*arguments) as Throwable
}

// Finds instances of subclasses, which kotlinx.serialization writes as their declared class without a word.

@file:OptIn(ExperimentalSerializationApi::class)

package ponos

import kotlinx.serialization.ExperimentalSerializationApi
import kotlinx.serialization.SerializationStrategy
import kotlinx.serialization.descriptors.SerialDescriptor
import kotlinx.serialization.encoding.AbstractEncoder
import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.modules.SerializersModule

/** Describes each part of [value] that is written as a base of its class. */
internal fun <T> slicedParts(format: Json, serializer: SerializationStrategy<T>, value: T): Set<String> {
    val finder = SubclassFinder(format)
    finder.encodeSerializableValue(serializer, value)
    return finder.found
}

/** The class that a serializer is generated for. The compiler's plugin nests the serializer in it. */
private object GeneratedFor : ClassValue<Class<*>?>() {
    override fun computeValue(type: Class<*>): Class<*>? =
        if (type.name.endsWith("\$\$serializer")) type.declaringClass else null
}

/** An encoder that writes nothing. It sees each part with the serializer that is chosen for it. */
private class SubclassFinder(private val format: Json) : AbstractEncoder() {
    val found: MutableSet<String> = LinkedHashSet()

    override val serializersModule: SerializersModule get() = format.serializersModule

    override fun encodeValue(value: Any) = Unit

    override fun encodeNull() = Unit

    override fun shouldEncodeElementDefault(descriptor: SerialDescriptor, index: Int): Boolean =
        format.configuration.encodeDefaults

    override fun <T> encodeSerializableValue(serializer: SerializationStrategy<T>, value: T) {
        if (value == null || value is JsonElement || value is ByteArray) return
        val declared = GeneratedFor.get(serializer.javaClass)
        val actual = (value as Any).javaClass
        if (declared != null && declared != actual) found.add("a ${actual.name} arrives as a ${declared.name}")
        // A serializer of the program has chosen what it writes. It may also need the encoder of JSON, or have effects.
        val isOfLibrary = serializer.javaClass.name.startsWith("kotlinx.serialization.internal.") ||
            serializer.javaClass.packageName == "kotlinx.serialization"
        if (declared != null || isOfLibrary) serializer.serialize(this, value)
    }
}

// Bytes in JSON: kotlinx.serialization has an array of signed numbers, and the other languages have base64.

@file:OptIn(ExperimentalSerializationApi::class)

package ponos

import kotlinx.serialization.ExperimentalSerializationApi
import kotlinx.serialization.builtins.ByteArraySerializer
import kotlinx.serialization.descriptors.PolymorphicKind
import kotlinx.serialization.descriptors.SerialDescriptor
import kotlinx.serialization.descriptors.SerialKind
import kotlinx.serialization.descriptors.StructureKind
import kotlinx.serialization.descriptors.elementDescriptors
import kotlinx.serialization.descriptors.getContextualDescriptor
import kotlinx.serialization.descriptors.getPolymorphicDescriptors
import kotlinx.serialization.json.Json
import kotlinx.serialization.json.JsonArray
import kotlinx.serialization.json.JsonClassDiscriminator
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNames
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import kotlinx.serialization.json.JsonUnquotedLiteral
import java.util.Base64

private val BYTES: String = ByteArraySerializer().descriptor.serialName

/**
 * Converts the parts of a JSON text that [root] declares as `ByteArray`. It works on the text, because the decoder of
 * JSON chooses the serializers of sealed classes itself, so no wrapper of it would see their fields.
 */
internal class JsonBytes(private val format: Json, private val root: SerialDescriptor) {
    /** Whether the type has any bytes. */
    val areDeclared: Boolean by lazy { reachesBytes(root, HashSet()) }

    fun toBase64(text: String): String = convert(text) { part ->
        if (part !is JsonArray) return@convert part
        val bytes = format.decodeFromJsonElement(ByteArraySerializer(), part)
        JsonPrimitive(Base64.getEncoder().encodeToString(bytes))
    }

    fun toNumbers(text: String): String = convert(text) { part ->
        if (part !is JsonPrimitive || !part.isString) return@convert part
        // pydantic writes the alphabet for URLs.
        val standard = part.content.replace('-', '+').replace('_', '/')
        // One literal, because an element for each byte would take many times the memory.
        JsonUnquotedLiteral(Base64.getDecoder().decode(standard).contentToString())
    }

    private fun convert(text: String, change: (JsonElement) -> JsonElement): String =
        convert(format.parseToJsonElement(text), root, change).toString()

    private fun convert(part: JsonElement, type: SerialDescriptor?, change: (JsonElement) -> JsonElement): JsonElement =
        when {
            type == null -> part

            type.isBytes() -> change(part)

            type.isInline -> convert(part, type.getElementDescriptor(0), change)

            type.kind == SerialKind.CONTEXTUAL -> convert(part, alternatives(type).singleOrNull(), change)

            type.kind is PolymorphicKind -> convert(part, subclassOf(part, type), change)

            part is JsonObject -> JsonObject(part.mapValues { convert(it.value, fieldOf(type, it.key), change) })

            part is JsonArray && type.kind == StructureKind.LIST ->
                JsonArray(part.map { convert(it, type.getElementDescriptor(0), change) })

            else -> part
        }

    private fun subclassOf(part: JsonElement, type: SerialDescriptor): SerialDescriptor? {
        val annotation = type.annotations.filterIsInstance<JsonClassDiscriminator>().firstOrNull()
        val key = annotation?.discriminator ?: format.configuration.classDiscriminator
        val name = (part as? JsonObject)?.get(key) as? JsonPrimitive
        return alternatives(type).find { it.serialName == name?.content }
    }

    private fun fieldOf(type: SerialDescriptor, key: String): SerialDescriptor? {
        if (type.kind == StructureKind.MAP) return type.getElementDescriptor(1)
        val index = (0 until type.elementsCount).find { key in namesOf(type, it) }
        return index?.let(type::getElementDescriptor)
    }

    private fun namesOf(type: SerialDescriptor, index: Int): List<String> {
        val declared = type.getElementName(index)
        val written = format.configuration.namingStrategy?.serialNameForJson(type, index, declared) ?: declared
        val others = type.getElementAnnotations(index).filterIsInstance<JsonNames>()
        return others.flatMap { it.names.asList() } + written
    }

    /** The types that stand for a sealed, polymorphic or contextual one. */
    private fun alternatives(type: SerialDescriptor): List<SerialDescriptor> = when (type.kind) {
        // Its two elements are the name of the subclass, and the choice of all subclasses.
        PolymorphicKind.SEALED -> type.elementDescriptors.drop(1).flatMap { it.elementDescriptors }

        PolymorphicKind.OPEN -> format.serializersModule.getPolymorphicDescriptors(type)

        else -> listOfNotNull(format.serializersModule.getContextualDescriptor(type))
    }

    private fun reachesBytes(type: SerialDescriptor, seen: MutableSet<SerialDescriptor>): Boolean {
        if (type.isBytes()) return true
        // The bound ends the search in a generic type that nests itself ever deeper.
        if (seen.size > MOST_TYPES) return true
        if (!seen.add(type)) return false
        return (type.elementDescriptors + alternatives(type)).any { reachesBytes(it, seen) }
    }
}

private const val MOST_TYPES = 500

private fun SerialDescriptor.isBytes(): Boolean = serialName.removeSuffix("?") == BYTES

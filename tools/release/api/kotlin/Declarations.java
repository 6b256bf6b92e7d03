// Prints the public Kotlin declarations of the package `ponos`, as `name | form | parameter | …`.
// It is Java because that runs from source in a second, without Kotlin's compiler.

import java.io.File;
import java.util.*;
import java.util.jar.JarFile;
import kotlin.Metadata;
import kotlin.metadata.*;
import kotlin.metadata.jvm.KotlinClassMetadata;

class Declarations {
    public static void main(String[] arguments) throws Exception {
        var location = ponos.Ponos.class.getProtectionDomain().getCodeSource().getLocation();
        try (var jar = new JarFile(new File(location.toURI()))) {
            for (var entry : Collections.list(jar.entries())) {
                if (!entry.getName().matches("ponos/[^/]+[.]class")) continue;
                var name = entry.getName().replace(".class", "").replace('/', '.');
                var loaded = Class.forName(name, false, ClassLoader.getSystemClassLoader());
                var metadata = metadata(loaded);
                if (metadata instanceof KotlinClassMetadata.FileFacade file) printMembers("", file.getKmPackage());
                if (metadata instanceof KotlinClassMetadata.Class type && isPublic(loaded)) printClass(type.getKmClass());
            }
        }
    }

    static KotlinClassMetadata metadata(Class<?> loaded) {
        var annotation = loaded.getAnnotation(Metadata.class);
        return annotation == null ? null : KotlinClassMetadata.readLenient(annotation);
    }

    static boolean isPublic(Class<?> loaded) {
        if (loaded == null) return true;
        return metadata(loaded) instanceof KotlinClassMetadata.Class type
            && Attributes.getVisibility(type.getKmClass()) == Visibility.PUBLIC
            && isPublic(loaded.getEnclosingClass());
    }

    static void printClass(KmClass type) {
        var name = shortName(type.getName());
        print(name, Attributes.getKind(type).name().toLowerCase(Locale.ROOT));
        if (Attributes.isData(type)) print(name, "data");
        for (var parent : type.getSupertypes()) print(name, "is " + written(parent));
        for (var entry : type.getKmEnumEntries()) print(name + "." + entry.getName(), "entry");
        for (var constructor : type.getConstructors()) {
            if (Attributes.getVisibility(constructor) != Visibility.PUBLIC) continue;
            print(name, "constructor" + parameters(constructor.getValueParameters()));
        }
        printMembers(name + ".", type);
    }

    static void printMembers(String owner, KmDeclarationContainer container) {
        for (var function : container.getFunctions()) {
            if (Attributes.getVisibility(function) != Visibility.PUBLIC) continue;
            if (Set.of("equals", "hashCode", "toString").contains(function.getName())) continue;
            var modifiers = (Attributes.isSuspend(function) ? "suspend " : "") + (Attributes.isOperator(function) ? "operator " : "");
            var form = modifiers + "fun" + receiver(function.getReceiverParameterType()) + ": " + written(function.getReturnType());
            print(owner + function.getName(), form + parameters(function.getValueParameters()));
        }
        for (var property : container.getProperties()) {
            if (Attributes.getVisibility(property) != Visibility.PUBLIC) continue;
            var form = receiver(property.getReceiverParameterType()) + ": " + written(property.getReturnType());
            print(owner + property.getName(), "val" + form);
            var setter = property.getSetter();
            if (setter != null && Attributes.getVisibility(setter) == Visibility.PUBLIC) print(owner + property.getName(), "var" + form);
        }
        for (var alias : container.getTypeAliases()) {
            if (Attributes.getVisibility(alias) != Visibility.PUBLIC) continue;
            print(owner + alias.getName(), "typealias " + written(alias.getExpandedType()));
        }
    }

    static String receiver(KmType type) {
        return type == null ? "" : " on " + written(type);
    }

    static String parameters(List<KmValueParameter> parameters) {
        var text = new StringBuilder();
        for (var parameter : parameters) {
            text.append(parameter.getVarargElementType() == null ? " | " : " | vararg ");
            text.append(parameter.getName() + ": " + written(parameter.getType()));
            if (Attributes.getDeclaresDefaultValue(parameter)) text.append(" = default");
        }
        return text.toString();
    }

    /** A type parameter is written by its number, because programs do not see its name. */
    static String written(KmType type) {
        if (type == null) return "*";
        var name = type.getClassifier() instanceof KmClassifier.TypeParameter parameter
            ? "T" + parameter.getId()
            : shortName(((KmClassifier.Class) type.getClassifier()).getName());
        var arguments = new StringJoiner(", ", "<", ">").setEmptyValue("");
        for (var argument : type.getArguments()) arguments.add(written(argument.getType()));
        return name + arguments + (Attributes.isNullable(type) ? "?" : "");
    }

    static String shortName(String name) {
        return name.replaceFirst("^(ponos|kotlin/collections|kotlin)/", "").replace('/', '.');
    }

    static void print(String name, String form) {
        System.out.println(name + " | " + form);
    }
}

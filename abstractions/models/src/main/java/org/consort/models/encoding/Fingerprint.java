package org.consort.models.encoding;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.consort.internal.Utf8;
import org.consort.spi.replication.TypeArguments;

/**
 * A hash of the structure of a type: the names and types of all parts that it contains. The hash ignores the order of
 * the parts and the names of record classes, except for the names of the subtypes of a sealed interface.
 */
final class Fingerprint {

    private final CRC32C hash = new CRC32C();
    private final List<Type> records = new ArrayList<>();

    private final boolean withConstants;
    private final boolean isOutline;
    private final Shapes lookup;

    private Fingerprint(boolean withConstants, boolean isOutline, Shapes lookup) {
        this.lookup = lookup;
        this.isOutline = isOutline;
        this.withConstants = withConstants;
    }

    /**
     * Returns the fingerprint of a list of types.
     *
     * @param withConstants whether the hash includes the constants of enums. They can be left out safely, because
     *     constants are stored by name and are never mistaken for each other
     */
    static int of(List<Type> types, boolean withConstants) {
        Fingerprint fingerprint = new Fingerprint(withConstants, false, new Shapes(false, Optional.empty()));
        types.forEach(fingerprint::add);
        return (int) fingerprint.hash.getValue();
    }

    /**
     * Returns a coarser hash, which ignores the components of records, the subtypes of sealed interfaces, and the
     * package or enclosing class of an application's classes.
     */
    static int outline(Type type, Shapes lookup) {
        Fingerprint fingerprint = new Fingerprint(false, true, lookup);
        fingerprint.add(type);
        return (int) fingerprint.hash.getValue();
    }

    private void add(Type type) {
        if (type instanceof GenericArrayType array) {
            add("[]");
            add(array.getGenericComponentType());
        } else if (!(type instanceof Class || type instanceof ParameterizedType)) {
            add(TypeArguments.of(type).resolve(type));
        } else {
            add(type, TypeArguments.raw(type));
        }
    }

    private void add(Type type, Class<?> raw) {
        if (raw.isArray()) {
            add("[]");
            add(raw.getComponentType());
        } else if (isOutline && lookup.isStruct(raw)) {
            add("{}");
        } else if (records.contains(type)) {
            add("#" + records.indexOf(type));
        } else if (lookup.isStruct(raw)) {
            records.add(type);
            add("{");
            new Struct(type)
                    .parts().stream()
                            .sorted(Comparator.comparing(Struct.Part::name))
                            .forEach(part -> {
                                add(part.name());
                                add(part.type());
                            });
            add("}");
        } else if (Subtypes.areKnown(raw)) {
            addSealed(type);
        } else if (raw.isEnum()) {
            add("enum");
            if (withConstants) {
                Arrays.stream(raw.getEnumConstants())
                        .map(constant -> ((Enum<?>) constant).name())
                        .sorted()
                        .forEach(this::add);
            }
        } else {
            String name = lookup.encodedAs(raw).getName();
            add(isOutline && !name.startsWith("java.") ? raw.getSimpleName() : name);
            if (type instanceof ParameterizedType generic) {
                Arrays.stream(generic.getActualTypeArguments()).forEach(this::add);
            }
        }
    }

    private void addSealed(Type type) {
        add("sealed");
        if (!isOutline) {
            new Subtypes(type).byName().forEach((name, subtype) -> {
                add(name);
                add(subtype);
            });
            add(";");
        }
    }

    private void add(String word) {
        hash.update(Utf8.encode(word + " "));
    }
}

package org.consort.models.encoding;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.spi.replication.TypeArguments;

/** Finds the shape of a type. */
final class Shapes {

    private Shapes() {}

    /**
     * The shape of a type.
     *
     * @throws IllegalArgumentException if values of the type can't be encoded
     */
    static Shape of(Type type) {
        if (type instanceof Class<?> plain) {
            return ofClass(plain);
        } else if (type instanceof ParameterizedType generic) {
            return ofGeneric(generic);
        } else if (type instanceof GenericArrayType array) {
            Type component = array.getGenericComponentType();
            return ContainerShapes.array(TypeArguments.raw(component), of(component));
        }
        return of(TypeArguments.of(type).resolve(type));
    }

    private static Shape ofClass(Class<?> type) {
        Optional<Shape> scalar = ScalarShapes.of(type);
        if (scalar.isPresent()) {
            return scalar.get();
        } else if (Struct.isStruct(type)) {
            return new RecordShape(type);
        } else if (type.isArray()) {
            return ContainerShapes.array(type.getComponentType(), of(type.getComponentType()));
        }
        throw unsupported(
                type,
                "use primitives, String, byte[], enums, records, DTOs, Optional, List, Set or Map with type arguments, arrays of these, or java.time");
    }

    private static Shape ofGeneric(ParameterizedType type) {
        Class<?> raw = TypeArguments.raw(type);
        Type[] arguments = type.getActualTypeArguments();
        if (Struct.isStruct(raw)) {
            return new RecordShape(type);
        } else if (raw == Optional.class) {
            return ContainerShapes.optional(of(arguments[0]));
        } else if (raw == List.class || raw == Collection.class) {
            return ContainerShapes.list(of(arguments[0]));
        } else if (raw == Set.class || raw == LinkedHashSet.class) {
            return ContainerShapes.set(of(arguments[0]));
        } else if (raw == Map.class) {
            return ContainerShapes.map(of(arguments[0]), of(arguments[1]));
        }
        throw unsupported(type, "the supported generic types are Optional, List, Set, Map and records");
    }

    static IllegalArgumentException unsupported(Type type, String instead) {
        return new IllegalArgumentException("type " + type.getTypeName() + " can't be encoded: " + instead
                + "; or supply your own encoding or codec");
    }
}

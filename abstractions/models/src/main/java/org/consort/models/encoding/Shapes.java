package org.consort.models.encoding;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.TypeArguments;
import org.consort.spi.replication.ValueEncoding;
import org.jspecify.annotations.Nullable;

/**
 * Finds the shape of a type.
 *
 * @param isEvolving whether records are stored with the names of their components
 * @param fallback encodes the types that have no shape of their own
 * @param records a cache of the shapes of records. Without it, a record that contains itself would get another shape
 *     for each path through its values
 */
record Shapes(boolean isEvolving, Optional<ValueEncoding> fallback, Map<Type, Shape> records) {

    private static final Map<Class<?>, Class<?>> SAME_ENCODING =
            Map.of(Collection.class, List.class, LinkedHashSet.class, Set.class);

    /** The types that a fallback encodes if there is one. Stored values have its bytes, so this must not change. */
    private static final Set<Class<?>> LEFT_TO_FALLBACK =
            Set.of(Date.class, URI.class, ArrayList.class, HashSet.class, HashMap.class);

    private static final Map<Class<?>, Class<?>> IMPLEMENTATIONS =
            Map.of(ArrayList.class, List.class, HashSet.class, Set.class, HashMap.class, Map.class);

    Shapes(boolean isEvolving, Optional<ValueEncoding> fallback) {
        this(isEvolving, fallback, new ConcurrentHashMap<>());
    }

    /**
     * Returns a new lookup with an empty cache of records. Using it prevents this long-lived lookup from keeping
     * application classes loaded.
     */
    Shapes fresh() {
        return new Shapes(isEvolving, fallback);
    }

    /**
     * Returns the shape that encodes a type.
     *
     * @throws IllegalArgumentException if values of the type can't be encoded
     */
    Shape of(Type type) {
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

    /**
     * Returns true if the type is encoded part by part. If there is a fallback encoding, a DTO or bean is left to the
     * fallback, because it may have annotations and defaults that only the fallback supports.
     */
    boolean isStruct(Class<?> type) {
        return type.isRecord() || fallback.isEmpty() && Struct.isStruct(type);
    }

    /**
     * Returns {@code List}, {@code Set} or {@code Map} for a type that is encoded like it, and else the type itself.
     */
    Class<?> encodedAs(Class<?> type) {
        return isLeftToFallback(type)
                ? type
                : IMPLEMENTATIONS.getOrDefault(type, SAME_ENCODING.getOrDefault(type, type));
    }

    private boolean isLeftToFallback(Class<?> type) {
        return fallback.isPresent() && LEFT_TO_FALLBACK.contains(type);
    }

    /** See {@link Fingerprint#outline}. */
    int outline(Type type) {
        return Fingerprint.outline(type, this);
    }

    private Shape ofClass(Class<?> type) {
        Optional<Shape> scalar = ScalarShapes.of(type);
        if (scalar.isPresent() && !isLeftToFallback(type)) {
            return scalar.get();
        } else if (isStruct(type)) {
            return ofStruct(type);
        } else if (Subtypes.areKnown(type)) {
            return new ScalarShapes.Boxed(new SealedShape(type, this));
        } else if (type.isArray()) {
            return ContainerShapes.array(type.getComponentType(), of(type.getComponentType()));
        }
        return other(
                type,
                "use primitives, String, byte[], enums, records, sealed interfaces that only records and enums implement, JavaBeans, classes with only public fields, Optional, List, Set or Map with type arguments, arrays of these, java.time, Date or URI");
    }

    private Shape ofGeneric(ParameterizedType type) {
        Class<?> raw = encodedAs(TypeArguments.raw(type));
        Type[] arguments = type.getActualTypeArguments();
        if (isStruct(raw)) {
            return ofStruct(type);
        } else if (Subtypes.areKnown(raw)) {
            return new ScalarShapes.Boxed(new SealedShape(type, this));
        } else if (raw == Optional.class) {
            return ContainerShapes.optional(of(arguments[0]));
        } else if (raw == List.class) {
            return ContainerShapes.list(of(arguments[0]));
        } else if (raw == Set.class) {
            return ContainerShapes.set(of(arguments[0]));
        } else if (raw == Map.class) {
            return ContainerShapes.map(of(arguments[0]), of(arguments[1]));
        }
        return other(
                type,
                "the supported generic types are Optional, Collection, List, ArrayList, Set, HashSet, Map, HashMap, records, JavaBeans, and sealed interfaces that only records and enums implement");
    }

    private Shape ofStruct(Type type) {
        return records.computeIfAbsent(type, same -> new UnknownParts.Tracked(new RecordShape(type, this)));
    }

    private Shape other(Type type, String instead) {
        ValueEncoding encoding = fallback.orElseThrow(
                () -> new IllegalArgumentException("type " + type.getTypeName() + " can't be encoded: "
                        + whyNoBean(TypeArguments.raw(type)) + instead + "; or supply your own encoding or codec"));
        return new ScalarShapes.Boxed(new UnknownParts.Tracked(new Foreign(type, encoding)));
    }

    private static String whyNoBean(Class<?> type) {
        return Bean.isOfJdk(type)
                ? ""
                : "it is not a JavaBean, because " + Bean.problem(type).orElseThrow() + "; or ";
    }

    private record Foreign(Type type, ValueEncoding encoding) implements UnknownParts.Compound {
        @Override
        public byte[] keepUnknown(byte[] stored, byte[] written) {
            return new ByteWriter()
                    .putBytes(encoding.keepUnknown(content(stored), content(written), type))
                    .toBytes();
        }

        private static byte[] content(byte[] withLength) {
            return ByteReader.of(withLength).getBytes(Integer.MAX_VALUE);
        }

        @Override
        public String typeName() {
            return type.getTypeName();
        }

        @Override
        public void write(@Nullable Object value, ValueWriter out) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            encoding.write(value, type, bytes);
            out.bytes(bytes.toByteArray());
        }

        @Override
        public @Nullable Object read(ValueReader in) {
            return encoding.read(ByteBuffer.wrap(in.fields.getBytes(Integer.MAX_VALUE)), type);
        }

        @Override
        public void check(Set<Type> seen) {
            encoding.check(type);
        }
    }
}

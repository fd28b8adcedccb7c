package org.consort.models.encoding;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Collection;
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
     * Returns true if the type is encoded part by part. If there is a fallback encoding, a DTO is left to the fallback,
     * because the DTO may have annotations and defaults that only the fallback supports.
     */
    boolean isStruct(Class<?> type) {
        return type.isRecord() || fallback.isEmpty() && Struct.isStruct(type);
    }

    /** See {@link Fingerprint#outline}. */
    int outline(Type type) {
        return Fingerprint.outline(type, this::isStruct);
    }

    private Shape ofClass(Class<?> type) {
        Optional<Shape> scalar = ScalarShapes.of(type);
        if (scalar.isPresent()) {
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
                "use primitives, String, byte[], enums, records, sealed interfaces that only records and enums implement, classes with only public fields, Optional, List, Set or Map with type arguments, arrays of these, or java.time");
    }

    private Shape ofGeneric(ParameterizedType type) {
        Class<?> raw = TypeArguments.raw(type);
        Type[] arguments = type.getActualTypeArguments();
        if (isStruct(raw)) {
            return ofStruct(type);
        } else if (Subtypes.areKnown(raw)) {
            return new ScalarShapes.Boxed(new SealedShape(type, this));
        } else if (raw == Optional.class) {
            return ContainerShapes.optional(of(arguments[0]));
        } else if (raw == List.class || raw == Collection.class) {
            return ContainerShapes.list(of(arguments[0]));
        } else if (raw == Set.class || raw == LinkedHashSet.class) {
            return ContainerShapes.set(of(arguments[0]));
        } else if (raw == Map.class) {
            return ContainerShapes.map(of(arguments[0]), of(arguments[1]));
        }
        return other(
                type,
                "the supported generic types are Optional, List, Set, Map, records, and sealed interfaces that only records and enums implement");
    }

    private Shape ofStruct(Type type) {
        return records.computeIfAbsent(type, same -> new UnknownParts.Tracked(new RecordShape(type, this)));
    }

    private Shape other(Type type, String instead) {
        ValueEncoding encoding = fallback.orElseThrow(() -> new IllegalArgumentException("type " + type.getTypeName()
                + " can't be encoded: " + instead + "; or supply your own encoding or codec"));
        return new ScalarShapes.Boxed(new UnknownParts.Tracked(new Foreign(type, encoding)));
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

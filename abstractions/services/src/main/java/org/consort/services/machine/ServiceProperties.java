package org.consort.services.machine;

import java.io.IOException;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.models.encoding.PlainEncoding;
import org.consort.spi.MalformedException;

/**
 * The properties of an object. Their values have the types that OSGi allows for service properties: strings, numbers,
 * booleans and characters, as well as arrays and collections of them.
 *
 * @param bytes the encoded properties; equal properties have equal bytes
 * @param values the properties by name
 */
record ServiceProperties(byte[] bytes, Map<String, Object> values) {

    static final int MAX_BYTES = 1 << 15;
    static final ServiceProperties NONE = new ServiceProperties(new byte[0], Map.of());

    private static final PlainEncoding ENCODING = new PlainEncoding();
    private static final int COLLECTION = 1 << 7;
    private static final List<Class<?>> SCALARS = List.of(
            String.class,
            Integer.class,
            Long.class,
            Short.class,
            Byte.class,
            Double.class,
            Float.class,
            Boolean.class,
            Character.class);

    /** The supported value types. A type is encoded as its position in this list. */
    private static final List<Class<?>> TYPES = Stream.<Function<Class<?>, Class<?>>>of(
                    scalar -> scalar,
                    Class::arrayType,
                    scalar ->
                            MethodType.methodType(scalar).unwrap().returnType().arrayType())
            .flatMap(form -> SCALARS.stream().<Class<?>>map(form))
            .toList();

    /**
     * Encodes properties. A property whose value has an unsupported type is left out.
     *
     * @throws IllegalArgumentException if the properties are too large
     */
    static ServiceProperties of(Map<String, Object> given) {
        BoundedOutput out = new BoundedOutput(MAX_BYTES);
        try {
            for (Map.Entry<String, Object> each : new TreeMap<>(given).entrySet()) {
                boolean collection = each.getValue() instanceof Collection<?>;
                Object value = collection ? array((Collection<?>) each.getValue()) : each.getValue();
                int type = TYPES.indexOf(value.getClass());
                if (type >= 0) {
                    ENCODING.write(each.getKey(), String.class, out);
                    out.write(type | (collection ? COLLECTION : 0));
                    ENCODING.write(value, TYPES.get(type), out);
                }
            }
            return read(out.toByteArray());
        } catch (IOException e) {
            throw new IllegalArgumentException("its properties have " + e.getMessage() + ": register it with fewer", e);
        }
    }

    /**
     * Converts a collection to an array of its elements' type, or to an {@code Object[]} if the elements do not share a
     * supported type.
     */
    private static Object array(Collection<?> values) {
        Optional<Class<?>> type = SCALARS.stream()
                .filter(scalar -> values.stream().allMatch(scalar::isInstance))
                .findFirst();
        Object[] array = values.toArray();
        return type.isEmpty()
                ? array
                : Arrays.copyOf(array, array.length, type.get().arrayType().asSubclass(Object[].class));
    }

    /** Decodes properties. */
    static ServiceProperties read(byte[] bytes) {
        try {
            return new ServiceProperties(bytes, decoded(ByteBuffer.wrap(bytes)));
        } catch (IllegalArgumentException e) {
            throw new MalformedException("invalid properties: " + e.getMessage());
        }
    }

    private static Map<String, Object> decoded(ByteBuffer in) {
        Map<String, Object> values = new LinkedHashMap<>();
        while (in.hasRemaining()) {
            Object name = ENCODING.read(in, String.class);
            int kind = in.hasRemaining() ? in.get() & 0xff : TYPES.size();
            int type = kind & ~COLLECTION;
            Object value = type < TYPES.size() ? ENCODING.read(in, TYPES.get(type)) : null;
            if (name == null || value == null || kind != type && !(value instanceof Object[])) {
                throw new IllegalArgumentException("a property without a value");
            }
            values.put((String) name, kind == type ? value : List.of((Object[]) value));
        }
        return Map.copyOf(values);
    }
}

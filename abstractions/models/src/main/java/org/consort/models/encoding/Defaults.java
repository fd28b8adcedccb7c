package org.consort.models.encoding;

import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The values that a reader fills in for the components that an encoded record lacks, and how to recognize them. */
final class Defaults {

    private record AnyRecord() {}

    private static final ByteBuffer EMPTY_OPTIONAL = ByteBuffer.wrap(new byte[] {1, 0});
    private static final ByteBuffer NO_ELEMENTS = ByteBuffer.wrap(new byte[] {1, 0, 0, 0, 0});

    /**
     * The outlines of the types that are not containers, but may have the bytes of an empty one, as {@code ""} and
     * {@code Boolean.FALSE} do. An outline is a hash, so the containers themselves can't be listed.
     */
    private static final Set<Integer> NOT_CONTAINERS = Stream.concat(ScalarShapes.types(), Stream.of(AnyRecord.class))
            .filter(type -> !type.isArray())
            .map(type -> new Shapes(true, Optional.empty()).outline(type))
            .collect(Collectors.toUnmodifiableSet());

    private Defaults() {}

    /** Returns the value of a missing component that is {@linkplain Shapes#encodedAs encoded as} this type. */
    static @Nullable Object of(Class<?> type) {
        if (type.isPrimitive()) {
            return Array.get(Array.newInstance(type, 1), 0);
        } else if (type.isArray()) {
            return Array.newInstance(type.getComponentType(), 0);
        } else if (type == Optional.class) {
            return Optional.empty();
        } else if (type == List.class) {
            return new ArrayList<>();
        } else if (type == Set.class) {
            return new LinkedHashSet<>();
        }
        return type == Map.class ? new LinkedHashMap<>() : null;
    }

    /**
     * Returns true if an encoded component is certainly null or the default of its type. The type is not consulted even
     * if the reader has it, so that readers with and without the component agree.
     *
     * @param mayBeForeign whether a fallback encoding may have written the value. If it wrote no bytes, the value looks
     *     like an empty collection
     */
    static boolean isDefault(ByteBuffer encoded, int outline, boolean mayBeForeign) {
        if (encoded.equals(EMPTY_OPTIONAL) || (encoded.equals(NO_ELEMENTS) && !mayBeForeign)) {
            return !NOT_CONTAINERS.contains(outline);
        }
        // Only null and a primitive zero consist of zeros: any other reference begins with 1.
        return encoded.remaining() <= Long.BYTES && encoded.equals(ByteBuffer.allocate(encoded.remaining()));
    }
}

package org.consort.spring.boot;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The non-null leaf values of a JSON document, by their paths. All elements of an array share one path, because the
 * array may represent a set, whose order is undefined.
 */
final class JsonLeaves {

    private final Map<String, Set<Object>> leaves = new TreeMap<>();

    /**
     * Collects the leaf values of a parsed document.
     *
     * @param tree consists of maps, lists, strings, booleans and numbers; numbers with a fraction must be
     *     {@link BigDecimal}s
     */
    JsonLeaves(@Nullable Object tree) {
        add("$", tree);
    }

    private void add(String path, @Nullable Object node) {
        if (node instanceof Map<?, ?> object) {
            object.forEach((name, value) -> add(path + "." + name, value));
        } else if (node instanceof List<?> array) {
            array.forEach(element -> add(path + "[]", element));
        } else if (node != null) {
            leaves.computeIfAbsent(path, same -> new HashSet<>())
                    .add(node instanceof BigDecimal number ? number.stripTrailingZeros() : node);
        }
    }

    /** Returns the first path at which this document has a value that the other document lacks. */
    Optional<String> lostIn(JsonLeaves other) {
        return leaves.entrySet().stream()
                .filter(leaf ->
                        !other.leaves.getOrDefault(leaf.getKey(), Set.of()).containsAll(leaf.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns the first path of this document at which the other document has no value at all. */
    Optional<String> absentFrom(JsonLeaves other) {
        return leaves.keySet().stream()
                .filter(path -> !other.leaves.containsKey(path))
                .findFirst();
    }

    /** Returns the first path at which both documents have values, but of different types. */
    Optional<String> retypedIn(JsonLeaves other) {
        return leaves.keySet().stream()
                .filter(path -> other.leaves.containsKey(path) && Collections.disjoint(types(path), other.types(path)))
                .findFirst();
    }

    private Set<Class<?>> types(String path) {
        return leaves.getOrDefault(path, Set.of()).stream()
                .map(value -> value instanceof Number && !(value instanceof BigDecimal) ? Long.class : value.getClass())
                .collect(Collectors.toSet());
    }
}

package org.consort.config;

import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A value that Config Admin can store. Unlike an array, it is immutable and can be compared.
 *
 * @param type the name of the type, such as {@code Integer}, {@code int[]} or {@code Collection<String>}
 * @param items the text of each element, or of the single value
 */
record Value(String type, List<String> items) {

    private static final String COLLECTION = "Collection";

    private static final Map<Class<?>, Function<String, Object>> PARSERS = Map.of(
            String.class, text -> text,
            Integer.class, Integer::valueOf,
            Long.class, Long::valueOf,
            Float.class, Float::valueOf,
            Double.class, Double::valueOf,
            Byte.class, Byte::valueOf,
            Short.class, Short::valueOf,
            Character.class, Value::character,
            Boolean.class, Value::bool);

    Value {
        items = List.copyOf(items);
    }

    /** @throws IllegalArgumentException if Config Admin does not support the object's type */
    static Value of(@Nullable Object object) {
        if (object instanceof Collection<?> all) {
            if (all.stream().map(Value::scalarType).distinct().count() > 1) {
                throw new IllegalArgumentException("a collection has elements of several types");
            }
            String element =
                    all.isEmpty() ? "String" : scalarType(all.iterator().next());
            return new Value(
                    COLLECTION + "<" + element + ">",
                    all.stream().map(String::valueOf).toList());
        } else if (object != null
                && object.getClass().isArray()
                && PARSERS.containsKey(boxed(object.getClass().getComponentType()))) {
            return new Value(
                    object.getClass().getSimpleName(),
                    IntStream.range(0, Array.getLength(object))
                            .mapToObj(index -> of(Array.get(object, index)).text())
                            .toList());
        }
        return new Value(scalarType(object), List.of(String.valueOf(object)));
    }

    /**
     * Reads the notation of {@link #text}.
     *
     * @throws IllegalArgumentException if the type is unknown, or the text does not fit it
     */
    static Value parse(String type, String text) {
        return of(new Value(type, isList(type) ? split(text) : List.of(text)).toObject());
    }

    /** Returns the value as users write it. A backslash escapes the commas and backslashes in a list's elements. */
    String text() {
        return items.stream()
                .map(item -> isList(type) ? item.replaceAll("[,\\\\]", "\\\\$0") : item)
                .collect(Collectors.joining(","));
    }

    /** Returns a new object for Config Admin. */
    Object toObject() {
        Class<?> element = elementClass();
        List<Object> objects = new ArrayList<>();
        try {
            items.stream()
                    .map(PARSERS.getOrDefault(boxed(element), text -> text))
                    .forEach(objects::add);
        } catch (IllegalArgumentException mayQuoteSecret) {
            throw new IllegalArgumentException("the value is not of the type " + type);
        }
        if (type.endsWith("[]")) {
            Object array = Array.newInstance(element, objects.size());
            IntStream.range(0, objects.size()).forEach(index -> Array.set(array, index, objects.get(index)));
            return array;
        }
        return isList(type) ? objects : objects.get(0);
    }

    /** True if File Install or Karaf would replace a part of the value with a property or a secret of the node. */
    boolean hasVariable() {
        return items.stream().anyMatch(item -> item.contains("${") || item.contains("$["));
    }

    private Class<?> elementClass() {
        for (Class<?> scalar : PARSERS.keySet()) {
            String name = scalar.getSimpleName();
            Class<?> primitive = MethodType.methodType(scalar).unwrap().returnType();
            if (List.of(name, name + "[]", COLLECTION + "<" + name + ">").contains(type)) {
                return scalar;
            } else if (type.equals(primitive.getName() + "[]") && primitive.isPrimitive()) {
                return primitive;
            }
        }
        throw new IllegalArgumentException("'" + type + "' is not a type: use String, Integer, Long, Float, Double,"
                + " Byte, Short, Character or Boolean, or a list such as String[], int[] or Collection<Long>");
    }

    private static boolean isList(String type) {
        return type.endsWith("[]") || type.startsWith(COLLECTION);
    }

    private static String scalarType(@Nullable Object object) {
        if (object == null || !PARSERS.containsKey(object.getClass())) {
            throw new IllegalArgumentException("a value is null, or has a type that Config Admin does not support");
        }
        return object.getClass().getSimpleName();
    }

    private static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    private static List<String> split(String text) {
        List<String> items = new ArrayList<>();
        StringBuilder item = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == ',') {
                items.add(item.toString());
                item.setLength(0);
            } else {
                item.append(text.charAt(text.startsWith("\\,", i) || text.startsWith("\\\\", i) ? ++i : i));
            }
        }
        if (!text.isEmpty()) {
            items.add(item.toString());
        }
        return items;
    }

    private static Object character(String text) {
        if (text.length() != 1) {
            throw new IllegalArgumentException();
        }
        return text.charAt(0);
    }

    private static Object bool(String text) {
        if (!List.of("true", "false").contains(text.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException();
        }
        return Boolean.valueOf(text);
    }
}

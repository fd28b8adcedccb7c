package org.consort.models.encoding;

import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.PlainText;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.TypeArguments;
import org.consort.spi.service.JsonCall;
import org.jspecify.annotations.Nullable;

/**
 * Converts between Java values and the JSON values of a {@link JsonCall}, based on their declared types, and describes
 * the JSON form of a type in JSON Schema. It supports the same types as {@link PlainEncoding}; callers must validate a
 * type with that class first. The JSON never names a class to load: a value of a sealed interface is an object with one
 * field, which has the simple name of the subtype. Equal values give equal JSON, since replicas compare their results.
 *
 * <p>Methods throw {@link IllegalArgumentException} if a value does not fit its type.
 */
public final class JsonMapping {

    /**
     * The maximum number of digits, and the maximum exponent, of a number. Converting a larger number could keep a
     * replica busy for hours.
     */
    private static final int DIGITS_LIMIT = 400;

    /**
     * The maximum number of keys with the same hash code in one map or set. Colliding keys take quadratic time to
     * insert.
     */
    private static final int COLLISION_LIMIT = 1024;

    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private static final Map<Class<?>, Function<BigDecimal, Object>> NUMBERS = Map.of(
            Byte.class, BigDecimal::byteValueExact,
            Short.class, BigDecimal::shortValueExact,
            Integer.class, BigDecimal::intValueExact,
            Long.class, BigDecimal::longValueExact,
            BigInteger.class, BigDecimal::toBigIntegerExact,
            Float.class, BigDecimal::floatValue,
            Double.class, BigDecimal::doubleValue,
            BigDecimal.class, number -> number);

    private JsonMapping() {}

    private static Class<?> boxed(Type type) {
        return MethodType.methodType(TypeArguments.raw(type)).wrap().returnType();
    }

    private static Type argument(Type type, int index) {
        if (type instanceof ParameterizedType generic) {
            return generic.getActualTypeArguments()[index];
        }
        return type instanceof GenericArrayType array
                ? array.getGenericComponentType()
                : TypeArguments.raw(type).getComponentType();
    }

    private static boolean isSequence(Class<?> type) {
        return type.isArray() && type != byte[].class || Collection.class.isAssignableFrom(type);
    }

    /**
     * Returns true if a map of this type is represented as a JSON object. Other maps are represented as arrays of
     * key-value pairs.
     */
    private static boolean hasTextKeys(Type map) {
        Class<?> key = boxed(argument(map, 0));
        return ScalarShapes.parser(key).isPresent() && !NUMBERS.containsKey(key);
    }

    // ---- from JSON

    /**
     * Converts a JSON value to a Java value of the given type. {@code where} identifies the value in error messages.
     */
    public static @Nullable Object fromJson(Object json, Type type, String where) {
        Class<?> boxed = boxed(type);
        if (boxed == Optional.class) {
            return json.equals(JsonCall.NULL)
                    ? Optional.empty()
                    : Optional.ofNullable(fromJson(json, argument(type, 0), where));
        } else if (json.equals(JsonCall.NULL) && !TypeArguments.raw(type).isPrimitive()) {
            return null;
        } else if (isSequence(boxed) && json instanceof List<?> list) {
            return sequence(list, type, where);
        } else if (Map.class.isAssignableFrom(boxed)
                && (hasTextKeys(type) ? json instanceof Map : json instanceof List)) {
            return map(json, type, where);
        } else if (json instanceof Map<?, ?> object && Struct.isStruct(boxed)) {
            Struct struct = new Struct(type);
            Map<String, Type> parts = new LinkedHashMap<>();
            struct.parts().forEach(part -> parts.put(part.name(), part.type()));
            return struct.create(fromObject(object, parts, where + "."));
        } else if (Subtypes.areKnown(boxed)) {
            return subtype(json, new Subtypes(type), where);
        }
        try {
            return scalar(json, boxed).orElseThrow(() -> new IllegalArgumentException("it is " + kind(json)));
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw new IllegalArgumentException(
                    where + " must be of type " + type.getTypeName() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Converts the fields of a JSON object to Java values, in the iteration order of {@code types}. A missing field is
     * treated as null.
     */
    public static @Nullable Object[] fromObject(Map<?, ?> object, Map<String, Type> types, String prefix) {
        object.keySet().stream()
                .filter(name -> !types.containsKey(name))
                .findFirst()
                .ifPresent(name -> {
                    throw new IllegalArgumentException(prefix + PlainText.line(String.valueOf(name))
                            + " is unknown: the names are " + types.keySet());
                });
        List<@Nullable Object> values = new ArrayList<>();
        types.forEach((name, type) ->
                values.add(fromJson(Objects.requireNonNullElse(object.get(name), JsonCall.NULL), type, prefix + name)));
        return values.toArray();
    }

    private static @Nullable Object subtype(Object json, Subtypes subtypes, String where) {
        if (json instanceof Map<?, ?> object && object.size() == 1) {
            Map.Entry<?, ?> field = object.entrySet().iterator().next();
            if (field.getKey() instanceof String name && subtypes.byName().containsKey(name)) {
                return fromJson(field.getValue(), subtypes.named(name), where + "." + name);
            }
        }
        throw new IllegalArgumentException(where + " must be an object with one field, whose name is one of "
                + subtypes.byName().keySet());
    }

    private static Optional<Object> scalar(Object json, Class<?> type) {
        if (json instanceof BigDecimal number && NUMBERS.containsKey(type)) {
            if (number.precision() > DIGITS_LIMIT || Math.abs((long) number.scale()) > DIGITS_LIMIT) {
                throw new IllegalArgumentException("it has more than " + DIGITS_LIMIT + " digits");
            }
            return Optional.of(NUMBERS.get(type).apply(number));
        } else if (!(json instanceof String text)) {
            return Optional.of(json).filter(flag -> flag instanceof Boolean && type == Boolean.class);
        } else if (type == Double.class || type == Float.class) {
            return Optional.of(text)
                    .filter(NOT_FINITE::contains)
                    .map(type == Float.class ? Float::valueOf : Double::valueOf);
        } else if (type == Character.class) {
            return text.length() == 1 ? Optional.of(text.charAt(0)) : Optional.empty();
        } else if (type == byte[].class) {
            return Optional.of(Base64.getDecoder().decode(text));
        } else {
            return ScalarShapes.parser(type)
                    .filter(parser -> !NUMBERS.containsKey(type))
                    .map(parser -> parser.apply(text));
        }
    }

    private static String kind(Object json) {
        if (json instanceof List || json instanceof Map) {
            return json instanceof List ? "an array" : "an object";
        }
        return json instanceof String ? "a string" : json.equals(JsonCall.NULL) ? "null or missing" : json.toString();
    }

    private static Object sequence(List<?> list, Type type, String where) {
        List<@Nullable Object> values = new ArrayList<>();
        list.forEach(each -> values.add(fromJson(each, argument(type, 0), where + "[" + values.size() + "]")));
        Class<?> raw = TypeArguments.raw(type);
        if (Set.class.isAssignableFrom(raw)) {
            Map<Integer, Integer> hashes = new HashMap<>();
            values.forEach(value -> countHash(value, hashes, where));
            return new LinkedHashSet<>(values);
        } else if (!raw.isArray()) {
            return values;
        }
        Object array = Array.newInstance(raw.getComponentType(), values.size());
        IntStream.range(0, values.size()).forEach(i -> Array.set(array, i, values.get(i)));
        return array;
    }

    private static @Nullable Object countHash(@Nullable Object key, Map<Integer, Integer> hashes, String where) {
        if (hashes.merge(Objects.hashCode(key), 1, Integer::sum) > COLLISION_LIMIT) {
            throw new IllegalArgumentException(
                    where + " has more than " + COLLISION_LIMIT + " keys with the same hash code");
        }
        return key;
    }

    private static Object map(Object json, Type type, String where) {
        Collection<?> pairs = json instanceof Map<?, ?> object
                ? object.entrySet().stream()
                        .map(entry -> List.of(entry.getKey(), entry.getValue()))
                        .toList()
                : (List<?>) json;
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        Map<Integer, Integer> hashes = new HashMap<>();
        for (Object each : pairs) {
            if (!(each instanceof List<?> pair) || pair.size() != 2) {
                throw new IllegalArgumentException(where + " must be an array of [key, value] pairs");
            }
            map.put(
                    countHash(fromJson(pair.get(0), argument(type, 0), "a key of " + where), hashes, where),
                    fromJson(pair.get(1), argument(type, 1), "a value of " + where));
        }
        return map;
    }

    // ---- to JSON

    /** Converts a Java value of the given type to a JSON value. */
    public static Object toJson(@Nullable Object value, Type type) {
        return toJson(value, type, 0);
    }

    private static Object toJson(@Nullable Object value, Type type, int depth) {
        if (depth > ValueWriter.DEPTH) {
            throw new IllegalArgumentException(
                    "a value is more than " + ValueWriter.DEPTH + " levels deep: does it contain itself?");
        }
        Class<?> boxed = boxed(type);
        if (value == null || boxed == Void.class) {
            return JsonCall.NULL;
        } else if (Subtypes.areKnown(boxed)) {
            Subtypes subtypes = new Subtypes(type);
            String name = subtypes.nameOf(value);
            return Map.of(name, toJson(value, subtypes.named(name), depth + 1));
        } else if (value instanceof Optional<?> optional) {
            return toJson(optional.orElse(null), argument(type, 0), depth);
        } else if (isSequence(boxed)) {
            Object array = value instanceof Collection<?> collection ? collection.toArray() : value;
            Stream<Object> elements = IntStream.range(0, Array.getLength(array))
                    .mapToObj(i -> toJson(Array.get(array, i), argument(type, 0), depth + 1));
            return Set.class.isAssignableFrom(boxed) ? sorted(elements) : elements.toList();
        } else if (value instanceof Map<?, ?> map) {
            Stream<List<Object>> pairs = map.entrySet().stream()
                    .map(entry -> List.of(
                            toJson(entry.getKey(), argument(type, 0), depth + 1),
                            toJson(entry.getValue(), argument(type, 1), depth + 1)));
            return hasTextKeys(type) ? object(pairs) : sorted(pairs);
        } else if (Struct.isStruct(boxed)) {
            Struct struct = new Struct(type);
            struct.checkClassOf(value);
            return object(struct.parts().stream()
                    .map(part -> List.of(part.name(), toJson(struct.get(value, part), part.type(), depth + 1))));
        }
        return scalarToJson(value);
    }

    private static Object scalarToJson(Object value) {
        if (value instanceof Number && !NOT_FINITE.contains(value.toString())) {
            return new BigDecimal(value.toString());
        } else if (value instanceof byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        }
        return value instanceof Boolean
                ? value
                : value instanceof Enum<?> constant ? constant.name() : ScalarShapes.format(value);
    }

    private static Object object(Stream<List<Object>> pairs) {
        Map<String, Object> object = new TreeMap<>();
        pairs.forEach(pair -> {
            if (!(pair.get(0) instanceof String name)) {
                throw new IllegalArgumentException("a map has the key null, which JSON can't represent");
            }
            object.put(name, pair.get(1));
        });
        return object;
    }

    private static List<?> sorted(Stream<?> elements) {
        return elements.map(
                        each -> Map.entry(JsonTree.write(new ByteWriter(), each).toBytes(), each))
                .sorted(Map.Entry.comparingByKey(Arrays::compareUnsigned))
                .map(Map.Entry::getValue)
                .toList();
    }

    // ---- JSON Schema

    /**
     * Returns the JSON Schema of a type.
     *
     * @param components receives the schemas of records, beans and DTOs, keyed by the names that the result uses in its
     *     references to {@code #/components/schemas/}
     */
    public static Object schema(Type type, Map<String, Object> components) {
        Class<?> boxed = boxed(type);
        Map<String, Object> schema = new TreeMap<>();
        String name;
        if (boxed == Optional.class) {
            return schema(argument(type, 0), components);
        } else if (Struct.isStruct(boxed)) {
            return Map.of("$ref", "#/components/schemas/" + component(type, components));
        } else if (Subtypes.areKnown(boxed)) {
            name = "object";
            Map<String, Object> properties = new TreeMap<>();
            new Subtypes(type).byName().forEach((each, subtype) -> properties.put(each, schema(subtype, components)));
            schema.put("properties", properties);
            schema.put("additionalProperties", false);
            schema.put("minProperties", BigDecimal.ONE);
            schema.put("maxProperties", BigDecimal.ONE);
        } else if (boxed == Void.class) {
            return Map.of("type", "null");
        } else if (isSequence(boxed)) {
            name = "array";
            schema.put("items", schema(argument(type, 0), components));
        } else if (Map.class.isAssignableFrom(boxed) && hasTextKeys(type)) {
            name = "object";
            schema.put("additionalProperties", schema(argument(type, 1), components));
        } else if (Map.class.isAssignableFrom(boxed)) {
            name = "array";
            schema.put(
                    "items",
                    Map.of(
                            "type",
                            "array",
                            "prefixItems",
                            List.of(schema(argument(type, 0), components), schema(argument(type, 1), components))));
        } else {
            name = scalarSchema(boxed, schema);
        }
        schema.put("type", TypeArguments.raw(type).isPrimitive() ? name : List.of(name, "null"));
        return schema;
    }

    private static String scalarSchema(Class<?> type, Map<String, Object> schema) {
        if (type.isEnum()) {
            schema.put(
                    "enum",
                    Stream.concat(
                                    Arrays.stream(type.getEnumConstants()).map(JsonMapping::scalarToJson),
                                    Stream.of(JsonCall.NULL))
                            .toList());
        } else if (type == byte[].class) {
            schema.put("contentEncoding", "base64");
        } else if (type != String.class && type != Boolean.class) {
            schema.put("description", type.getName());
        }
        if (NUMBERS.containsKey(type)) {
            return type == Float.class || type == Double.class || type == BigDecimal.class ? "number" : "integer";
        }
        return type == Boolean.class ? "boolean" : "string";
    }

    private static String component(Type type, Map<String, Object> components) {
        String name = type.getTypeName().replaceAll("[^A-Za-z0-9._]", "_");
        // Insert a placeholder first, which ends the recursion if the record contains itself.
        if (components.putIfAbsent(name, Map.of()) == null) {
            Map<String, Object> properties = new TreeMap<>();
            new Struct(type).parts().forEach(part -> properties.put(part.name(), schema(part.type(), components)));
            components.put(
                    name,
                    Map.of("type", List.of("object", "null"), "properties", properties, "additionalProperties", false));
        }
        return name;
    }
}

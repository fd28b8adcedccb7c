package org.consort.commands;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.internal.NameSuggestions;

/**
 * Provides typed access to the fields of a JSON object. If a field is invalid, the accessor throws a {@link Problem}
 * that names the field.
 */
public final class JsonFields {

    private final String where;
    private final Map<String, Object> values;

    /**
     * Wraps an object and checks that it has only known fields.
     *
     * @param where the position of the object in the body, for error messages: empty, or for example {@code steps[2].}
     * @throws Problem if the object has an unknown field. The message suggests the closest known name
     */
    public JsonFields(String where, Map<String, Object> values, List<String> known) {
        this.where = where;
        this.values = values;
        values.keySet().stream()
                .filter(name -> !known.contains(name))
                .findFirst()
                .ifPresent(name -> {
                    throw unknown("field", where + name, NameSuggestions.to(name, known));
                });
    }

    /** Returns the problem for an unknown name, which suggests the closest known name. */
    static Problem unknown(String what, String name, List<String> nearest) {
        Problem problem = Problem.bad(
                "unknown-" + what,
                "unknown " + what + " '" + name + "'; "
                        + (nearest.isEmpty() ? "none is available" : "closest match: '" + nearest.get(0) + "'"));
        return nearest.isEmpty() ? problem : problem.with(what, name).with("nearest", nearest.get(0));
    }

    /** Returns true if the field is present. */
    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** Returns a required string field. */
    public String text(String name) {
        return textIf(name).orElseThrow(() -> wrong(name, "is missing: expected a string"));
    }

    /** Returns an optional string field. */
    public Optional<String> textIf(String name) {
        return typed(name, String.class, "a string");
    }

    /** Returns a required integer field. */
    public long number(String name) {
        return numberIf(name).orElseThrow(() -> wrong(name, "is missing: expected an integer"));
    }

    /** Returns an optional integer field. */
    public Optional<Long> numberIf(String name) {
        return typed(name, Long.class, "an integer");
    }

    /** Returns a required numeric field, which may have a fraction. */
    double decimal(String name) {
        return typed(name, Number.class, "a number")
                .orElseThrow(() -> wrong(name, "is missing: expected a number"))
                .doubleValue();
    }

    /** Returns a required field that is an object with integer values. */
    Map<String, Long> numbers(String name) {
        Map<String, Long> numbers = new TreeMap<>();
        Map<?, ?> given = typed(name, Map.class, "an object with integer values")
                .orElseThrow(() -> wrong(name, "is missing: expected an object with integer values"));
        given.forEach((each, value) -> {
            if (!(value instanceof Long number)) {
                throw wrong(name + "." + each, "must be an integer");
            }
            numbers.put(String.valueOf(each), number);
        });
        return numbers;
    }

    /** Returns a boolean field, or false if the field is missing. */
    public boolean flag(String name) {
        return typed(name, Boolean.class, "true or false").orElse(false);
    }

    /** Returns the bytes that the client sent in either the {@code text} or the {@code base64} field. */
    byte[] bytes() {
        if (has("text") == has("base64")) {
            throw wrong("text", "or 'base64' is required, but not both");
        }
        return textIf("text").map(text -> text.getBytes(StandardCharsets.UTF_8)).orElseGet(() -> decoded("base64"));
    }

    /** Returns the decoded bytes of a base64 field. */
    byte[] decoded(String name) {
        try {
            return Base64.getDecoder().decode(text(name));
        } catch (IllegalArgumentException e) {
            throw wrong(name, "is not valid base64: " + e.getMessage());
        }
    }

    /** Returns an optional duration field, which is given in milliseconds. */
    public Optional<Duration> millis(String name) {
        return numberIf(name).map(Duration::ofMillis);
    }

    /** Returns a field that is a list of strings, or an empty list if the field is missing. */
    public List<String> list(String name) {
        List<String> texts = new ArrayList<>();
        for (Object each : typed(name, List.class, "a list of strings").orElse(List.of())) {
            if (!(each instanceof String text)) {
                throw wrong(name, "must be a list of strings");
            }
            texts.add(text);
        }
        return texts;
    }

    /** Returns a field that is an object with string values, or an empty map if the field is missing. */
    public Map<String, String> texts(String name) {
        Map<String, String> texts = new TreeMap<>();
        typed(name, Map.class, "an object with string values").ifPresent(map -> {
            for (Object each : map.entrySet()) {
                Map.Entry<?, ?> entry = (Map.Entry<?, ?>) each;
                if (entry.getValue() instanceof Map || entry.getValue() instanceof List) {
                    throw wrong(name + "." + entry.getKey(), "must be a string");
                }
                texts.put(String.valueOf(entry.getKey()), String.valueOf(entry.getValue()));
            }
        });
        return texts;
    }

    /**
     * Returns a field that is a list of objects, or an empty list if the field is missing. Each object may have only
     * the known fields.
     */
    @SuppressWarnings("unchecked")
    List<JsonFields> objects(String name, List<String> known) {
        List<JsonFields> objects = new ArrayList<>();
        for (Object each : typed(name, List.class, "a list of objects").orElse(List.of())) {
            if (!(each instanceof Map)) {
                throw wrong(name + "[" + objects.size() + "]", "must be an object");
            }
            objects.add(new JsonFields(where + name + "[" + objects.size() + "].", (Map<String, Object>) each, known));
        }
        return objects;
    }

    /** Returns the problem that reports an invalid field. */
    public Problem wrong(String name, String why) {
        return Problem.bad("wrong-field", "field '" + where + name + "' " + why).with("field", where + name);
    }

    Optional<Object> any(String name) {
        return Optional.ofNullable(values.get(name));
    }

    private <T> Optional<T> typed(String name, Class<T> type, String wanted) {
        Object value = values.get(name);
        if (value == null) {
            return Optional.empty();
        }
        if (!type.isInstance(value)) {
            throw wrong(name, "must be " + wanted);
        }
        return Optional.of(type.cast(value));
    }
}

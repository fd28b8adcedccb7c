package org.consort.launcher.remote;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.launcher.client.JsonText;

/**
 * Builds the body of a request from the template in a {@link Command}.
 *
 * @param given the values of the command line, by name
 */
record RequestBody(Map<String, Object> given) {

    /** Stands for standard input. */
    private static final String INPUT = "-";

    /** Returns the bytes to send, or empty if there is no body. */
    Optional<byte[]> of(Command command) throws IOException {
        String template = command.body();
        if (template.isEmpty()) {
            // Otherwise some servers wait for a body.
            return command.method().matches("PUT|POST") ? Optional.of(new byte[0]) : Optional.empty();
        }
        if (!template.startsWith("{")) {
            String text = String.valueOf(given.get(template));
            return Optional.of(text.equals(INPUT) ? System.in.readAllBytes() : text.getBytes(StandardCharsets.UTF_8));
        }
        Object filled = filled(JsonText.read(template)).orElse(Map.of());
        return Optional.of(JsonText.write(filled).getBytes(StandardCharsets.UTF_8));
    }

    /** Fills in a part of the template; empty if no value was given for it. */
    private Optional<Object> filled(Object part) {
        if (part instanceof Map<?, ?> map) {
            Map<Object, Object> filled = new LinkedHashMap<>();
            map.forEach((name, value) -> filled(value).ifPresent(there -> filled.put(name, there)));
            return Optional.of(filled);
        }
        if (part instanceof List<?> list) {
            List<Object> filled = new ArrayList<>();
            list.forEach(each -> filled(each).ifPresent(filled::add));
            return Optional.of(filled);
        }
        String name = part.toString();
        return name.startsWith("#")
                ? Optional.ofNullable(given.get(name.substring(1))).map(value -> number(name.substring(1), value))
                : Optional.ofNullable(given.get(name));
    }

    private static Object number(String name, Object value) {
        int equals = value.toString().lastIndexOf('=');
        if (equals > 0) {
            String text = value.toString();
            return Map.of(text.substring(0, equals), number(name, text.substring(equals + 1)));
        }
        try {
            return new BigDecimal(value.toString());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + " must be a number, not '" + value + "'", e);
        }
    }
}

package org.consort.commands;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.internal.NameSuggestions;
import org.jspecify.annotations.Nullable;

/** The query parameters of a request. Values are kept as bytes, because row keys are arbitrary bytes. */
public final class Query {

    private static final int HEX = 16;

    private final Map<String, byte[]> values = new LinkedHashMap<>();

    /**
     * Parses the part of the URL after the question mark.
     *
     * @throws Problem if a parameter is unknown, repeated or invalid
     */
    Query(@Nullable String text, List<String> known) {
        for (String pair : text == null || text.isEmpty() ? new String[0] : text.split("&", -1)) {
            int at = pair.indexOf('=');
            String name = new String(decode(at < 0 ? pair : pair.substring(0, at)), StandardCharsets.UTF_8);
            if (!known.contains(name)) {
                throw JsonFields.unknown("parameter", name, NameSuggestions.to(name, known));
            }
            if (values.put(name, decode(at < 0 ? "" : pair.substring(at + 1))) != null) {
                throw wrong(name, "is given more than once");
            }
        }
    }

    Optional<byte[]> bytes(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /** Returns a parameter, decoded as UTF-8. */
    public Optional<String> text(String name) {
        return bytes(name).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    /** Returns a parameter that must be an integer. */
    public Optional<Long> number(String name) {
        return text(name).map(text -> {
            try {
                return Long.parseLong(text);
            } catch (NumberFormatException e) {
                throw wrong(name, "is '" + text + "', but must be an integer");
            }
        });
    }

    /** Returns the problem that reports an invalid parameter. */
    public static Problem wrong(String name, String why) {
        return Problem.bad("wrong-parameter", "parameter '" + name + "' " + why).with("parameter", name);
    }

    static Problem missing(String name) {
        return wrong(name, "is missing");
    }

    /** Decodes percent-encoded bytes. */
    static byte[] decode(String text) {
        byte[] given = text.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream out = new ByteArrayOutputStream(given.length);
        for (int i = 0; i < given.length; i++) {
            if (given[i] != '%') {
                out.write(given[i] == '+' ? ' ' : given[i]);
                continue;
            }
            int high = i + 2 < given.length ? Character.digit(given[i + 1], HEX) : -1;
            int low = i + 2 < given.length ? Character.digit(given[i + 2], HEX) : -1;
            if (high < 0 || low < 0) {
                throw Problem.bad("wrong-address", "'%' must be followed by two hexadecimal digits, as in %20");
            }
            out.write(HEX * high + low);
            i += 2;
        }
        return out.toByteArray();
    }
}

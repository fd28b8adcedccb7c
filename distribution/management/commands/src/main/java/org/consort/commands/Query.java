package org.consort.commands;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.consort.internal.NameSuggestions;
import org.jspecify.annotations.Nullable;

/** The query parameters of a request. Values are kept as bytes, because row keys are arbitrary bytes. */
public final class Query {

    /** {@link URLDecoder} would accept a sign, as in {@code %+1}. */
    private static final Pattern STRAY_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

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
        if (STRAY_PERCENT.matcher(text).find()) {
            throw Problem.bad("wrong-address", "'%' must be followed by two hexadecimal digits, as in %20");
        }
        // In ISO 8859-1, each character stands for one byte, so bytes that are not UTF-8 stay as they are.
        String bytes = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        return URLDecoder.decode(bytes, StandardCharsets.ISO_8859_1).getBytes(StandardCharsets.ISO_8859_1);
    }
}

package org.consort.internal;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The units of durations and sizes, for settings and for the command line. Letter case does not matter, and a space may
 * precede the unit. There is no {@code MB} or {@code M}, because people disagree on its size.
 */
public enum Quantities {
    /** Durations, in milliseconds. */
    MILLIS(
            "a duration with a unit, such as 500ms, 30s, 10m, 2h or 1d",
            Map.of("ms", 1L, "s", 1000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L)),
    /** Sizes, in bytes. */
    BYTES(
            "a size with a unit, such as 100B, 64KiB, 512MiB or 2GiB",
            Map.of("b", 1L, "kib", 1L << 10, "mib", 1L << 20, "gib", 1L << 30, "tib", 1L << 40));

    private static final Pattern QUANTITY = Pattern.compile("(\\d+(?:\\.\\d+)?)\\h?([A-Za-z]+)");

    private final String form;

    @SuppressWarnings("ImmutableEnumChecker") // Map.of is immutable.
    private final Map<String, Long> units;

    Quantities(String form, Map<String, Long> units) {
        this.form = form;
        this.units = units;
    }

    /** Describes the accepted texts, for an error message. */
    public String form() {
        return form;
    }

    /**
     * Returns the milliseconds or bytes that a text such as {@code 1.5s} stands for, or empty if it is not a number
     * with one of the units.
     *
     * @throws ArithmeticException if the result is not a whole number, or too large
     */
    public OptionalLong parse(String text) {
        Matcher parts = QUANTITY.matcher(text);
        Long unit = parts.matches() ? units.get(parts.group(2).toLowerCase(Locale.ROOT)) : null;
        return unit == null
                ? OptionalLong.empty()
                : OptionalLong.of(new BigDecimal(parts.group(1))
                        .multiply(BigDecimal.valueOf(unit))
                        .longValueExact());
    }
}

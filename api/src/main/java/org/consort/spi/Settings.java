package org.consort.spi;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consort.internal.ByteOrderMark;
import org.consort.internal.NameSuggestions;
import org.consort.internal.Quantities;

/**
 * The named settings of a module. Values are strings, and are checked for type and range when they are read. The error
 * for an unknown name suggests the most similar known name. Immutable.
 */
public final class Settings {

    private static final List<String> CONTAINER_PREFIXES = List.of(
            ".",
            ":",
            "service.",
            "component.",
            "osgi.",
            "felix.",
            "org.apache.",
            "config.",
            "configuration.",
            "webconsole.");

    /** The units that the last part of a name can stand for. */
    private static final Map<String, Unit> UNITS = Map.of(
            "ms", new Unit(Quantities.MILLIS, 1),
            "bytes", new Unit(Quantities.BYTES, 1),
            "mb", new Unit(Quantities.BYTES, 1 << 20));

    /** The unit of a setting, which is {@code size} milliseconds or bytes. */
    private record Unit(Quantities quantities, long size) {
        Optional<Long> convert(String text) {
            return quantities.parse(text).stream()
                    .filter(amount -> amount % size == 0)
                    .mapToObj(amount -> amount / size)
                    .findFirst();
        }
    }

    private final String owner;
    private final Map<String, String> values;

    /**
     * Creates the settings of one module.
     *
     * @param owner the name of the module for error messages, for example {@code group orders}, {@code transport tcp}
     */
    public Settings(String owner, Map<String, String> values) {
        this.owner = owner;
        this.values = Map.copyOf(values);
    }

    /**
     * Returns true if this key is not a setting, but is added to configurations by an OSGi container or one of its
     * tools.
     */
    public static boolean isContainerKey(String key) {
        return CONTAINER_PREFIXES.stream().anyMatch(key::startsWith)
                || key.endsWith(".target")
                || key.equals("objectClass");
    }

    /**
     * Checks that all names are known.
     *
     * @return this
     * @throws IllegalArgumentException if a name is unknown; the message lists each unknown setting and the most
     *     similar known name
     */
    public Settings allow(List<String> known) {
        List<String> wrong = new ArrayList<>();
        for (String name : new TreeMap<>(values).keySet()) {
            if (ByteOrderMark.begins(name)) {
                wrong.add("the file begins with a byte order mark: save it as UTF-8 without one");
            } else if (!known.contains(name)) {
                wrong.add("unknown setting '" + name + "'; closest match: '" + nearest(name, known) + "'");
            }
        }
        if (!wrong.isEmpty()) {
            throw new IllegalArgumentException(owner + ": " + String.join("; ", wrong));
        }
        return this;
    }

    /** The settings whose names begin with {@code prefix.}, without that prefix. */
    public Settings under(String prefix) {
        Map<String, String> part = new LinkedHashMap<>();
        values.forEach((name, value) -> {
            if (name.startsWith(prefix + ".")) {
                part.put(name.substring(prefix.length() + 1), value);
            }
        });
        return new Settings(owner + ", " + prefix, part);
    }

    /** All settings, by name. */
    public Map<String, String> values() {
        return values;
    }

    /** Returns a setting as a string, or the default if it is not set. */
    public String text(String name, String byDefault) {
        return values.getOrDefault(name, byDefault);
    }

    /**
     * Returns an integer setting within a range, or the default if it is not set. If the name ends in {@code .ms}, the
     * value may also be a duration such as {@code 30s}. If it ends in {@code .bytes} or {@code .mb}, the value may also
     * be a size such as {@code 64MiB}. The result is in the unit of the name.
     *
     * @throws IllegalArgumentException if it is not a number, or out of range
     */
    public long number(String name, long byDefault, long least, long most) {
        String value = values.get(name);
        if (value == null) {
            return byDefault;
        }
        Optional<Unit> unit = Optional.ofNullable(UNITS.get(name.substring(name.lastIndexOf('.') + 1)));
        String wanted = "a whole number from " + least + " to " + most
                + unit.map(known -> ", or in that range " + known.quantities().form())
                        .orElse("");
        try {
            long number =
                    unit.flatMap(known -> known.convert(value.strip())).orElseGet(() -> Long.parseLong(value.strip()));
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException | ArithmeticException e) {
            throw refuse(name, value, wanted);
        }
        throw refuse(name, value, wanted);
    }

    /**
     * Returns a setting that is {@code true} or {@code false} in any letter case, or the default if it is not set.
     *
     * @throws IllegalArgumentException if it is neither
     */
    public boolean flag(String name, boolean byDefault) {
        String value = values.getOrDefault(name, String.valueOf(byDefault));
        return switch (value.strip().toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw refuse(name, value, "true or false");
        };
    }

    /**
     * Returns an enum setting, or the default if it is not set. Constants are written with dashes, in any letter case,
     * for example {@code last-survivor}.
     *
     * @throws IllegalArgumentException if there is no such constant
     */
    public <E extends Enum<E>> E choice(String name, E byDefault) {
        String value = values.get(name);
        if (value == null) {
            return byDefault;
        }
        List<String> words = new ArrayList<>();
        for (E constant : byDefault.getDeclaringClass().getEnumConstants()) {
            String word = constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
            if (word.equalsIgnoreCase(value.strip())) {
                return constant;
            }
            words.add(word);
        }
        throw refuse(name, value, "one of " + String.join(", ", words));
    }

    private IllegalArgumentException refuse(String name, String value, String wanted) {
        return new IllegalArgumentException(
                owner + ": setting '" + name + "' is '" + value + "'; it must be " + wanted);
    }

    private static String nearest(String name, List<String> known) {
        return known.stream()
                .min(Comparator.comparingInt(
                        candidate -> NameSuggestions.distance(name.toLowerCase(Locale.ROOT), candidate)))
                .orElse("none");
    }

    /** The items of a comma-separated list, without the spaces around them. Empty items are skipped. */
    public static List<String> items(String list) {
        return Stream.of(list.split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}

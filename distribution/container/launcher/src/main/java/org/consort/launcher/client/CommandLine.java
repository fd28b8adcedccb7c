package org.consort.launcher.client;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.spi.NameSuggestions;

/** A parsed command line: the options by name, and the other words in order. After {@code --} there are no options. */
public final class CommandLine {

    private final Map<String, List<String>> options = new TreeMap<>();
    private final List<String> others = new ArrayList<>();

    /**
     * Parses a command line.
     *
     * @param known names of options; of those with a value, {@code --name VALUE}
     * @throws IllegalArgumentException for an unknown option; the message suggests the nearest name
     */
    public CommandLine(List<String> given, List<String> known) {
        for (Iterator<String> each = given.iterator(); each.hasNext(); ) {
            String word = each.next();
            if (word.equals("--")) {
                each.forEachRemaining(others::add);
            } else if (!word.startsWith("--")) {
                others.add(word);
            } else {
                take(word, each, known);
            }
        }
    }

    private void take(String word, Iterator<String> rest, List<String> known) {
        int equals = word.indexOf('=');
        String name = equals < 0 ? word : word.substring(0, equals);
        if (known.contains(name) && equals < 0) {
            options.put(name, List.of(""));
        } else if (known.stream().noneMatch(option -> option.startsWith(name + " "))) {
            List<String> names =
                    known.stream().map(option -> option.replaceFirst(" .*", "")).toList();
            throw new IllegalArgumentException("unknown option '" + name + "'"
                    + (names.isEmpty()
                            ? ""
                            : "; closest match: "
                                    + NameSuggestions.to(name, names).get(0)));
        } else if (equals < 0 && !rest.hasNext()) {
            throw new IllegalArgumentException(name + " requires a value");
        } else {
            options.computeIfAbsent(name, first -> new ArrayList<>())
                    .add(equals < 0 ? rest.next() : word.substring(equals + 1));
        }
    }

    /** Whether an option was given. */
    public boolean has(String option) {
        return options.containsKey(option);
    }

    /** All values of an option that may be repeated. */
    public List<String> values(String option) {
        return List.copyOf(options.getOrDefault(option, List.of()));
    }

    /** The last value of an option, if it was given. */
    public Optional<String> value(String option) {
        return values(option).stream().reduce((earlier, later) -> later);
    }

    /**
     * The value of an option that is a whole number.
     *
     * @throws IllegalArgumentException if it is not a whole number, or out of range
     */
    public Optional<Integer> number(String option, int least, int most) {
        return value(option).map(text -> {
            if (text.matches("\\d{1,9}") && Integer.parseInt(text) >= least && Integer.parseInt(text) <= most) {
                return Integer.parseInt(text);
            }
            throw new IllegalArgumentException(
                    option + " must be an integer from " + least + " to " + most + ", not '" + text + "'");
        });
    }

    /** The words that are not options. */
    public List<String> others() {
        return List.copyOf(others);
    }
}

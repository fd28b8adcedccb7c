package org.consort.shell;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The parsed arguments of a command: the options by name, and the other words in order. After {@code --} there are no options. */
final class Arguments {

    /** Verbs that change nothing. */
    private static final Set<String> LOOKING =
            Set.of("list", "view", "members", "history", "show", "tables", "get", "scan", "locks", "read", "output");

    private static final String WATCH = "--watch";

    private final String usage;
    private final Map<String, List<String>> options = new TreeMap<>();
    private final List<String> words = new ArrayList<>();

    /**
     * Parses the arguments.
     *
     * @param usage of the command; the {@code [--name]} and {@code [--name VALUE]} in it are the known options
     */
    Arguments(String usage, Object[] given) {
        this.usage = usage;
        for (int at = 0; at < given.length; at++) {
            String word = String.valueOf(given[at]);
            if (word.equals("--")) {
                Arrays.stream(given).skip(at + 1L).map(String::valueOf).forEach(words::add);
                return;
            } else if (word.equals("--help") || word.equals("-h")) {
                throw new CommandFailure(CommandFailure.NONE, CommandHelp.page(usage));
            } else if (!word.startsWith("--")) {
                words.add(word);
            } else if (usage.contains("[" + word + "]")) {
                options.put(word, List.of(""));
            } else if (usage.contains("[" + word + " ")) {
                at++;
                options.computeIfAbsent(word, none -> new ArrayList<>()).add(value(word, given, at));
            } else {
                throw wrong("unknown option '" + word + "'");
            }
        }
        // The client repeats the command itself.
        if (has(WATCH) && !words.isEmpty() && !LOOKING.contains(words.get(0))) {
            throw wrong(WATCH + " works only with read-only commands, not with '" + words.get(0) + "'");
        }
    }

    boolean has(String option) {
        return options.containsKey(option);
    }

    String option(String name, String byDefault) {
        List<String> values = all(name);
        return values.isEmpty() ? byDefault : values.get(values.size() - 1);
    }

    /** Returns all values of an option that may be repeated. */
    List<String> all(String name) {
        return options.getOrDefault(name, List.of());
    }

    int number(String name, int byDefault) {
        String value = option(name, String.valueOf(byDefault));
        try {
            int number = Integer.parseInt(value);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw wrong(name + " must be an integer, not '" + value + "'");
        }
        throw wrong(name + " must be a non-negative integer, not '" + value + "'");
    }

    /** Returns the words that are not options, of which at most this many are allowed. */
    List<String> words(int most) {
        if (words.size() > most) {
            throw wrong("unexpected argument '" + words.get(most)
                    + "'; put quotes around an argument that contains spaces");
        }
        return words;
    }

    CommandFailure wrong(String why) {
        return new CommandFailure(why + System.lineSeparator() + "usage: " + usage);
    }

    private String value(String option, Object[] given, int at) {
        if (at >= given.length) {
            throw wrong(option + " requires a value");
        }
        return String.valueOf(given[at]);
    }
}

package org.consort.launcher.remote;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command of the command line, described as data.
 *
 * @param usage its verbs in lower case, then its arguments in upper case, then its options; optional ones are in brackets
 * @param request method and path; {@code {WORD}} and {@code {--option}} are replaced by the values given, and query parameters without a value are
 *     left out
 * @param shown the columns of the table: {@code name}, {@code name=place.in.answer} or {@code name=one|other}; before them, with a colon, the field
 *     of the response that has the rows; or {@code =} and the field of a text that is printed unchanged. Semicolons separate several tables
 * @param body of the request: an argument of the usage, whose bytes are sent, or a JSON object whose strings are arguments of the usage, with
 *     {@code #} before those that are numbers, or {@code NAME=NUMBER}; empty for none
 */
record Command(String usage, String request, String shown, String body) {

    private static final Pattern PART = Pattern.compile("\\[[^]]*]|\\S+");
    private static final String PAIRS = "KEY=VALUE";

    Command(String usage, String request, String shown) {
        this(usage, request, shown, "");
    }

    private List<String> parts() {
        return PART.matcher(usage).results().map(found -> found.group()).toList();
    }

    /** The one or two verbs. */
    List<String> verbs() {
        return parts().stream().filter(part -> part.matches("[a-z]+")).toList();
    }

    /** The options, as {@code --name VALUE} or {@code --name}. */
    List<String> options() {
        return parts().stream()
                .filter(part -> part.startsWith("[--"))
                .map(part -> part.substring(1, part.length() - 1))
                .toList();
    }

    /**
     * Assigns the words after the verbs to the arguments of the usage. If there are fewer words than arguments, the last optional arguments are left
     * out.
     *
     * @throws IllegalArgumentException if there are too many or too few
     */
    Map<String, Object> bind(List<String> given) {
        Map<String, Object> bound = new LinkedHashMap<>();
        List<String> words = new ArrayList<>(given);
        if (usage.contains("[" + PAIRS)) {
            bound.put(PAIRS, pairs(words));
        }
        List<String> names =
                parts().stream().filter(part -> part.matches("\\[?[A-Z]+]?")).toList();
        long needed = names.stream().filter(name -> !name.startsWith("[")).count();
        long spare = words.size() - needed;
        int at = 0;
        for (String name : names) {
            boolean optional = name.startsWith("[");
            if (optional && spare-- <= 0) {
                continue;
            }
            if (at == words.size()) {
                throw new IllegalArgumentException(name + " is missing");
            }
            bound.put(name.replaceAll("[\\[\\]]", ""), words.get(at++));
        }
        if (at < words.size()) {
            throw new IllegalArgumentException(
                    "unexpected argument '" + words.get(at) + "'; put quotes around an argument that contains spaces");
        }
        return bound;
    }

    private static Map<String, String> pairs(List<String> words) {
        Map<String, String> pairs = new LinkedHashMap<>();
        words.removeIf(word -> {
            int equals = word.indexOf('=');
            if (equals > 0) {
                pairs.put(word.substring(0, equals), word.substring(equals + 1));
            }
            return equals > 0;
        });
        return pairs;
    }

    String method() {
        return request.substring(0, request.indexOf(' '));
    }

    /**
     * The path with the values given.
     *
     * @throws IllegalArgumentException if a feature is given by its file or its ID
     */
    String path(Map<String, Object> bound) {
        if (bound.get("FEATURE") instanceof String name && !name.matches("\\w[\\w.-]*")) {
            throw new IllegalArgumentException(
                    "'" + name + "' is not the name of a feature: use its artifact ID, as in 'consort feature list'");
        }
        String template = request.substring(request.indexOf(' ') + 1);
        int question = template.indexOf('?');
        String path = filled(question < 0 ? template : template.substring(0, question), bound);
        List<String> parameters = new ArrayList<>();
        for (String each :
                question < 0 ? new String[0] : template.substring(question + 1).split("&")) {
            String name = each.substring(each.indexOf('{') + 1, each.length() - 1);
            if (!each.contains("{") || bound.containsKey(name)) {
                parameters.add(filled(each, bound));
            }
        }
        return path + (parameters.isEmpty() ? "" : "?" + String.join("&", parameters));
    }

    private static String filled(String template, Map<String, Object> bound) {
        return Pattern.compile("\\{([^}]+)}")
                .matcher(template)
                .replaceAll(name -> Matcher.quoteReplacement(escaped(String.valueOf(bound.get(name.group(1))))));
    }

    private static String escaped(String text) {
        return java.net.URLEncoder.encode(text, java.nio.charset.StandardCharsets.UTF_8)
                .replace("+", "%20");
    }
}

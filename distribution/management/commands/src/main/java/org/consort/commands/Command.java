package org.consort.commands;

import java.io.IOException;
import java.math.BigDecimal;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Describes how the words of a command become a request, and how the response is printed. Both the shell and the
 * command line run commands. The builder methods modify the command, so call them only before passing it to the node.
 */
public final class Command {

    private static final Pattern OPERAND = Pattern.compile("(\\[)?([A-Z=]+)]?(\\.\\.\\.)?");
    private static final Pattern VARIABLE = Pattern.compile("\\{([^}]+)}");
    private static final String PAIRS = "KEY=VALUE";

    final String request;
    private final String usage;
    private final String summary;

    String tables = "outcome epoch=receipt.epoch index=receipt.index";
    String body = "";
    String loss = "";
    String example = "";
    Map<String, Object> success = Map.of();
    Consumer<Map<String, Object>> before = values -> {};
    BiConsumer<Map<String, Object>, Map<String, Object>> after = (values, response) -> {};

    Sender sender = Conversation::send;
    private boolean hasSteps;

    /** Sends the request of a command and any further requests that the command needs. Returns the JSON to print. */
    public interface Sender {

        /**
         * Sends the request. Runs in the process in which the user entered the command. Throw an
         * {@link IllegalArgumentException} to report invalid arguments.
         */
        String send(Conversation conversation, Endpoint.Request request) throws IOException;
    }

    /**
     * Creates a command that prints a receipt by default.
     *
     * @param usage the name in lower case, the operands in upper case, and the options. Brackets mean optional, and
     *     {@code ...} repeatable. A {@code DURATION} becomes milliseconds, a {@code SIZE} bytes, and {@code KEY=VALUE}
     *     a map
     * @param request method and path, with {@code ~} for the group's path. Operands and options in braces are replaced
     *     by their values, and flags by the empty string. A query parameter is left out if its value was not given
     */
    public Command(String usage, String summary, String request) {
        if (!usage.matches("[a-z]+( .*)?") || !request.matches("[A-Z]+ [~/].*")) {
            throw new IllegalArgumentException("expected a usage such as 'counter add N' and a request such as"
                    + " 'POST ~/counter', not '" + usage + "' and '" + request + "'");
        }
        this.usage = usage;
        this.summary = summary;
        this.request = request.replace("~", "/v1/groups/{GROUP}");
    }

    /**
     * Sets the tables to print, separated by semicolons. Each table lists its columns as {@code name},
     * {@code name=path.in.response} or {@code name=one|other}. The columns may be preceded by the name of the field
     * that holds the rows, followed by a colon. {@code = field} prints a text field with its line breaks.
     */
    public Command prints(String columns) {
        tables = columns;
        return this;
    }

    /**
     * Sets the request body: either the name of an operand, or a JSON template with single quotes whose string values
     * name operands and options. {@code #} marks a value that is sent as a number.
     */
    public Command sends(String template) {
        body = template.replace('\'', '"');
        return this;
    }

    /** Makes the command require {@code --force}. The argument describes the data that the command destroys. */
    public Command destroys(String what) {
        loss = what;
        return this;
    }

    /** Makes the command fail unless the given field of the response has the given value. */
    public Command succeedsIf(String field, Object value) {
        success = Map.of(field, value);
        return this;
    }

    /** Sets a step that validates or changes the arguments before the request is built. */
    public Command before(Consumer<Map<String, Object>> step) {
        before = step;
        hasSteps = true;
        return this;
    }

    /**
     * Sets a step that adds fields to the response before it is printed as a table. The response is the step's second
     * argument.
     */
    public Command after(BiConsumer<Map<String, Object>, Map<String, Object>> step) {
        after = step;
        hasSteps = true;
        return this;
    }

    /** Replaces the way in which the request is sent, for a command that transfers files. */
    public Command sentBy(Sender other) {
        sender = other;
        hasSteps = true;
        return this;
    }

    /** Sets the arguments that the help text shows in this command's example. */
    public Command example(String arguments) {
        example = arguments;
        return this;
    }

    /** Returns the usage string: the name, operands and options. */
    public String usage() {
        return usage;
    }

    /** Returns a one-line description of the command. */
    public String summary() {
        return summary;
    }

    /** Returns the name of the command, which is its first one or two words. */
    public String name() {
        int end = 0;
        while (end < usage.length() && (Character.isLowerCase(usage.charAt(end)) || usage.charAt(end) == ' ')) {
            end++;
        }
        return usage.substring(0, end).strip();
    }

    String verb() {
        return name().split(" ", -1)[0];
    }

    /**
     * Returns the route that this command uses.
     *
     * @throws Problem if there is none
     */
    public Route route(Routes routes) {
        return routes.find(method(), request.split("[ ?]", -1)[1]).route();
    }

    /** Returns this command as JSON, or empty if it has custom steps, which can't be serialized. */
    Optional<Map<String, Object>> describe() {
        return hasSteps
                ? Optional.empty()
                : Optional.of(Map.of(
                        "usage",
                        usage,
                        "summary",
                        summary,
                        "request",
                        request,
                        "prints",
                        tables,
                        "sends",
                        body,
                        "destroys",
                        loss,
                        "example",
                        example,
                        "succeedsIf",
                        success));
    }

    /** Creates a command from the JSON that {@link #describe} returned. */
    static Command of(Map<?, ?> description) {
        UnaryOperator<String> text = field -> String.valueOf(description.get(field));
        Command command = new Command(text.apply("usage"), text.apply("summary"), text.apply("request"))
                .prints(text.apply("prints"))
                .sends(text.apply("sends"))
                .destroys(text.apply("destroys"))
                .example(text.apply("example"));
        if (description.get("succeedsIf") instanceof Map<?, ?> fields) {
            fields.forEach((field, value) -> command.succeedsIf(String.valueOf(field), value));
        }
        return command;
    }

    String method() {
        return request.substring(0, request.indexOf(' '));
    }

    /**
     * Returns true if the words contain all mandatory flags of this command. Mandatory flags distinguish commands that
     * have the same name.
     */
    boolean accepts(List<String> words) {
        return Stream.of(usage.split(" ")).allMatch(part -> !part.startsWith("--") || CommandLine.hasFlag(words, part));
    }

    /**
     * Returns the values of operands and options by name. If there are too few words, the last optional operands are
     * left out.
     */
    Map<String, Object> bind(CommandLine line) {
        Map<String, Object> values = new HashMap<>();
        String head = usage.split(" \\[?--", -1)[0];
        List<MatchResult> operands = OPERAND.matcher(head).results().toList();
        List<String> words = new ArrayList<>(line.operands(head.endsWith("...") ? Integer.MAX_VALUE : operands.size()));
        long spare = words.stream()
                        .filter(word -> !head.contains(PAIRS) || !word.contains("="))
                        .count()
                - operands.stream().filter(operand -> operand.group(1) == null).count();
        for (MatchResult operand : operands) {
            String name = operand.group(2);
            boolean repeats = operand.group(3) != null;
            if (operand.group(1) == null
                    && (words.isEmpty() || head.contains(PAIRS) && words.get(0).contains("="))) {
                throw new IllegalArgumentException(name + " is missing");
            } else if (repeats || operand.group(1) == null || spare-- > 0) {
                values.put(name, repeats ? convertAll(name, words) : convert(name, name, words.remove(0)));
            }
        }
        CommandLine.options(usage).forEach((name, type) -> {
            if (line.has(name)) {
                values.put(
                        name,
                        usage.contains(name + " " + type + "]...")
                                ? convertAll(type, line.values(name))
                                : convert(name, type, line.value(name).orElse("")));
            }
        });
        before.accept(values);
        return values;
    }

    private static Object convert(String name, String type, String word) {
        return switch (type) {
            case "" -> true;
            case "DURATION" -> CommandLine.millis(name, word);
            case "SIZE" -> CommandLine.bytes(name, word);
            case "N", "OFFSET", "REVISION" -> number(name, word);
            default -> word;
        };
    }

    private static Object convertAll(String type, List<String> words) {
        if (!type.equals(PAIRS)) {
            return words;
        }
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("expected KEY=VALUE, not '" + word + "'");
            }
            pairs.put(word.substring(0, equals), word.substring(equals + 1));
        }
        return pairs;
    }

    static Number number(String name, String text) {
        try {
            if (text.matches("NaN|-?Infinity|-0\\.0")) {
                return Double.valueOf(text);
            }
            return text.contains("0x") ? Long.decode(text) : new BigDecimal(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(name + " must be a number, not '" + text + "'", e);
        }
    }

    /** Returns the path and query of the request, with the values filled in. */
    String target(Map<String, Object> values) {
        List<String> parts = new ArrayList<>();
        for (String part : request.substring(request.indexOf(' ') + 1).split("[?&]", -1)) {
            Matcher variable = VARIABLE.matcher(part);
            if (!variable.find() || values.containsKey(variable.group(1))) {
                parts.add(fill(part, values));
            }
        }
        return String.join("&", parts).replaceFirst("&", "?");
    }

    static String fill(String template, Map<String, Object> values) {
        return VARIABLE.matcher(template).replaceAll(name -> {
            Object value = values.get(name.group(1));
            return value instanceof Boolean
                    ? ""
                    : URLEncoder.encode(String.valueOf(value), StandardCharsets.UTF_8)
                            .replace("+", "%20");
        });
    }

    /** Fills in a part of a JSON template. Returns empty if no value was given for that part. */
    static Optional<Object> fillJson(Object part, Map<String, Object> values) {
        if (part instanceof Map<?, ?> map) {
            Map<Object, Object> filled = new LinkedHashMap<>();
            map.forEach((name, each) -> fillJson(each, values).ifPresent(value -> filled.put(name, value)));
            return Optional.of(filled);
        } else if (part instanceof List<?> list) {
            return Optional.of(list.stream()
                    .flatMap(each -> fillJson(each, values).stream())
                    .toList());
        }
        String name = part.toString().replace("#", "");
        Object value = values.get(name);
        return Optional.ofNullable(!name.equals(part) && value instanceof String text ? number(name, text) : value);
    }
}

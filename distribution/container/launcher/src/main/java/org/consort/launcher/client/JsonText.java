package org.consort.launcher.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes JSON as maps, lists, strings, booleans and {@link Number}s, and keeps their order. {@code null} is read as an empty string. This
 * is not a library, because one would take as long to load as a command takes to run.
 */
public final class JsonText {

    private static final int DEPTH_LIMIT = 64;

    private final String text;
    private int at;

    private JsonText(String text) {
        this.text = text;
    }

    /**
     * Parses a value.
     *
     * @throws IllegalArgumentException if it is not valid JSON, or if more text follows it
     */
    public static Object read(String text) {
        JsonText json = new JsonText(text);
        Object value = json.value(0);
        if (json.next() != 0) {
            throw json.wrong("the end of the input");
        }
        return value;
    }

    private Object value(int depth) {
        if (depth > DEPTH_LIMIT) {
            throw wrong("less nesting");
        }
        return switch (next()) {
            case '{' -> object(depth);
            case '[' -> list(depth);
            case '"' -> string();
            default -> word();
        };
    }

    /** Skips whitespace and returns the next character without consuming it; 0 at the end. */
    private char next() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at < text.length() ? text.charAt(at) : 0;
    }

    private boolean take(char wanted) {
        boolean there = next() == wanted;
        at += there ? 1 : 0;
        return there;
    }

    private void must(char wanted) {
        if (!take(wanted)) {
            throw wrong("'" + wanted + "'");
        }
    }

    private Map<String, Object> object(int depth) {
        Map<String, Object> map = new LinkedHashMap<>();
        must('{');
        while (!take('}')) {
            if (!map.isEmpty()) {
                must(',');
            }
            next();
            String name = string();
            must(':');
            map.put(name, value(depth + 1));
        }
        return map;
    }

    private List<Object> list(int depth) {
        List<Object> list = new ArrayList<>();
        must('[');
        while (!take(']')) {
            if (!list.isEmpty()) {
                must(',');
            }
            list.add(value(depth + 1));
        }
        return list;
    }

    private String string() {
        must('"');
        StringBuilder read = new StringBuilder();
        while (at < text.length() && text.charAt(at) != '"') {
            char c = text.charAt(at++);
            read.append(c == '\\' && at < text.length() ? escaped(text.charAt(at++)) : c);
        }
        must('"');
        return read.toString();
    }

    private char escaped(char c) {
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'u' -> {
                at = Math.min(text.length(), at + 4);
                yield (char) Integer.parseInt(text.substring(at - 4, at), 16);
            }
            default -> c;
        };
    }

    private Object word() {
        int from = at;
        while (at < text.length() && "+-.".indexOf(text.charAt(at)) >= 0
                || at < text.length() && Character.isLetterOrDigit(text.charAt(at))) {
            at++;
        }
        String word = text.substring(from, at);
        return switch (word) {
            case "true", "false" -> Boolean.valueOf(word);
            case "null" -> "";
            default -> number(word);
        };
    }

    private Number number(String word) {
        try {
            return new java.math.BigDecimal(word);
        } catch (NumberFormatException e) {
            throw wrong("a value");
        }
    }

    private IllegalArgumentException wrong(String wanted) {
        return new IllegalArgumentException("invalid JSON: expected " + wanted + " at character " + at);
    }

    /** Writes a value. Other types are written as strings. */
    public static String write(Object value) {
        if (value instanceof Map<?, ?> map) {
            List<String> parts = new ArrayList<>();
            map.forEach((name, each) -> parts.add(quoted(String.valueOf(name)) + ":" + write(each)));
            return "{" + String.join(",", parts) + "}";
        }
        if (value instanceof List<?> list) {
            return "[" + String.join(",", list.stream().map(JsonText::write).toList()) + "]";
        }
        return value instanceof Number || value instanceof Boolean ? value.toString() : quoted(value.toString());
    }

    private static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        for (char c : text.toCharArray()) {
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ') {
                out.append(String.format("\\u%04x", (int) c));
            } else {
                out.append(c);
            }
        }
        return out.append('"').toString();
    }
}

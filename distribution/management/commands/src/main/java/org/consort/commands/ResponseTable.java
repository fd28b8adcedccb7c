package org.consort.commands;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.PlainText;

/** Prints a response as tables that are described in the notation of {@link Command#prints}. */
final class ResponseTable {

    private static final String NOTHING = "-";

    private final boolean whole;
    private final String rows;
    private final List<String> columns;

    ResponseTable(String shown) {
        this.whole = shown.startsWith("=");
        int colon = shown.indexOf(':');
        this.rows = shown.substring(0, Math.max(0, colon));
        String names = shown.substring(colon + 1).replaceFirst("^=", "").strip();
        this.columns = names.isEmpty() ? List.of() : List.of(names.split(" +"));
    }

    /**
     * Prints the tables of a command. The first table is always printed, and each further table only if it is not
     * empty.
     */
    static void printAll(String shown, Object response, PrintStream out) {
        String[] tables = shown.split("; ", -1);
        new ResponseTable(tables[0]).print(response, out);
        for (int i = 1; i < tables.length; i++) {
            ResponseTable table = new ResponseTable(tables[i]);
            if (!table.whole && table.rows.isEmpty()
                    || !text(at(response, table.whole ? table.columns.get(0) : table.rows))
                            .isEmpty()) {
                out.println();
                table.print(response, out);
            }
        }
    }

    void print(Object response, PrintStream out) {

        if (whole) {
            Stream.of(columns.get(0).split("\\|"))
                    .flatMap(place -> at(response, place).toString().lines())
                    .forEach(line -> out.println(PlainText.lines(line)));
            return;
        }
        Object content = rows.isEmpty() ? List.of(response) : at(response, rows);
        if (content instanceof Map<?, ?> map) {
            TextTable table = new TextTable(List.of("name", "value"));
            map.forEach((name, value) -> table.row(List.of(text(name), text(value))));
            table.print(out);
            return;
        }
        TextTable table = new TextTable(
                columns.stream().map(column -> column.replaceFirst("=.*", "")).toList());
        for (Object row : content instanceof List<?> list ? list : List.of()) {
            table.row(columns.stream().map(column -> cell(row, column)).toList());
        }
        table.print(out);
    }

    /**
     * Returns the text of a cell, which is taken from the first of the column's alternative fields that has a value.
     */
    private static String cell(Object row, String column) {
        for (String place : column.substring(column.indexOf('=') + 1).split("\\|")) {
            String text = text(at(row, place));
            if (!text.isEmpty()) {
                return text;
            }
        }
        return NOTHING;
    }

    private static Object at(Object from, String place) {
        Object found = from;
        for (String name : place.split("\\.")) {
            Object inner = found instanceof Map<?, ?> map ? map.get(name) : null;
            if (inner == null) {
                return "";
            }
            found = inner;
        }
        return found;
    }

    private static String text(Object value) {
        List<String> parts = new ArrayList<>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((name, each) -> parts.add(name + "=" + text(each)));
        } else if (value instanceof List<?> list) {
            list.forEach(each -> parts.add(text(each)));
        } else {
            parts.add(value.toString());
        }
        return String.join(" ", parts);
    }
}
